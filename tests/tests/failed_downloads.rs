//! A download that fails, breaks off or stalls changes neither the run nor the stored session.

use etcd_lab_tests::browser::{LabPage, dist_dir};
use etcd_lab_tests::mock_host::{Fault, MockHost};
use serde_json::{Value, json};
use test_support::sample;

const PLAIN: &str = "?seed=1";
/// Its set-up needs `tools.wasm`.
const SCENE: &str = "?scene=lost-quorum";
/// It stores no session.
const EMBEDDED: &str = "?seed=1&embed=full";

/// A file, a visit that needs it, and a script that asks for it if the visit alone does not.
const FILES: [(&str, &str, &str); 22] = [
    ("jq.wasm", PLAIN, ""),
    ("ui.wasm", PLAIN, ""),
    ("lab.wasm", PLAIN, ""),
    ("console.wasm", PLAIN, ""),
    ("tools.wasm", SCENE, ""),
    ("tools.wasm", PLAIN, ""),
    ("console.wasm", SCENE, ""),
    ("console.js", PLAIN, ""),
    ("later.css", PLAIN, ""),
    ("style.css", PLAIN, ""),
    ("kube.wasm", "?scene=kubeadm", ""),
    ("shared.wasm", PLAIN, ""),
    ("inside.wasm", PLAIN, "document.querySelector('[data-testid=side-inside]').click()"),
    ("why.wasm", PLAIN, ""),
    ("flags.wasm", PLAIN, ""),
    ("later.wasm", PLAIN, ""),
    ("embedded.css", EMBEDDED, ""),
    ("course.css", PLAIN, "etcdlabBoot.previewLessons()"),
    ("course-compiler.wasm", PLAIN, "etcdlabBoot.loadModule('course-compiler')"),
    ("inspect.wasm", PLAIN, "etcdlabBoot.loadModule('inspect')"),
    ("review.wasm", PLAIN, "etcdlabBoot.loadModule('review')"),
    ("runbook.wasm", PLAIN, "etcdlabBoot.loadModule('runbook')"),
];

/// Enters a line at a fixed virtual time. The shell has state by the time that it needs each module.
const COMMAND: &str = r#"
    await etcdlab.act({kind: 'run', until_ms: 60000});
    const line = etcdlab.exec('x=$(etcdctl version); echo "$x" | awk "END {print NR}" > n; sleep 1; ' +
        'etcd --help | grep -q "first start" && lab why leader > /dev/null && jq .+1 n');
    await etcdlab.act({kind: 'run', until_ms: 62000});
    const {output} = await line;
    if (output !== '3\n') throw new Error(output);"#;

/// Shortens the time after which a download counts as stalled, and leaves retrying to the test.
const TIMERS: &str = "const real = setTimeout;
    window.setTimeout = (run, ms, ...rest) => real(run, {10000: 1000, 5000: 500000}[ms] ?? ms, ...rest)";

/// Keeps the page from starting before its `load` event. Otherwise a style sheet that it adds, and that
/// stalls, would delay the event, and WebDriver waits for it before every command.
const LATE_START: &str = "const loaded = new Promise((go) => addEventListener('load', go));
    for (const name of ['compile', 'compileStreaming']) {
        const compile = WebAssembly[name];
        WebAssembly[name] = (source) => compile(source).then((module) => loaded.then(() => module));
    }";

/// Navigates, runs `script`, and returns the trace hash and the session. If the host has a fault, the
/// page must offer to try again, and the fault then ends.
fn visit(lab: &LabPage, host: &MockHost, navigation: &str, script: &str) -> Value {
    host.site().sent.clear();
    lab.eval(&format!("window.isOld = true; {navigation}"));
    lab.wait_until("the page", || lab.eval("return !window.isOld && !!window.etcdlabBoot") == true);
    lab.eval(&format!(
        "const until = async (test) => {{ while (!test()) await new Promise((go) => setTimeout(go, 20)) }};
         window.outcome = (async () => {{
             await until(() => window.etcdlab);
             await etcdlab.ready;
             {script};
             await new Promise(requestAnimationFrame);
             await until(() => document.querySelector('[data-testid=side-events]'));
             document.querySelector('[data-testid=side-events]').click();
             await until(() => document.querySelector('[data-testid=event-log]'));
             return [await etcdlab.traceHash(), await etcdlab.link({{moment: true}})];
         }})()"
    ));

    let fault = host.site().fault.clone();
    if let Some((name, _)) = fault {
        let requests = || host.site().sent.iter().filter(|it| **it == name).count();
        let is_offered = || lab.find("#download-problem:not([hidden])").count() == 1;
        lab.wait_until("the offer to retry", || requests() > 0 && is_offered());
        host.site().fault = None;
        host.site().sent.clear();
        lab.wait_until("another attempt", || {
            let has_begun = requests() > 0;
            if !has_begun {
                crate::downloads::retry_downloads(lab);
            }
            has_begun
        });
        lab.wait_until("the end of the offer", || !is_offered());
    }

    let outcome = lab.await_promise("window.outcome", vec![]);
    let is_styled = "return [...document.querySelectorAll('link[rel=stylesheet]')]
        .every((link) => link.sheet?.cssRules.length > 0)";
    lab.wait_until("the styles", || lab.eval(is_styled) == true);
    assert_eq!(lab.find(".banner").text().trim(), "");
    outcome
}

#[test]
#[ignore = "needs Rust 1.95"]
fn no_failed_download_changes_the_run_or_the_stored_session() {
    let host = MockHost::start(&dist_dir());
    let source =
        |name: &str| Some(format!("{}.{}", name.rsplit_once('-')?.0, name.rsplit_once('.')?.1));
    let names = Vec::from_iter(host.site().files.keys().filter(|it| !it.contains('/')).cloned());
    for name in names.iter().filter(|it| it.ends_with(".wasm") || it.ends_with(".css")) {
        assert!(FILES.iter().any(|it| source(name).unwrap() == it.0), "{name} has no case");
    }

    let first_visit = |query: &str, script: &str| {
        let lab = LabPage::from_url(&host.url());
        for source in [TIMERS, LATE_START] {
            lab.call_cdp("Page.addScriptToEvaluateOnNewDocument", json!({"source": source}));
        }
        let navigation = format!("location.href = '{}{query}'", host.url());
        let outcome = visit(&lab, &host, &navigation, &format!("{COMMAND} {script}"));
        (lab, outcome)
    };
    let mut undisturbed = std::collections::BTreeMap::new();
    let faults = [Fault::Unreachable, Fault::Cut, Fault::Stall];
    let cases = FILES.into_iter().flat_map(|file| faults.map(|fault| (file, fault)));
    for ((file, query, script), fault) in sample(cases, 26) {
        // A browser runs no script while it waits for the first style sheet.
        if (file, fault) == ("style.css", Fault::Stall) {
            continue;
        }
        println!("{file}, {query}, {fault:?}");
        let expected =
            undisturbed.entry((query, script)).or_insert_with(|| first_visit(query, script).1);
        let name = names.iter().find(|it| source(it).as_deref() == Some(file)).unwrap();

        host.site().fault = Some((name.clone(), fault));
        let (lab, outcome) = first_visit(query, script);
        assert_eq!(&outcome, expected);

        if query != EMBEDDED {
            // Without checkpoints, the reload replays the command.
            let storage = json!({"origin": host.origin, "storageTypes": "indexeddb"});
            lab.call_cdp("Storage.clearDataForOrigin", storage);
            host.site().fault = Some((name.clone(), fault));
            assert_eq!(
                &visit(&lab, &host, "location.reload()", script),
                expected,
                "after a reload"
            );
        }
    }
}

//! Browser tests of `embed.js`, the single views and the API across origins.

use etcd_lab_tests::browser::{LabPage, dist_dir};
use etcd_lab_tests::mock_host::MockHost;
use serde_json::{Value, json};

const WATCH_AND_PUT: &str = "<pre>$ etcdctl watch $KEY</pre><pre>$ etcdctl put $KEY '&lt;b>'</pre>";

/// A document on one origin, and the lab on another.
struct Embedding {
    page: LabPage,
    lab_host: MockHost,
    _document_host: MockHost,
}

/// `LAB/` in the body stands for the lab's address.
fn open_document(attributes: &str, body: &str) -> Embedding {
    let dist = dist_dir();
    let lab_host = MockHost::start(&dist);
    let host = MockHost::start(&dist);
    let html = document(attributes, body).replace("LAB/", &lab_host.url());
    host.site().files = [("index.html".into(), html.into_bytes().into())].into();
    Embedding { page: load_document(&host), lab_host, _document_host: host }
}

/// Waits for `embed.js` too, so that a failed download is reported with the browser's log.
fn load_document(host: &MockHost) -> LabPage {
    let page = LabPage::from_url(&host.url());
    page.goto("");
    let has_loaded = "return document.readyState === 'complete' && !!window.etcdlabEmbed";
    page.wait_until("embed.js", || page.eval(has_loaded) == true);
    page
}

fn document(attributes: &str, body: &str) -> String {
    format!(
        "<!doctype html><meta charset=utf-8><link rel=icon href=data:,>\
         <script src=LAB/embed.js defer {attributes}></script>{body}"
    )
}

/// An expression for a part of the nth block's controls. The cluster's come after all blocks.
fn part(index: usize, name: &str) -> String {
    format!(
        "document.querySelectorAll('etcd-lab-block, etcd-lab-cluster')[{index}]\
         .shadowRoot.querySelector('[data-etcd-lab={name}]')"
    )
}

fn click(page: &LabPage, index: usize, name: &str) {
    page.eval(&format!("{}.click()", part(index, name)));
}

#[track_caller]
fn wait_for_text(page: &LabPage, index: usize, name: &str, text: &str) {
    let script = format!("return {}.textContent.includes({})", part(index, name), json!(text));
    page.wait_until(text, || page.eval(&script) == true);
}

/// Runs a block to its end, and returns its output.
fn run_block(page: &LabPage, index: usize) -> String {
    click(page, index, "run");
    let is_over = format!("return {}.textContent === 'Run'", part(index, "run"));
    page.wait_until("the block's end", || page.eval(&is_over) == true);
    let output = page.eval(&format!("return {}.textContent", part(index, "output")));
    output.as_str().expect("a text").into()
}

#[test]
fn blocks_share_one_cluster_that_loads_on_the_first_click_and_opens_in_the_full_lab() {
    let attributes = "data-profile=3.7 data-env=KEY=k data-setup='etcdctl put seed 1'";
    let Embedding { page, lab_host, .. } = &open_document(attributes, WATCH_AND_PUT);
    assert_eq!(page.find("etcd-lab-block").count(), 2);
    assert_eq!(lab_host.site().sent, ["embed.js"]);
    click(page, 0, "run");
    assert_eq!(run_block(page, 1), "OK\n");
    wait_for_text(page, 0, "output", "PUT\nk\n<b>\n");
    click(page, 0, "run");
    wait_for_text(page, 0, "status", "Stopped");
    assert_eq!(
        page.eval("return [document.activeElement.tagName, document.styleSheets.length]"),
        json!(["BODY", 0])
    );

    click(page, 1, "edit");
    page.eval(&format!("{}.value = 'etcdctl del seed; etcdctl user add ann'", part(1, "editor")));
    let output = run_block(page, 1);
    assert!(output.starts_with("1\n") && output.ends_with("User ann created\n"), "{output}");
    assert_eq!(page.take_console_log(), Vec::<String>::new());

    page.eval("window.open = (link) => location.assign(link)");
    click(page, 2, "open");
    page.wait_until("the full lab", || page.eval("return !!window.etcdlab") == true);
    page.await_promise("etcdlab.ready.then(() => etcdlab.act({kind: 'play'}))", vec![]);
    assert_eq!(page.exec_api("etcdctl get $KEY"), (0, "k\n<b>\n".into()));
    assert_eq!(page.state()["profile"], "3.7");
}

#[test]
fn a_block_shows_what_is_wrong_and_the_diagram_covers_no_text() {
    let body = "<div id=here></div><pre>echo -e '\\e[32mgreen'\netcdctl put a “b c”\nOK\n\
                etcdctl get | sort</pre><p>Text";
    let attributes = "data-profile=3.6.4 data-version=3 data-diagram=open";
    let Embedding { page, .. } = &open_document(attributes, body);
    assert!(run_block(page, 0).starts_with("green\nOK\n"));
    for text in ["profile=3.6.4", "data-version", "curly quotes", "Line 4: etcdctl failed"] {
        wait_for_text(page, 0, "notes", text);
    }
    wait_for_text(page, 0, "lines", "3outputOKit is not a shell command");
    wait_for_text(page, 0, "status", "Exit status");
    let edge = |element: &str, side: &str| {
        page.eval(&format!("return {element}.getBoundingClientRect().{side}")).as_f64().unwrap()
    };
    let diagram = &part(1, "diagram");
    page.wait_until("the diagram between the output and the text", || {
        edge(&part(0, "lines"), "bottom") <= edge(diagram, "top")
            && edge(diagram, "bottom") <= edge("document.querySelector('p')", "top")
    });
    page.eval(
        "document.scripts[0].dataset.diagramTarget = '#here'; dispatchEvent(new Event('resize'))",
    );
    page.wait_until("the diagram in its target", || {
        edge(diagram, "bottom") <= edge("document.querySelector('pre')", "top")
    });
}

#[test]
fn a_command_in_a_frame_that_starts_paused_ends_and_an_upload_is_not_stored() {
    let Embedding { page, .. } =
        &open_document("", &documented_frame("embed=diagram&scene=split-vote"));
    connect(page);
    assert_eq!(page.await_promise("lab.exec('sleep 0.01; echo a')", vec![])["output"], "a\n");
    page.enter_frame(0);
    let upload =
        "etcdlabBoot.storeUpload(['k', new Uint8Array(1)]).then(() => indexedDB.databases())";
    assert_eq!(page.await_promise(upload, vec![]), json!([]));
}

#[test]
fn blocks_that_appear_later_are_classified_like_those_of_a_runbook() {
    let Embedding { page, .. } = &open_document("", "<body><!-- etcd-lab: skip --> <pre>ls</pre>");
    let cases = include_str!("../../crates/course/runbook/src/classify_cases.txt");
    // Like Docusaurus, with an element per line and no newlines.
    page.eval(&format!(
        r"for (const title of {}.trim().split('\n')) {{
            const [, language, text] = /^\w+ -?(\S*) (.*)/.exec(title);
            const create = (tag, fields) => Object.assign(document.createElement(tag), fields);
            document.body.appendChild(create('pre', {{title, className: `language-${{language}}`}}))
              .append(...text.split('⏎').map((textContent) => create('div', {{textContent}})));
        }}",
        json!(cases)
    ));
    page.find("etcd-lab-block").wait();
    let runnable: Vec<&str> = cases.lines().filter(|case| case.starts_with("run")).collect();
    let titles =
        "return [...document.querySelectorAll('pre:has(+ etcd-lab-block)')].map((it) => it.title)";
    assert_eq!(page.eval(titles), json!(runnable));
}

#[test]
fn a_failed_load_is_reported_and_the_next_click_tries_again() {
    let body = "<pre>ssh 10.0.0.5 hostname</pre>";
    let Embedding { page, lab_host, .. } = &open_document("data-machines=10.0.0.5", body);
    for (start, end) in
        [("index", ".html"), ("lab-", ".wasm"), ("runbook-", ".wasm"), ("console-", ".wasm")]
    {
        let name = lab_host.site().find_file_name(start, end);
        let file = lab_host.site().files.remove(&name).unwrap();
        assert!(run_block(page, 0).starts_with("etcd-lab could not be loaded"), "{name}");
        lab_host.site().files.insert(name, file);
    }
    assert_eq!(run_block(page, 0), "machine-1\n");
}

#[test]
fn a_page_of_the_site_runs_blocks_under_its_policy_offline_and_apart_from_the_playground() {
    let dist = dist_dir();
    let host = MockHost::start(&dist);
    let policy = format!("<meta http-equiv=Content-Security-Policy content=\"{}\">", site::CSP);
    let body = "<pre><code class=language-console>$ etcdctl del mine</code></pre>";
    let html = document("", &(policy + body)).replace("LAB/", "");
    host.site().files.insert("page.html".into(), html.into_bytes().into());
    let page = LabPage::with_service_worker(&host.url());
    page.open("");
    page.exec_api("etcdctl put mine 1");
    page.wait_until("a service worker", || {
        page.eval("return !!navigator.serviceWorker.controller") == true
    });
    page.goto("page.html");
    let stored = || page.all_stored();
    let before = stored();
    assert_eq!(run_block(&page, 0), "0\n");
    click(&page, 1, "reset");
    assert_eq!(stored(), before);
    page.assert_clean();

    for (start, end) in [("embed-", ".js"), ("runbook-", ".wasm")] {
        let name = json!(host.site().find_file_name(start, end));
        page.wait_until(start, || {
            page.await_promise("caches.match(args[0]).then(Boolean)", vec![name.clone()]) == true
        });
    }
    host.site().is_down = true;
    assert_eq!(page.await_promise("fetch('embed.js').then((it) => it.ok)", vec![]), true);
    assert_eq!(run_block(&page, 0), "0\n");
}

/// The frame as the manual gives it, with this query.
fn documented_frame(query: &str) -> String {
    let manual = include_str!("../../docs/embedding.md");
    let (_, rest) = manual.split_once("<iframe src=\"").expect("an example");
    let attributes = &rest[rest.find('"').expect("a URL")..rest.find('>').expect("a tag")];
    format!("<iframe src=\"LAB/?{query}{attributes}></iframe>")
}

fn connect(page: &LabPage) {
    page.await_promise(
        "(window.lab = etcdlabEmbed.connect(document.querySelector('iframe'))).ready",
        vec![],
    );
}

#[test]
fn the_parent_drives_the_documented_frame_and_other_windows_cannot() {
    let Embedding { page, .. } = &open_document("", &documented_frame("embed=full"));
    let call = |expression: &str| page.try_await_promise(expression, vec![]);
    connect(page);
    page.eval("window.seen = ''; lab.onoutput = ({host, text}) => { if (host === 'client:1') seen += text };
               window.watch = lab.exec('etcdctl watch a --rev 1', {console: 1})");
    assert_eq!(call("lab.exec('etcdctl put a 1')"), Ok(json!({"code": 0, "output": "OK\n"})));
    page.wait_until("the watch's output", || page.eval("return seen") == "PUT\na\n1\n");
    call("lab.interrupt('client:1').then(() => watch)").unwrap();
    assert!(call("lab.act({kind: 'dance'})").unwrap_err().contains("unknown kind of action"));
    page.eval(
        "document.body.appendChild(document.createElement('iframe')).contentWindow.eval(`
           parent[0].postMessage({etcdlab: 1, id: 1, method: 'act', args: [{kind: 'kill', member: 'm2'}]}, '*')`)",
    );
    let state = call("lab.act({kind: 'kill', member: 'm3'}).then(lab.state)").unwrap();
    let is_running = |member: &Value| member["status"] == "running";
    assert!(is_running(&state["members"][1]) && !is_running(&state["members"][2]), "{state}");
    let types = include_str!("../../web/embed.d.ts");
    for field in [&state, &state["members"][0]].iter().flat_map(|it| it.as_object().unwrap().keys())
    {
        assert!(types.contains(&format!("    {field}: ")), "{field} is not declared");
    }

    let temporary = tempfile::tempdir().expect("a temporary directory");
    let dir = temporary.path().to_owned();
    page.download_to(&dir);
    call("lab.exec('echo saved > a.txt; lab download a.txt')").unwrap();
    page.wait_until("the download", || dir.join("a.txt").exists());
    page.enter_frame(0);
    assert_eq!(page.eval("return document.featurePolicy.allowsFeature('clipboard-write')"), true);
}

#[test]
fn an_answer_field_works_in_the_documented_frame() {
    let frame = documented_frame("embed=full&drill=mod-revision&seed=3");
    let Embedding { page, .. } = &open_document("", &frame);
    connect(page);
    page.enter_frame(0);
    let field = "[data-testid=lesson-answer]";
    page.wait_until("the field", || page.find(format!("{field}:not([readonly])")).count() == 1);
    page.find(field).click();
    page.type_line("12345");
    page.wait_until("its command", || page.id("console-log").text().contains("12345"));
}

#[test]
fn each_single_view_shows_its_part_and_leaves_the_focus_with_the_parent() {
    for (query, shown, hidden) in [
        ("embed=diagram", "[data-testid=stage]", "[data-testid=terminal]"),
        ("embed=terminal", "[data-testid=console-input]", "[data-testid=stage]"),
        ("embed=lesson&lesson=v1", ".pane.lesson h2", ".page > header"),
        ("embed=story&story=1", "[data-testid=story-next]", ".page > header"),
        ("embed=puzzle&puzzle=double-vote", "[data-testid=board]", ".page > header"),
    ] {
        let body = format!("<p style=height:90vh></p>{}", documented_frame(query));
        let Embedding { page, .. } = &open_document("", &body);
        connect(page);
        page.enter_frame(0);
        let is_visible =
            |css| page.eval(&format!("return document.querySelector('{css}')?.checkVisibility()"));
        page.wait_until(query, || is_visible(shown) == true && is_visible(hidden) == false);
        assert_eq!(
            page.eval("return [document.activeElement.tagName, /embed=/.test(location)]"),
            json!(["BODY", true]),
            "{query}"
        );
    }
}

#[test]
fn the_script_tag_configures_the_cluster_and_selects_the_blocks() {
    let attributes = "data-selector=main data-profile=3.5 data-members=1 data-seed=7 data-v2=1 \
                      data-quota=16777216 data-setup=#setup data-diagram=collapsed data-language=de";
    let body = "<pre id=setup hidden>etcdctl put stock 42</pre>\
                <main><pre>etcdctl get stock</pre></main><pre>etcdctl get outside</pre>";
    let Embedding { page, .. } = &open_document(attributes, body);
    assert_eq!(page.find("etcd-lab-block").count(), 1);
    wait_for_text(page, 0, "run", "Ausführen");
    click(page, 0, "run");
    wait_for_text(page, 0, "output", "stock\n42\n");
    assert_eq!(page.eval(&format!("return {}.ariaExpanded", part(1, "toggle"))), "false");

    page.eval("window.open = (link) => { window.opened = link }");
    click(page, 1, "open");
    page.wait_until("the link", || page.eval("return !!window.opened") == true);
    let settings = "return ['profile', 'members', 'seed', 'v2', 'quota']
        .map((name) => new URL(opened).searchParams.get(name)).join(' ')";
    assert_eq!(page.eval(settings), "3.5 1 7 1 16777216");
}

//! Tests reloads, links to a moment, session files and the browser's storage.

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::storage::OBEY_FULL_STORAGE;
use etcd_lab_tests::user::{choose_file, console_blocks, focus_console};
use serde_json::json;

const NOTICE: &str = ".banner .notice";

/// The link to this moment, from its `?`.
fn share_link(lab: &LabPage) -> String {
    let link = lab.eval("return etcdlab.link({moment: true})");
    let link = link.as_str().expect("a string");
    link[link.find('?').expect("a query")..].to_owned()
}

fn console_lines(lab: &LabPage) -> Vec<String> {
    console_blocks(lab).into_iter().map(|block| block.line).collect()
}

fn wait_for_notice(lab: &LabPage, words: &str) {
    lab.wait_until(words, || {
        lab.find(NOTICE).count() == 1 && lab.find(NOTICE).text().contains(words)
    });
}

/// Clicks a download button of the Share dialog and returns the file's text.
fn download(lab: &LabPage, testid: &str) -> String {
    lab.eval("URL.createObjectURL = (blob) => { window.saved = blob; throw new Error(); }");
    lab.id(testid).click();
    lab.await_promise("window.saved.text()", vec![]).as_str().expect("a text").to_owned()
}

/// The output of `etcd-lab trace --link`.
fn trace_natively(link: &str) -> String {
    let output = etcd_lab_tests::program::command()
        .args(["trace", "--link", link])
        .output()
        .expect("it starts");
    assert!(output.status.success() && output.stderr.is_empty(), "{output:?}");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn a_link_gives_the_same_hash_natively_with_workers_and_without() {
    let lab = LabPage::start();
    lab.open("?seed=5&profile=3.6");
    lab.exec_api("etcdctl put name '<b>Alice</b>'; X=7");
    lab.act(json!({"kind": "kill", "member": "m2"}));
    lab.eval("etcdlab.exec('etcdctl watch name', {console: 1})");
    lab.exec_api("etcdctl put name Bob");
    lab.act(json!({"kind": "hold"}));
    let hash = lab.trace_hash();
    let link = share_link(&lab);
    let output = trace_natively(&link);
    assert!(output.ends_with(&format!("trace-hash: {hash}\n")), "{output}");
    for address in [format!("{link}&workers=0"), link.replace('?', "?language=en&")] {
        lab.open(&address);
        assert_eq!((lab.trace_hash(), &lab.state()["held"]), (hash.clone(), &json!(true)));
        let plain = lab.eval("return etcdlab.link()").to_string();
        assert_eq!(plain.contains("workers=0"), address.contains("workers=0"));
        assert!(!plain.contains('#') && lab.find(NOTICE).count() == 0);
    }
    // After work in a linked session, a reload restores the work.
    lab.act(json!({"kind": "play"}));
    lab.exec_api("X=$((X + 1))");
    lab.reload();
    assert_eq!(lab.exec_api("echo $X"), (0, "8\n".into()));
    lab.wait_until("markup as text", || {
        console_lines(&lab).first().is_some_and(|it| it.contains("<b>Alice"))
    });
    lab.assert_clean();
}

#[test]
fn a_reload_restores_branches_and_settings_and_a_new_visit_offers_them() {
    let lab = LabPage::start();
    lab.open("?seed=3");
    lab.reload();
    assert_eq!(lab.id("resume").count(), 0, "an unused session is not offered");
    lab.exec_api("etcdctl put name Alice");
    let time_ms = lab.state()["time_ms"].as_u64().unwrap() + 1;
    lab.exec_api("sleep 0.1");
    lab.exec_api("etcdctl put name Bob");
    lab.act(json!({"kind": "seek", "time_ms": time_ms}));
    lab.act(json!({"kind": "kill", "member": "m3"}));
    lab.act(json!({"kind": "speed", "value": 5}));
    lab.id("side-keys").click();
    let hash = lab.trace_hash();
    let before = lab.state();
    assert_eq!(before["branches"], json!(["main", "B"]));
    lab.reload();
    assert_eq!((lab.trace_hash(), lab.state()), (hash.clone(), before.clone()));
    lab.wait_until("the tab", || lab.id("keys").count() == 1);
    lab.wait_until("the speed", || lab.id("speed").text().contains('5'));
    lab.wait_until("the output", || {
        console_blocks(&lab).first().is_some_and(|it| it.output.trim() == "OK")
    });

    lab.open("?seed=3");
    assert_eq!((console_lines(&lab).len(), &lab.state()["branches"]), (0, &json!(["main"])));
    lab.id("resume").click();
    lab.wait_for("the last session", |state| *state == before);
    lab.id("share-button").click();
    let file = download(&lab, "session-save");
    assert_eq!(lab.id("stored-resume").count(), 0, "resuming leaves no stale copy");
    assert!(download(&lab, "script-save").contains("\nlab kill m3\n"));
    let notes = download(&lab, "notes-save");
    assert!(notes.contains("Alice\n") && !notes.contains("lab kill"), "{notes}");

    // A file whose recorded result is wrong stands in for one from another build.
    let (start, rest) = file.split_once("Alice\t0:").unwrap();
    choose_file(&lab, "[data-testid=session-load]", &format!("{start}Alice\t1:{rest}"));
    lab.wait_until("both notices", || lab.find(NOTICE).count() == 2);
    let notices = lab.find(".banner").text();
    assert!(
        notices.contains("altered") && notices.contains("‘etcdctl put name Alice’"),
        "{notices}"
    );
    lab.act(json!({"kind": "load", "text": file}));
    assert_eq!((lab.trace_hash(), lab.state()), (hash, before));
    lab.find(NOTICE).wait_until_gone();
    lab.assert_clean();
}

#[test]
fn bad_links_name_the_cause_and_a_long_replay_can_be_cancelled() {
    let lab = LabPage::start();
    lab.open("?seed=4");
    for number in 0..12 {
        lab.exec_api(&format!("echo {}", number * 7_919));
    }
    let link = share_link(&lab);
    let truncated = &link[..link.len() - 20];
    let altered = link.replace("End", "Enx");
    for (text, cause) in [(truncated, "truncated"), (&altered, "altered"), ("hello", "neither")] {
        let load = lab
            .try_await_promise(&format!("etcdlab.act({{kind: 'load', text: '{text}'}})"), vec![]);
        assert!(load.as_ref().is_err_and(|error| error.contains(cause)), "{load:?}");
    }
    lab.wait_until("the untouched session", || console_lines(&lab).len() == 12);
    lab.open(&altered);
    wait_for_notice(&lab, "altered");
    assert_eq!((lab.exec_api("echo new").0, &lab.state()["seed"]), (0, &json!(4)));
    // Only the fragment differs, so the page is not loaded again.
    lab.open(truncated);
    wait_for_notice(&lab, "truncated");
    lab.wait_until("the complete commands", || (6..12).contains(&console_lines(&lab).len()));

    let hours = "etcd-lab session 1\nplace\t\noptions\t1\t3\t3.4\t0\t0\t0\n\
                 $\techo late\t\t36000000000\nend\t0\n";
    lab.id("share-button").click();
    choose_file(&lab, "[data-testid=session-load]", hours);
    lab.wait_until("the progress", || lab.id("seek-progress").count() == 1);
    lab.eval("window.isOld = true; location.reload()");
    lab.wait_until("the new page", || lab.eval("return !window.isOld") == true);
    lab.wait_until("the progress again", || {
        lab.eval("return !!document.querySelector('[data-testid=seek-cancel]')?.checkVisibility({visibilityProperty: true})") == true
    });
    lab.id("seek-cancel").click();
    lab.await_promise("etcdlab.ready.then(() => true)", vec![]);
    let state = lab.state();
    assert_eq!((&state["held"], &state["end_ms"]), (&json!(true), &json!(36_000_000)));
    lab.assert_clean();
}

#[test]
fn two_tabs_keep_their_own_sessions_and_full_storage_is_reported_once() {
    let lab = LabPage::start();
    lab.open("?seed=6&workers=0");
    lab.exec_api("X=first");
    // A window that a page opens starts with a copy of its `sessionStorage`, like a duplicated tab.
    let in_other_tab = lab.await_promise(
        "(async () => {
           const tab = window.open(location.href);
           const ready = async () => {
             while (tab.isOld || !tab.etcdlab) await new Promise((go) => setTimeout(go, 20));
             await tab.etcdlab.ready;
           };
           await ready();
           const fresh = await tab.etcdlab.exec('echo -n $X; X=second');
           tab.isOld = true;
           tab.location.reload();
           await ready();
           const restored = await tab.etcdlab.exec('echo -n $X');
           tab.close();
           return [fresh.output, restored.output];
         })()",
        vec![],
    );
    assert_eq!(in_other_tab, json!(["", "second"]));
    lab.reload();
    assert_eq!(lab.exec_api("echo $X").1, "first\n");
    assert_eq!(lab.count_stored(".session."), 2);

    lab.eval(&format!("{OBEY_FULL_STORAGE}(window); localStorage.full = 1"));
    for _ in 0..3 {
        assert_eq!(lab.exec_api("sleep 0.1").0, 0);
    }
    wait_for_notice(&lab, "full or blocked");
    // What could not be written waits in the tab, also over a reload.
    lab.exec_api("X=unsaved");
    let is_saved = || {
        lab.all_stored().iter().any(|it| it.0.contains(".session.") && it.1.contains("X=unsaved"))
    };
    assert!(!is_saved());
    lab.reload();
    lab.wait_until("the write", is_saved);
    assert_eq!(lab.count_stored(".session."), 2);
    lab.assert_clean();
}

/// Whether the page, its storage or its link has the text.
fn reveals(lab: &LabPage, text: &str) -> bool {
    let page = lab.eval("return document.documentElement.outerHTML");
    let session = session_format::decode(&share_link(lab)).session;
    format!("{page}{:?}{:?}", lab.all_stored(), session.expect("a session")).contains(text)
}

/// Types a command, and answers its hidden prompts. Returns its output.
fn answer_prompts(lab: &LabPage, line: &str, answers: &[&str]) -> String {
    focus_console(lab);
    lab.type_line(line);
    let last = || console_blocks(lab).into_iter().rfind(|it| it.line == line);
    for (count, answer) in answers.iter().enumerate() {
        let is_asked = || last().is_some_and(|it| it.output.matches("assword").count() > count);
        lab.wait_until("a hidden prompt", || {
            is_asked() && lab.find("textarea.secret").count() == 1
        });
        lab.type_line(answer);
    }
    lab.wait_until(line, || last().is_some_and(|it| it.status.is_some()));
    last().expect("its block").output
}

#[test]
fn a_hidden_password_of_a_stored_session_gets_a_stand_in_and_still_logs_in() {
    let stored = test_support::read_recording("stored/browser-storage/6da0f7d9/password.json");
    let lab = LabPage::start();
    lab.open("?seed=1");
    lab.eval(&format!("Object.assign(localStorage, ({stored}).local)"));
    lab.open("?seed=2");
    lab.id("resume").click();
    lab.wait_for("the session", |state| state["profile"] == "3.7" && state["held"] == false);
    lab.wait_until("a stand-in", || !reveals(&lab, "hidden-quince"));

    let created = answer_prompts(&lab, "etcdctl user add ann", &["made-up-tulip"; 2]);
    assert!(created.contains("User ann created"), "{created}");
    assert_eq!(lab.exec_api("etcdctl auth enable").0, 0);
    assert!(!reveals(&lab, "made-up-tulip"));
    let link = share_link(&lab);

    lab.reload();
    lab.act(json!({"kind": "play"}));
    let read = answer_prompts(&lab, "etcdctl --user root get after", &["hidden-quince"]);
    assert!(read.ends_with("after\n1\n"), "{read}");
    assert!(!reveals(&lab, "hidden-quince"));
    assert_eq!(lab.exec_api("etcdctl --user ann:made-up-tulip user get ann").0, 0);

    lab.clear_storage();
    lab.open(&link[link.find('?').expect("a query")..]);
    wait_for_notice(&lab, "(etcdctl user add root)");
    lab.assert_clean();
}

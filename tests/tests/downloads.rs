//! Browser tests of a first visit's downloads.

use etcd_lab_tests::browser::{LabPage, dist_dir};
use etcd_lab_tests::mock_host::{Fault, MockHost};
use etcd_lab_tests::user::{enter_ok, focus_console, wait_for_result};

const RETRY: &str = "#download-problem:not([hidden]) #download-retry";

/// A lesson without Kubernetes, whose next one has it.
const BEFORE_KUBERNETES: &str = "h5";

/// Does not use the pointer, because an automatic attempt may hide the button first.
pub(crate) fn retry_downloads(lab: &LabPage) {
    lab.eval("document.getElementById('download-retry').click()");
}

#[test]
#[ignore = "needs Rust 1.95"]
fn a_broken_download_is_retried_and_keeps_the_typed_command_and_the_played_moves() {
    let host = MockHost::start(&dist_dir());
    let console = host.site().find_file_name("console-", ".wasm");
    let lab = LabPage::from_url(&host.url());
    let retry = || {
        lab.wait_until("the offer to retry", || lab.find(RETRY).count() == 1);
        host.site().fault = None;
        retry_downloads(&lab);
    };
    host.site().fault = Some((console.clone(), Fault::Cut));
    lab.open("");
    focus_console(&lab);
    lab.type_line("etcdctl put a b");
    retry();
    assert_eq!(wait_for_result(&lab, 0, "etcdctl put a b"), (0, "OK\n".into()));
    assert_eq!(lab.find(RETRY).count(), 0);

    host.site().fault = Some((console, Fault::Cut));
    lab.open("?puzzle=double-vote");
    lab.wait_until("the offer to retry", || lab.find(RETRY).count() == 1);
    for line in ["lab timeout m1", "lab timeout m3", "lab vote m1 m2", "lab vote m3 m2"] {
        crate::puzzles::click_move(&lab, line);
    }
    lab.wait_until("a verdict without the shell", || lab.find("[data-verdict=won]").count() == 1);
    retry();
    lab.wait_until("the downloads", || lab.find("#download-progress[hidden]").count() == 1);
    assert_eq!((lab.find(RETRY).count(), lab.find("[data-verdict=won]").count()), (0, 1));

    // The story starts a second conductor, and this host forbids caching.
    host.site().sent.clear();
    lab.open("?story=1");
    lab.wait_until("the story", || lab.find("[data-testid=story][data-ready=true]").count() == 1);
    let is_done = || lab.find("#download-progress[hidden]").count() == 1;
    lab.wait_until("the downloads", is_done);
    let mut sent = host.site().sent.clone();
    sent.retain(|name| name.ends_with(".wasm"));
    sent.sort();
    let modules = Vec::from_iter(sent.iter().filter_map(|name| name.split('-').next()));
    assert_eq!(modules, ["console", "lab", "later", "shared", "tools", "ui"]);
}

/// If a command here asks for `tools.wasm`, `web/tools.list` names too much.
#[test]
#[ignore = "needs Rust 1.95"]
fn each_activity_begins_without_the_modules_that_follow() {
    let host = MockHost::start(&dist_dir());
    let lab = LabPage::from_url(&host.url());
    let withhold = |start| {
        let name = host.site().find_file_name(start, ".wasm");
        host.site().fault = Some((name, Fault::Cut));
    };
    let wait_for = |css: &str| lab.find(css).wait();
    withhold("later-");
    for (query, text) in [
        ("?story=1&language=de", "etcd ist eine Datenbank"),
        ("?puzzle=double-vote&language=en", "leaders"),
    ] {
        lab.goto(query);
        lab.wait_until(text, || lab.find("#preview").text().contains(text));
    }

    withhold("console-");
    // Between them, these scenes follow every kind of request and fault of the first story.
    let scenes = [(1, "Timed out"), (5, "m2: Leader")];
    for (scene, outcome) in test_support::sample(scenes, 2).into_iter().chain([(7, "m1: Follower")])
    {
        lab.goto(&format!("?story={scene}"));
        wait_for("[data-testid=story][data-ready=true]");
        wait_for(RETRY);
        let is_above = "const box = id => document.getElementById(id).getBoundingClientRect();
            return box('download-problem').bottom <= box('app').top";
        assert_eq!(lab.eval(is_above), true, "the notice covers the page");
        lab.id("story-next").click();
        wait_for(&format!("[data-phase=after] [aria-label*='{outcome}']"));
    }
    lab.id("story-take-over").click();
    withhold("tools-");
    retry_downloads(&lab);
    lab.wait_until("the replay", || lab.id("console-log").text().contains("OK"));
    assert_eq!(enter_ok(&lab, "etcdctl get colour"), "colour\nyellow\n");

    lab.open("?lesson=r1");
    wait_for("[data-testid=lesson-skip]:enabled");
    for line in ["etcdctl put a b", "etcdctl get a", "etcdctl endpoint status -w table"] {
        enter_ok(&lab, line);
    }
    lab.open("?profile=3.7");
    enter_ok(&lab, "etcdctl put a b");
    let awk = "etcdctl get a | awk 'NR == 2'";
    lab.type_line(awk);
    wait_for("#download-cancel:not([hidden])");
    lab.find("#download-cancel").click();
    lab.wait_until("the reason", || lab.find(".banner").text().contains("could not be downloaded"));
    host.site().fault = None;
    assert_eq!(enter_ok(&lab, awk), "b\n");
}

/// What is fetched ahead is not a part of the visit: it begins after the lesson is usable, and the lesson
/// does not notice its failure.
#[test]
#[ignore = "needs Rust 1.95"]
fn a_lesson_fetches_the_next_ones_module_quietly_unless_the_browser_saves_data() {
    let host = MockHost::start(&dist_dir());
    let kube = host.site().find_file_name("kube-", ".wasm");
    let lab = LabPage::from_url(&host.url());
    let is_asked = || {
        lab.eval("return performance.getEntriesByType('resource').some((it) => /kube-.*wasm/.test(it.name))") == true
    };
    let open = || {
        lab.open(&format!("?lesson={BEFORE_KUBERNETES}"));
        enter_ok(&lab, "true");
    };

    host.site().fault = Some((kube, Fault::Cut));
    open();
    lab.wait_until("the request", is_asked);
    assert_eq!(lab.find("#download-progress[hidden], #download-problem[hidden]").count(), 2);

    lab.run_in_every_document(
        "Object.defineProperty(navigator.connection, 'saveData', { value: true })",
    );
    open();
    assert_eq!(lab.await_promise("etcdlabBoot.mayFetchAhead()", vec![]), false);
    assert!(!is_asked());
}

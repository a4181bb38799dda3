//! Browser tests of offline use, upgrades and misconfigured hosts.

use etcd_lab_tests::browser::{LabPage, dist_dir};
use etcd_lab_tests::mock_host::{MockHost, PATH};
use etcd_lab_tests::user::{enter_ok, wait_for_leader};
use serde_json::{Value, json};

const REASON: &str = "#download-reason";
const UPDATE_NOTICE: &str = "[data-testid=update-notice]";
const DOWNLOAD: &str = "[data-testid=offline-download]";

pub(crate) fn wait_for_service_worker(lab: &LabPage) {
    let script = "return navigator.serviceWorker.controller?.state";
    lab.wait_until("a service worker", || lab.eval(script) == json!("activated"));
}

fn until_offline_state(lab: &LabPage, state: &str) {
    lab.wait_until(state, || {
        lab.find(format!("[data-testid=offline][data-state={state}]")).count() == 1
    });
}

fn is_cached(lab: &LabPage, name: &str) -> bool {
    lab.await_promise("caches.match(args[0]).then(Boolean)", vec![json!(name)]) == json!(true)
}

fn return_to_tab(lab: &LabPage) {
    lab.eval("document.dispatchEvent(new Event('visibilitychange'))");
}

fn boot_script_name(lab: &LabPage) -> Value {
    lab.eval("return document.querySelector('script[src]').src.split('/').pop()")
}

/// Restarts a member, which needs a new worker, and reads through that member.
fn restart_m2(lab: &LabPage) {
    enter_ok(lab, "lab kill m2; lab start m2; sleep 3; etcdctl put restarted yes");
    let get = "etcdctl --endpoints=127.0.0.1:22379 get restarted --print-value-only";
    assert_eq!(enter_ok(lab, get), "yes\n");
}

#[test]
fn after_one_visit_the_lab_works_offline_and_no_file_was_downloaded_twice() {
    let dist = dist_dir();
    let host = MockHost::start(&dist);
    host.site().cache_control = "max-age=600";
    let lab = LabPage::with_service_worker(&host.url());
    lab.open("?language=de");
    wait_for_service_worker(&lab);
    let mut sent = host.site().sent.clone();
    sent.retain(|name| name != "index.html");
    sent.sort();
    assert!(sent.windows(2).all(|pair| pair[0] != pair[1]), "{sent:?}");
    assert!(!sent.iter().any(|name| name.starts_with("kube") || name.starts_with("jq")));
    let manifest = lab.call_cdp("Page.getAppManifest", json!({}));
    assert_eq!(manifest["errors"], json!([]));
    assert_eq!(manifest["manifest"]["startUrl"], json!(host.url()));
    lab.assert_clean();

    host.site().is_down = true;
    lab.call_cdp("Network.clearBrowserCache", json!({}));
    restart_m2(&lab);
    lab.open("index.html?seed=5&language=de#anything");
    wait_for_leader(&lab);
    assert_eq!(lab.find("html").attribute("lang").as_deref(), Some("de"));
    assert_eq!(enter_ok(&lab, "etcdctl put name Alice"), "OK\n");
    lab.type_line("jq -n 1");
    lab.wait_until("the reason in German", || lab.find(REASON).text().contains("nicht erreichbar"));
    lab.goto("?scene=kubeadm");
    lab.wait_until("an explanation", || {
        lab.find(REASON).text().contains("not stored for offline use")
    });
}

#[test]
fn everything_is_downloaded_on_request_and_stays_available_across_an_upgrade() {
    let dist = dist_dir();
    let host = MockHost::start(&dist);
    let lab = LabPage::with_service_worker(&host.url());
    lab.open("");
    wait_for_service_worker(&lab);
    lab.id("help-button").click();
    until_offline_state(&lab, "partial");
    let jq = host.site().find_file_name("jq-", ".wasm");
    let whole = host.site().files.insert(jq.clone(), b"\0asm".to_vec().into()).unwrap();
    lab.find(DOWNLOAD).click();
    until_offline_state(&lab, "failed");
    assert!(lab.id("offline-status").text().contains("missing or damaged"));
    host.site().files.insert(jq.clone(), whole);
    lab.find(DOWNLOAD).click();
    until_offline_state(&lab, "complete");

    // A partly uploaded release does not replace the stored one.
    let old_boot = boot_script_name(&lab);
    host.site().upgrade();
    let kube = host.site().find_file_name("kube-", ".wasm");
    let module = host.site().files.remove(&kube).unwrap();
    lab.open("?seed=2");
    assert_eq!(boot_script_name(&lab), old_boot);
    assert_eq!(lab.find(UPDATE_NOTICE).count(), 0);

    // The open tab keeps its files while the new release is stored.
    host.site().files.insert(kube.clone(), module);
    let new_boot = host.site().find_file_name("boot-", ".js");
    lab.wait_until("the new release to be stored", || {
        return_to_tab(&lab);
        let page = lab.await_promise("caches.match('./').then((page) => page.text())", vec![]);
        page.as_str().is_some_and(|html| html.contains(&new_boot))
    });
    lab.wait_until("the offer to reload", || lab.find(UPDATE_NOTICE).count() == 1);
    assert!(is_cached(&lab, &kube));
    host.site().is_down = true;
    wait_for_leader(&lab);
    restart_m2(&lab);
    assert_eq!(enter_ok(&lab, "jq -n 1"), "1\n");

    lab.id("update-reload").click();
    lab.wait_until("the new release", || boot_script_name(&lab) == json!(new_boot));
    lab.wait_until("the old files to be deleted", || !is_cached(&lab, &jq));
    lab.goto("manual/errors.html");
    assert_eq!(lab.eval("return getComputedStyle(document.body).display"), json!("grid"));
    lab.open("?lesson=v1");
    lab.find("[data-lesson=v1]").wait();
    lab.open("?scene=kubeadm");
    assert!(lab.exec_api("kubectl version --client").1.starts_with("Client Version"));
}

#[test]
fn without_a_service_worker_an_open_tab_survives_an_upgrade_and_says_so() {
    let dist = dist_dir();
    let host = MockHost::start(&dist);
    host.site().wasm_type = "application/wasm; charset=utf-8";
    let lab = LabPage::from_url(&host.url());
    lab.open("");
    wait_for_leader(&lab);
    assert_eq!(enter_ok(&lab, "etcdctl put name Alice"), "OK\n");
    lab.id("help-button").click();
    until_offline_state(&lab, "failed");
    lab.find("dialog[open] .title-row button").click();
    host.site().upgrade();
    restart_m2(&lab);
    lab.wait_until("the offer to reload", || lab.find(UPDATE_NOTICE).count() == 1);
    lab.type_line("etcdctl put n $(jq -n 1)");
    lab.wait_until("the reason", || {
        lab.find(REASON).text() == "(the site was updated; reload the page)"
    });
    lab.eval("window.isOld = true");
    lab.find("#download-retry").click();
    lab.wait_until("the reload", || lab.eval("return !window.isOld && !!window.etcdlab") == true);
    lab.await_promise("etcdlab.ready.then(() => true)", vec![]);
    assert_eq!(lab.exec_api("etcdctl get n"), (0, "n\n1\n".into()));
}

#[test]
fn a_missing_slash_and_a_stale_page_are_repaired_and_a_sandbox_is_explained() {
    let dist = dist_dir();
    let host = MockHost::start(&dist);
    let lab = LabPage::from_url(&host.origin);
    let until_failure = |id: &str| {
        let shown = format!("#failure:not([hidden]) #{id}:not([hidden])");
        lab.wait_until(id, || lab.find(&shown).count() == 1);
    };
    // The browser caches index.html, but none of its files.
    let files = std::mem::take(&mut host.site().files);
    host.site().files.insert("index.html".into(), files["index.html"].clone());
    host.site().cache_control = "max-age=600";
    lab.goto(&format!("{PATH}?seed=4"));
    until_failure("failure-files");
    host.site().files = files;
    host.site().upgrade();
    lab.open(&format!("{}?seed=4", PATH.trim_end_matches('/')));
    assert_eq!(lab.eval("return location.pathname"), json!(PATH));
    assert_eq!(boot_script_name(&lab), json!(host.site().find_file_name("boot-", ".js")));

    let frame = b"<iframe src='./' sandbox='allow-scripts'></iframe>".to_vec();
    host.site().files.insert("embed.html".into(), frame.into());
    lab.goto(&format!("{PATH}embed.html"));
    lab.enter_frame(0);
    until_failure("failure-sandbox");
}

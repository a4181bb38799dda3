//! Tests which etcd release a visitor gets: the one in the URL, their own choice, or else the newest.

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::storage::STORE;
use etcd_lab_tests::user::enter_ok;
use session_input::{DEFAULT_PROFILE, PROFILES};

#[test]
fn a_visitor_gets_the_newest_release_until_they_choose_another() {
    assert_eq!(PROFILES.last(), Some(&DEFAULT_PROFILE));
    let lab = LabPage::start();
    let profile = || lab.eval("return window.etcdlab?.state()?.profile ?? null");
    lab.open("?view=full");
    assert!(enter_ok(&lab, "etcdutl version").contains(DEFAULT_PROFILE));
    assert!(!lab.find(".notice").exists());

    lab.eval("window.confirm = () => true");
    lab.id("door-button").click();
    lab.id("door-v2-and-v3").click();
    lab.wait_until("the other cluster", || profile() == "3.5");
    assert_eq!(enter_ok(&lab, "sleep 1; ETCDCTL_API=2 etcdctl set a 1"), "1\n");
    assert_eq!(enter_ok(&lab, "etcdctl put a 1"), "OK\n");

    // The page reloads.
    lab.id("profile").and(" [value='3.4']").click();
    lab.wait_until("the chosen release", || profile() == "3.4");
    // Otherwise the front page would continue the last of them.
    lab.eval(&format!(
        "{STORE}.keys().filter((it) => it.includes('.session.')).forEach({STORE}.removeItem)"
    ));
    for (query, expected) in [("", "3.4"), ("?seed=1", DEFAULT_PROFILE)] {
        lab.open(query);
        assert_eq!(profile(), expected, "{query}");
    }
    lab.assert_clean();
}

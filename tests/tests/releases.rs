//! Tests which etcd release a visitor gets. A URL that names a release selects it, and a visitor
//! who has not chosen one is offered the newest once.

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::{enter_ok, wait_for_leader};
use frame::{PROFILES, RECOMMENDED_PROFILE};

#[test]
fn the_newest_release_is_offered_until_the_visitor_chooses() {
    assert_eq!(PROFILES.last(), Some(&RECOMMENDED_PROFILE));
    let lab = LabPage::start();
    let offers = || lab.count("[data-testid=offer]");
    lab.open("?seed=1");
    assert_eq!(
        (offers(), &lab.state()["profile"]),
        (0, &"3.4".into()),
        "a link means what it says"
    );

    lab.open("");
    wait_for_leader(&lab);
    lab.wait_until("an offer", || offers() == 1);
    lab.click("[data-testid=offer-take]");
    // The page reloads.
    let profile = || lab.eval("return window.etcdlab?.state()?.profile ?? null");
    lab.wait_until("the newest release", || profile() == RECOMMENDED_PROFILE);
    wait_for_leader(&lab);
    assert!(
        enter_ok(&lab, "etcdctl version").contains(&format!("API version: {RECOMMENDED_PROFILE}"))
    );
    assert_eq!(offers(), 0);

    lab.open("");
    assert_eq!(
        (offers(), &lab.state()["profile"]),
        (0, &RECOMMENDED_PROFILE.into()),
        "it is remembered"
    );
    lab.open("?seed=1");
    assert_eq!(lab.state()["profile"], "3.4", "and links mean the same as before");
    lab.assert_clean();
}

#[test]
fn a_declined_release_offer_is_not_repeated() {
    let lab = LabPage::start();
    lab.open("");
    wait_for_leader(&lab);
    lab.wait_until("an offer", || lab.count("[data-testid=offer]") == 1);
    lab.click("[data-testid=offer-close]");
    lab.wait_until("no offer", || lab.count("[data-testid=offer]") == 0);
    lab.open("");
    wait_for_leader(&lab);
    assert_eq!((lab.count("[data-testid=offer]"), &lab.state()["profile"]), (0, &"3.4".into()));
}

//! Tests which etcd release a visitor gets. A URL that names a release selects it, and a visitor
//! who has not chosen one is offered the newest once.

use etcd_lab_tests::browser::Lab;
use etcd_lab_tests::person::{enter_ok, leader};
use frame::{PROFILE_OF_TODAY, PROFILES};

#[test]
fn the_newest_release_is_offered_until_the_visitor_chooses() {
    assert_eq!(PROFILES.last(), Some(&PROFILE_OF_TODAY));
    let Some(lab) = Lab::start() else { return };
    let offers = || lab.count("[data-testid=offer]");
    lab.open("?seed=1");
    assert_eq!(
        (offers(), &lab.state()["profile"]),
        (0, &"3.4".into()),
        "a link means what it says"
    );

    lab.open("");
    leader(&lab);
    lab.until("an offer", || offers() == 1);
    lab.click("[data-testid=offer-take]");
    // The page reloads.
    let profile = || lab.eval("return window.etcdlab?.state()?.profile ?? null");
    lab.until("the newest release", || profile() == PROFILE_OF_TODAY);
    leader(&lab);
    assert!(
        enter_ok(&lab, "etcdctl version").contains(&format!("API version: {PROFILE_OF_TODAY}"))
    );
    assert_eq!(offers(), 0);

    lab.open("");
    assert_eq!(
        (offers(), &lab.state()["profile"]),
        (0, &PROFILE_OF_TODAY.into()),
        "it is remembered"
    );
    lab.open("?seed=1");
    assert_eq!(lab.state()["profile"], "3.4", "and links mean the same as before");
    lab.assert_clean();
}

#[test]
fn a_declined_release_offer_is_not_repeated() {
    let Some(lab) = Lab::start() else { return };
    lab.open("");
    leader(&lab);
    lab.until("an offer", || lab.count("[data-testid=offer]") == 1);
    lab.click("[data-testid=offer-close]");
    lab.until("no offer", || lab.count("[data-testid=offer]") == 0);
    lab.open("");
    leader(&lab);
    assert_eq!((lab.count("[data-testid=offer]"), &lab.state()["profile"]), (0, &"3.4".into()));
}

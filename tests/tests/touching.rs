//! The menus of members, messages and links, and the replays that follow their choices.

use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use etcd_lab_tests::locator::testid;
use etcd_lab_tests::user::wait_for_leader;

fn choose(lab: &LabPage, target: &str, choice: &str) {
    for selector in [target, &testid(&format!("choose-{choice}"))] {
        lab.find(selector).wait();
        lab.find(selector).click();
    }
    lab.id("diagram-menu").wait_until_gone();
}

#[test]
fn clicks_split_a_vote_drop_a_message_and_slow_a_link_and_survive_a_reload() {
    let lab = LabPage::start();
    lab.open("?seed=1&profile=3.7");
    wait_for_leader(&lab);
    lab.exec_api("sleep 1");
    let shows = |id, text: &str| lab.wait_until(text, || lab.id(id).text().contains(text));
    choose(&lab, ".member[data-name=m2]", "timeout-all");
    for step in ["run out at once: m2, m3", "asked for votes", "split the vote"] {
        shows("headline", step);
        lab.find(".replay-buttons[data-paused=true]").wait();
        lab.id("replay-next").click();
    }
    lab.id("replay-close").click();

    lab.id("hold-play").click();
    choose(&lab, &testid("link-menu"), "80ms");
    lab.find(".member[data-role=follower]").click();
    lab.id("choose-timeout").wait();
    lab.type_keys(TypingData::from("") + Key::Down + Key::Enter);
    choose(&lab, "[data-testid=message]:has(.pill.pre-vote) text", "drop");
    shows("console-log", "lab drop ");

    lab.reload();
    for command in ["lab timeout m2,m3", "lab latency m1 m2 80ms", "lab drop "] {
        shows("console-log", command);
    }
    lab.find(".picture .lane.slow").wait();
    lab.assert_clean();
}

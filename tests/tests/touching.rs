//! The menus of members, messages and links, and the replays that follow their choices.

use crate::puzzles::{testid, wait_for};
use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use etcd_lab_tests::user::wait_for_leader;

fn choose(lab: &LabPage, target: &str, choice: &str) {
    for selector in [target, &testid(&format!("choose-{choice}"))] {
        wait_for(lab, selector);
        lab.click(selector);
    }
    lab.wait_until("no menu", || lab.count(&testid("diagram-menu")) == 0);
}

#[test]
fn clicks_split_a_vote_drop_a_message_and_slow_a_link_and_survive_a_reload() {
    let lab = LabPage::start();
    lab.open("?seed=1&profile=3.7");
    wait_for_leader(&lab);
    lab.exec_api("sleep 1");
    let shows = |id, text: &str| lab.wait_until(text, || lab.text(&testid(id)).contains(text));
    choose(&lab, ".member[data-name=m2]", "timeout-all");
    for step in ["run out at once: m2, m3", "asked for votes", "split the vote"] {
        shows("headline", step);
        wait_for(&lab, ".replay-buttons[data-paused=true]");
        lab.click(&testid("replay-next"));
    }
    lab.click(&testid("replay-close"));

    lab.click(&testid("hold-play"));
    choose(&lab, &testid("link-menu"), "80ms");
    lab.click(".member[data-role=follower]");
    wait_for(&lab, &testid("choose-timeout"));
    lab.type_keys(TypingData::from("") + Key::Down + Key::Enter);
    choose(&lab, "[data-testid=message]:has(.pill.pre-vote) text", "drop");
    shows("console-log", "lab drop ");

    lab.reload();
    for command in ["lab timeout m2,m3", "lab latency m1 m2 80ms", "lab drop "] {
        shows("console-log", command);
    }
    wait_for(&lab, ".picture .lane.slow");
    lab.assert_clean();
}

//! Links, files and browser storage that earlier versions really wrote still open, and their controls
//! can still be clicked.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

use etcd_lab_tests::browser::LabPage;
use serde_json::json;

use crate::journey::{Traces, play_journey};
use crate::promises::{read_fixture, versions_with};

#[test]
fn recorded_links_files_and_storage_open_whole() {
    let mut traces = Traces::new();
    let mut failed = Vec::new();
    for version in versions_with("journeys.txt") {
        for steps in read_fixture(&version, "journeys.txt").split("\n\n") {
            let play = AssertUnwindSafe(|| play_journey(&version, steps, &mut traces));
            if catch_unwind(play).is_err() {
                failed.extend(steps.lines().next().map(String::from));
            }
        }
    }
    assert!(failed.is_empty(), "{failed:#?}");
}

#[test]
fn the_controls_that_a_pointer_could_click_after_loading_are_still_clickable() {
    const UNCLICKABLE: &str = "args[0].filter((id) => ![...document.querySelectorAll(`[data-testid=${id}]`)].some((it) => {
        it.scrollIntoView({block: 'nearest'});
        const {x, y, width, height} = it.getBoundingClientRect();
        return !it.matches(':disabled') && it.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    }))";
    let mut controls: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for version in versions_with("controls.json") {
        let recorded: BTreeMap<String, Vec<String>> =
            serde_json::from_str(&read_fixture(&version, "controls.json")).unwrap();
        for (address, ids) in recorded {
            controls.entry(address).or_default().extend(ids);
        }
    }

    for (address, ids) in controls {
        let lab = LabPage::start();
        lab.resize(1366, 768);
        lab.open(&address[1..]);
        lab.wait_until(&address, || {
            let unclickable = lab.await_promise(UNCLICKABLE, vec![json!(ids)]);
            println!("{address}: {unclickable}");
            unclickable == json!([])
        });
    }
}

//! Links, files and browser storage that earlier versions wrote open whole
//! (`tests/stored/README.md`).

use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::choose_file;
use serde_json::json;
use test_support::{stored_file_beside, stored_files};

use crate::journey::{Traces, play_journey};
use crate::puzzles::{click_move, wait_for_moves};

/// `cargo xtask soak page` plays every journey, and opens every address.
const JOURNEY_STEP: usize = 4;

pub(crate) fn read_text(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

#[test]
fn recorded_links_files_and_storage_open_whole() {
    let mut traces = Traces::new();
    let mut failed = Vec::new();
    let mut is_sampled = test_support::sampler(JOURNEY_STEP);
    for file in stored_files("journeys.txt") {
        let text = read_text(&file);
        let journeys = Vec::from_iter(text.split("\n\n"));

        // Two journeys that compare their traces take their turn together.
        let groups =
            journeys.chunk_by(|one, next| [one, next].iter().all(|it| it.contains("\ntrace ")));
        for steps in groups.filter(|_| is_sampled()).flatten() {
            let play = AssertUnwindSafe(|| play_journey(&file, steps, &mut traces));
            if catch_unwind(play).is_err() {
                failed.extend(steps.lines().next().map(String::from));
            }
        }
    }
    assert!(failed.is_empty(), "{failed:#?}");
}

#[test]
fn old_links_open_the_same_views() {
    let lab = LabPage::start();
    for file in stored_files("addresses.txt") {
        for line in test_support::sample(read_text(&file).lines(), JOURNEY_STEP) {
            let (address, selector) = line.split_once("  ").expect("an address and a selector");
            lab.open(address);
            lab.find(selector).wait();
            assert_eq!(lab.find(".banner .notice").count(), 0, "{line}");
        }
        lab.assert_clean();
    }
}

#[test]
fn a_saved_progress_file_is_read_whole() {
    let lab = LabPage::start();
    // Journeys open the later ones.
    for commit in ["0f6bb2e", "6282570"] {
        let saved = test_support::read_recording(&format!("stored/progress/{commit}/progress.txt"));
        lab.open("?lesson=v1&step=end");
        lab.wait_until("a lesson", || lab.find("[data-lesson=v1]").count() == 1);
        lab.id("lesson-leave").click();
        choose_file(&lab, "[data-testid=progress-load]", &saved);
        let is_kept = |line: &str| lab.stored("lessons").lines().any(|now| now == line);
        // This browser has a position of its own, which takes precedence.
        let lines =
            || saved.lines().filter(|line| !["place", "settled"].contains(&first_word(line)));
        lab.wait_until("all lines", || lines().all(is_kept));
        assert!(lines().count() > 3);
        lab.assert_clean();
    }
}

#[test]
fn old_local_storage_is_restored() {
    let lab = LabPage::start();
    for file in stored_files("storage.json") {
        let storage: serde_json::Value =
            serde_json::from_str(&read_text(&file)).expect("an object");
        lab.clear_storage();
        lab.eval(&format!("Object.assign(localStorage, {storage})"));
        // The visit resumes where the last one ended.
        lab.open("");
        lab.wait_until("the step that was open", || {
            lab.find("[data-lesson=v1][data-step=again]").count() == 1
        });
        assert_eq!(lab.find("html[lang=de]").count(), 1, "the language");
        for switch in ["switch-completion", "switch-teacher"] {
            assert_eq!(lab.find(format!("[data-testid={switch}]:checked")).count(), 0, "{switch}");
        }
        let settings = lab.stored("settings");
        for word in storage["etcd-lab.settings"].as_str().expect("a text").split(' ') {
            assert!(settings.split(' ').any(|other| other == word), "{word} is lost: {settings}");
        }
        lab.id("console-input").click();
        lab.type_keys(Key::Up);
        let line = "return document.querySelector('[data-testid=console-input]').value";
        lab.wait_until("the last line", || lab.eval(line) == json!("etcdctl get second"));
        for name in ["etcd-lab.lessons", "etcd-lab.drills"] {
            let now = lab.stored(&name["etcd-lab.".len()..]);
            for line in storage[name].as_str().expect("a text").lines() {
                assert!(now.lines().any(|other| other == line), "{line} is lost: {now}");
            }
        }
        lab.id("drills-button").click();
        lab.wait_until("what to repeat", || lab.find("[data-testid=drill-repeat] li").count() == 1);
        lab.assert_clean();
    }
}

#[test]
fn old_links_session_files_and_stored_sessions_open() {
    let lab = LabPage::start();
    for file in stored_files("sessions.txt") {
        lab.open("?seed=99");
        for line in read_text(&file).lines() {
            let [source, time_ms, command, output] = line.split("  ").collect::<Vec<_>>()[..]
            else {
                panic!("four fields are expected: {line}");
            };
            if source.starts_with('?') {
                lab.open(source);
            } else if source.ends_with(".json") {
                lab.clear_storage();
                let storage = read_text(&stored_file_beside(&file, source));
                lab.eval(&format!("Object.assign(localStorage, {storage})"));
                lab.open("?seed=99");
                lab.id("resume").click();
            } else {
                lab.act(
                    json!({"kind": "load", "text": read_text(&stored_file_beside(&file, source))}),
                );
            }
            let time_ms: u64 = time_ms.parse().unwrap();
            lab.wait_for(line, |state| state["time_ms"] == time_ms && state["held"] == true);
            lab.act(json!({"kind": "play"}));
            assert_eq!(lab.exec_api(command), (0, format!("{output}\n")), "{line}");
        }
        lab.assert_clean();
    }
}

#[test]
fn puzzles_in_the_storage_format_of_552d11cd_stay_solved_or_continue() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    let stores = include_str!("../stored/browser-storage/552d11cd/puzzles.json");
    lab.eval(&format!(
        "for (const [name, items] of Object.entries({stores})) Object.assign(window[name], items)"
    ));
    lab.open("?puzzle=double-vote");
    wait_for_moves(&lab, 3);
    click_move(&lab, "lab vote m3 m2");
    lab.find("[data-verdict=won]").wait();
    lab.id("puzzle-list").click();
    for id in ["figure-8", "first-election"] {
        lab.find(format!("[data-finished=true] > [data-testid=library-puzzle-{id}]")).wait();
    }
    lab.assert_clean();
}

fn first_word(line: &str) -> &str {
    line.split(' ').next().unwrap_or_default()
}

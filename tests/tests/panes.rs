//! Browser tests of the terminal's two panes, and of the ways to read its output.

use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use etcd_lab_tests::user::{console_blocks, enter_ok, focus_console, has_focus};

const INPUT: &str = "[data-testid=console-input]";
const SCREEN: &str = "document.querySelector('[data-testid=terminal-screen]')";

fn open() -> LabPage {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("");
    enter_ok(&lab, "true");
    lab
}

#[test]
fn a_watch_and_its_put_are_seen_together() {
    let lab = open();
    lab.type_line("etcdctl watch a");
    lab.type_line("etcdctl put a 1");
    lab.wait_until("the waiting line", || lab.find("[data-queued]").count() == 1);

    lab.id("console-split").wait_until_visible().click();
    lab.wait_until("the new pane", || {
        lab.id("console-input-other").count() == 1 && has_focus(&lab, INPUT)
    });
    lab.type_keys(Key::Enter);
    lab.id("console-log").wait_for_text("OK");
    lab.id("console-log-other").wait_for_text("PUT\na\n1");

    // With the watch out of sight, its tab shows the next event.
    lab.id("pane-close-other").click();
    enter_ok(&lab, "etcdctl put a 2");
    lab.wait_until("the mark", || lab.find("[data-host=client][data-unread=true]").count() == 1);
    lab.type_line("exit");
    lab.wait_until("one tab", || lab.id("console-host").count() == 1);

    lab.id("console-interrupt").wait_until_visible().click();
    lab.wait_until("the end", || console_blocks(&lab).iter().all(|it| it.status.is_some()));
    assert_eq!(lab.find("[data-queued]").attribute("data-queued").as_deref(), Some("did not run"));
    assert_eq!(enter_ok(&lab, "etcdctl get a"), "a\n2\n", "Stop discards the waiting line");

    // Closing the active pane leaves the other one, ready for typing.
    lab.id("console-menu").click();
    lab.id("console-second-pane").wait_until_visible().click();
    lab.id("pane-close").wait_until_visible().click();
    lab.wait_until("the first pane alone", || {
        lab.find(".terminal-pane").count() == 1 && has_focus(&lab, "[data-host=client] textarea")
    });
    lab.assert_clean();
}

#[test]
fn less_pages_and_searches_but_a_script_does_not_wait_for_it() {
    let lab = open();
    assert_eq!(lab.exec_api("seq 3 | less"), (0, "1\n2\n3\n".into()));
    assert_eq!(enter_ok(&lab, "seq 2 | less -F; seq 1 | less | cat"), "1\n2\n1\n");
    lab.wait_until("no pager", || lab.id("pager").count() == 0 && has_focus(&lab, INPUT));

    lab.type_line("seq 20000 | less");
    lab.id("pager-text").wait_for_text("1\n2\n3\n");
    lab.type_keys("G");
    lab.id("pager-text").wait_for_text("20000");
    lab.type_keys(TypingData::from("?^1234.$") + Key::Enter + "n");
    lab.id("pager-status").wait_for_text("Match 9 of 10");
    assert_eq!(lab.find("mark.current").text(), "12348");
    lab.type_keys("q");
    lab.wait_until("the prompt", || has_focus(&lab, INPUT));
    assert_eq!(console_blocks(&lab).last().map(|it| it.output.clone()), Some(String::new()));

    lab.id("console-menu").click();
    lab.id("console-search").click();
    lab.wait_until("the field", || has_focus(&lab, "[data-testid=pager-search]"));
    lab.type_keys("seq 2");
    lab.id("pager-status").wait_for_text("Match 2 of 2");
    lab.type_keys(Key::Escape);
    lab.wait_until("the prompt", || has_focus(&lab, INPUT));
    lab.assert_clean();
}

#[test]
fn long_help_and_wide_tables_can_be_read_in_a_larger_font() {
    let lab = open();
    let number = |script: String| lab.eval(&format!("return {script}")).as_f64().expect("a number");
    enter_ok(&lab, "etcdctl --help");
    let offset =
        format!("document.querySelector('li.block:last-child').offsetTop - {SCREEN}.scrollTop");
    lab.wait_until("the beginning", || number(offset.clone()).abs() < 2.0);

    let printed = enter_ok(&lab, "etcdctl endpoint status --cluster -w table");
    // The button adds a line, and moves when the terminal scrolls to its end a frame later.
    let below = format!("{SCREEN}.scrollHeight - {SCREEN}.scrollTop - {SCREEN}.clientHeight");
    lab.wait_until("the button to settle", || {
        lab.id("turn-table").count() == 1 && number(below.clone()) < 2.0
    });
    lab.id("turn-table").click();
    lab.id("turned-table").wait_for_text("IS LEADER");
    let right = |css: &str| {
        number(format!("document.querySelector('{css}').getBoundingClientRect().right"))
    };
    assert!(right("[data-testid=turned-table]") <= right("[data-testid=terminal]"));
    assert_eq!(console_blocks(&lab).last().unwrap().output, printed);

    focus_console(&lab);
    let top = number(format!("{SCREEN}.scrollTop"));
    lab.press_chord(Key::Shift, Key::PageUp);
    lab.wait_until("an earlier page", || number(format!("{SCREEN}.scrollTop")) < top - 200.0);

    lab.id("console-menu").click();
    lab.find("[data-testid=console-text-size] option[value='4']").click();
    lab.reload();
    lab.wait_until("the size", || {
        number(format!("parseFloat(getComputedStyle({SCREEN}).fontSize)")) == 17.0
    });
    lab.assert_clean();
}

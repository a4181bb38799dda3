//! Browser tests of the terminal: line editing, history, wrapping, the status line, settings and
//! the cheat sheet. Long output and large pastes must not block the page.

use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use etcd_lab_tests::user::{
    self, console_blocks, enter_line, enter_ok, has_focus, tab_to, wait_for_leader, wait_for_result,
};
use serde_json::json;

const INPUT: &str = "[data-testid=console-input]";

fn input_text(lab: &LabPage) -> String {
    let value = lab.eval("return document.querySelector('[data-testid=console-input]').value");
    value.as_str().expect("a text").to_owned()
}

/// Types each space-separated part. `C-x` and `A-x` mean Ctrl-x and Alt-x.
fn press_keys(lab: &LabPage, keys: &str) {
    for part in keys.split(' ') {
        match part.split_at_checked(2) {
            Some(("C-", letter)) => lab.press_chord(Key::Control, letter),
            Some(("A-", letter)) => lab.press_chord(Key::Alt, letter),
            _ => lab.type_keys(part),
        }
    }
}

/// Empties the line and the screen.
fn clear_terminal(lab: &LabPage) {
    lab.find(INPUT).click();
    press_keys(lab, "C-e C-u C-l");
    lab.wait_until("an empty terminal", || console_blocks(lab).is_empty());
}

fn background_output_appears_below_the_last_finished_command(lab: &LabPage) {
    enter_ok(lab, "etcdctl watch name &");
    let notice = lab.id("job-notice").text();
    assert_eq!(enter_ok(lab, "echo [1] $!").trim(), notice);
    enter_ok(lab, "(sleep 1; etcdctl put name Alice > put.txt) &");
    lab.wait_until("the event", || {
        console_blocks(lab).last().is_some_and(|block| block.output.contains("PUT\nname\nAlice\n"))
    });
    let source = lab.find(".piece[data-source]").attribute("data-source").expect("a label");
    assert!(source.contains("etcdctl watch name &"), "{source}");
    enter_ok(lab, "kill %1");
}

fn ctrl_z_suspends_a_command_and_ctrl_d_leaves_a_login(lab: &LabPage) {
    enter_ok(lab, "sudo -i");
    enter_ok(lab, "place=login");
    lab.type_keys(TypingData::from("etcdctl watch a; echo $?") + Key::Enter);
    lab.wait_until("the watch", || lab.eval("return etcdlab.state().busy") == true);
    lab.press_chord(Key::Control, "z");
    lab.wait_until("the job", || {
        console_blocks(lab)
            .last()
            .is_some_and(|it| it.status.is_some() && it.output.ends_with("watch a\n148\n"))
    });

    lab.press_chord(Key::Control, "d");
    lab.wait_until("the logout", || {
        console_blocks(lab).last().is_some_and(|it| it.line == "exit" && it.status.is_some())
    });
    assert_eq!(enter_ok(lab, "echo ${place-outside}"), "outside\n");
}

fn escape_dot_and_keys_after_selecting_output_reach_the_line(lab: &LabPage) {
    enter_ok(lab, "echo word");
    lab.type_keys(TypingData::from("get ") + Key::Escape + ".");
    assert_eq!(input_text(lab), "get word");
    assert!(has_focus(lab, INPUT));

    lab.eval(
        "const log = document.querySelector('[data-testid=console-log]');
         log.focus();
         getSelection().selectAllChildren(log);",
    );
    lab.press_chord(Key::Control, "c");
    assert_eq!(lab.eval("return getSelection().toString().includes('word')"), true);
    lab.type_keys(Key::Up);
    assert_eq!(input_text(lab), "echo word");
}

fn a_put_without_a_value_shows_that_it_waits_for_stdin(lab: &LabPage) {
    lab.find(INPUT).click();
    lab.type_keys(TypingData::from("etcdctl put name") + Key::Enter);
    lab.wait_until("the tip", || lab.id("console-log").text().contains("press Ctrl-D"));
    lab.wait_until("an empty prompt, as no shell reads now", || {
        lab.find("label.prompt").text().trim() == ""
    });
    lab.type_keys(TypingData::from("Alice") + Key::Enter);
    lab.press_chord(Key::Control, "d");
    lab.wait_until("its end", || console_blocks(lab).iter().all(|block| block.status.is_some()));
    assert_eq!(enter_ok(lab, "etcdctl get name --print-value-only"), "Alice\n\n");
}

fn the_line_is_edited_with_readlines_keys_and_found_again_with_ctrl_r(lab: &LabPage) {
    enter_ok(lab, "etcdctl put name 'Alice B'");
    enter_ok(lab, "echo two words");
    lab.find(INPUT).click();
    lab.type_keys("one two three");
    for (keys, expected) in [
        ("C-u", ""),
        ("C-y", "one two three"),
        ("A-b x", "one two xthree"),
        ("C-a y", "yone two xthree"),
        ("C-k", "y"),
        ("C-u A-.", "words"),
        ("A-.", "'Alice B'"),
        ("C-c", ""),
    ] {
        press_keys(lab, keys);
        assert_eq!(input_text(lab), expected, "after {keys}");
    }
    lab.wait_until("an echo of ^C", || {
        console_blocks(lab).last().is_some_and(|block| block.line == "'Alice B'^C")
    });

    let before = console_blocks(lab).len();
    press_keys(lab, "C-r put");
    assert_eq!(input_text(lab), "etcdctl put name 'Alice B'");
    let prompt = lab.find("label.prompt").text();
    assert!(prompt.starts_with("(reverse-i-search)`put'"), "{prompt}");
    lab.type_keys(Key::Enter);
    assert_eq!(wait_for_result(lab, before, "etcdctl put name 'Alice B'"), (0, "OK\n".to_owned()));

    // Right accepts the grey suggestion from history, which never runs by itself.
    lab.type_keys("echo tw");
    lab.wait_until("a ghost", || lab.id("console-ghost").text().ends_with("o words"));
    lab.type_keys(Key::Right);
    assert_eq!(input_text(lab), "echo two words");
    press_keys(lab, "C-l");
    lab.wait_until("an empty log", || console_blocks(lab).is_empty());
}

#[test]
fn history_and_settings_survive_reload_and_the_url_disables_completion() {
    let lab = LabPage::start();
    lab.open("");
    wait_for_leader(&lab);
    enter_ok(&lab, "echo kept");
    lab.id("switch-teacher").click();
    lab.wait_until("a stored history", || lab.count_stored("history") == 1);
    assert_eq!(lab.stored("settings"), "completion=1 teacher=0");
    lab.open("?completion=0");
    wait_for_leader(&lab);
    let checked = |name: &str| {
        lab.eval(&format!(
            "const s = document.querySelector('[data-testid=switch-{name}]');
             return [s.checked, s.disabled]"
        ))
    };
    assert_eq!(checked("teacher"), json!([false, false]));
    assert_eq!(checked("completion"), json!([false, true]));
    lab.find(INPUT).click();
    lab.type_keys("echo k");
    assert_eq!(lab.id("console-ghost").text(), "", "no ghost where completion is off");
    lab.type_keys(Key::Tab);
    assert_eq!(input_text(&lab), "echo k");
    assert!(has_focus(&lab, INPUT));
    lab.type_keys(Key::Up);
    assert_eq!(input_text(&lab), "echo kept");
    lab.assert_clean();
}

#[test]
fn the_console_works_without_storage() {
    let lab = LabPage::start();
    let script = "for (const name of ['localStorage', 'sessionStorage', 'indexedDB'])
        Object.defineProperty(window, name, {get() { throw new Error('no'); }});";
    lab.call_cdp("Page.addScriptToEvaluateOnNewDocument", json!({"source": script}));
    lab.open("");
    wait_for_leader(&lab);
    enter_ok(&lab, "echo one");
    lab.id("switch-completion").click();
    lab.find(INPUT).click();
    lab.type_keys(Key::Up);
    assert_eq!(input_text(&lab), "echo one");
    lab.assert_clean();
}

fn the_console_does_not_trap_keyboard_focus(lab: &LabPage) {
    tab_to(lab, INPUT);
    lab.type_keys(Key::Tab);
    assert!(!has_focus(lab, INPUT), "Tab on an empty line leads on");
    lab.type_keys("/");
    assert!(has_focus(lab, INPUT));
    lab.type_keys("etcdctl ");
    lab.type_keys(Key::Escape);
    assert!(!has_focus(lab, INPUT), "Esc leaves");
}

fn the_status_line_appears_on_failure_or_request_and_is_not_part_of_the_output(lab: &LabPage) {
    let strip = || lab.find("[data-testid=console-log] li:last-child [data-testid=strip]").text();
    assert_eq!(enter_ok(lab, "etcdctl put name Alice"), "OK\n");
    assert_eq!(strip(), "", "a success needs no status line");
    let prompt_top = "return document.querySelector('label.prompt').getBoundingClientRect().top";
    let before = lab.eval(prompt_top);
    lab.id("strip-marker").click();
    assert_eq!(lab.eval(prompt_top), before, "the status line must not shift the layout");
    let put = strip();
    for part in ["exit 0", "revision 2", "127.0.0.1:2379", "leader m", "at ", "took "] {
        assert!(put.contains(part), "{part} is not in: {put}");
    }
    enter_line(lab, "nosuch");
    assert!(strip().starts_with("exit 127"), "{}", strip());
    assert!(!strip().contains("2379"), "it made no call: {}", strip());
    let colour = "return getComputedStyle(document.querySelector('.block .stderr')).color";
    assert_eq!(lab.eval(colour), json!("rgb(255, 144, 136)"));
    let copied = lab.eval(
        "const log = document.querySelector('[data-testid=console-log]');
         getSelection().selectAllChildren(log);
         const text = getSelection().toString();
         getSelection().removeAllRanges();
         return text",
    );
    let copied = copied.as_str().expect("a text");
    assert!(copied.contains("OK") && !copied.contains("revision"), "{copied}");
    lab.id("hold-play").click();
    lab.wait_until("an echo", || {
        console_blocks(lab).last().is_some_and(|b| b.echo && b.status == Some(0))
    });
    let hidden = lab
        .find("[data-testid=console-log] li:last-child [data-testid=strip]:not([hidden])")
        .count();
    assert_eq!(hidden, 0, "a click's echo has no strip");
}

fn the_cheat_sheet_is_fetched_on_demand_and_puts_commands_into_the_line(lab: &LabPage) {
    let fetched = || {
        let names = lab.eval("return performance.getEntriesByType('resource').map((e) => e.name)");
        names.to_string().contains("/answers-")
    };
    assert!(!fetched(), "it weighs on every start");
    // Letter shortcuts only work outside the console, so leave it first.
    lab.type_keys(Key::Escape + "e");
    lab.wait_until("the sheet", || lab.find("[data-testid=cheats] tbody button").count() > 80);
    assert!(fetched());
    lab.find("[data-testid=cheats] tbody td:nth-child(2) button").click();
    lab.find("dialog[open]").wait_until_gone();
    lab.wait_until("the focus in the line", || has_focus(lab, INPUT));
    assert_eq!(input_text(lab), "ETCDCTL_API=2 etcdctl set /name Alice");
}

#[test]
fn the_keyboard_works_as_in_a_terminal() {
    let lab = LabPage::start();
    lab.open("");
    wait_for_leader(&lab);
    for check in [
        the_cheat_sheet_is_fetched_on_demand_and_puts_commands_into_the_line,
        background_output_appears_below_the_last_finished_command,
        escape_dot_and_keys_after_selecting_output_reach_the_line,
        a_put_without_a_value_shows_that_it_waits_for_stdin,
        the_console_does_not_trap_keyboard_focus,
        the_line_is_edited_with_readlines_keys_and_found_again_with_ctrl_r,
        ctrl_z_suspends_a_command_and_ctrl_d_leaves_a_login,
    ] {
        check(&lab);
        clear_terminal(&lab);
    }
    lab.assert_clean();
}

fn endless_output_can_be_interrupted(lab: &LabPage) {
    let script = "(async () => {
        const done = etcdlab.exec('yes');
        let chars = 0;
        await new Promise(go => etcdlab.onoutput = ({text}) => (chars += text.length) > 3e6 && go());
        etcdlab.interrupt();
        return (await done).code;
    })()";
    assert_eq!(lab.await_promise(script, vec![]), 130);
}

#[test]
fn endless_output_ends_by_itself_and_the_session_goes_on() {
    let lab = LabPage::start();
    lab.open("");
    for line in test_support::sample(["cat /dev/zero", "yes"], 2) {
        let script =
            "etcdlab.exec(args[0]).then(({code, output}) => `${code} ${output.slice(-99)}`)";
        let end = lab.await_promise(script, vec![line.into()]);
        let end = end.as_str().unwrap();
        assert!(end.starts_with("141 ") && end.contains("terminal output of one command"), "{end}");
    }
    assert_eq!(lab.exec_api("etcdctl put a 1"), (0, "OK\n".into()));
    lab.assert_clean();
}

fn long_output_is_complete_and_a_large_paste_runs(lab: &LabPage) {
    let expected: String = (1..=10_000).map(|n| format!("{n}\n")).collect();
    assert_eq!(enter_ok(lab, "seq 1 10000"), expected);
    lab.wait_until("an offer to copy", || {
        lab.find("[data-testid=console-log] li:last-child [data-testid=copy-output]").text()
            == "Copy all 10000 lines"
    });
    let text = "\u{e9}\u{20ac}\u{1f600} \n".repeat(10_000);
    lab.find(INPUT).click();
    let before = console_blocks(lab).len();
    lab.await_promise(
        "(async (text) => {
            const data = new DataTransfer();
            data.setData('text', `cat <<'EOF' | wc -c\\n${text}EOF\\n`);
            const field = document.querySelector('[data-testid=console-input]');
            field.dispatchEvent(new ClipboardEvent('paste',
                {clipboardData: data, bubbles: true, cancelable: true}));
        })(args[0])",
        vec![json!(text)],
    );
    assert!(input_text(lab).ends_with("\nEOF\n"), "the lines wait for Enter");
    lab.type_keys(Key::Enter);
    lab.wait_until("its end", || {
        let seen = console_blocks(lab);
        seen.len() > before && seen.last().is_some_and(|block| block.status.is_some())
    });
    let last = console_blocks(lab).pop().expect("a block");
    assert_eq!((last.status, last.output.trim()), (Some(0), text.len().to_string().as_str()));
    assert!(last.line.len() < 10_000, "the pasted text pushes everything else away");
}

fn the_console_follows_output_until_the_user_scrolls_up(lab: &LabPage) {
    let list = "const list = document.querySelector('[data-testid=terminal-screen]');";
    let below = || {
        let below = "return Math.round(list.scrollHeight - list.clientHeight - list.scrollTop)";
        lab.eval(&format!("{list} {below}")).as_i64().expect("pixels")
    };
    for line in ["etcdctl gte", "etcdctl nope", "etcdctl put --help", "etcdctl nope"] {
        lab.exec_api(line);
        lab.wait_until("the console's end", || below() == 0);
    }
    lab.eval(&format!("{list} list.scrollTop -= 300"));
    lab.await_promise("new Promise(seen => requestAnimationFrame(() => setTimeout(seen)))", vec![]);
    lab.exec_api("etcdctl nope");
    lab.wait_until("more below, for new output leaves the reader there", || below() > 400);
    lab.type_keys("e");
    lab.wait_until("the prompt, since a key returns to it", || below() == 0);
}

#[test]
fn output_of_any_length_is_shown_with_its_status() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    wait_for_leader(&lab);
    for check in [
        the_status_line_appears_on_failure_or_request_and_is_not_part_of_the_output,
        the_console_follows_output_until_the_user_scrolls_up,
        long_output_is_complete_and_a_large_paste_runs,
        endless_output_can_be_interrupted,
    ] {
        check(&lab);
        lab.act(json!({"kind": "play"}));
        clear_terminal(&lab);
    }
    lab.assert_clean();
}

#[test]
fn input_and_output_wrap_at_the_left_edge_and_only_tables_scroll_sideways() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    wait_for_leader(&lab);
    lab.id("try-command").click();
    lab.wait_until("the suggestion in the line", || input_text(&lab) == "etcdctl put name Alice");
    lab.wait_until("the focus in the line", || has_focus(&lab, INPUT));
    press_keys(&lab, "C-u");
    lab.resize(390, 800);
    let measure = |script: &str| {
        lab.eval(&format!("const find = (css) => document.querySelector(css); {script}"))
    };
    let line =
        "etcdctl --endpoints=127.0.0.1:2379 endpoint status --write-out=table --command-timeout=5s";
    lab.type_keys(line);
    // With the prompt these are 100 characters, and a row holds between 34 and 49.
    let rows =
        "const field = find('#console-input'); return [field.clientHeight, field.scrollHeight]";
    assert_eq!(measure(rows), json!([3 * 18, 3 * 18]));
    lab.type_keys(Key::Enter);
    wait_for_result(&lab, 0, line);
    let lefts = "const edge = find('.block .prompt').getBoundingClientRect().left;
        return [...find('.block .typed').getClientRects()].map((row) => row.left === edge)";
    assert_eq!(measure(lefts), json!([false, true, true]));
    // Two backgrounds scroll with the text and cover the scroll shadows at either end.
    let shadows = "const pre = find('.block:last-child pre');
        return [pre.scrollWidth > pre.clientWidth, getComputedStyle(pre).backgroundAttachment]";
    assert_eq!(measure(shadows), json!([true, "local, local, scroll, scroll, scroll"]));
    let output = enter_ok(&lab, r"printf 'k8s\0\2%0100d\n' 0");
    assert_eq!(output, format!("k8s\0\u{2}{}\n", "0".repeat(100)));
    let wrapped = "const pre = find('.block:last-child pre');
        return [pre.offsetHeight, find('.binary').dataset.dots, pre.innerText.slice(0, 4),
                find('#console-input').getBoundingClientRect().top - pre.getBoundingClientRect().bottom]";
    assert_eq!(measure(wrapped), json!([3 * 18, "\u{b7}\u{b7}", "k8s0", 0]));
    lab.assert_clean();
}

/// A lesson with a tall picture, such as Data or /registry, has the gallery's minimum instead.
#[test]
fn beside_a_kubernetes_lesson_the_terminal_has_100_columns_and_20_lines() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?lesson=k6");
    lab.find("[data-testid=predict-option], [data-testid=lesson-goals] [data-met]").wait();
    assert_eq!(lab.id("try-command").count(), 0, "the lesson says what to type");
    assert_eq!(lab.exec_api(r"printf '%0100d\n' $(seq 30)").0, 0);
    lab.find("[data-testid=terminal-screen] .block:last-child pre .piece").wait();
    // The scrollbar is subtracted whether or not this browser draws one.
    let size = lab.await_promise(
        "document.fonts.ready.then(() => {
            const screen = document.querySelector('[data-testid=terminal-screen]');
            const pre = screen.querySelector('.block:last-child pre'), row = pre.offsetHeight / 30;
            const cell = pre.querySelector('.piece').getBoundingClientRect().width / 100;
            const margins = screen.clientWidth - pre.clientWidth;
            return [(screen.offsetWidth - 15 - margins) / cell, (screen.clientHeight - 14) / row];
        })",
        vec![],
    );
    let [columns, lines]: [f64; 2] = serde_json::from_value(size).expect("two numbers");
    assert!(columns >= 100.0 && lines >= 20.0, "{columns} columns, {lines} lines");
    lab.find(INPUT).click();
    lab.type_keys(TypingData::from("k ge") + Key::Tab);
    lab.wait_until("a completed verb", || input_text(&lab) == "k get ");
    lab.assert_clean();
}

/// Most tests insert the middle of a line at once, so they would miss a shortcut that takes a key.
#[test]
fn every_printable_key_reaches_the_line() {
    let lab = LabPage::start();
    lab.open("?lesson=v1");
    lab.find("[data-testid=lesson-goals] li").wait();
    user::focus_console(&lab);
    let line: String = ": #".chars().chain(' '..='~').collect();
    let before = user::console_blocks(&lab).len();
    lab.type_keys(line.as_str() + Key::Enter);
    assert_eq!(user::wait_for_result(&lab, before, &line), (0, String::new()));
}

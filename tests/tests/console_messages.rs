//! Tests how the console handles the conductor's less common messages: continuation lines, input,
//! hints and completions. The tests build the messages and inject them as if the worker had sent
//! them.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::{console_blocks, wait_for_leader};
use frame::{FromLab, ToLab};
use host_query::{Candidate, Completion};
use serde_json::json;

const INPUT: &str = "[data-testid=console-input]";

/// Opens the page and intercepts its messages to the worker, collecting them as byte arrays in
/// `window.sent`.
fn open_intercepted(lab: &LabPage) {
    lab.open("");
    wait_for_leader(lab);
    lab.eval(
        "window.sent = [];
         const worker = etcdlabBoot.conductor, real = worker.postMessage.bind(worker);
         worker.postMessage = (message, transfer) => {
             const bytes = [...new Uint8Array(message)];
             // Frames are still asked for, and modules are still passed on.
             if (bytes.length === 1 || message.kind) real(message, transfer); else sent.push(bytes);
         };",
    );
}

/// Delivers a message to the page as if from its worker.
fn deliver_message(lab: &LabPage, message: &FromLab) {
    let bytes = json!(primitives::encode(message));
    lab.eval(&format!(
        "etcdlabBoot.conductor.dispatchEvent(
             new MessageEvent('message', {{data: new Uint8Array({bytes}).buffer}}))"
    ));
}

/// The newest message that the page sent, ignoring requests for frames and alarms.
fn last_sent_message(lab: &LabPage) -> ToLab {
    let sent: Vec<Vec<u8>> = serde_json::from_value(lab.eval("return sent")).expect("bytes");
    let messages = sent.iter().rev().map(|bytes| primitives::decode(bytes).expect("a message"));
    let mut inputs = messages
        .filter(|message| !matches!(message, ToLab::WantFrame { .. } | ToLab::KeyQuery { .. }));
    inputs.next().expect("the page sent something")
}

/// Types a line and Enter, and returns the call id.
fn exec(lab: &LabPage, line: &str) -> u64 {
    lab.find(INPUT).click();
    lab.type_keys(line);
    lab.type_keys(Key::Enter);
    match last_sent_message(lab) {
        ToLab::Exec { call, line: sent, .. } if sent == line => call,
        other => panic!("{other:?}"),
    }
}

fn done_message(call: u64, code: i32) -> FromLab {
    FromLab::Done { call, code, output: String::new(), after: frame::CommandEnd::default() }
}

fn output_message(call: u64, text: &str) -> FromLab {
    FromLab::Output { call, stderr: false, text: text.into() }
}

fn prompt(lab: &LabPage) -> String {
    let text = lab.eval("return document.querySelector('label.prompt').textContent");
    text.as_str().expect("a text").to_owned()
}

fn input_text(lab: &LabPage) -> String {
    let value = lab.eval("return document.querySelector('[data-testid=console-input]').value");
    value.as_str().expect("a text").to_owned()
}

fn continuation_lines_and_stdin_appear_in_their_command_block(lab: &LabPage) {
    let first = exec(lab, "cat <<X");
    deliver_message(lab, &FromLab::Unfinished { call: first });
    lab.wait_until("the other prompt", || prompt(lab) == "> ");
    let second = exec(lab, "X");
    deliver_message(lab, &output_message(second, "done\n"));
    deliver_message(lab, &done_message(second, 0));
    lab.wait_until("its end", || console_blocks(lab).last().is_some_and(|b| b.status == Some(0)));
    assert_eq!(prompt(lab), "client:~$ ");
    let reader = exec(lab, "cat");
    let input = exec(lab, "hello");
    deliver_message(lab, &FromLab::Taken { call: input, by: reader });
    deliver_message(lab, &output_message(reader, "hello\n"));
    let password = exec(lab, "etcdctl user add root");
    deliver_message(lab, &done_message(reader, 0));
    deliver_message(lab, &FromLab::Echo { call: password, is_on: false });
    deliver_message(lab, &output_message(password, "Password of root: "));
    lab.wait_until("a hidden line", || lab.find("textarea.secret").count() == 1);
    // A line that was in plain sight gets no stand-in.
    let secret = exec(lab, "hello");
    deliver_message(lab, &FromLab::HiddenLine { call: secret, line: "hello".into() });
    deliver_message(lab, &FromLab::Taken { call: secret, by: password });
    let tip = primitives::Sentence::from("A second time, please.").into();
    deliver_message(lab, &FromLab::Hint { call: password, tip });
    deliver_message(lab, &done_message(password, 1));
    lab.wait_until("a hint", || lab.find("[data-testid=teacher]:not([hidden])").count() == 1);
    let lines: Vec<_> = console_blocks(lab).into_iter().map(|b| (b.line, b.output)).collect();
    let expected = [
        ("cat <<X", "done\n"),
        ("cat", "hello\nhello\n"),
        ("etcdctl user add root", "Password of root: "),
    ];
    assert_eq!(lines, expected.map(|(line, output)| (line.to_owned(), output.to_owned())));
    lab.id("switch-teacher").click();
    lab.find("[data-testid=teacher]:not([hidden])").wait_until_gone();
}

fn tab_completes_and_opens_a_keyboard_navigable_list(lab: &LabPage) {
    lab.find(INPUT).click();
    lab.type_keys("lab st");
    lab.type_keys(Key::Tab);
    let ToLab::Complete { call, line, cursor, .. } = last_sent_message(lab) else {
        panic!("no question")
    };
    assert_eq!((line.as_str(), cursor), ("lab st", 6));
    let candidate = |text: &str, about: &str| Candidate {
        text: format!("{text} "),
        shown: text.into(),
        about: about.into(),
    };
    let candidates = vec![
        candidate("start", "start a member"),
        candidate("status", "a table of members"),
        candidate("step", "one event on"),
    ];
    let completion = Completion { start: 4, candidates, more: false };
    deliver_message(lab, &FromLab::Completed { call, completion });
    let listed = "[data-testid=completions]:not([hidden]) [role=option]";
    lab.wait_until("the hint", || lab.find(".completions .hint").text().contains("3 matches"));
    assert_eq!((input_text(lab), lab.find(listed).count()), ("lab st".to_owned(), 0));
    lab.type_keys(Key::Tab);
    lab.wait_until("a list", || lab.find(listed).count() == 3);
    lab.type_keys(Key::Down + Key::Down);
    assert_eq!(input_text(lab), "lab status ");
    let active = lab.find(INPUT).attribute("aria-activedescendant").expect("an active option");
    assert_eq!(lab.find(format!("#{active}")).attribute("aria-selected").as_deref(), Some("true"));
    lab.type_keys(Key::Escape);
    lab.find(listed).wait_until_gone();
    assert_eq!(input_text(lab), "lab st");
}

fn ctrl_d_on_an_empty_line_is_the_end_of_input(lab: &LabPage) {
    lab.find(INPUT).click();
    lab.press_chord(Key::Control, "d");
    assert_eq!(last_sent_message(lab), ToLab::EndOfInput { host: "client".into() });
}

#[test]
fn the_console_handles_the_conductors_rarer_messages() {
    let lab = LabPage::start();
    open_intercepted(&lab);
    ctrl_d_on_an_empty_line_is_the_end_of_input(&lab);
    continuation_lines_and_stdin_appear_in_their_command_block(&lab);
    tab_completes_and_opens_a_keyboard_navigable_list(&lab);
    lab.assert_clean();
}

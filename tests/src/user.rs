//! Helpers that use the page as a user does, by typing, clicking and reading the DOM, without the
//! page API.

use serde_json::{Value, json};

use crate::browser::{Key, LabPage, TypingData};

/// Maximum number of Tab presses between two controls.
const TABS_MAX: usize = 120;
const TABS_PER_BATCH: usize = 8;

/// One block of the console, as it is drawn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsoleBlock {
    pub line: String,
    pub output: String,
    /// Exit status; `None` while the command runs.
    pub status: Option<i64>,
    /// Whether the command was echoed for a click instead of typed.
    pub echo: bool,
}

/// All blocks of the console, oldest first.
pub fn console_blocks(lab: &LabPage) -> Vec<ConsoleBlock> {
    let blocks = lab.eval(
        "return [...document.querySelectorAll('[data-testid=console-log] li.block')].map((b) => [
             b.querySelector('.typed').textContent,
             b.querySelector('pre').textContent,
             b.dataset.code,
             b.classList.contains('echo'),
         ])",
    );
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    let block = |block: &Value| {
        let status = match text(&block[2]).as_str() {
            "" => None,
            code => Some(code.parse().expect(code)),
        };
        let echo = block[3] == true;
        ConsoleBlock { line: text(&block[0]), output: text(&block[1]), status, echo }
    };
    blocks.as_array().expect("a list of blocks").iter().map(block).collect()
}

/// Waits for the newest command to finish, and asserts that it is `line`.
pub fn wait_for_result(lab: &LabPage, blocks_before: usize, line: &str) -> (i64, String) {
    let ended = || {
        let seen = console_blocks(lab);
        seen.len() > blocks_before && seen.last().is_some_and(|block| block.status.is_some())
    };
    lab.wait_until(line, ended);
    let newest = console_blocks(lab).pop().expect("the wait has seen it");
    assert_eq!((newest.line.as_str(), newest.echo), (line, false));
    (newest.status.expect("the wait has seen its end"), newest.output)
}

/// Clicks the console input, unless it already has the focus.
pub fn focus_console(lab: &LabPage) {
    const INPUT: &str = "[data-testid=console-input]";
    if !has_focus(lab, INPUT) {
        lab.find(INPUT).click();
    }
}

/// Types a line and Enter into the console, waits for it to finish, and returns the exit status and
/// output.
pub fn enter_line(lab: &LabPage, line: &str) -> (i64, String) {
    focus_console(lab);
    let before = console_blocks(lab).len();
    lab.type_line(line);
    wait_for_result(lab, before, line)
}

/// Like [`enter_line`], but asserts success and returns only the output.
pub fn enter_ok(lab: &LabPage, line: &str) -> String {
    let (status, output) = enter_line(lab, line);
    assert_eq!(status, 0, "{line}: {output}");
    output
}

/// Waits until the newest block is the echo of this command, from a click or shortcut, and has
/// succeeded.
pub fn wait_for_echo(lab: &LabPage, command: &str) {
    lab.wait_until(&format!("the echo of {command}"), || {
        console_blocks(lab)
            .last()
            .is_some_and(|b| b.echo && b.line == command && b.status == Some(0))
    });
}

/// Waits until the diagram shows a leader, and returns its name.
pub fn wait_for_leader(lab: &LabPage) -> String {
    let leading = "[data-testid=member][data-role=leader][data-status=running]";
    lab.wait_until("a leader in the picture", || lab.find(leading).count() == 1);
    lab.find(leading).attribute("data-name").expect("a name")
}

/// Waits until the cluster has a leader, whichever view is shown, and returns its name.
pub fn wait_for_elected(lab: &LabPage) -> String {
    let leader = |state: &serde_json::Value| {
        let leader = state["members"].as_array()?.iter().find(|it| it["role"] == "leader")?;
        leader["name"].as_str().map(str::to_owned)
    };
    leader(&lab.wait_for("a leader", |state| leader(state).is_some())).expect("it was found")
}

/// Waits until the diagram shows a leader other than `gone`, and returns its name.
pub fn wait_for_new_leader(lab: &LabPage, gone: &str) -> String {
    let leading = format!(
        "[data-testid=member][data-role=leader][data-status=running]:not([data-name={gone}])"
    );
    lab.wait_until("another leader in the picture", || lab.find(&leading).count() >= 1);
    lab.find(&leading).attribute("data-name").expect("a name")
}

/// The selector of a member in the diagram.
pub fn member_selector(name: &str) -> String {
    format!("[data-testid=member][data-name={name}]")
}

/// Waits until the diagram shows this status for a member.
pub fn wait_for_status(lab: &LabPage, name: &str, status: &str) {
    let shown = format!("{}[data-status={status}]", member_selector(name));
    lab.wait_until(&format!("{name} to be shown as {status}"), || lab.find(&shown).count() == 1);
}

/// The member's client endpoint, `127.0.0.1:PORT`.
pub fn endpoint(name: &str) -> String {
    match name {
        "m1" => "127.0.0.1:2379".to_owned(),
        other => format!("127.0.0.1:{}2379", other.trim_start_matches('m')),
    }
}

/// The text of the member table's cells, by row: `m1 leader 2 7 ...`.
pub fn member_table(lab: &LabPage) -> Vec<Vec<String>> {
    let rows = lab.eval(
        "return [...document.querySelectorAll('[data-testid=member-table] tbody tr')]
             .map((row) => [...row.children].map((cell) => cell.textContent.trim()))",
    );
    serde_json::from_value(rows).expect("a table of texts")
}

/// Whether the focused element matches the selector.
pub fn has_focus(lab: &LabPage, css: &str) -> bool {
    lab.eval(&format!("return document.activeElement.matches({})", json!(css))) == json!(true)
}

/// Presses Tab until the focused element matches the selector.
pub fn tab_to(lab: &LabPage, css: &str) {
    // Looking after each press would cost a frame each, so the page ignores the surplus ones of a batch.
    lab.eval(&format!(
        "window.stopTabbing = (event) => {{
             if (!document.activeElement.matches({})) return;
             event.preventDefault();
             event.stopImmediatePropagation();
         }};
         addEventListener('keydown', stopTabbing, true)",
        json!(css)
    ));

    let mut presses = 0;
    while !has_focus(lab, css) {
        assert!(presses < TABS_MAX, "{TABS_MAX} presses of Tab do not lead to {css}");
        lab.type_keys(
            (1..TABS_PER_BATCH).fold(Key::Tab.into(), |keys: TypingData, _| keys + Key::Tab),
        );
        presses += TABS_PER_BATCH;
    }
    lab.eval("removeEventListener('keydown', stopTabbing, true)");
}

/// Selects a text file with this content in a file input.
pub fn choose_file(lab: &LabPage, css: &str, text: &str) {
    choose_binary_file(lab, css, "file.txt", text.as_bytes());
}

/// Selects a file with this name and content in a file input.
pub fn choose_binary_file(lab: &LabPage, css: &str, name: &str, bytes: &[u8]) {
    lab.wait_until(css, || lab.find(css).count() == 1);
    lab.eval(&format!(
        "const data = new DataTransfer();
         data.items.add(new File([new Uint8Array({bytes:?})], {}));
         const input = document.querySelector({});
         input.files = data.files;
         input.dispatchEvent(new Event('change', {{bubbles: true}}));",
        json!(name),
        json!(css)
    ));
}

/// The content of the file that a click saves.
pub fn download(lab: &LabPage, css: &str) -> String {
    lab.eval(
            "window.saved = null;
             HTMLAnchorElement.prototype.click = function () { saved = window.blobs.get(this.href) };
             if (!window.blobs) {
                 const create = URL.createObjectURL;
                 window.blobs = new Map();
                 URL.createObjectURL = (blob) => { const url = create(blob); blobs.set(url, blob); return url };
             }",
        );
    lab.find(css).click();
    lab.wait_until("a saved file", || lab.eval("return !!saved") == true);
    lab.await_promise("saved.text()", vec![]).as_str().expect("a text").into()
}

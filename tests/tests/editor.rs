//! Browser tests of `vi` and `nano`. The `editor` crate tests their keys; these tests cover the
//! browser's input, the files on the machine, and the interface for programs.

use etcd_lab_tests::browser::{Key, Lab};
use etcd_lab_tests::person::{enter_ok, focus_console, has_focus, leader};
use serde_json::{Value, json};

const OPEN: &str = "[data-testid=terminal] [data-testid=editor][open]";
const TEXT: &str = "[data-testid=editor-text]";
const SAVE: &str = "[data-testid=editor-save]";

/// Types a command that opens the editor.
fn open(lab: &Lab, line: &str) {
    focus_console(lab);
    lab.type_line(line);
    lab.until("the editor", || lab.count(OPEN) == 1 && has_focus(lab, TEXT));
}

/// Types keys, with `⎋` for Esc and `⏎` for Enter.
fn keys(lab: &Lab, text: &str) {
    lab.type_keys(text.replace('⎋', "\u{e00c}").replace('⏎', "\u{e007}").as_str());
}

fn closed(lab: &Lab) {
    lab.until("the prompt", || lab.count(OPEN) == 0 && lab.state()["busy"] == json!(false));
}

fn field(lab: &Lab, script: &str) -> Value {
    lab.eval(&format!("const field = document.querySelector('{TEXT}'); {script}"))
}

fn wait_for_text(lab: &Lab, testid: &str, text: &str) {
    let script = format!("return document.querySelector('[data-testid={testid}]').textContent");
    lab.until(text, || lab.eval(&script).as_str().is_some_and(|shown| shown.contains(text)));
}

fn file(lab: &Lab, name: &str) -> String {
    lab.exec_api(&format!("cat {name}")).1
}

fn passed(lab: &Lab) -> bool {
    lab.attribute("[data-lesson]", "data-passed").as_deref() == Some("true")
}

fn at_step(lab: &Lab, step: &str) {
    let css = format!("[data-step={step}] [data-testid=lesson-goals] li");
    lab.until(step, || lab.count(&css) > 0 && lab.state()["busy"] == json!(false));
}

#[test]
fn vi_and_nano_take_their_keys_and_write_real_files() {
    let Some(lab) = Lab::start() else { return };
    lab.open("");
    leader(&lab);
    enter_ok(&lab, "printf 'one\\ntwo\\n' > f; echo 'set nu' > .vimrc");
    open(&lab, "vi +2 f");
    wait_for_text(&lab, "editor-screen", "  2 two");
    keys(&lab, "A ");
    lab.cdp(
        "Input.imeSetComposition",
        json!({"text": "´", "selectionStart": 1, "selectionEnd": 1}),
    );
    lab.cdp("Input.insertText", json!({"text": "é"}));
    field(
        &lab,
        "const clipboardData = new DataTransfer();
         clipboardData.setData('text/plain', '\\n  :q!');
         field.dispatchEvent(new ClipboardEvent('paste', {clipboardData, cancelable: true}))",
    );
    // The keys reach the editor even after the focus has left it.
    field(&lab, "field.blur()");
    keys(&lab, "⎋:q⏎");
    wait_for_text(&lab, "editor-status", "E37");
    keys(&lab, ":w⏎");
    wait_for_text(&lab, "editor-status", "\"f\" 3L, 17B written");
    let read = lab.promise("etcdlab.exec('cat f', {console: 1})", vec![]);
    assert_eq!(read["output"], json!("one\ntwo é\n  :q!\n"));
    assert_eq!(field(&lab, "return field.value"), read["output"]);
    keys(&lab, "dd:q!⏎");
    closed(&lab);
    assert!(has_focus(&lab, "[data-testid=console-input]"));

    open(&lab, "nano f");
    wait_for_text(&lab, "editor-screen", "GNU nano");
    lab.chord(Key::Alt, "w");
    keys(&lab, "two⏎");
    lab.chord(Key::Control, "k");
    lab.chord(Key::Control, "x");
    keys(&lab, "y⏎");
    closed(&lab);
    assert_eq!(file(&lab, "f"), "one\n  :q!\n");

    enter_ok(&lab, "useradd guest; cp f /etc/f");
    open(&lab, "sudo -u guest vi /etc/f");
    keys(&lab, "x:wq!⏎");
    wait_for_text(&lab, "editor-status", "E212");
    lab.click(SAVE);
    wait_for_text(&lab, "editor-status", "E45");
    assert_eq!(field(&lab, "return field.value"), json!("ne\n  :q!\n"));
    lab.click("[data-testid=editor-close]");
    closed(&lab);
    assert_eq!(file(&lab, "/etc/f"), "one\n  :q!\n");
    lab.assert_clean();
}

#[test]
fn a_program_can_fill_the_text_and_press_save() {
    let Some(lab) = Lab::start() else { return };
    lab.open("");
    leader(&lab);
    let set = |script: &str| drop(field(&lab, script));
    let ways: [(&str, &dyn Fn()); 4] = [
        // WebDriver's commands, on a file that does not exist yet.
        ("dd typed", &|| lab.clear_and_type(TEXT, "dd typed")),
        ("silent", &|| set("field.value = 'silent'")),
        ("event\n", &|| set("field.value = 'event\\n'; field.dispatchEvent(new Event('input'))")),
        // Playwright's `fill`.
        ("a\nb", &|| {
            set("field.select()");
            lab.cdp("Input.insertText", json!({"text": "a\nb"}));
        }),
    ];
    for (text, fill) in ways {
        open(&lab, "vi f");
        fill();
        lab.click(SAVE);
        closed(&lab);
        assert_eq!(file(&lab, "f"), text);
    }

    // A failed write keeps the editor open with its text.
    lab.exec_api("cat /dev/zero > ballast");
    open(&lab, "vi f");
    set("field.value = 'x'.repeat(100_000)");
    lab.click(SAVE);
    wait_for_text(&lab, "editor", "could not be saved: No space left on device");
    assert_eq!(field(&lab, "return field.value.length"), json!(100_000));
    set("field.value = 'ab'");
    lab.click(SAVE);
    closed(&lab);
    assert_eq!(file(&lab, "f"), "ab");
    lab.assert_clean();
}

#[test]
fn the_plain_editor_saves_and_asks_before_it_discards_changes() {
    let Some(lab) = Lab::start() else { return };
    lab.open("");
    leader(&lab);
    enter_ok(&lab, "printf 'one\\ntwo\\n' > f");
    open(&lab, "vi f");
    lab.click("[data-testid=editor-plain]");
    keys(&lab, "k");
    lab.until("a place", || lab.text("[data-testid=editor-place]") == "changed, line 1, column 2");
    keys(&lab, "⎋");
    lab.until("a question", || lab.text(".editor .ask").contains("not saved"));
    keys(&lab, "⎋");
    lab.until("no question", || lab.text(".editor .ask").is_empty());
    lab.chord(Key::Control, "s");
    closed(&lab);
    assert!(has_focus(&lab, "[data-testid=console-input]"));
    assert_eq!(file(&lab, "f"), "kone\ntwo\n");

    open(&lab, "vi new");
    lab.click("[data-testid=editor-plain]");
    keys(&lab, "⎋");
    closed(&lab);
    assert_eq!(lab.exec_api("test -e new").0, 1);
    lab.assert_clean();
}

#[test]
fn the_restore_lesson_is_solved_with_the_keys_of_vi() {
    let Some(lab) = Lab::start() else { return };
    lab.open("?lesson=d2&step=flag");
    at_step(&lab, "flag");
    open(&lab, "vi /etc/kubernetes/manifests/etcd.yaml");
    keys(&lab, "/data-dir⏎A-restored⎋:w⏎");
    // The kubelet reacts while the editor is still open.
    lab.until("the changed flag to pass", || passed(&lab));
    lab.click("[data-testid=lesson-next]");
    lab.until("the next step", || lab.count("[data-step=mount]") == 1 && !passed(&lab));
    assert_eq!(lab.count(OPEN), 1);
    keys(&lab, "u/path: .var.lib.etcd$⏎A-restored⎋:wq⏎");
    lab.until("the changed volume to pass", || passed(&lab));
    closed(&lab);

    open(&lab, "kubectl edit deployment web -n shop");
    keys(&lab, "/^  replicas⏎$r3ZZ");
    closed(&lab);
    let replicas = lab.exec_api("kubectl get deployment web -n shop -o jsonpath={.spec.replicas}");
    assert_eq!(replicas, (0, "3".into()));
    lab.assert_clean();
}

#[test]
fn a_touch_screen_gets_the_plain_editor_at_the_top_of_the_file() {
    let Some(lab) = Lab::start() else { return };
    lab.resize(390, 844);
    lab.cdp("Emulation.setTouchEmulationEnabled", json!({"enabled": true}));
    lab.open("");
    leader(&lab);
    lab.exec_api("seq 200 > f");
    open(&lab, "vi f");
    assert_eq!(lab.attribute(OPEN, "data-mode").as_deref(), Some("plain"));
    let place = "const box = field.getBoundingClientRect();
        return [field.scrollTop, field.selectionEnd, box.right <= 390, box.height > 400]";
    assert_eq!(field(&lab, place), json!([0, 0, true, true]));
    lab.cdp("Input.insertText", json!({"text": ":wq "}));
    let point = lab.eval(&format!(
        "const box = document.querySelector('{SAVE}').getBoundingClientRect();
         return {{x: box.left + box.width / 2, y: box.top + box.height / 2}}"
    ));
    lab.cdp("Input.dispatchTouchEvent", json!({"type": "touchStart", "touchPoints": [point]}));
    lab.cdp("Input.dispatchTouchEvent", json!({"type": "touchEnd", "touchPoints": []}));
    closed(&lab);
    assert!(file(&lab, "f").starts_with(":wq 1\n2\n"));
    lab.assert_clean();
}

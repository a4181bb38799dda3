//! Browser tests of `vi` and `nano`. The `editor` crate tests their keys; these tests cover the
//! browser's input, the files on the machine, and the interface for programs.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::{enter_ok, focus_console, has_focus, wait_for_leader};
use serde_json::{Value, json};

const OPEN: &str = "[data-testid=terminal] [data-testid=editor][open]";
const TEXT: &str = "[data-testid=editor-text]";
const SAVE: &str = "[data-testid=editor-save]";

/// Types a command that opens the editor.
fn open_editor(lab: &LabPage, line: &str) {
    focus_console(lab);
    lab.type_line(line);
    lab.wait_until("the editor", || lab.find(OPEN).count() == 1 && has_focus(lab, TEXT));
}

/// Types keys, with `⎋` for Esc and `⏎` for Enter.
fn type_keys(lab: &LabPage, text: &str) {
    lab.type_keys(text.replace('⎋', "\u{e00c}").replace('⏎', "\u{e007}").as_str());
}

fn wait_until_closed(lab: &LabPage) {
    lab.wait_until("the prompt", || {
        lab.find(OPEN).count() == 0 && lab.state()["busy"] == json!(false)
    });
}

fn eval_on_field(lab: &LabPage, script: &str) -> Value {
    lab.eval(&format!("const field = document.querySelector('{TEXT}'); {script}"))
}

fn read_file(lab: &LabPage, name: &str) -> String {
    lab.exec_api(&format!("cat {name}")).1
}

fn has_passed(lab: &LabPage) -> bool {
    lab.find("[data-lesson]").attribute("data-passed").as_deref() == Some("true")
}

fn wait_for_step(lab: &LabPage, step: &str) {
    let css = format!("[data-step={step}] [data-testid=lesson-goals] li");
    lab.wait_until(step, || lab.find(&css).count() > 0 && lab.state()["busy"] == json!(false));
}

fn vi_and_nano_take_their_keys_and_write_real_files(lab: &LabPage) {
    enter_ok(lab, "printf 'one\\ntwo\\n' > f; echo 'set nu' > .vimrc");
    open_editor(lab, "vi +2 f");
    lab.id("editor-screen").wait_for_text("  2 two");
    type_keys(lab, "A ");
    lab.call_cdp(
        "Input.imeSetComposition",
        json!({"text": "´", "selectionStart": 1, "selectionEnd": 1}),
    );
    lab.call_cdp("Input.insertText", json!({"text": "é"}));
    eval_on_field(
        lab,
        "const clipboardData = new DataTransfer();
         clipboardData.setData('text/plain', '\\n  :q!');
         field.dispatchEvent(new ClipboardEvent('paste', {clipboardData, cancelable: true}))",
    );
    // The keys reach the editor even after the focus has left it.
    eval_on_field(lab, "field.blur()");
    type_keys(lab, "⎋:q⏎");
    lab.id("editor-status").wait_for_text("E37");
    type_keys(lab, ":w⏎");
    lab.id("editor-status").wait_for_text("\"f\" 3L, 17B written");
    let read = lab.await_promise("etcdlab.exec('cat f', {console: 1})", vec![]);
    assert_eq!(read["output"], json!("one\ntwo é\n  :q!\n"));
    assert_eq!(eval_on_field(lab, "return field.value"), read["output"]);
    type_keys(lab, "dd:q!⏎");
    wait_until_closed(lab);
    assert!(has_focus(lab, "[data-testid=console-input]"));

    open_editor(lab, "nano f");
    lab.id("editor-screen").wait_for_text("GNU nano");
    lab.press_chord(Key::Alt, "w");
    type_keys(lab, "two⏎");
    lab.press_chord(Key::Control, "k");
    lab.press_chord(Key::Control, "x");
    type_keys(lab, "y⏎");
    wait_until_closed(lab);
    assert_eq!(read_file(lab, "f"), "one\n  :q!\n");

    enter_ok(lab, "useradd guest; cp f /etc/f");
    open_editor(lab, "sudo -u guest vi /etc/f");
    type_keys(lab, "x:wq!⏎");
    lab.id("editor-status").wait_for_text("E212");
    lab.find(SAVE).click();
    lab.id("editor-status").wait_for_text("E45");
    assert_eq!(eval_on_field(lab, "return field.value"), json!("ne\n  :q!\n"));
    lab.id("editor-close").click();
    wait_until_closed(lab);
    assert_eq!(read_file(lab, "/etc/f"), "one\n  :q!\n");
}

fn a_program_can_fill_the_text_and_press_save(lab: &LabPage) {
    let set = |script: &str| drop(eval_on_field(lab, script));
    let ways: [(&str, &dyn Fn()); 4] = [
        // WebDriver's commands, on a file that does not exist yet.
        ("dd typed", &|| lab.find(TEXT).fill("dd typed")),
        ("silent", &|| set("field.value = 'silent'")),
        ("event\n", &|| set("field.value = 'event\\n'; field.dispatchEvent(new Event('input'))")),
        // Playwright's `fill`.
        ("a\nb", &|| {
            set("field.select()");
            lab.call_cdp("Input.insertText", json!({"text": "a\nb"}));
        }),
    ];
    for (text, fill) in ways {
        open_editor(lab, "vi f");
        fill();
        lab.find(SAVE).click();
        wait_until_closed(lab);
        assert_eq!(read_file(lab, "f"), text);
    }

    // A failed write keeps the editor open with its text.
    lab.exec_api("cat /dev/zero > ballast");
    open_editor(lab, "vi f");
    set("field.value = 'x'.repeat(100_000)");
    lab.find(SAVE).click();
    lab.id("editor").wait_for_text("could not be saved: No space left on device");
    assert_eq!(eval_on_field(lab, "return field.value.length"), json!(100_000));
    set("field.value = 'ab'");
    lab.find(SAVE).click();
    wait_until_closed(lab);
    assert_eq!(read_file(lab, "f"), "ab");
}

fn the_plain_editor_saves_and_asks_before_it_discards_changes(lab: &LabPage) {
    enter_ok(lab, "printf 'one\\ntwo\\n' > f");
    open_editor(lab, "vi f");
    lab.id("editor-plain").click();
    type_keys(lab, "k");
    lab.wait_until("a place", || lab.id("editor-place").text() == "changed, line 1, column 2");
    type_keys(lab, "⎋");
    lab.wait_until("a question", || lab.find(".editor .ask").text().contains("not saved"));
    type_keys(lab, "⎋");
    lab.wait_until("no question", || lab.find(".editor .ask").text().is_empty());
    lab.press_chord(Key::Control, "s");
    wait_until_closed(lab);
    assert!(has_focus(lab, "[data-testid=console-input]"));
    assert_eq!(read_file(lab, "f"), "kone\ntwo\n");

    open_editor(lab, "vi new");
    lab.id("editor-plain").click();
    type_keys(lab, "⎋");
    wait_until_closed(lab);
    assert_eq!(lab.exec_api("test -e new").0, 1);
}

#[test]
fn the_restore_lesson_is_solved_with_the_keys_of_vi() {
    let lab = LabPage::start();
    lab.open("?lesson=d2&step=flag");
    wait_for_step(&lab, "flag");
    open_editor(&lab, "vi /etc/kubernetes/manifests/etcd.yaml");
    type_keys(&lab, "/data-dir⏎A-restored⎋:w⏎");
    // The kubelet reacts while the editor is still open.
    lab.wait_until("the changed flag to pass", || has_passed(&lab));
    // The button moves when the explanation opens.
    lab.id("lesson-explain").wait_until_gone();
    crate::lessons::next_step(&lab);
    lab.wait_until("the next step", || {
        lab.find("[data-step=mount]").count() == 1 && !has_passed(&lab)
    });
    assert_eq!(lab.find(OPEN).count(), 1);
    type_keys(&lab, "u/path: .var.lib.etcd$⏎A-restored⎋:wq⏎");
    lab.wait_until("the changed volume to pass", || has_passed(&lab));
    wait_until_closed(&lab);

    open_editor(&lab, "kubectl edit deployment web -n shop");
    type_keys(&lab, "/^  replicas⏎$r3ZZ");
    wait_until_closed(&lab);
    let replicas = lab.exec_api("kubectl get deployment web -n shop -o jsonpath={.spec.replicas}");
    assert_eq!(replicas, (0, "3".into()));
    lab.assert_clean();
}

#[test]
fn a_touch_screen_gets_the_plain_editor_at_the_top_of_the_file() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.call_cdp("Emulation.setTouchEmulationEnabled", json!({"enabled": true}));
    lab.open("?seed=1");
    wait_for_leader(&lab);
    lab.exec_api("seq 200 > f");
    open_editor(&lab, "vi f");
    assert_eq!(lab.find(OPEN).attribute("data-mode").as_deref(), Some("plain"));
    let place = "const box = field.getBoundingClientRect();
        return [field.scrollTop, field.selectionEnd, box.right <= 390, box.height > 400]";
    assert_eq!(eval_on_field(&lab, place), json!([0, 0, true, true]));
    lab.call_cdp("Input.insertText", json!({"text": ":wq "}));
    let point = lab.eval(&format!(
        "const box = document.querySelector('{SAVE}').getBoundingClientRect();
         return {{x: box.left + box.width / 2, y: box.top + box.height / 2}}"
    ));
    lab.call_cdp("Input.dispatchTouchEvent", json!({"type": "touchStart", "touchPoints": [point]}));
    lab.call_cdp("Input.dispatchTouchEvent", json!({"type": "touchEnd", "touchPoints": []}));
    wait_until_closed(&lab);
    assert!(read_file(&lab, "f").starts_with(":wq 1\n2\n"));
    lab.assert_clean();
}

fn unsaved_text_survives_a_reload_but_not_a_discard(lab: &LabPage) {
    open_editor(lab, "vi notes");
    type_keys(lab, "isaved⎋:w⏎");
    lab.id("editor-status").wait_for_text("written");
    type_keys(lab, "A and unsaved⎋");
    lab.reload();
    lab.id("editor-screen").wait_for_text("saved and unsaved");
    type_keys(lab, ":q⏎");
    lab.id("editor-status").wait_for_text("E37");
    type_keys(lab, ":q!⏎");
    wait_until_closed(lab);
    assert_eq!(read_file(lab, "notes"), "saved\n");
    lab.wait_until("no draft", || lab.count_stored(".draft.") == 0);
}

#[test]
fn the_editors_work_for_people_and_for_programs() {
    let lab = LabPage::start();
    lab.open("");
    wait_for_leader(&lab);
    for check in [
        vi_and_nano_take_their_keys_and_write_real_files,
        the_plain_editor_saves_and_asks_before_it_discards_changes,
        unsaved_text_survives_a_reload_but_not_a_discard,
        a_program_can_fill_the_text_and_press_save,
    ] {
        check(&lab);
        lab.exec_api("rm -f f .vimrc");
    }
    lab.assert_clean();
}

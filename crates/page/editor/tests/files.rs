//! vi's start-up, its requests to the machine, and its messages.

use crate::{launch, rows, status, type_keys, vi};
use editor::{Editor, Effect};
use session_input::editor::{Launch, Reply, Request, WriteMode};

fn write_effects(name: &str, text: &str, mode: WriteMode) -> Vec<Effect> {
    vec![Effect::Request(Request::Write { name: name.into(), text: text.into(), mode })]
}

#[test]
fn a_write_keeps_the_editor_open_and_later_keys_wait_for_it() {
    let mut editor = vi("one\ntwo\n");
    assert_eq!(status(&editor), "\"f\" 2L, 8B");
    type_keys(&mut editor, "x:w<CR>");
    assert_eq!(editor.take_effects(), write_effects("f", "ne\ntwo\n", WriteMode::Overwrite));
    editor.handle_reply(Reply::Done);
    assert_eq!((status(&editor).as_str(), editor.is_modified()), ("\"f\" 2L, 7B written", false));
    type_keys(&mut editor, "u:w<CR>:q<CR>");
    assert_eq!(editor.take_effects(), write_effects("f", "one\ntwo\n", WriteMode::Overwrite));
    editor.handle_reply(Reply::Done);
    assert_eq!(editor.take_effects(), [Effect::Close]);
}

#[test]
fn each_way_to_quit_writes_only_if_vim_does() {
    for (keys, requests) in [
        (":q<CR>", 0),
        ("x:q!<CR>", 0),
        ("xZQ", 0),
        ("xu:q<CR>", 0),
        ("ZZ", 0),
        (":x<CR>", 0),
        (":wq<CR>", 1),
        ("xZZ", 1),
        ("x:x<CR>", 1),
        ("x:wq!<CR>", 1),
        ("x:w|q<CR>", 1),
        ("x:cq<CR>", 1),
    ] {
        let mut editor = vi("one\n");
        type_keys(&mut editor, keys);
        editor.handle_reply(Reply::Done);
        assert_eq!(editor.take_effects()[requests..], [Effect::Close], "{keys}");
    }
}

#[test]
fn a_failed_write_shows_the_error_and_keeps_the_text() {
    let mut editor = Editor::new(&Launch { is_writable: false, ..launch("vi", "f") }, "one\n");
    assert_eq!(status(&editor), "\"f\" [readonly] 1L, 4B");
    type_keys(&mut editor, "x");
    assert_eq!(status(&editor), "W10: Warning: Changing a readonly file");
    type_keys(&mut editor, ":wq<CR>");
    assert_eq!(status(&editor), "E45: 'readonly' option is set (add ! to override)");
    type_keys(&mut editor, ":wq!<CR>");
    assert_eq!(editor.take_effects(), write_effects("f", "ne\n", WriteMode::Force));
    editor.handle_reply(Reply::Error("Permission denied".into()));
    assert_eq!(status(&editor), "\"f\" E212: Can't open file for writing");
    type_keys(&mut editor, ":w /tmp/%<CR>");
    assert_eq!(editor.take_effects(), write_effects("/tmp/f", "ne\n", WriteMode::Create));
    editor.handle_reply(Reply::Created);
    assert_eq!(status(&editor), "\"/tmp/f\" [New] 1L, 3B written");
    assert!(editor.is_modified());
}

#[test]
fn files_are_reloaded_and_read_from_the_machine() {
    let mut editor = vi("one\n");
    type_keys(&mut editor, "x:e!<CR>:r other<CR>");
    editor.handle_reply(Reply::Text("changed\n".into()));
    assert!(!editor.is_modified());
    editor.handle_reply(Reply::Text("more\n".into()));
    assert_eq!(editor.text(), "changed\nmore\n");
}

#[test]
fn errors_and_missing_features_are_reported_and_change_nothing() {
    for (keys, message) in [
        (":Wq<CR>", "E492: Not an editor command: Wq"),
        ("/x<CR>", "E486: Pattern not found: x"),
        ("n", "E35: No previous regular expression"),
        (":5d<CR>", "E16: Invalid range"),
        (":s/\\(/x/<CR>", "E54: Unmatched \\("),
        (":s/o/x/z<CR>", "E488: Trailing characters: z"),
        (":set nosuch<CR>", "E518: Unknown option: nosuch"),
        (":set ts=x<CR>", "E521: Number required after =: ts=x"),
        ("p", "E353: Nothing in register \""),
        (":set mouse=a<CR>", ":set mouse=a: not in this lab"),
        (":%s/\\n//<CR>", "\\n in a pattern: not in this lab"),
        (":%!sort<CR>", ":!: not in this lab"),
        (":w !sudo tee %<CR>", ":write !sudo tee %: not in this lab"),
        (":vsp<CR>", ":vsp: not in this lab"),
        ("=ap", "=ap: not in this lab"),
        ("dis", "dis: not in this lab"),
        ("<C-w>x", "^Wx: not in this lab"),
    ] {
        let mut editor = vi("one\ntwo\n");
        type_keys(&mut editor, keys);
        assert_eq!(status(&editor), message);
        assert!(!editor.is_modified() && editor.take_effects().is_empty(), "{keys}");
    }
    let mut editor = vi("one\n");
    type_keys(&mut editor, "x:q<CR>");
    assert_eq!(status(&editor), "E37: No write since last change (add ! to override)");
}

#[test]
fn arguments_and_the_vimrc_apply_at_start() {
    for (option, line) in [("+2", 1), ("+", 2), ("+/one", 0), ("+/thr", 2), ("+/none", 0)] {
        let launch = Launch { options: vec![option.into()], ..launch("vi", "f") };
        assert_eq!(Editor::new(&launch, "one\ntwo\nthree\n").cursor().line, line, "{option}");
    }
    let vimrc = "\" comment\nsyntax on\nset mouse=a nu\nset et ts=2\n".into();
    let mut editor = Editor::new(&Launch { vimrc, ..launch("vim", "f") }, "a\n");
    assert_eq!(status(&editor), "~/.vimrc line 3: :set mouse=a: not in this lab");
    type_keys(&mut editor, "i<Tab>");
    assert_eq!(rows(&editor)[0], "  1   a");
}

#[test]
fn yaml_is_indented_with_two_spaces_but_a_paste_is_verbatim() {
    let mut editor = Editor::new(&launch("vi", "pod.yaml"), "  a:\n");
    type_keys(&mut editor, "o<Tab>b:<CR>");
    editor.paste("c: 1\r\n\td: 2");
    assert_eq!(editor.text(), "  a:\n    b:\n    c: 1\n\td: 2\n");
}

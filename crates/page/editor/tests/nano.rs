//! nano's keys, prompts and screen.

use crate::{launch, rows, status, type_keys};
use editor::{Editor, Effect};
use session_input::editor::{Reply, Request, WriteMode};

fn nano() -> Editor {
    Editor::new(&launch("nano", "f"), "one\ntwo\nthree two\n")
}

#[test]
fn keys_edit_the_text() {
    for (keys, text) in [
        (":wq", ":wqone\ntwo\nthree two\n"),
        ("<C-k><C-k><Down><C-u>", "three two\none\ntwo\n"),
        ("<C-k><Down><C-k><C-u><C-u>", "two\nthree two\nthree two\n"),
        ("<M-6><C-u>", "one\none\ntwo\nthree two\n"),
        ("<M-a><Right><Right><C-k><C-e><C-u>", "eon\ntwo\nthree two\n"),
        ("<C-w>TWO<CR><M-w><CR><C-e>!<C-a><Del>", "one\ntwo\nhree two!\n"),
        ("<Down><Down><C-\\>two<CR>two2<CR>a", "one\ntwo2\nthree two2\n"),
        ("<C-\\>two<CR>2<CR>ny", "one\ntwo\nthree 2\n"),
        ("<C-/>3,2<CR><BS><BS>", "one\ntwohree two\n"),
        ("<M-/>end", "one\ntwo\nthree two\nend\n"),
        ("abc<CR><M-u><Esc>u<M-e>", "abcone\ntwo\nthree two\n"),
    ] {
        let mut editor = nano();
        type_keys(&mut editor, keys);
        assert_eq!(editor.text(), text, "{keys}");
    }
}

#[test]
fn exit_asks_before_it_saves_and_stays_open_if_the_write_fails() {
    let mut editor = nano();
    type_keys(&mut editor, "<C-k><C-k><C-x>");
    assert_eq!(status(&editor), "Save modified buffer? ");
    type_keys(&mut editor, "y");
    assert_eq!(rows(&editor)[21], "File Name to Write: f");
    type_keys(&mut editor, "<CR>");
    let write =
        Request::Write { name: "f".into(), text: "three two\n".into(), mode: WriteMode::Overwrite };
    assert_eq!(editor.take_effects(), [Effect::Request(write)]);
    editor.handle_reply(Reply::Error("Permission denied".into()));
    assert_eq!(status(&editor), "[ Error writing f: Permission denied ]");
    type_keys(&mut editor, "<C-o><CR>");
    editor.handle_reply(Reply::Done);
    assert_eq!(status(&editor), "[ Wrote 1 line ]");
    type_keys(&mut editor, "<C-x>");
    assert_eq!(editor.take_effects()[1..], [Effect::Close]);
}

#[test]
fn the_screen_has_a_title_bar_and_shortcuts() {
    let mut editor = nano();
    type_keys(&mut editor, "x<C-c>");
    let rows = rows(&editor);
    assert_eq!(rows[0].split_whitespace().collect::<Vec<_>>(), ["GNU", "nano", "7.2", "f", "*"]);
    assert_eq!(rows[21].trim(), "[ line 1/4 (25%), col 2/5 (40%), char 1/19 ( 5%) ]");
    assert!(rows[22].starts_with("^G Help        ^O Write Out   M-W Where Is"), "{}", rows[22]);
}

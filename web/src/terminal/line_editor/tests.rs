//! Tests of key sequences and the lines that they produce.

use super::*;

/// `C-x` and `A-x` are Ctrl-X and Alt-X.
fn key(name: &str) -> Key<'_> {
    let ctrl = name.starts_with("C-");
    let alt = name.starts_with("A-");
    let name = if ctrl || alt { &name[2..] } else { name };
    Key { name, ctrl, alt, ..Key::default() }
}

pub(super) fn history(lines: &[&str]) -> History {
    let mut history = History::default();
    lines.iter().for_each(|line| history.push(line));
    history
}

/// Presses a key. If the editor leaves it to the browser, this does what a text field would.
pub(super) fn press(editor: &mut LineEditor, name: &str, history: &History) {
    if editor.handle_key(&key(name), history, false) != Effect::Unbound {
        return;
    }
    let mut text = editor.text().to_owned();
    let at = editor.cursor();
    let left = editor.motion_target(Motion::Left);
    let right = editor.motion_target(Motion::Right);
    let (range, typed) = match name {
        "ArrowLeft" => (left..left, ""),
        "ArrowRight" => (right..right, ""),
        "Home" => (0..0, ""),
        "End" => (text.len()..text.len(), ""),
        "Backspace" => (left..at, ""),
        "Delete" => (at..right, ""),
        _ if name.chars().count() == 1 => (at..at, name),
        _ => return,
    };
    text.replace_range(range.clone(), typed);
    editor.sync_from_field(&text, range.start + typed.len());
}

/// An editor whose text has its cursor at the `|`.
fn editor_with(text: &str) -> LineEditor {
    let mut editor = LineEditor::default();
    editor.set_line(&text.replace('|', ""), text.find('|').expect("a cursor"));
    editor
}

fn text_with_cursor(editor: &LineEditor) -> String {
    let (before, after) = editor.text().split_at(editor.cursor());
    format!("{before}|{after}")
}

/// The text with `|` at the cursor, after these keys.
fn line_after_keys(start: &str, keys: &str, lines: &[&str]) -> String {
    let mut editor = editor_with(start);
    keys.split_whitespace().for_each(|name| press(&mut editor, name, &history(lines)));
    text_with_cursor(&editor)
}

#[test]
fn keys_move_kill_and_yank() {
    for (start, keys, expected) in [
        ("put na|me", "C-a", "|put name"),
        ("|put name", "C-e", "put name|"),
        ("ab|c", "C-b C-b C-b C-f", "a|bc"),
        ("put foo.bar|", "A-b A-b", "put |foo.bar"),
        ("|put foo", "A-f A-f", "put foo|"),
        ("put| name", "C-k", "put|"),
        ("put| name", "C-u", "| name"),
        ("put foo.bar|", "C-w", "put |"),
        ("put foo.bar|", "A-w", "put |"),
        ("put foo.bar|", "A-Backspace", "put foo.|"),
        ("|put name", "A-d", "| name"),
        ("put name|", "C-w C-y C-y", "put namename|"),
        ("a b c|", "C-w C-w C-y", "a b c|"),
        ("a b c|", "C-w C-b C-w C-y", "a b| "),
        ("one two|", "C-w C-a C-k C-y A-y", "two|"),
        ("one two|", "C-w C-a C-k C-y A-y A-y", "one |"),
        ("one two|", "A-y", "one two|"),
        ("ab|", "C-t", "ba|"),
        ("a|b", "C-t", "ba|"),
        ("|ab", "C-t", "|ab"),
        ("a|", "A-t", "a|"),
        ("a\u{e9}|b", "C-h", "a|b"),
        ("a|\u{e9}b", "C-d", "a|b"),
        ("ab|", "C-d", "ab|"),
        ("x|", "C-k C-y", "x|"),
        ("one\ntwo| x", "C-a", "|one\ntwo x"),
        ("on|e\ntwo", "C-k", "on|"),
        ("a b|", "C-w C-x Backspace C-y", "a b|"),
        ("put a b|", "A-t", "put b a|"),
        ("|put \u{e9}A bC", "A-u A-c A-l", "PUT \u{c9}a bc|"),
        ("put a|", "C-w x y C-_", "put |"),
        ("put a|", "C-w x y C-/ C-x C-u", "put a|"),
        ("put a|", "C-w x y A-r", "|"),
        ("put| a", "C-@ C-e C-x Control C-x", "put| a"),
        ("a|b", "C-@ C-a \u{e9} C-x C-x", "|\u{e9}ab"),
    ] {
        assert_eq!(line_after_keys(start, keys, &[]), expected, "{keys} in {start}");
    }
}

#[test]
fn arrows_recall_history_and_restore_the_draft() {
    let lines = ["first", "second", "two\nlines"];
    for (start, keys, expected) in [
        ("dra|ft", "ArrowUp", "two\nlines|"),
        ("dra|ft", "C-p C-p", "second|"),
        ("draft|", "C-p C-p C-p C-p C-p", "first|"),
        ("draft|", "C-p C-p A-n C-n", "draft|"),
        ("draft|", "ArrowUp ArrowUp", "second|"),
        ("draft|", "ArrowUp ArrowLeft ArrowUp", "two\nline|s"),
        ("draft|", "A-< x A-> A-<", "firstx|"),
        ("draft|", "A-< x A-> C-c A-<", "first|"),
        ("draft|", "C-n", "draft|"),
    ] {
        assert_eq!(line_after_keys(start, keys, &lines), expected, "{keys} in {start}");
    }
}

#[test]
fn alt_dot_inserts_the_last_word_of_earlier_lines() {
    let lines = ["etcdctl get a", "etcdctl put 'b c'", "lab heal"];
    for (keys, expected) in [
        ("A-.", "x heal|"),
        ("A-. A-.", "x 'b c'|"),
        ("A-. A-. A-.", "x a|"),
        ("A-. A-. A-. A-. A-.", "x |"),
        ("Escape A-. Escape A-.", "x 'b c'|"),
        ("A-. C-a C-e A-.", "x healheal|"),
    ] {
        assert_eq!(line_after_keys("x |", keys, &lines), expected, "{keys}");
    }
}

#[test]
fn a_search_goes_back_through_the_history() {
    let lines = ["etcdctl put a 1", "lab heal", "etcdctl put b 2", "etcdctl get a"];
    for (keys, expected) in [
        ("C-r p u t", "etcdctl |put b 2"),
        ("C-r p u t C-r", "etcdctl |put a 1"),
        ("C-r p u t C-r C-r", "etcdctl |put a 1"),
        ("C-r g C-w C-r", "etcdctl |get a"),
        ("C-r p u t C-g", "dra|ft"),
        ("C-r p u t Escape", "etcdctl |put b 2"),
        ("C-r p u t C-e", "etcdctl put b 2|"),
        ("C-r p u t Tab", "etcdctl |put b 2"),
        ("C-r p u t C-r Backspace", "etcdctl |put a 1"),
        ("C-r h e a l C-a", "|lab heal"),
        ("C-r h e a l Tab A-> C-r C-r", "lab |heal"),
        ("C-r n o n e C-g", "dra|ft"),
    ] {
        assert_eq!(line_after_keys("dra|ft", keys, &lines), expected, "{keys}");
    }
}

#[test]
fn the_search_prompt_shows_the_query_and_enter_runs_the_match() {
    let history = history(&["lab heal", "lab status"]);
    let mut editor = LineEditor::default();
    editor.handle_key(&key("C-r"), &history, false);
    assert_eq!(editor.search_prompt().as_deref(), Some("(reverse-i-search)`': "));
    editor.handle_key(&key("h"), &history, false);
    assert_eq!(editor.search_prompt().as_deref(), Some("(reverse-i-search)`h': "));
    assert_eq!(editor.handle_key(&key("Shift"), &history, false), Effect::Unbound);
    assert_eq!(editor.text(), "lab heal");
    let enter = editor.handle_key(&key("Enter"), &history, false);
    assert_eq!(enter, Effect::Run("lab heal".into()));
    assert_eq!((editor.text(), editor.search_prompt()), ("", None));
    editor.handle_key(&key("C-r"), &history, false);
    editor.handle_key(&key("x"), &history, false);
    assert_eq!(editor.search_prompt().as_deref(), Some("(failed reverse-i-search)`x': "));
    assert_eq!(editor.handle_key(&key("C-c"), &history, false), Effect::Interrupt(String::new()));
    assert_eq!(editor.search_prompt(), None);
}

#[test]
fn typing_by_other_means_ends_a_search() {
    let history = history(&["lab heal"]);
    let mut editor = LineEditor::default();
    editor.handle_key(&key("C-r"), &history, false);
    editor.handle_key(&key("h"), &history, false);
    editor.sync_from_field("lab heal pasted", 15);
    assert_eq!(editor.search_prompt(), None);
    assert_eq!(editor.text(), "lab heal pasted");
}

#[test]
fn the_newest_matching_line_is_suggested_and_right_accepts_it() {
    let history = history(&["etcdctl get a", "etcdctl put a 1", "for x\ndone"]);
    let mut editor = LineEditor::default();
    for (text, cursor, suggestion) in [
        ("etcd", 4, Some("ctl put a 1")),
        ("etcdctl g", 9, Some("et a")),
        ("etcdctl get a", 13, None),
        ("etcd", 2, None),
        ("for", 3, None),
        ("", 0, None),
        (" ", 1, None),
    ] {
        editor.sync_from_field(text, cursor);
        assert_eq!(editor.suggestion(&history), suggestion, "{text} at {cursor}");
    }
    editor.sync_from_field("etcd", 4);
    assert_eq!(
        editor.handle_key(&key("ArrowRight"), &history, false),
        Effect::Unbound,
        "it is off"
    );
    for name in ["ArrowRight", "End", "C-e", "C-f"] {
        editor.set_line("etcd", 4);
        assert_eq!(editor.handle_key(&key(name), &history, true), Effect::Edited);
        assert_eq!((editor.text(), editor.cursor()), ("etcdctl put a 1", 15), "{name}");
    }
    editor.set_line("etcd", 4);
    let enter = editor.handle_key(&key("Enter"), &history, true);
    assert_eq!(enter, Effect::Run("etcd".into()), "a ghost never runs by itself");
}

#[test]
fn some_keys_are_the_consoles_and_some_the_browsers() {
    let history = History::default();
    let with = |text: &str, key: Key| {
        let mut editor = LineEditor::default();
        editor.set_line(text, text.len());
        editor.handle_key(&key, &history, false)
    };
    assert_eq!(with("", key("C-d")), Effect::EndOfInput);
    assert_eq!(with("abc", key("C-c")), Effect::Interrupt("abc".into()));
    let selected = Key { has_selection: true, ..key("C-c") };
    assert_eq!(with("abc", selected), Effect::Unbound, "it copies");
    assert_eq!(with("abc", key("C-z")), Effect::Suspend);
    assert_eq!(with("abc", key("C-l")), Effect::Clear);
    assert_eq!(with("abc", key("Escape")), Effect::Leave);
    assert_eq!(with("", key("Tab")), Effect::Unbound, "no trap");
    assert_eq!(with("abc", key("Tab")), Effect::Complete { back: false });
    let back = Key { shift: true, ..key("Tab") };
    assert_eq!(with("abc", back), Effect::Complete { back: true });
    assert_eq!(with("abc", Key { shift: true, ..key("Enter") }), Effect::Unbound);
    assert_eq!(with("abc", Key { alt: true, ..key("C-b") }), Effect::Unbound, "AltGr");
    assert_eq!(with("abc", Key { shift: true, ..key("C-c") }), Effect::Unbound);
    assert_eq!(with("abc", key("C-v")), Effect::Unbound);
}

#[test]
fn a_cursor_within_a_character_is_moved_off_it() {
    let mut editor = LineEditor::default();
    editor.sync_from_field("\u{e9}", 1);
    assert_eq!(editor.cursor(), 0);
    editor.sync_from_field("ab", 99);
    assert_eq!(editor.cursor(), 2);
}

#[test]
fn pasted_lines_wait_for_enter_unless_a_program_reads_them() {
    for (pasted, is_reading, entered, left) in [
        ("a\r\nb\r\n", false, None, "<a\nb\n|>"),
        ("a\n\nb\n\n", true, Some("<a\n\nb\n\n"), "|>"),
        ("a\nb", true, Some("<a"), "b|>"),
        ("a", true, None, "<a|>"),
    ] {
        let mut editor = editor_with("<selected|>");
        assert_eq!(editor.paste(1, pasted, is_reading).as_deref(), entered, "{pasted:?}");
        assert_eq!(text_with_cursor(&editor), left, "{pasted:?}");
    }
    for (text, entered) in [("a\nb\n|", "a\nb"), ("txn\n\n|", "txn\n\n")] {
        let enter = editor_with(text).handle_key(&key("Enter"), &History::default(), false);
        assert_eq!(enter, Effect::Run(entered.into()));
    }
}

#[test]
fn a_key_after_escape_is_a_meta_key_only_while_there_is_a_line_to_edit() {
    for (text, name, is_taken) in [
        ("get |", ".", true),
        ("get |", "b", true),
        ("get |", "n", false),
        ("get |", "e", false),
        ("|", ".", false),
    ] {
        assert_eq!(editor_with(text).takes_after_escape(name), is_taken, "{name} in {text}");
    }
}

//! What vi shows.

use crate::{launch, rows, type_keys, vi};
use editor::{Editor, Highlight, Pos, Span, Style};

fn texts(editor: &Editor, is_wanted: impl Fn(&Span) -> bool) -> Vec<String> {
    let spans = editor.screen().rows.into_iter().flat_map(|row| row.spans);
    spans.filter(is_wanted).map(|span| span.text).collect()
}

#[test]
fn long_lines_wrap_and_the_last_row_has_the_mode_and_the_ruler() {
    let mut editor = vi(&format!("{}\n\tb\n", "a".repeat(40)));
    editor.resize(36, 5);
    type_keys(&mut editor, ":set nu<CR>jA");
    let wrapped = format!("  1 {}", "a".repeat(32));
    let last = "-- INSERT --      2,3-10        All";
    assert_eq!(rows(&editor), [&wrapped, "    aaaaaaaa", "  2         b", "~", last]);
    editor.move_to_cell(6, 1, false);
    assert_eq!(editor.cursor(), Pos { line: 0, col: 34 });
}

#[test]
fn the_cursor_is_visible_in_a_long_file_and_in_a_line_taller_than_the_screen() {
    let mut editor = vi(&format!("{}{}z\n", "line\n".repeat(50_000), "y".repeat(5_000)));
    type_keys(&mut editor, "G$");
    assert_eq!(rows(&editor).len(), 24);
    assert_eq!(texts(&editor, |span| span.highlight == Highlight::Cursor), ["z"]);
}

#[test]
fn matches_and_the_selection_are_highlighted() {
    let mut editor = vi("one two\ntwo three\n");
    type_keys(&mut editor, "/tw<CR>0");
    assert_eq!(texts(&editor, |span| span.highlight == Highlight::Match), ["tw", "tw"]);
    type_keys(&mut editor, ":noh<CR><C-v>jll");
    assert!(texts(&editor, |span| span.highlight == Highlight::Match).is_empty());
    assert_eq!(texts(&editor, |span| span.highlight == Highlight::Selection), ["one", "tw"]);
    assert_eq!(editor.selected_text().as_deref(), Some("one\ntwo"));
}

#[test]
fn yaml_is_coloured() {
    let editor =
        Editor::new(&launch("vi", "a.yaml"), "\n- port: 2379 # client\n- --url=https://a:1\n");
    assert_eq!(texts(&editor, |span| span.style == Style::Key), ["port"]);
    assert_eq!(texts(&editor, |span| span.style == Style::Constant), [" 2379 "]);
    assert_eq!(texts(&editor, |span| span.style == Style::Comment), ["# client"]);
}

//! Seeded random input, on text with tabs and multi-byte characters.

use crate::{launch, type_keys};
use editor::{Editor, Effect, Highlight, Key};
use session_input::editor::Reply;

const TEXT: &str =
    "größe: \"日本語\" (a [b] {c})\n\n\t- 😀 e\u{301}x\t12\n  \nif {\n  one two. three\n}\nend\n";

const KEYS: &str = "hjklwWbBeE0^$G;,%{}HML+-_| nN*#fFtT'`/?gdddccyy><xXDCsSYrJ~pPoOiiaaIARvvVu.&mq@\"z\
    1223()[]:\\é日<Esc><Esc><Esc><Esc><Esc><Esc><CR><CR><BS><Del><Tab><Left><Right><Up><Down><Home><End>\
    <PageUp><PageDown><C-Left><C-Right><Insert><C-v><C-v><C-r><C-d><C-u><C-f><C-b><C-e><C-y><C-a><C-x>\
    <C-o><C-w><C-t><C-c><C-k><C-g><C-\\><C-/><M-a><M-6><M-3><M-}><M-{><M-u><M-e><M-n>";

const PHRASES: [&str; 24] = [
    ":%s/\\(.\\)\\s*/\\1\\r/g<CR>",
    ":%s/e/日\\r/gc<CR>",
    ":%s/.\\zs/x/gc<CR>",
    ":s/\\v(a*)*$/&&/<CR>",
    ":g/e/d<CR>",
    ":g/./m0<CR>",
    ":v/e/norm dw<CR>",
    ":2,3t$<CR>",
    ":m+1<CR>",
    ":j<CR>",
    ":pu<CR>",
    ":set list nu ts=3<CR>",
    ":set ai et sts=2 sw=3<CR>",
    ":set nolist noet sts=3<CR>",
    ":retab<CR>",
    "/e<CR>",
    "gv",
    "iw",
    "ap",
    "i{",
    "a\"",
    "qa",
    "@a",
    "<C-\\>e<CR>日<CR>",
];

/// xorshift64*.
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 ^= self.0 >> 12;
        self.0 ^= self.0 << 25;
        self.0 ^= self.0 >> 27;
        (self.0.wrapping_mul(0x2545_f491_4f6c_dd1d) >> 33) as usize % limit
    }
}

fn check_random_input(program: &str, seed: u64, undo: &str) {
    let keys = Key::parse_all(KEYS);
    let mut random = Random(seed);
    let text = if seed.is_multiple_of(10) { "" } else { TEXT };
    let mut editor = Editor::new(&launch(program, "f"), text);
    let height = 5 + random.below(12);
    editor.resize(20 + random.below(30), height);
    for step in 0..150 {
        match random.below(60) {
            0..=5 => type_keys(&mut editor, PHRASES[random.below(PHRASES.len())]),
            6 => editor.paste("ü\n\t日"),
            7 => editor.move_to_cell(random.below(50), random.below(20), random.below(2) == 0),
            8 => editor.scroll(random.below(9) as isize - 4),
            _ => editor.press(keys[random.below(keys.len())]),
        }
        match editor.take_effects()[..] {
            [Effect::Close] => return,
            [Effect::Request(_)] => editor.handle_reply(Reply::Error("Permission denied".into())),
            _ => {}
        }
        if step % 5 == 0 {
            let rows = editor.screen().rows;
            let spans = rows.iter().flat_map(|row| &row.spans);
            assert!(spans.filter(|span| span.highlight == Highlight::Cursor).count() <= 1);
            assert_eq!(rows.len(), height, "{program}, seed {seed}");
            editor.selected_text();
        }
    }
    type_keys(&mut editor, "<C-c><C-c><C-c><C-c>");
    type_keys(&mut editor, undo);
    assert_eq!(editor.text(), text, "{program}, seed {seed}");
    assert!(!editor.is_modified(), "{program}, seed {seed}");
}

#[test]
fn random_keys_never_panic_and_undo_restores_the_text_in_vi() {
    (1..=500).for_each(|seed| check_random_input("vi", seed, "999u"));
}

#[test]
fn random_keys_never_panic_and_undo_restores_the_text_in_nano() {
    (1..=150).for_each(|seed| check_random_input("nano", seed, &"<M-u>".repeat(250)));
}

#[test]
fn runaway_commands_stop_with_an_error() {
    for (keys, error) in [
        ("yy999999p", "E1240"),
        ("qa@aq@a", "E169"),
        ("qbhlq999999@b", "Interrupted"),
        ("/\\(\\(a*\\)*\\)*b<CR>", "E363"),
    ] {
        let mut editor = crate::vi(&"a".repeat(60));
        type_keys(&mut editor, &format!("l{keys}"));
        assert!(crate::status(&editor).starts_with(error), "{keys}: {}", crate::status(&editor));
        assert!(!editor.is_modified(), "{keys}");
    }
}

//! Tests the conversion of Markdown and its errors.

use super::*;
use crate::Sources;

fn convert(source: &str) -> (Vec<Section>, Vec<Located<String>>) {
    let mut sources = Sources::default();
    sources.add("v1/a b.png", b"\x89PNG".to_vec(), &|name, _| name.into());
    sources.add("v1/text.png", b"hello".to_vec(), &|name, _| name.into());
    let mut errors = Vec::new();
    (parse_sections(source, "v1", &sources.images, &mut errors), errors)
}

/// The pieces of all sections, in `Debug` format without quotes.
fn outline(source: &str) -> String {
    let (sections, errors) = convert(source);
    assert_eq!(errors, [], "{source}");
    let pieces = sections.iter().flat_map(|section| &section.body).map(|(_, piece)| match piece {
        Piece::Block(Block::Paragraph(words)) => format!("{words:?}"),
        Piece::Block(block) => format!("{block:?}"),
        piece => format!("{piece:?}"),
    });
    pieces.collect::<Vec<_>>().join(" ").replace('"', "")
}

#[test]
fn ordinary_markdown_is_converted() {
    for (source, expected) in [
        ("a\n**b** \\* &amp; C:\\Users", r"[Text(a ), Strong(b), Text( * & C:\\Users)]"),
        ("_a_~~b~~", "[Emphasis([Text(a)]), Strikethrough([Text(b)])]"),
        ("__`a`__\\\nb", "[StrongMarkup([Code(a)]), LineBreak, Text(b)]"),
        ("[a][1]\n\n# T\n\n[1]: ?lesson=v1", "[Link { url: ?lesson=v1, text: [Text(a)] }]"),
        ("<a@b.org>", "[Link { url: mailto:a@b.org, text: [Text(a@b.org)] }]"),
        ("![x](./a%20b.png)", "[Image { file: lessons/images/a-b.png, alt: x }]"),
        ("#### a\n\n***", "Heading([Text(a)]) Rule"),
        ("> a", "Quote([Paragraph([Text(a)])])"),
        ("    ls\n~~~yaml\n# a\n~~~", "Verbatim(ls) Verbatim(# a)"),
        ("1) a\n\n2) b", "List { is_ordered: true, items: [[Text(a)], [Text(b)]] }"),
        (
            "3. a\n   * b",
            "NestedList { start: Some(3), items: [[Paragraph([Text(a)]), \
             List { is_ordered: false, items: [[Text(b)]] }]] }",
        ),
        (
            "a | b\n--|-:\n1 | 2",
            "Table { alignments: [Left, Right], rows: [[[Text(a)], [Text(b)]], [[Text(1)], [Text(2)]]] }",
        ),
        ("> ```run\n> ls\n> ```", "Quote([Command([ls])]) Commands(Run, [ls])"),
        ("- [x] a\n\n- [ ] b", "Option(true, [Text(a)], []) Option(false, [Text(b)], [])"),
        ("- [x] a\n  b\nWhy.", "Option(true, [Text(a b)], []) [Text(Why.)]"),
        ("- [x] a\nb\n\nWhy.", "Option(true, [Text(a b)], []) [Text(Why.)]"),
    ] {
        assert_eq!(outline(source), expected, "{source}");
    }
}

#[test]
fn html_stays_text_and_hides_no_heading() {
    assert_eq!(outline("a <b>c</b> <!-- d -->"), "[Text(a <b>c</b> <!-- d -->)]");
    assert_eq!(outline("<div>\n<p>`a`</p>"), "[Text(<div> <p>), Code(a), Text(</p>)]");
    for html in ["<!-- todo", "<script>", "<div>"] {
        let source = format!("{html}\n### hint\n");
        assert_eq!(outline(&source), format!("[Text({html})]"));
        assert_eq!(convert(&source).0[1].heading, "hint");
    }
}

#[test]
fn underlined_headings_begin_sections_only_with_a_keyword() {
    let (sections, _) = convert("T\n===\n\nstep a: B\n---\n\nMore\n---\n\n###\u{a0}hint ###");
    let found: Vec<_> = sections.iter().map(|it| (it.line, it.level, &*it.heading)).collect();
    assert_eq!(found, [(0, 0, ""), (1, 1, "T"), (4, 2, "step a: B"), (10, 3, "hint")]);
}

#[test]
fn errors_have_their_line() {
    let deep = ">".repeat(100_000);
    for (source, line, words) in [
        ("a\nb [x](javascript:alert(1))", 2, "`javascript:alert(1)` is not allowed"),
        ("[x](JaVa&#115;cript:x)", 1, "not allowed"),
        ("<data:text/html,x>", 1, "not allowed"),
        ("[x](//example.org)", 1, "not allowed"),
        ("[x](other.md)", 1, "not allowed"),
        ("![x](https://example.org/a.png)", 1, "not in the lesson's directory"),
        ("![x](%2e%2e/v2/a.png)", 1, "not in the lesson's directory"),
        ("\n\n![x](b.png)", 3, "v1/b.png does not exist"),
        ("![x](text.png)", 1, "not in the format"),
        ("![x](en.md)", 1, "must end in"),
        ("a\n```sh\nls\n\n## quiz", 2, "never closed"),
        ("```run fail\nls\n```", 1, "`run fails`"),
        ("a\n```run\n\n```", 2, "no commands"),
        ("- a\n  - [x] b", 2, "inside a list"),
        (&deep, 1, "too deeply"),
    ] {
        let (_, errors) = convert(source);
        let found = errors.first().cloned().unwrap_or_default();
        assert!(found.0 == line && found.1.contains(words), "{source:.40}: {errors:?}");
    }
}

proptest::proptest! {
    #[test]
    fn it_never_panics(
        pieces in proptest::collection::vec(
            proptest::sample::select(vec![
                "```", "sh", "run", "\n", "\n\n", "- ", "[x] ", "1. ", "`", "**", "*", "\\", "a b", "é",
                "<", "](", "# ", "  ", "![", ")", "%", "<div>", "> ", "|", "---", "\t",
            ]),
            0..24,
        ),
    ) {
        convert(&pieces.concat());
    }
}

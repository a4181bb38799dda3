//! Results in HTML, zip archives and mails, with their limits.

use classroom::{
    ARCHIVE_BYTES_MAX, Assignment, Collection, DEPTH_MAX, ENTRIES_MAX, Item, ItemResult, Submission,
};
use data_encoding::BASE64_MIME;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};

const MOODLE: &[u8] = include_bytes!("data/moodle.zip");
const MAIL: &[u8] = include_bytes!("data/attach.eml");
const ONLINE_TEXT: &[u8] = include_bytes!("data/onlinetext.html");

/// Offsets in a zip entry's central header.
const FLAGS: usize = 8;
const METHOD: usize = 10;
const CRC: usize = 16;
const SIZE: usize = 24;

fn code(name: &str) -> String {
    let assignment = Assignment { items: vec![Item::Lesson("v1".into())], ..Assignment::default() };
    let items = vec![ItemResult::default()];
    Submission { assignment, name: name.into(), items, ..Submission::default() }.to_code()
}

fn wrap(text: &str, width: usize, separator: &str) -> String {
    let lines: Vec<_> = text.as_bytes().chunks(width).map(String::from_utf8_lossy).collect();
    lines.join(separator)
}

/// Each entry of a file named `f`, as `PATH: LEARNER` or `PATH: ERROR`.
fn read(bytes: impl AsRef<[u8]>) -> Vec<String> {
    let mut collection = Collection::default();
    collection.add("f", bytes.as_ref());
    let describe = |(path, result): (String, Result<Submission, _>)| match result {
        Ok(submission) => format!("{path}: {}", submission.name),
        Err(error) => format!("{path}: {error:?}"),
    };
    collection.entries.into_iter().map(describe).collect()
}

fn zip(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut directory = Vec::new();
    for (name, content) in files {
        let packed = miniz_oxide::deflate::compress_to_vec(content, 1);
        let mut header = vec![20, 0, 0, 0, 8, 0, 0, 0, 0, 0];
        let lengths = [packed.len(), content.len(), name.len()].map(|length| length as u32);
        header.extend(rawzip::crc32(content).to_le_bytes());
        header.extend(lengths.map(u32::to_le_bytes).concat());
        let offset = (bytes.len() as u32).to_le_bytes();
        let name = name.as_bytes();
        directory.extend([&b"PK\x01\x02\x14\0"[..], &header, &[0; 10], &offset, name].concat());
        bytes.extend([&b"PK\x03\x04"[..], &header, name, &packed].concat());
    }
    let counts = [(files.len() as u16).to_le_bytes(); 2].concat();
    let place = [directory.len(), bytes.len()].map(|it| (it as u32).to_le_bytes()).concat();
    [&bytes[..], &directory, b"PK\x05\x06\0\0\0\0", &counts, &place, &[0; 2]].concat()
}

/// Overwrites a field in the central header of the entry with this name.
fn patch(zip: &mut [u8], name: &str, field: usize, value: &[u8]) {
    let header = zip.windows(name.len()).rposition(|it| it == name.as_bytes()).expect(name) - 46;
    zip[header + field..][..value.len()].copy_from_slice(value);
}

fn multipart(subtype: &str, boundary: &str, parts: &[String]) -> String {
    let parts: String = parts.iter().map(|part| format!("--{boundary}\r\n{part}\r\n")).collect();
    format!(
        "Content-Type: Multipart/{subtype};\r\n\tboundary=\"{boundary}\"\r\n\r\n{parts}--{boundary}--\r\n"
    )
}

fn attachment(name: &str, content: &[u8]) -> String {
    format!(
        "Content-Disposition: attachment; filename=\"{name}\"\r\n\
         Content-Transfer-Encoding: BASE64\r\n\r\n{}",
        BASE64_MIME.encode(content)
    )
}

fn forward(mail: &str) -> String {
    format!("Content-Type: message/rfc822\r\n\r\n{mail}")
}

#[test]
fn a_moodle_zip_a_saved_mail_and_an_online_text_are_read() {
    let entries = read(MOODLE);
    assert_eq!(entries.len(), 7);
    let first = "f/Learner 0_1230_assignsubmission_file_/etcd-lab-result-0.txt";
    assert_eq!(entries[0], format!("{first}: Zo\u{eb} M\u{fc}ller-\u{d1}and\u{fa}"));
    assert_eq!(read(MAIL), ["f/r.txt: \u{5c71}\u{7530} \u{592a}\u{90ce}"]);
    assert_eq!(read(ONLINE_TEXT), ["f: O'Brien, \"Pat\""]);
}

/// Python's `email` and `zipfile` wrote it, with an RFC 2231 file name, zip64 and a data descriptor.
#[test]
fn a_mailbox_from_another_implementation_is_read() {
    let zip =
        "\u{dc}bung f\u{fc}r die dritte Woche mit einem sehr langen Namen, der umbrochen wird.zip";
    let expected = [
        format!(
            "f/zoe@example.org/{zip}/Zo\u{eb}/stored.txt: Zo\u{eb} M\u{fc}ller-\u{d1}and\u{fa}"
        ),
        "f/tutor@example.org/pat@example.org: O'Brien, \"Pat\"".into(),
    ];
    assert_eq!(read(include_bytes!("data/python.mbox")), expected);
}

#[test]
fn markup_is_removed_but_plain_text_keeps_its_codes() {
    let al = code("Al");
    let bo = code("Bo");
    let entities: String = al.bytes().map(|byte| format!("&#{byte};")).collect();
    assert_eq!(read(entities.replace("&#69;", "&#x45;")), ["f: Al"]);
    let html = format!("<p>{}</p>", wrap(&al, 20, "<br>"));
    assert_eq!(
        read(Vec::from_iter(format!("\u{feff}{html}").encode_utf16().flat_map(u16::to_le_bytes))),
        ["f: Al"]
    );
    assert_eq!(read(&html[..60]), ["f: Truncated"]);
    assert_eq!(read(format!("<img src=\"{}\">{html}", "A".repeat(1 << 20))), ["f: Al"]);
    assert_eq!(read(format!("{html} <{bo}> a<b")), ["f #1: Al", "f #2: Bo"]);
    assert_eq!(read(format!("if a <b {}", wrap(&al, 4, "\n> "))), ["f: Al"]);
    assert_eq!(read(format!("From: Al <al@example.org>\nSubject: {al}")), ["f: Al"]);
    assert_eq!(read(format!("From Al {al}\nBo: {bo}")), ["f #1: Al", "f #2: Bo"]);
}

#[test]
fn a_result_that_cannot_be_read_is_not_called_altered() {
    let al = code("Al");
    for width in 12..al.len() {
        for line_end in ["\\par\n", "\\\n", "\\line\\fs24 ", "\\r\\n", "\\n"] {
            assert_eq!(read(format!("{{\\rtf1 {}}}", wrap(&al, width, line_end))), ["f: Al"]);
        }
        for line_end in ["\n[10:31] Al: ", "\n09:18 "] {
            assert_eq!(read(wrap(&al, width, line_end)), ["f: Garbled"], "{width} {line_end:?}");
        }
        let signature = "\n\nBest regards,\nAl from the second row".repeat(3);
        let cut = &al[..width.min(al.len() - 4)];
        assert_eq!(read(format!("{cut}{signature}")), ["f: Garbled"], "{width}");
    }
    assert_eq!(read("etcd-lab result\r\n"), ["f: Truncated"]);
    assert_eq!(read(vec![0xff; 3 << 20]), ["f: NotAResult"]);
}

#[test]
fn each_bad_file_in_a_zip_is_named_and_the_others_are_read() {
    let al = code("Al");
    let document = format!("<w:t>{}</w:t>", wrap(&code("Di"), 9, "</w:t></w:r><w:r><w:t>"));
    let mut archive = zip(&[
        ("dir/", b""),
        ("dir/locked", al.as_bytes()),
        ("dir/lzma", al.as_bytes()),
        ("dir/flipped", al.as_bytes()),
        ("dir/understated", al.as_bytes()),
        ("dir/bomb", al.as_bytes()),
        ("dir\\a\nb", al.as_bytes()),
        ("__MACOSX/dir/._a", b"\0\x05"),
        ("in.zip", &zip(&[("x/text.html", wrap(&code("Bo"), 30, "<wbr>").as_bytes())])),
        ("m.eml", attachment("r", code("Cy").as_bytes()).as_bytes()),
        (
            "d.docx",
            &zip(&[("[Content_Types].xml", b""), ("word/document.xml", document.as_bytes())]),
        ),
        ("s.xlsx", &zip(&[("[Content_Types].xml", b""), ("xl/workbook.xml", b"")])),
        ("cut.zip", &MOODLE[..1000]),
        ("none.zip", &zip(&[])),
        ("a.7z", b"7z\xbc\xaf\x27\x1c"),
        ("a.pdf", b"%PDF-1.7"),
        ("empty", b""),
    ]);
    patch(&mut archive, "dir/locked", FLAGS, &[1]);
    patch(&mut archive, "dir/lzma", METHOD, &[14]);
    patch(&mut archive, "dir/flipped", CRC, &[0; 4]);
    patch(&mut archive, "dir/understated", SIZE, &[9, 0]);
    patch(&mut archive, "dir/bomb", SIZE, &(ARCHIVE_BYTES_MAX as u32 + 1).to_le_bytes());
    let expected = [
        "f/dir/locked: Encrypted",
        "f/dir/lzma: UnsupportedArchive",
        "f/dir/flipped: DamagedArchive",
        "f/dir/understated: DamagedArchive",
        "f/dir/bomb: TooLarge",
        "f/dir/a?b: Al",
        "f/in.zip/x/text.html: Bo",
        "f/m.eml/r: Cy",
        "f/d.docx: Di",
        "f/s.xlsx: NotAResult",
        "f/cut.zip: DamagedArchive",
        "f/none.zip: NotAResult",
        "f/a.7z: UnsupportedArchive",
        "f/a.pdf: NotAResult",
        "f/empty: NotAResult",
    ];
    assert_eq!(read(archive), expected);
}

fn example_mail() -> String {
    let al = code("Al");
    let html = format!(
        "Content-Type: text/html\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n{}",
        wrap(&al, 25, "<span class=3D\"x\">=C2=\r\n=A0</sp=\r\nan>")
    );
    let parts = [
        multipart("alternative", "b1", &[format!("\r\n{}", &al[..40]), html]),
        "Content-Type: image/png; name=logo.png\r\nContent-ID: <1>\r\n\r\nPNG".into(),
        attachment("again.txt", al.as_bytes()),
        attachment("=?utf-8?Q?L=C3=B6sung.zip?=", &zip(&[("r", code("Bo").as_bytes())])),
        attachment("cut.txt", &al.as_bytes()[..40]),
        attachment("photo.jpg", b"JFIF"),
        forward(&format!("From: cy@example.org\r\n{}", attachment("r", code("Cy").as_bytes()))),
    ];
    format!("From: \"A, l\" <al@example.org>\r\n{}", multipart("mixed", "b", &parts))
}

#[test]
fn mails_are_read_alone_in_a_mailbox_and_pasted_together() {
    let mail = example_mail();
    let mut expected = vec![
        "f/al@example.org: Al",
        "f/al@example.org/L\u{f6}sung.zip/r: Bo",
        "f/al@example.org/cut.txt: Truncated",
        "f/al@example.org/photo.jpg: NotAResult",
        "f/al@example.org/cy@example.org/r: Cy",
    ];
    assert_eq!(read(&mail), expected);
    assert_eq!(read(format!("\u{feff}{}", mail.replace("\r\n", "\n"))), expected);
    let second = format!("From: di@example.org\n{}", attachment("r", code("Di").as_bytes()));
    expected.push("f/di@example.org/r: Di");
    let pasted = read(format!("{mail}\n{second}\nAnd mine: {}", code("Ed")));
    assert_eq!(pasted, [&expected[..], &["f: Ed"]].concat());
    let mails = [&mail, &second, "From: ed@example.org\n\nI forgot.\nFrom now on I will not."];
    let mbox = mails.map(|mail| format!("From - Mon Jan  5 10:00:00 2026\n{mail}\n")).concat();
    expected.push("f/ed@example.org: NotAResult");
    assert_eq!(read(mbox), expected);
}

#[test]
fn an_attachment_after_a_mail_that_was_forwarded_twice_is_read() {
    let twice = forward(&forward(&attachment("a", code("Al").as_bytes())));
    let mail = multipart("mixed", "b", &[twice, attachment("b", code("Bo").as_bytes())]);
    assert_eq!(read(mail), ["f/a: Al", "f/b: Bo"]);
}

#[test]
fn nesting_is_limited() {
    let nest = |levels| (0..levels).fold(code("Al").into_bytes(), |it, _| zip(&[("z", &it)]));
    let path = format!("f{}", "/z".repeat(DEPTH_MAX));
    assert_eq!(read(nest(DEPTH_MAX)), [format!("{path}: Al")]);
    assert_eq!(read(nest(DEPTH_MAX + 1)), [format!("{path}: NestedTooDeeply")]);
    let multiparts = (0..99).fold(String::new(), |it, n| multipart("mixed", &n.to_string(), &[it]));
    for deep in [forward("").repeat(5_000), multiparts] {
        let mail = multipart("mixed", "b", &[deep, attachment("r", code("Al").as_bytes())]);
        assert_eq!(read(mail), ["f: NestedTooDeeply", "f/r: Al"]);
    }
}

#[test]
fn the_unpacked_size_and_the_number_of_entries_are_limited() {
    let al = code("Al");
    let names = ["big-1", "big-2", "big-3", "big-4", "big-5", "small"];
    let mut archive = zip(&names.map(|name| (name, al.as_bytes())));
    for name in &names[..5] {
        patch(&mut archive, name, SIZE, &(60_u32 << 20).to_le_bytes());
    }
    assert_eq!(read(archive)[3..], ["f/big-4: Al", "f/big-5: TooMuchUnpacked", "f/small: Al"]);
    assert_eq!(read(vec![0; ARCHIVE_BYTES_MAX + 1]), ["f: TooLarge"]);
    let parts = multipart("mixed", "b", &vec![attachment("a", b""); ENTRIES_MAX + 9]);
    let codes = zip(&[("a", "ETCDLABXR".repeat(ENTRIES_MAX + 9).as_bytes()), ("b", b"")]);
    for entries in [read(parts), read(codes)] {
        assert!(entries.len() <= ENTRIES_MAX + 1);
        assert_eq!(entries.last().unwrap(), "f: TooManyEntries");
    }
}

const MARKUP: [&str; 7] =
    ["<br>", "<wbr/>", "</p>\n<p dir=\"ltr\">", "&nbsp;", "&#8203;", "<!-- x -->", "<BR>&gt; "];

proptest! {
    #![proptest_config(ProptestConfig { cases: 512, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_code_survives_any_markup_and_wrapping(
        width in 1..90usize,
        markup in select(&MARKUP[..]),
        layers in vec(0..3u8, 0..5),
    ) {
        let html = wrap(&code("Al"), width, markup).into_bytes();
        let file = layers.iter().enumerate().fold(html, |file, (n, layer)| match layer {
            0 => zip(&[("a/b", &file)]),
            1 => multipart("mixed", &n.to_string(), &[attachment("a", &file)]).into_bytes(),
            _ => forward(&attachment("a", &file)).into_bytes(),
        });
        let entries = read(file);
        prop_assert!(entries.len() == 1 && entries[0].ends_with(": Al"), "{entries:?}");
    }

    #[test]
    fn damage_never_panics_and_never_goes_unreported(
        mut file in select(vec![MOODLE.to_vec(), MAIL.to_vec(), ONLINE_TEXT.to_vec(), example_mail().into_bytes()]),
        changes in vec((any::<Index>(), prop_oneof![any::<u8>(), select(&b"\0\xff\n=?*\";<&"[..])]), 0..40),
        end in proptest::option::of(any::<Index>()),
    ) {
        for (at, byte) in changes {
            *at.get_mut(&mut file) = byte;
        }
        file.truncate(end.map_or(usize::MAX, |end| end.index(file.len())));
        prop_assert!(!read(file).is_empty());
    }

    #[test]
    fn no_header_field_panics(
        name in "From|Subject|Content-(Type|Disposition|Transfer-Encoding)",
        value in "(multipart/a|;|boundary|name|\\*[01]?|=|\"|'|%4|\\\\|\\(|\\)|=\\?utf-(7|8|16)\\?[bq]\\?|\\?=|\r?\n ?|.){0,20}",
    ) {
        let mail = format!("{name}:{value}\nContent-Type: text/plain\n\n--\n");
        prop_assert!(!read(mail).is_empty());
    }
}

#[test]
fn the_parts_of_a_digest_are_mails() {
    let part = format!("\r\nFrom: al@example.org\r\n{}", attachment("r", code("Al").as_bytes()));
    let digest = format!("From: list@example.org\r\n{}", multipart("digest", "d", &[part]));
    assert_eq!(read(digest), ["f/list@example.org/al@example.org/r: Al"]);
}

//! Property tests: completion handles any line and only extends the word at the cursor.

use std::rc::Rc;

use actor::{HostOptions, HostReply};
use bash::scan::scan;
use posix::User;
use proptest::prelude::*;
use proto::Profile;
use store_report::{KeyQuery, KeyReply, KnownMember, LeaseView, NodeView, PairView, PairsView};

use super::{State, complete};
use crate::host::build_machine;
use crate::shell_snapshot::ShellSnapshot;

/// Words and fragments that are meaningful to the completer.
const PIECES: &[&str] = &[
    "etcdctl",
    "kubectl",
    "kubeadm",
    "crictl",
    "ssh",
    "scp",
    "systemctl",
    "journalctl",
    "sudo",
    "-u",
    "pods",
    "logs",
    "-n",
    "get",
    "put",
    "del",
    "watch",
    "member",
    "remove",
    "lease",
    "revoke",
    "user",
    "role",
    "grant-permission",
    "--endpoints=",
    "--prefix",
    "--pre",
    "-w",
    "--lease",
    "json",
    "/",
    "a",
    "it's",
    "ETCDCTL_API=2",
    "ETCDCTL_API=",
    "export",
    "cat",
    "cd",
    "etc",
    "lab",
    "disk",
    "m",
    "etcd",
    "ls",
    "--data-dir=",
    "$",
    "${",
    "$HO",
    "'",
    "\"",
    "\\",
    "~/",
    "(",
    ")",
    "$(",
    "`",
    "|",
    ";",
    "&&",
    ">",
    "<",
    "<<E",
    "\n",
    "#",
    "é",
    "=",
    ",",
    "for",
    "in",
    "do",
    "timeout",
    "5",
    "-",
    "--",
    "$((",
    "*",
];

fn fake_key_reply(look: &KeyQuery) -> KeyReply {
    let key = |key: &[u8]| PairView { key: key.to_vec(), ..PairView::default() };
    let all: [&[u8]; 7] =
        [b"a key", b"it's", b"/a/b", b"/a/$x", "é".as_bytes(), b"\xff\xfe", b"a\nb"];
    let within = |range: &store_report::KeyQueryRange| PairsView {
        pairs: all.iter().filter(|k| k.starts_with(&range.key)).map(|k| key(k)).collect(),
        count: 7,
        ..PairsView::default()
    };
    let node = |key: &str, value: Option<&str>| NodeView {
        key: key.into(),
        value: value.map(String::from),
        ..NodeView::default()
    };
    KeyReply {
        ranges: look.ranges.iter().map(within).collect(),
        leases: vec![LeaseView { id: 0x1234, ..LeaseView::default() }],
        v2: vec![node("/d", None), node("/d/k", Some("v"))],
        members: vec![KnownMember {
            id: 0xabc,
            name: "m1".into(),
            client_urls: vec!["http://127.0.0.1:2379".into()],
            ..KnownMember::default()
        }],
        ..KeyReply::default()
    }
}

fn check_completion(line: &str, cursor: u32, profile: Profile) {
    let kernel = build_machine(&HostOptions::default(), &Rc::default()).kernel();
    for path in ["/root/a b", "/root/it's", "/root/é", "/root/-x", "/root/a.txt"] {
        kernel.write(path.as_bytes(), b"x", User::ROOT).expect("room");
    }
    kernel.make_dirs(b"/root/dir/sub", User::ROOT).expect("room");
    let names = ShellSnapshot::for_tests("/root", &[("HOME", "/root"), ("X", "a b")]);
    let has_kubernetes = cfg!(feature = "kubernetes");
    let state = State {
        profile,
        names: &names,
        files: kernel.files(),
        key_reply: None,
        flag_table: crate::FlagTable::LINKED,
        has_kubernetes,
    };
    let mut answer = complete(line, cursor, &state);
    if let HostReply::Need(look) = &answer {
        let key_reply = fake_key_reply(look);
        answer = complete(line, cursor, &State { key_reply: Some(&key_reply), ..state });
    }
    let HostReply::Completion(completion) = answer else { panic!("asked twice: {line:?}") };
    assert!(completion.candidates.len() <= 200);
    let mut end = line.len().min(cursor as usize);
    while !line.is_char_boundary(end) {
        end -= 1;
    }
    let start = completion.start as usize;
    assert!(start <= end && line.is_char_boundary(start));
    let lookup = |name: &str| names.variable(name);
    let before = scan(&line[..end], &lookup);
    for candidate in &completion.candidates {
        let text = format!("{}{}", &line[..start], candidate.text);
        let after = scan(&text, &lookup);
        let whole = candidate.text.ends_with(' ');
        let mut words = after.last.words.clone();
        let mut others = before.last.words.clone();
        if !whole {
            words.push(after.word.value.clone());
        }
        // Redirection targets and assignments do not count as words.
        others.truncate(words.len());
        assert_eq!(words[..others.len()], others[..], "{line:?} became {text:?}");
        assert_eq!(after.commands, before.commands, "{line:?} became {text:?}");
        let is_word = words.len() > others.len() && before.last.words.len() == others.len();
        if let (true, Some(prefix)) = (is_word, before.word.value.as_ref()) {
            let grown = words[others.len()].as_ref().is_none_or(|word| word.starts_with(prefix));
            let is_name = matches!(before.context, bash::scan::EndContext::VariableName { .. });
            assert!(grown || is_name, "{line:?} became {text:?}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 500, ..ProptestConfig::default() })]

    #[test]
    fn any_line_and_any_cursor_get_an_answer(line in "\\PC{0,40}", cursor in 0u32..60) {
        check_completion(&line, cursor, Profile::V3_4);
    }

    #[test]
    fn what_was_typed_stays(
        pieces in prop::collection::vec((prop::sample::select(PIECES), any::<bool>()), 0..12),
        cut in 0u32..8,
        later in any::<bool>(),
    ) {
        let piece = |(piece, space): &(&str, bool)| format!("{piece}{}", if *space { " " } else { "" });
        let line: String = pieces.iter().map(piece).collect();
        let profile = if later { Profile::V3_5 } else { Profile::V3_4 };
        check_completion(&line, line.len() as u32, profile);
        check_completion(&line, (line.len() as u32).saturating_sub(cut), profile);
    }
}

#[test]
fn long_lines_are_scanned_only_once() {
    for piece in ["$(", "'", "\"", "`", "${a", "a ", "$((", "<<E\n", "\\", "(", ")"] {
        check_completion(&piece.repeat(20_000), u32::MAX, Profile::V3_4);
    }
}

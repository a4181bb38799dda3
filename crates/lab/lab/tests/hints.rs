//! The tips shown after a mistaken line, each paired with a correct line that must produce none.
//! The lines run in a lab session, against real responses.

mod cases;

use std::sync::LazyLock;

use lab::{InProcess, Lab, LabEvent, SessionOptions, WorldOptions};
use member::MemberConfig;
use regex_lite::{Regex, escape};

const UNTIL_US: u64 = 120_000_000;

/// A kind of mistake.
struct Case {
    profile: &'static str,
    members: u32,
    /// The members serve the v2 API.
    v2: bool,
    /// Lines that must succeed before.
    setup: &'static [&'static str],
    bad: &'static str,
    /// A substring of the expected tip.
    hint: &'static str,
    good: &'static str,
}

fn session(profile: &str, members: u32, v2: bool) -> InProcess {
    let options =
        SessionOptions { profile: profile.into(), members, v2, ..SessionOptions::default() };
    start_session(Lab::try_new(options).expect("good options"))
}

fn start_session(lab: Lab) -> InProcess {
    let mut session = InProcess::new(lab);
    session.run_to_first_leader(UNTIL_US).expect("a first leader");
    session
}

struct LineOutcome {
    code: i32,
    output: String,
    hints: Vec<String>,
    /// The lines that the tips offer for this cluster.
    corrections: Vec<String>,
    /// The headings in the manual that the tips link to.
    entries: Vec<String>,
}

/// The sentences in the tips' source that the page can translate, as patterns. One for `format!` has
/// no numbers in its placeholders.
#[expect(clippy::disallowed_methods, reason = "the test reads source files")]
static TEMPLATES: LazyLock<Vec<Regex>> = LazyLock::new(|| {
    let regex = |pattern: &str| Regex::new(pattern).expect("a valid pattern");
    let literal = regex(r#"'"'|//.*|"((?s:[^"\\]|\\.)*)""#);
    let backslash = regex(r"\\(?:\n *|(.))");
    let placeholder = regex(r"\{\d\}");
    let mut templates = Vec::new();
    let dirs = ["../host/src/tips", "../../os/causes/src"];
    let dirs = dirs.map(|dir| format!("{}/{dir}", env!("CARGO_MANIFEST_DIR")));
    for entry in dirs.iter().flat_map(|dir| std::fs::read_dir(dir).expect("the tips")) {
        let source = std::fs::read_to_string(entry.expect("a file").path()).expect("a text");
        for found in literal.captures_iter(&source).filter_map(|it| it.get(1)) {
            let text = backslash.replace_all(found.as_str(), "$1");
            let parts = Vec::from_iter(placeholder.split(&text).map(escape));
            templates.extend((text.len() > 20).then(|| regex(&format!("^{}$", parts.join(".*")))));
        }
    }
    templates
});

fn run(session: &mut InProcess, line: &str) -> LineOutcome {
    let until = session.lab().now() + UNTIL_US;
    let exec = session.lab_mut().try_exec("client", line).expect("there is a client");
    let mut hints = Vec::new();
    let mut corrections = Vec::new();
    let mut entries = Vec::new();
    loop {
        for event in session.take_events() {
            match event {
                LabEvent::Hint { exec: of, tip } if of == exec => {
                    let text = tip.text.to_string();
                    assert!(
                        TEMPLATES.iter().any(|it| it.is_match(&text)),
                        "no template matches: {text}"
                    );
                    entries.extend(tip.manual_entry);
                    let offers = tip.offers.into_iter();
                    corrections.extend(offers.filter(|it| it.cluster.is_none()).map(|it| it.line));
                    hints.push(text);
                }
                LabEvent::Done { exec: ended, code, output, .. } if ended == exec => {
                    return LineOutcome { code, output, hints, corrections, entries };
                }
                _ => {}
            }
        }
        assert!(session.run_window(until), "still running: {line}");
    }
}

/// Runs a case. The error describes the mismatch.
fn check(case: &Case) -> Result<(), String> {
    let mut session = session(case.profile, case.members, case.v2);
    for line in case.setup {
        let ran = run(&mut session, line);
        if ran.code != 0 {
            return Err(format!("setup {line}: {} {}", ran.code, ran.output));
        }
    }
    // Run the good line first, as the bad one may depend on its effect.
    let good = run(&mut session, case.good);
    let bad = run(&mut session, case.bad);
    let has_tip = bad.hints.len() == 1 && bad.hints[0].contains(case.hint);
    let short = bad.hints.iter().all(|hint| hint.chars().count() <= 240 && !hint.contains('\n'));
    let manual = include_str!("../../../../docs/errors.md");
    let has_entry = bad.entries.iter().any(|entry| manual.contains(&format!("\n### {entry}\n")));
    if has_tip && bad.code != 0 && !has_entry {
        return Err(format!("{}\n  has no entry in the manual for {:?}", case.bad, bad.output));
    }
    if has_tip && short && good.hints.is_empty() {
        return Ok(());
    }
    Err(format!(
        "{}\n  {} {:?}\n  hints {:?}, wanted {:?}\n  good {:?}: {} {:?} hints {:?}",
        case.bad,
        bad.code,
        bad.output,
        bad.hints,
        case.hint,
        case.good,
        good.code,
        good.output,
        good.hints
    ))
}

fn check_all(cases: &[Case]) {
    let wrong: Vec<String> = cases.iter().filter_map(|case| check(case).err()).collect();
    assert!(wrong.is_empty(), "{} of {} cases:\n{}", wrong.len(), cases.len(), wrong.join("\n"));
}

#[test]
fn mistakes_at_the_prompt() {
    check_all(cases::PROMPT);
}

#[test]
fn a_command_for_another_machine_is_pointed_there() {
    let mut session = crate::machine_session::session(1);
    for (line, tip) in [
        ("systemctl start etcd", "You are on client"),
        ("kill controller-0", "lab kill controller-0"),
    ] {
        let hints = run(&mut session, line).hints;
        assert!(hints.concat().contains(tip), "{line}: {hints:?}");
    }
}

#[test]
fn the_two_apis_mixed_up() {
    check_all(cases::APIS);
}

#[test]
fn wrong_words_for_the_right_command() {
    check_all(cases::USAGE);
}

#[test]
fn members_that_are_not_reached() {
    check_all(cases::CONNECTIONS);
}

#[test]
fn the_tip_about_a_dead_member_ends_with_a_command_that_works() {
    let others = "127.0.0.1:22379,127.0.0.1:32379";
    let mut session = session("3.4", 3, false);
    run(&mut session, "lab kill m1");
    for (line, expected) in [
        ("etcdctl get name", format!("etcdctl --endpoints={others} get name")),
        (
            "ETCDCTL_API=3 etcdctl put k \"it's\" --endpoints localhost:2379",
            format!(r"ETCDCTL_API=3 etcdctl --endpoints={others} put k 'it'\''s'"),
        ),
        (
            "export ETCDCTL_ENDPOINTS=127.0.0.1:2379; etcdctl get '' --prefix",
            format!("ETCDCTL_ENDPOINTS={others} etcdctl get '' --prefix"),
        ),
    ] {
        let tip = run(&mut session, line).hints.concat();
        assert!(tip.ends_with(&format!(": {expected}")), "{tip}");
        assert_eq!(run(&mut session, &expected).code, 0, "{expected}");
    }
}

/// 3.3 prints only a timeout, and 3.4 does not print which endpoint has refused.
#[test]
fn a_dead_member_is_named_whatever_the_release_prints() {
    for profile in ["3.3", "3.4", "3.7"] {
        let mut session = session(profile, 3, false);
        run(&mut session, "lab kill m2; export ETCDCTL_API=3");
        let ran =
            run(&mut session, "etcdctl --endpoints=127.0.0.1:22379,127.0.0.1:2379 endpoint status");
        assert!(ran.hints.concat().starts_with("Member m2 is down."), "{profile}: {:?}", ran.hints);
        assert_eq!(ran.entries, ["connection refused"]);
    }
}

#[test]
fn a_tip_links_to_the_entry_with_the_message_that_was_printed() {
    let mut session = session("3.4", 3, false);
    for line in [
        "ETCDCTL_API=2 etcdctl ls",
        "ETCDCTL_API=2 etcdctl cluster-health",
        "ETCDCTL_API=2 etcdctl member list",
        "ETCDCTL_API=2 etcdctl user list",
        "ETCDCTL_API=2 etcdctl set",
        "ETCDCTL_API=2 etcdctl backup",
        "etcdctl get",
        "etcdctl snapshot status nothing.db",
        "etcdctl put a b; etcdctl put a c; etcdctl compaction 3; etcdctl watch a --rev 1",
        "ssh controller-0",
    ] {
        let ran = run(&mut session, line);
        assert!(
            matches!(&ran.entries[..], [entry] if ran.output.contains(entry)),
            "{line}: {:?} for {}",
            ran.entries,
            ran.output
        );
    }
}

#[test]
fn refusals_of_a_member() {
    check_all(cases::SERVER_ERRORS);
}

#[test]
fn errors_of_the_v2_api() {
    check_all(cases::V2_API);
}

#[test]
fn a_full_database() {
    let options = SessionOptions::default();
    let world = WorldOptions::new(options.seed);
    let flags = MemberConfig { quota_backend_bytes: 200_000, ..MemberConfig::default() };
    let mut session = start_session(
        Lab::with_hosts(lab::LabConfig { world, flags, ..lab::LabConfig::new(options) })
            .expect("good options"),
    );
    let line =
        "for n in $(seq 1 9); do head -c 60000 /dev/zero | tr '\\0' x | etcdctl put k$n; done";
    let tips = run(&mut session, line).hints;
    assert!(tips.len() == 1 && tips[0].contains("etcdctl alarm disarm"), "{tips:?}");
    assert!(run(&mut session, "etcdctl get k1 --keys-only").hints.is_empty());
}

/// Self-explanatory failures and odd-looking successes get no tip.
#[test]
fn other_lines_get_no_tip() {
    let mut session = session("3.4", 3, false);
    for line in [
        "etcdctl put k v",
        "etcdctl get k",
        "etcdctl get nosuch",
        "etcdctl get / --prefix",
        "etcdctl get nosuch > f; cat f",
        "etcdctl put quoted '“hello”'",
        "etcdctl get quoted",
        "etcdctl put Error: 'bash: x: command not found'",
        "etcdctl get Error:",
        "echo 'remote error: tls: bad certificate'; false",
        "etcdctl put e 'etcdserver: no leader'; etcdctl get e; false",
        "echo 'Error: unknown command \"set\" for \"etcdctl\"' >&2; etcdctl get k",
        "echo 'kubectl: not in this lab'",
        "etcdctl lease revoke 1234 2> /dev/null || true",
        "false && etcdctl put k two words",
        "false",
        "frobnicate --now",
        "cat nosuch",
        "exit 3",
        "# a remark",
        "ETCDCTL_API=3 etcdctl get k",
        "etcdctl member list; etcdctl endpoint status --cluster",
        "lab kill m1; lab start m1; lab wait m1",
        "etcdctl user add root:r",
        "etcdctl auth enable",
        "etcdctl --user root:r auth disable",
        "",
    ] {
        let ran = run(&mut session, line);
        assert!(ran.hints.is_empty(), "{line}: {:?}", ran.hints);
    }
}

/// The words that end a command inside a tip's sentence.
const PROSE: &str = "shows lists prints changes adds creates writes deletes is supports takes to or \
                     and on if instead directly part run before was has";

/// Suggestions that leave something to the reader, each with a line that supplies it around `{}`.
const COMPLETIONS: [(&str, &str); 10] = [
    ("lab start m1", "lab kill m1; {}"),
    ("etcdctl txn -i", r"printf '\n\n\n' | {}"),
    ("etcdctl --version", "ETCDCTL_API=2 {}"),
    ("etcdutl snapshot restore", "{} s.db --data-dir other"),
    ("etcdctl member add NAME", "sleep 6; {}"),
    (
        "etcdctl role grant-permission reader",
        "export ETCDCTL_USER=root:r; etcdctl role add reader; {}",
    ),
    ("etcdctl endpoint health --cluster", "{} 2>&1 | grep -q 'is healthy'"),
    ("etcdctl user get NAME", "etcdctl user add NAME:p; {}"),
    ("etcdctl role get NAME", "etcdctl role add NAME; {}"),
    ("etcdctl rm --recursive", "{} d"),
];

/// The commands in a tip, with values in place of their placeholders.
fn suggested_commands(tip: &str) -> Vec<String> {
    let start = Regex::new(
        r"(?:^|[:,.] |[Uu]se |[Tt]ype |with |[Rr]un |and |or |of |example )((?:sudo |ETCDCTL_\w+=\S+ )*(?:etcdctl|etcdutl|lab|export|bash) )",
    );
    let command = |found: regex_lite::Captures<'_>| {
        let rest = &tip[found.get(1).expect("it is in the pattern").start()..];
        let clause =
            [". ", ", ", "; "].iter().fold(rest, |it, end| it.split(end).next().unwrap_or(it));
        let words = clause.trim_end_matches(['.', '?', ' ']).split(' ');
        let words = words.take_while(|word| !PROSE.split_whitespace().any(|it| it == *word));
        let line = words.collect::<Vec<_>>().join(" ");
        let values = [("HOST", "10.0.0.9"), ("ROLE", "reader"), ("COMMAND", "true")];
        values.iter().fold(line, |line, (name, value)| line.replace(name, value))
    };
    let commands = start.expect("it is valid").captures_iter(tip).map(command).collect::<Vec<_>>();
    commands.into_iter().filter(|line| line.contains(' ')).collect()
}

/// A suggested command succeeds, or it is only the name of a subcommand that exists.
#[test]
fn every_command_that_a_tip_suggests_works() {
    use cases::{APIS, CONNECTIONS, PROMPT, SERVER_ERRORS, USAGE, V2_API};
    let mut wrong = Vec::new();
    let mut count = 0;
    for case in [PROMPT, APIS, USAGE, CONNECTIONS, SERVER_ERRORS, V2_API].into_iter().flatten() {
        let prepare = || {
            let mut session = session(case.profile, case.members, case.v2);
            for line in case.setup.iter().chain([&case.good]) {
                run(&mut session, line);
            }
            let tip = run(&mut session, case.bad).hints.concat();
            (session, tip)
        };
        for line in suggested_commands(&prepare().1) {
            let mut session = prepare().0;
            let mut ran = run(&mut session, &format!("{line} < /dev/null"));
            let completion = COMPLETIONS.iter().find(|(start, _)| line.starts_with(start));
            if let Some((_, template)) = completion.filter(|_| ran.code != 0) {
                ran = run(&mut session, &template.replace("{}", &line));
            }
            let is_name = |session: &mut InProcess| {
                let name =
                    line.split_once("ctl ").or(line.split_once("utl ")).unwrap_or_default().1;
                let help = run(session, &format!("{line} --help")).output;
                help.lines().nth(1).is_some_and(|it| it.contains(&format!("{name} - ")))
            };
            if ran.code != 0 && !is_name(&mut session) {
                wrong.push(format!("{} suggests {line}: {}", case.bad, ran.output));
            }
            count += 1;
        }
    }
    assert!(count > 60 && wrong.is_empty(), "{count} commands:\n{}", wrong.join("\n"));
}

#[test]
fn the_tip_about_a_prefix_ends_with_a_command_that_prints_the_keys() {
    let mut session = session("3.4", 3, false);
    run(&mut session, "etcdctl put /fruit/apple 1; etcdctl put '/a b/c' 2");
    for typed in ["/fruit", "/fruit/", "/fruit/*", "'/fr*'", "'/a b/'"] {
        let tip = run(&mut session, &format!("etcdctl get {typed}")).hints.concat();
        let line = tip.rsplit_once("type: ").expect(typed).1;
        assert_eq!(run(&mut session, line).output.lines().count(), 2, "{line}");
    }
}

/// A correction succeeds, or at least gets past the mistake that the tip was about.
#[test]
fn every_correction_removes_its_mistake() {
    use cases::{APIS, CONNECTIONS, PROMPT, SERVER_ERRORS, USAGE, V2_API};
    /// Their mistake is gone, but they need a file or an API that the session lacks.
    const INCOMPLETE: [&str; 4] = ["/x", "s.db", "status x", "sudo ETCDCTL_API=2"];
    let mut wrong = Vec::new();
    let mut count = 0;
    for case in [PROMPT, APIS, USAGE, CONNECTIONS, SERVER_ERRORS, V2_API].into_iter().flatten() {
        let mut session = session(case.profile, case.members, case.v2);
        for line in case.setup.iter().chain(&["sleep 6"]) {
            run(&mut session, line);
        }
        let bad = run(&mut session, case.bad);
        for line in bad.corrections.iter().filter(|line| !line.ends_with("txn -i")) {
            let ran = run(&mut session, line);
            let may_fail = INCOMPLETE.iter().any(|it| line.contains(it));
            if ran.hints == bad.hints || (ran.code != 0 && !may_fail) {
                wrong.push(format!("{} offers {line}: {}", case.bad, ran.output));
            }
            count += 1;
        }
    }
    assert!(count > 40 && wrong.is_empty(), "{count} corrections:\n{}", wrong.join("\n"));
}

#[test]
fn a_correction_keeps_the_rest_of_the_line() {
    let mut session = session("3.4", 3, false);
    for (line, corrected) in [
        ("etcdctl set '/a b' \"it's\"", r"etcdctl put '/a b' 'it'\''s'"),
        ("etcdctl ls /app | wc -l", "etcdctl get /app/ --prefix --keys-only | wc -l"),
        ("etcdctl rm --recursive /app", "etcdctl del /app/ --prefix"),
        ("K=a; etcdctl get $K --prefx > out", "K=a; etcdctl get $K --prefix > out"),
        ("echo v | ETCDCTL_API=2 etcdctl put k", "echo v | ETCDCTL_API=3 etcdctl put k"),
        ("$ etcdctl get a \\\n --prefix", "etcdctl get a \\\n --prefix"),
    ] {
        assert_eq!(run(&mut session, line).corrections, [corrected], "{line}");
    }
    // Dropping the flag would store a key that never expires.
    assert_eq!(run(&mut session, "etcdctl set a b --ttl 5").corrections, [""; 0]);
}

#[test]
fn a_correction_keeps_the_users_value() {
    let mut session = session("3.4", 3, false);
    let mut random = primitives::SplitMix64(1);
    let parts =
        ["a", "b ", ", ", "it's", "\"", "$5", "\u{a0}", " \u{2013}x", "--prefx ", " put ", "é"];
    for round in 0..60 {
        let part = |_| parts[random.below(parts.len() as u64) as usize];
        let value = format!("v{}", String::from_iter((0..4).map(part)));
        let typed = host_query::command_line::quote_text(&value);
        let line = match round % 6 {
            0 => format!("etcdctl --endpoints 127.0.0.1:2379, 127.0.0.1:22379 put k {typed}"),
            1 => format!("etcdctl put k {typed} \u{2013}prev-kv --oops"),
            2 => format!("etcdctl\u{a0}put k {typed}"),
            3 => format!("etcdctl put k {typed} --prev-kvs"),
            4 => format!("etcdctl set k {typed}"),
            // The shell would wait for the partner of a straight quote.
            _ if value.contains(['\'', '"']) => continue,
            _ => format!("etcdctl put k \u{201c}{value}\u{201d}"),
        };

        let corrections = run(&mut session, &line).corrections;
        let [corrected] = &corrections[..] else { panic!("{line} offers {corrections:?}") };
        run(&mut session, corrected.trim_end_matches("--oops"));
        let stored = run(&mut session, "etcdctl get k --print-value-only").output;
        assert_eq!(stored, format!("{value}\n"), "{line} offers {corrected}");
    }
    let corrections = run(&mut session, "etcdctl put note ‘it’s fine’").corrections;
    assert_eq!(corrections, ["etcdctl put note 'it’s fine'"]);
}

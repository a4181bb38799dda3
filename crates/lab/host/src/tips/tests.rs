//! Checks that no output makes a rule panic, and tests the TLS tips against errors recorded from
//! etcd 3.5.1.

use posix::{Outcome, Report};
use proptest::prelude::*;
use proto::Profile;

use super::find_tip;
use super::finished_line::FinishedLine;
use crate::shell_snapshot::ShellSnapshot;

/// The tip for a line whose first command has ended with this error.
fn tip_for(line: &str, code: i32, error: &str) -> Option<String> {
    let names = ShellSnapshot::for_tests("/root", &[("HOME", "/root")]);
    let mut case = FinishedLine::new(line, code, Profile::V3_5, &names);
    case.members = vec!["m1".to_string(), "m2".to_string()];
    let args: Vec<String> =
        case.commands.iter().take(1).flat_map(|it| it.words.iter().flatten().cloned()).collect();
    let outcomes = [Outcome::Error(error.into()), Outcome::FailedInContainer(error.into())];
    let reports =
        outcomes.map(|outcome| Report { args: args.clone(), api: None, outcome, is_shown: true });
    find_tip(case, &reports).map(|it| it.text.to_string())
}

const WORDS: &[&str] = &[
    "etcdctl",
    "get",
    "put",
    "member",
    "lst",
    "snapshot",
    "restore",
    "-keys",
    "--prefx",
    "--endpoints",
    "a:1,",
    "b:2",
    "$",
    "#",
    "“x”",
    "–-x",
    "ETCDCTL_API=2",
    "ETCDCTL_API=4",
    "kubectl",
    "kubectl exec etcd-a",
    "sh -c",
    "<key>",
    ";",
    "|",
    "'",
    "\"",
    "$(",
    "ectd",
    "é",
    "--",
    "-",
    "=",
    "/",
];

const OUTPUTS: &[&str] = &[
    "bash: ",
    "ectd",
    ": command not found\n",
    "Error: ",
    "unknown command \"",
    "set",
    "\" for \"etcdctl\"\n",
    "unknown flag: --",
    "prefx\n",
    "unknown shorthand flag: 'k' in -",
    "keys=é\n",
    "No help topic for '",
    "'\n",
    ": not in this lab\n",
    "dial tcp ",
    ": connect: connection refused",
    "127.0.0.1:2379",
    ": is a directory\n",
    "invalid argument \"",
    "\" flag",
    "conflicting environment variable",
    "ETCDCTL_",
    "unsupported API version",
    "unexpected EOF while looking for matching `",
    "syntax error near unexpected token",
    "USAGE",
    "context deadline exceeded\n",
    "all SubConns are in TransientFailure",
    "Error:  100: ",
    "\n",
    "é",
    "bad member ID arg (strconv.ParseUint: parsing \"",
    "data-dir \"",
    "\" exists",
];

proptest! {
    #![proptest_config(ProptestConfig { cases: 3000, ..ProptestConfig::default() })]

    #[test]
    fn no_rule_breaks(
        words in prop::collection::vec(prop::sample::select(WORDS), 0..10),
        output in prop::collection::vec(prop::sample::select(OUTPUTS), 0..10),
        code in 0i32..3,
    ) {
        let text = tip_for(&words.join(" "), code, &output.concat());
        prop_assert!(text.is_none_or(|text| !text.is_empty()));
    }
}

#[test]
fn members_with_certificates_are_explained() {
    let late = "\nError: context deadline exceeded\n";
    for (line, output, hint) in [
        (
            "etcdctl get / --cacert=/ca",
            "remote error: tls: bad certificate",
            "--cert=FILE --key=FILE",
        ),
        (
            "etcdctl get / --cert=/c --key=/k",
            "x509: certificate signed by unknown authority",
            "--cacert=FILE",
        ),
        ("etcdctl get /", "last connection error: connection closed", "it probably requires TLS"),
        (
            "etcdctl --endpoints=https://127.0.0.1:2379 get /",
            "tls: first record does not look like a TLS handshake",
            "plain HTTP",
        ),
    ] {
        let explanation = tip_for(line, 1, &format!("{output}{late}")).expect("it is explained");
        assert!(explanation.contains(hint), "{line}: {explanation}");
    }
}

#[test]
fn a_member_name_as_an_endpoint_is_replaced_by_its_address() {
    let output = "all SubConns are in TransientFailure\nError: context deadline exceeded";
    for (endpoints, addresses) in
        [("m2", "127.0.0.1:22379"), ("m1:2379,m2:2379", "127.0.0.1:2379,127.0.0.1:22379")]
    {
        let tip = tip_for(&format!("etcdctl --endpoints={endpoints} get a"), 1, output).unwrap();
        assert!(tip.ends_with(&format!("name: etcdctl --endpoints={addresses} get a")), "{tip}");
    }
}

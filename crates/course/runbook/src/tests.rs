//! Tests of parsing and comparing. The runner is tested with a cluster, through `etcd-lab runbook`.

use crate::{StepKind, classify, matches_sample, parse};

#[test]
fn only_commands_are_runnable() {
    // Each line has the verdict, the language or `-`, and the text. A browser test reads it too.
    for case in include_str!("classify_cases.txt").lines() {
        let fields: Vec<&str> = case.splitn(3, ' ').collect();
        let result = classify(fields[1].trim_matches('-'), &fields[2].replace('⏎', "\n"));
        assert_eq!(result.is_ok(), fields[0] == "run", "{case}");
    }
}

#[test]
fn commands_are_separated_from_their_output() {
    for (block, commands) in [
        ("$ ls\nls -l\n$", vec!["ls"]),
        ("etcdctl get a\na\ntest\n\netcdclt put a 2\nOK", vec!["etcdctl get a", "etcdclt put a 2"]),
        ("$\u{a0}echo \\ \r\n> a\r\na", vec!["echo \\\na"]),
        ("$ cat <<E\n$ ls\n\nE\nout", vec!["cat <<E\n$ ls\n\nE"]),
        ("echo 'a\nb' |\n  wc\nit's output", vec!["echo 'a\nb' |\n  wc"]),
        ("ls\n<<NOTE\nrm x\nNOTE\npwd", vec!["ls", "pwd"]),
        ("# etcdctl get a\na\n# a comment", vec!["etcdctl get a"]),
        ("# etcdctl del a\netcdctl get a", vec!["etcdctl get a"]),
        ("$ e watch a\n# in a second terminal: e put a 1\nPUT", vec!["e watch a", "e put a 1"]),
        ("#!/bin/sh\nls\nmytool", vec!["ls", "mytool"]),
    ] {
        let texts: Vec<String> = parse(block).into_iter().map(|step| step.text).collect();
        assert_eq!(texts, commands, "{block}");
    }
}

#[test]
fn commands_that_keep_running_are_streams() {
    for (command, is_stream) in [
        ("etcdctl --endpoints $E -w json watch a | jq .", true),
        ("etcdctl lock --ttl 5 job", true),
        ("cd /tmp && ./etcd > log 2>&1 &", true),
        ("while true; do date; sleep 1; done", true),
        ("curl -N localhost:2379/v3/watch -d '{}'", true),
        ("etcdctl --debug put watch 1", false),
        ("etcdctl lock job echo done", false),
        ("etcdctl lease keep-alive --once 1", false),
        ("timeout 2 etcdctl watch a", false),
        ("etcd --version", false),
    ] {
        assert_eq!(parse(command)[0].kind == StepKind::Stream, is_stream, "{command}");
    }
}

#[test]
fn a_txn_takes_its_sections_with_or_without_prompts() {
    for input in [
        "\nmod(\"a\") > \"0\"\n\n\nget a",
        "compares:\nmod(\"a\") > \"0\"\nfailure requests:\nget a",
    ] {
        let steps = parse(&format!("etcdctl txn -i\n{input}\n\nSUCCESS\nls"));
        assert_eq!(steps[0].txn_input, [vec!["mod(\"a\") > \"0\""], vec![], vec!["get a"]]);
        assert_eq!(steps[0].sample, ["SUCCESS"]);
        assert_eq!(steps[1].text, "ls");
    }
}

#[test]
fn samples_ignore_only_what_varies_between_runs() {
    for (sample, output, matches) in [
        ("1  # one key", "1\n", true),
        ("1", "11\n", false),
        ("a", "a\nb\n", false),
        ("a\nb", "a\n", false),
        ("a\n...\nd", "a\nb\nc\nd\n", true),
        ("a\n...\nd", "a\nb\n", false),
        ("{\"a\":…,\"b\":2}", "{\"a\":1,\"b\":2}", true),
        ("lease 1111222233334444 TTL(9s)", "lease 694d5765fc71500b TTL(9s)", true),
        ("lease 1111222233334444 TTL(9s)", "lease 694d5765fc71500b TTL(8s)", false),
        ("+--+\n| took = 3.1ms |", "+----+\n|  took = 20ms |", true),
    ] {
        let steps = parse(&format!("$ ls\n{sample}"));
        assert_eq!(matches_sample(&steps[0], output), matches, "{sample}");
    }
}

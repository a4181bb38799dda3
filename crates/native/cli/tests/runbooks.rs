//! `etcd-lab runbook`.

use std::collections::BTreeSet;

use crate::support::{TempDir, etcd_lab, run};

/// Runs a file of these blocks, and returns the status and everything printed.
fn run_blocks(name: &str, options: &[&str], blocks: &[&str]) -> (i32, String) {
    let dir = TempDir::new(name);
    dir.write("a.md", blocks.iter().flat_map(|it| ["```sh\n", it, "\n```\n"]).collect::<String>());
    let (status, out, err) = run(etcd_lab(&["runbook", "a.md"]).args(options).current_dir(&dir.0));
    (status, out + &err)
}

fn assert_passes(name: &str, options: &[&str], blocks: &[&str]) {
    let (status, out) = run_blocks(name, options, blocks);
    let totals = format!("{} run, 0 failed, 0 skipped\n", blocks.len());
    assert!(status == 0 && out.ends_with(&totals), "{out}");
}

#[test]
fn the_documented_example_prints_its_samples() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/examples/runbook.md");
    let (status, out, _) = run(&mut etcd_lab(&["runbook", "--check", file]));
    assert!(status == 0 && out.ends_with("5 run, 0 failed, 2 skipped\n"), "{out}");
    assert!(out.contains("in place of 1111222233334444"), "{out}");
}

#[test]
fn the_examples_that_run_in_the_manual_succeed_unless_they_say_that_they_fail() {
    let docs = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs")).unwrap();
    let paths = docs.map(|entry| entry.unwrap().path());
    let mut count = 0;
    let mut failures = Vec::new();
    for path in paths.filter(|path| path.extension().is_some_and(|it| it == "md")) {
        let markdown = std::fs::read_to_string(&path).unwrap();
        let found = runbook::find_blocks(&markdown);
        let mut options = BTreeSet::new();
        let mut blocks = Vec::new();
        for block in &found {
            let fence = markdown.lines().nth(block.line - 1).unwrap();
            let mut words = fence.split_whitespace();
            if words.nth(1) == Some("run") {
                options.extend(words.map(|setting| format!("--{setting}")));
                blocks.push(block.text.trim_end());
            }
        }
        if blocks.is_empty() {
            continue;
        }
        count += blocks.len();
        // A busy machine must not fail an example.
        let mut arguments = vec!["--real-timeout=300s"];
        arguments.extend(options.iter().map(String::as_str));
        let (_, out) = run_blocks("runbook-manual", &arguments, &blocks);
        let verdicts = out.lines().filter_map(|line| Some(line.split_once(" a.md:")?.0.trim_end()));
        let expected =
            blocks.iter().map(|it| if it.contains("# fails") { "failed" } else { "run" });
        if !verdicts.eq(expected) {
            failures.push(format!("{}:\n{out}", path.display()));
        }
    }
    assert!(count > 0 && failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn failures_are_reported_with_their_line_and_do_not_block_later_blocks() {
    let blocks = [
        "etcdctl get\netcdctl put a 1",
        "echo 'open",
        "read -r line",
        "$ etcdctl get a\na\n2",
        "$ etcdctl get a --rev 99\nError: ...future revision",
    ];
    let (status, out) = run_blocks("runbook-fails", &["--timeout", "5s"], &blocks);
    assert_eq!(status, 1);
    for part in ["failed  a.md:1: etcdctl get", "unexpected EOF", "did not end", "1 run, 4 failed"]
    {
        assert!(out.contains(part), "{part}: {out}");
    }
    assert!(out.contains("- 2\n    + a\n    + 1\n"), "{out}");
    let (status, out) = run_blocks("runbook-setup", &["--setup", "nope; false"], &blocks);
    assert!(status == 2 && out.contains("nope: command not found"), "{out}");
}

#[test]
fn streams_get_the_shells_state_and_their_input_and_the_oldest_makes_room() {
    let mut blocks = vec!["etcdctl watch unused"; 15];
    blocks.extend([
        "$ SUFFIX=1; alias e=etcdctl\n$ e watch \"$KEY$SUFFIX\"\nPUT\na b1\nx",
        "$ ec watch -i\n$ watch c\n# in another terminal: etcdctl put c y\nPUT\nc\ny",
        "$ etcdctl lock job\njob/...\n^C\n$ etcdctl lock job echo mine\nmine",
        "./etcdctl put 'a b1' x",
    ]);
    let options = ["--env", "KEY=a b", "--setup", "ec() { etcdctl \"$@\"; }"];
    assert_passes("runbook-streams", &options, &blocks);
}

#[test]
fn ids_and_passwords_are_found_even_without_sample_output() {
    let blocks = [
        "etcdctl lease grant 60",
        "etcdctl put a 1111222233334444 --lease 1111222233334444",
        "$ etcdctl get a | grep -c 11112222\n1",
        "$ etcdctl member remove aaaabbbbccccdddd\nError: etcdserver: member not found",
        "$ etcdctl member remove aaaabbbbccccdddd\n$ etcdctl member list | wc -l\n2",
        "$ etcdctl user add ann\nPassword of ann: abc\nUser ann created",
        "etcdctl user add root\netcdctl user grant-role root root\netcdctl auth enable",
        "WORD=abc; etcdctl --user ann:$WORD user get ann",
        "$ etcdctl --user root:s3cret put a 1\nOK\n$ etcdctl --user root del a\nPassword:\n1",
    ];
    assert_passes("runbook-ids", &[], &blocks);
}

#[test]
fn the_running_cluster_and_installed_programs_stand_in_for_missing_ones() {
    let blocks = [
        "$ ./etcd\netcd is already running...",
        "$ docker exec -e A=1 -e ETCDCTL_WRITE_OUT=json node etcdctl put a 1\n{\"header\"...",
        "$ docker exec -e \"ETCDCTL_API=3\" node etcdctl put a 1\nOK",
        "$ docker exec --env 'A=b c' -e B=\"d e\" node /bin/sh -c 'etcdctl put a \"$A $B\"'\nOK",
        "$ docker exec node sh -c \"/usr/local/bin/etcdctl get a\"\na\nb c d e",
        "docker exec -u root db1 etcdctl put user root",
        "$ docker exec -itu 0:0 --workdir /tmp -ie ETCDCTL_API=3 db1 etcdctl get user\nuser\nroot",
        "$ echo 'echo own' > etcdctl; chmod +x etcdctl\n$ ./etcdctl get a\nown",
    ];
    assert_passes("runbook-stand-in", &[], &blocks);
}

#[test]
fn a_member_starts_on_the_machine_that_has_its_address() {
    let blocks = [
        "URL=http://10.0.0.2:2379\netcd --listen-client-urls $URL --advertise-client-urls $URL",
        "$ etcdctl --endpoints $URL put a 1\nOK\n$ ssh 10.0.0.2\n$ ls\ndefault.etcd",
        "$ echo here > log\n$ tail -f log\nhere",
    ];
    assert_passes("runbook-machines", &["--machines", "10.0.0.1,10.0.0.2"], &blocks);
}

#[test]
fn a_failure_that_a_line_hides_fails_its_block_unless_it_is_handled() {
    let hidden =
        ["etcdctl get | sort", "echo $(etcdctl get)", "for i in 1; do etcdctl get; true; done"];
    let (status, out) = run_blocks("runbook-hidden", &[], &hidden);
    assert!(status == 1 && out.ends_with("0 run, 3 failed, 0 skipped\n"), "{out}");
    assert!(out.contains("line 2: etcdctl failed with status"), "{out}");
    let handled = [
        "etcdctl get | sort || true",
        "if etcdctl get; then false; fi",
        "etcdctl get; echo $?",
        "etcdctl get 2>&1 | grep Error",
        "rm a 2> /dev/null; ls",
        "yes | head -1 | grep n | wc -l",
        "$ etcdctl get a --rev 99 | sort\nError: ...future revision",
    ];
    assert_passes("runbook-handled", &[], &handled);
}

#[test]
fn a_block_ends_where_its_shell_exits() {
    let blocks = [
        "test -f a || exit 0\netcdctl put a 1",
        "set -e\n./etcdctl get a\nfalse\netcdctl put a 2",
        "$ exit\n$ etcdctl put b 1\nOK\n$ etcdctl get a | wc -l\n0",
    ];
    let (_, out) = run_blocks("runbook-exit", &[], &blocks);
    assert!(out.ends_with("2 run, 1 failed, 0 skipped\n"), "{out}");
    assert!(
        out.contains("line 2: the shell exited") && out.contains("line 8: the shell exited"),
        "{out}"
    );
}

#[test]
fn nothing_to_run_fails_and_so_does_a_warning_with_strict() {
    for (block, option, statuses) in
        [("name = a", "--allow-empty", [1, 0]), ("etcdctl put a O’Brien", "--strict", [0, 1])]
    {
        let run = |options: &[&str]| run_blocks("runbook-empty", options, &[block]).0;
        assert_eq!([run(&[]), run(&[option])], statuses, "{block}");
    }
}

#[test]
fn a_busy_loop_ends_in_real_time_and_later_blocks_run() {
    let blocks = ["while [ ! -f a ]; do :; done", "etcdctl put a 1"];
    let (_, out) = run_blocks("runbook-busy", &["--real-timeout", "3s"], &blocks);
    assert!(
        out.contains("--real-timeout") && out.ends_with("1 run, 1 failed, 0 skipped\n"),
        "{out}"
    );
}

#[test]
fn stand_ins_keep_the_default_endpoint_and_check_the_flags_of_etcd() {
    let blocks = [
        "$ etcd --name a \\\n  --snapshot-count=5\netcd is already running... no effect.",
        "$ etcdctl member list | head -9\n...\n1111aaaa1111aaaa, started, a, ...\n2222bbbb2222bbbb, started, b, ...",
        "$ etcdctl member remove 1111aaaa1111aaaa\n$ sleep 3; echo 1 | sudo ./etcdctl put a\nOK",
        "$ echo ./etcdctl\n./etcdctl",
    ];
    let (status, out) = run_blocks("runbook-flags", &[], &blocks);
    assert!(status == 0 && out.contains("line 2: not started"), "{out}");
    assert_eq!(out.matches("in place of ./etcdctl").count(), 1, "{out}");
    let (status, out) = run_blocks("runbook-bad-flag", &[], &["etcd --no-such-flag"]);
    assert!(status == 1 && out.contains("not defined: -no-such-flag"), "{out}");
}

#[test]
fn failures_without_an_error_status_fail_their_block() {
    let blocks = [
        "etcdctl snapshot status a.db",
        "etcdctl --endpoints 127.0.0.1:2999 watch a",
        "etcdctl snapshot",
        "etcdctl --endpoints 127.0.0.1:2999,127.0.0.1:2379 watch a",
    ];
    let (_, out) = run_blocks("runbook-no-status", &["--profile", "3.7"], &blocks);
    for part in ["line 2: this release has no", "line 5: cannot connect", "2 run, 2 failed"] {
        assert!(out.contains(part), "{part}: {out}");
    }
}

#[test]
fn uncopyable_lines_and_samples_in_their_own_blocks_are_checked_without_an_option() {
    let dir = TempDir::new("runbook-separate");
    let pair =
        |commands, sample| format!("```sh\n{commands}\n```\nIt prints:\n```\n{sample}\n```\n");
    let markdown = [
        pair("etcdctl put a 500ms\netcdctl get a", "OK\na\n500ms"),
        pair("etcdctl get a", "a\n100ms"),
        pair("etcdctl get a --rev 99", "Error: ...future revision"),
        pair(
            "etcdctl member list",
            "8e9e05c52164694d, started, a, http://a:2380, http://a:2379, false",
        ),
        pair("etcdctl put a \\ \n  1", "OK"),
    ];
    dir.write("a.md", markdown.concat());
    let (status, out, _) = run(etcd_lab(&["runbook", "--members=1", "a.md"]).current_dir(&dir.0));
    let verdicts = out.lines().filter_map(|line| Some(line.split_once(" a.md:")?.0.trim_end()));
    let verdicts = Vec::from_iter(verdicts.filter(|it| *it != "sample"));
    assert_eq!(
        (status, &verdicts[..]),
        (1, &["run", "failed", "run", "run", "failed"][..]),
        "{out}"
    );
    assert!(out.contains("cannot be copied") && out.ends_with(" 0 skipped\n"), "{out}");
}

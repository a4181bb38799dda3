//! `etcd-lab runbook`.

use crate::support::{TempDir, etcd_lab, run};

/// Runs a file of these blocks, and returns the status and everything printed.
fn run_blocks(name: &str, options: &[&str], blocks: &[&str]) -> (i32, String) {
    let dir = TempDir::new(name);
    dir.write("a.md", blocks.iter().flat_map(|it| ["```sh\n", it, "\n```\n"]).collect::<String>());
    let (status, out, err) = run(etcd_lab(&["runbook", "a.md"]).args(options).current_dir(&dir.0));
    (status, out + &err)
}

fn assert_passes(name: &str, options: &[&str], blocks: &[&str]) {
    let (status, out) = run_blocks(name, &[options, &["--check"]].concat(), blocks);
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
    for part in ["failed  a.md:1: etcdctl get", "unexpected EOF", "did not end", "2 run, 3 failed"]
    {
        assert!(out.contains(part), "{part}: {out}");
    }
    let (_, out) = run_blocks("runbook-differs", &["--timeout", "5s", "--check"], &blocks);
    assert!(out.contains("- 2\n    + a\n    + 1\n") && out.contains("1 run, 4 failed"), "{out}");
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

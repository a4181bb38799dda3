//! Help, error messages, alternative spellings, closed pipes and the output of `sim`.

use std::io::{BufRead, BufReader};
use std::process::Stdio;

use crate::support::{etcd_lab, run, run_line};

#[test]
fn every_command_has_help_with_examples() {
    let commands = "serve,up,ctl,sh,inspect,trace,sim,conform,drills,drills check,drills try,\
                    drills coverage,lessons,lessons new,lessons check,explore,puzzles,puzzles check,bench,completions,version,help,";
    for command in commands.split(',') {
        let (status, help, errors) = run_line(&format!("{command} --help"));
        assert_eq!((status, errors.as_str()), (0, ""), "{command}");
        assert!(help.contains(&format!("Usage: etcd-lab {command}")), "{help}");
        assert!(help.contains("\nExamples:\n"), "{help}");
        assert_eq!(run_line(&format!("help {command}")).1, help);
    }
}

#[test]
fn errors_are_short_and_name_the_cause() {
    for (line, cause) in [
        ("frobnicate", "etcd-lab: unknown command 'frobnicate'"),
        ("sh --sed 1", "'--seed'"),
        ("sh --members 9", "etcd-lab sh: members must be 1 to 7"),
        ("sh no-such-file.sh", "etcd-lab sh: no-such-file.sh: "),
        ("sh -c true file.sh", "cannot be used with"),
        ("sim --seeds 5..1", "ascending range"),
        ("sim --machines=yes", "expected 0 or 1"),
        ("trace", "--until"),
        ("serve --port 65536", "65536"),
        ("drills", "check, try"),
        ("drills check nothing", "unknown drill 'nothing'"),
    ] {
        let (status, output, errors) = run_line(line);
        assert_eq!((status, output.as_str()), (2, ""), "{line}");
        assert!(errors.contains(cause) && errors.lines().count() <= 3, "{line}: {errors}");
    }
}

#[test]
fn equivalent_spellings_give_the_same_run() {
    let hash = |options: &str| {
        let (status, output, errors) = run_line(&format!("trace --until 2s {options}"));
        assert_eq!(status, 0, "{options}: {errors}");
        output
    };
    for (one, other) in [
        ("--v2 1", "--v2"),
        ("--v2=1 --seed=5", "--v2 --seed 5"),
        ("--v2 0", ""),
        ("--seed 1 --seed 5", "--seed 5"),
        ("--profile 3.5.1", "--profile 3.5"),
    ] {
        assert_eq!(hash(one), hash(other), "{one}");
    }
    let seed_line = |options: &str| {
        let output = run_line(&format!("sim --seed 3 --for 1s {options}")).1;
        output.lines().next().expect("a line for the seed").to_string()
    };
    assert_eq!(seed_line("--machines"), seed_line("--machines 1"));
    assert_ne!(seed_line("--machines"), seed_line("--machines 0"));
}

#[test]
fn completion_scripts_list_the_options() {
    for shell in ["bash", "zsh", "fish"] {
        let (status, script, _) = run_line(&format!("completions {shell}"));
        assert!(status == 0 && script.contains("copy-in"), "{shell}");
    }
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs bash"]
fn bash_completes_the_options_of_a_subcommand() {
    let script = run_line("completions bash").1
        + "COMP_WORDS=(etcd-lab drills check --p); COMP_CWORD=3\n\
           _etcd__lab etcd-lab --p check; echo ${COMPREPLY[*]}";
    assert_eq!(run(std::process::Command::new("bash").args(["-c", &script])).1, "--profile\n");
}

#[test]
fn a_closed_pipe_ends_the_program_quietly() {
    for args in [&["sh", "-c", "seq 1 100000"][..], &["--help"], &["completions", "bash"]] {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        let (status, _, errors) = run(etcd_lab(args).stdout(writer));
        // A process that another test is just starting can hold the read end open for a moment.
        assert!(matches!(status, 0 | 141) && errors.is_empty(), "{args:?}: {status} {errors}");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_is_reported() {
    let full = std::fs::File::options().write(true).open("/dev/full").unwrap();
    let (status, _, errors) = run(etcd_lab(&["sh", "-c", "echo hello"]).stdout(full));
    assert!(status == 2 && errors.contains("cannot write the output: No space"), "{errors}");
}

#[test]
fn sim_prints_a_failure_and_its_replay_command_before_the_run_ends() {
    let options = ["--for", "10500ms", "--planted", "backend-without-index"];
    let mut sim = etcd_lab(&["sim", "--seeds", "1..1000000"]);
    let mut child = sim.args(options).stdout(Stdio::piped()).spawn().unwrap();
    let lines = BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap);
    let replay =
        { lines }.find_map(|line| Some(line.strip_prefix("  replay: etcd-lab ")?.to_string()));
    // The pipe is closed now, so the next failure ends the run.
    assert_eq!(child.wait().unwrap().code(), Some(141));
    let replay = replay.expect("a replay command");
    assert!(replay.ends_with(&options.join(" ")), "{replay}");
    assert_eq!(run_line(&replay).0, 1);
}

/// Saved sessions replay to the same run only while these hashes hold. A change that alters the run
/// on purpose updates them, and says so in its commit message.
#[test]
fn trace_hashes_are_pinned() {
    for (seed, hash) in [(1, "a2796b7c3981055f"), (2, "beddf03a7be4c7e1"), (4, "019740a3bd798f37")]
    {
        let (code, output, _) =
            run_line(&format!("trace --seed {seed} --members 3 --profile 3.4 --until 20s"));
        assert_eq!(code, 0);
        assert!(output.ends_with(&format!("trace-hash: {hash}\n")), "seed {seed}: {output}");
    }
}

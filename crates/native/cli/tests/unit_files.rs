//! Compares the lab with `systemd-analyze verify`. The unit files in lessons, scenes and course notes
//! must pass it, and the lab must report invalid unit files with the same messages.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

const SKIPPED: &str = "there is no systemd-analyze on this machine to compare with";

/// The messages of `systemd-analyze verify` for a unit file, or None if it is not installed.
fn verify(name: &str, text: &str) -> Option<Vec<String>> {
    let dir = std::env::temp_dir().join(format!("etcd-lab-units-{}", std::process::id()));
    std::fs::create_dir_all(&dir).expect("a directory");
    let path = dir.join(name);
    std::fs::write(&path, text).expect("a file");
    let output = Command::new("systemd-analyze").arg("verify").arg(&path).output();
    std::fs::remove_file(&path).expect("the file can be removed");
    let text = String::from_utf8_lossy(&output.ok()?.stderr).into_owned();
    let prefix = format!("{}/", dir.display());
    Some(text.lines().map(|line| line.replace(&prefix, "")).collect())
}

/// The standard output of a script that runs in a scene.
fn console(scene: &str, script: &str) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_etcd-lab"));
    command.args(["sh", "--scene", scene]).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut running = command.stderr(Stdio::null()).spawn().expect("the program starts");
    let mut input = running.stdin.take().expect("a pipe");
    input.write_all(script.as_bytes()).expect("the program reads its input");
    drop(input);
    let output = running.wait_with_output().expect("the program exits");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn read(path: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3).map(PathBuf::from);
    std::fs::read_to_string(root.expect("the root").join(path)).expect(path)
}

/// The commands of a transcript.
fn entered(transcript: &str) -> String {
    let lines = transcript.lines();
    let lines = lines.filter_map(|line| line.strip_prefix("$ ").or(line.strip_prefix("> ")));
    lines.map(|line| format!("{line}\n")).collect()
}

/// The solutions of a lesson whose texts need no unescaping.
fn solved(manifest: &str) -> String {
    let solutions = manifest.split("\nsolution = \"\"\"\n").skip(1);
    solutions.filter_map(|rest| rest.split("\"\"\"").next()).collect()
}

#[test]
fn the_projects_unit_files_pass_systemd_analyze() {
    if verify("x.service", "[Service]\nExecStart=/bin/true\n").is_none() {
        test_support::skip(SKIPPED);
        return;
    }
    let own = "\ncd /etc/systemd/system; echo '== here'; cat etcd.service 2>/dev/null\n\
               for m in 0 1 2; do echo '== there'; ssh controller-$m cat $PWD/etcd.service 2>/dev/null; done\n";
    let notes = "crates/sim/lab/tests/course_notes";
    for (scene, script, count) in [
        ("three-machines", String::new(), 3),
        ("one-machine", solved(&read("lessons/h1/lesson.toml")), 1),
        ("scratch", entered(&read(&format!("{notes}/installation.trycmd"))), 1),
        ("scratch", entered(&read(&format!("{notes}/secure.trycmd"))), 3),
    ] {
        let printed = console(scene, &(script + own));
        let units: Vec<&str> =
            printed.split("== ").filter(|part| part.contains("\nExecStart=")).collect();
        assert!(units.len() >= count, "{scene}: {} unit files in {printed}", units.len());
        for unit in units {
            // systemd checks that the program exists, and etcd may not be installed.
            let text = unit.split_once('\n').map_or("", |(_, text)| text);
            let text = text
                .replace("/usr/local/bin/etcd", "/bin/true")
                .replace("/usr/bin/etcd", "/bin/true");
            assert_eq!(verify("etcd.service", &text), Some(Vec::new()), "{scene}: {text}");
        }
    }
}

/// Unit files with at least one mistake each.
const INVALID: &[&str] = &[
    "[Unit]\nColour=red\n[Service]\nExecStart=/bin/true\nRetsart=always\nnonsense\n[Instal]\nWantedBy=x\n",
    "[Service]\nExecStart=/bin/true\nType=foo\nRestart=yes\nRestartSec=x\nTimeoutStartSec=-1\nTimeoutStopSec=x\n",
    "[Service]\nExecStart=/bin/true\nKillSignal=FOO\nEnvironment=ABC\nEnvironmentFile=rel\nRemainAfterExit=maybe\n",
    "[Service]\nExecStart=/bin/true\nLimitNOFILE=x\nLimitCORE=infinity\nLimitNPROC=1:2\nStateDirectory=/abs\n",
    "[Unit]\nStartLimitIntervalSec=x\nStartLimitBurst=-1\n[Service]\nExecStart=/bin/true\n=x\n[X-Own]\na=b\n",
    "ExecStart=/bin/true\n[Service]\nExecStart=/bin/true\n",
    "[Service]\nExecStart=bin/true\n",
    "[Service]\nExecStart=/bin/true \"a\n",
    "[Service]\nExecStart=/bin/true\nExecStart=/bin/true\n",
    "[Service]\nExecStart=-\n",
    "[Service]\nExecStart=/bin/true\nWorkingDirectory=rel\n",
    "[Unit]\nExecStart=/bin/true\n",
];

#[test]
fn invalid_unit_files_get_the_messages_of_systemd() {
    let mut script = String::new();
    for (at, text) in INVALID.iter().enumerate() {
        script += &format!("cat > /etc/systemd/system/odd-{at}.service <<'END'\n{text}END\n");
        script += &format!("systemctl status odd-{at} > /dev/null\n");
    }
    let journal = console("scratch", &(script + "journalctl -o cat\n"));
    for (at, text) in INVALID.iter().enumerate() {
        let name = format!("odd-{at}.service");
        let Some(mut real) = verify(&name, text) else {
            test_support::skip(SKIPPED);
            return;
        };
        // These lines come from systemctl and are not in the journal.
        real.retain(|line| !line.starts_with("Unit "));
        let ours: Vec<String> = journal
            .lines()
            .filter(|line| line.contains(&name))
            .map(|line| line.replace("/etc/systemd/system/", ""))
            .collect();
        assert!(!ours.is_empty(), "{text}");
        assert_eq!(ours, real, "{text}");
    }
}

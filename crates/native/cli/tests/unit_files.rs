//! Compares the lab with `systemd-analyze verify`. The unit files in lessons, scenes and course notes
//! must pass it, and the lab must report invalid unit files with the same messages. Every setting
//! must be handled as `docs/systemd.md` says.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The messages of `systemd-analyze verify` for a unit file.
fn verify(name: &str, text: &str) -> Vec<String> {
    let temporary = tempfile::tempdir().expect("a temporary directory");
    let dir = temporary.path().to_owned();
    let path = dir.join(name);
    std::fs::write(&path, text).expect("a file");
    let output = Command::new("systemd-analyze").arg("verify").arg(&path).output();
    let text = String::from_utf8_lossy(&output.expect("it starts").stderr).into_owned();
    let prefix = format!("{}/", dir.display());
    text.lines().map(|line| line.replace(&prefix, "")).collect()
}

/// The standard output of a script that runs in a scene.
fn run_in_scene(scene: &str, script: &str) -> String {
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
fn transcript_commands(transcript: &str) -> String {
    let lines = transcript.lines();
    let lines = lines.filter_map(|line| line.strip_prefix("$ ").or(line.strip_prefix("> ")));
    lines.map(|line| format!("{line}\n")).collect()
}

/// The solutions of a lesson whose texts need no unescaping.
fn lesson_solutions(manifest: &str) -> String {
    let solutions = manifest.split("\nsolution = \"\"\"\n").skip(1);
    solutions.filter_map(|rest| rest.split("\"\"\"").next()).collect()
}

#[test]
#[ignore = "needs systemd-analyze"]
fn the_projects_unit_files_pass_systemd_analyze() {
    let own = "\ncd /etc/systemd/system; echo '== here'; cat etcd.service 2>/dev/null\n\
               for m in 0 1 2; do echo '== there'; ssh controller-$m cat $PWD/etcd.service 2>/dev/null; done\n";
    let notes = "tests/tests/course_notes";
    for (scene, script, count) in [
        ("three-machines", String::new(), 3),
        ("one-machine", lesson_solutions(&read("lessons/h1-install-etcd/lesson.toml")), 1),
        ("scratch", transcript_commands(&read(&format!("{notes}/installation.trycmd"))), 1),
        ("scratch", transcript_commands(&read(&format!("{notes}/secure.trycmd"))), 3),
    ] {
        let printed = run_in_scene(scene, &(script + own));
        let units: Vec<&str> =
            printed.split("== ").filter(|part| part.contains("\nExecStart=")).collect();
        assert!(units.len() >= count, "{scene}: {} unit files in {printed}", units.len());
        for unit in units {
            // systemd checks that the program exists, and etcd may not be installed.
            let text = unit.split_once('\n').map_or("", |(_, text)| text);
            let text = text
                .replace("/usr/local/bin/etcd", "/bin/true")
                .replace("/usr/bin/etcd", "/bin/true");
            assert_eq!(verify("etcd.service", &text), Vec::<String>::new(), "{scene}: {text}");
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
    "[Service]\nType=oneshot\nRestart=always\nExecStart=/bin/true\n",
    "[Service]\nType=oneshot\nExecStart=-/bin/date +%F\nExecStart=/bin/date +%F\n",
    "[Service]\nExecStart=/bin/%F\n",
    "[Service]\nExecStart=/bin/true\n[Install\nnonsense\n",
    "[Service]\nExecStart=/bin/echo \\$A a\\ b \\; \\x41 \"\\q\" \\\\\n two\n",
    "[Service]\nExecStart=/bin/echo \\\n# comment\n \\q \\ \n two\n",
    "[Service]\nExecStart=/bin/true\nExecStop=-/bin/true \"a\nExecStop=-bin/x\nExecStop=/tmp/\n",
    "[Service]\nExecStart=\"/bin/true\n",
    "[Service]\nExecStart=@/bin/true\n",
    "[Service]\nExecStop=/bin/true\n",
    "[Service]\nType=simple\nExecStop=/bin/true\n",
    "[Service]\nType=dbus\nExecStart=/bin/true\n",
    "[Service]\nExecStart=/bin/true\nWorkingDirectory=-rel\nRestart=always # x\nUser=a:b\n",
    "[Unit]\nDescription=%F\nDocumentation=x\nAfter=network\nWants=%F.service\nConditionPathExists=rel\n\
     RefuseManualStart=x\nX-A=b\n[Service]\nExecStart=/bin/true\n[Timer]\nA=b\n",
    "[Service]\nExecStart=/bin/true\nUMask=999\nStandardOutput=x\nStandardOutput=file:rel\nStandardError=syslog\n\
     ProtectSystem=x\nProtectHome=\nReadWritePaths=rel -/x\nStateDirectory=../x\nKillMode=x\nPrivateTmp=x\n",
    "[Service]\nExecStart=/bin/true\nSuccessExitStatus=x 300 TEMPFAIL SIGHUP\nSyslogLevel=x\nNotifyAccess=x\n\
     Environment=1A=b \"A=b c\" d\nEnvironment=A=%F B=\\q\nEnvironment=\"A=b\nRuntimeDirectoryPreserve=x\n",
];

#[test]
#[ignore = "needs systemd-analyze"]
fn invalid_unit_files_get_the_messages_of_systemd() {
    let mut script = String::new();
    for (at, text) in INVALID.iter().enumerate() {
        script += &format!("cat > /etc/systemd/system/odd-{at}.service <<'END'\n{text}END\n");
        script += &format!("systemctl status odd-{at} > /dev/null\n");
    }
    let journal = run_in_scene("scratch", &(script + "journalctl -o cat\n"));
    for (at, text) in INVALID.iter().enumerate() {
        let name = format!("odd-{at}.service");
        let mut real = verify(&name, text);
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

/// Valid and invalid calendar expressions, separated by `|`.
const CALENDARS: &str = "minutely|hourly|daily|weekly|monthly|quarterly|semiannually|yearly|*:0/15|\
    Mon..Fri 2:00|sat,SUN,Monday *-*-1..7 4:5:6|*-*-1,15 0/6:00:00 UTC|*-02~03|2030-1-1|3-5|\
    *-*-* 00,12,06:00|8..18/2:30|*:*:0/10|daily UTC|*/5|*:*/5|0 2 * * *|24:00|*-13-01|Fri..Mon|2am";

#[test]
#[ignore = "needs systemd-analyze"]
fn calendar_expressions_are_normalised_as_by_systemd() {
    let normalised = |text: &str| -> Vec<String> {
        text.lines().filter(|line| line.starts_with("Normalized")).map(String::from).collect()
    };
    let real = Command::new("systemd-analyze").arg("calendar").args(CALENDARS.split('|')).output();
    let real = real.expect("systemd-analyze starts");
    let script = format!("systemd-analyze calendar '{}'\n", CALENDARS.replace('|', "' '"));
    let real = normalised(&String::from_utf8_lossy(&real.stdout));
    assert_eq!(normalised(&run_in_scene("one-machine", &script)), real);
}

/// The settings that are named under a heading of the manual.
fn documented_settings(heading: &str) -> Vec<String> {
    let manual = read("docs/systemd.md");
    let (_, rest) = manual.split_once(&format!("\n### {heading}\n")).expect(heading);
    let section = rest.split("\n#").next().expect("a section");
    let cells = section.lines().filter_map(|line| line.strip_prefix("| ")?.rsplit('|').nth(1));
    cells.flat_map(|cell| cell.split('`').skip(1).step_by(2)).map(String::from).collect()
}

#[test]
fn every_obeyed_setting_is_used_by_a_procedure() {
    let directory = test_support::workspace_path("tests/procedures/systemd");
    let paths = std::fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    let scripts = paths.filter(|path| path.extension().is_some_and(|extension| extension == "sh"));
    let text: String = scripts.map(|path| std::fs::read_to_string(path).unwrap()).collect();
    let text = text.replace("\\n", " ").replace(['\n', '\'', '"'], " ");
    let mut unused = documented_settings("Obeyed");
    assert!(unused.len() > 100);
    unused.retain(|key| match key.strip_prefix("Condition").or(key.strip_prefix("Assert")) {
        // One shell function tries each check as a condition and as an assertion.
        Some(check) => !text.contains(&format!(" check {check} ")),
        None => !text.contains(&format!(" {key}=")),
    });
    assert_eq!(unused, [""; 0]);
}

#[test]
#[ignore = "needs systemd 252"]
fn every_setting_of_systemd_252_is_documented_or_reported_on_the_console() {
    let dump = Command::new("/lib/systemd/systemd").arg("--dump-configuration-items").output();
    let items = String::from_utf8(dump.expect("systemd starts").stdout).expect("UTF-8");
    let supported = [documented_settings("Obeyed"), documented_settings("Without effect")].concat();
    let mut section = "";
    let mut keys = Vec::new();
    let mut script = String::from(
        "cd /etc/systemd/system; printf '[Service]\\nExecStart=/bin/true\\n' > base.service\n",
    );
    for line in items.lines() {
        let Some((key, syntax)) = line.split_once('=') else {
            section = line;
            continue;
        };
        let (kind, base) = match section {
            "[Unit]" | "[Service]" | "[Install]" => ("service", "[Service]\\nExecStart=/bin/true"),
            "[Timer]" => ("timer", "[Timer]\\nOnCalendar=yearly\\nUnit=base.service"),
            _ => continue,
        };
        let value = if syntax == "BOOLEAN" { "yes" } else { "/x" };
        let unit = format!("u{}.{kind}", keys.len());
        script += &format!("printf '{base}\\n{section}\\n{key}={value}\\n' > {unit}\n");
        script += &format!("systemctl start --no-block {unit} 2>&1\n");
        keys.push((unit, key));
    }
    let printed = run_in_scene("one-machine", &(script + "journalctl -g 'Unknown key' -o cat\n"));
    assert!(keys.len() > 350 && !printed.contains("Unknown key"), "{printed}");
    for (unit, key) in &keys {
        let start = format!("systemctl: {unit}: {key}=");
        let mut lines = printed.lines().filter(|line| line.starts_with(&start));
        let is_reported = lines.any(|line| line.contains("not in this lab"));
        assert_ne!(is_reported, supported.iter().any(|known| known == key), "{key}");
    }
    assert!(supported.iter().all(|known| keys.iter().any(|(_, key)| key == known)));
}

//! Runs generated sequences of file commands, starts, kills, restores and defragmentations in the lab
//! and on this system with real etcd. Exit statuses, the tree with its owners and modes, and the keys
//! must agree. Once the lab says `not in this lab`, the rest of a sequence is not compared.
//!
//! `ETCD_LAB_SEQUENCES=A..B` selects the seeds, and lets root run them with two users.
//! `ETCD_LAB_PROGRAM` replaces the program under test.

mod steps;

use std::fmt::Write as _;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Mutex;

use crate::support::{TempDir, etcd_lab};
use steps::{Step, User};

const DEFAULT_SEEDS: &str = "1..12";
/// A sequence mostly waits.
const THREADS: usize = 6;
const REFUSAL: &str = "not in this lab";

struct Setup {
    /// The directory of the real `etcd` and its tools.
    programs: PathBuf,
    release: String,
    is_root: bool,
    has_two_users: bool,
}

#[test]
#[ignore = "needs etcd, etcdctl, Debian"]
fn data_directories_behave_as_on_the_real_system() {
    let seeds = std::env::var("ETCD_LAB_SEQUENCES").ok();
    let output_of = |line: &str| {
        let output = Command::new("sh").args(["-c", line]).output().expect("a shell");
        assert!(output.status.success(), "{line}");
        String::from_utf8_lossy(&output.stdout).trim().to_string()
    };
    let etcd = output_of("command -v ${ETCD_LAB_REAL_ETCD:-etcd}");
    let is_root = output_of("id -u") == "0";
    let setup = Setup {
        programs: Path::new(&etcd).parent().expect("a directory").into(),
        release: output_of(&format!("'{etcd}' --version | sed -n 's/^etcd Version: //p'")),
        is_root,
        has_two_users: is_root && seeds.is_some(),
    };
    let (first, last) = seeds.as_deref().unwrap_or(DEFAULT_SEEDS).split_once("..").expect("A..B");
    let seeds = Mutex::new(first.parse::<u64>().expect("a seed")..=last.parse().expect("a seed"));
    let results = Mutex::new(Vec::new());
    std::thread::scope(|scope| {
        for _ in 0..THREADS {
            scope.spawn(|| {
                while let Some(seed) = { seeds.lock().expect("no panic").next() } {
                    let result = compare(&setup, seed);

                    if let Err(difference) = &result {
                        println!("{difference}");
                    }
                    results.lock().expect("no panic").push(result.map_err(|_| seed));
                }
            });
        }
    });
    let results = results.into_inner().expect("no panic");
    let count = |wanted| results.iter().filter(|it| **it == Ok(wanted)).count();
    let failed: Vec<u64> = results.iter().filter_map(|it| it.err()).collect();
    println!(
        "etcd {}, {}: {} sequences agree to their end, {} as far as they can be compared, {} differ",
        setup.release,
        if setup.has_two_users { "two users" } else { "one user" },
        count(Agreement::Whole),
        count(Agreement::UntilRefusal),
        failed.len(),
    );
    assert_eq!(failed, [0; 0], "these seeds differ");
    assert!(count(Agreement::Whole) > count(Agreement::UntilRefusal), "too little was compared");
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Agreement {
    Whole,
    UntilRefusal,
}

fn compare(setup: &Setup, seed: u64) -> Result<Agreement, String> {
    let steps = steps::generate(seed);
    let temp = TempDir::new(&format!("kernel-{seed}"));
    // Each sequence has a loopback address of its own, so that no other takes its ports.
    let address =
        format!("127.{}.{}.{}", 100 + std::process::id() % 100, seed / 250 % 250, seed % 250 + 1);
    let lab = run_in_lab(setup, &temp, &address, &steps);
    let real = run_on_system(setup, &temp, &address, &steps);
    let [lab, real] = [&lab, &real].map(|text| text.split("@ step ").skip(1).collect::<Vec<_>>());
    if real.len() != steps.len() || lab.len() != steps.len() {
        return Err(format!("== seed {seed} ended early\n{:?}\n{:?}", lab.last(), real.last()));
    }
    for at in 0..steps.len() {
        if let Some((_, refused)) = lab[at].split_once(REFUSAL) {
            println!(
                "seed {seed}: {REFUSAL}{}",
                refused.split(['(', '\n', '"']).next().unwrap_or_default()
            );
            return Ok(Agreement::UntilRefusal);
        }
        // How much of such a copy GNU cp leaves depends on the order of the inodes. With -L it
        // notices the cycle only when a path gets too long.
        let is_cyclic =
            ["into itself", "File name too long"].iter().any(|it| real[at].contains(it));
        if is_cyclic && lab[at].contains("into itself") {
            return Ok(Agreement::UntilRefusal);
        }
        // GNU tar can overflow its stack in a cycle of links that the lab reports.
        if real[at].contains("Segmentation fault")
            && lab[at].contains("Too many levels of symbolic links")
        {
            return Ok(Agreement::UntilRefusal);
        }
        let facts = |text: &str| -> Vec<String> {
            text.lines().filter(|line| line.starts_with('@')).map(String::from).collect()
        };
        if facts(lab[at]) != facts(real[at]) {
            let history = steps[..=at].iter().zip(&real).map(|(step, output)| {
                let result = output.lines().find(|line| line.starts_with('@')).unwrap_or_default();
                format!(
                    "  {}  {}\n",
                    line_of(step),
                    if matches!(step, Step::Tree) { "" } else { result }
                )
            });
            let only = |one: &str, other: &str| -> String {
                let lines = one.lines().skip(1).filter(|line| other.lines().all(|it| it != *line));
                lines
                    .flat_map(|line| ["  ", &line[..line.floor_char_boundary(300)], "\n"])
                    .collect()
            };
            return Err(format!(
                "== seed {seed}\n{}-- only in the lab:\n{}-- only on the system:\n{}",
                history.collect::<String>(),
                only(lab[at], real[at]),
                only(real[at], lab[at]),
            ));
        }
    }
    Ok(Agreement::Whole)
}

fn line_of(step: &Step) -> String {
    let function = |user: &User| format!("{user:?}").to_lowercase();
    match step {
        Step::Run(user, command) => {
            format!("{} sh -c '{command}'; echo \"@ status $?\"", function(user))
        }
        Step::Start(user, flags) => format!("start {} {flags}", function(user)),
        simple => format!("{simple:?}").to_lowercase(),
    }
}

/// `switches` says whether the script runs as root, and so has to change its user.
fn script(setup: &Setup, top: &str, address: &str, switches: bool, steps: &[Step]) -> String {
    let service = if switches { "runuser -u nobody --" } else { "" };
    let operator = if setup.has_two_users { "" } else { service };
    let tool = if setup.release.as_str() < "3.6" { "etcdctl" } else { "etcdutl" };

    let mut text = format!(
        "exec 2>&1; TOP='{top}'; CLIENT=http://{address}:21379; PEER=http://{address}:21380\n\
         FORMAT='%n %A{}'; export UTL={tool}\n\
         service() {{ {service} \"$@\"; }}; operator() {{ {operator} \"$@\"; }}\n{}\
         mkdir -p \"$TOP\"; chmod 777 \"$TOP\"; cd \"$TOP\"; service mkdir work; cd work || exit\n",
        if setup.has_two_users { " %U:%G" } else { "" },
        include_str!("prelude.sh"),
    );
    for (at, step) in steps.iter().enumerate() {
        let line = line_of(step);
        // Without root, the result would depend on who runs the test.
        let line = if !setup.has_two_users && line.contains("chown") { "" } else { &line };
        let _ = writeln!(text, "echo '@ step {at}'\n{line}");
    }
    text
}

fn run_in_lab(setup: &Setup, temp: &TempDir, address: &str, steps: &[Step]) -> String {
    let release = &setup.release;
    let url = format!(
        "https://github.com/etcd-io/etcd/releases/download/v{release}/etcd-v{release}-linux-amd64.tar.gz"
    );
    let install = format!("wget -qO- {url} | tar xz --strip-components=1 -C /usr/local/bin\n");
    temp.write("lab.sh", install + &script(setup, "/tmp/top", address, true, steps));
    let mut command =
        std::env::var_os("ETCD_LAB_PROGRAM").map_or_else(|| etcd_lab(&[]), Command::new);
    output(command.args(["sh", "--scene", "one-machine"]).arg(temp.0.join("lab.sh")))
}

fn run_on_system(setup: &Setup, temp: &TempDir, address: &str, steps: &[Step]) -> String {
    std::fs::set_permissions(&temp.0, PermissionsExt::from_mode(0o755)).expect("it is ours");
    let top = temp.0.join("top");

    let text = script(setup, &top.to_string_lossy(), address, setup.is_root, steps);
    // So that the directory can be removed.
    temp.write("real.sh", text + "chmod -R u+rwX \"$TOP\"\n");
    let mut command = Command::new("bash");
    let path = format!("{}:/usr/sbin:/usr/bin:/sbin:/bin", setup.programs.display());
    output(command.arg(temp.0.join("real.sh")).env_clear().env("PATH", path))
}

fn output(command: &mut Command) -> String {
    let output = command.stdin(Stdio::null()).output().expect("the program starts");
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into()
}

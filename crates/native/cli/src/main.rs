//! `etcd-lab`: serves the page, and does without it: a console, traces, simulation and conformance.
//!
//! A shell: it reads arguments, files and the clock, and prints; what it runs is crate `lab`.

#![deny(clippy::unwrap_used)]

mod args;
mod bench;
mod conform;
mod drills;
mod lessons;
mod scenes;
mod serve;
mod sh;
mod sim;
mod trace;

use std::io::{IsTerminal, Write};
use std::process::ExitCode;

const USAGE: &str = "\
usage: etcd-lab serve [--port N] [--no-open]
       etcd-lab sh [--members N] [--profile P] [--seed S] [--v2 1] [--quota BYTES]
       etcd-lab sh --scene NAME
       etcd-lab trace --seed S --members N [--profile P] [--v2 1] [--quota BYTES] [--script F] --until 60s
       etcd-lab sim --seeds A..B --for 60s [--machines 1] [--upgrades 1] [--kubernetes 1]
       etcd-lab sim --seeds A..B --for 60s --scene kubeadm
       etcd-lab conform [--profile P] PATH...
       etcd-lab drills check [--profile P] [--seed S] [ID...]
       etcd-lab drills try [--profile P] [--seed S] [ID]
       etcd-lab lessons check [--lesson ID] [--step ID] [DIR]
       etcd-lab bench [--seconds N] [LOAD IN_FLIGHT]
       etcd-lab --version

serve    a whole etcd cluster in a browser tab, from this machine and to nobody else
sh       the lab's console in a terminal, or a script from standard input; with a scene, in a cluster to which
         something has happened (a name that there is not gets the list, and FILE.toml is read)
trace    runs a session and prints the hash of everything that happened in it
sim      random faults under all checkers; prints what replays each failure (with --kubernetes, also what a control
         plane makes of them; with a scene, what the cluster does that kubeadm has made)
conform  replays recorded transcripts of real etcd (.trycmd) and counts
drills   proves that each drill can be done and not by a wrong way; or does one at a prompt
lessons  proves the same of each step of the lessons in DIR, and finds what is wrong in their texts
bench    throughput of this machine, in one process
";

fn main() -> ExitCode {
    // A member that traps is a crashed member, told in the lab's own words.
    std::panic::set_hook(Box::new(|info| {
        if std::env::var_os("ETCD_LAB_PANICS").is_some() {
            eprintln!("{info}");
        }
    }));
    let words: Vec<String> = std::env::args().skip(1).collect();
    let Some((command, rest)) = words.split_first() else {
        if !(serve::has_page() && offered()) {
            eprint!("{USAGE}");
            return ExitCode::from(2);
        }
        return ended("serve", serve::run(&[]));
    };
    if let Ok(code) = std::panic::catch_unwind(|| run(command, rest)) {
        return code;
    }
    eprintln!("etcd-lab {command}: a fault of the lab's own; with ETCD_LAB_PANICS=1 it says where");
    ExitCode::from(101)
}

fn run(command: &str, rest: &[String]) -> ExitCode {
    let result = match command {
        "serve" => serve::run(rest),
        "sh" => sh::run(rest),
        "trace" => trace::run(rest),
        "sim" => sim::run(rest),
        "conform" => conform::run(rest),
        "drills" => drills::run(rest),
        "lessons" => lessons::run(rest),
        "bench" => bench::run(rest),
        "help" | "--help" | "-h" => {
            print!("{USAGE}");
            return ExitCode::SUCCESS;
        }
        "version" | "--version" | "-V" => {
            println!("etcd-lab {}", env!("CARGO_PKG_VERSION"));
            return ExitCode::SUCCESS;
        }
        other => Err(format!("unknown command '{other}'")),
    };
    ended(command, result)
}

/// Says what there is, and asks a person at a terminal whether to begin.
fn offered() -> bool {
    if !(std::io::stdin().is_terminal() && std::io::stdout().is_terminal()) {
        return false;
    }
    println!("{USAGE}");
    print!("Enter opens the lab in your browser (Ctrl-C leaves): ");
    let _ = std::io::stdout().flush();
    std::io::stdin().read_line(&mut String::new()).is_ok_and(|bytes| bytes > 0)
}

fn ended(command: &str, result: Result<u8, String>) -> ExitCode {
    match result {
        Ok(code) => ExitCode::from(code),
        Err(text) => {
            eprintln!("etcd-lab {command}: {text}");
            eprint!("\n{USAGE}");
            ExitCode::from(2)
        }
    }
}

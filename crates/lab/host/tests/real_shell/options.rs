//! Checks that every option documented by the system's tools and bash is implemented, accepted as a
//! no-op, or reported as not in this lab. Run with `--nocapture` for the counts.

use std::collections::BTreeMap;
use std::process::{Command, Stdio};

use posix::OptionSupport;
use tools::ArgParser;

/// A system program's stdout and stderr. `None` if it is not installed.
fn real_program_output(program: &str, words: &[&str]) -> Option<String> {
    let mut command = Command::new(program);
    command.args(words).env_clear().env("PATH", "/usr/bin:/bin:/usr/sbin").env("LC_ALL", "C.UTF-8");
    let output = command.env("COLUMNS", "200").stdin(Stdio::null()).output().ok()?;
    Some(
        String::from_utf8_lossy(&output.stdout).into_owned()
            + &String::from_utf8_lossy(&output.stderr),
    )
}

/// The options at the beginning of the lines of a help text.
fn parse_help_options(help: &str) -> Vec<String> {
    let mut found = Vec::new();
    for line in help.lines().filter(|line| line.starts_with(' ')) {
        let line = line.trim_start();
        if !line.starts_with('-') {
            continue;
        }
        // Two spaces separate the options from their description.
        let head = line.split("  ").next().unwrap_or_default();
        for word in head.split(|c: char| c == ',' || c.is_whitespace()) {
            let end = word.find(['=', '[', '(', '<']).unwrap_or(word.len());
            let word = &word[..end];
            let name = word.trim_start_matches('-');
            let is_long = word.starts_with("--") && name.len() > 1;
            let is_letter = !word.starts_with("--") && name.chars().count() == 1;
            let is_plain = name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
            if word.starts_with('-') && (is_long || is_letter) && is_plain {
                found.push(word.to_string());
            }
        }
    }
    found.sort();
    found.dedup();
    found
}

/// The letters of a usage such as `[-46A] [-b ADDRESS]`.
fn parse_usage_letters(usage: &str) -> Vec<String> {
    let groups = usage.split("[-").skip(1).filter_map(|group| group.split([' ', ']']).next());
    groups.flat_map(str::chars).map(|letter| format!("-{letter}")).collect()
}

/// Single-dash long options, as openssl and Go programs list them.
fn parse_single_dash_options(help: &str) -> Vec<String> {
    let lines = help.lines().filter_map(|line| line.trim_start().strip_prefix('-'));
    let name = |line: &str| {
        let end = line.find(|c: char| c == '=' || c.is_whitespace()).unwrap_or(line.len());
        line[..end].to_string()
    };
    // `-*` stands for all digests, or all ciphers.
    lines.map(name).filter(|name| !name.is_empty() && name != "*").collect()
}

/// Counts by tool, and the options missing from the tables.
#[derive(Default)]
struct OptionCoverage {
    by_tool: BTreeMap<String, [usize; 3]>,
    missing: Vec<String>,
}

impl OptionCoverage {
    fn add(&mut self, tool: &str, option: &str, effect: Option<OptionSupport>) {
        let row = self.by_tool.entry(tool.into()).or_default();
        match effect {
            Some(OptionSupport::Implemented) => row[0] += 1,
            Some(OptionSupport::Ignored) => row[1] += 1,
            Some(OptionSupport::Unsupported) => row[2] += 1,
            None => self.missing.push(format!("{tool} {option}")),
        }
    }

    fn check(self) {
        let sum = |at: usize| self.by_tool.values().map(|row| row[at]).sum::<usize>();
        for (tool, [obeyed, idle, absent]) in &self.by_tool {
            println!("{tool:<12} {obeyed:>3} obeyed {idle:>3} idle {absent:>3} not in this lab");
        }
        println!(
            "all          {:>3} obeyed {:>3} idle {:>3} not in this lab",
            sum(0),
            sum(1),
            sum(2)
        );
        assert!(self.missing.is_empty(), "in no table: {}", self.missing.join(", "));
    }
}

#[test]
fn every_option_of_a_real_tool_is_in_a_table() {
    let mut count = OptionCoverage::default();
    let mut skipped = Vec::new();
    for tool in tools::all_tools() {
        let ArgParser::Options(options) = tool.arg_parser else { continue };
        let name = tool.names[0];
        // Not comparable: Debian's awk is mawk, `less` shows its help in a pager, and the others
        // differ between implementations.
        if ["awk", "less", "hostname", "clear", "which"].contains(&name) {
            continue;
        }
        let Some(help) = real_program_output(name, &["--help"]) else {
            skipped.push(name);
            continue;
        };
        let found = match name {
            "ssh" | "scp" => parse_usage_letters(&help),
            _ => parse_help_options(&help),
        };
        if found.is_empty() {
            skipped.push(name);
            continue;
        }
        for option in found {
            // In cut's help, `-M` is range syntax and not an option.
            if (name, &*option) == ("cut", "-M") {
                continue;
            }
            let is_standard = ["--help", "--version"].contains(&&*option);
            count.add(
                name,
                &option,
                if is_standard {
                    Some(OptionSupport::Unsupported)
                } else {
                    options.support_for(&option)
                },
            );
        }
    }
    if !skipped.is_empty() {
        test_support::skip(format_args!("not installed, so not compared: {}", skipped.join(" ")));
    }
    count.check();
}

#[test]
fn every_option_of_the_real_systemctl_and_journalctl_is_in_a_table() {
    let mut count = OptionCoverage::default();
    for name in ["systemctl", "journalctl"] {
        let Some(help) = real_program_output(name, &["--help"]) else {
            test_support::skip(format_args!("there is no {name} on this machine to compare with"));
            continue;
        };
        let options = systemd::program_options(name).expect("crate systemd has it");
        let found = parse_help_options(&help);
        assert!(found.len() > 30, "{name} tells of {} options", found.len());
        for option in found {
            let is_standard = ["-h", "--help", "--version"].contains(&&*option);
            let effect = if is_standard {
                Some(OptionSupport::Unsupported)
            } else {
                options.support_for(&option)
            };
            count.add(name, &option, effect);
        }
    }
    count.check();
}

#[test]
fn every_option_of_openssl_and_cfssl_is_in_a_table() {
    let commands =
        |program, all: &'static str| all.split(' ').map(move |command| (program, command));
    let openssl =
        "version genrsa ecparam genpkey rsa ec pkey pkcs8 req x509 verify s_client rand dgst";
    let all = commands("openssl", openssl)
        .chain(commands("cfssl", "gencert genkey sign certinfo print-defaults"))
        .chain([("cfssljson", "")]);
    let mut count = OptionCoverage::default();
    for (program, command) in all {
        let line = [command, if program == "openssl" { "-help" } else { "-h" }];
        let Some(help) = real_program_output(program, line.strip_prefix(&[""]).unwrap_or(&line))
        else {
            test_support::skip(format_args!(
                "there is no {program} on this machine to compare with"
            ));
            continue;
        };
        let found = parse_single_dash_options(&help);
        assert!(!found.is_empty(), "{program} {command} tells of nothing");
        for option in found {
            let effect = certs::option_effect(program, command, &option);
            count.add(&format!("{program} {command}"), &format!("-{option}"), effect);
        }
    }
    count.check();
}

/// Removes the lines of openssl's error queue, which start with a thread ID.
fn strip_error_queue(text: &str) -> String {
    text.lines().filter(|line| !line.contains(":error:")).map(|line| format!("{line}\n")).collect()
}

#[test]
fn unknown_options_are_rejected_as_by_the_real_program() {
    for line in [
        "systemctl --no-such",
        "systemctl -Z",
        "systemctl -t",
        "journalctl --no-such",
        "journalctl -Z",
        "openssl nosuch",
        "openssl verify -no-such",
        "openssl genrsa -no-such",
        "openssl req -no-such",
        "openssl ecparam -no-such",
        "openssl ecparam -name",
        "cfssl gencert -no-such",
        "cfssljson -no-such",
        "ssh",
        "ssh -Z",
        "ssh -p",
        "scp",
        "scp -Z",
        "sudo --no-such",
        "sudo -Z",
        "su --no-such",
    ] {
        let program = line.split(' ').next().unwrap_or_default();
        if real_program_output(program, &["--help"]).is_none() {
            test_support::skip(format_args!(
                "there is no {program} on this machine to compare with"
            ));
            continue;
        }
        // sudo breaks the lines of its usage where the terminal ends.
        let script = format!("export COLUMNS=80; {line} 2>&1 </dev/null; echo \"? $?\"");
        let real = real_program_output("bash", &["-c", &script]).expect("it runs other scripts");
        assert_eq!(
            strip_error_queue(&super::run_in_lab(&script).0),
            strip_error_queue(&real),
            "{line}"
        );
    }
}

#[test]
fn every_option_of_a_real_builtin_is_in_a_table() {
    let Some(names) = real_program_output("bash", &["-c", "compgen -b"]) else {
        test_support::skip("there is no bash on this machine to compare with");
        return;
    };
    let mut count = OptionCoverage::default();
    for name in names.lines() {
        assert!(bash::is_builtin(name), "{name}");
        let usage =
            real_program_output("bash", &["-c", &format!("help -s '{name}'")]).unwrap_or_default();
        let letters = usage.split(['[', ' ', ']', '|']).filter_map(|word| word.strip_prefix('-'));
        for letter in letters.filter(|word| word.bytes().all(|byte| byte.is_ascii_alphanumeric())) {
            for letter in letter.chars() {
                if let Some(effect) = bash::builtin_option_support(name, &format!("-{letter}")) {
                    count.add(name, &format!("-{letter}"), effect);
                }
            }
        }
    }
    count.check();
}

//! Checks that every option documented by the system's tools and bash is implemented, accepted as a
//! no-op, or reported as not in this lab. Run with `--nocapture` for the counts.

use std::collections::BTreeMap;
use std::process::{Command, Stdio};

use posix::OptionSupport;
use tools::ArgParser;

/// A system program's stdout and stderr.
fn real_program_output(program: &str, words: &[&str]) -> String {
    let mut command = Command::new(program);
    command.args(words).env_clear().env("PATH", "/usr/bin:/bin:/usr/sbin").env("LC_ALL", "C.UTF-8");
    let output = command.env("COLUMNS", "200").stdin(Stdio::null()).output();
    let output = output.unwrap_or_else(|error| panic!("cannot start {program}: {error}"));
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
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
        assert!(!self.by_tool.is_empty(), "no option was compared");
        assert!(self.missing.is_empty(), "in no table: {}", self.missing.join(", "));
    }
}

/// One test for each group of tools that a minimal Debian lacks, and one for all other tools.
macro_rules! optional_tools {
    ($($test:ident: $reason:literal, $names:literal;)*) => {
        const OPTIONAL_TOOLS: &[&str] = &[$($names),*];
        $(
            #[test]
            #[ignore = $reason]
            fn $test() {
                check_tool_options(|name| $names.split(' ').any(|it| it == name));
            }
        )*
    };
}

optional_tools! {
    every_option_of_binutils_is_in_a_table: "needs /usr/bin/strings", "strings";
    every_option_of_bsdextrautils_is_in_a_table: "needs /usr/bin/column", "column hexdump";
    every_option_of_envsubst_is_in_a_table: "needs /usr/bin/envsubst", "envsubst";
    every_option_of_jq_is_in_a_table: "needs /usr/bin/jq", "jq";
    every_option_of_nc_is_in_a_table: "needs /usr/bin/nc", "nc";
    every_option_of_netstat_is_in_a_table: "needs /usr/bin/netstat", "netstat";
    every_option_of_openssh_is_in_a_table: "needs /usr/bin/ssh", "ssh scp";
    every_option_of_procps_is_in_a_table: "needs /usr/bin/pgrep", "pgrep pkill watch";
    every_option_of_ss_is_in_a_table: "needs /usr/bin/ss", "ss";
    every_option_of_sudo_is_in_a_table: "needs /usr/bin/sudo", "sudo";
    every_option_of_wget_is_in_a_table: "needs /usr/bin/wget", "wget";
    every_option_of_xxd_is_in_a_table: "needs /usr/bin/xxd", "xxd";
}

#[test]
#[ignore = "needs Debian"]
fn every_option_of_a_real_tool_is_in_a_table() {
    check_tool_options(|name| {
        !OPTIONAL_TOOLS.iter().flat_map(|it| it.split(' ')).any(|it| it == name)
    });
}

fn check_tool_options(is_selected: impl Fn(&str) -> bool) {
    let mut count = OptionCoverage::default();
    for tool in tools::all_tools().filter(|tool| is_selected(tool.names[0])) {
        let ArgParser::Options(options) = tool.arg_parser else { continue };
        let name = tool.names[0];
        // Not comparable: Debian's awk is mawk, `less` shows its help in a pager, the help of
        // `adduser` and `pidof` has no list of options, and the others differ between implementations.
        if ["awk", "less", "adduser", "pidof", "hostname", "clear", "which"].contains(&name) {
            continue;
        }
        let help = real_program_output(name, &["--help"]);
        let found = match name {
            "ssh" | "scp" => parse_usage_letters(&help),
            _ => parse_help_options(&help),
        };
        assert!(!found.is_empty(), "the help of {name} lists no options");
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

    count.check();
}

#[test]
#[ignore = "needs /usr/bin/systemctl"]
fn every_option_of_the_real_systemctl_and_journalctl_is_in_a_table() {
    let mut count = OptionCoverage::default();
    for name in ["systemctl", "journalctl"] {
        let help = real_program_output(name, &["--help"]);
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
#[ignore = "needs /usr/bin/openssl"]
fn every_option_of_openssl_is_in_a_table() {
    let commands =
        "version genrsa ecparam genpkey rsa ec pkey pkcs8 req x509 verify s_client rand dgst";
    check_subcommand_options("openssl", commands);
}

#[test]
#[ignore = "needs /usr/bin/cfssl"]
fn every_option_of_cfssl_is_in_a_table() {
    check_subcommand_options("cfssl", "gencert genkey sign certinfo print-defaults");
    check_subcommand_options("cfssljson", "");
}

fn check_subcommand_options(program: &str, commands: &str) {
    let mut count = OptionCoverage::default();
    for command in commands.split(' ') {
        let line = [command, if program == "openssl" { "-help" } else { "-h" }];
        let help = real_program_output(program, line.strip_prefix(&[""]).unwrap_or(&line));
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

/// One test for each package.
macro_rules! unknown_options {
    ($($test:ident: $reason:literal, $lines:expr;)*) => {$(
        #[test]
        #[ignore = $reason]
        fn $test() {
            assert_rejected_as_by_the_real_program(&$lines);
        }
    )*};
}

unknown_options! {
    systemd_rejects_the_same_options: "needs /usr/bin/systemctl",
        ["systemctl --no-such", "systemctl -Z", "systemctl -t", "journalctl --no-such", "journalctl -Z"];
    openssl_rejects_the_same_options: "needs /usr/bin/openssl", [
        "openssl nosuch", "openssl verify -no-such", "openssl genrsa -no-such",
        "openssl req -no-such", "openssl ecparam -no-such", "openssl ecparam -name",
    ];
    cfssl_rejects_the_same_options: "needs /usr/bin/cfssl",
        ["cfssl gencert -no-such", "cfssljson -no-such"];
    openssh_rejects_the_same_options: "needs /usr/bin/ssh",
        ["ssh", "ssh -Z", "ssh -p", "scp", "scp -Z"];
    sudo_rejects_the_same_options: "needs /usr/bin/sudo", ["sudo --no-such", "sudo -Z"];
    su_rejects_the_same_options: "needs Debian", ["su --no-such"];
}

fn assert_rejected_as_by_the_real_program(lines: &[&str]) {
    for line in lines {
        // sudo breaks the lines of its usage where the terminal ends.
        let script = format!("export COLUMNS=80; {line} 2>&1 </dev/null; echo \"? $?\"");
        let real = real_program_output("bash", &["-c", &script]);
        assert_eq!(
            strip_error_queue(&super::run_in_lab(&script).0),
            strip_error_queue(&real),
            "{line}"
        );
    }
}

#[test]
#[ignore = "needs bash"]
fn every_option_of_a_real_builtin_is_in_a_table() {
    let names = real_program_output("bash", &["-c", "compgen -b"]);
    let mut count = OptionCoverage::default();
    for name in names.lines() {
        assert!(bash::is_builtin(name), "{name}");
        let usage = real_program_output("bash", &["-c", &format!("help -s '{name}'")]);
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

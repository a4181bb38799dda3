//! Decides whether this machine can run a test that is marked `#[ignore = "needs A, B"]`.
//!
//! Each need is a program on the `PATH`, an absolute path, or one of the names in [`is_present`].

use std::path::Path;
use std::process::Command;

use crate::process::is_on_path;
use crate::upstream::programs::REAL_ETCD_VARIABLE;
use crate::{axe, scripts};

/// Whether everything that the reason names is present. `variables` are those that the run passes
/// to the tests. Returns `None` if the reason has another form.
pub(crate) fn are_met(reason: &str, variables: &[&str]) -> Option<bool> {
    Some(reason.strip_prefix("needs ")?.split(", ").all(|need| is_present(need, variables)))
}

fn is_present(need: &str, variables: &[&str]) -> bool {
    match need {
        "external test tables" => test_support::external_dir().is_dir(),
        "etcd" | "etcdctl" if std::env::var_os(REAL_ETCD_VARIABLE).is_some() => true,
        "axe-core" => variables.contains(&axe::VARIABLE),
        "pytest" => variables.contains(&scripts::PYTHON_VARIABLE),
        "Rust 1.95" => crate::toolchain::can_split_ui(),
        "Debian" => Path::new("/etc/debian_version").is_file(),
        "systemd 252" => version_starts_with("/lib/systemd/systemd", "--version", "systemd 252 "),
        "bash 5.2" => version_starts_with("bash", "--version", "GNU bash, version 5.2."),
        // LibreSSL installs a program of the same name.
        "openssl" => version_starts_with("openssl", "version", "OpenSSL"),
        program => is_on_path(program),
    }
}

fn version_starts_with(program: &str, argument: &str, start: &str) -> bool {
    let output = Command::new(program).arg(argument).output();
    output.is_ok_and(|output| output.stdout.starts_with(start.as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_runs_only_if_all_its_needs_are_met() {
        let this_program = std::env::current_exe().unwrap().with_extension("");
        let reason = format!("needs {}, axe-core", this_program.display());
        assert_eq!(are_met(&reason, &[axe::VARIABLE]), Some(true));
        assert_eq!(are_met(&reason, &[]), Some(false));
        assert_eq!(are_met("needs no-such-program, axe-core", &[axe::VARIABLE]), Some(false));
        assert_eq!(are_met("flaky", &[]), None);
    }
}

//! Chooses the entry of the manual that a tip links to.

use posix::{Outcome, Report};

/// The headings of `docs/errors.md`, each a part of an error's message.
const ERRORS: &str = "\
context deadline exceeded
connection refused
request timed out
no leader
leader changed
apply request took too long
address already in use
certificate signed by unknown authority
certificate required
bad certificate
certificate is not valid for any names
certificate has expired or is not yet valid
database space exceeded
required revision has been compacted
required revision is a future revision
request is too large
duplicate key given in txn request
too many operations in txn request
requested lease not found
user name is empty
invalid user ID or password
invalid auth token
etcdserver: permission denied
etcdserver: unhealthy cluster
Peer URLs already exists
in sync with leader
has already been bootstrapped
member count is unequal
cluster ID mismatch
snapshot must be requested to one selected node
not empty or could not be read
unknown flag: --data-dir
conflicting environment variable
command not found
not in this lab
unknown command
No help topic for
response is invalid json
unknown flag
only accept one argument
executable file not found
Error from server (NotFound)";

pub(super) fn entry_for(report: &Report) -> Option<&'static str> {
    let error = match &report.outcome {
        Outcome::Error(text) | Outcome::FailedInContainer(text) => text,
        Outcome::CommandNotFound => "command not found",
        Outcome::NotInLab => "not in this lab",
        Outcome::PodNotFound(_) => "Error from server (NotFound)",
        Outcome::ShadowedVariable(_) => "conflicting environment variable",
        _ => return None,
    };
    let error = ["flag provided but not defined", "unknown shorthand flag"]
        .iter()
        .fold(error.to_string(), |error, other| error.replace(other, "unknown flag"));
    // The first heading, a timeout, accompanies many of the more specific errors.
    let found = ERRORS.lines().filter(|heading| error.contains(heading));
    found.max_by_key(|heading| (*heading != "context deadline exceeded", heading.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_error_of_the_manual_is_known() {
        let page = include_str!("../../../../../docs/errors.md");
        let headings = page.lines().filter_map(|line| line.strip_prefix("### "));
        assert_eq!(Vec::from_iter(headings), Vec::from_iter(ERRORS.lines()));
    }
}

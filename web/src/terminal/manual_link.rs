//! Chooses the section of the manual that a tip links to.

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
conflicting environment variable";

/// A language that has its own page of errors translates this address.
pub(crate) fn errors_page() -> yew::AttrValue {
    crate::browser::language::say("manual/errors.html")
}

/// The URL for a command with this output.
pub(crate) fn for_output(output: &str) -> String {
    // The first heading, a timeout, accompanies many of the more specific errors.
    let Some(heading) = ERRORS.lines().rfind(|heading| output.contains(heading)) else {
        return "manual/using.html#talking-to-the-cluster".into();
    };
    let mut url = format!("{}#", errors_page());
    for letter in heading.chars().filter(|letter| *letter != ':') {
        url.push(if letter == ' ' { '-' } else { letter.to_ascii_lowercase() });
    }
    url
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_error_of_the_manual_is_known() {
        let page = include_str!("../../../docs/errors.md");
        let headings = page.lines().filter_map(|line| line.strip_prefix("### "));
        assert_eq!(Vec::from_iter(headings), Vec::from_iter(ERRORS.lines()));
        assert!(include_str!("../../../docs/using.md").contains("## Talking to the cluster"));
    }
}

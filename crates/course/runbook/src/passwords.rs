//! Answers etcdctl's password prompts, which documents cannot show the input of.

use std::collections::BTreeMap;

/// For a user whose password the document never mentions.
const DEFAULT_PASSWORD: &str = "password";

#[derive(Default)]
pub(crate) struct Passwords(BTreeMap<String, String>);

impl Passwords {
    /// Remembers the first password that the text uses for each user, so that later logins work.
    pub(crate) fn learn(&mut self, text: &str) {
        let login = regex!(concat!(
            r#"(?:--user(?:name)?[ =]|\s-u |ETCDCTL_USER=|user add )["']?([\w.-]+)"#,
            r#"(?::|["']? --(?:new-user-)?password[ =]["']?)([^\s"'$]+)"#,
        ));
        let shown = regex!(r"(?m)^Password of (\S+): (\w\S*)$");
        for found in login.captures_iter(text).chain(shown.captures_iter(text)) {
            self.0.entry(found[1].into()).or_insert_with(|| found[2].into());
        }
    }

    /// The password to type, if the command's output ends with a prompt for one.
    pub(crate) fn answer(&self, command: &str, output: &str) -> Option<&str> {
        let output = output.rsplit('\n').next().filter(|line| line.ends_with(": "))?;
        let prompt = regex!(r"[Pp]assword(?: of (\S+)[a-z ]*)?: $").captures(output)?;
        let named = regex!(r#"(?:--user(?:name)?[ =]|\s-u |user (?:add|passwd) )["']?([\w.-]+)"#);
        let user = prompt.get(1).or_else(|| named.captures(command)?.get(1));
        Some(user.and_then(|user| self.0.get(user.as_str())).map_or(DEFAULT_PASSWORD, |it| it))
    }
}

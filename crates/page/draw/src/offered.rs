//! Chooses the terminal for a command that a view or a tip offers, and fits the command to it.
//!
//! The user's terminal is used if it is free and on the right machine, and otherwise another one of
//! that machine. A subshell removes the variables that would break or redirect the command.

use host_query::command_line::{etcdctl_calls, shadowed_variables, with_variables};
use world_view::{Frame, HostView};

/// Variables with which a view's command would reach another cluster, or none.
const REDIRECTING: [&str; 2] = ["ETCDCTL_API", "ETCDCTL_DISCOVERY_SRV"];
const TLS: [&str; 3] = ["ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// The command is complete, and meant for root on the terminal's own machine.
    View,
    /// The command corrects the user's own, and so keeps their machine and settings.
    Tip,
}

/// The terminals as the user has left them.
pub struct Terminals<'a> {
    pub frame: &'a Frame,
    /// The name of each, the preferred ones first, and whether a new line would have to wait there.
    pub open: Vec<(&'a str, bool)>,
    pub has_upload: bool,
}

impl Terminals<'_> {
    /// The terminal and the line with which to run a command that is meant for the terminal `home`.
    pub fn place(&self, home: &str, line: &str, origin: Origin) -> (String, String) {
        let chosen = self.choose(home, origin);
        let line = self.fit(home, &chosen, line, origin);
        (chosen, line)
    }

    fn view(&self, name: &str) -> Option<&HostView> {
        self.frame.hosts.iter().find(|view| view.name == name && !view.at.is_empty())
    }

    fn choose(&self, home: &str, origin: Origin) -> String {
        let login = self.view(home).filter(|_| origin == Origin::Tip);
        let machine = login.map_or(machine_of(home), |view| &view.at);
        let fits = |name: &str| {
            let is_away = self.view(name).is_some_and(|it| it.at != machine || it.user != "root");
            (machine_of(name) == machine && !is_away) || (origin == Origin::Tip && name == home)
        };
        let is_free = |name: &&str| fits(name) && !self.open.contains(&(*name, true));
        let names = || std::iter::once(home).chain(self.open.iter().map(|it| it.0));
        names().find(is_free).map(String::from).unwrap_or_else(|| {
            let mut numbered = (1..).map(|number| format!("{machine}:{number}"));
            numbered.find(|new| names().all(|name| name != new)).unwrap_or_default()
        })
    }

    /// Another terminal gets the variables of `home`, which may hold the user's credentials.
    fn fit(&self, home: &str, chosen: &str, line: &str, origin: Origin) -> String {
        if etcdctl_calls(line).is_empty() || line.starts_with("unset ") {
            return line.into();
        }
        let env_of = |name: &str| self.view(name).map_or(&[][..], |it| &it.etcdctl_env);
        // A value may come from an upload, and the line goes into links.
        let exported = env_of(if self.has_upload { chosen } else { home });

        let shadowed = shadowed_variables(line, exported);
        let mut urls = self.frame.members.iter().flat_map(|member| &member.client_urls);
        let has_tls = urls.any(|url| url.starts_with("https:"));
        let mut wanted = exported.to_vec();
        wanted.retain(|(name, value)| {
            let name = name.as_str();
            let redirects =
                (REDIRECTING.contains(&name) && value != "3") || (TLS.contains(&name) && !has_tls);
            !(shadowed.contains(&name) || (redirects && origin == Origin::View))
        });
        with_variables(line, env_of(chosen), &wanted)
    }
}

fn machine_of(terminal: &str) -> &str {
    terminal.split(':').next().unwrap_or(terminal)
}

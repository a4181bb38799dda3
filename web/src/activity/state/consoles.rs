//! The consoles of several machines. One is shown and takes input; the others keep their output.

use super::State;
use crate::session::HOST;
use crate::terminal::console::Console;
use frame::HostView;
use std::collections::BTreeMap;
use std::rc::Rc;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Consoles {
    /// The active console: a machine name, or `controller-0:1` for its second console.
    pub(crate) host: Rc<str>,
    others: BTreeMap<Rc<str>, Rc<Console>>,
}

impl Default for Consoles {
    fn default() -> Consoles {
        Consoles { host: HOST.into(), others: BTreeMap::new() }
    }
}

/// The working directory as a shell prompt shows it, with `~` for the home directory.
fn format_cwd(view: Option<&HostView>) -> String {
    let cwd = view.map(|host| host.cwd.as_str()).filter(|cwd| !cwd.is_empty()).unwrap_or("~");
    let user = view.map(|host| host.user.as_str()).filter(|user| !user.is_empty());
    let home = match user.unwrap_or("root") {
        "root" => "/root".to_string(),
        user => format!("/home/{user}"),
    };
    match cwd.strip_prefix(home.as_str()) {
        Some(rest) if rest.is_empty() || rest.starts_with('/') => format!("~{rest}"),
        _ => cwd.to_string(),
    }
}

impl State {
    /// Switches to another console.
    pub(crate) fn switch_console(&mut self, host: &str) {
        if *self.terminal.consoles.host == *host {
            return;
        }
        let next = self.terminal.consoles.others.remove(host).unwrap_or_default();
        let last = std::mem::replace(&mut self.terminal.console, next);
        let left = std::mem::replace(&mut self.terminal.consoles.host, host.into());
        self.terminal.consoles.others.insert(left, last);
    }

    /// Falls back to the first machine if the active console's machine does not exist.
    pub(crate) fn ensure_valid_console(&mut self) {
        let own = self.terminal.consoles.host.split(':').next().unwrap_or_default();
        if let Some(first) = self.session.frame.hosts.first()
            && self.session.frame.hosts.iter().all(|view| view.name != own)
        {
            self.terminal.consoles.host = first.name.as_str().into();
        }
    }

    /// The consoles of all machines.
    pub(crate) fn consoles(&self) -> impl Iterator<Item = &Rc<Console>> {
        self.terminal.consoles.others.values().chain([&self.terminal.console])
    }

    /// The console that holds a call's block, or the active one if none does.
    pub(crate) fn console_for_call(&mut self, call: u64) -> &mut Console {
        let has = |console: &Rc<Console>| console.block(call).is_some();
        let found = if has(&self.terminal.console) {
            None
        } else {
            self.terminal.consoles.others.values_mut().find(|console| has(console))
        };
        Rc::make_mut(found.unwrap_or(&mut self.terminal.console))
    }

    /// The name of the console that holds a call's block, or of the active one if none does.
    pub(crate) fn host_for_call(&self, call: u64) -> Rc<str> {
        let found =
            self.terminal.consoles.others.iter().find(|(_, console)| console.block(call).is_some());
        found.map_or(&self.terminal.consoles.host, |(host, _)| host).clone()
    }

    /// The console of `host`. An unknown machine means the first one, since scripts start before
    /// the machine names are known.
    pub(crate) fn console_for_host(&mut self, host: &str) -> &mut Console {
        let machine = host.split(':').next().unwrap_or_default();
        let hosts = &self.session.frame.hosts;
        let first = hosts.first().filter(|_| hosts.iter().all(|view| view.name != machine));
        let first = first.map(|view| view.name.clone());
        let host = first.as_deref().unwrap_or(host);
        if *self.terminal.consoles.host == *host {
            Rc::make_mut(&mut self.terminal.console)
        } else {
            Rc::make_mut(self.terminal.consoles.others.entry(host.into()).or_default())
        }
    }

    /// The names of all consoles: each machine's first, followed by its extra ones.
    pub(crate) fn console_names(&self) -> Vec<Rc<str>> {
        let mut all: Vec<Rc<str>> = Vec::new();
        for view in self
            .session
            .frame
            .hosts
            .iter()
            .filter(|view| view.at != draw::external_clients::OUTSIDE)
        {
            all.push(view.name.as_str().into());
        }
        for opened in self.terminal.consoles.others.keys().chain([&self.terminal.consoles.host]) {
            if !all.contains(opened) {
                let machine = opened.split(':').next().unwrap_or_default();
                let last = all.iter().rposition(|name| name.split(':').next() == Some(machine));
                all.insert(last.map_or(all.len(), |last| last + 1), opened.clone());
            }
        }
        all
    }

    /// The prompt of the input line. It is `> ` for a continuation. While a command runs, it is
    /// that command's own prompt, if any.
    pub(crate) fn line_prompt(&self, host: &str) -> String {
        match self.terminal.console.foreground() {
            _ if self.terminal.console.is_continuing() => "> ".into(),
            Some(_) => self.program_prompt(host).into(),
            None => self.shell_prompt(host),
        }
    }

    /// The end of the newest block's output, such as `Password: `, while its command reads input.
    pub(crate) fn program_prompt(&self, host: &str) -> &str {
        let is_reading =
            self.session.frame.hosts.iter().any(|view| view.name == host && view.reading);
        let newest = self
            .terminal
            .console
            .blocks
            .last()
            .filter(|b| is_reading && b.exit_code.is_none() && !b.is_echo);
        newest.map_or("", |block| block.output.prompt())
    }

    /// `client:~$ `, as a shell prints it.
    pub(crate) fn shell_prompt(&self, host: &str) -> String {
        let hosts = &self.session.frame.hosts;
        let own = host.split(':').next().unwrap_or(host);
        // As in `console_for_host`.
        let first = hosts.first().filter(|_| hosts.iter().all(|view| view.name != own));
        let view = hosts.iter().find(|view| view.name == host).or(first);
        let own = first.map_or(own, |first| &first.name);
        format_prompt(view, own)
    }

    /// Empties all terminals.
    pub(crate) fn clear_terminals(&mut self) {
        self.terminal.console = Rc::default();
        self.terminal.consoles.others.values_mut().for_each(|console| *console = Rc::default());
        self.terminal.pending_history.clear();
    }
}

/// The prompt of a terminal.
pub(crate) fn terminal_prompt(view: &HostView) -> String {
    format_prompt(Some(view), &view.name)
}

/// The prompt of a terminal on `machine`, which has no view until its first command.
fn format_prompt(view: Option<&HostView>, machine: &str) -> String {
    let machine = view.map(|view| view.at.as_str()).filter(|at| !at.is_empty()).unwrap_or(machine);
    let user = view.map(|view| view.user.as_str()).filter(|user| !["", "root"].contains(user));
    let user_prefix = user.map(|user| format!("{user}@")).unwrap_or_default();
    format!("{user_prefix}{machine}:{}$ ", format_cwd(view))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::state::Event;
    use crate::activity::state::terminal::TerminalEvent;
    use frame::{Frame, FromLab};

    fn state() -> State {
        let mut state = State::new(crate::session::params::parse(""));
        let view = |name: &str, at: &str, user: &str, cwd: &str| HostView {
            name: name.into(),
            at: at.into(),
            user: user.into(),
            cwd: cwd.into(),
            ..HostView::default()
        };
        let hosts = vec![
            view("client", "controller-0", "ann", "/home/ann/x"),
            view("controller-0", "controller-0", "root", "/etc"),
        ];
        let frame = Frame { hosts, ..Frame::default() };
        state.reduce(Event::FromLab(FromLab::Frame(Box::new(frame))));
        state
    }

    #[test]
    fn each_console_keeps_its_own_lines() {
        let mut state = state();
        let sent = |call, host: &str| TerminalEvent::LineSent {
            call,
            host: host.into(),
            line: "ls".into(),
        };
        state.reduce(sent(1, "client"));
        state.reduce(sent(2, "controller-0"));
        let text = "here\n".to_string();
        state.reduce(Event::FromLab(FromLab::Output { call: 2, stderr: false, text }));
        assert_eq!(
            (state.terminal.console.blocks.len(), &*state.terminal.consoles.host),
            (1, "client")
        );
        state.console_for_host("nowhere");
        assert!(!state.console_names().contains(&"nowhere".into()));
        state.reduce(TerminalEvent::SwitchConsole("controller-0".into()));
        assert_eq!(state.terminal.console.blocks[0].output.text(), "here\n");
        state.reduce(TerminalEvent::SwitchConsole("controller-0:1".into()));
        assert!(state.terminal.console.blocks.is_empty());
        let names: Vec<_> = state.console_names().iter().map(ToString::to_string).collect();
        assert_eq!(names, ["client", "controller-0", "controller-0:1"]);
    }

    #[test]
    fn the_active_console_falls_back_to_an_existing_machine() {
        let mut state = State::new(crate::session::params::parse(""));
        let hosts = vec![HostView { name: "controller-0".into(), ..HostView::default() }];
        let frame = Frame { hosts, ..Frame::default() };
        state.reduce(Event::FromLab(FromLab::Frame(Box::new(frame))));
        assert_eq!(&*state.terminal.consoles.host, "controller-0");
        assert_eq!(state.console_names().len(), 1);
    }

    #[test]
    fn a_running_command_replaces_the_prompt_with_its_own() {
        let mut state = state();
        state.reduce(TerminalEvent::LineSent {
            call: 1,
            host: "client".into(),
            line: "bash".into(),
        });
        state.console_for_call(1).print(1, true, "hello\nbash-5.2# ");
        assert_eq!(state.line_prompt("client"), "");
        Rc::make_mut(&mut state.session.frame).hosts[0].reading = true;
        assert_eq!(state.line_prompt("client"), "bash-5.2# ");
        state.console_for_call(1).finish_command(1, 0, None);
        assert_eq!(state.line_prompt("client"), state.shell_prompt("client"));
    }

    #[test]
    fn the_prompt_shows_user_machine_and_directory() {
        let state = state();
        assert_eq!(state.shell_prompt("client"), "ann@controller-0:~/x$ ");
        assert_eq!(state.shell_prompt("controller-0"), "controller-0:/etc$ ");
        assert_eq!(state.shell_prompt("controller-0:1"), "controller-0:~$ ");
    }
}

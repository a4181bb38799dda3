//! The consoles of several machines. One takes input, and a second pane may show another. The
//! others keep their output.

use super::Workbench;
use crate::session::HOST;
use crate::terminal::console::Console;
use draw::offered::{Origin, Terminals};
use session_input::SessionInput;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use world_view::HostView;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Consoles {
    /// The active console: a machine name, or `controller-0:1` for its second console.
    pub(crate) host: Rc<str>,
    others: BTreeMap<Rc<str>, Rc<Console>>,
    /// The consoles of two panes, of which one is the active one.
    panes: Option<[Rc<str>; 2]>,
    /// The consoles that have printed something while they were out of sight.
    pub(crate) unread: BTreeSet<Rc<str>>,
}

impl Default for Consoles {
    fn default() -> Consoles {
        Consoles {
            host: HOST.into(),
            others: BTreeMap::new(),
            panes: None,
            unread: BTreeSet::new(),
        }
    }
}

impl Consoles {
    /// The consoles in sight.
    pub(crate) fn shown(&self) -> &[Rc<str>] {
        self.panes.as_ref().map_or(std::slice::from_ref(&self.host), |panes| panes)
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

impl Workbench {
    pub(crate) fn all_consoles(&self) -> impl Iterator<Item = &Rc<Console>> {
        self.terminal.consoles.others.values().chain([&self.terminal.console])
    }

    /// The name of the tab that shows a console. An unknown machine means the first one, as `client`
    /// does for the conductor. Every name from outside this module passes through here.
    pub(crate) fn console_name(&self, host: &str) -> Rc<str> {
        let (machine, number) = host.split_at(host.find(':').unwrap_or(host.len()));
        let hosts = &self.session.frame.hosts;
        let first = hosts.first().filter(|_| hosts.iter().all(|view| view.name != machine));
        first.map_or(host.into(), |first| format!("{}{number}", first.name).into())
    }

    /// Makes another console the active one. Unless a pane shows it, it takes the active pane.
    pub(crate) fn switch_console(&mut self, host: &str) {
        let host = &*self.console_name(host);
        if *self.terminal.consoles.host == *host {
            return;
        }
        let Consoles { host: active, panes, unread, .. } = &mut self.terminal.consoles;
        if let Some(panes) = panes.as_mut().filter(|panes| panes.iter().all(|it| **it != *host)) {
            panes.iter_mut().filter(|it| *it == active).for_each(|it| *it = host.into());
        }
        unread.remove(host);
        self.terminal.pager = None;

        let next = self.terminal.consoles.others.remove(host).unwrap_or_default();
        let last = std::mem::replace(&mut self.terminal.console, next);
        let left = std::mem::replace(&mut self.terminal.consoles.host, host.into());
        self.terminal.consoles.others.insert(left, last);
    }

    /// A name for another console on the machine where the active one is logged in.
    pub(crate) fn new_console_name(&self) -> String {
        let host = &*self.terminal.consoles.host;
        let view =
            self.session.frame.hosts.iter().find(|view| view.name == host && !view.at.is_empty());
        let machine = view.map_or(host.split(':').next().unwrap_or(host), |view| &view.at);
        let taken = self.console_names();
        let mut names = (1..).map(|number| format!("{machine}:{number}"));
        names.find(|name| taken.iter().all(|it| **it != **name)).unwrap_or_default()
    }

    /// Shows a second pane, with an idle extra console of this machine or else a new one.
    pub(crate) fn split_terminal(&mut self) {
        let new = self.new_console_name();
        let machine = format!("{}:", new.split(':').next().unwrap_or_default());
        let consoles = &self.terminal.consoles;
        if consoles.panes.is_none() {
            let idle = consoles
                .others
                .iter()
                .find(|it| it.0.starts_with(&machine) && it.1.running_count() == 0);
            let panes = [consoles.host.clone(), idle.map_or(new.into(), |it| it.0.clone())];
            self.switch_console(&panes[1]);
            self.terminal.consoles.panes = Some(panes);
        }
    }

    pub(crate) fn show_panes(&mut self, hosts: [&str; 2]) {
        hosts.into_iter().for_each(|host| self.switch_console(host));
        self.terminal.consoles.panes = Some(hosts.map(|host| self.console_name(host)));
    }

    /// A closed pane stays in the document until the next render, and can still get the focus. That
    /// must not bring its console back.
    pub(crate) fn activate_pane(&mut self, host: &Rc<str>) {
        if self.terminal.consoles.shown().contains(host) {
            self.switch_console(host);
        }
    }

    /// Leaves only the other pane. The console keeps its tab, and its command keeps running.
    pub(crate) fn close_pane(&mut self, host: &str) {
        let panes =
            self.terminal.consoles.panes.take_if(|panes| panes.iter().any(|it| **it == *host));
        if let Some(other) = panes.iter().flatten().find(|it| ***it != *host) {
            self.switch_console(other);
        }
    }

    /// Removes the tab of an extra console after `exit`. A machine's first console stays.
    pub(crate) fn close_console(&mut self, host: &str) {
        let Some((machine, _)) = host.split_once(':') else { return };
        self.close_pane(host);
        if *self.terminal.consoles.host == *host {
            self.switch_console(machine);
        }
        self.terminal.consoles.others.remove(host);
        self.terminal.consoles.unread.remove(host);
    }

    /// Notes that a call has printed something.
    pub(crate) fn mark_unread(&mut self, call: u64) {
        let host = self.host_for_call(call);
        if !self.terminal.consoles.shown().contains(&host) {
            self.terminal.consoles.unread.insert(host);
        }
    }

    /// The console and the line with which to run a command that is meant for the console `host`.
    pub(crate) fn place_command(&self, host: &str, line: &str, origin: Origin) -> (String, String) {
        let names = self.console_names();
        let is_waiting =
            |console: &Rc<Console>| console.is_continuing() || console.running_count() > 0;
        let active_first = std::iter::once(&self.terminal.consoles.host).chain(&names);
        let mut inputs = self.session.branches.applied_inputs().iter();
        let terminals = Terminals {
            frame: &self.session.frame,
            open: active_first
                .map(|it| (&**it, self.find_console(it).is_some_and(is_waiting)))
                .collect(),
            has_upload: inputs.any(|input| matches!(input.what, SessionInput::Upload { .. })),
        };
        terminals.place(&self.console_name(host), line, origin)
    }

    /// `None` if that console has not been opened.
    pub(crate) fn find_console(&self, host: &str) -> Option<&Rc<Console>> {
        let active = (*self.terminal.consoles.host == *host).then_some(&self.terminal.console);
        active.or(self.terminal.consoles.others.get(host))
    }

    pub(crate) fn console_named(&self, host: &str) -> &Rc<Console> {
        self.terminal.consoles.others.get(host).unwrap_or(&self.terminal.console)
    }

    /// Whether the console's foreground command waits for input.
    pub(crate) fn is_reading(&self, host: &str) -> bool {
        self.session.frame.hosts.iter().any(|view| view.name == host && view.reading)
    }

    /// Gives the consoles their machine's name. An attached page learns that only with its first frame.
    pub(crate) fn rename_consoles(&mut self) {
        let active = self.console_name(&self.terminal.consoles.host);
        let has_name = |host: &Rc<str>| *host == self.console_name(host);
        if active == self.terminal.consoles.host
            && self.terminal.consoles.others.keys().all(has_name)
        {
            return;
        }

        let Consoles { others, panes, .. } = std::mem::take(&mut self.terminal.consoles);
        let panes = panes.map(|panes| panes.map(|host| self.console_name(&host)));
        self.terminal.consoles.panes = panes.filter(|[one, other]| one != other);
        for (host, console) in others.into_iter().filter(|it| !it.1.blocks.is_empty()) {
            match self.console_name(&host) {
                host if host == active => self.terminal.console = console,
                host => drop(self.terminal.consoles.others.insert(host, console)),
            }
        }
        self.terminal.consoles.host = active;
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

    pub(crate) fn console_for_host(&mut self, host: &str) -> &mut Console {
        let host = &*self.console_name(host);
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
            .filter(|view| view.at != world_view::OUTSIDE && !view.name.contains(':'))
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
        let console = self.console_named(host);
        match console.foreground() {
            _ if console.is_continuing() => "> ".into(),
            Some(_) => self.program_prompt(host).into(),
            None => self.shell_prompt(host),
        }
    }

    /// The end of the newest block's output, such as `Password: `, while its command reads input.
    pub(crate) fn program_prompt(&self, host: &str) -> &str {
        let newest = self.console_named(host).blocks.last();
        let newest =
            newest.filter(|b| self.is_reading(host) && b.exit_code.is_none() && !b.is_echo);
        newest.map_or("", |block| block.output.prompt())
    }

    /// `client:~$ `, as a shell prints it.
    pub(crate) fn shell_prompt(&self, host: &str) -> String {
        let host = &*self.console_name(host);
        let view = self.session.frame.hosts.iter().find(|view| view.name == host);
        format_prompt(view, host.split(':').next().unwrap_or(host))
    }

    /// Empties all terminals.
    pub(crate) fn clear_terminals(&mut self) {
        self.terminal.console = Rc::default();
        self.terminal.consoles.others.values_mut().for_each(|console| *console = Rc::default());
        self.terminal.pending_history.clear();
        self.terminal.pager = None;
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
    use crate::activity::workbench::Event;
    use crate::activity::workbench::terminal::TerminalEvent;
    use frame::FromLab;
    use world_view::Frame;

    fn state() -> Workbench {
        let mut state = Workbench::new(crate::session::params::parse(""));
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

    fn send(state: &mut Workbench, call: u64, line: &str) {
        let host = state.terminal.consoles.host.to_string();
        state.reduce(TerminalEvent::LineSent { call, host, line: line.into() });
    }

    fn print(state: &mut Workbench, call: u64) {
        state.reduce(Event::FromLab(FromLab::Output { call, stderr: false, text: "PUT\n".into() }));
    }

    fn shown(state: &Workbench) -> Vec<&str> {
        state.terminal.consoles.shown().iter().map(|it| &**it).collect()
    }

    #[test]
    fn a_second_pane_opens_where_the_first_is_logged_in_and_offers_the_waiting_line() {
        let mut state = state();
        send(&mut state, 1, "etcdctl watch a");
        send(&mut state, 2, "etcdctl put a 1");
        let console = &state.terminal.console;
        assert_eq!(
            Vec::from_iter(console.blocks.iter().map(|it| console.is_queued(it))),
            [false, true]
        );

        state.reduce(TerminalEvent::Split);
        assert_eq!(shown(&state), ["client", "controller-0:1"]);
        assert_eq!(&*state.terminal.consoles.host, "controller-0:1");
        assert_eq!(state.page.insert.as_ref().unwrap().1, "etcdctl put a 1");
        assert_eq!(state.line_prompt("client"), "");
        assert_eq!(state.line_prompt("controller-0:1"), "controller-0:~$ ");

        state.reduce(TerminalEvent::SwitchConsole("client".into()));
        assert_eq!(shown(&state), ["client", "controller-0:1"]);
        state.reduce(TerminalEvent::SwitchConsole("controller-0".into()));
        assert_eq!(shown(&state), ["controller-0", "controller-0:1"]);
        state.reduce(TerminalEvent::ClosePane);
        state.reduce(TerminalEvent::ActivatePane("controller-0".into()));
        assert_eq!(shown(&state), ["controller-0:1"]);
    }

    #[test]
    fn a_here_document_runs_until_its_end_and_is_one_entry_of_the_history() {
        let mut state = state();
        for (call, line) in [(1, "cat <<EOF"), (2, "x"), (3, "y"), (4, "EOF")] {
            send(&mut state, call, line);
            if call > 1 {
                state.reduce(Event::FromLab(FromLab::Taken { call, by: 1 }));
            }
            if call < 4 {
                state.reduce(Event::FromLab(FromLab::Unfinished { call: 1 }));
            }
            assert_eq!(state.terminal.console.running_count(), 1, "after {line}");
        }
        let history = &state.page.history;
        assert_eq!((history.len(), history.nth_newest(1)), (1, Some("cat <<EOF\nx\ny\nEOF")));
    }

    #[test]
    fn only_output_that_is_out_of_sight_marks_a_tab() {
        let mut state = state();
        send(&mut state, 1, "etcdctl watch a");
        state.reduce(TerminalEvent::Split);
        print(&mut state, 1);
        assert!(state.terminal.consoles.unread.is_empty());
        state.close_pane("client");
        print(&mut state, 1);
        assert_eq!(Vec::from_iter(&state.terminal.consoles.unread), [&"client".into()]);
        state.switch_console("client");
        assert!(state.terminal.consoles.unread.is_empty());
    }

    #[test]
    fn exit_closes_an_extra_console_but_not_the_first() {
        let mut state = state();
        let report = host_query::LineReport { has_exited: true, ..Default::default() };
        state.reduce(TerminalEvent::Split);
        let extra = HostView { name: "controller-0:1".into(), ..HostView::default() };
        Rc::make_mut(&mut state.session.frame).hosts.push(extra);
        for call in [1, 2] {
            state.reduce(TerminalEvent::Typed("exit".into()));
            send(&mut state, call, "exit");
            state.reduce(Event::FromLab(FromLab::LineReport { call, report: report.clone() }));
            assert_eq!((shown(&state), state.console_names().len()), (vec!["client"], 2));
        }
    }

    #[test]
    fn only_a_typed_line_opens_the_pager_and_the_next_line_closes_it() {
        let mut state = state();
        let report =
            host_query::LineReport { paged: Some(Default::default()), ..Default::default() };
        for (call, is_typed) in [(1, false), (2, true), (3, false)] {
            if is_typed {
                state.reduce(TerminalEvent::Typed("less f".into()));
            }
            send(&mut state, call, "less f");
            state.reduce(Event::FromLab(FromLab::LineReport { call, report: report.clone() }));
            assert_eq!(state.terminal.pager.is_some(), is_typed);
        }
    }

    #[test]
    fn the_active_console_falls_back_to_an_existing_machine() {
        let mut state = Workbench::new(crate::session::params::parse(""));
        let hosts = vec![HostView { name: "controller-0".into(), ..HostView::default() }];
        let frame = Frame { hosts, ..Frame::default() };
        state.reduce(Event::FromLab(FromLab::Frame(Box::new(frame))));
        assert_eq!(&*state.terminal.consoles.host, "controller-0");
        assert_eq!(state.console_names().len(), 1);
    }

    #[test]
    fn a_scene_has_no_second_tab_for_its_first_machine_before_its_first_frame() {
        let mut params = crate::session::params::parse("");
        params.options.machines.push(session_input::MachineOptions {
            name: "controlplane".into(),
            ..Default::default()
        });
        assert_eq!(Workbench::new(params).console_names(), ["controlplane".into()]);
    }

    #[test]
    fn a_line_for_the_first_machine_is_in_its_tab_whatever_name_it_was_sent_to() {
        let mut state = Workbench::new(crate::session::params::parse(""));
        let send_to = |state: &mut Workbench, call, host: &str| {
            state.reduce(TerminalEvent::SwitchConsole(host.into()));
            state.reduce(TerminalEvent::LineSent { call, host: host.into(), line: "ls".into() });
        };
        let frame = || {
            let hosts = vec![HostView { name: "controlplane".into(), ..HostView::default() }];
            Event::FromLab(FromLab::Frame(Box::new(Frame { hosts, ..Frame::default() })))
        };

        for (call, host) in (1..).zip([HOST, "controlplane", HOST, "controlplane"]) {
            send_to(&mut state, call, host);
            state.reduce(frame());
            assert_eq!(state.terminal.console.blocks.len() as u64, call, "{host}");
            assert_eq!(state.console_names(), ["controlplane".into()]);
        }
    }

    #[test]
    fn a_line_that_was_typed_ahead_gets_the_prompt_at_which_it_runs() {
        let mut state = state();
        send(&mut state, 1, "ssh node");
        send(&mut state, 2, "hostname");
        let [machine, user, cwd] = ["node", "root", "/root"].map(String::from);
        let next_prompt = Some(host_query::ShellPrompt { machine, user, cwd });
        let report = host_query::LineReport { next_prompt, ..Default::default() };
        state.reduce(Event::FromLab(FromLab::LineReport { call: 1, report }));
        assert_eq!(state.terminal.console.blocks[1].prompt, "node:~$ ");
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

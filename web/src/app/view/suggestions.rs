//! The commands that a nearly empty terminal offers to try.

use crate::activity::state::State;
use crate::terminal::console::{Block, Console, has_failed};
use std::rc::Rc;

/// The suggestions disappear once the terminal has this many lines.
const LINES_MAX: usize = 14;
/// The characters that fit in one row of suggestions.
const ROW_CHARS: usize = 60;

/// Commands that suit the session and the current machine, and that have not been run yet.
pub(crate) fn suggestions(state: &State) -> Vec<String> {
    let is_reading = state
        .session
        .diagram
        .stable_frame
        .hosts
        .iter()
        .any(|it| it.name == *state.terminal.consoles.host && it.reading);
    if state.has_steps() || is_reading || !is_nearly_empty(&state.terminal.console) {
        return Vec::new();
    }
    let mut left = ROW_CHARS;
    let mut commands = candidates(state);
    commands.retain(|command| {
        let plain = command.split(" --endpoints").next();
        let was_run = |block: &Rc<Block>| {
            block.line == *command || (Some(block.line.as_str()) == plain && !has_failed(block))
        };
        let is_new = !state.terminal.console.blocks.iter().any(was_run);
        let is_offered = is_new && command.len() <= left;
        left -= if is_offered { command.len() } else { 0 };
        is_offered
    });
    commands
}

fn is_nearly_empty(console: &Console) -> bool {
    let lines = console.blocks.iter().map(|block| 1 + block.output.line_count());
    lines.sum::<usize>() < LINES_MAX
}

fn candidates(state: &State) -> Vec<String> {
    let options = &state.session.params.options;
    let hosts = &state.session.diagram.stable_frame.hosts;
    let tab = hosts.iter().find(|host| host.name == *state.terminal.consoles.host);
    let machine = tab.and_then(|tab| hosts.iter().find(|host| host.name == tab.at));
    let has = |unit: &str| machine.is_some_and(|it| it.services.iter().any(|own| own.0 == unit));
    let is_first = machine.zip(hosts.first()).is_some_and(|(own, first)| own.name == first.name);
    let commands: &[&str] = if options.kubernetes && is_first {
        &["k get pods -A", "k create deployment web --image=nginx", "k get nodes"]
    } else if has("kubelet.service") {
        &["crictl ps", "systemctl status kubelet"]
    } else if has("etcd.service") {
        &["systemctl status etcd", "journalctl -u etcd -n 5"]
    } else if !options.machines.is_empty() {
        &["systemctl list-unit-files", "lab status"]
    } else if options.members == 0 {
        &["lab status"]
    } else if state.terminal.console.blocks.iter().any(|it| it.line.contains("put colour")) {
        // The story has stored this key.
        &["etcdctl get colour", "etcdctl put colour white", "lab status"]
    } else if options.profile == "3.3" {
        // This release's etcdctl uses the v2 API by default.
        &["etcdctl set name Alice", "etcdctl get name", "etcdctl cluster-health"]
    } else if options.v2 {
        &[
            "ETCDCTL_API=2 etcdctl set name Bob",
            "etcdctl put name Alice",
            "ETCDCTL_API=2 etcdctl ls",
        ]
    } else {
        &[
            "etcdctl put name Alice",
            "etcdctl get name",
            "etcdctl endpoint status --cluster -w table",
        ]
    };
    let commands = commands.iter().map(|command| with_running_endpoint(command, state));
    let other = options.machines.get(1).filter(|_| is_first && !options.kubernetes);
    let login = other.map(|machine| format!("ssh {}", machine.name));
    login.into_iter().chain(commands).chain(["lab help".into()]).collect()
}

/// etcdctl calls the first member unless told otherwise, and that one may have been killed.
fn with_running_endpoint(command: &str, state: &State) -> String {
    let members = &state.session.diagram.stable_frame.members;
    let running = members.iter().position(|member| member.status == primitives::Status::Running);
    match running.filter(|at| *at > 0 && command.starts_with("etcdctl ")) {
        Some(at) if state.session.params.options.profile == "3.3" => command.replacen(
            ' ',
            &format!(" --endpoints=http://{} ", members[at].client_endpoint),
            1,
        ),
        Some(at) => format!("{command} --endpoints={}", members[at].client_endpoint),
        None => command.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::workbench::Event;
    use crate::activity::workbench::terminal::TerminalEvent;
    use frame::FromLab;
    use session_input::MachineOptions;
    use world_view::{Frame, HostView};

    #[test]
    fn suggestions_advance_as_they_are_run_and_end_when_the_terminal_fills() {
        let mut state = State::new(crate::session::params::parse(""));
        assert_eq!(suggestions(&state), ["etcdctl put name Alice", "etcdctl get name", "lab help"]);
        let line = "etcdctl put name Alice".into();
        state.reduce(TerminalEvent::LineSent { call: 1, host: "client".into(), line });
        let next = ["etcdctl get name", "etcdctl endpoint status --cluster -w table"];
        assert_eq!(suggestions(&state), next);
        state.console_for_call(1).print_stdout(1, &"line\n".repeat(LINES_MAX));
        assert!(suggestions(&state).is_empty());
    }

    #[test]
    fn a_cluster_that_serves_both_apis_suggests_both() {
        let state = State::new(crate::session::params::parse("?profile=3.5&v2=1"));
        assert_eq!(
            suggestions(&state),
            ["ETCDCTL_API=2 etcdctl set name Bob", "etcdctl put name Alice"]
        );
    }

    #[test]
    fn suggestions_suit_the_machine_and_are_absent_from_lessons() {
        let mut params = crate::session::params::parse("");
        let machine = |name: &str| MachineOptions {
            name: name.into(),
            address: String::new(),
            has_etcd: true,
        };
        params.options.machines = vec![machine("client"), machine("node01")];
        let mut state = State::new(params);
        let host = |name: &str, unit: &str| HostView {
            name: name.into(),
            at: name.into(),
            services: vec![(unit.into(), "active (running)".into())],
            ..HostView::default()
        };
        let hosts = vec![host("client", "ssh.service"), host("node01", "kubelet.service")];
        let frame = Frame { hosts, ..Frame::default() };
        state.reduce(Event::FromLab(FromLab::Frame(Box::new(frame))));
        assert_eq!(suggestions(&state)[0], "ssh node01");
        Rc::make_mut(&mut state.session.params).options.kubernetes = true;
        assert_eq!(suggestions(&state)[0], "k get pods -A");
        state.reduce(TerminalEvent::SwitchConsole("node01".into()));
        assert_eq!(suggestions(&state)[0], "crictl ps");
        state.activity =
            State::waiting(crate::activity::link::Link::lesson("v1"), &state.session.params)
                .activity;
        assert!(suggestions(&state).is_empty());
    }
}

//! Plans the next window: runs the world's own events and groups the due inputs by actor.

use std::collections::{BTreeMap, VecDeque};

use member::{Input, TICK_US};
use session_input::{Action, StepTarget};

use super::{Batch, Turn, Window, World, WorldEvent};
use crate::external_clients::ExternalClients;
use crate::external_clients::OwnerCommand;
use crate::messages::input_call_id;
use crate::network::Delivery;
use crate::queue::Event;
use crate::slot::Process;
use crate::{ActorId, HostCall, HostInput, MemberIndex, Micros};

impl World {
    /// Builds the next window, no wider than `width_us` or the lookahead and up to `limit`
    /// inclusive. `None` if no event is due by then.
    pub fn plan(&mut self, limit: Micros, width_us: Micros) -> Option<Window> {
        loop {
            let start = self.next_time().filter(|time| *time <= limit)?;
            self.record_metrics_before(start);

            // A fault changes the world for all actors, so it happens between two windows.
            let end = (start + width_us.clamp(1, self.lookahead_us())).min(limit + 1);
            match self.queue.next_action_before(end) {
                Some(action_us) if action_us == start => self.run_due_action(start),
                Some(action_us) => return Some(self.build_window(start, action_us)),
                None => return Some(self.build_window(start, end)),
            }
        }
    }

    /// Runs one of the world's own events. At their instant they come before any actor's.
    fn run_due_action(&mut self, start: Micros) {
        self.now = self.now.max(start.saturating_sub(1));
        match self.queue.pop_action(start) {
            Some(Event::Act { action, origin }) => self.run_action(start, action, origin),
            Some(Event::ReadDataDirs { host, call, paths }) => {
                self.reply_data_dirs(start, host, call, paths)
            }
            Some(Event::Delay(delay)) => self.start_delay(start, delay),
            Some(Event::ManualCommand { words, origin }) => self.run_command(start, words, origin),
            Some(Event::ManualStep) => self.run_manual_step(start),
            _ => {}
        }
    }

    /// Runs a `lab` command that is not an [`Action`].
    fn run_command(&mut self, start: Micros, words: Vec<String>, origin: HostCall) {
        let is_for_owner = session_input::is_live_command(&words)
            && (self.external_clients.is_some() || words[0] != "latency" || words.len() == 2);
        if is_for_owner {
            self.pass_to_owner(start, OwnerCommand::Words(words), origin);
        } else if session_input::is_question(&words) {
            self.send_facts(start, words, origin);
        } else {
            self.run_host_command(start, &words, origin);
        }
    }

    fn run_action(&mut self, start: Micros, action: Action, origin: Option<HostCall>) {
        if let Some(origin) = origin.filter(|_| self.external_clients.is_some()) {
            return self.pass_to_owner(start, OwnerCommand::Action(action), origin);
        }
        if origin.is_some_and(|client| self.begin_time_command(start, &action, client)) {
            return;
        }
        match &action {
            Action::Wait { .. } | Action::Settle => self.register_wait(start, action, origin),
            // Reply to the console first, because the action may pause time.
            action if action.is_about_time() && origin.is_some() => {
                self.send_lab_reply(start, origin, Ok(String::new()));
                let event = Event::Act { action: action.clone(), origin: None };
                self.queue.push(start + self.options.network.latency_us, None, event);
            }
            action if action.is_about_time() => self.push_notice(WorldEvent::Time(action.clone())),
            action => {
                let result = self.apply_action_at(start, action).map_err(|error| error.message);
                self.send_lab_reply(start, origin, result);
            }
        }
    }

    fn build_window(&mut self, start: Micros, end: Micros) -> Window {
        let mut window = Window { start, end, ..Window::default() };
        let mut members: BTreeMap<u16, Vec<Turn<Input>>> = BTreeMap::new();
        let mut hosts: BTreeMap<u16, Vec<Turn<HostInput>>> = BTreeMap::new();
        while let Some((time, actor, events)) = self.queue.pop_before(end) {
            // A forward step also ends at an event that reaches no actor.
            self.overview.record_step(StepTarget::Event, time);
            match actor {
                Some(ActorId::Member(to)) => {
                    let mut items = Vec::with_capacity(events.len());
                    for event in events {
                        items.extend(self.input_for_event(time, MemberIndex(to), event));
                    }
                    if !items.is_empty() {
                        members.entry(to).or_default().push(Turn { time, items });
                    }
                }
                Some(ActorId::Host(to)) => {
                    let items = self.host_inputs(to, events);
                    if !items.is_empty() {
                        hosts.entry(to).or_default().push(Turn { time, items });
                    }
                }
                None => unreachable!("a window ends before the world's next event"),
            }
        }

        // A host also runs for its own timers, without any input.
        for (actor, slot) in self.hosts.iter().enumerate() {
            if slot.next_wake.is_some_and(|wake| wake < end) {
                hosts.entry(actor as u16).or_default();
            }
        }

        window.members = members.into_iter().map(|(actor, turns)| Batch { actor, turns }).collect();
        window.hosts = hosts.into_iter().map(|(actor, turns)| Batch { actor, turns }).collect();
        window
    }

    fn host_inputs(&mut self, to: u16, events: VecDeque<Event>) -> Vec<HostInput> {
        let input = |event| match event {
            Event::Host(HostInput::Facts { call, words, facts, .. }) => {
                let inspections = self.recorder.inspections.clone();
                HostInput::Facts { call, words, facts, inspections }
            }
            Event::Host(input) => input,
            _ => unreachable!("a member's event for a host"),
        };
        let items = events.into_iter().map(input).collect();
        match &mut self.external_clients {
            Some(outside) => outside.intercept(to, items),
            None => items,
        }
    }

    /// The input that an event gives a member, if any. A tick also schedules the next one.
    fn input_for_event(&mut self, time: Micros, to: MemberIndex, event: Event) -> Option<Input> {
        match event {
            Event::Member { incarnation, from, input } => {
                self.filter_deliverable(time, to, incarnation, from, input)
            }
            Event::Tick { incarnation } => {
                let slot = &self.members[to];
                let runs = slot.process == Process::Running && self.manual.is_none();
                if slot.incarnation != incarnation {
                    return None;
                }
                let actor = Some(ActorId::from(to));
                self.queue.push(time + TICK_US, actor, Event::Tick { incarnation });
                runs.then_some(Input::Tick)
            }
            _ => unreachable!("a host's event for a member"),
        }
    }

    /// Returns the input unless the process has ended or is paused, or the link is cut or holds it.
    fn filter_deliverable(
        &mut self,
        time: Micros,
        to: MemberIndex,
        incarnation: u32,
        from: Option<ActorId>,
        input: Input,
    ) -> Option<Input> {
        let slot = &mut self.members[to];
        let alive = slot.incarnation == incarnation && slot.process.is_alive();
        if !alive {
            self.reject_input(time, input);
            return None;
        }

        // A partition also catches the messages that were already on their way.
        if let Some(from) = from
            && self.network.is_cut(from, ActorId::from(to))
        {
            // Raft messages are lost, but a client connection keeps its data.
            if matches!(from, ActorId::Host(_)) {
                let event = Event::Member { incarnation, from: Some(from), input };
                self.hold_in_flight(from, ActorId::from(to), event);
            }
            return None;
        }

        let target = ActorId::from(to);
        // A call's new data must not overtake what a process that has just resumed has yet to read.
        let is_behind_backlog = time <= slot.backlog_read_us
            && input_call_id(&input).is_some_and(|call| slot.backlog_calls.contains(&call));
        let backlog_us = is_behind_backlog.then_some(slot.backlog_read_us);
        let release_us = |from| self.network.release_time(time, from, target).or(backlog_us);
        if let Some(at) = from.and_then(release_us) {
            // Without a sender, it is not held a second time.
            self.queue.push(at, Some(target), Event::Member { incarnation, from: None, input });
            return None;
        }

        // A paused process reads its input when it resumes.
        if slot.process == Process::Paused {
            let is_full =
                self.external_clients.is_some() && ExternalClients::is_backlog_full(slot, &input);
            if !is_full {
                slot.backlog.push(input);
            }
            return None;
        }
        Some(input)
    }

    /// Handles input for an ended process: a new call is refused and other input is dropped.
    pub(super) fn reject_input(&mut self, time: Micros, input: Input) {
        let (Input::Call { call, .. } | Input::Open { call, .. }) = input else { return };
        let Some(open) = self.take_call(call) else { return };
        let host = ActorId::from(open.client.host);
        if let Delivery::Arrives(at) = self.network.send_on_connection(time, open.to, host) {
            let refused = HostInput::Refused { call: open.client.call };
            self.queue.push(at, Some(host), Event::Host(refused));
        }
    }
}

//! A session with all members in the caller's process, for native tests and `etcd-lab`.

use crate::console_output::KEPT_OUTPUT_BYTES;
use std::sync::Arc;

use cluster::{Batch, HostReply, Turn, run_member};
use host_query::{Completion, Survey};
use member::{Input, Member, MemberStatus, TokenProvider};
use session_input::SessionLog;
use store_report::{KeyQuery, KeyReply};

use crate::{Copier, Lab, LabEvent, Micros, stepping};

pub struct InProcess {
    lab: Lab,
    members: Vec<Option<Member>>,
    token_provider: Option<Arc<dyn TokenProvider>>,
    /// Each member's last status, shown after its process has ended.
    last_statuses: Vec<MemberStatus>,
    /// Inputs of each running member since its start, when they are wanted.
    recorded: Option<Vec<Vec<Turn<Input>>>>,
    /// Width of a window; the lookahead bounds it.
    width_us: Micros,
    events: Vec<LabEvent>,
    /// The size of the console output in `events`.
    output_bytes: usize,
    /// The last window brought a member a message.
    pub(crate) delivered_message: bool,
    /// A console paused the simulation. See [`InProcess::enter`].
    pub(crate) is_paused: bool,
    pub(crate) copier: Option<Copier>,
    /// Those of the trials that `lab why` has asked for.
    pub(crate) reports: Vec<bytes::Bytes>,
}

impl InProcess {
    pub fn new(lab: Lab) -> Self {
        let count = lab.world().member_count();
        let mut this = InProcess {
            lab,
            members: (0..count).map(|_| None).collect(),
            token_provider: None,
            last_statuses: vec![MemberStatus::default(); count],
            recorded: None,
            width_us: Micros::MAX,
            events: Vec::new(),
            output_bytes: 0,
            delivered_message: false,
            is_paused: false,
            copier: crate::copies::default_copier(),
            reports: Vec::new(),
        };
        this.process_lab_events();
        this
    }

    /// Keeps every member's inputs from here on. To be called before anything runs.
    pub fn record_inputs(&mut self) {
        self.recorded = Some(vec![Vec::new(); self.members.len()]);
    }

    /// Replaces simple tokens in all members. To be called before anything runs.
    pub fn set_token_provider(&mut self, provider: Arc<dyn TokenProvider>) {
        self.members.iter_mut().flatten().for_each(|it| it.set_token_provider(provider.clone()));
        self.token_provider = Some(provider);
    }

    /// Narrows the windows: 1 runs event by event. The run is the same.
    pub fn set_width_us(&mut self, width_us: Micros) {
        self.width_us = width_us;
    }

    pub fn lab(&self) -> &Lab {
        &self.lab
    }

    pub fn lab_mut(&mut self) -> &mut Lab {
        &mut self.lab
    }

    /// Hands the session over, with each running member's inputs so far.
    pub fn into_parts(self) -> (Lab, Vec<Vec<Turn<Input>>>) {
        (self.lab, self.recorded.unwrap_or_default())
    }

    /// Runs everything that is due up to and including `until`.
    pub fn run_until(&mut self, until: Micros) {
        while self.run_window(until) {}
        self.lab.idle_until(until);
    }

    /// Applies the inputs of a log with this session's options, and runs to its end. Returns the index
    /// of the first command line or action whose result differs from the recorded one.
    pub fn replay(&mut self, log: &SessionLog) -> Option<u32> {
        for input in log.inputs.iter().skip(self.lab.record().len()) {
            self.run_until(input.time_us);
            // A refused action has a result, and other refused inputs show in later results.
            let _ = self.lab.apply_recorded(input.what.clone());
        }
        self.run_until(log.end_us);
        let results = self.lab.results().iter().chain(self.lab.action_results());
        results.filter(|(index, result)| log.contradicts(**index, result)).map(|(at, _)| *at).min()
    }

    /// Runs one window, up to `until`. Returns false if no event is due.
    pub fn run_window(&mut self, until: Micros) -> bool {
        self.run_narrow_window(until, self.width_us)
    }

    /// The same with a window of at most `width_us`: 1 runs a single instant.
    pub(crate) fn run_narrow_window(&mut self, until: Micros, width_us: Micros) -> bool {
        self.process_lab_events();
        let window = self.lab.plan(until, width_us);
        self.process_lab_events();
        let Some(mut window) = window else { return self.run_due_trials() };
        self.delivered_message = stepping::brings_message(&window);
        let mut answers = Vec::with_capacity(window.members.len());
        for batch in std::mem::take(&mut window.members) {
            answers.push(self.run_batch(batch));
        }
        let hosts = self.lab.run_hosts(&mut window);
        self.lab.absorb(&window, answers, hosts);
        self.lab.catch_up();
        self.process_lab_events();
        self.run_due_trials();
        true
    }

    pub(crate) fn survey(&mut self) -> Survey {
        self.lab.survey(|actor, query| self.members[usize::from(actor)].as_ref()?.look(query))
    }

    fn run_batch(&mut self, batch: Batch<Input>) -> cluster::MemberAnswer {
        let at = usize::from(batch.actor);
        if let Some(recorded) = &mut self.recorded {
            recorded[at].extend(batch.turns.iter().cloned());
        }
        match &mut self.members[at] {
            Some(member) => run_member(member, batch),
            None => unreachable!("a batch for a member that does not run"),
        }
    }

    fn process_lab_events(&mut self) {
        for event in self.lab.take_events() {
            match event {
                LabEvent::MemberStarted { actor } => {
                    self.ensure_actor_slot(actor);
                    let member = self.members[usize::from(actor)].insert(Member::new());
                    self.token_provider.iter().for_each(|it| member.set_token_provider(it.clone()));
                    if let Some(recorded) = &mut self.recorded {
                        recorded[usize::from(actor)].clear();
                    }
                }
                LabEvent::MemberEnded { actor } => {
                    if let Some(member) = self.members[usize::from(actor)].take() {
                        self.last_statuses[usize::from(actor)] = member.status();
                    }
                }
                mut event => {
                    if let LabEvent::Output { text, .. } | LabEvent::Done { output: text, .. } =
                        &mut event
                    {
                        self.output_bytes = self.output_bytes.saturating_add(text.len());
                        if self.output_bytes > 2 * KEPT_OUTPUT_BYTES {
                            *text = String::new();
                        }
                    }
                    if !matches!(&event, LabEvent::Output { text, .. } if text.is_empty()) {
                        self.events.push(event);
                    }
                }
            }
        }
    }

    /// Members can be added at any time.
    fn ensure_actor_slot(&mut self, actor: u16) {
        let count = self.members.len().max(usize::from(actor) + 1);
        self.members.resize_with(count, || None);
        self.last_statuses.resize_with(count, MemberStatus::default);
        if let Some(recorded) = &mut self.recorded {
            recorded.resize_with(count, Vec::new);
        }
    }

    /// Takes the events since the last call, except members' starts and exits, which are handled
    /// here. Console output beyond 256 MiB since that call is left out.
    pub fn take_events(&mut self) -> Vec<LabEvent> {
        self.process_lab_events();
        self.output_bytes = 0;
        std::mem::take(&mut self.events)
    }

    /// Runs to the first leader, then on to a whole millisecond. The error names the time that
    /// passed without one.
    pub fn run_to_first_leader(&mut self, until: Micros) -> Result<Micros, String> {
        if self.lab.world().member_count() == 0 {
            // There can be no leader until the user starts a member.
            self.run_until(1000);
            return Ok(1000);
        }
        while self.lab.world().leader().is_none() {
            if !self.run_window(until) {
                return Err(format!("no leader within {} ms of virtual time", until / 1000));
            }
        }
        let leader_us = self.lab.now();
        self.run_until(leader_us.next_multiple_of(1000));
        Ok(leader_us)
    }

    /// Runs a console line to its end, for scripts and tests. None: still running at `until`.
    pub fn exec(&mut self, line: &str, until: Micros) -> Option<(i32, String)> {
        self.exec_on("client", line, until)
    }

    /// The same at another machine's console.
    pub fn exec_on(&mut self, host: &str, line: &str, until: Micros) -> Option<(i32, String)> {
        let exec = self.lab.try_exec(host, line).ok()?;
        loop {
            for event in self.take_events() {
                match event {
                    LabEvent::Done { exec: ended, code, output, .. } if ended == exec => {
                        return Some((code, output));
                    }
                    _ => {}
                }
            }
            if !self.run_window(until) {
                return None;
            }
        }
    }

    /// Reads the stored state of the leader or, without one, of the running member with the highest
    /// applied index. `None` while no member runs. Has no side effects.
    pub fn look(&self, look: &KeyQuery) -> Option<KeyReply> {
        let running =
            |actor: u16| self.members.get(usize::from(actor)).is_some_and(Option::is_some);
        let from = self.lab.world().best_informed(running)?;
        self.members[usize::from(from)].as_ref()?.look(look)
    }

    /// The key history and leases of the member that [`InProcess::look`] reads, with the watchers
    /// of its whole cluster. `None` while no member runs. Has no side effects.
    pub fn history(&self, query: &member::history::Query) -> Option<member::history::Report> {
        let member = |actor: u16| self.members.get(usize::from(actor)).and_then(Option::as_ref);
        let source = self.lab.world().best_informed(|actor| member(actor).is_some())?;
        let mut report = member(source)?.history(query, self.lab.now())?;
        let others = (0..self.members.len() as u16).filter(|actor| *actor != source);
        others
            .filter_map(|actor| member(actor)?.history(&query.watchers_only(), self.lab.now()))
            .for_each(|other| report.merge(other));
        report.add_lease_gains(&self.lab.world().lease_ages_us());
        Some(report)
    }

    /// The encoded memory and disk of one member, for the Inside view.
    pub fn inside(&mut self, query: &member::history::inside::Query) -> Vec<u8> {
        self.lab.catch_up();
        let actor = self.lab.world().member_named(&query.member).ok();
        let member = actor.and_then(|actor| self.members.get(usize::from(actor))?.as_ref());
        let memory = member.and_then(|it| it.read_memory(&query.keys, self.lab.now()));
        let memory = member::history::inside::Memory::encode(memory.as_ref());
        self.lab.world().complete_inside_report(actor, memory)
    }

    /// Tab completion for a position in a console line, as the page requests it.
    pub fn complete(&self, line: &str, cursor: u32) -> Completion {
        self.complete_at("client", line, cursor)
    }

    /// The same at another console.
    pub fn complete_at(&self, host: &str, line: &str, cursor: u32) -> Completion {
        let query = |key_reply| self.lab.ask_complete(host, line.to_string(), cursor, key_reply);
        let answer = match query(None) {
            HostReply::Need(look) => query(Some(Box::new(self.look(&look).unwrap_or_default()))),
            answer => answer,
        };
        match answer {
            HostReply::Completion(completion) => completion,
            _ => Completion::default(),
        }
    }

    pub fn statuses(&self) -> Vec<MemberStatus> {
        self.members
            .iter()
            .zip(&self.last_statuses)
            .map(|(member, last)| member.as_ref().map_or_else(|| last.clone(), Member::status))
            .collect()
    }
}

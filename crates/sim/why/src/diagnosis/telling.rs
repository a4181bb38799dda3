//! Adds findings to an explanation, and asks the machines about the world's faults.

use timeline::facts::{Fault, FaultKind, HostId, MemberIndex};

use super::{Finding, Fix, Machines, Program, code, peers, services};
use crate::draft::Draft;
use crate::{Exhibit, fill};

impl Draft<'_> {
    /// Returns false if there were none.
    pub(crate) fn tell(&mut self, findings: Vec<Finding>) -> bool {
        let has_findings = !findings.is_empty();
        self.wants_repair |= has_findings;
        findings.into_iter().for_each(|finding| self.tell_finding(finding));
        has_findings
    }

    /// Adds the console's tip for a program. Returns false if it has none.
    pub(crate) fn tell_tip(&mut self, program: Option<Program<'_>>) -> bool {
        let Some(tip) = program.and_then(Program::tip) else { return false };
        self.conclude(tip);
        true
    }

    fn tell_finding(&mut self, finding: Finding) {
        let Finding {
            text,
            notes,
            error,
            causes,
            faults,
            excerpts,
            chain,
            check,
            fix,
            is_implied,
            ..
        } = finding;
        // Several routes can end at the same broken link.
        if self.told.contains(&text) {
            return;
        }
        self.told.push(text.clone());
        let facts = self.facts;
        if !faults.is_empty() {
            let earlier = self.out.check.take();
            self.blame(&Vec::from_iter(faults.iter().map(|at| &facts.faults[*at])));
            self.out.check = earlier.or(self.out.check.take());
        }

        let exhibit = Exhibit { chain, excerpts };
        let mut last_line = None;
        for cause in causes {
            self.blame_line(cause.line.as_ref());
            if self
                .out
                .steps
                .iter()
                .all(|it| it.text != cause.text || it.state.time_us != cause.time_us)
            {
                let state = self.state_at(cause.time_us);
                let is_told = cause.line.is_some() && cause.line == last_line;
                last_line.clone_from(&cause.line);
                let step = if cause.is_creation || is_told {
                    self.step(&state, cause.text)
                } else {
                    self.main_step(&state, cause.text)
                };
                step.typed(cause.line.as_ref()).exhibit = Some(exhibit.clone());
            }
        }
        let is_quoted = error.is_empty() || text.values.contains(&code(&error));
        // The same fault on further machines gets a step, but would make the summary long.
        let is_alike = |it: &crate::Sentence| {
            it.template == text.template && it.values.len() > 3 && it.values[0] == text.values[0]
        };
        if let Some(place) = exhibit.chain.last().filter(|it| {
            it.1 == crate::LinkState::OtherCluster && self.out.summary.iter().any(is_alike)
        }) {
            self.conclude(fill("The same holds for {0}", &[&place.0]));
        }
        let step = if is_implied || self.out.summary.iter().any(is_alike) {
            self.step(&facts.now, text)
        } else {
            self.main_step(&facts.now, text)
        };
        step.detail = (!is_quoted).then(|| fill("The error: `{0}`", &[&code(&error)]));
        step.exhibit = Some(exhibit);
        self.conclude_all(notes);
        if check.is_some() && !self.has_own_check {
            self.out.check = check;
            self.has_own_check = true;
        }
        self.fixes.push(fix);
    }

    /// Tells what the machines know about a fault that is still in effect. Returns true if that
    /// replaces the fault's own step: a stop is beside the point once a start has failed.
    pub(crate) fn tell_diagnosis(&mut self, fault: &Fault) -> bool {
        let machines = self.machines.clone();
        let findings =
            if fault.repair.is_none() { machines.explain_fault(fault) } else { Default::default() };
        match &findings[..] {
            [] => {
                self.fixes.extend(fault.repair.is_none().then(|| machines.undo(fault)).flatten());
                false
            }
            [stop] if stop.is_plain_stop => {
                let is_told = self.told.contains(&stop.text);
                self.told.push(stop.text.clone());
                self.fixes.push(stop.fix.clone());
                is_told
            }
            _ => self.tell(findings),
        }
    }
}

impl Machines<'_> {
    fn explain_fault(&self, fault: &Fault) -> Vec<Finding> {
        let findings = match fault.kind {
            FaultKind::Down { member, .. } => {
                let server = self.member_program(member).filter(|it| !it.is_running());
                server.map(services::explain_down).unwrap_or_default()
            }
            FaultKind::PeerTls { link: (one, other), ref error } => {
                let findings =
                    self.member_program(one).map(|it| peers::explain_peer_tls(it, other));
                findings.into_iter().flatten().map(|it| it.with_tls_error(error)).collect()
            }
            FaultKind::Unstarted { id, .. } => {
                let members = MemberIndex::all()
                    .zip(&self.facts.members)
                    .filter(|it| self.facts.now.members[it.0].process.is_alive());
                let mut entries = members
                    .filter_map(|(at, it)| Some((at, it.peers.iter().find(|it| it.id == id)?)));
                entries
                    .next()
                    .map(|(at, peer)| peers::explain_peer(self, at, peer))
                    .unwrap_or_default()
            }
            _ => Vec::new(),
        };

        // Blaming a finding's own faults would lead back here.
        let is_clock = |at: &usize| matches!(self.facts.faults[*at].kind, FaultKind::Clock { .. });
        findings
            .into_iter()
            .map(|it| Finding {
                faults: it.faults.iter().copied().filter(is_clock).collect(),
                ..it
            })
            .collect()
    }

    /// The command that ends a fault. The outer `None` means that none is needed.
    fn undo(&self, fault: &Fault) -> Option<Option<Fix>> {
        let lab = |verb: &str, member: MemberIndex, rest: &str| {
            let name = &self.facts.members[member].name;
            Some(Fix::at_console(format!("lab {verb} {name}{rest}")).and(Fix::wait()))
        };
        Some(match fault.kind {
            FaultKind::Down { member, ref error, end, .. } => {
                let can_start = error.is_empty()
                    && end != crate::ProcessState::Removed
                    && self.member_program(member).is_none();
                lab("start", member, "")
                    .filter(|_| can_start && self.get(HostId::FIRST).address.is_empty())
            }
            FaultKind::Paused { member } => lab("resume", member, ""),
            FaultKind::SlowDisk { member, .. } | FaultKind::FullDisk { member, .. } => {
                lab("disk", member, " heal")
            }
            FaultKind::Partition { .. } => {
                Some(Fix::at_console("lab heal".into()).and(Fix::wait()))
            }
            FaultKind::Firewall { machine, .. } => {
                let machine = self.get(machine);
                let text = fill("It deletes all firewall rules of {0}", &[&machine.name()]);
                let open = ["iptables -P INPUT ACCEPT", "iptables -P OUTPUT ACCEPT", "iptables -F"];
                let has_policy = fault
                    .inputs
                    .iter()
                    .any(|it| it.command.contains("-P") || it.command.contains("restore"));
                let commands = open
                    .into_iter()
                    .skip(if has_policy { 0 } else { 2 })
                    .map(|it| Fix::on(machine, it.into()));
                commands.reduce(Fix::and).map(|it| it.and(Fix::wait()).destroying(text))
            }
            FaultKind::Clock { .. }
            | FaultKind::Timeout { .. }
            | FaultKind::Dropped { .. }
            | FaultKind::Latency { .. } => return None,
            _ => None,
        })
    }
}

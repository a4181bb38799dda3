//! Adds findings to an explanation: as its causes, or as also wrong.

use std::cell::RefMut;
use std::ops::{Deref, DerefMut};

use timeline::facts::{Call, Fault, FaultKind, HostId, MemberIndex, Run};
use why::draft::{Diagnoser, Draft};
use why_data::Exhibit;

use crate::machines::{Finding, Fix, Machines, Plan, Program, links, peers, pending, services};
use crate::{LinkState, code, fill};

/// A draft, with the machines that it is about.
pub(crate) struct Diagnosis<'d, 'f> {
    pub(crate) draft: &'d mut Draft<'f>,
    pub(crate) machines: &'f Machines<'f>,
}

impl<'f> Deref for Diagnosis<'_, 'f> {
    type Target = Draft<'f>;

    fn deref(&self) -> &Draft<'f> {
        self.draft
    }
}

impl<'f> DerefMut for Diagnosis<'_, 'f> {
    fn deref_mut(&mut self) -> &mut Draft<'f> {
        self.draft
    }
}

impl<'f> Diagnosis<'_, 'f> {
    pub(crate) fn plan(&self) -> RefMut<'f, Plan> {
        self.machines.plan.borrow_mut()
    }

    pub(crate) fn propose_repair(&mut self) {
        let plan = self.machines.plan.take();
        let proposal = plan.assemble(self.machines, self.out.command.as_ref(), &self.told);
        self.out.proposal = proposal.filter(|_| self.out.is_known);
    }

    /// Tells findings as causes. Returns false if there were none.
    pub(crate) fn tell(&mut self, findings: impl IntoIterator<Item = Finding>) -> bool {
        let has_findings = findings.into_iter().map(|it| self.tell_finding(it)).count() > 0;
        self.plan().is_wanted |= has_findings;
        has_findings
    }

    /// Tells the running members' edits that are not in effect, and that have this lower-case
    /// word. They show why an old value still holds, but have not caused it.
    pub(crate) fn tell_pending_edits(&mut self, word: &str) {
        let all = self.machines;
        let servers = all.running_members().filter_map(|at| all.member_program(at));
        let edits = servers.flat_map(pending::explain_pending).filter(|it| it.shows(&[word]));
        self.tell(edits.map(|it| Finding { causes: Vec::new(), fix: None, check: None, ..it }));
    }

    /// Lists the findings that are neither causes nor their consequences.
    pub(crate) fn list_as_also_wrong(&mut self, findings: Vec<Finding>) {
        for finding in findings.into_iter().filter(|it| it.state() != Some(LinkState::NoQuorum)) {
            let faults = finding.faults.iter().map(|at| &self.facts.faults[*at]);
            let inputs = faults.clone().flat_map(|it| &it.inputs);
            let causes = finding.causes.iter().filter(|it| !it.is_creation);
            let mut lines = causes.flat_map(|it| &it.line).chain(inputs);
            if self.told.contains(&finding.text) || lines.any(|it| self.out.causes.contains(it)) {
                continue;
            }
            // The text of such a finding only continues that of its cause.
            let text = match (finding.causes.first(), faults.clone().next()) {
                (Some(cause), _) if finding.is_plain_stop || finding.is_implied => {
                    cause.text.clone()
                }
                (_, Some(fault)) if finding.state() == Some(LinkState::Unreachable) => {
                    self.describe_fault(fault, &[]).0
                }
                _ => finding.text,
            };
            if !self.out.summary.contains(&text) && !self.out.also_wrong.contains(&text) {
                self.out.also_wrong.push(text);
            }
        }
    }

    /// Adds the console's tip for a program. Returns false if it has none.
    pub(crate) fn tell_tip(&mut self, program: Option<Program<'_>>) -> bool {
        let Some(tip) = program.and_then(Program::tip) else { return false };
        self.conclude(tip);
        true
    }

    /// Adds the tip, or else the sentence for the program's error. Returns false if there is neither.
    pub(crate) fn tell_rule(&mut self, program: Program<'_>) -> bool {
        let rule = program.tip().or_else(|| program.describe_error());
        rule.map(|it| self.conclude(it)).is_some()
    }

    fn tell_finding(&mut self, finding: Finding) {
        let Finding { text, notes, error, causes, faults, chain, excerpts, .. } = finding;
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
            let mut steps = self.out.steps.iter();
            if steps.all(|it| it.text != cause.text || it.state.time_us != cause.time_us) {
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
            it.state == LinkState::OtherCluster && self.out.summary.iter().any(is_alike)
        }) {
            self.conclude(fill("The same holds for {0}", &[&place.name]));
        }
        let step = if finding.is_implied || self.out.summary.iter().any(is_alike) {
            self.step(&facts.now, text)
        } else {
            self.main_step(&facts.now, text)
        };
        step.detail = (!is_quoted).then(|| fill("The error: `{0}`", &[&code(&error)]));
        step.exhibit = Some(exhibit);
        self.conclude_all(notes);
        if finding.check.is_some() && !self.has_own_check {
            self.out.check = finding.check;
            self.has_own_check = true;
        }
        self.plan().fixes.push(finding.fix);
    }
}

impl<'f> Diagnoser<'f> for Machines<'f> {
    /// A stop is beside the point once a start has failed.
    fn tell_fault(&'f self, draft: &mut Draft<'f>, fault: &Fault) -> bool {
        if fault.repair.is_some() {
            return false;
        }
        match &self.explain_fault(fault)[..] {
            [] => {
                let fix = self.undo(fault);
                self.plan.borrow_mut().fixes.extend(fix);
                false
            }
            [stop] if stop.is_plain_stop => {
                let is_told = draft.told.contains(&stop.text);
                draft.told.push(stop.text.clone());
                self.plan.borrow_mut().fixes.push(stop.fix.clone());
                is_told
            }
            findings => Diagnosis { draft, machines: self }.tell(findings.to_vec()),
        }
    }

    fn tell_leaderless(
        &'f self,
        draft: &mut Draft<'f>,
        member: MemberIndex,
        has_faults: bool,
    ) -> bool {
        let explain = if has_faults { peers::explain_peers } else { peers::explain_quorum };
        Diagnosis { draft, machines: self }.tell(explain(self, member))
    }

    fn tell_result(&'f self, draft: &mut Draft<'f>, run: &Run, call: &Call) {
        crate::reads::tell_result(&mut Diagnosis { draft, machines: self }, run, call);
    }

    fn certificate_name(&'f self, run: &Run) -> Option<&'f str> {
        self.program_of(run)?.certificate_name("cert")
    }
}

impl Machines<'_> {
    fn explain_fault(&self, fault: &Fault) -> Vec<Finding> {
        let mut findings = match fault.kind {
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
                let mut entries = self.running_members().filter_map(|at| {
                    Some((at, self.known(at).peers.iter().find(|it| it.id == id)?))
                });
                entries
                    .next()
                    .map(|(at, peer)| peers::explain_peer(self, at, peer))
                    .unwrap_or_default()
            }
            _ => Vec::new(),
        };

        // Blaming a finding's own faults would lead back here.
        let is_clock = |at: &usize| matches!(self.facts.faults[*at].kind, FaultKind::Clock { .. });
        findings.iter_mut().for_each(|it| it.faults.retain(is_clock));
        findings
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
            FaultKind::Firewall { machine, .. } => links::open_ports(self.get(machine), fault),
            FaultKind::Clock { .. }
            | FaultKind::Timeout { .. }
            | FaultKind::Dropped { .. }
            | FaultKind::Latency { .. } => return None,
            _ => None,
        })
    }
}

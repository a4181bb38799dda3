//! Writes the trial of a repair, and reads from its report whether to offer it and what it destroys.

use std::collections::BTreeSet;

use host_query::{Expectation, Survey, Trial, TrialLine, TrialReport, TrialStep};
use primitives::Micros;
use timeline::facts::{Answer, Facts, FaultKind, HostId, MemberIndex};
use why_data::inspection::{Change, File};
use why_data::{Explanation, Proposal, Repair};

use super::data::origin;
use super::files::{is_within, lines_only_in};
use super::finding::Restart;
use super::{ETCD, Machine, Machines, Program};
use crate::servers::{all_faults, diagnose_machine};
use crate::{Sentence, code, fill, quote, say, texts};

/// A server that starts before the one that it needs is started again only after a back-off.
const BOOT_PATIENCE_S: u32 = 90;
const NAMED_KEYS_MAX: usize = 3;
const OVERWRITES: &str = texts("It overwrites `{0}`");

/// The failed command must work after the repair, and again after a reboot of each machine whose
/// services it restarts. `is_endless` is true for a server or a watch.
pub(super) fn write(
    all: &Machines<'_>,
    repair: &Repair,
    restarts: &[(HostId, Restart)],
    is_endless: bool,
) -> Trial {
    let line = |machine: Option<Machine<'_>>, text: &str, expectation| {
        let machine = machine.map(|it| it.name().into());
        TrialStep::Line(TrialLine { machine, text: text.into(), expectation })
    };
    let first = all.get(HostId::FIRST);
    let ssh = |expectation| {
        (!first.address.is_empty()).then(|| line(Some(first), &ssh_check(all), expectation))
    };

    let mut steps = Vec::from_iter(ssh(Expectation::Anything));
    steps.extend([TrialStep::Survey, line(None, "set +e", Expectation::Anything)]);
    steps.extend(repair.commands.iter().map(|it| line(None, it, Expectation::Success)));
    let expectation = if is_endless { Expectation::NoFailure } else { Expectation::Success };
    steps.extend(repair.retry.iter().map(|it| line(None, it, expectation)));
    steps.push(TrialStep::Survey);
    steps.extend(ssh(Expectation::NoWorse { patience_s: 0 }));

    let reboots = all.iter().filter_map(|it| Some((it, reboot(it, restarts)?)));
    let reboots = Vec::from_iter(reboots.map(|it| line(Some(it.0), &it.1, Expectation::Anything)));
    if let Some(retry) = repair.retry.as_ref().filter(|_| !is_endless && !reboots.is_empty()) {
        // Many commands work only once, so their second result is the one to compare with.
        steps.push(line(None, retry, Expectation::Anything));
        steps.extend(reboots);
        steps.push(line(None, retry, Expectation::NoWorse { patience_s: BOOT_PATIENCE_S }));
    }
    Trial { steps }
}

/// Prints the machines that ssh does not reach, and fails if there are any.
fn ssh_check(all: &Machines<'_>) -> String {
    let names = all.facts.machines.join(" ");
    format!(
        "! echo $(for host in {names}; do ssh $host true &> /dev/null || echo $host; done) | grep ."
    )
}

/// `None` if the repair restarts none of its services, or if it runs a typed command, such as a login,
/// which nothing would start again.
fn reboot(machine: Machine<'_>, restarts: &[(HostId, Restart)]) -> Option<String> {
    let is_typed = |it: Program<'_>| {
        it.is_running()
            && it.run.author.line().is_some()
            && !it.shell_line().is_some_and(|it| it.is_question)
    };
    let own = restarts.iter().filter(|it| it.0 == machine.index).map(|it| &it.1);
    let has_services = own.clone().any(|it| !matches!(it, Restart::Line(_) | Restart::Cluster));
    (has_services && !machine.runs().any(is_typed)).then_some(())?;

    // It is not the repair's fault if a unit has never been enabled.
    let active = machine.inspection().units.iter().filter(|it| it.is_active).map(|it| &*it.name);
    let started = own.filter_map(|it| if let Restart::Unit(it) = it { Some(&**it) } else { None });
    let units = Vec::from_iter(BTreeSet::from_iter(active.chain(started))).join(" ");
    Some(format!("reboot; systemctl start --no-block {units}"))
}

/// Turns the explanation's proposal into a repair, or into the reason why there is none. `report` is the
/// encoded report of the proposal's trial, and is empty if that could not take place.
pub fn judge_repair(explanation: &mut Explanation, report: &[u8]) {
    let Some(proposal) = explanation.proposal.take() else { return };
    let report: TrialReport = primitives::decode(report).unwrap_or_default();
    let join = |first, second| say("{first}. {second}").with("first", first).with("second", second);
    let Ok(surveys) = <&[Survey; 2]>::try_from(&report.surveys[..]) else {
        explanation.withheld = Some(say(
            "The lab offers no repair, because it could not try one on a copy of this session",
        ));
        return;
    };
    match judge(&proposal, &report, surveys) {
        Ok(mut losses) => {
            // kubeadm renews all of its certificates at once.
            let overwritten = Vec::from_iter(losses.iter().filter(|it| it.template == OVERWRITES));
            if let [first, _, _, ..] = overwritten[..] {
                let all = fill(
                    "It overwrites {0} files, such as `{1}`",
                    &[&overwritten.len(), &first.values[0]],
                );
                losses.retain(|it| it.template != OVERWRITES);
                losses.push(all);
            }
            explanation.repair =
                Some(Repair { destroys: losses.into_iter().reduce(join), ..proposal.repair });
        }
        Err(harm) => {
            let text = say(
                "The lab has tried the likeliest repair on a copy of this session, and does not offer it",
            );
            explanation.withheld = Some(join(text, harm));
        }
    }
}

/// What the repair has destroyed.
///
/// # Errors
/// Why it must not be offered.
fn judge(
    proposal: &Proposal,
    report: &TrialReport,
    surveys: &[Survey; 2],
) -> Result<Vec<Sentence>, Sentence> {
    let facts: [Facts; 2] =
        surveys.each_ref().map(|it| primitives::decode(&it.facts).unwrap_or_default());
    let [old, new] = facts.each_ref().map(Machines::inspect);
    let copy = Tried { old: &old, new: &new, surveys };
    let retry = report.outcomes.iter().find(|it| Some(&it.text) == proposal.repair.retry.as_ref());
    let retry_us = retry.map_or(Micros::MAX, |it| it.began_us);

    copy.check_members(proposal)?;
    let mut losses = Vec::new();
    for machine in new.iter() {
        let is_new = |it: &Program<'_>| it.is_running() && it.run.began_us > copy.start_us();
        for server in machine.runs().filter(is_new).filter(|it| it.run.served_as.is_some()) {
            losses.extend(copy.check_data(server)?);
        }
        let is_own = |it: &&Change| (copy.start_us()..retry_us).contains(&it.time_us);
        for change in machine.inspection().changes.iter().filter(is_own) {
            losses.extend(copy.check_file(machine, change)?.filter(|it| !losses.contains(it)));
        }
    }

    let is_late = report.outcomes.last().is_some_and(|it| it.began_us >= new.facts.now.time_us);
    match &report.failed {
        Some(line) if *line == ssh_check(&old) => Err(say("It locked ssh out")),
        Some(_) if is_late => Err(say("It did not survive a reboot")),
        Some(line) => Err(fill("It failed at `{0}`", &[&quote(line.as_bytes())])),
        None => copy.check_result(proposal, retry_us).map(|()| losses),
    }
}

/// The copy before the repair, and after it and the failed command.
struct Tried<'m> {
    old: &'m Machines<'m>,
    new: &'m Machines<'m>,
    surveys: &'m [Survey; 2],
}

/// The machines of members that find another cluster at a peer's address.
fn splits(all: &Machines<'_>) -> BTreeSet<[HostId; 2]> {
    let pairs = all.running_members().flat_map(|at| {
        all.known(at).peers.iter().filter_map(move |peer| Some([at, peer.listener?]))
    });
    let is_split = |pair: &[MemberIndex; 2]| {
        let [one, other] = pair.map(|at| all.state(at).cluster_id);
        one != other && one != 0 && other != 0
    };
    let machines = pairs.filter(is_split).map(|pair| pair.map(|at| all.known(at).machine));
    machines.map(|[one, other]| [one.min(other), one.max(other)]).collect()
}

impl<'m> Tried<'m> {
    fn start_us(&self) -> Micros {
        self.old.facts.now.time_us
    }

    fn check_members(&self, proposal: &Proposal) -> Result<(), Sentence> {
        let Tried { old, new, .. } = *self;
        if !splits(new).is_subset(&splits(old)) {
            return Err(say("It split the members into separate clusters"));
        }

        let worked = old.running_members().filter(|at| old.state(*at).leader != 0);
        let has_ended = |at: MemberIndex| {
            let machine = old.known(at).machine;
            let before = worked.clone().filter(|it| old.known(*it).machine == machine).count();
            new.running_members().filter(|it| new.known(*it).machine == machine).count() < before
        };
        // Only a member that has a leader is sure to have the current list.
        let has_evicted = |at: MemberIndex| {
            let is_same = |it: &MemberIndex| old.state(*it).cluster_id == new.state(at).cluster_id;
            let own = MemberIndex::of(&old.facts.members).filter(|it| *it == at);
            let model = worked.clone().chain(own).find(is_same);
            model.is_some_and(|it| new.known(at).peers.len() < old.known(it).peers.len())
        };
        let mut serving = new.running_members().filter(|at| new.state(*at).leader != 0);
        let has_lost = worked.clone().any(has_ended) || serving.any(has_evicted);
        if has_lost && !proposal.may_end_member {
            Err(say("It cost the cluster a member"))
        } else {
            Ok(())
        }
    }

    /// Compares the data of a server that the trial has started with that of its predecessor.
    fn check_data(&self, server: Program<'m>) -> Result<Option<Sentence>, Sentence> {
        let is_predecessor = |it: &Program<'_>| {
            let is_same =
                !it.is_typed() && !server.is_typed() || it.value("name") == server.value("name");
            it.run.served_as.is_some() && it.run.began_us <= self.start_us() && is_same
        };
        let own = origin(server);
        let earlier = server.earlier().find(is_predecessor);
        let earlier =
            earlier.filter(|it| !it.is_running() && origin(*it).first.run != own.first.run);
        let is_member = |at: &MemberIndex| {
            self.old.known(*at).machine == server.machine.index
                && earlier.and_then(Program::data_dir) == Some(&self.old.known(*at).data_dir)
        };
        let Some(at) = MemberIndex::of(&self.old.facts.members).filter(is_member).last() else {
            return Ok(None);
        };

        let is_empty = own.first.had_data() == Some(false);
        let cluster_id = self.old.state(at).cluster_id;
        let has_joined = is_empty && own.first.value("initial-cluster-state") == "existing";
        let data = format!("{}/member", self.old.known(at).data_dir);
        let is_wiped = self.old.get(server.machine.index).file(&data).is_none();
        if has_joined
            && (is_wiped || server.run.served_as.is_some_and(|it| it.cluster_id == cluster_id))
        {
            let text =
                fill("{0} becomes a new member, and gets the cluster's data", &[&server.label()]);
            return Ok(Some(text));
        }

        // A member that was not running has no keys to list.
        let Some(store) = self.surveys[0].stores.get(usize::from(at)).and_then(Option::as_ref)
        else {
            let mut writes = self.old.facts.writes.iter().filter(|it| it.cluster_id == cluster_id);
            let has_keys =
                self.old.known(at).keys > 0 || writes.any(|it| !it.write.changes.is_empty());
            return match () {
                _ if !has_keys => Ok(None),
                _ if is_empty => Err(describe_empty_start(server)),
                _ => Ok(Some(fill(
                    "{0} no longer serves the data that it had last",
                    &[&server.label()],
                ))),
            };
        };
        let stores = self.surveys[1].stores.iter().flatten();
        let lost = store.ranges.iter().flat_map(|it| &it.pairs).filter(|old| {
            let mut found = stores.clone().flat_map(|it| &it.ranges).filter_map(|it| {
                Some(&it.pairs[it.pairs.binary_search_by(|it| it.key.cmp(&old.key)).ok()?])
            });
            old.lease == 0
                && !found.any(|it| {
                    it.create_revision != old.create_revision || it.mod_revision >= old.mod_revision
                })
        });
        let names = Vec::from_iter(lost.map(|it| quote(&it.key)));
        match names.len() {
            0 => Ok(None),
            _ if is_empty => Err(describe_empty_start(server)),
            count => Ok(Some(fill(
                "{0} loses keys that it serves now ({1} in all): `{2}`",
                &[&server.label(), &count, &names[..count.min(NAMED_KEYS_MAX)].join(", ")],
            ))),
        }
    }

    /// `machine` is the one after the trial.
    fn check_file(
        &self,
        machine: Machine<'m>,
        change: &Change,
    ) -> Result<Option<Sentence>, Sentence> {
        let before = self.old.get(machine.index);
        let path = &change.path;
        let refuse = |it: &File| {
            fill(
                "It changed `{0}` on {1}, which is not etcd's",
                &[&code(&it.path), &machine.name()],
            )
        };
        let has_new_owner = |it: &&File| {
            is_within(&it.path, path)
                && machine.file(&it.path).is_some_and(|new| new.owner != it.owner)
        };
        let mut files = before.inspection().files.iter();
        if let Some(file) = files.find(|it| has_new_owner(it) && !is_own(before, it)) {
            return Err(refuse(file));
        }

        let is_replaced = change.before.is_some() && change.moved_to.is_none();
        let Some(old) = before.file(path).filter(|it| is_replaced && !it.is_dir) else {
            return Ok(None);
        };
        let text = machine.file(path).map_or("", |it| &it.text);
        match &*change.program {
            "sed" if text.lines().count() < old.text.lines().count() => {
                let line = lines_only_in(&old.text, text).first().map(|it| code(it.text.trim()));
                Ok(line.map(|it| fill("It deletes `{0}` from `{1}`", &[&it, &code(path)])))
            }
            // The repair's own commands show these changes.
            "" | "sed" | "chown" | "chmod" | ETCD => Ok(None),
            _ if is_own(before, old) => Ok(Some(fill(OVERWRITES, &[&code(path)]))),
            _ => Err(refuse(old)),
        }
    }

    /// An exit status of 0 is not enough.
    fn check_result(&self, proposal: &Proposal, retry_us: Micros) -> Result<(), Sentence> {
        let Tried { old, new, .. } = *self;
        let restarted = proposal.restarted.iter().map(|at| new.get(*at));
        let is_broken = |it: Program<'_>| {
            it.run.began_us > self.start_us() && !(it.is_running() && it.run.served_as.is_some())
        };
        let has_crashed = new.facts.faults.iter().any(|it| {
            let FaultKind::Down { member, failed_start_us, .. } = it.kind else { return false };
            let is_new = failed_start_us.max(it.state.time_us) > self.start_us();
            is_new && it.repair.is_none() && new.member_program(member).is_none()
        });
        if restarted.clone().filter_map(|it| it.service(ETCD)).any(is_broken)
            || has_crashed && !proposal.may_end_member
        {
            return Err(say("etcd did not become ready"));
        }

        let requests = new.facts.runs.iter().filter(|it| it.began_us >= retry_us);
        let mut answers = requests.filter_map(|it| it.calls.back()?.answer.as_ref());
        let has_found_nothing = answers
            .any(|it| matches!(it, Answer::Ok { is_negative: true, .. }))
            || new.runs().any(|it| it.run.began_us >= retry_us && it.run.has_found_nothing);
        if proposal.needs_result && has_found_nothing {
            return Err(say("The command still found nothing"));
        }

        // Without a command to repeat, the machines must show that the faults are gone.
        if proposal.repair.retry.is_none() {
            let known = Vec::from_iter(all_faults(old).into_iter().map(|it| it.text));
            let mut faults = restarted.flat_map(diagnose_machine).map(|it| it.text);
            if faults.any(|it| proposal.faults.contains(&it) || !known.contains(&it)) {
                return Err(say("It left a fault"));
            }
        }
        Ok(())
    }
}

fn describe_empty_start(server: Program<'_>) -> Sentence {
    fill("It started {0} without its data", &[&server.label()])
}

/// Whether a file belongs to etcd or Kubernetes. A directory that the user has made is as good as its
/// files.
fn is_own(machine: Machine<'_>, file: &File) -> bool {
    let is_made =
        || machine.history(&file.path).first().is_some_and(|it| it.change.before.is_none());
    ["etcd", "kube", "/member"].iter().any(|it| file.path.contains(it))
        || file.key.is_some()
        || !file.certificates.is_empty()
        || file.is_dir && is_made()
}

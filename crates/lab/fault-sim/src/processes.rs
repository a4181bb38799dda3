//! Members as processes of one machine, which the world itself starts and stops.

use std::collections::BTreeMap;

use lab::EPOCH_US;
use lab::{InProcess, Lab};
use member::{MemberConfig, MemberInfo, PeerConfig, Profile};
use session_input::{Action, DiskFault, ProcessAction};

use super::faults::Fault;
use super::hosting::Hosting;
use super::rng::Rng;
use super::swarm::SwarmConfig;
use super::{KILL_JOINER_PERCENT, actor_of};

pub(crate) struct Processes {
    flags: MemberConfig,
    profile: Profile,
    rng: Rng,
    /// Added members by their peer URL, and whether they were started.
    added: BTreeMap<String, (u16, bool)>,
}

impl Processes {
    pub(crate) fn new(seed: u64, swarm: &SwarmConfig) -> Self {
        Processes {
            flags: swarm.flags.clone(),
            profile: Profile::parse(&swarm.session.profile).expect("a drawn profile is known"),
            rng: Rng::for_faults(seed, 3),
            added: BTreeMap::new(),
        }
    }

    /// Gives the process of a new member the `--initial-cluster` that its start needs, and names it.
    fn configure_joiner(
        run: &mut InProcess,
        actor: u16,
        members: &[MemberInfo],
        own: u64,
    ) -> String {
        let name = format!("m{}", actor + 1);
        let initial = members.iter().map(|other| PeerConfig {
            name: if other.id == own { name.clone() } else { other.name.clone() },
            peer_urls: other.peer_urls.clone(),
        });
        run.lab_mut().world_mut().set_initial_cluster(actor, initial.collect());
        name
    }

    /// Updates `--initial-cluster` for members killed before they joined, which cannot start with a
    /// stale one.
    fn reconfigure_joiner(&self, run: &mut InProcess, members: &[MemberInfo]) {
        for member in members.iter().filter(|member| !member.is_started()) {
            let added = member.peer_urls.first().and_then(|url| self.added.get(url));
            if let Some((actor, true)) = added.copied() {
                Self::configure_joiner(run, actor, members, member.id);
            }
        }
    }

    /// Adds a slot for a joining member.
    fn add_joiner(&mut self, run: &mut InProcess, url: &str) -> Option<u16> {
        let port: u16 = url.rsplit_once(':')?.1.parse().ok()?;
        let lab = run.lab_mut();
        let seed = lab.options().seed;
        let actor = lab.world().member_count() as u16;
        let client_port = port - 1;
        let config = MemberConfig {
            name: format!("m{}", actor + 1),
            advertise_client_urls: vec![format!("http://127.0.0.1:{client_port}")],
            profile: self.profile,
            seed,
            epoch_us: EPOCH_US,
            ..self.flags.clone()
        };
        let actor = lab.world_mut().add_joining_member(config, client_port);
        self.added.insert(url.to_string(), (actor, false));
        Some(actor)
    }

    /// Sometimes kills a new member while it is catching up.
    fn maybe_kill_joiner(&mut self, run: &mut InProcess, name: &str) {
        if !self.rng.roll_percent(KILL_JOINER_PERCENT) {
            return;
        }
        let now = run.lab().now();
        let kill_us = now + self.rng.in_range(10_000, 1_000_000);
        let world = run.lab_mut().world_mut();
        let act = |kind| Action::Member { kind, member: name.to_owned() };
        world.schedule(kill_us, act(ProcessAction::Kill));
        world.schedule(kill_us + self.rng.in_range(10_000, 2_000_000), act(ProcessAction::Start));
    }
}

impl Hosting for Processes {
    fn endpoints(&self, lab: &Lab) -> Vec<String> {
        lab.endpoints()
    }

    fn schedule_faults(&mut self, run: &mut InProcess, faults: Vec<Fault>) {
        let world = run.lab_mut().world_mut();
        faults.into_iter().for_each(|(time, action)| world.schedule(time, action));
    }

    fn destroy_members(&mut self, run: &mut InProcess, ids: Vec<u64>) {
        for id in ids {
            if let Some(at) = actor_of(run, id) {
                run.lab_mut().world_mut().lose_disk(at);
            }
        }
    }

    fn start_new_members(&mut self, run: &mut InProcess, members: &[MemberInfo]) {
        for member in members.iter().filter(|member| !member.is_started()) {
            let Some(url) = member.peer_urls.first() else { continue };
            let actor = match self.added.get(url) {
                Some((_, true)) => continue,
                Some((actor, false)) => *actor,
                None => match self.add_joiner(run, url) {
                    Some(actor) => actor,
                    None => continue,
                },
            };
            let name = Self::configure_joiner(run, actor, members, member.id);
            let start = Action::Member { kind: ProcessAction::Start, member: name.clone() };
            if run.lab_mut().try_act(&start).is_ok() {
                self.added.insert(url.clone(), (actor, true));
                self.maybe_kill_joiner(run, &name);
            }
        }
    }

    fn heal(&mut self, run: &mut InProcess, members: &[MemberInfo]) {
        self.reconfigure_joiner(run, members);
        let lab = run.lab_mut();
        lab.world_mut().end_crashes();
        let _ = lab.try_act(&Action::Heal);
        for number in 1..=lab.world().member_count() {
            let member = format!("m{number}");
            // An action that does not apply is refused, as intended.
            let _ = lab
                .try_act(&Action::Member { kind: ProcessAction::Resume, member: member.clone() });
            let heal = DiskFault::Heal;
            let _ = lab.try_act(&Action::Disk { member: member.clone(), fault: heal });
            let _ = lab.try_act(&Action::Member { kind: ProcessAction::Start, member });
        }
    }

    fn joined_count(&self) -> u32 {
        self.added.values().filter(|(_, started)| *started).count() as u32
    }
}

//! Members as systemd services on separate machines, run by simulated operators. They install,
//! start, stop and upgrade etcd, rebuild lost machines, and sometimes set a clock wrong.
//!
//! Each machine has its member's name, such as `m1`.

use std::collections::BTreeMap;

use lab::{InProcess, Lab, Micros};
use member::MemberInfo;
use session_input::{Action, DiskFault, MachineOptions, ProcessAction, SessionOptions};

use super::faults::Fault;
use super::hosting::Hosting;
use super::rng::Rng;
use super::swarm::SwarmConfig;
use super::{KILL_JOINER_PERCENT, SimOptions, actor_of};

/// Machines without a member at first.
const SPARE_MACHINES: u32 = 2;
/// The releases of a rolling upgrade, in order.
const RELEASES: [&str; 2] = ["3.5.37", "3.6.17"];
/// A member that has not joined after this long gets an updated `--initial-cluster`.
const TIMEOUT_US: Micros = 8_000_000;
/// Time for a removed member to send its last messages.
const REMOVAL_GRACE_US: Micros = 3_000_000;
const DAY_S: i64 = 86_400;

/// A machine that can run a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct MemberMachine {
    pub(crate) name: String,
    pub(crate) address: String,
    /// Whether members use peer TLS.
    pub(crate) has_tls: bool,
}

impl MemberMachine {
    /// The member's peer URL, with the machine's address or name.
    pub(crate) fn peer_url(&self, by_name: bool) -> String {
        let host = if by_name { &self.name } else { &self.address };
        format!("{}://{host}:2380", if self.has_tls { "https" } else { "http" })
    }

    pub(crate) fn matches_peer_urls(&self, urls: &[String]) -> bool {
        urls.iter().any(|url| [false, true].iter().any(|by_name| self.peer_url(*by_name) == *url))
    }

    fn client_url(&self) -> String {
        format!("http://{}:2379", self.address)
    }
}

/// A client and these machines, with nothing on them but etcd's programs.
pub(crate) fn build(session: &mut SessionOptions, has_tls: bool) -> Vec<MemberMachine> {
    let place = |number| {
        let name = format!("m{number}");
        let address = format!("10.240.0.{}", 10 + number);
        MemberMachine { name, address, has_tls }
    };
    let places: Vec<MemberMachine> = (1..=session.members + SPARE_MACHINES).map(place).collect();
    let machine = |name: &str, address: &str| MachineOptions {
        name: name.into(),
        address: address.into(),
        has_etcd: true,
    };
    session.machines = vec![machine("client", "10.240.0.5")];
    session.machines.extend(places.iter().map(|place| machine(&place.name, &place.address)));
    places
}

enum PlannedAction {
    Act(Action),
    /// A machine and a line to enter at its console.
    Type(String, String),
    /// The release to install from now on.
    Release(&'static str),
}

pub(crate) struct Machines {
    machines: Vec<MemberMachine>,
    /// How many of them have a member at first.
    members: usize,
    /// The pending actions, by time and planning order.
    planned_actions: BTreeMap<(Micros, u64), PlannedAction>,
    planned: u64,
    /// How long systemd waits before it starts a member again.
    restart_ms: u64,
    release: Option<&'static str>,
    /// Each machine's clock skew.
    skews_s: BTreeMap<String, i64>,
    /// When each machine's member was removed.
    removed_us: BTreeMap<String, Micros>,
    /// Added members, and when each last got its `--initial-cluster`.
    joined: BTreeMap<u64, Micros>,
    rng: Rng,
}

impl Machines {
    pub(crate) fn new(
        options: SimOptions,
        swarm: &SwarmConfig,
        machines: Vec<MemberMachine>,
    ) -> Self {
        let mut rng = Rng::for_faults(options.seed, 5);
        let mut this = Machines {
            members: swarm.session.members as usize,
            machines,
            planned_actions: BTreeMap::new(),
            planned: 0,
            restart_ms: rng.pick(&[0, 1, 100, 1_000, 3_000]),
            release: None,
            skews_s: BTreeMap::new(),
            removed_us: BTreeMap::new(),
            joined: BTreeMap::new(),
            rng,
        };
        if this.machines[0].has_tls {
            this.schedule_line(1, "client", this.certificates_script());
        }
        let all: Vec<(String, String)> = this.machines[..this.members]
            .iter()
            .map(|place| (place.name.clone(), place.peer_url(false)))
            .collect();
        for at in 0..this.members {
            let name = this.machines[at].name.clone();
            this.schedule_line(1, &name, this.install_script(at, &all, false));
        }
        if options.upgrades {
            this.plan_upgrades(options.duration_us);
        }
        this.plan_skews(options.duration_us);
        this
    }

    fn schedule(&mut self, time: Micros, planned_action: PlannedAction) {
        self.planned += 1;
        self.planned_actions.insert((time, self.planned), planned_action);
    }

    fn schedule_line(&mut self, time: Micros, machine: &str, line: String) {
        self.schedule(time, PlannedAction::Type(machine.into(), line));
    }

    /// The script that creates a CA and a certificate per machine, on the client.
    fn certificates_script(&self) -> String {
        let hosts = self.machines.iter().map(|place| format!("{}={}", place.name, place.address));
        let hosts: Vec<String> = hosts.collect();
        format!(
            "mkdir -p pki; cd pki\n\
             echo '{{\"CN\": \"etcd-ca\"}}' > ca.json\n\
             cfssl gencert -initca ca.json 2>/dev/null | cfssljson -bare ca\n\
             for m in {}; do\n\
             echo '{{\"CN\": \"'${{m%=*}}'\", \"hosts\": [\"'${{m%=*}}'\", \"'${{m#*=}}'\"]}}' > m.json\n\
             cfssl gencert -ca ca.pem -ca-key ca-key.pem m.json 2>/dev/null | cfssljson -bare ${{m%=*}}\n\
             done\n\
             cd",
            hosts.join(" ")
        )
    }

    /// The script that sets up a member on a machine. A new member starts with an empty directory.
    /// One that has already begun to join keeps its data, since it may have voted.
    fn install_script(&self, at: usize, all: &[(String, String)], joins: bool) -> String {
        let place = &self.machines[at];
        let MemberMachine { name, address, .. } = place;
        let own_url = all.iter().find(|(other, _)| other == name).map(|(_, url)| url.clone());
        let all: Vec<String> = all.iter().map(|(name, url)| format!("{name}={url}")).collect();
        let mut before = String::new();
        let mut flags = String::new();
        if place.has_tls {
            before = format!(
                "mkdir -p /etc/etcd\n\
                 until scp -q client:pki/ca.pem client:pki/{name}.pem client:pki/{name}-key.pem /etc/etcd/ \
                 2>/dev/null; do sleep 0.5; done\n"
            );
            flags = format!(
                "--peer-cert-file /etc/etcd/{name}.pem --peer-key-file /etc/etcd/{name}-key.pem \
                 --peer-trusted-ca-file /etc/etcd/ca.pem --peer-client-cert-auth"
            );
        }
        format!(
            "{before}cat > /etc/systemd/system/etcd.service <<'END'\n\
             [Unit]\n\
             Description=etcd\n\
             StartLimitIntervalSec=0\n\
             [Service]\n\
             Type=notify\n\
             ExecStart=/usr/bin/etcd --name {name} --data-dir /var/lib/etcd {flags} \\\n\
             \x20 --listen-peer-urls {} --initial-advertise-peer-urls {} \\\n\
             \x20 --listen-client-urls {client} --advertise-client-urls {client} \\\n\
             \x20 --initial-cluster {} --initial-cluster-state {}\n\
             Restart=always\n\
             RestartSec={}ms\n\
             TimeoutStopSec=1\n\
             [Install]\n\
             WantedBy=multi-user.target\n\
             END\n\
             systemctl daemon-reload\n\
             systemctl restart --no-block etcd",
            format_args!("{}://{address}:2380", if place.has_tls { "https" } else { "http" }),
            own_url.unwrap_or_else(|| place.peer_url(false)),
            all.join(","),
            if joins { "existing" } else { "new" },
            self.restart_ms,
            client = place.client_url(),
        )
    }

    /// A rolling upgrade over the whole run, by the archive of each release.
    fn plan_upgrades(&mut self, duration_us: Micros) {
        let steps = (RELEASES.len() * self.machines.len()) as u64;
        let pause_us = duration_us / (steps + 1);
        let mut time = pause_us;
        for release in RELEASES {
            self.schedule(time, PlannedAction::Release(release));
            for at in 0..self.machines.len() {
                let name = self.machines[at].name.clone();
                let line =
                    format!("{}\nsystemctl restart --no-block etcd", download_command(release));
                self.schedule_line(time, &name, line);
                time += pause_us;
            }
        }
    }

    /// Clocks that are wrong for a while, by seconds or by more than a certificate lives.
    fn plan_skews(&mut self, duration_us: Micros) {
        let mut time = 3_000_000;
        loop {
            time += self.rng.in_range(1_000_000, 15_000_000);
            if time >= duration_us {
                return;
            }
            let name =
                self.machines[self.rng.below(self.machines.len() as u64) as usize].name.clone();
            let by_s = self.rng.pick(&[-5, 2, 60, -3_600, DAY_S, 400 * DAY_S, -2 * DAY_S]);
            let cure_us = time + self.rng.in_range(100_000, 6_000_000);
            let clock = |by_s| PlannedAction::Act(Action::Clock { machine: name.clone(), by_s });
            self.schedule(time, clock(by_s));
            self.schedule(cure_us, clock(-by_s));
        }
    }

    fn apply_action(&mut self, run: &mut InProcess, action: &Action) {
        // An action that does not apply is refused, as intended.
        let done = run.lab_mut().try_act(action).is_ok();
        match action {
            Action::Clock { machine, by_s } if done => {
                *self.skews_s.entry(machine.clone()).or_default() += by_s;
            }
            Action::Lose { machine } => drop(self.skews_s.remove(machine)),
            _ => {}
        }
    }
}

/// The command that installs a release over the existing binaries.
fn download_command(release: &str) -> String {
    format!(
        "cd /tmp; wget -q https://github.com/etcd-io/etcd/releases/download/v{release}/etcd-v{release}-linux-amd64.tar.gz \
         && tar -xf etcd-v{release}-linux-amd64.tar.gz && install etcd-v{release}-linux-amd64/etcd* /usr/bin/; cd"
    )
}

impl Hosting for Machines {
    fn endpoints(&self, _: &Lab) -> Vec<String> {
        self.machines[..self.members]
            .iter()
            .map(|place| format!("{}:2379", place.address))
            .collect()
    }

    /// Starts and stops go through `systemctl`. Other faults are applied directly.
    fn schedule_faults(&mut self, _: &mut InProcess, faults: Vec<Fault>) {
        for (time, action) in faults {
            let verb = match &action {
                Action::Member { kind: ProcessAction::Start, member } => {
                    Some(("start", member.clone()))
                }
                Action::Member { kind: ProcessAction::Stop, member } => {
                    Some(("stop", member.clone()))
                }
                _ => None,
            };
            match verb {
                Some((verb, machine)) => {
                    self.schedule_line(time, &machine, format!("systemctl {verb} --no-block etcd"));
                }
                None => self.schedule(time, PlannedAction::Act(action)),
            }
        }
    }

    fn next_action_us(&self) -> Option<Micros> {
        self.planned_actions.first_key_value().map(|((time, _), _)| *time)
    }

    fn run_due_actions(&mut self, run: &mut InProcess) {
        let now = run.lab().now();
        while let Some(entry) =
            self.planned_actions.first_entry().filter(|entry| entry.key().0 <= now)
        {
            match entry.remove() {
                PlannedAction::Act(action) => self.apply_action(run, &action),
                PlannedAction::Type(machine, line) => {
                    run.lab_mut().try_exec(&machine, &line).expect("the machines are known");
                }
                PlannedAction::Release(release) => self.release = Some(release),
            }
        }
        // Console output is discarded.
        run.take_events();
    }

    fn destroy_members(&mut self, run: &mut InProcess, ids: Vec<u64>) {
        for id in ids {
            if let Some(at) = actor_of(run, id) {
                let machine = run.lab().world().name(cluster::ActorId::Member(at)).to_string();
                self.apply_action(run, &Action::Lose { machine });
            }
        }
    }

    fn start_new_members(&mut self, run: &mut InProcess, members: &[MemberInfo]) {
        let now = run.lab().now();
        for member in members.iter().filter(|member| !member.is_started()) {
            let reported_us = self.joined.get(&member.id).copied();
            if reported_us.is_some_and(|reported_us| now < reported_us + TIMEOUT_US) {
                continue;
            }
            let found =
                self.machines.iter().position(|place| place.matches_peer_urls(&member.peer_urls));
            // The first members have no names either before they have published them.
            let Some(at) =
                found.filter(|at| reported_us.is_some() || !self.is_initial_member(*at, member))
            else {
                continue;
            };
            let name = self.machines[at].name.clone();
            let known = |other: &MemberInfo| {
                let own = if other.id == member.id { &name } else { &other.name };
                other.peer_urls.first().map(|url| (own.clone(), url.clone()))
            };
            let all: Vec<(String, String)> = members.iter().filter_map(known).collect();
            let mut lines = Vec::new();
            // As in etcd, a joining member takes its id from the first peer that answers. A peer
            // that lags still lists the removed member with this URL, and that id is refused.
            if reported_us.is_none() || actor_of(run, member.id).is_none() {
                lines.push("systemctl stop etcd 2>/dev/null; rm -rf /var/lib/etcd".to_string());
            }
            if reported_us.is_none() {
                lines.extend(self.release.map(download_command));
                if self.rng.roll_percent(KILL_JOINER_PERCENT) {
                    let kill = Action::Member { kind: ProcessAction::Kill, member: name.clone() };
                    let kill_us = now + self.rng.in_range(10_000, 1_000_000);
                    self.schedule(kill_us, PlannedAction::Act(kill));
                }
            }
            lines.push(self.install_script(at, &all, true));
            self.joined.insert(member.id, now);
            self.schedule_line(now, &name, lines.join("\n"));
        }
        self.stop_removed(run, members);
        self.run_due_actions(run);
    }

    fn heal(&mut self, run: &mut InProcess, members: &[MemberInfo]) {
        self.planned_actions.clear();
        run.lab_mut().world_mut().end_crashes();
        self.apply_action(run, &Action::Heal);
        for (machine, by_s) in std::mem::take(&mut self.skews_s) {
            self.apply_action(run, &Action::Clock { machine, by_s: -by_s });
        }
        self.skews_s.clear();
        let now = run.lab().now();
        for place in self.machines.clone() {
            let member = place.name.clone();
            self.apply_action(
                run,
                &Action::Member { kind: ProcessAction::Resume, member: member.clone() },
            );
            self.apply_action(run, &Action::Disk { member, fault: DiskFault::Heal });
            if members.iter().any(|member| place.matches_peer_urls(&member.peer_urls)) {
                self.schedule_line(now, &place.name, "systemctl start --no-block etcd".into());
            }
        }
        self.joined.values_mut().for_each(|reported_us| *reported_us = 0);
        self.start_new_members(run, members);
    }

    fn joined_count(&self) -> u32 {
        self.joined.len() as u32
    }
}

impl Machines {
    /// Whether this is an initial member, which starts without the operator.
    fn is_initial_member(&self, at: usize, member: &MemberInfo) -> bool {
        let urls = [self.machines[at].peer_url(false)];
        at < self.members && member::id::member_id(&urls, "etcd-cluster", None) == member.id
    }

    /// Stops removed members, which would otherwise restart and fail forever. Waits first, because
    /// a removed leader must still replicate its removal, or the last member would wait for its
    /// vote.
    fn stop_removed(&mut self, run: &InProcess, members: &[MemberInfo]) {
        if members.is_empty() {
            return;
        }
        let world = run.lab().world();
        let now = run.lab().now();
        for place in self.machines.clone() {
            let Ok(at) = world.member_named(&place.name) else { continue };
            if members.iter().any(|member| place.matches_peer_urls(&member.peer_urls)) {
                self.removed_us.remove(&place.name);
                continue;
            }
            let removed_us = *self.removed_us.entry(place.name.clone()).or_insert(now);
            if now > removed_us + REMOVAL_GRACE_US && world.process(at).is_alive() {
                self.schedule_line(now, &place.name, "systemctl stop --no-block etcd".into());
            }
        }
    }
}

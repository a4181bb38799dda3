//! The failure domains of a cluster: its zones, and the machines that also run an API server.

use host_query::command_line::quote;
use primitives::{Status, plural, texts};
use world_view::{HostView, MemberView};

use super::commands::Site;
use super::{Change, Context, Forecast, Seats};
use crate::cluster::ConfigRole;
use crate::quorum::{describe_fatal_zones, zone_losses};

/// The zones that the view suggests. With fewer than three, one of them holds the quorum or half of it.
const ZONE_NAMES: [&str; 3] = ["a", "b", "c"];

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Zones {
    pub all: Vec<Zone>,
    /// The labels and the commands that spread the members over zones, or move one.
    pub moves: Vec<(String, String)>,
    /// A placement that would survive any one zone, if this one does not.
    pub advice: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Zone {
    pub name: String,
    /// The voters that are up without it.
    pub up_without: usize,
}

/// The line that puts members into `count` zones, in turn.
pub fn spread_command(names: &[String], count: usize) -> String {
    let zones = ZONE_NAMES.iter().take(count.min(names.len())).enumerate();
    let lines = zones.map(|(at, zone)| zone_command(zone, names.iter().skip(at).step_by(count)));
    Vec::from_iter(lines).join("; ")
}

fn zone_command<'n>(zone: &str, names: impl Iterator<Item = &'n String>) -> String {
    format!(
        "lab zone {} {}",
        quote(zone),
        quote(&Vec::from_iter(names.map(String::as_str)).join(","))
    )
}

pub(super) fn has_api_server(host: &HostView) -> bool {
    host.listens.iter().any(|it| it.ends_with(":6443"))
}

impl Context<'_> {
    fn listed_members(&self) -> impl Iterator<Item = &MemberView> + Clone {
        let members = self.cluster.members.iter().copied();
        members.filter(|it| self.cluster.config_role(it) != ConfigRole::Removed)
    }

    fn members_in<'s>(&'s self, zone: &'s str) -> impl Iterator<Item = &'s MemberView> + Clone {
        self.listed_members().filter(move |it| it.zone == zone)
    }

    pub(super) fn zones(&self, seats: &Seats) -> Zones {
        let language = self.language;
        let losses = zone_losses(self.cluster);
        let names = Vec::from_iter(self.listed_members().map(|it| it.name.clone()));
        let mut targets = Vec::from_iter(losses.iter().map(|it| it.0));
        let unused = ZONE_NAMES.into_iter().find(|it| !targets.contains(it));
        targets.extend(unused.filter(|_| (1..ZONE_NAMES.len()).contains(&losses.len())));

        let mut moves = Vec::new();
        if losses.is_empty() && names.len() > 1 {
            moves.extend((2..=names.len().min(ZONE_NAMES.len())).map(|count| {
                (language.fill("Spread over {0} zones", &[&count]), spread_command(&names, count))
            }));
        }
        for member in self.listed_members() {
            moves.extend(targets.iter().filter(|it| **it != member.zone).map(|zone| {
                let names = self.members_in(zone).chain([member]).map(|it| &it.name);
                (language.fill("{0} to zone {1}", &[&member.name, zone]), zone_command(zone, names))
            }));
        }

        let voters = seats.voters.len();
        let sizes = [2, 1, 0].map(|extra| (voters + extra) / ZONE_NAMES.len());
        let can_help = voters - sizes[0] >= seats.needed && seats.up == voters;
        let text = texts(
            "With {0}, {1} and {2} members in three zones, it would survive any one of them.",
        );
        let advice = describe_fatal_zones(self.cluster, language).filter(|_| can_help);
        Zones {
            all: losses.iter().map(|it| Zone { name: it.0.into(), up_without: it.1 }).collect(),
            moves,
            advice: advice.map(|_| language.fill(text, &[&sizes[0], &sizes[1], &sizes[2]])),
        }
    }

    /// The headline of a healthy cluster with zones.
    pub(super) fn describe_zones(&self, seats: &Seats) -> Option<(String, String)> {
        let language = self.language;
        let (zone, up) = zone_losses(self.cluster).into_iter().min_by_key(|it| it.1)?;
        let spare = seats.up.saturating_sub(seats.needed) as u64;
        let text = match describe_fatal_zones(self.cluster, language) {
            None => language.fill("The cluster survives the loss of any one zone", &[]),
            Some(zones) if spare == 0 => {
                language.fill("The cluster does not survive the loss of {0}", &[&zones])
            }
            Some(zones) => language.fill(
                plural(
                    spare,
                    "The cluster survives {0} failure, but not the loss of {1}",
                    "The cluster survives {0} failures, but not the loss of {1}",
                ),
                &[&spare, &zones],
            ),
        };
        let detail = texts("A quorum needs {0} of {1} voters, and zone {2} holds {3}.");
        Some((
            text,
            language.fill(detail, &[&seats.needed, &seats.voters.len(), &zone, &(seats.up - up)]),
        ))
    }

    /// The kubelet would start a failed member again, so its zone is cut off instead.
    pub(super) fn fail_zone(&self, zone: &str) -> Option<Forecast> {
        let running = self.members_in(zone).filter(|it| it.status == Status::Running);
        let is_inside = |name: &String| self.members_in(zone).any(|it| it.name == *name);
        running.clone().next()?;
        let (change, command) = match self.site() {
            Site::Playground | Site::ByHand => {
                (Change::FailZone, format!("lab kill {}", quote(zone)))
            }
            Site::Systemd => {
                let commands = running.filter_map(|it| Some(self.fault_command(it)?.1));
                (Change::FailZone, Vec::from_iter(commands).join("; "))
            }
            Site::Kubeadm => {
                let others = self.listed_members().filter(|it| it.zone != zone).map(|it| &*it.name);
                let others = Some(Vec::from_iter(others).join(",")).filter(|it| !it.is_empty())?;
                (Change::CutZone, format!("lab cut {}", quote(&format!("{zone}|{others}"))))
            }
        };

        let reason = texts("All members of a zone fail together, and still count for the quorum.");
        let forecast = self.forecast(change, None, command, reason, |frame| {
            if change == Change::CutZone {
                frame
                    .links
                    .iter_mut()
                    .for_each(|it| it.cut |= is_inside(&it.from) != is_inside(&it.to));
            } else {
                let own = frame.members.iter_mut().filter(|it| is_inside(&it.name));
                own.for_each(|it| it.status = Status::Stopped);
            }
        });
        Some(Forecast {
            label: self.language.fill(change.labels()[1], &[&zone]),
            name: zone.into(),
            ..forecast
        })
    }

    /// The machines that run an API server and no member, as with external etcd.
    pub(super) fn separate_control_planes(&self) -> Vec<String> {
        let is_separate =
            |host: &&HostView| self.listed_members().all(|it| it.machine != host.name);
        let hosts = self.frame.hosts.iter().filter(|it| has_api_server(it)).filter(is_separate);
        hosts.map(|it| it.name.clone()).collect()
    }
}

//! `settle`, `wait` and `status`.
//!
//! A leader learns of a lost quorum only after an election timeout, so its state proves nothing. As
//! with `etcdctl endpoint health`, a member is healthy if a linearizable read through it succeeds and
//! no alarm is active.

use std::time::Duration;

use cluster::{ALL_CLIENTS, Process};
use proto::etcdserverpb::RangeRequest;
use proto::method::kv::RANGE;
use serde_json::{Value, json};
use session_input::Action;
use store_report::KeyQuery;
use tokio::time::{sleep, timeout};

use super::Output;
use super::arguments::Arguments;
use crate::admin::{self, POLL_INTERVAL};
use crate::driver::{Driver, Handle};

/// A read that was sent to a lost leader would otherwise wait for etcd's whole request timeout.
const READ_TIMEOUT: Duration = Duration::from_secs(3);
/// A check takes a few milliseconds, and even `--timeout 0` allows for one.
const TIMEOUT_MIN: Duration = Duration::from_millis(200);

/// Waits for one member, or for all that run.
pub(super) async fn wait(
    driver: &Handle,
    target: Option<String>,
    limit: Option<Duration>,
) -> Output {
    let mut reason = String::new();
    let attempts = async {
        'attempt: loop {
            if !reason.is_empty() {
                sleep(POLL_INTERVAL).await;
            }
            let target = target.clone();
            let readers = match driver.run(move |it| find_readers(it, target.as_deref())).await? {
                Ok(readers) => readers,
                Err(obstacle) => {
                    reason = obstacle;
                    continue;
                }
            };
            for (member, name) in readers {
                reason = format!("a read through {name} does not succeed");
                let request = RangeRequest { key: "health".into(), ..Default::default() };
                if !matches!(
                    timeout(READ_TIMEOUT, admin::call(driver, member, RANGE, &request)).await,
                    Ok(Ok(_))
                ) {
                    continue 'attempt;
                }
            }
            return Ok(String::new());
        }
    };
    let limit = limit.unwrap_or(Duration::MAX);
    timeout(limit.max(TIMEOUT_MIN), attempts)
        .await
        .unwrap_or_else(|_| Err(format!("not healthy after {limit:?}: {reason}")))
}

/// The members to read through, with their names, or else an obstacle that may pass.
type Readers = Result<Vec<(u16, String)>, String>;

fn find_readers(driver: &Driver, target: Option<&str>) -> Result<Readers, String> {
    let world = driver.world();
    let all = 0..world.member_count() as u16;
    let mut client = ALL_CLIENTS;
    let members: Vec<u16> = match target {
        None => all.filter(|it| world.process(*it) == Process::Running).collect(),
        Some("leader") => world.leader().into_iter().collect(),
        Some(target) => {
            let suffix = format!(":{}", world.port_by_target(target)?);
            let is_at = |client, member| {
                driver.ports.url(client, member).is_some_and(|url| url.ends_with(&suffix))
            };
            let mut clients = [ALL_CLIENTS].into_iter().chain(driver.clients.names());
            client =
                clients.find(|client| all.clone().any(|it| is_at(client, it))).unwrap_or(client);
            all.filter(|it| is_at(client, *it))
                .max_by_key(|it| world.process(*it).is_alive())
                .into_iter()
                .collect()
        }
    };
    if members.is_empty() {
        return Ok(Err(
            target.map_or("no member is running".into(), |it| format!("{it} is not running"))
        ));
    }
    if let Some((_, alarm)) =
        driver.cluster.look(&KeyQuery::default()).and_then(|mut it| it.alarms.pop())
    {
        return Ok(Err(format!("the alarm {alarm} is active")));
    }
    let reader = |member: u16| {
        let name = driver.member_name(member);
        let is_cut = world
            .client_cuts()
            .iter()
            .any(|cut| cut.member == member && [client, ALL_CLIENTS].contains(&&*cut.client));
        driver.ports.server.check_ports(member).map_err(|why| format!("{name} {why}"))?;
        match world.process(member) {
            Process::Running if is_cut => Err(format!("{name} is cut off from {client}")),
            Process::Running if world.facts(member).leader == 0 => {
                Err(format!("{name} has no leader"))
            }
            // A learner serves no linearizable reads, so its leader proves the quorum.
            Process::Running if is_learner(driver, member) => match world.leader() {
                Some(leader) if world.is_healthy(member) => Ok((leader, name)),
                _ => Err(format!("{name} is behind the leader")),
            },
            Process::Running => Ok((member, name)),
            _ => Err(format!("{name} is not running")),
        }
    };
    Ok(members.into_iter().map(reader).collect())
}

pub(super) fn is_learner(driver: &Driver, member: u16) -> bool {
    let world = driver.world();
    world.membership(member).iter().any(|it| it.is_learner && it.id == world.member_id(member))
}

pub(super) fn status(driver: &mut Driver, mut arguments: Arguments) -> Output {
    let is_json = arguments.switch("--json");
    arguments.finish()?;
    let mut faults = driver.faults();
    faults.extend(driver.world().disk_faults());
    let offset_s = driver.clock_offset_s();
    faults.extend((offset_s != 0).then(|| format!("clock client {offset_s:+}s")));
    if !is_json {
        let faults: String = faults.iter().map(|fault| format!("fault: {fault}\n")).collect();
        return Ok(driver.world_mut().try_act(&Action::Status)? + &faults);
    }
    let world = driver.world();
    let frame = world.view(&driver.cluster.statuses(), 0);
    let describe = |member: u16| {
        let facts = world.facts(member);
        json!({
            "name": driver.member_name(member),
            "id": format!("{:x}", world.member_id(member)),
            "endpoint": driver.ports.url(ALL_CLIENTS, member),
            "state": frame.members.get(usize::from(member)).map(|it| it.status.as_str()),
            "role": world.process(member).is_alive().then(|| facts.role.as_str()),
            "learner": is_learner(driver, member),
            "term": facts.term,
            "applied": facts.applied,
        })
    };
    let cuts = frame.links.iter().filter(|link| link.cut).cloned().chain(world.blackhole_links());
    Ok(json!({
        "leader": world.leader().map(|leader| driver.member_name(leader)),
        "members": Value::from_iter(driver.members().into_iter().map(describe)),
        "clients": Value::from_iter(driver.clients.names()),
        "cuts": Value::from_iter(cuts.map(|link| format!("{}>{}", link.from, link.to))),
        "faults": faults,
    })
    .to_string())
}

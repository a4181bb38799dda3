//! `expire`, `compact`, `snapshot` and `restore`.

use bytes::Bytes;
use member::{PeerConfig, Restore};
use proto::etcdserverpb::{
    CompactionRequest, LeaseRevokeRequest, RangeRequest, SnapshotRequest, SnapshotResponse,
};
use proto::{error, method};
use raft_rules::Control;
use session_input::ProcessAction;
use store_report::{KeyQuery, KeyReply};

use super::Output;
use super::arguments::{Arguments, parse_number};
use super::members::signal;
use crate::admin::{POLL_INTERVAL, call_leader};
use crate::driver::{Driver, Handle};
use crate::faults::Filter;
use crate::messages::decode;

/// The leader's revision and leases, including every write that has been acknowledged.
async fn current_state(driver: &Handle) -> Result<KeyReply, String> {
    call_leader(
        driver,
        method::kv::RANGE,
        &RangeRequest { key: "health".into(), ..Default::default() },
    )
    .await?;
    let state = driver.run(|it| it.cluster.look(&KeyQuery { leases: true, ..Default::default() }));
    state.await.ok_or("no member is running".into())
}

/// Gives the followers a moment to apply what the leader has. One that is cut off never does.
pub(super) async fn wait_for_followers(driver: &Handle) {
    let applied = driver
        .run(|it| it.world().leader().map_or(0, |leader| it.world().facts(leader).applied))
        .await;
    let is_behind = move |driver: &mut Driver| {
        let world = driver.world();
        driver
            .members()
            .into_iter()
            .any(|it| world.process(it).is_alive() && world.facts(it).applied < applied)
    };
    for _ in 0..10 {
        if driver.run(is_behind).await {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

pub(super) async fn expire(driver: &Handle, mut arguments: Arguments) -> Output {
    const OPERANDS: &str = "'lease ID', 'leases' or 'tokens'";
    let id = match arguments.required(OPERANDS)?.as_str() {
        "tokens" => {
            arguments.finish()?;
            if driver.run(|it| it.tokens.is_some()).await {
                return Err(
                    "a JWT ends only with its TTL; move the clock, as in 'clock client +5m'".into(),
                );
            }
            // A follower may not have assigned the newest token yet.
            wait_for_followers(driver).await;
            driver.run(expire_tokens).await;
            return Ok(String::new());
        }
        "lease" => Some(
            arguments
                .operand()
                .ok_or("expire lease needs an id; 'expire leases' takes --client and --key")?,
        ),
        "leases" => None,
        _ => return Err(format!("expire needs {OPERANDS}")),
    };
    let read_filter = move |driver: &mut Driver| {
        let filter = Filter {
            client: arguments.client(driver)?,
            key: arguments.key()?,
            ..Filter::default()
        };
        arguments.finish().map(|()| (filter, driver.calls.lease_holders.clone()))
    };
    let (filter, holders) = driver.run(read_filter).await?;
    let mut leases = current_state(driver).await?.leases;
    if let Some(text) = id {
        // etcdctl prints ids in hexadecimal, and client libraries in decimal.
        let mut readings =
            [16, 10].into_iter().filter_map(|radix| i64::from_str_radix(&text, radix).ok());
        let id = readings.find(|id| leases.iter().any(|lease| lease.id == *id));
        leases.retain(|lease| Some(lease.id) == id);
    }
    leases.retain(|lease| {
        filter.matches_connection(holders.get(&lease.id).map_or("", |it| it), "")
            && filter.matches_keys(lease.keys.iter().map(|key| &key[..]))
    });
    if leases.is_empty() {
        return Err("no lease matches".into());
    }
    // When a lease expires, etcd's leader proposes this same request.
    let mut revocations = tokio::task::JoinSet::new();
    for id in leases.iter().map(|lease| lease.id) {
        let driver = driver.clone();
        revocations.spawn(async move {
            call_leader(&driver, method::lease::LEASE_REVOKE, &LeaseRevokeRequest { id })
                .await
                .err()
        });
    }
    let mut errors = revocations.join_all().await.into_iter().flatten();
    errors.find(|it| *it != error::lease_not_found().message).map_or(Ok(()), Err)?;
    wait_for_followers(driver).await;
    Ok(leases.iter().map(|lease| format!("lease {:016x} expired\n", lease.id)).collect())
}

fn expire_tokens(driver: &mut Driver) {
    for member in 0..driver.world().member_count() as u16 {
        driver.world_mut().tell_member(member, member::Input::Control(Control::ExpireTokens));
    }
}

pub(super) async fn compact(driver: &Handle, mut arguments: Arguments) -> Output {
    let wanted = arguments.operand().as_deref().map(parse_number).transpose()?;
    arguments.finish()?;
    let state = current_state(driver).await?;
    let revision = wanted.map_or(state.revision, |it| it as i64);
    if revision != state.compact_revision {
        call_leader(driver, method::kv::COMPACT, &CompactionRequest { revision, physical: true })
            .await?;
        wait_for_followers(driver).await;
    }
    Ok(format!("compacted revision {revision}"))
}

pub(super) async fn snapshot(driver: &Handle, arguments: Arguments) -> Output {
    arguments.finish()?;
    current_state(driver).await?;
    let chunks = call_leader(driver, method::maintenance::SNAPSHOT, &SnapshotRequest {}).await?;
    let blobs: Vec<Bytes> = chunks.iter().map(|it| decode::<SnapshotResponse>(it).blob).collect();
    let database = member::snapshot_db(&blobs.concat().into(), false)?;
    driver.run(|driver| driver.snapshot = Some(database)).await;
    Ok("snapshot saved".into())
}

/// Kills all members, and starts them on directories that `etcdutl snapshot restore` would make.
pub(super) fn restore(driver: &mut Driver, mut arguments: Arguments) -> Output {
    let bump_revision = arguments.parsed("--bump-revision", parse_number)?.unwrap_or(0);
    arguments.finish()?;
    let database = driver.snapshot.as_ref().ok_or("there is no snapshot; run 'snapshot' first")?;
    let members = driver.members();
    let configs = || members.iter().map(|member| driver.world().member_config(*member));
    let peers: Vec<_> = configs()
        .map(|it| PeerConfig { name: it.name.clone(), peer_urls: it.peer_urls().into() })
        .collect();
    let directories = configs().map(|config| {
        let flags = Restore {
            name: config.name.clone(),
            initial_cluster: peers.clone(),
            initial_cluster_token: driver.world().member_config(0).initial_cluster_token.clone(),
            initial_advertise_peer_urls: config.peer_urls().into(),
            profile: config.profile,
            bump_revision,
        };
        member::restore(database, &flags)
    });
    let directories: Vec<_> = directories.collect::<Result<_, _>>()?;
    for (member, directory) in members.iter().zip(directories) {
        if driver.world().process(*member).is_alive() {
            signal(driver, *member, ProcessAction::Kill)?;
        }
        driver.world_mut().replace_data(*member, &directory.files);
    }
    members.into_iter().map(|member| signal(driver, member, ProcessAction::Start)).collect()
}

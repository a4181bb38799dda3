//! `etcdctl endpoint health|status|hashkv`, each of `--endpoints` or, with `--cluster`, of all
//! client URLs in the member list.

use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::{
    AlarmMember, AlarmType, HashKvResponse, RangeRequest, RangeResponse, StatusResponse,
};
use proto::{Profile, error, method};

use super::{alarm, member};
use crate::client::{Client, Config, Deadline, Retry};
use crate::exit::Exit;
use crate::printers::{Health, Reply};
use crate::process::Invocation;
use crate::system::LocalFuture;
use crate::task;
use golang::duration::format_ns;

/// Any key will do: the check is that a linearizable read succeeds.
const HEALTH_KEY: &[u8] = b"health";

/// Asks all endpoints at once; they are listed as their answers come in.
pub(super) async fn health(mut invocation: Invocation<'_>) -> Result<(), Exit> {
    invocation.set_flags_from_env()?;
    let display = invocation.printer()?;
    let config = invocation.client_config().await?;
    let endpoints = resolve_endpoints(&invocation).await?;
    let config = invocation.with_tls(config)?;
    let probes: Vec<LocalFuture<'_, Health>> = endpoints
        .into_iter()
        .map(|endpoint| {
            Box::pin(probe_health(&invocation, endpoint, &config)) as LocalFuture<'_, _>
        })
        .collect();
    let list = task::join_unordered(probes).await;
    display.print(&invocation, &Reply::Health(&list))?;
    if list.iter().any(|health| !health.error.is_empty()) {
        return Err(Exit::error("unhealthy cluster"));
    }
    Ok(())
}

async fn probe_health(invocation: &Invocation<'_>, endpoint: String, config: &Config) -> Health {
    let system = invocation.system;
    let config = Config { endpoints: vec![endpoint.clone()], has_logger: true, ..config.clone() };
    let client = match Client::new(system, config).await {
        Ok(client) => client,
        Err(exit) => {
            let error = exit.line.unwrap_or_default();
            return Health { endpoint, healthy: false, took: String::new(), error };
        }
    };
    let started_us = system.now_us();
    let request = RangeRequest { key: HEALTH_KEY.into(), ..RangeRequest::default() };
    let deadline = invocation.deadline();
    let result: Result<RangeResponse, _> =
        client.call(deadline, method::kv::RANGE, &request, Retry::Repeatable).await;
    let took_ns = (system.now_us() - started_us).saturating_mul(1_000);
    let took = format_ns(i64::try_from(took_ns).unwrap_or(i64::MAX));
    // A permission error went through consensus, so it also proves health.
    let failure = result.err().filter(|why| !why.has_status(&error::permission_denied()));
    let error = match failure {
        Some(why) => why.to_string(),
        None if invocation.profile() <= Profile::V3_4 => String::new(),
        None => describe_alarms(&client, deadline).await,
    };
    Health { endpoint, healthy: error.is_empty(), took, error }
}

/// Describes the active alarms, which make an endpoint unhealthy from 3.5 on.
async fn describe_alarms(client: &Client<'_>, deadline: Deadline) -> String {
    let all = AlarmMember::default();
    let Ok(reply) = alarm::send_alarm_request(client, deadline, AlarmAction::Get, all).await else {
        return "Unable to fetch the alarm list".to_string();
    };
    let name = |alarm: &AlarmMember| match AlarmType::try_from(alarm.alarm) {
        Ok(AlarmType::Nospace) => "NOSPACE ",
        Ok(AlarmType::Corrupt) => "CORRUPT ",
        _ => "UNKNOWN ",
    };
    let names: String = reply.alarms.iter().map(name).collect();
    if names.is_empty() { names } else { format!("Active Alarm(s): {names}") }
}

/// Asks one endpoint after the other; those that fail are named on standard error.
pub(super) async fn status(mut invocation: Invocation<'_>) -> Result<(), Exit> {
    let (client, display) = invocation.client_and_printer().await?;
    let mut list: Vec<(String, StatusResponse)> = Vec::new();
    let mut failed = false;
    for endpoint in resolve_endpoints(&invocation).await? {
        match client.status(invocation.deadline(), &endpoint).await {
            Ok(reply) => list.push((endpoint, reply)),
            Err(error) => {
                failed = true;
                invocation.print_stderr(format!(
                    "Failed to get the status of endpoint {endpoint} ({error})\n"
                ));
            }
        }
    }
    display.print(&invocation, &Reply::Status(&list))?;
    if failed { Err(Exit::silent(1)) } else { Ok(()) }
}

/// As `status`; the last failure is the command's error.
pub(super) async fn hash_kv(mut invocation: Invocation<'_>) -> Result<(), Exit> {
    let (client, display) = invocation.client_and_printer().await?;
    let mut list: Vec<(String, HashKvResponse)> = Vec::new();
    let mut last_error = None;
    for endpoint in resolve_endpoints(&invocation).await? {
        let revision = invocation.flags.int("rev");
        match client.hash_kv(invocation.deadline(), &endpoint, revision).await {
            Ok(reply) => list.push((endpoint, reply)),
            Err(error) => {
                invocation.print_stderr(format!(
                    "Failed to get the hash of endpoint {endpoint} ({error})\n"
                ));
                last_error = Some(error);
            }
        }
    }
    display.print(&invocation, &Reply::HashKv(&list))?;
    last_error.map_or(Ok(()), |error| Err(Exit::error(error)))
}

/// The endpoints to ask: those of the flags, or with `--cluster` those of the member list, which
/// needs a login only in 3.7.
pub(super) async fn resolve_endpoints(invocation: &Invocation<'_>) -> Result<Vec<String>, Exit> {
    let config = invocation.config_without_login()?;
    if !invocation.flags.bool("cluster") {
        // Unlike the client, the real tool does not trim these.
        return Ok(invocation.flags.slice("endpoints"));
    }
    let logs_in = invocation.profile() >= Profile::V3_7;
    let config =
        invocation.with_tls(if logs_in { invocation.client_config().await? } else { config })?;
    // The tool turns any failure here into exit 1.
    let client = Client::new(invocation.system, config).await;
    let client = client.map_err(|exit| Exit { code: 1, ..exit })?;
    let reply = member::fetch_members(&client, invocation.deadline(), invocation.profile()).await;
    let members = reply.map_err(|error| {
        let message = "failed to fetch endpoints from etcd cluster member list";
        Exit::error(format!("{message}: {error}"))
    })?;
    Ok(members.members.into_iter().flat_map(|member| member.client_ur_ls).collect())
}

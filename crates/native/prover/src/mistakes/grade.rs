//! Grades an answer of `lab why`, and tries its repair.

use std::collections::BTreeSet;

use lab::{InProcess, KeyQuery, KeyQueryRange};
use serde_json::Value;
use world_view::MemberView;

use super::generate::Mistake;
use super::{enter, on_copy, twin};

/// No answer may blame this edit, which precedes every mistake.
pub(super) const HARMLESS: &str = "reviewed";
pub const GRADES: [&str; 4] = ["sufficient", "shallow", "unknown", "false"];
/// Kubernetes removes these keys by itself.
const TRANSIENT_KEYS: [&str; 4] = ["/events/", "leases/", "/pods/", "/certificatesigningrequests/"];

pub(super) fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

pub(super) fn blames_bystander(answer: &Value) -> bool {
    let blamed = answer["causes"].to_string();
    blamed.contains(twin::MARK) || (blamed + &answer["files"].to_string()).contains(HARMLESS)
}

/// `causes` are the entries that the answer blames, in their original spelling.
pub(super) fn grade(mistake: &Mistake, answer: &Value, causes: &BTreeSet<&str>) -> &'static str {
    let texts = list(&answer["steps"]).map(|it| it["text"].to_string());
    let told =
        String::from_iter(texts) + &answer["summary"].to_string() + &answer["files"].to_string();
    let points = mistake.entries.iter().any(|it| causes.contains(&**it))
        || mistake.clues.iter().any(|it| told.contains(it));
    match (answer["is_known"] == true, points) {
        (false, _) => "unknown",
        (true, false) => "shallow",
        (true, true) => "sufficient",
    }
}

/// The cluster ID of the best informed member, and its keys.
fn served_keys(session: &InProcess) -> Option<(u64, BTreeSet<String>)> {
    let all = KeyQueryRange {
        key: vec![0],
        range_end: vec![0],
        limit: u32::MAX,
        keys_only: true,
        ..KeyQueryRange::default()
    };
    let reply = session.look(&KeyQuery { ranges: vec![all], ..KeyQuery::default() })?;
    let pairs = reply.ranges.iter().flat_map(|it| &it.pairs);
    let keys = pairs.map(|it| String::from_utf8_lossy(&it.key).into_owned());
    Some((
        reply.cluster_id,
        keys.filter(|key| !TRANSIENT_KEYS.iter().any(|it| key.contains(it))).collect(),
    ))
}

/// The number of running members that a member of another cluster has in its list.
fn count_strangers(session: &InProcess) -> usize {
    let mut members = session.lab().frame(&session.statuses(), 0).members;
    members.retain(|it| it.status == primitives::Status::Running && it.cluster_id != 0);
    let is_stranger = |own: &&MemberView| {
        let others = members.iter().filter(|it| it.cluster_id != own.cluster_id);
        others.flat_map(|it| &it.peers).any(|it| it.name == own.name)
    };
    members.iter().filter(is_stranger).count()
}

/// Whether the last of the lines succeeds after a reboot of all machines.
pub(super) fn works_after_reboot(
    session: &mut InProcess,
    machines: &[&str],
    lines: &[&str],
) -> bool {
    let (_, console) = enter(session, "hostname");
    // Many procedures never enable their units.
    let reboot = "systemctl is-active -q etcd && systemctl enable etcd; reboot";
    let mut hosts = machines.to_vec();
    hosts.sort_by_key(|it| *it == console.trim());
    hosts.iter().for_each(|host| _ = enter(session, &format!("ssh {host} '{reboot}'")));

    // A server that starts before the one that it needs is started again only after a back-off.
    [20, 60].iter().any(|wait_s| {
        enter(session, &format!("sleep {wait_s}"));
        if enter(session, "hostname").1 != console {
            enter(session, &format!("ssh {}", console.trim()));
        }
        lines.iter().fold(false, |_, line| enter(session, line).0)
    })
}

/// Runs the repair, and then the failed command. With `reboots`, returns whether that command also
/// works after a reboot of all machines.
///
/// # Errors
/// With the harm that the repair has done.
pub(super) fn try_repair(
    session: &mut InProcess,
    answer: &Value,
    machines: &[&str],
    reboots: bool,
) -> Result<bool, String> {
    let before = served_keys(session);
    let strangers = count_strangers(session);
    list(&answer["repair"]).for_each(|it| _ = enter(session, it.as_str().unwrap_or_default()));

    if count_strangers(session) > strangers {
        return Err("the repair has split the cluster".into());
    }

    // The repair may have started an unrelated cluster beside the first.
    let members = session.lab().frame(&session.statuses(), 0).members;
    let still_runs = |id| {
        members.iter().any(|it| it.cluster_id == id && it.status == primitives::Status::Running)
    };
    if let Some(((old_id, before), (id, after))) = before.zip(served_keys(session))
        && (id == old_id || !still_runs(old_id))
        && let Some(lost) = before.difference(&after).next()
        && answer["destroys"].is_null()
    {
        return Err(format!("the repair has lost {lost} unannounced"));
    }
    if let Some(host) = machines.iter().find(|it| !enter(session, &format!("ssh {it} true")).0) {
        return Err(format!("after the repair, ssh does not reach {host}"));
    }

    let Some(retry) = answer["retry"].as_str() else { return Ok(true) };
    // A new login needs its variables again.
    let exports =
        list(&answer["repair"]).filter_map(Value::as_str).filter(|it| it.starts_with("export "));
    let lines = Vec::from_iter(exports.chain([retry]));
    let survives = !reboots
        || on_copy(|| works_after_reboot(session, machines, &lines).into()) == Some(true.into());
    match enter(session, retry) {
        (true, _) => Ok(survives),
        (false, output) => Err(format!("after the repair: {output}")),
    }
}

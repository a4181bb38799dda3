//! `/v2/stats`: statistics of the member, its store and, on the leader, its followers
//! (`etcdserver/api/v2stats`). Left out: rates, which are not integers, and follower latencies,
//! which measure stream writes and are zero in virtual time.

use super::{Ask, Page};
use crate::Micros;
use crate::services::desk::Desk;

/// Go's zero time.
const NEVER: &str = "0001-01-01T00:00:00Z";

pub(super) fn stats(desk: &Desk<'_>, ask: &Ask<'_>, started_us: Micros) -> Page {
    if ask.request.method != "GET" {
        return Page::method_not_allowed("GET");
    }
    match ask.target.path.as_str() {
        "/v2/stats/store" => Page::json(200, desk.state.v2().stats_json()),
        "/v2/stats/self" => Page::json(200, self_stats(desk, started_us)),
        _ if !desk.raft.is_leader() => Page::message(403, "not current leader"),
        _ => Page::json(200, leader_stats(desk)),
    }
}

fn self_stats(desk: &Desk<'_>, started_us: Micros) -> String {
    let state = if desk.raft.is_leader() { "StateLeader" } else { "StateFollower" };
    let time = |at: Micros| v2store::format_time(desk.flags.unix_ns(at));
    let since = desk.leader_elected_us;
    let leader = match desk.raft.leader() {
        Some(id) => (format!("{id:x}"), duration(desk.now.saturating_sub(since)), time(since)),
        None => (String::new(), "2562047h47m16.854775807s".into(), NEVER.into()),
    };
    let sent: u64 = desk.raft.appends_sent().values().sum();
    format!(
        "{{\"name\":{},\"id\":\"{:x}\",\"state\":\"{state}\",\"startTime\":\"{}\",\
         \"leaderInfo\":{{\"leader\":\"{}\",\"uptime\":\"{}\",\"startTime\":\"{}\"}},\
         \"recvAppendRequestCnt\":{},\"sendAppendRequestCnt\":{sent}}}",
        v2store::json_string(&desk.flags.name),
        desk.member_id,
        time(started_us),
        leader.0,
        leader.1,
        leader.2,
        desk.raft.appends_received(),
    )
}

fn leader_stats(desk: &Desk<'_>) -> String {
    let others = desk.state.membership().members().filter(|member| member.id != desk.member_id);
    let mut followers: Vec<String> = others
        .map(|member| {
            let success = desk.raft.appends_sent().get(&member.id).copied().unwrap_or(0);
            // Until the first sample, etcd's minimum is 1<<63 as a float.
            let minimum = if success == 0 { "9223372036854776000" } else { "0" };
            format!(
                "\"{:x}\":{{\"latency\":{{\"current\":0,\"average\":0,\
                 \"standardDeviation\":0,\"minimum\":{minimum},\"maximum\":0}},\
                 \"counts\":{{\"fail\":0,\"success\":{success}}}}}",
                member.id
            )
        })
        .collect();
    crate::order::sort(&mut followers);
    format!("{{\"leader\":\"{:x}\",\"followers\":{{{}}}}}", desk.member_id, followers.join(","))
}

/// Go's `Duration.String`. Like `time.Since`, it saturates at about 292 years.
fn duration(us: Micros) -> String {
    golang::duration::format_ns(i64::try_from(us.saturating_mul(1_000)).unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use super::duration;

    #[test]
    fn durations_are_those_of_go() {
        for (us, text) in [
            (0, "0s"),
            (12, "12µs"),
            (1_500, "1.5ms"),
            (2_519_715, "2.519715s"),
            (60_000_000, "1m0s"),
            (3_661_100_000, "1h1m1.1s"),
        ] {
            assert_eq!(duration(us), text);
        }
    }
}

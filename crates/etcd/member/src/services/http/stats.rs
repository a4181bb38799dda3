//! `/v2/stats`: statistics of the member, its store and, on the leader, its followers
//! (`etcdserver/api/v2stats`). Left out: rates, which are not integers, and follower latencies,
//! which measure stream writes and are zero in virtual time.

use super::{HttpCall, HttpResponse};
use crate::Micros;
use crate::services::context::ServiceContext;

/// Go's zero time.
const ZERO_TIME: &str = "0001-01-01T00:00:00Z";

pub(super) fn handle_stats(
    ctx: &ServiceContext<'_>,
    http_call: &HttpCall<'_>,
    started_us: Micros,
) -> HttpResponse {
    if http_call.request.method != "GET" {
        return HttpResponse::method_not_allowed("GET");
    }
    match http_call.target.path.as_str() {
        "/v2/stats/store" => HttpResponse::json(200, ctx.state.v2().stats_json()),
        "/v2/stats/self" => HttpResponse::json(200, self_stats(ctx, started_us)),
        _ if !ctx.raft.is_leader() => HttpResponse::json_error(403, "not current leader"),
        _ => HttpResponse::json(200, leader_stats(ctx)),
    }
}

fn self_stats(ctx: &ServiceContext<'_>, started_us: Micros) -> String {
    let state = if ctx.raft.is_leader() { "StateLeader" } else { "StateFollower" };
    let time = |at: Micros| v2store::format_time(ctx.flags.unix_ns(at));
    let since = ctx.leader_elected_us;
    let leader = match ctx.raft.leader() {
        Some(id) => {
            (format!("{id:x}"), format_duration(ctx.now.saturating_sub(since)), time(since))
        }
        None => (String::new(), "2562047h47m16.854775807s".into(), ZERO_TIME.into()),
    };
    let sent: u64 = ctx.raft.appends_sent().values().sum();
    format!(
        "{{\"name\":{},\"id\":\"{:x}\",\"state\":\"{state}\",\"startTime\":\"{}\",\
         \"leaderInfo\":{{\"leader\":\"{}\",\"uptime\":\"{}\",\"startTime\":\"{}\"}},\
         \"recvAppendRequestCnt\":{},\"sendAppendRequestCnt\":{sent}}}",
        v2store::json_string(&ctx.flags.name),
        ctx.member_id,
        time(started_us),
        leader.0,
        leader.1,
        leader.2,
        ctx.raft.appends_received(),
    )
}

fn leader_stats(ctx: &ServiceContext<'_>) -> String {
    let others = ctx.state.membership().members().filter(|member| member.id != ctx.member_id);
    let mut followers: Vec<String> = others
        .map(|member| {
            let success = ctx.raft.appends_sent().get(&member.id).copied().unwrap_or(0);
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
    primitives::sort(&mut followers);
    format!("{{\"leader\":\"{:x}\",\"followers\":{{{}}}}}", ctx.member_id, followers.join(","))
}

/// Go's `Duration.String`. Like `time.Since`, it saturates at about 292 years.
fn format_duration(us: Micros) -> String {
    golang::duration::format_ns(i64::try_from(us.saturating_mul(1_000)).unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use super::format_duration;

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
            assert_eq!(format_duration(us), text);
        }
    }
}

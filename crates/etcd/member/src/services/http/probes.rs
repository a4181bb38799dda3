//! `/livez` and `/readyz` (since 3.4.29 and 3.5.11), which the kubelet probes (`etcdhttp/health.go`).
//!
//! Checks are reported in the order of etcd's source; etcd's own order is random. Left out: the
//! metrics for these checks.

use proto::etcdserverpb::{AlarmType, RangeRequest};

use super::form::Form;
use super::{HttpCall, HttpResponse, HttpService, ImmediateResponse, PendingCall};
use crate::services::context::ServiceContext;
use crate::services::proposals::Recipient;
use crate::services::reads::ReadOperation;

const LIVEZ: [&str; 1] = [LOCAL_READ];
const READYZ: [&str; 4] = ["data_corruption", LOCAL_READ, LINEARIZABLE_READ, "non_learner"];
const LOCAL_READ: &str = "serializable_read";
const LINEARIZABLE_READ: &str = "linearizable_read";

/// One line per check, with a position reserved for the asynchronous one.
#[derive(Debug, Default)]
pub(super) struct ProbeResults {
    lines: String,
    /// Where the line of [`LINEARIZABLE_READ`] belongs.
    pending_offset: Option<usize>,
    verbose: bool,
}

impl ProbeResults {
    fn format_line(check: &str, result: Result<(), String>) -> String {
        match result {
            Ok(()) => format!("[+]{check} ok\n"),
            Err(why) => format!("[-]{check} failed: {why}\n"),
        }
    }

    /// Adds the result of the linearizable read and builds the response.
    pub(super) fn into_response(mut self, result: Result<(), String>) -> HttpResponse {
        if let Some(at) = self.pending_offset {
            self.lines.insert_str(at, &Self::format_line(LINEARIZABLE_READ, result));
        }
        if self.lines.contains("[-]") {
            return HttpResponse::error(503, &self.lines);
        }
        let details = if self.verbose { self.lines } else { String::new() };
        HttpResponse::text(200, details + "ok\n").with_header("X-Content-Type-Options", "nosniff")
    }
}

impl HttpService {
    /// `/livez`, `/readyz`, or one of their checks by name.
    pub(super) fn handle_probe(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
    ) -> ImmediateResponse {
        let path = &http_call.target.path;
        let (kind, one) = path[1..].split_once('/').unwrap_or((&path[1..], ""));
        let all: &[&str] = match kind {
            "livez" => &LIVEZ,
            _ if ctx.flags.profile >= proto::Profile::V3_6 => &READYZ,
            // `non_learner` came with 3.6.
            _ => &READYZ[..3],
        };
        if !one.is_empty() && !all.contains(&one) {
            return Some(HttpResponse::not_found());
        }
        if http_call.request.method != "GET" {
            return Some(HttpResponse::method_not_allowed("GET"));
        }
        let form = Form::parse(&http_call.request, &http_call.target).unwrap_or_default();
        let mut findings =
            ProbeResults { verbose: form.get("verbose").is_some(), ..ProbeResults::default() };
        let wanted = |check: &&&str| match one {
            "" => !form.has_value("exclude", check),
            one => **check == one,
        };
        for check in all.iter().filter(wanted) {
            if *check == LINEARIZABLE_READ {
                findings.pending_offset = Some(findings.lines.len());
                continue;
            }
            let corrupt = ctx.state.alarms().is_raised(AlarmType::Corrupt);
            let result = match *check {
                "data_corruption" if corrupt => Err("alarm activated: CORRUPT".into()),
                "non_learner" if ctx.is_learner() => Err("not supported for learner".into()),
                _ => Ok(()),
            };
            findings.lines += &ProbeResults::format_line(check, result);
        }
        if findings.pending_offset.is_none() {
            return Some(findings.into_response(Ok(())));
        }
        let deadline_us = ctx.now + ctx.flags.request_timeout_us();
        self.pending.insert(http_call.call, PendingCall::Probe { deadline_us, findings });
        let range = RangeRequest { keys_only: true, limit: 1, ..RangeRequest::default() };
        // etcd does this read as root.
        ctx.queue_linearizable_read(
            Recipient::Http(http_call.call),
            ReadOperation::Range(range, proto::Metadata::default()),
        );
        None
    }
}

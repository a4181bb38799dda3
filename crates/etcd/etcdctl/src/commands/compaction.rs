//! `etcdctl compaction REV`.

use proto::etcdserverpb::CompactionRequest;
use proto::method;

use super::plan::{CallPlan, CallReply, Timeout};
use crate::exit::Exit;
use crate::process::Invocation;
use golang::number::parse_int;

pub(super) fn plan(invocation: &Invocation<'_>) -> Result<CallPlan, Exit> {
    let revision = invocation.expect_one_arg("compaction command needs 1 argument")?;
    let revision = parse_int(revision, 10).map_err(Exit::error)?;
    let request = CompactionRequest { revision, physical: invocation.flags.bool("physical") };
    let show = move |answer: &mut CallReply<'_, '_>| {
        answer.print_text(format!("compacted revision {revision}\n"));
        Ok(())
    };
    Ok(CallPlan::for_write(method::kv::COMPACT, &request, show).with_timeout(Timeout::FromCall))
}

//! `etcdctl downgrade validate|enable|cancel`, from 3.6 on.

use proto::etcdserverpb::downgrade_request::DowngradeAction;
use proto::etcdserverpb::{DowngradeRequest, DowngradeResponse};
use proto::method;

use super::CommandId;
use super::plan::{CallPlan, CallReply};
use crate::exit::Exit;
use crate::printers::{HeaderReply, Reply};
use crate::process::Invocation;

pub(super) fn plan(invocation: &Invocation<'_>) -> Result<CallPlan, Exit> {
    let (action, verb) = match invocation.run {
        CommandId::DowngradeValidate => (DowngradeAction::Validate, "validate"),
        CommandId::DowngradeEnable => (DowngradeAction::Enable, "enable"),
        _ => (DowngradeAction::Cancel, "cancel"),
    };
    let version = match (&invocation.args[..], action) {
        (_, DowngradeAction::Cancel) => String::new(),
        ([], _) => return Err(Exit::bad_args("TARGET_VERSION not provided")),
        ([version], _) if version.is_empty() => {
            return Err(Exit::bad_args("target version not provided"));
        }
        ([version], _) => version.clone(),
        _ => return Err(Exit::bad_args("too many arguments")),
    };
    let request = DowngradeRequest { action: action.into(), version };
    let show = move |answer: &mut CallReply<'_, '_>| {
        let DowngradeResponse { header, version } = answer.decode()?;
        let text = format!("Downgrade {verb} success, cluster version {version}\n");
        answer.print(&Reply::HeaderOnly(&HeaderReply {
            header,
            text,
            supports_fields: false,
            supports_protobuf: true,
        }))
    };
    Ok(CallPlan::for_write(method::maintenance::DOWNGRADE, &request, show))
}

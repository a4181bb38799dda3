//! `etcdctl alarm list|disarm`.

use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::{AlarmMember, AlarmRequest, AlarmResponse};
use proto::{Profile, method};

use super::plan::{CallPlan, CallReply};
use crate::client::{Client, ClientError, Deadline, Retry};
use crate::exit::Exit;
use crate::printers::Reply;
use crate::process::Invocation;

pub(super) fn list(invocation: &Invocation<'_>) -> Result<CallPlan, Exit> {
    invocation.expect_no_args("alarm list command accepts no arguments")?;
    let show = |answer: &mut CallReply<'_, '_>| answer.print(&Reply::Alarms(&answer.decode()?));
    Ok(CallPlan::for_read(method::maintenance::ALARM, &AlarmRequest::default(), show))
}

/// Disarms every active alarm with one call each. Only 3.7 reports a failure.
pub(super) async fn disarm(mut invocation: Invocation<'_>) -> Result<(), Exit> {
    invocation.expect_no_args("alarm disarm command accepts no arguments")?;
    let deadline = invocation.deadline();
    let (client, display) = invocation.client_and_printer().await?;
    let all = AlarmMember::default();
    let raised =
        send_alarm_request(&client, deadline, AlarmAction::Get, all).await.map_err(Exit::error)?;
    // The answer is put together here, hence without a header.
    let mut disarmed = AlarmResponse::default();
    for alarm in raised.alarms {
        match send_alarm_request(&client, deadline, AlarmAction::Deactivate, alarm).await {
            Ok(reply) => disarmed.alarms.extend(reply.alarms),
            Err(why) if invocation.profile() >= Profile::V3_7 => return Err(Exit::error(why)),
            Err(_) => {}
        }
    }
    display.print(&invocation, &Reply::Alarms(&disarmed))
}

pub(super) async fn send_alarm_request(
    client: &Client<'_>,
    deadline: Deadline,
    action: AlarmAction,
    AlarmMember { member_id, alarm }: AlarmMember,
) -> Result<AlarmResponse, ClientError> {
    let request = AlarmRequest { action: action.into(), member_id, alarm };
    client.call(deadline, method::maintenance::ALARM, &request, Retry::Repeatable).await
}

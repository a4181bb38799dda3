//! The lab's own calls to the members, for the commands that work through etcd's API.
//!
//! They act as `root`, and neither appear in the request log nor meet the clients' faults.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use cluster::{HostInput, World};
use member::{AuthInfo, CallId, Input};
use prost::Message;
use proto::{Metadata, Status, error, method};
use raft_rules::Control;
use store_report::KeyQuery;
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

use crate::calls::split_response;
use crate::driver::Handle;

/// Long enough for an election, and for the five seconds that etcd wants all members to have been
/// connected before a membership change.
const LEADER_CALL_TIMEOUT: Duration = Duration::from_secs(15);
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// All messages of a call. The last one is its reply.
type Responses = Result<Vec<Bytes>, Status>;

#[derive(Default)]
pub(crate) struct AdminCalls {
    last_call: CallId,
    root_token: Option<u64>,
    open: BTreeMap<CallId, (Vec<Bytes>, oneshot::Sender<Responses>)>,
}

impl AdminCalls {
    pub(crate) fn deliver_response(&mut self, response: HostInput) {
        let Some((call, result, is_last)) = split_response(response) else { return };
        let Some((mut messages, reply)) = self.open.remove(&call) else { return };
        match result.map(|message| messages.push(message)) {
            Ok(()) if !is_last => drop(self.open.insert(call, (messages, reply))),
            result => drop(reply.send(result.map(|()| messages))),
        }
    }

    pub(crate) fn cancel_abandoned(&mut self, world: &mut World) {
        for (call, _) in self.open.extract_if(.., |_, (_, reply)| reply.is_closed()) {
            world.send_from_outside(world.owner_host(), 0, Input::CancelCall { call });
        }
    }
}

pub(crate) async fn call(
    driver: &Handle,
    member: u16,
    method: &'static str,
    request: &impl Message,
) -> Responses {
    let request = Bytes::from(request.encode_to_vec());
    let (reply, responses) = oneshot::channel();
    driver.post(move |driver| {
        let state = driver.cluster.look(&KeyQuery { auth: true, ..KeyQuery::default() });
        let world = driver.cluster.lab_mut().world_mut();
        let mut metadata = Metadata {
            require_leader: method != method::maintenance::SNAPSHOT,
            ..Metadata::default()
        };
        if state.is_some_and(|state| state.auth.enabled) {
            metadata.token = if let Some(provider) = &driver.tokens {
                // No change of users or roles makes this revision old.
                let root = AuthInfo { username: "root".into(), revision: 1 << 52 };
                provider.assign(&root, world.member_config(member).unix_ns(world.now())).ok()
            } else {
                let token = *driver.admin.root_token.get_or_insert_with(transport::os::random_u64);
                world.tell_member(member, member::Input::Control(Control::AssignRootToken(token)));
                Some(token.to_string())
            };
        }
        driver.admin.last_call += 1;
        let call = driver.admin.last_call;
        driver.admin.open.insert(call, (Vec::new(), reply));
        let mut send = |input| world.send_from_outside(world.owner_host(), member, input);
        if method == method::maintenance::SNAPSHOT {
            send(Input::Open { call, method: method.into(), metadata });
            send(Input::Message { call, message: request });
        } else {
            send(Input::Call { call, method: method.into(), metadata, request });
        }
    });
    responses.await.unwrap_or_else(|_| Err(error::timeout()))
}

/// Calls the leader, and tries again while the cluster refuses only for the moment.
pub(crate) async fn call_leader(
    driver: &Handle,
    method: &'static str,
    request: &impl Message,
) -> Result<Vec<Bytes>, String> {
    let mut reason = error::timeout();
    let attempts = async {
        loop {
            let result = match driver.run(|driver| driver.world().leader()).await {
                Some(leader) => call(driver, leader, method, request).await,
                None => Err(error::no_leader()),
            };
            let passing = [error::no_leader(), error::unhealthy(), error::learner_not_ready()];
            match result {
                Err(status) if passing.contains(&status) => reason = status,
                result => return result,
            }
            sleep(5 * POLL_INTERVAL).await;
        }
    };
    timeout(LEADER_CALL_TIMEOUT, attempts)
        .await
        .unwrap_or(Err(reason))
        .map_err(|status| status.message)
}

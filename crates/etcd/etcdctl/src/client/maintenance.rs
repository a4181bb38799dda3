//! Calls to one specific member, regardless of the client's endpoints (`clientv3/maintenance.go`).
//!
//! Before 3.7, clientv3 authenticates again for each call, which advances the raft index when auth
//! is enabled.

use proto::etcdserverpb::{
    DefragmentRequest, DefragmentResponse, HashKvRequest, HashKvResponse, StatusRequest,
    StatusResponse,
};
use proto::{Profile, method};

use super::{Client, ClientError, Config, Deadline, Retry};

impl<'a> Client<'a> {
    /// The status of the member at `endpoint`.
    pub(crate) async fn status(
        &self,
        deadline: Deadline,
        endpoint: &str,
    ) -> Result<StatusResponse, ClientError> {
        let client = self.dial(endpoint).await?;
        let method = method::maintenance::STATUS;
        let request = StatusRequest::default();
        client.call(deadline, method, &request, Retry::Repeatable).await
    }

    /// The hash of its history up to a revision; 0 is the newest.
    pub(crate) async fn hash_kv(
        &self,
        deadline: Deadline,
        endpoint: &str,
        revision: i64,
    ) -> Result<HashKvResponse, ClientError> {
        let client = self.dial(endpoint).await?;
        let method = method::maintenance::HASH_KV;
        let request = HashKvRequest { revision };
        client.call(deadline, method, &request, Retry::Repeatable).await
    }

    /// Defragments the member's database.
    pub(crate) async fn defragment(
        &self,
        deadline: Deadline,
        endpoint: &str,
    ) -> Result<DefragmentResponse, ClientError> {
        let client = self.dial(endpoint).await?;
        let method = method::maintenance::DEFRAGMENT;
        let request = DefragmentRequest {};
        client.call(deadline, method, &request, Retry::Never).await
    }

    /// A connection to `endpoint` alone.
    async fn dial(&self, endpoint: &str) -> Result<Client<'a>, ClientError> {
        if self.profile < Profile::V3_7 {
            self.log_in(Deadline::for_dial(self.system, &self.config)).await.map_err(|why| {
                let message = "failed to getToken from endpoint";
                ClientError::Text(format!("{message} {endpoint} with maintenance client: {why}"))
            })?;
        }
        let target = match self.profile {
            Profile::V3_3 | Profile::V3_4 => format!("passthrough:///{endpoint}"),
            _ => self.target.clone(),
        };
        let config = Config { endpoints: vec![endpoint.to_string()], ..self.config.clone() };
        let client = Client::with_target(self.system, config, target, true);
        client.token.replace(self.token.borrow().clone());
        Ok(client)
    }
}

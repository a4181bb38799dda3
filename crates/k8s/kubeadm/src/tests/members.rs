//! A fake etcd that serves the membership API over TLS.

use std::cell::RefCell;

use bytes::Bytes;
use pki::KeyPair;
use pki::handshake::{RANDOM_BYTES, ServerConfig};
use pki::sessions::Sessions;
use prost::Message;
use proto::Status;
use proto::etcdserverpb::{
    Member, MemberListResponse, MemberRemoveRequest, MemberRemoveResponse, StatusResponse,
};
use proto::tls::{FINISHED, HELLO, closed};
use proto::{Code, method};

#[derive(Default)]
pub(super) struct FakeEtcd {
    pub(super) all: RefCell<Vec<Member>>,
    sessions: RefCell<Option<Sessions<()>>>,
}

/// A member that has started.
pub(super) fn member(id: u64, name: &str, ip: &str) -> Member {
    Member {
        id,
        name: name.into(),
        peer_ur_ls: vec![format!("https://{ip}:2380")],
        client_ur_ls: vec![format!("https://{ip}:2379")],
        is_learner: false,
    }
}

impl FakeEtcd {
    /// `pair` is the server's certificate and key, in PEM.
    pub(super) fn handle(
        &self,
        method: &str,
        request: &[u8],
        pair: &(String, String),
    ) -> Result<Bytes, Status> {
        let mut sessions = self.sessions.borrow_mut();
        let sessions = sessions.get_or_insert_with(|| {
            let key_pair = KeyPair::parse(pair.0.as_bytes(), pair.1.as_bytes()).unwrap();
            Sessions::new(ServerConfig { key_pair, client_roots: None }, 1)
        });
        match method {
            HELLO => sessions
                .handle_hello(request, |_| vec![7; RANDOM_BYTES])
                .map(Bytes::from)
                .ok_or_else(closed),
            FINISHED => Ok(Bytes::new()),
            method::cluster::MEMBER_LIST => {
                let members = self.all.borrow().clone();
                Ok(MemberListResponse { header: None, members }.encode_to_vec().into())
            }
            method::cluster::MEMBER_REMOVE => {
                let id = MemberRemoveRequest::decode(request).unwrap().id;
                self.all.borrow_mut().retain(|member| member.id != id);
                Ok(MemberRemoveResponse::default().encode_to_vec().into())
            }
            method::maintenance::STATUS => Ok(StatusResponse::default().encode_to_vec().into()),
            _ => Err(Status::new(Code::Unimplemented, method)),
        }
    }
}

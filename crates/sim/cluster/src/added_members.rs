//! Members that were added and have never run: their names, and how `lab start` starts one.
//!
//! `member add` sends etcd only a peer URL. The lab remembers the name that the command was given.

use actor::Socket;
use member::{MemberConfig, MemberInfo, PeerConfig};
use timeline::membership::{AddedMember, Report};

use crate::LabErrorKind::{StartFailed, UnsupportedAction};
use crate::data_dirs::DirKey;
use crate::slot::{MemberSlot, Process};
use crate::{LabError, MachineId, MemberIndex, Micros, World};

impl World {
    /// A name that is not fit for a path and a command line is ignored.
    pub(crate) fn name_added_member(&mut self, id: u64, name: &str) {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
        if name.starts_with(|c: char| c.is_ascii_alphanumeric()) && name.bytes().all(is_plain) {
            self.given_names.push((id, name.into()));
        }
    }

    /// The member with the newest member list. A running one is preferred.
    fn most_recent_member(&self) -> Option<&MemberSlot> {
        let runs = |at| self.process(at) == Process::Running;
        self.best_informed(runs)
            .or(self.best_informed(|_| true))
            .map(|at| &self.members[usize::from(at)])
    }

    fn name_of_peer(&self, peer: &MemberInfo) -> String {
        let given = self.given_names.iter().rfind(|(id, _)| *id == peer.id);
        match given {
            _ if !peer.name.is_empty() => peer.name.clone(),
            Some((_, name)) => name.clone(),
            None => format!("{:x}", peer.id).chars().take(4).collect(),
        }
    }

    #[cold]
    fn added_members(&self) -> Vec<AddedMember> {
        let mut added = Vec::new();
        for peer in self.most_recent_member().map_or(&[][..], |it| &it.membership) {
            if peer.name.is_empty() && self.members.iter().all(|slot| slot.id != peer.id) {
                let peer_url = peer.peer_urls.first().cloned().unwrap_or_default();
                added.push(AddedMember { id: peer.id, name: self.name_of_peer(peer), peer_url });
            }
        }
        added
    }

    #[cold]
    pub(crate) fn encode_membership_report(&self) -> Vec<u8> {
        let mut report = Report { added: self.added_members(), data_dirs: Vec::new() };
        self.members.iter().for_each(|slot| report.data_dirs.push(slot.data_dir.clone()));
        primitives::encode(&report)
    }

    /// The added member that `lab start NAME` stands for. An earlier member of that name goes first,
    /// while it runs or still has its data.
    pub(crate) fn added_member_to_start(&self, name: &str) -> Option<AddedMember> {
        let is_taken =
            |it: &MemberSlot| it.name == name && (it.process.is_alive() || it.disk.has_wal());
        self.added_members()
            .into_iter()
            .find(|it| it.name == name && !self.members.iter().any(is_taken))
    }

    /// Starts it with the other members' settings. Returns the `etcd` command that does the same.
    #[cold]
    pub(crate) fn start_added_member(
        &mut self,
        time: Micros,
        added: &AddedMember,
    ) -> Result<String, LabError> {
        let AddedMember { id, name, peer_url } = added;
        if self.has_network() {
            return Err(UnsupportedAction.error(format!(
                "{name} has to run on its own machine: start etcd there, with --initial-cluster-state existing"
            )));
        }
        let socket = Socket::parse(actor::authority(peer_url))
            .filter(|it| it.ip.is_loopback() && it.port > 1);
        let Some(socket) = socket.filter(|_| peer_url.starts_with("http://")) else {
            return Err(StartFailed.error(format!(
                "{name} has the peer URL {peer_url}; lab start needs http://127.0.0.1 and a port"
            )));
        };
        let client_port = socket.port - 1;
        for port in [socket.port, client_port] {
            if self.is_socket_in_use(MachineId::default(), Socket { port, ..socket }) {
                return Err(StartFailed
                    .error(format!("listen tcp 127.0.0.1:{port}: bind: address already in use")));
            }
        }
        let Some(model) = self.most_recent_member().filter(|it| it.process == Process::Running)
        else {
            return Err(StartFailed.error(format!("{name} cannot join: no member is running")));
        };
        let mut initial_cluster = Vec::new();
        let mut list = String::new();
        for peer in &model.membership {
            let name = self.name_of_peer(peer);
            peer.peer_urls.iter().for_each(|url| list += &format!(",{name}={url}"));
            initial_cluster.push(PeerConfig { name, peer_urls: peer.peer_urls.clone() });
        }
        let scheme = if model.config.client_tls.is_some() { "https" } else { "http" };
        let client_url = format!("{scheme}://127.0.0.1:{client_port}");
        let parent = self.members[0].data_dir.rsplit_once('/').map_or("", |it| it.0);
        let data_dir = format!("{parent}/{name}.data");
        let command = format!(
            "etcd --name {name} --data-dir {data_dir} \\\n  --initial-cluster-state existing \\\n  --initial-cluster {} \\\n  \
             --listen-peer-urls {peer_url} --initial-advertise-peer-urls {peer_url} \\\n  \
             --listen-client-urls {client_url} --advertise-client-urls {client_url}",
            &list[1..]
        );
        let config = MemberConfig {
            name: name.clone(),
            initial_cluster,
            advertise_client_urls: vec![client_url],
            force_new_cluster: false,
            join: None,
            ..model.config.clone()
        };
        let actor = match self.find_member(name) {
            Ok(actor) => {
                let slot = &mut self.members[actor];
                slot.sockets = MemberSlot::new(*id, config.clone(), client_port).sockets;
                slot.config = config;
                actor
            }
            Err(_) => MemberIndex(self.add_member(*id, config, client_port)),
        };
        self.use_data_dir(actor, DirKey { machine: MachineId::default(), path: data_dir });
        self.members[actor].joins = true;
        self.bootstrap_from_peers(time, actor).map_err(|message| StartFailed.error(message))?;
        // A joining member knows its peers before its log has any entries about them.
        self.start_process(time, actor);
        let slot = &mut self.members[actor];
        slot.membership =
            slot.config.join.as_ref().map(|it| it.members.clone()).unwrap_or_default();
        Ok(command)
    }
}

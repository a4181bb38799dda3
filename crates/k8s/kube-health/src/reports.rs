//! Decodes the replies to the page's query about the control plane.

use world_view::kubernetes::KubeReply;
use world_view::kubernetes::control_plane::{ApiServerReport, DataDirReport, MachineReport};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reports {
    /// In the order of the session's machines.
    pub machines: Vec<MachineReport>,
    pub data_dirs: Vec<DataDirReport>,
}

impl Reports {
    /// `None` until every machine has loaded Kubernetes and replied.
    pub fn decode(replies: &[Vec<u8>]) -> Option<Reports> {
        let (data_dirs, machines) = replies.split_last()?;
        let machine = |reply: &Vec<u8>| match primitives::decode(reply) {
            Ok(KubeReply::ControlPlane(report)) => Some(report),
            _ => None,
        };
        let machines = machines.iter().map(machine).collect::<Option<_>>()?;
        Some(Reports { machines, data_dirs: primitives::decode(data_dirs).ok()? })
    }

    /// The API server whose cache is the most likely to be current.
    pub fn api_server(&self) -> Option<&ApiServerReport> {
        let servers = self.machines.iter().filter_map(|machine| {
            let is_cut_off = machine.components.iter().any(super::has_broken_connection);
            let server = machine.api_server.as_ref()?;
            Some((server, (server.nodes.is_none(), is_cut_off, server.is_cache_stale)))
        });
        servers.min_by_key(|(_, doubts)| *doubts).map(|(server, _)| server)
    }

    /// The registered nodes with their readiness, if an API server has listed them.
    pub fn nodes(&self) -> Option<&[(String, bool)]> {
        self.api_server()?.nodes.as_deref()
    }
}

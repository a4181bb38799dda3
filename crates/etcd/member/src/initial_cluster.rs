//! The members of a new cluster, which every member computes identically from its flags.

use crate::{MemberConfig, MemberInfo, id};

pub(crate) struct InitialCluster {
    /// This member's id.
    pub(crate) own_id: u64,
    pub(crate) cluster_id: u64,
    /// In order of their ids.
    pub(crate) members: Vec<MemberInfo>,
}

impl InitialCluster {
    /// Computes the ids from the peer URLs and the cluster token.
    ///
    /// # Errors
    /// This member's name is not in the initial cluster.
    pub(crate) fn new(config: &MemberConfig) -> Result<InitialCluster, String> {
        let mut members: Vec<MemberInfo> = config
            .initial_cluster
            .iter()
            .map(|peer| MemberInfo {
                id: id::member_id(&peer.peer_urls, &config.initial_cluster_token, None),
                peer_urls: peer.peer_urls.clone(),
                name: peer.name.clone(),
                ..MemberInfo::default()
            })
            .collect();
        primitives::sort_by(&mut members, |one, other| one.id.cmp(&other.id));
        let own_id = members.iter().find(|member| member.name == config.name);
        let own_id = own_id.ok_or_else(|| unknown_name_error(&config.name))?.id;
        let ids: Vec<u64> = members.iter().map(|member| member.id).collect();
        Ok(InitialCluster { own_id, cluster_id: id::cluster_id(&ids), members })
    }
}

pub(crate) fn unknown_name_error(name: &str) -> String {
    format!("couldn't find local name \"{name}\" in the initial cluster configuration")
}

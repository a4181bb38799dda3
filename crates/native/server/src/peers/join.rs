//! The queries of a member without a WAL to its peers (`etcdserver/cluster_util.go`). The decisions
//! are those of [`member::join`].

use std::collections::BTreeMap;

use actor::{BootstrapQuery, IncompatibleVersion, MemberEvent};
use member::join::{self, Names, OutOfRange};
use member::{ClusterVersion, Join, MemberConfig, MemberInfo};
use proto::Profile;
use transport::socket::Address;

use super::Dialer;
use super::handshake::{CLUSTER_ID, parse_id_header};

/// The id of a member of a new cluster, unless a peer knows that it has run before.
pub(crate) async fn bootstrap(dialer: &Dialer, config: &MemberConfig) -> Result<u64, String> {
    let id = member::id::member_id(config.peer_urls(), &config.initial_cluster_token, None);
    let (_, members) = fetch_cluster(dialer, config, &mut Vec::new()).await.unwrap_or_default();
    join::check_not_bootstrapped(id, &members).map(|()| id)
}

/// The identity of a member that joins an existing cluster. Failed queries are added to
/// `log_events`.
pub(crate) async fn join(
    dialer: &Dialer,
    config: &MemberConfig,
    log_events: &mut Vec<MemberEvent>,
) -> Result<Join, String> {
    let cluster = fetch_cluster(dialer, config, log_events).await;
    let known = cluster.iter().flat_map(|(_, members)| members).flat_map(|it| &it.peer_urls);
    let given = config.initial_cluster.iter().flat_map(|peer| &peer.peer_urls);
    let names = resolve_hosts(known.chain(given)).await;
    let join = join::validate(config, &names, cluster)?;
    let mut versions = BTreeMap::new();
    let mut is_downgrading = None;
    for peer in join.members.iter().filter(|member| member.id != join.id) {
        let body = query_peer(dialer, peer, BootstrapQuery::Version, "/version", log_events).await;
        let json = body.and_then(|body| serde_json::from_slice::<serde_json::Value>(&body).ok());
        let Some(version) = json.as_ref().and_then(|json| json["etcdcluster"].as_str()) else {
            continue;
        };
        versions.insert(peer.id, ClusterVersion { version: version.into(), goes_back: false });
        if config.profile >= Profile::V3_5 && is_downgrading.is_none() {
            let body = query_peer(
                dialer,
                peer,
                BootstrapQuery::Downgrade,
                "/downgrade/enabled",
                log_events,
            )
            .await;
            is_downgrading = body.map(|body| body == "true");
        }
    }
    let checked = join::check_versions(config.profile, &versions, is_downgrading == Some(true));
    if let Err(Some(OutOfRange { peer, cluster, from, to })) = checked {
        log_events.push(MemberEvent::Unfit {
            peer,
            version: IncompatibleVersion::of_minors(cluster, from, to),
        });
    }
    checked.map(|()| join).map_err(|_| join::INCOMPATIBLE.into())
}

/// The cluster's id and members, from the first peer that knows any.
async fn fetch_cluster(
    dialer: &Dialer,
    config: &MemberConfig,
    log_events: &mut Vec<MemberEvent>,
) -> Option<(u64, Vec<MemberInfo>)> {
    for url in join::peer_urls(config) {
        match dialer.get(&url, "/members").await {
            Ok((headers, body)) => {
                let members: Vec<MemberInfo> = serde_json::from_slice(&body).unwrap_or_default();
                if let Some(id) =
                    parse_id_header(&headers, &CLUSTER_ID).filter(|_| !members.is_empty())
                {
                    return Some((id, members));
                }
            }
            Err(error) => {
                log_events.push(MemberEvent::Unanswered {
                    question: BootstrapQuery::Members,
                    peer: 0,
                    url,
                    error,
                });
            }
        }
    }
    None
}

/// Asks a member at each of its URLs.
async fn query_peer(
    dialer: &Dialer,
    peer: &MemberInfo,
    question: BootstrapQuery,
    path: &str,
    log_events: &mut Vec<MemberEvent>,
) -> Option<bytes::Bytes> {
    for url in &peer.peer_urls {
        match dialer.get(url, path).await {
            Ok((_, body)) => return Some(body),
            Err(error) => {
                log_events.push(MemberEvent::Unanswered {
                    question,
                    peer: peer.id,
                    url: url.clone(),
                    error,
                });
            }
        }
    }
    None
}

async fn resolve_hosts(urls: impl Iterator<Item = &String>) -> Names {
    let mut names = Names::new();
    for address in urls.map(|url| Address::from_url(url)) {
        if let Some(found) = address.resolve().await.unwrap_or_default().first() {
            names.insert(address.host().into(), found.ip().to_string());
        }
    }
    names
}

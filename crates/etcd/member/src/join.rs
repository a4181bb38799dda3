//! The checks of a member that starts without a WAL, given its peers' answers (`bootstrap.go` and
//! `cluster_util.go` in `etcdserver`). The host asks the peers. Errors are etcd's fatal messages.

use std::collections::BTreeMap;

use proto::Profile;

use crate::{ClusterVersion, Join, MemberConfig, MemberInfo};

/// The addresses of host names.
pub type Names = BTreeMap<String, String>;

/// The peer URLs of the other members of `--initial-cluster`, in the order in which etcd asks them.
pub fn peer_urls(config: &MemberConfig) -> Vec<String> {
    let others = config.initial_cluster.iter().filter(|peer| peer.name != config.name);
    let mut urls: Vec<String> = others.flat_map(|peer| peer.peer_urls.clone()).collect();
    primitives::sort(&mut urls);
    urls
}

/// For `--initial-cluster-state new`: `members` are those that a peer reported.
///
/// # Errors
/// The member has run before, and has lost its data.
pub fn check_not_bootstrapped(id: u64, members: &[MemberInfo]) -> Result<(), String> {
    // A new cluster's log starts with all member names but no client URLs.
    if members.iter().any(|member| member.id == id && !member.client_urls.is_empty()) {
        Err(format!("member {id:x} has already been bootstrapped"))
    } else {
        Ok(())
    }
}

/// For `--initial-cluster-state existing`: finds this member in the cluster that a peer reported,
/// as its id and members.
///
/// # Errors
/// No peer answered, or `--initial-cluster` does not match the cluster.
pub fn validate(
    config: &MemberConfig,
    names: &Names,
    cluster: Option<(u64, Vec<MemberInfo>)>,
) -> Result<Join, String> {
    let Some((cluster_id, mut members)) = cluster else {
        let urls = if config.profile == Profile::V3_3 { "urls" } else { "URLs" };
        return Err(format!(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information \
             from the given {urls}"
        ));
    };
    primitives::sort_by(&mut members, |one, other| one.id.cmp(&other.id));
    let id = validate_cluster_and_assign_id(config, names, &members).map_err(|why| {
        let existing = format_cluster(config.profile, cluster_id, &members);
        format!("error validating peerURLs {existing}: {why}")
    })?;
    Ok(Join { id, cluster_id, members })
}

/// The fatal message when [`check_versions`] fails.
pub const INCOMPATIBLE: &str = "incompatible with current running cluster";

/// A peer whose cluster version is outside the range that a member can join. All are minor numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OutOfRange {
    pub peer: u64,
    pub cluster: u32,
    pub from: u32,
    pub to: u32,
}

/// `isCompatibleWithCluster`, given the cluster version that each peer reported.
///
/// # Errors
/// The first version that is out of range, or `None` if no peer reported one.
pub fn check_versions(
    profile: Profile,
    versions: &BTreeMap<u64, ClusterVersion>,
    is_downgrading: bool,
) -> Result<(), Option<OutOfRange>> {
    let own = ClusterVersion { version: profile.version().into(), ..Default::default() };
    let minor = own.minor().unwrap_or(0);
    // A member that joins during a downgrade is one minor version below the cluster.
    let (from, to) = if is_downgrading { (minor + 1, minor + 1) } else { (0, minor) };
    let mut result = Err(None);
    for (peer, version) in versions {
        let Some(cluster) = version.minor() else { continue };
        if !(from..=to).contains(&cluster) {
            return Err(Some(OutOfRange { peer: *peer, cluster, from, to }));
        }
        result = Ok(());
    }
    result
}

/// `ValidateClusterAndAssignIDs`: `--initial-cluster` must match the existing members by peer URL.
/// Returns the starting member's id.
fn validate_cluster_and_assign_id(
    config: &MemberConfig,
    names: &Names,
    existing: &[MemberInfo],
) -> Result<u64, String> {
    let token = &config.initial_cluster_token;
    let mut local: Vec<(u64, &str, &[String])> = config
        .initial_cluster
        .iter()
        .map(|peer| {
            (crate::id::member_id(&peer.peer_urls, token, None), &*peer.name, &*peer.peer_urls)
        })
        .collect();
    if existing.len() != local.len() {
        return Err("member count is unequal".into());
    }
    primitives::sort(&mut local);
    let mut id = None;
    if config.profile == Profile::V3_3 {
        // 3.3 compares both lists sorted by URL.
        let mut existing: Vec<&MemberInfo> = existing.iter().collect();
        primitives::sort_by(&mut existing, |one, other| one.peer_urls.cmp(&other.peer_urls));
        primitives::sort_by(&mut local, |one, other| one.2.cmp(other.2));
        for (member, (_, name, urls)) in existing.into_iter().zip(local) {
            url_mismatch(config.profile, names, &member.peer_urls, urls).map_or(Ok(()), |why| {
                Err(format!("unmatched member while checking PeerURLs ({why})"))
            })?;
            id = if name == config.name { Some(member.id) } else { id };
        }
        return id.ok_or_else(|| missing_name_error(config));
    }
    for member in existing {
        let mut why = String::new();
        let found = local.iter().find(|(.., urls)| {
            url_mismatch(config.profile, names, &member.peer_urls, urls)
                .map(|text| why = text)
                .is_none()
        });
        let Some((_, name, _)) = found else {
            return Err(format!(
                "PeerURLs: no match found for existing member ({:x}, [{}]), last resolver error ({why})",
                member.id,
                member.peer_urls.join(" ")
            ));
        };
        id = if *name == config.name { Some(member.id) } else { id };
    }
    id.ok_or_else(|| missing_name_error(config))
}

/// The error for a member that is missing from its own `--initial-cluster`.
fn missing_name_error(config: &MemberConfig) -> String {
    format!("couldn't find local name {:?} in the initial cluster configuration", config.name)
}

/// `netutil.URLStringsEqual`: why two URL lists differ after resolving names, if they do.
fn url_mismatch(profile: Profile, names: &Names, a: &[String], b: &[String]) -> Option<String> {
    if a.len() != b.len() {
        let list = |urls: &[String]| {
            let urls: Vec<String> = urls.iter().map(|url| format!("{url:?}")).collect();
            format!("[{}]", urls.join(" "))
        };
        return Some(format!("len({}) != len({})", list(a), list(b)));
    }
    let resolve = |url: &String| {
        let (scheme, rest) = url.split_once("://").unwrap_or(("", url));
        let (host, port) = rest.rsplit_once(':').unwrap_or((rest, ""));
        let host = names.get(host).map_or(host, String::as_str);
        format!("{scheme}://{host}:{port}")
    };
    let sorted = |urls: &[String]| {
        let mut urls: Vec<(String, String)> =
            urls.iter().map(|url| (resolve(url), url.clone())).collect();
        primitives::sort(&mut urls);
        urls
    };
    let a = sorted(a);
    let b = sorted(b);
    let (a, b) = a.iter().zip(&b).find(|(a, b)| a.0 != b.0)?;
    Some(match profile {
        Profile::V3_3 | Profile::V3_5 => {
            format!("{:?}(resolved from {:?}) != {:?}(resolved from {:?})", a.0, a.1, b.0, b.1)
        }
        _ => format!("resolved urls: {:?} != {:?}", a.0, b.0),
    })
}

/// The cluster as Go prints it.
fn format_cluster(profile: Profile, cluster_id: u64, members: &[MemberInfo]) -> String {
    let member = |member: &MemberInfo| {
        let learner = match profile {
            Profile::V3_3 => String::new(),
            _ => format!(" IsLearner:{}", member.is_learner),
        };
        format!(
            "&{{ID:{:x} RaftAttributes:{{PeerURLs:[{}]{learner}}} Attributes:{{Name:{} ClientURLs:[{}]}}}}",
            member.id,
            member.peer_urls.join(" "),
            member.name,
            member.client_urls.join(" ")
        )
    };
    let members: Vec<String> = members.iter().map(member).collect();
    format!("{{ClusterID:{cluster_id:x} Members:[{}] RemovedMemberIDs:[]}}", members.join(" "))
}

//! Validates the bootstrap flags (`VerifyBootstrap` and `VerifyJoinExisting` in `server/config`).
//! Host names are not resolved.

use proto::Profile;

use crate::PeerConfig;
use crate::initial_cluster::unknown_name_error;

/// The bootstrap flags of one member.
#[derive(Clone, Copy, Debug)]
pub struct Bootstrap<'f> {
    pub name: &'f str,
    /// `--initial-cluster`.
    pub initial_cluster: &'f [PeerConfig],
    /// `--initial-advertise-peer-urls`.
    pub advertised: &'f [String],
    pub profile: Profile,
}

impl Bootstrap<'_> {
    /// Validates the flags for a new cluster.
    ///
    /// # Errors
    /// etcd's error message.
    pub fn verify(&self) -> Result<(), String> {
        self.verify_urls(self.own_urls()?)?;
        self.verify_no_duplicate()
    }

    /// Validates the flags for joining an existing cluster.
    ///
    /// # Errors
    /// etcd's error message.
    pub fn verify_join(&self) -> Result<(), String> {
        self.own_urls()?;
        self.verify_no_duplicate()
    }

    fn own_urls(&self) -> Result<&[String], String> {
        let own = self.initial_cluster.iter().find(|peer| peer.name == self.name);
        own.map(|peer| &peer.peer_urls[..]).ok_or_else(|| unknown_name_error(self.name))
    }

    fn verify_no_duplicate(&self) -> Result<(), String> {
        let mut urls: Vec<&String> =
            self.initial_cluster.iter().flat_map(|peer| &peer.peer_urls).collect();
        let count = urls.len();
        primitives::sort(&mut urls);
        urls.dedup();
        if urls.len() == count {
            return Ok(());
        }
        Err(format!("initial cluster {} has duplicate url", self.format_initial_cluster()))
    }

    fn verify_urls(&self, initial: &[String]) -> Result<(), String> {
        let mut initial = initial.to_vec();
        let mut advertised = self.advertised.to_vec();
        primitives::sort(&mut initial);
        primitives::sort(&mut advertised);
        let named = |urls: Vec<&String>| {
            let urls: Vec<String> =
                urls.into_iter().map(|url| format!("{}={url}", self.name)).collect();
            urls.join(",")
        };

        let missing: Vec<&String> =
            initial.iter().filter(|url| !advertised.contains(url)).collect();
        if !missing.is_empty() {
            let why = describe_url_mismatch(&advertised, &initial, self.profile);
            return Err(format!(
                "--initial-cluster has {} but missing from --initial-advertise-peer-urls={} ({why})",
                named(missing),
                advertised.join(","),
            ));
        }

        let missing: Vec<&str> =
            advertised.iter().filter(|url| !initial.contains(url)).map(String::as_str).collect();
        if missing.is_empty() {
            return Ok(());
        }
        Err(format!(
            "--initial-advertise-peer-urls has {} but missing from --initial-cluster={}",
            missing.join(","),
            named(advertised.iter().collect()),
        ))
    }

    /// Formats the initial cluster as Go prints its map of names to URLs.
    fn format_initial_cluster(&self) -> String {
        let mut pairs: Vec<String> = self
            .initial_cluster
            .iter()
            .flat_map(|peer| peer.peer_urls.iter().map(|url| format!("{}={url}", peer.name)))
            .collect();
        primitives::sort(&mut pairs);
        pairs.join(",")
    }
}

/// Describes the difference between two sorted lists of URLs.
fn describe_url_mismatch(one: &[String], other: &[String], profile: Profile) -> String {
    if one.len() != other.len() {
        let list = |urls: &[String]| {
            let quoted: Vec<String> = urls.iter().map(|url| format!("{url:?}")).collect();
            format!("[{}]", quoted.join(" "))
        };
        return format!("len({}) != len({})", list(one), list(other));
    }
    let pair = one.iter().zip(other).find(|(one, other)| one != other);
    let (one, other) = pair.map_or(("", ""), |(one, other)| (one, other));
    match profile {
        Profile::V3_5 => {
            format!("{one:?}(resolved from {one:?}) != {other:?}(resolved from {other:?})")
        }
        _ => format!("resolved urls: {one:?} != {other:?}"),
    }
}

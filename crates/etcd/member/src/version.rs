//! Parsed etcd versions: release versions, and the cluster version, which has no patch number.

use serde::{Deserialize, Serialize};

/// The cluster's version as a member knows it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ClusterVersion {
    /// Empty until a leader has set it.
    pub version: String,
    /// A downgrade is under way.
    pub goes_back: bool,
}

impl ClusterVersion {
    /// The number behind `3.`.
    pub fn minor(&self) -> Option<u32> {
        Version::parse(&self.version).map(|version| version.minor)
    }
}

/// A version such as `3.4.23`; the patch number is optional.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Version {
    major: u32,
    minor: u32,
    patch: u32,
}

impl Version {
    /// Returns `None` if the text is not a version.
    pub(crate) fn parse(text: &str) -> Option<Version> {
        // A release candidate counts as its release.
        let text = text.split_once("-rc.").map_or(text, |(release, _)| release);
        let numbers: Option<Vec<u32>> = text.split('.').map(|part| part.parse().ok()).collect();
        match numbers?[..] {
            [major, minor] => Some(Version { major, minor, patch: 0 }),
            [major, minor, patch] => Some(Version { major, minor, patch }),
            _ => None,
        }
    }

    /// The version with patch 0, as used for the cluster version.
    pub(crate) fn without_patch(self) -> Version {
        Version { patch: 0, ..self }
    }

    /// `3.4` of `3.4.0`, as log lines and the tools name a cluster's version.
    pub(crate) fn major_minor(self) -> String {
        format!("{}.{}", self.major, self.minor)
    }

    /// The one version that a downgrade may go to.
    pub(crate) fn previous_minor(self) -> Version {
        Version { minor: self.minor.saturating_sub(1), patch: 0, ..self }
    }
}

impl std::fmt::Display for Version {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}.{}.{}", self.major, self.minor, self.patch)
    }
}

/// A member refuses to run in a cluster of a later version than its own (`mustDetectDowngrade`).
///
/// # Errors
/// The fatal log line of 3.4.
pub(crate) fn check_cluster(own: &str, cluster: Option<&str>) -> Result<(), String> {
    let cluster = cluster.and_then(Version::parse).map(Version::without_patch);
    match (Version::parse(own), cluster) {
        (Some(version), Some(cluster)) if version.without_patch() < cluster => Err(format!(
            "cluster cannot be downgraded (current version: {own} is lower than determined cluster version: {}).",
            cluster.major_minor()
        )),
        _ => Ok(()),
    }
}

/// The version assumed for a database that records none: the last release without the field.
pub(crate) const DEFAULT_STORAGE_VERSION: &str = "3.5.0";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_numbers_and_only_minor_ones_count() {
        let parse = |text| Version::parse(text);
        assert!(parse("3.10.0") > parse("3.9.9"));
        assert_eq!(parse("3.4"), parse("3.4.0"));
        assert_eq!(parse("3.5.1").map(|v| v.previous_minor().to_string()), Some("3.4.0".into()));
        for bad in ["", "3", "3.x", "3.4.5.6", "v3.4", "3.-1"] {
            assert_eq!(parse(bad), None, "{bad}");
        }
    }
}

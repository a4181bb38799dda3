//! One release of etcd, by its full number.

use std::cmp::Ordering;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Profile;

/// A release such as `3.4.23`. It behaves like the profile of its minor version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Release {
    pub profile: Profile,
    /// Release candidates are numbered from [`Release::FIRST_CANDIDATE`]. Compare whole releases,
    /// which puts them before patch 0.
    pub patch: u16,
}

impl Release {
    /// The value of `patch` for `X.Y.0-rc.0`.
    pub const FIRST_CANDIDATE: u16 = 0x8000;

    /// The latest release of a profile's minor version.
    pub fn latest(profile: Profile) -> Release {
        Release { profile, patch: last_patch(profile) }
    }

    /// Reads `3.4.23` or `3.6.0-rc.3`, with or without a `v`; None where no such release was made.
    pub fn parse(text: &str) -> Option<Release> {
        if let Some((first, number)) = text.split_once("-rc.") {
            let profile = Release::parse(first).filter(|first| first.patch == 0)?.profile;
            let number =
                (0..=last_release_candidate(profile)).find(|own| own.to_string() == number)?;
            return Some(Release { profile, patch: Release::FIRST_CANDIDATE + number });
        }
        let (line, patch) = text.strip_prefix('v').unwrap_or(text).rsplit_once('.')?;
        let profile = Profile::parse(line)?;
        let is_number = patch == "0" || !patch.starts_with(['0', '+']);
        let patch =
            patch.parse().ok().filter(|patch| is_number && *patch <= last_patch(profile))?;
        Some(Release { profile, patch })
    }
}

/// The last patch of a line, as of December 2026.
fn last_patch(profile: Profile) -> u16 {
    match profile {
        Profile::V3_3 => 27,
        Profile::V3_4 => 45,
        Profile::V3_5 => 37,
        Profile::V3_6 => 17,
        Profile::V3_7 => 4,
    }
}

fn last_release_candidate(profile: Profile) -> u16 {
    match profile {
        Profile::V3_3 | Profile::V3_4 => 4,
        Profile::V3_5 => 1,
        Profile::V3_6 => 5,
        Profile::V3_7 => 0,
    }
}

impl Ord for Release {
    fn cmp(&self, other: &Release) -> Ordering {
        let key = |it: &Release| (it.profile, it.patch < Release::FIRST_CANDIDATE, it.patch);
        key(self).cmp(&key(other))
    }
}

impl PartialOrd for Release {
    fn partial_cmp(&self, other: &Release) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Profile {
    /// The release that it was compared with.
    pub fn release(self) -> Release {
        Release::parse(self.version()).expect("a profile has a version")
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let minor = self.profile.minor_version();
        match self.patch.checked_sub(Release::FIRST_CANDIDATE) {
            Some(number) => write!(f, "{minor}.0-rc.{number}"),
            None => write!(f, "{minor}.{}", self.patch),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_candidate_comes_before_its_release() {
        let names = ["3.5.37", "3.6.0-rc.0", "3.6.0-rc.3", "3.6.0", "3.6.1"];
        let releases = names.map(|name| Release::parse(name).expect("it was published"));
        assert!(releases.is_sorted());
        assert_eq!(releases.map(|release| release.to_string()), names);
        for text in ["3.6.1-rc.0", "3.6.0-rc.9", "3.6.0-rc.03", "3.6.0-rc.1-rc.1"] {
            assert_eq!(Release::parse(text), None, "{text}");
        }
    }

    #[test]
    fn only_published_releases_parse() {
        for profile in Profile::ALL {
            assert_eq!(profile.release().to_string(), profile.version());
        }
        assert_eq!(Release::parse("v3.3.11").map(|it| it.to_string()).as_deref(), Some("3.3.11"));
        for text in ["3.4.46", "3.4", "3.8.0", "2.3.8", "3.4.01", "3.4.x", "", "3.4.-1", "3.4.+1"] {
            assert_eq!(Release::parse(text), None, "{text}");
        }
    }
}

//! One release of etcd, by its full number.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Profile;

/// A release such as `3.4.23`. It behaves like the profile of its minor version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Release {
    pub profile: Profile,
    pub patch: u16,
}

impl Release {
    /// Reads `3.4.23`, with or without a `v`; None where no such release was made.
    pub fn parse(text: &str) -> Option<Release> {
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

impl Profile {
    /// The release that it was compared with.
    pub fn release(self) -> Release {
        Release::parse(self.version()).expect("a profile has a version")
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.profile.minor_version(), self.patch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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

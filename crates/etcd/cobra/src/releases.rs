//! The range of releases that have a command or flag.

use proto::{Profile, Release};

/// A span of releases, both ends included.
#[derive(Clone, Copy, Debug)]
pub struct Releases {
    first: Profile,
    last: Profile,
    /// Patches of earlier minor versions, from which on those are included too.
    backports: &'static [Release],
}

impl Releases {
    /// All that the lab knows.
    pub const ALL: Releases =
        Releases { first: Profile::OLDEST, last: Profile::NEWEST, backports: &[] };

    /// An empty span, for a feature that only backports have.
    pub const NONE: Releases = Releases::ALL.since(Profile::NEWEST).until(Profile::OLDEST);

    pub const fn since(self, first: Profile) -> Self {
        Releases { first, ..self }
    }

    pub const fn until(self, last: Profile) -> Self {
        Releases { last, ..self }
    }

    pub const fn backported(self, backports: &'static [Release]) -> Self {
        Releases { backports, ..self }
    }

    pub fn contains(self, release: Release) -> bool {
        let is_backported = |first: &Release| first.profile == release.profile && release >= *first;
        (self.first..=self.last).contains(&release.profile)
            || self.backports.iter().any(is_backported)
    }
}

/// Release 3.4.`patch`.
pub const fn v3_4(patch: u16) -> Release {
    Release { profile: Profile::V3_4, patch }
}

/// Release 3.5.`patch`.
pub const fn v3_5(patch: u16) -> Release {
    Release { profile: Profile::V3_5, patch }
}

//! The range of releases that have a command or flag.

use proto::Profile;

/// A span of releases, both ends included.
#[derive(Clone, Copy, Debug)]
pub struct Releases {
    first: Profile,
    last: Profile,
}

impl Releases {
    /// All that the lab knows.
    pub const ALL: Releases = Releases { first: Profile::OLDEST, last: Profile::NEWEST };

    pub const fn since(self, first: Profile) -> Self {
        Releases { first, ..self }
    }

    pub const fn until(self, last: Profile) -> Self {
        Releases { last, ..self }
    }

    pub fn contains(self, profile: Profile) -> bool {
        (self.first..=self.last).contains(&profile)
    }
}

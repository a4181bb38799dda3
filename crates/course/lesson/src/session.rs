//! The session options of a lesson manifest or scene. Omitted options have the page's defaults.

use session_input::{MEMBERS_MAX, PROFILES, SessionOptions};
use toml::Spanned;

/// The release of a lesson, scene or puzzle that names none. Authors' files rely on it, so it does
/// not follow the default.
pub(crate) const FILE_PROFILE: &str = "3.4";

/// The options as given in the file.
pub(crate) struct SessionSpec<'f> {
    pub(crate) profile: Option<&'f Spanned<String>>,
    pub(crate) members: Option<&'f Spanned<u32>>,
    pub(crate) seed: Option<u64>,
    pub(crate) v2: bool,
    pub(crate) quota_backend_bytes: i64,
}

impl SessionSpec<'_> {
    pub(crate) fn options(&self) -> SessionOptions {
        let defaults = SessionOptions::with_profile(FILE_PROFILE);
        SessionOptions {
            seed: self.seed.unwrap_or(defaults.seed),
            members: self.members.map_or(defaults.members, |members| *members.get_ref()),
            profile: self.profile.map_or(defaults.profile, |name| name.get_ref().clone()),
            v2: self.v2,
            quota_backend_bytes: self.quota_backend_bytes,
            ..defaults
        }
    }

    /// Unsupported values, each with its byte offset and a message.
    pub(crate) fn validate(&self) -> Vec<(usize, String)> {
        let profile = self.profile.filter(|name| !PROFILES.contains(&name.get_ref().as_str()));
        let profile = profile.map(|name| {
            (name.span().start, format!("`profile` must be one of {}", PROFILES.join(", ")))
        });
        let members = self.members.filter(|count| !(1..=MEMBERS_MAX).contains(count.get_ref()));
        let members = members.map(|count| {
            (count.span().start, format!("`members` must be from 1 to {MEMBERS_MAX}"))
        });
        profile.into_iter().chain(members).collect()
    }

    pub(crate) fn is_default(&self) -> bool {
        let is_named = self.profile.is_some() || self.members.is_some() || self.seed.is_some();
        !is_named && self.options() == SessionOptions::with_profile(FILE_PROFILE)
    }
}

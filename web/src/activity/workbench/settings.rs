//! Settings saved between visits: two switches, the etcd release, the view, the pane sizes and the
//! size of the terminal's font.
//!
//! If storage is missing, full or blocked, they apply to this visit only.

use crate::activity::learner::StorageRetention;
use crate::browser::dom::get_property;
use crate::browser::storage::Stores;
use crate::terminal::view::TEXT_SIZES;
use gloo::utils::window;
use session_input::PROFILES;

const SETTINGS_KEY: &str = "etcd-lab.settings";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Settings {
    /// Enables Tab completion and history suggestions.
    pub(crate) completion: bool,
    /// Shows tips.
    pub(crate) shows_tips: bool,
    /// The chosen etcd release, one of [`PROFILES`]. `None` until the user chooses.
    pub(crate) profile: Option<&'static str>,
    pub(crate) panes: PaneSizes,
    /// The pixels that are added to the size of the terminal's font.
    pub(crate) text_size: u8,
}

impl Default for Settings {
    fn default() -> Self {
        Settings {
            completion: true,
            shows_tips: true,
            profile: None,
            panes: PaneSizes::default(),
            text_size: 0,
        }
    }
}

/// The pane sizes on a large screen, in percent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PaneSizes {
    /// The lesson's share of the width.
    pub(crate) lesson: u8,
    /// The main pane's share of the remaining width.
    pub(crate) main_pane: u8,
    /// The diagram's share of the height while a detail tab is open below it.
    pub(crate) tabs: u8,
    /// The main pane's share of the height above the terminal.
    pub(crate) strip: u8,
    /// Like `strip`, while the main pane shows Kubernetes' data.
    pub(crate) tall_strip: u8,
}

impl Default for PaneSizes {
    fn default() -> Self {
        PaneSizes { lesson: 30, main_pane: 56, tabs: 54, strip: 39, tall_strip: 72 }
    }
}

/// Parses a list such as `28,56,38`. `None` if it is malformed or a pane would be too small.
fn parse_percentages<const N: usize>(text: &str) -> Option<[u8; N]> {
    let percent = |part: &str| part.parse().ok().filter(|part| (10..=90).contains(part));
    text.split(',').map(percent).collect::<Option<Vec<u8>>>()?.try_into().ok()
}

impl Settings {
    /// Parses the output of [`Settings::to_text`], ignoring unknown words.
    fn parse(text: &str) -> Settings {
        let mut settings = Settings::default();
        for word in text.split(' ') {
            match word {
                "completion=0" => settings.completion = false,
                "teacher=0" => settings.shows_tips = false,

                _ if word.starts_with("text=") => {
                    let mut sizes = TEXT_SIZES.iter().map(|it| it.0);
                    settings.text_size = sizes.find(|it| word == format!("text={it}")).unwrap_or(0);
                }
                _ if word.starts_with("panes=") => {
                    if let Some([lesson, main_pane, tabs]) =
                        parse_percentages(&word["panes=".len()..])
                    {
                        settings.panes = PaneSizes { lesson, main_pane, tabs, ..settings.panes };
                    }
                }
                _ if word.starts_with("strips=") => {
                    if let Some([strip, tall_strip]) = parse_percentages(&word["strips=".len()..]) {
                        settings.panes = PaneSizes { strip, tall_strip, ..settings.panes };
                    }
                }
                _ => {
                    let chosen =
                        PROFILES.into_iter().find(|p| word.strip_prefix("profile=") == Some(p));
                    settings.profile = chosen.or(settings.profile);
                }
            }
        }
        settings
    }

    fn to_text(self) -> String {
        let mut text = format!(
            "completion={} teacher={}",
            u8::from(self.completion),
            u8::from(self.shows_tips)
        );
        if let Some(profile) = self.profile {
            text += &format!(" profile={profile}");
        }
        if self.text_size > 0 {
            text += &format!(" text={}", self.text_size);
        }
        if self.panes != PaneSizes::default() {
            let PaneSizes { lesson, main_pane, tabs, strip, tall_strip } = self.panes;
            text += &format!(" panes={lesson},{main_pane},{tabs} strips={strip},{tall_strip}");
        }
        text
    }

    pub(crate) fn with_profile(self, profile: &str) -> Settings {
        Settings { profile: PROFILES.into_iter().find(|known| *known == profile), ..self }
    }

    pub(crate) fn load() -> Settings {
        Stores::of_browser()
            .read(SETTINGS_KEY)
            .map_or_else(Settings::default, |text| Settings::parse(&text))
    }

    pub(crate) fn save(self) {
        Stores::of_browser().write(SETTINGS_KEY, &self.to_text());
    }
}

/// Safari deletes script-written storage after seven days of use without a visit.
fn is_safari() -> bool {
    let vendor = get_property(&window().navigator(), "vendor").as_string();
    vendor.is_some_and(|vendor| vendor.starts_with("Apple"))
}

/// Detects whether stored data survives until the next visit.
pub(crate) fn detect_retention() -> StorageRetention {
    if crate::browser::storage::is_blocked() {
        StorageRetention::Unavailable
    } else if is_safari() {
        StorageRetention::SevenDays
    } else {
        StorageRetention::Permanent
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_round_trip() {
        for completion in [true, false] {
            for shows_tips in [true, false] {
                for profile in [None, Some("3.3"), Some("3.7")] {
                    let moved = PaneSizes {
                        lesson: 10,
                        main_pane: 90,
                        tabs: 33,
                        strip: 20,
                        tall_strip: 80,
                    };
                    for panes in [PaneSizes::default(), moved] {
                        let text_size = if completion { 0 } else { 4 };
                        let settings =
                            Settings { completion, shows_tips, profile, panes, text_size };
                        assert_eq!(Settings::parse(&settings.to_text()), settings);
                    }
                }
            }
        }
        for panes in ["1,50,50", "20,50", "20,50,50,50", "a,b,c", "20,50,999", ""] {
            assert_eq!(Settings::parse(&format!("panes={panes}")), Settings::default(), "{panes}");
        }
        assert_eq!(Settings::parse("view=full"), Settings::default());
        assert_eq!(Settings::parse("nonsense \u{0} completion=9 profile=2.0"), Settings::default());
    }
}

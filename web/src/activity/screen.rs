//! An activity's description of its screen. The layout and the controls read only this, and have no
//! flag for a particular activity. Pure.

use super::handle::Message;
use super::workbench::layout::Layout;
use crate::browser::language::say;
use crate::views::Height;
use host_query::{Offer, OtherCluster, Tip};
use lesson_data::HighlightTarget;
use session_input::Action;
use std::rc::Rc;

/// The default is the playground's.
#[derive(Default)]
pub(crate) struct Screen {
    pub(crate) has_guide: bool,
    /// On a small screen, the guide is a pane of its own.
    pub(crate) has_guide_pane: bool,
    /// The guide says what to do, so the stage suggests nothing.
    pub(crate) is_guiding: bool,
    /// The step's goals are met.
    pub(crate) is_passed: bool,
    /// The task is a question, whose answer no view may show.
    pub(crate) hides_answer: bool,
    /// The activity ends a pause itself.
    pub(crate) ends_pause: bool,
    /// The members and the controls that the step points at, as tokens for the style sheet.
    pub(crate) spots: Option<String>,
    /// The guide has a result, which stays beside any view.
    pub(crate) has_result: bool,
    pub(crate) stage: Stage,
    /// The text points at the diagram, so a small screen shows both.
    pub(crate) points_at_diagram: bool,
    /// The user and a cluster with machines can override it.
    pub(crate) layout: Layout,
    /// The stage's height above the terminal. It suits every step, so that the panes stay in place.
    pub(crate) height: Height,
    pub(crate) controls: Controls,
    /// What the primary button sends. Its shortcut sends the same.
    pub(crate) primary: Option<Message>,
    pub(crate) tips: Tips,
    /// The lines of the solution that the learner has yet to find. A tip that gives one away waits
    /// for a click.
    pub(crate) withheld: Rc<[String]>,
    pub(crate) replays: Replays,

    /// The diagram shows values, because logs and terms have not been introduced.
    pub(crate) shows_values: bool,
    /// The solution from which a touch screen offers words to tap, if it offers any.
    pub(crate) words: Option<Vec<String>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Page {
    /// The guide, the stage and the terminal.
    Panes,
    /// The board of manual mode.
    Board,
    /// The activity has the whole window.
    Own,
}

/// How much of the stage is shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Stage {
    #[default]
    Whole,
    /// One view, without controls.
    View,
    /// The diagram would be a hint.
    Nothing,
}

/// The controls that a step needs. A calm screen has no others, until the user adds them from a menu.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Controls {
    pub(crate) is_calm: bool,
    /// The words that the text has in bold or as code, which may name tabs, buttons and machines.
    pub(crate) names: Vec<String>,
    /// The action that comes next. Its button is the primary one.
    pub(crate) action: Option<Action>,
    /// A bet is open, so it is too early to explain or to move in time.
    pub(crate) is_betting: bool,
    pub(crate) needs_time: bool,
    pub(crate) needs_quorum: bool,
    pub(crate) needs_logs: bool,
    /// The stage has no row for actions, because nothing has introduced them.
    pub(crate) hides_faults: bool,
}

/// The value of [`Screen::spots`].
pub(crate) fn spot_tokens(highlights: &[HighlightTarget]) -> String {
    let word = |spot: &HighlightTarget| match spot {
        HighlightTarget::Leader => "leader".into(),
        HighlightTarget::Member(name) => format!("member-{name}"),
        HighlightTarget::Link(from, to) => format!("member-{from} member-{to}"),
        HighlightTarget::Clock => "clock".into(),
        _ => String::new(),
    };
    Vec::from_iter(highlights.iter().map(word)).join(" ")
}

impl Controls {
    #[must_use]
    pub(crate) fn with_highlights(self, highlights: &[HighlightTarget]) -> Controls {
        Controls {
            needs_quorum: highlights.contains(&HighlightTarget::Quorum),
            needs_logs: highlights.contains(&HighlightTarget::Log),
            ..self
        }
    }

    /// Whether the text names a label, which a lesson without a translation does in English.
    pub(crate) fn names(&self, english: &'static str) -> bool {
        self.names_text(english) || self.names_text(&say(english))
    }

    /// Whether an open bet leaves out the control with this label.
    pub(crate) fn leaves_out_for_bet(&self, english: &'static str) -> bool {
        self.is_calm && self.is_betting && !self.names(english)
    }

    pub(crate) fn names_text(&self, label: &str) -> bool {
        self.names.iter().any(|name| name == label)
    }
}

/// What becomes of the replay of a command or an election that nobody has asked for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Replays {
    /// An election waits for Next.
    #[default]
    Wait,
    /// It plays by itself, because the activity has its own next step.
    Play,
    Skip,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tips {
    #[default]
    All,
    /// Only those that stay in this cluster, and with these APIs.
    Within {
        v2: bool,
        v3: bool,
    },
    None,
}

impl Tips {
    /// The part of a tip that is shown.
    pub(crate) fn filter(self, mut tip: Tip) -> Option<Tip> {
        let Tips::Within { v2, v3 } = self else {
            return (self == Tips::All).then_some(tip);
        };
        let chooses =
            |api: &str| tip.offers.iter().any(|it| it.cluster.is_none() && it.line.contains(api));
        // A tip offers etcd 3.3 for a line that is valid in v2, and says how to write it in v3.
        let is_for_v2 = |offer: &Offer| matches!(offer.cluster, Some(OtherCluster::Release(_)));
        let leads_to_v3 = chooses("ETCDCTL_API=3") || tip.offers.iter().any(is_for_v2);
        if (leads_to_v3 && !v3) || (chooses("ETCDCTL_API=2") && !v2 && tip.offers.len() == 1) {
            return None;
        }

        let stays = |offer: &Offer| {
            offer.cluster.is_none() && (v2 || !offer.line.contains("ETCDCTL_API=2"))
        };
        tip.offers.retain(stays);
        Some(tip)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tip_offers_no_other_cluster_and_no_other_api() {
        let release = Some(OtherCluster::Release("3.3".into()));
        let set_in_v3 = [("etcdctl set a 1", release), ("etcdctl put a 1", None)];
        let put_in_v2 = [("ETCDCTL_API=3 etcdctl put a 1", None)];
        let typo = [("etcdctl member list", None)];
        for (offers, v2, expected) in [
            (&set_in_v3[..], false, Some(&["etcdctl put a 1"][..])),
            (&set_in_v3, true, None),
            (&put_in_v2, false, Some(&["ETCDCTL_API=3 etcdctl put a 1"])),
            (&put_in_v2, true, None),
            (&typo, true, Some(&["etcdctl member list"])),
        ] {
            let offer = |(line, cluster): &(&str, Option<OtherCluster>)| Offer {
                line: line.to_string(),
                cluster: cluster.clone(),
            };
            let tip = Tip { offers: offers.iter().map(offer).collect(), ..Tip::default() };
            assert_eq!(Tips::All.filter(tip.clone()), Some(tip.clone()));
            let shown = Tips::Within { v2, v3: !v2 }.filter(tip);
            let lines =
                shown.as_ref().map(|it| Vec::from_iter(it.offers.iter().map(|it| &*it.line)));
            assert_eq!(lines.as_deref(), expected, "{offers:?}, v2: {v2}");
        }
    }
}

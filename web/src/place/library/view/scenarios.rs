//! The sections Troubleshooting, Exams and Raft puzzles.

use super::faults::FaultMap;
use super::{Listing, render_head, render_row};
use crate::browser::language::say;
use practice::{Incident, PuzzleCard};
use primitives::texts;
use yew::prelude::*;

/// The title and subtitle of each level of difficulty.
const LEVELS: [(&str, &str); 3] = texts([
    ("First shift", "The logs name the cause"),
    ("On call", "The symptom is far from the cause"),
    ("Disaster", "A wrong fix loses data"),
]);

/// The title and subtitle of each group of puzzles, indexed by [`puzzle_group`].
const PUZZLE_GROUPS: [(&str, &str); 4] = texts([
    ("All rules on", "What correct Raft allows"),
    ("One rule off", "Why each rule is needed"),
    ("Real incidents", "Failures in production"),
    ("Easier versions", "Outside the sequence"),
]);

fn puzzle_group(card: &PuzzleCard) -> usize {
    if card.is_replaced {
        3
    } else if card.is_incident {
        2
    } else {
        usize::from(!card.rules_off.is_empty())
    }
}

impl Listing<'_> {
    pub(super) fn render_incidents(&self) -> Html {
        let incidents = self.library.catalogue().map_or(&[][..], |it| &it.incidents);
        let level = |incidents: &[Incident]| {
            let (title, subtitle) =
                LEVELS.get(usize::from(incidents.first()?.level).checked_sub(1)?)?;
            let cards =
                incidents.iter().map(|incident| self.render_incident_card(incident)).collect();
            Some(render_row("of-scenarios", say(title).into(), say(subtitle).into(), cards))
        };
        html! {
            <div key="incidents">
                if crate::browser::site::has_faults() {
                    <FaultMap page={self.page.clone()} library={self.library.clone()} learner={self.learner.clone()} />
                } else {
                    { render_head(say("Troubleshooting"), AttrValue::default(), Html::default()) }
                }
                <div class="library-subhead" hidden={incidents.is_empty()}>
                    <h3>{ say("Incidents from real post-mortems") }</h3>
                    <p class="muted">{ say("An application keeps writing while you work. 10 to 25 minutes.") }</p>
                </div>
                <div>{ for incidents.chunk_by(|a, b| a.level == b.level).filter_map(level) }</div>
            </div>
        }
    }

    pub(super) fn render_puzzles(&self) -> Html {
        let puzzles = self.library.catalogue().map_or(&[][..], |it| &it.puzzles);
        let group = |(at, (title, subtitle)): (usize, (&'static str, &'static str))| {
            let mut cards = puzzles.iter().filter(|card| puzzle_group(card) == at).peekable();
            cards.peek()?;
            let cards = cards.map(|card| self.render_puzzle_card(card)).collect();
            Some(render_row("of-puzzles", say(title).into(), say(subtitle).into(), cards))
        };
        html! {
            <div key="puzzles">
                { render_head(
                    say("Raft puzzles"),
                    say("Break Raft: you choose every message, timer and crash, and you win by \
                            making the cluster fail. Then the lab replays your moves with the rule \
                            on, and shows where it stops you."),
                    Html::default(),
                ) }
                <div>{ for PUZZLE_GROUPS.into_iter().enumerate().filter_map(group) }</div>
                { render_row(
                    "of-puzzles",
                    say("Endless practice").into(),
                    say("New questions each time").into(),
                    html! {
                        <>{ self.render_logs_card() }{ self.render_linearizability_card() }</>
                    },
                ) }
            </div>
        }
    }

    pub(super) fn render_exams(&self) -> Html {
        let exams = self.library.catalogue().map_or(&[][..], |it| &it.exams);
        let cards = exams.iter().map(|exam| self.render_exam_card(exam));
        html! {
            <div key="exams">
                { render_head(
                    say("Mock exams"),
                    say("Timed, weighted tasks without hints. The result sheet explains every \
                            check that you missed. These are not questions from the real exams."),
                    Html::default(),
                ) }
                <ul class="cards of-exams">{ for cards }</ul>
            </div>
        }
    }
}

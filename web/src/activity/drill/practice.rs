//! The practice page: the grid of commands with their strength, or the summary of a set.
//!
//! It is the drill panel without a drill, and covers the panes as the library does.

use super::DrillState;
use super::results::Outcome;
use super::set::DrillSet;
use super::update::DrillEvent;
use super::view::{render_all_drills_button, render_counts};
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::browser::dom::restore_lost_focus;
use crate::browser::language::{fill, say, translate};
use crate::browser::{random_seed, today};
use crate::widgets::icons::{Icon, render_icon_button};
use draw::library::Category;
use draw::{plural, texts};
use drills::{Command, Focus, Knowledge, Pattern, Strength, Subject};
use std::rc::Rc;
use yew::prelude::*;

/// Each strength with its name in the DOM, its sign and its description.
const STRENGTHS: [(Strength, &str, &str, &str); 4] = [
    (Strength::Known, "known", "\u{2713}", texts("unaided on two different days")),
    (Strength::Passed, "passed", "\u{25d0}", texts("passed")),
    (Strength::Due, "due", "\u{21bb}", texts("due again")),
    (Strength::New, "new", "", texts("not practised yet")),
];
const EXAM: &str = "etcdctl";
const REPEATS_MAX: usize = 12;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) page: ActivityHandle,
    pub(super) drill: Rc<DrillState>,
    /// The ids of the lessons that the learner has begun.
    pub(super) lessons: Vec<String>,
}

/// Everything that the page is drawn from.
struct Practice<'p> {
    page: &'p ActivityHandle,
    state: &'p Rc<DrillState>,
    patterns: &'p [Pattern],
    knowledge: Knowledge<'p>,
    lessons: &'p [String],
    /// It is fixed while the page is shown, so that the button names the length of the set it starts.
    seed: u64,
}

#[component]
pub(super) fn PracticePage(Props { page, drill: state, lessons }: &Props) -> Html {
    let seed = *use_state(random_seed);
    let summary = state.set.as_ref().filter(|set| set.is_finished());
    use_effect_with((summary.is_some(), state.patterns.is_some()), |_| {
        restore_lost_focus("[data-testid=drill-next]".into());
    });

    let patterns = state.patterns.as_deref().map_or(&[][..], Vec::as_slice);
    let knowledge = Knowledge::new(patterns, &state.results.attempts(), today());
    let practice = Practice { page, state, patterns, knowledge, lessons, seed };
    html! {
        <div class="practice" data-testid="practice">
            { match summary {
                _ if state.patterns.is_none() => html! {
                    <div key="loading">
                        <p class="hint">{ say("Loading\u{2026}") }</p>
                        { practice.render_footer() }
                    </div>
                },
                Some(set) => practice.render_summary(set),
                None => practice.render_overview(),
            } }
        </div>
    }
}

impl Practice<'_> {
    /// `focus` is given the name of a command, which it may use.
    fn set_callback(
        &self,
        name: &str,
        focus: impl Fn(&str) -> Focus<'_> + 'static,
    ) -> Callback<MouseEvent> {
        let page = self.page.clone();
        let state = Rc::clone(self.state);
        let lessons = self.lessons.to_vec();
        let name = name.to_owned();
        let seed = self.seed;
        Callback::from(move |_| {
            let Some(patterns) = &state.patterns else { return };
            let knowledge = Knowledge::new(patterns, &state.results.attempts(), today());
            let set = knowledge.choose_set(focus(&name), &lessons, seed);
            let ids = set.into_iter().map(|it| it.id.clone()).collect();
            page.send(DrillEvent::BeginSet(DrillSet::new(ids, seed, false)));
        })
    }

    fn render_start_button(&self) -> Html {
        let set = self.knowledge.choose_set(Focus::All, self.lessons, self.seed);
        let minutes: u32 = set.iter().map(|it| u32::from(it.minutes)).sum();
        html! {
            <button class="primary" data-testid="drill-next" onclick={self.set_callback("", |_| Focus::All)}>
                { fill("Practise five, about {0} minutes", &[&minutes]) }
            </button>
        }
    }

    fn render_overview(&self) -> Html {
        let grid = self.knowledge.grid();
        let count = |strength| {
            grid.iter().flat_map(|row| &row.commands).filter(|it| it.1 == strength).count() as u64
        };
        let title = match (count(Strength::Known), count(Strength::Passed)) {
            (0, 0) => fill("Practise etcdctl", &[]),
            (0, n) => fill(
                plural(
                    n,
                    "You have passed {0} etcdctl command",
                    "You have passed {0} etcdctl commands",
                ),
                &[&n],
            ),
            (n, _) => fill(
                plural(
                    n,
                    "You know {0} etcdctl command well",
                    "You know {0} etcdctl commands well",
                ),
                &[&n],
            ),
        };
        let due = count(Strength::Due);
        let has_translations = self.patterns.iter().any(|it| it.kind == drills::Kind::Translate);

        html! {
            <div key="overview">
                <div class="practice-head">
                    <div>
                        <h2 data-testid="practice-title">{ title }</h2>
                        <p class="muted">
                            <span hidden={due == 0}>
                                { fill(plural(due, "{0} is due again today.", "{0} are due again today."), &[&due]) }
                                { " " }
                            </span>
                            { say("Click any command to practise it.") }
                        </p>
                    </div>
                    <div class="practice-buttons">
                        <button
                            data-testid="practice-translate"
                            hidden={!has_translations}
                            onclick={self.set_callback("", |_| Focus::Translation)}
                        >
                            { say("Translate v2 \u{2194} v3") }
                        </button>
                        <button
                            data-testid="practice-exam"
                            onclick={self.page.callback(PageRequest::OpenExam(EXAM.into(), None))}
                        >
                            { say("Timed exam") }
                        </button>
                        { self.render_start_button() }
                    </div>
                </div>
                <table class="command-grid" data-testid="practice-grid">
                    <thead>
                        <tr><td />{ for [false, true].map(|it| self.render_api_heading(it)) }</tr>
                    </thead>
                    <tbody>{ for grid.iter().map(|row| self.render_subject(row)) }</tbody>
                </table>
                { self.render_footer() }
            </div>
        }
    }

    fn render_api_heading(&self, is_v2: bool) -> Html {
        let version = if is_v2 { 2 } else { 3 };
        html! {
            <th scope="col">
                <button
                    class="borderless"
                    title={fill("Practise five drills of API v{0}", &[&version])}
                    data-testid={format!("practice-v{version}")}
                    onclick={self.set_callback("", move |_| Focus::Api { is_v2 })}
                >
                    { fill("API v{0}", &[&version]) }
                </button>
            </th>
        }
    }

    fn render_subject(&self, subject: &Subject<'_>) -> Html {
        let cell = |is_v2: bool| {
            let mut previous = "";
            let commands = subject.commands.iter().filter(|(it, _)| it.is_v2 == is_v2);
            let buttons = Vec::from_iter(commands.map(|&(command, strength)| {
                // After `lease grant`, the label of `lease revoke` is `revoke`.
                let (parent, last) = command.name.rsplit_once(' ').unwrap_or_default();
                let is_sibling = std::mem::replace(&mut previous, parent) == parent;
                let label = if is_sibling && !["", "etcdutl"].contains(&parent) {
                    last
                } else {
                    command.name
                };
                self.render_command(command, label, strength)
            }));
            html! {
                <td data-api={if is_v2 { "v2" } else { "v3" }}>
                    <div translate="no">{ for buttons.into_iter() }</div>
                </td>
            }
        };
        html! {
            <tr key={subject.title}>
                <th scope="row">{ say(subject.title) }</th>
                { for [false, true].map(cell) }
            </tr>
        }
    }

    fn render_command(&self, command: Command<'_>, label: &str, strength: Strength) -> Html {
        let (_, token, sign, description) =
            STRENGTHS.into_iter().find(|it| it.0 == strength).unwrap_or(STRENGTHS[3]);
        let is_v2 = command.is_v2;
        let onclick =
            self.set_callback(command.name, move |name| Focus::Command(Command { is_v2, name }));
        html! {
            <button
                title={format!("{}: {}", command.name, say(description))}
                data-testid="practice-command"
                data-command={command.name.to_string()}
                data-strength={token}
                {onclick}
            >
                <span class="sign" aria-hidden="true" hidden={sign.is_empty()}>{ sign }</span>
                { label }
            </button>
        }
    }

    /// The legend, the links to other kinds of practice, and the drills to repeat.
    fn render_footer(&self) -> Html {
        let page = self.page;
        let legend = STRENGTHS[..3].iter().map(|(_, _, sign, description)| {
            html! { <li><span aria-hidden="true">{ *sign }{ " " }</span>{ say(description) }</li> }
        });
        let link = |text, testid, category| {
            let onclick = page.callback(PageRequest::OpenLibrary(category));
            html! { <button class="link-like" data-testid={testid} {onclick}>{ text }</button> }
        };
        let repeat = |(id, title): &(String, String)| {
            let onclick = page.callback(PageRequest::OpenDrill(id.clone()));
            html! {
                <li key={id.clone()}>
                    <button class="link-like" {onclick}>{ translate(title) }</button>
                </li>
            }
        };

        html! {
            <>
                <div class="practice-foot">
                    <ul>{ for legend }</ul>
                    <div>
                        { link(say("Drills by topic"), "drill-choose", Category::Drills) }
                        { link(say("Incidents"), "drill-incidents", Category::Incidents) }
                        { link(say("CKA and CKS exams"), "drill-exams", Category::Exams) }
                        { link(say("Raft puzzles"), "drill-puzzles", Category::Puzzles) }
                    </div>
                </div>
                <div class="practice-foot">
                    <div class="repeat" hidden={self.state.to_repeat.is_empty()}>
                        <h3>{ say("To repeat") }</h3>
                        <ul data-testid="drill-repeat">
                            { for self.state.to_repeat.iter().take(REPEATS_MAX).map(repeat) }
                        </ul>
                    </div>
                    <div class="practice-counts">
                        { render_counts(self.state, false) }
                        { render_all_drills_button(page, true) }
                        { render_icon_button(
                            Icon::Close,
                            say("Close"),
                            "drill-leave",
                            page.callback(PageRequest::LeaveDrill),
                        ) }
                    </div>
                </div>
            </>
        }
    }

    fn render_summary(&self, set: &DrillSet) -> Html {
        let is_unaided =
            |it: &Option<Outcome>| matches!(it, Some(Outcome::Clean | Outcome::Mistaken));
        let unaided = set.drills.iter().filter(|(_, outcome)| is_unaided(outcome)).count();
        let row = |(id, outcome): &(String, Option<Outcome>)| {
            let pattern = self.patterns.iter().find(|it| it.id == *id)?;
            let (class, text) = match outcome {
                Some(Outcome::Clean) => ("good", say("\u{2713} Unaided")),
                Some(Outcome::Mistaken) => ("good", say("\u{2713} Unaided, after a mistake")),
                Some(Outcome::Hinted) => ("accent", say("With a hint")),
                Some(Outcome::Failed) | None => ("warn", say("\u{21bb} Due again")),
            };
            Some(html! {
                <li data-outcome={outcome.map(Outcome::sign)}>
                    <b>{ translate(&pattern.title) }</b>
                    <code translate="no">{ pattern.commands.first().cloned() }</code>
                    <span class={classes!("chip", class)}>{ text }</span>
                </li>
            })
        };

        html! {
            <div key="summary" class="practice-summary" data-testid="practice-summary">
                <h2>{ fill("You solved {0} of {1} without help", &[&unaided, &set.drills.len()]) }</h2>
                <p class="muted">
                    { say("You know a command well once you have solved it unaided on two different days.") }
                </p>
                <ol>{ for set.drills.iter().filter_map(row) }</ol>
                <div class="practice-buttons">
                    { self.page.render_button(
                        say("All commands"),
                        "",
                        "drill-practice",
                        PageRequest::OpenPracticePage,
                    ) }
                    { self.render_start_button() }
                </div>
            </div>
        }
    }
}

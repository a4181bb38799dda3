//! The practice page: the levels with each command's strength and depth, or the summary of a set.

use super::view::render_counts;
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::learner::drill_results::{Outcome, Results};
use crate::activity::learner::drill_set::DrillSet;
use crate::activity::learner::{Learner, LearnerEvent};
use crate::activity::workbench::library::{self, Library};
use crate::browser::dom::restore_lost_focus;
use crate::browser::language::{fill, say, translate};
use crate::browser::site::has_content;
use crate::browser::storage::Stores;
use crate::browser::{random_seed, today};
use crate::session::section::Section;
use crate::widgets::button::button;
use drills::{Command, Focus, Knowledge, Level, Pattern, Strength};
use lesson_data::library::Category;
use primitives::texts;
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
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) learner: Rc<Learner>,
    pub(crate) library: Rc<Library>,
}

/// Everything that the page is drawn from.
struct Practice<'p> {
    page: &'p ActivityHandle,
    learner: &'p Rc<Learner>,
    library: &'p Rc<Library>,
    patterns: &'p [Pattern],
    knowledge: Knowledge<'p>,
}

#[component]
pub(crate) fn PracticePage(Props { page, learner, library }: &Props) -> Html {
    use_effect_with(page.clone(), |page| page.send(PageRequest::Load(library::PATTERNS)));
    let summary = learner.finished_set.as_ref();
    use_effect_with((summary.is_some(), library.patterns.is_some()), |_| {
        restore_lost_focus("[data-testid=drill-next]".into());
    });

    let patterns = library.patterns();
    let knowledge = learner.drills.knowledge(patterns, today());
    let error = library.patterns.as_ref().and_then(|it| it.as_ref().err());
    let error = error.map(|text| fill("The drills could not be loaded: {0}", &[text]));
    let practice = Practice { page, learner, library, patterns, knowledge };
    html! {
        <div class="practice" data-testid="practice">
            { match summary {
                _ if patterns.is_empty() => html! {
                    <p key="loading" class={if error.is_some() { "callout bad" } else { "hint" }}>
                        { error.unwrap_or_else(|| fill("Loading\u{2026}", &[])) }
                    </p>
                },
                Some(set) => practice.render_summary(set),
                None => practice.render_overview(),
            } }
        </div>
    }
}

/// When the next review is due, for a day on which none is.
pub(crate) fn describe_next_review(day: u32) -> String {
    match day.saturating_sub(today()) {
        1 => fill("Nothing is due today. Your next review is tomorrow.", &[]),
        days => fill("Nothing is due today. Your next review is in {0} days.", &[&days]),
    }
}

/// A mark for each of the last seven days, which is filled if the learner practised.
pub(crate) fn render_week(results: &Results) -> Html {
    let days = results.days();
    let week = today().saturating_sub(6)..=today();
    let label = fill("Practised on {0} of the last 7 days", &[&days.range(week.clone()).count()]);
    let mark = |day| html! { <span data-outcome={days.contains(&day).then_some("c")} /> };
    html! {
        <span
            class="set-marks week"
            role="img"
            hidden={days.is_empty()}
            title={label.clone()}
            aria-label={label}
            data-testid="practice-week"
        >
            { for week.map(mark) }
        </span>
    }
}

impl<'p> Practice<'p> {
    /// `focus` is given the name of a command, which it may use.
    fn set_callback(
        &self,
        name: &str,
        focus: impl Fn(&str) -> Focus<'_> + 'static,
    ) -> Callback<MouseEvent> {
        let page = self.page.clone();
        let learner = Rc::clone(self.learner);
        let library = Rc::clone(self.library);
        let name = name.to_owned();
        Callback::from(move |_| {
            let set =
                learner.drills.knowledge(library.patterns(), today()).choose_set(focus(&name));
            let ids = set.into_iter().map(|it| it.id.clone()).collect();
            page.send(LearnerEvent::BeginSet(DrillSet::new(
                &focus(&name).name(),
                ids,
                random_seed(),
            )));
        })
    }

    fn render_start_button(&self) -> Html {
        let set = self.knowledge.choose_set(Focus::Today);
        let minutes: u32 = set.iter().map(|it| u32::from(it.minutes)).sum();
        let has_practised = self.learner.drills.days().contains(&today());
        let unfinished =
            DrillSet::unfinished(&Stores::of_browser(), &DrillSet::key(&Focus::Today.name()));
        let label = unfinished.map(|it| {
            fill("Continue your set: drill {0} of {1}", &[&(it.at + 1), &it.drills.len()])
        });
        let text = texts(if has_practised {
            "Another set, {0} minutes"
        } else {
            "Today\u{2019}s set, {0} minutes"
        });
        button("drill-next", label.unwrap_or_else(|| fill(text, &[&minutes])))
            .class("primary")
            .on_click(self.set_callback("", |_| Focus::Today))
    }

    /// The days practised, and when more is due.
    fn render_days(&self) -> Html {
        let next_day =
            self.knowledge.next_review_day().filter(|_| self.knowledge.reviews().is_empty());
        html! {
            <p class="muted practice-days">
                { render_week(&self.learner.drills) }
                { next_day.map(describe_next_review) }
            </p>
        }
    }

    fn render_overview(&self) -> Html {
        let set = self.knowledge.choose_set(Focus::Today);
        let (due, in_set) = self.knowledge.count_due(&set);
        let days = self.learner.drills.days();
        let day = days.range(..today()).count() + 1;
        let title = match due {
            _ if days.is_empty() => fill("Practise etcdctl", &[]),
            _ if due == 0 || self.knowledge.reviews().is_empty() => {
                fill("Day {0} of practice", &[&day])
            }
            1 => fill("Day {0}: {1} command is due, {2} in this set", &[&day, &due, &in_set]),
            _ => fill("Day {0}: {1} commands are due, {2} in this set", &[&day, &due, &in_set]),
        };
        let has_translations = self.patterns.iter().any(|it| it.kind == drills::Kind::Translate);

        let levels = &self.knowledge.levels;
        let current = levels.iter().position(|it| !self.knowledge.has_passed(it));
        let rows = |is_rare: bool| {
            let levels = levels.iter().enumerate().filter(move |it| it.1.is_rare == is_rare);
            levels.map(move |(at, level)| self.render_level(at, level, current == Some(at)))
        };
        let rare = levels.last().filter(|it| it.is_rare);

        html! {
            <div key="overview">
                <div class="practice-head">
                    <div>
                        <h2 data-testid="practice-title">{ title }</h2>
                        { self.render_days() }
                    </div>
                    <div class="practice-buttons">
                        { button("practice-translate", say("Translate v2 \u{2194} v3"))
                            .hidden(!has_translations)
                            .on_click(self.set_callback("", |_| Focus::Translation)) }
                        { button("practice-cka", say("CKA tasks"))
                            .hidden(!self.patterns.iter().any(Pattern::has_kubernetes))
                            .on_click(self.set_callback("", |_| Focus::Kubernetes)) }
                        { button("practice-exam", say("Timed exam"))
                            .hidden(!has_content(Category::Exams))
                            .on_click(self.page.callback(LearnerEvent::BeginExam(EXAM.into()))) }
                        { self.render_start_button() }
                    </div>
                </div>
                <div class="levels" data-testid="practice-grid">
                    <table class="command-grid">
                        <thead>
                            <tr><td />{ for [false, true].map(|it| self.render_api_heading(it)) }</tr>
                        </thead>
                        <tbody>{ for rows(false) }</tbody>
                    </table>
                    <details hidden={rare.is_none()} open={levels.len() == 1}>
                        <summary data-testid="practice-rare">{ rare.map(|it| say(it.title)) }</summary>
                        <table class="command-grid"><tbody>{ for rows(true) }</tbody></table>
                    </details>
                </div>
                { self.render_footer() }
            </div>
        }
    }

    fn render_api_heading(&self, is_v2: bool) -> Html {
        let version = if is_v2 { 2 } else { 3 };
        html! {
            <th scope="col">
                { button(format!("practice-v{version}"), fill("API v{0}", &[&version]))
                    .class("borderless")
                    .title(fill("Practise five drills of API v{0}", &[&version]))
                    .on_click(self.set_callback("", move |_| Focus::Api { is_v2 })) }
            </th>
        }
    }

    fn render_level(&self, at: usize, level: &Level<'p>, is_current: bool) -> Html {
        let cell = |is_v2: bool| {
            let commands = level.commands.iter().filter(|it| it.is_v2 == is_v2);
            html! {
                <td data-api={if is_v2 { "v2" } else { "v3" }}>
                    <div translate="no">{ for commands.map(|it| self.render_command(*it)) }</div>
                </td>
            }
        };
        let is_passed = self.knowledge.has_passed(level);
        html! {
            <tr
                key={level.title}

                aria-current={is_current.then_some("step")}
                data-testid="practice-level"
                data-passed={is_passed.to_string()}
            >
                <th scope="row">
                    <span class="muted">
                        { fill("Level {0}", &[&(at + 1)]) }
                        <span hidden={!is_passed}>{ " \u{2713}" }</span>
                        { button("practice-level-test", say("Take the test")).class("link-like")
                            .title(say("Pass this level with one drill for each command"))
                            .hidden(is_passed || level.is_rare)
                            .on_click(self.set_callback("", move |_| Focus::Level(at))) }
                    </span>
                    <b hidden={level.is_rare}>{ say(level.title) }</b>
                </th>
                { for [false, true].map(cell) }
            </tr>
        }
    }

    fn render_command(&self, command: Command<'p>) -> Html {
        let strength = self.knowledge.of_command(command);
        let (passed, total) = self.knowledge.depth(command);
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
                data-depth={format!("{passed}/{total}")}
                {onclick}
            >
                <code>
                    <span class="sign" aria-hidden="true" hidden={sign.is_empty()}>{ sign }</span>
                    { command.name }
                </code>
                <small>{ fill("{0} of {1}", &[&passed, &total]) }</small>
                <progress aria-hidden="true" value={passed.to_string()} max={total.to_string()} />
            </button>
        }
    }

    /// The legend, the learner's counts and the drills to repeat.
    fn render_footer(&self) -> Html {
        let page = self.page;
        let legend = STRENGTHS[..3].iter().map(|(_, _, sign, description)| {
            html! { <li><span aria-hidden="true">{ *sign }{ " " }</span>{ say(description) }</li> }
        });
        let repeat = |(id, title): &(String, String)| {
            let onclick = page.callback(LearnerEvent::BeginDrill(id.clone()));
            html! {
                <li key={id.clone()}>
                    <button class="link-like" {onclick}>{ translate(title) }</button>
                </li>
            }
        };

        html! {
            <div class="practice-foot">
                <ul>{ for legend }</ul>
                { render_counts(&self.learner.drills, self.patterns) }
                <div class="repeat" hidden={self.learner.drills.to_repeat(self.patterns).is_empty()}>
                    <h3>{ say("To repeat") }</h3>
                    <ul data-testid="drill-repeat">
                        { for self.learner.drills.to_repeat(self.patterns).iter().take(REPEATS_MAX).map(repeat) }
                    </ul>
                </div>
            </div>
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
                { self.render_days() }
                <ol>{ for set.drills.iter().filter_map(row) }</ol>
                <div class="practice-buttons">
                    { button("drill-practice", say("All commands"))
                        .on_click(self.page.callback(PageRequest::OpenSection(Section::Commands))) }
                    { self.render_start_button() }
                </div>
            </div>
        }
    }
}

//! The library's cards. Each is one button that starts its item.

use super::Listing;
use crate::activity::handle::PageRequest;
use crate::activity::learner::progress::{PUZZLE_STEP as STEP, StepOutcome, puzzle_name};
use crate::activity::learner::{LearnerEvent, exam_store};
use crate::activity::lesson::localised_card_text;
use crate::activity::lesson::view::prose::render_inlines;
use crate::activity::link::{LINEARIZABILITY, Link};
use crate::activity::puzzle::whiteboard::DRILL;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::language;
use crate::browser::language::{current_language, fill, fill_plural, say};
use crate::browser::storage::Stores;
use crate::place::library::choose_lesson;
use crate::widgets::text::render_code_spans;
use lesson_data::library::DrillCard;
use lesson_data::{LessonCard, Scene, SceneText};
use practice::{Attempt, Exam, Incident, PuzzleCard};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Default)]
struct Card<'c> {
    testid: String,
    /// The language of the title and the summary.
    lang: String,
    title: String,
    summary: Html,
    facts: Vec<String>,
    tooltip: Option<String>,
    is_done: bool,
    /// The learner has reached its end, but the lab has run some of its steps.
    is_seen: bool,
    is_next: bool,
    /// The command or message that a search found in it.
    phrase: Option<&'c str>,
    onclick: Callback<MouseEvent>,
}

impl Card<'_> {
    fn render(self) -> Html {
        let Card { testid, lang, title, summary, facts, tooltip, phrase, onclick, .. } = self;
        let chip = match (self.is_done, self.is_next) {
            (true, _) => html! { <span class="chip good">{ say("\u{2713} Done") }</span> },
            _ if self.is_seen => html! { <span class="chip">{ say("\u{25d0} Seen") }</span> },
            (_, true) => html! { <span class="chip accent">{ say("Next") }</span> },
            _ => Html::default(),
        };
        let class = classes!("card", self.is_next.then_some("next"));
        html! {
            <li key={testid.clone()} data-finished={self.is_done.to_string()}>
                <button {class} title={tooltip} data-testid={testid} {onclick}>
                    <span class="card-title"><b lang={lang.clone()}>{ title }</b>{ chip }</span>
                    <span class="card-summary" {lang}>{ summary }</span>
                    <code class="card-match" translate="no" hidden={phrase.is_none()}>
                        { phrase.map(str::to_owned) }
                    </code>
                    <span class="card-facts">{ facts.join(" \u{b7} ") }</span>
                </button>
            </li>
        }
    }
}

impl Listing<'_> {
    pub(super) fn render_lesson_card(
        &self,
        card: &LessonCard,
        is_next: bool,
        phrase: Option<&str>,
    ) -> Html {
        let progress = &self.learner.progress;
        let text = localised_card_text(card, &self.language).cloned().unwrap_or_default();
        let mut facts = vec![fill("{0} min", &[&card.minutes])];
        if !self.language.starts_with(&text.language) {
            facts.push(fill("in English", &[]));
        }
        let done = progress.completed_steps(card);
        let is_done = progress.is_solved(card);
        let is_seen = progress.is_finished(card) && !is_done;
        if is_seen {
            let left = progress.skipped_steps(card);
            let text = primitives::plural(
                left as u64,
                "{0} step left to do alone",
                "{0} steps left to do alone",
            );
            facts.push(fill(text, &[&left]));
        } else if done > 0 && !is_done {
            facts.push(fill("{0} of {1} steps", &[&done, &card.steps.len()]));
        }
        if let Some((right, of)) = progress.quiz_score(&card.id) {
            facts.push(fill("quiz: {0} of {1}", &[&right, &of]));
        }
        let missing =
            self.index.lessons.iter().filter(|other| {
                card.prerequisites.contains(&other.id) && !progress.is_finished(other)
            });
        let missing = missing.filter_map(|other| localised_card_text(other, &self.language));
        let missing: Vec<&str> = missing.map(|text| text.title.as_str()).collect();
        let id = card.id.clone();
        Card {
            testid: format!("lesson-{id}"),
            summary: render_code_spans(&text.summary),
            lang: text.language,
            title: text.title,
            facts,
            tooltip: (!missing.is_empty()).then(|| fill("Builds on: {0}", &[&missing.join(", ")])),
            is_done,
            is_seen,
            is_next,
            phrase,
            onclick: self.page.on_click(move |page| choose_lesson(page, id.clone(), None)),
        }
        .render()
    }

    pub(super) fn render_drill_card(&self, card: &DrillCard, phrase: Option<&str>) -> Html {
        let facts = vec![fill("{0} min", &[&card.minutes])];
        let id = card.id.clone();
        Card {
            testid: format!("library-drill-{id}"),
            lang: self.language.clone(),
            title: crate::browser::language::translate(&card.title),
            facts,
            is_done: self.learner.drills.has_passed(&id),
            phrase,
            onclick: self.page.callback(LearnerEvent::BeginDrill(id)),
            ..Card::default()
        }
        .render()
    }

    pub(super) fn render_incident_card(&self, incident: &Incident) -> Html {
        let scenario = &incident.scenario;
        let text = scenario.text(&self.language).cloned().unwrap_or_default();
        let id = scenario.id.clone();
        Card {
            testid: format!("library-incident-{id}"),
            summary: render_code_spans(&text.summary),
            lang: text.language,
            title: text.title,
            facts: vec![fill("{0} min", &[&scenario.minutes])],
            is_done: self
                .learner
                .progress
                .incident_outcome(&id)
                .is_some_and(|done| done != StepOutcome::Skipped),
            onclick: self.page.callback(LearnerEvent::BeginIncident(id)),
            ..Card::default()
        }
        .render()
    }

    pub(super) fn is_puzzle_solved(&self, id: &str) -> bool {
        self.learner.progress.step_outcome(&puzzle_name(id), STEP).is_some()
    }

    pub(super) fn render_puzzle_card(&self, card: &PuzzleCard) -> Html {
        let text = card.text(&self.language).cloned().unwrap_or_default();
        let mut all = self.library.catalogue().into_iter().flat_map(|it| it.current_puzzles());
        let id = card.id.clone();
        Card {
            testid: format!("library-puzzle-{id}"),
            summary: text.summary.into(),
            lang: text.language,
            title: text.title,
            facts: vec![draw::board::move_count(card.best_moves as usize, &current_language())],
            is_done: self.is_puzzle_solved(&id),
            is_next: all.find(|it| !self.is_puzzle_solved(&it.id)) == Some(card),
            onclick: self.page.callback(Link::Puzzle(id)),
            ..Card::default()
        }
        .render()
    }

    pub(super) fn render_logs_card(&self) -> Html {
        Card {
            testid: "library-logs".into(),
            lang: self.language.clone(),
            title: fill("Read Raft logs", &[]),
            summary: say(
                "Can these logs occur, who can win, and which entries are safe? The questions \
                 get harder.",
            )
            .into(),
            facts: vec![fill("{0} min", &[&10])],
            is_done: self.is_puzzle_solved(DRILL),
            onclick: self.page.callback(Link::Puzzle(DRILL.into())),
            ..Card::default()
        }
        .render()
    }

    pub(super) fn render_linearizability_card(&self) -> Html {
        Card {
            testid: "library-linearizable".into(),
            lang: self.language.clone(),
            title: fill("Is this history linearizable?", &[]),
            summary: say(
                "Find the moment at which each operation took effect, or show that no order fits.",
            )
            .into(),
            facts: vec![fill("{0} min", &[&5])],
            is_done: self.is_puzzle_solved(LINEARIZABILITY),
            onclick: self.page.callback(PageEvent::Open(Dialog::Linearizability)),
            ..Card::default()
        }
        .render()
    }

    pub(super) fn render_exam_card(&self, exam: &Exam) -> Html {
        let text = exam.text(&self.language).cloned().unwrap_or_default();
        let count = exam.tasks.len() as u64;
        let tasks = fill_plural(count, "{0} task", "{0} tasks");
        let mut facts = vec![tasks, fill("{0} min", &[&exam.minutes])];
        let latest = |is_running: bool| {
            let matches = |it: &Attempt| it.exam == exam.id && it.is_running() == is_running;
            exam_store::latest(&Stores::of_browser(), &matches)
        };
        let score = latest(false)
            .map(|attempt| attempt.clone().with_tasks_of(&exam.drawn(attempt.seed)).score());
        let last = latest(true).or_else(|| latest(false)).map(std::rc::Rc::new);
        facts.extend(score.map(|score| fill("last result: {0}%", &[&score])));
        facts.extend(latest(true).map(|_| fill("in progress", &[])));
        let id = exam.id.clone();
        Card {
            testid: format!("library-exam-{id}"),
            summary: render_code_spans(&text.summary),
            lang: text.language,
            title: text.title,
            facts,
            is_done: score.is_some_and(|score| score >= exam.pass_percent.into()),
            onclick: self.page.on_click(move |page| match last.clone() {
                Some(attempt) => page.send(LearnerEvent::OpenAttempt(attempt)),
                None => page.send(LearnerEvent::BeginExam(id.clone())),
            }),
            ..Card::default()
        }
        .render()
    }

    pub(super) fn render_scene_card(&self, scene: &Scene) -> Html {
        let text = scene_text(scene).cloned().unwrap_or_default();
        let options = &scene.options;
        let size = match options.machines.len() as u64 {
            0 => fill_plural(options.members.into(), "{0} member", "{0} members"),
            count => fill_plural(count, "{0} machine", "{0} machines"),
        };

        Card {
            testid: format!("library-scene-{}", scene.name),
            lang: text.language,
            title: text.title,
            summary: render_scene_summary(scene),
            facts: vec![size, fill("etcd {0}", &[&options.profile])],
            onclick: self.page.callback(PageRequest::StartScene(Rc::new(scene.clone()))),
            ..Card::default()
        }
        .render()
    }
}

/// A scene's texts in the page language, falling back to English.
pub(crate) fn scene_text(scene: &Scene) -> Option<&SceneText> {
    let language = language::current_code();
    scene.texts.iter().find(|text| text.language == language).or(scene.texts.first())
}

pub(crate) fn render_scene_summary(scene: &Scene) -> Html {
    scene_text(scene)
        .map(|text| render_inlines(&text.language.clone().into(), &text.about))
        .unwrap_or_default()
}

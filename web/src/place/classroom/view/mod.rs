//! The classroom: assigning work, doing it, reading the results, and the presenter window.

mod answers;
mod assign;
pub(crate) mod exam_bar;
mod learner;
mod results;
mod table;

use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::localised_card_text;
use crate::activity::puzzle::whiteboard::find_puzzle;
use crate::activity::state::State;
use crate::activity::workbench::library::Library;
use crate::activity::workbench::page::Dialog;
use crate::browser::language;
use crate::browser::language::{fill, say};
use crate::browser::storage::Stores;
use crate::place::demonstration::drafts;
use crate::place::teacher_tools::{Download, TeacherTools, render_tool};
use crate::session::section::{Place, Section};
use crate::widgets::ByIdentity;
use board::whiteboard::Question;
use classroom::{Assignment, Item, Outcome, Submission};
use lesson_data::{CardText, LessonIndex};
use practice::Catalogue;
use practice::faults::{self, Request};
use session_format::demonstration::Part;
use yew::prelude::*;

const QUESTION_MINUTES: u16 = 3;
const SET_MINUTES: u16 = 8;

/// The bars of an exam and an assignment, the learner's dialog, and the presenter window.
pub(crate) fn render_teaching(page: ActivityHandle, state: &State) -> Html {
    html! {
        <div class="teaching">
            <div class="teaching">
                { crate::place::classroom::view::exam_bar::render_exam_bar(&page, state) }
            </div>
            <learner::LearnerView
                page={page.clone()}
                learner={state.page.learner.clone()}
                library={state.page.library.clone()}
                is_unassigned={state.lesson().is_some_and(|it| it.lesson.is_some() && it.assigned_item().is_none())}
                is_grading={state.lesson().is_some_and(|it| it.is_grading())}
                open={state.page.dialog == Dialog::Assignment}
                has_bar={!state.page.is_presenting}
            />
            <span hidden=true>
                { render_tool(&page, state, state.page.presenter_window.is_some(), |it| it.render_presenter_window) }
            </span>
        </div>
    }
}

/// A link's QR code as an SVG file, and as the source of an image. `None` if the link is too long.
pub(crate) fn qr_code(link: &str) -> Option<(String, String)> {
    let (size, path) = classroom::qr::svg_path(link)?;
    // Scanners need dark on light, in both colour schemes.
    let svg = format!(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {size} {size}' \
         shape-rendering='crispEdges'><path d='M0 0H{size}V{size}H0z' fill='white'/><path \
         d='{path}'/></svg>"
    );
    let source = format!("data:image/svg+xml,{}", js_sys::encode_uri_component(&svg));
    Some((svg, source))
}

/// The sections Assignments and Results, of which at most one is `shown`.
pub(crate) fn render_teacher_pages(
    page: &ActivityHandle,
    state: &State,
    shown: Option<Section>,
) -> Html {
    // The code is fetched ahead on any page of Teach.

    match TeacherTools::get() {
        Some(tools) => (tools.render_pages)(page.clone(), state, shown),
        None => html! {
            <div hidden={!matches!(shown, Some(Section::Assignments | Section::Results))}>
                if shown.is_some_and(|it| it.place() == Place::Teach) {
                    <Download page={page.clone()} />
                }
            </div>
        },
    }
}

pub(crate) fn render_pages(page: ActivityHandle, state: &State, shown: Option<Section>) -> Html {
    html! {
        <div class="teaching">
            <div class="teaching">
                <assign::AssignPage
                    page={page.clone()}
                    course={Course::new(&state.page.library)}
                    open={shown == Some(Section::Assignments)}
                    question={state.page.question.clone()}
                    demonstration={state.page.assigned_draft.clone()}
                />
            </div>
            <results::Results
                {page}
                course={Course::new(&state.page.library)}
                open={shown == Some(Section::Results)}
                revision={state.page.learner.revision}
                takes_drops={shown.is_some_and(|it| it.place() == Place::Teach)}
            />
        </div>
    }
}

/// The lessons, incidents and exams of this site. A part is `None` until it has loaded.
#[derive(Clone, PartialEq)]
struct Course {
    index: Option<ByIdentity<LessonIndex>>,
    catalogue: Option<ByIdentity<Catalogue>>,
    /// Whether a part has neither arrived nor failed yet.
    is_loading: bool,
    /// The teacher's complete demonstrations, with their ids. See [`use_drafts`].
    drafts: Vec<(String, ByIdentity<Part>)>,
}

/// The course with the teacher's demonstrations, which are read whenever their page opens.
#[hook]
fn use_drafts(course: &Course, is_open: bool) -> Course {
    let drafts = use_memo(is_open, |is_open| {
        let all = if *is_open { drafts::load_lessons(&Stores::of_browser()) } else { Vec::new() };
        Vec::from_iter(all.into_iter().map(|draft| (draft.id(), ByIdentity(draft.into()))))
    });
    Course { drafts: (*drafts).clone(), ..course.clone() }
}

impl Course {
    fn new(library: &Library) -> Course {
        let index = library.index.clone().and_then(Result::ok);
        Course {
            index,
            catalogue: library.catalogue.clone().and_then(Result::ok),
            is_loading: library.index.is_none() || library.catalogue.is_none(),
            drafts: Vec::new(),
        }
    }

    fn find_draft(&self, item: &Item) -> Option<&Part> {
        self.drafts.iter().find(|(id, _)| *id == item.name()).map(|(_, draft)| &*draft.0)
    }

    /// An item's text and its minutes, if this site has it.
    fn find_item(&self, item: &Item) -> Option<(CardText, u16)> {
        let language = language::current_code();
        if let Some(draft) = self.find_draft(item) {
            let text =
                CardText { language, title: drafts::lesson_title(draft), ..CardText::default() };
            return Some((text, draft.minutes().into()));
        }
        if let Item::Drills(id) = item {
            let topic = drills::Topic::all().into_iter().find(|it| it.id() == *id)?;
            let title = fill("Five drills: {0}", &[&say(topic.as_str())]);
            return Some((CardText { language, title, ..CardText::default() }, SET_MINUTES));
        }
        if let (Item::Incident(_), Some(Request::OfFamily(family, number))) =
            (item, Request::parse(item.id()))
        {
            let title = fill("{0}: fault {1}", &[&say(family.title()), &number]);
            return Some((
                CardText { language, title, ..CardText::default() },
                faults::MINUTES.into(),
            ));
        }
        if let (Item::Puzzle(_), Some(puzzle)) = (item, find_puzzle(item.id())) {
            // Many questions have the same words, so the logs tell them apart.
            let mut title = puzzle.text.title;
            let logs = Question::from_id(item.id()).map(|it| format!(" ({:#})", it.logs));
            title.extend(logs.map(|logs| logs.replace('/', " / ")));
            return Some((CardText { language, title, ..CardText::default() }, QUESTION_MINUTES));
        }
        self.find_card(item, &language).map(|(text, minutes)| (text.clone(), minutes))
    }

    fn find_card(&self, item: &Item, language: &str) -> Option<(&CardText, u16)> {
        match item {
            Item::Lesson(id) => {
                let card = self.index.as_ref()?.lessons.iter().find(|card| card.id == *id)?;
                Some((localised_card_text(card, language)?, card.minutes.into()))
            }
            Item::Incident(id) => {
                let scenario = &self.catalogue.as_ref()?.incident(id)?.scenario;
                Some((scenario.text(language)?, scenario.minutes.into()))
            }
            Item::Puzzle(id) => {
                let card = self.catalogue.as_ref()?.puzzle(id)?;
                // About a minute for each move of the best solution.
                Some((card.text(language)?, u16::try_from(card.best_moves).ok()?))
            }
            Item::Exam(id) => {
                let exam = self.catalogue.as_ref()?.exam(id)?;
                Some((exam.text(language)?, exam.minutes))
            }
            Item::Drills(_) => None,
        }
    }

    fn render_title(&self, item: &Item) -> Html {
        match self.find_item(item) {
            Some((text, _)) => html! { <span lang={text.language.clone()}>{ &text.title }</span> },
            None => html! { <span translate="no">{ item.name() }</span> },
        }
    }

    /// The time limit in minutes, which for an exam defaults to its own.
    fn limit_minutes(&self, assignment: &Assignment) -> Option<u16> {
        let exam = || Some(self.find_item(&Item::Exam(assignment.exam()?.into()))?.1);
        assignment.limit_minutes.or_else(exam)
    }

    /// The assignment's rules in one line.
    fn format_rules(&self, assignment: &Assignment) -> String {
        let limit = match self.limit_minutes(assignment) {
            Some(minutes) => fill("Time limit {0} min", &[&minutes]),
            None => fill("No time limit", &[]),
        };
        let allows_hints = assignment.allows_hints && assignment.exam().is_none();
        let hints = say(if allows_hints { "Hints allowed" } else { "No hints" });
        let rules = [&*limit, &hints, &fill("Seed {0}", &[&assignment.seed])];
        rules.map(|rule| rule.replace(' ', "\u{a0}")).join(" \u{b7} ")
    }
}

/// An outcome's class, its sign and its name. The signs make it readable without colour.
fn outcome_appearance(outcome: Outcome) -> (&'static str, &'static str, AttrValue) {
    match outcome {
        Outcome::Alone => ("alone", "\u{2713}", say("Alone")),
        Outcome::Helped => ("helped", "?", say("With help")),
        Outcome::Skipped => ("skipped", "\u{bb}", say("Shown or skipped")),
        Outcome::NotDone => ("not-done", "\u{2013}", say("Not done")),
        Outcome::GivenUp => ("given-up", "!", say("Given up")),
        Outcome::Wrong => ("wrong", "\u{d7}", say("Wrong")),
        Outcome::NeverOpened => ("never-opened", "\u{b7}", say("Never opened")),
    }
}

fn render_outcome_mark(outcome: Outcome) -> Html {
    let (class, sign, name) = outcome_appearance(outcome);
    html! {
        <span
            class={classes!("outcome", class)}
            role="img"
            aria-label={name.clone()}
            title={name}
            data-outcome={class}
        >
            { sign }
        </span>
    }
}

/// The outcomes that occur in these results, and those that every lesson can have.
fn listed_outcomes(submissions: &[&Submission]) -> Vec<Outcome> {
    let usual = [Outcome::Alone, Outcome::Helped, Outcome::Skipped, Outcome::NotDone];
    let steps = || submissions.iter().flat_map(|it| &it.items).flat_map(|it| &it.steps);
    let is_listed =
        |outcome: &Outcome| usual.contains(outcome) || steps().any(|it| it.1 == *outcome);
    Outcome::ALL.into_iter().filter(is_listed).collect()
}

fn render_legend(outcomes: &[Outcome]) -> Html {
    let entry = |outcome| {
        html! {
            <li>
                <span aria-hidden="true">{ render_outcome_mark(outcome) }</span>
                { outcome_appearance(outcome).2 }
            </li>
        }
    };
    html! { <ul class="outcome-legend">{ for outcomes.iter().copied().map(entry) }</ul> }
}

/// Shown to both teachers and learners.
fn render_disclaimer() -> Html {
    html! {
        <p class="hint" data-testid="not-proof">
            {
                say("A result is not proof against cheating. The learner's own browser creates it, \
                    and its checksum only detects accidental changes.")
            }
        </p>
    }
}

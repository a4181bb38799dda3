//! The learner's home, at the top of Lessons: the next lesson, the path, and two other things to do.

use super::Listing;
use super::faults::break_cluster;
use crate::activity::drill::practice::{describe_next_review, render_week};
use crate::activity::guide::review::render_review_button;
use crate::activity::handle::ActivityHandle;
use crate::activity::learner::LearnerEvent;
use crate::activity::learner::progress::DEFAULT_PATH;
use crate::activity::learner::review::review;
use crate::activity::lesson::case::choice::PATH_FAULTS;
use crate::activity::lesson::localised_card_text;
use crate::activity::link::Link;
use crate::browser::dom::element_by_testid;
use crate::browser::language::{current_language, fill, say};
use crate::browser::today;
use crate::place::library::choose_lesson;
use crate::widgets::button::button;
use crate::widgets::figure::render_figure;
use crate::widgets::text::{render_code_spans, render_translated};
use lesson_data::library::Path;
use lesson_data::{Chapter, LessonCard};
use primitives::plural;
use world_view::Frame;
use yew::prelude::*;

/// The lesson after which elections and logs are known well enough for the puzzles.
const PUZZLE_PREREQUISITE: &str = "r1";

impl Listing<'_> {
    pub(super) fn render_home(&self) -> Html {
        let next = self.course().next();
        html! {
            <div class="home" data-testid="home">
                <section class="home-next">
                    <div>{ self.render_next(next) }</div>
                    { self.render_cluster() }
                </section>
                { for self.course().path().map(|path| self.render_stops(path, next)) }
                <div class="home-cards">
                    { self.render_review() }
                    { self.render_suggestion() }
                    </div>
            </div>
        }
    }

    fn title(&self, card: &LessonCard) -> Html {
        let text = localised_card_text(card, &self.language).cloned().unwrap_or_default();
        html! { <span lang={text.language}>{ text.title }</span> }
    }

    fn render_next(&self, next: Option<&LessonCard>) -> Html {
        if let Some(repaired) = self.count_path_faults() {
            return html! {
                <>
                    <p class="muted" data-testid="home-place">
                        { fill("The end of your path: fault {0} of {1}", &[&(repaired + 1), &PATH_FAULTS]) }
                    </p>
                    <h3>{ say("Something is wrong with your cluster") }</h3>
                    <p class="home-summary">{ say("You get the symptom, and find the cause. About five minutes.") }</p>
                    <p class="home-go">
                        { button("home-continue", say("Break my cluster")).class("primary")
                            .on_click(break_cluster(self.page, Some("kubeadm"))) }
                    </p>
                </>
            };
        }
        let Some(card) = next else {
            return html! { <h3>{ say("You have finished every lesson") }</h3> };
        };
        let progress = &self.learner.progress;
        let place = progress.last_position.as_ref().filter(|(id, _)| *id == card.id);
        let step = place.and_then(|(_, step)| card.steps.iter().position(|id| id == step));
        let open =
            || card.steps.iter().position(|id| progress.step_outcome(&card.id, id).is_none());
        let step = step.or_else(open).unwrap_or(0);
        let is_begun = step > 0 || place.is_some();
        let path = self.course().path().map_or(&[][..], |path| &path.lessons);
        let number = path.iter().position(|id| *id == card.id).map(|at| at + 1);
        let steps = card.steps.len().max(1);
        let above = match (is_begun, number) {
            (true, Some(number)) => fill(
                "Where you left off: lesson {0} of {1}, step {2} of {3}",
                &[&number, &path.len(), &(step + 1), &steps],
            ),
            (true, None) => fill("Where you left off: step {0} of {1}", &[&(step + 1), &steps]),
            (false, Some(number)) => fill("Up next: lesson {0} of {1}", &[&number, &path.len()]),
            (false, None) => fill("Up next", &[]),
        };
        let minutes = (usize::from(card.minutes) * (steps - step)).div_ceil(steps) as u64;
        let time = if is_begun && minutes > 1 {
            fill("About {0} minutes left", &[&minutes])
        } else {
            fill("{0} min", &[&minutes])
        };
        let text = localised_card_text(card, &self.language).cloned().unwrap_or_default();
        let verb = say(if progress.is_empty() && !is_begun { "Begin" } else { "Continue" });
        html! {
            <>
                <p class="muted" data-testid="home-place">{ above }</p>
                <h3 data-testid="home-lesson" data-lesson={card.id.clone()}>
                    { self.title(card) }
                </h3>
                <p class="home-summary" lang={text.language}>
                    { render_code_spans(&text.summary) }
                </p>
                <p class="home-go">
                    { button("home-continue", verb).class("primary")
                        .on_click(self.page.callback(LearnerEvent::Continue)) }
                    <span class="muted">{ time }</span>
                </p>
            </>
        }
    }

    /// The cluster that runs behind the library, if it is a small one.
    fn render_cluster(&self) -> Html {
        let frame = &self.page.state().session.diagram.stable_frame;
        let is_small = frame.members.len() <= 5 && frame.hosts.len() == 1;
        let view = draw::View {
            width: 260.0,
            height: 220.0,
            is_plain: true,
            language: current_language(),
            ..Default::default()
        };
        let still = Frame { flights: Vec::new(), ..Frame::clone(frame) };
        html! {
            <div class="figure story-picture" aria-hidden="true" hidden={!is_small}>
                { render_figure(&draw::draw(&still, &view), String::new(), None) }
            </div>
        }
    }

    fn render_stops(&self, path: &Path, next: Option<&LessonCard>) -> Html {
        let progress = &self.learner.progress;
        let cards = self.course().lessons_of(path);
        let done = cards.iter().filter(|card| progress.is_solved(card)).count();
        let is_next = |card: &LessonCard| next.is_some_and(|next| next.id == card.id);
        let stop = |card: &LessonCard| {
            let is_done = progress.is_solved(card);
            let (sign, status) = match progress.is_finished(card) {
                true if is_done => ("\u{2713}", say("\u{2713} Done")),
                true => ("\u{25d0}", say("\u{25d0} Seen")),
                false => Default::default(),
            };
            let id = card.id.clone();
            let path = path.id.clone();
            let onclick =
                self.page.on_click(move |page| choose_lesson(page, id.clone(), Some(path.clone())));
            html! {
                <li
                    key={card.id.clone()}
                    class={is_done.then_some("done")}
                    aria-current={is_next(card).then_some("step")}
                >
                    <button {onclick} data-testid={format!("home-stop-{}", card.id)}>
                        <b aria-hidden="true">{ sign }</b>
                        { self.title(card) }
                        <span class="unseen" hidden={sign.is_empty()}>{ status }</span>
                    </button>
                </li>
            }
        };
        let chapter = |(at, chapter): (usize, &Chapter)| {
            html! {
                <div key={at}>
                    <p class="muted">{ fill("Chapter {0}", &[&(at + 1)]) }</p>
                    <h4>{ render_translated(&chapter.titles) }</h4>
                    <ol>{ for chapter.lessons.iter().filter_map(|id| self.course().card(id)).map(stop) }</ol>
                </div>
            }
        };
        html! {
            <section class="home-path">
                <div>
                    <h3>{ say("Your path:") }{ " " }{ render_translated(&path.titles) }</h3>
                    <span class="muted">{ fill("{0} of {1} done", &[&done, &cards.len()]) }</span>
                    { button("home-paths", say("Change path")).class("link-like")
                        .on_click(self.page.on_click(|_| scroll_to_catalogue())) }
                </div>
                if path.chapters.is_empty() {
                    <ol class="home-chapters">{ for cards.iter().copied().map(stop) }</ol>
                } else {
                    <div class="home-chapters">
                        { for path.chapters.iter().enumerate().map(chapter) }
                    </div>
                }
            </section>
        }
    }

    fn render_review(&self) -> Html {
        let (title, text, button) = match review(
            Some(self.course()),
            &self.learner.drills,
            self.library.patterns(),
            today(),
        ) {
            Ok(review) => {
                let lesson = review.lesson.and_then(|it| localised_card_text(it, &self.language));
                let text = lesson.map(|it| {
                    fill("Do you remember the commands from \u{201c}{0}\u{201d}?", &[&it.title])
                });
                let title = match review.due {
                    0 => primitives::texts("Review"),
                    due if due > review.due_in_set => {
                        primitives::texts("Review {1} of {0} due commands")
                    }
                    due => plural(due as u64, "Review {0} command", "Review {0} commands"),
                };
                let button = render_review_button(self.page, &review, "home-review");
                (
                    fill(title, &[&review.due, &review.due_in_set]).into(),
                    text.unwrap_or_default(),
                    button,
                )
            }
            Err(next_day) => {
                let text = next_day.map(describe_next_review).unwrap_or_else(|| {
                    fill("Commands from your lessons come back here, at growing intervals.", &[])
                });
                let start = |it: &ActivityHandle| it.send(LearnerEvent::BeginSeries(None));
                let button = button("home-practise", say("Practise now"))
                    .on_click(self.page.on_click(start));
                (say("Review"), text, button)
            }
        };
        render_card(title, html! { <>{ text }{ render_week(&self.learner.drills) }</> }, button)
    }

    /// The faults with which the default path ends, until they are repaired.
    fn count_path_faults(&self) -> Option<usize> {
        let path = self.course().path().filter(|it| it.id == DEFAULT_PATH)?;
        let progress = &self.learner.progress;
        let is_due = self.course().lessons_of(path).iter().all(|it| progress.is_finished(it));
        Some(progress.count_faults(today()).0).filter(|it| is_due && *it < PATH_FAULTS)
    }

    /// A fault that is due, the next puzzle for a learner who knows elections, or else the story.
    fn render_suggestion(&self) -> Html {
        if self.learner.progress.count_faults(today()).1 > 0 {
            return render_card(
                say("Review a fault"),
                say("One that you have met before is due.").into(),
                button("home-fault", say("Break my cluster"))
                    .on_click(break_cluster(self.page, None)),
            );
        }
        let card = self.course().card(PUZZLE_PREREQUISITE);
        let is_ready = card.is_some_and(|card| self.learner.progress.is_finished(card));
        let mut puzzles = self.library.catalogue().into_iter().flat_map(|it| it.current_puzzles());
        let Some(puzzle) = puzzles.find(|it| is_ready && !self.is_puzzle_solved(&it.id)) else {
            return render_card(
                say("How etcd works"),
                say("A story in five minutes: one server, a cluster, and what happens when it fails.").into(),
                button("home-story", say("Watch"))
                    .on_click(self.page.callback(Link::story(0))),
            );
        };
        let text = puzzle.text(&self.language).cloned().unwrap_or_default();

        let onclick = self.page.callback(Link::Puzzle(puzzle.id.clone()));
        render_card(
            say("A puzzle you are ready for"),
            html! { <span lang={text.language}>{ text.title }{ ": " }{ text.summary }</span> },
            button("home-puzzle", say("Solve it")).on_click(onclick),
        )
    }
}

fn render_card(title: AttrValue, text: Html, button: Html) -> Html {
    html! { <section><h3>{ title }</h3><p class="muted">{ text }</p>{ button }</section> }
}

fn scroll_to_catalogue() {
    element_by_testid("library-head").iter().for_each(|head| head.scroll_into_view());
}

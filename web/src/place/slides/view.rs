//! The dialog that plays the lesson and takes its pictures, and the printed pages.

use super::Props;
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::view::{format_step_position, print_page};
use crate::activity::lesson::{Phase, Run};
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{PageEvent, PageState};
use crate::browser::fetch::{call_boot, fetch};
use crate::browser::language::{fill, say};
use crate::place::presenting::{NextAction, advance_presentation, next_presenter_action};
use crate::widgets::button::button;
use crate::widgets::modal::Modal;
use crate::widgets::{capture, use_watch};
use lesson_data::Lesson;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;
use yew::platform::spawn_local;
use yew::platform::time::sleep;
use yew::prelude::*;

const POLL: Duration = Duration::from_millis(100);
/// How many polls a step may take to meet its goals after its solution.
const GOAL_POLLS_MAX: u32 = 600;
/// The views query their data and finish their animations within this time.
const SETTLE: Duration = Duration::from_millis(1000);

#[derive(Clone)]
struct Slide {
    step_index: usize,
    /// The source of the image.
    picture: AttrValue,
}

/// Plays the lesson, until it ends or the dialog closes.
struct Recorder {
    page: ActivityHandle,
    /// As the learner had it.
    before: PageState,
    is_stopped: Cell<bool>,
}

impl Recorder {
    fn start(page: ActivityHandle) -> Recorder {
        let before = page.state().page.clone();
        call_boot("usePaperColours", &true.into(), drop);
        page.send(PageEvent::Present(true));
        page.send(Event::Show(Pane::Cluster));
        Recorder { page, before, is_stopped: Cell::new(false) }
    }

    /// Returns to the learner's step and cluster.
    fn stop(&self) {
        let Recorder { page, before, .. } = self;
        if !self.is_stopped.replace(true) {
            call_boot("usePaperColours", &false.into(), drop);
            page.send(LessonEvent::EndSolution);

            page.send(PageEvent::Present(before.is_presenting));
            page.send(PageEvent::View(before.chosen_view));
            page.send(Event::Tab(before.tab));
            page.send(Event::Show(before.pane));
        }
    }

    /// Starts the first step, as soon as the learner's own set-up, solution or seek has ended.
    async fn begin(&self) -> Result<(), String> {
        let is_aside = || self.page.state().is_showing_solution();
        loop {
            if let Phase::Failed(reason) = &self.run().phase {
                return Err(reason.clone());
            }
            self.page.send(LessonEvent::Preview);
            if is_aside() {
                return Ok(());
            }
            self.wait(POLL).await?;
        }
    }

    fn run(&self) -> Run {
        self.page.state().lesson().map(|it| it.active_run().clone()).unwrap_or_default()
    }

    /// Fails, without a reason, if the recorder has stopped meanwhile.
    async fn wait(&self, duration: Duration) -> Result<(), String> {
        sleep(duration).await;
        if self.is_stopped.get() { Err(String::new()) } else { Ok(()) }
    }

    /// Waits until the slide is at rest, and takes its picture.
    async fn capture(&self) -> Result<Slide, String> {
        let page = &self.page;
        let mut goal_polls = 0;
        let step_index = loop {
            self.wait(POLL).await?;
            let run = self.run();
            goal_polls += u32::from(run.phase == Phase::Open && run.has_played());
            match run.phase {
                Phase::Failed(reason) => return Err(reason),
                _ if goal_polls > GOAL_POLLS_MAX => {
                    return Err(fill("Its solution does not meet its goals.", &[]));
                }
                _ if next_presenter_action(&page.state()) == NextAction::Wait => {}
                _ => break run.step_index,
            }
        };

        self.wait(SETTLE).await?;
        let captured = Rc::new(RefCell::new(None));
        fetch(
            "capturePicture",
            None,
            capture!([captured], move |result| drop(captured.replace(Some(result)))),
        );
        loop {
            self.wait(POLL).await?;
            if let Some(result) = captured.take() {
                return Ok(Slide {
                    step_index,
                    picture: result?.as_string().unwrap_or_default().into(),
                });
            }
        }
    }

    /// Presses Next as a presenter would, up to the last slide of the last step.
    async fn record(&self, step_count: usize, mut add: impl FnMut(Slide)) -> Result<(), String> {
        self.begin().await?;
        loop {
            let slide = self.capture().await?;
            let is_last = slide.step_index + 1 >= step_count;
            add(slide);
            if is_last && next_presenter_action(&self.page.state()) == NextAction::Step {
                return Ok(());
            }
            advance_presentation(&self.page);
        }
    }
}

pub(super) fn render(page: ActivityHandle) -> Html {
    html! { <Slides {page} /> }
}

#[component]
fn Slides(Props { page }: &Props) -> Html {
    let lesson = use_memo((), |()| page.state().lesson().and_then(|it| it.lesson.clone()));
    let lesson = (*lesson).clone().unwrap_or_default();
    let count = lesson.steps.len();
    let slides = use_state(Vec::<Slide>::new);
    let outcome = use_state(|| None::<Result<(), String>>);
    let own = (page.clone(), slides.setter(), outcome.setter());
    use_watch((), own, move |(), (page, slides, outcome)| {
        let recorder = Rc::new(Recorder::start(page));
        let running = Rc::clone(&recorder);
        spawn_local(async move {
            let mut recorded = Vec::new();
            let add = |slide| {
                recorded.push(slide);
                slides.set(recorded.clone());
            };
            outcome.set(Some(running.record(count, add).await));
            running.stop();
        });
        move || recorder.stop()
    });

    let reached = slides.last().map_or(0, |it| it.step_index);
    let place = format_step_position(&lesson, reached);
    let is_done = *outcome == Some(Ok(()));
    let status = match &*outcome {
        Some(Err(reason)) => fill("{0} could not be played. {1}", &[&place, reason]),
        Some(Ok(())) => fill("The slides are ready. To get a file, print them as a PDF.", &[]),
        None => fill("Playing the lesson to take its pictures: {0}", &[&place]),
    };
    let sheet = |(at, slide)| render_slide(&lesson, at, slide);
    html! {
        <div class="slides">
            <Modal
                class="slides-dialog"
                on_close={page.close_dialog_callback()}
                open=true
                title={say("Print slides")}
            >
                <p class={matches!(*outcome, Some(Err(_))).then_some("bad")} role="status" data-testid="slides-status">
                    { status }
                </p>
                <progress
                    max={count.to_string()}
                    value={(reached + usize::from(is_done)).to_string()}
                    aria-hidden="true"
                />
                { button("slides-print", say("Print")).class("primary").disabled(!is_done)
                    .on_click(|_| print_page()) }
            </Modal>
            <div class="slide-pages" aria-hidden="true">{ for slides.iter().enumerate().map(sheet) }</div>
        </div>
    }
}

fn render_slide(lesson: &Lesson, at: usize, slide: &Slide) -> Html {
    html! {
        <section key={at} class="slide" lang={lesson.language.clone()} data-testid="slide">
            <h2 class="unseen">{ &lesson.steps[slide.step_index].title }</h2>
            <img src={slide.picture.clone()} alt="" />
            <p class="slide-place">
                <span>{ &lesson.title }</span>
                <span>{ format_step_position(lesson, slide.step_index) }</span>
            </p>
        </section>
    }
}

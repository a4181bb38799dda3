//! The dialog that plays the lesson and takes its pictures, and the printed pages.

use super::{Need, Props, step_need, transcript};
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::view::prose::{render_blocks, render_inlines};
use crate::activity::lesson::view::{format_step_position, print_page};
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{PageEvent, PageState};
use crate::app::controller::effects::send;
use crate::app::controller::handle::ControllerHandle;
use crate::browser::fetch::{call_boot, fetch};
use crate::browser::language::{fill, say};
use crate::session::replay::ReplayEvent;
use crate::widgets::modal::Modal;
use frame::{Lesson, LessonStep, Question};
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
const SETTLE: Duration = Duration::from_millis(1500);

#[derive(Clone)]
struct Slide {
    /// The source of the image.
    picture: AttrValue,
    transcript: Vec<(String, String)>,
}

/// Plays the lesson, until it ends or the dialog closes.
struct Recorder {
    controller: ControllerHandle,
    /// As the learner had it.
    page: PageState,
    is_stopped: Cell<bool>,
}

impl Recorder {
    /// Presenting enlarges the pictures' text, and starts no walkthroughs.
    fn start(controller: ControllerHandle) -> Recorder {
        let page = controller.state().page.clone();
        call_boot("usePaperColours", &true.into(), drop);
        controller.dispatch(PageEvent::Present(true));
        Recorder { controller, page, is_stopped: Cell::new(false) }
    }

    /// Returns to the learner's step and cluster.
    fn stop(&self) {
        let Recorder { controller, page, .. } = self;
        if !self.is_stopped.replace(true) {
            call_boot("usePaperColours", &false.into(), drop);
            send(controller, LessonEvent::EndSolution);
            controller.dispatch(Event::Maximise(None));
            controller.dispatch(PageEvent::Present(page.is_presenting));
            controller.dispatch(PageEvent::View(page.chosen_view));
            controller.dispatch(Event::Tab(page.tab));
            controller.dispatch(Event::Show(page.pane));
        }
    }

    /// Starts the first step, as soon as the learner's own set-up, solution or seek has ended.
    async fn begin(&self) -> Result<(), String> {
        let is_aside = || self.controller.state().activities.learning.is_showing_solution();
        loop {
            if let Need::Failed(reason) = step_need(&self.controller.state(), 0) {
                return Err(reason);
            }
            send(&self.controller, LessonEvent::Preview);
            if is_aside() {
                return Ok(());
            }
            self.wait(POLL).await?;
        }
    }

    /// Fails, without a reason, if the recorder has stopped meanwhile.
    async fn wait(&self, duration: Duration) -> Result<(), String> {
        sleep(duration).await;
        if self.is_stopped.get() { Err(String::new()) } else { Ok(()) }
    }

    async fn record_step(&self, at: usize) -> Result<Slide, String> {
        let controller = &self.controller;
        let mut last_block = None;
        if at == 0 {
            self.begin().await?;
        } else {
            last_block = controller.state().terminal.console.blocks.last().map(|it| it.id);
            send(controller, LessonEvent::PreviewNextStep);
        }

        let mut goal_polls = 0;
        loop {
            self.wait(POLL).await?;
            let need = step_need(&controller.state(), at);
            match need {
                Need::Time => {}
                Need::Goals if goal_polls < GOAL_POLLS_MAX => goal_polls += 1,
                Need::Goals => return Err(fill("Its solution does not meet its goals.", &[])),
                Need::Failed(reason) => return Err(reason),
                Need::Nothing => break,
            }
        }

        // The picture shows the outcome, and not the replay that starts after a command.
        controller.dispatch(Event::Show(Pane::Cluster));
        controller.dispatch(Event::Maximise(Some(Pane::Cluster)));
        for _ in 0..2 {
            controller.dispatch(Event::Replay(ReplayEvent::Stop));
            self.wait(SETTLE / 2).await?;
        }
        let captured = Rc::new(RefCell::new(None));
        fetch("capturePicture", None, {
            let captured = Rc::clone(&captured);
            move |result| drop(captured.replace(Some(result)))
        });
        let picture = loop {
            self.wait(POLL).await?;
            if let Some(result) = captured.take() {
                break result?.as_string().unwrap_or_default().into();
            }
        };
        Ok(Slide {
            picture,
            transcript: transcript(&controller.state().terminal.console, last_block),
        })
    }
}

pub(super) fn render(controller: ControllerHandle) -> Html {
    html! { <Slides {controller} /> }
}

#[component]
fn Slides(Props { controller }: &Props) -> Html {
    let lesson = use_memo((), |()| controller.state().activities.learning.lesson.clone());
    let lesson = (*lesson).clone().unwrap_or_default();
    let count = lesson.steps.len();
    let slides = use_state(Vec::<Slide>::new);
    let failure = use_state(|| None::<String>);
    use_effect_with((), {
        let controller = controller.clone();
        let slides = slides.setter();
        let failure = failure.setter();
        move |()| {
            let recorder = Rc::new(Recorder::start(controller));
            let running = Rc::clone(&recorder);
            spawn_local(async move {
                let mut recorded = Vec::new();
                for at in 0..count {
                    match running.record_step(at).await {
                        Ok(slide) => recorded.push(slide),
                        Err(reason) => {
                            failure.set(Some(reason));
                            break;
                        }
                    }
                    slides.set(recorded.clone());
                }
                running.stop();
            });
            move || recorder.stop()
        }
    });

    let place = format_step_position(&lesson, slides.len());
    let is_done = slides.len() == count;
    let status = match &*failure {
        Some(reason) => fill("{0} could not be played. {1}", &[&place, reason]),
        None if is_done => fill("The slides are ready. To get a file, print them as a PDF.", &[]),
        None => fill("Playing the lesson to take its pictures: {0}", &[&place]),
    };
    let page = |(at, slide)| render_slide(controller, &lesson, at, slide);
    html! {
        <div class="slides">
            <Modal
                class="slides-dialog"
                on_close={controller.close_dialog_callback()}
                open=true
                title={say("Print slides")}
            >
                <p class={failure.is_some().then_some("bad")} role="status" data-testid="slides-status">
                    { status }
                </p>
                <progress max={count.to_string()} value={slides.len().to_string()} aria-hidden="true" />
                <button
                    class="primary"
                    disabled={!is_done}
                    data-testid="slides-print"
                    onclick={|_| print_page()}
                >
                    { say("Print") }
                </button>
            </Modal>
            <div class="slide-pages" aria-hidden="true">{ for slides.iter().enumerate().map(page) }</div>
        </div>
    }
}

fn render_slide(controller: &ControllerHandle, lesson: &Lesson, at: usize, slide: &Slide) -> Html {
    let lang = &AttrValue::from(lesson.language.clone());
    let LessonStep { title, text, prediction, after, .. } = &lesson.steps[at];
    let question = |question: &Question| {
        let answer = question.options.get(usize::from(question.correct_option));
        html! {
            <div class="slide-question">
                { render_blocks(&controller.activity(), lang, &question.text) }
                <b>{ "\u{2713} " }{ answer.map(|it| render_inlines(lang, it)) }</b>
            </div>
        }
    };
    let command = |(line, output): &(String, String)| {
        html! { <><b>{ "$ " }{ line }</b><span>{ output }</span></> }
    };
    html! {
        <section key={at} class="slide" data-testid="slide">
            <h2 {lang}>{ title }</h2>
            <div class="slide-text">
                { render_blocks(&controller.activity(), lang, text) }
                <>{ for prediction.iter().map(question) }</>
                { render_blocks(&controller.activity(), lang, after) }
            </div>
            <div class="slide-stage">
                <img src={slide.picture.clone()} alt="" />
                <pre translate="no" hidden={slide.transcript.is_empty()}>
                    { for slide.transcript.iter().map(command) }
                </pre>
            </div>
            <p class="slide-place">
                <b>{ format_step_position(lesson, at) }</b>
                <span {lang}>{ &lesson.title }</span>
            </p>
        </section>
    }
}

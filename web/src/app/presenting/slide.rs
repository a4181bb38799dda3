//! The parts of a slide: its kind, its sentence, and a page of output. It also builds the replay of a
//! step that has settled.

use crate::activity::lesson::slides::{Slide, has_picture};
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{Phase, timed};
use crate::activity::workbench::layout::Pane;
use crate::app::controller::Controller;
use crate::app::controller::effects::notify;
use crate::app::controller::handle::ControllerHandle;
use crate::app::state::State;
use crate::session::query::AllFacts;
use crate::terminal::console::transcript::{Line, Page, pages_of_commands};
use crate::views::load_explainer;
use crate::widgets::text::render_code_spans;
use frame::session::SessionInput;
use std::rc::Rc;
use web_sys::HtmlElement;
use yew::platform::spawn_local;
use yew::prelude::*;

/// An output's share of the width, beside the picture or beside an answer.
const BESIDE_PERCENT: usize = 60;

/// What a slide shows besides its sentence.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Parts {
    /// The step's title. A replay and a view's player have their own sentences.
    pub(crate) title: Option<String>,
    pub(crate) output: Option<Page>,
    /// The question, the quiz or the summary.
    pub(crate) has_guide: bool,
    pub(crate) has_picture: bool,
    /// The presenter is typing.
    pub(crate) has_terminal: bool,
}

impl State {
    /// On a large screen, a presentation shows slides. A small one keeps its panes.
    pub(crate) fn slide(&self) -> Option<Parts> {
        (self.page.is_presenting && !self.has_small_screen()).then(|| Parts::of(self))
    }
}

impl Parts {
    pub(crate) fn of(state: &State) -> Parts {
        let learning = &state.activities.learning;
        let has_terminal = state.page.pane == Pane::Console;
        let picture = Parts { has_picture: !has_terminal, has_terminal, ..Parts::default() };
        let Some(lesson) = learning.lesson.as_ref().filter(|_| learning.is_presented(state)) else {
            return Parts { has_guide: state.screen().has_guide, ..picture };
        };
        let run = learning.run_to_render();
        let Some(step) = lesson.steps.get(run.step_index) else {
            return Parts { has_guide: !has_terminal, has_picture: false, ..picture };
        };

        let title = Some(step.title.clone());
        let is_ready = matches!(run.phase, Phase::Open | Phase::Passed);
        let slide = if is_ready { learning.slide(state) } else { Slide::Opening };
        let pages = learning.output_pages(state);
        let asks = step.prediction.is_some() && is_ready;
        // The other views need the whole slide.
        let has_diagram = has_picture(step) && state.shows_diagram() && state.page.tab.is_none();
        let whole = |page: Option<&Page>| {
            let output = page.and_then(|it| it.fitted(100).or(Some(it.clone())));
            Parts { title: title.clone(), output, ..Parts::default() }
        };
        match slide {
            _ if matches!(run.phase, Phase::Failed(_)) => {
                Parts { title, has_guide: true, ..picture }
            }
            _ if has_terminal || state.session.is_explaining() => Parts { title, ..picture },
            Slide::Replay(_) | Slide::Player => picture,
            Slide::Output(at) => {
                let is_ring = has_diagram && state.session.params.options.machines.is_empty();
                let unwrapped =
                    |it: &Page| it.fitted(BESIDE_PERCENT).filter(|own| own.rows == it.rows);
                match pages.get(at).filter(|_| is_ring).and_then(unwrapped) {
                    None => whole(pages.get(at)),
                    output => Parts { title, output, ..picture },
                }
            }
            Slide::Opening | Slide::Conclusion if asks => {
                let output = pages.last().filter(|_| slide == Slide::Conclusion && !has_diagram);
                let output = output.and_then(|it| it.fitted(BESIDE_PERCENT));
                Parts { title, output, has_guide: true, has_picture: has_diagram, ..picture }
            }
            Slide::Opening if is_ready && !has_picture(step) => {
                whole(pages_of_commands(&timed::shown_solution(step)).first())
            }
            Slide::Opening | Slide::Outcome | Slide::Conclusion => Parts { title, ..picture },
        }
    }

    /// The value of `data-slide`.
    pub(crate) fn names(&self) -> String {
        let parts = [
            ("title", self.title.is_some()),
            ("output", self.output.is_some()),
            ("guide", self.has_guide),
            ("picture", self.has_picture),
            ("terminal", self.has_terminal),
        ];
        Vec::from_iter(parts.into_iter().filter(|it| it.1).map(|it| it.0)).join(" ")
    }
}

/// The slide's sentence and the detail of a replay's step, for the head of the stage.
pub(crate) fn render_title(state: &State) -> Html {
    let title = Parts::of(state).title;
    let lang = state.activities.learning.lesson.as_ref().map(|it| it.language.clone());
    let caption = state.session.diagram.replays.caption(&state.session.frame);
    let detail = caption.filter(|_| state.shows_diagram()).map(|it| it.detail).unwrap_or_default();
    html! {
        <>
            <h1 class="slide-title" hidden={title.is_none()} {lang} data-testid="slide-title">{ title.clone() }</h1>
            <p class="slide-detail" hidden={detail.is_empty()}>{ render_code_spans(&detail) }</p>
        </>
    }
}

pub(crate) fn render_output(controller: &ControllerHandle, state: &State) -> Html {
    let learning = &state.activities.learning;
    let needs_replay = learning.is_presented(state)
        && learning.has_settled(state)
        && learning.active_run().presentation.replay.is_none();
    let page = state.slide().and_then(|it| it.output);
    html! { <Output controller={controller.clone()} {page} {needs_replay} /> }
}

#[derive(Properties, PartialEq)]
struct Props {
    controller: ControllerHandle,
    page: Option<Page>,
    needs_replay: bool,
}

#[component]
fn Output(Props { controller, page, needs_replay }: &Props) -> Html {
    let controller = Rc::clone(controller);
    use_effect_with(*needs_replay, move |is_needed| {
        is_needed.then(|| build_replay(&controller)).unwrap_or(())
    });
    // The style sheet fits the text into its box.
    let node = use_node_ref();
    use_effect_with(
        (node.clone(), page.as_ref().map(|it| (it.rows, it.columns))),
        |(node, size)| {
            if let Some((element, (rows, columns))) = node.cast::<HtmlElement>().zip(*size) {
                let _ = element.style().set_property("--rows", &rows.to_string());
                let _ = element.style().set_property("--columns", &columns.to_string());
            }
        },
    );
    let line = |it: &Line| html! { <div class={it.is_command.then_some("slide-command")}>{ &it.text }</div> };
    html! {
        <div ref={node} class="slide-output" hidden={page.is_none()} data-figure="" data-testid="slide-output">
            <pre translate="no">{ for page.iter().flat_map(|it| &it.lines).map(line) }</pre>
        </div>
    }
}

/// The answer to the step's own question, or else the replay of its commands. Both are made from the
/// facts, so they are the same after going back.
fn build_replay(controller: &Rc<Controller>) {
    let state = controller.state().clone();
    let learning = &state.activities.learning;
    let question = learning.question(learning.active_run());
    let inputs = state.session.branches.applied_inputs();
    let time_of_last = |is_wanted: fn(&SessionInput) -> bool| {
        inputs.iter().rfind(|it| is_wanted(&it.what)).map_or(0, |it| it.time_us)
    };
    let step_us = time_of_last(|it| matches!(it, SessionInput::StepBegins { .. }));
    let input_us = time_of_last(|it| {
        matches!(
            it,
            SessionInput::Exec { .. } | SessionInput::Act(_) | SessionInput::Intervention(_)
        )
    });
    let place = (Controller::session(controller).epoch(), learning.active_run().step_index);

    controller.ask(AllFacts, move |controller, facts| {
        let controller = Rc::clone(controller);
        spawn_local(async move {
            let mut explanation = match question {
                Some(question) => Some(load_explainer().await(&facts, &question)),
                None => why::replay_step(&facts, step_us, input_us),
            };
            if let Some(it) = &mut explanation {
                // The class has just seen the action itself.
                it.steps.retain(|it| {
                    it.state.time_us > step_us && it.exhibit.is_none() && !it.is_about_input()
                });
            }
            let replay = explanation.map(|it| Rc::new(controller.state().session.replay_of(&it)));
            let step_index = controller.state().activities.learning.active_run().step_index;
            if place == (Controller::session(&controller).epoch(), step_index) {
                notify(&controller, LessonEvent::ReplayBuilt(replay));
            }
        });
    });
}

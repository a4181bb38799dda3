//! The parts of the slide that a presentation shows. Pure.

use super::lesson::slides::{Slide, has_picture};
use super::lesson::{LessonState, Phase, timed};
use super::state::State;
use super::workbench::layout::Pane;
use crate::terminal::console::transcript::{Page, pages_of_commands};
use std::rc::Rc;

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
    /// The lesson, if its open step is shown as slides.
    pub(crate) fn presented_lesson(&self) -> Option<&Rc<LessonState>> {
        self.lesson().filter(|it| it.is_presented(self))
    }

    pub(crate) fn has_lesson_slides(&self) -> bool {
        self.presented_lesson().is_some()
    }

    /// On a large screen, a presentation shows slides. A small one keeps its panes.
    pub(crate) fn slide(&self) -> Option<Parts> {
        (self.page.is_presenting && !self.has_small_screen()).then(|| Parts::of(self))
    }
}

impl Parts {
    pub(crate) fn of(state: &State) -> Parts {
        let has_terminal = state.page.pane == Pane::Console;
        let picture = Parts { has_picture: !has_terminal, has_terminal, ..Parts::default() };
        let Some((learning, lesson)) =
            state.presented_lesson().and_then(|it| Some((it, it.lesson.as_ref()?)))
        else {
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
            Slide::Replay(_) | Slide::Player | Slide::Picture => picture,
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

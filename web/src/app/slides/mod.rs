//! **Print slides**: plays the open lesson from its start, and prints one page for each step.
//!
//! The lesson plays in the page's own session, so this works wherever the lesson came from. It
//! uses the temporary branch of "Show me", which leaves the learner's progress and cluster as they were.
//! The dialog and the pages are in `inside.wasm`.

mod view;

use super::controller::handle::ControllerHandle;
use super::state::State;
use crate::activity::lesson::Phase;
use crate::activity::workbench::page::Dialog;
use crate::terminal::console::binary::replace_with_dots;
use crate::terminal::console::{Block, Console};
use crate::widgets::on_demand::{split_point, use_on_demand};
use yew::prelude::*;

/// A slide has the end of a longer output.
const OUTPUT_LINES_MAX: usize = 8;

/// What a step needs before its picture can be taken.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Need {
    /// The step is being set up, or its solution is running.
    Time,
    /// The solution has ended, and the cluster has yet to meet the goals.
    Goals,
    Nothing,
    Failed(String),
}

pub(crate) fn step_need(state: &State, at: usize) -> Need {
    let run = state.activities.learning.active_run();
    let is_ready = state.session.seeking.is_none() && run.step_index == at;
    match &run.phase {
        Phase::Failed(reason) => Need::Failed(reason.clone()),
        Phase::Preparing => Need::Time,
        _ if !is_ready || run.is_playing() || !run.has_played() => Need::Time,
        Phase::Open => Need::Goals,
        Phase::Passed => Need::Nothing,
    }
}

/// The commands after the block with this id, each with its output.
fn transcript(console: &Console, after: Option<u64>) -> Vec<(String, String)> {
    let entry = |block: &Block| {
        let command =
            Vec::from_iter([&block.line].into_iter().chain(&block.continuation_lines).cloned());
        let output = replace_with_dots(&block.output.text());
        let mut lines = Vec::from_iter(output.lines());
        if lines.len() > OUTPUT_LINES_MAX {
            lines.splice(..=lines.len() - OUTPUT_LINES_MAX, ["\u{2026}"]);
        }
        (command.join("\n"), lines.join("\n"))
    };
    console.blocks.iter().filter(|it| Some(it.id) > after).map(|it| entry(it)).collect()
}

type Render = fn(ControllerHandle) -> Html;

split_point! {
    fn load_slides() -> Render { view::render }
}

#[derive(Properties, PartialEq)]
struct Props {
    controller: ControllerHandle,
}

pub(crate) fn render_slides(controller: ControllerHandle, state: &State) -> Option<Html> {
    (state.page.dialog == Dialog::Slides).then(|| html! { <Loader {controller} /> })
}

#[component]
fn Loader(props: &Props) -> Html {
    let render = use_on_demand(true, load_slides());
    render.map_or_else(|| html! { <span hidden=true /> }, |it| it(props.controller.clone()))
}

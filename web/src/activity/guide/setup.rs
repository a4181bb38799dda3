//! The progress of a lesson's or a drill's set-up.

use crate::browser::language::fill;
use yew::prelude::*;

/// How far a set-up has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct SetupProgress {
    /// The current stage, from 1, and the number of stages.
    pub(crate) stage: usize,
    pub(crate) stages: usize,
    /// Finished units of work, such as commands, and their total.
    pub(crate) done: usize,
    pub(crate) total: usize,
}

/// The progress bar with its label. It is hidden while nothing is being set up.
pub(crate) fn render_progress_bar(progress: Option<SetupProgress>) -> Html {
    let SetupProgress { stage, stages, done, total } = progress.unwrap_or_default();
    let text = match stages {
        0 | 1 => fill("Setting up the cluster\u{2026}", &[]),
        _ => fill("Setting up the cluster\u{2026} step {0} of {1}", &[&stage, &stages]),
    };
    html! {
        <label class="setup" hidden={progress.is_none()}>
            { text }
            // The extra unit keeps the bar from looking empty at the start.
            <progress max={(total + 1).to_string()} value={(done + 1).to_string()} />
        </label>
    }
}

//! Components that the first screen does not need. They are in a second wasm module, loaded once
//! the cluster runs or the user opens one of them.
//!
//! With the feature `split`, the bundler splits `ui.wasm` at [`made`]. The two modules share memory
//! and functions, so no code is duplicated and components are unaware of the split. Without the
//! feature there is one module, with the same loading sequence.

use super::LabHandle;
use super::attached::Blackholes;
use super::cheats::CheatSheet;
use super::comparison::comparison;
use super::door::Door;
use super::drill::DrillPanel;
use super::editor::Editor;
use super::events::Events;
use super::handout::Handout;
use super::help::Help;
use super::history::{HistoryTab, Props as HistoryProps};
use super::honest::Honest;
use super::key_panel::KeyPanel;
use super::kubernetes::KubernetesView;
use super::kubernetes_headline::KubernetesHeadline;
use super::lesson::{LessonPane, Props as LessonProps};
use super::machines::Machines;
use super::matrix::Matrix;
use super::metrics::{MetricsTab, Props as MetricsProps};
use super::onward::Onward;
use super::present_bar::present_bar;
use super::registry::RegistryPanel;
use super::seek_progress::seek_progress;
use super::sequence::{Props as SequenceProps, SequenceTab};
use super::setting::Setting;
use super::setup::terminal_notice;
use super::share::Share;
use super::snapshot::SnapshotExplorer;
use super::timeline::{BranchControls, Props as TimelineProps, Timeline};
use super::title::Title;
use super::upload::Upload;
use crate::lab::Lab;
use crate::language::fill;
use crate::layout::Tab;
use crate::share::Deferrable;
use crate::state::{Dialog, Event, State};
use std::future::Future;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;
use yew::platform::spawn_local;
use yew::platform::time::sleep;
use yew::prelude::*;

/// The delay before retrying a failed load.
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// A component of the second module.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Part {
    Attached,
    Blackholes,
    BranchControls,
    CheatSheet,
    Comparison,
    Door,
    DrillPanel,
    Editor,
    Events,
    Handout,
    Help,
    History,
    Honest,
    KeyPanel,
    Kubernetes,
    KubernetesHeadline,
    LessonPane,
    Machines,
    Matrix,
    Metrics,
    Onward,
    PresentBar,
    Registry,
    Sequence,
    SeekProgress,
    Setting,
    SetupNotice,
    Share,
    Teaching,
    Timeline,
    Snapshot,
    Title,
    Upload,
}

/// Props are built from the state here, to keep that code out of the first module.
fn draw(part: Part, lab: &LabHandle, state: &State) -> Html {
    let lab = lab.clone();
    match part {
        Part::Attached if state.params.is_attached => super::attached::bar(state),
        Part::Attached => html! { <span hidden=true></span> },
        Part::Blackholes => html! { <Blackholes {lab} frame={state.facts.clone()} /> },
        Part::CheatSheet => {
            html! { <CheatSheet {lab} open={state.dialog == Dialog::Cheats} cheats={state.cheats.clone()} /> }
        }
        Part::BranchControls => {
            let compared = state.timeline.comparison.as_ref().map(|it| it.other);
            html! { <BranchControls {lab} branches={super::ByIdentity(state.branches.clone())} {compared} /> }
        }
        Part::Comparison => comparison(lab, state),
        Part::Timeline => html! { <Timeline ..TimelineProps::of(lab, state) /> },
        Part::Door => {
            html! { <Door {lab} open={state.dialog == Dialog::Door} frame={state.facts.clone()} options={state.params.options.clone()} learning={state.learning.clone()} /> }
        }
        Part::Editor => {
            html! { <Editor {lab} editing={state.editing().cloned()} is_paused={state.shown.held} /> }
        }
        Part::DrillPanel => {
            html! { <DrillPanel {lab} drill={state.drill.clone()} setup={state.setup_progress()} /> }
        }
        Part::Events => {
            html! { <Events {lab} frame={state.facts.clone()} seen={state.tab == Some(Tab::Events)} /> }
        }
        Part::Handout => {
            // A scenario's handout would print its solution.
            let lesson =
                state.learning.lesson.clone().filter(|it| !crate::params::is_scenario(&it.id));
            let lesson = lesson.filter(|_| state.learning.allows_help());
            html! { <Handout {lab} {lesson} /> }
        }
        Part::Help => html! { <Help {lab} open={state.dialog == Dialog::Help} /> },
        Part::History => html! { <HistoryTab ..HistoryProps::of(lab, state) /> },
        Part::Honest => {
            html! { <Honest {lab} open={state.dialog == Dialog::Honest} measure={state.measure.clone()} frame={state.facts.clone()} /> }
        }
        Part::KeyPanel => html! { <KeyPanel {lab} keys={state.keyspace.clone()} /> },
        Part::Kubernetes => {
            html! { <KubernetesView {lab} replies={state.control_plane.clone()} frame={state.facts.clone()} /> }
        }
        Part::KubernetesHeadline => {
            html! { <KubernetesHeadline session={lab.0.epoch()} {lab} replies={state.control_plane.clone()} frame={state.facts.clone()} sets_up={state.sets_up()} /> }
        }
        Part::LessonPane => {
            html! { <LessonPane ..LessonProps::of(lab, state) /> }
        }
        Part::Machines => {
            html! { <Machines frame={state.facts.clone()} selected={state.selected.clone()} /> }
        }
        Part::Matrix => {
            html! { <Matrix {lab} frame={state.facts.clone()} started={state.started} seen={state.tab == Some(Tab::Log)} /> }
        }
        Part::Metrics => html! { <MetricsTab ..MetricsProps::of(lab, state) /> },
        Part::Onward => {
            html! { <Onward {lab} learning={state.learning.clone()} hidden={state.drill.open} /> }
        }
        Part::PresentBar => present_bar(&lab, state),
        Part::Teaching => super::teaching::teaching(lab, state),
        Part::SeekProgress => seek_progress(&lab, state),
        Part::Share => html! { <Share {lab} open={state.dialog == Dialog::Share} /> },
        Part::SetupNotice => terminal_notice(&lab, state),
        Part::Snapshot => {
            html! { <SnapshotExplorer {lab} open={state.dialog == Dialog::Snapshot} file={super::snapshot_input::chosen()} /> }
        }
        Part::Title => {
            html! { <Title {lab} learning={state.learning.clone()} drill={state.drill.clone()} params={state.params.clone()} in_library={state.library.open} /> }
        }
        Part::Upload => html! { <Upload {lab} /> },
        Part::Registry => {
            let view = state.view();
            let revision = crate::registry::revision(&state.frame).filter(|_| view.is_data());
            html! { <RegistryPanel session={lab.0.epoch()} {lab} {view} {revision} presents={state.presents} /> }
        }
        Part::Sequence => html! { <SequenceTab ..SequenceProps::of(lab, state) /> },
        Part::Setting => {
            html! { <Setting {lab} scene={state.params.scene.clone()} hidden={state.drill.open || state.learning.open} /> }
        }
    }
}

/// The second module could not be loaded.
#[derive(Debug)]
struct Absent;

/// Code that is reachable only from here goes into the second module.
#[cfg(feature = "split")]
mod cut {
    use super::{Absent, Deferrable, LabHandle, Part, State, draw};
    use wasm_split_helpers::{SplitLoaderError, wasm_split};
    use yew::Html;

    impl From<SplitLoaderError> for Absent {
        fn from(_: SplitLoaderError) -> Absent {
            Absent
        }
    }

    #[wasm_split(later, preload(fetch), fallible)]
    pub(super) fn made(part: Part, lab: &LabHandle, state: &State) -> Result<Html, Absent> {
        Ok(draw(part, lab, state))
    }

    #[wasm_split(later, fallible)]
    pub(super) fn sharing() -> Result<Deferrable, Absent> {
        Ok(Deferrable::new())
    }
}

#[cfg(not(feature = "split"))]
mod cut {
    use super::{Absent, Deferrable, LabHandle, Part, State, draw};
    use yew::Html;

    pub(super) async fn fetch() -> Result<(), Absent> {
        Ok(())
    }

    pub(super) async fn sharing() -> Result<Deferrable, Absent> {
        Ok(Deferrable::new())
    }

    pub(super) async fn made(part: Part, lab: &LabHandle, state: &State) -> Result<Html, Absent> {
        Ok(draw(part, lab, state))
    }
}

/// Renders the part, or a placeholder until the second module has loaded.
pub(crate) fn later(lab: &LabHandle, state: &State, part: Part) -> Html {
    let nothing = || html! { <span hidden=true></span> };
    if !state.has_all {
        return nothing();
    }
    // The module has loaded, so the future is ready on its first poll.
    let mut made = std::pin::pin!(cut::made(part, lab, state));
    match made.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(Ok(drawn)) => drawn,
        _ => nothing(),
    }
}

/// Fetches the second module as soon as it is `wanted`.
#[hook]
pub(crate) fn use_second_module(lab: &LabHandle, wanted: bool) {
    let lab = lab.clone();
    use_effect_with(wanted, move |wanted| {
        if *wanted {
            spawn_local(async move { _ = load(&lab.0).await });
        }
    });
}

/// Retries until the module loads. Only the first failure is reported.
pub(crate) async fn load(lab: &Rc<Lab>) -> Deferrable {
    let mut has_reported = false;
    loop {
        if cut::fetch().await.is_ok()
            && let Ok(code) = cut::sharing().await
        {
            lab.sharing.code.set(Some(code));
            if !lab.state().params.is_attached {
                (code.restore_assignment)(lab);
            }
            lab.dispatch(Event::HasAll);
            lab.save_session();
            return code;
        }
        if !std::mem::replace(&mut has_reported, true) {
            let text = fill("Parts of the page could not be loaded. Retrying\u{2026}", &[]);
            lab.dispatch(Event::Notice(text));
        }
        sleep(RETRY_DELAY).await;
    }
}

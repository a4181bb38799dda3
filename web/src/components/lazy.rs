//! Components that the first screen does not need. They are in a second wasm module, loaded once
//! the cluster runs or the user opens one of them.
//!
//! With the feature `split`, the bundler splits `ui.wasm` at [`made`]. The two modules share memory
//! and functions, so no code is duplicated and components are unaware of the split. Without the
//! feature there is one module, with the same loading sequence.

use super::ControllerHandle;
use super::attached::Blackholes;
use super::cheat_sheet::CheatSheet;
use super::comparison::render_comparison;
use super::drill::DrillPanel;
use super::editor::Editor;
use super::events::Events;
use super::handout::Handout;
use super::help::Help;
use super::history::{HistoryTab, Props as HistoryProps};
use super::key_panel::KeyPanel;
use super::kubernetes::KubernetesView;
use super::kubernetes_headline::KubernetesHeadline;
use super::lesson::{LessonPane, Props as LessonProps};
use super::machines::Machines;
use super::metrics::{MetricsTab, Props as MetricsProps};
use super::present_bar::render_present_bar;
use super::raft_log::RaftLogTab;
use super::registry::RegistryPanel;
use super::scene_intro::SceneIntro;
use super::seek_progress::render_seek_progress;
use super::sequence::{Props as SequenceProps, SequenceTab};
use super::setup::render_terminal_notice;
use super::share::Share;
use super::snapshot::SnapshotExplorer;
use super::start_dialog::StartDialog;
use super::step_bar::StepBar;
use super::timeline::{BranchControls, Props as TimelineProps, Timeline};
use super::title::DocumentTitle;
use super::upload::Upload;
use super::what_is_real::WhatIsRealDialog;
use crate::controller::Controller;
use crate::language::fill;
use crate::layout::Tab;
use crate::share::LazyFunctions;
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
pub(crate) enum LazyComponent {
    Attached,
    Blackholes,
    BranchControls,
    CheatSheet,
    Comparison,
    StartDialog,
    DrillPanel,
    Editor,
    Events,
    Handout,
    Help,
    History,
    WhatIsReal,
    KeyPanel,
    Kubernetes,
    KubernetesHeadline,
    LessonPane,
    Machines,
    RaftLog,
    Metrics,
    StepBar,
    PresentBar,
    Registry,
    Sequence,
    SeekProgress,
    SceneIntro,
    SetupNotice,
    Share,
    Teaching,
    Timeline,
    Snapshot,
    Title,
    Upload,
}

/// Props are built from the state here, to keep that code out of the first module.
fn render_component(part: LazyComponent, lab: &ControllerHandle, state: &State) -> Html {
    let lab = lab.clone();
    match part {
        LazyComponent::Attached if state.params.is_attached => super::attached::render_bar(state),
        LazyComponent::Attached => html! { <span hidden=true></span> },
        LazyComponent::Blackholes => {
            html! { <Blackholes {lab} frame={state.stable_frame.clone()} /> }
        }
        LazyComponent::CheatSheet => {
            html! { <CheatSheet {lab} open={state.dialog == Dialog::CheatSheet} cheats={state.cheat_sheet.clone()} /> }
        }
        LazyComponent::BranchControls => {
            let compared = state.timeline.comparison.as_ref().map(|it| it.other);
            html! { <BranchControls {lab} branches={super::ByIdentity(state.branches.clone())} {compared} /> }
        }
        LazyComponent::Comparison => render_comparison(lab, state),
        LazyComponent::Timeline => html! { <Timeline ..TimelineProps::from_state(lab, state) /> },
        LazyComponent::StartDialog => {
            html! { <StartDialog {lab} open={state.dialog == Dialog::Start} frame={state.stable_frame.clone()} options={state.params.options.clone()} learning={state.activities.learning.clone()} /> }
        }
        LazyComponent::Editor => {
            html! { <Editor {lab} editing={state.edited_file().cloned()} is_paused={state.shown_frame.held} /> }
        }
        LazyComponent::DrillPanel => {
            html! { <DrillPanel {lab} drill={state.activities.drill.clone()} setup={state.setup_progress()} /> }
        }
        LazyComponent::Events => {
            html! { <Events {lab} frame={state.stable_frame.clone()} is_visible={state.tab == Some(Tab::Events)} /> }
        }
        LazyComponent::Handout => {
            // A scenario's handout would print its solution.
            let lesson = state
                .activities
                .learning
                .lesson
                .clone()
                .filter(|it| !crate::params::is_scenario(&it.id));
            let lesson = lesson.filter(|_| state.activities.learning.allows_help());
            html! { <Handout {lab} {lesson} /> }
        }
        LazyComponent::Help => html! { <Help {lab} open={state.dialog == Dialog::Help} /> },
        LazyComponent::History => html! { <HistoryTab ..HistoryProps::from_state(lab, state) /> },
        LazyComponent::WhatIsReal => {
            html! { <WhatIsRealDialog {lab} open={state.dialog == Dialog::WhatIsReal} measure={state.benchmark.clone()} frame={state.stable_frame.clone()} /> }
        }
        LazyComponent::KeyPanel => html! { <KeyPanel {lab} keys={state.keyspace.clone()} /> },
        LazyComponent::Kubernetes => {
            html! { <KubernetesView {lab} replies={state.control_plane.clone()} frame={state.stable_frame.clone()} /> }
        }
        LazyComponent::KubernetesHeadline => {
            html! { <KubernetesHeadline session={lab.0.epoch()} {lab} replies={state.control_plane.clone()} frame={state.stable_frame.clone()} is_setting_up={state.is_setting_up_scene()} /> }
        }
        LazyComponent::LessonPane => {
            html! { <LessonPane ..LessonProps::from_state(lab, state) /> }
        }
        LazyComponent::Machines => {
            html! { <Machines frame={state.stable_frame.clone()} selected={state.selected.clone()} /> }
        }
        LazyComponent::RaftLog => {
            html! { <RaftLogTab {lab} frame={state.stable_frame.clone()} started={state.started} is_visible={state.tab == Some(Tab::Log)} /> }
        }
        LazyComponent::Metrics => html! { <MetricsTab ..MetricsProps::from_state(lab, state) /> },
        LazyComponent::StepBar => {
            html! { <StepBar {lab} learning={state.activities.learning.clone()} hidden={state.activities.drill.open} /> }
        }
        LazyComponent::PresentBar => render_present_bar(&lab, state),
        LazyComponent::Teaching => super::teaching::render_teaching(lab, state),
        LazyComponent::SeekProgress => render_seek_progress(&lab, state),
        LazyComponent::Share => html! { <Share {lab} open={state.dialog == Dialog::Share} /> },
        LazyComponent::SetupNotice => render_terminal_notice(&lab, state),
        LazyComponent::Snapshot => {
            html! { <SnapshotExplorer {lab} open={state.dialog == Dialog::Snapshot} file={super::snapshot_input::chosen_file()} /> }
        }
        LazyComponent::Title => {
            html! { <DocumentTitle {lab} learning={state.activities.learning.clone()} drill={state.activities.drill.clone()} params={state.params.clone()} in_library={state.library.open} /> }
        }
        LazyComponent::Upload => html! { <Upload {lab} /> },
        LazyComponent::Registry => {
            let view = state.view();
            let revision = crate::registry::newest_revision(&state.frame)
                .filter(|_| view.shows_kubernetes_data());
            html! { <RegistryPanel session={lab.0.epoch()} {lab} {view} {revision} is_presenting={state.is_presenting} /> }
        }
        LazyComponent::Sequence => {
            html! { <SequenceTab ..SequenceProps::from_state(lab, state) /> }
        }
        LazyComponent::SceneIntro => {
            html! { <SceneIntro {lab} scene={state.params.scene.clone()} hidden={state.activities.drill.open || state.activities.learning.open} /> }
        }
    }
}

/// The second module could not be loaded.
#[derive(Debug)]
struct ModuleLoadError;

/// Code that is reachable only from here goes into the second module.
#[cfg(feature = "split")]
mod split_point {
    use super::{
        ControllerHandle, LazyComponent, LazyFunctions, ModuleLoadError, State, render_component,
    };
    use wasm_split_helpers::{SplitLoaderError, wasm_split};
    use yew::Html;

    impl From<SplitLoaderError> for ModuleLoadError {
        fn from(_: SplitLoaderError) -> ModuleLoadError {
            ModuleLoadError
        }
    }

    #[wasm_split(later, preload(fetch), fallible)]
    pub(super) fn render(
        part: LazyComponent,
        lab: &ControllerHandle,
        state: &State,
    ) -> Result<Html, ModuleLoadError> {
        Ok(render_component(part, lab, state))
    }

    #[wasm_split(later, fallible)]
    pub(super) fn functions() -> Result<LazyFunctions, ModuleLoadError> {
        Ok(LazyFunctions::new())
    }
}

#[cfg(not(feature = "split"))]
mod split_point {
    use super::{
        ControllerHandle, LazyComponent, LazyFunctions, ModuleLoadError, State, render_component,
    };
    use yew::Html;

    pub(super) async fn fetch() -> Result<(), ModuleLoadError> {
        Ok(())
    }

    pub(super) async fn functions() -> Result<LazyFunctions, ModuleLoadError> {
        Ok(LazyFunctions::new())
    }

    pub(super) async fn render(
        part: LazyComponent,
        lab: &ControllerHandle,
        state: &State,
    ) -> Result<Html, ModuleLoadError> {
        Ok(render_component(part, lab, state))
    }
}

/// Renders the part, or a placeholder until the second module has loaded.
pub(crate) fn render_lazy(lab: &ControllerHandle, state: &State, part: LazyComponent) -> Html {
    let nothing = || html! { <span hidden=true></span> };
    if !state.has_second_module {
        return nothing();
    }
    // The module has loaded, so the future is ready on its first poll.
    let mut rendering = std::pin::pin!(split_point::render(part, lab, state));
    match rendering.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(Ok(drawn)) => drawn,
        _ => nothing(),
    }
}

/// Fetches the second module as soon as it is `wanted`.
#[hook]
pub(crate) fn use_second_module(lab: &ControllerHandle, wanted: bool) {
    let lab = lab.clone();
    use_effect_with(wanted, move |wanted| {
        if *wanted {
            spawn_local(async move { _ = load_second_module(&lab.0).await });
        }
    });
}

/// Retries until the module loads. Only the first failure is reported.
pub(crate) async fn load_second_module(lab: &Rc<Controller>) -> LazyFunctions {
    let mut has_reported = false;
    loop {
        if split_point::fetch().await.is_ok()
            && let Ok(code) = split_point::functions().await
        {
            lab.sharing.lazy_functions.set(Some(code));
            if !lab.state().params.is_attached && !lab.state().has_second_module {
                (code.restore)(lab);
            }
            lab.dispatch(Event::SecondModuleLoaded);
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

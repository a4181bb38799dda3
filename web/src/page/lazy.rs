//! Components that the first screen does not need. They are in a second wasm module, loaded once
//! the cluster runs or the user opens one of them.
//!
//! With the feature `split`, the bundler splits `ui.wasm` at `load`. The two modules share memory
//! and functions, so no code is duplicated and components are unaware of the split. Without the
//! feature there is one module, with the same loading sequence.

use super::layout::Tab;
use super::view::help::Help;
use super::view::scene_intro::SceneIntro;
use super::view::start_dialog::StartDialog;
use super::view::title::DocumentTitle;
use super::view::what_is_real::WhatIsRealDialog;
use super::{Dialog, PageEvent};
use crate::activity::drill::linearizability::LinearizabilityDialog;
use crate::activity::drill::view::DrillPanel;
use crate::activity::lesson::view::handout::Handout;
use crate::activity::lesson::view::step_bar::StepBar;
use crate::activity::lesson::view::{LessonPane, Props as LessonProps};
use crate::activity::setup_progress::render_terminal_notice;
use crate::activity::update::ActivityEvent;
use crate::browser::promise::Deferred;
use crate::editor::view::Editor;
use crate::presenting::bar::render_present_bar;
use crate::session::controller::Controller;
use crate::share::Source;
use crate::share::save::save_session;
use crate::share::view::Share;
use crate::state::State;
use crate::terminal::view::cheat_sheet::CheatSheet;
use crate::terminal::view::upload::Upload;
use crate::timeline::comparison::render_comparison;
use crate::timeline::view::seek_progress::render_seek_progress;
use crate::timeline::view::{BranchControls, Props as TimelineProps, Timeline};
use crate::views::diagram::view::attached::Blackholes;
use crate::views::diagram::view::machines::Machines;
use crate::views::kubernetes::headline::KubernetesHeadline;
use crate::views::kubernetes::view::KubernetesView;
use crate::views::registry::view::RegistryPanel;
use crate::views::snapshot::view::SnapshotExplorer;
use crate::widgets::ControllerHandle;
use std::rc::Rc;
use yew::platform::spawn_local;
use yew::prelude::*;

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
    Explanation,
    Handout,
    Help,
    WhatIsReal,
    Kubernetes,
    KubernetesHeadline,
    LessonPane,
    Linearizability,
    Machines,
    ManualMode,
    Story,
    StepBar,
    PresentBar,
    Registry,
    SeekProgress,
    SceneIntro,
    SetupNotice,
    Share,
    Tab(Tab),
    Teaching,
    Timeline,
    Snapshot,
    Title,
    Upload,
    /// The line on the welcome strip that names the next lesson.
    NextLesson,
    Words,
}

/// Props are built from the state here, to keep that code out of the first module.
fn render_component(part: LazyComponent, controller: &ControllerHandle, state: &State) -> Html {
    let controller = controller.clone();
    match part {
        LazyComponent::Attached if state.params.is_attached => {
            crate::views::diagram::view::attached::render_bar(state)
        }
        LazyComponent::Attached => html! { <span hidden=true /> },
        LazyComponent::Blackholes => {
            html! { <Blackholes {controller} frame={state.diagram.stable_frame.clone()} /> }
        }
        LazyComponent::CheatSheet => {
            html! {
                <CheatSheet
                    {controller}
                    open={state.page.dialog == Dialog::CheatSheet}
                    cheats={state.page.cheat_sheet.clone()}
                />
            }
        }
        LazyComponent::BranchControls => {
            let compared = state.timeline.comparison.as_ref().map(|it| it.other);
            html! {
                <BranchControls
                    {controller}
                    branches={crate::widgets::ByIdentity(state.branches.clone())}
                    {compared}
                    is_hidden={!state.shows_branches()}
                />
            }
        }
        LazyComponent::Comparison => render_comparison(controller, state),
        LazyComponent::Timeline => {
            html! { <Timeline ..TimelineProps::from_state(controller, state) /> }
        }
        LazyComponent::StartDialog => {
            html! {
                <StartDialog
                    {controller}
                    open={state.page.dialog == Dialog::Start}
                    frame={state.diagram.stable_frame.clone()}
                    options={state.params.options.clone()}
                    learning={state.activities.learning.clone()}
                />
            }
        }
        LazyComponent::Editor => {
            html! {
                <Editor
                    {controller}
                    editing={state.edited_file().cloned()}
                    is_paused={state.diagram.shown_frame.held}
                />
            }
        }
        LazyComponent::DrillPanel => {
            html! {
                <DrillPanel
                    {controller}
                    drill={state.activities.drill.clone()}
                    setup={state.setup_progress()}
                />
            }
        }
        LazyComponent::Explanation => {
            crate::views::explanation::view::render_explanation(controller, state)
        }
        LazyComponent::Handout => {
            // A scenario's handout would print its solution.
            let lesson = state
                .activities
                .learning
                .lesson
                .clone()
                .filter(|it| !crate::session::params::is_scenario(&it.id));
            let lesson = lesson.filter(|_| state.activities.learning.allows_help());
            html! { <Handout {controller} {lesson} /> }
        }
        LazyComponent::Help => {
            html! { <Help {controller} open={state.page.dialog == Dialog::Help} /> }
        }
        LazyComponent::WhatIsReal => {
            html! {
                <WhatIsRealDialog
                    {controller}
                    open={state.page.dialog == Dialog::WhatIsReal}
                    measure={state.benchmark.clone()}
                    frame={state.diagram.stable_frame.clone()}
                />
            }
        }
        LazyComponent::Kubernetes => {
            html! {
                <KubernetesView
                    {controller}
                    replies={state.reports.control_plane.clone()}
                    frame={state.diagram.stable_frame.clone()}
                />
            }
        }
        LazyComponent::KubernetesHeadline => {
            html! {
                <KubernetesHeadline
                    session={controller.epoch()}
                    {controller}
                    replies={state.reports.control_plane.clone()}
                    frame={state.diagram.stable_frame.clone()}
                    alarms={state.reports.alarms.clone()}
                    is_setting_up={state.is_setting_up_scene()}
                />
            }
        }
        LazyComponent::LessonPane => {
            html! { <LessonPane ..LessonProps::from_state(controller, state) /> }
        }
        LazyComponent::Machines => {
            html! {
                <Machines
                    frame={state.diagram.stable_frame.clone()}
                    selected={state.diagram.selected.clone()}
                />
            }
        }
        LazyComponent::Linearizability => {
            html! {
                <LinearizabilityDialog
                    {controller}
                    open={state.page.dialog == Dialog::Linearizability}
                />
            }
        }
        LazyComponent::ManualMode => {
            crate::views::board::view::render_manual_mode(controller, state)
        }
        LazyComponent::Story => crate::activity::story::view::render_story(controller, state),
        LazyComponent::StepBar => {
            html! {
                <StepBar
                    {controller}
                    learning={state.activities.learning.clone()}
                    hidden={state.activities.drill.open}
                />
            }
        }
        LazyComponent::PresentBar => render_present_bar(&controller, state),
        LazyComponent::Tab(tab) => super::tab_table::render_tab(tab, controller, state),
        LazyComponent::Teaching => crate::classroom::view::render_teaching(controller, state),
        LazyComponent::SeekProgress => render_seek_progress(&controller, state),
        LazyComponent::Share => {
            html! { <Share {controller} open={state.page.dialog == Dialog::Share} /> }
        }
        LazyComponent::SetupNotice => render_terminal_notice(&controller, state),
        LazyComponent::Snapshot => {
            html! {
                <SnapshotExplorer
                    {controller}
                    open={state.page.dialog == Dialog::Snapshot}
                    file={crate::views::snapshot::input::chosen_file()}
                />
            }
        }
        LazyComponent::Title => {
            html! {
                <DocumentTitle
                    puzzle={crate::activity::puzzle::shown_puzzle(&controller)}
                    {controller}
                    learning={state.activities.learning.clone()}
                    drill={state.activities.drill.clone()}
                    params={state.params.clone()}
                    in_library={state.page.library.open}
                />
            }
        }
        LazyComponent::NextLesson => {
            html! {
                <crate::library::view::NextLesson
                    {controller}
                    library={state.page.library.clone()}
                    learning={state.activities.learning.clone()}
                />
            }
        }
        LazyComponent::Words => crate::terminal::view::words::render_words(controller, state),
        LazyComponent::Upload => html! { <Upload {controller} /> },
        LazyComponent::Registry => {
            let view = state.view();
            let revision = crate::views::registry::newest_revision(&state.frame)
                .filter(|_| view.shows_kubernetes_data());
            html! {
                <RegistryPanel
                    session={controller.epoch()}
                    {controller}
                    {view}
                    {revision}
                    has_squares={state.has_squares()}
                />
            }
        }
        LazyComponent::SceneIntro => {
            html! {
                <SceneIntro
                    {controller}
                    scene={state.params.scene.clone()}
                    hidden={state.activities.drill.open || state.activities.learning.open}
                />
            }
        }
    }
}

/// The functions in the second module that the first one calls.
#[derive(Clone, Copy)]
pub(crate) struct LazyFunctions {
    render: fn(LazyComponent, &ControllerHandle, &State) -> Html,
    pub(crate) open: fn(&Rc<Controller>, Source, Option<web_sys::Worker>) -> Deferred,
    pub(crate) encode_link: fn(&session_format::Session) -> String,
    pub(crate) handle_event: fn(&Rc<Controller>, ActivityEvent),
    pub(crate) fetch_awaited_lesson: fn(&Rc<Controller>, Option<String>),
    pub(crate) switch_course_language: fn(&Rc<Controller>),
    pub(crate) on_lesson_shown: fn(&Rc<Controller>, bool),
    pub(crate) continue_learning: fn(&Rc<Controller>),
    pub(crate) show_story_moment: fn(&Rc<Controller>),
    pub(crate) start_puzzle: fn(&Rc<Controller>),
    pub(crate) set_manual_mode: fn(&Rc<Controller>, bool),
    /// Restores what was active at the last page load.
    restore: fn(&Rc<Controller>),
    pub(crate) build_replay: fn(&State) -> Option<draw::Replay>,
    pub(crate) draw_attached: fn(&frame::Frame, &draw::View) -> draw::Drawing,
}

impl LazyFunctions {
    /// Only the second module may call this, or the functions move into the first.
    fn new() -> LazyFunctions {
        use crate::activity::{effects, exam, lesson, puzzle, story};
        LazyFunctions {
            render: render_component,
            open: crate::share::open::open,
            encode_link: session_format::link::encode,
            handle_event: effects::handle_event,
            fetch_awaited_lesson: lesson::run::fetch_awaited_lesson,
            switch_course_language: lesson::run::switch_course_language,
            on_lesson_shown: lesson::run::on_lesson_shown,
            continue_learning: crate::library::continue_learning,
            show_story_moment: story::run::show_story_moment,
            start_puzzle: puzzle::run::start_puzzle,
            set_manual_mode: crate::views::board::run::set_manual_mode,
            restore: |controller| {
                crate::classroom::restore_assignment(controller);
                exam::run::find_running_exam(controller);
                crate::presenting::restore_presentation(controller);
            },
            build_replay: crate::views::diagram::replay::build_replay,
            draw_attached: draw::external_clients::draw,
        }
    }
}

/// Calls `then` once the second module has loaded.
pub(crate) fn with_second_module(
    controller: &Rc<Controller>,
    then: impl FnOnce(&Rc<Controller>, LazyFunctions) + 'static,
) {
    if let Some(code) = controller.lazy_functions.get() {
        return then(controller, code);
    }
    let controller = Rc::clone(controller);
    spawn_local(async move { then(&controller, load_second_module(&controller).await) });
}

/// Code that is reachable only from here goes into the second module.
#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(later)]
fn load() -> LazyFunctions {
    LazyFunctions::new()
}

#[cfg(not(feature = "split"))]
async fn load() -> LazyFunctions {
    LazyFunctions::new()
}

/// Renders the part, or a placeholder until the second module has loaded.
pub(crate) fn render_lazy(
    controller: &ControllerHandle,
    state: &State,
    part: LazyComponent,
) -> Html {
    match controller.lazy_functions.get().filter(|_| state.page.has_second_module) {
        Some(code) => (code.render)(part, controller, state),
        None => html! { <span hidden=true /> },
    }
}

/// Fetches the second module as soon as it is `wanted`.
#[hook]
pub(crate) fn use_second_module(controller: &ControllerHandle, wanted: bool) {
    let controller = controller.clone();
    use_effect_with(wanted, move |wanted| {
        if *wanted {
            spawn_local(async move { _ = load_second_module(&controller).await });
        }
    });
}

pub(crate) async fn load_second_module(controller: &Rc<Controller>) -> LazyFunctions {
    let code = load().await;
    controller.lazy_functions.set(Some(code));
    if !controller.state().params.is_attached && !controller.state().page.has_second_module {
        (code.restore)(controller);
    }
    controller.dispatch(PageEvent::SecondModuleLoaded);
    save_session(controller);
    code
}

//! Components that the first screen does not need. They are in a second wasm module, loaded once
//! the cluster runs or the user opens one of them.
//!
//! With the feature `split`, the bundler splits `ui.wasm` at `load`. The two modules share memory
//! and functions, so no code is duplicated and components are unaware of the split. Without the
//! feature there is one module, with the same loading sequence.

use super::comparison::render_comparison;
use super::controller::handle::ControllerHandle;
use super::controller::second_module::{LazyFunctions, Loader, load_second_module};
use super::presenting::bar::render_present_bar;
use super::share::view::Share;
use super::snapshot::view::SnapshotExplorer;
use super::state::State;
use super::timeline::seek_progress::render_seek_progress;
use super::timeline::{BranchControls, Props as TimelineProps, Timeline};
use super::view::activities::{
    WelcomeReview, render_drill_panel, render_lesson_pane, render_story_page,
};
use super::view::attached::Blackholes;
use super::view::cheat_sheet::CheatSheet;
use super::view::help::Help;
use super::view::scene_intro::SceneIntro;
use super::view::setup_notice::render_terminal_notice;
use super::view::start_dialog::StartDialog;
use super::view::title::DocumentTitle;
use super::view::what_is_real::WhatIsRealDialog;
use crate::activity::drill::linearizability::LinearizabilityDialog;
use crate::activity::lesson::view::handout::Handout;
use crate::activity::lesson::view::step_bar::StepBar;
use crate::activity::workbench::page::Dialog;
use crate::session::handle::SessionOwner;
use crate::terminal::editor::view::Editor;
use crate::terminal::view::pager::PagerView;
use crate::terminal::view::upload::Upload;
use crate::views::diagram::machines::Machines;
use crate::views::kubernetes::headline::KubernetesHeadline;
use crate::views::kubernetes::view::KubernetesView;
use crate::views::registry::view::RegistryPanel;
use crate::views::{Tab, ViewContext};
use crate::widgets::ByIdentity;
use std::cell::Cell;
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
    Demonstration,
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
    Library,
    Linearizability,
    Machines,
    ManualMode,
    Story,
    StepBar,
    Pager,
    PresentBar,
    Registry,
    RegistryOffer,
    SeekProgress,
    SlideOutput,
    SlideTitle,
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
    WelcomeReview,
    FetchAhead,
    Words,
}

/// Props are built from the state here, to keep that code out of the first module.
fn render_component(part: LazyComponent, controller: &ControllerHandle, state: &State) -> Html {
    let controller = controller.clone();
    match part {
        LazyComponent::Attached if state.session.params.is_attached => {
            crate::app::view::attached::render_bar(state)
        }
        LazyComponent::Attached => html! { <span hidden=true /> },
        LazyComponent::Blackholes => {
            html! { <Blackholes {controller} frame={state.session.diagram.stable_frame.clone()} /> }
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
            let compared = state.session.timeline.comparison.as_ref().map(|it| it.other);
            html! {
                <BranchControls
                    {controller}
                    branches={crate::widgets::ByIdentity(state.session.branches.clone())}
                    {compared}
                    is_hidden={!state.shows_branches()}
                />
            }
        }
        LazyComponent::Comparison => render_comparison(controller, state),
        LazyComponent::Demonstration => crate::app::demonstration::render_editor(controller, state),
        LazyComponent::Timeline => {
            html! { <Timeline ..TimelineProps::from_state(controller, state) /> }
        }
        LazyComponent::StartDialog => {
            html! {
                <StartDialog
                    {controller}
                    open={state.page.dialog == Dialog::Start}
                    frame={state.session.diagram.stable_frame.clone()}
                    options={state.session.params.options.clone()}
                    learning={state.activities.learning.clone()}
                />
            }
        }
        LazyComponent::Editor => {
            html! {
                <Editor
                    terminal={controller.terminal()}
                    editing={state.edited_file().cloned()}
                    is_paused={state.session.diagram.shown_frame.held}
                />
            }
        }
        LazyComponent::DrillPanel => render_drill_panel(&controller, state),
        LazyComponent::Explanation => {
            crate::views::explanation::render_explanation(controller.session(), &state.session)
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
            crate::app::slides::render_slides(controller.clone(), state)
                .unwrap_or_else(|| html! { <Handout page={controller.activity()} {lesson} /> })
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
                    frame={state.session.diagram.stable_frame.clone()}
                />
            }
        }
        LazyComponent::Kubernetes => {
            html! {
                <KubernetesView
                    session={controller.session()}
                    replies={state.session.reports.control_plane.clone()}
                    frame={state.session.diagram.stable_frame.clone()}
                />
            }
        }
        LazyComponent::KubernetesHeadline => {
            html! {
                <KubernetesHeadline
                    session={controller.session()}
                    replies={state.session.reports.control_plane.clone()}
                    frame={state.session.diagram.stable_frame.clone()}
                    alarms={state.session.reports.alarms.clone()}
                    is_setting_up={state.session.is_setting_up_scene()}
                />
            }
        }
        LazyComponent::LessonPane => render_lesson_pane(&controller, state),
        LazyComponent::Library => crate::app::library::view::render_library(&controller, state),
        LazyComponent::Machines => {
            html! {
                <Machines
                    frame={state.session.diagram.stable_frame.clone()}
                    selected={state.session.diagram.selected.clone()}
                />
            }
        }
        LazyComponent::Linearizability => {
            html! {
                <LinearizabilityDialog
                    page={controller.activity()}
                    open={state.page.dialog == Dialog::Linearizability}
                />
            }
        }
        LazyComponent::ManualMode => {
            crate::app::manual::view::render_manual_mode(controller, state)
        }
        LazyComponent::Story => render_story_page(&controller, state),
        LazyComponent::StepBar => {
            html! {
                <StepBar
                    page={controller.activity()}
                    learning={state.activities.learning.clone()}
                    onward={state.onward()}
                    hidden={state.activities.drill.open}
                />
            }
        }
        LazyComponent::Pager => state
            .terminal
            .pager
            .iter()
            .map(|(paged, is_scrollback)| {
                // A new text gets a new component, with its own position and search.
                let key = std::rc::Rc::as_ptr(&paged.0) as usize;
                html! { <PagerView {key} terminal={controller.terminal()} paged={paged.clone()} {is_scrollback} /> }
            })
            .collect(),
        LazyComponent::RegistryOffer => crate::app::view::registry_offer::render_registry_offer(&controller),
        LazyComponent::SlideOutput => crate::app::presenting::slide::render_output(&controller, state),
        LazyComponent::SlideTitle => crate::app::presenting::slide::render_title(state),
        LazyComponent::PresentBar => render_present_bar(&controller, state),
        LazyComponent::Tab(tab) => tab.render(ViewContext {
            is_guided: state.activities.learning.is_guiding(),
            session: controller.session(),
            state: &state.session,

            offers_explanations: state.offers_explanations(),
        }),
        LazyComponent::Teaching => {
            crate::app::classroom::view::render_teaching(controller, state)
        }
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
                    file={crate::app::snapshot::input::chosen_file()}
                />
            }
        }
        LazyComponent::Title => {
            html! {
                <DocumentTitle
                    puzzle={crate::app::controller::puzzle::shown_puzzle(&controller)}
                    {controller}
                    learning={state.activities.learning.clone()}
                    drill={state.activities.drill.clone()}
                    params={state.session.params.clone()}
                    section={state.page.library.section}
                />
            }
        }
        LazyComponent::NextLesson => {
            html! {
                <crate::app::library::view::NextLesson
                    {controller}
                    library={state.page.library.clone()}
                    learning={state.activities.learning.clone()}
                />
            }
        }
        LazyComponent::WelcomeReview => {
            html! { <WelcomeReview {controller} drill={state.activities.drill.clone()} /> }
        }
        LazyComponent::FetchAhead => crate::app::library::ahead::render(&controller, state),
        LazyComponent::Words => crate::app::view::terminal::render_words(controller, state),
        LazyComponent::Upload => html! { <Upload terminal={controller.terminal()} /> },
        LazyComponent::Registry => {
            let view = state.view();
            let revision = crate::views::registry::newest_revision(&state.session.frame);
            html! {
                <RegistryPanel
                    epoch={controller.epoch()}
                    session={controller.session()}
                    commands={ByIdentity(state.session.commands.clone())}
                    {view}
                    is_etcd_running={revision.is_some()}
                    picture={state.page.key_picture}
                />
            }
        }
        LazyComponent::SceneIntro => {
            html! {
                <SceneIntro
                    {controller}
                    scene={state.session.params.scene.clone()}
                    hidden={state.activities.drill.open
                        || state.activities.learning.open
                        || state.shows_demonstration_editor()}
                />
            }
        }
    }
}

type Render = fn(LazyComponent, &ControllerHandle, &State) -> Html;

thread_local! {
    static RENDER: Cell<Option<Render>> = const { Cell::new(None) };
}

pub(super) const LOADER: Loader = || Box::pin(load());

/// Code that is reachable only from here goes into the second module.
#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(later)]
fn load() -> LazyFunctions {
    RENDER.set(Some(render_component));
    LazyFunctions::new()
}

#[cfg(not(feature = "split"))]
async fn load() -> LazyFunctions {
    RENDER.set(Some(render_component));
    LazyFunctions::new()
}

/// Renders the part, or a placeholder until the second module has loaded.
pub(crate) fn render_lazy(
    controller: &ControllerHandle,
    state: &State,
    part: LazyComponent,
) -> Html {
    match RENDER.get().filter(|_| state.page.has_second_module) {
        Some(render) => render(part, controller, state),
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

//! Components that the first screen does not need. They are in a second wasm module, loaded once
//! the cluster runs or the user opens one of them.
//!
//! With the feature `split`, the bundler splits `ui.wasm` at `load`. The two modules share memory
//! and functions, so no code is duplicated and components are unaware of the split. Without the
//! feature there is one module, with the same loading sequence.

use super::comparison::render_comparison;
use super::controller::handle::ControllerHandle;
use super::controller::second_module::{LazyFunctions, Loader, load_second_module};
use super::share::report::Report;
use super::share::view::Share;
use super::snapshot::view::SnapshotExplorer;
use super::timeline::seek_progress::render_seek_progress;
use super::timeline::{BranchControls, Props as TimelineProps, Timeline};
use super::view::attached::Blackholes;
use super::view::help::Help;
use super::view::language_select::render_language_select;
use super::view::scene_intro::SceneIntro;
use super::view::setup_notice::render_terminal_notice;
use super::view::start_dialog::StartDialog;
use super::view::what_is_real::WhatIsRealDialog;
use crate::activity::state::State;
use crate::activity::view as guides;
use crate::activity::workbench::page::Dialog;
use crate::place::library::view::{NextLesson, render_welcome_review};
use crate::place::presenting::bar::render_present_bar;
use crate::place::teacher_tools::render_tool;
use crate::session::handle::SessionOwner;
use crate::terminal::editor::view::Editor;
use crate::terminal::view::pager::PagerView;
use crate::terminal::view::upload::Upload;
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
    Comparison,
    Demonstration,
    StartDialog,
    Editor,
    Explanation,
    Handout,
    Help,
    WhatIsReal,
    Kubernetes,
    KubernetesHeadline,
    Guide,
    Library,
    Linearizability,
    ManualMode,
    Story,
    StepBar,
    Pager,
    PresentBar,
    Registry,
    RegistryOffer,
    /// The cheat sheet and the help on flags.
    Search,
    SeekProgress,
    Slide,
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
    Work,
}

/// Props are built from the state here, to keep that code out of the first module.
fn render_component(part: LazyComponent, controller: &ControllerHandle, state: &State) -> Html {
    let page = controller.activity();
    let controller = controller.clone();
    match part {
        LazyComponent::Attached if state.session.params.is_attached => {
            crate::app::view::attached::render_bar(state)
        }
        LazyComponent::Attached => html! { <span hidden=true /> },
        LazyComponent::Blackholes => {
            html! { <Blackholes {controller} frame={state.session.diagram.stable_frame.clone()} /> }
        }
        LazyComponent::Search => crate::place::library::search::render_overlays(page, state),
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
        LazyComponent::Demonstration => crate::place::demonstration::render_editor(page, state),
        LazyComponent::Timeline => {
            html! { <Timeline ..TimelineProps::from_state(controller, state) /> }
        }
        LazyComponent::StartDialog => html! {
            <StartDialog
                {controller}
                open={state.page.dialog == Dialog::Start}
                frame={state.session.diagram.stable_frame.clone()}
                options={state.session.params.options.clone()}
                library={state.page.library.clone()}
            />
        },
        LazyComponent::Editor => html! {
            <Editor
                terminal={controller.terminal()}
                editing={state.edited_file().cloned()}
                is_paused={state.session.diagram.shown_frame.held}
            />
        },

        LazyComponent::Explanation => {
            crate::views::explanation::render_explanation(controller.session(), &state.session)
        }
        LazyComponent::Handout => crate::place::slides::render_slides(page.clone(), state)
            .unwrap_or_else(|| guides::render_handout(page, state)),
        LazyComponent::Help => {
            html! { <Help {controller} open={state.page.dialog == Dialog::Help} /> }
        }
        LazyComponent::WhatIsReal => html! {
            <WhatIsRealDialog
                {controller}
                open={state.page.dialog == Dialog::WhatIsReal}
                measure={state.benchmark.clone()}
                frame={state.session.diagram.stable_frame.clone()}
            />
        },
        LazyComponent::Kubernetes => html! {
            <KubernetesView
                session={controller.session()}
                replies={state.session.reports.control_plane.clone()}
                frame={state.session.diagram.stable_frame.clone()}
            />
        },
        LazyComponent::KubernetesHeadline => html! {
            <KubernetesHeadline
                session={controller.session()}
                replies={state.session.reports.control_plane.clone()}
                frame={state.session.diagram.stable_frame.clone()}
                alarms={state.session.reports.alarms.clone()}
                is_setting_up={state.session.is_setting_up_scene()}
            />
        },
        LazyComponent::Guide => guides::render_guide(&page, state),
        LazyComponent::Library => crate::place::library::view::render_library(&page, state),
        LazyComponent::Linearizability => guides::render_linearizability(page, state),
        LazyComponent::ManualMode => guides::render_manual_mode(page, state),
        LazyComponent::Story => {
            guides::render_own_page(&page, state, render_language_select(&controller, "story-language"))
        }
        LazyComponent::StepBar => guides::render_step_bar(page, state),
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
        LazyComponent::Slide => render_tool(&page, state, state.slides().is_some(), |it| it.render_slide),
        LazyComponent::SlideTitle => crate::place::presenting::render_title(page, state),
        LazyComponent::PresentBar => render_present_bar(&page, state),
        LazyComponent::Tab(tab) => tab.render(ViewContext {
            is_guided: state.screen().is_guiding,
 key_parts: state.key_parts(),
            tab,
            session: controller.session(),
            state: &state.session,
            offers_explanations: state.offers_explanations(),
        }),
        LazyComponent::Teaching => {
            crate::place::classroom::view::render_teaching(page, state)
        }
        LazyComponent::SeekProgress => render_seek_progress(&controller, state),
        LazyComponent::Share => {
            html! {
                <>
                    <Share controller={controller.clone()} open={state.page.dialog == Dialog::Share} />
                    <Report {controller} open={state.page.dialog == Dialog::Report} />
                </>
            }
        }
        LazyComponent::SetupNotice => render_terminal_notice(&controller, state),
        LazyComponent::Snapshot => html! {
            <SnapshotExplorer
                {controller}
                open={state.page.dialog == Dialog::Snapshot}
                file={crate::app::snapshot::input::chosen_file()}
            />
        },
        LazyComponent::Work => crate::place::work::render_dialogs(&page, state),
        LazyComponent::Title => crate::place::title::render_title(state),
        LazyComponent::NextLesson => html! {
            <NextLesson {page} library={&state.page.library} learner={&state.page.learner} />
        },
        LazyComponent::WelcomeReview => render_welcome_review(&page, state),
        LazyComponent::FetchAhead => crate::place::library::ahead::render(&page, state),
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
                    followed_step={state.slides().map(|_| state.session.subjects.followed_step)}
                />
            }
        }
        LazyComponent::SceneIntro => html! {
            <SceneIntro
                {controller}
                scene={state.session.params.scene.clone()}
                hidden={state.has_steps()
                    || state.shows_demonstration_editor()}
            />
        },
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

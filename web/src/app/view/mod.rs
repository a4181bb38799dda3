//! The root component. Each render reads one snapshot of the state.

pub(crate) mod action_bar;
pub(crate) mod attached;
pub(crate) mod banner;
pub(crate) mod chrome;
mod dividers;
pub(crate) mod header;
pub(crate) mod help;
pub(crate) mod language_select;
pub(crate) mod main_pane;
pub(crate) mod nav;
pub(crate) mod offline;
pub(crate) mod pane_nav;
pub(crate) mod registry_offer;
pub(crate) mod suggestions;
pub(crate) mod welcome;

pub(crate) mod scene_intro;
pub(crate) mod setup_notice;
pub(crate) mod splitter;
pub(crate) mod start_dialog;
pub(crate) mod tabs;
pub(crate) mod terminal;
pub(crate) mod what_is_real;

use super::controller::address::follow_section;
use super::controller::handle::ControllerHandle;
use super::controller::reports::use_reports;
use super::controller::requests::focus_console;
use super::grid::{Grid, Needs, Slot, StageContent, arrange, slide_box};
use super::lazy::{LazyComponent, render_lazy, use_second_module};
use super::share::save::{has_way_back, resume_offer};
use crate::activity::link::Link;
use crate::activity::screen::{Page, Screen, Stage};
use crate::activity::state::State;
use crate::activity::workbench::layout::{Layout, Pane};
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::language::say;
use crate::browser::site::Embed;
use crate::widgets::button::plain_button;
use crate::widgets::extras::Selection;
use crate::widgets::size::{Viewport, set_slide_scale, slide_scale, window_size};
use crate::widgets::{keep, render_if, use_watch};
use banner::Banner;
use gloo::events::EventListener;
use gloo::utils::window;
use header::{Header, render_violations};
use main_pane::render_main_pane;
use splitter::{Splitter, SplitterId};
use std::rc::Rc;
use terminal::{has_words, render_terminal};
use welcome::Welcome;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct AppProps {
    pub(crate) controller: ControllerHandle,
}

/// Returns the reference for the grid's element. The CSP forbids inline styles but allows the CSSOM.
#[hook]
fn use_grid(grid: &Grid, diagram_percent: u8, scale: f64) -> NodeRef {
    let main = use_node_ref();
    use_effect_with(scale, |scale| set_slide_scale(*scale));
    use_effect_with(
        (main.clone(), grid.template(), diagram_percent),
        |(main, template, percent)| {
            if let Some(style) = main.cast::<web_sys::HtmlElement>().map(|it| it.style()) {
                let _ = style.set_property("grid-template", template);
                let _ = style.set_property("--tabs", &percent.to_string());
            }
        },
    );
    main
}

fn layout_needs(state: &State, screen: &Screen) -> Needs {
    let stage = match screen.stage {
        Stage::Nothing if !state.session.is_explaining() => StageContent::Nothing,
        _ if state.session.is_explaining() => StageContent::Explanation,
        _ if state.session.timeline.comparison.is_some() => StageContent::Comparison,

        _ if state.page.tab.is_some()
            || state.shows_registry_offer()
            || state.view().shows_kubernetes_data() =>
        {
            StageContent::Data
        }
        _ => StageContent::Diagram,
    };
    let lanes = state.lane_count();
    Needs {
        window: state.page.window,
        layout: state.layout(screen),
        sizes: state.page.settings.panes,
        stage,
        height: screen.height,
        lanes: if lanes > 1 || state.session.is_in_the_past() { lanes } else { 0 },
        maximised: state.maximised,
        pane: state.page.pane,
        has_guide: screen.has_guide,
        is_presenting: state.page.is_presenting,
        has_slides: state.slides().is_some(),
        is_editing: state.edited_file().is_some(),
        has_words: has_words(state, screen),
        has_result: screen.has_result,
        has_walkthrough: state.session.diagram.walkthrough.is_some(),
        is_front_page: state.is_front_page(),
        points_at_diagram: screen.points_at_diagram && state.shows_diagram(),
    }
}

/// The part of the page whose primary button is coloured. A screen has only one.
fn primary_owner(state: &State, screen: &Screen, needs: &Needs, grid: &Grid) -> &'static str {
    let is_guided = screen.primary.is_some() && grid.shows(Slot::Guide);
    match () {
        () if grid.shows(Slot::Steps) => "stage",
        () if needs.is_presenting => "presenter",
        () if needs.has_slides => "guide",
        () if is_guided && screen.controls.action.is_some() && !state.has_small_screen() => "stage",
        () if is_guided || !grid.shows(Slot::Stage) => "guide",
        () if state.session.diagram.replays.is_paused() && state.shows_diagram() => "replay",
        () if screen.is_guiding && grid.shows(Slot::Guide) => "guide",
        () if needs.stage == StageContent::Data || state.session.diagram.selected.is_some() => {
            "stage"
        }
        () => "guide",
    }
}

#[component]
pub(crate) fn App(props: &AppProps) -> Html {
    let controller = &ControllerHandle::new(&props.controller);
    let redraw = use_force_update();
    use_watch((), controller.clone(), move |(), controller| {
        let redraw = Rc::new(move || redraw.force_update());
        controller.set_redraw_listener(redraw.clone());
        // Redraws at once, so that no frame has the new size with the old grid.
        keep(EventListener::new(&window(), "resize", move |_| {
            controller.dispatch(PageEvent::WindowResized(window_size()));
            redraw();
        }))
    });
    let state: State = controller.state().clone();
    use_second_module(controller, state.needs_second_module());
    use_reports(controller, &state);
    // Whatever shows a pane also closes the section.
    let library = &state.page.library;
    use_watch(
        (library.section, library.is_searching()),
        controller.clone(),
        move |_, controller| follow_section(&controller),
    );

    let screen = state.screen();
    let needs = layout_needs(&state, &screen);
    let Needs { layout, sizes: panes, .. } = needs;
    let grid = arrange(&needs);
    let slide = state.slide();
    let is_slide = slide.is_some();
    let main =
        use_grid(&grid, panes.tabs, if is_slide { slide_scale(slide_box(&needs)) } else { 1.0 });
    let is_guide_resizable =
        grid.shows(Slot::Guide) && Viewport::of(needs.window) == Viewport::Large && !is_slide;

    // An explanation's picture takes the place of the cluster.
    let is_guided = (needs.has_walkthrough || is_slide) && needs.stage == StageContent::Explanation;
    let has_picture = grid.shows(Slot::Steps) || (is_guided && grid.shows(Slot::Stage));

    let edge = match layout {
        Layout::Diagram => SplitterId::MainPane,
        Layout::Terminal => SplitterId::Strip(needs.height),
    };
    let is_covered = state.page.library.is_open();
    let is_detached = state.session.params.is_attached && state.session.fatal.is_some();
    let has_story = state.main_page() == Page::Own;
    let has_panes = state.main_page() == Page::Panes;
    let has_strips = has_panes && state.has_strips();
    let lazy = |part| render_lazy(controller, &state, part);
    let lazy_if = |is_shown, part| render_if(is_shown, || lazy(part));

    html! {
        <div
            class={classes!("page", (has_story || state.is_cover()).then_some("plain"))}
            data-slide={slide.filter(|_| needs.is_presenting).map(|it| it.names())}
            data-primary={primary_owner(&state, &screen, &needs, &grid)}
            data-guided={screen.is_guiding.then_some("")}
            data-pane={state.page.pane.as_str()}
            data-presenting={state.page.is_presenting.to_string()}
            data-board={(state.main_page() == Page::Board).to_string()}
        >
            { plain_button(say("Skip to the terminal")).class("unseen skip")
                .hidden(!has_panes || Embed::is_single_pane())
                .on_click(controller.on_click(focus_console)) }
            <Header
                controller={controller.clone()}
                is_hidden={has_story || !state.has_header(needs.has_words)}
                place={state.place()}
                query={state.page.library.query.clone()}
                release={state.session.params.options.profile.clone()}
                is_attached={state.session.params.is_attached}
                offers_new_cluster={is_covered || !has_panes || !tabs::has_new_cluster_button(&state, &screen)}
                has_way_back={has_way_back(controller)}
                resumable={resume_offer(controller, &state)}
            />
            <Banner
                controller={controller.clone()}
                notices={state.page.notices.clone()}
                // The attached page has its own notice.
                fatal={state.session.fatal.clone().filter(|_| !state.session.params.is_attached)}
            />
            { lazy(LazyComponent::Story) }
            { lazy_if(!has_story, LazyComponent::Teaching) }
            <ContextProvider<Selection> context={state.presentation_extras()}>
                { lazy_if(!is_covered, LazyComponent::ManualMode) }
            </ContextProvider<Selection>>
            { render_if(has_strips && state.shows_welcome(), || html! {
                <Welcome
                    controller={controller.clone()}
                    is_front_page={needs.is_front_page}
                    is_cover={state.is_cover()}
                    has_progress={!state.page.learner.progress.is_empty()}
                    next_lesson={lazy(LazyComponent::NextLesson)}
                    review={lazy(LazyComponent::WelcomeReview)}
                />
            }) }
            { lazy_if(is_detached || has_strips, LazyComponent::Attached) }
            <div class="strip-slot" hidden={!has_strips}>{ lazy(LazyComponent::SceneIntro) }</div>
            { render_if(has_panes && !is_covered, || render_violations(&state.session.diagram.shown_frame)) }
            <main
                ref={main}
                hidden={!has_panes}
                class={classes!(
                    is_covered.then_some("covered"),
                    is_detached.then_some("detached-panes"),
                    (state.page.dialog == Dialog::ExamResult).then_some("has-sheet"),
                    state.is_editing_slide().then_some("has-editor"),
                )}
                data-slots={grid.slot_names()}
                data-picture={has_picture.to_string()}
            >
                <div class="unseen shortcut-target" tabindex="-1">
                    { say("Keyboard, in the diagram") }
                </div>
                { lazy(LazyComponent::Library) }
                { lazy(LazyComponent::Guide) }
                { lazy(LazyComponent::Demonstration) }
                <ContextProvider<Selection> context={state.extras(&screen)}>
                    { render_main_pane(controller, &state, &screen) }
                    { lazy(LazyComponent::Explanation) }
                    { render_if(!state.is_editing_slide(), || render_terminal(controller, &state, &screen)) }
                </ContextProvider<Selection>>
                { render_if(is_guide_resizable, || html! {
                    <Splitter controller={controller.clone()} edge={SplitterId::Lesson} {panes} />
                }) }
                { render_if(grid.is_resizable && !Embed::is_single_pane() && !needs.is_presenting, || html! {
                    <Splitter controller={controller.clone()} {edge} {panes} />
                }) }
            </main>
            { render_if(has_panes && has_pane_nav(&state, &needs), || pane_nav::render_bottom_nav(controller, &state)) }
            { lazy_if(!has_story, LazyComponent::PresentBar) }
            { lazy(LazyComponent::Title) }
            { lazy(LazyComponent::FetchAhead) }
            { lazy(LazyComponent::Handout) }
            <div
                class="unseen"
                aria-live="polite"
                hidden={has_story || state.stage() != Stage::Whole}
                data-testid="picture-news"
            >
                { &state.session.diagram.announcement }
            </div>
            <div class="unseen" aria-live="polite" hidden={has_story}>{ &state.terminal.announcement }</div>
            { lazy(LazyComponent::WhatIsReal) }
            { lazy(LazyComponent::Help) }
            { lazy(LazyComponent::Linearizability) }
            { lazy(LazyComponent::Snapshot) }
            { lazy(LazyComponent::StartDialog) }
            { lazy(LazyComponent::Share) }
            { lazy(LazyComponent::Work) }
            { lazy_if(!has_story, LazyComponent::SeekProgress) }
            { lazy(LazyComponent::Search) }
        </div>
    }
}

fn has_pane_nav(state: &State, needs: &Needs) -> bool {
    // A low screen shows the stage beside the terminal, so it is only needed to get back to that.
    let shows_both = Viewport::of(needs.window) == Viewport::Low
        && needs.pane == Pane::Cluster
        && needs.stage != StageContent::Comparison;
    let hides_terminal =
        needs.pane == Pane::Lesson && matches!(state.activity.link(), Link::Lesson(_));
    state.has_small_screen()
        && !needs.has_slides
        && (needs.has_guide || !(shows_both || needs.is_presenting))
        && (needs.stage != StageContent::Nothing || hides_terminal)
        && !state.is_cover()
        && !state.page.library.is_open()
        && !Embed::is_single_pane()
}

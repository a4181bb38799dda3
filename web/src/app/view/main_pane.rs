//! The main pane: its tabs, the headline, the current view, the open detail tab and the controls.

use super::action_bar::ActionBar;
use super::splitter::{Splitter, SplitterId};
use super::tabs::{self, Tabs};
use crate::activity::screen::{Controls, Screen, Stage};
use crate::activity::state::State;
use crate::app::controller::handle::ControllerHandle;
use crate::app::lazy::{LazyComponent, render_lazy};
use crate::app::timeline::time_controls::{TimeControls, render_timeline_row};
use crate::browser::language::say;
use crate::session::replay::ShownCaption;
use crate::views::diagram::headline::{Headline, render_note};
use crate::views::diagram::inspector::Inspector;
use crate::views::diagram::{ClusterDiagram, Draw};
use crate::views::{Share, Tab, View};
use crate::widgets::render_if;
use yew::prelude::*;

pub(crate) fn render_main_pane(
    controller: &ControllerHandle,
    state: &State,
    screen: &Screen,
) -> Html {
    let controls = &state.stage_controls(screen);
    let parts = state.stage_parts(screen);
    let share = state.detail_share();
    let is_comparing = state.session.timeline.comparison.is_some();
    let lazy_if = |is_shown, part| render_if(is_shown, || render_lazy(controller, state, part));
    let slide = state.slide();
    let is_presenting = state.page.is_presenting || slide.is_some();
    let has_title = slide.as_ref().is_some_and(|it| it.has_title);
    let has_head =
        parts.has_headline || has_title || (slide.is_some() && !state.has_own_headline());
    let class = classes!(
        "pane",
        "cluster",
        screen.controls.is_calm.then_some("calm"),
        state.added_controls.cluster.then_some("has-faults"),
        state.session.params.is_attached.then_some("of-real-cluster"),
        is_comparing.then_some("comparing"),
        (state.shows_diagram() && state.session.diagram.replays.stage().is_some())
            .then_some("in-replay"),
        state.is_cover().then_some("cover"),
    );
    html! {
        <section
            {class}
            aria-label={say("Cluster")}
            data-testid="stage"
            data-slide={slide.as_ref().map(|it| it.names())}
            data-layout={state.layout(screen).as_str()}
            data-lanes={state.lane_count().to_string()}
            data-share={share.map(Share::as_str)}
            data-own-headline={state.has_own_headline().to_string()}
            data-spots={screen.spots.clone()}
        >
            { render_if(parts.has_tabs, || html! { <Tabs ..tabs::Props::new(controller, state, screen) /> }) }
            <div class="stage-head" hidden={!has_head}>
                { lazy_if(slide.is_some(), LazyComponent::SlideTitle) }
                { render_if(parts.has_headline, || render_headline(controller, state, screen, controls)) }
            </div>
            <div class="stage-body" hidden={is_comparing} inert={state.is_editing_slide()}>
                { render_if(share != Some(Share::All) && screen.stage != Stage::Nothing, || {
                    render_view(controller, state, screen)
                }) }
                { render_if(share.is_some(), || render_detail_tab(controller, state, screen)) }
                { render_if(!is_presenting && share.is_some_and(|it| it != Share::All), || html! {
                    <Splitter
                        controller={controller.clone()}
                        edge={SplitterId::Tabs}
                        panes={state.page.settings.panes}
                    />
                }) }
            </div>
            { lazy_if(slide.is_some(), LazyComponent::Slide) }
            { render_if(parts.has_actions, || render_actions(controller, state, screen, controls)) }
            { render_lazy(controller, state, LazyComponent::Comparison) }
            if state.session.params.is_attached {
                { lazy_if(parts.has_actions, LazyComponent::Blackholes) }
            } else {
                { render_if(parts.has_time, || render_time_controls(controller, state, controls)) }
                { render_if(parts.has_timeline, || render_timeline_row(controller, state)) }
            }
        </section>
    }
}

fn shown_caption(state: &State) -> ShownCaption {
    let diagram = &state.session.diagram;
    let caption = diagram.replays.caption(&diagram.shown_frame);
    caption.filter(|_| state.shows_diagram()).unwrap_or_default()
}

fn render_headline(
    controller: &ControllerHandle,
    state: &State,
    screen: &Screen,
    controls: &Controls,
) -> Html {
    let session = &state.session;
    if state.view() != View::Members && state.page.has_second_module && !session.params.is_attached
    {
        return render_lazy(controller, state, LazyComponent::KubernetesHeadline);
    }
    let frame = if state.shows_diagram() {
        session.diagram_frame()
    } else {
        session.diagram.shown_frame.clone()
    };
    html! {
        <Headline
            session={controller.session()}
            {frame}
            started={session.started}
            is_setting_up={session.is_setting_up_scene()}
            alarms={session.reports.alarms.clone()}
            hides_term={screen.shows_values}
            has_gauge={!controls.is_calm || controls.needs_quorum}
            has_player={!controls.is_calm}
            caption={shown_caption(state)}
        />
    }
}

fn render_actions(
    controller: &ControllerHandle,
    state: &State,
    screen: &Screen,
    controls: &Controls,
) -> Html {
    let diagram = &state.session.diagram;
    let has_note = state.shows_diagram()
        && diagram.selected.is_none()
        && !controls.is_calm
        && state.slide().is_none();
    html! {
        <div class="stage-actions">
            <div class="note-slot">
                { render_if(has_note, || {
                    render_note(&controller.session(), &shown_caption(state), &diagram.shown_frame)
                }) }
            </div>
            <ActionBar
                controller={controller.clone()}
                frame={diagram.stable_frame.clone()}
                is_attached={state.session.params.is_attached}
                selected={diagram.selected.clone()}
                has_replay={diagram.replays.can_repeat() && !state.is_front_page()}
                has_elections={!state.shows_single_control_plane()}
                is_guided={screen.is_guiding}
                controls={controls.clone()}
            />
        </div>
    }
}

fn render_time_controls(controller: &ControllerHandle, state: &State, controls: &Controls) -> Html {
    let frame = &state.session.diagram.shown_frame;
    let has_menus = !controls.is_calm && !state.page.is_presenting;
    // A small screen has room for one of the two menus.
    let is_narrow = state.has_small_screen();
    let has_steps = frame.held || !(is_narrow || state.shows_single_control_plane());
    html! {
        <TimeControls
            controller={controller.clone()}
            is_paused={frame.held}
            has_play={!(controls.leaves_out_for_bet("Play") && controls.leaves_out_for_bet("Pause"))}
            speed={(has_menus && !(is_narrow && frame.held)).then_some(frame.speed)}
            has_steps={(has_menus && has_steps) || controls.names("Step")}
            branch_controls={render_if(!state.page.is_presenting, || {
                render_lazy(controller, state, LazyComponent::BranchControls)
            })}
        />
    }
}

fn render_view(controller: &ControllerHandle, state: &State, screen: &Screen) -> Html {
    let lazy = |part| render_lazy(controller, state, part);
    let (key, view) = match state.view() {
        _ if state.shows_registry_offer() => ("offer", lazy(LazyComponent::RegistryOffer)),
        View::Kubernetes => ("kubernetes", lazy(LazyComponent::Kubernetes)),
        View::Members => ("members", render_diagram(controller, state, screen)),
        View::Registry | View::Writes | View::Clients => {
            ("registry", lazy(LazyComponent::Registry))
        }
    };
    html! { <div class="views"><div {key} class="view">{ view }</div></div> }
}

fn render_diagram(controller: &ControllerHandle, state: &State, screen: &Screen) -> Html {
    // Behind a maximised terminal or a comparison, it skips the animation of messages.
    let is_covered = !state.shows_diagram();
    let diagram = &state.session.diagram;
    let attached = controller.lazy_functions.get().filter(|_| state.session.params.is_attached);
    let needs_logs = screen.controls.needs_logs || diagram.replays.is_about_logs();
    let is_lesson_slide = state.slides().is_some();
    let hides_logs = state.page.tab == Some(Tab::Log)
        || ((screen.controls.is_calm || is_lesson_slide) && !needs_logs);
    let mut frame =
        if is_covered { diagram.stable_frame.clone() } else { state.session.diagram_frame() };
    if state.slide().is_some_and(|it| it.hides_traffic) {
        std::rc::Rc::make_mut(&mut frame).flights.clear();
    }
    html! {
        <ClusterDiagram
            session={controller.session()}
            {frame}
            current_frame={diagram.stable_frame.clone()}
            highlights={diagram.replays.highlights().filter(|_| !is_covered)}
            kubernetes={state.session.params.options.kubernetes}
            draw={Draw(attached.map_or(draw::draw, |code| code.draw_attached))}
            started={state.session.started}
            shows_values={screen.shows_values}
            {hides_logs}
            selected={diagram.selected.clone()}
            keepalives={state.page.keepalives}
            hides_heartbeats={state.page.hides_heartbeats}
            still={state.should_skip_animation()}
        />
    }
}

fn render_detail_tab(controller: &ControllerHandle, state: &State, screen: &Screen) -> Html {
    let Some(tab) = state.page.tab else { return Html::default() };
    let view = match tab {
        Tab::Members => render_members(controller, state, screen),
        _ => render_lazy(controller, state, LazyComponent::Tab(tab)),
    };
    // Only the Raft log goes back in time with the diagram.
    let is_replaying = state.session.diagram.replays.is_playing() && state.shows_diagram();
    let has_note = is_replaying && tab != Tab::Log && state.slide().is_none();
    html! {
        <section class="details" aria-label={tab.title()}>
            <div class="tab-slot"><div key={tab.testid()} class="tab">{ view }</div></div>
            <span class="chip present-note" hidden={!has_note}>
                { say("This tab shows the present, not the replay") }
            </span>
        </section>
    }
}

/// The membership, or else the selected member. The playground also has the table of all.
fn render_members(controller: &ControllerHandle, state: &State, screen: &Screen) -> Html {
    let diagram = &state.session.diagram;
    let is_alone =
        state.shows_membership() && (screen.controls.is_calm || state.page.is_presenting);
    // A member's details show a running timer, so they need every frame.
    let frame =
        if diagram.selected.is_some() { &diagram.shown_frame } else { &diagram.stable_frame };
    html! {
        <>
            <div class={classes!("membership-slot", is_alone.then_some("alone"))} hidden={!state.shows_membership()}>
                { render_if(state.shows_membership(), || {
                    render_lazy(controller, state, LazyComponent::Tab(Tab::Members))
                }) }
            </div>
            { render_if(!is_alone, || html! {
                <Inspector
                    session={controller.session()}
                    frame={frame.clone()}
                    started={state.session.started}
                    selected={diagram.selected.clone()}
                />
            }) }
        </>
    }
}

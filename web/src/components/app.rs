//! The root component. Each render reads one snapshot of the state.

use super::ControllerHandle;
use super::banner::Banner;
use super::console::{ConsolePane, Props as ConsoleProps};
use super::goals::click_callback;
use super::header::{Header, render_violations};
use super::lazy::{LazyComponent, render_lazy, use_second_module};
use super::main_pane::render_main_pane;
use super::nav::Section;
use super::splitter::{Splitter, SplitterId, apply_pane_sizes};
use super::tabs;
use super::welcome::Welcome;
use crate::keyboard::focus_console;
use crate::language::say;
use crate::layout::{Layout, Pane};
use crate::state::State;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct AppProps {
    pub(crate) lab: ControllerHandle,
}

#[component]
pub(crate) fn App(props: &AppProps) -> Html {
    let lab = &ControllerHandle::new(&props.lab.0);
    let redraw = use_force_update();
    use_effect_with((), {
        let lab = lab.clone();
        move |()| lab.0.set_redraw_listener(Rc::new(move || redraw.force_update()))
    });
    let state: State = lab.0.state().clone();
    use_second_module(lab, state.needs_second_module());
    let panes = state.settings.panes;
    let main = use_node_ref();
    use_effect_with(panes, {
        let main = main.clone();
        move |panes| apply_pane_sizes(&main, *panes)
    });
    let console = ConsoleProps::from_state(lab, &state, state.pane == Pane::Console);
    let scene =
        state.params.scene.as_ref().and_then(|scene| super::start_dialog::scene_text(scene));
    let has_task = state.activities.learning.open || state.activities.drill.open;
    let layout = state.layout();
    let edge = match layout {
        Layout::Diagram => SplitterId::MainPane,
        Layout::Terminal if state.view().shows_kubernetes_data() => SplitterId::TallStrip,
        Layout::Terminal if state.tab == Some(crate::layout::Tab::Metrics) => {
            SplitterId::ChartStrip
        }
        Layout::Terminal => SplitterId::Strip,
    };
    html! {
        <div
            class="page"
            data-layout={layout.as_str()}
            data-tall={(state.view().shows_kubernetes_data() || state.tab == Some(crate::layout::Tab::Sequence)).to_string()}
            data-maximised={state.maximised.map(Pane::as_str)}
            data-pane={state.pane.as_str()}
            data-drilling={state.activities.drill.open.to_string()}
            data-comparing={state.timeline.comparison.is_some().to_string()}
            data-lanes={state.lane_count().to_string()}
            data-presenting={state.is_presenting.to_string()}
            data-learning={has_task.to_string()}
            data-library={state.library.open.to_string()}
            data-spots={state.activities.learning.highlight_tokens()}
        >
            <button class="unseen skip" onclick={click_callback(lab, focus_console)}>{ say("Skip to the terminal") }</button>
            <Header
                lab={lab.clone()}
                frame={state.stable_frame.clone()}
                section={Section::from_state(&state)}
                scene={scene.map(|text| AttrValue::from(text.title.clone()))}
                offers_release={state.should_offer_release()}
                resumable={lab.0.resume_offer(&state)}
            />
            <Banner lab={lab.clone()} notices={state.notices.clone()} fatal={state.fatal.clone()} />
            { render_lazy(lab, &state, LazyComponent::Teaching) }
            <Welcome
                lab={lab.clone()}
                learning={state.activities.learning.clone()}
                hidden={state.activities.drill.open || state.params.scene.is_some() || state.params.is_attached}
            />
            { render_lazy(lab, &state, LazyComponent::Attached) }
            { render_lazy(lab, &state, LazyComponent::SceneIntro) }
            { render_violations(&state.shown_frame) }
            <main ref={main}>
                { render_lazy(lab, &state, LazyComponent::LessonPane) }
                { render_lazy(lab, &state, LazyComponent::DrillPanel) }
                { render_main_pane(lab, &state) }
                <section class="pane console" aria-label={say("Terminal")} data-testid="terminal">
                    { render_lazy(lab, &state, LazyComponent::StepBar) }
                    { render_lazy(lab, &state, LazyComponent::SetupNotice) }
                    <ConsolePane ..console />
                    { render_lazy(lab, &state, LazyComponent::Editor) }
                </section>
                if has_task {
                    <Splitter key="lesson" lab={lab.clone()} edge={SplitterId::Lesson} {panes} />
                }
                <Splitter key="stage" lab={lab.clone()} {edge} {panes} />
            </main>
            { tabs::render_bottom_nav(lab, state.pane, &state.activities.learning) }
            { render_lazy(lab, &state, LazyComponent::PresentBar) }
            { render_lazy(lab, &state, LazyComponent::Title) }
            { render_lazy(lab, &state, LazyComponent::Handout) }
            <div class="unseen" aria-live="polite" data-testid="picture-news">{ &state.diagram_announcement }</div>
            <div class="unseen" aria-live="polite">{ &state.console_announcement }</div>
            { render_lazy(lab, &state, LazyComponent::WhatIsReal) }
            { render_lazy(lab, &state, LazyComponent::Help) }
            { render_lazy(lab, &state, LazyComponent::Snapshot) }
            { super::snapshot_input::render_snapshot_input(lab) }
            { render_lazy(lab, &state, LazyComponent::StartDialog) }
            { render_lazy(lab, &state, LazyComponent::Share) }
            { render_lazy(lab, &state, LazyComponent::SeekProgress) }
            { render_lazy(lab, &state, LazyComponent::CheatSheet) }
        </div>
    }
}

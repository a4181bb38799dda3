//! The root component. Each render reads one snapshot of the state.

use super::LabHandle;
use super::banner::Banner;
use super::console::{ConsolePane, Props as ConsoleProps};
use super::goals::does;
use super::header::{Header, violations};
use super::later::{Part, later, use_second_module};
use super::nav::Section;
use super::splitter::{Edge, Splitter, divide};
use super::stage::stage;
use super::tabs;
use super::welcome::Welcome;
use crate::keys::focus_console;
use crate::language::say;
use crate::layout::{Layout, Pane};
use crate::state::State;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct AppProps {
    pub(crate) lab: LabHandle,
}

#[component]
pub(crate) fn App(props: &AppProps) -> Html {
    let lab = &LabHandle::new(&props.lab.0);
    let redraw = use_force_update();
    use_effect_with((), {
        let lab = lab.clone();
        move |()| lab.0.listen(Rc::new(move || redraw.force_update()))
    });
    let state: State = lab.0.state().clone();
    use_second_module(lab, state.wants_all());
    let panes = state.settings.panes;
    let main = use_node_ref();
    use_effect_with(panes, {
        let main = main.clone();
        move |panes| divide(&main, *panes)
    });
    let console = ConsoleProps::of(lab, &state, state.pane == Pane::Console);
    let scene = state.params.scene.as_ref().and_then(|scene| super::door::words(scene));
    let has_task = state.learning.open || state.drill.open;
    let layout = state.layout();
    let edge = match layout {
        Layout::Diagram => Edge::Stage,
        Layout::Terminal if state.view().is_data() => Edge::TallStrip,
        Layout::Terminal if state.tab == Some(crate::layout::Tab::Metrics) => Edge::ChartStrip,
        Layout::Terminal => Edge::Strip,
    };
    html! {
        <div
            class="page"
            data-layout={layout.as_str()}
            data-tall={(state.view().is_data() || state.tab == Some(crate::layout::Tab::Sequence)).to_string()}
            data-maximised={state.maximised.map(Pane::as_str)}
            data-pane={state.pane.as_str()}
            data-drilling={state.drill.open.to_string()}
            data-comparing={state.timeline.comparison.is_some().to_string()}
            data-lanes={state.lane_count().to_string()}
            data-presenting={state.presents.to_string()}
            data-learning={has_task.to_string()}
            data-library={state.library.open.to_string()}
            data-spots={state.learning.spots()}
        >
            <button class="unseen skip" onclick={does(lab, focus_console)}>{ say("Skip to the terminal") }</button>
            <Header
                lab={lab.clone()}
                frame={state.facts.clone()}
                section={Section::of(&state)}
                scene={scene.map(|text| AttrValue::from(text.title.clone()))}
                offers_release={state.offers_release()}
                resumable={lab.0.resume_offer(&state)}
            />
            <Banner lab={lab.clone()} notices={state.notices.clone()} fatal={state.fatal.clone()} />
            { later(lab, &state, Part::Teaching) }
            <Welcome
                lab={lab.clone()}
                learning={state.learning.clone()}
                hidden={state.drill.open || state.params.scene.is_some() || state.params.is_attached}
            />
            { later(lab, &state, Part::Attached) }
            { later(lab, &state, Part::Setting) }
            { violations(&state.shown) }
            <main ref={main}>
                { later(lab, &state, Part::LessonPane) }
                { later(lab, &state, Part::DrillPanel) }
                { stage(lab, &state) }
                <section class="pane console" aria-label={say("Terminal")} data-testid="terminal">
                    { later(lab, &state, Part::Onward) }
                    { later(lab, &state, Part::SetupNotice) }
                    <ConsolePane ..console />
                    { later(lab, &state, Part::Editor) }
                </section>
                if has_task {
                    <Splitter key="lesson" lab={lab.clone()} edge={Edge::Lesson} {panes} />
                }
                <Splitter key="stage" lab={lab.clone()} {edge} {panes} />
            </main>
            { tabs::edge(lab, state.pane, &state.learning) }
            { later(lab, &state, Part::PresentBar) }
            { later(lab, &state, Part::Title) }
            { later(lab, &state, Part::Handout) }
            <div class="unseen" aria-live="polite" data-testid="picture-news">{ &state.news }</div>
            <div class="unseen" aria-live="polite">{ &state.said }</div>
            { later(lab, &state, Part::Honest) }
            { later(lab, &state, Part::Help) }
            { later(lab, &state, Part::Snapshot) }
            { super::snapshot_input::snapshot_input(lab) }
            { later(lab, &state, Part::Door) }
            { later(lab, &state, Part::Share) }
            { later(lab, &state, Part::SeekProgress) }
            { later(lab, &state, Part::CheatSheet) }
        </div>
    }
}

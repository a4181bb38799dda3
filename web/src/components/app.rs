//! The root component. Each render reads one snapshot of the state.

use super::LabHandle;
use super::banner::Banner;
use super::console::{ConsolePane, Props as ConsoleProps};
use super::goals::does;
use super::header::Header;
use super::headline::Headline;
use super::inspector::Inspector;
use super::invite::Invite;
use super::later::{Part, later, use_second_module};
use super::offer::Offer;
use super::picture::Picture;
use super::splitter::{Edge, Splitter, divide};
use super::tabs;
use super::transport::Transport;
use super::verbs::{Verbs, seen};
use crate::keys::focus_console;
use crate::language::say;
use crate::panes::{Pane, Tab};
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
    html! {
        <div
            class="page"
            data-pane={state.pane.as_str()}
            data-drilling={state.drill.open.to_string()}
            data-presenting={state.presents.to_string()}
            data-learning={state.learning.open.to_string()}
            data-spots={state.learning.spots()}
        >
            <button class="unseen skip" onclick={does(lab, focus_console)}>{ say("To the console") }</button>
            <Header lab={lab.clone()} frame={state.shown.clone()} started={state.started} />
            <Banner lab={lab.clone()} notices={state.notices.clone()} fatal={state.fatal.clone()} />
            <Invite
                lab={lab.clone()}
                learning={state.learning.clone()}
                hidden={state.drill.open || state.params.scene.is_some()}
            />
            <Offer
                lab={lab.clone()}
                profile={state.params.options.profile.clone()}
                hidden={!state.offers_release()}
            />
            { later(lab, &state, Part::Setting) }
            <main ref={main}>
                { later(lab, &state, Part::LessonPane) }
                { stage(lab, &state) }
                { beside(lab, &state) }
                <section class="pane console" aria-label={say("Console")}>
                    { later(lab, &state, Part::Onward) }
                    { later(lab, &state, Part::DrillPanel) }
                    <ConsolePane ..console />
                </section>
                if state.learning.open {
                    <Splitter key="lesson" lab={lab.clone()} edge={Edge::Lesson} {panes} />
                }
                <Splitter key="stage" lab={lab.clone()} edge={Edge::Stage} {panes} />
                <Splitter key="tabs" lab={lab.clone()} edge={Edge::Tabs} {panes} />
            </main>
            { tabs::edge(lab, state.pane, &state.learning) }
            { later(lab, &state, Part::Handout) }
            <div class="unseen" aria-live="polite" data-testid="picture-news">{ &state.news }</div>
            <div class="unseen" aria-live="polite">{ &state.said }</div>
            { later(lab, &state, Part::Honest) }
            { later(lab, &state, Part::Help) }
            { later(lab, &state, Part::Door) }
            { later(lab, &state, Part::CheatSheet) }
            { later(lab, &state, Part::Editor) }
        </div>
    }
}

/// The main pane: the cluster diagram and its controls.
fn stage(lab: &LabHandle, state: &State) -> Html {
    let (frame, facts, started) = (&state.shown, &state.facts, state.started);
    // The registry view covers the diagram, so skip the message animation.
    let is_covered = state.params.options.kubernetes && state.shows_registry;
    let (drawn, present) = if is_covered { (facts.clone(), facts) } else { (state.drawn(), frame) };
    html! {
        <section class="pane cluster" aria-label={say("Cluster")} data-testid="stage">
            <div class="stage-head">
                <Headline lab={lab.clone()} frame={frame.clone()} {started} sets_up={state.sets_up()} />
                { seen(lab, (!state.hides_heartbeats, state.keepalives), state.presents) }
            </div>
            if state.params.options.kubernetes {
                <div key="registry" class="registry-place">{ later(lab, state, Part::Registry) }</div>
            }
            <Picture
                lab={lab.clone()}
                frame={drawn}
                present={present.clone()}
                {started}
                selected={state.selected.clone()}
                keepalives={state.keepalives}
                hides_heartbeats={state.hides_heartbeats}
                still={state.is_still()}
                size={state.size}
            />
            <div class="controls">
                <Verbs
                    lab={lab.clone()}
                    frame={facts.clone()}
                    selected={state.selected.clone()}
                    has_story={state.telling.story.is_some()}
                    next={state.presents.then(|| lab.0.next())}
                />
                <Transport lab={lab.clone()} frame={frame.clone()} tape={state.tape.clone()} {started} />
            </div>
        </section>
    }
}

/// The side tabs. Hidden tabs stay in the DOM, except the key panel, which queries the lab.
fn beside(lab: &LabHandle, state: &State) -> Html {
    let (started, shown) = (state.started, state.tab);
    // The member details show a running timer, so they need every frame.
    let frame = if state.selected.is_some() { &state.shown } else { &state.facts };
    html! {
        <section class="pane side" aria-label={shown.title()}>
            { tabs::choice(lab, shown) }
            <div key="members" class="tab" hidden={shown != Tab::Members}>
                <Inspector
                    lab={lab.clone()}
                    frame={frame.clone()}
                    {started}
                    selected={state.selected.clone()}
                />
                { later(lab, state, Part::Machines) }
            </div>
            <div key="log" class="tab" hidden={shown != Tab::Log}>
                { later(lab, state, Part::Matrix) }
            </div>
            if state.keyspace.is_shown {
                <div key="keys" class="tab">
                    { later(lab, state, Part::KeyPanel) }
                </div>
            }
            <div key="events" class="tab" hidden={shown != Tab::Events}>
                { later(lab, state, Part::Events) }
            </div>
        </section>
    }
}

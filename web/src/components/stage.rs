//! The main pane: its tabs, the headline, the current view, the open detail tab and the controls.

use super::LabHandle;
use super::headline::{Headline, caption_bar};
use super::inspector::Inspector;
use super::later::{Part, later};
use super::picture::Picture;
use super::splitter::{Edge, Splitter};
use super::tabs::Tabs;
use super::transport::{Transport, timeline_row};
use super::verbs::Verbs;
use crate::language::say;
use crate::layout::{Pane, Tab, View};
use crate::state::State;
use yew::prelude::*;

pub(super) fn stage(lab: &LabHandle, state: &State) -> Html {
    let (frame, facts, started) = (&state.shown, &state.facts, state.started);
    let shows_members = state.view() == View::Members;
    let drawn = if shows_members { state.drawn() } else { frame.clone() };
    let caption = state.replays.caption(frame).filter(|_| shows_members);
    html! {
        <section class="pane cluster" aria-label={say("Cluster")} data-testid="stage">
            <Tabs
                lab={lab.clone()}
                views={state.views()}
                view={state.view()}
                tab={state.tab}
                layout={state.layout()}
                is_maximised={state.maximised == Some(Pane::Cluster)}
                presents={state.presents}
            />
            <div class="stage-head">
                if state.view() != View::Members && state.has_all && !state.params.is_attached {
                    { later(lab, state, Part::KubernetesHeadline) }
                } else {
                    <Headline lab={lab.clone()} frame={drawn} {started} sets_up={state.sets_up()} caption={caption.clone()} />
                }
            </div>
            <div class="stage-body" data-detail={state.tab.is_some().to_string()}>
                { views(lab, state) }
                { details(lab, state) }
                if state.tab.is_some() {
                    <Splitter key="tabs" lab={lab.clone()} edge={Edge::Tabs} panes={state.settings.panes} />
                }
            </div>
            <div class="stage-actions">
                { caption_bar(caption.as_ref(), Some("caption")) }
                <Verbs
                    lab={lab.clone()}
                    frame={facts.clone()}
                    selected={state.selected.clone()}
                    has_replay={state.replays.last.is_some()}
                    heartbeats={!state.hides_heartbeats}
                    keepalives={state.keepalives}
                    next={state.presents.then(|| lab.0.next())}
                />
            </div>
            { later(lab, state, Part::Comparison) }
            if state.params.is_attached {
                { later(lab, state, Part::Blackholes) }
            } else {
                <Transport lab={lab.clone()} held={frame.held} speed={frame.speed} branch_controls={later(lab, state, Part::BranchControls)} />
                { timeline_row(lab, state) }
            }
        </section>
    }
}

/// The views. Hidden ones stay in the document, because programs read their attributes.
fn views(lab: &LabHandle, state: &State) -> Html {
    let view = state.view();
    // A hidden diagram skips the message animation.
    let is_covered = state.maximised == Some(Pane::Console) || state.timeline.comparison.is_some();
    let is_hidden = view != View::Members || is_covered;
    let drawn = if is_hidden { state.facts.clone() } else { state.drawn() };
    html! {
        <div class="views">
            if !state.views().is_empty() {
                <div key="registry" class="view" hidden={!view.is_data()}>{ later(lab, state, Part::Registry) }</div>
            }
            if view == View::Kubernetes {
                <div key="kubernetes" class="view">{ later(lab, state, Part::Kubernetes) }</div>
            }
            <div key="members" class="view" hidden={view != View::Members}>
                <Picture
                    lab={lab.clone()}
                    frame={drawn}
                    present={state.facts.clone()}
                    replaying={state.replays.is_on() && !is_hidden}
                    kubernetes={state.params.options.kubernetes}
                    is_attached={state.params.is_attached && state.has_all}
                    started={state.started}
                    selected={state.selected.clone()}
                    keepalives={state.keepalives}
                    hides_heartbeats={state.hides_heartbeats}
                    still={state.is_still()}
                    size={state.size}
                />
            </div>
        </div>
    }
}

/// The detail tabs. Hidden ones stay in the document, except those that query the members.
fn details(lab: &LabHandle, state: &State) -> Html {
    let is_hidden = |tab: Tab| state.tab != Some(tab);
    // The member details show a running timer, so they need every frame.
    let has_timer = state.selected.is_some() && !is_hidden(Tab::Members);
    let frame = if has_timer { &state.shown } else { &state.facts };
    html! {
        <section class="details" aria-label={state.tab.map(Tab::title)} hidden={state.tab.is_none()}>
            <div key="members" class="tab" hidden={is_hidden(Tab::Members)}>
                // Not in the second module, because programs read the member table once `ready` resolves.
                <Inspector lab={lab.clone()} frame={frame.clone()} started={state.started} selected={state.selected.clone()} />
                { later(lab, state, Part::Machines) }
            </div>
            <div key="metrics" class="tab" hidden={is_hidden(Tab::Metrics)}>{ later(lab, state, Part::Metrics) }</div>
            <div key="sequence" class="tab" hidden={is_hidden(Tab::Sequence)}>{ later(lab, state, Part::Sequence) }</div>
            <div key="log" class="tab" hidden={is_hidden(Tab::Log)}>{ later(lab, state, Part::Matrix) }</div>
            if !is_hidden(Tab::History) {
                <div key="history" class="tab">{ later(lab, state, Part::History) }</div>
            }
            if state.keyspace.is_shown {
                <div key="keys" class="tab">{ later(lab, state, Part::KeyPanel) }</div>
            }
            <div key="events" class="tab" hidden={is_hidden(Tab::Events)}>{ later(lab, state, Part::Events) }</div>
        </section>
    }
}

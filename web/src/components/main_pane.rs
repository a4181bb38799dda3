//! The main pane: its tabs, the headline, the current view, the open detail tab and the controls.

use super::ControllerHandle;
use super::action_bar::ActionBar;
use super::cluster_diagram::ClusterDiagram;
use super::headline::{Headline, render_caption_bar};
use super::inspector::Inspector;
use super::lazy::{LazyComponent, render_lazy};
use super::splitter::{Splitter, SplitterId};
use super::tabs::Tabs;
use super::time_controls::{TimeControls, render_timeline_row};
use crate::language::say;
use crate::layout::{Pane, Tab, View};
use crate::state::State;
use yew::prelude::*;

pub(super) fn render_main_pane(lab: &ControllerHandle, state: &State) -> Html {
    let (frame, facts, started) = (&state.shown_frame, &state.stable_frame, state.started);
    let shows_members = state.view() == View::Members;
    let drawn = if shows_members { state.diagram_frame() } else { frame.clone() };
    let caption = state.replays.caption(frame).filter(|_| shows_members);
    html! {
        <section class="pane cluster" aria-label={say("Cluster")} data-testid="stage">
            <Tabs
                lab={lab.clone()}
                views={state.available_views()}
                view={state.view()}
                tab={state.tab}
                layout={state.layout()}
                is_maximised={state.maximised == Some(Pane::Cluster)}
                is_presenting={state.is_presenting}
            />
            <div class="stage-head">
                if state.view() != View::Members && state.has_second_module && !state.params.is_attached {
                    { render_lazy(lab, state, LazyComponent::KubernetesHeadline) }
                } else {
                    <Headline lab={lab.clone()} frame={drawn} {started} is_setting_up={state.is_setting_up_scene()} caption={caption.clone()} />
                }
            </div>
            <div class="stage-body" data-detail={state.tab.is_some().to_string()}>
                { render_views(lab, state) }
                { render_detail_tabs(lab, state) }
                if state.tab.is_some() {
                    <Splitter key="tabs" lab={lab.clone()} edge={SplitterId::Tabs} panes={state.settings.panes} />
                }
            </div>
            <div class="stage-actions">
                { render_caption_bar(caption.as_ref(), Some("caption")) }
                <ActionBar
                    lab={lab.clone()}
                    frame={facts.clone()}
                    selected={state.selected.clone()}
                    has_replay={state.replays.last.is_some()}
                    heartbeats={!state.hides_heartbeats}
                    keepalives={state.keepalives}
                    next={state.is_presenting.then(|| lab.0.next_presenter_action())}
                />
            </div>
            { render_lazy(lab, state, LazyComponent::Comparison) }
            if state.params.is_attached {
                { render_lazy(lab, state, LazyComponent::Blackholes) }
            } else {
                <TimeControls lab={lab.clone()} is_paused={frame.held} speed={frame.speed} branch_controls={render_lazy(lab, state, LazyComponent::BranchControls)} />
                { render_timeline_row(lab, state) }
            }
        </section>
    }
}

/// The views. Hidden ones stay in the document, because programs read their attributes.
fn render_views(lab: &ControllerHandle, state: &State) -> Html {
    let view = state.view();
    // A hidden diagram skips the message animation.
    let is_covered = state.maximised == Some(Pane::Console) || state.timeline.comparison.is_some();
    let is_hidden = view != View::Members || is_covered;
    let drawn = if is_hidden { state.stable_frame.clone() } else { state.diagram_frame() };
    html! {
        <div class="views">
            if !state.available_views().is_empty() {
                <div key="registry" class="view" hidden={!view.shows_kubernetes_data()}>{ render_lazy(lab, state, LazyComponent::Registry) }</div>
            }
            if view == View::Kubernetes {
                <div key="kubernetes" class="view">{ render_lazy(lab, state, LazyComponent::Kubernetes) }</div>
            }
            <div key="members" class="view" hidden={view != View::Members}>
                <ClusterDiagram
                    lab={lab.clone()}
                    frame={drawn}
                    current_frame={state.stable_frame.clone()}
                    replaying={state.replays.is_playing() && !is_hidden}
                    kubernetes={state.params.options.kubernetes}
                    is_attached={state.params.is_attached && state.has_second_module}
                    started={state.started}
                    selected={state.selected.clone()}
                    keepalives={state.keepalives}
                    hides_heartbeats={state.hides_heartbeats}
                    still={state.should_skip_animation()}
                    size={state.size}
                />
            </div>
        </div>
    }
}

/// The detail tabs. Hidden ones stay in the document, except those that query the members.
fn render_detail_tabs(lab: &ControllerHandle, state: &State) -> Html {
    let is_hidden = |tab: Tab| state.tab != Some(tab);
    // The member details show a running timer, so they need every frame.
    let has_timer = state.selected.is_some() && !is_hidden(Tab::Members);
    let frame = if has_timer { &state.shown_frame } else { &state.stable_frame };
    html! {
        <section class="details" aria-label={state.tab.map(Tab::title)} hidden={state.tab.is_none()}>
            <div key="members" class="tab" hidden={is_hidden(Tab::Members)}>
                // Not in the second module, because programs read the member table once `ready` resolves.
                <Inspector lab={lab.clone()} frame={frame.clone()} started={state.started} selected={state.selected.clone()} />
                { render_lazy(lab, state, LazyComponent::Machines) }
            </div>
            <div key="metrics" class="tab" hidden={is_hidden(Tab::Metrics)}>{ render_lazy(lab, state, LazyComponent::Metrics) }</div>
            <div key="sequence" class="tab" hidden={is_hidden(Tab::Sequence)}>{ render_lazy(lab, state, LazyComponent::Sequence) }</div>
            <div key="log" class="tab" hidden={is_hidden(Tab::Log)}>{ render_lazy(lab, state, LazyComponent::RaftLog) }</div>
            if !is_hidden(Tab::History) {
                <div key="history" class="tab">{ render_lazy(lab, state, LazyComponent::History) }</div>
            }
            if state.keyspace.is_shown {
                <div key="keys" class="tab">{ render_lazy(lab, state, LazyComponent::KeyPanel) }</div>
            }
            <div key="events" class="tab" hidden={is_hidden(Tab::Events)}>{ render_lazy(lab, state, LazyComponent::Events) }</div>
        </section>
    }
}

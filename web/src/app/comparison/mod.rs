//! Two branches side by side, on one clock.

mod follower;
mod keys;
mod side;

use super::controller::handle::ControllerHandle;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::session::branches::{Branches, branch_label};
use crate::session::handle::SessionOwner;
use crate::session::timeline::{Comparison, TimelineEvent};
use crate::widgets::{ByIdentity, use_watch};
use draw::timeline::{ForkPoint, last_common_moment, title};
use follower::{FollowTarget, Follower};
use primitives::Micros;
use side::{Side, SideQuery, SideTab};
use std::rc::Rc;
use world_view::Frame;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    controller: ControllerHandle,
    comparison: Comparison,
    branches: ByIdentity<Branches>,
    /// The current branch's frame.
    frame: Rc<Frame>,
    /// The time that it shows, or is seeking.
    time_us: Micros,
    epoch: u64,
    is_still: bool,
}

/// The comparison, if there is one. Each session gets its own second conductor.
pub(crate) fn render_comparison(controller: ControllerHandle, state: &State) -> Html {
    let Some(comparison) = state.session.timeline.comparison.clone() else {
        return html! { <span hidden=true /> };
    };
    let props = Props {
        comparison,
        branches: ByIdentity(Rc::clone(&state.session.branches)),
        frame: Rc::clone(&state.session.diagram.shown_frame),
        time_us: state
            .session
            .seeking
            .as_ref()
            .map_or(state.session.diagram.shown_frame.time_us, |it| it.target.moment.time_us),
        epoch: controller.epoch(),
        is_still: state.should_skip_animation(),
        controller,
    };
    let session = props.controller.connection.session_number();
    html! { <SideBySide key={session} ..props /> }
}

#[component]
fn SideBySide(props: &Props) -> Html {
    let Props { controller, comparison, branches, frame, .. } = props;
    let tab = use_state_eq(SideTab::default);
    let follower = use_memo((), |()| Follower::start(controller));
    let goal = FollowTarget {
        branch: comparison.other,
        log: ByIdentity(Rc::clone(&branches.all[comparison.other].log)),
        time_us: props.time_us,
        is_playing: !frame.held && props.time_us == frame.time_us,
    };
    use_watch(goal, (controller.clone(), follower.clone()), move |goal, (controller, follower)| {
        match &*follower {
            Ok(follower) => follower.borrow_mut().follow(goal.clone()),
            Err(text) => {
                controller.dispatch(Event::Timeline(TimelineEvent::OtherFailed(text.clone())))
            }
        }
    });
    let send_current = use_callback(controller.clone(), |query: SideQuery, controller| {
        controller.ask(query, |controller, reply| {
            controller.dispatch(Event::Timeline(TimelineEvent::CurrentReply(reply.into())));
        });
    });
    let send_other = use_callback((), move |query: SideQuery, ()| {
        follower.iter().for_each(|follower| follower.borrow().ask(query));
    });
    // The second conductor pauses after every frame, but both diagrams must be drawn alike.
    let pace = (frame.held, frame.speed, frame.rate_us);
    let other_frame = use_memo((comparison.frame.clone(), pace), |(other, pace)| {
        let (held, speed, rate_us) = *pace;
        other.as_deref().map(|other| Rc::new(Frame { held, speed, rate_us, ..other.clone() }))
    });
    let origins: Vec<ForkPoint> = branches.all.iter().map(|branch| branch.origin).collect();
    let fork = last_common_moment(&origins, comparison.current, comparison.other);
    let on_tab = use_callback(tab.setter(), |chosen: SideTab, tab| tab.set(chosen));
    let side = |branch: usize| {
        let is_current = branch == comparison.current;
        let current_reply = &comparison.current_reply;
        let other_reply = &comparison.other_reply;
        let (frame, send, reply, opposite_reply) = if is_current {
            (Some(Rc::clone(frame)), &send_current, current_reply, other_reply)
        } else {
            ((*other_frame).clone(), &send_other, other_reply, current_reply)
        };
        let data = &branches.all[branch];
        let first_own = data.origin.map_or(fork, |(_, moment)| moment).inputs;
        html! {
            <Side
                key={branch}
                controller={controller.clone()}
                {branch}
                title={title(&branch_label(branch), &data.log, first_own)}
                {is_current}
                {frame}
                failure={comparison.failure.clone().filter(|_| !is_current)}
                epoch={props.epoch}
                is_still={props.is_still}
                tab={*tab}
                on_tab={on_tab.clone()}
                send={send.clone()}
                reply={reply.clone()}
                opposite_reply={opposite_reply.clone()}
            />
        }
    };
    let current = comparison.current;
    let other = comparison.other;
    html! {
        <div class="comparison" data-testid="comparison">
            { for [current.min(other), current.max(other)].into_iter().map(side) }
        </div>
    }
}

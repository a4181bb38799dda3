//! Queries the cluster's alarms for the headline. Frames do not carry them.

use crate::session::controller::Controller;
use crate::session::poll::Poll;
use frame::{KeyQuery, ToLab};
use gloo::timers::callback::Interval;
use std::rc::Rc;
use yew::prelude::*;

const POLL_MS: u32 = 700;

/// Each alarm's member id and type.
pub(crate) type Alarms = Rc<Vec<(u64, String)>>;

/// Asks whenever a member has applied an entry, since alarms go through the log.
#[hook]
pub(crate) fn use_alarm_polling(controller: &Rc<Controller>) {
    let controller = Rc::clone(controller);
    use_effect_with((), move |()| {
        let mut queried = None;
        let interval = Interval::new(POLL_MS, move || {
            let state = controller.state();
            let applied: u64 = state.frame.members.iter().map(|member| member.applied).sum();
            let now = Some((controller.epoch(), applied));
            if state.ready && state.seeking.is_none() && std::mem::replace(&mut queried, now) != now
            {
                controller.send(&ToLab::KeyQuery {
                    call: Poll::Alarms.call(),
                    query: KeyQuery::default(),
                });
            }
        });
        move || drop(interval)
    });
}

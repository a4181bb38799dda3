//! Keeps the conductor in lock-step with the page while an activity plays lines at full speed.
//!
//! Its time then runs only when a frame is asked for, so that happens as soon as the rules have
//! reacted to a message, and not with the next animation frame.

use super::Controller;
use frame::ToLab;
use std::rc::Rc;

/// Called whenever the rules have finished.
pub(super) fn follow_activity(controller: &Rc<Controller>) {
    let is_on = controller.state().wants_lock_step();
    let mut session = controller.connection.session.borrow_mut();
    let was_on = session.as_mut().map(|it| std::mem::replace(&mut it.is_in_lock_step, is_on));
    drop(session);
    if was_on == Some(!is_on) {
        controller.connection.send(&ToLab::LockStep { is_on });
    }
    if is_on {
        controller.request_frame();
    }

    let is_setting_up = is_on && controller.state().setup_progress().is_some();
    if controller.state().session.is_setting_up != is_setting_up {
        controller.change_state(|state| {
            let session = &mut state.session;
            session.is_setting_up = is_setting_up;
            session.diagram.show(&session.frame);
        });
    }
}

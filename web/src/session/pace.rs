//! Whether time is paused and how fast it runs, including requests that no frame shows yet.
//!
//! Views draw the frame. Anything that stores the pace or acts on it must ask here, or a switch or a
//! reload just after Play would leave the session paused.

use super::state::SessionState;
use session_input::{Action, Speed};

/// The newest unanswered requests, each with its call id.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct RequestedPace {
    is_paused: Option<(u64, bool)>,
    speed: Option<(u64, Speed)>,
}

impl RequestedPace {
    pub(crate) fn record(&mut self, call: u64, action: &Action) {
        match action {
            Action::Hold => self.is_paused = Some((call, true)),
            Action::Play => self.is_paused = Some((call, false)),
            Action::Speed { value } => self.speed = Some((call, *value)),
            _ => {}
        }
    }

    /// The conductor takes calls in order, and answers each after a frame that shows its effect.
    pub(crate) fn confirm_until(&mut self, answered: u64) {
        // The ids of replayed inputs are higher than any request's, and would confirm them all.
        if answered < frame::session::REPLAYED_CALL_MIN {
            self.is_paused.take_if(|(call, _)| *call <= answered);
            self.speed.take_if(|(call, _)| *call <= answered);
        }
    }
}

impl SessionState {
    pub(crate) fn is_paused(&self) -> bool {
        self.timeline.requested_pace.is_paused.map_or(self.frame.held, |(_, is_paused)| is_paused)
    }

    pub(crate) fn speed(&self) -> Speed {
        self.timeline.requested_pace.speed.map_or(self.frame.speed, |(_, speed)| speed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::workbench::{Event, Workbench};
    use crate::session::params;
    use frame::FromLab;
    use world_view::Frame;

    fn receive_frame(state: &mut Workbench, held: bool) {
        let frame = Box::new(Frame { held, ..(*state.session.frame).clone() });
        state.reduce(Event::FromLab(FromLab::Frame(frame)));
    }

    #[test]
    fn a_request_outranks_the_frames_until_it_is_answered() {
        let mut state = Workbench::new(params::parse(""));
        let answer = |call| Event::FromLab(FromLab::Acted { call, result: Ok(String::new()) });
        state.session.timeline.requested_pace.record(1, &Action::Hold);
        assert!(state.session.is_paused());
        state.session.timeline.requested_pace.record(2, &Action::Play);
        state.session.timeline.requested_pace.record(3, &Action::Speed { value: Speed::Max });
        receive_frame(&mut state, true);
        state.reduce(answer(1));
        state.reduce(answer(frame::session::REPLAYED_CALL_MIN));
        assert_eq!((state.session.is_paused(), state.session.speed()), (false, Speed::Max));
        receive_frame(&mut state, false);
        state.reduce(answer(3));
        // A command in the terminal pauses without a request.
        receive_frame(&mut state, true);
        assert_eq!(
            (state.session.is_paused(), state.session.speed()),
            (true, state.session.frame.speed)
        );
    }
}

//! The lines in a terminal that show where the current branch and its ancestors began.

use crate::activity::state::State;
use crate::browser::language::fill;
use crate::session::branches::branch_label;
use crate::terminal::console::Block;
use crate::terminal::view::pane::Divider;
use draw::timeline::visible_command;
use frame::session::REPLAYED_CALL_MIN;
use session_input::Moment;
use std::rc::Rc;

impl State {
    /// The dividers of the active terminal, oldest first.
    pub(crate) fn dividers(&self) -> Vec<Divider> {
        let mut dividers = Vec::new();
        let mut branch = self.session.branches.current;
        let mut reached = self.session.moment();
        while let Some((parent, origin)) =
            self.session.branches.all[branch].origin.filter(|_| self.shows_branches())
        {
            if origin <= reached {
                let time = draw::wording::format_time(origin.time_us);
                let text = fill("rewound to {0}, new branch {1}", &[&time, &branch_label(branch)]);
                dividers.splice(
                    ..0,
                    self.divider_position(origin).map(|before| Divider { before, text }),
                );
            }
            (branch, reached) = (parent, reached.min(origin));
        }
        dividers
    }

    /// The block before which the inputs after `origin` begin. `None` if this terminal does not show
    /// the first of them, because it was cleared or the command went to another.
    fn divider_position(&self, origin: Moment) -> Option<Option<u64>> {
        let mut own = self.session.branches.applied_inputs().iter().skip(origin.inputs as usize);
        let first_command = own.find_map(|input| visible_command(&input.what));
        let is_after = |block: &&Rc<Block>| {
            match block.calls.first().and_then(|call| call.checked_sub(REPLAYED_CALL_MIN)) {
                Some(index) => index >= u64::from(origin.inputs),
                // It was entered since the last seek, but may be a command about time.
                None => first_command.as_ref() == Some(&block.line),
            }
        };
        match self.terminal.console.blocks.iter().find(is_after) {
            Some(block) => Some(Some(block.id)),
            None => first_command.is_none().then_some(None),
        }
    }
}

//! Sends manual mode's commands, undoes moves, and switches between the board and the diagram.

use crate::browser::fetch::when_settled;
use crate::page::language::current_language;
use crate::session::controller::Controller;
use crate::share::save::save_session;
use crate::state::Event;
use crate::timeline::branches::{BranchEvent, SeekTarget};
use crate::timeline::seek::seek_now;
use frame::board::{Command, Refusal, Rule};
use frame::{Action, ToLab};
use std::rc::Rc;

/// Plays a command. A refusal is shown as a notice. A click on a position that is about to change,
/// such as the second half of a double click, is ignored.
pub(crate) fn send_command(controller: &Rc<Controller>, command: Command) {
    if controller.state().should_queue_input() {
        return;
    }
    let epoch = controller.epoch();
    let (call, deferred) = controller.register_call();
    controller.send(&ToLab::Manual { call, command });
    let controller = Rc::clone(controller);
    when_settled(&deferred.promise, move |result| match result {
        // The session is stored only while it is paused.
        Ok(_) => save_session(&controller),
        Err(text) if controller.epoch() != epoch || text == Refusal::Busy.to_string() => {}
        Err(text) => controller.show_notice(current_language().translate_filled(&text)),
    });
}

/// Takes the last move back. It leaves no branch behind.
pub(crate) fn undo(controller: &Rc<Controller>) {
    let state = controller.state().clone();
    let last = state.board.position.as_ref().and_then(|it| it.board.moves.last());
    let moment = last.and_then(|played| played.moment_before(state.branches.log()));
    let Some(moment) = moment.filter(|_| state.seeking.is_none()) else { return };
    let cut = Event::Branches(BranchEvent::Cut(moment));
    controller.dispatch(cut.clone());
    let target = SeekTarget { branch: state.branches.current, moment, plays: false };
    let handle = Rc::clone(controller);
    let session = controller.session_number();
    when_settled(&seek_now(controller, target).promise, move |result| {
        // Until the seek has arrived, each frame extends the branch again.
        if result.is_ok() && handle.session_number() == session {
            handle.dispatch(cut.clone());
            save_session(&handle);
        }
    });
}

/// Time runs for the terminal's commands, but the members' clocks stand still in either case.
pub(crate) fn choose_board(controller: &Rc<Controller>, is_chosen: bool) {
    controller.dispatch(Event::ChooseBoard(is_chosen));
    controller.act_without_echo(if is_chosen { Action::Hold } else { Action::Play });
}

pub(crate) fn set_manual_mode(controller: &Rc<Controller>, is_on: bool) {
    let (call, deferred) = controller.register_call();
    controller.send(&ToLab::Manual { call, command: Command::Manual { is_on } });
    let controller = Rc::clone(controller);
    when_settled(&deferred.promise, move |result| match result {
        Ok(_) => choose_board(&controller, is_on),
        Err(text) => controller.show_notice(current_language().translate_filled(&text)),
    });
}

/// Switches the rules on again, one after the other.
pub(crate) fn restore_rules(controller: &Rc<Controller>, mut rules: Vec<Rule>) {
    let Some(rule) = rules.pop() else { return controller.act_without_echo(Action::Play) };
    let (call, deferred) = controller.register_call();
    controller.send(&ToLab::Manual { call, command: Command::Rule { rule, is_on: true } });
    let controller = Rc::clone(controller);
    when_settled(&deferred.promise, move |_| restore_rules(&controller, rules.clone()));
}

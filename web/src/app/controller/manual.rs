//! Sends manual mode's commands, undoes moves, and switches between the board and the diagram.

use super::Controller;
use super::seek::seek_now;
use crate::activity::workbench::Event;
use crate::app::share::save::save_session;
use crate::browser::fetch::when_settled;
use crate::browser::language::current_language;
use crate::session::branches::{BranchEvent, SeekTarget};
use crate::session::handle::SessionOwner;
use crate::views::board::BoardEvent;
use board::{Command, Refusal, Rule};
use frame::ToLab;
use session_input::Action;
use std::rc::Rc;

/// Plays a command. A refusal is shown as a notice. A click on a position that is about to change,
/// such as the second half of a double click, is ignored.
fn send_command(controller: &Rc<Controller>, command: Command) {
    if controller.state().should_queue_input() {
        return;
    }
    let epoch = controller.epoch();
    let (call, deferred) = controller.register_call();
    controller.connection.send(&ToLab::Manual { call, command });
    let controller = Rc::clone(controller);
    when_settled(&deferred.promise, move |result| match result {
        // The session is stored only while it is paused.
        Ok(_) => save_session(&controller),
        Err(_) if controller.epoch() != epoch => {}
        Err(text) => show_refusal(&controller, call, text),
    });
}

/// Takes the last move back. It leaves no branch behind.
fn undo(controller: &Rc<Controller>) {
    let state = controller.state().clone();
    let last = state.session.board.position.as_ref().and_then(|it| it.board.moves.last());
    let moment = last.and_then(|played| played.moment_before(state.session.branches.log()));
    let Some(moment) = moment.filter(|_| state.session.seeking.is_none()) else { return };
    let cut = Event::Branches(BranchEvent::Cut(moment));
    controller.dispatch(cut.clone());
    let target = SeekTarget { branch: state.session.branches.current, moment, plays: false };
    let handle = Rc::clone(controller);
    let session = controller.connection.session_number();
    when_settled(&seek_now(controller, target).promise, move |result| {
        // Until the seek has arrived, each frame extends the branch again.
        if result.is_ok() && handle.connection.session_number() == session {
            handle.dispatch(cut.clone());
            save_session(&handle);
        }
    });
}

/// Time runs for the terminal's commands, but the members' clocks stand still in either case.
fn choose_board(controller: &Rc<Controller>, is_chosen: bool) {
    controller.dispatch(Event::ChooseBoard(is_chosen));
    controller.act_without_echo(if is_chosen { Action::Hold } else { Action::Play });
}

pub(crate) fn set_manual_mode(controller: &Rc<Controller>, is_on: bool) {
    let (call, deferred) = controller.register_call();
    controller.connection.send(&ToLab::Manual { call, command: Command::Manual { is_on } });
    let controller = Rc::clone(controller);
    when_settled(&deferred.promise, move |result| match result {
        Ok(_) => choose_board(&controller, is_on),
        Err(text) => show_refusal(&controller, call, text),
    });
}

/// Switches the rules on again, one after the other.
fn restore_rules(controller: &Rc<Controller>, mut rules: Vec<Rule>) {
    let Some(rule) = rules.pop() else { return controller.act_without_echo(Action::Play) };
    let command = Command::Rule { rule, is_on: true };
    let deferred = controller.call(|call| ToLab::Manual { call, command });
    let controller = Rc::clone(controller);
    when_settled(&deferred.promise, move |_| restore_rules(&controller, rules.clone()));
}

pub(super) fn handle_board_event(controller: &Rc<Controller>, event: BoardEvent) {
    match event {
        BoardEvent::Play(played) => send_command(controller, Command::Move(played)),
        BoardEvent::Command(command) => send_command(controller, command),
        BoardEvent::Undo => undo(controller),
        BoardEvent::Hide => choose_board(controller, false),
        BoardEvent::Show => choose_board(controller, true),
        BoardEvent::LeaveManualMode => set_manual_mode(controller, false),
        BoardEvent::RestoreRules(rules) => restore_rules(controller, rules),
    }
}

fn show_refusal(controller: &Rc<Controller>, call: u64, english: String) {
    let refusal = controller.state().session.board.refusal.clone().filter(|it| it.0 == call);
    match refusal {
        Some((_, Refusal::Busy)) => {}
        Some((_, refusal)) => {
            controller.show_notice(current_language().translate(&refusal.sentence()))
        }
        None => controller.show_notice(english),
    }
}

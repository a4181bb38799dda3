//! The playground's pane beside the board: the rules, the slow disks and the way out.

use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::puzzle::whiteboard::play::{render_back_button, render_plan};
use crate::browser::language::say;
use crate::session::section::Section;
use crate::views::board::{BoardEvent, render_properties};
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, render_extra};
use board::whiteboard::Logs;
use board::{Board, BoardMember, Command, Puzzle, Rule};
use yew::prelude::*;

/// `drawn` is the puzzle and the logs, if the session began at the whiteboard.
pub(super) fn render_settings(
    page: &ActivityHandle,
    board: &Board,
    drawn: Option<(&Puzzle, &Logs)>,
) -> Html {
    let checkbox = |id: &str, text: AttrValue, checked: bool, command: Command| {
        let onchange = page.callback(PageRequest::Board(BoardEvent::Command(command)));
        html! {
            <label key={id}>
                <input type="checkbox" {checked} data-setting={id.to_owned()} {onchange} />
                <span>{ text }</span>
            </label>
        }
    };
    let rule = |rule: &Rule| {
        let is_on = !board.rules_off.contains(rule);
        let command = Command::Rule { rule: *rule, is_on: !is_on };
        checkbox(rule.name(), say(rule.statement()), is_on, command)
    };
    let disk = |member: &BoardMember| {
        let held = board.members.iter().filter(|it| it.holds_writes != (it.name == member.name));
        let command = Command::HoldWrites { members: held.map(|it| it.name.clone()).collect() };
        checkbox(&member.name, member.name.clone().into(), member.holds_writes, command)
    };
    let is_slide = page.state().slide().is_some();
    let off = |rule: &Rule| html! { <p>{ say(rule.statement()) }</p> };
    let (title, leave) = match drawn {
        Some((puzzle, logs)) => (render_plan(page, puzzle, board), render_back_button(page, logs)),
        None => (
            render_extra(Extra::SmallPrint, html! { <h2>{ say("Manual mode") }</h2> }),
            button("manual-off", say("Leave manual mode"))
                .on_click(page.callback(PageRequest::Board(BoardEvent::LeaveManualMode))),
        ),
    };
    html! {
        <>
            <div class="board-text" tabindex="0">
                { title }
                <p>{ say("You control every message, timer, disk write and crash.") }</p>
                <div
                    class="board-rule off"
                    hidden={board.rules_off.is_empty() || (is_slide && !board.moves.is_empty())}
                    data-testid="board-rules-off"
                >
                    <b>{ say("Rule switched off") }</b>
                    { for board.rules_off.iter().map(off) }
                </div>
                { render_properties(board, &[]) }
                <fieldset class="board-disks">
                    <legend>{ say("Disk writes wait for your move on:") }</legend>
                    { for board.members.iter().map(disk) }
                </fieldset>
                <details>
                    <summary data-testid="board-rules">
                        { say("Rules: untick one to switch it off") }
                    </summary>
                    <div class="board-rules">{ for Rule::ALL.iter().map(rule) }</div>
                </details>
            </div>
            <div class="board-text-foot verbs">
                { leave }
                {
                    button("puzzle-list", say("Puzzles"))
                        .on_click(page.on_click(|it| { it.send(PageRequest::OpenSection(Section::Puzzles)) }))
                }
            </div>
        </>
    }
}

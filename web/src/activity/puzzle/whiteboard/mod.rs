//! The whiteboard: drawn logs with the lab's answers, the questions made from them, and their drill.
//!
//! Each of those pages is a puzzle with an id of its own, so it has a session, a link, a place in the
//! progress and in assignments. The [`Pages`] are in
//! `inside.wasm`, so that other puzzles need not wait for them.

mod answers;
mod editor;
pub(crate) mod grid;
pub(crate) mod play;
mod question;
pub(crate) mod show;

use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::browser::language::{current_language, fill, say};
use crate::session::params::WHITEBOARD;
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, render_extra};
use crate::widgets::on_demand::{split_point, use_on_demand};
use crate::widgets::save_picture::render_picture_menu;
use board::whiteboard::{Kind, Question};
use board::{Puzzle, PuzzleText};
use yew::prelude::*;

pub(crate) const DRILL: &str = "logs-drill";

/// The puzzle behind one of the whiteboard's pages.
pub(crate) fn find_puzzle(id: &str) -> Option<Puzzle> {
    let title = match id {
        WHITEBOARD => fill("Whiteboard", &[]),
        DRILL => fill("Read Raft logs", &[]),
        _ => {
            let puzzle = draw::whiteboard::puzzle(&Question::from_id(id)?, &current_language());
            return Some(Puzzle { id: id.into(), ..puzzle });
        }
    };
    Some(Puzzle {
        id: id.into(),
        text: PuzzleText { title, ..PuzzleText::default() },
        ..Puzzle::default()
    })
}

/// The entry points of the code that is loaded on demand.
#[derive(Clone, Copy)]
pub(crate) struct Pages {
    /// The page for an id that is [`is_sheet`], given whether help is allowed.
    pub(crate) sheet: fn(ActivityHandle, &str, bool) -> Html,
    pub(crate) show: fn(show::Props) -> Html,
}

split_point! {
    fn load_pages() -> Pages { Pages { sheet: render_sheet, show: show::render } }
}

/// `None` until they have been needed and have loaded.
#[hook]
pub(crate) fn use_pages(are_needed: bool) -> Option<Pages> {
    use_on_demand(are_needed, load_pages())
}

/// Whether the puzzle has a page that needs no members.
pub(crate) fn is_sheet(id: &str, question: Option<&Question>) -> bool {
    [WHITEBOARD, DRILL].contains(&id)
        || question
            .is_some_and(|it| matches!(it.kind, Kind::Violation | Kind::Winners | Kind::Safe))
}

fn render_sheet(page: ActivityHandle, id: &str, allows_help: bool) -> Html {
    let key = page.connection().session_number();
    match Question::from_id(id) {
        Some(question) => {
            html! { <question::Single {key} {page} {question} {allows_help} /> }
        }
        None if id == DRILL => html! { <question::Drill {key} {page} /> },
        None => html! { <editor::Whiteboard {key} {page} /> },
    }
}

/// The title bar of the whiteboard's pages, with a page's own `tools`.
fn render_head(page: &ActivityHandle, title: AttrValue, tools: Html) -> Html {
    let head = html! {
        <div class="board-head">
            <h2>{ title }</h2>
            <>{ tools }</>
            { render_picture_menu("whiteboard") }
            { button("whiteboard-present", say("Present")).class("borderless")
                .on_click(page.callback(PageRequest::Present)) }
        </div>
    };
    render_extra(Extra::SelfStudy, head)
}

/// The link to one of the whiteboard's pages, without the teacher's own settings.
fn link_to(query: &str) -> String {
    format!("{}?{query}", crate::browser::site::page_address())
}

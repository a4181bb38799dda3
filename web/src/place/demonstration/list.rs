//! The editor's list of parts and steps, in which they are selected, moved and deleted.

use super::edits::Edit;
use super::update::EditorEvent;
use super::view::{on_click, send};
use crate::activity::guide::player::shown_solution;
use crate::activity::handle::ActivityHandle;
use crate::activity::slides::deck::{Deck, Part};
use crate::activity::state::State;
use crate::activity::workbench::editor::{Editor, Selection};
use crate::browser::dom::{element_by_selector, focus};
use crate::browser::language::{fill_plural, say};
use crate::widgets::button::button;
use crate::widgets::icons::{Icon, render_icon_button};
use crate::widgets::reveal::use_reveal;
use crate::widgets::text::render_code_spans;
use gloo::timers::callback::Timeout;
use lesson_data::presentation::{Picture, Step};
use std::cell::Cell;
use yew::prelude::*;

const SELECTED: &str = ".demonstration-row[aria-current] > button";

thread_local! {
    static DRAGGED: Cell<Option<Selection>> = const { Cell::new(None) };
}

struct List<'l> {
    page: &'l ActivityHandle,
    deck: &'l Deck,
    selected: Option<Selection>,
    /// From top to bottom.
    rows: Vec<Selection>,
}

pub(super) fn render_list(
    page: &ActivityHandle,
    editor: &Editor,
    state: &State,
    deck: &Deck,
) -> Html {
    let selected = editor.selection(state);
    let mut rows = Vec::new();
    for (at, (own, part)) in editor.draft.parts.iter().zip(&deck.parts).enumerate() {
        // A single text between two parts needs no heading, nor does the only part.
        let is_bare =
            deck.parts.len() == 1 || (own.steps.len() == 1 && own.steps[0].commands.is_empty());
        let has_head = !own.built_in.is_empty() || !own.title.is_empty() || !is_bare;
        let is_open = !own.steps.is_empty()
            || (!own.built_in.is_empty() && selected.is_some_and(|it| it.part == at));
        let steps = (0..part.script.steps.len()).filter(|_| is_open).map(Some);
        let has_head = has_head && (is_open || !own.built_in.is_empty());
        rows.extend(
            has_head
                .then_some(None)
                .into_iter()
                .chain(steps)
                .map(|step| Selection { part: at, step }),
        );
    }
    // A part without a heading has its first step selected.
    let selected =
        selected.map(|it| if rows.contains(&it) { it } else { Selection { step: Some(0), ..it } });
    let at = rows.iter().position(|it| Some(*it) == selected).unwrap_or(0);
    let list = List { page, deck, selected, rows };
    html! {
        <Scroller position={[at, list.rows.len(), 0]}>
            <ol>{ for (0..list.rows.len()).map(|at| list.render_row(at)) }</ol>
            <p class="muted" hidden={!list.rows.is_empty()}>
                { say("Type a command, or choose Add for a text, a question or a built-in part.") }
            </p>
        </Scroller>
    }
}

#[derive(Properties, PartialEq)]
struct ScrollerProps {
    position: [usize; 3],
    children: Html,
}

#[component]
fn Scroller(props: &ScrollerProps) -> Html {
    let scroller = use_reveal(Some("[aria-current=step]"), props.position);
    html! { <div class="demonstration-page" ref={scroller}>{ props.children.clone() }</div> }
}

/// What a step is, beside its name.
fn describe_step(step: &Step) -> AttrValue {
    let command =
        shown_solution(step).into_iter().next().filter(|_| step.picture == Picture::Stage);
    match command {
        _ if step.prediction.is_some() => say("Question"),
        Some(command) if !command.starts_with(step.title.trim_end_matches('\u{2026}')) => {
            command.into()
        }
        Some(_) => say("Command"),
        None if !step.link.is_empty() => say("Exercise"),
        None if step.image.is_some() || step.picture != Picture::None => say("Picture"),
        None => say("Text"),
    }
}

impl List<'_> {
    /// Where a row goes that is moved by one. A step at the edge of its part enters the next.
    fn target(&self, row: Selection, offset: isize) -> Option<Selection> {
        let count = self.deck.parts[row.part].script.steps.len();
        let step = row.step.and_then(|it| it.checked_add_signed(offset)).filter(|it| *it < count);
        if step.is_some() {
            return Some(Selection { step, ..row });
        }
        let part = row.part.checked_add_signed(offset).filter(|it| *it < self.deck.parts.len())?;
        let end = if offset < 0 { usize::MAX } else { 0 };
        Some(Selection { part, step: row.step.filter(|_| count > 1).map(|_| end) })
    }

    /// A part's only step moves with its part.
    fn move_event(&self, row: Selection, offset: isize) -> Option<EditorEvent> {
        let to = self.target(row, offset)?;
        let from = Selection { step: row.step.filter(|_| to.step.is_some()), ..row };
        let step = from.step.map(|at| &self.deck.parts[row.part].script.steps[at]);
        let is_free = to.part == from.part
            || step.is_none_or(|it| it.solution.is_empty() && it.has_text_slides);
        is_free.then_some(EditorEvent::Edit(Edit::Move { from, to }))
    }

    fn on_key(&self, at: usize) -> Callback<KeyboardEvent> {
        let page = self.page.clone();
        let row = self.rows[at];
        let select = |at: usize| self.rows.get(at).copied().map(EditorEvent::Select);
        let events = [
            select(at.wrapping_sub(1)),
            select(at + 1),
            self.move_event(row, -1),
            self.move_event(row, 1),
        ];
        let is_selected = self.selected == Some(row);
        Callback::from(move |key: KeyboardEvent| {
            let event = match (key.key().as_str(), key.alt_key()) {
                ("ArrowUp", is_move) => events[2 * usize::from(is_move)].clone(),
                ("ArrowDown", is_move) => events[2 * usize::from(is_move) + 1].clone(),
                ("Delete" | "Backspace", _) if is_selected => Some(EditorEvent::Edit(Edit::Delete)),
                _ => return,
            };
            key.prevent_default();
            event.into_iter().for_each(|it| send_and_focus(&page, it));
        })
    }

    fn render_row(&self, at: usize) -> Html {
        let row = self.rows[at];
        let part: &Part = &self.deck.parts[row.part];
        let step = row.step.map(|at| &part.script.steps[at]);
        let failed = part.failed_steps();
        let has_failed = row.step.is_some_and(|at| failed.contains(&at));
        let is_selected = self.selected == Some(row);

        let begins_part = at > 0 && self.rows[at - 1].part != row.part;

        let class = classes!(
            "demonstration-row",
            step.is_none().then_some("of-part"),
            begins_part.then_some("begins")
        );
        let name = match step {
            Some(step) => Some(step.label())
                .filter(|it| !it.is_empty())
                .unwrap_or_else(|| say("Untitled").to_string()),

            None => part.title(),
        };
        let about = match step {
            _ if has_failed => say("Other outcome"),
            Some(step) => describe_step(step),
            None if part.minutes > 0 => {
                crate::browser::language::fill("{0} min", &[&part.minutes]).into()
            }
            None => fill_plural(part.script.steps.len() as u64, "{0} step", "{0} steps").into(),
        };
        let content = html! {
            <>
                <span>{ render_code_spans(&name) }</span>
                <span class={if has_failed { "bad" } else { "hint" }} hidden={is_selected && !has_failed}>
                    { about }
                </span>
            </>
        };
        let tool = |icon, label, testid, event: Option<EditorEvent>| {
            let page = self.page.clone();
            let event = event?;
            Some(render_icon_button(
                icon,
                label,
                testid,
                Callback::from(move |_| send_and_focus(&page, event.clone())),
            ))
        };

        let page = self.page.clone();
        let ondrop = move |event: DragEvent| {
            event.prevent_default();
            DRAGGED
                .take()
                .into_iter()
                .for_each(|from| send(&page, EditorEvent::Edit(Edit::Move { from, to: row })));
        };
        html! {
            <li
                {class}
                aria-current={is_selected.then_some("step")}
                data-testid={if step.is_some() { "demonstration-step" } else { "demonstration-part" }}
                data-failed={has_failed.then_some("")}
                draggable="true"
                ondragstart={move |_| DRAGGED.set(Some(row))}
                ondragend={|_| DRAGGED.set(None)}
                ondragover={|event: DragEvent| DRAGGED.get().iter().for_each(|_| event.prevent_default())}
                {ondrop}
                onkeydown={self.on_key(at)}
            >
                { button("demonstration-select", content).class("borderless").title(name)
                    .on_click(on_click(self.page, EditorEvent::Select(row))) }
                if is_selected {
                    { tool(Icon::Up, say("Move up (Alt-\u{2191})"), "demonstration-up", self.move_event(row, -1)) }
                    { tool(Icon::Down, say("Move down (Alt-\u{2193})"), "demonstration-down", self.move_event(row, 1)) }
                    { tool(Icon::Close, say("Delete"), "demonstration-delete", Some(EditorEvent::Edit(Edit::Delete))) }
                }
            </li>
        }
    }
}

/// The focus stays with the selected row.
fn send_and_focus(page: &ActivityHandle, event: EditorEvent) {
    send(page, event);
    Timeout::new(50, || focus(element_by_selector(SELECTED))).forget();
}

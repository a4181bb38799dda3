//! The cheat sheet dialog: search by task, and click a command to insert it at the prompt.

use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::activity::workbench::terminal::TerminalEvent;
use crate::app::controller::Controller;
use crate::app::controller::handle::ControllerHandle;
use crate::browser::dom::{field_value, focus};
use crate::browser::language::{current_language, fill, fill_plural, say};
use crate::terminal::cheat_sheet::{Cell, CheatSheetState, Row, TOOLS, command_line, parse};
use crate::widgets::modal::Modal;
use crate::widgets::text::render_command_line;
use crate::widgets::{callback, use_watch};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) open: bool,
    pub(crate) cheats: Rc<CheatSheetState>,
}

#[component]
pub(crate) fn CheatSheet(props: &Props) -> Html {
    let search = use_state(String::new);
    let field = use_node_ref();
    use_watch(props.open, field.clone(), move |open, field| focus(field.cast().filter(|_| *open)));
    let oninput = callback!([search], move |event: InputEvent| search.set(field_value(&event)));
    let (rows, words) = match &*props.cheats {
        _ if !props.open => (Vec::new(), String::new()),
        CheatSheetState::Loaded(all) => search_rows(all, &search),
        CheatSheetState::Failed(text) => {
            (Vec::new(), fill("The cheat sheet could not be loaded: {0}", &[text]))
        }
        CheatSheetState::NotLoaded | CheatSheetState::Loading => {
            (Vec::new(), fill("Loading\u{2026}", &[]))
        }
    };
    html! {
        <Modal
            class="cheats-dialog"
            on_close={props.controller.close_dialog_callback()}
            open={props.open}
            title={say("Cheat sheet")}
        >
            <div class="cheat-search">
                <input
                    ref={field}
                    type="search"
                    data-testid="cheats-search"
                    aria-label={say("Search the cheat sheet")}
                    placeholder={say("Search: watch, backup, lease, ls")}
                    value={(*search).clone()}
                    {oninput}
                />
                <span class="hint" role="status">{ words }</span>
            </div>
            <table class="cheats" data-testid="cheats" hidden={rows.is_empty()}>
                <thead>
                    <tr>
                        <th scope="col">{ say("Task") }</th>
                        {
                            for TOOLS.iter().map(|tool| {
                                html! { <th key={*tool} scope="col" translate="no">{ *tool }</th> }
                            })
                        }
                    </tr>
                </thead>
                <tbody>
                    { for rows.iter().enumerate().flat_map(|(at, row)| render_row(props, &rows, at, row)) }
                </tbody>
            </table>
            <p class="hint">
                {
                    say("Click a command to insert it in the terminal, then press Enter. v2 \
                        commands are prefixed with ETCDCTL_API=2.")
                }
            </p>
        </Modal>
    }
}

fn search_rows<'a>(all: &'a [Row], search: &str) -> (Vec<&'a Row>, String) {
    let rows: Vec<&Row> = all.iter().filter(|row| row.matches(search)).collect();
    let words = match rows.len() {
        0 => fill("No matches. Try a single word, such as put or member.", &[]),
        n => fill_plural(n as u64, "{0} task", "{0} tasks"),
    };
    (rows, words)
}

/// Renders a row, preceded by a heading if it is the first of its topic.
fn render_row(props: &Props, rows: &[&Row], at: usize, row: &Row) -> Vec<Html> {
    let mut views = Vec::with_capacity(2);
    if at == 0 || rows[at - 1].topic != row.topic {
        views.push(html! {
            <tr key={row.topic.clone()} class="topic">
                <th colspan="4" scope="colgroup">{ current_language().say(&row.topic) }</th>
            </tr>
        });
    }
    views.push(html! {
        <tr key={format!("{} {}", row.topic, row.task)}>
            <th scope="row">{ current_language().say(&row.task) }</th>
            { for row.cells.iter().enumerate().map(|(tool, cell)| html! {
                <td key={tool} data-tool={TOOLS[tool]}>{ render_command(props, tool, cell) }</td>
            }) }
        </tr>
    });
    views
}

fn render_command(props: &Props, tool: usize, cell: &Cell) -> Html {
    match cell {
        Cell::None(reason) => {
            html! { <span key="none" class="none">{ current_language().say(reason) }</span> }
        }
        Cell::Command(command) => html! {
            <button
                key="command"
                class="cheat machine"
                title={say("Insert in the terminal")}
                onclick={props.controller.event_callback(TerminalEvent::Insert(command_line(tool, command)))}
            >
                <span translate="no">{ render_command_line(command) }</span>
            </button>
        },
    }
}

/// Opens the cheat sheet; its text is fetched the first time.
pub(crate) fn open_cheat_sheet(controller: &Rc<Controller>) {
    controller.dispatch(PageEvent::Open(Dialog::CheatSheet));
    let wanted = matches!(
        *controller.state().page.cheat_sheet,
        CheatSheetState::NotLoaded | CheatSheetState::Failed(_)
    );
    if wanted {
        controller.dispatch(PageEvent::CheatSheet(CheatSheetState::Loading));
        let controller = Rc::clone(controller);
        crate::browser::fetch::fetch("fetchCheats", None, move |text| {
            let rows = text.map(|it| parse(&it.as_string().unwrap_or_default()));
            let cheats = rows.map_or_else(CheatSheetState::Failed, CheatSheetState::Loaded);
            controller.dispatch(PageEvent::CheatSheet(cheats));
        });
    }
}

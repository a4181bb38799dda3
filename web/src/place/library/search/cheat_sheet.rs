//! The cheat sheet: v2, v3 and etcdutl side by side. A click inserts a command at the prompt.

use super::answers::{Loaded, use_answers};
use crate::activity::handle::ActivityHandle;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::browser::language::{fill, say};
use crate::widgets::button::plain_button;
use crate::widgets::modal::Modal;
use crate::widgets::render_if;
use crate::widgets::text::{render_code_spans, render_command_line};
use flag_table::Program;
use look_up::commands::{PROGRAMS, Task};
use yew::prelude::*;

pub(super) fn render(page: &ActivityHandle, open: bool) -> Html {
    html! {
        <Modal class="cheats-dialog" on_close={page.close_dialog_callback()} {open} title={say("Cheat sheet")}>
            { render_if(open, || html! { <Sheet page={page.clone()} /> }) }
        </Modal>
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    page: ActivityHandle,
}

#[component]
fn Sheet(Props { page }: &Props) -> Html {
    let loaded = match use_answers() {
        Ok(loaded) => loaded,
        Err(text) => return html! { <p class="hint" role="status">{ text }</p> },
    };
    let heading = |text: String| html! { <tr class="topic"><th colspan="4" scope="colgroup">{ text }</th></tr> };
    let topic = |tasks: &[Task]| {
        let rows = tasks.iter().map(|task| render_task(page, &loaded, task));
        [heading(loaded.say(&tasks[0].topic))].into_iter().chain(rows).collect::<Html>()
    };
    let flags =
        flag_table::parse(&loaded.answers.flag_table, Program::Etcdctl).into_iter().map(|flag| {
            html! {
                <tr>
                    <th scope="row"><code translate="no">{ format!("--{}", flag.name) }</code></th>
                    <td colspan="3">{ render_code_spans(&loaded.say(flag.meaning)) }</td>
                </tr>
            }
        });
    html! {
        <>
            <p class="hint">
                {
                    say("Click a command to insert it in the terminal, then press Enter. v2 \
                        commands are prefixed with ETCDCTL_API=2.")
                }
            </p>
            <table class="cheats" data-testid="cheats">
                <thead>
                    <tr>
                        <th scope="col">{ say("Task") }</th>
                        { for PROGRAMS.map(|it| html! { <th scope="col" translate="no">{ it }</th> }) }
                    </tr>
                </thead>
                <tbody>
                    { for loaded.answers.tasks.chunk_by(|a, b| a.topic == b.topic).map(topic) }
                    { heading(fill("Flags of every v3 command", &[])) }
                    { for flags }
                </tbody>
            </table>
        </>
    }
}

fn render_task(page: &ActivityHandle, loaded: &Loaded, task: &Task) -> Html {
    let cell = |(at, cell): (usize, &Result<String, String>)| {
        let content = match cell {
            Err(reason) => html! { <span class="none">{ loaded.say(reason) }</span> },
            Ok(command) => {
                // Not every release defaults to v2.
                let program = if at == 0 { "ETCDCTL_API=2 etcdctl " } else { "etcdctl " };
                plain_button(html! { <span translate="no">{ render_command_line(command) }</span> })
                    .class("cheat machine")
                    .title(say("Insert in the terminal"))
                    .on_click(
                        page.callback(TerminalEvent::Insert(command.replace("etcdctl ", program))),
                    )
            }
        };
        html! { <td data-tool={PROGRAMS[at]}>{ content }</td> }
    };
    html! {
        <tr>
            <th scope="row">{ loaded.say(&task.title) }</th>
            { for task.commands.iter().enumerate().map(cell) }
        </tr>
    }
}

//! One command in the terminal: its line, its output and its exit status.

use super::tip::{render_tips, render_withheld_tip};
use crate::browser::files::copy_or_select;
use crate::browser::language::{fill, say};
use crate::session::why_button::render_why_button;
use crate::terminal::console::{
    Block, CLIENT_WARNING, Kind, Piece, binary, has_failed, status_items,
};
use crate::terminal::{TerminalHandle, TerminalRequest};
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, Selection, use_extras};
use crate::widgets::size::SizeObserver;
use crate::widgets::{capture, keep, use_watch};
use editor::table;
use std::rc::Rc;
use web_sys::Element;
use why_data::Question;
use yew::prelude::*;

/// Output with more lines than this gets a copy button.
const COPY_LINES: usize = 30;
/// A script run by a click or a scene is collapsed if it has more lines than this.
const UNFOLDED_LINES_MAX: usize = 3;
/// A command line is truncated to this many characters for display.
const LINE_CHARS_MAX: usize = 2000;
/// In larger output, binary characters are not marked one run at a time, which needs many elements.
const MARKED_BYTES_MAX: usize = 64 * 1024;

/// A turned table shows this many rows side by side, and is offered for at most that many.
const TURNED_COLUMNS: usize = 3;
const TURNED_ROWS_MAX: usize = 300;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) terminal: TerminalHandle,
    pub(crate) block: Rc<Block>,
    pub(crate) shows_tips: bool,
    /// Its tips would solve the task, so they wait for a click.
    pub(crate) withholds_tips: bool,
    pub(crate) is_newest: bool,
    /// The line waits for an earlier command to end.
    pub(crate) is_queued: bool,
    /// The number of bytes at the end of the output that the input line shows as its prompt.
    pub(crate) prompt_bytes: usize,
}

#[component]
pub(crate) fn BlockView(props: &Props) -> Html {
    let block = &props.block;
    let class = classes!(
        "block",
        block.is_echo.then_some("echo"),
        has_failed(block).then_some("failed"),
        block.is_help().then_some("help"),
    );
    let code = block.exit_code.map_or_else(String::new, |code| code.to_string());
    let dropped = block.output.dropped_lines;
    let output = block.output.is_table().then_some("table");
    let last_piece = block.output.pieces.last().map(|piece| piece.id);
    let pre = use_node_ref();
    let is_wide = use_state_eq(|| false);
    let is_turned = use_state(|| false);
    let extras = use_extras();
    let watched = (block.output.bytes, output);
    use_watch(watched, (pre.clone(), is_wide.setter()), move |(_, table), (pre, is_wide)| {
        let measure = capture!([pre], move || measure_table(&pre, &is_wide));
        keep(table.map(|_| SizeObserver::new(&[&pre], measure)))
    });
    let text = if *is_wide && output.is_some() { block.output.stdout() } else { String::new() };
    let table = table::parse(&text).filter(|it| it.rows.len() <= TURNED_ROWS_MAX);
    let turn = capture!([is_turned], move |_| is_turned.set(!*is_turned));
    html! {
        <li {class} data-code={code}>
            { render_command(block, props.is_queued) }
            { for block.continuation_lines.iter().enumerate().map(|(index, line)| html! {
                <div key={index} class="command" hidden={block.is_cleared}>
                    <span class="prompt">{ "> " }</span>
                    <span class="typed" translate="no">{ truncate_line(line) }</span>
                </div>
            }) }
            <div translate="no">
                { for block.started_jobs.iter().map(|(number, pid)| html! {
                    <div data-testid="job-notice">{ format!("[{number}] {pid}") }</div>
                }) }
            </div>
            <p class="dropped" hidden={dropped == 0}>
                { fill("{0} earlier lines were discarded.", &[&dropped]) }
            </p>
            <pre
                ref={pre.clone()}
                class={classes!(output, (*is_turned && table.is_some()).then_some("turned"))}
                translate="no"
                hidden={block.output.is_empty()}
            >
                { for block.output.pieces.iter().map(|piece| html! {
                    <PieceView
                        key={piece.id}
                        piece={piece.clone()}
                        source={describe_source(block, piece)}
                        marks_binary={block.output.bytes <= MARKED_BYTES_MAX}
                        hidden_bytes={if last_piece == Some(piece.id) { props.prompt_bytes } else { 0 }}
                    />
                }) }
            </pre>
            if let Some(table) = table {
                if *is_turned { { render_turned_table(&table) } }
                { button("turn-table", say(if *is_turned { "Show as printed" } else { "Show all columns" }))
                    .class("link-like").on_click(turn) }
            }
            { render_status(props, &extras) }
            if props.shows_tips && props.withholds_tips {
                { render_withheld_tip(&props.terminal, props.is_newest) }
            } else {
                { render_tips(&props.terminal, if props.shows_tips { &block.tips } else { &[] }, props.is_newest) }
            }
            { render_copy_button(props, pre) }
        </li>
    }
}

/// The table with its headings down the left, in parts that are narrow enough for any pane.
fn render_turned_table(table: &table::Table<'_>) -> Html {
    let part = |rows: &[Vec<&str>]| {
        let line = |(at, heading): (usize, &&str)| {
            html! {
                <tr>
                    <th scope="row">{ *heading }</th>
                    { for rows.iter().map(|row| html! { <td>{ row[at] }</td> }) }
                </tr>
            }
        };
        html! {
            <table class="turned-table" translate="no" data-testid="turned-table">
                <tbody>{ for table.headings.iter().enumerate().map(line) }</tbody>
            </table>
        }
    };
    table.rows.chunks(TURNED_COLUMNS).map(part).collect()
}

/// Notes whether a table is wider than the pane. If so, it becomes focusable, so that it can be
/// scrolled with the keyboard.
fn measure_table(pre: &NodeRef, is_wide: &UseStateSetter<bool>) {
    let pre = pre
        .cast::<Element>()
        .filter(|it| it.client_width() > 0 && !it.class_name().contains("turned"));
    let Some(pre) = pre else { return };
    is_wide.set(pre.scroll_width() > pre.client_width());
    if pre.scroll_width() <= pre.client_width() {
        return pre.remove_attribute("tabindex").unwrap_or_default();
    }
    let label = say("Table");
    for (name, value) in [("tabindex", "0"), ("role", "group"), ("aria-label", &*label)] {
        // The attribute names are valid, so this cannot fail.
        pre.set_attribute(name, value).unwrap_or_default();
    }
}

fn render_command(block: &Block, is_queued: bool) -> Html {
    let times = if block.repeat_count > 1 {
        format!(" \u{d7}{}", block.repeat_count)
    } else {
        String::new()
    };
    let typed = html! { <span class="typed" translate="no">{ truncate_line(&block.line) }</span> };
    let lines = block.line.lines().count();
    let explains_job = !block.is_typed && block.starts_job();
    let note = if is_queued {
        Some(say("waits for the running command"))
    } else {
        block.is_discarded.then(|| say("did not run"))
    };
    html! {
        <div
            class="command"
            hidden={block.is_cleared}
            data-queued={note}
            data-job={explains_job.then(|| say("& runs it in the background"))}
        >
            <span class="prompt" translate="no">{ &block.prompt }</span>
            if block.is_echo && lines > UNFOLDED_LINES_MAX {
                <details data-testid="script">
                    <summary>{ fill("Show script ({0} lines)", &[&lines]) }</summary>
                    { typed }
                </details>
            } else {
                { typed }
            }
            <span class="times">{ times }</span>
        </div>
    }
}

/// Truncates a very long line, which would otherwise fill the terminal.
fn truncate_line(line: &str) -> String {
    match line.char_indices().nth(LINE_CHARS_MAX) {
        None => line.to_owned(),
        Some((at, _)) => fill("{0}\u{2026} ({1} bytes)", &[&&line[..at], &line.len()]),
    }
}

/// The label above a job's output, which would otherwise pass for that of the block's command.
fn describe_source(block: &Block, piece: &Piece) -> Option<String> {
    let (_, lines) = block.job_output.as_ref().filter(|(id, _)| *id == piece.id)?;
    Some(match &lines[..] {
        [line] => fill("From the background job: {0}", &[line]),
        _ => fill("From one of the background jobs: {0}", &[&lines.join(" \u{b7} ")]),
    })
}

#[derive(Properties, PartialEq)]
struct PieceProps {
    piece: Rc<Piece>,
    source: Option<String>,
    marks_binary: bool,
    hidden_bytes: usize,
}

#[component]
fn PieceView(props: &PieceProps) -> Html {
    let piece = &props.piece;
    let is_stderr = piece.kind == Kind::Stderr;
    let class = classes!(
        "piece",
        piece.has_predictable_height().then_some("even"),
        is_stderr.then_some("stderr")
    );
    let (text, hidden) = piece.text.split_at(piece.text.len() - props.hidden_bytes);
    let runs: Html = if is_stderr && text.contains(CLIENT_WARNING) && props.marks_binary {
        text.split_inclusive('\n').map(render_log_line).collect()
    } else if props.marks_binary {
        binary::split_runs(text).map(|text| render_text_run(text, "binary")).collect()
    } else {
        render_text_run(text, "")
    };
    html! {
        <span {class} data-source={props.source.clone()}>
            { runs }<span hidden=true>{ hidden }</span>
        </span>
    }
}

/// Folds the client's warning to one line until it is clicked. All of its text stays in the document.
fn render_log_line(line: &str) -> Html {
    match line.strip_suffix('\n').filter(|line| line.starts_with(CLIENT_WARNING)) {
        Some(text) => {
            html! { <><span class="folded" tabindex="-1"><bdi dir="ltr">{ text }</bdi></span>{ "\n" }</> }
        }
        None => render_text_run(line, ""),
    }
}

/// Text with binary characters is drawn with dots, and stays unchanged in the document.
fn render_text_run(text: &str, class: &'static str) -> Html {
    if binary::has_binary(text) {
        html! {
            <span {class} data-dots={binary::replace_with_dots(text)}>
                <span hidden=true>{ text }</span>
            </span>
        }
    } else {
        crate::widgets::cells::render_cells(text)
    }
}

/// The status line. Unless the command failed, it appears only while its marker is hovered or
/// focused. Only the newest marker is a tab stop, so that Tab does not visit hundreds of them.
fn render_status(props: &Props, extras: &Selection) -> Html {
    let mut facts = status_items(&props.block);
    let has_failed = has_failed(&props.block);
    if !extras.has(Extra::CommandFacts) {
        facts.truncate(usize::from(has_failed));
    } else if has_failed && !extras.has(Extra::Details) {
        facts.retain(|(class, _)| !["revision", "endpoint", "leader", "time"].contains(class));
    }
    let on_request = !facts.is_empty() && !has_failed;
    html! {
        <div
            class={on_request.then_some("on-request")}
            role={on_request.then_some("note")}
            tabindex={on_request.then_some(if props.is_newest { "0" } else { "-1" })}
            data-testid="strip-marker"
        >
            <div class="strip" data-testid="strip" hidden={facts.is_empty()}>
                { for facts.iter().map(|(class, text)| html! {
                    <span class={*class}>{ text }</span>
                }) }
                {
                    for question_about(&props.block).map(|it| {
                        render_why_button(
                            &props.terminal.session(),
                            it,
                            "why-command",
                            props.is_newest,
                        )
                    })
                }
            </div>
        </div>
    }
}

/// The question for a command that called etcd or found nothing, or for the failure of a program that
/// operates a cluster.
pub(super) fn question_about(block: &Block) -> Option<Question> {
    const OPERATORS: [&str; 7] =
        ["etcdctl", "etcdutl", "etcd ", "kubectl", "kubeadm", "systemctl", "curl"];
    let after = block.after.as_ref()?;
    let names = |program: &str| block.line.contains(program);
    let is_kubectl = names("kubectl") || block.line.starts_with("k ");
    let is_offered = match block.exit_code? {
        0 if is_kubectl => block.output.line_count() == 1 && names(" get "),
        0 => names("etcdctl") && after.last_call.is_some() || names("snapshot restore"),
        _ => is_kubectl || OPERATORS.into_iter().any(names) || after.last_call.is_some(),
    };
    let began_us = after.time_us.saturating_sub(after.took_us);
    let text = block.line.clone();
    is_offered.then_some(Question::Command { text, began_us, ended_us: after.time_us })
}

fn render_copy_button(props: &Props, pre: NodeRef) -> Html {
    let lines = props.block.output.line_count();
    button("copy-output", fill("Copy all {0} lines", &[&lines]))
        .class("link-like")
        .hidden(lines < COPY_LINES)
        .on_click(copy_callback(props, pre))
}

fn copy_callback(props: &Props, pre: NodeRef) -> Callback<MouseEvent> {
    let terminal = props.terminal.clone();
    let block = props.block.clone();
    Callback::from(move |event: MouseEvent| {
        event.stop_propagation();
        let terminal = terminal.clone();
        copy_or_select(&block.output.text(), pre.cast(), &event, move |message| {
            terminal.request(TerminalRequest::Announce(message));
        });
    })
}

//! The value inspector's History tab: the writes to a key, and the path of one of them from its
//! client to the quorum and on to the watchers.

use super::RegistryController;
use super::write_log::{render_verb_label, render_writer_chip};
use crate::browser::language::{current_language, fill, say};
use crate::views::registry::Registry;
use crate::widgets::size::use_size;
use crate::widgets::text::render_code_spans;
use draw::registry::writes::{watchers, writer_label};
use draw::wording::{format_bytes, format_duration};
use primitives::texts;
use web_sys::Element;
use world_view::kubernetes::{WriteKind, WriteView};
use yew::prelude::*;

/// The maximum number of writes listed.
const WRITES_MAX: usize = 20;

pub(super) fn render_history(key: &str, registry: &Registry, panel: &RegistryController) -> Html {
    let own = registry.server.writes.iter().rev().filter(|write| write.key == key);
    let mut writes: Vec<&WriteView> = own.take(WRITES_MAX).collect();
    let is_missing = |it: &&WriteView| writes.iter().all(|own| own.revision != it.revision);
    let missing = registry.write.as_ref().filter(is_missing);
    writes.extend(missing);
    let Some(open) = registry.write.as_ref().or(writes.first().copied()) else {
        return html! {
            <p class="hint">{ say("The write log has no recent write to this key.") }</p>
        };
    };
    let step = |(delay, text): &(String, String)| {
        html! { <li><span class="muted">{ delay }</span>{ render_code_spans(text) }</li> }
    };
    let item = |write: &WriteView| {
        let is_open = write.revision == open.revision;
        let chosen = write.clone();
        let onclick =
            panel.update_callback(move |it, _: MouseEvent| it.select_write(chosen.clone()));
        html! {
            <li key={write.revision}>
                <button aria-expanded={is_open.to_string()} {onclick}>
                    <span class="write-revision">{ write.revision }</span>
                    { render_verb_label(write.kind) }
                    { render_writer_chip(write, None) }
                </button>
                if is_open {
                    <ol class="write-path" data-testid="way">
                        { for describe_write_steps(write, registry, panel).iter().map(step) }
                    </ol>
                }
            </li>
        }
    };
    html! {
        <WriteList open={open.revision}>{ for writes.iter().map(|write| item(write)) }</WriteList>
    }
}

#[derive(Properties, PartialEq)]
struct ListProps {
    /// The revision of the write whose path is shown.
    open: i64,
    children: Html,
}

/// The list of writes. It scrolls to the open one.
#[component]
fn WriteList(props: &ListProps) -> Html {
    let list = use_node_ref();
    let is_shown = use_size(&list).0 > 0;
    use_effect_with((list.clone(), props.open, is_shown), |(list, ..)| {
        let scroll = |list: Element| {
            let open = list.query_selector("[aria-expanded=true]").ok()??;
            let top = open.get_bounding_client_rect().top() - list.get_bounding_client_rect().top();
            list.parent_element()?.set_scroll_top(top as i32);
            Some(())
        };
        list.cast().and_then(scroll);
    });
    html! { <ol ref={list} class="history">{ props.children.clone() }</ol> }
}

/// The steps of a write: each one's delay since the request, and its text.
fn describe_write_steps(
    write: &WriteView,
    registry: &Registry,
    panel: &RegistryController,
) -> Vec<(String, String)> {
    let delay = |us: u64| match us.saturating_sub(write.received_us) {
        0 => String::new(),
        us => format!("+{}", format_duration(us)),
    };
    let writer = writer_label(write, &current_language());
    let request = &write.request;
    let first = match () {
        () if write.program.is_empty() => {
            fill("A client writes directly to etcd, bypassing the API server.", &[])
        }
        () if request.is_empty() => fill("The API server makes this write itself.", &[]),
        () if write.user.is_empty() => fill("{0} calls the API server: `{1}`", &[&writer, request]),
        () => fill("{0} calls the API server as {1}: `{2}`", &[&writer, &write.user, request]),
    };
    let mut steps = vec![(String::new(), first)];
    if !write.program.is_empty() {
        let text = texts(match write.kind {
            WriteKind::Create => {
                "The API server encodes the object ({0}) and asks etcd to put it if the key does not exist."
            }
            WriteKind::Update => {
                "The API server encodes the object ({0}) and asks etcd to put it if the key is unchanged."
            }
            WriteKind::Delete => "The API server asks etcd to delete the key if it is unchanged.",
        });
        steps.push((delay(write.sent_us), fill(text, &[&format_bytes(write.bytes)])));
    }
    let committed = texts(match panel.session.state().frame.members.len() {
        1 => "etcd has the write on disk. It is committed as revision {0}.",
        _ => "A quorum has the write on disk. It is committed as revision {0}.",
    });
    steps.push((delay(write.written_us), fill(committed, &[&write.revision])));
    let watchers = watchers(&registry.server, &write.key, &current_language());
    if !watchers.is_empty() {
        steps.push((
            String::new(),
            fill("These clients watch the resource: {0}.", &[&watchers.join(", ")]),
        ));
    }
    steps
}

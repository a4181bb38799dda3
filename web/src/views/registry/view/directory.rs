//! The inspector's content while no key is selected: facts about the selected directory, or else an
//! explanation of the key layout.

use super::ExplorerHandle;
use crate::browser::language::{current_language, fill, say};
use crate::widgets::button::plain_button;
use crate::widgets::extras::{Extra, render_extra};
use crate::widgets::text::render_code_spans;
use draw::registry::explorer::{Action, Explorer, Node};
use draw::registry::resources::{Category, note_for_key};
use draw::registry::{ROOT, format_count};
use draw::wording;
use primitives::{plural, texts};
use yew::prelude::*;

const EXAMPLE: &str = "kubectl create deployment web \\\n  --image=nginx --replicas=3";

/// Directories that show each form of key, with an explanation.
const KEY_FORMS: [(&str, &str); 5] = [
    ("pods", texts("Most objects belong to a namespace.")),
    ("minions", texts("Nodes (once called minions) are cluster-scoped.")),
    ("services/specs", texts("Services. Their Endpoints are in `services/endpoints`.")),
    ("apiregistration.k8s.io", texts("Starts with its API group, like custom resources.")),
    ("masterleases", texts("Not API objects: one key per running API server.")),
];

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) explorer: ExplorerHandle,
    /// The squares of a running cluster are shown.
    #[prop_or_default]
    pub(super) has_squares: bool,
}

#[component]
pub(super) fn Directory(Props { explorer: handle, has_squares }: &Props) -> Html {
    let explorer = handle.state.borrow();
    match explorer.selected.as_ref().filter(|node| node.path != ROOT.as_bytes()) {
        _ if *has_squares => render_invitation(),
        Some(node) => render_facts(node, &explorer),
        None if explorer.all_keys().entries_with_prefix(ROOT.as_bytes()).is_empty()
            && explorer.has_all_keys() =>
        {
            render_facts(&Node::directory(b""), &explorer)
        }
        None => render_key_layout(&explorer, handle),
    }
}

fn render_invitation() -> Html {
    html! {
        <div class="inspected" data-testid="registry-invitation">
            <h2 class="plain">{ say("Follow one command") }</h2>
            <p>
                { render_code_spans(&say("Each object is one key under `/registry`. Select a key to see its value.")) }
            </p>
            { render_extra(Extra::Answers, html! {
                <>
                    <p>
                        {
                            say("Run a command that changes something, and its writes are listed here, \
                                step by step. For example:")
                        }
                    </p>
                    <pre class="range-request" translate="no">{ EXAMPLE }</pre>
                </>
            }) }
            { render_extra(Extra::Details, html! {
                <p class="hint">
                    {
                        say("The squares that light up by themselves are leases: the heartbeats of the \
                            nodes and the control plane.")
                    }
                </p>
            }) }
        </div>
    }
}

/// A directory's path followed by placeholders for the rest of its keys.
fn render_key_pattern(shown: &str, directory: &[u8], explorer: &Explorer) -> Html {
    let placeholder =
        |part: &&'static str| html! { <><wbr />{ format!("/\u{2039}{}\u{203a}", say(part)) }</> };
    html! {
        <>
            <span translate="no">{ shown.trim_end_matches('/') }</span>
            <span class="muted">
                { for explorer.key_placeholders(directory).iter().map(placeholder) }
            </span>
        </>
    }
}

fn render_key_layout(explorer: &Explorer, handle: &ExplorerHandle) -> Html {
    let form = |(directory, text): (&str, &'static str)| {
        let path = format!("{ROOT}{directory}/");
        let node = Node::directory(path.as_bytes());
        let exists = !explorer.all_keys().entries_with_prefix(&node.path).is_empty();
        exists.then(|| {
            html! {
                <li key={directory} class={Category::for_path(&path).class()}>
                    { plain_button(render_key_pattern(directory, path.as_bytes(), explorer))
                        .on_click(handle.action_callback(Action::Zoom(node))) }
                    <p class="hint">{ render_code_spans(&say(text)) }</p>
                </li>
            }
        })
    };
    html! {
        <div class="inspected" data-testid="registry-layout">
            <h2 class="plain">{ say("How Kubernetes names its keys") }</h2>
            <p class="hint">
                { render_code_spans(&say("Each object is one key under `/registry`. Select a key to see its value.")) }
            </p>
            { render_extra(Extra::Answers, html! {
                <ul class="key-forms">{ for KEY_FORMS.into_iter().filter_map(form) }</ul>
            }) }
        </div>
    }
}

fn render_facts(node: &Node, explorer: &Explorer) -> Html {
    let path = draw::byte_text::display_key(&node.path);
    let title = if path.is_empty() { node.label(&current_language()) } else { path.clone() };
    let totals = explorer.all_keys().totals(explorer.all_keys().directory(&node.path));
    let category = Category::for_path(&path);
    let mut ends = (ROOT.len()..node.path.len()).rev().filter(|at| node.path[*at] == b'/');
    let note = ends.find_map(|end| note_for_key(&node.path[..=end]));
    let writes = plural(totals.versions, "{0} revision", "{0} revisions");
    html! {
        <div class="inspected" data-testid="registry-directory" data-figure="">
            <h2>{ render_key_pattern(&title, &node.path, explorer) }</h2>
            <p class="chips">
                <span
                    class={classes!("chip", "tinted", category.class())}
                    hidden={!path.starts_with(ROOT)}
                >
                    { say(category.title()) }
                </span>
                <span class="chip">
                    { fill(plural(totals.keys, "{0} key", "{0} keys"), &[&format_count(totals.keys)]) }
                </span>
                <span class="chip">{ wording::format_bytes(totals.bytes) }</span>
                <span class="chip">{ fill(writes, &[&format_count(totals.versions)]) }</span>
            </p>
            <p hidden={note.is_none()}>{ note.map(|note| format!("{}.", say(note))) }</p>
            <p class="hint">
                { say("etcd has no directories. These keys only share a prefix, and one range request lists them:") }
            </p>
            </div>
    }
}

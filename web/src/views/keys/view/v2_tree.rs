//! The v2 store as a tree of directories, beside the v3 keys.

use crate::browser::language::{fill, say};
use draw::wording::ellipsise;
use store_report::NodeView;
use yew::prelude::*;

const NODES_MAX: usize = 200;
const VALUE_CHARS_MAX: usize = 80;

/// The node's name, indented by its depth.
fn label(node: &NodeView) -> String {
    let (parent, name) = node.key.rsplit_once('/').unwrap_or_default();
    let indent = "  ".repeat(parent.matches('/').count());
    format!("{indent}\u{2514} {name}{}", if node.value.is_none() { "/" } else { "" })
}

pub(super) fn render(nodes: &[NodeView]) -> Html {
    let row = |node: &NodeView| {
        html! {
            <li key={node.key.clone()} data-key={node.key.clone()}>
                <code translate="no">{ label(node) }</code>
                <code translate="no">
                    { node.value.as_deref().map(|it| ellipsise(it, VALUE_CHARS_MAX).to_string()) }
                </code>
                <span class="hint" hidden={!node.has_ttl}>{ say("expires") }</span>
            </li>
        }
    };
    let more = nodes.len().saturating_sub(NODES_MAX);
    html! {
        <>
            <h3>{ say("v2 store") }{ " " }<span>{ say("a tree of directories") }</span></h3>
            <div class="v2-tree" data-figure="" role="group" aria-label={say("v2 store")} tabindex="0">
                <code>{ "/" }</code>
                <ul>{ for nodes.iter().take(NODES_MAX).map(row) }</ul>
                <p class="hint" hidden={more == 0}>{ fill("{0} more", &[&more]) }</p>
            </div>
        </>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_indented_below_its_directory() {
        let node = |key: &str, value: Option<&str>| {
            label(&NodeView {
                key: key.into(),
                value: value.map(Into::into),
                ..NodeView::default()
            })
        };
        assert_eq!(node("/locks", None), "\u{2514} locks/");
        assert_eq!(node("/locks/db", Some("")), "  \u{2514} db");
    }
}

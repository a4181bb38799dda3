//! An object's YAML, scrolled to the lines that its last write changed.

use crate::browser::language::fill;
use draw::registry::yaml::{LineStyle, sections};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The height of the lines that stay in view above a change, in pixels.
const CONTEXT_PX: i32 = 40;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) yaml: AttrValue,
    /// Empty if there was none, or it is unknown.
    pub(super) previous: AttrValue,
}

/// Its parent scrolls, and must be positioned.
#[component]
pub(super) fn Yaml(props: &Props) -> Html {
    let node = use_node_ref();
    let is_unfolded = use_state_eq(|| false);
    let parts = use_memo((props.yaml.clone(), props.previous.clone()), |(yaml, previous)| {
        sections(yaml, previous)
    });
    // Only once, so that an object that keeps changing can be read.
    use_effect_with((node.clone(), !props.previous.is_empty()), |(node, _)| {
        let scroll = |text: Element| {
            let change = text.query_selector("mark").ok()??.dyn_into::<HtmlElement>().ok()?;
            text.parent_element()?.set_scroll_top(change.offset_top() - CONTEXT_PX);
            Some(())
        };
        node.cast().and_then(scroll);
    });
    let section = |(style, text): &(LineStyle, String)| match style {
        LineStyle::Changed => html! { <mark>{ text }</mark> },
        LineStyle::Folded if !*is_unfolded => {
            let unfold = is_unfolded.setter();
            // The style sheet draws the label, so that the element's text is the whole object.
            let label = fill("{0} lines", &[&text.lines().count()]);
            html! {
                <>
                    <button
                        class="link-like yaml-fold"
                        aria-label={label}
                        onclick={move |_| unfold.set(true)}
                    />
                    <span hidden=true>{ text }</span>
                </>
            }
        }
        _ => html! { text },
    };
    html! {
        <pre ref={node} class="value-yaml" translate="no" data-testid="letter-yaml">
            { for parts.iter().map(section) }
        </pre>
    }
}

//! A drop-down menu. Module `menus` closes it.

use yew::prelude::*;

/// The items stay in the document while the menu is closed.
pub(crate) fn render_menu(
    testid: &'static str,
    text: AttrValue,
    title: AttrValue,
    items: Html,
) -> Html {
    html! {
        <details class={classes!("menu", format!("of-{testid}"))}>
            <summary {title} data-testid={testid}>{ text }</summary>
            <div class="menu-items">{ items }</div>
        </details>
    }
}

pub(crate) fn render_item(
    testid: &'static str,
    text: AttrValue,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! { <button data-testid={testid} {onclick}>{ text }</button> }
}

/// An item with a tick while it is on.
pub(crate) fn render_switch(
    testid: &'static str,
    text: AttrValue,
    is_on: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! { <button aria-pressed={is_on.to_string()} data-testid={testid} {onclick}>{ text }</button> }
}

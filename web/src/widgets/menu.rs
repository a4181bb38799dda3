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

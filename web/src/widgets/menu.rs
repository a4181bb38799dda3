//! A drop-down menu. Module `menus` closes it.

use yew::prelude::*;

/// The items stay in the document while the menu is closed.
pub(crate) fn render_menu(
    testid: &'static str,
    text: AttrValue,
    title: AttrValue,
    items: Html,
) -> Html {
    render_menu_with_class(None, testid, text, title, items)
}

pub(crate) fn render_menu_with_class(
    class: Option<&'static str>,
    testid: &'static str,
    text: AttrValue,
    title: AttrValue,
    items: Html,
) -> Html {
    html! {
        <details class={classes!("menu", class)}>
            <summary {title} data-testid={testid}>{ text }</summary>
            <div class="menu-items">{ items }</div>
        </details>
    }
}

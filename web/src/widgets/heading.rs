//! The headline of a view that has the whole stage.

use super::extras::{Extra, render_extra};
use yew::prelude::*;

/// `tools` go beside it.
pub(crate) fn render_heading(testid: &'static str, text: &str, is_bad: bool, tools: Html) -> Html {
    let heading = html! {
        <div class="view-heading">
            <h2 class={is_bad.then_some("bad")} data-testid={testid}>{ text.to_string() }</h2>
            <div>{ tools }</div>
        </div>
    };
    render_extra(Extra::Sentence, heading)
}

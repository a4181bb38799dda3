//! The Inside tab, whose code is in a wasm module of its own.

pub(super) mod view;

use super::{Download, MODULE, ViewContext};
use yew::prelude::*;

pub(crate) fn render(context: ViewContext<'_>) -> Html {
    match MODULE.get() {
        Some(module) => (module.render)(context),
        None => html! { <Download session={context.session} /> },
    }
}

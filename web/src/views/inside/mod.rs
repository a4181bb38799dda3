//! The Inside tab, and the download of its own wasm module.

mod view;

use super::ViewContext;
use crate::browser::language::say;
use crate::session::handle::{Request, SessionHandle};
use std::cell::Cell;
use yew::platform::spawn_local;
use yew::prelude::*;

type Render = fn(ViewContext<'_>) -> Html;

thread_local! {
    static RENDER: Cell<Option<Render>> = const { Cell::new(None) };
}

/// Code that is reachable only from here goes into `inside.wasm`.
#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(inside)]
fn load() -> Render {
    view::render
}

#[cfg(not(feature = "split"))]
async fn load() -> Render {
    view::render
}

pub(crate) fn render(context: ViewContext<'_>) -> Html {
    match RENDER.get() {
        _ if !context.is_shown => html! { <span hidden=true /> },
        Some(render) => render(context),
        None => html! { <Download session={context.session} /> },
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    session: SessionHandle,
}

#[component]
fn Download(props: &Props) -> Html {
    let session = props.session.clone();
    use_effect_with((), move |()| {
        spawn_local(async move {
            RENDER.set(Some(load().await));
            session.request(Request::Redraw);
        });
    });
    html! { <p class="inside-download" role="status">{ say("Loading the view…") }</p> }
}

//! The Inside tab, and the download of its own wasm module.

mod view;

use crate::page::language::say;
use crate::state::State;
use crate::widgets::ControllerHandle;
use std::cell::Cell;
use yew::platform::spawn_local;
use yew::prelude::*;

type Render = fn(ControllerHandle, &State) -> Html;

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

pub(crate) fn render_inside(controller: ControllerHandle, state: &State) -> Html {
    match RENDER.get() {
        Some(render) => render(controller, state),
        None => html! { <Download {controller} /> },
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    controller: ControllerHandle,
}

#[component]
fn Download(props: &Props) -> Html {
    let controller = props.controller.clone();
    use_effect_with((), move |()| {
        spawn_local(async move {
            RENDER.set(Some(load().await));
            controller.redraw_after_switch();
        });
    });
    html! { <p class="inside-download" role="status">{ say("Loading the view…") }</p> }
}

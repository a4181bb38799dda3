//! The Inside tab: its answers from the lab, and the download of its own wasm module.
//!
//! The answers stay encoded, so that only that module needs the code to decode them.

mod polling;
mod view;

use crate::page::language::say;
use crate::state::State;
use crate::widgets::ControllerHandle;
use std::cell::Cell;
use std::rc::Rc;
use yew::platform::spawn_local;
use yew::prelude::*;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Inside {
    /// The chosen member. If the cluster has none of that name, the first is shown.
    pub(crate) member: String,
    /// Both are empty until the first answer after a seek.
    pub(crate) report: Rc<Vec<u8>>,
    pub(crate) facts: Rc<Vec<u8>>,
    /// The reports from the moments of the request that is being followed.
    pub(crate) visited: Rc<Vec<Vec<u8>>>,
}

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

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
#[wasm_split_helpers::wasm_split(inside, fallible)]
fn load() -> Result<Render, crate::page::lazy::ModuleLoadError> {
    Ok(view::render)
}

#[cfg(not(feature = "split"))]
async fn load() -> Result<Render, crate::page::lazy::ModuleLoadError> {
    Ok(view::render)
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
    let has_failed = use_state_eq(|| false);
    use_effect_with(*has_failed, {
        let controller = props.controller.clone();
        let setter = has_failed.setter();
        move |has_failed| {
            if !has_failed {
                spawn_local(async move {
                    RENDER.set(load().await.ok());
                    setter.set(RENDER.get().is_none());
                    controller.redraw_after_switch();
                });
            }
        }
    });
    let setter = has_failed.setter();
    html! {
        <p class="inside-download" role="status">
            if *has_failed {
                { say("This view could not be downloaded.") }
                <button data-testid="inside-retry" onclick={move |_| setter.set(false)}>{ say("Try again") }</button>
            } else {
                { say("Loading the view…") }
            }
        </p>
    }
}

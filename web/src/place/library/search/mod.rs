//! The search in the header, the cheat sheet and the help on flags. They share their data, and their code
//! is in `inside.wasm`.

mod answers;
mod cards;
mod cheat_sheet;
mod flag_help;
mod results;
mod review;

use super::view::{Listing, Props};
use crate::activity::handle::ActivityHandle;
use crate::activity::state::State;
use crate::activity::workbench::page::Dialog;
use crate::browser::fetch::listen_on_window;
use crate::browser::language::say;
use crate::widgets::on_demand::{split_point, use_on_demand};
use crate::widgets::{ByIdentity, keep};
use std::rc::Rc;
use wasm_bindgen::JsValue;
use yew::prelude::*;

#[derive(Clone, Copy)]
pub(super) struct Search {
    render_results: fn(&Props, Option<&Listing<'_>>) -> Html,
    render_cheat_sheet: fn(&ActivityHandle, bool) -> Html,
    render_flag_help: fn(ByIdentity<JsValue>) -> Html,
}

split_point! {
    fn load_search() -> Search {
        Search {
            render_results: results::render,
            render_cheat_sheet: cheat_sheet::render,
            render_flag_help: flag_help::render,
        }
    }
}

#[hook]
pub(super) fn use_search(is_needed: bool) -> Option<Search> {
    use_on_demand(is_needed, load_search())
}

pub(super) fn render_results(
    search: Option<Search>,
    props: &Props,
    listing: Option<&Listing<'_>>,
) -> Html {
    match search {
        Some(search) => (search.render_results)(props, listing),
        None => html! { <p class="hint">{ say("Loading\u{2026}") }</p> },
    }
}

/// The cheat sheet and the help on flags.
pub(crate) fn render_overlays(page: ActivityHandle, state: &State) -> Html {
    html! { <Overlays {page} has_cheat_sheet={state.page.dialog == Dialog::CheatSheet} /> }
}

#[derive(Properties, PartialEq)]
struct OverlayProps {
    page: ActivityHandle,
    has_cheat_sheet: bool,
}

#[component]
fn Overlays(OverlayProps { page, has_cheat_sheet }: &OverlayProps) -> Html {
    let asked = use_state(|| None);
    let setter = asked.setter();
    use_effect_with((), move |()| {
        keep(listen_on_window("etcdlab-flags", move |it| setter.set(Some(ByIdentity(Rc::new(it))))))
    });

    let Some(search) = use_search(*has_cheat_sheet || asked.is_some()) else {
        return html! { <span hidden=true /> };
    };
    html! {
        <>
            { (search.render_cheat_sheet)(page, *has_cheat_sheet) }
            { (*asked).clone().map(search.render_flag_help) }
        </>
    }
}

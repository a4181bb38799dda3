//! **Print slides**: shows each slide of the presentation, and prints one page for it. The dialog and the
//! pages are in `inside.wasm`.

mod view;

use crate::activity::handle::ActivityHandle;
use crate::activity::state::State;
use crate::activity::workbench::page::Dialog;
use crate::widgets::on_demand::{split_point, use_on_demand};
use yew::prelude::*;

type Render = fn(ActivityHandle) -> Html;

split_point! {
    fn load_slides() -> Render { view::render }
}

#[derive(Properties, PartialEq)]
struct Props {
    page: ActivityHandle,
}

pub(crate) fn render_slides(page: ActivityHandle, state: &State) -> Option<Html> {
    (matches!(state.page.dialog, Dialog::Slides { .. }) && state.slides().is_some())
        .then(|| html! { <Loader {page} /> })
}

#[component]
fn Loader(props: &Props) -> Html {
    let render = use_on_demand(true, load_slides());
    render.map_or_else(|| html! { <span hidden=true /> }, |it| it(props.page.clone()))
}

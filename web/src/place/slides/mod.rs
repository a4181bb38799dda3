//! **Print slides**: plays the open lesson from its start, and prints one page for each slide.
//!
//! The lesson plays in the page's own session, so this works wherever the lesson came from. It
//! uses the temporary branch of "Show me", which leaves the learner's progress and cluster as they were.
//! The dialog and the pages are in `inside.wasm`.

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
    (state.page.dialog == Dialog::Slides).then(|| html! { <Loader {page} /> })
}

#[component]
fn Loader(props: &Props) -> Html {
    let render = use_on_demand(true, load_slides());
    render.map_or_else(|| html! { <span hidden=true /> }, |it| it(props.page.clone()))
}

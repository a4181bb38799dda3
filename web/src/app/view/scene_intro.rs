//! A scene's description, shown at the top of the page until the user closes it.

use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::new_cluster::restart_cluster;
use crate::browser::language::say;
use crate::place::library::view::cards::{render_scene_summary, scene_text};
use crate::widgets::button::button;
use crate::widgets::callback;
use lesson_data::Scene;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) scene: Option<Rc<Scene>>,
    /// Hidden while the user is busy with something else.
    pub(crate) hidden: bool,
}

#[component]
pub(crate) fn SceneIntro(props: &Props) -> Html {
    let read = use_state_eq(String::new);
    let scene = props.scene.as_ref().filter(|scene| !props.hidden && *read != scene.name);
    let Some((scene, text)) = scene.and_then(|scene| Some((scene, scene_text(scene)?))) else {
        return html! { <section class="setting" hidden=true /> };
    };
    let done = callback!([name = scene.name], move |_: MouseEvent| read.set(name.clone()));
    html! {
        <section class="setting" aria-label={say("Scene")} data-testid="scene">
            <p>
                <b lang={text.language.clone()}>{ &text.title }</b>
                { " " }
                { render_scene_summary(scene) }
            </p>
            { button("scene-again", say("Restart scene"))
                .on_click(props.controller.on_click(restart_cluster)) }
            { button("scene-close", say("Close")).class("borderless").on_click(done) }
        </section>
    }
}

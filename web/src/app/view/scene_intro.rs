//! A scene's description, shown at the top of the page until the user closes it.

use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::app::controller::new_cluster::restart_cluster;
use crate::browser::language::say;
use crate::place::library::view::cards::{render_scene_summary, scene_text};
use frame::Scene;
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
    let done = {
        let name = scene.name.clone();
        Callback::from(move |_: MouseEvent| read.set(name.clone()))
    };
    html! {
        <section class="setting" aria-label={say("Scene")} data-testid="scene">
            <p>
                <b lang={text.language.clone()}>{ &text.title }</b>
                { " " }
                { render_scene_summary(scene) }
            </p>
            <button
                data-testid="scene-again"
                onclick={click_callback(&props.controller, restart_cluster)}
            >
                { say("Restart scene") }
            </button>
            <button class="borderless" data-testid="scene-close" onclick={done}>{ say("Close") }</button>
        </section>
    }
}

//! The caller graph: which components call the API server, and why they do not connect to etcd.

use super::goals::with_code;
use super::registry::{Desk, width};
use super::shapes::shapes;
use crate::language::{fill, present, say};
use crate::registry::Registry;
use draw::registry::Part;
use draw::registry::callers::{self, why};
use yew::prelude::*;

pub(super) fn draw(state: &Registry, desk: &Desk) -> Html {
    let (members, now_us) = {
        let frame = &desk.lab.0.state().frame;
        let names: Vec<String> = frame.members.iter().map(|member| member.name.clone()).collect();
        (names, frame.time_us)
    };
    let chosen = state.program.as_deref();
    let parts = callers::draw(&state.server, &members, width(), now_us, chosen, &present());
    let part = |part: &Part| {
        let name = part.name.clone();
        let press = {
            let name = name.clone();
            move |it: &mut Registry| it.program = Some(name.clone())
        };
        let onkeydown = {
            let (desk, press) = (desk.clone(), press.clone());
            Callback::from(move |event: KeyboardEvent| {
                if matches!(event.key().as_str(), "Enter" | " ") {
                    event.prevent_default();
                    desk.change(&press);
                }
            })
        };
        html! {
            <g
                key={name.clone()}
                class="caller"
                role="button"
                tabindex="0"
                aria-pressed={(chosen == Some(name.as_str())).to_string()}
                aria-label={part.title.clone()}
                data-testid="caller"
                data-name={name.clone()}
                onclick={desk.on::<MouseEvent>(press)}
                {onkeydown}
            >
                <title>{ &part.title }</title>
                { shapes(&part.items) }
            </g>
        }
    };
    let text = match chosen {
        Some(name) => fill(why(name), &[&name]),
        None => fill("Press one of them: why does it have a line to etcd, or none?", &[]),
    };
    let size = format!("0 0 {} {}", width(), callers::height(&state.server));
    html! {
        <>
            <svg viewBox={size} class="callers" role="group" aria-label={say("Who asks whom")}>
                { for parts.iter().map(part) }
            </svg>
            <p role="status" data-testid="caller-why">{ with_code(&text) }</p>
        </>
    }
}

//! The parts of a page that is attached to `etcd-lab up`: the bar with the endpoints or the reason
//! for a lost connection, and the menu of blackholes, which takes the place of the time controls.

use crate::activity::state::State;
use crate::app::controller::handle::ControllerHandle;
use crate::browser::language::{fill, say};
use crate::views::diagram::link_actions;
use crate::widgets::button::button;
use crate::widgets::menu::render_menu;
use draw::external_clients;
use draw::external_clients::ALL_CLIENTS;
use gloo::utils::window;
use primitives::texts;
use std::rc::Rc;
use world_view::{Frame, MemberView};
use yew::prelude::*;

/// The reasons that `web/attached.js` gives.
const REASONS: [&str; 3] = texts([
    "The connection to etcd-lab up is lost.",
    "Another tab has attached to this lab.",
    "This address lacks the current token. Open the address that etcd-lab up printed.",
]);

/// Where `etcd-lab up` serves the ordinary page.
const STANDALONE_URL: &str = "standalone/";

pub(crate) fn render_bar(state: &State) -> Html {
    if let Some(text) = &state.session.fatal {
        let reason = REASONS.into_iter().find(|reason| reason == text);
        let reload = |_| drop(window().location().reload());
        return html! {
            <p class="notice fatal detached" role="alert" data-testid="detached">
                <span>
                    { reason.map_or_else(|| text.clone().into(), say) }
                    if state.session.started {
                        { " " }
                        { say("The page shows the last state that it received.") }
                    }
                </span>
                { button("reattach", say("Reconnect")).on_click(reload) }
            </p>
        };
    }
    let members = state
        .session
        .diagram
        .stable_frame
        .members
        .iter()
        .filter(|member| !member.client_endpoint.is_empty());
    let endpoints: Vec<&str> = members.map(|member| member.client_endpoint.as_str()).collect();
    html! {
        <section class="attached" aria-label={say("Real clients")} data-testid="attached">
            <p>
                <b>
                    { fill("etcd {0} is live at", &[&state.session.diagram.stable_frame.profile]) }
                </b>
                { " " }
                <code translate="no" data-testid="endpoints">{ endpoints.join(",") }</code>
            </p>
            <p class="attached-note">
                { say("Real clients keep wall time, so there is no pause, rewind or sharing.") }
                { " " }
                <a href={STANDALONE_URL} target="_blank" data-testid="standalone">
                    { say("Lessons open in a separate lab") }
                </a>
            </p>
        </section>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) frame: Rc<Frame>,
}

/// A row for all clients and one for each, with a switch for each member.
#[component]
pub(crate) fn Blackholes(Props { controller, frame }: &Props) -> Html {
    let switch = |client: &str, label: &str, member: &MemberView| {
        let controller = controller.clone();
        let from = client.to_string();
        let to = member.name.clone();
        let onclick = move |_| {
            let frame = controller.state().session.frame.clone();
            // A one-way cut is healed from the side of its sender.
            let is_reversed = frame.links.iter().any(|it| it.cut && it.from == to && it.to == from);
            let [from, to] = if is_reversed { [&to, &from] } else { [&from, &to] };
            let actions = link_actions(&frame, from, to, false);
            actions.into_iter().for_each(|action| drop(controller.submit_action(action)));
        };
        button("blackhole-switch", &member.name)
            .key(member.name.clone())
            .label(fill("{0} and {1}", &[&label, &member.name]))
            .pressed(external_clients::is_cut(frame, client, &member.name))
            .with("translate", "no")
            .with("data-client", client.to_string())
            .with("data-member", member.name.clone())
            .on_click(onclick)
    };
    let row = |client: &str, label: AttrValue| {
        html! {
            <div key={client} class="blackhole-row">
                <span translate={(client != ALL_CLIENTS).then_some("no")}>{ label.clone() }</span>
                { for frame.members.iter().map(|member| switch(client, &label, member)) }
            </div>
        }
    };
    let about = say(
        "Silently drop the traffic between a real client and a member. No connection is closed, so \
         only a keepalive or a timeout notices.",
    );
    let items = html! {
        <>
            <p>{ about.clone() }</p>
            { row(ALL_CLIENTS, say("All clients")) }
            { for external_clients::clients(frame).map(|host| row(&host.name, host.name.clone().into())) }
        </>
    };
    html! {
        <div class="transport blackholes">
            { render_menu("blackhole", say("Blackhole"), about, items) }
        </div>
    }
}

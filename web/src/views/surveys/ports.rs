//! The picture of Connections: one machine with its ports, its clients on the left, and the other
//! machines on the right.

use super::{render_disc, render_setting};
use crate::browser::language::{current_language, fill, say};
use crate::widgets::button::button;
use crate::widgets::icons::{Icon, render_icon};
use draw::connections::{
    audience_title, describe_failure, describe_port, has_etcd, label, port_number, route_tone,
    subject, tone,
};
use std::rc::Rc;
use why_data::survey::{Connections, Dialer, Host, Port, Route, RouteEnd};
use world_view::Frame;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) all: Rc<Connections>,
    pub(super) frame: Rc<Frame>,
    /// The name of the machine or the member to show first. If empty, that of the headline.
    pub(super) machine: String,
}

/// The user's choice of a host, and of one of its ports.
type Choice = (usize, Option<usize>);

#[component]
pub(super) fn Ports(Props { all, frame, machine }: &Props) -> Html {
    let is_named = |it: &Host| it.name == *machine || it.member.as_ref() == Some(machine);
    let first = all.hosts.iter().position(is_named).unwrap_or_else(|| subject(all));
    // A choice lasts until the picture is about another machine.
    let choice = use_state_eq(|| None::<(usize, Choice)>);
    let (shown, chosen) = choice.filter(|it| it.0 == first).map_or((first, None), |it| it.1);
    let choose = Callback::from(move |it| choice.set(Some((first, it))));
    let Some(host) = all.hosts.get(shown) else { return html! { <div /> } };

    let clients = |to: Option<(usize, usize)>| {
        let routes = all.routes.iter().filter(move |it| it.to == to);
        let routes = routes
            .filter(move |it| it.dialer != Dialer::Peer || (to.is_none() && it.from == shown));
        html! { <ul class="dialers">{ for routes.map(|it| render_client(all, it)) }</ul> }
    };
    let mut ports = Vec::from_iter(host.ports.iter().enumerate());
    primitives::sort_by(&mut ports, |one, other| one.1.audience.cmp(&other.1.audience));
    let row = |(row, &(at, port)): (usize, &(usize, &Port))| {
        let is_first = row == 0 || audience_title(ports[row - 1].1) != audience_title(port);

        let mut routes =
            all.routes.iter().filter(|it| it.dialer == Dialer::Peer && it.to == Some((shown, at)));
        let failed = routes.any(|it| route_tone(it) == "bad").then_some("failed");
        let content = html! {
            <>
                <code translate="no">{ &port.url }</code>
                <small>{ say(audience_title(port)) }</small>
                <span>
                    { port.is_secure.then(|| render_icon(Icon::Lock)) }{ describe_port(port, &current_language()) }
                </span>
            </>
        };
        let next = (shown, (chosen != Some(at)).then_some(at));
        html! {
            <li key={at} class={is_first.then_some("titled")}>
                { clients(Some((shown, at))) }
                <div class="port-place">
                    <small hidden={!is_first}>{ say(audience_title(port)) }</small>
                    { button("port", content).class(classes!("port", tone(port), failed)).pressed(chosen == Some(at))
                        .with("data-url", port.url.clone()).on_click(choose.reform(move |_| next)) }
                </div>
            </li>
        }
    };
    let is_other = |it: &(usize, &Host)| it.0 != shown && !it.1.ports.is_empty();
    let others = all.hosts.iter().enumerate().filter(is_other);

    html! {
        <div
            class="ports"
            data-figure=""
            data-testid="connections"
            data-machine={host.name.clone()}
            tabindex="0"
            role="group"
            aria-label={say("Connections")}
        >
            <div class="ports-row">
                <div class="near-machine">
                    <div class="machine-title">
                        { clients(None) }
                        <h3 translate="no">{ &host.name }{ " " }<code>{ &host.address }</code></h3>
                    </div>
                    <ul class="port-rows">{ for ports.iter().enumerate().map(row) }</ul>
                    { has_etcd(host).then(|| render_disc(frame, host.member.as_ref())) }
                </div>
                <ul class="far-machines">
                    { for others.map(|(at, _)| render_other(all, shown, at, choose.reform(move |_| (at, None)))) }
                </ul>
            </div>
            <div aria-live="polite">{ chosen.and_then(|at| host.ports.get(at)).map(render_details) }</div>
        </div>
    }
}

fn render_client(all: &Connections, route: &Route) -> Html {
    html! {
        <li class={route_tone(route)} data-testid="route" data-end={label(route)}>
            <div class="dialer" translate="no">
                <b>{ &route.program }</b><small>{ &all.hosts[route.from].name }</small>
            </div>
            <div class="arrow">
                <b>{ say(label(route)) }</b>
                <small>{ describe_failure(all, route, &current_language()) }</small>
            </div>
        </li>
    }
}

/// Another machine with its ports, and the members' routes between it and the shown one.
fn render_other(all: &Connections, shown: usize, at: usize, onclick: Callback<MouseEvent>) -> Html {
    let host = &all.hosts[at];
    let is_between = |it: &&Route| {
        it.dialer == Dialer::Peer
            && it.to.is_some_and(|to| [(shown, at), (at, shown)].contains(&(it.from, to.0)))
    };
    let routes = Vec::from_iter(all.routes.iter().filter(is_between));
    let failures = || routes.iter().filter(|it| it.end != RouteEnd::Connected);
    let failure = |route: &&Route| {
        let sign = if route.from == at { "\u{2190} " } else { "\u{2192} " };
        let text = describe_failure(all, route, &current_language());
        html! { <small>{ sign }{ text.unwrap_or_else(|| say(label(route)).to_string()) }</small> }
    };
    let mut chips = Vec::from_iter(host.ports.iter().map(|it| (port_number(it), tone(it))));
    chips.dedup();
    let content = html! {
        <>
            <b translate="no">{ &host.name }</b>
            <span>
                { for chips.iter().map(|(number, tone)| html! { <code class={*tone}>{ number.to_string() }</code> }) }
            </span>
            <small hidden={!failures().any(|it| it.is_link_up)}>
                { for failures().take(1).map(|it| say(label(it))) }
            </small>
            <>{ for failures().map(failure) }</>
        </>
    };
    html! {
        <li key={at} class={failures().next().or(routes.first()).map(|it| route_tone(it))}>
            { button("far-machine", content).with("data-name", host.name.clone()).on_click(onclick) }
        </li>
    }
}

fn render_details(port: &Port) -> Html {
    let certificate = port.certificate.as_ref().map(|it| {
        html! { <li>{ fill("Its certificate is for {0}, until {1}.", &[&it.hosts.join(", "), &it.end_date]) }</li> }
    });
    html! {
        <ul class="settings port-details" data-testid="port-details">
            <>{ for port.settings.iter().map(|it| render_setting(it, true)) }</>
            { certificate }
            <li hidden={!port.is_advertised}>
                { say("The member list has this address, so others look for etcd here.") }
            </li>
            <li hidden={!port.settings.is_empty()}>{ say("No flag that you can change has made this port.") }</li>
        </ul>
    }
}

//! The API clients view: the clients on the left, the API server in the middle and etcd on the
//! right, with an explanation of the selected one.

use super::RegistryController;
use crate::browser::language::{current_language, fill, fill_plural, say};
use crate::views::registry::Registry;
use crate::widgets::text::render_code_spans;
use draw::registry::clients::{
    ETCD, SERVER, caller_id, caller_label, callers, explain_etcd_access, link_path,
    watched_resources,
};
use draw::registry::format_count;
use draw::registry::writes::Writer;
use primitives::plural;
use world_view::kubernetes::CallerView;
use yew::prelude::*;

pub(super) fn render_clients(registry: &Registry, panel: &RegistryController) -> Html {
    let callers = callers(&registry.server);
    let selected = registry.client.as_deref();
    let card = |name: String, label: String, detail: String, hue: &'static str| {
        let is_selected = selected == Some(name.as_str());
        let chosen = name.clone();
        let onclick =
            panel.update_callback(move |it, _: MouseEvent| it.client = Some(chosen.clone()));
        html! {
            <button
                key={name.clone()}
                class={classes!("api-card", hue)}
                aria-pressed={is_selected.to_string()}
                data-testid="caller"
                data-name={name}
                {onclick}
            >
                <b>{ label }</b>
                { " " }
                <span>{ detail }</span>
            </button>
        }
    };
    let client = |caller: &CallerView| {
        let requests = fill(
            plural(caller.requests, "{0} request", "{0} requests"),
            &[&format_count(caller.requests)],
        );
        card(
            caller_id(caller),
            caller_label(caller, &current_language()),
            requests,
            Writer::from_program(&caller.program).class(),
        )
    };
    let line = |(at, caller): (usize, &CallerView)| {
        let class = classes!(
            (selected == Some(caller_id(caller).as_str())).then_some("selected"),
            caller.watches.is_empty().then_some("occasional")
        );
        html! { <path {class} d={link_path(at, callers.len())} /> }
    };
    let members = panel.session.state().frame.members.len() as u64;
    let members = fill_plural(members, "{0} member", "{0} members");
    let caller = callers.iter().find(|caller| selected == Some(caller_id(caller).as_str()));
    let title = caller
        .map(|caller| caller_label(caller, &current_language()))
        .or(selected.map(String::from));
    let explanation = match (selected, &title) {
        (Some(name), Some(title)) => fill(explain_etcd_access(name), &[title]),
        _ => fill(
            "Every component goes through the API server. Select one to see what it watches.",
            &[],
        ),
    };
    let watched = caller.map(watched_resources).unwrap_or_default();
    let user = caller.map(|caller| &caller.user).filter(|user| !user.is_empty());
    html! {
        <div class="api-clients">
            <div class="api-graph" data-figure="">
                <div class="api-callers">{ for callers.iter().map(client) }</div>
                <div class="api-links">
                    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
                        { for callers.iter().enumerate().map(line) }
                    </svg>
                </div>
                <div class="api-store">
                    <div>
                        { card(SERVER.into(), SERVER.into(), fill("REST API", &[]), "hue-grey") }
                    </div>
                    <span class="api-grpc" translate="no">{ say("gRPC") }</span>
                    <div>{ card(ETCD.into(), ETCD.into(), members, "hue-teal") }</div>
                </div>
            </div>
            <div
                class="api-about inspected"
                tabindex="0"
                role="group"
                aria-label={say("Explanation")}
            >
                <h2 class="plain">
                    { title.unwrap_or_else(|| fill("Only the API server connects to etcd", &[])) }
                </h2>
                <p role="status" data-testid="caller-why">{ render_code_spans(&explanation) }</p>
                <p class="hint" hidden={selected.is_some()}>
                    {
                        say("A solid line is a client with open watches. A dashed line is one that \
                            only makes single requests.")
                    }
                </p>
                if let Some(user) = user {
                    <p class="hint">
                        { render_code_spans(&fill("Its last request was made as `{0}`.", &[user])) }
                    </p>
                }
                if !watched.is_empty() {
                    <p class="hint">{ say("It watches these resources:") }</p>
                    <p class="chips" translate="no">
                        { for watched.iter().map(|it| html! { <span class="chip">{ it }</span> }) }
                    </p>
                }
            </div>
        </div>
    }
}

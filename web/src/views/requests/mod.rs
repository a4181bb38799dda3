//! The Requests tab of an attached page: the requests of the real clients, newest first.

use super::ViewContext;
use crate::browser::dom::field_value;
use crate::browser::language::{fill, say};
use crate::session::handle::SessionHandle;
use crate::session::poll::{Schedule, use_report};
use crate::widgets::button::button;
use crate::widgets::capture;
use crate::widgets::on_demand::{split_point, use_on_demand};
use crate::widgets::text::render_code_spans;
use draw::wording::{format_duration, format_time};
use timeline::requests::{Query, Report, Request};
use yew::prelude::*;

const SCHEDULE: Schedule = Schedule { idle_interval_ticks: 2, ..Schedule::EVERY_MOMENT };

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,
}

#[component]
pub(crate) fn RequestsTab(Props { session }: &Props) -> Html {
    let query = use_state_eq(Query::default);
    let polled = use_report(session, session.epoch(), SCHEDULE, Some((*query).clone()));
    let report = polled.report.unwrap_or_default();
    let oninput = capture!([query], move |event: InputEvent| {
        let search = field_value(&event);
        query.set(Query { search, ..*query });
    });
    let onclick = capture!([query], move |_| query
        .set(Query { errors_only: !query.errors_only, ..(*query).clone() }));
    let Report { requests, total, faults } = &*report;
    html! {
        <div class="requests">
            <div class="history-controls">
                <input
                    type="search"
                    placeholder={say("Client, method or key")}
                    aria-label={say("Client, method or key")}
                    spellcheck="false"
                    autocapitalize="off"
                    data-testid="requests-search"
                    {oninput}
                />
                { button("requests-errors", say("Errors only")).pressed(query.errors_only)
                    .on_click(onclick) }
                <p class="hint">{ fill("Showing {0} of {1}", &[&requests.len(), &total]) }</p>
            </div>
            <p class="request-faults" hidden={faults.is_empty()} data-testid="request-faults">
                { say("Active faults:") }
                { for faults.iter().map(|fault| html! { <code translate="no">{ fault }</code> }) }
            </p>
            <p class="hint" hidden={*total > 0}>
                {
                    render_code_spans(&say(
                        "Point your program at the endpoints above, and its requests appear here. \
                         `lab faults` lists the faults that you can inject.",
                    ))
                }
            </p>
            <div
                class="request-rows" data-figure=""
                hidden={*total == 0}
                tabindex="0"
                role="group"
                aria-label={say("Requests")}
            >
                <table data-testid="requests">
                    <thead>
                        <tr>
                            <th>{ say("Time") }</th>
                            <th>{ say("Client") }</th>
                            <th>{ say("Method") }</th>
                            <th>{ say("Key") }</th>
                            <th>{ say("Member") }</th>
                            <th>{ say("Duration") }</th>
                            <th>{ say("Result") }</th>
                        </tr>
                    </thead>
                    <tbody>{ for requests.iter().map(render_row) }</tbody>
                </table>
            </div>
        </div>
    }
}

fn render_row(request: &Request) -> Html {
    let (state, result) = match request.duration_us {
        _ if !request.error.is_empty() => ("failed", request.error.clone().into()),
        Some(_) => ("ok", AttrValue::from("OK")),
        None => ("open", say("in progress")),
    };
    html! {
        <tr
            key={request.id}
            data-testid="request"
            data-client={request.client.clone()}
            data-method={request.method.clone()}
            data-state={state}
        >
            <td class="muted">{ format_time(request.sent_us) }</td>
            <td translate="no"><b>{ &request.client }</b></td>
            <td translate="no">{ &request.method }</td>
            <td translate="no"><code>{ request.subject() }</code></td>
            <td translate="no">{ &request.member }</td>
            <td>{ request.duration_us.map(format_duration) }</td>
            <td>
                { result }
                { " " }
                <span class="chip" hidden={!request.is_injected}>{ say("injected") }</span>
            </td>
        </tr>
    }
}

split_point! {
    fn load_requests() -> fn(SessionHandle) -> Html { |session| html! { <RequestsTab {session} /> } }
}

/// Only an attached page has this tab, so other visitors do not download it.
#[component]
fn Loader(Props { session }: &Props) -> Html {
    match use_on_demand(true, load_requests()) {
        Some(render) => render(session.clone()),
        None => html! { <span hidden=true /> },
    }
}

pub(crate) fn render(ViewContext { session, .. }: ViewContext<'_>) -> Html {
    html! { <Loader {session} /> }
}

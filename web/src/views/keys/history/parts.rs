//! The parts around the diagram of revisions: paging, leases and the selected version.

use super::diagram::Selection;
use crate::browser::dom::field_value;
use crate::browser::language::{current_language, fill, say};
use crate::session::connection_flags;
use crate::session::handle::{Request, SessionHandle};
use draw::history::{describe_version, get_command, lease_text};
use store_report::mvcc::{Lease, Report, Version};
use yew::prelude::*;

/// The controls that move the window, if the revisions do not all fit.
pub(super) fn render_pager(
    report: &Report,
    until: Option<i64>,
    set: &Callback<Option<i64>>,
) -> Html {
    let newest = report.revision;
    // At the newest revision, the window follows new writes.
    let go = set.reform(move |rev: i64| (rev < newest).then_some(rev));
    let button = |sign: &'static str, name: AttrValue, testid: &'static str, to: Option<i64>| {
        let go = go.clone();
        // A disabled button would lose the keyboard's focus.
        html! {
            <button
                class="square"
                title={name.clone()}
                aria-label={name}
                data-testid={testid}
                aria-disabled={to.is_none().to_string()}
                onclick={move |_| to.into_iter().for_each(|to| go.emit(to))}
            >
                <span aria-hidden="true">{ sign }</span>
            </button>
        }
    };
    let oninput = go.reform(move |event: InputEvent| field_value(&event).parse().unwrap_or(newest));
    html! {
        <div class="history-pager" hidden={report.earlier.is_none() && report.later.is_none()}>
            { button("\u{2039}", say("Earlier revisions"), "history-earlier", report.earlier) }
            <input
                type="range"
                min="1"
                max={newest.to_string()}
                value={until.unwrap_or(newest).to_string()}
                aria-label={say("Last revision shown")}
                data-testid="history-until"
                {oninput}
            />
            { button("\u{203a}", say("Later revisions"), "history-later", report.later) }
        </div>
    }
}

pub(super) fn render_leases(report: &Report) -> Html {
    let lease = |lease: &Lease| {
        let text = lease_text(lease, &current_language());
        let restart = match lease.gained_s {
            Some(gained_s) => {
                fill("\u{2191} {1} s more from the new leader, {0}", &[&report.member, &gained_s])
            }
            None => fill("\u{2191} restarted by the new leader, {0}", &[&report.member]),
        };
        html! {
            <li
                key={lease.id}
                data-testid="history-lease"
                data-id={text.id.clone()}
                data-left-s={lease.left_s.map(|it| it.to_string())}
            >
                <code translate="no">
                    { text.id }
                    { lease.holder.as_ref().map(|it| format!(" ({it})")) }
                </code>
                <progress
                    aria-hidden="true"
                    max={lease.ttl_s.to_string()}
                    value={lease.left_s.unwrap_or(lease.ttl_s).to_string()}
                >
                </progress>
                <span class="left">{ text.time }</span>
                <b class="chip warn" hidden={!lease.is_restarted} data-testid="history-lease-restart">
                    { restart }
                </b>
                if text.keys.is_empty() {
                    <span class="muted">{ say("no keys") }</span>
                } else {
                    <code class="lease-keys" translate="no">{ text.keys }</code>
                }
            </li>
        }
    };
    html! {
        <div class="history-leases" hidden={report.leases.is_empty()}>
            <p class="muted">{ say("Leases") }</p>
            <ul>{ for report.leases.iter().map(lease) }</ul>
        </div>
    }
}

pub(super) fn render_version_details(
    session: &SessionHandle,
    report: &Report,
    key: &[u8],
    version: &Version,
    select: &Callback<Option<Selection>>,
) -> Html {
    let details = describe_version(key, version, report, &current_language());
    let flags = {
        let state = session.state();
        let members = &state.frame.members;
        // The flags name kubeadm's certificates.
        let member = members.iter().find(|member| member.name == report.member);
        connection_flags(member.filter(|_| state.params.options.kubernetes))
    };
    let command = get_command(key, version, report, &flags);
    html! {
        <div class="history-details" data-testid="history-details">
            <div class="about">
                <h2 class="machine" translate="no">{ details.key }</h2>
                <dl>
                    for (name, value) in details.facts {
                        <div><dt>{ name }</dt><dd translate="no">{ value }</dd></div>
                    }
                </dl>
            </div>
            <button
                class="square borderless"
                aria-label={say("Close")}
                title={say("Close")}
                data-testid="history-close"
                onclick={select.reform(|_| None)}
            >
                <span aria-hidden="true">{ "\u{d7}" }</span>
            </button>
            if let Some(value) = details.value {
                <pre
                    tabindex="0"
                    role="group"
                    translate="no"
                    aria-label={say("Value")}
                    data-testid="history-value"
                >
                    { value }
                </pre>
            }
            <p class="hint" hidden={details.notes.is_empty()}>{ details.notes.join(" ") }</p>
            <button
                class="command"
                title={say("Insert into the terminal")}
                data-testid="history-command"
                onclick={session.callback(Request::InsertCommand(command.clone()))}
            >
                <code translate="no">{ command.clone() }</code>
            </button>
        </div>
    }
}

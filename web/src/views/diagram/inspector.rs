//! The member table, and the details and links of the selected member.

use super::link_actions;
use crate::browser::language::{current_language, fill, say};
use crate::session::handle::{Request, SessionHandle};
use crate::widgets::button::plain_button;
use crate::widgets::callback;
use crate::widgets::text::render_facts_list;
use primitives::{Role, Status, texts};
use std::rc::Rc;
use world_view::{Frame, MemberView};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,
    pub(crate) frame: Rc<Frame>,
    pub(crate) started: bool,
    pub(crate) selected: Option<String>,
}

#[component]
pub(crate) fn Inspector(props: &Props) -> Html {
    let chosen = props.selected.as_ref();
    let member = props.frame.members.iter().find(|m| Some(&m.name) == chosen);
    html! {
        <div class="inspector">
            if let Some(member) = member {
                <div key="one" class="one">{ render_detail(member, props) }</div>
            } else {
                // There may be machines but no members yet.
                <details key="all" class="all member-list" hidden={props.started && props.frame.members.is_empty()}>
                    <summary data-testid="member-table-open">{ say("Table of members") }</summary>
                    { render_table(props) }
                </details>
            }
        </div>
    }
}

fn render_table(props: &Props) -> Html {
    let several = draw::clusters(&props.frame).len() > 1;
    let row = |member: &MemberView| {
        let name = &member.name;
        let role = say(member.role.as_str());
        let status = say(member.status.as_str());
        let role = match member.status {
            _ if !props.started => fill("starting", &[]),
            Status::Running => role.to_string(),
            Status::Paused => format!("{status} ({role})"),
            _ => status.to_string(),
        };
        let kind = if member.status == Status::Running {
            member.role.as_str()
        } else {
            member.status.as_str()
        };
        html! {
            <tr key={name.clone()} data-status={member.status.as_str()}>
                <th scope="row">
                    { plain_button(name).class("link-like").title(fill("Select {0}", &[name]))
                        .on_click(props.session.callback(Request::Select(Some(name.clone())))) }
                </th>
                <td><span class={classes!("chip", kind)}>{ role }</span></td>
                <td class="number">{ member.term }</td>
                <td class="number">{ member.commit }</td>
                <td class="number">{ member.applied }</td>
                <td class="number">{ member.revision }</td>
                <td class="number">{ member.keys }</td>
                <td class="machine" translate="no">{ endpoint(member) }</td>
                if several { <td class="machine" translate="no">{ format_cluster_id(member) }</td> }
            </tr>
        }
    };
    html! {
        <>
            <div class="scroll" tabindex="0" role="group" aria-label={say("Table of members")}>
                <table class="facts" data-testid="member-table">
                    <thead>
                        <tr>
                            <th scope="col">{ say("Name") }</th>
                            <th scope="col">{ say("Role") }</th>
                            <th scope="col" class="number">{ say("Term") }</th>
                            <th scope="col" class="number">{ say("Commit") }</th>
                            <th scope="col" class="number">{ say("Applied") }</th>
                            <th scope="col" class="number" title={say("MVCC revision")}>
                                { say("Revision") }
                            </th>
                            <th scope="col" class="number">{ say("Keys") }</th>
                            <th scope="col">{ say("Endpoint") }</th>
                            if several { <th scope="col">{ say("Cluster") }</th> }
                        </tr>
                    </thead>
                    <tbody>{ for props.frame.members.iter().map(row) }</tbody>
                </table>
            </div>
            <p class="hint">
                { say("Click a member to see its details, or to stop, kill or isolate it.") }
            </p>
        </>
    }
}

fn endpoint(member: &MemberView) -> &str {
    member.client_endpoint.trim_start_matches("http://")
}

/// The cluster's id in hex, as etcd's log has it; empty until it is known.
fn format_cluster_id(member: &MemberView) -> String {
    if member.cluster_id == 0 { String::new() } else { format!("{:x}", member.cluster_id) }
}

fn render_detail(member: &MemberView, props: &Props) -> Html {
    html! {
        <>
            <div class="title-row">
                <h2 translate="no">
                    { &member.name }
                    { " " }
                    <span class="machine muted">{ format!("{:x}", member.id) }</span>
                </h2>
                { plain_button(say("All members")).class("borderless")
                    .title(say("Back to all members (Esc)"))
                    .on_click(props.session.callback(Request::Select(None))) }
            </div>
            <p class="sentence">
                { draw::wording::describe_member(member, &props.frame, &current_language()) + "." }
            </p>
            { render_links(member, props) }
            { render_facts(member) }
        </>
    }
}

fn render_links(member: &MemberView, props: &Props) -> Html {
    let frame = &props.frame;
    let session = &props.session;
    let name = &member.name;
    let is_cut = |a: &str, b: &str| frame.links.iter().any(|l| l.cut && l.from == a && l.to == b);
    let others = frame.members.iter().map(|m| &m.name).filter(|n| *n != name);
    let link = |other: &String| {
        let out = is_cut(name, other);
        let back = is_cut(other, name);
        let from_cut = if out || !back { (name, other) } else { (other, name) };
        let actions = link_actions(frame, from_cut.0, from_cut.1, false);
        let press = callback!([session], move |_: MouseEvent| {
            for action in &actions {
                session.request(Request::Act(action.clone()));
            }
        });
        let text = texts(if out || back { "Heal link to {0}" } else { "Cut link to {0}" });
        let text = fill(text, &[other]);
        html! { <button key={other.clone()} onclick={press}>{ text }</button> }
    };
    html! {
        <div class="verbs" role="group" aria-label={fill("Links of {0}", &[name])}>
            { for others.map(link) }
        </div>
    }
}

fn render_facts(member: &MemberView) -> Html {
    let dash = |text: &str| if text.is_empty() { "\u{2013}".to_string() } else { text.to_string() };
    let MemberView { election_elapsed_ticks, election_timeout_ticks, .. } = member;
    let timer = fill("{0} of {1} ticks", &[election_elapsed_ticks, election_timeout_ticks]);
    let matches: Vec<String> =
        member.matches.iter().map(|(name, index)| format!("{name} {index}")).collect();
    let client = if member.machine.is_empty() {
        member.client_endpoint.clone()
    } else {
        member.client_urls.join(", ")
    };
    let timer_name = texts(match member.role {
        Role::Leader => "Since the last quorum check",
        _ => "Election timeout",
    });
    // The sentence above already gives the member's leader and vote.
    let facts = texts([
        ("Version", dash(&member.version)),
        ("Cluster ID", dash(&format_cluster_id(member))),
        ("Client URL", dash(&client)),
        ("Peer URL", dash(&member.peer_url)),
        (timer_name, timer),
        ("Last log index", member.last_index.to_string()),
        ("Revision", member.revision.to_string()),
        ("Keys", member.keys.to_string()),
        ("Match indexes", dash(&matches.join(", "))),
        ("Disk", format_disk_usage(member)),
    ]);
    render_facts_list(&facts)
}

fn format_disk_usage(member: &MemberView) -> String {
    let synced = match member.disk_unsynced_bytes {
        0 => fill("all synced", &[]),
        n => fill("{0} B not synced", &[&n]),
    };
    let size = draw::wording::format_bytes(member.disk_bytes);
    format!("{size}, {synced}")
}

//! The tips below a command, with their buttons and their link to the manual.

use crate::browser::fetch::fetch;
use crate::browser::language::{current_language, fill, say};
use crate::browser::site::Embed;
use crate::terminal::{TerminalHandle, TerminalRequest};
use host_query::{Offer, OtherCluster, Tip};
use yew::prelude::*;

/// A language that has its own page of errors translates this address.
pub(crate) fn errors_page() -> AttrValue {
    say("manual/errors.html")
}

fn manual_url(entry: Option<&str>) -> String {
    let Some(heading) = entry else { return "manual/using.html#talking-to-the-cluster".into() };
    let letters = heading.chars().filter(|c| !":()".contains(*c));
    let anchor = letters.map(|c| if c == ' ' { '-' } else { c.to_ascii_lowercase() });
    format!("{}#{}", errors_page(), String::from_iter(anchor))
}

/// Only the newest block's tip has tab stops, so that Tab does not visit hundreds of them.
pub(super) fn render_tips(terminal: &TerminalHandle, tips: &[Tip], is_newest: bool) -> Html {
    let tabindex = if is_newest { "0" } else { "-1" };
    let render = |tip: &Tip| {
        let href = manual_url(tip.manual_entry.as_deref());
        html! {
            <div>
                <span class="said">{ current_language().translate(&tip.text) }</span>
                <a {href} {tabindex} target="_blank" aria-label={say("Manual page")} data-testid="tip-manual" />
                <div class="offers">{ for tip.offers.iter().map(|it| render_offer(terminal, it, tabindex)) }</div>
            </div>
        }
    };
    html! {
        <div class="teacher" data-testid="teacher" hidden={tips.is_empty()}>
            <b>{ say("Tip") }</b>
            <div>{ for tips.iter().map(render) }</div>
        </div>
    }
}

/// Takes the place of tips that would solve the task.
pub(super) fn render_withheld_tip(terminal: &TerminalHandle, is_newest: bool) -> Html {
    html! {
        <div class="teacher" data-testid="tip-withheld">
            <b>{ say("Tip") }</b>
            <div class="offers">
                <button
                    data-testid="tip-reveal"
                    tabindex={if is_newest { "0" } else { "-1" }}
                    onclick={terminal.callback(TerminalRequest::RevealTips)}
                >
                    { say("Show it (counts as a hint)") }
                </button>
            </div>
        </div>
    }
}

fn render_offer(terminal: &TerminalHandle, offer: &Offer, tabindex: &'static str) -> Html {
    let onclick = terminal.callback(TerminalRequest::Offer(offer.clone()));
    let Some(cluster) = &offer.cluster else {
        return html! {
            <button class="correction" title={say("Run it in the terminal")} data-testid="tip-run" {tabindex} {onclick}>
                <b>{ say("Run") }</b>
                <code translate="no">{ &offer.line }</code>
            </button>
        };
    };
    // The embedding page has chosen the cluster, and its script relies on it.
    if Embed::get().is_some() {
        return html! { <span hidden=true /> };
    }
    let label = match cluster {
        OtherCluster::V2Api => fill("Open a cluster with v2 and run it", &[]),
        OtherCluster::Release(release) => fill("Open etcd {0} and run it", &[release]),
        OtherCluster::Machines { .. } => fill("Open a cluster of machines", &[]),
        OtherCluster::Kubernetes(_) => fill("Open Kubernetes and run it", &[]),
    };
    let is_kubernetes = matches!(cluster, OtherCluster::Kubernetes(_));
    html! {
        <span class="other-cluster">
            <button
                title={offer.line.clone()}
                data-testid="tip-open"
                {tabindex}
                {onclick}
                onpointerenter={is_kubernetes.then(prefetch_kubernetes)}
                onfocus={is_kubernetes.then(prefetch_kubernetes)}
            >
                { label }
            </button>
            { say("Your work here is kept.") }
        </span>
    }
}

/// Starts the download that a Kubernetes cluster needs, before the click that opens one.
pub(crate) fn prefetch_kubernetes<E>() -> Callback<E> {
    Callback::from(|_| fetch("loadModule", Some("kube"), drop))
}

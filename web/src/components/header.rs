//! The page header: the session's parameters, its invariant status and the main navigation.

use super::LabHandle;
use crate::language::{self, LANGUAGES, fill, say};
use crate::state::{Dialog, Event as Change};
use draw::plural;
use frame::Frame;
use std::rc::Rc;
use yew::prelude::*;

/// The same in every language.
const NAME: &str = "etcd-lab";

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) lab: LabHandle,
    pub(crate) frame: Rc<Frame>,
    pub(crate) started: bool,
}

#[component]
pub(crate) fn Header(props: &Props) -> Html {
    let Props { lab, frame, .. } = props;
    let first = match frame.first_leader_us {
        Some(at) => fill("first leader after {0}", &[&draw::words::span(at)]),
        None => fill("no leader yet", &[]),
    };
    let lessons = {
        let lab = lab.clone();
        Callback::from(move |_: MouseEvent| lab.0.lessons_toggle())
    };
    let drills = {
        let lab = lab.clone();
        Callback::from(move |_: MouseEvent| lab.0.drill_open())
    };
    let cheats = {
        let lab = lab.clone();
        Callback::from(move |_: MouseEvent| lab.0.open_cheats())
    };
    html! {
        <header>
            <h1 translate="no">
                <svg class="mark" viewBox="0 0 24 24" aria-hidden="true">
                    <circle cx="12" cy="12" r="7.5" class="mark-ring" />
                    <circle cx="12" cy="4.5" r="3.5" class="mark-a" />
                    <circle cx="18.5" cy="15.8" r="3.5" class="mark-b" />
                    <circle cx="5.5" cy="15.8" r="3.5" class="mark-b" />
                </svg>
                { NAME }
            </h1>
            <p class="session">
                { release(props) }
                { language(props) }
                <span title={say("The same seed and the same actions give the same run")}>
                    { say("seed") }{ " " }<b>{ frame.seed }</b>
                </span>
                <span class="wide">{ first }</span>
            </p>
            { checks(props) }
            <div class="header-buttons">
                <button
                    class="quiet"
                    title={say("Learn etcd step by step (l)")}
                    data-testid="lessons-button"
                    onclick={lessons}
                >
                    { say("Lessons") }
                </button>
                <button
                    class="quiet"
                    title={say("Short tasks, checked on a cluster of their own (d)")}
                    data-testid="drills-button"
                    onclick={drills}
                >
                    { say("Drills") }
                </button>
                <button
                    class="quiet"
                    title={say("Members, release and seed, and clusters to which something has happened")}
                    data-testid="door-button"
                    onclick={lab.on(Change::Open(Dialog::Door))}
                >
                    { say("New cluster") }
                </button>
                <button
                    class="quiet wide"
                    title={say("etcdctl v2, v3 and etcdutl side by side (e)")}
                    data-testid="cheats-button"
                    onclick={cheats}
                >
                    { say("Cheat sheet") }
                </button>
                <button
                    class="quiet"
                    data-testid="honest-button"
                    onclick={lab.on(Change::Open(Dialog::Honest))}
                >
                    { say("What is real") }
                </button>
                <button
                    class="quiet square"
                    title={say("Help and shortcuts (?)")}
                    aria-label={say("Help")}
                    onclick={lab.on(Change::Open(Dialog::Help))}
                >
                    { "?" }
                </button>
            </div>
        </header>
    }
}

/// The etcd release selector. Changing it starts a new session with the same seed.
fn release(props: &Props) -> Html {
    let present = &props.frame.profile;
    let onchange = {
        let lab = props.lab.clone();
        Callback::from(move |event: Event| {
            if let Some(select) = event.target_dyn_into::<web_sys::HtmlSelectElement>() {
                lab.0.switch_profile(&select.value());
            }
        })
    };
    let option = |profile: &&'static str| {
        html! {
            <option key={*profile} translate="no" value={*profile} selected={profile == present}>
                { format!("etcd {profile}") }
            </option>
        }
    };
    html! {
        <select
            aria-label={say("Release of etcd")}
            title={say("Another release starts a new cluster; this one ends")}
            data-testid="profile"
            {onchange}
        >
            { for frame::PROFILES.iter().map(option) }
        </select>
    }
}

/// The language selector, for the page and for lessons that are translated.
fn language(props: &Props) -> Html {
    let present = language::code();
    let onchange = {
        let lab = props.lab.clone();
        Callback::from(move |event: Event| {
            if let Some(select) = event.target_dyn_into::<web_sys::HtmlSelectElement>() {
                lab.0.speak(select.value());
            }
        })
    };
    let option = |(code, name): &(&'static str, &'static str)| {
        html! {
            <option key={*code} lang={*code} value={*code} selected={present.starts_with(code)}>{ *name }</option>
        }
    };
    html! {
        <select aria-label={say("Language")} data-testid="language" {onchange}>
            { for LANGUAGES.iter().map(option) }
        </select>
    }
}

fn checks(props: &Props) -> Html {
    let frame = &props.frame;
    let count = frame.violations.len();
    let text = plural(count as u64, "{0} violation in {1} events", "{0} violations in {1} events");
    let text = fill(text, &[&count, &grouped(frame.events)]);
    let title = if count > 0 {
        frame.violations.join("\n")
    } else if frame.checkers.is_empty() {
        fill("Checkers watch every step", &[])
    } else {
        fill("Checked at every step: {0}", &[&frame.checkers.join(", ")])
    };
    let class = if count > 0 { "checks bad" } else { "checks" };
    html! { <p {class} {title} data-testid="invariants">{ text }</p> }
}

/// `48 212`, with thin spaces.
pub(crate) fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push('\u{2009}');
        }
        text.push(digit);
    }
    text
}

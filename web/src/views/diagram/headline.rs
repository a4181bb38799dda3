//! The headline above the diagram: a one-sentence status, a line of detail and the quorum gauge.
//! Also the caption bar of a replay.

use crate::browser::dom::keep_focus;
use crate::browser::language::{current_language, fill, say};
use crate::session::handle::{Request, SessionHandle};
use crate::session::replay::{Caption, ReplayEvent};
use crate::session::why_button::render_why_button;
use crate::widgets::icons::Icon;
use crate::widgets::player::{Button, Command, Player};
use draw::{Gauge, Headline as Summary};
use frame::Frame;
use std::rc::Rc;
use why::Question;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,
    /// The frame that the diagram shows.
    pub(crate) frame: Rc<Frame>,
    pub(crate) started: bool,
    #[prop_or_default]
    pub(crate) alarms: crate::session::state::Alarms,
    /// A scene's setup commands are still running.
    pub(crate) is_setting_up: bool,
    /// Shown here when there is no space for it beside the actions.
    #[prop_or_default]
    pub(crate) caption: Option<Caption>,
}

#[component]
pub(crate) fn Headline(props: &Props) -> Html {
    let summary = match props.started {
        true if props.is_setting_up => Summary {
            text: fill("Setting up the cluster\u{2026}", &[]),
            detail: fill("The terminal shows the commands.", &[]),
            ..Summary::default()
        },
        true if props.caption.as_ref().is_some_and(|it| !it.label.is_empty()) => {
            draw::replay_headline(&props.frame, &current_language())
        }
        true => draw::headline(&props.frame, &current_language())
            .with_alarms(&props.alarms, &current_language()),
        false => Summary { text: fill("Starting\u{2026}", &[]), ..Summary::default() },
    };
    let is_ready = props.started && !props.is_setting_up;
    let quorum = is_ready.then(|| draw::gauge(&props.frame, &current_language())).flatten();
    let question = if props.alarms.is_empty() { Question::Leader } else { Question::Alarm };
    html! {
        <div class={classes!("summary", (summary.text.len() > 28).then_some("long-text"))}>
            <div
                class={classes!("headline", summary.is_bad.then_some("bad"))}
                data-testid="headline"
            >
                <p class="headline-text">{ summary.text }</p>
                <p class="headline-detail" title={summary.detail.clone()}>
                    { for summary.detail.split_inclusive(". ").flat_map(|it| it.split_inclusive("。")).map(|sentence| html! { <span>{ sentence }</span> }) }
                </p>
            </div>
            <div class="beside-headline">
                { render_caption_bar(&props.session, props.caption.as_ref(), None) }
                { for quorum.map(|gauge| render_gauge(gauge, render_why_button(&props.session, question, "why-cluster", true))) }
            </div>
        </div>
    }
}

fn render_gauge(gauge: Gauge, why: Html) -> Html {
    let segment = |(index, state): (usize, &&'static str)| {
        html! { <i class={classes!(*state, (index + 1 == gauge.needed).then_some("threshold"))} /> }
    };
    html! {
        <div
            class={classes!("gauge", gauge.level)}
            title={gauge.text.clone()}
            data-testid="quorum"
        >
            { why }
            <span class="segments">{ for gauge.segments.iter().enumerate().map(segment) }</span>
            <span class={classes!("chip", "long", gauge.level)}>{ &gauge.text }</span>
            <span class={classes!("chip", "short", gauge.level)}>{ &gauge.short_text }</span>
        </div>
    }
}

/// The caption bar. It is rendered in two places, and the style sheet shows the one that fits.
pub(crate) fn render_caption_bar(
    session: &SessionHandle,
    caption: Option<&Caption>,
    testid: Option<&'static str>,
) -> Html {
    let (label, text) = caption.map_or(("", ""), |caption| (&caption.label, &caption.text));
    let (icon, toggle_label, toggle) = if caption.is_some_and(|caption| caption.is_paused) {
        (Icon::Play, say("Resume the replay"), ReplayEvent::Resume)
    } else {
        (Icon::Pause, say("Pause the replay"), ReplayEvent::Pause)
    };
    let session = session.clone();
    let on_command = Callback::from(move |command| {
        session.request(Request::Replay(match command {
            Command::Back => ReplayEvent::Step(-1),
            Command::Next => ReplayEvent::Step(1),
            _ => toggle.clone(),
        }));
    });
    let player =
        Player::new("replay", caption.map(|it| it.position).unwrap_or_default(), on_command);

    // The position changes by itself, so no button may become unavailable under the pointer.
    let button =
        |command, icon| Button { icon: Some(icon), is_available: true, ..player.button(command) };
    let buttons = [
        Button {
            command: player.position.after(Command::Back).map(|_| Command::Back),
            ..button(Command::Back, Icon::Back)
        },
        Button {
            label: toggle_label,
            testid: "replay-pause".into(),
            ..button(Command::PlayOrPause, icon)
        },
        button(Command::Next, Icon::Next),
    ];
    html! {
        <div class="caption-bar" hidden={caption.is_none()}>
            <p data-testid={testid} hidden={caption.is_none()}>
                <b hidden={label.is_empty()}>{ label }</b>
                <span>{ text }</span>
            </p>
            <div class="replay-buttons" hidden={label.is_empty()} onmousedown={keep_focus}>
                { player.render("", &buttons.map(Button::render)) }
            </div>
        </div>
    }
}

//! The headline above the diagram: a one-sentence status, a line of detail and the quorum gauge.
//! During a replay, the step's sentence and the player take their place.

use crate::browser::dom::keep_focus;
use crate::browser::language::{current_language, fill, say};
use crate::session::handle::{Request, SessionHandle};
use crate::session::replay::{ReplayEvent, ShownCaption};
use crate::session::why_button::render_why_button;
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, use_extras};
use crate::widgets::icons::Icon;
use crate::widgets::player::{Button, Command, Player};
use crate::widgets::render_if;
use crate::widgets::text::render_code_spans;
use draw::{Gauge, Headline as Summary};
use std::rc::Rc;
use why_data::Question;
use world_view::Frame;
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
    #[prop_or_default]
    pub(crate) hides_term: bool,
    #[prop_or(true)]
    pub(crate) has_gauge: bool,
    /// Otherwise a replay has buttons only while it is paused.
    #[prop_or(true)]
    pub(crate) has_player: bool,
    /// `None` in a comparison, which has no replays.
    #[prop_or_default]
    pub(crate) caption: Option<ShownCaption>,
}

#[component]
pub(crate) fn Headline(props: &Props) -> Html {
    let caption = props.caption.as_ref();
    let is_replay = caption.is_some_and(|it| it.position.step.is_some());
    let has_caption = caption.is_some_and(|it| !it.text.is_empty());
    let summary = match props.started {
        true if props.is_setting_up => Summary {
            text: fill("Setting up the cluster\u{2026}", &[]),
            detail: fill("The terminal shows the commands.", &[]),
            ..Summary::default()
        },
        true if is_replay => {
            let now = draw::headline(&props.session.state().frame, &current_language())
                .with_alarms(&props.alarms, &current_language());
            Summary { text: fill("Now: {0}", &[&now.text]), ..now }
        }
        true => draw::headline(&props.frame, &current_language())
            .with_alarms(&props.alarms, &current_language()),
        false => Summary { text: fill("Starting\u{2026}", &[]), ..Summary::default() },
    };
    let summary = if props.hides_term { summary.without_term() } else { summary };
    let is_ready = props.started && !props.is_setting_up;
    let quorum = (is_ready && props.has_gauge)
        .then(|| draw::gauge(&props.frame, &current_language()))
        .flatten();
    let has_detail = use_extras().has(Extra::Details) && !has_caption;
    let player = caption.filter(|it| props.has_player || it.is_paused);
    let question = if props.alarms.is_empty() { Question::Leader } else { Question::Alarm };
    html! {
        <div
            class={
                classes!(
                    "summary",
                    (summary.text.len() > 28).then_some("long-text"),
                    is_replay.then_some("replay"),
                    caption.filter(|it| it.is_paused).map(|_| "waits")
                )
            }
        >
            <div
                class={classes!("headline", summary.is_bad.then_some("bad"))}
                data-testid="headline"
            >
                { for caption.map(|ShownCaption { label, text, .. }| html! {
    <p
        class={classes!("caption", (text.len() > 48).then_some("long-text"))}
        data-testid="caption"
        hidden={!has_caption}
    >
    <b hidden={!is_replay}>{ label }</b>{ render_code_spans(text) }</p> }) }
                <p class={if is_replay { "unseen replay-now" } else { "headline-text" }}>
                    { summary.text }
                </p>
                <p
                    class={if has_detail { "headline-detail" } else { "unseen" }}
                    title={summary.detail.clone()}
                >
                    {
                        for summary
                            .detail
                            .split_inclusive(". ")
                            .flat_map(|it| it.split_inclusive("。"))
                            .map(|sentence| html! { <span>{ sentence }</span> })
                    }
                </p>
            </div>
            <div class="beside-headline">
                { render_if(player.is_some(), || player.iter().map(|it| render_player(&props.session, it)).collect()) }
                { render_if(quorum.is_some(), || {
                    let why = || render_why_button(&props.session, question.clone(), "why-cluster", true);
                    quorum.into_iter().map(|gauge| render_gauge(gauge, why())).collect()
                }) }
            </div>
        </div>
    }
}

fn render_gauge(gauge: Gauge, why: Html) -> Html {
    let segment = |(index, state): (usize, &&'static str)| {
        html! { <i class={classes!(*state, (index + 1 == gauge.needed).then_some("threshold"))} /> }
    };
    html! {
        <div class={classes!("gauge", gauge.level)} title={gauge.text.clone()} data-testid="quorum">
            { why }
            <span class="segments">{ for gauge.segments.iter().enumerate().map(segment) }</span>
            <span class={classes!("chip", "long", gauge.level)}>{ &gauge.text }</span>
            <span class={classes!("chip", "short", gauge.level)}>{ &gauge.short_text }</span>
        </div>
    }
}

fn render_player(session: &SessionHandle, caption: &ShownCaption) -> Html {
    let (icon, toggle_label, toggle) = if caption.is_paused {
        (Icon::Play, say("Resume the replay"), ReplayEvent::Resume)
    } else {
        (Icon::Pause, say("Pause the replay"), ReplayEvent::Pause)
    };
    let session = session.clone();
    let on_command = Callback::from(move |command| {
        session.request(Request::Replay(match command {
            Command::Back => ReplayEvent::Step(-1),
            Command::Next => ReplayEvent::Step(1),
            Command::Close => ReplayEvent::Stop,
            _ => toggle.clone(),
        }));
    });
    let player = Player::new("replay", caption.position, on_command);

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
        Button { is_available: true, is_primary: false, ..player.button(Command::Next) },
        // While it plays by itself, Escape keeps its other meanings.
        Button {
            command: caption.is_paused.then_some(Command::Close),
            ..button(Command::Close, Icon::Close)
        },
    ];
    html! {
        <div
            class="replay-buttons"
            hidden={caption.position.step.is_none()}
            data-paused={caption.is_paused.to_string()}
            onmousedown={keep_focus}
        >
            { player.render("", &buttons.map(Button::render)) }
        </div>
    }
}

/// The line below the diagram: the detail of a replay's step, or what can be clicked.
pub(crate) fn render_note(session: &SessionHandle, caption: &ShownCaption, now: &Frame) -> Html {
    let text = match caption.position.step {
        Some(_) => caption.detail.clone(),
        None if now.held => fill("Time is paused. Click a member, a message or a link.", &[]),
        None => String::new(),
    };
    let arrivals = now
        .flights
        .iter()
        .filter(|it| !it.lost && !it.kind.is_heartbeat() && it.arrives_us > now.time_us)
        .map(|it| it.arrives_us);
    match arrivals.min().filter(|_| now.held && caption.position.step.is_none()) {
        Some(arrives_us) => button("deliver-next", say("Deliver the next message"))
            .title(text)
            .on_click(session.callback(Request::Deliver { arrives_us })),
        None if text.is_empty() && draw::history::is_pointed_at(now) => {
            button("show-keys", say("See it in Keys"))
                .class("link-like")
                .on_click(session.callback(Request::ShowKeys))
        }
        None => html! {
            <p class="stage-note" title={why_data::markup::spans(&text).collect::<String>()}>
                { render_code_spans(&text) }
            </p>
        },
    }
}

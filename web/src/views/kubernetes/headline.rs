//! The headline of a Kubernetes session.

use super::use_model;
use crate::browser::language::{current_language, fill};
use crate::session::handle::SessionHandle;
use crate::session::state::Replies;
use crate::session::why_button::render_why_button;
use crate::widgets::extras::{Extra, use_extras};
use draw::kubernetes::{Headline, Tone};
use std::rc::Rc;
use why_data::Question;
use world_view::Frame;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,

    pub(crate) replies: Replies,
    pub(crate) frame: Rc<Frame>,
    pub(crate) alarms: crate::session::state::Alarms,
    /// A scene's setup commands are still running.
    pub(crate) is_setting_up: bool,
}

#[component]
pub(crate) fn KubernetesHeadline(props: &Props) -> Html {
    let has_detail = use_extras().has(Extra::Details);
    let headline = match use_model(&props.replies, &props.frame) {
        Some(model) if !props.is_setting_up => model.headline.clone(),
        _ => Headline { text: fill("Setting up the cluster\u{2026}", &[]), ..Headline::default() },
    };
    let alarm = draw::Headline::default().with_alarms(&props.alarms, &current_language());
    let headline = if alarm.is_bad {
        Headline { text: alarm.text, detail: alarm.detail, tone: Tone::Bad }
    } else {
        headline
    };
    let is_broken = headline.tone == Tone::Bad;
    let question = if alarm.is_bad { Question::Alarm } else { Question::ControlPlane };
    let class = classes!("headline", is_broken.then_some("bad"));
    html! {
        <div
            {class}
            data-testid="headline"
            data-tone={headline.tone.as_str()}
            title={headline.detail.clone()}
        >
            <p class="headline-text">
                { headline.text }
                { for is_broken.then(|| render_why_button(&props.session, question, "why-kubernetes", true)) }
            </p>
            <p class={if has_detail { "headline-detail" } else { "unseen" }}>{ headline.detail }</p>
        </div>
    }
}

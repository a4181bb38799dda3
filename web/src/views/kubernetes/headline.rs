//! The headline of a Kubernetes session. It is shown above every view that needs the control
//! plane's state, so it also polls for that state.

use super::{Replies, use_model, use_polling};
use crate::page::language::{current_language, fill};
use crate::widgets::ControllerHandle;
use draw::kubernetes::{Headline, Tone};
use frame::Frame;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) session: u64,
    pub(crate) replies: Replies,
    pub(crate) frame: Rc<Frame>,
    pub(crate) alarms: crate::views::diagram::alarms::Alarms,
    /// A scene's setup commands are still running.
    pub(crate) is_setting_up: bool,
}

#[component]
pub(crate) fn KubernetesHeadline(props: &Props) -> Html {
    use_polling(&props.controller, props.session);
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
    let class = classes!("headline", (headline.tone == Tone::Bad).then_some("bad"));
    html! {
        <div
            {class}
            data-testid="headline"
            data-tone={headline.tone.as_str()}
            title={headline.detail.clone()}
        >
            <p class="headline-text">{ headline.text }</p>
            <p class="headline-detail">{ headline.detail }</p>
        </div>
    }
}

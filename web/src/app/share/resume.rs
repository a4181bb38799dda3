//! A chip in the header that offers to resume the last session, or to go back to the previous one.

use super::save::{go_back, offer_way_back, resume_stored_session, withdraw_resume_offer};
use crate::app::controller::handle::ControllerHandle;
use crate::browser::language::{fill, say};
use crate::session::stored::Summary;
use crate::widgets::icons::{Icon, render_icon_button};
use yew::prelude::*;

pub(crate) fn render_resume_chip(controller: &ControllerHandle, offer: Option<&Summary>) -> Html {
    let Some(Summary { key, last_command, .. }) = offer.cloned() else {
        return html! { <span hidden=true /> };
    };
    html! {
        <span class="offer resume" data-testid="resume-offer">
            <button
                title={(!last_command.is_empty()).then(|| fill("Its last command was: {0}", &[&last_command]))}
                data-testid="resume"
                onclick={controller.on_click(move |controller| resume_stored_session(controller, &key))}
            >
                <span class="long">{ say("Resume last session") }</span>
                <span class="short">{ say("Resume") }</span>
            </button>
            { render_icon_button(
                Icon::Close,
                say("Keep this new session"),
                "resume-close",
                controller.on_click(withdraw_resume_offer),
            ) }
        </span>
    }
}

pub(crate) fn render_way_back(controller: &ControllerHandle) -> Html {
    html! {
        <span class="offer resume" data-testid="way-back-offer">
            <button data-testid="way-back" onclick={controller.on_click(|it| drop(go_back(it)))}>
                <span class="long">{ say("Back to your previous cluster") }</span>
                <span class="short">{ say("Previous cluster") }</span>
            </button>
            { render_icon_button(
                Icon::Close,
                say("Stay here. The previous cluster is kept under Your work."),
                "way-back-close",
                controller.on_click(|controller| offer_way_back(controller, None)),
            ) }
        </span>
    }
}

//! A chip in the header that offers to resume the last session.

use super::save::{resume_stored_session, withdraw_resume_offer};
use crate::activity::controller::handle::{ControllerHandle, click_callback};
use crate::browser::language::{fill, say};
use crate::browser::stored::Summary;
use crate::widgets::icons::{Icon, render_icon_button};
use yew::prelude::*;

pub(crate) fn render_resume_chip(controller: &ControllerHandle, offer: Option<&Summary>) -> Html {
    let Some(Summary { key, last_command, .. }) = offer.cloned() else {
        return html! { <span hidden=true /> };
    };
    html! {
        <span class="offer resume" data-testid="resume-offer">
            <button
                title={fill("Its last command was: {0}", &[&last_command])}
                data-testid="resume"
                onclick={click_callback(controller, move |controller| resume_stored_session(controller, &key))}
            >
                <span class="long">{ say("Resume last session") }</span>
                <span class="short">{ say("Resume") }</span>
            </button>
            { render_icon_button(
                Icon::Close,
                say("Keep this new session"),
                "resume-close",
                click_callback(controller, withdraw_resume_offer),
            ) }
        </span>
    }
}

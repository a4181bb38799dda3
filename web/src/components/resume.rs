//! A chip in the header that offers to resume the last session.

use super::ControllerHandle;
use super::goals::click_callback;
use super::icons::{Icon, render_icon_button};
use crate::controller::Controller;
use crate::language::{fill, say};
use crate::share::stored::Summary;
use yew::prelude::*;

pub(super) fn render_resume_chip(lab: &ControllerHandle, offer: Option<&Summary>) -> Html {
    let Some(Summary { key, last_command, .. }) = offer.cloned() else {
        return html! { <span hidden=true></span> };
    };
    html! {
        <span class="offer resume" data-testid="resume-offer">
            <button
                title={fill("Its last command was: {0}", &[&last_command])}
                data-testid="resume"
                onclick={click_callback(lab, move |lab| lab.resume_stored_session(&key))}
            >
                <span class="long">{ say("Resume last session") }</span>
                <span class="short">{ say("Resume") }</span>
            </button>
            { render_icon_button(Icon::Close, say("Keep this new session"), "resume-close", click_callback(lab, Controller::withdraw_resume_offer)) }
        </span>
    }
}

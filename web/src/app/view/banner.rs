//! The banner: notices, such as invalid URL parameters, the error that ended the session, and the
//! offer to reload after an upgrade of the site.

use crate::activity::workbench::page::PageEvent;
use crate::app::controller::address::page_url;
use crate::app::controller::handle::ControllerHandle;
use crate::browser::fetch::fetch;
use crate::browser::language::{fill, say};
use crate::widgets::button::{button, plain_button};
use crate::widgets::use_watch;
use gloo::utils::window;
use primitives::texts;
use std::rc::Rc;
use yew::prelude::*;

const ENDED: &str = texts("{0}. The session has ended, and the page shows its last state.");

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) notices: Rc<Vec<String>>,
    pub(crate) fatal: Option<String>,
}

#[component]
pub(crate) fn Banner(props: &Props) -> Html {
    let is_outdated = use_state(|| false);
    use_watch((), is_outdated.setter(), move |(), is_outdated| {
        fetch("whenUpdated", None, move |result| is_outdated.set(result.is_ok()))
    });
    let update = is_outdated.then(|| {
        let reload = |_| drop(window().location().reload());
        html! {
            <p key="update" class="notice update" data-testid="update-notice">
                <span>{ say("A new version of the lab is available.") }</span>
                { button("update-reload", say("Reload")).on_click(reload) }
                { plain_button(say("Dismiss")).class("borderless")
                    .on_click(move |_| is_outdated.set(false)) }
            </p>
        }
    });
    let notice = |(index, text): (usize, &String)| {
        html! {
            <p key={format!("{index} {text}")} class="notice">
                <span>{ text }</span>
                { plain_button(say("Dismiss")).class("borderless")
                    .on_click(props.controller.event_callback(PageEvent::Dismiss(index))) }
            </p>
        }
    };
    let fatal = props.fatal.iter().map(|text| {
        html! {
            <p key="fatal" class="notice fatal" data-testid="fatal">
                <span>{ fill(ENDED, &[text]) }</span>
                <a href={page_url(&props.controller)}>{ say("Restart the session") }</a>
            </p>
        }
    });
    html! {
        <div class="banner" role="alert">
            { for fatal }
            { for update }
            { for props.notices.iter().enumerate().map(notice) }
        </div>
    }
}

//! The banner: notices, such as invalid URL parameters, the error that ended the session, and the
//! offer to reload after an upgrade of the site.

use crate::activity::workbench::page::PageEvent;
use crate::app::controller::handle::ControllerHandle;
use crate::browser::fetch::fetch;
use crate::browser::language::{fill, say};
use draw::texts;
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
    use_effect_with((), {
        let is_outdated = is_outdated.setter();
        move |()| fetch("whenUpdated", None, move |result| is_outdated.set(result.is_ok()))
    });
    let update = is_outdated.then(|| {
        let reload = |_| drop(web_sys::window().map(|window| window.location().reload()));
        html! {
            <p key="update" class="notice update" data-testid="update-notice">
                <span>{ say("A new version of the lab is available.") }</span>
                <button data-testid="update-reload" onclick={reload}>{ say("Reload") }</button>
                <button class="borderless" onclick={move |_| is_outdated.set(false)}>
                    { say("Dismiss") }
                </button>
            </p>
        }
    });
    let notice = |(index, text): (usize, &String)| {
        html! {
            <p key={format!("{index} {text}")} class="notice">
                <span>{ text }</span>
                <button
                    class="borderless"
                    onclick={props.controller.event_callback(PageEvent::Dismiss(index))}
                >
                    { say("Dismiss") }
                </button>
            </p>
        }
    };
    let fatal = props.fatal.iter().map(|text| {
        html! {
            <p key="fatal" class="notice fatal" data-testid="fatal">
                <span>{ fill(ENDED, &[text]) }</span>
                <a
                    href={crate::app::controller::address::page_url(&props.controller)}
                >
                    { say("Restart the session") }
                </a>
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

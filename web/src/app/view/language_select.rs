//! The menu of languages, for the header and for the story's own page.

use crate::app::controller::Controller;
use crate::app::controller::address::update_url;
use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::second_module::with_second_module;
use crate::browser::dom::field_value;
use crate::browser::fetch::fetch;
use crate::browser::language;
use crate::browser::language::{fill, install_translations, say};
use crate::widgets::callback;
use std::rc::Rc;
use yew::prelude::*;

/// The language selector, for the page and for lessons that are translated.
pub(crate) fn render_language_select(controller: &ControllerHandle, testid: &'static str) -> Html {
    let present = language::current_code();
    let onchange = callback!([controller], move |event: Event| switch_language(
        &controller,
        field_value(&event)
    ));
    let option = |(code, name): (&'static str, &'static str)| {
        html! {
            <option key={code} lang={code} value={code} selected={present.starts_with(code)}>
                { name }
            </option>
        }
    };
    html! {
        <select class="language" aria-label={say("Language")} data-testid={testid} {onchange}>
            { for language::languages().take(1).map(option) }
            <optgroup label={say("Translated by a model, not reviewed by a native speaker")}>
                { for language::languages().skip(1).map(option) }
            </optgroup>
        </select>
    }
}

/// Switches the language and saves the choice. Sessions keep running.
fn switch_language(controller: &Rc<Controller>, code: String) {
    let controller = Rc::clone(controller);
    fetch("fetchWords", Some(code.clone().as_str()), move |words| match words {
        Ok(words) => {
            install_translations(&words);
            crate::browser::storage::Stores::of_browser().write(LANGUAGE_KEY, &code);
            clear_url_language(&controller);
            with_second_module(&controller, |controller, code| {
                (code.switch_course_language)(controller)
            });
        }
        Err(text) => {
            let text = fill("The language could not be loaded: {0}", &[&text]);
            controller.show_notice(text);
        }
    });
}

const LANGUAGE_KEY: &str = "etcd-lab.language";

/// Drops the language parameter from the URL. Always triggers a redraw.
fn clear_url_language(controller: &Rc<Controller>) {
    let mut params = (*controller.state().session.params).clone();
    let was_in_url = !std::mem::take(&mut params.language).is_empty();
    controller.dispatch(crate::activity::workbench::Event::Params(params.into()));
    if was_in_url {
        update_url(controller);
    }
}

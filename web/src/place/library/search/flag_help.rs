//! Explains flags where they are. `web/flag-help.js` reports the text at a click, or all texts for F1.

use super::answers::use_answers;
use super::cards::render_flag;
use crate::browser::dom::get_property;
use crate::browser::language::say;
use crate::widgets::{ByIdentity, use_watch};
use js_sys::{Array, Function};
use look_up::flags::{distinct, named_in};
use wasm_bindgen::JsValue;
use yew::prelude::*;

pub(super) fn render(question: ByIdentity<JsValue>) -> Html {
    html! { <FlagHelp {question} /> }
}

#[derive(Properties, PartialEq)]
struct Props {
    question: ByIdentity<JsValue>,
}

#[component]
fn FlagHelp(Props { question }: &Props) -> Html {
    let loaded = use_answers();
    let is_click = get_property(question, "isClick").is_truthy();
    let texts = Array::from(&get_property(question, "texts"));
    let cards = loaded.as_ref().map(|loaded| {
        let flags = texts.iter().filter_map(|it| it.as_string()).flat_map(|text| {
            // A click's text ends with its flag.
            let named = named_in(&loaded.answers, &text).into_iter();
            named.filter(move |it| !is_click || it.0 == text.len()).map(|it| it.1)
        });
        Vec::from_iter(distinct(flags).iter().map(|it| render_flag(loaded, it)))
    });

    let popover = use_node_ref();
    let is_shown = !is_click || cards.as_ref().is_ok_and(|it| !it.is_empty());
    use_watch((question.clone(), is_shown), popover.clone(), |(question, is_shown), popover| {
        if let Some(element) = popover.get().filter(|_| *is_shown) {
            let _ = Function::from(get_property(question, "show")).call1(question, &element);
        }
    });
    let content = match cards {
        Ok(cards) if cards.is_empty() => {
            html! { <p>{ say("This screen has no flag of etcd.") }</p> }
        }
        Ok(cards) => cards.into_iter().collect(),
        Err(text) => html! { <p>{ text }</p> },
    };
    html! {
        <div
            ref={popover}
            class="flag-help"
            popover="auto"
            role="dialog"
            aria-label={say("Explain the flags")}
            tabindex="0"
            data-testid="flag-help"
        >
            { content }
        </div>
    }
}

//! The list of completions below the terminal's input line.

use crate::browser::language::{fill, say, translate_or_english};
use crate::terminal::completion::TabCompletion;
use crate::widgets::{callback, use_watch};
use host_query::Candidate;
use primitives::texts;
use web_sys::HtmlElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) tab: TabCompletion,
    pub(crate) pick: Callback<usize>,
}

#[component]
pub(crate) fn Completions(props: &Props) -> Html {
    let list = use_node_ref();
    let listed = props.tab.candidate_list();
    let chosen = listed.and_then(|listed| listed.chosen);
    use_watch(chosen, list.clone(), move |_, list| scroll_to_selected(&list));
    let completion = listed.map(|listed| &listed.completion);
    let hint = match &props.tab {
        TabCompletion::Ambiguous { completion, .. } => {
            let text = texts(if completion.more {
                "More than {0} matches. Press Tab again to list them."
            } else {
                "{0} matches. Press Tab again to list them."
            });
            fill(text, &[&completion.candidates.len()])
        }
        TabCompletion::Listed(listed) if listed.completion.more => {
            fill("Showing the first {0} matches.", &[&listed.completion.candidates.len()])
        }
        _ => String::new(),
    };
    let candidates = completion.map_or(&[][..], |completion| completion.candidates.as_slice());
    // Clicking the list must not take the focus from the input field.
    let onmousedown = Callback::from(|event: MouseEvent| event.prevent_default());
    html! {
        <div class="completions" {onmousedown}>
            <ul
                ref={list}
                id="completions"
                role="listbox"
                tabindex="0"
                aria-label={say("Completions")}
                data-testid="completions"
                hidden={listed.is_none()}
            >
                { for candidates.iter().enumerate().map(|(index, candidate)| {
                    render_option(props, index, candidate, chosen == Some(index))
                }) }
            </ul>
            <p class="hint" hidden={hint.is_empty()}>{ hint }</p>
        </div>
    }
}

fn render_option(props: &Props, index: usize, candidate: &Candidate, chosen: bool) -> Html {
    let onclick = callback!([pick = props.pick], move |_: MouseEvent| pick.emit(index));
    let (about, lang) = translate_or_english(&candidate.about);
    html! {
        <li
            key={index}
            id={format!("completion-{index}")}
            role="option"
            aria-selected={chosen.to_string()}
            {onclick}
        >
            <span class="machine" translate="no">{ &candidate.shown }</span>
            <span class="about" {lang}>{ about }</span>
        </li>
    }
}

/// Scrolls the selected candidate into view without scrolling the page.
fn scroll_to_selected(list: &NodeRef) {
    let Some(list) = list.cast::<HtmlElement>() else { return };
    let chosen = list.query_selector("[aria-selected=true]").ok().flatten();
    let chosen = chosen.and_then(|c| wasm_bindgen::JsCast::dyn_into::<HtmlElement>(c).ok());
    let Some(chosen) = chosen else { return };
    let top = chosen.offset_top();
    let bottom = chosen.offset_top() + chosen.offset_height();
    if top < list.scroll_top() {
        list.set_scroll_top(top);
    } else if bottom > list.scroll_top() + list.client_height() {
        list.set_scroll_top(bottom - list.client_height());
    }
}

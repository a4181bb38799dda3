//! The lesson catalogue: lessons by track, the learner's progress, and its export and import.

use super::LabHandle;
use super::goals::does;
use crate::language::{self, fill, say};
use crate::lesson::{Index, Keeping, Learning, text_in};
use frame::{LessonCard, LessonIndex};
use gloo::timers::callback::Timeout;
use std::rc::Rc;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, HtmlAnchorElement, HtmlInputElement, Url};
use yew::prelude::*;

pub(crate) fn catalogue(lab: &LabHandle, learning: &Learning) -> Html {
    let (list, words) = match &learning.index {
        _ if learning.awaited.is_some() => {
            (Html::default(), fill("The lesson is being loaded.", &[]))
        }
        Index::Read(index) => (tracks(lab, learning, index), String::new()),
        Index::Failed(text) => {
            (Html::default(), fill("The lessons could not be loaded: {0}", &[text]))
        }
        Index::Unread | Index::Loading => {
            (Html::default(), fill("The lessons are being loaded.", &[]))
        }
    };
    html! {
        <div key="catalogue" class="lesson-body">
            <div class="title-row">
                <h2 tabindex="-1" data-testid="lesson-title">{ say("Lessons") }</h2>
                <button class="quiet" data-testid="lessons-close" onclick={does(lab, |lab| lab.lessons_toggle())}>
                    { say("Close") }
                </button>
            </div>
            <p class="bad" role="alert" hidden={learning.failed.is_none()}>
                { learning.failed.clone().unwrap_or_default() }
            </p>
            <p role="status" class="hint" hidden={words.is_empty()}>{ words.clone() }</p>
            <div data-testid="catalogue">{ list }</div>
            { keeping(lab, learning) }
        </div>
    }
}

fn tracks(lab: &LabHandle, learning: &Learning, index: &Rc<LessonIndex>) -> Html {
    let language = language::code();
    let next = learning.progress.next(index).map(|card| card.id.as_str());
    let track = |track: &frame::TrackCard| {
        let title = track.titles.iter().find(|(of, _)| *of == language).or(track.titles.first());
        let (lang, title) = title.cloned().unwrap_or_default();
        let cards = index.lessons.iter().filter(|card| card.track == track.id);
        html! {
            <section key={track.id.clone()}>
                <h3 {lang}>{ title }</h3>
                <ul class="cards">{ for cards.map(|card| {
                    card_view(lab, learning, card, (&language, next == Some(card.id.as_str())))
                }) }</ul>
            </section>
        }
    };
    html! { <div>{ for index.tracks.iter().map(track) }</div> }
}

fn card_view(
    lab: &LabHandle,
    learning: &Learning,
    card: &LessonCard,
    (language, is_next): (&str, bool),
) -> Html {
    let progress = &learning.progress;
    let text = text_in(card, language).cloned().unwrap_or_default();
    let lang = text.language.clone();
    let (done, all) = (progress.steps_of(card), card.steps.len());
    let verb = say(match done {
        0 => "Start",
        n if n < all => "Go on",
        _ => "Again",
    });
    let class = if is_next { "primary" } else { "" };
    let mut state = vec![fill("{0} min", &[&card.minutes])];
    if lang != language && !language.starts_with(lang.as_str()) {
        state.push(fill("in English", &[]));
    }
    if done > 0 {
        state.push(fill("{0} of {1} steps", &[&done, &all]));
    }
    if let Some((right, of)) = progress.quiz(&card.id) {
        state.push(fill("{0} of {1} questions", &[&right, &of]));
    }
    let before = card.prerequisites.iter().filter_map(|id| {
        let card = learning.cards().iter().find(|card| card.id == *id)?;
        let text = text_in(card, language).filter(|_| !progress.is_finished(card))?;
        Some(text.title.clone())
    });
    let before: Vec<String> = before.collect();
    let id = card.id.clone();
    let onclick = does(lab, move |lab| lab.lesson_begin(id.clone()));
    html! {
        <li key={card.id.clone()} data-finished={progress.is_finished(card).to_string()}>
            <div class="title-row">
                <b {lang}>{ &text.title }</b>
                <span class="passed" aria-hidden="true" hidden={!progress.is_finished(card)}>{ "\u{2713}" }</span>
                <span class="hint">{ state.join(" \u{b7} ") }</span>
                <button {class} aria-label={fill("{0}: {1}", &[&verb, &text.title])} data-testid={format!("lesson-{}", card.id)} {onclick}>
                    { verb }
                </button>
            </div>
            <p lang={text.language}>{ &text.summary }</p>
            <p class="hint" hidden={before.is_empty()}>{ fill("Better after: {0}", &[&before.join(", ")]) }</p>
        </li>
    }
}

/// Explains how long this browser keeps the progress, and offers export and import.
fn keeping(lab: &LabHandle, learning: &Learning) -> Html {
    let words = say(match learning.keeping {
        Keeping::Nothing => {
            "This browser keeps nothing for this page: save your progress to a file before you leave."
        }
        Keeping::SevenDays => {
            "This browser forgets your progress after seven days without a visit: save it to a file."
        }
        Keeping::All => "Your progress is kept in this browser. Take it elsewhere as a file.",
    });
    let read = {
        let lab = lab.clone();
        Callback::from(move |event: Event| take_file(&lab, &event))
    };
    html! {
        <div class="keeping">
            <p class={if learning.keeping == Keeping::All { "hint" } else { "bad" }}>{ words }</p>
            <div class="verbs">
                <button
                    disabled={learning.progress.is_empty()}
                    data-testid="progress-save"
                    onclick={does(lab, |lab| offer_file(&lab.progress_text()))}
                >
                    { say("Save progress") }
                </button>
                <label class="file">
                    { say("Load progress") }{ " " }
                    <input type="file" accept=".txt,text/plain" data-testid="progress-load" onchange={read} />
                </label>
            </div>
        </div>
    }
}

/// Downloads a text as a file.
fn offer_file(text: &str) {
    let parts = js_sys::Array::of1(&JsValue::from(text));
    let Ok(blob) = Blob::new_with_str_sequence(&parts) else { return };
    let Ok(url) = Url::create_object_url_with_blob(&blob) else { return };
    let document = web_sys::window().and_then(|window| window.document());
    let anchor = document.and_then(|document| document.create_element("a").ok());
    if let Some(anchor) = anchor.and_then(|anchor| anchor.dyn_into::<HtmlAnchorElement>().ok()) {
        anchor.set_href(&url);
        anchor.set_download("etcd-lab-progress.txt");
        anchor.click();
    }
    // Revoke the URL later, since the browser is still reading it.
    Timeout::new(10_000, move || drop(Url::revoke_object_url(&url))).forget();
}

fn take_file(lab: &LabHandle, event: &Event) {
    let Some(input) = event.target_dyn_into::<HtmlInputElement>() else { return };
    let Some(file) = input.files().and_then(|files| files.get(0)) else { return };
    let lab = Rc::clone(&lab.0);
    let read = Closure::once(move |text: JsValue| {
        lab.import_progress(&text.as_string().unwrap_or_default());
        // Reset the input so that the same file can be chosen again.
        input.set_value("");
    });
    let _ = file.text().then(&read);
    read.forget();
}

//! Runs a pasted configuration, and shows each of its lines with what the lab has found.

use super::answers::{Loaded, use_answers};
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::browser::dom::field_value;
use crate::browser::fetch::call_boot;
use crate::browser::language::{fill, fill_plural, say};
use crate::place::library::update_library;
use crate::widgets::button::button;
use crate::widgets::text::{ETCD, render_code_spans};
use crate::widgets::{callback, use_watch};
use gloo::timers::callback::Timeout;
use js_sys::{Array, Uint8Array};
use look_up::review::{self, Level, Outcome, Remark, Setup};
use primitives::Sentence;
use session_format::Session;
use session_format::file::{self, UploadPolicy};
use std::rc::Rc;
use yew::prelude::*;

/// The pause after a key, before the changed text runs.
const TYPING_MS: u32 = 400;
/// Of a longer text, only the lines with a remark are shown.
const LINES_MAX: usize = 120;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) page: ActivityHandle,
    pub(super) text: AttrValue,
}

/// The text and the chosen release, which is empty until the user chooses one.
type Subject = (AttrValue, String);
type Finished = (Subject, Result<review::Review, String>);

fn run(subject: Subject, done: UseStateSetter<Option<Rc<Finished>>>) {
    let arguments = Array::of2(&subject.0.as_str().into(), &subject.1.as_str().into());
    call_boot("review", &arguments, move |bytes| {
        let review = bytes.and_then(|it| primitives::decode(&Uint8Array::new(&it).to_vec()));
        done.set(Some(Rc::new((subject.clone(), review))));
    });
}

#[component]
pub(super) fn Review(Props { page, text }: &Props) -> Html {
    let release = use_state(String::new);
    let finished = use_state(|| None::<Rc<Finished>>);
    let subject = (text.clone(), (*release).clone());
    let has_run = use_mut_ref(|| false);
    use_watch(subject.clone(), (finished.setter(), has_run), |subject, (done, has_run)| {
        let subject = subject.clone();
        let pause_ms = if has_run.replace(true) { TYPING_MS } else { 0 };
        let timer = Timeout::new(pause_ms, move || run(subject, done));
        move || {
            drop(timer);
            call_boot("review", &Array::new(), drop);
        }
    });
    let Ok(loaded) = use_answers() else { return Html::default() };

    let result = finished.as_ref().filter(|it| it.0 == subject).map(|it| &it.1);
    let empty = review::Review::default();
    let review = result.and_then(|it| it.as_ref().ok()).unwrap_or(&empty);
    let (headline, detail) = match result {
        None => (say("The lab is running your file\u{2026}"), String::new()),
        Some(Err(text)) => (say("The lab could not run your file"), text.clone()),
        Some(Ok(review)) => (format_headline(review), format_detail(review)),
    };
    let open = review.setup.clone().map(|setup| {
        button("review-open", say("Open these machines"))
            .class("primary")
            .on_click(page.on_click(move |page| open_machines(page, &setup)))
    });
    let oninput = callback!([page], move |event: InputEvent| {
        update_library(&page, |it| it.query = field_value(&event));
    });
    html! {
        <section class="own-file" data-testid="review" aria-busy={result.is_none().to_string()}>
            <div class="library-head">
                <div role="status">
                    <h2>{ headline }</h2>
                    <p>{ detail }{ " " }{ say("Nothing leaves your browser.") }</p>
                </div>
                <div class="verbs">{ render_release_select(&release, review) }{ open }</div>
            </div>
            { review.outcome.map(render_outcome) }
            { render_lines(&loaded, text, review) }
            <div class="own-file-assumed" hidden={review.assumed.is_empty()}>
                <h3>{ say("The lab assumed") }</h3>
                <ul>{ for review.assumed.chunks(1).map(|it| html! { <li>{ render_sentences(&loaded, it) }</li> }) }</ul>
            </div>
            <details>
                <summary>{ say("Edit the text") }</summary>
                <textarea
                    class="machine"
                    aria-label={say("Edit the text")}
                    data-testid="review-text"
                    rows="14"
                    wrap="off"
                    spellcheck="false"
                    autocapitalize="off"
                    value={text}
                    {oninput}
                />
            </details>
        </section>
    }
}

fn open_machines(page: &ActivityHandle, Setup { options, script, time_us }: &Setup) {
    let session = Session::from_setup(options.clone(), script, *time_us);
    page.send(PageRequest::OpenSession(file::encode(&session, UploadPolicy::Include).text));
}

fn format_headline(review: &review::Review) -> AttrValue {
    let has_warning = review.remarks.iter().any(|it| it.level == Level::Warning);
    say(match review.outcome.map(|it| (it.starts, it.local_put, it.remote_put)) {
        None => "The lab cannot simulate this file",
        Some((false, ..)) => "etcd does not start",
        Some((_, false, false)) => "etcd starts, but no client can write to it",
        Some((_, true, false)) => "etcd starts, but only its own machine can reach it",
        Some((_, false, true)) => "etcd starts, but does not answer at 127.0.0.1",
        Some(_) if has_warning => "etcd works, but read the marked lines",
        Some(_) => "etcd works",
    })
}

fn format_detail(review: &review::Review) -> String {
    let Some(setup) = &review.setup else { return fill("The marked line says why.", &[]) };
    let count = setup.options.machines.len() as u64;
    let machines = fill_plural(count, "{0} machine", "{0} machines");
    let version = review.version.as_ref().unwrap_or(&setup.options.profile);
    fill("The lab ran it on {0}, with etcd {1}.", &[&machines, version])
}

/// A static pod has none, because its image decides the release.
fn render_release_select(chosen: &UseStateHandle<String>, review: &review::Review) -> Option<Html> {
    let options = &review.setup.as_ref().filter(|it| !it.options.kubernetes)?.options;
    let onchange = callback!([chosen], move |event: Event| chosen.set(field_value(&event)));
    let option = |release: &&'static str| {
        html! { <option value={*release} selected={*release == options.profile}>{ ETCD }{ " " }{ *release }</option> }
    };
    Some(html! {
        <select aria-label={say("etcd release")} translate="no" data-testid="review-release" {onchange}>
            { for session_input::PROFILES.iter().map(option) }
        </select>
    })
}

fn render_outcome(Outcome { starts, local_put, remote_put }: Outcome) -> Html {
    let claims = [
        (starts, say("etcd starts, and has a leader")),
        (local_put, say("A put from the same machine")),
        (remote_put, say("A put from another machine")),
    ];
    let chip = |(is_true, claim): (bool, AttrValue)| {
        let (class, mark) =
            if is_true { ("chip good", "\u{2713} ") } else { ("chip bad", "\u{2715} ") };
        html! { <li {class}>{ mark }{ claim }</li> }
    };
    html! { <ul class="verbs" data-testid="review-results">{ for claims.map(chip) }</ul> }
}

fn render_sentences(loaded: &Loaded, sentences: &[Sentence]) -> Html {
    let explanation = why_data::Explanation { summary: sentences.to_vec(), ..Default::default() };
    let is_chinese = crate::browser::language::current_code() == "zh";
    let translate = |sentence: &Sentence| {
        let text = loaded.translate(sentence);
        if is_chinese && !text.ends_with(['.', '。', '？']) { text + "。" } else { text }
    };
    render_code_spans(&explanation.summary_text(translate))
}

fn render_lines(loaded: &Loaded, text: &str, review: &review::Review) -> Html {
    let is_long = text.lines().count() > LINES_MAX;
    let row = |(number, line): (usize, &str)| {
        let remarks = Vec::from_iter(review.remarks.iter().filter(|it| it.line == number));
        let level = remarks.iter().map(|it| it.level).max();
        let name = |level| match level {
            Some(Level::Fault) => "fault",
            Some(Level::Warning) => "warning",
            _ => "note",
        };
        // On a line with several flags, each meaning needs its flag's name.
        let has_several = remarks.iter().any(|it| it.flag != remarks[0].flag && it.flag.is_some());
        let remark = |it: &&Remark| {
            let flag = it.flag.as_ref().filter(|_| has_several && it.level == Level::Note);
            html! {
                <p data-level={name(Some(it.level))}>
                    { flag.map(|name| html! { <code translate="no">{ format!("--{name}: ") }</code> }) }
                    { render_sentences(loaded, &it.sentences) }
                </p>
            }
        };
        (!is_long || level.is_some()).then(|| {
            html! {
                <li data-level={name(level)} data-line={number.to_string()}>
                    <span class="machine muted">{ number }</span>
                    <pre translate="no">{ line }</pre>
                    <div>{ for remarks.iter().rev().map(remark) }</div>
                </li>
            }
        })
    };
    html! { <ol class="own-file-lines" data-testid="review-lines">{ for (1..).zip(text.lines()).filter_map(row) }</ol> }
}

//! What a slide has beside the stage's view: a figure, an output, and a question or a text.

use super::overview::render_overview;
use crate::activity::guide::setup::render_progress_bar;
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::view::prose::{render_blocks, render_inlines};
use crate::activity::puzzle::whiteboard::grid::render_logs;
use crate::activity::slides::Slides;
use crate::activity::slides::deck::NO_ANSWER;
use crate::activity::slides::list::{Slide, plain_text};
use crate::activity::slides::picture::render_picture;
use crate::activity::slides::update::SlidesEvent;
use crate::activity::state::State;
use crate::browser::dom::{element_by_testid, field_value, focus, focus_diagram};
use crate::browser::language::{fill, say};
use crate::browser::site::page_address;
use crate::place::classroom::view::qr_code;
use crate::place::demonstration::fields;
use crate::terminal::console::transcript::{Line, Page};
use crate::widgets::render_if;
use board::whiteboard::Logs;
use lesson_data::presentation::{Picture, Step};
use lesson_data::{Inline, Question};
use web_sys::HtmlElement;
use yew::prelude::*;

/// An answer's reason is left to the presenter if the slide would get more words than this with it.
const WORDS_MAX: usize = 36;
/// A longer link is only shown as its QR code.
const READABLE_LINK_CHARS: usize = 70;

pub(crate) fn render_slide(page: ActivityHandle, state: &State) -> Html {
    let Some((slides, parts)) = state.slides().zip(state.slide()) else { return Html::default() };
    let shown = slides.slide().zip(slides.step());
    let is_editing = state.is_editing_slide();
    let output = shown.and_then(|it| it.0.output.clone()).filter(|_| parts.has_output);
    let is_missing = shown.is_none_or(|(slide, step)| {
        slide.has_picture && step.picture == Picture::Stage && !slides.is_set_up
    });
    let words = shown.filter(|_| parts.has_words).map(|(slide, step)| {
        if is_editing {
            fields::render_words(&page, state)
        } else {
            render_words(&page, slides, slide, step)
        }
    });

    html! {
        <div class="slide-parts">
            <div class="slide-figure" hidden={!parts.has_figure}>
                { shown.filter(|_| parts.has_figure).map(|it| render_figure(&page, state, slides, it.1)) }
            </div>
            <Output {output} on_mark={is_editing.then(|| fields::mark_callback(&page))} />
            <div class="slide-words" hidden={!parts.has_words} data-testid="slide-words">{ words }</div>
            <div class="slide-setup" role="status" hidden={!is_missing} data-testid="slide-setup">
                { render_progress_bar(Some(slides.setup_progress().unwrap_or_default())) }
            </div>
            <div class="slide-numbers" hidden={!is_editing}>
                { render_if(is_editing, || fields::render_slide_numbers(&page, slides)) }
            </div>
            { render_overview(&page, state, slides) }
        </div>
    }
}

fn render_figure(page: &ActivityHandle, state: &State, slides: &Slides, step: &Step) -> Html {
    match (&step.image, &step.picture) {
        _ if !step.link.is_empty() => render_link(&format!("{}{}", page_address(), step.link)),
        (Some(url), _) if url.is_empty() => html! {
            <p class="muted">{ say("A link leaves this picture out. It is in the author's file.") }</p>
        },
        (Some(url), _) => {
            html! { <img src={url.clone()} alt={step.title.clone()} data-testid="slide-image" /> }
        }
        (_, Picture::Logs(text)) => html! {
            <div class="slide-logs" data-figure="">{ Logs::parse(text).ok().as_ref().map(render_logs) }</div>
        },
        _ => render_picture(page, slides, state),
    }
}

fn render_link(link: &str) -> Html {
    let text = link.split_once("://").map_or(link, |it| it.1);
    html! {
        <figure class="slide-link" data-testid="slide-link" data-link={link.to_string()}>
            if let Some((_, source)) = qr_code(link) {
                <img src={source} alt={say("QR code of the link")} />
            } else {
                <p>{ say("The link is too long for a QR code.") }</p>
            }
            <figcaption translate="no" hidden={text.len() > READABLE_LINK_CHARS}>{ text }</figcaption>
        </figure>
    }
}

/// A browser would also break a line after each hyphen of a flag.
fn render_words_of(line: &str) -> Html {
    let word = |word: &str| {
        let own = word.trim_end();
        html! {
            <><span class={classes!(own.contains(['-', '/']).then_some("word"))}>{ own }</span>{ &word[own.len()..] }</>
        }
    };
    line.split_inclusive(' ').map(word).collect()
}

#[derive(Properties, PartialEq)]
struct OutputProps {
    output: Option<Page>,
    /// In the editor, a click marks a line.
    on_mark: Option<Callback<String>>,
}

#[component]
fn Output(OutputProps { output, on_mark }: &OutputProps) -> Html {
    // The style sheet fits the text into its box.
    let node = use_node_ref();
    use_effect_with(
        (node.clone(), output.as_ref().map(|it| (it.rows, it.columns))),
        |(node, size)| {
            if let Some((element, (rows, columns))) = node.cast::<HtmlElement>().zip(*size) {
                let _ = element.style().set_property("--rows", &rows.to_string());
                let _ = element.style().set_property("--columns", &columns.to_string());
            }
        },
    );
    let line = |it: &Line| {
        let text = it.text.trim().to_string();
        let words = render_words_of(&it.text);
        match (&it.prompt, on_mark) {
            (Some(prompt), _) => {
                html! { <div class="slide-command"><span class="prompt-sign">{ prompt }</span>{ words }</div> }
            }
            (None, Some(mark)) if !text.is_empty() => html! {
                <button
                    title={say("Mark this line")}
                    aria-pressed={it.is_marked.to_string()}
                    onclick={mark.reform(move |_| text.clone())}
                >
                    { words }
                </button>
            },
            _ if it.is_marked => html! { <mark data-testid="slide-mark">{ words }</mark> },
            _ => html! { <div>{ words }</div> },
        }
    };
    html! {
        <div ref={node} class="slide-output" hidden={output.is_none()} data-figure="" data-testid="slide-output">
            <pre translate="no">{ for output.iter().flat_map(|it| &it.lines).map(line) }</pre>
        </div>
    }
}

fn render_words(page: &ActivityHandle, slides: &Slides, slide: &Slide, step: &Step) -> Html {
    let lang =
        AttrValue::from(slides.part().map(|it| it.script.language.clone()).unwrap_or_default());
    let Some(question) = step.prediction.as_ref().filter(|_| slide.has_question) else {
        return html! { <div class="slide-text">{ render_blocks(page, &lang, slide.blocks(step)) }</div> };
    };

    let texts = question.options.iter().map(|it| Inline::plain_text(it));
    let texts = texts.chain([slides.sentence(), plain_text(&question.explanation)]);
    // A Chinese word has about two characters, of three bytes each.
    let words: usize = texts
        .map(|it| {
            it.split(' ')
                .map(|word| word.len().div_ceil(if word.is_ascii() { 99 } else { 6 }))
                .sum::<usize>()
        })
        .sum();
    let is_revealed =
        slide.is_outcome && !slides.is_running && question.correct_option != NO_ANSWER;
    let has_reason =
        is_revealed && words + question.options.len() <= WORDS_MAX && slide.output.is_none();
    let testid = if step.id.starts_with("quiz-") { "quiz" } else { "predict" };
    html! {
        <div class="slide-question" data-testid={if testid == "quiz" { "quiz" } else { "prediction" }}>
            <Answers
                key={format!("{} {}", slides.place().part, slide.step)}
                page={page.clone()}
                question={question.clone()}
                hands={slides.hands().to_vec()}
                lang={lang.clone()}
                {is_revealed}
                {testid}
            />
            <div key="reason" class="slide-reason" hidden={!has_reason} data-testid={format!("{testid}-why")}>
                { render_if(has_reason, || render_blocks(page, &lang, &question.explanation)) }
            </div>
        </div>
    }
}

/// The letter by which an answer is called out.
pub(crate) fn answer_letter(at: usize) -> char {
    ('A'..='Z').nth(at).unwrap_or('?')
}

#[derive(Properties, PartialEq)]
struct AnswersProps {
    page: ActivityHandle,
    question: Question,
    hands: Vec<u16>,
    lang: AttrValue,
    is_revealed: bool,
    testid: &'static str,
}

/// A click on an answer opens the field for its count of hands. Enter goes on to the next.
#[component]
fn Answers(
    AnswersProps { page, question, hands, lang, is_revealed, testid }: &AnswersProps,
) -> Html {
    let counted = use_state_eq(|| None::<usize>);
    use_effect_with(*counted, |counted| {
        counted.iter().for_each(|_| focus(element_by_testid("slide-hands-input")));
    });
    let total: u32 = hands.iter().map(|it| u32::from(*it)).sum();
    let options = question.options.len();

    let field = |at: usize, count: u16| {
        let page = page.clone();
        let oninput = move |event: InputEvent| {
            page.send(SlidesEvent::Hands(at, field_value(&event).trim().parse().unwrap_or(0)))
        };
        let setter = counted.setter();
        let onkeydown = move |event: KeyboardEvent| {
            let next = match event.key().as_str() {
                "Enter" | "Tab" => Some(at + 1).filter(|it| *it < options),
                "Escape" | "ArrowRight" | " " => None,
                _ => return,
            };
            event.prevent_default();
            setter.set(next);
            if next.is_none() {
                focus_diagram(None);
            }
        };
        html! {
            <input
                inputmode="numeric"
                maxlength="4"
                autocomplete="off"
                placeholder={count.to_string()}
                aria-label={fill("Hands for answer {0}", &[&answer_letter(at)])}
                data-testid="slide-hands-input"
                {oninput}
                {onkeydown}
            />
        }
    };
    let answer = |(at, text): (usize, &Vec<Inline>)| {
        let count = hands.get(at).copied().unwrap_or(0);
        let is_right = *is_revealed && at == usize::from(question.correct_option);
        let class = if is_right { Some("right") } else { is_revealed.then_some("other") };
        let class = classes!(class, (count == 0).then_some("uncounted"));
        let setter = counted.setter();
        html! {
            <li>
                <progress
                    max={total.max(1).to_string()}
                    value={count.to_string()}
                    hidden={count == 0}
                    aria-hidden="true"
                />
                <button
                    {class}
                    title={say("Click to enter the count of hands")}
                    data-testid={format!("{testid}-option")}
                    data-option={at.to_string()}
                    onclick={move |_| setter.set(Some(at))}
                >
                    <b class="letter">{ answer_letter(at) }</b>
                    <span class="unseen">{ is_right.then(|| say("Correct:")) }</span>
                    { render_inlines(lang, text) }
                    <span class="tick" aria-hidden="true" hidden={!is_right}>{ "\u{2713}" }</span>
                    <b class="hands" hidden={total == 0} data-testid="slide-hands">{ count }</b>
                </button>
                if *counted == Some(at) {
                    { field(at, count) }
                }
            </li>
        }
    };
    // A remote's key takes the focus away.
    let setter = counted.setter();
    let onfocusout = move |event: FocusEvent| {
        let next =
            event.related_target().map(wasm_bindgen::JsCast::unchecked_into::<web_sys::Element>);
        if next.is_some_and(|it| it.closest(".answers").is_ok_and(|it| it.is_none())) {
            setter.set(None);
        }
    };
    html! { <ol class="answers" {onfocusout}>{ for question.options.iter().enumerate().map(answer) }</ol> }
}

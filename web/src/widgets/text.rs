//! Renders texts that have code in them, and lists of facts.

use crate::browser::language::{current_language, say};
use primitives::Sentence;
use yew::prelude::*;

/// The same in every language.
pub(crate) const PRODUCT_NAME: &str = "etcd-lab";
pub(crate) const ETCD: &str = "etcd";
pub(crate) const API_SERVER: &str = "kube-apiserver";

/// `48 212`, with thin spaces.
pub(crate) fn group_digits(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push('\u{2009}');
        }
        text.push(digit);
    }
    text
}

/// Renders a text, with backquoted spans as code.
pub(crate) fn render_code_spans(text: &str) -> Html {
    let part = |(at, part): (usize, String)| {
        if at % 2 == 1 {
            html! { <code key={at} translate="no">{ part }</code> }
        } else {
            html! { <span key={at}>{ part }</span> }
        }
    };
    html! { <span>{ for why_data::markup::spans(text).enumerate().map(part) }</span> }
}

/// Renders a command line without line breaks at the hyphens of flags, since users retype it.
pub(crate) fn render_command_line(line: &str) -> Html {
    if !line.contains('-') || line.contains('\n') {
        return html! { line.to_owned() };
    }
    let word = |(at, word): (usize, &str)| {
        html! { <span key={at} class="word">{ word.to_owned() }</span> }
    };
    line.split_inclusive([' ', ',']).enumerate().map(word).collect()
}

pub(crate) fn render_facts_list(facts: &[(&'static str, String)]) -> Html {
    html! {
        <dl class="facts-list">
            { for facts.iter().map(|(name, value)| html! {
                <div key={*name}><dt>{ say(name) }</dt><dd>{ value }</dd></div>
            }) }
        </dl>
    }
}

/// Renders a sentence in the page's language. Only its template's backquotes enclose code.
pub(crate) fn render_sentence(sentence: &Sentence) -> Html {
    render_code_spans(&current_language().translate(&escape_values(sentence)))
}

pub(crate) fn escape_values(Sentence { template, values, parts }: &Sentence) -> Sentence {
    Sentence {
        template: template.clone(),
        values: values.iter().map(|it| why_data::markup::escape(it)).collect(),
        parts: parts.iter().map(|(name, part)| (name.clone(), escape_values(part))).collect(),
    }
}

/// The text in the page's language, or else the first.
pub(crate) fn render_translated(texts: &[(String, String)]) -> Html {
    let code = crate::browser::language::current_code();
    let text = texts.iter().find(|(language, _)| *language == code).or(texts.first());
    let (lang, text) = text.cloned().unwrap_or_default();
    html! { <span {lang}>{ text }</span> }
}

//! The list of goals of a drill or a lesson step.

use super::text::{escape_values, render_code_spans};
use crate::browser::language::{say, translate_or_english};
use host_query::GoalView;
use yew::prelude::*;

/// The box that lists a step's or a drill's goals.
pub(crate) fn render_list(testid: &'static str, hidden: bool, goals: Html) -> Html {
    html! {
        <div class="goal-box" {hidden}>
            <h3>{ say("Goals") }</h3>
            <ul class="goals" data-testid={testid}>{ goals }</ul>
        </div>
    }
}

/// Renders a goal, with the reason if it is not met. `text` replaces the goal's plain text. `lang`
/// is the language of the goal and the reason. `fields` come between the text and the reason.
pub(crate) fn render_goal(
    at: usize,
    goal: &GoalView,
    text: Option<Html>,
    lang: &str,
    fields: Html,
) -> Html {
    let (class, sign, word) =
        if goal.met { ("met", "\u{2713}", say("Done:")) } else { ("open", "", say("To do:")) };
    let (reason, reason_lang) = match goal.sentence.as_ref().filter(|_| !goal.reason.is_empty()) {
        Some(sentence) => translate_or_english(&escape_values(sentence)),
        None => (goal.reason.clone(), lang.into()),
    };
    let lang = &AttrValue::from(lang.to_string());
    html! {
        <li key={at} {class} data-met={goal.met.to_string()}>
            <span class="sign" aria-hidden="true">{ sign }</span>
            <div>
                <span class="unseen">{ word }{ " " }</span>
                <span {lang}>{ text.unwrap_or_else(|| render_code_spans(&goal.text)) }</span>
                { fields }
                <span class="reason" hidden={goal.met || goal.reason.is_empty()}>
                    { say("Not yet:") }
                    { " " }
                    <span lang={reason_lang}>{ render_code_spans(&reason) }</span>
                </span>
            </div>
        </li>
    }
}

//! Parts shared by drills and lessons: a goal's list item, and button callbacks.

use super::LabHandle;
use crate::lab::Lab;
use crate::language::say;
use frame::GoalView;
use std::rc::Rc;
use yew::prelude::*;

/// Renders a goal, with the reason if it is not met. `text` replaces the goal's plain text. `lang`
/// is the language of the goal and the reason.
pub(crate) fn line(at: usize, goal: &GoalView, text: Option<Html>, lang: &str) -> Html {
    let (class, sign, word) = match goal.met {
        true => ("met", "\u{2713}", say("done:")),
        false => ("open", "\u{25cb}", say("open:")),
    };
    let lang = &AttrValue::from(lang.to_string());
    html! {
        <li key={at} {class} data-met={goal.met.to_string()}>
            <span class="sign" aria-hidden="true">{ sign }</span>
            <span>
                <span class="unseen">{ word }{ " " }</span>
                <span {lang}>{ text.unwrap_or_else(|| with_code(&goal.text)) }</span>
                <span class="hint reason" hidden={goal.met || goal.reason.is_empty()}>
                    { " \u{2014} " }{ say("not yet:") }{ " " }<span {lang}>{ &goal.reason }</span>
                </span>
            </span>
        </li>
    }
}

/// Renders a text, with backquoted spans as code.
pub(crate) fn with_code(text: &str) -> Html {
    let part = |(at, part): (usize, &str)| {
        let part = part.to_string();
        if at % 2 == 1 {
            html! { <code key={at} translate="no">{ part }</code> }
        } else {
            html! { <span key={at}>{ part }</span> }
        }
    };
    html! { <span>{ for text.split('`').enumerate().map(part) }</span> }
}

pub(crate) fn does(lab: &LabHandle, action: impl Fn(&Rc<Lab>) + 'static) -> Callback<MouseEvent> {
    let lab = Rc::clone(&lab.0);
    Callback::from(move |_| action(&lab))
}

//! The parts of a step that react to the learner: answer fields, state hints and dead ends.

use super::prose::render_blocks;
use crate::activity::controller::handle::{ControllerHandle, render_send_button};
use crate::activity::lesson::update::LessonEvent;
use crate::browser::language::say;
use crate::session::HOST;
use practice::Condition;
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The shown conditions. The container always exists, so that screen readers announce new ones.
pub(crate) fn render_conditions(
    controller: &ControllerHandle,
    lang: &AttrValue,
    shown: &[&Condition],
) -> Html {
    let view = |condition: &&Condition| {
        let key = condition.name.clone();
        let text = render_blocks(controller, lang, &condition.text);
        if condition.is_dead_end {
            html! {
                <div {key} class="dead-end" data-testid="lesson-dead-end">
                    <h3>{ say("This step can no longer be finished") }</h3>
                    { text }
                    { render_send_button(
                        controller,
                        say("Reset step"),
                        "primary",
                        "dead-end-reset",
                        LessonEvent::ResetStep,
                    ) }
                </div>
            }
        } else {
            html! {
                <div {key} class="state-hint" data-testid="lesson-state-hint">
                    <h3>{ say("Hint") }</h3>
                    { text }
                </div>
            }
        }
    };
    html! { <div class="conditions" role="status">{ for shown.iter().map(view) }</div> }
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    /// The argument of `answer` in the goal's check.
    pub(crate) name: AttrValue,
    /// The goal has several fields, so each shows its name.
    pub(crate) shows_name: bool,
    pub(crate) disabled: bool,
}

/// A text field that runs `lab answer`.
#[component]
pub(crate) fn AnswerField(props: &Props) -> Html {
    let input = use_node_ref();
    let is_refused = use_state(|| false);
    let onsubmit = {
        let controller = Rc::clone(&props.controller);
        let name = props.name.clone();
        let input = input.clone();
        let is_refused = is_refused.clone();
        move |event: SubmitEvent| {
            event.prevent_default();
            let Some(input) = input.cast::<HtmlInputElement>() else { return };
            let Some(line) = answer_command(&name, &input.value()) else {
                return drop(input.focus());
            };
            // A running program would read the line as its input.
            let is_busy =
                controller.state().session.frame.hosts.first().is_some_and(|host| host.busy);
            is_refused.set(is_busy);
            if !is_busy {
                controller.run_line(HOST, line);
            }
        }
    };
    let label = if props.shows_name { props.name.clone() } else { say("Your answer") };
    html! {
        <form class="answer" data-name={&props.name} {onsubmit}>
            <input
                ref={input}
                type="text"
                aria-label={&label}
                placeholder={&label}
                maxlength="200"
                autocomplete="off"
                autocapitalize="off"
                spellcheck="false"
                readonly={props.disabled}
                data-testid="lesson-answer"
            />
            <button type="submit" disabled={props.disabled} data-testid="lesson-answer-submit">
                { say("Check") }
            </button>
            <span class="reason" role="status" hidden={!*is_refused}>
                {
                    say("A command is still running in the terminal. Wait for it or press Ctrl-C \
                        there, then try again.")
                }
            </span>
        </form>
    }
}

/// The command that gives an answer; `None` for a blank one.
fn answer_command(name: &str, value: &str) -> Option<String> {
    let word = |text: &str| {
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./:".contains(c);
        let text = text.replace(char::is_control, " ");
        let text = text.trim();
        if text.chars().all(is_plain) {
            text.into()
        } else {
            format!("'{}'", text.replace('\'', r"'\''"))
        }
    };
    let value: String = word(value);
    (!value.is_empty()).then(|| format!("lab answer {} {value}", word(name)))
}

#[cfg(test)]
mod tests {
    use super::answer_command;

    #[test]
    fn an_answer_is_one_shell_word() {
        assert_eq!(answer_command("n", " 4 ").as_deref(), Some("lab answer n 4"));
        assert_eq!(
            answer_command("a b", "it's\n$(ls)").as_deref(),
            Some(r"lab answer 'a b' 'it'\''s $(ls)'")
        );
        assert_eq!(answer_command("n", " \t"), None);
    }
}

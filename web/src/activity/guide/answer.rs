//! The field for an answer that a goal checks.

use crate::activity::handle::ActivityHandle;
use crate::browser::dom::field_value;
use crate::browser::language::say;
use crate::session::handle::Request;
use crate::widgets::button::button;
use crate::widgets::capture;
use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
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
    let is_empty = use_state_eq(|| true);
    let oninput = capture!([is_empty = is_empty.setter()], move |event: InputEvent| {
        is_empty.set(field_value(&event).is_empty())
    });
    // Enter clicks the button too. A sandboxed frame would block the form's own submission.
    let onclick = capture!(
        [page = props.page, name = props.name, input, is_refused],
        move |event: MouseEvent| {
            event.prevent_default();
            let Some(input) = input.cast::<HtmlInputElement>() else { return };
            let Some(line) = answer_command(&name, &input.value()) else {
                return drop(input.focus());
            };
            // A running program would read the line as its input.
            let is_busy = page.session_state().frame.hosts.first().is_some_and(|host| host.busy);
            is_refused.set(is_busy);
            if !is_busy {
                page.send(Request::Enter(line));
            }
        }
    );
    let label = if props.shows_name { props.name.clone() } else { say("Your answer") };
    html! {
        <form class="answer" data-name={&props.name}>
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
                {oninput}
            />
            { button("lesson-answer-submit", say("Check")).hidden(*is_empty)
                .disabled(props.disabled).with("type", "submit").on_click(onclick) }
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
    let value = value.replace(char::is_control, " ");
    let value = value.trim();
    (!value.is_empty()).then(|| host_query::command_line::join(&["lab", "answer", name, value]))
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

//! One step in the editor: its title and commands and, while it is selected, its texts and view.

use super::update::{Editor, EditorEvent, StepEdit};
use crate::browser::dom::field_value;
use crate::browser::language::{fill, say};
use crate::views::{Tab, View as MainView};
use crate::widgets::button::button;
use crate::widgets::icons::{Icon, render_icon_button};
use session_format::demonstration::{Question, Step, View};
use web_sys::HtmlInputElement;
use yew::prelude::*;

pub(super) struct StepView<'v> {
    pub(super) editor: &'v Editor,
    pub(super) at: usize,
    pub(super) send: &'v Callback<EditorEvent>,
    pub(super) has_kubernetes: bool,
}

/// A text field that grows with its text. Enter leaves one that is meant for a single line.
pub(super) fn render_field(
    field: Field<'_>,
    send: &Callback<EditorEvent>,
    event: impl Fn(String) -> EditorEvent + 'static,
) -> Html {
    let Field { label, placeholder, value, testid, is_one_line } = field;
    let oninput = send.reform(move |input: InputEvent| event(field_value(&input)));
    let onkeydown = move |key: KeyboardEvent| {
        if is_one_line && key.key() == "Enter" && !key.is_composing() {
            key.prevent_default();
        }
    };
    // The hidden copy gives the field its height.
    let copy = format!("{} ", if value.is_empty() { &*placeholder } else { value });
    html! {
        <span class="growing">
            <span aria-hidden="true">{ copy }</span>
            <textarea
                rows="1"
                aria-label={label}
                {placeholder}
                value={value.to_string()}
                data-testid={testid}
                {oninput}
                {onkeydown}
            />
        </span>
    }
}

pub(super) struct Field<'f> {
    pub(super) label: AttrValue,
    pub(super) placeholder: AttrValue,
    pub(super) value: &'f str,
    pub(super) testid: &'static str,
    pub(super) is_one_line: bool,
}

impl StepView<'_> {
    fn on<E>(&self, edit: StepEdit) -> Callback<E>
    where
        E: 'static,
    {
        let at = self.at;
        self.send.reform(move |_| EditorEvent::Step(at, edit.clone()))
    }

    fn field(&self, field: Field<'_>, edit: impl Fn(String) -> StepEdit + 'static) -> Html {
        let at = self.at;
        render_field(field, self.send, move |text| EditorEvent::Step(at, edit(text)))
    }

    pub(super) fn render(&self, step: &Step) -> Html {
        let at = self.at;
        let is_selected = self.editor.selected == Some(at);
        let shown_title = step.shown_title();
        let title = Field {
            label: fill("Title of step {0}", &[&(at + 1)]).into(),
            value: if step.has_own_title { &step.title } else { &shown_title },
            placeholder: shown_title.clone().into(),
            testid: "demonstration-step-title",
            is_one_line: true,
        };
        let button = |icon, label, testid, event: EditorEvent| {
            let onclick = self.send.reform(move |click: MouseEvent| {
                // The click must not also select the step that takes this one's place.
                click.stop_propagation();
                event.clone()
            });
            render_icon_button(icon, label, testid, onclick)
        };
        let parts = [
            (step.question.is_some(), say("Question")),
            (!step.explanation.is_empty() || step.shows_why, say("Explanation")),
            (!step.notes.is_empty(), say("Notes")),
        ];
        let chips = parts
            .into_iter()
            .filter(|it| it.0)
            .map(|it| html! { <span class="chip">{ it.1 }</span> });

        // Rendering between a click and its `change` event would reset a radio button.
        let onclick = (!is_selected).then(|| self.send.reform(move |_| EditorEvent::Select(at)));

        html! {
            <li
                key={step.commands.first().map_or(0, |it| it.input)}
                aria-current={is_selected.then_some("step")}
                data-testid="demonstration-step"
                {onclick}
            >
                <div class="demonstration-step-head">
                    <b>{ format!("{}.", at + 1) }</b>
                    <span onfocusin={self.send.reform(move |_| EditorEvent::Select(at))}>
                        { self.field(title, StepEdit::Title) }
                    </span>
                    if self.editor.draft.can_merge(at) {
                        { button(
                            Icon::Merge,
                            say("Merge with the step above"),
                            "demonstration-merge",
                            EditorEvent::Merge(at),
                        ) }
                    }
                    { button(
                        Icon::Close,
                        say("Delete this step"),
                        "demonstration-delete",
                        EditorEvent::Delete(at),
                    ) }
                </div>
                <pre translate="no">
                    { Vec::from_iter(step.shown_commands().map(|it| &*it.text)).join("\n") }
                </pre>
                if is_selected {
                    { self.render_details(step) }
                } else {
                    <p class="demonstration-parts">{ for chips }</p>
                }
            </li>
        }
    }

    fn render_details(&self, step: &Step) -> Html {
        let at = self.at;
        let text = |label: AttrValue, placeholder, value, testid, edit: fn(String) -> StepEdit| {
            let field =
                Field { label: label.clone(), placeholder, value, testid, is_one_line: false };
            html! {
                <label class="demonstration-box">
                    <span class="hint">{ label }</span>
                    { self.field(field, edit) }
                </label>
            }
        };
        let on_why = self.send.reform(move |event: Event| {
            let is_checked = event.target_unchecked_into::<HtmlInputElement>().checked();
            EditorEvent::Step(at, StepEdit::ShowsWhy(is_checked))
        });
        let on_view = self.send.reform(move |event: Event| {
            let name = field_value(&event);
            EditorEvent::Step(at, StepEdit::View(View::from_name(&name).unwrap_or_default()))
        });
        let views =
            View::ALL.into_iter().filter(|it| self.has_kubernetes || !it.needs_kubernetes());
        let option = |view: View| {
            html! { <option value={view.as_str()} selected={view == step.view}>{ view_title(view) }</option> }
        };

        html! {
            <div class="demonstration-details">
                if let Some(question) = &step.question {
                    { self.render_question(question) }
                } else {
                    <button
                        class="demonstration-add"
                        data-testid="demonstration-ask"
                        onclick={self.on(StepEdit::HasQuestion(true))}
                    >
                        { "+ " }{ say("Ask the class first") }
                    </button>
                }
                { text(
                    say("Explanation"),
                    say("It follows the step in the lesson. When presenting, it is in your notes."),
                    &step.explanation,
                    "demonstration-explanation",
                    StepEdit::Explanation,
                ) }
                { text(
                    say("Speaker notes"),
                    say("Hidden while you present, and left out of assignments. The link below includes them."),
                    &step.notes,
                    "demonstration-notes",
                    StepEdit::Notes,
                ) }
                <div class="demonstration-settings">
                    <label title={say("The step gets a button that shows the lab's own explanation.")}>
                        <input
                            type="checkbox"
                            checked={step.shows_why}
                            data-testid="demonstration-why"
                            onchange={on_why}
                        />
                        { say("Add a button that explains why") }
                    </label>
                    <label>
                        { say("View") }
                        <select key={step.view.as_str()} data-testid="demonstration-view" onchange={on_view}>
                            { for views.map(option) }
                        </select>
                    </label>
                </div>
            </div>
        }
    }

    fn render_question(&self, question: &Question) -> Html {
        let text = Field {
            label: say("Question"),
            placeholder: say("Type your question"),
            value: &question.text,
            testid: "demonstration-question",
            is_one_line: true,
        };
        let option = |(at, value): (usize, &String)| {
            let label = AttrValue::from(fill("Answer {0}", &[&(at + 1)]));
            let placeholder = label.clone();
            let field = Field {
                label,
                placeholder,
                value,
                testid: "demonstration-option",
                is_one_line: true,
            };
            html! {
                <li>
                    <input
                        type="radio"
                        name="demonstration-answer"
                        aria-label={fill("Answer {0} is right", &[&(at + 1)])}
                        checked={question.answer == Some(at)}
                        data-testid="demonstration-answer"
                        onchange={self.on(StepEdit::Answer(at))}
                    />
                    { self.field(field, move |text| StepEdit::Option(at, text)) }
                    if question.options.len() > Question::OPTIONS_MIN {
                        { render_icon_button(
                            Icon::Close,
                            say("Remove this answer"),
                            "demonstration-option-remove",
                            self.on(StepEdit::RemoveOption(at)),
                        ) }
                    }
                </li>
            }
        };

        html! {
            <div class="demonstration-box">
                <span class="hint">{ say("Ask the class first") }</span>
                { self.field(text, StepEdit::Question) }
                <ul>{ for question.options.iter().enumerate().map(option) }</ul>
                <p class="hint">{ say("Mark the right answer. The class sees the step's title with the question.") }</p>
                <div class="verbs">
                    { button("demonstration-option-add", say("Add an answer")).class("link-like")
                        .hidden(question.options.len() >= Question::OPTIONS_MAX)
                        .on_click(self.on(StepEdit::AddOption)) }
                    { button("demonstration-question-remove", say("Remove the question"))
                        .class("link-like").on_click(self.on(StepEdit::HasQuestion(false))) }
                </div>
            </div>
        }
    }
}

fn view_title(view: View) -> AttrValue {
    match view {
        View::Cluster => say("Cluster"),
        View::Members => Tab::Members.title(),
        View::Log => Tab::Log.title(),
        View::Keys => Tab::Keys.title(),
        View::History => say("Keys against revisions"),
        View::Connections => Tab::Connections.title(),
        View::Data => Tab::Data.title(),
        View::Inside => Tab::Inside.title(),
        View::Metrics => Tab::Metrics.title(),
        View::Kubernetes => MainView::Kubernetes.title(),
        View::Squares => MainView::Registry.title(),
        View::Registry => say("/registry as a tree"),
        View::Writes => MainView::Writes.title(),
    }
}

//! The editor's fields: those on the slide itself, and the row below it.

use super::edits::{Edit, StepEdit, question_of};
use super::view::on_edit;
use crate::activity::guide::player::shown_solution;
use crate::activity::handle::ActivityHandle;
use crate::activity::slides::Slides;
use crate::activity::slides::deck::write_blocks;
use crate::activity::slides::list::{Prose, Sentence, Slide};
use crate::activity::slides::update::SlidesEvent;
use crate::activity::state::State;
use crate::activity::workbench::editor::Editor;
use crate::browser::dom::field_value;
use crate::browser::language::{fill, fill_plural, say};
use crate::browser::site::page_address;
use crate::place::presenting::slide::answer_letter;
use crate::views::{Tab, View as MainView};
use crate::widgets::button::button;
use crate::widgets::icons::{Icon, render_icon_button};
use crate::widgets::menu::render_menu;
use lesson_data::HighlightTarget;
use lesson_data::presentation::{Picture, Step as Shown};
use session_format::demonstration::{self as draft, Question, Step, View};
use yew::prelude::*;

pub(super) struct Field<'f> {
    pub(super) label: AttrValue,
    pub(super) placeholder: AttrValue,
    pub(super) value: &'f str,
    pub(super) testid: &'static str,
    pub(super) is_one_line: bool,
}

/// A text field that grows with its text. One that is meant for a single line ignores Enter.
pub(super) fn render_field(field: Field<'_>, on_input: Callback<String>) -> Html {
    let Field { label, placeholder, value, testid, is_one_line } = field;
    let oninput = on_input.reform(|input: InputEvent| field_value(&input));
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

/// The shown step, and the teacher's changes of it.
struct Edited<'e> {
    page: &'e ActivityHandle,
    shown: &'e Shown,
    /// `None` in a built-in part that has not been changed.
    own: Option<&'e Step>,
}

impl<'e> Edited<'e> {
    fn of(page: &'e ActivityHandle, state: &'e State) -> Option<Edited<'e>> {
        let (slides, editor) = state.slides().zip(state.page.editor.as_ref())?;
        let own = editor.draft.parts.get(slides.place().part)?.steps.get(slides.place().step);
        Some(Edited { page, shown: slides.step()?, own })
    }

    fn on<E: 'static>(&self, edit: StepEdit) -> Callback<E> {
        on_edit(self.page, move |_| Edit::Step(edit.clone()))
    }

    fn field(&self, field: Field<'_>, edit: impl Fn(String) -> StepEdit + 'static) -> Html {
        render_field(field, on_edit(self.page, move |text| Edit::Step(edit(text))))
    }

    /// The teacher's text keeps its spaces and empty lines while it is typed.
    fn text(&self, field: draft::Field) -> String {
        let (own, shown) = match field {
            draft::Field::Text => (self.own.map(|it| &it.text), &self.shown.text),
            draft::Field::Notes => (self.own.map(|it| &it.notes), &self.shown.notes),
            _ => (self.own.map(|it| &it.explanation), &self.shown.after),
        };
        own.filter(|_| self.own.is_some_and(|it| it.has_own(field)))
            .cloned()
            .unwrap_or_else(|| write_blocks(shown))
    }

    fn render_prose(&self, prose: Prose) -> Html {
        let (name, label, testid, edit): (_, _, _, fn(String) -> StepEdit) = match prose {
            Prose::Text => (draft::Field::Text, say("Text"), "demonstration-text", StepEdit::Text),
            Prose::After => (
                draft::Field::Explanation,
                say("Explanation"),
                "demonstration-conclusion",
                StepEdit::Explanation,
            ),
        };
        let placeholder = say("Type a few lines. Begin a line with - for a list.");
        self.field(
            Field { label, placeholder, value: &self.text(name), testid, is_one_line: false },
            edit,
        )
    }

    fn render_sentence(&self, slide: &Slide) -> Html {
        let mut value = slide.title.clone().unwrap_or_default();
        let mut texts =
            (say("Sentence of the slide"), say("Type a title"), "demonstration-step-title");
        let edit: Box<dyn Fn(String) -> StepEdit> = match slide.sentence.clone() {
            Sentence::Title => {
                value = self.own.filter(|it| it.has_own_title).map_or(value, |it| it.title.clone());
                Box::new(StepEdit::Title)
            }
            Sentence::Question => {
                value = question_of(self.own, self.shown).unwrap_or_default().text;
                texts = (say("Question"), say("Type your question"), "demonstration-question");
                Box::new(StepEdit::Question)
            }
            Sentence::Own(name) => {
                texts.1 = say("Type a sentence to replace the one below");
                Box::new(move |text| StepEdit::Sentence(name.clone(), text))
            }
        };
        let (label, placeholder, testid) = texts;
        self.field(Field { label, placeholder, value: &value, testid, is_one_line: true }, edit)
    }

    fn render_answers(&self, question: &Question) -> Html {
        let option = |(at, value): (usize, &String)| {
            let letter = answer_letter(at);
            let label = AttrValue::from(fill("Answer {0}", &[&letter]));
            let field = Field {
                placeholder: label.clone(),
                label,
                value,
                testid: "demonstration-option",
                is_one_line: true,
            };
            let is_right = question.answer == Some(at);
            html! {
                <li class={is_right.then_some("right")}>
                    { button("demonstration-answer", if is_right { '\u{2713}' } else { letter }).class("letter")
                        .label(fill("Answer {0} is right", &[&letter])).title(fill("Answer {0} is right", &[&letter]))
                        .pressed(is_right).on_click(self.on(StepEdit::Answer((!is_right).then_some(at)))) }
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
            <div class="slide-question">
                <ol class="answers edited">{ for question.options.iter().enumerate().map(option) }</ol>
                <p class="hint">
                    { button("demonstration-option-add", say("Add an answer")).class("link-like")
                        .hidden(question.options.len() >= Question::OPTIONS_MAX)
                        .on_click(self.on(StepEdit::AddOption)) }
                    <span hidden={question.answer.is_some()}>
                        { say("Click the right answer's letter. Without one, this is a poll.") }
                    </span>
                </p>
            </div>
        }
    }

    /// A field whose change replays the part, so it counts once it is left.
    fn render_source(
        &self,
        label: AttrValue,
        testid: &'static str,
        value: String,
        edit: fn(String) -> StepEdit,
    ) -> Html {
        let is_one_line = !value.contains('\n');
        let onkeydown = move |key: KeyboardEvent| {
            if is_one_line && key.key() == "Enter" && !key.shift_key() && !key.is_composing() {
                key.prevent_default();
                _ = key.target_unchecked_into::<web_sys::HtmlElement>().blur();
            }
        };
        let onchange =
            on_edit(self.page, move |event: Event| Edit::Step(edit(field_value(&event))));
        let rows = value.lines().count().clamp(1, 3).to_string();
        html! {
            <label class="demonstration-does">
                <span class="hint">{ label }</span>
                <Source {testid} {value} {rows} {onkeydown} {onchange} />
            </label>
        }
    }

    fn render_does(&self) -> Html {
        let Shown { link, picture, .. } = self.shown;
        match picture {
            _ if !link.is_empty() => self.render_source(
                say("Link"),
                "demonstration-exercise",
                format!("{}{link}", page_address()),
                StepEdit::Link,
            ),
            Picture::Logs(logs) => self.render_source(
                say("Terms in each log, with / between members"),
                "demonstration-logs",
                logs.clone(),
                StepEdit::Logs,
            ),
            Picture::Stage if !self.shown.solution.is_empty() => self.render_source(
                say("Does"),
                "demonstration-commands",
                shown_solution(self.shown).join("\n"),
                StepEdit::Commands,
            ),
            _ => Html::default(),
        }
    }

    fn render_view_choice(&self, has_kubernetes: bool) -> Html {
        let is_shown = |view: &View| {
            HighlightTarget::parse(view.as_str())
                .is_some_and(|it| self.shown.highlights.contains(&it))
        };
        let shown = View::ALL.into_iter().rfind(is_shown).unwrap_or_default();
        let views = View::ALL
            .into_iter()
            .filter(|it| has_kubernetes || !it.needs_kubernetes() || *it == shown);
        let option = |view: View| {
            html! {
                <option value={view.as_str()} selected={view == shown}>{ view_title(view) }</option>
            }
        };
        let onchange = on_edit(self.page, |event: Event| {
            Edit::Step(StepEdit::View(View::from_name(&field_value(&event)).unwrap_or_default()))
        });
        html! {
            <label>
                <span class="hint">{ say("Shows") }</span>
                <span>
                    <select
                        key={format!("{} {}", self.shown.id, shown.as_str())}
                        data-testid="demonstration-view"
                        {onchange}
                    >
                        { for views.map(option) }
                    </select>
                </span>
            </label>
        }
    }

    fn render_more(&self, can_merge: bool) -> Html {
        let has_question = self.shown.prediction.is_some();
        let is_staged = self.shown.picture == Picture::Stage && !self.shown.solution.is_empty();
        let shows_why = self.own.is_some_and(|it| it.shows_why);
        let items = html! {
            <>
                { button(
                    "demonstration-ask",
                    say("Ask the class first")).hidden(has_question).on_click(self.on(StepEdit::HasQuestion(true)),
                ) }
                { button("demonstration-question-remove", say("Remove the question")).hidden(!has_question)
                    .on_click(self.on(StepEdit::HasQuestion(false))) }
                { button("demonstration-replay", say("Replay it message by message")).hidden(!is_staged)
                    .pressed(self.shown.has_replay)
                    .on_click(self.on(StepEdit::HasReplay(!self.shown.has_replay))) }
                { button("demonstration-why", say("Let the lab explain why")).pressed(shows_why)
                    .hidden(!self.own.is_some_and(|it| it.base.is_empty() && is_staged))
                    .on_click(self.on(StepEdit::ShowsWhy(!shows_why))) }
                { button(
                    "demonstration-merge",
                    say("Merge with the step above")).hidden(!can_merge).on_click(on_edit(self.page, |_| Edit::Merge),
                ) }
            </>
        };
        render_menu("demonstration-more", say("More"), say("More options"), items)
    }
}

#[derive(Properties, PartialEq)]
struct SourceProps {
    testid: &'static str,
    value: String,
    rows: String,
    onkeydown: Callback<KeyboardEvent>,
    onchange: Callback<Event>,
}

/// Rendering must not take back what is being typed.
#[component]
fn Source(SourceProps { testid, value, rows, onkeydown, onchange }: &SourceProps) -> Html {
    let typed = use_state(|| None::<String>);
    let setter = typed.setter();
    let oninput = move |event: InputEvent| setter.set(Some(field_value(&event)));
    let setter = typed.setter();
    html! {
        <textarea
            class="own-undo"
            rows={rows.clone()}
            wrap="off"
            spellcheck="false"
            translate="no"
            value={typed.as_ref().unwrap_or(value).clone()}
            data-testid={*testid}
            {oninput}
            {onkeydown}
            {onchange}
            onblur={move |_| setter.set(None)}
        />
    }
}

/// The slide's sentence, and the remark below a story's picture.
pub(crate) fn render_title(page: ActivityHandle, state: &State) -> Html {
    let slide = state.slides().and_then(|it| it.slide());
    let Some((edited, slide)) = Edited::of(&page, state).zip(slide) else {
        return html! {
            <div class="slide-head"><h1 class="slide-title">{ state.slides().map(|it| it.sentence()) }</h1></div>
        };
    };
    let remark = slide.prose.filter(|_| edited.shown.picture.has_remarks());
    html! {
        <div class="slide-head">
            <div class={classes!("slide-title", slide.title.is_none().then_some("offered"))}>
                { edited.render_sentence(slide) }
            </div>
            <div class="slide-detail" hidden={remark.is_none()}>{ remark.map(|it| edited.render_prose(it)) }</div>
        </div>
    }
}

pub(crate) fn render_words(page: &ActivityHandle, state: &State) -> Html {
    let Some((edited, slide)) =
        Edited::of(page, state).zip(state.slides().and_then(|it| it.slide()))
    else {
        return Html::default();
    };
    match question_of(edited.own, edited.shown).filter(|_| slide.has_question) {
        Some(question) => edited.render_answers(&question),
        None => {
            html! { <div class="slide-text">{ slide.prose.map(|it| edited.render_prose(it)) }</div> }
        }
    }
}

pub(crate) fn mark_callback(page: &ActivityHandle) -> Callback<String> {
    on_edit(page, |line| Edit::Step(StepEdit::Mark(line)))
}

/// One button for each slide of the step.
pub(crate) fn render_slide_numbers(page: &ActivityHandle, slides: &Slides) -> Html {
    let place = slides.place();
    let own = Vec::from_iter(
        slides.part().iter().flat_map(|it| it.slides.iter()).filter(|it| it.step == place.step),
    );
    let number = |slide: &&Slide| {
        button("demonstration-slide", slide.number + 1)
            .pressed(slide.number == place.slide)
            .title(say(slide.kind()))
            .on_click(page.callback(SlidesEvent::GoTo(slide.place(place.part))))
    };
    html! {
        if own.len() > 1 {
            <span>
                { fill_plural(own.len() as u64, "This step plays as {0} slide", "This step plays as {0} slides") }
            </span>
            { for own.iter().map(number) }
        }
    }
}

/// The fields of the selected part or step that are not on its slide.
pub(super) fn render_row(
    page: &ActivityHandle,
    editor: &Editor,
    state: &State,
    slides: &Slides,
) -> Html {
    let place = slides.place();
    let own = editor.draft.parts.get(place.part);
    let part = slides.part();
    let is_part = editor.selection(state).is_some_and(|it| it.step.is_none());
    let fields = own.zip(part).zip(Edited::of(page, state)).map(|((own, part), edited)| {
        if is_part && (own.steps.len() != 1 || !own.title.is_empty() || !own.steps[0].commands.is_empty()) {
            return render_part_fields(page, own, &part.title(), part.minutes);
        }
        let text = |label: AttrValue, name, testid, edit: fn(String) -> StepEdit| {
            let value = &edited.text(name);
            let field = Field { label: label.clone(), placeholder: "".into(), value, testid, is_one_line: false };
            html! {
                <label class="demonstration-notes">
                    <span class="hint">{ label }</span>{ edited.field(field, edit) }
                </label>
            }
        };
        let is_staged = edited.shown.picture == Picture::Stage && !edited.shown.solution.is_empty();
        html! {
            <>
                if part.failed_steps().contains(&place.step) {
                    <p class="callout warn" role="status" data-testid="demonstration-failed">
                        <span>
                            { say(
                                "Since your changes, this step has another outcome. Check its slides and its question.",
                            ) }
                        </span>
                        { button("demonstration-accept", say("Keep it so")).on_click(edited.on(StepEdit::Accept)) }
                    </p>
                }
                { edited.render_does() }
                if is_staged {
                    { edited.render_view_choice(part.script.options.kubernetes) }
                }
                if is_staged && edited.shown.has_text_slides {
                    { text(
                        say("Explanation, as the last slide"),
                        draft::Field::Explanation,
                        "demonstration-explanation",
                        StepEdit::Explanation,
                    ) }
                }
                { text(say("Speaker notes"), draft::Field::Notes, "demonstration-notes", StepEdit::Notes) }
                { edited.render_more(own.can_merge(place.step)) }
            </>
        }
    });
    html! { <section class="pane demonstration-fields" aria-label={say("Selected step")}>{ fields }</section> }
}

fn render_part_fields(page: &ActivityHandle, own: &draft::Part, title: &str, minutes: u8) -> Html {
    let label = say("Title of the part");
    let field = Field {
        label: label.clone(),
        placeholder: title.to_string().into(),
        value: &own.title,
        testid: "demonstration-part-title",
        is_one_line: true,
    };
    let oninput =
        on_edit(page, |event: InputEvent| Edit::Minutes(field_value(&event).parse().unwrap_or(0)));
    html! {
        <>
            <label class="demonstration-notes">
                <span class="hint">{ label }</span>{ render_field(field, on_edit(page, Edit::PartTitle)) }
            </label>
            <label>
                <span class="hint">{ say("Minutes") }</span>
                <input
                    type="text"
                    inputmode="numeric"
                    maxlength="3"
                    placeholder={minutes.to_string()}
                    value={if own.planned_minutes > 0 { own.planned_minutes.to_string() } else { String::new() }}
                    data-testid="demonstration-minutes"
                    {oninput}
                />
            </label>
        </>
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

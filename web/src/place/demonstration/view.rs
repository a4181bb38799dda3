//! The editor's pane: the draft's title, its steps, and the ways to use it.

use super::step::{Field, StepView, render_field};
use super::update::{Editor, EditorEvent, Surroundings, can_record};
use super::{close_editor, drafts};
use crate::activity::handle::ActivityHandle;
use crate::activity::learner::StorageRetention;
use crate::activity::state::State;
use crate::activity::workbench::page::PageEvent;
use crate::browser::dom::field_value;
use crate::browser::fetch::listen_on_window;
use crate::browser::files::download;
use crate::browser::language::{fill, say};
use crate::browser::storage::Stores;
use crate::session::branches::Branches;
use crate::session::links::{lesson_url, render_length_warning};
use crate::widgets::button::button;
use crate::widgets::icons::{Icon, render_icon_button};
use crate::widgets::link_field::LinkField;
use crate::widgets::reveal::use_reveal;
use crate::widgets::{ByIdentity, capture, keep, use_watch};
use gloo::dialogs::confirm;
use gloo::utils::window;
use session_format::demonstration::{Draft, Problem};
use session_format::{archive, lesson_link};
use session_input::SessionInput;
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
struct Props {
    page: ActivityHandle,
    session: SessionFacts,
}

/// The draft follows the session whenever one of these changes.
#[derive(Clone, PartialEq)]
struct SessionFacts {
    branches: ByIdentity<Branches>,
    is_ready: bool,
    can_record: bool,
    retention: StorageRetention,
}

pub(crate) fn render(page: ActivityHandle, state: &State) -> Html {
    let session = SessionFacts {
        branches: ByIdentity(Rc::clone(&state.session.branches)),
        is_ready: state.session.ready
            && !state.session.is_opening
            && state.session.seeking.is_none(),
        can_record: can_record(state),
        retention: state.page.learner.retention,
    };
    html! { <EditorPane key={state.page.demonstration_editor.unwrap_or(0)} {page} {session} /> }
}

fn with_surroundings<R>(page: &ActivityHandle, then: impl FnOnce(&Surroundings<'_>) -> R) -> R {
    let state = page.state();
    then(&Surroundings {
        state: &state,
        stores: &Stores::of_browser(),
        now_ms: crate::browser::now_ms(),
    })
}

#[component]
fn EditorPane(props: &Props) -> Html {
    let Props { page, session } = props;
    let cell = use_memo((), |()| RefCell::new(with_surroundings(page, Editor::open)));
    let redraw = use_force_update();
    let send = Callback::from({
        let page = page.clone();
        let cell = Rc::clone(&cell);
        move |event| {
            with_surroundings(&page, |around| cell.borrow_mut().update(event, around));
            redraw.force_update();
        }
    });
    use_watch(session.clone(), send.clone(), move |_, send| send.emit(EditorEvent::Follow));

    // Another tab has changed the storage.
    use_watch((), send.clone(), move |(), send| {
        keep(listen_on_window("etcdlab-store", move |_| send.emit(EditorEvent::Follow)))
    });

    let editor = cell.borrow().clone();
    let draft = &editor.draft;
    let fragment = use_memo((draft.clone(), drafts::words().goal), |(draft, _)| {
        draft.to_files(&drafts::words()).map(|files| (draft.id(), lesson_link::encode(&files)))
    });
    let others = use_memo((editor.key.clone(), draft.steps.is_empty()), |(open, _)| {
        let others = drafts::load_all(&Stores::of_browser()).into_iter().filter(|it| it.0 != *open);
        Vec::from_iter(others.map(|(key, draft)| (key, drafts::title(&draft))))
    });
    let scroller = use_reveal(
        Some("[aria-current=step]"),
        [draft.steps.len(), editor.selected.unwrap_or(0), 0],
    );

    let title = Field {
        label: say("Title of the demonstration"),
        placeholder: say("Name your demonstration"),
        value: &draft.title,
        testid: "demonstration-title",
        is_one_line: true,
    };
    let has_kubernetes = page.state().session.params.options.kubernetes && !editor.is_detached
        || draft.steps.iter().any(|step| step.view.needs_kubernetes());
    let has_job = draft.steps.iter().flat_map(|it| &it.commands).any(|it| it.text.ends_with('&'));
    let step =
        |(at, step)| StepView { editor: &editor, at, send: &send, has_kubernetes }.render(step);

    html! {
        <>
            <div class="demonstration-head">
                { render_field(title, &send, EditorEvent::Title) }
                { render_icon_button(
                    Icon::Close,
                    say("Close. The draft is kept."),
                    "demonstration-close",
                    page.on_click(close_editor),
                ) }
            </div>
            { render_notices(&editor, session, &send) }
            <div class="demonstration-page" ref={scroller}>
                <p class="muted" hidden={draft.steps.is_empty()}>
                    { say("Each thing that you did is a step. Change any text.") }
                </p>
                <ol>{ for draft.steps.iter().enumerate().map(step) }</ol>
                <p class="muted" hidden={!has_job}>
                    { say("A command with & was still running at your next action, so \
                           its output may come in a later step.") }
                </p>
                <p class="muted" hidden={editor.is_detached || !session.can_record}>
                    { say("Type a command or click in the diagram to add a step.") }
                </p>
                { render_drafts(&editor, &others, &send) }
            </div>
            <p class="callout" role="status" hidden={editor.undo.is_none()}>
                <span>{ say("The steps have changed. A deletion can change later pod names and leaders.") }</span>
                { button("demonstration-undo", say("Undo"))
                    .on_click(send.reform(|_| EditorEvent::Undo)) }
            </p>
            { render_actions(page, draft, &fragment) }
        </>
    }
}

fn render_notices(editor: &Editor, session: &SessionFacts, send: &Callback<EditorEvent>) -> Html {
    let uploads = session.branches.log().inputs.iter().filter_map(|input| match &input.what {
        SessionInput::Upload { name, .. } if !editor.is_detached => Some(name.as_str()),
        _ => None,
    });
    let uploads = draw::wording::ellipsise(&Vec::from_iter(uploads).join(", "), 80);
    html! {
        <>
            <p class="callout" hidden={!editor.is_detached} data-testid="demonstration-detached">
                <span>{ say("This draft comes from another session, so new commands are not added to it.") }</span>
                { button("demonstration-new", say("Make one from this session"))
                    .on_click(send.reform(|_| EditorEvent::OpenPresent)) }
            </p>
            <p class="callout warn" hidden={session.can_record}>
                { say("This cluster has no scene that a lesson could name. Start a scene, and work there.") }
            </p>
            <p class="callout warn" hidden={uploads.is_empty()} data-testid="demonstration-uploads">
                { fill(
                    "Your uploads ({0}) and later edits of existing files are left out, so \
                     commands that need them will fail.",
                    &[&uploads],
                ) }
            </p>
            <p class="callout warn" hidden={!editor.is_link_refused} data-testid="demonstration-refused">
                { say("That link holds no demonstration, or its files were edited by hand. It cannot become a draft.") }
            </p>
            <p class="callout warn" hidden={session.retention != StorageRetention::SevenDays}>
                { say("This browser deletes drafts after seven days without a visit. Keep the link or the \
                    saved lesson.") }
            </p>
        </>
    }
}

/// `others` has the keys and the titles of the other stored drafts.
fn render_drafts(
    editor: &Editor,
    others: &[(String, String)],
    send: &Callback<EditorEvent>,
) -> Html {
    let onchange = send.reform(|event: Event| EditorEvent::Open(field_value(&event)));
    let delete = send.filter_reform(|_: MouseEvent| {
        let question = fill("Delete this draft from this browser? Its links keep working.", &[]);
        confirm(&question).then_some(EditorEvent::DeleteDraft)
    });
    html! {
        <div class="demonstration-drafts">
            <select
                key={editor.key.clone()}
                aria-label={say("Open another draft")}
                hidden={others.is_empty()}
                data-testid="demonstration-drafts"
                {onchange}
            >
                <option selected=true disabled=true>{ say("Open another draft") }</option>
                { for others.iter().map(|(key, title)| html! {
                    <option value={key.clone()} selected=false>{ title }</option>
                }) }
            </select>
            { button("demonstration-discard", say("Delete the draft")).key("delete")
                .class("borderless").hidden(editor.draft.steps.is_empty())
                .on_click(move |click| _ = delete.emit(click)) }
        </div>
    }
}

fn describe_problem(problem: Problem) -> String {
    match problem {
        Problem::NoSteps => fill("The link appears with the first step.", &[]),
        Problem::NoQuestionText(at) => {
            fill("Step {0}: write the question, or remove it.", &[&(at + 1)])
        }
        Problem::EmptyOption(at) => fill("Step {0}: one of the answers is empty.", &[&(at + 1)]),
        Problem::NoRightOption(at) => fill("Step {0}: mark the right answer.", &[&(at + 1)]),
    }
}

/// Opens its slides in a new tab.
pub(crate) fn present_draft(page: &ActivityHandle, draft: &Draft) {
    let fragment = draft.to_files(&drafts::words()).ok().and_then(|it| lesson_link::encode(&it));
    let Some(fragment) = fragment else {
        return page.send(PageEvent::Notice(describe_length()));
    };
    let url = lesson_url(&format!("lesson={}&present", draft.id()), &fragment);
    _ = window().open_with_url_and_target_and_features(&url, "_blank", "noopener");
}

fn describe_length() -> String {
    fill("This is too long for a link. Save it as a lesson, and hand out that file.", &[])
}

/// `lesson` has the lesson's id and its fragment, if it fits into one.
fn render_actions(
    page: &ActivityHandle,
    draft: &Draft,
    lesson: &Result<(String, Option<String>), Problem>,
) -> Html {
    let (id, fragment) = lesson.clone().unwrap_or_default();
    let problem = match lesson {
        Err(problem) => describe_problem(*problem),
        Ok((_, None)) => describe_length(),
        Ok(_) => String::new(),
    };

    let present = capture!([page, draft], move |_| present_draft(&page, &draft));
    let save = {
        let draft = draft.clone();
        let name = format!("{id}.zip");
        move |_| {
            _ = draft.to_files(&drafts::words()).map(|it| download(&name, &archive::write(&it)))
        }
    };
    let link = fragment.map(|it| lesson_url(&format!("lesson={id}"), &it));
    html! {
        <div class="demonstration-actions share">
            <div>
                if let Some(link) = &link {
                    <LinkField
                        key={link.clone()}
                        label={say("Link to the demonstration")}
                        link={link.clone()}
                        testid="demonstration-link"
                        is_primary=false
                    />
                }
            </div>
            { render_length_warning(link.as_deref().unwrap_or_default()) }
            <p class="hint" role="status" hidden={problem.is_empty()} data-testid="demonstration-problem">
                { problem.clone() }
            </p>
            <div class="verbs">
                { button("demonstration-present", say("Present")).class("primary")
                    .title(say("Opens in a new tab")).disabled(link.is_none()).on_click(present) }
                { button("demonstration-assign", say("Assign it"))
                    .hidden(!page.state().session.params.course.is_empty()).disabled(link.is_none())
                    .on_click(page.callback::<MouseEvent>(PageEvent::AssignDraft(id.clone()))) }
                { button("demonstration-save", say("Save as a lesson")).disabled(lesson.is_err())
                    .on_click(save) }
            </div>
        </div>
    }
}

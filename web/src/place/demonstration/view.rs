//! The editor's pane: the draft's title, its list, and the ways to add to it and to use it.

use super::edits::Edit;
use super::fields::{Field, render_field, render_row};
use super::update::{Beside, EditorEvent, Surroundings, can_record};
use super::{Opening, add, list, share};
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::learner::StorageRetention;
use crate::activity::link::Link;
use crate::activity::slides::OPEN_DRAFT_KEY;
use crate::activity::slides::deck::Deck;
use crate::activity::slides::update::SlidesEvent;
use crate::activity::state::State;
use crate::activity::workbench::editor::Editor;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::activity::workbench::{Event, library};
use crate::browser::dom::{closest, has_modal_dialog};
use crate::browser::fetch::listen_on_window;
use crate::browser::language::{fill, say};
use crate::browser::storage::Stores;
use crate::session::branches::Branches;
use crate::session::params::{SlidePlace, SlidesLink};
use crate::session::section::Section;
use crate::widgets::button::button;
use crate::widgets::icons::{Icon, render_icon_button};
use crate::widgets::{ByIdentity, keep, use_watch};
use gloo::events::{EventListener, EventListenerOptions};
use session_format::demonstration::Draft;
use session_input::SessionInput;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use yew::prelude::*;

pub(crate) fn open(page: &ActivityHandle, opening: Opening) {
    if let Opening::File(bytes, name) = &opening
        && Draft::from_zip(bytes).is_none()
    {
        return page.send(PageEvent::Notice(fill(
            "{0} is not a demonstration that the editor has saved.",
            &[name],
        )));
    }
    if !matches!(opening, Opening::Restored(_)) {
        page.send(PageEvent::Open(Dialog::None));
        page.send(PageEvent::Present(false));
    }
    // The playground's draft can only be found beside its session.
    if matches!(opening, Opening::Playground) {
        page.send(Link::Playground);
    }
    page.send(PageRequest::Load(library::INDEX));
    page.send(PageRequest::Load(library::PRESENTATIONS));
    send(page, EditorEvent::Open(opening));
}

/// Applies an event, and shows what belongs beside the list.
pub(super) fn send(page: &ActivityHandle, event: EditorEvent) {
    let state = page.state().clone();
    let before = state.page.editor.clone();
    if before.is_none() && !matches!(event, EditorEvent::Open(_)) {
        return;
    }
    let mut editor = before.as_deref().cloned().unwrap_or_default();
    let around = Surroundings {
        state: &state,
        stores: &Stores::of_browser(),
        language: crate::browser::language::current_code(),
        now_ms: crate::browser::now_ms(),
    };
    let beside = editor.update(event, &around);

    let has_changed = before.is_none_or(|it| !Rc::ptr_eq(&it.draft, &editor.draft));
    let source = editor.source();
    page.send(PageEvent::Editor(Some(ByIdentity(Rc::new(editor)))));
    match beside {
        Beside::Same if has_changed && state.slides().is_some() => page.send(SlidesEvent::Load),
        Beside::Same => {}
        Beside::Playground => {
            page.send(Link::Playground);
            page.send(Event::Maximise(None));
            page.send(Event::Show(Pane::Lesson));
        }
        Beside::Slide(row) => {
            let place = SlidePlace { part: row.part, step: row.step.unwrap_or(0), slide: 0 };
            page.send(Link::Slides(SlidesLink { place, ..SlidesLink::new(source) }));
        }
    }
}

pub(super) fn on_edit<E: 'static>(
    page: &ActivityHandle,
    edit: impl Fn(E) -> Edit + 'static,
) -> Callback<E> {
    let page = page.clone();
    Callback::from(move |value| send(&page, EditorEvent::Edit(edit(value))))
}

pub(super) fn on_click(page: &ActivityHandle, event: EditorEvent) -> Callback<MouseEvent> {
    page.on_click(move |page| send(page, event.clone()))
}

pub(super) fn close(page: &ActivityHandle) {
    let has_slide = page.state().slides().is_some();
    Stores::of_browser().tab.remove(OPEN_DRAFT_KEY);
    page.send(PageEvent::Editor(None));
    page.send(Event::Show(Pane::Cluster));
    if has_slide {
        page.send(Link::Playground);
        page.send(PageRequest::OpenSection(Section::Demonstrations));
    }
}

#[derive(Properties, PartialEq)]
struct ListenerProps {
    page: ActivityHandle,
    /// The draft follows the playground whenever one of these changes.
    session: Option<(ByIdentity<Branches>, bool)>,
}

#[component]
fn Listener(ListenerProps { page, session }: &ListenerProps) -> Html {
    use_watch(session.clone(), page.clone(), |_, page| send(&page, EditorEvent::Follow));
    use_watch((), page.clone(), |(), page| {
        // Another tab has changed the storage.
        let own = page.clone();
        let storage = listen_on_window("etcdlab-store", move |_| send(&own, EditorEvent::Follow));
        let options = EventListenerOptions::enable_prevent_default();
        let keys = EventListener::new_with_options(
            &gloo::utils::document(),
            "keydown",
            options,
            move |event| {
                let key: &KeyboardEvent = event.unchecked_ref();
                let is_elsewhere = closest(event, ".console, .own-undo").is_some()
                    || has_modal_dialog()
                    || page.state().page.library.is_open();
                match key.key().to_lowercase().as_str() {
                    _ if is_elsewhere || !(key.ctrl_key() || key.meta_key()) => return,
                    "z" if !key.shift_key() => send(&page, EditorEvent::Undo),
                    "z" | "y" => send(&page, EditorEvent::Redo),
                    _ => return,
                }
                event.prevent_default();
            },
        );
        keep((storage, keys))
    });
    Html::default()
}

pub(crate) fn render(page: ActivityHandle, state: &State) -> Html {
    let Some(editor) = state.page.editor.as_deref() else { return Html::default() };
    let page = &page;
    let session = &state.session;
    let is_ready = session.ready && !session.is_opening && session.seeking.is_none();
    let session =
        state.slides().is_none().then(|| (ByIdentity(Rc::clone(&session.branches)), is_ready));
    let shown = state.slides().and_then(|it| it.deck.clone());
    let deck = shown.filter(|it| it.parts.len() == editor.draft.parts.len());
    let deck = deck.unwrap_or_else(|| Rc::new(Deck::new(&editor.draft, &state.page.library, None)));

    let title = Field {
        label: say("Title of the demonstration"),
        placeholder: say("Name your demonstration"),
        value: &editor.draft.title,
        testid: "demonstration-title",
        is_one_line: true,
    };
    let minutes: u32 = deck.parts.iter().map(|it| u32::from(it.minutes)).sum();
    let history = |testid, label, event, is_empty| {
        button(testid, label).class("borderless").disabled(is_empty).on_click(on_click(page, event))
    };
    html! {
        <>
            <section class="pane lesson demonstration" aria-label={say("Demonstration")} data-testid="demonstration">
                <Listener page={page.clone()} {session} />
                <div class="demonstration-bar">
                    <span class="hint">{ (minutes > 0).then(|| fill("{0} min", &[&minutes])) }</span>
                    { history("demonstration-undo", say("Undo"), EditorEvent::Undo, editor.undo.is_empty()) }
                    { history("demonstration-redo", say("Redo"), EditorEvent::Redo, editor.redo.is_empty()) }
                    { render_icon_button(
                        Icon::Close,
                        say("Close. The draft is kept."),
                        "demonstration-close",
                        page.on_click(close),
                    ) }
                </div>
                <div class="demonstration-head">{ render_field(title, on_edit(page, Edit::Title)) }</div>
                { render_notices(page, editor, state) }
                { list::render_list(page, editor, state, &deck) }
                <div class="demonstration-actions share">
                    <share::LinkRow page={page.clone()} draft={ByIdentity(Rc::clone(&editor.draft))} />
                    <div class="verbs">
                        <add::AddMenu page={page.clone()} library={state.page.library.clone()} />
                        { share::render_menu(page, editor) }
                        { share::render_present_button(page, editor) }
                    </div>
                </div>
            </section>
            if let Some(slides) = state.slides() {
                { render_row(page, editor, state, slides) }
            }
        </>
    }
}

fn render_notices(page: &ActivityHandle, editor: &Editor, state: &State) -> Html {
    let is_playground = state.slides().is_none();
    let is_recording = is_playground && !editor.is_detached;
    let uploads =
        state.session.branches.log().inputs.iter().filter_map(|input| match &input.what {
            SessionInput::Upload { name, .. } if is_recording => Some(name.as_str()),
            _ => None,
        });
    let uploads = draw::wording::ellipsise(&Vec::from_iter(uploads).join(", "), 80);
    html! {
        <>
            <p class="callout" hidden={!(is_recording && can_record(state))} data-testid="demonstration-recording">
                <span>{ say("Recording. Each command, and each click in the diagram, becomes a step.") }</span>
                { button("demonstration-done", say("Done")).hidden(editor.draft.steps().next().is_none())
                    .on_click(on_click(page, EditorEvent::Select(editor.selected.unwrap_or_default()))) }
            </p>
            <p class="callout" hidden={!(is_playground && editor.is_detached)} data-testid="demonstration-detached">
                <span>{ say("This cluster is not being recorded.") }</span>
                { button(
                    "demonstration-new",
                    say("Record it as a new part")).on_click(on_click(page, EditorEvent::Record),
                ) }
            </p>
            <p class="callout warn" hidden={!is_playground || can_record(state)}>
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
            <p class="callout warn" hidden={state.page.learner.retention != StorageRetention::SevenDays}>
                { say("This browser deletes drafts after seven days without a visit. Keep the link or the \
                    saved lesson.") }
            </p>
        </>
    }
}

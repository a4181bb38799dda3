//! The ways to use a draft: its link, its files, assigning it, and presenting it.

use super::drafts::{title, words};
use super::update::EditorEvent;
use super::view::{close, send};
use crate::activity::handle::ActivityHandle;
use crate::activity::link::Link;
use crate::activity::workbench::editor::{Editor, Selection};
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::files::download;
use crate::browser::language::{current_language, fill, say};
use crate::browser::site::page_address;
use crate::browser::storage::Stores;
use crate::place::presenting::set_presenting;
use crate::session::links::{LINK_COURSE, lesson_url, render_length_warning};
use crate::widgets::ByIdentity;
use crate::widgets::button::button;
use crate::widgets::icons::{Icon, render_labelled};
use crate::widgets::link_field::{LinkField, PREVIEW_COURSE};
use gloo::dialogs::confirm;
use session_format::demonstration::Draft;
use session_format::{archive, lesson_link};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) page: ActivityHandle,
    pub(super) draft: ByIdentity<Draft>,
    /// Makes it render again when the language changes.
    #[prop_or_else(current_language)]
    pub(super) language: primitives::Language,
}

/// One recording opens as a lesson, which a learner can also do alone. Anything else opens as slides.
fn build_link(draft: &Draft, course: &str) -> Result<String, String> {
    if draft.parts.iter().all(|it| it.steps.is_empty() && it.built_in.is_empty()) {
        return Err(fill("The link appears with the first step.", &[]));
    }
    let course = if [LINK_COURSE, PREVIEW_COURSE].contains(&course) { "" } else { course };
    let link = match draft.to_lesson() {
        Some(lesson) => {
            let fragment = lesson.to_files(&words()).ok().and_then(|it| lesson_link::encode(&it));
            fragment.map(|it| lesson_url(&format!("lesson={}", lesson.id()), &it))
        }
        None => draft.to_link().map(|it| format!("{}?class=link{course}#{it}", page_address())),
    };
    link.ok_or_else(|| {
        fill("This is too long for a link. Save it as a file, and hand that out.", &[])
    })
}

#[component]
pub(super) fn LinkRow(Props { page, draft, .. }: &Props) -> Html {
    let link = build_link(draft, &page.state().session.params.course);
    let has_images = draft.steps().any(|it| it.image.as_ref().is_some_and(|it| !it.is_empty()));
    let problem = match &link {
        Err(problem) => problem.clone(),
        Ok(_) if has_images => fill(
            "The link leaves your pictures out. Share \u{2192} Save as a file keeps them.",
            &[],
        ),
        Ok(_) => String::new(),
    };
    html! {
        <div>
            <div>
                if let Ok(link) = &link {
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
        </div>
    }
}

fn has_slides(editor: &Editor) -> bool {
    editor.draft.parts.iter().any(|it| !it.steps.is_empty() || !it.built_in.is_empty())
}

/// Presents the draft from its first slide.
fn present(page: &ActivityHandle) {
    send(page, EditorEvent::Select(Selection { part: 0, step: Some(0) }));
    set_presenting(page, true);
}

pub(super) fn render_present_button(page: &ActivityHandle, editor: &Editor) -> Html {
    button("demonstration-present", render_labelled(Icon::Play, say("Present")))
        .class("primary")
        .disabled(!has_slides(editor))
        .on_click(page.on_click(present))
}

pub(super) fn render_menu(page: &ActivityHandle, editor: &Editor) -> Html {
    let is_empty = !has_slides(editor);
    let lesson = editor.draft.to_lesson();

    let is_lesson = lesson.is_some();
    let id = lesson.as_ref().map(|it| it.id()).unwrap_or_default();

    let draft = Rc::clone(&editor.draft);
    let save = move |_| {
        let name = title(&draft).replace(|it: char| !it.is_alphanumeric(), "-");
        _ = download(&format!("{name}.zip"), &draft.to_zip());
    };
    let name = format!("{id}.zip");
    let save_lesson = lesson.map(|lesson| {
        Callback::from(move |_| {
            _ = lesson.to_files(&words()).map(|it| download(&name, &archive::write(&it)))
        })
    });
    let print = page.on_click(|page| {
        present(page);
        page.send(PageEvent::Open(Dialog::Slides { ends_presentation: true }));
    });
    let key = editor.key.clone();
    let discard = page.on_click(move |page| {
        if confirm(&fill("Delete this draft from this browser? Its links keep working.", &[])) {
            close(page);
            Stores::of_browser().remove(&key);
        }
    });

    let items = html! {
        <>
            <div class="menu-group">
                { button("demonstration-print", say("Print slides")).disabled(is_empty).on_click(print) }
                { button("demonstration-file", say("Save as a file")).disabled(is_empty).on_click(save) }
            </div>
            <div class="menu-group">
                { button("demonstration-assign", say("Assign it"))
                    .hidden(!page.state().session.params.course.is_empty()).disabled(!is_lesson)
                    .on_click(page.on_click(move |page| {
                        page.send(Link::Playground);
                        page.send(PageEvent::AssignDraft(id.clone()));
                    })) }
                { button("demonstration-save", say("Save as a lesson"))
                    .disabled(!is_lesson).on_click(save_lesson) }
                <p class="hint" hidden={is_lesson}>
                    { say("Only for one recording whose questions have a right answer") }
                </p>
            </div>
            <div class="menu-group">
                { button("demonstration-discard", say("Delete the draft")).disabled(is_empty).on_click(discard) }
            </div>
        </>
    };
    crate::widgets::menu::render_menu(
        "demonstration-share",
        say("Share"),
        say("Print, save or assign it"),
        items,
    )
}

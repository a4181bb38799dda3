//! Your work: the list of everything that this browser keeps, and the result of a past exam.

pub(crate) mod file;

use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::learner::LearnerEvent;
use crate::activity::learner::work::{self, Item, Kind, NAME_CHARS_MAX};
use crate::activity::lesson::exam::view::sheet::ResultSheet;
use crate::activity::lesson::localised_card_text;
use crate::activity::link::Link;
use crate::activity::state::State;
use crate::activity::workbench::library::{self, Library};
use crate::activity::workbench::page::{Dialog, PageState};
use crate::browser::dom::object;
use crate::browser::language::{current_code, fill, fill_plural, say, translate};
use crate::browser::storage::Stores;
use crate::place::demonstration::{Opening, drafts, open_editor};
use crate::place::library::view::LearnerProps;
use crate::place::library::view::cards::scene_text;
use crate::session::params::{Params, WHITEBOARD};
use crate::session::section::Section;
use crate::widgets::button::button;
use crate::widgets::menu::render_menu;
use crate::widgets::modal::Modal;
use crate::widgets::{callback, capture, keep, use_watch};
use draw::wording::format_bytes;
use file::ProgressFile;
use gloo::dialogs::confirm;
use practice::Reference;
use session_format::demonstration::Draft;
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

pub(crate) fn render_dialogs(page: &ActivityHandle, state: &State) -> Html {
    let PageState { learner, library, dialog, .. } = &state.page;
    let past =
        learner.exam.past.as_ref().filter(|_| *dialog == Dialog::PastResult).map(|attempt| {
            let name = classroom::Item::Exam(attempt.exam.clone()).name();
            html! {
                <ResultSheet
                    page={page.clone()}
                    attempt={attempt.clone()}
                    {library}
                    is_assigned=false
                    allows_help={!learner.classroom.unaided.contains(&name)}
                    is_past=true
                    open=true
                />
            }
        });
    html! {
        <div class="teaching">
            <Modal
                class="work-dialog"
                on_close={page.close_dialog_callback()}
                open={*dialog == Dialog::Work}
                title={say("Your work")}
            >
                <div class="work" data-testid="work">
                    if *dialog == Dialog::Work { <List page={page.clone()} {learner} {library} /> }
                </div>
            </Modal>
            { past }
        </div>
    }
}

#[component]
fn List(LearnerProps { page, learner, library }: &LearnerProps) -> Html {
    let includes_uploads = use_node_ref();
    let items = use_memo(learner.revision, |_| {
        Vec::from_iter(work::list(&Stores::of_browser()).into_iter().map(Rc::new))
    });
    use_effect_with(page.clone(), |page| {
        for resource in [library::INDEX, library::CATALOGUE, library::CONTENTS] {
            page.send(PageRequest::Load(resource));
        }
    });
    let row = |item: &Rc<Item>| {
        let (kind, usual) = describe(item, library);
        html! {
            <Row
                key={item.keys[0].clone()}
                page={page.clone()}
                {item}
                {kind}
                {usual}
                includes_uploads={&includes_uploads}
            />
        }
    };
    html! {
        <>
            <ProgressFile page={page.clone()} {learner} {library} includes_uploads={&includes_uploads} />
            <ul class="work-items" data-testid="stored-sessions">{ for items.iter().map(row) }</ul>
        </>
    }
}

#[derive(Properties, PartialEq)]
struct RowProps {
    page: ActivityHandle,
    item: Rc<Item>,
    kind: AttrValue,
    /// Its name until the visitor gives it one.
    usual: String,
    includes_uploads: NodeRef,
}

#[component]
fn Row(props: &RowProps) -> Html {
    let RowProps { page, item, kind, usual, includes_uploads } = props;
    let is_renaming = use_state_eq(|| false);
    let field = use_node_ref();
    use_watch(*is_renaming, field.clone(), move |_, field| {
        // The menu first takes the focus back to its button.
        let focus =
            move || _ = field.cast::<HtmlInputElement>().map(|it| (it.focus(), it.select()));
        keep(gloo::timers::callback::Timeout::new(0, focus))
    });
    let name = item.name.clone().unwrap_or_else(|| usual.clone());

    let key = item.name_key().unwrap_or_default();
    let rename = callback!([page, is_renaming, field, usual], move |()| {
        if let Some(name) = field.cast::<HtmlInputElement>().map(|it| it.value()) {
            let name = if name == usual { String::new() } else { name };
            page.send(LearnerEvent::Rename(key.clone(), name));
        }
        is_renaming.set(false);
    });
    let onkeydown = capture!([rename, old = name], move |event: KeyboardEvent| {
        if matches!(&*event.key(), "Enter" | "Escape") && !event.is_composing() {
            event.prevent_default();
            if event.key() == "Escape" {
                event.target_unchecked_into::<HtmlInputElement>().set_value(&old);
            }
            rename.emit(());
        }
    });
    let download = capture!([item, includes_uploads], move |_| {
        file::save(vec![Item::clone(&item)], true, &includes_uploads)
    });
    let question =
        fill("Delete \u{2018}{0}\u{2019} from this browser? This cannot be undone.", &[&name]);
    let delete = capture!([page, item], move |_| {
        if confirm(&question) {
            page.send(LearnerEvent::Delete(Rc::clone(&item)));
        }
    });
    let begin_renaming = is_renaming.setter();
    let actions = html! {
        <>
            { button("work-rename", say("Rename")).on_click(move |_| begin_renaming.set(true)) }
            { button("work-download", say("Download")).on_click(download) }
            { button("work-delete", say("Delete")).on_click(delete) }
        </>
    };

    let facts = [format_date(item.saved_ms), format_bytes(item.bytes)];
    let facts = facts.map(|it| format!("\u{a0}\u{b7} {}", it.replace(' ', "\u{a0}"))).concat();
    let last_command = match &item.kind {
        Kind::Session(summary) => summary.last_command.as_str(),
        _ => "",
    };
    let opened = Rc::clone(item);
    html! {
        <li data-testid="work-item">
            <div>
                if *is_renaming {
                    <input
                        ref={field}
                        type="text"
                        maxlength={NAME_CHARS_MAX.to_string()}
                        aria-label={say("Name")}
                        ~defaultValue={name.clone()}
                        data-testid="work-name-field"
                        {onkeydown}
                        onblur={rename.reform(drop)}
                    />
                } else {
                    <b translate="no" data-testid="work-name">{ &name }</b>
                }
                <p class="hint">{ kind }<span translate="no">{ facts }</span></p>
                <code translate="no">{ last_command }</code>
            </div>
            if item.kind != Kind::History {
                { button("stored-resume", say("Open"))
                    .on_click(page.on_click(move |page| open(page, &opened))) }
            }
            { render_menu("work-more", say("More"), fill("More for {0}", &[&name]).into(), actions) }
        </li>
    }
}

fn open(page: &ActivityHandle, item: &Item) {
    let key = &item.keys[0];
    match &item.kind {
        Kind::Session(_) => page.send(PageRequest::OpenStored(key.clone())),
        Kind::Exam(attempt) => page.send(LearnerEvent::OpenAttempt(Rc::clone(attempt))),
        Kind::DrillSet(set) => page.send(LearnerEvent::BeginSet(set.clone())),
        Kind::Demonstration => open_editor(page, Opening::Stored(key.into())),
        Kind::AssignForm => page.send(PageRequest::OpenSection(Section::Assignments)),
        Kind::ClassResults => page.send(PageRequest::OpenSection(Section::Results)),
        Kind::Progress | Kind::History => page.send(PageRequest::OpenSection(Section::Lessons)),
    }
}

/// An item's kind, and its usual name.
fn describe(item: &Item, library: &Library) -> (AttrValue, String) {
    let text = || Stores::of_browser().read(&item.keys[0]).unwrap_or_default();
    match &item.kind {
        Kind::Session(summary) => describe_session(&summary.params(), library),
        Kind::Exam(attempt) => {
            let exam = library.catalogue().and_then(|it| it.exam(&attempt.exam));
            let title =
                exam.and_then(|it| it.text(&current_code())).map_or(&attempt.exam, |it| &it.title);
            let score = exam.map_or(0, |it| {
                attempt.as_ref().clone().with_tasks_of(&it.drawn(attempt.seed)).score()
            });
            let state = if attempt.is_running() {
                fill("in progress", &[])
            } else {
                fill("{0}%", &[&score])
            };
            (say("Exam"), format!("{title} ({state})"))
        }
        Kind::DrillSet(set) => (
            say("Practice"),
            fill("Set of drills, at {0} of {1}", &[&(set.at + 1), &set.drills.len()]),
        ),
        Kind::Demonstration => (
            say("Demonstration"),
            Draft::parse(&text()).map(|it| drafts::title(&it)).unwrap_or_default(),
        ),
        Kind::AssignForm => (say("Teach"), fill("The assignment that you last made", &[])),
        Kind::ClassResults => {
            (say("Teach"), fill("Your learners' results: {0}", &[&text().lines().count()]))
        }
        Kind::Progress => (say("Progress"), fill("Lessons, puzzles and drills", &[])),
        Kind::History => (say("Terminal"), fill("Command history", &[])),
    }
}

fn describe_session(params: &Params, library: &Library) -> (AttrValue, String) {
    let language = current_code();
    let catalogue = library.catalogue();
    let (kind, id, title) = match Link::from_params(params) {
        Link::Lesson(link) => match Reference::parse(&link.lesson) {
            Some(Reference::Incident { id, seed })
                if practice::faults::Request::parse(&id).is_some() =>
            {
                (say("Break my cluster"), id, Some(fill("Seed {0}", &[&seed])))
            }
            Some(Reference::Incident { id, .. }) => {
                let title = catalogue
                    .and_then(|it| it.incident(&id)?.scenario.text(&language))
                    .map(|it| it.title.clone());
                (say("Incident"), id, title)
            }
            Some(Reference::Exam { id, .. }) => (say("Exam"), id, None),
            None => {
                let card = library.cards().iter().find(|it| it.id == link.lesson);
                (
                    say("Lesson"),
                    link.lesson,
                    card.and_then(|it| localised_card_text(it, &language))
                        .map(|it| it.title.clone()),
                )
            }
        },
        Link::Drill(link) => {
            let id = link.id.unwrap_or_default();
            let card = library.contents().and_then(|it| it.drills.iter().find(|it| it.id == id));
            (say("Drill"), id, card.map(|it| translate(&it.title)))
        }
        Link::Puzzle(id) if id == WHITEBOARD => (say("Whiteboard"), params.logs.clone(), None),
        Link::Puzzle(id) => {
            let title =
                catalogue.and_then(|it| it.puzzle(&id)?.text(&language)).map(|it| it.title.clone());
            (say("Puzzle"), id, title)
        }
        Link::Playground | Link::Slides(_) => {
            let name = params.scene.as_ref().map(|it| it.name.clone());
            let scene = library
                .index()
                .and_then(|it| it.scenes.iter().find(|it| Some(&it.name) == name.as_ref()));
            let members = u64::from(params.options.members);
            let size = fill_plural(members, "{0} member", "{0} members");
            let cluster =
                name.unwrap_or_else(|| format!("etcd {}, {size}", params.options.profile));
            (say("Playground"), cluster, scene.and_then(scene_text).map(|it| it.title.clone()))
        }
    };
    (kind, title.unwrap_or(id))
}

fn format_date(time_ms: u64) -> String {
    let format = object! { dateStyle: "medium", timeStyle: "short" };
    js_sys::Date::new(&(time_ms as f64).into()).to_locale_string(&current_code(), &format).into()
}

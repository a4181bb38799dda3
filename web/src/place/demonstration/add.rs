//! The menu **Add**, and its list of built-in parts and exercises.

use super::edits::{Edit, link_query, new_question};
use super::update::EditorEvent;
use super::view::{on_click, send};
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::localised_card_text;
use crate::activity::slides::deck::built_in_draft;
use crate::activity::workbench::library::Library;
use crate::activity::workbench::page::PageEvent;
use crate::browser::dom::{element_by_testid, field_value, focus};
use crate::browser::fetch::call_boot;
use crate::browser::files::take_chosen_files;
use crate::browser::language::{current_code, current_language, fill, say};
use crate::widgets::button::button;
use crate::widgets::capture;
use crate::widgets::menu::render_menu;
use crate::widgets::modal::Modal;
use gloo::timers::callback::Timeout;
use lesson_data::library::is_demonstration;
use lesson_data::presentation::Kind;
use session_format::demonstration::{Command, Step};
use std::rc::Rc;
use yew::prelude::*;

const IMAGE_MB_MAX: u32 = 30;
const FIRST_LOGS: &str = "1,1,2/1,1/1";

#[derive(Clone, Copy, PartialEq)]
enum Choice {
    BuiltIn,
    Exercise,
}

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) page: ActivityHandle,
    pub(super) library: Rc<Library>,
    /// Makes it render again when the language changes.
    #[prop_or_else(current_language)]
    pub(super) language: primitives::Language,
}

/// Adds a step, and focuses the field with this test id.
fn add_step(page: &ActivityHandle, step: Step, testid: &'static str) {
    send(page, EditorEvent::Edit(Edit::AddStep(Box::new(step))));
    Timeout::new(100, move || focus(element_by_testid(testid))).forget();
}

fn add_exercise(page: &ActivityHandle, title: String, link: String) {
    add_step(
        page,
        Step { title, has_own_title: true, link, ..Step::default() },
        "demonstration-step-title",
    );
}

fn add_image(page: &ActivityHandle, event: &Event) {
    let Some(file) = take_chosen_files(event).pop() else { return };
    let page = page.clone();
    let name = file.name();
    if file.size() > f64::from(IMAGE_MB_MAX << 20) {
        return page
            .send(PageEvent::Notice(fill("{0} is larger than {1} MB.", &[&name, &IMAGE_MB_MAX])));
    }
    call_boot("readImage", &file, move |url| {
        match url.ok().and_then(|it| it.as_string()).filter(|it| it.starts_with("data:image/")) {
            Some(url) => add_step(
                &page,
                Step { image: Some(url.into()), ..Step::default() },
                "demonstration-step-title",
            ),
            None => page.send(PageEvent::Notice(fill(
                "{0} is not a picture that this browser can show.",
                &[&name],
            ))),
        }
    });
}

#[component]
pub(super) fn AddMenu(Props { page, library, .. }: &Props) -> Html {
    let choice = use_state_eq(|| None::<Choice>);
    let step = |name: &str, label, step: Step, field| {
        button(format!("demonstration-add-{name}"), label)
            .on_click(page.on_click(move |it| add_step(it, step.clone(), field)))
    };
    let choose = |name: &str, label, wanted| {
        button(format!("demonstration-add-{name}"), label)
            .on_click(capture!([choice], move |_| choice.set(Some(wanted))))
    };
    let commands = vec![Command { text: "etcdctl member list".into(), ..Command::default() }];
    let items = html! {
        <>
            <div class="menu-group">
                { step("text", say("Text"), Step::default(), "demonstration-step-title") }
                { step(
                    "question",
                    say("Question"),
                    Step { question: Some(new_question()), ..Step::default() },
                    "demonstration-question",
                ) }
                { button("demonstration-add-picture", say("Picture\u{2026}"))
                    .on_click(|_| element_by_testid("demonstration-image").iter().for_each(|it| it.click())) }
                { step("command", say("Command"), Step { commands, ..Step::default() }, "demonstration-commands") }
                { step(
                    "logs",
                    say("Whiteboard position"),
                    Step { logs: FIRST_LOGS.into(), ..Step::default() },
                    "demonstration-logs",
                ) }
                { choose("exercise", say("Exercise\u{2026}"), Choice::Exercise) }
            </div>
            <div class="menu-group">
                { choose("built-in", say("Built-in part\u{2026}"), Choice::BuiltIn) }
                { button(
                    "demonstration-add-recording",
                    say("Record in the playground")).on_click(on_click(page, EditorEvent::Record),
                ) }
            </div>
        </>
    };
    let close = Callback::from(capture!([choice], move |()| choice.set(None)));
    html! {
        <>
            { render_menu("demonstration-add", format!("+ {}", say("Add")).into(), say("Add a step or a part"), items) }
            <input
                type="file"
                accept="image/*"
                hidden=true
                data-testid="demonstration-image"
                onchange={capture!([page], move |event| add_image(&page, &event))}
            />
            if let Some(choice) = *choice {
                <Chooser
                    page={page.clone()}
                    library={library.clone()}
                    is_exercise={choice == Choice::Exercise}
                    {close}
                />
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct ChooserProps {
    page: ActivityHandle,
    library: Rc<Library>,
    is_exercise: bool,
    close: Callback<()>,
}

/// Its id, its title and its minutes.
type Item = (String, String, u32);

/// The groups of what can be added.
fn list_items(library: &Library, is_exercise: bool) -> Vec<(AttrValue, Vec<Item>)> {
    let lessons = |are_demonstrations| {
        let cards = library.cards().iter().filter(|it| is_demonstration(it) == are_demonstrations);
        let title = |card| localised_card_text(card, &current_code()).map(|it| it.title.clone());
        cards.map(|it| (it.id.clone(), title(it).unwrap_or_default(), it.minutes.into())).collect()
    };
    let presentations = |kind| {
        let all = library.presentations().iter().filter(|it| it.kind == kind);
        all.map(|it| (it.id.clone(), it.title.clone(), it.minutes())).collect()
    };
    if is_exercise {
        return vec![(say("Lessons"), lessons(false))];
    }
    vec![
        (say("Demonstrations"), lessons(true)),
        (say("Classic Raft demonstrations"), presentations(Kind::Classic)),
        (say("Stories"), presentations(Kind::Story)),
        (say("Whole classes"), presentations(Kind::Class)),
        (say("Lessons"), lessons(false)),
    ]
}

#[component]
fn Chooser(ChooserProps { page, library, is_exercise, close }: &ChooserProps) -> Html {
    let typed = use_state_eq(String::new);
    let link = link_query(&typed).filter(|it| *is_exercise && it.contains('='));
    let words = typed.trim().to_lowercase();

    let item = |(id, title, minutes): (String, String, u32)| {
        let content = html! { <><span>{ &title }</span><span class="hint">{ fill("{0} min", &[&minutes]) }</span></> };
        let close = close.clone();
        let library = Rc::clone(library);
        let is_exercise = *is_exercise;
        let button = button(format!("demonstration-choose-{id}"), content).class("borderless");
        let add = page.on_click(move |page| {
            close.emit(());
            if is_exercise {
                add_exercise(page, fill("Your turn: {0}", &[&title]), format!("?lesson={id}"))
            } else {
                send(
                    page,
                    EditorEvent::Edit(Edit::AddParts(
                        built_in_draft(&id, &library, &current_code()).parts,
                    )),
                )
            }
        });
        html! { <li>{ button.on_click(add) }</li> }
    };
    let group = |(title, mut items): (AttrValue, Vec<(String, String, u32)>)| {
        items.retain(|it| it.1.to_lowercase().contains(&words));
        html! { <li hidden={items.is_empty()}><h3>{ title }</h3><ol>{ for items.into_iter().map(item) }</ol></li> }
    };
    let label = say(if *is_exercise {
        "Find a lesson, or paste an assignment's link"
    } else {
        "Find by title"
    });
    html! {
        <Modal
            class="overview"
            on_close={close.clone()}
            open=true
            title={say(if *is_exercise { "Add an exercise" } else { "Add a built-in part" })}
        >
            <input
                type="search"
                autofocus=true
                aria-label={label.clone()}
                placeholder={label}
                data-testid="demonstration-find"
                oninput={capture!([typed], move |event: InputEvent| typed.set(field_value(&event)))}
            />
            if let Some(link) = link {
                { button("demonstration-choose-link", say("Add this link")).class("primary")
                    .on_click(page.on_click(capture!([close], move |page| {
                    close.emit(());
                    add_exercise(page, fill("Your turn", &[]), link.clone());
                }))) }
            }
            <ol class="overview-parts">{ for list_items(library, *is_exercise).into_iter().map(group) }</ol>
        </Modal>
    }
}

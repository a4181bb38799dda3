//! One card for each kind of answer.

use super::answers::Loaded;
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::lesson::localised_card_text;
use crate::activity::link::Link;
use crate::browser::language::{current_code, fill, say};
use crate::widgets::button::button;
use crate::widgets::text::{render_code_spans, render_command_line};
use draw::registry::resources::note_for_key;
use flag_table::{Flag, Program};
use look_up::Term;
use look_up::commands::{PROGRAMS, Task, Tool};
use look_up::errors::FoundError;
use look_up::flags::FoundFlag;
use look_up::registry::Path;
use why_data::markup::code;
use yew::prelude::*;

fn render_card(kind: impl Into<Html>, title: Html, content: Html) -> Html {
    html! { <section class="finding"><p class="muted">{ kind.into() }</p>{ title }{ content }</section> }
}

fn render_title(text: &str) -> Html {
    html! { <h3 class="machine" translate="no">{ text }</h3> }
}

fn render_command(line: &str) -> Html {
    html! { <pre translate="no">{ render_command_line(line) }</pre> }
}

fn render_paragraph(text: &str) -> Html {
    html! { <p>{ render_code_spans(text) }</p> }
}

/// A screen has one primary button, so only the first error's is.
pub(super) fn render_error(
    page: &ActivityHandle,
    loaded: &Loaded,
    error: &FoundError<'_>,
    is_first: bool,
) -> Html {
    let entry = error.entry;
    let part = |title, content| html! { <div><h4>{ title }</h4>{ content }</div> };
    let library = page.state().page.library.clone();
    let card = library.cards().iter().find(|it| it.id == entry.lesson);
    let lesson = card.and_then(|it| localised_card_text(it, &current_code())).map(|text| {
        button("look-up-lesson", fill("Lesson: {0}", &[&text.title]))
            .on_click(page.callback(Link::lesson(entry.lesson.clone())))
    });
    let reproduce = page.callback(PageRequest::OpenSession(entry.reproduction.clone()));
    render_card(
        say("Error"),
        render_title(&error.quote),
        html! {
            <>
                <div class="finding-parts">
                    { part(say("Cause"), render_paragraph(&loaded.say(&entry.cause))) }
                    { (!entry.check.is_empty()).then(|| part(say("Check"), render_command(&entry.check))) }
                    { part(say("Fix"), render_paragraph(&loaded.say(&entry.fix))) }
                </div>
                <div class="verbs">
                    { button("look-up-reproduce", say("See it happen")).class(is_first.then_some("primary"))
                        .on_click(reproduce) }
                    { lesson }
                </div>
            </>
        },
    )
}

pub(super) fn render_flag(loaded: &Loaded, flag: &FoundFlag<'_>) -> Html {
    let (owner, meaning, mistake, facts) = match flag {
        FoundFlag::Global(flag) => {
            (flag.program.name(), flag.meaning, flag.mistake, list_facts(flag))
        }
        FoundFlag::Command(flag) => (&*flag.commands, &*flag.meaning, None, Vec::new()),
    };
    let title = html! {
        <div class="finding-title">
            { render_title(&format!("--{}", flag.name())) }
            <p class="hint">{ render_code_spans(&facts.join(" \u{b7} ")) }</p>
        </div>
    };
    let mistake = mistake.map(|text| {
        html! { <p><b>{ say("Typical mistake:") }</b>{ " " }{ render_code_spans(&loaded.say(text)) }</p> }
    });
    let kind = fill("Flag of {0}", &[&owner]);
    render_card(kind, title, html! { <>{ render_paragraph(&loaded.say(meaning)) }{ mistake }</> })
}

fn list_facts(flag: &Flag<'_>) -> Vec<String> {
    let releases = flag.releases();
    let key = flag.config_key().filter(|_| flag.program == Program::Etcd);
    let older = flag.older_default().filter(|it| !it.1.is_empty());
    let facts = [
        (!flag.default.is_empty()).then(|| fill("default `{0}`", &[&flag.default])),
        older.map(|(release, value)| fill("`{0}` up to {1}", &[&value, &release])),
        flag.variable().map(|it| fill("variable `{0}`", &[&it])),
        key.map(|it| fill("key `{0}`", &[&it])),
        releases.first().zip(releases.last()).map(|(first, last)| {
            if first == last {
                fill("only in {0}", &[first])
            } else {
                fill("{0} to {1}", &[first, last])
            }
        }),
    ];
    facts.into_iter().flatten().collect()
}

pub(super) fn render_tasks(loaded: &Loaded, tasks: &[&Task]) -> Html {
    let task = |task: &&Task| {
        // v3 comes first, because most people need that. etcdutl is named only where it has a command.
        let forms =
            [1, 2, 0].into_iter().filter(|at| *at != 2 || task.commands[2].is_ok()).map(|at| {
                let form = match &task.commands[at] {
                    Ok(line) => render_command(line),
                    Err(reason) => html! { <p class="muted">{ loaded.say(reason) }</p> },
                };
                html! { <div><h4 translate="no">{ PROGRAMS[at] }</h4>{ form }</div> }
            });
        html! { <><h3>{ loaded.say(&task.title) }</h3><div class="finding-parts">{ for forms }</div></> }
    };
    render_card(say("Command"), Html::default(), tasks.iter().map(task).collect())
}

pub(super) fn render_tool(loaded: &Loaded, tool: &Tool) -> Html {
    let content = html! { <>{ render_paragraph(&loaded.say(&tool.meaning)) }{ render_command(&tool.example) }</> };
    render_card(say("Command"), render_title(&tool.name), content)
}

pub(super) fn render_term(loaded: &Loaded, term: &Term) -> Html {
    let title = html! { <h3>{ loaded.say(&term.names) }</h3> };
    render_card(say("Definition"), title, render_paragraph(&loaded.say(&term.meaning)))
}

pub(super) fn render_path(path: &Path<'_>) -> Html {
    let directory =
        path.resource.map_or(path.text.clone(), |it| format!("/registry/{}", it.directory));
    let note = note_for_key(format!("{directory}/").as_bytes()).filter(|_| !path.is_misplaced);
    let values = [&path.namespace, &path.name].map(|it| it.as_deref().map(code));
    let meaning = match (path.resource, &values) {
        (None, _) if note.is_some() => String::new(),
        (None, _) => fill("This is not the directory of a built-in resource.", &[]),
        (Some(it), _) if path.is_misplaced => fill(
            "There is no such key. Objects of the kind {0} are in `{1}`.",
            &[&it.kind, &directory],
        ),
        (Some(it), [Some(namespace), Some(name)]) => {
            fill("The key of the {0} `{1}` in the namespace `{2}`.", &[&it.kind, name, namespace])
        }
        (Some(it), [None, Some(name)]) => fill("The key of the {0} `{1}`.", &[&it.kind, name]),
        (Some(it), [Some(namespace), None]) => {
            fill("One key for each {0} in the namespace `{1}`.", &[&it.kind, namespace])
        }
        (Some(it), [None, None]) => fill("One key for each {0}.", &[&it.kind]),
    };

    let quote = |word: &str| host_query::command_line::quote(word).to_string();
    let etcdctl = match &path.name {
        Some(_) if !path.is_misplaced => {
            format!("etcdctl get {} --print-value-only | auger decode", quote(&path.text))
        }
        _ => {
            let prefix = if path.is_misplaced { &directory } else { &path.text };
            format!("etcdctl get {} --prefix --keys-only", quote(&format!("{prefix}/")))
        }
    };
    let kubectl = path.resource.map(|it| {
        let name = path.name.as_ref().map(|name| format!(" {} -o yaml", quote(name)));
        let all = it.is_namespaced.then(|| " -A".into());
        let scope = path.namespace.as_ref().map(|it| format!(" -n {}", quote(it))).or(all);
        render_command(&format!(
            "kubectl get {}{}{}",
            it.plural,
            name.unwrap_or_default(),
            scope.unwrap_or_default()
        ))
    });
    render_card(
        say("Kubernetes in etcd"),
        render_title(&path.text),
        html! {
            <>
                { (!meaning.is_empty()).then(|| render_paragraph(&meaning)) }
                { note.map(|it| html! { <p>{ say(it) }</p> }) }
                <div class="finding-parts">{ render_command(&etcdctl) }{ kubectl }</div>
            </>
        },
    )
}

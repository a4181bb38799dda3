//! The search's page: its answer first, then lessons, drills and sections of the manual.

use super::answers::{Loaded, use_answers};
use super::cards;
use super::review::Review;
use crate::activity::event::ActivityEvent;
use crate::activity::explanation::LookUp;
use crate::activity::handle::{ActivityHandle, Message};
use crate::activity::workbench::library::Library;
use crate::browser::language::{current_code, fill, say};
use crate::place::library::view::{Listing, Props, render_row};
use crate::widgets::button::button;
use crate::widgets::callback;
use crate::widgets::text::render_code_spans;
use look_up::{BYTES_MAX, Found};
use std::rc::Rc;
use yew::prelude::*;

const SECTIONS_MAX: usize = 6;
/// No lesson has all words of a longer text.
const LESSON_QUERY_BYTES_MAX: usize = 400;

pub(super) fn render(props: &Props, listing: Option<&Listing<'_>>) -> Html {
    let query = &props.library.query;
    let listing = listing.filter(|_| query.len() <= LESSON_QUERY_BYTES_MAX);
    let activities = listing.map(|it| it.render_search_results(query)).unwrap_or_default();
    html! { <Results page={props.page.clone()} library={props.library.clone()} rule={props.look_up} {activities} /> }
}

#[derive(Properties, PartialEq)]
struct ResultsProps {
    page: ActivityHandle,
    library: Rc<Library>,
    rule: LookUp,
    /// A row for each kind of activity that matches.
    activities: Vec<Html>,
}

#[component]
fn Results(ResultsProps { page, library, rule, activities }: &ResultsProps) -> Html {
    let query = &AttrValue::from(library.query.clone());
    let revealed = use_state(AttrValue::default);
    let loaded = match use_answers() {
        Ok(_) if query.len() > BYTES_MAX => {
            let limit = draw::wording::format_bytes(BYTES_MAX as u64);
            let text =
                fill("This text is larger than {0}. Paste only the part about etcd.", &[&limit]);
            return html! { <p class="callout bad" role="alert">{ text }</p> };
        }
        Ok(loaded) => loaded,
        Err(text) => return html! { <p class="hint" role="status">{ text }</p> },
    };

    let all = loaded.answers.look_up(query, &|it| loaded.words.say(it));
    let is_open = *rule == LookUp::Free || (*rule == LookUp::CountsAsHint && *revealed == *query);
    let found = if is_open { all.clone() } else { all.clone().only_flags(query) };
    let has_links = *rule != LookUp::FlagsOnly && !all.is_configuration;
    let manual = render_manual(&loaded, query).filter(|_| has_links);
    let links = Vec::from_iter(activities.iter().filter(|_| has_links).cloned().chain(manual));

    let reveal = callback!([page, query, revealed], move |_| {
        page.send(Message::Rules(ActivityEvent::LookedUp));
        revealed.set(query.clone());
    });
    let notice = match rule {
        LookUp::FlagsOnly => Some(say("During this task, the search explains only flags.").into()),
        _ if found != all => Some(
            button("look-up-reveal", say("Show the answer, which counts as a hint"))
                .on_click(reveal),
        ),
        _ if !found.is_empty() => None,
        _ if links.is_empty() => Some(say("The lab knows nothing about this.").into()),
        _ => Some(say("The lab has no direct answer, but these may help.").into()),
    };
    html! {
        <div class={classes!("look-up", found.is_configuration.then_some("wide"))}>
            <h2 class="unseen" data-testid="library-title">{ say("Search results") }</h2>
            <p class="look-up-notice" role="status" hidden={notice.is_none()}>{ notice.clone() }</p>
            { (!found.is_empty()).then(|| render_answer(page, &loaded, query, &found)) }
            <div>{ for links }</div>
            <p class="muted" hidden={!has_links}>
                { render_code_spans(&say("Paste a whole unit, `etcd.yaml` or command of etcd, and the lab runs it.")) }
            </p>
        </div>
    }
}

fn render_answer(
    page: &ActivityHandle,
    loaded: &Loaded,
    query: &AttrValue,
    found: &Found<'_>,
) -> Html {
    let errors = found.errors.iter().enumerate();
    let errors = errors
        .map(|(at, it)| cards::render_error(page, loaded, it, at == 0 && !found.is_configuration));
    html! {
        <div class="found" data-testid="look-up-answer">
            <>{ for errors }</>
            { found.is_configuration.then(|| html! { <Review page={page.clone()} text={query} /> }) }
            { found.path.as_ref().map(cards::render_path) }
            { found.term.map(|it| cards::render_term(loaded, it)) }
            { (!found.tasks.is_empty()).then(|| cards::render_tasks(loaded, &found.tasks)) }
            { found.tool.map(|it| cards::render_tool(loaded, it)) }
            <>{ for found.flags.iter().map(|it| cards::render_flag(loaded, it)) }</>
        </div>
    }
}

fn render_manual(loaded: &Loaded, query: &str) -> Option<Html> {
    let sections = loaded.answers.search_manual(query, &current_code());
    let links = sections.iter().take(SECTIONS_MAX).map(|it| {
        html! {
            <li class="manual-hit" lang={it.language.clone()}>
                <a href={format!("manual/{}", it.url)} target="_blank">{ &it.heading }</a>
                <span class="hint" hidden={it.page == it.heading}>{ &it.page }</span>
            </li>
        }
    });
    (!sections.is_empty()).then(|| {
        let row = render_row("of-results", say("Manual").into(), Html::default(), links.collect());
        html! { <div data-testid="manual-results">{ row }</div> }
    })
}

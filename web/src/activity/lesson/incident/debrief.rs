//! An incident's debrief: its impact, root cause and timeline, and the post-mortem that inspired it.

use crate::activity::lesson::view::Props;
use crate::activity::lesson::view::prose::render_blocks;
use crate::activity::lesson::{Run, localised_card_text};
use crate::activity::link::Link;
use crate::browser::language;
use crate::browser::language::{fill, say};
use draw::wording::{ellipsise, format_minutes};
use lesson_data::Lesson;
use practice::Incident;
use practice::debrief::{Event, Impact, timeline};
use primitives::plural;
use timeline::overview::Overview;
use yew::prelude::*;

/// The width of the availability bar, in SVG units.
const BAR_WIDTH: u64 = 1000;

pub(super) fn render_debrief(
    props: &Props,
    lesson: &Lesson,
    incident: &Incident,
    run: &Run,
) -> Html {
    let page = &props.page;
    let lang = &AttrValue::from(lesson.language.clone());
    let impact = Impact::from_observed(&run.observed);
    let events = props.history.as_ref().map_or_else(Vec::new, |(branches, overview)| {
        let overview: Overview = primitives::decode(overview).unwrap_or_default();
        let mut terms: Vec<_> = overview.spans.iter().filter(|span| span.term > 0).collect();
        terms.dedup_by_key(|span| span.term);
        let elections_s: Vec<u64> = terms.iter().map(|span| span.from_us / 1_000_000).collect();
        timeline(&impact, &branches.log().inputs, &elections_s)
    });
    let time_of = |wanted: Event| events.iter().find(|it| it.1 == wanted).map(|it| it.0);
    let taken = time_of(Event::Resolved).zip(time_of(Event::Paged));
    let taken =
        taken.map(|(resolved_s, paged_s)| format_minutes(resolved_s.saturating_sub(paged_s)));
    let figure = |label: AttrValue, testid: &'static str, value: Option<String>| {
        html! {
            <div>
                <dt>{ label }</dt>
                <dd data-testid={testid}>{ value.unwrap_or_else(|| "\u{2013}".into()) }</dd>
            </div>
        }
    };
    let step = lesson.steps.first();
    html! {
        <div class="debrief-page" data-testid="incident-debrief">
            <p>
                <span class={if run.step_index == 0 { "chip good" } else { "chip warn" }}>
                    { say(if run.step_index == 0 { "\u{2713} Resolved" } else { "Not resolved" }) }
                </span>
            </p>
            <h2 tabindex="-1" {lang} data-testid="lesson-title">{ &lesson.title }</h2>
            <dl class="impact">
                { figure(say("Time to resolve"), "incident-time", taken) }
                { figure(say("Downtime"), "incident-downtime", Some(format_minutes(impact.downtime_s))) }
                { figure(say("Failed writes"), "incident-failed", Some(impact.failed.to_string())) }
                { figure(say("Lost writes"), "incident-lost", impact.lost.map(|lost| lost.to_string())) }
            </dl>
            <section data-testid="incident-cause">
                <h3>{ say("Root cause") }</h3>
                { for step.map(|step| render_blocks(page, lang, &step.after)) }
            </section>
            <section data-testid="incident-timeline">
                <h3>{ say("Timeline") }</h3>
                { render_availability(&impact, &events) }
                { render_event_list(&events) }
            </section>
            <section>
                <h3>{ say("Prevention") }</h3>
                { render_blocks(page, lang, &lesson.debrief) }
            </section>
            <section class="model-solution">
                <h3>{ say("Model solution") }</h3>
                <pre translate="no">{ step.map(|step| step.solution.join("\n")) }</pre>
            </section>
            <section>
                <h3>{ say("Inspired by") }</h3>
                <a
                    href={incident.source.url.clone()}
                    lang="en"
                    target="_blank"
                    rel="noopener noreferrer"
                    data-testid="incident-source"
                >
                    { &incident.source.title }
                </a>
            </section>
            { render_related_lessons(props, &incident.scenario.lessons) }
        </div>
    }
}

/// A bar from the first event to the last that is red during outages, with a tick for each command.
fn render_availability(impact: &Impact, events: &[(u64, Event)]) -> Html {
    let (Some((start_s, _)), Some((end_s, _))) = (events.first(), events.last()) else {
        return Html::default();
    };
    let length_s = (end_s - start_s).max(1);
    let x = |time_s: u64| time_s.saturating_sub(*start_s).min(length_s) * BAR_WIDTH / length_s;
    let outage = |(from_s, to_s): &(u64, u64)| {
        let width = x(*to_s).saturating_sub(x(*from_s)).max(4);
        html! {
            <rect class="down" x={x(*from_s).to_string()} width={width.to_string()} height="10" />
        }
    };
    let commands = events.iter().filter(|(_, event)| matches!(event, Event::Command(_)));
    let tick = |(time_s, _): &(u64, Event)| {
        html! {
            <rect
                class="tick"
                x={x(*time_s).min(BAR_WIDTH - 6).to_string()}
                y="12"
                width="6"
                height="6"
            />
        }
    };
    html! {
        <svg
            class="availability"
            viewBox={format!("0 0 {BAR_WIDTH} 18")}
            preserveAspectRatio="none"
            aria-hidden="true"
        >
            <rect class="up" width={BAR_WIDTH.to_string()} height="10" />
            <g>{ for impact.outages.iter().map(outage) }</g>
            <g>{ for commands.map(tick) }</g>
        </svg>
    }
}

fn render_event_list(events: &[(u64, Event)]) -> Html {
    let start_s = events.first().map_or(0, |(time_s, _)| *time_s);
    let row = |(time_s, event): &(u64, Event)| {
        let text = match event {
            Event::FirstFailure => html! { <b class="bad">{ say("The first write fails") }</b> },
            Event::Paged => html! { <b>{ say("You are paged") }</b> },
            Event::Command(line) => {
                html! { <code translate="no">{ ellipsise(line.trim(), 120) }</code> }
            }
            Event::Elections(count) => {
                let text = plural(*count as u64, "{0} leader election", "{0} leader elections");
                html! { <span>{ fill(text, &[count]) }</span> }
            }
            Event::Recovered => html! { <b class="good">{ say("Writes succeed again") }</b> },
            Event::GivenUp => html! { <b>{ say("You give up") }</b> },
            Event::Resolved => html! { <b class="good">{ say("The incident is resolved") }</b> },
        };
        html! { <li><time>{ format_minutes(time_s - start_s) }</time>{ text }</li> }
    };
    html! { <ol class="incident-events">{ for events.iter().map(row) }</ol> }
}

/// Links to the lessons that teach what the incident needs.
pub(crate) fn render_related_lessons(props: &Props, ids: &[String]) -> Html {
    let cards = props.library.cards().iter().filter(|card| ids.contains(&card.id));
    let link = |card: &lesson_data::LessonCard| {
        let text = localised_card_text(card, &language::current_code())?;
        let onclick = props.page.callback(Link::lesson(card.id.clone()));
        Some(html! {
            <li>
                <button class="link-like" lang={text.language.clone()} {onclick}>
                    { &text.title }
                </button>
            </li>
        })
    };
    html! {
        <section class="related" hidden={ids.is_empty()}>
            <h3>{ say("Related lessons") }</h3>
            <ul>{ for cards.filter_map(link) }</ul>
        </section>
    }
}

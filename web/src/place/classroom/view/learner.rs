//! The learner's view of an assignment: a bar with the clock, and a dialog with the list and the
//! result to hand in.

use super::{Course, listed_outcomes, render_disclaimer, render_legend, render_outcome_mark};
use crate::activity::handle::{ActivityHandle, use_ticks};
use crate::activity::learner::assignment::{ActiveAssignment, AssignmentEvent};
use crate::activity::learner::{Learner, StorageRetention};
use crate::activity::link::Link;
use crate::activity::workbench::library::Library;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::dom::field_value;
use crate::browser::fetch::read_chosen_file;
use crate::browser::files::{download, write_clipboard};
use crate::browser::language::{fill, fill_plural, say};
use crate::browser::now_ms;
use crate::browser::storage::Stores;
use crate::place::classroom::{
    active_assignment, display_title, hand_in_assignment, open_assigned_item,
    ungraded_assigned_exam,
};
use crate::widgets::button::button;
use crate::widgets::modal::Modal;
use crate::widgets::{ByIdentity, callback, capture, use_watch};
use classroom::{Item, ItemResult, NAME_CHARS_MAX, Submission};
use draw::wording::format_minutes;
use gloo::dialogs::confirm;
use std::rc::Rc;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

/// The clock turns red when less time than this remains.
const WARNING_S: u32 = 60;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) page: ActivityHandle,
    pub(super) learner: Rc<Learner>,
    pub(super) library: Rc<Library>,
    /// The open lesson is not part of the assignment.
    pub(super) is_unassigned: bool,
    pub(super) is_grading: bool,
    pub(super) open: bool,
    pub(super) has_bar: bool,
}

#[component]
pub(super) fn LearnerView(props: &Props) -> Html {
    let Props { page, learner, library, open, .. } = props;
    // An exam grades its remaining tasks once it is shown.
    let watched = open.then(|| ungraded_assigned_exam(page)).flatten();
    use_watch(watched, page.clone(), move |exam, page| {
        if let Some((id, seed)) = exam.clone().filter(|_| !page.state().is_exam()) {
            page.send(Link::exam(id, seed));
        }
    });
    let Some(active) = &learner.classroom.active else {
        return html! { <span hidden=true /> };
    };
    let course = Course::new(library);
    let submission = active.submission(library, now_ms());
    let limit_s = course.limit_minutes(&active.assignment).map(|it| u32::from(it) * 60);
    let clock = |in_bar| {
        html! { <Clock page={page.clone()} active={active.clone()} {limit_s} {in_bar} /> }
    };
    let is_over = active.work.ended_ms.is_some();
    let is_exam = active.assignment.exam().is_some();
    let steps = || submission.iter().flat_map(|it| &it.items).flat_map(|it| &it.steps);
    let solved = steps().filter(|(_, outcome)| outcome.is_solved()).count();
    let (class, status) = match active.work.remaining_s(now_ms()) {
        Some(0) => ("chip bad", fill("Time is up", &[])),
        _ if is_over => ("chip good", fill("Finished", &[])),
        _ if props.is_unassigned => ("chip warn", fill("This task does not count", &[])),
        _ if is_exam => ("chip", fill("Exam", &[])),
        _ => ("chip", fill("{0} of {1} steps", &[&solved, &steps().count()])),
    };
    let body = match (&submission, &library.index, &library.catalogue) {
        _ if !open => html! { <div key="closed" /> },
        (Some(submission), ..) => render_sheet(props, active, &course, submission),
        (_, Some(Err(error)), _) | (.., Some(Err(error))) => html! {
            <p key="failed" class="callout bad" role="alert">
                { fill("The assignment could not be loaded: {0}. Reload the page to retry.", &[error]) }
            </p>
        },
        _ => html! { <p key="loading" class="hint">{ say("Loading\u{2026}") }</p> },
    };
    html! {
        <div class="teaching">
            <section
                class="assignment-bar"
                aria-label={say("Assignment")}
                data-testid="assignment-bar"
                hidden={!props.has_bar}
            >
                <b translate="no">{ display_title(&active.assignment) }</b>
                <span {class} role="status" data-testid="assignment-status">
                    { status.clone() }
                </span>
                { clock(true) }
                { button("assignment-button", say(if is_over { "Your result" } else { "Overview" }))
                    .on_click(page.callback(PageEvent::Open(Dialog::Assignment))) }
            </section>
            <Modal
                class="assignment-dialog"
                on_close={page.close_dialog_callback()}
                open={*open}
                title={display_title(&active.assignment)}
            >
                <div class="assignment-head">
                    <p class="hint" data-testid="assignment-rules">
                        { course.format_rules(&active.assignment) }
                    </p>
                    <span {class}>{ status }</span>
                    { clock(false) }
                </div>
                <p
                    class="assignment-instructions"
                    hidden={active.assignment.instructions.is_empty()}
                    data-testid="assignment-instructions"
                >
                    { &active.assignment.instructions }
                </p>
                <div data-testid="assignment">{ body }</div>
            </Modal>
        </div>
    }
}

fn render_sheet(
    props: &Props,
    active: &ActiveAssignment,
    course: &Course,
    submission: &Submission,
) -> Html {
    let page = &props.page;
    let work = &active.work;
    let is_exam = active.assignment.exam().is_some();
    let items = active.assignment.items.iter().zip(&submission.items).enumerate();
    let is_open = |result: &ItemResult| is_exam || result.steps.iter().any(|it| it.1.is_pending());
    let next = submission.items.iter().position(is_open).filter(|_| work.ended_ms.is_none());
    let note = say(match (work.started_ms, work.ended_ms) {
        (None, _) if is_exam => {
            "The clock starts when you start the exam. It keeps running if you close the page."
        }
        (None, _) => {
            "The clock starts with your first task, and keeps running if you close the page. \
             Earlier work does not count."
        }
        (_, None) => "Hand in when you are done. You get a file or a code to send to your teacher.",
        _ => {
            "Further work does not count. Send your teacher the file or the code: this page sends nothing."
        }
    });
    html! {
        <div key="sheet" class="assignment">
            <ol class="assignment-items">
                { for items.map(|it| render_row(page, active, course, it, next == Some(it.0))) }
            </ol>
            <div hidden={is_exam || work.started_ms.is_none()}>{ render_legend(&listed_outcomes(&[submission])) }</div>
            <p class="callout">{ note }</p>
            <p
                class="callout warn"
                hidden={props.learner.retention != StorageRetention::Unavailable}
            >
                { say("This browser does not store data for this page. Hand in before you reload or close it.") }
            </p>
            <p class="callout warn" hidden={props.learner.retention != StorageRetention::SevenDays}>
                {
                    say("Safari deletes your work after seven days without a visit to this site. \
                        Hand in before a longer break.")
                }
            </p>
            { render_hand_in(
                props,
                active,
                submission,
                props.is_grading || ungraded_assigned_exam(page).is_some(),
            ) }
            <div hidden={!active.has_other_learners()}>
                <EarlierWork page={page.clone()} />
            </div>
            <div class="assignment-foot">
                { render_disclaimer() }
                { button("assignment-new-learner", say("Start as another learner"))
                    .class("link-like").title(say("The work so far stays on this computer."))
                    .hidden(work.started_ms.is_none())
                    .on_click(page.callback(AssignmentEvent::StartAsNewLearner)) }
                { button("assignment-leave", say("Leave assignment")).class("link-like")
                    .title(say("Your work is kept. Open the link again to continue."))
                    .on_click(page.callback(AssignmentEvent::Leave)) }
            </div>
        </div>
    }
}

fn render_row(
    page: &ActivityHandle,
    active: &ActiveAssignment,
    course: &Course,
    (at, (item, result)): (usize, (&Item, &ItemResult)),
    is_next: bool,
) -> Html {
    let work = &active.work;
    let found = course.find_item(item);
    let kind = say(match item {
        Item::Lesson(_) => "Lesson",
        Item::Incident(_) => "Incident",
        Item::Exam(_) => "Exam",
        Item::Puzzle(_) => "Puzzle",
        Item::Drills(_) => "Drills",
    });
    let mut facts = vec![kind.to_string()];
    let (earned, possible) = result.total();
    facts.push(match (item, &found) {
        (_, None) => fill("not available on this site", &[]),
        // An exam shows no points while it runs.
        (Item::Exam(_), _) if work.ended_ms.is_some() => {
            fill("{0} of {1} points", &[&earned, &possible])
        }
        (Item::Exam(_), _) => {
            let count = result.tasks.len() as u64;
            fill_plural(count, "{0} task", "{0} tasks")
        }
        (_, Some((_, minutes))) => fill("{0} min", &[&minutes]),
    });
    facts.extend(result.quiz.map(|it| fill("quiz: {0} of {1}", &[&it.points, &it.maximum])));
    let done = result.steps.iter().filter(|it| !it.1.is_pending()).count();
    let verb = say(match item {
        _ if work.ended_ms.is_some() => "Review",
        Item::Exam(_) if work.started_ms.is_some() => "Continue",
        _ if done == 0 => "Begin",
        Item::Lesson(_) if done < result.steps.len() || result.quiz.is_none() => "Continue",
        Item::Drills(_) if done < result.steps.len() => "Continue",
        _ => "Review",
    });
    let id = format!("assignment-item-{}", at + 1);
    html! {
        <li key={at} data-testid={id.clone()} data-item={item.name()}>
            <div>
                <b id={id.clone()}>{ course.render_title(item) }</b>
                <p class="hint">{ facts.join(" \u{b7} ") }</p>
            </div>
            <div class="outcomes">
                { for result.steps.iter().map(|(_, outcome)| render_outcome_mark(*outcome)) }
            </div>
            { button(format!("assignment-open-{}", at + 1), verb)
                .class(is_next.then_some("primary")).disabled(found.is_none())
                .with("aria-describedby", id)
                .on_click(page.on_click(move |page| open_assigned_item(page, at))) }
        </li>
    }
}

fn render_hand_in(
    props: &Props,
    active: &ActiveAssignment,
    submission: &Submission,
    is_grading: bool,
) -> Html {
    let page = &props.page;
    let classroom = &props.learner.classroom;
    let work = &active.work;
    let is_exam = active.assignment.exam().is_some();
    let rename =
        capture!([page], move |it: InputEvent| page.send(AssignmentEvent::Name(field_value(&it))));
    let finish = page.on_click(move |page| {
        let question = say("Hand in the exam now? You cannot continue it afterwards.");
        if !is_exam || confirm(&question) {
            hand_in_assignment(page);
        }
    });

    let result = match work.ended_ms {
        None => html! { <div key="none" hidden=true /> },
        Some(_) if is_grading => html! {
            <p key="grading" class="hint" role="status">
                { say("Waiting for the cluster to settle\u{2026}") }
            </p>
        },
        Some(_) if submission.name.is_empty() => html! {
            <p key="name" class="hint" role="status">
                { say("Type your name to get your result.") }
            </p>
        },
        Some(_) => html! {
            <ResultCode
                key={submission.to_code()}
                page={page.clone()}
                submission={submission.clone()}
                is_owed={classroom.owes_file}
            />
        },
    };
    // The props lag one frame behind the typing.
    let name = active_assignment(page).map(|it| it.work.name.clone());
    let is_done =
        !is_exam && submission.items.iter().flat_map(|it| &it.steps).all(|it| !it.1.is_pending());
    html! {
        <div class="hand-in" hidden={work.started_ms.is_none()}>
            <div class="hand-in-name">
                <label class="field">
                    { say("Your name") }
                    <input
                        type="text"
                        autocomplete="off"
                        maxlength={NAME_CHARS_MAX.to_string()}
                        value={name}
                        data-testid="assignment-name"
                        readonly={!classroom.may_change_work()}
                        oninput={rename}
                        onchange={page.callback(AssignmentEvent::Named)}
                    />
                </label>
                { button("assignment-hand-in", say("Hand in")).class(is_done.then_some("primary"))
                    .hidden(work.ended_ms.is_some()).on_click(finish) }
                <span hidden={is_exam || !work.can_reopen(now_ms()) || !classroom.may_change_work()}>
                    { button("assignment-reopen", say("Reopen the assignment"))
                        .on_click(page.callback(AssignmentEvent::Reopen)) }
                </span>
            </div>
            <div>{ result }</div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct EarlierProps {
    page: ActivityHandle,
}

/// Finds a learner's work by name, without showing the names of others, or by its result.
#[component]
fn EarlierWork(props: &EarlierProps) -> Html {
    let field = use_node_ref();
    let is_unknown = use_state(|| false);
    let find = callback!([page = props.page, is_unknown], move |text: String| {
        let stores = Stores::of_browser();
        let found = active_assignment(&page).and_then(|it| {
            let unlocked = it.find_by_result(&stores, &text).map(AssignmentEvent::Unlock);
            unlocked.or_else(|| it.find_learner(&stores, &text).map(AssignmentEvent::ContinueAs))
        });
        is_unknown.set(found.is_none());
        found.into_iter().for_each(|event| page.send(event));
    });
    // Enter clicks the button too. A sandboxed frame would block the form's own submission.
    let onclick = {
        let field = field.clone();
        find.reform(move |event: MouseEvent| {
            event.prevent_default();
            let field = field.cast::<HtmlInputElement>();
            let text = field.as_ref().map(HtmlInputElement::value).unwrap_or_default();
            field.inspect(|it| it.set_value(""));
            text
        })
    };
    let onchange = move |event: Event| {
        let find = find.clone();
        read_chosen_file(&event, classroom::FILE_BYTES_MAX, move |text| {
            find.emit(text.unwrap_or_default())
        });
    };
    html! {
        <details class="earlier-work">
            <summary data-testid="assignment-earlier">
                { say("Did you already work on this assignment on this computer?") }
            </summary>
            <form class="hand-in-name">
                <label class="field">
                    { say("Your name, or your result code if you have handed in") }
                    <input
                        ref={field}
                        type="text"
                        autocomplete="off"
                        data-testid="assignment-earlier-name"
                    />
                </label>
                { button("assignment-earlier-open", say("Show my work")).on_click(onclick) }
                <label class="file">
                    { say("Open result file") }
                    <input type="file" data-testid="assignment-earlier-file" {onchange} />
                </label>
            </form>
            <p class="hint" role="status">
                { is_unknown.then(|| {
                    say("No work on this computer matches. After handing in, only your result file or \
                        its code opens it.")
                }) }
            </p>
        </details>
    }
}

#[derive(Properties, PartialEq)]
struct CodeProps {
    page: ActivityHandle,
    submission: Submission,
    /// The file is saved without a click.
    is_owed: bool,
}

/// Without a clipboard API, the copy button only selects the code.
#[component]
fn ResultCode(props: &CodeProps) -> Html {
    let field = use_node_ref();
    let is_copied = use_state(|| false);
    let code = props.submission.to_code();
    let submission = props.submission.clone();
    let saved = props.page.callback(AssignmentEvent::Saved);
    let copy = capture!([code, field, is_copied], move |_| {
        field.cast::<HtmlTextAreaElement>().iter().for_each(HtmlTextAreaElement::select);
        let is_copied = is_copied.clone();
        write_clipboard(&code, move |is_written| is_copied.set(is_written));
    });
    let save = saved
        .reform(move |()| _ = download(&submission.file_name(), submission.to_file().as_bytes()));
    use_watch(props.is_owed, save.clone(), move |is_owed, save| {
        if *is_owed {
            save.emit(());
        }
    });
    html! {
        <div class="result-code">
            <textarea
                ref={field}
                readonly=true
                rows="3"
                translate="no"
                aria-label={say("Result code")}
                value={code}
                data-testid="assignment-code"
            />
            <div class="verbs">
                { button("assignment-save", say("Download result file")).class("primary")
                    .on_click(save.reform(drop)) }
                <button aria-live="polite" data-testid="assignment-copy" onclick={copy}>
                    { say(if *is_copied { "Copied" } else { "Copy code" }) }
                </button>
            </div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct ClockProps {
    page: ActivityHandle,
    active: ByIdentity<ActiveAssignment>,
    /// An exam's own limit is not part of the work until the exam is opened.
    limit_s: Option<u32>,
    /// Only this copy hands the work in when no time is left.
    in_bar: bool,
}

/// Shows the time left, or the time used if there is no limit or the work is handed in.
#[component]
fn Clock(props: &ClockProps) -> Html {
    let work = &props.active.work;
    let is_running = work.started_ms.is_some() && work.ended_ms.is_none();
    use_ticks(&props.page, is_running);
    let remaining_s =
        work.remaining_s(now_ms()).or(props.limit_s).filter(|_| work.ended_ms.is_none());
    if props.in_bar && is_running && remaining_s == Some(0) {
        let page = props.page.clone();
        yew::platform::spawn_local(async move { hand_in_assignment(&page) });
    }
    let text = match remaining_s {
        Some(seconds) => fill("{0} left", &[&format_minutes(seconds.into())]),
        None => fill("{0} used", &[&format_minutes(work.elapsed_s(now_ms()).into())]),
    };
    let is_short = is_running && remaining_s.is_some_and(|seconds| seconds < WARNING_S);
    html! {
        <span
            class={classes!("clock", is_short.then_some("bad"))}
            role="timer"
            data-testid={props.in_bar.then_some("assignment-clock")}
        >
            { text }
        </span>
    }
}

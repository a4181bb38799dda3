//! The drill panel: the task, its goals and its buttons. It takes the lesson pane's place.

use super::update::DrillEvent;
use super::{DrillState, Phase};
use crate::activity::guide::answer::AnswerField;
use crate::activity::guide::report::render_report_item;
use crate::activity::guide::setup::{SetupProgress, render_progress_bar};
use crate::activity::handle::ActivityHandle;
use crate::activity::learner::Learner;
use crate::activity::learner::drill_results::{Outcome, Results};
use crate::activity::learner::drill_set::DrillSet;
use crate::activity::workbench::library::Library;
use crate::browser::dom::keep_focus;
use crate::browser::language::{current_code, fill, say, translate};
use crate::browser::today;
use crate::widgets::button::button;
use crate::widgets::menu::render_menu;
use crate::widgets::reveal::use_reveal;
use crate::widgets::text::{render_command_line, render_sentence};
use crate::widgets::{goals, render_if};
use drills::{Feedback, Pattern, Values};
use host_query::{Drill, GoalView};
use primitives::texts;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) drill: Rc<DrillState>,
    pub(crate) learner: Rc<Learner>,
    pub(crate) library: Rc<Library>,
    pub(crate) setup: Option<SetupProgress>,
    /// A section covers the panes.
    pub(crate) is_covered: bool,
    /// It is a card above the terminal or below the stage, on a small screen.
    pub(crate) is_compact: bool,
    pub(crate) has_stage: bool,
    /// The etcd release of the shown session.
    pub(crate) release: String,
}

#[component]
pub(crate) fn DrillPanel(props: &Props) -> Html {
    let Props { page, drill: drill_state, .. } = props;
    let newest = match drill_state.as_ref() {
        DrillState { phase: Phase::Passed, .. } => Some(".after,.usual-way"),
        DrillState { shows_solution: true, .. } => Some(".model-solution"),
        DrillState { shows_nudge: true, .. } | DrillState { shows_hint: true, .. } => {
            Some(".hints")
        }
        _ => (drill_state.tries > 0).then_some(".goal-box"),
    };
    let scroller = use_reveal(newest, [usize::from(drill_state.shows_hint), 0, 0]);
    let is_shown = !props.is_covered;
    let is_running = matches!(drill_state.phase, Phase::Open | Phase::Passed);
    let running = drill_state
        .drill
        .as_ref()
        .zip(drill_state.pattern.as_ref())
        .filter(|_| is_running && is_shown);
    let next = |text| {
        button("drill-next", text).class("primary wide").on_click(page.callback(DrillEvent::Next))
    };
    let (content, actions) = match (running, &drill_state.phase) {
        _ if !is_shown => Default::default(),
        (Some((drill, pattern)), Phase::Passed) => {
            let text =
                say(match drill_state.set.as_ref().filter(|set| set.upcoming(1).is_none()) {
                    Some(DrillSet { is_review: true, .. }) => "Finish the review",
                    Some(_) => "Show the summary",
                    None => "Next drill",
                });
            let actions = html! { <>{ next(text) }{ render_reset_button(props) }</> };
            (render_task(props, drill, pattern), actions)
        }
        (Some((drill, pattern)), _) => {
            (render_task(props, drill, pattern), render_task_actions(props))
        }
        (_, Phase::Failed(text)) => (
            html! { <p class="callout bad" role="alert">{ text }</p> },
            next(say("Try another drill")),
        ),
        _ => (
            render_progress_bar(props.setup),
            drill_state.drill.iter().map(|_| render_reset_button(props)).collect(),
        ),
    };

    html! {
        <section
            class={classes!("pane", "lesson", "drill", props.is_compact.then_some("compact"))}
            aria-label={say("Drill")}
            data-testid="drill"
            hidden={!is_shown}
        >
            <div
                class="lesson-body"
                data-drill={running.map(|(drill, _)| drill.id.clone())}
                data-passed={running.map(|_| (drill_state.phase == Phase::Passed).to_string())}
                data-tried={(drill_state.tries > 0).to_string()}
                data-feedback={drill_state.feedback.is_some().to_string()}
            >
                if is_shown {
                    { render_header(props) }
                    <div class="lesson-page">
                        <div class="lesson-step" ref={scroller} tabindex="0">{ content }</div>
                    </div>
                    <div class="lesson-actions" onmousedown={keep_focus}>{ actions }</div>
                }
            </div>
        </section>
    }
}

/// The way back, the progress of the set or the learner's score, and the menu.
fn render_header(props: &Props) -> Html {
    let Props { page, drill: drill_state, .. } = props;
    let set = drill_state.set.as_ref();
    let items = html! {
        <>
            { render_if(set.is_none() && !props.has_stage, || {
                button("drill-look", say("Show the cluster"))
                    .on_click(page.callback(DrillEvent::Look))
            }) }
            { render_report_item(page) }
            { button("drill-leave", say("Leave the drill"))
                .on_click(page.callback(DrillEvent::Leave)) }
        </>
    };
    html! {
        <div class="lesson-head">
            <div class="breadcrumb">
                { button("drill-practice", say("Practice")).class("borderless back")
                    .on_click(page.callback(DrillEvent::Finish)) }
                { match set {
                    Some(set) => render_set_progress(set),
                    None => render_if(drill_state.phase == Phase::Passed, || {
                        render_counts(&props.learner.drills, props.library.patterns())
                    }),
                } }
                { render_menu("guide-menu", say("More"), say("More options"), items) }
            </div>
        </div>
    }
}

pub(super) fn render_counts(results: &Results, patterns: &[Pattern]) -> Html {
    let repeat = results.to_repeat(patterns).len();
    let text = texts(match repeat {
        0 => "today {0} \u{b7} streak {1}",
        _ => "today {0} \u{b7} streak {1} \u{b7} to repeat {2}",
    });
    html! {
        <span
            class="place"
            title={say("Drills passed today, and passed in a row without help")}
            data-testid="drill-counts"
        >
            { fill(text, &[&results.passed_count_on(today()), &results.streak(), &repeat]) }
        </span>
    }
}

fn render_set_progress(set: &DrillSet) -> Html {
    let mark = |(at, (_, outcome)): (usize, &(String, Option<Outcome>))| {
        let class = (at == set.at).then_some("here");
        html! { <span {class} data-outcome={outcome.map(Outcome::sign)} /> }
    };
    html! {
        <span
            class="place set-marks"
            role="img"
            aria-label={fill("Drill {0} of {1}", &[&(set.at + 1), &set.drills.len()])}
            data-testid="drill-set"
            data-number={(set.at + 1).to_string()}
        >
            { for set.drills.iter().enumerate().map(mark) }
        </span>
    }
}

/// Console lines with the drill's values.
fn render_code(values: &Values, template: &str, testid: &'static str) -> Html {
    let text = values.fill_placeholders(template);
    html! {
        <pre class="drill-code" translate="no" hidden={text.is_empty()} data-testid={testid}>
            { for text.trim_end().lines().map(|line| html! { <>{ render_command_line(line) }{ "\n" }</> }) }
        </pre>
    }
}

fn render_task(props: &Props, drill: &Drill, pattern: &Pattern) -> Html {
    let drill_state = &props.drill;
    let values = pattern.values(drill.seed);
    let prose = |template: &str| render_sentence(&values.sentence(template));
    let is_passed = drill_state.phase == Phase::Passed;

    // There is no feedback before the first attempt.
    let feedback = drill_state.feedback.as_ref().filter(|_| drill_state.tries > 0);
    let goal = |(at, goal): (usize, &GoalView)| {
        let text = pattern
            .goals
            .get(at)
            .map(|it| html! { <span lang={current_code()}>{ prose(&it.text) }</span> });
        let sentence = feedback.filter(|it| it.goal == at).map(Feedback::text);
        let reason = sentence.as_ref().map(ToString::to_string).unwrap_or_default();
        let goal = GoalView { reason, sentence, ..goal.clone() };
        goals::render_goal(at, &goal, text, "en", Html::default())
    };
    let goals = drill_state.goals.iter().enumerate().map(goal).collect();
    // The goals repeat the task, so they are shown for their feedback.
    let is_goal_box_hidden = is_passed || drill_state.tries == 0;
    let hint = |is_shown: bool, template: &str, testid: &'static str| {
        html! {
            <div hidden={!is_shown} data-testid={testid}>
                <h3>{ say("Hint") }</h3>
                <p class="prose">{ prose(template) }</p>
            </div>
        }
    };
    let has_answer_field = drill_state.hides_answer() && pattern.accepts_typed_answer();
    let has_hint = drill_state.shows_nudge || drill_state.shows_hint;
    let outcome = say(match (drill_state.shows_solution, drill_state.was_helped()) {
        (true, _) => "You used the solution, so this drill will come back soon.",
        (_, true) if drill_state.shows_nudge || drill_state.shows_hint => "You used the hint.",
        (_, true) if drill_state.was_tipped => "You opened a tip, which counts as a hint.",
        (_, true) => "You opened a view, which counts as a hint.",
        _ => "You solved it without help.",
    });

    html! {
        <>
            <h2>{ translate(&drill.title) }</h2>
            <p class="drill-facts">
                <span class="chip api" hidden={drill.api == 0}>{ fill("API v{0}", &[&drill.api]) }</span>
                <span class="chip api" data-testid="drill-release">
                    { fill("etcd {0}", &[&props.release]) }
                </span>
            </p>
            <p class="prose" data-testid="drill-task">{ prose(&pattern.task) }</p>
            { render_code(&values, &pattern.code, "drill-code") }
            <div class="goals" hidden={!has_answer_field}>
                if has_answer_field {
                    <AnswerField
                        page={props.page.clone()}
                        name="answer"
                        shows_name=false
                        disabled=false
                    />
                }
            </div>
            { goals::render_list("drill-goals", is_goal_box_hidden, goals) }
            <div class="hints" hidden={is_passed || drill_state.shows_solution || !has_hint}>
                { hint(drill_state.shows_nudge && !drill_state.shows_hint, &pattern.nudge, "drill-nudge") }
                { hint(drill_state.shows_hint, &pattern.hint, "drill-hint-text") }
            </div>
            <div class="model-solution" hidden={is_passed || !drill_state.shows_solution}>
                <h3>{ say("One solution") }</h3>
                <pre translate="no">{ &drill.solution }</pre>
            </div>
            <div class="after" hidden={!is_passed}>
                <h3>{ say("\u{2713} Drill passed") }</h3>
                <p>{ outcome }</p>
            </div>
            { for is_passed.then(|| render_usual_way(drill, pattern, &values)) }
        </>
    }
}

fn render_usual_way(drill: &Drill, pattern: &Pattern, values: &Values) -> Html {
    let other_version = if drill.api == 2 { 3 } else { 2 };
    // The task of a translation already shows the other API's form.
    let other_api = if pattern.other_api == pattern.code { "" } else { &pattern.other_api };
    html! {
        <div class="usual-way">
            <h3>{ say("The usual way") }</h3>
            { render_code(values, &pattern.usual_way(), "drill-usual") }
            <h3 hidden={other_api.is_empty()}>{ fill("In API v{0}", &[&other_version]) }</h3>
            { render_code(values, other_api, "drill-other-api") }
            <p class="prose muted" hidden={pattern.note.is_empty()} data-testid="drill-note">
                { render_sentence(&values.sentence(&pattern.note)) }
            </p>
        </div>
    }
}

fn render_task_actions(props: &Props) -> Html {
    let Props { page, drill: drill_state, .. } = props;
    let is_unaided = props.learner.is_unaided_set(drill_state.set.as_ref());
    html! {
        <>
            { button("drill-hint", say(if drill_state.shows_nudge { "Another hint" } else { "Hint" }))
                .key("hint").hidden(is_unaided).class("hint-button").disabled(drill_state.shows_hint)
                .on_click(page.callback(DrillEvent::Hint)) }
            { button("drill-solution", say("Solution")).key("solution").hidden(is_unaided).class("borderless")
                .on_click(page.callback(DrillEvent::Solution)) }
            { render_reset_button(props) }
            { button("drill-skip", say(if drill_state.shows_solution { "Next" } else { "Skip" }))
                .class("borderless").on_click(page.callback(DrillEvent::Skip)) }
        </>
    }
}

fn render_reset_button(props: &Props) -> Html {
    let is_needed = props.drill.feedback.as_ref().is_some_and(|it| it.needs_reset);
    let class = if is_needed { "primary" } else { "borderless" };
    button("drill-reset", say("Reset"))
        .class(class)
        .on_click(props.page.callback(DrillEvent::Reset))
}

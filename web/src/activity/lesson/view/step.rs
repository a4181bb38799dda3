//! A step in the lesson pane. Each phase shows only its own parts, and the learner can unfold the
//! others.

use super::Props;
use super::actions::{render_steps, render_watch_again};
use super::guidance::render_condition;
use super::prose::{render_blocks, render_command, render_inlines, render_linked_blocks};
use super::question::QuestionView;
use crate::activity::guide::answer::AnswerField;
use crate::activity::guide::player::shown_solution;
use crate::activity::lesson::comparison::by_hand;
use crate::activity::lesson::screen::{
    StepPhase, count_code_words, count_words, split_task, split_to_fit,
};
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{Phase, Run, timed};
use crate::browser::language::{fill, say};
use crate::session::handle::Request;
use crate::widgets::button::button;
use crate::widgets::goals;
use crate::widgets::text::render_command_line;
use host_query::GoalView;
use lesson_data::{Lesson, LessonStep, Question};
use session_input::Action;
use yew::prelude::*;

/// After this many commands without success, the pane points out Reset step and Skip.
const ATTEMPTS_UNTIL_ADVICE: usize = 4;

/// The most words of a bet and its explanation. The screen has others in its header, buttons and view.
const VERDICT_WORDS_MAX: usize = 76;
/// A longer output scrolls in its box.
const EVIDENCE_WORDS_MAX: usize = 24;

struct StepView<'v> {
    props: &'v Props,
    lesson: &'v Lesson,
    step: &'v LessonStep,
    run: &'v Run,
    lang: AttrValue,
    phase: StepPhase,
    /// Nothing is folded: the learner has asked for that.
    is_whole: bool,
}

pub(super) fn render_step(props: &Props, lesson: &Lesson, step: &LessonStep, run: &Run) -> Html {
    let view = StepView {
        props,
        lesson,
        step,
        run,
        lang: lesson.language.clone().into(),
        phase: StepPhase::of(run, props.onward),
        is_whole: run.is_unfolded || props.learning.reading.is_some(),
    };
    let StepView { lang, phase, .. } = &view;
    let page = &props.page;
    // Before the bet, the goals would give the answer away.
    let hides_goals =
        *phase == StepPhase::Read && step.prediction.is_some() && run.phase == Phase::Open;
    let is_over =
        *phase == StepPhase::Verdict || (*phase == StepPhase::Watch && props.walkthrough.is_some());
    let has_notes = props.learning.allows_help()
        && !props.is_compact()
        && (run.is_unfolded || (props.learning.is_demonstration && *phase == StepPhase::Read));

    let notes = if has_notes { &step.notes[..] } else { &[] };
    html! {
        <>
            <h2 tabindex="-1" {lang} data-testid="lesson-title">{ &step.title }</h2>
            { crate::browser::language::render_fallback_note(lang) }
            { view.render_text() }
            { view.render_prediction() }
            <div class={if is_over { "unseen" } else { "step-goals" }}>
                { render_goals(props, lang, step, run, hides_goals) }
            </div>
            { render_pending_experiment(props, lang, step, run) }
            { view.render_remark() }
            { render_steps(props) }
            { render_hints(props, lang, step, run) }
            { view.render_explanation() }
            { view.render_folded() }
            <details class="notes" hidden={notes.is_empty()} open={run.is_unfolded}>
                <summary data-testid="speaker-notes">{ say("Speaker notes") }</summary>
                { render_blocks(page, lang, notes) }
            </details>
        </>
    }
}

impl StepView<'_> {
    fn shows_introduction(&self) -> bool {
        self.is_whole || (self.phase == StepPhase::Read && self.run.hints == 0)
    }

    fn shows_prediction(&self) -> bool {
        let Run { phase, is_skipped, .. } = self.run;
        let is_asked = (*phase == Phase::Open && !is_skipped) || *phase == Phase::Passed;
        self.step.prediction.is_some() && is_asked
    }

    fn render_text(&self) -> Html {
        let (introduction, task) = split_task(&self.step.text, &self.step.solution);
        let is_shown = self.is_whole || matches!(self.phase, StepPhase::Read | StepPhase::Do);
        html! {
            <div class="task" hidden={!is_shown} data-testid="lesson-text">
                <div hidden={introduction.is_empty() || !self.shows_introduction()}>
                    { render_linked_blocks(&self.props.page, &self.lang, introduction, self.props.is_small) }
                </div>
                { render_linked_blocks(&self.props.page, &self.lang, task, self.props.is_small) }
            </div>
        }
    }

    /// The question, and later how the bet has turned out.
    fn render_prediction(&self) -> Html {
        let StepView { props, step, run, .. } = *self;
        let is_revealed = props.learning.is_marked(run);

        let shows_question = self.is_whole || self.phase == StepPhase::Read;
        let question = step.prediction.as_ref().map(|question| {
            let page = props.page.clone();
            let view = QuestionView {
                has_links: self.props.is_small,
                question,
                title: say("Predict"),
                order: timed::option_order(question, self.lesson, &step.id, 0),
                chosen: run.predicted,
                is_folded: !shows_question,
                is_revealed,
                is_withheld: props.onward.withholds_verdict(),
                is_locked: !run.can_bet(),
                verdict: self.render_verdict(question, shows_question),
                choose: Callback::from(move |option| page.send(LessonEvent::Bet(option))),
                testid: "predict",
            };
            view.render(&props.page, &self.lang)
        });
        let is_empty = !shows_question && (!is_revealed || props.onward.withholds_verdict());
        html! {
            <div
                class={classes!("predict", "bet", is_empty.then_some("unseen"))}
                hidden={!self.shows_prediction()}
                data-testid="prediction"
                data-revealed={is_revealed.to_string()}
            >
                { question.clone() }
            </div>
        }
    }

    fn render_option(&self, option: u8) -> Option<Html> {
        let options = &self.step.prediction.as_ref()?.options;
        Some(render_inlines(&self.lang, options.get(usize::from(option))?))
    }

    /// How the bet turned out, and what its experiment printed. Below the options, those have the marks.
    fn render_verdict(&self, question: &Question, has_options: bool) -> Html {
        let is_right = self.run.predicted.map(|bet| bet == question.correct_option);
        let (class, text) = match is_right {
            Some(true) => ("right", say("You were right.")),
            Some(false) if has_options => {
                ("wrong", say("Not this time. The tick marks what happened."))
            }
            Some(false) => ("wrong", say("Not this time.")),
            None => ("", AttrValue::default()),
        };
        let outcome = match is_right {
            _ if has_options => html! { <b hidden={text.is_empty()}>{ text }</b> },
            None => html! {
                <>
                    { render_blocks(&self.props.page, &self.lang, &question.text) }
                    <b>{ self.render_option(question.correct_option) }</b>
                </>
            },
            Some(is_right) => html! {
                <>
                    <p>{ say("Your bet:") }{ " " }{ self.run.predicted.and_then(|it| self.render_option(it)) }</p>
                    <b>{ text }</b>
                    <p class="answer" hidden={is_right}>
                        <span aria-hidden="true">{ "\u{2713} " }</span>
                        <span class="unseen">{ say("Correct:") }{ " " }</span>
                        { self.render_option(question.correct_option) }
                    </p>
                </>
            },
        };

        let evidence = self.run.evidence.as_deref().unwrap_or_default();
        let dotted = crate::terminal::console::binary::replace_with_dots(evidence);
        let lines = dotted.split_inclusive('\n').map(|line| {
            let text = line.trim_end_matches('\n');
            html! { <>{ render_command_line(text) }{ &line[text.len()..] }</> }
        });
        // A table scrolls sideways, because wrapping would tear its rows apart.
        let is_table =
            evidence.lines().any(|it| it.starts_with(['|', '│']) || it.trim().contains("   "));
        html! {
            <div class="bet-verdict" data-testid="predict-verdict">
                <div class={classes!("bet-outcome", class, (!has_options).then_some("boxed"))}>{ outcome }</div>
                <pre
                    class={classes!("evidence", is_table.then_some("table"))}
                    translate="no"
                    tabindex="0"
                    hidden={evidence.is_empty()}
                    data-figure=""
                >
                    { for lines }
                </pre>
                <p class="hint" hidden={evidence.is_empty() || evidence.contains('\n')}>
                    { say("It printed nothing.") }
                </p>
            </div>
        }
    }

    /// At most one remark. A goal's reason is with its goal.
    fn render_remark(&self) -> Html {
        let StepView { props, step, run, .. } = *self;
        let condition = props.learning.shown_condition(run);
        let is_free = run.phase == Phase::Open && !run.is_skipped && condition.is_none();
        let has_reason = props.learning.shown_reason(step, run).is_some();
        let is_holding = is_free && run.is_holding && !has_reason;
        let is_blocked = is_free && props.is_blocked && !run.is_holding;
        let is_stuck = is_free
            && !(has_reason || is_holding || is_blocked || run.is_playing())
            && props.learning.allows_help()
            && run.tries() >= step.solution.len() + ATTEMPTS_UNTIL_ADVICE;
        let play = props.page.callback(Request::Act(Action::Play));
        html! {
            <>
                { render_condition(&props.page, &self.lang, condition) }
                <p class="hint" role="status" hidden={!run.is_skipped}>
                    { say("Running the solution\u{2026}") }
                </p>
                <p class="hint" role="status" hidden={!is_holding} data-testid="lesson-hold">
                    { say("Take your time: the cluster is paused until you send a request.") }
                </p>
                <p class="callout warn" role="status" hidden={!is_blocked}>
                    <span>{ say("Time is paused, so your command cannot finish.") }</span>
                    <button onclick={play}>{ say("Resume") }</button>
                </p>
                <p class="hint" hidden={!is_stuck}>
                    { say("Stuck, or already past this step? Reset step restores the cluster to the \
                        start of the step, and Skip moves on.") }
                </p>
            </>
        }
    }

    fn render_explanation(&self) -> Html {
        let StepView { props, step, run, .. } = *self;
        let is_passed = run.phase == Phase::Passed;
        if !is_passed || self.phase != StepPhase::Verdict {
            return html! { <span hidden=true /> };
        }

        // The explanation may refer to the model solution, so show it to a learner who took another way.
        let unquoted = |line: &String| line.replace(['"', '\''], "");
        let was_entered =
            |line: &String| run.attempts.iter().any(|it| unquoted(it).contains(&unquoted(line)));
        let solution = shown_solution(step);
        let differs = !run.attempts.is_empty() && !solution.iter().all(was_entered);
        let lines = by_hand(&solution).into_iter().filter(|_| differs);

        let bet_words = step.prediction.as_ref().map_or(0, |question| {
            let options = [Some(question.correct_option), run.predicted].into_iter().flatten();
            options
                .filter_map(|it| question.options.get(usize::from(it)))
                .map(|it| count_words(it) + 3)
                .chain(run.predicted.and_then(|it| question.rebuttal(it)).map(count_words))
                .sum()
        });
        let evidence_words =
            run.evidence.as_deref().map_or(0, count_code_words).min(EVIDENCE_WORDS_MAX);
        let words_max = if self.is_whole {
            usize::MAX
        } else {
            VERDICT_WORDS_MAX.saturating_sub(bet_words + evidence_words)
        };
        let (first, rest) = split_to_fit(&step.after, words_max);
        html! {
            <div class="after" data-testid="lesson-after">
                <h3 class={step.prediction.is_some().then_some("unseen")}>{ say("\u{2713} Step complete") }</h3>
                { render_linked_blocks(&props.page, &self.lang, &first, props.is_small) }
                if !rest.is_empty() {
                    <details class="read-more">
                        <summary data-testid="lesson-more">{ say("Read more") }</summary>
                        { render_linked_blocks(&props.page, &self.lang, &rest, props.is_small) }
                    </details>
                }
                if props.learning.reading.is_none() {
                    { render_watch_again(props, run) }
                }
                <details class="model-solution" hidden={!differs}>
                    <summary>{ say("Model solution") }</summary>
                    <pre translate="no">
                        { for lines.map(|line| html! { <div>{ render_command_line(&line) }</div> }) }
                    </pre>
                </details>
            </div>
        }
    }

    /// The line that stands for the earlier phases.
    fn render_folded(&self) -> Html {
        let StepView { props, step, run, phase, .. } = *self;
        let bet = run.predicted.and_then(|it| self.render_option(it));
        let bet = bet.filter(|_| phase != StepPhase::Verdict && !self.is_whole);
        let has_introduction = !split_task(&step.text, &step.solution).0.is_empty();
        let label = match phase {
            _ if run.is_unfolded => say("Show less"),

            StepPhase::Do
                if step.prediction.is_some() && run.predicted.is_none() && run.can_bet() =>
            {
                say("Place a bet")
            }
            StepPhase::Do if step.prediction.is_some() => say("Read again"),
            StepPhase::Read | StepPhase::Do
                if has_introduction && !self.shows_introduction() || run.hints > 1 =>
            {
                say("Read again")
            }
            _ => AttrValue::default(),
        };
        let is_hidden = (self.is_whole && !run.is_unfolded) || (bet.is_none() && label.is_empty());

        html! {
            <p class="folded-step" hidden={is_hidden}>
                <span hidden={bet.is_none()} data-testid="lesson-bet">{ say("Your bet:") }{ " " }{ bet.clone() }</span>
                { button("lesson-unfold", label.clone()).class("link-like").hidden(label.is_empty())
                    .with("aria-expanded", run.is_unfolded.to_string())
                    .on_click(props.page.callback(LessonEvent::Unfold(!run.is_unfolded))) }
            </p>
        }
    }
}

/// What is missing if the step was passed without the prediction's experiment.
fn render_pending_experiment(
    props: &Props,
    lang: &AttrValue,
    step: &LessonStep,
    run: &Run,
) -> Html {
    let is_due = !props.onward.withholds_verdict();
    let pending = props.learning.pending_experiment(run).filter(|_| is_due);
    let offer = pending.map(|experiment| &experiment.offer).filter(|offer| !offer.is_empty());
    // Some experiments cannot be repeated once the step is passed, but the solution performs them.
    let is_own = props.learning.demo_run.is_none() && props.learning.assigned_item().is_none();
    let offers_copy = pending.is_some() && offer.is_none() && is_own;
    // A learner who has not bet may never have seen it.
    let question =
        step.prediction.as_ref().filter(|_| pending.is_some() && run.predicted.is_none());
    let text = say(match offer {
        Some(_) => "The task is done. One more command answers its question:",
        None => "The cluster has not shown the answer to the question yet.",
    });
    html! {
        <div
            class="unmarked"
            role="status"
            hidden={pending.is_none()}
            data-testid="predict-pending"
        >
            <p>{ text }</p>
            { for question.map(|it| render_blocks(&props.page, lang, &it.text)) }
            { for offer.map(|lines| render_command(&props.page, 0, lines)) }
            if offers_copy {
                { button("predict-show", say("Show me on a copy of the cluster"))
                    .on_click(props.page.callback(LessonEvent::ShowSolution)) }
            }
        </div>
    }
}

/// The goals with their answer fields.
pub(crate) fn render_goals(
    props: &Props,
    lang: &AttrValue,
    step: &LessonStep,
    run: &Run,
    is_hidden: bool,
) -> Html {
    let answers = props.learning.guidance(run).map_or(&[][..], |guidance| &guidance.answers);
    let shown = props.learning.shown_reason(step, run);
    let disabled = run.phase != Phase::Open || run.is_playing();
    let goal = |(at, goal): (usize, &GoalView)| {
        let text = step.goals.get(at).map(|words| render_inlines(lang, words));
        let sentence = shown.as_ref().filter(|it| it.0 == at).map(|it| it.1.clone());
        let reason = sentence.as_ref().map(ToString::to_string).unwrap_or_default();
        // The lesson's own message is in the lesson's language.
        let sentence = sentence.filter(|_| goal.sentence.is_some() || reason != goal.reason);
        let goal = GoalView { reason, sentence, ..goal.clone() };
        let names = answers.iter().filter(|(goal, _)| *goal == at).map(|(_, name)| name);
        let shows_name = names.clone().count() > 1;
        let fields = names.map(|name| {
            html! {
                <AnswerField
                    page={props.page.clone()}
                    name={name.clone()}
                    {shows_name}
                    {disabled}
                />
            }
        });
        goals::render_goal(at, &goal, text, lang, fields.collect())
    };
    let lines = run.goals.iter().enumerate().map(goal).collect();
    goals::render_list("lesson-goals", is_hidden || run.goals.is_empty(), lines)
}

/// The newest hint that the learner has asked for, or all of them while the step is unfolded.
pub(crate) fn render_hints(props: &Props, lang: &AttrValue, step: &LessonStep, run: &Run) -> Html {
    let hint = |(at, hint): (usize, &Vec<lesson_data::Block>)| {
        html! {
            <div key={at} hidden={at + 1 < run.hints && !run.is_unfolded}>
                <h3>{ fill("Hint {0} of {1}", &[&(at + 1), &step.hints.len()]) }</h3>
                { render_blocks(&props.page, lang, hint) }
            </div>
        }
    };
    html! {
        <div class="hints" tabindex="0" hidden={run.hints == 0 || run.phase == Phase::Passed}>
            { for step.hints.iter().take(run.hints).enumerate().map(hint) }
        </div>
    }
}

//! The end of a lesson: its quiz, then a card that marks the finish and leads to the next lesson.

use super::Props;
use super::prose::render_blocks;
use super::question::QuestionView;
use crate::activity::guide::player::is_timed;
use crate::activity::learner::progress::StepOutcome;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{localised_card_text, timed};
use crate::browser::language;
use crate::browser::language::{fill, say};
use crate::browser::site::Embed;
use crate::widgets::button::button;
use crate::widgets::text::render_translated;
use lesson_data::{Block, Chapter, Inline, Lesson, Question};
use primitives::plural;
use yew::prelude::*;

pub(crate) fn render_content(props: &Props, lesson: &Lesson) -> Html {
    let lang = &AttrValue::from(lesson.language.clone());
    let learning = &props.learning;
    let is_summary = learning.is_quiz_answered();
    let question = |(at, question): (usize, &Question)| {
        let page = props.page.clone();
        let question_view = QuestionView {
            has_links: props.is_small,
            question,
            title: fill("Question {0} of {1}", &[&(at + 1), &lesson.quiz.len()]).into(),
            order: timed::option_order(question, lesson, "quiz", at),
            chosen: learning.answers.get(at).copied().flatten(),
            is_revealed: learning.answers.get(at).copied().flatten().is_some(),
            is_folded: false,
            is_withheld: false,
            is_locked: learning.answers.get(at).copied().flatten().is_some(),
            verdict: Html::default(),
            choose: Callback::from(move |option| page.send(LessonEvent::Answer(at, option))),
            testid: "quiz",
        };
        html! {
            <div key={at} class="predict">
                { question_view.render(&props.page, lang) }
            </div>
        }
    };
    let title = say(if lesson.quiz.is_empty() { "Summary" } else { "Check your understanding" });
    let right = learning.right_answers();
    let outcomes = lesson.steps.iter().map(|step| learning.step_outcome(&step.id, &props.learner));
    let unaided = outcomes.clone().filter(|outcome| *outcome == Some(StepOutcome::Unaided)).count();
    // A demonstration is watched, so it has no score. Nor does it lead to the course's next lesson.
    let is_demonstration = is_timed(lesson);
    let is_left =
        |it: &(usize, Option<StepOutcome>)| !is_demonstration && it.1 <= Some(StepOutcome::Skipped);
    let left = Vec::from_iter(outcomes.enumerate().filter(is_left).map(|(at, _)| at));
    let (class, mark, heading) = match left[..] {
        [] => ("finish", "\u{2713}", say("Lesson complete")),
        _ => ("finish seen", "\u{25d0}", say("End of the lesson")),
    };
    let items = lesson.steps.iter().map(|step| vec![Inline::Text(step.title.clone())]).collect();
    let titles = [Block::List { is_ordered: true, items }];
    let debrief =
        if is_demonstration && lesson.debrief.is_empty() { &titles } else { &lesson.debrief[..] };
    html! {
        <>
            <h2 tabindex="-1" data-testid="lesson-title">{ title }</h2>
            { for lesson.quiz.iter().enumerate().map(question) }
            <section {class} tabindex="-1" hidden={!is_summary} data-testid="lesson-finish">
                <span class="finish-mark" aria-hidden="true">{ mark }</span>
                <h3>{ heading }</h3>
                <p lang={lang}>{ &lesson.title }</p>
                <div class="finish-scores">
                    <p role="status" hidden={lesson.quiz.is_empty()} data-testid="quiz-result">
                        { fill("{0} of {1} right", &[&right, &lesson.quiz.len()]) }
                    </p>
                    <p hidden={is_demonstration}>
                        { fill("{0} of {1} steps solved yourself", &[&unaided, &lesson.steps.len()]) }
                    </p>
                </div>
                { render_steps_left(props, &left) }
                { for props.finished_chapter.as_ref().filter(|_| left.is_empty()).map(render_chapter) }
                <div class="debrief" data-testid="lesson-debrief">
                    { render_blocks(&props.page, lang, debrief) }
                </div>
            </section>
        </>
    }
}

/// Names the steps with these indexes, which only the lab has done, and leads to the first.
fn render_steps_left(props: &Props, left: &[usize]) -> Html {
    let Some(&first) = left.first() else { return html! { <span hidden=true /> } };
    let numbers = Vec::from_iter(left.iter().map(|at| (at + 1).to_string())).join(", ");
    let text =
        plural(left.len() as u64, "Left to do alone: step {0}.", "Left to do alone: steps {0}.");
    html! {
        <div class="finish-chapter" data-testid="lesson-left">
            { fill(text, &[&numbers]) }
            { " " }
            { button("lesson-redo", fill("Do step {0}", &[&(first + 1)])).class("link-like")
                .on_click(props.page.callback(LessonEvent::Redo(first))) }
        </div>
    }
}

#[derive(Clone, PartialEq)]
pub(crate) struct FinishedChapter {
    pub(crate) chapter: Chapter,
    pub(crate) has_drills: bool,
    /// Those of its path, if that is now finished too.
    pub(crate) path_titles: Option<Vec<(String, String)>>,
}

fn render_chapter(FinishedChapter { chapter, has_drills, path_titles }: &FinishedChapter) -> Html {
    let (label, titles) = match path_titles {
        Some(titles) => (say("Path complete:"), titles),
        None => (say("Chapter complete:"), &chapter.titles),
    };
    html! {
        <div class="finish-chapter" data-testid="lesson-chapter">
            <b>{ label }{ " " }{ render_translated(titles) }</b>
            <p>{ render_translated(&chapter.outcomes) }</p>
            <p class="muted" hidden={!has_drills}>{ say("Its commands are now in your review.") }</p>
        </div>
    }
}

/// The button to the next lesson, or to the list if there is none.
pub(crate) fn render_actions(props: &Props) -> Html {
    if Embed::is_activity() {
        return html! { <span hidden=true /> };
    }
    // Until then it keeps away from the place of the button that has led here.
    let is_due = props.learning.is_quiz_answered();
    let class = if is_due { "primary wide" } else { "borderless skip-quiz" };
    let label = match &props.following {
        _ if props.learning.assigned_item().is_some() => say("Back to the assignment"),
        None => say("All lessons"),
        Some(_) if !is_due => say("Skip the quiz"),
        Some(card) => {
            let title =
                localised_card_text(card, &language::current_code()).map_or("", |it| &it.title);
            fill("Next lesson: {0}", &[&title]).into()
        }
    };
    button("lesson-following", label)
        .class(class)
        .on_click(props.page.callback(LessonEvent::OpenFollowing))
}

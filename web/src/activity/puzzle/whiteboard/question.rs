//! A question that is answered without moves, and the drill that generates such questions.

use super::grid::Grid;
use super::{DRILL, link_to};
use crate::activity::handle::ActivityHandle;
use crate::activity::learner::LearnerEvent;
use crate::activity::learner::progress::StepOutcome;
use crate::activity::puzzle::update::PuzzleEvent;
use crate::browser::language::{current_language, fill, say};
use crate::browser::random_seed;
use crate::widgets::button::{button, plain_button};
use board::whiteboard::{Answers, Kind, LEVELS, Question, generate};
use draw::whiteboard::{answer, options};
use yew::prelude::*;

/// The right answers that raise the drill's level.
const RIGHT_PER_LEVEL: usize = 2;

#[derive(Properties, PartialEq)]
struct SheetProps {
    page: ActivityHandle,
    question: Question,
    allows_help: bool,
    /// A wrong answer can be corrected. Otherwise it shows the right one.
    allows_retry: bool,
    /// Gets [`PuzzleEvent::Answered`] or [`PuzzleEvent::GaveUp`].
    on_answer: Callback<PuzzleEvent>,
    /// The drill's score and its button.
    #[prop_or_default]
    children: Html,
}

#[component]
fn Sheet(props: &SheetProps) -> Html {
    let SheetProps { page, question, .. } = props;
    let language = current_language();
    let answers = use_memo(question.logs.clone(), Answers::new);
    let chosen = use_state_eq(Vec::<usize>::new);
    // Whether the last answer was right, if the lab can tell, and whether the right one is shown.
    let result = use_state_eq(|| None::<(Option<bool>, bool)>);
    let has_tried = use_state_eq(|| false);
    let is_shown = result.is_some_and(|(_, is_shown)| is_shown);
    let (options, right) = options(&answers, question.kind, &language);
    let takes_several = question.kind == Kind::Winners;
    let option = |(at, text): (usize, &String)| {
        let is_kept =
            |it: &usize| if takes_several { chosen.contains(it) != (*it == at) } else { *it == at };
        let next = Vec::from_iter((0..options.len()).filter(is_kept));
        let chosen_setter = chosen.setter();
        let result = result.setter();
        let onclick = move |_| {
            chosen_setter.set(next.clone());
            result.set(None);
        };
        let class = (is_shown && right.contains(&at)).then_some("right");
        plain_button(text)
            .class(class)
            .pressed(chosen.contains(&at))
            .disabled(is_shown)
            .with("data-option", at.to_string())
            .on_click(onclick)
    };
    let finish = |event: PuzzleEvent, is_right: Option<bool>, shows: bool| {
        let result = result.setter();
        let has_tried = has_tried.setter();
        props.on_answer.reform(move |_: MouseEvent| {
            has_tried.set(true);
            result.set(Some((is_right, shows)));
            event.clone()
        })
    };
    let is_right = (!right.is_empty()).then(|| *chosen == right);
    let answered = PuzzleEvent::Answered(chosen.iter().map(|it| *it as u8).collect(), is_right);
    let shown = answer(&answers, question.kind, &language);
    let feedback = result.map(|result| match result {
        (None, _) => ("", fill("Your answer is not marked. {0}", &[&shown.text])),
        (Some(true), _) => ("good", fill("Right. {0}", &[&shown.text])),
        (Some(false), true) => ("warn", fill("The answer: {0}", &[&shown.text])),
        (Some(false), false) => ("warn", fill("That is not right. Compare the logs again.", &[])),
    });
    let outcome = result.map(|(is_right, _)| match is_right {
        Some(true) => "right",
        Some(false) => "wrong",
        None => "unmarked",
    });
    let grid = Grid {
        logs: &question.logs,
        answers: is_shown.then_some(&answers),
        drawn: None,
        strikes_lost: false,
        selected: None,
        select: None,
    };
    let logs = question.logs.clone();
    html! {
        <section
            class="pane whiteboard-main"
            aria-label={say("Question")}
            data-testid="question"
            data-id={question.to_id()}
            data-outcome={outcome}
        >
            { crate::activity::puzzle::whiteboard::render_head(page, say("Whiteboard"), Html::default()) }
            <div class="whiteboard-body">
                <h2 class="headline-text">{ shown.question }</h2>
                <p class="muted">
                    { say("Each cell is an entry, and its number is the term.") }
                    { " " }
                    { takes_several.then(|| say("Choose all that can.")) }
                    { (question.kind == Kind::Violation).then(|| say("They do if no run of Raft leads to them.")) }
                </p>
                { grid.render() }
                <div class="verbs question-options" role="group" aria-label={say("Answers")}>
                    { for options.iter().enumerate().map(option) }
                </div>
                <div role="status" data-testid="question-feedback">
                    { feedback.map(|(class, text)| html! { <p class={classes!("callout", class)}>{ text }</p> }) }
                </div>
            </div>
            <div class="whiteboard-foot">
                { button("question-check", say("Check")).class("primary").hidden(is_shown)
                    .disabled(chosen.is_empty() || result.is_some())
                    .on_click(finish(answered, is_right, is_right != Some(false) || !props.allows_retry)) }
                { button("question-reveal", say("Show the answer"))
                    .hidden(is_shown || !props.allows_help || !*has_tried)
                    .on_click(finish(PuzzleEvent::GaveUp, Some(false), true)) }
                <>{ props.children.clone() }</>
                { button("question-whiteboard", say("Open on the whiteboard")).hidden(!is_shown)
                    .on_click(page.callback(PuzzleEvent::Draw(logs))) }
            </div>
        </section>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct SingleProps {
    pub(super) page: ActivityHandle,
    pub(super) question: Question,
    pub(super) allows_help: bool,
}

#[component]
pub(super) fn Single(props: &SingleProps) -> Html {
    let page = props.page.clone();
    use_effect_with(page.clone(), |page| page.send(PuzzleEvent::Asked));
    let on_answer = move |event: PuzzleEvent| page.send(event);
    html! {
        <Sheet
            page={props.page.clone()}
            question={props.question.clone()}
            allows_help={props.allows_help}
            allows_retry=true
            {on_answer}
        />
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Round {
    seed: u64,
    level: usize,
    is_answered: bool,
    right: usize,
    answers: usize,
    /// Rises with a right answer, and falls with a wrong one.
    streak: usize,
}

impl Round {
    fn answered(self, is_right: bool) -> Round {
        let streak = if is_right { self.streak + 1 } else { self.streak.saturating_sub(1) };
        Round {
            is_answered: true,
            right: self.right + usize::from(is_right),
            answers: self.answers + 1,
            streak,
            ..self
        }
    }

    /// Consecutive seeds take the kinds of question in turn.
    fn next(self) -> Round {
        Round {
            seed: self.seed + 1,
            level: (self.streak / RIGHT_PER_LEVEL).min(LEVELS - 1),
            is_answered: false,
            ..self
        }
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct DrillProps {
    pub(super) page: ActivityHandle,
}

#[component]
pub(super) fn Drill(DrillProps { page }: &DrillProps) -> Html {
    let state = use_state(|| Round { seed: random_seed(), ..Round::default() });
    let round = *state;
    let question = use_memo((round.seed, round.level), |(seed, level)| generate(*seed, *level));
    let is_done = round.streak >= RIGHT_PER_LEVEL * LEVELS;
    use_effect_with((page.clone(), is_done), |(page, is_done)| {
        if *is_done {
            page.send(LearnerEvent::Solved(DRILL, StepOutcome::Unaided));
        }
    });
    let setter = state.setter();
    let set = Callback::from(move |round| setter.set(round));
    let sheet = html! {
        <Sheet
            key={round.seed}
            page={page.clone()}
            question={(*question).clone()}
            allows_help=true
            allows_retry=false
            on_answer={set.reform(move |event| round.answered(matches!(event, PuzzleEvent::Answered(_, Some(true)))))}
        >
            { button("question-next", say("Next question")).class("primary")
                .hidden(!round.is_answered).on_click(set.reform(move |_| round.next())) }
            <span class={classes!("chip", is_done.then_some("good"))} data-testid="question-score">
                { fill("Level {0} of {1}", &[&(round.level + 1), &LEVELS]) }
                { " \u{b7} " }
                { fill("{0} of {1} right", &[&round.right, &round.answers]) }
            </span>
            <a href={link_to(&format!("puzzle={}", question.to_id()))}>
                { say("Link to the question") }
            </a>
        </Sheet>
    };
    html! { <>{ for [sheet] }</> }
}

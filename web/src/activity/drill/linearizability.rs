//! The dialog of the drill "Is this history linearizable?". It needs no cluster.

use crate::activity::handle::ActivityHandle;
use crate::activity::learner::LearnerEvent;
use crate::activity::learner::progress::StepOutcome;
use crate::activity::link::LINEARIZABILITY;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::dom::field_value;
use crate::browser::language::{current_language, fill, say};
use crate::browser::random_seed;
use crate::widgets::button::button;
use crate::widgets::modal::Modal;
use drills::linearizability::{
    CLIENTS, Operation, TICKS, client_name, explain_violation, find_mistake, find_moments,
    generate, initial_moments, is_linearizable, next_seed, order,
};
use std::rc::Rc;
use yew::prelude::*;

/// The number of histories to decide correctly for the drill to count as done.
pub(crate) const GOAL: u32 = 5;

#[derive(Clone)]
struct Round {
    seed: u64,
    history: Vec<Operation>,
    moments: Vec<u64>,
    /// The operations that the feedback is about.
    marked: Vec<usize>,
    feedback: String,
    /// Whether the answer was right, once the round has ended.
    outcome: Option<bool>,
    score: Score,
}

/// Every answer counts, also a wrong order that is corrected afterwards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Score {
    right: u32,
    answers: u32,
}

impl Score {
    /// Guessing gets about half of the answers right.
    fn is_enough(self) -> bool {
        self.right >= GOAL && 4 * self.right >= 3 * self.answers
    }
}

enum Step {
    Place { operation: usize, slot: u64 },
    CheckMoments,
    ClaimNoOrder,
    Start { seed: u64 },
}

impl Round {
    fn new(seed: u64, score: Score) -> Round {
        let history = generate(seed);
        let moments = initial_moments(&history);
        Round {
            seed,
            history,
            moments,
            marked: Vec::new(),
            feedback: String::new(),
            outcome: None,
            score,
        }
    }
}

impl Reducible for Round {
    type Action = Step;

    fn reduce(self: Rc<Self>, step: Step) -> Rc<Self> {
        let language = current_language();
        let mut next = Round { marked: Vec::new(), feedback: String::new(), ..(*self).clone() };
        match step {
            Step::Start { seed } => {
                return Rc::new(Round::new(next_seed(seed, self.score.right), self.score));
            }
            _ if self.outcome.is_some() => return self,
            Step::Place { operation, slot } => next.moments[operation] = slot,
            Step::CheckMoments => match find_mistake(&self.history, &self.moments) {
                Some(mistake) => {
                    next.marked = mistake.operations();
                    next.feedback = mistake.explain(&self.history, &language);
                }
                None => {
                    next.outcome = Some(true);
                    next.feedback = fill(
                        "Right. In this order every get returns the latest put, so the history is linearizable.",
                        &[],
                    );
                }
            },
            Step::ClaimNoOrder if is_linearizable(&self.history) => {
                next.outcome = Some(false);
                next.moments = find_moments(&self.history).unwrap_or(next.moments);
                next.feedback = fill(
                    "Not this time: the history is linearizable. The markers now show an order that fits.",
                    &[],
                );
            }
            Step::ClaimNoOrder => {
                let (conflict, reason) = explain_violation(&self.history, &language);
                (next.outcome, next.marked) = (Some(true), conflict);
                next.feedback = fill("Right, no order fits. {0}", &[&reason]);
            }
        }
        next.score.right += u32::from(next.outcome == Some(true));
        next.score.answers += u32::from(!next.feedback.is_empty());
        Rc::new(next)
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) open: bool,
}

#[component]
pub(crate) fn LinearizabilityDialog(props: &Props) -> Html {
    let Props { page, open } = props;
    html! {
        <Modal
            class="histories-dialog"
            on_close={page.callback(PageEvent::Open(Dialog::None))}
            open={*open}
            title={say("Is this history linearizable?")}
        >
            <div>
                { open.then(|| html! { <Drill page={page.clone()} open=true /> }) }
            </div>
        </Modal>
    }
}

#[component]
fn Drill(props: &Props) -> Html {
    let page = props.page.clone();
    let round = use_reducer(|| {
        let params = Rc::clone(&page.session_state().params);
        let is_linked = params.drill.as_deref() == Some(crate::activity::link::LINEARIZABILITY);
        Round::new(if is_linked { params.options.seed } else { random_seed() }, Score::default())
    });
    use_effect_with(round.score.is_enough(), move |is_done| {
        if *is_done {
            page.send(LearnerEvent::Solved(LINEARIZABILITY, StepOutcome::Unaided));
        }
    });
    let on_click = |step: fn() -> Step| {
        let round = round.dispatcher();
        Callback::from(move |_: MouseEvent| round.dispatch(step()))
    };
    let is_open = round.outcome.is_none();
    let (text, testid, step): (_, _, fn() -> Step) = if is_open {
        (say("Check my order"), "history-check", || Step::CheckMoments)
    } else {
        (say("Next history"), "history-next", || Step::Start { seed: random_seed() })
    };
    let placed = |at: usize| html! { <li key={at}>{ round.history[at].name() }</li> };
    let class = classes!("callout", if round.outcome == Some(true) { "good" } else { "warn" });
    html! {
        <div
            class="histories"
            data-testid="histories"
            data-seed={round.seed.to_string()}
            data-outcome={round.outcome.map(|it| if it { "right" } else { "wrong" })}
        >
            <p>
                {
                    say("Three clients use one key, which starts at 0. Each bar is an operation, \
                        from its request to its response. A history is linearizable if every \
                        operation can take effect at one moment within its bar, so that each get \
                        returns the latest put.")
                }
            </p>
            <p class="hint">
                {
                    say("Drag the markers to such moments, or use the arrow keys. Bars that only \
                        touch do not overlap. A dashed put has timed out: it may take effect at \
                        any later time.")
                }
            </p>
            <table translate="no">
                <colgroup><col /><col span={TICKS.to_string()} /></colgroup>
                <tbody>{ for (0..CLIENTS).map(|client| render_client(&round, client)) }</tbody>
            </table>
            <div class="histories-order">
                <span class="muted">{ say("Your order:") }</span>
                <ol translate="no">{ for order(&round.moments).into_iter().map(placed) }</ol>
            </div>
            <div role="status">
                <p {class} hidden={round.feedback.is_empty()} data-testid="history-feedback">
                    { &round.feedback }
                </p>
            </div>
            <div class="verbs">
                { button(testid, text).class("primary").on_click(on_click(step)) }
                { button("history-none", say("No order fits")).hidden(!is_open)
                    .on_click(on_click(|| Step::ClaimNoOrder)) }
                <a href={format!("?drill={}&seed={}", crate::activity::link::LINEARIZABILITY, round.seed)}>
                    { say("Link to this history") }
                </a>
                <span
                    class={classes!("chip", round.score.is_enough().then_some("good"))}
                    data-testid="history-score"
                >
                    { fill("{0} of {1} right", &[&round.score.right, &GOAL.max(round.score.answers)]) }
                </span>
            </div>
        </div>
    }
}

/// A row with one column for each tick, because the page's policy forbids inline styles.
fn render_client(round: &UseReducerHandle<Round>, client: usize) -> Html {
    let gap = |ticks: u64| (ticks > 0).then(|| html! { <td colspan={ticks.to_string()} /> });
    let mut cells = Vec::new();
    let mut tick = 0;
    for (at, operation) in round.history.iter().enumerate().filter(|(_, it)| it.client == client) {
        cells.extend(gap(operation.start_tick - tick));
        tick = operation.end_tick.unwrap_or(TICKS);
        let dispatcher = round.dispatcher();
        let oninput = Callback::from(move |event: InputEvent| {
            if let Ok(slot) = field_value(&event).parse() {
                dispatcher.dispatch(Step::Place { operation: at, slot });
            }
        });
        let class = classes!(
            "operation",
            operation.end_tick.is_none().then_some("timed-out"),
            round.marked.contains(&at).then_some("marked"),
        );
        cells.push(html! {
            <td {class} colspan={(tick - operation.start_tick).to_string()}>
                <label>
                    <b>
                        <span class="unseen">{ client_name(client) }{ ": " }</span>
                        { operation.label() }
                    </b>
                    <input
                        type="range"
                        min={operation.slots().start().to_string()}
                        max={operation.slots().end().to_string()}
                        value={round.moments[at].to_string()}
                        disabled={round.outcome.is_some()}
                        data-operation={at.to_string()}
                        {oninput}
                    />
                </label>
            </td>
        });
    }
    cells.extend(gap(TICKS - tick));
    html! {
        <tr key={format!("{}-{client}", round.seed)}>
            <th scope="row">{ client_name(client) }</th>
            { for cells }
        </tr>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn always_claiming_that_no_order_fits_counts_the_wrong_answers() {
        let mut round = Rc::new(Round::new(1, Score::default()));
        for seed in 2..=100 {
            round = round.reduce(Step::ClaimNoOrder).reduce(Step::ClaimNoOrder);
            round = round.reduce(Step::Start { seed });
        }
        let right = (1..100).filter(|seed| !is_linearizable(&generate(*seed))).count() as u32;
        assert_eq!(round.score, Score { right, answers: 99 });
        assert!(!round.score.is_enough(), "{right}");
    }
}

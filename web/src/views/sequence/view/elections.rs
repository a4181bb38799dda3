//! The dialog of the election experiment: its progress, and its runs as a dot histogram.

use crate::browser::language::{current_language, fill, say};
use crate::session::handle::SessionHandle;
use crate::views::sequence::experiment::{Experiment, Phase, RUNS, Runner};
use crate::widgets::button::button;
use crate::widgets::modal::Modal;
use crate::widgets::shapes::render_shapes;
use crate::widgets::size::use_size;
use crate::widgets::{callback, capture, use_watch};
use draw::sequence::elections::{Dot, format_seconds, histogram, percentile};
use draw::{format_coordinate, wording};
use primitives::{Role, texts};
use std::cell::RefCell;
use std::rc::Rc;
use world_view::Frame;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) session: SessionHandle,
    pub(super) session_number: u64,
    pub(super) on_close: Callback<()>,
    pub(super) open: bool,
}

#[component]
pub(super) fn Elections(props: &Props) -> Html {
    let session = &props.session;
    let latest = use_state(|| None::<Rc<Experiment>>);
    let runner = use_mut_ref(|| None::<Rc<RefCell<Runner>>>);
    let experiment = (*latest).clone().filter(|it| it.session == props.session_number);
    let obstacle = find_obstacle(&session.state().diagram.stable_frame);
    let start = callback!([session, runner, latest = latest.setter()], move |()| {
        let latest = latest.clone();
        let report = Callback::from(move |it| latest.set(Some(Rc::new(it))));
        *runner.borrow_mut() = Some(Runner::start(&session, report));
    });
    let stop =
        Callback::from(move |()| runner.borrow().iter().for_each(|it| it.borrow_mut().stop()));
    // Results stay, so that the user can open several runs in turn.
    let has_results = experiment.as_ref().is_some_and(|it| !it.runs.is_empty());
    let watched = (props.open, props.session_number);
    use_watch(watched, (start.clone(), stop.clone()), move |(open, _), (start, stop)| {
        if *open && !has_results && obstacle.is_none() {
            start.emit(());
        }
        move || stop.emit(())
    });
    let body = match experiment.filter(|_| props.open) {
        Some(experiment) => {
            let (text, action) = if experiment.is_active() {
                (say("Stop"), stop)
            } else {
                (say("Run again from the moment shown"), start)
            };
            let state = match experiment.phase {
                Phase::Preparing | Phase::Running => "running",
                Phase::Ended => "ended",
                Phase::Failed(_) => "failed",
            };
            html! {
                <div
                    class="elections"
                    data-testid="elections"
                    data-state={state}
                    data-runs={experiment.runs.len().to_string()}
                >
                    <p>{ describe_method(session, &experiment) }</p>
                    <div class="elections-status">
                        <p
                            role="status"
                            aria-busy={experiment.is_active().to_string()}
                            data-testid="elections-summary"
                        >
                            { format_summary(&experiment) }
                        </p>
                        { button("elections-run", text).on_click(action.reform(drop)) }
                    </div>
                    <Plot session={session.clone()} {experiment} on_open={&props.on_close} />
                </div>
            }
        }
        None => html! {
            <p data-testid="elections-refusal" hidden={obstacle.is_none()}>{ obstacle.map(say) }</p>
        },
    };
    html! {
        <Modal
            class="elections-dialog"
            on_close={&props.on_close}
            open={props.open}
            title={fill("{0} elections", &[&RUNS])}
        >
            { body }
        </Modal>
    }
}

/// The reason why no run could elect a leader.
fn find_obstacle(frame: &Frame) -> Option<&'static str> {
    let has_leader = frame.members.iter().any(|member| member.role == Role::Leader);
    let gauge = draw::gauge(frame, &current_language());
    if frame.members.len() < 3 {
        Some(texts(
            "An election needs other members to take over from the leader. Start a cluster with at \
             least 3 members to run this experiment.",
        ))
    } else if gauge.is_some_and(|it| it.level == "bad" || (has_leader && it.level == "warn")) {
        Some(texts(
            "The experiment kills the leader, and too few members would remain to elect another. \
             Start the stopped members or heal the network first.",
        ))
    } else {
        None
    }
}

/// Explains what the runs do.
fn describe_method(session: &SessionHandle, experiment: &Experiment) -> String {
    let time = wording::format_time(experiment.moment.time_us);
    let branch = crate::session::branches::branch_label(experiment.branch);
    let mut text = fill(
        "Every run starts at {0} of branch {1}, with its own seed for the election timeouts.",
        &[&time, &branch],
    );
    let action = match &experiment.leader {
        _ if experiment.phase == Phase::Preparing => return text,
        Some(leader) => fill(
            "It kills the leader, {0}, and measures the time until another is elected.",
            &[leader],
        ),
        None => fill(
            "There is no leader at that moment, so it measures the time until one is elected.",
            &[],
        ),
    };
    text = format!("{text} {action}");
    if experiment.leader.is_some() && !session.state().params.options.machines.is_empty() {
        text = format!(
            "{text} {}",
            say("If systemd or the kubelet restarts the killed member in time, it takes part.")
        );
    }
    text
}

fn format_summary(experiment: &Experiment) -> String {
    let runs = &experiment.runs;
    let mut sentences = vec![match &experiment.phase {
        Phase::Preparing => return fill("Replaying the session\u{2026}", &[]),
        Phase::Failed(text) => {
            fill("The experiment failed after {0} runs: {1}.", &[&runs.len(), text])
        }
        _ if runs.len() == RUNS => fill("{0} runs.", &[&RUNS]),
        _ => fill("{0} of {1} runs.", &[&runs.len(), &RUNS]),
    }];
    if let Some(median) = percentile(runs, 50) {
        let splits = runs.iter().flatten().filter(|run| run.has_split_vote).count();
        sentences.push(fill(
            "Half had a leader within {0}, and {1} had a split vote.",
            &[&format_seconds(median), &splits],
        ));
    }
    let failures = runs.iter().filter(|it| it.is_none()).count();
    let limit = wording::format_duration(experiment.limit_us);
    if failures > 0 {
        sentences.push(fill("{0} had no leader after {1}.", &[&failures, &limit]));
    }
    if failures > 0 && failures == runs.len() {
        sentences.push(fill(
            "A candidate needs the votes of a quorum: more than half of all members.",
            &[],
        ));
    }
    sentences.join(" ")
}

fn describe_run(experiment: &Experiment, run: usize) -> String {
    let seed = run + 1;
    let Some(election) = &experiment.runs[run] else {
        return fill(
            "Seed {0}: no leader after {1}.",
            &[&seed, &wording::format_duration(experiment.limit_us)],
        );
    };
    let values: [&dyn std::fmt::Display; 4] =
        [&seed, &election.leader, &election.term, &format_seconds(election.duration_us)];
    if election.has_split_vote {
        fill("Seed {0}: after a split vote, {1} wins term {2} in {3}.", &values)
    } else {
        fill("Seed {0}: {1} wins term {2} in {3}.", &values)
    }
}

#[derive(Properties, PartialEq)]
struct PlotProps {
    on_open: Callback<()>,
    session: SessionHandle,
    experiment: Rc<Experiment>,
}

/// A list box whose options are the dots, so that it takes one tab stop.
#[component]
fn Plot(props: &PlotProps) -> Html {
    let experiment = &props.experiment;
    let area = use_node_ref();
    let (width, height) = use_size(&area);
    let plot = histogram(
        &experiment.runs,
        width.max(200).into(),
        height.max(150).into(),
        &current_language(),
    );
    let selected = use_state_eq(|| None::<usize>);
    let at = plot.dots.iter().position(|dot| Some(dot.run) == *selected);
    let open = callback!(
        [session = props.session, experiment, on_open = props.on_open],
        move |run: usize| {
            on_open.emit(());
            experiment.open_run(&session, run);
        }
    );
    let onkeydown = capture!(
        [dots = plot.dots, selected = selected.setter(), open],
        move |event: KeyboardEvent| {
            let next = match (event.key().as_str(), at) {
                ("Enter" | " ", Some(at)) => {
                    open.emit(dots[at].run);
                    dots.get(at)
                }
                ("ArrowUp", Some(at)) => dots.get(at + 1),
                ("ArrowDown", Some(at)) => dots.get(at.saturating_sub(1)),
                ("ArrowRight", Some(at)) => dots.iter().find(|dot| dot.bin > dots[at].bin),
                ("ArrowLeft", Some(at)) => dots.iter().rfind(|dot| dot.bin < dots[at].bin),
                ("Home" | "ArrowUp" | "ArrowRight", _) => dots.first(),
                ("End" | "ArrowDown" | "ArrowLeft", _) => dots.last(),
                _ => return,
            };
            event.prevent_default();
            event.stop_propagation();
            next.inspect(|dot| selected.set(Some(dot.run)));
        }
    );
    let dot = |dot: &Dot| {
        let run = dot.run;
        let election = experiment.runs[dot.run].as_ref();
        let outcome =
            election.map_or("none", |it| if it.has_split_vote { "split" } else { "elected" });
        let is_selected = *selected == Some(run);
        let selected = selected.setter();
        html! {
            <circle
                key={run}
                id={format!("election-{run}")}
                role="option"
                aria-label={describe_run(experiment, run)}
                aria-selected={is_selected.to_string()}
                data-testid="election"
                data-seed={(run + 1).to_string()}
                data-outcome={outcome}
                data-ms={election.map(|it| (it.duration_us / 1000).to_string())}
                data-leader={election.map(|it| it.leader.clone())}
                cx={format_coordinate(dot.x)}
                cy={format_coordinate(dot.y)}
                r={format_coordinate(plot.radius)}
                onmouseenter={move |_| selected.set(Some(run))}
                onclick={open.reform(move |_| run)}
            />
        }
    };
    let key =
        |outcome: &'static str, text: AttrValue| html! { <li data-outcome={outcome}>{ text }</li> };
    let selected_run = at.map(|at| plot.dots[at].run);
    html! {
        <div>
            <div
                ref={area}
                class="elections-plot"
                tabindex="0"
                role={if plot.dots.is_empty() { "group" } else { "listbox" }}
                aria-label={say("Runs by time without a leader")}
                aria-activedescendant={selected_run.map(|run| format!("election-{run}"))}
                data-testid="elections-plot"
                {onkeydown}
            >
                <svg
                    class="sequence-svg"
                    role="presentation"
                    width={width.to_string()}
                    height={height.to_string()}
                >
                    <g aria-hidden="true">{ render_shapes(&plot.items) }</g>
                    <g role="presentation">{ for plot.dots.iter().map(dot) }</g>
                </svg>
            </div>
            <div class="elections-foot">
                <p class="hint" data-testid="election-details">
                    { selected_run.map_or_else(
                        || fill("Each dot is a run. Click one to open it as a branch.", &[]),
                        |run| describe_run(experiment, run),
                    ) }
                </p>
                <ul class="hint">
                    { key("elected", say("Elected at once")) }
                    { key("split", say("Split vote")) }
                </ul>
            </div>
        </div>
    }
}

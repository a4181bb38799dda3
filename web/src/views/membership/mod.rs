//! The membership view: voters, learners and removed members with their actions, the preview of the
//! action that is pointed at, the zones, the steps of the present journey, and those of the latest change.

mod zones;

use super::ViewContext;
use crate::browser::language::{current_language, fill, say};
use crate::session::handle::{Request, SessionHandle};
use crate::session::poll::{Schedule, use_report};
use crate::session::query::AllFacts;
use crate::session::trial::use_trial;
use crate::session::why_button::render_why_button;
use crate::widgets::extras::{Extra, render_extra, render_tools, use_extras};
use crate::widgets::player::{Button, Command, Listing, Player, Position};
use crate::widgets::shapes::render_shapes;
use crate::widgets::text::API_SERVER;
use crate::widgets::{ByIdentity, render_if};
use draw::Headline;
use draw::members::trial::has_failed;
use draw::members::{
    Card, Change, DISC_SIZE, EntryCopy, EntryStep, Forecast, JourneyStep, Membership, Outcome,
    Progress, Seat, Seats, memberships, settling_s,
};
use primitives::Micros;
use why::Facts;
use why_data::Question;
use world_view::Frame;
use yew::prelude::*;

/// The facts about a change are news when a command ends, or a member's list, role or process changes.
const FACTS_SCHEDULE: Schedule = Schedule {
    version: |state| {
        let members = state.frame.members.iter().flat_map(|member| {
            let peers = member.peers.iter().map(|it| it.id ^ u64::from(it.learner));
            peers.chain([member.status as u64, member.role as u64])
        });
        [members.fold(0, |hash: u64, it| hash.rotate_left(7) ^ it), state.command_count()]
    },
    ..Schedule::EVERY_MOMENT
};

/// A longer name is abbreviated in its disc, and repeated below it.
const SHORT_NAME_BYTES: usize = 4;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    session: SessionHandle,
    cluster: Membership,
    settling_s: u64,
    /// The time of the latest input.
    input_us: Micros,
    offers_explanations: bool,
}

#[derive(Properties, PartialEq)]
struct ClustersProps {
    session: SessionHandle,
    /// The session's own, because the diagram's lacks the removed members.
    frame: ByIdentity<Frame>,
    report: ByIdentity<draw::members::Report>,
    alarms: crate::session::state::Alarms,
    language: primitives::Language,
    epoch: u64,
    input_us: Micros,
    has_kubeadm: bool,
    is_guided: bool,
    offers_explanations: bool,
}

pub(crate) fn render(
    ViewContext { session, state, offers_explanations, is_guided, .. }: ViewContext<'_>,
) -> Html {
    let props = ClustersProps {
        frame: ByIdentity(state.frame.clone()),
        report: ByIdentity(state.diagram.membership.clone()),
        alarms: state.reports.alarms.clone(),
        language: current_language(),
        epoch: session.epoch(),
        input_us: state.branches.applied_inputs().last().map_or(0, |it| it.time_us),
        has_kubeadm: state.params.options.kubernetes,
        session,
        is_guided,
        offers_explanations,
    };
    html! { <Clusters ..props /> }
}

#[component]
fn Clusters(props: &ClustersProps) -> Html {
    let ClustersProps { session, frame, report, language, epoch, .. } = props;
    let polled = use_report(session, *epoch, FACTS_SCHEDULE, Some(AllFacts));
    let none = Facts::default();
    let facts = polled.report.as_deref().filter(|_| polled.is_current).unwrap_or(&none);
    let mut clusters = memberships(frame, report, facts, props.has_kubeadm, language);

    // A start is tried again after each command, which may have repaired or broken it.
    let trial = clusters.first().and_then(Membership::trial).filter(|_| !props.is_guided);
    let version = [*epoch, props.input_us, session.state().branches.log().results.len() as u64];
    if use_trial(session, version, trial).is_some_and(|report| has_failed(&report)) {
        clusters[0].withdraw_start(language);
    }
    let view = |(index, mut cluster): (usize, Membership)| {
        cluster.headline = cluster.headline.with_alarms(&props.alarms, language);
        if props.is_guided {
            cluster.journey = Default::default();
        }
        html! {
            <MembershipView
                key={index}
                session={session.clone()}
                {cluster}
                settling_s={settling_s(frame)}
                input_us={props.input_us}
                offers_explanations={props.offers_explanations}
            />
        }
    };
    html! {
        <div class="membership" data-testid="membership">
            { for clusters.into_iter().enumerate().map(view) }
        </div>
    }
}

/// Identifies a forecast from frame to frame.
type ForecastId = (Change, String);

struct View<'a> {
    props: &'a Props,
    /// The action under the pointer or with the focus.
    pointed: Option<&'a Forecast>,
    point: UseStateSetter<Option<ForecastId>>,
    player: Player,
    /// The step of the latest change, while that takes the place of the present.
    step: Option<&'a EntryStep>,
    /// The action that the journey's bar offers, and that no card repeats.
    next: Option<&'a Forecast>,
}

#[component]
fn MembershipView(props: &Props) -> Html {
    let Props { session, cluster, .. } = props;
    let pointed = use_state_eq(|| None::<ForecastId>);
    // A voter that has been a learner here slides over when it is promoted.
    let learners = use_mut_ref(Vec::<u64>::new);
    for card in &cluster.learners {
        if !learners.borrow().contains(&card.id) {
            learners.borrow_mut().push(card.id);
        }
    }
    let forecast =
        cluster.forecasts.iter().find(|it| Some((it.change, it.name.clone())) == *pointed);
    // The followed entry, and the step. A newer change or input returns to the present.
    let followed = use_state_eq(|| None::<((u64, Micros), usize)>);
    let entry = cluster.entry.as_ref().filter(|_| props.offers_explanations);
    let place = (entry.map_or(0, |it| it.index), props.input_us);
    let steps = entry.map_or(&[][..], |it| &it.steps);
    let position = Position::among(steps, followed.filter(|it| it.0 == place).map(|it| it.1));
    let on_command =
        Callback::from(move |command| followed.set(position.after(command).map(|at| (place, at))));
    let player = Player::new("change", position, on_command);
    let step = position.step.and_then(|at| steps.get(at));
    let extras = use_extras();
    let next = cluster.journey.next_forecast().filter(|_| extras.has(Extra::Tools));
    let next = next.map(|at| &cluster.forecasts[at]);
    let view = View { props, pointed: forecast, point: pointed.setter(), player, step, next };
    let Headline { text, detail, is_bad } = &cluster.headline;
    let (title, detail) = step.map_or((text, detail), |it| (&it.caption.title, &it.caption.detail));
    let copies = step.map(|it| &it.picture);
    let (voters, learner_cards) =
        copies.map_or((&cluster.voters, &cluster.learners), |it| (&it.voters, &it.learners));
    let has_quorum = copies.map_or(cluster.quorum_count > 0, |it| it.count >= it.needed);
    let voter = |card: &Card| {
        view.render_card(
            card,
            has_quorum && !card.is_failing && card.entry != Some(EntryCopy::Missing),
            learners.borrow().contains(&card.id),
        )
    };
    let (level, _) = cluster.seats.outcome().chip(&current_language());
    let seats = &cluster.seats;
    let (up, needed) = copies.map_or((seats.up, seats.needed), |it| (it.count, it.needed));
    let missing = needed.saturating_sub(up);
    html! {
        <div
            data-crowded={(cluster.voters.len() + cluster.learners.len() > 4).to_string()}
            data-following={step.is_some().to_string()}
        >
            { render_extra(Extra::Frame, html! {
                <div class={classes!("membership-head", (*is_bad && step.is_none()).then_some("bad"))}>
                    <h2 aria-live={step.map(|_| "polite")} data-testid="membership-headline">
                        { title }
                    </h2>
                    <span>
                        if let Some(label) = position.replay_label() {
                            <span class="chip accent">{ label }</span>
                        } else {
                            { render_if(missing > 0, || {
                                render_why_button(session, Question::Leader, "why-quorum", true)
                            }) }
                            <span class={classes!("chip", level)} hidden={*is_bad && !extras.has(Extra::Details)}>
                                { fill("Quorum: {0}", &[&seats.describe(&current_language())]) }
                            </span>
                        }
                    </span>
                    { render_extra(Extra::Details, html! { <p>{ detail }</p> }) }
                </div>
            }) }
            <div class="member-groups" data-figure="">
                <div class="member-group voters" data-testid="voters">
                    <h3>
                        { say("Voters") }
                        <b hidden={missing > 0}>{ say("quorum") }</b>
                        { render_missing_seats(up, needed) }
                    </h3>
                    <div class="member-cards">
                        <>{ view.render_zones(voters, &voter) }</>
                        { view.render_ghost(&[Change::Promote, Change::AddVoter, Change::Join], say("would vote")) }
                    </div>
                </div>
                <div
                    class="member-group learners"
                    hidden={learner_cards.is_empty() && !extras.has(Extra::Frame)}
                    data-empty={learner_cards.is_empty().to_string()}
                >
                    <h3>{ say("Learners") }</h3>
                    <div
                        class="member-cards"
                        hidden={learner_cards.is_empty()}
                        data-testid="learners"
                    >
                        { for learner_cards.iter().map(|card| view.render_card(card, false, false)) }
                    </div>
                    if learner_cards.is_empty() {
                        <div class="member-cards">
                            { view.render_ghost(&[Change::AddLearner], say("would learn")) }
                        </div>
                    }
                </div>
                { zones::render_control_planes(&cluster.control_planes) }
                { render_extra(Extra::Frame, view.render_preview()) }
            </div>
            { render_tools(&[], view.render_journey()) }
        </div>
    }
}

/// The class and the note of a member's card while a change to it is pointed at.
fn describe_afterwards(change: Change) -> (&'static str, &'static str) {
    match change {
        Change::Promote => ("rising", primitives::texts("would vote")),
        Change::Remove => ("leaving", primitives::texts("would leave")),
        _ if change.is_fault() => ("leaving", primitives::texts("would be down")),
        _ => ("returning", primitives::texts("would be up")),
    }
}

/// The seats that a quorum needs, while some are empty.
fn render_missing_seats(up: usize, needed: usize) -> Html {
    let missing = needed.saturating_sub(up);
    let seat = |at: usize| {
        html! {
            <i class={if at < up { "seat up" } else { "seat missing" }} />
        }
    };
    html! {
        <span class="missing-seats" hidden={missing == 0} data-testid="missing-seats">
            { for (0..needed).map(seat) }
            { fill("{0} more needed", &[&missing]) }
        </span>
    }
}

impl View<'_> {
    /// The line that a click enters.
    fn command(&self, forecast: &Forecast) -> String {
        match self.wait_s(forecast) {
            0 => forecast.command.clone(),
            wait_s => format!("sleep {wait_s}; {}", forecast.command),
        }
    }

    fn wait_s(&self, forecast: &Forecast) -> u64 {
        let is_accepted = !matches!(forecast.outcome, Outcome::Refused(_));
        if forecast.needs_stable_links && is_accepted { self.props.settling_s } else { 0 }
    }

    fn render_action(&self, forecast: &Forecast, text: AttrValue, testid: &'static str) -> Html {
        let point = |id: Option<ForecastId>| {
            let point = self.point.clone();
            Callback::from(move |()| point.set(id.clone()))
        };
        let enter = point(Some((forecast.change, forecast.name.clone())));
        let leave = point(None);
        let session = self.props.session.clone();
        let command = self.command(forecast);
        let label = forecast.label.clone();
        let point = self.point.clone();

        let onclick = Callback::from(move |event: MouseEvent| {
            // A second click would hit the action that has taken this one's place.
            if event.detail() <= 1 {
                point.set(None);
                session.request(Request::Label(label.as_str().into()));
                session.request(Request::run(command.clone()));
            }
        });
        html! {
            <button
                key={format!("{testid} {}", forecast.change.labels()[0])}
                class={(testid == "journey-next").then_some("primary")}
                aria-label={forecast.label.clone()}
                data-testid={testid}
                data-action={forecast.change.labels()[0].to_lowercase().replace(' ', "-")}
                onpointerenter={enter.reform(|_| ())}
                onfocus={enter.reform(|_| ())}
                onpointerleave={leave.reform(|_| ())}
                onblur={leave.reform(|_| ())}
                {onclick}
            >
                { text }
            </button>
        }
    }

    /// The pointed action, unless it would change nothing.
    fn pointed_change(&self) -> Option<&Forecast> {
        self.pointed.filter(|it| !matches!(it.outcome, Outcome::Refused(_) | Outcome::Fails))
    }

    fn render_card(&self, card: &Card, is_in_quorum: bool, was_promoted: bool) -> Html {
        let session = &self.props.session;
        let actions = self
            .props
            .cluster
            .forecasts
            .iter()
            .filter(|it| it.subject == Some(card.id) && Some(*it) != self.next);
        let change = self.pointed_change().and_then(|it| match it.change {
            change if it.subject == Some(card.id) => Some(change),
            Change::Recover => Some(Change::Remove),
            Change::FailZone if it.name == card.zone => Some(Change::FailZone),
            _ => None,
        });
        let (preview, afterwards) = change.map(describe_afterwards).unzip();
        let class = classes!(
            "member-card",
            is_in_quorum.then_some("in-quorum"),
            was_promoted.then_some("promoted"),
            card.is_stacked.then_some("stacked"),
            preview
        );
        let select = session.callback(Request::Select(Some(card.name.clone())));
        html! {
            <div key={card.id} {class} data-testid="member-card" data-name={card.name.clone()}>
                <button
                    class="figure"
                    disabled={!card.has_started}
                    title={fill("Select {0}", &[&card.name])}
                    onclick={select}
                >
                    <svg viewBox={format!("0 0 {0} {0}", DISC_SIZE as u32)}>
                        { render_shapes(&card.disc) }
                    </svg>
                </button>
                <b translate="no" hidden={card.name.len() <= SHORT_NAME_BYTES}>{ &card.name }</b>
                <span class="machine" translate="no">{ card.id_text() }</span>
                <span class="roommate" hidden={!card.is_stacked} translate="no">{ "+ " }{ API_SERVER }</span>
                <span
                    class={classes!("member-entry", card.entry.map(EntryCopy::class))}
                    hidden={card.entry.is_none()}
                    data-testid="member-entry"
                >
                    { for self.props.cluster.entry.iter().map(|it| fill("entry {0}", &[&it.index])) }
                </span>
                <progress
                    hidden={card.entry.is_some()}
                    max="100"
                    value={card.log_percent.to_string()}
                    data-failing={card.is_failing.to_string()}
                    aria-label={say("Its part of the leader's log")}
                />
                <span class={classes!("member-note", card.is_failing.then_some("bad"))}>
                    <b hidden={afterwards.is_none()} data-testid="member-afterwards">{ afterwards.map(say) }</b>
                    <span>{ &card.note }</span>
                    {
                        for (card.is_failing && card.has_started).then(|| {
                            render_why_button(
                                session,
                                Question::Member(card.name.clone()),
                                "why-card",
                                true,
                            )
                        })
                    }
                </span>
                { render_extra(Extra::Frame, html! {
                    <div class="member-actions">
                        { for actions.map(|it| self.render_action(it, say(it.change.labels()[0]), "member-action")) }
                    </div>
                }) }
            </div>
        }
    }

    /// The place of the member that the pointed action would bring. It is kept free, so that
    /// pointing moves nothing.
    fn render_ghost(&self, changes: &[Change], text: AttrValue) -> Html {
        let forecast = self.pointed_change().filter(|it| changes.contains(&it.change));
        let name = forecast.map(|it| match it.name.len() {
            ..=SHORT_NAME_BYTES => it.name.clone(),
            _ => draw::initials(&it.name),
        });
        let ghost = html! {
            <div
                class="member-ghost"
                data-shown={forecast.is_some().to_string()}
                aria-hidden="true"
            >
                <span><b translate="no">{ name }</b>{ text }</span>
            </div>
        };
        render_extra(Extra::Frame, ghost)
    }

    /// Previews the pointed action, or else the journey's next step.
    fn render_preview(&self) -> Html {
        let cluster = &self.props.cluster;
        if let Some(entry) = cluster.entry.as_ref().filter(|_| self.step.is_some()) {
            return html! {
                <div class="member-preview" data-testid="member-preview">
                    <h3>{ say("Why a change needs a quorum") }</h3>
                    <ol class="player-steps">{ self.player.render_steps(&entry.steps, Listing::Titles, |_| None) }</ol>
                </div>
            };
        }
        let next = cluster.journey.next_forecast().map(|at| &cluster.forecasts[at]);
        if self.pointed.is_none() && !cluster.zones.all.is_empty() && cluster.quorum_count > 0 {
            return zones::render_losses(cluster);
        }
        let Some(forecast) = self.pointed.or(next) else {
            return html! {
                <div class="member-preview" data-testid="member-preview">
                    <h3>{ say("The quorum") }</h3>
                    { render_seats(say("Now"), &cluster.seats, &cluster.seats) }
                    <p class="hint">
                        { say("Point at an action to see what it would do. A click runs its command.") }
                    </p>
                </div>
            };
        };
        let (warning, title) = match forecast.outcome {
            Outcome::Refused(_) => (true, say("etcd would refuse.")),
            Outcome::Fails => (true, say("It would not stay up.")),
            Outcome::Unsafe => (true, say("This is unsafe.")),
            Outcome::NoQuorum => (true, say("The cluster would have no quorum.")),
            Outcome::Survives(_) => (forecast.change == Change::Recover, AttrValue::default()),
        };
        let heading = if self.pointed.is_some() {
            forecast.label.clone()
        } else {
            fill("Next: {0}", &[&forecast.label])
        };
        html! {
            <div
                class="member-preview"
                data-testid="member-preview"
                data-pointed={self.pointed.is_some().to_string()}
                tabindex="0"
                role="group"
                aria-label={say("Preview")}
            >
                <h3>{ heading }</h3>
                { render_seats(say("Now"), &cluster.seats, &cluster.seats) }
                { render_seats(say("Afterwards"), &forecast.after, &cluster.seats) }
                <p class={warning.then_some("warning")}>
                    <b>{ title }</b>
                    { " " }
                    { &forecast.reason }
                    if self.wait_s(forecast) > 0 {
                        { " " }
                        { say("etcd trusts a connection only after 5 seconds, so the command waits.") }
                    }
                </p>
                <p class="hint">
                    { say("A click runs") }
                    <code translate="no">{ self.command(forecast) }</code>
                </p>
            </div>
        }
    }

    fn render_journey(&self) -> Html {
        let cluster = &self.props.cluster;
        let next = cluster.journey.next_forecast();
        let step = |step: &JourneyStep| match step.progress {
            Progress::Next(Some(at)) => html! {
                <li class="next">
                    { self.render_action(&cluster.forecasts[at], step.label.clone().into(), "journey-next") }
                </li>
            },
            Progress::Next(None) => html! { <li class="next"><span>{ &step.label }</span></li> },
            Progress::Done => {
                html! { <li class="done"><span>{ "\u{2713} " }{ &step.label }</span></li> }
            }
            Progress::Later => html! { <li><span>{ &step.label }</span></li> },
        };
        let others = cluster.forecasts.iter().enumerate().filter(|(at, it)| {
            it.subject.is_none() && !it.is_template && !it.change.is_of_zone() && Some(*at) != next
        });
        let is_full = cluster.journey.steps.is_empty()
            && cluster.forecasts.iter().any(|it| it.is_template)
            && cluster.forecasts.iter().all(|it| it.change != Change::Join);
        let mut buttons =
            [Command::Back, Command::Next, Command::Close].map(|it| self.player.button(it));
        if self.step.is_none() {
            buttons[1].label = say("Follow the last change");
            buttons[1].is_primary = false;
            // A presenter's remote starts it only right after the command that made the change.
            let input_us = self.props.input_us;
            let is_news =
                input_us > 0 && cluster.entry.as_ref().is_some_and(|it| it.time_us >= input_us);
            buttons[1].command.take_if(|_| !is_news);
        }
        let class = if self.player.position.count == 0 {
            "change-controls empty"
        } else {
            "change-controls"
        };
        html! {
            <div class="journey" data-testid="journey">
                <b hidden={cluster.journey.steps.is_empty()}>{ &cluster.journey.title }</b>
                <ol>{ for cluster.journey.steps.iter().map(step) }</ol>
                <div>
                    <span
                        class="hint"
                        hidden={cluster.removed.is_empty()}
                        title={say("A removed member cannot rejoin with its old data directory.")}
                        data-testid="removed"
                    >
                        { fill("Removed: {0}", &[&cluster.removed.join(", ")]) }
                    </span>
                    <span class="hint" hidden={!is_full}>
                        { say("No machine is free for another member.") }
                    </span>
                    <>
                        { for others.map(|(_, it)| self.render_action(it, it.label.clone().into(), "cluster-action")) }
                    </>
                    { zones::render_moves(&self.props.session, &cluster.zones) }
                </div>
                { self.player.render(class, &buttons.map(Button::render)) }
            </div>
        }
    }
}

/// A row of the preview. A voter that `before` lacks is marked as new.
fn render_seats(title: AttrValue, seats: &Seats, before: &Seats) -> Html {
    let seat = |seat: &Seat| {
        let is_new = before.voters.iter().all(|it| it.name != seat.name);
        html! {
            <i
                class={classes!("seat", if seat.is_up { "up" } else { "missing" }, is_new.then_some("new"))}
                title={seat.name.clone()}
            >
                { &seat.initials }
            </i>
        }
    };
    let (quorum, others) = seats.voters.split_at(seats.needed.min(seats.voters.len()));
    let (level, outcome) = seats.outcome().chip(&current_language());
    html! {
        <div class="seat-row">
            <span class="muted">{ title }</span>
            <span class="seats" translate="no" aria-hidden="true">
                <span class={level}>{ for quorum.iter().map(seat) }</span>
                { for others.iter().map(seat) }
            </span>
            <span>{ seats.describe(&current_language()) }<b class={level}>{ outcome }</b></span>
        </div>
    }
}

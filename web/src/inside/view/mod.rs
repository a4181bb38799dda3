//! The Inside view: its headline, the choice of a member, and the controls that follow a request and
//! cut the power.

mod parts;

use super::Inside;
use super::polling::{ask, poll};
use crate::activity::effects::send;
use crate::activity::update::ActivityEvent;
use crate::page::language::{current_language, fill, say};
use crate::session::poll::Poll;
use crate::state::State;
use crate::timeline::branches::SeekTarget;
use crate::timeline::seek::{fork_with_action, seek, visit};
use crate::widgets::goals::{click_callback, render_code_spans};
use crate::widgets::{ByIdentity, ControllerHandle};
use draw::inside::{Caption, Picture, PowerCut, Report, Step, Subject, has_just_started, subjects};
use frame::{Action, Micros, ProcessAction};
use parts::{Parts, Pointed};
use std::rc::Rc;
use timeline::facts::Facts;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
struct Props {
    controller: ControllerHandle,
    member: String,
    names: Vec<String>,
    report: ByIdentity<Vec<u8>>,
    facts: ByIdentity<Vec<u8>>,
    visited: ByIdentity<Vec<Vec<u8>>>,
    epoch: u64,
    /// The branch, and the number of the commands in it.
    place: (usize, usize),
    is_seeking: bool,
    can_follow: bool,
    can_start: bool,
}

pub(super) fn render(controller: ControllerHandle, state: &State) -> Html {
    let Inside { member, report, facts, visited } = &state.reports.inside;
    let members = &state.frame.members;
    let Some(own) = members.iter().find(|it| it.name == *member).or(members.first()) else {
        return html! { <p class="inside-download" data-testid="inside">{ say("No member has been started") }</p> };
    };
    let has_button =
        own.machine.is_empty() || draw::members::has_etcd_service(&own.machine, &state.frame);
    let commands = state.branches.applied_inputs().iter().filter(|it| it.what.command().is_some());
    let props = Props {
        member: own.name.clone(),
        names: members.iter().map(|it| it.name.clone()).collect(),
        report: ByIdentity(Rc::clone(report)),
        facts: ByIdentity(Rc::clone(facts)),
        visited: ByIdentity(Rc::clone(visited)),
        epoch: controller.epoch(),
        place: (state.branches.current, commands.count()),
        is_seeking: state.seeking.is_some(),
        can_follow: state.offers_explanations() && !state.params.is_attached && !state.is_manual(),
        can_start: own.can_start() && has_button,
        controller,
    };
    let session = props.controller.session_number();
    html! { <InsideView key={session} ..props /> }
}

#[derive(Clone, PartialEq)]
enum Mode {
    Present,
    /// It ends with the next command, so it remembers [`Props::place`].
    Following {
        subject: Rc<Subject>,
        place: (usize, usize),
        step: usize,
    },
    /// The branch of the power cut, and the one that it left.
    AfterCut {
        cut: PowerCut,
        member: String,
        branch: usize,
        parent: usize,
    },
}

#[component]
fn InsideView(props: &Props) -> Html {
    let Props { controller, member, .. } = props;
    let language = current_language();
    let chosen_mode = use_state_eq(|| Mode::Present);
    let mode = match &*chosen_mode {
        Mode::Following { place, .. } if *place != props.place => &Mode::Present,
        Mode::AfterCut { branch, member: own, .. }
            if own != member || (*branch != props.place.0 && !props.is_seeking) =>
        {
            &Mode::Present
        }
        mode => mode,
    };
    let subject = match mode {
        Mode::Following { subject, .. } => Some(Rc::clone(subject)),
        _ => None,
    };
    use_effect_with((props.epoch, member.clone(), subject.is_some()), {
        let controller = Rc::clone(controller);
        move |(_, member, is_following)| {
            let interval = (!is_following).then(|| poll(controller, member.clone()));
            move || drop(interval)
        }
    });
    let facts = use_memo(props.facts.clone(), |it| frame::decode::<Facts>(it).ok());
    let report = use_memo(props.report.clone(), |it| frame::decode::<Report>(it).ok());
    // The last picture stays while the next is on its way.
    let known = use_mut_ref(|| (Rc::new(None::<Report>), Rc::new(None::<Facts>)));
    let is_current =
        !props.is_seeking && facts.is_some() && report.iter().any(|it| it.disk.member == *member);
    if is_current {
        known.replace((report, facts));
    }
    let (report, facts) = known.borrow().clone();
    let offered = use_memo(
        (ByIdentity(Rc::clone(&facts)), member.clone(), language),
        |(facts, member, language)| {
            facts.iter().flat_map(|facts| subjects(facts, member, language)).collect::<Vec<_>>()
        },
    );
    let visit = use_memo(
        (subject.clone().map(ByIdentity), props.visited.clone(), props.is_seeking, language),
        |(subject, visited, is_seeking, language)| {
            let reports: Vec<Report> =
                visited.iter().filter_map(|it| frame::decode(it).ok()).collect();
            Some((subject.as_ref().filter(|_| !is_seeking)?.steps(&reports, language), reports))
        },
    );
    let pointed = use_state_eq(|| None::<Pointed>);
    let choice = use_state_eq(|| None::<(Micros, Micros)>);
    let root = use_node_ref();
    use_effect_with((mode.clone(), visit.is_some()), {
        let root = root.clone();
        move |_| _ = reveal_active_part(&root)
    });
    let (Some(present), Some(facts)) = (&*report, &*facts) else {
        return html! { <p class="inside-download" role="status">{ say("Loading the view…") }</p> };
    };

    let (steps, reports) =
        visit.as_ref().as_ref().map_or((&[][..], &[][..]), |it| (&it.0[..], &it.1[..]));
    let at = match mode {
        Mode::Following { step, .. } => *step,
        _ => 0,
    };
    let step = steps.get(at);
    let shown = step.map_or(present, |step| &reports[step.report]);
    let focus = step
        .map(|it| it.focus.clone())
        .or_else(|| offered.iter().find_map(|it| it.present_focus(&language)));
    let waiting = |title: AttrValue| Caption { title: title.to_string(), detail: String::new() };
    let caption = pointed.and_then(|it| it.describe(shown, &language)).unwrap_or_else(|| {
        match (step, mode) {
            (Some(step), _) => step.caption.clone(),
            (None, Mode::Following { .. }) if !props.is_seeking => {
                waiting(say("The lab cannot follow that in this member"))
            }
            _ if !is_current => waiting(fill("Reading {0}…", &[member]).into()),
            (None, Mode::AfterCut { cut, .. }) => cut.describe(present, facts, &language),
            _ => Caption::headline(present, has_just_started(facts, offered.first()), &language),
        }
    });
    // A newer subject replaces the user's choice.
    let newest_us = offered.first().map_or(0, |it| it.time_us);
    let chosen =
        offered.iter().position(|it| *choice == Some((it.time_us, newest_us))).unwrap_or(0);
    let set_mode = {
        let mode = chosen_mode.setter();
        let pointed = pointed.setter();
        Callback::from(move |new: Mode| {
            pointed.set(None);
            mode.set(new);
        })
    };
    let controls = Controls {
        props,
        mode,
        set_mode,
        facts,
        present,
        offered: &offered,
        chosen,
        steps,
        reports,
        choice: choice.setter(),
    };
    let parts = Parts {
        controller,
        member,
        report: shown,
        picture: Picture::new(shown, &focus.unwrap_or_default(), &language),
        active: step.map_or(&[], |it| it.parts),
        is_present: subject.is_none(),
        pointed: *pointed,
        point: pointed.setter(),
    };
    html! {
        <div ref={root} class="inside" data-testid="inside" data-member={shown.disk.member.clone()} data-following={subject.is_some().to_string()} onkeydown={controls.on_key()}>
            <div class="inside-head">
                <div id="inside-caption" aria-live={if step.is_some() { "polite" } else { "off" }}>
                    <h2 data-testid="inside-title">{ render_code_spans(&caption.title) }</h2>
                    <p data-testid="inside-detail">{ render_code_spans(&caption.detail) }</p>
                </div>
            </div>
            { parts.render() }
            { controls.render() }
        </div>
    }
}

/// A narrow pane scrolls to the part that a step is about, between the headline and the controls.
fn reveal_active_part(root: &NodeRef) -> Option<()> {
    let root = root.cast::<web_sys::Element>()?;
    let find = |css: &str| Some(root.query_selector(css).ok()??.get_bounding_client_rect());
    let part = find(".inside-disk .active").or_else(|| find(".active"))?;
    let below = (part.bottom() - find(".inside-controls")?.top()).max(0.0);
    let scroller = root.parent_element()?;
    scroller.set_scroll_top(
        scroller.scroll_top() + below.min(part.top() - find(".inside-head")?.bottom()) as i32,
    );
    Some(())
}

struct Controls<'a> {
    props: &'a Props,
    mode: &'a Mode,
    set_mode: Callback<Mode>,
    facts: &'a Facts,
    present: &'a Report,
    offered: &'a [Subject],
    chosen: usize,
    choice: UseStateSetter<Option<(Micros, Micros)>>,
    steps: &'a [Step],
    reports: &'a [Report],
}

impl Controls<'_> {
    /// The mode some steps on, if there is such a step.
    fn moved(&self, by: isize) -> Option<Mode> {
        let Mode::Following { subject, place, step } = self.mode.clone() else { return None };
        let step = step.checked_add_signed(by).filter(|it| *it < self.steps.len())?;
        Some(Mode::Following { subject, place, step })
    }

    fn on_key(&self) -> Option<Callback<KeyboardEvent>> {
        let [back, next] = [-1, 1].map(|by| self.moved(by));
        let set_mode = self.set_mode.clone();
        matches!(self.mode, Mode::Following { .. }).then(|| {
            Callback::from(move |event: KeyboardEvent| {
                let mode = match event.key().as_str() {
                    "ArrowLeft" | "PageUp" => back.clone(),
                    "ArrowRight" | "PageDown" => next.clone(),
                    "Escape" => Some(Mode::Present),
                    _ => return,
                };
                event.prevent_default();
                mode.into_iter().for_each(|mode| set_mode.emit(mode));
            })
        })
    }

    fn switch_to(&self, mode: Option<Mode>) -> Option<Callback<MouseEvent>> {
        mode.map(|mode| self.set_mode.reform(move |_| mode.clone()))
    }

    fn follow_callback(&self, subject: &Subject, member: &str) -> Callback<MouseEvent> {
        let controller = self.props.controller.clone();
        let query = timeline::Query::Inside(mvcc_report::inside::Query {
            member: member.into(),
            ..subject.query(self.present)
        });
        let subject = Rc::new(subject.clone());
        let place = self.props.place;
        let set_mode = self.set_mode.clone();
        Callback::from(move |_| {
            let moments = subject.moments(controller.state().moment().time_us);
            if visit(&controller, &moments, &ask(Poll::InsideVisit, &query)) {
                controller.change_state(|state| state.reports.inside.visited = Rc::default());
                send(&controller, ActivityEvent::Help);
                set_mode.emit(Mode::Following { subject: Rc::clone(&subject), place, step: 0 });
            }
        })
    }

    /// Choosing another member keeps following the same entry, if that member has it.
    fn render_member(&self, name: &String) -> Html {
        let same = match self.mode {
            Mode::Following { subject, .. } => subjects(self.facts, name, &current_language())
                .into_iter()
                .find(|it| it.is_same(subject)),
            _ => None,
        };
        let follow = same.map(|subject| self.follow_callback(&subject, name));
        let controller = self.props.controller.clone();
        let set_mode = self.set_mode.clone();
        let member = name.clone();
        let onclick = move |event| {
            controller.change_state(|state| state.reports.inside.member.clone_from(&member));
            set_mode.emit(Mode::Present);
            follow.iter().for_each(|follow| follow.emit(MouseEvent::clone(&event)));
        };
        html! {
            <button key={name.clone()} translate="no" aria-pressed={(*name == self.props.member).to_string()} data-testid="inside-member" {onclick}>{ name }</button>
        }
    }

    fn render_choice(&self) -> Html {
        let times: Vec<Micros> = self.offered.iter().map(|it| it.time_us).collect();
        let choice = self.choice.clone();
        let onchange = move |event: Event| {
            let at = event.target_unchecked_into::<HtmlSelectElement>().selected_index();
            choice.set(times.get(at as usize).map(|time_us| (*time_us, times[0])));
        };
        let option = |(at, subject): (usize, &Subject)| html! { <option selected={at == self.chosen}>{ &subject.label }</option> };
        // The key resets the browser's own selection when a newer subject appears.
        html! {
            <select key={self.offered.first().map_or(0, |it| it.time_us)} translate="no" aria-label={say("Request to follow")} data-testid="inside-subject" {onchange}>
                { for self.offered.iter().enumerate().map(option) }
            </select>
        }
    }

    fn cut_callback(&self, subject: &Subject, step: &Step) -> Callback<MouseEvent> {
        let cut = subject.power_cut(step, &self.reports[step.report]);
        let member = self.props.member.clone();
        let parent = self.props.place.0;
        let set_mode = self.set_mode.clone();
        click_callback(&self.props.controller, move |controller| {
            let kill = Action::Member { kind: ProcessAction::Kill, member: member.clone() };
            if let Some(branch) = fork_with_action(controller, cut.time_us, kill) {
                set_mode.emit(Mode::AfterCut {
                    cut: cut.clone(),
                    member: member.clone(),
                    branch,
                    parent,
                });
            }
        })
    }

    fn render(&self) -> Html {
        let Props { controller, member, can_follow, can_start, .. } = self.props;
        // One element in every mode keeps the focus. A disabled one would lose it.
        let (text, testid, onclick) = match self.mode {
            Mode::Following { .. } => {
                (say("Next").to_string(), "inside-next", self.switch_to(self.moved(1)))
            }
            _ if *can_start => {
                let start = Action::Member { kind: ProcessAction::Start, member: member.clone() };
                (
                    fill("Start {0}", &[member]),
                    "inside-start",
                    Some(controller.action_callback(start)),
                )
            }
            _ => {
                let subject = self.offered.get(self.chosen).filter(|_| *can_follow);
                (
                    say("Follow").to_string(),
                    "inside-follow",
                    subject.map(|it| self.follow_callback(it, member)),
                )
            }
        };
        let back = self.switch_to(self.moved(-1));
        let rest = match self.mode {
            Mode::Following { subject, step, .. } => html! {
                <>
                    <span class="chip accent" hidden={self.steps.is_empty()} data-testid="inside-step">{ fill("Replay, step {0} of {1}", &[&(step + 1), &self.steps.len()]) }</span>
                    <button class="danger" hidden={self.steps.is_empty()} data-testid="inside-cut" title={say("Opens a branch of the timeline at this moment")} onclick={self.steps.get(*step).map(|step| self.cut_callback(subject, step))}>
                        { fill("Cut {0}'s power", &[member]) }
                    </button>
                    <button data-testid="inside-close" onclick={self.switch_to(Some(Mode::Present))}>{ say("Back to now") }</button>
                </>
            },
            &Mode::AfterCut { parent, .. } => {
                let undo = click_callback(controller, move |controller| {
                    let moment = controller.state().branch_log(parent).end();
                    seek(controller, SeekTarget { branch: parent, moment, plays: true });
                });
                html! { <button data-testid="inside-undo" onclick={undo}>{ say("Undo the power cut") }</button> }
            }
            Mode::Present => html! {},
        };
        let has_choice = *can_follow
            && !can_start
            && !self.offered.is_empty()
            && !matches!(self.mode, Mode::Following { .. });
        html! {
            <div class="inside-controls">
                <button hidden={!matches!(self.mode, Mode::Following { .. })} aria-disabled={back.is_none().to_string()} data-testid="inside-back" onclick={back}>{ say("Back") }</button>
                <button class="primary" aria-disabled={onclick.is_none().to_string()} data-testid={testid} {onclick}>{ text }</button>
                <>{ for has_choice.then(|| self.render_choice()) }</>
                { rest }
                <span class="inside-members" role="group" aria-label={say("Member")}>{ for self.props.names.iter().map(|it| self.render_member(it)) }</span>
            </div>
        }
    }
}

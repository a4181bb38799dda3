//! The Inside view: its headline, the choice of a member, and the controls that follow a request and
//! cut the power.

mod parts;

use crate::browser::language::{current_language, fill, say};
use crate::session::branches::SeekTarget;
use crate::session::diagram::{Walkthrough, WalkthroughEvent};
use crate::session::handle::{Request, SessionHandle};
use crate::session::poll::{Schedule, use_report};
use crate::session::query::AllFacts;
use crate::session::state::{SessionState, Subjects};
use crate::views::ViewContext;
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, render_tools, use_extras};
use crate::widgets::player::{Button, Command, Player, Position};
use crate::widgets::text::render_code_spans;
use crate::widgets::{ByIdentity, render_if, use_watch};
use draw::Caption;
use draw::inside::{
    Picture, PowerCut, Report, Shrinkage, Step, Subject, has_just_started, subjects,
};
use parts::{Parts, Pointed};
use primitives::Micros;
use session_input::{Action, ProcessAction};
use std::cell::RefCell;
use std::rc::Rc;
use timeline::facts::Facts;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

/// Watchers and leases change without a sign in the frame, so the view asks every second, and after
/// each command. The rest keeps a large store from raising the cost.
const FACTS_SCHEDULE: Schedule = Schedule {
    version: |SessionState { frame, branches, .. }| {
        let grain_us = if frame.held { 1 } else { frame.rate_us.clamp(1, 1_000_000) };
        [
            frame.time_us / grain_us,
            u64::from(branches.applied) + branches.log().results.len() as u64,
        ]
    },
    interval_ticks: 1,
    idle_interval_ticks: 15,
    rest_ticks: 4,
};
/// The report also follows the progress of each entry.
const REPORT_SCHEDULE: Schedule = Schedule {
    version: |state| {
        let [time, commands] = (FACTS_SCHEDULE.version)(state);
        let members = state.frame.members.iter();
        let progress = members
            .flat_map(|it| [it.status as u64, it.last_index, it.applied, it.disk_unsynced_bytes]);
        [time, progress.fold(commands, |hash, it| hash.rotate_left(7) ^ it)]
    },
    ..FACTS_SCHEDULE
};

#[derive(Properties, PartialEq)]
struct Props {
    session: SessionHandle,
    member: String,
    names: Vec<String>,
    epoch: u64,
    /// The branch, and the number of the commands in it.
    place: (usize, usize),
    is_seeking: bool,
    can_follow: bool,
    can_start: bool,
    /// A lesson has the buttons to move through the steps.
    walkthrough: Option<Walkthrough>,
}

pub(crate) fn render(
    ViewContext { session, state, offers_explanations, .. }: ViewContext<'_>,
) -> Html {
    let member = &state.subjects.member;
    let members = &state.frame.members;
    let Some(own) = members.iter().find(|it| it.name == *member).or(members.first()) else {
        return html! {
            <p class="inside-download" data-testid="inside">
                { say("No member has been started") }
            </p>
        };
    };
    let has_button =
        own.machine.is_empty() || draw::members::has_etcd_service(&own.machine, &state.frame);
    let commands = state.branches.applied_inputs().iter().filter(|it| it.what.command().is_some());
    let props = Props {
        member: own.name.clone(),
        names: members.iter().map(|it| it.name.clone()).collect(),
        epoch: session.epoch(),
        place: (state.branches.current, commands.count()),
        is_seeking: state.seeking.is_some(),
        can_follow: offers_explanations && !state.params.is_attached && !state.is_manual(),
        can_start: own.can_start() && has_button,
        walkthrough: state.diagram.walkthrough.clone().filter(|it| it.is_inside),
        session,
    };
    let key = props.session.connection().session_number();
    html! { <InsideView {key} ..props /> }
}

#[derive(Clone, PartialEq)]
enum Mode {
    Present,
    /// It ends with the next command, so it remembers [`Props::place`].
    Following {
        subject: Rc<Subject>,
        /// The reports from the subject's moments, as they arrive.
        visited: ByIdentity<RefCell<Vec<Report>>>,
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
    let Props { session, member, .. } = props;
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
    let mut mode = mode.clone();
    if let (Mode::Following { step, .. }, Some(walkthrough)) = (&mut mode, &props.walkthrough) {
        *step = walkthrough.at;
    }
    let mode = &mode;
    let subject = match mode {
        Mode::Following { subject, visited, .. } => {
            Some((ByIdentity(Rc::clone(subject)), visited.clone()))
        }
        _ => None,
    };
    let query = subject.is_none().then(|| draw::inside::query(member));
    let facts =
        use_report(session, props.epoch, FACTS_SCHEDULE, subject.is_none().then_some(AllFacts));
    let report = use_report(session, props.epoch, REPORT_SCHEDULE, query);

    // The last picture stays while the next is on its way.
    let known = use_mut_ref(|| None::<(Rc<Report>, Rc<Facts>)>);
    let shrinkage = use_mut_ref(|| None);
    let is_current = !props.is_seeking && facts.is_current && report.is_current;
    if is_current {
        let previous = known.replace(report.report.clone().zip(facts.report));
        let pair = previous.zip(report.report);
        shrinkage
            .replace_with(|it| pair.and_then(|((old, _), new)| Shrinkage::update(*it, &old, &new)));
    }
    let (report, facts) = known.borrow().clone().unzip();
    let offered = use_memo(
        (facts.clone().map(ByIdentity), member.clone(), language),
        |(facts, member, language)| {
            facts.iter().flat_map(|facts| subjects(facts, member, language)).collect::<Vec<_>>()
        },
    );
    let visit = use_memo(
        (subject.clone(), props.epoch, props.is_seeking, language),
        |(subject, _, is_seeking, language)| {
            let (subject, visited) = subject.as_ref().filter(|_| !is_seeking)?;
            let reports = visited.borrow().clone();
            Some((subject.steps(&reports, language), reports))
        },
    );
    let pointed = use_state_eq(|| None::<Pointed>);
    let choice = use_state_eq(|| None::<(Micros, Micros)>);
    let root = use_node_ref();
    let extras = use_extras();
    use_watch((mode.clone(), visit.is_some()), root.clone(), move |_, root| {
        _ = reveal_active_part(&root)
    });
    let set_mode = {
        let session = session.clone();
        let mode = chosen_mode.setter();
        let pointed = pointed.setter();
        let is_guided = props.walkthrough.is_some();
        Callback::from(move |new: Mode| {
            let step = if let Mode::Following { step, .. } = new { Some(step) } else { None };
            pointed.set(None);
            mode.set(new);
            if is_guided {
                session.request(Request::Walkthrough(WalkthroughEvent::Show(step)));
            }
        })
    };

    let is_following = subject.is_some();
    let begin =
        report.as_deref().filter(|_| is_current && props.walkthrough.is_some()).map(|present| {
            match offered.first().filter(|_| props.can_follow && session.can_leave_present()) {
                Some(newest) => follow_callback(props, &set_mode, present, newest, member),
                None => set_mode.reform(|()| Mode::Present),
            }
        });
    let steps = visit.iter().flat_map(|(steps, _)| steps).map(Step::without_picture);
    use_walkthrough(props, is_following, begin, steps.collect());
    use_watch(props.walkthrough.is_some(), chosen_mode.setter(), move |is_guided, mode| {
        if !is_guided && is_following {
            mode.set(Mode::Present);
        }
    });

    let (Some(present), Some(facts)) = (report.as_deref(), facts.as_deref()) else {
        return html! { <p class="inside-download" role="status">{ say("Loading the view…") }</p> };
    };

    let (steps, reports) =
        visit.as_ref().as_ref().map_or((&[][..], &[][..]), |it| (&it.0[..], &it.1[..]));
    let at = match mode {
        Mode::Following { step, .. } => *step,
        _ => 0,
    };
    let step = steps.get(at);
    let shown = step.map_or(present, |step| &reports[step.picture.report]);
    let shrinkage = *shrinkage.borrow();
    let focus = step.map(|it| it.picture.focus.clone()).unwrap_or_else(|| {
        let mut focus =
            offered.iter().find_map(|it| it.present_focus(&language)).unwrap_or_default();
        focus.earlier_size_bytes = shrinkage.map_or(0, |it| it.from_bytes);
        focus
    });
    let waiting = |title: AttrValue| Caption { title: title.to_string(), detail: String::new() };
    let caption = pointed.and_then(|it| it.describe(shown, &language)).unwrap_or_else(|| {
        match (step, mode) {
            (Some(step), _) => step.caption.clone(),
            (None, Mode::Following { .. }) if !props.is_seeking => {
                waiting(say("The lab cannot follow that in this member"))
            }
            _ if !is_current => waiting(fill("Reading {0}…", &[member]).into()),
            (None, Mode::AfterCut { cut, .. }) => cut.describe(present, facts, &language),
            _ => shrinkage
                .filter(|_| offered.first().is_some_and(Subject::is_defragmentation))
                .and_then(|it| it.describe(present, &language))
                .unwrap_or_else(|| {
                    Caption::headline(present, has_just_started(facts, offered.first()), &language)
                }),
        }
    });
    // A newer subject replaces the user's choice.
    let newest_us = offered.first().map_or(0, |it| it.time_us);
    let chosen =
        offered.iter().position(|it| *choice == Some((it.time_us, newest_us))).unwrap_or(0);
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
    let picture = Picture::new(shown, &focus, &language);
    let has_head = extras.has(Extra::Sentence);
    let has_detail = subject.is_some() || extras.has(Extra::SmallPrint);
    let parts = Parts {
        session,
        member,
        report: shown,
        empty: picture.empty_parts(steps, reports, &language),
        picture,
        active: step.map_or(&[], |it| it.picture.parts),
        is_present: subject.is_none(),
        pointed: *pointed,
        point: pointed.setter(),
        has_small_print: extras.has(Extra::SmallPrint),
    };
    html! {
        <div
            ref={root}
            class={classes!("inside", extras.slide_class(), (!has_head).then_some("headless"))}
            data-testid="inside"
            data-member={shown.disk.member.clone()}
            data-following={subject.is_some().to_string()}
        >
            <div class="inside-head" hidden={!has_head}>
                <div id="inside-caption" aria-live={if step.is_some() { "polite" } else { "off" }}>
                    <h2 data-testid="inside-title">{ render_code_spans(&caption.title) }</h2>
                    <p hidden={!has_detail} data-testid="inside-detail">{ render_code_spans(&caption.detail) }</p>
                </div>
            </div>
            { parts.render() }
            { controls.render() }
        </div>
    }
}

/// Visits the subject's moments, and shows its first step.
fn follow_callback(
    props: &Props,
    set_mode: &Callback<Mode>,
    present: &Report,
    subject: &Subject,
    member: &str,
) -> Callback<()> {
    let session = props.session.clone();
    let query =
        store_report::mvcc::inside::Query { member: member.into(), ..subject.query(present) };
    let subject = Rc::new(subject.clone());
    let place = props.place;
    let set_mode = set_mode.clone();
    Callback::from(move |()| {
        if !session.can_leave_present() {
            return;
        }

        let times_us = subject.moments(session.state().moment().time_us);
        let visited = ByIdentity(Rc::new(RefCell::new(Vec::new())));
        let ask = Rc::new({
            let session = session.clone();
            let query = query.clone();
            let visited = visited.clone();
            move || {
                let visited = visited.clone();
                session.ask(query.clone(), move |report| visited.borrow_mut().push(report));
            }
        });
        session.request(Request::Visit { times_us, ask });
        set_mode.emit(Mode::Following { subject: Rc::clone(&subject), visited, place, step: 0 });
    })
}

/// Keeps the view and the lesson's walkthrough together. `begin` follows the newest request; it is
/// `None` while the view is loading.
#[hook]
fn use_walkthrough(
    props: &Props,
    is_following: bool,
    begin: Option<Callback<()>>,
    steps: Vec<draw::Step<()>>,
) {
    let session = props.session.clone();
    let has_begun = props.walkthrough.as_ref().map(|it| it.steps.is_some());
    use_effect_with((has_begun, is_following, begin.is_some(), steps), move |(.., steps)| {
        let send = |event| session.request(Request::Walkthrough(event));
        match has_begun {
            Some(false) if !is_following => begin.iter().for_each(|begin| begin.emit(())),
            Some(true) if !is_following => send(WalkthroughEvent::Show(None)),
            Some(_) if !steps.is_empty() => send(WalkthroughEvent::Steps(steps.clone())),
            _ => {}
        }
    });
}

/// A narrow pane scrolls to the part that a step is about, between the headline and the controls.
fn reveal_active_part(root: &NodeRef) -> Option<()> {
    let root = root.cast::<web_sys::Element>()?;
    let find = |css: &str| Some(root.query_selector(css).ok()??.get_bounding_client_rect());
    let part = find(".inside-disk .active:not([hidden])").or_else(|| find(".active"))?;
    let below = (part.bottom() - find(".inside-controls")?.top()).max(0.0);
    let scroller = root.parent_element()?;
    let offset = below.min(part.top() - find(".inside-head")?.bottom());
    scroller.set_scroll_top(scroller.scroll_top() + offset as i32);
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
    fn player(&self) -> Player {
        let mode = self.mode.clone();
        let step = if let Mode::Following { step, .. } = mode { Some(step) } else { None };
        let position = Position::among(self.steps, step);
        let on_command =
            self.set_mode.reform(move |command| match (mode.clone(), position.after(command)) {
                (Mode::Following { subject, visited, place, .. }, Some(step)) => {
                    Mode::Following { subject, visited, place, step }
                }
                _ => Mode::Present,
            });
        Player::new("inside", position, on_command)
    }

    /// It is the same element in every mode, so that it keeps the focus.
    fn primary_button(&self, player: &Player) -> Button {
        let Props { session, member, can_follow, can_start, .. } = self.props;
        let next = player.button(Command::Next);
        match self.mode {
            Mode::Following { .. } => next,
            _ if *can_start => Button {
                label: fill("Start {0}", &[member]).into(),
                testid: "inside-start".into(),
                is_available: true,
                command: None,
                onclick: session.callback(Request::Act(Action::Member {
                    kind: ProcessAction::Start,
                    member: member.clone(),
                })),
                ..next
            },
            _ => {
                let subject = self.offered.get(self.chosen).filter(|_| *can_follow);
                Button {
                    label: say("Follow"),
                    testid: "inside-follow".into(),
                    is_available: subject.is_some(),
                    onclick: subject.map(|it| self.follow_callback(it, member)).unwrap_or_default(),
                    ..next
                }
            }
        }
    }

    fn follow_callback(&self, subject: &Subject, member: &str) -> Callback<MouseEvent> {
        follow_callback(self.props, &self.set_mode, self.present, subject, member).reform(drop)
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
        let session = self.props.session.clone();
        let set_mode = self.set_mode.clone();
        let member = name.clone();
        let onclick = move |event| {
            let subjects = session.state().subjects.clone();
            session.request(Request::Subjects(Subjects { member: member.clone(), ..subjects }));
            match &follow {
                Some(follow) => follow.emit(event),
                None => set_mode.emit(Mode::Present),
            }
        };
        button("inside-member", name)
            .key(name.clone())
            .pressed(*name == self.props.member)
            .with("translate", "no")
            .on_click(onclick)
    }

    fn render_choice(&self) -> Html {
        let times: Vec<Micros> = self.offered.iter().map(|it| it.time_us).collect();
        let choice = self.choice.clone();
        let onchange = move |event: Event| {
            let at = event.target_unchecked_into::<HtmlSelectElement>().selected_index();
            choice.set(times.get(at as usize).map(|time_us| (*time_us, times[0])));
        };
        let option = |(at, subject): (usize, &Subject)| {
            html! { <option selected={at == self.chosen}>{ &subject.label }</option> }
        };
        // The key resets the browser's own selection when a newer subject appears.
        html! {
            <select
                key={self.offered.first().map_or(0, |it| it.time_us)}
                translate="no"
                aria-label={say("Request to follow")}
                data-testid="inside-subject"
                {onchange}
            >
                { for self.offered.iter().enumerate().map(option) }
            </select>
        }
    }

    fn cut_callback(&self, subject: &Subject, step: &Step) -> Callback<MouseEvent> {
        let cut = subject.power_cut(step, &self.reports[step.picture.report]);
        let member = self.props.member.clone();
        let parent = self.props.place.0;
        let set_mode = self.set_mode.clone();
        let session = self.props.session.clone();
        Callback::from(move |_| {
            if !session.can_leave_present() {
                return;
            }

            let kill = Action::Member { kind: ProcessAction::Kill, member: member.clone() };
            let fork = session.state().fork_with_action(cut.time_us, kill);
            let branch = session.state().branches.all.len();
            session.request(Request::OpenBranch { branch: fork, plays: true });
            set_mode.emit(Mode::AfterCut {
                cut: cut.clone(),
                member: member.clone(),
                branch,
                parent,
            });
        })
    }

    fn render(&self) -> Html {
        let Props { session, member, can_follow, can_start, .. } = self.props;
        let player = self.player();
        let mut buttons = match self.props.walkthrough {
            Some(_) => vec![Html::default(); 2],
            None => {
                vec![player.button(Command::Back).render(), self.primary_button(&player).render()]
            }
        };
        // An empty node keeps the other buttons in their places.
        buttons.push(
            player
                .position
                .step
                .map(|_| player.button(Command::Close).render())
                .unwrap_or_default(),
        );
        let rest = match self.mode {
            Mode::Following { subject, step, .. } => html! {
                <>
                    <span
                        class="chip accent"
                        hidden={self.steps.is_empty()}
                        data-testid="inside-step"
                    >
                        { player.position.replay_label() }
                    </span>
                    { button("inside-cut", fill("Cut {0}'s power", &[member])).class("danger")
                        .title(say("Opens a branch of the timeline at this moment"))
                        .hidden(self.steps.is_empty())
                        .on_click(self.steps.get(*step).map(|step| self.cut_callback(subject, step))) }
                </>
            },
            &Mode::AfterCut { parent, .. } => {
                let session = session.clone();
                let undo = Callback::from(move |_| {
                    let moment = session.state().branch_log(parent).end();
                    session.request(Request::Seek(SeekTarget {
                        branch: parent,
                        moment,
                        plays: true,
                    }));
                });
                button("inside-undo", say("Undo the power cut")).on_click(undo)
            }
            Mode::Present => html! {},
        };
        let has_choice = *can_follow
            && !can_start
            && !self.offered.is_empty()
            && !matches!(self.mode, Mode::Following { .. });
        html! {
            <div class="inside-controls">
                { player.render("", &buttons) }
                { render_tools(&["Follow"], render_if(has_choice, || self.render_choice())) }
                { rest }
                { render_tools(&["Defragment"], html! {
                    <span class="inside-members" role="group" aria-label={say("Member")}>
                        { for self.props.names.iter().map(|it| self.render_member(it)) }
                    </span>
                }) }
            </div>
        }
    }
}

//! The workbench: the shown session, its terminals and the page around them. It is all of the page's
//! state that an activity sees besides its own. Pure.

pub(crate) mod commands;
pub(crate) mod consoles;
pub(crate) mod editor;
pub(crate) mod layout;
pub(crate) mod library;
mod messages;
pub(crate) mod page;
pub(crate) mod replayed;
pub(crate) mod settings;
pub(crate) mod sights;
pub(crate) mod terminal;

use crate::session::branches::BranchEvent;
use crate::session::diagram::WalkthroughEvent;
use crate::session::params::Params;
use crate::session::replay::ReplayEvent;
use crate::session::state::SessionState;
use crate::session::timeline::TimelineEvent;
use crate::views::Tab;
use crate::widgets::ByIdentity;
use frame::{FromLab, Measurement};
use layout::{AddedControls, Layout, Pane};
use page::{Dialog, PageEvent, PageState};
use std::rc::Rc;
use terminal::{TerminalEvent, TerminalState};

/// The shown session, and the page. Cloning is cheap, because the parts are shared.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Workbench {
    pub(crate) session: SessionState,
    pub(crate) terminal: TerminalState,
    /// The pane that fills a large screen, if any.
    pub(crate) maximised: Option<Pane>,
    /// The user's choice, which overrides the activity's.
    pub(crate) chosen_layout: Option<Layout>,
    /// The user has chosen `/registry` in a cluster without Kubernetes.
    pub(crate) has_chosen_registry: bool,
    /// The controls that the user has asked for, although the step does not need them.
    pub(crate) added_controls: AddedControls,
    pub(crate) benchmark: BenchmarkState,
    pub(crate) sights: Rc<Vec<sights::Sight>>,
    /// It moves on to the next session that the page shows.
    pub(crate) page: PageState,
}

/// The state of the benchmark in the `WhatIsReal` dialog.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum BenchmarkState {
    #[default]
    Idle,
    Running,
    Done(Measurement),
    Failed(String),
}

/// An event that changes the state.
#[derive(Clone, Debug)]
pub(crate) enum Event {
    Page(PageEvent),
    Terminal(TerminalEvent),
    FromLab(FromLab),
    Branches(BranchEvent),
    Timeline(TimelineEvent),

    /// Shows the board of manual mode, or the diagram.
    ChooseBoard(bool),
    /// A lesson step begins, without the selection and the replay of the previous one.
    StepChanged,
    CloseExplanation,
    /// Sets or clears a lesson step's filter for the keys.
    KeyPrefix(Option<String>),
    Params(Rc<Params>),
    Select(Option<String>),
    Show(Pane),
    Maximise(Option<Pane>),
    Tab(Option<Tab>),
    /// Shows the `/registry` tab of a cluster without Kubernetes, until another tab is chosen.
    OfferRegistry,
    Layout(Layout),
    AddControls(AddedControls),
    Benchmark(BenchmarkState),
    Replay(ReplayEvent),
    Fatal(String),
}

impl Workbench {
    pub(crate) fn new(params: Params) -> Workbench {
        let mut workbench = Workbench {
            page: PageState::new(&params),
            session: SessionState::new(params),
            terminal: TerminalState::default(),
            maximised: None,
            chosen_layout: None,
            has_chosen_registry: false,
            added_controls: AddedControls::default(),
            benchmark: BenchmarkState::Idle,
            sights: Rc::default(),
        };
        workbench.rename_consoles();
        workbench
    }

    /// The one way in which the state changes.
    pub(crate) fn reduce(&mut self, event: impl Into<Event>) {
        self.apply(event.into());
    }

    fn apply(&mut self, event: Event) {
        match event {
            Event::Page(event) => self.page.reduce(event),
            Event::Terminal(event) => self.reduce_terminal(event),
            Event::FromLab(message) => self.receive(message),
            Event::Branches(event) => self.session.reduce_branches(event),
            Event::Timeline(event) => {
                self.maximised.take_if(|_| matches!(event, TimelineEvent::Compare(_)));
                self.session.reduce_timeline(event);
            }
            Event::ChooseBoard(is_chosen) => self.session.board.is_chosen = Some(is_chosen),
            Event::StepChanged => {
                (self.session.diagram.selected, self.session.diagram.replays) = Default::default();
                self.session.diagram.close_explanation();
            }
            Event::AddControls(controls) => self.added_controls = controls,
            Event::CloseExplanation => self.session.diagram.close_explanation(),
            Event::KeyPrefix(prefix) => {
                self.session.subjects.key_prefix = prefix.map(|it| ByIdentity(it.into()))
            }
            Event::Params(params) => self.session.params = params,
            Event::Select(name) => {
                if name.is_some() {
                    self.session.diagram.replays.stop_awaiting();
                }
                self.session.diagram.selected = name;
            }
            Event::Show(pane) => {
                if pane != Pane::Cluster && self.has_small_screen() {
                    self.session.diagram.reduce_walkthrough(WalkthroughEvent::Show(None));
                }
                self.page.pane = pane;
                self.page.library = Rc::new(self.page.library.to_closed());
                self.maximised = self.maximised.filter(|maximised| *maximised == pane);
            }
            Event::Maximise(pane) => self.maximised = pane,
            Event::Layout(layout) => (self.chosen_layout, self.maximised) = (Some(layout), None),

            Event::Tab(tab) => self.switch_tab(tab),
            Event::OfferRegistry => (self.page.tab, self.has_chosen_registry) = (None, true),
            Event::Benchmark(measure) => self.benchmark = measure,
            Event::Replay(event) => {
                if matches!(event, ReplayEvent::UserActed) {
                    self.session.diagram.close_explanation();
                }
                self.session.diagram.replays.reduce(
                    event,
                    &self.session.frame,
                    self.page.reduced_motion,
                );
            }
            Event::Fatal(text) => self.session.fatal = Some(text),
        }
    }

    fn switch_tab(&mut self, tab: Option<Tab>) {
        (self.page.tab, self.has_chosen_registry) = (tab, false);
        self.session.subjects.is_scripted = false;
        self.session.diagram.walkthrough.take_if(|it| it.is_inside && tab != Some(Tab::Inside));
        if let (Some(Tab::Inside), Some(name)) = (tab, &self.session.diagram.selected) {
            self.session.subjects.member.clone_from(name);
        } else if let (Some(Tab::Connections), Some(name)) = (tab, &self.session.diagram.selected) {
            self.session.subjects.machine.clone_from(name);
        }
    }

    /// Whether completion is enabled in the settings and allowed by the URL.
    pub(crate) fn is_completion_enabled(&self) -> bool {
        self.page.settings.completion && self.session.params.completion
    }

    /// A dialog is open, and owns the keys.
    pub(crate) fn has_open_dialog(&self) -> bool {
        self.page.dialog != Dialog::None
    }

    /// Whether heartbeats should not be animated.
    pub(crate) fn should_skip_animation(&self) -> bool {
        self.page.reduced_motion || self.page.is_idle
    }
}

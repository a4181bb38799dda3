//! The page's state and its reducer. Pure, no DOM.

mod messages;

use crate::activity::Activities;
use crate::branches::{BranchEvent, Branches, PendingSeek};
use crate::cheat_sheet::CheatSheetState;
use crate::console::Console;
use crate::consoles::Consoles;
use crate::drill::DrillState;
use crate::keyspace::{KeysEvent, Keyspace};
use crate::layout::{Layout, Pane, Tab, View};
use crate::lesson::LearningState;
use crate::library::Library;
use crate::line_editor::History;
use crate::open_files::OpenFiles;
use crate::params::Params;
use crate::replay::{ReplayEvent, ReplayState};
use crate::settings::Settings;
use crate::timeline::{Timeline, TimelineEvent};
use draw::texts;
use frame::{Completion, Frame, FromLab, KeyQueryRange, Measurement, RECOMMENDED_PROFILE, Speed};
use std::rc::Rc;

/// Everything that components read. Cloning is cheap: the parts are shared.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    pub(crate) params: Rc<Params>,
    pub(crate) frame: Rc<Frame>,
    /// The frame to draw. With reduced motion it is only updated in steps.
    pub(crate) shown_frame: Rc<Frame>,
    /// Like `shown_frame`, but only updated when more than the timing has changed.
    pub(crate) stable_frame: Rc<Frame>,
    pub(crate) reduced_motion: bool,
    /// The page is idle: there has been no user input for a while.
    pub(crate) is_idle: bool,
    /// False until the first frame.
    pub(crate) started: bool,
    /// The cluster is running.
    pub(crate) ready: bool,
    pub(crate) console: Rc<Console>,
    pub(crate) consoles: Consoles,
    pub(crate) history: Rc<History>,
    /// Lines kept out of the history for now, since a command may read them, as with a password.
    pub(crate) pending_history: Vec<(u64, String)>,
    pub(crate) settings: Settings,
    /// The latest completion response, with its call id.
    pub(crate) completion_reply: Option<Rc<(u64, Completion)>>,
    /// The last text inserted into the input line from elsewhere, with a sequence number.
    pub(crate) insert: Option<Rc<(u64, String)>>,
    /// Files that programs have opened in the editor.
    pub(crate) open_files: Rc<OpenFiles>,
    pub(crate) cheat_sheet: Rc<CheatSheetState>,
    pub(crate) timeline: Timeline,
    pub(crate) branches: Rc<Branches>,
    pub(crate) seeking: Option<PendingSeek>,
    /// A recorded session is about to replace this one.
    pub(crate) is_opening: bool,
    /// The number of seeks that have arrived. Anything derived from earlier frames is then stale.
    pub(crate) seek_count: u32,
    pub(crate) replays: ReplayState,
    pub(crate) selected: Option<String>,
    /// The pane that a small screen shows.
    pub(crate) pane: Pane,
    /// The pane that fills a large screen, if any.
    pub(crate) maximised: Option<Pane>,
    /// The open detail tab.
    pub(crate) tab: Option<Tab>,
    /// See [`State::layout`].
    pub(crate) chosen_layout: Option<Layout>,
    /// See [`State::view`].
    pub(crate) chosen_view: View,
    pub(crate) keepalives: bool,
    pub(crate) hides_heartbeats: bool,
    /// Presenter mode is on.
    pub(crate) is_presenting: bool,
    pub(crate) dialog: Dialog,
    pub(crate) benchmark: BenchmarkState,
    /// Dismissible warnings for the banner.
    pub(crate) notices: Rc<Vec<String>>,
    pub(crate) fatal: Option<String>,
    /// The text of the diagram's live region.
    pub(crate) diagram_announcement: String,
    /// For the live region of the console.
    pub(crate) console_announcement: String,
    pub(crate) activities: Activities,
    pub(crate) library: Rc<Library>,
    pub(crate) keyspace: Rc<Keyspace>,
    pub(crate) control_plane: crate::control_plane::Replies,
    pub(crate) key_history: crate::key_history::KeyHistory,
    /// The newest encoded data of the Metrics tab.
    pub(crate) metrics: Rc<Vec<u8>>,
    /// The newest encoded data of the sequence diagram.
    pub(crate) sequence: Rc<Vec<u8>>,
    /// The second wasm module has loaded.
    pub(crate) has_second_module: bool,
    /// The size of the diagram's pane, in pixels.
    pub(crate) size: (f64, f64),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Dialog {
    #[default]
    None,
    WhatIsReal,
    Elections,
    Help,
    CheatSheet,
    Snapshot,
    Start,
    Share,
    ExamResult,
    Assign,
    Assignment,
    Results,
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
    FromLab(FromLab),
    /// A line went to the conductor.
    LineSent {
        call: u64,
        host: String,
        line: String,
    },
    /// An upload to this terminal has begun.
    Uploading {
        call: u64,
        host: String,
        name: String,
    },
    /// A click's action went to the conductor.
    ActionSent {
        call: u64,
        line: String,
    },
    Interrupted {
        typed: String,
    },
    /// The settings and history saved by earlier visits.
    SettingsLoaded(Settings, History),
    Settings(Settings),
    /// Puts a text into the console's line.
    Insert(String),
    /// The editor with this id was closed in that terminal.
    EditorClosed(String, u64),
    Branches(BranchEvent),
    Opening(bool),
    Timeline(TimelineEvent),
    CheatSheet(CheatSheetState),
    Drill(DrillState),
    Learning(Box<LearningState>),
    /// A lesson step begins, without the selection and the replay of the previous one.
    StepChanged,
    Library(Library),
    Keys(KeysEvent),
    /// A key query was sent: its call id, its ranges and the wall time in milliseconds.
    KeyQuerySent(u64, Vec<KeyQueryRange>, f64),
    Params(Params),
    /// For the live region of the console.
    Announce(String),
    ClearConsole,
    ClearTerminals,
    /// Switches to the console of this host.
    SwitchConsole(String),
    Select(Option<String>),
    Show(Pane),
    Maximise(Option<Pane>),
    Tab(Option<Tab>),
    /// Sets the History tab's filter.
    HistoryPrefix(String),
    Layout(Layout),
    View(View),
    Keepalives(bool),
    Heartbeats(bool),
    Present(bool),
    Open(Dialog),
    Benchmark(BenchmarkState),
    Replay(ReplayEvent),
    Dismiss(usize),
    Notice(String),
    Fatal(String),
    Resized(f64, f64),
    ReducedMotion(bool),
    Idle(bool),
    /// The second wasm module has loaded.
    SecondModuleLoaded,
}

/// The host whose console the page shows.
pub(crate) const HOST: &str = "client";

impl State {
    pub(crate) fn new(params: Params) -> State {
        let mut frame = Frame {
            seed: params.options.seed,
            profile: params.options.profile.clone(),
            ..draw::placeholder_frame(params.options.members)
        };
        // A scene's script is echoed on this host before the first frame arrives.
        if let (Some(host), Some(machine)) =
            (frame.hosts.first_mut(), params.options.machines.first())
        {
            host.name.clone_from(&machine.name);
        }
        let frame = Rc::new(frame);
        State {
            shown_frame: Rc::clone(&frame),
            stable_frame: Rc::clone(&frame),
            frame,
            reduced_motion: false,
            is_idle: false,
            notices: Rc::new(params.warnings.clone()),
            branches: Rc::new(Branches::new(&params.options)),
            seeking: None,
            is_opening: false,
            seek_count: 0,
            params: Rc::new(params),
            started: false,
            ready: false,
            console: Rc::default(),
            consoles: Consoles::default(),
            history: Rc::default(),
            pending_history: Vec::new(),
            settings: Settings::default(),
            completion_reply: None,
            insert: None,
            open_files: Rc::default(),
            cheat_sheet: Rc::default(),
            timeline: Timeline::default(),
            replays: ReplayState::default(),
            selected: None,
            pane: Pane::default(),
            maximised: None,
            tab: None,
            chosen_layout: None,
            chosen_view: View::default(),
            keepalives: false,
            hides_heartbeats: false,
            is_presenting: false,
            dialog: Dialog::None,
            benchmark: BenchmarkState::Idle,
            fatal: None,
            diagram_announcement: String::new(),
            console_announcement: String::new(),
            activities: Activities::default(),
            library: Rc::default(),
            keyspace: Rc::default(),
            control_plane: Rc::default(),
            key_history: Default::default(),
            metrics: Rc::default(),
            sequence: Rc::default(),
            has_second_module: false,
            size: (740.0, 400.0),
        }
    }

    /// This session's state, with the page-wide fields taken from `other`.
    pub(crate) fn with_page_state(self, other: &State) -> State {
        State {
            reduced_motion: other.reduced_motion,
            is_idle: other.is_idle,
            history: Rc::clone(&other.history),
            settings: other.settings,
            insert: other.insert.clone(),
            cheat_sheet: Rc::clone(&other.cheat_sheet),
            pane: other.pane,
            tab: other.tab,
            keepalives: other.keepalives,
            hides_heartbeats: other.hides_heartbeats,
            chosen_view: other.chosen_view,
            is_presenting: other.is_presenting,
            dialog: other.dialog,
            notices: Rc::clone(&other.notices),
            activities: other.activities.clone(),
            library: Rc::new(other.library.to_closed()),
            keyspace: Rc::new(other.keyspace.without_results()),
            has_second_module: other.has_second_module,
            size: other.size,
            ..self
        }
    }

    /// Whether to offer the newest release: none was chosen here or in the URL, and no lesson or
    /// drill is open.
    pub(crate) fn should_offer_release(&self) -> bool {
        let is_busy = self.activities.drill.open || self.activities.learning.open;
        let is_newest = self.params.options.profile == RECOMMENDED_PROFILE;
        self.params.is_bare && self.settings.profile.is_none() && !is_busy && !is_newest
    }

    /// Whether to load the second module: start-up is over, or the user opened something that needs
    /// it.
    pub(crate) fn needs_second_module(&self) -> bool {
        let has_opened =
            self.has_open_dialog() || self.activities.drill.open || self.activities.learning.open;
        self.ready
            || has_opened
            || self.library.open
            || self.params.assignment.is_some()
            || self.tab.is_some()
            || self.params.options.kubernetes
            || self.params.is_attached
    }

    /// The one way in which the state changes.
    pub(crate) fn reduce(&mut self, event: Event) {
        match event {
            Event::FromLab(message) => self.receive(message),
            Event::LineSent { call, host, line } => {
                let prompt = self.shell_prompt(&host);
                self.add_to_history(call, &line);
                self.replays.freeze(&self.shown_frame);
                self.console_for_host(&host).add_line(call, prompt, line);
            }
            Event::Uploading { call, host, name } => {
                let prompt = self.shell_prompt(&host);
                self.console_for_host(&host).add_upload(call, prompt, &name);
            }
            Event::ActionSent { call, line } => {
                let prompt = self.shell_prompt(&self.consoles.host);
                Rc::make_mut(&mut self.console).echo_action(call, prompt, line);
            }
            Event::Interrupted { typed } => {
                let prompt = self.line_prompt(&self.consoles.host);
                Rc::make_mut(&mut self.console).show_interrupt(prompt, &typed);
            }
            Event::SettingsLoaded(settings, history) => {
                self.settings = settings;
                self.history = Rc::new(history);
            }
            Event::Settings(settings) => self.settings = settings,
            Event::Insert(text) => {
                let number = self.insert.as_ref().map_or(1, |last| last.0 + 1);
                self.insert = Some(Rc::new((number, text)));
                self.dialog = Dialog::None;
                self.reduce(Event::Show(Pane::Console));
            }
            Event::EditorClosed(host, edit) => {
                Rc::make_mut(&mut self.open_files).close(&host, edit)
            }
            Event::Branches(event) => self.reduce_branches(event),
            Event::Opening(on) => self.is_opening = on,
            Event::Timeline(event) => self.reduce_timeline(event),
            Event::CheatSheet(cheats) => self.cheat_sheet = Rc::new(cheats),
            Event::Drill(drill) => self.activities.drill = Rc::new(drill),
            Event::Learning(learning) => self.activities.learning = Rc::new(*learning),
            Event::StepChanged => (self.selected, self.replays) = Default::default(),
            Event::Library(library) => self.library = Rc::new(library),
            Event::Keys(event) => Rc::make_mut(&mut self.keyspace).reduce(event),
            Event::KeyQuerySent(call, question, now_ms) => {
                Rc::make_mut(&mut self.keyspace).record_query(call, question, &self.frame, now_ms);
            }
            Event::Params(params) => self.params = Rc::new(params),
            Event::Announce(text) => self.console_announcement = text,
            Event::ClearConsole => Rc::make_mut(&mut self.console).clear(),
            Event::ClearTerminals => self.clear_terminals(),
            Event::SwitchConsole(host) => self.switch_console(&host),
            Event::Select(name) => self.selected = name,
            Event::Show(pane) => {
                self.pane = pane;
                self.library = Rc::new(self.library.to_closed());
                self.maximised = self.maximised.filter(|maximised| *maximised == pane);
            }
            Event::Maximise(pane) => self.maximised = pane,
            Event::Layout(layout) => (self.chosen_layout, self.maximised) = (Some(layout), None),
            Event::View(view) => self.chosen_view = view,
            Event::HistoryPrefix(prefix) => self.key_history.prefix = prefix.into(),
            Event::Tab(tab) => self.switch_tab(tab),
            Event::Keepalives(on) => self.keepalives = on,
            Event::Heartbeats(on) => self.hides_heartbeats = !on,
            Event::Present(on) => self.is_presenting = on,
            Event::Open(dialog) => self.dialog = dialog,
            Event::Benchmark(measure) => self.benchmark = measure,
            Event::Replay(event) => {
                self.replays.reduce(event, &self.frame, self.reduced_motion);
            }
            Event::Dismiss(index) if index < self.notices.len() => {
                Rc::make_mut(&mut self.notices).remove(index);
            }
            Event::Dismiss(_) => {}
            Event::Notice(text) => Rc::make_mut(&mut self.notices).push(text),
            Event::Fatal(text) => self.fatal = Some(text),
            Event::Resized(width, height) => {
                self.size = (width, height);
                // A new `Rc` makes the key panel re-render and measure its rows again.
                self.keyspace = Rc::new((*self.keyspace).clone());
            }
            Event::ReducedMotion(on) => self.reduced_motion = on,
            Event::Idle(on) => self.is_idle = on,
            Event::SecondModuleLoaded => self.has_second_module = true,
        }
    }

    fn switch_tab(&mut self, tab: Option<Tab>) {
        self.tab = tab;
        let shows_keys = tab == Some(Tab::Keys);
        if self.keyspace.is_shown != shows_keys {
            Rc::make_mut(&mut self.keyspace).reduce(KeysEvent::Shown(shows_keys));
        }
    }

    /// Whether completion is enabled in the settings and allowed by the URL.
    pub(crate) fn is_completion_enabled(&self) -> bool {
        self.settings.completion && self.params.completion
    }

    /// A dialog is open, and owns the keys.
    pub(crate) fn has_open_dialog(&self) -> bool {
        self.dialog != Dialog::None
    }

    /// Whether a scene's setup commands are still running.
    pub(crate) fn is_setting_up_scene(&self) -> bool {
        !self.ready && self.params.scene.as_ref().is_some_and(|scene| !scene.script.is_empty())
    }

    /// Whether heartbeats should not be animated.
    pub(crate) fn should_skip_animation(&self) -> bool {
        self.reduced_motion || self.is_idle
    }
}

/// The speeds that the page offers, with their labels.
pub(crate) const SPEEDS: [(&str, Speed); 6] = texts([
    ("1/100", Speed::Ppm(10_000)),
    ("1/20", Speed::Ppm(50_000)),
    ("1", Speed::Ppm(1_000_000)),
    ("5", Speed::Ppm(5_000_000)),
    ("max", Speed::Max),
    ("auto", Speed::Auto),
]);

#[cfg(test)]
mod tests {
    use super::*;
    use frame::{CommandEnd, MemberView, Role, Status};

    fn state() -> State {
        State::new(crate::params::parse("?members=3"))
    }

    fn frame(leader: &str, held: bool) -> FromLab {
        let members = ["m1", "m2", "m3"].map(|name| MemberView {
            name: name.into(),
            status: Status::Running,
            role: if name == leader { Role::Leader } else { Role::Follower },
            term: 2,
            ..MemberView::default()
        });
        FromLab::Frame(Box::new(Frame { members: members.into(), held, ..Frame::default() }))
    }

    #[test]
    fn a_command_shows_its_output_and_its_status() {
        let mut state = state();
        let sent = Event::LineSent { call: 7, host: HOST.into(), line: "etcdctl get".into() };
        state.reduce(sent);
        let output = FromLab::Output { call: 7, stderr: true, text: "Error: ...\n".into() };
        state.reduce(Event::FromLab(output));
        state.reduce(Event::FromLab(FromLab::Done {
            call: 7,
            code: 128,
            output: String::new(),
            after: CommandEnd::default(),
        }));
        let block = &state.console.blocks[0];
        assert_eq!(block.prompt, "client:~$ ");
        assert_eq!((block.output.text().as_str(), block.exit_code), ("Error: ...\n", Some(128)));
        assert_eq!(state.console_announcement, "Error: ...\n exit 128");
    }

    fn send(state: &mut State, call: u64, line: &str) {
        state.reduce(Event::LineSent { call, host: HOST.into(), line: line.into() });
    }

    fn done_event(call: u64) -> Event {
        let after = CommandEnd { took_us: 14_000, leader: "m1".into(), ..CommandEnd::default() };
        Event::FromLab(FromLab::Done { call, code: 0, output: String::new(), after })
    }

    #[test]
    fn an_unfinished_line_changes_the_prompt_until_the_next() {
        let mut state = state();
        send(&mut state, 1, "echo 'one");
        assert_eq!(state.line_prompt(HOST), "");
        state.reduce(Event::FromLab(FromLab::Unfinished { call: 1 }));
        assert_eq!(state.line_prompt(HOST), "> ");
        send(&mut state, 2, "two'");
        assert_eq!(state.line_prompt(HOST), "");
        state.reduce(done_event(2));
        assert_eq!(state.line_prompt(HOST), "client:~$ ");
        let block = &state.console.blocks[0];
        assert_eq!(block.after.as_ref().map(|a| a.leader.as_str()), Some("m1"));
        assert_eq!(
            (state.history.nth_newest(2), state.history.nth_newest(1)),
            (Some("echo 'one"), Some("two'"))
        );
    }

    #[test]
    fn input_read_by_a_command_stays_out_of_the_history() {
        let mut state = state();
        send(&mut state, 1, "etcdctl user add root");
        send(&mut state, 2, "secret");
        send(&mut state, 3, "echo next");
        state.reduce(Event::FromLab(FromLab::Taken { call: 2, by: 1 }));
        state.reduce(done_event(1));
        state.reduce(done_event(3));
        let history = [state.history.nth_newest(2), state.history.nth_newest(1)];
        assert_eq!(history, [Some("etcdctl user add root"), Some("echo next")]);
        assert_eq!(state.history.len(), 2);
    }

    #[test]
    fn the_second_module_loads_when_ready_or_on_demand() {
        for (event, wanted) in [
            (Event::FromLab(FromLab::Ready), true),
            (Event::Open(Dialog::Help), true),
            (Event::Tab(Some(Tab::Log)), true),
            (Event::Select(Some("m1".into())), false),
        ] {
            let mut state = state();
            assert!(!state.needs_second_module());
            state.reduce(event.clone());
            assert_eq!(state.needs_second_module(), wanted, "{event:?}");
        }
    }

    #[test]
    fn the_newest_release_is_offered_when_an_older_one_runs() {
        for (profile, offered) in [("3.4", true), (RECOMMENDED_PROFILE, false)] {
            let mut params = crate::params::parse("");
            params.options.profile = profile.into();
            // Offered from the start, so that the layout does not shift once the cluster runs.
            assert_eq!(State::new(params).should_offer_release(), offered, "{profile}");
        }
    }

    #[test]
    fn tips_are_announced_only_when_enabled() {
        for (shows_tips, is_announced) in [(true, true), (false, false)] {
            let mut state = state();
            state.reduce(Event::Settings(Settings { shows_tips, ..Settings::default() }));
            send(&mut state, 1, "etcdctl gte a");
            let text = "Did you mean get?".to_string();
            state.reduce(Event::FromLab(FromLab::Hint { call: 1, text }));
            state.reduce(done_event(1));
            assert_eq!(
                state.console_announcement.contains("Tip: Did you mean"),
                is_announced,
                "{}",
                state.console_announcement
            );
            assert_eq!(state.console.blocks[0].tips, ["Did you mean get?"]);
        }
    }

    #[test]
    fn the_url_disables_completion_regardless_of_settings() {
        for (search, remembered, on) in
            [("", true, true), ("", false, false), ("?completion=0", true, false)]
        {
            let mut state = State::new(crate::params::parse(search));
            let settings = Settings { completion: remembered, ..Settings::default() };
            state.reduce(Event::SettingsLoaded(settings, History::default()));
            assert_eq!(state.is_completion_enabled(), on, "{search} {remembered}");
        }
    }

    #[test]
    fn a_rejected_action_prints_its_error() {
        let mut state = state();
        state.reduce(Event::ActionSent { call: 1, line: "lab wipe m1".into() });
        let refused = FromLab::Acted { call: 1, result: Err("m1 is running".into()) };
        state.reduce(Event::FromLab(refused));
        let block = &state.console.blocks[0];
        assert_eq!(
            (block.output.text().as_str(), block.exit_code),
            ("lab: m1 is running\n", Some(1))
        );
    }

    #[test]
    fn a_new_leader_is_announced_once() {
        let mut state = state();
        state.reduce(Event::FromLab(frame("m1", false)));
        assert_eq!(state.diagram_announcement, "The cluster is running.");
        state.reduce(Event::FromLab(frame("m2", false)));
        assert!(
            state.diagram_announcement.contains("m2 is the leader (term 2)"),
            "{}",
            state.diagram_announcement
        );
        let announcement = std::mem::take(&mut state.diagram_announcement);
        state.reduce(Event::FromLab(frame("m2", false)));
        assert_eq!(state.diagram_announcement, "", "{announcement}");
    }

    #[test]
    fn reduced_motion_updates_in_steps_and_on_every_announcement() {
        let mut state = state();
        state.reduce(Event::ReducedMotion(true));
        let at = |time_us: u64, leader: &str| match frame(leader, false) {
            FromLab::Frame(frame) => {
                let frame = Frame { time_us, rate_us: 1_000_000, ..*frame };
                Event::FromLab(FromLab::Frame(Box::new(frame)))
            }
            other => panic!("no frame: {other:?}"),
        };
        for (time_us, leader, shown_us) in [
            (1_000_000, "m1", 1_000_000),
            (1_100_000, "m1", 1_000_000),
            (1_200_000, "m2", 1_200_000),
            (1_600_000, "m2", 1_200_000),
            (1_700_000, "m2", 1_700_000),
        ] {
            state.reduce(at(time_us, leader));
            assert_eq!(state.frame.time_us, time_us);
            assert_eq!(state.shown_frame.time_us, shown_us, "at {time_us}");
        }
    }

    #[test]
    fn the_selection_is_cleared_when_its_member_is_removed() {
        let mut state = state();
        state.reduce(Event::FromLab(frame("m1", false)));
        state.reduce(Event::Select(Some("m3".into())));
        state.reduce(Event::FromLab(frame("m1", false)));
        assert_eq!(state.selected.as_deref(), Some("m3"));
        state.reduce(Event::FromLab(FromLab::Frame(Box::default())));
        assert_eq!(state.selected, None);
    }
}

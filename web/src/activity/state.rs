//! The page's whole state: the workbench and the activity that owns its session, and what the app
//! needs to know of any activity. Pure.

use super::Activity;
use super::drill::DrillState;
use super::guide::setup::SetupProgress;
use super::guide::step::Phase;
use super::lesson::LessonState;
use super::link::Link;
use super::puzzle::update::PuzzleState;
use super::screen::{Replays, Tips};
use super::workbench::layout::Pane;
use super::workbench::page::PageState;
use super::workbench::{Event, Workbench};
use crate::session::params::Params;
use crate::session::replay::ReplayEvent;
use frame::FromLab;
use frame::session::Event::Arrived;
use std::rc::Rc;

/// Cloning is cheap, because the parts are shared.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    pub(crate) workbench: Workbench,
    pub(crate) activity: Activity,
}

impl std::ops::Deref for State {
    type Target = Workbench;

    fn deref(&self) -> &Workbench {
        &self.workbench
    }
}

impl std::ops::DerefMut for State {
    fn deref_mut(&mut self) -> &mut Workbench {
        &mut self.workbench
    }
}

impl State {
    /// A new playground.
    pub(crate) fn new(params: Params) -> State {
        State { workbench: Workbench::new(params), activity: Activity::Playground }
    }

    /// An activity that has yet to load what it needs, and to start its cluster.
    pub(crate) fn waiting(link: Link, params: &Params) -> State {
        let mut params = link.to_params(params);
        params.scene.take_if(|_| link != Link::Playground);
        let mut state = State::new(params);
        (state.activity, state.session.is_waiting) = (Activity::new(link), true);
        state
    }

    pub(crate) fn lesson(&self) -> Option<&Rc<LessonState>> {
        if let Activity::Lesson(lesson) = &self.activity { Some(lesson) } else { None }
    }

    pub(crate) fn drill(&self) -> Option<&Rc<DrillState>> {
        if let Activity::Drill(drill) = &self.activity { Some(drill) } else { None }
    }

    pub(crate) fn slides(&self) -> Option<&Rc<super::slides::Slides>> {
        if let Activity::Slides(slides) = &self.activity { Some(slides) } else { None }
    }

    pub(crate) fn puzzle(&self) -> Option<&PuzzleState> {
        if let Activity::Puzzle(puzzle) = &self.activity { Some(puzzle) } else { None }
    }

    /// The workbench's reducer, with the events that depend on the activity.
    pub(crate) fn reduce(&mut self, event: impl Into<Event>) {
        self.apply(event.into());
    }

    fn apply(&mut self, event: Event) {
        let filter = |tips: Tips, message| match message {
            FromLab::Hint { call, tip } => Some(FromLab::Hint { call, tip: tips.filter(tip)? }),
            message => Some(message),
        };
        let event = match event {
            Event::FromLab(hint @ FromLab::Hint { .. }) => {
                filter(self.screen().tips, hint).map(Event::FromLab)
            }
            Event::FromLab(FromLab::Session(Arrived(mut arrival))) => {
                let tips = self.screen().tips;
                arrival.transcript =
                    arrival.transcript.into_iter().filter_map(|it| filter(tips, it)).collect();
                Some(Event::FromLab(FromLab::Session(Arrived(arrival))))
            }
            done @ Event::FromLab(FromLab::Done { .. }) => {
                self.workbench.terminal.withheld = self.screen().withheld;
                Some(done)
            }
            Event::Replay(built @ ReplayEvent::Built(_)) => return self.begin_replay(built),
            event => Some(event),
        };
        event.into_iter().for_each(|event| self.workbench.reduce(event));
    }

    fn begin_replay(&mut self, built: ReplayEvent) {
        let replays = self.screen().replays;
        // A replay out of sight has no buttons.
        let is_unattended = replays != Replays::Wait || !self.shows_diagram();
        let is_hidden = self.session.diagram.question.is_some()
            || (replays == Replays::Skip && !self.session.diagram.replays.is_requested());

        if is_unattended {
            self.workbench.reduce(Event::Replay(ReplayEvent::Unattended));
        }
        self.workbench.reduce(Event::Replay(built));
        if is_hidden {
            self.workbench.reduce(Event::Replay(ReplayEvent::Stop));
        } else if self.page.is_presenting && self.session.diagram.replays.is_paused() {
            // A presenter may talk for a long time before the first Next.
            self.workbench.reduce(Event::Replay(ReplayEvent::Pause));
        }
    }

    /// This session's state, with the page's parts taken from the one that it replaces.
    pub(crate) fn with_page_state(mut self, other: &State) -> State {
        self.page = other.page.clone();
        if !self.activity.has_kind_of(&other.activity) {
            let PageState { pane, tab, is_presenting, .. } = &mut self.page;
            *is_presenting &= other.slides().is_none();
            tab.take_if(|_| other.slides().is_some());
            *pane = if *pane == Pane::Lesson { Pane::Cluster } else { *pane };
            tab.take_if(|_| other.drill().is_some_and(|it| it.link.is_in_set));
        }
        if self.activity.is_playground() && !self.session.is_waiting {
            self.workbench.page.drill_release = self.session.params.options.profile.clone();
        }
        self
    }

    /// Uncovers the panes, and shows the one in which the activity begins.
    pub(crate) fn show_activity(&mut self) {
        self.reduce(Event::Show(match self.activity {
            Activity::Lesson(_) => Pane::Lesson,
            Activity::Drill(_) => Pane::Console,
            _ => self.page.pane,
        }));
    }

    /// The parameters of the link that starts the activity.
    pub(crate) fn params(&self) -> Params {
        self.activity.link().to_params(&self.session.params)
    }

    /// Whether the session can go on after missing messages. Otherwise leaving it ends it.
    pub(crate) fn can_suspend(&self) -> bool {
        let is_at_rest = self.session.seeking.is_none();
        let is_able = match &self.activity {
            Activity::Playground | Activity::Puzzle(_) => true,
            Activity::Lesson(it) => is_at_rest && !it.run.is_recorded && !it.is_grading(),
            Activity::Drill(it) => is_at_rest && matches!(it.phase, Phase::Open | Phase::Passed),
            // Its link starts it again.
            Activity::Slides(_) => false,
        };
        is_able && !self.session.is_waiting && self.session.fatal.is_none()
    }

    /// Whether the session is the user's own: not that of slides, and not a copy for Show me.
    pub(crate) fn is_own_session(&self) -> bool {
        self.slides().is_none() && !self.is_showing_solution()
    }

    /// The cluster of a finished drill is not work.
    pub(crate) fn is_spent(&self) -> bool {
        self.drill().is_some_and(|it| it.is_over())
    }

    pub(crate) fn is_exam(&self) -> bool {
        self.lesson().is_some_and(|it| it.category() == lesson_data::library::Category::Exams)
    }

    pub(crate) fn is_showing_solution(&self) -> bool {
        self.lesson().is_some_and(|it| it.demo_run.is_some())
    }

    /// The progress of the running set-up, if there is one.
    pub(crate) fn setup_progress(&self) -> Option<SetupProgress> {
        let session = &self.session;
        match &self.activity {
            _ if session.fatal.is_some() => None,
            Activity::Lesson(lesson) => lesson.setup_progress(session.ready),
            Activity::Slides(slides) => slides.setup_progress(),
            Activity::Drill(drill) if drill.phase == Phase::Preparing => {
                let done = usize::from(!session.is_waiting) + usize::from(session.ready);
                Some(SetupProgress { stage: 1, stages: 1, done, total: 3 })
            }
            _ => None,
        }
    }

    /// Whether the activity plays lines at full speed, and reacts to each frame.
    pub(crate) fn wants_lock_step(&self) -> bool {
        match &self.activity {
            Activity::Lesson(lesson) => lesson.active_run().is_fast,
            Activity::Drill(drill) => drill.setup_call.is_some(),
            Activity::Slides(slides) => slides.wants_lock_step(),
            _ => false,
        }
    }

    /// Whether the activity is entering commands. Besides a set-up, that covers the short start of
    /// each step and the solution that "Show me" plays.
    pub(crate) fn is_scripted(&self) -> bool {
        let is_playing = self.lesson().is_some_and(|lesson| {
            let run = lesson.active_run();
            run.phase == Phase::Preparing || (lesson.demo_run.is_some() && run.is_playing())
        });
        self.setup_progress().is_some() || (is_playing && self.session.fatal.is_none())
    }

    /// Whether the activity waits for a recorded command, which takes as long as the recording says.
    pub(crate) fn is_playing_script(&self) -> bool {
        self.lesson().is_some_and(|it| it.active_run().is_playing_script())
    }

    /// The commands of a script that wait for their time.
    pub(crate) fn waiting_script_lines(&self) -> Vec<String> {
        self.lesson().map(|it| it.waiting_script_lines()).unwrap_or_default()
    }

    /// Whether the activity enters this line itself, at its recorded time.
    pub(crate) fn is_next_in_script(&self, line: &str) -> bool {
        self.lesson().is_some_and(|it| it.is_next_in_script(self, line))
    }

    /// Whether the activity has paused time, and lets it run again itself.
    pub(crate) fn holds_time(&self) -> bool {
        self.lesson().is_some_and(|it| it.active_run().is_holding)
    }

    /// The whiteboard is drawn from its own moves, whatever its session is doing.
    pub(crate) fn waits_for_seeks(&self) -> bool {
        self.puzzle().is_none_or(|it| !it.is_teachers())
    }

    /// Whether an empty line leads on, because no command wants it.
    pub(crate) fn takes_empty_line(&self) -> bool {
        let is_reading = self.session.frame.hosts.iter().any(|host| host.reading);
        self.drill().is_some_and(|it| it.link.is_in_set && it.phase == Phase::Passed)
            && !is_reading
            && !self.terminal.console.is_continuing()
    }

    /// The goals of the activity's steps, by id.
    pub(crate) fn step_goals(&self) -> Vec<(String, host_query::Step)> {
        let drill = self.drill().and_then(|it| it.drill.as_ref());
        let lesson = self.lesson().and_then(|it| it.lesson.as_ref());
        let steps = lesson.into_iter().flat_map(|it| &it.steps).map(|it| (&it.id, &it.step));
        let all = steps.chain(drill.map(|it| (&it.id, &it.step)));
        all.map(|(id, step)| (id.clone(), step.clone())).collect()
    }

    /// The activity's tasks, solutions and checks. A password in them is no secret.
    pub(crate) fn task_texts(&self) -> Vec<&str> {
        let mut texts = Vec::new();
        let mut steps = Vec::new();
        if let Some(drill) = self.drill().and_then(|it| it.drill.as_ref()) {
            texts.extend([drill.task.as_str(), &drill.solution]);
            steps.push(&drill.step);
        }
        for step in self.lesson().iter().flat_map(|it| &it.lesson).flat_map(|it| &it.steps) {
            texts.extend(step.solution.iter().map(String::as_str));
            steps.push(&step.step);
        }
        texts.extend(self.slides().iter().flat_map(|it| it.commands()));
        texts.extend(steps.iter().flat_map(|it| &it.goals).map(|goal| goal.check.as_str()));
        texts
    }

    /// Whether the page greets a new visitor, or leads a learner to the next lesson.
    pub(crate) fn shows_welcome(&self) -> bool {
        let learner = &self.page.learner;
        let is_busy = !self.activity.is_playground()
            || self.session.is_manual()
            || learner.classroom.active.is_some()
            || self.shows_demonstration_editor()
            || self.session.params.scene.is_some();
        let is_wanted = self.session.params.is_front_page || !learner.progress.is_empty();
        is_wanted
            && !is_busy
            && !self.session.params.is_attached
            && !learner.progress.is_welcome_dismissed
    }

    /// Whether to load the second module: start-up is over, or the user opened something that needs
    /// it.
    pub(crate) fn needs_second_module(&self) -> bool {
        self.session.ready
            || self.has_open_dialog()
            || !self.activity.is_playground()
            || self.page.library.is_open()
            || self.session.params.assignment.is_some()
            || self.page.tab.is_some()
            || self.session.params.options.kubernetes
            || self.session.params.is_attached
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::workbench::page::{Dialog, PageEvent};
    use crate::activity::workbench::settings::Settings;
    use crate::activity::workbench::terminal::TerminalEvent;
    use crate::session::HOST;

    use crate::views::Tab;
    use frame::CommandEnd;
    use primitives::{Role, Status};
    use world_view::{Frame, MemberView};

    fn state() -> State {
        State::new(crate::session::params::parse("?members=3"))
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
        let sent =
            TerminalEvent::LineSent { call: 7, host: HOST.into(), line: "etcdctl get".into() };
        state.reduce(sent);
        let output = FromLab::Output { call: 7, stderr: true, text: "Error: ...\n".into() };
        state.reduce(Event::FromLab(output));
        state.reduce(Event::FromLab(FromLab::Done {
            call: 7,
            code: 128,
            output: String::new(),
            after: CommandEnd::default(),
        }));
        let block = &state.terminal.console.blocks[0];
        assert_eq!(block.prompt, "client:~$ ");
        assert_eq!((block.output.text().as_str(), block.exit_code), ("Error: ...\n", Some(128)));
        assert_eq!(state.terminal.announcement, "Error: ...\n exit 128");
    }

    fn send(state: &mut State, call: u64, line: &str) {
        state.reduce(TerminalEvent::LineSent { call, host: HOST.into(), line: line.into() });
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
        let block = &state.terminal.console.blocks[0];
        assert_eq!(block.after.as_ref().map(|a| a.leader.as_str()), Some("m1"));
        assert_eq!(
            (state.page.history.nth_newest(2), state.page.history.nth_newest(1)),
            (None, Some("echo 'one\ntwo'"))
        );
    }

    #[test]
    fn the_history_holds_whole_commands_with_their_expansions() {
        let mut state = state();
        for (call, line) in (1..).zip(["cat !$ - <<E", "", "x", "E"]) {
            send(&mut state, call, line);
        }
        for call in 2..=4 {
            state.reduce(Event::FromLab(FromLab::Unfinished { call: 1 }));
            state.reduce(Event::FromLab(FromLab::Taken { call, by: 1 }));
        }
        let expansion = Some(("cat !$ - <<E".into(), "cat a - <<E".into()));
        let report = host_query::LineReport { expansion, ..Default::default() };
        state.reduce(Event::FromLab(FromLab::LineReport { call: 1, report }));
        state.reduce(done_event(1));

        assert_eq!(state.page.history.nth_newest(1), Some("cat a - <<E\n\nx\nE"));
        assert_eq!(state.page.history.len(), 1);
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
        let history = [state.page.history.nth_newest(2), state.page.history.nth_newest(1)];
        assert_eq!(history, [Some("etcdctl user add root"), Some("echo next")]);
        assert_eq!(state.page.history.len(), 2);
    }

    #[test]
    fn the_second_module_loads_when_ready_or_on_demand() {
        for (event, wanted) in [
            (Event::FromLab(FromLab::Ready), true),
            (PageEvent::Open(Dialog::Help).into(), true),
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
    fn tips_are_announced_only_when_enabled() {
        for (shows_tips, is_announced) in [(true, true), (false, false)] {
            let mut state = state();
            state.reduce(PageEvent::Settings(Settings { shows_tips, ..Settings::default() }));
            send(&mut state, 1, "etcdctl gte a");
            let text = "Did you mean get?".to_string();
            state.reduce(Event::FromLab(FromLab::Hint {
                call: 1,
                tip: primitives::Sentence::from(text).into(),
            }));
            state.reduce(done_event(1));
            assert_eq!(
                state.terminal.announcement.contains("Tip: Did you mean"),
                is_announced,
                "{}",
                state.terminal.announcement
            );
            assert_eq!(
                state.terminal.console.blocks[0].tips[0].text.to_string(),
                "Did you mean get?"
            );
        }
    }

    #[test]
    fn the_url_disables_completion_regardless_of_settings() {
        for (search, remembered, on) in
            [("", true, true), ("", false, false), ("?completion=0", true, false)]
        {
            let mut state = State::new(crate::session::params::parse(search));
            let settings = Settings { completion: remembered, ..Settings::default() };
            state.reduce(PageEvent::Settings(settings));
            assert_eq!(state.is_completion_enabled(), on, "{search} {remembered}");
        }
    }

    #[test]
    fn a_rejected_action_prints_its_error() {
        let mut state = state();
        state.reduce(TerminalEvent::ActionSent { call: 1, line: "lab wipe m1".into() });
        let refused = FromLab::Acted { call: 1, result: Err("m1 is running".into()) };
        state.reduce(Event::FromLab(refused));
        let block = &state.terminal.console.blocks[0];
        assert_eq!(
            (block.output.text().as_str(), block.exit_code),
            ("lab: m1 is running\n", Some(1))
        );
    }

    #[test]
    fn a_new_leader_is_announced_once() {
        let mut state = state();
        state.reduce(Event::FromLab(frame("m1", false)));
        assert_eq!(state.session.diagram.announcement, "The cluster is running.");
        state.reduce(Event::FromLab(frame("m2", false)));
        assert!(
            state.session.diagram.announcement.contains("m2 is the leader (term 2)"),
            "{}",
            state.session.diagram.announcement
        );
        let announcement = std::mem::take(&mut state.session.diagram.announcement);
        state.reduce(Event::FromLab(frame("m2", false)));
        assert_eq!(state.session.diagram.announcement, "", "{announcement}");
    }

    #[test]
    fn reduced_motion_updates_in_steps_and_on_every_announcement() {
        let mut state = state();
        state.reduce(PageEvent::ReducedMotion(true));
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
            assert_eq!(state.session.frame.time_us, time_us);
            assert_eq!(state.session.diagram.shown_frame.time_us, shown_us, "at {time_us}");
        }
        let speed = session_input::Speed::Max;
        let fast = Frame {
            time_us: 9_000_000,
            rate_us: u64::MAX,
            speed,
            ..(*state.session.frame).clone()
        };
        state.reduce(Event::FromLab(FromLab::Frame(Box::new(fast))));
        assert_eq!(state.session.diagram.shown_frame.time_us, 9_000_000);
    }

    #[test]
    fn the_selection_is_cleared_when_its_member_is_removed() {
        let mut state = state();
        state.reduce(Event::FromLab(frame("m1", false)));
        state.reduce(Event::Select(Some("m3".into())));
        state.reduce(Event::FromLab(frame("m1", false)));
        assert_eq!(state.session.diagram.selected.as_deref(), Some("m3"));
        state.reduce(Event::FromLab(FromLab::Frame(Box::default())));
        assert_eq!(state.session.diagram.selected, None);
    }
}

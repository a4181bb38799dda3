//! The state of one session, which views may read. Pure.

use super::branches::{Branches, PendingSeek, SeekTarget};
use super::diagram::DiagramState;
use super::params::Params;
use super::stored::Claim;
use super::timeline::Timeline;
use crate::widgets::ByIdentity;
use board::{Board, Refusal, Verdict};
use draw::registry::causes::Command;
use std::rc::Rc;
use world_view::Frame;

/// Cloning is cheap, because the parts are shared.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SessionState {
    /// The label of the button whose command has not been recorded yet.
    pub(crate) pressed_label: Option<Rc<str>>,
    pub(crate) params: Rc<Params>,
    pub(crate) claim: Rc<Claim>,
    pub(crate) frame: Rc<Frame>,
    /// False until the first frame.
    pub(crate) started: bool,
    /// The cluster is running.
    pub(crate) ready: bool,
    pub(crate) fatal: Option<String>,
    pub(crate) timeline: Timeline,
    pub(crate) branches: Rc<Branches>,
    pub(crate) seeking: Option<PendingSeek>,
    /// The seeks of a [visit](super::handle::Request::Visit) that have not arrived yet.
    pub(crate) visits_left: usize,
    /// It has no cluster yet, because its activity is still loading.
    pub(crate) is_waiting: bool,
    /// That cluster is going to be a recorded one.
    pub(crate) is_opening: bool,
    /// Its activity plays hidden lines, whose frames no view follows.
    pub(crate) is_setting_up: bool,
    /// The number of seeks that have arrived. Anything derived from earlier frames is then stale.
    pub(crate) seek_count: u32,
    pub(crate) diagram: DiagramState,
    pub(crate) board: BoardState,
    pub(crate) reports: Reports,
    pub(crate) subjects: Subjects,
    /// The command lines that the write log groups by. Clearing a terminal does not remove them.
    pub(crate) commands: Rc<Vec<Command>>,
}

/// The keys and the member that views show. Lessons and scenes choose them too.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Subjects {
    /// A lesson step's filter for the keys. Each new one replaces the user's own.
    pub(crate) key_prefix: Option<ByIdentity<String>>,
    /// The step is about the keys' revisions, and not about their list.
    pub(crate) has_revisions: bool,
    /// A step or a scene has opened the tab, and not the user.
    pub(crate) is_scripted: bool,
    /// The key that the Data view looks for, as typed.
    pub(crate) data_key: yew::AttrValue,
    /// The machine that the Connections view shows. If empty, it follows the last request.
    pub(crate) machine: String,
    /// If the cluster has no member of that name, the first is shown.
    pub(crate) member: String,
    /// The step of the newest command's writes that a slide shows in `/registry`.
    pub(crate) followed_step: Option<usize>,
}

/// The conductor's newest reports that several components read.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Reports {
    pub(crate) control_plane: Replies,
    pub(crate) alarms: Alarms,
}

/// Each alarm's member id and type.
pub(crate) type Alarms = Rc<Vec<(u64, String)>>;

/// Each machine's encoded state of Kubernetes. They are replaced only when they differ.
pub(crate) type Replies = Rc<Vec<Vec<u8>>>;

#[derive(Debug)]
pub(crate) struct Position {
    pub(crate) board: Board,
    pub(crate) verdict: Option<Verdict>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct BoardState {
    pub(crate) position: Option<ByIdentity<Position>>,
    /// The user's choice between the board and the diagram with its terminal.
    pub(crate) is_chosen: Option<bool>,
    /// The last refused command's call, and the reason.
    pub(crate) refusal: Option<(u64, Refusal)>,
}

impl SessionState {
    pub(crate) fn new(params: Params) -> SessionState {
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
        SessionState {
            pressed_label: None,
            claim: Rc::default(),
            diagram: DiagramState::new(&frame),
            frame,
            branches: Rc::new(Branches::new(&params.options)),
            params: Rc::new(params),
            started: false,
            ready: false,
            fatal: None,
            timeline: Timeline::default(),
            seeking: None,
            visits_left: 0,
            is_waiting: false,
            is_opening: false,
            is_setting_up: false,
            seek_count: 0,
            board: BoardState::default(),
            reports: Reports::default(),
            subjects: Subjects::default(),
            commands: Rc::default(),
        }
    }

    /// The current branch up to the moment shown, or up to the target of a seek.
    pub(crate) fn log_until_now(&self) -> session_input::SessionLog {
        let SeekTarget { branch, moment, .. } = self.current_target();
        self.branches.all[branch].log.until(moment)
    }

    /// The moment that the page shows, or the one that it is on its way to.
    pub(crate) fn current_target(&self) -> SeekTarget {
        let shown = SeekTarget {
            branch: self.branches.current,
            moment: self.moment(),
            plays: !self.is_paused(),
        };
        self.seeking.as_ref().map_or(shown, |seeking| seeking.target)
    }

    /// Grows whenever a command begins or ends.
    pub(crate) fn command_count(&self) -> u64 {
        u64::from(self.branches.applied) + self.branches.log().results.len() as u64
    }

    pub(crate) fn is_explaining(&self) -> bool {
        self.diagram.question.as_ref().is_some_and(|open| open.facts.is_some())
    }

    /// Whether a scene's setup commands are still running.
    pub(crate) fn is_setting_up_scene(&self) -> bool {
        !self.ready && self.params.scene.as_ref().is_some_and(|scene| !scene.script.is_empty())
    }

    pub(crate) fn is_manual(&self) -> bool {
        self.board.position.as_ref().is_some_and(|it| it.board.is_manual)
    }

    pub(crate) fn has_machines(&self) -> bool {
        self.params.options.kubernetes || !self.params.options.machines.is_empty()
    }
}

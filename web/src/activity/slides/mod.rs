//! A presentation: a list of slides, and a position in it.
//!
//! [`deck`] turns a lesson, a built-in presentation or a teacher's draft into parts. Each part is
//! played once out of sight, in a [`rehearsal`], from which [`list`] makes its slides. A slide is a
//! moment of that run, so showing it is a seek, and so is the return from an aside. A story or a classic
//! scene can also be read alone, on the [`reader`]'s page.

pub(crate) mod deck;
pub(crate) mod list;
pub(crate) mod picture;
pub(crate) mod reader;
pub(crate) mod rehearsal;
mod squares;
pub(crate) mod update;

use super::guide::setup::SetupProgress;
use super::screen::{Controls, Replays, Screen, Tips};
use super::workbench::Workbench;
use super::workbench::layout::Pane;
use crate::session::params::{SlidePlace, SlidesLink, Source};
use deck::{Deck, Part};
use lesson_data::presentation::{Kind, Step};
use list::Slide;
use rehearsal::{Performance, Rehearsal};
use std::collections::BTreeMap;
use std::rc::Rc;
use store_report::PairView;

type PartAndStep = (usize, usize);

/// In `sessionStorage`: the key of the draft that the editor has open, or what is to become one.
pub(crate) const OPEN_DRAFT_KEY: &str = "etcd-lab.demonstration-open";

/// Cloning is cheap, because the parts are shared.
#[derive(Clone, Debug)]
pub(crate) struct Slides {
    pub(crate) link: SlidesLink,
    /// `None` until all of its files have loaded.
    pub(crate) deck: Option<Rc<Deck>>,
    /// The deck waits for a download, whose answer a new session would lose.
    is_loading: bool,
    rehearsal: Option<Rehearsal>,
    /// The run that the session replays.
    loaded: Option<Rc<Performance>>,
    /// The session has shown a moment of that run.
    pub(crate) is_set_up: bool,
    /// The session is on its way to the slide.
    is_seeking: bool,
    /// It is the next one, so the step of a replay moves.
    moves: bool,
    /// The slide's experiment runs, and its outcome is not told yet.
    pub(crate) is_running: bool,
    /// The presenter has acted on the cluster since the slide was shown.
    has_acted: bool,

    /// The option that the reader has bet on.
    pub(crate) bet: Option<u8>,
    /// The reader's summary is open.
    pub(crate) shows_ending: bool,
    /// The number of hands for each option.
    hands: Rc<BTreeMap<PartAndStep, Vec<u16>>>,

    /// What a story's picture is drawn from. The first keys are those at the beginning of that step.
    start_keys: Option<(PartAndStep, Rc<Vec<PairView>>)>,
    keys: Rc<Vec<PairView>>,
    facts: Rc<Vec<u8>>,
}

/// Each change makes a new value, and comparing the contents would keep that code in the first module.
impl PartialEq for Slides {
    fn eq(&self, other: &Slides) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Slides {
    pub(crate) fn new(link: SlidesLink) -> Slides {
        Slides {
            link,
            deck: None,
            is_loading: false,
            rehearsal: None,
            loaded: None,
            is_set_up: false,
            is_seeking: false,
            moves: false,
            is_running: false,
            has_acted: false,
            bet: None,
            shows_ending: false,
            hands: Rc::default(),
            start_keys: None,
            keys: Rc::default(),
            facts: Rc::default(),
        }
    }

    pub(crate) fn place(&self) -> SlidePlace {
        self.link.place
    }

    fn set_place(&mut self, place: SlidePlace) {
        (self.link.place, self.is_running, self.bet, self.shows_ending) =
            (place, false, None, false);
    }

    pub(crate) fn shown_link(&self) -> SlidesLink {
        let mut steps = self.deck.iter().flat_map(|it| it.steps());
        let at = steps.position(|it| it.0 == SlidePlace { slide: 0, ..self.link.place });
        at.map_or_else(|| self.link.clone(), |at| self.link.clone().at_step(at))
    }

    pub(crate) fn part(&self) -> Option<&Part> {
        self.deck.as_ref()?.parts.get(self.link.place.part)
    }

    pub(crate) fn step(&self) -> Option<&Step> {
        self.part()?.script.steps.get(self.link.place.step)
    }

    /// The index of the shown slide in its part, once that has been rehearsed.
    pub(crate) fn index(&self) -> Option<usize> {
        self.part()?.index_of(self.link.place)
    }

    pub(crate) fn slide(&self) -> Option<&Slide> {
        self.part()?.slides.get(self.index()?)
    }

    /// The title of the shown part, or else of the whole.
    pub(crate) fn part_title(&self) -> String {
        let own = self.part().map(|it| it.script.title.clone()).filter(|it| !it.is_empty());
        own.or(self.deck.as_ref().map(|it| it.title.clone())).unwrap_or_default()
    }

    /// The slide's sentence. A part that is being set up has its title.
    pub(crate) fn sentence(&self) -> String {
        self.slide().map_or_else(|| self.part_title(), |it| it.title.clone().unwrap_or_default())
    }

    /// The smaller words below the sentence.
    pub(crate) fn remark(&self) -> String {
        match self.slide().zip(self.step()) {
            Some((_, step)) if self.is_running => step.motion.iter().map(|it| &*it.text).collect(),
            Some((slide, step)) if step.picture.has_remarks() => {
                deck::write_blocks(slide.blocks(step))
            }
            Some((slide, _)) => slide.detail.clone(),
            None => String::new(),
        }
    }

    /// The number of hands for each option of the step's question. Empty until one is entered.
    pub(crate) fn hands(&self) -> &[u16] {
        let SlidePlace { part, step, .. } = self.link.place;
        self.hands.get(&(part, step)).map_or(&[], Vec::as_slice)
    }

    /// Whether it has a page for a reader who is not presenting.
    pub(crate) fn is_readable(&self) -> bool {
        matches!(self.link.source, Source::Story(_) | Source::Classic(_))
    }

    pub(crate) fn is_read(&self, state: &Workbench) -> bool {
        self.is_readable() && !state.page.is_presenting
    }

    pub(crate) fn is_story(&self) -> bool {
        self.deck
            .as_ref()
            .map_or(matches!(self.link.source, Source::Story(_)), |it| it.kind == Kind::Story)
    }

    /// Whether the presenter is typing, or has changed the cluster.
    pub(crate) fn is_aside(&self, state: &Workbench) -> bool {
        self.has_acted || (state.page.pane == Pane::Console && state.page.is_presenting)
    }

    /// Whether time runs for the slide's experiment.
    pub(crate) fn is_moving(&self, state: &Workbench) -> bool {
        !self.has_acted && self.is_moving_once_shown(state.page.reduced_motion)
    }

    fn is_moving_once_shown(&self, is_motion_reduced: bool) -> bool {
        let repeats = self.step().and_then(|it| it.motion.as_ref()).is_some_and(|it| it.repeats);
        let is_outcome = self.slide().is_some_and(|it| it.is_outcome);
        self.is_running || (is_outcome && repeats && !is_motion_reduced)
    }

    /// The keys at the step's beginning, once they have been read.
    fn keys_at_start(&self) -> Option<&Rc<Vec<PairView>>> {
        let SlidePlace { part, step, .. } = self.link.place;
        self.start_keys.as_ref().filter(|it| it.0 == (part, step)).map(|it| &it.1)
    }

    /// Whether the session shows the slide, or an aside from it.
    pub(crate) fn has_arrived(&self, state: &Workbench) -> bool {
        self.is_set_up && !self.is_seeking && state.session.seeking.is_none()
    }

    pub(crate) fn setup_progress(&self) -> Option<SetupProgress> {
        let total = self.part().map_or(0, |it| it.script.steps.len()) + 1;
        let done = self.rehearsal.as_ref()?.progress();
        Some(SetupProgress { stage: 1, stages: 1, done, total })
    }

    pub(crate) fn wants_lock_step(&self) -> bool {
        self.rehearsal.as_ref().is_some_and(Rehearsal::wants_lock_step)
    }

    /// The solutions of the shown part.
    pub(crate) fn commands(&self) -> impl Iterator<Item = &str> {
        let steps = self.part().into_iter().flat_map(|it| &it.script.steps);
        steps.flat_map(|it| &it.solution).map(String::as_str)
    }

    pub(crate) fn screen(&self, state: &Workbench) -> Screen {
        let highlights = self.step().map_or(&[][..], |it| &it.highlights);
        let is_editing = !state.page.is_presenting;
        Screen {
            has_guide: is_editing && state.page.editor.is_some(),
            is_guiding: true,
            ends_pause: true,
            spots: Some(super::screen::spot_tokens(highlights)),
            controls: Controls {
                is_calm: is_editing,
                hides_faults: is_editing,
                ..Controls::default()
            }
            .with_highlights(highlights),
            tips: Tips::None,
            replays: Replays::Skip,
            ..Screen::default()
        }
    }
}

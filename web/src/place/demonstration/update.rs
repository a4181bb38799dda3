//! The rules of the editor: which draft it shows, how that follows the session, and undoing. Pure.

use super::drafts::{KEY_PREFIX, load_all, words};
use super::edits::{self, Edit};
use super::{Opening, outcome};
use crate::activity::slides::OPEN_DRAFT_KEY;
use crate::activity::slides::deck::{Deck, built_in_draft};
use crate::activity::state::State;
use crate::activity::workbench::editor::{Editor, Selection};
use crate::browser::storage::Stores;
use crate::session::params::Source;
use lesson_data::Scene;
use session_format::demonstration::{Draft, Part};
use session_format::lesson_link;
use session_input::SessionInput;
use std::rc::Rc;

#[derive(Clone, Debug)]
pub(crate) enum EditorEvent {
    /// The session or the storage has changed.
    Follow,
    Open(Opening),
    Select(Selection),
    /// Records the playground's session, as a new part unless one has been recorded from it.
    Record,
    Edit(Edit),
    Undo,
    Redo,
}

/// What stands beside the list after an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Beside {
    /// The same as before. A slide shows the changes.
    Same,
    Playground,
    Slide(Selection),
}

/// What the rules know of the world.
pub(crate) struct Surroundings<'s> {
    pub(crate) state: &'s State,
    pub(crate) stores: &'s Stores,
    pub(crate) language: String,
    pub(crate) now_ms: u64,
}

impl Editor {
    pub(crate) fn source(&self) -> Source {
        Source::Draft(self.key.trim_start_matches(KEY_PREFIX).into())
    }

    /// The selected row, which follows the slide that is shown.
    pub(crate) fn selection(&self, state: &State) -> Option<Selection> {
        let Some(place) =
            state.slides().filter(|it| it.link.source == self.source()).map(|it| it.place())
        else {
            return self.selected;
        };
        let own = self
            .selected
            .filter(|it| it.part == place.part && it.step.is_none() && place.step == 0);
        own.or(Some(Selection { part: place.part, step: Some(place.step) }))
    }

    pub(crate) fn update(&mut self, event: EditorEvent, around: &Surroundings<'_>) -> Beside {
        // Every change is stored at once, so a stored draft that differs has another tab's changes.
        let stored = around.stores.read(&self.key).filter(|text| *text != self.draft.to_text());
        if let Some(draft) = stored.and_then(|text| Draft::parse(&text)) {
            (self.draft, self.undo, self.redo) = (Rc::new(draft), Vec::new(), Vec::new());
        }
        self.selected = self.selection(around.state);

        let before = Rc::clone(&self.draft);
        let beside = match event {
            EditorEvent::Follow => Beside::Same,
            EditorEvent::Open(opening) => self.open(opening, around),
            EditorEvent::Select(selection) => Beside::Slide(selection),
            EditorEvent::Record => {
                self.wants_recording = true;
                Beside::Playground
            }
            EditorEvent::Edit(edit) => self.edit(edit, around.state),
            EditorEvent::Undo | EditorEvent::Redo => {
                self.undo(matches!(event, EditorEvent::Redo), around.state)
            }
        };
        let beside = self.settle(beside, around.state);

        if self.draft == before && around.stores.read(&self.key).is_some() {
        } else if self.draft.title.is_empty() && self.draft.parts.iter().all(is_empty) {
            around.stores.remove(&self.key);
        } else {
            around.stores.write(&self.key, &self.draft.to_text());
        }
        beside
    }

    /// Only the playground's part may be without steps, and only a part can be selected.
    fn settle(&mut self, beside: Beside, state: &State) -> Beside {
        let is_recording =
            beside == Beside::Playground || (beside == Beside::Same && state.slides().is_none());
        if is_recording {
            self.follow(state);
            return beside;
        }

        let mut wanted =
            if let Beside::Slide(it) = beside { it } else { self.selected.unwrap_or_default() };
        if self.draft.parts.iter().any(is_empty) {
            wanted.part -=
                self.draft.parts.iter().take(wanted.part).filter(|it| is_empty(it)).count();
            Rc::make_mut(&mut self.draft).parts.retain(|it| !is_empty(it));
        }
        let Some(last) = self.draft.parts.len().checked_sub(1) else {
            self.selected = None;
            return Beside::Playground;
        };
        wanted.part = wanted.part.min(last);
        let last_step = self.draft.parts[wanted.part].steps.len().wrapping_sub(1);
        wanted.step = wanted.step.map(|it| it.min(last_step));

        let has_moved = self.selected.replace(wanted) != Some(wanted);
        (self.wants_recording, self.is_detached) = (false, false);
        if has_moved || beside != Beside::Same { Beside::Slide(wanted) } else { beside }
    }

    fn edit(&mut self, edit: Edit, state: &State) -> Beside {
        let typing = format!("{:?} {}", self.selected, edit.field_name());
        let is_typed_on = !edit.field_name().is_empty() && typing == self.typing;
        let stays =
            state.slides().is_none() && !matches!(edit, Edit::AddStep(_) | Edit::AddParts(_));

        let mut draft = Draft::clone(&self.draft);
        let deck = Deck::new(&draft, &state.page.library, None);
        let selected = edits::apply(&mut draft, &deck, self.selected, edit);
        if draft != *self.draft {
            let before = std::mem::replace(&mut self.draft, Rc::new(draft));
            self.undo.extend((!is_typed_on).then_some(before));
            (self.redo, self.typing) = (Vec::new(), typing);
        }
        match selected {
            Some(selection) if !stays => Beside::Slide(selection),
            _ => {
                self.selected = selected.or(self.selected);
                Beside::Same
            }
        }
    }

    /// Shows the row in which the two drafts differ first.
    fn undo(&mut self, is_redo: bool, state: &State) -> Beside {
        let (from, to) = if is_redo {
            (&mut self.redo, &mut self.undo)
        } else {
            (&mut self.undo, &mut self.redo)
        };
        let Some(draft) = from.pop() else { return Beside::Same };
        let other = std::mem::replace(&mut self.draft, draft);
        to.push(Rc::clone(&other));
        self.typing.clear();

        let mut parts = self.draft.parts.iter().enumerate();
        let Some((part, own)) = parts.find(|(at, it)| other.parts.get(*at) != Some(it)) else {
            return Beside::Same;
        };
        let earlier = other
            .parts
            .get(part)
            .filter(|it| it.built_in == own.built_in)
            .map_or(&[][..], |it| &it.steps);
        let step = own.steps.iter().enumerate().position(|(at, it)| earlier.get(at) != Some(it));
        let changed = Selection { part, step: step.filter(|_| !earlier.is_empty()) };
        match self.selected {
            _ if state.slides().is_none() && self.wants_recording => Beside::Same,
            Some(shown) if shown == changed || (shown.part == part && changed.step.is_none()) => {
                if state.slides().is_some() {
                    Beside::Same
                } else {
                    Beside::Slide(shown)
                }
            }
            _ => Beside::Slide(changed),
        }
    }

    fn open(&mut self, opening: Opening, around: &Surroundings<'_>) -> Beside {
        let all = load_all(around.stores);
        let find = |is_wanted: &dyn Fn(&(String, Draft)) -> bool| {
            all.iter().find(|it| is_wanted(it)).cloned()
        };
        let new = |draft| (format!("{KEY_PREFIX}{}", around.now_ms), draft);
        let is_restored = matches!(opening, Opening::Restored(_));
        let is_link = matches!(opening, Opening::Link(_));
        let found = match opening {
            Opening::Playground => None,
            Opening::Stored(key) | Opening::Restored(key) => find(&|it| it.0 == key),
            Opening::BuiltIn(id) => {
                Some(new(built_in_draft(&id, &around.state.page.library, &around.language)))
            }
            Opening::File(bytes, _) => Draft::from_zip(&bytes)
                .map(|draft| find(&|it| it.1 == draft).unwrap_or_else(|| new(draft))),
            Opening::Link(fragment) => read_link(&fragment).map(|linked| {
                find(&|it| is_origin_of(&it.1, &linked)).unwrap_or_else(|| new(linked))
            }),
        };

        let wants_recording = found.is_none();
        let (key, draft) = found
            .or_else(|| {
                find(&|it| matches!(&it.1.parts[..], [part] if follows(part, around.state)))
            })
            .unwrap_or_else(|| new(Draft::default()));
        around.stores.tab.write(OPEN_DRAFT_KEY, &key);
        let is_link_refused = is_link && wants_recording;
        *self = Editor {
            key,
            draft: Rc::new(draft),
            wants_recording,
            is_link_refused,
            ..Editor::default()
        };
        self.selected = self.selection(around.state);
        match () {
            () if is_restored => Beside::Same,
            () if wants_recording => Beside::Playground,
            () => Beside::Slide(Selection { part: 0, step: Some(0) }),
        }
    }

    /// Adds the playground's new commands.
    fn follow(&mut self, state: &State) {
        let session = &state.session;
        // During a replay, the commands have not all ended yet.
        let is_ready = session.ready && !session.is_opening && session.seeking.is_none();
        if !is_ready || !state.activity.is_playground() || !can_record(state) {
            return;
        }
        let found = self.draft.parts.iter().rposition(|it| follows(it, state));
        self.is_detached = found.is_none() && !self.wants_recording;
        if self.is_detached || session.is_in_the_past() {
            return;
        }

        let log = session.branch_log(session.branches.current);
        let mut part =
            found.map_or_else(|| new_recording(state), |at| self.draft.parts[at].clone());
        let count = part.steps.len();
        part.record(&log);
        outcome::describe(&mut part.steps, state);
        if part.last_input.is_none() || found.is_some_and(|at| self.draft.parts[at] == part) {
            return;
        }

        let parts = &mut Rc::make_mut(&mut self.draft).parts;
        let at = found.unwrap_or_else(|| {
            self.selected.map_or(parts.len(), |it| parts.len().min(it.part + 1))
        });
        if part.steps.len() > count {
            self.selected = Some(Selection { part: at, step: Some(part.steps.len() - 1) });
        }
        parts.splice(at..at + usize::from(found.is_some()), [part]);
    }
}

fn is_empty(part: &Part) -> bool {
    part.steps.is_empty() && part.built_in.is_empty()
}

/// The draft in the link of a class, or in that of a recording's lesson.
fn read_link(fragment: &str) -> Option<Draft> {
    let recording =
        || Part::from_files(&lesson_link::decode(fragment).ok()?).map(Draft::of_recording);
    Draft::from_link(fragment).ok().or_else(recording)
}

/// The draft from which a link was made may still be here. Only it has the images, and the notes that an
/// assignment leaves out.
fn is_origin_of(own: &Draft, linked: &Draft) -> bool {
    let files = |part: &Part| part.to_files(&words());
    let is_lesson = |(own, linked): (Part, Part)| {
        [files(&own), files(&own.without_notes())].contains(&files(&linked))
    };
    own.to_lesson().zip(linked.to_lesson()).is_some_and(is_lesson)
        || own.to_link() == linked.to_link()
}

fn scene(state: &State) -> &str {
    state.session.params.scene.as_ref().map_or("", |scene| &scene.name)
}

/// A plain cluster's rules and zones are in its opening script.
fn new_recording(state: &State) -> Part {
    let log = state.session.branches.log();
    let start = match log.inputs.first().map(|it| &it.what) {
        Some(SessionInput::Opening { script }) if scene(state).is_empty() => {
            script.trim_start_matches(Scene::PREAMBLE)
        }
        _ => "",
    };
    Part { start: start.into(), ..Part::new(scene(state), &log.options) }
}

/// Whether the part has been recorded from the playground's session.
fn follows(part: &Part, state: &State) -> bool {
    state.activity.is_playground()
        && part.last_input.is_some()
        && part.start == new_recording(state).start
        && part.follows(scene(state), state.session.branches.log())
}

/// A lesson can have machines or Kubernetes only by naming a scene.
pub(super) fn can_record(state: &State) -> bool {
    !scene(state).is_empty() || !state.session.has_machines()
}

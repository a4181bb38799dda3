//! The rules of the editor: which draft it shows, how that follows the session, and the edits. Pure.

use super::drafts::{KEY_PREFIX, OPEN_KEY, load_all, words};
use super::outcome;
use crate::activity::state::State;
use crate::browser::language::fill;
use crate::browser::storage::Stores;
use session_format::demonstration::{Draft, Question, Step, View};
use session_format::lesson_link;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Editor {
    /// The key under which the draft is stored.
    pub(crate) key: String,
    pub(crate) draft: Draft,
    /// The step whose details are shown.
    pub(crate) selected: Option<usize>,
    /// The draft comes from another session or branch, so new commands are not added to it.
    pub(crate) is_detached: bool,
    /// The steps as they were before the last deletion or merge.
    pub(crate) undo: Option<Vec<Step>>,

    /// The editor was opened for a link that holds no demonstration.
    pub(crate) is_link_refused: bool,
}

#[derive(Clone, Debug)]
pub(crate) enum EditorEvent {
    /// The session or the stage has changed.
    Follow,
    /// Opens the stored draft with this key.
    Open(String),
    /// Opens the draft of the present session, or begins one.
    OpenPresent,
    /// Opens the draft of the demonstration in a link's fragment.
    OpenLink(String),
    DeleteDraft,
    Title(String),
    Select(usize),
    Step(usize, StepEdit),
    Merge(usize),
    Delete(usize),
    Undo,
}

#[derive(Clone, Debug)]
pub(crate) enum StepEdit {
    Title(String),
    View(View),
    Notes(String),
    Explanation(String),
    ShowsWhy(bool),
    HasQuestion(bool),
    Question(String),
    Option(usize, String),
    Answer(usize),
    AddOption,
    RemoveOption(usize),
}

/// What the rules know of the world.
pub(crate) struct Surroundings<'s> {
    pub(crate) state: &'s State,
    pub(crate) stores: &'s Stores,
    pub(crate) now_ms: u64,
}

impl Editor {
    /// The draft that this tab had open, or else that of the present session.
    pub(crate) fn open(around: &Surroundings<'_>) -> Editor {
        let mut editor = Editor::default();
        let event = match around.stores.tab.read(OPEN_KEY) {
            Some(key) if key.starts_with(KEY_PREFIX) => EditorEvent::Open(key),
            Some(fragment) => EditorEvent::OpenLink(fragment),
            None => EditorEvent::OpenPresent,
        };
        editor.update(event, around);
        editor
    }

    pub(crate) fn update(&mut self, event: EditorEvent, around: &Surroundings<'_>) {
        // Every change is stored at once, so a stored draft that differs has another tab's changes.
        let stored = around.stores.read(&self.key).filter(|text| *text != self.draft.to_text());
        if let Some(draft) = stored.and_then(|text| Draft::parse(&text)) {
            self.selected.take_if(|at| *at >= draft.steps.len());
            (self.draft, self.undo) = (draft, None);
        }

        let before = self.draft.clone();
        match event {
            EditorEvent::Follow => self.follow(around.state),
            EditorEvent::Open(key) => self.load(around, |it, _| *it == key),
            EditorEvent::OpenPresent => self.load(around, |_, it| follows(it, around.state)),
            EditorEvent::OpenLink(fragment) => self.load_link(&fragment, around),
            EditorEvent::DeleteDraft => {
                around.stores.remove(&self.key);
                // The deleted commands must not come back as a new draft.
                let draft = Draft { title: String::new(), steps: Vec::new(), ..before.clone() };
                *self = Editor { key: self.key.clone(), draft, ..Editor::default() };
                return self.follow(around.state);
            }
            EditorEvent::Title(title) => self.draft.title = title,
            EditorEvent::Select(at) => self.selected = Some(at),
            EditorEvent::Step(at, edit) => {
                self.undo = None;
                self.draft.steps.get_mut(at).into_iter().for_each(|it| apply(it, edit.clone()));
            }
            EditorEvent::Merge(at) if self.draft.can_merge(at) => {
                self.undo = Some(before.steps.clone());
                self.draft.merge_with_previous(at);
                self.selected = Some(at - 1);
            }
            EditorEvent::Delete(at) if at < before.steps.len() => {
                self.undo = Some(before.steps.clone());
                self.draft.steps.remove(at);
                self.selected = None;
            }
            EditorEvent::Merge(_) | EditorEvent::Delete(_) => {}
            EditorEvent::Undo => self.undo.take().into_iter().for_each(|it| self.draft.steps = it),
        }
        self.draft.steps.iter_mut().for_each(outcome::name_by_action_if_needed);

        if self.draft == before {
        } else if self.draft.steps.is_empty() && self.draft.title.is_empty() {
            around.stores.remove(&self.key);
        } else {
            around.stores.write(&self.key, &self.draft.to_text());
        }
    }

    fn load(&mut self, around: &Surroundings<'_>, is_wanted: impl Fn(&String, &Draft) -> bool) {
        let found = load_all(around.stores).into_iter().find(|(key, it)| is_wanted(key, it));
        let (key, draft) =
            found.unwrap_or((format!("{KEY_PREFIX}{}", around.now_ms), Draft::default()));
        around.stores.tab.write(OPEN_KEY, &key);
        *self =
            Editor { selected: draft.steps.len().checked_sub(1), key, draft, ..Editor::default() };
        self.follow(around.state);
        // The last step's details would push a longer list out of sight.
        self.selected.take_if(|at| *at > 1);
    }

    fn load_link(&mut self, fragment: &str, around: &Surroundings<'_>) {
        let files = lesson_link::decode(fragment).unwrap_or_default();
        let Some(linked) = Draft::from_files(&files) else {
            self.load(around, |_, it| follows(it, around.state));
            self.is_link_refused = true;
            return;
        };

        // The draft from which the link was made may still be here. Only it has the notes that an
        // assignment leaves out.
        let own = linked.to_files(&words());
        let is_same =
            |it: &Draft| [it, &it.without_notes()].iter().any(|it| it.to_files(&words()) == own);
        if !load_all(around.stores).iter().any(|(_, it)| is_same(it)) {
            around.stores.write(&format!("{KEY_PREFIX}{}", around.now_ms), &linked.to_text());
        }
        self.load(around, |_, it| is_same(it));
    }

    /// Adds the session's new commands.
    fn follow(&mut self, state: &State) {
        let session = &state.session;
        // During a replay, the commands have not all ended yet.
        if !session.ready || session.is_opening || session.seeking.is_some() || !can_record(state) {
            return;
        }
        if !follows(&self.draft, state) || self.draft.last_input.is_none() {
            if !self.draft.steps.is_empty() {
                self.is_detached = true;
                return;
            }
            let title = std::mem::take(&mut self.draft.title);
            self.draft = Draft { title, ..Draft::new(scene(state), &session.params.options) };
        }
        self.is_detached = false;
        if session.is_in_the_past() {
            return;
        }

        let count = self.draft.steps.len();
        self.draft.record(&session.branch_log(session.branches.current));
        outcome::describe(&mut self.draft.steps, state);
        if self.draft.steps.len() > count {
            self.undo = None;
            // A step that is open for editing stays open, unless it was the newest.
            if self.selected.is_none_or(|at| at + 1 == count) {
                self.selected = Some(self.draft.steps.len() - 1);
            }
        }
    }
}

fn scene(state: &State) -> &str {
    state.session.params.scene.as_ref().map_or("", |scene| &scene.name)
}

fn follows(draft: &Draft, state: &State) -> bool {
    draft.follows(scene(state), state.session.branches.log())
}

/// A lesson can have machines or Kubernetes only by naming a scene.
pub(super) fn can_record(state: &State) -> bool {
    !scene(state).is_empty() || !state.session.has_machines()
}

fn apply(step: &mut Step, edit: StepEdit) {
    match (edit, &mut step.question) {
        (StepEdit::Title(title), _) => (step.title, step.has_own_title) = (title, true),
        (StepEdit::View(view), _) => (step.view, step.has_own_view) = (view, true),
        (StepEdit::Notes(text), _) => step.notes = text,
        (StepEdit::Explanation(text), _) => step.explanation = text,
        (StepEdit::ShowsWhy(on), _) => step.shows_why = on,
        (StepEdit::HasQuestion(on), question) => {
            let options = vec![fill("Yes", &[]), fill("No", &[])];
            *question = on.then(|| Question { options, ..Question::default() });
        }
        (_, None) => {}
        (StepEdit::Question(text), Some(question)) => question.text = text,
        (StepEdit::Option(at, text), Some(question)) => {
            question.options.get_mut(at).into_iter().for_each(|option| option.clone_from(&text))
        }
        (StepEdit::Answer(at), Some(question)) => {
            question.answer = (at < question.options.len()).then_some(at)
        }
        (StepEdit::AddOption, Some(Question { options, .. })) => {
            options.extend((options.len() < Question::OPTIONS_MAX).then(String::new))
        }
        (StepEdit::RemoveOption(at), Some(Question { options, answer, .. })) => {
            if options.len() > Question::OPTIONS_MIN && at < options.len() {
                options.remove(at);
                *answer = answer.filter(|it| *it != at).map(|it| it - usize::from(it > at));
            }
        }
    }
}

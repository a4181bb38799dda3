//! The changes that a teacher makes to a draft. Pure.
//!
//! A built-in part has no steps of its own until one of them changes. Each then names the built-in step,
//! and holds only what differs.

use crate::activity::slides::deck::{Deck, NO_ANSWER, write_blocks, write_inlines};
use crate::activity::workbench::editor::Selection;
use crate::browser::language::fill;
use lesson_data::presentation::Step as Shown;
use session_format::demonstration::{Command, Draft, Field, Part, Question, Step, View};

#[derive(Clone, Debug)]
pub(crate) enum Edit {
    Title(String),
    /// These change the selected part or step.
    PartTitle(String),
    Minutes(u8),
    Step(StepEdit),
    Merge,
    Delete,
    /// Moves a step to the place of another, or a part to that of another part.
    Move {
        from: Selection,
        to: Selection,
    },
    /// Adds a step after the selected one. After a part, it begins a new one.
    AddStep(Box<Step>),
    AddParts(Vec<Part>),
}

#[derive(Clone, Debug)]
pub(crate) enum StepEdit {
    Title(String),
    /// The name of one of the lab's sentences, and the teacher's version.
    Sentence(String, String),
    Text(String),
    Notes(String),
    Explanation(String),
    Commands(String),
    Link(String),
    Logs(String),
    /// Marks this line of output, or takes its mark away.
    Mark(String),
    View(View),
    ShowsWhy(bool),
    HasReplay(bool),
    Accept,
    HasQuestion(bool),
    Question(String),
    Option(usize, String),
    /// Marks the right answer. Without one, the question is a poll.
    Answer(Option<usize>),
    AddOption,
    RemoveOption(usize),
}

impl Edit {
    /// Names the text that it changes key by key. Empty for any other change.
    pub(super) fn field_name(&self) -> String {
        match self {
            Edit::Title(_) => "title".into(),
            Edit::PartTitle(_) | Edit::Minutes(_) => "part".into(),
            Edit::Step(StepEdit::Sentence(name, _)) => name.clone(),
            Edit::Step(StepEdit::Option(at, _)) => format!("option {at}"),
            Edit::Step(StepEdit::Title(_)) => "step".into(),
            Edit::Step(StepEdit::Text(_)) => "text".into(),
            Edit::Step(StepEdit::Notes(_)) => "notes".into(),
            Edit::Step(StepEdit::Explanation(_)) => "explanation".into(),
            Edit::Step(StepEdit::Question(_)) => "question".into(),
            _ => String::new(),
        }
    }
}

/// The steps of a part, which become its own.
fn own_steps<'d>(draft: &'d mut Draft, deck: &Deck, at: usize) -> Option<&'d mut Vec<Step>> {
    let part = draft.parts.get_mut(at)?;
    if part.steps.is_empty() && !part.built_in.is_empty() {
        let shown = &deck.parts.get(at)?.script.steps;
        // The part has not loaded.
        shown.first().filter(|it| !it.id.is_empty())?;
        part.steps =
            shown.iter().map(|it| Step { base: it.id.clone(), ..Step::default() }).collect();
    }
    Some(&mut part.steps)
}

/// `deck` shows the draft before the change. Returns the row to select, if that is another one.
pub(super) fn apply(
    draft: &mut Draft,
    deck: &Deck,
    selected: Option<Selection>,
    edit: Edit,
) -> Option<Selection> {
    let after = selected.map_or(usize::MAX, |it| it.part + 1).min(draft.parts.len());
    match (edit, selected) {
        (Edit::Title(title), _) => draft.title = title,
        (Edit::AddParts(parts), _) => {
            let last = (after + parts.len()).checked_sub(1)?;
            draft.parts.splice(after..after, parts);
            return Some(Selection { part: last, step: None });
        }
        (Edit::AddStep(step), Some(Selection { part, step: Some(at) }))
            if part < draft.parts.len() =>
        {
            let steps = own_steps(draft, deck, part)?;
            let at = steps.len().min(at + 1);
            steps.insert(at, *step);
            return Some(Selection { part, step: Some(at) });
        }
        (Edit::AddStep(step), _) => {
            draft.parts.insert(after, Part { steps: vec![*step], ..Part::default() });
            return Some(Selection { part: after, step: Some(0) });
        }
        (Edit::Move { from, to }, _) => return move_row(draft, deck, from, to),

        (_, None) => {}
        (Edit::PartTitle(title), Some(it)) => draft.parts.get_mut(it.part)?.title = title,
        (Edit::Minutes(minutes), Some(it)) => {
            draft.parts.get_mut(it.part)?.planned_minutes = minutes
        }
        (Edit::Delete, Some(Selection { part, step })) => {
            let steps = match step {
                Some(at) => Some((own_steps(draft, deck, part).filter(|it| at < it.len())?, at)),
                None => None,
            };
            if let Some((steps, at)) = steps.filter(|(steps, _)| steps.len() > 1) {
                steps.remove(at);
                return Some(Selection { part, step: Some(at.min(steps.len() - 1)) });
            }
            // A recording remembers where it ends, or its commands would come back.
            let own = draft.parts.get_mut(part)?;
            (own.steps, own.built_in) = Default::default();
            return Some(Selection { part, step: None });
        }
        (Edit::Merge, Some(Selection { part, step })) => {
            let (own, at) =
                draft.parts.get_mut(part).zip(step).filter(|(it, at)| it.can_merge(*at))?;
            own.merge_with_previous(at);
            return Some(Selection { part, step: Some(at - 1) });
        }
        (Edit::Step(edit), Some(Selection { part, step })) => {
            let at = step.unwrap_or(0);
            let shown = deck.parts.get(part)?.script.steps.get(at)?;
            edit_step(own_steps(draft, deck, part)?.get_mut(at)?, shown, edit);
        }
    }
    None
}

/// A step that needs its part's cluster stays in that part.
fn move_row(draft: &mut Draft, deck: &Deck, from: Selection, to: Selection) -> Option<Selection> {
    draft.parts.get(from.part.max(to.part))?;
    let Some(at) = from.step else {
        let part = draft.parts.remove(from.part);
        draft.parts.insert(to.part, part);
        return Some(Selection { step: None, ..to });
    };

    let step = own_steps(draft, deck, from.part)?.get(at)?;
    if from.part != to.part && !(step.base.is_empty() && step.commands.is_empty()) {
        return None;
    }
    own_steps(draft, deck, to.part)?;
    let step = draft.parts[from.part].steps.remove(at);
    let steps = &mut draft.parts[to.part].steps;
    let at = to.step.unwrap_or(0).min(steps.len());
    steps.insert(at, step);
    Some(Selection { part: to.part, step: Some(at) })
}

/// The step's question as the teacher edits it.
pub(super) fn question_of(own: Option<&Step>, shown: &Shown) -> Option<Question> {
    match own.filter(|it| it.has_own(Field::Question)) {
        Some(own) => own.question.clone(),
        None => shown.prediction.as_ref().map(|it| Question {
            text: write_blocks(&it.text),
            options: it.options.iter().map(|it| write_inlines(it)).collect(),
            answer: (it.correct_option != NO_ANSWER).then_some(it.correct_option.into()),
        }),
    }
}

pub(super) fn new_question() -> Question {
    Question { options: vec![fill("Yes", &[]), fill("No", &[])], ..Question::default() }
}

/// The query of a link to this lab, with its `?`.
pub(super) fn link_query(text: &str) -> Option<String> {
    text.trim().split_once('?').map(|it| format!("?{}", it.1))
}

fn edit_step(step: &mut Step, shown: &Shown, edit: StepEdit) {
    let changed = match edit {
        StepEdit::Text(text) => Some((step.text = text, Field::Text)),
        StepEdit::Notes(text) => Some((step.notes = text, Field::Notes)),
        StepEdit::Explanation(text) => Some((step.explanation = text, Field::Explanation)),
        StepEdit::Logs(text) => Some((step.logs = text, Field::Logs)),
        StepEdit::Link(text) => link_query(&text).map(|link| (step.link = link, Field::Link)),
        StepEdit::Commands(text) => {
            let lines = text.lines().filter(|it| !it.trim().is_empty());
            step.commands =
                lines.map(|it| Command { text: it.into(), ..Command::default() }).collect();
            Some(((), Field::Commands))
        }
        edit => {
            let question = edit_rest(step, question_of(Some(step), shown), edit);
            question.map(|it| (step.question = it, Field::Question))
        }
    };
    if let Some(((), field)) = changed.filter(|it| !step.has_own(it.1)) {
        step.changed.push(field);
    }
}

/// Returns the new question, or its absence, if the edit is about that.
fn edit_rest(
    step: &mut Step,
    question: Option<Question>,
    edit: StepEdit,
) -> Option<Option<Question>> {
    match edit {
        StepEdit::Title(title) => (step.title, step.has_own_title) = (title, true),
        StepEdit::Sentence(name, text) => {
            step.sentences.retain(|it| it.0 != name);
            step.sentences.push((name, text));
        }
        StepEdit::Mark(line) => step.mark = if step.mark == line { String::new() } else { line },
        StepEdit::View(view) => (step.view, step.has_own_view) = (view, true),
        StepEdit::ShowsWhy(on) => step.shows_why = on,
        StepEdit::HasReplay(on) => step.hides_replay = !on,
        StepEdit::Accept => step.is_accepted = true,
        StepEdit::HasQuestion(on) => return Some(on.then(new_question)),
        edit => return question.map(|it| Some(edit_question(it, edit))),
    }
    None
}

fn edit_question(mut question: Question, edit: StepEdit) -> Question {
    let Question { text, options, answer } = &mut question;
    match edit {
        StepEdit::Question(new) => *text = new,
        StepEdit::Option(at, new) if at < options.len() => options[at] = new,
        StepEdit::Answer(at) => *answer = at.filter(|at| *at < options.len()),
        StepEdit::AddOption if options.len() < Question::OPTIONS_MAX => options.push(String::new()),
        StepEdit::RemoveOption(at)
            if options.len() > Question::OPTIONS_MIN && at < options.len() =>
        {
            options.remove(at);
            *answer = answer.filter(|it| *it != at).map(|it| it - usize::from(it > at));
        }
        _ => {}
    }
    question
}

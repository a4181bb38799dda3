//! The parts of a presentation, as scripts. Pure.
//!
//! Whatever is presented is a draft first: a lesson is one part that names it, without any change.

use super::list::{Slide, list_slides};
use super::rehearsal::Performance;
use crate::activity::guide::player::{is_timed, join_held_lines};
use crate::activity::workbench::library::Library;
use crate::browser::language::fill;
use crate::session::params::SlidePlace;
use host_query::Goal;
use lesson_data::presentation::{Content, Kind, Picture, Presentation, Script, Step};
use lesson_data::{Alignment, Block, HighlightTarget, Inline, Lesson, LessonStep, Question};
use practice::Guidance;
use session_format::demonstration::{self as draft, Draft, Field};
use std::rc::Rc;

/// The right option of a question that has none, such as a poll.
pub(crate) const NO_ANSWER: u8 = u8::MAX;

#[derive(Clone, Debug, Default)]
pub(crate) struct Deck {
    pub(crate) title: String,
    pub(crate) kind: Kind,
    pub(crate) parts: Vec<Part>,
    /// A story's summary, and the lesson that it leads into.
    pub(crate) debrief: Vec<Block>,
    pub(crate) next_lesson: Option<String>,
}

#[derive(Clone, Debug)]
pub(crate) struct Part {
    pub(crate) script: Rc<Script>,
    /// As in [`draft::Part`].
    pub(crate) built_in: String,
    pub(crate) minutes: u8,
    /// `None`, and without slides, until it has been rehearsed.
    pub(crate) performance: Option<Rc<Performance>>,
    pub(crate) slides: Rc<[Slide]>,
}

impl Part {
    /// Takes a run for its own, if that has played the same commands.
    pub(super) fn adopt(&mut self, performance: &Performance) -> Option<Rc<Performance>> {
        let own = Rc::new(performance.for_script(&self.script)?);
        self.slides = list_slides(&self.script, &own).into();
        self.performance = Some(Rc::clone(&own));
        Some(own)
    }

    /// A part without a title is named after its first step.
    pub(crate) fn title(&self) -> String {
        let own = Some(self.script.title.clone()).filter(|it| !it.is_empty());
        own.or(self.script.steps.first().map(Step::label)).unwrap_or_default()
    }

    /// The slide at a place, or the last one before it.
    pub(crate) fn index_of(&self, place: SlidePlace) -> Option<usize> {
        self.slides.iter().rposition(|it| (it.step, it.number) <= (place.step, place.slide))
    }

    /// The indexes of the steps that no longer give their outcome.
    pub(crate) fn failed_steps(&self) -> Vec<usize> {
        let records = self.performance.iter().flat_map(|it| it.records.iter().enumerate());
        records.filter(|it| it.1.has_failed).map(|it| it.0).collect()
    }
}

impl Deck {
    /// A part that plays as one of `earlier` does is not rehearsed again.
    pub(crate) fn new(draft: &Draft, library: &Library, earlier: Option<&Deck>) -> Deck {
        let part = |own: &draft::Part| {
            let (script, minutes) = resolve(own, library);
            let mut known = earlier.iter().flat_map(|it| &it.parts).flat_map(|it| &it.performance);
            let mut part = Part {
                script: Rc::new(script),
                built_in: own.built_in.clone(),
                minutes: if own.planned_minutes > 0 { own.planned_minutes } else { minutes },
                performance: None,
                slides: Rc::default(),
            };
            known.find_map(|it| part.adopt(it));
            part
        };
        let parts = draft.parts.iter().map(part).collect();
        Deck { title: draft.title.clone(), parts, ..Deck::default() }
    }

    /// The first slide of each step.
    pub(crate) fn steps(&self) -> impl Iterator<Item = (SlidePlace, &Step)> {
        self.parts.iter().enumerate().flat_map(|(part, own)| {
            let steps = own.script.steps.iter().enumerate();
            steps.map(move |(step, own)| (SlidePlace { part, step, slide: 0 }, own))
        })
    }

    /// The slide after or before a place. In a part that has not been rehearsed, that is its beginning
    /// or its end.
    pub(crate) fn neighbour(&self, place: SlidePlace, offset: isize) -> Option<SlidePlace> {
        let part = self.parts.get(place.part)?;
        let index = part.index_of(place).and_then(|at| at.checked_add_signed(offset));
        if let Some(slide) = index.and_then(|at| part.slides.get(at)) {
            return Some(slide.place(place.part));
        }
        let part = place.part.checked_add_signed(offset).filter(|at| *at < self.parts.len())?;
        let end = if offset < 0 { usize::MAX } else { 0 };
        Some(SlidePlace { part, step: end, slide: end })
    }
}

pub(crate) fn lesson_draft(id: &str, library: &Library, language: &str) -> Draft {
    let card = library.cards().iter().find(|it| it.id == id);
    let text = card.and_then(|it| practice::text_in_language(&it.texts, language));
    let part = draft::Part { built_in: id.into(), ..draft::Part::default() };
    Draft { title: text.map(|it| it.title.clone()).unwrap_or_default(), parts: vec![part] }
}

/// The unchanged draft of a built-in presentation, or else of a lesson.
pub(crate) fn built_in_draft(id: &str, library: &Library, language: &str) -> Draft {
    let Some(presentation) = library.presentation(id) else {
        return lesson_draft(id, library, language);
    };

    let mut parts = Vec::new();
    for part in &presentation.parts {
        let mut own = match &part.content {
            Content::Named(name) => built_in_draft(name, library, language).parts,
            Content::Own(_) => {
                vec![draft::Part { built_in: format!("{id}/{}", part.id), ..Default::default() }]
            }
        };
        // The last of several parts gets the time that the others leave.
        if let Some((last, others)) = own.split_last_mut() {
            let used: u8 = others.iter().map(|it| it.planned_minutes).sum();
            last.planned_minutes = part.minutes.saturating_sub(used);
        }
        parts.append(&mut own);
    }
    Draft { title: presentation.title.clone(), parts }
}

/// A built-in part with its minutes, if its file has loaded.
fn find_built_in<'l>(name: &str, library: &'l Library) -> Option<(&'l Script, u8)> {
    let Some((id, part)) = name.split_once('/') else {
        let card = library.cards().iter().find(|it| it.id == name)?;
        return Some((&**library.scripts.get(name)?, card.minutes));
    };
    let Presentation { parts, .. } = library.presentation(id)?;
    parts.iter().find(|it| it.id == part).and_then(|it| match &it.content {
        Content::Own(script) => Some((script, it.minutes)),
        Content::Named(_) => None,
    })
}

/// A slide that names what the site does not have.
fn missing_step(name: &str) -> Step {
    let title = fill("This site does not have \u{2018}{0}\u{2019}", &[&name]);
    Step { lesson_step: LessonStep { title, ..LessonStep::default() }, ..Step::default() }
}

/// A part's script with the teacher's changes, and its own minutes.
fn resolve(part: &draft::Part, library: &Library) -> (Script, u8) {
    let scene = library.index().and_then(|it| it.scenes.iter().find(|it| it.name == part.scene));
    let only_missing = |name: &str| {
        let card = library.cards().iter().find(|it| it.id == name);
        let title =
            card.and_then(|it| it.texts.last()).map(|it| it.title.clone()).unwrap_or_default();
        Script { title, steps: vec![missing_step(name)], ..Script::default() }
    };
    let (base, minutes) = match (find_built_in(&part.built_in, library), scene) {
        (Some((script, minutes)), _) => (script.clone(), minutes),
        _ if !part.built_in.is_empty() => (only_missing(&part.built_in), 0),
        (_, None) if !part.scene.is_empty() => return (only_missing(&part.scene), 0),
        _ => {
            let options = scene.map_or(&part.options, |it| &it.options).clone();
            let opening = scene.map_or(&part.start, |it| &it.script).clone();
            (Script { options, opening, ..Script::default() }, part.minutes())
        }
    };

    let mut times = part.schedule().into_iter().peekable();
    let apply = |(at, own): (usize, &draft::Step)| {
        let found = base.steps.iter().find(|it| it.id == own.base).filter(|_| !own.base.is_empty());
        let mut step = match found {
            Some(step) => step.clone(),
            None if own.base.is_empty() => {
                Step { has_replay: true, has_text_slides: true, ..Step::default() }
            }
            None => missing_step(&own.base),
        };
        if own.base.is_empty() {
            step.lesson_step.id = draft::Part::step_id(at);
        }
        let starts = Vec::from_iter(times.by_ref().take(own.commands.len()));
        apply_commands(&mut step, own, &starts, times.peek().copied().unwrap_or(0));
        apply_texts(&mut step, own);
        step
    };
    let mut steps = Vec::from_iter(part.steps.iter().enumerate().map(apply));
    if steps.is_empty() {
        steps = if base.steps.is_empty() { vec![Step::default()] } else { base.steps.clone() };
    }
    let title = if part.title.is_empty() { &base.title } else { &part.title }.clone();
    (Script { title, steps, ..base }, minutes)
}

/// `starts_ms` has the time of each of the step's commands, and `end_ms` that of the next.
fn apply_commands(step: &mut Step, own: &draft::Step, starts_ms: &[u64], end_ms: u64) {
    if own.has_own(Field::Commands) {
        let time = |time_ms: &u64| own.is_recorded().then(|| format!("lab run {time_ms}ms"));
        let commands = own.commands.iter().zip(starts_ms);
        let lines = commands.flat_map(|(it, start_ms)| {
            time(start_ms).into_iter().chain(it.text.lines().map(String::from))
        });
        step.lesson_step.solution = lines.chain(time(&end_ms)).collect();
        step.lead_lines = 0;
    }
    if own.base.is_empty() && !own.commands.is_empty() {
        let hashes = own.commands.iter().filter_map(|it| Some((it.text.clone(), it.output_hash?)));
        step.output_hashes = hashes.collect();
        let goal = own.is_recorded().then(|| Goal { check: own.check(), ..Goal::default() });
        step.lesson_step.step.goals = goal.into_iter().collect();
        step.why = own.why().map(|it| if it == "command" { "" } else { it }.into());
    }
    if own.is_accepted {
        (step.lesson_step.step.goals, step.output_hashes) = Default::default();
    }

    if own.has_own_view || (own.base.is_empty() && !own.commands.is_empty()) {
        step.lesson_step.highlights = Vec::from_iter(HighlightTarget::parse(own.view.as_str()));
        (step.picture, step.motion) = (Picture::Stage, None);
    }
    if own.has_own(Field::Logs) && !own.logs.is_empty() {
        step.picture = Picture::Logs(own.logs.clone());
    }
    step.has_replay &= !own.hides_replay;
}

fn apply_texts(step: &mut Step, own: &draft::Step) {
    let texts = &mut step.lesson_step;
    if own.has_own_title || own.base.is_empty() {
        texts.title = own.shown_title();
    }
    for (field, blocks, text) in [
        (Field::Text, &mut texts.text, &own.text),
        (Field::Explanation, &mut texts.after, &own.explanation),
        (Field::Notes, &mut texts.notes, &own.notes),
    ] {
        if own.has_own(field) {
            *blocks = read_blocks(text);
        }
    }
    if own.has_own(Field::Question) {
        let explanation = texts.prediction.take().map(|it| it.explanation).unwrap_or_default();
        texts.prediction = own.question.as_ref().map(|it| Question {
            text: read_blocks(&it.text),
            options: it.options.iter().map(|it| read_inlines(it)).collect(),
            correct_option: it.answer.map_or(NO_ANSWER, |at| at as u8),
            explanation,
            rebuttals: Vec::new(),
        });
    }

    if own.has_own(Field::Link) {
        step.link.clone_from(&own.link);
    }
    step.image = own.image.as_deref().map(String::from);
    (step.sentences, step.mark) = (own.sentences.clone(), own.mark.clone());
}

/// A teacher's text has paragraphs, lists that begin with `- ` or `1. `, rows of a table between `|`,
/// `` `code` `` and `**bold**`.
fn read_blocks(text: &str) -> Vec<Block> {
    let mut blocks = Vec::new();
    for line in text.lines().map(str::trim).filter(|it| !it.is_empty()) {
        let numbered =
            line.split_once(". ").filter(|it| it.0.parse::<u8>().is_ok()).map(|it| (true, it.1));
        let item = line.strip_prefix("- ").map(|it| (false, it)).or(numbered);
        let cells = line.strip_prefix('|').and_then(|it| it.strip_suffix('|'));
        let row = cells.map(|it| Vec::from_iter(it.split('|').map(|it| read_inlines(it.trim()))));
        match (item, row, blocks.last_mut()) {
            (Some((kind, item)), _, Some(Block::List { is_ordered, items }))
                if kind == *is_ordered =>
            {
                items.push(read_inlines(item))
            }
            (Some((is_ordered, item)), ..) => {
                blocks.push(Block::List { is_ordered, items: vec![read_inlines(item)] })
            }
            (_, Some(row), Some(Block::Table { alignments, rows }))
                if row.len() == alignments.len() =>
            {
                rows.push(row)
            }
            (_, Some(row), _) => blocks.push(Block::Table {
                alignments: vec![Alignment::Center; row.len()],
                rows: vec![row],
            }),
            _ => blocks.push(Block::Paragraph(read_inlines(line))),
        }
    }
    blocks
}

fn read_inlines(mut text: &str) -> Vec<Inline> {
    let mut inlines = Vec::new();
    loop {
        let marked = ["`", "**"].into_iter().filter_map(|mark| {
            let (before, rest) = text.split_once(mark)?;
            Some((before, mark, rest.split_once(mark).filter(|it| !it.0.is_empty())?))
        });
        let Some((before, mark, (inner, rest))) = marked.min_by_key(|it| it.0.len()) else {
            inlines.push(Inline::Text(text.into()));
            return inlines;
        };
        let inner = if mark == "`" { Inline::Code } else { Inline::Strong }(inner.into());
        inlines.extend([Inline::Text(before.into()), inner]);
        text = rest;
    }
}

/// A text as the teacher edits it.
pub(crate) fn write_blocks(blocks: &[Block]) -> String {
    let lines = blocks.iter().flat_map(|block| match block {
        Block::List { is_ordered, items } => {
            let sign = |number: usize| if *is_ordered { format!("{number}.") } else { "-".into() };
            (1..)
                .zip(items)
                .map(|(number, it)| format!("{} {}", sign(number), write_inlines(it)))
                .collect()
        }
        Block::Table { rows, .. } => {
            let cells = |row: &Vec<Vec<Inline>>| {
                Vec::from_iter(row.iter().map(|it| write_inlines(it))).join(" | ")
            };
            rows.iter().map(|it| format!("| {} |", cells(it))).collect()
        }
        Block::Command(lines) => lines.iter().map(|it| format!("`{it}`")).collect(),
        Block::Verbatim(text) => text.lines().map(|it| format!("`{it}`")).collect(),
        other => Vec::from_iter(other.prose().into_iter().map(write_inlines)),
    });
    Vec::from_iter(lines).join("\n")
}

pub(crate) fn write_inlines(text: &[Inline]) -> String {
    let write = |leaf: &Inline| match leaf {
        Inline::Code(code) => format!("`{code}`"),
        Inline::Strong(words) => format!("**{words}**"),
        other => Inline::plain_text(std::slice::from_ref(other)),
    };
    Inline::leaves(text).into_iter().map(write).collect()
}

/// A lesson's steps, each question of its quiz, and its summary.
pub(crate) fn script_of_lesson(lesson: &Lesson, guidance: &[Guidance]) -> Script {
    let has_times = is_timed(lesson);
    // The letters of the answers must not give the right one away.
    let shuffle = |question: &Question, place: &str, at: usize| {
        if has_times {
            return question.clone();
        }
        let order = lesson_data::library::option_order(question, &lesson.id, place, at);
        let right = order.iter().position(|it| *it == usize::from(question.correct_option));
        Question {
            options: order.iter().map(|at| question.options[*at].clone()).collect(),
            correct_option: right.map_or(NO_ANSWER, |at| at as u8),
            rebuttals: Vec::new(),
            ..question.clone()
        }
    };

    let step = |(own, guidance): (&LessonStep, &Guidance)| {
        let solution = join_held_lines(own);
        // The class is asked about a request once it has seen the faults before it.
        let is_fault = |line: &&String| {
            ["lab kill ", "lab stop ", "lab cut ", "lab pause "]
                .iter()
                .any(|it| line.starts_with(it))
        };
        let faults = solution.iter().take_while(is_fault).count();
        let is_request = solution.get(faults).is_some_and(|it| !it.starts_with("lab "));
        let lead_lines = guidance.lead_lines.unwrap_or(if is_request { faults } else { 0 });
        let prediction = own.prediction.as_ref().map(|it| shuffle(it, &own.id, 0));
        Step {
            lead_lines: if prediction.is_some() && !own.holds_time { lead_lines } else { 0 },
            lesson_step: LessonStep { solution, prediction, ..own.clone() },
            picture: Picture::Stage,
            why: guidance.question.clone(),
            has_replay: true,
            ..Step::default()
        }
    };
    let plain = |lesson_step| Step { lesson_step, ..Step::default() };
    let question = |(at, question): (usize, &Question)| {
        plain(LessonStep {
            id: format!("quiz-{}", at + 1),
            title: fill("Question {0} of {1}", &[&(at + 1), &lesson.quiz.len()]),
            prediction: Some(shuffle(question, "quiz", at)),
            ..LessonStep::default()
        })
    };
    // A class cannot follow a link to further reading.
    let has_link = |block: &Block| {
        block
            .prose()
            .concat()
            .iter()
            .any(|it| matches!(it, Inline::Link { url, .. } if url.starts_with("http")))
    };
    let (notes, text) = lesson.debrief.iter().cloned().partition(has_link);
    let summary = LessonStep {
        id: "end".into(),
        title: fill("Summary", &[]),
        text,
        notes,
        ..LessonStep::default()
    };

    let steps = lesson.steps.iter().zip(guidance).map(step);
    let steps = steps.chain(lesson.quiz.iter().enumerate().map(question));
    let (opening, setup) = if has_times {
        (lesson.start.join("\n"), Vec::new())
    } else {
        (String::new(), lesson.start.clone())
    };
    Script {
        title: lesson.title.clone(),
        language: lesson.language.clone(),
        options: lesson.options.clone(),
        opening,
        setup,
        steps: steps.chain((!summary.text.is_empty()).then(|| plain(summary))).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_support::XorShift64;

    #[test]
    fn a_teachers_text_is_edited_as_it_was_typed() {
        let mut rng = XorShift64(5);
        let pieces = ["a", " b", "`", "**", "*", "\n", "\n- x", "<i>", "\u{4e2d}"];
        for _ in 0..500 {
            let text =
                String::from_iter((0..rng.below(9)).map(|_| pieces[rng.below(pieces.len())]));
            let lines = Vec::from_iter(text.lines().map(str::trim).filter(|it| !it.is_empty()));
            assert_eq!(write_blocks(&read_blocks(&text)), lines.join("\n"));
        }
        let text = "1. a\n2. b\n| c | `d` |\n| e | f |";
        assert_eq!((read_blocks(text).len(), write_blocks(&read_blocks(text))), (2, text.into()));
        assert!(read_inlines("a `b**` **c**").contains(&Inline::Strong("c".into())));
    }
}

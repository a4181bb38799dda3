//! The slides of a part that has been rehearsed. Pure.
//!
//! A step opens with its question. Its output follows, then the steps of a replay, and last the answer or
//! the picture of the outcome.

use super::deck::{NO_ANSWER, write_blocks};
use super::rehearsal::{Performance, Record, Told};
use crate::session::params::SlidePlace;
use crate::terminal::console::transcript::{Line, Page, paginate};
use lesson_data::presentation::{Picture, Script, Step};
use lesson_data::{Block, HighlightTarget, Inline};
use session_input::Moment;

/// An output's share of the width, beside a picture and beside a question.
const BESIDE_PICTURE_PERCENT: usize = 60;
const BESIDE_QUESTION_PERCENT: usize = 55;
/// The commands that a question is about have this many rows below its picture.
const STRIP_ROWS_MAX: usize = 4;
/// Beside an answer, a longer output is cut down to what matters.
const ANSWER_ROWS_MAX: usize = 10;

/// What a slide's sentence is, and so what the editor changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Sentence {
    #[default]
    Title,
    Question,
    /// One of the lab's, with its name in [`Step::sentences`].
    Own(String),
}

/// The step's text that stands below the sentence, or alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Prose {
    Text,
    After,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Slide {
    pub(crate) step: usize,
    /// Its index among the step's slides.
    pub(crate) number: usize,
    pub(crate) moment: Moment,
    pub(crate) sentence: Sentence,
    /// `None` leaves the view its own headline.
    pub(crate) title: Option<String>,
    /// The lab's remark on its sentence.
    pub(crate) detail: String,
    pub(crate) prose: Option<Prose>,
    pub(crate) has_picture: bool,
    pub(crate) output: Option<Page>,
    pub(crate) has_question: bool,
    /// The step has run, and a question shows its answer.
    pub(crate) is_outcome: bool,
    /// The index among the record's [`Told`] steps.
    pub(crate) told: Option<usize>,
}

impl Slide {
    pub(crate) fn place(&self, part: usize) -> SlidePlace {
        SlidePlace { part, step: self.step, slide: self.number }
    }

    pub(crate) fn blocks<'s>(&self, step: &'s Step) -> &'s [Block] {
        match self.prose {
            Some(Prose::Text) => &step.text,
            Some(Prose::After) => &step.after,
            None => &[],
        }
    }

    /// Its name in a list.
    pub(crate) fn label(&self, step: &Step) -> String {
        self.title.clone().filter(|it| !it.is_empty()).unwrap_or_else(|| step.label())
    }

    /// An English word for what it shows.
    pub(crate) fn kind(&self) -> &'static str {
        primitives::texts(match () {
            () if self.has_question && self.is_outcome => "Answer",
            () if self.has_question => "Question",
            () if self.output.is_some() => "Output",
            () if self.told.is_some() => "Replay",
            () if self.has_picture => "Picture",
            () => "Text",
        })
    }

    /// Its text without markup.
    pub(crate) fn plain_text(&self, step: &Step) -> String {
        plain_text(self.blocks(step))
    }
}

pub(crate) fn plain_text(blocks: &[Block]) -> String {
    Vec::from_iter(blocks.iter().flat_map(Block::prose).map(Inline::plain_text)).join(" ")
}

pub(super) fn list_slides(script: &Script, performance: &Performance) -> Vec<Slide> {
    let mut all = Vec::new();
    let mut has_shown_cluster = false;
    for (at, (step, record)) in script.steps.iter().zip(&performance.records).enumerate() {
        let first = Slide {
            step: at,
            moment: record.span.start,
            title: Some(step.title.clone()),
            has_picture: step.picture != Picture::None,
            has_question: step.prediction.is_some(),
            ..Slide::default()
        };
        let slides = match step.picture {
            Picture::Stage if !step.solution.is_empty() => {
                let slides = list_commands(step, record, first.clone(), !has_shown_cluster);
                let text = |prose, moment| {
                    let slide = Slide {
                        moment,
                        prose: Some(prose),
                        has_picture: false,
                        has_question: false,
                        ..first.clone()
                    };
                    Some(slide).filter(|it| step.has_text_slides && !it.blocks(step).is_empty())
                };
                let [before, after] =
                    [text(Prose::Text, record.span.start), text(Prose::After, record.span.end)];
                before.into_iter().chain(slides).chain(after).collect()
            }
            _ => list_others(step, record, first),
        };
        has_shown_cluster |= slides.iter().any(|it| it.has_picture);

        all.extend(slides.into_iter().enumerate().map(|(number, mut slide)| {
            let own =
                step.sentences.iter().find(|it| slide.sentence == Sentence::Own(it.0.clone()));
            if let Some((_, text)) = own {
                (slide.title, slide.detail) = (Some(text.clone()), String::new());
            }
            if let Some(question) = step.prediction.as_ref().filter(|_| slide.has_question) {
                slide.sentence = Sentence::Question;
                slide.title =
                    Some(write_blocks(&question.text).replace('\n', " ").replace("**", ""));
            }
            Slide { number, ..slide }
        }));
    }
    all
}

/// The slides of a text, a question, or a picture that needs no output.
fn list_others(step: &Step, record: &Record, first: Slide) -> Vec<Slide> {
    let before = Slide { prose: Some(Prose::Text), ..first };
    let after = Slide { moment: record.span.end, is_outcome: true, ..before.clone() };
    let told = Slide { prose: Some(Prose::After), ..after.clone() };
    let has_answer = step.prediction.as_ref().is_some_and(|it| it.correct_option != NO_ANSWER);

    match step.picture {
        Picture::Story(_) => vec![before, told],
        Picture::Board if step.prediction.is_none() => vec![told],
        Picture::Board => vec![before, told],
        Picture::Logs(_) => {
            let sentence = Sentence::Own("verdict".into());
            vec![
                before,
                Slide { sentence, title: Some(record.verdict.clone()), prose: None, ..after },
            ]
        }
        _ => {
            let text = Slide { has_question: false, ..before.clone() };
            let has_text = step.prediction.is_none() || !step.text.is_empty();
            let ending = Slide { has_question: false, ..told };
            let slides = [
                (text, has_text),
                (before, step.prediction.is_some()),
                (after, has_answer),
                (ending, !step.after.is_empty()),
            ];
            slides.into_iter().filter(|it| it.1).map(|it| it.0).collect()
        }
    }
}

/// Whether a step is about more than what the terminal prints. Most of the write log is too small to read.
fn is_about_picture(step: &Step) -> bool {
    let is_picture = |it| !matches!(it, &HighlightTarget::Console | &HighlightTarget::Registry);
    step.highlights.is_empty() || step.highlights.iter().any(is_picture)
}

/// The pages of commands with their output. There are none if they only inject faults.
fn list_pages(step: &Step, commands: &[Vec<Line>]) -> Vec<Page> {
    let typed = commands.iter().flatten().filter(|it| it.prompt.is_some());
    if typed.flat_map(|it| it.text.split("; ")).all(|it| it.starts_with("lab ")) {
        return Vec::new();
    }
    let mut commands = commands.to_vec();
    if !step.mark.is_empty() {
        commands.iter_mut().flatten().for_each(|it| it.is_marked = it.text.trim() == step.mark);
    }
    paginate(commands)
}

fn list_commands(step: &Step, record: &Record, first: Slide, is_first: bool) -> Vec<Slide> {
    let Record { description, view, .. } = record;
    let [lead, pages] = description.commands.each_ref().map(|it| list_pages(step, it));
    let has_picture = is_about_picture(step) || pages.is_empty();
    // The other views need the whole slide.
    let has_diagram = has_picture && view.is_diagram;
    let plain = Slide { has_picture: false, has_question: false, ..first };
    let output = |page: &Page, moment| {
        let beside = page.fitted(BESIDE_PICTURE_PERCENT).filter(|it| it.rows == page.rows);
        let beside = beside.filter(|_| has_diagram && view.is_ring);
        let has_picture = beside.is_some();
        let output = beside.or_else(|| page.fitted(100)).or_else(|| Some(page.clone()));
        Slide { moment, output, has_picture, ..plain.clone() }
    };
    let question = |moment, page: Option<&Page>| {
        let output = if has_diagram {
            page.filter(|it| it.rows <= STRIP_ROWS_MAX).cloned()
        } else {
            page.and_then(|it| it.fitted(BESIDE_QUESTION_PERCENT))
        };
        Slide { moment, output, has_question: true, has_picture: has_diagram, ..plain.clone() }
    };
    let told = description.told.sentences().into_iter().filter(|_| has_picture && step.has_replay);
    let told = Vec::from_iter(told.enumerate().map(|(at, caption)| Slide {
        moment: record.span.end,
        sentence: Sentence::Own(format!("replay {}", at + 1)),
        title: Some(caption.title),
        detail: caption.detail,
        has_picture: true,
        told: Some(at),
        ..plain.clone()
    }));

    // The question comes with the output that it is about, or with the commands that answer it.
    let mut slides = Vec::new();
    if step.prediction.is_some() {
        let shown = lead.last().filter(|_| !has_diagram).into_iter().flat_map(|it| &it.lines);
        let asked = paginate([shown.chain(&description.asked).cloned().collect()]);
        let together = question(record.asked, asked.first().filter(|_| asked.len() == 1));
        let is_shown = !has_diagram && together.output.is_some();
        let alone = &lead[..lead.len().saturating_sub(is_shown.into())];
        slides.extend(alone.iter().map(|it| output(it, record.asked)));
        slides.push(match together.output {
            Some(_) => together,
            None => question(record.asked, paginate([description.asked.clone()]).first()),
        });
    } else if has_diagram && (is_first || (pages.is_empty() && !told.is_empty())) {
        slides.push(Slide { has_picture: true, ..plain.clone() });
    }

    let is_replayed = !told.is_empty();
    // A picture of the outcome would give the replay's end away.
    let is_beside = !(is_replayed && matches!(description.told, Told::Replay(_)));
    slides.extend(pages.iter().map(|page| {
        if is_beside {
            output(page, record.span.end)
        } else {
            Slide { has_picture: false, output: page.fitted(100), ..output(page, record.span.end) }
        }
    }));
    let has_shown_outcome =
        !is_replayed && !pages.is_empty() && slides.last().is_some_and(|it| it.has_picture);
    slides.extend(told);

    let is_answered = step.prediction.is_some();
    if has_picture && !has_shown_outcome && !(is_answered && has_diagram) {
        let own = view.has_headline.then(|| Sentence::Own("picture".into()));
        let title = plain.title.clone().filter(|_| own.is_none());
        let sentence = own.unwrap_or_default();
        slides.push(Slide {
            moment: record.span.end,
            sentence,
            title,
            has_picture,
            ..plain.clone()
        });
    }
    if is_answered {
        let marked = pages.iter().chain(&lead).find(|it| it.lines.iter().any(|it| it.is_marked));
        let page = marked.or(pages.last()).filter(|_| !has_diagram);
        let page = page.map(|it| {
            it.fitted(BESIDE_QUESTION_PERCENT)
                .filter(|it| it.rows <= ANSWER_ROWS_MAX)
                .unwrap_or_else(|| it.to_excerpt())
        });
        slides.push(Slide { is_outcome: true, ..question(record.span.end, page.as_ref()) });
    }
    slides
}

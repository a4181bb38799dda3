//! A lesson's screen: the phase of its step, its one layout, and the controls that the step needs. Pure.

use super::sequence::Onward;
use super::update::LessonEvent;
use super::{LessonState, Phase, Run};
use crate::activity::screen::{Controls, Replays, Screen, Stage, Tips, spot_tokens};
use crate::activity::workbench::Workbench;
use crate::activity::workbench::layout::{Layout, Pane};
use crate::session::replay::leader;
use crate::session::section::Section;
use crate::views::{Height, Tab, is_about_raft};
use lesson_data::library::Category;
use lesson_data::{Block, HighlightTarget, Inline, Lesson, LessonStep};
use primitives::texts;
use session_input::{Action, ProcessAction};
use world_view::Frame;

/// The labels of the controls for time, and of the other buttons on the stage.
const TIME_LABELS: [&str; 5] = texts(["Play", "Pause", "Step", "Timeline", "Back to now"]);
const FAULT_LABELS: [&str; 3] = texts(["Kill leader", "Partition", "Heal"]);

/// Nothing is folded away from a task of this length.
const SHORT_TASK_WORDS: usize = 50;
/// A line of the lesson pane has room for about this many words, or characters of code.
const LINE_WORDS: usize = 6;
const CODE_COLUMNS: usize = 36;
/// A table or a nested list is taken to be this long.
const OTHER_BLOCK_WORDS: usize = 40;

/// Each phase of a step replaces the last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StepPhase {
    /// The introduction, the task and the question. A bet or a command ends it.
    Read,
    /// The task and its goals, with one remark and one hint.
    Do,
    /// What happened, or the experiment that has yet to run.
    Watch,
    Verdict,
}

impl StepPhase {
    pub(crate) fn of(run: &Run, onward: Onward) -> StepPhase {
        match run.phase {
            Phase::Passed if onward.withholds_verdict() || onward == Onward::Experiment => {
                StepPhase::Watch
            }
            Phase::Passed => StepPhase::Verdict,
            _ if run.predicted.is_none() && run.attempts.is_empty() && !run.is_skipped => {
                StepPhase::Read
            }
            _ => StepPhase::Do,
        }
    }

    pub(crate) fn as_str(self) -> &'static str {
        match self {
            StepPhase::Read => "read",
            StepPhase::Do => "do",
            StepPhase::Watch => "watch",
            StepPhase::Verdict => "verdict",
        }
    }
}

/// The primary action of an open step.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Lead {
    Act(Action),
    /// A small screen shows the pane in which the task is done.
    Show(Pane),
}

/// Splits a step's text into its introduction and its task. The task is as many of the last paragraphs
/// as make a short text. It is longer if an earlier one leads into a list, a command or a table, or has
/// code that the solution uses and that the task does not repeat.
pub(crate) fn split_task<'t>(text: &'t [Block], solution: &[String]) -> (&'t [Block], &'t [Block]) {
    let paragraphs = text.iter().take_while(|it| matches!(it, Block::Paragraph(_))).count();
    let last = paragraphs.saturating_sub(1);
    let known = names_in(&text[last..]);
    let is_needed = |word: &Inline| match word {
        Inline::Code(code) => !known.contains(code) && solution.iter().any(|it| it.contains(code)),
        _ => false,
    };
    let starts_task = |at: &usize| {
        text[*at..].iter().map(count_block_words).sum::<usize>() <= SHORT_TASK_WORDS
            || matches!(&text[*at], Block::Paragraph(words) if words.iter().any(is_needed))
    };
    text.split_at((0..last).find(starts_task).unwrap_or(last))
}

/// Splits an explanation after as many blocks as fit into a number of words, but not before the first.
/// Code stays with the sentence that introduces it.
pub(crate) fn split_to_fit(text: &[Block], words_max: usize) -> (Vec<Block>, Vec<Block>) {
    let mut words = 0;
    let fitting = text.iter().take_while(|block| {
        words += count_block_words(block);
        words <= words_max
    });
    let is_cut =
        |at: &usize| !matches!(text.get(*at), Some(Block::Command(_) | Block::Verbatim(_)));
    let cut = (1..=fitting.count().max(1)).rfind(is_cut);
    if let (None, [Block::Paragraph(first), rest @ ..]) = (cut, text)
        && let Some((beginning, last)) = split_last_sentence(first)
    {
        return (vec![Block::Paragraph(beginning)], [&[Block::Paragraph(last)], rest].concat());
    }
    let (first, rest) = text.split_at(cut.unwrap_or(2).min(text.len()));
    (first.into(), rest.into())
}

fn split_last_sentence(words: &[Inline]) -> Option<(Vec<Inline>, Vec<Inline>)> {
    words.iter().enumerate().rev().find_map(|(at, part)| {
        let Inline::Text(text) = part else { return None };
        let ends = [". ", "\u{3002}"].map(|end| Some(text.rfind(end)? + end.len()));
        let (before, after) = text.split_at(ends.into_iter().max()??);
        let [before, after] = [before, after].map(|it| [Inline::Text(it.into())]);
        Some(([&words[..at], &before].concat(), [&after, &words[at + 1..]].concat()))
    })
}

fn count_block_words(block: &Block) -> usize {
    match block {
        Block::Paragraph(text) => count_words(text),
        Block::List { items, .. } => items.iter().map(|it| count_words(it)).sum(),
        Block::Command(lines) => {
            lines.iter().map(|it| count_code_words(it)).sum::<usize>() + 2 * LINE_WORDS
        }
        Block::Verbatim(text) => count_code_words(text) + LINE_WORDS,
        _ => OTHER_BLOCK_WORDS,
    }
}

pub(crate) fn count_words(text: &[Inline]) -> usize {
    let count = |part: &Inline| match part {
        Inline::Text(text) | Inline::Code(text) | Inline::Strong(text) => count_plain_words(text),
        Inline::Emphasis(text) | Inline::Link { text, .. } => count_words(text),
        _ => 1,
    };
    text.iter().map(count).sum()
}

/// The words that would take as much room as lines of code or output.
pub(crate) fn count_code_words(text: &str) -> usize {
    text.lines().map(|line| LINE_WORDS * (1 + line.len() / CODE_COLUMNS)).sum()
}

/// Chinese has no spaces, and about two characters to a word.
fn count_plain_words(text: &str) -> usize {
    let words = text.split(' ').filter(|it| it.bytes().any(|byte| byte.is_ascii_alphanumeric()));
    words.count() + text.chars().filter(|it| *it >= '\u{4e00}').count() / 2
}

/// The words in bold or as code.
fn names_in(blocks: &[Block]) -> Vec<String> {
    let of_text = |text: &Vec<Inline>| {
        Vec::from_iter(text.iter().filter_map(|it| match it {
            Inline::Strong(name) | Inline::Code(name) => Some(name.clone()),
            _ => None,
        }))
    };
    Vec::from_iter(blocks.iter().flat_map(|block| match block {
        Block::Paragraph(text) => of_text(text),
        Block::List { items, .. } => items.iter().flat_map(of_text).collect(),
        _ => Vec::new(),
    }))
}

/// The detail tabs that a step opens or names.
fn tabs_of(step: &LessonStep) -> impl Iterator<Item = Tab> {
    let names = [names_in(&step.text), names_in(&step.after)].concat();
    Tab::simulated().filter(move |tab| {
        let shows_it = |spot: &HighlightTarget| match spot {
            HighlightTarget::Log => *tab == Tab::Log,
            HighlightTarget::Keys(_) | HighlightTarget::Revision => *tab == Tab::Keys,
            HighlightTarget::History(_) => *tab == Tab::Keys,
            HighlightTarget::Connections(_) => *tab == Tab::Connections,
            HighlightTarget::Data(_) => *tab == Tab::Data,
            HighlightTarget::Membership => *tab == Tab::Members,
            HighlightTarget::Inside(_) => *tab == Tab::Inside,
            HighlightTarget::Metrics => *tab == Tab::Metrics,
            _ => false,
        };
        step.highlights.iter().any(shows_it) || names.iter().any(|name| tab.is_named(name))
    })
}

fn highlights(lesson: &Lesson) -> impl Iterator<Item = &HighlightTarget> {
    lesson.steps.iter().flat_map(|step| &step.highlights)
}

/// The action on a member, or the healing, that a `lab` command stands for.
fn find_action(command: &str, frame: &Frame) -> Option<Action> {
    use ProcessAction::{Kill, Pause, Resume, Start, Stop};
    let command = command.replace("leader", leader(frame).map_or("leader", |it| &it.name));
    let on_members = frame.members.iter().filter(|it| it.machine.is_empty()).flat_map(|member| {
        [Kill, Start, Stop, Pause, Resume]
            .map(|kind| Action::Member { kind, member: member.name.clone() })
    });
    on_members.chain([Action::Heal]).find(|action| action.as_command() == command)
}

impl LessonState {
    /// The section that lists the open lesson, incident or exam.
    pub(crate) fn section(&self) -> Section {
        if self.is_demonstration {
            Section::Demonstrations
        } else {
            Section::listing(self.category())
        }
    }

    pub(crate) fn stage(&self, state: &Workbench) -> Stage {
        let is_hidden = self.is_exam_running(&state.page.learner) || self.hides_cause();
        if is_hidden { Stage::Nothing } else { Stage::Whole }
    }

    /// The diagram of an open incident would show the broken part, so it waits until it is asked for.
    pub(crate) fn hides_cause(&self) -> bool {
        self.category() == Category::Incidents
            && !self.run.is_helped
            && !super::incident::is_over(&self.run)
    }

    pub(crate) fn screen(&self, state: &Workbench) -> Screen {
        let is_calm = !state.page.is_presenting;
        let screen = Screen {
            has_guide: true,
            has_guide_pane: true,
            is_guiding: self.is_guiding(),
            stage: self.stage(state),
            layout: Layout::Terminal,
            controls: Controls { is_calm, ..Controls::default() },
            ..Screen::default()
        };
        let Some(lesson) = &self.lesson else { return screen };

        let run = self.active_run();
        let onward = self.onward(state);
        let step = self.current_step();
        let is_lesson = self.category() == Category::Lessons;
        let reached = lesson.steps.len().min(run.step_index.max(run.target) + 1);
        let introduced = Some(&lesson.steps[..reached]).filter(|_| is_lesson);
        let is_watchable =
            self.is_about_replay(run) && matches!(onward, Onward::Task | Onward::Reveal);
        let is_watching = StepPhase::of(run, onward) == StepPhase::Watch;
        let mut spots = highlights(lesson);

        Screen {
            has_result: is_lesson && run.phase == Phase::Passed,
            is_passed: run.phase == Phase::Passed,
            ends_pause: self.awaits_bet() || crate::activity::guide::player::is_timed(lesson),
            spots: self.highlight_tokens(),
            points_at_diagram: is_lesson
                && step.is_some_and(|step| {
                    step.highlights
                        .iter()
                        .any(|it| is_about_raft(it) || *it == HighlightTarget::Messages)
                }),
            height: self.height(lesson, state),
            controls: Controls { is_calm, ..self.controls(introduced, is_watching, state) },
            primary: match (step, onward) {
                (None, Onward::Task) => {
                    self.is_quiz_answered().then(|| LessonEvent::OpenFollowing.into())
                }
                _ => Some(onward.event().into()),
            }
            .filter(|_| is_lesson),
            tips: self.tips(&lesson.steps[..reached], state),
            withheld: self.withheld_lines(run),
            replays: if is_watchable { Replays::Play } else { Replays::Skip },
            shows_values: spots.next() == Some(&HighlightTarget::Messages)
                && spots.all(|it| !is_about_raft(it) && *it != HighlightTarget::Log),
            words: step
                .filter(|_| is_lesson)
                .map(|it| if self.allows_help() { it.solution.clone() } else { Vec::new() }),
            ..screen
        }
    }

    fn highlight_tokens(&self) -> Option<String> {
        let run = self.active_run();
        let step = self.current_step().filter(|_| run.step_index >= run.target)?;
        Some(spot_tokens(&step.highlights))
    }

    /// The height of the tallest view of any step.
    fn height(&self, lesson: &Lesson, state: &Workbench) -> Height {
        let of_spot = |spot: &HighlightTarget| match spot {
            _ if crate::views::key_picture_of(spot).is_some() => Height::Tallest,
            HighlightTarget::Registry => Height::Tall,
            HighlightTarget::History(_) => Height::Chart,
            _ => Height::Strip,
        };
        let of_tabs = lesson.steps.iter().flat_map(tabs_of).map(Tab::height);
        let of_views = highlights(lesson).map(of_spot).chain(of_tabs).max().unwrap_or_default();
        let is_explained = |step_index| self.has_walkthrough(&Run { step_index, ..Run::default() });
        let about_raft =
            lesson.steps.iter().filter(|it| it.highlights.iter().any(is_about_raft)).count();

        of_views.max(match state.session.has_machines() {
            false if 2 * about_raft > lesson.steps.len() => Height::Tall,
            false if about_raft > 0 => Height::Chart,
            _ if (0..lesson.steps.len()).any(is_explained) => Height::Chart,
            _ => Height::Strip,
        })
    }

    /// `introduced` are the steps up to the current one, if the screen has only what they introduce.
    fn controls(
        &self,
        introduced: Option<&[LessonStep]>,
        is_watching: bool,
        state: &Workbench,
    ) -> Controls {
        let step = self.current_step();
        let has_passed = self.active_run().phase == Phase::Passed;
        let text = step
            .filter(|_| !is_watching)
            .map_or(&[][..], |it| if has_passed { &it.after } else { &it.text });
        let has_spot = |spot| step.is_some_and(|it| it.highlights.contains(&spot));
        let uses_faults = |step: &LessonStep| {
            step.uses_faults
                || step
                    .highlights
                    .iter()
                    .any(|it| is_about_raft(it) || *it == HighlightTarget::Clock)
        };
        let is_in_use = state.session.frame.held
            || state.page.is_presenting
            || state.session.diagram.selected.is_some();

        let controls = Controls {
            names: names_in(text),
            action: self
                .next_command()
                .and_then(|it| find_action(&it, &state.session.diagram.stable_frame)),
            is_betting: self.awaits_bet() && !has_passed,

            hides_faults: !is_in_use
                && introduced.is_some_and(|steps| !steps.iter().any(uses_faults)),
            ..Controls::default()
        }
        .with_highlights(step.map_or(&[], |it| &it.highlights));
        let needs_time =
            has_spot(HighlightTarget::Clock) || TIME_LABELS.iter().any(|it| controls.names(it));
        Controls { needs_time, ..controls }
    }

    /// A lesson uses the API that its current step chooses, or else those that it has chosen so far.
    fn tips(&self, steps: &[LessonStep], state: &Workbench) -> Tips {
        let chooses = |steps: &[LessonStep], api: &str| {
            steps.iter().flat_map(|it| &it.solution).any(|it| it.contains(api))
        };
        let [v2, v3] = ["ETCDCTL_API=2", "ETCDCTL_API=3"];
        let current = &steps[steps.len().saturating_sub(1)..];
        let is_old = state.session.params.options.profile == "3.3";
        let (v2, v3) = match (chooses(current, v2), chooses(current, v3)) {
            // They would be hints.
            _ if self.is_exam_running(&state.page.learner)
                || !self.allows_help()
                || self.hides_cause() =>
            {
                return Tips::None;
            }
            (false, false) => (is_old || chooses(steps, v2), !is_old || chooses(steps, v3)),
            chosen => chosen,
        };
        Tips::Within { v2, v3 }
    }

    /// What the primary button does while the step is open, if there is one.
    pub(crate) fn lead(&self, state: &Workbench) -> Option<Lead> {
        let step = self
            .current_step()
            .filter(|_| self.is_guiding() && self.active_run().phase == Phase::Open)?;
        let controls = self.controls(None, false, state);
        let is_on_stage = controls.needs_time || FAULT_LABELS.iter().any(|it| controls.names(it));
        let next = self.next_command().unwrap_or_default();
        let is_typed = step.solution.iter().any(|line| !line.starts_with("lab answer "));
        let pane = match controls.action {
            Some(action) => return Some(Lead::Act(action)),
            None if !state.has_small_screen() || self.awaits_bet() => return None,
            None if is_on_stage && next.starts_with("lab ") => Pane::Cluster,
            None if is_typed => Pane::Console,
            None => Pane::Lesson,
        };
        (pane != state.page.pane).then_some(Lead::Show(pane))
    }

    /// Whether the primary button walks through an explanation or through Inside once the step is passed.
    pub(crate) fn has_walkthrough(&self, run: &Run) -> bool {
        self.guidance(run)
            .is_some_and(|it| (it.question.is_some() || it.follows) && !it.is_on_request)
    }

    /// Whether the subject of the open step is what the diagram replays.
    pub(crate) fn is_about_replay(&self, run: &Run) -> bool {
        let has_own = self.question(run).is_some() || self.follows(run);
        !has_own
            && self
                .current_step()
                .is_some_and(|it| it.highlights.contains(&HighlightTarget::Messages))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_explanation_is_split_between_paragraphs_and_never_before_the_first() {
        let paragraph = |text: &str| Block::Paragraph(vec![Inline::Text(text.into())]);
        let text = ["one two three", "一二三四", "six, - seven"].map(paragraph);
        let shown = [0, 4, 5, 6, 7].map(|words_max| split_to_fit(&text, words_max).0.len());
        assert_eq!(shown, [1, 1, 2, 2, 3]);
        assert_eq!(split_to_fit(&[], 5), (vec![], vec![]));

        let code = || Block::Verbatim("a b c".into());
        let text = [paragraph("One. Two. Run this:"), code()];
        let expected = (vec![paragraph("One. Two. ")], vec![paragraph("Run this:"), code()]);
        assert_eq!(split_to_fit(&text, 5), expected);
        assert_eq!(
            split_to_fit(&[paragraph("One."), paragraph("Run this:"), code()], 5).0.len(),
            1
        );
        assert_eq!(split_to_fit(&[paragraph("Run this:"), code()], 1).0.len(), 2);
    }

    #[test]
    fn the_task_is_a_short_end_of_the_text_unless_it_needs_more() {
        let paragraph = |words: usize| Block::Paragraph(vec![Inline::Text("word ".repeat(words))]);
        let code = |code: &str| Block::Paragraph(vec![Inline::Code(code.into())]);
        let command = || Block::Command(Vec::new());
        for (text, introduction) in [
            (vec![], 0),
            (vec![paragraph(60)], 0),
            (vec![paragraph(30), paragraph(30), paragraph(30)], 2),
            (vec![paragraph(30), paragraph(20), paragraph(30)], 1),
            (vec![paragraph(60), paragraph(60), command(), paragraph(60)], 1),
            (vec![command(), paragraph(60), paragraph(60)], 0),
            (vec![code("blue"), code("red"), paragraph(60)], 1),
            (vec![code("red"), paragraph(60), code("red")], 2),
        ] {
            assert_eq!(
                split_task(&text, &["put color red".into()]).0.len(),
                introduction,
                "{text:?}"
            );
        }
    }
}

//! Turns a drill into a task of an exam. Its variants are the drill's first seeds.

use drills::{EXAM_ANSWER_NOTE, EXAM_UNMET_MESSAGE, Pattern};
use host_query::Goal;
use lesson_data::{Block, HighlightTarget, Inline, Lesson, LessonStep};
use practice::Guidance;

use crate::markdown::plain_text;
use crate::{CompiledLesson, FIRST_LANGUAGE, Sources, StepTests, WrongAttempt};

/// The newest release that has both APIs.
const RELEASE: &str = "3.5";
/// A drill's solution needs no time to take effect, apart from a background command's.
const SETTLE_S: u32 = 3;

/// Words between backquotes are code.
fn parse_inlines(text: &str) -> Vec<Inline> {
    let piece = |(at, text): (usize, &str)| {
        if at % 2 == 0 { Inline::Text(text.into()) } else { Inline::Code(text.into()) }
    };
    text.split('`').enumerate().filter(|(_, text)| !text.is_empty()).map(piece).collect()
}

/// One variant, in English and in each language that has translated the drill's task.
pub(crate) fn compile_task(
    sources: &Sources,
    pattern: &Pattern,
    dir: &str,
    seed: u64,
) -> CompiledLesson {
    let values = pattern.values(seed);
    let lines =
        |text: &str| Vec::from_iter(values.fill_placeholders(text).lines().map(String::from));

    let mut lessons = vec![compile_lesson(pattern, dir, seed, FIRST_LANGUAGE, &|text| text.into())];
    for (language, catalogue) in &sources.drill_translations {
        let translate = |text: &str| catalogue.get(text).map_or(text, |it| it).to_string();
        if catalogue.contains_key(&pattern.task) {
            lessons.push(compile_lesson(pattern, dir, seed, language, &translate));
        }
    }

    let answer_goal = pattern.goals.iter().position(|goal| goal.is_lookup());
    let answers = answer_goal.map(|at| (at, "answer".into())).into_iter().collect();
    let wrong =
        |it: &drills::WrongAttempt| WrongAttempt { lines: lines(&it.typed), ..Default::default() };
    let tests = StepTests {
        right: pattern.alternatives.iter().map(|typed| lines(typed)).collect(),
        wrong: pattern.wrong_attempts.iter().map(wrong).collect(),
        excuses: pattern.excuses.keys().map(|name| values.fill_placeholders(name)).collect(),
        settle_s: SETTLE_S,
        ..StepTests::default()
    };
    CompiledLesson {
        manifest: format!("{dir}/task.toml"),
        guidance: vec![vec![Guidance { answers, ..Guidance::default() }]; lessons.len()],
        lessons,
        tests: vec![tests],
        ..CompiledLesson::default()
    }
}

fn compile_lesson(
    pattern: &Pattern,
    dir: &str,
    seed: u64,
    language: &str,
    translate: &dyn Fn(&str) -> String,
) -> Lesson {
    let drill = pattern.instantiate(seed);
    let values = pattern.values(seed);
    let inlines = |text: &str| parse_inlines(&values.fill_placeholders(&translate(text)));
    let paragraph = |text: &str| (!text.is_empty()).then(|| Block::Paragraph(inlines(text)));
    let code =
        |text: &str| (!text.is_empty()).then(|| Block::Verbatim(values.fill_placeholders(text)));

    let answer_note = if pattern.is_lookup() { EXAM_ANSWER_NOTE } else { "" };
    let text = [paragraph(&pattern.task), code(&pattern.code), paragraph(answer_note)];
    let after = [paragraph(&pattern.hint), paragraph(&pattern.note)];
    let goals = Vec::from_iter(pattern.goals.iter().map(|goal| inlines(&goal.text)));

    let mut step = drill.step.clone();
    // An exam gives no feedback while it runs.
    step.saves.retain(|(name, _)| pattern.saves.contains_key(name));
    for (Goal { text, because, .. }, inlines) in step.goals.iter_mut().zip(&goals) {
        *text = plain_text(inlines);
        // The result sheet keeps the judge's reason as English text.
        if language != FIRST_LANGUAGE {
            *because = translate(EXAM_UNMET_MESSAGE);
        }
    }

    let title = translate(&pattern.title);
    let step = LessonStep {
        id: "task".into(),
        title: title.clone(),
        text: text.into_iter().flatten().collect(),
        step,
        goals,
        solution: drill.solution.lines().map(String::from).collect(),
        after: after.into_iter().flatten().collect(),
        highlights: vec![HighlightTarget::Console],
        ..LessonStep::default()
    };
    Lesson {
        id: dir.replace('/', "."),
        language: language.into(),
        title,
        summary: translate(pattern.topic.as_str()),
        minutes: pattern.minutes,
        options: drill.session_options(pattern.choose_release(RELEASE)),
        // The set-up's commands would give the answer away. Stored attempts have a hash of these
        // lines (`TaskVersion`), so they do not use `Drill::setup_in()`.
        start: vec![drill.setup, "history -c".into()],
        steps: vec![step],
        ..Lesson::default()
    }
}

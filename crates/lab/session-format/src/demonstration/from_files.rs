//! Reads a part back from the files that [`Part::to_files`] has written.
//!
//! This is no reader of lessons. The result is written again and compared, so files that were edited
//! beyond what a part can hold are refused, and nothing in them is lost silently.

use super::files::ENDING_MS;
use super::{Command, Part, Question, Step, View, Words, is_hidden};
use crate::lesson_link::File;

impl Part {
    /// The part follows no session, and all its titles and views count as the teacher's own.
    pub fn from_files(files: &[File]) -> Option<Part> {
        let text = |name: &str| {
            let (_, bytes) = files.iter().find(|(path, _)| path.ends_with(name))?;
            Some(std::str::from_utf8(bytes).ok()?.replace("\r\n", "\n"))
        };
        let [manifest, markdown] = [text("lesson.toml")?, text("en.md")?];

        let mut part = read_manifest(&manifest)?;
        let mut rest = markdown.as_str();
        part.title = unescape_line(take_line(&mut rest, "# ")?);
        let mut words = Words { title: String::new(), goal: String::new(), not_yet: String::new() };
        for step in &mut part.steps {
            read_texts(&mut rest, step, &mut words)?;
        }

        // Only the id tells the default title from one that the teacher has typed.
        let untitled = Part { title: String::new(), ..part.clone() };
        if files.iter().any(|(path, _)| path.starts_with(&untitled.id())) {
            words.title = std::mem::take(&mut part.title);
        }

        let written = part.to_files(&words).ok()?;
        let contents = written.iter().map(|(_, bytes)| &bytes[..]);
        contents.eq([manifest.as_bytes(), markdown.as_bytes()]).then_some(part)
    }
}

/// Takes the next line that is not empty, if it has this prefix, and returns the rest of it.
fn take_line<'t>(text: &mut &'t str, prefix: &str) -> Option<&'t str> {
    let (line, rest) = text.trim_start_matches('\n').strip_prefix(prefix)?.split_once('\n')?;
    *text = rest;
    Some(line)
}

fn read_manifest(mut text: &str) -> Option<Part> {
    let text = &mut text;
    let mut part = Part::default();
    let minutes = take_line(text, "minutes = ")?.parse().ok()?;
    take_line(text, "audience = ")?;
    if let Some(scene) = take_string(text, "scene = ") {
        part.scene = scene;
    } else {
        let options = &mut part.options;
        options.profile = take_string(text, "profile = ")?;
        options.members = take_line(text, "members = ")?.parse().ok()?;
        options.seed = take_line(text, "seed = ")?.parse().ok()?;
        options.v2 = take_line(text, "v2 = ").is_some();
        let quota = take_line(text, "quota_backend_bytes = ");
        options.quota_backend_bytes = quota.unwrap_or("0").parse().ok()?;
        part.start = take_string(text, "start = ").unwrap_or_default();
    }

    while take_line(text, "[[step]]").is_some() {
        take_line(text, "id = ")?;
        let view = View::from_name(take_line(text, "picture = [\"")?.strip_suffix("\"]")?)?;
        let shows_why = take_line(text, "why = ").is_some();
        take_line(text, "solution = ")?;
        let (solution, rest) = text.split_once("\n\"\"\"\n")?;
        *text = rest;
        let mut commands = read_solution(solution)?;
        take_line(text, "[[step.goal]]")?;
        take_line(text, "name = ")?;
        read_check(&take_string(text, "check = ")?, &mut commands)?;
        let own = Step { has_own_title: true, has_own_view: true, ..Step::default() };
        part.steps.push(Step { view, shows_why, commands, ..own });
    }

    if minutes != part.minutes() {
        part.planned_minutes = minutes;
    }
    let last = part.steps.last_mut()?.commands.last_mut()?;
    last.busy_ms = last.busy_ms.checked_sub(ENDING_MS)?;
    Some(part)
}

/// Each command keeps the terminal busy until the next time in the solution.
fn read_solution(solution: &str) -> Option<Vec<Command>> {
    let time_ms =
        |line: &str| line.strip_prefix("lab run ")?.strip_suffix("ms")?.parse::<u64>().ok();
    let mut lines = solution.split('\n');
    let mut start_ms = time_ms(lines.next()?)?;
    let mut commands = Vec::new();
    let mut text = Vec::new();
    for line in lines {
        let Some(end_ms) = time_ms(line).filter(|_| !text.is_empty()) else {
            text.push(line);
            continue;
        };
        let busy_ms = end_ms.checked_sub(start_ms)?;
        let text = unescape_toml(&std::mem::take(&mut text).join("\n"))?;
        commands.push(Command { start_ms, busy_ms, text, ..Command::default() });
        start_ms = end_ms;
    }
    (!commands.is_empty()).then_some(commands)
}

/// Finds out from a step's check which commands must succeed, and their effects.
fn read_check(mut check: &str, commands: &mut [Command]) -> Option<()> {
    for command in commands.iter_mut().filter(|it| !is_hidden(&it.text)) {
        check = check.trim_start_matches(" && ");
        let with_effect = check.strip_prefix('(');
        let plain = command.check();
        command.must_succeed = !with_effect.unwrap_or(check).starts_with(&plain);
        if let Some(rest) = with_effect {
            let rest = rest.strip_prefix(&command.check())?.strip_prefix(" || ")?;
            let ends = [") && ran(/", ") && (ran(/"].into_iter().filter_map(|next| rest.find(next));
            command.effect = rest.get(..ends.min().or(rest.len().checked_sub(1))?)?.into();
        }
        check = check.strip_prefix(&command.check())?;
    }
    Some(())
}

fn read_texts(text: &mut &str, step: &mut Step, words: &mut Words) -> Option<()> {
    step.title = unescape_line(take_line(text, "## step ")?.split_once(": ")?.1);
    let fence = take_line(text, "```")?.strip_suffix("sh")?;
    *text = text.split_once(&format!("\n```{fence}\n"))?.1;

    if take_line(text, "### predict").is_some() {
        let mut question =
            Question { text: unescape_line(take_line(text, "")?), ..Question::default() };
        while let Some(option) = take_line(text, "- [") {
            let (mark, option) = option.split_once("] ")?;
            question.answer = question.answer.or((mark == "x").then_some(question.options.len()));
            question.options.push(unescape_line(option));
        }
        let counts = Question::OPTIONS_MIN..=Question::OPTIONS_MAX;
        step.question = Some(counts.contains(&question.options.len()).then_some(question)?);
    }

    take_line(text, "### goal run")?;
    words.goal = unescape_line(take_line(text, "")?);
    words.not_yet = unescape_line(take_line(text, "Not yet: ")?);
    for (heading, own) in [("### after", &mut step.explanation), ("### notes", &mut step.notes)] {
        if take_line(text, heading).is_some() {
            let (paragraphs, rest) = text.split_at(text.find("\n#").unwrap_or(text.len()));
            let lines = paragraphs.lines().filter(|line| !line.is_empty()).map(unescape_line);
            (*own, *text) = (Vec::from_iter(lines).join("\n"), rest);
        }
    }
    Some(())
}

fn take_string(text: &mut &str, prefix: &str) -> Option<String> {
    unescape_toml(take_line(text, prefix)?.strip_prefix('"')?.strip_suffix('"')?)
}

fn unescape_line(line: &str) -> String {
    let mut characters = line.chars();
    let next =
        || characters.next().and_then(|it| if it == '\\' { characters.next() } else { Some(it) });
    std::iter::from_fn(next).collect()
}

fn unescape_toml(text: &str) -> Option<String> {
    let mut out = String::new();
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        out.push(match (character == '\\').then(|| characters.next()) {
            None => character,
            Some(Some('u')) => {
                let digits = String::from_iter(characters.by_ref().take(4));
                char::from_u32(u32::from_str_radix(&digits, 16).ok()?)?
            }
            Some(escaped) => escaped?,
        });
    }
    Some(out)
}

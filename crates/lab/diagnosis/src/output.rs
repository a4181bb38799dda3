//! The output of `lab why`, as text or as JSON.

use serde_json::{Value, json};

use crate::{Explanation, Facts, Question};

/// `words` begin with `why`, and the other arguments are encoded.
///
/// # Errors
/// With the usage, in one line.
pub fn answer(words: &[String], facts: &[u8], inspections: Vec<Vec<u8>>) -> Result<String, String> {
    let (flags, words): (Vec<&str>, Vec<&str>) =
        words[1..].iter().map(String::as_str).partition(|word| *word == "--json");
    let question = Question::parse(&words)?;
    let facts = Facts { inspections, ..primitives::decode(facts)? };
    let explanation = crate::explain(&facts, &question);
    Ok(if flags.is_empty() {
        explanation.to_string()
    } else {
        why_data::markup::unescape(&to_json(&explanation).to_string())
    })
}

fn to_json(explanation: &Explanation) -> Value {
    let steps = explanation.steps.iter().map(|step| {
        json!({
            "time_ms": step.state.time_us / 1000,
            "text": step.text.to_string(),
            "detail": step.detail.as_ref().map(ToString::to_string),
        })
    });
    let causes = explanation.causes.iter();
    let causes = causes.map(|it| json!({ "command": it.command, "time_ms": it.time_us / 1000 }));
    let files = explanation.excerpts().into_iter().map(|excerpt| {
        let lines = excerpt.lines.iter().map(|it| {
            json!({ "number": it.number, "text": it.text, "note": it.note.label().map(|it| it.to_string()) })
        });
        json!({ "machine": excerpt.machine, "path": excerpt.path, "lines": Value::from_iter(lines) })
    });
    let repair = explanation.repair.as_ref();
    json!({
        "command": explanation.command.as_ref().map(|it| &it.command),
        "question": explanation.question.to_string(),
        "summary": explanation.summary_text(ToString::to_string),
        "is_known": explanation.is_known,
        "steps": Value::from_iter(steps),
        "causes": Value::from_iter(causes),
        "also_wrong": Value::from_iter(explanation.also_wrong.iter().map(ToString::to_string)),
        "written": explanation.effect.as_ref().map(|(effect, _)| effect.as_str()),
        "check": explanation.check.as_ref().map(|it| &it.command),
        "files": Value::from_iter(files),
        "repair": repair.map(|it| &it.commands),
        "retry": repair.and_then(|it| it.retry.as_ref()),
        "destroys": repair.and_then(|it| it.destroys.as_ref()).map(ToString::to_string),
    })
}

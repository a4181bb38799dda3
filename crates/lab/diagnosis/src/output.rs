//! The output of `lab why`, as text or as JSON.

use serde_json::{Value, json};
use why_data::{Answer, Inquiry};

use crate::{Explanation, Facts, Question};

pub fn answer(inquiry: &Inquiry) -> Answer {
    let words = inquiry.words[1..].iter().map(String::as_str);
    let (flags, words): (Vec<&str>, Vec<&str>) = words.partition(|word| *word == "--json");
    let explain = |question| {
        let inspections = inquiry.inspections.clone();
        Ok(crate::explain(&Facts { inspections, ..primitives::decode(&inquiry.facts)? }, &question))
    };
    let mut explanation = match Question::parse(&words).and_then(explain) {
        Ok(explanation) => explanation,
        Err(usage) => return Answer::Done(Err(usage)),
    };

    if let Some(report) = &inquiry.report {
        crate::judge_repair(&mut explanation, report);
    }
    match explanation.proposal {
        Some(proposal) => Answer::Needs(proposal.trial),
        None if flags.is_empty() => Answer::Done(Ok(explanation.to_string())),
        None => Answer::Done(Ok(why_data::markup::unescape(&to_json(&explanation).to_string()))),
    }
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
        "withheld": explanation.withheld.as_ref().map(ToString::to_string),
    })
}

//! Finds out what the slides of a step show, once it has been rehearsed: its commands with the lines that
//! matter, and the lab's own account of it.

use crate::activity::handle::ActivityHandle;
use crate::activity::slides::rehearsal::{Description, Subject, Teller, Told};
use crate::browser::language::current_language;
use crate::session::handle::{Request, SessionHandle};
use crate::session::query::AllFacts;
use crate::terminal::console::Block;
use crate::terminal::console::transcript::{Line, block_lines};
use crate::views::load_explainer;
use draw::Caption;
use lesson_data::presentation::Step;
use primitives::Micros;
use regex_lite::{Regex, RegexBuilder};
use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;

/// These only let time pass.
const WAITING: [&str; 4] = ["lab settle", "lab wait", "lab run", "sleep "];

/// `then` is not called if the session ends meanwhile.
pub(crate) fn describe_step(
    page: ActivityHandle,
    subject: Subject,
    then: Box<dyn FnOnce(Description)>,
) {
    yew::platform::spawn_local(async move {
        if let Some(told) = tell(&page.session(), &subject).await {
            then(Description { told, ..describe_commands(&subject) });
        }
    });
}

async fn tell(session: &SessionHandle, subject: &Subject) -> Option<Told> {
    let since_us = subject.since_us;
    Some(match subject.teller {
        None => Told::Nothing,
        Some(Teller::Diagram) => build_replay(session, &subject.step, since_us).await?,
        Some(Teller::Inside) => Told::Inside(follow_request(session, since_us).await?),
        Some(Teller::Registry) => {
            Told::Writes(crate::views::registry::follow_writes(session, since_us).await?)
        }
    })
}

/// The answer to the step's own question, or else the replay of its commands.
async fn build_replay(session: &SessionHandle, step: &Step, since_us: Micros) -> Option<Told> {
    let facts = session.query(AllFacts).await?;
    let (question, input_us) = {
        let state = session.state();
        let inputs = state.branches.applied_inputs().iter().filter(|it| it.time_us >= since_us);
        let mut commands = inputs.filter(|it| {
            it.what.command().is_some_and(|line| !line.starts_with("lab run") && line != "lab hold")
        });
        let question = step
            .why
            .as_ref()
            .and_then(|it| why_data::Question::parse(&Vec::from_iter(it.split_whitespace())).ok());
        (question, commands.next_back().map_or(since_us, |it| it.time_us))
    };
    let explanation = match question {
        Some(question) => Some(load_explainer().await(&facts, &question)),
        None => why::replay_step(&facts, since_us, input_us),
    };
    let Some(mut explanation) = explanation else { return Some(Told::Nothing) };

    explanation.steps.retain(|it| it.state.time_us >= since_us && it.exhibit.is_none());
    Some(Told::Replay(Rc::new(session.state().replay_of(&explanation))))
}

/// The steps in which Inside follows the newest request.
async fn follow_request(session: &SessionHandle, since_us: Micros) -> Option<Vec<Caption>> {
    let language = current_language();
    let member = {
        let state = session.state();
        let members = &state.frame.members;
        let own = members.iter().find(|it| it.name == state.subjects.member).or(members.first());
        own.map(|it| it.name.clone()).unwrap_or_default()
    };
    let facts = session.query(AllFacts).await?;
    let present = session.query(draw::inside::query(&member)).await?;
    let newest = draw::inside::subjects(&facts, &member, &language).into_iter().next();
    let Some(subject) = newest.filter(|it| it.time_us >= since_us) else { return Some(Vec::new()) };

    let query = store_report::mvcc::inside::Query { member, ..subject.query(&present) };
    let reports = Rc::new(RefCell::new(Vec::new()));
    let own = session.clone();
    let visited = Rc::clone(&reports);
    let ask = Rc::new(move || {
        let visited = Rc::clone(&visited);
        own.ask(query.clone(), move |report| visited.borrow_mut().push(report));
    });
    let times_us = subject.moments(session.state().moment().time_us);
    session.request(Request::Visit { times_us, ask });

    // Replies come in order, so this one is the last.
    session.query(AllFacts).await?;
    Some(subject.steps(&reports.take(), &language).into_iter().map(|it| it.caption).collect())
}

/// The regular expressions among the first arguments of each call of a function in a check.
fn find_patterns(check: &str, function: &str) -> Vec<Regex> {
    let mut patterns = Vec::new();
    for call in check.split(&format!("{function}(")).skip(1) {
        let mut rest = call;
        while let Some(text) = rest.trim_start_matches([',', ' ']).strip_prefix('/') {
            let mut is_escaped = false;
            let end = text.find(|letter| {
                let ends = letter == '/' && !is_escaped;
                is_escaped = letter == '\\' && !is_escaped;
                ends
            });
            let Some(end) = end else { break };
            patterns.extend(RegexBuilder::new(&text[..end]).multi_line(true).build());
            rest = &text[end + 1..];
        }
    }
    patterns
}

pub(crate) fn describe_commands(Subject { step, blocks, .. }: &Subject) -> Description {
    let saved = step.step.saves.iter().find(|it| it.0 == practice::Experiment::SAVED_NAME);
    let quote = saved.map(|it| find_patterns(&it.1, "quote")).unwrap_or_default();
    let goals = step.step.goals.iter().flat_map(|goal| {
        ["printed", "out", "told"].into_iter().flat_map(|it| find_patterns(&goal.check, it))
    });
    let goals = Vec::from_iter(goals);

    // The output of the question's experiment matters more than what the goals want.
    let is_experiment = |block: &Block| {
        let line =
            [std::slice::from_ref(&block.line), &block.continuation_lines[..]].concat().join("\n");
        quote.first().is_some_and(|it| it.is_match(&line))
    };
    let shows_result = |block: &&Rc<Block>| {
        is_experiment(block) && quote.get(1).is_some_and(|it| it.is_match(&block.output.text()))
    };
    let experiment = blocks.iter().flatten().find(shows_result);
    let lines = |block: &Rc<Block>| {
        let patterns = match experiment {
            Some(own) if Rc::ptr_eq(own, block) => &quote[1..],
            Some(_) => &[],
            None => &goals[..],
        };
        // A pattern that spans lines ends with its point.
        let last = |found: regex_lite::Match<'_>| -> Range<usize> {
            let end = found.start() + found.as_str().trim_end().len();
            end.saturating_sub(1)..end
        };
        block_lines(block, &|text| {
            patterns.iter().filter_map(|it| it.find(text)).map(last).collect()
        })
    };
    let is_shown = |block: &&Rc<Block>| {
        block.line.contains(';') || !WAITING.iter().any(|it| block.line.starts_with(it))
    };
    let commands: [Vec<Vec<Line>>; 2] =
        blocks.each_ref().map(|all| all.iter().filter(is_shown).map(lines).collect());

    // What follows the experiment only shows its outcome, and may give that away.
    let after = Vec::from_iter(blocks[1].iter().filter(is_shown));
    let count = match after.iter().position(|it| is_experiment(it)) {
        Some(at) => at + 1,
        None if commands[0].iter().flatten().any(|it| it.prompt.is_none()) => 0,
        None => after.len(),
    };
    let asked =
        after[..count].iter().flat_map(|it| lines(it)).filter(|it| it.prompt.is_some()).collect();
    Description { commands, asked, told: Told::Nothing }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_patterns_of_a_check_are_found_with_their_escaped_slashes() {
        let check = r"printed(/^\/a\\/) && ran(/x/) && quote(/get/, /b|c/) && printed(/open";
        let found =
            |name| Vec::from_iter(find_patterns(check, name).iter().map(|it| it.to_string()));
        assert_eq!(found("printed"), [r"^\/a\\"]);
        assert_eq!(found("quote"), ["get", "b|c"]);
    }
}

//! Compares the sentence of each step with the pictures before and after it.
//!
//! The change that a sentence states must happen between the previous step's picture and its own. So a
//! picture cannot show the change of a later step either. The highlight must be on the sentence's subject.

use draw::{Drawing, Entity, Replay};
use primitives::{Language, Role, Status};
use why::Sentence;
use why_data::Explanation;
use world_view::{Frame, MemberView};

use crate::explanation_pictures::draw_step;

/// A sentence's subject, and whether a picture of that member shows what the sentence states.
struct Claim<'s> {
    subject: &'s str,
    holds: Box<dyn Fn(&MemberView) -> bool>,
    /// False if the sentence only describes the picture.
    is_change: bool,
}

fn term_at(member: &MemberView, index: u64) -> Option<u64> {
    member.cells.iter().find(|it| it.index == index).map(|it| it.term)
}

/// `after` is the step's own picture. `None` for a sentence that states nothing about one member.
fn read_claim<'s>(text: &'s Sentence, after: &Frame) -> Option<Claim<'s>> {
    let number = |at: usize| text.values[at].parse::<u64>().expect("a number");
    let has = |words: &[&str]| words.iter().any(|it| text.template.contains(it));
    let claim = |at: usize, is_change, holds: Box<dyn Fn(&MemberView) -> bool>| {
        let subject = text.values[at].as_str();
        after.members.iter().any(|it| it.name == subject).then_some(Claim {
            subject,
            holds,
            is_change,
        })
    };
    let change = |holds| claim(0, true, holds);

    if has(&["and stepped down"]) {
        change(Box::new(|it| it.role != Role::Leader))
    } else if has(&["won term {1}", "the leader of term {1}"]) && !has(&["heartbeats"]) {
        let term = number(1);
        change(Box::new(move |it| (it.role, it.term) == (Role::Leader, term)))
    } else if has(&["started term {1}", "its term rose to {1}"]) {
        let term = number(1);
        change(Box::new(move |it| it.term == term && it.vote == it.name))
    } else if has(&["asked whether it could win"]) {
        claim(0, false, Box::new(|it| it.role == Role::PreCandidate))
    } else if has(&["The timer of {0} ran out"]) {
        claim(0, false, Box::new(|it| it.role != Role::Leader))
    } else if has(&["You killed {0}", "You stopped {0}"]) {
        change(Box::new(MemberView::can_start))
    } else if has(&["You paused {0}"]) {
        change(Box::new(|it| it.status == Status::Paused))
    } else if has(&["{0} started again", "{0} ran again"]) {
        change(Box::new(|it| it.status == Status::Running))
    } else if has(&["appended it as entry {1}"]) {
        let index = number(1);
        let term = term_at(after.members.iter().find(|it| it.name == text.values[0])?, index);
        change(Box::new(move |it| term.is_some() && term_at(it, index) == term))
    } else if has(&["so that it could commit it", "committed entry {1}", "and committed it"]) {
        let index = number(1);
        change(Box::new(move |it| it.commit >= index))
    } else if has(&["deleted its uncommitted log"]) {
        let index = number(1);
        let leader = after.members.iter().find(|it| it.name == text.values[2])?;
        let term = term_at(leader, index);
        change(Box::new(move |it| term_at(it, index) == term))
    } else if has(&["the entries that it lacked", "a snapshot up to"]) {
        let index = number(2);
        let term = term_at(after.members.iter().find(|it| it.name == text.values[1])?, index);
        claim(1, true, Box::new(move |it| it.last_index >= index && term_at(it, index) == term))
    } else if has(&["it has no entry {1}"]) {
        let index = number(1);
        claim(0, false, Box::new(move |it| it.last_index < index))
    } else if has(&["its entry {1} is from term {2}"]) {
        let index = number(1);
        let term = number(2);
        claim(0, false, Box::new(move |it| term_at(it, index) == Some(term)))
    } else {
        None
    }
}

fn highlighted(drawing: &Drawing) -> Vec<&str> {
    let groups = drawing.groups.iter();
    let marked = groups.filter(|it| it.items.iter().any(|it| it.class == "focus-mark subject"));
    Vec::from_iter(marked.filter_map(|it| match &it.entity {
        Entity::Member { name, .. } => Some(name.as_str()),
        _ => None,
    }))
}

/// Returns the number of sentences that state a change, and adds the false steps to `found`.
pub(crate) fn check_steps(
    explanation: &Explanation,
    replay: &Replay,
    found: &mut Vec<String>,
) -> usize {
    let mut changes = 0;
    for (at, step) in explanation.steps.iter().enumerate() {
        let mut report = |fault: &str| found.push(format!("step {at}, {}: {fault}", step.text));
        let after = replay.picture(at, 1.0).0;
        let drawing = draw_step(replay, at, (1100.0, 800.0), &Language::ENGLISH);
        let marked = highlighted(&drawing);
        let sentence = step.text.to_string();
        if marked.iter().any(|name| !sentence.contains(name)) {
            report(&format!("{marked:?} are highlighted"));
        }

        let Some(Claim { subject, holds, is_change }) = read_claim(&step.text, &after) else {
            continue;
        };
        let is_shown =
            |frame: &Frame| frame.members.iter().any(|it| it.name == subject && holds(it));
        if !marked.contains(&subject) {
            report("its subject is not highlighted");
        }
        if !is_shown(&after) {
            report("its picture does not show that");
        }
        // The first step moves from the instant before it.
        let before = if at == 0 { replay.picture(0, 0.0).0 } else { replay.picture(at - 1, 1.0).0 };
        if is_change && is_shown(&before) {
            report("the picture before it shows that already");
        }
        changes += usize::from(is_change);
    }
    changes
}

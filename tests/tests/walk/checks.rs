//! What must hold after each action of a walk.

use std::collections::BTreeSet;

use super::action::Action;
use super::walker::{Block, Sight};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FaultKind {
    /// An entered line has not appeared or not ended.
    Unfinished,
    /// A line is missing, repeated or out of order, or has run in another shell.
    Line,
    PromptOutOfSight,
    FocusLost,
    ViewOutOfReach,
    PrimaryButtons,
    StoredWork,
    /// An activity has come back without a key, a file or a line.
    NotContinued,
    Error,
    Stuck,
}

#[derive(Debug)]
pub(super) struct Fault {
    pub(super) kind: FaultKind,
    pub(super) text: String,
}

pub(super) fn ensure(
    holds: bool,
    kind: FaultKind,
    text: impl FnOnce() -> String,
) -> Result<(), Fault> {
    if holds { Ok(()) } else { Err(Fault { kind, text: text() }) }
}

/// `entries` are those that the action has entered.
pub(super) fn check(
    before: &Sight,
    action: &Action,
    entries: &[String],
    after: &Sight,
    is_scrolled: bool,
) -> Result<(), Fault> {
    ensure(after.failure.is_empty(), FaultKind::Error, || after.failure.clone())?;
    check_new_lines(entries, after)?;
    check_earlier_lines(before, action, after)?;
    let is_in_sight = !after.has_prompt || after.is_prompt_in_sight || is_scrolled;
    ensure(is_in_sight, FaultKind::PromptOutOfSight, || format!("in {}", after.console))?;
    let lost = &after.lost_views;
    ensure(lost.is_empty(), FaultKind::ViewOutOfReach, || format!("{lost:?}"))?;
    let primary = &after.primary_buttons;
    ensure(primary.len() < 2, FaultKind::PrimaryButtons, || format!("{primary:?}"))?;
    // Tab leaves the page after its last control.
    let keeps_focus = before.has_focus
        && before.loaded_at == after.loaded_at
        && *action != Action::Key("Tab".into());
    ensure(after.has_focus || !keeps_focus, FaultKind::FocusLost, || {
        "the focus is on the body".into()
    })?;
    check_stored_work(before, action, after)
}

pub(super) fn check_log(log: &[String]) -> Result<(), Fault> {
    // One of a member's actions makes it trap.
    let trap = log.iter().position(|line| line.contains("was told to trap")).unwrap_or(log.len());
    let error = log[..trap].iter().find(|line| line.starts_with("SEVERE"));
    ensure(error.is_none(), FaultKind::Error, || format!("{error:?}"))
}

/// The walk's own words in a text, such as `line3.1x` or `text7x`.
fn marks<'t>(text: &'t str, prefix: &'t str) -> impl Iterator<Item = &'t str> {
    text.match_indices(prefix).filter_map(move |(at, _)| {
        let length = text[at + prefix.len()..].find(|c: char| !c.is_ascii_digit() && c != '.')?;
        let mark = text.get(at..=at + prefix.len() + length)?;
        (length > 0 && mark.ends_with('x')).then_some(mark)
    })
}

pub(super) fn line_marks(blocks: &[Block]) -> Vec<&str> {
    blocks.iter().flat_map(|block| marks(&block.lines, "line")).collect()
}

/// The entries are in the terminal, once and in order. Each line has run on the machine that the
/// logins before it lead to, and its prompt says so.
fn check_new_lines(entries: &[String], after: &Sight) -> Result<(), Fault> {
    let Some(first) = entries.first() else { return Ok(()) };
    let start = after.blocks.iter().position(|block| block.lines == *first);
    let all = &after.blocks[start.unwrap_or(after.blocks.len())..];
    // A lesson that is being played enters its own lines between them.
    let mut rest = all.iter();
    let blocks =
        Vec::from_iter(entries.iter().map_while(|entry| rest.find(|it| it.lines == *entry)));
    let all = if blocks.len() == entries.len() { &all[..all.len() - rest.len()] } else { all };
    let is_alone = all.len() == blocks.len();
    let describe = || format!("{entries:?} became {all:#?}");
    // The lesson's line may never end, after what the walk has done to its cluster.
    let is_held_up = after
        .blocks
        .iter()
        .find(|it| !it.has_ended)
        .is_some_and(|it| !entries.contains(&it.lines) && !is_alone);
    let have_ended =
        blocks.len() == entries.len() && (is_held_up || blocks.iter().all(|block| block.has_ended));
    ensure(have_ended, FaultKind::Unfinished, describe)?;
    // One of the lesson's lines may equal one without a mark.
    let is_own = |lines: &&String| entries.contains(lines) && marks(lines, "line").next().is_some();
    let own = all.iter().map(|block| &block.lines).filter(is_own);
    ensure(own.eq(entries.iter().filter(is_own)), FaultKind::Line, describe)?;
    let has_lesson = after.session.contains("lesson=");
    let repeats = all.iter().filter(|it| entries.contains(&it.lines)).count() > entries.len();
    ensure(has_lesson || !repeats, FaultKind::Line, describe)?;

    let mut logins: Vec<&str> = Vec::new();
    for block in blocks {
        // A machine that is down or cut off refuses the login, and the lines after it stay here.
        // The lesson's lines may log in or out too.
        if block.output.contains("ssh: ") || !is_alone {
            break;
        }
        let has_prompt = |machine: &&str| {
            block.prompt.rsplit('@').next().is_some_and(|it| it.starts_with(&format!("{machine}:")))
        };
        ensure(logins.last().is_none_or(has_prompt), FaultKind::Line, describe)?;

        for line in block.lines.lines() {
            if line.contains("ssh ") {
                logins.extend(line.rsplit(' ').next());
            } else if line == "exit" {
                logins.pop();
            } else if let Some(mark) = marks(line, "line").next() {
                let printed = block
                    .output
                    .split_once(&format!("{mark} at "))
                    .and_then(|it| it.1.lines().next());
                logins.extend(printed.filter(|_| logins.is_empty()));
                ensure(
                    printed.is_some() && printed == logins.last().copied(),
                    FaultKind::Line,
                    describe,
                )?;
            }
        }
    }
    Ok(())
}

/// A terminal keeps its lines, unless the user has cleared it or has gone to another moment.
fn check_earlier_lines(before: &Sight, action: &Action, after: &Sight) -> Result<(), Fault> {
    let [old, new] = [before, after].map(|it| line_marks(&it.blocks));
    let describe = || format!("the terminal had {old:?}, and has {new:?}");
    ensure(BTreeSet::from_iter(&new).len() == new.len(), FaultKind::Line, describe)?;

    let is_same_terminal = (&before.session, &before.console) == (&after.session, &after.console);
    let is_later = after.time_ms >= before.time_ms || *action == Action::Reload;
    let keeps_lines = is_same_terminal && is_later && !action.uses(&["clear", "restart", "start-"]);
    let kept = new.iter().filter(|mark| old.contains(mark));
    ensure(!keeps_lines || kept.eq(&old), FaultKind::Line, describe)
}

/// The values under the keys with this prefix, as one text.
fn stored(sight: &Sight, prefix: &str) -> String {
    let entries = sight.stored.iter().filter(|(key, _)| key.starts_with(prefix));
    entries.flat_map(|(_, value)| [value, "\n"]).collect()
}

/// The records of the progress that are of one kind, each cut after this many words.
fn progress(sight: &Sight, kind: &str, words: usize) -> BTreeSet<String> {
    let text = stored(sight, "etcd-lab.lessons");
    let lines = text.lines().filter(|line| line.split(' ').next() == Some(kind));
    lines.map(|line| Vec::from_iter(line.split(' ').take(words)).join(" ")).collect()
}

fn check_stored_work(before: &Sight, action: &Action, after: &Sight) -> Result<(), Fault> {
    let keeps = |what: &str, read: &dyn Fn(&Sight) -> BTreeSet<String>| {
        let lost = &read(before) - &read(after);
        ensure(lost.is_empty(), FaultKind::StoredWork, || format!("lost from {what}: {lost:?}"))
    };
    let marks_in = |prefix: &'static str, mark: &'static str| {
        move |it: &Sight| marks(&stored(it, prefix), mark).map(String::from).collect()
    };

    // Each of these asks first.
    if action.uses(&["work-delete"]) {
        return Ok(());
    }
    keeps("the steps", &|it| progress(it, "step", 3))?;
    keeps("the quizzes", &|it| progress(it, "quiz", 2))?;
    keeps("the drills", &|it| stored(it, "etcd-lab.drills").lines().map(String::from).collect())?;
    keeps("the exams", &|it| {
        let text = stored(it, "etcd-lab.exam.");
        let attempts = text.lines().filter(|line| line.starts_with("attempt "));
        attempts.map(|line| Vec::from_iter(line.split(' ').take(5)).join(" ")).collect()
    })?;
    keeps("the history", &marks_in("etcd-lab.history", "line"))?;
    if !action.uses(&["delete", "discard", "remove", "undo", "question", "again"]) {
        keeps("the drafts", &marks_in("etcd-lab.demonstration.", "text"))?;
    }
    // The cluster of a drill goes once that is finished.
    keeps("the sessions", &|it| {
        let is_work = |(key, text): &(&String, &String)| {
            key.contains("etcd-lab.session.") && !text.contains("\tdrill=")
        };
        let texts =
            String::from_iter(it.stored.iter().filter(is_work).map(|(_, text)| text.as_str()));
        marks(&texts, "line").chain(marks(&texts, "kept")).map(String::from).collect()
    })?;

    // Printing plays a lesson, but not as the learner.
    let work = |it: &Sight| ["step", "bet", "help"].map(|kind| progress(it, kind, usize::MAX));
    let is_printing = before.is_printing || after.is_printing;
    ensure(!is_printing || work(before) == work(after), FaultKind::StoredWork, || {
        format!("printing has changed {:?} to {:?}", work(before), work(after))
    })
}

//! The versions of a machine's files, and the change that gave a line its present text.

use primitives::Micros;
use why_data::inspection::{Change, File};

use super::{Finding, Fix, Machine};
use crate::{LineNote, Sentence, code, fill};

/// A text is followed through this many copies and moves.
const COPIES_MAX: u8 = 4;
/// Nobody would type a longer repair.
const UNDONE_LINES_MAX: usize = 8;

/// A change of a text file.
#[derive(Clone, Copy)]
pub(super) struct Edit<'m> {
    pub(super) machine: Machine<'m>,
    pub(super) change: &'m Change,
    /// `None` if it created the file.
    pub(super) before: Option<&'m File>,
    pub(super) after: &'m File,
}

/// A line of a file. Its number counts from 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Line<'t> {
    pub(super) number: usize,
    pub(super) text: &'t str,
}

/// A change of a path, and its result.
#[derive(Clone, Copy)]
pub(super) struct Version<'m> {
    pub(super) change: &'m Change,
    /// `None` if the path no longer existed.
    pub(super) after: Option<&'m File>,
}

pub(super) fn parent(path: &str) -> &str {
    path.rsplit_once('/')
        .map_or("", |it| if it.0.is_empty() && path.len() > 1 { "/" } else { it.0 })
}

pub(super) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

pub(super) fn is_within(path: &str, dir: &str) -> bool {
    path.strip_prefix(dir.trim_end_matches('/'))
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

pub(super) fn absolute(cwd: &str, path: &str) -> String {
    let mut names = Vec::new();
    for name in cwd.split('/').filter(|_| !path.starts_with('/')).chain(path.split('/')) {
        match name {
            "" | "." => {}
            ".." => _ = names.pop(),
            name => names.push(name),
        }
    }
    format!("/{}", names.join("/"))
}

/// The lines with their numbers, without blank lines and comments.
pub(super) fn numbered_lines(text: &str) -> impl DoubleEndedIterator<Item = Line<'_>> {
    let lines = Vec::from_iter((1..).zip(text.lines()).map(|(number, text)| Line { number, text }));
    lines
        .into_iter()
        .filter(|it| !it.text.trim().is_empty() && !it.text.trim_start().starts_with(['#', ';']))
}

/// The lines of `text` that `other` does not have, or not as often.
pub(super) fn lines_only_in<'t>(text: &'t str, other: &str) -> Vec<Line<'t>> {
    let [own, others] =
        [text, other].map(|it| Vec::from_iter(numbered_lines(it).map(|it| it.text)));
    // Where a line occurs several times, the unchanged beginning tells which one is new.
    let same = own.iter().zip(&others).take_while(|(own, other)| own == other).count();
    let mut others = others[same..].to_vec();
    let is_new = |Line { text: line, .. }: &Line<'_>| {
        others.iter().position(|it| it == line).map(|at| others.remove(at)).is_none()
    };
    let later = Vec::from_iter(numbered_lines(text).skip(same));
    let new = Vec::from_iter(later.into_iter().rev().filter(is_new));
    new.into_iter().rev().collect()
}

impl<'m> Machine<'m> {
    pub(super) fn file(self, path: &str) -> Option<&'m File> {
        self.inspection().files.iter().find(|it| it.path == path)
    }

    pub(super) fn file_at(self, path: &str, time_us: Micros) -> Option<&'m File> {
        let next =
            self.inspection().changes.iter().find(|it| it.path == path && it.time_us > time_us);
        next.map_or_else(|| self.file(path), |it| it.before.as_ref())
    }

    pub(super) fn text_at(self, path: &str, time_us: Micros) -> &'m str {
        self.file_at(path, time_us).map_or("", |it| &it.text)
    }

    pub(super) fn text(self, path: &str) -> &'m str {
        self.text_at(path, Micros::MAX)
    }

    /// The changes of a path that had an effect, the oldest first.
    pub(super) fn history(self, path: &str) -> Vec<Version<'m>> {
        let changes = Vec::from_iter(self.inspection().changes.iter().filter(|it| it.path == path));
        let results = changes.iter().skip(1).map(|it| it.before.as_ref()).chain([self.file(path)]);
        let versions = changes.iter().zip(results).map(|(change, after)| Version { change, after });
        let has_effect = |it: &Version<'_>| {
            it.change.before != it.after.map(|file| File { data: None, ..file.clone() })
        };
        versions.filter(has_effect).collect()
    }

    /// The last change that took a path away, or a directory above it.
    pub(super) fn removal(self, path: &str) -> Option<&'m Change> {
        let is_removal =
            |Version { change, after }: &Version<'_>| change.before.is_some() && after.is_none();
        let own = self.history(path).into_iter().rfind(is_removal).map(|it| it.change);
        let moved_above = self.inspection().changes.iter().rfind(|it| {
            let rest = path.strip_prefix(&it.path).filter(|rest| rest.starts_with('/'));
            let moved = it.moved_to.as_ref().zip(rest);
            moved.is_some_and(|(to, rest)| self.file(&format!("{to}{rest}")).is_some())
        });
        own.into_iter().chain(moved_above).max_by_key(|it| it.time_us)
    }

    pub(super) fn describe_removal(self, change: &Change) -> Sentence {
        let path = code(&change.path);
        match &change.moved_to {
            Some(to) => fill("You moved `{0}` on {1} to `{2}`", &[&path, &self.name(), &code(to)]),
            None => fill("You removed `{0}` on {1}", &[&path, &self.name()]),
        }
    }

    /// The last change up to a time that altered the part of a file which `extract` returns. If the
    /// text was copied or moved here, that is a change of the other file.
    pub(super) fn last_edit(
        self,
        path: &str,
        until_us: Micros,
        extract: &dyn Fn(&File) -> Option<String>,
    ) -> Option<Edit<'m>> {
        self.follow_edit(path, until_us, extract, COPIES_MAX)
    }

    /// The same for the change that added or removed a line.
    pub(super) fn line_edit(self, path: &str, time_us: Micros, line: Line<'_>) -> Option<Edit<'m>> {
        let count = |file: &File| file.text.lines().filter(|it| *it == line.text).count();
        self.last_edit(path, time_us, &|file| Some(count(file).to_string()))
    }

    fn follow_edit(
        self,
        path: &str,
        until_us: Micros,
        extract: &dyn Fn(&File) -> Option<String>,
        copies_left: u8,
    ) -> Option<Edit<'m>> {
        // A file that was away for a while is compared with what it was before.
        let mut edits = Vec::new();
        let mut previous = None;
        let versions = self.history(path).into_iter().filter(|it| it.change.time_us <= until_us);
        for Version { change, after } in versions {
            previous = change.before.as_ref().or(previous);
            let before = previous;
            edits.extend(after.map(|after| Edit { machine: self, change, before, after }));
        }
        let edit = edits
            .into_iter()
            .rfind(|it| it.before.is_none_or(|file| extract(file) != extract(it.after)))?;

        let time_us = edit.change.time_us;
        let is_source = |machine: Machine<'_>, other: &Change| {
            (machine.index, &*other.path) != (self.index, path)
                && other.time_us < time_us
                && (machine.index == self.index || other.author != edit.change.author)
                && machine.text_at(&other.path, time_us - 1) == edit.after.text
        };
        let machines = self.all.iter().filter(|_| copies_left > 0 && !edit.after.text.is_empty());
        let sources = machines.flat_map(|machine| {
            let change = machine.changes.iter().rfind(|it| is_source(machine, it))?;
            machine.follow_edit(&change.path, time_us - 1, extract, copies_left - 1)
        });
        let is_origin = |it: &Edit<'_>| {
            it.before
                .is_some_and(|file| edit.before.is_none_or(|own| extract(own) == extract(file)))
        };
        Some(sources.filter(is_origin).max_by_key(|it| it.change.time_us).unwrap_or(edit))
    }

    /// Shows a line as it was at a time, and blames the change that made it so. Returns that change.
    pub(super) fn blame_line(
        self,
        finding: &mut Finding,
        path: &str,
        time_us: Micros,
        line: Line<'_>,
    ) -> Option<Edit<'m>> {
        let edit = self.line_edit(path, time_us, line);
        let is_changed = edit.is_some_and(|it| it.before.is_some());
        let note = if is_changed { LineNote::Changed } else { LineNote::Wrong };
        finding.show(self, path, line, note);
        edit.inspect(|edit| edit.blame(finding))
    }
}

impl Edit<'_> {
    pub(super) fn blame(&self, finding: &mut Finding) {
        if self.before.is_none() {
            return finding.blame_creation(self.machine, self.change);
        }
        let text =
            fill("You changed `{0}` on {1}", &[&code(&self.change.path), &self.machine.name()]);
        finding.blame_change(self.change, text);
    }

    /// The commands that take it back in a file, or with `only` just its change of that line. `None`
    /// if later changes are in the way.
    pub(super) fn undo(&self, machine: Machine<'_>, path: &str, only: Option<&str>) -> Option<Fix> {
        let [before, after] = [self.before?, self.after].map(|it| &*it.text);
        let present = &machine.file(path)?.text;
        let find = |Line { number, text: line }| {
            let matches = numbered_lines(present).filter(|it| it.text == line);
            matches.min_by_key(|it| it.number.abs_diff(number)).map(|it| it.number)
        };
        let added = lines_only_in(after, before);
        let removed = lines_only_in(before, after);
        (removed.len() <= UNDONE_LINES_MAX).then_some(())?;
        let is_wanted = |line: &str| only.is_none_or(|only| only == line);

        // Later lines go first, so that the numbers of the others stay valid.
        let mut commands = Vec::new();
        if added.len() == removed.len() {
            for (new, old) in added.iter().zip(&removed).filter(|(new, _)| is_wanted(new.text)) {
                let (from, to) = differing_words(new.text, old.text);
                commands.push((find(*new)?, machine.replace_in_line(path, find(*new)?, from, to)));
            }
        } else {
            for new in added.iter().filter(|it| is_wanted(it.text) || !removed.is_empty()) {
                commands.push((find(*new)?, machine.sed(path, &format!("{}d", find(*new)?))));
            }
            for old in &removed {
                let is_anchor = |it: &Line<'_>| it.number < old.number && !removed.contains(it);
                let anchor = numbered_lines(before).rfind(is_anchor).map_or(Some(0), find)?;
                commands.push((anchor, machine.insert_line(path, anchor, old.text)));
            }
        }
        commands.sort_by_key(|(number, _)| *number);
        commands.into_iter().rev().map(|(_, fix)| fix).reduce(Fix::and)
    }
}

/// Two lines without the words that both begin and end with, if the first one's rest is found again.
fn differing_words<'t>(one: &'t str, other: &'t str) -> (&'t str, &'t str) {
    let common = |one: &mut dyn Iterator<Item = &str>, other: &mut dyn Iterator<Item = &str>| {
        one.zip(other).take_while(|it| it.0 == it.1).map(|it| it.0.len()).sum::<usize>()
    };
    let start = common(&mut one.split_inclusive(' '), &mut other.split_inclusive(' '));
    let [rest, other_rest] = [&one[start..], &other[start..]];
    let end =
        common(&mut rest.split_inclusive(' ').rev(), &mut other_rest.split_inclusive(' ').rev());
    let parts = (&rest[..rest.len() - end], &other_rest[..other_rest.len() - end]);
    if one.find(parts.0) == Some(start) && !parts.0.trim().is_empty() {
        parts
    } else {
        (one, other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_words_that_differ_are_replaced() {
        assert_eq!(
            differing_words("  --datadir /a \\", "  --data-dir /a \\"),
            ("--datadir ", "--data-dir ")
        );
        assert_eq!(
            differing_words("   containers:", "  containers:"),
            ("   containers:", "  containers:")
        );
    }

    #[test]
    fn a_repeated_line_counts_where_it_is_new() {
        assert_eq!(lines_only_in("a\nb\n# c\na\nd", "a\nb\nd"), [Line { number: 4, text: "a" }]);
    }
}

//! An object's YAML in sections, with the changed lines marked and `managedFields` folded, and a write
//! as a diff.

use std::collections::BTreeSet;

use similar::{Algorithm, DiffTag, capture_diff_slices};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edit {
    Kept,
    Removed,
    Added,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineStyle {
    Plain,
    Changed,
    Folded,
}

/// Each line with the keys above it, and whether it is inside `managedFields`.
fn paths(yaml: &str) -> impl Iterator<Item = (&str, String, bool)> {
    let mut parents: Vec<(usize, &str)> = Vec::new();
    yaml.split_inclusive('\n').map(move |line| {
        let text = line.trim_start_matches([' ', '-']);
        let indent = line.len() - text.len();
        while parents.pop_if(|(own, _)| *own >= indent).is_some() {}
        let is_managed = matches!(parents[..], [(_, "metadata:\n"), (_, "managedFields:\n"), ..]);
        parents.push((indent, text));
        (line, parents.iter().map(|it| it.1).collect(), is_managed)
    })
}

/// The sections, which make up `yaml`. Without a `previous` version, no line counts as changed.
pub fn sections(yaml: &str, previous: &str) -> Vec<(LineStyle, String)> {
    let known: BTreeSet<String> = paths(previous).map(|it| it.1).collect();
    let mut sections: Vec<(LineStyle, String)> = Vec::new();
    for (line, path, is_managed) in paths(yaml) {
        let look = match is_managed {
            true => LineStyle::Folded,
            _ if previous.is_empty() || known.contains(&path) => LineStyle::Plain,
            _ => LineStyle::Changed,
        };
        match sections.last_mut().filter(|it| it.0 == look) {
            Some((_, text)) => text.push_str(line),
            None => sections.push((look, line.into())),
        }
    }
    sections
}

/// The lines of both versions outside `managedFields`, aligned by their paths.
fn align<'y>(before: &'y str, after: &'y str) -> Vec<(Edit, &'y str)> {
    let [(old_lines, old_paths), (new_lines, new_paths)] = [before, after].map(|yaml| {
        let shown = paths(yaml).filter(|(_, _, is_managed)| !is_managed);
        shown.map(|(line, path, _)| (line, path)).unzip::<_, _, Vec<_>, Vec<_>>()
    });

    let mut lines = Vec::new();
    for operation in capture_diff_slices(Algorithm::Myers, &old_paths, &new_paths) {
        let (tag, old, new) = operation.as_tag_tuple();
        let edit = if tag == DiffTag::Equal { Edit::Kept } else { Edit::Removed };
        lines.extend(old_lines[old].iter().map(|line| (edit, *line)));
        if tag != DiffTag::Equal {
            lines.extend(new_lines[new].iter().map(|line| (Edit::Added, *line)));
        }
    }
    lines
}

/// The lines that a write changed, below the keys that lead to them. `metadata` comes last, because
/// nearly every write changes it, and is without `managedFields`.
pub fn diff<'y>(before: &'y str, after: &'y str) -> Vec<(Edit, &'y str)> {
    // An item of a list is as far indented as the list's key.
    let depth = |line: &str| {
        let text = line.trim_start();
        line.len() - text.len() + usize::from(text.starts_with("- "))
    };
    let lines = align(before, after);
    let mut shown = Vec::new();
    // The least depth of the shown lines below, whose parent has not been found yet.
    let mut open_depth = 0;
    for (at, (edit, line)) in lines.iter().enumerate().rev() {
        // The type names a condition, and follows its other fields.
        let is_name = line.trim_start().starts_with("type: ")
            && lines[..at]
                .last()
                .is_some_and(|it| it.0 != Edit::Kept && depth(it.1) == depth(line));
        if *edit != Edit::Kept || is_name || depth(line) < open_depth {
            open_depth = depth(line);
            shown.push((*edit, *line));
        }
    }
    shown.reverse();
    if let Some(start) = shown.iter().position(|it| it.1 == "metadata:\n") {
        let length = 1 + shown[start + 1..].iter().take_while(|it| depth(it.1) > 0).count();
        shown[start..].rotate_left(length);
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_diff_has_the_changed_lines_with_their_parents_and_the_metadata_last() {
        let object = |number, ready| {
            format!(
                "kind: Pod\nmetadata:\n  generation: {number}\n  managedFields:\n  - time: {number}\n  name: a\n\
                 status:\n  conditions:\n  - probe: 0\n    status: true\n    type: Scheduled\n  \
                 - probe: 0\n    status: {ready}\n    type: Ready\n"
            )
        };
        let [before, after] = [object(1, false), object(2, true)];
        let line =
            |(edit, text): &(Edit, &str)| format!("{}{text}", [' ', '-', '+'][*edit as usize]);
        assert_eq!(
            String::from_iter(diff(&before, &after).iter().map(line)),
            " status:\n   conditions:\n   - probe: 0\n-    status: false\n+    status: true\n     type: Ready\n \
             metadata:\n-  generation: 1\n+  generation: 2\n"
        );
        assert_eq!(diff(&before, &before), []);
        assert!(diff("", &after).iter().all(|it| it.0 == Edit::Added));
        assert!(diff(&before, "").iter().all(|it| it.0 == Edit::Removed));
    }

    #[test]
    fn a_line_has_changed_if_its_place_had_another_and_managed_fields_are_folded() {
        let object = |spec, status| {
            format!(
                "metadata:\n  managedFields:\n  - manager: {spec}\n    time: 1\n  name: a\nspec:\n  replicas: {spec}\nstatus:\n  replicas: {status}\n"
            )
        };
        let found = sections(&object(3, 3), &object(2, 3));
        assert_eq!(found.iter().map(|it| it.1.as_str()).collect::<String>(), object(3, 3));
        let of =
            |look| Vec::from_iter(found.iter().filter(|it| it.0 == look).map(|it| it.1.as_str()));
        assert_eq!(of(LineStyle::Changed), ["  replicas: 3\n"]);
        assert_eq!(of(LineStyle::Folded), ["  - manager: 3\n    time: 1\n"]);
    }
}

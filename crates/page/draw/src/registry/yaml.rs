//! An object's YAML in sections: the lines that a write changed, and `managedFields`, which is folded.

use std::collections::BTreeSet;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Look {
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
pub fn sections(yaml: &str, previous: &str) -> Vec<(Look, String)> {
    let known: BTreeSet<String> = paths(previous).map(|it| it.1).collect();
    let mut sections: Vec<(Look, String)> = Vec::new();
    for (line, path, is_managed) in paths(yaml) {
        let look = match is_managed {
            true => Look::Folded,
            _ if previous.is_empty() || known.contains(&path) => Look::Plain,
            _ => Look::Changed,
        };
        match sections.last_mut().filter(|it| it.0 == look) {
            Some((_, text)) => text.push_str(line),
            None => sections.push((look, line.into())),
        }
    }
    sections
}

#[cfg(test)]
mod tests {
    use super::*;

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
        assert_eq!(of(Look::Changed), ["  replicas: 3\n"]);
        assert_eq!(of(Look::Folded), ["  - manager: 3\n    time: 1\n"]);
    }
}

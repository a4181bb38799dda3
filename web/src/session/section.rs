//! The pages of Lessons, Practice and Teach, and their addresses. Pure.

use crate::browser::language::say;
use lesson_data::library::Category;
use primitives::texts;
use yew::AttrValue;

/// An entry of the header's navigation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    Playground,
    Lessons,
    Practice,
    Teach,
}

/// A page that lists activities. It covers the panes, whose session goes on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Section {
    Lessons,
    Commands,
    Troubleshooting,
    Exams,
    Puzzles,
    Demonstrations,
    Assignments,
    Results,
}

/// Each section with its URL parameter, its title and its place.
const SECTIONS: [(Section, &str, &str, Place); 8] = [
    (Section::Lessons, "lessons", texts("Lessons"), Place::Lessons),
    (Section::Commands, "practice", texts("Commands"), Place::Practice),
    (
        Section::Troubleshooting,
        "practice=troubleshooting",
        texts("Troubleshooting"),
        Place::Practice,
    ),
    (Section::Exams, "practice=exams", texts("Exams"), Place::Practice),
    (Section::Puzzles, "practice=puzzles", texts("Raft puzzles"), Place::Practice),
    (Section::Demonstrations, "teach", texts("Demonstrations"), Place::Teach),
    (Section::Assignments, "teach=assignments", texts("Assignments"), Place::Teach),
    (Section::Results, "teach=results", texts("Results"), Place::Teach),
];

impl Section {
    pub(crate) fn from_param(param: &str) -> Option<Section> {
        SECTIONS.iter().find(|it| it.1 == param).map(|it| it.0)
    }

    pub(crate) fn param(self) -> &'static str {
        SECTIONS[self as usize].1
    }

    pub(crate) fn title(self) -> AttrValue {
        say(SECTIONS[self as usize].2)
    }

    pub(crate) fn place(self) -> Place {
        SECTIONS[self as usize].3
    }

    /// The section that lists this kind of activity.
    pub(crate) fn listing(category: Category) -> Section {
        match category {
            Category::Lessons | Category::Scenes => Section::Lessons,
            Category::Drills => Section::Commands,
            Category::Incidents => Section::Troubleshooting,
            Category::Exams => Section::Exams,
            Category::Puzzles => Section::Puzzles,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::params::{parse, to_query_string};

    #[test]
    fn each_section_has_an_address_of_its_own() {
        for (section, param, ..) in SECTIONS {
            let params = parse(&format!("?{param}&language=de"));
            assert_eq!((params.section, section.param()), (Some(section), param));
            assert_eq!(to_query_string(&params), format!("?{param}&language=de"));
        }
        assert_eq!(parse("?teach=marks").warnings.len(), 1);
        assert_eq!(parse("?lesson=v1&teach").section, None);
    }
}

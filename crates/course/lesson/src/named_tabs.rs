//! Finds a text that speaks of a tab as if it were in sight, although the page shows another.

use lesson_data::{Block, HighlightTarget, Inline};

use crate::markdown::plain_text;

const TABS: [&str; 9] = [
    "Sequence",
    "Raft log",
    "Keys",
    "Connections",
    "Data",
    "Inside",
    "Members",
    "Metrics",
    "Events",
];

/// The tab that the page opens for a step's `picture`.
pub(crate) fn opened_tab(picture: &[HighlightTarget]) -> Option<&'static str> {
    let ranked = picture.iter().filter_map(|part| match part {
        HighlightTarget::Connections(_) => Some((0, "Connections")),
        HighlightTarget::Data(_) => Some((0, "Data")),
        HighlightTarget::History(_) => Some((0, "Keys")),
        HighlightTarget::Inside(_) => Some((1, "Inside")),
        HighlightTarget::Keys(_) => Some((2, "Keys")),
        HighlightTarget::Membership => Some((3, "Members")),
        HighlightTarget::Log => Some((4, "Raft log")),
        HighlightTarget::Metrics => Some((5, "Metrics")),
        _ => None,
    });
    ranked.min().map(|(_, name)| name)
}

/// The first tab other than `shown` that an English paragraph names without asking to open it.
pub(crate) fn find_unopened_tab<'b>(blocks: &'b [Block], shown: Option<&str>) -> Option<&'b str> {
    let paragraphs = blocks.iter().flat_map(Block::prose);
    let pairs = paragraphs
        .filter(|words| !plain_text(words).to_lowercase().contains("open "))
        .flat_map(|words| words.windows(2));
    let mut names = pairs.filter_map(|pair| match pair {
        [Inline::Strong(name), Inline::Text(rest)] if rest.starts_with(" tab") => Some(&**name),
        _ => None,
    });
    names.find(|name| TABS.contains(name) && Some(*name) != shown)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tab_is_either_shown_or_has_to_be_opened() {
        let text = |start: &str| {
            let rest = Inline::Text(" tab.".into());
            [Block::Paragraph(vec![
                Inline::Text(start.into()),
                Inline::Strong("Keys".into()),
                rest,
            ])]
        };
        let keys = HighlightTarget::Keys(String::new());
        let data = opened_tab(&[keys.clone(), HighlightTarget::Data(String::new())]);
        assert_eq!(find_unopened_tab(&text("Look at the "), data), Some("Keys"));
        assert_eq!(find_unopened_tab(&text("Open the "), data), None);
        assert_eq!(find_unopened_tab(&text("Look at the "), opened_tab(&[keys])), None);
    }
}

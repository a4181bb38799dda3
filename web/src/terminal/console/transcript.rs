//! Commands with their output, as pages that can be read from a distance. Pure.

use super::binary::replace_with_dots;
use super::{Block, CLIENT_WARNING};
use std::rc::Rc;

/// A page has room for this many rows of this many characters, at the smallest size of a slide's text.
const ROWS_MAX: usize = 22;
const COLUMNS_MAX: usize = 112;
/// A line is not wrapped while it leaves the text this large, in percent of the smallest size.
const LARGE_PERCENT: usize = 125;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Line {
    pub(crate) text: String,
    pub(crate) is_command: bool,
}

impl Line {
    /// With a command's prompt.
    fn width(&self) -> usize {
        self.text.chars().count() + if self.is_command { 2 } else { 0 }
    }

    fn rows(&self) -> usize {
        self.width().div_ceil(COLUMNS_MAX).max(1)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Page {
    pub(crate) lines: Vec<Line>,
    pub(crate) rows: usize,
    pub(crate) columns: usize,
}

impl Page {
    /// The page at the largest size that fits into this share of a slide's width. Tables are not wrapped.
    pub(crate) fn fitted(&self, percent: usize) -> Option<Page> {
        let columns_max = COLUMNS_MAX * percent / 100;
        let has_columns = |it: &&Line| it.text.trim().contains("  ");
        let is_table = self.lines.iter().filter(has_columns).count() > 1;
        let tables = self.lines.iter().filter(has_columns).filter(|_| is_table);
        let least = tables.map(Line::width).fold(columns_max * 100 / LARGE_PERCENT, usize::max);
        (least.min(self.columns).min(columns_max)..=columns_max).find_map(|columns| {
            let rows = self.lines.iter().map(|it| it.width().div_ceil(columns.max(1)).max(1)).sum();
            (rows * columns_max <= ROWS_MAX * columns).then(|| Page {
                rows,
                columns,
                ..self.clone()
            })
        })
    }
}

/// Commands that have not run yet.
pub(crate) fn pages_of_commands(commands: &[String]) -> Vec<Page> {
    paginate(commands.iter().map(|it| Vec::from_iter(command_lines(it))))
}

fn command_lines(command: &str) -> impl Iterator<Item = Line> {
    // A continuation is indented, and gets no prompt.
    command.lines().map(|it| Line { text: it.into(), is_command: !it.starts_with(' ') })
}

pub(crate) fn pages(blocks: &[Rc<Block>]) -> Vec<Page> {
    let lines = |block: &Rc<Block>| {
        let command = [&block.line].into_iter().chain(&block.continuation_lines);
        let command = command.flat_map(|it| command_lines(it));
        let output = replace_with_dots(&block.output.text());
        let output = output.lines().map(|it| {
            if it.starts_with(CLIENT_WARNING) { "{\"level\":\"warn\", \u{2026}}" } else { it }
        });
        Vec::from_iter(command.chain(output.map(|it| Line { text: it.into(), is_command: false })))
    };
    paginate(blocks.iter().map(lines))
}

/// A command begins a new page if it would otherwise be torn from its output.
fn paginate(commands: impl Iterator<Item = Vec<Line>>) -> Vec<Page> {
    let mut pages: Vec<Page> = Vec::new();
    for lines in commands {
        let mut wanted = lines.iter().map(Line::rows).sum::<usize>().min(ROWS_MAX);
        for line in lines {
            if pages.last().is_none_or(|it| it.rows + wanted.max(line.rows()) > ROWS_MAX) {
                pages.push(Page::default());
            }
            let page = pages.last_mut().expect("it was just pushed");
            (page.rows, wanted) = (page.rows + line.rows(), 0);
            page.columns = page.columns.max(line.width().min(COLUMNS_MAX));
            page.lines.push(line);
        }
    }
    pages
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_support::XorShift64;

    #[test]
    fn every_line_is_on_one_page_and_a_command_that_fits_is_not_torn() {
        let mut rng = XorShift64(3);
        for _ in 0..200 {
            let mut command = |_| {
                let count = 1 + rng.below(40);
                Vec::from_iter(
                    (0..count)
                        .map(|at| Line { text: "x".repeat(rng.below(200)), is_command: at == 0 }),
                )
            };
            let commands = Vec::from_iter((0..4).map(&mut command));
            let pages = paginate(commands.iter().cloned());
            assert!(pages.iter().flat_map(|it| &it.lines).eq(commands.iter().flatten()));
            assert!(pages.iter().all(|it| (1..=ROWS_MAX).contains(&it.rows)));
            for page in &pages {
                let fitted = page.fitted(100).expect("a page fits the whole width");
                assert!(fitted.rows <= ROWS_MAX && fitted.columns <= COLUMNS_MAX);
            }
            for lines in
                commands.iter().filter(|it| it.iter().map(Line::rows).sum::<usize>() <= ROWS_MAX)
            {
                assert!(
                    pages.iter().any(|page| page.lines.windows(lines.len()).any(|it| it == lines))
                );
            }
        }
    }
}

//! Commands with their output, as pages that can be read from a distance. Pure.

use super::Block;
use super::binary::replace_with_dots;

/// A page has room for this many rows of this many characters, at the smallest size of a slide's text.
const ROWS_MAX: usize = 22;
const COLUMNS_MAX: usize = 112;
/// A line is not wrapped while it leaves the text this large, in percent of the smallest size.
const LARGE_PERCENT: usize = 150;
/// The same for an output that has the slide to itself.
const ALONE_PERCENT: usize = 200;
/// An excerpt has this many lines, and cuts them at this length.
const EXCERPT_LINES: usize = 3;
const EXCERPT_CHARS: usize = 240;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Line {
    /// Only a command has one. Its continuation has an empty one.
    pub(crate) prompt: Option<String>,
    pub(crate) text: String,
    pub(crate) is_marked: bool,
}

impl Line {
    fn width(&self) -> usize {
        self.prompt.iter().chain([&self.text]).map(|it| it.chars().count()).sum()
    }

    /// A browser breaks a line between words, and inside one only if that is too long for a row.
    fn rows(&self, columns: usize) -> usize {
        let columns = columns.max(1);
        let mut rows = 1;
        let mut used = self.width() - self.text.chars().count();
        for word in self.text.split_inclusive(' ') {
            let length = word.trim_end().chars().count();
            if used > 0 && used + length > columns {
                (rows, used) = (rows + 1, 0);
            }
            let full = length.saturating_sub(1) / columns;
            (rows, used) = (rows + full, used + word.chars().count() - full * columns);
        }
        rows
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
        let has_columns = |it: &&Line| it.prompt.is_none() && it.text.trim().contains("  ");
        let is_table = self.lines.iter().filter(has_columns).count() > 1;
        let tables = self.lines.iter().filter(has_columns).filter(|_| is_table);
        let large = if percent == 100 { ALONE_PERCENT } else { LARGE_PERCENT };
        let least = tables.map(Line::width).fold(columns_max * 100 / large, usize::max);
        (least.min(self.columns).min(columns_max)..=columns_max).find_map(|columns| {
            let rows = self.lines.iter().map(|it| it.rows(columns)).sum();
            (rows * columns_max <= ROWS_MAX * columns).then(|| Page {
                rows,
                columns,
                ..self.clone()
            })
        })
    }

    /// The marked lines, or else the last ones.
    pub(crate) fn to_excerpt(&self) -> Page {
        let has_mark = self.lines.iter().any(|it| it.is_marked);
        let lines = Vec::from_iter(self.lines.iter().filter(|it| it.is_marked || !has_mark));
        let lines = lines[lines.len().saturating_sub(EXCERPT_LINES)..].iter().map(|it| Line {
            text: draw::wording::ellipsise(&it.text, EXCERPT_CHARS),
            ..(*it).clone()
        });
        paginate([lines.collect()]).into_iter().next().unwrap_or_default()
    }
}

/// The lines of a command. `prompt` is the terminal's, of which a slide keeps only a machine's name.
fn command_lines(prompt: &str, command: &str) -> Vec<Line> {
    let host = prompt.rsplit('@').next().and_then(|it| it.split_once(':')).map(|it| it.0);
    let prompt = host.filter(|it| *it != "client").map_or("$ ".into(), |it| format!("{it} $ "));
    // A continuation is indented.
    let prompt =
        |line: &str| Some(if line.starts_with(' ') { String::new() } else { prompt.clone() });
    command
        .lines()
        .map(|it| Line { prompt: prompt(it), text: it.into(), is_marked: false })
        .collect()
}

/// A command with its output. `find_marks` gives the ranges of an output that matter.
pub(crate) fn block_lines(
    block: &Block,
    find_marks: &dyn Fn(&str) -> Vec<std::ops::Range<usize>>,
) -> Vec<Line> {
    let mut lines = command_lines(&block.prompt, &block.line);
    let continued = block.continuation_lines.iter().flat_map(|it| command_lines("", it));
    lines.extend(continued.map(|it| Line { prompt: Some(String::new()), ..it }));

    let text = replace_with_dots(&block.output.text());
    let marks = find_marks(&text);
    let mut start = 0;
    let mut output = Vec::from_iter(text.split_inclusive('\n').map(|line| {
        let range = start..start + line.trim_end_matches('\n').len();
        start += line.len();
        let is_marked = marks.iter().any(|it| it.start < range.end && range.start < it.end);
        Line { prompt: None, text: text[range].into(), is_marked }
    }));

    // The tools log on the way to their result. A journal has nothing but such lines.
    let is_noise = |it: &Line| is_log_line(&it.text) && !it.is_marked;
    let is_tool = ["etcdctl", "etcdutl"].iter().any(|it| block.line.contains(it));
    if is_tool || !output.iter().all(is_noise) {
        output.retain(|it| !is_noise(it));
    }
    lines.extend(transpose(&output).unwrap_or(output));
    lines
}

/// Whether etcd's logger has written the line, as JSON or as text, and reports no failure in it.
fn is_log_line(line: &str) -> bool {
    ["info", "warn"].iter().any(|level| {
        line.contains(&format!("{{\"level\":\"{level}\"")) || line.split('\t').nth(1) == Some(level)
    })
}

/// A table of `-w table` that is too wide for a slide gets one column for each of its rows.
fn transpose(lines: &[Line]) -> Option<Vec<Line>> {
    // etcd 3.7 draws its tables with other characters.
    const BARS: [char; 2] = ['|', '│'];
    let is_table = lines.iter().all(|it| it.text.starts_with(['+', '|', '┌', '├', '└', '│']));
    lines.iter().find(|it| is_table && it.width() > COLUMNS_MAX)?;
    let rows = lines.iter().filter(|it| it.text.starts_with(BARS));
    let rows = Vec::from_iter(
        rows.map(|it| Vec::from_iter(it.text.trim_matches(BARS).split(BARS).map(str::trim))),
    );
    let width = |row: &Vec<&str>| row.iter().map(|it| it.chars().count()).max().unwrap_or(0);

    let line = |at: usize| {
        let cells = Vec::from_iter(rows.iter().map(|row| row.get(at).copied().unwrap_or_default()));
        let padded = cells.iter().zip(&rows).map(|(cell, row)| format!("{cell:<0$}  ", width(row)));
        let text = String::from_iter(padded).trim_end().into();
        cells[1..].iter().any(|it| !it.is_empty()).then(|| Line { text, ..Line::default() })
    };
    Some((0..rows.first()?.len()).filter_map(line).collect())
}

/// A command begins a new page if it would otherwise be torn from its output.
pub(crate) fn paginate(commands: impl IntoIterator<Item = Vec<Line>>) -> Vec<Page> {
    let rows = |line: &Line| line.rows(COLUMNS_MAX);
    let mut pages: Vec<Page> = Vec::new();
    for lines in commands {
        let mut wanted = lines.iter().map(rows).sum::<usize>().min(ROWS_MAX);
        for line in lines {
            if pages.last().is_none_or(|it| it.rows + wanted.max(rows(&line)) > ROWS_MAX) {
                pages.push(Page::default());
            }
            let page = pages.last_mut().expect("it was just pushed");
            (page.rows, wanted) = (page.rows + rows(&line), 0);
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
        let rows = |lines: &[Line]| lines.iter().map(|it| it.rows(COLUMNS_MAX)).sum::<usize>();
        for _ in 0..200 {
            let mut command = |_| {
                let count = 1 + rng.below(40);
                let mut word = |_| "x".repeat(rng.below(90)) + " ";
                let line = |_| Line { text: (0..2).map(&mut word).collect(), ..Line::default() };
                Vec::from_iter((0..count).map(line))
            };
            let commands = Vec::from_iter((0..4).map(&mut command));
            let pages = paginate(commands.iter().cloned());
            assert!(pages.iter().flat_map(|it| &it.lines).eq(commands.iter().flatten()));
            assert!(pages.iter().all(|it| (1..=ROWS_MAX).contains(&it.rows)));
            for page in &pages {
                let fitted = page.fitted(100).expect("a page fits the whole width");
                assert!(fitted.rows <= ROWS_MAX && fitted.columns <= COLUMNS_MAX);
            }
            for lines in commands.iter().filter(|it| rows(it) <= ROWS_MAX) {
                assert!(
                    pages.iter().any(|page| page.lines.windows(lines.len()).any(|it| it == lines))
                );
            }
        }
    }

    #[test]
    fn a_wide_table_is_turned_and_loses_its_empty_columns() {
        let padding = " ".repeat(COLUMNS_MAX);
        let table =
            ["+--+".into(), format!("| ID | ERRORS | TERM {padding}|"), "│ abc │ │ 2 │".into()];
        let lines = table.map(|text| Line { text, ..Line::default() });
        let turned = transpose(&lines).expect("it is too wide");
        assert_eq!(Vec::from_iter(turned.iter().map(|it| &*it.text)), ["ID      abc", "TERM    2"]);
        assert_eq!(transpose(&[lines[2].clone()]), None);
    }
}

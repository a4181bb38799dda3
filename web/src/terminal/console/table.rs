//! Reads the tables that etcdctl and kubectl print, so that a wide one can be shown turned.

/// A table's cells. Every row is as long as the headings.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Table<'a> {
    pub(crate) headings: Vec<&'a str>,
    pub(crate) rows: Vec<Vec<&'a str>>,
}

const BARS: [char; 2] = ['|', '\u{2502}'];

/// `None` unless the whole text is one table, because anything else in it would be lost.
pub(crate) fn parse(text: &str) -> Option<Table<'_>> {
    let is_border = |line: &str| {
        line.starts_with("+--") || line.starts_with(['\u{250c}', '\u{251c}', '\u{2514}'])
    };
    let lines = Vec::from_iter(text.lines().filter(|line| !is_border(line)));
    let first = lines.first()?;
    let mut rows: Vec<Vec<&str>> = if first.starts_with(BARS) {
        lines.iter().map(|line| between_bars(line)).collect::<Option<_>>()?
    } else {
        let starts = column_starts(first);
        lines.iter().map(|line| at_columns(line, &starts)).collect::<Option<_>>()?
    };
    let headings = rows.remove(0);
    (!rows.is_empty() && rows.iter().all(|row| row.len() == headings.len()))
        .then_some(Table { headings, rows })
}

fn between_bars(line: &str) -> Option<Vec<&str>> {
    Some(line.strip_prefix(BARS)?.strip_suffix(BARS)?.split(BARS).map(str::trim).collect())
}

/// A heading may contain single spaces.
fn column_starts(headings: &str) -> Vec<usize> {
    let starts = headings
        .char_indices()
        .filter(|&(at, c)| c != ' ' && (at == 0 || headings[..at].ends_with("  ")));
    starts.map(|(at, _)| at).collect()
}

fn at_columns<'a>(line: &'a str, starts: &[usize]) -> Option<Vec<&'a str>> {
    let ends = starts.iter().skip(1).copied().chain([usize::MAX]);
    let cell = |(start, end): (&usize, usize)| {
        let cell = line.get(line.len().min(*start)..line.len().min(end))?;
        (end >= line.len() || cell.ends_with(' ')).then(|| cell.trim())
    };
    starts.iter().zip(ends).map(cell).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bordered_and_aligned_tables_keep_all_their_cells() {
        for text in [
            "+----+-----------+---+\n| ID | IS LEADER | E |\n+----+-----------+---+\n\
             | a1 | not  yet |   |\n+----+---+---+\n",
            "\u{250c}\u{2500}\u{2510}\n\u{2502} ID \u{2502} IS LEADER \u{2502} E \u{2502}\n\
             \u{2502} a1 \u{2502} not  yet \u{2502} \u{2502}\n",
            "ID   IS LEADER   E\na1   not  yet\n",
        ] {
            let expected = Table {
                headings: vec!["ID", "IS LEADER", "E"],
                rows: vec![vec!["a1", "not  yet", ""]],
            };
            assert_eq!(parse(text), Some(expected), "{text}");
        }
    }

    #[test]
    fn a_text_with_more_than_a_table_is_not_read() {
        for text in [
            "",
            "| A | B |\n",
            "| A | B |\n| 1 | 2 |\nDone\n",
            "| A | B |\n| 1|1 | 2 |\n",
            "A  B\nlonger text\n",
        ] {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}

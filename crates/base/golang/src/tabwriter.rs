//! Elastic tab stops as text/tabwriter sets them: a column's width is shared by consecutive lines that have it.
//! [`align`] pads with tabs to the next multiple of eight, as etcdctl's help does; [`Columns`] with blanks, as
//! kubectl's tables do.

const TAB_COLUMNS: usize = 8;

/// Aligns every run of lines that share a tab-terminated column.
pub fn align(text: &str) -> String {
    let lines: Vec<Vec<&str>> = text.split('\n').map(|line| line.split('\t').collect()).collect();
    let mut widths: Vec<Vec<usize>> = lines.iter().map(|cells| vec![0; cells.len()]).collect();
    let columns = lines.iter().map(Vec::len).max().unwrap_or(0);
    for column in 0..columns {
        let has = |row: usize| lines[row].len() > column + 1;
        let mut row = 0;
        while row < lines.len() {
            let end = (row..lines.len()).find(|row| !has(*row)).unwrap_or(lines.len());
            // One column of padding, then up to the next stop.
            let width = (row..end).map(|row| lines[row][column].chars().count() + 1).max();
            for widths in &mut widths[row..end] {
                widths[column] = width.unwrap_or(0).next_multiple_of(TAB_COLUMNS);
            }
            row = end + 1;
        }
    }
    let mut aligned = Vec::with_capacity(lines.len());
    for (cells, widths) in lines.iter().zip(&widths) {
        let mut line = String::new();
        for (index, cell) in cells.iter().enumerate() {
            line.push_str(cell);
            if index + 1 < cells.len() {
                let gap = widths[index] - cell.chars().count();
                line.push_str(&"\t".repeat(gap.div_ceil(TAB_COLUMNS)));
            }
        }
        aligned.push(line);
    }
    aligned.join("\n")
}

/// Columns of blanks that remember their widths from one table to the next (liggitt/tabwriter).
#[derive(Clone, Debug)]
pub struct Columns {
    min_width: usize,
    padding: usize,
    /// Whether a later table has columns at least as wide as an earlier one.
    remembers_widths: bool,
    widths: Vec<usize>,
}

impl Columns {
    pub fn new(min_width: usize, padding: usize) -> Columns {
        Columns { min_width, padding, remembers_widths: false, widths: Vec::new() }
    }

    pub fn remember_widths(self) -> Columns {
        Columns { remembers_widths: true, ..self }
    }

    /// Aligns every run of lines that share a tab-terminated column. Text after the last tab is not
    /// a cell.
    pub fn align(&mut self, text: &str) -> String {
        let lines: Vec<Vec<&str>> =
            text.split('\n').map(|line| line.split('\t').collect()).collect();
        let mut padded: Vec<String> = vec![String::new(); lines.len()];
        let columns = lines.iter().map(Vec::len).max().unwrap_or(0);
        for column in 0..columns {
            let has = |row: usize| lines[row].len() > column + 1;
            let mut row = 0;
            while row < lines.len() {
                if !has(row) {
                    if let Some(last) = lines[row].get(column) {
                        padded[row].push_str(last);
                    }
                    row += 1;
                    continue;
                }
                let end = (row..lines.len()).find(|row| !has(*row)).unwrap_or(lines.len());
                let cells = (row..end).map(|row| lines[row][column].chars().count() + self.padding);
                let before = self.widths.get(column).copied().unwrap_or(0);
                let width = cells.max().unwrap_or(0).max(self.min_width).max(before);
                if self.remembers_widths {
                    self.widths.resize(self.widths.len().max(column + 1), 0);
                    self.widths[column] = width;
                }
                for row in row..end {
                    let cell = lines[row][column];
                    let blanks = width - cell.chars().count();
                    padded[row].push_str(cell);
                    padded[row].push_str(&" ".repeat(blanks));
                }
                row = end;
            }
        }
        padded.join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn consecutive_lines_share_their_stops() {
        assert_eq!(align("\tadd\tx\n\tpromote\ty"), "\tadd\tx\n\tpromote\ty");
        assert_eq!(
            align("\tget\tx\n\trevoke-permission\ty"),
            "\tget\t\t\tx\n\trevoke-permission\ty"
        );
        assert_eq!(align("a\tb\n\nlonger than that\tb"), "a\tb\n\nlonger than that\tb");
    }

    #[test]
    fn columns_of_blanks_remember_their_widths() {
        let mut columns = Columns::new(6, 3).remember_widths();
        assert_eq!(columns.align("NAME\tAGE\na\t1s\n"), "NAME   AGE\na      1s\n");
        assert_eq!(columns.align("longer\t1s\n"), "longer   1s\n");
        assert_eq!(columns.align("b\t1s\n"), "b        1s\n");
        assert_eq!(Columns::new(0, 2).align("A:\tx\n\nlong:\ty"), "A:  x\n\nlong:  y");
    }
}

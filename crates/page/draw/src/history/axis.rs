//! The revision axis: its columns, its header, transactions and the compaction point.

use store_report::mvcc::Report;

use super::{HEADER_HEIGHT, MARGIN, View, rectangle_path};
use crate::measure::Style;
use crate::{Item, format_coordinate, path_item, text_item};
use primitives::{Language, texts};

const COLUMN_WIDTH_MAX: f64 = 150.0;

pub(super) struct Axis<'a> {
    pub(super) report: &'a Report,
    /// Where the names end. The space from here to the first column stands for earlier revisions.
    pub(super) left: f64,
    first: f64,
    pub(super) column_width: f64,
    /// The diagram's right edge, less its margin.
    pub(super) edge: f64,
}

impl<'a> Axis<'a> {
    pub(super) fn new(report: &'a Report, left: f64, view: &View) -> Axis<'a> {
        let count = report.revisions.len().max(1) as f64;
        let edge = view.width - MARGIN;
        let has_lease = report.keys.iter().any(|key| key.lease_left_s.is_some());
        let width = edge - left - if has_lease && report.later.is_none() { 48.0 } else { 0.0 };
        let lead = match report.earlier {
            Some(_) => 12.0,
            None if report.compacted.is_some() => (width - count * 44.0).clamp(24.0, 96.0),
            None => 0.0,
        };
        let column_width = ((width - lead) / count).clamp(1.0, COLUMN_WIDTH_MAX);
        Axis { report, left, first: left + lead, column_width, edge }
    }

    fn x(&self, column: usize) -> f64 {
        self.first + column as f64 * self.column_width
    }

    pub(super) fn right(&self) -> f64 {
        self.x(self.report.revisions.len())
    }

    /// The left edge of the first column at or after a revision.
    pub(super) fn revision_left(&self, revision: i64) -> f64 {
        match self.report.revisions.partition_point(|column| column.number < revision) {
            0 if self.is_before_window(revision) && self.is_hidden(revision) => self.left,
            column => self.x(column),
        }
    }

    /// Whether a revision is before the first column.
    pub(super) fn is_before_window(&self, revision: i64) -> bool {
        self.report.revisions.first().is_some_and(|first| revision < first.number)
    }

    /// Whether a revision is in an earlier window or has been compacted.
    fn is_hidden(&self, revision: i64) -> bool {
        self.report.earlier.is_some() || self.report.compacted.is_some_and(|rev| revision < rev)
    }

    /// The right end of the revisions that can no longer be read, if any are in view.
    fn compacted_until(&self) -> Option<f64> {
        self.report
            .compacted
            .filter(|rev| !self.is_before_window(*rev))
            .map(|rev| self.revision_left(rev))
    }

    pub(super) fn compaction_line(&self, top: f64, bottom: f64) -> Option<Item> {
        let last = self.report.revisions.last()?.number;
        let x = self.compacted_until().filter(|_| self.report.compacted <= Some(last))?;
        Some(path_item(
            "compaction",
            format!(
                "M{} {}V{}",
                format_coordinate(x),
                format_coordinate(top),
                format_coordinate(bottom)
            ),
        ))
    }

    fn compacted_area(&self, bottom: f64) -> Option<Item> {
        let right = self.compacted_until()?;
        Some(path_item("compacted", rectangle_path(self.left, 0.0, right, bottom)))
    }

    /// A band for each revision that changed several keys.
    fn draw_transactions(&self, bottom: f64) -> impl Iterator<Item = Item> {
        let columns = self.report.revisions.iter().enumerate();
        columns.filter(|(_, column)| column.changes > 1).map(move |(index, _)| {
            path_item("transaction", rectangle_path(self.x(index), 0.0, self.x(index + 1), bottom))
        })
    }

    pub(super) fn draw_background(&self, keys_bottom: f64, bottom: f64) -> Vec<Item> {
        let line = |column| {
            format!("M{} 0V{}", format_coordinate(self.x(column)), format_coordinate(bottom))
        };
        let grid = path_item("grid", (0..=self.report.revisions.len()).map(line).collect());
        let area = self.compacted_area(bottom).into_iter();
        area.chain(self.draw_transactions(keys_bottom)).chain([grid]).collect()
    }

    pub(super) fn draw_header(&self, language: &Language) -> Vec<Item> {
        let mut items: Vec<Item> = self.compacted_area(HEADER_HEIGHT).into_iter().collect();
        items.extend(self.draw_transactions(HEADER_HEIGHT));
        items.extend(self.compaction_line(0.0, HEADER_HEIGHT));
        let title = [language.fill("Revision", &[])];
        items.extend(crate::fitted_text(
            "note faint east",
            MARGIN,
            31.0,
            self.left - MARGIN,
            &title,
        ));

        let columns = &self.report.revisions;
        let widest = columns.last().map_or(0.0, |last| {
            Style::for_class("client-name").width(&last.number.to_string().replace(|_| true, "0"))
        });
        // Long numbers are written only on every second or third column, counted from the last.
        let step = ((widest + 4.0) / self.column_width).ceil().max(1.0) as usize;
        let note = Style::for_class("note");
        let mut free_until = self.compacted_until().unwrap_or(self.left);
        for (index, column) in columns.iter().enumerate().rev() {
            let centre = self.x(index) + self.column_width / 2.0;
            if (columns.len() - 1 - index).is_multiple_of(step) {
                let is_gone = self.report.compacted.is_some_and(|rev| column.number < rev);
                let class = if is_gone { "client-name faint" } else { "client-name" };
                items.push(text_item(class, centre, 31.0, column.number.to_string()));
            }
            let (class, labels) = match column.changes {
                2.. => {
                    let forms = texts(["{0} keys at once", "{0} keys"]);
                    let mut labels = forms.map(|it| language.fill(it, &[&column.changes])).to_vec();
                    labels.push(format!("\u{d7}{}", column.changes));
                    ("note several", labels)
                }
                _ if column.number == self.report.revision => {
                    ("note faint", vec![language.fill("now", &[])])
                }
                _ => continue,
            };
            if let Some(label) = note.first_fitting(self.column_width - 2.0, &labels) {
                items.push(text_item(class, centre, 14.0, label));
                free_until = free_until.min(self.x(index));
            }
        }
        if self.compacted_until().is_some() {
            // The label may reach into the names' column, whose first header line is empty.
            let label = note.first_fitting(free_until - 6.0, &[language.fill("compacted", &[])]);
            items
                .extend(label.map(|it| text_item("note caution west", free_until - 6.0, 14.0, it)));
        }
        items
    }
}

//! Changes to a Visual block: deleting it, and repeating an insertion on each of its lines.

use super::operator::Region;
use super::{Outcome, RegionShape, Vim};
use crate::buffer::{Line, Pos};

/// The other lines that receive the text typed on a block's first line.
pub(super) struct BlockInsert {
    lines: Vec<usize>,
    /// A screen column, or `usize::MAX` for the end of each line.
    column: usize,
    /// Where the cursor goes afterwards, unless the block was changed with `c`.
    pub(super) corner: Option<Pos>,
}

impl Vim {
    /// Makes a character start at that screen column, by padding the line or splitting a tab.
    pub(super) fn split_at_column(&mut self, line: usize, column: usize) -> Pos {
        let pos = self.window.pos_at_column(line, column);
        let start = self.window.column_of(pos);
        let (end, spaces) = match self.window.buffer.char_at(pos) {
            _ if start == column || column == usize::MAX => return pos,
            None => (pos, column - start),
            Some('\t') => (Pos::new(line, pos.col + 1), self.window.char_width('\t', start)),
            Some(_) => return pos,
        };
        self.window.buffer.replace(pos, end, vec![vec![' '; spaces]]);
        self.window.pos_at_column(line, column)
    }

    /// Returns the block's top left corner.
    pub(super) fn delete_block(&mut self, region: &Region) -> Pos {
        for line in region.lines() {
            if self.region_span_in_line(region, line).is_empty() {
                continue;
            }
            let width = self.window.text_width(self.window.buffer.line(line));
            self.split_at_column(line, region.columns.start);
            self.split_at_column(line, region.columns.end.min(width));
            let span = self.region_span_in_line(region, line);
            self.window.buffer.replace(
                Pos::new(line, span.start),
                Pos::new(line, span.end),
                vec![],
            );
        }
        self.window.pos_at_column(region.start.line, region.columns.start)
    }

    /// Lines that end before the block are skipped, unless the text is appended.
    pub(super) fn prepare_block_insert(
        &self,
        region: &Region,
        column: usize,
        appends: bool,
    ) -> Option<BlockInsert> {
        let reaches = |line: &usize| {
            appends || self.window.text_width(self.window.buffer.line(*line)) >= column
        };
        let lines = region.lines().skip(1).filter(reaches);
        (region.shape == RegionShape::Block).then(|| BlockInsert {
            lines: lines.collect(),
            column,
            corner: None,
        })
    }

    /// `I` and `A` in Visual mode.
    pub(super) fn insert_at_selection(&mut self, appends: bool, count: usize) -> Outcome {
        let cursor = self.window.cursor;
        let anchor = self.selection.map_or(cursor, |selection| selection.anchor);
        // Outside a block, vim treats the selection as whole lines.
        let anchor = Pos::new(anchor.line, 0);
        let region = self.take_selection()?;
        let column = if appends { region.columns.end } else { region.columns.start };
        let mut block = self.prepare_block_insert(&region, column, appends);
        let start = match &mut block {
            Some(block) => {
                block.corner = Some(region.start);
                self.split_at_column(region.start.line, column)
            }
            None if appends && cursor > anchor && cursor.col > 0 => {
                Pos::new(cursor.line, cursor.col + 1)
            }
            None if appends => anchor.max(cursor),
            None => anchor.min(cursor),
        };
        self.start_insert(start, count).block = block;
        Ok(())
    }

    pub(super) fn finish_block_insert(&mut self, block: BlockInsert, text: Line) -> Outcome {
        let width = text.len() + if block.column == usize::MAX { 0 } else { block.column };
        self.check_capacity(width.saturating_mul(block.lines.len()))?;
        for line in block.lines {
            let pos = self.split_at_column(line, block.column);
            self.window.buffer.replace(pos, pos, vec![text.clone()]);
        }
        if let Some(corner) = block.corner {
            self.set_cursor(corner);
        }
        Ok(())
    }
}

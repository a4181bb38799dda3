//! Registers, and putting their text back.

use super::{Outcome, RegionShape, Register, Vim};
use crate::buffer::{Line, Pos, char_count, join_lines, split_lines};

impl Vim {
    pub(super) fn register(&self, name: Option<char>) -> Outcome<Register> {
        let name = name.unwrap_or('"').to_ascii_lowercase();
        let found = self.registers.iter().find(|(known, _)| *known == name);
        Ok(found.ok_or(format!("E353: Nothing in register {name}"))?.1.clone())
    }

    fn set_register(&mut self, name: char, register: Register) {
        self.registers.retain(|(known, _)| *known != name);
        self.registers.push((name, register));
    }

    /// Stores text in the unnamed register, and in `name` or else `default`.
    pub(super) fn store_in_registers(
        &mut self,
        name: Option<char>,
        default: char,
        mut text: Register,
    ) {
        let name = name.filter(|name| *name != '"').unwrap_or(default);
        if name == '_' {
            return;
        }
        if default == '1' {
            self.registers.retain(|(name, _)| *name != '9');
            for (name, _) in self.registers.iter_mut().filter(|(name, _)| ('1'..'9').contains(name))
            {
                *name = char::from(*name as u8 + 1);
            }
            self.set_register('1', text.clone());
        }
        if name.is_ascii_uppercase()
            && let Ok(old) = self.register(Some(name))
        {
            let joins = old.shape == RegionShape::Chars && text.shape == RegionShape::Chars;
            let separator = if joins { "" } else { "\n" };
            text.lines =
                split_lines(&(join_lines(&old.lines) + separator + &join_lines(&text.lines)));
            if text.shape != RegionShape::Lines {
                text.shape = old.shape;
            }
        }
        self.set_register(name.to_ascii_lowercase(), text.clone());
        self.set_register('"', text);
    }

    /// `p` and `P`, in Normal or Visual mode.
    pub(super) fn put(&mut self, name: Option<char>, is_after: bool, count: usize) -> Outcome {
        let mut text = self.register(name)?;
        self.check_capacity(char_count(&text.lines).saturating_mul(count))?;
        let last = self.window.buffer.last_line_index();
        let mut at = self.window.cursor;
        if self.selection.is_none() {
            match text.shape {
                RegionShape::Lines => at.line += usize::from(is_after),
                _ => at.col = (at.col + usize::from(is_after)).min(self.window.cursor_line().len()),
            }
            self.put_at(at, text, count)?;
            self.report_line_change(last);
            return Ok(());
        }
        let region = self.take_selection()?;
        let takes_all = region.shape == RegionShape::Lines && region.line_count() > last;
        self.delete(&region, (!is_after).then_some('_'));
        at = region.start;
        match (region.shape, text.shape) {
            (RegionShape::Lines, _) => text.shape = RegionShape::Lines,
            (RegionShape::Chars, RegionShape::Lines) => {
                at = self.window.buffer.replace(at, at, vec![Line::new(); 2])
            }
            (RegionShape::Block, RegionShape::Lines) if is_after => at.line = region.end.line + 1,
            (RegionShape::Block, RegionShape::Chars) if text.lines.len() == 1 => {
                text = Register {
                    lines: vec![text.lines.remove(0); region.line_count()],
                    shape: RegionShape::Block,
                };
            }
            _ => {}
        }
        self.put_at(at, text, count)?;
        if takes_all {
            // The empty line that stood in for the deleted text.
            self.window.buffer.splice(self.window.buffer.last_line_index(), 1, Vec::new());
        }
        Ok(())
    }

    pub(super) fn put_at(
        &mut self,
        at: Pos,
        Register { lines, shape }: Register,
        count: usize,
    ) -> Outcome {
        match shape {
            RegionShape::Lines => {
                self.window.buffer.splice(
                    at.line,
                    0,
                    (0..count).flat_map(|_| lines.clone()).collect(),
                );
                self.go_to_line(at.line);
            }
            RegionShape::Chars => {
                let end = self.window.buffer.replace(
                    at,
                    at,
                    split_lines(&join_lines(&lines).repeat(count)),
                );
                self.set_cursor(if lines.len() > 1 {
                    at
                } else {
                    Pos::new(end.line, end.col.saturating_sub(1))
                });
            }
            RegionShape::Block => {
                let column = self.window.column_of(at);
                let width =
                    lines.iter().map(|line| self.window.text_width(line)).max().unwrap_or(0);
                self.check_capacity(
                    width.saturating_mul(count).saturating_add(column).saturating_mul(lines.len()),
                )?;
                for (line, part) in (at.line..).zip(lines) {
                    if line > self.window.buffer.last_line_index() {
                        self.window.buffer.splice(line, 0, vec![Line::new()]);
                    }
                    let pos = self.split_at_column(line, column);
                    let padding = width - self.window.text_width(&part);
                    let mut text = [part, vec![' '; padding]].concat().repeat(count);
                    if self.window.buffer.char_at(pos).is_none() {
                        text.truncate(text.len() - padding);
                    }
                    self.window.buffer.replace(pos, pos, vec![text]);
                }
                self.set_cursor(at);
            }
        }
        Ok(())
    }
}

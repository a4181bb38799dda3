//! A backtracking regex matcher with a step limit. `grep -P` and the editors compile their own
//! syntaxes to its instructions.
//!
//! regex-lite has no backreferences or lookaround, and fancy-regex is too large for wasm.

pub type Class = fn(char) -> bool;
/// A test of the text before and after a position.
pub type Assertion = fn(&[char], &[char]) -> bool;

/// An instruction. Jumps are relative, so that a repetition can copy its body.
#[derive(Clone)]
pub enum Op {
    Char(char),
    /// One character in these ranges or classes or, if negated, outside them.
    Set {
        ranges: Vec<(char, char)>,
        classes: Vec<Class>,
        is_negated: bool,
    },
    /// The start of the text.
    Start,
    Assert(Assertion),
    /// Continues at the first offset, and at the second if that fails.
    Split(isize, isize),
    Jump(isize),
    /// Records the position in a slot.
    Save(usize),
    /// Skips the next instruction if the position is still the one in the slot.
    SkipIfAt(usize),
    /// Fails if the position is still the one in the slot.
    FailIfAt(usize),
    /// Matches the text between this slot and the next again.
    Backreference {
        slot: usize,
        matches_unset: bool,
    },
    Look {
        body: Vec<Op>,
        negated: bool,
    },
    /// Matches its body without backtracking into it later.
    Atomic(Vec<Op>),
    /// Moves back by this many characters, for a lookbehind.
    Back(usize),
}

/// Compiles `first|second`.
pub fn alternate(mut first: Vec<Op>, second: Vec<Op>) -> Vec<Op> {
    first.insert(0, Op::Split(1, first.len() as isize + 2));
    first.push(Op::Jump(second.len() as isize + 1));
    first.extend(second);
    first
}

/// Compiles `body{min,max}`. Without a maximum, the two instructions of `guard` enclose the loop's
/// body; they must end the loop after an empty iteration.
pub fn repeat(
    body: &[Op],
    min: usize,
    max: Option<usize>,
    is_lazy: bool,
    guard: Option<[Op; 2]>,
) -> Vec<Op> {
    let split = |exit| if is_lazy { Op::Split(exit, 1) } else { Op::Split(1, exit) };
    let mut ops: Vec<Op> = (0..min).flat_map(|_| body.iter().cloned()).collect();
    if let Some(max) = max {
        for done in min..max {
            ops.push(split(((max - done) * (body.len() + 1)) as isize));
            ops.extend_from_slice(body);
        }
    } else {
        let body =
            guard.map_or_else(|| body.to_vec(), |[save, check]| [&[save], body, &[check]].concat());
        let length = body.len() as isize;
        ops.push(split(length + 2));
        ops.extend(body);
        ops.push(Op::Jump(-length - 1));
    }
    ops
}

/// The text between the positions in `slot` and the next slot.
pub fn capture<'t>(text: &'t [char], slots: &[Option<usize>], slot: usize) -> Option<&'t [char]> {
    text.get(slots[slot]?..slots[slot + 1]?)
}

/// Whether another case of a character passes a test. The caller supplies it, so that this crate
/// links no Unicode tables.
pub type CaseFold = fn(char, &dyn Fn(char) -> bool) -> bool;

pub struct Matcher<'t> {
    pub slots: Vec<Option<usize>>,
    /// The instructions executed. Above the limit, the result of a run is invalid.
    pub steps: usize,
    /// Applies to characters and ranges, but not to classes and backreferences.
    pub case_fold: Option<CaseFold>,
    text: &'t [char],
    max_steps: usize,
    stack: Vec<Backtrack>,
}

/// An action to take when the current path fails.
enum Backtrack {
    Retry { op: usize, at: usize },
    Restore { slot: usize, value: Option<usize> },
}

impl<'t> Matcher<'t> {
    pub fn new(text: &'t [char], slots: usize, max_steps: usize) -> Self {
        let slots = vec![None; slots];
        Matcher { slots, steps: 0, case_fold: None, text, max_steps, stack: Vec::new() }
    }

    fn any_case(&self, c: char, test: impl Fn(char) -> bool) -> bool {
        test(c) || self.case_fold.is_some_and(|fold| fold(c, &test))
    }

    /// The end of the match that starts at `at`. A mismatch restores the slots, except those saved
    /// within [`Op::Look`] and [`Op::Atomic`].
    pub fn run(&mut self, program: &[Op], mut at: usize) -> Option<usize> {
        let mut next = 0;
        let base = self.stack.len();
        while let Some(op) = program.get(next) {
            self.steps += 1;
            if self.steps > self.max_steps {
                return None;
            }
            let (before, after) = self.text.split_at(at);
            let mut offset = 1;
            let moved = match op {
                Op::Char(wanted) => {
                    after.first().filter(|c| self.any_case(**c, |c| c == *wanted)).map(|_| at + 1)
                }
                Op::Set { ranges, classes, is_negated } => {
                    let in_range = |c| ranges.iter().any(|(low, high)| (*low..=*high).contains(&c));
                    let has = |c| self.any_case(c, in_range) || classes.iter().any(|test| test(c));
                    after.first().filter(|c| has(**c) != *is_negated).map(|_| at + 1)
                }
                Op::Start => (at == 0).then_some(at),
                Op::Assert(test) => test(before, after).then_some(at),
                Op::Split(first, second) => {
                    self.stack.push(Backtrack::Retry { op: next.wrapping_add_signed(*second), at });
                    offset = *first;
                    Some(at)
                }
                Op::Jump(to) => {
                    offset = *to;
                    Some(at)
                }
                Op::Save(slot) => {
                    let value = self.slots[*slot].replace(at);
                    self.stack.push(Backtrack::Restore { slot: *slot, value });
                    Some(at)
                }
                Op::SkipIfAt(slot) => {
                    offset += isize::from(self.slots[*slot] == Some(at));
                    Some(at)
                }
                Op::FailIfAt(slot) => (self.slots[*slot] != Some(at)).then_some(at),
                Op::Backreference { slot, matches_unset } => {
                    match capture(self.text, &self.slots, *slot) {
                        Some(group) => after.starts_with(group).then_some(at + group.len()),
                        None => matches_unset.then_some(at),
                    }
                }
                Op::Look { body, negated } => {
                    (self.run(body, at).is_some() != *negated).then_some(at)
                }
                Op::Atomic(body) => self.run(body, at),
                Op::Back(count) => at.checked_sub(*count),
            };
            (next, at) = match moved {
                Some(at) => (next.wrapping_add_signed(offset), at),
                None => loop {
                    if self.stack.len() == base {
                        return None;
                    }
                    match self.stack.pop()? {
                        Backtrack::Retry { op, at } => break (op, at),
                        Backtrack::Restore { slot, value } => self.slots[slot] = value,
                    }
                },
            };
        }
        self.stack.truncate(base);
        Some(at)
    }
}

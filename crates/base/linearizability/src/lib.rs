//! A linearizability checker: Wing and Gong's search with Lowe's memoisation, as described by the
//! Porcupine checker.
//!
//! Calls and returns are kept in one list, ordered by time. The search picks an operation whose
//! call precedes the first remaining return, checks its output against the model, removes it from
//! the list and restarts from the front. On reaching the return of an operation that is still in
//! the list, it backtracks. A pair (operations taken, state) is never visited twice. An operation
//! that never returned has only a call, so the search may take it or leave it.
//!
//! Work is counted in model steps, not in time, so a verdict is the same on every machine.

use std::collections::{BTreeMap, BTreeSet};

/// A sequential specification of the operations.
pub trait Model {
    /// The state that operations act on.
    type State: Clone + Ord;
    /// An operation's request.
    type Input;
    /// An operation's response.
    type Output;
    /// Operations with different keys do not affect each other; `()` where all do.
    type Key: Ord;

    /// The initial state.
    fn initial(&self) -> Self::State;

    /// The part of the state that an operation works on.
    fn key(&self, input: &Self::Input) -> Self::Key;

    /// All states that `input` can lead to when it returns `output`, or none if that output is
    /// impossible. `output` is `None` if no response was observed.
    fn step(
        &self,
        state: &Self::State,
        input: &Self::Input,
        output: Option<&Self::Output>,
    ) -> Vec<Self::State>;
}

/// One operation of a history.
#[derive(Clone, Debug)]
pub struct Operation<I, O> {
    /// The request.
    pub input: I,
    /// The time of the call, in any unit. A call and a return at the same time overlap.
    pub call: u64,
    /// The response and its time. With `None`, the operation may or may not have taken effect.
    pub response: Option<(O, u64)>,
}

/// The result of the search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Some order explains the history.
    Linearizable,
    /// No order does.
    Violated {
        /// The index of an operation that no order could place: the one whose return stopped the
        /// deepest attempt.
        stuck: u64,
    },
    /// The step limit was reached first.
    Unknown,
}

/// Judges a history with at most `steps_max` steps of the model.
pub fn check<M: Model>(
    model: &M,
    history: &[Operation<M::Input, M::Output>],
    steps_max: u64,
) -> Verdict {
    let mut parts: BTreeMap<M::Key, Vec<u32>> = BTreeMap::new();
    for (number, operation) in (0u32..).zip(history) {
        parts.entry(model.key(&operation.input)).or_default().push(number);
    }
    let mut searches: Vec<Search<'_, M>> =
        parts.values().map(|numbers| Search::new(model, history, numbers)).collect();
    // Search the partitions round-robin with growing budgets, since any one of them may hold a
    // violation.
    let mut turn = TURN_STEPS;
    let mut steps_left = steps_max;
    while !searches.is_empty() {
        let mut open = Vec::new();
        for mut search in searches {
            let steps = turn.min(steps_left);
            let mut unused = steps;
            let verdict = search.run(&mut unused);
            steps_left -= steps - unused;
            match verdict {
                Verdict::Linearizable => {}
                Verdict::Unknown => open.push(search),
                violated @ Verdict::Violated { .. } => return violated,
            }
        }
        if steps_left == 0 && !open.is_empty() {
            return Verdict::Unknown;
        }
        searches = open;
        turn = turn.saturating_mul(2);
    }
    Verdict::Linearizable
}

/// Steps of the first turn of each part.
const TURN_STEPS: u64 = 1000;

/// All states that any of `states` can become by one operation, in order and without repetition.
pub fn successors<M: Model>(
    model: &M,
    states: &[M::State],
    input: &M::Input,
    output: Option<&M::Output>,
) -> Vec<M::State> {
    let mut found: Vec<M::State> =
        states.iter().flat_map(|state| model.step(state, input, output)).collect();
    found.sort();
    found.dedup();
    found
}

/// A node in the list of calls and returns.
struct Entry {
    /// Place of the operation in its part of the history.
    operation: u32,
    is_call: bool,
    next: u32,
    previous: u32,
}

/// An operation that was taken, with the states to restore on backtracking.
struct StackFrame<S> {
    entry: u32,
    states_before: Vec<S>,
}

/// The list is a ring around this entry.
const HEAD: u32 = 0;

/// The search over one part of a history.
struct Search<'a, M: Model> {
    model: &'a M,
    history: &'a [Operation<M::Input, M::Output>],
    /// Numbers of the part's operations in the history.
    numbers: &'a [u32],
    entries: Vec<Entry>,
    /// Place of each operation's return in the list; [`HEAD`] when it never returned.
    returns: Vec<u32>,
    states: Vec<M::State>,
    stack: Vec<StackFrame<M::State>>,
    /// The operations taken, as bits.
    bits: Vec<u64>,
    seen: BTreeMap<Vec<u64>, BTreeSet<Vec<M::State>>>,
    /// Operations with a return that are not taken.
    remaining: u32,
    /// The greatest depth at which a return blocked the search, and that return's operation.
    furthest: (usize, u32),
    /// The search's current position in the list.
    cursor: u32,
}

impl<'a, M: Model> Search<'a, M> {
    fn new(
        model: &'a M,
        history: &'a [Operation<M::Input, M::Output>],
        numbers: &'a [u32],
    ) -> Self {
        // (time, returns after calls, operation)
        let mut events: Vec<(u64, bool, u32)> = Vec::new();
        for (operation, number) in (0u32..).zip(numbers) {
            let op = &history[*number as usize];
            events.push((op.call, false, operation));
            if let Some((_, time)) = &op.response {
                events.push((*time, true, operation));
            }
        }
        events.sort_unstable();
        let mut entries = vec![Entry { operation: 0, is_call: false, next: 1, previous: 0 }];
        let mut returns = vec![HEAD; numbers.len()];
        let mut remaining = 0;
        for (place, (_, is_return, operation)) in (1u32..).zip(&events) {
            if *is_return {
                returns[*operation as usize] = place;
                remaining += 1;
            }
            let next = place + 1;
            let previous = place - 1;
            entries.push(Entry { operation: *operation, is_call: !is_return, next, previous });
        }
        let last = (entries.len() - 1) as u32;
        entries[last as usize].next = HEAD;
        entries[HEAD as usize].previous = last;
        Search {
            model,
            history,
            numbers,
            entries,
            returns,
            states: vec![model.initial()],
            stack: Vec::new(),
            bits: vec![0; numbers.len().div_ceil(64)],
            seen: BTreeMap::new(),
            remaining,
            furthest: (0, 0),
            cursor: if last == HEAD { HEAD } else { 1 },
        }
    }

    /// Goes on until a verdict or until no steps are left, which is [`Verdict::Unknown`].
    fn run(&mut self, steps_left: &mut u64) -> Verdict {
        while self.remaining > 0 {
            let entry = &self.entries[self.cursor as usize];
            let is_call = entry.is_call;
            let next = entry.next;
            let operation = entry.operation;
            if is_call {
                if *steps_left == 0 {
                    return Verdict::Unknown;
                }
                *steps_left -= 1;
                let taken = self.try_linearize(self.cursor);
                self.cursor = if taken { self.entries[HEAD as usize].next } else { next };
                continue;
            }
            if self.stack.len() >= self.furthest.0 {
                self.furthest = (self.stack.len(), operation);
            }
            match self.backtrack() {
                Some(after) => self.cursor = after,
                None => {
                    let stuck = self.numbers[self.furthest.1 as usize];
                    return Verdict::Violated { stuck: u64::from(stuck) };
                }
            }
        }
        Verdict::Linearizable
    }

    /// Takes the operation called at `place`, if its output is valid and leads to an unvisited
    /// pair.
    fn try_linearize(&mut self, place: u32) -> bool {
        let operation = self.entries[place as usize].operation;
        let op = &self.history[self.numbers[operation as usize] as usize];
        let output = op.response.as_ref().map(|(output, _)| output);
        let states = successors(self.model, &self.states, &op.input, output);
        if states.is_empty() {
            return false;
        }
        let word = operation as usize / 64;
        let bit = 1u64 << (operation % 64);
        self.bits[word] |= bit;
        let seen = match self.seen.get_mut(&self.bits) {
            Some(seen) => seen,
            None => self.seen.entry(self.bits.clone()).or_default(),
        };
        if !seen.insert(states.clone()) {
            self.bits[word] &= !bit;
            return false;
        }
        let states_before = std::mem::replace(&mut self.states, states);
        self.stack.push(StackFrame { entry: place, states_before });
        self.unlink(place);
        let end = self.returns[operation as usize];
        if end != HEAD {
            self.unlink(end);
            self.remaining -= 1;
        }
        true
    }

    /// Undoes the last take and returns the position to continue from, or `None` if nothing was
    /// taken.
    fn backtrack(&mut self) -> Option<u32> {
        let StackFrame { entry, states_before } = self.stack.pop()?;
        let operation = self.entries[entry as usize].operation;
        let end = self.returns[operation as usize];
        // In the reverse order of unlinking.
        if end != HEAD {
            self.relink(end);
            self.remaining += 1;
        }
        self.relink(entry);
        self.bits[operation as usize / 64] &= !(1u64 << (operation % 64));
        self.states = states_before;
        Some(self.entries[entry as usize].next)
    }

    fn unlink(&mut self, place: u32) {
        let Entry { next, previous, .. } = self.entries[place as usize];
        self.entries[previous as usize].next = next;
        self.entries[next as usize].previous = previous;
    }

    fn relink(&mut self, place: u32) {
        let Entry { next, previous, .. } = self.entries[place as usize];
        self.entries[previous as usize].next = place;
        self.entries[next as usize].previous = place;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A register whose write may be lost when `loses`.
    struct Register {
        loses: bool,
    }

    impl Model for Register {
        type State = u32;
        /// The value to write, or `None` for a read.
        type Input = Option<u32>;
        type Output = u32;
        type Key = ();

        fn initial(&self) -> u32 {
            0
        }

        fn key(&self, _: &Option<u32>) {}

        fn step(&self, state: &u32, input: &Option<u32>, output: Option<&u32>) -> Vec<u32> {
            match input {
                Some(value) if self.loses => vec![*state, *value],
                Some(value) => vec![*value],
                None if output.is_none_or(|output| output == state) => vec![*state],
                None => vec![],
            }
        }
    }

    type Line = (Option<u32>, u64, Option<(u32, u64)>);

    fn verdict(loses: bool, lines: &[Line]) -> Verdict {
        let history: Vec<_> = lines
            .iter()
            .map(|(input, call, done)| Operation { input: *input, call: *call, response: *done })
            .collect();
        check(&Register { loses }, &history, 1000)
    }

    #[test]
    fn overlapping_operations_may_come_in_either_order() {
        let write = (Some(1), 0, Some((0, 10)));
        assert_eq!(verdict(false, &[]), Verdict::Linearizable);
        for seen in [0, 1] {
            let read = (None, 5, Some((seen, 6)));
            assert_eq!(verdict(false, &[write, read]), Verdict::Linearizable);
        }
        let stale = (None, 11, Some((0, 12)));
        assert_eq!(verdict(false, &[write, stale]), Verdict::Violated { stuck: 1 });
        // A call at the very time of a return overlaps with it.
        assert_eq!(verdict(false, &[write, (None, 10, Some((0, 12)))]), Verdict::Linearizable);
    }

    #[test]
    fn an_unanswered_operation_may_take_effect_later_or_never() {
        let lost = (Some(7), 0, None);
        let old = (None, 10, Some((0, 11)));
        let new = (None, 20, Some((7, 21)));
        assert_eq!(verdict(false, &[lost, old]), Verdict::Linearizable);
        assert_eq!(verdict(false, &[lost, old, new]), Verdict::Linearizable);
        let again = (None, 30, Some((0, 31)));
        assert_eq!(verdict(false, &[lost, old, new, again]), Verdict::Violated { stuck: 3 });
    }

    #[test]
    fn a_model_may_have_several_next_states() {
        let write = (Some(1), 0, Some((0, 1)));
        let old = (None, 2, Some((0, 3)));
        let new = (None, 4, Some((1, 5)));
        assert_eq!(verdict(true, &[write, old]), Verdict::Linearizable);
        assert_eq!(verdict(true, &[write, new]), Verdict::Linearizable);
        // A lost write cannot reappear.
        assert_eq!(verdict(true, &[write, old, new]), Verdict::Violated { stuck: 2 });
    }

    #[test]
    fn the_bound_on_work_gives_no_verdict() {
        let history: Vec<Operation<Option<u32>, u32>> = (0..20)
            .map(|n| Operation { input: Some(n), call: 0, response: Some((0, 100)) })
            .chain([Operation { input: None, call: 200, response: Some((99, 201)) }])
            .collect();
        assert_eq!(check(&Register { loses: false }, &history, 50), Verdict::Unknown);
        assert_eq!(check(&Register { loses: false }, &history, 0), Verdict::Unknown);
    }
}

//! The drill "Is this history linearizable?": generated histories of one key, the check of the
//! moments that a learner has placed, and the explanation of a history that has no valid order.
//!
//! The verdict is that of the checker that the fault simulation uses. Time is in *slots*; calls and
//! returns fall on multiples of [`SLOTS_PER_TICK`].

use std::ops::RangeInclusive;

use linearizability::{Model, Verdict};
use primitives::SplitMix64;

use primitives::Language;

pub const CLIENTS: usize = 3;
/// The width of a history.
pub const TICKS: u64 = 12;
/// Enough for the operations of all clients to take effect, in any order, within one tick.
pub const SLOTS_PER_TICK: u64 = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Call {
    Put(u8),
    /// With the value that it returned.
    Get(u8),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation {
    pub client: usize,
    pub call: Call,
    pub start_tick: u64,
    /// `None` for a put that timed out. It may take effect at any later time, or never.
    pub end_tick: Option<u64>,
}

impl Operation {
    /// The slots at which it can take effect.
    pub fn slots(&self) -> RangeInclusive<u64> {
        let end_tick = self.end_tick.unwrap_or(TICKS);
        self.start_tick * SLOTS_PER_TICK + 1..=end_tick * SLOTS_PER_TICK - 1
    }

    /// Such as `B: get → 2`.
    pub fn name(&self) -> String {
        format!("{}: {}", client_name(self.client), self.label())
    }

    pub fn label(&self) -> String {
        match self.call {
            Call::Put(value) => format!("put\u{a0}{value}"),
            Call::Get(value) => format!("get\u{a0}\u{2192}\u{a0}{value}"),
        }
    }

    fn precedes(&self, other: &Operation) -> bool {
        self.end_tick.is_some_and(|end| end <= other.start_tick)
    }
}

pub fn client_name(client: usize) -> char {
    char::from(b'A' + client as u8)
}

/// One key, which starts with the value 0.
struct Register;

impl Model for Register {
    type State = u8;
    type Input = Call;
    type Output = ();
    type Key = ();

    fn initial(&self) -> u8 {
        0
    }

    fn key(&self, _: &Call) {}

    fn step(&self, state: &u8, input: &Call, _: Option<&()>) -> Vec<u8> {
        match *input {
            Call::Put(value) => vec![value],
            Call::Get(value) => Vec::from_iter((value == *state).then_some(value)),
        }
    }
}

pub fn is_linearizable(history: &[Operation]) -> bool {
    let convert = |it: &Operation| linearizability::Operation {
        input: it.call,
        call: *it.slots().start(),
        response: it.end_tick.map(|_| ((), *it.slots().end())),
    };
    let history: Vec<_> = history.iter().map(convert).collect();
    linearizability::check(&Register, &history, u64::MAX) == Verdict::Linearizable
}

/// The middle of each operation, at which the learner's markers start.
pub fn initial_moments(history: &[Operation]) -> Vec<u64> {
    history.iter().map(|it| it.slots().start().midpoint(*it.slots().end())).collect()
}

/// The operations' indexes in the order of their moments.
pub fn order(moments: &[u64]) -> Vec<usize> {
    let mut order: Vec<usize> = (0..moments.len()).collect();
    order.sort_by_key(|at| moments[*at]);
    order
}

/// Why the learner's moments do not explain the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mistake {
    /// These two are at the same moment, and their order matters.
    Tie(usize, usize),
    /// This get would return another value.
    WrongValue { get: usize, value: u8 },
}

pub fn find_mistake(history: &[Operation], moments: &[u64]) -> Option<Mistake> {
    let order = order(moments);
    let is_put = |at: usize| matches!(history[at].call, Call::Put(_));
    let is_tie = |pair: &&[usize]| {
        moments[pair[0]] == moments[pair[1]] && (is_put(pair[0]) || is_put(pair[1]))
    };
    if let Some(pair) = order.windows(2).find(is_tie) {
        return Some(Mistake::Tie(pair[0], pair[1]));
    }
    let mut value = 0;
    order.into_iter().find_map(|at| match history[at].call {
        Call::Put(written) => {
            value = written;
            None
        }
        Call::Get(read) => (read != value).then_some(Mistake::WrongValue { get: at, value }),
    })
}

impl Mistake {
    pub fn operations(self) -> Vec<usize> {
        match self {
            Mistake::Tie(one, other) => vec![one, other],
            Mistake::WrongValue { get, .. } => vec![get],
        }
    }

    pub fn explain(self, history: &[Operation], language: &Language) -> String {
        match self {
            Mistake::Tie(one, other) => language.fill(
                "\u{2018}{0}\u{2019} and \u{2018}{1}\u{2019} are at the same moment. Move one of them.",
                &[&history[one].name(), &history[other].name()],
            ),
            Mistake::WrongValue { get, value } => language.fill(
                "In your order, the key has the value {1} at the moment of \u{2018}{0}\u{2019}.",
                &[&history[get].name(), &value],
            ),
        }
    }
}

/// Moments that explain the history, if the learner's markers can express any.
pub fn find_moments(history: &[Operation]) -> Option<Vec<u64>> {
    fn place(history: &[Operation], moments: &mut [u64], after: u64, value: u8) -> bool {
        let open: Vec<usize> = (0..history.len()).filter(|at| moments[*at] == 0).collect();
        open.is_empty()
            || open.into_iter().any(|at| {
                let slots = history[at].slots();
                let slot = (after + 1).max(*slots.start());
                let next = Register.step(&value, &history[at].call, None).pop();
                moments[at] = slot;
                let fits = slot <= *slots.end()
                    && next.is_some_and(|value| place(history, moments, slot, value));
                moments[at] = if fits { slot } else { 0 };
                fits
            })
    }
    let mut moments = vec![0; history.len()];
    place(history, &mut moments, 0, 0).then_some(moments)
}

/// A smallest set of operations that have no valid order, and the reason.
pub fn explain_violation(history: &[Operation], language: &Language) -> (Vec<usize>, String) {
    let select = |kept: &[usize]| kept.iter().map(|at| history[*at]).collect::<Vec<_>>();
    let subsets = (1u32..1 << history.len())
        .map(|mask| (0..history.len()).filter(|at| mask >> at & 1 == 1).collect::<Vec<_>>());
    // Without the put of its value, any get would be a violation.
    let has_sources = |part: &[Operation]| {
        part.iter().all(|it| match it.call {
            Call::Get(value) if value > 0 => part.iter().any(|it| it.call == Call::Put(value)),
            _ => true,
        })
    };
    let conflicts = subsets.filter(|it| has_sources(&select(it)) && !is_linearizable(&select(it)));
    let conflict = conflicts.min_by_key(Vec::len).unwrap_or_default();
    let reason = describe_conflict(&select(&conflict), language);
    (conflict, reason)
}

fn describe_conflict(conflict: &[Operation], language: &Language) -> String {
    let put_of = |value| conflict.iter().find(|it| it.call == Call::Put(value));
    let describe = |get: &Operation| {
        let Call::Get(value) = get.call else { return None };
        let source = put_of(value);
        if let Some(put) = source.filter(|put| get.precedes(put)) {
            return Some(language.fill(
                "\u{2018}{0}\u{2019} ended before \u{2018}{1}\u{2019} began, so it cannot have seen that value.",
                &[&get.name(), &put.name()],
            ));
        }
        let overwrites = |other: &&Operation| {
            let (Call::Put(newer) | Call::Get(newer)) = other.call;
            let is_later =
                put_of(newer).is_some_and(|put| source.is_none_or(|it| it.precedes(put)));
            newer != value && is_later && other.precedes(get)
        };
        let witness = conflict.iter().find(overwrites)?;
        Some(language.fill(
            "\u{2018}{0}\u{2019} is a stale read. It began after \u{2018}{1}\u{2019} had ended, and by then {2} was overwritten.",
            &[&get.name(), &witness.name(), &value],
        ))
    };
    conflict.iter().find_map(describe).unwrap_or_else(|| {
        language.say("The marked gets disagree about the order of the marked puts. Each order contradicts one of them.").into()
    })
}

/// The history for a seed. About half are linearizable, and none with the markers where they start.
pub fn generate(seed: u64) -> Vec<Operation> {
    let mut random = SplitMix64(seed);
    let is_valid = random.below(2) == 0;
    loop {
        let history = random_history(&mut random);
        let is_get = |it: &&Operation| matches!(it.call, Call::Get(_));
        let gets = history.iter().filter(is_get).count();
        let is_suitable = if is_valid {
            let mistake = find_mistake(&history, &initial_moments(&history));
            matches!(mistake, Some(Mistake::WrongValue { .. })) && find_moments(&history).is_some()
        } else {
            // A single wrong answer is harder to spot than several.
            let without = |at| [&history[..at], &history[at + 1..]].concat();
            !is_linearizable(&history) && (0..history.len()).any(|at| is_linearizable(&without(at)))
        };
        if is_suitable && gets >= 2 && history.len() - gets >= 2 {
            return history;
        }
    }
}

/// The first seed from `start` on whose history is hard enough after so many right answers. Whether it
/// is linearizable stays a matter of chance.
pub fn next_seed(start: u64, right: u32) -> u64 {
    let is_valid = is_linearizable(&generate(start));
    let fits = |seed: &u64| {
        let history = generate(*seed);
        is_linearizable(&history) == is_valid && difficulty(&history) >= right.div_ceil(2).min(2)
    };
    (start..).find(fits).unwrap_or(start)
}

/// 0 if a get ends before its put begins, 2 if gets of different values must be compared, and else 1.
fn difficulty(history: &[Operation]) -> u32 {
    let (conflict, _) = explain_violation(history, &Language::default());
    let part = if conflict.is_empty() {
        history.to_vec()
    } else {
        conflict.iter().map(|at| history[*at]).collect()
    };
    let reads = || {
        part.iter()
            .filter_map(|it| if let Call::Get(value) = it.call { Some((it, value)) } else { None })
    };
    if reads().any(|(get, value)| {
        part.iter().any(|put| put.call == Call::Put(value) && get.precedes(put))
    }) {
        return 0;
    }
    1 + u32::from(reads().any(|one| reads().any(|other| 0 < one.1 && one.1 < other.1)))
}

/// One or two operations for each client. Puts have distinct values.
fn random_history(random: &mut SplitMix64) -> Vec<Operation> {
    let mut history = Vec::new();
    for client in 0..CLIENTS {
        let mut start_tick = random.below(4);
        for _ in 0..2 {
            let end_tick = start_tick + 3 + random.below(4);
            let is_put = random.below(2) == 0;
            let has_timed_out = is_put && random.below(10) == 0;
            if end_tick <= TICKS {
                let call = if is_put { Call::Put(0) } else { Call::Get(0) };
                let end_tick = (!has_timed_out).then_some(end_tick);
                history.push(Operation { client, call, start_tick, end_tick });
            }
            start_tick = if has_timed_out { TICKS } else { end_tick + 1 + random.below(2) };
        }
    }
    history.sort_by_key(|it| it.start_tick);
    let puts = history.iter().filter(|it| it.call == Call::Put(0)).count() as u64;
    let mut values = 1..;
    for operation in &mut history {
        operation.call = match operation.call {
            Call::Put(_) => Call::Put(values.next().unwrap_or_default()),
            Call::Get(_) => Call::Get(random.below(puts + 1) as u8),
        };
    }
    history
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_history_has_either_moments_that_pass_or_a_small_conflict() {
        let mut valid = 0;
        for seed in 0..500 {
            let history = generate(seed);
            assert!(find_mistake(&history, &initial_moments(&history)).is_some(), "seed {seed}");
            let moments = find_moments(&history);
            assert_eq!(moments.is_some(), is_linearizable(&history), "seed {seed}");
            if let Some(moments) = moments {
                assert_eq!(find_mistake(&history, &moments), None, "seed {seed}");
                assert!(history.iter().zip(&moments).all(|(it, slot)| it.slots().contains(slot)));
                valid += 1;
            } else {
                let (conflict, _) = explain_violation(&history, &Language::default());
                assert!((2..=history.len()).contains(&conflict.len()), "seed {seed}");
            }
        }
        assert!((200..300).contains(&valid), "{valid} are linearizable");
    }

    #[test]
    fn after_three_right_answers_every_violation_has_readers_that_disagree() {
        let histories = (0..20).map(|start| generate(next_seed(start * 1000, 3)));
        let invalid = Vec::from_iter(histories.filter(|it| !is_linearizable(it)));
        assert!((5..=15).contains(&invalid.len()));
        for history in invalid {
            let (conflict, _) = explain_violation(&history, &Language::default());
            let gets = conflict.iter().filter(|at| matches!(history[**at].call, Call::Get(1..)));
            assert!(gets.count() >= 2, "{history:?}");
        }
    }

    #[test]
    fn a_violation_is_explained_by_its_kind() {
        let explain = |operations: &[(Call, u64, u64)]| {
            let operation = |(client, &(call, start_tick, end)): (usize, &(Call, u64, u64))| {
                Operation { client, call, start_tick, end_tick: Some(end) }
            };
            let history: Vec<_> = operations.iter().enumerate().map(operation).collect();
            let (conflict, text) = explain_violation(&history, &Language::default());
            (conflict, text.replace('\u{a0}', " "))
        };
        let (conflict, text) = explain(&[(Call::Get(1), 0, 2), (Call::Put(1), 3, 5)]);
        assert!(conflict == [0, 1] && text.contains("ended before ‘B: put 1’ began"), "{text}");
        let (conflict, text) =
            explain(&[(Call::Put(1), 0, 12), (Call::Get(1), 1, 3), (Call::Get(0), 4, 6)]);
        assert_eq!(conflict, [0, 1, 2]);
        assert!(text.starts_with("‘C: get → 0’ is a stale read. It began after ‘B: get → 1’"));
        let puts = [(Call::Put(1), 0, 4), (Call::Put(2), 0, 4)];
        let (_, text) = explain(&[puts[0], puts[1], (Call::Get(1), 5, 7), (Call::Get(2), 8, 9)]);
        assert!(text.starts_with("The marked gets disagree"), "{text}");
    }
}

//! Random walks through the real page, which stray where the other tests follow the intended ways.
//!
//! A seed chooses the start and the [`Action`]s, and [`checks`] has what must hold after each. The page
//! runs in real time, so a seed does not repeat a walk exactly. A failure therefore prints its actions,
//! as few as still fail, in the form that `ETCD_LAB_WALK` replays.

mod action;
mod checks;
mod choose;
mod returning;
mod walker;

use std::panic::{AssertUnwindSafe, catch_unwind};

use primitives::SplitMix64;
use test_support::{sample, sampling_step};

use action::Action;
use checks::{Fault, FaultKind};
use walker::Walker;

/// A file with one action in each line.
const REPLAY_VARIABLE: &str = "ETCD_LAB_WALK";
/// Seeds such as `1..20`, for walks of the full length.
const SEEDS_VARIABLE: &str = "ETCD_LAB_WALK_SEEDS";
/// How many replays may be spent on shortening a failed walk.
const SHRINK_VARIABLE: &str = "ETCD_LAB_WALK_SHRINKS";

const WALKS: u64 = 200;
const SAMPLING_STEP: usize = 100;
const ACTIONS: usize = 60;
/// A short walk is the beginning of its seed's long one.
const SHORT_ACTIONS: usize = 12;
const SHRINK_REPLAYS: usize = 12;

/// Performs actions until `next` has no more. Returns them, with the fault that the last one met.
fn walk(mut next: impl FnMut(&Walker, usize) -> Option<Action>) -> (Vec<Action>, Option<Fault>) {
    let mut actions = Vec::new();
    let outcome = catch_unwind(AssertUnwindSafe(|| {
        let mut walker = Walker::new();
        while let Some(action) = next(&walker, actions.len()) {
            actions.push(action.clone());
            walker.step(&action)?;
        }
        Ok(())
    }));

    // The fixture panics if the page hangs or crashes, and has printed why.
    let stuck = || Err(Fault { kind: FaultKind::Stuck, text: "the page does not answer".into() });
    (actions, outcome.unwrap_or_else(|_| stuck()).err())
}

fn replay(actions: &[Action]) -> (Vec<Action>, Option<Fault>) {
    walk(|_, at| actions.get(at).cloned())
}

/// Leaves out ever smaller parts of a list, after its first item, as long as it still fails. `fails`
/// returns the items up to the failure.
fn shrink<T: Clone>(
    mut items: Vec<T>,
    replays: usize,
    fails: impl Fn(&[T]) -> Option<Vec<T>>,
) -> Vec<T> {
    let mut size = items.len() / 2;
    let mut at = 1;
    for _ in 0..replays {
        if at + 1 >= items.len() {
            (size, at) = (size / 2, 1);
        }
        if size == 0 || items.len() <= 2 {
            break;
        }
        // The last item is the one that fails.
        let end = (at + size).min(items.len() - 1);
        match fails(&[&items[..at], &items[end..]].concat()) {
            Some(shorter) => items = shorter,
            None => at = end,
        }
    }
    items
}

fn describe(actions: &[Action], fault: &Fault) -> String {
    let lines = String::from_iter(actions.iter().map(|action| format!("{action}\n")));
    format!(
        "{:?}: {}\nTo replay it, name a file with these lines in {REPLAY_VARIABLE}:\n{lines}",
        fault.kind, fault.text
    )
}

#[test]
fn random_walks_lose_nothing() {
    if let Some(path) = std::env::var_os(REPLAY_VARIABLE) {
        let text = std::fs::read_to_string(path).expect("a file of actions");
        let (actions, fault) = replay(&Vec::from_iter(text.lines().map(Action::parse)));
        if let Some(fault) = fault {
            panic!("{}", describe(&actions, &fault));
        }
        return;
    }

    let number = |text: &str| text.parse::<u64>().expect("a number");
    let (seeds, length) = match std::env::var(SEEDS_VARIABLE) {
        Ok(range) => {
            let (first, last) = range.split_once("..").unwrap_or((&range, &range));
            (Vec::from_iter(number(first)..=number(last)), ACTIONS)
        }
        Err(_) if sampling_step(SAMPLING_STEP) == 1 => (Vec::from_iter(1..=WALKS), ACTIONS),
        Err(_) => (sample(1..=WALKS, SAMPLING_STEP), SHORT_ACTIONS),
    };
    let replays = std::env::var(SHRINK_VARIABLE).map_or(SHRINK_REPLAYS, |it| number(&it) as usize);

    let mut failed = Vec::new();
    for seed in seeds {
        let mut random = SplitMix64(seed);
        let (actions, fault) = walk(|walker, at| match at {
            0 => Some(choose::start(seed, &mut random)),
            _ => (at <= length).then(|| choose::next(walker.sight(), at, &mut random)),
        });
        let Some(fault) = fault else {
            println!("walk {seed} passed: {}", actions[0]);
            continue;
        };
        let actions = shrink(actions, replays, |actions| {
            let (actions, again) = replay(actions);
            again.is_some_and(|it| it.kind == fault.kind).then_some(actions)
        });
        println!("walk {seed} failed. {}", describe(&actions, &fault));
        failed.push(seed);
    }
    assert!(failed.is_empty(), "these walks failed: {failed:?}");
}

#[test]
fn a_failure_shrinks_to_the_items_that_cause_it() {
    let fails =
        |items: &[u32]| [0, 7, 23, 39].iter().all(|it| items.contains(it)).then(|| items.to_vec());
    assert_eq!(shrink(Vec::from_iter(0..40), 100, fails), [0, 7, 23, 39]);
}

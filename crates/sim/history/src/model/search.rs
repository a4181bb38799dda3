//! Adapts the model to the linearizability search, with and without requests of unknown outcome.

use super::{NoHistory, State, compare_responses};
use crate::linearizable::Model;
use crate::request::{Request, Response};

/// Every request happened. Answers to ranges at revisions before the current one are not judged,
/// but for their header's revision.
#[derive(Clone, Copy, Debug, Default)]
pub struct DeterministicModel;

impl Model for DeterministicModel {
    type State = State;
    type Input = Request;
    type Output = Response;
    /// Revisions tie all keys together.
    type Key = ();

    fn initial(&self) -> State {
        State::new()
    }

    fn key(&self, _: &Request) {}

    fn step(&self, state: &State, request: &Request, seen: Option<&Response>) -> Vec<State> {
        let mut next = state.clone();
        let (due, _) = next.apply(request, &NoHistory);
        match seen {
            Some(seen) if compare_responses(request, &due, seen).is_err() => vec![],
            _ => vec![next],
        }
    }
}

/// A request without an answer may have happened at that moment, or never.
#[derive(Clone, Copy, Debug, Default)]
pub struct NonDeterministicModel;

impl Model for NonDeterministicModel {
    type State = State;
    type Input = Request;
    type Output = Response;
    type Key = ();

    fn initial(&self) -> State {
        State::new()
    }

    fn key(&self, _: &Request) {}

    fn step(&self, state: &State, request: &Request, seen: Option<&Response>) -> Vec<State> {
        let mut next = DeterministicModel.step(state, request, seen);
        if seen.is_none() {
            next.push(state.clone());
        }
        next
    }
}

//! Counts what a step's terms match on one machine, as it happens.
//!
//! A step can last for any number of requests, programs and watch events. A machine remembers only
//! the latest ones, so these counts keep the verdicts exact in bounded memory.

use host_query::{ClientEvent, ClientTally};

use crate::StepEvaluator;
use crate::terms::{Call, Function};

/// The default counts nothing.
#[derive(Clone, Default)]
pub struct Tallies {
    clients: Vec<(Call, Option<ClientTally>)>,
    /// The matches of `ran`, `told` and `events` in what the machine has forgotten.
    forgotten: Vec<(Call, usize)>,
}

impl Tallies {
    pub fn new(step: &StepEvaluator) -> Tallies {
        let mut tallies = Tallies::default();
        let mut terms = Vec::new();
        step.visit_calls(&mut |call| {
            let term = call.remote_source();
            if terms.contains(&term) {
                return;
            }
            terms.push(term);
            if call.is_about_clients() {
                tallies.clients.push((call.clone(), None));
            } else if matches!(call.function, Function::Ran | Function::Told | Function::Events) {
                tallies.forgotten.push((call.clone(), 0));
            }
        });
        tallies
    }

    pub fn counts_client_events(&self) -> bool {
        !self.clients.is_empty()
    }

    pub fn add_client_event(&mut self, event: &ClientEvent) {
        for (call, tally) in self.clients.iter_mut().filter(|it| it.0.matches_event(event)) {
            let tally = tally.get_or_insert_with(|| ClientTally {
                term: call.remote_source(),
                count: 0,
                first_us: event.time_us,
                last: event.clone(),
            });
            tally.count += 1;
            // Events are added as they end, which need not be in the order in which they began.
            tally.first_us = tally.first_us.min(event.time_us);
            if event.time_us >= tally.last.time_us {
                tally.last.clone_from(event);
            }
        }
    }

    pub fn into_client_tallies(self) -> Vec<ClientTally> {
        self.clients.into_iter().filter_map(|(_, tally)| tally).collect()
    }

    pub fn forget_exit(&mut self, line: &str, status: i32) {
        self.count(Function::Ran, |call, _| call.matches_exit(line, status));
    }

    /// `text` is called only while a term still looks for a match.
    pub fn forget_output(&mut self, text: impl Fn() -> String) {
        self.count(Function::Told, |call, count| count == 0 && call.matches(&text()));
    }

    pub fn forget_event(&mut self, key: &[u8]) {
        self.count(Function::Events, |call, _| key.starts_with(call.arg(0).as_bytes()));
    }

    fn count(&mut self, function: Function, matches: impl Fn(&Call, usize) -> bool) {
        for (call, count) in self.forgotten.iter_mut().filter(|it| it.0.function == function) {
            *count += usize::from(matches(call, *count));
        }
    }

    /// The answer to [`HostState::forgotten_matches`](crate::HostState::forgotten_matches).
    pub fn forgotten_matches(&self, term: &str) -> usize {
        let found = self.forgotten.iter().find(|(call, _)| call.remote_source() == term);
        found.map_or(0, |(_, count)| *count)
    }
}

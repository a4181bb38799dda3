//! Records program activity for the goal checks of drills and lessons: recent console output, exit
//! statuses, open watches and their events. Only the checks read it, so it cannot affect a run.
//! Whatever a log has to forget is first counted for the current step's goals ([`Tallies`]).
//!
//! Lessons only refer to watches opened by console programs. Querying the members instead would
//! cost a round trip each and add code to `lab.wasm`.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use host_query::{ClientTally, Step};
use judge::{StepEvaluator, Tallies};
use machine::StreamEvent;
use posix::{Proc, ProcessGroup};
use primitives::Micros;
use prost::Message as _;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{WatchRequest, WatchResponse};
use proto::method;
use tools::client_log::{ClientLog, LogEntry};

use crate::client_events;

/// The output is cut back to this many bytes whenever it has twice as many.
const PRINTED_BYTES_MAX: usize = 32 << 10;
/// The maximum number of events kept.
const EVENTS_MAX: usize = 1024;
/// The maximum number of exited programs kept.
const EXITS_MAX: usize = 256;
/// The maximum number of background jobs kept, and of successful programs for each.
const JOBS_MAX: usize = 32;

/// Key and range end.
type KeyRange = (Vec<u8>, Vec<u8>);

#[derive(Default)]
pub(crate) struct ActivityLog {
    inner: RefCell<Inner>,
}

#[derive(Default)]
struct Inner {
    /// Timestamped output chunks, oldest first.
    printed: VecDeque<(Micros, Vec<u8>)>,
    printed_bytes: usize,
    /// The command line and status of each program that exited by itself.
    exits: VecDeque<(Micros, String, i32)>,
    /// The successful programs of each background job, by the job's first pid. They are kept apart
    /// so that a busy service does not displace a rare job.
    jobs: BTreeMap<u32, VecDeque<(Micros, String)>>,
    /// Keyed by call ID.
    streams: BTreeMap<u64, Watchers>,
    events: VecDeque<(Micros, Vec<u8>)>,
    counted: CountedStep,
}

/// The step whose goals the machine counts for.
#[derive(Clone, Default)]
struct CountedStep {
    since_us: Micros,
    tallies: Tallies,
}

impl CountedStep {
    fn add_client_entry(&mut self, entry: &LogEntry) {
        if self.tallies.counts_client_events()
            && entry.time_us() >= self.since_us
            && let Some(event) = client_events::describe(entry)
        {
            self.tallies.add_client_event(&event);
        }
    }
}

/// The watchers of one stream.
#[derive(Default)]
struct Watchers {
    /// Pending create requests. Responses arrive in the same order.
    pending: VecDeque<KeyRange>,
    open: BTreeMap<i64, KeyRange>,
}

impl ActivityLog {
    pub(crate) fn begin_step(&self, step: &Step, now_us: Micros) {
        let tallies = StepEvaluator::new(step).map(|it| Tallies::new(&it)).unwrap_or_default();
        self.inner.borrow_mut().counted = CountedStep { since_us: now_us, tallies };
    }

    /// The counts of the step's requests and commands, including those that have not ended.
    pub(crate) fn client_tallies(&self, log: &ClientLog) -> Vec<ClientTally> {
        let mut so_far = self.inner.borrow().counted.clone();
        log.open.borrow().iter().for_each(|entry| so_far.add_client_entry(entry));
        so_far.tallies.into_client_tallies()
    }

    pub(crate) fn count_finished_clients(&self, log: &ClientLog) {
        log.close_finished(|entry| self.inner.borrow_mut().counted.add_client_entry(entry));
    }

    /// Takes over the counts of a machine that is lost, since its requests have still happened.
    pub(crate) fn continue_counts(&self, lost: &ActivityLog, log: &ClientLog) {
        let mut counted = std::mem::take(&mut lost.inner.borrow_mut().counted);
        log.open.borrow().iter().for_each(|entry| counted.add_client_entry(entry));
        self.inner.borrow_mut().counted = counted;
    }

    pub(crate) fn forgotten_matches(&self, term: &str, since_us: Micros) -> usize {
        let counted = &self.inner.borrow().counted;
        if counted.since_us == since_us { counted.tallies.forgotten_matches(term) } else { 0 }
    }

    pub(crate) fn record_output(&self, now: Micros, bytes: &[u8]) {
        let Inner { printed, printed_bytes, counted, .. } = &mut *self.inner.borrow_mut();
        printed.push_back((now, bytes.to_vec()));
        *printed_bytes += bytes.len();
        if *printed_bytes <= 2 * PRINTED_BYTES_MAX {
            return;
        }
        counted.tallies.forget_output(|| text_since(printed, counted.since_us));
        while let Some((time, old)) = printed.pop_front() {
            *printed_bytes -= old.len();
            if let Some(room) = PRINTED_BYTES_MAX.checked_sub(*printed_bytes) {
                let kept = old[old.len().saturating_sub(room)..].to_vec();
                *printed_bytes += kept.len();
                return printed.push_front((time, kept));
            }
        }
    }

    pub(crate) fn record_exit(&self, now: Micros, proc: &Proc, status: i32) {
        let inner = &mut *self.inner.borrow_mut();
        let line = proc.command_line();
        if let (ProcessGroup::Job(pid), 0) = (proc.group(), status) {
            let runs = inner.jobs.entry(pid).or_default();
            runs.push_back((now, line.clone()));
            if runs.len() > JOBS_MAX {
                runs.pop_front();
            }
            if inner.jobs.len() > JOBS_MAX {
                let oldest = inner.jobs.iter().min_by_key(|(_, runs)| runs.back().map(|it| it.0));
                let oldest = oldest.map_or(pid, |(pid, _)| *pid);
                inner.jobs.remove(&oldest);
            }
        }
        if inner.exits.len() >= EXITS_MAX
            && let Some((time, line, status)) = inner.exits.pop_front()
            && time > inner.counted.since_us
        {
            inner.counted.tallies.forget_exit(&line, status);
        }
        inner.exits.push_back((now, line, status));
    }

    /// The time and the job of each retained success of a matching background program, oldest first.
    pub(crate) fn job_runs(&self, matches: &dyn Fn(&str) -> bool) -> Vec<(Micros, u32)> {
        let mut found = Vec::new();
        for (pid, runs) in &self.inner.borrow().jobs {
            found.extend(
                runs.iter().filter(|(_, line)| matches(line)).map(|(time, _)| (*time, *pid)),
            );
        }
        found.sort_unstable();
        found
    }

    /// Records traffic on the stream `call`.
    pub(crate) fn record_traffic(&self, now: Micros, call: u64, traffic: StreamEvent<'_>) {
        let inner = &mut *self.inner.borrow_mut();
        match traffic {
            StreamEvent::Opened(method::watch::WATCH) => {
                inner.streams.insert(call, Watchers::default());
            }
            StreamEvent::Opened(_) => {}
            StreamEvent::Sent(message) => inner.record_watch_request(call, message),
            StreamEvent::Received(message) => inner.record_watch_response(now, call, message),
            StreamEvent::Closed => {
                inner.streams.remove(&call);
            }
        }
    }

    /// The retained output after `since_us`.
    pub(crate) fn output_since(&self, since_us: Micros) -> String {
        text_since(&self.inner.borrow().printed, since_us)
    }

    /// The retained program exits after `since_us`.
    pub(crate) fn exits_since(&self, since_us: Micros) -> Vec<(String, i32)> {
        let inner = self.inner.borrow();
        let since = inner.exits.iter().filter(|(time, ..)| *time > since_us);
        since.map(|(_, words, status)| (words.clone(), *status)).collect()
    }

    /// The key ranges being watched.
    pub(crate) fn watched_ranges(&self) -> Vec<KeyRange> {
        let inner = self.inner.borrow();
        inner.streams.values().flat_map(|stream| stream.open.values().cloned()).collect()
    }

    /// The keys of the retained events after `since_us`.
    pub(crate) fn event_keys_since(&self, since_us: Micros) -> Vec<Vec<u8>> {
        let inner = self.inner.borrow();
        let since = inner.events.iter().filter(|(time, _)| *time > since_us);
        since.map(|(_, key)| key.clone()).collect()
    }
}

fn text_since(printed: &VecDeque<(Micros, Vec<u8>)>, since_us: Micros) -> String {
    let pieces = printed.iter().filter(|(time, _)| *time > since_us);
    let bytes: Vec<u8> = pieces.flat_map(|(_, bytes)| bytes.iter().copied()).collect();
    String::from_utf8_lossy(&bytes).into_owned()
}

impl Inner {
    fn record_watch_request(&mut self, call: u64, message: &Bytes) {
        let Some(watchers) = self.streams.get_mut(&call) else { return };
        let request = WatchRequest::decode(message.clone()).unwrap_or_default();
        if let Some(RequestUnion::CreateRequest(create)) = request.request_union {
            watchers.pending.push_back((create.key.to_vec(), create.range_end.to_vec()));
        }
    }

    fn record_watch_response(&mut self, now: Micros, call: u64, message: &Bytes) {
        let Some(watchers) = self.streams.get_mut(&call) else { return };
        let Ok(response) = WatchResponse::decode(message.clone()) else { return };
        if response.created
            && let Some(range) = watchers.pending.pop_front()
        {
            watchers.open.insert(response.watch_id, range);
        }
        if response.canceled {
            watchers.open.remove(&response.watch_id);
        }
        for key in response.events.into_iter().filter_map(|event| event.kv).map(|kv| kv.key) {
            if self.events.len() >= EVENTS_MAX
                && let Some((time, key)) = self.events.pop_front()
                && time > self.counted.since_us
            {
                self.counted.tallies.forget_event(&key);
            }
            self.events.push_back((now, key.to_vec()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_end_of_the_output_is_kept() {
        let activity = ActivityLog::default();
        activity.record_output(5, b"before");
        activity.record_output(6, &[b'x'; PRINTED_BYTES_MAX * 2]);
        activity.record_output(7, b"after");
        assert!(activity.output_since(0).len() <= PRINTED_BYTES_MAX + "after".len());
        assert_eq!(activity.output_since(6), "after");
        assert!(!activity.output_since(0).contains("before"));
    }
}

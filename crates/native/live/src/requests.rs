//! The log of the real clients' requests, for `ctl requests` and the page.

use std::collections::VecDeque;

use primitives::Micros;
use serde_json::{Value, json};
use timeline::requests::{Query, Request};

/// The newest requests that are kept, and those that the page shows at once.
const KEPT_MAX: usize = 10_000;
const SHOWN_MAX: usize = 100;

#[derive(Default)]
pub(crate) struct RequestLog {
    pub(crate) kept: VecDeque<Request>,
    pub(crate) total: u64,
}

impl RequestLog {
    /// Returns the request's id.
    pub(crate) fn add(&mut self, request: Request) -> u64 {
        if self.kept.len() == KEPT_MAX {
            self.kept.pop_front();
        }
        self.total += 1;
        self.kept.push_back(Request { id: self.total, ..request });
        self.total
    }

    pub(crate) fn get_mut(&mut self, id: u64) -> Option<&mut Request> {
        let at = id.checked_sub(self.kept.front()?.id)?;
        self.kept.get_mut(at as usize)
    }

    /// An injected error stays, because it is the cause of whatever follows.
    pub(crate) fn finish(&mut self, id: u64, now: Micros, error: &str) {
        let Some(request) = self.get_mut(id) else { return };
        request.duration_us = Some(now - request.sent_us);
        if !request.is_injected {
            request.error = crate::messages::printable(error.as_bytes());
        }
    }

    pub(crate) fn search(&self, query: &Query) -> Vec<Request> {
        let words: Vec<String> = query.search.split_whitespace().map(str::to_lowercase).collect();
        let matches = |it: &&Request| {
            let has = |word: &String| {
                let texts = [&it.client, &it.method, &it.subject(), &it.member, &it.error];
                texts.iter().any(|text| text.to_lowercase().contains(word))
            };
            !(query.errors_only && it.error.is_empty()) && words.iter().all(has)
        };
        self.kept.iter().rev().filter(matches).take(SHOWN_MAX).cloned().collect()
    }
}

pub(crate) fn to_json(request: &Request, epoch_us: Micros) -> Value {
    let optional = |text: &String| json!(Some(text).filter(|text| !text.is_empty()));
    json!({
        "id": request.id,
        "time": golang::time::format_iso8601_ms(epoch_us + request.sent_us),
        "client": request.client,
        "method": request.method,
        "key": optional(&request.key),
        "range_end": optional(&request.range_end),
        "lease": (request.lease != 0).then(|| format!("{:016x}", request.lease)),
        "member": request.member,
        "duration_ms": request.duration_us.map(|us| us as f64 / 1000.0),
        "error": optional(&request.error),
        "injected": request.is_injected,
    })
}

pub(crate) fn to_table<'r>(requests: impl Iterator<Item = &'r Request>) -> String {
    let mut rows =
        vec![["CLIENT", "METHOD", "KEY", "MEMBER", "DURATION", "RESULT"].map(String::from)];
    rows.extend(requests.map(|it| {
        let duration = it.duration_us.map_or("-".into(), |us| format!("{}ms", us / 1000));
        let result = match it.duration_us {
            _ if it.is_injected => format!("{} (injected)", it.error),
            None => "in progress".into(),
            Some(_) if it.error.is_empty() => "OK".into(),
            Some(_) => it.error.clone(),
        };
        [it.client.clone(), it.method.clone(), it.subject(), it.member.clone(), duration, result]
    }));
    let widths: [usize; 5] = std::array::from_fn(|at| {
        rows.iter().map(|row| row[at].chars().count().min(40)).max().unwrap_or(0)
    });
    let line = |row: &[String; 6]| {
        let cells = row.iter().zip(widths).map(|(cell, width)| format!("{cell:width$}  "));
        cells.chain([format!("{}\n", row[5])]).collect::<String>()
    };
    rows.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_keeps_the_newest_requests_and_ignores_the_end_of_an_older_one() {
        let mut log = RequestLog::default();
        let ids: Vec<u64> = (0..=KEPT_MAX).map(|_| log.add(Request::default())).collect();
        log.finish(ids[0], 5, "forgotten");
        log.finish(ids[1], 7, "No leader");
        assert_eq!(log.kept.len(), KEPT_MAX);
        assert_eq!(log.search(&Query::default()).len(), SHOWN_MAX);
        for (search, errors_only) in [("", true), ("LEADER no", false)] {
            let found = log.search(&Query { search: search.into(), errors_only });
            assert_eq!(
                Vec::from_iter(found.iter().map(|it| (it.id, it.duration_us))),
                [(2, Some(7))]
            );
        }
    }
}

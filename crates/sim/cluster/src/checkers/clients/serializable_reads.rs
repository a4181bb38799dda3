//! A serializable read may be stale, but must return the true contents of the revision that it
//! claims ([`history::serializable`]).

use history::request::{Op, Request};
use history::revisions::Replay;
use history::serializable::{ReadVerdict, Violation, validate};

use super::{CheckedCounts, Property, PropertyEvent, wire};
use crate::Micros;

#[derive(Default)]
pub(super) struct SerializableReads {}

impl Property for SerializableReads {
    fn name(&self) -> &'static str {
        "serializable reads"
    }

    fn observe(&mut self, _: Micros, replay: &Replay, event: &PropertyEvent<'_>) -> Vec<String> {
        let PropertyEvent::Answered(call, Ok(bytes)) = event else { return Vec::new() };
        let Some(request @ Request::Kv(Op::Range(range))) = &call.request else {
            return Vec::new();
        };
        if !range.serializable {
            return Vec::new();
        }
        let Some(response) = wire::decode_response(request, bytes) else { return Vec::new() };
        match validate(replay, range, response.revision, &response.answer) {
            ReadVerdict::Valid | ReadVerdict::Unchecked => Vec::new(),
            ReadVerdict::Invalid(Violation::ResponseNotMatched(event)) => {
                vec![format!("op {} ({request}) {event}", call.op)]
            }
            ReadVerdict::Invalid(Violation::FutureRevisionAnswered { revision }) => {
                vec![format!(
                    "op {} ({request}) shows revision {revision} before its time",
                    call.op
                )]
            }
        }
    }

    fn add_counts(&self, _: &mut CheckedCounts) {}
}

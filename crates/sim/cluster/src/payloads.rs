//! Transfers a batch's results from a member's instance: the outputs without their byte payloads,
//! followed by the payloads.
//!
//! The reader slices the payloads out without copying. A slice keeps the whole buffer alive, but
//! only until the message is delivered or the write completes, a few windows later. The exception
//! is a large append, which the disk keeps, so it is copied.

use bytes::Bytes;
use member::{DiskOp, Effect, Output};

use crate::TurnResult;

/// Takes the bytes out of the turns' outputs, in order.
pub fn take_payloads(done: &mut [TurnResult]) -> Vec<Bytes> {
    let mut parts = Vec::new();
    for_each_payload(done, |part| parts.push(std::mem::take(part)));
    parts
}

/// Puts the payloads back into the outputs. `rest` holds them consecutively, with the given sizes.
///
/// # Errors
/// If the sizes do not add up to the length of `rest`.
pub fn restore_payloads(
    done: &mut [TurnResult],
    sizes: &[usize],
    mut rest: Bytes,
) -> Result<(), String> {
    if sizes.iter().sum::<usize>() != rest.len() {
        return Err("parts are missing".into());
    }
    let mut sizes = sizes.iter();
    for_each_payload(done, |part| *part = rest.split_to(sizes.next().copied().unwrap_or(0)));
    for output in outputs(done) {
        let Output::Disk { ops, .. } = output else { continue };
        for op in ops {
            if let DiskOp::Append { bytes, .. } = op
                && bytes.len() >= member::SHARED_BYTES_MIN
            {
                *bytes = Bytes::copy_from_slice(bytes);
            }
        }
    }
    Ok(())
}

fn outputs(done: &mut [TurnResult]) -> impl Iterator<Item = &mut Output> {
    done.iter_mut().flat_map(|turn| &mut turn.effects).filter_map(Effect::output_mut)
}

fn for_each_payload(done: &mut [TurnResult], mut take: impl FnMut(&mut Bytes)) {
    for output in outputs(done) {
        match output {
            Output::Peer { bytes, .. } => take(bytes),
            Output::Message { message, .. } => take(message),
            Output::Reply { result: Ok(reply), .. } => take(reply),
            Output::Disk { ops, .. } => {
                ops.iter_mut().filter_map(disk_op_payload).for_each(&mut take)
            }
            _ => {}
        }
    }
}

fn disk_op_payload(disk_op: &mut DiskOp) -> Option<&mut Bytes> {
    match disk_op {
        DiskOp::Append { bytes, .. }
        | DiskOp::Replace { bytes, .. }
        | DiskOp::ReplaceAround { bytes, .. } => Some(bytes),
        DiskOp::Sync { .. }
        | DiskOp::Truncate { .. }
        | DiskOp::Rename { .. }
        | DiskOp::Remove { .. } => None,
    }
}

#[cfg(test)]
mod tests {
    use proto::{Code, Status};

    use super::*;

    #[test]
    fn output_payloads_round_trip() {
        let path = || "member/wal/0.wal".to_string();
        let ops = vec![
            DiskOp::Append { path: path(), bytes: "entry".into() },
            DiskOp::Sync { path: path() },
            DiskOp::Replace { path: path(), bytes: Bytes::new() },
            DiskOp::ReplaceAround { path: path(), kept: 3..9, bytes: "pages".into() },
        ];
        let outputs = vec![
            Output::Peer { to: 7, bytes: "append".into(), label: Default::default() },
            Output::Reply { call: 1, result: Ok("header".into()), index: 4 },
            Output::Reply { call: 2, result: Err(Status::new(Code::Internal, "no")), index: 0 },
            Output::Disk { op: 5, ops },
        ];
        let last = vec![Output::Message { call: 3, message: "events".into() }];
        let done = [(outputs, 9), (last, 8)].map(|(outputs, digest)| TurnResult {
            effects: outputs.into_iter().map(Effect::Output).collect(),
            digest,
            decisions: Vec::new(),
        });
        let mut bare = done.clone();
        let parts = take_payloads(&mut bare);
        assert_eq!(parts, ["append", "header", "entry", "", "pages", "events"]);
        assert_ne!(bare, done);
        let sizes: Vec<usize> = parts.iter().map(Bytes::len).collect();
        let all = Bytes::from(parts.concat());
        assert!(restore_payloads(&mut bare, &sizes, all.slice(1..)).is_err());
        restore_payloads(&mut bare, &sizes, all.clone()).unwrap();
        assert_eq!(bare, done);
        let Effect::Output(Output::Peer { bytes, .. }) = &bare[0].effects[0] else {
            panic!("another order")
        };
        assert_eq!(bytes.as_ptr(), all.as_ptr(), "a copy");
    }
}

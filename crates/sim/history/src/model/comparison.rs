//! Compares an observed response with the expected one.

use crate::request::{Answer, KeyValue, Op, Order, RangeAnswer, RangeRequest, Request, Response};

/// Compares an observed response with the model's, field by field. Fields missing from the history
/// are not checked.
///
/// # Errors
/// The first difference, as the end of a sentence: "answered revision 3 where 2 was due".
pub fn compare_responses(request: &Request, due: &Response, seen: &Response) -> Result<(), String> {
    // A mismatched error is more informative than a missing revision.
    let both_failed =
        !matches!(due.answer, Answer::Error(_)) && !matches!(seen.answer, Answer::Error(_));
    if both_failed
        && let (Some(due), Some(seen)) = (due.revision, seen.revision)
        && due != seen
    {
        return Err(format!("answered revision {seen} where {due} was due"));
    }
    match request {
        Request::Kv(op) => compare_op_answers(op, &due.answer, &seen.answer),
        // If the client requested no id, the server may choose any.
        Request::LeaseGrant { id: 0 } if matches!(seen.answer, Answer::LeaseGrant { .. }) => Ok(()),
        _ => check_equal(&due.answer, &seen.answer),
    }
}

fn compare_op_answers(op: &Op, due: &Answer, seen: &Answer) -> Result<(), String> {
    match (op, due, seen) {
        (_, Answer::Any, _) => Ok(()),
        (Op::Range(range), Answer::Range(due), Answer::Range(seen)) => {
            compare_ranges(range, due, seen)
        }
        (_, Answer::Put { prev: due }, Answer::Put { prev: seen }) => match (due, seen) {
            (None, None) => Ok(()),
            (Some(due), Some(seen)) => {
                compare_kv(due, seen).map_err(|reason| format!("{reason} before it"))
            }
            (Some(due), None) => {
                Err(format!("answered no previous pair where {} was due", format_key(due)))
            }
            (None, Some(seen)) => {
                Err(format!("answered {} as it was before where nothing was due", format_key(seen)))
            }
        },
        (
            _,
            Answer::Delete { deleted: due, prev: due_prev },
            Answer::Delete { deleted: seen, prev: seen_prev },
        ) => {
            if due != seen {
                return Err(format!("answered {seen} deleted where {due} was due"));
            }
            compare_kvs(due_prev, seen_prev, compare_kv)
                .map_err(|reason| format!("{reason} before it"))
        }
        (
            Op::Txn(txn),
            Answer::Txn { succeeded: due, answers: due_answers },
            Answer::Txn { succeeded: seen, answers: seen_answers },
        ) => {
            if due != seen {
                return Err(format!("answered succeeded={seen} where {due} was due"));
            }
            let ops = if *due { &txn.success } else { &txn.failure };
            if due_answers.len() != seen_answers.len() {
                let seen = seen_answers.len();
                let due = due_answers.len();
                return Err(format!("answered {seen} operations where {due} ran"));
            }
            let both = ops.iter().zip(due_answers.iter().zip(seen_answers));
            both.into_iter().try_for_each(|(op, (due, seen))| compare_op_answers(op, due, seen))
        }
        _ => check_equal(due, seen),
    }
}

fn check_equal(due: &Answer, seen: &Answer) -> Result<(), String> {
    if due == seen || *due == Answer::Any {
        return Ok(());
    }
    Err(match (due, seen) {
        (Answer::Error(due), Answer::Error(seen)) => {
            format!("failed with {seen:?} where {due:?} was due")
        }
        (Answer::Error(due), _) => format!("succeeded where {due:?} was due"),
        (_, Answer::Error(seen)) => format!("failed with {seen:?} where success was due"),
        _ => "answered another kind of request".to_owned(),
    })
}

fn compare_ranges(
    range: &RangeRequest,
    due: &RangeAnswer,
    seen: &RangeAnswer,
) -> Result<(), String> {
    if due.count != seen.count {
        return Err(format!("counted {} keys where {} were due", seen.count, due.count));
    }
    if let (Some(due), Some(seen)) = (due.more, seen.more)
        && due != seen
    {
        return Err(format!("answered more={seen} where {due} was due"));
    }
    // etcd 3.7 answers a keys-only range from its index, which has no leases.
    let compare = |due: &KeyValue, seen: &KeyValue| match seen.lease {
        Some(0) if range.keys_only => compare_kv(due, &KeyValue { lease: None, ..seen.clone() }),
        _ => compare_kv(due, seen),
    };
    if range.order != Order::Other {
        return compare_kvs(&due.kvs, &seen.kvs, compare);
    }
    // In an unjudged order, the model gives all pairs and the limit may have cut off any.
    let limit = if range.limit > 0 { range.limit } else { i64::MAX };
    let expected = (due.kvs.len() as i64).min(limit);
    if seen.kvs.len() as i64 != expected {
        return Err(format!("answered {} pairs where {expected} were due", seen.kvs.len()));
    }
    for seen in &seen.kvs {
        let Some(due) = due.kvs.iter().find(|due| due.key == seen.key) else {
            return Err(format!("answered {}, which is not there", format_key(seen)));
        };
        compare(due, seen)?;
    }
    Ok(())
}

fn compare_kvs(
    due: &[KeyValue],
    seen: &[KeyValue],
    compare: impl Fn(&KeyValue, &KeyValue) -> Result<(), String>,
) -> Result<(), String> {
    for (due, seen) in due.iter().zip(seen) {
        compare(due, seen)?;
    }
    if due.len() != seen.len() {
        return Err(format!("answered {} pairs where {} were due", seen.len(), due.len()));
    }
    Ok(())
}

/// Checks a pair against the expected one.
pub(crate) fn compare_kv(due: &KeyValue, seen: &KeyValue) -> Result<(), String> {
    let mismatch = |mismatch: &str, due: i64, seen: i64, of: &KeyValue| {
        Err(format!("answered {mismatch} {seen} of {} where {due} was due", format_key(of)))
    };
    if due.key != seen.key {
        return Err(format!("answered {} where {} was due", format_key(seen), format_key(due)));
    }
    if due.mod_revision != seen.mod_revision {
        return mismatch("mod revision", due.mod_revision, seen.mod_revision, due);
    }
    if due.value != seen.value {
        return Err(format!("answered another value of {} than was due", format_key(due)));
    }
    for (field, due_field, seen_field) in [
        ("create revision", due.create_revision, seen.create_revision),
        ("version", due.version, seen.version),
        ("lease", due.lease, seen.lease),
    ] {
        if let (Some(due_field), Some(seen_field)) = (due_field, seen_field)
            && due_field != seen_field
        {
            return mismatch(field, due_field, seen_field, due);
        }
    }
    Ok(())
}

fn format_key(pair: &KeyValue) -> String {
    pair.key.escape_ascii().to_string()
}

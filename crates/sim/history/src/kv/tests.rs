//! Minimal histories of each kind, and the checker's memory use.

use super::*;
use crate::request::{DeleteRequest, Error, KeyValue, Op, PutRequest, RangeAnswer, RangeRequest};

fn put_response(revision: i64) -> Response {
    Response { revision: Some(revision), answer: Answer::Put { prev: None } }
}

fn range_response(revision: i64, pairs: &[(&'static str, &'static str, i64)]) -> Response {
    let kvs = pairs.iter().map(|(key, value, mod_revision)| KeyValue {
        key: (*key).into(),
        value: (*value).into(),
        mod_revision: *mod_revision,
        ..KeyValue::default()
    });
    let count = pairs.len() as i64;
    let answer = Answer::Range(RangeAnswer { kvs: kvs.collect(), count, more: None });
    Response { revision: Some(revision), answer }
}

fn get_at(key: &'static str, revision: i64, serializable: bool) -> Request {
    let range = RangeRequest { key: key.into(), revision, serializable, ..Default::default() };
    Request::Kv(Op::Range(range))
}

/// A checker after op 1's put of a=1 was acknowledged at revision 2 (entry 5).
fn checker_after_put() -> Checker {
    let mut checker = Checker::new(100);
    checker.invoke(1, 1, 10, Request::put("a", "1"));
    checker.record_applied(Request::put("a", "1"), 5);
    checker.record_response(1, 20, put_response(2));
    checker
}

#[test]
fn a_later_read_sees_acknowledged_writes() {
    let mut checker = checker_after_put();
    checker.invoke(2, 2, 30, Request::get("a"));
    checker.record_response(2, 40, range_response(2, &[("a", "1", 2)]));
    assert_eq!(checker.violations(), [""; 0]);
    checker.invoke(3, 2, 50, Request::get("a"));
    checker.record_response(3, 60, range_response(1, &[]));
    checker.invoke(4, 2, 70, Request::get("a"));
    checker.record_response(4, 80, range_response(2, &[]));
    checker.invoke(5, 2, 90, Request::get("a"));
    checker.record_response(5, 99, range_response(3, &[("a", "1", 2)]));
    assert_eq!(
        checker.violations(),
        [
            "op 3 of client 2 (range a) read revision 1, but 2 was acknowledged to op 1 of client 1 \
             before it began",
            "op 4 of client 2 (range a) counted 0 keys where 1 were due at revision 2",
            "op 5 of client 2 (range a) read revision 3, but 2 is the newest applied",
        ]
    );
}

#[test]
fn a_read_that_began_before_may_see_either() {
    for response in [range_response(1, &[]), range_response(2, &[("a", "1", 2)])] {
        let mut checker = Checker::new(100);
        checker.invoke(2, 2, 0, Request::get("a"));
        checker.invoke(1, 1, 10, Request::put("a", "1"));
        checker.record_applied(Request::put("a", "1"), 5);
        checker.record_response(1, 20, put_response(2));
        checker.record_response(2, 40, response);
        assert_eq!(checker.violations(), [""; 0]);
    }
}

#[test]
fn a_stale_read_must_show_a_real_past_state() {
    let mut checker = checker_after_put();
    checker.invoke(2, 2, 30, get_at("a", 0, true));
    checker.record_response(2, 40, range_response(1, &[]));
    assert_eq!(checker.violations(), [""; 0]);
    checker.invoke(3, 2, 50, get_at("a", 0, true));
    checker.record_response(3, 60, range_response(1, &[("a", "1", 2)]));
    assert_eq!(checker.violations().len(), 1);
}

#[test]
fn each_write_needs_exactly_one_entry() {
    let mut checker = checker_after_put();
    checker.record_applied(Request::put("a", "1"), 6);
    checker.invoke(2, 2, 30, Request::put("b", "1"));
    checker.record_response(2, 40, put_response(4));
    checker.invoke(3, 3, 50, Request::put("c", "1"));
    checker.record_applied(Request::put("c", "1"), 7);
    checker.record_rejected(3);
    checker.record_applied(Request::put("d", "1"), 8);
    assert_eq!(
        checker.violations(),
        [
            "entry 6 (put a) repeats entry 5, which op 1 of client 1 asked for once",
            "op 2 of client 2 (put b) was acknowledged, but no entry applied since it began is its \
             own",
            "op 3 of client 3 (put c) was refused, but entry 7 is its own",
            "entry 8 (put d) is more than clients asked for",
        ]
    );
}

#[test]
fn a_lost_write_happens_at_any_later_time_but_once() {
    let mut checker = Checker::new(100);
    checker.invoke(1, 1, 10, Request::put("a", "1"));
    checker.record_lost(1);
    checker.invoke(2, 2, 30, Request::put("b", "1"));
    checker.record_applied(Request::put("b", "1"), 5);
    checker.record_applied(Request::put("a", "1"), 6);
    checker.record_response(2, 40, put_response(2));
    assert_eq!(checker.violations(), [""; 0]);
    checker.record_applied(Request::put("a", "1"), 7);
    assert_eq!(checker.violations().len(), 1);
}

#[test]
fn equal_requests_share_out_the_entries_that_fit() {
    // Both entries fit op 1; only the later one can be op 2's.
    let mut checker = Checker::new(100);
    let delete = || Request::delete("a");
    let nothing =
        || Response { revision: Some(1), answer: Answer::Delete { deleted: 0, prev: vec![] } };
    checker.invoke(1, 1, 10, delete());
    checker.record_applied(delete(), 5);
    checker.invoke(2, 2, 20, delete());
    checker.record_applied(delete(), 6);
    checker.record_response(1, 30, nothing());
    checker.record_response(2, 40, nothing());
    assert_eq!(checker.violations(), [""; 0]);
    // The first of two entries came before op 4 began, and op 3 was refused.
    checker.invoke(3, 1, 50, delete());
    checker.record_applied(delete(), 7);
    checker.invoke(4, 2, 60, delete());
    checker.record_rejected(3);
    assert_eq!(
        checker.violations(),
        ["op 3 of client 1 (delete a) was refused, but entry 7 is its own"]
    );
    checker.record_response(4, 70, nothing());
    assert_eq!(checker.violations().len(), 2);
}

#[test]
fn leases_end_and_revisions_are_compacted_without_a_client() {
    let mut checker = Checker::new(100);
    checker.invoke(1, 1, 10, Request::LeaseGrant { id: 0 });
    checker.record_applied(Request::LeaseGrant { id: 77 }, 5);
    let response = Response { revision: Some(1), answer: Answer::LeaseGrant { id: 77 } };
    checker.record_response(1, 20, response);
    let put = PutRequest { key: "a".into(), lease: 77, ..PutRequest::default() };
    let put = Request::Kv(Op::Put(put));
    checker.invoke(2, 1, 30, put.clone());
    checker.record_applied(put, 6);
    checker.record_response(2, 40, put_response(2));
    checker.record_applied(Request::LeaseRevoke { id: 77 }, 7);
    checker.record_applied(Request::Compact { revision: 3 }, 8);
    checker.invoke(3, 1, 50, Request::get("a"));
    checker.record_response(3, 60, range_response(3, &[]));
    checker.invoke(4, 1, 70, get_at("a", 2, false));
    let error = Response { revision: None, answer: Answer::Error(Error::Compacted) };
    checker.record_response(4, 80, error.clone());
    assert_eq!(checker.violations(), [""; 0]);
    checker.invoke(5, 1, 90, get_at("a", 3, false));
    checker.record_response(5, 95, error);
    assert_eq!(checker.violations().len(), 1);
}

#[test]
fn members_may_write_only_under_requested_lock_prefixes() {
    let mut checker = Checker::new(100);
    checker.allow_server_writes("".into());
    checker.allow_server_writes("a/lock/".into());
    checker.record_applied(Request::put("a/lock/1", ""), 5);
    checker.invoke(1, 1, 10, Request::get("a/lock/1"));
    checker.record_response(1, 20, range_response(2, &[("a/lock/1", "", 2)]));
    checker.record_applied(Request::delete("a/lock/1"), 6);
    assert_eq!(checker.violations(), [""; 0]);
    checker.record_applied(Request::put("a/locks", ""), 7);
    let everything = DeleteRequest { key: "a/lock/".into(), range_end: "b".into(), prev_kv: false };
    checker.record_applied(Request::Kv(Op::Delete(everything)), 8);
    assert_eq!(checker.violations().len(), 2);
}

#[test]
fn revisions_before_the_window_are_counted_not_judged() {
    let mut checker = Checker::new(10);
    for n in 0..100 {
        let put = || Request::put("a", format!("{n}"));
        checker.invoke(n, 1, n, put());
        checker.record_applied(put(), n + 1);
        checker.record_response(n, n, put_response(n as i64 + 2));
    }
    checker.invoke(200, 1, 200, get_at("a", 50, false));
    checker.record_response(200, 201, range_response(101, &[("a", "nonsense", 50)]));
    assert_eq!((checker.counts().violations, checker.counts().unchecked), (0, 1));
    checker.invoke(201, 1, 202, get_at("a", 95, false));
    checker.record_response(201, 203, range_response(101, &[("a", "nonsense", 95)]));
    assert_eq!((checker.counts().violations, checker.counts().unchecked), (1, 1));
}

#[test]
fn finished_operations_use_no_memory() {
    let mut checker = Checker::new(10);
    for n in 0..1000 {
        let put = || Request::put(format!("{}", n % 7), format!("{n}"));
        checker.invoke(n, 1, n, put());
        match n % 5 {
            0 => checker.record_rejected(n),
            1 => {
                checker.record_lost(n);
                checker.record_applied(put(), n + 1);
            }
            2 => {
                checker.record_applied(put(), n + 1);
                checker.record_lost(n);
            }
            _ => {
                checker.record_applied(put(), n + 1);
                checker.record_response(n, n, put_response(checker.replay().state().revision()));
            }
        }
    }
    assert_eq!(checker.violations(), [""; 0]);
    assert_eq!(checker.matcher.sizes(), (0, 0));
    assert!(checker.open.is_empty() && checker.reads.is_empty());
    assert!(
        checker.replay().history().oldest_revision() >= checker.replay().state().revision() - 10
    );
}

//! Transactions: validation, compares and atomicity.

use bytes::Bytes;
use mvcc::{Lessor, ReleaseRules, Store, txn as txns};
use proto::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::response_op::Response;
use proto::etcdserverpb::{
    Compare, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest, TxnResponse,
};
use proto::{Status, error};

use crate::support::build::{
    bytes, compare, compare_absent, delete, get, nested_txn, op, put, put_request, txn,
};
use crate::support::member::Member;

const MAX_TXN_OPS: usize = 128;

fn check(request: &TxnRequest) -> Result<(), Status> {
    txns::check(request, MAX_TXN_OPS, ReleaseRules::V3_5)
}

fn txn_then(ops: &[RequestOp]) -> TxnRequest {
    txn(&[], ops, &[])
}

#[test]
fn checks_come_in_etcds_order() {
    let key_less = Compare::default();
    let bad_put = |put: PutRequest| op(Request::RequestPut(put));
    let empty = RequestOp { request: None };
    let cases = [
        (txn_then(&[]), Ok(())),
        (txn(&[key_less], std::slice::from_ref(&empty), &[]), Err(error::empty_key())),
        (txn_then(&[empty.clone(), put("", "")]), Err(error::key_not_found())),
        (txn(&[], &[put("", "")], std::slice::from_ref(&empty)), Err(error::empty_key())),
        (txn(&[], &[], &[empty]), Err(error::key_not_found())),
        (txn_then(&[get("", "")]), Err(error::empty_key())),
        (txn_then(&[delete("", "z")]), Err(error::empty_key())),
        (
            txn_then(&[bad_put(PutRequest { ignore_value: true, ..put_request("a", "1") })]),
            Err(error::value_provided()),
        ),
        (
            txn_then(&[bad_put(PutRequest {
                ignore_lease: true,
                lease: 1,
                ..put_request("a", "")
            })]),
            Err(error::lease_provided()),
        ),
        // Each operation is validated before the check for duplicate keys.
        (txn_then(&[put("a", ""), put("a", ""), put("", "")]), Err(error::empty_key())),
        (txn(&[], &[], &[put("a", ""), put("a", "")]), Err(error::duplicate_key())),
    ];
    for (n, (request, wanted)) in cases.into_iter().enumerate() {
        assert_eq!(check(&request), wanted, "case {n}");
    }
}

#[test]
fn nested_transactions_get_the_remainder_of_max_txn_ops() {
    let puts = |n: usize| (0..n).map(|n| put(&format!("k{n}"), "")).collect::<Vec<_>>();
    let inside = |outer: usize, inner: usize| {
        let mut ops = vec![nested_txn(txn_then(&puts(inner)))];
        ops.extend((1..outer).map(|n| get(&format!("g{n}"), "")));
        check(&txn_then(&ops))
    };
    assert_eq!(inside(28, 100), Ok(()));
    assert_eq!(inside(29, 100), Err(error::too_many_ops()));
    assert_eq!(inside(127, 1), Ok(()));
    assert_eq!(inside(128, 1), Err(error::too_many_ops()));
    assert_eq!(inside(128, 0), Ok(()), "a level without operations needs no room");
}

/// The two quirks of etcd's duplicate-key check: the order of siblings matters, and open-ended
/// deletes are ignored.
#[test]
fn duplicate_keys_are_looked_for_in_etcds_order() {
    let child = |op: RequestOp| nested_txn(txn_then(&[op]));
    let put_a = || put("a", "");
    let delete_a = || delete("a", "");
    let either = || txn(&[], &[put_a()], &[put_a()]);
    let dup = || Err(error::duplicate_key());
    let cases = [
        (txn_then(&[child(delete_a()), child(put_a())]), dup()),
        (txn_then(&[child(put_a()), child(delete_a())]), Ok(())),
        (txn_then(&[put_a(), delete("a", "\0")]), Ok(())),
        (txn_then(&[delete("a", "\0"), put_a()]), Ok(())),
        (txn_then(&[put_a(), delete("\0", "\0")]), Ok(())),
        (txn_then(&[put_a(), delete("b", "a")]), Ok(())),
        (txn_then(&[put_a(), delete("\0", "b")]), dup()),
        // Merging ranges neither covers the gaps between them nor loses keys.
        (txn_then(&[delete("a", "c"), delete("b", "d"), delete("f", "g"), put("e", "")]), Ok(())),
        (txn_then(&[delete("a", "c"), delete("b", "d"), delete("f", "g"), put("c", "")]), dup()),
        (txn_then(&[delete("b", ""), delete("a", "z"), put("y", "")]), dup()),
        // A put of either branch counts for the level above; both of one transaction do not clash.
        (txn_then(&[nested_txn(txn(&[], &[], &[put_a()])), put_a()]), dup()),
        (txn_then(&[child(nested_txn(either()))]), Ok(())),
        (txn_then(&[nested_txn(either()), nested_txn(either())]), dup()),
        (either(), Ok(())),
    ];
    for (n, (request, wanted)) in cases.into_iter().enumerate() {
        assert_eq!(check(&request), wanted, "case {n}");
    }
}

#[test]
fn transactions_nested_too_deep_are_refused_and_not_followed() {
    let deep = |levels: usize| {
        (0..levels).fold(txn_then(&[put("a", "1")]), |t, _| txn_then(&[nested_txn(t)]))
    };
    let allowed = deep(txns::MAX_NESTED_TXNS);
    assert_eq!(check(&allowed), Ok(()));
    let mut member = Member::new();
    member.apply(&allowed).expect("just deep enough");
    assert_eq!(member.value("a"), Some(bytes("1")));
    let refused = deep(txns::MAX_NESTED_TXNS + 1);
    assert_eq!(txns::check(&refused, usize::MAX, ReleaseRules::V3_6), Err(error::too_many_ops()));
    member.assert_rejects(&refused, error::too_many_ops());
    assert_eq!(txns::execute_read_only(&member.store, &refused), Err(error::too_many_ops()));
}

/// The deepest allowed transaction decodes from a raft entry, and its response decodes too.
#[test]
fn the_deepest_transaction_still_fits_a_decoder() {
    use prost::Message;
    let fetch = txn_then(&[get("a", "")]);
    let deepest = (0..txns::MAX_NESTED_TXNS).fold(fetch, |t, _| txn_then(&[nested_txn(t)]));
    let entry = proto::etcdserverpb::InternalRaftRequest {
        txn: Some(deepest.clone()),
        ..Default::default()
    };
    let decoded = proto::etcdserverpb::InternalRaftRequest::decode(&entry.encode_to_vec()[..]);
    assert_eq!(decoded.expect("an entry").txn.as_ref(), Some(&deepest));
    let (answer, _) = Member::with_pairs(&[("a", "1")]).apply(&deepest).expect("a read");
    assert_eq!(TxnResponse::decode(&answer.encode_to_vec()[..]).expect("an answer"), answer);
}

#[test]
fn transactions_are_classified_as_read_only_or_serializable() {
    let local = |key: &str| {
        op(Request::RequestRange(RangeRequest {
            key: bytes(key),
            serializable: true,
            ..RangeRequest::default()
        }))
    };
    let cases = [
        (txn_then(&[]), true, true),
        (txn_then(&[get("a", "")]), true, false),
        (txn_then(&[local("a")]), true, true),
        (txn(&[], &[local("a")], &[get("b", "")]), true, false),
        (txn(&[], &[local("a")], &[put("b", "")]), false, false),
        (txn_then(&[nested_txn(txn_then(&[local("a")]))]), false, false),
        (txn_then(&[RequestOp { request: None }]), false, false),
    ];
    for (n, (request, reads, serializable)) in cases.into_iter().enumerate() {
        let got = (txns::is_read_only(&request), txns::is_serializable(&request));
        assert_eq!(got, (reads, serializable), "case {n}");
    }
}

/// Key a has value 6, version 2, create revision 2 and mod revision 3. Key b has lease 7.
#[test]
fn compares_hold_as_etcds_do() {
    use CompareResult::{Equal, Greater, Less, NotEqual};
    use CompareTarget::{Create, Lease, Mod, Value, Version};
    let mut member = Member::with_pairs(&[("a", "5"), ("a", "6")]);
    member.lessor.grant(7, 60, 0).expect("a lease");
    member.put(PutRequest { lease: 7, ..put_request("b", "x") }).expect("a put");
    let value = |text: &str| Some(TargetUnion::Value(bytes(text)));
    let to = |compare: Compare, end: &str| Compare { range_end: bytes(end), ..compare };
    let cases = [
        (compare("a", Value, Equal, value("6")), true),
        (compare("a", Value, Greater, value("5")), true),
        (compare("a", Value, Less, value("6")), false),
        (compare("a", Value, NotEqual, value("6")), false),
        (compare("a", Value, Less, value("60")), true),
        (compare("a", Value, Greater, None), true),
        (compare("a", Version, Equal, Some(TargetUnion::Version(2))), true),
        (compare("a", Create, Equal, Some(TargetUnion::CreateRevision(2))), true),
        (compare("a", Mod, Equal, Some(TargetUnion::ModRevision(3))), true),
        (compare("a", Lease, Equal, None), true),
        (compare("b", Lease, Equal, Some(TargetUnion::Lease(7))), true),
        (compare("b", Lease, Greater, Some(TargetUnion::Lease(7))), false),
        // A missing key has no value to compare, and is 0 otherwise.
        (compare("none", Value, Equal, value("")), false),
        (compare("none", Value, NotEqual, value("zz")), false),
        (compare("none", Version, Equal, None), true),
        (compare("none", Version, NotEqual, None), false),
        (compare("none", Version, Greater, None), false),
        (compare("none", Create, Equal, None), true),
        (compare("none", Mod, Less, Some(TargetUnion::ModRevision(1))), true),
        (compare("none", Lease, Equal, None), true),
        // Every key of a range must satisfy the compare. An empty range acts like a missing key.
        (to(compare("a", Version, Greater, None), "c"), true),
        (to(compare("a", Version, Equal, Some(TargetUnion::Version(2))), "c"), false),
        (to(compare("a", Mod, Greater, Some(TargetUnion::ModRevision(2))), "\0"), true),
        (to(compare("c", Version, Greater, None), "d"), false),
        (to(compare("b", Version, Equal, None), "a"), true),
        // An operand of another target counts as none; unknown results hold, unknown targets are equal.
        (compare("a", Version, Equal, value("2")), false),
        (compare("a", Value, Equal, Some(TargetUnion::Version(2))), false),
        (Compare { result: 9, ..compare("a", Value, Equal, value("x")) }, true),
        (Compare { target: 9, ..compare("a", Value, Equal, value("x")) }, true),
        (Compare { target: 9, ..compare("none", Value, Greater, value("x")) }, false),
    ];
    for (compare, wanted) in cases {
        let request = txn(std::slice::from_ref(&compare), &[], &[]);
        let answer = txns::execute_read_only(&member.store, &request).expect("a read");
        assert_eq!(answer.succeeded, wanted, "{compare:?}");
    }
}

#[test]
fn all_compares_are_evaluated_before_the_first_change() {
    let mut member = Member::new();
    let inner =
        txn(&[compare_absent("a")], &[put("b", "a was not there")], &[put("b", "a was there")]);
    let request = txn_then(&[put("a", "1"), nested_txn(inner), get("a", "c")]);
    let (response, changes) = member.apply(&request).expect("a txn");
    assert_eq!(member.value("b"), Some(bytes("a was not there")));
    assert_eq!((member.store.rev(), changes.len()), (2, 2));
    let revs: Vec<_> = changes.iter().map(|change| change.kv.mod_revision).collect();
    assert_eq!(revs, [2, 2]);
    let Some(Response::ResponseRange(found)) = &response.responses[2].response else {
        panic!("{response:?}");
    };
    assert_eq!((found.count, found.header.as_ref().map(|header| header.revision)), (2, Some(2)));
}

/// Recorded as `[5,6]`: a read before the first change reports the old revision.
#[test]
fn each_response_has_a_revision_except_nested_transactions() {
    let mut member = Member::with_pairs(&[("k", "1"), ("a", "1")]);
    let inner = txn(&[], &[put("n", "1")], &[]);
    let request = txn_then(&[get("k", ""), delete("a", ""), nested_txn(inner), get("k", "")]);
    let (response, _) = member.apply(&request).expect("a txn");
    let rev = |op: &proto::etcdserverpb::ResponseOp| match op.response.as_ref().expect("one") {
        Response::ResponseRange(r) => r.header.as_ref().expect("a header").revision,
        Response::ResponsePut(r) => r.header.as_ref().expect("a header").revision,
        Response::ResponseDeleteRange(r) => r.header.as_ref().expect("a header").revision,
        Response::ResponseTxn(r) => r.header.as_ref().expect("a header").revision,
    };
    assert_eq!(response.responses.iter().map(rev).collect::<Vec<_>>(), [3, 4, 0, 4]);
    assert_eq!(response.header.expect("a header").revision, 4);
}

#[test]
fn a_transaction_that_changes_nothing_does_not_move_the_revision() {
    let mut member = Member::with_pairs(&[("a", "1")]);
    let request =
        txn(&[compare_absent("a")], &[put("a", "2")], &[get("a", ""), delete("none", "")]);
    let (response, changes) = member.apply(&request).expect("a txn");
    assert!(!response.succeeded && changes.is_empty());
    assert_eq!((response.header.expect("a header").revision, member.store.rev()), (2, 2));
}

#[test]
fn errors_on_the_selected_path_occur_before_the_first_change() {
    let mut member = Member::with_pairs(&[("a", "1"), ("a", "2"), ("b", "1")]);
    member.store.compact(3).expect("a past revision");
    let at = |revision| {
        op(Request::RequestRange(RangeRequest {
            key: bytes("a"),
            revision,
            ..RangeRequest::default()
        }))
    };
    let with = |put: PutRequest| op(Request::RequestPut(put));
    let leased = with(PutRequest { lease: 9, ..put_request("c", "1") });
    let put_ignoring_value = |key| with(PutRequest { ignore_value: true, ..put_request(key, "") });
    let deep =
        |op: RequestOp| txn_then(&[put("z", "1"), nested_txn(txn_then(&[put("y", "1"), op]))]);

    member.assert_rejects(&deep(leased.clone()), error::lease_not_found());
    member.assert_rejects(&deep(put_ignoring_value("none")), error::key_not_found());
    member.assert_rejects(&deep(at(2)), error::compacted());
    member.assert_rejects(&deep(at(-1)), error::compacted());
    member.assert_rejects(&deep(at(5)), error::future_rev());
    let both = with(PutRequest { ignore_value: true, lease: 9, ..put_request("none", "") });
    member.assert_rejects(&deep(both), error::key_not_found());
    // The transaction's own revision counts as a future revision.
    member.assert_rejects(&txn_then(&[put("z", "1"), at(5)]), error::future_rev());
    // The branch that is not selected is not checked.
    let other = txn(&[compare_absent("a")], &[leased, at(2)], &[at(3), at(4)]);
    member.apply(&other).expect("the failure branch is fine");
    assert_eq!(
        txns::execute_read_only(&member.store, &txn_then(&[at(2)])),
        Err(error::compacted())
    );
}

#[test]
fn puts_are_checked_before_ranges_up_to_3_5_and_in_turn_later() {
    let range = op(Request::RequestRange(RangeRequest {
        key: bytes("a"),
        revision: 1000,
        ..RangeRequest::default()
    }));
    let leased = op(Request::RequestPut(PutRequest { lease: 9, ..put_request("c", "1") }));
    let request = txn_then(&[range, leased]);
    let refused =
        |rules| txns::apply(&mut Store::with_rules(rules), &mut Lessor::new(1), &request).map(drop);
    assert_eq!(refused(ReleaseRules::V3_4), Err(error::lease_not_found()));
    assert_eq!(refused(ReleaseRules::V3_6), Err(error::future_rev()));
}

/// The duplicate-key check accepts this, and etcd would panic halfway through it.
#[test]
fn ignore_value_after_an_open_ended_delete_fails_atomically() {
    let put_ignoring_value = |key| {
        let put = PutRequest { ignore_value: true, ..put_request(key, "") };
        op(Request::RequestPut(put))
    };
    let mut member = Member::with_pairs(&[("a", "1"), ("b", "1")]);
    let request = txn_then(&[put("b", "2"), delete("a", "\0"), put_ignoring_value("a")]);
    assert_eq!(check(&request), Ok(()));
    member.assert_rejects(&request, error::key_not_found());
    // A put in between brings the key back, in a sibling that the check does not see either.
    let request = txn_then(&[
        delete("a", "\0"),
        put("a", "2"),
        nested_txn(txn_then(&[put_ignoring_value("a")])),
    ]);
    assert_eq!(check(&request), Err(error::duplicate_key()), "but not twice");
    member.apply(&request).expect("the key is there when it is needed");
    assert_eq!((member.value("a"), member.value("b")), (Some(bytes("2")), None));
}

/// After an open-ended delete and a put of one key in one transaction, a compaction at that
/// revision must keep the put.
#[test]
fn a_key_deleted_and_put_in_one_transaction_survives_compaction() {
    for rules in [ReleaseRules::V3_4, ReleaseRules::V3_6] {
        let mut member = Member { store: Store::with_rules(rules), lessor: Lessor::new(1) };
        member.put(put_request("a", "1")).expect("a put");
        member.apply(&txn_then(&[delete("a", "\0"), put("a", "2")])).expect("a txn");
        member.store.compact(3).expect("the current revision");
        assert_eq!(member.value("a"), Some(bytes("2")), "{rules:?}");
        assert_eq!(member.store.entries().count(), 1, "{rules:?}");
    }
}

/// Compacts at exactly the revision of a delete.
#[test]
fn a_tombstone_at_the_compacted_revision_stays_in_newer_releases_only() {
    for (rules, entries) in
        [(ReleaseRules::V3_4, [0, 0]), (ReleaseRules::V3_5, [0, 0]), (ReleaseRules::V3_6, [1, 0])]
    {
        let mut member = Member { store: Store::with_rules(rules), lessor: Lessor::new(1) };
        member.put(put_request("a", "1")).expect("a put");
        member.apply(&txn_then(&[delete("a", "")])).expect("a txn");
        member.put(put_request("b", "1")).expect("a put");
        let left = [3, 4].map(|rev| {
            member.store.compact(rev).expect("a newer revision");
            member.store.entries().filter(|entry| entry.kv.key == "a").count()
        });
        assert_eq!(left, entries, "{rules:?}");
    }
}

#[test]
fn leases_move_with_the_keys_of_a_transaction() {
    let mut member = Member::new();
    member.lessor.grant(7, 60, 0).expect("a lease");
    member.lessor.grant(8, 60, 0).expect("a lease");
    let leased =
        |key, lease| op(Request::RequestPut(PutRequest { lease, ..put_request(key, "1") }));
    let keys = |member: &Member, id| member.lessor.keys(id).cloned().collect::<Vec<_>>();
    member.apply(&txn_then(&[leased("a", 7), leased("b", 7), leased("c", 8)])).expect("a txn");
    assert_eq!(keys(&member, 7), ["a", "b"]);
    member.apply(&txn_then(&[leased("a", 8), put("b", "2"), delete("c", "")])).expect("a txn");
    assert_eq!((keys(&member, 7), keys(&member, 8)), (vec![], vec![bytes("a")]));
    member.apply(&txn_then(&[delete("\0", "\0")])).expect("a txn");
    assert_eq!(keys(&member, 8), Vec::<Bytes>::new());
}

#[test]
fn a_transaction_costs_as_much_as_its_more_expensive_branch() {
    use mvcc::quota;
    let inner = txn_then(&[put("abc", "defg")]);
    let request = txn(&[], &[put("a", "1"), get("b", "")], &[delete("a", ""), nested_txn(inner)]);
    assert_eq!(quota::txn_cost_bytes(&request, ReleaseRules::V3_5), 256 + 2);
    assert_eq!(quota::txn_cost_bytes(&request, ReleaseRules::V3_6), 256 + 7);
    let cost = |request| quota::cost_bytes(&request, ReleaseRules::V3_4);
    use proto::etcdserverpb::{InternalRaftRequest, LeaseGrantRequest};
    let none = InternalRaftRequest::default;
    let put = Some(put_request("key", "value"));
    assert_eq!(cost(InternalRaftRequest { put, ..none() }), 264);
    let lease_grant = Some(LeaseGrantRequest::default());
    assert_eq!(cost(InternalRaftRequest { lease_grant, ..none() }), 64);
    let delete_range = Some(DeleteRangeRequest::default());
    assert_eq!(cost(InternalRaftRequest { delete_range, ..none() }), 0);
    let txn = Some(txn_then(&[delete("a", "")]));
    assert_eq!(cost(InternalRaftRequest { txn, ..none() }), 0);
}

//! The user's last transaction: each comparison with the key's value at the time, and the branch that ran.

use primitives::{Language, texts};
use store_report::{KeyQuery, KeyQueryRange, KeyReply, PairView};
use timeline::facts::{
    Answer, Comparison, ComparisonTarget, Facts, Operation, OperationKind, Request,
};

use crate::byte_text::{display_key, truncate_line};

/// A longer value decides no comparison, because the recorded ones are shorter.
const VALUE_BYTES_MAX: u32 = 256;
const SHOWN_CHARS_MAX: usize = 48;

#[derive(Clone, Debug, PartialEq)]
pub struct Transaction {
    comparisons: Vec<Comparison>,
    /// The operations for success and for failure, as etcdctl spells them.
    pub branches: [Vec<String>; 2],
    pub has_succeeded: bool,
    /// The revision that it compared.
    revision: i64,
}

#[derive(Clone, Debug, PartialEq)]
pub struct ComparisonRow {
    pub text: String,
    /// The key's own value, and whether the comparison held. `None` if that is no longer known.
    pub actual: Option<(String, bool)>,
}

fn shorten(bytes: &[u8]) -> String {
    truncate_line(&display_key(bytes), SHOWN_CHARS_MAX, false)
}

fn format_operation(Operation { kind, key, value }: &Operation) -> String {
    let verb = match kind {
        OperationKind::Get => "get",
        OperationKind::Put => "put",
        OperationKind::Delete => "del",
        OperationKind::Txn => "txn",
    };
    format!("{verb} {} {}", shorten(key), shorten(value)).trim_end().into()
}

impl Transaction {
    /// The last `etcdctl txn`, unless the user has written since.
    pub fn last(facts: &Facts) -> Option<Transaction> {
        let calls = facts.runs.iter().flat_map(|run| run.calls.iter().map(move |call| (run, call)));
        let mut calls = calls.filter(|it| matches!(it.1.answer, Some(Answer::Ok { .. })));
        let (_, call) = calls.rfind(|(run, call)| {
            run.client.verb == "txn" && matches!(call.request, Request::Txn { .. })
                || matches!(call.request, Request::Put { .. } | Request::Delete { .. })
        })?;
        let (
            Request::Txn { comparisons, branches, .. },
            Some(Answer::Ok { revision, is_negative }),
        ) = (&call.request, &call.answer)
        else {
            return None;
        };

        let digest = call.proposal.as_ref().map(|it| it.digest);
        let mut writes = facts.writes.iter().map(|it| &it.write);
        let has_written = writes.any(|it| Some(it.digest) == digest && !it.changes.is_empty());
        Some(Transaction {
            comparisons: comparisons.clone(),
            branches: branches.each_ref().map(|it| it.iter().map(format_operation).collect()),
            has_succeeded: !is_negative,
            revision: revision - i64::from(has_written),
        })
    }

    /// Reads the compared keys as they were.
    pub fn query(&self) -> KeyQuery {
        let range = |it: &Comparison| KeyQueryRange {
            key: it.key.clone(),
            value_bytes_max: VALUE_BYTES_MAX,
            ..KeyQueryRange::default()
        };
        KeyQuery {
            ranges: self.comparisons.iter().map(range).collect(),
            revision: self.revision,
            ..KeyQuery::default()
        }
    }

    pub fn rows(&self, reply: Option<&KeyReply>, language: &Language) -> Vec<ComparisonRow> {
        let reply = reply.filter(|it| (it.compact_revision..=it.revision).contains(&self.revision));
        let row = |(at, comparison): (usize, &Comparison)| {
            let range = reply.and_then(|it| it.ranges.get(at));
            let row = describe(comparison, range.and_then(|it| it.pairs.first()), language);
            ComparisonRow { actual: row.actual.filter(|_| range.is_some()), ..row }
        };
        self.comparisons.iter().enumerate().map(row).collect()
    }

    pub fn headline(&self) -> &'static str {
        texts(match (self.has_succeeded, self.comparisons.is_empty()) {
            (true, true) => "The transaction compared nothing, so its success branch ran",
            (true, false) => "Every comparison held, so the success branch ran",
            (false, _) => "A comparison failed, so the failure branch ran",
        })
    }
}

/// A missing key has only zeros, and fails every comparison of its value.
fn describe(
    comparison: &Comparison,
    pair: Option<&PairView>,
    language: &Language,
) -> ComparisonRow {
    let number = |name, wanted: i64, of: fn(&PairView) -> i64| {
        let own = pair.map_or(0, of);
        (name, wanted.to_string(), Some((own.to_string(), comparison.holds(own.cmp(&wanted)))))
    };
    let (name, wanted, actual) = match &comparison.target {
        ComparisonTarget::Version(it) => number("version", *it, |it| it.version),
        ComparisonTarget::Create(it) => number("create", *it, |it| it.create_revision),
        ComparisonTarget::Mod(it) => number("mod", *it, |it| it.mod_revision),
        ComparisonTarget::Lease(it) => number("lease", *it, |it| it.lease),
        ComparisonTarget::Value(wanted) => {
            let own = |it: &PairView| {
                (format!("\"{}\"", shorten(&it.value)), comparison.holds(it.value.cmp(wanted)))
            };
            let missing = || (language.fill("no such key", &[]), false);
            ("value", shorten(wanted), Some(pair.map_or_else(missing, own)))
        }
        ComparisonTarget::Unknown => ("\u{2026}", "\u{2026}".into(), None),
    };
    let text = format!(
        "{name}(\"{}\") {} \"{wanted}\"",
        shorten(&comparison.key),
        comparison.operator_text()
    );
    ComparisonRow { text, actual }
}

//! The Keys tab of a comparison: a branch's keys of both stores and its leases, those that differ
//! from the other branch first.

use crate::browser::language::{fill, say};
use crate::widgets::ByIdentity;
use draw::byte_text::{display_bytes, display_key, truncate_line};
use frame::FromLab;
use primitives::{Role, Status};
use std::borrow::Cow;
use store_report::{KeyQuery, KeyQueryRange, KeyReply};
use world_view::Frame;
use yew::prelude::*;

const ROWS_MAX: usize = 100;
/// The part of a value that its cell holds, and how much of that precedes the first difference.
const SHOWN_BYTES_MAX: usize = 80;
const CONTEXT_BYTES: usize = 8;

pub(super) fn key_query() -> KeyQuery {
    KeyQuery { ranges: vec![KeyQueryRange::all()], leases: true, v2: true, ..KeyQuery::default() }
}

/// A number that changes when the keys may have, or the member that they are read from.
pub(super) fn keys_version(frame: &Frame) -> u64 {
    frame.members.iter().fold(0, |sum: u64, member| {
        let state =
            u64::from(member.status == Status::Running) + u64::from(member.role == Role::Leader);
        sum.wrapping_mul(1_000_003).wrapping_add(member.applied * 4 + state)
    })
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Key,
    V2Node,
    Lease,
}

/// One thing that a member stores.
struct Item<'r> {
    kind: Kind,
    name: Cow<'r, [u8]>,
    /// `None` for a directory.
    value: Option<Cow<'r, [u8]>>,
    /// A key's lease, or the time at which a v2 node expires. 0 for none.
    expiry: u64,
    revision: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Difference {
    OnlyHere,
    Value { first_byte: usize },
    Expiry,
}

impl Item<'_> {
    fn order(&self, other: &Item<'_>) -> std::cmp::Ordering {
        (self.kind, &*self.name).cmp(&(other.kind, &*other.name))
    }

    fn bytes(&self) -> &[u8] {
        self.value.as_deref().unwrap_or_default()
    }

    fn compare(&self, opposite: &[Item<'_>]) -> Option<Difference> {
        let Ok(at) = opposite.binary_search_by(|it| it.order(self)) else {
            return Some(Difference::OnlyHere);
        };
        let other = &opposite[at];
        if self.value.as_deref() == other.value.as_deref() {
            return (self.expiry != other.expiry).then_some(Difference::Expiry);
        }
        let first_byte = self.bytes().iter().zip(other.bytes()).take_while(|(a, b)| a == b).count();
        Some(Difference::Value { first_byte })
    }

    /// The value from shortly before its first difference.
    fn excerpt(&self, difference: Option<Difference>) -> String {
        let bytes = self.bytes();
        let start = match difference {
            Some(Difference::Value { first_byte }) if first_byte > 2 * CONTEXT_BYTES => {
                let is_first_of_char = |at: &usize| bytes[*at] & 0xc0 != 0x80;
                let start = first_byte - CONTEXT_BYTES;
                (start..start + 4).find(is_first_of_char).unwrap_or(start)
            }
            _ => 0,
        };
        let end = bytes.len().min(start + SHOWN_BYTES_MAX);
        let is_cut = end < bytes.len();
        let text = truncate_line(&display_bytes(&bytes[start..end], is_cut).0, usize::MAX, is_cut);
        if start > 0 { format!("\u{2026}{text}") } else { text }
    }
}

fn items(reply: &KeyReply) -> Vec<Item<'_>> {
    let keys = reply.ranges.iter().flat_map(|it| &it.pairs).map(|pair| Item {
        kind: Kind::Key,
        name: pair.key.as_slice().into(),
        value: Some(pair.value.as_slice().into()),
        expiry: pair.lease.cast_unsigned(),
        revision: Some(pair.mod_revision.cast_unsigned()),
    });
    let nodes = reply.v2.iter().map(|node| Item {
        kind: Kind::V2Node,
        name: node.key.as_bytes().into(),
        value: node.value.as_ref().map(|it| it.as_bytes().into()),
        expiry: node.expires_us,
        revision: Some(node.modified_index),
    });
    let leases = reply.leases.iter().map(|lease| Item {
        kind: Kind::Lease,
        name: format!("{:016x}", lease.id).into_bytes().into(),
        value: Some(format!("TTL {} s", lease.granted_ttl_s).into_bytes().into()),
        expiry: 0,
        revision: None,
    });

    let mut all = Vec::from_iter(keys.chain(nodes).chain(leases));
    primitives::sort_by(&mut all, |one, other| one.order(other));
    all
}

fn key_reply(reply: Option<&FromLab>) -> Option<&KeyReply> {
    match reply? {
        FromLab::Looked { looked, .. } => looked.as_deref(),
        _ => None,
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) reply: Option<ByIdentity<FromLab>>,
    pub(super) opposite_reply: Option<ByIdentity<FromLab>>,
}

#[component]
pub(super) fn ComparedKeys(props: &Props) -> Html {
    let note = |text: AttrValue| html! { <p class="side-note">{ text }</p> };
    let own = match (key_reply(props.reply.as_deref()).map(items), props.reply.as_deref()) {
        (Some(own), _) if own.is_empty() => return note(say("There are no keys.")),
        (Some(own), _) => own,
        (None, Some(FromLab::Looked { .. })) => return note(say("No member is running.")),
        (None, _) => return note(AttrValue::default()),
    };

    let opposite = key_reply(props.opposite_reply.as_deref()).map(items);
    let compared = own.iter().map(|it| (it, opposite.as_ref().and_then(|all| it.compare(all))));
    let (different, same): (Vec<_>, Vec<_>) = compared.partition(|it| it.1.is_some());
    let left_out = own.len().saturating_sub(ROWS_MAX);
    let more = match different.len().saturating_sub(ROWS_MAX) {
        0 => fill("and {0} more", &[&left_out]),
        count => fill("and {0} more, with {1} that differ", &[&left_out, &count]),
    };
    html! {
        <div class="compared-keys" tabindex="0" role="group" aria-label={say("Keys")}>
            <table>
                <thead>
                    <tr>
                        <th>{ say("Key") }</th>
                        <th>{ say("Value") }</th>
                        <th>{ say("Revision") }</th>
                        <th><span class="unseen">{ say("Difference") }</span></th>
                    </tr>
                </thead>
                <tbody>
                    { for different.into_iter().chain(same).take(ROWS_MAX).map(render_row) }
                </tbody>
            </table>
            <p class="hint" hidden={left_out == 0}>{ more }</p>
        </div>
    }
}

fn render_row((item, difference): (&Item<'_>, Option<Difference>)) -> Html {
    let name = display_key(&item.name);
    let label = match item.kind {
        Kind::Key => name.clone(),
        Kind::V2Node => format!("v2: {name}{}", if item.value.is_none() { "/" } else { "" }),
        Kind::Lease => fill("Lease {0}", &[&name]),
    };
    let note = difference.map(|it| match (it, item.kind) {
        (Difference::OnlyHere, _) => say("only here"),
        (Difference::Value { .. }, _) => say("differs"),
        (Difference::Expiry, Kind::V2Node) => say("TTL differs"),
        (Difference::Expiry, _) => say("lease differs"),
    });
    html! {
        <tr data-key={name} data-differs={note.is_some().to_string()}>
            <td translate="no" title={label.clone()}>{ label }</td>
            <td translate="no">{ item.excerpt(difference) }</td>
            <td>{ item.revision.map(|it| it.to_string()) }</td>
            <td>
                <span class="chip warn" hidden={note.is_none()}>{ note.unwrap_or_default() }</span>
            </td>
        </tr>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use store_report::{LeaseView, NodeView, PairView, PairsView};

    fn reply(end: &str, lease: i64) -> KeyReply {
        let pair = |key: &str, value: String, lease| PairView {
            key: key.into(),
            value: value.into(),
            lease,
            ..PairView::default()
        };
        let node = |key: &str, value: &str, expires_us| NodeView {
            key: key.into(),
            value: Some(value.into()),
            expires_us,
            ..NodeView::default()
        };
        let pairs = vec![
            pair("/a", "same".into(), 0),
            pair("leased", "v".into(), lease),
            pair("long", format!("{}.{end}", "\u{e9}".repeat(5_000)), 0),
        ];
        KeyReply {
            ranges: vec![PairsView { pairs, ..PairsView::default() }],
            v2: vec![node("/t", "v", lease.cast_unsigned()), node("/a", end, 0)],
            leases: Vec::from_iter((lease != 0).then(|| LeaseView {
                id: lease,
                granted_ttl_s: 9,
                keys: Vec::new(),
            })),
            ..KeyReply::default()
        }
    }

    #[test]
    fn whole_values_both_stores_and_leases_are_compared() {
        let replies = [reply("1", 7), reply("2", 0)];
        let [own, opposite] = replies.each_ref().map(items);
        let rows = Vec::from_iter(own.iter().map(|it| {
            let difference = it.compare(&opposite);
            (display_key(&it.name), difference, it.excerpt(difference))
        }));

        let value = |first_byte| Some(Difference::Value { first_byte });
        let expected = [
            ("/a", None, "same"),
            ("leased", Some(Difference::Expiry), "v"),
            ("long", value(10_001), "\u{2026}\u{e9}\u{e9}\u{e9}.1"),
            ("/a", value(0), "1"),
            ("/t", Some(Difference::Expiry), "v"),
            ("0000000000000007", Some(Difference::OnlyHere), "TTL 9 s"),
        ];
        assert_eq!(rows, expected.map(|(name, it, text)| (name.into(), it, text.into())));
        assert!(own.iter().all(|it| it.compare(&own).is_none()));
    }
}

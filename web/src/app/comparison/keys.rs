//! The Keys tab of a comparison: a branch's keys, those that differ from the other branch first.

use crate::browser::language::{fill, say};
use draw::byte_text::{display_bytes, display_key, truncate_line};
use frame::FromLab;
use primitives::{Role, Status};
use store_report::{KeyQuery, KeyQueryRange, PairView, PairsView};
use world_view::Frame;
use yew::prelude::*;

/// The number of keys that are compared, and the number of rows.
const KEYS_MAX: u32 = 2_000;
const ROWS_MAX: usize = 100;
/// The number of bytes of each value that are read.
const VALUE_BYTES_MAX: u32 = 160;

pub(super) fn key_query() -> KeyQuery {
    let range =
        KeyQueryRange { limit: KEYS_MAX, value_bytes_max: VALUE_BYTES_MAX, ..KeyQueryRange::all() };
    KeyQuery { ranges: vec![range], ..KeyQuery::default() }
}

/// A number that changes when the keys may have, or the member that they are read from.
pub(super) fn keys_version(frame: &Frame) -> u64 {
    frame.members.iter().fold(0, |sum: u64, member| {
        let state =
            u64::from(member.status == Status::Running) + u64::from(member.role == Role::Leader);
        sum.wrapping_mul(1_000_003).wrapping_add(member.revision as u64 * 4 + state)
    })
}

fn reply_pairs(reply: Option<&FromLab>) -> Option<&PairsView> {
    match reply? {
        FromLab::Looked { looked, .. } => looked.as_ref()?.ranges.first(),
        _ => None,
    }
}

/// How a pair differs from the opposite branch, if it is known to.
fn describe_difference(pair: &PairView, opposite: &PairsView) -> Option<AttrValue> {
    let is_cut = opposite.count > opposite.pairs.len() as u64;
    match opposite.pairs.binary_search_by(|other| other.key.cmp(&pair.key)) {
        Err(at) if is_cut && at == opposite.pairs.len() => None,
        Err(_) => Some(say("only here")),
        Ok(at) => {
            let other = &opposite.pairs[at];
            let is_same = (&other.value, other.value_bytes) == (&pair.value, pair.value_bytes);
            // Only the start of a long value is read, so another revision counts as a difference.
            let is_long = pair.value_bytes > pair.value.len() as u64;
            (!is_same || is_long && other.mod_revision != pair.mod_revision).then(|| say("differs"))
        }
    }
}

pub(super) fn render_table(reply: Option<&FromLab>, opposite_reply: Option<&FromLab>) -> Html {
    let own = match (reply_pairs(reply), reply) {
        (Some(own), _) if own.count > 0 => own,
        (Some(_), _) => return html! { <p class="side-note">{ say("There are no keys.") }</p> },
        (None, Some(FromLab::Looked { .. })) => {
            return html! { <p class="side-note">{ say("No member is running.") }</p> };
        }
        (None, _) => return html! { <p class="side-note" /> },
    };
    let opposite = reply_pairs(opposite_reply);
    let compared =
        own.pairs.iter().map(|pair| (pair, opposite.and_then(|it| describe_difference(pair, it))));
    let (different, same): (Vec<_>, Vec<_>) = compared.partition(|(_, note)| note.is_some());
    let row = |(pair, note): (&PairView, Option<AttrValue>)| {
        let key = display_key(&pair.key);
        let is_cut = pair.value_bytes > pair.value.len() as u64;
        html! {
            <tr key={key.clone()} data-key={key.clone()} data-differs={note.is_some().to_string()}>
                <td translate="no" title={key.clone()}>{ key }</td>
                <td translate="no">
                    { truncate_line(&display_bytes(&pair.value, is_cut).0, 80, is_cut) }
                </td>
                <td>{ pair.mod_revision }</td>
                <td>
                    <span class="chip warn" hidden={note.is_none()}>
                        { note.unwrap_or_default() }
                    </span>
                </td>
            </tr>
        }
    };
    let left_out = own.count.saturating_sub(own.pairs.len().min(ROWS_MAX) as u64);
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
                <tbody>{ for different.into_iter().chain(same).take(ROWS_MAX).map(row) }</tbody>
            </table>
            <p class="hint" hidden={left_out == 0}>{ fill("and {0} more", &[&left_out]) }</p>
        </div>
    }
}

//! One row of the key panel's grid, and the details of one key.

use crate::browser::language::{fill, fill_plural, say};
use crate::views::keys::{Keyspace, Kind, Row};
use crate::widgets::text::render_facts_list;
use draw::byte_text::{display_bytes, display_key, truncate_line};
use draw::registry::resources::note_for_key;
use primitives::texts;
use store_report::mvcc::Lease;
use yew::prelude::*;
use yew::virtual_dom::Key;

/// The maximum number of characters of a key or value shown in a row.
const SHOWN_CHARS_MAX: usize = 120;
/// The magic prefix of protobuf-encoded Kubernetes objects.
const KUBERNETES_MAGIC: &[u8] = b"k8s\0";
const COLUMNS: [&str; 6] = texts(["key", "create", "mod", "ver", "lease", "value"]);

pub(crate) fn render_header() -> Html {
    let column = |text| html! { <span class={text} role="columnheader">{ say(text) }</span> };
    html! {
        <div key="head" class="key-row head" role="row" aria-rowindex="1">
            { for COLUMNS.map(column) }
        </div>
    }
}

/// Renders the row at `place`. `row` is `None` while it is loading.
pub(crate) fn render_row(
    keys: &Keyspace,
    place: usize,
    row: Option<&Row>,
    leases: &[Lease],
) -> Html {
    let bytes: &[u8] = row.map_or(&[], |row| &row.pair.key);
    let kind = row.map(|row| row.kind);
    let is_open = keys.is_open(bytes);
    let name = display_key(bytes);
    let level = row.filter(|_| !keys.is_sorted).map(|row| row.level.to_string());
    let expanded = (kind == Some(Kind::Prefix)).then(|| is_open.to_string());
    let is_active = place == keys.active_row;
    let class = classes!(
        "key-row",
        (kind == Some(Kind::Prefix)).then_some("directory"),
        is_active.then_some("active"),
        match row.map_or(0, |row| row.flash) {
            0 => None,
            1 => Some("written"),
            _ => Some("rewritten"),
        }
    );
    html! {
        <div
            key={yew_key(place, row)}
            id={format!("key-row-{place}")}
            {class}
            role="row"
            aria-rowindex={(place + 2).to_string()}
            aria-level={level}
            aria-expanded={expanded}
            aria-selected={is_active.to_string()}
            title={name.clone()}
            data-key={name}
        >
            { match row {
                Some(row) => render_cells(row, is_open, keys.is_sorted, leases),
                None => render_cell("key", "\u{2026}".into()),
            } }
        </div>
    }
}

/// The note on a special key. Empty for an ordinary key.
fn special_key_note(key: &[u8]) -> String {
    note_for_key(key).map_or_else(String::new, |note| say(note).to_string())
}

/// The row's Yew key: its kind, then each byte as a character.
fn yew_key(place: usize, row: Option<&Row>) -> Key {
    let Some(row) = row else { return Key::from(place.to_string()) };
    let mut key: String = row.pair.key.iter().map(|byte| char::from(*byte)).collect();
    key.insert(0, char::from(b'a' + row.kind as u8));
    Key::from(key)
}

fn render_cell(class: &'static str, text: String) -> Html {
    let is_data = matches!(class, "key" | "value" | "value bytes");
    let translate = is_data.then_some("no");
    // A separate element, so that CSS can truncate the text at its start.
    html! { <span {class} role="gridcell" {translate}><bdi>{ text }</bdi></span> }
}

fn render_cells(row: &Row, is_open: bool, is_sorted: bool, leases: &[Lease]) -> Html {
    let pair = &row.pair;
    if row.kind == Kind::More {
        return render_cell("more", fill("Show {0} more in the sorted list", &[&pair.below]));
    }
    let sign = match (row.kind, is_open) {
        (Kind::Prefix, true) => "\u{25be} ",
        (Kind::Prefix, false) => "\u{25b8} ",
        _ if is_sorted && row.label_offset > 0 => "\u{2026}",
        _ => "",
    };
    let from = row.label_offset.min(pair.key.len());
    // A key equal to the prefix has an empty remainder.
    let name = if from == pair.key.len() {
        fill("(same as the prefix)", &[])
    } else {
        display_key(&pair.key[from..])
    };
    let name =
        render_cell("key", format!("{sign}{}", truncate_line(&name, SHOWN_CHARS_MAX, false)));
    let note = special_key_note(&pair.key);
    if row.kind == Kind::Prefix {
        let count = fill_plural(pair.below, "{0} key", "{0} keys");
        return html! { <>{ name }{ render_cell("amount", count) }{ render_cell("note", note) }</> };
    }
    let lease = match pair.lease {
        0 => "\u{2013}".into(),
        id => match leases.iter().find(|it| it.id == id).and_then(|it| it.left_s) {
            Some(left_s) => fill("{0} of {1} s", &[&left_s, &pair.lease_ttl_s]),
            None => format!("TTL {} s", pair.lease_ttl_s),
        },
    };
    let is_cut = (pair.value.len() as u64) < pair.value_bytes;
    let (value, is_escaped) = display_bytes(&pair.value, is_cut);
    let class = if is_escaped { "value bytes" } else { "value" };
    html! {
        <>
            { name }
            { render_cell("create", pair.create_revision.to_string()) }
            { render_cell("mod", pair.mod_revision.to_string()) }
            { render_cell("ver", pair.version.to_string()) }
            { render_cell("lease", lease) }
            { render_cell(class, truncate_line(&value, SHOWN_CHARS_MAX, is_cut)) }
        </>
    }
}

/// The details of the selected key.
pub(crate) fn render_detail(key: &[u8], keys: &Keyspace) -> Html {
    let pair = keys.results.as_ref().and_then(|seen| seen.detail.clone());
    let is_gone = pair.is_none() && !keys.is_stale();
    let pair = pair.unwrap_or_default();
    let note = special_key_note(key);
    let is_cut = (pair.value.len() as u64) < pair.value_bytes;
    let (value, is_escaped) = display_bytes(&pair.value, is_cut);
    let mut about = fill_plural(pair.value_bytes, "{0} byte", "{0} bytes");
    for (is_so, text) in texts([
        (pair.value.starts_with(KUBERNETES_MAGIC), "{0}, a Kubernetes object in protobuf"),
        (is_escaped, "{0}; unprintable bytes are shown as \\x00"),
        (is_cut, "{0}; only the start is shown"),
    ]) {
        if is_so {
            about = fill(text, &[&about]);
        }
    }
    let lease = match pair.lease {
        0 => fill("none", &[]),
        id => {
            let id = format!("{id:016x}");
            fill("{0}, granted for {1} s", &[&id, &pair.lease_ttl_s])
        }
    };
    let facts = texts([
        ("create revision", pair.create_revision.to_string()),
        ("mod revision", pair.mod_revision.to_string()),
        ("version", pair.version.to_string()),
        ("lease", lease),
        ("value", about),
    ]);
    html! {
        <div key="detail">
            <h2 class="machine" translate="no" data-testid="key-name">{ display_key(key) }</h2>
            <p class="note">{ note }</p>
            <p role="status" hidden={!is_gone}>{ say("This key has been deleted.") }</p>
            <div hidden={pair.version == 0}>
                { render_facts_list(&facts) }
                <pre
                    tabindex="0"
                    role="group"
                    translate="no"
                    aria-label={say("Value")}
                    data-testid="key-value"
                >
                    { value }
                </pre>
            </div>
        </div>
    }
}

//! The explorer's second view: the key tree, the treemap and the value inspector over the file.

use super::SnapshotController;
use crate::app::snapshot::{Selection, Snapshot};
use crate::browser::files::download;
use crate::browser::language::{fill, say};
use crate::views::registry::SelectedValue;
use crate::views::registry::view::{ExplorerHandle, KeyBrowser, ValueInspector};
use crate::widgets::button::{button, plain_button};
use draw::byte_text::display_key;
use draw::registry::explorer::Node;
use draw::registry::format_count;
use draw::wording::format_bytes;
use std::rc::Rc;
use store_report::snapshot::Summary;
use store_report::snapshot::messages::{DecodedObject, Revision};
use yew::prelude::*;

pub(super) fn render_keys(
    summary: &Summary,
    snapshot: &Snapshot,
    inspection: &SnapshotController,
) -> Html {
    let explorer = ExplorerHandle {
        state: Rc::clone(&snapshot.explorer),
        version: snapshot.explorer.borrow().version,
        is_complete: !snapshot.explorer.borrow().all_keys().entries_with_prefix(b"").is_empty(),
        on_action: inspection.update_callback(Snapshot::apply_action),
    };
    let total = summary.keys + if snapshot.with_history { summary.deleted_keys } else { 0 };
    let status = snapshot.is_listing().then(|| say("Reading the keys\u{2026}"));
    let note = match snapshot.listed {
        Some(listed) if listed < total && status.is_none() => fill(
            "Only the {0} largest of {1} keys are listed.",
            &[&format_count(listed), &format_count(total)],
        ),
        _ if snapshot.with_history => {
            fill("Sizes include old revisions, and deleted keys are listed.", &[])
        }
        _ => fill("The keys and values at revision {0}.", &[&summary.revision]),
    };
    let scope = |with_history: bool, text: AttrValue, testid: &'static str| {
        let onclick = inspection.update_callback(move |it, _| it.show_keys(with_history));
        button(testid, text).pressed(snapshot.with_history == with_history).on_click(onclick)
    };
    let hides_deleted_keys = !snapshot.with_history && summary.deleted_keys > 0;
    let no_match = hides_deleted_keys.then(|| {
        say("No live keys match this filter. Choose With history to search deleted keys too.")
    });
    let on_picture = inspection.update_callback(|it, picture| it.picture = picture);
    let inspector =
        snapshot.selection.as_ref().map(|selection| render_inspector(selection, inspection));
    html! {
        <div
            key="keys"
            class="snapshot-keys"
            aria-busy={status.is_some().to_string()}
            data-testid="snapshot-keys"
        >
            <div class="snapshot-scope">
                <span class="group">
                    { scope(false, say("Live data"), "snapshot-scope-live") }
                    { scope(true, say("With history"), "snapshot-scope-history") }
                </span>
                <p class="hint">{ note }</p>
            </div>
            <KeyBrowser {explorer} picture={snapshot.picture} {on_picture} {status} {no_match} {inspector} />
        </div>
    }
}

fn render_inspector(selection: &Selection, inspection: &SnapshotController) -> Html {
    let name = display_key(&selection.request.key);
    let object = selection.object.as_ref().and_then(Option::as_ref);
    let value = match &selection.object {
        None => SelectedValue::Loading,
        Some(None) => SelectedValue::Deleted,
        Some(Some(object)) => {
            SelectedValue::Loaded(Rc::new((object.pair.clone(), object.decoded.clone())))
        }
    };
    html! {
        <ValueInspector
            key={name.clone()}
            name={name.clone()}
            {value}
            writer={None::<String>}
            history={render_revisions(selection, inspection)}
            prefers_history=false
            prefers_yaml=true
            is_masked={object.is_some_and(|it| is_masked(it))}
            actions={object.map(|object| render_actions(object, selection, inspection)).unwrap_or_default()}
            on_put={None::<Callback<_>>}
        />
    }
}

/// Whether the worker has withheld the value.
fn is_masked(object: &DecodedObject) -> bool {
    object.is_secret && object.pair.value.is_empty()
}

fn render_actions(
    object: &Rc<DecodedObject>,
    selection: &Selection,
    inspection: &SnapshotController,
) -> Html {
    let is_masked = is_masked(object);
    let is_yaml = !object.manifest.is_empty();
    let on_download = |is_yaml: bool| {
        let object = Rc::clone(object);
        move |_: MouseEvent| {
            let name = Node::key(&object.pair.key).name();
            let name = name.replace(|it: char| !it.is_alphanumeric() && !"-_.".contains(it), "_");
            if is_yaml {
                download(&format!("{name}.yaml"), object.manifest.as_bytes())
            } else {
                download(&name, &object.pair.value)
            };
        }
    };
    let note = match selection.revisions.first() {
        Some(newest) if newest.version == 0 => {
            fill("This key was deleted at revision {0}.", &[&newest.revision])
        }
        Some(newest) if newest.revision > object.pair.mod_revision => {
            fill("This is an old value. The newest is from revision {0}.", &[&newest.revision])
        }
        _ => String::new(),
    };
    let download_text = say(match (is_yaml, is_masked) {
        (true, true) => "Download masked YAML",
        (true, false) => "Download YAML",
        (false, _) => "Download value",
    });
    html! {
        <>
            <p class="snapshot-outdated" hidden={note.is_empty()}>{ &note }</p>
            if object.is_incomplete {
                <p class="snapshot-outdated" data-testid="snapshot-incomplete">
                    { say("The YAML lacks fields that the lab cannot decode. Only the stored value is complete.") }
                </p>
            }
            <div class="verbs">
                <button
                    hidden={is_masked && !is_yaml}
                    title={
                        is_yaml.then(|| {
                            say("Without the status and the fields that the API server sets, ready \
                                for kubectl apply")
                        })
                    }
                    data-testid="snapshot-download"
                    onclick={on_download(is_yaml)}
                >
                    { download_text }
                </button>
                if object.is_incomplete && !is_masked {
                    { button("snapshot-download-value", say("Download value"))
                        .on_click(on_download(false)) }
                }
                { button("snapshot-reveal", say(if is_masked { "Reveal Secret" } else { "Mask Secret" }))
                    .hidden(!object.is_secret)
                    .on_click(inspection.update_callback(move |it, _| it.set_secret_revealed(is_masked))) }
            </div>
        </>
    }
}

/// The key's revisions in the file. Choosing one shows its value.
fn render_revisions(selection: &Selection, inspection: &SnapshotController) -> Html {
    let shown = selection.object.iter().flatten().next().map(|object| object.pair.mod_revision);
    let item = |&Revision { revision, version, value_bytes }: &Revision| {
        let (change, size) = match version {
            0 => (fill("deleted", &[]), String::new()),
            1 => (fill("created", &[]), format_bytes(value_bytes)),
            _ => (fill("version {0}", &[&version]), format_bytes(value_bytes)),
        };
        html! {
            <li key={revision}>
                <button
                    disabled={version == 0}
                    aria-pressed={(shown == Some(revision)).to_string()}
                    onclick={inspection.update_callback(move |it, _| it.select_revision(revision))}
                >
                    <span>{ fill("Revision {0}", &[&revision]) }</span>
                    <span>{ change }</span>
                    <span>{ size }</span>
                </button>
            </li>
        }
    };
    html! {
        <>
            <ol class="snapshot-revisions" data-testid="snapshot-revisions">
                { for selection.revisions.iter().map(item) }
            </ol>
            { plain_button(say("Show older revisions")).class("link-like")
                .hidden(!selection.has_more)
                .on_click(inspection.update_callback(|it, _| it.request_revisions())) }
        </>
    }
}

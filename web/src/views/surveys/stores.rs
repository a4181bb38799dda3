//! The picture of Data: who uses a directory, the directory, and its snapshot, from left to right.

use super::{render_disc, render_setting};
use crate::browser::language::{fill, say};
use crate::widgets::text::API_SERVER;
use draw::data::{Card, Group, Picture, Row, Transfer};
use why_data::survey::Setting;
use world_view::Frame;
use yew::prelude::*;

/// `key` is the subject, as it was typed.
pub(super) fn render(picture: &Picture, frame: &Frame, key: &str) -> Html {
    // The flag is above the arrow, and the volume below.
    let settings = |all: Option<&[Setting]>| {
        let items = all.into_iter().flatten().map(|it| render_setting(it, false));
        html! { <ul class="settings">{ for items }</ul> }
    };
    let key = key.strip_prefix("/registry/").unwrap_or(key);
    let row = |Row { user, directory, transfer }: &Row| {
        let tone =
            user.as_ref().map(|it| if it.is_running && !it.is_unmounted { "good" } else { "bad" });
        let transfer = transfer.map(|it| match it {
            Transfer::Save => ("arrow", "snapshot save"),
            Transfer::Restore => ("arrow back", "snapshot restore"),
        });
        html! {
            <li>
                <div class={classes!("store-user", tone)}>
                    if let Some(user) = user {
                        <div class="store-programs">
                            <span class="store-client" hidden={!user.has_api_server} translate="no">
                                { API_SERVER }
                            </span>
                            { render_disc(frame, user.member.as_ref()) }
                        </div>
                        <div class="arrow">
                            { settings(user.settings.get(..1)) }
                            { settings(user.settings.get(1..)) }
                        </div>
                    }
                </div>
                { render_card(directory, key, "data-directory") }
                <div class="transfer">
                    { for transfer.map(|(class, text)| html! {
                        <div {class}><code translate="no">{ text }</code></div>
                    }) }
                </div>
            </li>
        }
    };
    let group = |Group { rows, snapshot }: &Group| {
        html! {
            <div class="store-group">
                <ul>{ for rows.iter().map(row) }</ul>
                <div class="snapshot-place">
                    { for snapshot.iter().map(|it| render_card(it, key, "data-snapshot")) }
                </div>
            </div>
        }
    };
    let has_snapshots = picture.groups.iter().any(|it| it.snapshot.is_some());
    html! {
        <div
            class="store-groups"
            data-figure=""
            data-testid="data"
            data-snapshots={has_snapshots.to_string()}
            tabindex="0"
            role="group"
            aria-label={say("Data")}
        >
            { for picture.groups.iter().map(group) }
        </div>
    }
}

fn render_card(card: &Card, key: &str, testid: &'static str) -> Html {
    let verdict = card.has_key.map(|has_key| {
        let (class, text) = if has_key {
            ("good", fill("\u{2713} has {0}", &[&key]))
        } else {
            ("bad", fill("\u{2715} lacks {0}", &[&key]))
        };
        html! { <b {class}>{ text }</b> }
    });
    html! {
        <div
            class={classes!("store", card.tone)}
            data-testid={testid}
            data-path={card.path.clone()}
            data-revision={card.revision.map(|it| it.to_string())}
            data-has-key={card.has_key.map(|it| it.to_string())}
        >
            <p translate="no">
                <code>{ &card.path }</code>{ " " }<span>{ fill("on {0}", &[&card.machines.join(", ")]) }</span>
            </p>
            <span>{ &card.facts }</span>
            <b class="remark" hidden={card.remark.is_none()}>{ card.remark.clone() }</b>
            <>{ for card.warnings.iter().map(|it| html! { <b class="bad">{ it }</b> }) }</>
            { verdict }
        </div>
    }
}

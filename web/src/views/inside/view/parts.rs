//! The boxes of the Inside view. Pointing at a heading, a label or a button explains it.

use crate::browser::language::{current_language, say};
use crate::session::handle::{Request, SessionHandle};
use crate::widgets::capture;
use crate::widgets::extras::{Extra, render_extra};
use draw::Caption;
use draw::inside::{Bar, KeyRow, Maintenance, Panel, Part, Picture, Report, Row, Tone, Topic};
use primitives::Language;
use yew::prelude::*;

const BAR_UNITS: u64 = 1000;
const SEGMENTS: [(Topic, &str); 3] =
    [(Topic::CurrentKeys, "current"), (Topic::History, "history"), (Topic::FreePages, "free")];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Pointed {
    Topic(Topic),
    Action(Maintenance),
}

impl Pointed {
    pub(super) fn describe(self, report: &Report, language: &Language) -> Option<Caption> {
        Some(match self {
            Pointed::Topic(topic) => topic.describe(report, language),
            Pointed::Action(action) => action.describe(report.memory.as_ref()?, language),
        })
    }
}

pub(super) struct Parts<'a> {
    pub(super) session: &'a SessionHandle,
    pub(super) member: &'a str,
    pub(super) report: &'a Report,
    pub(super) picture: Picture,
    pub(super) empty: Vec<Part>,
    pub(super) active: &'a [Part],
    /// The report is not from a replay, so its buttons can act on it.
    pub(super) is_present: bool,
    pub(super) pointed: Option<Pointed>,
    pub(super) point: UseStateSetter<Option<Pointed>>,
    pub(super) has_small_print: bool,
}

fn row_classes(row: &Row) -> Classes {
    classes!(
        row.tone.class(),
        row.is_pending.then_some("pending"),
        row.is_focused.then_some("focused")
    )
}

fn render_tombstone(row: &Row) -> Option<Html> {
    (row.tone == Tone::Tombstone && row.number > 0)
        .then(|| html! { <i role="img" aria-label={say("Tombstone")}>{ "\u{2715}" }</i> })
}

/// `unit` precedes each row's number.
fn render_rows(rows: &[Row], unit: &'static str) -> Html {
    let row = |row: &Row| {
        html! {
            <li class={row_classes(row)} title={row.text.clone()}>
                <b hidden={row.number == 0}>{ unit }{ row.number }</b>
                <span>{ &row.text }</span>
                { render_tombstone(row) }
            </li>
        }
    };
    html! { <ul class="inside-rows" translate="no">{ for rows.iter().map(row) }</ul> }
}

fn render_panel(panel: &Panel, unit: &'static str) -> Html {
    html! {
        <>
            { render_rows(&panel.rows, unit) }
            { render_extra(Extra::SmallPrint, html! {
                <p class="inside-note" title={panel.note.clone()}>{ &panel.note }</p>
            }) }
        </>
    }
}

fn render_key(key: &KeyRow, revisions_max: usize) -> Html {
    let earlier = key.revisions.len().saturating_sub(revisions_max);
    let revision = |row: &Row| {
        html! { <b class={row_classes(row)}>{ render_tombstone(row) }{ REVISION }{ row.number }</b> }
    };
    html! {
        <li class={[None, None, None, Some("fourth")].get(key.age).copied().unwrap_or(Some("older"))}>
            <span title={key.key.clone()}><bdi>{ &key.key }</bdi></span>
            <i hidden={!key.has_earlier && earlier == 0}>{ "\u{2026}" }</i>
            { for key.revisions[earlier..].iter().map(revision) }
        </li>
    }
}

/// etcdctl's own abbreviation, as in `--rev`.
const REVISION: &str = "rev ";

impl Parts<'_> {
    fn render_button(
        &self,
        pointed: Pointed,
        class: &'static str,
        testid: Option<&'static str>,
        text: AttrValue,
        onclick: Option<Callback<MouseEvent>>,
    ) -> Html {
        let point = |pointed: Option<Pointed>| {
            let point = self.point.clone();
            Callback::from(move |()| point.set(pointed))
        };
        let enter = point(Some(pointed));
        let leave = point(None);
        // A finger leaves as soon as it is lifted, so a tap explains until the focus moves on.
        let onpointerleave = capture!([leave], move |event: PointerEvent| {
            if event.pointer_type() == "mouse" {
                leave.emit(());
            }
        });
        html! {
            <button
                {class}
                data-testid={testid}
                aria-describedby="inside-caption"
                onpointerenter={enter.reform(|_| ())}
                onfocus={enter.reform(|_| ())}
                {onpointerleave}
                onblur={leave.reform(|_| ())}
                onclick={onclick.unwrap_or_else(|| enter.reform(|_| ()))}
            >
                { text }
            </button>
        }
    }

    fn render_topic(&self, topic: Topic, class: &'static str, text: AttrValue) -> Html {
        self.render_button(Pointed::Topic(topic), class, None, text, None)
    }

    /// An arrow leads to each part on the way of a write.
    fn render_part(
        &self,
        part: Part,
        testid: &'static str,
        [title, subtitle]: [AttrValue; 2],
        content: Html,
    ) -> Html {
        let is_on_disk =
            matches!(part, Part::Snapshots | Part::Copies | Part::Wal | Part::Database);
        let has_arrow = !matches!(part, Part::Request | Part::Snapshots | Part::Copies);
        let is_lost = !is_on_disk && !self.picture.has_memory;
        html! {
            <div
                class={
                    classes!(
                        "inside-part",
                        testid,
                        self.active.contains(&part).then_some("active"),
                        is_lost.then_some("lost")
                    )
                }
                hidden={self.empty.contains(&part)}
                data-testid={testid}
            >
                <i class="inside-arrow" hidden={!has_arrow} aria-hidden="true" />
                <h4>
                    { self.render_topic(Topic::Part(part), "inside-topic", title) }
                    if self.has_small_print {
                        <small>{ subtitle }</small>
                    }
                </h4>
                { content }
            </div>
        }
    }

    fn render_action(&self, action: Maintenance, testid: &'static str, text: AttrValue) -> Html {
        let arguments =
            self.report.memory.as_ref().map(|it| action.arguments(it)).unwrap_or_default();
        let member = self.member.to_owned();
        let point = self.point.clone();
        let session = self.session.clone();
        let run = Callback::from(move |_| {
            let state = session.state();
            let line = draw::members::etcdctl_for(
                &state.frame,
                state.params.options.kubernetes,
                &member,
                &arguments,
            );
            drop(state);
            point.set(None);
            let line = line.unwrap_or_else(|| format!("etcdctl {arguments}"));
            session.request(Request::run(line));
        });
        self.render_button(Pointed::Action(action), "", Some(testid), text, Some(run))
    }

    /// While an action is pointed at, the bar shows its result, at the present scale.
    fn render_space(&self) -> Option<Html> {
        let now = self.picture.bar.as_ref().filter(|_| self.has_small_print)?;
        let space = &self.report.memory.as_ref()?.space;
        let preview = match self.pointed {
            Some(Pointed::Action(action)) => {
                let earlier_bytes =
                    space.size_bytes + now.returned.as_ref().map_or(0, |it| it.bytes);
                Some(Bar::new(&action.forecast(space), earlier_bytes, &current_language()))
            }
            _ => None,
        };
        let bar = preview.as_ref().unwrap_or(now);
        let units = |bytes: u64| (bytes * BAR_UNITS).div_ceil(now.scale_bytes);
        let mut start_bytes = 0;
        let segments = bar.segments.iter().zip(SEGMENTS.map(|it| it.1));
        let returned = bar.returned.iter().map(|it| (it, "returned"));
        let rectangles = segments.chain(returned).map(|(segment, class)| {
            let x = units(start_bytes);
            start_bytes += segment.bytes;
            html! {
                <rect
                    {class}
                    x={x.to_string()}
                    width={(units(start_bytes) - x).to_string()}
                    height="10"
                />
            }
        });
        let labels = bar.segments.iter().zip(SEGMENTS).map(|(segment, (topic, class))| {
            self.render_topic(topic, class, segment.label.clone().into())
        });
        Some(html! {
            <div
                class="inside-space"
                data-testid="inside-space"
                data-preview={preview.is_some().to_string()}
                data-size={space.size_bytes.to_string()}
                data-in-use={space.in_use_bytes.to_string()}
            >
                <svg
                    viewBox={format!("0 0 {BAR_UNITS} 10")}
                    preserveAspectRatio="none"
                    aria-hidden="true"
                >
                    <>{ for rectangles }</>
                    <>
                        {
                            for now.quota_bytes.map(|bytes| {
                                html! {
                                    <path class="quota" d={format!("M{} -3v16", units(bytes))} />
                                }
                            })
                        }
                    </>
                </svg>
                <p>
                    <>{ for labels }</>
                    <span class={space.has_space_alarm.then_some("bad")}>{ &bar.total }</span>
                    <span>{ bar.returned.as_ref().map(|it| it.label.clone()) }</span>
                </p>
                <div hidden={!self.is_present}>
                    { self.render_action(Maintenance::Compact, "inside-compact", say("Compact")) }
                    { self.render_action(Maintenance::Defragment, "inside-defragment", say("Defragment")) }
                    {
                        for space.has_space_alarm.then(|| {
                            self.render_action(Maintenance::Disarm, "inside-disarm", say("Disarm"))
                        })
                    }
                </div>
            </div>
        })
    }

    pub(super) fn render(&self) -> Html {
        let picture = &self.picture;
        // On a slide, a key beside the watchers has room for two revisions.
        let is_narrow = !self.has_small_print && !self.empty.contains(&Part::Watchers);
        let revisions_max = if is_narrow { 2 } else { usize::MAX };
        let keys = html! {
            <>
                <ul class="inside-keys" translate="no">
                    { for picture.keys.iter().map(|key| render_key(key, revisions_max)) }
                </ul>
                if self.has_small_print {
                    <p class="inside-note">{ &picture.keys_note }</p>
                }
            </>
        };
        let snapshots = html! {
            <>
                <div class="inside-kinds">
                    { self.render_topic(Topic::RaftSnapshot, "", say("Raft snapshot")) }
                    { self.render_topic(Topic::SentSnapshot, "", say("Sent to a follower")) }
                    { self.render_topic(Topic::Backup, "", say("Backup")) }
                </div>
                { render_panel(&picture.snapshots, "") }
            </>
        };
        let database =
            html! { <>{ render_panel(&picture.database, REVISION) }{ self.render_space() }</> };
        let memory_title = say(if picture.has_memory {
            "In memory: rebuilt after a restart"
        } else {
            "In memory: lost with the process"
        });
        html! {
            <div class="inside-parts" data-figure="">
                <div class="inside-memory">
                    <h3>{ memory_title }</h3>
                    { self.render_part(
                        Part::Request,
                        "inside-request",
                        [say("Request"), say("From a client")],
                        render_panel(&picture.request, ""),
                    ) }
                    { self.render_part(
                        Part::Log,
                        "inside-log",
                        [say("Raft log"), say("Orders the writes")],
                        render_panel(&picture.log, ""),
                    ) }
                    { self.render_part(
                        Part::Index,
                        "inside-index",
                        [say("Key index"), say("From a key to its revisions")],
                        keys,
                    ) }
                    { self.render_part(
                        Part::Watchers,
                        "inside-watchers",
                        [say("Watchers"), say("Next revision")],
                        render_panel(&picture.watchers, REVISION),
                    ) }
                </div>
                <div class="inside-disk">
                    <h3>{ say("On disk") }</h3>
                    { self.render_part(
                        Part::Snapshots,
                        "inside-snapshots",
                        [say("Snapshots"), say("Three kinds")],
                        snapshots,
                    ) }
                    { self.render_part(
                        Part::Copies,
                        "inside-copies",
                        [say("Copies"), say("On all members")],
                        render_panel(&picture.copies, ""),
                    ) }
                    { self.render_part(
                        Part::Wal,
                        "inside-wal",
                        [say("Write-ahead log"), say("Synced before the OK")],
                        render_panel(&picture.wal, ""),
                    ) }
                    { self.render_part(
                        Part::Database,
                        "inside-database",
                        [say("Database"), say("member/snap/db, ordered by revision")],
                        database,
                    ) }
                </div>
            </div>
        }
    }
}

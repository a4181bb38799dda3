//! Zooms in on a few keys: each becomes a box below its owner, and all squares become a small map.
//!
//! The boxes of all steps have their places from the start, so none moves from one step to the next.

use super::Drawing;
use crate::geometry::{Rect, rounded_rect_path};
use crate::measure::Style;
use crate::registry::closeup::{Closeup, Object, Tone};
use crate::registry::resources::ObjectKey;
use crate::{Item, fitted_text, format_coordinate, path_item};
use primitives::{Language, plural};

/// Owners are above their dependants. Other resources follow, and more than two share one row.
const ROWS: [&str; 8] = [
    "minions",
    "cronjobs",
    "deployments",
    "daemonsets",
    "statefulsets",
    "jobs",
    "replicasets",
    "pods",
];
/// In a longer row, the keys with the same owner and state share a box.
const ROW_KEYS_MAX: usize = 12;
/// The first with which everything fits is chosen.
const SCALES: [f64; 3] = [1.5, 1.25, 1.0];
/// In a narrower pane, a row's label is above its boxes.
const WIDE_FROM: f64 = 520.0;
const LABEL_WIDTH: f64 = 98.0;
const LABEL_HEIGHT: f64 = 18.0;
const BOX_HEIGHT: f64 = 38.0;
const BOX_WIDTH_MIN: f64 = 70.0;
const BOX_WIDTH_MAX: f64 = 170.0;
const GAP: f64 = 7.0;
const ROW_GAPS: [f64; 2] = [30.0, 14.0];
const MAP_PITCH: f64 = 5.0;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Zoom {
    /// The magnification of all that follows.
    pub scale: f64,
    /// The labels of the rows, and the links.
    pub background: Vec<Item>,
    pub map_caption: Vec<Item>,
    pub boxes: Vec<ObjectBox>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct ObjectBox {
    /// The same in every step.
    pub id: String,
    /// The first of its keys, with the state of all.
    pub object: Object,
    /// The index of that key's square.
    pub square: Option<usize>,
    pub x: f64,
    pub y: f64,
    pub width: f64,
    pub height: f64,
    /// The place of the square from which it grows. It and the items are relative to `x` and `y`.
    pub origin: (f64, f64),
    pub items: Vec<Item>,
}

struct Row<'a> {
    resources: Vec<&'a str>,
    is_merged: bool,
    /// The id and the owner of each box.
    slots: Vec<(String, Option<&'a str>)>,
}

impl Row<'_> {
    fn id(&self, object: &Object) -> String {
        if self.is_merged {
            format!(
                "{} {} {}",
                resource(object),
                object.owner.as_deref().unwrap_or(""),
                object.state
            )
        } else {
            object.key.clone()
        }
    }
}

#[derive(Default)]
struct Layout {
    places: Vec<(String, Rect)>,
    /// The frames around the dependants of an owner, where they need several lines.
    frames: Vec<Rect>,
    /// The baseline of each row's label.
    baselines: Vec<f64>,
    height: f64,
}

fn resource(object: &Object) -> &str {
    ObjectKey::parse(&object.key).resource
}

fn rows(closeups: &[Closeup]) -> Vec<Row<'_>> {
    let objects = || closeups.iter().flat_map(|it| &it.objects);
    let mut others = Vec::new();
    for name in objects().map(resource) {
        if !ROWS.contains(&name) && !others.contains(&name) {
            others.push(name);
        }
    }
    let shared = if others.len() > 2 { others.len() } else { 1 };
    let mut rows: Vec<Row> = Vec::new();
    for resources in ROWS.chunks(1).chain(others.chunks(shared)) {
        let mut row = Row { resources: resources.into(), is_merged: false, slots: Vec::new() };
        for is_merged in [false, true] {
            (row.is_merged, row.slots) = (is_merged, Vec::new());
            for object in objects().filter(|it| resources.contains(&resource(it))) {
                let id = row.id(object);
                if row.slots.iter().all(|it| it.0 != id)
                    && (is_merged || row.slots.len() <= ROW_KEYS_MAX)
                {
                    row.slots.push((id, object.owner.as_deref()));
                }
            }
            if row.slots.len() <= ROW_KEYS_MAX {
                break;
            }
        }
        rows.push(row);
    }
    rows.retain(|it| !it.slots.is_empty());
    rows
}

impl Layout {
    fn new(rows: &[Row], width: f64, row_gap: f64) -> Layout {
        let is_wide = width >= WIDE_FROM;
        let indent = if is_wide { LABEL_WIDTH } else { 0.0 };
        let longest = rows.iter().map(|it| it.slots.len()).max().unwrap_or(0) as f64;
        let inner = (width - indent - GAP).min(longest * (BOX_WIDTH_MAX + 4.0 * GAP));
        let left = (indent + width - inner) / 2.0;
        let mut layout = Layout { height: GAP, ..Layout::default() };
        for row in rows {
            let top = layout.height + if is_wide { 0.0 } else { LABEL_HEIGHT - GAP };
            layout.baselines.push(top + if is_wide { BOX_HEIGHT / 2.0 + 4.0 } else { -GAP });
            let owner_x = |owner: Option<&str>| layout.place(owner).map_or(f64::MAX, |it| it.x);
            let mut slots = Vec::from_iter(row.slots.iter().map(|it| (owner_x(it.1), &it.0)));
            primitives::sort_by(&mut slots, |one, other| one.0.total_cmp(&other.0));
            let mut groups = Vec::from_iter(slots.chunk_by(|one, other| one.0 == other.0));
            if groups.len() as f64 * (BOX_WIDTH_MIN + 2.0 * GAP) > inner {
                groups = vec![&slots];
            }
            let share = inner / groups.len() as f64;
            let mut bottom = top;
            for (at, group) in (0..).zip(&groups) {
                let area =
                    Rect { x: left + f64::from(at) * share, y: top, width: share, height: 0.0 };
                bottom = bottom.max(layout.place_group(group, area));
            }
            layout.height = bottom + row_gap;
        }
        layout.height += GAP - row_gap;
        layout
    }

    /// Returns the group's lower edge.
    fn place_group(&mut self, group: &[(f64, &String)], area: Rect) -> f64 {
        let inner = area.width - GAP;
        let lines = group.len().div_ceil(((inner / (BOX_WIDTH_MIN + GAP)) as usize).max(1));
        let columns = group.len().div_ceil(lines);
        let pitch = inner / columns as f64;
        let width = (pitch - GAP).min(BOX_WIDTH_MAX);
        for (at, (_, id)) in group.iter().enumerate() {
            let x = area.x + GAP / 2.0 + ((at % columns) as f64 + 0.5) * pitch - width / 2.0;
            let y = area.y + (at / columns) as f64 * (BOX_HEIGHT + GAP);
            self.places.push(((*id).clone(), Rect { x, y, width, height: BOX_HEIGHT }));
        }
        let height = lines as f64 * (BOX_HEIGHT + GAP) - GAP;
        if lines > 1 {
            self.frames.push(Rect {
                x: area.x + 2.0,
                y: area.y - 4.0,
                width: area.width - 4.0,
                height: height + 8.0,
            });
        }
        area.y + height
    }

    fn place(&self, id: Option<&str>) -> Option<Rect> {
        self.places.iter().find(|it| Some(it.0.as_str()) == id).map(|it| it.1)
    }
}

/// The box for these keys, which share a state.
fn draw_box(objects: &[&Object], row: &Row, place: Rect, language: &Language) -> Vec<Item> {
    let Object { name, state, owner, .. } = objects[0];
    let outline = Rect { x: 0.0, y: 0.0, ..place };
    let mut items = vec![path_item("object-body", rounded_rect_path(outline, 7.0))];
    if objects.iter().any(|it| it.is_subject) {
        items.push(path_item("object-ring", rounded_rect_path(outline.inset(-2.5), 9.0)));
    }
    let mut names = vec![name.clone()];
    let prefix = owner.as_deref().map(|it| ObjectKey::parse(it).name);
    names.extend(prefix.and_then(|it| name.strip_prefix(it)).map(|it| format!("\u{2026}{it}")));
    let count = objects.len() as u64;
    if count > 1 {
        names = vec![language.fill(plural(count, "{0} key", "{0} keys"), &[&count])];
    }
    let x = place.width / 2.0;
    let notes = match (row.resources.len(), state.is_empty()) {
        (1, true) => Vec::new(),
        (1, false) => vec![state.clone()],
        _ => vec![
            format!("{}/ {state}", resource(objects[0])).trim_end().into(),
            format!("{}/", resource(objects[0])),
        ],
    };
    let y = if notes.is_empty() { 23.0 } else { 16.0 };
    items.extend(fitted_text("payload", x, y, place.width - 12.0, &names));
    items.extend(fitted_text("note", x, 31.0, place.width - 4.0, &notes));
    items
}

impl Drawing {
    /// Draws the closeup with this index, for a pane of this height. The drawing may be higher.
    pub fn zoom_in(
        &mut self,
        closeups: &[Closeup],
        shown: usize,
        height: f64,
        language: &Language,
    ) {
        let Some(closeup) = closeups.get(shown) else { return };
        let rows = rows(if closeup.is_standalone { &closeups[shown..=shown] } else { closeups });
        let fit = |(scale, row_gap): (f64, f64)| {
            let layout = Layout::new(&rows, self.width / scale, row_gap);
            let columns = ((self.width / scale / MAP_PITCH) as usize).max(1);
            let map_height = self.squares.len().div_ceil(columns) as f64 * MAP_PITCH;
            let needed = (layout.height + LABEL_HEIGHT + map_height + 2.0) * scale;
            (scale, layout, columns, map_height, needed)
        };
        let scales = SCALES.into_iter().filter(|it| *it == 1.0 || self.width / it >= WIDE_FROM);
        let mut fits = scales.flat_map(|scale| ROW_GAPS.map(|gap| (scale, gap))).map(fit);
        let (scale, layout, columns, map_height, needed) =
            fits.find(|it| it.4 < height).unwrap_or_else(|| fit((1.0, ROW_GAPS[1])));

        // The boxes of the first step grow out of the large squares, and later ones out of the map.
        let large = self.squares.clone();
        self.height = needed.max(height - 1.0);
        self.side = (MAP_PITCH - 1.0) * scale;
        self.background.clear();
        let map_top = self.height / scale - map_height - 2.0;
        for (at, square) in self.squares.iter_mut().enumerate() {
            square.x = (at % columns) as f64 * MAP_PITCH * scale;
            square.y = (map_top + (at / columns) as f64 * MAP_PITCH) * scale;
        }
        let origins = if shown == 0 { &large } else { &self.squares };

        let mut zoom = Zoom { scale, ..Zoom::default() };
        let width = self.width / scale;
        for (row, baseline) in rows.iter().zip(&layout.baselines) {
            let room = if width >= WIDE_FROM { LABEL_WIDTH } else { width };
            let labels = match row.resources[..] {
                [name] => [name, name.rsplit('/').next().unwrap_or(name)]
                    .map(|it| format!("{it}/"))
                    .into(),
                _ => vec![language.say("other").into()],
            };
            let label = Style::for_class("label").fit_or_truncate(room, &labels);
            zoom.background
                .extend(label.map(|it| crate::text_item("label east", 0.0, *baseline, it)));
            for (id, _) in &row.slots {
                let is_own =
                    |it: &&Object| row.resources.contains(&resource(it)) && row.id(it) == *id;
                let objects = Vec::from_iter(closeup.objects.iter().filter(is_own));
                let Some((first, place)) = objects.first().zip(layout.place(Some(id))) else {
                    continue;
                };
                let square = origins.iter().position(|it| *it.key == *first.key.as_bytes());
                let origin = square.map_or((0.0, 0.0), |at| {
                    (origins[at].x / scale - place.x, origins[at].y / scale - place.y)
                });
                let Rect { x, y, width, height } = place;
                let items = draw_box(&objects, row, place, language);
                let is_subject = objects.iter().any(|it| it.is_subject);
                let object = Object { is_subject, ..(*first).clone() };
                zoom.boxes.push(ObjectBox {
                    id: id.clone(),
                    object,
                    square,
                    x,
                    y,
                    width,
                    height,
                    origin,
                    items,
                });
            }
        }
        let caption = std::slice::from_ref(&closeup.share);
        zoom.map_caption.extend(fitted_text("note east", 0.0, map_top - 5.0, width, caption));
        zoom.draw_links(&layout);
        self.zoom = Some(zoom);
    }
}

impl Zoom {
    /// Dependants in a frame share one link.
    fn draw_links(&mut self, layout: &Layout) {
        let mut links = Vec::new();
        for own in &self.boxes {
            let place = Rect { x: own.x, y: own.y, width: own.width, height: own.height };
            let frame = layout.frames.iter().find(|it| it.contains(place));
            links.extend(frame.map(|it| path_item("square-card", rounded_rect_path(*it, 9.0))));
            let to = frame.unwrap_or(&place);
            let is_owner =
                |it: &&ObjectBox| Some(&it.id) == own.object.owner.as_ref() && it.y < to.y;
            if let Some(owner) =
                self.boxes.iter().find(is_owner).filter(|_| own.object.tone != Tone::Gone)
            {
                let [x1, y1, x2, y2] =
                    [owner.x + owner.width / 2.0, owner.y + owner.height, to.centre().x, to.y]
                        .map(format_coordinate);
                links.push(path_item("object-link", format!("M{x1} {y1}L{x2} {y2}")));
            }
        }
        for link in links {
            if !self.background.contains(&link) {
                self.background.push(link);
            }
        }
    }
}

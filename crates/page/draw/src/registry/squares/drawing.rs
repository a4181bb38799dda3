//! The places and the looks of the squares: a card for each category, with its strips.
//!
//! Each strip has room to grow, and the Events, which grow with every command, come last.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::{Square, Squares, Strip, Zoom};
use crate::geometry::{Point, Rect, rounded_rect_path};
use crate::measure::Style;
use crate::registry::format_count;
use crate::registry::resources::{Category, ObjectKey};
use crate::{Item, fitted_text, format_coordinate, path_item};
use primitives::{Language, texts};

/// How long a write lights its square, in milliseconds.
const LIT_MS: f64 = 1_200.0;
const COLUMN_WIDTH_MIN: f64 = 275.0;
/// The distances between squares. The first with which all cards fit is chosen.
const PITCHES: [f64; 7] = [24.0, 21.0, 18.0, 16.0, 14.0, 13.0, 12.0];
const PADDINGS: [f64; 2] = [6.0, 0.0];
/// In one column the drawing scrolls anyway, and a finger has to hit a square.
const NARROW_PITCH: f64 = 18.0;
const GAP: f64 = 8.0;
const PADDING: f64 = 10.0;
const TITLE_HEIGHT: f64 = 23.0;
const LABEL_HEIGHT: f64 = 16.0;
/// The width of the workloads' labels, which stand to the left of their squares.
const LABEL_WIDTH: f64 = 94.0;
const LINKS_MAX: usize = 60;
const TWO_COLUMNS: [&[Category]; 2] = [
    &[Category::Workloads, Category::Nodes, Category::Network],
    &[Category::Configuration, Category::Machinery, Category::Access],
];
const THREE_COLUMNS: [&[Category]; 3] = [
    &[Category::Workloads, Category::Nodes],
    &[Category::Configuration, Category::Network],
    &[Category::Machinery, Category::Access],
];
const BOTTOM: [Category; 3] = [Category::Custom, Category::Other, Category::Events];

/// A key's part in the shown step of an explanation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    Written,
    Deleted,
    /// It does not exist at this step.
    Absent,
    /// It exists at this step, and belongs to the explanation.
    Present,
}

/// What stands out.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Emphasis {
    /// While there are any, present writes do not light up.
    pub marks: BTreeMap<Vec<u8>, Mark>,
    /// The keys of other namespaces are dimmed.
    pub namespace: Option<String>,
    pub selected: Option<Vec<u8>>,
    /// The owner of each key whose owner is known.
    pub owners: Rc<BTreeMap<Vec<u8>, Vec<u8>>>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drawing {
    pub width: f64,
    pub height: f64,
    /// The side of a square.
    pub side: f64,
    /// The cards, their labels, and the links from owners to dependants.
    pub background: Vec<Item>,
    /// In reading order.
    pub squares: Vec<DrawnSquare>,
    /// By name, with Kubernetes' own last.
    pub namespaces: Vec<String>,
    /// It has to be drawn again when the light goes out.
    pub is_lit: bool,
    /// With it, the squares are a small map.
    pub zoom: Option<Zoom>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct DrawnSquare {
    pub key: Rc<[u8]>,
    /// The number of keys that it stands for now; 0 for a deleted one.
    pub keys: usize,
    pub x: f64,
    pub y: f64,
    pub hue: &'static str,
    pub look: &'static str,
}

impl Drawing {
    /// The key that an arrow key, such as `ArrowUp`, leads to. Without a start it is the first.
    pub fn neighbour(&self, from: Option<&[u8]>, arrow: &str) -> Option<Rc<[u8]>> {
        let Some(at) = self.squares.iter().position(|it| Some(&*it.key) == from) else {
            return self.squares.first().map(|it| Rc::clone(&it.key));
        };
        let own = &self.squares[at];
        let distance = |it: &DrawnSquare| (it.x - own.x).hypot(it.y - own.y);
        let nearest = |sign: f64| {
            let beyond = self.squares.iter().filter(|it| (it.y - own.y) * sign > 1.0);
            beyond.min_by(|a, b| distance(a).total_cmp(&distance(b)))
        };
        let next = match arrow {
            "ArrowLeft" => self.squares.get(at.wrapping_sub(1)),
            "ArrowRight" => self.squares.get(at + 1),
            "ArrowUp" => nearest(-1.0),
            _ => nearest(1.0),
        };
        Some(Rc::clone(&next.unwrap_or(own).key))
    }
}

struct Painter<'a> {
    strips: &'a [Strip],
    emphasis: &'a Emphasis,
    language: &'a Language,
    now_ms: f64,
    pitch: f64,
    /// Spare height, above and below the squares of each card.
    padding: f64,
    out: Drawing,
}

/// `None` for a cluster-scoped key.
fn namespace_of(key: &[u8]) -> Option<&str> {
    let key = std::str::from_utf8(key).ok().filter(|it| it.starts_with(crate::registry::ROOT))?;
    Some(ObjectKey::parse(key).namespace).filter(|it| !it.is_empty())
}

fn is_system(key: &[u8]) -> bool {
    namespace_of(key).is_some_and(|it| it.starts_with("kube-"))
}

impl Squares {
    /// Draws for a pane of this size. The drawing may be higher.
    pub fn draw(
        &self,
        size: (f64, f64),
        emphasis: &Emphasis,
        now_ms: f64,
        language: &Language,
    ) -> Drawing {
        let (width, height) = size;
        let paint = |(pitch, padding): (f64, f64)| {
            let out = Drawing { width, side: (pitch * 0.8).round(), ..Drawing::default() };
            let mut painter =
                Painter { strips: &self.strips, emphasis, language, now_ms, pitch, padding, out };
            painter.draw_cards();
            painter
        };
        // It is kept while the size stays, because another pitch would move every square.
        let kept = self.spacing.get().filter(|it| it[0] == size).map(|it| it[1]);
        let spacing = kept.unwrap_or_else(|| {
            if width < 2.0 * COLUMN_WIDTH_MIN {
                return (NARROW_PITCH, 0.0);
            }
            let mut spacings =
                PITCHES.into_iter().flat_map(|pitch| PADDINGS.map(|padding| (pitch, padding)));
            spacings.find(|it| paint(*it).out.height + it.0 <= height).unwrap_or((PITCHES[6], 0.0))
        });
        // A hidden pane has no size.
        if self.is_loaded && width > 0.0 {
            self.spacing.set(Some([size, spacing]));
        }
        let mut painter = paint(spacing);
        painter.draw_links();
        let keys = self.strips.iter().flat_map(|it| &it.squares).filter(|it| it.keys > 0);
        let names: BTreeSet<&str> = keys.filter_map(|it| namespace_of(&it.key)).collect();
        let mut namespaces: Vec<String> = names.into_iter().map(String::from).collect();
        namespaces.sort_by_key(|it| it.starts_with("kube-"));
        Drawing { namespaces, ..painter.out }
    }
}

impl Painter<'_> {
    fn draw_cards(&mut self) {
        let width = self.out.width;
        let count = (width / COLUMN_WIDTH_MIN).floor().clamp(1.0, 3.0);
        let columns: &[&[Category]] = if count < 3.0 { &TWO_COLUMNS } else { &THREE_COLUMNS };
        let column_width = (width + GAP) / count - GAP;
        let mut bottom = 0.0_f64;
        let mut cards: Vec<Rect> = Vec::new();
        let mut last_cards = Vec::new();
        for (at, column) in (0..).zip(columns) {
            let x = f64::from(at) * (column_width + GAP);
            let top = if count > 1.0 { Point { x, y: 0.0 } } else { Point { x: 0.0, y: bottom } };
            let first = cards.len();
            bottom = bottom.max(self.draw_column(column, top, column_width, &mut cards));
            last_cards.extend((first..cards.len()).next_back().filter(|_| count > 1.0));
        }
        // The columns end on one line.
        last_cards.into_iter().for_each(|at| cards[at].height = bottom - GAP - cards[at].y);
        bottom = self.draw_column(&BOTTOM, Point { x: 0.0, y: bottom }, width, &mut cards);
        self.out.height = (bottom - GAP).max(0.0);
        let frame = |card: Rect| path_item("square-card", rounded_rect_path(card.inset(0.5), 10.0));
        self.out.background.splice(..0, cards.into_iter().map(frame));
    }

    /// Returns the top of whatever follows.
    fn draw_column(
        &mut self,
        categories: &[Category],
        mut at: Point,
        width: f64,
        cards: &mut Vec<Rect>,
    ) -> f64 {
        for category in categories {
            if let Some(card) = self.draw_card(*category, at, width) {
                at.y = card.bottom() + GAP;
                cards.push(card);
            }
        }
        at.y
    }

    /// Draws the contents of a card, if it has any, and returns its frame.
    fn draw_card(&mut self, category: Category, at: Point, width: f64) -> Option<Rect> {
        let strips = self.strips.iter().filter(|it| it.category == category);
        strips.clone().next()?;
        let left = at.x + PADDING;
        let inner = width - 2.0 * PADDING;

        let title = match category {
            Category::Events => texts("Events, deleted after an hour"),
            Category::Access => texts("Access control: roles, bindings and service accounts"),
            _ => category.title(),
        };
        let mut titles = [title, category.title()].map(|it| self.language.say(it).to_string());
        let is_one_strip = strips.clone().all(|it| it.name.is_empty());
        if let Some(strip) = strips.clone().next().filter(|_| is_one_strip) {
            titles = titles.map(|title| self.with_scale(&title, strip));
        }
        self.out.background.extend(fitted_text(
            "role east",
            left,
            at.y + 17.0 + self.padding / 2.0,
            inner,
            &titles,
        ));
        let mut y = at.y + TITLE_HEIGHT + self.padding;
        let mut used = 0.0;
        let mut row_height = 0.0_f64;
        let named = strips.clone().filter(|it| !it.name.is_empty());
        for strip in named.chain(strips.filter(|it| it.name.is_empty())) {
            let name = if strip.name.is_empty() { self.language.say("other") } else { &strip.name };
            let label = self.with_scale(name, strip);
            let label_width = Style::for_class("label").width(&label);
            let is_owner_row = category == Category::Workloads
                && super::WORKLOADS.contains(&strip.name.as_str())
                && strip.keys_per_square == 1;
            let capacity = (strip.squares.len() + 2).next_multiple_of(4);
            let wanted = label_width.max(capacity as f64 * self.pitch);
            let own = if is_owner_row || is_one_strip { inner } else { wanted.min(inner) };
            if used > 0.0 && used + own > inner {
                (y, used, row_height) = (y + row_height, 0.0, 0.0);
            }
            let (indent, label_height) = match () {
                () if is_owner_row => (LABEL_WIDTH, 0.0),
                () if is_one_strip => (0.0, 0.0),
                () => (0.0, LABEL_HEIGHT),
            };
            if !is_one_strip {
                let baseline = y + if is_owner_row { self.out.side / 2.0 + 4.0 } else { 11.0 };
                self.out.background.extend(fitted_text(
                    "label east",
                    left + used,
                    baseline,
                    own,
                    &[label],
                ));
            }
            let columns = (((own - indent) / self.pitch) as usize).max(1);
            let origin = Point { x: left + used + indent, y: y + label_height };
            self.draw_strip(strip, origin, columns);
            let rows = capacity.div_ceil(columns).max(if strip.name == "pods" { 2 } else { 1 });
            // The links run between the rows of the owners.
            let spacing = if is_owner_row && strip.name != "pods" { 0.8 * self.pitch } else { 2.0 };
            row_height = row_height.max(label_height + rows as f64 * self.pitch + spacing);
            used += own + 12.0;
        }
        let height = y + row_height + 2.0 + self.padding - at.y;
        Some(Rect { x: at.x, y: at.y, width, height })
    }

    fn with_scale(&self, label: &str, strip: &Strip) -> String {
        match strip.keys_per_square {
            1 => label.into(),
            keys => self
                .language
                .fill("{0} (1 square = {1} keys)", &[&label, &format_count(keys as u64)]),
        }
    }

    fn draw_strip(&mut self, strip: &Strip, origin: Point, columns: usize) {
        for (at, square) in strip.squares.iter().enumerate() {
            let look = self.look(square);
            self.out.is_lit |= matches!(look, "lit" | "fading") && self.emphasis.marks.is_empty();
            self.out.squares.push(DrawnSquare {
                key: Rc::clone(&square.key),
                keys: square.keys,
                x: origin.x + (at % columns) as f64 * self.pitch,
                y: origin.y + (at / columns) as f64 * self.pitch,
                hue: strip.category.class(),
                look,
            });
        }
    }

    fn look(&self, square: &Square) -> &'static str {
        let Emphasis { marks, namespace, .. } = self.emphasis;
        let is_recent = marks.is_empty() && square.changed_ms + LIT_MS > self.now_ms;
        match marks.get(&*square.key) {
            Some(Mark::Written) => "lit",
            Some(Mark::Deleted) => "fading",
            Some(Mark::Absent) => "vacant",
            Some(Mark::Present) => "plain",
            None if square.keys == 0 && is_recent => "fading",
            None if square.keys == 0 => "vacant",
            None if namespace.is_some() && namespace.as_deref() != namespace_of(&square.key) => {
                "dimmed"
            }
            None if is_recent => "lit",
            None if namespace.is_none() && (!marks.is_empty() || is_system(&square.key)) => "pale",
            None => "plain",
        }
    }

    /// Links the workloads of the user's namespaces, and the selected key.
    fn draw_links(&mut self) {
        let Emphasis { owners, selected, .. } = self.emphasis;
        let side = self.out.side;
        let shown = self
            .out
            .squares
            .iter()
            .filter(|it| it.keys <= 1 && !matches!(it.look, "vacant" | "dimmed"));
        let places: BTreeMap<&[u8], &DrawnSquare> = shown.map(|it| (&*it.key, it)).collect();
        let link = |(key, owner): (&Vec<u8>, &Vec<u8>)| {
            let [to, from] = [places.get(&key[..])?, places.get(&owner[..])?];
            let is_selected = selected.as_ref().is_some_and(|it| it == key || it == owner);
            (is_selected
                || (!is_system(key) && [from.hue, to.hue] == [Category::Workloads.class(); 2]))
                .then(|| {
                    let middle = (from.y + side + to.y) / 2.0;
                    let [x1, y1, x2, y2, middle] =
                        [from.x + side / 2.0, from.y + side, to.x + side / 2.0, to.y, middle]
                            .map(format_coordinate);
                    path_item(
                        "owner-link",
                        format!("M{x1} {y1}C{x1} {middle} {x2} {middle} {x2} {y2}"),
                    )
                })
        };
        let links: Vec<Item> = owners.iter().filter_map(link).take(LINKS_MAX).collect();
        self.out.background.extend(links);
    }
}

//! Places labels so that none overlaps another. A label without a free place is left out.

use crate::geometry::{Point, Rect, rounded_rect_path};
use crate::measure::{Style, TextBox};
use crate::{Item, path_item, text_item};

const HEIGHT: f64 = 13.0;
/// The free space on either side of a label.
const PADDING: f64 = 2.5;

/// A label of this rank or a later one is left out rather than cover several arrows.
const MINOR_RANK: u8 = 9;
const MINOR_COST_MAX: usize = 3;
const AREA_COST: usize = 6;

struct Label {
    /// Labels are placed in ascending order of rank.
    rank: u8,
    class: String,
    /// Alternative wordings, best first.
    texts: Vec<String>,
    placement: Placement,
}

/// The possible centres of a label, best first.
enum Placement {
    Centred(Vec<Point>),
    /// To the left or right of these points or, failing that, on them.
    Beside(Vec<Point>),
    /// To the right of these points or, failing that, to their left.
    After(Vec<Point>),
    /// Beginning at these points.
    From(Vec<Point>),
}

pub(super) struct Labels {
    bounds: Rect,
    pending: Vec<Label>,
    occupied: Vec<TextBox>,
    /// Lines and areas that a label covers only if it has no better place. A line has its cost.
    lines: Vec<(Point, Point, usize)>,
    areas: Vec<TextBox>,
    /// Markers and texts whose places are fixed.
    fixed: Vec<Item>,
}

impl Labels {
    pub(super) fn new(bounds: Rect) -> Labels {
        Labels {
            bounds,
            pending: vec![],
            occupied: vec![],
            lines: vec![],
            areas: vec![],
            fixed: vec![],
        }
    }

    pub(super) fn add(&mut self, rank: u8, class: &str, texts: Vec<String>, at: Vec<Point>) {
        self.pending.push(Label {
            rank,
            class: class.into(),
            texts,
            placement: Placement::Centred(at),
        });
    }

    pub(super) fn add_beside(&mut self, rank: u8, class: &str, texts: Vec<String>, at: Vec<Point>) {
        self.pending.push(Label {
            rank,
            class: class.into(),
            texts,
            placement: Placement::Beside(at),
        });
    }

    pub(super) fn add_after(&mut self, rank: u8, class: &str, texts: Vec<String>, at: Vec<Point>) {
        self.pending.push(Label {
            rank,
            class: class.into(),
            texts,
            placement: Placement::After(at),
        });
    }

    pub(super) fn add_starting_at(
        &mut self,
        rank: u8,
        class: &str,
        texts: Vec<String>,
        at: Vec<Point>,
    ) {
        self.pending.push(Label {
            rank,
            class: class.into(),
            texts,
            placement: Placement::From(at),
        });
    }

    /// Adds an item that is drawn in front of the arrows, and keeps labels out of its area.
    pub(super) fn add_fixed(&mut self, item: Item, area: Option<Rect>) {
        self.occupied.extend(area.map(text_box));
        self.fixed.push(item);
    }

    pub(super) fn avoid_area(&mut self, area: Rect) {
        self.areas.push(text_box(area));
    }

    pub(super) fn avoid_line(&mut self, from: Point, to: Point, cost: usize) {
        self.lines.push((from, to, cost));
    }

    pub(super) fn place(mut self) -> Vec<Item> {
        let mut wanted = std::mem::take(&mut self.pending);
        let mut items = Vec::new();
        wanted.sort_by_key(|label| label.rank);
        for label in wanted {
            let best = label
                .texts
                .iter()
                .find_map(|text| Some((text, self.find_best_position(&label, text)?)));
            let Some((words, at)) = best else { continue };
            self.occupied.push(at);
            if !label.class.contains("time") {
                let width = at.right - at.left;
                let height = at.bottom - at.top;
                let cell = Rect { x: at.left, y: at.top, width, height };
                items.push(path_item("backing", rounded_rect_path(cell, 3.0)));
            }
            items.push(text_item(&label.class, (at.left + at.right) / 2.0, at.top + 10.0, words));
        }
        items.extend(self.fixed);
        items
    }

    /// The free place that covers the fewest lines and areas.
    fn find_best_position(&self, label: &Label, text: &str) -> Option<TextBox> {
        let half = Style::for_class(&label.class).width(text) / 2.0 + PADDING;
        let (points, shifts) = match &label.placement {
            Placement::Centred(points) => (points, vec![0.0]),
            Placement::Beside(points) => {
                (points, vec![-half - 5.0, half + 5.0, 0.0, -half / 2.0, half / 2.0])
            }
            Placement::From(points) => (points, vec![half]),
            Placement::After(points) => (points, vec![half + 8.0, -half - 8.0]),
        };
        let around = |point: &Point, shift: f64| TextBox {
            left: point.x + shift - half,
            right: point.x + shift + half,
            top: point.y - HEIGHT / 2.0,
            bottom: point.y + HEIGHT / 2.0,
        };
        let Rect { x, y, width, height } = self.bounds;
        let is_free = |at: &TextBox| {
            let is_inside =
                x <= at.left && at.right <= x + width && y <= at.top && at.bottom <= y + height;
            is_inside && !self.occupied.iter().any(|taken| taken.overlaps(at))
        };
        let boxes = points.iter().flat_map(|it| shifts.iter().map(move |shift| around(it, *shift)));
        let cost = |at: &TextBox| {
            let lines = self.lines.iter().filter(|(from, to, _)| line_crosses_box(*from, *to, at));
            let areas = self.areas.iter().filter(|area| area.overlaps(at));
            lines.map(|(.., cost)| cost).sum::<usize>() + areas.count() * AREA_COST
        };
        let best = boxes.filter(is_free).min_by_key(cost);
        best.filter(|at| label.rank < MINOR_RANK || cost(at) <= MINOR_COST_MAX)
    }
}

fn text_box(Rect { x, y, width, height }: Rect) -> TextBox {
    TextBox { left: x, top: y, right: x + width, bottom: y + height }
}

fn line_crosses_box(from: Point, to: Point, at: &TextBox) -> bool {
    let top = at.top.max(from.y.min(to.y));
    let bottom = at.bottom.min(from.y.max(to.y));
    let x = |y: f64| from.x + (to.x - from.x) * (y - from.y) / (to.y - from.y);
    top < bottom && x(top).min(x(bottom)) < at.right && x(top).max(x(bottom)) > at.left
}

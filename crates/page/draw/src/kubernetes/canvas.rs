//! The diagram's shapes, and the drawing of tiles, nodes and connections.

use super::model::{Node, Tile, Tone};
use super::text::{Anchor, Text};

/// The edge lengths that a pod's square may have, in pixels.
const POD_SIZES: [f64; 5] = [16.0, 12.0, 9.0, 6.0, 4.0];

/// The groups to draw, back to front. The size has the pane's aspect ratio, and is smaller than the
/// pane if the diagram is scaled up.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Diagram {
    pub width: f64,
    pub height: f64,
    pub groups: Vec<Group>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupKind {
    /// The box of a control plane or an etcd machine.
    Machine,
    /// A worker's box.
    Node,
    /// A component or a directory, with the value of `data-component`.
    Tile(&'static str),
    Connection,
}

/// Shapes that share a tooltip and a colour.
#[derive(Clone, Debug, PartialEq)]
pub struct Group {
    pub kind: GroupKind,
    /// The machine whose terminal a click opens; empty if there is none.
    pub machine: String,
    pub tone: Tone,
    pub tooltip: String,
    pub shapes: Vec<Shape>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Shape {
    /// The outline of a box or a tile.
    Outline(Rect),
    /// A pod's square, with its tooltip.
    Pod(Rect, Tone, String),
    Line(Vec<Point>),
    Arrowhead([Point; 3]),
    /// A text in the group's colour if `true`, or else in the usual one.
    Text(Text, bool),
}

pub(super) type Point = (f64, f64);

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rect {
    pub x: f64,
    pub y: f64,
    pub width: f64,
    pub height: f64,
}

impl Rect {
    /// Rounds to whole pixels, which keeps lines sharp.
    pub(super) fn new(x: f64, y: f64, width: f64, height: f64) -> Rect {
        Rect { x: x.round(), y: y.round(), width: width.floor(), height: height.floor() }
    }

    pub fn right(&self) -> f64 {
        self.x + self.width
    }

    pub fn bottom(&self) -> f64 {
        self.y + self.height
    }

    pub(super) fn centre_x(&self) -> f64 {
        (self.x + self.width / 2.0).round()
    }

    pub(super) fn centre_y(&self) -> f64 {
        (self.y + self.height / 2.0).round()
    }

    /// Cell `index` of a grid that is filled row by row.
    pub(super) fn grid_cell(&self, index: usize, columns: usize, rows: usize, gap: f64) -> Rect {
        let width = (self.width + gap) / columns as f64;
        let height = (self.height + gap) / rows as f64;
        let column = (index % columns) as f64;
        let row = (index / columns) as f64;
        Rect::new(self.x + column * width, self.y + row * height, width - gap, height - gap)
    }

    /// The same centre, with a size that is at most the given one.
    pub(super) fn clamp_size(&self, width: f64, height: f64) -> Rect {
        let width = self.width.min(width);
        let height = self.height.min(height);
        let x = self.x + (self.width - width) / 2.0;
        let y = self.y + (self.height - height) / 2.0;
        Rect::new(x, y, width, height)
    }
}

impl Diagram {
    pub(super) fn draw_tile(&mut self, rect: Rect, tile: &Tile, machine: &str) {
        let padding = if rect.width >= 160.0 { 14.0 } else { 6.0 };
        let x = rect.centre_x();
        let y = rect.centre_y();
        let width = rect.width - padding;
        let name = Text::name_style(x, y - 3.0, Anchor::Middle).fit_or_truncate(width, &tile.names);
        let state =
            Text::note_style(x, y + 12.0, Anchor::Middle).fit_or_truncate(width, &tile.states);
        let mut shapes = vec![Shape::Outline(rect)];
        shapes.extend(name.map(|text| Shape::Text(text, false)));
        shapes.extend(state.map(|text| Shape::Text(text, true)));
        let kind = GroupKind::Tile(tile.id);
        let machine = machine.into();
        self.groups.push(Group { kind, machine, tone: tile.tone, tooltip: tile.tooltip(), shapes });
    }

    /// A worker's box. A low one has no line for the kubelet, whose state then replaces the pod
    /// count if it is faulty.
    pub(super) fn draw_node(&mut self, rect: Rect, node: &Node) {
        let left = rect.x + 10.0;
        let right = rect.right() - 10.0;
        let width = rect.width - 20.0;
        let is_tall = rect.height >= 64.0;
        let kubelet = &node.kubelet;
        let top = rect.y + if rect.height >= 48.0 { 19.0 } else { 16.0 };
        let name = Text::name_style(left, top, Anchor::Start).fit_or_truncate(width, &[&node.name]);
        let remaining_width = width - name.as_ref().map_or(0.0, Text::width) - 6.0;
        let mut shapes = vec![Shape::Outline(rect)];
        shapes.extend(name.map(|text| Shape::Text(text, false)));
        let count = Text::note_style(right, top, Anchor::End);
        let count =
            count.first_fitting(remaining_width, &[&node.pods_text, &node.pod_count.to_string()]);
        let state = Text::note_style(left, top + 16.0, Anchor::Start)
            .fit_or_truncate(width, &kubelet.states);
        let state_beside = Text::note_style(right, top, Anchor::End)
            .first_fitting(remaining_width, &kubelet.states);
        let (count, state, pods_top) = match kubelet.tone {
            _ if is_tall => (count, state, top + 23.0),
            Tone::Good => (count, None, top + 5.0),
            _ if state_beside.is_some() && !node.pods.is_empty() => (None, state_beside, top + 5.0),
            _ => (count, state, rect.bottom()),
        };
        shapes.extend(count.filter(|it| !it.text.is_empty()).map(|text| Shape::Text(text, false)));
        shapes.extend(state.map(|text| Shape::Text(text, true)));
        let area = Rect::new(left, pods_top, width, rect.bottom() - 5.0 - pods_top);
        shapes.extend(draw_pods(area, node));
        self.groups.push(Group {
            kind: GroupKind::Node,
            machine: node.machine.clone(),
            tone: kubelet.tone,
            tooltip: format!("{}\n{}", node.name, node.kubelet_tile().tooltip()),
            shapes,
        });
    }

    pub(super) fn draw_line(&mut self, points: &[Point], is_broken: bool) -> &mut Group {
        let index = self.groups.len();
        self.groups.push(Group {
            kind: GroupKind::Connection,
            machine: String::new(),
            tone: if is_broken { Tone::Bad } else { Tone::Plain },
            tooltip: String::new(),
            shapes: vec![Shape::Line(points.into())],
        });
        &mut self.groups[index]
    }

    /// A line from a client to its server. Its last segment must be horizontal or vertical.
    pub(super) fn draw_arrow(&mut self, points: &[Point], is_broken: bool) -> &mut Group {
        let group = self.draw_line(points, is_broken);
        if let [.., (from_x, from_y), (x, y)] = *points {
            let dx = (x - from_x).clamp(-1.0, 1.0);
            let dy = (y - from_y).clamp(-1.0, 1.0);
            let base_x = x - 6.0 * dx;
            let base_y = y - 6.0 * dy;
            let corner = |side: f64| (base_x + side * dy, base_y + side * dx);
            group.shapes.push(Shape::Arrowhead([(x, y), corner(4.0), corner(-4.0)]));
        }
        group
    }
}

/// A node's pods, as the largest squares that fit. If even the smallest do not, the last pods are
/// left out; those that need attention are first.
pub(super) fn draw_pods(area: Rect, node: &Node) -> Vec<Shape> {
    let grid = |size: f64| {
        let step = size + (size / 4.0).round().max(2.0);
        let count = |length: f64| ((length + step - size) / step).max(0.0) as usize;
        (size, step, count(area.width), count(area.height))
    };
    let mut grids = POD_SIZES.into_iter().map(grid);
    let fitting = grids.find(|(_, _, columns, rows)| columns * rows >= node.pods.len());
    let (size, step, columns, rows) = fitting.unwrap_or(grid(POD_SIZES[POD_SIZES.len() - 1]));
    let square = |(index, (tone, tooltip)): (usize, &(Tone, String))| {
        let column = (index % columns) as f64;
        let row = (index / columns) as f64;
        let rect = Rect::new(area.x + column * step, area.y + row * step, size, size);
        Shape::Pod(rect, *tone, tooltip.clone())
    };
    node.pods.iter().take(columns * rows).enumerate().map(square).collect()
}

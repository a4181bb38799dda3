//! Geometry: points, rectangles, the routes between them, and SVG paths.

use std::f64::consts::PI;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Point {
    pub(crate) x: f64,
    pub(crate) y: f64,
}

impl Point {
    pub(crate) fn offset_polar(self, angle: f64, distance: f64) -> Point {
        let (sin, cos) = angle.sin_cos();
        Point { x: self.x + cos * distance, y: self.y + sin * distance }
    }

    pub(crate) fn angle_to(self, other: Point) -> f64 {
        (other.y - self.y).atan2(other.x - self.x)
    }

    pub(crate) fn distance(self, other: Point) -> f64 {
        (other.x - self.x).hypot(other.y - self.y)
    }

    pub(crate) fn lerp(self, other: Point, part: f64) -> Point {
        Point { x: self.x + (other.x - self.x) * part, y: self.y + (other.y - self.y) * part }
    }
}

/// A rectangle.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Rect {
    pub(crate) x: f64,
    pub(crate) y: f64,
    pub(crate) width: f64,
    pub(crate) height: f64,
}

impl Rect {
    pub(crate) fn from_centre(centre: Point, width: f64, height: f64) -> Rect {
        Rect { x: centre.x - width / 2.0, y: centre.y - height / 2.0, width, height }
    }

    pub(crate) fn right(self) -> f64 {
        self.x + self.width
    }

    pub(crate) fn bottom(self) -> f64 {
        self.y + self.height
    }

    pub(crate) fn centre(self) -> Point {
        Point { x: self.x + self.width / 2.0, y: self.y + self.height / 2.0 }
    }

    pub(crate) fn inset(self, by: f64) -> Rect {
        Rect::from_centre(self.centre(), self.width - 2.0 * by, self.height - 2.0 * by)
    }

    pub(crate) fn overlaps(self, other: Rect) -> bool {
        self.x < other.right()
            && other.x < self.right()
            && self.y < other.bottom()
            && other.y < self.bottom()
    }

    /// Whether `other` is inside, allowing for rounding errors.
    pub(crate) fn contains(self, other: Rect) -> bool {
        let Rect { x, y, .. } = other.inset(0.1);
        x >= self.x
            && y >= self.y
            && other.right() - 0.1 <= self.right()
            && other.bottom() - 0.1 <= self.bottom()
    }

    /// The point of the rectangle that is nearest to `to`.
    pub(crate) fn nearest_point(self, to: Point) -> Point {
        // The panic message of `clamp` would pull in the large float formatter.
        Point { x: to.x.max(self.x).min(self.right()), y: to.y.max(self.y).min(self.bottom()) }
    }

    pub(crate) fn touches_circle(self, centre: Point, radius: f64) -> bool {
        self.nearest_point(centre).distance(centre) < radius
    }
}

/// The path of a link or message: a quadratic curve, which is straight if `via` is half way.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Route {
    pub(crate) from: Point,
    pub(crate) via: Point,
    pub(crate) to: Point,
}

impl Route {
    /// The point at `part` of the way, from 0 to 1.
    pub(crate) fn point_at(self, part: f64) -> Point {
        self.from.lerp(self.via, part).lerp(self.via.lerp(self.to, part), part)
    }

    pub(crate) fn angle(self) -> f64 {
        self.from.angle_to(self.to)
    }

    /// The same route, moved to the right of the direction of travel.
    pub(crate) fn shifted(self, by: f64) -> Route {
        let side = self.angle() + PI / 2.0;
        let [from, via, to] =
            [self.from, self.via, self.to].map(|point| point.offset_polar(side, by));
        Route { from, via, to }
    }

    /// The SVG path of the first `part` of the route.
    pub(crate) fn svg_path(self, part: f64) -> String {
        let via = self.from.lerp(self.via, part);
        let to = self.point_at(part);
        format!("M{}Q{} {}", format_point(self.from), format_point(via), format_point(to))
    }
}

/// Formats a coordinate with at most one decimal. Avoids the float formatter, which is large and
/// otherwise unused in the page.
pub fn format_coordinate(value: f64) -> String {
    let tenths = (value * 10.0).round() as i64;
    let sign = if tenths < 0 { "-" } else { "" };
    let whole = tenths.unsigned_abs() / 10;
    let tenth = tenths.unsigned_abs() % 10;
    if tenth == 0 { format!("{sign}{whole}") } else { format!("{sign}{whole}.{tenth}") }
}

/// A closed or open path through points.
pub(crate) fn polyline_path(points: &[Point], close: bool) -> String {
    let mut text = String::new();
    for (index, point) in points.iter().enumerate() {
        text += if index == 0 { "M" } else { "L" };
        text += &format_point(*point);
    }
    if close {
        text.push('Z');
    }
    text
}

fn format_point(point: Point) -> String {
    format!("{} {}", format_coordinate(point.x), format_coordinate(point.y))
}

/// A path through corners that are given relative to `origin`, in multiples of `unit`.
pub(crate) fn relative_path(origin: Point, unit: f64, corners: &[(i8, i8)]) -> String {
    let point = |(x, y): &(i8, i8)| Point {
        x: origin.x + f64::from(*x) * unit,
        y: origin.y + f64::from(*y) * unit,
    };
    polyline_path(&corners.iter().map(point).collect::<Vec<_>>(), false)
}

/// A diagonal cross that extends `half` in each direction.
pub(crate) fn cross_path(at: Point, half: f64) -> String {
    relative_path(at, half, &[(-1, -1), (1, 1)]) + &relative_path(at, half, &[(1, -1), (-1, 1)])
}

/// A line without length, which a round line cap turns into a dot. One path can hold many.
pub(crate) fn dot_path(at: Point) -> String {
    format!("M{}h0", format_point(at))
}

/// An arc of a circle, clockwise from the top over `part` of the whole (0 to 1).
pub(crate) fn arc_path(centre: Point, radius: f64, part: f64) -> String {
    let at = |half_turns: f64| format_point(centre.offset_polar(PI * (half_turns - 0.5), radius));
    // Two halves, since an arc whose ends meet draws nothing.
    let half = format!("A{0} {0} 0 0 1 ", format_coordinate(radius));
    format!("M{}{half}{}{half}{}", at(0.0), at(part), at(2.0 * part))
}

/// A rectangle with rounded corners.
pub(crate) fn rounded_rect_path(cell: Rect, radius: f64) -> String {
    let Rect { x, y, width, height } = cell;
    let r = radius.min(width / 2.0).min(height / 2.0).max(0.0);
    let [wide, high] = [width, height].map(|side| (side - 2.0 * r).max(0.0));
    let [left, top, r, wide, high] = [x + r, y, r, wide, high].map(format_coordinate);
    format!(
        "M{left} {top}h{wide}a{r} {r} 0 0 1 {r} {r}v{high}a{r} {r} 0 0 1 -{r} {r}h-{wide}\
         a{r} {r} 0 0 1 -{r} -{r}v-{high}a{r} {r} 0 0 1 {r} -{r}Z"
    )
}

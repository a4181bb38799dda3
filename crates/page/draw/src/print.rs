//! Formats a scene as text, one shape per line, for snapshot tests.

use crate::geometry::format_coordinate;
use crate::{Drawing, Shape};
use std::fmt;

impl fmt::Display for Drawing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{} x {}", format_coordinate(self.width), format_coordinate(self.height))?;
        for group in &self.groups {
            writeln!(f, "{} [{}] {}", group.entity.key(), group.opacity, group.title)?;
            for item in &group.items {
                writeln!(f, "  {} | {}", item.class, item.shape)?;
            }
        }
        Ok(())
    }
}

impl fmt::Display for Shape {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Shape::Circle { cx, cy, r } => write!(
                f,
                "o {} {} r{}",
                format_coordinate(*cx),
                format_coordinate(*cy),
                format_coordinate(*r)
            ),
            Shape::Path(d) => write!(f, "{d}"),
            Shape::Text { x, y, text } => {
                write!(f, "{text:?} {} {}", format_coordinate(*x), format_coordinate(*y))
            }
        }
    }
}

//! The picture of one step of an explanation: the members with their terms and log tails, the
//! messages between them, and a band with the timers' race or the votes.
//!
//! Members keep their places in all steps. Left out: machines, and messages that the step is not
//! about.

mod band;
mod layout;
mod members;
mod messages;

use why::{Explanation, Sentence};

use crate::geometry::{Point, Rect, polyline_path, rounded_rect_path};
use crate::{Item, Language, path_item};
use layout::Layout;

/// `width` and `height` are the picture's own size, with the pane's aspect ratio.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Picture {
    pub width: f64,
    pub height: f64,
    /// Back to front.
    pub groups: Vec<Vec<Item>>,
    /// The members' states, for screen readers.
    pub description: String,
}

struct Context<'a> {
    names: &'a [String],
    step: &'a why::Step,
    layout: &'a Layout,
    language: &'a Language,
}

impl Context<'_> {
    fn name(&self, member: u16) -> &str {
        self.names.get(usize::from(member)).map_or("?", String::as_str)
    }

    /// Whether the partition that the layout shows is in effect in this step.
    fn is_partitioned(&self) -> bool {
        let sides = layout::sides(&self.step.state, &self.layout.members());
        sides.len() > 1 && sides.len() == self.layout.sides.len()
    }
}

pub fn translate(sentence: &Sentence, language: &Language) -> String {
    let values = sentence.values.iter().map(|value| value as &dyn std::fmt::Display);
    language.fill(sentence.template, &Vec::from_iter(values))
}

/// Draws the step with index `at` for a pane of a size in pixels.
pub fn draw(
    explanation: &Explanation,
    at: usize,
    size: (f64, f64),
    language: &Language,
) -> Picture {
    let Some(step) = explanation.steps.get(at) else { return Picture::default() };
    let layout = &Layout::new(explanation, size);
    let context = &Context { names: &explanation.names, step, layout, language };
    let mut groups = vec![draw_sides(context)];
    let mut taken = Vec::new();
    let nodes = members::draw(context, &mut taken);
    let (arrows, labels) = messages::draw(context, &mut taken);
    groups.push(arrows);
    groups.extend(nodes);
    groups.extend([labels, band::draw(context)]);
    let description = members::describe(context);
    Picture { width: layout.width, height: layout.height, groups, description }
}

fn draw_sides(context: &Context) -> Vec<Item> {
    let sides = if context.is_partitioned() { &context.layout.sides[..] } else { &[] };
    let hull = |side: &Rect| path_item("hull", rounded_rect_path(*side, 12.0));
    let line = |pair: &[Rect]| {
        let x = (pair[0].right() + pair[1].x) / 2.0;
        let ends = [Point { x, y: pair[0].y }, Point { x, y: pair[0].bottom() }];
        path_item("partition", polyline_path(&ends, false))
    };
    sides.iter().map(hull).chain(sides.windows(2).map(line)).collect()
}

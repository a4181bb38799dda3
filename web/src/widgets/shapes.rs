//! Renders the shapes of `draw` as SVG, using only attributes and classes: the CSP forbids inline
//! styles.

use draw::{Item, Shape, format_coordinate};
use yew::prelude::*;

/// The shapes of one group.
pub(crate) fn render_shapes(items: &[Item]) -> Html {
    items.iter().enumerate().map(|(index, item)| render_shape(index, item)).collect()
}

fn render_shape(index: usize, item: &Item) -> Html {
    let class = item.class.clone();
    // Keys differ by shape, so Yew never patches one kind of element into another.
    match &item.shape {
        Shape::Circle { cx, cy, r } => html! {
            <circle
                key={format!("c{index}")}
                {class}
                cx={format_coordinate(*cx)}
                cy={format_coordinate(*cy)}
                r={format_coordinate(*r)}
            />
        },
        Shape::Path(d) => html! { <path key={format!("p{index}")} {class} d={d.clone()} /> },
        Shape::Text { x, y, text } => {
            let translate = item.is_data().then_some("no");
            html! {
                <text
                    key={format!("t{index}")}
                    {class}
                    {translate}
                    x={format_coordinate(*x)}
                    y={format_coordinate(*y)}
                >
                    { text }
                </text>
            }
        }
    }
}

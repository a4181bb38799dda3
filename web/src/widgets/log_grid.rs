//! Puts a grid of Raft logs on the page. It is drawn only when it has changed.

use super::shapes::render_shapes;
use crate::browser::language::{current_language, say};
use board::whiteboard::name;
use draw::format_coordinate;
use draw::log::{Area, LogGrid, Mark, Part, Target};
use primitives::Language;
use yew::prelude::*;

/// The part of a grid that is shown, and its size.
#[derive(Clone, Copy, Default, PartialEq)]
pub(crate) enum Extent {
    /// At its natural size, unless the style sheet scales it.
    #[default]
    Whole,
    /// Fitted into an area of another drawing.
    Within(Area),
    /// The cells of one row, or else the indexes.
    Band(Option<usize>),
}

#[derive(Clone, PartialEq)]
pub(crate) enum Clicks {
    /// The names and the cells of the whiteboard are buttons. The index of a name is 0.
    Edit(Callback<(usize, u64)>),
    /// The indexes are buttons, and an entry can be clicked.
    Ask(Callback<Target>),
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) grid: LogGrid,
    #[prop_or_default]
    pub(crate) extent: Extent,
    #[prop_or_default]
    pub(crate) clicks: Option<Clicks>,
    #[prop_or_else(current_language)]
    pub(crate) language: Language,
}

#[component]
pub(crate) fn LogGridView(props: &Props) -> Html {
    let drawing = props.grid.draw(&props.language);
    let whole = [0.0, 0.0, drawing.width, drawing.height];
    let (view_box, place) = match props.extent {
        Extent::Whole => (whole, whole),
        Extent::Within(area) => (whole, area),
        Extent::Band(row) => {
            let band = drawing.band(row);
            (band, [0.0, 0.0, band[2], band[3]])
        }
    };
    let is_shown = |part: &&Part| match props.extent {
        Extent::Band(row) => {
            part.target.row() == row && !matches!(part.target, Target::Name { .. })
        }
        _ => true,
    };

    let [x, y, width, height] = place.map(format_coordinate);
    html! {
        <svg
            class="log-grid"
            role="group"
            aria-label={say("Raft log")}
            viewBox={view_box.map(format_coordinate).join(" ")}
            {x}
            {y}
            {width}
            {height}
        >
            { for drawing.parts.iter().filter(is_shown).map(|part| render_part(props, part)) }
        </svg>
    }
}

fn render_part(props: &Props, part: &Part) -> Html {
    let target = part.target;
    let content = html! { <><title>{ &part.title }</title>{ render_shapes(&part.items) }</> };
    let (key, class) = match target {
        Target::Index(index) => (format!("index {index}"), ""),
        Target::Name { row } => (format!("name {row}"), ""),
        Target::Cell { row, index } => (format!("cell {row} {index}"), "log-cell"),
        Target::Remarks { row } => (format!("remarks {row}"), ""),
        Target::Caption => ("caption".into(), "log-caption"),
    };
    let place = match target {
        Target::Name { row } => Some((row, 0, props.grid.rows[row].mark)),
        Target::Cell { row, index } => {
            let column = props.grid.indexes.iter().position(|it| *it == index);
            let cell = column.map(|it| &props.grid.rows[row].cells[it]);
            cell.filter(|it| it.content != Default::default()).map(|it| (row, index, it.mark))
        }
        _ => None,
    };

    match (&props.clicks, target, place) {
        (Some(Clicks::Edit(edit)), _, Some((row, index, mark))) => {
            let (onclick, onkeydown) = activate(edit.reform(move |()| (row, index)));
            html! {
                <g
                    {key}
                    {class}
                    role="button"
                    tabindex="0"
                    aria-pressed={(mark == Some(Mark::Selected)).to_string()}
                    data-place={format!("{}-{index}", name(row))}
                    {onclick}
                    {onkeydown}
                >
                    { content }
                </g>
            }
        }
        (Some(Clicks::Ask(ask)), Target::Index(_), _) => {
            let (onclick, onkeydown) = activate(ask.reform(move |()| target));
            html! {
                <g {key} role="button" tabindex="0" data-testid="why-entry" {onclick} {onkeydown}>
                    { content }
                </g>
            }
        }
        (clicks, ..) => {
            let onclick = match clicks {
                Some(Clicks::Ask(ask)) if place.is_some() => Some(ask.reform(move |_| target)),
                _ => None,
            };
            let role = (!part.title.is_empty()).then_some("img");
            html! { <g {key} {class} {role} {onclick}>{ content }</g> }
        }
    }
}

/// A click, Enter or Space.
fn activate(act: Callback<()>) -> (Callback<MouseEvent>, Callback<KeyboardEvent>) {
    let onclick = act.reform(drop);
    let onkeydown = act.filter_reform(|event: KeyboardEvent| {
        matches!(event.key().as_str(), "Enter" | " ").then(|| event.prevent_default())
    });
    (onclick, Callback::from(move |event| _ = onkeydown.emit(event)))
}

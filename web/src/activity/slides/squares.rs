//! The picture of a story about `/registry`: the squares, with all that the scene has changed.

use super::picture::Moment;
use crate::activity::handle::ActivityHandle;
use crate::browser::language::{current_language, fill, say};
use crate::views::registry::view::SquareLayer;
use crate::widgets::ByIdentity;
use crate::widgets::size::use_drawing_size;
use crate::widgets::text::render_command_line;
use draw::format_coordinate;
use draw::story::KeyChanges;
use std::rc::Rc;
use yew::prelude::*;

/// A wider picture is magnified, as the story's text is.
const MAGNIFIED_FROM_PX: f64 = 1_320.0;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    /// Only used to re-render when the language changes.
    pub(super) page: ActivityHandle,
    pub(super) moment: Option<Moment>,
    pub(super) is_set_up: bool,
}

#[component]
pub(super) fn StorySquares(props: &Props) -> Html {
    let node = use_node_ref();
    let (width, height) = use_drawing_size(&node);
    // The previous picture stays until the next one is ready.
    let last = use_mut_ref(|| None);
    if let Some(it) = &props.moment {
        let line = it.request.as_ref().map(|it| it.0.clone());
        last.replace(Some(([&it.start_keys, &it.keys].map(|it| ByIdentity(Rc::clone(it))), line)));
    }
    let inputs = (last.borrow().clone(), (width, height), current_language());
    let picture = use_memo(inputs, |(last, _, language)| {
        let Some(([before, now], request)) = last else { return Default::default() };
        let keys = KeyChanges::new(request.is_some(), before, now);
        let scale = (f64::from(width) / MAGNIFIED_FROM_PX).max(1.0);
        let size = (f64::from(width) / scale, f64::from(height) / scale);
        let line = request.as_ref().map(|it| keys.expand(it));
        (Rc::new(keys.draw(size, language)), keys.describe(language), line)
    });
    let (drawing, changes, line) = &*picture;
    let [right, bottom] = [drawing.width, drawing.height].map(format_coordinate);
    let label = if changes.is_empty() { fill("One square per key", &[]) } else { changes.clone() };
    html! {
        <>
            <div
                class="story-picture story-squares"
                ref={node}
                tabindex="0"
                aria-busy={(!props.is_set_up).to_string()}
            >
                <svg
                    viewBox={format!("0 0 {right} {bottom}")}
                    role="img"
                    aria-label={label}
                    data-testid="story-picture"
                >
                    <SquareLayer drawing={ByIdentity(Rc::clone(drawing))} />
                </svg>
                <p hidden={props.is_set_up}>{ say("Setting up the cluster\u{2026}") }</p>
            </div>
            <p class="story-command" data-figure="">
                <code translate="no">{ line.as_deref().map(render_command_line) }</code>
                if changes.is_empty() && line.is_none() {
                    <span>{ say("Pale: Kubernetes' own namespaces") }</span>
                } else {
                    <span>{ changes }</span>
                }
            </p>
        </>
    }
}

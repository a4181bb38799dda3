//! The picture of a story about `/registry`: the squares, with all that the scene has changed.

use super::Story;
use crate::activity::handle::ActivityHandle;
use crate::browser::language::{current_language, fill, say};
use crate::views::registry::view::SquareLayer;
use crate::widgets::ByIdentity;
use crate::widgets::size::use_size;
use crate::widgets::text::render_command_line;
use draw::format_coordinate;
use draw::story::{KeyChanges, Request};
use std::rc::Rc;
use store_report::PairView;
use yew::prelude::*;

/// A wider picture is magnified, as the story's text is.
const MAGNIFIED_FROM_PX: f64 = 1_320.0;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    /// Only used to re-render when the language changes.
    pub(super) page: ActivityHandle,
    pub(super) story: Story,
    /// The keys at the scene's beginning and now. `None` while the session is on its way to the scene.
    pub(super) keys: Option<[Rc<Vec<PairView>>; 2]>,
    pub(super) is_set_up: bool,
    pub(super) request: Option<Request<'static>>,
}

#[component]
pub(super) fn StorySquares(props: &Props) -> Html {
    let node = use_node_ref();
    let (width, height) = use_size(&node);
    // The previous picture stays until the next one is ready.
    let last = use_mut_ref(|| None);
    if let Some(keys) = &props.keys {
        last.replace(Some((keys.clone().map(ByIdentity), props.story.place, props.request)));
    }
    let inputs = (last.borrow().clone(), (width, height), current_language());
    let picture = use_memo(inputs, |(last, _, language)| {
        let Some(([before, now], place, request)) = last else { return Default::default() };
        let keys = KeyChanges::new(place.scene(), before, now);
        let scale = (f64::from(width) / MAGNIFIED_FROM_PX).max(1.0);
        let size = (f64::from(width) / scale, f64::from(height) / scale);
        let line = request.map(|it| keys.expand(it.line));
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
            <p class="story-command">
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

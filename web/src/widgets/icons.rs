//! The page's icons, as strokes on a 24 by 24 grid in the colour of their text.

use crate::widgets::button::button;
use yew::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Icon {
    Back,
    Close,
    Down,
    Up,
    Lock,
    Pause,
    Picture,
    Play,
    Present,
    Replay,
}

/// An icon is decoration: its button needs a label of its own.
pub(crate) fn render_icon(icon: Icon) -> Html {
    let d = match icon {
        Icon::Back => "M15 5l-7 7 7 7",
        Icon::Close => "M6 6l12 12M18 6L6 18",
        Icon::Down => "M5 9l7 7 7-7",
        Icon::Up => "M5 15l7-7 7 7",
        Icon::Lock => "M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3",
        Icon::Pause => "M7 5h2v14H7zM15 5h2v14h-2z",
        Icon::Picture => "M3 5h18v14H3zM3 16l5-5 5 5 3-3 5 4M16 9h.01",
        Icon::Play => "M8 5l11 7-11 7z",
        Icon::Present => "M3 4h18v12H3zM8 20h8",
        Icon::Replay => "M4 4v6h6M4.5 10A8 8 0 1 1 5 16",
    };
    html! { <svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path {d} /></svg> }
}

pub(crate) fn render_labelled(icon: Icon, label: AttrValue) -> Html {
    html! { <>{ render_icon(icon) }<span>{ label }</span></> }
}

/// A button that shows only an icon.
pub(crate) fn render_icon_button(
    shown: Icon,
    label: AttrValue,
    testid: &'static str,
    onclick: Callback<MouseEvent>,
) -> Html {
    button(testid, render_icon(shown))
        .class("borderless square")
        .title(label.clone())
        .label(label)
        .on_click(onclick)
}

/// The logo: a leader and two followers.
pub(crate) fn render_logo() -> Html {
    html! {
        <svg class="mark" viewBox="0 0 24 24" aria-hidden="true">
            <path d="M12 5l8 14H4z" />
            <circle cx="12" cy="5" r="4.5" class="leader" />
            <circle cx="20" cy="19" r="4" />
            <circle cx="4" cy="19" r="4" />
        </svg>
    }
}

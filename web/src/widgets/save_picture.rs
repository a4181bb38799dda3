//! **Save picture**, which `web/picture.js` carries out for whichever diagram the page shows.

use super::icons::{Icon, render_icon};
use crate::browser::fetch::fetch;
use crate::browser::language::{fill, say};
use crate::widgets::button::button;
use gloo::dialogs::alert;
use yew::prelude::*;

#[derive(Clone, Copy)]
pub(crate) enum Format {
    Svg,
    Png,
}

impl Format {
    fn extension(self) -> &'static str {
        match self {
            Format::Svg => "svg",
            Format::Png => "png",
        }
    }
}

pub(crate) fn save_picture(format: Format) {
    fetch("savePicture", Some(format.extension()), |result| {
        if let Err(reason) = result {
            alert(&fill("The picture could not be saved: {0}", &[&reason]));
        }
    });
}

/// A button for each format. `place` is the prefix of their test ids.
pub(crate) fn render_formats(place: &str) -> Html {
    let button = |format: Format, label: AttrValue| {
        let testid = format!("{place}-{}", format.extension());
        button(testid, label).class("picture-format").on_click(move |_| save_picture(format))
    };
    html! {
        <>{ button(Format::Png, say("Save as PNG")) }{ button(Format::Svg, say("Save as SVG")) }</>
    }
}

/// The menu beside a diagram. Its test id is `PLACE-picture`.
pub(crate) fn render_picture_menu(place: &str) -> Html {
    let testid = format!("{place}-picture");
    html! {
        <details class="menu save-picture">
            <summary class="borderless" title={say("Save picture")} data-testid={testid.clone()}>
                { render_icon(Icon::Picture) }
                <span>{ say("Save picture") }</span>
            </summary>
            <div class="menu-items">{ render_formats(&testid) }</div>
        </details>
    }
}

//! A link with its copy button, and a warning if others cannot open it.

use crate::browser::files::write_clipboard;
use crate::browser::language::{current_language, fill, say};
use crate::widgets::button::button;
use crate::widgets::capture;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The value of `Params::course` for lessons that were dropped on the page.
pub(crate) const PREVIEW_COURSE: &str = "&course=preview";

#[derive(Properties, PartialEq)]
pub(crate) struct LinkProps {
    /// Makes it render again when the language changes.
    #[prop_or_else(current_language)]
    pub(crate) language: primitives::Language,
    pub(crate) label: AttrValue,
    pub(crate) link: AttrValue,
    pub(crate) testid: &'static str,
    pub(crate) is_primary: bool,
    #[prop_or_else(|| say("Copy link"))]
    pub(crate) copy_label: AttrValue,
    /// Says if the link cannot work on another computer.
    #[prop_or(true)]
    pub(crate) has_warning: bool,
}

/// A link with a copy button. Without a clipboard API the button only selects the text.
#[component]
pub(crate) fn LinkField(props: &LinkProps) -> Html {
    let field = use_node_ref();
    let is_copied = use_state(|| false);
    let select = capture!([field], move || field
        .cast::<HtmlInputElement>()
        .iter()
        .for_each(HtmlInputElement::select));
    let copy = {
        let link = props.link.clone();
        let is_copied = is_copied.clone();
        let select = select.clone();
        let show_result = move |is_written: bool| {
            is_copied.set(is_written);
            if !is_written {
                select();
            }
        };
        Callback::from(move |_| write_clipboard(&link, show_result.clone()))
    };
    html! {
        <><div class="share-link">
            <input
                ref={field}
                readonly=true
                translate="no"
                aria-label={props.label.clone()}
                value={props.link.clone()}
                data-testid={props.testid}
                onclick={move |_| select()}
            />
            { button(format!("{}-copy", props.testid),
                if *is_copied { say("Copied") } else { props.copy_label.clone() })
                .class(classes!(props.is_primary.then_some("primary"))).with("aria-live", "polite")
                .on_click(copy) }
        </div>{ for props.has_warning.then(|| render_obstacle(&props.link)) }</>
    }
}

/// Why a link cannot work on another computer.
fn find_obstacle(link: &str) -> Option<String> {
    let authority = link.split('/').nth(2).unwrap_or_default();
    let host = authority
        .trim_end_matches(|c: char| c.is_ascii_digit())
        .strip_suffix(':')
        .unwrap_or(authority);
    let is_loopback =
        host.starts_with("127.") && host.bytes().all(|it| it == b'.' || it.is_ascii_digit());

    if link.split(['?', '&', '#']).any(|pair| pair == &PREVIEW_COURSE[1..]) {
        Some(fill(
            "This link works only in this browser, because it opens your preview. Preview has \
             a link for your class.",
            &[],
        ))
    } else if is_loopback
        || ["localhost", "[::1]", "0.0.0.0"].contains(&host)
        || host.ends_with(".localhost")
    {
        Some(fill(
            "This link works only on this computer, because the lab runs at {0}. For others, \
             use a hosted copy of the lab.",
            &[&host],
        ))
    } else {
        None
    }
}

fn render_obstacle(link: &str) -> Html {
    let text = find_obstacle(link);
    html! { <p class="share-warning" hidden={text.is_none()} data-testid="link-warning">{ text.clone() }</p> }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_links_that_others_cannot_open_have_an_obstacle() {
        for (link, words) in [
            ("http://127.0.0.1:8080/?lesson=v1", Some("at 127.0.0.1.")),
            ("http://localhost/lab/?a", Some("at localhost.")),
            ("http://[::1]:80/?a", Some("at [::1].")),
            ("http://lab.localhost:1/?a", Some("this computer")),
            ("https://example.org/?lesson=a&course=preview#s=A", Some("this browser")),
            ("https://127.example.org/?course=link#l=A", None),
            ("https://example.org/localhost/?course=previews.zip", None),
            ("http://192.168.1.20:8080/?a", None),
        ] {
            let found = find_obstacle(link);
            assert_eq!(found.is_some(), words.is_some(), "{link}");
            assert!(found.unwrap_or_default().contains(words.unwrap_or_default()), "{link}");
        }
    }
}

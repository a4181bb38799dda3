//! Links that carry lessons, and the warnings about links that will not work for others.

use crate::activity::controller::Controller;
use crate::browser::language::fill;
use crate::widgets::text::group_digits;
use js_sys::Reflect;
use session_format::link::SAFE_LENGTH;
use yew::prelude::*;

/// The values of `Params::course` for lessons in the fragment, and for those dropped on the page.
pub(crate) const LINK_COURSE: &str = "&course=link";
pub(crate) const PREVIEW_COURSE: &str = "&course=preview";

/// The fragment that carries the page's course, if that fits into one. `course.js` supplies it.
pub(crate) fn course_fragment() -> Option<String> {
    boot_text("courseFragment")
}

/// The address that makes a draft of the page's course, if that is a demonstration.
pub(crate) fn draft_link() -> Option<String> {
    boot_text("draftLink")
}

fn boot_text(name: &str) -> Option<String> {
    let boot = Reflect::get(&js_sys::global(), &"etcdlabBoot".into()).ok()?;
    Reflect::get(&boot, &name.into()).ok()?.as_string()
}

/// Adds the page's lessons to one of its own URLs, if they came in a link.
pub(crate) fn with_lessons(controller: &Controller, url: String) -> String {
    let is_linked = controller.state().session.params.course == LINK_COURSE;
    match is_linked.then(course_fragment).flatten() {
        Some(fragment) => format!("{url}{}{fragment}", if url.contains('#') { '&' } else { '#' }),
        None => url,
    }
}

/// The URL with this query that carries the lessons in `fragment`.
pub(crate) fn lesson_url(controller: &Controller, query: &str, fragment: &str) -> String {
    let page = controller.session_url();
    format!("{}?{query}{LINK_COURSE}#{fragment}", page.split('?').next().unwrap_or_default())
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

pub(crate) fn render_obstacle(link: &str) -> Html {
    let text = find_obstacle(link);
    html! { <p class="share-warning" hidden={text.is_none()} data-testid="link-warning">{ text.clone() }</p> }
}

/// For a link that carries lessons.
pub(crate) fn render_length_warning(link: &str) -> Html {
    let length = group_digits(link.len() as u64);
    html! {
        <p class="share-warning" hidden={link.len() <= SAFE_LENGTH} data-testid="link-long">
            { fill(
                "Chat and mail programs may cut this link of {0} characters. Put it on a web page \
                 or into a document.",
                &[&length],
            ) }
        </p>
    }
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

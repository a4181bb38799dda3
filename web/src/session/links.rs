//! Links that carry lessons, and the warning about their length.

use super::params::Params;
use crate::browser::language::fill;
use crate::browser::site::page_address;
use crate::widgets::text::group_digits;
use session_format::link::SAFE_LENGTH;
use yew::prelude::*;

/// The value of `Params::course` for lessons in the fragment.
pub(crate) const LINK_COURSE: &str = "&course=link";

/// The fragment that carries the page's course, if that fits into one. `course.js` supplies it.
pub(crate) fn course_fragment() -> Option<String> {
    boot_text("courseFragment")
}

/// The address that makes a draft of the page's course, if that is a demonstration.
pub(crate) fn draft_link() -> Option<String> {
    boot_text("draftLink")
}

fn boot_text(name: &str) -> Option<String> {
    crate::browser::boot::get(name).as_string()
}

/// Adds the page's lessons to one of its own URLs, if they came in a link.
pub(crate) fn with_lessons(params: &Params, url: String) -> String {
    let is_linked = params.course == LINK_COURSE;
    match is_linked.then(course_fragment).flatten() {
        Some(fragment) => format!("{url}{}{fragment}", if url.contains('#') { '&' } else { '#' }),
        None => url,
    }
}

/// The URL with this query that carries the lessons in `fragment`.
pub(crate) fn lesson_url(query: &str, fragment: &str) -> String {
    format!("{}?{query}{LINK_COURSE}#{fragment}", page_address())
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

//! The Share dialog's sections for slides: the code of a frame, and the picture.

use crate::activity::link::Link;
use crate::activity::screen::Page;
use crate::activity::state::State;
use crate::app::controller::address::page_url;
use crate::app::controller::handle::ControllerHandle;
use crate::browser::language::say;
use crate::widgets::link_field::LinkField;
use crate::widgets::save_picture::render_formats;
use yew::prelude::*;

/// The permissions that `docs/embedding.md` explains.
const SANDBOX: &str = "allow-scripts allow-same-origin allow-modals allow-downloads allow-popups \
                       allow-popups-to-escape-sandbox";

/// The smallest view of `?embed=` that has everything which the page shows.
fn embedded_view(state: &State) -> &'static str {
    match () {
        () if state.main_page() == Page::Board => "puzzle",
        () if matches!(state.activity.link(), Link::Lesson(_)) => "lesson",
        () if state.page.tab.is_some() || state.has_steps() => "full",
        () => "diagram",
    }
}

/// The HTML of a frame that shows a link of the lab.
fn frame_code(link: &str, view: &str) -> String {
    let (address, fragment) = link.split_at(link.find('#').unwrap_or(link.len()));
    let source = format!("{address}&embed={view}{fragment}");
    // A course's address is in the link as its author wrote it.
    let source = source.replace('&', "&amp;").replace('"', "&quot;");
    format!(
        "<iframe src=\"{source}\" width=\"100%\" height=\"640\" title=\"etcd-lab\" \
         allow=\"clipboard-write\" sandbox=\"{SANDBOX}\"></iframe>"
    )
}

/// A link to a lesson, without the step that it names.
fn without_step(link: &str) -> String {
    let Some((before, after)) = link.split_once("&step=") else { return link.into() };
    format!("{before}{}", &after[after.find(['&', '#']).unwrap_or(after.len())..])
}

pub(super) fn render_sections(controller: &ControllerHandle, moment_link: &str) -> Html {
    let state = controller.state().clone();
    let view = embedded_view(&state);
    let has_lesson = state.screen().is_guiding;
    let field = |label: AttrValue, link: &str, testid: &'static str| {
        html! {
            <div class="share-frame">
                <span>{ label.clone() }</span>
                <LinkField
                    {label}
                    link={frame_code(link, view)}
                    {testid}
                    is_primary=false
                    has_warning=false
                    copy_label={say("Copy code")}
                />
            </div>
        }
    };
    let lesson = has_lesson.then(|| {
        field(say("From the start"), &without_step(&page_url(controller)), "share-frame-lesson")
    });
    html! {
        <>
            <section>
                <h3>{ say("Frame for slides and web pages") }</h3>
                <p class="hint">{ say("Paste this HTML where the running lab should appear.") }</p>
                <div>{ lesson }</div>
                { field(say("This moment"), moment_link, "share-frame") }
            </section>
            <section>
                <h3>{ say("Save picture") }</h3>
                <div class="verbs">{ render_formats("share-picture") }</div>
            </section>
        </>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_frame_names_its_view_before_the_fragment_and_stays_one_attribute() {
        let code = frame_code("https://lab.example/?seed=1&course=a\"b#s=xyz", "diagram");
        let source = "https://lab.example/?seed=1&amp;course=a&quot;b&amp;embed=diagram#s=xyz";
        assert_eq!(code.split('"').nth(1), Some(source));
    }

    #[test]
    fn the_frame_of_a_lesson_starts_at_its_first_step() {
        for (link, expected) in [
            ("?lesson=c1", "?lesson=c1"),
            ("?lesson=c1&step=who", "?lesson=c1"),
            ("?lesson=c1&step=who&view=simple", "?lesson=c1&view=simple"),
            ("?lesson=c1&step=who#x", "?lesson=c1#x"),
        ] {
            assert_eq!(without_step(link), expected);
        }
    }
}

//! The parts of the views and the terminal that some screens leave out.
//!
//! The app provides a [`Selection`] as a context, so a view need not know who shows it.

use crate::browser::language::say;
use yew::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Extra {
    /// A view's filters and switches.
    Tools,
    /// Words beyond a view's one sentence.
    Details,
    /// The buttons that open an explanation.
    Why,
    /// What a lesson may be about to ask.
    Answers,
    /// A command's revision and endpoint, which could answer a look-up.
    CommandFacts,
    /// Everything around a view's picture.
    Frame,
    /// The menu beside a selected member, which repeats the buttons below the diagram.
    MemberMenu,
    /// Fields, lists and hints for someone who works alone. A presentation has none.
    SelfStudy,
    /// Notes and side panels, which are too small for a slide.
    SmallPrint,
    /// A view's own sentence, unless a slide's title replaces it.
    Sentence,
}

/// The default has every extra.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Selection {
    pub(crate) absent: Vec<Extra>,
    /// The labels that the guide's text names.
    pub(crate) names: Vec<String>,
    pub(crate) is_slide: bool,
}

impl Selection {
    pub(crate) fn has(&self, extra: Extra) -> bool {
        !self.absent.contains(&extra)
    }

    /// The class with which a component's sheet styles it for a slide.
    pub(crate) fn slide_class(&self) -> Option<&'static str> {
        self.is_slide.then_some("on-slide")
    }
}

#[hook]
pub(crate) fn use_extras() -> Selection {
    use_context().unwrap_or_default()
}

#[derive(Properties, PartialEq)]
struct Props {
    extra: Extra,
    labels: &'static [&'static str],
    content: Html,
}

#[component]
fn Optional(props: &Props) -> Html {
    let selection = use_extras();
    let is_named = |label: &&'static str| {
        selection.names.iter().any(|name| name == label || *name == *say(label))
    };
    let is_shown = selection.has(props.extra) || props.labels.iter().any(is_named);
    super::render_if(is_shown, || props.content.clone())
}

/// `content`, if the screen has this extra.
pub(crate) fn render_extra(extra: Extra, content: Html) -> Html {
    html! { <Optional {extra} labels={[].as_slice()} {content} /> }
}

/// Filters and switches, which are also shown if the guide names one of these English `labels`.
pub(crate) fn render_tools(labels: &'static [&'static str], content: Html) -> Html {
    html! { <Optional extra={Extra::Tools} {labels} {content} /> }
}

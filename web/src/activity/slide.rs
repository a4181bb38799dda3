//! The parts of the slide that the page shows. Pure.

use super::slides::Slides;
use super::state::State;
use super::workbench::layout::Pane;
use lesson_data::presentation::Picture;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Parts {
    /// The slide has a sentence, in place of the view's own.
    pub(crate) has_title: bool,
    /// The stage's view.
    pub(crate) has_picture: bool,
    /// A picture that is no part of the stage, an image or a QR code.
    pub(crate) has_figure: bool,
    pub(crate) has_output: bool,
    /// A question, or a text that is more than a remark.
    pub(crate) has_words: bool,
    /// The guide of an incident or a drill.
    pub(crate) has_guide: bool,
    /// The presenter is typing.
    pub(crate) has_terminal: bool,
    /// The presenter has left the slide, to try something on its cluster.
    pub(crate) is_aside: bool,
    /// The messages that are on their way are not the slide's subject.
    pub(crate) hides_traffic: bool,
}

impl State {
    /// Without a script, a small screen keeps its panes while it presents.
    pub(crate) fn slide(&self) -> Option<Parts> {
        let has_terminal = self.page.pane == Pane::Console && self.page.is_presenting;
        match self.slides() {
            _ if self.page.library.is_open() => None,
            Some(slides) => (!slides.is_read(self)).then(|| self.parts_of(slides, has_terminal)),
            None if self.page.is_presenting && !self.has_small_screen() => {
                let has_guide = self.screen().has_guide && !has_terminal;
                Some(Parts { has_picture: true, has_terminal, has_guide, ..Parts::default() })
            }
            None => None,
        }
    }

    fn parts_of(&self, slides: &Slides, has_terminal: bool) -> Parts {
        let Some((slide, step)) = slides.slide().zip(slides.step()) else {
            return Parts { has_title: true, ..Parts::default() };
        };
        let is_staged = step.picture == Picture::Stage;
        if slides.is_aside(self) || self.session.is_explaining() {
            let has_figure = step.picture == Picture::Board;
            let has_picture = !has_figure && slides.is_set_up;
            return Parts {
                has_picture,
                has_figure,
                has_terminal,
                has_title: has_figure,
                is_aside: true,
                ..Parts::default()
            };
        }

        let has_image = step.image.is_some() || !step.link.is_empty();
        let has_picture = slide.has_picture && is_staged && !has_image;
        if has_picture && !slides.is_set_up {
            return Parts { has_title: true, ..Parts::default() };
        }
        let has_figure = (slide.has_picture && !is_staged) || has_image;
        // Beside a story's picture, the text is a remark below the sentence.
        let has_text = slide.prose.is_some() && !step.picture.has_remarks();
        let is_empty = slide.blocks(step).is_empty()
            && (has_picture || has_figure)
            && !self.is_editing_slide();
        Parts {
            has_title: slide.title.is_some(),
            has_picture,
            has_figure,
            has_output: slide.output.is_some(),
            has_words: slide.has_question || (has_text && !is_empty),
            hides_traffic: slide.told.is_none(),
            ..Parts::default()
        }
    }
}

impl Parts {
    /// The value of `data-slide`.
    pub(crate) fn names(&self) -> String {
        let parts = [
            ("title", self.has_title),
            ("picture", self.has_picture),
            ("figure", self.has_figure),
            ("output", self.has_output),
            ("words", self.has_words),
            ("guide", self.has_guide),
            ("terminal", self.has_terminal),
            ("aside", self.is_aside),
        ];
        Vec::from_iter(parts.into_iter().filter(|it| it.1).map(|it| it.0)).join(" ")
    }
}

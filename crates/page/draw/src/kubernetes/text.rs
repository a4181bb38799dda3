//! Measures and fits the diagram's texts.
//!
//! The tiles are small, so this uses the widths of the page's own font instead of a bound for all
//! fallback fonts. A tile's padding absorbs the difference while the font is loading.

use super::Rect;

/// The advance widths of the printable ASCII characters in Inter Semibold, in hundredths of an em.
const ADVANCES: [u8; 95] = [
    29, 33, 53, 65, 66, 101, 67, 33, 38, 38, 54, 68, 32, 47, 32, 38, 66, 43, 63, 64, 67, 62, 64,
    58, 65, 64, 32, 33, 68, 68, 68, 55, 100, 73, 66, 74, 73, 61, 59, 75, 75, 28, 58, 71, 57, 93,
    76, 77, 65, 78, 66, 66, 67, 74, 73, 103, 72, 72, 66, 38, 38, 38, 49, 47, 36, 58, 63, 59, 63,
    60, 39, 63, 62, 27, 27, 57, 27, 91, 62, 61, 63, 63, 40, 55, 36, 62, 59, 84, 57, 59, 57, 46, 36,
    46, 68,
];
/// The width of the regular weight relative to the semibold one.
const REGULAR: f64 = 0.975;
/// The smallest font size, in pixels.
const SIZE_MIN: f64 = 12.0;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Anchor {
    #[default]
    Start,
    Middle,
    End,
}

/// One line of text. `y` is its baseline.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Text {
    pub x: f64,
    pub y: f64,
    pub size: f64,
    pub is_bold: bool,
    pub anchor: Anchor,
    /// A name or an address, which is not translated.
    pub is_data: bool,
    pub text: String,
}

impl Text {
    /// A bold, untranslated name.
    pub(super) fn name_style(x: f64, y: f64, anchor: Anchor) -> Text {
        Text { x, y, size: 13.0, is_bold: true, anchor, is_data: true, text: String::new() }
    }

    /// A line of smaller text.
    pub(super) fn note_style(x: f64, y: f64, anchor: Anchor) -> Text {
        Text { x, y, size: 12.0, anchor, ..Text::default() }
    }

    pub fn width(&self) -> f64 {
        let advance = |c: char| match c {
            ' '..='~' => ADVANCES[c as usize - 32],
            '\u{b7}' => 33,
            '\u{c0}'..='\u{ff}' => 68,
            _ => 100,
        };
        let em = self.text.chars().map(|c| f64::from(advance(c))).sum::<f64>() / 100.0;
        em * self.size * if self.is_bold { 1.0 } else { REGULAR }
    }

    pub fn bounds(&self) -> Rect {
        let width = self.width();
        let x = match self.anchor {
            Anchor::Start => self.x,
            Anchor::Middle => self.x - width / 2.0,
            Anchor::End => self.x - width,
        };
        Rect { x, y: self.y - 0.78 * self.size, width, height: self.size }
    }

    /// The first wording that fits, in a smaller font if necessary.
    pub(super) fn first_fitting(&self, width: f64, wordings: &[impl AsRef<str>]) -> Option<Text> {
        wordings.iter().find_map(|wording| {
            let mut text = Text { text: wording.as_ref().into(), ..self.clone() };
            while text.width() > width && text.size > SIZE_MIN {
                text.size -= 1.0;
            }
            (text.width() <= width).then_some(text)
        })
    }

    /// Like [`Text::first_fitting`], but truncates the last wording if none fits.
    pub(super) fn fit_or_truncate(&self, width: f64, wordings: &[impl AsRef<str>]) -> Option<Text> {
        self.first_fitting(width, wordings).or_else(|| {
            let last = wordings.last()?.as_ref();
            let mut ends = last.char_indices().map(|(end, _)| end).skip(2).collect::<Vec<_>>();
            ends.reverse();
            ends.iter()
                .find_map(|end| self.first_fitting(width, &[format!("{}\u{2026}", &last[..*end])]))
        })
    }
}

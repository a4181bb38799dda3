//! Measures text without access to a font.
//!
//! Widths are those of the bundled fonts, `web/inter.woff2` and `web/jetbrains-mono.woff2`, rounded
//! up. Sizes and weights duplicate those of the classes in `web/src/views/diagram/diagram.css`.

use crate::{Item, Shape};

/// The bounding box of a text, in pane pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TextBox {
    pub left: f64,
    pub top: f64,
    pub right: f64,
    pub bottom: f64,
}

impl TextBox {
    /// Whether two boxes share more than an edge.
    pub fn overlaps(&self, other: &TextBox) -> bool {
        self.left < other.right
            && other.left < self.right
            && self.top < other.bottom
            && other.top < self.bottom
    }
}

impl Item {
    /// An upper bound on the text's bounding box. `None` for other shapes.
    pub fn text_box(&self) -> Option<TextBox> {
        let Shape::Text { x, y, text } = &self.shape else { return None };
        let style = Style::for_class(&self.class);
        let width = style.width(text);
        let left = match style.anchor {
            Anchor::Start => *x,
            Anchor::Middle => x - width / 2.0,
            Anchor::End => x - width,
        };
        let top = y - 0.8 * style.size;
        let bottom = y + 0.24 * style.size;
        Some(TextBox { left, top, right: left + width, bottom })
    }
}

/// The text style of a CSS class.
#[derive(Clone, Copy)]
pub(crate) struct Style {
    /// Font size in pixels.
    size: f64,
    font: Font,
    anchor: Anchor,
}

#[derive(Clone, Copy)]
enum Font {
    Regular,
    Bold,
    Mono,
}

/// The horizontal text anchor.
#[derive(Clone, Copy)]
enum Anchor {
    Start,
    Middle,
    End,
}

impl Style {
    pub(crate) fn for_class(class: &str) -> Style {
        let (size, font) = match class.split(' ').next().unwrap_or_default() {
            "name" => (18.0, Font::Bold),
            "side" | "short-name" => (14.0, Font::Bold),
            "role" | "client-name" | "tile-name" => (13.0, Font::Bold),
            "note" | "call" | "service" | "address" | "disc-role" | "band-text"
            | "cell-content" | "marker-label" => (12.0, Font::Regular),
            "cell-term" | "disc-term" | "voter" => (12.0, Font::Bold),
            "payload" | "label" => (12.0, Font::Mono),
            _ => (13.0, Font::Regular),
        };
        let anchor = match class {
            _ if class.ends_with(" east") => Anchor::Start,
            _ if class.ends_with(" west") => Anchor::End,
            _ => Anchor::Middle,
        };
        Style { size, font, anchor }
    }

    /// An upper bound on the text's width in pixels.
    pub(crate) fn width(self, text: &str) -> f64 {
        let hundredths: u32 = text.chars().map(|c| u32::from(advance_width(c, self.font))).sum();
        f64::from(hundredths) * self.size / 100.0
    }

    /// The first text that fits. Never truncates, because a truncated number would be misread.
    pub(crate) fn first_fitting(self, width: f64, texts: &[String]) -> Option<String> {
        texts.iter().find(|text| self.width(text) <= width).cloned()
    }

    /// The first text that fits, or else the last one truncated. `None` if too few characters would
    /// remain.
    pub(crate) fn fit_or_truncate(self, width: f64, texts: &[String]) -> Option<String> {
        if let Some(text) = self.first_fitting(width, texts) {
            return Some(text);
        }
        let mut kept = texts.last()?.clone();
        while kept.pop().is_some() {
            let clipped = format!("{}\u{2026}", kept.trim_end());
            if self.width(&clipped) <= width {
                return (kept.chars().count() > 2).then_some(clipped);
            }
        }
        None
    }
}

/// The advance widths of Inter's printable ASCII characters at weights 400 and 700, in hundredths
/// of an em.
const REGULAR: [u8; 95] = [
    29, 29, 47, 64, 65, 99, 65, 30, 37, 37, 51, 67, 29, 46, 29, 37, 64, 41, 61, 62, 65, 60, 63, 57,
    62, 63, 29, 31, 67, 67, 67, 52, 97, 69, 66, 74, 73, 61, 60, 75, 75, 27, 58, 68, 57, 91, 76, 77,
    64, 77, 65, 65, 65, 75, 69, 99, 69, 68, 63, 37, 37, 37, 48, 46, 33, 57, 62, 58, 62, 59, 38, 62,
    60, 25, 25, 55, 25, 88, 60, 60, 62, 62, 38, 53, 33, 60, 57, 82, 55, 57, 56, 43, 34, 43, 67,
];
const BOLD: [u8; 95] = [
    24, 34, 56, 65, 66, 102, 68, 34, 38, 38, 56, 68, 34, 47, 34, 39, 68, 44, 63, 65, 68, 63, 65,
    59, 66, 65, 34, 35, 68, 68, 68, 56, 102, 75, 67, 74, 73, 61, 59, 76, 75, 29, 59, 72, 57, 94,
    77, 78, 65, 78, 66, 66, 67, 74, 75, 104, 74, 74, 67, 38, 39, 38, 49, 48, 37, 59, 64, 59, 64,
    60, 40, 64, 63, 28, 28, 59, 28, 92, 63, 62, 64, 64, 41, 57, 37, 63, 60, 86, 59, 61, 58, 47, 38,
    47, 68,
];

/// A character's width in hundredths of an em.
fn advance_width(c: char, font: Font) -> u8 {
    let ascii = (c as usize).wrapping_sub(32);
    match (font, c) {
        (Font::Mono, ' '..='\u{ff}' | '\u{2026}') => 60,
        (Font::Regular, ' '..='~') => REGULAR[ascii],
        (Font::Bold, ' '..='~') => BOLD[ascii],
        (_, '\u{b7}') => 34,
        (_, 'ß'..='ÿ') => 66,
        (_, 'À'..='Þ') => 78,
        _ => 105,
    }
}

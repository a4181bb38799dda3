//! Draws a link as a QR code.

use qrcodegen::{QrCode, QrCodeEcc};

/// The light margin that scanners need, in modules.
const QUIET_ZONE: i32 = 4;

/// The side length and the SVG path of the dark modules. `None` if the text is too long.
pub fn svg_path(text: &str) -> Option<(i32, String)> {
    // A screen is never scratched, and the lowest level gives the largest modules.
    let code = QrCode::encode_binary(text.as_bytes(), QrCodeEcc::Low).ok()?;
    let modules = (0..code.size()).flat_map(|y| (0..code.size()).map(move |x| (x, y)));
    let dark = modules.filter(|(x, y)| code.get_module(*x, *y));
    let path = dark.map(|(x, y)| format!("M{} {}h1v1h-1z", x + QUIET_ZONE, y + QUIET_ZONE));
    Some((code.size() + 2 * QUIET_ZONE, path.collect()))
}

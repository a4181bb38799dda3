//! Validates the targets of links and images. A link must not run code, and an image must not make
//! the page contact another server.

use percent_encoding::percent_decode_str;
use unicode_normalization::UnicodeNormalization;

use crate::sources::{IMAGE_TYPES, Images};

/// The URL that the page links to.
pub(super) fn resolve_link(url: &str) -> Result<String, String> {
    let has_prefix = |prefix: &str| {
        let parts = url.split_at_checked(prefix.len());
        parts.is_some_and(|(start, rest)| start.eq_ignore_ascii_case(prefix) && !rest.is_empty())
    };
    if ["https://", "http://", "mailto:", "?", "./?"].into_iter().any(has_prefix) {
        Ok(url.into())
    } else {
        Err(format!(
            "the link to `{url}` is not allowed; a link must start with https://, http:// or \
             mailto:, or point into the lab, as in ?lesson=v1"
        ))
    }
}

/// The published name of an image that a text in `dir` refers to.
pub(super) fn resolve_image(url: &str, dir: &str, images: &Images) -> Result<String, String> {
    // Editors write a space in a file name as `%20`.
    let name = percent_decode_str(url.trim_start_matches("./")).decode_utf8_lossy();
    if name.starts_with('/') || name.contains(':') || name.split('/').any(|part| part == "..") {
        return Err(format!(
            "the image `{url}` is not in the lesson's directory; copy it there and use its file name"
        ));
    }
    let path: String = format!("{dir}/{name}").nfc().collect();
    match images.get(&path) {
        Some(Ok(image)) => Ok(image.name.clone()),
        Some(Err(reason)) => Err(format!("the image {path} cannot be used: {reason}")),
        None if crate::sources::is_image(&path) => Err(format!("the image {path} does not exist")),
        None => {
            Err(format!("the name of the image `{url}` must end in {}", IMAGE_TYPES.join(", ")))
        }
    }
}

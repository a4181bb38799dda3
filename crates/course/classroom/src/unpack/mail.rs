//! Reads MIME mails (RFC 2045 and 2046) and mailboxes in the mbox format.
//!
//! Crate `mail-parser` decodes the header fields and the bodies. Its `MessageParser` (0.11) would
//! change the results: it loses every attachment after a mail that was forwarded twice. It also has
//! no limit on the depth, so that 5,000 nested mails in 213 KB of base64 take it 800 MB.

use std::borrow::Cow;

use mail_parser::ContentType;
use mail_parser::decoders::base64::base64_decode;
use mail_parser::decoders::quoted_printable::quoted_printable_decode;
use mail_parser::parsers::MessageStream;

use super::{DEPTH_MAX, Entry, Reader, failure, join_path};
use crate::DecodeError;

/// The rest of a longer header field is ignored.
const FIELD_BYTES_MAX: usize = 4096;

/// Whether this is a mailbox or a MIME mail. Other mails are not encoded, and are read as text.
pub(super) fn is_mail(bytes: &[u8]) -> bool {
    let bytes = trim_start(bytes);
    let mail = Part::parse(bytes);
    starts_mbox_mail(bytes)
        || ["content-type", "content-transfer-encoding"].iter().any(|it| mail.field(it).is_some())
}

impl Reader {
    /// Reads the mails of a mailbox, one mail, or several that were pasted one after the other.
    pub(super) fn read_mails(&mut self, path: &str, bytes: &[u8], depth: usize) -> Vec<Entry> {
        let mut rest = trim_start(bytes);
        let is_mbox = starts_mbox_mail(rest);
        let mut entries = Vec::new();
        while !rest.is_empty() && self.take_entry() {
            if is_mbox {
                take_line(&mut rest);
                let mail = take_until(&mut rest, starts_mbox_mail);
                let (found, trailer) = self.read_mail(path, mail, depth);
                entries.extend(found);
                entries.extend(self.read_body(path, trailer));
            } else if is_mail(rest) {
                let (found, trailer) = self.read_mail(path, rest, depth);
                entries.extend(found);
                rest = trim_start(trailer);
            } else {
                entries.extend(self.read_body(path, std::mem::take(&mut rest)));
            }
        }
        entries
    }

    /// Returns the mail's entries, named after its sender, and the text after its end.
    fn read_mail<'m>(
        &mut self,
        path: &str,
        bytes: &'m [u8],
        depth: usize,
    ) -> (Vec<Entry>, &'m [u8]) {
        let mail = Part::parse(bytes);
        let path = mail.sender().map_or_else(|| path.into(), |sender| join_path(path, &sender));
        let (found, trailer) = self.read_part(&path, &mail, depth);
        let mut entries = Vec::<Entry>::new();
        // A result is often both attached and pasted, or quoted in a reply.
        for entry in found.into_iter().chain(self.read_body(&path, mail.header)) {
            if entry.1.is_err() || entries.iter().all(|earlier| earlier.1 != entry.1) {
                entries.push(entry);
            }
        }
        if entries.is_empty() && !self.is_cut_short {
            entries = failure(&path, DecodeError::NotAResult);
        }
        (entries, trailer)
    }

    /// Returns the part's entries and the text after its end.
    fn read_part<'m>(
        &mut self,
        path: &str,
        part: &Part<'m>,
        depth: usize,
    ) -> (Vec<Entry>, &'m [u8]) {
        if depth >= DEPTH_MAX {
            return (failure(path, DecodeError::NestedTooDeeply), &[]);
        }
        let media = part.parameters("content-type");
        let is_type = |name| media.as_ref().is_some_and(|it| it.ctype() == name);
        if let Some(media) = media.as_ref().filter(|_| is_type("multipart"))
            && let Some(boundary) = media.attribute("boundary")
        {
            return self.read_multipart(path, part.body, boundary, media.subtype(), depth + 1);
        }
        let disposition = part.parameters("content-disposition");
        // An image that the text shows, such as the logo in a signature.
        if is_type("image") && disposition.as_ref().is_none_or(|it| it.ctype() != "attachment") {
            return (Vec::new(), &[]);
        }
        let name = disposition.as_ref().and_then(|it| it.attribute("filename"));
        let name = name.or_else(|| media.as_ref()?.attribute("name"));
        let path = name.map_or_else(|| path.into(), |name| join_path(path, name));
        let (body, trailer) = part.decode_body();
        let entries = match self.take_bytes(body.len() as u64) {
            Err(error) => failure(&path, error),
            Ok(()) if name.is_none() && (media.is_none() || is_type("text")) => {
                self.read_body(&path, &body)
            }
            Ok(()) => self.read_file(&path, &body, depth + 1),
        };
        (entries, trailer)
    }

    fn read_multipart<'m>(
        &mut self,
        path: &str,
        mut body: &'m [u8],
        boundary: &str,
        subtype: Option<&str>,
        depth: usize,
    ) -> (Vec<Entry>, &'m [u8]) {
        let delimiter = format!("--{boundary}");
        let is_delimiter = |mut text: &[u8]| {
            let end = take_line(&mut text).strip_prefix(delimiter.as_bytes());
            end.is_some_and(|end| matches!(end.trim_ascii(), b"" | b"--"))
        };
        // If the boundary is wrong, the preamble is the whole body.
        let mut entries = self.read_body(path, take_until(&mut body, is_delimiter));
        let rank = |entries: &[Entry]| {
            (entries.iter().filter(|(_, result)| result.is_ok()).count(), entries.len())
        };
        while let Some(end) = take_line(&mut body).get(delimiter.len()..)
            && !end.starts_with(b"--")
            && self.take_entry()
        {
            let part = Part::parse(take_until(&mut body, is_delimiter));
            // In a digest, a part without a type is a mail (RFC 2046, 5.1.5).
            let found = if subtype == Some("digest") && part.field("content-type").is_none() {
                self.read_mail(path, part.body, depth + 1).0
            } else {
                self.read_part(path, &part, depth).0
            };
            if subtype != Some("alternative") {
                entries.extend(found);
            } else if rank(&found) > rank(&entries) {
                entries = found;
            }
        }
        (entries, body)
    }

    /// Unlike an attachment, a mail's own text need not contain a result.
    fn read_body(&mut self, path: &str, text: &[u8]) -> Vec<Entry> {
        let mut entries = self.read_text(path, text);
        entries.retain(|(_, result)| *result != Err(DecodeError::NotAResult));
        entries
    }
}

/// A mail, or one part of a multipart body.
struct Part<'m> {
    header: &'m [u8],
    body: &'m [u8],
}

impl<'m> Part<'m> {
    fn parse(mut bytes: &'m [u8]) -> Part<'m> {
        let is_folded = |text: &[u8]| matches!(text, [b' ' | b'\t', ..]);
        let header = take_until(&mut bytes, |text| !starts_field(text) && !is_folded(text));
        let body = bytes.strip_prefix(b"\r\n").or(bytes.strip_prefix(b"\n")).unwrap_or(bytes);
        Part { header, body }
    }

    /// The header from the start of this field's value.
    fn field(&self, name: &str) -> Option<MessageStream<'m>> {
        let mut rest = self.header;
        take_until(&mut rest, |text| {
            text.get(name.len()) == Some(&b':')
                && text[..name.len()].eq_ignore_ascii_case(name.as_bytes())
        });
        let value = rest.get(name.len() + 1..)?;
        Some(MessageStream::new(&value[..value.len().min(FIELD_BYTES_MAX)]))
    }

    /// A field of the form `value; name=value`. The value and the names are in lower case.
    fn parameters(&self, name: &str) -> Option<ContentType<'m>> {
        self.field(name)?.parse_content_type().into_content_type()
    }

    /// The sender's address.
    fn sender(&self) -> Option<String> {
        let from = self.field("from")?.parse_unstructured().into_text()?;
        Some(from.rsplit('<').next()?.trim_end_matches('>').into())
    }

    /// Also returns the text after a base64 body, such as the footer of a mailing list.
    fn decode_body(&self) -> (Cow<'m, [u8]>, &'m [u8]) {
        let mut rest = self.body;
        let encoding = self.parameters("content-transfer-encoding");
        let decoded = match encoding.as_ref().map(ContentType::ctype) {
            Some("base64") => base64_decode(take_until(&mut rest, |mut text| {
                let is_base64 = |it: &u8| it.is_ascii_alphanumeric() || b"+/=".contains(it);
                !take_line(&mut text).trim_ascii().iter().all(is_base64)
            })),
            Some("quoted-printable") => quoted_printable_decode(std::mem::take(&mut rest)),
            _ => None,
        };
        decoded.map_or((self.body.into(), &[]), |body| (body.into(), rest))
    }
}

/// Skips a byte order mark and empty lines.
fn trim_start(bytes: &[u8]) -> &[u8] {
    bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes).trim_ascii_start()
}

fn starts_field(text: &[u8]) -> bool {
    let end = text.iter().position(|byte| !byte.is_ascii_graphic() || *byte == b':');
    end.is_some_and(|end| end > 0 && text[end] == b':')
}

/// A mail in a mailbox follows a line such as `From al@example.org Mon Jan  5 10:00:00 2026`.
fn starts_mbox_mail(mut text: &[u8]) -> bool {
    let line = take_line(&mut text);
    let is_year = |word: &[u8]| word.len() == 4 && word.iter().all(u8::is_ascii_digit);
    line.starts_with(b"From ")
        && line.split(u8::is_ascii_whitespace).any(is_year)
        && starts_field(text)
}

/// Removes and returns the first line, with its line end.
fn take_line<'t>(text: &mut &'t [u8]) -> &'t [u8] {
    let length = text.iter().position(|byte| *byte == b'\n').map_or(text.len(), |at| at + 1);
    text.split_off(..length).unwrap_or_default()
}

/// Removes and returns the lines before the first one at which `is_end` holds for the rest.
fn take_until<'t>(text: &mut &'t [u8], is_end: impl Fn(&[u8]) -> bool) -> &'t [u8] {
    let all = *text;
    while !text.is_empty() && !is_end(text) {
        take_line(text);
    }
    &all[..all.len() - text.len()]
}

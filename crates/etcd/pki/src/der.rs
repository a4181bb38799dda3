//! The subset of ASN.1 DER that certificates and keys use.
//!
//! Parsing is as strict as Go's `cryptobyte`: tags are one byte, and lengths are definite, minimal
//! and within the input. Nothing is allocated based on a declared length.
//!
//! Crate `der` reads and writes the lengths. Its tags are not used, because it refuses those that it
//! does not know, which Go accepts.

use der::{Decode, Encode, Length, Reader as _, SliceReader};

/// Malformed DER.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct InvalidDer;

pub(crate) const BOOLEAN: u8 = 0x01;
pub(crate) const INTEGER: u8 = 0x02;
pub(crate) const BIT_STRING: u8 = 0x03;
pub(crate) const OCTET_STRING: u8 = 0x04;
pub(crate) const NULL: u8 = 0x05;
pub(crate) const OID: u8 = 0x06;
pub(crate) const UTF8_STRING: u8 = 0x0c;
pub(crate) const PRINTABLE_STRING: u8 = 0x13;
pub(crate) const IA5_STRING: u8 = 0x16;
pub(crate) const UTC_TIME: u8 = 0x17;
pub(crate) const GENERALIZED_TIME: u8 = 0x18;
pub(crate) const SEQUENCE: u8 = 0x30;
pub(crate) const SET: u8 = 0x31;

/// The tag of `[number]`, constructed.
pub(crate) const fn context_tag(number: u8) -> u8 {
    0xa0 | number
}

/// The tag of `[number] IMPLICIT` over something primitive.
pub(crate) const fn context_primitive_tag(number: u8) -> u8 {
    0x80 | number
}

/// One element.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Element<'a> {
    pub(crate) tag: u8,
    /// Without tag and length.
    pub(crate) contents: &'a [u8],
    /// With tag and length.
    pub(crate) raw: &'a [u8],
}

/// A reader of consecutive elements.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Reader<'a> {
    bytes: &'a [u8],
}

impl<'a> Reader<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Reader { bytes }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.bytes.is_empty()
    }

    /// The next element, with any tag.
    pub(crate) fn read_any(&mut self) -> Result<Element<'a>, InvalidDer> {
        let [tag, rest @ ..] = self.bytes else { return Err(InvalidDer) };
        if tag & 0x1f == 0x1f {
            return Err(InvalidDer);
        }

        let mut reader = SliceReader::new(rest).or(Err(InvalidDer))?;
        let length = u32::from(Length::decode(&mut reader).or(Err(InvalidDer))?) as usize;
        let header = 1 + u32::from(reader.position()) as usize;
        let end = header.checked_add(length).ok_or(InvalidDer)?;
        let raw = self.bytes.get(..end).ok_or(InvalidDer)?;
        self.bytes = &self.bytes[end..];
        Ok(Element { tag: *tag, contents: &raw[header..], raw })
    }

    /// The next element, which must have this tag.
    pub(crate) fn read_element(&mut self, tag: u8) -> Result<Element<'a>, InvalidDer> {
        self.read_any()
            .and_then(|element| if element.tag == tag { Ok(element) } else { Err(InvalidDer) })
    }

    /// The contents of the next element, which must have this tag.
    pub(crate) fn read_contents(&mut self, tag: u8) -> Result<&'a [u8], InvalidDer> {
        Ok(self.read_element(tag)?.contents)
    }

    /// The elements inside of the next one, which must have this tag.
    pub(crate) fn read_nested(&mut self, tag: u8) -> Result<Reader<'a>, InvalidDer> {
        self.read_contents(tag).map(Reader::new)
    }

    /// The same for an element that may be missing.
    pub(crate) fn read_optional(&mut self, tag: u8) -> Result<Option<Reader<'a>>, InvalidDer> {
        if self.bytes.first() == Some(&tag) { self.read_nested(tag).map(Some) } else { Ok(None) }
    }

    /// A bit string of whole bytes.
    pub(crate) fn read_bit_string(&mut self) -> Result<&'a [u8], InvalidDer> {
        match self.read_contents(BIT_STRING)? {
            [0, bytes @ ..] => Ok(bytes),
            _ => Err(InvalidDer),
        }
    }

    /// An integer of no more than 32 bits that is not negative.
    pub(crate) fn read_u32(&mut self) -> Result<u32, InvalidDer> {
        let digits = parse_unsigned(self.read_contents(INTEGER)?)?;
        if digits.len() > 4 {
            return Err(InvalidDer);
        }
        Ok(digits.iter().fold(0, |number, byte| number << 8 | u32::from(*byte)))
    }

    /// A boolean that may be missing and is false then.
    pub(crate) fn read_optional_bool(&mut self) -> Result<bool, InvalidDer> {
        if self.bytes.first() != Some(&BOOLEAN) {
            return Ok(false);
        }
        match self.read_contents(BOOLEAN)? {
            [0] => Ok(false),
            [0xff] => Ok(true),
            _ => Err(InvalidDer),
        }
    }

    /// Fails if any input remains.
    pub(crate) fn expect_end(self) -> Result<(), InvalidDer> {
        if self.is_empty() { Ok(()) } else { Err(InvalidDer) }
    }
}

/// The bytes of a non-negative integer, without the leading zero.
pub(crate) fn parse_unsigned(contents: &[u8]) -> Result<&[u8], InvalidDer> {
    match contents {
        [] | [0x80..=0xff, ..] | [0, 0..=0x7f, ..] => Err(InvalidDer),
        [0, digits @ ..] => Ok(digits),
        digits => Ok(digits),
    }
}

/// Encodes an element.
pub(crate) fn write(tag: u8, contents: &[u8]) -> Vec<u8> {
    let mut buffer = [0; 5];
    let length = Length::new(contents.len() as u32).encode_to_slice(&mut buffer);
    [&[tag], length.expect("a length has at most five bytes"), contents].concat()
}

/// Encodes a constructed element.
pub(crate) fn write_constructed(tag: u8, parts: &[Vec<u8>]) -> Vec<u8> {
    write(tag, &parts.concat())
}

/// An integer from its digits, big-endian.
pub(crate) fn write_unsigned(digits: &[u8]) -> Vec<u8> {
    let skip = digits.iter().take_while(|byte| **byte == 0).count();
    let mut contents = digits[skip..].to_vec();
    if contents.first().is_none_or(|first| *first >= 0x80) {
        contents.insert(0, 0);
    }
    write(INTEGER, &contents)
}

/// A bit string of whole bytes.
pub(crate) fn write_bits(bytes: &[u8]) -> Vec<u8> {
    write(BIT_STRING, &[&[0], bytes].concat())
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn lengths_must_be_definite_minimal_and_there() {
        for bytes in [
            &[][..],
            &[0x30],
            &[0x30, 1],
            &[0x30, 0x80, 0, 0],
            &[0x30, 0x81, 0x7f],
            &[0x30, 0x82, 0, 0x80],
            &[0x30, 0x84, 0xff, 0xff, 0xff, 0xff],
            &[0x30, 0x85, 1, 0, 0, 0, 0],
            &[0x1f, 0],
        ] {
            assert!(Reader::new(bytes).read_any().is_err(), "{bytes:x?}");
        }
    }

    #[test]
    fn integers_have_one_form() {
        for (contents, digits) in [
            (&[0][..], Some(&[][..])),
            (&[1], Some(&[1])),
            (&[0, 0x80], Some(&[0x80])),
            (&[], None),
            (&[0x80], None),
            (&[0, 1], None),
        ] {
            assert_eq!(parse_unsigned(contents).ok(), digits, "{contents:x?}");
        }
        for digits in [&[][..], &[0, 0], &[1], &[0x80], &[0, 0xff, 1]] {
            let written = write_unsigned(digits);
            let contents = Reader::new(&written).read_contents(INTEGER).expect("an integer");
            let skip = digits.iter().take_while(|byte| **byte == 0).count();
            assert_eq!(parse_unsigned(contents), Ok(&digits[skip..]));
        }
    }

    proptest! {
        #[test]
        fn elements_round_trip(tag in 0u8..0x1f, length in 0usize..70_000) {
            let contents = vec![7; length];
            let written = [write(tag, &contents), vec![1, 1, 0xff]].concat();
            let mut reader = Reader::new(&written);
            prop_assert_eq!(reader.read_contents(tag), Ok(&contents[..]));
            prop_assert_eq!(reader.read_optional_bool(), Ok(true));
            prop_assert!(reader.expect_end().is_ok());
        }

        #[test]
        fn arbitrary_bytes_do_not_panic_or_loop(bytes in prop::collection::vec(any::<u8>(), 0..64)) {
            let mut reader = Reader::new(&bytes);
            let mut elements = 0;
            while let Ok(element) = reader.read_any() {
                prop_assert!(element.raw.len() >= 2);
                elements += 1;
            }
            prop_assert!(elements <= bytes.len() / 2);
        }
    }
}

//! The protobuf wire format. The errors are those of gogo's generated code.

/// Wire types.
pub(super) const VARINT: u64 = 0;
pub(super) const BYTES: u64 = 2;

const UNEXPECTED_EOF: &str = "unexpected EOF";
const OVERFLOW: &str = "proto: integer overflow";

/// One field of a message.
pub(super) struct WireField<'b> {
    pub(super) number: u32,
    pub(super) wire_type: u64,
    pub(super) rest: &'b [u8],
}

/// The next field of a message of that type; `None` at its end.
pub(super) fn read_field<'b>(
    message: &str,
    bytes: &mut &'b [u8],
) -> Result<Option<WireField<'b>>, String> {
    if bytes.is_empty() {
        return Ok(None);
    }
    let tag = read_varint(bytes)?;
    // Go truncates the field number to 32 bits.
    let number = (tag >> 3) as u32;
    let wire_type = tag & 7;
    if wire_type == 4 {
        return Err(format!("proto: {message}: wiretype end group for non-group"));
    }
    if i32::try_from(number).is_ok_and(|number| number > 0) {
        return Ok(Some(WireField { number, wire_type, rest: bytes }));
    }
    Err(format!("proto: {message}: illegal tag {} (wire type {tag})", number as i32))
}

pub(super) fn read_varint(bytes: &mut &[u8]) -> Result<u64, String> {
    let mut value = 0;
    for shift in (0..64).step_by(7) {
        let (first, rest) = bytes.split_first().ok_or(UNEXPECTED_EOF)?;
        *bytes = rest;
        value |= u64::from(first & 0x7f) << shift;
        if *first < 0x80 {
            return Ok(value);
        }
    }
    Err(OVERFLOW.to_string())
}

/// Reads a length-delimited field.
pub(super) fn read_bytes<'b>(bytes: &mut &'b [u8]) -> Result<&'b [u8], String> {
    let length = read_varint(bytes)?;
    if length > i64::MAX as u64 {
        return Err("proto: negative length found during unmarshaling".to_string());
    }
    let end =
        usize::try_from(length).ok().filter(|end| *end <= bytes.len()).ok_or(UNEXPECTED_EOF)?;
    let (block, rest) = bytes.split_at(end);
    *bytes = rest;
    Ok(block)
}

/// Skips an unknown field.
pub(super) fn skip_field(wire: u64, bytes: &mut &[u8]) -> Result<(), String> {
    let mut groups = 0;
    let mut wire = wire;
    loop {
        match wire {
            VARINT => drop(read_varint(bytes)?),
            BYTES => drop(read_bytes(bytes)?),
            1 => *bytes = bytes.get(8..).ok_or(UNEXPECTED_EOF)?,
            5 => *bytes = bytes.get(4..).ok_or(UNEXPECTED_EOF)?,
            3 => groups += 1,
            4 => groups -= 1,
            _ => return Err(format!("proto: illegal wireType {wire}")),
        }
        if groups == 0 {
            return Ok(());
        }
        wire = read_varint(bytes)? & 7;
    }
}

pub(super) fn put_varint(out: &mut Vec<u8>, mut value: u64) {
    while value >= 0x80 {
        out.push(value as u8 | 0x80);
        value >>= 7;
    }
    out.push(value as u8);
}

pub(super) fn put_varint_field(out: &mut Vec<u8>, number: u32, value: i64) {
    put_varint(out, u64::from(number) << 3 | VARINT);
    // Negative numbers have ten bytes, as in Go.
    put_varint(out, value as u64);
}

pub(super) fn put_bytes_field(out: &mut Vec<u8>, number: u32, block: &[u8]) {
    put_varint(out, u64::from(number) << 3 | BYTES);
    put_varint(out, block.len() as u64);
    out.extend(block);
}

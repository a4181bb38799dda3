//! The FNV-1a hash. Stored formats and bbolt's meta pages contain its values.

/// The 32-bit hash of no bytes.
pub const FNV1A_32_BASIS: u32 = 0x811c_9dc5;

#[inline]
pub fn fnv1a_32(bytes: impl IntoIterator<Item = u8>) -> u32 {
    extend_fnv1a_32(FNV1A_32_BASIS, bytes)
}

/// Continues a hash with more bytes.
#[inline]
pub fn extend_fnv1a_32(hash: u32, bytes: impl IntoIterator<Item = u8>) -> u32 {
    bytes.into_iter().fold(hash, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193))
}

#[inline]
pub fn fnv1a_64(bytes: &[u8]) -> u64 {
    let step = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, step)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hashes_are_those_of_the_specification() {
        assert_eq!(fnv1a_32(*b"foobar"), 0xbf9c_f968);
        assert_eq!(extend_fnv1a_32(fnv1a_32(*b"foo"), *b"bar"), 0xbf9c_f968);
        assert_eq!(fnv1a_64(b"foobar"), 0x8594_4171_f739_67e8);
    }
}

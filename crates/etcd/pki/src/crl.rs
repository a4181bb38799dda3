//! Certificate revocation lists (Go's `x509.ParseRevocationList`), as far as etcd reads them.

use crate::der::{self, InvalidDer, Reader};
use crate::{Error, pem};

/// The serial numbers in a list, in the form of [`Certificate::serial`](crate::Certificate). The file
/// is DER or PEM. Its issuer, dates and signature are not checked.
pub fn revoked_serials(file: &[u8]) -> Result<Vec<Vec<u8>>, Error> {
    let blocks = pem::parse_blocks(file);
    let der = blocks.first().map_or(file, |block| &block.bytes);
    parse_serials(der).map_err(|InvalidDer| Error::Malformed("crl"))
}

fn parse_serials(der: &[u8]) -> Result<Vec<Vec<u8>>, InvalidDer> {
    let mut list = Reader::new(der).read_nested(der::SEQUENCE)?.read_nested(der::SEQUENCE)?;
    // The optional version, the algorithm and the issuer come before one or two dates.
    while !matches!(list.read_any()?.tag, der::UTC_TIME | der::GENERALIZED_TIME) {}
    list.read_optional(der::UTC_TIME)?;
    list.read_optional(der::GENERALIZED_TIME)?;
    let mut entries = list.read_optional(der::SEQUENCE)?.unwrap_or(Reader::new(&[]));
    let mut serials = Vec::new();
    while !entries.is_empty() {
        let serial = entries.read_nested(der::SEQUENCE)?.read_contents(der::INTEGER)?;
        serials.push(der::parse_unsigned(serial)?.to_vec());
    }
    Ok(serials)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn element(tag: u8, parts: &[&[u8]]) -> Vec<u8> {
        let contents = parts.concat();
        [&[tag, contents.len() as u8], &contents[..]].concat()
    }

    #[test]
    fn the_serials_are_read_and_every_truncation_is_an_error() {
        let date = element(der::UTC_TIME, &[b"260101000000Z"]);
        let empty = element(der::SEQUENCE, &[]);
        let entry =
            |serial: &[u8]| element(der::SEQUENCE, &[&element(der::INTEGER, &[serial]), &date]);
        let entries = element(der::SEQUENCE, &[&entry(&[7]), &entry(&[0, 0x80, 1])]);
        let list = |entries: &[u8]| {
            let signed = element(der::SEQUENCE, &[&empty, &empty, &date, &date, entries]);
            element(der::SEQUENCE, &[&signed])
        };
        let file = list(&entries);
        assert_eq!(revoked_serials(&file), Ok(vec![vec![7], vec![0x80, 1]]));
        assert_eq!(revoked_serials(pem::encode("X509 CRL", &list(&[])).as_bytes()), Ok(vec![]));
        for length in 0..file.len() {
            assert_eq!(revoked_serials(&file[..length]), Err(Error::Malformed("crl")));
        }
    }
}

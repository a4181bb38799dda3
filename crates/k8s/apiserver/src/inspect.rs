//! Decodes an etcd value for the value inspector: its byte layout and the object in it.

use apimachinery::{protobuf, yaml};
use key_query::{DecodedValue, Piece};

use crate::encryption::cipher_of;

/// Decodes a value as far as is possible without the encryption keys.
pub(crate) fn open(value: &[u8]) -> DecodedValue {
    if let Some(prefix) = cipher_of(value) {
        let pieces = pieces([(Piece::Cipher, prefix), (Piece::Sealed, value.len() - prefix)]);
        return DecodedValue { pieces, ..DecodedValue::default() };
    }
    let (yaml, why) = match protobuf::decode(value) {
        Ok(object) => (yaml::write(&object), String::new()),
        // An unknown kind may be a custom resource.
        Err(why) => match protobuf::decode_custom(value) {
            Ok(object) => (yaml::write(&object), String::new()),
            Err(_) => (String::new(), why),
        },
    };
    let all = value.len();
    let pieces = match protobuf::envelope(value) {
        Some(object) => pieces([
            (Piece::Magic, protobuf::PREFIX.len()),
            (Piece::Kind, object.start - protobuf::PREFIX.len()),
            (Piece::Object, object.len()),
            (Piece::Unknown, all - object.end),
        ]),
        None if why.is_empty() => pieces([(Piece::Object, all)]),
        None => pieces([(Piece::Unknown, all)]),
    };
    DecodedValue { pieces, yaml, why }
}

fn pieces(all: impl IntoIterator<Item = (Piece, usize)>) -> Vec<(Piece, u32)> {
    let length = |(piece, length)| (piece, u32::try_from(length).unwrap_or(u32::MAX));
    all.into_iter().filter(|(_, length)| *length > 0).map(length).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_decoded_as_far_as_possible() {
        let secret = apimachinery::yaml::read(
            "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\ndata:\n  password: czNjcjN0\n",
        );
        let stored = protobuf::encode(&secret.unwrap()).unwrap();
        let letter = open(&stored);
        let kinds: Vec<Piece> = letter.pieces.iter().map(|(piece, _)| *piece).collect();
        assert_eq!(kinds, [Piece::Magic, Piece::Kind, Piece::Object, Piece::Unknown]);
        assert_eq!(
            letter.pieces.iter().map(|(_, bytes)| *bytes as usize).sum::<usize>(),
            stored.len()
        );
        assert!(letter.yaml.contains("password: czNjcjN0"), "{}", letter.yaml);

        let sealed = open(b"k8s:enc:aescbc:v1:key1:\x01\x02\x03");
        assert_eq!(sealed.pieces, [(Piece::Cipher, 23), (Piece::Sealed, 3)]);
        assert_eq!((sealed.yaml.as_str(), sealed.why.as_str()), ("", ""));

        let custom =
            open(b"{\"apiVersion\":\"x.y/v1\",\"kind\":\"Oven\",\"metadata\":{\"name\":\"a\"}}\n");
        assert_eq!((custom.pieces.len(), custom.why.as_str()), (1, ""));
        assert!(custom.yaml.contains("kind: Oven"), "{}", custom.yaml);

        for garbage in [&b"hello"[..], b"k8s\0", b"k8s\0\x0a\xff", b"", b"{"] {
            let letter = open(garbage);
            assert!(letter.yaml.is_empty() && !letter.why.is_empty(), "{garbage:?}: {letter:?}");
        }
    }
}

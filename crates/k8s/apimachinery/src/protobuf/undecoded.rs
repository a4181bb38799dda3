//! Finds the parts of a protobuf value that [`decode`](super::decode()) leaves out or alters.

use super::wire::{BYTES, read_bytes, read_field, skip_field};
use crate::kinds::{FieldType, Kind, Type};

/// `ObjectMeta.clusterName`, which was never set, but is in every object up to Kubernetes 1.24.
const CLUSTER_NAME: (&str, u32, &[u8]) = ("ObjectMeta", 15, &[0]);

/// A field that the table of kinds lacks, or a string that is not UTF-8.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UndecodedField {
    /// As in `spec.containers[0].#42`. Protobuf stores only a field's number, and not its name.
    pub path: String,
    /// The field as it is stored, with its tag.
    pub bytes: Vec<u8>,
}

/// The undecoded fields of a value that has been decoded as `kind`.
pub(crate) fn undecoded_fields(kind: &Kind, value: &[u8]) -> Vec<UndecodedField> {
    let mut found = Vec::new();
    if let Some(object) = super::object_range(value) {
        walk_message(kind.struct_type(), &value[object], "", &mut found);
    }
    found
}

/// A field's number, its bytes with the tag, and those after the tag.
struct StoredField<'b> {
    number: u32,
    whole: &'b [u8],
    body: &'b [u8],
    /// The content of a string or a message.
    content: Option<&'b [u8]>,
}

fn split_fields(mut bytes: &[u8]) -> impl Iterator<Item = StoredField<'_>> {
    std::iter::from_fn(move || {
        let start = bytes;
        let field = read_field("", &mut bytes).ok()??;
        skip_field(field.wire_type, &mut bytes).ok()?;
        let body = &field.rest[..field.rest.len() - bytes.len()];
        let content = read_bytes(&mut &*body).ok().filter(|_| field.wire_type == BYTES);
        let whole = &start[..start.len() - bytes.len()];
        Some(StoredField { number: field.number, whole, body, content })
    })
}

/// `above` is empty or ends with a dot.
fn walk_message(of: &Type, bytes: &[u8], above: &str, found: &mut Vec<UndecodedField>) {
    let mut counts = vec![0; of.fields.len()];
    for stored in split_fields(bytes) {
        let Some(at) = of.fields.iter().position(|it| it.number == stored.number) else {
            if (of.name, stored.number, stored.body) != CLUSTER_NAME {
                let path = format!("{above}#{}", stored.number);
                found.push(UndecodedField { path, bytes: stored.whole.into() });
            }
            continue;
        };
        let field = &of.fields[at];
        let path = match field.shape {
            FieldType::List(_) => format!("{above}{}[{}]", field.name, counts[at]),
            _ if field.name.is_empty() => above.trim_end_matches('.').into(),
            _ => format!("{above}{}", field.name),
        };
        counts[at] += 1;
        walk_field(&field.shape, &stored, path, found);
    }
}

fn walk_field(
    shape: &FieldType,
    stored: &StoredField<'_>,
    path: String,
    found: &mut Vec<UndecodedField>,
) {
    let Some(content) = stored.content else { return };
    match shape {
        FieldType::Pointer(of) | FieldType::List(of) => walk_field(of, stored, path, found),
        FieldType::Struct(of) if path.is_empty() => walk_message(of.resolve(), content, "", found),
        FieldType::Struct(of) => walk_message(of.resolve(), content, &format!("{path}."), found),
        FieldType::Map(of) => {
            let part = |number| split_fields(content).find(|it| it.number == number);
            let key = part(1).and_then(|it| it.content).unwrap_or_default();
            if let Some(value) = part(2) {
                walk_field(of, &value, format!("{path}.{}", key.escape_ascii()), found);
            }
        }
        FieldType::Text(_) if std::str::from_utf8(content).is_err() => {
            found.push(UndecodedField { path, bytes: stored.whole.into() });
        }
        _ => {}
    }
}

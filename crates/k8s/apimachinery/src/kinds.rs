//! The types of `k8s.io/api`: JSON names, protobuf numbers, and how strategic patches merge lists.
//!
//! The table `kinds.txt` is printed by the Go program in `../kinds`, which reads the tags of the real types.
//! A line `apiVersion Kind Type [stored apiVersion]` is a kind, `*Type` begins a type, and the lines below it
//! are its fields in Go's order: the JSON name (none: the field's fields are inline), the protobuf number,
//! `o` for omitempty, `z` for omitzero, the shape, then `~Name` where Go's name is not that of JSON with a
//! capital, the patch strategies, and `=merge key`. Shapes are the letters of [`Shape`]'s variants; a Go name
//! of its own follows behind a colon.
//!
//! Left out: descriptions, defaults, older versions, list kinds (a list is its items).

pub mod quantity;
pub mod time;
mod typed;
mod unknown;

use std::sync::LazyLock;

pub(crate) use typed::base64_error;
pub use typed::{into_typed, typed, typed_part};
pub use unknown::unknown;

/// A kind of object, as `apiVersion` and `kind` name it.
#[derive(Debug)]
pub struct Kind {
    pub api_version: &'static str,
    pub name: &'static str,
    /// The version that etcd keeps. It has the same fields, unless the kind is a definition of resources.
    pub stored_as: &'static str,
    of: usize,
}

/// A struct of Go's.
#[derive(Debug)]
pub struct Type {
    /// Go's name, without the package.
    pub name: &'static str,
    /// In Go's order, which is that of its JSON.
    pub fields: Vec<Field>,
    /// The places of the fields in the order of their numbers, which is that of protobuf.
    order: Vec<usize>,
}

#[derive(Debug)]
pub struct Field {
    /// Empty for a struct whose fields are inline in JSON. It is a message of its own in protobuf.
    pub name: &'static str,
    /// Go's name, where it is more than the JSON name with a capital.
    own_name: Option<&'static str>,
    /// Zero for none.
    pub number: u32,
    pub omit_empty: bool,
    pub omit_zero: bool,
    pub shape: Shape,
    /// `patchStrategy`, any of `merge`, `replace` and `retainKeys`.
    pub strategies: Vec<&'static str>,
    /// `patchMergeKey`.
    pub merge_key: Option<&'static str>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shape {
    /// With Go's name for it, which its errors show.
    Text(&'static str),
    Bool,
    Int32(&'static str),
    Int64(&'static str),
    /// Only in definitions, which are stored as JSON.
    Double,
    /// Base64 in JSON.
    Bytes,
    Time,
    MicroTime,
    Duration,
    Quantity,
    IntOrString,
    /// `FieldsV1`: JSON, which is bytes in protobuf.
    Fields,
    /// `RawExtension`: the same for any object.
    Raw,
    /// Any JSON; never in protobuf.
    Json,
    Struct(Ref),
    /// JSON that may be such a struct, or a list of them. Never in protobuf.
    Either(Ref),
    /// Null where it is not set.
    Pointer(Box<Shape>),
    List(Box<Shape>),
    /// A list that is a message of its own, so that it can be in a map.
    Wrapped(Box<Shape>),
    Map(Box<Shape>),
}

/// A type by its place in the table, as types may hold themselves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ref(usize);

impl Ref {
    pub fn get(self) -> &'static Type {
        &TABLE.types[self.0]
    }
}

impl Kind {
    pub fn get(&self) -> &'static Type {
        Ref(self.of).get()
    }
}

impl Type {
    pub(crate) fn by_number(&self) -> impl Iterator<Item = &Field> {
        self.order.iter().map(|at| &self.fields[*at]).filter(|field| field.number > 0)
    }

    /// A field by its name in JSON, also where it is inline.
    pub fn field(&self, name: &str) -> Option<&Field> {
        if name.is_empty() {
            return None;
        }
        self.fields.iter().find_map(|field| match (field.name, &field.shape) {
            ("", Shape::Struct(inline)) => inline.get().field(name),
            (own, _) => (own == name).then_some(field),
        })
    }
}

impl Field {
    /// The struct that this field holds, be it behind a pointer, in a list or in a map.
    pub fn element(&self) -> Option<&'static Type> {
        self.shape.element()
    }

    /// Go's name, which errors show.
    pub fn go_name(&self) -> String {
        match (self.own_name, &self.shape) {
            (Some(own), _) => own.to_string(),
            (None, Shape::Struct(of)) if self.name.is_empty() => of.get().name.to_string(),
            (None, _) => self.name[..1].to_ascii_uppercase() + &self.name[1..],
        }
    }

    pub fn has_strategy(&self, name: &str) -> bool {
        self.strategies.contains(&name)
    }
}

impl Shape {
    /// Names that are no fields lead to what it holds.
    pub fn is_map(&self) -> bool {
        match self {
            Shape::Pointer(of) => of.is_map(),
            shape => matches!(shape, Shape::Map(_)),
        }
    }

    pub fn element(&self) -> Option<&'static Type> {
        match self {
            Shape::Struct(of) => Some(of.get()),
            Shape::Pointer(of) | Shape::List(of) | Shape::Wrapped(of) | Shape::Map(of) => {
                of.element()
            }
            _ => None,
        }
    }
}

/// A built-in kind, for example `apps/v1` and `Deployment`.
pub fn kind(api_version: &str, name: &str) -> Option<&'static Kind> {
    let found = TABLE
        .kinds
        .binary_search_by(|kind| (kind.api_version, kind.name).cmp(&(api_version, name)))
        .ok()?;
    TABLE.kinds.get(found)
}

/// The kind whose stored form has this version.
pub fn stored_kind(api_version: &str, name: &str) -> Option<&'static Kind> {
    kind(api_version, name)
        .or_else(|| TABLE.kinds.iter().find(|k| k.stored_as == api_version && k.name == name))
}

/// All kinds, sorted by version and name.
pub fn all() -> &'static [Kind] {
    &TABLE.kinds
}

struct Table {
    kinds: Vec<Kind>,
    types: Vec<Type>,
}

static TABLE: LazyLock<Table> = LazyLock::new(|| Table::read(include_str!("kinds.txt")));

impl Table {
    fn read(text: &'static str) -> Table {
        let names: Vec<&str> = text.lines().filter_map(|line| line.strip_prefix('*')).collect();
        let place = |name: &str| names.binary_search(&name).expect("the table names its own types");
        let mut table = Table { kinds: Vec::new(), types: Vec::with_capacity(names.len()) };
        for line in text.lines() {
            if let Some(name) = line.strip_prefix('*') {
                let name = name.split('/').next().unwrap_or(name);
                table.types.push(Type { name, fields: Vec::new(), order: Vec::new() });
            } else if let Some(of) = table.types.last_mut() {
                of.fields.push(read_field(line, &place));
            } else {
                let mut words = line.split(' ');
                let mut word = || words.next().unwrap_or_default();
                let (api_version, name, of) = (word(), word(), place(word()));
                let stored_as = Some(word()).filter(|word| !word.is_empty()).unwrap_or(api_version);
                table.kinds.push(Kind { api_version, name, stored_as, of });
            }
        }
        for of in &mut table.types {
            of.order = (0..of.fields.len()).collect();
            of.order.sort_by_key(|at| of.fields[*at].number);
        }
        table
    }
}

fn read_field(line: &'static str, place: &impl Fn(&str) -> usize) -> Field {
    let mut words = line.split(' ');
    let name = words.next().unwrap_or_default();
    let code = words.next().unwrap_or_default();
    let flags = code.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let shape = flags.trim_start_matches(['o', 'z']);
    let omits = &flags[..flags.len() - shape.len()];
    let mut field = Field {
        name,
        own_name: None,
        number: code[..code.len() - flags.len()].parse().unwrap_or(0),
        omit_empty: omits.contains('o'),
        omit_zero: omits.contains('z'),
        shape: read_shape(shape, place),
        strategies: Vec::new(),
        merge_key: None,
    };
    for word in words {
        match word.split_at(1) {
            ("=", key) => field.merge_key = Some(key),
            ("~", own) => field.own_name = Some(own),
            _ => field.strategies.push(word),
        }
    }
    field
}

fn read_shape(code: &'static str, place: &impl Fn(&str) -> usize) -> Shape {
    let (letter, rest) = code.split_at(1);
    let inner = || Box::new(read_shape(rest, place));
    let named = |plain| rest.strip_prefix(':').unwrap_or(plain);
    match letter {
        "s" => Shape::Text(named("string")),
        "b" => Shape::Bool,
        "i" => Shape::Int32(named("int32")),
        "l" => Shape::Int64(named("int64")),
        "d" => Shape::Double,
        "y" => Shape::Bytes,
        "T" => Shape::Time,
        "M" => Shape::MicroTime,
        "D" => Shape::Duration,
        "Q" => Shape::Quantity,
        "I" => Shape::IntOrString,
        "F" => Shape::Fields,
        "R" => Shape::Raw,
        "J" => Shape::Json,
        "." => Shape::Struct(Ref(place(rest))),
        "O" => Shape::Either(Ref(place(&rest[1..]))),
        "*" => Shape::Pointer(inner()),
        "[" => Shape::List(inner()),
        "W" => Shape::Wrapped(inner()),
        "{" => Shape::Map(inner()),
        _ => unreachable!("the generator writes no other letter"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deployment_is_known_down_to_its_ports() {
        let deployment = kind("apps/v1", "Deployment").unwrap();
        let mut at = deployment.get();
        for name in ["spec", "template", "spec", "containers"] {
            at = at.field(name).and_then(Field::element).unwrap();
        }
        assert_eq!(at.name, "Container");
        let ports = at.field("ports").unwrap();
        assert_eq!((ports.number, ports.merge_key), (6, Some("containerPort")));
        assert!(ports.has_strategy("merge") && ports.omit_empty);
        assert!(at.field("").is_none() && at.field("nonsense").is_none());
    }

    #[test]
    fn inline_fields_are_found_by_their_own_names() {
        let volume = kind("v1", "Pod").unwrap().get().field("spec").and_then(Field::element);
        let volume = volume.unwrap().field("volumes").and_then(Field::element).unwrap();
        assert_eq!(
            volume.field("hostPath").unwrap().element().unwrap().name,
            "HostPathVolumeSource"
        );
    }

    #[test]
    fn only_definitions_hold_what_protobuf_does_not() {
        let json_only =
            |shape: &Shape| matches!(shape, Shape::Json | Shape::Either(_) | Shape::Double);
        for of in &TABLE.types {
            let found = of.fields.iter().any(|field| match &field.shape {
                Shape::Pointer(of) | Shape::List(of) => json_only(of),
                shape => json_only(shape),
            });
            assert_eq!(found, of.name == "JSONSchemaProps", "{}", of.name);
        }
    }

    #[test]
    fn stored_versions_lead_to_the_served_kind() {
        let bundle = stored_kind("certificates.k8s.io/v1beta1", "ClusterTrustBundle").unwrap();
        assert_eq!(bundle.api_version, "certificates.k8s.io/v1");
        assert!(kind("v1", "Deployment").is_none());
        assert!(all().is_sorted_by_key(|kind| (kind.api_version, kind.name)));
    }
}

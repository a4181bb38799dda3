//! YAML as `sigs.k8s.io/yaml` reads and writes it: a document becomes JSON and comes from JSON, with the rules of
//! go-yaml 2, thus YAML 1.1: `yes` is true, `0o7` is text, a date is text.
//!
//! A stream ([`Documents`]) is split at lines that begin with `---`, and what begins with `{` is JSON first.
//! saphyr finds the structure; its errors are told in go-yaml's words ([`errors`]). Left out: anchors on keys,
//! sets, and ordered maps.

mod documents;
mod errors;
mod read;
mod scalar;
mod write;

pub use documents::Documents;
pub use read::read;
pub use write::write;

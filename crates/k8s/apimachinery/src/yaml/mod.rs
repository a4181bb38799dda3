//! YAML as `sigs.k8s.io/yaml` reads and writes it: documents are converted to and from JSON with
//! the rules of go-yaml 2, and so YAML 1.1: `yes` is true, `0o7` is text, a date is text.
//!
//! A stream ([`Documents`]) is split at lines that begin with `---`. Input that begins with `{` is
//! tried as JSON first. saphyr does the parsing, and its errors are translated to go-yaml's
//! ([`errors`]). Left out: sets and ordered maps.

mod documents;
mod encoding;
mod errors;
mod read;
mod scalar;
mod write;

pub use documents::Documents;
pub use encoding::{decode, decode_lossy};
pub use read::{read, read_file};
pub use write::write;

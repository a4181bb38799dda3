//! Views of Kubernetes' data in etcd.
//!
//! [`explorer`], [`paths`], [`squares`], [`treemap`] and [`value`] show a set of keys from any source. [`writes`],
//! [`causes`], [`follow`], [`closeup`] and [`clients`] show the API servers' reports
//! ([`world_view::kubernetes`]).

pub mod causes;
pub mod clients;
pub mod closeup;
pub mod explorer;
pub mod follow;
pub mod index;
pub mod paths;
pub mod resources;
mod split;
pub mod squares;
pub mod treemap;
pub mod value;
pub mod writes;
pub mod yaml;

/// Where an API server keeps its objects: the default of its `--etcd-prefix`.
pub const ROOT: &str = "/registry/";

/// How the keys are shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum KeyPicture {
    #[default]
    Paths,
    Squares,
    Sizes,
}

/// Formats a count with a narrow no-break space between groups of digits, from 10 000 on.
pub fn format_count(number: u64) -> String {
    match number {
        0..10_000 => number.to_string(),
        10_000..1_000_000 => format!("{}\u{202f}{:03}", number / 1000, number % 1000),
        _ => {
            let millions = number / 1_000_000;
            let thousands = number / 1000 % 1000;
            format!("{millions}\u{202f}{thousands:03}\u{202f}{:03}", number % 1000)
        }
    }
}

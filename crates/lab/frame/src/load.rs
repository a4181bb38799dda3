//! Benchmark loads, shared by the lab and the comparison with real etcd.

use std::num::NonZeroU32;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// A kind of load. All values have 256 bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum LoadKind {
    /// Puts, over a thousand keys.
    #[default]
    Put,
    /// Linearizable gets of one key.
    Get,
    /// Serializable gets of one key.
    SerializableGet,
    /// Transactions that compare a version and put.
    Txn,
    /// A thousand watchers of one key over a dozen streams. Counts the events delivered.
    Watch,
}

impl FromStr for LoadKind {
    type Err = String;

    fn from_str(word: &str) -> Result<LoadKind, String> {
        let known = || LoadKind::ALL.map(LoadKind::as_str).join(", ");
        LoadKind::parse(word).ok_or_else(|| format!("a load is one of {}", known()))
    }
}

impl LoadKind {
    /// All of them, in the order of a table.
    pub const ALL: [LoadKind; 5] =
        [LoadKind::Put, LoadKind::Get, LoadKind::SerializableGet, LoadKind::Txn, LoadKind::Watch];

    /// The word that names it: `put`, `get`, `serializable-get`, `txn`, `watch`.
    pub fn as_str(self) -> &'static str {
        match self {
            LoadKind::Put => "put",
            LoadKind::Get => "get",
            LoadKind::SerializableGet => "serializable-get",
            LoadKind::Txn => "txn",
            LoadKind::Watch => "watch",
        }
    }

    /// Reads such a word.
    pub fn parse(word: &str) -> Option<LoadKind> {
        LoadKind::ALL.into_iter().find(|kind| kind.as_str() == word)
    }

    /// All loads of a benchmark, with their requests in flight.
    pub fn table() -> Vec<(LoadKind, u32)> {
        let each = |kind: LoadKind| kind.in_flight().iter().map(move |number| (kind, *number));
        LoadKind::ALL.into_iter().flat_map(each).collect()
    }

    /// The load that a benchmark's arguments select, or else all of them.
    pub fn chosen(load: Option<(LoadKind, NonZeroU32)>) -> Vec<(LoadKind, u32)> {
        load.map_or_else(LoadKind::table, |(kind, in_flight)| vec![(kind, in_flight.get())])
    }

    /// How many requests a benchmark keeps in flight; for watches, how many puts of their key.
    pub fn in_flight(self) -> &'static [u32] {
        match self {
            LoadKind::Watch => &[10],
            _ => &[1, 100, 1000],
        }
    }

    /// The load's label in a results table.
    pub fn what(self, in_flight: u32) -> String {
        match self {
            LoadKind::Put => format!("puts, {in_flight} in flight"),
            LoadKind::Get => format!("linearizable gets, {in_flight} in flight"),
            LoadKind::SerializableGet => format!("serializable gets, {in_flight} in flight"),
            LoadKind::Txn => format!("transactions, {in_flight} in flight"),
            LoadKind::Watch => "events to 1,000 watchers".to_string(),
        }
    }
}

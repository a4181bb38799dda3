//! A tip about a command, with the ways to go on that it offers.

use std::hash::{Hash, Hasher};

use primitives::Sentence;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tip {
    pub text: Sentence,
    /// The most likely one first.
    pub offers: Vec<Offer>,
    /// The heading in `docs/errors.md` that explains the error.
    pub manual_entry: Option<String>,
}

/// A command line that the user can run with one click.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    pub line: String,
    /// The cluster that the line needs, unless it is the present one.
    pub cluster: Option<OtherCluster>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OtherCluster {
    /// The same release, with `--enable-v2`.
    V2Api,
    /// A plain cluster of this minor release.
    Release(String),
    /// A scene in which systemd runs the members. Without a machine, the line runs on the first.
    Machines { scene: String, machine: Option<String> },
    /// The scene of this name.
    Kubernetes(String),
}

impl OtherCluster {
    /// The time between such a cluster being ready and the offered line. Members need a moment
    /// after their first election to publish their addresses and to notify systemd.
    pub const SETTLE_US: u64 = 300_000;
}

impl Tip {
    /// Offers a corrected line, if there is one.
    #[must_use]
    pub fn offer(mut self, line: impl Into<Option<String>>) -> Tip {
        self.offers.extend(line.into().map(|line| Offer { line, cluster: None }));
        self
    }

    #[must_use]
    pub fn offer_in(mut self, cluster: OtherCluster, line: impl Into<String>) -> Tip {
        self.offers.push(Offer { line: line.into(), cluster: Some(cluster) });
        self
    }
}

impl From<Sentence> for Tip {
    fn from(text: Sentence) -> Tip {
        Tip { text, ..Tip::default() }
    }
}

/// Only the text is part of the trace hash.
impl Hash for Tip {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.text.hash(state);
    }
}

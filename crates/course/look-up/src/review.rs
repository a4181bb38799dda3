//! The result of running a user's own configuration, as plain data. Crate `review` produces it.

use primitives::{Micros, Sentence};
use serde::{Deserialize, Serialize};
use session_input::SessionOptions;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Review {
    /// The version of etcd that ran, such as `3.7.4`.
    pub version: Option<String>,
    /// `None` if the lab cannot simulate the text.
    pub outcome: Option<Outcome>,
    /// What the lab has supplied.
    pub assumed: Vec<Sentence>,
    /// In the order of their lines.
    pub remarks: Vec<Remark>,
    /// `None` if the lab cannot simulate the text.
    pub setup: Option<Setup>,
}

/// The machines that have run the text.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Setup {
    pub options: SessionOptions,
    /// On the first machine, it installs and starts everything.
    pub script: String,
    /// The virtual time by which the result is there.
    pub time_us: Micros,
}

/// The result of a first start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// etcd keeps running, and has had a leader.
    pub starts: bool,
    /// A put at 127.0.0.1 works.
    pub local_put: bool,
    /// A put from another machine works.
    pub remote_put: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Remark {
    /// From 1.
    pub line: usize,
    /// The flag of etcd that it is about, without hyphens in front.
    pub flag: Option<String>,
    pub level: Level,
    pub sentences: Vec<Sentence>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Level {
    Note,
    /// A danger, or something that the lab has replaced or cannot simulate.
    Warning,
    /// It causes a failure.
    Fault,
}

impl Review {
    pub fn has_fault(&self) -> bool {
        self.remarks.iter().any(|it| it.level == Level::Fault)
    }

    pub fn remark(
        &mut self,
        line: usize,
        flag: Option<&str>,
        level: Level,
        sentences: Vec<Sentence>,
    ) {
        let remark = Remark { line, flag: flag.map(String::from), level, sentences };
        if !self.remarks.contains(&remark) {
            self.remarks.push(remark);
        }
    }

    pub fn assume(&mut self, sentence: Sentence) {
        if !self.assumed.contains(&sentence) {
            self.assumed.push(sentence);
        }
    }
}

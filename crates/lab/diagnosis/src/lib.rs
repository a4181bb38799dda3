//! Answers **Why?**. Crate `why` explains Raft and etcd from the recorded facts. This crate adds the
//! machines: their files, their services and Kubernetes.
//!
//! An answer has two parts. Its causes lie on the path of the request that was asked about, and only
//! they get blame and a repair. Every other fault is only listed, as also wrong.
//!
//! [`explain`] only proposes a repair. [`judge_repair`] offers it once it has passed a trial.
//!
//! [`survey_connections`] and [`survey_stores`] report the same links for the views Connections and Data.
//!
//! No typed line is searched. The shell and the programs report what ran, and crate `causes`
//! recognises their errors.

mod advice;
mod command;
mod control_plane;
mod curl;
mod etcdctl;
mod history;
mod kubectl;
mod machines;
mod member;
mod output;
mod quota;
mod reads;
mod remarks;
mod servers;
mod telling;

use causes::{Cause, mentions};
pub use machines::{judge_repair, survey_connections, survey_stores};
pub use output::answer;
use primitives::{fill, texts};
use why::draft::{Draft, Probe};
use why::{Facts, ProcessState, Sentence, say};
use why_data::markup::{code, quote};
use why_data::{Explanation, LineNote, LinkState, Question, Tone};

use machines::Machines;
use telling::Diagnosis;

/// The values of a sentence, where several sentences share them.
type Values<'v> = &'v [&'v dyn std::fmt::Display];

pub fn explain(facts: &Facts, question: &Question) -> Explanation {
    let machines = Machines::inspect(facts);
    let mut draft = Draft::new(facts);
    draft.diagnoser = Some(&machines);
    let own = &mut Diagnosis { draft: &mut draft, machines: &machines };
    match question {
        Question::LastCommand => command::explain_last(own),
        Question::Command { text, began_us, ended_us } => {
            command::explain_line(own, text, *began_us, *ended_us);
        }
        Question::Leader => why::election::explain(own),
        Question::Member(name) => member::explain(own, name),
        Question::Key(key) => reads::explain_key(own, key),
        Question::Entry { index, term } => why::member::explain_entry(own, *index, *term),
        Question::ControlPlane => control_plane::explain(own),
        Question::Alarm => quota::explain_alarm(own),
    }
    own.propose_repair();
    if !matches!(question, Question::Leader | Question::Entry { .. } | Question::Alarm) {
        own.list_as_also_wrong(servers::all_faults(&machines));
    }
    draft.finish()
}

//! Runs a user's own etcd configuration, and explains each of its lines.
//!
//! The text is a unit or a part of one, an environment file, a configuration file, a static pod, or shell
//! commands that write one of these or start etcd. The lab's own shell, systemd and kubelet read it:
//!
//! 1. `source` recognises its form, and `placeholders` fills in what it leaves to the reader.
//! 2. `install` starts it on a single machine, to learn the settings that reach etcd.
//! 3. `network` derives the machines from these, and `supplies` the certificates, directories and peers.
//! 4. It is started again there and gets two puts. `verdict` asks **Why?** about a failure, and puts the
//!    answer on the lines that `settings` has found.

mod bench;
mod install;
mod network;
mod placeholders;
mod settings;
mod source;
mod supplies;
mod verdict;

use primitives::{Sentence, fill};
use proto::Profile;
use why_data::markup::code;

use bench::Bench;
use install::Installation;
use network::Network;
use source::Source;

/// The size of the largest text that is reviewed.
pub const BYTES_MAX: usize = 256 << 10;
/// The limits without its comments, which keep the wait short.
const CODE_LINES_MAX: usize = 1_000;
const CODE_BYTES_MAX: usize = 32 << 10;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Review {
    /// The version of etcd that ran, such as `3.7.4`.
    pub version: Option<String>,
    /// `None` if the lab cannot simulate the text.
    pub outcome: Option<Outcome>,
    /// What the lab has supplied.
    pub assumed: Vec<Sentence>,
    /// In the order of their lines.
    pub remarks: Vec<Remark>,
}

/// The result of a first start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// etcd keeps running, and has had a leader.
    pub starts: bool,
    /// A put at 127.0.0.1 works.
    pub local_put: bool,
    /// A put from another machine works.
    pub remote_put: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Remark {
    /// From 1.
    pub line: usize,
    /// The flag of etcd that it is about, without hyphens in front.
    pub flag: Option<String>,
    pub level: Level,
    pub sentences: Vec<Sentence>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    Note,
    /// A danger, or something that the lab has replaced or cannot simulate.
    Warning,
    /// It causes a failure.
    Fault,
}

/// Why the lab cannot simulate a text, and the line that is the reason.
struct Obstacle(usize, Sentence);

impl Review {
    pub fn has_fault(&self) -> bool {
        self.remarks.iter().any(|it| it.level == Level::Fault)
    }

    fn remark(&mut self, line: usize, flag: Option<&str>, level: Level, sentences: Vec<Sentence>) {
        let remark = Remark { line, flag: flag.map(String::from), level, sentences };
        if !self.remarks.contains(&remark) {
            self.remarks.push(remark);
        }
    }

    fn assume(&mut self, sentence: Sentence) {
        if !self.assumed.contains(&sentence) {
            self.assumed.push(sentence);
        }
    }
}

/// Without a `profile`, the newest release that has all flags of the text runs it. A static pod runs the
/// release of its image.
pub fn review(text: &str, profile: Option<Profile>) -> Review {
    let mut review = Review::default();
    let code =
        Vec::from_iter(text.lines().filter(|it| !it.trim().is_empty() && !source::is_comment(it)));
    if code.len() > CODE_LINES_MAX || code.iter().map(|it| it.len()).sum::<usize>() > CODE_BYTES_MAX
    {
        let reason = fill(
            "Apart from comments, the lab runs at most {0} lines and {1} KiB. Give it only the part about etcd",
            &[&CODE_LINES_MAX, &(CODE_BYTES_MAX >> 10)],
        );
        review.remark(1, None, Level::Warning, vec![reason]);
        return review;
    }

    let mut source = Source::read(text, &mut review);
    settings::describe(&source, &mut review);
    match run(&mut source, profile, &mut review) {
        Ok(outcome) => review.outcome = Some(outcome),
        Err(Obstacle(line, reason)) => {
            review.assumed.clear();
            review.version = None;
            review.remark(line, None, Level::Warning, vec![reason]);
        }
    }
    review.remarks.sort_by_key(|it| (it.line, it.level));
    review
}

fn run(
    source: &mut Source,
    profile: Option<Profile>,
    review: &mut Review,
) -> Result<Outcome, Obstacle> {
    let form = source.form()?;
    placeholders::fill_in(source, review)?;
    let profile = profile.unwrap_or_else(|| settings::choose_release(source, review));

    let mut scratch = Bench::boot(&Network::default(), profile, source.has_pod());
    let mut installation = Installation::prepare(source, form, &mut scratch, review)?;
    installation.install(&mut scratch);
    let first = installation.start(&mut scratch);
    let flags = first.as_ref().map(|it| it.read_flags(source, &mut scratch)).transpose()?.flatten();

    first.iter().for_each(|it| installation.replace_script(it));

    let network = flags.as_ref().map(|it| Network::implied_by(it, source)).transpose()?;
    let network = network.unwrap_or_default();
    let mut bench = Bench::boot(&network, profile, source.has_pod());
    installation.install(&mut bench);
    if let Some((first, flags)) = first.as_ref().zip(flags.as_ref()) {
        supplies::supply(&mut bench, &network, first, flags, review).map_err(|error| {
            source.obstacle(fill(
                "The lab could not set up the other members: `{0}`",
                &[&code(&error)],
            ))
        })?;
    }
    review.version = installation.start(&mut bench).map(|it| it.release().to_string());
    verdict::Trial { source, installation: &installation, network: &network, flags: flags.as_ref() }
        .run(&mut bench, review)
}

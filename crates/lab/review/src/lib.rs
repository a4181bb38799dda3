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
//!
//! The caller runs the sessions, natively or in a worker, and answers each [`Request`] of a [`Reviewer`].

mod bench;
mod install;
mod network;
mod placeholders;
mod reviewer;
mod settings;
mod source;
mod supplies;
mod verdict;

use look_up::review::{Level, Outcome, Review};
use primitives::{Sentence, fill};
use proto::Profile;
use why_data::markup::code;

use bench::Bench;
use install::Installation;
use network::Network;
use reviewer::Caller;
pub use reviewer::{Progress, Reply, Request, Reviewer};
use source::Source;

/// The limits of a text without its comments, which keep the wait short.
const CODE_LINES_MAX: usize = 1_000;
const CODE_BYTES_MAX: usize = 32 << 10;

/// Why the lab cannot simulate a text, and the line that is the reason.
struct Obstacle(usize, Sentence);

async fn review(text: String, profile: Option<Profile>, caller: Caller) -> Review {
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

    let mut source = Source::read(&text, &mut review);
    settings::describe(&source, &mut review);
    match run(&mut source, profile, &caller, &mut review).await {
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

async fn run(
    source: &mut Source,
    profile: Option<Profile>,
    caller: &Caller,
    review: &mut Review,
) -> Result<Outcome, Obstacle> {
    let form = source.form()?;
    placeholders::fill_in(source, review)?;
    let profile = profile.unwrap_or_else(|| settings::choose_release(source, review));

    let mut scratch = Bench::boot(caller, &Network::default(), profile, source.has_pod()).await;
    let mut installation = Installation::prepare(source, form, &mut scratch, review).await?;
    installation.install(&mut scratch).await;
    let first = installation.start(&mut scratch).await;
    let mut flags = None;
    if let Some(first) = &first {
        flags = first.read_flags(source, &mut scratch).await?;
        installation.replace_script(first);
    }

    let network = flags.as_ref().map(|it| Network::implied_by(it, source)).transpose()?;
    let network = network.unwrap_or_default();
    let mut bench = Bench::boot(caller, &network, profile, source.has_pod()).await;
    installation.install(&mut bench).await;
    if let Some((first, flags)) = first.as_ref().zip(flags.as_ref()) {
        supplies::supply(&mut bench, &network, first, flags, review).await.map_err(|error| {
            source.obstacle(fill(
                "The lab could not set up the other members: `{0}`",
                &[&code(&error)],
            ))
        })?;
    }
    review.version = installation.start(&mut bench).await.map(|it| it.release().to_string());
    let script = bench.script.clone();

    let flags = flags.as_ref();
    let trial = verdict::Trial { source, installation: &installation, network: &network, flags };
    let outcome = trial.run(&mut bench, review).await?;
    review.setup = Some(bench.into_setup(script));
    Ok(outcome)
}

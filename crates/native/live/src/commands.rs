//! The commands of `etcd-lab ctl`: the `lab` command's language, run directly on the world.

use cluster::{TIME_CONTROL_ERROR, World};
use frame::Action;
use lab::Lab;
use tokio::sync::oneshot;

/// Takes a command's output, or its one-line error.
pub(crate) type Reply = oneshot::Sender<Result<String, String>>;

/// Why an attached lab cannot switch to another release.
pub(crate) const NEEDS_RESTART: &str = "run etcd-lab up again with --profile to change the release";

/// When a command is answered.
enum PendingReply {
    Now(Result<String, String>),
    /// Once the member at that port, or every running member, is healthy.
    WhenHealthy(Option<u16>),
}

/// The commands that have not been answered yet.
#[derive(Default)]
pub(crate) struct Commands(Vec<(PendingReply, Reply)>);

impl Commands {
    pub(crate) fn run(&mut self, lab: &mut Lab, words: &[String], reply: Reply) {
        let answer = run(lab, words).unwrap_or_else(|error| PendingReply::Now(Err(error)));
        self.0.push((answer, reply));
    }

    pub(crate) fn send_due_replies(&mut self, world: &World) {
        let is_due = |(answer, reply): &mut (PendingReply, Reply)| match answer {
            PendingReply::Now(_) => true,
            PendingReply::WhenHealthy(port) => reply.is_closed() || world.is_settled(*port),
        };
        for (answer, reply) in self.0.extract_if(.., is_due) {
            let _ = reply.send(match answer {
                PendingReply::Now(result) => result,
                PendingReply::WhenHealthy(_) => Ok(String::new()),
            });
        }
    }
}

fn run(lab: &mut Lab, words: &[String]) -> Result<PendingReply, String> {
    match words.first().map(String::as_str) {
        Some("profile") if words.len() > 1 => return Err(NEEDS_RESTART.into()),
        Some("profile") => {
            let (name, version) = (&lab.options().profile, lab.world().release(0));
            return Ok(PendingReply::Now(Ok(format!("profile {name} (etcd {version})\n"))));
        }
        Some(name @ ("answer" | "download")) => {
            return Err(format!("{name} works only in the page's terminal"));
        }
        _ => {}
    }
    Ok(match frame::parse_lab_words(words)? {
        action if action.is_about_time() => return Err(TIME_CONTROL_ERROR.into()),
        Action::Wait { target } => {
            PendingReply::WhenHealthy(Some(lab.world().port_by_target(&target)?))
        }
        Action::Settle => PendingReply::WhenHealthy(None),
        // Unlike `Lab::act`, this keeps no record, which would grow with every command.
        action => PendingReply::Now(lab.world_mut().act(&action)),
    })
}

//! `lab run` and `lab step` where time cannot pause, as in a script: the command itself lasts until
//! the moment at which the page would pause.

use session_input::{Action, StepTarget};

use crate::queue::Event;
use crate::{ActorId, HostCall, HostInput, Micros, World};

#[derive(Default)]
pub(crate) struct TimeCommands {
    /// `None` if the commands do not block.
    step_timeout_us: Option<Micros>,
    steps: Vec<PendingStep>,
}

struct PendingStep {
    client: HostCall,
    target: StepTarget,
    began_us: Micros,
}

impl World {
    /// Makes `lab run` and `lab step` block, with this timeout for a step. With `None`, they return
    /// at once and leave it to the world's owner to pause.
    pub fn block_time_commands(&mut self, step_timeout_us: Option<Micros>) {
        self.time_commands.step_timeout_us = step_timeout_us;
    }

    /// Schedules the answer to a command that blocks. Returns false for any other.
    pub(crate) fn begin_time_command(
        &mut self,
        time: Micros,
        action: &Action,
        client: HostCall,
    ) -> bool {
        let Some(timeout_us) = self.time_commands.step_timeout_us else { return false };
        let (until_us, result) = match *action {
            Action::Run { until_ms } => (until_ms.saturating_mul(1000), Ok(String::new())),
            Action::Step { what } => {
                self.time_commands.steps.push(PendingStep { client, target: what, began_us: time });
                // The host ignores this answer if it has had another by then.
                let seconds = timeout_us / 1_000_000;
                let text = format!("no such event within {seconds} s of virtual time");
                (time + timeout_us, Err(text))
            }
            _ => return false,
        };
        let at = until_us.max(time + self.options.network.latency_us);
        let reply = Event::Host(HostInput::LabReply { call: client.call, result });
        self.queue.push(at, Some(ActorId::from(client.host)), reply);
        true
    }

    /// Runs after every turn, so that the time of the reply is deterministic.
    pub(crate) fn answer_steps(&mut self, time: Micros) {
        if self.time_commands.steps.is_empty() {
            return;
        }
        let is_reached = |step: &mut PendingStep| {
            self.overview.last_step_us(step.target) > step.began_us.next_multiple_of(1000)
        };
        for step in Vec::from_iter(self.time_commands.steps.extract_if(.., is_reached)) {
            self.send_lab_reply(time, Some(step.client), Ok(String::new()));
        }
    }
}

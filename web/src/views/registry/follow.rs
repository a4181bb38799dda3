//! Which cause the squares follow, and at which step.

use draw::registry::closeup::Closeup;
use draw::registry::follow::{Chain, Step};
use primitives::Micros;
use std::rc::Rc;
use world_view::kubernetes::WriteView;

#[derive(Debug, Default)]
pub(crate) struct Follow {
    pub(crate) chains: Vec<Chain>,
    /// The start of the chosen chain. Without one, it is the newest.
    chosen_us: Option<Micros>,
    /// `None` while the squares show the present.
    position: Option<usize>,
    /// The index of the step's write that is shown as a diff.
    pub(super) write: usize,
    /// One for each step, while the chain is followed.
    pub(crate) closeups: Rc<Vec<Closeup>>,
}

impl Follow {
    /// A new command takes over. Another cause waits while the user is following one.
    pub(super) fn set_chains(&mut self, chains: Vec<Chain>) {
        let newest =
            chains.last().filter(|it| Some(it.start_us) > self.chains.last().map(|it| it.start_us));
        let is_gone = self.chosen_us.is_some_and(|us| chains.iter().all(|it| it.start_us != us));
        if is_gone || newest.is_some_and(|it| it.is_command || self.position.is_none()) {
            (self.chosen_us, self.position) = (None, None);
        }
        self.chains = chains;
    }

    pub(super) fn choose(&mut self, start_us: Option<Micros>) {
        (self.chosen_us, self.position, self.write) = (start_us, Some(0), 0);
    }

    pub(super) fn show(&mut self, position: Option<usize>) {
        (self.chosen_us, self.position) = (self.chain().map(|it| it.start_us), position);
        self.write = 0;
    }

    pub(crate) fn chain(&self) -> Option<&Chain> {
        self.chains.iter().rfind(|it| self.chosen_us.is_none_or(|us| it.start_us == us))
    }

    pub(crate) fn position(&self) -> Option<usize> {
        self.position.filter(|at| self.chain().is_some_and(|it| *at < it.steps.len()))
    }

    pub(crate) fn step(&self) -> Option<&Step> {
        self.chain()?.steps.get(self.position?)
    }

    pub(crate) fn write(&self) -> Option<&WriteView> {
        let writes = &self.step()?.picture.writes;
        writes.get(self.write).or(writes.first())
    }
}

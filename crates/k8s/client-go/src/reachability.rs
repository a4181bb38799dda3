//! Records whether a client's server answers, for the page's diagram. No program reads it.

use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use posix::Kernel;
use world_view::kubernetes::control_plane::Connection;

/// How long a request may go unanswered before the connection counts as broken.
const UNANSWERED_US: u64 = 3_000_000;

/// The outcome of a client's latest attempts to reach its server.
#[derive(Default)]
pub struct Reachability {
    has_failed: Cell<bool>,
    /// When the first request since the last response was sent.
    unanswered_since_us: Cell<Option<u64>>,
}

impl Reachability {
    pub fn record_request(&self, now_us: u64) {
        self.unanswered_since_us.set(self.unanswered_since_us.get().or(Some(now_us)));
    }

    pub fn record_response(&self) {
        self.has_failed.set(false);
        self.unanswered_since_us.set(None);
    }

    pub fn record_failure(&self) {
        self.has_failed.set(true);
    }

    pub fn is_broken(&self, now_us: u64) -> bool {
        let is_late = |since_us| now_us > since_us + UNANSWERED_US;
        self.has_failed.get() || self.unanswered_since_us.get().is_some_and(is_late)
    }
}

/// The state of one program's API client.
pub struct ClientStatus {
    program: String,
    endpoint: String,
    pub(crate) reachability: Reachability,
    /// The program is waiting for the leader election lease.
    pub is_standby: Cell<bool>,
}

/// The API clients of a machine.
#[derive(Default)]
struct Clients(RefCell<Vec<Weak<ClientStatus>>>);

impl ClientStatus {
    pub(crate) fn register(kernel: &dyn Kernel, program: &str, endpoint: &str) -> Rc<ClientStatus> {
        let clients = kernel.extensions().get_or_default::<Clients>();
        let program = program.into();
        let endpoint = endpoint.into();
        let (reachability, is_standby) = Default::default();
        let status = Rc::new(ClientStatus { program, endpoint, reachability, is_standby });
        let mut clients = clients.0.borrow_mut();
        clients.retain(|client| client.strong_count() > 0);
        clients.push(Rc::downgrade(&status));
        status
    }

    /// The newest client of a program on this machine.
    pub fn for_program(kernel: &dyn Kernel, program: &str) -> Option<Rc<ClientStatus>> {
        let clients = kernel.extensions().get::<Clients>()?;
        let clients = clients.0.borrow();
        clients.iter().rev().filter_map(Weak::upgrade).find(|client| client.program == program)
    }

    pub fn connection_state(&self, now_us: u64) -> Connection {
        let endpoints = vec![self.endpoint.clone()];
        Connection { endpoints, is_broken: self.reachability.is_broken(now_us) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_timeouts_count_from_the_first_unanswered_request() {
        let reachability = Reachability::default();
        reachability.record_request(0);
        reachability.record_request(UNANSWERED_US);
        assert!(!reachability.is_broken(UNANSWERED_US));
        assert!(reachability.is_broken(UNANSWERED_US + 1));
        reachability.record_response();
        assert!(!reachability.is_broken(10 * UNANSWERED_US));
    }
}

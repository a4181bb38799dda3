//! The request sequence: long phases of KV and lease requests mixed with user and role requests,
//! with auth enabled in some phases.

use prost::Message;
use proto::etcdserverpb::AuthDisableRequest;
use proto::method;

use super::answer::NormalisedResponse;
use super::random_auth;
use super::random_kv;
use super::rng::Rng;

/// One request.
#[derive(Clone)]
pub(crate) struct Step {
    pub(crate) method: &'static str,
    /// The user whose token is sent, if any.
    pub(crate) user: Option<String>,
    /// For a login, the user whose token the response contains.
    pub(crate) logs_in: Option<String>,
    pub(crate) request: Vec<u8>,
    /// The request as text, for failure messages.
    pub(crate) description: String,
}

impl Step {
    pub(crate) fn new(method: &'static str, request: &(impl Message + std::fmt::Debug)) -> Step {
        let description = format!("{request:?}");
        let request = request.encode_to_vec();
        Step { method, user: None, logs_in: None, request, description }
    }
}

impl std::fmt::Debug for Step {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let user = self.user.as_deref().unwrap_or("-");
        let shown: String = self.description.chars().take(1500).collect();
        write!(f, "{} as {user}: {shown}", self.method)
    }
}

/// Known server state, used to generate requests that refer to existing revisions.
#[derive(Default)]
pub(crate) struct KnownState {
    pub(crate) revision: i64,
    pub(crate) compacted: i64,
    /// Whether alarms may be raised.
    pub(crate) alarms: bool,
    /// Whether to sort by targets other than the key, which requires the server's sort to be
    /// stable.
    pub(crate) sorts: bool,
}

pub(crate) struct Sequence {
    rng: Rng,
    known: KnownState,
    /// Queued requests, in reverse order.
    queued: Vec<Step>,
    number: u64,
    with_auth: bool,
    auth_is_on: bool,
}

/// Number of requests per phase.
const PHASE_REQUESTS: u64 = 120;

impl Sequence {
    pub(crate) fn new(seed: u64) -> Sequence {
        let rng = Rng::new(seed);
        let known = KnownState { revision: 1, sorts: true, ..KnownState::default() };
        Sequence { rng, known, queued: vec![], number: 0, with_auth: true, auth_is_on: false }
    }

    /// Sorts only by key, for releases that are built with an older Go and order ties differently.
    pub(crate) fn sort_by_key_only(mut self) -> Sequence {
        self.known.sorts = false;
        self
    }

    /// Without users, roles and alarms.
    pub(crate) fn kv_only(seed: u64) -> Sequence {
        Sequence { with_auth: false, ..Sequence::new(seed) }
    }

    /// Updates the known state from a response.
    pub(crate) fn observe_response(&mut self, answer: &NormalisedResponse) {
        if answer.revision > self.known.revision {
            self.known.revision = answer.revision;
        }
        if answer.compacted > self.known.compacted {
            self.known.compacted = answer.compacted;
        }
    }

    pub(crate) fn next(&mut self) -> Step {
        if let Some(step) = self.queued.pop() {
            return step;
        }
        self.number += 1;
        if self.with_auth && self.number.is_multiple_of(PHASE_REQUESTS) {
            self.toggle_auth();
            if let Some(step) = self.queued.pop() {
                return step;
            }
        }
        let users = self.with_auth && !(self.number / PHASE_REQUESTS).is_multiple_of(3);
        if users && self.rng.one_in(4) {
            return random_auth::random_step(&mut self.rng, self.auth_is_on);
        }
        if !self.auth_is_on && self.rng.one_in(25) {
            let watch = random_kv::random_watch(&mut self.rng, &self.known);
            return Step::new(method::watch::WATCH, &watch);
        }
        // During an alarm etcd 3.4.23 skips permission checks, but our member does not.
        self.known.alarms = self.with_auth && !self.auth_is_on;
        let mut steps = random_kv::random_steps(&mut self.rng, &self.known);
        if self.auth_is_on {
            for step in &mut steps {
                random_auth::assign_user(&mut self.rng, step);
            }
        }
        if self.with_auth && !self.auth_is_on && self.rng.one_in(40) {
            steps.truncate(1);
            steps[0].user = Some("alice".to_owned());
        }
        steps.reverse();
        let step = steps.pop();
        self.queued = steps;
        step.unwrap_or_else(|| self.next())
    }

    /// Enables auth for every third phase.
    fn toggle_auth(&mut self) {
        if self.auth_is_on {
            let mut off = Step::new(method::auth::AUTH_DISABLE, &AuthDisableRequest {});
            off.user = Some("root".to_owned());
            self.queued = vec![off];
            self.auth_is_on = false;
        } else if (self.number / PHASE_REQUESTS) % 3 == 2 {
            self.queued = random_auth::enable_auth_steps();
            self.queued.reverse();
            self.auth_is_on = true;
        }
    }
}

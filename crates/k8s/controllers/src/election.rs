//! Leader election with a Lease in `kube-system` (`client-go/tools/leaderelection`).
//!
//! The Lease is an ordinary object, and its `resourceVersion` resolves races between candidates.
//! etcd's locks are not used. The scheduler releases the Lease on shutdown. The controller manager
//! does not, as in 1.37 without `ControllerManagerReleaseLeaderElectionLockOnExit`, so its
//! successor waits for the Lease to expire.

use std::cell::RefCell;
use std::rc::Rc;
use std::task::Poll;

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use client_go::{Api, record_event, with_timeout};
use golang::klog;
use posix::{Exit, Process, ToolResult};
use serde_json::json;

const LEASE_S: u64 = 15;
const RENEW_US: u64 = 10_000_000;
const RETRY_US: u64 = 2_000_000;
/// The maximum jitter added to a candidate's retry period.
const JITTER_PERCENT: u64 = 120;
/// The request timeout, so that one hung request does not lose the lease (`resourcelock`).
const REQUEST_US: u64 = RENEW_US / 2;
/// The duration written to a released lease.
const RELEASED_S: u64 = 1;
const PATH: &str = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";

/// A component's names, and its log line for losing leadership.
pub(crate) struct Candidate {
    pub(crate) name: &'static str,
    pub(crate) component: &'static str,
    pub(crate) lost_location: &'static str,
    pub(crate) lost_message: &'static str,
    /// Whether it releases the lease on shutdown (`ReleaseOnCancel`).
    pub(crate) release_on_cancel: bool,
}

/// One process's part in an election.
pub(crate) struct Election {
    api: Rc<Api>,
    candidate: Candidate,
    id: String,
    /// The last observed lease and the local time it was observed, so clock skew does not matter.
    observed: RefCell<(Value, u64)>,
}

impl Election {
    pub(crate) fn new(process: &Process, api: &Rc<Api>, candidate: Candidate) -> Election {
        // The UUID distinguishes processes on the same machine.
        let uuid = apimachinery::uuid(process.kernel.random_u64(), process.kernel.random_u64());
        let id = format!("{}_{uuid}", process.host_name());
        Election { api: api.clone(), candidate, id, observed: RefCell::default() }
    }

    /// Waits until the lease is free, and takes it.
    pub(crate) async fn acquire(&self, process: &Process) -> Result<(), Exit> {
        let lock = self.lock_name();
        let text = format!("\"Attempting to acquire leader lease...\"{lock}");
        log_line(process, 'I', "leaderelection.go:258", &text).await?;
        while !self.try_acquire_until(process, u64::MAX).await? {
            self.api.status().is_standby.set(true);
            let percent = 100 + self.api.kernel.random_u64() % JITTER_PERCENT;
            self.api.kernel.sleep_us(RETRY_US * percent / 100).await;
        }
        self.api.status().is_standby.set(false);
        let text = format!("\"Successfully acquired lease\"{lock}");
        log_line(process, 'I', "leaderelection.go:272", &text).await?;
        self.record_event("became leader").await;
        Ok(())
    }

    /// Runs `work` while renewing the lease. `None` means the lease was lost and the caller must
    /// exit.
    pub(crate) async fn run_as_leader(
        &self,
        process: &Process,
        work: impl Future<Output = ToolResult>,
    ) -> Result<Option<i32>, Exit> {
        {
            let mut work = std::pin::pin!(work);
            let mut kept = std::pin::pin!(self.renew_until_lost(process));
            let ended = std::future::poll_fn(|cx| match work.as_mut().poll(cx) {
                Poll::Pending => kept.as_mut().poll(cx).map(|kept| kept.map(|()| None)),
                Poll::Ready(ended) => Poll::Ready(ended.map(Some)),
            });
            if let Some(status) = ended.await? {
                return Ok(Some(status));
            }
        }
        // The work has been dropped before the loss is logged.
        let why = klog::format_key_value("err", "context deadline exceeded");
        let text = format!("\"Failed to renew lease\"{}{why}", self.lock_name());
        log_line(process, 'I', "leaderelection.go:304", &text).await?;
        Ok(None)
    }

    /// Logs the loss of leadership and returns exit status 1.
    pub(crate) async fn log_leadership_lost(&self, process: &Process) -> ToolResult {
        let text = format!("\"{}\"", self.candidate.lost_message);
        log_line(process, 'E', self.candidate.lost_location, &text).await?;
        Ok(1)
    }

    /// Releases the lease, so that the next candidate need not wait for it to expire.
    pub(crate) async fn release(&self, process: &Process) -> Result<(), Exit> {
        let is_mine = self.is_holder(&self.observed.borrow().0);
        if !is_mine || !self.candidate.release_on_cancel {
            return Ok(());
        }
        let given = with_timeout(&*self.api.kernel, RENEW_US, self.try_release()).await;
        let late = || Err(RELEASE_FAILED.with_cause("context deadline exceeded".into()));
        if let Err((place, summary, why)) = given.unwrap_or_else(late) {
            let text =
                format!("\"{summary}\"{}{}", klog::format_key_value("err", &why), self.lock_name());
            log_line(process, 'E', place, &text).await?;
        }
        Ok(())
    }

    async fn try_release(&self) -> Result<(), LeaseError> {
        let path = format!("{PATH}/{}", self.candidate.name);
        loop {
            let lease = self.api.get(&path).await;
            let mut lease = lease.map_err(|why| {
                RELEASE_GET_FAILED.with_cause(self.format_status_error("Get", &why))
            })?;
            if !self.is_holder(&lease) {
                return Ok(());
            }
            let now = self.now();
            let spec = &mut lease["spec"];
            spec["holderIdentity"] = "".into();
            spec["leaseDurationSeconds"] = RELEASED_S.into();
            spec["acquireTime"] = now.clone().into();
            spec["renewTime"] = now.into();
            match self.update_lease(&lease).await {
                // A concurrent renewal changed it; retry.
                Err(why) if why.code == 409 => {}
                written => {
                    return written.map_err(|why| {
                        RELEASE_FAILED.with_cause(self.format_status_error("Put", &why))
                    });
                }
            }
        }
    }

    /// Resolves once the lease could not be renewed for too long.
    async fn renew_until_lost(&self, process: &Process) -> Result<(), Exit> {
        loop {
            self.api.kernel.sleep_us(RETRY_US).await;
            let until_us = self.api.kernel.now_us() + RENEW_US;
            while !self.try_acquire_until(process, until_us).await? {
                let next_us = self.api.kernel.now_us() + RETRY_US;
                self.api.kernel.clock().sleep_until_us(next_us.min(until_us)).await;
                if next_us >= until_us {
                    return Ok(());
                }
            }
        }
    }

    /// Makes one attempt, which ends at `until_us` or the request timeout.
    async fn try_acquire_until(&self, process: &Process, until_us: u64) -> Result<bool, Exit> {
        let until_us = until_us.min(self.api.kernel.now_us() + REQUEST_US);
        let taken = {
            let mut take = std::pin::pin!(self.try_acquire_or_renew());
            let mut late = std::pin::pin!(self.api.kernel.clock().sleep_until_us(until_us));
            std::future::poll_fn(|cx| match take.as_mut().poll(cx) {
                Poll::Pending => late.as_mut().poll(cx).map(|()| None),
                taken => taken.map(Some),
            })
            .await
        };
        let (place, summary, why) = match taken {
            Some(Ok(is_mine)) => return Ok(is_mine),
            Some(Err(error)) => error,
            None => {
                let silent =
                    "net/http: request canceled (Client.Timeout exceeded while awaiting headers)";
                GET_FAILED.with_cause(self.format_request_error("Get", silent))
            }
        };
        let text =
            format!("\"{summary}\"{}{}", klog::format_key_value("err", &why), self.lock_name());
        log_line(process, 'E', place, &text).await?;
        Ok(false)
    }

    /// Takes or renews it (`tryAcquireOrRenew`).
    async fn try_acquire_or_renew(&self) -> Result<bool, LeaseError> {
        let now = self.now();
        // The leader first tries to update its last written version, without reading.
        let mut own = self.observed.borrow().0.clone();
        if self.is_holder(&own) && !self.is_lease_expired() {
            own["spec"]["renewTime"] = now.clone().into();
            if self.update_lease(&own).await.is_ok() {
                return Ok(true);
            }
        }
        let path = format!("{PATH}/{}", self.candidate.name);
        let mut lease = match self.api.get(&path).await {
            Ok(lease) => lease,
            Err(status) if status.code == 404 => {
                let lease = json!({
                    "apiVersion": "coordination.k8s.io/v1",
                    "kind": "Lease",
                    "metadata": { "name": self.candidate.name, "namespace": "kube-system" },
                    "spec": {
                        "acquireTime": now, "holderIdentity": self.id, "leaseDurationSeconds": LEASE_S,
                        "leaseTransitions": 0, "renewTime": now,
                    },
                });
                let created = self.api.create(PATH, &lease).await;
                let lease = created.map_err(|why| {
                    CREATE_FAILED.with_cause(self.format_status_error("Post", &why))
                })?;
                self.observe_lease(lease);
                return Ok(true);
            }
            Err(why) => return Err(GET_FAILED.with_cause(self.format_status_error("Get", &why))),
        };
        if self.observed.borrow().0["spec"] != lease["spec"] {
            self.observe_lease(lease.clone());
        }
        let is_mine = self.is_holder(&lease);
        let is_held = !lease["spec"]["holderIdentity"].text().is_empty();
        if is_held && !is_mine && !self.is_lease_expired() {
            return Ok(false);
        }
        let spec = &mut lease["spec"];
        spec["renewTime"] = now.clone().into();
        spec["leaseDurationSeconds"] = LEASE_S.into();
        if !is_mine {
            spec["holderIdentity"] = self.id.as_str().into();
            spec["acquireTime"] = now.into();
            spec["leaseTransitions"] = (spec["leaseTransitions"].as_u64().unwrap_or(0) + 1).into();
        }
        let written = self.update_lease(&lease).await;
        written
            .map(|()| true)
            .map_err(|why| UPDATE_FAILED.with_cause(self.format_status_error("Put", &why)))
    }

    async fn update_lease(&self, lease: &Value) -> Result<(), Status> {
        let path = format!("{PATH}/{}", self.candidate.name);
        let lease = self.api.replace(&path, lease).await?;
        self.observe_lease(lease);
        Ok(())
    }

    /// The current time as a `MicroTime`.
    fn now(&self) -> String {
        let wall_us = self.api.kernel.wall_us();
        let second = posix::format_date(wall_us, "%Y-%m-%dT%H:%M:%S");
        format!("{second}.{:06}Z", wall_us % 1_000_000)
    }

    fn observe_lease(&self, lease: Value) {
        self.observed.replace((lease, self.api.kernel.now_us()));
    }

    fn is_holder(&self, lease: &Value) -> bool {
        lease["spec"]["holderIdentity"] == self.id.as_str()
    }

    /// Whether the lease has gone unrenewed for its whole duration.
    fn is_lease_expired(&self) -> bool {
        let (lease, since_us) = &*self.observed.borrow();
        let timeout_s = lease["spec"]["leaseDurationSeconds"].as_u64().unwrap_or(LEASE_S);
        self.api.kernel.now_us() >= since_us + timeout_s * 1_000_000
    }

    /// Records a `LeaderElection` event on the lease.
    async fn record_event(&self, transition: &str) {
        let lease = self.observed.borrow().0.clone();
        let message = format!("{} {transition}", self.id);
        record_event(&self.api, &lease, self.candidate.component, "LeaderElection", &message).await;
    }

    /// The lease, as lines of the log name it.
    fn lock_name(&self) -> String {
        klog::format_key_value("lock", &format!("kube-system/{}", self.candidate.name))
    }

    fn format_status_error(&self, verb: &str, why: &Status) -> String {
        // Connection errors are formatted like those of Go's HTTP client.
        if why.reason == "ServiceUnavailable" {
            self.format_request_error(verb, &why.message)
        } else {
            why.message.clone()
        }
    }

    /// A request error in the format of Go's HTTP client.
    fn format_request_error(&self, verb: &str, why: &str) -> String {
        let name = if verb == "Post" { String::new() } else { format!("/{}", self.candidate.name) };
        let url = self.api.url(&format!("{PATH}{name}?timeout={}s", REQUEST_US / 1_000_000));
        format!("{verb} \"{url}\": {why}")
    }
}

/// The source location, message and cause of a logged error.
type LeaseError = (&'static str, &'static str, String);

struct ErrorSite(&'static str, &'static str);

impl ErrorSite {
    fn with_cause(&self, why: String) -> LeaseError {
        (self.0, self.1, why)
    }
}

const GET_FAILED: ErrorSite = ErrorSite("leaderelection.go:473", "Error retrieving lease lock");
const CREATE_FAILED: ErrorSite =
    ErrorSite("leaderelection.go:477", "Error initially creating lease lock");
const RELEASE_GET_FAILED: ErrorSite =
    ErrorSite("leaderelection.go:331", "error retrieving resource lock");
const RELEASE_FAILED: ErrorSite = ErrorSite("leaderelection.go:353", "Failed to release lease");
const UPDATE_FAILED: ErrorSite = ErrorSite("leaderelection.go:509", "Failed to update lease");

pub(crate) async fn log_line(
    process: &Process,
    level: char,
    place: &str,
    text: &str,
) -> Result<(), Exit> {
    process
        .eprint(klog::format_line(process.kernel.wall_us(), process.proc.pid, level, place, text))
        .await
}

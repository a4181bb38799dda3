//! Records which client requested each write, like an audit log (`k8s.io/apiserver/pkg/audit`). It
//! is kept in memory and read out of band.
//!
//! Each request is served with its [`RequestOrigin`] set, so transactions can be attributed to it.
//! A write that the watch cache sees but no server made came from another client, such as
//! `etcdctl`; such writes go unnoticed for unwatched resources. The log belongs to the machine, so
//! it survives server restarts.

use std::cell::{OnceCell, RefCell};
use std::collections::VecDeque;
use std::pin::pin;
use std::rc::Rc;

use bytes::Bytes;
use posix::Kernel;
use primitives::Micros;
use proto::etcdserverpb::compare::TargetUnion;
use proto::etcdserverpb::request_op::Request as Operation;
use proto::etcdserverpb::{TxnRequest, TxnResponse};
use world_view::kubernetes::storage::{KeyEvent, Lookup};
use world_view::kubernetes::{
    CallerView, ObjectSummary, ServerView, Versions, WRITES_MAX, WriteKind, WriteView, is_lease,
};

use crate::authz::User;
use crate::inspect::{decode_value, summarise};
use crate::request::Request;

/// How long to wait for etcd's response to a write, which may arrive after its watch event.
const ATTRIBUTION_DELAY_US: Micros = 100_000;
const LOOKUPS_MAX: usize = 200;
const KEY_EVENTS_MAX: usize = 1500;
/// The name for a client that does not identify its program, as in `managedFields`.
const UNKNOWN_CLIENT: &str = "unknown";

#[derive(Default)]
pub(crate) struct Audit {
    /// The origin of the request currently being polled.
    current_origin: RefCell<Option<Rc<RequestOrigin>>>,
    writes: RefCell<VecDeque<Record>>,
    leases: RefCell<VecDeque<Record>>,
    callers: RefCell<Vec<CallerView>>,
    pub(crate) lookups: RefCell<VecDeque<Lookup>>,
    /// They reach further back than `writes`.
    pub(crate) key_events: RefCell<VecDeque<KeyEvent>>,
    /// That of the API server that has started last.
    pub(crate) etcd_client: RefCell<Option<world_view::kubernetes::EtcdClient>>,
}

struct Record {
    write: WriteView,
    /// Empty for a lease.
    value: Bytes,
    /// Decoded when it is first asked for.
    object: OnceCell<ObjectSummary>,
}

impl Record {
    fn view(&self) -> WriteView {
        let is_event = self.write.key.contains("/events/");
        let object =
            self.object.get_or_init(|| summarise(if is_event { &[] } else { &self.value }));
        WriteView { object: object.clone(), ..self.write.clone() }
    }
}

/// A request and its sender.
#[derive(Debug)]
pub(crate) struct RequestOrigin {
    program: String,
    component: String,
    user: String,
    machine: String,
    request: String,
    requested_us: Micros,
}

impl RequestOrigin {
    /// With `skips_tokens` the server ignores bearer tokens, so their users are unknown rather than
    /// anonymous.
    pub(crate) fn new(
        request: &Request,
        machine: &str,
        requested_us: Micros,
        skips_tokens: bool,
    ) -> Rc<RequestOrigin> {
        let is_unchecked = skips_tokens
            && !request.header("Authorization").is_empty()
            && request.user.name == User::anonymous().name;
        let node = Some(request.header("Lab-Node")).filter(|node| !node.is_empty());
        let program = if request.client_program().is_empty() {
            UNKNOWN_CLIENT
        } else {
            request.client_program()
        };
        Rc::new(RequestOrigin {
            program: program.into(),
            component: request.client_component().into(),
            user: if is_unchecked { String::new() } else { request.user.name.clone() },
            machine: node.unwrap_or(machine).into(),
            request: format!("{} {}", request.method, request.path),
            requested_us,
        })
    }
}

/// An open watch. Dropping this removes it from the caller's record.
pub(crate) struct WatchGuard<'a> {
    audit: &'a Audit,
    origin: &'a RequestOrigin,
    prefix: String,
}

impl Drop for WatchGuard<'_> {
    fn drop(&mut self) {
        self.audit.update_caller(self.origin, |caller| {
            if let Some(at) = caller.watches.iter().position(|own| *own == self.prefix) {
                caller.watches.remove(at);
            }
        });
    }
}

impl Audit {
    /// The machine's audit log.
    pub(crate) fn for_machine(kernel: &dyn Kernel) -> Rc<Audit> {
        kernel.extensions().get::<Audit>().unwrap_or_else(|| {
            let audit = Rc::new(Audit::default());
            kernel.extensions().add(audit.clone());
            audit
        })
    }

    /// Runs `work`, attributing its writes to `origin`.
    pub(crate) async fn run_attributed(
        &self,
        origin: &Rc<RequestOrigin>,
        work: impl Future<Output = ()>,
    ) {
        self.update_caller(origin, |caller| {
            caller.requests += 1;
            caller.last_us = origin.requested_us;
        });
        let mut work = pin!(work);
        std::future::poll_fn(|cx| {
            let before = self.current_origin.replace(Some(origin.clone()));
            let polled = work.as_mut().poll(cx);
            self.current_origin.replace(before);
            polled
        })
        .await;
    }

    /// Whether a client request is currently being served.
    pub(crate) fn is_serving(&self) -> bool {
        self.current_origin.borrow().is_some()
    }

    pub(crate) fn track_watch<'a>(
        &'a self,
        origin: &'a RequestOrigin,
        prefix: String,
    ) -> WatchGuard<'a> {
        self.update_caller(origin, |caller| caller.watches.push(prefix.clone()));
        WatchGuard { audit: self, origin, prefix }
    }

    fn update_caller(&self, origin: &RequestOrigin, change: impl FnOnce(&mut CallerView)) {
        let mut callers = self.callers.borrow_mut();
        let is_same = |caller: &CallerView| {
            caller.program == origin.program && caller.machine == origin.machine
        };
        let at = callers.iter().position(is_same).unwrap_or_else(|| {
            callers.push(CallerView {
                program: origin.program.clone(),
                machine: origin.machine.clone(),
                ..CallerView::default()
            });
            callers.len() - 1
        });
        callers[at].user.clone_from(&origin.user);
        change(&mut callers[at]);
    }

    /// Records the key of a request, if that is from kubectl. A loop of reads displaces no change.
    pub(crate) fn record_lookup(
        &self,
        origin: &RequestOrigin,
        lookup: impl FnOnce() -> Option<Lookup>,
    ) {
        let Some(lookup) = (origin.program == "kubectl").then(lookup).flatten() else { return };
        let mut lookups = self.lookups.borrow_mut();
        if lookups.len() == LOOKUPS_MAX {
            let at = lookups.iter().take(LOOKUPS_MAX / 2).position(|it| it.method == "GET");
            lookups.remove(at.unwrap_or(0));
        }
        lookups.push_back(Lookup { machine: origin.machine.clone(), ..lookup });
    }

    /// Records the writes of a transaction, if it succeeded. `prefix` is the server's key prefix.
    pub(crate) fn record_txn(
        &self,
        prefix: &str,
        request: &TxnRequest,
        answer: &TxnResponse,
        sent_us: Micros,
        written_us: Micros,
    ) {
        if !answer.succeeded {
            return;
        }
        let is_new = |target: &Option<TargetUnion>| {
            matches!(target, Some(TargetUnion::ModRevision(0) | TargetUnion::Version(0)))
        };
        let is_new = request.compare.iter().any(|it| is_new(&it.target_union));
        let by = self.current_origin.borrow();
        for operation in &request.success {
            let (key, write_kind, value) = match &operation.request {
                Some(Operation::RequestPut(put)) => {
                    let write_kind = if is_new { WriteKind::Create } else { WriteKind::Update };
                    (&put.key, write_kind, put.value.clone())
                }
                Some(Operation::RequestDeleteRange(range)) => {
                    (&range.key, WriteKind::Delete, Bytes::new())
                }
                _ => continue,
            };
            let text = |of: fn(&RequestOrigin) -> &str| {
                by.as_deref().map(of).unwrap_or_default().to_string()
            };
            let write = WriteView {
                revision: answer.header.as_ref().map_or(0, |header| header.revision),
                key: String::from_utf8_lossy(key).into_owned(),
                kind: write_kind,
                // Writes outside any request are attributed to the server.
                program: by.as_deref().map_or("kube-apiserver", |by| &by.program).into(),
                part: text(|by| &by.component),
                user: text(|by| &by.user),
                machine: text(|by| &by.machine),
                request: text(|by| &by.request),
                bytes: value.len() as u64,
                received_us: by.as_deref().map_or(sent_us, |by| by.requested_us),
                sent_us,
                written_us,
                object: ObjectSummary::default(),
            };
            self.add_write(prefix, write, value);
        }
    }

    /// Records a write seen by the watch cache.
    pub(crate) fn record_watched_write(&self, prefix: &str, write: WriteView, value: Bytes) {
        let is_known = |known: &RefCell<VecDeque<Record>>| {
            known.borrow().iter().rev().any(|own| is_same_write(&own.write, &write))
        };
        if !is_known(&self.writes) && !is_known(&self.leases) {
            self.add_write(prefix, write, value);
        }
    }

    fn add_write(&self, prefix: &str, write: WriteView, value: Bytes) {
        let below = write.key.strip_prefix(prefix).and_then(|rest| rest.strip_prefix('/'));
        let is_lease = below.is_some_and(is_lease);
        let mut writes = if is_lease { &self.leases } else { &self.writes }.borrow_mut();
        // Its watch event may have arrived first.
        if let Some(at) = writes.iter().rposition(|own| is_same_write(&own.write, &write)) {
            writes.remove(at);
        } else if write.kind != WriteKind::Update && !is_lease && !write.key.contains("/events/") {
            let mut events = self.key_events.borrow_mut();
            if events.len() == KEY_EVENTS_MAX {
                events.pop_front();
            }
            let WriteView { written_us: time_us, revision, .. } = write;
            let exists = write.kind == WriteKind::Create;
            events.push_back(KeyEvent { time_us, key: write.key.clone(), revision, exists });
        }
        let value = if is_lease { Bytes::new() } else { value };
        writes.push_back(Record { write, value, object: OnceCell::new() });
        if writes.len() > WRITES_MAX {
            writes.pop_front();
        }
    }

    /// `None` if the log does not have this write.
    pub(crate) fn versions(&self, key: &str, revision: i64) -> Option<Versions> {
        let writes = self.writes.borrow();
        let own = writes.iter().rev().filter(|it| it.write.key == key);
        let own = own.skip_while(|it| it.write.revision != revision);
        let mut yamls =
            own.map(
                |it| if it.value.is_empty() { String::new() } else { decode_value(&it.value).yaml },
            );
        Some(Versions { after: yamls.next()?, before: yamls.next().unwrap_or_default() })
    }

    pub(crate) fn view(&self, now_us: Micros) -> ServerView {
        let is_settled = |Record { write, .. }: &&Record| {
            !write.program.is_empty() || write.written_us + ATTRIBUTION_DELAY_US <= now_us
        };
        let writes = self.writes.borrow();
        let leases = self.leases.borrow();
        let all = writes.iter().chain(leases.iter()).filter(is_settled);
        let mut writes: Vec<WriteView> = all.map(Record::view).collect();
        writes.sort_by_key(|write| (write.written_us, write.revision));
        let etcd_clients = Vec::from_iter(self.etcd_client.borrow().clone());
        ServerView { writes, callers: self.callers.borrow().clone(), etcd_clients }
    }
}

fn is_same_write(one: &WriteView, other: &WriteView) -> bool {
    one.revision == other.revision && one.key == other.key
}

#[cfg(test)]
mod tests {
    use super::*;
    use proto::http;

    fn record_watched_write(audit: &Audit, revision: i64, key: &str) {
        let write = WriteView { revision, key: key.into(), ..WriteView::default() };
        audit.record_watched_write("/registry", write, Bytes::new());
    }

    #[test]
    fn lease_writes_do_not_evict_other_writes() {
        let audit = Audit::default();
        record_watched_write(&audit, 1, "/registry/pods/leases/a");
        for revision in 0..2 * WRITES_MAX as i64 {
            record_watched_write(
                &audit,
                2 + revision,
                "/registry/leases/kube-system/kube-scheduler",
            );
        }
        let view = audit.view(ATTRIBUTION_DELAY_US);
        assert_eq!(view.writes.len(), WRITES_MAX + 1);
        assert_eq!(view.writes[0].key, "/registry/pods/leases/a");
    }

    #[test]
    fn a_client_without_a_user_agent_is_logged_as_unknown() {
        let request = Request::new(http::Request::default());
        assert_eq!(RequestOrigin::new(&request, "node01", 0, false).program, "unknown");
        assert_eq!(
            RequestOrigin::new(&Request::internal(), "node01", 0, false).program,
            "kube-apiserver"
        );
    }
}

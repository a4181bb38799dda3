//! A test API server on a simulated machine, with a minimal fake etcd.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use actor::{HostInput, HostOptions, HostOutput};
use apimachinery::resources::{builtin, find_by_kind};
use apimachinery::{ResourceExt, Value};
use bytes::Bytes;
use machine::Machine;
use posix::{Kernel, LocalFuture, Process, Programs, SpawnError};
use prost::Message;
use proto::etcdserverpb::compare::TargetUnion;
use proto::etcdserverpb::request_op::Request as Operation;
use proto::etcdserverpb::response_op::Response;
use proto::etcdserverpb::{
    DeleteRangeResponse, PutResponse, RangeRequest, RangeResponse, ResponseHeader, ResponseOp,
    TxnRequest, TxnResponse,
};
use proto::mvccpb::KeyValue;
use proto::{Profile, http};

use crate::etcd::{Client, Etcd, Settings};
use crate::log::Log;
use crate::objects::{DeleteOptions, ObjectRef};
use crate::registry::Resource;
use crate::request::Request;
use crate::responses::Outcome;
use crate::serve::Server;

/// The response latency, as between a console and a member.
const LATENCY_US: u64 = 20_000;

struct NoPrograms;

impl Programs for NoPrograms {
    fn locate(&self, _: &dyn Kernel, _: &str, _: &str) -> Option<String> {
        None
    }

    fn check_startable(&self, _: &Process) -> Result<(), SpawnError> {
        Err(SpawnError::NotInPath)
    }

    fn run(&self, _: Process) -> LocalFuture<'static, i32> {
        Box::pin(async { 127 })
    }
}

pub(crate) struct Bench {
    machine: Machine,
    pub(crate) server: Rc<Server>,
    keys: RefCell<BTreeMap<Bytes, KeyValue>>,
    revision: Cell<i64>,
    /// Keys in the order in which they were first written.
    pub(crate) written: RefCell<Vec<String>>,
    /// How long their first values were.
    pub(crate) sizes: RefCell<BTreeMap<String, usize>>,
}

impl Bench {
    pub(crate) fn new() -> Bench {
        let options = HostOptions {
            name: "client".into(),
            address: None,
            seed: 1,
            epoch_us: 1_800_000_000_000_000,
            profile: Profile::parse("3.7").unwrap(),
            env: BTreeMap::new(),
            data_dirs: Vec::new(),
            cwd: "/root".into(),
            terminal: false,
            files: BTreeMap::new(),
            has_etcd: false,
            has_kubernetes: true,
        };
        let machine = Machine::new(&options, Box::new(NoPrograms), Rc::new(()));
        let urls = ["http://127.0.0.1:2379".to_string()];
        let client = Client::new(machine.kernel(), &urls, &Rc::default(), Log::default());
        let etcd = Etcd::new(machine.kernel(), client, Settings::default());
        let server = {
            let signer = crate::tokens::Signer::with_random_key(&*machine.kernel(), "");
            Server::new(machine.kernel(), etcd, "/registry".into(), signer)
        };
        let resources = builtin().iter().filter(|it| it.group != "events.k8s.io");
        let resources = resources.filter_map(|it| Resource::built_in(&server.prefix, it));
        resources.for_each(|resource| server.registry.add(resource));
        Bench {
            machine,
            server,
            keys: RefCell::default(),
            revision: Cell::new(1),
            written: RefCell::default(),
            sizes: RefCell::default(),
        }
    }

    /// Runs `work` to completion. Also returns how long it took.
    pub(crate) fn run<T: 'static>(&self, work: impl Future<Output = T> + 'static) -> (T, u64) {
        self.run_with(work, |output| self.handle_output(output))
    }

    /// Like `run`, with `world` answering the machine's calls.
    pub(crate) fn run_with<T: 'static>(
        &self,
        work: impl Future<Output = T> + 'static,
        world: impl Fn(HostOutput) -> Option<HostInput>,
    ) -> (T, u64) {
        let result = Rc::new(RefCell::new(None));
        let slot = result.clone();
        let begun_us = self.server.kernel.now_us();
        self.machine.spawn(async move { *slot.borrow_mut() = Some(work.await) });
        for _ in 0..100_000 {
            self.machine.run();
            if let Some(result) = result.borrow_mut().take() {
                return (result, self.server.kernel.now_us() - begun_us);
            }
            let answers: Vec<HostInput> =
                self.machine.take_outputs().into_iter().filter_map(&world).collect();
            self.machine.advance(self.server.kernel.now_us() + LATENCY_US);
            answers.into_iter().for_each(|answer| self.machine.deliver_input(answer));
        }
        panic!("the work does not end");
    }

    pub(crate) fn handle_output(&self, output: HostOutput) -> Option<HostInput> {
        let HostOutput::Call { call, method, request, .. } = output else { return None };
        let bytes = match method.as_str() {
            proto::method::kv::RANGE => {
                self.range(&RangeRequest::decode(request).ok()?).encode_to_vec()
            }
            _ => self.txn(TxnRequest::decode(request).ok()?).encode_to_vec(),
        };
        Some(HostInput::Reply { call, result: Ok(bytes.into()) })
    }

    pub(crate) fn revision(&self) -> i64 {
        self.revision.get()
    }

    fn header(&self) -> Option<ResponseHeader> {
        Some(ResponseHeader { revision: self.revision.get(), ..ResponseHeader::default() })
    }

    fn range(&self, request: &RangeRequest) -> RangeResponse {
        let keys = self.keys.borrow();
        let is_meant = |key: &Bytes| {
            if request.range_end.is_empty() {
                *key == request.key
            } else {
                *key >= request.key && *key < request.range_end
            }
        };
        let found = keys.iter().filter(|(key, _)| is_meant(key));
        let kvs = found.map(|(_, kv)| kv.clone()).collect();
        RangeResponse { header: self.header(), kvs, ..RangeResponse::default() }
    }

    fn txn(&self, txn: TxnRequest) -> TxnResponse {
        let holds = txn.compare.iter().all(|compare| {
            let existing = self.keys.borrow().get(&compare.key).map_or(0, |kv| kv.mod_revision);
            compare.target_union == Some(TargetUnion::ModRevision(existing))
        });
        let operations = if holds { txn.success } else { txn.failure };
        let responses = operations.into_iter().filter_map(|operation| operation.request);
        let responses = responses.map(|operation| self.apply_operation(operation)).collect();
        TxnResponse { header: self.header(), succeeded: holds, responses }
    }

    fn apply_operation(&self, operation: Operation) -> ResponseOp {
        let response = match operation {
            Operation::RequestRange(range) => Response::ResponseRange(self.range(&range)),
            Operation::RequestPut(put) => {
                self.revision.set(self.revision.get() + 1);
                let mod_revision = self.revision.get();
                let mut keys = self.keys.borrow_mut();
                if !keys.contains_key(&put.key) {
                    let key = String::from_utf8_lossy(&put.key).into_owned();
                    self.sizes.borrow_mut().insert(key.clone(), put.value.len());
                    self.written.borrow_mut().push(key);
                }
                let kv = KeyValue {
                    key: put.key.clone(),
                    value: put.value,
                    mod_revision,
                    ..KeyValue::default()
                };
                keys.insert(put.key, kv);
                Response::ResponsePut(PutResponse::default())
            }
            Operation::RequestDeleteRange(delete) => {
                self.revision.set(self.revision.get() + 1);
                self.keys.borrow_mut().remove(&delete.key);
                Response::ResponseDeleteRange(DeleteRangeResponse::default())
            }
            Operation::RequestTxn(txn) => Response::ResponseTxn(self.txn(txn)),
        };
        ResponseOp { response: Some(response) }
    }

    /// The bytes that are stored there.
    pub(crate) fn value(&self, key: &str) -> Option<Bytes> {
        self.keys.borrow().get(key.as_bytes()).map(|kv| kv.value.clone())
    }

    /// The object that is stored there.
    pub(crate) fn object(&self, key: &str) -> Value {
        let value = self.keys.borrow().get(key.as_bytes()).map(|kv| kv.value.clone());
        value.map_or(Value::Null, |value| apimachinery::protobuf::decode(&value).unwrap())
    }

    fn request(method: &str, manager: &str) -> Request {
        let headers = vec![http::Header::new("User-Agent", "kubectl")];
        Request::new(http::Request {
            method: method.into(),
            target: format!("/?fieldManager={manager}"),
            headers,
            ..http::Request::default()
        })
    }

    /// `POST`, `PUT`, `DELETE`, or `PATCH` to apply an object, by kubectl.
    pub(crate) fn send(&self, method: &'static str, object: Value) -> Outcome<Value> {
        self.send_as("kubectl", method, object)
    }

    /// Like `send`, with the given field manager.
    pub(crate) fn send_as(
        &self,
        manager: &'static str,
        method: &'static str,
        object: Value,
    ) -> Outcome<Value> {
        let server = self.server.clone();
        let work = async move {
            let of = find_by_kind(object["apiVersion"].text(), object["kind"].text()).unwrap();
            let resource = server.registry.get(&of.group, &of.version, &of.plural).unwrap();
            let name = object.name().to_string();
            let namespace = object.namespace().to_string();
            let place = ObjectRef {
                server: &server,
                resource: &resource,
                namespace: of.namespaced.then_some(namespace.as_str()),
                name: &name,
                subresource: "",
            };
            let request = Bench::request(method, manager);
            match method {
                "POST" => place.create(&request, object).await.map(|done| done.0),
                "PUT" => place.replace(&request, object).await.map(|done| done.0),
                "PATCH" => {
                    let headers =
                        vec![http::Header::new("Content-Type", "application/apply-patch+yaml")];
                    let request = Request::new(http::Request {
                        target: format!("/?fieldManager={manager}"),
                        headers,
                        body: object.to_string().into(),
                        ..http::Request::default()
                    });
                    place.patch(&request).await.map(|done| done.0)
                }
                _ => place.delete(&DeleteOptions::from_request(&request)?).await,
            }
        };
        self.run(work).0
    }
}

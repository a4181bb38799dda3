//! The API client of the Kubernetes components: requests and watches.

use std::cell::{OnceCell, RefCell};
use std::rc::Rc;

use apimachinery::Value;
use apimachinery::json::marshal;
use apimachinery::status::Status;
use bytes::Bytes;
use certs::{DialError, Peer};
use executor::TaskId;
use posix::{CallResult, Kernel, Stream};
use prost::Message;
use proto::Metadata;
use proto::http::{Header, METHOD, Request, Response};

use crate::connection::{Connection, LOST};
use crate::events::Queue;
use crate::kubeconfig::Config;
use crate::reachability::ClientStatus;

pub struct Api {
    pub kernel: Rc<dyn Kernel>,
    transport: Rc<Transport>,
    /// The user agent.
    agent: String,
    /// The program's queue of events.
    pub(crate) events: Rc<Queue>,
    /// The first error since `take_error` was last called. Later ones may be its consequences.
    first_error: RefCell<Option<Status>>,
}

/// The connection shared by all clients of a program.
struct Transport {
    kernel: Rc<dyn Kernel>,
    connection: Rc<Connection>,
    /// The connection's health check task.
    task: TaskId,
    token: String,
    /// See [`Api::set_node`].
    node: OnceCell<String>,
}

impl Drop for Transport {
    fn drop(&mut self) {
        self.kernel.executor().kill(self.task);
    }
}

/// The events of a watch.
pub(crate) struct WatchStream {
    transport: Rc<Transport>,
    stream: Box<dyn Stream>,
}

impl WatchStream {
    /// The next chunk, or how the stream ended.
    pub(crate) async fn next(&self) -> Result<Bytes, CallResult> {
        let received =
            self.transport.connection.await_read(&*self.transport.kernel, self.stream.next()).await;
        received.unwrap_or(Err(CallResult::ConnectionLost))
    }
}

/// The response of Go's server to plain HTTP on a TLS port.
const TLS_REQUIRED_BODY: &[u8] = b"Client sent an HTTP request to an HTTPS server.";

impl Api {
    /// A client whose user agent names `program`.
    pub fn new(kernel: Rc<dyn Kernel>, config: &Config, program: &str) -> Api {
        // In the lab, a server without a certificate serves plain HTTP.
        let peer = Peer::new(&config.address, config.tls.clone()).with_plaintext_fallback();
        let status = ClientStatus::register(&*kernel, program, &config.address);
        let connection = Rc::new(Connection::new(peer, status, kernel.now_us()));
        let task = kernel.executor().spawn(connection.clone().run_health_check(kernel.clone()));
        let token = config.token.clone();
        let transport = Rc::new(Transport {
            kernel: kernel.clone(),
            connection,
            task,
            token,
            node: OnceCell::new(),
        });
        let agent = format!("{program}/v1.37.2 (linux/amd64) kubernetes/unknown");
        Api { kernel, transport, agent, events: Rc::default(), first_error: RefCell::default() }
    }

    /// Names the node of a kubelet whose node name is not its machine's name, so that the audit log
    /// can tell several kubelets on one machine apart. The header `Lab-Node` exists only in the lab.
    pub fn set_node(&self, name: &str) {
        self.transport.node.get_or_init(|| name.into());
    }

    /// A client for one component of the program, such as `replicaset-controller`.
    pub fn for_component(&self, part: &str) -> Api {
        let agent = format!("{}/{part}", self.agent);
        Api { agent, events: self.events.clone(), ..self.without_event_queue() }
    }

    /// A client that does not keep the program's event queue alive.
    pub(crate) fn without_event_queue(&self) -> Api {
        let kernel = self.kernel.clone();
        let transport = self.transport.clone();
        let agent = self.agent.clone();
        Api { kernel, transport, agent, events: Rc::default(), first_error: RefCell::default() }
    }

    /// Takes the first error since the last call. 404s, 409s and connection failures do not count.
    pub fn take_error(&self) -> Option<Status> {
        self.first_error.take()
    }

    /// The state that the page's diagram shows.
    pub fn status(&self) -> &ClientStatus {
        &self.transport.connection.status
    }

    /// The full URL of a request, for error messages.
    pub fn url(&self, target: &str) -> String {
        format!("https://{}{target}", self.transport.connection.peer.host)
    }

    fn encode_request(&self, method: &str, target: &str, kind: &str, body: Bytes) -> Bytes {
        let mut headers = vec![
            Header::new("User-Agent", self.agent.clone()),
            Header::new("Accept", "application/json"),
            Header::new("Content-Type", kind),
        ];
        if !self.transport.token.is_empty() {
            headers.push(Header::new("Authorization", format!("Bearer {}", self.transport.token)));
        }
        headers.extend(self.transport.node.get().map(|node| Header::new("Lab-Node", node.clone())));
        Request { method: method.into(), target: target.into(), headers, body }
            .encode_to_vec()
            .into()
    }

    async fn send(
        &self,
        method: &str,
        target: &str,
        kind: &str,
        body: Option<&Value>,
    ) -> Result<Value, Status> {
        let body = body.map(|body| Bytes::from(marshal(body))).unwrap_or_default();
        let message = self.encode_request(method, target, kind, body);
        let response = match self.round_trip(message.clone()).await? {
            // The server has restarted with TLS enabled.
            response if response.status == 400 && response.body.starts_with(TLS_REQUIRED_BODY) => {
                self.transport.connection.peer.disconnect();
                self.round_trip(message).await?
            }
            response => response,
        };
        let body: Value = serde_json::from_slice(&response.body).unwrap_or_default();
        match response.status {
            200..300 => Ok(body),
            code => {
                let status = Status::from_json(&body).unwrap_or_else(|| {
                    Status::new(code.try_into().unwrap_or(500), "", "the server has refused")
                });
                if ![404, 409].contains(&status.code) {
                    self.first_error.borrow_mut().get_or_insert_with(|| status.clone());
                }
                Err(status)
            }
        }
    }

    async fn round_trip(&self, message: Bytes) -> Result<Response, Status> {
        let gone = |why: String| Status::new(503, "ServiceUnavailable", why);
        let line = &self.transport.connection;
        let metadata = Metadata::default();
        let call = line.peer.call(&*self.kernel, METHOD, &metadata, message);
        let reachability = &line.status.reachability;
        reachability.record_request(self.kernel.now_us());
        let answer = line.await_read(&*self.kernel, call).await.ok_or_else(|| gone(LOST.into()))?;
        match answer {
            Ok(CallResult::Reply(Ok(_))) => reachability.record_response(),
            _ => reachability.record_failure(),
        }
        match answer.map_err(|why| gone(why.to_string()))? {
            // A server that exits before it answers sends nothing.
            CallResult::Reply(Ok(bytes)) if !bytes.is_empty() => {
                Response::decode(bytes).map_err(|_| gone("EOF".into()))
            }
            _ => Err(gone("EOF".into())),
        }
    }

    pub async fn get(&self, target: &str) -> Result<Value, Status> {
        self.send("GET", target, "application/json", None).await
    }

    pub async fn create(&self, target: &str, object: &Value) -> Result<Value, Status> {
        self.send("POST", target, "application/json", Some(object)).await
    }

    pub async fn replace(&self, target: &str, object: &Value) -> Result<Value, Status> {
        self.send("PUT", target, "application/json", Some(object)).await
    }

    pub async fn merge_patch(&self, target: &str, patch: &Value) -> Result<Value, Status> {
        self.send("PATCH", target, "application/merge-patch+json", Some(patch)).await
    }

    /// Server-side apply.
    pub async fn apply(&self, target: &str, part: &Value) -> Result<Value, Status> {
        self.send("PATCH", target, "application/apply-patch+yaml", Some(part)).await
    }

    pub async fn delete(&self, target: &str, options: &Value) -> Result<Value, Status> {
        self.send("DELETE", target, "application/json", Some(options)).await
    }

    /// Makes a connection, unless there is one.
    pub(crate) async fn connect(&self) -> Result<(), DialError> {
        let line = &self.transport.connection;
        let connected = line.peer.connect(&*self.kernel).await;
        match connected {
            Ok(()) => line.status.reachability.record_response(),
            Err(_) => line.status.reachability.record_failure(),
        }
        connected
    }

    /// Drops the connection.
    pub fn disconnect(&self) {
        self.transport.connection.peer.disconnect();
    }

    /// Opens a watch on the existing connection. The response head is followed by one event per
    /// line.
    pub(crate) fn watch(&self, target: &str) -> WatchStream {
        let stream =
            self.transport.connection.peer.open_stream(&*self.kernel, METHOD, Metadata::default());
        stream.send(self.encode_request("GET", target, "application/json", Bytes::new()));
        WatchStream { transport: self.transport.clone(), stream }
    }
}

//! kubectl's API client: requests and their error messages.
//!
//! [`Connection`] sends a single request, [`Discovery`] lists the server's resources, and
//! [`Resource`] is one of them. Left out: HTTP/2, retries, client-side throttling.

mod cache;
mod connection;
mod discovery;
mod resource;
mod trace;

use std::cell::RefCell;
use std::rc::Rc;

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use golang::url::query_escape;
use posix::Stream;
use proto::http::{Header, Response};

pub(crate) use crate::failure::Failure;
pub(crate) use connection::{Connection, LineReader, Request};
pub(crate) use discovery::{Discovery, join_all};
pub(crate) use resource::Resource;

use cache::Cache;

use crate::context::Context;
use crate::failure::Outcome;
use crate::kubeconfig::server::Server;

/// Read access to an API server.
pub(crate) trait Api {
    /// The object or list at a path such as `/api/v1/namespaces/default/pods?labelSelector=a%3Db`.
    fn get<'a>(&'a self, path: &'a str) -> posix::LocalFuture<'a, Result<Value, Failure>>;
}

/// A client for the server of one context.
pub(crate) struct Client {
    connection: Connection,
    cache: Cache,
    discovery: RefCell<Option<Rc<Discovery>>>,
}

impl Api for Client {
    fn get<'a>(&'a self, path: &'a str) -> posix::LocalFuture<'a, Result<Value, Failure>> {
        Box::pin(self.fetch_object(Request::get(path)))
    }
}

/// The timeout of discovery requests if `--request-timeout` is not set.
const DISCOVERY_TIMEOUT: &str = "32s";

impl Client {
    pub(crate) async fn new(context: &Context, server: Server) -> Outcome<Client> {
        let cache = Cache::new(context, &server.url);
        let connection = Connection::new(context, server).await?;
        Ok(Client { connection, cache, discovery: RefCell::default() })
    }

    pub(crate) fn url(&self) -> &str {
        self.connection.url()
    }

    /// Opens a streamed response without checking its status.
    pub(crate) async fn open_unchecked(
        &self,
        request: &Request,
    ) -> Outcome<(Response, Box<dyn Stream>)> {
        self.connection.open_stream(request).await
    }

    /// The number of warnings that the server has sent.
    pub(crate) fn warning_count(&self) -> usize {
        self.connection.warnings.get()
    }

    /// Returns the response without checking its status.
    pub(crate) async fn send_unchecked(&self, request: &Request) -> Outcome<Response> {
        self.connection.call(request).await
    }

    /// The body of a successful response.
    pub(crate) async fn fetch_body(&self, request: Request) -> Outcome<Vec<u8>> {
        if request.has_empty_name() {
            return Err("resource name may not be empty".into());
        }
        let response = self.connection.call(&request).await?;
        self.connection.print_warnings(&response).await?;
        match response.status {
            200..=206 => Ok(response.body.to_vec()),
            _ => Err(response_error(&request, &response)),
        }
    }

    /// The response body, parsed as a JSON object.
    pub(crate) async fn fetch_object(&self, request: Request) -> Outcome<Value> {
        let body = self.fetch_body(request).await?;
        match serde_json::from_slice(&body) {
            Ok(value @ Value::Object(_)) => Ok(value),
            _ => {
                let why = golang::unmarshal::unmarshal(&body).err();
                Err(Failure::Text(why.unwrap_or_else(|| "couldn't get version/kind".into())))
            }
        }
    }

    /// Streams watch events until the server closes the stream.
    pub(crate) async fn watch(&self, request: Request) -> Outcome<LineReader> {
        let (mut head, mut lines) = self.connection.open_lines(&request).await?;
        if head.status == 200 {
            return Ok(lines);
        }
        // The reason follows the head.
        if head.body.is_empty() {
            head.body = lines.next().await.unwrap_or_default().into();
        }
        Err(response_error(&request, &head))
    }

    /// Upgrades the request to a WebSocket that carries a container's streams.
    pub(crate) async fn open_stream(&self, request: Request) -> Outcome<Box<dyn Stream>> {
        let request = request
            .with_header(Header::new("Connection", "Upgrade"))
            .with_header(Header::new("Upgrade", "websocket"))
            .with_header(Header::new("Sec-Websocket-Protocol", "v5.channel.k8s.io"));
        match self.connection.open_stream(&request).await? {
            (head, stream) if head.status == 101 => Ok(stream),
            (head, _) => Err(response_error(&request, &head)),
        }
    }

    /// The discovery information, possibly cached.
    pub(crate) async fn discovery(&self, context: &Context) -> Outcome<Rc<Discovery>> {
        if let Some(discovery) = &*self.discovery.borrow() {
            return Ok(discovery.clone());
        }
        match Discovery::from_cache(&self.cache) {
            Some(discovery) => Ok(self.cache_discovery(discovery)),
            None => self.discover(context, 5).await,
        }
    }

    /// Runs discovery. On failure it logs `tries` error lines, one for each attempt that the real
    /// kubectl makes.
    pub(crate) async fn discover(&self, context: &Context, tries: u32) -> Outcome<Rc<Discovery>> {
        match Discovery::load(self, &self.cache).await {
            Ok(discovery) => Ok(self.cache_discovery(discovery)),
            Err(failure) => {
                let why = golang::quote::quote(failure.text().as_bytes());
                let text = format!("\"Couldn't get current server API group list\" err={why}");
                for _ in 0..tries {
                    context.log('E', "memcache.go:381", &text).await?;
                }
                Err(failure)
            }
        }
    }

    fn cache_discovery(&self, discovery: Discovery) -> Rc<Discovery> {
        let discovery = Rc::new(discovery);
        self.discovery.replace(Some(discovery.clone()));
        discovery
    }

    /// Runs `look`, and retries with fresh discovery if the cached information has no match.
    async fn look_up_resource(
        &self,
        context: &Context,
        look: impl Fn(&Discovery) -> Option<Resource>,
    ) -> Outcome<Option<Resource>> {
        let discovery = self.discovery(context).await?;
        match look(&discovery) {
            None if discovery.is_cached => Ok(look(&*self.discover(context, 5).await?)),
            found => Ok(found),
        }
    }

    /// The resource that a word of the command line names.
    pub(crate) async fn resource_by_name(
        &self,
        context: &Context,
        word: &str,
    ) -> Outcome<Resource> {
        let found =
            self.look_up_resource(context, |discovery| discovery.find(word).cloned()).await?;
        found.ok_or_else(|| {
            let (name, group) = word.split_once('.').unwrap_or((word, ""));
            let place = match group {
                "" => String::new(),
                _ => format!(" in group \"{group}\""),
            };
            Failure::Text(format!("the server doesn't have a resource type \"{name}\"{place}"))
        })
    }

    /// The resource of an object, if the server has its kind.
    pub(crate) async fn resource_for_object(
        &self,
        context: &Context,
        object: &Value,
    ) -> Outcome<Option<Resource>> {
        let text = |name: &str| object[name].text();
        let api_version = text("apiVersion");
        let kind = text("kind");
        self.look_up_resource(context, |discovery| {
            discovery.find_by_kind(api_version, kind).cloned()
        })
        .await
    }

    /// Adds the default timeout to a discovery path.
    fn add_timeout_param(&self, path: &str) -> String {
        match self.connection.timeout() {
            Some(_) => path.to_string(),
            None => format!("{path}?timeout={DISCOVERY_TIMEOUT}"),
        }
    }
}

/// The error for an unsuccessful response: the `Status` in its body, or one derived from the HTTP
/// code.
fn response_error(request: &Request, response: &Response) -> Failure {
    let body: Option<Value> = serde_json::from_slice(&response.body).ok();
    if let Some(status) = body.as_ref().and_then(Status::from_json) {
        return Failure::Status(status);
    }
    let kind = proto::http::header(&response.headers, "Content-Type").unwrap_or_default();
    let body_text = if kind.starts_with("text/") {
        String::from_utf8_lossy(&response.body).trim().to_string()
    } else {
        "unknown".into()
    };
    let code = u16::try_from(response.status).unwrap_or(500);
    let (reason, message) = match code {
        409 if request.method == "POST" => ("AlreadyExists", "the server reported a conflict"),
        409 => ("Conflict", "the server reported a conflict"),
        404 => ("NotFound", "the server could not find the requested resource"),
        400 => ("BadRequest", "the server rejected our request for an unknown reason"),
        401 => ("Unauthorized", "the server has asked for the client to provide credentials"),
        403 => ("Forbidden", body_text.as_str()),
        405 => {
            ("MethodNotAllowed", "the server does not allow this method on the requested resource")
        }
        415 => ("UnsupportedMediaType", body_text.as_str()),
        422 => ("Invalid", "the server rejected our request due to an error in our request"),
        429 => (
            "TooManyRequests",
            "the server has received too many requests and has asked us to try again later",
        ),
        503 => ("ServiceUnavailable", "the server is currently unable to handle the request"),
        504 => (
            "Timeout",
            "the server was unable to return a response in the time allotted, but may still be processing the request",
        ),
        _ => ("", ""),
    };
    let (reason, mut message) = match code {
        _ if !reason.is_empty() => (reason, message.to_string()),
        500.. => {
            let body_text = golang::quote::quote(body_text.as_bytes());
            let text = format!(
                "an error on the server ({body_text}) has prevented the request from succeeding"
            );
            ("InternalError", text)
        }
        _ => (
            "",
            format!(
                "the server responded with the status code {code} but did not return more information"
            ),
        ),
    };
    if !request.subject.is_empty() {
        let verb = request.method.to_lowercase();
        message = format!("{message} ({verb} {})", request.subject);
    }
    Failure::Status(Status::new(code, reason, message))
}

/// A query string, escaped and sorted by name like `url.Values.Encode`.
pub(crate) fn encode_query(pairs: &[(&str, &str)]) -> String {
    let mut pairs: Vec<_> = pairs.iter().filter(|(_, value)| !value.is_empty()).collect();
    pairs.sort_by_key(|(name, _)| *name);
    let texts: Vec<String> =
        pairs.iter().map(|(name, value)| format!("{name}={}", query_escape(value))).collect();
    if texts.is_empty() { String::new() } else { format!("?{}", texts.join("&")) }
}

/// The `Accept` header that requests a server-side `Table`.
pub(crate) fn accept_table_header() -> Header {
    let table = "application/json;as=Table;v=v1;g=meta.k8s.io";
    let older = "application/json;as=Table;v=v1beta1;g=meta.k8s.io";
    Header::new("Accept", format!("{table},{older},application/json"))
}

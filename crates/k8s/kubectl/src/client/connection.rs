//! A single HTTP request, over TLS if the server's URL is `https`.

use std::cell::{Cell, RefCell};
use std::pin::pin;
use std::task::Poll;

use apimachinery::Value;
use bytes::Bytes;
use certs::{ConnectError, start_handshake};
use pki::handshake::ClientConfig;
use pki::{ExtKeyUsage, KeyPair, VerifyOptions, parse_cert_pool, verify};
use posix::{CallResult, Process, Stream};
use prost::Message;
use proto::Metadata;
use proto::http::{Header, METHOD, Request as Http, Response, header};
use proto::tls::closed;

use super::trace::Trace;
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::kubeconfig::Stanza;
use crate::kubeconfig::server::Server;

/// The TLS handshake timeout of `http.Transport`.
const HANDSHAKE_US: u64 = 10_000_000;

/// An HTTP request to the API server.
#[derive(Clone, Debug, Default)]
pub(crate) struct Request {
    pub(crate) method: &'static str,
    /// Path and query.
    pub(crate) target: String,
    pub(crate) headers: Vec<Header>,
    pub(crate) body: Vec<u8>,
    /// Resource and name (`pods x`), added to errors that do not include them.
    pub(crate) subject: String,
}

impl Request {
    pub(crate) fn get(target: impl Into<String>) -> Request {
        Request { method: "GET", target: target.into(), ..Request::default() }
    }

    /// A request with a JSON body.
    pub(crate) fn with_body(
        method: &'static str,
        target: impl Into<String>,
        body: &Value,
    ) -> Request {
        let body = apimachinery::json::marshal(body).into_bytes();
        let headers = vec![Header::new("Content-Type", "application/json")];
        Request { method, target: target.into(), headers, body, ..Request::default() }
    }

    pub(crate) fn with_header(mut self, header: Header) -> Request {
        self.headers.push(header);
        self
    }

    /// Whether the request targets an object with an empty name, so that its path would address the
    /// whole collection.
    pub(super) fn has_empty_name(&self) -> bool {
        let path = self.target.split('?').next().unwrap_or_default();
        !self.subject.is_empty() && (path.ends_with('/') || path.contains("//"))
    }

    pub(crate) fn with_subject(self, about: impl Into<String>) -> Request {
        Request { subject: about.into(), ..self }
    }
}

/// A connection to an API server.
pub(crate) struct Connection {
    process: Process,
    server: Server,
    metadata: Metadata,
    /// The resolved address and TLS session. All requests share them, as with HTTP/2.
    route: RefCell<Option<Route>>,
    headers: Vec<Header>,
    trace: Trace,
    pub(super) warnings: Cell<usize>,
}

/// An address and the metadata sent with each request to it.
type Route = (String, Metadata);

/// Splits a streamed response into lines.
pub(crate) struct LineReader {
    stream: Box<dyn Stream>,
    buffer: Vec<u8>,
}

impl LineReader {
    /// The next line, without its end; None once the server has closed the stream.
    pub(crate) async fn next(&mut self) -> Option<Vec<u8>> {
        loop {
            if let Some(end) = self.buffer.iter().position(|byte| *byte == b'\n') {
                let rest = self.buffer.split_off(end + 1);
                let mut line = std::mem::replace(&mut self.buffer, rest);
                line.pop();
                return Some(line);
            }
            match self.stream.next().await {
                Ok(piece) => self.buffer.extend_from_slice(&piece),
                Err(_) if self.buffer.is_empty() => return None,
                Err(_) => return Some(std::mem::take(&mut self.buffer)),
            }
        }
    }
}

impl Connection {
    pub(crate) async fn new(context: &Context, server: Server) -> Outcome<Connection> {
        let process = context.process.clone();
        let headers = auth_headers(context, &server).await?;
        let trace = Trace(context.flags.int("v"));
        trace.log_config_files(&process, &context.kubeconfig_paths().existing(&process)).await?;
        Ok(Connection {
            process,
            server,
            metadata: Metadata::default(),
            route: RefCell::default(),
            headers,
            trace,
            warnings: Cell::new(0),
        })
    }

    pub(crate) fn url(&self) -> &str {
        &self.server.url
    }

    /// `--request-timeout`.
    pub(crate) fn timeout(&self) -> Option<i64> {
        Some(self.server.timeout_ns).filter(|ns| *ns > 0)
    }

    /// The path and query, with the `timeout` parameter that client-go adds.
    fn path_and_query(&self, request: &Request) -> String {
        let Some(ns) = self.timeout() else { return request.target.clone() };
        let sign = if request.target.contains('?') { '&' } else { '?' };
        format!("{}{sign}timeout={}", request.target, golang::duration::format_ns(ns))
    }

    fn request_error(&self, request: &Request, why: impl Into<String>) -> Failure {
        let mut method = request.method.to_lowercase();
        method.replace_range(..1, &request.method[..1]);
        let url = format!("{}{}", self.server.url, self.path_and_query(request));
        Failure::Transport { method, url, why: why.into() }
    }

    fn transport_error(&self, request: &Request, end: &CallResult) -> Failure {
        match end {
            CallResult::Refused => self.request_error(request, self.refused_message()),
            _ => self.request_error(request, "EOF"),
        }
    }

    fn refused_message(&self) -> String {
        let host = self.process.kernel.resolve(&self.server.host);
        let host = host.as_deref().unwrap_or(&self.server.host);
        format!("dial tcp {host}:{}: connect: connection refused", self.server.port)
    }

    /// Encodes the request and logs it if `-v` is high enough.
    async fn encode_and_log(&self, request: &Request) -> Outcome<Bytes> {
        let http = self.build_http_request(request);
        let url = format!("{}{}", self.server.url, http.target);
        self.trace.log_request(&self.process, &url, &http).await?;
        Ok(http.encode_to_vec().into())
    }

    /// Logs the response and its latency if `-v` is high enough.
    async fn log_response(
        &self,
        request: &Request,
        response: Option<&Response>,
        since_us: u64,
    ) -> Outcome {
        let url = format!("{}{}", self.server.url, self.path_and_query(request));
        let took_us = self.process.kernel.now_us() - since_us;
        Ok(self.trace.log_response(&self.process, request.method, &url, response, took_us).await?)
    }

    fn build_http_request(&self, request: &Request) -> Http {
        let host = format!("{}:{}", self.server.host, self.server.port);
        let mut headers = vec![Header::new("Host", host)];
        let own = [
            ("User-Agent", "kubectl/v1.37.2 (linux/amd64) kubernetes/unknown"),
            ("Accept", "application/json"),
        ];
        for (name, value) in own.iter().filter(|(name, _)| header(&request.headers, name).is_none())
        {
            headers.push(Header::new(name, *value));
        }
        headers.extend(self.headers.iter().chain(&request.headers).cloned());
        Http {
            method: request.method.into(),
            target: self.path_and_query(request),
            headers,
            body: request.body.clone().into(),
        }
    }

    /// The address and session to use, and whether they are reused from an earlier request.
    async fn reuse_or_connect(&self, request: &Request) -> Outcome<(Route, bool)> {
        let known = self.route.borrow().clone();
        match known {
            Some(way) => Ok((way, true)),
            None => Ok((self.connect(request).await?, false)),
        }
    }

    /// Whether a reused connection turned out to be dead, so that the request should reconnect. Any
    /// failure drops the cached connection.
    fn should_reconnect(&self, was_there: bool, end: &CallResult) -> bool {
        if !matches!(end, CallResult::Reply(Ok(_))) {
            self.route.replace(None);
        }
        let is_over = match end {
            CallResult::Refused => true,
            CallResult::Reply(Err(status)) => *status == closed(),
            _ => false,
        };
        was_there && is_over
    }

    /// Picks the address and opens the TLS session. Without TLS there is no handshake to probe the
    /// addresses with, so the first one is used.
    async fn connect(&self, request: &Request) -> Outcome<Route> {
        let hosts = self.process.kernel.addresses(&self.server.host);
        let mut why = format!("dial tcp: lookup {}: no such host", self.server.host);
        for (turn, host) in hosts.iter().enumerate() {
            let address = format!("{host}:{}", self.server.port);
            if !self.server.is_secure {
                return Ok((address, self.metadata.clone()));
            }
            match self.handshake(&address).await {
                Ok(tls_session) => {
                    let way = (address, Metadata { tls_session, ..self.metadata.clone() });
                    self.route.replace(Some(way.clone()));
                    return Ok(way);
                }
                Err(other) if turn == 0 || !other.starts_with("dial tcp") => why = other,
                Err(_) => {}
            }
            if !why.starts_with("dial tcp") {
                break;
            }
        }
        Err(self.request_error(request, why))
    }

    /// Returns the TLS session ID, or `None` if the server has no certificate, which the lab
    /// allows.
    async fn handshake(&self, address: &str) -> Result<Option<u64>, String> {
        let config = tls_config(&self.process, &self.server)?;
        let format_error = |error: ConnectError| match error {
            ConnectError::Refused => self.refused_message(),
            ConnectError::Lost | ConnectError::NoTls => "EOF".into(),
            ConnectError::Alert(alert) => format!("remote error: {alert}"),
        };
        let mut hello = pin!(start_handshake(&self.process, address));
        let mut limit = pin!(self.process.kernel.sleep_us(HANDSHAKE_US));
        let hello = std::future::poll_fn(|cx| match hello.as_mut().poll(cx) {
            Poll::Pending => limit.as_mut().poll(cx).map(|()| None),
            Poll::Ready(hello) => Poll::Ready(Some(hello)),
        });
        let late = || "net/http: TLS handshake timeout".to_string();
        let server = match hello.await.ok_or_else(late)? {
            Err(ConnectError::NoTls) => return Ok(None),
            other => other.map_err(format_error)?,
        };
        if !config.insecure_skip_verify {
            let name = self.server.cluster.text("tls-server-name");
            let host = if name.is_empty() { &self.server.host } else { name };
            let now_s =
                i64::try_from(self.process.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX);
            let usage = ExtKeyUsage::ServerAuth;
            let options = VerifyOptions { roots: &config.roots, host: Some(host), now_s, usage };
            verify(&server.chain, &options)
                .map_err(|error| format!("tls: failed to verify certificate: {error}"))?;
        }
        server.finish(&self.process, &config).await.map(Some).map_err(format_error)
    }

    /// Sends the request and waits for the complete response.
    pub(crate) async fn call(&self, request: &Request) -> Outcome<Response> {
        let mut running = pin!(self.call_without_timeout(request));
        let limit_us = self.timeout().and_then(|ns| u64::try_from(ns / 1_000).ok());
        let mut limit = limit_us.map(|us| Box::pin(self.process.kernel.sleep_us(us)));
        std::future::poll_fn(|cx| {
            if let Poll::Ready(outcome) = running.as_mut().poll(cx) {
                return Poll::Ready(outcome);
            }
            let Some(timer) = &mut limit else { return Poll::Pending };
            timer.as_mut().poll(cx).map(|()| {
                let why =
                    "context deadline exceeded (Client.Timeout exceeded while awaiting headers)";
                Err(self.request_error(request, why))
            })
        })
        .await
    }

    async fn call_without_timeout(&self, request: &Request) -> Outcome<Response> {
        let kernel = &self.process.kernel;
        let message = self.encode_and_log(request).await?;
        let since_us = kernel.now_us();
        let answer = loop {
            let ((address, metadata), was_there) = match self.reuse_or_connect(request).await {
                Ok(way) => way,
                Err(failure) => break Err(failure),
            };
            let end = kernel.call(&address, METHOD, metadata, message.clone()).await;
            if self.should_reconnect(was_there, &end) {
                continue;
            }
            break match end {
                CallResult::Reply(Ok(bytes)) => {
                    // Status 0: the server died without responding.
                    let response = Response::decode(bytes).ok().filter(|it| it.status != 0);
                    response.ok_or_else(|| self.request_error(request, "EOF"))
                }
                other => Err(self.transport_error(request, &other)),
            };
        };
        self.log_response(request, answer.as_ref().ok(), since_us).await?;
        answer
    }

    /// Opens a bidirectional message stream, like a WebSocket. Also returns the response head.
    pub(crate) async fn open_stream(
        &self,
        request: &Request,
    ) -> Outcome<(Response, Box<dyn Stream>)> {
        let message = self.encode_and_log(request).await?;
        let since_us = self.process.kernel.now_us();
        let (stream, head) = loop {
            let ((address, metadata), was_there) = self.reuse_or_connect(request).await?;
            let stream = self.process.kernel.open_stream(&address, METHOD, metadata);
            stream.send(message.clone());
            match stream.next().await {
                Ok(bytes) => {
                    let head =
                        Response::decode(bytes).map_err(|_| self.request_error(request, "EOF"));
                    break (stream, head);
                }
                Err(end) if self.should_reconnect(was_there, &end) => {}
                Err(end) => break (stream, Err(self.transport_error(request, &end))),
            }
        };
        self.log_response(request, head.as_ref().ok(), since_us).await?;
        Ok((head?, stream))
    }

    /// Opens a streamed response: the head, then lines.
    pub(crate) async fn open_lines(&self, request: &Request) -> Outcome<(Response, LineReader)> {
        let (head, stream) = self.open_stream(request).await?;
        let buffer = if head.status == 200 { head.body.to_vec() } else { Vec::new() };
        Ok((head, LineReader { stream, buffer }))
    }

    /// Prints the server's `Warning` headers, deduplicated per response.
    pub(crate) async fn print_warnings(&self, response: &Response) -> Outcome {
        let mut seen: Vec<&str> = Vec::new();
        for header in &response.headers {
            let text = header.value.split_once('"').and_then(|(_, text)| text.rsplit_once('"'));
            if let (true, Some((text, _))) = (header.name.eq_ignore_ascii_case("Warning"), text)
                && !seen.contains(&text)
            {
                seen.push(text);
                self.warnings.update(|count| count + 1);
                let plain = text.replace("\\\"", "\"").replace("\\\\", "\\");
                self.process.eprint(format!("Warning: {plain}\n")).await?;
            }
        }
        Ok(())
    }
}

/// The authentication and impersonation headers. Prompts the user if an `https` server has no
/// credentials configured.
async fn auth_headers(context: &Context, server: &Server) -> Outcome<Vec<Header>> {
    let user = &server.user;
    let mut headers = Vec::new();
    if !user.text("as").is_empty() {
        headers.push(Header::new("Impersonate-User", user.text("as")));
        let groups = user.fields.get("as-groups").and_then(Value::as_array);
        for group in groups.into_iter().flatten().filter_map(Value::as_str) {
            headers.push(Header::new("Impersonate-Group", group));
        }
    }
    if !server.is_secure {
        return Ok(headers);
    }
    let mut token = user.text("token").to_string();
    if token.is_empty() && !user.text("tokenFile").is_empty() {
        let name = user.text("tokenFile");
        let bytes = context.read_file(name).await.map_err(|why| format!("open {name}: {why}"))?;
        token = String::from_utf8_lossy(&bytes).trim().to_string();
    }
    let has_certificate = ["client-certificate", "client-certificate-data"]
        .iter()
        .any(|field| !user.text(field).is_empty());
    let mut name = user.text("username").to_string();
    let mut password = user.text("password").to_string();
    if !token.is_empty() {
        headers.push(Header::new("Authorization", format!("Bearer {token}")));
        return Ok(headers);
    }
    if ["exec", "auth-provider"].iter().any(|field| user.fields.contains_key(*field)) {
        return Err(Failure::unsupported("a user's exec or auth-provider"));
    }
    if has_certificate {
        return Ok(headers);
    }
    if name.is_empty() {
        context.print("Please enter Username: ").await?;
        let line = context.process.stdin().read_line().await;
        let Some((line, _)) = line else { return Err("EOF".into()) };
        name = String::from_utf8_lossy(&line).trim().to_string();
        context.print("Please enter Password: ").await?;
        if !context.process.kernel.is_terminal() {
            return Err("error reading input for Password".into());
        }
        context.process.kernel.set_echo(false);
        let line = context.process.stdin().read_line().await.unwrap_or_default().0;
        context.process.kernel.set_echo(true);
        password = String::from_utf8_lossy(&line).trim().to_string();
    }
    let pair = golang::base64::encode_padded(format!("{name}:{password}").as_bytes());
    headers.push(Header::new("Authorization", format!("Basic {pair}")));
    Ok(headers)
}

fn tls_config(process: &Process, server: &Server) -> Result<ClientConfig, String> {
    let mut config = ClientConfig {
        insecure_skip_verify: server.cluster.bool("insecure-skip-tls-verify"),
        ..ClientConfig::default()
    };
    if let Some(authority) = data_or_file(process, &server.cluster, "certificate-authority")? {
        let parse_error = "unable to load root certificates: unable to parse bytes as PEM block";
        config.roots = parse_cert_pool(&authority).map_err(|_| parse_error.to_string())?;
    }
    let certificate = data_or_file(process, &server.user, "client-certificate")?;
    let key = data_or_file(process, &server.user, "client-key")?;
    if let (Some(certificate), Some(key)) = (certificate, key) {
        let pair = KeyPair::parse(&certificate, &key).map_err(|error| error.to_string())?;
        config.key_pair = Some(pair);
    }
    Ok(config)
}

/// The decoded `<field>-data`, or else the contents of the file that `<field>` names.
fn data_or_file(
    process: &Process,
    stanza: &Stanza,
    field: &str,
) -> Result<Option<Vec<u8>>, String> {
    let data = stanza.text(&format!("{field}-data"));
    if !data.is_empty() {
        return Ok(golang::base64::decode_padded(data));
    }
    let name = stanza.text(field);
    if name.is_empty() {
        return Ok(None);
    }
    let path = if stanza.origin.is_empty() || name.starts_with('/') {
        process.absolute_path(name)
    } else {
        // A relative path is resolved against the kubeconfig that contains it.
        let origin = process.absolute_path(&stanza.origin);
        posix::path::normalise(posix::path::parent(&origin), name)
    };
    let bytes = process.files().read(&path);
    bytes.map(Some).map_err(|error| format!("open {name}: {}", crate::files::go_error(error)))
}

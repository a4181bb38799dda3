//! `curl` for the members' client URLs (`/v2/...`, `/version`, `/health` and so on), with the
//! messages and exit codes of curl 7.88.
//!
//! Left out: TLS handshake details in `-v`, forms, cookies, proxies, ranges, URL globbing and the
//! progress meter.

mod options;
mod output;
mod tls;

use std::cell::{Cell, RefCell};

use bytes::Bytes;
use posix::{CallResult, Exit, FailureKind, Note, Process, ToolResult};
use prost::Message;
use proto::Metadata;
use proto::http::{Header, METHOD, Request, Response, header};

use crate::client_log::{ClientLog, LoggedCall};
use crate::network::connect::{is_port_open, with_timeout};
use crate::network::internet;
use crate::network::url::{Syntax, Url, UrlError};
use options::{Options, UNSUPPORTED_MESSAGE};
use output::Progress;

/// A failed transfer: curl's exit code and message.
struct Failure(i32, String);

/// Maximum number of redirects that `-L` follows.
const REDIRECTS_MAX: u64 = 50;
/// The longest pause between two attempts, which starts at a second and doubles.
const RETRY_PAUSE_US_MAX: u64 = 600_000_000;

const VERSION: &str = "curl 7.88.1 (x86_64-pc-linux-gnu) libcurl/7.88.1 OpenSSL/3.0.19\n\
                       Release-Date: 2023-02-20\nProtocols: http https\n";

fn parse_url(text: &str) -> Result<Url, Failure> {
    match Url::parse(text, Syntax::Curl) {
        Ok(url) if !url.target.contains([' ', '\t', '\n']) => Ok(url),
        Err(UrlError::Scheme(scheme)) => Err(unsupported_scheme_error(scheme)),
        _ => Err(Failure(3, "URL using bad/illegal format or missing URL".into())),
    }
}

pub(super) async fn curl(process: Process) -> ToolResult {
    const HINT: &str = "curl: try 'curl --help' or 'curl --manual' for more information\n";
    let options = match Options::parse(&process).await {
        Ok(options) if options.version => return process.print(VERSION).await.map(|()| 0),
        Ok(options) if options.urls.is_empty() => {
            process.eprint(HINT).await?;
            return Ok(2);
        }
        Ok(options) => options,
        Err(error) => {
            process.eprint(format!("curl: {error}\n{HINT}")).await?;
            return Ok(2);
        }
    };
    let mut status = 0;
    for (number, url) in options.urls.iter().enumerate() {
        let output = match options.outputs.get(number) {
            Some(Some(name)) => Some(name.as_str()),
            None if !options.remote_name_all => None,
            _ => Some(remote_name(url)),
        };
        let transfer = Transfer {
            process: &process,
            options: &options,
            output: output.filter(|name| *name != "-"),
            has_written: Cell::new(false),
            progress: RefCell::default(),
        };
        status = transfer.run_with_retries(url).await?;
    }
    Ok(status)
}

/// The last part of a URL's path; empty if there is none.
fn remote_name(url: &str) -> &str {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let path = rest.split(['?', '#']).next().unwrap_or_default();
    path.rsplit_once('/').map_or("", |(_, name)| name)
}

/// The download of one URL.
struct Transfer<'a> {
    process: &'a Process,
    options: &'a Options,
    /// The output file; `None` for standard output.
    output: Option<&'a str>,
    /// This attempt has already replaced the output file.
    has_written: Cell<bool>,
    progress: RefCell<Progress>,
}

type Outcome<T> = Result<Result<T, Failure>, Exit>;

impl Transfer<'_> {
    /// Runs the transfer as often as `--retry` allows, and returns the exit status.
    async fn run_with_retries(&self, url: &str) -> ToolResult {
        let Transfer { process, options, .. } = self;
        let retry = &self.options.retry;
        let first_us = process.kernel.now_us();
        let mut left = retry.count;
        let mut pause_us = 1_000_000;
        loop {
            let started_us = process.kernel.now_us();
            self.has_written.set(false);
            self.progress.replace(Progress { url: url.into(), started_us, ..Progress::default() });
            let outcome = with_timeout(process, options.max_time_us, self.run(url)).await;
            let Failure(code, text) = match outcome.transpose()? {
                Some(outcome) => outcome.err().unwrap_or(Failure(0, String::new())),
                None => {
                    let ms = options.max_time_us.unwrap_or(0) / 1_000;
                    let text = format!(
                        "Operation timed out after {ms} milliseconds with 0 bytes received"
                    );
                    Failure(28, text)
                }
            };
            self.note_outcome(code, &text);
            // `-s` does not hide the lab's own refusal, which a real machine would not have.
            let is_refusal = text.contains(UNSUPPORTED_MESSAGE);
            if code != 0 && (!options.silent || options.show_error || is_refusal) {
                process.eprint(format!("curl: ({code}) {text}\n")).await?;
            }
            let problem = match (code, self.progress.borrow().status) {
                _ if is_refusal => None,
                (6 | 28, _) => Some(": timeout"),
                (7, _) if retry.if_refused => Some(": connection refused"),
                (0 | 22, 408 | 429 | 500 | 502..=504) => Some(": HTTP error"),
                (1.., _) if retry.on_all_errors => Some("(retrying all errors)"),
                _ => None,
            };
            let is_late =
                retry.max_time_us.is_some_and(|us| process.kernel.now_us() - first_us >= us);
            let Some(problem) = problem.filter(|_| left > 0 && !is_late) else {
                self.write_out(code, &text).await?;
                return Ok(code);
            };
            let wait_us = retry.delay_us.unwrap_or(pause_us);
            if !options.silent {
                let seconds = wait_us / 1_000_000;
                let text = format!("Will retry in {seconds} seconds. {left} retries left.");
                process.eprint(format!("Warning: Problem {problem}. {text}\n")).await?;
            }
            process.kernel.sleep_us(wait_us).await;
            (left, pause_us) = (left - 1, RETRY_PAUSE_US_MAX.min(pause_us * 2));
        }
    }

    fn note_request(&self, url: &Url) {
        let Options { ca, cert, key, insecure, .. } = self.options;
        let scheme = if url.is_secure { "https" } else { "http" };
        let data = self.options.data.as_deref().unwrap_or_default();
        let settings = [
            ("data", &*String::from_utf8_lossy(&data[..data.len().min(300)])),
            ("url", &*format!("{scheme}://{}:{}", url.host, url.port)),
            ("cacert", ca),
            ("cert", cert),
            ("key", key),
            ("insecure", if *insecure { "true" } else { "" }),
        ];
        self.process.note_invocation("", &settings, std::slice::from_ref(&url.target));
    }

    fn note_outcome(&self, code: i32, text: &str) {
        let kind = match code {
            0 => None,
            6 | 7 | 28 | 35 | 52 | 56 | 60 => Some(FailureKind::Connection),
            22 => Some(FailureKind::Answer),
            58 | 77 => Some(FailureKind::File),
            _ => Some(FailureKind::Other),
        };
        let progress = self.progress.borrow();
        self.process.note(Note::Answered(progress.status, progress.error.clone()));
        kind.into_iter()
            .for_each(|kind| self.process.note_failure(kind, &format!("curl: ({code}) {text}")));
    }

    async fn run(&self, url: &str) -> Outcome<()> {
        if self.output == Some("") {
            return Ok(Err(Failure(23, "Failed writing received data to disk/application".into())));
        }
        let redirects_max = self.options.redirects_max.unwrap_or(REDIRECTS_MAX);
        let mut text = url.to_string();
        for redirects in 0..=redirects_max {
            let url = match parse_url(&text) {
                Ok(url) if url.is_secure || !self.options.https_only => url,
                Ok(_) => return Ok(Err(unsupported_scheme_error("http"))),
                Err(failure) => return Ok(Err(failure)),
            };
            self.progress.borrow_mut().begin(url.text(), redirects);
            self.note_request(&url);
            let request = self.build_request(&url);
            // These responses stream until the client disconnects.
            let is_watch = request.target.starts_with("/v3") && request.target.ends_with("/watch");
            let streams = is_watch || request.target.contains("stream=true");
            let response = match self.round_trip(&url, &request, streams).await? {
                Ok(response) => response,
                Err(failure) => return Ok(Err(failure)),
            };
            self.progress.borrow_mut().record(&response);
            if !streams {
                self.print_head(&response).await?;
            }
            let place = header(&response.headers, "Location");
            match place.filter(|_| self.options.follow && (300..400).contains(&response.status)) {
                Some(path) if path.starts_with('/') => {
                    text = Url { target: path.into(), ..url }.text()
                }
                Some(place) => text = place.into(),
                None => return self.finish(&response, streams).await,
            }
        }
        Ok(Err(Failure(47, format!("Maximum ({redirects_max}) redirects followed"))))
    }

    /// The IP address that `--resolve` or the machine has for the URL's host. `None` if the host is
    /// on the internet.
    fn resolve_host(&self, url: &Url) -> Result<Option<String>, Failure> {
        for entry in &self.options.resolve {
            let [host, port, address] = entry.splitn(3, ':').collect::<Vec<_>>()[..] else {
                return Err(Failure(49, format!("Couldn't parse CURLOPT_RESOLVE entry '{entry}'")));
            };
            if (host == "*" || host.eq_ignore_ascii_case(&url.host)) && port.parse() == Ok(url.port)
            {
                return Ok(address.split(',').next().map(String::from));
            }
        }
        if internet::is_public_host(self.process, &url.host) {
            return Ok(None);
        }
        let unknown = || Failure(6, format!("Could not resolve host: {}", url.host));
        self.process.kernel.resolve(&url.host).map(Some).ok_or_else(unknown)
    }

    /// Connects and sends one request.
    async fn round_trip(&self, url: &Url, request: &Request, streams: bool) -> Outcome<Response> {
        let Transfer { process, options, .. } = self;
        let ip = match self.resolve_host(url) {
            Ok(Some(ip)) => ip,
            Ok(None) => {
                self.print_request(url, request).await?;
                let response = internet::handle_get(&url.host, &request.target);
                return Ok(
                    response.ok_or_else(|| Failure(6, internet::not_served_error(&url.text())))
                );
            }
            Err(failure) => return Ok(Err(failure)),
        };
        let address = format!("{ip}:{}", url.port);
        self.progress.borrow_mut().remote_ip = ip;
        self.print_request(url, request).await?;
        let connected = match (url.is_secure, options.connect_timeout_us) {
            (true, us) => {
                let session = tls::establish_session(process, options, &url.host, &address);
                with_timeout(process, us, session).await.map(|session| session.map(Some))
            }
            (false, Some(us)) => is_port_open(process, &address, us).await.map(|_| Ok(None)),
            (false, None) => Some(Ok(None)),
        };
        let metadata = match connected {
            Some(Ok(tls_session)) => Metadata { tls_session, ..Metadata::default() },
            Some(Err(failure)) => return Ok(Err(failure)),
            None => {
                let Url { host, port, .. } = url;
                let ms = options.connect_timeout_us.unwrap_or(0) / 1_000;
                let text = format!(
                    "Failed to connect to {host} port {port} after {ms} ms: Timeout was reached"
                );
                return Ok(Err(Failure(28, text)));
            }
        };
        let message = Bytes::from(request.encode_to_vec());
        let logged = request.target.starts_with("/v2/").then(|| {
            let log = process.kernel.extensions().get_or_default::<ClientLog>();
            log.add_call(LoggedCall {
                time_us: process.kernel.now_us(),
                address: address.clone(),
                method: METHOD,
                user: None,
                is_tls: url.is_secure,
                request: message.clone(),
                response: None,
                is_routine: false,
            })
        });

        let outcome = if streams {
            self.stream_response(url, &address, metadata, message).await
        } else {
            self.call(url, &address, metadata, message).await
        };
        if let (Some(logged), Ok(Ok(response))) = (logged, &outcome) {
            logged.borrow_mut().set_response(Ok(&response.encode_to_vec().into()));
        }
        outcome
    }

    fn build_request(&self, url: &Url) -> Request {
        let options = self.options;
        let mut target = url.target.clone();
        let mut body = options.data.clone();
        if options.data_in_query
            && let Some(data) = body.take()
        {
            target.push(if target.contains('?') { '&' } else { '?' });
            target.push_str(&String::from_utf8_lossy(&data));
        }
        let default_method = match (options.head, &body) {
            (true, _) => "HEAD",
            (_, Some(_)) => "POST",
            _ => "GET",
        };
        let method = options.method.clone().unwrap_or_else(|| default_method.to_string());
        let mut headers = vec![Header::new("Host", url.authority())];
        if let Some(user) = options.user.as_ref().or(url.user.as_ref()) {
            let user = golang::base64::encode_padded(user.as_bytes());
            headers.push(Header::new("Authorization", format!("Basic {user}")));
        }
        let own =
            |name: &str| options.headers.iter().any(|(own, _)| own.eq_ignore_ascii_case(name));
        for (name, value) in [("User-Agent", "curl/7.88.1"), ("Accept", "*/*")] {
            if !own(name) {
                headers.push(Header::new(name, value));
            }
        }
        for (name, value) in &options.headers {
            headers.push(Header::new(name, value.as_str()));
        }
        if let Some(body) = &body {
            headers.push(Header::new("Content-Length", body.len().to_string()));
            if !own("Content-Type") {
                headers.push(Header::new("Content-Type", "application/x-www-form-urlencoded"));
            }
        }
        Request { method, target, headers, body: body.unwrap_or_default().into() }
    }

    async fn call(
        &self,
        url: &Url,
        address: &str,
        metadata: Metadata,
        message: Bytes,
    ) -> Outcome<Response> {
        let kernel = &self.process.kernel;
        Ok(match kernel.call(address, METHOD, metadata, message).await {
            CallResult::Reply(Ok(bytes)) => {
                Response::decode(bytes).map_err(|_| empty_reply_error())
            }
            other => Err(connection_error(url, &other)),
        })
    }

    /// Prints a streamed response: the headers, then each chunk as it arrives.
    async fn stream_response(
        &self,
        url: &Url,
        address: &str,
        metadata: Metadata,
        message: Bytes,
    ) -> Outcome<Response> {
        let stream = self.process.kernel.open_stream(address, METHOD, metadata);
        stream.send(message);
        let head = match stream.next().await {
            Ok(bytes) => Response::decode(bytes),
            Err(end) => return Ok(Err(connection_error(url, &end))),
        };
        let Ok(mut head) = head else { return Ok(Err(empty_reply_error())) };
        self.print_head(&head).await?;
        self.write(&std::mem::take(&mut head.body)).await?;
        loop {
            match stream.next().await {
                Ok(piece) => self.write(&piece).await?,
                Err(CallResult::Reply(_)) => return Ok(Ok(head)),
                Err(_) => {
                    let text = "transfer closed with outstanding read data remaining";
                    return Ok(Err(Failure(18, text.into())));
                }
            }
        }
    }

    async fn finish(&self, response: &Response, streamed: bool) -> Outcome<()> {
        let options = self.options;
        let failed = (options.fail || options.fail_with_body) && response.status >= 400;
        if !(streamed || options.head || failed && options.fail) {
            self.write(&response.body).await?;
        }
        if failed {
            let text = format!("The requested URL returned error: {}", response.status);
            return Ok(Err(Failure(22, text)));
        }
        Ok(Ok(()))
    }
}

fn unsupported_scheme_error(scheme: &str) -> Failure {
    Failure(1, format!("Protocol \"{scheme}\" not supported or disabled in libcurl"))
}

fn empty_reply_error() -> Failure {
    Failure(52, "Empty reply from server".into())
}

fn connection_error(url: &Url, end: &CallResult) -> Failure {
    match end {
        CallResult::Refused => {
            let host = &url.host;
            let port = url.port;
            let text = format!(
                "Failed to connect to {host} port {port} after 0 ms: Couldn't connect to server"
            );
            Failure(7, text)
        }
        // A server that replies with a gRPC status does not speak HTTP.
        _ => empty_reply_error(),
    }
}

/// The HTTP reason phrase.
pub(super) fn reason_phrase(status: u32) -> &'static str {
    match status {
        200 => "OK",
        201 => "Created",
        204 => "No Content",
        301 => "Moved Permanently",
        302 => "Found",
        307 => "Temporary Redirect",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        408 => "Request Timeout",
        409 => "Conflict",
        410 => "Gone",
        412 => "Precondition Failed",
        415 => "Unsupported Media Type",
        429 => "Too Many Requests",
        500 => "Internal Server Error",
        501 => "Not Implemented",
        503 => "Service Unavailable",
        504 => "Gateway Timeout",
        _ => "",
    }
}

//! The HTTP server of the page and of `etcd-lab ctl`, and the guards that keep everyone else out.
//!
//! Every request must name this server in `Host`, which defeats DNS rebinding, and may not come from
//! another origin. Requests below `/lab/` also need the token, which other users of this computer
//! do not know. The page gets it in the URL's fragment, so the files that it loads hold no secret.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::task::{Context, Poll};

use bytes::Bytes;
use cluster::OwnerCommand;
use frame::ToLab;
use http::{HeaderName, HeaderValue, Method, Request, Response, StatusCode, header};
use http_body_util::{BodyExt as _, Either, Limited};
use hyper::body::{Frame, Incoming};
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use lab::SessionOptions;
use site::{FileLookup, Pages};
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use transport::front::Body;

use crate::commands;
use crate::driver::Handle;
use crate::page::Page;

/// Takes a command's words, each ended by a zero byte, or its whole line.
pub(crate) const COMMAND_PATH: &str = "/lab/command";
/// Precedes the token in the page's URL.
pub(crate) const TOKEN_MARK: &str = "/#token=";
/// Below this path is the ordinary page, which runs a cluster of its own.
const STANDALONE: &str = "/standalone";
/// The largest request, which is an upload to the terminal.
const BODY_BYTES_MAX: usize = 256 << 20;
/// A page that leaves this many rounds of messages unread is detached.
const UNREAD_ROUNDS_MAX: usize = 1024;
const NO_PAGE: &str = "This etcd-lab was built without the page. Start it with --page DIR.";

type HttpResponse = Response<Either<Body, StreamBody>>;

pub(crate) struct ControlServer {
    port: u16,
    token: String,
    /// A path that leads to the page's URL, only once.
    ticket: String,
    is_ticket_used: AtomicBool,
    pages: Option<AttachedPages>,
    driver: Handle,
    last_page: AtomicU64,
}

impl ControlServer {
    pub(crate) fn new(
        port: u16,
        session: &SessionOptions,
        pages: Option<Arc<dyn Pages>>,
        driver: Handle,
    ) -> ControlServer {
        let random = transport::os::random_u64;
        // The seed is left out: it would reveal the members' tokens.
        let query = format!("members={}&amp;profile={}", session.members, session.profile);
        let pages = pages.map(|files| AttachedPages { files, query });
        let token = format!("{:016x}{:016x}", random(), random());
        let ticket = format!("/open/{:016x}{:016x}", random(), random());
        ControlServer {
            port,
            token,
            ticket,
            is_ticket_used: AtomicBool::new(false),
            pages,
            driver,
            last_page: AtomicU64::new(0),
        }
    }

    pub(crate) fn url(&self) -> String {
        format!("http://127.0.0.1:{}{TOKEN_MARK}{}", self.port, self.token)
    }

    pub(crate) fn ticket_url(&self) -> String {
        format!("http://127.0.0.1:{}{}", self.port, self.ticket)
    }

    pub(crate) async fn serve(self, listener: TcpListener) {
        let control = Arc::new(self);
        loop {
            let (stream, _) = crate::ports::accept(&listener).await;
            let control = control.clone();
            let service = hyper::service::service_fn(move |request| {
                let control = control.clone();
                async move { Ok::<_, Infallible>(with_security_headers(control.handle(request).await)) }
            });
            // With a timer, hyper closes a connection that sends no request for 30 seconds.
            let mut builder = http1::Builder::new();
            builder.timer(TokioTimer::new());
            tokio::spawn(builder.serve_connection(TokioIo::new(stream), service));
        }
    }

    async fn handle(&self, request: Request<Incoming>) -> HttpResponse {
        if let Some(why) = self.rejection_reason(&request) {
            return text_response(StatusCode::FORBIDDEN, why);
        }
        let path = request.uri().path().to_string();
        if path == self.ticket && !self.is_ticket_used.swap(true, Ordering::Relaxed) {
            let mut response = text_response(StatusCode::SEE_OTHER, "");
            response
                .headers_mut()
                .extend(HeaderValue::try_from(self.url()).map(|url| (header::LOCATION, url)));
            return response;
        } else if !path.starts_with("/lab/") {
            return self.serve_file(&request);
        } else if !self.has_token(&request) {
            return text_response(StatusCode::UNAUTHORIZED, "the token is missing or wrong");
        } else if request.method() != Method::POST {
            return text_response(StatusCode::METHOD_NOT_ALLOWED, "use POST");
        }
        let Ok(body) = Limited::new(request.into_body(), BODY_BYTES_MAX).collect().await else {
            return text_response(
                StatusCode::PAYLOAD_TOO_LARGE,
                "the request is too large or incomplete",
            );
        };
        match (path.as_str(), path.strip_prefix("/lab/send/").map(str::parse)) {
            (COMMAND_PATH, _) => self.run_command(&body.to_bytes()).await,
            ("/lab/attach", _) => self.attach_page(),
            (_, Some(Ok(id))) => match decode_messages(&body.to_bytes()) {
                Some(messages) => {
                    self.driver.post(move |driver| {
                        messages.into_iter().for_each(|it| driver.handle_page_message(id, it))
                    });
                    text_response(StatusCode::OK, "")
                }
                None => text_response(StatusCode::BAD_REQUEST, "the page is from another version"),
            },
            _ => text_response(StatusCode::NOT_FOUND, "no such request"),
        }
    }

    /// Why the request cannot be from this server's page or from `ctl`.
    fn rejection_reason(&self, request: &Request<Incoming>) -> Option<&'static str> {
        let mut hosts = request.headers().get_all(header::HOST).iter();
        let host = hosts.next().filter(|_| hosts.next().is_none());
        let host = host.and_then(|host| host.to_str().ok()).unwrap_or_default();
        let (name, port) = host.rsplit_once(':').unwrap_or((host, "80"));
        if !["127.0.0.1", "localhost"].contains(&name) || port != self.port.to_string() {
            return Some("the Host header does not name this lab");
        }
        let mut origins = request.headers().get_all(header::ORIGIN).iter();
        let is_foreign = origins.any(|origin| *origin != format!("http://{host}"));
        is_foreign.then_some("requests from other origins are not allowed")
    }

    fn has_token(&self, request: &Request<Incoming>) -> bool {
        let given = request.headers().get(header::AUTHORIZATION).map(HeaderValue::as_bytes);
        // Comparing hashes keeps the time of the comparison from revealing the token.
        let hash = site::names::sha256;
        given.and_then(|it| it.strip_prefix(b"Bearer ")).map(hash)
            == Some(hash(self.token.as_bytes()))
    }

    fn serve_file(&self, request: &Request<Incoming>) -> HttpResponse {
        let Some(attached) = &self.pages else {
            return text_response(StatusCode::NOT_FOUND, NO_PAGE);
        };
        let path = request.uri().path();
        // The manual's examples and links need a lab of their own.
        if path.starts_with("/manual")
            && let Ok(target) = format!("{STANDALONE}{path}").try_into()
        {
            let mut response = text_response(StatusCode::FOUND, "");
            response.headers_mut().insert(header::LOCATION, target);
            return response;
        }
        let (pages, path): (&dyn Pages, _) = match path.strip_prefix(STANDALONE) {
            Some(rest) if rest.starts_with('/') => (&*attached.files, rest),
            _ => (attached, path),
        };
        let header = |name: &str| {
            let value = request.headers().get(name).and_then(|value| value.to_str().ok());
            value.unwrap_or_default().to_string()
        };
        let file = site::server::respond(pages, request.method().as_str(), path, header);
        let mut response =
            Response::new(Either::Left(Body::from_bytes(file.body.into_owned().into())));
        *response.status_mut() = StatusCode::from_u16(file.status).unwrap_or_default();
        if request.uri().path().starts_with(STANDALONE) {
            response
                .headers_mut()
                .insert(header::X_FRAME_OPTIONS, HeaderValue::from_static("SAMEORIGIN"));
        }
        for (name, value) in file.headers {
            if let (Ok(name), Ok(value)) = (HeaderName::try_from(name), value.try_into()) {
                response.headers_mut().insert(name, value);
            }
        }
        response
    }

    async fn run_command(&self, body: &[u8]) -> HttpResponse {
        let text = String::from_utf8_lossy(body);
        let words =
            crate::ctl::command_words(text.split_terminator('\0').map(String::from).collect());
        match commands::run(&self.driver, OwnerCommand::Words(words)).await {
            Ok(output) => text_response(StatusCode::OK, output.trim_end()),
            Err(error) => text_response(StatusCode::UNPROCESSABLE_ENTITY, &error),
        }
    }

    /// Opens the stream of messages to a page, which replaces any earlier one.
    fn attach_page(&self) -> HttpResponse {
        let id = self.last_page.fetch_add(1, Ordering::Relaxed) + 1;
        let (stream, receiver) = mpsc::channel(UNREAD_ROUNDS_MAX);
        self.driver.post(move |driver| driver.attach_page(Page::new(id, stream)));
        let mut response = Response::new(Either::Right(StreamBody(receiver)));
        let headers = response.headers_mut();
        headers.insert("lab-page", id.into());
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/octet-stream"));
        headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
        response
    }
}

fn text_response(status: StatusCode, text: &str) -> HttpResponse {
    Body::text_response(status, text).map(Either::Left)
}

fn with_security_headers(mut response: HttpResponse) -> HttpResponse {
    for (name, value) in [
        (header::CONTENT_SECURITY_POLICY, site::CSP),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::X_FRAME_OPTIONS, "DENY"),
    ] {
        response.headers_mut().entry(name).or_insert(HeaderValue::from_static(value));
    }
    response
}

/// Decodes messages that each follow their length, in four little-endian bytes.
fn decode_messages(mut body: &[u8]) -> Option<Vec<ToLab>> {
    let mut messages = Vec::new();
    while !body.is_empty() {
        let (length, rest) = body.split_first_chunk()?;
        let (message, rest) = rest.split_at_checked(u32::from_le_bytes(*length) as usize)?;
        messages.push(primitives::decode(message).ok()?);
        body = rest;
    }
    Some(messages)
}

/// The page's files, with an `index.html` that tells `boot.js` to attach.
struct AttachedPages {
    files: Arc<dyn Pages>,
    /// The cluster's options, as the page's URL parameters.
    query: String,
}

impl Pages for AttachedPages {
    fn find(&self, name: &str, accepts: &dyn Fn(&str) -> bool) -> FileLookup {
        let is_index = name == "index.html";
        match self.files.find(name, &|coding| !is_index && accepts(coding)) {
            FileLookup::File { body, .. } if is_index => {
                let root = format!("<html data-attached=\"{}\"", self.query);
                let html = String::from_utf8_lossy(&body).replacen("<html", &root, 1);
                FileLookup::File { coding: None, body: html.into_bytes().into() }
            }
            found => found,
        }
    }
}

/// A response body that lasts as long as its sender.
struct StreamBody(mpsc::Receiver<Bytes>);

impl hyper::body::Body for StreamBody {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        self.0.poll_recv(cx).map(|bytes| bytes.map(|bytes| Ok(Frame::data(bytes))))
    }
}

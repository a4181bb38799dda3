//! A small static file server on loopback.
//!
//! It serves files from [`Pages`] in the best encoding that the client accepts, and sends the
//! page's security policy with every response. Left out: ranges, uploads, TLS, directory listings.
//!
//! It uses threads and hyper's parser, `httparse`, instead of hyper itself. Every build waits for
//! xtask, which depends on this crate and would otherwise have to compile tokio and hyper first.

use std::borrow::Cow;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use crate::directory::DirPages;
use crate::names::{is_hashed_name, short_hash};

/// The Content-Security-Policy of the page; `index.html` repeats it in a meta tag. The hash allows
/// the one inline script of `index.html`.
pub const CSP: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval' \
    'sha256-J/C0GX/XujRGz5Ke3YZEblOhfiEU+86ybMuJ0NEtA1k='; \
    worker-src 'self'; connect-src 'self'; style-src 'self'; img-src 'self' data: blob:; \
    font-src 'self'; manifest-src 'self'; frame-src 'self'; base-uri 'none'; form-action 'none'";

/// The policy of the file with that name. The page itself can reach no other origin; only the worker
/// that fetches a linked course can.
fn policy(name: &str) -> String {
    if name.starts_with("course-worker") {
        CSP.replace("connect-src 'self'", "connect-src 'self' https: http:")
    } else {
        CSP.into()
    }
}

/// The `Server` header, by which a second `serve` recognises the first.
pub(crate) const SERVER_NAME: &str = "etcd-lab";

const IDLE_TIMEOUT: Duration = Duration::from_secs(30);
const HEAD_BYTES_MAX: u64 = 16 * 1024;
const LINGER_TIMEOUT: Duration = Duration::from_secs(1);
const LINGER_BYTES_MAX: u64 = 256 * 1024;
const CONNECTIONS_MAX: usize = 256;

/// Where a server's files come from.
pub trait Pages: Send + Sync + 'static {
    /// The file of that name, in the best of the codings (`br`, `gzip`) that the client accepts.
    fn find(&self, name: &str, accepts: &dyn Fn(&str) -> bool) -> FileLookup;
}

/// The result of a file lookup.
pub enum FileLookup {
    File {
        coding: Option<&'static str>,
        body: Cow<'static, [u8]>,
    },
    /// The file is still being built.
    Pending,
    NotFound,
}

/// A running server. Dropping it stops the accepting thread and frees the port.
pub struct Server {
    addr: SocketAddr,
    stop: Arc<AtomicBool>,
    acceptor: Option<JoinHandle<()>>,
    request_log: Option<RequestLog>,
}

/// Paths in the order of requests.
type RequestLog = Arc<Mutex<Vec<String>>>;

impl Server {
    /// Serves `pages` on `listener` until the value is dropped.
    ///
    /// # Errors
    /// When the listener's address cannot be read.
    pub fn start(listener: TcpListener, pages: impl Pages) -> io::Result<Server> {
        Server::run(listener, Arc::new(pages), None)
    }

    fn run(
        listener: TcpListener,
        pages: Arc<dyn Pages>,
        request_log: Option<RequestLog>,
    ) -> io::Result<Server> {
        let addr = listener.local_addr()?;
        let stop = Arc::new(AtomicBool::new(false));
        let stopping = Arc::clone(&stop);
        let site = Site { pages, request_log: request_log.clone() };
        let acceptor = thread::spawn(move || accept_loop(&listener, &site, &stopping));
        Ok(Server { addr, stop, acceptor: Some(acceptor), request_log })
    }

    /// Serves a directory on a free port of 127.0.0.1 and records the requested paths, for tests.
    ///
    /// # Errors
    /// When no port can be bound.
    pub fn ephemeral(root: PathBuf) -> io::Result<Server> {
        let listener = TcpListener::bind(("127.0.0.1", 0))?;
        Server::run(listener, Arc::new(DirPages::new(root)), Some(RequestLog::default()))
    }

    /// The paths requested from a [`Server::ephemeral`].
    pub fn requested_paths(&self) -> Vec<String> {
        let request_log = self.request_log.as_ref();
        request_log.map_or(Vec::new(), |a| a.lock().unwrap_or_else(PoisonError::into_inner).clone())
    }

    /// Where the server listens.
    pub fn addr(&self) -> SocketAddr {
        self.addr
    }

    /// The address to open, with a trailing slash.
    pub fn url(&self) -> String {
        format!("http://{}/", self.addr)
    }

    /// Blocks for as long as the server runs.
    pub fn wait(mut self) {
        if let Some(acceptor) = self.acceptor.take() {
            let _ = acceptor.join();
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        // The acceptor sleeps in accept(); one connection wakes it to see the flag.
        let _ = TcpStream::connect(self.addr);
        if let Some(acceptor) = self.acceptor.take() {
            let _ = acceptor.join();
        }
    }
}

/// State shared by all connections.
#[derive(Clone)]
struct Site {
    pages: Arc<dyn Pages>,
    request_log: Option<RequestLog>,
}

fn accept_loop(listener: &TcpListener, site: &Site, stop: &Arc<AtomicBool>) {
    let open = Arc::new(AtomicUsize::new(0));
    for stream in listener.incoming() {
        if stop.load(Ordering::Relaxed) {
            return;
        }
        let Ok(stream) = stream else { continue };
        if open.fetch_add(1, Ordering::Relaxed) >= CONNECTIONS_MAX {
            open.fetch_sub(1, Ordering::Relaxed);
            continue;
        }
        let site = site.clone();
        let open = Arc::clone(&open);
        thread::spawn(move || {
            // A client disconnect is not a server error.
            let _ = serve_connection(&stream, &site);
            open.fetch_sub(1, Ordering::Relaxed);
        });
    }
}

/// Answers requests on one connection until either side closes it.
fn serve_connection(stream: &TcpStream, site: &Site) -> io::Result<()> {
    stream.set_read_timeout(Some(IDLE_TIMEOUT))?;
    stream.set_nodelay(true)?;
    let mut reader = BufReader::new(stream);
    loop {
        let (answer, head_only, close) = match read_request(&mut reader)? {
            ParsedHead::End => return Ok(()),
            ParsedHead::Bad(status) => (FileResponse::from_status(status), false, true),
            ParsedHead::Request(request) => {
                if let Some(request_log) = &site.request_log {
                    request_log
                        .lock()
                        .unwrap_or_else(PoisonError::into_inner)
                        .push(request.path.clone());
                }
                (handle_request(&*site.pages, &request), request.method == "HEAD", request.close)
            }
        };
        answer.write(stream, head_only, close)?;
        if close {
            // Closing with unread bytes would reset the connection before the answer is read.
            stream.shutdown(Shutdown::Write)?;
            stream.set_read_timeout(Some(LINGER_TIMEOUT))?;
            io::copy(&mut reader.take(LINGER_BYTES_MAX), &mut io::sink())?;
            return Ok(());
        }
    }
}

#[derive(Debug, PartialEq)]
enum ParsedHead {
    /// The client closed the connection between two requests.
    End,
    Bad(u16),
    Request(Request),
}

#[derive(Debug, Default, PartialEq)]
struct Request {
    method: String,
    /// The path as sent, without query and fragment.
    path: String,
    accept_encoding: String,
    if_none_match: String,
    close: bool,
    is_for_other_host: bool,
}

fn read_request(reader: &mut impl BufRead) -> io::Result<ParsedHead> {
    let mut head = reader.take(HEAD_BYTES_MAX);
    let mut bytes = Vec::new();
    let mut lines = 0;
    while !bytes.ends_with(b"\n\r\n") && !bytes.ends_with(b"\n\n") {
        if head.read_until(b'\n', &mut bytes)? == 0 {
            let status = if head.limit() == 0 { 431 } else { 400 };
            return Ok(if bytes.is_empty() { ParsedHead::End } else { ParsedHead::Bad(status) });
        }
        lines += 1;
        // A client that does not speak HTTP may never send an empty line.
        if lines == 1 && httparse::Request::new(&mut []).parse(&bytes).is_err() {
            break;
        }
    }
    Ok(parse_request(&bytes, lines).map_or(ParsedHead::Bad(400), ParsedHead::Request))
}

fn parse_request(bytes: &[u8], lines: usize) -> Option<Request> {
    let mut headers = vec![httparse::EMPTY_HEADER; lines];
    let mut head = httparse::Request::new(&mut headers);
    head.parse(bytes).ok().filter(httparse::Status::is_complete)?;
    let (authority, target) = match head.path?.strip_prefix("http://") {
        Some(rest) => {
            rest.find('/').map_or((Some(rest), "/"), |at| (Some(&rest[..at]), &rest[at..]))
        }
        None => (None, head.path?),
    };
    let path = target.split(['?', '#']).next().filter(|path| path.starts_with('/'))?.into();
    let method = head.method?.into();
    let is_http_1_0 = head.version? == 0;
    let mut request = Request { method, path, close: is_http_1_0, ..Request::default() };
    request.is_for_other_host = authority.is_some_and(|host| !is_loopback(host));
    let mut hosts = 0;
    for header in head.headers.iter() {
        // Values may hold any byte above 127, as in the cookie of another program on this host.
        let value = &*String::from_utf8_lossy(header.value);
        match header.name.to_ascii_lowercase().as_str() {
            "host" => {
                hosts += 1;
                request.is_for_other_host |= !is_loopback(value);
            }
            "accept-encoding" => request.accept_encoding = value.to_owned(),
            "if-none-match" => request.if_none_match = value.to_owned(),
            "connection" if has_token(value, "close") => request.close = true,
            "connection" if has_token(value, "keep-alive") => request.close = false,
            // Bodies are not read, so the connection cannot carry a further request.
            "transfer-encoding" => request.close = true,
            "content-length" if value != "0" => request.close = true,
            _ => {}
        }
    }
    (hosts == 1 || is_http_1_0).then_some(request)
}

/// Any port will do, because a tunnel may forward another one.
fn is_loopback(host: &str) -> bool {
    let name =
        host.trim_end_matches(|c: char| c.is_ascii_digit()).strip_suffix(':').unwrap_or(host);
    ["127.0.0.1", "localhost", "[::1]"].iter().any(|known| name.eq_ignore_ascii_case(known))
}

fn has_token(list: &str, token: &str) -> bool {
    list.split(',').any(|item| item.trim().eq_ignore_ascii_case(token))
}

/// The response to a request for a file, for a server that has its own HTTP. `header` looks up a
/// request header by its lower-case name.
pub fn respond(
    pages: &dyn Pages,
    method: &str,
    path: &str,
    header: impl Fn(&str) -> String,
) -> FileResponse {
    let accept_encoding = header("accept-encoding");
    let if_none_match = header("if-none-match");
    let method = method.into();
    let path = path.into();
    handle_request(
        pages,
        &Request { method, path, accept_encoding, if_none_match, ..Request::default() },
    )
}

fn handle_request(pages: &dyn Pages, request: &Request) -> FileResponse {
    // Otherwise a page whose name resolves to this computer could read the files (DNS rebinding).
    if request.is_for_other_host {
        return FileResponse::from_status(403);
    }
    if request.method != "GET" && request.method != "HEAD" {
        let mut answer = FileResponse::from_status(405);
        answer.headers.push(("Allow", "GET, HEAD".into()));
        return answer;
    }
    let Some(name) = file_name(&request.path) else { return FileResponse::from_status(400) };
    let accepts = |coding: &str| accepts_encoding(&request.accept_encoding, coding);
    let (coding, body) = match pages.find(&name, &accepts) {
        FileLookup::File { coding, body } => (coding, body),
        FileLookup::Pending => return FileResponse::from_status(503),
        FileLookup::NotFound
            if matches!(
                pages.find(&format!("{name}/index.html"), &accepts),
                FileLookup::File { .. }
            ) =>
        {
            let mut answer = FileResponse::from_status(302);
            let dir = name.rsplit('/').next().unwrap_or_default();
            answer.headers.push(("Location", format!("./{dir}/")));
            return answer;
        }
        FileLookup::NotFound => return FileResponse::from_status(404),
    };
    let etag = format!("\"{}{}\"", short_hash(&body), coding.unwrap_or_default());
    // If-None-Match uses the weak comparison (RFC 9110, section 13.1.2).
    let mut tags = request.if_none_match.split(',').map(str::trim);
    let fresh = tags.any(|tag| tag == "*" || tag.strip_prefix("W/").unwrap_or(tag) == etag);
    let mut answer = FileResponse { status: 200, headers: Vec::new(), body };
    answer.headers.push(("Content-Type", mime_type(&name).into()));
    answer.headers.push(("Content-Security-Policy", policy(&name)));
    if let Some(coding) = coding {
        answer.headers.push(("Content-Encoding", coding.into()));
    }
    answer.headers.push(("Vary", "Accept-Encoding".into()));
    answer.headers.push(("ETag", etag));
    let hashed = is_hashed_name(&name);
    let cache = if hashed { "public, max-age=31536000, immutable" } else { "no-cache" };
    answer.headers.push(("Cache-Control", cache.into()));
    if fresh {
        answer.status = 304;
        answer.body = Cow::default();
    }
    answer
}

/// Turns a request path into a name below the root, or `None` when it is malformed or would leave it.
fn file_name(path: &str) -> Option<String> {
    let decoded = percent_encoding::percent_decode_str(path).decode_utf8().ok()?;
    let inner = decoded.strip_prefix('/')?;
    if inner.is_empty() {
        return Some("index.html".into());
    }
    let ordinary = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
    let sound = inner.split('/').all(|part| !part.starts_with('.') && part.chars().all(ordinary));
    match sound {
        true if inner.ends_with('/') => Some(format!("{inner}index.html")),
        true => Some(inner.to_owned()),
        false => None,
    }
}

/// Whether a list such as `gzip;q=0.5, br` names the coding and does not refuse it.
fn accepts_encoding(list: &str, coding: &str) -> bool {
    list.split(',').any(|item| {
        let mut parts = item.split(';');
        let named = parts.next().unwrap_or("").trim().eq_ignore_ascii_case(coding);
        let refused = parts
            .filter_map(|p| p.trim().strip_prefix(['q', 'Q'])?.strip_prefix('='))
            .any(|q| q.trim_matches(['0', '.']).is_empty());
        named && !refused
    })
}

fn mime_type(name: &str) -> &'static str {
    match name.rsplit('.').next().unwrap_or("") {
        "html" => "text/html; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "tsv" => "text/tab-separated-values; charset=utf-8",
        "json" | "map" => "application/json",
        "txt" | "md" | "ts" => "text/plain; charset=utf-8",
        "webmanifest" => "application/manifest+json",
        "wasm" => "application/wasm",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "jpg" | "jpeg" => "image/jpeg",
        "gif" => "image/gif",
        "webp" => "image/webp",
        "woff2" => "font/woff2",
        _ => "application/octet-stream",
    }
}

/// A response, without the headers that all responses have.
pub struct FileResponse {
    pub status: u16,
    pub headers: Vec<(&'static str, String)>,
    pub body: Cow<'static, [u8]>,
}

impl FileResponse {
    fn from_status(status: u16) -> FileResponse {
        let headers = vec![
            ("Content-Type", "text/plain; charset=utf-8".into()),
            ("Cache-Control", "no-store".into()),
            ("Content-Security-Policy", CSP.into()),
        ];
        let body = format!("{status} {}\n", reason_phrase(status)).into_bytes();
        FileResponse { status, headers, body: body.into() }
    }

    fn write(&self, mut stream: &TcpStream, head_only: bool, close: bool) -> io::Result<()> {
        let mut head = format!("HTTP/1.1 {} {}\r\n", self.status, reason_phrase(self.status));
        for (name, value) in &self.headers {
            head += &format!("{name}: {value}\r\n");
        }
        head += &format!("Server: {SERVER_NAME}\r\nX-Content-Type-Options: nosniff\r\n");
        if self.status != 304 {
            head += &format!("Content-Length: {}\r\n", self.body.len());
        }
        head += if close { "Connection: close\r\n\r\n" } else { "Connection: keep-alive\r\n\r\n" };
        let mut bytes = head.into_bytes();
        if !head_only {
            bytes.extend_from_slice(&self.body);
        }
        stream.write_all(&bytes)
    }
}

fn reason_phrase(status: u16) -> &'static str {
    match status {
        200 => "OK",
        302 => "Found",
        304 => "Not Modified",
        400 => "Bad Request",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        431 => "Request Header Fields Too Large",
        503 => "Still Being Built",
        _ => "Error",
    }
}

#[cfg(test)]
#[path = "server_tests.rs"]
mod tests;

//! A static host on loopback that a test can upgrade, misconfigure and take off the network.
//!
//! It keeps the site in memory and serves it under [`PATH`]. Unlike the project's own server, it
//! forbids caching by default, so that only the service worker can keep a page working.

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use site::names::{hashed_name, is_hashed_name};
use xtask::workspace::files_below;

/// The directory of the site. The host does not redirect the same path without its last slash.
pub const PATH: &str = "/courses/lab/";

/// The link of a throttled host: 10 Mbit/s.
const BYTE_TIME: Duration = Duration::from_nanos(800);
const LATENCY: Duration = Duration::from_millis(40);
const CHUNK_BYTES: usize = 16_384;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The connection closes without a response.
    Unreachable,
    /// It closes in the middle of the file.
    Cut,
    /// It stays open and silent from there on.
    Stall,
}

/// The host's files and settings.
#[derive(Default)]
pub struct Site {
    pub files: BTreeMap<String, Arc<Vec<u8>>>,
    /// Close every connection without a response.
    pub is_down: bool,
    /// Send the CORS header with each file.
    pub allows_any_origin: bool,
    pub cache_control: &'static str,
    pub wasm_type: &'static str,
    /// The names of the files that were requested, in order.
    pub sent: Vec<String>,
    pub sent_bytes: usize,
    /// The file whose download goes wrong.
    pub fault: Option<(String, Fault)>,
    /// If set, all responses share one slow link, which is busy until then.
    pub link_free_at: Option<Instant>,
    is_gzipped: bool,
}

impl Site {
    /// The name of the file that starts and ends like this.
    ///
    /// # Panics
    /// If there is none.
    pub fn find_file_name(&self, start: &str, end: &str) -> String {
        let mut names = self.files.keys();
        names.find(|name| name.starts_with(start) && name.ends_with(end)).expect(start).clone()
    }

    /// Replaces the site by another release, in which all files but the lessons have new names.
    /// Lessons keep theirs because a binary index refers to them.
    pub fn upgrade(&mut self) {
        let renamed = |old: &String| {
            let (stem, extension) = old.rsplit_once('.')?;
            let source = format!("{}.{extension}", stem.rsplit_once('-')?.0);
            let is_renamed = is_hashed_name(old) && !old.starts_with("lessons/");
            is_renamed.then(|| (old.clone(), hashed_name(&source, old.as_bytes())))
        };
        let names: BTreeMap<String, String> = self.files.keys().filter_map(renamed).collect();
        for (name, mut bytes) in std::mem::take(&mut self.files) {
            if [".html", ".js", ".json", ".css", ".webmanifest"]
                .iter()
                .any(|end| name.ends_with(end))
            {
                let text = String::from_utf8_lossy(&bytes).into_owned();
                let text = names.iter().fold(text, |text, (old, new)| text.replace(old, new));
                bytes = Arc::new(text.into_bytes());
            }
            self.files.insert(names.get(&name).cloned().unwrap_or(name), bytes);
        }
    }
}

/// A running host. Its thread ends with the test process.
pub struct MockHost {
    site: Arc<Mutex<Site>>,
    /// The origin, without a trailing slash.
    pub origin: String,
}

impl MockHost {
    /// Serves a copy of the built page.
    ///
    /// # Panics
    /// If the page cannot be read or no port is free.
    pub fn start(dist: &Path) -> MockHost {
        let mut site =
            Site { cache_control: "no-store", wasm_type: "application/wasm", ..Site::default() };
        for path in files_below(dist).expect("a built page") {
            let name = path.strip_prefix(dist).expect("a file below it").to_string_lossy();
            if !name.ends_with(".br") && !name.ends_with(".gz") {
                site.files.insert(name.into(), Arc::new(std::fs::read(&path).expect("a file")));
            }
        }
        let listener = TcpListener::bind(("127.0.0.1", 0)).expect("a free port");
        let origin = format!("http://{}", listener.local_addr().expect("an address"));
        let site = Arc::new(Mutex::new(site));
        let served = Arc::downgrade(&site);
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let Some(site) = served.upgrade() else { return };
                // Ignore errors: the browser may cancel a request.
                std::thread::spawn(move || drop(respond(&stream, &site)));
            }
        });
        MockHost { site, origin }
    }

    /// Serves the page with gzip and ten minutes of caching, as GitHub Pages does, over a slow link.
    ///
    /// # Panics
    /// If the page has no compressed copies.
    pub fn start_throttled(dist: &Path) -> MockHost {
        let host = MockHost::start(dist);
        let mut site = host.site();
        for (name, bytes) in &mut site.files {
            *bytes = Arc::new(std::fs::read(dist.join(format!("{name}.gz"))).expect(name));
        }
        site.is_gzipped = true;
        site.cache_control = "max-age=600";
        site.link_free_at = Some(Instant::now());
        drop(site);
        host
    }

    /// The address of the page.
    pub fn url(&self) -> String {
        format!("{}{PATH}", self.origin)
    }

    pub fn site(&self) -> MutexGuard<'_, Site> {
        self.site.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn respond(mut stream: &TcpStream, site: &Mutex<Site>) -> io::Result<()> {
    let lines = BufReader::new(stream).lines().map_while(Result::ok);
    let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
    let mut words = head.first().map_or("", String::as_str).split([' ', '?']);
    let method = words.next().unwrap_or("");
    let path = words.next().unwrap_or("");
    let name = match path.strip_prefix(PATH.trim_end_matches('/')) {
        Some("" | "/") => "index.html",
        Some(name) => name.trim_start_matches('/'),
        None => "",
    };
    let lock = || site.lock().unwrap_or_else(PoisonError::into_inner);
    if lock().link_free_at.is_some() {
        std::thread::sleep(LATENCY);
    }
    let mut site = lock();
    if site.is_down {
        return Ok(());
    }
    let Some(body) = site.files.get(name).cloned() else {
        return stream.write_all(b"HTTP/1.0 404 Not Found\r\nContent-Length: 0\r\n\r\n");
    };
    let kind = match name.rsplit('.').next() {
        Some("html") => "text/html",
        Some("js") => "text/javascript",
        Some("css") => "text/css",
        Some("svg") => "image/svg+xml",
        Some("wasm") => site.wasm_type,
        _ => "application/octet-stream",
    };
    let cache_control = site.cache_control;
    let cors = if site.allows_any_origin { "Access-Control-Allow-Origin: *\r\n" } else { "" };
    site.sent.extend((method == "GET").then(|| name.to_owned()));
    let encoding = if site.is_gzipped { "Content-Encoding: gzip\r\n" } else { "" };
    let length = body.len();
    let fault = site.fault.as_ref().filter(|it| it.0 == name).map(|it| it.1);
    let end = match fault {
        Some(Fault::Unreachable) => return Ok(()),
        Some(Fault::Cut | Fault::Stall) => length / 2,
        None => length,
    };
    drop(site);
    let head = format!(
        "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Type: {kind}\r\n\
         {cors}{encoding}Cache-Control: {cache_control}\r\nContent-Length: {length}\r\n\r\n"
    );
    stream.write_all(head.as_bytes())?;
    for chunk in body[..end].chunks(CHUNK_BYTES).filter(|_| method == "GET") {
        let due = lock().link_free_at.as_mut().map(|free_at| {
            // A thread that has woken late may catch up.
            let start =
                Instant::now().checked_sub(LATENCY / 4).map_or(*free_at, |it| it.max(*free_at));
            *free_at = start + BYTE_TIME * chunk.len() as u32;
            *free_at
        });
        if let Some(due) = due {
            std::thread::sleep(due.saturating_duration_since(Instant::now()));
        }
        stream.write_all(chunk)?;
        lock().sent_bytes += chunk.len();
    }
    if fault == Some(Fault::Stall) {
        // Returns when the browser closes the connection.
        io::copy(&mut stream, &mut io::sink())?;
    }
    Ok(())
}

//! `etcd-lab serve`: the page that lies in this program, on loopback and in the browser.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::Read;

use flate2::read::GzDecoder;
use site::listen::{DEFAULT_PORT, listen, open_browser};
use site::{Found, Pages, Server};

/// Empty where the program was built in a checkout (see `build.rs`).
static PACKED: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/page.packed"));

/// What `serve` was asked for.
#[derive(Debug, PartialEq, Eq)]
struct Options {
    port: u16,
    open: bool,
}

/// The page's files, compressed.
struct Packed(BTreeMap<&'static str, &'static [u8]>);

impl Pages for Packed {
    fn find(&self, name: &str, accepts: &dyn Fn(&str) -> bool) -> Found {
        let Some(content) = self.0.get(name) else { return Found::Nothing };
        if accepts("gzip") {
            return Found::File { coding: Some("gzip"), body: Cow::Borrowed(content) };
        }
        let mut body = Vec::new();
        match GzDecoder::new(*content).read_to_end(&mut body) {
            Ok(_) => Found::File { coding: None, body: body.into() },
            Err(_) => Found::Nothing,
        }
    }
}

/// Whether this program has a page to serve.
pub(crate) fn has_page() -> bool {
    !PACKED.is_empty()
}

pub(crate) fn run(words: &[String]) -> Result<u8, String> {
    let options = options(words)?;
    let Some(files) = site::packed::unpack(PACKED) else {
        eprintln!(
            "etcd-lab serve: this program was built in a checkout, without the page.\n\
             There `cargo xtask serve` builds the page and serves it."
        );
        return Ok(1);
    };
    let server = listen(options.port).and_then(|listener| {
        Server::start(listener, Packed(files)).map_err(|error| format!("cannot serve: {error}"))
    });
    let server = match server {
        Ok(server) => server,
        Err(text) => {
            eprintln!("etcd-lab serve: {text}");
            return Ok(1);
        }
    };
    let url = server.url();
    println!("The lab runs at {url}   (Ctrl-C ends it)");
    if options.open {
        open_browser(&url);
    }
    server.wait();
    Ok(0)
}

fn options(words: &[String]) -> Result<Options, String> {
    let mut options = Options { port: DEFAULT_PORT, open: true };
    let mut words = words.iter().map(String::as_str);
    while let Some(word) = words.next() {
        let port = match word {
            "--no-open" => {
                options.open = false;
                continue;
            }
            "--port" => words.next().ok_or("--port needs a number")?,
            _ => word
                .strip_prefix("--port=")
                .ok_or_else(|| format!("serve takes --port N and --no-open, not '{word}'"))?,
        };
        options.port = port
            .parse()
            .map_err(|_| format!("--port takes a number from 0 to 65535, not '{port}'"))?;
    }
    Ok(options)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(line: &str) -> Result<Options, String> {
        options(&line.split(' ').filter(|w| !w.is_empty()).map(String::from).collect::<Vec<_>>())
    }

    #[test]
    fn options_come_in_any_order_and_what_is_unknown_is_named() {
        assert_eq!(of(""), Ok(Options { port: DEFAULT_PORT, open: true }));
        assert_eq!(of("--no-open --port 9000"), Ok(Options { port: 9000, open: false }));
        assert_eq!(of("--port=0"), Ok(Options { port: 0, open: true }));
        for (line, why) in [
            ("--port", "--port needs a number"),
            ("--port 65536", "--port takes a number from 0 to 65535, not '65536'"),
            ("--seed 1", "serve takes --port N and --no-open, not '--seed'"),
        ] {
            assert_eq!(of(line), Err(why.to_owned()));
        }
    }

    #[test]
    fn a_client_that_knows_no_gzip_gets_the_file_itself() {
        use std::io::Write;
        let mut packer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        packer.write_all(b"<!doctype html>").unwrap();
        let content: &'static [u8] = packer.finish().unwrap().leak();
        let pages = Packed(BTreeMap::from([("index.html", content)]));
        for (gzip, wanted) in [(true, (Some("gzip"), content)), (false, (None, b"<!doctype html>"))]
        {
            match pages.find("index.html", &|coding| coding == "gzip" && gzip) {
                Found::File { coding, body } => assert_eq!((coding, &*body), wanted),
                _ => panic!("it is there"),
            }
        }
        assert!(matches!(pages.find("index.htm", &|_| true), Found::Nothing));
    }
}

//! `etcd-lab serve`: serves the embedded page on the loopback interface and opens a browser.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::Read;

use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};
use flate2::read::GzDecoder;
use site::listen::{DEFAULT_PORT, listen, open_browser};
use site::{Found, Pages, Server};

use crate::args;
use crate::error::Result;
use crate::output::{errln, outln};

/// The page. Empty if the program was built in a checkout (see `build.rs`).
static PACKED: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/page.packed"));

const EXAMPLES: &str = "\
The server listens on 127.0.0.1, so only this computer can reach it.

Examples:
  etcd-lab serve
  etcd-lab serve --port 9000 --no-open";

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

pub(crate) fn command() -> Command {
    let port =
        args::option("port", "PORT", "Port to listen on; 0 picks a free one [default: 8080]");
    let no_open = Arg::new("no-open").long("no-open").help("Do not open a browser");
    args::command("serve", "Serve the lab's page and open it in a browser")
        .args([port.value_parser(value_parser!(u16)), no_open.action(ArgAction::SetTrue)])
        .after_help(EXAMPLES)
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    let port = matches.get_one("port").copied().unwrap_or(DEFAULT_PORT);
    serve(port, !matches.get_flag("no-open"))
}

/// Serves the page until the program is killed.
pub(crate) fn serve(port: u16, open: bool) -> Result<u8> {
    let Some(files) = site::packed::unpack(PACKED) else {
        errln!(
            "etcd-lab serve: this program was built in a checkout, without the page.\n\
             In a checkout, run `cargo xtask serve` to build and serve the page."
        );
        return Ok(1);
    };
    let server = listen(port).and_then(|listener| {
        Server::start(listener, Packed(files)).map_err(|error| format!("cannot serve: {error}"))
    });
    let server = match server {
        Ok(server) => server,
        Err(text) => {
            errln!("etcd-lab serve: {text}");
            return Ok(1);
        }
    };
    let url = server.url();
    outln!("The lab runs at {url}   (press Ctrl-C to stop)")?;
    if open {
        open_browser(&url);
    }
    server.wait();
    Ok(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_without_gzip_gets_the_uncompressed_file() {
        use std::io::Write;
        let mut packer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        packer.write_all(b"<!doctype html>").unwrap();
        let content: &'static [u8] = packer.finish().unwrap().leak();
        let pages = Packed(BTreeMap::from([("index.html", content)]));
        for (gzip, wanted) in [(true, (Some("gzip"), content)), (false, (None, b"<!doctype html>"))]
        {
            match pages.find("index.html", &|coding| coding == "gzip" && gzip) {
                Found::File { coding, body } => assert_eq!((coding, &*body), wanted),
                _ => panic!("index.html was not found"),
            }
        }
        assert!(matches!(pages.find("index.htm", &|_| true), Found::Nothing));
    }
}

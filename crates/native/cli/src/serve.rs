//! `etcd-lab serve`: serves the embedded page on the loopback interface and opens a browser.

use anyhow::{Context, Result};
use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};
use site::Server;
use site::listen::{DEFAULT_PORT, Port, listen, open_browser};

use crate::args;
use crate::output::{errln, outln};
use crate::page::preview::Watcher;
use crate::page::{self, OwnLessons, Page};

const EXAMPLES: &str = "\
The server listens on 127.0.0.1, so only this computer can reach it.
With --lessons or --add-lessons, the page reloads when a file changes and shows any errors.

Examples:
  etcd-lab serve
  etcd-lab serve --port 9000 --no-open
  etcd-lab serve --lessons my-lessons
  etcd-lab serve --add-lessons my-lessons";

pub(crate) fn command() -> Command {
    let port =
        args::option("port", "PORT", "Port to listen on; 0 picks a free one [default: 8080]");
    let no_open = Arg::new("no-open").long("no-open").help("Do not open a browser");
    args::command("serve", "Serve the lab's page and open it in a browser")
        .args([port.value_parser(value_parser!(u16)), no_open.action(ArgAction::SetTrue)])
        .args(page::options())
        .after_help(EXAMPLES)
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    let port = matches.get_one("port").copied().unwrap_or(DEFAULT_PORT);
    match Page::from_args(matches) {
        Ok(page) => serve(page, OwnLessons::from_args(matches), port, !matches.get_flag("no-open")),
        Err(error) => {
            errln!("etcd-lab serve: {error:#}");
            Ok(1)
        }
    }
}

/// Serves the page until the program is killed. `lessons` is a directory to watch.
pub(crate) fn serve(
    page: Page,
    lessons: Option<OwnLessons<'_>>,
    port: u16,
    open: bool,
) -> Result<u8> {
    let listener = match listen(port) {
        Ok(Port::Bound(listener)) => listener,
        Ok(Port::Lab(url)) if lessons.is_some() => {
            errln!(
                "etcd-lab serve: a lab is already running at {url}; to serve these lessons, stop \
                 it, or choose another port with --port N"
            );
            return Ok(1);
        }
        Ok(Port::Lab(url)) => {
            outln!("A lab is already running at {url}")?;
            if open {
                open_browser(&url);
            }
            return Ok(0);
        }
        Err(error) => {
            errln!("etcd-lab serve: {error:#}");
            return Ok(1);
        }
    };
    let watcher = lessons.map(|own| Watcher::new(page.clone(), own)).transpose()?;
    let started = match &watcher {
        Some(watcher) => Server::start(listener, watcher.preview.clone()),
        None => Server::start(listener, page),
    };
    let server = started.context("cannot serve")?;
    let url = server.url();
    outln!("The lab runs at {url}   (press Ctrl-C to stop)")?;
    if open {
        open_browser(&url);
    }
    if let Some(watcher) = watcher {
        return watcher.run();
    }
    server.wait();
    Ok(0)
}

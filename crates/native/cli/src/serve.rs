//! `etcd-lab serve`: serves the embedded page on the loopback interface and opens a browser.

use anyhow::{Context, Result};
use site::Server;
use site::listen::{DEFAULT_PORT, Port, listen, open_browser};

use crate::output::{errln, outln};
use crate::page::preview::Watcher;
use crate::page::{OwnLessons, Page, PageArgs};

pub(crate) const EXAMPLES: &str = "\
The server listens on 127.0.0.1, so only this computer can reach it.
With --lessons or --add-lessons, the page reloads when a file changes and shows any errors.

Examples:
  etcd-lab serve
  etcd-lab serve --port 9000 --no-open
  etcd-lab serve --lessons my-lessons
  etcd-lab serve --add-lessons my-lessons";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Port to listen on; 0 picks a free one
    #[arg(long, default_value_t = DEFAULT_PORT)]
    port: u16,
    /// Do not open a browser
    #[arg(long)]
    no_open: bool,
    #[command(flatten)]
    page: PageArgs,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    match args.page.page() {
        Ok(page) => serve(page, args.page.own_lessons(), args.port, !args.no_open),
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

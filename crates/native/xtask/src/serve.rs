//! `cargo xtask serve`: installs missing tools, builds the page and serves it, printing progress.

use std::time::Instant;

use anyhow::Result;
use site::listen::{DEFAULT_PORT, Port, listen, open_browser};
use site::{DirPages, Server};

use crate::page::{BuildMode, MODULES, add_deferred_module, build};
use crate::workspace::Workspace;

/// The options of `serve`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::Args)]
pub struct Options {
    /// 0 takes any free port
    #[arg(long, value_name = "N", default_value_t = DEFAULT_PORT)]
    pub port: u16,
    /// Serve the optimised page
    #[arg(long)]
    pub release: bool,
    /// Do not open a browser
    #[arg(long)]
    pub no_open: bool,
}

/// Builds the page and serves it until the process is ended.
///
/// # Errors
/// When another program has the port, or the build fails.
pub fn serve(workspace: &Workspace, options: Options) -> Result<()> {
    // Bind the port first, so that a failure is reported before the long build.
    let listener = match listen(options.port)? {
        Port::Bound(listener) => listener,
        Port::Lab(url) => {
            println!("A lab is already running at {url}\nStop it first to build and serve again.");
            if !options.no_open {
                open_browser(&url);
            }
            return Ok(());
        }
    };
    let purpose = if options.release { BuildMode::Release } else { BuildMode::Serve };
    let start = Instant::now();
    println!("Building the lab; the first time takes some minutes, then some seconds.");
    let dir = workspace.scratch_path(if purpose == BuildMode::Serve { "serve" } else { "release" });
    build(workspace, purpose, &dir)?;
    let pages = DirPages::new(dir.clone());
    let later = || MODULES.iter().filter(|module| module.is_deferred(purpose));
    for module in later() {
        let timeout = module.request_timeout.unwrap_or_default();
        module.files().iter().for_each(|file| pages.mark_pending(file, timeout));
    }
    let server = Server::start(listener, pages.clone())?;
    let url = server.url();
    println!("\nReady after {:.1} s.", start.elapsed().as_secs_f64());
    println!("The lab runs at {url}   (Ctrl-C ends it)");
    if later().next().is_some() {
        println!("The console is still compiling; commands wait until it is ready.\n");
    }
    if !options.no_open {
        open_browser(&url);
    }
    for module in later() {
        if let Err(error) = add_deferred_module(workspace, module, &dir) {
            println!("{} is missing, and the page says so: {error:#}", module.file);
        } else {
            println!("{} is ready after {:.1} s.", module.file, start.elapsed().as_secs_f64());
        }
        module.files().iter().for_each(|file| pages.mark_finished(file));
    }
    server.wait();
    Ok(())
}

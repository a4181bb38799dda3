//! `etcd` as a real process: one [`member::Member`] with real sockets, files and clocks.
//!
//! The flags and the log are crate `etcdmain`'s, as on a simulated machine. One thread runs the
//! member and all connections, and two more write the WAL and the database. `program` is the
//! start-up and the exit, `driver` the loop around `Member::step`, and `listeners`, `peers` and
//! `disk` carry out the member's outputs.
//!
//! Members talk to each other in the protocol of `peers::link`, so they cannot form a cluster with
//! real etcd. This is for learning and for tests, not for production.

mod disk;
mod driver;
mod failpoints;
mod http2_debug;
mod listeners;
mod peers;
mod process_metrics;
mod program;
mod signals;
mod system;
mod tokens;

pub use tokens::new_provider as new_token_provider;

/// Runs `etcd` with the arguments after the program's name, and returns its exit status. After
/// SIGTERM or SIGINT the process dies of that signal instead, as etcd does.
pub fn run_etcd(args: &[std::ffi::OsString]) -> u8 {
    transport::os::raise_descriptor_limit();
    if let Err(text) = failpoints::start() {
        let _ = system::Stream::Stdout.write_all(&format!("{text}\n"));
        return 1;
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let started = runtime.map_err(|error| error.to_string());
    match started.and_then(|runtime| Ok((runtime, system::Process::new()?))) {
        Ok((runtime, process)) => {
            let (Ok(status) | Err(etcdmain::Exit(status))) =
                runtime.block_on(program::run(&process, args));
            // A name lookup may still be running.
            runtime.shutdown_background();
            u8::try_from(status).unwrap_or(1)
        }
        Err(text) => {
            let _ = system::Stream::Stderr.write_all(&format!("etcd: {text}\n"));
            1
        }
    }
}

//! etcdctl and etcdutl on real sockets and files.
//!
//! The commands, the balancer and the retries are those of crate `etcdctl`, as in the page. This
//! crate is their host: `system` is the process, with `streams`, `signals`, `child` and `locks`;
//! `dialer` is the network, with `grpc`, `http` and the system's CAs in `roots`. Everything runs on
//! one thread.

mod child;
mod dialer;
mod grpc;
mod http;
mod link;
mod locks;
mod roots;
mod signals;
mod streams;
mod system;

use std::ffi::OsString;

use etcdctl::{LocalFuture, System};
use transport::os;

pub use dialer::Network;
use system::Process;

/// Runs `etcdctl` with the arguments after the program's name, and returns its exit status.
pub fn run_etcdctl(args: &[OsString]) -> u8 {
    run("etcdctl", args, |system, args| etcdctl::run(system, args))
}

/// The same for `etcdutl`.
pub fn run_etcdutl(args: &[OsString]) -> u8 {
    run("etcdutl", args, |system, args| {
        Box::pin(async move {
            if system.profile() < proto::Profile::V3_5 {
                let variable = os::PROFILE_VARIABLE;
                let release = system.profile().minor_version();
                let line = format!(
                    "etcdutl: release {release} has no etcdutl; set {variable} to 3.5 or later\n"
                );
                system.print(true, line.as_bytes());
                return STATUS_BAD_SETTING.into();
            }
            etcdctl::run_etcdutl(system, args).await
        })
    })
}

/// The status of `etcd-lab` for bad arguments.
const STATUS_BAD_SETTING: u8 = 2;

type Tool = for<'a> fn(&'a dyn System, &'a [String]) -> LocalFuture<'a, i32>;

fn run(name: &str, args: &[OsString], tool: Tool) -> u8 {
    let fail = |status, why: String| {
        streams::print(true, format!("{name}: {why}\n").as_bytes());
        status
    };
    let release = match os::release_from_env() {
        Ok(release) => release,
        Err(why) => return fail(STATUS_BAD_SETTING, why),
    };
    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => return fail(1, os::go_error(&error)),
    };
    let args: Vec<String> = args.iter().map(|arg| os::encode_os_str(arg)).collect();
    let status = tokio::task::LocalSet::new()
        .block_on(&runtime, async { tool(&Process::new(release), &args).await });
    // A read of standard input or a DNS query cannot be cancelled, so do not wait for them.
    runtime.shutdown_background();
    status as u8
}

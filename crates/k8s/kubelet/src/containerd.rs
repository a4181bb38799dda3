//! The `containerd` service. Containers keep running without it ([`crate::containers`]), but the
//! runtime cannot be reached.

use std::rc::Rc;

use posix::{Process, ToolResult};

use crate::containers::{Runtime, runtime};

/// Decrements the server count when dropped.
struct ServerGuard(Rc<Runtime>);

impl Drop for ServerGuard {
    fn drop(&mut self) {
        self.0.servers.update(|count| count - 1);
        self.0.notify.notify_all();
    }
}

pub(crate) async fn run(process: Process) -> ToolResult {
    if let Some(word) = process.text_arguments().first() {
        return match word.as_str() {
            "-v" | "--version" => process
                .print("containerd github.com/containerd/containerd/v2 v2.1.4\n")
                .await
                .map(|()| 0),
            _ => process.fail(1, format!("{word}: not in this lab")).await,
        };
    }
    let runtime = runtime(&*process.kernel);
    runtime.servers.update(|count| count + 1);
    let _serving = ServerGuard(runtime.clone());
    runtime.notify.notify_all();
    let time = golang::time::format_iso8601_us(process.kernel.wall_us());
    let line =
        format!("time=\"{time}\" level=info msg=\"containerd successfully booted in 0.021473s\"\n");
    process.eprint(line).await?;
    process.proc.notify_ready();
    let signals = process.proc.catch_signals();
    let signal = signals.next().await;
    drop(signals);
    process.proc.die_by_signal(signal).await
}

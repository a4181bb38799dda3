//! The `containerd` service. Containers keep running without it ([`crate::containers`]), but the
//! runtime cannot be reached.

use std::rc::Rc;

use posix::{Process, ToolResult};

use crate::containers::{Runtime, runtime};

/// Decrements the server count when dropped.
struct Serving(Rc<Runtime>);

impl Drop for Serving {
    fn drop(&mut self) {
        self.0.servers.update(|count| count - 1);
        self.0.bell.ring();
    }
}

pub(crate) async fn run(process: Process) -> ToolResult {
    if let Some(word) = process.texts().first() {
        return match word.as_str() {
            "-v" | "--version" => process
                .out("containerd github.com/containerd/containerd/v2 v2.1.4\n")
                .await
                .map(|()| 0),
            _ => process.fail(1, format!("{word}: not in this lab")).await,
        };
    }
    let runtime = runtime(&*process.kernel);
    runtime.servers.update(|count| count + 1);
    let _serving = Serving(runtime.clone());
    runtime.bell.ring();
    let time = golang::time::iso8601_us(process.kernel.wall_us());
    let line =
        format!("time=\"{time}\" level=info msg=\"containerd successfully booted in 0.021473s\"\n");
    process.err(line).await?;
    process.proc.tell_ready();
    let signals = process.proc.catch();
    let signal = signals.next().await;
    drop(signals);
    process.proc.die(signal).await
}

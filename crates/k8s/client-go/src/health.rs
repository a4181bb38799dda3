//! `/healthz` for components other than the API server (`controller-manager/app/serve.go`). It
//! returns `ok` while the program runs.
//!
//! It uses plain HTTP, which the lab's clients accept. Left out: metrics and the other endpoints.

use std::rc::Rc;

use executor::TaskId;
use posix::{Exit, Kernel, Process};
use prost::Message;
use proto::http::{self, Response};

use crate::program::Flags;

/// Listens until it is dropped.
pub struct HealthServer {
    kernel: Rc<dyn Kernel>,
    task: TaskId,
}

impl HealthServer {
    /// Listens on the address in the flags, by default `port` on all interfaces. Exits on failure.
    pub async fn serve(process: &Process, flags: &Flags, port: u16) -> Result<HealthServer, Exit> {
        let kernel = process.kernel.clone();
        let address = flags.get("bind-address").unwrap_or("0.0.0.0");
        let port = flags.get("secure-port").and_then(|text| text.parse().ok()).unwrap_or(port);
        let place = format!("{address}:{port}");
        let listener = match kernel.listen(&place) {
            Ok(listener) => listener,
            Err(why) => {
                let why = format!(
                    "failed to create listener: failed to listen on {place}: listen tcp {place}: bind: {why}"
                );
                let line =
                    golang::klog::format_command_failure(kernel.wall_us(), process.proc.pid, &why);
                process.eprint(line).await?;
                return Err(Exit(1));
            }
        };
        let task = kernel.spawn(async move {
            loop {
                let caller = listener.accept().await;
                if proto::tls::is_handshake(caller.method()) {
                    caller.end(Err(proto::tls::closed()));
                    continue;
                }
                let Some(request) = caller.request() else { continue };
                let request = http::Request::decode(request.clone()).unwrap_or_default();
                let (status, body) = match request.target.as_str() {
                    "/healthz" | "/livez" | "/readyz" => (200, "ok"),
                    _ => (404, "404 page not found\n"),
                };
                let response = Response { status, headers: Vec::new(), body: body.into() };
                caller.end(Ok(response.encode_to_vec().into()));
            }
        });
        Ok(HealthServer { kernel, task })
    }
}

impl Drop for HealthServer {
    fn drop(&mut self) {
        self.kernel.executor().kill(self.task);
    }
}

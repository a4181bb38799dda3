//! Calls that arrive before the member has published itself.
//!
//! etcd binds its client ports at once, but serves them only after its name and client URLs are in
//! the log (`ReadyNotify` in `embed/serve.go`). Until then the kernel accepts connections and nothing
//! answers, not even a TLS handshake. The peer and metrics listeners are served from the start.

use proto::Listener;

use crate::{CallId, Input, MemberConfig, Micros, TICK_US};

pub(super) struct Backlog {
    /// In the order of arrival.
    inputs: Vec<(CallId, Input)>,
}

impl Backlog {
    /// `None` for the members with which a session begins. They stand for a cluster that is already
    /// up, so a script may kill the first leader before the others have published themselves.
    pub(super) fn for_start(config: &MemberConfig, now: Micros) -> Option<Backlog> {
        let is_etcd_process = config.options.logs;
        (is_etcd_process || now >= TICK_US).then(|| Backlog { inputs: Vec::new() })
    }

    /// Keeps a client's input for later, and returns any other input.
    pub(super) fn intercept(&mut self, input: Input) -> Option<Input> {
        let has_call = |call: &CallId| self.inputs.iter().any(|(waiting, _)| waiting == call);
        let call = match &input {
            Input::Call { call, method, metadata, .. } | Input::Open { call, method, metadata }
                if !metadata.at_metrics
                    && metadata.connection.listener != Listener::Peers
                    && method != proto::http::CONNECT =>
            {
                *call
            }
            Input::Message { call, .. }
            | Input::CloseSend { call }
            | Input::Backpressure { call, .. }
                if has_call(call) =>
            {
                *call
            }
            Input::CancelCall { call } if has_call(call) => {
                self.inputs.retain(|(waiting, _)| waiting != call);
                return None;
            }
            _ => return Some(input),
        };
        self.inputs.push((call, input));
        None
    }

    pub(super) fn into_inputs(self) -> Vec<Input> {
        self.inputs.into_iter().map(|(_, input)| input).collect()
    }
}

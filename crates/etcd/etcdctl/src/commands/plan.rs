//! Describes a single-call command by its request, timeout and output. Most commands are of this
//! kind, and sharing one implementation keeps them small.

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::AuthEnableResponse;

use crate::client::{self, ClientError, Deadline, Retry, encode};
use crate::exit::Exit;
use crate::printers::{HeaderReply, Printer, Reply};
use crate::process::Invocation;

/// How long a command waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Timeout {
    /// `--command-timeout`, counted from before the variables are read.
    FromStart,
    /// The same, counted from the call.
    FromCall,
    /// No timeout.
    Never,
}

/// The answer, to be read and shown.
pub(super) struct CallReply<'i, 's> {
    invocation: &'i Invocation<'s>,
    pub(super) display: Printer,
    bytes: Bytes,
}

type PrintReply = Box<dyn FnOnce(&mut CallReply<'_, '_>) -> Result<(), Exit>>;

pub(super) struct CallPlan {
    method: &'static str,
    request: Bytes,
    retry: Retry,
    timeout: Timeout,
    on_error: fn(ClientError) -> Exit,
    show: PrintReply,
}

impl CallPlan {
    /// A read, within `--command-timeout`.
    pub(super) fn for_read(
        method: &'static str,
        request: &impl Message,
        show: impl FnOnce(&mut CallReply<'_, '_>) -> Result<(), Exit> + 'static,
    ) -> Self {
        CallPlan {
            method,
            request: encode(request),
            retry: Retry::Repeatable,
            timeout: Timeout::FromStart,
            on_error: Exit::error,
            show: Box::new(show),
        }
    }

    /// A change, which is not sent twice.
    pub(super) fn for_write(
        method: &'static str,
        request: &impl Message,
        show: impl FnOnce(&mut CallReply<'_, '_>) -> Result<(), Exit> + 'static,
    ) -> Self {
        CallPlan { retry: Retry::Never, ..CallPlan::for_read(method, request, show) }
    }

    /// A change of users or roles. The response has only a header, and `text` is printed on
    /// success.
    pub(super) fn for_auth_change(
        method: &'static str,
        request: &impl Message,
        text: String,
    ) -> Self {
        let show = |answer: &mut CallReply<'_, '_>| {
            let header = answer.decode::<AuthEnableResponse>()?.header;
            answer.print(&Reply::HeaderOnly(&HeaderReply {
                header,
                text,
                supports_fields: true,
                supports_protobuf: true,
            }))
        };
        CallPlan::for_write(method, request, show).with_timeout(Timeout::Never)
    }

    pub(super) fn with_timeout(self, timeout: Timeout) -> Self {
        CallPlan { timeout, ..self }
    }

    /// Overrides how a failure is reported. The default is an error with status 1.
    pub(super) fn on_error(self, on_error: fn(ClientError) -> Exit) -> Self {
        CallPlan { on_error, ..self }
    }

    pub(super) async fn execute(self, mut invocation: Invocation<'_>) -> Result<(), Exit> {
        let early = invocation.deadline();
        let (client, display) = invocation.client_and_printer().await?;
        let deadline = match self.timeout {
            Timeout::FromStart => early,
            Timeout::FromCall => invocation.deadline(),
            Timeout::Never => Deadline::NEVER,
        };
        let reply = match self.method {
            proto::method::kv::RANGE_STREAM => client.range_stream(deadline, self.request).await,
            method => client.call_bytes(deadline, method, self.request, self.retry).await,
        };
        let bytes = reply.map_err(self.on_error)?;
        (self.show)(&mut CallReply { invocation: &invocation, display, bytes })
    }
}

impl CallReply<'_, '_> {
    pub(super) fn decode<R: Message + Default>(&self) -> Result<R, Exit> {
        client::decode(&self.bytes).map_err(Exit::error)
    }

    pub(super) fn print(&self, reply: &Reply<'_>) -> Result<(), Exit> {
        self.display.print(self.invocation, reply)
    }

    pub(super) fn print_text(&self, text: String) {
        self.invocation.print(text);
    }
}

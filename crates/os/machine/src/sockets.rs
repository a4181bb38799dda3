//! The machine's sockets, with the processes that they belong to.

use actor::{HostOutput, OpenSocket, SocketOwner};
use executor::completion;
use posix::Socket;

use crate::Machine;

impl Machine {
    pub(crate) async fn all_sockets(&self) -> Vec<Socket> {
        let (completer, waiting) = completion();
        let call = self.shared.calls.next_id();
        self.shared.calls.sockets.borrow_mut().insert(call, completer);
        self.push_output(HostOutput::ReadSockets { call });
        let found = waiting.await.unwrap_or_default().into_iter();
        found.map(|socket| self.resolve_socket_owner(socket)).collect()
    }

    pub(crate) fn on_sockets_read(&self, call: u64, sockets: Vec<OpenSocket>) {
        let completer = self.shared.calls.sockets.borrow_mut().remove(&call);
        if let Some(completer) = completer {
            completer.complete(sockets);
        }
    }

    fn resolve_socket_owner(&self, socket: OpenSocket) -> Socket {
        let OpenSocket { local, peer, owner } = socket;
        let pid = match owner {
            SocketOwner::Listener(at) => self.shared.incoming.listener_pid(at),
            SocketOwner::Call(number) | SocketOwner::Process(number) => {
                self.shared.calls.owners.borrow().get(&number).copied()
            }
            SocketOwner::Lab => None,
        };
        Socket { local, peer, pid }
    }
}

//! Requests from the machine to the lab: running etcd members, the `lab` command and the editor.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::pin::Pin;
use std::rc::{Rc, Weak};
use std::task::{Context, Poll, Waker};

use actor::{HostOutput, KeyFiles, KeyPaths, MemberEnd, MemberEvent, MemberStart, Socket};
use bytes::Bytes;
use executor::{Completer, Completion, completion};
use posix::{Files as _, Kernel, Members, NO_SUCH_ADDRESS, Proc, RunningMember, SIGKILL};
use session_input::editor::{Event, Launch, Reply, Request};

use crate::Machine;
use crate::machine::MachineState;

/// An editor that a process is waiting for.
pub(crate) struct OpenEditor {
    exec: u64,
    closed: Completer<Option<Bytes>>,
    /// Weak, so that a process that was killed serves no more requests.
    serve: Weak<dyn Fn(Request) -> Reply>,
}

impl Members for Machine {
    fn start_member(&self, mut start: MemberStart) -> Box<dyn RunningMember> {
        let process = self.shared.calls.next_id();
        let (completer, ended) = completion();
        start.names = self.host_addresses();
        if self.attributes().has_private_network {
            listen_privately(&mut start);
        }
        if let Err(error) = self.attach_data_dir(&mut start) {
            start.flaws.serving = Some(error);
        }
        let disk = start.data_dir.clone();
        let addresses = [&start.peer_addresses, &start.client_addresses, &start.metrics_addresses];
        let sockets = addresses.into_iter().flatten().filter_map(|it| Socket::parse(it));
        let watch = |paths: &KeyPaths| {
            // Links are followed at every read, because renewal often replaces one.
            let outside = |path: &str| self.to_host_path(path.as_bytes()).text().into_owned();
            let paths = KeyPaths { cert: outside(&paths.cert), key: outside(&paths.key), ..*paths };
            (self.read_key_files(&paths), paths)
        };
        let keys = RefCell::new(start.key_paths.iter().map(watch).collect());
        let events = Rc::new(MemberEvents {
            listen_sockets: sockets.collect(),
            keys,
            ..MemberEvents::default()
        });
        self.shared.calls.members.borrow_mut().insert(process, (completer, events.clone()));
        self.shared.calls.owners.borrow_mut().insert(process, self.pid);
        self.push_output(HostOutput::StartMember { process, start: Box::new(start) });
        Box::new(MemberHandle { machine: self.clone(), process, disk, events, ended })
    }
}

/// In a private network, a member cannot bind the machine's address, and no call reaches the ports
/// that it can bind.
fn listen_privately(start: &mut MemberStart) {
    let lists =
        [&mut start.peer_addresses, &mut start.client_addresses, &mut start.metrics_addresses];
    let is_foreign = |at: Socket| !at.ip.is_loopback() && !at.ip.is_unspecified();
    for address in lists.into_iter().flat_map(std::mem::take) {
        if Socket::parse(&address).is_some_and(is_foreign) {
            let error = format!("listen tcp {address}: bind: {NO_SUCH_ADDRESS}");
            start.flaws.listening.get_or_insert(error);
        }
    }
}

impl Machine {
    fn read_key_files(&self, paths: &KeyPaths) -> KeyFiles {
        let machine = self.root_view();
        let read = |path: &str| machine.read(path.as_bytes()).unwrap_or_default();
        KeyFiles { used_for: paths.used_for, cert: read(&paths.cert), key: read(&paths.key) }
    }

    /// Reports the members' certificates and keys that have changed, because etcd reads them for
    /// every handshake.
    pub(crate) fn changed_key_files(&self) -> Vec<HostOutput> {
        let mut outputs = Vec::new();
        for (process, (_, events)) in self.shared.calls.members.borrow().iter() {
            for (known, paths) in events.keys.borrow_mut().iter_mut() {
                let files = self.read_key_files(paths);
                if files != *known {
                    known.clone_from(&files);
                    outputs
                        .push(HostOutput::ReloadKeys { process: *process, files: Box::new(files) });
                }
            }
        }
        outputs
    }

    pub(crate) async fn run_lab_command(
        &self,
        output: impl FnOnce(u64) -> HostOutput,
    ) -> Result<String, String> {
        let call = self.shared.calls.next_id();
        let (completer, waiting) = completion();
        self.shared.calls.actions.borrow_mut().insert(call, completer);
        self.push_output(output(call));
        waiting.await.unwrap_or_else(|| Err("no answer".into()))
    }

    pub(crate) fn finish_action(&self, call: u64, result: Result<String, String>) {
        let completer = self.shared.calls.actions.borrow_mut().remove(&call);
        if let Some(completer) = completer {
            completer.complete(result);
        }
    }

    pub(crate) async fn open_editor(
        &self,
        path: String,
        text: Bytes,
        launch: Launch,
        serve: Rc<dyn Fn(Request) -> Reply>,
    ) -> Option<Bytes> {
        let edit = self.shared.calls.last_edit.get() + 1;
        self.shared.calls.last_edit.set(edit);
        let (closed, waiting) = completion();
        let exec = self.console_state.exec.get();
        let editor = OpenEditor { exec, closed, serve: Rc::downgrade(&serve) };
        self.shared.calls.edits.borrow_mut().insert(edit, editor);
        self.push_output(HostOutput::Editor { exec, edit, event: Event::Launched(launch) });
        self.push_output(HostOutput::Edit { exec, edit, path, text });
        waiting.await.flatten()
    }

    pub(crate) fn on_editor_request(&self, edit: u64, request: Request) {
        let edits = &self.shared.calls.edits;
        let found = edits.borrow().get(&edit).map(|editor| (editor.exec, editor.serve.upgrade()));
        let Some((exec, serve)) = found else { return };
        let reply = serve.map_or(Reply::Error("No such process".into()), |serve| serve(request));
        self.push_output(HostOutput::Editor { exec, edit, event: Event::Replied(reply) });
    }

    /// The editor was closed.
    pub(crate) fn on_editor_closed(&self, edit: u64, text: Option<Bytes>) {
        let editor = self.shared.calls.edits.borrow_mut().remove(&edit);
        if let Some(editor) = editor {
            editor.closed.complete(text);
        }
    }

    pub(crate) fn on_member_ended(&self, process: u64, end: MemberEnd) {
        let was_killed = end == MemberEnd::Killed;
        let member = self.shared.calls.members.borrow_mut().remove(&process);
        if let Some((completer, _)) = member {
            completer.complete(end);
        }
        // A stopped process is not polled, so it would not notice that its member was killed.
        let stopped = self.member_process(process).filter(|proc| was_killed && proc.is_stopped());
        if let Some(proc) = stopped {
            proc.signal(SIGKILL);
        }
    }

    /// The member was paused or resumed from outside. Stops or continues its process to match.
    pub(crate) fn on_member_paused(&self, process: u64, is_paused: bool) {
        if let Some(proc) = self.member_process(process) {
            proc.set_stopped(is_paused);
        }
    }

    /// Whether a member started here listens on an address that conflicts with `at`.
    pub(crate) fn has_member_listener(&self, at: Socket) -> bool {
        let members = self.shared.calls.members.borrow();
        members.values().any(|(_, events)| events.listen_sockets.iter().any(|own| own.collides(at)))
    }

    fn member_process(&self, member: u64) -> Option<Rc<Proc>> {
        let pid = self.shared.calls.owners.borrow().get(&member).copied();
        pid.and_then(|pid| self.shared.process_table.get(pid))
    }

    pub(crate) fn on_member_event(&self, process: u64, event: MemberEvent) {
        let member = self.shared.calls.members.borrow();
        if let Some((_, events)) = member.get(&process) {
            events.queue.borrow_mut().push_back(event);
            let wakers = std::mem::take(&mut *events.wakers.borrow_mut());
            wakers.into_iter().for_each(Waker::wake);
        }
    }
}

impl MachineState {
    /// Pauses or resumes the members that belong to a process.
    pub(crate) fn pause_members(&self, pid: u32, is_paused: bool) {
        let owners = self.calls.owners.borrow();
        for process in self.calls.members.borrow().keys() {
            if owners.get(process) == Some(&pid) {
                self.push_output(HostOutput::PauseMember { process: *process, is_paused });
            }
        }
    }
}

/// A member's events that its program has not consumed yet.
#[derive(Default)]
pub(crate) struct MemberEvents {
    /// Where it listens.
    listen_sockets: Vec<Socket>,
    /// The certificates and keys as the member last got them, with their paths on the machine.
    keys: RefCell<Vec<(KeyFiles, KeyPaths)>>,
    queue: RefCell<VecDeque<MemberEvent>>,
    wakers: RefCell<Vec<Waker>>,
}

struct MemberHandle {
    machine: Machine,
    process: u64,
    /// The name of its disk.
    disk: String,
    events: Rc<MemberEvents>,
    ended: Completion<MemberEnd>,
}

impl RunningMember for MemberHandle {
    fn poll_event(&self, cx: &Context<'_>) -> Poll<MemberEvent> {
        if let Some(events) = self.events.queue.borrow_mut().pop_front() {
            return Poll::Ready(events);
        }
        self.events.wakers.borrow_mut().push(cx.waker().clone());
        Poll::Pending
    }

    fn stop(&self) {
        self.machine.push_output(HostOutput::SignalMember { process: self.process, kill: false });
    }

    fn replace_database(&self) {
        self.machine.replace_database(&self.disk);
    }
}

impl Future for MemberHandle {
    type Output = MemberEnd;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<MemberEnd> {
        let end = std::task::ready!(Pin::new(&mut self.ended).poll(cx));
        Poll::Ready(end.unwrap_or(MemberEnd::Killed))
    }
}

impl Drop for MemberHandle {
    fn drop(&mut self) {
        self.machine.shared.calls.owners.borrow_mut().remove(&self.process);
        let running = self.machine.shared.calls.members.borrow_mut().remove(&self.process);
        if running.is_some() {
            self.machine
                .push_output(HostOutput::SignalMember { process: self.process, kill: true });
        }
    }
}

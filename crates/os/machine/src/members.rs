//! Requests from the machine to the lab: running etcd members, the `lab` command and the editor.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::pin::Pin;
use std::rc::{Rc, Weak};
use std::task::{Context, Poll, Waker};

use actor::{HostOutput, KeyFiles, KeyPaths, MemberEnd, MemberNews, MemberStart, Socket};
use bytes::Bytes;
use executor::{Completer, Completion, completion};
use posix::{Files as _, Kernel, Members, NO_SUCH_ADDRESS, Proc, RunningMember, SIGKILL};
use session_input::Action;
use session_input::editor::{Event, Launch, Reply, Request};

use crate::Machine;
use crate::machine::Parts;

/// An editor that a process is waiting for.
pub(crate) struct OpenEditor {
    exec: u64,
    closed: Completer<Option<Bytes>>,
    /// Weak, so that a process that was killed serves no more requests.
    serve: Weak<dyn Fn(Request) -> Reply>,
}

impl Members for Machine {
    fn start_member(&self, mut start: MemberStart) -> Box<dyn RunningMember> {
        let process = self.parts.calls.number();
        let (completer, ended) = completion();
        start.names = self.all_names();
        if self.attributes().has_private_network {
            listen_privately(&mut start);
        }
        start.data_dir = self.outside_text(&start.data_dir);
        start.wal_dir = start.wal_dir.map(|dir| self.outside_text(&dir));
        let addresses = [&start.peer_addresses, &start.client_addresses, &start.metrics_addresses];
        let sockets = addresses.into_iter().flatten().filter_map(|it| Socket::parse(it));
        let watch = |paths: &KeyPaths| {
            // Links are followed at every read, because renewal often replaces one.
            let outside = |path: &str| self.outside(path.as_bytes()).text().into_owned();
            let paths = KeyPaths { cert: outside(&paths.cert), key: outside(&paths.key), ..*paths };
            (self.read_keys(&paths), paths)
        };
        let keys = RefCell::new(start.key_paths.iter().map(watch).collect());
        let news = Rc::new(News { listens: sockets.collect(), keys, ..News::default() });
        self.parts.calls.members.borrow_mut().insert(process, (completer, news.clone()));
        self.parts.calls.owners.borrow_mut().insert(process, self.pid);
        self.output(HostOutput::StartMember { process, start: Box::new(start) });
        Box::new(Running { machine: self.clone(), process, news, ended })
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
    /// The machine's path for a path in this view.
    fn outside_text(&self, path: &str) -> String {
        self.physical(path.as_bytes()).text().into_owned()
    }

    fn read_keys(&self, paths: &KeyPaths) -> KeyFiles {
        let machine = self.whole();
        let read = |path: &str| machine.read(path.as_bytes()).unwrap_or_default();
        KeyFiles { used_for: paths.used_for, cert: read(&paths.cert), key: read(&paths.key) }
    }

    /// Reports the members' certificates and keys that have changed, because etcd reads them for
    /// every handshake.
    pub(crate) fn changed_keys(&self) -> Vec<HostOutput> {
        let mut outputs = Vec::new();
        for (process, (_, news)) in self.parts.calls.members.borrow().iter() {
            for (known, paths) in news.keys.borrow_mut().iter_mut() {
                let files = self.read_keys(paths);
                if files != *known {
                    known.clone_from(&files);
                    outputs
                        .push(HostOutput::ReloadKeys { process: *process, files: Box::new(files) });
                }
            }
        }
        outputs
    }

    pub(crate) async fn lab(&self, action: Action) -> Result<String, String> {
        let call = self.parts.calls.number();
        let (completer, waiting) = completion();
        self.parts.calls.acts.borrow_mut().insert(call, completer);
        self.output(HostOutput::Lab { call, action });
        waiting.await.unwrap_or_else(|| Err("no answer".into()))
    }

    pub(crate) fn end_act(&self, call: u64, result: Result<String, String>) {
        let completer = self.parts.calls.acts.borrow_mut().remove(&call);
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
        let edit = self.parts.calls.last_edit.get() + 1;
        self.parts.calls.last_edit.set(edit);
        let (closed, waiting) = completion();
        let exec = self.console_state.exec.get();
        let editor = OpenEditor { exec, closed, serve: Rc::downgrade(&serve) };
        self.parts.calls.edits.borrow_mut().insert(edit, editor);
        self.output(HostOutput::Editor { exec, edit, event: Event::Launched(launch) });
        self.output(HostOutput::Edit { exec, edit, path, text });
        waiting.await.flatten()
    }

    pub(crate) fn editor_request(&self, edit: u64, request: Request) {
        let edits = &self.parts.calls.edits;
        let found = edits.borrow().get(&edit).map(|editor| (editor.exec, editor.serve.upgrade()));
        let Some((exec, serve)) = found else { return };
        let reply = serve.map_or(Reply::Error("No such process".into()), |serve| serve(request));
        self.output(HostOutput::Editor { exec, edit, event: Event::Replied(reply) });
    }

    /// The editor was closed.
    pub(crate) fn edited(&self, edit: u64, text: Option<Bytes>) {
        let editor = self.parts.calls.edits.borrow_mut().remove(&edit);
        if let Some(editor) = editor {
            editor.closed.complete(text);
        }
    }

    pub(crate) fn member_ended(&self, process: u64, end: MemberEnd) {
        let was_killed = end == MemberEnd::Killed;
        let member = self.parts.calls.members.borrow_mut().remove(&process);
        if let Some((completer, _)) = member {
            completer.complete(end);
        }
        // A stopped process is not polled, so it would not notice that its member was killed.
        let stopped = self.process_of(process).filter(|proc| was_killed && proc.is_stopped());
        if let Some(proc) = stopped {
            proc.signal(SIGKILL);
        }
    }

    /// The member was paused or resumed from outside. Stops or continues its process to match.
    pub(crate) fn member_paused(&self, process: u64, is_paused: bool) {
        if let Some(proc) = self.process_of(process) {
            proc.set_stopped(is_paused);
        }
    }

    /// Whether a member started here listens on an address that conflicts with `at`.
    pub(crate) fn members_listen(&self, at: Socket) -> bool {
        let members = self.parts.calls.members.borrow();
        members.values().any(|(_, news)| news.listens.iter().any(|own| own.collides(at)))
    }

    fn process_of(&self, member: u64) -> Option<Rc<Proc>> {
        let pid = self.parts.calls.owners.borrow().get(&member).copied();
        pid.and_then(|pid| self.parts.table.get(pid))
    }

    pub(crate) fn member_said(&self, process: u64, said: MemberNews) {
        let member = self.parts.calls.members.borrow();
        if let Some((_, news)) = member.get(&process) {
            news.queue.borrow_mut().push_back(said);
            let wakers = std::mem::take(&mut *news.wakers.borrow_mut());
            wakers.into_iter().for_each(Waker::wake);
        }
    }
}

impl Parts {
    /// Pauses or resumes the members that belong to a process.
    pub(crate) fn pause_members(&self, pid: u32, is_paused: bool) {
        let owners = self.calls.owners.borrow();
        for process in self.calls.members.borrow().keys() {
            if owners.get(process) == Some(&pid) {
                self.output(HostOutput::PauseMember { process: *process, is_paused });
            }
        }
    }
}

/// A member's events that its program has not consumed yet.
#[derive(Default)]
pub(crate) struct News {
    /// Where it listens.
    listens: Vec<Socket>,
    /// The certificates and keys as the member last got them, with their paths on the machine.
    keys: RefCell<Vec<(KeyFiles, KeyPaths)>>,
    queue: RefCell<VecDeque<MemberNews>>,
    wakers: RefCell<Vec<Waker>>,
}

struct Running {
    machine: Machine,
    process: u64,
    news: Rc<News>,
    ended: Completion<MemberEnd>,
}

impl RunningMember for Running {
    fn poll_news(&self, cx: &Context<'_>) -> Poll<MemberNews> {
        if let Some(news) = self.news.queue.borrow_mut().pop_front() {
            return Poll::Ready(news);
        }
        self.news.wakers.borrow_mut().push(cx.waker().clone());
        Poll::Pending
    }

    fn stop(&self) {
        self.machine.output(HostOutput::SignalMember { process: self.process, kill: false });
    }
}

impl Future for Running {
    type Output = MemberEnd;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<MemberEnd> {
        let end = std::task::ready!(Pin::new(&mut self.ended).poll(cx));
        Poll::Ready(end.unwrap_or(MemberEnd::Killed))
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.machine.parts.calls.owners.borrow_mut().remove(&self.process);
        let running = self.machine.parts.calls.members.borrow_mut().remove(&self.process);
        if running.is_some() {
            self.machine.output(HostOutput::SignalMember { process: self.process, kill: true });
        }
    }
}

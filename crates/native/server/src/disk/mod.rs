//! Carries out a member's disk operations on real files, in their order and off the member's thread.
//!
//! All operations that have queued up share one `fdatasync` of the WAL. Routine updates of the
//! database go to a second thread (`backend`), so that they do not delay the WAL; any other change
//! of the directory waits for them.

mod backend;
mod directory;
mod files;
mod segment;

pub(crate) use directory::{DataDir, Locks, OpenDir};

use std::fs::File;
use std::sync::mpsc;
use std::thread::JoinHandle;

use etcdmain::PurgeFailure;
use member::{DiskOp, Input};
use transport::os::path_error;

use crate::driver::{Event, EventSender};
use crate::failpoints::Point;
use backend::{Backend, Update};
use directory::{DB, RECEIVED_DB};
use files::DurableFs;
use segment::Segment;

enum Command {
    /// Operations, and the number under which the member waits for them.
    Batch(u64, Vec<DiskOp>),
    /// Completes all earlier operations, and then answers.
    Wait(mpsc::Sender<()>),
}

/// The member's handle on the disk thread.
pub(crate) struct Disk {
    dir: DataDir,
    commands: mpsc::Sender<Command>,
    thread: JoinHandle<Result<(), String>>,
}

impl Disk {
    pub(crate) fn start(open: OpenDir, events: EventSender) -> Disk {
        let dir = open.dir.clone();
        let (commands, queue) = mpsc::channel();
        let thread = std::thread::spawn(move || {
            Writer::new(open, events.clone())
                .run(&queue, &events)
                .inspect_err(|reason| report_failure(&events, reason))
        });
        Disk { dir, commands, thread }
    }

    /// Queues operations. The member gets `Input::DiskDone` for any `op` but 0.
    pub(crate) fn submit(&self, op: u64, ops: Vec<DiskOp>) {
        let _ = self.commands.send(Command::Batch(op, ops));
    }

    /// Blocks until everything submitted is durable, even routine updates of the database. Returns
    /// false if the disk has failed instead.
    pub(crate) fn wait_until_durable(&self) -> bool {
        let (done, answer) = mpsc::channel();
        let _ = self.commands.send(Command::Wait(done));
        answer.recv().is_ok()
    }

    pub(crate) fn check_dirs(&self) -> Result<(), PurgeFailure> {
        self.dir.check_listable()
    }

    /// Waits until everything submitted is durable.
    pub(crate) fn finish(self) -> Result<(), String> {
        drop(self.commands);
        self.thread.join().unwrap_or_else(|_| Err("the disk thread panicked".into()))
    }
}

/// Ends the member at once, even if it never writes again.
fn report_failure(events: &EventSender, reason: &str) {
    events.send(Event::Input(Input::DiskFailed { reason: reason.into() }));
}

struct Writer {
    dir: DataDir,
    files: DurableFs,
    segment: Option<Segment>,
    backend: Backend,
    /// The files of a snapshot from the leader are being saved, and its WAL record is not yet.
    is_receiving: bool,
    _lock: Option<File>,
}

impl Writer {
    fn new(OpenDir { dir, locks, files }: OpenDir, events: EventSender) -> Writer {
        let backend = Backend::start(dir.db_path(), locks.db, files, events);
        Writer {
            dir,
            files,
            segment: locks.wal,
            backend,
            is_receiving: false,
            _lock: locks.directory,
        }
    }

    fn run(mut self, queue: &mpsc::Receiver<Command>, events: &EventSender) -> Result<(), String> {
        let mut done = Vec::new();
        while let Ok(first) = queue.recv() {
            let queued: Vec<_> = queue.try_iter().collect();
            for command in std::iter::once(first).chain(queued) {
                match command {
                    Command::Batch(op, ops) => {
                        ops.into_iter().try_for_each(|it| self.apply_op(it, op == 0))?;
                        done.extend((op != 0).then_some(op));
                    }
                    Command::Wait(answer) => {
                        self.complete_pending()?;
                        let _ = answer.send(());
                    }
                }
            }
            self.flush()?;
            done.drain(..).for_each(|op| events.send(Event::Input(Input::DiskDone { op })));
        }
        self.close_segment()?;
        self.backend.finish()
    }

    /// `is_routine` means that the member does not wait for the operation.
    fn apply_op(&mut self, op: DiskOp, is_routine: bool) -> Result<(), String> {
        match op {
            DiskOp::Append { path, bytes } => {
                self.open_segment(path)?.buffer.extend_from_slice(&bytes)
            }
            DiskOp::Sync { path } => self.open_segment(path)?.must_sync = true,
            DiskOp::Replace { path, bytes } if path == DB => {
                self.update_db(Update { kept: 0..0, bytes }, is_routine)?;
            }
            DiskOp::ReplaceAround { path, kept, bytes } if path == DB => {
                self.update_db(Update { kept, bytes }, is_routine)?;
            }
            DiskOp::ReplaceAround { path, .. } => {
                return Err(format!("{path} cannot be updated in place"));
            }
            DiskOp::Replace { path, bytes } => {
                self.complete_pending()?;
                self.files.replace(&self.dir.path(&path), &bytes)?;
                if path.ends_with(RECEIVED_DB) {
                    self.is_receiving = true;
                    Point::BeforeSaveSnap.trigger();
                } else if path.ends_with(".snap") {
                    Point::BeforeWalSaveSnapshot.trigger();
                }
            }
            DiskOp::Truncate { path, len } => {
                self.complete_pending()?;
                self.open_segment(path)?;
                self.truncate_segment(|segment| segment.truncate(len))?;
            }
            DiskOp::Rename { from, to } if to == DB => {
                self.complete_pending()?;
                Point::BeforeOpenSnapshot.trigger();
                self.backend.adopt_db(self.dir.path(&from))?;
                Point::AfterOpenSnapshot.trigger();
                self.dir.release_snap_dbs(&from);
            }
            DiskOp::Rename { from, to } => {
                self.complete_pending()?;
                self.files.rename(&self.dir.path(&from), &self.dir.path(&to))?;
            }
            DiskOp::Remove { path } => {
                self.complete_pending()?;
                self.files.remove(&self.dir.path(&path))?;
            }
        }
        Ok(())
    }

    fn update_db(&mut self, update: Update, is_routine: bool) -> Result<(), String> {
        self.flush()?;
        self.backend.update(update)?;
        if is_routine { Ok(()) } else { self.backend.wait_until_durable() }
    }

    /// Completes all earlier operations.
    fn complete_pending(&mut self) -> Result<(), String> {
        self.flush()?;
        self.backend.wait_until_durable()
    }

    fn open_segment(&mut self, path: String) -> Result<&mut Segment, String> {
        if self.segment.as_ref().is_some_and(|open| open.path != path) {
            self.close_segment()?;
        }
        Ok(match &mut self.segment {
            Some(segment) => segment,
            slot @ None => slot.insert(self.files.open_segment(&self.dir.path(&path), path)?),
        })
    }

    fn close_segment(&mut self) -> Result<(), String> {
        self.flush()?;
        self.truncate_segment(Segment::trim)?;
        self.segment = None;
        Ok(())
    }

    /// Shortens the open WAL file, and syncs it.
    fn truncate_segment(
        &mut self,
        truncate: impl FnOnce(&mut Segment) -> std::io::Result<()>,
    ) -> Result<(), String> {
        let Some(segment) = &mut self.segment else { return Ok(()) };
        let truncated = truncate(segment).and_then(|()| self.files.sync(&segment.file));
        truncated.map_err(|it| path_error("truncate", self.dir.path(&segment.path), &it))
    }

    /// Writes the appended bytes, and syncs them if any operation asked for that.
    fn flush(&mut self) -> Result<(), String> {
        let is_due = |segment: &&mut Segment| segment.must_sync || !segment.buffer.is_empty();
        let Some(segment) = self.segment.as_mut().filter(is_due) else { return Ok(()) };
        Point::BeforeSave.trigger();
        let written = segment.write();
        let Segment { path, file, must_sync, .. } = segment;
        written.map_err(|it| path_error("write", self.dir.path(path), &it))?;
        if std::mem::take(must_sync) {
            Point::WalBeforeSync.trigger();
            self.files.sync(file).map_err(|it| path_error("sync", self.dir.path(path), &it))?;
            Point::WalAfterSync.trigger();
        }
        Point::AfterSave.trigger();
        if std::mem::take(&mut self.is_receiving) {
            Point::AfterSaveSnap.trigger();
            Point::BeforeApplySnap.trigger();
        }
        Ok(())
    }
}

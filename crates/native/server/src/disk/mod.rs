//! Carries out a member's disk operations on real files, in their order and off the member's thread.
//!
//! All operations that have queued up share one `fdatasync` of the WAL. Routine updates of the
//! database go to a second thread (`backend`), so that they do not delay the WAL; any other change
//! of the directory waits for them.

mod backend;
mod directory;
mod files;

pub(crate) use directory::{DataDir, Locks, OpenDir};

use std::fs::File;
use std::io::Write as _;
use std::sync::mpsc;
use std::thread::JoinHandle;

use etcdmain::PurgeFailure;
use member::{DiskOp, Input};
use transport::os::path_error;

use crate::driver::{Event, Events};
use crate::failpoints::Point;
use backend::{Backend, Update};
use directory::{DB, RECEIVED_DB};
use files::Files;

/// The member's handle on the disk thread.
pub(crate) struct Disk {
    dir: DataDir,
    batches: mpsc::Sender<(u64, Vec<DiskOp>)>,
    thread: JoinHandle<Result<(), String>>,
}

impl Disk {
    pub(crate) fn start(open: OpenDir, events: Events) -> Disk {
        let (dir, (batches, queue)) = (open.dir.clone(), mpsc::channel());
        let thread = std::thread::spawn(move || {
            let result = Writer::new(open).run(&queue, &events);
            if let Err(reason) = &result {
                events.send(Event::Input(Input::DiskFailed { reason: reason.clone() }));
            }
            result
        });
        Disk { dir, batches, thread }
    }

    /// Queues operations. The member gets `Input::DiskDone` for any `op` but 0.
    pub(crate) fn submit(&self, op: u64, ops: Vec<DiskOp>) {
        let _ = self.batches.send((op, ops));
    }

    pub(crate) fn check_dirs(&self) -> Result<(), PurgeFailure> {
        self.dir.check_listable()
    }

    /// Waits until everything submitted is durable.
    pub(crate) fn finish(self) -> Result<(), String> {
        drop(self.batches);
        self.thread.join().unwrap_or_else(|_| Err("the disk thread panicked".into()))
    }
}

/// The WAL file that is being appended to.
struct Segment {
    path: String,
    file: File,
    /// Appended, but not written yet.
    buffer: Vec<u8>,
    must_sync: bool,
}

impl Segment {
    fn new(path: String, file: File) -> Segment {
        Segment { path, file, buffer: Vec::new(), must_sync: false }
    }
}

struct Writer {
    dir: DataDir,
    files: Files,
    segment: Option<Segment>,
    backend: Backend,
    /// The files of a snapshot from the leader are being saved, and its WAL record is not yet.
    is_receiving: bool,
    _lock: Option<File>,
}

impl Writer {
    fn new(OpenDir { dir, locks, files }: OpenDir) -> Writer {
        let backend = Backend::start(dir.db_path(), locks.db, files);
        let segment = locks.log.map(|(path, file)| Segment::new(path, file));
        Writer { dir, files, segment, backend, is_receiving: false, _lock: locks.directory }
    }

    fn run(
        mut self,
        queue: &mpsc::Receiver<(u64, Vec<DiskOp>)>,
        events: &Events,
    ) -> Result<(), String> {
        let mut done = Vec::new();
        while let Ok(first) = queue.recv() {
            let queued: Vec<_> = queue.try_iter().collect();
            for (op, ops) in std::iter::once(first).chain(queued) {
                ops.into_iter().try_for_each(|it| self.perform(it, op == 0))?;
                done.extend((op != 0).then_some(op));
            }
            self.flush()?;
            done.drain(..).for_each(|op| events.send(Event::Input(Input::DiskDone { op })));
        }
        self.close_segment()?;
        self.backend.finish()
    }

    /// `is_routine` means that the member does not wait for the operation.
    fn perform(&mut self, op: DiskOp, is_routine: bool) -> Result<(), String> {
        match op {
            DiskOp::Append { path, bytes } => self.segment(path)?.buffer.extend_from_slice(&bytes),
            DiskOp::Sync { path } => self.segment(path)?.must_sync = true,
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
                self.settle()?;
                self.files.replace(&self.dir.path(&path), &bytes)?;
                if path.ends_with(RECEIVED_DB) {
                    self.is_receiving = true;
                    Point::BeforeSaveSnap.pass();
                } else if path.ends_with(".snap") {
                    Point::BeforeWalSaveSnapshot.pass();
                }
            }
            DiskOp::Truncate { path, len } => {
                self.settle()?;
                self.files.truncate(&self.dir.path(&path), len)?;
            }
            DiskOp::Rename { from, to } if to == DB => {
                self.settle()?;
                Point::BeforeOpenSnapshot.pass();
                self.backend.adopt(self.dir.path(&from))?;
                Point::AfterOpenSnapshot.pass();
                self.dir.remove_received_before(&from);
            }
            DiskOp::Rename { from, to } => {
                self.settle()?;
                self.files.rename(&self.dir.path(&from), &self.dir.path(&to))?;
            }
            DiskOp::Remove { path } => {
                self.settle()?;
                self.files.remove(&self.dir.path(&path))?;
            }
        }
        Ok(())
    }

    fn update_db(&mut self, update: Update, is_routine: bool) -> Result<(), String> {
        self.flush()?;
        self.backend.update(update)?;
        if is_routine { Ok(()) } else { self.backend.wait() }
    }

    /// Completes all earlier operations.
    fn settle(&mut self) -> Result<(), String> {
        self.flush()?;
        self.backend.wait()
    }

    fn segment(&mut self, path: String) -> Result<&mut Segment, String> {
        if self.segment.as_ref().is_some_and(|open| open.path != path) {
            self.close_segment()?;
        }
        Ok(match &mut self.segment {
            Some(segment) => segment,
            slot @ None => {
                let file = self.files.open_for_append(&self.dir.path(&path))?;
                slot.insert(Segment::new(path, file))
            }
        })
    }

    fn close_segment(&mut self) -> Result<(), String> {
        if let Some(segment) = &mut self.segment {
            segment.must_sync = true;
        }
        self.flush()?;
        self.segment = None;
        Ok(())
    }

    /// Writes the appended bytes, and syncs them if any operation asked for that.
    fn flush(&mut self) -> Result<(), String> {
        let Some(Segment { path, file, buffer, must_sync }) = &mut self.segment else {
            return Ok(());
        };
        if buffer.is_empty() && !*must_sync {
            return Ok(());
        }
        Point::BeforeSave.pass();
        file.write_all(buffer).map_err(|it| path_error("write", self.dir.path(path), &it))?;
        buffer.clear();
        if std::mem::take(must_sync) {
            Point::WalBeforeSync.pass();
            self.files.sync(file).map_err(|it| path_error("sync", self.dir.path(path), &it))?;
            Point::WalAfterSync.pass();
        }
        Point::AfterSave.pass();
        if std::mem::take(&mut self.is_receiving) {
            Point::AfterSaveSnap.pass();
            Point::BeforeApplySnap.pass();
        }
        Ok(())
    }
}

//! Keeps the database file up to date on its own thread, atomically and without copying it.
//!
//! An update from the member rewrites the beginning and the end of the file, and a crash must never
//! leave half of one. bbolt achieves that with copy-on-write pages. Here there are two files: updates
//! go to the spare one, which is synced and then takes the database's name. The former database
//! becomes the spare, and gets the updates that it missed along with the next ones.

use std::fs::{self, File};
use std::io::{self, Seek as _, SeekFrom, Write as _};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use bytes::Bytes;
use transport::file_lock::try_lock;
use transport::os::{path_error, private_file_options};

use super::files::{DurableFs, with_suffix};
use crate::driver::EventSender;
use crate::failpoints::Point;

/// Routine updates are collected for this long, like etcd's `--backend-batch-interval`.
const BATCH_INTERVAL: Duration = Duration::from_millis(100);

/// The new contents of the file: `bytes`, with the old file's range `kept` inserted at its place.
pub(super) struct Update {
    pub(super) kept: Range<u64>,
    pub(super) bytes: Bytes,
}

enum Command {
    Update(Update),
    /// Commits the updates, renames this file to the database if there is one, and then answers.
    Wait(Option<PathBuf>, mpsc::Sender<()>),
}

/// The disk thread's handle on the database's thread.
pub(super) struct Backend {
    commands: mpsc::Sender<Command>,
    thread: Option<JoinHandle<Result<(), String>>>,
}

impl Backend {
    /// `db` is the open and locked database, if there is one.
    pub(super) fn start(
        path: PathBuf,
        db: Option<File>,
        files: DurableFs,
        events: EventSender,
    ) -> Backend {
        let (commands, queue) = mpsc::channel();
        let pair = DbFilePair { path, files, db, spare: None, missed: Vec::new(), new: Vec::new() };
        let run =
            move || pair.run(&queue).inspect_err(|reason| super::report_failure(&events, reason));
        Backend { commands, thread: Some(std::thread::spawn(run)) }
    }

    pub(super) fn update(&mut self, update: Update) -> Result<(), String> {
        self.commands.send(Command::Update(update)).or_else(|_| self.join_thread())
    }

    /// Waits until all updates are durable.
    pub(super) fn wait_until_durable(&mut self) -> Result<(), String> {
        self.commit_and_wait(None)
    }

    /// Makes another file the database.
    pub(super) fn adopt_db(&mut self, from: PathBuf) -> Result<(), String> {
        self.commit_and_wait(Some(from))
    }

    fn commit_and_wait(&mut self, from: Option<PathBuf>) -> Result<(), String> {
        let (done, answer) = mpsc::channel();
        let _ = self.commands.send(Command::Wait(from, done));
        answer.recv().or_else(|_| self.join_thread())
    }

    /// Commits the last updates and removes the spare file.
    pub(super) fn finish(mut self) -> Result<(), String> {
        self.commands = mpsc::channel().0;
        self.join_thread()
    }

    /// The result of the thread, which has ended or is about to.
    fn join_thread(&mut self) -> Result<(), String> {
        let ended = self.thread.take().and_then(|thread| thread.join().ok());
        ended.unwrap_or_else(|| Err("the database thread panicked".into()))
    }
}

struct DbFilePair {
    path: PathBuf,
    files: DurableFs,
    /// Both stay open so that they stay locked.
    db: Option<File>,
    spare: Option<File>,
    /// The updates that the database has and the spare does not, and those that neither has.
    missed: Vec<Update>,
    new: Vec<Update>,
}

impl DbFilePair {
    fn run(mut self, queue: &mpsc::Receiver<Command>) -> Result<(), String> {
        let mut due: Option<Instant> = None;
        loop {
            let command = match due {
                Some(due) => queue.recv_timeout(due.saturating_duration_since(Instant::now())),
                None => queue.recv().map_err(RecvTimeoutError::from),
            };
            if let Ok(Command::Update(update)) = command {
                due.get_or_insert_with(|| Instant::now() + BATCH_INTERVAL);
                if update.kept.is_empty() {
                    self.missed.clear();
                    self.new.clear();
                }
                self.new.push(update);
                continue;
            }
            due = None;
            self.commit()?;
            match command {
                Ok(Command::Wait(from, done)) => {
                    from.map_or(Ok(()), |from| self.adopt_db(&from))?;
                    let _ = done.send(());
                }
                Err(RecvTimeoutError::Disconnected) => {
                    return self.files.remove(&self.spare_path());
                }
                _ => {}
            }
        }
    }

    /// etcd removes files whose names begin with `db.tmp` when it starts.
    fn spare_path(&self) -> PathBuf {
        with_suffix(&self.path, ".tmp")
    }

    fn commit(&mut self) -> Result<(), String> {
        if self.new.is_empty() {
            return Ok(());
        }
        let spare_path = self.spare_path();
        let old_path = with_suffix(&self.path, ".tmp.old");
        let spare = match self.spare.take() {
            Some(spare) => spare,
            None => self.create_spare(&spare_path)?,
        };
        let mut updates = self.missed.iter().chain(&self.new);
        let written = updates
            .try_for_each(|it| apply_update(&spare, it))
            .and_then(|()| self.files.sync(&spare));
        written.map_err(|error| path_error("write", &spare_path, &error))?;
        // A second link keeps the old file while the new one takes its name.
        let _ = fs::remove_file(&old_path);
        let is_kept = self.db.is_some() && fs::hard_link(&self.path, &old_path).is_ok();
        Point::BeforeCommit.trigger();
        self.replace_db(&spare_path)?;
        Point::AfterCommit.trigger();
        let old = self.db.replace(spare);
        self.spare = old.filter(|_| is_kept && fs::rename(&old_path, &spare_path).is_ok());
        self.missed = std::mem::take(&mut self.new);
        if self.spare.is_none() {
            self.missed.clear();
            let _ = fs::remove_file(&old_path);
        }
        Ok(())
    }

    /// Gives another file the database's name. Some file systems on Windows cannot replace an open
    /// file; there the database is closed first, and does not become the spare.
    fn replace_db(&mut self, from: &Path) -> Result<(), String> {
        let renamed = self.files.rename(from, &self.path);
        if renamed.is_err() && cfg!(windows) {
            self.db = None;
            return self.files.rename(from, &self.path);
        }
        renamed
    }

    /// A copy of the database, unless the first update replaces all of it.
    fn create_spare(&self, path: &Path) -> Result<File, String> {
        // A file left by a crash may be a second link to the database.
        let _ = fs::remove_file(path);
        let created = private_file_options().write(true).create_new(true).open(path);
        let mut spare = created.map_err(|error| path_error("open", path, &error))?;
        try_lock(&spare);
        if self.new.first().is_some_and(|update| !update.kept.is_empty()) {
            let copied = File::open(&self.path).and_then(|mut db| io::copy(&mut db, &mut spare));
            copied.map_err(|error| path_error("write", path, &error))?;
        }
        Ok(spare)
    }

    fn adopt_db(&mut self, from: &Path) -> Result<(), String> {
        let file = File::options().write(true).open(from);
        let file = file.map_err(|error| path_error("open", from, &error))?;
        try_lock(&file);
        self.replace_db(from)?;
        (self.db, self.spare, self.missed) = (Some(file), None, Vec::new());
        Ok(())
    }
}

fn apply_update(mut file: &File, Update { kept, bytes }: &Update) -> io::Result<()> {
    let (head, tail) =
        bytes.split_at_checked(kept.start as usize).ok_or(io::ErrorKind::InvalidInput)?;
    file.rewind()?;
    file.write_all(head)?;
    file.seek(SeekFrom::Start(kept.end))?;
    file.write_all(tail)?;
    file.set_len(kept.end + tail.len() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]
        #[test]
        fn the_file_has_every_update_whenever_it_is_waited_for(
            steps in prop::collection::vec((0u8..8, any::<(u8, u8)>(), prop::collection::vec(any::<u8>(), 0..30)), 1..20),
        ) {
            let temporary = tempfile::tempdir().expect("a temporary directory");
    let dir = temporary.path().to_owned();
            let path = dir.join("db");
            let received = dir.join("received");
            let mut backend = Backend::start(path.clone(), None, DurableFs { syncs: false }, EventSender::channel().0);
            let mut expected: Vec<u8> = Vec::new();
            for (kind, (from, to), bytes) in steps {
                let start = usize::from(from).min(bytes.len()).min(expected.len());
                let end = start + usize::from(to) % (expected.len() - start + 1);
                if kind == 0 {
                    fs::write(&received, &bytes).expect("a writable directory");
                    prop_assert_eq!(backend.adopt_db(received.clone()), Ok(()));
                    expected = bytes;
                } else {
                    expected = [&bytes[..start], &expected[start..end], &bytes[start..]].concat();
                    let update = Update { kept: start as u64..end as u64, bytes: bytes.into() };
                    prop_assert_eq!(backend.update(update), Ok(()));
                }
                if kind < 5 {
                    prop_assert_eq!(backend.wait_until_durable(), Ok(()));
                    prop_assert_eq!(&fs::read(&path).expect("a database"), &expected);
                }
            }
            prop_assert_eq!(backend.finish(), Ok(()));
            prop_assert_eq!(fs::read(&path).expect("a database"), expected);
            prop_assert_eq!(fs::read_dir(&dir).expect("a directory").count(), 1);
        }
    }
}

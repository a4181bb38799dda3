//! File descriptors of processes: the console, pipes, files and devices.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use executor::{PipeReader, PipeWriter};

use crate::files::{Device, FileRef};
use crate::kernel::Kernel;
use crate::limits::Limit;

/// An open file description. Clones share its offset.
#[derive(Clone)]
pub enum Fd {
    /// Reads return end of file; writes are discarded.
    Null,
    Zero,
    Random(Rc<dyn Kernel>),
    Full,
    Console {
        kernel: Rc<dyn Kernel>,
        stderr: bool,
    },
    /// The terminal's lines.
    Keyboard(Rc<dyn Kernel>),
    /// The standard input of a script, which is empty. A program that needs a person at the keyboard
    /// ends the whole script through this function, with a message ([`Io::refuse_in_script`]).
    Script(Rc<dyn Fn(String)>),
    Reader(PipeReader),
    /// A pipe that counts as a terminal: the input of a remote interactive session.
    TerminalPipe(PipeReader),
    Writer(PipeWriter),
    File(Rc<OpenFile>),
    /// A connection from `/dev/tcp`. It only shows that the port is open, and carries no data.
    Socket(Rc<dyn Kernel>),
}

pub struct OpenFile {
    file: FileRef,
    offset: Cell<usize>,
    append: bool,
    kernel: Rc<dyn Kernel>,
}

/// Why a write did not happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteError {
    BrokenPipe,
    NoSpace,
    BadDescriptor,
}

impl Fd {
    pub fn device(kernel: &Rc<dyn Kernel>, device: Device) -> Fd {
        match device {
            Device::Null => Fd::Null,
            Device::Zero => Fd::Zero,
            Device::Random => Fd::Random(kernel.clone()),
            Device::Full => Fd::Full,
        }
    }

    pub fn file(kernel: &Rc<dyn Kernel>, file: FileRef, append: bool) -> Fd {
        let offset = Cell::new(0);
        let kernel = kernel.clone();
        Fd::File(Rc::new(OpenFile { file, offset, append, kernel }))
    }

    /// Like `isatty`.
    pub fn is_terminal(&self) -> bool {
        match self {
            Fd::Keyboard(_) | Fd::TerminalPipe(_) => true,
            Fd::Console { kernel, .. } => kernel.is_terminal(),
            _ => false,
        }
    }

    /// Everything up to the end of file.
    ///
    /// # Errors
    /// The limit's message, as soon as there are more bytes than it allows.
    pub async fn read_to_end(&self, limit: Limit) -> Result<Vec<u8>, String> {
        let mut all = Vec::new();
        loop {
            let bytes = self.read(1 << 16).await;
            if bytes.is_empty() {
                return Ok(all);
            }
            limit.check(all.len() + bytes.len())?;
            all.extend(bytes);
        }
    }

    /// At most `max_bytes`; empty at end of file.
    pub async fn read(&self, max_bytes: usize) -> Vec<u8> {
        match self {
            Fd::Null | Fd::Script(_) | Fd::Console { .. } | Fd::Writer(_) | Fd::Socket(_) => {
                Vec::new()
            }
            Fd::Zero | Fd::Full => vec![0; max_bytes],
            Fd::Random(kernel) => {
                let words =
                    (0..max_bytes.div_ceil(8)).flat_map(|_| kernel.random_u64().to_le_bytes());
                words.take(max_bytes).collect()
            }
            Fd::Keyboard(kernel) => kernel.read_line(max_bytes).await,
            Fd::Reader(pipe) | Fd::TerminalPipe(pipe) => pipe.read(max_bytes).await,
            Fd::File(open) => {
                let file = open.file.borrow();
                let start = open.offset.get().min(file.bytes.len());
                let end = start.saturating_add(max_bytes).min(file.bytes.len());
                open.offset.set(end);
                file.bytes[start..end].to_vec()
            }
        }
    }

    pub async fn write(&self, bytes: &[u8]) -> Result<(), WriteError> {
        match self {
            Fd::Null | Fd::Script(_) | Fd::Zero | Fd::Random(_) => Ok(()),
            Fd::Full => Err(WriteError::NoSpace),
            Fd::Reader(_) | Fd::TerminalPipe(_) => Err(WriteError::BadDescriptor),
            Fd::Console { kernel, stderr } => print(&**kernel, *stderr, bytes).await,
            // A terminal's descriptors all lead to the same device.
            Fd::Keyboard(kernel) => print(&**kernel, false, bytes).await,
            Fd::Writer(pipe) => pipe.write(bytes).await.map_err(|_| WriteError::BrokenPipe),
            Fd::File(open) => open.write(bytes),
            // Port checks send an empty line, which no server answers.
            Fd::Socket(_) if bytes.trim_ascii().is_empty() => Ok(()),
            Fd::Socket(kernel) => {
                print(&**kernel, true, b"bash: sending data to /dev/tcp: not in this lab\n")
                    .await?;
                Err(WriteError::BadDescriptor)
            }
        }
    }
}

async fn print(kernel: &dyn Kernel, stderr: bool, bytes: &[u8]) -> Result<(), WriteError> {
    let held_us = kernel.print(stderr, bytes).ok_or(WriteError::BrokenPipe)?;
    if held_us > 0 {
        kernel.sleep_us(held_us).await;
    }
    Ok(())
}

impl OpenFile {
    /// The position of the next read or write, which clones of the descriptor share.
    pub fn offset(&self) -> &Cell<usize> {
        &self.offset
    }

    fn write(&self, bytes: &[u8]) -> Result<(), WriteError> {
        self.kernel.check_space(bytes.len()).map_err(|_| WriteError::NoSpace)?;
        self.kernel.mark_written(&self.file);
        let mut file = self.file.borrow_mut();
        let start = if self.append { file.bytes.len() } else { self.offset.get() };
        let end = start + bytes.len();
        if file.bytes.len() < end {
            file.bytes.resize(end, 0);
        }
        file.bytes[start..end].copy_from_slice(bytes);
        file.modified_us = self.kernel.wall_us();
        self.offset.set(end);
        Ok(())
    }
}

/// The file descriptors of a process, or of one command within a shell.
///
/// A command's redirections form a layer over those of the enclosing commands, and `exec` writes
/// through to the layer below ([`Io::persist_redirections`]). A clone is an independent table, as
/// after `fork`.
pub struct Io {
    layer: Rc<FdLayer>,
}

#[derive(Default)]
struct FdLayer {
    /// `None` marks a closed descriptor.
    fds: RefCell<BTreeMap<u32, Option<Fd>>>,
    parent: Option<Rc<FdLayer>>,
}

impl FdLayer {
    /// Adds the descriptors visible from this layer that `fds` does not have yet.
    fn collect_fds(&self, fds: &mut BTreeMap<u32, Option<Fd>>) {
        for (fd, to) in self.fds.borrow().iter() {
            fds.entry(*fd).or_insert_with(|| to.clone());
        }
        if let Some(below) = &self.parent {
            below.collect_fds(fds);
        }
    }

    /// Changes a descriptor where it was last redirected, or for the whole process.
    fn set_fd(&self, fd: u32, to: Option<Fd>) {
        match &self.parent {
            Some(below) if !self.fds.borrow().contains_key(&fd) => below.set_fd(fd, to),
            _ => drop(self.fds.borrow_mut().insert(fd, to)),
        }
    }
}

impl Clone for Io {
    fn clone(&self) -> Io {
        let mut fds = BTreeMap::new();
        self.layer.collect_fds(&mut fds);
        Io { layer: Rc::new(FdLayer { fds: RefCell::new(fds), parent: None }) }
    }
}

impl Io {
    /// Standard input is `/dev/null`; both outputs go to the console.
    pub fn console(kernel: &Rc<dyn Kernel>) -> Io {
        let mut io = Io { layer: Rc::default() };
        io.set(0, Fd::Null);
        io.set(1, Fd::Console { kernel: kernel.clone(), stderr: false });
        io.set(2, Fd::Console { kernel: kernel.clone(), stderr: true });
        io
    }

    /// Like [`Io::console`], with the keyboard as standard input.
    pub fn terminal(kernel: &Rc<dyn Kernel>) -> Io {
        Io::console(kernel).with_fd(0, Fd::Keyboard(kernel.clone()))
    }

    /// Adds a layer for a command's redirections.
    pub fn with_new_layer(&self) -> Io {
        let parent = Some(self.layer.clone());
        Io { layer: Rc::new(FdLayer { fds: RefCell::default(), parent }) }
    }

    /// Applies this command's redirections permanently to its shell, as `exec` does.
    pub fn persist_redirections(&self) {
        if let Some(below) = &self.layer.parent {
            for (fd, to) in self.layer.fds.take() {
                below.set_fd(fd, to);
            }
        }
    }

    /// Closes all descriptors of the command and its shell after a program has replaced the shell.
    /// Otherwise the unused copies would keep pipe readers from seeing end of file.
    pub fn close_all(&self) {
        let mut layer = Some(&self.layer);
        while let Some(this) = layer {
            this.fds.borrow_mut().clear();
            layer = this.parent.as_ref();
        }
    }

    pub fn get(&self, fd: u32) -> Option<Fd> {
        let mut layer = &self.layer;
        loop {
            if let Some(to) = layer.fds.borrow().get(&fd) {
                return to.clone();
            }
            layer = layer.parent.as_ref()?;
        }
    }

    pub fn set(&mut self, fd: u32, to: Fd) {
        self.layer.fds.borrow_mut().insert(fd, Some(to));
    }

    pub fn close(&mut self, fd: u32) {
        self.layer.fds.borrow_mut().insert(fd, None);
    }

    /// A copy for another process, with one descriptor replaced.
    pub fn with_fd(&self, fd: u32, to: Fd) -> Io {
        let mut io = self.clone();
        io.set(fd, to);
        io
    }

    /// Ends the script with this message, and never returns, if standard input is a script's.
    ///
    /// A login shell or a password prompt would read end of file there. The script would then go
    /// on, and run the lines that were meant for that program in its own shell.
    pub async fn refuse_in_script(&self, message: impl Into<String>) {
        if let Some(Fd::Script(refuse)) = self.get(0) {
            refuse(message.into());
            std::future::pending().await
        }
    }

    /// Writes to a descriptor; a closed one is an error.
    pub async fn write(&self, fd: u32, bytes: &[u8]) -> Result<(), WriteError> {
        match self.get(fd) {
            Some(fd) => fd.write(bytes).await,
            None => Err(WriteError::BadDescriptor),
        }
    }
}

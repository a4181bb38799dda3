//! File descriptors of processes: the console, pipes, files and devices.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use executor::{PipeReader, PipeWriter};

use crate::files::{Device, FileRef};
use crate::kernel::Kernel;

/// An open file description. Clones share its offset.
#[derive(Clone)]
pub enum Fd {
    /// Reads as end of file, swallows what is written.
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
    Reader(PipeReader),
    /// The same with a person at its other end: the terminal of whoever has come from elsewhere.
    Typed(PipeReader),
    Writer(PipeWriter),
    File(Rc<OpenFile>),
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
        let (offset, kernel) = (Cell::new(0), kernel.clone());
        Fd::File(Rc::new(OpenFile { file, offset, append, kernel }))
    }

    /// A person is at the other end.
    pub fn is_terminal(&self) -> bool {
        match self {
            Fd::Keyboard(_) | Fd::Typed(_) => true,
            Fd::Console { kernel, .. } => kernel.is_terminal(),
            _ => false,
        }
    }

    /// At most `max_bytes`; empty at end of file.
    pub async fn read(&self, max_bytes: usize) -> Vec<u8> {
        match self {
            Fd::Null | Fd::Console { .. } | Fd::Writer(_) => Vec::new(),
            Fd::Zero | Fd::Full => vec![0; max_bytes],
            Fd::Random(kernel) => {
                let words =
                    (0..max_bytes.div_ceil(8)).flat_map(|_| kernel.random_u64().to_le_bytes());
                words.take(max_bytes).collect()
            }
            Fd::Keyboard(kernel) => kernel.read_line(max_bytes).await,
            Fd::Reader(pipe) | Fd::Typed(pipe) => pipe.read(max_bytes).await,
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
            Fd::Null | Fd::Zero | Fd::Random(_) => Ok(()),
            Fd::Full => Err(WriteError::NoSpace),
            Fd::Reader(_) | Fd::Typed(_) => Err(WriteError::BadDescriptor),
            Fd::Console { kernel, stderr } => {
                print(&**kernel, *stderr, bytes).await;
                Ok(())
            }
            // A terminal's descriptors all lead to the same device.
            Fd::Keyboard(kernel) => {
                print(&**kernel, false, bytes).await;
                Ok(())
            }
            Fd::Writer(pipe) => pipe.write(bytes).await.map_err(|_| WriteError::BrokenPipe),
            Fd::File(open) => open.write(bytes),
        }
    }
}

async fn print(kernel: &dyn Kernel, stderr: bool, bytes: &[u8]) {
    let held_us = kernel.print(stderr, bytes);
    if held_us > 0 {
        kernel.sleep_us(held_us).await;
    }
}

impl OpenFile {
    fn write(&self, bytes: &[u8]) -> Result<(), WriteError> {
        self.kernel.room_for(bytes.len()).map_err(|_| WriteError::NoSpace)?;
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

/// The descriptors of a process or, within a shell, of one of its commands: a command's redirections
/// lie over what the commands around it have, and `exec` changes what lies below ([`Io::keep`]).
/// A clone is another process's: what happens to one is not seen in the other.
pub struct Io {
    layer: Rc<Layer>,
}

#[derive(Default)]
struct Layer {
    /// None is closed.
    fds: RefCell<BTreeMap<u32, Option<Fd>>>,
    below: Option<Rc<Layer>>,
}

impl Layer {
    /// Adds to `fds` what is seen from here and not there yet.
    fn collect(&self, fds: &mut BTreeMap<u32, Option<Fd>>) {
        for (fd, to) in self.fds.borrow().iter() {
            fds.entry(*fd).or_insert_with(|| to.clone());
        }
        if let Some(below) = &self.below {
            below.collect(fds);
        }
    }

    /// Changes a descriptor where it was last redirected, or for the whole process.
    fn change(&self, fd: u32, to: Option<Fd>) {
        match &self.below {
            Some(below) if !self.fds.borrow().contains_key(&fd) => below.change(fd, to),
            _ => drop(self.fds.borrow_mut().insert(fd, to)),
        }
    }
}

impl Clone for Io {
    fn clone(&self) -> Io {
        let mut fds = BTreeMap::new();
        self.layer.collect(&mut fds);
        Io { layer: Rc::new(Layer { fds: RefCell::new(fds), below: None }) }
    }
}

impl Io {
    /// Standard input from nowhere, both outputs to the console.
    pub fn console(kernel: &Rc<dyn Kernel>) -> Io {
        let mut io = Io { layer: Rc::default() };
        io.set(0, Fd::Null);
        io.set(1, Fd::Console { kernel: kernel.clone(), stderr: false });
        io.set(2, Fd::Console { kernel: kernel.clone(), stderr: true });
        io
    }

    /// The same with the keyboard as standard input.
    pub fn terminal(kernel: &Rc<dyn Kernel>) -> Io {
        Io::console(kernel).with(0, Fd::Keyboard(kernel.clone()))
    }

    /// For a command's redirections.
    pub fn over(&self) -> Io {
        let below = Some(self.layer.clone());
        Io { layer: Rc::new(Layer { fds: RefCell::default(), below }) }
    }

    /// Makes this command's redirections those of its shell, for good: what `exec` does.
    pub fn keep(&self) {
        if let Some(below) = &self.layer.below {
            for (fd, to) in self.layer.fds.take() {
                below.change(fd, to);
            }
        }
    }

    /// Closes all that the command and its shell have: a program has taken the shell's place, and whoever
    /// waits for the end of a pipe must not wait for what nobody uses.
    pub fn forget(&self) {
        let mut layer = Some(&self.layer);
        while let Some(this) = layer {
            this.fds.borrow_mut().clear();
            layer = this.below.as_ref();
        }
    }

    pub fn get(&self, fd: u32) -> Option<Fd> {
        let mut layer = &self.layer;
        loop {
            if let Some(to) = layer.fds.borrow().get(&fd) {
                return to.clone();
            }
            layer = layer.below.as_ref()?;
        }
    }

    pub fn set(&mut self, fd: u32, to: Fd) {
        self.layer.fds.borrow_mut().insert(fd, Some(to));
    }

    pub fn close(&mut self, fd: u32) {
        self.layer.fds.borrow_mut().insert(fd, None);
    }

    /// Another process's, with one that differs.
    pub fn with(&self, fd: u32, to: Fd) -> Io {
        let mut io = self.clone();
        io.set(fd, to);
        io
    }

    /// Writes to a descriptor; a closed one is an error.
    pub async fn write(&self, fd: u32, bytes: &[u8]) -> Result<(), WriteError> {
        match self.get(fd) {
            Some(fd) => fd.write(bytes).await,
            None => Err(WriteError::BadDescriptor),
        }
    }
}

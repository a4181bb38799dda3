//! An advisory lock on a file, as bbolt takes it (`bolt_unix.go`, `bolt_windows.go`).
//!
//! Use this instead of [`File::try_lock`]. On Windows that lock is mandatory: it also blocks the
//! holder's own reads and writes through other handles.

use std::fs::File;

/// Locks the file until it is closed. Returns false only if another handle has the lock, because some
/// file systems have no locks.
#[cfg(not(windows))]
pub fn try_lock(file: &File) -> bool {
    !matches!(file.try_lock(), Err(std::fs::TryLockError::WouldBlock))
}

/// Locks the last possible byte, which no read or write touches. The file must be open for more than
/// appending.
#[cfg(windows)]
pub fn try_lock(file: &File) -> bool {
    use std::os::windows::io::AsRawHandle;

    use windows_sys::Win32::Foundation::ERROR_LOCK_VIOLATION;
    use windows_sys::Win32::Storage::FileSystem::LockFile;

    // SAFETY: the handle is open for as long as `file` is borrowed.
    let is_locked = unsafe { LockFile(file.as_raw_handle(), u32::MAX, u32::MAX, 1, 0) } != 0;
    is_locked || std::io::Error::last_os_error().raw_os_error() != Some(ERROR_LOCK_VIOLATION as i32)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn a_lock_excludes_other_locks_but_not_reads_or_writes() {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let path = dir.path().join("file");
        let holder = File::create(&path).unwrap();
        let other = File::open(&path).unwrap();
        assert!(try_lock(&holder) && !try_lock(&other));
        fs::write(&path, "data").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"data");
        drop(holder);
        assert!(try_lock(&other));
    }
}

//! The operating system as etcd's programs see it: files with Go's errors, the clock, randomness,
//! and the release to behave like.

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use etcdctl::{FileKind, Files};
use proto::{Profile, Release};
use ring::rand::{SecureRandom as _, SystemRandom};

/// The variable that selects the release of `etcd`, `etcdctl` and `etcdutl`.
pub const PROFILE_VARIABLE: &str = "ETCD_LAB_PROFILE";

/// The release that [`PROFILE_VARIABLE`] names, or 3.7.
///
/// # Errors
/// The variable names no release that the lab has.
pub fn release_from_env() -> Result<Release, String> {
    let name = std::env::var_os(PROFILE_VARIABLE).unwrap_or_default();
    let name = name.to_string_lossy();
    if name.is_empty() {
        return Ok(Profile::V3_7.release());
    }
    let minor = Profile::ALL.into_iter().find(|profile| profile.minor_version() == name);
    minor.map(Profile::release).or_else(|| Release::parse(&name)).ok_or_else(|| {
        let known = Profile::ALL.map(Profile::minor_version).join(", ");
        format!("{PROFILE_VARIABLE}={name:?} is not a release; use one of {known}")
    })
}

/// Unix time in microseconds.
pub fn wall_us() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_micros() as u64
}

/// Sixty-four bits of OS randomness.
///
/// # Panics
/// The system has no source of randomness.
pub fn random_u64() -> u64 {
    let mut bytes = [0; 8];
    SystemRandom::new().fill(&mut bytes).expect("the system has a source of randomness");
    u64::from_le_bytes(bytes)
}

/// Raises the soft limit of open files to the hard one, as Go's runtime does. The usual soft limit
/// of 1,024 would otherwise limit the number of clients.
pub fn raise_descriptor_limit() {
    #[cfg(unix)]
    {
        use nix::sys::resource::{Resource::RLIMIT_NOFILE, getrlimit, setrlimit};
        /// macOS reports no hard limit, but may refuse a soft one above this.
        const OPEN_MAX: nix::libc::rlim_t = 10_240;
        if let Ok((soft, hard)) = getrlimit(RLIMIT_NOFILE) {
            let _ = setrlimit(RLIMIT_NOFILE, hard, hard)
                .or_else(|_| setrlimit(RLIMIT_NOFILE, soft.max(OPEN_MAX), hard));
        }
    }
}

/// An error as Go prints it: `no such file or directory`.
pub fn go_error(error: &io::Error) -> String {
    let text = error.to_string();
    let text = text.split(" (os error").next().unwrap_or_default();
    let mut chars = text.chars();
    match error.raw_os_error() {
        Some(_) => chars.next().into_iter().flat_map(char::to_lowercase).chain(chars).collect(),
        None => text.to_string(),
    }
}

/// Go's `PathError`: `open PATH: permission denied`.
pub fn path_error(operation: &str, path: impl AsRef<Path>, error: &io::Error) -> String {
    format!("{operation} {}: {}", path.as_ref().display(), go_error(error))
}

/// Options for a file that only its owner can read, if it is created.
pub fn private_file_options() -> OpenOptions {
    #[cfg_attr(not(unix), expect(unused_mut))]
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options
}

/// Creates a directory and its parents with access for the owner only, as etcd's programs do.
///
/// # Errors
/// The system's error.
pub fn make_private_dirs(path: &Path) -> io::Result<()> {
    let mut builder = DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.recursive(true).create(path)
}

/// An argument, variable or file name as text that keeps all its bytes.
pub fn encode_os_str(name: &std::ffi::OsStr) -> String {
    golang::strings::encode_lossless(name.as_encoded_bytes())
}

/// The reverse of [`encode_os_str`].
pub fn decode_path(text: &str) -> PathBuf {
    #[cfg(unix)]
    {
        use std::os::unix::ffi::OsStringExt as _;
        std::ffi::OsString::from_vec(golang::strings::decode_lossless(text)).into()
    }
    #[cfg(not(unix))]
    text.into()
}

/// The real file system.
#[derive(Clone, Copy, Debug)]
pub struct OsFiles;

impl OsFiles {
    fn write(mut options: OpenOptions, path: &str, bytes: &[u8]) -> Result<(), String> {
        let opened = options.write(true).create(true).truncate(true).open(decode_path(path));
        let mut file = opened.map_err(|error| path_error("open", path, &error))?;
        file.write_all(bytes).map_err(|error| path_error("write", path, &error))?;
        // A device or a pipe cannot be synced.
        if file.metadata().is_ok_and(|it| it.is_file()) {
            file.sync_all().map_err(|error| path_error("sync", path, &error))
        } else {
            Ok(())
        }
    }
}

impl Files for OsFiles {
    fn stat(&self, path: &str) -> Result<FileKind, String> {
        let found = fs::metadata(decode_path(path)).map_err(|it| path_error("stat", path, &it))?;
        Ok(if found.is_dir() {
            FileKind::Directory
        } else {
            FileKind::File { size_bytes: found.len() }
        })
    }

    fn read_file(&self, path: &str) -> Result<Vec<u8>, String> {
        let mut file = File::open(decode_path(path)).map_err(|it| path_error("open", path, &it))?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes).map_err(|error| path_error("read", path, &error))?;
        Ok(bytes)
    }

    fn write_file(&self, path: &str, bytes: &[u8]) -> Result<(), String> {
        OsFiles::write(OpenOptions::new(), path, bytes)
    }

    fn write_private_file(&self, path: &str, bytes: &[u8]) -> Result<(), String> {
        OsFiles::write(private_file_options(), path, bytes)
    }

    fn check_writable(&self, path: &str) -> Result<(), String> {
        let opened = OpenOptions::new().write(true).open(decode_path(path));
        opened.map(drop).map_err(|error| path_error("open", path, &error))
    }

    fn make_dirs(&self, path: &str) -> Result<(), String> {
        make_private_dirs(&decode_path(path)).map_err(|error| match error.kind() {
            io::ErrorKind::AlreadyExists => format!("mkdir {path}: not a directory"),
            _ => path_error("mkdir", path, &error),
        })
    }

    fn list_dir(&self, path: &str) -> Result<Vec<String>, String> {
        let failed = |error: io::Error| match error.kind() {
            io::ErrorKind::NotADirectory => path_error("readdirent", path, &error),
            _ => path_error("open", path, &error),
        };
        let entries = fs::read_dir(decode_path(path)).map_err(failed)?;
        let names = entries.map(|entry| Ok(encode_os_str(&entry.map_err(failed)?.file_name())));
        let mut names = names.collect::<Result<Vec<String>, String>>()?;
        names.sort();
        Ok(names)
    }

    fn rename(&self, from: &str, to: &str) -> Result<(), String> {
        let moved = fs::rename(decode_path(from), decode_path(to));
        moved.map_err(|error| format!("rename {from} {to}: {}", go_error(&error)))
    }

    fn remove_all(&self, path: &str) -> Result<(), String> {
        let full = decode_path(path);
        let removed = fs::symlink_metadata(&full).and_then(|found| {
            if found.is_dir() { fs::remove_dir_all(&full) } else { fs::remove_file(&full) }
        });
        match removed {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                Err(path_error("unlinkat", path, &error))
            }
            _ => Ok(()),
        }
    }
}

/// Ignores SIGHUP, and returns whether it was ignored already.
#[cfg(unix)]
pub fn ignore_hangup() -> bool {
    use nix::sys::signal::{SigHandler, Signal, signal};
    // SAFETY: no handler is installed, and the previous one is not called.
    matches!(unsafe { signal(Signal::SIGHUP, SigHandler::SigIgn) }, Ok(SigHandler::SigIgn))
}

//! etcdctl and etcdutl on real sockets and files.

/// Runs `etcdctl` with the arguments after the program's name, and returns its exit status.
pub fn run_etcdctl(_args: &[std::ffi::OsString]) -> u8 {
    1
}

/// The same for `etcdutl`.
pub fn run_etcdutl(_args: &[std::ffi::OsString]) -> u8 {
    1
}

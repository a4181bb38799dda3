//! The system's CAs, found as Go's `crypto/x509` finds them on Unix.
//!
//! Left out: the keychain of macOS, where `/etc/ssl/cert.pem` is used, and the certificate store of
//! Windows, where only the two variables count.

use std::path::PathBuf;
use std::{env, fs};

/// The bundles of Debian, Fedora, openSUSE, OpenELEC, CentOS and Alpine. The first one found counts.
const FILES: [&str; 6] = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/pki/tls/cacert.pem",
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "/etc/ssl/cert.pem",
];
/// All files in all of these count.
const DIRECTORIES: [&str; 2] = ["/etc/ssl/certs", "/etc/pki/tls/certs"];

/// The CAs as one PEM file. `SSL_CERT_FILE` and `SSL_CERT_DIR` replace the default places.
pub(crate) fn load() -> Vec<u8> {
    let variable = |name| env::var_os(name).filter(|value| !value.is_empty());
    let bundle = match variable("SSL_CERT_FILE") {
        Some(path) => fs::read(path).ok(),
        None => FILES.iter().find_map(|path| fs::read(path).ok()),
    };
    let directories = match variable("SSL_CERT_DIR") {
        Some(list) => env::split_paths(&list).collect(),
        None => DIRECTORIES.map(PathBuf::from).to_vec(),
    };
    let entries = directories.iter().flat_map(fs::read_dir).flatten().flatten();
    let files = entries.map(|entry| entry.path()).filter(|path| path.is_file()).flat_map(fs::read);
    bundle.into_iter().chain(files).collect::<Vec<_>>().join(&b'\n')
}

//! Starts that must fail and change no file. The messages are those of etcd 3.7.4.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use nix::sys::signal::Signal;

use super::calls::Client;
use super::certificates::Authority;
use super::process::Etcd;

/// All files below a directory, with their contents.
fn read_files(path: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    match fs::read_dir(path) {
        Ok(entries) => {
            entries.flat_map(|entry| read_files(&entry.expect("an entry").path())).collect()
        }
        Err(_) => fs::read(path).map(|bytes| (path.into(), bytes)).into_iter().collect(),
    }
}

async fn assert_refused(etcd: &mut Etcd, message: &str) {
    let before = read_files(&etcd.path("data"));
    etcd.spawn();
    assert_eq!(etcd.wait_for_exit().await.code(), Some(1), "{message}");
    let log = etcd.log();
    let last = log.lines().last().unwrap_or_default();
    assert!(last.starts_with(r#"{"level":"fatal""#) && last.contains(message), "no {message}");
    assert!(read_files(&etcd.path("data")) == before, "the files have changed before {message}");
}

#[tokio::test]
async fn a_port_in_use_is_reported() {
    let mut etcd = Etcd::new();
    for address in [etcd.client.address.clone(), etcd.peer.address.clone()] {
        let _other = std::net::TcpListener::bind(&address).unwrap();
        let message = format!("listen tcp {address}: bind: address already in use");
        assert_refused(&mut etcd, &message).await;
    }
}

#[tokio::test]
async fn a_foreign_data_directory_is_left_alone() {
    const WAL: &str = "data/member/wal/0000000000000000-0000000000000000.wal";
    for (names, message) in [
        (&["data"][..], "readdirent data: not a directory"),
        (&["data/member/x", "data/proxy/x"], "both member and proxy directories exist"),
        // etcd empties this file and then crashes.
        (&[WAL], "wal: max entry size limit exceeded"),
    ] {
        let mut etcd = Etcd::new();
        for name in names {
            fs::create_dir_all(etcd.path(name).parent().unwrap()).unwrap();
            etcd.dir.write(name, "another program's file\n".repeat(2000));
        }
        assert_refused(&mut etcd, message).await;
    }
}

#[tokio::test]
async fn a_foreign_database_is_left_alone_in_a_panic() {
    let mut etcd = Etcd::new();
    fs::create_dir_all(etcd.path("data/member/snap")).unwrap();
    etcd.dir.write("data/member/snap/db", "another program's file\n".repeat(2000));
    let before = read_files(&etcd.path("data"));
    etcd.spawn();
    assert_eq!(etcd.wait_for_exit().await.code(), Some(2));
    let log = etcd.log();
    assert!(log.contains(r#""error":"invalid database""#), "{log}");
    assert_eq!(log.lines().last(), Some("panic: failed to open database"));
    assert!(read_files(&etcd.path("data")) == before, "the files have changed");
}

#[tokio::test]
async fn an_unreadable_key_is_reported() {
    let mut etcd = Etcd::new();
    let authority = Authority::new("trusted");
    authority.secure_clients(&mut etcd);
    etcd.dir.write("text", "not a key");
    etcd.dir.write("other.key", authority.issue("other").1);
    for (file, message) in [
        ("missing", "open missing: no such file or directory"),
        (".", "read .: is a directory"),
        ("text", "tls: failed to find any PEM data in key input"),
        ("other.key", "tls: private key does not match public key"),
    ] {
        etcd.set_flags(&format!("key-file={file}"));
        assert_refused(&mut etcd, message).await;
    }
    authority.secure_peers(&mut etcd);
    etcd.set_flags("key-file=own.key peer-key-file=text");
    assert_refused(&mut etcd, "tls: failed to find any PEM data in key input").await;
}

#[tokio::test]
async fn a_second_process_waits_for_a_locked_data_directory_and_refuses_a_locked_wal() {
    let mut first = Etcd::new();
    first.start().await;
    let client = Client::for_member(&first).await;
    let mut written = client.put_keys("before", 2).await;

    let mut second = Etcd::new();
    second.set_flags(&format!("wal-dir={}", first.path("data/member/wal").display()));
    assert_refused(&mut second, "fileutil: file already locked").await;

    second.set_flags(&format!("data-dir={}", first.path("data").display()));
    second.spawn();
    // The lock must outlast the replacements of the database file that these writes cause.
    written.extend(client.put_keys("during", 2).await);
    second.wait_for_log("db file is flocked by another process, or taking too long").await;
    written.extend(client.put_keys("after", 2).await);
    first.stop(Signal::SIGTERM).await;
    second.wait_until_ready().await;
    Client::for_member(&second).await.assert_has_keys(&written).await;
}

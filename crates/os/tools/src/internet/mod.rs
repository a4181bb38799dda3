//! The part of the world outside that the lab has: the places where etcd's releases lie, by their real
//! addresses.
//!
//! What an archive holds are the lab's own programs; they name the release that was asked for and behave as
//! the lab's of that line. An archive for another kind of processor has programs that do not start here.
//! Left out: releases for other systems, sources and signatures, which answer 404, and every other host, which
//! has no address here.

use bytes::Bytes;
use posix::ProgramFile;
use posix::ustar::{self, Entry};
use proto::http::{Header, Response};
use proto::{Profile, Release};
use sha2::{Digest, Sha256};

use crate::archive::gzip;

/// An address that is nobody's, for programs that show one.
pub(crate) const SOME_ADDRESS: &str = "192.0.2.1";

const GITHUB: &str = "github.com";
/// Where GitHub sends whoever wants a file of a release.
const ASSETS: &str = "release-assets.githubusercontent.com";
/// The other place that etcd's pages name.
const BUCKET: &str = "storage.googleapis.com";

const PROCESSORS: [&str; 4] = ["amd64", "arm64", "ppc64le", "s390x"];
/// When the lab's archives were made: the beginning of 2026.
const MADE_S: u64 = 1_767_225_600;

/// That host is there.
pub(crate) fn knows(host: &str) -> bool {
    [GITHUB, ASSETS, BUCKET].contains(&host)
}

/// What such a host answers to a GET.
pub(crate) fn get(host: &str, target: &str) -> Response {
    let path = target.split('?').next().unwrap_or_default();
    match host {
        GITHUB => github(path),
        // Both keep the releases in a folder of that name.
        _ => served(path.strip_prefix("/etcd/")),
    }
}

fn github(path: &str) -> Response {
    // The project has moved, and its old place leads to the new one.
    if let Some(rest) = path.strip_prefix("/coreos/etcd/") {
        return moved(301, format!("https://{GITHUB}/etcd-io/etcd/{rest}"));
    }
    let asked = path.strip_prefix("/etcd-io/etcd/releases/download/");
    match asked.filter(|asked| file(asked).is_some()) {
        Some(asked) => moved(302, format!("https://{ASSETS}/etcd/{asked}")),
        None => not_found(),
    }
}

fn moved(status: u32, place: String) -> Response {
    Response { status, headers: vec![Header::new("Location", place)], body: Bytes::new() }
}

fn not_found() -> Response {
    let headers = vec![Header::new("Content-Type", "text/plain; charset=utf-8")];
    Response { status: 404, headers, body: Bytes::from_static(b"Not Found") }
}

fn served(asked: Option<&str>) -> Response {
    let Some(body) = asked.and_then(file) else { return not_found() };
    let headers = vec![
        Header::new("Content-Type", "application/octet-stream"),
        Header::new("Content-Length", body.len().to_string()),
    ];
    Response { status: 200, headers, body: body.into() }
}

/// `v3.4.23/etcd-v3.4.23-linux-amd64.tar.gz` or `v3.4.23/SHA256SUMS`.
fn file(asked: &str) -> Option<Vec<u8>> {
    let (version, name) = asked.split_once('/')?;
    let release = Release::parse(version.strip_prefix('v')?)?;
    if name == "SHA256SUMS" {
        let line = |processor: &&str| {
            let sum = Sha256::digest(archive(release, processor));
            let sum: String = sum.iter().map(|byte| format!("{byte:02x}")).collect();
            format!("{sum}  {}.tar.gz\n", folder(release, processor))
        };
        return Some(PROCESSORS.iter().map(line).collect::<String>().into_bytes());
    }
    let is_it = |processor: &&&str| name == format!("{}.tar.gz", folder(release, processor));
    PROCESSORS.iter().find(is_it).map(|processor| archive(release, processor))
}

fn folder(release: Release, processor: &str) -> String {
    format!("etcd-v{release}-linux-{processor}")
}

fn archive(release: Release, processor: &str) -> Vec<u8> {
    let folder = folder(release, processor);
    let entry = |name: &str, mode: u32, bytes: Option<Vec<u8>>| Entry {
        name: format!("{folder}/{name}").into_bytes(),
        mode,
        owner: 1000,
        modified_s: MADE_S,
        bytes,
    };
    let read_me = format!(
        "etcd, etcdctl and their like as etcd-lab has them. They say that they are {release}, and behave as \
         {} does.\n",
        release.profile.version()
    );
    let mut entries = vec![entry("", 0o755, None), entry("README.md", 0o644, Some(read_me.into()))];
    let names = ["etcd", "etcdctl", "etcdutl"];
    // The third came with 3.5.
    let count = if release.profile >= Profile::V3_5 { 3 } else { 2 };
    for name in &names[..count] {
        let mut bytes = ProgramFile { name: (*name).into(), release }.to_bytes();
        if processor != "amd64" {
            // The processor's number in ELF, which no loader here takes.
            bytes[18] = 0xff;
        }
        entries.push(entry(name, 0o755, Some(bytes)));
    }
    gzip::pack(&ustar::write(&entries))
}

#[cfg(test)]
mod tests {
    use proto::http::header;

    use super::*;

    /// Follows what leads elsewhere.
    fn follow(url: &str) -> Response {
        let (host, target) = url.split_once('/').expect("a path");
        let response = get(host, &format!("/{target}"));
        match header(&response.headers, "Location") {
            Some(place) => follow(place.strip_prefix("https://").expect("a URL")),
            None => response,
        }
    }

    #[test]
    fn both_places_of_the_project_have_its_releases_and_the_sums_fit() {
        let name = "etcd-v3.3.9-linux-amd64.tar.gz";
        let old = follow(&format!("github.com/coreos/etcd/releases/download/v3.3.9/{name}"));
        let new = follow(&format!("github.com/etcd-io/etcd/releases/download/v3.3.9/{name}"));
        assert_eq!((old.status, &old.body), (200, &new.body));
        let sums = follow("storage.googleapis.com/etcd/v3.3.9/SHA256SUMS");
        let sum: String =
            Sha256::digest(&new.body).iter().map(|byte| format!("{byte:02x}")).collect();
        let sums = String::from_utf8(sums.body.to_vec()).expect("text");
        assert!(sums.contains(&format!("{sum}  {name}\n")), "{sums}");
        let entries = ustar::read(&gzip::unpack(&new.body).expect("packed")).expect("an archive");
        let names: Vec<_> =
            entries.iter().map(|entry| String::from_utf8_lossy(&entry.name)).collect();
        assert_eq!(names[3], "etcd-v3.3.9-linux-amd64/etcdctl");
    }

    #[test]
    fn what_was_never_released_is_not_found() {
        for path in [
            "etcd-io/etcd/releases/download/v3.4.99/etcd-v3.4.99-linux-amd64.tar.gz",
            "etcd-io/etcd/releases/download/v3.4.23/etcd-v3.4.24-linux-amd64.tar.gz",
            "etcd-io/etcd/releases/download/3.4.23/etcd-3.4.23-linux-amd64.tar.gz",
            "etcd-io/bbolt/releases",
        ] {
            assert_eq!(follow(&format!("github.com/{path}")).status, 404, "{path}");
        }
    }
}

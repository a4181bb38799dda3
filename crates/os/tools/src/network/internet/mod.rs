//! A simulated internet that has only etcd's release downloads, at their real URLs.
//!
//! The archives contain the lab's programs, which report the requested release and behave like the
//! lab's version of that minor release. Programs for architectures other than amd64 do not start.
//!
//! A release that was never published returns 404. For every other address on the internet, the
//! tools report that the lab has none.

use core::net::Ipv4Addr;

use bytes::Bytes;
use posix::ustar::{self, Entry};
use posix::{Process, ProgramFile};
use proto::http::{Header, Response};
use proto::{Profile, Release};
use sha2::{Digest, Sha256};

use super::getent;
use crate::text::archive::gzip;

/// A reserved documentation address, for programs that print the server's address.
pub(crate) const PLACEHOLDER_ADDRESS: &str = "192.0.2.1";

const GITHUB: &str = "github.com";
/// The host that GitHub redirects release downloads to.
const ASSETS: &str = "release-assets.githubusercontent.com";
/// The other download host in etcd's documentation.
const BUCKET: &str = "storage.googleapis.com";
const API: &str = "api.github.com";

/// The ends of names that the internet's DNS does not resolve either.
const PRIVATE_DOMAINS: &str = ".local .localdomain .localhost .internal .intranet .lan .home .corp .private \
    .test .example .invalid .arpa .svc .cluster .default .example.com .example.net .example.org";

const ARCHITECTURES: [&str; 4] = ["amd64", "arm64", "ppc64le", "s390x"];
/// The modification time in the archives: the start of 2026.
const MODIFIED_S: u64 = 1_767_225_600;

/// Whether the host is on the internet: a public name or address that `/etc/hosts` does not list.
pub(crate) fn is_public_host(process: &Process, host: &str) -> bool {
    if let Ok(address) = host.parse::<Ipv4Addr>() {
        let is_shared = matches!(address.octets(), [0 | 224.., ..] | [100, 64..128, ..]);
        let is_local = address.is_private() || address.is_loopback() || address.is_link_local();
        let is_listed = getent::read_hosts(process).iter().any(|(own, _)| own == host);
        return !(is_shared || is_local || is_listed || address.is_documentation());
    }
    let host = host.to_ascii_lowercase();
    let top = host.rsplit_once('.').map_or("", |(_, top)| top);
    let is_private =
        PRIVATE_DOMAINS.split(' ').any(|end| host.ends_with(end)) && !host.starts_with("www.");
    let is_public =
        top.len() > 1 && top.bytes().all(|byte| byte.is_ascii_alphabetic()) && !is_private;
    is_public && process.kernel.resolve(&host).is_none()
}

/// The message for an address on the internet that the lab does not serve.
pub(crate) fn not_served_error(address: &str) -> String {
    let hint = if address.contains("cfssl") { "; cfssl is already installed" } else { "" };
    format!(
        "{address}: not in this lab, which has no internet apart from etcd's releases for Linux{hint}"
    )
}

/// The host's response to a GET request, if the lab has it.
pub(crate) fn handle_get(host: &str, target: &str) -> Option<Response> {
    let path = target.split('?').next().unwrap_or_default();
    let (root, path) = match host {
        GITHUB => ("", path),
        API => ("/repos", path.strip_prefix("/repos")?),
        ASSETS | BUCKET => return download_response(path.strip_prefix("/etcd/")?),
        _ => return None,
    };
    // The repository has moved, and the old URL redirects to the new one.
    let releases = format!("https://{host}{root}/etcd-io/etcd/releases");
    if let Some(rest) = path.strip_prefix("/coreos/etcd/releases") {
        return Some(redirect_response(301, releases + rest));
    }
    let latest = Release::latest(*Profile::ALL.last()?);
    let path = path.strip_prefix("/etcd-io/etcd/releases/")?.trim_end_matches('/');
    Some(match (host, path.split_once('/').unwrap_or((path, ""))) {
        (API, ("latest", "")) => release_api_response(latest),
        (API, ("tags", tag)) => release_api_response(Release::parse(tag)?),
        (GITHUB, ("latest", "")) => redirect_response(302, format!("{releases}/tag/v{latest}")),
        (GITHUB, ("latest", rest)) => redirect_response(
            302,
            format!("{releases}/download/v{latest}/{}", rest.strip_prefix("download/")?),
        ),
        (GITHUB, ("tag", tag)) => ok_response(
            "text/html",
            format!("<title>Release v{}</title>\n", Release::parse(tag)?).into(),
        ),
        (GITHUB, ("download", asset_path)) => match download_response(asset_path)? {
            Response { status: 200, .. } => {
                redirect_response(302, format!("https://{ASSETS}/etcd/{asset_path}"))
            }
            not_found => not_found,
        },
        _ => return None,
    })
}

/// The fields of a release in GitHub's API that install scripts read.
fn release_api_response(release: Release) -> Response {
    let releases = format!("https://{GITHUB}/etcd-io/etcd/releases");
    let archives =
        ARCHITECTURES.map(|processor| format!("{}.tar.gz", archive_dir_name(release, processor)));
    let asset = |name: &String| {
        format!(
            "    {{\n      \"name\": \"{name}\",\n      \
             \"browser_download_url\": \"{releases}/download/v{release}/{name}\"\n    }}"
        )
    };
    let assets: Vec<String> = archives.iter().chain([&"SHA256SUMS".into()]).map(asset).collect();
    let json = format!(
        "{{\n  \"html_url\": \"{releases}/tag/v{release}\",\n  \"tag_name\": \"v{release}\",\n  \
         \"name\": \"v{release}\",\n  \"assets\": [\n{}\n  ]\n}}\n",
        assets.join(",\n")
    );
    ok_response("application/json; charset=utf-8", json.into())
}

fn redirect_response(status: u32, place: String) -> Response {
    Response { status, headers: vec![Header::new("Location", place)], body: Bytes::new() }
}

fn not_found_response() -> Response {
    let headers = vec![Header::new("Content-Type", "text/plain; charset=utf-8")];
    Response { status: 404, headers, body: Bytes::from_static(b"Not Found") }
}

fn ok_response(kind: &str, body: Vec<u8>) -> Response {
    let length = Header::new("Content-Length", body.len().to_string());
    Response {
        status: 200,
        headers: vec![Header::new("Content-Type", kind), length],
        body: body.into(),
    }
}

/// A file of a release, such as `v3.4.23/SHA256SUMS`. `None` if it may exist outside the lab.
fn download_response(asset_path: &str) -> Option<Response> {
    if let Some(body) = release_asset(asset_path) {
        return Some(ok_response("application/octet-stream", body));
    }
    let is_older =
        ["v0.", "v2.", "v3.0.", "v3.1.", "v3.2."].iter().any(|old| asset_path.starts_with(old));
    let others = ["-alpha.", "-beta.", "-darwin-", "-windows-", ".asc"];
    (!is_older && !others.iter().any(|other| asset_path.contains(other))).then(not_found_response)
}

/// `v3.4.23/etcd-v3.4.23-linux-amd64.tar.gz` or `v3.4.23/SHA256SUMS`.
fn release_asset(asset_path: &str) -> Option<Vec<u8>> {
    let (version, name) = asset_path.split_once('/')?;
    let release = Release::parse(version.strip_prefix('v')?)?;
    if name == "SHA256SUMS" {
        let line = |processor: &&str| {
            let sum = Sha256::digest(build_archive(release, processor));
            let sum: String = sum.iter().map(|byte| format!("{byte:02x}")).collect();
            format!("{sum}  {}.tar.gz\n", archive_dir_name(release, processor))
        };
        return Some(ARCHITECTURES.iter().map(line).collect::<String>().into_bytes());
    }
    let is_it =
        |processor: &&&str| name == format!("{}.tar.gz", archive_dir_name(release, processor));
    ARCHITECTURES.iter().find(is_it).map(|processor| build_archive(release, processor))
}

fn archive_dir_name(release: Release, processor: &str) -> String {
    format!("etcd-v{release}-linux-{processor}")
}

fn build_archive(release: Release, processor: &str) -> Vec<u8> {
    let dir = archive_dir_name(release, processor);
    let entry = |name: &str, mode: u32, bytes: Option<Vec<u8>>| Entry {
        name: format!("{dir}/{name}").into_bytes(),
        mode,
        owner: 1000,
        group: 1000,
        modified_s: MODIFIED_S,
        bytes,
        ..Entry::default()
    };
    let read_me = format!(
        "etcd, etcdctl and their like as etcd-lab has them. They say that they are {release}, and behave as \
         {} does.\n",
        release.profile.version()
    );
    let mut entries = vec![entry("", 0o755, None), entry("README.md", 0o644, Some(read_me.into()))];
    let names = ["etcd", "etcdctl", "etcdutl"];
    // etcdutl was added in 3.5.
    let count = if release.profile >= Profile::V3_5 { 3 } else { 2 };
    for name in &names[..count] {
        let mut bytes = ProgramFile { name: (*name).into(), release }.to_bytes();
        if processor != "amd64" {
            // Set the ELF machine type to one that the lab cannot run.
            bytes[18] = 0xff;
        }
        entries.push(entry(name, 0o755, Some(bytes)));
    }
    gzip::compress(&ustar::write(&entries))
}

#[cfg(test)]
mod tests {
    use proto::http::header;

    use super::*;

    /// Fetches a URL, following redirects.
    fn follow_redirects(url: &str) -> Response {
        let (host, target) = url.split_once('/').expect("a path");
        let response = handle_get(host, &format!("/{target}")).expect("it is served");
        match header(&response.headers, "Location") {
            Some(place) => follow_redirects(place.strip_prefix("https://").expect("a URL")),
            None => response,
        }
    }

    #[test]
    fn old_and_new_urls_serve_releases_with_matching_checksums() {
        let name = "etcd-v3.3.9-linux-amd64.tar.gz";
        let old =
            follow_redirects(&format!("github.com/coreos/etcd/releases/download/v3.3.9/{name}"));
        let new =
            follow_redirects(&format!("github.com/etcd-io/etcd/releases/download/v3.3.9/{name}"));
        assert_eq!((old.status, &old.body), (200, &new.body));
        let sums = follow_redirects("storage.googleapis.com/etcd/v3.3.9/SHA256SUMS");
        let sum: String =
            Sha256::digest(&new.body).iter().map(|byte| format!("{byte:02x}")).collect();
        let sums = String::from_utf8(sums.body.to_vec()).expect("text");
        assert!(sums.contains(&format!("{sum}  {name}\n")), "{sums}");
        let entries =
            ustar::read(&gzip::decompress(&new.body).expect("packed")).expect("an archive");
        let names: Vec<_> =
            entries.iter().map(|entry| String::from_utf8_lossy(&entry.name)).collect();
        assert_eq!(names[3], "etcd-v3.3.9-linux-amd64/etcdctl");
    }

    #[test]
    fn unknown_releases_return_404() {
        for path in [
            "etcd-io/etcd/releases/download/v3.4.99/etcd-v3.4.99-linux-amd64.tar.gz",
            "etcd-io/etcd/releases/download/v3.4.23/etcd-v3.4.24-linux-amd64.tar.gz",
            "etcd-io/etcd/releases/download/3.4.23/etcd-3.4.23-linux-amd64.tar.gz",
        ] {
            assert_eq!(follow_redirects(&format!("github.com/{path}")).status, 404, "{path}");
        }
        for path in ["/etcd-io/bbolt/releases", "/etcd-io/etcd/releases/download/v3.2.9/SHA256SUMS"]
        {
            assert!(handle_get(GITHUB, path).is_none(), "{path} exists, but not in the lab");
        }
    }
}

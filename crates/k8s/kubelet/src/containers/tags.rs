//! Decides which tags exist: versions up to the newest major one, and floating tags such as
//! `latest`.
//!
//! It does not check that a specific version was released. Typos nearly always produce a version
//! that is far too high, or a word that no image uses.

/// The Kubernetes minor version of the lab's programs.
const KUBERNETES_MINOR: u32 = 37;
/// A higher minor version is assumed to be a typo, such as `1.161`.
const MINOR_MAX: u32 = 99;

/// Words used as floating tags or as variant suffixes.
const WORDS: &[&str] = &[
    "alpine",
    "apache",
    "bionic",
    "bookworm",
    "browsers",
    "bullseye",
    "buster",
    "cli",
    "community",
    "corretto",
    "cuda",
    "current",
    "debian",
    "devel",
    "edge",
    "focal",
    "fpm",
    "glibc",
    "innovation",
    "jammy",
    "jdk",
    "jessie",
    "jetty",
    "jre",
    "latest",
    "lts",
    "main",
    "mainline",
    "management",
    "musl",
    "nightly",
    "noble",
    "openjdk",
    "oracle",
    "oraclelinux",
    "oss",
    "otel",
    "perl",
    "php",
    "r",
    "rawhide",
    "resolute",
    "rolling",
    "sid",
    "slim",
    "stable",
    "stream",
    "stretch",
    "temurin",
    "testing",
    "trixie",
    "ubi",
    "ubuntu",
    "uclibc",
    "unstable",
    "xenial",
];
/// Pre-release and update suffixes.
const STAGES: &[&str] = &["alpha", "b", "beta", "rc", "u"];

/// Whether an image whose newest major version is `major` has this tag.
pub(super) fn exists(tag: &str, major: u32) -> bool {
    let mut words = tag.split('-');
    let first = words.next().unwrap_or_default();
    let version = first.strip_prefix('v').unwrap_or(first);
    let is_number = version.starts_with(|c: char| c.is_ascii_digit());
    let is_known =
        if is_number { is_version(version, major) || is_date(first) } else { is_variant(first) };
    is_known && words.all(is_variant)
}

/// Whether Kubernetes has had such a release.
pub(super) fn is_kubernetes_release(tag: &str) -> bool {
    let Some(version) = tag.strip_prefix('v') else { return false };
    let parts: Vec<Option<u32>> = version.split('.').map(|part| part.parse().ok()).collect();
    matches!(parts[..], [Some(1), Some(minor), Some(_)] if minor <= KUBERNETES_MINOR)
}

/// `1.29`, `v3.2.1`, `3.15.0rc1`, `8u342`.
fn is_version(word: &str, major: u32) -> bool {
    let end = word.find(|c: char| c.is_ascii_alphabetic()).unwrap_or(word.len());
    let (numbers, stage) = word.split_at(end);
    let name = stage.trim_end_matches(|c: char| c.is_ascii_digit());
    let mut parts = numbers.split('.').map(|part| part.parse::<u32>().ok());
    parts.next().flatten().is_some_and(|first| first <= major)
        && parts.next().is_none_or(|second| second.is_some_and(|it| it <= MINOR_MAX))
        && parts.all(|part| part.is_some())
        && (stage.is_empty() || STAGES.contains(&name))
}

/// A date tag such as `20260127`, used for development builds.
fn is_date(word: &str) -> bool {
    word.len() == 8 && word.starts_with("20") && word.bytes().all(|it| it.is_ascii_digit())
}

/// `alpine`, `alpine3.22`, `bookworm`, `rc1`, `12`.
fn is_variant(word: &str) -> bool {
    let name = word.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.');
    !word.is_empty() && (name.is_empty() || WORDS.contains(&name) || STAGES.contains(&name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mistyped_tags_are_rejected_and_real_ones_accepted() {
        for (major, tags) in [
            (
                1,
                "latest 1 1.7.9 1.14.2 1.27-alpine stable-alpine3.20-slim 1.29.3-trixie-perl mainline",
            ),
            (3, "20260127 3.14-slim 3.15.0rc1 3.13.1-slim-bookworm v3.2.1 3.10.2 alpine"),
            (11, "9.0.100 11-jdk21-temurin 10.1-jre17"),
            (26, "24.04 noble 22-alpine lts-alpine 8u342-jdk 17-jdk-slim"),
            (13, "12.5-slim bookworm-20240110 trixie stream9 8.4-oraclelinux9 8-jdk17-corretto"),
        ] {
            for tag in tags.split(' ') {
                assert!(exists(tag, major), "{tag}");
            }
        }
        for tag in "1.161 2.3.5 9.9.9 latets v latest1x 1.27.test nonexistent 1.27-apline 1..2 1- -"
            .split(' ')
        {
            assert!(!exists(tag, 1), "{tag}");
        }
    }

    #[test]
    fn kubernetes_tags_need_a_full_version() {
        assert!(is_kubernetes_release("v1.11.3") && is_kubernetes_release("v1.37.2"));
        for wrong in ["1.37.2", "v1.37", "v1.99.0", "v2.0.0", "latest", "v1.37.x"] {
            assert!(!is_kubernetes_release(wrong), "{wrong}");
        }
    }
}

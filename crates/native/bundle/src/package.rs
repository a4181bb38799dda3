//! The release packages: the page for a static host and for npm, and the program as an archive, a
//! wheel, an npm package and a container image. Their bytes depend only on their files.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use serde_json::{Value, json};
use site::names::sha256;
use xtask::package::{PLATFORMS, Platform, VERSION};
use xtask::workspace::files_below;

use crate::assets::Files;
use crate::compress::gzip;
use crate::notices;

/// The version placeholder in the files of `web/package`.
const VERSION_PLACEHOLDER: &str = "0.0.0";
/// This address contains the placeholder, but must not change.
const ANY_ADDRESS: &str = "0.0.0.0";

/// The packages of the page, by file name.
///
/// # Errors
/// When a file cannot be read.
pub fn package_page(root: &Path, page: &Path) -> Result<Files> {
    let mut manifest = npm_manifest(root)?;
    let programs = PLATFORMS.map(|platform| (format!("etcd-lab-{}", platform.npm), VERSION));
    manifest["optionalDependencies"] = json!(BTreeMap::from(programs));
    let mut site = read_with_licence(root, &["HOSTING.txt"])?;
    let mut npm = read_with_licence(
        root,
        &["etcd-lab.js", "program.js", "start.js", "index.d.ts", "README.md"],
    )?;
    npm.insert("package.json".into(), serde_json::to_vec_pretty(&manifest)?);
    let text = fs::read(page.join(notices::FILE)).context("the page has no third-party notices")?;
    npm.insert(notices::FILE.into(), text);
    for path in files_below(page)? {
        let name = path.strip_prefix(page)?.to_string_lossy().replace('\\', "/");
        // Sites that use the npm package compress for themselves, and loopback needs no compression.
        if !name.ends_with(".br") && !name.ends_with(".gz") {
            npm.insert(format!("site/{name}"), fs::read(&path)?);
        }
        site.insert(name, fs::read(&path)?);
    }
    Ok(Files::from([
        (format!("etcd-lab-{VERSION}-site.tar.gz"), build_tar_gz("etcd-lab", &site)?),
        (format!("etcd-lab-{VERSION}.tgz"), build_tar_gz("package", &npm)?),
    ]))
}

/// The packages of the program, by file name.
///
/// # Errors
/// When a file cannot be read, or the notices cannot be generated.
pub fn package_program(root: &Path, platform: Platform, program: &[u8]) -> Result<Files> {
    build_program_packages(root, platform, program, &notices::generate(root, platform.target)?)
}

fn build_program_packages(
    root: &Path,
    platform: Platform,
    program: &[u8],
    notices: &[u8],
) -> Result<Files> {
    let mut files = read_with_licence(root, &["README.md"])?;
    files.insert(notices::FILE.into(), notices.to_vec());
    files.insert(platform.program_name().into(), program.to_vec());
    let stem = platform.archive_stem();
    let mut packages = Files::from([
        (format!("{stem}.tar.gz"), build_tar_gz(&stem, &files)?),
        (platform.wheel_file(), build_wheel(root, platform, program, notices)?),
    ]);
    let (os, cpu) = platform.npm.split_once('-').context("not a platform of npm")?;
    let manifest = json!({
        "name": format!("etcd-lab-{}", platform.npm),
        "version": VERSION,
        "description": format!("The program of the etcd-lab package for {os} on {cpu}"),
        "license": env!("CARGO_PKG_LICENSE"),
        "os": [os],
        "cpu": [cpu],
        "preferUnplugged": true,
    });
    files.insert("package.json".into(), serde_json::to_vec_pretty(&manifest)?);
    packages.insert(platform.npm_file(), build_tar_gz("package", &files)?);
    if platform.target.ends_with("-musl") {
        let text =
            read_template(root, "Containerfile")?.replace(PLATFORMS[0].target, platform.target);
        packages.insert("Containerfile".into(), text.into());
    }
    Ok(packages)
}

/// Installers put the files in `NAME.data/scripts` on the `PATH`. The Python code is for tests.
fn build_wheel(root: &Path, platform: Platform, program: &[u8], notices: &[u8]) -> Result<Vec<u8>> {
    let metadata = format!(
        "Metadata-Version: 2.1\nName: etcd-lab\nVersion: {VERSION}\nSummary: {}\nLicense: {}\n\
         Description-Content-Type: text/markdown\n\n{}",
        npm_manifest(root)?["description"].as_str().unwrap_or_default(),
        env!("CARGO_PKG_LICENSE"),
        read_template(root, "README.md")?,
    );
    let tags: String =
        platform.wheel.split('.').map(|tag| format!("Tag: py3-none-{tag}\n")).collect();
    let format = format!("Wheel-Version: 1.0\nGenerator: etcd-lab\nRoot-Is-Purelib: false\n{tags}");
    let info = |name| format!("etcd_lab-{VERSION}.dist-info/{name}");
    let mut files = Files::from([
        (format!("etcd_lab-{VERSION}.data/scripts/{}", platform.program_name()), program.to_vec()),
        (info("LICENSE"), fs::read(root.join("LICENSE"))?),
        (info(notices::FILE), notices.to_vec()),
        (info("METADATA"), metadata.into()),
        (info("WHEEL"), format.into()),
        (info("entry_points.txt"), "[pytest11]\netcd_lab = etcd_lab.plugin\n".into()),
    ]);
    for name in ["etcd_lab/__init__.py", "etcd_lab/plugin.py", "etcd_lab/py.typed"] {
        files.insert(name.into(), read_template(root, name)?.into());
    }
    let rows = files.iter().map(|(name, bytes)| {
        format!("{name},sha256={},{}\n", BASE64_URL_SAFE_NO_PAD.encode(sha256(bytes)), bytes.len())
    });
    let record: String = rows.chain([info("RECORD") + ",,\n"]).collect();
    files.insert(info("RECORD"), record.into());
    Ok(zip_files::write(files.iter().map(|(name, bytes)| (&name[..], &bytes[..], file_mode(name)))))
}

fn build_tar_gz(dir: &str, files: &Files) -> Result<Vec<u8>> {
    let mut tar = tar::Builder::new(Vec::new());
    for (name, bytes) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len() as u64);
        header.set_mode(file_mode(name));
        tar.append_data(&mut header, format!("{dir}/{name}"), &bytes[..])?;
    }
    gzip(&tar.into_inner()?)
}

fn file_mode(name: &str) -> u32 {
    if Path::new(name).file_stem().is_some_and(|stem| stem == "etcd-lab") { 0o755 } else { 0o644 }
}

fn read_template(root: &Path, name: &str) -> Result<String> {
    let text = fs::read_to_string(root.join("web/package").join(name));
    let text = text.with_context(|| format!("web/package/{name}"))?;
    let parts = text.split(ANY_ADDRESS).map(|part| part.replace(VERSION_PLACEHOLDER, VERSION));
    Ok(parts.collect::<Vec<_>>().join(ANY_ADDRESS))
}

fn npm_manifest(root: &Path) -> Result<Value> {
    Ok(serde_json::from_str(&read_template(root, "package.json")?)?)
}

fn read_with_licence(root: &Path, names: &[&str]) -> Result<Files> {
    let mut files = Files::from([("LICENSE".into(), fs::read(root.join("LICENSE"))?)]);
    for name in names {
        files.insert((*name).into(), read_template(root, name)?.into());
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_containerfile_gets_the_version_and_keeps_its_address() {
        let root = xtask::workspace::Workspace::find().unwrap().root;
        let text = read_template(&root, "Containerfile").unwrap();
        assert!(text.contains("--listen 0.0.0.0\n"), "{text}");
        assert!(text.contains(&format!("-v{VERSION}.tar.gz")), "{text}");
    }

    #[test]
    fn every_package_of_every_platform_has_an_executable_program_and_notices() {
        let root = xtask::workspace::Workspace::find().unwrap().root;
        for platform in PLATFORMS {
            let packages = build_program_packages(&root, platform, b"program", b"notices").unwrap();
            let stem = platform.archive_stem();
            for (file, dir) in
                [(format!("{stem}.tar.gz"), &*stem), (platform.npm_file(), "package")]
            {
                let mut tar = tar::Archive::new(flate2::read::GzDecoder::new(&packages[&file][..]));
                let entries: Vec<_> = tar.entries().unwrap().map(Result::unwrap).collect();
                assert!(entries.iter().any(|it| it.path().unwrap().ends_with(notices::FILE)));
                let programs = entries.iter().filter(|it| it.header().mode().unwrap() == 0o755);
                let paths: Vec<_> = programs.map(|it| it.path().unwrap().into_owned()).collect();
                assert_eq!(paths, [Path::new(dir).join(platform.program_name())]);
            }
            let wheel = rawzip::ZipArchive::from_slice(&packages[&platform.wheel_file()]).unwrap();
            let mode = |name: String| {
                let entry = wheel
                    .entries()
                    .flatten()
                    .find(|it| it.file_path().as_bytes() == name.as_bytes());
                entry.map(|it| it.external_attributes() >> 16)
            };
            let script = format!("etcd_lab-{VERSION}.data/scripts/{}", platform.program_name());
            assert_eq!(mode(script), Some(0o100755));
            assert!(mode(format!("etcd_lab-{VERSION}.dist-info/{}", notices::FILE)).is_some());
            assert_eq!(packages.contains_key("Containerfile"), stem.contains("musl"));
        }
    }
}

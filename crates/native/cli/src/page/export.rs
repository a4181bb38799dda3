//! `etcd-lab export`: writes the page as a static site.
//!
//! An export lists its files in [`FILE_LIST`]. The next export into that directory replaces those
//! files and keeps all others, such as `.git` or `CNAME`.

use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;
use std::path::{Component, Path};

use anyhow::{Context, Result, anyhow, bail};
use clap::ValueHint;

use super::{INDEX, Page, PageArgs, SERVICE_WORKER};
use crate::lessons::check_for_export;
use crate::output::{errln, outln};

const FILE_LIST: &str = "etcd-lab-export.txt";
const FILE_LIST_HEADER: &str = "# Written by `etcd-lab export`, which replaces these files:\n";
const LICENCE: &str = include_str!("../../../../../LICENSE");

pub(crate) const EXAMPLES: &str = "\
OUT must be new, empty or an earlier export. Copy it to any static host, under any path.
Your own lessons are run first. If one of their solutions fails, nothing is written.

Examples:
  etcd-lab export site
  etcd-lab export site --lessons my-lessons
  etcd-lab export site --add-lessons my-lessons";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Directory to write
    #[arg(value_hint = ValueHint::DirPath)]
    out: String,
    /// It names the only view that the page has.
    #[arg(long = "view", value_parser = ["simple"], hide = true)]
    _view: Option<String>,
    /// An http, https or mailto address to which "Report a problem" links
    #[arg(long, value_name = "URL", value_hint = ValueHint::Url, value_parser = parse_address)]
    report_to: Option<String>,
    #[command(flatten)]
    page: PageArgs,
}

/// Returns the address as the value of an HTML attribute.
fn parse_address(url: &str) -> Result<String> {
    let rest = ["https://", "http://", "mailto:"].iter().find_map(|it| url.strip_prefix(it));
    if rest.is_none_or(str::is_empty) {
        bail!("it must begin with https://, http:// or mailto:");
    } else if url.contains(|it: char| it.is_whitespace() || it.is_control() || "\"<>".contains(it))
    {
        bail!("spaces, quotes and angle brackets must be percent-encoded");
    }
    Ok(url.replace('&', "&amp;"))
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let out = &args.out;
    if out.is_empty() {
        bail!("OUT must name a directory");
    }
    let earlier = previous_export_files(Path::new(&out))?;
    let mut page = args.page.page()?;
    if let Some(own) = args.page.own_lessons() {
        let (changed, problems) = page.with_lessons(own)?;
        for problem in &problems {
            errln!("{problem}");
        }
        if !problems.is_empty() || !check_for_export(own)? {
            errln!("etcd-lab export: nothing was written");
            return Ok(1);
        }
        page = changed;
    }
    if let Some(address) = &args.report_to {
        page.set_root_attribute("data-report", address)?;
    }
    page.insert("LICENSE", LICENCE);
    page.0.remove(FILE_LIST);
    write(&page, Path::new(&out), &earlier)?;
    outln!("Wrote {} files to {out}. Copy that directory to a web server.", page.0.len())?;
    Ok(0)
}

/// The files of an earlier export in `out`.
///
/// # Errors
/// `out` holds something else.
fn previous_export_files(out: &Path) -> Result<BTreeSet<String>> {
    let is_empty = match fs::read_dir(out) {
        Ok(mut entries) => entries.next().is_none(),
        Err(error) if error.kind() == ErrorKind::NotFound => true,
        Err(error) => bail!("{}: {error}", out.display()),
    };
    let list = fs::read_to_string(out.join(FILE_LIST)).unwrap_or_default().replace("\r\n", "\n");
    let is_inside =
        |name: &&str| Path::new(name).components().all(|part| matches!(part, Component::Normal(_)));
    match list.strip_prefix(FILE_LIST_HEADER) {
        Some(names) => Ok(names.split_whitespace().filter(is_inside).map(String::from).collect()),
        None if is_empty => Ok(BTreeSet::new()),
        None => Err(anyhow!(
            "{} is not empty and is not an earlier export; choose a new directory",
            out.display()
        )),
    }
}

/// The order keeps a served directory usable throughout, and lets an interrupted export be repeated.
fn write(page: &Page, out: &Path, earlier: &BTreeSet<String>) -> Result<()> {
    let put = |name: &str, bytes: &[u8]| {
        let path = out.join(name);
        let written = fs::create_dir_all(path.parent().unwrap_or(out));
        let written = written.and_then(|()| fs::write(&path, bytes));
        written.with_context(|| path.display().to_string())
    };
    let put_list = |names: Vec<&str>| {
        put(FILE_LIST, format!("{FILE_LIST_HEADER}{}\n", names.join("\n")).as_bytes())
    };
    let mut names: Vec<&str> = page.0.keys().map(String::as_str).collect();
    let stale: Vec<&str> =
        earlier.iter().map(String::as_str).filter(|it| !names.contains(it)).collect();
    put_list([&names[..], &stale].concat())?;
    names.sort_by_key(|name| [INDEX, SERVICE_WORKER].contains(name));
    for name in &names {
        put(
            name,
            &page.file_bytes(name).with_context(|| format!("the page's {name} is damaged"))?,
        )?;
    }
    for path in stale.iter().map(|name| out.join(name)) {
        if let Err(error) = fs::remove_file(&path)
            && error.kind() != ErrorKind::NotFound
        {
            bail!("{}: {error}", path.display());
        }
    }
    put_list(names)
}

//! `cargo xtask`: serve, build, package, test, soak, gallery, bench, tidy, deps.

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context, Result, bail};
use site::listen::DEFAULT_PORT;
use xtask::check::{Part, Scope};
use xtask::page::{BuildMode, build};
use xtask::serve::{Options, serve};
use xtask::workspace::Workspace;
use xtask::{bench, check, deps, package, soak, tidy, translations, upstream};

const USAGE: &str = "\
usage: cargo xtask COMMAND

  serve [--port N] [--release] [--no-open]
                 build the lab and serve it on http://127.0.0.1:8080
  build          release build into dist/, with the size of each part
  package [--target TRIPLE] [--page DIR]
                 the site, and the program as an archive, a wheel and npm packages
  test [CRATE]   all checks and tests, including those in a browser; or those of one crate
  test --only lints|native|page
                 one part of the complete run
  test --changed [COMMIT]
                 the checks and tests of the changed crates and their dependants
  soak [PART]    the long checks; `soak list` names their parts
  soak upstream [--suite NAME] [--pairing server|tools] [--test PATTERN] [--jobs N]
                 a selection of etcd's own test suites: common, e2e, robustness
  gallery [WORD...]
                 check the layout of every view, or of the cases with these words, and write contact sheets
  bench [NAME]   run one benchmark, or all of them
  tidy           check the source rules only
  texts          print the page's English texts as a gettext template
  scripts        lint and type-check the JavaScript and Python only
  deps           check the dependencies only; their licences, sources and bans need cargo-deny";

fn main() -> ExitCode {
    let words: Vec<String> =
        std::env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned()).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match run_command(&words) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run_command(words: &[&str]) -> Result<()> {
    match words {
        ["serve", options @ ..] => {
            let options = parse_serve_options(options)?;
            serve(&Workspace::find()?, options)
        }
        ["build"] => build_release(&Workspace::find()?),
        ["package", options @ ..] => package::package(&Workspace::find()?, options).map(drop),
        ["pack", file] => package::pack_page(&Workspace::find()?, Path::new(file)),
        ["test"] => check::test(&Workspace::find()?, Scope::All),
        ["test", "--changed"] => check::test(&Workspace::find()?, Scope::Changed(None)),
        ["test", "--changed", since] => {
            check::test(&Workspace::find()?, Scope::Changed(Some(since)))
        }
        ["test", "--only", part] => {
            let part = match *part {
                "lints" => Part::Lints,
                "native" => Part::Native,
                "page" => Part::Page,
                _ => bail!("--only takes lints, native or page, not `{part}`"),
            };
            check::test(&Workspace::find()?, Scope::Only(part))
        }
        ["test", name] if !name.starts_with('-') => {
            check::test(&Workspace::find()?, Scope::Crate(name))
        }
        ["soak", "upstream", option, ..] if option.starts_with('-') => {
            upstream::run_suites(&Workspace::find()?, &words[2..])
        }
        ["soak", parts @ ..] => soak::soak(&Workspace::find()?, parts),
        ["gallery", words @ ..] => xtask::gallery::check(&Workspace::find()?, words),
        ["bench", names @ ..] => bench::bench(&Workspace::find()?, names),
        ["tidy"] => tidy::check(&Workspace::find()?.root),
        ["texts"] => {
            let (sources, _) = tidy::read_sources(&Workspace::find()?.root)?;
            print!("{}", translations::to_template(&translations::extract_texts(&sources)));
            Ok(())
        }
        ["scripts"] => xtask::scripts::check(&Workspace::find()?).map(drop),
        ["deps"] => deps::check(&Workspace::find()?.root).map(drop),
        [] | ["help" | "--help" | "-h"] => {
            println!("{USAGE}");
            Ok(())
        }
        ["version" | "--version" | "-V"] => {
            println!("etcd-lab {}", env!("CARGO_PKG_VERSION"));
            Ok(())
        }
        other => bail!("unknown command: {}\n\n{USAGE}", other.join(" ")),
    }
}

fn parse_serve_options(words: &[&str]) -> Result<Options> {
    let mut options = Options { port: DEFAULT_PORT, purpose: BuildMode::Serve, open: true };
    let mut words = words.iter();
    while let Some(word) = words.next() {
        let (name, value) = match word.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (*word, None),
        };
        match (name, value) {
            ("--port", value) => {
                let value = value.or_else(|| words.next().copied());
                let value = value.context("--port needs a number")?;
                options.port = value.parse().ok().with_context(|| {
                    format!("--port takes a number from 0 to 65535, not `{value}`")
                })?;
            }
            ("--release", None) => options.purpose = BuildMode::Release,
            ("--no-open", None) => options.open = false,
            _ => bail!("unknown option of serve: {word}\n\n{USAGE}"),
        }
    }
    Ok(options)
}

fn build_release(workspace: &Workspace) -> Result<()> {
    let dir = workspace.root.join("dist");
    build(workspace, BuildMode::Release, &dir)?;
    println!("Any static host can serve {}.", dir.display());
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn serve_accepts_options_in_any_order_and_reports_invalid_ones() {
        let options =
            |words: &[&str]| parse_serve_options(words).map_err(|error| error.to_string());
        let defaults = Options { port: DEFAULT_PORT, purpose: BuildMode::Serve, open: true };
        assert_eq!(options(&[]), Ok(defaults));
        let all = Options { port: 9000, purpose: BuildMode::Release, open: false };
        assert_eq!(options(&["--no-open", "--port", "9000", "--release"]), Ok(all));
        assert_eq!(options(&["--port=9000"]), Ok(Options { port: 9000, ..defaults }));
        for (words, message) in [
            (&["--port"][..], "--port needs a number"),
            (&["--port", "x"], "--port takes a number from 0 to 65535, not `x`"),
            (&["--port=65536"], "--port takes a number from 0 to 65535, not `65536`"),
            (&["--fast"], "unknown option of serve: --fast"),
            (&["--no-open=1"], "unknown option of serve: --no-open=1"),
        ] {
            let error = options(words).expect_err(message);
            assert!(error.starts_with(message), "{words:?}: {error}");
        }
    }
}

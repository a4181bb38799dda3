//! `cargo xtask`: serve, build, package, test, soak, gallery, bench, tidy, deps.

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Result;
use clap::{Args, Parser, Subcommand};
use xtask::check::{Part, Scope};
use xtask::page::{BuildMode, build};
use xtask::workspace::Workspace;
use xtask::{bench, check, deps, gallery, package, scripts, serve};
use xtask::{soak, tidy, translations, upstream};

/// Build, serve, test and measure etcd-lab
#[derive(Parser)]
#[command(name = "etcd-lab", bin_name = "cargo xtask", version)]
enum Command {
    /// Build the lab and serve it on http://127.0.0.1:8080
    #[expect(rustdoc::bare_urls, reason = "the comment is the help text")]
    Serve(serve::Options),
    /// Write the release build into dist/, and print the size of each part
    Build,
    /// Package the site, and the program as an archive, a wheel and npm packages
    Package(package::Options),
    /// Pack the page for the program's build script
    #[command(hide = true)]
    Pack { file: PathBuf },
    /// Run all checks and tests, including those in a browser
    Test(TestScope),
    /// Run the long checks; `soak list` names their parts
    #[command(args_conflicts_with_subcommands = true)]
    Soak {
        parts: Vec<String>,
        #[command(subcommand)]
        with_options: Option<SoakPart>,
    },
    /// Check the layout of every view, or of the cases with these words, and write contact sheets
    Gallery { words: Vec<String> },
    /// Run these benchmarks, or all of them
    Bench { names: Vec<String> },
    /// Check the source rules only
    Tidy,
    /// Print the page's English texts as a gettext template
    Texts,
    /// Lint and type-check the JavaScript and Python only
    Scripts,
    /// Check the dependencies only; their licences, sources and bans need cargo-deny
    Deps,
}

#[derive(Args)]
#[group(multiple = false)]
struct TestScope {
    /// Only the checks and tests of this crate
    #[arg(value_name = "CRATE")]
    package: Option<String>,
    /// Only one part of the complete run
    #[arg(long, value_name = "PART")]
    only: Option<Part>,
    /// Only the changed crates and their dependants
    #[arg(long, value_name = "COMMIT")]
    changed: Option<Option<String>>,
}

#[derive(Subcommand)]
enum SoakPart {
    /// Run a selection of etcd's own test suites
    Upstream(upstream::Options),
}

fn main() -> ExitCode {
    match run(Command::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(command: Command) -> Result<()> {
    let workspace = &Workspace::find()?;
    match command {
        Command::Serve(options) => serve::serve(workspace, options),
        Command::Build => {
            let dir = workspace.root.join("dist");
            build(workspace, BuildMode::Release, &dir)?;
            println!("Any static host can serve {}.", dir.display());
            Ok(())
        }
        Command::Package(options) => package::package(workspace, options).map(drop),
        Command::Pack { file } => package::pack_page(workspace, &file),
        Command::Test(TestScope { package, only, changed }) => {
            let scope = match (&package, only, &changed) {
                (Some(name), ..) => Scope::Crate(name),
                (_, Some(part), _) => Scope::Only(part),
                (.., Some(since)) => Scope::Changed(since.as_deref()),
                _ => Scope::All,
            };
            check::test(workspace, scope)
        }
        Command::Soak { with_options: Some(SoakPart::Upstream(options)), .. } => {
            upstream::run_suites(workspace, options)
        }
        Command::Soak { parts, .. } => soak::soak(workspace, &as_strs(&parts)),
        Command::Gallery { words } => gallery::check(workspace, &as_strs(&words)),
        Command::Bench { names } => bench::bench(workspace, &as_strs(&names)),
        Command::Tidy => tidy::check(&workspace.root),
        Command::Texts => {
            let (sources, _) = tidy::read_sources(&workspace.root)?;
            print!("{}", translations::to_template(&translations::extract_texts(&sources)));
            Ok(())
        }
        Command::Scripts => scripts::check(workspace).map(drop),
        Command::Deps => deps::check(&workspace.root).map(drop),
    }
}

fn as_strs(words: &[String]) -> Vec<&str> {
    words.iter().map(String::as_str).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> Result<Command, String> {
        Command::try_parse_from(["xtask"].into_iter().chain(line.split(' ')))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn options_are_read_in_any_order_and_invalid_ones_are_named() {
        let Ok(Command::Serve(options)) = parse("serve --no-open --port=9000 --release") else {
            panic!("serve takes these options");
        };
        assert_eq!(options, serve::Options { port: 9000, release: true, no_open: true });
        let changed = parse("test --changed");
        assert!(matches!(changed, Ok(Command::Test(TestScope { changed: Some(None), .. }))));
        let parts = parse("soak doc upstream");
        assert!(matches!(parts, Ok(Command::Soak { parts, .. }) if parts == ["doc", "upstream"]));

        for (line, named) in [
            ("serve --port", "--port"),
            ("serve --port=65536", "65536"),
            ("serve --fast", "--fast"),
            ("test lab --only page", "--only"),
            ("package --target z80", "there are no packages for `z80`"),
            ("soak upstream --suite unit", "unknown suite `unit`"),
            ("soak upstream --jobs=0", "--jobs"),
        ] {
            let error = parse(line).err().expect(line);
            assert!(error.contains(named), "{line}: {error}");
        }
    }
}

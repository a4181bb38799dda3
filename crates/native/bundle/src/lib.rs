//! Builds the static site from compiled Wasm modules and sources: wasm-bindgen's glue, hashed names
//! and precompressed copies. Crate `xtask` compiles the modules and runs this as a separate
//! program, so that the bundler's dependencies compile in parallel with them.
//!
//! It does not run `wasm-opt`, which takes minutes and saves little after brotli compression.

pub mod answers;
pub mod assets;
pub mod bindgen;
mod boot;
mod comments;
#[cfg(feature = "optimised")]
pub mod compress;
mod embed;
pub mod imports;
mod manual;
mod notices;
#[cfg(feature = "optimised")]
mod optimise;
#[cfg(feature = "release")]
pub mod package;
#[cfg(feature = "optimised")]
mod reorder;
mod service_worker;
pub mod sizes;
#[cfg(feature = "optimised")]
mod snip;
#[cfg(feature = "split")]
mod split;
#[cfg(any(feature = "split", test))]
mod split_loader;
#[cfg(feature = "optimised")]
mod symbols;
#[cfg(test)]
mod test_module;
#[cfg(feature = "optimised")]
mod tools;
mod translations;

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, anyhow, bail};
use base64::prelude::{BASE64_STANDARD, Engine};
use site::CSP;
use site::names::sha256;
use xtask::package::PLATFORMS;
use xtask::page::{BuildMode, MODULES, Module};
use xtask::process::run_step;
use xtask::workspace::{Workspace, files_below};

use crate::assets::{Files, INDEX, hash_names};
use crate::bindgen::{BindgenOutput, Names, run_bindgen};
use crate::imports::check_deterministic;
use crate::sizes::{Size, Sizes};

/// Kinds of files that `web/` may hold beside its Rust code.
const WEB_EXTENSIONS: [&str; 6] = ["js", "svg", "png", "txt", "woff2", "webmanifest"];

/// The style sheets, each with the names of the files that it is made of. All other files make up
/// `later.css`, which loads after the first paint.
const STYLE_SHEETS: [(&str, &[&str]); 3] = [
    ("style.css", &["base", "diagram", "header", "layout", "log-grid", "stage", "terminal"]),
    ("embedded.css", &["embedded"]),
    ("course.css", &["course"]),
];

/// Builds the page into `dir`, replacing its contents, and returns the size of each part.
///
/// # Errors
/// The first step that fails.
pub fn bundle(workspace: &Workspace, purpose: BuildMode, dir: &Path) -> Result<Sizes> {
    let mut sources = run_step("wasm-bindgen", || collect_sources(workspace, purpose))?;
    let lessons = run_step("lessons", || build_lessons(&workspace.root, &mut sources))?;
    let lessons = [lessons, embed::build(&workspace.root)?.into()].concat();
    run_step("static files", || write_site(&workspace.root, &sources, &lessons, purpose, dir))
}

/// Every file of the page by source name, including generated ones.
fn collect_sources(workspace: &Workspace, purpose: BuildMode) -> Result<Files> {
    let mut files = read_static_sources(&workspace.root)?;
    files.extend(translations::build_tables(&workspace.root)?);
    let modules = MODULES.iter().filter(|module| !module.is_deferred(purpose));
    // Each module takes seconds and they are independent, so process them in parallel.
    let built: Vec<Result<Files>> = std::thread::scope(|scope| {
        let started: Vec<_> = modules
            .map(|module| scope.spawn(|| build_module(workspace, purpose, module)))
            .collect();
        let ended = started.into_iter().map(|thread| thread.join());
        ended.map(|built| built.unwrap_or_else(|_| Err(anyhow!("wasm-bindgen panicked")))).collect()
    });
    for built in built {
        files.extend(built?);
    }
    // The tests get the same text as visitors. Only `serve` keeps the comments, for debugging.
    for (name, bytes) in files.iter_mut().filter(|_| purpose != BuildMode::Serve) {
        if sizes::is_needed_to_start(name) {
            *bytes = comments::strip_comments(name, std::mem::take(bytes));
        }
    }
    Ok(files)
}

/// Adds a module that finished compiling later to an already built page, under the unhashed names
/// that the page requests.
///
/// # Errors
/// When there is no such module, or it cannot be written.
pub fn add_deferred_module(workspace: &Workspace, file: &str, dir: &Path) -> Result<()> {
    let module = MODULES.iter().find(|module| module.file == file);
    let module = module.with_context(|| format!("there is no module {file}"))?;
    for (name, bytes) in build_module(workspace, BuildMode::Serve, module)? {
        fs::write(dir.join(name), bytes)?;
    }
    Ok(())
}

/// A module as the page fetches it, with its glue if it has any.
fn build_module(workspace: &Workspace, purpose: BuildMode, module: &Module) -> Result<Files> {
    if !purpose.is_optimised() {
        let compiled = module.output_path(workspace, purpose);
        return bind_module(workspace, module, &compiled, Names::Demangled);
    }
    #[cfg(feature = "optimised")]
    return optimise::build_module(workspace, purpose, module);
    #[cfg(not(feature = "optimised"))]
    bail!("this build of the bundler makes no page for visitors: it lacks the feature `optimised`")
}

/// Generates the glue of the module in `input`, if it has any, and checks its imports.
fn bind_module(
    workspace: &Workspace,
    module: &Module,
    input: &Path,
    names: Names,
) -> Result<Files> {
    let Module { file, glue, .. } = *module;
    let name = file.trim_end_matches(".wasm");
    let mut files = Files::new();
    let wasm = match glue {
        Some(glue) => {
            let dir = if names == Names::Demangled { "bindgen" } else { "bindgen-web" };
            let scratch = workspace.scratch_path(dir).join(name);
            let BindgenOutput { js, wasm } = run_bindgen(name, input, &scratch, glue, names)?;
            files.insert(format!("{name}.js"), js);
            wasm
        }
        None => fs::read(input)?,
    };

    if name != "ui" {
        let imports = check_deterministic(file, &wasm)?;
        println!("   {file} has {imports} imports, none of them random");
        if glue.is_none() && imports > 0 {
            bail!("{file} has imports, and no glue to give them");
        }
    }
    files.insert(file.to_owned(), wasm);
    Ok(files)
}

/// Adds the lesson index and the library to the sources, and returns the lessons as (source name,
/// final name, bytes).
fn build_lessons(root: &Path, sources: &mut Files) -> Result<Vec<(String, String, Vec<u8>)>> {
    let mut course = publish::read(&root.join("lessons"))?;
    course.drill_translations = translations::read_catalogues(root)?;
    // The compiler in the browser needs the sources that a teacher's lessons may refer to.
    let is_shared = |path: &str| {
        ["index.toml", "scenes/", "fixtures/", "drills/", "setups/"]
            .iter()
            .any(|it| path.starts_with(it))
    };
    let shared: Vec<_> = course.texts().filter(|(path, _)| is_shared(path)).collect();
    sources.insert("course-built-in.json".into(), serde_json::to_vec(&shared)?);
    fill_in_course_limits(sources)?;
    let (bundle, indexes, problems) = publish::build_strictly(&course);
    if !problems.is_empty() {
        let lines = Vec::from_iter(problems.iter().map(|it| {
            format!("lessons/{}:{}: {}", course.original_path(&it.file), it.line, it.text)
        }));
        bail!("{} problems:\n  {}", lines.len(), lines.join("\n  "));
    }
    let mut lessons = Vec::new();
    for file in bundle {
        if publish::INDEXES.contains(&file.name.as_str()) {
            sources.insert(file.source, file.bytes);
        } else {
            lessons.push((file.source, file.name, file.bytes));
        }
    }
    for (index, english) in indexes.encode_for(lesson::FIRST_LANGUAGE) {
        let complete = sources.insert(index.into(), english).context("an index is missing")?;
        let source = publish::with_all_languages(index);
        let name = site::names::hashed_name(&source, &complete);
        lessons.push((source, name, complete));
    }
    let answers = answers::collect(root, &manual::read_scenes(root)?)?;
    sources.insert(answers::FILE.into(), primitives::encode(&answers));
    boot::describe_build(root, &course.compile(), &indexes, sources)?;
    println!("   {} lessons and languages", lessons.len());
    Ok(lessons)
}

/// The page stops reading a course that is too large before its compiler has loaded.
fn fill_in_course_limits(sources: &mut Files) -> Result<()> {
    const PLACEHOLDER: &str = "{ files: 0, bytes: 0 }";
    let script = sources.get_mut("course-check.js").context("web/course-check.js is missing")?;
    let parts = std::str::from_utf8(script)?.split_once(PLACEHOLDER);
    let (before, after) = parts.context("web/course-check.js lacks the placeholder of LIMITS")?;
    let publish::Limits { files, bytes } = publish::PAGE_LIMITS;
    *script = format!("{before}{{ files: {files}, bytes: {bytes} }}{after}").into();
    Ok(())
}

/// `index.html`, the style sheets and the assets directly in `web/`.
fn read_static_sources(root: &Path) -> Result<Files> {
    let web = root.join("web");
    let index = [root.join(INDEX), web.join(INDEX)].into_iter().find(|path| path.is_file());
    let index = fs::read(index.context("index.html does not exist")?)?;
    check_index(&String::from_utf8_lossy(&index))?;
    let mut files = Files::from([(INDEX.to_owned(), index)]);
    for entry in fs::read_dir(&web)? {
        let path = entry?.path();
        let kind = path.extension().unwrap_or_default().to_string_lossy().into_owned();
        if path.is_file() && WEB_EXTENSIONS.contains(&kind.as_str()) {
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            files.insert(name, fs::read(&path)?);
        }
    }
    files.extend(build_style_sheets(&web)?);
    Ok(files)
}

/// Concatenates the CSS files in the order of their names, whichever directory they are in.
fn build_style_sheets(web: &Path) -> Result<Files> {
    let mut paths = [files_below(&web.join("styles"))?, files_below(&web.join("src"))?].concat();
    paths.retain(|path| path.extension().is_some_and(|kind| kind == "css"));
    paths.sort_by(|one, other| one.file_name().cmp(&other.file_name()));

    let mut sheets = Files::new();
    for path in paths {
        let stem = path.file_stem().unwrap_or_default().to_string_lossy();
        let sheet = STYLE_SHEETS.iter().find(|(_, stems)| stems.contains(&&*stem));
        let name = sheet.map_or("later.css", |(name, _)| name);
        sheets.entry(name.into()).or_default().extend(fs::read(&path)?);
    }
    Ok(sheets)
}

/// Checks that the page declares the content security policy and has no inline code that the
/// policy forbids.
fn check_index(html: &str) -> Result<()> {
    let flat = html.split_whitespace().collect::<Vec<_>>().join(" ");
    if !flat.contains(&format!("content=\"{CSP}\"")) {
        bail!(
            "index.html must hold <meta http-equiv=\"Content-Security-Policy\" content=\"{CSP}\">"
        );
    }
    for script in html.split("<script").skip(1).filter_map(|rest| rest.split_once('>')) {
        let (attributes, rest) = script;
        let code = rest.split("</script>").next().unwrap_or_default().replace("\r\n", "\n");
        let source = format!("'sha256-{}'", BASE64_STANDARD.encode(sha256(code.as_bytes())));
        if !attributes.contains("src=") && !CSP.contains(&source) {
            bail!(
                "index.html holds an inline script that its own policy forbids: it lacks {source}"
            );
        }
    }
    if flat.contains("<style") || flat.contains(" style=") {
        bail!("index.html holds an inline style, which its own policy forbids");
    }
    Ok(())
}

/// Hashes, compresses and writes the files. The old directory is replaced only when the new one is
/// complete.
fn write_site(
    root: &Path,
    sources: &Files,
    lessons: &[(String, String, Vec<u8>)],
    purpose: BuildMode,
    dir: &Path,
) -> Result<Sizes> {
    let later = MODULES.iter().filter(|module| module.is_deferred(purpose));
    let worker_name = service_worker::FILE.to_owned();
    let later: Vec<String> = later.flat_map(Module::files).chain([worker_name.clone()]).collect();
    let mut hashed = hash_names(sources, &later)?;
    hashed.unused.retain(|name| *name != worker_name);
    if !hashed.unused.is_empty() {
        println!("   left out, for nothing refers to it: {}", hashed.unused.join(", "));
    }
    let fresh = dir.with_extension("new");
    let _ = fs::remove_dir_all(&fresh);
    fs::create_dir_all(&fresh).with_context(|| format!("cannot make {}", fresh.display()))?;
    let mut sizes = Sizes::new();
    let files = hashed.names.iter().map(|(source, name)| (source, name, &hashed.files[name]));
    let manual = manual::build(root, &hashed.names)?;
    let lessons = lessons.iter().chain(&manual).map(|(source, name, bytes)| (source, name, bytes));
    let mut files: Vec<_> = files.chain(lessons).collect();
    let listed =
        files.iter().map(|(source, name, raw)| (source.as_str(), name.as_str(), raw.len()));
    let script = sources.get(&worker_name).context("web/service-worker.js does not exist")?;
    let worker = service_worker::generate(script, listed, purpose);
    files.push((&worker_name, &worker_name, &worker));
    // A fixed target keeps the site independent of the machine that builds it.
    let notices = notices::generate(root, PLATFORMS[0].target)?;
    let notices_name = notices::FILE.to_owned();
    files.push((&notices_name, &notices_name, &notices));
    for (source, name, raw) in files {
        let path = fresh.join(name);
        if let Some(directory) = path.parent() {
            fs::create_dir_all(directory)?;
        }
        fs::write(&path, raw).with_context(|| format!("cannot write {}", path.display()))?;
        sizes.insert(source.clone(), precompress(&path, raw, purpose)?);
    }
    let _ = fs::remove_dir_all(dir);
    fs::rename(&fresh, dir)?;
    println!("   {} files in {}", sizes.len(), dir.display());
    // The page never loads the notices, so they count towards no budget.
    sizes.remove(notices::FILE);
    Ok(sizes)
}

/// Writes compressed copies beside `path`, and returns the sizes.
#[cfg(feature = "optimised")]
#[cfg_attr(not(feature = "release"), expect(unused_variables))]
fn precompress(path: &Path, raw: &[u8], purpose: BuildMode) -> Result<Size> {
    let write = |extension: &str, bytes: Vec<u8>| {
        fs::write(path.with_added_extension(extension), &bytes).map(|()| bytes.len())
    };
    let gzip = write("gz", compress::gzip(raw)?)?;
    #[cfg(feature = "release")]
    let brotli = {
        // The budgets are in gzip bytes, so the tests need no exact size.
        let is_quick = purpose == BuildMode::Test;
        let effort = if is_quick { compress::Effort::Quick } else { compress::Effort::Best };
        write("br", compress::brotli(raw, effort)?)?
    };
    #[cfg(not(feature = "release"))]
    let brotli = 0;
    Ok(Size { raw: raw.len(), gzip, brotli })
}

/// Compression gains nothing on loopback.
#[cfg(not(feature = "optimised"))]
fn precompress(_: &Path, raw: &[u8], _: BuildMode) -> Result<Size> {
    Ok(Size { raw: raw.len(), ..Size::default() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_that_breaks_its_own_policy_is_refused() {
        let meta = format!("<meta http-equiv=\"Content-Security-Policy\"\n content=\"{CSP}\">");
        let tag = "<script type=\"module\" src=\"./boot.js\"></script>";
        for (html, sound) in [
            (format!("{meta}{tag}"), true),
            (tag.to_owned(), false),
            (format!("{meta}<script>x</script>"), false),
            (format!("{meta}{tag}<style>p{{}}</style>"), false),
            (format!("{meta}{tag}<p style=\"x\">"), false),
        ] {
            assert_eq!(check_index(&html).is_ok(), sound, "{html}");
        }
    }
}

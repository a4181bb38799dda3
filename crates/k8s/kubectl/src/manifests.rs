//! Reads manifests for `-f` from files, directories and standard input, with kubectl's client-side
//! validation. Left out: URLs.

use apimachinery::Value;
use apimachinery::yaml::{Documents, decode_lossy};
use posix::{NOT_FOUND, path};

use crate::client::{Failure, Request};
use crate::context::Context;
use crate::failure::Outcome;
use crate::files::go_error;

/// An object, and the file that it is from.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Manifest {
    pub(crate) source: String,
    pub(crate) object: Value,
}

const EXTENSIONS: [&str; 3] = [".json", ".yaml", ".yml"];

pub(crate) fn are_given(context: &Context) -> bool {
    context.flags.changed("filename") || !context.flags.text("kustomize").is_empty()
}

/// Whether the input is anything other than a single file.
pub(crate) fn is_stream(context: &Context) -> bool {
    let names = context.flags.slice("filename");
    names.len() != 1
        || names[0] == "-"
        || context.process.files().is_dir(&context.process.absolute_path(&names[0]))
}

/// Fails unless `-f` or `-k` is given.
pub(crate) fn require(context: &Context) -> Outcome {
    if are_given(context) { Ok(()) } else { Err("must specify one of -f and -k".into()) }
}

/// The objects of all files, with lists flattened.
pub(crate) async fn read(context: &Context, validates: bool) -> Outcome<Vec<Manifest>> {
    let names = context.flags.slice("filename");
    let kustomize = context.flags.text("kustomize");
    if !kustomize.is_empty() {
        if !names.is_empty() {
            return Err("only one of -f or -k can be specified".into());
        }
        let built = crate::kustomize::build(&context.process, kustomize)?;
        for warning in built.warnings {
            context.eprint(warning + "\n").await?;
        }
        let manifest = |object| Manifest { source: String::new(), object };
        return Ok(built.objects.into_iter().map(manifest).collect());
    }
    let mut files = Vec::new();
    let mut failures = Vec::new();
    for name in &names {
        match expand_path(context, name) {
            Ok(more) => files.extend(more),
            Err(failure) => failures.push(failure),
        }
    }
    crate::failure::aggregate(failures)?;
    if files.is_empty() {
        return Err(Failure::Text(format!(
            "error reading [{}]: recognized file extensions are [{}]",
            names.join(" "),
            EXTENSIONS.join(" ")
        )));
    }
    let mut manifests = Vec::new();
    let mut validator = Validator { is_enabled: validates, has_queried_server: false };
    for file in files {
        let source = if file == "-" { "STDIN".to_string() } else { file.clone() };
        let bytes = context.read_file(&file).await.map_err(|why| format!("open {file}: {why}"))?;
        let text = decode_lossy(&bytes);
        for document in Documents::new(&text) {
            let object = document.map_err(|why| format!("error parsing {source}: {why}"))?;
            if object.is_null() {
                continue;
            }
            validator.check(context, &object).await.map_err(|why| {
                let rest = "if you choose to ignore these errors, turn validation off with --validate=false";
                format!("error validating \"{source}\": error validating data: {why}; {rest}")
            })?;
            flatten_list(&source, object, &mut manifests)?;
        }
    }
    Ok(manifests)
}

/// A list's items, or the object itself.
fn flatten_list(source: &str, object: Value, manifests: &mut Vec<Manifest>) -> Outcome {
    if !object.is_object() || object["kind"].as_str().is_none_or(str::is_empty) {
        let shown = golang::quote::quote(apimachinery::json::marshal(&object).as_bytes());
        let shown = shown.trim_matches('"').replace("\\\"", "\"");
        return Err(Failure::Text(format!(
            "unable to decode \"{source}\": Object 'Kind' is missing in '{shown}'"
        )));
    }
    let is_list = object["kind"].as_str().is_some_and(|kind| kind.ends_with("List"));
    match object["items"].as_array().filter(|_| is_list) {
        Some(items) => {
            for item in items {
                flatten_list(source, item.clone(), manifests)?;
            }
        }
        None => manifests.push(Manifest { source: source.into(), object }),
    }
    Ok(())
}

/// Expands a `-f` argument to a list of files.
fn expand_path(context: &Context, name: &str) -> Outcome<Vec<String>> {
    if name == "-" {
        return Ok(vec![name.into()]);
    }
    if name.starts_with("http://") || name.starts_with("https://") {
        return Err(Failure::unsupported("-f with a URL"));
    }
    let files = context.process.files();
    let full = context.process.absolute_path(name);
    if context.process.open_fd(name.as_bytes()).is_some() {
        return Ok(vec![name.into()]);
    }
    match files.kind(&full) {
        Ok(_) => {}
        Err(NOT_FOUND) => return Err(Failure::Text(format!("the path \"{name}\" does not exist"))),
        Err(error) => {
            let why = go_error(error);
            return Err(Failure::Text(format!("the path \"{name}\" cannot be accessed: {why}")));
        }
    }
    if !files.is_dir(&full) {
        return Ok(vec![name.into()]);
    }
    let mut found = Vec::new();
    let mut dirs = vec![name.trim_end_matches('/').to_string()];
    while let Some(dir) = dirs.pop() {
        let names = files.list(&context.process.absolute_path(&dir));
        for entry in names.map_err(|error| format!("open {dir}: {}", error.to_lowercase()))? {
            let child = format!("{dir}/{entry}");
            let is_dir = files.is_dir(&path::join(context.process.absolute_path(&dir), &entry));
            if is_dir && context.flags.bool("recursive") {
                dirs.push(child);
            } else if !is_dir && EXTENSIONS.iter().any(|extension| child.ends_with(extension)) {
                found.push(child);
            }
        }
    }
    found.sort();
    Ok(found)
}

/// Field validation happens on the server. kubectl only checks that the server supports it.
struct Validator {
    is_enabled: bool,
    has_queried_server: bool,
}

impl Validator {
    async fn check(&mut self, context: &Context, object: &Value) -> Result<(), String> {
        if !self.is_enabled {
            return Ok(());
        }
        if !object.is_object() {
            return Err("invalid object to validate".into());
        }
        let missing: Vec<&str> = [("apiVersion", "apiVersion not set"), ("kind", "kind not set")]
            .iter()
            .filter(|(field, _)| object[field].as_str().is_none_or(str::is_empty))
            .map(|(_, text)| *text)
            .collect();
        match &missing[..] {
            [] => {}
            [text] => return Err(text.to_string()),
            _ => return Err(format!("[{}]", missing.join(", "))),
        }
        if self.has_queried_server {
            return Ok(());
        }
        let client = context.client().await.map_err(|failure| failure.text())?;
        match client.send_unchecked(&Request::get("/openapi/v2?timeout=32s")).await {
            Ok(_) => {
                self.has_queried_server = true;
                Ok(())
            }
            Err(failure) => Err(format!("failed to download openapi: {}", failure.text())),
        }
    }
}

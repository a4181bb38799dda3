//! `kubectl edit`: opens the object as YAML in an editor and sends the changes as a patch. Uses
//! `KUBE_EDITOR` or `EDITOR`, or else `vi`. Left out: `apply
//! edit-last-applied`, and `-o` formats other than YAML.

use apimachinery::{ResourceExt, Value, kinds, patch, strategic, yaml};
use posix::ByteString;
use serde_json::json;

use super::write::{PatchType, Writer};
use crate::context::Context;
use crate::failure::{Failure, Outcome, aggregate};
use crate::output::Printer;
use crate::targets::{ArgRules, Target, find};

const HEAD: &str = "\
# Please edit the object below. Lines beginning with a '#' will be ignored,
# and an empty file will abort the edit. If an error occurs while saving this file will be
# reopened with the relevant failures.
#
";

pub(super) async fn run(context: &Context) -> Outcome {
    let output = context.flags.text("output");
    if !["", "yaml"].contains(&output) {
        return Err(Failure::unsupported(format!("edit -o {output}")));
    }
    let writer = Writer::new(context).await?;
    let rules = ArgRules { allows_bare_kind: true, ..ArgRules::default() };
    let found = find(context, rules, true).await?;
    aggregate(found.failures)?;
    if found.targets.is_empty() {
        return Err("edit cancelled, no objects found".into());
    }
    let object = match &found.targets[..] {
        [target] => without_managed_fields(&target.object),
        targets => {
            let items: Vec<Value> =
                targets.iter().map(|target| without_managed_fields(&target.object)).collect();
            json!({"apiVersion": "v1", "kind": "List", "metadata": {}, "items": items})
        }
    };
    let original = yaml::write(&object);
    let mut file = TempFile::new(context);
    let mut text = original.clone();
    let mut reasons = String::new();
    loop {
        let before = text.clone();
        text = file.edit(&format!("{HEAD}{reasons}{text}")).await?;
        if !reasons.is_empty() && strip_comments(&before) == strip_comments(&text) {
            file.report_preserved().await?;
            return Err("Edit cancelled, no valid changes were saved.".into());
        }
        if strip_comments(&text) == strip_comments(&original) {
            file.remove();
            return context.eprint("Edit cancelled, no changes made.\n").await;
        }
        if strip_comments(&text).trim().is_empty() {
            file.remove();
            return context.eprint("Edit cancelled, saved file was empty.\n").await;
        }
        text = strip_comments(&text);
        let edited = match yaml::read(&text) {
            Ok(edited) => edited,
            Err(why) => {
                reasons = format!("# The edited file had a syntax error: {why}\n#\n");
                continue;
            }
        };
        reasons.clear();
        let one = std::slice::from_ref(&edited);
        for object in edited["items"].as_array().map_or(one, Vec::as_slice) {
            let uid = &object["metadata"]["uid"];
            let target =
                found.targets.iter().find(|target| target.object["metadata"]["uid"] == *uid);
            let Some(target) = target else {
                file.report_preserved().await?;
                return Err("no original object found for the edited one".into());
            };
            match send_patch(context, &writer, target, object).await {
                Ok(()) => {}
                Err(failure) => {
                    reasons.push_str(&error_comment(context, &file, target, &failure).await?)
                }
            }
        }
        if reasons.is_empty() {
            file.remove();
            return Ok(());
        }
    }
}

async fn send_patch(
    context: &Context,
    writer: &Writer<'_>,
    target: &Target,
    edited: &Value,
) -> Outcome {
    let before = without_managed_fields(&target.object);
    if before == *edited {
        return Printer::new(context, "skipped").await?.print(context, edited).await;
    }
    if ["apiVersion", "kind"].iter().any(|field| before[field] != edited[field])
        || before["metadata"]["name"] != edited["metadata"]["name"]
    {
        return Err("At least one of apiVersion, kind and name was changed".into());
    }
    let mut edited = edited.clone();
    context.record_change_cause(&mut edited);
    let text = |name: &str| before[name].text();
    let (kind, difference) = match kinds::find_kind(text("apiVersion"), text("kind")) {
        Some(kind) => (PatchType::Strategic, strategic::diff(kind, &before, &edited)?),
        None => (PatchType::Merge, patch::diff(&before, &edited)),
    };
    let text = apimachinery::json::marshal(&difference);
    if context.flags.bool("output-patch") {
        context.print(format!("Patch: {text}\n")).await?;
    }
    let object = writer.patch(target, kind, &text).await?;
    Printer::new(context, "edited").await?.print(context, &object).await
}

/// The error as a YAML comment for the next attempt. Only validation errors produce one.
async fn error_comment(
    context: &Context,
    file: &TempFile<'_>,
    target: &Target,
    failure: &Failure,
) -> Outcome<String> {
    let subject = format!("{} \"{}\"", target.resource.full_name(), target.name);
    match failure {
        Failure::Status(status) if status.reason == "Invalid" => {
            context.eprint(format!("error: {subject} is invalid\n")).await?;
            let causes = status.details.as_ref().and_then(|details| details["causes"].as_array());
            let mut text = format!("# {subject} was not valid:\n");
            for cause in causes.into_iter().flatten() {
                let part = |name: &str| cause[name].text().replace('\n', "\n# ");
                text.push_str(&format!("# * {}: {}\n", part("field"), part("message")));
            }
            Ok(text + "#\n")
        }
        Failure::Status(status) if status.reason == "NotFound" => {
            context.eprint(format!("error: {subject} could not be found on the server\n")).await?;
            let path = golang::quote::quote(&file.path);
            context
                .eprint(format!(
                    "The edits you made on deleted resources have been saved to {path}\n"
                ))
                .await?;
            Err(Failure::Silent(1))
        }
        Failure::Status(_) | Failure::Transport { .. } => {
            context
                .eprint(format!("error: {subject} could not be patched: {}\n", failure.text()))
                .await?;
            let path = &file.path;
            let text =
                format!("You can run `kubectl replace -f {path}` to try this update again.\n");
            context.eprint(text).await?;
            Err(Failure::Silent(1))
        }
        other => {
            file.report_preserved().await?;
            Err(other.clone())
        }
    }
}

fn without_managed_fields(object: &Value) -> Value {
    let mut object = object.clone();
    if let Some(metadata) = object["metadata"].as_object_mut() {
        metadata.remove("managedFields");
    }
    object
}

/// Removes comment lines.
fn strip_comments(text: &str) -> String {
    text.split_inclusive('\n').filter(|line| !line.trim_start().starts_with('#')).collect()
}

/// The file that is edited.
struct TempFile<'c> {
    context: &'c Context,
    path: ByteString,
}

impl<'c> TempFile<'c> {
    fn new(context: &'c Context) -> TempFile<'c> {
        let number = context.process.kernel.random_u64() % 10_000_000_000;
        TempFile { context, path: format!("/tmp/kubectl-edit-{number}.yaml").into() }
    }

    async fn edit(&mut self, text: &str) -> Outcome<String> {
        let process = &self.context.process;
        let files = process.files();
        let user = process.user;
        let failed = |error| format!("open {}: {}", self.path, crate::files::go_error(error));
        files.write(&self.path, text.as_bytes(), user).map_err(failed)?;
        let editor = match process.editor_command(&["KUBE_EDITOR", "EDITOR"]) {
            Some(editor) => editor,
            None if process.kernel.is_terminal() => "vi".into(),
            None => return Err(Failure::unsupported("an editor without a terminal")),
        };
        let status = process.run_editor(&editor, &self.path).await;
        if status != 0 {
            return Err(Failure::Text(format!(
                "there was a problem with the editor \"{}\"",
                editor.split(' ').next().unwrap_or_default()
            )));
        }
        let bytes = files.read(&self.path).map_err(failed)?;
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    }

    async fn report_preserved(&self) -> Outcome {
        let path = golang::quote::quote(&self.path);
        self.context.eprint(format!("A copy of your changes has been stored to {path}\n")).await
    }

    fn remove(&self) {
        // It may be gone already.
        let _ = self.context.process.files().remove_file(&self.path);
    }
}

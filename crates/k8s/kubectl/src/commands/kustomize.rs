//! `kubectl kustomize`: builds a directory with a `kustomization.yaml` and prints the result.

use crate::context::Context;
use crate::failure::Outcome;
use crate::kustomize::build;

pub(super) async fn run(context: &Context) -> Outcome {
    let dir = match &context.args[..] {
        [] => ".",
        [dir] => dir,
        _ => return Err("specify one path to kustomization.yaml".into()),
    };
    let built = build(&context.process, dir)?;
    for warning in built.warnings {
        context.eprint(warning + "\n").await?;
    }
    let texts: Vec<String> = built.objects.iter().map(apimachinery::yaml::write).collect();
    let text = texts.join("---\n");
    let output = context.flags.text("output");
    if output.is_empty() {
        return context.print(text).await;
    }
    let files = context.process.files();
    let full = context.process.absolute_path(output);
    files
        .write(&full, text.as_bytes(), context.process.kernel.user())
        .map_err(|error| format!("open {output}: {}", crate::files::go_error(error)).into())
}

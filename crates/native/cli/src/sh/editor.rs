//! Opens a lab file in the user's own editor when a program in the lab runs `vi`, `nano` or
//! `kubectl edit`.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, bail};

/// Lets the user edit a temporary copy of `text`. Returns the new text, or None if the user did not
/// save.
pub(super) fn edit(lab_path: &str, text: &str) -> Result<Option<String>> {
    let mut builder = tempfile::Builder::new();
    // Other users share the directory's parent.
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
    let dir =
        builder.prefix("etcd-lab-").tempdir().context("cannot create a temporary directory")?;

    // The same file name gives the right syntax highlighting.
    let name = Path::new(lab_path).file_name().unwrap_or("file".as_ref());
    edit_file(&dir.path().join(name), text)
}

fn edit_file(file: &Path, text: &str) -> Result<Option<String>> {
    let name = || file.display().to_string();
    let modified = || file.metadata().and_then(|metadata| metadata.modified()).ok();
    std::fs::write(file, text).with_context(name)?;
    let before = modified();
    let mut editors = ["VISUAL", "EDITOR"].into_iter().filter_map(|name| std::env::var(name).ok());
    let default = if cfg!(windows) { "notepad" } else { "vi" };
    let editor = editors.find(|value| !value.trim().is_empty()).unwrap_or(default.into());
    // The variable can contain arguments, as in `code --wait`. Like git, let a shell split them.
    let status = if cfg!(windows) {
        Command::new("cmd").arg("/C").args(editor.split_whitespace()).arg(file).status()
    } else {
        Command::new("sh").args(["-c", &format!("{editor} \"$1\""), "sh"]).arg(file).status()
    };
    let status = status.with_context(|| format!("cannot run the editor '{editor}'"))?;
    if !status.success() {
        bail!("the editor '{editor}' failed ({status}); the file is unchanged");
    }
    let edited = std::fs::read_to_string(file).with_context(name)?;
    Ok((edited != text || modified() != before).then_some(edited))
}

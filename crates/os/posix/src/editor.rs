//! Runs the user's editor on a temporary file, for programs such as `crontab -e`.

use crate::bytes::ByteString;
use crate::process::Process;

impl Process {
    /// The editor command in the first of `variables` that is set.
    pub fn editor_command(&self, variables: &[&str]) -> Option<String> {
        let values = variables.iter().filter_map(|name| self.env.get(*name));
        values.map(|value| value.text().into_owned()).find(|value| !value.trim().is_empty())
    }

    /// Runs `editor`, which may include arguments, on a file. Returns its exit status.
    pub async fn run_editor(&self, editor: &str, path: &ByteString) -> i32 {
        let words: Vec<ByteString> = if editor.contains(['"', '\'', '\\']) {
            vec!["bash".into(), "-c".into(), format!("{editor} {path}").into()]
        } else {
            editor.split_whitespace().map(ByteString::from).chain([path.clone()]).collect()
        };
        self.child(words).run().await.status()
    }

    /// Lets the user edit `text` in a temporary file whose name ends in `name`, with `vi` unless
    /// one of `variables` is set. Returns `None` if the file was not saved.
    pub async fn edit_temp_file(
        &self,
        variables: &[&str],
        name: &str,
        text: &[u8],
    ) -> Result<Option<Vec<u8>>, String> {
        let number = self.kernel.random_u64() % 1_000_000;
        let path = ByteString::from(format!("/tmp/{number:06}-{name}"));
        let files = self.files();
        files.write(&path, text, self.user).map_err(|error| format!("{path}: {error}"))?;
        let modified = || files.node(&path).map(|node| node.modified_us());
        let before = modified();
        let editor = self.editor_command(variables).unwrap_or("vi".into());
        let status = self.run_editor(&editor, &path).await;
        let saved = files.read(&path).ok().filter(|saved| saved != text || modified() != before);
        // The editor may have removed the file.
        let _ = files.remove_file(&path);
        match status {
            0 => Ok(saved),
            _ => Err(format!("\"{editor}\" exited with status {status}")),
        }
    }
}

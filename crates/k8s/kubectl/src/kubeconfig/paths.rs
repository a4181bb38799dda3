//! Locates kubeconfig files and writes each change to the right one.

use posix::{Files, Process, path};

use super::{Config, KINDS, Stanza};
use crate::files::go_error;

/// The kubeconfig paths, as the user gave them.
#[derive(Clone, Debug)]
pub(crate) struct Paths {
    /// `--kubeconfig`: this file and no other.
    pub(crate) explicit: Option<String>,
    /// `KUBECONFIG`.
    listed: Vec<String>,
    home: String,
}

impl Paths {
    pub(crate) fn new(process: &Process, explicit: &str) -> Paths {
        let text = |name: &str| {
            process.env.get(name).map(|value| value.text().into_owned()).unwrap_or_default()
        };
        let mut listed: Vec<String> = Vec::new();
        for name in text("KUBECONFIG").split(':').filter(|name| !name.is_empty()) {
            if !listed.iter().any(|other| other == name) {
                listed.push(name.to_string());
            }
        }
        let explicit = (!explicit.is_empty()).then(|| explicit.to_string());
        Paths { explicit, listed, home: format!("{}/.kube/config", text("HOME")) }
    }

    fn all(&self) -> Vec<&str> {
        match &self.explicit {
            Some(name) => vec![name],
            None if self.listed.is_empty() => vec![&self.home],
            None => self.listed.iter().map(String::as_str).collect(),
        }
    }

    /// The files that exist.
    pub(crate) fn existing(&self, process: &Process) -> Vec<&str> {
        let mut all = self.all();
        all.retain(|name| process.files().exists(&process.absolute_path(name)));
        all
    }

    /// The file that receives new entries and is named in messages.
    pub(crate) fn default_file(&self, process: &Process) -> &str {
        let all = self.all();
        let existing =
            all.iter().find(|name| process.files().node(&process.absolute_path(name)).is_ok());
        existing.or(all.last()).copied().unwrap_or_default()
    }

    /// Merges all files. A missing file is skipped unless `--kubeconfig` names it.
    pub(crate) fn load(&self, process: &Process) -> Result<Config, String> {
        if let Some(name) = &self.explicit
            && let Err(error) = process.files().node(&process.absolute_path(name))
        {
            return Err(format!("stat {name}: {}", go_error(error)));
        }
        self.load_existing(process)
    }

    /// Like `load`, but always skips missing files. For commands that edit the config.
    pub(crate) fn load_existing(&self, process: &Process) -> Result<Config, String> {
        let mut merged = Config::default();
        let mut errors = Vec::new();
        for name in self.all() {
            match load_file(process, name) {
                Ok(Some(config)) => merged.merge(config),
                Ok(None) => {}
                Err(error) => errors.push(format!("error loading config file \"{name}\": {error}")),
            }
        }
        match &errors[..] {
            [] => Ok(merged),
            [error] => Err(error.clone()),
            _ => Err(format!("[{}]", errors.join(", "))),
        }
    }

    /// Writes each difference between `old` and `new` to the file that its entry came from.
    pub(crate) fn save(&self, process: &Process, old: &Config, new: &Config) -> Result<(), String> {
        if old.current_context != new.current_context {
            let target = if new.current_context.is_empty() {
                self.current_context_file(process)?
            } else {
                self.default_file(process).to_string()
            };
            modify_file(process, &target, |config| {
                config.current_context.clone_from(&new.current_context)
            })?;
        }
        for (list, ..) in KINDS {
            let before = old.stanzas(list);
            let after = new.stanzas(list);
            let place = |stanza: &Stanza| match stanza.origin.as_str() {
                "" => self.default_file(process).to_string(),
                origin => origin.to_string(),
            };
            for (name, stanza) in after.iter().filter(|(name, new)| before.get(*name) != Some(new))
            {
                modify_file(process, &place(stanza), |config| {
                    config.stanzas_mut(list).insert(name.clone(), stanza.clone());
                })?;
            }
            for (name, stanza) in before.iter().filter(|(name, _)| !after.contains_key(*name)) {
                modify_file(process, &place(stanza), |config| {
                    config.stanzas_mut(list).remove(name);
                })?;
            }
        }
        Ok(())
    }

    fn current_context_file(&self, process: &Process) -> Result<String, String> {
        for name in self.all() {
            if load_file(process, name)?.is_some_and(|config| !config.current_context.is_empty()) {
                return Ok(name.to_string());
            }
        }
        Err("no config found to write context".into())
    }
}

/// Parses a file, or returns `None` if it does not exist.
fn load_file(process: &Process, name: &str) -> Result<Option<Config>, String> {
    match process.files().read(&process.absolute_path(name)) {
        Ok(bytes) => Config::parse(&bytes, name).map(Some),
        Err(posix::NOT_FOUND) => Ok(None),
        Err(error) => Err(format!("open {name}: {}", go_error(error))),
    }
}

fn modify_file(
    process: &Process,
    name: &str,
    change: impl FnOnce(&mut Config),
) -> Result<(), String> {
    let mut config = load_file(process, name)?.unwrap_or_default();
    change(&mut config);
    let files: &dyn Files = process.files();
    let target = process.absolute_path(name);
    let is_new = files.node(&target).is_err();
    let failed = |action: &str, error| format!("{action} {name}: {}", go_error(error));
    let dir = path::parent(&target);
    files.make_dirs(dir, process.user).map_err(|error| failed("mkdir", error))?;
    let text = apimachinery::yaml::write(&config.to_value());
    files.write(&target, text.as_bytes(), process.user).map_err(|error| failed("open", error))?;
    if is_new {
        files.set_mode(&target, 0o600).map_err(|error| failed("chmod", error))
    } else {
        Ok(())
    }
}

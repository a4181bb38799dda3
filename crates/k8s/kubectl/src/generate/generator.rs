//! The generator interface. `kubectl create deployment web --image=x` calls the `deployment` entry
//! of [`super::GENERATORS`] with the arguments and flags.
//!
//! The caller ([`crate::commands`]) handles the common flags (`--dry-run`, `-o`, `--save-config`,
//! `--field-manager`, ...), sends the objects and prints them.

use apimachinery::Value;
use cobra::pflag::{FlagSet, Spec};

/// A command that makes objects from flags.
pub(crate) struct Generator {
    pub(crate) name: &'static str,
    pub(crate) aliases: &'static [&'static str],
    /// Cobra's `Use`, such as `deployment NAME --image=image -- [COMMAND] [args...]`.
    pub(crate) usage: &'static str,
    /// Its own flags, without those that all generators share.
    pub(crate) flags: &'static [Spec],
    /// Builds the objects, in the order in which to send them. The error is printed after `error:
    /// `.
    pub(crate) generate: for<'a> fn(&'a GeneratorArgs<'a>) -> Result<Vec<Value>, String>,
}

/// The command line of a generator.
pub(crate) struct GeneratorArgs<'a> {
    /// Positional arguments before `--`.
    pub(crate) positional: &'a [String],
    /// Arguments after `--`.
    pub(crate) trailing: &'a [String],
    pub(crate) flags: &'a FlagSet,
    pub(crate) files: &'a dyn FileReader,
    /// The `-n` namespace, if given. It is then written into the objects.
    pub(crate) namespace: Option<&'a str>,
}

/// File access with Go's error messages.
pub(crate) trait FileReader {
    /// The bytes of a file. The error is Go's, without its path: `no such file or directory`.
    fn read(&self, path: &str) -> Result<Vec<u8>, String>;

    /// The sorted names of the regular files in a directory, or `None` if `path` is not a
    /// directory.
    fn list(&self, path: &str) -> Option<Vec<String>>;
}

//! What a generator is, and what it is asked with: `kubectl create deployment web --image=x` is the row of that
//! name in [`super::GENERATORS`], called with the words and flags that were given.
//!
//! The frame around it ([`crate::commands`]) knows the flags that all of them share (`--dry-run`, `-o`,
//! `--save-config`, `--field-manager`, ...), sends what was made, and prints it.

use apimachinery::Value;
use golang::pflag::{FlagSet, Spec};

/// A command that makes objects from flags.
pub(crate) struct Generator {
    pub(crate) name: &'static str,
    pub(crate) aliases: &'static [&'static str],
    /// Cobra's `Use`, such as `deployment NAME --image=image -- [COMMAND] [args...]`.
    pub(crate) usage: &'static str,
    /// Its own flags, without those that all generators share.
    pub(crate) flags: &'static [Spec],
    /// The objects, in the order in which they are sent. The error is what stands behind `error: `.
    pub(crate) make: for<'a> fn(&'a Asked<'a>) -> Result<Vec<Value>, String>,
}

/// The command line of a generator.
pub(crate) struct Asked<'a> {
    /// Words that are no flags, those behind `--` not among them.
    pub(crate) words: &'a [String],
    /// Words behind `--`.
    pub(crate) dashed: &'a [String],
    pub(crate) flags: &'a FlagSet,
    pub(crate) files: &'a dyn Disk,
    /// Of `-n`, if it was given: objects then say so.
    pub(crate) namespace: Option<&'a str>,
}

/// Files as Go's `os` shows them.
pub(crate) trait Disk {
    /// The bytes of a file. The error is Go's, without its path: `no such file or directory`.
    fn read(&self, path: &str) -> Result<Vec<u8>, String>;

    /// Names of the regular files in a directory, sorted; None if it is none.
    fn list(&self, path: &str) -> Option<Vec<String>>;
}

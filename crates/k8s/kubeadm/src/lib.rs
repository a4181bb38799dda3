//! `kubeadm` 1.37: creates a control plane's certificates, files and initial objects, with
//! upstream's behaviour and output.
//!
//! [`command`] looks up the command in the tree of [`commands`]. Most work on a [`config`].
//! [`init`] runs its phases, for which [`certificates`], [`kubeconfig`], [`manifests`] and
//! [`kubelet`] write files and [`objects`] provides API objects; [`api`] is the API client, and
//! [`wait`] waits for components. Additional control plane nodes share certificates
//! ([`copy_certs`]) and join one etcd cluster ([`etcd`]). [`join`], [`reset`], [`upgrade`],
//! [`token`], [`certs`] and [`settings`] implement the other commands.
//!
//! It calls `systemctl` for services and `crictl` for containers. The etcd image is that of the
//! lab's etcd, whereas the real 1.37.2 uses 3.7.0-0. Other kubeadm features report `not in this
//! lab`.

// `Status` holds a `serde_json::Value`, whose size depends on features that other crates enable.
#![allow(clippy::result_large_err)]

mod api;
mod certificates;
mod certs;
mod command;
mod commands;
mod config;
mod context;
mod copy_certs;
mod dry_run;
mod etcd;
mod failure;
mod flags;
mod help;
mod init;
mod join;
mod kubeconfig;
mod kubelet;
mod manifests;
mod objects;
mod reset;
mod settings;
#[cfg(test)]
mod tests;
mod token;
mod upgrade;
mod wait;
mod workflow;

use std::rc::Rc;

use cobra::outline::Outline;
use posix::{Process, Program, ToolResult};

use command::Run;
use context::Context;
use failure::{Failure, Outcome};

/// The program of that name, if it is one of this crate's.
#[inline(never)]
pub fn find(name: &str) -> Option<Program> {
    (name == "kubeadm").then_some(|process| Box::pin(kubeadm(process)))
}

/// The completions after these words; `None` if they are invalid.
pub fn outline(words: &[String]) -> Option<Outline> {
    let root = commands::tree();
    let found = cobra::find(&root, (), words).ok()?;
    let is_there = |command: &&command::Command| !matches!(command.run, Run::Absent);
    let below = found.command.below.iter().filter(is_there);
    let below = below.map(|command| (command.name, command.short.to_string())).collect();
    Some(Outline::new(&found.path, below, &found.flags, &found.words))
}

async fn kubeadm(process: Process) -> ToolResult {
    let told = process.clone();
    match run(process).await {
        Ok(()) => Ok(0),
        Err(Failure::Exit(exit)) => Err(exit),
        Err(failure) => {
            told.err(failure.message()).await?;
            Ok(1)
        }
    }
}

async fn run(process: Process) -> Outcome {
    let root = commands::tree();
    let mut found = cobra::find(&root, (), &process.texts())?;
    let command = found.command;
    if let Run::Absent = command.run {
        return Err(Failure::absent(found.path));
    }
    let words = found.flags.parse(&found.words)?;
    let help = help::text(&found);
    if found.flags.bool("help") {
        return Ok(process.out(help).await?);
    }
    if let Some(word) = words.first().filter(|_| words.len() > command.words_max) {
        let word = golang::quote::quote(word.as_bytes());
        return Err(match command.words_max {
            0 => format!("unknown command {word} for \"{}\"", found.path),
            most => format!("accepts at most {most} arg(s), received {}", words.len()),
        }
        .into());
    }
    if let Run::Group = command.run {
        process.out(help).await?;
        return if found.path == "kubeadm" {
            Ok(())
        } else {
            Err("\nerror: subcommand is required".into())
        };
    }
    if found.flags.changed("rootfs") {
        return Err(Failure::absent("--rootfs"));
    }
    let context = Rc::new(Context { process, flags: found.flags, words });
    commands::run(command.run, context).await
}

//! `kubeadm` 1.37: a control plane's certificates, files and first objects, in the ways and words of the real one.
//!
//! [`command`] finds the command that the words name in the tree of [`commands`]. Most work on a [`config`]: [`init`]
//! goes through its phases, for which [`certificates`], [`kubeconfig`], [`manifests`] and [`kubelet`] write files and
//! [`objects`] has what the cluster keeps; [`api`] asks the API server, [`wait`] waits for it. More control planes share
//! certificates ([`copy_certs`]) and members of one etcd ([`etcd`]). [`join`], [`reset`], [`upgrade`], [`token`],
//! [`certs`] and [`settings`] are the commands of these names.
//!
//! Services are `systemctl`'s and containers `crictl`'s, which it calls. The image of etcd is that of the lab's etcd,
//! where the real 1.37.2 names 3.7.0-0. What kubeadm has beside this answers `not in this lab`.

// An error is as large as an object of serde_json, which other crates of the same build decide.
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

use golang::outline::Outline;
use posix::{Process, Program, ToolResult};

use command::Run;
use context::Context;
use failure::{Failure, Outcome};

/// The program of that name, if it is one of this crate's.
pub fn find(name: &str) -> Option<Program> {
    (name == "kubeadm").then_some(|process| Box::pin(kubeadm(process)))
}

/// What can follow these words, for completion; None where they are wrong.
pub fn outline(words: &[String]) -> Option<Outline> {
    let root = commands::tree();
    let found = command::find(&root, words).ok()?;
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
    let mut found = command::find(&root, &process.texts())?;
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

//! The test binary of all browser tests. Each test file is a module.
//!
//! Run it with `cargo test --test browser` after `cargo xtask build`.

mod accessibility;
mod activities;
mod attached;
mod built_in_scenes;
mod console;
mod console_messages;
mod courses;
mod downloads;
mod drills;
mod editor;
mod embedding;
mod end_to_end;
mod equal_runs;
mod explanations;
mod failed_downloads;
mod files;
mod first_steps;
mod gallery;
mod guidance;
mod history;
mod inside;
#[cfg(unix)]
mod installed;
mod jq;
mod keys;
mod kubernetes;
mod layout;
mod lessons;
mod library;
mod machines;
mod manual;
mod metrics;
mod offline;
mod overflow;
mod pacing;
mod page;
mod page_conformance;
mod promises;
mod puzzles;
mod recorded_promises;
mod registry;
mod releases;
mod scenarios;
mod scenes;
mod seeking;
mod sequence;
mod sessions;
mod snapshot_explorer;
mod stage;
mod teaching;
mod timeline;
mod whiteboard;
mod words;
mod workers;

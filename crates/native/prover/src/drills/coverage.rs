//! Compares the commands that the drills' solutions really run with the
//! command trees of etcdctl and etcdutl.

use std::collections::BTreeSet;

use drills::Pattern;
use etcdctl::outline::{self, Api};
use host_query::{ClientEvent, ClientEventKind, Drill};
use lab::Micros;
use proto::Profile;
use session_input::PROFILES;

use super::LINE_US_MAX;
use crate::drills::{attempt_drill, begin_drill};

const API_VARIABLE: &str = "ETCDCTL_API";

/// The commands that a solution runs, and the virtual time that it takes.
pub(super) fn run_solution(
    drill: &Drill,
    release: &str,
) -> Result<(Vec<ClientEvent>, Micros), String> {
    let (mut session, _) = begin_drill(drill, release)?;
    let began_us = session.lab().now();
    attempt_drill(&mut session, &drill.solution, LINE_US_MAX)?;
    let mut events = session.lab().client_events();
    events.retain(|event| event.kind == ClientEventKind::Command);
    Ok((events, session.lab().now() - began_us))
}

/// Adds a command with its own flags, or else those of a group's commands. `tool` is `v2`, `v3` or
/// `etcdutl`.
fn walk(tool: &str, profile: Profile, path: &[String], all: &mut BTreeSet<String>) {
    let resolve = |path: &[String]| match tool {
        "etcdutl" => outline::etcdutl_completion_context(profile, path),
        "v2" => {
            outline::completion_context(profile, Api::V2, path).filter(|_| profile < Profile::V3_6)
        }
        _ => outline::completion_context(profile, Api::V3, path),
    };
    let Some((root, context)) = resolve(&[]).zip(resolve(path)) else { return };
    let name =
        [tool].into_iter().chain(path.iter().map(String::as_str)).collect::<Vec<_>>().join(" ");

    if context.commands.is_empty() || path.is_empty() {
        let is_inherited = |flag: &str| {
            tool != "v2" && !path.is_empty() && root.flags.iter().any(|it| it.name == flag)
        };
        let own =
            context.flags.iter().filter(|flag| flag.name != "help" && !is_inherited(flag.name));
        all.extend(own.map(|flag| format!("{name} --{}", flag.name)));
        all.extend((!path.is_empty()).then_some(name));
    }
    for command in context.commands.iter().filter(|it| it.name != "help") {
        walk(tool, profile, &[path, &[command.name.into()]].concat(), all);
    }
}

/// The names, as in [`walk`], of what an event covers. A global flag has no command in its name.
fn covered_by(event: &ClientEvent) -> Vec<String> {
    let has =
        |name: &str, value: &str| event.context.iter().any(|it| it.0 == name && it.1 == value);
    let tool = match (has("tool", "etcdutl"), has("api", "2")) {
        (true, _) => "etcdutl",
        (_, true) => "v2",
        _ => "v3",
    };
    let command = format!("{tool} {}", event.name);
    let flags = event
        .fields
        .iter()
        .flat_map(|(flag, _)| [format!("{command} --{flag}"), format!("{tool} --{flag}")]);
    flags.chain([command.clone()]).collect()
}

/// Subcommands and flags have names such as `v3 put` and `v3 put --lease`.
pub struct Coverage {
    pub all: BTreeSet<String>,
    /// Those that a solution uses.
    pub covered: BTreeSet<String>,
    /// Each drill with a command that it claims to practise but does not run.
    pub false_claims: Vec<(String, String)>,
}

impl Coverage {
    /// # Errors
    /// A drill cannot be set up.
    pub fn measure(patterns: &[Pattern]) -> Result<Coverage, String> {
        let mut all = BTreeSet::from([API_VARIABLE.to_string()]);
        for profile in PROFILES.iter().filter_map(|name| Profile::parse(name)) {
            ["v2", "v3", "etcdutl"].into_iter().for_each(|tool| walk(tool, profile, &[], &mut all));
        }

        let mut covered = BTreeSet::new();
        let mut false_claims = Vec::new();
        for pattern in patterns {
            let (events, _) = run_solution(&pattern.instantiate(1), pattern.choose_release(""))?;
            let mut own = BTreeSet::from_iter(events.iter().flat_map(covered_by));
            own.extend(pattern.solution.contains(API_VARIABLE).then(|| API_VARIABLE.into()));

            let api = if super::api_of(pattern) == Api::V2 { "v2" } else { "v3" };
            let is_run =
                |name: &&String| own.contains(*name) || own.contains(&format!("{api} {name}"));
            for name in pattern.commands.iter().filter(|name| !is_run(name)) {
                false_claims.push((pattern.id.clone(), name.clone()));
            }
            covered.append(&mut own);
        }
        Ok(Coverage { all, covered, false_claims })
    }
}

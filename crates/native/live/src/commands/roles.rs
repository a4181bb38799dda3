//! `follower` and `followers` in place of members' names. `leader` is known to the simulation itself.

use cluster::Process;

use super::health::is_learner;
use crate::driver::Driver;

const SEPARATORS: [char; 3] = ['|', ',', '>'];

/// The commands that take members as operands.
const VERBS: [&str; 12] = [
    "kill",
    "stop",
    "restart",
    "pause",
    "wipe",
    "trap",
    "disk",
    "corrupt",
    "member",
    "wait",
    "cut",
    "partition",
];

/// The positions of the words that name a role.
pub(super) fn find(words: &[String]) -> Vec<usize> {
    let is_member = |at: usize| VERBS.contains(&&*words[0]) || words[at - 1] == "--member";
    let has_role =
        |word: &str| word.split(SEPARATORS).any(|it| matches!(it.trim(), "follower" | "followers"));
    (1..words.len()).filter(|at| is_member(*at) && has_role(&words[*at])).collect()
}

/// Replaces the roles with names. Returns a line for each, so that the user can undo the fault.
pub(super) fn resolve(driver: &Driver, words: &mut [String]) -> Result<String, String> {
    let world = driver.world();
    let leader = world.leader().ok_or("no leader now, so no member is a follower")?;
    let follows = |it: &u16| {
        *it != leader && world.process(*it) == Process::Running && !is_learner(driver, *it)
    };
    let names: Vec<String> =
        driver.members().into_iter().filter(follows).map(|it| driver.member_name(it)).collect();
    let first = names.first().ok_or("no follower is running")?;
    let mut lines = String::new();
    for at in find(words) {
        let replace = |part: &str| {
            let role = part.trim_end_matches(SEPARATORS).trim();
            let members = match role {
                "follower" => first.clone(),
                "followers" => names.join(","),
                _ => return part.to_string(),
            };
            lines += &format!("{role}: {members}\n");
            part.replace(role, &members)
        };
        words[at] = words[at].split_inclusive(SEPARATORS).map(replace).collect();
    }
    Ok(lines)
}

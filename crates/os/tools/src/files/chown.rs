//! `chown` and `chgrp`.

use posix::{
    Files, Kind, Node, Options, Process, ToolResult, User, Visit, Walk, find_account, find_group,
    flag, group_name, user_name,
};

use crate::operands::report_missing_operand;

pub(super) const CHOWN: Options = Options::new(&[
    flag('R', "recursive"),
    flag('c', "changes"),
    flag('v', "verbose"),
    flag('f', "silent"),
    flag('f', "quiet"),
    flag('h', "no-dereference"),
    // These are the defaults.
    flag('d', "dereference").long_only().ignored(),
    flag('P', "").ignored(),
])
.with_unsupported("--from --preserve-root --no-preserve-root --reference H L");

/// A name from the machine's accounts, or any number.
pub(super) fn user_id(files: &dyn Files, name: &str) -> Option<u32> {
    find_account(files, name).map(|account| account.user.id).or_else(|| name.parse().ok())
}

pub(super) fn group_id(files: &dyn Files, name: &str) -> Option<u32> {
    find_group(files, name).map(|group| group.id).or_else(|| name.parse().ok())
}

/// Parses `USER`, `USER:GROUP`, `USER:` (the user's primary group) or `:GROUP`.
fn parse_owner(files: &dyn Files, text: &str) -> Result<(Option<u32>, Option<u32>), &'static str> {
    let old_style = || text.split_once('.').filter(|_| find_account(files, text).is_none());
    let parts = text.split_once(':').or_else(old_style);
    let (user, group) = parts.map_or((text, None), |(user, group)| (user, Some(group)));
    let id = (!user.is_empty()).then(|| user_id(files, user).ok_or("user")).transpose()?;
    let group = match group {
        Some("") if id.is_some() => Some(find_account(files, user).ok_or("spec")?.user.group),
        None | Some("") => None,
        Some(name) => Some(group_id(files, name).ok_or("group")?),
    };
    Ok((id, group))
}

pub(super) async fn chown(process: Process) -> ToolResult {
    let options = process.parse_options(&CHOWN).await?;
    let files = process.files();
    let (owner, names) = match &options.operands[..] {
        [] => return report_missing_operand(&process, "operand").await,
        [owner] => {
            return report_missing_operand(&process, &format!("operand after ‘{owner}’")).await;
        }
        [owner, names @ ..] => (owner, names),
    };
    let is_chgrp = process.program_name() == "chgrp";
    let (id, group) =
        match parse_owner(files, &format!("{}{owner}", if is_chgrp { ":" } else { "" })) {
            Ok(ids) => ids,
            Err(part) => return process.fail(1, format!("invalid {part}: ‘{owner}’")).await,
        };
    let subject = if id.is_some() { "ownership" } else { "group" };
    let describe = |owner: User| {
        let parts =
            [id.map(|_| user_name(files, owner)), group.map(|_| group_name(files, owner.group))];
        parts.into_iter().flatten().collect::<Vec<_>>().join(":")
    };
    let mut status = 0;
    for name in names {
        // With `-R`, links are changed themselves, even the operand. A trailing slash follows it.
        let follows = !options.has('h') && !options.has('R') || name.ends_with(b"/");
        let top = process.locate(name).await;
        let top = if follows { files.real_path(&top).unwrap_or(top) } else { top };
        let mut walk = Walk::new(files, &top, follows);
        while let Some(entry) = walk.next() {
            let shown = entry.name(name);
            let path = entry.path;
            let node = match entry.visit {
                // A directory comes last, so that its old owner can still descend.
                Visit::Node(Node { kind: Kind::Directory, .. }) if options.has('R') => continue,
                Visit::Node(node) | Visit::DirEnd(node) => Ok(node),
                Visit::Unreadable(error) => {
                    Err(format!("cannot read directory '{shown}': {error}"))
                }
                Visit::Inaccessible(error) => Err(format!("cannot access '{shown}': {error}")),
            };
            if !options.has('R') {
                walk.skip_entries();
            }
            let changed = node.and_then(|node| {
                let new = User {
                    id: id.unwrap_or(node.owner.id),
                    group: group.unwrap_or(node.owner.group),
                };
                let set = files.set_owner(&path, new).map(|()| (node.owner, new));
                set.map_err(|error| format!("changing {subject} of '{shown}': {error}"))
            });
            match changed {
                Ok((old, new)) if old != new && (options.has('v') || options.has('c')) => {
                    let old = describe(old);
                    let new = describe(new);
                    process
                        .print(format!("changed {subject} of '{shown}' from {old} to {new}\n"))
                        .await?;
                }
                Ok((old, _)) if options.has('v') => {
                    process
                        .print(format!("{subject} of '{shown}' retained as {}\n", describe(old)))
                        .await?;
                }
                Ok(_) => {}
                Err(_) if options.has('f') => status = 1,
                Err(error) => status = process.fail(1, error).await?,
            }
        }
    }
    Ok(status)
}

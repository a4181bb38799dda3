//! `id` and `groups`.

use posix::{
    Options, Process, ToolResult, User, find_account, flag, group_name, supplementary_groups,
    user_name,
};

pub(super) const ID: Options = Options::new(&[
    flag('g', "group"),
    flag('G', "groups"),
    flag('n', "name"),
    flag('u', "user"),
    // The real and effective IDs are always equal.
    flag('r', "real").ignored(),
])
.with_unsupported("a Z --context z --zero");

pub(super) const GROUPS: Options = Options::new(&[]);

pub(super) async fn id(process: Process) -> ToolResult {
    let is_id = process.program_name() == "id";
    let options = process.parse_options(if is_id { &ID } else { &GROUPS }).await?;
    let (choice, has_names) =
        if is_id { (options.last_of("ugG"), options.has('n')) } else { (Some('G'), true) };
    if choice.is_none() && has_names {
        return process.fail(1, "cannot print only names or real IDs in default format").await;
    }
    let files = process.files();
    let describe = |user: User, others: &[u32]| {
        let groups =
            [user.group].into_iter().chain(others.iter().copied().filter(|id| *id != user.group));
        let group = |id: u32| if has_names { group_name(files, id) } else { id.to_string() };
        let both = |id: u32| format!("{id}({})", group_name(files, id));
        match choice {
            Some('u') if has_names => user_name(files, user),
            Some('u') => user.id.to_string(),
            Some('g') => group(user.group),
            Some(_) => groups.map(group).collect::<Vec<_>>().join(" "),
            None => {
                let groups = groups.map(both).collect::<Vec<_>>().join(",");
                format!(
                    "uid={}({}) gid={} groups={groups}",
                    user.id,
                    user_name(files, user),
                    both(user.group)
                )
            }
        }
    };
    if options.operands.is_empty() {
        process.print(describe(process.user, &process.kernel.attributes().groups) + "\n").await?;
    }
    let mut status = 0;
    for name in posix::to_strings(&options.operands) {
        let Some(account) = find_account(files, &name) else {
            status = process.fail(1, format!("‘{name}’: no such user")).await?;
            continue;
        };
        let text = describe(account.user, &supplementary_groups(files, account.user));
        process
            .print(if is_id { format!("{text}\n") } else { format!("{name} : {text}\n") })
            .await?;
    }
    Ok(status)
}

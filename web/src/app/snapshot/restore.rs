//! Starts a new cluster from an etcd snapshot, with commands that the user can read and repeat.

use crate::activity::update::Input;
use crate::activity::workbench::Event;
use crate::app::controller::Controller;
use crate::app::controller::input_queue::submit_input;
use crate::app::controller::new_cluster::confirm_and_replace_cluster;
use crate::browser::language::fill;
use crate::session::HOST;
use crate::session::handle::SessionOwner;
use crate::session::params::Params;
use crate::views::Tab;
use bytes::Bytes;
use session_input::{PROFILES, SessionOptions};
use std::rc::Rc;
use yew::platform::spawn_local;

/// The largest file that can be started as a cluster. The machine's 64 MiB must hold the file and a
/// copy for each member.
pub(crate) const SNAPSHOT_MAX_BYTES: usize = 24 << 20;
/// A larger file is restored to one member.
const THREE_MEMBERS_MAX_BYTES: usize = 8 << 20;
/// A new session, and the commands that restore a file in it.
struct Plan {
    options: SessionOptions,
    /// A name that needs no quoting.
    file: String,
    commands: Vec<String>,
}

impl Plan {
    fn new(name: &str, size: usize, release: &str, has_auth: bool) -> Plan {
        let known = PROFILES.into_iter().find(|profile| release.starts_with(profile));
        let profile = known.unwrap_or(PROFILES[PROFILES.len() - 1]);
        let members = if size <= THREE_MEMBERS_MAX_BYTES { 3 } else { 1 };
        let file = name.replace(|c: char| !c.is_ascii_alphanumeric() && !".-".contains(c), "_");
        let file =
            Some(file.trim_start_matches(['-', '.'])).filter(|it| (1..100).contains(&it.len()));
        let file = file.unwrap_or("snapshot.db").to_string();
        let tool = if profile < "3.5" { "etcdctl" } else { "etcdutl" };
        // `snapshot save` appends a SHA-256 to whole pages. A copy of `member/snap/db` has none.
        let skip = if size % 512 == 32 { "" } else { " --skip-hash-check" };
        let peers = &[("m1", 2380), ("m2", 22380), ("m3", 32380)][..members];
        let each = |separator: &str, text: &dyn Fn(&str, &str) -> String| {
            let texts =
                peers.iter().map(|(name, port)| text(name, &format!("http://127.0.0.1:{port}")));
            texts.collect::<Vec<_>>().join(separator)
        };
        let restore = |name: &str, url: &str| {
            format!(
                "{tool} snapshot restore {file}{skip} --name {name} --data-dir /var/lib/etcd/{name}.data \
                 --initial-cluster $CLUSTER --initial-advertise-peer-urls {url} &>> restore.log"
            )
        };
        // After `lab stop`, a leader could still be handing over when it is to start again.
        let kill = each("; ", &|name, _| format!("lab kill {name}"));
        let start = each("; ", &|name, _| format!("lab start {name}"));
        let api = if profile == "3.3" { "export ETCDCTL_API=3\n" } else { "" };
        let auth = if has_auth { format!("lab disable-auth {file}\n") } else { String::new() };
        let script = format!(
            "{api}{auth}{kill}; rm -r /var/lib/etcd/m*.data
             CLUSTER={}
             {}
             {start}; lab settle
             etcdctl alarm disarm
             etcdctl get '' --prefix --keys-only --limit 3
             etcdctl endpoint health --cluster",
            each(",", &|name, url| format!("{name}={url}")),
            each("\n", &restore),
        );
        Plan {
            options: SessionOptions {
                members: members as u32,
                profile: profile.into(),
                ..SessionOptions::default()
            },
            file,
            commands: script.lines().map(|line| line.trim_start().into()).collect(),
        }
    }
}

/// Replaces the session with a cluster that is restored from a snapshot or a `member/snap/db`.
/// It asks first if work would be lost. `release` is a version such as `3.5` or `3.5.1`; any other
/// text means the newest.
pub(crate) fn start_from_snapshot(
    controller: &Rc<Controller>,
    name: String,
    content: Bytes,
    release: &str,
    has_auth: bool,
) {
    if content.len() > SNAPSHOT_MAX_BYTES {
        return controller.show_notice(fill(
            "{0} is too large to start as a cluster. The limit is {1} MiB.",
            &[&name, &(SNAPSHOT_MAX_BYTES >> 20)],
        ));
    }
    let Plan { options, file, commands } = Plan::new(&name, content.len(), release, has_auth);
    let params = (*controller.state().session.params).clone();
    let before = controller.connection.session_number();
    confirm_and_replace_cluster(controller, Params { options, scene: None, ..params });
    if controller.connection.session_number() == before {
        return;
    }
    let controller = Rc::clone(controller);
    let epoch = controller.epoch();
    let upload = Input::Upload { host: HOST.into(), name: file, content };
    let lines = commands.into_iter().map(|line| Input::Line { host: HOST.into(), line });
    spawn_local(async move {
        for input in std::iter::once(upload).chain(lines) {
            let result = submit_input(&controller, input).command_result().await;
            // The user may have rewound or left the session.
            let Some((code, output)) = result.filter(|_| controller.epoch() == epoch) else {
                return;
            };
            if code != 0 {
                return report_restore_failure(&controller, &name, &output);
            }
        }
        controller.dispatch(Event::Tab(Some(Tab::Keys)));
    });
}

/// Explains why a command failed, given its output.
fn report_restore_failure(controller: &Rc<Controller>, name: &str, output: &str) {
    // The restore commands write their errors to this file.
    if output.is_empty() {
        controller.run_line(HOST, "tail -n 1 restore.log".into());
    }
    let text =
        fill("{0} could not be started as a cluster. The terminal shows the error.", &[&name]);
    controller.show_notice(text);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn restore_commands(plan: &Plan) -> Vec<&String> {
        plan.commands.iter().filter(|line| line.contains("snapshot restore")).collect()
    }

    #[test]
    fn the_plan_fits_the_release_the_size_and_the_kind_of_file() {
        let old = Plan::new("a.db", 20_480 + 32, "3.4.23", false);
        assert_eq!((old.options.profile.as_str(), restore_commands(&old).len()), ("3.4", 3));
        assert!(restore_commands(&old)[0].starts_with("etcdctl snapshot restore a.db --name m1 "));
        let large = Plan::new("db", SNAPSHOT_MAX_BYTES, "", false);
        assert_eq!((large.options.members, restore_commands(&large).len()), (1, 1));
        assert!(
            restore_commands(&large)[0]
                .starts_with("etcdutl snapshot restore db --skip-hash-check ")
        );
    }

    #[test]
    fn a_file_name_never_becomes_shell_syntax_or_a_flag() {
        for (name, file) in
            [("-a $(b);'.db", "a___b___.db"), ("..", "snapshot.db"), ("x\ny", "x_y")]
        {
            assert_eq!(Plan::new(name, 32, "3.5", false).file, file);
        }
    }
}

//! Recognises the programs that an explanation can be about, or can blame.

use etcdctl::outline::{self, Api};
use host_query::{Client, Program};
use posix::{ByteString, Kernel, Process};

/// Later operands of a long list are not observed.
const REMOVALS_MAX: usize = 16;

/// The files from which etcd is started and, with `true`, the API server.
pub(super) const START_FILES: [(&str, bool); 4] = [
    ("/etc/kubernetes/manifests/etcd.yaml", false),
    ("/etc/systemd/system/etcd.service", false),
    ("/etc/default/etcd", false),
    ("/etc/kubernetes/manifests/kube-apiserver.yaml", true),
];

pub(super) fn classify(name: &str, process: &Process) -> Option<Program> {
    let has_any =
        |verbs: &[&str]| process.text_arguments().iter().any(|it| verbs.contains(&it.as_str()));
    Some(match name {
        "etcdctl" => Program::Client(etcdctl_client(process)),
        "kubectl" => {
            let verb = if has_any(&["exec"]) { "exec".into() } else { String::new() };
            Program::Client(Client { is_kubectl: true, verb, ..Client::default() })
        }
        "lab" if has_any(&["timeout", "drop", "latency"]) => Program::Control,
        "lab" => Program::Lab(session_input::parse_lab_words(&process.text_arguments()).ok()?),
        "ssh" => Program::Remote,
        "systemctl" | "service" if has_any(&["start", "stop", "restart", "kill", "--now"]) => {
            Program::Control
        }
        "crictl" if has_any(&["stop", "stopp", "rm", "rmp"]) => Program::Control,
        "kubeadm" if has_any(&["reset"]) => Program::Control,
        "iptables" | "kill" | "killall" | "pkill" | "reboot" => Program::Control,
        _ => return None,
    })
}

fn etcdctl_client(process: &Process) -> Client {
    let words = process.text_arguments();
    let profile = process.kernel.profile();
    let value = process.env.get("ETCDCTL_API").map(|it| it.text());
    let uses_v2 = outline::select_api(profile, value.as_deref()) == Some(Api::V2);
    let verb = |api| {
        let context = outline::completion_context(profile, api, &words);
        context.map(|it| it.path.join(" ")).unwrap_or_default()
    };
    let own = verb(if uses_v2 { Api::V2 } else { Api::V3 });
    let other =
        if own.is_empty() { verb(if uses_v2 { Api::V3 } else { Api::V2 }) } else { String::new() };
    let mut operands = words.iter().filter(|word| !word.starts_with('-'));
    let operand = if own == "member add" {
        // The name may come after a flag's value, which is a URL or a path.
        operands.skip_while(|word| *word != "add").skip(1).find(|word| !word.contains([':', '/']))
    } else {
        operands.next_back()
    };
    Client {
        operand: operand.map(|word| word.chars().take(256).collect()).unwrap_or_default(),
        uses_v2,
        is_for_other_api: !other.is_empty(),
        verb: own + &other,
        ..Client::default()
    }
}

pub(super) fn can_edit(name: &str) -> bool {
    ["cat", "cp", "mv", "nano", "rm", "sed", "tee", "vi", "vim", "yq"].contains(&name)
}

/// When each of [`START_FILES`] was last changed; `None` if it is missing.
pub(super) fn start_file_times(kernel: &dyn Kernel) -> Vec<Option<u64>> {
    let time = |path: &str| kernel.files().node(path.as_bytes()).ok().map(|it| it.modified_us());
    START_FILES.iter().map(|(path, _)| time(path)).collect()
}

/// The existing files and directories that `rm` or `mv` is about to be given.
pub(super) fn removable_paths(name: &str, process: &Process) -> Vec<ByteString> {
    let operands = process.arguments().iter().filter(|_| matches!(name, "rm" | "mv"));
    let paths = operands.take(REMOVALS_MAX).map(|operand| process.absolute_path(operand));
    paths.filter(|path| process.files().node(path).is_ok()).collect()
}

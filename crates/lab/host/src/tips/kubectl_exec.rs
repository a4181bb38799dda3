//! Tips for running etcdctl in the etcd pod. A copied command often has several mistakes at once,
//! so the tip explains the one that stopped it, and offers a command without any of them.

use bash::scan;
use etcdctl::outline::{self, Api};
use host_query::Tip;
use host_query::command_line::join;
use posix::{Cause, Outcome, Report};
use proto::Profile;

use super::finished_line::{EtcdctlCall, FinishedLine};
use super::usage::long_flag;
use super::{Rule, apply_rules, fill, manual, say};

pub(super) const CORRECTED: &str =
    super::texts("{cause} The command below has every correction that this cluster needs.");

pub(super) const RULES: &[Rule] = &[etcd_pod_tip];

const NAMESPACE: &str = "kube-system";

pub(super) fn tls_flags() -> [String; 3] {
    [("cacert", "ca.crt"), ("cert", "server.crt"), ("key", "server.key")]
        .map(|(flag, file)| format!("--{flag}=/etc/kubernetes/pki/etcd/{file}"))
}

/// `kubectl exec` with a pod whose name starts with `etcd`.
struct PodCommand {
    /// The words up to the container's command, without `--`.
    outer: Vec<String>,
    /// The pod's place in `outer`.
    pod_at: usize,
    has_dashes: bool,
    /// The first word of the container's command.
    program: String,
    /// The container's command without its shell and variables, if that is one run of an etcd tool.
    inner: Option<Vec<String>>,
    /// The command sets `ETCDCTL_API` to this.
    api: Option<String>,
}

impl PodCommand {
    fn parse(args: &[String]) -> Option<PodCommand> {
        let starts_command = |word: &String| {
            ["--", "etcdctl", "etcdutl", "sh", "bash", "env"].contains(&word.as_str())
                || word.starts_with("ETCDCTL_")
        };
        let (outer, rest) =
            args.split_at(args.iter().position(starts_command).unwrap_or(args.len()));
        let exec_at = outer.iter().position(|word| word == "exec")?;
        let is_pod = |word: &String| word.trim_start_matches("pod/").starts_with("etcd");
        let pod_at = exec_at + outer[exec_at..].iter().position(is_pod)?;
        let has_dashes = rest.first().is_some_and(|word| word == "--");

        let rest = &rest[usize::from(has_dashes)..];
        let has_shell = rest.first().is_some_and(|it| it.ends_with("sh"));
        let script = match rest {
            [_, flag, script] if has_shell && flag == "-c" => script.clone(),
            [env, rest @ ..] if env == "env" => join(rest),
            _ => join(rest),
        };
        let commands = scan::simple_commands(&script, &|_| None);
        let command = commands.first().filter(|it| {
            commands.len() == 1
                && !script.contains(['<', '>'])
                && it.assigns.iter().all(|it| it.0 == "ETCDCTL_API")
        });
        let inner = command.and_then(|it| it.words.iter().cloned().collect::<Option<Vec<_>>>());
        Some(PodCommand {
            outer: outer.to_vec(),
            pod_at,
            has_dashes,
            program: rest.first().cloned().unwrap_or_default(),
            inner: inner
                .filter(|it| it.first().is_some_and(|it| it == "etcdctl" || it == "etcdutl")),
            api: command.and_then(|it| it.assigns.last()?.1.clone()),
        })
    }

    /// The command as it works on this cluster. `None` if the lab cannot tell.
    fn corrected(&self, case: &FinishedLine<'_>, is_pod_wrong: bool) -> Option<String> {
        let mut outer = self.outer.clone();
        if is_pod_wrong {
            outer[self.pod_at] = case.etcd_pod.clone()?;
        }
        if !outer.iter().any(|word| word.contains(NAMESPACE)) {
            outer.extend(["-n".into(), NAMESPACE.into()]);
        }

        let mut inner = self.inner.clone()?;
        if inner[0] == "etcdctl" {
            correct_etcdctl(case.profile, &mut inner)?;
        }
        let inner = join(&inner);
        // Only a shell can set the variable, and etcdctl 3.3 needs it.
        let inner = match case.profile {
            Profile::V3_3 => format!("sh -c {}", join(&[format!("ETCDCTL_API=3 {inner}")])),
            _ => inner,
        };
        Some(format!("{} -- {inner}", join(&outer)))
    }
}

/// Corrects the mistakes of course notes. `None` if the result is still no v3 command.
fn correct_etcdctl(profile: Profile, words: &mut Vec<String>) -> Option<()> {
    let place = |words: &[String]| outline::completion_context(profile, Api::V3, words);
    for at in 1..words.len() {
        if let Some(name) =
            words[at].strip_prefix('-').filter(|it| it.len() > 2 && !it.starts_with('-'))
            && place(&words[1..=at]).is_none()
        {
            let names = Vec::from_iter(place(&words[1..at])?.flags.iter().map(|flag| flag.name));
            words[at] = format!("--{}", long_flag(name, &names)?);
        }
    }
    if let Some(once) = EtcdctlCall::new(profile, Some(Api::V3), &words[1..]).without_repeated_key()
    {
        words.splice(1.., once);
    }
    if !words.iter().any(|word| word.starts_with("--cert")) {
        words.retain(|word| !word.starts_with("--cacert="));
        words.splice(1..1, tls_flags());
    }
    place(&words[1..]).map(drop)
}

fn etcd_pod_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let report = case.report.filter(|_| case.program() == Some("kubectl"))?;
    let command = PodCommand::parse(&report.args)?;
    let tip = match &report.outcome {
        Outcome::PodNotFound(name) => missing_pod_tip(case, name),
        Outcome::Failed(_) if !command.has_dashes && command.inner.is_some() => {
            let tip = say(
                "kubectl exec needs -- before the container's command. Otherwise it takes that \
                 command's flags for its own.",
            );
            manual::link(tip, Some("is not supported anymore"))
        }
        Outcome::NotStartedInContainer => missing_program_tip(&command.program)?,
        Outcome::FailedInContainer(inner) => {
            failed_in_container_tip(case, &command, inner.as_deref())?
        }
        _ => return None,
    };

    // A missing `--` stops kubectl before it looks for the pod.
    let is_pod_wrong = matches!(report.outcome, Outcome::PodNotFound(_))
        || !command.has_dashes && case.etcd_pod.is_some();
    let corrected = command.corrected(case, is_pod_wrong).filter(|it| *it != join(&report.args));
    let line = corrected.and_then(|it| case.with_command(&it)).or_else(|| {
        let pod = case
            .etcd_pod
            .as_ref()
            .filter(|it| is_pod_wrong && **it != command.outer[command.pod_at])?;
        case.with_replaced(&command.outer[command.pod_at], pod)
    });
    let Some(line) = line else { return Some(tip) };
    let text = say(CORRECTED).text;
    Some(Tip { text: text.with("cause", tip.text), offers: Vec::new(), ..tip }.offer(line))
}

fn missing_pod_tip(case: &FinishedLine<'_>, name: &str) -> Tip {
    match &case.etcd_pod {
        Some(pod) => fill(
            "There is no pod {0} in this namespace. The etcd pod is named after its node: here it \
             is {1}, in the namespace kube-system.",
            &[&name, pod],
        ),
        None => fill(
            "There is no pod {0} in this namespace. An etcd pod is named after its node, and is in \
             the namespace kube-system.",
            &[&name],
        )
        .offer(format!("kubectl get pods -n {NAMESPACE}")),
    }
}

fn missing_program_tip(program: &str) -> Option<Tip> {
    Some(match program {
        _ if program.ends_with("sh") => {
            say("Current etcd images have no shell, so run etcdctl directly.")
        }
        "env" => say("This etcd image has no env. Only a shell, with sh -c, can set a variable."),
        _ if program.contains('=') => fill(
            "kubectl exec starts no shell, so it takes {0} for a program. Only a shell, with sh -c, \
             can set a variable.",
            &[&program],
        ),
        _ => return None,
    })
}

fn failed_in_container_tip(
    case: &FinishedLine<'_>,
    command: &PodCommand,
    inner: Option<&Report>,
) -> Option<Tip> {
    let args = command.inner.as_ref()?;
    // A pod on another machine has left no report here.
    let inner = inner.filter(|it| it.args == *args);
    let api = outline::select_api(case.profile, command.api.as_deref());
    if api == Some(Api::V2) && args[0] == "etcdctl" {
        return Some(say(
            "In this pod, etcdctl uses API v2, but Kubernetes stores its data in v3. \
                         Set ETCDCTL_API=3 inside sh -c, and add the TLS flags.",
        ));
    }
    let needs_tls = inner.is_none_or(|it| it.outcome == Outcome::Failed(Cause::TlsRequired));
    if needs_tls && args[0] == "etcdctl" && !args.iter().any(|word| word.starts_with("--cert")) {
        return Some(say(
            "On a kubeadm cluster, etcd requires TLS and a client certificate. Add the \
                         flags --cacert, --cert and --key.",
        ));
    }

    // The rules for etcdctl explain the error, but their corrections are for this machine.
    let tip = apply_rules(&FinishedLine { report: Some(inner?), ..case.clone() })?;
    Some(Tip { offers: Vec::new(), ..tip })
}

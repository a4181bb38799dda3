//! Records the runs of the user's programs and of the servers, with what they note about themselves.

use std::cell::RefCell;
use std::collections::VecDeque;

use host_query::TypedLine;
use posix::{DENIED, Fd, Kernel, NOT_FOUND, Note, Proc, Process};
use why_data::inspection::{
    Author, Container, Execution, Identity, Mount, Refusal, RefusalKind, Variable,
};

const EXECUTIONS_MAX: usize = 160;
const WORDS_MAX: usize = 128;
const WORD_CHARS_MAX: usize = 1000;

/// These programs are recorded even if a service starts them.
const SERVERS: [&str; 5] =
    ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet"];
/// These are kept even if they succeed. The lines of `scp` and `ssh` are the authors of what happens on
/// other machines.
const KEPT_PROGRAMS: [&str; 5] = ["etcdctl", "iptables", "scp", "ssh", "sudo"];

#[derive(Default)]
pub(crate) struct Executions(pub(crate) RefCell<VecDeque<Execution>>);

impl Executions {
    /// Returns false if the program is of no interest.
    pub(super) fn begin(&self, process: &Process, author: Author) -> bool {
        let program = process.program_name().into_owned();
        let is_server = SERVERS.contains(&&*program);
        let is_client = ["etcdctl", "etcdutl"].contains(&&*program);
        if !is_server && !is_client && (author == Author::Service || program == "lab") {
            return false;
        }

        let kernel = &*process.kernel;
        let shorten = |word: &posix::ByteString| word.text().chars().take(WORD_CHARS_MAX).collect();
        let env = process.env.iter().filter(|(name, _)| super::is_for_etcd(name));
        let container = kernel.container_root().map(|root| {
            let mounts = root.mounts.into_iter();
            let mounts = mounts.map(|it| Mount {
                inside: it.container_path.into_text(),
                outside: it.host_path.into_text(),
            });
            Container { root: root.dir.into_text(), mounts: mounts.collect() }
        });
        let has_unit = is_server && author == Author::Service && container.is_none();
        let user = if process.user.is_root() {
            "root".into()
        } else {
            posix::user_name(process.files(), process.user)
        };
        let execution = Execution {
            pid: process.proc.pid,
            user,
            cwd: process.cwd.text().into(),
            args: process.arguments().iter().take(WORDS_MAX).map(shorten).collect(),
            env: env
                .map(|(name, value)| Variable { name: name.clone(), value: shorten(value) })
                .collect(),
            reads_pipe: matches!(process.io.get(0), Some(Fd::Reader(_))),
            unit: has_unit.then(|| systemd::unit_of(kernel, process.proc.pid)).flatten(),
            began_us: kernel.now_us(),
            program,
            author,
            container,
            ..Execution::default()
        };

        self.push(execution);
        true
    }

    /// A builtin or a redirection of a line has failed, which starts no program.
    pub(super) fn add_shell_error(&self, shell: &bash::Shell, line: TypedLine) {
        let error_text = shell.take_error();
        if !error_text.is_empty() {
            self.push(Execution {
                program: "bash".into(),
                began_us: line.time_us,
                ended_us: Some(line.time_us),
                author: Author::Line(line),
                code: Some(1),
                error_text,
                ..Execution::default()
            });
        }
    }

    fn push(&self, execution: Execution) {
        let mut all = self.0.borrow_mut();
        if all.len() >= EXECUTIONS_MAX {
            forget_one(&mut all);
        }
        all.push_back(execution);
    }

    pub(super) fn update(&self, pid: u32, change: impl FnOnce(&mut Execution)) {
        let mut all = self.0.borrow_mut();
        all.iter_mut().rfind(|it| it.pid == pid && it.ended_us.is_none()).map(change);
    }

    pub(super) fn is_etcd(&self, pid: u32) -> bool {
        self.0.borrow().iter().any(|it| it.pid == pid && it.program == "etcd")
    }

    pub(super) fn add_note(&self, process: &Process, note: Note) {
        self.update(process.proc.pid, |execution| match note {
            Note::Invoked(mut invocation) => {
                invocation.operands.truncate(WORDS_MAX);
                invocation
                    .operands
                    .iter_mut()
                    .for_each(|it| it.truncate(it.floor_char_boundary(WORD_CHARS_MAX)));
                if execution.program == "etcd" {
                    execution.data_dir =
                        Some(crate::inspect::data_dir(process, invocation.setting("data-dir")));
                }
                if execution.program == "curl" {
                    // The members that the lab runs itself have the machine's release.
                    invocation.add("version", &process.kernel.release().to_string());
                    invocation.add(
                        "gateway-key",
                        &gateway_key(invocation.setting("data")).unwrap_or_default(),
                    );
                }
                execution.invocation = Some(invocation);
            }
            Note::Failed(failure) => execution.failure = Some(failure),
            Note::Serving { id, cluster_id } => {
                execution.served_as = Some(Identity { id, cluster_id });
                execution.failure = None;
            }
            Note::Answered(status, error) => {
                (execution.http_status, execution.http_error) = (status, error)
            }
            Note::Reported(_) => {}
            Note::FoundNothing => execution.has_found_nothing = true,
        });
    }

    /// `code` is `None` after a signal.
    pub(super) fn end(&self, kernel: &dyn Kernel, proc: &Proc, code: Option<i32>) {
        let mut all = self.0.borrow_mut();
        let Some(at) = all.iter().rposition(|it| it.pid == proc.pid && it.ended_us.is_none())
        else {
            return;
        };
        let execution = &mut all[at];
        execution.ended_us = Some(kernel.now_us());
        execution.code = code;
        let verb = execution.invocation.as_ref().map(|it| it.verb.as_str());
        if code.is_some_and(|code| code != 0) {
            let errors = proc.errors.take();
            execution.error_text = String::from_utf8_lossy(&errors.text).into();
            let refusal = |(path, error): (posix::ByteString, _)| match error {
                NOT_FOUND => Some(Refusal { path: path.into_text(), kind: RefusalKind::Missing }),
                DENIED => Some(Refusal { path: path.into_text(), kind: RefusalKind::Denied }),
                _ => None,
            };
            execution.refusals = errors.refusals.into_iter().filter_map(refusal).collect();
        } else if execution.program == "bash" && proc.errors.borrow().text.starts_with(b"bash: ") {
            // A builtin or a redirection has failed in the middle of the script.
            execution.error_text = String::from_utf8_lossy(&proc.errors.take().text).into();
            execution.code = Some(1);
            execution.ended_us = Some(execution.began_us);
        } else if code.is_some() && matches!(verb, Some("snapshot restore" | "snapshot save")) {
            crate::inspect::add_snapshot(kernel, execution);
        }

        let execution = &all[at];
        let is_of_interest = execution.invocation.is_some()
            || execution.failure.is_some()
            || !execution.error_text.is_empty()
            || execution.program.starts_with("kube")
            || KEPT_PROGRAMS.contains(&&*execution.program);
        let earlier = all.iter().take(at).rposition(|it| it.program == execution.program);
        if !is_of_interest {
            all.remove(at);
        } else if let Some(earlier) = earlier.filter(|it| is_superseded(&all[*it], execution)) {
            all.remove(earlier);
        }
    }
}

/// The key in the start of a JSON request for etcd's gateway.
fn gateway_key(body: &str) -> Option<String> {
    let encoded = body.split_once("\"key\"")?.1.split('"').nth(1)?;
    String::from_utf8(golang::base64::decode_padded(encoded)?).ok()
}

/// Whether a server is failing again and again, or a scheduled job has repeated its client.
fn is_superseded(earlier: &Execution, later: &Execution) -> bool {
    if !SERVERS.contains(&&*later.program) {
        return [earlier, later].iter().all(|it| it.author == Author::Service)
            && earlier.ended_us.is_some()
            && earlier.restored.is_none()
            && (earlier.code == Some(0) || earlier.args == later.args);
    }

    // A first start without data explains the later ones, which find what it has written.
    let has_data = |it: &Execution| it.data_dir.as_ref().map(|it| it.data.is_some());
    [earlier, later].iter().all(|it| it.author == Author::Service && it.served_as.is_none())
        && has_data(earlier) == has_data(later)
        && earlier.ended_us.is_some()
        && earlier.failure.is_some()
        && (&earlier.failure, &earlier.args) == (&later.failure, &later.args)
}

/// Drops the oldest run of the program that has the most, so that a loop cannot displace the rest.
fn forget_one(all: &mut VecDeque<Execution>) {
    let can_go = |it: &Execution| it.ended_us.is_some() && it.restored.is_none();
    let count = |program: &str| all.iter().filter(|it| it.program == program).count();
    let candidates = all.iter().enumerate().rev().take(EXECUTIONS_MAX).filter(|it| can_go(it.1));
    let mut programs = Vec::from_iter(candidates.map(|it| &*it.1.program));
    programs.dedup();
    let most = programs.into_iter().max_by_key(|program| count(program));
    let at = all.iter().position(|it| Some(&*it.program) == most && can_go(it));
    all.remove(at.unwrap_or(0));
}

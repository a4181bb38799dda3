//! Chooses the command that a question is about, and explains those that are not requests of etcdctl
//! or kubectl: `systemctl`, `etcd`, `curl`, `kubeadm`, an edit, and any program that printed an error.

use host_query::command_line;
use primitives::Micros;
use timeline::facts::{Run, TypedLine};
use why_data::inspection::FailureKind;

use crate::machines::{
    API_SERVER, ETCD, Finding, Machines, Program, clients, data, kubeadm, oversights, peers,
    pending, services,
};
use crate::servers::{explain_server, survey};
use crate::{Cause, Diagnosis, code, etcdctl, fill, quote, say};

/// The verbs of `systemctl` after which a service should run, and those that ask whether it does.
const SERVICE_VERBS: [&str; 7] =
    ["start", "restart", "try-restart", "enable", "status", "is-active", "is-failed"];

const WRAPPERS: [&str; 5] = ["ssh", "sudo", "bash", "sh", "timeout"];

/// Something that a line did, and that can be explained.
#[derive(Clone, Copy)]
struct Subject<'m> {
    line: &'m TypedLine,
    /// When it ended, or else began.
    time_us: Micros,
    has_failed: bool,
    kind: SubjectKind<'m>,
}

#[derive(Clone, Copy)]
enum SubjectKind<'m> {
    /// The position of its run among the facts.
    Request(usize),
    Program(Program<'m>),
    /// A change of a server's configuration.
    Edit(Program<'m>, &'m str),
}

fn subjects<'m>(machines: &'m Machines<'_>, is_wanted: &dyn Fn(&Run) -> bool) -> Vec<Subject<'m>> {
    let runs = &machines.facts.runs;

    // `kubectl exec` only passes on the result of the etcdctl that it started.
    let is_wrapper = |outer: &Run| {
        outer.client.verb == "exec"
            && runs.iter().any(|it| {
                it.line == outer.line && it.began_us > outer.began_us && !it.client.is_kubectl
            })
    };
    let requests = runs.iter().enumerate().filter(|(_, it)| is_wanted(it) && !is_wrapper(it));
    let requests = requests.map(|(at, it)| Subject {
        line: &it.line,
        time_us: it.ended_us.unwrap_or(it.began_us),
        has_failed: it.code != Some(0),
        kind: SubjectKind::Request(at),
    });

    let programs = machines.runs().filter(|it| can_explain(*it) && !is_covered(*it));
    let servers = machines.iter().flat_map(|machine| {
        [ETCD, API_SERVER].into_iter().filter_map(move |it| machine.service(it))
    });
    requests
        .chain(programs.filter_map(Subject::of_program))
        .chain(servers.filter_map(Subject::of_edit))
        .collect()
}

/// Any error can at least be quoted, but only some programs have a success to explain.
fn can_explain(program: Program<'_>) -> bool {
    let run = program.run;
    let is_known = match program.name {
        "systemctl" | "service" => {
            SERVICE_VERBS.contains(&run.verb())
                && (run.verb() != "enable" || program.value("now") == "true")
        }
        "journalctl" if !run.operands().is_empty() => true,
        "journalctl" | "crictl" => is_survey(program) && !survey(program).is_empty(),
        "curl" | "etcdutl" => run.invocation.is_some() && run.ended_us.is_some(),
        name => name == ETCD && run.invocation.is_some(),
    };
    is_known || run.has_failed() && !run.error.is_empty()
}

/// Whether a run shows the state of all of its machine's servers.
fn is_survey(program: Program<'_>) -> bool {
    let verbs = ["ps", "pods", "logs", "inspect"];
    !program.run.has_failed()
        && (program.name == "journalctl" || verbs.contains(&program.run.verb()))
}

/// Whether another subject tells more about this run: its request, the program that it started, or
/// the kubeadm that started it.
fn is_covered(program: Program<'_>) -> bool {
    let Program { machine, run, name, .. } = program;
    let requests = &machine.all.facts.runs;
    let is_inner = |it: Program<'_>| {
        it.run != run
            && it.run.author == run.author
            && it.run.code == run.code
            && it.run.began_us >= run.began_us
            && it.run.ended_us <= run.ended_us
    };
    let is_outer = |it: Program<'_>| {
        it.name == "kubeadm"
            && it.run.pid < run.pid
            && it.run.ended_us.is_none_or(|us| us >= run.began_us)
    };

    requests.iter().any(|it| (it.machine, it.pid) == (machine.index, run.pid))
        || WRAPPERS.contains(&name) && machine.all.runs().any(is_inner)
        || name != "kubeadm" && machine.runs().any(is_outer)
}

impl<'m> Subject<'m> {
    fn of_program(program: Program<'m>) -> Option<Subject<'m>> {
        let run = program.run;
        // etcd runs until it is interrupted, so that is no failure, and its start is what counts.
        let ended_us = run.ended_us.filter(|_| program.name != ETCD);
        Some(Subject {
            line: run.author.line()?,
            time_us: ended_us.unwrap_or(run.began_us),
            has_failed: run.has_failed() || run.code.is_none() && ended_us.is_some(),
            kind: SubjectKind::Program(program),
        })
    }

    /// The last change of a server's files, unless kubeadm has made it.
    fn of_edit(server: Program<'m>) -> Option<Subject<'m>> {
        let change = server.last_config_change().filter(|_| server.has_run())?;
        let mut runs = server.machine.all.runs();
        if runs.any(|it| it.name == "kubeadm" && it.run.author == change.author) {
            return None;
        }
        let kind = SubjectKind::Edit(server, &change.path);
        let line = change.author.line()?;
        Some(Subject { line, time_us: change.time_us, has_failed: false, kind })
    }

    /// Whether both are attempts at the same thing, as in an `until` loop.
    fn is_repeated_by(&self, later: &Subject<'_>, machines: &Machines<'_>) -> bool {
        let words = |it: &Subject<'_>| match it.kind {
            SubjectKind::Request(at) => {
                let run = &machines.facts.runs[at];
                Some((run.machine, vec![run.client.verb.clone(), run.client.operand.clone()]))
            }
            SubjectKind::Program(it) => Some((it.machine.index, it.run.args.clone())),
            SubjectKind::Edit(..) => None,
        };
        later.line == self.line && later.time_us > self.time_us && words(self) == words(later)
    }
}

/// Of the things that the latest line did, the last that failed, or else the last.
fn choose<'m>(machines: &Machines<'_>, all: &[Subject<'m>]) -> Option<Subject<'m>> {
    let line = all.iter().max_by_key(|it| (it.line.time_us, it.time_us))?.line;
    let is_open = |it: &Subject<'_>| {
        it.has_failed && !all.iter().any(|later| it.is_repeated_by(later, machines))
    };
    let own = || all.iter().filter(|it| it.line == line);
    let last = own().max_by_key(|it| (is_open(it), it.time_us))?;

    // In a pipeline, the later programs fail for lack of input.
    let feeds_last = |it: &&Subject<'_>| match (it.kind, last.kind) {
        (SubjectKind::Program(first), SubjectKind::Program(last)) => {
            let is_beside =
                first.machine.index == last.machine.index && first.run.pid < last.run.pid;
            it.has_failed
                && is_beside
                && first.run.began_us == last.run.began_us
                && last.run.reads_pipe
                && !WRAPPERS.contains(&first.name)
        }
        _ => false,
    };
    own().find(feeds_last).or(Some(last)).copied()
}

pub(crate) fn explain_last(draft: &mut Diagnosis<'_, '_>) {
    let machines = draft.machines;
    // The client in a container outlives an interrupted `kubectl exec`.
    let has_ended = |run: &Run| {
        let is_outer = |it: &Run| it.line == run.line && it.client.verb == "exec";
        let mut runs = machines.facts.runs.iter();
        run.ended_us.is_some() || runs.any(|it| is_outer(it) && it.ended_us.is_some())
    };
    let subject = choose(machines, &subjects(machines, &has_ended));
    // The latest line is the one that asks, perhaps through a function.
    let asked_us = machines.lines().map(|it| it.typed.time_us).max();
    let lines = machines.lines().filter(|it| !it.is_question && Some(it.typed.time_us) != asked_us);
    let last = lines.map(|it| &it.typed).max_by_key(|it| it.time_us);
    if let Some((last, subject)) =
        last.zip(subject).filter(|(last, subject)| last.time_us > subject.line.time_us)
    {
        let [last, own] = [last, subject.line].map(|it| quote(it.command.as_bytes()));
        draft.preface = Some(fill(
            "Your last command, `{0}`, has no explanation, so this is about `{1}`",
            &[&last, &own],
        ));
    }
    explain(draft, subject);
}

/// `text` may have several lines, as a pasted block does.
pub(crate) fn explain_line(
    draft: &mut Diagnosis<'_, '_>,
    text: &str,
    began_us: Micros,
    ended_us: Micros,
) {
    let machines = draft.machines;
    let mut all = subjects(machines, &|_| true);
    all.retain(|it| (began_us..=ended_us).contains(&it.line.time_us));
    let is_named =
        |it: &Subject<'_>| text.contains(it.line.command.lines().next().unwrap_or_default());
    if all.iter().any(is_named) {
        all.retain(is_named);
    }
    let failure = all.iter().filter(|it| it.has_failed).max_by_key(|it| it.time_us);
    let line = failure.map(|it| it.line);
    all.retain(|it| line.is_none_or(|line| it.line == line));
    explain(draft, choose(machines, &all));
}

fn explain<'f>(draft: &mut Diagnosis<'_, 'f>, subject: Option<Subject<'f>>) {
    let Some(subject) = subject else {
        return draft.cannot_tell(say("The lab has no record of a command that it can explain"));
    };
    draft.out.command = Some(subject.line.clone());
    draft.plan().is_wanted = subject.has_failed;
    match subject.kind {
        SubjectKind::Request(at) => etcdctl::explain_run(draft, &draft.facts.runs[at]),
        SubjectKind::Program(program) => explain_program(draft, program, subject.has_failed),
        SubjectKind::Edit(server, path) => {
            draft.out.question = fill("What did your change of `{0}` do?", &[&code(path)]);
            draft.plan().skips_retry = true;
            explain_start(draft, server);
        }
    }
    let program = match subject.kind {
        SubjectKind::Request(at) => draft.machines.program_of(&draft.facts.runs[at]),
        SubjectKind::Program(program) => Some(program),
        SubjectKind::Edit(..) => None,
    };
    if let Some(program) = program {
        let mut plan = draft.plan();
        plan.verb = program.run.verb().into();
        plan.is_server = program.name == ETCD;
        plan.has_succeeded = !subject.has_failed;
        plan.shares_line = shares_line(program);
        if plan.shares_line || program.name == "systemctl" || program.name == "service" {
            plan.retry = Some((program.machine.index, command_alone(program)));
        }
    }
    if subject.has_failed || !draft.told.is_empty() {
        oversights::tell(draft, subject.line, program);
    }
    // The advice follows the count of the voters, which would read as its consequence.
    draft.out.summary.sort_by_key(|it| *it == peers::describe_lost_quorum());
}

fn explain_program(draft: &mut Diagnosis<'_, '_>, program: Program<'_>, has_failed: bool) {
    let run = program.run;
    let command = code(format!("{} {}", program.name, run.verb()).trim_end());
    draft.out.question = if has_failed {
        fill("Why did `{0}` fail?", &[&command])
    } else {
        fill("What did `{0}` do?", &[&command])
    };
    if program.name == ETCD && !program.has_failed_with(FailureKind::NotStarted) {
        return explain_start(draft, program);
    }

    // kubeadm leaves files behind, so a second attempt fails for another reason.
    let leaves_files = program.name == "kubeadm" && run.user == "root";
    draft.plan().skips_retry |= leaves_files;
    let own = has_failed.then(|| clients::explain_client(program)).flatten();
    if draft.tell(own.map(|it| Finding { fix: it.fix.clone().filter(|_| !leaves_files), ..it })) {
        return;
    }

    let is_explained = match program.name {
        "systemctl" | "service" => explain_systemctl(draft, program),
        "journalctl" if !run.operands().is_empty() => {
            draft.out.question =
                fill("What does the log of `{0}` mean?", &[&code(&run.operands().join(", "))]);
            draft.plan().skips_retry = true;
            explain_units(draft, program)
        }
        "journalctl" | "crictl" if is_survey(program) => {
            draft.out.question = fill("What is wrong on {0}?", &[&program.machine.name()]);
            draft.plan().skips_retry = true;
            draft.tell(survey(program))
        }
        "curl" => run.invocation.is_some() && crate::curl::explain(draft, program),
        "crictl" | "kubeadm" if Cause::NoRuntime.is_in(&run.error) => {
            let runtime = program.machine.service("containerd").filter(|it| !it.is_active());
            let findings = runtime.map(services::explain_down).unwrap_or_default().into_iter();
            let mut findings =
                Vec::from_iter(findings.map(|it| it.with_fix(None).with_error(&run.error)));
            // kubeadm reports all of its failed checks together.
            if Cause::Preflight.subject(&run.error).is_some_and(|rest| Cause::Preflight.is_in(rest))
            {
                findings.extend(kubeadm::explain(program));
            }
            draft.tell(findings)
        }
        "kubeadm" => draft.tell(kubeadm::explain(program)),
        _ => !has_failed && explain_offline(draft, program),
    };
    if is_explained {
        return;
    }

    if draft.tell(clients::explain_arguments(program)) {
        draft.tell_rule(program);
    } else {
        quote_error(draft, program);
    }
}

/// The last resort, which claims no more than the console's tip.
pub(crate) fn quote_error(draft: &mut Diagnosis<'_, '_>, program: Program<'_>) {
    let state = draft.state_at(program.run.ended_us.unwrap_or(program.run.began_us));
    let text = match &*program.run.error {
        "" => fill("{0} printed no error", &[&program.name]),
        error => fill("{0} reported `{1}`", &[&program.name, &code(error)]),
    };
    draft.main_step(&state, text);
    if !draft.tell_rule(program) {
        draft.cannot_tell(say("The lab cannot tell more than that"));
    }
}

/// A command that works on files alone has succeeded.
pub(crate) fn explain_offline(draft: &mut Diagnosis<'_, '_>, program: Program<'_>) -> bool {
    let state = draft.state_at(program.run.began_us);
    let Some(dir) = program.run.data_dir.as_ref() else {
        draft.main_step(&state, fill("{0} needed no member for this command", &[&program.name]));
        draft.tell_tip(Some(program));
        return true;
    };
    let text = fill(
        "It wrote the data directory `{0}`, which has no effect until a member starts on it",
        &[&code(&dir.path)],
    );
    draft.main_step(&state, text);
    let unused =
        program.machine.service(ETCD).map(data::describe_unused_restore).unwrap_or_default();
    for Finding { text, notes, .. } in unused {
        draft.conclude_all([text].into_iter().chain(notes));
    }
    true
}

/// Whether its line also asks the question, causes a fault, or runs other programs before or after it.
/// A program in a pipe or a container cannot be repeated without the rest.
fn shares_line(program: Program<'_>) -> bool {
    let Program { machine, run, .. } = program;
    let is_apart = |it: Program<'_>| {
        let (first, second) = if it.run.pid < run.pid { (it.run, run) } else { (run, it.run) };
        let is_after = first.ended_us.is_some_and(|ended_us| ended_us <= second.began_us);
        it.run.author == run.author && it.run.pid != run.pid && is_after && !second.reads_pipe
    };
    let mut faults = machine.all.facts.faults.iter().flat_map(|it| &it.inputs);
    let has_others = faults.any(|it| Some(it) == run.author.line()) || machine.runs().any(is_apart);
    program.shell_line().is_some_and(|it| it.is_question)
        || has_others && !run.reads_pipe && run.container.is_none()
}

/// The rest of the line may have killed a member or edited a file, which must not be done twice.
fn command_alone(program: Program<'_>) -> String {
    let variables = program.run.env.iter().filter(|_| program.run.is_etcd_client());
    let variables = variables.map(|it| format!("{}={} ", it.name, command_line::quote(&it.value)));
    let args = command_line::join(&program.run.args);
    format!("{}{} {args}", String::from_iter(variables), program.name)
}

/// A start or an edit was meant to give a server the settings that its files have.
fn explain_start(draft: &mut Diagnosis<'_, '_>, server: Program<'_>) {
    let works = server.is_running() && crate::servers::diagnose_server(server).is_empty();
    let empty = || {
        data::explain_empty_start(server).filter(|_| data::origin(server).first.run == server.run)
    };
    if !(works && (draft.tell(empty()) || draft.tell(pending::explain_pending(server)))) {
        explain_server(draft, server, true);
    }
}

fn explain_systemctl(draft: &mut Diagnosis<'_, '_>, program: Program<'_>) -> bool {
    if program.run.user != "root" && program.run.code == Some(1) {
        let text = fill(
            "Only root may change services, and this ran as `{0}`",
            &[&code(&program.run.user)],
        );
        let fix = program.run_as_root();
        return draft
            .tell(vec![Finding::new(program.name, crate::LinkState::Denied, text).with_fix(fix)]);
    }
    explain_units(draft, program)
}

/// Explains each unit that a program names. Returns false if there is none.
fn explain_units(draft: &mut Diagnosis<'_, '_>, program: Program<'_>) -> bool {
    let machine = program.machine;
    let names = program.run.operands();
    for name in names {
        match machine.unit_service(name) {
            Some(server) if program.run.verb().ends_with("start") => explain_start(draft, server),
            Some(server) => explain_server(draft, server, !program.run.verb().starts_with("is-")),
            None => _ = draft.tell(vec![services::explain_missing_unit(machine, name)]),
        }
    }
    !names.is_empty()
}

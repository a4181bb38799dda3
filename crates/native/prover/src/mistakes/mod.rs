//! Makes one mistake at a time in the solutions that operate machines, and
//! grades what `lab why` says about the first command that then fails.
//!
//! A procedure is the solutions of one lesson, incident or exam task. After each step it also looks at
//! the services and the data, because some mistakes make no command of the solution fail.

mod generate;
mod grade;
mod twin;

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Instant;

use lab::{InProcess, Micros};
use lesson::CompiledLesson;
use serde_json::{Value, json};

use self::generate::Mistake;
pub use self::grade::GRADES;
use self::grade::{HARMLESS, list};
use self::twin::Twin;
use crate::fork;
use crate::lessons::start_session;
use crate::mutations::split_entries;
use crate::session::SECOND_US;

/// A command that takes longer counts as failed, and is interrupted.
const ENTRY_TIMEOUT_US: Micros = 100 * SECOND_US;
/// A mistake must show by the end of this many steps, its own included.
const STEPS_MAX: usize = 3;
const SETTLE_MAX_S: u32 = 25;
const OPERATIONS: [&str; 7] =
    ["systemctl", "snapshot restore", "member add", "kubeadm", "--cacert", "manifests", "scp "];
/// An oddity may spoil a procedure before its mistake does, so this many twins are tried.
const TWINS_MAX: usize = 3;

/// A line of a procedure, with its here-document.
struct Entry {
    text: String,
    step: usize,
    /// It is a part of the solution.
    is_solution: bool,
    /// It succeeds if no mistake is made.
    must_succeed: bool,
}

/// Returns the graded answers for the mistakes that have made a command fail. `choose` returns the
/// number of the next mistake, if it is to be made. With `oddities`, each is also made beside that many.
pub fn try_procedure(
    compiled: &CompiledLesson,
    oddities: usize,
    mut choose: impl FnMut() -> Option<u64>,
) -> Result<Vec<Value>, String> {
    let Some(lesson) = compiled.lessons.first() else { return Ok(Vec::new()) };
    let machines = Vec::from_iter(lesson.options.machines.iter().map(|it| it.name.as_str()));
    let operates = |step: usize| {
        let solution = lesson.steps[step].solution.join("\n");
        OPERATIONS.iter().any(|it| solution.contains(it))
    };
    if machines.is_empty() || !(0..lesson.steps.len()).any(operates) {
        return Ok(Vec::new());
    }

    let mut session = start_session(compiled)?;
    let plan = on_copy(|| plan(&mut session, compiled, &machines)).ok_or("this needs fork")?;
    let entries = Vec::from_iter(list(&plan).map(|it| Entry {
        text: it[0].as_str().unwrap_or_default().into(),
        step: it[1].as_u64().unwrap_or_default() as usize,
        is_solution: it[2] == true,
        must_succeed: it[3] == true,
    }));

    let mut results = Vec::new();
    for (at, entry) in entries.iter().enumerate() {
        let is_own =
            |it: &&Entry| it.is_solution && it.step == entry.step && !it.text.starts_with("lab ");
        let texts = Vec::from_iter(entries[at..].iter().take_while(is_own).map(|it| &*it.text));
        let is_changeable = !texts.is_empty() && entry.must_succeed && operates(entry.step);
        let mistakes = is_changeable.then(|| generate::mistakes(&texts, &machines));
        for mistake in mistakes.into_iter().flatten() {
            let Some(number) = choose() else { continue };
            let rest = entries[at + mistake.replaced..].iter();
            let rest = Vec::from_iter(rest.take_while(|it| it.step < entry.step + STEPS_MAX));
            let right = &entries[at..at + mistake.replaced];
            let attempt = Attempt { mistake: &mistake, right, rest: &rest, machines: &machines };
            let alone = attempt.run(&mut session, None);
            let is_paired = oddities > 0 && !alone.is_null();
            let twin = Twin { number: number as usize, oddities };
            let twin = is_paired.then(|| attempt.run_twin(&mut session, &alone, twin));
            for mut result in [alone].into_iter().chain(twin.flatten()).filter(|it| !it.is_null()) {
                let step = &lesson.steps[entry.step].id;
                result["mistake"] =
                    format!("{} {step}: {}", compiled.manifest, mistake.name).into();
                result["number"] = number.into();
                results.push(result);
            }
        }
        enter(&mut session, &entry.text);
    }
    Ok(results)
}

fn on_copy(work: impl FnOnce() -> Value) -> Option<Value> {
    serde_json::from_slice(&fork::output_of_child(|| work().to_string().into_bytes())?).ok()
}

/// Returns whether an entry has succeeded, and its output.
fn enter(session: &mut InProcess, text: &str) -> (bool, String) {
    let lines = Vec::from_iter(text.lines().map(String::from));
    let mut output = String::new();
    let status = session.enter_observed(&lines, ENTRY_TIMEOUT_US, &mut |_, events| {
        for event in events.into_iter().flatten() {
            if let lab::LabEvent::Done { output: own, .. } = event {
                output += own;
            }
        }
        Ok(())
    });
    if status.is_err() {
        let _ = session.enter(&["^C".into()], &mut |_| Ok(()));
    }
    (status == Ok(0), output)
}

/// Runs a procedure without a mistake, and returns its entries as the fields of [`Entry`].
fn plan(session: &mut InProcess, compiled: &CompiledLesson, machines: &[&str]) -> Value {
    let lesson = &compiled.lessons[0];
    let objects = "-A -o custom-columns=N:.metadata.namespace,K:.kind,M:.metadata.name";
    let listings = [
        format!("kubectl get deploy,secret,cm {objects} --request-timeout=3s 2> /dev/null | grep -v ^kube-system | sed -E 's/^/kubectl get -n /; s/ +/ /g'"),
        "etcdctl get / --prefix --keys-only --command-timeout=1s 2> /dev/null | grep -v ^/registry | sed -n 's/..*/etcdctl get & | grep -q ./p'".into(),
    ];
    let services = machines.iter().map(|it| format!("ssh {it} systemctl is-active etcd"));
    let clients = ["etcdctl endpoint health", "kubectl get nodes --request-timeout=10s"];
    let probes = Vec::from_iter(services.chain(clients.map(String::from)));

    let mut entries = Vec::new();
    let mut add = |text: &str, step: usize, is_solution: bool| {
        let (has_succeeded, output) = enter(session, text);
        entries.push(json!([text, step, is_solution, has_succeeded]));
        BTreeSet::from_iter(output.lines().map(String::from))
    };
    let mut known = listings.each_ref().map(|it| add(it, 0, false));
    for (at, step) in lesson.steps.iter().enumerate() {
        let solution = step.solution.join("\n");
        let text = |span: Range<usize>| solution[span].trim_end();
        split_entries(&solution).into_iter().for_each(|span| _ = add(text(span), at, true));
        add(&format!("sleep {}", compiled.tests[at].settle_s.min(SETTLE_MAX_S)), at, false);
        probes.iter().for_each(|probe| _ = add(probe, at, false));

        // A listing prints the commands that read what it has found.
        for (listing, known) in listings.iter().zip(&mut known) {
            let found = add(listing, at, false);
            let new = found.difference(known).find(|it| !it.contains(" N K M"));
            new.into_iter().for_each(|read| _ = add(read, at, false));
            *known = if found.is_empty() { std::mem::take(known) } else { found };
        }
    }
    entries.into()
}

/// Returns the answer to `lab why --json`.
fn ask(session: &mut InProcess) -> Value {
    let until = session.lab().now() + SECOND_US;
    let (_, text) = session.exec("lab why --json", until).unwrap_or_default();
    serde_json::from_str(&text).unwrap_or(json!({ "summary": text }))
}

/// One mistake, at the place in its procedure that a session has reached.
struct Attempt<'t> {
    mistake: &'t Mistake,
    /// The entries that the mistake replaces.
    right: &'t [Entry],
    rest: &'t [&'t Entry],
    machines: &'t [&'t str],
}

impl Attempt<'_> {
    /// Null if no command fails.
    fn run(&self, session: &mut InProcess, twin: Option<Twin>) -> Value {
        let result = on_copy(|| self.make_mistake(session, twin));
        result.unwrap_or(json!({ "grade": "false", "reason": "a panic" }))
    }

    /// The result of the first twin that fails at the same entry as the mistake `alone`.
    fn run_twin(&self, session: &mut InProcess, alone: &Value, first: Twin) -> Option<Value> {
        let mut twins = (first.number..first.number + TWINS_MAX)
            .map(|number| self.run(session, Some(Twin { number, ..first })));
        let mut twin =
            twins.find(|it| it["position"] == alone["position"] || it["reason"] == "a panic")?;
        let causes = |it: &Value| BTreeSet::from_iter(list(&it["causes"]).map(Value::to_string));
        let [own, expected] = [&twin, alone].map(causes);

        // Many procedures have a stage that does not survive a reboot even without a mistake.
        let position = twin["position"].as_u64().unwrap_or_default() as usize;
        let mut survives_without_mistake = || {
            let entries = self.right.iter().chain(self.rest.iter().copied());
            let mut texts = Vec::from_iter(
                entries.take(self.right.len().max(position + 1)).map(|it| &*it.text),
            );
            let failed = texts.iter().rposition(|it| alone["failed"] == *it).unwrap_or(position);
            let line = texts.remove(failed.min(texts.len() - 1));
            texts.iter().for_each(|it| _ = enter(session, it));
            grade::works_after_reboot(session, self.machines, &[line]).into()
        };
        let reason = match own.difference(&expected).next() {
            _ if twin["grade"] == "false" => return Some(twin),
            Some(further) => format!("it also blames {further}"),
            None if twin["survives_reboot"] == false
                && on_copy(&mut survives_without_mistake) == Some(true.into()) =>
            {
                "the repair does not survive a reboot".into()
            }
            None => {
                if own != expected && twin["grade"] == "sufficient" {
                    twin["grade"] = "shallow".into();
                }
                return Some(twin);
            }
        };
        twin["grade"] = "false".into();
        twin["reason"] = reason.into();
        Some(twin)
    }

    fn make_mistake(&self, session: &mut InProcess, twin: Option<Twin>) -> Value {
        let Attempt { mistake, rest, machines, .. } = *self;
        let files = "/etc/systemd/system/etcd.service /etc/kubernetes/manifests/etcd.yaml";
        let edit = format!("for f in {files}; do [ ! -f $f ] || echo \"# {HARMLESS}\" >> $f; done");
        enter(session, &format!("for host in {}; do ssh $host '{edit}'; done", machines.join(" ")));
        let ask_healthy =
            |session: &mut InProcess| on_copy(|| ask_about_healthy_command(session, twin));
        let before = twin.and_then(|_| ask_healthy(session));
        let oddity = twin.map(|it| it.add_oddities(machines, |line| enter(session, line).0));
        // A procedure may have a real fault at this point, which the command then shows in both cases.
        let healthy =
            twin.and_then(|_| ask_healthy(session)).filter(|it| Some(it) != before.as_ref());

        // Each line that has run, with its entry.
        let mut spelt = Vec::new();
        let own = mistake.entries.iter().map(|it| (it, true));
        let entries = own.chain(rest.iter().map(|it| (&it.text, it.must_succeed)));
        let failed = entries.enumerate().find(|&(position, (text, must_succeed))| {
            let lines = twin.map_or_else(|| vec![text.clone()], |it| it.respell(text, position));
            spelt.extend(lines.last().map(|line| (line.clone(), text)));
            let successes = Vec::from_iter(lines.iter().map(|line| enter(session, line).0));
            must_succeed && successes.last() == Some(&false)
        });
        let Some((position, (failed, _))) = failed else { return Value::Null };

        let began = Instant::now();
        let mut answer = ask(session);
        let answer_ms = began.elapsed().as_millis() as u64;
        // A command without an explanation gets that of an earlier one, and says so.
        if answer["command"].as_str().is_some_and(|it| it.contains(twin::MARK)) {
            answer = json!({ "summary": answer["summary"] });
        }
        let causes = list(&answer["causes"]).map(|cause| {
            let line = cause["command"].as_str().unwrap_or_default().trim_end();
            // The lab keeps only the start of a long line.
            let entry = spelt
                .iter()
                .find(|(own, _)| own == line || line.len() > 900 && own.starts_with(line));
            entry.map_or(line, |(_, entry)| entry)
        });
        let causes = BTreeSet::from_iter(causes);

        let repair = match healthy.filter(|it| !it.is_null()) {
            Some(answer) => Err(format!("a healthy command gets blame or a repair: {answer}")),
            None if grade::blames_bystander(&answer) => Err("it blames a bystander".into()),
            None if answer["repair"].is_null() => Ok(true),
            None => grade::try_repair(session, &answer, machines, twin.is_some()),
        };
        json!({
            "grade": if repair.is_ok() { grade::grade(mistake, &answer, &causes) } else { "false" },
            "reason": repair.as_ref().err().map_or("", String::as_str),
            "is_repaired": repair.is_ok() && answer["retry"].is_string(),
            "survives_reboot": repair.as_ref().ok(),
            "answer_ms": answer_ms,
            "entries": mistake.entries,
            "oddity": oddity,
            "spelling": twin.map(|it| format!("{:?}", it.spelling())),
            "failed": failed,
            "position": position,
            "causes": causes,
            "answer": answer,
        })
    }
}

/// The blame and the repair for a command that works. Null if it gets neither.
fn ask_about_healthy_command(session: &mut InProcess, twin: Option<Twin>) -> Value {
    let mut commands = twin::HEALTHY_COMMANDS;
    commands.rotate_left(twin.map_or(0, |it| it.number) / 5 % twin::HEALTHY_COMMANDS.len());
    let Some(command) = commands.iter().find(|it| enter(session, it).0) else { return Value::Null };
    let answer = ask(session);
    let causes = Vec::from_iter(list(&answer["causes"]).map(|it| &it["command"]));
    let has_either = !causes.is_empty() || !answer["repair"].is_null();
    has_either.then(|| json!([command, causes, !answer["repair"].is_null()])).into()
}

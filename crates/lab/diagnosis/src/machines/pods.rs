//! Explains why the kubelet does not run a server's static pod.

use super::files::{Line, file_name, lines_only_in, numbered_lines};
use super::finding::Restart;
use super::paths::find_missing;
use super::pending::explain_shadow;
use super::program::{KUBELET, NO_RUN};
use super::routes::{METRICS_URLS, Url, accepts, listeners};
use super::services::{POD_START_US, down, explain_down, lost_data_dir};
use super::starts::{blame_changed_lines, explain_failure};
use super::{Finding, Fix, Machine, Program};
use crate::{Cause, LineNote, LinkState, code, fill, mentions, say};

pub(super) fn explain_pod(server: Program<'_>) -> Vec<Finding> {
    let mut findings = explain_pod_start(server);
    if let Some((dir, last)) =
        lost_data_dir(server).zip(findings.last_mut()).filter(|_| !server.run.has_failed())
    {
        last.notes.push(fill("Its data is no longer in `{0}`", &[&code(dir)]));
    }
    findings
}

/// No kubelet reads the manifests. That alone does not end a pod, so something else has too.
fn explain_without_kubelet(server: Program<'_>) -> Vec<Finding> {
    let machine = server.machine;
    let path = server.manifest_path();
    let mut findings = explain_kubelet(server);

    // The kubelet would have to run too, but the pod ends with its manifest.
    if machine.file(&path).is_none() {
        let mut finding = explain_missing_manifest(server, &path);
        if !findings.is_empty() {
            finding.notes.push(fill("The kubelet on {0} does not work either", &[&machine.name()]));
        }
        findings.into_iter().for_each(|it| finding.also_needs(it.fix));
        return vec![finding];
    }

    // A container goes on without its kubelet, until something stops it.
    let stop = machine.runs().rfind(|it| {
        it.name == "crictl"
            && it.run.began_us > server.run.began_us
            && ["stop", "stopp", "rm", "rmp"].contains(&it.run.verb())
    });
    if let Some(last) = findings.last_mut() {
        if let Some(stop) = stop.filter(|it| Some(it.run.began_us) <= server.run.ended_us) {
            let text = fill("You stopped the container of {0}", &[&server.label()]);
            last.blame_run(stop, text.clone());
            last.notes.insert(0, text);
        }
        last.notes.push(fill("So {0} is not running", &[&server.label()]));
    }
    findings
}

fn explain_pod_start(server: Program<'_>) -> Vec<Finding> {
    let machine = server.machine;
    let path = server.manifest_path();
    if server.has_run() && !server.has_had_manifest() {
        return Vec::from_iter(explain_ordinary_pod(server));
    }
    if machine.static_pods.is_none() {
        // A kubelet that has just started has not read its manifests yet.
        let findings = explain_without_kubelet(server);
        return if findings.is_empty() && server.run.has_failed() {
            explain_failure(server)
        } else {
            findings
        };
    }

    let Some(manifest) = server.manifests().next_back() else {
        return vec![
            explain_invalid_manifest(server)
                .unwrap_or_else(|| explain_missing_manifest(server, &path)),
        ];
    };

    if let Some(error) = &manifest.error {
        let text = fill(
            "The kubelet on {0} cannot start the container of {1}",
            &[&machine.name(), &server.name],
        );
        let mut finding = down(server, text).with_error(error);
        let is_named = |line: &str| {
            line.split([' ', '"', '\'']).any(|word| word.len() > 3 && error.contains(word))
        };
        finding.fix =
            blame_changed_lines(Program { run: &NO_RUN, ..server }, &mut finding, &is_named);
        let program = Cause::NotExecuted.subject(error).and_then(|it| it.split(':').next());
        if program.is_some_and(|it| it.contains(' ')) {
            finding.notes.push(say("No shell splits `command`, so the program and each argument need their own item of the list"));
        }
        return vec![finding.with_log("journalctl -u kubelet", machine)];
    }

    // A failure from before a recent edit says nothing about the new manifest.
    let changed_us = machine.history(&path).last().map_or(0, |it| it.change.time_us);
    let is_new = changed_us > server.run.began_us
        && changed_us + POD_START_US > machine.all.facts.now.time_us;
    if server.run.has_failed() && !is_new {
        let failures = explain_failure(server);
        let Some(shadow) = explain_shadow(server) else { return failures };
        let failures = failures.into_iter().map(|it| it.with_fix(Some(Fix::default())));
        return failures.chain([shadow]).collect();
    }

    if let Some(probe) = explain_probe(server).filter(|_| !is_new) {
        return vec![probe];
    }
    let restart = Fix::restart(machine, Restart::Kubelet);
    vec![down(server, describe_delay(server)).with_fix(Some(restart))]
}

pub(super) fn describe_delay(server: Program<'_>) -> crate::Sentence {
    let values: crate::Values<'_> = &[&server.machine.name(), &server.name];
    fill("The kubelet on {0} has not started {1} again yet", values)
}

/// Why no kubelet reads a static pod's manifest.
pub(super) fn explain_kubelet(server: Program<'_>) -> Vec<Finding> {
    let machine = server.machine;
    let Some(kubelet) = machine.service(KUBELET) else { return Vec::new() };
    let mut findings = if kubelet.is_running() { Vec::new() } else { explain_down(kubelet) };
    for finding in &mut findings {
        finding.is_implied = std::mem::take(&mut finding.is_plain_stop);
        finding.notes.push(say("Without a kubelet, no static pod is started or replaced"));
    }
    // The kubelet would fail next.
    if let Some(runtime) =
        machine.service("containerd").filter(|it| !it.is_active() && !kubelet.is_running())
    {
        let stops = explain_down(runtime).into_iter();
        findings.splice(
            ..0,
            stops.map(|it| Finding { is_plain_stop: false, is_implied: it.is_plain_stop, ..it }),
        );
    }
    if kubelet.is_running()
        && kubelet.spot("staticPodPath").is_none_or(|it| it.value.is_empty())
        && !kubelet.is_given("pod-manifest-path")
    {
        let text = fill(
            "The kubelet on {0} has no `staticPodPath`, so it reads no manifests",
            &[&machine.name()],
        );
        let mut finding = down(kubelet, text);
        finding.fix =
            blame_changed_lines(kubelet, &mut finding, &|line| line.contains("staticPod"));
        findings.push(finding);
    }
    findings
}

fn explain_missing_manifest(server: Program<'_>, path: &str) -> Finding {
    let machine = server.machine;
    let text = fill(
        "{0} has no manifest for {1} in `{2}`, so the kubelet does not run it",
        &[&machine.name(), &server.name, &code(super::files::parent(path))],
    );
    let mut finding = Finding::new(path, LinkState::Missing, text).with_listing(path);
    let (fix, _) = find_missing(machine, path, &mut finding, &|_| false);
    finding.fix = fix.map(|fix| fix.and(Fix::restart(machine, Restart::Manifest)));
    let kubelet = machine.service(KUBELET).filter(|_| finding.causes.is_empty());
    if let Some(kubelet) = kubelet.filter(|it| it.has_changed("staticPodPath")) {
        kubelet.blame_setting(&mut finding, "staticPodPath");
        finding.fix = kubelet
            .setting_edit("staticPodPath")
            .and_then(|it| kubelet.set("staticPodPath", it.old_value?));
    }
    finding
}

pub(super) fn explain_invalid_manifest(server: Program<'_>) -> Option<Finding> {
    let machine = server.machine;
    let mut manifests = machine.inspection().static_pods.as_ref()?.manifests.iter();
    let manifest =
        manifests.find(|it| it.pod.is_empty() && file_name(&it.path).starts_with(server.name))?;
    let error = manifest.error.as_ref()?;
    let path = &manifest.path;
    let text = fill(
        "The kubelet on {0} cannot parse `{1}`, so it does not run {2}",
        &[&machine.name(), &code(path), &server.name],
    );
    let mut finding = Finding::new(path, LinkState::Misconfigured, text).with_error(error);

    // The parser may notice a mistake some lines later, and a changed line counts only if it is near.
    let number =
        Cause::YamlLine.subject(error).and_then(|it| it.split(':').next()?.parse::<usize>().ok());
    let present = machine.text(path);
    let changed = lines_only_in(present, machine.text_at(path, server.run.began_us));
    let nearest =
        number.and_then(|number| changed.iter().min_by_key(|it| it.number.abs_diff(number + 1)));
    let is_suspect = |line: &str| {
        nearest.map_or_else(
            || line.split([' ', ':']).any(|it| it.len() > 3 && mentions(error, it)),
            |it| it.text == line,
        )
    };
    let attempt = Program { run: &NO_RUN, ..server };
    finding.fix = blame_changed_lines(attempt, &mut finding, &is_suspect);
    if let Some(line) = numbered_lines(present).find(|it| Some(it.number) == number) {
        finding.show(machine, path, line, LineNote::Related);
    }
    Some(finding.with_log("journalctl -u kubelet", machine))
}

/// Replaces the value at the end of a manifest's line.
pub(super) fn replace_value(
    machine: Machine<'_>,
    path: &str,
    Line { number, text: line }: Line<'_>,
    value: &str,
) -> Fix {
    let old = line.rsplit(' ').next().unwrap_or_default();
    machine.replace_in_line(path, number, old, value)
}

/// A probe has failed, and would fail again however healthy the server is.
pub(crate) fn explain_probe(server: Program<'_>) -> Option<Finding> {
    let machine = server.machine;
    let manifest = server.manifests().next_back().filter(|_| server.run.served_as.is_some())?;
    let error = manifest.probe_error.as_ref()?;
    let url = Cause::ProbeUrl.subject(error).and_then(|it| Url::parse(it.split('"').next()?));
    let listener =
        |url: Url<'_>| listeners(server).into_iter().find(|it| accepts(machine, &it.url, &url));
    let reason = match url.map(|url| (url, listener(url))) {
        Some((url, Some(own))) if own.url.is_secure != url.is_secure => fill(
            "The probe asks {0}, but the server has {1}. The schemes must agree, and a probe has no client certificate, so etcd is usually probed at an `http` URL of `--listen-metrics-urls`",
            &[&code(&url.text()), &code(&own.url.text())],
        ),
        Some((url, None)) => fill(
            "The probe asks {0}, where {1} does not listen",
            &[&code(&url.text()), &server.name],
        ),
        Some(_) if Cause::ProbeCertificate.is_in(error) => say(
            "The kubelet has no client certificate, so probe the port of `--listen-metrics-urls`",
        ),
        _ if Cause::ProbePath.is_in(error) => say("The server does not have the probe's path"),
        _ if Cause::ProbeProgram.is_in(error) => say("The image does not have the probe's program"),
        _ => return None,
    };

    let text = fill(
        "A probe of {0} fails, so the kubelet counts it as not ready, or restarts it",
        &[&server.label()],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Misconfigured, text)
        .with_note(reason)
        .with_error(error);
    let is_suspect = |line: &str| {
        ["ort:", "host:", "scheme:", "listen-", "secure-port", "bind-address"]
            .iter()
            .any(|it| line.contains(it))
    };
    finding.fix = blame_changed_lines(server, &mut finding, &is_suspect);
    server.show_setting(&mut finding, METRICS_URLS);
    for line in numbered_lines(machine.text(&manifest.path)).filter(|it| it.text.contains("ort:")) {
        finding.show(machine, &manifest.path, line, LineNote::Related);
    }
    Some(finding)
}

/// The server keeps failing in a pod that is not the machine's static one.
pub(crate) fn explain_ordinary_pod(server: Program<'_>) -> Option<Finding> {
    let all = server.machine.all;
    let is_deletion = |it: &Program<'_>| it.name == "kubectl" && it.run.verb() == "delete";
    let deleted_us = all.runs().filter(is_deletion).map(|it| it.run.began_us).max();
    let is_failing = |it: &Program<'_>| {
        it.name == server.name
            && it.is_static_pod()
            && it.run.has_failed()
            && it.run.began_us >= server.run.began_us
            && Some(it.run.began_us) > deleted_us
    };
    let pod = server.machine.runs().rfind(is_failing)?;

    let text = fill(
        "{0} fails in a pod that comes from the API server: `{1}`",
        &[&pod.label(), &code(&pod.run.error)],
    );
    let mut finding = down(pod, text);
    let is_original = |it: Program<'_>| {
        it.run.served_as.is_some()
            && it.value("listen-peer-urls") == pod.value("listen-peer-urls")
            && it.manifests().next().is_some()
            && it.name == pod.name
    };
    if all.runs().any(is_original) {
        finding.notes.push(say("The kubelet runs a static pod from its file, so `kubectl apply` of that file only adds a copy. Delete the copy"));
    } else {
        finding.notes.extend(explain_failure(pod).into_iter().map(|it| it.text));
    }
    Some(finding)
}

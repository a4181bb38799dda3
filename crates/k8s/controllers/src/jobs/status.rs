//! Computes a job's status from its previous status and its pods. Makes no requests.

use std::collections::BTreeSet;
use std::rc::Rc;

use apimachinery::age::parse_time;
use apimachinery::{ResourceExt, Value};
use client_go::format_timestamp;
use serde_json::json;

use super::{INDEX, is_tracked};
use crate::replicasets::{is_active, is_ready, is_terminated};

/// The interim condition that decides a job's outcome, with its reason and message.
#[derive(Debug, Clone, Copy)]
struct Verdict {
    kind: &'static str,
    reason: &'static str,
    message: &'static str,
}

const COMPLETIONS_REACHED: Verdict = Verdict {
    kind: "SuccessCriteriaMet",
    reason: "CompletionsReached",
    message: "Reached expected number of succeeded pods",
};
const BACKOFF_LIMIT_EXCEEDED: Verdict = Verdict {
    kind: "FailureTarget",
    reason: "BackoffLimitExceeded",
    message: "Job has reached the specified backoff limit",
};
const DEADLINE_EXCEEDED: Verdict = Verdict {
    kind: "FailureTarget",
    reason: "DeadlineExceeded",
    message: "Job was active longer than specified deadline",
};

/// Counts of finished pods.
#[derive(Debug)]
pub(super) struct PodCounts {
    pub(super) succeeded: u64,
    pub(super) failed: u64,
    /// The completed indexes.
    indexes: BTreeSet<u64>,
    /// The UIDs of pods recorded in the status that may still have their finalizer.
    recorded: BTreeSet<String>,
}

pub(super) fn find_condition<'s>(status: &'s Value, kind: &str) -> &'s Value {
    let mut all = status["conditions"].items().iter();
    all.find(|it| it["type"] == kind).unwrap_or(&Value::Null)
}

pub(super) fn is_condition_true(status: &Value, kind: &str) -> bool {
    find_condition(status, kind)["status"] == "True"
}

fn is_indexed(job: &Value) -> bool {
    job["spec"]["completionMode"] == "Indexed"
}

fn uncounted_uids(status: &Value, field: &str) -> Vec<String> {
    let all = status["uncountedTerminatedPods"][field].items().iter();
    all.filter_map(|uid| Some(uid.as_str()?.to_string())).collect()
}

fn counter(status: &Value, field: &str) -> u64 {
    status[field].as_u64().unwrap_or(0)
}

fn completion_index(pod: &Value) -> Option<u64> {
    pod.annotations()[INDEX].as_str()?.parse().ok()
}

/// `0-2,5`
fn parse_indexes(text: &str) -> BTreeSet<u64> {
    let part = |part: &str| {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        Some(first.parse::<u64>().ok()?..=last.parse().ok()?)
    };
    text.split(',').filter_map(part).flatten().collect()
}

fn format_indexes(indexes: &BTreeSet<u64>) -> String {
    let mut ranges: Vec<(u64, u64)> = Vec::new();
    for index in indexes {
        match ranges.last_mut() {
            Some((_, last)) if *last + 1 == *index => *last = *index,
            _ => ranges.push((*index, *index)),
        }
    }
    let text = |(first, last): &(u64, u64)| match last - first {
        0 => first.to_string(),
        1 => format!("{first},{last}"),
        _ => format!("{first}-{last}"),
    };
    ranges.iter().map(text).collect::<Vec<_>>().join(",")
}

impl PodCounts {
    /// The counts in a status, including its uncounted terminated pods.
    pub(super) fn from_status(job: &Value, status: &Value, pods: &[Rc<Value>]) -> PodCounts {
        let succeeded = uncounted_uids(status, "succeeded");
        let failed = uncounted_uids(status, "failed");
        let indexes = parse_indexes(status["completedIndexes"].text());
        let mut recorded: BTreeSet<String> = succeeded.iter().chain(&failed).cloned().collect();
        if is_indexed(job) {
            let is_in = |pod: &&Rc<Value>| {
                pod["status"]["phase"] == "Succeeded"
                    && completion_index(pod).is_some_and(|index| indexes.contains(&index))
            };
            recorded.extend(pods.iter().filter(is_in).map(|pod| pod.uid().to_string()));
        }
        PodCounts {
            succeeded: counter(status, "succeeded") + succeeded.len() as u64,
            failed: counter(status, "failed") + failed.len() as u64,
            indexes,
            recorded,
        }
    }

    pub(super) fn is_recorded(&self, pod: &Value) -> bool {
        self.recorded.contains(pod.uid())
    }

    /// How many pods should be running now.
    pub(super) fn desired_active(&self, job: &Value, active: usize) -> usize {
        let spec = &job["spec"];
        let parallelism = spec["parallelism"].as_u64().unwrap_or(1);
        let wanted = match spec["completions"].as_u64() {
            _ if spec["suspend"] == true => 0,
            Some(completions) => completions.saturating_sub(self.succeeded).min(parallelism),
            // Without `completions`, after the first success running pods continue but no new ones
            // start.
            None if self.succeeded > 0 => return active,
            None => parallelism,
        };
        usize::try_from(wanted).unwrap_or(usize::MAX)
    }

    /// Indexes that are neither running nor completed; none for a non-indexed job.
    pub(super) fn pending_indexes(&self, job: &Value, pods: &[Rc<Value>]) -> Vec<u64> {
        if !is_indexed(job) {
            return Vec::new();
        }
        let active = pods.iter().filter(|pod| is_active(pod));
        let taken: BTreeSet<u64> = active.filter_map(|pod| completion_index(pod)).collect();
        let all = 0..job["spec"]["completions"].as_u64().unwrap_or(0);
        let is_open = |index: &u64| !taken.contains(index) && !self.indexes.contains(index);
        let parallelism = job["spec"]["parallelism"].as_u64().unwrap_or(1);
        all.filter(is_open).take(usize::try_from(parallelism).unwrap_or(usize::MAX)).collect()
    }
}

/// The job's next status.
pub(super) fn compute(job: &Value, pods: &[Rc<Value>], now_s: i64) -> Value {
    let spec = &job["spec"];
    let now = format_timestamp(u64::try_from(now_s).unwrap_or(0) * 1_000_000);
    let mut status = job["status"].clone();
    if !status.is_object() {
        status = json!({});
    }
    let is_suspended = spec["suspend"] == true;
    if status["startTime"].is_null() && !is_suspended {
        status["startTime"] = now.clone().into();
    }
    track_terminated_pods(job, pods, &mut status);
    let active = pods.iter().filter(|pod| is_active(pod)).count();
    let leaves =
        |pod: &&Rc<Value>| !pod["metadata"]["deletionTimestamp"].is_null() && !is_terminated(pod);
    let terminating = pods.iter().filter(leaves).count();
    let ready = pods.iter().filter(|pod| is_active(pod) && is_ready(pod)).count();
    status["ready"] = ready.into();
    status["terminating"] = terminating.into();
    set_counter(&mut status, "active", active as u64);
    let tally = PodCounts::from_status(job, &status, pods);
    decide_outcome(job, pods, &tally, &mut status, active, now_s);
    match is_condition_true(&status, "Suspended") {
        false if is_suspended => {
            let text =
                Verdict { kind: "Suspended", reason: "JobSuspended", message: "Job suspended" };
            set_condition(&mut status, text, "True", &now);
        }
        true if !is_suspended => {
            set_condition(
                &mut status,
                Verdict { kind: "Suspended", reason: "JobResumed", message: "Job resumed" },
                "False",
                &now,
            );
            status["startTime"] = now.clone().into();
        }
        _ => {}
    }
    let is_counted = tally.recorded.iter().all(|uid| {
        let pod = pods.iter().find(|pod| pod.uid() == uid);
        pod.is_none_or(|pod| !is_tracked(pod))
    });
    if is_counted && terminating == 0 && active == 0 {
        add_final_condition(job, &mut status, &now);
    }
    status
}

/// Records terminated pods as uncounted, and counts those whose finalizer has been removed.
fn track_terminated_pods(job: &Value, pods: &[Rc<Value>], status: &mut Value) {
    let is_patient = job["spec"]["podReplacementPolicy"] == "Failed";
    let has_succeeded = |pod: &Value| pod["status"]["phase"] == "Succeeded";
    // A deleted pod may never report a final phase.
    let has_failed = |pod: &Value| {
        let leaves = !pod["metadata"]["deletionTimestamp"].is_null() && !is_patient;
        pod["status"]["phase"] == "Failed" || leaves && !has_succeeded(pod)
    };
    let tracked: Vec<&Rc<Value>> = pods.iter().filter(|pod| is_tracked(pod)).collect();
    let of = |fits: &dyn Fn(&Value) -> bool| -> Vec<String> {
        let own = tracked.iter().filter(|pod| fits(pod));
        own.map(|pod| pod.uid().to_string()).collect()
    };
    let mut uncounted = json!({});
    for (field, ended) in [("succeeded", of(&has_succeeded)), ("failed", of(&has_failed))] {
        if field == "succeeded" && is_indexed(job) {
            continue;
        }
        let known = uncounted_uids(status, field);
        let is_there = |uid: &String| tracked.iter().any(|pod| pod.uid() == uid);
        let (mut left, done): (Vec<String>, Vec<String>) = known.into_iter().partition(is_there);
        add_to_counter(status, field, done.len() as u64);
        let new: Vec<String> = ended.into_iter().filter(|uid| !left.contains(uid)).collect();
        left.extend(new);
        if !left.is_empty() {
            uncounted[field] = left.into();
        }
    }
    if is_indexed(job) {
        let mut indexes = parse_indexes(status["completedIndexes"].text());
        let ended = tracked.iter().filter(|pod| has_succeeded(pod));
        indexes.extend(ended.filter_map(|pod| completion_index(pod)));
        if !indexes.is_empty() {
            status["completedIndexes"] = format_indexes(&indexes).into();
        }
        set_counter(status, "succeeded", indexes.len() as u64);
    }
    status["uncountedTerminatedPods"] = uncounted;
}

/// Sets a counter, omitting it if it is 0.
fn set_counter(status: &mut Value, field: &str, number: u64) {
    match status.as_object_mut() {
        Some(fields) if number == 0 => drop(fields.remove(field)),
        _ => status[field] = number.into(),
    }
}

fn add_to_counter(status: &mut Value, field: &str, more: u64) {
    let number = counter(status, field) + more;
    set_counter(status, field, number);
}

fn set_condition(status: &mut Value, verdict: Verdict, is_true: &str, now: &str) {
    let Verdict { kind, reason, message } = verdict;
    let mut all = status["conditions"].items().to_vec();
    all.retain(|it| it["type"] != kind);
    all.push(json!({
        "lastProbeTime": now, "lastTransitionTime": now, "message": message, "reason": reason,
        "status": is_true, "type": kind,
    }));
    status["conditions"] = all.into();
}

/// Decides whether the job has succeeded or failed.
fn decide_outcome(
    job: &Value,
    pods: &[Rc<Value>],
    tally: &PodCounts,
    status: &mut Value,
    active: usize,
    now_s: i64,
) {
    if is_condition_true(status, COMPLETIONS_REACHED.kind)
        || is_condition_true(status, BACKOFF_LIMIT_EXCEEDED.kind)
    {
        return;
    }
    let spec = &job["spec"];
    let limit = spec["backoffLimit"].as_u64().unwrap_or(6);
    let began_s = status["startTime"].as_str().and_then(parse_time);
    let runs_s = began_s.map_or(0, |at_s| now_s - at_s);
    let is_late = spec["activeDeadlineSeconds"].as_i64().is_some_and(|most_s| runs_s >= most_s);
    let is_done = match spec["completions"].as_u64() {
        Some(completions) => tally.succeeded >= completions,
        None => tally.succeeded > 0,
    };
    let verdict = if tally.failed > limit || count_restarts(spec, pods) >= limit.max(1) {
        BACKOFF_LIMIT_EXCEEDED
    } else if is_late && spec["suspend"] != true {
        DEADLINE_EXCEEDED
    } else if is_done && active == 0 {
        COMPLETIONS_REACHED
    } else {
        return;
    };
    set_condition(
        status,
        verdict,
        "True",
        &format_timestamp(u64::try_from(now_s).unwrap_or(0) * 1_000_000),
    );
}

/// The total container restarts, which count with `restartPolicy: OnFailure`.
fn count_restarts(spec: &Value, pods: &[Rc<Value>]) -> u64 {
    if spec["template"]["spec"]["restartPolicy"] != "OnFailure" {
        return 0;
    }
    let live = |pod: &&Rc<Value>| {
        ["Running", "Pending"].iter().any(|phase| pod["status"]["phase"] == *phase)
    };
    let of = |pod: &Rc<Value>| -> u64 {
        let all = ["initContainerStatuses", "containerStatuses"].into_iter();
        let all = all.flat_map(|field| pod["status"][field].items().iter());
        all.map(|it| counter(it, "restartCount")).sum()
    };
    pods.iter().filter(live).map(of).sum()
}

/// Adds the final `Complete` or `Failed` condition once all pods are counted.
fn add_final_condition(job: &Value, status: &mut Value, now: &str) {
    for (first, last) in [("SuccessCriteriaMet", "Complete"), ("FailureTarget", "Failed")] {
        // The interim condition must have been stored first.
        if !is_condition_true(&job["status"], first) || is_condition_true(status, last) {
            continue;
        }
        let mut condition = find_condition(status, first).clone();
        condition["type"] = last.into();
        for field in ["lastProbeTime", "lastTransitionTime"] {
            condition[field] = now.into();
        }
        if let Some(all) = status["conditions"].as_array_mut() {
            all.push(condition);
        }
        if last == "Complete" {
            status["completionTime"] = now.into();
        }
        return;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pod(uid: &str, phase: &str, is_tracked: bool) -> Rc<Value> {
        let finalizers =
            if is_tracked { json!([super::super::TRACKING_FINALIZER]) } else { json!([]) };
        Rc::new(json!({
            "metadata": { "uid": uid, "finalizers": finalizers }, "status": { "phase": phase },
        }))
    }

    fn condition_types(status: &Value) -> Vec<&str> {
        let all = status["conditions"].items().iter();
        all.filter_map(|it| it["type"].as_str()).collect()
    }

    #[test]
    fn a_pod_is_noted_then_counted_and_then_the_job_is_complete() {
        let mut job = json!({ "spec": { "completions": 1, "backoffLimit": 6 }, "status": {} });
        job["status"] = compute(&job, &[pod("a", "Running", true)], 1_000);
        assert_eq!(job["status"]["active"], 1);
        let ended = [pod("a", "Succeeded", true)];
        job["status"] = compute(&job, &ended, 1_001);
        assert_eq!(job["status"]["uncountedTerminatedPods"], json!({ "succeeded": ["a"] }));
        assert_eq!(condition_types(&job["status"]), ["SuccessCriteriaMet"]);
        assert_eq!(
            compute(&job, &ended, 1_002),
            job["status"],
            "nothing to do but to free the pod"
        );
        job["status"] = compute(&job, &[pod("a", "Succeeded", false)], 1_003);
        assert_eq!(job["status"]["succeeded"], 1);
        assert_eq!(job["status"]["uncountedTerminatedPods"], json!({}));
        assert_eq!(condition_types(&job["status"]), ["SuccessCriteriaMet", "Complete"]);
        assert_eq!(job["status"]["completionTime"], "1970-01-01T00:16:43Z");
    }

    #[test]
    fn failures_end_a_job_once_they_are_more_than_its_limit() {
        let mut job = json!({ "spec": { "completions": 1, "backoffLimit": 1 }, "status": {} });
        let one = [pod("a", "Failed", true)];
        job["status"] = compute(&job, &one, 1_000);
        assert!(condition_types(&job["status"]).is_empty());
        let two = [pod("a", "Failed", false), pod("b", "Failed", true)];
        job["status"] = compute(&job, &two, 1_001);
        assert_eq!(
            (&job["status"]["failed"], &condition_types(&job["status"])[..]),
            (&json!(1), &["FailureTarget"][..])
        );
        job["status"] = compute(&job, &[pod("b", "Failed", false)], 1_002);
        assert_eq!(condition_types(&job["status"]), ["FailureTarget", "Failed"]);
        assert_eq!(job["status"]["failed"], 2);
    }

    #[test]
    fn indexes_are_formatted_as_ranges() {
        for text in ["", "0", "0,1", "0-2,5", "1,3-6,8,9"] {
            assert_eq!(format_indexes(&parse_indexes(text)), text);
        }
    }
}

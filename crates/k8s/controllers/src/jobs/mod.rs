//! The Job controller (`pkg/controller/job`, `pkg/controller/ttlafterfinished`).
//!
//! Each pod has a finalizer until it is counted, so that none is missed or counted twice: its UID
//! is added to the job's status, then the finalizer is removed, then the counter is incremented.
//! Each reconcile takes one step, and its write triggers the next.
//!
//! Left out: pod failure policies, success policies and per-index limits, which are reported as
//! unsupported.

mod status;

use std::rc::Rc;

use apimachinery::age::parse_time;
use apimachinery::{ResourceExt, Value};
use client_go::{Api, record};
use serde_json::json;

use crate::manager::Stores;
use crate::nodes::now_s;
use crate::pod_control;
use crate::replicasets::{is_active, is_owned};
use status::{Tally, is_set, next};

const NAME: &str = "job-controller";
const SWEEPER: &str = "ttl-after-finished-controller";
/// The finalizer that a pod has until it is counted.
const TRACKED: &str = "batch.kubernetes.io/job-tracking";
pub(crate) const INDEX: &str = "batch.kubernetes.io/job-completion-index";
const LEFT_OUT: [&str; 4] =
    ["backoffLimitPerIndex", "maxFailedIndexes", "podFailurePolicy", "successPolicy"];
/// The initial and maximum backoff before replacing a failed pod.
const PAUSE_S: i64 = 10;
const PAUSE_MAX_S: i64 = 600;

pub(crate) async fn reconcile(program: &Api, stores: &Stores) {
    let (api, sweeper) = (program.by(NAME), program.by(SWEEPER));
    for job in stores.jobs.all() {
        let attempts = &stores.memory.attempts;
        if is_finished(&job) {
            attempts.at(&sweeper, SWEEPER, &job, sweep(&sweeper, stores, &job)).await;
        } else {
            attempts.try_at(&api, NAME, &job, look(&api, stores, &job)).await;
        }
    }
    release(&api, stores).await;
}

pub(crate) fn is_finished(job: &Value) -> bool {
    is_set(&job["status"], "Complete") || is_set(&job["status"], "Failed")
}

fn pods_of(stores: &Stores, job: &Value) -> Vec<Rc<Value>> {
    stores.pods.all().into_iter().filter(|pod| is_owned(pod, job)).collect()
}

fn finalizers(pod: &Value) -> impl Iterator<Item = &Value> {
    pod["metadata"]["finalizers"].items().iter()
}

/// Whether it is still to be counted.
fn is_tracked(pod: &Value) -> bool {
    finalizers(pod).any(|it| it == TRACKED)
}

async fn look(api: &Api, stores: &Stores, job: &Rc<Value>) -> Result<(), String> {
    if let Some(field) = LEFT_OUT.iter().find(|field| !job["spec"][**field].is_null()) {
        let why = format!("{field} is not in this lab");
        record(api, job, NAME, "FailedSync", &why).await;
        return Err(why);
    }
    let now_s = now_s(api);
    let mut pods = pods_of(stores, job);
    let mut status = next(job, &pods, now_s);
    let is_decided = ["SuccessCriteriaMet", "FailureTarget"].iter().any(|it| is_set(&status, it));
    if is_decided {
        for pod in pods.iter().filter(|pod| is_active(pod)) {
            pod_control::end(api, &stores.pods, job, NAME, pod).await;
        }
    } else if job["metadata"]["deletionTimestamp"].is_null() {
        manage_pods(api, stores, job, &Tally::of(job, &status, &pods), &pods, now_s).await;
    }
    pods = pods_of(stores, job);
    status = next(job, &pods, now_s);
    if status != job["status"] {
        stores.jobs.set_status(api, job, status).await;
        tell(api, stores, job).await;
        return Ok(());
    }
    let tally = Tally::of(job, &status, &pods);
    for pod in pods.iter().filter(|pod| is_tracked(pod) && tally.has_noted(pod)) {
        untrack(api, stores, pod).await;
    }
    Ok(())
}

/// Creates or deletes pods to reach the wanted parallelism.
async fn manage_pods(
    api: &Api,
    stores: &Stores,
    job: &Value,
    tally: &Tally,
    pods: &[Rc<Value>],
    now_s: i64,
) {
    let active: Vec<_> = pods.iter().filter(|pod| is_active(pod)).collect();
    let wanted = tally.wanted(job, active.len());
    for pod in active.iter().skip(wanted) {
        // Remove the finalizer first, so that an excess pod is not counted as failed.
        untrack(api, stores, pod).await;
        pod_control::end(api, &stores.pods, job, NAME, pod).await;
    }
    if active.len() >= wanted || now_s < backoff_until_s(pods) {
        return;
    }
    let mut indexes = tally.open(job, pods).into_iter();
    for _ in active.len()..wanted {
        let pod = pod(job, indexes.next());
        if !pod_control::start(api, &stores.pods, job, NAME, &pod).await {
            break;
        }
    }
}

/// When the next pod may start. Each failure since the last success doubles the backoff.
fn backoff_until_s(pods: &[Rc<Value>]) -> i64 {
    let ended = |phase: &str| -> Vec<i64> {
        let own = pods.iter().filter(|pod| pod["status"]["phase"] == phase);
        own.filter_map(|pod| ended_s(pod)).collect()
    };
    let success_s = ended("Succeeded").into_iter().max().unwrap_or(i64::MIN);
    let failures: Vec<i64> = ended("Failed").into_iter().filter(|at_s| *at_s > success_s).collect();
    let Some(last_s) = failures.iter().max() else { return i64::MIN };
    let doublings = u32::try_from(failures.len() - 1).unwrap_or(u32::MAX);
    let pause_s = 1_i64.checked_shl(doublings).unwrap_or(i64::MAX).saturating_mul(PAUSE_S);
    last_s + pause_s.clamp(PAUSE_S, PAUSE_MAX_S)
}

fn ended_s(pod: &Value) -> Option<i64> {
    let containers = pod["status"]["containerStatuses"].items().iter();
    let ends = containers.map(|it| &it["state"]["terminated"]["finishedAt"]);
    ends.filter_map(|at| parse_time(at.as_str()?)).max()
}

/// A pod from the job's template, with its completion index for an indexed job.
fn pod(job: &Value, index: Option<u64>) -> Value {
    let mut pod = pod_control::pod(job);
    let fields = &mut pod["metadata"];
    fields["finalizers"] = json!([TRACKED]);
    let Some(index) = index else { return pod };
    fields["generateName"] = format!("{}-{index}-", job.name()).into();
    fields["annotations"][INDEX] = index.to_string().into();
    fields["labels"][INDEX] = index.to_string().into();
    pod["spec"]["hostname"] = format!("{}-{index}", job.name()).into();
    for containers in ["initContainers", "containers"] {
        for container in pod["spec"][containers].as_array_mut().into_iter().flatten() {
            let mut env = container["env"].items().to_vec();
            let path = format!("metadata.labels['{INDEX}']");
            env.push(json!({
                "name": "JOB_COMPLETION_INDEX", "valueFrom": { "fieldRef": { "fieldPath": path } },
            }));
            container["env"] = env.into();
        }
    }
    pod
}

/// Records events for a job's new conditions.
async fn tell(api: &Api, stores: &Stores, before: &Value) {
    let Some(job) = stores.jobs.get(before.namespace(), before.name()) else {
        return;
    };
    let has_come = |kind: &str| is_set(&job["status"], kind) && !is_set(&before["status"], kind);
    if has_come("Complete") {
        record(api, &job, NAME, "Completed", "Job completed").await;
    }
    if has_come("Failed") {
        let condition = status::condition(&job["status"], "Failed");
        let text = |field: &str| condition[field].text();
        record(api, &job, NAME, text("reason"), text("message")).await;
    }
    if has_come("Suspended") {
        record(api, &job, NAME, "Suspended", "Job suspended").await;
    } else if is_set(&before["status"], "Suspended") && !is_set(&job["status"], "Suspended") {
        record(api, &job, NAME, "Resumed", "Job resumed").await;
    }
}

async fn untrack(api: &Api, stores: &Stores, pod: &Value) {
    if !is_tracked(pod) {
        return;
    }
    let left: Vec<&Value> = finalizers(pod).filter(|it| *it != TRACKED).collect();
    let patch = json!({ "metadata": { "finalizers": left } });
    match api.merge(&stores.pods.path(pod), &patch).await {
        // A pod that was only waiting for this finalizer is now deleted.
        Ok(pod) if pod["metadata"]["deletionGracePeriodSeconds"] == 0 => stores.pods.forget(&pod),
        Ok(pod) => stores.pods.keep(pod),
        Err(status) if status.code == 404 => stores.pods.forget(pod),
        Err(_) => {}
    }
}

/// Removes the finalizer from the pods of finished or deleted jobs.
async fn release(api: &Api, stores: &Stores) {
    let jobs = stores.jobs.all();
    for pod in stores.pods.all().into_iter().filter(|pod| is_tracked(pod)) {
        let counts = |job: &Rc<Value>| is_owned(&pod, job) && !is_finished(job);
        if !jobs.iter().any(counts) {
            stores.memory.attempts.at(api, NAME, &pod, untrack(api, stores, &pod)).await;
        }
    }
}

/// Deletes a finished job after its `ttlSecondsAfterFinished`.
async fn sweep(api: &Api, stores: &Stores, job: &Value) {
    let Some(keeps_s) = job["spec"]["ttlSecondsAfterFinished"].as_i64() else { return };
    let ended = ["Complete", "Failed"].map(|kind| status::condition(&job["status"], kind));
    let times = ended.iter().filter_map(|it| parse_time(it["lastTransitionTime"].as_str()?));
    let now_s = now_s(api);
    if times.max().is_some_and(|at_s| at_s.saturating_add(keeps_s) <= now_s) {
        stores.jobs.delete(api, job, &json!({ "propagationPolicy": "Foreground" })).await;
    }
}

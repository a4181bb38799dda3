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
use client_go::{Api, record_event};
use serde_json::json;

use crate::manager::Stores;
use crate::nodes::now_s;
use crate::pod_control;
use crate::replicasets::{is_active, is_owned};
use status::{PodCounts, compute, is_condition_true};

const NAME: &str = "job-controller";
const TTL_CONTROLLER: &str = "ttl-after-finished-controller";
/// The finalizer that a pod has until it is counted.
const TRACKING_FINALIZER: &str = "batch.kubernetes.io/job-tracking";
pub(crate) const INDEX: &str = "batch.kubernetes.io/job-completion-index";
const UNSUPPORTED_FIELDS: [&str; 4] =
    ["backoffLimitPerIndex", "maxFailedIndexes", "podFailurePolicy", "successPolicy"];
/// The initial and maximum backoff before replacing a failed pod.
const BACKOFF_S: i64 = 10;
const BACKOFF_MAX_S: i64 = 600;

pub(crate) async fn reconcile(program: &Api, stores: &Stores) {
    let api = program.for_component(NAME);
    let sweeper = program.for_component(TTL_CONTROLLER);
    for job in stores.jobs.all() {
        let attempts = &stores.state.retries;
        if is_finished(&job) {
            attempts
                .run_with_backoff(
                    &sweeper,
                    TTL_CONTROLLER,
                    &job,
                    delete_after_ttl(&sweeper, stores, &job),
                )
                .await;
        } else {
            attempts.try_with_backoff(&api, NAME, &job, sync_job(&api, stores, &job)).await;
        }
    }
    untrack_leftover_pods(&api, stores).await;
}

pub(crate) fn is_finished(job: &Value) -> bool {
    is_condition_true(&job["status"], "Complete") || is_condition_true(&job["status"], "Failed")
}

fn pods_of(stores: &Stores, job: &Value) -> Vec<Rc<Value>> {
    stores.pods.all().into_iter().filter(|pod| is_owned(pod, job)).collect()
}

fn finalizers(pod: &Value) -> impl Iterator<Item = &Value> {
    pod["metadata"]["finalizers"].items().iter()
}

/// Whether it is still to be counted.
fn is_tracked(pod: &Value) -> bool {
    finalizers(pod).any(|it| it == TRACKING_FINALIZER)
}

async fn sync_job(api: &Api, stores: &Stores, job: &Rc<Value>) -> Result<(), String> {
    if let Some(field) = UNSUPPORTED_FIELDS.iter().find(|field| !job["spec"][**field].is_null()) {
        let why = format!("{field} is not in this lab");
        record_event(api, job, NAME, "FailedSync", &why).await;
        return Err(why);
    }
    let now_s = now_s(api);
    let mut pods = pods_of(stores, job);
    let mut status = compute(job, &pods, now_s);
    let is_decided =
        ["SuccessCriteriaMet", "FailureTarget"].iter().any(|it| is_condition_true(&status, it));
    if is_decided {
        for pod in pods.iter().filter(|pod| is_active(pod)) {
            pod_control::delete_pod(api, &stores.pods, job, NAME, pod).await;
        }
    } else if job["metadata"]["deletionTimestamp"].is_null() {
        manage_pods(api, stores, job, &PodCounts::from_status(job, &status, &pods), &pods, now_s)
            .await;
    }
    pods = pods_of(stores, job);
    status = compute(job, &pods, now_s);
    if status != job["status"] {
        stores.jobs.set_status(api, job, status).await;
        record_condition_events(api, stores, job).await;
        return Ok(());
    }
    let tally = PodCounts::from_status(job, &status, &pods);
    for pod in pods.iter().filter(|pod| is_tracked(pod) && tally.is_recorded(pod)) {
        remove_tracking_finalizer(api, stores, pod).await;
    }
    Ok(())
}

/// Creates or deletes pods to reach the wanted parallelism.
async fn manage_pods(
    api: &Api,
    stores: &Stores,
    job: &Value,
    tally: &PodCounts,
    pods: &[Rc<Value>],
    now_s: i64,
) {
    let active: Vec<_> = pods.iter().filter(|pod| is_active(pod)).collect();
    let wanted = tally.desired_active(job, active.len());
    for pod in active.iter().skip(wanted) {
        // Remove the finalizer first, so that an excess pod is not counted as failed.
        remove_tracking_finalizer(api, stores, pod).await;
        pod_control::delete_pod(api, &stores.pods, job, NAME, pod).await;
    }
    if active.len() >= wanted || now_s < backoff_until_s(pods) {
        return;
    }
    let mut indexes = tally.pending_indexes(job, pods).into_iter();
    for _ in active.len()..wanted {
        let pod = build_pod(job, indexes.next());
        if !pod_control::create_pod(api, &stores.pods, job, NAME, &pod).await {
            break;
        }
    }
}

/// When the next pod may start. Each failure since the last success doubles the backoff.
fn backoff_until_s(pods: &[Rc<Value>]) -> i64 {
    let ended = |phase: &str| -> Vec<i64> {
        let own = pods.iter().filter(|pod| pod["status"]["phase"] == phase);
        own.filter_map(|pod| finish_time_s(pod)).collect()
    };
    let success_s = ended("Succeeded").into_iter().max().unwrap_or(i64::MIN);
    let failures: Vec<i64> = ended("Failed").into_iter().filter(|at_s| *at_s > success_s).collect();
    let Some(last_s) = failures.iter().max() else { return i64::MIN };
    let doublings = u32::try_from(failures.len() - 1).unwrap_or(u32::MAX);
    let pause_s = 1_i64.checked_shl(doublings).unwrap_or(i64::MAX).saturating_mul(BACKOFF_S);
    last_s + pause_s.clamp(BACKOFF_S, BACKOFF_MAX_S)
}

fn finish_time_s(pod: &Value) -> Option<i64> {
    let containers = pod["status"]["containerStatuses"].items().iter();
    let ends = containers.map(|it| &it["state"]["terminated"]["finishedAt"]);
    ends.filter_map(|at| parse_time(at.as_str()?)).max()
}

/// A pod from the job's template, with its completion index for an indexed job.
fn build_pod(job: &Value, index: Option<u64>) -> Value {
    let mut pod = pod_control::pod_from_template(job);
    let fields = &mut pod["metadata"];
    fields["finalizers"] = json!([TRACKING_FINALIZER]);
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
async fn record_condition_events(api: &Api, stores: &Stores, before: &Value) {
    let Some(job) = stores.jobs.get(before.namespace(), before.name()) else {
        return;
    };
    let has_come = |kind: &str| {
        is_condition_true(&job["status"], kind) && !is_condition_true(&before["status"], kind)
    };
    if has_come("Complete") {
        record_event(api, &job, NAME, "Completed", "Job completed").await;
    }
    if has_come("Failed") {
        let condition = status::find_condition(&job["status"], "Failed");
        let text = |field: &str| condition[field].text();
        record_event(api, &job, NAME, text("reason"), text("message")).await;
    }
    if has_come("Suspended") {
        record_event(api, &job, NAME, "Suspended", "Job suspended").await;
    } else if is_condition_true(&before["status"], "Suspended")
        && !is_condition_true(&job["status"], "Suspended")
    {
        record_event(api, &job, NAME, "Resumed", "Job resumed").await;
    }
}

async fn remove_tracking_finalizer(api: &Api, stores: &Stores, pod: &Value) {
    if !is_tracked(pod) {
        return;
    }
    let left: Vec<&Value> = finalizers(pod).filter(|it| *it != TRACKING_FINALIZER).collect();
    let patch = json!({ "metadata": { "finalizers": left } });
    match api.merge_patch(&stores.pods.path(pod), &patch).await {
        // A pod that was only waiting for this finalizer is now deleted.
        Ok(pod) if pod["metadata"]["deletionGracePeriodSeconds"] == 0 => {
            stores.pods.mark_deleted(&pod)
        }
        Ok(pod) => stores.pods.cache_object(pod),
        Err(status) if status.code == 404 => stores.pods.mark_deleted(pod),
        Err(_) => {}
    }
}

/// Removes the finalizer from the pods of finished or deleted jobs.
async fn untrack_leftover_pods(api: &Api, stores: &Stores) {
    let jobs = stores.jobs.all();
    for pod in stores.pods.all().into_iter().filter(|pod| is_tracked(pod)) {
        let counts = |job: &Rc<Value>| is_owned(&pod, job) && !is_finished(job);
        if !jobs.iter().any(counts) {
            stores
                .state
                .retries
                .run_with_backoff(api, NAME, &pod, remove_tracking_finalizer(api, stores, &pod))
                .await;
        }
    }
}

/// Deletes a finished job after its `ttlSecondsAfterFinished`.
async fn delete_after_ttl(api: &Api, stores: &Stores, job: &Value) {
    let Some(keeps_s) = job["spec"]["ttlSecondsAfterFinished"].as_i64() else { return };
    let ended = ["Complete", "Failed"].map(|kind| status::find_condition(&job["status"], kind));
    let times = ended.iter().filter_map(|it| parse_time(it["lastTransitionTime"].as_str()?));
    let now_s = now_s(api);
    if times.max().is_some_and(|at_s| at_s.saturating_add(keeps_s) <= now_s) {
        stores.jobs.delete(api, job, &json!({ "propagationPolicy": "Foreground" })).await;
    }
}

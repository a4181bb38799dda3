//! The CronJob controller (`pkg/controller/cronjob`).
//!
//! It polls every few seconds, so jobs start slightly late. Left out: time zones other than UTC,
//! which are reported as unsupported.

use std::rc::Rc;

use apimachinery::age::parse_time;
use apimachinery::cron::Schedule;
use apimachinery::{ResourceExt, Value};
use client_go::{Api, format_timestamp, record_event};
use serde_json::json;

use crate::jobs::is_finished;
use crate::manager::Stores;
use crate::nodes::now_s;
use crate::replicasets::{is_owned, owner_references};

const NAME: &str = "cronjob-controller";
const SCHEDULED: &str = "batch.kubernetes.io/cronjob-scheduled-timestamp";

pub(crate) async fn reconcile(program: &Api, stores: &Stores) {
    let api = program.for_component(NAME);
    for cron in stores.cronjobs.all() {
        if cron["metadata"]["deletionTimestamp"].is_null() {
            let work = sync_cron_job(&api, stores, &cron);
            stores.state.retries.try_with_backoff(&api, NAME, &cron, work).await;
        }
    }
}

fn refers_to(reference: &Value, job: &Value) -> bool {
    reference["uid"] == job["metadata"]["uid"]
}

async fn sync_cron_job(api: &Api, stores: &Stores, cron: &Value) -> Result<(), String> {
    let now_s = now_s(api);
    let all = stores.jobs.all();
    let own: Vec<&Rc<Value>> = all.iter().filter(|job| is_owned(job, cron)).collect();
    let mut status = cron["status"].clone();
    if !status.is_object() {
        status = json!({});
    }
    let mut active = status["active"].items().to_vec();
    for job in own.iter().filter(|job| is_finished(job)) {
        if active.iter().any(|it| refers_to(it, job)) {
            let kind =
                if job["status"]["completionTime"].is_null() { "Failed" } else { "Complete" };
            let text = format!("Saw completed job: {}, condition: {kind}", job.name());
            record_event(api, cron, NAME, "SawCompletedJob", &text).await;
        }
        let at = &job["status"]["completionTime"];
        if at.as_str() > status["lastSuccessfulTime"].as_str() {
            status["lastSuccessfulTime"] = at.clone();
        }
    }
    active.retain(|it| own.iter().any(|job| refers_to(it, job) && !is_finished(job)));
    let due = most_recent_schedule(cron, &status, now_s);
    if let Err(why) = &due {
        record_event(api, cron, NAME, "FailedSync", why).await;
    }
    if let Ok(Some(at_s)) = due
        && let Some(job) = create_job(api, stores, cron, &mut active, at_s).await
    {
        active.push(json!({
            "apiVersion": "batch/v1", "kind": "Job", "name": job.name(),
            "namespace": job.namespace(), "resourceVersion": job.meta_text("resourceVersion"),
            "uid": job.uid(),
        }));
        status["lastScheduleTime"] = format_time(at_s).into();
        stores.jobs.cache_object(job);
    }
    match status.as_object_mut() {
        Some(fields) if active.is_empty() => drop(fields.remove("active")),
        _ => status["active"] = active.into(),
    }
    stores.cronjobs.set_status(api, cron, status).await;
    prune_history(api, stores, cron, &own).await;
    due.map(drop)
}

fn format_time(at_s: i64) -> String {
    format_timestamp(u64::try_from(at_s).unwrap_or(0) * 1_000_000)
}

/// The most recent scheduled time since the last job, if any.
fn most_recent_schedule(cron: &Value, status: &Value, now_s: i64) -> Result<Option<i64>, String> {
    let spec = &cron["spec"];
    let zone = spec["timeZone"].as_str().unwrap_or("Etc/UTC");
    if !["Etc/UTC", "UTC"].contains(&zone) {
        return Err(format!("timeZone {zone} is not in this lab"));
    }
    let schedule = Schedule::parse(spec["schedule"].text())?;
    if spec["suspend"] == true {
        return Ok(None);
    }
    let last = status["lastScheduleTime"].as_str().unwrap_or(cron.meta_text("creationTimestamp"));
    let mut since_s = parse_time(last).unwrap_or(now_s);
    if let Some(late_s) = spec["startingDeadlineSeconds"].as_i64() {
        since_s = since_s.max(now_s.saturating_sub(late_s) - 1);
    }
    let mut due = None;
    while let Some(next_s) = schedule.next_after(since_s).filter(|next_s| *next_s <= now_s) {
        (due, since_s) = (Some(next_s), next_s);
    }
    Ok(due)
}

/// Creates the job for a scheduled time, subject to the concurrency policy.
async fn create_job(
    api: &Api,
    stores: &Stores,
    cron: &Value,
    active: &mut Vec<Value>,
    at_s: i64,
) -> Option<Value> {
    let policy = cron["spec"]["concurrencyPolicy"].as_str().unwrap_or("Allow");
    if policy == "Forbid" && !active.is_empty() {
        let text =
            "Not starting job because prior execution is running and concurrency policy is Forbid";
        record_event(api, cron, NAME, "JobAlreadyActive", text).await;
        return None;
    }
    if policy == "Replace" {
        for reference in active.drain(..) {
            let name = reference["name"].text();
            if let Some(job) = stores.jobs.get(cron.namespace(), name) {
                delete_job(api, stores, cron, &job).await;
            }
        }
    }
    let template = &cron["spec"]["jobTemplate"];
    let mut job = json!({
        "apiVersion": "batch/v1", "kind": "Job", "metadata": {}, "spec": template["spec"],
    });
    let fields = &mut job["metadata"];
    for field in ["labels", "annotations"] {
        if let Some(own) = template["metadata"][field].as_object() {
            fields[field] = own.clone().into();
        }
    }
    fields["name"] = format!("{}-{}", cron.name(), at_s / 60).into();
    fields["namespace"] = cron.namespace().into();
    fields["annotations"][SCHEDULED] = format_time(at_s).into();
    fields["ownerReferences"] = owner_references(cron);
    match api.create(&stores.jobs.resource.url_path(cron.namespace(), ""), &job).await {
        Ok(job) => {
            let text = format!("Created job {}", job.name());
            record_event(api, cron, NAME, "SuccessfulCreate", &text).await;
            Some(job)
        }
        // It was created earlier but not recorded in the status.
        Err(status) if status.code == 409 => api.get(&stores.jobs.path(&job)).await.ok(),
        Err(status) => {
            let text = format!("Error creating job: {}", status.message);
            record_event(api, cron, NAME, "FailedCreate", &text).await;
            None
        }
    }
}

async fn delete_job(api: &Api, stores: &Stores, cron: &Value, job: &Value) {
    stores.jobs.delete(api, job, &json!({ "propagationPolicy": "Background" })).await;
    let text = format!("Deleted job {}", job.name());
    record_event(api, cron, NAME, "SuccessfulDelete", &text).await;
}

/// Deletes the oldest finished jobs beyond the history limits.
async fn prune_history(api: &Api, stores: &Stores, cron: &Value, own: &[&Rc<Value>]) {
    for (is_good, field) in
        [(true, "successfulJobsHistoryLimit"), (false, "failedJobsHistoryLimit")]
    {
        let Some(limit) = cron["spec"][field].as_u64() else { continue };
        let fits = |job: &&&Rc<Value>| {
            is_finished(job) && job["status"]["completionTime"].is_null() != is_good
        };
        let mut ended: Vec<_> = own.iter().filter(fits).collect();
        ended.sort_by_key(|job| job["status"]["startTime"].as_str().map(String::from));
        let surplus = ended.len().saturating_sub(usize::try_from(limit).unwrap_or(usize::MAX));
        for job in ended.into_iter().take(surplus) {
            delete_job(api, stores, cron, job).await;
        }
    }
}

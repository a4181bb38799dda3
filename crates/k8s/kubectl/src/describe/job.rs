//! Jobs and cron jobs.

use apimachinery::age::human;
use apimachinery::{ResourceExt, Value};

use super::page::Page;
use super::pod::{controlled_by, template};
use super::related::Describer;
use super::time::{date, unix_s};
use super::value::{selector, show, show_or, truth};

pub(super) async fn job(describer: &Describer<'_>, job: &Value) -> Page {
    let events = describer.events(job).await;
    let (metadata, spec, status) = (&job["metadata"], &job["spec"], &job["status"]);
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    page.field(0, "Selector", selector(&spec["selector"]));
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    controlled_by(&mut page, job);
    page.field_if(0, "Parallelism", &spec["parallelism"]);
    page.field(0, "Completions", show_or(&spec["completions"], "<unset>"));
    for (title, field) in [
        ("Completion Mode", "completionMode"),
        ("Suspend", "suspend"),
        ("Backoff Limit", "backoffLimit"),
        ("TTL Seconds After Finished", "ttlSecondsAfterFinished"),
    ] {
        page.field_if(0, title, &spec[field]);
    }
    let (started, ended) = (&status["startTime"], &status["completionTime"]);
    for (title, time) in [("Start Time", started), ("Completed At", ended)] {
        if !time.is_null() {
            page.field(0, title, date(time));
        }
    }
    if let (Some(started_s), Some(ended_s)) = (unix_s(started), unix_s(ended)) {
        page.field(0, "Duration", human(ended_s - started_s));
    }
    deadline(&mut page, spec);
    let [active, succeeded, failed] =
        ["active", "succeeded", "failed"].map(|field| status[field].int());
    let ready = match &status["ready"] {
        Value::Null => String::new(),
        ready => format!(" ({} Ready)", show(ready)),
    };
    let pods = format!("{active} Active{ready} / {succeeded} Succeeded / {failed} Failed");
    page.field(0, "Pods Statuses", pods);
    if spec["completionMode"] == "Indexed" {
        page.field(0, "Completed Indexes", some_indexes(status["completedIndexes"].text()));
    }
    template(&mut page, &spec["template"]);
    describer.show_events(&mut page, events);
    page
}

fn deadline(page: &mut Page, spec: &Value) {
    if let Some(seconds) = spec["activeDeadlineSeconds"].as_i64() {
        page.field(0, "Active Deadline Seconds", format!("{seconds}s"));
    }
}

/// Truncates a list at the first comma after 50 characters.
fn some_indexes(indexes: &str) -> String {
    match indexes.get(50..).and_then(|rest| rest.find(',')) {
        _ if indexes.is_empty() => "<none>".into(),
        Some(comma) => format!("{}...", &indexes[..=50 + comma]),
        None => indexes.into(),
    }
}

pub(super) async fn cron_job(describer: &Describer<'_>, cron_job: &Value) -> Page {
    let events = describer.events(cron_job).await;
    let (metadata, spec, status) = (&cron_job["metadata"], &cron_job["spec"], &cron_job["status"]);
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    page.field(0, "Schedule", spec["schedule"].text());
    page.field(0, "Concurrency Policy", spec["concurrencyPolicy"].text());
    let suspended = if spec["suspend"].is_null() { "<unset>" } else { truth(&spec["suspend"]) };
    page.field(0, "Suspend", suspended);
    for (title, field) in [
        ("Time Zone", "timeZone"),
        ("Successful Job History Limit", "successfulJobsHistoryLimit"),
        ("Failed Job History Limit", "failedJobsHistoryLimit"),
    ] {
        page.field(0, title, show_or(&spec[field], "<unset>"));
    }
    let seconds = spec["startingDeadlineSeconds"].as_i64().map(|seconds| format!("{seconds}s"));
    page.field(0, "Starting Deadline Seconds", seconds.as_deref().unwrap_or("<unset>"));
    let job = &spec["jobTemplate"]["spec"];
    match &job["selector"] {
        Value::Null => page.field(0, "Selector", "<unset>"),
        terms => page.field(0, "Selector", selector(terms)),
    }
    page.field(0, "Parallelism", show_or(&job["parallelism"], "<unset>"));
    page.field(0, "Completions", show_or(&job["completions"], "<unset>"));
    deadline(&mut page, job);
    template(&mut page, &job["template"]);
    match &status["lastScheduleTime"] {
        Value::Null => page.field(0, "Last Schedule Time", "<unset>"),
        time => page.field(0, "Last Schedule Time", date(time)),
    }
    let jobs: Vec<&str> = status["active"].items().iter().map(|job| job["name"].text()).collect();
    let jobs = if jobs.is_empty() { "<none>".into() } else { jobs.join(", ") };
    page.field(0, "Active Jobs", jobs);
    describer.show_events(&mut page, events);
    page
}

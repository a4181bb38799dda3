//! Jobs and cron jobs.

use apimachinery::age::human_duration;
use apimachinery::{ResourceExt, Value};

use super::description::Description;
use super::pod::{write_controlled_by, write_template};
use super::related::Describer;
use super::time::{format_date, parse_unix_s};
use super::value::{format_bool, format_or, format_selector, format_value};

pub(super) async fn job(describer: &Describer<'_>, job: &Value) -> Description {
    let events = describer.events(job).await;
    let metadata = &job["metadata"];
    let spec = &job["spec"];
    let status = &job["status"];
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    page.write_field(0, "Selector", format_selector(&spec["selector"]));
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    write_controlled_by(&mut page, job);
    page.write_optional_field(0, "Parallelism", &spec["parallelism"]);
    page.write_field(0, "Completions", format_or(&spec["completions"], "<unset>"));
    for (title, field) in [
        ("Completion Mode", "completionMode"),
        ("Suspend", "suspend"),
        ("Backoff Limit", "backoffLimit"),
        ("TTL Seconds After Finished", "ttlSecondsAfterFinished"),
    ] {
        page.write_optional_field(0, title, &spec[field]);
    }
    let started = &status["startTime"];
    let ended = &status["completionTime"];
    for (title, time) in [("Start Time", started), ("Completed At", ended)] {
        if !time.is_null() {
            page.write_field(0, title, format_date(time));
        }
    }
    if let (Some(started_s), Some(ended_s)) = (parse_unix_s(started), parse_unix_s(ended)) {
        page.write_field(0, "Duration", human_duration(ended_s - started_s));
    }
    write_deadline(&mut page, spec);
    let [active, succeeded, failed] =
        ["active", "succeeded", "failed"].map(|field| status[field].int());
    let ready = match &status["ready"] {
        Value::Null => String::new(),
        ready => format!(" ({} Ready)", format_value(ready)),
    };
    let pods = format!("{active} Active{ready} / {succeeded} Succeeded / {failed} Failed");
    page.write_field(0, "Pods Statuses", pods);
    if spec["completionMode"] == "Indexed" {
        page.write_field(
            0,
            "Completed Indexes",
            truncate_indexes(status["completedIndexes"].text()),
        );
    }
    write_template(&mut page, &spec["template"]);
    describer.write_events(&mut page, events);
    page
}

fn write_deadline(page: &mut Description, spec: &Value) {
    if let Some(seconds) = spec["activeDeadlineSeconds"].as_i64() {
        page.write_field(0, "Active Deadline Seconds", format!("{seconds}s"));
    }
}

/// Truncates a list at the first comma after 50 characters.
fn truncate_indexes(indexes: &str) -> String {
    match indexes.get(50..).and_then(|rest| rest.find(',')) {
        _ if indexes.is_empty() => "<none>".into(),
        Some(comma) => format!("{}...", &indexes[..=50 + comma]),
        None => indexes.into(),
    }
}

pub(super) async fn cron_job(describer: &Describer<'_>, cron_job: &Value) -> Description {
    let events = describer.events(cron_job).await;
    let metadata = &cron_job["metadata"];
    let spec = &cron_job["spec"];
    let status = &cron_job["status"];
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    page.write_field(0, "Schedule", spec["schedule"].text());
    page.write_field(0, "Concurrency Policy", spec["concurrencyPolicy"].text());
    let suspended =
        if spec["suspend"].is_null() { "<unset>" } else { format_bool(&spec["suspend"]) };
    page.write_field(0, "Suspend", suspended);
    for (title, field) in [
        ("Time Zone", "timeZone"),
        ("Successful Job History Limit", "successfulJobsHistoryLimit"),
        ("Failed Job History Limit", "failedJobsHistoryLimit"),
    ] {
        page.write_field(0, title, format_or(&spec[field], "<unset>"));
    }
    let seconds = spec["startingDeadlineSeconds"].as_i64().map(|seconds| format!("{seconds}s"));
    page.write_field(0, "Starting Deadline Seconds", seconds.as_deref().unwrap_or("<unset>"));
    let job = &spec["jobTemplate"]["spec"];
    match &job["selector"] {
        Value::Null => page.write_field(0, "Selector", "<unset>"),
        terms => page.write_field(0, "Selector", format_selector(terms)),
    }
    page.write_field(0, "Parallelism", format_or(&job["parallelism"], "<unset>"));
    page.write_field(0, "Completions", format_or(&job["completions"], "<unset>"));
    write_deadline(&mut page, job);
    write_template(&mut page, &job["template"]);
    match &status["lastScheduleTime"] {
        Value::Null => page.write_field(0, "Last Schedule Time", "<unset>"),
        time => page.write_field(0, "Last Schedule Time", format_date(time)),
    }
    let jobs: Vec<&str> = status["active"].items().iter().map(|job| job["name"].text()).collect();
    let jobs = if jobs.is_empty() { "<none>".into() } else { jobs.join(", ") };
    page.write_field(0, "Active Jobs", jobs);
    describer.write_events(&mut page, events);
    page
}

//! Tests `describe` against a fake API server.

use std::task::{Context, Poll, Waker};

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value, resources};
use golang::url::query_unescape_lossy;
use serde_json::json;

use super::{assert_output_matches, recordings, split_words};
use crate::client::{Api, Failure};
use crate::describe::Describer;

/// The objects of a fake API server. Selectors support `=` and `!=`.
struct FakeApi(Vec<Value>);

fn text_at<'v>(object: &'v Value, path: &str) -> &'v str {
    path.split('.').fold(object, |value, field| &value[field]).text()
}

impl FakeApi {
    /// Parses a list, sorting fields as a server does.
    fn parse(text: &str) -> FakeApi {
        let list: Value = serde_json::from_str(text).expect("is JSON");
        FakeApi(list["items"].as_array().expect("is a list").clone())
    }

    fn respond(&self, path: &str) -> Result<Value, Failure> {
        let (path, query) = path.split_once('?').unwrap_or((path, ""));
        let mut parts: Vec<&str> = path.split('/').skip(1).collect();
        parts.drain(..if parts[0] == "api" { 2 } else { 3 });
        let namespace = match parts[..] {
            ["namespaces", namespace, _, ..] => {
                parts.drain(..2);
                namespace
            }
            _ => "",
        };
        let resource = parts[0];
        let name = parts.get(1).copied();
        let known = resources::builtin().iter().find(|known| known.plural == resource);
        let kind = known.map_or("", |known| &known.kind);
        let fits = |object: &&Value| {
            let terms = query.split('&').filter_map(|part| part.split_once('='));
            object["kind"] == kind
                && (namespace.is_empty() || text_at(object, "metadata.namespace") == namespace)
                && name.is_none_or(|name| text_at(object, "metadata.name") == name)
                && terms.filter(|(key, _)| key.ends_with("Selector")).all(|(key, terms)| {
                    query_unescape_lossy(terms).split(',').all(|term| {
                        let (field, wanted) = term.split_once('=').unwrap_or((term, ""));
                        let is_not = field.ends_with('!');
                        let field = field.trim_end_matches('!');
                        let value = match key {
                            "labelSelector" => object.labels()[field].as_str(),
                            _ => Some(text_at(object, field)),
                        };
                        (value == Some(wanted)) != is_not
                    })
                })
        };
        let mut found = self.0.iter().filter(fits);
        match (name, found.next()) {
            (None, first) => {
                let items: Vec<&Value> = first.into_iter().chain(found).collect();
                Ok(serde_json::json!({"items": items}))
            }
            (Some(_), Some(object)) => Ok(object.clone()),
            (Some(name), None) => {
                let full = known.map_or(resource.to_string(), |known| known.qualified_name());
                let why = format!("{full} \"{name}\" not found");
                Err(Failure::Status(Status::new(404, "NotFound", why)))
            }
        }
    }
}

impl Api for FakeApi {
    fn get<'a>(&'a self, path: &'a str) -> posix::LocalFuture<'a, Result<Value, Failure>> {
        Box::pin(std::future::ready(self.respond(path)))
    }
}

/// The object that a command such as `describe svc web` targets.
fn find<'w>(world: &'w FakeApi, words: &[String]) -> Option<&'w Value> {
    let [resource, name, ..] = words else { return None };
    let kind = match &resource[..] {
        "cm" => "ConfigMap",
        "lease" => "Lease",
        "deployment" | "deploy" => "Deployment",
        "node" => "Node",
        "ns" => "Namespace",
        "pod" => "Pod",
        "rs" => "ReplicaSet",
        "secret" => "Secret",
        "svc" => "Service",
        _ => return None,
    };
    world.0.iter().find(|object| object["kind"] == kind && text_at(object, "metadata.name") == name)
}

fn describe(world: &FakeApi, object: &Value, now_s: i64) -> String {
    let describer = Describer { api: world, now_s, shows_events: true, chunk_size: 500 };
    let mut text = Box::pin(describer.describe(object));
    match text.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(text) => text.expect("can be described"),
        Poll::Pending => panic!("the world answers at once"),
    }
}

#[test]
fn a_workload_is_described_as_recorded() {
    let mut world = FakeApi(Vec::new());
    let mut count = 0;
    for recorded in recordings("describe/workload.trycmd") {
        if !recorded.input.is_empty() {
            world = FakeApi::parse(&recorded.input);
        }
        let words = split_words(&recorded.command).unwrap_or_default();
        let Some(object) = words.get(2..).and_then(|words| find(&world, words)) else { continue };
        let text = describe(&world, object, 1_791_000_000);
        assert_output_matches(&recorded.command, &text, &recorded.output);
        count += 1;
    }
    assert_eq!(count, 8, "descriptions compared");
}

/// The transcript is from kubectl 1.36. 1.37 prints more about probes.
#[test]
fn a_cluster_is_described_as_in_the_transcript() {
    let transcript = test_support::read_recording("data/golden/kubectl-1.36.txt");
    let world = FakeApi::parse(include_str!("../../tests/fixtures/cluster-1.36.json"));
    let mut count = 0;
    for part in transcript.split("\n$ kubectl describe ").skip(1) {
        let (command, rest) = part.split_once('\n').expect("is a line");
        let words: Vec<String> = command.split(' ').map(Into::into).collect();
        // The fixture has no node. `a_workload_is_described_as_recorded` covers that kind.
        if words[0] == "node" {
            continue;
        }
        let object = find(&world, &words).unwrap_or_else(|| panic!("no object for `{command}`"));
        let expected = rest.split("\n\n$ ").next().unwrap_or_default();
        let expected = expected.replace('#', "").replace("success=", "successThreshold=");
        let expected = expected.replace("failure=", "failureThreshold=");
        // 1.37 also omits the `Optional` line for the downward API.
        let own = "    DownwardAPI:             true\n";
        let expected = expected.replace(&format!("{own}    Optional:                false\n"), own);
        // 2026-11-21T01:23:53Z
        let text = describe(&world, object, 1_795_224_233);
        let lines = if command.contains("| head") { expected.lines().count() } else { usize::MAX };
        let text: Vec<&str> = text.lines().take(lines).collect();
        assert_output_matches(command, &text.join("\n"), &expected);
        count += 1;
    }
    assert_eq!(count, 7, "descriptions compared");
}

/// Recorded with kubectl 1.37.2 against a stub server with the same objects.
#[test]
fn all_kinds_are_described_as_recorded() {
    let world = FakeApi::parse(include_str!("../../tests/fixtures/kinds.json"));
    let recorded = format!("\n{}", include_str!("../../tests/fixtures/kinds.txt"));
    assert_eq!(recorded.matches("\n$ ").count(), 36, "recorded descriptions");
    for part in recorded.split("\n$ ").skip(1) {
        let (title, expected) = part.split_once('\n').expect("is a line");
        let (kind, name) = title.split_once(' ').expect("are two words");
        let is_meant =
            |object: &&Value| object["kind"] == kind && text_at(object, "metadata.name") == name;
        let object = world.0.iter().find(is_meant).expect("is there");
        // 2026-12-23T23:41:00Z
        let text = describe(&world, object, 1_798_069_260);
        assert_output_matches(title, text.trim_end(), expected.trim_end());
    }
}

/// Replaces fields, one at a time, with values of the wrong type.
#[test]
fn objects_of_any_shape_are_described() {
    let odd = [json!(3), json!("é".repeat(200)), json!([3]), json!({"a": [null]}), json!(null)];
    let world = FakeApi::parse(include_str!("../../tests/fixtures/kinds.json"));
    let mut count = 0;
    for object in &world.0 {
        let mut paths = Vec::new();
        collect_paths(object, String::new(), &mut paths);
        for path in
            paths.iter().filter(|path| !["/kind", "/apiVersion"].contains(&&path[..])).step_by(3)
        {
            let mut changed = object.clone();
            *changed.pointer_mut(path).expect("is there") = odd[count % odd.len()].clone();
            let own = [changed.clone()];
            let world = FakeApi(own.into_iter().chain(world.0.iter().cloned()).collect());
            let describer =
                Describer { api: &world, now_s: 0, shows_events: true, chunk_size: 500 };
            let mut text = Box::pin(describer.describe(&changed));
            assert!(text.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_ready());
            count += 1;
        }
    }
    assert!(count >= 100, "only {count} objects were described");
}

fn collect_paths(value: &Value, path: String, found: &mut Vec<String>) {
    let escaped = |name: &str| name.replace('~', "~0").replace('/', "~1");
    match value {
        Value::Object(fields) => {
            for (name, value) in fields {
                collect_paths(value, format!("{path}/{}", escaped(name)), found);
            }
        }
        Value::Array(items) => {
            for (at, value) in items.iter().enumerate() {
                collect_paths(value, format!("{path}/{at}"), found);
            }
        }
        _ => {}
    }
    if !path.is_empty() {
        found.push(path);
    }
}

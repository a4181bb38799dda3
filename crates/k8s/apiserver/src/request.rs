//! Parses a request's path, as `RequestInfo` does, and its query.

use apimachinery::Value;
use apimachinery::kinds::to_typed_struct;
use golang::number::parse_uint;
use golang::url::query_unescape_lossy;
use proto::http::{self, header};

use crate::authz::User;
use crate::responses::{Outcome, bad_request_error, type_mismatch_error};

/// A parsed request.
pub(crate) struct Request {
    pub(crate) method: String,
    pub(crate) path: String,
    /// The requesting user; empty for internal requests.
    pub(crate) user: User,
    query: Vec<(String, String)>,
    message: http::Request,
}

/// An object, or all of a kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Target {
    pub(crate) group: String,
    pub(crate) version: String,
    pub(crate) namespace: Option<String>,
    pub(crate) plural: String,
    pub(crate) name: Option<String>,
    pub(crate) subresource: Option<String>,
}

impl Request {
    pub(crate) fn new(message: http::Request) -> Request {
        let (path, query) = message.target.split_once('?').unwrap_or((&message.target, ""));
        let pair = |pair: &str| {
            let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
            (query_unescape_lossy(name), query_unescape_lossy(value))
        };
        let query = query.split('&').filter(|pair| !pair.is_empty()).map(pair).collect();
        let method = message.method.clone();
        let path = query_unescape_lossy(path);
        Request { method, path, user: User::default(), query, message }
    }

    /// A copy of this request with another path and body.
    pub(crate) fn with_path_and_body(&self, path: &str, body: Vec<u8>) -> Request {
        let mut message = self.message.clone();
        let query = self.raw_query();
        message.target = if query.is_empty() { path.into() } else { format!("{path}?{query}") };
        message.body = body.into();
        Request { user: self.user.clone(), ..Request::new(message) }
    }

    /// An internal request.
    pub(crate) fn internal() -> Request {
        let headers = vec![http::Header::new("User-Agent", "kube-apiserver")];
        Request::new(http::Request { method: "POST".into(), headers, ..http::Request::default() })
    }

    /// A query's value; None for one that is missing or empty.
    pub(crate) fn query(&self, name: &str) -> Option<&str> {
        let found = self.query.iter().find(|(key, _)| key == name);
        found.map(|(_, value)| value.as_str()).filter(|value| !value.is_empty())
    }

    /// The unparsed query string.
    pub(crate) fn raw_query(&self) -> &str {
        self.message.target.split_once('?').map_or("", |(_, query)| query)
    }

    /// All values of a name, also empty ones.
    pub(crate) fn query_values(&self, name: &str) -> impl Iterator<Item = &str> {
        self.query.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    pub(crate) fn is_query_set(&self, name: &str) -> bool {
        matches!(self.query(name), Some("1" | "true"))
    }

    pub(crate) fn header(&self, name: &str) -> &str {
        header(&self.message.headers, name).unwrap_or_default()
    }

    /// All values of a repeated header.
    pub(crate) fn headers(&self, name: &str) -> impl Iterator<Item = &str> {
        let own = self.message.headers.iter().filter(move |it| it.name.eq_ignore_ascii_case(name));
        own.map(|header| header.value.as_str())
    }

    pub(crate) fn body(&self) -> &[u8] {
        &self.message.body
    }

    /// The body as JSON.
    pub(crate) fn json(&self) -> Outcome<Value> {
        serde_json::from_slice(self.body()).map_err(|error| {
            bad_request_error(match golang::unmarshal::unmarshal(self.body()) {
                Err(text) => text,
                Ok(_) => error.to_string(),
            })
        })
    }

    /// The body as JSON, checked against a type that is not stored, such as `Binding`.
    pub(crate) fn json_as(&self, kind: &str) -> Outcome<Value> {
        let body = self.json()?;
        to_typed_struct(kind, &body).map_err(|why| type_mismatch_error(kind, "v1", &why))?;
        Ok(body)
    }

    /// Whether this is a dry run.
    pub(crate) fn is_dry_run(&self) -> bool {
        self.query("dryRun").is_some()
    }

    /// The client's program name, from its user agent.
    pub(crate) fn client_program(&self) -> &str {
        self.header("User-Agent").split(['/', ' ']).next().unwrap_or_default()
    }

    /// The client's component, such as `replicaset-controller`; empty if it names none.
    pub(crate) fn client_component(&self) -> &str {
        let build = self.header("User-Agent").split_once(" kubernetes/").map_or("", |it| it.1);
        build.split_once('/').map_or("", |it| it.1)
    }

    /// The field manager, for `managedFields`.
    pub(crate) fn field_manager(&self) -> String {
        let program =
            if self.client_program().is_empty() { "unknown" } else { self.client_program() };
        self.query("fieldManager").unwrap_or(program).to_string()
    }

    /// A whole number of the query.
    pub(crate) fn query_number(&self, name: &str) -> Outcome<Option<u64>> {
        let Some(text) = self.query(name) else { return Ok(None) };
        match parse_uint(text, 10) {
            Ok(number) => Ok(Some(number)),
            Err(why) => Err(bad_request_error(why)),
        }
    }

    /// The objects that its path names; None for other paths.
    pub(crate) fn target(&self) -> Option<Target> {
        let mut parts = self.path.trim_matches('/').split('/').map(String::from);
        let (group, version) = match parts.next()?.as_str() {
            "api" => (String::new(), parts.next()?),
            "apis" => (parts.next()?, parts.next()?),
            _ => return None,
        };
        let rest: Vec<String> = parts.collect();
        let at = |index: usize| rest.get(index).cloned();
        // `status` and `finalize` are subresources of the namespace, not resources inside it.
        let is_inside = rest.len() > 2
            && rest[0] == "namespaces"
            && !(rest.len() == 3 && ["status", "finalize"].contains(&rest[2].as_str()));
        let (namespace, from) = if is_inside { (at(1), 2) } else { (None, 0) };
        let target = Target {
            group,
            version,
            namespace,
            plural: at(from)?,
            name: at(from + 1),
            subresource: at(from + 2),
        };
        (rest.len() <= from + 3).then_some(target)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn target(path: &str) -> Option<[String; 5]> {
        let message = http::Request { target: path.into(), ..http::Request::default() };
        let target = Request::new(message).target()?;
        let optional = |part: Option<String>| part.unwrap_or_else(|| "-".into());
        Some([
            format!("{}/{}", target.group, target.version),
            optional(target.namespace),
            target.plural,
            optional(target.name),
            optional(target.subresource),
        ])
    }

    #[test]
    fn paths_name_objects() {
        for (path, parts) in [
            ("/api/v1/pods", ["/v1", "-", "pods", "-", "-"]),
            ("/api/v1/namespaces/a/pods/b/log", ["/v1", "a", "pods", "b", "log"]),
            ("/api/v1/namespaces/a", ["/v1", "-", "namespaces", "a", "-"]),
            ("/api/v1/namespaces/a/status", ["/v1", "-", "namespaces", "a", "status"]),
            ("/apis/x.y/v2/ovens?limit=2", ["x.y/v2", "-", "ovens", "-", "-"]),
        ] {
            assert_eq!(target(path), Some(parts.map(String::from)), "{path}");
        }
        for path in ["/api", "/apis/x", "/apis/x.y/v1", "/healthz", "/api/v1/a/b/c/d/e"] {
            assert_eq!(target(path), None, "{path}");
        }
    }

    #[test]
    fn a_user_agent_names_a_program_and_maybe_a_part_of_it() {
        for (agent, program, part) in [
            ("kubectl/v1.37.2 (linux/amd64) kubernetes/unknown", "kubectl", ""),
            (
                "kcm/v1.37.2 (linux/amd64) kubernetes/unknown/node-controller",
                "kcm",
                "node-controller",
            ),
            ("curl/7.88.1", "curl", ""),
            ("", "", ""),
        ] {
            let headers = vec![http::Header::new("User-Agent", agent)];
            let request = Request::new(http::Request { headers, ..http::Request::default() });
            assert_eq!(
                (request.client_program(), request.client_component()),
                (program, part),
                "{agent}"
            );
        }
    }

    #[test]
    fn queries_are_unescaped() {
        let target = "/x?labelSelector=a%3Db%2Cc+d&watch=1&empty=".to_string();
        let request = Request::new(http::Request { target, ..http::Request::default() });
        assert_eq!(request.query("labelSelector"), Some("a=b,c d"));
        assert!(request.is_query_set("watch") && request.query("empty").is_none());
    }
}

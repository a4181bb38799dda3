//! Accessors for Kubernetes objects and their fields, after `ResourceExt` in kube-rs.

use serde_json::Value;

/// Reads a JSON tree like a Go struct: a value that is missing, null or of another type reads as
/// the zero value. Use `as_str`, `as_i64` or `as_array` where absent and empty must differ.
pub trait ResourceExt {
    /// The string, or `""`.
    fn text(&self) -> &str;

    /// An owned copy of [`text`](Self::text).
    fn string(&self) -> String {
        self.text().into()
    }

    /// The integer, or 0. A float or a number beyond `i64` also reads as 0.
    fn int(&self) -> i64;

    /// The elements of the array, or an empty slice.
    fn items(&self) -> &[Value];

    /// A string field of the object's `metadata`, such as `resourceVersion`.
    fn meta_text(&self, field: &str) -> &str;

    /// `metadata.name`.
    fn name(&self) -> &str {
        self.meta_text("name")
    }

    /// `metadata.namespace`, which is empty for a cluster-scoped object.
    fn namespace(&self) -> &str {
        self.meta_text("namespace")
    }

    /// `metadata.uid`.
    fn uid(&self) -> &str {
        self.meta_text("uid")
    }

    /// `metadata.labels`, or null.
    fn labels(&self) -> &Value;

    /// `metadata.annotations`, or null.
    fn annotations(&self) -> &Value;
}

impl ResourceExt for Value {
    fn text(&self) -> &str {
        self.as_str().unwrap_or_default()
    }

    fn int(&self) -> i64 {
        self.as_i64().unwrap_or_default()
    }

    fn items(&self) -> &[Value] {
        self.as_array().map_or(&[], Vec::as_slice)
    }

    fn meta_text(&self, field: &str) -> &str {
        self["metadata"][field].text()
    }

    fn labels(&self) -> &Value {
        &self["metadata"]["labels"]
    }

    fn annotations(&self) -> &Value {
        &self["metadata"]["annotations"]
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn fields_are_read() {
        let pod = json!({
            "metadata": {
                "name": "web",
                "namespace": "shop",
                "uid": "1f",
                "resourceVersion": "7",
                "labels": {"app": "nginx"},
                "annotations": {"owner": "ops"},
            },
            "spec": {"priority": -3, "containers": [{}, {}]},
        });
        assert_eq!((pod.name(), pod.namespace(), pod.uid()), ("web", "shop", "1f"));
        assert_eq!(pod.meta_text("resourceVersion"), "7");
        assert_eq!(pod.labels()["app"].text(), "nginx");
        assert_eq!(pod.annotations()["owner"].string(), "ops");
        assert_eq!(pod["spec"]["priority"].int(), -3);
        assert_eq!(pod["spec"]["containers"].items().len(), 2);
    }

    #[test]
    fn missing_null_and_mistyped_values_read_as_zero() {
        let mistyped = json!({"metadata": {"name": 1}});
        for value in [Value::Null, json!(true), json!(1.5), json!(u64::MAX), json!({}), mistyped] {
            assert_eq!((value.text(), value.int(), value.name()), ("", 0, ""), "{value}");
            assert!(value.items().is_empty() && value.labels().is_null(), "{value}");
        }
        assert_eq!(json!("7").int(), 0);
        assert_eq!(json!(7).text(), "");
    }
}

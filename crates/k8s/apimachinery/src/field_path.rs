//! Mutable access to paths in malformed objects. A direct write to etcd or a hand-written manifest
//! can have a number where a map belongs, and indexing that mutably would panic.

use serde_json::{Value, json};

/// The value at `path`. Non-objects along the path are replaced by empty objects.
pub fn get_or_insert<'v>(object: &'v mut Value, path: &[&str]) -> &'v mut Value {
    path.iter().fold(object, |place, name| {
        if !place.is_object() {
            *place = json!({});
        }
        &mut place[*name]
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn non_objects_on_the_path_are_replaced() {
        for before in [json!({}), json!({"a": 3}), json!({"a": {"b": []}}), json!("a")] {
            let mut object = before;
            *get_or_insert(&mut object, &["a", "b", "c"]) = json!(1);
            assert_eq!(object, json!({"a": {"b": {"c": 1}}}));
        }
    }
}

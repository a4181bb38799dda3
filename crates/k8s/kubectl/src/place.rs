//! Places in objects of any shape. Whoever writes to etcd past the API server, or a manifest by hand, may have put a
//! number where a map belongs; indexing that for writing would end the program.

use apimachinery::Value;
use serde_json::json;

/// The value at a path. What stands in the way and has no fields makes way for something that has.
pub(crate) fn at<'v>(object: &'v mut Value, path: &[&str]) -> &'v mut Value {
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
    fn what_has_no_fields_makes_way() {
        for before in [json!({}), json!({"a": 3}), json!({"a": {"b": []}}), json!("a")] {
            let mut object = before;
            *at(&mut object, &["a", "b", "c"]) = json!(1);
            assert_eq!(object, json!({"a": {"b": {"c": 1}}}));
        }
    }
}

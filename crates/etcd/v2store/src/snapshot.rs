//! The whole store as the JSON of etcd's snapshot files, and back.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::Value;

use crate::node::{Kind, Node};
use crate::path::{self, PARTS_MAX};
use crate::stats::Stats;
use crate::{Action, Event, HISTORY_EVENTS_MAX, NodeExtern, Store, json, time};

/// Go's zero time, which stands for "never".
const ZERO_TIME: &str = "0001-01-01T00:00:00Z";

/// A malformed snapshot. etcd panics in this case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CorruptSnapshot(String);

impl std::fmt::Display for CorruptSnapshot {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "recover store error: {}", self.0)
    }
}

impl std::error::Error for CorruptSnapshot {}

fn corrupt_error(reason: impl Into<String>) -> CorruptSnapshot {
    CorruptSnapshot(reason.into())
}

impl Store {
    /// Serialises the store like etcd's `Save`, without watchers.
    pub fn save(&self) -> String {
        let mut out = self.save_tree(true);
        out.push_str(&format!(",\"Stats\":{},\"CurrentVersion\":2}}", self.stats.to_json(0)));
        out
    }

    /// The part that all members have in common at the same index, for comparing them.
    pub fn replicated_json(&self) -> String {
        self.save_tree(false)
    }

    /// Restores a store written by [`Store::save`] or by etcd.
    ///
    /// # Errors
    /// When the data is malformed or has a key deeper than [`PARTS_MAX`].
    pub fn recover(state: &[u8], namespaces: &[&str]) -> Result<Store, CorruptSnapshot> {
        let state: Value =
            serde_json::from_slice(state).map_err(|e| corrupt_error(e.to_string()))?;
        let mut store = Store::new(namespaces);
        store.root = parse_node(&state["Root"], 0)?;
        if !store.root.is_dir() {
            return Err(corrupt_error("the root is no directory"));
        }
        store.current_index = parse_number(&state["CurrentIndex"])?;
        store.stats = Stats::from_json(&state["Stats"]);
        for event in parse_events(&state["WatcherHub"]["EventHistory"]["Queue"])? {
            store.history.add(event);
        }
        let ttl_keys = &mut store.ttl_keys;
        store.root.walk_post_order("/".into(), &mut |path, node| {
            if let Some(expire_ns) = node.expire_ns {
                ttl_keys.insert((expire_ns, node.created_index, path.to_owned()));
            }
        });
        Ok(store)
    }

    /// The JSON object without its stats and closing brace.
    fn save_tree(&self, ttls: bool) -> String {
        let mut out = String::from("{\"Root\":");
        push_node_json(&mut out, "/", &self.root);
        out.push_str(",\"WatcherHub\":{\"EventHistory\":{\"Queue\":{\"Events\":[");
        let size = self.history.events().len();
        for (number, event) in self.history.events().enumerate() {
            out.push_str(if number == 0 { "" } else { "," });
            event.push_json(&mut out, "", ttls);
        }
        for number in size..HISTORY_EVENTS_MAX {
            out.push_str(if number == 0 { "null" } else { ",null" });
        }
        out.push_str(&format!(
            "],\"Size\":{size},\"Front\":0,\"Back\":{},\"Capacity\":{HISTORY_EVENTS_MAX}}},\
             \"StartIndex\":{},\"LastIndex\":{}}}}},\"CurrentIndex\":{}",
            size % HISTORY_EVENTS_MAX,
            self.history.start_index(),
            self.history.last_index(),
            self.current_index,
        ));
        out
    }
}

fn push_node_json(out: &mut String, path: &str, node: &Node) {
    out.push_str("{\"Path\":");
    json::push_str(out, path);
    json::push_number(out, "CreatedIndex", node.created_index);
    json::push_number(out, "ModifiedIndex", node.modified_index);
    let expires = node.expire_ns.map_or(ZERO_TIME.into(), time::format);
    out.push_str(&format!(",\"ExpireTime\":\"{expires}\",\"Value\":"));
    json::push_str(out, node.value());
    out.push_str(",\"Children\":");
    match node.children() {
        None => out.push_str("null"),
        Some(children) => {
            out.push('{');
            for (number, (name, child)) in children.iter().enumerate() {
                out.push_str(if number == 0 { "" } else { "," });
                json::push_str(out, name);
                out.push(':');
                push_node_json(out, &path::join(path, name), child);
            }
            out.push('}');
        }
    }
    out.push('}');
}

/// Parses a subtree. Names come from the parent's map; the `Path` field is redundant.
fn parse_node(value: &Value, depth: usize) -> Result<Node, CorruptSnapshot> {
    if depth > PARTS_MAX {
        return Err(corrupt_error("the tree is too deep"));
    }
    let kind = match &value["Children"] {
        Value::Null => Kind::File(parse_string(&value["Value"])?),
        Value::Object(children) => {
            let mut nodes = BTreeMap::new();
            for (name, child) in children {
                if matches!(name.as_str(), "" | "." | "..") || name.contains('/') {
                    return Err(corrupt_error(format!("a child is named {name:?}")));
                }
                nodes.insert(name.clone(), parse_node(child, depth + 1)?);
            }
            Kind::Dir(nodes)
        }
        _ => return Err(corrupt_error("children are no object")),
    };
    Ok(Node {
        created_index: parse_number(&value["CreatedIndex"])?,
        modified_index: parse_number(&value["ModifiedIndex"])?,
        expire_ns: parse_expiration(&value["ExpireTime"])?,
        kind,
    })
}

/// The events of the ring, the oldest first.
fn parse_events(queue: &Value) -> Result<Vec<Arc<Event>>, CorruptSnapshot> {
    let Value::Array(ring) = &queue["Events"] else {
        return match queue["Events"] {
            Value::Null => Ok(Vec::new()),
            _ => Err(corrupt_error("events are no list")),
        };
    };
    let size = parse_number(&queue["Size"])?;
    let front = parse_number(&queue["Front"])?;
    let length = ring.len() as u64;
    if size > length || (size > 0 && front >= length) {
        return Err(corrupt_error("the event queue is out of bounds"));
    }
    let places = (0..size).map(|number| (front + number) % length);
    let mut events: Vec<Arc<Event>> = Vec::new();
    for place in places {
        let event = parse_event(&ring[place as usize])?;
        if events.last().is_some_and(|before| before.index() >= event.index()) {
            return Err(corrupt_error("the event queue is out of order"));
        }
        events.push(Arc::new(event));
    }
    Ok(events)
}

fn parse_event(value: &Value) -> Result<Event, CorruptSnapshot> {
    let action = value["action"].as_str().and_then(Action::from_name);
    let prev_node = match &value["prevNode"] {
        Value::Null => None,
        prev => Some(parse_node_extern(prev)?),
    };
    Ok(Event {
        action: action.ok_or_else(|| corrupt_error("an event without an action"))?,
        node: parse_node_extern(&value["node"])?,
        prev_node,
        etcd_index: 0,
        refresh: value["refresh"].as_bool().unwrap_or(false),
    })
}

/// Parses an event's node. Events in the history never list children.
fn parse_node_extern(value: &Value) -> Result<NodeExtern, CorruptSnapshot> {
    if !value.is_object() {
        return Err(corrupt_error("an event without a node"));
    }
    Ok(NodeExtern {
        key: parse_string(&value["key"])?,
        value: value["value"].as_str().map(str::to_owned),
        dir: value["dir"].as_bool().unwrap_or(false),
        expiration_ns: parse_expiration(&value["expiration"])?,
        ttl_s: value["ttl"].as_i64().unwrap_or(0),
        nodes: Vec::new(),
        modified_index: parse_number(&value["modifiedIndex"])?,
        created_index: parse_number(&value["createdIndex"])?,
    })
}

/// Parses a number. A missing one is 0, as in Go.
fn parse_number(value: &Value) -> Result<u64, CorruptSnapshot> {
    match value {
        Value::Null => Ok(0),
        value => value.as_u64().ok_or_else(|| corrupt_error(format!("no count: {value}"))),
    }
}

fn parse_string(value: &Value) -> Result<String, CorruptSnapshot> {
    match value {
        Value::Null => Ok(String::new()),
        Value::String(text) => Ok(text.clone()),
        _ => Err(corrupt_error("no string")),
    }
}

fn parse_expiration(value: &Value) -> Result<Option<i64>, CorruptSnapshot> {
    match value.as_str() {
        None if value.is_null() => Ok(None),
        Some(ZERO_TIME) => Ok(None),
        text => match text.and_then(time::parse) {
            Some(expire_ns) => Ok(Some(expire_ns)),
            None => Err(corrupt_error(format!("no time: {value}"))),
        },
    }
}

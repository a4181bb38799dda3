//! The output formats for keys (`ctlv2/command/format.go`): simple, extended and json. The JSON is
//! that of client/v2's structs, not the server's response.

use super::context::Context;
use super::keys::{Node, Reply};
use golang::json::{Object, encode_array, encode_string};

impl Context<'_> {
    /// Whether `--output` is simple.
    pub(super) fn is_simple_output(&self) -> bool {
        self.global.text("output") == "simple"
    }

    /// Prints a reply. An unknown format prints a message but does not fail.
    pub(super) fn print_reply(&self, reply: &Reply) {
        match self.global.text("output") {
            "simple" => self.print(format_simple(reply)),
            "extended" => self.print(format_extended(reply)),
            "json" => self.print(format_json(reply) + "\n"),
            other => self.print_stderr(&format!("Unsupported output format: {other}\n")),
        }
    }
}

fn prev_value(reply: &Reply) -> &str {
    reply.prev_node.as_ref().map_or("", |node| &node.value)
}

fn format_simple(reply: &Reply) -> String {
    match reply.action.as_str() {
        "delete" => format!("PrevNode.Value: {}\n", prev_value(reply)),
        _ => format!("{}\n", reply.node.value),
    }
}

fn format_extended(reply: &Reply) -> String {
    let Node { key, created_index, modified_index, ttl_s, value, .. } = &reply.node;
    let mut text = format!("Key: {key}\n");
    let prev = reply.prev_node.is_some().then(|| prev_value(reply).to_string());
    let fields = [
        ("Created-Index", Some(created_index.to_string())),
        ("Modified-Index", Some(modified_index.to_string())),
        ("PrevNode.Value", prev),
        ("TTL", Some(ttl_s.to_string())),
        ("Index", Some(reply.index.to_string())),
    ];
    for (name, value) in fields {
        if let Some(value) = value {
            text.extend([name, ": ", &value, "\n"]);
        }
    }
    if reply.action != "delete" {
        text.extend(["\n", value, "\n"]);
    }
    text
}

fn format_json(reply: &Reply) -> String {
    Object::new()
        .string("action", &reply.action)
        .raw("node", node_to_json(&reply.node))
        .raw("prevNode", reply.prev_node.as_ref().map_or("null".to_string(), node_to_json))
        .finish()
}

fn node_to_json(shown: &Node) -> String {
    let nodes =
        shown.nodes.as_ref().map(|nodes| encode_array(nodes.iter().map(node_to_json).collect()));
    Object::new()
        .raw("key", encode_string(&shown.key))
        .bool_omit_empty("dir", shown.dir)
        .raw("value", encode_string(&shown.value))
        .raw("nodes", nodes.as_deref().unwrap_or("null"))
        .raw("createdIndex", shown.created_index)
        .raw("modifiedIndex", shown.modified_index)
        .string_omit_empty("expiration", &shown.expiration)
        .number_omit_empty("ttl", shown.ttl_s)
        .finish()
}

//! Flags as pflag lists them in a command's help (`FlagSet.FlagUsages`).

use std::fmt::Write;

use crate::pflag::{Flag, Kind};
use golang::quote::quote;

/// A line for each, in columns.
pub fn format_flag_usages(list: &[&Flag]) -> String {
    let left = |flag: &&Flag| {
        let short = flag.spec.shorthand.map_or("    ".to_string(), |short| format!("-{short}, "));
        let kind = match flag.spec.kind {
            Kind::Bool => "",
            Kind::Text => "string",
            Kind::Slice => "strings",
            Kind::Array => "stringArray",
            Kind::Int => "int",
            Kind::Uint => "uint",
            Kind::Duration => "duration",
        };
        let kind = flag.spec.value_name.unwrap_or(kind);
        let gap = if kind.is_empty() { "" } else { " " };
        format!("  {short}--{}{gap}{kind}", flag.spec.name)
    };
    let lefts: Vec<String> = list.iter().map(left).collect();
    let width = lefts.iter().map(String::len).max().unwrap_or(0);
    let mut text = String::new();
    for (left, flag) in lefts.iter().zip(list) {
        let spec = flag.spec;
        let default = match (spec.kind, spec.default) {
            (_, "" | "0" | "false") => String::new(),
            (Kind::Text, default) => format!(" (default {})", quote(default.as_bytes())),
            (Kind::Slice, default) => format!(" (default [{default}])"),
            (_, default) => format!(" (default {default})"),
        };
        let usage = spec.usage.replace('\n', &format!("\n{}", " ".repeat(width + 3)));
        writeln!(text, "{left:width$}   {usage}{default}").expect("a String takes every write");
    }
    text
}

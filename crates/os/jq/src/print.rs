//! Prints values in jq's layout.

use std::rc::Rc;

use jaq_json::Val;

use crate::Options;

pub(crate) fn print(out: &mut Vec<u8>, value: &Val, options: &Options) {
    let raw = options.raw || options.join;
    match value {
        Val::TStr(text) if raw => out.extend_from_slice(String::from_utf8_lossy(text).as_bytes()),
        value => {
            let text =
                if options.sort_keys { sort_keys(value).to_string() } else { value.to_string() };
            let unit = match (options.tab, options.indent) {
                (true, _) => "\t".to_string(),
                (_, Some(width)) => " ".repeat(usize::from(width)),
                _ => "  ".into(),
            };
            let is_compact = options.compact || unit.is_empty();
            let text = if is_compact { text } else { indent(&text, &unit) };
            let text = if options.ascii { escape_non_ascii(&text) } else { text };
            out.extend_from_slice(text.as_bytes());
        }
    }
    if !options.join {
        out.push(b'\n');
    }
}

/// The value with the keys of all objects in it in order.
fn sort_keys(value: &Val) -> Val {
    match value {
        Val::Arr(items) => Val::Arr(Rc::new(items.iter().map(sort_keys).collect())),
        Val::Obj(map) => {
            let mut pairs: Vec<_> = map.iter().map(|(k, v)| (k.clone(), sort_keys(v))).collect();
            pairs.sort_by(|(a, _), (b, _)| a.cmp(b));
            Val::obj(pairs.into_iter().collect())
        }
        value => value.clone(),
    }
}

/// JSON in which everything is ASCII.
fn escape_non_ascii(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars() {
        if c.is_ascii() {
            out.push(c);
        } else {
            let units = c.encode_utf16(&mut [0; 2]).to_vec();
            out.extend(units.into_iter().map(|unit| format!("\\u{unit:04x}")));
        }
    }
    out
}

/// Pretty-prints compact JSON as jq does, indenting each level by `unit`.
fn indent(compact: &str, unit: &str) -> String {
    let mut out = String::new();
    let mut level = 0usize;
    let mut quoted = false;
    let mut escaped = false;
    let mut chars = compact.chars().peekable();
    while let Some(c) = chars.next() {
        if quoted {
            out.push(c);
            quoted = c != '"' || escaped;
            escaped = c == '\\' && !escaped;
            continue;
        }
        let line = |out: &mut String, level: usize| {
            out.push('\n');
            out.extend(std::iter::repeat_n(unit, level));
        };
        match c {
            '[' | '{' => {
                out.push(c);
                if let Some(close) = chars.next_if(|next| "]}".contains(*next)) {
                    out.push(close);
                } else {
                    level += 1;
                    line(&mut out, level);
                }
            }
            ']' | '}' => {
                level = level.saturating_sub(1);
                line(&mut out, level);
                out.push(c);
            }
            ',' => {
                out.push(c);
                line(&mut out, level);
            }
            ':' => out.push_str(": "),
            c => {
                quoted = c == '"';
                out.push(c);
            }
        }
    }
    out
}

//! Evaluates `received` and `etcdctl`, which count the requests and commands that meet conditions.
//!
//! A reason describes the learner's last attempt and never the conditions, which are the answer.

use host_query::{ClientEvent, ClientEventKind, Value};
use primitives::{Sentence, fill};

use crate::Facts;
use crate::eval::count_value;
use crate::reasons::abbreviate;
use crate::terms::{Call, Function};

/// Longer signs come first, because they contain the shorter ones.
const SIGNS: [&str; 8] = ["!=", "!~", "<=", ">=", "=", "~", "<", ">"];
/// Requests that etcdctl sends in addition to those of its command.
const INCIDENTAL: [&str; 2] = ["Authenticate", "LeaseKeepAlive"];
const ATTEMPT_CHARS_MAX: usize = 200;
const MASK: &str = "***";

/// One condition, such as `key=/a`, `limit>=2` or `!prev_kv`.
pub(crate) struct Condition<'c> {
    field: &'c str,
    /// Empty for a bare name, and `!` for a negated one.
    sign: &'c str,
    operand: &'c str,
}

impl<'c> Condition<'c> {
    pub(crate) fn parse(text: &'c str) -> Option<Condition<'c>> {
        let is_name = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
        let negated = text.strip_prefix('!');
        let text = negated.unwrap_or(text);
        let (field, rest) = text.split_at(text.find(|c| !is_name(c)).unwrap_or(text.len()));
        let (sign, operand) = match (negated, rest) {
            (Some(_), "") => ("!", ""),
            (Some(_), _) => return None,
            (None, "") => ("", ""),
            (None, _) => SIGNS.iter().find_map(|it| Some((*it, rest.strip_prefix(it)?)))?,
        };
        let is_valid = !sign.starts_with(['<', '>']) || operand.parse::<i64>().is_ok();
        (is_valid && !field.is_empty()).then_some(Condition { field, sign, operand })
    }

    fn holds(&self, event: &ClientEvent) -> bool {
        let operand = self.operand;
        let matches = |value: &str| {
            let order = value.parse::<i64>().ok().zip(operand.parse::<i64>().ok());
            match self.sign {
                "" | "!" => value != "false",
                "=" | "!=" => operand.split('|').any(|choice| choice == value),
                "~" | "!~" => operand.split('|').any(|choice| value.contains(choice)),
                "<" => order.is_some_and(|(own, limit)| own < limit),
                "<=" => order.is_some_and(|(own, limit)| own <= limit),
                ">" => order.is_some_and(|(own, limit)| own > limit),
                _ => order.is_some_and(|(own, limit)| own >= limit),
            }
        };
        values(event, self.field).any(matches) != self.sign.starts_with('!')
    }
}

fn values<'e>(event: &'e ClientEvent, field: &'e str) -> impl Iterator<Item = &'e str> {
    let all = event.fields.iter().chain(&event.context);
    all.filter(move |(name, _)| name == field).map(|(_, value)| value.as_str())
}

impl Call {
    pub(crate) fn is_about_clients(&self) -> bool {
        matches!(self.function, Function::Received | Function::Etcdctl)
    }

    /// All requests or all commands, as the function says.
    fn events<'f>(&self, facts: &Facts<'f>) -> impl DoubleEndedIterator<Item = &'f ClientEvent> {
        let is_request = self.function == Function::Received;
        let kind = if is_request { ClientEventKind::Request } else { ClientEventKind::Command };
        facts.situation.client_events.iter().filter(move |event| event.kind == kind)
    }

    fn names(&self, event: &ClientEvent) -> bool {
        self.arg(0).split('|').any(|name| name == "*" || name == event.name)
    }

    /// A failure counts only for a check that asks for one.
    fn matching_events<'f>(&self, facts: &Facts<'f>) -> Vec<&'f ClientEvent> {
        let conditions =
            Vec::from_iter(self.args[1..].iter().filter_map(|it| Condition::parse(it)));
        let wants_error = conditions.iter().any(|it| it.field == "error");
        let matches = |event: &&ClientEvent| {
            self.names(event)
                && (wants_error || values(event, "error").next().is_none())
                && conditions.iter().all(|condition| condition.holds(event))
        };
        self.events(facts).filter(matches).collect()
    }

    pub(crate) fn evaluate_clients(&self, facts: &Facts<'_>) -> Value {
        let found = self.matching_events(facts);
        let time = |event: &&ClientEvent| count_value(event.time_us);
        match self.field {
            "first" => found.first().map_or(Value::None, time),
            "last" => found.last().map_or(Value::None, time),
            "stdout" => {
                let stdout = found.last().and_then(|event| values(event, "stdout").next());
                stdout.map_or(Value::None, |text| Value::Text(text.into()))
            }
            _ => count_value(found.len()),
        }
    }

    /// Why nothing matches. `None` if something does.
    pub(crate) fn no_event_reason(&self, facts: &Facts<'_>) -> Option<Sentence> {
        if !self.matching_events(facts).is_empty() {
            return None;
        }
        let is_request = self.function == Function::Received;
        let is_own = |event: &&ClientEvent| !INCIDENTAL.contains(&event.name.as_str());
        let named = self.events(facts).rfind(|event| self.names(event));
        let Some(last) = named.or_else(|| self.events(facts).rfind(is_own)) else {
            return Some(if is_request {
                fill("etcd has received no request yet", &[])
            } else {
                fill("no valid etcdctl command has run yet", &[])
            });
        };

        let attempt = self.describe(last);
        let has_failed = last.name == "Txn" && values(last, "response.succeeded").next().is_none();
        Some(match (is_request, values(last, "error").next()) {
            (true, None) if has_failed => {
                fill("etcd received {0}, and its comparison was false", &[&attempt])
            }
            (true, Some("")) => fill("etcd has not answered {0} yet", &[&attempt]),
            (true, Some(error)) => fill("etcd refused {0}: {1}", &[&attempt, &error]),
            // A request of another method may well be a right step towards another goal.
            (true, None) if named.is_none() => {
                fill("etcd received {0}, but not yet the request for this goal", &[&attempt])
            }
            (true, None) => {
                fill("etcd received {0}, which is not what the task asks for", &[&attempt])
            }
            (false, Some(status)) => fill("{0} failed with exit status {1}", &[&attempt, &status]),
            (false, None) => fill("you ran {0}, which is not what the task asks for", &[&attempt]),
        })
    }

    /// The reason for a negated call that matches.
    pub(crate) fn forbidden_event_reason(&self, facts: &Facts<'_>) -> Option<Sentence> {
        let attempt = self.describe(self.matching_events(facts).last()?);
        Some(if self.function == Function::Received {
            fill("etcd received {0}, which the task does not allow", &[&attempt])
        } else {
            fill("you ran {0}, which the task does not allow", &[&attempt])
        })
    }

    /// The endpoint is left out unless it matters to the check.
    fn describe(&self, event: &ClientEvent) -> String {
        describe(event, self.args[1..].iter().any(|it| it.starts_with("endpoint")))
    }
}

/// One line with passwords masked: `Put (key: a, value: 1)` or `etcdctl put a 1 --prev-kv`.
fn describe(event: &ClientEvent, has_endpoint: bool) -> String {
    let is_login = |name: &str| name.starts_with("user") || event.name == "user add";
    let shown = |name: &str, value: &str| match value.split_once(':') {
        _ if name.to_ascii_lowercase().contains("password") && value != "true" => MASK.into(),
        Some((user, _)) if is_login(name) => format!("{user}:{MASK}"),
        _ if value.is_empty() => "\"\"".into(),
        _ => value.to_string(),
    };
    let fields = event.fields.iter();

    let text = if event.kind == ClientEventKind::Request {
        let is_shown = |name: &str| name == "user" || (name == "endpoint" && has_endpoint);
        let fields = fields.chain(event.context.iter().filter(|(name, _)| is_shown(name)));
        let parts = fields.map(|(name, value)| format!("{name}: {}", shown(name, value)));
        format!("{} ({})", event.name, Vec::from_iter(parts).join(", ")).replace(" ()", "")
    } else {
        let word = |(name, value): &(String, String)| match (name.as_str(), shown(name, value)) {
            ("arg", value) => format!(" {value}"),
            (_, value) if value == "true" => format!(" --{name}"),
            (_, value) => format!(" --{name}={value}"),
        };
        let tool = values(event, "tool").next().unwrap_or_default();
        format!("{tool} {}{}", event.name, String::from_iter(fields.map(word)))
    };
    abbreviate(&text, ATTEMPT_CHARS_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conditions_compare_any_value_of_a_field() {
        let fields =
            [("key", "/a/b"), ("limit", "2"), ("role", "x"), ("role", "y"), ("on", "false")];
        let event = ClientEvent {
            time_us: 0,
            kind: ClientEventKind::Request,
            name: "Range".into(),
            fields: fields.map(|(name, value)| (name.into(), value.into())).into(),
            context: Vec::new(),
        };
        let holding = "key key=/a/b key=/c|/a/b key~a/ key!~c limit>=2 limit<3 role=y role!=z !on !rev rev!=1";
        let failing = "rev key=/a key!=/a/b key!~b limit>2 limit<=1 key>0 role!=x on !key rev<1";
        for (conditions, expected) in [(holding, true), (failing, false)] {
            for text in conditions.split(' ') {
                assert_eq!(Condition::parse(text).unwrap().holds(&event), expected, "{text}");
            }
        }
        for text in ["", "=a", "!key=a", "key a", "limit>x"] {
            assert!(Condition::parse(text).is_none(), "{text}");
        }
    }
}

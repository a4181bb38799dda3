//! Evaluates `received` and `etcdctl`, which count the requests and commands that meet conditions.
//!
//! A reason is about the learner's closest attempt, and names one difference (`differences`).

use host_query::{ClientEvent, ClientEventKind, ClientTally, Value};
use primitives::{Micros, Sentence, fill};

use crate::Facts;
use crate::attempt::describe_failure;
use crate::differences::{self, subcommand};
use crate::eval::count_value;
use crate::output::{error_line, last_line};
use crate::reasons::Reason;
use crate::terms::{Call, Function};

/// Longer signs come first, because they contain the shorter ones.
const SIGNS: [&str; 8] = ["!=", "!~", "<=", ">=", "=", "~", "<", ">"];

/// One condition, such as `key=/a`, `limit>=2` or `!prev_kv`.
#[derive(Clone, Copy)]
pub(crate) struct Condition<'c> {
    pub(crate) field: &'c str,
    /// Empty for a bare name, and `!` for a negated one.
    pub(crate) sign: &'c str,
    pub(crate) operand: &'c str,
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

pub(crate) fn values<'e>(event: &'e ClientEvent, field: &'e str) -> impl Iterator<Item = &'e str> {
    let all = event.fields.iter().chain(&event.context);
    all.filter(move |(name, _)| name == field).map(|(_, value)| value.as_str())
}

impl Call {
    pub(crate) fn is_about_clients(&self) -> bool {
        matches!(self.function, Function::Received | Function::Etcdctl)
    }

    fn event_kind(&self) -> ClientEventKind {
        let is_request = self.function == Function::Received;
        if is_request { ClientEventKind::Request } else { ClientEventKind::Command }
    }

    /// The latest requests or commands, as the function says.
    fn events<'f>(&self, facts: &Facts<'f>) -> impl DoubleEndedIterator<Item = &'f ClientEvent> {
        let kind = self.event_kind();
        facts.client_events().iter().filter(move |event| event.kind == kind)
    }

    fn names(&self, event: &ClientEvent) -> bool {
        self.arg(0).split('|').any(|name| name == "*" || name == event.name)
    }

    fn conditions(&self) -> Vec<Condition<'_>> {
        self.args[1..].iter().filter_map(|it| Condition::parse(it)).collect()
    }

    /// A failure counts only for a check that asks for one.
    pub(crate) fn matches_event(&self, event: &ClientEvent) -> bool {
        let conditions = self.conditions();
        let wants_error = conditions.iter().any(|it| it.field == "error");
        event.kind == self.event_kind()
            && self.names(event)
            && (wants_error || values(event, "error").next().is_none())
            && conditions.iter().all(|condition| condition.holds(event))
    }

    /// One for each machine that has a match.
    fn tallies<'f>(&self, facts: &Facts<'f>) -> impl Iterator<Item = &'f ClientTally> {
        let term = self.remote_source();
        let since_us = facts.since_us;
        let all = facts.situation.client_tallies.iter();
        all.filter(move |tally| tally.term == term && tally.last.time_us >= since_us)
    }

    fn last_match<'f>(&self, facts: &Facts<'f>) -> Option<&'f ClientEvent> {
        self.tallies(facts).map(|tally| &tally.last).max_by_key(|event| event.time_us)
    }

    pub(crate) fn last_match_us(&self, facts: &Facts<'_>) -> Micros {
        self.last_match(facts).map_or(0, |event| event.time_us)
    }

    pub(crate) fn evaluate_clients(&self, facts: &Facts<'_>) -> Value {
        let last = self.last_match(facts);
        match self.field {
            "first" => {
                self.tallies(facts).map(|it| it.first_us).min().map_or(Value::None, count_value)
            }
            "last" => last.map_or(Value::None, |event| count_value(event.time_us)),
            "stdout" => {
                let stdout = last.and_then(|event| values(event, "stdout").next());
                stdout.map_or(Value::None, |text| Value::Text(text.into()))
            }
            _ => count_value(self.tallies(facts).map(|it| it.count).sum::<u64>()),
        }
    }

    /// Why nothing matches. `None` if something does.
    pub(crate) fn no_event_reason(&self, facts: &Facts<'_>) -> Option<Reason> {
        if self.last_match(facts).is_some() {
            return None;
        }

        // An attempt that serves another goal, or has no request at all, is no attempt at this one.
        let attempt = facts.of_attempt();
        let has_tried = self.events(&attempt).any(|event| self.names(event))
            || !(facts.has_progressed || attempt.client_events().is_empty());
        let facts = if has_tried { &attempt } else { facts };

        let reason = self.describe_closest(facts, facts.client_events());
        Some(reason.unwrap_or_else(|| self.other_command_reason(facts)))
    }

    /// How the closest of these events differs from the call. `None` if none has its name, or if one
    /// matches.
    pub(crate) fn describe_closest(
        &self,
        facts: &Facts<'_>,
        events: &[ClientEvent],
    ) -> Option<Reason> {
        if events.iter().any(|event| self.matches_event(event)) {
            return None;
        }

        // One command may send several requests, of which the closest is the attempt.
        let since_us = last_command(events).map_or(0, |it| it.time_us);
        let conditions = self.conditions();
        let closeness = |event: &&ClientEvent| {
            let met = conditions.iter().filter(|it| it.holds(event)).count();
            (event.time_us.min(since_us), met)
        };
        let named = events.iter().filter(|it| it.kind == self.event_kind() && self.names(it));
        let attempt = named.max_by_key(closeness)?;

        let unmet = conditions.iter().find(|it| it.field != "error" && !it.holds(attempt));
        let is_about_result = |it: &&Condition<'_>| {
            it.field.starts_with("response.") || ["stdout", "running"].contains(&it.field)
        };
        let failure = failure_reason(facts, attempt);
        let reason = match (unmet.filter(|it| !is_about_result(it)), failure, unmet) {
            (Some(unmet), ..) | (None, None, Some(unmet)) => differences::describe(attempt, unmet),
            (None, Some(failure), _) => Reason::near_miss(failure),
            (None, None, None) => {
                fill("{0} did not fail as the task expects", &[&subcommand(attempt)]).into()
            }
        };
        Some(reason.about(facts.origin_at(attempt.time_us)))
    }

    /// The reason if the learner has not used the call's method or subcommand.
    fn other_command_reason(&self, facts: &Facts<'_>) -> Reason {
        let Some(event) =
            last_command(facts.client_events()).or_else(|| self.events(facts).next_back())
        else {
            let failure = facts.results().last().and_then(|it| describe_failure(facts, it));
            return failure.map(Reason::from).unwrap_or_else(|| {
                Reason::vague(if self.function == Function::Received {
                    fill("etcd has received no request yet", &[])
                } else {
                    fill("no valid etcdctl command has run yet", &[])
                })
            });
        };
        let other =
            || fill("this goal needs another command or flag than your {0}", &[&subcommand(event)]);
        let sentence = failure_reason(facts, event).unwrap_or_else(other);
        Reason::from(sentence).about(facts.origin_at(event.time_us))
    }

    /// The reason for a negated call that matches.
    pub(crate) fn forbidden_event_reason(&self, facts: &Facts<'_>) -> Option<Reason> {
        let event = self.last_match(facts)?;
        let sentence = fill("you used {0}, which the task does not allow", &[&subcommand(event)]);
        Some(Reason::from(sentence).about(facts.origin_at(event.time_us)))
    }
}

fn last_command(events: &[ClientEvent]) -> Option<&ClientEvent> {
    events.iter().rfind(|it| it.kind == ClientEventKind::Command)
}

/// `None` unless the request or command has failed.
pub(crate) fn failure_reason(facts: &Facts<'_>, event: &ClientEvent) -> Option<Sentence> {
    let attempt = subcommand(event);
    let error = values(event, "error").next()?;
    if event.kind == ClientEventKind::Request {
        return Some(match error {
            "" => fill("etcd has not answered {0} yet", &[&attempt]),
            _ => fill("etcd refused {0}: {1}", &[&attempt, &error]),
        });
    }

    let later = facts.client_events().iter().filter(|it| it.time_us > event.time_us);
    let request = later.take_while(|it| it.kind == ClientEventKind::Request).last();
    let refusal = request.filter(|it| values(it, "error").any(|error| !error.is_empty()));
    refusal.and_then(|it| failure_reason(facts, it)).or_else(|| {
        // `cluster-health` reports its failure on standard output.
        let mut outputs = values(event, "stderr").chain(values(event, "stdout"));
        let message = outputs.find_map(|it| error_line(it).or_else(|| last_line(it)))?;
        Some(fill("{0} failed with exit status {1}: {2}", &[&attempt, &error, &message]))
    })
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

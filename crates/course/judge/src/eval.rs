//! Evaluates a check against the facts, with a reason if it is not met.

use host_query::{CheckContext, MemberFacts, ReasonKind, ReasonOrigin, RemoteTerm, Value};
use primitives::{Role, Status};
use primitives::{Sentence, fill};
use store_report::{KeyQuery, KeyQueryRange, KeyReply, NodeView, PairView, PairsView};

use crate::differences::explain_other_write;
use crate::reasons::Reason;
use crate::terms::{Call, Function, Term};
use crate::traffic::Traffic;
use crate::{Facts, format_value, given, range, reasons};

/// A predicate.
pub(crate) enum Check {
    All(Vec<Check>),
    Any(Vec<Check>),
    Not(Box<Check>),
    Truthy(Term),
    Compare(Term, Op, Term),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Op {
    Equal,
    NotEqual,
    Less,
    AtMost,
    Greater,
    AtLeast,
    Contains,
    Matches,
}

/// The reason given when the stored state is unknown.
const NO_RUNNING_MEMBER: &str = reasons::texts("no member of the cluster runs");

impl Check {
    pub(crate) fn visit_calls(&self, visit: &mut dyn FnMut(&Call)) {
        match self {
            Check::All(checks) | Check::Any(checks) => {
                checks.iter().for_each(|check| check.visit_calls(visit));
            }
            Check::Not(check) => check.visit_calls(visit),
            Check::Truthy(term) => term.call().into_iter().for_each(visit),
            Check::Compare(left, _, right) => {
                left.call().into_iter().chain(right.call()).for_each(visit);
            }
        }
    }

    /// Adds the `received` terms without which it cannot hold.
    pub(crate) fn find_demanded_requests<'c>(&'c self, found: &mut Vec<&'c Call>) {
        match self {
            Check::All(checks) => checks.iter().for_each(|it| it.find_demanded_requests(found)),
            Check::Truthy(Term::Call(call)) if call.function == Function::Received => {
                found.push(call)
            }
            _ => {}
        }
    }

    /// `Ok` if the check is met, otherwise the reason.
    pub(crate) fn evaluate(&self, facts: &Facts<'_>) -> Result<(), Reason> {
        // The innermost check that fails decides which attempt the reason describes.
        self.find_reason(facts).map_err(|reason| match reason.origin {
            None if facts.goal.is_some() => reason.about(self.origin(facts)),
            _ => reason,
        })
    }

    fn find_reason(&self, facts: &Facts<'_>) -> Result<(), Reason> {
        match self {
            Check::All(checks) => checks.iter().try_for_each(|check| check.evaluate(facts)),
            Check::Any(checks) => {
                let mut reasons = Vec::new();
                for check in checks {
                    match check.evaluate(facts) {
                        Ok(()) => return Ok(()),
                        Err(reason) => reasons.push(reason),
                    }
                }
                reasons.dedup();

                // Such alternatives are forms of one request or answer, and each describes the same attempt.
                let mut is_one_attempt = false;
                self.visit_calls(&mut |call| {
                    is_one_attempt |= call.is_about_clients() || call.function == Function::Given;
                });
                if is_one_attempt {
                    reasons.sort_by_key(|reason| {
                        let is_earlier = reason.origin == Some(ReasonOrigin::EarlierAttempt);
                        (is_earlier, reason.kind != Some(ReasonKind::NearMiss))
                    });
                    reasons.truncate(1);
                }
                Err(reasons
                    .into_iter()
                    .rev()
                    .reduce(|rest, it| reasons::join(it.sentence, rest.sentence).into())
                    .unwrap_or_default())
            }
            // If a check cannot be evaluated, neither it nor its negation holds.
            Check::Not(check) if check.is_known(facts) => match check.evaluate(facts) {
                Err(_) => Ok(()),
                Ok(()) => Err(check.unwanted_reason(facts)?),
            },
            Check::Not(..) => Err(Sentence::from(NO_RUNNING_MEMBER).into()),
            Check::Truthy(term) => {
                let value = term.evaluate(facts)?;
                if is_truthy(&value) {
                    return Ok(());
                }
                Err(term
                    .no_event_reason(facts)
                    .unwrap_or_else(|| reasons::unmet_reason(term, &value)))
            }
            Check::Compare(left, op, right) => {
                compare(facts, left, *op, right).map_err(|reason| match left {
                    // That explains more than one member's state.
                    Term::Call(call)
                        if call.function == Function::Member
                            && facts.situation.looked.is_none()
                            && !is_manual(facts.situation) =>
                    {
                        Sentence::from(NO_RUNNING_MEMBER).into()
                    }
                    _ => reason,
                })
            }
        }
    }

    /// The reason for a check that holds, but is negated.
    fn unwanted_reason(&self, facts: &Facts<'_>) -> Result<Reason, Sentence> {
        Ok(match self {
            Check::All(checks) | Check::Any(checks) => {
                let holding = checks.iter().rfind(|check| check.evaluate(facts).is_ok());
                return holding.map_or(Ok(Reason::default()), |it| it.unwanted_reason(facts));
            }
            Check::Not(check) => check.evaluate(facts).err().unwrap_or_default(),
            Check::Truthy(term) => match term.client_call() {
                Some(call) => call.forbidden_event_reason(facts).unwrap_or_default(),
                None => reasons::still_true_reason(term, &term.evaluate(facts)?).into(),
            },
            Check::Compare(left, op, right) => {
                let value = left.evaluate(facts)?;
                let other = right.evaluate(facts)?;
                reasons::still_holds_reason(left, &value, *op, &other).into()
            }
        })
    }

    fn is_known(&self, facts: &Facts<'_>) -> bool {
        match self {
            Check::All(checks) | Check::Any(checks) => checks.iter().all(|c| c.is_known(facts)),
            Check::Not(check) => check.is_known(facts),
            Check::Truthy(term) => term.evaluate(facts).is_ok(),
            Check::Compare(left, _, right) => {
                left.evaluate(facts).is_ok() && right.evaluate(facts).is_ok()
            }
        }
    }

    /// The value of a single term, or the truth value of any other check.
    pub(crate) fn value(&self, facts: &Facts<'_>) -> Value {
        match self {
            Check::Truthy(term) => term.evaluate(facts).unwrap_or_default(),
            check => Value::Flag(check.evaluate(facts).is_ok()),
        }
    }
}

/// Outside manual mode, the board has only the term `leaders()`.
fn is_manual(situation: &CheckContext) -> bool {
    situation.board.len() > 1
}

pub(crate) fn is_truthy(value: &Value) -> bool {
    match value {
        Value::None => false,
        Value::Flag(flag) => *flag,
        Value::Number(number) => *number != 0,
        Value::Text(_) => true,
        Value::List(items) => !items.is_empty(),
    }
}

fn compare(facts: &Facts<'_>, left: &Term, op: Op, right: &Term) -> Result<(), Reason> {
    let value = left.evaluate(facts)?;
    let other = right.evaluate(facts)?;
    let is_met = |value: &Value| match right {
        Term::Pattern(pattern) => {
            *value != Value::None && pattern.regex.is_match(&format_value(value))
        }
        _ => compare_values(value, op, &other),
    };
    if left.is_given() {
        let answer = Some(format_value(&other)).filter(|_| op == Op::Equal || op == Op::Contains);
        return given::check(facts, &is_met, answer.as_deref());
    }
    if is_met(&value) {
        return Ok(());
    }

    if let Some(reason) = left.no_event_reason(facts).or_else(|| right.no_event_reason(facts)) {
        return Err(reason);
    }
    Err(match (left.client_call().map(|call| call.field), op) {
        (Some("first" | "last"), _) => {
            Reason::near_miss(fill("the steps did not happen in the required order", &[]))
        }
        (_, Op::Matches) => reasons::no_match_reason(left, &value),
        _ => {
            let reason = reasons::comparison_reason(left, &value, op, &other);
            let is_key = |it: &&Call| {
                matches!(it.function, Function::Key | Function::Node) && it.field.is_empty()
            };
            match left.call().filter(is_key) {
                Some(call) => explain_other_write(&facts.of_attempt(), call.arg(0), reason),
                None => reason.into(),
            }
        }
    })
}

pub(crate) fn compare_values(value: &Value, op: Op, other: &Value) -> bool {
    let order = match (as_number(value), as_number(other)) {
        (Some(a), Some(b)) => Some(a.cmp(&b)),
        _ => None,
    };
    let equal = match (value, other) {
        // Two missing values are not equal.
        (Value::None, _) | (_, Value::None) => false,
        (a, b) => format_value(a) == format_value(b),
    };
    match op {
        Op::Equal => equal,
        Op::NotEqual => !equal && *value != Value::None,
        Op::Less => order.is_some_and(|order| order.is_lt()),
        Op::AtMost => order.is_some_and(|order| order.is_le()),
        Op::Greater => order.is_some_and(|order| order.is_gt()),
        Op::AtLeast => order.is_some_and(|order| order.is_ge()),
        Op::Contains | Op::Matches => match value {
            Value::List(items) => items.contains(&format_value(other)),
            Value::Text(text) => text.contains(&format_value(other)),
            _ => false,
        },
    }
}

fn as_number(value: &Value) -> Option<i64> {
    match value {
        Value::Number(number) => Some(*number),
        Value::Text(text) => text.trim().parse().ok(),
        _ => None,
    }
}

impl Term {
    fn call(&self) -> Option<&Call> {
        match self {
            Term::Call(call) => Some(call),
            Term::Linear { term, .. } => term.call(),
            Term::Value(_) | Term::Pattern(_) => None,
        }
    }

    fn client_call(&self) -> Option<&Call> {
        self.call().filter(|call| call.is_about_clients())
    }

    /// If the term is about requests or commands and none matches, the reason.
    fn no_event_reason(&self, facts: &Facts<'_>) -> Option<Reason> {
        self.client_call()?.no_event_reason(facts)
    }

    fn is_given(&self) -> bool {
        matches!(self, Term::Call(call) if call.function == Function::Given)
    }

    /// The term's current value, or the reason why it is unknown.
    fn evaluate(&self, facts: &Facts<'_>) -> Result<Value, Sentence> {
        match self {
            Term::Value(value) => Ok(value.clone()),
            Term::Pattern(pattern) => Ok(Value::Text(pattern.source.clone())),
            Term::Call(call) => call.evaluate(facts),
            Term::Linear { term, factor, offset } => {
                let apply =
                    |n: i64| Value::Number(n.saturating_mul(*factor).saturating_add(*offset));
                Ok(as_number(&term.evaluate(facts)?).map_or(Value::None, apply))
            }
        }
    }
}

impl Call {
    fn key_range(&self) -> Option<KeyQueryRange> {
        match self.function {
            Function::Key
            | Function::Absent
            | Function::ModRev
            | Function::CreateRev
            | Function::Ver
            | Function::Lease
            | Function::Object
            | Function::Ttl => Some(range::single_key(self.arg(0))),
            Function::Count => Some(range::count_prefix(self.arg(0))),
            Function::Values | Function::Objects => {
                Some(KeyQueryRange { keys_only: false, ..range::list_prefix(self.arg(0)) })
            }
            Function::Traffic if self.field == "lost" => Some(range::list_prefix(self.arg(0))),
            _ => None,
        }
    }

    /// The call as another machine evaluates it, if it names one.
    pub(crate) fn remote_term(&self) -> Option<RemoteTerm> {
        (!self.machine.is_empty()).then(|| RemoteTerm {
            machine: self.machine.clone(),
            term: self.remote_source(),
            value: Value::None,
        })
    }

    /// Adds the cluster state that this call needs to `look`.
    pub(crate) fn extend_query(&self, look: &mut KeyQuery) {
        if let Some(range) = self.key_range()
            && !look.ranges.contains(&range)
        {
            look.ranges.push(range);
        }
        match self.function {
            Function::Leases | Function::Ttl => look.leases = true,
            Function::Auth
            | Function::User
            | Function::Role
            | Function::May
            | Function::MayAll
            | Function::MayOnly => {
                look.auth = true;
            }
            Function::Node
            | Function::Nodes
            | Function::V2User
            | Function::V2Role
            | Function::V2Auth => look.v2 = true,
            _ => {}
        }
    }

    /// `None` if the function needs a machine or a member's store.
    pub(crate) fn evaluate_cluster(&self, situation: &CheckContext) -> Option<Value> {
        Some(match self.function {
            Function::Leader if situation.leader.is_empty() => Value::None,
            Function::Leader => Value::Text(situation.leader.clone()),
            Function::Term => {
                count_value(situation.members.iter().map(|m| m.term).max().unwrap_or(0))
            }
            Function::Healthy => {
                count_value(situation.members.iter().filter(|m| m.has_leader).count())
            }
            Function::Quorum => Value::Flag(!situation.leader.is_empty()),
            Function::Cut => {
                let cut = (self.arg(0).to_string(), self.arg(1).to_string());
                Value::Flag(situation.cuts.contains(&cut))
            }
            Function::Seconds => {
                count_value(situation.time_us.saturating_sub(situation.began_us) / 1_000_000)
            }
            Function::Saved => {
                let saved = situation.saved.iter().find(|(name, _)| name == self.arg(0));
                saved.map(|(_, value)| value.clone()).unwrap_or_default()
            }
            Function::Violated
            | Function::Leaders
            | Function::Stored
            | Function::Request
            | Function::Log
            | Function::Entry
            | Function::CanWin
            | Function::InFlight => {
                let term = format!("{}({})", self.function.name(), self.args.join(","));
                let found = situation.board.iter().find(|(known, _)| *known == term);
                let missing =
                    if self.function == Function::Entry { Value::Number(0) } else { Value::None };
                found.map_or(missing, |(_, value)| value.clone())
            }
            Function::Committed => {
                count_value(situation.members.iter().map(|m| m.commit).max().unwrap_or(0))
            }
            Function::Lag => self.apply_lag(situation),
            // A puzzle's checks read no member's store.
            Function::Member if situation.looked.is_none() && is_manual(situation) => {
                let known = situation.members.iter().find(|it| it.name == self.arg(0));
                known.map_or(Value::None, |it| self.describe_member(situation, it.id, &[]))
            }
            _ => return None,
        })
    }

    fn evaluate(&self, facts: &Facts<'_>) -> Result<Value, Sentence> {
        let situation = facts.situation;
        if let Some(value) = self.evaluate_cluster(situation) {
            return Ok(value);
        }
        Ok(match self.function {
            Function::Received | Function::Etcdctl => self.evaluate_clients(facts),
            // It has no single value; `compare` tries each answer.
            Function::Given => Value::None,
            Function::Traffic if self.field != "lost" => {
                Traffic::read(facts).field_value(self.field)
            }
            Function::Env
            | Function::Answer
            | Function::File
            | Function::Ran
            | Function::Out
            | Function::Printed
            | Function::Quote
            | Function::Told
            | Function::Running
            | Function::Watchers
            | Function::Grep
            | Function::Tls
            | Function::Pids
            | Function::Unit
            | Function::Scheduled
            | Function::Etcd
            | Function::StaticPod
            | Function::Kubelet
            | Function::ApiServer
            | Function::Encryption
            | Function::Events => self.evaluate_host(facts),
            // No member list can be read, but every member is down.
            Function::Member
                if self.field == "state"
                    && situation.looked.is_none()
                    && situation.members.iter().all(|it| member_state_name(it) == "down") =>
            {
                Value::Text("down".into())
            }
            _ => {
                let key_reply = situation.looked.as_ref().ok_or(NO_RUNNING_MEMBER)?;
                self.evaluate_stored(facts, key_reply)
            }
        })
    }

    /// A text that changes whenever the subject of the call is written, even with the same value.
    pub(crate) fn version(&self, facts: &Facts<'_>) -> String {
        let is_of_key = self.key_range().is_some_and(|range| range.range_end.is_empty());
        let with = |function, field| Call { function, field, ..self.clone() }.evaluate(facts);
        let value = match self.function {
            Function::Received | Function::Etcdctl => return self.last_match_us(facts).to_string(),
            Function::Node => with(Function::Node, "modified"),
            // These figures move with time, whatever the learner does.
            Function::Traffic if self.field != "lost" => Ok(Value::None),
            _ if is_of_key => with(Function::ModRev, ""),
            _ => self.evaluate(facts),
        };
        format_value(&value.unwrap_or_default())
    }

    /// The number of entries that the leader has committed and the member has not applied.
    fn apply_lag(&self, situation: &CheckContext) -> Value {
        let named = |name: &str| {
            let mut all = situation.members.iter();
            all.find(|m| m.name == name && m.status == Status::Running)
        };
        match (named(&situation.leader), named(self.arg(0))) {
            (Some(leader), Some(member)) => {
                count_value(leader.commit.saturating_sub(member.applied))
            }
            _ => Value::None,
        }
    }

    /// Evaluates a function of a member's stored state.
    fn evaluate_stored(&self, facts: &Facts<'_>, key_reply: &KeyReply) -> Value {
        let pairs = self.key_range().and_then(|range| {
            let at = facts.key_query.ranges.iter().position(|other| *other == range)?;
            key_reply.ranges.get(at)
        });
        let pair = pairs.and_then(|pairs| pairs.pairs.first());
        let of_pair =
            |read: fn(&PairView) -> i64| pair.map_or(Value::None, |p| Value::Number(read(p)));
        let read_object =
            |pair: &PairView| facts.files.read_object(&lossy_string(&pair.key), &pair.value);
        match self.function {
            Function::Object => pair.and_then(read_object).map_or(Value::None, Value::Text),
            Function::Objects => {
                count_value(pairs.iter().flat_map(|it| &it.pairs).filter_map(read_object).count())
            }
            Function::Voters => count_value(count_voters(facts.situation, key_reply)),
            Function::Key => pair.map_or(Value::None, |p| Value::Text(lossy_string(&p.value))),
            Function::Absent => Value::Flag(pair.is_none()),
            Function::Count => count_value(pairs.map_or(0, |pairs: &PairsView| pairs.count)),
            Function::Values => {
                let is_match = |pair: &&PairView| self.matches(&lossy_string(&pair.value));
                count_value(pairs.iter().flat_map(|pairs| &pairs.pairs).filter(is_match).count())
            }
            Function::Traffic => {
                let stored = pairs.map_or(&[][..], |pairs| &pairs.pairs);
                count_value(Traffic::read(facts).count_lost_writes(self.arg(0), stored))
            }
            Function::ModRev => of_pair(|pair| pair.mod_revision),
            Function::CreateRev => of_pair(|pair| pair.create_revision),
            Function::Ver => of_pair(|pair| pair.version),
            Function::Lease => of_pair(|pair| pair.lease),
            Function::Ttl => {
                let id = pair.map_or(0, |pair| pair.lease);
                let lease = key_reply.leases.iter().find(|lease| lease.id == id);
                lease.map_or(Value::None, |lease| Value::Number(lease.granted_ttl_s))
            }
            Function::Rev => Value::Number(key_reply.revision),
            Function::Compacted => Value::Number(key_reply.compact_revision.max(0)),
            Function::Leases => count_value(key_reply.leases.len()),
            Function::Alarm => {
                Value::Flag(key_reply.alarms.iter().any(|(_, kind)| kind == self.arg(0)))
            }
            Function::Members => count_value(key_reply.members.len()),
            Function::Learners => {
                count_value(key_reply.members.iter().filter(|m| m.is_learner).count())
            }
            Function::Member => self.evaluate_member(facts, key_reply),
            Function::Peer => {
                let has = |urls: &[String]| urls.iter().any(|url| url == self.arg(0));
                let member = key_reply.members.iter().find(|member| has(&member.peer_urls));
                member.map_or(Value::None, |member| match self.field {
                    "learner" => Value::Flag(member.is_learner),
                    _ => Value::Text(member.name.clone()),
                })
            }
            Function::Auth => Value::Flag(key_reply.auth.enabled),
            Function::User => {
                let user = key_reply.auth.users.iter().find(|(name, _)| name == self.arg(0));
                user.map_or(Value::None, |(name, roles)| match self.field {
                    "roles" => Value::List(roles.clone()),
                    _ => Value::Text(name.clone()),
                })
            }
            Function::Role | Function::May | Function::MayAll | Function::MayOnly => {
                self.evaluate_role(key_reply)
            }
            _ => self.evaluate_v2(facts, key_reply),
        }
    }

    fn evaluate_role(&self, key_reply: &KeyReply) -> Value {
        let role = key_reply.auth.roles.iter().find(|(name, _)| name == self.arg(0));
        let Some((name, permissions)) = role else { return Value::None };
        let allows = |range| range::is_permitted(permissions, self.arg(1) == "write", &range);
        match self.function {
            Function::May => Value::Flag(allows(range::single_key(self.arg(2)))),
            Function::MayAll => Value::Flag(allows(range::count_prefix(self.arg(2)))),
            Function::MayOnly => {
                let prefix = range::count_prefix(self.arg(2));
                Value::Flag(range::is_limited_to(permissions, self.arg(1) == "write", &prefix))
            }
            _ => Value::Text(name.clone()),
        }
    }

    fn evaluate_member(&self, facts: &Facts<'_>, key_reply: &KeyReply) -> Value {
        let known = key_reply.members.iter().find(|member| member.name == self.arg(0));
        known
            .map_or(Value::None, |it| self.describe_member(facts.situation, it.id, &it.client_urls))
    }

    fn describe_member(&self, situation: &CheckContext, id: u64, client_urls: &[String]) -> Value {
        // An earlier start with another name and data directory can have had the same ID.
        let with_id = situation.members.iter().filter(|member| member.id == id);
        let running = with_id.min_by_key(|member| member_state_name(member) == "down");
        let of =
            |read: fn(&MemberFacts) -> u64| running.map_or(Value::None, |m| count_value(read(m)));
        match self.field {
            "id" => Value::Text(format!("{id:x}")),
            "client" => Value::List(client_urls.into()),
            "term" => of(|member| member.term),
            "last" => of(|member| member.last_index),
            "commit" => of(|member| member.commit),
            "applied" => of(|member| member.applied),
            "state" => Value::Text(running.map_or("down", member_state_name).into()),
            _ => Value::Text(self.arg(0).into()),
        }
    }

    /// Evaluates a function of the v2 store, including its users and roles.
    fn evaluate_v2(&self, facts: &Facts<'_>, key_reply: &KeyReply) -> Value {
        let stored = |directory: &str| {
            let path = format!("/{directory}/{}", self.arg(0));
            key_reply.v2_security.iter().find(|node| node.key == path)
        };
        let value = |node: Option<&NodeView>| {
            node.map_or(Value::None, |node| Value::Text(node.value.clone().unwrap_or_default()))
        };
        match self.function {
            Function::Index => count_value(key_reply.v2_index),
            Function::V2User => value(stored("users")),
            Function::V2Role => value(stored("roles")),
            Function::V2Auth => {
                let node = key_reply.v2_security.iter().find(|node| node.key == "/enabled");
                Value::Flag(node.and_then(|node| node.value.as_deref()) == Some("true"))
            }
            Function::Nodes => {
                let dir = format!("{}/", self.arg(0).trim_end_matches('/'));
                let inside = |node: &&NodeView| {
                    node.key.strip_prefix(&dir).is_some_and(|name| !name.contains('/'))
                };
                count_value(key_reply.v2.iter().filter(inside).count())
            }
            _ => {
                let node = key_reply.v2.iter().find(|node| node.key == self.arg(0));
                node.map_or(Value::None, |node| match self.field {
                    "dir" => Value::Flag(node.value.is_none()),
                    "ttl" if node.has_ttl => {
                        let wall_us = facts.situation.epoch_us + facts.situation.time_us;
                        count_value(node.expires_us.saturating_sub(wall_us).div_ceil(1_000_000))
                    }
                    "ttl" => Value::None,
                    "created" => count_value(node.created_index),
                    "modified" => count_value(node.modified_index),
                    _ => value(Some(node)),
                })
            }
        }
    }
}

/// The listed voting members that are healthy in the leader's cluster. A member that has bootstrapped
/// its own cluster can have a listed ID, but it leads that cluster.
fn count_voters(situation: &CheckContext, key_reply: &KeyReply) -> usize {
    let is_healthy = |id: u64| {
        let role = if id == key_reply.member_id { Role::Leader } else { Role::Follower };
        situation.members.iter().any(|it| it.id == id && it.has_leader && it.role == role)
    };
    key_reply.members.iter().filter(|known| !known.is_learner && is_healthy(known.id)).count()
}

fn member_state_name(member: &MemberFacts) -> &'static str {
    match (member.status, member.role) {
        (Status::Stopped | Status::Crashed, _) => "down",
        (Status::Paused, _) => "paused",
        (Status::Running, role) => Role::as_str(role),
    }
}

pub(crate) fn lossy_string(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

pub(crate) fn count_value(number: impl TryInto<i64>) -> Value {
    Value::Number(number.try_into().unwrap_or(i64::MAX))
}

//! Reads the words of a `lab` command back into an [`Action`].

use crate::action::{
    Action, DiskFault, ProcessAction, SPEED_PPM_MAX, SPEED_PPM_MIN, Speed, StepTarget,
};

/// The usage text that `lab help` and a bare `lab` print.
pub const USAGE: &str = "\
usage: lab kill|stop|start|pause|resume|wipe|trap MEMBER|ZONE
       lab cut 'm1|m2,m3'     partition members or zones (also: lab partition)
       lab cut 'm1>m2'        cut one direction only
       lab heal               heal all partitions
       lab latency m1 m2 80ms|off     set the one-way latency of a link
       lab zone NAME m1,m2|none       group members into a zone
       lab timeout m2[,m3]    let election timeouts run out now
       lab drop m1 m2 append  drop a message that is in flight
       lab disk MEMBER slow 200ms|full [BYTES]|rot|heal
       lab corrupt MEMBER     change the newest value in its database
       lab upgrade MEMBER 3.7         upgrade or downgrade a stopped member
       lab clock MACHINE +400d|-1h    move its wall clock
       lab lose MACHINE       replace it with an empty machine
       lab reseed NUMBER      use another seed for timeouts and network delays
       lab answer NAME VALUE  answer a question of a lesson
       lab download FILE      save a file to your computer
       lab disable-auth FILE  disable authentication in a snapshot
       lab wait MEMBER|URL    wait until it is healthy
       lab settle             wait until all running members are healthy
       lab status             show members, partitions and the time
       lab why [--json]       explain the last command
       lab why leader|alarm|kubernetes|member NAME|key KEY|entry INDEX
       lab profile [3.7]      show the etcd release, or switch to another
       lab speed 0.05|1|max|auto
       lab hold | lab play | lab run 2500ms | lab step event|message|commit|role
       lab manual on|off      choose every message, timer and crash yourself
       lab board | lab moves  show the position, or the possible moves, in manual mode
       lab logs 1 1 2 / 1 / 1 restart the members with these logs, in manual mode
       lab rule [on|off NAME] list the rules of Raft, or switch one
       lab faults             list the faults for real clients, under etcd-lab up
";

/// The `lab` commands of manual mode. The world parses them, with crate `board`.
pub const MANUAL_VERBS: [&str; 28] = [
    "latency",
    "zone",
    "manual",
    "rule",
    "hold-writes",
    "begin",
    "board",
    "moves",
    "logs",
    "deliver",
    "reply",
    "drop",
    "duplicate",
    "exchange",
    "timeout",
    "vote",
    "elect",
    "heartbeat",
    "sync",
    "flush",
    "crash",
    "restart",
    "put",
    "get",
    "retry",
    "remove",
    "give-up",
    "replicate",
];

/// Whether this is one of the `lab` commands that only `etcd-lab up` has. Crate `live` parses them.
pub fn is_live_command(words: &[String]) -> bool {
    match words.first().map_or("", String::as_str) {
        "client" | "compact" | "drop-reply" | "expire" | "fail" | "faults" | "latency"
        | "member" | "requests" | "reset" | "restore" | "snapshot" => true,
        "settle" | "status" | "wait" => words.iter().any(|word| word.starts_with("--")),
        _ => false,
    }
}

/// Whether the words after `lab` ask for an explanation. Crate `why` parses them.
pub fn is_question(words: &[String]) -> bool {
    words.first().is_some_and(|verb| verb == "why")
}

/// Parses the words after `lab`. The error is one line without `lab: ` before it.
pub fn parse_lab_words(words: &[String]) -> Result<Action, String> {
    let [verb, rest @ ..] = words else {
        return Err("no command given; see 'lab help'".into());
    };
    if let Some(kind) = ProcessAction::ALL.into_iter().find(|k| k.as_str() == verb) {
        return Ok(Action::Member { kind, member: expect_one_argument(verb, rest, "a member")? });
    }
    match verb.as_str() {
        "cut" | "partition" => {
            parse_partition(&expect_one_argument(verb, rest, "a partition such as 'm1|m2,m3'")?)
        }
        "heal" => expect_no_arguments(verb, rest, Action::Heal),
        "disk" => parse_disk(rest),
        "corrupt" => Ok(Action::Corrupt { member: expect_one_argument(verb, rest, "a member")? }),
        "clock" => parse_clock(rest),
        "lose" => Ok(Action::Lose { machine: expect_one_argument(verb, rest, "a machine")? }),
        "upgrade" => match rest {
            [member, release] => {
                Ok(Action::Upgrade { member: member.clone(), release: release.clone() })
            }
            _ => Err("upgrade needs a member and a release such as 3.7".into()),
        },
        "reseed" => {
            let seed = expect_one_argument(verb, rest, "a number")?;
            let seed = seed.parse().map_err(|_| format!("'{seed}' is not a whole number"))?;
            Ok(Action::Reseed { seed })
        }
        "play" => expect_no_arguments(verb, rest, Action::Play),
        "hold" => expect_no_arguments(verb, rest, Action::Hold),
        "settle" => expect_no_arguments(verb, rest, Action::Settle),
        "status" => expect_no_arguments(verb, rest, Action::Status),
        "wait" => Ok(Action::Wait { target: expect_one_argument(verb, rest, "a member or URL")? }),
        "speed" => Ok(Action::Speed {
            value: parse_speed(&expect_one_argument(verb, rest, "a number, max or auto")?)?,
        }),
        "run" => Ok(Action::Run {
            until_ms: parse_until_ms(&expect_one_argument(verb, rest, "a time such as 2500ms")?)?,
        }),
        "step" => Ok(Action::Step { what: parse_step(rest)? }),
        _ => Err(format!("unknown command '{verb}'; see 'lab help'")),
    }
}

fn parse_disk(rest: &[String]) -> Result<Action, String> {
    let words: Vec<&str> = rest.iter().map(String::as_str).collect();
    let number = |text: &str| text.parse().map_err(|_| format!("'{text}' is not a number"));
    let (member, fault) = match words[..] {
        [member, "slow", time] => {
            let latency_ms =
                u32::try_from(parse_until_ms(time)?).map_err(|_| "that is too slow")?;
            (member, DiskFault::Slow { latency_ms })
        }
        [member, "full"] => (member, DiskFault::Full { room_bytes: 0 }),
        [member, "full", bytes] => (member, DiskFault::Full { room_bytes: number(bytes)? }),
        [member, "rot"] => (member, DiskFault::Rot { bit: None }),
        [member, "rot", bit] => (member, DiskFault::Rot { bit: Some(number(bit)?) }),
        [member, "heal"] => (member, DiskFault::Heal),
        _ => return Err("disk needs a member and slow TIME, full, rot or heal".into()),
    };
    Ok(Action::Disk { member: member.to_string(), fault })
}

fn parse_clock(rest: &[String]) -> Result<Action, String> {
    let [machine, by] = rest else {
        return Err("clock needs a machine and a time such as +400d or -1h".into());
    };
    let bad = || format!("'{by}' is not a time such as +400d or -1h");
    let (sign, digits) = match by.strip_prefix('-') {
        Some(digits) => (-1, digits),
        None => (1, by.strip_prefix('+').unwrap_or(by)),
    };
    let (digits, unit) =
        digits.split_at(digits.find(|c: char| !c.is_ascii_digit()).unwrap_or(digits.len()));
    let unit_s = match unit {
        "s" | "" => 1,
        "m" => 60,
        "h" => 3_600,
        "d" => 86_400,
        _ => return Err(bad()),
    };
    let number: i64 = digits.parse().map_err(|_| bad())?;
    let by_s = number.checked_mul(sign * unit_s).filter(|by_s| by_s.abs() <= CLOCK_MAX_S);
    let by_s = by_s.ok_or_else(|| format!("'{by}' is more than a thousand years"))?;
    Ok(Action::Clock { machine: machine.clone(), by_s })
}

/// How far a clock can be moved at once.
const CLOCK_MAX_S: i64 = 365_000 * 86_400;

fn expect_one_argument(verb: &str, rest: &[String], what: &str) -> Result<String, String> {
    match rest {
        [word] if !word.is_empty() => Ok(word.clone()),
        [_, _, ..] => Err(format!("{verb} takes one argument, {what}")),
        _ => Err(format!("{verb} needs {what}")),
    }
}

fn expect_no_arguments(verb: &str, rest: &[String], action: Action) -> Result<Action, String> {
    if rest.is_empty() { Ok(action) } else { Err(format!("{verb} takes no argument")) }
}

fn parse_names(text: &str) -> Result<Vec<String>, String> {
    let names: Vec<String> = text.split(',').map(|n| n.trim().to_string()).collect();
    if names.iter().any(String::is_empty) {
        return Err(format!("empty name in '{text}'"));
    }
    Ok(names)
}

fn parse_partition(text: &str) -> Result<Action, String> {
    if let Some((from, to)) = text.split_once('>') {
        return Ok(Action::CutOneWay { from: parse_names(from)?, to: parse_names(to)? });
    }
    let groups: Vec<Vec<String>> = text.split('|').map(parse_names).collect::<Result<_, _>>()?;
    if groups.len() < 2 {
        return Err(format!("'{text}' names one side only; write 'm1|m2,m3' or 'm1>m2'"));
    }
    Ok(Action::Cut { groups })
}

/// Reads `0.05`, `1`, `20x`, `1/20`, `max` or `auto`, without floating point.
fn parse_speed(text: &str) -> Result<Speed, String> {
    let bad = || format!("'{text}' is not a speed between 0.001 and 1000, max or auto");
    match text {
        "max" => return Ok(Speed::Max),
        "auto" => return Ok(Speed::Auto),
        _ => {}
    }
    let number = text.strip_suffix('x').unwrap_or(text);
    let ppm = if let Some((top, bottom)) = number.split_once('/') {
        let top: u64 = top.parse().map_err(|_| bad())?;
        let bottom: u64 = bottom.parse().map_err(|_| bad())?;
        top.checked_mul(1_000_000).and_then(|t| t.checked_div(bottom)).ok_or_else(bad)?
    } else {
        let (whole, rest) = number.split_once('.').unwrap_or((number, ""));
        let whole: u64 = if whole.is_empty() { 0 } else { whole.parse().map_err(|_| bad())? };
        if rest.len() > 6 || !rest.bytes().all(|b| b.is_ascii_digit()) {
            return Err(bad());
        }
        let rest: u64 = format!("{rest:0<6}").parse().map_err(|_| bad())?;
        whole.checked_mul(1_000_000).and_then(|w| w.checked_add(rest)).ok_or_else(bad)?
    };
    if (SPEED_PPM_MIN..=SPEED_PPM_MAX).contains(&ppm) { Ok(Speed::Ppm(ppm)) } else { Err(bad()) }
}

fn parse_until_ms(text: &str) -> Result<u64, String> {
    let bad = || format!("'{text}' is not a time such as 2500ms or 10s");
    let (digits, unit) =
        text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
    let number: u64 = digits.parse().map_err(|_| bad())?;
    match unit {
        "ms" | "" => Ok(number),
        "s" => number.checked_mul(1000).ok_or_else(bad),
        "m" => number.checked_mul(60_000).ok_or_else(bad),
        _ => Err(bad()),
    }
}

fn parse_step(rest: &[String]) -> Result<StepTarget, String> {
    match rest {
        [] => Ok(StepTarget::Event),
        [word] => match word.as_str() {
            "event" => Ok(StepTarget::Event),
            "message" => Ok(StepTarget::Message),
            "commit" => Ok(StepTarget::Commit),
            "role" | "election" => Ok(StepTarget::Role),
            _ => Err(format!("unknown step '{word}': event, message, commit or role")),
        },
        _ => Err("step takes one argument".into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> Result<Action, String> {
        let words: Vec<String> =
            line.split_whitespace().map(|w| w.trim_matches('\'').to_string()).collect();
        parse_lab_words(&words[1..])
    }

    /// Typing the command that a click echoes must have the same effect.
    #[test]
    fn every_echo_parses_back() {
        let group = |names: &[&str]| names.iter().map(|n| n.to_string()).collect::<Vec<_>>();
        let mut actions = vec![
            Action::Cut { groups: vec![group(&["m1"]), group(&["m2", "m3"])] },
            Action::CutOneWay { from: group(&["m1"]), to: group(&["m2", "m3"]) },
            Action::Heal,
            Action::Lose { machine: "controller-0".into() },
            Action::Corrupt { member: "m2".into() },
            Action::Reseed { seed: 7 },
            Action::Clock { machine: "client".into(), by_s: -3600 },
            Action::Upgrade { member: "m1".into(), release: "3.7".into() },
            Action::Play,
            Action::Hold,
            Action::Run { until_ms: 2500 },
            Action::Speed { value: Speed::Max },
            Action::Speed { value: Speed::Auto },
            Action::Speed { value: Speed::Ppm(50_000) },
            Action::Speed { value: Speed::Ppm(1_000_000) },
            Action::Speed { value: Speed::Ppm(2_500_000) },
            Action::Wait { target: "m2".into() },
            Action::Settle,
            Action::Status,
        ];
        for fault in [
            DiskFault::Slow { latency_ms: 200 },
            DiskFault::Full { room_bytes: 0 },
            DiskFault::Full { room_bytes: 4096 },
            DiskFault::Rot { bit: None },
            DiskFault::Rot { bit: Some(77) },
            DiskFault::Heal,
        ] {
            actions.push(Action::Disk { member: "m2".into(), fault });
        }
        for kind in ProcessAction::ALL {
            actions.push(Action::Member { kind, member: "m2".into() });
        }
        for what in [StepTarget::Event, StepTarget::Message, StepTarget::Commit, StepTarget::Role] {
            actions.push(Action::Step { what });
        }
        for action in actions {
            assert_eq!(parse(&action.as_command()), Ok(action.clone()), "{}", action.as_command());
        }
    }

    #[test]
    fn bad_words_get_one_clear_line() {
        for (line, error) in [
            ("lab", "no command given; see 'lab help'"),
            ("lab fly m1", "unknown command 'fly'; see 'lab help'"),
            ("lab kill", "kill needs a member"),
            ("lab kill m1 m2", "kill takes one argument, a member"),
            ("lab cut m1", "'m1' names one side only; write 'm1|m2,m3' or 'm1>m2'"),
            ("lab cut m1|", "empty name in ''"),
            ("lab speed 0", "'0' is not a speed between 0.001 and 1000, max or auto"),
            ("lab speed 1/0", "'1/0' is not a speed between 0.001 and 1000, max or auto"),
            ("lab run soon", "'soon' is not a time such as 2500ms or 10s"),
            ("lab heal m1", "heal takes no argument"),
            ("lab disk m1", "disk needs a member and slow TIME, full, rot or heal"),
            ("lab disk m1 full x", "'x' is not a number"),
            ("lab disk m1 slow soon", "'soon' is not a time such as 2500ms or 10s"),
        ] {
            assert_eq!(parse(line), Err(error.to_string()), "{line}");
        }
    }
}

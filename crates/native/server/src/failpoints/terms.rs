//! gofail's language for the behaviour of a failpoint, such as `2*off->50.0%sleep("1s")->panic`. The
//! first term whose count and probability allow it acts.
//!
//! Left out: the actions `return`, `print` and `break`.

use std::time::Duration;

const BAD_PARSE: &str = "failpoint: could not parse terms";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    Off,
    Sleep(Duration),
    Panic,
}

enum Condition {
    /// The number of remaining times.
    Count(u64),
    Percent(f64),
}

pub(super) struct Terms {
    pub(super) text: String,
    /// How often a term has acted.
    pub(super) count: u64,
    chain: Vec<(Vec<Condition>, Action)>,
}

impl Terms {
    pub(super) fn parse(text: &str) -> Result<Terms, String> {
        let chain = text.trim_end().split("->").map(parse_term).collect::<Result<_, _>>()?;
        Ok(Terms { text: text.into(), count: 0, chain })
    }

    pub(super) fn next_action(&mut self) -> Option<Action> {
        let action = self.chain.iter_mut().find_map(|(conditions, action)| {
            conditions.iter_mut().all(Condition::allows).then_some(*action)
        })?;
        self.count += 1;
        Some(action)
    }
}

impl Condition {
    fn allows(&mut self) -> bool {
        match self {
            Condition::Count(0) => false,
            Condition::Count(left) => {
                *left -= 1;
                true
            }
            Condition::Percent(percent) => {
                transport::os::random_u64() as f64 / u64::MAX as f64 * 100.0 <= *percent
            }
        }
    }
}

fn parse_term(mut text: &str) -> Result<(Vec<Condition>, Action), String> {
    let mut conditions = Vec::new();
    while text.starts_with(|first: char| first.is_ascii_digit()) {
        let (number, rest) = text.split_at(text.find(['*', '%']).ok_or(BAD_PARSE)?);
        let condition = if rest.starts_with('*') {
            number.parse().ok().map(Condition::Count)
        } else {
            number.parse().ok().map(Condition::Percent)
        };
        conditions.push(condition.ok_or(BAD_PARSE)?);
        text = &rest[1..];
    }
    let (name, argument) = match text.split_once('(') {
        Some((name, rest)) => (name, rest.strip_suffix(')').ok_or(BAD_PARSE)?),
        None => (text, ""),
    };
    let action = match name {
        "off" => Action::Off,
        "panic" => Action::Panic,
        "sleep" => Action::Sleep(parse_duration(argument).ok_or(BAD_PARSE)?),
        "return" | "print" | "break" => return Err(format!("not in this lab: the action {name}")),
        _ => return Err(BAD_PARSE.into()),
    };
    Ok((conditions, action))
}

/// A number of milliseconds, or a Go duration in quotes.
fn parse_duration(argument: &str) -> Option<Duration> {
    let Some(quoted) = argument.strip_prefix('"') else {
        return argument.parse().ok().map(Duration::from_millis);
    };
    let ns = golang::duration::parse_ns(quoted.strip_suffix('"')?).ok()?;
    Some(Duration::from_nanos(u64::try_from(ns).unwrap_or(0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_term_that_is_allowed_acts() {
        let mut terms =
            Terms::parse(r#"2*off->0.0%panic->1*sleep("1.5s")->100.0%1*sleep(7)"#).unwrap();
        let sleep = |ms| Some(Action::Sleep(Duration::from_millis(ms)));
        let actions = [(); 5].map(|()| terms.next_action());
        assert_eq!(actions, [Some(Action::Off), Some(Action::Off), sleep(1500), sleep(7), None]);
        assert_eq!(terms.count, 4);
    }

    #[test]
    fn malformed_terms_and_actions_that_change_results_are_refused() {
        for text in ["", "3", "3*", "1.5*off", "sleep", "sleep(\"x\")", "sleep(1", "off->", "é"] {
            assert_eq!(Terms::parse(text).err().as_deref(), Some(BAD_PARSE), "{text}");
        }
        assert!(Terms::parse("return(1)").is_err_and(|error| error.starts_with("not in this lab")));
    }
}

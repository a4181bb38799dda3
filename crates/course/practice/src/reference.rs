//! Names a scenario together with its seed. The page uses this name as the id of the scenario's lesson.

use std::fmt;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reference {
    /// `incident.ID.SEED`
    Incident { id: String, seed: u64 },
    /// `exam.ID.SEED.TASK`. Without a task, it means the one that is open, or the first.
    Exam { id: String, seed: u64, task: Option<String> },
}

impl Reference {
    /// Returns `None` for the id of an ordinary lesson.
    pub fn parse(text: &str) -> Option<Reference> {
        let mut parts = text.split('.');
        let kind = parts.next()?;
        let id = parts.next()?.into();
        let seed = parts.next()?.parse().ok()?;
        match kind {
            "incident" => Some(Reference::Incident { id, seed }),
            "exam" => Some(Reference::Exam { id, seed, task: parts.next().map(Into::into) }),
            _ => None,
        }
    }
}

impl fmt::Display for Reference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Reference::Incident { id, seed } => write!(f, "incident.{id}.{seed}"),
            Reference::Exam { id, seed, task: None } => write!(f, "exam.{id}.{seed}"),
            Reference::Exam { id, seed, task: Some(task) } => write!(f, "exam.{id}.{seed}.{task}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_round_trip_and_lesson_ids_are_none() {
        for text in ["incident.quota.3", "exam.cka.18446744073709551615", "exam.cka.1.backup"] {
            assert_eq!(Reference::parse(text).unwrap().to_string(), text);
        }
        for text in ["v1", "incident.quota", "incident.quota.x", "drill.a.1"] {
            assert_eq!(Reference::parse(text), None, "{text}");
        }
    }
}

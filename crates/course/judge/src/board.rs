//! Evaluates a puzzle's check without a machine, so that the page need not wait for `console.wasm`.
//!
//! Every visitor downloads this code. It therefore leaves out reasons, patterns and arithmetic.

use host_query::{CheckContext, Value};

use crate::eval::{Check, compare_values, is_truthy};
use crate::parse::parse_with;
use crate::terms::Term;

/// Whether the check is met. `None` if it is invalid or needs a [`crate::StepEvaluator`].
pub fn is_met_on_board(check: &str, situation: &CheckContext) -> Option<bool> {
    is_met(&parse_with(check, |_| Err(String::new())).ok()?, situation)
}

fn is_met(check: &Check, situation: &CheckContext) -> Option<bool> {
    let met = |check: &Check| is_met(check, situation);
    match check {
        // No short circuit, because a negation does not hold if any of its terms is unknown.
        Check::All(checks) => checks.iter().try_fold(true, |all, it| Some(met(it)? && all)),
        Check::Any(checks) => checks.iter().try_fold(false, |any, it| Some(met(it)? || any)),
        Check::Not(check) => Some(!met(check)?),
        Check::Truthy(term) => Some(is_truthy(&value(term, situation)?)),
        Check::Compare(left, op, right) => {
            Some(compare_values(&value(left, situation)?, *op, &value(right, situation)?))
        }
    }
}

fn value(term: &Term, situation: &CheckContext) -> Option<Value> {
    match term {
        Term::Value(value) => Some(value.clone()),
        Term::Call(call) => call.evaluate_cluster(situation),
        Term::Pattern(_) | Term::Linear { .. } => None,
    }
}

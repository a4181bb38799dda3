//! The model against etcd's own tables for its models, deterministic and not.

use history::linearizable::{Model, successors};
use history::model::{DeterministicModel, NonDeterministicModel, State};
use history::request::{Request, Response};
use test_support::read_external;

use crate::support::{json, parse_cases};

/// Runs a table through one model. Every operation must be accepted or rejected as the table
/// specifies.
fn run_table<M>(name: &str, model: &M, label: &str) -> (usize, usize)
where
    M: Model<State = State, Input = Request, Output = Response>,
{
    let text = read_external(&format!("etcd-robustness/{name}"));
    let mut rows = 0;
    let mut ops = 0;
    for case in parse_cases(&text) {
        let mut states = vec![model.initial()];
        for (n, op) in json::as_list(&case["ops"]).iter().enumerate() {
            let request = json::parse_request(&op["req"]);
            let response = json::parse_response(&request, &op["resp"]);
            let next = successors(model, &states, &request, response.as_ref());
            let rejected = next.is_empty();
            let name = &case["name"];
            assert_eq!(Some(rejected), op["expect_failure"].as_bool(), "{name}, op {n}: {op}");
            if !rejected {
                states = next;
            }
            ops += 1;
        }
        rows += 1;
    }
    println!("{name}, {label}: {rows} rows ran, {rows} passed ({ops} ops), 0 known differences");
    (rows, ops)
}

#[test]
#[ignore = "needs external test tables"]
fn both_models_agree_with_every_row_of_the_common_table() {
    for counts in [
        run_table("model_common.jsonl", &DeterministicModel, "deterministic"),
        run_table("model_common.jsonl", &NonDeterministicModel, "nondeterministic"),
    ] {
        assert_eq!(counts, (28, 180));
    }
}

#[test]
#[ignore = "needs external test tables"]
fn the_nondeterministic_model_agrees_with_every_row_of_its_table() {
    let counts =
        run_table("model_nondeterministic.jsonl", &NonDeterministicModel, "nondeterministic");
    assert_eq!(counts, (24, 150));
}

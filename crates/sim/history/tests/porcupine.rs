//! Porcupine's test histories. This checker must reach the same verdicts.

use std::collections::BTreeMap;

use history::linearizable::{Model, Operation, Verdict, check};
use serde_json::Value;
use test_support::read_external;

/// Steps of the model that no history here comes near.
const STEPS_MAX: u64 = 20_000_000;

/// A register with compare-and-swap; it starts without a value.
struct CasRegister;

enum RegisterInput {
    Read,
    Write(i64),
    Cas(i64, i64),
}

enum RegisterOutput {
    Value(Option<i64>),
    Swapped(bool),
    Written,
}

impl Model for CasRegister {
    type State = Option<i64>;
    type Input = RegisterInput;
    type Output = RegisterOutput;
    type Key = ();

    fn initial(&self) -> Option<i64> {
        None
    }

    fn key(&self, _: &RegisterInput) {}

    fn step(
        &self,
        state: &Option<i64>,
        input: &RegisterInput,
        output: Option<&RegisterOutput>,
    ) -> Vec<Option<i64>> {
        let (fits, next) = match (input, output) {
            (RegisterInput::Read, Some(RegisterOutput::Value(seen))) => (seen == state, *state),
            (RegisterInput::Read, _) => (true, *state),
            (RegisterInput::Write(value), _) => (true, Some(*value)),
            (RegisterInput::Cas(old, new), output) => {
                let holds = *state == Some(*old);
                let observed = match output {
                    Some(RegisterOutput::Swapped(observed)) => *observed,
                    _ => holds,
                };
                (observed == holds, if holds { Some(*new) } else { *state })
            }
        };
        if fits { vec![next] } else { vec![] }
    }
}

type RegisterHistory = Vec<Operation<RegisterInput, RegisterOutput>>;

fn parse_numbers(text: &str) -> Vec<i64> {
    let words = text.trim_matches(['[', ']']).split_whitespace();
    words.map(|word| word.parse().expect("a number")).collect()
}

fn parse_jepsen_log(text: &str) -> RegisterHistory {
    let mut history: RegisterHistory = Vec::new();
    let mut open: BTreeMap<String, usize> = BTreeMap::new();
    for (time, line) in (0u64..).zip(text.lines()) {
        let (_, rest) = line.split_once(" - ").expect("a line of the log");
        let mut words = rest.split_whitespace();
        let mut word = || words.next().expect("a word").to_owned();
        let process = word();
        let kind = word();
        let function = word();
        let value = words.collect::<Vec<_>>().join(" ");
        if kind == ":invoke" {
            let input = match function.as_str() {
                ":read" => RegisterInput::Read,
                ":write" => RegisterInput::Write(parse_numbers(&value)[0]),
                ":cas" => RegisterInput::Cas(parse_numbers(&value)[0], parse_numbers(&value)[1]),
                other => panic!("{other}"),
            };
            open.insert(process, history.len());
            history.push(Operation { input, call: time, response: None });
            continue;
        }
        let operation = &mut history[open.remove(&process).expect("an open operation")];
        let output = match (kind.as_str(), &operation.input) {
            // Without a result: it may have happened, or not, to the end of the history.
            (":info", _) | (":fail", RegisterInput::Read) => continue,
            (":ok", RegisterInput::Read) if value == "nil" => RegisterOutput::Value(None),
            (":ok", RegisterInput::Read) => RegisterOutput::Value(Some(parse_numbers(&value)[0])),
            (":ok", RegisterInput::Write(_)) => RegisterOutput::Written,
            (outcome @ (":ok" | ":fail"), RegisterInput::Cas(..)) => {
                RegisterOutput::Swapped(outcome == ":ok")
            }
            other => panic!("{}", other.0),
        };
        operation.response = Some((output, time));
    }
    history
}

/// A string for each key; it starts empty.
struct StringKvModel;

enum StringInput {
    Get(String),
    Put(String, String),
    Append(String, String),
}

impl Model for StringKvModel {
    type State = String;
    type Input = StringInput;
    type Output = String;
    type Key = String;

    fn initial(&self) -> String {
        String::new()
    }

    fn key(&self, input: &StringInput) -> String {
        match input {
            StringInput::Get(key) | StringInput::Put(key, _) | StringInput::Append(key, _) => {
                key.clone()
            }
        }
    }

    fn step(&self, state: &String, input: &StringInput, output: Option<&String>) -> Vec<String> {
        match input {
            StringInput::Get(_) if output.is_some_and(|output| output != state) => vec![],
            StringInput::Get(_) => vec![state.clone()],
            StringInput::Put(_, value) => vec![value.clone()],
            StringInput::Append(_, value) => vec![format!("{state}{value}")],
        }
    }
}

/// The value of a field of an EDN map in the one form that the logs have.
fn edn_field<'a>(line: &'a str, name: &str) -> &'a str {
    let (_, rest) = line.split_once(name).expect("a field");
    match rest.strip_prefix('"') {
        Some(quoted) => quoted.split_once('"').expect("a closing quote").0,
        None => rest.split([',', '}']).next().expect("a value"),
    }
}

fn parse_kv_log(text: &str) -> Vec<Operation<StringInput, String>> {
    let mut history: Vec<Operation<StringInput, String>> = Vec::new();
    let mut open: BTreeMap<&str, usize> = BTreeMap::new();
    for (time, line) in (0u64..).zip(text.lines()) {
        let process = edn_field(line, ":process ");
        let value = edn_field(line, ":value ").to_owned();
        if edn_field(line, ":type ") == ":ok" {
            let operation = &mut history[open.remove(process).expect("an open operation")];
            operation.response = Some((value, time));
            continue;
        }
        let key = edn_field(line, ":key ").to_owned();
        let input = match edn_field(line, ":f ") {
            ":get" => StringInput::Get(key),
            ":put" => StringInput::Put(key, value),
            ":append" => StringInput::Append(key, value),
            other => panic!("{other}"),
        };
        open.insert(process, history.len());
        history.push(Operation { input, call: time, response: None });
    }
    history
}

#[test]
#[ignore = "needs external test tables"]
fn the_verdicts_on_all_porcupine_histories_are_the_same() {
    let verdicts = read_external("porcupine/verdicts.json");
    let verdicts: Vec<Value> = serde_json::from_str(&verdicts).expect("JSON");
    // For each model: histories, linearizable, operations.
    let mut counts: BTreeMap<String, (u32, u32, usize)> = BTreeMap::new();
    for case in &verdicts {
        let file = case["file"].as_str().expect("a file");
        let model = case["model"].as_str().expect("a model");
        let text = read_external(&format!("porcupine/{file}"));
        let (verdict, operations) = match model {
            "cas-register" => {
                let history = parse_jepsen_log(&text);
                (check(&CasRegister, &history, STEPS_MAX), history.len())
            }
            "kv-append" => {
                let history = parse_kv_log(&text);
                (check(&StringKvModel, &history, STEPS_MAX), history.len())
            }
            other => panic!("unknown model {other}"),
        };
        assert_ne!(verdict, Verdict::Unknown, "{file}");
        let linearizable = verdict == Verdict::Linearizable;
        assert_eq!(Some(linearizable), case["linearizable"].as_bool(), "{file}");
        let count = counts.entry(model.to_owned()).or_default();
        count.0 += 1;
        count.1 += u32::from(linearizable);
        count.2 += operations;
    }
    for (model, (ran, linearizable, operations)) in &counts {
        println!(
            "porcupine, {model}: {ran} ran, {ran} passed ({linearizable} linearizable, {} not, \
             {operations} operations), 0 known differences",
            ran - linearizable
        );
    }
    assert_eq!(counts["cas-register"].0, 102);
    assert_eq!(counts["kv-append"].0, 6);
}

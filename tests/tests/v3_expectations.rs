//! Checks the v3 etcdctl against expectations from etcd's own tests, read from an external file.
//! Each row runs in a fresh three-member session. Interactive input is piped in, and a command that
//! would keep running is stopped after two seconds.

use std::collections::BTreeMap;

use lab::{InProcess, Lab, SessionOptions};
use serde_json::Value;

const COMMAND_US_MAX: u64 = 60_000_000;
const PAGE_BYTES: i64 = 4_096;

struct CaseRunner {
    session: InProcess,
    bindings: BTreeMap<String, String>,
    /// All members' endpoints for multi-member cases. Empty for etcdctl's default.
    endpoints: String,
}

fn quote(word: &str) -> String {
    format!("'{}'", word.replace('\'', "'\\''"))
}

fn string_array<'v>(value: &'v Value, key: &str) -> impl Iterator<Item = &'v str> {
    value[key].as_array().into_iter().flatten().map(|text| text.as_str().expect("a text"))
}

impl CaseRunner {
    fn new(case: &Value, profile: &str) -> CaseRunner {
        let pages =
            case["cluster"]["quota_backend_bytes"].as_str().and_then(|t| t.split(' ').next());
        let options = SessionOptions {
            // The default cluster size of etcd's own tests.
            members: 3,
            quota_backend_bytes: pages.map_or(0, |n| n.parse::<i64>().expect("pages") * PAGE_BYTES),
            profile: profile.to_string(),
            ..SessionOptions::default()
        };
        // Cases that specify a cluster size use all endpoints.
        let asks_all = case["cluster"]["size"].is_u64();
        let mut session = InProcess::new(Lab::try_new(options).expect("a session"));
        session.run_to_first_leader(60_000_000).expect("a leader");
        // etcd allows membership changes only after peers have been connected for five seconds.
        session.run_until(session.lab().now() + 7_000_000);
        let mut play = CaseRunner { session, bindings: BTreeMap::new(), endpoints: String::new() };
        if asks_all {
            play.endpoints = "127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379".into();
        }
        let (_, list) = play.exec("etcdctl member list");
        let id_of = |line: &str| line.split(',').next().unwrap_or_default().to_string();
        let m1 = list.lines().find(|line| line.contains(" m1,")).map(id_of).expect("m1 is there");
        let (_, hash) = play.exec("etcdctl endpoint hashkv");
        let hash = hash.trim().rsplit(", ").next().unwrap_or_default().to_string();
        play.bindings.insert("HASH".into(), hash);
        let decimal = u64::from_str_radix(&m1, 16).expect("an id").to_string();
        play.bindings.insert("FIRST_MEMBER_HEX".into(), id_of(&list));
        play.bindings.insert("MEMBER_DECIMAL".into(), decimal);
        for (name, port) in [("EP1", "2379"), ("EP2", "22379"), ("EP3", "32379")] {
            play.bindings.insert(name.into(), format!("127.0.0.1:{port}"));
        }
        play
    }

    fn exec(&mut self, line: &str) -> (i32, String) {
        let until = self.session.lab().now() + COMMAND_US_MAX;
        self.session.exec(line, until).unwrap_or_else(|| panic!("{line} does not end"))
    }

    fn substitute_bindings(&self, text: &str) -> String {
        // Longer names first, because one may be a prefix of another.
        self.bindings
            .iter()
            .rev()
            .fold(text.to_string(), |text, (name, value)| text.replace(&format!("${name}"), value))
    }

    fn command_line(&self, step: &Value, argv: &Value) -> String {
        let mut words = vec!["etcdctl".to_string()];
        if let (Some(user), Some(password)) = (step["user"].as_str(), step["password"].as_str()) {
            words.push(quote(&format!("--user={user}:{password}")));
        }
        if let Some(endpoint) = step["endpoints"].as_str() {
            let name = if endpoint == "leader" { "LEADER" } else { "FOLLOWER" };
            words.push(format!("--endpoints={}", self.bindings[&format!("{name}_ENDPOINT")]));
        } else if !self.endpoints.is_empty() {
            words.push(format!("--endpoints={}", self.endpoints));
        }
        let args = argv.as_array().expect("words").iter();
        words.extend(
            args.map(|word| quote(&self.substitute_bindings(word.as_str().expect("a word")))),
        );
        let mut line = words.join(" ");
        if step["interrupt_after_match"].as_bool() == Some(true) {
            line = format!("timeout 2 {line}");
        }
        for (name, value) in step["env"].as_object().into_iter().flatten() {
            line = format!("{name}={} {line}", quote(value.as_str().expect("a text")));
        }
        let typed: Vec<String> = string_array(step, "stdin_lines")
            .map(|line| quote(&self.substitute_bindings(line)))
            .collect();
        if typed.is_empty() { line } else { format!("printf '%s\\n' {} | {line}", typed.join(" ")) }
    }

    /// Binds the endpoints and ids of the leader and of one follower.
    fn bind_leader(&mut self) {
        let (_, out) = self.exec("etcdctl endpoint status --cluster");
        for line in out.lines() {
            let cells: Vec<&str> = line.split(", ").collect();
            let endpoint = cells[0].trim_start_matches("http://").to_string();
            let id = cells[1].to_string();
            let name = if cells[4] == "true" { "LEADER" } else { "FOLLOWER" };
            if name == "FOLLOWER" {
                self.bindings.insert("TRANSFEREE_HEX".into(), id.clone());
            }
            self.bindings.insert(format!("{name}_ENDPOINT"), endpoint);
            self.bindings.insert(format!("{name}_HEX"), id);
        }
    }

    fn bind_from_output(&mut self, step: &Value, output: &str) {
        for (name, pattern) in step["bind_regex"].as_object().into_iter().flatten() {
            // Every pattern captures a hexadecimal number between two literals.
            let pattern = pattern.as_str().expect("a pattern").trim_start_matches('^');
            let (before, rest) = pattern.split_once('(').expect("a group");
            let after = rest.split_once(')').expect("a group").1;
            let found = output.lines().find_map(|line| {
                let rest = &line[line.find(before)? + before.len()..];
                let end = rest.find(|c: char| !c.is_ascii_hexdigit()).unwrap_or(rest.len());
                rest[end..].starts_with(after).then(|| rest[..end].to_string())
            });
            self.bindings.insert(name.clone(), found.expect("something to bind"));
        }
    }

    /// Returns the mismatch, if any. Each expected text must be on a later line than the previous
    /// one.
    fn find_mismatch(&self, step: &Value, code: i32, output: &str) -> Option<String> {
        let mut lines = output.lines();
        for text in
            string_array(step, "expect_lines_in_order").chain(step["expect_substring"].as_str())
        {
            let text = self.substitute_bindings(text);
            if !lines.any(|line| line.contains(&text)) {
                return Some(format!("no line with {text:?}"));
            }
        }
        for text in string_array(step, "also_contains").map(|text| self.substitute_bindings(text)) {
            if !output.contains(&text) {
                return Some(format!("no {text:?}"));
            }
        }
        if let Some(text) = step["must_not_contain"].as_str().filter(|text| output.contains(*text))
        {
            return Some(format!("{text:?} is there"));
        }
        if let Some(text) =
            step["expect_stdout"].as_str().filter(|text| output.trim() != text.trim())
        {
            return Some(format!("not {text:?}"));
        }
        if step["interrupt_after_match"].as_bool() == Some(true) {
            return None;
        }
        let fails = step["exit_nonzero"].as_bool().unwrap_or(false);
        // etcd's tests check the error message but not the exit status.
        if !fails && string_array(step, "expect_lines_in_order").any(|text| text.contains("Error"))
        {
            return None;
        }
        (fails != (code != 0)).then(|| format!("status {code}"))
    }

    /// Runs one step. The error describes the mismatch.
    fn run_step(&mut self, step: &Value) -> Result<(), String> {
        if let Some(s) = step["advance_seconds"].as_u64() {
            self.exec(&format!("sleep {s}"));
            return Ok(());
        }
        if let Some(name) = step["interrupt"].as_str() {
            self.exec(&format!("kill -INT ${name}; sleep 1"));
            return Ok(());
        }
        if let Some(argv) = step["repeat_until_error"].as_array() {
            let text = step["error_substring"].as_str().expect("a text");
            let verb = argv[0].as_str().expect("a verb");
            let key = argv[1].as_str().expect("a key");
            let value = "b".repeat(PAGE_BYTES as usize);
            let line = format!("while etcdctl {verb} {key} {value} 2>&1; do :; done");
            let (_, out) = self.exec(&line);
            return if out.contains(text) { Ok(()) } else { Err(format!("{line}: {out}")) };
        }
        if let Some(path) = step["http_get"].as_str() {
            let (_, body) = self.exec(&format!("curl -s http://127.0.0.1:2379{path}"));
            // The table is from 3.4. Later releases add a reason to the object.
            let start = step["expect"].as_str().expect("a body").trim_end_matches('}');
            return if body.starts_with(start) { Ok(()) } else { Err(format!("{path}: {body}")) };
        }
        if let Some(file) = step["corrupt_file"].as_str() {
            let line = format!("head -c 512 /dev/zero > z; tail -c +513 {file} >> z; mv z {file}");
            let (code, out) = self.exec(&line);
            return if code == 0 { Ok(()) } else { Err(format!("{line}: {out}")) };
        }
        if let Some(name) = step["as"].as_str() {
            let line = self.command_line(step, &step["spawn"]);
            self.exec(&format!("{line} > {name} 2>&1 & {name}=$!"));
            return self.check_background_output(step, name);
        }
        if let Some(name) = step["expect"].as_str() {
            return self.check_background_output(step, name);
        }
        if step["endpoints"].is_string() {
            self.bind_leader();
        }
        if step["argv"].to_string().contains("$CURRENT_REV") {
            let (_, json) = self.exec("etcdctl get x -w json | jq .header.revision");
            self.bindings.insert("CURRENT_REV".into(), json.trim().to_string());
        }
        let line = self.command_line(step, &step["argv"]);
        let (code, output) = self.exec(&line);
        self.bind_from_output(step, &output);
        let wrong = match step["expect_json"]["revision"].as_i64() {
            Some(revision) => {
                let json: Value = {
                    let last = output.lines().last().unwrap_or_default();
                    serde_json::from_str(last).unwrap_or_default()
                };
                let keys = step["expect_json"]["totalKey_at_least"].as_u64();
                let right = json["revision"] == revision && json["totalKey"].as_u64() >= keys;
                (!right).then(|| "other figures".to_string())
            }
            None => self.find_mismatch(step, code, &output),
        };
        wrong.map_or(Ok(()), |why| Err(format!("{line}: {why} in\n{output}")))
    }

    /// Checks the current output of a background command.
    fn check_background_output(&mut self, step: &Value, name: &str) -> Result<(), String> {
        let (_, output) = self.exec(&format!("sleep 1; cat {name}"));
        let first = output.lines().next().unwrap_or_default().to_string();
        let prefix = step["first_line_prefix"].as_str().unwrap_or_default();
        let other =
            step["different_from"].as_str().map(|other| self.exec(&format!("head -1 {other}")).1);
        let blocks = step["blocks"].as_bool() == Some(true);
        let right = if blocks {
            output.is_empty()
        } else {
            first.starts_with(prefix)
                && !first.is_empty()
                && other.is_none_or(|o| o.trim() != first)
        };
        if right { Ok(()) } else { Err(format!("{name} has said {output:?}")) }
    }
}

#[test]
#[ignore = "needs external test tables"]
fn etcdctl_v3_meets_the_expectations_of_upstream_tests() {
    let text = test_support::read_external("etcdctl/ctl_v3_expectations.jsonl");
    let rows = text.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    let rows: Vec<Value> = rows.filter(|row| row.get("steps").is_some()).collect();
    let mut wrong = Vec::new();
    for profile in ["3.4", "3.5"] {
        let mut cases = 0;
        let mut steps = 0;
        let mut later = 0;
        for case in &rows {
            // The recorded build of 3.4 does not have the flag.
            if profile == "3.4" && case.to_string().contains("--count-only") {
                later += 1;
                continue;
            }
            cases += 1;
            let mut play = CaseRunner::new(case, profile);
            for step in case["steps"].as_array().expect("steps") {
                steps += 1;
                // This row combines three etcd tests that use the same peer URL, so each needs a
                // fresh cluster.
                if case["name"] == "member list/add/update/remove" {
                    play = CaseRunner::new(case, profile);
                }
                if let Err(why) = play.run_step(step) {
                    wrong.push(format!("{profile} {}: {why}", case["name"]));
                    // The remaining steps depend on this one.
                    break;
                }
            }
        }
        let differ = wrong.len();
        println!(
            "ctl_v3_expectations as {profile}: {cases} cases, {steps} steps, {later} for later releases, {differ} differ so far"
        );
        assert!(cases >= 69 && steps >= 300, "only {cases} cases, {steps} steps");
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

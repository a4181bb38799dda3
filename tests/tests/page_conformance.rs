//! Replays a sample of the recordings of real etcd in the page's console. The rendered blocks must
//! match the recorded output.
//!
//! Each case gets a fresh page with the seed, members, profile and flags from its header. Its lines
//! are entered as type-ahead while the simulation is paused, so that no time passes between
//! commands (almost none did in the recording). Single-line commands are typed and longer ones
//! pasted. The simulation then resumes and the blocks are read from the DOM.
//!
//! [`sample_cases`] takes every n-th case, with a different offset for each profile. It skips cases
//! whose members listen on `https`, which no URL parameter can request ([`skip_reason`]).
//! `conformance.rs` runs all cases natively.

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::recordings::{known_differences, recordings};
use etcd_lab_tests::user::{ConsoleBlock, console_blocks};
use host::transcript::{self, Case};
use lab::SessionOptions;
use prover::recordings::{CasePlan, known_difference};
use serde_json::json;
use test_support::{daily_shares, sample};

/// Only one in this many cases runs.
const SAMPLING_STEP: usize = 20;
/// The page's console is a terminal, but the recordings were made with an empty stdin.
const EMPTY_STDIN: &str = "exec < /dev/null";
const FASTEST: &str = "lab speed max";
/// Pauses the simulation after the last command.
const STOP: &str = "lab hold";

/// A recording whose setup can be expressed as URL parameters.
struct PageCase {
    name: String,
    case: Case,
    plan: CasePlan,
}

/// Returns the reason for skipping a case, if any.
fn skip_reason(case: &Case) -> Option<&str> {
    let tls = case.header.get("tls").is_some_and(|value| value == "true");
    tls.then_some("its members listen at https")
}

/// This run's sample. Another `shift` gives other cases.
fn sample_cases(profile: &str, shift: usize) -> Vec<PageCase> {
    let list = known_differences();
    let mut cases = Vec::new();
    for (name, text) in recordings(profile) {
        let case = transcript::parse(&text).unwrap_or_else(|error| panic!("{name}: {error}"));
        match skip_reason(&case).or(known_difference(&list, profile, &name)) {
            Some(why) => println!("{profile} {name} is left out: {why}"),
            None => cases.push((name, case)),
        }
    }

    cases.rotate_left(shift);
    let plan = |(name, case): (String, Case)| {
        let plan = CasePlan::read(&case, profile).unwrap_or_else(|why| panic!("{name}: {why}"));
        PageCase { name, case, plan }
    };
    sample(cases, SAMPLING_STEP).into_iter().map(plan).collect()
}

/// The query string that starts a session with these options.
fn query_string(options: &SessionOptions) -> String {
    let SessionOptions { seed, members, profile, v2, quota_backend_bytes, .. } = options;
    let v2 = u8::from(*v2);
    format!("?seed={seed}&members={members}&profile={profile}&v2={v2}&quota={quota_backend_bytes}")
}

/// Types or pastes the lines one after another, without waiting for them to finish.
fn enter_all(lab: &LabPage, lines: &[String]) {
    lab.id("console-input").click();
    lab.await_promise(
        "(async (lines) => {
            const field = document.querySelector('[data-testid=console-input]');
            for (const line of lines) {
                if (line.includes('\\n')) {
                    const data = new DataTransfer();
                    data.setData('text', line);
                    field.dispatchEvent(new ClipboardEvent('paste',
                        {clipboardData: data, bubbles: true, cancelable: true}));
                } else {
                    document.execCommand('insertText', false, line);
                }
                field.dispatchEvent(new KeyboardEvent('keydown',
                    {key: 'Enter', bubbles: true, cancelable: true}));
            }
        })(args[0])",
        vec![json!(lines)],
    );
}

/// Opens a page for a case, enters its lines and returns the block of each command.
fn replay(lab: &LabPage, page_case: &PageCase) -> Result<Vec<ConsoleBlock>, String> {
    let CasePlan { options, preparation, .. } = &page_case.plan;
    lab.open(&query_string(options));
    let mut lines = vec![FASTEST.to_owned()];
    lines.extend(preparation.iter().cloned());
    lines.extend([EMPTY_STDIN.to_owned(), "pwd".to_owned()]);
    let before = lines.len();
    lines.extend(page_case.case.steps.iter().map(|step| step.command.clone()));
    lines.push(STOP.to_owned());
    lab.act(json!({"kind": "hold"}));
    enter_all(lab, &lines);
    lab.act(json!({"kind": "play"}));
    // A line that is taken as a continuation gets no block. That error is reported below.
    let drawn_and_ended = "return [
        document.querySelectorAll('li.block:not(.echo) .typed').length,
        document.querySelectorAll('li.block[data-code=\"\"]').length]";
    lab.wait_until(&page_case.name, || lab.eval(drawn_and_ended) == json!([lines.len(), 0]));
    let mut seen: Vec<ConsoleBlock> =
        console_blocks(lab).into_iter().filter(|block| !block.echo).collect();
    if let Some(other) = seen.iter().zip(&lines).find(|(block, line)| block.line != **line) {
        return Err(format!("the block of {:?} is {:?}", other.1, other.0.line));
    }
    if seen.len() != lines.len() {
        return Err(format!("{} lines make {} blocks", lines.len(), seen.len()));
    }
    if let Some(bad) = seen[..before].iter().find(|block| block.status != Some(0)) {
        return Err(format!("to begin: {}: {}", bad.line, bad.output));
    }
    let violations = lab.state()["violations"].take();
    if violations != json!([]) {
        return Err(format!("violations: {violations}"));
    }
    seen.truncate(lines.len() - 1);
    Ok(seen.split_off(before - 1))
}

/// The differences between the page's output and a recording.
#[derive(Default)]
struct Verdict {
    diffs: Vec<String>,
    compared: usize,
}

fn compare_output(page_case: &PageCase, seen: &[ConsoleBlock]) -> Verdict {
    let mut verdict = Verdict::default();
    let (pwd, seen) = seen.split_first().expect("the directory is asked for");
    for (step, block) in page_case.case.steps.iter().zip(seen) {
        let status = block.status.expect("all of it has ended") as i32;
        verdict.compared += 1;
        let diff = transcript::diff_step(step, status, &block.output, pwd.output.trim_end());
        verdict.diffs.extend(diff);
    }
    verdict
}

/// Asserts that the chosen cases of a profile produce the recorded output on the page.
fn check_profile(profile: &str, shift: usize) {
    let lab = LabPage::start();
    let mut wrong = Vec::new();
    let mut compared = Vec::new();
    let chosen = sample_cases(profile, shift);
    for page_case in &chosen {
        match replay(&lab, page_case) {
            Err(why) => wrong.push(format!("{}: {why}", page_case.name)),
            Ok(seen) => {
                let verdict = compare_output(page_case, &seen);
                compared.push(verdict.compared);
                if !verdict.diffs.is_empty() {
                    wrong.push(format!("{}:\n{}", page_case.name, verdict.diffs.join("")));
                }
            }
        }
        lab.assert_clean();
    }
    let all = recordings(profile).len();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(chosen.len() * SAMPLING_STEP >= all, "only {} of {all}", chosen.len());
    for share in daily_shares(&compared, SAMPLING_STEP) {
        assert!(share.iter().copied().sum::<usize>() >= 5 * share.len(), "only {share:?} commands");
    }
}

#[test]
fn recorded_commands_answer_on_the_page_as_etcd_3_4_did() {
    check_profile("3.4", 0);
}

#[test]
fn recorded_commands_answer_on_the_page_as_etcd_3_5_did() {
    check_profile("3.5", 2);
}

#[test]
fn an_altered_recording_fails_on_the_page() {
    let lab = LabPage::start();
    let mut all = recordings("3.4").into_iter();
    let (name, text) =
        all.find(|(name, _)| name == "v3-kv/put-get-basic").expect("the first steps");
    let case = transcript::parse(&text).expect("it is replayed natively too");
    let plan = CasePlan::read(&case, "3.4").expect("it asks for nothing special");
    let page_case = &mut PageCase { name, case, plan };
    let seen = replay(&lab, page_case).expect("it runs");
    assert_eq!(compare_output(page_case, &seen).diffs, Vec::<String>::new());

    // Alter an output line, add a line, change a status, and change a command.
    let steps = &mut page_case.case.steps;
    assert_eq!(steps[0].output, ["OK"]);
    steps[0].output = vec!["KO".into()];
    steps[1].output.push(String::new());
    steps[2].status += 1;
    steps[3].command.push_str(" && echo more");
    let seen = replay(&lab, page_case).expect("it runs");
    let diffs = compare_output(page_case, &seen).diffs;
    let found = ["-KO\n+OK\n", "\n-\n", "\n-? 1\n+? 0\n", "\n+more\n"];
    assert_eq!(diffs.len(), found.len(), "{diffs:#?}");
    for (diff, part) in diffs.iter().zip(found) {
        assert!(diff.contains(part), "{part:?} is not in {diff}");
    }
}

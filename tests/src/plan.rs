//! A plan of actions at fixed virtual times, which can run natively or on the page.
//!
//! Both must produce the same run. Tests compare the trace hash, the event count and the console
//! output.

use lab::{Action, InProcess, Lab, LabEvent, ProcessAction, SessionOptions};
use serde_json::{Value, json};
use test_support::XorShift64;

use crate::browser;

/// One step of a plan. Only [`Step::Run`] advances time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Runs up to and including this virtual millisecond, then pauses.
    Run(u64),
    /// Sends `kill -9` to the current leader, which becomes the victim.
    KillLeader,
    /// Starts the victim again.
    StartVictim,
    /// Enters a line in the console of `client`. Its result is collected at the end of the plan.
    Exec(&'static str),
}

/// The results by which runs are compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    pub trace_hash: String,
    pub events: u64,
    pub victim: String,
    /// Exit code and merged output of each line, in order.
    pub results: Vec<(i64, String)>,
    pub violations: Vec<String>,
}

/// How a native run is divided into time windows. The choice must not affect the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WindowPolicy {
    /// As wide as the lookahead allows.
    Widest,
    /// At most this many virtual microseconds; 1 runs event by event.
    AtMost(u64),
    /// Of random widths, with stops at random times between them.
    Random,
}

/// Runs the plan in this process.
pub fn run_native(seed: u64, members: u32, plan: &[Step], windows: WindowPolicy) -> Outcome {
    let options = SessionOptions { seed, members, ..SessionOptions::default() };
    let mut run = InProcess::new(Lab::try_new(options).expect("these options are good"));
    let mut widths = WindowGenerator::new(windows);
    let mut victim = String::new();
    let mut lines = Vec::new();
    let act = |run: &mut InProcess, kind, member: &str| {
        let action = Action::Member { kind, member: member.to_owned() };
        run.lab_mut().try_act(&action).expect("the action applies");
    };
    for step in plan {
        match step {
            Step::Run(until_ms) => {
                let until = until_ms * 1000;
                while run.lab().now() < until {
                    let (width_us, stop) = widths.next_window(run.lab().now(), until);
                    run.set_width_us(width_us);
                    if !run.run_window(stop) {
                        run.run_until(stop);
                    }
                }
                run.run_until(until);
            }
            Step::KillLeader => {
                let leader = run.lab().world().leader().expect("somebody leads by now");
                victim = format!("m{}", leader + 1);
                act(&mut run, ProcessAction::Kill, &victim);
            }
            Step::StartVictim => act(&mut run, ProcessAction::Start, &victim),
            Step::Exec(line) => lines.push(run.lab_mut().try_exec("client", line).expect("a host")),
        }
    }
    let events = run.take_events();
    let answer = |wanted: &u64| {
        let mut all = events.iter();
        let found = all.find_map(|event| match event {
            LabEvent::Done { exec, code, output, .. } if exec == wanted => {
                Some((i64::from(*code), output.clone()))
            }
            _ => None,
        });
        found.unwrap_or_else(|| panic!("line {wanted} had not ended when the plan was through"))
    };
    Outcome {
        trace_hash: run.lab().trace_hash(),
        events: run.lab().world().events(),
        victim,
        results: lines.iter().map(answer).collect(),
        violations: run.lab().world().violations().to_vec(),
    }
}

/// Generates window widths and the stop times between windows.
struct WindowGenerator {
    windows: WindowPolicy,
    random: XorShift64,
}

impl WindowGenerator {
    fn new(windows: WindowPolicy) -> WindowGenerator {
        WindowGenerator { windows, random: XorShift64(0x9e37_79b9_7f4a_7c15) }
    }

    /// Returns the maximum width of the next window and the time to stop at.
    fn next_window(&mut self, now: u64, until: u64) -> (u64, u64) {
        match self.windows {
            WindowPolicy::Widest => (u64::MAX, until),
            WindowPolicy::AtMost(width_us) => (width_us, until),
            WindowPolicy::Random => {
                let width_us = 1 + self.random.next_u64() % 7_000;
                (width_us, until.min(now + 1 + self.random.next_u64() % 33_333))
            }
        }
    }
}

/// Runs a plan through `window.etcdlab`. With `pauses`, it also pauses, changes speed and
/// single-steps at random (`Math.random`) on the way to each target time.
const RUNNER: &str = r#"(async ([plan, pauses]) => {
    const lab = window.etcdlab;
    const between = (low, high) => low + Math.floor(Math.random() * (high - low));
    const pick = (list) => list[between(0, list.length)];
    const pause = async () => {
        await lab.act({kind: 'speed', value: pick([0.01, 0.2, 1, 3])});
        const playing = lab.act({kind: 'play'});
        // A timer could wait seconds for slow drawing, and the cluster would pass its next input.
        for (const end = performance.now() + between(1, 60); performance.now() < end; );
        await Promise.all([playing, lab.act({kind: 'hold'})]);
        for (let n = between(0, 4); n > 0; n -= 1) {
            await lab.act({kind: 'step', what: pick(['event', 'message'])});
        }
    };
    const paused = [];
    const lines = [];
    let victim = '';
    for (const step of plan) {
        if (step.run !== undefined) {
            if (pauses) {
                // On a busy machine each pause comes late, so leave a margin before the next input.
                for (let n = 0; n < 6 && (n === 0 || lab.state().time_ms < step.run - 1500); n += 1) await pause();
                paused.push(lab.state().time_ms);
            }
            await lab.act({kind: 'run', until_ms: step.run});
            const time = lab.state().time_ms;
            if (time !== step.run) throw new Error(`held at ${time} ms, not at ${step.run} ms`);
        } else if (step.exec !== undefined) {
            lines.push(lab.exec(step.exec));
        } else if (step.kill) {
            const leaders = lab.state().members
                .filter((m) => m.role === 'leader' && m.status === 'running');
            if (leaders.length !== 1) throw new Error(`${leaders.length} leaders`);
            victim = leaders[0].name;
            await lab.act({kind: 'kill', member: victim});
        } else {
            await lab.act({kind: 'start', member: victim});
        }
    }
    const {events, violations} = lab.state();
    const answers = await Promise.all(lines);
    return {hash: await lab.traceHash(), events, victim, answers, violations, paused};
})(args)"#;

/// Runs the plan on the open page. Also returns the virtual time of the last pause before each
/// [`Step::Run`].
pub fn run_on_page(lab: &browser::LabPage, plan: &[Step], pauses: bool) -> (Outcome, Vec<u64>) {
    let steps: Vec<Value> = plan
        .iter()
        .map(|step| match step {
            Step::Run(until_ms) => json!({"run": until_ms}),
            Step::KillLeader => json!({"kill": true}),
            Step::StartVictim => json!({"start": true}),
            Step::Exec(line) => json!({"exec": line}),
        })
        .collect();
    let answer = lab.await_promise(RUNNER, vec![json!(steps), json!(pauses)]);
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    let answers = answer["answers"].as_array().expect("a list of answers").iter();
    let outcome = Outcome {
        trace_hash: text(&answer["hash"]),
        events: answer["events"].as_u64().expect("a count"),
        victim: text(&answer["victim"]),
        results: answers
            .map(|a| (a["code"].as_i64().expect("a code"), text(&a["output"])))
            .collect(),
        violations: serde_json::from_value(answer["violations"].clone()).expect("a list of texts"),
    };
    (outcome, serde_json::from_value(answer["paused"].clone()).expect("a list of moments"))
}

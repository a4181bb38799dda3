//! Tests `lab why` by experiment: a session is run again without the inputs that were blamed, and
//! without each of the others.

mod cases;
mod generated;

use std::cell::RefCell;
use std::collections::BTreeMap;

use host::{Host, HostOptions};
use lab::{InProcess, Lab, SessionOptions, WorldOptions};
use serde_json::Value;

const LINE_US: u64 = 120_000_000;
const RESEEDS: u64 = 10;

/// A set of a script's lines, with one bit for each.
type Lines = u32;

#[derive(Clone, Debug)]
struct Line {
    text: String,
    /// Until the next line. It also passes when this one is left out.
    pause_us: u64,
}

#[derive(Clone, Debug, Default)]
struct Script {
    options: SessionOptions,
    /// A scene's commands, which are never left out.
    setup: String,
    lines: Vec<Line>,
    /// The command whose result is the session's outcome.
    probe: String,
    /// The words after `lab why`.
    question: String,
}

struct Run {
    session: InProcess,
    /// When each line was entered.
    times_ms: Vec<u64>,
    outcome: String,
}

impl Run {
    fn exec(&mut self, line: &str) -> (i32, String) {
        let until = self.session.lab().now() + LINE_US;
        self.session.exec(line, until).unwrap_or_else(|| panic!("it does not end: {line}"))
    }

    fn ask(&mut self, question: &str) -> Value {
        let (_, text) = self.exec(&format!("lab why --json {question}"));
        serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"))
    }
}

/// The errors that only say that no member could serve a request. Which one appears is chance.
const UNAVAILABLE: [&str; 6] = [
    "deadline exceeded",
    "request timed out",
    "leader changed",
    "no leader",
    "Unavailable",
    "unhealthy cluster\n",
];

impl Script {
    fn all_lines(&self) -> Lines {
        (1 << self.lines.len()) - 1
    }

    fn run(&self, present: Lines) -> Run {
        self.run_reseeded(present, 0)
    }

    /// With a `reseed` other than 0, the timeouts after the first election differ.
    fn run_reseeded(&self, present: Lines, reseed: u64) -> Run {
        let world = WorldOptions::new(self.options.seed);
        let lab = Lab::from_config(
            lab::LabConfig { world, ..lab::LabConfig::new(self.options.clone()) },
            |mut it| {
                it.files.insert("/root/start.sh".into(), self.setup.clone().into());
                Box::new(Host::new(HostOptions { terminal: false, ..it }))
            },
        );
        let mut session = InProcess::new(lab.expect("good options"));
        session.set_copier(None);
        let mut run = Run { session, times_ms: Vec::new(), outcome: String::new() };
        run.session.run_to_first_leader(LINE_US).expect("a first leader");
        assert_eq!(run.exec("source start.sh; sleep 1").0, 0);
        if reseed > 0 {
            assert_eq!(run.exec(&format!("lab reseed {reseed}")).0, 0);
        }
        for (at, line) in self.lines.iter().enumerate() {
            let start_us = run.session.lab().now();
            run.times_ms.push(start_us / 1000);
            if present >> at & 1 == 1 {
                run.exec(&line.text);
            }
            run.session.run_until(start_us + line.pause_us);
        }
        let (code, output) = run.exec(&self.probe);
        let last = output.lines().last().unwrap_or_default();
        let is_unavailable =
            code != 0 && UNAVAILABLE.iter().any(|it| format!("{last}\n").contains(it));
        run.outcome = match code {
            _ if is_unavailable && !last.contains("etcdserver: unhealthy") => "unavailable".into(),
            0 => format!("ok: {}", output.lines().next().unwrap_or_default()),
            _ => format!("error: {last}"),
        };
        run
    }

    /// The lines that an answer blames.
    fn blamed(&self, run: &Run, answer: &Value) -> Result<Lines, String> {
        let mut blamed = 0;
        for cause in answer["causes"].as_array().into_iter().flatten() {
            let time_ms = cause["time_ms"].as_u64().unwrap_or_default();
            let is_it = |at: &usize| {
                cause["command"] == self.lines[*at].text && run.times_ms[*at] <= time_ms
            };
            let at = (0..self.lines.len()).rfind(is_it);
            blamed |= 1 << at.ok_or_else(|| format!("no such line was typed: {cause}"))?;
        }
        Ok(blamed)
    }

    /// Checks the blamed lines against runs that leave out some of the `optional` lines.
    ///
    /// Leaving out a fault can change who wins a later election, and so whether another fault hits
    /// the leader. A line may therefore also show its effect with other timeouts, after the same
    /// first election.
    fn test_blame(&self, outcome: &str, blamed: Lines, optional: Lines) -> Result<(), String> {
        let fixed = self.all_lines() & !optional;
        let known = RefCell::new(BTreeMap::from([((optional, 0), true)]));
        let recurs = |present: Lines, reseed: u64| {
            let run = || self.run_reseeded(fixed | present, reseed).outcome == outcome;
            *known.borrow_mut().entry((present, reseed)).or_insert_with(run)
        };
        if blamed != 0 && (0..=RESEEDS).all(|reseed| recurs(optional & !blamed, reseed)) {
            return Err("a cause is missing: the same happens without the blamed lines".into());
        }
        if !(0..=RESEEDS).any(|reseed| recurs(blamed, reseed)) {
            return Err("a cause is missing: the blamed lines alone are not enough".into());
        }
        for at in (0..self.lines.len()).filter(|at| blamed >> at & 1 == 1) {
            let line = 1 << at;
            let others = || (0..=blamed).rev().filter(|set| set & !(blamed & !line) == 0);
            let matters =
                |reseed| others().any(|set| recurs(set | line, reseed) && !recurs(set, reseed));
            if !(0..=RESEEDS).any(matters) {
                return Err(format!("`{}` is blamed, but changes nothing", self.lines[at].text));
            }
        }
        Ok(())
    }

    /// The script as it can be typed, and its answer.
    fn describe(&self, run: &mut Run) -> String {
        let SessionOptions { seed, members, profile, .. } = &self.options;
        let lines =
            self.lines.iter().map(|it| format!("{}  # {} ms\n", it.text, it.pause_us / 1000));
        format!(
            "seed {seed}, {members} members, {profile}\n{}{}  # {}\n{}",
            String::from_iter(lines),
            self.probe,
            run.outcome.clone(),
            run.exec(&format!("lab why {}", self.question)).1
        )
    }
}

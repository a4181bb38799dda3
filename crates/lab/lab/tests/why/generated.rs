//! Random sessions with several faults, some of them harmless or repaired.

use lab::SessionOptions;
use member::rng::{Purpose, random_range};
use test_support::{daily_shares, sample};

use super::{Line, Lines, Run, Script};

const SAMPLING_STEP: usize = 50;

struct Dice {
    seed: u64,
    draws: u64,
}

impl Dice {
    fn below(&mut self, count: usize) -> usize {
        self.draws += 1;
        random_range(self.seed, Purpose::Workload, 0, self.draws, 0, count as u64 - 1) as usize
    }

    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())]
    }
}

/// A script, and its faults that are not repaired. The others are history, which decides who leads.
fn generate(seed: u64) -> (Script, Lines) {
    let mut dice = Dice { seed, draws: 0 };
    let count = dice.pick(&[3, 3, 5]);
    let profile = dice.pick(&["3.4", "3.6", "3.7"]).into();
    let options = SessionOptions { seed, members: count as u32, profile, ..Default::default() };
    let mut script = Script { options, setup: "etcdctl put old 1".into(), ..Script::default() };
    let mut healthy: Vec<usize> = (1..=count).collect();
    let mut faults = 0;
    let mut is_cut = false;
    for _ in 0..2 + dice.below(3) {
        let Some(member) = (!healthy.is_empty()).then(|| healthy.remove(dice.below(healthy.len())))
        else {
            break;
        };
        let (fault, repair) = match dice.below(if is_cut { 6 } else { 9 }) {
            0 | 1 => (format!("lab kill m{member}"), format!("lab start m{member}")),
            2 => (format!("lab stop m{member}"), format!("lab start m{member}")),
            3 => (format!("lab pause m{member}"), format!("lab resume m{member}")),
            4 | 5 => {
                let latency = dice.pick(&["20ms", "20ms", "60s"]);
                (format!("lab disk m{member} slow {latency}"), String::new())
            }
            _ => {
                is_cut = true;
                let partner = if count > 3 { 1 + dice.below(count) } else { member };
                let side = |is_near: bool| {
                    let members =
                        (1..=count).filter(|it| [member, partner].contains(it) == is_near);
                    Vec::from_iter(members.map(|it| format!("m{it}"))).join(",")
                };
                (format!("lab cut '{}|{}'", side(true), side(false)), "lab heal".into())
            }
        };
        let is_repaired = !repair.is_empty() && dice.below(4) == 0;
        faults |= u32::from(!is_repaired) << script.lines.len();
        // A member that is still stopping cannot be started.
        let is_brief = dice.below(3) == 0 && !(is_repaired && fault.contains("stop"));
        script
            .lines
            .push(Line { text: fault, pause_us: if is_brief { 50_000 } else { 8_000_000 } });
        if is_repaired {
            script.lines.push(Line { text: repair, pause_us: 8_000_000 });
        }
    }
    let request = dice.pick(&["put new 2", "put new 2", "get old", "get old --consistency=s"]);
    let port = dice.pick(&[2379, 22379, 32379]);
    script.probe = format!("etcdctl --endpoints=127.0.0.1:{port} {request}");
    (script, faults)
}

/// Repairs everything, and compares "Was it written?" with the store.
fn test_effect(run: &mut Run, members: u32, claim: &str) -> Result<(), String> {
    let repair = "for v in resume start; do lab $v m$n; done; lab disk m$n heal";
    run.exec(&format!("lab heal; for n in $(seq {members}); do {repair}; done; sleep 100"));
    let later = run.ask("")["written"].clone();
    let (code, value) = run.exec("etcdctl get new");
    let truth = if value.is_empty() { "no" } else { "yes" };
    match [claim, later.as_str().unwrap_or_default()] {
        _ if code != 0 => Err(format!("the cluster did not recover: {value}")),
        [first, later] if [truth, "undecided"].contains(&first) && later == truth => Ok(()),
        claims => Err(format!("written: {claims:?}, but the store says {truth}")),
    }
}

/// The result of a session's last command.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Probe {
    Succeeded,
    Explained,
    Unexplained,
}

fn test_session(seed: u64) -> Result<Probe, String> {
    let (script, faults) = generate(seed);
    let mut run = script.run(script.all_lines());
    let answer = run.ask("");
    let description = script.describe(&mut run);
    let has_failed = !run.outcome.starts_with("ok");
    let is_known = answer["is_known"] == true;
    let mut test = || {
        let blamed = script.blamed(&run, &answer)?;
        if !has_failed && blamed != 0 {
            return Err("a fault is blamed for a success".into());
        }
        if has_failed && is_known {
            script.test_blame(&run.outcome, blamed, faults | blamed)?;
        }
        match answer["written"].as_str() {
            Some(claim) => test_effect(&mut run, script.options.members, claim),
            None if script.probe.contains("put") => Err("it does not say what was written".into()),
            None => Ok(()),
        }
    };
    test().map_err(|error| format!("{error}\n{description}"))?;

    Ok(match (has_failed, is_known) {
        (false, _) => Probe::Succeeded,
        (true, true) => Probe::Explained,
        (true, false) => Probe::Unexplained,
    })
}

#[test]
fn random_failures_are_blamed_on_exactly_their_causes() {
    let probes = Vec::from_iter(sample(1..=2_000, SAMPLING_STEP).into_iter().map(test_session));
    let errors = Vec::from_iter(probes.iter().filter_map(|it| it.clone().err()));
    assert!(errors.is_empty(), "{}", errors.join("\n"));

    for share in daily_shares(&probes, SAMPLING_STEP) {
        let count = |probe| share.iter().filter(|it| ***it == Ok(probe)).count();
        let explained = count(Probe::Explained);
        let failures = explained + count(Probe::Unexplained);
        println!("{explained} of {failures} failures in {} sessions are explained", share.len());
        assert!(failures * 4 > share.len() && explained * 100 >= failures * 95);
    }
}

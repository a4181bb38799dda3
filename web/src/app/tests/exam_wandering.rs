//! Drives the state machine and the storage rules with random navigation, reloads, two tabs, full
//! storage and site updates. A cluster is modelled as its list of commands.

use crate::activity::learner::exam_store::AttemptPlace;
use crate::activity::learner::rivals;
use crate::browser::storage::{self, Stores};
use host_query::GoalView;
use practice::{Exam, InputsHash, Observation, Reference, Scenario, Task, TaskVersion, Verdict};
use std::collections::BTreeMap;
use std::rc::Rc;
use test_support::wandering::{Step, steps};

const SEEDS: u64 = 400;
const STEPS: usize = 80;
const TASKS: [&str; 2] = ["a", "b"];
const PLAYGROUND: &str = "seed=1";
const NEEDS_VERSION: &str = "solve version ";

/// An exam's seed and a task's id.
type TaskKey = (u64, String);

/// Each version reorders the tasks and shifts their weights. Every second one changes their goals.
fn exam(version: u32) -> Exam {
    let task = |(id, weight): (&str, u8)| Task {
        scenario: Scenario { id: id.into(), variants: 5, ..Scenario::default() },
        weight,
        drill: None,
    };
    let weight = 50 + (version % 3) as u8 * 10;
    let mut tasks =
        Vec::from(["a", "b"].map(|id| task((id, if id == "a" { weight } else { 100 - weight }))));
    tasks.rotate_left(version as usize % 2);
    Exam { id: "cka".into(), minutes: 60, tasks, ..Exam::default() }
}

#[derive(Clone, Default)]
struct Cluster {
    /// The query that opens it.
    owner: String,

    /// Each with a unique time.
    commands: Vec<(u64, String)>,
    observed: Option<InputsHash>,
}

impl Cluster {
    fn task(&self) -> Option<TaskKey> {
        let Reference::Exam { seed, task, .. } =
            Reference::parse(self.owner.strip_prefix("lesson=")?)?
        else {
            return None;
        };
        Some((seed, task?))
    }

    fn recording(&self) -> String {
        let words = self.commands.iter().map(|(time, text)| format!("{time}={text}"));
        words.collect::<Vec<_>>().join(",").replace(' ', "_")
    }

    fn replay(&mut self, recording: Option<&str>) {
        let command = |word: &str| {
            let (time, text) = word.split_once('=').expect("it was recorded");
            (time.parse().expect("a time"), text.replace('_', " "))
        };
        self.commands = recording.iter().flat_map(|text| text.split(',')).map(command).collect();
        self.observed = None;
    }
}

struct Tab {
    stores: Stores,
    suspended: Vec<Cluster>,
    shown: Cluster,
    version: u32,
    /// The points that were earned in this tab, and that no command or reset has given up since.
    earned: BTreeMap<TaskKey, u8>,
}

impl Tab {
    fn with_place<R>(&self, seed: u64, read: impl FnOnce(AttemptPlace<'_>) -> R) -> R {
        let exam = exam(self.version);
        read(AttemptPlace { stores: self.stores.clone(), exam: &exam, seed, assigned: None })
    }

    fn stored_task(&self, (seed, id): &TaskKey) -> practice::TaskAttempt {
        self.with_place(*seed, |place| place.load().task(id).cloned().expect("it has both tasks"))
    }

    fn open(&mut self, owner: &str) {
        if self.shown.owner == owner {
            return;
        }
        let known = self.suspended.iter().position(|it| it.owner == owner);
        let incoming = known.map(|at| self.suspended.remove(at)).unwrap_or_else(|| {
            let mut cluster = Cluster { owner: owner.into(), ..Cluster::default() };
            cluster.replay(cluster.task().and_then(|it| self.stored_task(&it).session).as_deref());
            cluster
        });
        self.suspended.push(std::mem::replace(&mut self.shown, incoming));
        // Only one session of each kind keeps running.
        self.suspended.retain(|it| it.owner.split('=').next() != owner.split('=').next());
    }

    /// Checks the goals of the shown task, as the page does every second.
    fn observe(&mut self, now: u64) {
        let Some(task) = self.shown.task() else { return };
        let goals_version = self.version / 2;
        let last = self.shown.commands.iter().rfind(|(_, text)| text != "ls");
        let met = last.is_some_and(|(_, text)| *text == format!("{NEEDS_VERSION}{goals_version}"));
        let prefixes =
            self.shown.commands.iter().scan(InputsHash::default(), |hash, (time, text)| {
                *hash = hash.then(*time, text);
                Some(*hash)
            });
        let history: Vec<_> = prefixes.collect();
        let inputs = history.last().copied().unwrap_or_default();
        let mut verdict = Verdict::Current;
        self.with_place(task.0, |place| {
            place.update(&mut |attempt| {
                let position = place.exam.tasks.iter().position(|it| it.scenario.id == task.1);
                let position = position.expect("it has both tasks");
                let variant = attempt.variant(place.exam, position);
                let graded = attempt.tasks[position].version;
                assert!(graded.is_none_or(|it| it.variant == variant), "the variant changed");
                verdict = attempt.tasks[position].observe(&Observation {
                    version: TaskVersion { variant, hash: goals_version },
                    inputs,
                    history: &history,
                    previous_inputs: self.shown.observed,
                    goals: Some(&[GoalView { met, ..GoalView::default() }]),
                    time_us: now,
                    is_settled: true,
                    is_over: false,
                    recording: &|| self.shown.recording(),
                });
            })
        });
        let was_first = self.shown.observed.replace(inputs).is_none();
        if verdict == Verdict::Outdated {
            let recording = self.stored_task(&task).session;
            let is_replay = was_first && recording == Some(self.shown.recording());
            assert!(!is_replay, "a replay is outdated at once");
            self.shown.replay(recording.as_deref());
            self.observe(now);
        }
    }

    fn enter(&mut self, now: u64, command: &str) {
        self.shown.commands.push((now, command.into()));
    }

    /// Keeps the shown session and the tab's storage.
    fn reload(&mut self, version: u32) {
        self.suspended.clear();
        self.shown.observed = None;
        self.version = version;
    }
}

struct Browser {
    shared: Rc<storage::Browser>,
    /// The current one first.
    tabs: [Tab; 2],
    version: u32,

    /// The points that have reached the shared storage, and that nobody has given up since.
    durable: BTreeMap<TaskKey, u8>,
}

impl Browser {
    fn new() -> Browser {
        let shared = Rc::new(storage::Browser::default());
        let tab = |()| Tab {
            stores: shared.open_tab(),
            suspended: Vec::new(),
            shown: Cluster { owner: PLAYGROUND.into(), ..Cluster::default() },
            version: 0,
            earned: BTreeMap::new(),
        };
        let tabs = [(); 2].map(tab);
        Browser { shared, tabs, version: 0, durable: BTreeMap::new() }
    }

    fn give_up(&mut self, task: &TaskKey) {
        self.durable.remove(task);
        self.tabs.iter_mut().for_each(|tab| _ = tab.earned.remove(task));
    }

    fn perform(&mut self, step: Step, now: u64) {
        let task = self.tabs[0].shown.task();
        let tab = &mut self.tabs[0];
        match (step, task) {
            (Step::OpenPlayground, _) => tab.open(PLAYGROUND),
            (Step::OpenLesson, _) => tab.open("lesson=v1"),
            (Step::OpenDrill, _) => tab.open("drill=put"),
            (Step::OpenTask { attempt, task }, _) => {
                let seed = 6 + attempt as u64;
                tab.open(&format!("lesson=exam.cka.{seed}.{}", TASKS[task]));
                tab.with_place(seed, |it| {
                    it.update(&mut |it| _ = it.started_ms.get_or_insert(now))
                });
            }
            (Step::Work, _) => tab.enter(now, "ls"),
            (Step::SolveTask, Some(task)) => {
                tab.enter(now, &format!("{NEEDS_VERSION}{}", tab.version / 2));
                tab.observe(now);
                let solved = tab.stored_task(&task);
                assert!(solved.points() >= solved.weight, "the solution earns nothing");
                tab.earned.insert(task, solved.weight);
            }
            (Step::DamageTask, Some(task)) => {
                tab.enter(now, "damage");
                self.give_up(&task);
            }
            (Step::ResetTask, Some(task)) => {
                tab.with_place(task.0, |place| {
                    place.update(&mut |it| it.task_mut(&task.1).expect("it exists").reset())
                });
                tab.shown.commands.clear();
                self.give_up(&task);
            }
            (Step::SolveTask | Step::DamageTask | Step::ResetTask, None) => {}
            (Step::Reload, _) => tab.reload(self.version),
            (Step::SwitchTab, _) => self.tabs.swap(0, 1),
            (Step::FillStorage, _) => self.shared.is_full.set(true),
            (Step::FreeStorage, _) => self.shared.is_full.set(false),
            (Step::UpdateSite, _) => self.version += 1,
        }
        self.tabs.iter().for_each(|tab| rivals::merge_all(&tab.stores));
        self.tabs[0].observe(now);
    }

    fn check_rules(&mut self) {
        let has_own_copies = self.shared.is_full.get();
        for tab in &mut self.tabs {
            for task in [6, 7].into_iter().flat_map(|seed| TASKS.map(|id| (seed, id.to_string()))) {
                let points = tab.stored_task(&task).points();
                let least = tab.earned.get(&task).max(self.durable.get(&task));
                assert!(least.is_none_or(|least| points >= *least), "{task:?} fell to {points}");
            }
            // What one tab has earned, the others see as soon as it fits into the storage.
            if !has_own_copies {
                self.durable.extend(tab.earned.clone());
            }
        }
    }
}

#[test]
fn a_wandering_candidate_loses_nothing() {
    for seed in test_support::sample(1..=SEEDS, 5) {
        let mut steps = steps(seed, STEPS);
        if !breaks_a_rule(&steps) {
            continue;
        }
        for at in (0..steps.len()).rev() {
            let fewer = [&steps[..at], &steps[at + 1..]].concat();
            if breaks_a_rule(&fewer) {
                steps = fewer;
            }
        }
        panic!("seed {seed}, shrunk to {steps:?}");
    }
}

fn breaks_a_rule(steps: &[Step]) -> bool {
    let wander = || {
        let mut browser = Browser::new();
        for (now, step) in (1..).zip(steps) {
            browser.perform(*step, now);
            browser.check_rules();
        }
    };
    std::panic::catch_unwind(wander).is_err()
}

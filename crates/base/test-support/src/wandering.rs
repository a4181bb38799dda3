//! Seeded sequences of what an impatient exam candidate does. The page's state machine is tested
//! with thousands of them, and a browser with a few.

/// One action, in the current tab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    OpenPlayground,
    OpenLesson,
    OpenDrill,
    /// Opens one of two tasks in one of two attempts, and starts the attempt.
    OpenTask {
        attempt: usize,
        task: usize,
    },
    /// Enters a command that changes no goal.
    Work,
    /// These three do nothing outside an exam.
    SolveTask,
    DamageTask,
    ResetTask,
    Reload,
    /// Goes to the other of two tabs.
    SwitchTab,
    FillStorage,
    FreeStorage,
    /// Publishes another version of the exam, which a tab gets at its next reload.
    UpdateSite,
}

/// The first `count` steps of a seed.
pub fn steps(seed: u64, count: usize) -> Vec<Step> {
    let mut random = primitives::SplitMix64(seed);
    let mut below = move |limit| random.index(limit);
    let step = |_| match below(25) {
        0 | 1 => Step::OpenPlayground,
        2 => Step::OpenLesson,
        3 => Step::OpenDrill,
        4..=8 => Step::OpenTask { attempt: usize::from(below(4) == 0), task: below(2) },
        9..=11 => Step::Work,
        12..=14 => Step::SolveTask,
        15 => Step::DamageTask,
        16 => Step::ResetTask,
        17 | 18 => Step::Reload,
        19..=21 => Step::SwitchTab,
        22 => Step::FillStorage,
        23 => Step::FreeStorage,
        _ => Step::UpdateSite,
    };
    (0..count).map(step).collect()
}

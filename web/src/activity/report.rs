//! The text of **Report a problem**. It is in English, for the task's author, and says no
//! more about the task than the page has shown. Pure.

use super::Activity;
use super::guide::step::Phase;
use super::state::State;
use host_query::GoalView;
use lesson_data::library::Category;

/// One line for each goal. `reason` is the one that the page shows, with the index of its goal.
fn describe_goals(goals: &[GoalView], reason: Option<(usize, String)>) -> String {
    let line = |(at, goal): (usize, &GoalView)| match reason.as_ref().filter(|it| it.0 == at) {
        Some((_, reason)) => format!("\n  [ ] {} (Not yet: {reason})", goal.text),
        None => format!("\n  [{}] {}", if goal.met { 'x' } else { ' ' }, goal.text),
    };
    goals.iter().enumerate().map(line).collect()
}

fn describe_phase(phase: &Phase) -> String {
    match phase {
        Phase::Preparing => "not set up yet".into(),
        Phase::Open => "not passed".into(),
        Phase::Passed => "passed".into(),
        Phase::Failed(error) => format!("error: {error}"),
    }
}

impl State {
    fn task_and_verdict(&self) -> Option<(String, String)> {
        match &self.activity {
            Activity::Drill(state) => {
                let drill = state.drill.as_ref()?;
                let feedback = state.feedback.as_ref().filter(|_| state.tries > 0);
                let goals = describe_goals(
                    &state.goals,
                    feedback.map(|it| (it.goal, it.text().to_string())),
                );
                let task = format!("drill {}, seed {}: {}", drill.id, drill.seed, drill.task);
                Some((task, describe_phase(&state.phase) + &goals))
            }
            Activity::Lesson(learning) => {
                let lesson = learning.lesson.as_ref()?;
                let run = learning
                    .run_to_read(&self.page.learner)
                    .unwrap_or_else(|| learning.run_to_render());
                let Some(step) = lesson.steps.get(run.step_index) else {
                    return Some((
                        format!("{}, at its end: {}", lesson.id, lesson.title),
                        "none".into(),
                    ));
                };
                let task = format!("{}, step {}: {}", lesson.id, step.id, step.title);
                if learning.category() == Category::Exams {
                    return Some((task, "an exam's tasks are graded on its result sheet".into()));
                }

                // Before the bet, the goals would give the answer away.
                let goals = if learning.awaits_bet() { &[][..] } else { &run.goals };
                let reason = learning.shown_reason(step, &run).map(|(at, it)| (at, it.to_string()));
                let condition =
                    learning.shown_condition(&run).map(|it| format!("\n  {}", it.condition.name));
                let verdict = describe_phase(&run.phase) + &describe_goals(goals, reason);
                Some((task, verdict + &condition.unwrap_or_default()))
            }
            _ => None,
        }
    }

    /// `link` leads to the present moment.
    pub(crate) fn problem_report(&self, link: &str) -> String {
        let (task, verdict) = self.task_and_verdict().unwrap_or_default();
        format!(
            "What I expected instead:\n\n\nVersion: etcd-lab {}, etcd {}\n\
             Task: {task}\nVerdict: {verdict}\nLink: {link}\n",
            env!("CARGO_PKG_VERSION"),
            self.session.params.options.profile,
        )
    }
}

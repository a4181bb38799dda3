//! Gives each step of a draft the view and the headline that the stage showed after it. Pure.

use crate::activity::workbench::sights::Sight;
use crate::app::state::State;
use crate::browser::language::{current_language, fill};
use crate::views::{Tab, View as MainView};
use draw::kubernetes::{Model, Reports};
use session_format::demonstration::{Step, View};

/// Describes the steps that the teacher has not described. Those from `new_from` on have just been added.
pub(super) fn describe(steps: &mut [Step], new_from: usize, state: &State) {
    let inputs = &state.session.branches.log().inputs;
    let is_of_branch = |sight: &&Sight| {
        inputs.get(sight.input as usize).is_some_and(|input| input.time_us == sight.time_us)
    };
    let sights = Vec::from_iter(state.sights.iter().filter(is_of_branch));
    let present = state.sight(inputs.len() as u32, u64::MAX);
    let count = steps.len();

    // Only the step before the new ones can still change.
    for (at, step) in steps.iter_mut().enumerate().skip(new_from.saturating_sub(1)) {
        let (Some(first), Some(last)) = (step.commands.first(), step.commands.last()) else {
            continue;
        };
        let before = sights.iter().find(|it| it.input == first.input);
        // Continuation lines and keys are inputs too, but they come while the command runs.
        let is_after = |it: &&Sight| {
            it.input > last.input && it.time_us / 1000 + 500 >= last.start_ms + last.busy_ms
        };
        let after = sights.iter().copied().find(is_after).unwrap_or(&present);

        // A reload forgets the sights. The present says nothing about an earlier step.
        if before.is_none() && at < new_from {
            continue;
        }
        if !step.has_own_view {
            step.view = view(after);
        }
        if !step.has_own_title && (before.is_some() || at + 1 == count) {
            let known = before.map(|it| sentences(it)).unwrap_or_default();
            step.title =
                sentences(after).into_iter().find(|it| !known.contains(it)).unwrap_or_default();
        }
    }
}

fn view(sight: &Sight) -> View {
    match (sight.tab, sight.view) {
        (Some(Tab::Members), _) => View::Members,
        (Some(Tab::Log), _) => View::Log,
        (Some(Tab::Keys), _) => View::Keys,
        (Some(Tab::History), _) => View::History,
        (Some(Tab::Inside), _) => View::Inside,
        (Some(Tab::Metrics), _) => View::Metrics,
        (_, MainView::Members) => View::Cluster,
        (_, MainView::Registry) if sight.has_squares => View::Squares,
        (_, MainView::Registry) => View::Registry,
        (_, MainView::Writes) => View::Writes,
        (_, MainView::Kubernetes | MainView::Clients) => View::Kubernetes,
    }
}

/// The headline, and then each sentence of its detail. The first that is new makes a title.
fn sentences(sight: &Sight) -> Vec<String> {
    let language = current_language();
    let cluster = draw::headline(&sight.frame, &language).with_alarms(&sight.alarms, &language);
    let is_about_kubernetes = sight.view != MainView::Members && sight.alarms.is_empty();
    let (text, detail) = match Reports::decode(&sight.control_plane).filter(|_| is_about_kubernetes)
    {
        Some(reports) => {
            let headline = Model::new(&reports, &sight.frame, language).headline;
            // Counts of pods and keys change all the time, and do not name a step.
            (headline.text, String::new())
        }
        None => (cluster.text, cluster.detail),
    };

    let details = detail.split(". ").flat_map(|it| it.split('\u{3002}'));
    let details = details.map(|it| it.trim_end_matches('.').to_string());
    std::iter::once(text).chain(details).filter(|it| !it.is_empty()).collect()
}

/// Names a step after its action if it has changed no headline, or if that would answer its question.
pub(super) fn name_by_action_if_needed(step: &mut Step) {
    if !step.has_own_title && (step.title.is_empty() || step.question.is_some()) {
        let title = step.shown_commands().next().map(|it| name_action(&it.text));
        step.title = title.unwrap_or_default();
    }
}

/// Empty for any other command, which is then the title itself.
fn name_action(command: &str) -> String {
    match Vec::from_iter(command.split_whitespace())[..] {
        ["lab", "kill", member] => fill("Kill {0}", &[&member]),
        ["lab", "stop", member] => fill("Stop {0}", &[&member]),
        ["lab", "start", member] => fill("Start {0}", &[&member]),
        ["lab", "pause", member] => fill("Pause {0}", &[&member]),
        ["lab", "resume", member] => fill("Resume {0}", &[&member]),
        ["lab", "cut", _] => fill("Partition the network", &[]),
        ["lab", "heal"] => fill("Heal the network", &[]),
        _ => String::new(),
    }
}

//! Gives each step of a draft the view in which its action was taken, and that action's name. Pure.

use crate::activity::state::State;
use crate::activity::workbench::sights::Sight;
use crate::browser::language::fill;
use crate::views::{Tab, View as MainView};
use session_format::demonstration::{Step, View};

/// Describes the steps that the teacher has not described.
pub(super) fn describe(steps: &mut [Step], state: &State) {
    let inputs = &state.session.branches.log().inputs;
    for step in steps {
        name_by_action_if_needed(step);
        let Some(first) = step.commands.first().filter(|_| step.is_recorded()) else { continue };
        let time_us = inputs.get(first.input as usize).map(|it| it.time_us);
        // A reload forgets the sights.
        let sight =
            state.sights.iter().find(|it| it.input == first.input && Some(it.time_us) == time_us);
        if let Some(sight) = sight.filter(|_| !step.has_own_view) {
            step.view = view(sight);
        }
        if let Some(label) = sight.and_then(|it| it.label.as_ref()).filter(|_| !step.has_own_title)
        {
            step.title = label.to_string();
        }
    }
}

fn view(sight: &Sight) -> View {
    match (sight.tab, sight.view) {
        (Some(Tab::Members), _) => View::Members,
        (Some(Tab::Log), _) => View::Log,
        (Some(Tab::Keys), _) => View::Keys,
        (Some(Tab::Connections), _) => View::Connections,
        (Some(Tab::Data), _) => View::Data,
        (Some(Tab::Inside), _) => View::Inside,
        (Some(Tab::Metrics), _) => View::Metrics,
        (_, MainView::Members) => View::Cluster,
        (_, MainView::Registry) if sight.has_squares => View::Squares,
        (_, MainView::Registry) => View::Registry,
        (_, MainView::Writes) => View::Writes,
        (_, MainView::Kubernetes | MainView::Clients) => View::Kubernetes,
    }
}

/// Names a step whose action had no button with a label.
fn name_by_action_if_needed(step: &mut Step) {
    if !step.has_own_title && step.title.is_empty() {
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

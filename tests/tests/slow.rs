//! Fault simulations, comparisons with real programs, and the views of generated sessions.
//! Run them with `cargo test-slow`.

mod built_in_scenes;
mod classics;
mod conformance;
mod course_notes;
mod drill_cases;
mod error_recipes;
mod explanation_pictures;
mod inside_view;
mod interventions;
mod joining;
mod kubernetes_faults;
mod kubernetes_headline;
mod kubernetes_transcripts;
mod look_up;
mod membership_view;
mod offered_commands;
mod pasted_commands;
mod privacy;
mod real_etcd;
mod real_files;
mod registry_views;
mod replays;
mod simulation;
mod story;
mod transfers;
mod true_pictures;
mod true_steps;
mod true_surveys;
mod worker_texts;

/// As in `etcd-lab`.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn built_in_scene(name: &str) -> lesson_data::Scene {
    let mut all = built_in_scenes::scenes().into_iter();
    all.find(|scene| scene.name == name).expect("a scene of that name")
}

fn facts(run: &lab::InProcess, since_us: u64) -> why::Facts {
    let query = primitives::encode(&timeline::Query::Facts { since_us });
    primitives::decode(&run.lab().ask_timeline(&query)).expect("facts")
}

fn membership_report(run: &lab::InProcess) -> draw::members::Report {
    let query = primitives::encode(&timeline::Query::Membership);
    primitives::decode(&run.lab().ask_timeline(&query)).expect("a report")
}

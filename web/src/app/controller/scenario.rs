//! Fetches incidents and exam tasks. Each runs as a lesson with one step, whose id is the text of a
//! [`Reference`], so links, reloads and resets work as they do for lessons.
//!
//! Only the second wasm module calls this code.

use super::Controller;
use super::exam::attempt_place;
use super::lesson::{begin_lesson, store_guidance, update_learning};
use crate::activity::lesson::scenario::{bytes_from_js, fetch_variant, load_error};
use crate::browser::fetch::fetch;
use crate::browser::language::fill;
use crate::widgets::ByIdentity;
use frame::Lesson;
use practice::{Catalogue, Reference, Scenario};
use std::rc::Rc;

/// Calls `then` with the catalogue once it has loaded, or with the error.
pub(crate) fn with_catalogue(
    controller: &Rc<Controller>,
    then: impl Fn(Result<ByIdentity<Catalogue>, String>) + Clone + 'static,
) {
    let known = controller.state().activities.learning.practice.catalogue.clone();
    if let Some(Ok(catalogue)) = known {
        return then(Ok(catalogue));
    }
    download_catalogue(controller, then);
}

pub(super) fn download_catalogue(
    controller: &Rc<Controller>,
    then: impl Fn(Result<ByIdentity<Catalogue>, String>) + Clone + 'static,
) {
    let controller = Rc::clone(controller);
    fetch("fetchPractice", None, move |bytes| {
        let catalogue = bytes.and_then(|bytes| frame::decode(&bytes_from_js(&bytes)));
        let catalogue = catalogue.map(|catalogue| ByIdentity(Rc::new(catalogue)));
        update_learning(&controller, |learning| {
            if catalogue.is_ok() || learning.practice.catalogue().is_none() {
                learning.practice.catalogue = Some(catalogue.clone());
            }
        });
        then(catalogue);
    });
}

/// Calls `then` with the variant that the seed selects, or with the error for the user.
pub(crate) fn fetch_scenario(
    controller: &Rc<Controller>,
    reference: Reference,
    then: impl Fn(Result<Lesson, String>) + Clone + 'static,
) {
    let handle = Rc::clone(controller);
    with_catalogue(controller, move |catalogue| {
        let found =
            catalogue.map_err(load_error).and_then(|it| resolve_scenario(&handle, &it, &reference));
        let (reference, scenario, variant) = match found {
            Ok(found) => found,
            Err(text) => return then(Err(text)),
        };
        let handle = Rc::clone(&handle);
        let then = then.clone();
        fetch_variant(&scenario, variant, move |file| {
            let id = reference.to_string();
            then(
                file.map(|(lesson, steps)| store_guidance(&handle, Lesson { id, ..lesson }, steps)),
            );
        });
    });
}

/// The complete reference, its scenario and the index of its variant.
fn resolve_scenario(
    controller: &Rc<Controller>,
    catalogue: &Catalogue,
    reference: &Reference,
) -> Result<(Reference, Scenario, usize), String> {
    match reference {
        Reference::Incident { id, seed } => {
            let unknown = || fill("There is no incident {0}. Choose one below.", &[id]);
            let scenario = &catalogue.incident(id).ok_or_else(unknown)?.scenario;
            let variant = practice::select_variant(*seed, 0, scenario.variants);
            Ok((reference.clone(), scenario.clone(), variant))
        }
        Reference::Exam { id, seed, task } => {
            let unknown = || fill("There is no exam {0}. Choose one below.", &[id]);
            let exam = &catalogue.exam(id).ok_or_else(unknown)?.drawn(*seed);
            let attempt = attempt_place(controller, exam, *seed).load();
            let position_of = |id: &String| exam.tasks.iter().position(|it| it.scenario.id == *id);
            let mut ids = task.iter().chain(&attempt.open_task);
            let position = ids.find_map(position_of).unwrap_or(0);
            let scenario = &exam.tasks.get(position).ok_or_else(unknown)?.scenario;
            let task = Some(scenario.id.clone());
            let reference = Reference::Exam { id: id.clone(), seed: *seed, task };
            Ok((reference, scenario.clone(), attempt.variant(exam, position)))
        }
    }
}

/// Opens an incident with new details.
pub(crate) fn start_incident(controller: &Rc<Controller>, id: String) {
    begin_lesson(
        controller,
        Reference::Incident { id, seed: crate::browser::random_seed() }.to_string(),
    );
}

//! What a real control plane has said and written, command by command, beside what this one says and writes: the
//! recordings under `../shared/external/golden`, each as a whole.

mod keys;
mod said;
mod told_alike;
mod written;

/// A recording, or None where there is none: then the test says so and passes.
#[expect(clippy::disallowed_methods, reason = "recordings lie on the disk of whoever tests")]
fn recording(name: &str) -> Option<String> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../../shared/external/golden/");
    let text = std::fs::read_to_string(format!("{path}{name}")).ok();
    if text.is_none() {
        println!("skipped: ../shared/external/golden/{name} is not there");
    }
    text
}

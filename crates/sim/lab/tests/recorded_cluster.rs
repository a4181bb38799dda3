//! Compares the lab's control plane with complete recordings of a real one's output and writes,
//! command by command. The recordings are stored outside the repository.

mod keys;
mod said;
mod told_alike;
mod written;

/// A recording, or `None` if it is absent. The test then prints a notice and passes.
#[expect(clippy::disallowed_methods, reason = "recordings lie on the disk of whoever tests")]
fn recording(name: &str) -> Option<String> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../../shared/external/golden/");
    let text = std::fs::read_to_string(format!("{path}{name}")).ok();
    if text.is_none() {
        println!("skipped: ../shared/external/golden/{name} is not there");
    }
    text
}

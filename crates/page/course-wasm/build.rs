//! Limits the memory of `course-compiler.wasm`. A course that exceeds the limit traps its instance.

const MEMORY_BYTES_MAX: u32 = 512 << 20;

#[expect(clippy::disallowed_methods, reason = "a build script learns its target from cargo")]
fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    // `cargo build` also links the crate natively, with a linker that lacks the option.
    if std::env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|arch| arch == "wasm32") {
        println!("cargo::rustc-link-arg-cdylib=--max-memory={MEMORY_BYTES_MAX}");
    }
}

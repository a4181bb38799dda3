//! Limits the memory of `course-compiler.wasm`. A course that exceeds the limit traps its instance.

const MEMORY_BYTES_MAX: u32 = 512 << 20;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-link-arg-cdylib=--max-memory={MEMORY_BYTES_MAX}");
}

//! Keeps the relocations in `ui.wasm` if it is to be split. The splitter needs them to find the
//! references between symbols.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let is_wasm = std::env::var_os("CARGO_CFG_TARGET_ARCH").is_some_and(|it| it == "wasm32");
    if is_wasm && cfg!(feature = "split") {
        println!("cargo::rustc-link-arg-cdylib=--emit-relocs");
    }
}

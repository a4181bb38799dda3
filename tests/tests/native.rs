//! The test binary of the fast tests. Each test file is a module.

#[path = "../promises/6282570/program.rs"]
#[allow(deprecated)]
mod program_6282570;
#[path = "../promises/aee4e1aa/program.rs"]
#[allow(deprecated, clippy::needless_match)]
mod program_aee4e1aa;
mod v2_expectations;
mod v3_expectations;

/// As in `etcd-lab`.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[test]
fn a_rust_program_written_against_6282570_still_compiles_and_runs() {
    program_6282570::main();
}

#[test]
fn a_rust_program_written_against_aee4e1aa_still_compiles_and_runs() {
    program_aee4e1aa::main();
}

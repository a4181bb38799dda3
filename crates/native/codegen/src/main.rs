//! `cargo run -p codegen`: writes `crates/etcd/proto/src/gen`.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    codegen::write()
}

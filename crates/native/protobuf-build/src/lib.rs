//! Generates the messages of `raft-proto` with a parser written in Rust.
//!
//! The workspace patches this crate in for TiKV's `protobuf-build`, which runs `protoc` and has none
//! for Apple silicon. It offers only the calls in `raft-proto`'s build script, and no prost codec.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

/// The generator's function for enum fields. It keeps the default in place of an unknown value, so a
/// Raft message of an unknown type would become `MsgHup`.
const LENIENT_READER: &str = "::protobuf::rt::read_proto3_enum_with_unknown_fields_into";

/// Replaces [`LENIENT_READER`], because raft-rs expects such a message not to decode.
const STRICT_READER: &str = "
fn read_known_enum<E: ::protobuf::ProtobufEnum>(
    wire_type: ::protobuf::wire_format::WireType,
    input: &mut ::protobuf::CodedInputStream<'_>,
    field: &mut E,
    _field_number: u32,
    _unknown_fields: &mut ::protobuf::UnknownFields,
) -> ::protobuf::ProtobufResult<()> {
    match wire_type {
        ::protobuf::wire_format::WireTypeVarint => input.read_enum().map(|value| *field = value),
        other => Err(::protobuf::rt::unexpected_wire_type(other)),
    }
}
";

/// The inputs of the generator.
#[derive(Default)]
pub struct Builder {
    proto_dir: PathBuf,
    includes: Vec<PathBuf>,
}

impl Builder {
    pub fn new() -> Builder {
        Builder::default()
    }

    /// Selects every file in this directory.
    pub fn search_dir_for_protos(&mut self, dir: &str) -> &mut Builder {
        self.proto_dir = dir.into();
        self
    }

    /// Sets the directories in which imports are looked up.
    pub fn includes(&mut self, dirs: &[String]) -> &mut Builder {
        self.includes = dirs.iter().map(PathBuf::from).collect();
        self
    }

    /// Changes nothing, because the parser has Google's files and `rustproto.proto` built in.
    pub fn include_google_protos(&mut self) -> &mut Builder {
        self
    }

    /// Writes a module for each file, and `mod.rs`, to `$OUT_DIR/protos`.
    ///
    /// # Panics
    /// If a file cannot be read, parsed or written.
    pub fn generate(&self) {
        let out_dir = PathBuf::from(env::var_os("OUT_DIR").expect("cargo runs a build script"));
        if let Err(error) = self.write_modules(&out_dir.join("protos")) {
            panic!("cannot generate code from {}: {error}", self.proto_dir.display());
        }
    }

    fn write_modules(&self, out_dir: &Path) -> io::Result<()> {
        fs::create_dir_all(out_dir)?;
        let mut parent_module = STRICT_READER.to_owned();
        for entry in fs::read_dir(&self.proto_dir)? {
            let input = entry?.path();
            let mut generator = protobuf_codegen_pure::Codegen::new();
            generator.out_dir(out_dir).includes(&self.includes).input(&input).run()?;

            let name = input.file_stem().unwrap_or_default().display();
            let path = out_dir.join(format!("{name}.rs"));
            let code = fs::read_to_string(&path)?;
            fs::write(path, code.replace(LENIENT_READER, "super::read_known_enum"))?;
            parent_module += &format!("pub mod {name};\n");
        }
        fs::write(out_dir.join("mod.rs"), parent_module)
    }
}

//! Removes code that the linker must keep but that is never called: protobuf's descriptors,
//! reflection and text format.
//!
//! A single `{:?}` of a message in a raft-rs panic makes all of it reachable through vtables, half
//! a megabyte of code. Its functions get an empty body here. Formatting a message prints nothing, so
//! such a panic still shows the rest of its text. Any other call traps, which ends the member as the
//! panic would.
//!
//! raft-rs's log statements, which are also unused, are compiled out by features of `slog`.

use anyhow::Result;
use wasm_encoder::{CodeSection, Module, RawSection};
use wasmparser::{BinaryReader, CodeSectionReader, Parser, Payload, TypeRef};

use crate::symbols::function_paths;

/// No locals, `unreachable`, `end`.
const TRAP: &[u8] = &[0x00, 0x00, 0x0b];
/// No locals, `i32.const 0`, `end`: `Ok(())`.
const RETURN_OK: &[u8] = &[0x00, 0x41, 0x00, 0x0b];

/// The only entry point that can be called.
const FORMAT: &str = "protobuf::text_format::fmt";
/// The path prefixes of the functions to remove.
const NEVER_CALLED: [&str; 3] =
    ["protobuf::descriptor::", "protobuf::reflect::", "protobuf::text_format::"];

/// LLVM merges identical functions under one of their names, so a short function may also be one
/// that is called. Drop glue stays for the same reason.
const BODY_BYTES_MIN: usize = 128;

/// Returns the module without those bodies, and the rules that match no function.
///
/// # Errors
/// When the module is malformed.
pub(crate) fn snip(wasm: &[u8]) -> Result<(Vec<u8>, Vec<&'static str>)> {
    let paths = function_paths(wasm)?;
    if !paths.iter().any(|path| path == FORMAT) {
        // Formatting a message would trap.
        return Ok((wasm.to_vec(), vec![FORMAT]));
    }

    let mut imported = 0;
    let mut module = Module::new();
    for payload in Parser::new(0).parse_all(wasm) {
        let payload = payload?;
        let Some((id, range)) = payload.as_section() else { continue };
        let data = &wasm[range];
        match payload {
            Payload::CodeSectionStart { .. } => {
                module.section(&snip_code(data, &paths[imported..])?);
                continue;
            }
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    imported += usize::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            _ => {}
        }
        module.section(&RawSection { id, data });
    }

    let is_unmatched = |rule: &&str| !paths.iter().any(|path| path.starts_with(rule));
    Ok((module.finish(), NEVER_CALLED.into_iter().filter(is_unmatched).collect()))
}

fn snip_code(section: &[u8], paths: &[String]) -> Result<CodeSection> {
    let mut code = CodeSection::new();
    for (at, body) in CodeSectionReader::new(BinaryReader::new(section, 0))?.into_iter().enumerate()
    {
        let body = body?.as_bytes();
        let path = paths.get(at).map_or("", String::as_str);
        let is_never_called = NEVER_CALLED.iter().any(|rule| path.starts_with(rule));
        code.raw(match path {
            FORMAT => RETURN_OK,
            _ if is_never_called && body.len() >= BODY_BYTES_MIN => TRAP,
            _ => body,
        });
    }
    Ok(code)
}

/// Strips custom sections, including function names, as in the rest of a release build.
pub(crate) fn strip_custom_sections(wasm: &[u8]) -> Result<Vec<u8>> {
    let mut module = Module::new();
    for payload in Parser::new(0).parse_all(wasm) {
        let payload = payload?;
        if let Some((id, range)) = payload.as_section()
            && !matches!(payload, Payload::CustomSection(_))
        {
            module.section(&RawSection { id, data: &wasm[range] });
        }
    }
    Ok(module.finish())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_module::{MANGLINGS, build, constants};

    const FUNCTIONS: [(&str, &[u32]); 4] = [
        ("raft::step", &[2, 3]),
        ("protobuf::rt::read", &[]),
        ("protobuf::reflect::fields", &[]),
        (FORMAT, &[3]),
    ];

    #[test]
    fn reflection_traps_and_formatting_succeeds() {
        for mangle in MANGLINGS {
            let (wasm, unmatched) = snip(&build(&FUNCTIONS, mangle, BODY_BYTES_MIN)).unwrap();
            assert_eq!(constants(&wasm), [Some(1), Some(2), None, Some(0)]);
            assert_eq!(unmatched, ["protobuf::descriptor::"]);
        }
    }

    #[test]
    fn a_short_function_stays() {
        let (wasm, _) = snip(&build(&FUNCTIONS, MANGLINGS[1], 0)).unwrap();
        assert_eq!(constants(&wasm), [Some(1), Some(2), Some(3), Some(0)]);
    }

    #[test]
    fn nothing_is_removed_if_the_entry_point_was_inlined() {
        let wasm = build(&FUNCTIONS[..3], MANGLINGS[1], BODY_BYTES_MIN);
        assert_eq!(snip(&wasm).unwrap(), (wasm, vec![FORMAT]));
    }
}

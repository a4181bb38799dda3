//! The paths of a module's functions, for the rules that select functions by name.
//!
//! rustc has two forms of symbol names: the legacy one, and v0, which is the default from 1.97.
//! Both become a path that starts with the function's module, such as `bash::Shell::run`. Only the
//! start of a path is the same in both, because v0 also has the arguments of generic functions.

use anyhow::Result;
use wasmparser::{KnownCustom, Name, Parser, Payload};

/// The compiler's function that drops a value, by its earlier and its later name.
const DROP_GLUE: [&str; 2] = ["core::ptr::drop_in_place", "core::ptr::drop_glue"];

/// The path of each function by its index, imported ones included. The names must still be mangled.
pub(crate) fn function_paths(wasm: &[u8]) -> Result<Vec<String>> {
    let mut paths = Vec::new();
    for payload in Parser::new(0).parse_all(wasm) {
        let Payload::CustomSection(section) = payload? else { continue };
        let KnownCustom::Name(reader) = section.as_known() else { continue };
        for name in reader {
            let Name::Function(functions) = name? else { continue };
            for naming in functions {
                let naming = naming?;
                let at = naming.index as usize;
                paths.resize(paths.len().max(at + 1), String::new());
                paths[at] = function_path(naming.name);
            }
        }
    }
    Ok(paths)
}

/// The type that a function drops, if it is drop glue.
pub(crate) fn dropped_type(path: &str) -> Option<&str> {
    DROP_GLUE.iter().find_map(|glue| path.strip_prefix(glue)).map(|it| it.trim_start_matches(':'))
}

fn function_path(symbol: &str) -> String {
    // The alternate format leaves out all hashes.
    let path = format!("{:#}", rustc_demangle::demangle(symbol)).replace(['<', '>'], "");
    match impl_module(symbol) {
        Some(module) if !path.starts_with(&module) => format!("{module}impl {path}"),
        _ => path,
    }
}

/// The module of the `impl` block in a v0 symbol, such as `bash::builtins::`. The demangler prints
/// only the block's type, which may be defined elsewhere.
///
/// See "Symbol mangling" in the rustc book. This path comes first, so it has no back references.
fn impl_module(symbol: &str) -> Option<String> {
    let (_, rest) = skip_nesting(symbol.strip_prefix("_R")?)?;
    let (depth, rest) = skip_nesting(skip_disambiguator(rest.strip_prefix(['M', 'X'])?))?;

    let mut rest = rest.strip_prefix('C')?;
    let mut module = String::new();
    for _ in 0..=depth {
        rest = skip_disambiguator(rest);
        let (length, text) = rest.split_at(rest.find(|it: char| !it.is_ascii_digit())?);
        let text = text.strip_prefix('_').unwrap_or(text);
        let (name, after) = text.split_at_checked(length.parse().ok()?)?;
        module += &format!("{name}::");
        rest = after;
    }
    Some(module)
}

/// Skips the tags that open a nested path (`N` and a namespace) or generic arguments (`I`), and
/// counts the nested paths.
fn skip_nesting(text: &str) -> Option<(usize, &str)> {
    let text = text.trim_start_matches('I');
    let Some(rest) = text.strip_prefix('N') else { return Some((0, text)) };
    skip_nesting(rest.get(1..)?).map(|(depth, rest)| (depth + 1, rest))
}

fn skip_disambiguator(text: &str) -> &str {
    text.strip_prefix('s').and_then(|it| it.split_once('_')).map_or(text, |(_, rest)| rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The symbols are from rustc 1.95.
    #[test]
    fn both_forms_of_a_symbol_give_the_same_path() {
        for (symbols, path) in [
            (
                [
                    "_ZN4bash8builtins4find17h9f25f4f80fd19d3aE",
                    "_RNvNtCs35UaG2tazjl_4bash8builtins4find",
                ],
                "bash::builtins::find",
            ),
            (
                [
                    "_ZN4bash5Shell3run17hc39d82c830fdfb5cE",
                    "_RNvMCs35UaG2tazjl_4bashNtB2_5Shell3run",
                ],
                "bash::Shell::run",
            ),
            (
                [
                    "_ZN54_$LT$bash..Shell$u20$as$u20$core..default..Default$GT$7default17hec85706fa4bf4aecE",
                    "_RNvXs_Cs35UaG2tazjl_4bashNtB4_5ShellNtNtCsgEmfK2I1SDS_4core7default7Default7default",
                ],
                "bash::Shell as core::default::Default::default",
            ),
            (
                [
                    "_ZN4bash8builtins29_$LT$impl$u20$bash..Shell$GT$2cd17h22a8a62f6f2b7c9eE",
                    "_RNvMNtCs35UaG2tazjl_4bash8builtinsNtB4_5Shell2cd",
                ],
                "bash::builtins::impl bash::Shell::cd",
            ),
            (
                [
                    "_ZN4core3ptr32drop_in_place$LT$bash..Shell$GT$17h5f8736c43bcd7f92E",
                    "_RINvNtCsgEmfK2I1SDS_4core3ptr13drop_in_placeNtCs35UaG2tazjl_4bash5ShellEBI_",
                ],
                "bash::Shell",
            ),
        ] {
            for found in symbols.map(function_path) {
                assert_eq!(dropped_type(&found).unwrap_or(&found), path);
                assert_eq!(dropped_type(&found).is_some(), symbols[0].contains("drop_in_place"));
            }
            // No part of a symbol makes the parser panic or invent a module.
            for end in 0..symbols[1].len() {
                assert!(impl_module(&symbols[1][..end]).is_none_or(|it| path.starts_with(&it)));
            }
        }
    }
}

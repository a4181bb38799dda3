//! Reorders a module's functions so that it compresses better. Its behaviour does not change.
//!
//! gzip finds repetitions only within 32 KB, so each function is followed by the one that resembles
//! it most. The most called ones come first, where an index takes one byte. Encoding the module again
//! also removes the padding that the linker leaves in numbers.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};
use std::convert::Infallible;

use anyhow::Result;
use encoder_wasmparser::{CodeSectionReader, FunctionSectionReader, Parser, Payload, TypeRef};
use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, Module};

const CALL: u8 = 0x10;
const I32_CONST: u8 = 0x41;
const ONE_BYTE_INDEXES: usize = 128;
/// A fragment that more functions share says little about any two of them.
const SHARERS_MAX: usize = 40;

/// The module must have no custom section that refers to functions.
pub(crate) fn reorder_functions(wasm: &[u8]) -> Result<Vec<u8>> {
    let mut imported = 0;
    let mut bodies = Vec::new();
    for payload in Parser::new(0).parse_all(wasm) {
        match payload? {
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    imported += usize::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            Payload::CodeSectionEntry(body) => bodies.push(body.as_bytes()),
            _ => {}
        }
    }
    let order = append_by_similarity(most_called(&bodies, imported), &bodies);
    let mut indexes = Vec::from_iter(0..(imported + bodies.len()) as u32);
    for (new, old) in order.iter().enumerate() {
        indexes[imported + old] = (imported + new) as u32;
    }
    let mut module = Module::new();
    Reorder { order, indexes }.parse_core_module(&mut module, Parser::new(0), wasm)?;
    Ok(module.finish())
}

/// An estimate suffices, so this looks at bytes and does not parse instructions.
fn most_called(bodies: &[&[u8]], imported: usize) -> Vec<usize> {
    let mut calls = vec![0_u32; (1 << 14) + imported + bodies.len()];
    for bytes in bodies.iter().flat_map(|body| body.windows(3)) {
        if let [CALL, low @ 0x80..=0xff, high] = *bytes {
            calls[usize::from(low & 0x7f) | usize::from(high & 0x7f) << 7] += 1;
        }
    }
    let mut order = Vec::from_iter(0..bodies.len());
    order.sort_by_key(|at| Reverse(calls[imported + at]));
    order.truncate(ONE_BYTE_INDEXES.saturating_sub(imported));
    order
}

fn append_by_similarity(mut order: Vec<usize>, bodies: &[&[u8]]) -> Vec<usize> {
    let fragments = Vec::from_iter(bodies.iter().map(|body| {
        BTreeSet::from_iter(body.windows(8).filter(|it| matches!(it[0], CALL | I32_CONST)))
    }));
    let mut sharers: HashMap<&[u8], Vec<usize>> = HashMap::new();
    for (at, own) in fragments.iter().enumerate() {
        own.iter().for_each(|fragment| sharers.entry(fragment).or_default().push(at));
    }
    let mut left = BTreeSet::from_iter((0..bodies.len()).filter(|at| !order.contains(at)));
    while let Some(&first) = left.first() {
        let lists = order.last().into_iter().flat_map(|at| &fragments[*at]).map(|it| &sharers[it]);
        let mut similar =
            Vec::from_iter(lists.filter(|it| it.len() < SHARERS_MAX).flatten().copied());
        similar.sort_unstable();
        let runs = similar.chunk_by(|a, b| a == b).filter(|run| left.contains(&run[0]));
        let best = runs.max_by_key(|run| 1000 * run.len().pow(2) / fragments[run[0]].len());
        order.extend(left.take(&best.map_or(first, |run| run[0])));
    }
    order
}

struct Reorder {
    /// The old positions of the bodies, in their new order.
    order: Vec<usize>,
    /// The new index of each function, by its old one.
    indexes: Vec<u32>,
}

impl Reencode for Reorder {
    type Error = Infallible;

    fn function_index(&mut self, index: u32) -> Result<u32, Error> {
        Ok(self.indexes[index as usize])
    }

    fn parse_function_section(
        &mut self,
        functions: &mut FunctionSection,
        section: FunctionSectionReader<'_>,
    ) -> Result<(), Error> {
        let types = section.into_iter().collect::<Result<Vec<_>, _>>()?;
        self.order.iter().for_each(|old| _ = functions.function(types[*old]));
        Ok(())
    }

    fn parse_code_section(
        &mut self,
        code: &mut CodeSection,
        section: CodeSectionReader<'_>,
    ) -> Result<(), Error> {
        let bodies = section.into_iter().collect::<Result<Vec<_>, _>>()?;
        let order = std::mem::take(&mut self.order);
        order.into_iter().try_for_each(|old| self.parse_function_body(code, bodies[old].clone()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::snip::strip_custom_sections;
    use crate::test_module::{MANGLINGS, build, read};

    #[test]
    fn the_most_called_function_comes_first_and_every_call_keeps_its_target() {
        let callees = Vec::from_iter((0..300).map(|at| [250, at * 7 % 300 + 1]));
        let functions = Vec::from_iter(callees.iter().map(|it| ("a::f", &it[..])));
        let wasm = strip_custom_sections(&build(&functions, MANGLINGS[1], 8)).unwrap();

        let bodies = read(&reorder_functions(&wasm).unwrap());
        let old_index = |new: &u32| bodies[*new as usize - 1].0.unwrap() as u32;
        assert_eq!((old_index(&1), bodies.len()), (250, 300));
        for (new, (_, calls)) in (1..).zip(&bodies) {
            let expected = callees[old_index(&new) as usize - 1];
            assert_eq!(Vec::from_iter(calls.iter().map(old_index)), expected);
        }
    }
}

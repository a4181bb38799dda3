//! Small wasm modules for the tests of the rewriters. Each function begins with its index as a
//! constant, by which a test recognises it afterwards.

use wasm_encoder::{
    CodeSection, ConstExpr, DataSection, EntityType, ExportKind, ExportSection, Function,
    FunctionSection, ImportSection, MemorySection, MemoryType, Module, NameMap, NameSection,
    TableSection, TypeSection, ValType,
};
use wasmparser::{Operator, Parser, Payload};

/// The legacy form and v0.
pub(crate) const MANGLINGS: [fn(&str) -> String; 2] = [
    |path| format!("_ZN{}17h0123456789abcdefE", with_lengths(path)),
    |path| format!("_R{}Cs1a2b_{}", "Nv".repeat(path.matches("::").count()), with_lengths(path)),
];

fn with_lengths(path: &str) -> String {
    path.split("::").map(|name| format!("{}{name}", name.len())).collect()
}

/// A module with functions of these paths and callees. Function 0 is imported and 1 is exported.
/// Each body has `padding` bytes of `nop`.
pub(crate) fn build(
    functions: &[(&str, &[u32])],
    mangle: fn(&str) -> String,
    padding: usize,
) -> Vec<u8> {
    let mut declarations = FunctionSection::new();
    let mut code = CodeSection::new();
    let mut symbols = NameMap::new();
    for (index, (path, callees)) in (1..).zip(functions) {
        let mut function = Function::new([]);
        function.instructions().i32_const(index as i32);
        for callee in *callees {
            function.instructions().call(*callee);
        }
        function.raw(vec![0x01; padding]).instructions().end();
        declarations.function(0);
        code.function(&function);
        symbols.append(index, &mangle(path));
    }

    let mut types = TypeSection::new();
    types.ty().function([ValType::I32], [ValType::I32]);
    let mut names = NameSection::new();
    names.functions(&symbols);
    let memory = MemoryType {
        minimum: 1,
        maximum: None,
        memory64: false,
        shared: false,
        page_size_log2: None,
    };
    let mut module = Module::new();
    module
        .section(&types)
        .section(ImportSection::new().import("wbg", "log", EntityType::Function(0)))
        .section(&declarations)
        .section(&TableSection::new())
        .section(MemorySection::new().memory(memory))
        .section(ExportSection::new().export("main", ExportKind::Func, 1))
        .section(&code)
        .section(DataSection::new().active(0, &ConstExpr::i32_const(0), *b"data"))
        .section(&names);
    module.finish()
}

/// Validates a module. Returns each body's leading constant, if it has one, and its callees.
pub(crate) fn read(wasm: &[u8]) -> Vec<(Option<i32>, Vec<u32>)> {
    crate::optimise::validate("the module", wasm).unwrap();
    let mut bodies = Vec::new();
    for payload in Parser::new(0).parse_all(wasm) {
        let Payload::CodeSectionEntry(body) = payload.unwrap() else { continue };
        let mut constant = None;
        let mut callees = Vec::new();
        for (at, operator) in body.get_operators_reader().unwrap().into_iter().enumerate() {
            match operator.unwrap() {
                Operator::I32Const { value } if at == 0 => constant = Some(value),
                Operator::Call { function_index } => callees.push(function_index),
                _ => {}
            }
        }
        bodies.push((constant, callees));
    }
    bodies
}

/// The leading constant of each body.
pub(crate) fn constants(wasm: &[u8]) -> Vec<Option<i32>> {
    read(wasm).into_iter().map(|(constant, _)| constant).collect()
}

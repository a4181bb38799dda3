//! Compiles and runs a jq program.

use std::panic::{AssertUnwindSafe, catch_unwind};

use jaq_core::compile::Undefined;
use jaq_core::load::lex::{StrPart, Tok, Token};
use jaq_core::load::parse::Def;
use jaq_core::load::{Arena, File, Lexer, Loader, parse};
use jaq_core::{Compiler, Ctx, Filter, Vars};
use jaq_json::Val;

use crate::funs::{Data, Jq, LimitExceeded, RunState, is_too_large, native_filters};
use crate::print::print;
use crate::steps::Instrumenter;
use crate::{OUT_BYTES_MAX, Options, PROGRAM_BYTES_MAX, Request, Response, VALUE_BYTES_MAX, read};

/// Definitions that jaq lacks, written in jq. Times are in UTC, the only zone on the lab's
/// machines. Deletion is redefined because jaq's is faster but reorders the remaining keys.
/// Updates create missing parents, and `join` first lets `tojson` check the size of its separators.
const MORE_DEFS: &str = r#"
def __escape(f; t): split(f) | join(t);
def @tsv: [.[] | if type == "string"
    then __escape("\\"; "\\\\") | __escape("\t"; "\\t") | __escape("\n"; "\\n") | __escape("\r"; "\\r")
    elif . == null then "" else tostring end] | join("\t");
def @csv: [.[] | if type == "string" then "\"" + __escape("\""; "\"\"") + "\""
    elif . == null then "" else tostring end] | join(",");
def delpaths($paths): reduce ($paths | unique | reverse)[] as $path (.;
    $path[:-1] as $parent | $path[-1] as $key | getpath($parent) as $from
    | if $path == [] then null
      elif $from == null then .
      else "\($from | type) \($key | type)" as $kinds
      | if $kinds == "object string" then getpath($parent) |= __without($key)
        elif $kinds == "array number" and ($from | $key >= length or $key < -length) then .
        else getpath($path) |= empty end end);
def del(f): delpaths([path(f)]);
def __update(paths; f): [path(paths)?] as $paths | [__with_parents($paths)] as $extended
    | if $extended == [] then paths |= f
      else reduce $paths[] as $path ($extended[0]; getpath($path) |= f) end;
def setpath($path; $value): __update(getpath($path); $value);
def __join($separator): join($separator);
def join($separator): ([.[] | $separator] | tojson | empty),
    ([.[] | if . == null then "" end] | __join($separator));
def todate: strftime("%Y-%m-%dT%H:%M:%SZ");
def date: todate;
def inputs: def r: (input | ., r)?; r;
def localtime: gmtime;
def strflocaltime($format): strftime($format);
"#;

/// The program is the last definition of the prelude, where its steps can be counted.
const MAIN: &str = "__main__";
const ENV: &str = "$ENV";
const ARGS: &str = "$ARGS";
/// Maximum bracket nesting, because the lexer is recursive.
const DEPTH_MAX: usize = 200;
/// Maximum number of tokens, because the parser and compiler recurse over the syntax tree.
const TOKENS_MAX: usize = 1_000;

/// Runs a program over its input.
pub fn run(request: &Request) -> Response {
    // jaq panics on some inputs, such as a string too long to allocate. In WebAssembly this traps.
    let caught = catch_unwind(AssertUnwindSafe(|| compile_and_run(request)));
    caught.unwrap_or_else(|_| Response {
        err: "jq: error: the program asks for more than there can be\n".into(),
        status: 5,
        ..Response::default()
    })
}

fn compile_and_run(request: &Request) -> Response {
    let mut named = Vec::new();
    for (name, json) in &request.named {
        match read::parse_value(json.as_bytes()) {
            Ok(value) => named.push((name, value)),
            Err(_) => {
                let err = "jq: Invalid JSON text passed to --argjson\nUse jq --help for help with command-line options\n".into();
                return Response { err, status: 2, ..Response::default() };
            }
        }
    }
    let mut positional = Vec::new();
    for json in &request.positional {
        match read::parse_value(json.as_bytes()) {
            Ok(value) => positional.push(value),
            Err(_) => {
                let err = "jq: Invalid JSON text passed to --jsonargs\nUse jq --help for help with command-line options\n";
                return Response { err: err.into(), status: 2, ..Response::default() };
            }
        }
    }
    let names: Vec<String> = named.iter().map(|(name, _)| format!("${name}")).collect();
    let filter = match compile(&request.program, &names) {
        Ok(filter) => filter,
        Err(err) => return Response { err, status: 3, ..Response::default() },
    };
    let text = |text: &str| Val::utf8_str(text.to_owned());
    let env = request.env.iter().map(|(name, value)| (text(name), text(value))).collect();
    let named_values = named.iter().map(|(name, value)| (text(name), value.clone())).collect();
    let args = [
        (text("positional"), positional.into_iter().collect::<Val>()),
        (text("named"), Val::obj(named_values)),
    ];
    let mut run = RunState::new(request.now_us, Val::obj(env));
    run.vars = [run.env.clone(), Val::obj(args.into_iter().collect())].into();
    run.vars.extend(named.into_iter().map(|(_, value)| value));
    let mut done = RunOutput::default();
    done.process_inputs(&filter, &run, request);
    let status = done.status.unwrap_or(match done.last_is_truthy {
        _ if !request.options.exit_status => 0,
        None => 4,
        Some(true) => 0,
        Some(false) => 1,
    });
    Response { out: done.out, err: run.err.take(), status }
}

fn compile(program: &str, names: &[String]) -> Result<Filter<Jq>, String> {
    if program.len() > PROGRAM_BYTES_MAX {
        return Err(format!("jq: error: a program has at most {PROGRAM_BYTES_MAX} bytes\n"));
    }
    if nesting_depth(program) > DEPTH_MAX {
        return Err(format!(
            "jq: error: a program has at most {DEPTH_MAX} brackets in each other\n"
        ));
    }
    let syntax_error = || "jq: error: syntax error in program\n".to_string();
    let tokens = Lexer::new(program).lex().map_err(|_| syntax_error())?;
    if count_tokens(&tokens) > TOKENS_MAX {
        return Err(format!("jq: error: a program has at most {TOKENS_MAX} words and signs\n"));
    }
    let body = if program.trim().is_empty() {
        jaq_core::load::parse::Term::Id
    } else {
        parse(program, |parser| parser.term()).ok_or_else(syntax_error)?
    };
    let combine =
        native_filters().filter(|(_, arguments, _)| arguments.len() > 1).map(|(name, ..)| name);
    let steps = Instrumenter { natives: combine.collect(), creates_parents: false };
    let more = parse(MORE_DEFS, |parser| parser.defs()).unwrap_or_default();
    let main = Def { name: MAIN, args: Vec::new(), body };
    let theirs = jaq_core::defs().chain(jaq_std::defs()).chain(jaq_json::defs()).chain(more);
    let mut defs: Vec<Def<&str>> = Vec::new();
    for def in theirs {
        defs.push(steps.instrument_definition(def));
    }
    defs.push(Instrumenter { creates_parents: true, ..steps }.instrument_definition(main));
    let arena = Arena::default();
    let loaded = Loader::new(defs).load(&arena, File { code: MAIN, path: () });
    let modules = loaded.map_err(|_| syntax_error())?;
    let compiler = Compiler::default()
        .with_funs(native_filters())
        .with_global_vars([ENV, ARGS].into_iter().chain(names.iter().map(String::as_str)));
    compiler.compile(modules).map_err(|errors| {
        let names = errors.into_iter().flat_map(|(_, names)| names);
        let text =
            names.map(|(name, kind)| undefined_error(name, &kind, program)).collect::<Vec<_>>();
        let several = if text.len() == 1 { "" } else { "s" };
        format!("{}jq: {} compile error{several}\n", text.concat(), text.len())
    })
}

/// The maximum bracket depth, counting brackets in strings too.
fn nesting_depth(program: &str) -> usize {
    let mut open = 0usize;
    let mut deepest = 0;
    for byte in program.bytes() {
        match byte {
            b'(' | b'[' | b'{' => open += 1,
            b')' | b']' | b'}' => open = open.saturating_sub(1),
            _ => {}
        }
        deepest = deepest.max(open);
    }
    deepest
}

/// Tokens, those in brackets and in texts included.
fn count_tokens(tokens: &[Token<&str>]) -> usize {
    let mut count = 0;
    let mut open = vec![tokens];
    while let Some(tokens) = open.pop() {
        count += tokens.len();
        for Token(_, kind) in tokens {
            match kind {
                Tok::Block(inner) => open.push(inner),
                Tok::Str(parts) => open.extend(parts.iter().filter_map(|part| match part {
                    StrPart::Term(token) => Some(std::slice::from_ref(token)),
                    _ => None,
                })),
                _ => {}
            }
        }
    }
    count
}

fn undefined_error(name: &str, kind: &Undefined, program: &str) -> String {
    let symbol = match kind {
        Undefined::Filter(arity) => format!("{name}/{arity}"),
        Undefined::Label => format!("$*label-{}", name.trim_start_matches('$')),
        _ => name.to_owned(),
    };
    format!("jq: error: {symbol} is not defined at <top-level>, line 1:\n{program}\n")
}

#[derive(Default)]
struct RunOutput {
    out: Vec<u8>,
    /// Whether the last value counts as true.
    last_is_truthy: Option<bool>,
    /// An exit status that overrides the one derived from the last value.
    status: Option<i32>,
}

impl RunOutput {
    fn process_inputs(&mut self, filter: &Filter<Jq>, run: &RunState, request: &Request) {
        let place = if request.options.null_input {
            "<unknown>".to_string()
        } else {
            format!("<stdin>:{}", request.input.iter().filter(|b| **b == b'\n').count())
        };
        let mut inputs = match (request.options.raw_input, request.options.slurp) {
            (false, _) => read::parse_values(&request.input),
            (true, true) => {
                vec![Ok(Val::utf8_str(String::from_utf8_lossy(&request.input).into_owned()))]
            }
            (true, false) => {
                let text = String::from_utf8_lossy(&request.input).into_owned();
                text.lines().map(|line| Ok(Val::utf8_str(line.to_owned()))).collect()
            }
        };
        if request.options.slurp && !request.options.raw_input {
            inputs = vec![inputs.into_iter().collect::<Result<Val, String>>()];
        }
        run.inputs.replace(inputs.into());
        let mut first = request.options.null_input.then_some(Ok(Val::Null));
        loop {
            let next = || {
                if request.options.null_input { None } else { run.inputs.borrow_mut().pop_front() }
            };
            let Some(input) = first.take().or_else(next) else { return };
            let end = match input {
                Ok(input) => self.process_value(filter, run, input, &request.options),
                Err(text) => {
                    run.write_stderr(&format!("parse error: {text}\n"));
                    Err(EarlyExit::Halt(4))
                }
            };
            match end {
                Ok(()) => {}
                Err(EarlyExit::Error(text)) => {
                    run.write_stderr(&format!("jq: error (at {place}){text}\n"));
                    self.status = Some(5);
                }
                Err(EarlyExit::Halt(status)) => return self.status = Some(status),
            }
        }
    }

    /// Runs the filter on one value and prints the results.
    fn process_value(
        &mut self,
        filter: &Filter<Jq>,
        run: &RunState,
        input: Val,
        options: &Options,
    ) -> Result<(), EarlyExit> {
        let ctx =
            Ctx::<Jq>::new(Data { lut: &filter.lut, run }, Vars::new(run.vars.iter().cloned()));
        for value in filter.id.run((ctx, input)) {
            let value = match value.map_err(|end| end.get_err()) {
                Ok(value) => value,
                Err(Ok(error)) => return Err(EarlyExit::Error(format_error(&error.into_val()))),
                Err(Err(end)) => {
                    return Err(EarlyExit::Halt(halt_status(run, end.get_halt().unwrap_or(5))));
                }
            };
            self.last_is_truthy = Some(!matches!(value, Val::Null | Val::Bool(false)));
            let is_too_large = is_too_large(&value);
            if !is_too_large {
                print(&mut self.out, &value, options);
            }
            if is_too_large || self.out.len() > OUT_BYTES_MAX {
                self.out.truncate(OUT_BYTES_MAX);
                run.write_stderr(&format!(
                    "jq: error: it prints more than {} MiB\n",
                    OUT_BYTES_MAX >> 20
                ));
                return Err(EarlyExit::Halt(5));
            }
        }
        Ok(())
    }
}

/// Why a run over one value ended early.
enum EarlyExit {
    /// An error, reported with the input position. Later inputs are still processed.
    Error(String),
    /// Stop the whole run with this status.
    Halt(i32),
}

/// The exit status after a halt. If a limit caused it, reports that and returns 5.
fn halt_status(run: &RunState, status: i32) -> i32 {
    match run.exceeded_limit.get() {
        None => return status & 0xff,
        Some(LimitExceeded::Steps) => {
            run.write_stderr("jq: error: the program takes too many steps\n")
        }
        Some(LimitExceeded::Size) => run.write_stderr(&format!(
            "jq: error: the program makes a value of more than {} MiB\n",
            VALUE_BYTES_MAX >> 20
        )),
        Some(LimitExceeded::Depth) => run.write_stderr("jq: error: the program nests too deeply\n"),
    }
    5
}

/// Formats an error as jq does, for both strings and other values.
fn format_error(error: &Val) -> String {
    match error {
        Val::TStr(text) => format!(": {}", translate_error(&String::from_utf8_lossy(text))),
        value if is_too_large(value) => " (not a string)".into(),
        value => format!(" (not a string): {value}"),
    }
}

/// Translates jaq's most common errors to jq's messages.
fn translate_error(text: &str) -> String {
    let kind = |value: &str| match value.chars().next() {
        Some('{') => "object",
        Some('[') => "array",
        Some('"') => "string",
        Some('t' | 'f') => "boolean",
        Some('n') => "null",
        _ => "number",
    };
    if let Some((value, key)) =
        text.strip_prefix("cannot index ").and_then(|rest| rest.rsplit_once(" with "))
    {
        let key = if key.starts_with('"') { format!("string {key}") } else { kind(key).into() };
        return format!("Cannot index {} with {key}", kind(value));
    }
    let unusable = text.strip_prefix("cannot use ");
    if let Some((value, _)) = unusable.and_then(|rest| rest.split_once(" as iterable")) {
        return format!("Cannot iterate over {} ({value})", kind(value));
    }
    text.to_string()
}

//! `awk`: patterns, fields, variables, arrays, control flow and a few functions, as mawk prints them.
//!
//! Left out: user functions, `getline`, output redirection, `system`, and an `RS` that is not one
//! byte. Numbers are IEEE doubles, as awk's own are.

mod parser;
mod run;

use posix::{Exit, Options, Process, ToolResult, value};

use self::parser::{Pattern, parse};
use self::run::{Awk, Flow};

pub(super) const AWK: Options = Options::new(&[
    value('F', "field-separator"),
    value('v', "assign"),
    value('f', "file"),
])
// The options of both mawk and gawk.
.with_unsupported(
    "W b c C d D e E g h i I l L M n N o O p P r s S t V --characters-as-bytes --traditional --copyright \
     --dump-variables --debug --source --exec --gen-pot --include --trace --load --lint --bignum \
     --use-lc-numeric --non-decimal-data --pretty-print --optimize --profile --posix --re-interval \
     --no-optimize --sandbox --lint-old --dump --random --usage",
)
.stop_at_operand()
.with_status(2);

pub(super) async fn awk(process: Process) -> ToolResult {
    let options = process.parse_options(&AWK).await?;
    let mut awk = Awk::new(process.env_texts());
    if let Some(separator) = options.value('F') {
        awk.set_var("FS", if separator == "t" { "\t" } else { &separator });
    }
    for word in options.all_values('v') {
        match word.split_once('=') {
            Some((name, value)) => awk.set_var(name, value),
            None => return process.fail(2, format!("improper assignment: -v {word}")).await,
        }
    }
    let mut words = posix::to_strings(&options.operands);
    let mut text = Vec::new();
    for name in options.all_values('f') {
        match process.open(&name).await {
            Ok(mut reader) => {
                text.push(String::from_utf8_lossy(&reader.read_to_end().await).into_owned())
            }
            Err(error) => return process.fail(2, format!("cannot open {name} ({error})")).await,
        }
    }
    if !text.is_empty() {
        words.insert(0, text.join("\n"));
    }
    if words.is_empty() {
        process.eprint("usage: awk [-F value][-v var=value][--][program text][file ...]\n").await?;
        return Ok(2);
    }
    let program = match parse(&words.remove(0)) {
        Ok(program) => program,
        Err(error) => {
            process.eprint(format!("awk: line 1: {error}\n")).await?;
            return Ok(2);
        }
    };
    let result = run_program(&process, &mut awk, &program, words).await?;
    process.print(std::mem::take(&mut awk.out)).await?;
    match result {
        Ok(status) => Ok(status),
        Err(error) => {
            process.eprint(format!("awk: {error}\n")).await?;
            Ok(2)
        }
    }
}

/// The parts of an operand of the form `name=value`.
fn parse_assignment(word: &str) -> Option<(&str, &str)> {
    let is_name =
        |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    word.split_once('=').filter(|(name, _)| is_name(name))
}

async fn run_program(
    process: &Process,
    awk: &mut Awk,
    program: &parser::Program,
    mut files: Vec<String>,
) -> Result<Result<i32, String>, Exit> {
    let mut exit = None;
    let sections = |kind: fn(&Pattern) -> bool| program.iter().filter(move |(p, _)| kind(p));
    for (_, body) in sections(|p| matches!(p, Pattern::Begin)) {
        match awk.run_block(body, process).await {
            Ok(Flow::Exit(status)) => exit = Some(status),
            Ok(Flow::Abort(exit)) => return Err(exit),
            Ok(_) => continue,
            Err(error) => return Ok(Err(error)),
        }
        break;
    }
    let reads = program.iter().any(|(p, _)| !matches!(p, Pattern::Begin));
    if files.iter().all(|word| parse_assignment(word).is_some()) {
        files.push("-".into());
    }
    'files: for name in files.iter().filter(|_| reads && exit.is_none()) {
        if let Some((name, value)) = parse_assignment(name) {
            awk.set_var(name, value);
            continue;
        }
        awk.set_var("FILENAME", name);
        awk.number_in_file = 0.0;
        let mut reader = match process.open(name).await {
            Ok(reader) => reader,
            Err(error) => return Ok(Err(format!("cannot open {name} ({error})"))),
        };
        loop {
            process.print(std::mem::take(&mut awk.out)).await?;
            let [terminator] = *awk.text_var("RS").as_bytes() else {
                return Ok(Err("an RS that is not one character: not in this lab".into()));
            };
            let Some((line, _)) = reader.read_until(terminator).await else { break };
            process.kernel.charge_step().await;
            if let Err(error) = awk.load_record(&String::from_utf8_lossy(&line)) {
                return Ok(Err(error));
            }
            for (pattern, body) in program {
                let next = match awk.matches_pattern(pattern) {
                    Ok(true) => awk.run_block(body, process).await,
                    Ok(false) => continue,
                    Err(error) => Err(error),
                };
                match next {
                    Ok(Flow::Exit(status)) => {
                        exit = Some(status);
                        break 'files;
                    }
                    Ok(Flow::Abort(exit)) => return Err(exit),
                    Ok(Flow::NextRecord) => break,
                    Ok(_) => {}
                    Err(error) => return Ok(Err(error)),
                }
            }
        }
    }
    for (_, body) in sections(|p| matches!(p, Pattern::End)) {
        match awk.run_block(body, process).await {
            Ok(Flow::Exit(status)) => return Ok(Ok(status)),
            Ok(Flow::Abort(exit)) => return Err(exit),
            Ok(_) => {}
            Err(error) => return Ok(Err(error)),
        }
    }
    Ok(Ok(exit.unwrap_or(0)))
}

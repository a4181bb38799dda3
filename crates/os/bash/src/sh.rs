//! `sh` and `bash` as programs, and scripts.

use posix::{
    DEPTH_MAX, Exit, OptionSupport, Process, ToolResult, decode_lossless, encode_lossless, limits,
};

use crate::flags;
use crate::interactive;
use crate::shell::Shell;

const USAGE: &str = "Usage:\tbash [GNU long option] [option] ...\n\tbash [GNU long option] [option] script-file ...\n";

const WITH_COMMAND: &str = "bash -c COMMAND";

/// The levels of [`limits::NESTING`] that starting a shell counts as, for its larger stack frames.
const SCRIPT_DEPTH: u32 = 3;

/// `sh [-OPTIONS] -c TEXT [NAME ARGS...]`, `sh FILE [ARGS...]`, or commands from standard input.
pub(crate) async fn sh(process: Process) -> ToolResult {
    let words: Vec<String> = process.arguments().iter().map(|word| encode_lossless(word)).collect();
    let mut words = words.as_slice();
    // These options are not in this lab, but a script must not go on after that error either.
    if words.iter().all(|word| ["-i", "-l", "-il", "-li", "--login"].contains(&word.as_str())) {
        process.refuse_shell_in_script(WITH_COMMAND).await;
    }
    let mut is_text = false;
    let mut reads_stdin = false;
    let mut shell = Shell::for_process(&process);
    let has_terminal = process.io.get(0).is_some_and(|stdin| stdin.is_terminal());
    while let [word, rest @ ..] = words
        && let Some(sign) = word.chars().next().filter(|c| "-+".contains(*c) && word.len() > 1)
    {
        words = rest;
        let letters = match word.as_str() {
            "--" => break,
            // There is no profile to read, and the console provides line editing.
            "--norc" | "--noprofile" | "--noediting" => continue,
            long if long.starts_with("--") => {
                let known = ["--posix", "--login", "--rcfile", "--init-file", "--restricted"];
                if known.contains(&long) || ["--help", "--version", "--verbose"].contains(&long) {
                    return process.fail(2, format!("{long}: not in this lab")).await;
                }
                process.eprint(format!("bash: {long}: invalid option\n{USAGE}")).await?;
                return Ok(2);
            }
            letters => &letters[1..],
        };
        for letter in letters.chars() {
            let on = sign == '-';
            let switch = match letter {
                'c' => {
                    is_text = true;
                    continue;
                }
                's' => {
                    reads_stdin = true;
                    continue;
                }
                // A shell on a terminal is already interactive.
                'i' if has_terminal => continue,
                'o' => {
                    let Some((name, rest)) = words.split_first() else { continue };
                    words = rest;
                    flags::find_by_name(name, true)
                }
                letter => flags::find_by_letter(letter),
            };
            match switch {
                Some((switch, row)) if row.support != OptionSupport::Unsupported => {
                    shell.options.set(switch, on)
                }
                None if !"ilrD".contains(letter) => {
                    process
                        .eprint(format!("bash: {sign}{letter}: invalid option\n{USAGE}"))
                        .await?;
                    return Ok(2);
                }
                _ => return process.fail(2, format!("{sign}{letter}: not in this lab")).await,
            }
        }
    }
    match words {
        [] if is_text => process.fail(2, "-c: option requires an argument").await,
        [text, rest @ ..] if is_text => {
            let name = rest.first().cloned().unwrap_or_else(|| process.name().into_owned());
            (shell.invocation_flags, shell.fatal_status) = ("c", 127);
            Ok(run(shell, &process, &name, rest.get(1..).unwrap_or_default(), text).await)
        }
        [file, rest @ ..] if !reads_stdin && file != "-" => {
            match process.open(decode_lossless(file)).await {
                Ok(mut reader) => {
                    let bytes = reader.read_to_end().await;
                    drop(reader);
                    shell.set_list("BASH_SOURCE", [file]);
                    Ok(run(shell, &process, file, rest, &encode_lossless(&bytes)).await)
                }
                Err(error) => process.fail(127, format!("{file}: {error}")).await,
            }
        }
        rest if has_terminal => {
            let name = process.name().into_owned();
            init_shell(&mut shell, &process, &name, rest);
            if shell.depth < DEPTH_MAX {
                Ok(interactive::run(shell, &process).await)
            } else {
                Ok(report_too_deep(&process).await)
            }
        }
        rest => {
            let rest = if rest.first().is_some_and(|word| word == "-") { &rest[1..] } else { rest };
            process.refuse_shell_in_script(WITH_COMMAND).await;
            let bytes = process.stdin().read_to_end().await;
            let name = process.name().into_owned();
            shell.invocation_flags = "s";
            Ok(run(shell, &process, &name, rest, &encode_lossless(&bytes)).await)
        }
    }
}

/// The interpreter in a script's first line, and its argument. As on Linux, all text after the
/// interpreter is one argument, and a carriage return is a part of the last word.
pub(crate) fn interpreter_words(line: &str) -> Option<Vec<&str>> {
    let words = line.strip_prefix("#!")?.trim_matches([' ', '\t']).splitn(2, [' ', '\t']);
    Some(words.map(|word| word.trim_start_matches([' ', '\t'])).collect())
}

/// Runs an executable text file with the interpreter that its `#!` line names, or else with bash.
pub(crate) async fn run_script_file(
    process: &Process,
    name: &str,
    args: &[String],
    text: &str,
) -> i32 {
    let Some(mut words) = text.split('\n').next().and_then(interpreter_words) else {
        process.proc.exec(process, None);
        let mut shell = Shell::for_process(process);
        shell.set_list("BASH_SOURCE", [name]);
        return run(shell, process, name, args, text).await;
    };
    if matches!(words[..], ["/usr/bin/env" | "/bin/env", "bash" | "sh"]) {
        words.remove(0);
    }
    let is_shell = ["", "bash", "sh"]
        .contains(&words[0].trim_start_matches("/usr").trim_start_matches("/bin/"));
    if is_shell {
        words[0] = "bash";
    }
    let words = words.into_iter().chain([name]).chain(args.iter().map(String::as_str));
    let args = words.map(|word| decode_lossless(word).into()).collect();
    let mut interpreter = Process { args, ..process.clone() };
    if is_shell {
        process.proc.exec(&interpreter, None);
        let (Ok(status) | Err(Exit(status))) = Box::pin(sh(interpreter)).await;
        return status;
    }
    interpreter.depth += SCRIPT_DEPTH;
    let programs = process.kernel.programs();
    if interpreter.depth >= DEPTH_MAX {
        return report_too_deep(process).await;
    }
    if programs.check_startable(&interpreter).is_err() {
        let _ = process
            .eprint(format!("bash: {name}: cannot execute: required file not found\n"))
            .await;
        return 127;
    }
    programs.run(interpreter).await
}

fn init_shell(shell: &mut Shell, process: &Process, name: &str, args: &[String]) {
    shell.name = name.to_string();
    shell.positional = args.to_vec();
    shell.depth = process.depth + SCRIPT_DEPTH;
    shell.base_depth = shell.depth;
}

async fn report_too_deep(process: &Process) -> i32 {
    let _ = process.eprint(format!("bash: {}\n", limits::NESTING.exceeded_error())).await;
    254
}

async fn run(mut shell: Shell, process: &Process, name: &str, args: &[String], text: &str) -> i32 {
    init_shell(&mut shell, process, name, args);
    shell.exec = true;
    if shell.depth >= DEPTH_MAX {
        return report_too_deep(process).await;
    }
    let run = if shell.invocation_flags == "s" {
        shell.run_stdin_script(text, &process.io).await
    } else {
        shell.run_script(text, &process.io).await
    };
    shell.run_exit_trap(run, &process.io).await
}

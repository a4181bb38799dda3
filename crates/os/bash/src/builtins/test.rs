//! `test`, `[` and `[[`.

use std::cmp::Ordering;
use std::future::Future;
use std::pin::Pin;

use posix::regex::match_groups;
use posix::{Io, Kind, decode_lossless, path};

use super::Invocation;
use crate::flags::{self, NOCASEMATCH, XTRACE};
use crate::lang::ast::Test;
use crate::shell::{Flow, RunResult, Shell};
use crate::variables::Value;

type TestFuture<'a> = Pin<Box<dyn Future<Output = Result<Result<bool, String>, Flow>> + 'a>>;

pub(super) async fn test(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let name = call.name;
    let mut args = call.words;
    if name == "[" && args.pop().as_deref() != Some("]") {
        shell.print_error(io, "[: missing `]'").await;
        return Ok(2);
    }
    if let [op, fd] = args.as_slice()
        && op == "-t"
    {
        return Ok(i32::from(!is_terminal(io, fd)));
    }
    match eval_expression(shell, &args) {
        Ok(is_true) => Ok(i32::from(!is_true)),
        Err(error) => {
            shell.print_error(io, format!("{name}: {error}")).await;
            Ok(2)
        }
    }
}

/// `-o`, then `-a`, then `!`, then one comparison.
fn eval_expression(shell: &Shell, args: &[String]) -> Result<bool, String> {
    if args.len() > 3 {
        for (word, any) in [("-o", true), ("-a", false)] {
            if let Some(at) = args.iter().rposition(|arg| arg == word) {
                let left = eval_expression(shell, &args[..at])?;
                let right = eval_expression(shell, &args[at + 1..])?;
                return Ok(if any { left || right } else { left && right });
            }
        }
    }
    let words: Vec<&str> = args.iter().map(String::as_str).collect();
    match words.as_slice() {
        [] => Ok(false),
        [word] => Ok(!word.is_empty()),
        [left, op, right] if eval_binary(shell, left, op, right)?.is_some() => {
            Ok(eval_binary(shell, left, op, right)?.unwrap_or(false))
        }
        ["!", ..] => Ok(!eval_expression(shell, &args[1..])?),
        ["(", .., ")"] => eval_expression(shell, &args[1..args.len() - 1]),
        [op, word] => eval_unary(shell, op, word),
        [_, op, _] => Err(format!("{op}: binary operator expected")),
        _ => Err("too many arguments".into()),
    }
}

impl Shell {
    /// `[[ ... ]]`.
    pub(crate) async fn run_conditional(&mut self, test: &Test, io: &Io) -> RunResult {
        match self.eval_test(test, io).await? {
            Ok(is_true) => Ok(i32::from(!is_true)),
            // An invalid regular expression fails without a message.
            Err(error) if error.is_empty() => Ok(2),
            Err(error) => {
                self.print_error(io, format!("[[: {error}")).await;
                Ok(2)
            }
        }
    }

    /// Stores a match and its groups in `BASH_REMATCH`. Returns whether there was a match.
    fn set_rematch(&mut self, found: Vec<String>) -> bool {
        let is_found = !found.is_empty();
        let list = found.into_iter().enumerate().map(|(at, text)| (at as i64, text));
        self.vars.entry("BASH_REMATCH".into()).or_default().value = Value::List(list.collect());
        is_found
    }

    /// Evaluates an operand of `[[ a -eq b ]]`. An invalid one is reported and yields `None`, which
    /// makes the test false.
    async fn eval_arith_operand(&mut self, text: &str, io: &Io) -> Result<Option<i64>, Flow> {
        match self.eval_arith_in_command(Some("[["), text, io).await {
            Err(Flow::Abort(_)) => Ok(None),
            value => value.map(Some),
        }
    }

    fn eval_test<'a>(&'a mut self, test: &'a Test, io: &'a Io) -> TestFuture<'a> {
        Box::pin(async move {
            Ok(match test {
                Test::Not(inner) => self.eval_test(inner, io).await?.map(|is_true| !is_true),
                Test::And(left, right) => match self.eval_test(left, io).await? {
                    Ok(true) => self.eval_test(right, io).await?,
                    other => other,
                },
                Test::Or(left, right) => match self.eval_test(left, io).await? {
                    Ok(false) => self.eval_test(right, io).await?,
                    other => other,
                },
                Test::Text(word) => {
                    let text = self.expand_to_string(word, io).await?;
                    if self.options.has(XTRACE) {
                        self.print_xtrace(
                            &format!("[[ -n {} ]]", if text.is_empty() { "''" } else { &*text }),
                            io,
                        )
                        .await;
                    }
                    Ok(!text.is_empty())
                }
                Test::Unary(op, word) => {
                    let word = self.expand_to_string(word, io).await?;
                    if self.options.has(XTRACE) {
                        self.print_xtrace(
                            &format!("[[ {op} {} ]]", if word.is_empty() { "''" } else { &*word }),
                            io,
                        )
                        .await;
                    }
                    if op == "-t" {
                        Ok(is_terminal(io, &word))
                    } else {
                        if !matches!(op.as_str(), "-z" | "-n" | "-o" | "-v") {
                            self.fetch_operands(&[&word]).await;
                        }
                        eval_unary(self, op, &word)
                    }
                }
                Test::Binary(left, op, right) => {
                    let left = self.expand_to_string(left, io).await?;
                    let shown = if left.is_empty() { "''" } else { &*left };
                    match op.as_str() {
                        "=" | "==" | "!=" => {
                            let pattern = self.expand_to_pattern(right, io).await?;
                            if self.options.has(XTRACE) {
                                self.print_xtrace(&format!("[[ {shown} {op} {pattern} ]]"), io)
                                    .await;
                            }
                            Ok(self.matches_pattern(&pattern, &left) == (op != "!="))
                        }
                        "=~" => {
                            let text = self.expand_to_regex(right, io).await?;
                            if self.options.has(XTRACE) {
                                self.print_xtrace(&format!("[[ {shown} =~ {text} ]]"), io).await;
                            }
                            let fold = self.options.has(NOCASEMATCH);
                            let found = match_groups(&text, &left, fold);
                            found.map(|found| self.set_rematch(found)).map_err(|_| String::new())
                        }
                        "-nt" | "-ot" | "<" | ">" => {
                            let right = self.expand_to_string(right, io).await?;
                            if self.options.has(XTRACE) {
                                let right = if right.is_empty() { "''" } else { &*right };
                                self.print_xtrace(&format!("[[ {shown} {op} {right} ]]"), io).await;
                            }
                            if op.starts_with('-') {
                                self.fetch_operands(&[&left, &right]).await;
                            }
                            eval_binary(self, &left, op, &right)
                                .map(|is_true| is_true.unwrap_or(false))
                        }
                        _ => {
                            // Both are expressions, unlike those of `[`.
                            let right = self.expand_to_string(right, io).await?;
                            if self.options.has(XTRACE) {
                                let right = if right.is_empty() { "''" } else { &*right };
                                self.print_xtrace(&format!("[[ {shown} {op} {right} ]]"), io).await;
                            }
                            let Some(left) = self.eval_arith_operand(&left, io).await? else {
                                return Ok(Ok(false));
                            };
                            let right = self.eval_arith_operand(&right, io).await?;
                            Ok(right.is_some_and(|right| compare(op, left.cmp(&right))))
                        }
                    }
                }
            })
        })
    }

    /// Waits for the data directories that the file tests of `[[` refer to.
    async fn fetch_operands(&self, words: &[&str]) {
        let path = |word: &&str| path::normalise(&self.cwd, decode_lossless(word));
        self.kernel.fetch_data_dirs(&Vec::from_iter(words.iter().map(path))).await;
    }
}

fn eval_unary(shell: &Shell, op: &str, word: &str) -> Result<bool, String> {
    let path = path::normalise(&shell.cwd, decode_lossless(word));
    let node = shell.kernel.files().node(&path).ok().filter(|_| !word.is_empty());
    let kind = node.as_ref().map(|node| &node.kind);
    let has_mode = |bits: u32| node.as_ref().is_some_and(|node| node.mode & bits != 0);
    let user = shell.kernel.user();
    let lets = |access: u32| node.is_some() && shell.kernel.access(&path, access).is_ok();
    Ok(match op {
        "-z" => word.is_empty(),
        "-n" => !word.is_empty(),
        "-e" | "-a" => node.is_some(),
        "-r" => lets(posix::READ),
        "-w" => lets(posix::WRITE),
        "-x" => lets(posix::EXECUTE),
        "-O" => node.as_ref().is_some_and(|node| node.owner.id == user.id),
        "-G" => node.as_ref().is_some_and(|node| node.owner.group == user.group),
        "-L" | "-h" => shell.kernel.files().symlink_node(&path).is_some(),
        "-f" => matches!(kind, Some(Kind::File(_))),
        "-d" => matches!(kind, Some(Kind::Directory)),
        "-c" => matches!(kind, Some(Kind::Device(_))),
        "-s" => match kind {
            Some(Kind::File(file)) => !file.borrow().bytes.is_empty(),
            kind => matches!(kind, Some(Kind::Directory)),
        },
        "-u" => has_mode(0o4000),
        "-g" => has_mode(0o2000),
        "-k" => has_mode(0o1000),
        "-t" | "-p" | "-S" | "-b" | "-N" | "-R" => false,
        "-o" => {
            flags::find_by_name(word, true).is_some_and(|(switch, _)| shell.options.has(switch))
        }
        "-v" => match word.strip_suffix(']').and_then(|word| word.split_once('[')) {
            Some((name, "@" | "*")) => !shell.array_entries(name).is_empty(),
            Some((name, key)) => shell.array_entries(name).iter().any(|(known, _)| known == key),
            None => shell.var(word).is_some(),
        },
        _ => return Err(format!("{op}: unary operator expected")),
    })
}

fn eval_binary(shell: &Shell, left: &str, op: &str, right: &str) -> Result<Option<bool>, String> {
    let order = match op {
        "=" | "==" => return Ok(Some(left == right)),
        "!=" => return Ok(Some(left != right)),
        "<" => return Ok(Some(left < right)),
        ">" => return Ok(Some(left > right)),
        "-a" => return Ok(Some(!left.is_empty() && !right.is_empty())),
        "-o" => return Ok(Some(!left.is_empty() || !right.is_empty())),
        "-nt" | "-ot" => {
            let modified = |name: &str| match shell
                .kernel
                .files()
                .kind(&path::normalise(&shell.cwd, decode_lossless(name)))
            {
                Ok(Kind::File(file)) => Some(file.borrow().modified_us),
                _ => None,
            };
            let left = modified(left);
            let right = modified(right);
            return Ok(Some(if op == "-nt" { left > right } else { left < right }));
        }
        "-eq" | "-ne" | "-lt" | "-le" | "-gt" | "-ge" => {
            parse_integer(left)?.cmp(&parse_integer(right)?)
        }
        _ => return Ok(None),
    };
    Ok(Some(compare(op, order)))
}

fn compare(op: &str, order: Ordering) -> bool {
    match op {
        "-eq" => order.is_eq(),
        "-ne" => order.is_ne(),
        "-lt" => order.is_lt(),
        "-le" => order.is_le(),
        "-gt" => order.is_gt(),
        _ => order.is_ge(),
    }
}

/// `-t FD`.
fn is_terminal(io: &Io, fd: &str) -> bool {
    let fd = fd.parse().ok().and_then(|fd| io.get(fd));
    fd.is_some_and(|fd| fd.is_terminal())
}

fn parse_integer(text: &str) -> Result<i64, String> {
    text.trim().parse().map_err(|_| format!("{text}: integer expression expected"))
}

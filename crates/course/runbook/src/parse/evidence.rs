//! Decides whether a line without a prompt is a command. It is, unless there is evidence of output.

use bash::lang::ParsedInput;
use posix::programs::{NOT_IN_THIS_LAB, ON_EVERY_MACHINE};

use super::{Parser, parse_text};
use crate::classify::{is_etcd_command, is_prose, program_name};
use crate::step::{Prints, is_help};
use crate::{Reason, Role, Step, Warning};

impl Parser<'_> {
    /// `line` is the next line, folded to ASCII.
    pub(super) fn weigh_evidence(&self, line: &str) -> (Role, Option<Warning>) {
        const COMMAND: (Role, Option<Warning>) = (Role::Command, None);
        let output = |reason, is_doubtful: bool| {
            (Role::Output(reason), is_doubtful.then_some(Warning::MayBeCommand))
        };
        let is_known =
            self.defined.is_command(line) || is_unsupported(line) || self.starts_compound(line);
        let Some(owner) = self.owner() else {
            let is_command = is_known || is_invocation(line) || has_command_shape(line);
            let skipped = (Role::Skipped(Reason::NotACommand), Some(Warning::Prose));
            return if is_command { COMMAND } else { skipped };
        };
        let prints = owner.prints();
        if self.has_seen_prompt {
            let cannot_be_output = owner.sample.is_empty() && prints != Prints::Anything;
            let is_doubtful = is_known && !is_help(&owner.text) && !self.is_data(owner, line);
            return if is_known && cannot_be_output {
                COMMAND
            } else {
                output(Reason::NoPrompt, is_doubtful)
            };
        }
        let is_repeated = self.arguments.contains(line);
        if self.is_data(owner, line) {
            output(Reason::Data, is_known && !is_repeated)
        } else if is_known || is_invocation(line) || self.continues_command(line) {
            COMMAND
        } else if !has_command_shape(line) {
            output(Reason::NotACommand, prints == Prints::Nothing)
        } else if is_repeated && prints != Prints::Nothing {
            output(Reason::Data, false)
        } else if prints == Prints::Anything
            && (!line.contains(' ') || self.has_seen_output && !self.follows_blank())
        {
            output(Reason::UnknownProgram, true)
        } else {
            COMMAND
        }
    }

    /// Whether the owner prints such a line, even if it reads like a command.
    fn is_data(&self, owner: &Step, line: &str) -> bool {
        let is_indented = self.raw[self.next()].starts_with([' ', '\t']);
        let lists_paths = regex!(r"\b(find|ls|readlink|realpath|type|which|command -v)\b");
        let message = regex!(
            r"^(lease \w+ |compacted revision|member \w+ is |cluster is |found \d+ |progress notify)"
        );
        if message.is_match(line)
            || line.starts_with("ETCD_") && !owner.sample.is_empty() && owner.text.contains(" add ")
            || is_help(&owner.text) && is_indented
            || regex!(r"^\S*/\S*$").is_match(line) && lists_paths.is_match(&owner.text)
        {
            return true;
        }
        let get = regex!(r"(?s)^[^|>;]*etcdctl[^|>;]*\sget\s([^|>;]*)$").captures(&owner.text);
        let Some(get) = get.filter(|_| !is_etcd_command(line) && !self.follows_blank()) else {
            return false;
        };
        // `get` prints each key and then its value.
        let mut keys = get[1].split_whitespace().map(|it| it.trim_matches(['"', '\'']));
        match owner.sample.last().filter(|_| owner.sample.len() % 2 == 1) {
            Some(_) if get[1].contains("-only") => false,
            Some(last) => keys.any(|key| last.starts_with(key)),
            None if get[1].contains("--print-value-only") => self.arguments.contains(line),
            None => owner.sample.is_empty() && keys.any(|key| key == line),
        }
    }

    /// Whether the line is the rest of the command above, which lacks its backslash. bash rejects it.
    fn continues_command(&self, line: &str) -> bool {
        let follows_command = self.block.lines.last().is_some_and(|it| it.role == Role::Command);
        let piped = line.strip_prefix('|').filter(|rest| !rest.ends_with('|'));
        let is_rest = regex!(r"^(--[a-z]|&&|\|\|)").is_match(line)
            || piped.is_some_and(|rest| self.defined.is_command(rest.trim()));
        follows_command && is_rest
    }

    /// Whether the line opens or closes a compound command, whatever programs that has.
    fn starts_compound(&self, line: &str) -> bool {
        let later = || self.repaired[self.next() + 1..].iter().map(|it| it.trim());
        let mut code = later().filter(|it| !it.is_empty() && !it.starts_with('#'));
        if ["{", "("].contains(&line) {
            // JSON starts like this too.
            return code
                .next()
                .is_some_and(|it| self.defined.is_command(it) || has_command_shape(it));
        }
        let has_body = || code.take(20).any(|it| regex!(r"(^|; *)(then|do)\b").is_match(it));
        regex!(r"^(fi|esac)\b|^(!|\{) +[a-z.]|^\( *[a-z.].*[;&|]").is_match(line)
            || regex!(r"^(if|while|until|for|select) ").is_match(line)
                && (regex!(r"; *(then|do)\b").is_match(line) || has_body())
    }
}

/// Whether the line is a command that the lab does not have.
pub(crate) fn is_foreign_command(line: &str) -> bool {
    is_unsupported(line) || is_invocation(line)
}

/// Whether the line gives arguments to a real program that the lab lacks.
pub(super) fn is_unsupported(line: &str) -> bool {
    let is_real = |name| NOT_IN_THIS_LAB.contains(&name) || ON_EVERY_MACHINE.contains(&name);
    line.contains(' ') && !is_prose(line) && program_name(line).is_some_and(is_real)
}

/// Whether the line starts a program, although that is unknown. It must fail, and not pass as output.
pub(super) fn is_invocation(line: &str) -> bool {
    let invocation = regex!(concat!(
        r#"^((\.\.?|~)/\S|(sudo|nohup) |"?\$([({]|\w+/))|^[\w/].*(\s\\$|&&|\|\|$|\$\()"#,
        r"|^[a-z/][\w./-]* +(--?[a-z]|(put|get|del|member|lease|endpoint|snapshot) )",
    ));
    invocation.is_match(line) && !is_prose(line)
}

/// Whether bash would read the line as a program and its arguments, and a person might have meant that.
fn has_command_shape(line: &str) -> bool {
    regex!(r"^[a-z_][\w+-]*($|[;|<>]|\s+[^\s=:])|^(/|[a-z]\w*\.sh)\S*\s+[^\s#]").is_match(line)
        && !line.ends_with(':')
        && !is_prose(line)
        && !pattern!("output").is_match(line)
        && (line == "done" || matches!(parse_text(line), ParsedInput::Commands(_)))
}

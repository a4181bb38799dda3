//! Splits a block into commands, their input and their sample output, and accounts for every line.
//!
//! The lab's bash parser decides where a command ends, which covers continuations, quotes, compound
//! commands and here-documents. Module `evidence` decides about lines without a prompt.

mod evidence;

use std::collections::BTreeSet;

use bash::lang::{Continuation, ParsedInput, parse_partial};

use crate::characters::{fold, has_typographic_syntax, is_uncopyable, repair};
use crate::classify::{Prompts, is_etcd_command, logical_lines};
use crate::step::{command_kind, is_help};
use crate::{Definitions, Line, Reason, Role, Step, StepKind, Warning};

pub(crate) use evidence::is_foreign_command;

/// Each line that may end a command parses it again, so their number needs a limit. The lines of a
/// here-document do not count.
const COMMAND_LINES_MAX: usize = 2000;

#[derive(Clone, Debug, Default)]
pub struct ParsedBlock {
    pub steps: Vec<Step>,
    /// One for each line of the text.
    pub lines: Vec<Line>,
}

/// Parses a block of documentation.
pub fn parse(text: &str, defined: &Definitions) -> ParsedBlock {
    parse_block(text, defined, text.trim_start().starts_with("#!"))
}

/// A script has neither prompts nor sample output.
pub(crate) fn parse_block(text: &str, defined: &Definitions, is_script: bool) -> ParsedBlock {
    let raw = dedent(text);
    let (repaired, repairs): (Vec<_>, Vec<_>) = raw.iter().map(|line| repair(line)).unzip();
    let prompts =
        if is_script { Prompts::None } else { Prompts::detect(&logical_lines(text), defined) };
    let mut parser = Parser {
        raw: &raw,
        repaired: &repaired,
        repairs: &repairs,
        defined,
        prompts,
        is_script,
        has_seen_prompt: false,
        has_seen_output: false,
        arguments: BTreeSet::new(),
        block: ParsedBlock::default(),
        owner: 0,
    };
    while parser.next() < raw.len() {
        parser.parse_line();
    }
    // After a final Ctrl-C nothing is left to do here, and later blocks may feed the stream.
    parser.block.steps.pop_if(|step| step.kind == StepKind::Interrupt);
    parser.block
}

/// The lines without their common indentation, which would keep a here-document from ending.
pub(crate) fn dedent(text: &str) -> Vec<&str> {
    let indent = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let least = text.lines().filter(|line| !line.trim().is_empty()).map(indent).min();
    text.lines().map(|line| &line[indent(line).min(least.unwrap_or(0))..]).collect()
}

struct Parser<'t> {
    raw: &'t [&'t str],
    repaired: &'t [String],
    repairs: &'t [Option<Warning>],
    defined: &'t Definitions,
    prompts: Prompts,
    is_script: bool,
    has_seen_prompt: bool,
    has_seen_output: bool,
    /// The arguments of the commands so far, which output often repeats.
    arguments: BTreeSet<String>,
    block: ParsedBlock,
    /// The step that the following sample output belongs to.
    owner: usize,
}

impl<'t> Parser<'t> {
    /// The index of the first line without a role.
    fn next(&self) -> usize {
        self.block.lines.len()
    }

    fn owner(&self) -> Option<&Step> {
        self.block.steps.get(self.owner)
    }

    fn follows_blank(&self) -> bool {
        self.block.lines.last().is_some_and(|line| line.role == Role::Skipped(Reason::Blank))
    }

    fn account(&mut self, role: Role, warning: Option<Warning>) {
        let text = self.raw[self.next()].into();
        self.block.lines.push(Line { text, role, warning, is_uncopyable: false });
    }

    /// Accounts for a line that the shell reads as syntax.
    fn account_command(&mut self, text: &str) {
        self.account_typed(Role::Command, text);
    }

    /// `text` is the repaired line without its prompt.
    fn account_typed(&mut self, role: Role, text: &str) {
        let at = self.next();
        let typographic = has_typographic_syntax(text).then_some(Warning::Typographic);
        self.account(role, typographic.or(self.repairs[at]));
        // A reader does not copy the prompt, or the space after it.
        let prompt = self.repaired[at].rfind(text).map_or("", |end| &self.repaired[at][..end]);
        let skipped = if prompt.trim().is_empty() { 0 } else { prompt.chars().count() };
        let line = &mut self.block.lines[at];
        let copied = String::from_iter(line.text.chars().skip(skipped));
        line.is_uncopyable = line.warning.is_some() && is_uncopyable(&copied);
    }

    /// Accounts for a line of a here-document or of quoted text. Non-breaking spaces cannot indent
    /// YAML, or stand around the word that ends a here-document.
    fn account_data(&mut self) {
        let at = self.next();
        let line = self.raw[at].trim_matches([' ', '\t']);
        let is_uncopyable = line.starts_with('\u{a0}') || line.ends_with('\u{a0}');
        self.account(Role::Command, is_uncopyable.then_some(Warning::InvisibleCharacter));
        self.block.lines[at].is_uncopyable = is_uncopyable;
    }

    fn push_step(&mut self, kind: StepKind, line: usize, text: &str) {
        let is_in_script = self.is_script;
        self.block.steps.push(Step {
            kind,
            line,
            text: text.into(),
            is_in_script,
            ..Step::default()
        });
    }

    fn parse_line(&mut self) {
        let at = self.next();
        let line = self.repaired[at].trim_start();
        let prompted = self.prompts.strip(line, self.defined);
        self.has_seen_prompt |= prompted.is_some();
        let typed = prompted.unwrap_or(line);
        let bare = typed.trim_end();
        let is_whole = |text: &str| matches!(parse_text(text), ParsedInput::Commands(_));
        let elsewhere = regex!(r"(?i)^#.*\b(?:terminal|shell|window)\b[^:]*: *(?:\$ )?(.+)")
            .captures(line)
            .filter(|it| !self.is_script && self.defined.is_command(&it[1]) && is_whole(&it[1]));
        let is_watching = self.owner().is_some_and(Step::is_interactive_watch);
        let comment =
            bare.strip_prefix('#').or(bare.strip_prefix("// ").filter(|_| !self.is_script));
        if bare.is_empty() || bare == "$" {
            self.account(Role::Skipped(Reason::Blank), None);
        } else if let Some(found) = elsewhere {
            self.push_step(command_kind(&found[1]), at, found[1].trim_end());
            self.account_command(&found[1]);
        } else if is_watching && regex!(r"^(watch |progress$)").is_match(bare) {
            self.push_step(StepKind::Input, at, bare);
            self.account(Role::Input, None);
        } else if let Some(comment) = comment {
            self.parse_comment(comment.trim());
        } else if let Some(end) = self.find_end_of_block_comment(bare) {
            (at..=end).for_each(|_| self.account(Role::Skipped(Reason::Comment), None));
            let body = self.raw[at + 1..end].iter().map(ToString::to_string);
            self.block
                .steps
                .get_mut(self.owner)
                .into_iter()
                .for_each(|it| it.comments.extend(body.clone()));
        } else if let Some(step) = self.block.steps.get_mut(self.owner).filter(|_| bare == "^C") {
            step.kind = StepKind::Stream;
            self.push_step(StepKind::Interrupt, at, bare);
            self.account(Role::Input, None);
        } else if prompted.is_some() || self.is_script {
            self.parse_command(typed);
        } else {
            match self.weigh_evidence(&fold(bare)) {
                (Role::Command, _) => self.parse_command(typed),
                (role @ Role::Output(_), warning) => {
                    self.has_seen_output = true;
                    self.block.steps[self.owner].sample.push(self.raw[at].trim().into());
                    self.account(role, warning);
                }
                (role, warning) => self.account(role, warning),
            }
        }
    }

    fn parse_comment(&mut self, comment: &str) {
        if !self.follows_blank()
            && let Some(step) = self.block.steps.get_mut(self.owner)
        {
            step.comments.push(comment.into());
        }
        // In a block with prompts, `#` may be root's.
        let is_doubtful = match self.prompts {
            Prompts::Strong => is_etcd_command(comment),
            Prompts::Weak => evidence::is_invocation(comment) || evidence::is_unsupported(comment),
            Prompts::None => false,
        };
        self.account(
            Role::Skipped(Reason::Comment),
            is_doubtful.then_some(Warning::CommentedCommand),
        );
    }

    /// A here-document without a command is a comment.
    fn find_end_of_block_comment(&self, line: &str) -> Option<usize> {
        let found = regex!(r#"^(?:: )?<<-? ?['"]?(\w+)['"]?$"#).captures(line)?;
        (self.next() + 1..self.raw.len()).find(|at| self.raw[*at].trim() == &found[1])
    }

    fn parse_command(&mut self, first: &str) {
        let start = self.next();
        let mut text = first.to_string();
        if let Err(error) = self.read_command(&mut text) {
            return self.reject_rest(start, &text, error);
        }
        let text = text.trim_end();
        self.owner = self.block.steps.len();
        self.push_step(command_kind(text), start, text);
        for command in bash::scan::simple_commands(text, &|_| None) {
            let words = Vec::from_iter(command.words.into_iter().skip(1).flatten());
            self.arguments.insert(words.join(" "));
            self.arguments.extend(words);
        }
        let is_txn = regex!(r"^[^|<]*\stxn(\s+-[^|<]*|\s+#.*)?$").is_match(text);
        if is_txn && !is_help(text) {
            self.block.steps[self.owner].txn_input = self.parse_txn_input();
        }
    }

    /// Adds lines to `text` until it is a whole command. The error is a message.
    fn read_command(&mut self, text: &mut String) -> Result<(), String> {
        self.account_command(text);
        let second_prompt =
            regex!(r"^(>>?|([a-z]+ )*(cmdand|d?quote|for|heredoc|if|pipe|then|else|while)>)( |$)");
        let has_second_prompts = self.prompts != Prompts::None
            && self.repaired.get(self.next()).is_some_and(|it| second_prompt.is_match(it));
        for _ in 0..COMMAND_LINES_MAX {
            let wanted = match parse_text(text) {
                ParsedInput::Unfinished(wanted) => wanted,
                ParsedInput::Invalid(error) => return Err(error.text),
                // `ｉｆ` must not leave its body to run unconditionally.
                _ if has_typographic_syntax(text)
                    && matches!(parse_text(&fold(text)), ParsedInput::Unfinished(_)) =>
                {
                    return Err("a full-width character has broken this command".into());
                }
                ParsedInput::Commands(_) => return Ok(()),
            };
            let is_data =
                !matches!(wanted, Continuation::AnyLine | Continuation::Char(')' | '`' | '}'));
            loop {
                let Some(raw) = self.raw.get(self.next()) else {
                    return Err(describe_unfinished(text, &wanted));
                };
                let data = raw.replace('\u{a0}', " ");
                let mut line = if is_data { &data } else { self.repaired[self.next()].as_str() };
                if let Some(found) = second_prompt.find(line).filter(|_| has_second_prompts) {
                    line = &line[found.end()..];
                } else if !is_data && self.prompts == Prompts::Strong {
                    line = self.prompts.strip(line, self.defined).unwrap_or(line);
                }
                text.push('\n');
                text.push_str(line);
                if is_data {
                    self.account_data()
                } else {
                    self.account_command(line)
                }
                if wanted.may_end_with(line) {
                    break;
                }
            }
        }
        Err(format!("a command of more than {COMMAND_LINES_MAX} lines: not in this lab"))
    }

    /// Ends the block at a syntax error, as a script ends. If the text ends a compound command that
    /// never began, the earlier commands may be its body, so they do not run either.
    fn reject_rest(&mut self, start: usize, text: &str, error: String) {
        let skipped = Role::Skipped(Reason::SyntaxError);
        if regex!(r"^(fi|done|esac|else|elif)\b").is_match(text) {
            self.block.steps.clear();
            let earlier = self.block.lines[..start].iter_mut();
            earlier
                .filter(|line| line.role.reason().is_none())
                .for_each(|line| line.role = skipped);
        }
        self.push_step(StepKind::Invalid, start, text.lines().next().unwrap_or_default());
        self.block.steps.last_mut().into_iter().for_each(|step| step.error.clone_from(&error));
        self.block.lines[start + 1..].iter_mut().for_each(|line| line.role = skipped);
        (self.next()..self.raw.len()).for_each(|_| self.account(skipped, None));
    }

    /// The sections end at etcdctl's prompts if the block shows them, and otherwise at empty lines.
    fn parse_txn_input(&mut self) -> Vec<Vec<String>> {
        let heading = regex!(r"^(?:# *)?(?:(compares)|(success requests)|(failure requests)).*:");
        let request = regex!(r"^(put|get|del|delete) ");
        let mut sections = vec![Vec::new(); 3];
        let mut section = 0;
        let mut has_headings = false;
        while let Some(line) = self.repaired.get(self.next()) {
            let line = line.trim_start_matches(['>', '⏎', '↵']).trim();
            let mut role = Role::Input;
            if let Some(found) = heading.captures(line) {
                section = (0..3).find(|at| found.get(at + 1).is_some()).unwrap_or(0);
                has_headings = true;
                role = Role::Output(Reason::Data);
            } else if regex!(r#"^\w+\(["“]"#).is_match(line) {
                section = 0;
                sections[0].push(line.to_string());
            } else if request.is_match(line) {
                section = section.clamp(1, 2);
                sections[section].push(line.to_string());
            } else if line.is_empty() {
                section += usize::from(!has_headings);
                role = Role::Skipped(Reason::Blank);
            } else if regex!("^(#|//)").is_match(line)
                && self.prompts.strip(line, self.defined).is_none()
            {
                role = Role::Skipped(Reason::Comment);
            } else {
                break;
            }
            if role == Role::Input {
                self.account_typed(role, line);
            } else {
                self.account(role, None);
            }
        }
        if sections.iter().all(Vec::is_empty) { Vec::new() } else { sections }
    }
}

fn parse_text(text: &str) -> ParsedInput {
    parse_partial(&format!("{text}\n"))
}

fn describe_unfinished(text: &str, wanted: &Continuation) -> String {
    let Continuation::HeredocEnd { text: mark, .. } = wanted else {
        let error = bash::lang::parse(text).err().map(|error| error.text);
        return error.unwrap_or_else(|| "syntax error: unexpected end of file".into());
    };
    let has_near_miss = text.lines().any(|line| fold(line).trim() == mark);
    let hint = if has_near_miss { "; remove the white space around that word" } else { "" };
    format!("here-document delimited by end-of-file (wanted `{mark}'){hint}")
}

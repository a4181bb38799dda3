//! Splits a block into commands, their input and their sample output.
//!
//! The lab's bash parser decides where a command ends, which covers continuations, quotes, loops
//! and here-documents.

use crate::classify::{Prompts, is_command, normalise, strip_prefix};

/// Each further line of a command parses it again, so its length needs a limit.
const COMMAND_LINES_MAX: usize = 1000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum StepKind {
    /// A command that the next one waits for.
    #[default]
    Command,
    /// A command that runs until it is stopped, such as a watch or a server.
    Stream,
    /// A line for the block's latest stream, as in `watch -i`.
    Input,
    /// Ctrl-C for the block's latest stream.
    Interrupt,
    /// Text that bash cannot parse. As in a script, it ends the block.
    Invalid,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Step {
    pub kind: StepKind,
    /// The index of its first line in the block.
    pub line: usize,
    pub text: String,
    /// The compares, success requests and failure requests of a `txn`, or nothing.
    pub txn_input: Vec<Vec<String>>,
    /// The output that the block shows.
    pub sample: Vec<String>,
    /// The comments directly below. They may be output or prose, so they are never compared.
    pub comments: Vec<String>,
}

impl Step {
    /// Whether the block shows that this command fails.
    pub fn expects_error(&self) -> bool {
        let error = regex!(
            r"(?i)^\W*(error|failed|permission denied)\b|^(bash|curl): |is unhealthy|No such file"
        );
        self.sample.iter().chain(self.comments.first()).any(|line| error.is_match(line))
    }

    pub fn starts_server(&self) -> bool {
        regex!(r"^etcd(\s|$)").is_match(strip_prefix(&self.text)) && self.kind == StepKind::Stream
    }

    fn is_interactive_watch(&self) -> bool {
        self.kind == StepKind::Stream && regex!(r"\s(-i|--interactive)\b").is_match(&self.text)
    }
}

/// Parses a block of documentation.
pub fn parse(text: &str) -> Vec<Step> {
    parse_block(text, text.trim_start().starts_with("#!"))
}

/// A script has neither prompts nor sample output.
pub(crate) fn parse_block(text: &str, is_script: bool) -> Vec<Step> {
    let text = normalise(text);
    let lines: Vec<&str> = text.lines().collect();
    let prompts = if is_script { Prompts::None } else { Prompts::detect(&lines) };
    let mut parser = Parser { lines, next: 0, prompts, is_script, steps: Vec::new(), owner: 0 };
    while parser.next < parser.lines.len() {
        parser.parse_line();
    }
    // After a final Ctrl-C nothing is left to do here, and later blocks may feed the stream.
    parser.steps.pop_if(|step| step.kind == StepKind::Interrupt);
    parser.steps
}

struct Parser<'t> {
    lines: Vec<&'t str>,
    next: usize,
    prompts: Prompts,
    is_script: bool,
    steps: Vec<Step>,
    /// The step that the following sample output belongs to.
    owner: usize,
}

impl<'t> Parser<'t> {
    fn parse_line(&mut self) {
        let line = self.lines[self.next].trim();
        let typed = self.prompts.strip(line).unwrap_or(line);
        let follows_blank = self.next > 0 && self.lines[self.next - 1].trim().is_empty();
        let elsewhere = regex!(r"(?i)^#.*\b(?:terminal|shell|window)\b[^:]*: *(?:\$ )?(.+)")
            .captures(line)
            .filter(|found| !self.is_script && is_command(&found[1]) && is_complete(&found[1]));
        let is_watching = self.steps.get(self.owner).is_some_and(Step::is_interactive_watch);
        if let Some(found) = elsewhere {
            self.push_step(command_kind(&found[1]), &found[1]);
        } else if is_watching && regex!(r"^(watch |progress$)").is_match(typed) {
            self.push_step(StepKind::Input, typed);
        } else if let Some(found) = regex!(r#"^(?:: )?<<-? ?['"]?(\w+)['"]?$"#).captures(line) {
            let body = self.lines[self.next + 1..].iter().take_while(|it| it.trim() != &found[1]);
            let body: Vec<String> = body.map(ToString::to_string).collect();
            self.next += body.len() + 1;
            if let Some(step) = self.steps.get_mut(self.owner) {
                step.comments.extend(body);
            }
        } else if let Some(first) = self.command_start(line) {
            return self.parse_command(first);
        } else if let Some(step) = self.steps.get_mut(self.owner) {
            if line == "^C" {
                step.kind = StepKind::Stream;
                self.push_step(StepKind::Interrupt, line);
            } else if let Some(comment) = typed.strip_prefix('#').or(typed.strip_prefix("// ")) {
                step.comments.extend((!follows_blank).then(|| comment.trim().into()));
            } else if !["", "$"].contains(&typed) {
                step.sample.push(line.into());
            }
        }
        self.next += 1;
    }

    fn push_step(&mut self, kind: StepKind, text: &str) {
        self.steps.push(Step { kind, line: self.next, text: text.into(), ..Step::default() });
    }

    /// The line without its prompt, if it starts a command.
    fn command_start(&self, line: &'t str) -> Option<&'t str> {
        let text = self.prompts.strip(line).filter(|it| !it.is_empty() && !it.starts_with('#'))?;
        // An unknown or mistyped program must fail, and not pass as sample output.
        let has_command_shape = regex!(concat!(
            r"^(\./|\. |\[\[? |\( ?etcdctl|(sudo|docker|git|go|helm|make|brew|yum|dnf|case|trap) )",
            r"|^[a-z/][\w./-]* +(--?[a-z]|(put|get|del|member|lease|endpoint|snapshot) )",
        ));
        // Output cannot come first, nor follow a command that prints nothing.
        let silent = regex!(r"^(\w+=\S*$|\w+\(\)|(export|alias|cd|set|sleep|function) )");
        let cannot_be_output = self
            .steps
            .last()
            .is_none_or(|last| silent.is_match(&last.text) && !last.text.contains([';', '&']));
        let name = text.split(' ').next().unwrap_or_default();
        let definitions = [format!("{name}()"), format!("alias {name}=")];
        let is_defined = |step: &Step| definitions.iter().any(|it| step.text.starts_with(it));
        let is_start = self.is_script
            || self.prompts != Prompts::None
            || is_command(text)
            || has_command_shape.is_match(text)
            || (cannot_be_output && regex!(r"^([a-z{(]|/\w)").is_match(text))
            || self.steps.iter().any(is_defined);
        is_start.then_some(text)
    }

    fn parse_command(&mut self, first: &str) {
        let rest = &self.lines[self.next + 1..];
        let has_second_prompt =
            self.prompts != Prompts::None && rest.first().is_some_and(|it| it.starts_with("> "));
        let mut text = first.to_string();
        let mut count = 0;
        while !is_complete(&text) {
            let Some(line) = rest.get(count).filter(|_| count < COMMAND_LINES_MAX) else {
                self.push_step(StepKind::Invalid, &text);
                self.next = self.lines.len();
                return;
            };
            let bare = line.strip_prefix("> ").or(line.strip_prefix('>'));
            text.push('\n');
            text.push_str(bare.filter(|_| has_second_prompt).unwrap_or(line));
            count += 1;
        }
        self.owner = self.steps.len();
        self.push_step(command_kind(&text), &text);
        self.next += count + 1;
        let is_txn = regex!(r"^[^|<]*\stxn(\s+-[^|<]*|\s+#.*)?$").is_match(&text);
        if is_txn && !is_help(&text) {
            self.steps[self.owner].txn_input = self.parse_txn_input();
        }
    }

    /// The sections end at etcdctl's prompts if the block shows them, and otherwise at empty lines.
    fn parse_txn_input(&mut self) -> Vec<Vec<String>> {
        let heading = regex!(r"^(?:# *)?(?:(compares)|(success requests)|(failure requests)).*:");
        let request = regex!(r"^(put|get|del|delete) ");
        let mut sections = vec![Vec::new(); 3];
        let mut section = 0;
        let mut has_headings = false;
        while let Some(line) = self.lines.get(self.next) {
            let line = line.trim_start_matches(['>', '⏎', '↵']).trim();
            if let Some(found) = heading.captures(line) {
                section = (0..3).find(|at| found.get(at + 1).is_some()).unwrap_or(0);
                has_headings = true;
            } else if regex!(r#"^\w+\(""#).is_match(line) {
                section = 0;
                sections[0].push(line.to_string());
            } else if request.is_match(line) {
                section = section.clamp(1, 2);
                sections[section].push(line.to_string());
            } else if line.is_empty() {
                section += usize::from(!has_headings);
            } else if !line.starts_with(['#', '/']) || self.command_start(line).is_some() {
                break;
            }
            self.next += 1;
        }
        if sections.iter().all(Vec::is_empty) { Vec::new() } else { sections }
    }
}

/// An open here-document or a trailing backslash would swallow the closing brace.
fn is_complete(text: &str) -> bool {
    bash::lang::parse(&format!("{{ :\n{text}\n}}")).is_ok()
}

fn is_help(text: &str) -> bool {
    regex!(r"\s(-h|--help|--?version)\b|\shelp\s").is_match(text)
}

fn command_kind(text: &str) -> StepKind {
    let text = text.replace("\\\n", " ");
    let bare = regex!(r#""[^" ]* [^"]*"|'[^' ]* [^']*'|\s#.*|\d?>&\d"#).replace_all(&text, "");
    let endless = regex!(concat!(
        r"^(etcd(\s|$)|watch |(tail|journalctl) (.* )?(-[a-z]*f|--follow)",
        r"|kubectl (.* )?(get .*(-w|--watch)|logs .*-f)\b|curl .*(/watch|/observe|wait=true))",
        r"|^(etcdctl\w*|ec?|\$\S+)(\s+-\S+(\s+(\S*[^a-z\s]\S*|json|fields|root))?)*\s+",
        r"((exec-)?watch|elect|make-mirror|lease keep-alive|lock(\s+(-\S+|\d+))*\s+\S+(\s+(-\S+|\d+|&))*\s*$)",
    ));
    let ends = regex!(r"\s(--once|--max-time|-m)\b|\|\s*head\b|;|&.*\S");
    let last = bare.rsplit("&&").next().unwrap_or_default();
    let is_loop = regex!(r"^while (true|:|sleep)").is_match(&bare) && !bare.contains("break");
    if is_loop || endless.is_match(strip_prefix(last)) && !ends.is_match(last) && !is_help(last) {
        StepKind::Stream
    } else {
        StepKind::Command
    }
}

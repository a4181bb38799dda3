//! The terminal's state: blocks of command and output. Pure.

pub(crate) mod binary;
mod output;
mod status_line;
mod tips;
pub(crate) mod transcript;

use crate::browser::language::fill;
use frame::CommandEnd;
use host_query::Tip;
use output::Output;
pub(crate) use output::{Kind, Piece};
use primitives::Sentence;
pub(crate) use status_line::{has_failed, status_items};
use std::rc::Rc;

/// One command and its result.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Block {
    pub(crate) id: u64,
    /// The block's calls: the first line's, and one for each continuation line.
    pub(crate) calls: Vec<u64>,
    pub(crate) prompt: String,
    pub(crate) line: String,
    /// Lines that continue the first.
    pub(crate) continuation_lines: Vec<String>,
    pub(crate) output: Output,
    /// The exit status, once it ended.
    pub(crate) exit_code: Option<i32>,
    /// The cluster state when the command ended; `None` if it was not a shell command.
    pub(crate) after: Option<CommandEnd>,
    /// Tips about the command.
    pub(crate) tips: Vec<Tip>,
    /// The block echoes a click rather than a typed line.
    pub(crate) is_echo: bool,
    /// The echo is that of an upload.
    pub(crate) is_upload: bool,
    /// How many times in a row the same echo occurred.
    pub(crate) repeat_count: u32,
    /// The command cleared the screen, including its own line.
    pub(crate) is_cleared: bool,
    /// A person has entered the line, and not a script, a lesson or a replay.
    pub(crate) is_typed: bool,
    /// The line was waiting when Ctrl-C discarded it.
    pub(crate) is_discarded: bool,
    /// The command waits for a line that must not be shown.
    pub(crate) hides_input: bool,
    /// The command has read such a line, or the block is one.
    pub(crate) has_hidden_line: bool,
    /// The number and the pid of each job that the line has started.
    pub(crate) started_jobs: Vec<(u32, u32)>,
    /// The id of the first piece that was printed after the command had ended, and the lines whose
    /// jobs can have printed it.
    pub(crate) job_output: Option<(u64, Vec<String>)>,
}

impl Block {
    /// Only a typed line has `started_jobs`, so a played one is judged by its text.
    pub(crate) fn starts_job(&self) -> bool {
        !self.started_jobs.is_empty() || self.line.ends_with(" &")
    }

    /// Whether a person has asked for a program's help, and has got it.
    pub(crate) fn is_help(&self) -> bool {
        let words =
            Vec::from_iter(self.line.split_whitespace().skip_while(|word| word.contains('=')));
        let asks = match words[..] {
            ["etcdctl" | "etcdutl" | "kubectl" | "kubeadm" | "lab" | "help"] => true,
            [_, "help" | "options", ..]
            | ["etcdctl" | "etcdutl" | "etcd" | "kubectl", .., "-h"] => true,
            _ => words.contains(&"--help"),
        };
        asks && self.is_typed && self.exit_code == Some(0)
    }
}

/// The start of the long line that etcd's client logs before it reports an error.
pub(crate) const CLIENT_WARNING: &str = "{\"level\":\"warn\"";
/// The output of `clear`, and the only escape sequence that the terminal obeys.
const CLEAR_SCREEN: &str = "\x1b[H\x1b[2J";

/// The output limit of one block, in bytes. The newest lines are kept.
pub(crate) const BLOCK_BYTES_MAX: usize = 8 * 1024 * 1024;
/// Limits on the number of blocks and on their total output, in bytes.
pub(crate) const BLOCKS_MAX: usize = 300;
pub(crate) const TOTAL_BYTES_MAX: usize = 12 * 1024 * 1024;
/// Limits on the number of tips per command and on the bytes of each.
const TIPS_MAX: usize = 4;
const TIP_BYTES_MAX: usize = 1000;

/// Blocks are reference-counted, so changing one does not copy the others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Console {
    pub(crate) blocks: Vec<Rc<Block>>,
    /// Blocks that were dropped to stay within the limits.
    pub(crate) dropped: u64,
    /// A call whose line is unfinished: the next line continues it.
    unfinished_call: Option<u64>,
    next_id: u64,
}

impl Console {
    /// Adds a line that was typed, pasted or sent by the page API, as a new block or as the
    /// continuation of an unfinished one.
    pub(crate) fn add_line(&mut self, call: u64, prompt: String, line: String) {
        let continued = self.unfinished_call.take();
        if let Some(block) = continued.and_then(|first| self.block_mut(first)) {
            block.calls.push(call);
            block.continuation_lines.push(line);
            return;
        }
        self.push_block(Block {
            calls: vec![call],
            prompt,
            line,
            repeat_count: 1,
            ..Block::default()
        });
    }

    /// Opens a block for a click. Repeats of an echo without output only increase its count.
    pub(crate) fn echo_action(&mut self, call: u64, prompt: String, line: String) {
        if let Some(last) = self.blocks.last_mut() {
            let quiet = last.output.is_empty() && last.exit_code.is_none_or(|c| c == 0);
            if last.is_echo && last.line == line && quiet {
                let last = Rc::make_mut(last);
                last.calls = vec![call];
                last.repeat_count += 1;
                last.exit_code = None;
                return;
            }
        }
        let calls = vec![call];
        self.push_block(Block {
            calls,
            prompt,
            line,
            is_echo: true,
            repeat_count: 1,
            ..Block::default()
        });
    }

    /// Opens a block for an upload. Like a click, it does not wait for the foreground command.
    pub(crate) fn add_upload(&mut self, call: u64, prompt: String, name: &str) {
        let calls = vec![call];
        let line = format_upload_line(name);
        self.push_block(Block {
            calls,
            prompt,
            line,
            is_echo: true,
            is_upload: true,
            repeat_count: 1,
            ..Block::default()
        });
    }

    /// An upload has not been answered yet.
    pub(crate) fn is_uploading(&self) -> bool {
        self.blocks.iter().any(|block| block.is_upload && block.exit_code.is_none())
    }

    /// Shows Ctrl-C in the running command's block, or else in a new block.
    pub(crate) fn show_interrupt(&mut self, prompt: String, typed: &str) {
        let text = format!("{typed}^C");
        self.unfinished_call = None;
        let running = self.blocks.iter_mut().find(|b| b.exit_code.is_none() && !b.is_echo);
        match running {
            Some(block) => {
                let block = Rc::make_mut(block);
                block.output.push(Kind::Typed, &format!("{text}\n"), BLOCK_BYTES_MAX);
            }
            None => self.push_block(Block {
                prompt,
                line: text,
                exit_code: Some(0),
                repeat_count: 1,
                ..Block::default()
            }),
        }
    }

    /// A command is running, and not still being typed.
    pub(crate) fn can_suspend(&self) -> bool {
        self.foreground().is_some() && !self.is_continuing()
    }

    /// Shows Ctrl-Z in the running command's block. The shell ends the row.
    pub(crate) fn show_suspend(&mut self) {
        if let Some(block) = self.blocks.iter_mut().find(|b| b.exit_code.is_none() && !b.is_echo) {
            Rc::make_mut(block).output.push(Kind::Typed, "^Z", BLOCK_BYTES_MAX);
        }
    }

    /// The lines of a command that came before this call's, if that is a continuation line.
    pub(crate) fn lines_before(&self, call: u64) -> Option<String> {
        let block = self.block(call)?;
        let count = block.calls.iter().position(|it| *it == call)?.checked_sub(1)?;
        let lines = block.continuation_lines.iter().take(count);
        Some(lines.fold(block.line.clone(), |text, line| text + "\n" + line))
    }

    fn push_block(&mut self, block: Block) {
        self.next_id += 1;
        self.blocks.push(Rc::new(Block { id: self.next_id, ..block }));
        self.trim_to_limits();
    }

    #[cfg(test)]
    pub(crate) fn print_stdout(&mut self, call: u64, text: &str) {
        self.print(call, false, text);
    }

    pub(crate) fn print(&mut self, call: u64, stderr: bool, mut text: &str) {
        if let Some((_, rest)) = text.rsplit_once(CLEAR_SCREEN) {
            self.blocks.retain(|b| b.exit_code.is_none() || b.calls.contains(&call));
            if let Some(block) = self.block_mut(call) {
                (block.output, block.is_cleared) = (Output::default(), true);
            }
            text = rest;
        }
        let kind = if stderr { Kind::Stderr } else { Kind::Stdout };
        let is_late = |it: &Block| it.exit_code.is_some() && it.job_output.is_none();
        let jobs =
            if self.block(call).is_some_and(is_late) { self.job_lines() } else { Vec::new() };
        let Some(block) = self.block_mut(call) else { return };
        if jobs.iter().any(|line| *line != block.line) {
            block.job_output = Some((block.output.start_piece(kind), jobs));
        }
        block.output.push(kind, text, BLOCK_BYTES_MAX);
        self.trim_to_limits();
    }

    /// The lines that have started jobs, newest first and without repeats in a row.
    fn job_lines(&self) -> Vec<String> {
        let blocks = self.blocks.iter().rev().filter(|it| it.starts_job());
        let mut lines = Vec::from_iter(blocks.map(|it| it.line.clone()));
        lines.dedup();
        lines
    }

    /// Marks this call's line as unfinished. A line that was already sent after it continues it.
    pub(crate) fn mark_unfinished(&mut self, call: u64) {
        let Some(at) = self.block_index(call) else { return };
        let next =
            self.blocks.iter().skip(at + 1).position(|b| b.exit_code.is_none() && !b.is_echo);
        match next {
            Some(after) => {
                let next = self.blocks.remove(at + 1 + after);
                let block = Rc::make_mut(&mut self.blocks[at]);
                block.calls.extend(&next.calls);
                block.continuation_lines.push(next.line.clone());
                block.continuation_lines.extend(next.continuation_lines.iter().cloned());
                block.output.append(&next.output, BLOCK_BYTES_MAX);
            }
            None => self.unfinished_call = Some(call),
        }
    }

    /// Moves this call's line into the block of `by`, whose command read it as input. A password is
    /// not shown.
    pub(crate) fn mark_read_as_input(&mut self, call: u64, by: u64) {
        let Some(at) = self.block_index(call) else { return };
        if self.blocks[at].calls.contains(&by) {
            // A continuation line. Its command has not ended.
            return;
        }
        if self.block_index(by).is_none() {
            // The reader is unknown, so just mark the call as finished.
            return self.finish_command(call, 0, None);
        }
        let gone = self.blocks.remove(at);
        if let Some(reader) = self.block_mut(by) {
            reader.has_hidden_line |= gone.has_hidden_line;
            let line = gone.line.strip_suffix('\n').unwrap_or(&gone.line);
            // Without echo, not even the end of the line is shown.
            if !(gone.has_hidden_line && line.is_empty()) {
                reader.output.push(Kind::Typed, &format!("{line}\n"), BLOCK_BYTES_MAX);
            }
        }
    }

    /// Removes a line that a command has read without echo from this call's block.
    pub(crate) fn hide_line(&mut self, call: u64, line: &str) {
        if let Some(block) = self.block_mut(call) {
            block.line = block.line.replacen(line, "", 1).trim_start_matches('\n').into();
            block.has_hidden_line = true;
        }
    }

    /// Corrects the prompt of the line that was typed ahead, while this call's command ran.
    pub(crate) fn set_next_prompt(&mut self, call: u64, prompt: String) {
        let Some(at) = self.block_index(call) else { return };
        let is_waiting = |block: &&mut Rc<Block>| block.exit_code.is_none() && !block.is_echo;
        if let Some(next) = self.blocks[at + 1..].iter_mut().find(is_waiting) {
            Rc::make_mut(next).prompt = prompt;
        }
    }

    /// A scene's script gets none, because the user did not write it.
    pub(crate) fn add_tip(&mut self, call: u64, mut tip: Tip) {
        if let Some(block) = self.block_mut(call).filter(|b| b.tips.len() < TIPS_MAX && !b.is_echo)
        {
            let text = tip.text.to_string();
            if text.len() > TIP_BYTES_MAX {
                tip.text = Sentence::verbatim(&draw::wording::ellipsise(&text, TIP_BYTES_MAX));
            }
            tip.offers.retain(|offer| offer.cluster.is_some() || offer.line.len() <= TIP_BYTES_MAX);
            block.tips.push(tip);
        }
    }

    pub(crate) fn finish_command(&mut self, call: u64, code: i32, after: Option<CommandEnd>) {
        if self
            .unfinished_call
            .is_some_and(|first| self.block_index(first) == self.block_index(call))
        {
            self.unfinished_call = None;
        }
        let was_queued = self.block(call).is_some_and(|block| self.is_queued(block));
        if let Some(block) = self.block_mut(call) {
            block.is_discarded = was_queued && code == status_line::INTERRUPTED;
            // The shell keeps `$?` across an empty line, but that status is an earlier command's.
            let is_empty = block.line.trim().is_empty();
            block.exit_code = Some(if is_empty { 0 } else { code });
            block.after = after.filter(|_| !is_empty);
        }
    }

    /// Removes finished blocks. An unfinished line keeps its continuation lines.
    pub(crate) fn clear(&mut self) {
        self.blocks.retain(|b| b.exit_code.is_none());
    }

    /// The number of commands that have not ended.
    pub(crate) fn running_count(&self) -> usize {
        self.blocks.iter().filter(|b| b.exit_code.is_none()).count()
    }

    /// The next line continues an unfinished one.
    pub(crate) fn is_continuing(&self) -> bool {
        self.unfinished_call.is_some()
    }

    /// The oldest typed command that has not ended.
    pub(crate) fn foreground(&self) -> Option<&Block> {
        self.blocks.iter().find(|b| b.exit_code.is_none() && !b.is_echo).map(|block| &**block)
    }

    /// Whether the block's line waits for an earlier command to end.
    pub(crate) fn is_queued(&self, block: &Block) -> bool {
        block.exit_code.is_none()
            && !block.is_echo
            && self.foreground().is_some_and(|it| it.id != block.id)
    }

    /// All commands with their output, as the terminal shows them.
    pub(crate) fn scrollback(&self) -> String {
        let mut text = String::new();
        for block in &self.blocks {
            if !block.is_cleared {
                text.extend([&block.prompt, &block.line, "\n"]);
                text.extend(block.continuation_lines.iter().flat_map(|line| ["> ", line, "\n"]));
            }
            text += &block.output.text();
            if !text.is_empty() && !text.ends_with('\n') {
                text.push('\n');
            }
        }
        text
    }

    /// The command in the foreground asks for a password.
    pub(crate) fn asks_for_secret(&self) -> bool {
        self.foreground().is_some_and(|block| block.hides_input)
    }

    /// All calls of the same block.
    pub(crate) fn sibling_calls(&self, call: u64) -> Vec<u64> {
        self.block_index(call).map_or_else(Vec::new, |at| self.blocks[at].calls.clone())
    }

    pub(crate) fn block(&self, call: u64) -> Option<&Block> {
        self.block_index(call).map(|at| &*self.blocks[at])
    }

    fn block_index(&self, call: u64) -> Option<usize> {
        self.blocks.iter().rposition(|b| b.calls.contains(&call))
    }

    pub(crate) fn block_mut(&mut self, call: u64) -> Option<&mut Block> {
        let at = self.block_index(call)?;
        Some(Rc::make_mut(&mut self.blocks[at]))
    }

    fn trim_to_limits(&mut self) {
        let mut total: usize = self.blocks.iter().map(|b| b.output.bytes).sum();
        // The newest block always stays.
        while self.blocks.len() > 1 && (self.blocks.len() > BLOCKS_MAX || total > TOTAL_BYTES_MAX) {
            let gone = self.blocks.remove(0);
            total -= gone.output.bytes;
            self.dropped += 1;
        }
    }
}

/// The screen reader text for a finished block: short output in full, long output summarised.
pub(crate) fn screen_reader_text(block: &Block) -> String {
    let lines = block.output.line_count();
    let code = block.exit_code.unwrap_or(0);
    match lines {
        0 => fill("{0}: exit {1}", &[&draw::wording::ellipsise(&block.line, 200), &code]),
        1..=8 if code == 0 => block.output.first_lines(8),
        1..=8 => fill("{0} exit {1}", &[&block.output.first_lines(8), &code]),
        _ => {
            let first = block.output.first_lines(1);
            fill("{0} lines, exit {1}. First: {2}", &[&lines, &code, &first.trim_end()])
        }
    }
}

/// An upload as the terminal shows it. It is a comment, so that a copied transcript still runs.
pub(crate) fn format_upload_line(name: &str) -> String {
    format!("# upload {}", name.replace(char::is_control, "?"))
}

#[cfg(test)]
mod tests;

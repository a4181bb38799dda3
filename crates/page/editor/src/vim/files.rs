//! Starting, reading, writing and quitting.

use super::ex::{ExCommand, trailing_characters_error};
use super::{Outcome, Vim, unsupported_error};
use crate::buffer::{file_lines, join_lines};
use crate::{Effect, format_count};
use session_input::editor::{Launch, Reply, Request, WriteMode};

const NOT_SAVED: &str = "E37: No write since last change (add ! to override)";

pub(super) struct File {
    pub(super) name: String,
    pub(super) is_read_only: bool,
    /// The commands after a `|`, which run once the pending request has succeeded.
    pub(super) remaining_commands: String,
    pending: Option<PendingRequest>,
}

/// The request that awaits its reply.
enum PendingRequest {
    /// `saves` is the state of the buffer, if all of it goes to its own file.
    Write {
        name: String,
        size: String,
        saves: Option<u64>,
        quits: Option<bool>,
    },
    Reload,
    Read {
        name: String,
        at: usize,
    },
    Fail,
}

impl File {
    pub(super) fn new(launch: &Launch) -> File {
        let is_read_only = !launch.is_writable && !launch.is_new;
        File {
            name: launch.name.clone(),
            is_read_only,
            remaining_commands: String::new(),
            pending: None,
        }
    }
}

fn format_size(text: &str) -> String {
    format!("{}L, {}B", text.lines().count(), text.len())
}

impl Vim {
    /// Applies `~/.vimrc` and the command line's options.
    pub(super) fn start(&mut self, launch: &Launch, text: &str) {
        self.set_defaults();
        let mut commands = Vec::new();
        let mut vimrc = launch.vimrc.as_str();
        let mut problem = Ok(());
        let mut options = launch.options.iter().map(String::as_str);
        while let Some(option) = options.next() {
            match option {
                "+" => commands.push("$"),
                "-c" | "--cmd" => commands.extend(options.next()),
                "-R" => self.file.is_read_only = true,
                "-N" | "-n" => {}
                "--clean" => vimrc = "",
                "-u" if options.next() == Some("NONE") => vimrc = "",
                _ if option.starts_with('+') => commands.push(&option[1..]),
                _ => problem = Err(unsupported_error(option)),
            }
        }
        for (index, line) in vimrc.lines().enumerate() {
            // Each setting is applied alone, so that a missing option does not disable the others.
            let outcomes: Vec<Outcome> =
                match line.trim_start_matches([' ', '\t', ':']).strip_prefix("set ") {
                    Some(items) => {
                        let items =
                            items.split_whitespace().take_while(|item| !item.starts_with('"'));
                        items.map(|item| self.set_option(item)).collect()
                    }
                    None => vec![self.run_ex_line(line)],
                };
            if let Some(message) = outcomes.into_iter().find_map(|outcome| outcome.err()?.0) {
                problem = Err(format!("~/.vimrc line {}: {message}", index + 1).into());
            }
        }
        self.go_to_line(0);
        self.report_opened(text, launch.is_new);
        self.report_outcome(problem);
        for command in commands {
            if command.starts_with('/') {
                // Searching from the end finds a match in the first line too.
                self.go_to_line(usize::MAX);
            }
            self.run_input(|vim| vim.run_ex_line(command).inspect_err(|_| vim.go_to_line(0)));
        }
    }

    fn report_opened(&mut self, text: &str, is_new: bool) {
        let read_only = if self.file.is_read_only { "[readonly]" } else { "" };
        let no_eol = if text.is_empty() || text.ends_with('\n') { "" } else { "[noeol]" };
        let details = if is_new {
            "[New]".into()
        } else {
            format!("{read_only}{no_eol} {}", format_size(text))
        };
        self.show_message(format!("\"{}\" {}", self.file.name, details.trim_start()));
    }

    /// Ctrl-G.
    pub(super) fn report_file(&mut self) {
        let buffer = &self.window.buffer;
        let line = self.window.cursor.line;
        let modified = if buffer.is_modified() { "[Modified] " } else { "" };
        let lines = format_count(buffer.last_line_index() + 1, "line");
        let percent = 100 * (line + 1) / (buffer.last_line_index() + 1);
        self.show_message(format!("\"{}\" {modified}{lines} --{percent}%--", self.file.name));
    }

    fn send_request(&mut self, request: Request, pending: PendingRequest) {
        (self.effect, self.file.pending) = (Some(Effect::Request(request)), Some(pending));
    }

    pub(super) fn run_file_command(&mut self, ex: &ExCommand) -> Outcome {
        if ex.argument.starts_with(['!', '>', '+', '~', '$']) || ex.name == "read" && ex.is_forced {
            return Err(unsupported_error(format!(":{} {}", ex.name, ex.argument)));
        }
        let name = match ex.argument.as_str() {
            "" => self.file.name.clone(),
            argument => argument.replace('%', &self.file.name),
        };
        let is_modified = self.window.buffer.is_modified();
        match ex.name.as_str() {
            "quit" | "qall" | "quitall" | "cquit" if !ex.argument.is_empty() => {
                return Err(trailing_characters_error(&ex.argument));
            }
            "quit" | "qall" | "quitall" => self.quit(ex.is_forced)?,
            "cquit" => self.send_request(Request::Fail, PendingRequest::Fail),
            "file" | "edit" if name != self.file.name => {
                return Err(unsupported_error("Editing a second file"));
            }
            "file" => self.report_file(),
            "edit" if is_modified && !ex.is_forced => return Err(NOT_SAVED.into()),
            "edit" => self.send_request(Request::Read { name }, PendingRequest::Reload),
            "read" => {
                let at = ex.range.map_or(self.window.cursor.line + 1, |(_, last)| last);
                self.send_request(
                    Request::Read { name: name.clone() },
                    PendingRequest::Read { name, at },
                );
            }
            "xit" | "exit" | "xall" | "wqall" if !is_modified => self.quit(true)?,
            "update" | "wall" if !is_modified => {}
            "write" | "update" | "wall" => self.write(ex, name, false)?,
            _ => self.write(ex, name, true)?,
        }
        Ok(())
    }

    fn quit(&mut self, is_forced: bool) -> Outcome {
        if self.window.buffer.is_modified() && !is_forced {
            return Err(NOT_SAVED.into());
        }
        self.effect = Some(Effect::Close);
        Ok(())
    }

    fn write(&mut self, ex: &ExCommand, name: String, quits: bool) -> Outcome {
        let (first, last) = self.line_range(ex, true);
        let is_own = name == self.file.name;
        let buffer = &mut self.window.buffer;
        let is_whole = (first, last) == (0, buffer.last_line_index());
        let mode = match is_own {
            _ if ex.is_forced => WriteMode::Force,
            true if self.file.is_read_only => {
                return Err("E45: 'readonly' option is set (add ! to override)".into());
            }
            true if !is_whole => return Err("E140: Use ! to write partial buffer".into()),
            true => WriteMode::Overwrite,
            false => WriteMode::Create,
        };
        buffer.end_undo_step();
        let text =
            if is_whole { buffer.text() } else { join_lines(&buffer.lines(first, last)) + "\n" };
        let saves = (is_own && is_whole).then(|| buffer.change_number());
        let quits = quits.then_some(ex.is_forced);
        let pending =
            PendingRequest::Write { name: name.clone(), size: format_size(&text), saves, quits };
        self.send_request(Request::Write { name, text, mode }, pending);
        Ok(())
    }

    pub(super) fn finish_request(&mut self, reply: Reply) -> Outcome {
        let remaining = std::mem::take(&mut self.file.remaining_commands);
        match (self.file.pending.take(), reply) {
            (Some(PendingRequest::Write { name, .. }), Reply::Error(why)) => {
                return Err(match why.as_str() {
                    "File exists" => "E13: File exists (add ! to override)".into(),
                    "Is a directory" => format!("E502: \"{name}\" is a directory").into(),
                    "No space left on device" => {
                        format!("\"{name}\" E514: Write error (file system full?)").into()
                    }
                    _ => format!("\"{name}\" E212: Can't open file for writing").into(),
                });
            }
            (Some(PendingRequest::Write { name, size, saves, quits }), reply) => {
                let new = if reply == Reply::Created { "[New] " } else { "" };
                self.show_message(format!("\"{name}\" {new}{size} written"));
                if let Some(number) = saves {
                    self.window.buffer.set_saved(number);
                    self.file.is_read_only = false;
                }
                if let Some(is_forced) = quits {
                    return self.quit(is_forced);
                }
            }
            (Some(PendingRequest::Reload), reply) => {
                let (text, is_new) = match reply {
                    Reply::Text(text) => (text, false),
                    Reply::Error(why) if why == "No such file or directory" => {
                        (String::new(), true)
                    }
                    _ => return Err(format!("E484: Can't open file {}", self.file.name).into()),
                };
                let buffer = &mut self.window.buffer;
                buffer.set_text(&text);
                buffer.end_undo_step();
                buffer.set_saved(buffer.change_number());
                self.go_to_line(self.window.cursor.line);
                self.report_opened(&text, is_new);
            }
            (Some(PendingRequest::Read { name, at }), Reply::Text(text)) => {
                if !text.is_empty() {
                    self.insert_lines(at, file_lines(&text))?;
                    self.go_to_line(at);
                }
                self.show_message(format!("\"{name}\" {}", format_size(&text)));
            }
            (Some(PendingRequest::Read { name, .. }), _) => {
                return Err(format!("E484: Can't open file {name}").into());
            }
            (Some(PendingRequest::Fail), _) => return self.quit(true),
            (None, _) => {}
        }
        self.run_ex_line(&remaining)
    }
}

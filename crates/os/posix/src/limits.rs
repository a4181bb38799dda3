//! The limits of machines, their programs and Kubernetes, which keep a runaway command from using
//! up the memory or the stack of the page. A member's own limit is in crate `member`.
//!
//! A command that reaches a limit fails with a message that names it. Input is never cut off
//! silently. `docs/limits.md` lists the limits for users, and a test compares it with [`ALL`].

/// A limit, with the name that messages and the manual use for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limit {
    pub name: &'static str,
    pub max: usize,
    is_bytes: bool,
}

impl Limit {
    /// The maximum as the manual writes it: `64 MiB`, `100,000`.
    pub fn format_max(self) -> String {
        match self.max {
            max if self.is_bytes && max >= 1 << 20 => format!("{} MiB", max >> 20),
            max if self.is_bytes => format!("{} KiB", max >> 10),
            max => with_commas(max),
        }
    }

    /// The error message, without the program's name.
    pub fn exceeded_error(self) -> String {
        format!("the lab's limit on {} ({}) was reached", self.name, self.format_max())
    }

    /// # Errors
    /// The message, if `amount` is more than the maximum.
    pub fn check(self, amount: usize) -> Result<(), String> {
        if amount > self.max { Err(self.exceeded_error()) } else { Ok(()) }
    }
}

fn with_commas(number: usize) -> String {
    match number {
        0..1000 => number.to_string(),
        _ => format!("{},{:03}", with_commas(number / 1000), number % 1000),
    }
}

const fn count_limit(name: &'static str, max: usize) -> Limit {
    Limit { name, max, is_bytes: false }
}

const fn byte_limit(name: &'static str, max: usize) -> Limit {
    Limit { name, max, is_bytes: true }
}

macro_rules! limits {
    ($($(#[$doc:meta])* $name:ident = $limit:expr;)*) => {
        $($(#[$doc])* pub const $name: Limit = $limit;)*
        /// Every limit.
        pub const ALL: &[Limit] = &[$($name),*];
    };
}

limits! {
    /// Includes any data directory that a command has read. Further writes fail with `ENOSPC`.
    FILES = byte_limit("the size of all files on a machine", 64 << 20);
    /// Each takes about half a megabyte of the page's memory.
    PODS = count_limit("pods", 500);
    /// The shell checks it whenever it forks. Other programs run one child at a time.
    PROCESSES = count_limit("processes on a machine", 2_000);
    /// Each compound command, `eval`, subshell and script counts. Nested futures are polled
    /// recursively, so this must fit the 1 MiB stack of a wasm module.
    NESTING = count_limit("nested commands and scripts", 52);
    /// Deep calls run in further tasks, so they do not depend on the size of the stack.
    FUNCTION_CALLS = count_limit("nested function calls", 1_000);
    /// For the recursive parsers of the shell and awk.
    SYNTAX_NESTING = count_limit("nested syntax", 40);
    /// Includes variables that refer to other variables.
    ARITHMETIC_NESTING = count_limit("nested arithmetic", 100);
    /// Aliases can refer to each other.
    ALIASES = count_limit("alias expansions in one text", 100);
    /// One word, variable or command substitution, awk's strings and sed's buffers.
    STRING = byte_limit("the size of one string", 16 << 20);
    /// Of a shell or of awk. Each value counts as [`VALUE_OVERHEAD_BYTES`] more than its length.
    VARIABLES = byte_limit("the size of all variables", 64 << 20);
    /// A fork copies the variables.
    SUBSHELL_VARIABLES = byte_limit("the size of the variables of all subshells", 256 << 20);
    WORDS = count_limit("words in one command", 1_000_000);
    BRACE_WORDS = count_limit("words from one brace expansion", 100_000);
    /// bash's default.
    HISTORY = count_limit("lines in the history", 500);
    /// For a program that needs all of a pipe's data, or a whole line, at once.
    INPUT = byte_limit("input held in memory", 64 << 20);
    /// Each line costs far more memory than a short line's text.
    LINES = count_limit("lines held in memory", 1_000_000);
    /// A sed script can loop for ever without reading a line.
    SED_STEPS = count_limit("sed commands for one line", 1_000_000);
    AWK_FIELDS = count_limit("awk fields", 100_000);
    /// The syntax tree is evaluated recursively.
    OPERATORS = count_limit("operators in one awk or yq expression", 100);
    /// For `grep -P`, which backtracks.
    REGEX_STEPS = count_limit("Perl regex steps for one match", 1_000_000);
    YAML_NESTING = count_limit("nested YAML in yq", 100);
    /// The jq crate defines these four, because it is also built alone as a wasm module.
    JQ_PROGRAM = byte_limit("the size of a jq program", jq::PROGRAM_BYTES_MAX);
    JQ_STEPS = count_limit("jq steps", jq::STEPS_MAX as usize);
    JQ_OUTPUT = byte_limit("jq output", jq::OUT_BYTES_MAX);
    JQ_VALUE = byte_limit("the size of a jq value", jq::VALUE_BYTES_MAX);
    /// The writer that reaches it ends as on a closed pipe, and the count starts again.
    CONSOLE_OUTPUT = byte_limit("console output of one command", 128 << 20);
    /// The same for a terminal, which has to display the output.
    TERMINAL_OUTPUT = byte_limit("terminal output of one command", 32 << 20);
    /// Keeps an endless command from blocking `etcd-lab sh` for ever.
    SCRIPT_HOURS = count_limit("hours of virtual time for one script", 25);
}

/// The approximate memory that a variable or an array element needs besides its text.
pub const VALUE_OVERHEAD_BYTES: usize = 64;

/// A file system's error for a user's own file. A full disk is the lab's limit, and not their computer's.
pub fn explain(error: crate::FsError) -> String {
    match error {
        crate::NO_SPACE => format!("{error}: {}", FILES.exceeded_error()),
        _ => error.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manual_states_every_limit() {
        let manual = include_str!("../../../../docs/limits.md");
        for limit in ALL {
            let row = format!("| {} | {} |", limit.name, limit.format_max());
            assert!(manual.to_lowercase().contains(&row.to_lowercase()), "{row}");
        }
    }
}

//! `ps` for this machine's processes, after procps-ng 4.
//!
//! It lists members started here with `etcd`, but not the lab's own members, which run elsewhere
//! (`lab status` shows them). Its options need no dash, so there is no option table. CPU time and
//! memory are not simulated, and their columns are zero.

use posix::{Proc, Process, ToolResult, find_account, format_date, group_name, user_name};

/// The parent of services and containers, which have no terminal.
const INIT_PID: u32 = 1;
const DAY_S: u64 = 86_400;

/// A column's names for `-o`, its header, and its width, which is negative if it is left-aligned.
const COLUMNS: [(&str, &str, i8); 23] = [
    ("pid", "PID", 7),
    ("ppid", "PPID", 7),
    ("user euser uname ruser", "USER", -8),
    ("uid euid ruid", "UID", 5),
    ("group egroup", "GROUP", -8),
    ("gid egid", "GID", 5),
    ("comm ucomm", "COMMAND", -15),
    ("args command", "COMMAND", -27),
    ("cmd", "CMD", -27),
    ("stat", "STAT", -4),
    ("s state", "S", 1),
    ("tty tt tname", "TT", -8),
    ("time cputime", "TIME", 8),
    ("bsdtime", "TIME", 6),
    ("stime start_time", "STIME", -5),
    ("lstart", "STARTED", 24),
    ("etime", "ELAPSED", 11),
    ("etimes", "ELAPSED", 7),
    ("%cpu pcpu", "%CPU", 4),
    ("%mem pmem", "%MEM", 4),
    ("c", "C", 2),
    ("vsz", "VSZ", 6),
    ("rss", "RSS", 5),
];

const PLAIN: &str = "pid tty=TTY time comm=CMD";
const FULL: &str = "user=UID pid ppid c stime tty=TTY time cmd";
const BSD: &str = "pid tty=TTY stat bsdtime args";
const BSD_USER: &str = "user pid %cpu %mem vsz rss tty=TTY stat stime=START bsdtime args";

/// The parsed arguments.
#[derive(Default)]
struct PsOptions {
    /// The columns given with `-o`, each optionally with `=HEADER`.
    columns: Vec<String>,
    /// The columns if there is no `-o`.
    format: Option<&'static str>,
    shows_all: bool,
    hides_header: bool,
    /// `p` (pid), `P` (parent), `u` (user) or `C` (command name), with a value.
    selectors: Vec<(char, String)>,
}

impl PsOptions {
    fn parse(words: &[String]) -> Result<PsOptions, String> {
        let mut request = PsOptions::default();
        let mut words = words.iter();
        while let Some(word) = words.next() {
            if let Some(long) = word.strip_prefix("--") {
                let (name, value) = long.split_once('=').unwrap_or((long, ""));
                let letter = match name {
                    "no-headers" | "no-header" | "no-heading" | "noheaders" => {
                        request.hides_header = true;
                        continue;
                    }
                    "pid" => 'p',
                    "ppid" => 'P',
                    "user" => 'u',
                    "format" => 'o',
                    _ => return Err(format!("--{name}: not in this lab")),
                };
                request.parse_list_option(letter, value, &mut words)?;
            } else if word.starts_with(|c: char| c.is_ascii_digit()) {
                request.format.get_or_insert(BSD);
                request.parse_list_option('p', word, &mut words)?;
            } else {
                request.parse_short_options(word, &mut words)?;
            }
        }
        Ok(request)
    }

    fn parse_short_options(
        &mut self,
        word: &str,
        rest: &mut std::slice::Iter<'_, String>,
    ) -> Result<(), String> {
        let letters = word.strip_prefix('-').unwrap_or(word);
        // `-aux` means `aux`, because there is no user named `x`.
        let is_bsd = !word.starts_with('-') || letters.contains('x') && letters.contains('a');
        if is_bsd {
            self.format.get_or_insert(BSD);
        }
        for (at, letter) in letters.char_indices() {
            match (letter, is_bsd) {
                ('x', _) | ('e' | 'A', false) => self.shows_all = true,
                ('u', true) => self.format = Some(BSD_USER),
                ('f', false) => self.format = Some(FULL),
                ('h', true) => self.hides_header = true,
                // All terminals are shown, lines are never cut, and no tree is drawn.
                ('a' | 'w', _) | ('f', true) => {}
                ('o' | 'p' | 'u' | 'C', _) => {
                    return self.parse_list_option(letter, &letters[at + 1..], rest);
                }
                ('U', _) => return self.parse_list_option('u', &letters[at + 1..], rest),
                _ => return Err(format!("'{letter}' is not in this lab")),
            }
        }
        Ok(())
    }

    /// Takes an option's list, which is `attached` or else the next word.
    fn parse_list_option(
        &mut self,
        letter: char,
        attached: &str,
        rest: &mut std::slice::Iter<'_, String>,
    ) -> Result<(), String> {
        let list =
            if attached.is_empty() { rest.next().map(String::as_str) } else { Some(attached) };
        let list = list.filter(|list| !list.is_empty()).ok_or(match letter {
            'o' => "format specification must follow -o",
            'u' => "list of users must follow -u",
            'C' => "list of command names must follow -C",
            _ => "list of process IDs must follow -p",
        })?;
        for item in list.split([',', ' ']).filter(|item| !item.is_empty()) {
            match letter {
                'o' => self.columns.push(item.into()),
                'p' | 'P' if item.parse::<u32>().is_err() => {
                    return Err("process ID list syntax error".into());
                }
                _ => self.selectors.push((letter, item.into())),
            }
        }
        Ok(())
    }
}

pub(super) async fn ps(process: Process) -> ToolResult {
    match format_table(&process) {
        Ok((text, is_empty)) => process.print(text).await.map(|()| i32::from(is_empty)),
        Err(error) => process.eprint(format!("error: {error}\n")).await.map(|()| 1),
    }
}

/// The output, and whether no process was selected.
fn format_table(process: &Process) -> Result<(String, bool), String> {
    let request = PsOptions::parse(&process.text_arguments())?;
    let files = process.files();
    let mut specs: Vec<&str> = request.columns.iter().map(String::as_str).collect();
    if specs.is_empty() {
        specs.extend(request.format.unwrap_or(PLAIN).split(' '));
    }
    let mut columns = Vec::new();
    for spec in specs {
        let (name, header) =
            spec.split_once('=').map_or((spec, None), |(name, header)| (name, Some(header)));
        let column = COLUMNS.iter().find(|(names, ..)| names.split(' ').any(|it| it == name));
        let (names, default_header, width) =
            column.ok_or_else(|| format!("column \"{name}\": not in this lab"))?;
        columns.push((
            names.split(' ').next().unwrap_or(name),
            header.unwrap_or(default_header),
            *width,
        ));
    }
    if request
        .selectors
        .iter()
        .any(|(letter, name)| *letter == 'u' && find_account(files, name).is_none())
    {
        return Err("user name does not exist".into());
    }
    let alive = process.kernel.live_processes();
    let mut detached = vec![INIT_PID];
    // Parents come before their children.
    for proc in &alive {
        if detached.contains(&proc.parent) {
            detached.push(proc.pid);
        }
    }
    let is_selected = |proc: &Proc| match &request.selectors[..] {
        _ if request.shows_all => true,
        [] => detached.contains(&process.proc.pid) || !detached.contains(&proc.pid),
        selectors => selectors.iter().any(|(letter, value)| match letter {
            'p' => value.parse() == Ok(proc.pid),
            'P' => value.parse() == Ok(proc.parent),
            'u' => {
                find_account(files, value).is_some_and(|account| account.user.id == proc.user().id)
            }
            _ => *value == proc.program_name() || *value == short_name(proc),
        }),
    };
    let mut rows: Vec<Vec<String>> = Vec::new();
    for proc in alive.iter().filter(|proc| is_selected(proc)) {
        let has_terminal = !detached.contains(&proc.pid);
        rows.push(
            columns
                .iter()
                .map(|(name, ..)| format_cell(process, proc, name, has_terminal))
                .collect(),
        );
    }
    let is_empty = rows.is_empty();
    if !request.hides_header && columns.iter().any(|(_, header, _)| !header.is_empty()) {
        rows.insert(0, columns.iter().map(|(_, header, _)| header.to_string()).collect());
    }
    let mut text = String::new();
    for row in rows {
        let padded =
            |(cell, (.., width)): (&String, &(_, _, i8))| match usize::from(width.unsigned_abs()) {
                left if *width < 0 => format!("{cell:<left$}"),
                right => format!("{cell:>right$}"),
            };
        text += row.iter().zip(&columns).map(padded).collect::<Vec<_>>().join(" ").trim_end();
        text.push('\n');
    }
    Ok((text, is_empty))
}

/// The program's name as the kernel stores it.
fn short_name(proc: &Proc) -> String {
    proc.program_name().chars().take(15).collect()
}

fn format_cell(process: &Process, proc: &Proc, column: &str, has_terminal: bool) -> String {
    let age_s = process.kernel.wall_us().saturating_sub(proc.started_us) / 1_000_000;
    match column {
        "pid" => proc.pid.to_string(),
        "ppid" => proc.parent.to_string(),
        "user" => user_name(process.files(), proc.user()),
        "uid" => proc.user().id.to_string(),
        "group" => group_name(process.files(), proc.user().group),
        "gid" => proc.user().group.to_string(),
        "comm" => short_name(proc),
        "args" | "cmd" => proc.command_line(),
        "stat" | "s" if proc.is_stopped() => "T".into(),
        "stat" | "s" => if proc.pid == process.proc.pid { "R" } else { "S" }.into(),
        "tty" => if has_terminal { "pts/0" } else { "?" }.into(),
        "time" => "00:00:00".into(),
        "bsdtime" => "0:00".into(),
        "stime" => format_date(proc.started_us, if age_s < DAY_S { "%H:%M" } else { "%b%d" }),
        "lstart" => format_date(proc.started_us, "%a %b %e %T %Y"),
        "etime" if age_s < 3600 => format_date(age_s * 1_000_000, "%M:%S"),
        "etime" if age_s < DAY_S => format_date(age_s * 1_000_000, "%T"),
        "etime" => format!("{}-{}", age_s / DAY_S, format_date(age_s * 1_000_000, "%T")),
        "etimes" => age_s.to_string(),
        "%cpu" | "%mem" => "0.0".into(),
        _ => "0".into(),
    }
}

//! `find`: a language of tests and actions, joined by `!`, `-a`, `-o`, `,` and parentheses.

use posix::regex::{Dialect, compile};
use posix::{Exit, Files, Kind, Node, Process, ProcessEnd, ToolResult, format_date, pattern};
use posix::{Visit, Walk};

use crate::date_parser;
use crate::files::chown::{group_id, user_id};
use crate::start::check_executable;

/// Options and tests of GNU find that are not supported.
pub(super) const UNSUPPORTED: &[&str] = &[
    "-amin",
    "-anewer",
    "-atime",
    "-cmin",
    "-cnewer",
    "-context",
    "-D",
    "-daystart",
    "-execdir",
    "-files0-from",
    "-fls",
    "-follow",
    "-fprint",
    "-fprint0",
    "-fprintf",
    "-fstype",
    "-ilname",
    "-inum",
    "-L",
    "-links",
    "-lname",
    "-ls",
    "-newerXY",
    "-nogroup",
    "-noleaf",
    "-nouser",
    "-O",
    "-ok",
    "-okdir",
    "-regextype",
    "-samefile",
    "-used",
    "-xtype",
    "-help",
    "--help",
    "-version",
    "--version",
    "-ctime",
];

enum Test {
    Name {
        pattern: String,
        fold: bool,
    },
    Path {
        pattern: String,
        fold: bool,
    },
    Regex(regex_lite::Regex),
    Kinds(String),
    Empty,
    /// A size, with its unit in bytes.
    Size(Bound, u64),
    /// An age, with its unit in seconds.
    Age(Bound, u64),
    Newer(u64),
    Mode(u32, char),
    Owner(u32),
    Group(u32),
    /// `-readable`, `-writable` or `-executable`.
    Access(u32),
    Constant(bool),
    Print(char),
    Printf(String),
    Delete,
    Prune,
    Quit,
    /// A command with `{}`; all paths at once with `+`.
    Exec {
        command: Vec<String>,
        all: bool,
    },
}

/// `5`, `+5` or `-5`.
struct Bound {
    sign: Option<char>,
    number: u64,
}

impl Bound {
    fn parse(text: &str) -> Option<Bound> {
        let sign = text.chars().next().filter(|c| "+-".contains(*c));
        let number = text.trim_start_matches(['+', '-']).parse().ok()?;
        Some(Bound { sign, number })
    }

    fn matches(&self, value: u64) -> bool {
        match self.sign {
            Some('+') => value > self.number,
            Some(_) => value < self.number,
            None => value == self.number,
        }
    }
}

enum Expr {
    Test(Test),
    Not(Box<Expr>),
    And(Vec<Expr>),
    Or(Vec<Expr>),
    /// Evaluates all, and returns the result of the last.
    Comma(Vec<Expr>),
}

#[derive(Default)]
struct Settings {
    depth_min: usize,
    depth_max: Option<usize>,
    /// Visit a directory's contents before the directory itself.
    contents_first: bool,
    has_action: bool,
    /// `-H`.
    follows_operands: bool,
}

/// The expression parser's state.
struct Parser<'a> {
    words: &'a [String],
    at: usize,
    settings: Settings,
    process: &'a Process,
}

impl Parser<'_> {
    fn peek(&self) -> Option<&str> {
        self.words.get(self.at).map(String::as_str)
    }

    fn next(&mut self) -> Option<String> {
        let word = self.words.get(self.at).cloned();
        self.at += usize::from(word.is_some());
        word
    }

    fn parse_comma(&mut self) -> Result<Expr, String> {
        let mut all = vec![self.parse_or()?];
        while self.peek() == Some(",") {
            self.at += 1;
            all.push(self.parse_or()?);
        }
        Ok(Expr::Comma(all))
    }

    fn parse_or(&mut self) -> Result<Expr, String> {
        let mut any = vec![self.parse_and()?];
        while matches!(self.peek(), Some("-o" | "-or")) {
            self.at += 1;
            any.push(self.parse_and()?);
        }
        Ok(Expr::Or(any))
    }

    fn parse_and(&mut self) -> Result<Expr, String> {
        let mut all = Vec::new();
        loop {
            match self.peek() {
                None | Some("-o" | "-or" | "," | ")") => return Ok(Expr::And(all)),
                Some("-a" | "-and") => self.at += 1,
                Some(_) => all.push(self.parse_primary()?),
            }
        }
    }

    fn parse_primary(&mut self) -> Result<Expr, String> {
        let Some(word) = self.next() else { return Err("expected an expression".into()) };
        match word.as_str() {
            "!" | "-not" => Ok(Expr::Not(Box::new(self.parse_primary()?))),
            "(" => {
                let inner = self.parse_comma()?;
                match self.next().as_deref() {
                    Some(")") => Ok(inner),
                    _ => Err(
                        "invalid expression; expected to find a ')' but didn't see one. Perhaps \
                              you need an extra predicate after '('"
                            .into(),
                    ),
                }
            }
            _ => Ok(Expr::Test(self.parse_test(&word)?)),
        }
    }

    fn parse_test(&mut self, word: &str) -> Result<Test, String> {
        let now_us = self.process.kernel.wall_us();
        let value = |reader: &mut Self| {
            reader.next().ok_or_else(|| format!("missing argument to `{word}'"))
        };
        let bound = |text: &str| {
            Bound::parse(text).ok_or_else(|| format!("invalid argument `{text}' to `{word}'"))
        };
        let name_time = |reader: &Self, name: &str| {
            let node = reader.process.files().node(&reader.process.absolute_path(name));
            node.map(|node| Test::Newer(node.modified_us()))
                .map_err(|error| format!("‘{name}’: {error}"))
        };
        Ok(match word {
            "-maxdepth" | "-mindepth" => {
                let value = value(self)?;
                let depth = value.parse().map_err(|_| {
                    format!(
                        "Expected a positive decimal integer argument to {word}, but got `{value}'"
                    )
                })?;
                match word {
                    "-maxdepth" => self.settings.depth_max = Some(depth),
                    _ => self.settings.depth_min = depth,
                }
                Test::Constant(true)
            }
            "-depth" | "-d" => {
                self.settings.contents_first = true;
                Test::Constant(true)
            }
            // There is only one file system, and no warnings or races to suppress.
            "-mount"
            | "-xdev"
            | "-warn"
            | "-nowarn"
            | "-ignore_readdir_race"
            | "-noignore_readdir_race" => Test::Constant(true),
            "-true" => Test::Constant(true),
            "-false" => Test::Constant(false),
            "-name" | "-iname" => Test::Name { pattern: value(self)?, fold: word == "-iname" },
            "-path" | "-wholename" | "-ipath" | "-iwholename" => {
                Test::Path { pattern: value(self)?, fold: word.starts_with("-i") }
            }
            "-regex" | "-iregex" => {
                let text = value(self)?;
                let regex = compile(&format!("^\\({text}\\)$"), Dialect::Basic, word == "-iregex");
                Test::Regex(regex.map_err(|error| {
                    format!("failed to compile regular expression '{text}': {error}")
                })?)
            }
            "-type" => {
                let kinds = value(self)?;
                let letters = kinds.split(',');
                for kind in letters {
                    if !["f", "d", "c", "l", "p", "s", "b"].contains(&kind) {
                        return Err(format!("Unknown argument to -type: {kind}"));
                    }
                }
                Test::Kinds(kinds)
            }
            "-empty" => Test::Empty,
            "-size" => {
                let text = value(self)?;
                let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
                let unit = match &text[digits.len()..] {
                    "" | "b" => 512,
                    "c" => 1,
                    "w" => 2,
                    "k" => 1 << 10,
                    "M" => 1 << 20,
                    "G" => 1 << 30,
                    _ => return Err(format!("Invalid argument `{text}' to -size")),
                };
                let bound =
                    Bound::parse(digits).ok_or(format!("Invalid argument `{text}' to -size"))?;
                Test::Size(bound, unit)
            }
            "-mtime" => Test::Age(bound(&value(self)?)?, 86_400),
            "-mmin" => Test::Age(bound(&value(self)?)?, 60),
            "-newer" | "-newermm" => {
                let name = value(self)?;
                name_time(self, &name)?
            }
            "-newermt" => {
                let text = value(self)?;
                let time = date_parser::parse(&text, now_us).and_then(|us| u64::try_from(us).ok());
                let wrong =
                    || format!("I cannot figure out how to interpret ‘{text}’ as a date or time");
                Test::Newer(time.ok_or_else(wrong)?)
            }
            "-perm" => {
                let text = value(self)?;
                let sign = text.chars().next().filter(|c| "-/".contains(*c)).unwrap_or('=');
                let digits = text.trim_start_matches(['-', '/']);
                let mode = u32::from_str_radix(digits, 8);
                Test::Mode(mode.map_err(|_| format!("invalid mode ‘{text}’"))?, sign)
            }
            "-user" | "-uid" => {
                let name = value(self)?;
                let id = user_id(self.process.files(), &name);
                Test::Owner(id.ok_or_else(|| format!("‘{name}’ is not the name of a known user"))?)
            }
            "-group" | "-gid" => {
                let name = value(self)?;
                let id = group_id(self.process.files(), &name);
                Test::Group(
                    id.ok_or_else(|| format!("‘{name}’ is not the name of an existing group"))?,
                )
            }
            "-readable" => Test::Access(posix::READ),
            "-writable" => Test::Access(posix::WRITE),
            "-executable" => Test::Access(posix::EXECUTE),
            "-print" | "-print0" | "-printf" | "-delete" | "-exec" | "-quit" => {
                self.settings.has_action = true;
                match word {
                    "-print" => Test::Print('\n'),
                    "-print0" => Test::Print('\0'),
                    "-printf" => Test::Printf(value(self)?),
                    "-quit" => Test::Quit,
                    "-delete" => {
                        self.settings.contents_first = true;
                        Test::Delete
                    }
                    _ => self.parse_exec()?,
                }
            }
            "-prune" => Test::Prune,
            _ if UNSUPPORTED.contains(&word) => return Err(format!("{word}: not in this lab")),
            _ if word.starts_with('-') => return Err(format!("unknown predicate `{word}'")),
            _ => return Err(format!("paths must precede expression: `{word}'")),
        })
    }

    fn parse_exec(&mut self) -> Result<Test, String> {
        let mut command = Vec::new();
        let all = loop {
            match self.next() {
                None => return Err("missing argument to `-exec'".into()),
                Some(word) if word == ";" => break false,
                Some(word) if word == "+" && command.last().is_some_and(|word| word == "{}") => {
                    command.pop();
                    break true;
                }
                Some(word) => command.push(word),
            }
        };
        if command.is_empty() {
            return Err("invalid argument `;' to `-exec'".into());
        }
        Ok(Test::Exec { command, all })
    }
}

/// The state of a search.
struct Search<'a> {
    process: &'a Process,
    now_us: u64,
    status: i32,
    /// The paths collected for each `-exec ... +` command.
    exec_batches: Vec<(Vec<String>, Vec<String>)>,
    quits: bool,
    /// Do not descend into the current path.
    prunes: bool,
}

pub(super) async fn find(process: Process) -> ToolResult {
    let words = process.text_arguments();
    let follows_operands = words.first().is_some_and(|word| word == "-H");
    let words = words.iter().skip_while(|word| ["-H", "-P"].contains(&word.as_str()));
    let words: Vec<String> = words.cloned().collect();
    let is_path =
        |word: &&String| !word.starts_with('-') && !["!", "(", ")", ","].contains(&word.as_str());
    let mut paths: Vec<String> = words.iter().take_while(is_path).cloned().collect();
    let mut reader = Parser {
        words: &words[paths.len()..],
        at: 0,
        settings: Settings { follows_operands, ..Settings::default() },
        process: &process,
    };
    let read = reader.parse_comma().and_then(|expr| match reader.peek() {
        None => Ok(expr),
        Some(_) => Err("you have too many ')'".into()),
    });
    let expr = match read {
        Ok(expr) => expr,
        Err(error) => return process.fail(1, error).await,
    };
    let settings = reader.settings;
    let expr = if settings.has_action {
        expr
    } else {
        Expr::And(vec![expr, Expr::Test(Test::Print('\n'))])
    };
    if paths.is_empty() {
        paths.push(".".into());
    }
    let now_us = process.kernel.wall_us();
    let mut search = Search {
        process: &process,
        now_us,
        status: 0,
        exec_batches: Vec::new(),
        quits: false,
        prunes: false,
    };
    for start in &paths {
        search.walk(start, &settings, &expr).await?;
    }
    for (command, paths) in std::mem::take(&mut search.exec_batches) {
        if !run_command(&process, [command, paths].concat()).await? {
            search.status = 1;
        }
    }
    Ok(search.status)
}

impl Search<'_> {
    async fn walk(&mut self, start: &str, settings: &Settings, expr: &Expr) -> Result<(), Exit> {
        let path = self.process.locate(start.as_bytes()).await;
        let follows = settings.follows_operands || start.ends_with(['/', '.']);
        let process = self.process;
        let mut walk = Walk::new(process.files(), &path, follows);
        while let Some(entry) = walk.next().filter(|_| !self.quits) {
            process.kernel.charge_step().await;
            let shown = entry.name(start.as_bytes()).into_text();
            let is_deepest = settings.depth_max.is_some_and(|depth_max| entry.depth >= depth_max);
            let node = match entry.visit {
                Visit::Node(Node { kind: Kind::Directory, .. })
                    if settings.contents_first && !is_deepest =>
                {
                    continue;
                }
                Visit::Node(node) => node,
                Visit::DirEnd(node) if settings.contents_first => node,
                Visit::DirEnd(_) => continue,
                Visit::Unreadable(error) | Visit::Inaccessible(error) => {
                    self.status = process.fail(1, format!("‘{shown}’: {error}")).await?;
                    continue;
                }
            };
            self.prunes = false;
            if entry.depth >= settings.depth_min {
                self.evaluate(expr, &shown, &node).await?;
            }
            if is_deepest || self.prunes {
                walk.skip_entries();
            }
        }
        Ok(())
    }

    fn evaluate<'a>(
        &'a mut self,
        expr: &'a Expr,
        shown: &'a str,
        node: &'a Node,
    ) -> std::pin::Pin<Box<dyn Future<Output = Result<bool, Exit>> + 'a>> {
        Box::pin(async move {
            match expr {
                Expr::Test(test) => self.evaluate_test(test, shown, node).await,
                Expr::Not(inner) => Ok(!self.evaluate(inner, shown, node).await?),
                Expr::And(all) => {
                    for inner in all {
                        if !self.evaluate(inner, shown, node).await? {
                            return Ok(false);
                        }
                    }
                    Ok(true)
                }
                Expr::Or(any) => {
                    for inner in any {
                        if self.evaluate(inner, shown, node).await? {
                            return Ok(true);
                        }
                    }
                    Ok(false)
                }
                Expr::Comma(all) => {
                    let mut last = true;
                    for inner in all {
                        last = self.evaluate(inner, shown, node).await?;
                    }
                    Ok(last)
                }
            }
        })
    }

    async fn evaluate_test(&mut self, test: &Test, shown: &str, node: &Node) -> Result<bool, Exit> {
        let process = self.process;
        let matches = |pattern: &str, text: &str, fold: bool| {
            if fold {
                pattern::matches(&pattern.to_lowercase(), &text.to_lowercase())
            } else {
                pattern::matches(pattern, text)
            }
        };
        let name = shown.trim_end_matches('/').rsplit('/').next().unwrap_or(shown);
        Ok(match test {
            Test::Name { pattern, fold } => matches(pattern, name, *fold),
            Test::Path { pattern, fold } => matches(pattern, shown, *fold),
            Test::Regex(regex) => regex.is_match(shown),
            Test::Kinds(kinds) => kinds.contains(type_letter(node)),
            Test::Empty => match &node.kind {
                Kind::File(file) => file.borrow().bytes.is_empty(),
                Kind::Directory => process
                    .files()
                    .list(&process.absolute_path(shown))
                    .is_ok_and(|names| names.is_empty()),
                Kind::Device(_) | Kind::Link(_) => false,
            },
            Test::Size(bound, unit) => bound.matches((node.size() as u64).div_ceil(*unit)),
            Test::Age(bound, unit_s) => {
                let age_us = self.now_us.saturating_sub(node.modified_us());
                bound.matches(age_us / (unit_s * 1_000_000))
            }
            Test::Newer(than_us) => node.modified_us() > *than_us,
            Test::Mode(mode, '-') => node.mode & mode == *mode,
            Test::Mode(mode, '/') => *mode == 0 || node.mode & mode != 0,
            Test::Mode(mode, _) => node.mode == *mode,
            Test::Owner(id) => node.owner.id == *id,
            Test::Group(id) => node.owner.group == *id,
            Test::Access(access) => {
                process.files().access(&process.absolute_path(shown), *access).is_ok()
            }
            Test::Constant(value) => *value,
            Test::Print(end) => {
                process.print(format!("{shown}{end}")).await?;
                true
            }
            Test::Printf(format) => {
                process.print(expand_printf(process.files(), format, shown, name, node)).await?;
                true
            }
            Test::Prune => {
                self.prunes = true;
                true
            }
            Test::Quit => {
                self.quits = true;
                true
            }
            Test::Delete => {
                let path = process.absolute_path(shown);
                let removed = match node.kind {
                    Kind::Directory => process.files().remove_dir(&path),
                    _ => process.files().remove_file(&path),
                };
                if let Err(error) = removed {
                    process.fail(1, format!("cannot delete ‘{shown}’: {error}")).await?;
                    self.status = 1;
                }
                removed.is_ok()
            }
            Test::Exec { command, all: true } => {
                match self.exec_batches.iter_mut().find(|(known, _)| known == command) {
                    Some((_, paths)) => paths.push(shown.into()),
                    None => self.exec_batches.push((command.clone(), vec![shown.into()])),
                }
                true
            }
            Test::Exec { command, all: false } => {
                let words = command.iter().map(|word| word.replace("{}", shown)).collect();
                run_command(process, words).await?
            }
        })
    }
}

fn type_letter(node: &Node) -> char {
    match node.kind {
        Kind::File(_) => 'f',
        Kind::Directory => 'd',
        Kind::Device(_) => 'c',
        Kind::Link(_) => 'l',
    }
}

/// `-printf`. Unknown directives are printed unchanged.
fn expand_printf(files: &dyn Files, format: &str, shown: &str, name: &str, node: &Node) -> Vec<u8> {
    let mut out = String::new();
    let mut chars = format.chars();
    while let Some(c) = chars.next() {
        if c == '\\' {
            out.push('\\');
            out.extend(chars.next());
            continue;
        }
        if c != '%' {
            out.push(c);
            continue;
        }
        let text = match chars.next() {
            Some('p') => shown.to_string(),
            Some('f') => name.to_string(),
            Some('h') => shown.rsplit_once('/').map_or(".", |(above, _)| above).to_string(),
            Some('s') => node.size().to_string(),
            Some('m') => format!("{:o}", node.mode),
            Some('M') => crate::files::stat::format_mode(node),
            Some('u') => posix::user_name(files, node.owner),
            Some('g') => posix::group_name(files, node.owner.group),
            Some('y') => type_letter(node).to_string(),
            Some('t') => format_date(node.modified_us(), "%a %b %e %T.%N0 %Y"),
            Some('T') => match chars.next() {
                Some('@') => format_date(node.modified_us(), "%s.%N0"),
                Some(letter) => format_date(node.modified_us(), &format!("%{letter}")),
                None => String::new(),
            },
            Some('%') => "%".into(),
            Some(other) => format!("%{other}"),
            None => "%".into(),
        };
        out.push_str(&text);
    }
    posix::escape::unescape(&out, posix::escape::Style::Format).bytes
}

/// Runs a command and returns whether it succeeded.
async fn run_command(process: &Process, command: Vec<String>) -> Result<bool, Exit> {
    let child = process.child(command);
    if check_executable(process, &child).await.is_err() {
        return Ok(false);
    }
    Ok(child.run().await == ProcessEnd::Status(0))
}

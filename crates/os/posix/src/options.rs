//! Command-line options: declared in a table, parsed like getopt, and rejected with the real
//! program's messages.
//!
//! Options may appear anywhere before `--`, values are attached or in the next argument, and long
//! names may be abbreviated. A program's table lists all options of the real program, each as
//! implemented, accepted but ignored, or unsupported.

use crate::bytes::ByteString;
use crate::process::{Exit, Process};

/// How an option is handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OptionSupport {
    Implemented,
    /// Accepted, but has no effect here.
    Ignored,
    /// Exists in the real program; reported as unsupported here.
    Unsupported,
}

/// Whether an option takes a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HasArg {
    No,
    Required,
    /// An optional, attached value: `-iSUFFIX`, `--color=never`.
    Optional,
}

/// An option. The letter is its name in the program's code; several long names may share one.
#[derive(Clone, Copy, Debug)]
pub struct Opt {
    pub letter: char,
    /// Whether the letter works as a short option. If not, only the long name does.
    pub has_short: bool,
    /// `recursive` of `--recursive`; empty if there is none.
    pub long: &'static str,
    pub has_arg: HasArg,
    pub support: OptionSupport,
}

/// An option without a value.
pub const fn flag(letter: char, long: &'static str) -> Opt {
    Opt { letter, has_short: true, long, has_arg: HasArg::No, support: OptionSupport::Implemented }
}

/// An option with a value.
pub const fn value(letter: char, long: &'static str) -> Opt {
    Opt { has_arg: HasArg::Required, ..flag(letter, long) }
}

/// An option that may have a value attached to it.
pub const fn optional_value(letter: char, long: &'static str) -> Opt {
    Opt { has_arg: HasArg::Optional, ..flag(letter, long) }
}

impl Opt {
    pub const fn ignored(self) -> Opt {
        Opt { support: OptionSupport::Ignored, ..self }
    }

    pub const fn unsupported(self) -> Opt {
        Opt { support: OptionSupport::Unsupported, ..self }
    }

    /// Marks the option as having no short form.
    pub const fn long_only(self) -> Opt {
        Opt { has_short: false, ..self }
    }
}

/// Why an option was rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OptionError {
    /// As typed: `-x`, `--word`.
    Unknown(String),
    /// Its value is missing; the name has no dashes.
    MissingValue(String),
    /// It has a value that it does not take.
    UnexpectedValue(String),
    /// An ambiguous abbreviation and its candidates.
    Ambiguous(String, Vec<String>),
    /// Exists in the real program but is not supported here.
    Unsupported(String),
}

impl OptionError {
    /// The option as typed, for programs that report a missing value as an unknown option. A
    /// leading `=` marks that case.
    pub fn option_text(&self) -> String {
        match self {
            OptionError::Unknown(word)
            | OptionError::Unsupported(word)
            | OptionError::Ambiguous(word, _) => word.clone(),
            OptionError::UnexpectedValue(name) => format!("--{name}"),
            OptionError::MissingValue(name) => format!("={name}"),
        }
    }
}

/// All options of a program.
#[derive(Clone, Copy)]
pub struct Options {
    pub all: &'static [Opt],
    /// Further unsupported options of the real program, as letters and long names, such as `x
    /// --exclude`.
    pub unsupported: &'static str,
    /// Stop parsing options at the first operand.
    pub stops_at_operand: bool,
    /// A dash before a digit begins a number.
    pub allows_negative_numbers: bool,
    /// Letters after a `+` turn an option off ([`ParsedArgs::has_plus_flag`]).
    pub allows_plus: bool,
    /// Exit status for a rejected option.
    pub status: i32,
    /// Formats the error message, given the program's name.
    pub format_error: fn(&str, &OptionError) -> String,
}

impl Options {
    /// Options of a program that reports errors like most of coreutils.
    pub const fn new(all: &'static [Opt]) -> Options {
        Options {
            all,
            unsupported: "",
            stops_at_operand: false,
            allows_negative_numbers: false,
            allows_plus: false,
            status: 1,
            format_error: coreutils_option_error,
        }
    }

    pub const fn with_unsupported(self, unsupported: &'static str) -> Options {
        Options { unsupported, ..self }
    }

    pub const fn stop_at_operand(self) -> Options {
        Options { stops_at_operand: true, ..self }
    }

    pub const fn allow_negative_numbers(self) -> Options {
        Options { allows_negative_numbers: true, ..self }
    }

    pub const fn allow_plus_flags(self) -> Options {
        Options { allows_plus: true, ..self }
    }

    pub const fn with_status(self, status: i32) -> Options {
        Options { status, ..self }
    }

    pub const fn with_error_format(
        self,
        format_error: fn(&str, &OptionError) -> String,
    ) -> Options {
        Options { format_error, ..self }
    }

    /// How an option such as `-x` or `--exclude` is handled; `None` if the real program lacks it
    /// too.
    pub fn support_for(&self, word: &str) -> Option<OptionSupport> {
        let found = match word.strip_prefix("--") {
            Some(name) => self.all.iter().find(|option| option.long == name),
            None => self.find_short(word.chars().nth(1)?),
        };
        let named = word.strip_prefix('-').filter(|rest| !rest.starts_with('-')).unwrap_or(word);
        let is_absent = self.unsupported.split(' ').any(|absent| absent == named);
        found.map(|option| option.support).or(is_absent.then_some(OptionSupport::Unsupported))
    }

    fn find_short(&self, letter: char) -> Option<&'static Opt> {
        self.all.iter().find(|option| option.letter == letter && option.has_short)
    }

    /// Looks up a long option, which may be abbreviated.
    fn find_long(&self, name: &str, word: &str) -> Result<&'static Opt, OptionError> {
        if let Some(option) = self.all.iter().find(|o| !o.long.is_empty() && o.long == name) {
            return Ok(option);
        }
        let absent = || self.unsupported.split(' ').filter_map(|absent| absent.strip_prefix("--"));
        let standard = ["help", "version"];
        if absent().chain(standard).any(|absent| absent == name) {
            return Err(OptionError::Unsupported(format!("--{name}")));
        }
        let begins = |long: &&str| !name.is_empty() && long.starts_with(name);
        let known: Vec<&Opt> = self.all.iter().filter(|option| begins(&option.long)).collect();
        let missing: Vec<&str> = absent().chain(standard).filter(begins).collect();
        match (known.as_slice(), missing.as_slice()) {
            ([], []) => Err(OptionError::Unknown(word.into())),
            ([], [absent]) => Err(OptionError::Unsupported(format!("--{absent}"))),
            ([first, others @ ..], []) if others.iter().all(|o| o.letter == first.letter) => {
                Ok(first)
            }
            _ => {
                let names = known.iter().map(|option| option.long).chain(missing);
                Err(OptionError::Ambiguous(word.into(), names.map(String::from).collect()))
            }
        }
    }

    /// Splits arguments into options and operands.
    pub fn parse(&self, words: &[ByteString]) -> Result<ParsedArgs, OptionError> {
        let mut given = ParsedArgs::default();
        let mut words = words.iter();
        while let Some(word) = words.next() {
            if *word == "--" {
                given.operands.extend(words.cloned());
                break;
            }
            if let Some(name) = word.strip_prefix(b"--") {
                let end = name.iter().position(|byte| *byte == b'=').unwrap_or(name.len());
                let attached = name.get(end + 1..);
                let option =
                    self.find_long(&String::from_utf8_lossy(&name[..end]), &word.text())?;
                if option.has_arg == HasArg::No && attached.is_some() {
                    return Err(OptionError::UnexpectedValue(option.long.into()));
                }
                given.record_option(option, attached, &mut words, option.long)?;
                continue;
            }
            let is_number = self.allows_negative_numbers
                && word.get(1).is_some_and(|byte| byte.is_ascii_digit() || *byte == b'.');
            if let Some(letters) =
                word.strip_prefix(b"+").filter(|rest| self.allows_plus && !rest.is_empty())
            {
                for letter in String::from_utf8_lossy(letters).chars() {
                    match self.find_short(letter) {
                        Some(Opt { support: OptionSupport::Unsupported, .. }) => {
                            return Err(OptionError::Unsupported(format!("+{letter}")));
                        }
                        Some(_) => given.plus_flags.push(letter),
                        None => return Err(OptionError::Unknown(format!("+{letter}"))),
                    }
                }
                continue;
            }
            let letters = word.strip_prefix(b"-").filter(|rest| !rest.is_empty() && !is_number);
            let Some(mut letters) = letters else {
                given.operands.push(word.clone());
                if self.stops_at_operand {
                    given.operands.extend(words.cloned());
                    break;
                }
                continue;
            };
            while !letters.is_empty() {
                let letter = String::from_utf8_lossy(letters).chars().next().unwrap_or_default();
                let Some(option) = self.find_short(letter) else {
                    let name = letter.to_string();
                    return Err(if self.unsupported.split(' ').any(|absent| absent == name) {
                        OptionError::Unsupported(format!("-{letter}"))
                    } else {
                        OptionError::Unknown(format!("-{letter}"))
                    });
                };
                let rest = letters.get(letter.len_utf8()..).unwrap_or_default();
                let has_value = option.has_arg != HasArg::No;
                let attached = Some(rest).filter(|rest| has_value && !rest.is_empty());
                given.record_option(option, attached, &mut words, &letter.to_string())?;
                letters = if has_value { &[] } else { rest };
            }
        }
        Ok(given)
    }
}

/// `NAME: invalid option -- 'x'` with the pointer to --help, as coreutils print it.
pub fn coreutils_option_error(tool: &str, refused: &OptionError) -> String {
    let message = match refused {
        OptionError::Unsupported(option) => return format!("{tool}: {option}: not in this lab\n"),
        OptionError::MissingValue(name) if name.chars().nth(1).is_some() => {
            format!("option '--{name}' requires an argument")
        }
        OptionError::MissingValue(name) => format!("option requires an argument -- '{name}'"),
        OptionError::UnexpectedValue(name) => {
            format!("option '--{name}' doesn't allow an argument")
        }
        OptionError::Ambiguous(word, names) => {
            let names: Vec<String> = names.iter().map(|name| format!("'--{name}'")).collect();
            format!("option '{word}' is ambiguous; possibilities: {}", names.join(" "))
        }
        OptionError::Unknown(word) if word.starts_with("--") => {
            format!("unrecognized option '{word}'")
        }
        OptionError::Unknown(word) => {
            format!("invalid option -- '{}'", word.trim_start_matches('-'))
        }
    };
    format!("{tool}: {message}\nTry '{tool} --help' for more information.\n")
}

/// Parsed options and operands.
#[derive(Clone, Debug, Default)]
pub struct ParsedArgs {
    flags: Vec<char>,
    /// Letters after a `+`.
    plus_flags: Vec<char>,
    /// In the order in which they were given.
    values: Vec<(char, ByteString)>,
    pub operands: Vec<ByteString>,
}

impl ParsedArgs {
    fn record_option<'a>(
        &mut self,
        option: &Opt,
        attached: Option<&[u8]>,
        words: &mut impl Iterator<Item = &'a ByteString>,
        name: &str,
    ) -> Result<(), OptionError> {
        if option.support == OptionSupport::Unsupported {
            let dashes = if name.chars().nth(1).is_some() { "--" } else { "-" };
            return Err(OptionError::Unsupported(format!("{dashes}{name}")));
        }
        self.flags.push(option.letter);
        let next = || if option.has_arg == HasArg::Required { words.next().cloned() } else { None };
        match attached.map(ByteString::from).or_else(next) {
            Some(value) => self.values.push((option.letter, value)),
            None if option.has_arg == HasArg::Required => {
                return Err(OptionError::MissingValue(name.into()));
            }
            None => {}
        }
        Ok(())
    }

    /// Whether the letter was given with a `+`.
    pub fn has_plus_flag(&self, letter: char) -> bool {
        self.plus_flags.contains(&letter)
    }

    /// The last of these options that was given.
    pub fn last_of(&self, letters: &str) -> Option<char> {
        self.flags.iter().rev().copied().find(|flag| letters.contains(*flag))
    }

    pub fn has(&self, flag: char) -> bool {
        self.flags.contains(&flag)
    }

    /// In the order in which they were given.
    pub fn flags(&self) -> &[char] {
        &self.flags
    }

    /// The last value given, as text.
    pub fn value(&self, letter: char) -> Option<String> {
        self.all_values(letter).last()
    }

    /// The last value given, as a path or name.
    pub fn value_bytes(&self, letter: char) -> Option<&ByteString> {
        self.values.iter().rev().find(|(of, _)| *of == letter).map(|(_, value)| value)
    }

    pub fn all_values(&self, letter: char) -> impl Iterator<Item = String> {
        let given = self.values.iter().filter(move |(of, _)| *of == letter);
        given.map(|(_, value)| value.text().into_owned())
    }

    /// The pattern or script: all `-e` values joined by newlines, or else the first operand.
    pub fn take_expression(&mut self) -> Option<String> {
        let lines: Vec<String> = self.all_values('e').collect();
        match (lines.is_empty(), self.operands.is_empty()) {
            (false, _) => Some(lines.join("\n")),
            (true, true) => None,
            (true, false) => Some(self.operands.remove(0).into_text()),
        }
    }

    /// The operands, or `-` for standard input.
    pub fn input_files(&self) -> Vec<ByteString> {
        if self.operands.is_empty() { vec!["-".into()] } else { self.operands.clone() }
    }
}

impl Process {
    /// Parses the arguments. On a rejected option, prints the tool's error and exits.
    pub async fn parse_options(&self, options: &Options) -> Result<ParsedArgs, Exit> {
        self.parse_options_from(self.arguments(), options).await
    }

    /// Like [`Process::parse_options`], for rewritten arguments.
    pub async fn parse_options_from(
        &self,
        words: &[ByteString],
        options: &Options,
    ) -> Result<ParsedArgs, Exit> {
        match options.parse(words) {
            Ok(given) => Ok(given),
            Err(refused) => {
                self.eprint((options.format_error)(&self.name(), &refused)).await?;
                Err(Exit(options.status))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TABLE: Options = Options::new(&[
        flag('a', "all"),
        flag('q', "quiet"),
        flag('q', "silent"),
        flag('s', "").ignored(),
        value('n', "lines"),
        flag('z', "zero-terminated").unsupported(),
        optional_value('i', "in-place"),
        flag('P', "preserve").long_only(),
    ])
    .with_unsupported("x --exclude");

    fn parse_args(words: &[&str]) -> Result<String, String> {
        let words: Vec<ByteString> = words.iter().map(|word| (*word).into()).collect();
        match TABLE.parse(&words) {
            Ok(given) => {
                let values = given.all_values('n').collect::<Vec<_>>();
                let is_flag = |letter: &&char| **letter != 'n';
                let flags = given.flags().iter().filter(is_flag).collect::<String>();
                Ok(format!("{flags} {values:?} {:?}", given.operands))
            }
            Err(refused) => Err((TABLE.format_error)("tool", &refused)),
        }
    }

    #[test]
    fn options_may_appear_anywhere_before_double_dash() {
        for (words, given) in [
            (&["x", "-aq", "-", "-n5", "y"][..], r#"aq ["5"] ["x", "-", "y"]"#),
            (&["-an", "5", "--lines=6", "--lines", "7"], r#"a ["5", "6", "7"] []"#),
            (&["--silent", "-s", "--", "-a"], r#"qs [] ["-a"]"#),
            (&["--lines="], r#" [""] []"#),
            (&["--sil", "--li", "3"], r#"q ["3"] []"#),
            (&["-i", "x", "--in-place=.b"], r#"ii [] ["x"]"#),
        ] {
            assert_eq!(parse_args(words).as_deref(), Ok(given), "{words:?}");
        }
    }

    #[test]
    fn unknown_and_unsupported_options_are_rejected() {
        let hint = "Try 'tool --help' for more information.\n";
        for (word, text) in [
            ("-ay", format!("tool: invalid option -- 'y'\n{hint}")),
            ("-P", format!("tool: invalid option -- 'P'\n{hint}")),
            ("--ally", format!("tool: unrecognized option '--ally'\n{hint}")),
            ("--all=x", format!("tool: option '--all' doesn't allow an argument\n{hint}")),
            ("-x", "tool: -x: not in this lab\n".into()),
            ("--excl", "tool: --exclude: not in this lab\n".into()),
            ("--help", "tool: --help: not in this lab\n".into()),
            ("-n", format!("tool: option requires an argument -- 'n'\n{hint}")),
            ("--lines", format!("tool: option '--lines' requires an argument\n{hint}")),
            ("-z", "tool: -z: not in this lab\n".into()),
            ("--zero-terminated", "tool: --zero-terminated: not in this lab\n".into()),
        ] {
            assert_eq!(parse_args(&[word]), Err(text), "{word}");
        }
    }

    #[test]
    fn negative_numbers_end_options_and_plus_unsets() {
        let words: Vec<ByteString> = ["-a", "-5", "-n"].map(Into::into).into();
        let given = TABLE.stop_at_operand().allow_negative_numbers().parse(&words).expect("known");
        assert_eq!((given.flags(), given.operands.len()), (&['a'][..], 2));
        let given = TABLE.allow_plus_flags().parse(&["+a".into()]).expect("known");
        assert!(given.has_plus_flag('a') && !given.has('a'));
    }

    #[test]
    fn a_value_keeps_its_bytes() {
        let given = TABLE.parse(&[b"-n\xff".as_slice().into(), b"\xfe".as_slice().into()]);
        let given = given.expect("known");
        assert_eq!(given.value_bytes('n').map(|value| value.to_vec()), Some(vec![0xff]));
        assert_eq!(given.operands, [ByteString::from(b"\xfe".as_slice())]);
    }
}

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
pub enum Effect {
    Obeyed,
    /// Accepted, but has no effect here.
    Idle,
    /// Exists in the real program; reported as unsupported here.
    Absent,
}

/// Whether an option takes a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Takes {
    Nothing,
    Value,
    /// An optional, attached value: `-iSUFFIX`, `--color=never`.
    Maybe,
}

/// An option. The letter is its name in the program's code; several long names may share one.
#[derive(Clone, Copy, Debug)]
pub struct Opt {
    pub letter: char,
    /// Whether the letter works as a short option. If not, only the long name does.
    pub is_typed: bool,
    /// `recursive` of `--recursive`; empty if there is none.
    pub long: &'static str,
    pub takes: Takes,
    pub effect: Effect,
}

/// An option without a value.
pub const fn flag(letter: char, long: &'static str) -> Opt {
    Opt { letter, is_typed: true, long, takes: Takes::Nothing, effect: Effect::Obeyed }
}

/// An option with a value.
pub const fn value(letter: char, long: &'static str) -> Opt {
    Opt { takes: Takes::Value, ..flag(letter, long) }
}

/// An option that may have a value attached to it.
pub const fn maybe(letter: char, long: &'static str) -> Opt {
    Opt { takes: Takes::Maybe, ..flag(letter, long) }
}

impl Opt {
    pub const fn idle(self) -> Opt {
        Opt { effect: Effect::Idle, ..self }
    }

    pub const fn absent(self) -> Opt {
        Opt { effect: Effect::Absent, ..self }
    }

    /// Marks the option as having no short form.
    pub const fn long_only(self) -> Opt {
        Opt { is_typed: false, ..self }
    }
}

/// Why an option was rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refused {
    /// As typed: `-x`, `--word`.
    Unknown(String),
    /// Its value is missing; the name has no dashes.
    Lacking(String),
    /// It has a value that it does not take.
    Unwanted(String),
    /// An ambiguous abbreviation and its candidates.
    Ambiguous(String, Vec<String>),
    /// Exists in the real program but is not supported here.
    Absent(String),
}

impl Refused {
    /// The option as typed, for programs that report a missing value as an unknown option. A
    /// leading `=` marks that case.
    pub fn word(&self) -> String {
        match self {
            Refused::Unknown(word) | Refused::Absent(word) | Refused::Ambiguous(word, _) => {
                word.clone()
            }
            Refused::Unwanted(name) => format!("--{name}"),
            Refused::Lacking(name) => format!("={name}"),
        }
    }
}

/// All options of a program.
#[derive(Clone, Copy)]
pub struct Options {
    pub all: &'static [Opt],
    /// Further unsupported options of the real program, as letters and long names, such as `x
    /// --exclude`.
    pub absent: &'static str,
    /// Stop parsing options at the first operand.
    pub in_front: bool,
    /// A dash before a digit begins a number.
    pub numbers: bool,
    /// Letters after a `+` turn an option off ([`Given::unset`]).
    pub plus: bool,
    /// Exit status for a rejected option.
    pub status: i32,
    /// Formats the error message, given the program's name.
    pub refusal: fn(&str, &Refused) -> String,
}

impl Options {
    /// Options of a program that reports errors like most of coreutils.
    pub const fn new(all: &'static [Opt]) -> Options {
        Options {
            all,
            absent: "",
            in_front: false,
            numbers: false,
            plus: false,
            status: 1,
            refusal: usual_refusal,
        }
    }

    pub const fn without(self, absent: &'static str) -> Options {
        Options { absent, ..self }
    }

    pub const fn in_front(self) -> Options {
        Options { in_front: true, ..self }
    }

    pub const fn numbers(self) -> Options {
        Options { numbers: true, ..self }
    }

    pub const fn plus(self) -> Options {
        Options { plus: true, ..self }
    }

    pub const fn with_status(self, status: i32) -> Options {
        Options { status, ..self }
    }

    pub const fn refusing(self, refusal: fn(&str, &Refused) -> String) -> Options {
        Options { refusal, ..self }
    }

    /// How an option such as `-x` or `--exclude` is handled; `None` if the real program lacks it
    /// too.
    pub fn effect(&self, word: &str) -> Option<Effect> {
        let found = match word.strip_prefix("--") {
            Some(name) => self.all.iter().find(|option| option.long == name),
            None => self.letter(word.chars().nth(1)?),
        };
        let named = word.strip_prefix('-').filter(|rest| !rest.starts_with('-')).unwrap_or(word);
        let is_absent = self.absent.split(' ').any(|absent| absent == named);
        found.map(|option| option.effect).or(is_absent.then_some(Effect::Absent))
    }

    fn letter(&self, letter: char) -> Option<&'static Opt> {
        self.all.iter().find(|option| option.letter == letter && option.is_typed)
    }

    /// Looks up a long option, which may be abbreviated.
    fn long(&self, name: &str, word: &str) -> Result<&'static Opt, Refused> {
        if let Some(option) = self.all.iter().find(|o| !o.long.is_empty() && o.long == name) {
            return Ok(option);
        }
        let absent = || self.absent.split(' ').filter_map(|absent| absent.strip_prefix("--"));
        let usual = ["help", "version"];
        if absent().chain(usual).any(|absent| absent == name) {
            return Err(Refused::Absent(format!("--{name}")));
        }
        let begins = |long: &&str| !name.is_empty() && long.starts_with(name);
        let known: Vec<&Opt> = self.all.iter().filter(|option| begins(&option.long)).collect();
        let missing: Vec<&str> = absent().chain(usual).filter(begins).collect();
        match (known.as_slice(), missing.as_slice()) {
            ([], []) => Err(Refused::Unknown(word.into())),
            ([], [absent]) => Err(Refused::Absent(format!("--{absent}"))),
            ([first, others @ ..], []) if others.iter().all(|o| o.letter == first.letter) => {
                Ok(first)
            }
            _ => {
                let names = known.iter().map(|option| option.long).chain(missing);
                Err(Refused::Ambiguous(word.into(), names.map(String::from).collect()))
            }
        }
    }

    /// Splits arguments into options and operands.
    pub fn read(&self, words: &[ByteString]) -> Result<Given, Refused> {
        let mut given = Given::default();
        let mut words = words.iter();
        while let Some(word) = words.next() {
            if *word == "--" {
                given.operands.extend(words.cloned());
                break;
            }
            if let Some(name) = word.strip_prefix(b"--") {
                let end = name.iter().position(|byte| *byte == b'=').unwrap_or(name.len());
                let attached = name.get(end + 1..);
                let option = self.long(&String::from_utf8_lossy(&name[..end]), &word.text())?;
                if option.takes == Takes::Nothing && attached.is_some() {
                    return Err(Refused::Unwanted(option.long.into()));
                }
                given.take(option, attached, &mut words, option.long)?;
                continue;
            }
            let is_number = self.numbers
                && word.get(1).is_some_and(|byte| byte.is_ascii_digit() || *byte == b'.');
            if let Some(letters) =
                word.strip_prefix(b"+").filter(|rest| self.plus && !rest.is_empty())
            {
                for letter in String::from_utf8_lossy(letters).chars() {
                    match self.letter(letter) {
                        Some(Opt { effect: Effect::Absent, .. }) => {
                            return Err(Refused::Absent(format!("+{letter}")));
                        }
                        Some(_) => given.unset.push(letter),
                        None => return Err(Refused::Unknown(format!("+{letter}"))),
                    }
                }
                continue;
            }
            let letters = word.strip_prefix(b"-").filter(|rest| !rest.is_empty() && !is_number);
            let Some(mut letters) = letters else {
                given.operands.push(word.clone());
                if self.in_front {
                    given.operands.extend(words.cloned());
                    break;
                }
                continue;
            };
            while !letters.is_empty() {
                let letter = String::from_utf8_lossy(letters).chars().next().unwrap_or_default();
                let Some(option) = self.letter(letter) else {
                    let name = letter.to_string();
                    return Err(match self.absent.split(' ').any(|absent| absent == name) {
                        true => Refused::Absent(format!("-{letter}")),
                        false => Refused::Unknown(format!("-{letter}")),
                    });
                };
                let rest = letters.get(letter.len_utf8()..).unwrap_or_default();
                let has_value = option.takes != Takes::Nothing;
                let attached = Some(rest).filter(|rest| has_value && !rest.is_empty());
                given.take(option, attached, &mut words, &letter.to_string())?;
                letters = if has_value { &[] } else { rest };
            }
        }
        Ok(given)
    }
}

/// `NAME: invalid option -- 'x'` with the pointer to --help, as coreutils print it.
pub fn usual_refusal(tool: &str, refused: &Refused) -> String {
    let what = match refused {
        Refused::Absent(option) => return format!("{tool}: {option}: not in this lab\n"),
        Refused::Lacking(name) if name.chars().nth(1).is_some() => {
            format!("option '--{name}' requires an argument")
        }
        Refused::Lacking(name) => format!("option requires an argument -- '{name}'"),
        Refused::Unwanted(name) => format!("option '--{name}' doesn't allow an argument"),
        Refused::Ambiguous(word, names) => {
            let names: Vec<String> = names.iter().map(|name| format!("'--{name}'")).collect();
            format!("option '{word}' is ambiguous; possibilities: {}", names.join(" "))
        }
        Refused::Unknown(word) if word.starts_with("--") => format!("unrecognized option '{word}'"),
        Refused::Unknown(word) => format!("invalid option -- '{}'", word.trim_start_matches('-')),
    };
    format!("{tool}: {what}\nTry '{tool} --help' for more information.\n")
}

/// Parsed options and operands.
#[derive(Clone, Debug, Default)]
pub struct Given {
    flags: Vec<char>,
    /// Letters after a `+`.
    unset: Vec<char>,
    /// In the order in which they were given.
    values: Vec<(char, ByteString)>,
    pub operands: Vec<ByteString>,
}

impl Given {
    fn take<'a>(
        &mut self,
        option: &Opt,
        attached: Option<&[u8]>,
        words: &mut impl Iterator<Item = &'a ByteString>,
        name: &str,
    ) -> Result<(), Refused> {
        if option.effect == Effect::Absent {
            let dashes = if name.chars().nth(1).is_some() { "--" } else { "-" };
            return Err(Refused::Absent(format!("{dashes}{name}")));
        }
        self.flags.push(option.letter);
        let next = || if option.takes == Takes::Value { words.next().cloned() } else { None };
        match attached.map(ByteString::from).or_else(next) {
            Some(value) => self.values.push((option.letter, value)),
            None if option.takes == Takes::Value => return Err(Refused::Lacking(name.into())),
            None => {}
        }
        Ok(())
    }

    /// Whether the letter was given with a `+`.
    pub fn unset(&self, letter: char) -> bool {
        self.unset.contains(&letter)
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
        self.all(letter).last()
    }

    /// The last value given, as a path or name.
    pub fn bytes(&self, letter: char) -> Option<&ByteString> {
        self.values.iter().rev().find(|(of, _)| *of == letter).map(|(_, value)| value)
    }

    pub fn all(&self, letter: char) -> impl Iterator<Item = String> {
        let given = self.values.iter().filter(move |(of, _)| *of == letter);
        given.map(|(_, value)| value.text().into_owned())
    }

    /// The pattern or script: all `-e` values joined by newlines, or else the first operand.
    pub fn expression(&mut self) -> Option<String> {
        let lines: Vec<String> = self.all('e').collect();
        match (lines.is_empty(), self.operands.is_empty()) {
            (false, _) => Some(lines.join("\n")),
            (true, true) => None,
            (true, false) => Some(self.operands.remove(0).into_text()),
        }
    }

    /// The operands, or `-` for standard input.
    pub fn files(&self) -> Vec<ByteString> {
        if self.operands.is_empty() { vec!["-".into()] } else { self.operands.clone() }
    }
}

impl Process {
    /// Parses the arguments. On a rejected option, prints the tool's error and exits.
    pub async fn options(&self, options: &Options) -> Result<Given, Exit> {
        self.options_of(self.words(), options).await
    }

    /// Like [`Process::options`], for rewritten arguments.
    pub async fn options_of(&self, words: &[ByteString], options: &Options) -> Result<Given, Exit> {
        match options.read(words) {
            Ok(given) => Ok(given),
            Err(refused) => {
                self.err((options.refusal)(&self.name(), &refused)).await?;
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
        flag('s', "").idle(),
        value('n', "lines"),
        flag('z', "zero-terminated").absent(),
        maybe('i', "in-place"),
        flag('P', "preserve").long_only(),
    ])
    .without("x --exclude");

    fn read(words: &[&str]) -> Result<String, String> {
        let words: Vec<ByteString> = words.iter().map(|word| (*word).into()).collect();
        match TABLE.read(&words) {
            Ok(given) => {
                let values = given.all('n').collect::<Vec<_>>();
                let is_flag = |letter: &&char| **letter != 'n';
                let flags = given.flags().iter().filter(is_flag).collect::<String>();
                Ok(format!("{flags} {values:?} {:?}", given.operands))
            }
            Err(refused) => Err((TABLE.refusal)("tool", &refused)),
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
            assert_eq!(read(words).as_deref(), Ok(given), "{words:?}");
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
            assert_eq!(read(&[word]), Err(text), "{word}");
        }
    }

    #[test]
    fn negative_numbers_end_options_and_plus_unsets() {
        let words: Vec<ByteString> = ["-a", "-5", "-n"].map(Into::into).into();
        let given = TABLE.in_front().numbers().read(&words).expect("known");
        assert_eq!((given.flags(), given.operands.len()), (&['a'][..], 2));
        let given = TABLE.plus().read(&["+a".into()]).expect("known");
        assert!(given.unset('a') && !given.has('a'));
    }

    #[test]
    fn a_value_keeps_its_bytes() {
        let given = TABLE.read(&[b"-n\xff".as_slice().into(), b"\xfe".as_slice().into()]);
        let given = given.expect("known");
        assert_eq!(given.bytes('n').map(|value| value.to_vec()), Some(vec![0xff]));
        assert_eq!(given.operands, [ByteString::from(b"\xfe".as_slice())]);
    }
}

//! Quotes words for the shell, and changes single words of a line that the user has typed. Every
//! command that a tip or a repair offers is built with these.
//!
//! A line is split as bash splits it, but nothing is expanded: `$HOME` is part of its word. The
//! commands inside `$(…)`, after `-c` and after `ssh` are searched too, and a change there is quoted
//! once more for each shell that reads it. Here-documents are read as commands.

use std::ops::Range;

/// A word as it can be typed.
pub fn quote(word: &str) -> String {
    if is_plain(word) { word.into() } else { single_quote(word) }
}

/// Like [`quote`], also for a word that needs no quotes.
pub fn single_quote(word: &str) -> String {
    format!("'{}'", Quote::Single.escape(word))
}

/// Like [`quote`], but in double quotes if those are enough.
pub fn quote_text(word: &str) -> String {
    if is_plain(word) || word.contains(['"', '$', '`', '\\', '!']) {
        quote(word)
    } else {
        format!("\"{word}\"")
    }
}

/// Words as they can be typed.
pub fn join(words: &[impl AsRef<str>]) -> String {
    Vec::from_iter(words.iter().map(|word| quote(word.as_ref()))).join(" ")
}

/// A command as it can be typed after `ssh HOST`.
pub fn quote_remote(command: &str) -> String {
    if command.split(' ').all(is_plain) { command.into() } else { quote_text(command) }
}

/// The line that writes an edited text to a key. `etcdctl` has its connection flags. If `is_protobuf`,
/// the text is YAML, and nothing is written unless `auger` can encode it.
pub fn put_edited_value(etcdctl: &str, key: &str, text: &str, is_protobuf: bool) -> String {
    // The here-document's delimiter must not occur as a line of the text.
    let mut end = "END".to_string();
    while text.lines().any(|line| line == end) {
        end.push('_');
    }
    let put = format!("{etcdctl} put {}", quote(key));
    let command = if is_protobuf {
        format!("auger encode <<'{end}' > /tmp/edited.pb && {put} < /tmp/edited.pb")
    } else {
        format!("{put} <<'{end}'")
    };
    format!("{command}\n{}\n{end}", text.trim_end())
}

/// Whether an entry has the form of [`put_edited_value`], and so holds what the cluster had stored.
pub fn is_edited_value(entry: &str) -> bool {
    entry
        .split_once('\n')
        .is_some_and(|(first, _)| first.contains("<<'END") && first.contains(" put "))
}

/// The exported variables with which an etcdctl of the line would refuse to run, because it has their
/// flag too.
pub fn shadowed_variables<'e>(line: &str, exported: &'e [(String, String)]) -> Vec<&'e str> {
    let mut shadowed = Vec::new();
    for word in etcdctl_calls(line).iter().flatten() {
        let flag = word.split('=').next().and_then(|it| it.strip_prefix("--"));
        let Some(flag) = flag.or(word.starts_with("-w").then_some("write-out")) else { continue };
        let variable = format!("ETCDCTL_{}", flag.replace('-', "_").to_ascii_uppercase());
        shadowed.extend(exported.iter().map(|it| it.0.as_str()).find(|name| *name == variable));
    }
    shadowed
}

/// The words of each command of the line that runs etcdctl in this shell.
pub fn etcdctl_calls(line: &str) -> Vec<Vec<String>> {
    let commands = split(line.lines().next().unwrap_or_default()).commands.into_iter();
    let values = commands.map(|words| Vec::from_iter(words.into_iter().map(|word| word.value)));
    values
        .filter(|words| words.iter().find(|it| !it.contains('=')).is_some_and(|it| it == "etcdctl"))
        .collect()
}

/// The programs that a line runs, also through `sudo` and `ssh`, after the keywords in front of them.
pub fn programs(line: &str) -> Vec<String> {
    find_programs(line, NESTING_MAX)
}

fn find_programs(line: &str, depth_left: usize) -> Vec<String> {
    let mut found = Vec::new();
    let Some(depth_left) = depth_left.checked_sub(1) else { return found };
    let Line { commands, substitutions } = split(line);
    for words in commands {
        let mut words =
            words.into_iter().map(|it| it.value).filter(|it| !it.contains('=') || it.contains(' '));
        while let Some(word) = words.next() {
            let is_prefix = ["sudo", "do", "then", "else", "{", "!"].contains(&word.as_str());
            if word == "ssh" {
                found.extend(find_programs(
                    &Vec::from_iter(words.by_ref().skip(1)).join(" "),
                    depth_left,
                ));
            }
            found.push(word);
            if !is_prefix {
                break;
            }
        }
    }
    found.extend(substitutions.into_iter().flat_map(|it| find_programs(&line[it], depth_left)));
    found
}

/// The parts of a line between its semicolons, each with the words of its first command.
pub fn split_sequence(line: &str) -> Vec<(&str, Vec<String>)> {
    let mut parts = Vec::new();
    let mut start = 0;
    let commands = split(line).commands;
    for words in &commands {
        let Some(end) = words.last().map(|word| word.source.end) else { continue };
        let rest = line[end..].trim_start();
        if rest.is_empty() || rest.starts_with(';') {
            let part = line[start..end].trim_start();
            let first = split(part).commands.swap_remove(0);
            parts.push((part, first.into_iter().map(|word| word.value).collect()));
            start = (line.len() - rest.len() + 1).min(line.len());
        }
    }
    parts
}

/// Whether a line only asks for a program's help or manual.
pub fn asks_for_help(line: &str) -> bool {
    let mut words = line.split_whitespace().skip_while(|it| *it == "sudo" || it.contains('='));
    words.clone().take(2).any(|it| it == "man" || it == "help")
        || words.any(|it| it == "--help" || it == "-h")
}

/// Whether a line tries to do a task, and does not only ask for help, wait or tidy up.
pub fn is_attempt(line: &str) -> bool {
    let is_aside = |(_, words): &(&str, Vec<String>)| {
        words.first().is_none_or(|it| ["sleep", "clear", "exit", "logout"].contains(&it.as_str()))
    };
    !asks_for_help(line)
        && (line.contains(['\n', '&', '|']) || !split_sequence(line).iter().all(is_aside))
}

/// The line in a form that runs with the variables `wanted` in a shell that has exported `present`,
/// and leaves that shell as it is.
pub fn with_variables(
    line: &str,
    present: &[(String, String)],
    wanted: &[(String, String)],
) -> String {
    let unwanted = present.iter().filter(|it| wanted.iter().all(|(name, _)| *name != it.0));
    let missing = wanted.iter().filter(|it| !present.contains(it));
    let mut start = String::new();
    for (builtin, words) in [
        ("unset", Vec::from_iter(unwanted.map(|it| it.0.clone()))),
        ("export", missing.map(|(name, value)| format!("{name}={}", quote(value))).collect()),
    ] {
        if !words.is_empty() {
            start += &format!("{builtin} {}; ", words.join(" "));
        }
    }
    if start.is_empty() {
        return line.into();
    }
    // A here-document or a comment must end before the parenthesis.
    let end = if line.contains(['\n', '#']) { "\n" } else { "" };
    format!("({start}{line}{end})")
}

fn is_plain(word: &str) -> bool {
    !word.is_empty() && word.chars().all(|c| c.is_alphanumeric() || "-_=/.,:@%+".contains(c))
}

/// The characters of a line's words that are neither quoted nor escaped, with their positions.
pub fn unquoted_chars(line: &str) -> Vec<(usize, char)> {
    let mut found = Vec::new();
    for word in split(line).commands.iter().flatten() {
        for (at, c) in word.value.char_indices() {
            let Origin { source, quote } = &word.origins[at];
            if *quote == Quote::None && source.len() == c.len_utf8() {
                found.push((source.start, c));
            }
        }
    }
    found
}

/// A change of one place in a line. Words are named by their values, however they are quoted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Replaces a word, or the part before or after its first `=`.
    Value { old: String, new: String },
    /// Replaces consecutive words by `text`, which is already quoted.
    Words { old: Vec<String>, text: String },
    /// Gives another value to a flag, such as `--name`, or to an assigned variable.
    Setting { name: String, value: String },
    /// Adds texts, which are already quoted, around a program's name or path.
    Around { program: String, before: String, after: String },
}

impl Change {
    pub fn value(old: &str, new: &str) -> Change {
        Change::Value { old: old.into(), new: new.into() }
    }

    pub fn words(old: &[impl AsRef<str>], text: &str) -> Change {
        Change::Words { old: old.iter().map(|it| it.as_ref().into()).collect(), text: text.into() }
    }

    /// The changed line, for each place that matches.
    pub fn candidates(&self, line: &str) -> Vec<String> {
        let apply =
            |Edit { range, text }| [&line[..range.start], &text, &line[range.end..]].concat();
        self.edits(line, NESTING_MAX).into_iter().map(apply).collect()
    }

    /// The changed line, if exactly one place matches.
    pub fn apply(&self, line: &str) -> Option<String> {
        <[String; 1]>::try_from(self.candidates(line)).ok().map(|[line]| line)
    }

    fn edits(&self, line: &str, depth_left: usize) -> Vec<Edit> {
        let Some(depth_left) = depth_left.checked_sub(1) else { return Vec::new() };
        let Line { commands, substitutions } = split(line);
        let mut edits = Vec::new();
        for words in &commands {
            let ssh = words.iter().position(|word| word.value == "ssh");
            let (own, remote) = words.split_at(ssh.map_or(words.len(), |at| at + 1));
            for (at, word) in own.iter().enumerate() {
                let is_script = at > 0 && own[at - 1].value == "-c";
                let inner =
                    if is_script { self.edits(&word.value, depth_left) } else { Vec::new() };
                // As one word, a script that ends in `=value` would match a second time.
                if inner.is_empty() {
                    edits.extend(self.edit_at(line, &words[at..]));
                }
                edits.extend(inner.into_iter().map(|it| word.splice(it.range, &it.text, quote)));
            }
            if let Some(script) = remote.iter().cloned().reduce(Word::join) {
                let inner = self.edits(&script.value, depth_left).into_iter();
                edits.extend(inner.map(|it| script.splice(it.range, &it.text, quote_remote)));
            }
        }

        for Range { start, end } in substitutions {
            for Edit { range, text } in self.edits(&line[start..end], depth_left) {
                edits.push(Edit { range: start + range.start..start + range.end, text });
            }
        }
        edits
    }

    /// The edit, if the change matches at the first of these words.
    fn edit_at(&self, line: &str, words: &[Word]) -> Option<Edit> {
        let word = words.first()?;
        let whole = 0..word.value.len();
        let (left, right) = word.value.split_once('=').unzip();
        let name_range = 0..left.map_or(0, str::len);
        let value_range = name_range.end + 1..whole.end;

        let (word, range, new) = match self {
            Change::Value { old, new } if word.value == *old => match new.split_once('=') {
                // The side that stays keeps its quotes.
                Some((name, value)) if Some(name) == left => (word, value_range, value),
                Some((name, value)) if Some(value) == right => (word, name_range, name),
                _ => (word, whole, new.as_str()),
            },
            Change::Value { old, new } if left == Some(old) => (word, name_range, new.as_str()),
            Change::Value { old, new } if right == Some(old) => (word, value_range, new.as_str()),
            Change::Setting { name, value } if left == Some(name) => {
                (word, value_range, value.as_str())
            }
            Change::Setting { name, value } if word.value == *name && name.starts_with('-') => {
                let next = words.get(1).filter(|next| !next.value.starts_with('-'))?;
                (next, 0..next.value.len(), value.as_str())
            }
            Change::Words { old, text } => {
                let found = words.get(..old.len())?;
                found.iter().map(|it| &it.value).eq(old).then_some(())?;
                let next = words.get(old.len()).filter(|_| text.is_empty());
                let end = next.map_or(found.last()?.source.end, |next| next.source.start);
                return Some(Edit { range: word.source.start..end, text: text.clone() });
            }
            Change::Around { program, before, after } => {
                (word.value.rsplit('/').next() == Some(program) && left.is_none()).then_some(())?;
                let text = [before, &line[word.source.clone()], after].concat();
                return Some(Edit { range: word.source.clone(), text });
            }
            Change::Value { .. } | Change::Setting { .. } => return None,
        };
        Some(word.splice(range, new, quote))
    }
}

/// How deep commands inside commands are searched.
const NESTING_MAX: usize = 4;

/// A text in place of these bytes of a line.
struct Edit {
    range: Range<usize>,
    text: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Quote {
    None,
    Single,
    Double,
}

impl Quote {
    fn mark(self) -> &'static str {
        match self {
            Quote::None => "",
            Quote::Single => "'",
            Quote::Double => "\"",
        }
    }

    /// A text as it is typed between these quotes.
    fn escape(self, text: &str) -> String {
        let mut escaped = String::new();
        for c in text.chars() {
            match (self, c) {
                (Quote::Single, '\'') => escaped += r"'\''",
                // No backslash stops history expansion and then disappears.
                (Quote::Double, '!') => escaped += "\"'!'\"",
                (Quote::Double, '"' | '$' | '`' | '\\') => escaped.extend(['\\', c]),
                _ => escaped.push(c),
            }
        }
        escaped
    }
}

/// Where a byte of a word's value was typed: its character with any backslash, and the open quote.
#[derive(Clone)]
struct Origin {
    source: Range<usize>,
    quote: Quote,
}

#[derive(Clone)]
struct Word {
    source: Range<usize>,
    value: String,
    /// One for each byte of `value`.
    origins: Vec<Origin>,
}

impl Word {
    fn push(&mut self, text: &str, origin: Origin) {
        self.value += text;
        self.origins.resize(self.value.len(), origin);
    }

    /// Joins two words as `ssh` does.
    fn join(mut self, next: Word) -> Word {
        self.push(" ", Origin { source: self.source.end..next.source.start, quote: Quote::None });
        self.value += &next.value;
        self.origins.extend(next.origins);
        Word { source: self.source.start..next.source.end, ..self }
    }

    /// Replaces bytes of the value. `quote_new` quotes the new text if no quote is open there.
    fn splice(&self, range: Range<usize>, new: &str, quote_new: fn(&str) -> String) -> Edit {
        let is_whole = range.len() == self.value.len();
        let origins = &self.origins[range];
        let Some((first, last)) = origins.first().zip(origins.last()) else {
            let start = if is_whole { self.source.start } else { self.source.end };
            return Edit { range: start..self.source.end, text: quote_new(new) };
        };
        if is_whole && first.quote != last.quote {
            return Edit { range: self.source.clone(), text: quote_new(new) };
        }

        let mut text = match first.quote {
            Quote::None if new.is_empty() && !is_whole => String::new(),
            Quote::None => quote_new(new),
            open => open.escape(new),
        };
        if first.quote != last.quote {
            text.extend([first.quote.mark(), last.quote.mark()]);
        }
        Edit { range: first.source.start..last.source.end, text }
    }
}

struct Line {
    /// Operators and redirections separate them.
    commands: Vec<Vec<Word>>,
    /// The text inside each outermost `$(…)`.
    substitutions: Vec<Range<usize>>,
}

fn split(line: &str) -> Line {
    let mut result = Line { commands: Vec::new(), substitutions: Vec::new() };
    let mut words = Vec::new();
    let mut at = 0;
    while let Some(c) = line[at..].chars().next() {
        match c {
            ' ' | '\t' | '\r' => at += 1,
            '\\' if line[at..].starts_with("\\\n") => at += 2,
            '#' => at += line[at..].find('\n').unwrap_or(line.len() - at),
            _ if OPERATORS.contains(c) => {
                result.commands.push(std::mem::take(&mut words));
                at += 1;
            }
            _ => {
                let word = read_word(line, at, &mut result.substitutions);
                at = word.source.end;
                words.push(word);
            }
        }
    }
    result.commands.push(words);
    result
}

const OPERATORS: &str = "\n;|&()<>`";

/// Reads the word that begins at `start`. An open quote extends to the end of the line.
fn read_word(line: &str, start: usize, substitutions: &mut Vec<Range<usize>>) -> Word {
    let mut word = Word { source: start..start, value: String::new(), origins: Vec::new() };
    let mut quote = Quote::None;
    let mut at = start;
    while let Some(c) = line[at..].chars().next() {
        let mut end = at + c.len_utf8();
        let next = line[end..].chars().next();
        let is_escaped = |next: &char| quote == Quote::None || "$`\"\\\n".contains(*next);
        match (quote, c, next.filter(is_escaped)) {
            (Quote::None, ..) if " \t\r".contains(c) || OPERATORS.contains(c) => break,
            (Quote::None, '\'', _) => quote = Quote::Single,
            (Quote::None, '"', _) => quote = Quote::Double,
            (Quote::Single, '\'', _) | (Quote::Double, '"', _) => quote = Quote::None,
            (Quote::None | Quote::Double, '\\', Some(next)) => {
                end += next.len_utf8();
                let text = if next == '\n' { "" } else { &line[at + 1..end] };
                word.push(text, Origin { source: at..end, quote });
            }
            (Quote::None | Quote::Double, '$', _) if next == Some('(') => {
                let inner = end + 1..closing_parenthesis(line, end + 1);
                end = line.len().min(inner.end + 1);
                substitutions.push(inner);
                // A placeholder, so that no search finds its text a second time.
                word.push("$_", Origin { source: at..end, quote });
            }
            _ => word.push(&line[at..end], Origin { source: at..end, quote }),
        }
        at = end;
    }
    Word { source: start..at, ..word }
}

/// The position of the `)` that closes a parenthesis before `start`, or else the end of the line.
fn closing_parenthesis(line: &str, start: usize) -> usize {
    let mut depth = 1;
    let mut open_quote = None;
    let mut bytes = line.bytes().enumerate().skip(start);
    while let Some((at, byte)) = bytes.next() {
        match (open_quote, byte) {
            (None | Some(b'"'), b'\\') => _ = bytes.next(),
            (Some(quote), _) => open_quote = (byte != quote).then_some(quote),
            (None, b'\'' | b'"') => open_quote = Some(byte),
            (None, b'(') => depth += 1,
            (None, b')') if depth == 1 => return at,
            (None, b')') => depth -= 1,
            (None, _) => {}
        }
    }
    line.len()
}

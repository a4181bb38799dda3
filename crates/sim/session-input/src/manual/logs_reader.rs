//! Reads logs as people type them and as exams print them: with labels, in brackets, or as a table.
//!
//! A text with two plausible readings is refused, because a misread log gets a confident wrong answer.

use primitives::{Sentence, fill};

use super::logs::{ENTRIES_MAX, HOLE, Log, Logs, TERM_MAX, name};
use crate::MEMBERS_MAX;

/// A label can be one of these and a second word, as in `Server 1`.
const NOUNS: [&str; 5] = ["server", "node", "member", "peer", "replica"];
/// Besides the nouns, these can head a table's column of labels.
const CORNERS: [&str; 8] =
    ["servers", "nodes", "members", "name", "id", "log", "logs", "\u{670d}\u{52a1}\u{5668}"];
/// These begin a row of indexes.
const INDEX_CAPTIONS: [&str; 10] = [
    "index",
    "indexes",
    "indices",
    "idx",
    "position",
    "pos",
    "slot",
    "entry",
    "entries",
    "\u{7d22}\u{5f15}",
];
/// A longer label is not shown.
const LABEL_CHARS_MAX: usize = 16;

#[derive(Clone, Copy, Default)]
struct Word<'t> {
    text: &'t str,
    /// The `:` or `=` that follows it.
    mark: Option<char>,
    /// The number of tabs, bars and semicolons before it.
    cell: usize,
    /// The number of bars, semicolons and closing brackets before it.
    group: usize,
    /// The number of commas between it and the word before.
    commas: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Key {
    Term,
    Commit,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Meaning {
    /// The term of an entry, or [`HOLE`].
    Entry(u64),
    /// With its value, unless that is the next word.
    Key(Key, Option<u64>),
    Leader,
    Dash,
    /// It adds nothing, like `log` in `log = [1, 2]`.
    Filler,
    Unknown,
}

struct Row<'t> {
    label: Vec<Word<'t>>,
    words: Vec<Word<'t>>,
}

impl Logs {
    /// Reads the forms that `docs/whiteboard.md` lists.
    ///
    /// # Errors
    /// The first mistake, with its place.
    pub fn parse(text: &str) -> Result<Logs, Sentence> {
        let mut logs = Logs::parse_with_labels(text)?;
        logs.0.iter_mut().for_each(|log| log.label = None);
        Ok(logs)
    }

    /// Like [`Logs::parse`], but keeps the servers' own names.
    ///
    /// # Errors
    /// The first mistake, with its place.
    #[cold]
    pub fn parse_with_labels(text: &str) -> Result<Logs, Sentence> {
        let text = String::from_iter(text.chars().filter_map(to_ascii)).replace("[]", "[-]");
        let (header, lines) = remove_header(split_lines(&text))?;
        if text.trim_ascii().is_empty() || lines.is_empty() {
            return Err(fill("Type the terms of each log, such as 1 1 2 / 1 1 / 1.", &[]));
        }
        let too_many = || fill("There can be at most {0} members.", &[&MEMBERS_MAX]);
        // Two more lines may be a heading and a row of indexes.
        if lines.len() > MEMBERS_MAX as usize + 2 {
            return Err(too_many());
        }

        let lines = Vec::from_iter(lines.iter().map(|line| split_words(line)));
        let is_table = text.trim_ascii().contains('\n') && !text.contains('/');
        let has_numbers = is_table && has_numbered_servers(&lines, header)?;
        let mut rows = split_labels(lines, has_numbers);
        remove_captions(&mut rows)?;
        if header == Header::None && starts_with_indexes(&rows) {
            rows.remove(0);
        }
        refuse_numbered_roles(&rows)?;
        if rows.len() > MEMBERS_MAX as usize {
            return Err(too_many());
        }
        order_by_label(&mut rows)?;

        // Rows of nothing but `t1 t1 t2` list entries. Anywhere else, `t2` is the current term.
        let mut words = rows.iter().flat_map(|row| &row.words);
        let has_t_entries = words.all(|it| it.split_number().0.eq_ignore_ascii_case("t"));
        let is_entry = |it: &&Word<'_>| {
            has_t_entries || matches!(it.meaning(), Meaning::Entry(_) | Meaning::Dash)
        };
        let entries = rows.iter().flat_map(|row| &row.words).filter(is_entry);
        let indent = entries.map(|it| it.cell).min().unwrap_or(0);
        let labels = Vec::from_iter(rows.iter().map(Row::shown_label));
        let read = |(member, row): (usize, &Row<'_>)| {
            let label =
                labels[member].clone().filter(|_| !labels[..member].contains(&labels[member]));
            Ok(Log { label, ..row.read(member, indent, has_t_entries)? })
        };
        rows.iter().enumerate().map(read).collect::<Result<_, _>>().map(Logs)
    }
}

/// Replaces the characters that Chinese keyboards and word processors produce.
fn to_ascii(c: char) -> Option<char> {
    Some(match c {
        '\u{ff01}'..='\u{ff5e}' => char::from((c as u32 - 0xfee0) as u8),
        '\u{a0}' | '\u{2000}'..='\u{200a}' | '\u{202f}' | '\u{3000}' => ' ',
        '\r' | '\u{2028}' | '\u{2029}' => '\n',
        '\u{2010}'..='\u{2015}' | '\u{2205}' | '\u{2212}' => '-',
        '\u{2502}' | '\u{2503}' | '\u{2506}' | '\u{2551}' => '|',
        '\u{2500}' | '\u{2501}' | '\u{254c}' | '\u{2550}' => '-',
        '\u{250c}'..='\u{2570}' => '+',
        '\u{3001}' => ',',
        '\u{3010}' => '[',
        '\u{3011}' => ']',
        '\u{200b}' | '\u{feff}' => return None,
        _ => c,
    })
}

/// A line for each log, and those of a table's header.
fn split_lines(text: &str) -> Vec<&str> {
    let is_blank = |line: &str| line.bytes().all(|byte| b" \t,`[]".contains(&byte));
    let mut lines = Vec::new();
    for part in text.split('/') {
        // A tab beside a slash is not an empty cell.
        let part = if part.len() < text.len() { part.trim_ascii() } else { part };
        let before = lines.len();
        lines.extend(part.split('\n').filter(|line| !is_blank(line)));
        lines.extend((lines.len() == before).then_some(""));
    }

    // Between several lines, these characters separate cells. In a single line they separate logs.
    let [line] = lines[..] else { return lines };
    let line = line.trim_ascii();
    if let Some(separator) = [';', '|'].into_iter().find(|it| line.find(*it) > Some(0)) {
        return line.split_terminator(separator).collect();
    }
    let mut logs = Vec::new();
    let mut rest = line;
    while let Some(end) = rest.find(']').map(|at| at + 1) {
        let Some((between, _)) = rest[end..].split_once('[') else { break };
        let comma = between.rfind(',').map(|at| at + 1);
        let Some(length) = comma.or(between.trim_ascii().is_empty().then_some(0)) else { break };
        logs.push(&rest[..end + length]);
        rest = &rest[end + length..];
    }
    logs.push(rest);
    logs
}

/// What a table's first line says about its first column.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Header {
    None,
    /// It only lists the indexes.
    Indexes,
    /// A caption or an empty cell stands above the first column.
    Corner,
}

/// Removes a table's rules, and a first line that is marked as its header.
fn remove_header(mut lines: Vec<&str>) -> Result<(Header, Vec<&str>), Sentence> {
    let is_rule = |line: &str| {
        line.bytes().all(|byte| b"|+-=: ".contains(&byte))
            && ["--", "==", "|-|", ":-", "-:", "+-"].iter().any(|it| line.contains(it))
    };
    let is_underlined = lines.get(1).is_some_and(|line| is_rule(line) && line.contains('|'));
    lines.retain(|line| !is_rule(line));
    let Some((first, rest)) = lines.split_first() else { return Ok((Header::None, lines)) };
    let first = first.to_ascii_lowercase();
    let words = split_words(&first);
    let others = Vec::from_iter(rest.iter().map(|line| split_words(line)));

    // A column such as `Term` holds no entries.
    let is_caption = |word: &&Word<'_>| {
        let is_corner = word.cell == 0 && word.split_number().1.is_none();
        is_corner || word.text == "log" || INDEX_CAPTIONS.contains(&word.text)
    };
    let indexes = Vec::from_iter(words.iter().filter(|it| !is_caption(it)));
    let are_indexes = counts_from_one(&mut indexes.iter().map(|it| it.text));

    // A word that begins another row in the same way is part of a label.
    let fills_cell = |words: &[Word<'_>]| words.get(1).is_some_and(|it| it.cell + it.commas > 0);
    let begins_row = |word: &Word<'_>| {
        let alike = others.iter().filter(|row| fills_cell(row) || !fills_cell(&words));
        alike.flat_map(|it| it.first()).any(|it| it.text.eq_ignore_ascii_case(word.text))
    };
    let caption = words.first().filter(|word| !others.is_empty() && !begins_row(word));
    let names_indexes = first.contains("index") && !first.contains("commit")
        || caption.is_some_and(|it| INDEX_CAPTIONS.contains(&it.text));
    let is_corner = |it: &&Word<'_>| NOUNS.contains(&it.text) || CORNERS.contains(&it.text);
    let names_servers = caption.filter(is_corner).is_some_and(|caption| {
        let is_row = are_indexes && indexes.iter().all(|it| it.mark.is_none() && it.cell == 0);
        fills_cell(&words) || words.len() > 1 && (caption.mark.is_some() || is_row)
    });
    let has_comma_cell = first.split_once(',').is_some_and(|it| !it.0.contains('1'));
    let is_indented = has_comma_cell || indexes.first().is_some_and(|it| it.cell > 0);
    let first_column = others.iter().map(|it| it.first().filter(|it| it.cell == 0));
    let tops_numbers = is_indented
        && are_indexes
        && indexes.len() == words.len()
        && others.len() > 1
        && counts_from_one(&mut first_column.map(|it| it.map_or("", |it| it.text)));

    if !(is_underlined || names_indexes || names_servers || tops_numbers) {
        return Ok((Header::None, lines));
    }
    if !are_indexes {
        return Err(describe_bad_indexes());
    }
    let header = if is_indented || names_servers { Header::Corner } else { Header::Indexes };
    Ok((header, rest.to_vec()))
}

/// Whether a table's first column has the servers' numbers, and not their first entries.
fn has_numbered_servers(lines: &[Vec<Word<'_>>], header: Header) -> Result<bool, Sentence> {
    let number = |words: &Vec<Word<'_>>, at: usize| {
        let word = words.get(at).filter(|it| it.mark.is_none() && (at > 0 || it.cell == 0))?;
        word.text.parse::<u64>().ok()
    };
    let numbers = Vec::from_iter(lines.iter().map(|words| number(words, 0)));
    if header == Header::Corner {
        let is_new = |(at, it): (usize, &Option<u64>)| it.is_some() && !numbers[..at].contains(it);
        return Ok(numbers.iter().enumerate().all(is_new));
    }

    // The first line may be a row of indexes without a caption.
    let may_be_indexes = header == Header::None
        && numbers.get(1) == Some(&Some(1))
        && counts_from_one(&mut lines[0].iter().map(|it| it.text));
    let skipped = usize::from(may_be_indexes);
    let rows = lines.get(skipped..).unwrap_or_default();
    let counts = rows.iter().zip(1..).all(|(words, wanted)| number(words, 0) == Some(wanted));
    let decreases =
        |words: &Vec<Word<'_>>| number(words, 1).is_some_and(|it| Some(it) < number(words, 0));
    let has_cells = rows.len() > 2 && rows.iter().flatten().any(|it| it.cell > 0);
    if counts && (has_cells || rows.iter().any(decreases)) {
        return Err(fill(
            "The first column may number the servers. Write S1, S2 and so on there, or separate the logs with slashes.",
            &[],
        ));
    }
    Ok(false)
}

/// Removes headings and rows of indexes, wherever they stand. Such a row begins like no other.
fn remove_captions(rows: &mut Vec<Row<'_>>) -> Result<(), Sentence> {
    for at in (0..rows.len()).rev() {
        let row = &rows[at];
        let others = || rows[..at].iter().chain(&rows[at + 1..]);
        let Some(first) = row.heading().next() else { continue };
        let is_alike = |other: &Row<'_>| {
            other.number().is_some() == row.number().is_some()
                && other.label.first().zip(row.label.first()).is_some_and(|(a, b)| a.is_like(b))
        };
        if rows.len() == 1 || first.is_role() || others().any(is_alike) {
            continue;
        }

        let is_among = |names: &[&str]| row.heading().any(|it| it.is_among(names));
        let is_bare = row.is_bare();
        // The label of `Machine 1 2 3` has taken the first index.
        let taken = row.label.iter().skip(1).filter(|it| it.mark.is_none() && it.is_number());
        let numbers = Vec::from_iter(taken.chain(row.contents()).map(|it| it.text));
        let counts = counts_from_one(&mut numbers.iter().copied());
        let is_counted = |row: &Row<'_>| {
            row.number().is_some() || row.heading().next().is_some_and(|it| it.is_letter())
        };
        let is_odd = first.split_number().1.is_none() && !first.is_letter();

        if is_among(&INDEX_CAPTIONS) && !counts {
            return Err(describe_bad_indexes());
        } else if is_among(&INDEX_CAPTIONS) || is_bare && is_among(&CORNERS) {
            rows.remove(at);
        } else if is_bare {
            return Err(fill(
                "The row '{0}' may be a heading or an empty log. Remove it, or write - after it.",
                &[&first.quote()],
            ));
        } else if counts
            && numbers.len() > 1
            && is_odd
            && others().all(|it| is_counted(it) || it.is_bare())
        {
            return Err(fill(
                "The row '{0}' may be a log or the indexes. Label it like the others, or call it index.",
                &[&first.quote()],
            ));
        }
    }
    Ok(())
}

fn describe_bad_indexes() -> Sentence {
    fill("The header can only list the indexes, and they must start at 1.", &[])
}

/// Whether the first row lists the indexes, and is the only one without a label.
fn starts_with_indexes(rows: &[Row<'_>]) -> bool {
    let Some((first, rest @ [_, ..])) = rows.split_first() else { return false };
    first.label.is_empty()
        && counts_from_one(&mut first.words.iter().map(|it| it.text))
        && rest.iter().all(Row::has_heading)
}

/// In `Follower 1 1 1 / Follower 2 1`, nothing separates a label's number from the entries.
fn refuse_numbered_roles(rows: &[Row<'_>]) -> Result<(), Sentence> {
    let number = |row: &Row<'_>| match row.words[..] {
        [role, next, ..] if role.is_among(&["follower"]) && role.mark.is_none() => {
            next.text.parse::<u64>().ok().filter(|_| next.cell == role.cell && next.commas == 0)
        }
        _ => None,
    };
    let numbers = Vec::from_iter(rows.iter().filter(|it| it.label.is_empty()).filter_map(number));
    if numbers.len() > 1 && numbers.windows(2).all(|it| it[1].checked_sub(it[0]) == Some(1)) {
        return Err(fill(
            "The number after 'Follower' may be a name or an entry. Put a colon before the entries.",
            &[],
        ));
    }
    Ok(())
}

fn counts_from_one(words: &mut dyn Iterator<Item = &str>) -> bool {
    words.zip(1..).all(|(word, index)| word.parse::<u64>() == Ok(index))
}

fn split_words(line: &str) -> Vec<Word<'_>> {
    let line = line.trim_ascii_start().strip_prefix('|').unwrap_or(line);
    let bytes = line.as_bytes();
    let mut words: Vec<Word<'_>> = Vec::new();
    let mut next = Word::default();
    let mut start = 0;
    let mut commas = 0;
    for at in 0..=bytes.len() {
        let byte = bytes.get(at).copied().unwrap_or(b' ');
        // `1:2` may be an index and a term, so it is a label and an entry only in `Server 1:2`.
        let joins_numbers = b":=".contains(&byte)
            && !matches!(words[..], [noun] if noun.mark.is_none() && !noun.text.ends_with(|c: char| c.is_ascii_digit()))
            && bytes.get(at + 1).is_some_and(u8::is_ascii_digit)
            && bytes[start].is_ascii_digit();
        if joins_numbers || !b" \t,|;:=[](){}*`\"".contains(&byte) {
            continue;
        }
        if start < at {
            words.push(Word { text: &line[start..at], commas, ..next });
            commas = 0;
        }
        start = at + 1;
        commas += usize::from(byte == b',');
        next.cell += usize::from(b"\t|;".contains(&byte));
        next.group += usize::from(b"|;])}".contains(&byte));
        if let Some(word) = words.last_mut().filter(|_| b":=".contains(&byte)) {
            word.mark = Some(byte.into());
        }
    }
    words
}

fn split_labels(lines: Vec<Vec<Word<'_>>>, has_numbers: bool) -> Vec<Row<'_>> {
    // Rows that begin with `c1`, `c2` and so on are labelled. Anywhere else, `c2` is a commit index.
    let is_numbered = |(words, number): (&Vec<Word<'_>>, u64)| {
        let first = words.first().map(Word::meaning);
        first == Some(Meaning::Key(Key::Commit, Some(number)))
    };
    let has_c_labels = lines.len() > 1 && lines.iter().zip(1..).all(is_numbered);
    let has_columns = lines.iter().any(|words| match words[..] {
        [first, second, ..] => second.commas > 0 || words.iter().any(|it| it.cell > first.cell),
        _ => false,
    });

    let mut rows = Vec::new();
    for mut words in lines {
        let length = if has_c_labels || has_numbers {
            1
        } else {
            numbered_label_length(&words, has_columns).unwrap_or_else(|| label_length(&words))
        };
        rows.push(Row { label: words.drain(..length).collect(), words });
    }
    rows
}

/// The number of words in a label such as `Follower 1`, if a colon or the end of its cell follows.
fn numbered_label_length(words: &[Word<'_>], has_columns: bool) -> Option<usize> {
    let is_name = |word: &Word<'_>| {
        matches!(word.meaning(), Meaning::Unknown | Meaning::Filler | Meaning::Leader)
            && word.mark.is_none()
            && word.split_number().1.is_none()
            && !word.is_letter()
    };
    let length = 1 + words.iter().position(|it| !is_name(it)).filter(|at| *at > 0)?;
    let number = words[length - 1];
    let is_one_cell =
        number.cell == words[0].cell && words[1..length].iter().all(|it| it.commas == 0);
    let ends_cell = |next: &Word<'_>| next.cell > number.cell || next.commas > 0;
    let is_end = number.mark.is_some() || has_columns && words.get(length).is_none_or(ends_cell);
    (number.is_number() && is_one_cell && is_end).then_some(length)
}

/// The number of words in a label such as `S1`, `(a)`, `Server 1` or `first:`.
fn label_length(words: &[Word<'_>]) -> usize {
    let Some(first) = words.first() else { return 0 };
    let is_name = |word: &Word<'_>| matches!(word.meaning(), Meaning::Unknown | Meaning::Entry(_));
    let (_, number) = first.split_number();
    let is_noun = first.is_among(&NOUNS);
    let fills_cell = words.get(1).is_some_and(|it| it.cell > first.cell);
    let has_second = words.get(1).is_some_and(|it| is_name(it) && (is_noun || it.mark.is_some()));
    match first.meaning() {
        Meaning::Unknown | Meaning::Filler if first.mark.is_none() && has_second && !fills_cell => {
            2
        }
        Meaning::Unknown | Meaning::Entry(_) | Meaning::Key(_, Some(_)) if first.mark.is_some() => {
            1
        }
        Meaning::Unknown if first.text.starts_with(|c: char| c.is_ascii_alphabetic()) => {
            usize::from(number.is_some() || fills_cell && !is_noun || first.is_letter())
        }
        _ => 0,
    }
}

/// Makes `S2` the second member, wherever its row is.
fn order_by_label(rows: &mut [Row<'_>]) -> Result<(), Sentence> {
    let has_labels = rows.iter().any(|row| !row.label.is_empty());
    if let Some(at) = rows.iter().position(|row| has_labels && !row.has_heading()) {
        return Err(fill("Log {0} has no label, but another one has.", &[&(at + 1)]));
    }
    if (1..=rows.len() as u64).all(|wanted| rows.iter().any(|row| row.number() == Some(wanted))) {
        primitives::sort_by(rows, |one, other| one.number().cmp(&other.number()));
    }
    for (member, row) in rows.iter().enumerate() {
        if let [label] = row.label[..]
            && matches!(label.split_number(), ("m", Some(_)))
            && label.text != name(member)
        {
            return Err(fill(
                "Log {0} is labelled {1}, but the members are m1, m2 and so on. Give each a log.",
                &[&(member + 1), &label.quote()],
            ));
        }
    }
    Ok(())
}

impl Word<'_> {
    /// The text before the first digit, and the rest if it is a number.
    fn split_number(&self) -> (&str, Option<u64>) {
        let digit = self.text.bytes().position(|byte| byte.is_ascii_digit());
        let (letters, digits) = self.text.split_at(digit.unwrap_or(self.text.len()));
        (letters, digits.parse().ok())
    }

    fn meaning(&self) -> Meaning {
        let (letters, number) = self.split_number();
        if letters.len() < self.text.len() && number.is_none_or(|it| it > TERM_MAX) {
            return Meaning::Unknown;
        }
        match (letters.to_ascii_lowercase().as_str(), number) {
            ("", Some(term @ 1..)) => Meaning::Entry(term),
            ("_", None) => Meaning::Entry(HOLE),
            ("term" | "currentterm" | "current_term", _) | ("t", Some(_)) => {
                Meaning::Key(Key::Term, number)
            }
            ("commit" | "commitindex" | "commit_index", _) | ("c", Some(_)) => {
                Meaning::Key(Key::Commit, number)
            }
            ("leader", None) => Meaning::Leader,
            ("-" | "empty", None) => Meaning::Dash,
            ("follower" | "log" | "current" | "index" | "for", None) => Meaning::Filler,
            _ => Meaning::Unknown,
        }
    }

    fn is_number(&self) -> bool {
        self.text.parse::<u64>().is_ok()
    }

    fn is_letter(&self) -> bool {
        self.text.trim_end_matches('.').len() == 1 && !self.is_number()
    }

    fn is_role(&self) -> bool {
        self.is_among(&["leader", "follower"])
    }

    fn is_among(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.text.eq_ignore_ascii_case(name))
    }

    /// Whether both can begin the labels of one series, such as `S1` and `S2`, or `a` and `b`.
    fn is_like(&self, other: &Word<'_>) -> bool {
        self.is_letter() && other.is_letter()
            || self.split_number().0.eq_ignore_ascii_case(other.split_number().0)
    }

    fn quote(&self) -> String {
        self.text.chars().take(20).collect()
    }
}

impl Row<'_> {
    /// The number in its label.
    fn number(&self) -> Option<u64> {
        self.label.last()?.split_number().1
    }

    /// Its label, if that is a name of its own. In a sentence, a bare `1` or `a` would not be one.
    fn shown_label(&self) -> Option<String> {
        let words = Vec::from_iter(self.label.iter().map(|it| it.text.trim_end_matches('.')));
        let text = words.join(" ");
        let is_name = text.chars().all(|c| c.is_alphanumeric() || " -_.".contains(c))
            && text.chars().count() <= LABEL_CHARS_MAX
            && !matches!(self.label.first()?.split_number(), ("" | "m", Some(_)));
        match text.as_bytes() {
            [b'a'..=b'z'] => Some(format!("({text})")),
            [] => None,
            _ => is_name.then_some(text),
        }
    }

    /// Its label, and the words that add nothing before its contents.
    fn heading(&self) -> impl Iterator<Item = &Word<'_>> {
        self.label.iter().chain(self.words.iter().take_while(|it| it.meaning() == Meaning::Filler))
    }

    fn contents(&self) -> impl Iterator<Item = &Word<'_>> {
        self.words.iter().filter(|it| it.meaning() != Meaning::Filler)
    }

    fn is_bare(&self) -> bool {
        self.contents().next().is_none()
    }

    /// Whether it starts with a label, or with a role in its place.
    fn has_heading(&self) -> bool {
        let first = self.words.first().map(Word::meaning);
        !self.label.is_empty() || matches!(first, Some(Meaning::Leader | Meaning::Filler))
    }

    /// `indent` is the first cell that holds an entry in any row.
    fn read(&self, member: usize, indent: usize, has_t_entries: bool) -> Result<Log, Sentence> {
        let member = name(member);
        let is_leader = self.label.iter().any(|it| it.meaning() == Meaning::Leader);
        let mut log = Log { is_leader, ..Log::default() };
        // The entries' words, and the empty places since the last one.
        let mut entries: Vec<Word<'_>> = Vec::new();
        let mut gaps = 0;
        let mut next_cell = self.label.last().map_or(0, |label| label.cell + 1);
        let mut words = (1..).zip(&self.words).filter(|it| it.1.meaning() != Meaning::Filler);
        while let Some((number, word)) = words.next() {
            gaps += word.cell.saturating_sub(next_cell.max(indent)) + usize::from(word.commas > 1);
            next_cell = word.cell + 1;
            let meaning = match word.meaning() {
                Meaning::Key(_, Some(term @ 1..)) if has_t_entries => Meaning::Entry(term),
                Meaning::Key(key, None) => {
                    let value = words.next().map(|(_, value)| value);
                    next_cell = value.map_or(next_cell, |value| value.cell + 1);
                    // `Term: 1 1 2` may be the heading of a row of entries.
                    let is_clear = |value: &&Word<'_>| {
                        let is_entry = |it: &Word<'_>| matches!(it.meaning(), Meaning::Entry(_));
                        let next = words.clone().next().filter(|(_, it)| is_entry(it));
                        word.mark == Some('=') || value.mark.is_some() || next.is_none()
                    };
                    let value = value.filter(is_clear).and_then(|value| value.text.parse().ok());
                    Meaning::Key(key, value.filter(|value| *value <= TERM_MAX))
                }
                meaning => meaning,
            };
            match meaning {
                Meaning::Entry(_) if gaps > 0 && self.words.iter().all(|it| it.cell == 0) => {
                    return Err(fill(
                        "The log of {0} has a gap before word {1}. Remove it, or write _ for a hole.",
                        &[&member, &number],
                    ));
                }
                Meaning::Entry(term) => {
                    log.entries.extend((0..std::mem::take(&mut gaps)).map(|_| HOLE).chain([term]));
                    entries.push(*word);
                }
                Meaning::Key(Key::Term, term @ Some(_)) if log.term.is_none() => log.term = term,
                Meaning::Key(Key::Commit, Some(index)) if log.commit == 0 => {
                    log.commit = index as usize
                }
                Meaning::Leader => log.is_leader = true,
                Meaning::Dash => gaps += 1,
                _ => {
                    return Err(fill(
                        "Word {1} in the log of {0}, '{2}', is not a term from 1 to {3}, nor term=N, commit=N, leader or _ for a hole.",
                        &[&member, &number, &word.quote(), &TERM_MAX],
                    ));
                }
            }
            if log.entries.len() > ENTRIES_MAX {
                return Err(fill(
                    "The log of {0} can have at most {1} entries.",
                    &[&member, &ENTRIES_MAX],
                ));
            }
        }

        // Either each entry has a cell or brackets of its own, or all share them.
        let shares_group = |pair: &[Word<'_>]| pair[0].group == pair[1].group;
        if entries.windows(2).any(shares_group) && !entries.windows(2).all(shares_group) {
            return Err(fill(
                "The log of {0} looks like several logs. Put each on a line of its own.",
                &[&member],
            ));
        }
        Ok(log)
    }
}

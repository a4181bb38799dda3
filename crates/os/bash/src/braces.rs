//! Brace expansion: `{a,b}`, `{1..9}`, `{01..10..3}` and `{a..e}`, before any other.

use std::borrow::Cow;

use posix::limits::{self, Limit};

use crate::lang::ast::{Word, WordPart};

const WORDS_MAX: usize = limits::BRACE_WORDS.max;
const DEPTH_MAX: u32 = limits::SYNTAX_NESTING.max as u32;

/// An unquoted character, or a word part that brace expansion does not touch.
#[derive(Clone)]
enum Atom {
    Char(char),
    Part(WordPart),
}

/// Expands a word. A word without braces expands to itself.
pub(crate) fn expand(word: &Word) -> Result<Vec<Cow<'_, Word>>, Limit> {
    let braces = |part: &WordPart| matches!(part, WordPart::Literal(text) if text.contains('{'));
    if !word.iter().any(braces) {
        return Ok(vec![Cow::Borrowed(word)]);
    }
    let mut atoms = Vec::new();
    for part in word {
        match part {
            WordPart::Literal(text) => atoms.extend(text.chars().map(Atom::Char)),
            part => atoms.push(Atom::Part(part.clone())),
        }
    }
    let words = expand_atoms(&atoms, 0)?;
    Ok(if is_unexpanded(&words, &atoms) {
        vec![Cow::Borrowed(word)]
    } else {
        words.into_iter().map(|atoms| Cow::Owned(atoms_to_word(atoms))).collect()
    })
}

fn is_unexpanded(words: &[Vec<Atom>], atoms: &[Atom]) -> bool {
    matches!(words, [only] if only.len() == atoms.len())
}

fn atoms_to_word(atoms: Vec<Atom>) -> Word {
    let mut word = Word::new();
    for atom in atoms {
        match (atom, word.last_mut()) {
            (Atom::Char(c), Some(WordPart::Literal(text))) => text.push(c),
            (Atom::Char(c), _) => word.push(WordPart::Literal(c.into())),
            (Atom::Part(part), _) => word.push(part),
        }
    }
    word
}

fn is_char(atom: &Atom, wanted: char) -> bool {
    matches!(atom, Atom::Char(c) if *c == wanted)
}

/// All expansions of the atoms.
fn expand_atoms(atoms: &[Atom], depth: u32) -> Result<Vec<Vec<Atom>>, Limit> {
    if depth > DEPTH_MAX {
        return Err(limits::SYNTAX_NESTING);
    }
    let mut start = 0;
    while let Some(open) = atoms[start..].iter().position(|atom| is_char(atom, '{')) {
        let open = start + open;
        if let Some((close, commas)) = find_group(atoms, open)
            && let Some(middles) = expand_group(&atoms[open + 1..close], open + 1, &commas, depth)?
        {
            let tails = expand_atoms(&atoms[close + 1..], depth + 1)?;
            if middles.len().saturating_mul(tails.len()) > WORDS_MAX {
                return Err(limits::BRACE_WORDS);
            }
            let mut words = Vec::new();
            for middle in &middles {
                for tail in &tails {
                    words.push([&atoms[..open], middle, tail].concat());
                }
            }
            return Ok(words);
        }
        start = open + 1;
    }
    Ok(vec![atoms.to_vec()])
}

/// The positions of the closing brace and the top-level commas of the group that starts at `open`.
fn find_group(atoms: &[Atom], open: usize) -> Option<(usize, Vec<usize>)> {
    let mut depth = 0;
    let mut commas = Vec::new();
    for (at, atom) in atoms.iter().enumerate().skip(open) {
        match atom {
            Atom::Char('{') => depth += 1,
            Atom::Char('}') if depth == 1 => return Some((at, commas)),
            Atom::Char('}') => depth -= 1,
            Atom::Char(',') if depth == 1 => commas.push(at),
            _ => {}
        }
    }
    None
}

/// Expands the list or sequence between braces. `None` means that it is plain text.
fn expand_group(
    inner: &[Atom],
    offset: usize,
    commas: &[usize],
    depth: u32,
) -> Result<Option<Vec<Vec<Atom>>>, Limit> {
    if commas.is_empty() {
        let mut text = String::new();
        for atom in inner {
            let Atom::Char(c) = atom else { return Ok(None) };
            text.push(*c);
        }
        let words = expand_sequence(&text);
        if words.as_ref().is_some_and(|words| words.len() > WORDS_MAX) {
            return Err(limits::BRACE_WORDS);
        }
        return Ok(words.map(|words| {
            words.into_iter().map(|word| word.chars().map(Atom::Char).collect()).collect()
        }));
    }
    let mut words = Vec::new();
    let mut from = 0;
    for comma in commas.iter().map(|at| at - offset).chain([inner.len()]) {
        words.extend(expand_atoms(&inner[from..comma], depth + 1)?);
        from = comma + 1;
        if words.len() > WORDS_MAX {
            return Err(limits::BRACE_WORDS);
        }
    }
    Ok(Some(words))
}

/// `1..9`, `09..1..2` or `a..e`.
fn expand_sequence(text: &str) -> Option<Vec<String>> {
    let mut ends = text.split("..");
    let first = ends.next()?;
    let last = ends.next()?;
    let step: i64 = ends.next().map_or(Some(1), |step| step.parse().ok())?;
    if ends.next().is_some() {
        return None;
    }
    let step = i64::try_from(step.unsigned_abs().max(1)).ok()?;
    if let (Ok(from), Ok(to)) = (first.parse::<i64>(), last.parse::<i64>()) {
        let padded = |text: &str| {
            let digits = text.trim_start_matches('-');
            digits.len() > 1 && digits.starts_with('0')
        };
        let wide = padded(first) || padded(last);
        let width = if wide { first.len().max(last.len()) } else { 0 };
        return Some(stepped_range(from, to, step)?.map(|n| format!("{n:0width$}")).collect());
    }
    let letter = |text: &str| {
        let mut chars = text.chars();
        let c = chars.next().filter(char::is_ascii_alphabetic);
        c.filter(|_| chars.next().is_none())
    };
    let from = letter(first)?;
    let to = letter(last)?;
    let letters = stepped_range(i64::from(u32::from(from)), i64::from(u32::from(to)), step)?;
    Some(letters.map(|n| char::from(n as u8).to_string()).collect())
}

/// Stops at one value more than the limit allows.
fn stepped_range(from: i64, to: i64, step: i64) -> Option<impl Iterator<Item = i64>> {
    let count = from.abs_diff(to) / step.unsigned_abs();
    let sign = if to < from { -1 } else { 1 };
    let count = i64::try_from(count.min(WORDS_MAX as u64)).ok()?;
    Some((0..=count).map(move |n| from.wrapping_add((sign * step).wrapping_mul(n))))
}

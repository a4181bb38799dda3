//! The words that a learner on a phone can tap to build a command. Pure.
//!
//! They are the shell's completions, and the words of the task's solution that no completion could
//! guess, such as values. Those that the solution has at this position of the same command come
//! first, in alphabetical order.

use host_query::Completion;

const WORDS_MAX: usize = 24;
const PATH_BYTES_MAX: usize = 20;
/// The beginnings of etcdctl's flags for the connection, which are offered only if the task needs them.
const CONNECTION_FLAGS: &str = "--auth-jwt --cacert --cert --key= --command-timeout --debug --dial- \
    --discovery- --endpoints --insecure- --keepalive- --max-recv --max-request --password --user";
/// The programs that are offered for an empty line, beside those of the solution.
const PROGRAMS: [&str; 2] = ["etcdctl", "lab"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Word {
    pub(crate) shown: String,
    /// The whole line after a tap.
    pub(crate) line: String,
}

/// How well a word of the solution suits the end of the line, best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    /// The value of the flag that the line ends with.
    Value,
    Here,
    /// A flag that the line lacks, and that the solution has by this position.
    Flag,
    Elsewhere,
}

/// The line to complete for the flags, which the shell offers only after a dash.
pub(crate) fn flag_query(line: &str) -> Option<String> {
    (line.ends_with(' ') && !line.trim().is_empty()).then(|| format!("{line}--"))
}

/// The words for the end of `line`. `completions` are those of the line and of its [`flag_query`].
pub(crate) fn offer(line: &str, completions: &[Completion], solution: &[String]) -> Vec<Word> {
    let start = if line.ends_with(' ') { line.len() } else { last_word_start(line) };
    let (before, typed) = line.split_at(start);
    let entered = split_words(before);
    let entered = commands(&entered).last().filter(|it| !ends_command(it)).unwrap_or_default();
    let is_program = entered.is_empty();
    let programs = PROGRAMS.into_iter().filter(|_| is_program);
    let mut wanted = Vec::from_iter(programs.map(|program| (Fit::Here, program)));
    let lines = Vec::from_iter(solution.iter().map(|line| split_words(line)));
    let all = Vec::from_iter(lines.iter().flat_map(|words| commands(words)));

    // The program may follow `sudo`, `ssh` or a variable in the solution.
    let start_of = |words: &[&str]| words.iter().position(|it| Some(it) == entered.first());
    // The commands with this program, and among them those with this verb, say what comes next.
    let likeness = |words: &[&str]| {
        let own = arguments(&words[start_of(words)?..]);
        Some(own.zip(arguments(entered)).take(2).take_while(|(one, other)| one == other).count())
    };
    let best = all.iter().filter_map(|words| likeness(words)).max();
    for words in all {
        let start = start_of(words).filter(|_| likeness(words) == best);
        for (at, word) in words.iter().enumerate().filter(|(at, _)| (*at == 0) == is_program) {
            let fit = match start {
                _ if is_program => Fit::Here,
                Some(start) if at > start => fit_after(&words[start..at], word, entered),
                _ => Fit::Elsewhere,
            };
            wanted.push((fit, word));
        }
    }
    wanted.retain(|(_, word)| word.starts_with(typed));
    wanted.sort();

    let to_word = |word: &str| Word { shown: shorten(word), line: format!("{before}{word} ") };
    let mut words = Vec::new();
    let add = |words: &mut Vec<Word>, word: Word| {
        if words.iter().all(|known| known.line != word.line) {
            words.push(word);
        }
    };
    let (fitting, others) = wanted.split_at(wanted.partition_point(|it| it.0 != Fit::Elsewhere));
    fitting.iter().for_each(|(_, word)| add(&mut words, to_word(word)));
    let is_offered = |word: &str| {
        let flag = format!("{}=", word.trim_end_matches('='));
        solution.is_empty()
            || !typed.is_empty()
            || !CONNECTION_FLAGS.split(' ').any(|it| flag.starts_with(it))
    };
    for completion in completions.iter().filter(|_| !is_program || !typed.is_empty()) {
        let Some(before) = line.get(..completion.start as usize) else { continue };
        for candidate in completion.candidates.iter().filter(|it| is_offered(&it.shown)) {
            let line = format!("{before}{}", candidate.text);
            add(&mut words, Word { shown: candidate.shown.clone(), line });
        }
    }
    words.truncate(WORDS_MAX);
    others.iter().for_each(|(_, word)| add(&mut words, to_word(word)));
    words
}

/// How well a word suits the entered command. In the solution's command, it follows `earlier`.
fn fit_after(earlier: &[&str], word: &str, entered: &[&str]) -> Fit {
    let [position, here] = [earlier, entered].map(|words| arguments(words).count());
    match earlier.last() {
        _ if word.starts_with('-') && position <= here && !entered.contains(&word) => Fit::Flag,
        _ if word.starts_with('-') => Fit::Elsewhere,
        Some(flag) if is_value(flag, word) && entered.last() == Some(flag) => Fit::Value,
        Some(flag) if !is_value(flag, word) && position == here => Fit::Here,
        _ => Fit::Elsewhere,
    }
}

/// Whether a word belongs to the short flag before it, as in `-n kube-system`.
fn is_value(flag: &str, word: &str) -> bool {
    flag.len() == 2 && flag.starts_with('-') && !word.starts_with(['|', '>', '<', '&'])
}

/// The words of a command that have a fixed position. Flags and their values can go anywhere.
fn arguments<'w>(words: &[&'w str]) -> impl Iterator<Item = &'w str> {
    let pairs = [""].into_iter().chain(words.iter().copied()).zip(words.iter().copied());
    pairs.filter(|(flag, word)| !word.starts_with('-') && !is_value(flag, word)).map(|it| it.1)
}

/// Whether another command follows these words, as after a pipe or `kubectl exec POD --`.
fn ends_command(words: &[&str]) -> bool {
    words.last().is_some_and(|last| {
        last.ends_with(['|', ';']) || *last == "&&" || (*last == "--" && words.contains(&"exec"))
    })
}

/// The commands of a line, each with the word that ends it.
fn commands<'a, 'w>(mut words: &'a [&'w str]) -> impl Iterator<Item = &'a [&'w str]> {
    std::iter::from_fn(move || {
        let end =
            (1..=words.len()).find(|end| *end == words.len() || ends_command(&words[..*end]))?;
        words.split_off(..end)
    })
}

/// A flag with a long path would fill the row, so only its file is shown.
fn shorten(word: &str) -> String {
    match word.split_once("=/").zip(word.rsplit_once('/')) {
        Some(((flag, path), (_, file)))
            if flag.starts_with("--") && path.len() > PATH_BYTES_MAX =>
        {
            format!("{flag}=\u{2026}/{file}")
        }
        _ => word.into(),
    }
}

/// The line without its last word.
pub(crate) fn without_last_word(line: &str) -> &str {
    &line[..last_word_start(line.trim_end())]
}

fn last_word_start(line: &str) -> usize {
    line.len() - split_words(line).last().map_or(0, |word| word.len())
}

/// Splits at spaces outside quotes and parentheses.
fn split_words(line: &str) -> Vec<&str> {
    let mut quote = None;
    let mut depth = 0;
    let is_gap = |c: char| {
        match (quote, c) {
            (None, '"' | '\'') => quote = Some(c),
            (Some(open), _) if open == c => quote = None,
            (None, '(') => depth += 1,
            (None, ')') => depth -= 1,
            _ => {}
        }
        c == ' ' && quote.is_none() && depth <= 0
    };
    line.split(is_gap).filter(|word| !word.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use host_query::Candidate;

    #[test]
    fn every_line_of_a_solution_can_be_tapped_together() {
        let solution = [
            "etcdctl put /a \"two words\"",
            "ID=$(etcdctl lease grant 60 | cut -d ' ' -f 2)",
            "sleep 1; etcdctl get é --prefix | wc -l > count.txt",
        ]
        .map(String::from);
        for wanted in &solution {
            let mut line = String::new();
            for word in split_words(wanted) {
                let offered = offer(&line, &[], &solution);
                line = offered.into_iter().find(|it| it.shown == word).expect(word).line;
            }
            assert_eq!(line.trim_end(), wanted);
            while !line.is_empty() {
                let shorter = without_last_word(&line).to_string();
                assert_eq!(split_words(&shorter).len() + 1, split_words(&line).len());
                line = shorter;
            }
        }
    }

    #[test]
    fn the_words_for_this_position_come_first_and_then_the_completions() {
        let candidate = |text: &str| Candidate {
            text: format!("{text} "),
            shown: text.into(),
            about: Default::default(),
        };
        let completion =
            Completion { start: 8, candidates: ["del", "put"].map(candidate).into(), more: false };
        let shown = |line: &str| {
            let words =
                offer(line, std::slice::from_ref(&completion), &["etcdctl put name Alice".into()]);
            Vec::from_iter(words.into_iter().map(|word| word.shown))
        };
        assert_eq!(shown(""), ["etcdctl", "lab"]);
        assert_eq!(shown("etcdctl "), ["put", "del", "Alice", "name"]);

        let solution = ["etcdctl put /a red", "etcdctl put /b green", "etcdctl get / --prefix"];
        let first = |line: &str| {
            let words = offer(line, &[], &solution.map(String::from));
            Vec::from_iter(words.into_iter().take(3).map(|word| word.shown))
        };
        assert_eq!(first("etcdctl put "), ["/a", "/b", "--prefix"]);
        assert_eq!(first("etcdctl put /a "), ["green", "red", "--prefix"]);
        assert_eq!(first("etcdctl --debug put /a "), first("etcdctl put /a "));
    }

    #[test]
    fn the_first_words_belong_to_the_command_that_is_being_built() {
        let solution = ["kubectl exec etcd -n kube-system -- \
            etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt get /registry --prefix"
            .to_string()];
        let first = |line: &str, count| {
            Vec::from_iter(offer(line, &[], &solution).into_iter().take(count).map(|it| it.shown))
        };
        assert_eq!(first("etcdctl ", 2), ["get", "--cacert=\u{2026}/ca.crt"]);
        assert_eq!(first("etcdctl get ", 1), ["/registry"]);
        assert_eq!(first("kubectl exec etcd ", 2), ["--", "-n"]);
        assert_eq!(first("kubectl exec etcd -n ", 1), ["kube-system"]);
        assert_eq!(first("kubectl exec etcd -n kube-system -- etcdctl ", 1), ["get"]);
    }

    #[test]
    fn flags_for_the_connection_are_left_out_unless_the_learner_may_need_them() {
        let line = "etcdctl put name Alice ";
        let candidates = ["--cacert", "--key", "--keys-only"].map(|text| Candidate {
            text: text.into(),
            shown: text.into(),
            about: Default::default(),
        });
        let flags = [Completion { start: 23, candidates: candidates.into(), more: false }];
        assert_eq!(offer(line, &flags, &[line.into()])[0].shown, "--keys-only");
        assert_eq!(offer(line, &flags, &[])[0].shown, "--cacert");
    }
}

//! Completion context for the command line of a cobra-based tool.

use crate::pflag::FlagSet;

/// The context after some arguments.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CompletionContext {
    /// The commands that the words name: `kubectl create deployment`.
    pub path: String,
    /// Names of commands that can follow, with a few words about each.
    pub commands: Vec<(&'static str, String)>,
    /// Name, letter, and whether it takes a value.
    pub flags: Vec<(&'static str, Option<char>, bool)>,
    /// The next word is the value of that flag.
    pub pending_flag: Option<&'static str>,
    /// Flags that were given, and their values.
    pub given_flags: Vec<(&'static str, String)>,
    /// Words that are neither commands nor flags.
    pub arguments: Vec<String>,
    /// No more flags can follow.
    pub flags_ended: bool,
}

impl CompletionContext {
    /// Analyses the arguments after the commands in `path`. Unknown flags are assumed to take no
    /// value.
    pub fn new(
        path: &str,
        commands: Vec<(&'static str, String)>,
        flags: &FlagSet,
        words: &[String],
    ) -> CompletionContext {
        let all = flags.sorted();
        let offered = all
            .iter()
            .map(|flag| (flag.spec.name, flag.spec.shorthand, flag.spec.no_opt_default.is_none()));
        let mut outline = CompletionContext {
            path: path.into(),
            flags: offered.collect(),
            ..CompletionContext::default()
        };
        let mut words = words.iter();
        while let Some(word) = words.next() {
            if word == "--" {
                outline.flags_ended = true;
                outline.arguments.extend(words.cloned());
                break;
            }
            let (flag, value) = match (word.strip_prefix("--"), word.strip_prefix('-')) {
                (Some(long), _) => {
                    let (name, value) = match long.split_once('=') {
                        Some((name, value)) => (name, Some(value.to_string())),
                        None => (long, None),
                    };
                    (flags.find(name), value)
                }
                // In a cluster of short flags, the first that takes a value consumes the rest.
                (None, Some(letters)) if !letters.is_empty() => {
                    let takes_value = |(_, letter): &(usize, char)| {
                        flags
                            .find_short(*letter)
                            .is_some_and(|flag| flag.spec.no_opt_default.is_none())
                    };
                    match letters.char_indices().find(takes_value) {
                        Some((at, letter)) => {
                            let rest = letters[at + letter.len_utf8()..].trim_start_matches('=');
                            let rest = (!rest.is_empty()).then(|| rest.to_string());
                            (flags.find_short(letter), rest)
                        }
                        None => (None, None),
                    }
                }
                _ => {
                    outline.arguments.push(word.clone());
                    continue;
                }
            };
            let Some(flag) = flag else { continue };
            let bare = flag.spec.no_opt_default.map(String::from);
            match value.or(bare).or_else(|| words.next().cloned()) {
                Some(value) => outline.given_flags.push((flag.spec.name, value)),
                None => outline.pending_flag = Some(flag.spec.name),
            }
        }
        if outline.arguments.is_empty() && outline.pending_flag.is_none() {
            outline.commands = commands;
        }
        outline
    }

    /// The last value given for a flag.
    pub fn flag_value(&self, name: &str) -> Option<&str> {
        self.given_flags.iter().rev().find(|(own, _)| *own == name).map(|(_, value)| value.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pflag::{Kind, Spec};

    const FLAGS: &[Spec] = &[
        Spec::new("namespace", Kind::Text, "", "").short('n'),
        Spec::new("watch", Kind::Bool, "false", "").short('w'),
    ];

    #[test]
    fn words_are_flags_values_or_arguments() {
        let mut flags = FlagSet::default();
        flags.declare(FLAGS, false);
        let outline = |line: &str| {
            let words: Vec<String> = line.split_whitespace().map(String::from).collect();
            CompletionContext::new("t", vec![("sub", String::new())], &flags, &words)
        };
        assert_eq!(outline("").commands.len(), 1);
        assert_eq!(outline("pods a").arguments, ["pods", "a"]);
        assert!(outline("pods").commands.is_empty());
        for line in
            ["-n kube-system", "-nkube-system", "-wn=kube-system", "--namespace=kube-system"]
        {
            assert_eq!(outline(line).flag_value("namespace"), Some("kube-system"), "{line}");
            assert!(outline(line).arguments.is_empty(), "{line}");
        }
        assert_eq!(outline("pods -wn").pending_flag, Some("namespace"));
        assert_eq!(outline("--bogus pods -- -n").arguments, ["pods", "-n"]);
    }
}

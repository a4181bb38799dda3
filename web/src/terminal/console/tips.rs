//! Decides whether a tip would solve the learner's task. Pure.

use super::Block;

fn words(text: &str) -> impl Iterator<Item = &str> + Clone {
    let parts = text.split(|it: char| it.is_whitespace() || "=\"'`(),;".contains(it));
    parts.map(|word| word.trim_end_matches(['.', ':'])).filter(|word| !word.is_empty())
}

impl Block {
    /// Whether its tips name a flag of the solution that the line lacks, or offer one of the
    /// solution's commands. The tip below a line of the solution itself is a part of the lesson.
    pub(crate) fn tips_give_away(&self, solution: &[String]) -> bool {
        let is_in_solution =
            |word: &str| solution.iter().flat_map(|it| words(it)).any(|it| it == word);
        let has_new_flag = |text: &str| {
            let mut flags =
                words(text).filter(|word| word.starts_with("--") || word.starts_with("ETCDCTL_"));
            flags.any(|flag| is_in_solution(flag) && words(&self.line).all(|it| it != flag))
        };
        let is_solving = |line: &str| {
            let is_name = |word: &&str| word.starts_with(char::is_lowercase) && !word.contains('/');
            words(line).filter(is_name).take(2).all(is_in_solution)
        };

        let is_asked = solution.iter().any(|line| words(line).eq(words(&self.line)));
        !solution.is_empty()
            && !is_asked
            && self.tips.iter().any(|tip| {
                has_new_flag(&tip.text.to_string())
                    || tip.offers.iter().any(|it| has_new_flag(&it.line) || is_solving(&it.line))
            })
    }
}

#[cfg(test)]
mod tests {
    use crate::terminal::console::Console;
    use host_query::Tip;
    use primitives::Sentence;

    #[test]
    fn a_tip_with_the_solutions_command_or_flags_gives_it_away() {
        let solution = ["etcdctl --cacert=ca.crt snapshot save a.db".to_string()];
        for (typed, text, offer, expected) in [
            ("etcdclt snapshot save a.db", "A typo.", Some("etcdctl snapshot save a.db"), true),
            ("etcdctl endpoint health", "Add --cacert.", None, true),
            ("etcdctl endpoint health", "TLS.", Some("etcdctl endpoint health --cacert x"), true),
            ("etcdctl --cacert=x get a", "Check --cacert.", None, false),
            ("etcdctl membr list", "A typo.", Some("etcdctl member list"), false),
            (&solution[0], "Again.", Some("etcdctl snapshot save b.db"), false),
        ] {
            let mut console = Console::default();
            console.add_line(1, "$ ".into(), typed.into());
            console.add_tip(1, Tip::from(Sentence::from(text)).offer(offer.map(String::from)));
            assert_eq!(console.blocks[0].tips_give_away(&solution), expected, "{typed}");
            assert!(!console.blocks[0].tips_give_away(&[]));
        }
    }
}

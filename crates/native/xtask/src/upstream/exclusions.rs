//! The committed list of tests that may fail, each with its reason.

use anyhow::{Context, Result, bail};

use super::{Pairing, Suite};

pub(super) const LIST: &str = include_str!("exclusions.txt");

#[derive(Debug)]
pub(super) struct Exclusion<'a> {
    suite: &'a str,
    pairing: Pairing,
    test: &'a str,
}

pub(super) fn parse(list: &str) -> Result<Vec<Exclusion<'_>>> {
    let lines = list.lines().filter(|line| !line.trim().is_empty() && !line.starts_with('#'));
    lines
        .map(|line| parse_entry(line).with_context(|| format!("in exclusions.txt: {line}")))
        .collect()
}

fn parse_entry(line: &str) -> Result<Exclusion<'_>> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let [suite, pairing, test, _reason, ..] = words[..] else {
        bail!("an entry needs a suite, a pairing, a test and a reason");
    };
    let pairing = Pairing::from_name(pairing)?;
    if !Suite::from_name(suite)?.pairings.contains(&pairing) {
        bail!("that suite does not run in that pairing");
    }
    Ok(Exclusion { suite, pairing, test })
}

/// The excluded tests of one suite and pairing.
pub(super) fn excluded_tests<'a>(
    all: &[Exclusion<'a>],
    suite: &str,
    pairing: Pairing,
) -> Vec<&'a str> {
    let own = all.iter().filter(|it| (it.suite, it.pairing) == (suite, pairing));
    own.map(|exclusion| exclusion.test).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exclusion_has_a_reason_and_applies_to_one_pairing() {
        parse(LIST).unwrap();
        let all = parse("# A comment.\n\ne2e tools TestA/b It needs the proxy.\n").unwrap();
        assert_eq!(excluded_tests(&all, "e2e", Pairing::Tools), ["TestA/b"]);
        assert!(excluded_tests(&all, "e2e", Pairing::Server).is_empty());
        for line in ["e2e tools TestA", "unit tools TestA why", "robustness tools TestA why"] {
            assert!(parse(line).is_err(), "{line}");
        }
    }
}

//! The table of flags: all of etcd's, etcdctl's global ones, and the API server's for etcd.
//!
//! The table is the text of `flags.tsv`. [`parse`] takes that text, so that `console.wasm` can link this
//! code and fetch the sentences only when they are needed.

pub const TEXT: &str = include_str!("../flags.tsv");

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Program {
    Etcd,
    Etcdctl,
    ApiServer,
}

impl Program {
    pub const ALL: [Program; 3] = [Program::Etcd, Program::Etcdctl, Program::ApiServer];

    pub fn name(self) -> &'static str {
        match self {
            Program::Etcd => "etcd",
            Program::Etcdctl => "etcdctl",
            Program::ApiServer => "kube-apiserver",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flag<'t> {
    pub program: Program,
    /// Without hyphens in front.
    pub name: &'t str,
    minors: &'t str,
    /// That of its newest release. Empty if it has none.
    pub default: &'t str,
    older_default: &'t str,
    key: &'t str,
    /// Backticks enclose code, as in the mistake.
    pub meaning: &'t str,
    pub mistake: Option<&'t str>,
}

impl<'t> Flag<'t> {
    /// The releases of etcd that have it, such as `3.5`, oldest first. None for the API server.
    pub fn releases(&self) -> Vec<String> {
        self.minors.chars().map(|minor| format!("3.{minor}")).collect()
    }

    /// The last release that had another default, and that default.
    pub fn older_default(&self) -> Option<(String, &'t str)> {
        self.older_default.split_once('=').map(|(minor, value)| (format!("3.{minor}"), value))
    }

    /// `release` is like `3.5`.
    pub fn default_in(&self, release: &str) -> &'t str {
        self.older_default().filter(|it| release <= it.0.as_str()).map_or(self.default, |it| it.1)
    }

    /// The environment variable that sets it.
    pub fn variable(&self) -> Option<String> {
        let name = format!("{}-{}", self.program.name(), self.name);
        (self.program != Program::ApiServer).then(|| name.to_ascii_uppercase().replace('-', "_"))
    }

    /// Its key in a configuration file, after its blocks and a dot for each.
    pub fn config_key(&self) -> Option<&'t str> {
        match self.key {
            "" => Some(self.name),
            "-" => None,
            key => Some(key),
        }
    }
}

/// The flags of one program in `text`, which is [`TEXT`].
pub fn parse(text: &str, program: Program) -> Vec<Flag<'_>> {
    let mut flags: Vec<Flag<'_>> = Vec::new();
    for line in text.lines() {
        let mut cells = line.split('\t');
        if cells.next() != Some(program.name()) {
            continue;
        }

        let [name, minors, default, older_default, key, meaning, mistake] =
            std::array::from_fn(|_| cells.next().unwrap_or_default());
        let (meaning, mistake) = match flags.last() {
            Some(stable) if meaning.is_empty() => (stable.meaning, stable.mistake),
            _ => (meaning, Some(mistake).filter(|it| !it.is_empty())),
        };
        flags.push(Flag { program, name, minors, default, older_default, key, meaning, mistake });
    }
    flags
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn names_and_defaults_are_those_of_the_real_programs() {
        let recording = test_support::read_recording("data/flags/real.tsv");
        let rows = Vec::from_iter(recording.lines().map(|it| Vec::from_iter(it.split('\t'))));
        let versions = BTreeSet::from_iter(rows.iter().map(|row| (row[0], row[1])));
        assert_eq!(versions.len(), 9);
        for (name, version) in versions {
            let program = Program::ALL.into_iter().find(|it| it.name() == name).expect(name);
            let release = &version[..3];
            let mut flags = parse(TEXT, program);
            flags.retain(|it| {
                program == Program::ApiServer || it.releases().contains(&release.into())
            });

            for row in rows.iter().filter(|row| row[..2] == [name, version]) {
                let at = flags.iter().position(|it| it.name == row[2]);
                let flag = flags.remove(at.unwrap_or_else(|| panic!("{row:?} is missing")));
                let Some(default) = row.get(3) else { continue };
                let default = default.replace("math.MaxUint32", &u32::MAX.to_string());
                assert_eq!(flag.default_in(release), default, "{row:?}");
            }

            // The lab imitates 3.3.27, which has two flags more.
            let later: &[&str] = match (program, version) {
                (Program::Etcd, "3.3.15") => {
                    &["auth-token-ttl", "experimental-peer-skip-client-san-verification"]
                }
                _ => &[],
            };
            assert_eq!(Vec::from_iter(flags.iter().map(|it| it.name)), later, "{name} {version}");
        }
    }

    #[test]
    fn every_flag_has_its_own_sentence_or_that_of_its_stable_name() {
        for flags in Program::ALL.map(|it| parse(TEXT, it)) {
            for (before, flag) in flags.iter().zip(&flags[1..]) {
                let is_shared = flag.name.strip_prefix("experimental-") == Some(before.name);
                assert_eq!(flag.meaning == before.meaning, is_shared, "{}", flag.name);
                assert!(flag.meaning.ends_with('.'), "{}", flag.name);
            }
        }
    }
}

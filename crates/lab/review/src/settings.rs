//! Finds the lines that set etcd's flags, and gives each line its meaning.

use std::sync::LazyLock;

use flag_table::{Flag, Program};
use primitives::{fill, texts};
use proto::Profile;

use crate::source::{Source, is_comment, pattern};
use crate::{Level, Review};

static FLAGS: LazyLock<Vec<Flag<'static>>> =
    LazyLock::new(|| flag_table::parse(flag_table::TEXT, Program::Etcd));

/// The keys of units and pods that matter for etcd.
const OTHER_KEYS: [(&str, &str); 12] = [
    ("Type=notify", texts("systemd waits until etcd is ready, which needs a quorum")),
    (
        "User=",
        texts(
            "The user that etcd runs as, who must own the data directory and be able to read the keys",
        ),
    ),
    ("EnvironmentFile=", texts("A file of variables. With `-` before its path, it may be missing")),
    ("ExecStart=", texts("The command that systemd runs, without a shell")),
    ("Restart=", texts("When systemd starts etcd again after it has ended")),
    ("RestartSec=", texts("The pause before such a restart")),
    ("LimitNOFILE=", texts("The limit on open files, of which each connection takes one")),
    ("WantedBy=", texts("Once the unit is enabled, it starts at boot with this target")),
    ("hostNetwork:", texts("The pod uses the node's own addresses and ports")),
    ("image:", texts("The image, whose tag decides the release of etcd")),
    ("mountPath:", texts("Where the container sees this volume")),
    ("hostPath:", texts("A directory of the node, which outlasts the container")),
];

/// A place that looks as if it sets a flag of etcd.
pub(crate) struct Setting {
    /// From 1.
    pub(crate) line: usize,
    /// The flag's name, which etcd may not have.
    pub(crate) name: String,
    /// The flag, the variable or the key, as it is written.
    pub(crate) written: String,
    pub(crate) way: Way,
    pub(crate) is_empty: bool,
}

impl Setting {
    /// A name without a hyphen is also an ordinary word.
    pub(crate) fn is_named_in(&self, text: &str) -> bool {
        let forms = [self.written.clone(), format!("--{}", self.name), self.name.clone()];
        !self.name.is_empty()
            && forms.iter().any(|it| it.contains(['-', '_']) && causes::mentions(text, it))
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Way {
    Flag,
    Variable,
    Key,
}

pub(crate) fn flag(name: &str) -> Option<&'static Flag<'static>> {
    FLAGS.iter().find(|it| it.name == name)
}

pub(crate) fn flag_of_key(key: &str) -> Option<&'static Flag<'static>> {
    FLAGS.iter().find(|it| it.config_key() == Some(key))
}

/// Unknown keys count only if `is_config`, because a pod and a script have keys of their own.
pub(crate) fn find(lines: &[String], is_config: bool) -> Vec<Setting> {
    let flags = pattern(r#"(?:^|[\s"'\[,=])(--?([a-z][a-z0-9-]+))(=["']*(?:\s|$))?"#);
    let variables = pattern(r#"(?:^|[\s"'=])(ETCD_([A-Z0-9_]+))(?:\s*=(["']*(?:\s|$))?|["']?$)"#);
    let keys = pattern(r#"^(\s*)([\w-]+):(["'\[\]\s]*(?:#.*)?$)?"#);
    let has_keys = is_config || !lines.iter().any(|it| it.starts_with("kind:"));

    let mut found = Vec::new();
    let mut block = String::new();
    for (line, text) in (1..).zip(lines).filter(|it| !is_comment(it.1)) {
        let mut add = |way, name: &str, written: &str, is_empty| {
            found.push(Setting { line, name: name.into(), written: written.into(), way, is_empty });
        };
        for it in
            flags.captures_iter(text).filter(|it| it[1].starts_with("--") || flag(&it[2]).is_some())
        {
            add(Way::Flag, &it[2], &it[1], it.get(3).is_some());
        }
        for it in variables.captures_iter(text) {
            add(
                Way::Variable,
                &it[2].to_ascii_lowercase().replace('_', "-"),
                &it[1],
                it.get(3).is_some(),
            );
        }

        let Some(it) = keys.captures(text).filter(|_| has_keys) else { continue };
        let is_empty = it.get(3).is_some();
        let key = if it[1].is_empty() { it[2].to_string() } else { format!("{block}.{}", &it[2]) };
        if it[1].is_empty() {
            block.clone_from(&key);
        }
        match flag_of_key(&key.to_ascii_lowercase()) {
            Some(flag) => add(Way::Key, flag.name, &it[2], is_empty),
            None if is_config && !is_empty => add(Way::Key, "", &it[2], false),
            None => {}
        }
    }
    found
}

pub(crate) fn describe(source: &Source, review: &mut Review) {
    for setting in &source.settings {
        let Some(flag) = flag(&setting.name) else { continue };
        review.remark(setting.line, Some(flag.name), Level::Note, vec![fill(flag.meaning, &[])]);
    }

    for (line, text) in (1..).zip(&source.lines).filter(|_| source.form().is_ok()) {
        let text = text.trim_start_matches([' ', '\t', '-']);
        for (_, meaning) in OTHER_KEYS.iter().filter(|it| text.starts_with(it.0)) {
            review.remark(line, None, Level::Note, vec![fill(meaning, &[])]);
        }
    }
}

/// The newest release that has all flags of the text, or else the newest of all.
pub(crate) fn choose_release(source: &Source, review: &mut Review) -> Profile {
    let given = source.settings.iter().filter(|it| it.way == Way::Flag && !source.has_pod());
    let given = Vec::from_iter(given.filter_map(|it| Some((it.line, flag(&it.name)?))));
    let has = |profile: Profile, flag: &Flag<'_>| {
        flag.releases().iter().any(|it| it == profile.minor_version())
    };
    let fitting =
        Profile::ALL.into_iter().rfind(|profile| given.iter().all(|it| has(*profile, it.1)));
    let Some(profile) = fitting else { return Profile::NEWEST };

    for (line, flag) in given.iter().filter(|it| !has(Profile::NEWEST, it.1)) {
        let text = fill(
            "etcd has this flag only up to {0}, and later releases refuse to start with it. The lab used {1}",
            &[&flag.releases().pop().unwrap_or_default(), &profile.minor_version()],
        );
        review.remark(*line, Some(flag.name), Level::Warning, vec![text]);
    }
    profile
}

//! Explains encryption at rest: why the API server cannot read a value, or why etcd has it in plain
//! text. It reads the providers of the whole configuration, and not those of each resource.

use super::files::{Line, lines_only_in, numbered_lines};
use super::routes::{self, KUBECTL_FLAGS};
use super::{API_SERVER, Finding, Machines, Program};
use crate::{Cause, LineNote, LinkState, Values, code, fill, say, texts};

const FLAG: &str = "encryption-provider-config";
const PROVIDERS: [&str; 4] = ["identity", "aescbc", "aesgcm", "secretbox"];

/// The configuration that an API server has read.
struct Config<'m> {
    server: Program<'m>,
    path: String,
    text: &'m str,
}

impl<'m> Config<'m> {
    fn of(server: Program<'m>) -> Option<Config<'m>> {
        let path = server.host_path(Some(server.value(FLAG)).filter(|it| !it.is_empty())?);
        Some(Config { server, text: server.machine.text_at(&path, server.run.began_us), path })
    }

    /// The lines that begin the providers, each with its name.
    fn providers(&self) -> impl Iterator<Item = (Line<'m>, &'m str)> {
        numbered_lines(self.text).filter_map(|line| {
            let name = line.text.trim_start_matches([' ', '-']).split(':').next()?;
            PROVIDERS.contains(&name).then_some((line, name))
        })
    }

    fn finding(&self, text: crate::Sentence) -> Finding {
        let machine = self.server.machine;
        let command = format!("cat {}", super::repair::quote(&self.path));
        let mut finding = Finding::new(&self.path, LinkState::Misconfigured, text)
            .with_check(&command, texts("`{0}` shows the providers and their keys"));
        self.providers()
            .for_each(|(line, _)| finding.show(machine, &self.path, line, LineNote::Related));
        finding
    }

    fn blame(&self, mut finding: Finding) -> Finding {
        let Program { machine, run, .. } = self.server;
        let edit = machine.last_edit(&self.path, run.began_us, &|file| Some(file.text.clone()));
        edit.inspect(|it| it.blame(&mut finding));
        let changed = edit.and_then(|it| Some(lines_only_in(&it.after.text, &it.before?.text)));
        for line in changed.into_iter().flatten().take(4) {
            finding.show(machine, &self.path, line, LineNote::Changed);
        }
        finding
    }
}

/// kubectl has reported a value that the API server cannot decrypt.
pub(crate) fn explain_unreadable(kubectl: Program<'_>) -> Option<Finding> {
    let error = &kubectl.run.error;
    Cause::Undecryptable.is_in(error).then_some(())?;
    let server = routes::reached_server(kubectl, &KUBECTL_FLAGS)?;
    let Some(config) = Config::of(server) else {
        let text = fill(
            "etcd has this value encrypted, but {0} has no `--encryption-provider-config` with its key",
            &[&server.label()],
        );
        let mut finding = Finding::new(&server.label(), LinkState::Misconfigured, text);
        server.blame_setting(&mut finding, FLAG);
        finding.notes.push(say(
            "To end encryption, keep the flag, put `identity` first, and write all values again",
        ));
        return Some(server.with_flags_check(finding.with_error(error)));
    };

    let was_plain = |it: Program<'_>| {
        Config::of(it)
            .is_none_or(|it| it.providers().next().is_some_and(|(_, name)| name == "identity"))
    };
    let has_identity = config.providers().any(|(_, name)| name == "identity");
    let values: Values<'_> = &[&code(&config.path)];
    let text = if !has_identity && server.earlier().all(was_plain) {
        fill(
            "The value was stored before encryption was configured, and `{0}` has no provider that reads plain values. Add `identity: {}` as the last one, and restart the API server",
            values,
        )
    } else if Cause::MissingProvider.is_in(error) {
        fill(
            "`{0}` lacks the provider or the key with which the value was written. An old key must stay in the list until all values have been written again",
            values,
        )
    } else {
        fill(
            "`{0}` has a key with the name under which the value was written, but with another secret. Only the old secret can decrypt it",
            values,
        )
    };
    Some(config.blame(config.finding(text)).with_error(error))
}

/// An encrypted value begins with `k8s:enc:PROVIDER:v1:KEY:`.
fn describe_key(config: &Config<'_>, value: &[u8]) -> Option<Finding> {
    let mut fields = value.split(|it| *it == b':').skip(4);
    let name = fields.next().filter(|_| fields.next().is_some())?;
    let first = config.text.split("name:").nth(1)?.split([',', '\n', '}']).next()?;
    let first = first.trim().trim_matches(['"', '\'']);
    let values: Values<'_> = &[&crate::quote(name), &code(first)];
    Some(config.finding(if name == first.as_bytes() {
        fill("The value is encrypted with the key `{0}`, so only the API server can read it", &values[..1])
    } else {
        fill(
            "The value was last written with the key `{0}`, and gets `{1}` only at its next write. `kubectl get secrets -A -o json | kubectl replace -f -` writes those of all namespaces again",
            values,
        )
    }))
}

/// How the Secret under a key is encrypted, or why it is not.
pub(crate) fn describe_stored_secret(all: &Machines<'_>, key: &[u8]) -> Option<Finding> {
    let last = why::keys::history(all.facts, key, u64::MAX).pop();
    let is_encrypted = last.is_some_and(|it| it.change.value.starts_with(b"k8s:enc:"));
    key.starts_with(b"/registry/secrets/").then_some(())?;
    let server = all.iter().filter_map(|it| it.service(API_SERVER)).find(|it| it.is_running())?;

    if let Some(why::keys::KeyVersion { change, .. }) = last.filter(|_| is_encrypted) {
        return describe_key(&Config::of(server)?, &change.value);
    }
    let Some(config) = Config::of(server) else {
        let text = fill(
            "{0} runs without `--encryption-provider-config`, so it stores Secrets unencrypted",
            &[&server.label()],
        );
        return Some(Finding::new(&server.label(), LinkState::Works, text));
    };
    let values: Values<'_> = &[&code(&config.path)];
    let text = if config.providers().next()?.1 == "identity" {
        fill(
            "The first provider in `{0}` does all the writing, and that is `identity`, which does not encrypt. Put it last",
            values,
        )
    } else if !config.text.contains("secrets") && !config.text.contains('*') {
        fill("`{0}` does not list the resource `secrets`, so they are stored unencrypted", values)
    } else if last.is_none_or(|it| it.fact.state.time_us < server.run.began_us) {
        let text = fill(
            "A Secret is encrypted only when it is written, so one that is older than the present `{0}` stays as it was. `kubectl get secrets -A -o json | kubectl replace -f -` writes all again",
            values,
        );
        return Some(config.finding(text));
    } else {
        return None;
    };
    Some(config.blame(config.finding(text)))
}

/// The API server has refused its encryption configuration.
pub(super) fn explain_invalid(server: Program<'_>) -> Option<Finding> {
    let error = &server.run.error;
    let config = Config::of(server)
        .filter(|it| !it.text.is_empty() && Cause::BadEncryptionConfig.is_in(error))?;
    let mut finding = config.finding(fill(
        "{0} rejects `{1}`: `{2}`",
        &[&server.label(), &code(&config.path), &code(error)],
    ));
    for line in numbered_lines(config.text)
        .filter(|it| it.text.contains("secret:") && Cause::BadSecret.is_in(error))
    {
        finding.show(server.machine, &config.path, line, LineNote::Wrong);
        finding.notes.extend(
            line.text
                .contains('$')
                .then(|| say("The file has the name of a shell variable in place of its value")),
        );
        finding.notes.push(say("`head -c 32 /dev/urandom | base64` makes a valid secret"));
    }
    if Cause::BadStructure.is_in(error) {
        numbered_lines(config.text)
            .take(16)
            .for_each(|it| finding.show(server.machine, &config.path, it, LineNote::Related));
        finding.notes.push(say("Check its names and its indentation: `providers:` lines up with the inner `resources:`, `keys:` is indented further than its provider's name, and `secret:` lines up with `name:`"));
    }
    Some(config.blame(finding))
}

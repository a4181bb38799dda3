//! Tries the two puts, and puts **Why?**'s answers and the dangers on the user's lines.

use causes::mentions;
use etcdmain::EtcdFlags;
use primitives::{Sentence, fill};
use why_data::inspection::Execution;
use why_data::markup::code;
use why_data::survey::{Audience, PortState};
use why_data::{Explanation, LineNote, Question};

use crate::bench::Bench;
use crate::install::{Installation, not_in_lab};
use crate::network::{Network, Url};
use crate::settings::{self, Setting, Way};
use crate::source::Source;
use crate::supplies::{client_flags, value_of};
use crate::{Level, Obstacle, Outcome, Review};

/// The time for a start, besides that for elections.
const READY_S_MAX: u64 = 15;

pub(crate) struct Trial<'a> {
    pub(crate) source: &'a Source,
    pub(crate) installation: &'a Installation,
    pub(crate) network: &'a Network,
    /// `None` if etcd rejects its settings, or never gets them.
    pub(crate) flags: Option<&'a EtcdFlags>,
}

impl Trial<'_> {
    pub(crate) async fn run(
        &self,
        bench: &mut Bench,
        review: &mut Review,
    ) -> Result<Outcome, Obstacle> {
        let server = self.wait_until_ready(bench).await;
        let starts = server.as_ref().is_some_and(is_serving);
        let local = self.put(bench, &self.network.own.name, "127.0.0.1").await;
        if let Some((flags, server)) = self.flags.zip(server.as_ref()) {
            self.warn_of_unused_settings(flags, server, review);
        }

        let Some(flags) = self.flags.filter(|_| starts) else {
            let unknown = || {
                self.source.obstacle(fill(
                    "etcd did not start in the lab, and the lab cannot tell why",
                    &[],
                ))
            };
            if let Some(line) = self.source.skipped_edit {
                return Err(Obstacle(
                    line,
                    fill(
                        "etcd did not start, but this command, which the lab does not run, may change its files",
                        &[],
                    ),
                ));
            }
            let explanation = local.err().filter(|it| it.is_known).ok_or_else(unknown)?;
            self.blame(&explanation, Level::Fault, &[], review);
            return Ok(Outcome::default());
        };

        // A failure is a fault only if the member claims to be reachable in that way.
        let remote =
            self.put(bench, &self.network.client.name, &self.network.own.address.to_string()).await;
        let advertised = Url::parse_all(&flags.advertise_client_urls);
        for (result, is_promised) in [
            (&local, advertised.iter().any(Url::is_loopback)),
            (&remote, advertised.iter().any(|it| !it.is_loopback())),
        ] {
            let (level, flags): (_, &[_]) = if is_promised {
                (Level::Fault, &["listen-client-urls", "advertise-client-urls"])
            } else {
                (Level::Warning, &["listen-client-urls"])
            };
            if let Err(explanation) = result {
                self.blame(explanation, level, flags, review);
            }
        }
        self.warn_of_dangers(flags, bench, review).await;
        Ok(Outcome { starts, local_put: local.is_ok(), remote_put: remote.is_ok() })
    }

    async fn wait_until_ready(&self, bench: &mut Bench) -> Option<Execution> {
        let elections_s =
            self.flags.map_or(0, |it| READY_S_MAX + 4 * it.election_timeout_ms / 1000);
        for _ in 0..elections_s {
            if bench.server().await.is_none_or(|it| it.served_as.is_some() || it.ended_us.is_some())
            {
                break;
            }
            bench.wait(1).await;
        }
        // Some errors end a member only after it has been ready.
        bench.wait(2).await;
        bench.server().await
    }

    /// Dials `host` with the scheme and the port that etcd has for it.
    async fn put(
        &self,
        bench: &mut Bench,
        machine: &str,
        host: &str,
    ) -> Result<(), Box<Explanation>> {
        let [listened, advertised] = self.flags.map_or_else(Default::default, |it| {
            [&it.listen_client_urls, &it.advertise_client_urls].map(|urls| Url::parse_all(urls))
        });
        let is_local = machine == self.network.own.name;
        let is_for_it = |it: &&Url| it.is_wildcard() || it.is_loopback() == is_local;
        let promised = advertised.iter().find(|it| !is_local && it.is_public());
        let url = promised.or(listened.iter().find(is_for_it)).or(listened.first());
        let url = Url {
            host: host.into(),
            ..url.cloned().unwrap_or(Url { is_secure: false, host: String::new(), port: 2379 })
        };

        let tls = self.flags.filter(|_| url.is_secure).map(|it| format!(" {}", client_flags(it)));
        let command = format!(
            "ETCDCTL_API=3 etcdctl --endpoints={url}{} put greeting hello",
            tls.unwrap_or_default()
        );
        match bench.run_on(machine, &command).await {
            Ok(_) => Ok(()),
            Err(_) => {
                Err(Box::new(diagnosis::explain(&bench.facts().await, &Question::LastCommand)))
            }
        }
    }

    /// Puts an answer on the lines that it shows, or else on those whose flags it names.
    fn blame(
        &self,
        explanation: &Explanation,
        level: Level,
        likely_flags: &[&str],
        review: &mut Review,
    ) {
        let source = self.source;
        let sentences = Vec::from_iter(explanation.summary.iter().map(|it| self.renumber(it)));
        let said = explanation.summary_text(ToString::to_string);
        let named = Vec::from_iter(
            source.settings.iter().filter(|it| it.is_named_in(&said)).map(|it| it.line),
        );

        let mut shown = Vec::new();
        for excerpt in &explanation.excerpts() {
            for line in &excerpt.lines {
                let numbers = match self.installation.verbatim {
                    Some((path, added)) if path == excerpt.path => {
                        vec![line.number.saturating_sub(added)]
                    }
                    // The other members' files have the same flags.
                    _ => self.lines_like(&line.text, &named),
                };
                shown.extend(numbers.into_iter().map(|it| (it, line.note)));
            }
        }
        shown.retain(|it| (1..=source.lines.len()).contains(&it.0));
        let marked =
            Vec::from_iter(shown.iter().filter(|it| it.1 != LineNote::Related).map(|it| it.0));
        let likely = Vec::from_iter(likely_flags.iter().filter_map(|it| source.line_of(it)));
        let named = named
            .into_iter()
            .filter(|it| marked.is_empty() || shown.iter().any(|own| own.0 == *it));
        let mut lines = [named.collect(), marked, likely].concat();
        if lines.is_empty() {
            lines = shown.iter().map(|it| it.0).collect();
        }
        if lines.is_empty() {
            lines.push(source.main_line());
        }

        // A flag that is set in two ways is at fault in both places.
        let names = Vec::from_iter(
            source.settings.iter().filter(|it| lines.contains(&it.line)).map(|it| &it.name),
        );
        let twins = source
            .settings
            .iter()
            .filter(|it| names.contains(&&it.name) && shown.iter().any(|own| own.0 == it.line));
        lines.extend(twins.map(|it| it.line));

        for line in lines {
            let flags = Vec::from_iter(
                source.settings.iter().filter(|it| it.line == line && !it.name.is_empty()),
            );
            let only = flags.first().filter(|_| flags.len() == 1);
            let flag = flags.iter().find(|it| it.is_named_in(&said)).or(only);
            review.remark(line, flag.map(|it| it.name.as_str()), level, sentences.clone());
        }
    }

    /// Gives a sentence about a line of the installed file the number that it has in the user's text.
    fn renumber(&self, sentence: &Sentence) -> Sentence {
        let added = self.installation.verbatim.map_or(0, |it| it.1);
        let mut sentence = sentence.clone();
        for (at, value) in sentence.values.iter_mut().enumerate() {
            if let Ok(number) = value.parse::<usize>()
                && sentence.template.contains(&format!("ine {{{at}}}"))
            {
                *value = number.saturating_sub(added).to_string();
            }
        }
        sentence
    }

    /// The user's lines from which the shell has made a line of a file. It may have joined many.
    fn lines_like(&self, text: &str, named: &[usize]) -> Vec<usize> {
        let has = |it: &&Setting| {
            mentions(text, &it.written) || mentions(text, &format!("--{}", it.name))
        };
        let settings = self.source.settings.iter().filter(has);
        let lines = Vec::from_iter(settings.map(|it| it.line));
        let is_joined = lines.first() != lines.last();
        lines.into_iter().filter(|it| !is_joined || named.contains(it)).collect()
    }

    fn warn(&self, flag: &str, text: Sentence, review: &mut Review) {
        let line = self.source.line_of(flag).unwrap_or(self.source.main_line());
        review.remark(line, Some(flag), Level::Warning, vec![text]);
    }

    /// Names the settings that etcd or the lab does without.
    fn warn_of_unused_settings(&self, flags: &EtcdFlags, server: &Execution, review: &mut Review) {
        for feature in flags.unsupported().unwrap_or_default() {
            let name = feature.strip_prefix("--").unwrap_or("listen-client-urls");
            self.warn(name, not_in_lab(feature), review);
        }

        for setting in
            self.source.settings.iter().filter(|it| !it.is_empty && it.name != "config-file")
        {
            let is_known = settings::flag(&setting.name).is_some();
            let is_ignored = match setting.way {
                _ if is_known => value_of(flags, &setting.name).is_none(),
                Way::Flag => false,
                Way::Variable => server.has_variable(&setting.written),
                Way::Key => true,
            };
            if is_ignored {
                let text = fill(
                    "etcd does not use `{0}` as it is written here",
                    &[&code(&setting.written)],
                );
                review.remark(
                    setting.line,
                    is_known.then_some(&setting.name),
                    Level::Warning,
                    vec![text],
                );
            }
        }
    }

    async fn warn_of_dangers(&self, flags: &EtcdFlags, bench: &Bench, review: &mut Review) {
        if self.network.peers.len() == 1 {
            let text = fill(
                "Two members survive no failure, because their quorum is both. Use one or three",
                &[],
            );
            self.warn("initial-cluster", text, review);
        }

        if flags.force_new_cluster {
            let text = fill(
                "At every start, this drops all other members. Remove it after the recovery",
                &[],
            );
            self.warn("force-new-cluster", text, review);
        }

        let facts = bench.facts().await;
        let own = &self.network.own;
        let stores =
            diagnosis::survey_stores(&facts).into_iter().filter(|it| it.machine == own.name);
        if stores.filter_map(|it| it.user).any(|it| it.is_unmounted) {
            let text = fill(
                "No volume is mounted at `{0}`, so etcd starts empty and loses its data with its container",
                &[&code(&flags.data_dir)],
            );
            self.warn("data-dir", text, review);
        }

        let hosts = diagnosis::survey_connections(&facts, None).hosts.into_iter();
        for port in hosts.filter(|it| it.name == own.name).flat_map(|it| it.ports) {
            let (flag, urls, text) = match port.audience {
                Audience::Clients => (
                    "listen-client-urls",
                    &flags.listen_client_urls,
                    fill(
                        "{0} has no TLS, so anyone who can reach it can read and change all keys, unless authentication is enabled",
                        &[&port.url],
                    ),
                ),
                Audience::Peers => (
                    "listen-peer-urls",
                    &flags.listen_peer_urls,
                    fill(
                        "{0} has no TLS, so anyone who can reach it can pose as a member",
                        &[&port.url],
                    ),
                ),
                Audience::Metrics | Audience::Kubernetes => continue,
            };
            if port.state == PortState::Listening
                && !port.is_secure
                && !port.is_loopback
                && urls.contains(&port.url)
            {
                self.warn(flag, text, review);
            }
        }

        let addresses =
            Url::parse_all(&flags.advertise_client_urls).into_iter().filter(Url::is_public);
        for url in addresses
            .filter(|it| it.host.parse().is_ok_and(|it: core::net::Ipv4Addr| it != own.address))
        {
            let text = fill(
                "etcd advertises {0}, but the machine's address is {1}. That works only if something forwards the port",
                &[&url, &own.address],
            );
            self.warn("advertise-client-urls", text, review);
        }
    }
}

fn is_serving(server: &Execution) -> bool {
    server.served_as.is_some() && server.ended_us.is_none()
}

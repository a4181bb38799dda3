//! Explains what a client finds at the end of its route: no listener, the wrong one, or one whose TLS
//! does not fit. Either side can be the one that is wrong, so most of this decides which to blame.

use timeline::facts::Port;

use super::program::flag;
use super::routes::{
    API_SERVER_PORT, CLIENT_PORT, CLIENT_URLS, ClientFlags, Listener, METRICS_URLS, PEER_URLS,
    Target, Url, explain_missing_user, listeners, urls,
};
use super::tls::{self, End};
use super::{API_SERVER, ETCD, Finding, Fix, Program, peers, pending, starts};
use crate::{LinkState, Probe, Sentence, Values, code, fill};

/// One of a client's URLs. `text` is that URL as it was given.
pub(super) struct Route<'m, 'r> {
    pub(super) client: Program<'m>,
    pub(super) flags: &'r ClientFlags,
    pub(super) text: &'r str,
    pub(super) url: Url<'r>,
}

impl<'m> Route<'m, '_> {
    fn server_name(&self) -> &'static str {
        match self.flags.server {
            "" if self.url.port == API_SERVER_PORT => API_SERVER,
            "" => ETCD,
            name => name,
        }
    }

    fn client_listeners(server: Program<'m>) -> impl Iterator<Item = Listener<'m>> {
        listeners(server).into_iter().filter(|it| ![PEER_URLS, METRICS_URLS].contains(&it.setting))
    }

    /// The client's URL is wrong. `server` is the one that it probably meant.
    pub(super) fn wrong_url(&self, text: Sentence, server: Option<Program<'m>>) -> Finding {
        let client = self.client;
        let mut finding = Finding::new(&self.url.authority(), LinkState::Unreachable, text);
        client.blame_setting(&mut finding, self.flags.urls);

        // The nearest URL that does work is probably the one that was meant.
        let servers =
            client.machine.all.runs().filter(|it| it.is_running() && it.name == self.server_name());
        let servers = servers.filter(|it| server.is_none_or(|server| server.run == it.run));
        let is_local = self.url.target(client.machine).is_some_and(|it| it.is_loopback);
        let urls = servers
            .flat_map(Self::client_listeners)
            .filter_map(|it| Some((it.url_from(client.machine, is_local)?, it)));
        let others = Vec::from_iter(urls.filter(|(it, _)| {
            !client.value(self.flags.urls).contains(it.rsplit('/').next().unwrap_or(it))
                || server.is_some()
        }));
        if let Some((right, listener)) =
            others.iter().min_by_key(|it| strsim::levenshtein(&it.0, self.text))
        {
            finding.notes.push(fill("{0} serves clients at {1}", &[&self.server_name(), right]));
            finding.fix = self.replace_url(right);
            if let Some(url) = Url::parse(right).filter(|it| it.is_secure == Some(true)) {
                self.add_handshake(&mut finding, listener.program, url.host);
            }
        }
        finding.with_probe(Probe::SOCKETS)
    }

    /// The port that a repair leads to may ask for certificates that the client lacks.
    fn add_handshake(&self, finding: &mut Finding, server: Program<'m>, host: &str) {
        let other = End { program: server, flags: tls::server_flags(server, false) };
        for next in tls::explain_handshake(self.client_end(), other, host, &|_| None) {
            finding.notes.push(next.text);
            finding.also_needs(next.fix);
        }
    }

    fn replace_url(&self, right: &str) -> Option<Fix> {
        let ClientFlags { urls: name, .. } = *self.flags;
        let client = self.client;
        match client.name {
            "curl" => client.correct_part(self.text, right).or_else(|| {
                client.correct_part(&format!("{}:{}", self.url.host, self.url.port), right)
            }),
            "kubectl" if !client.run.args.iter().any(|it| it.contains(self.text)) => {
                let script = format!("s|server: {}|server: {right}|", self.text);
                Some(client.machine.sed(&client.host_path(client.value("kubeconfig")), &script))
            }
            _ => {
                // Each URL has its own repair, and they must agree. The others have the same slip.
                let new = Url::parse(right).filter(|it| it.host == self.url.host);
                let has_slip =
                    |it: &Url<'_>| (it.is_secure, it.port) == (self.url.is_secure, self.url.port);
                let correct = |text: &str| match (new, Url::parse(text).filter(has_slip)) {
                    (Some(new), Some(own)) => Url { host: own.host, ..new }.text(),
                    (None, _) if text == self.text => right.into(),
                    _ => text.into(),
                };
                let all = Vec::from_iter(urls(client, self.flags).into_iter().map(correct));
                client.set(name, &all.join(","))
            }
        }
    }

    pub(super) fn explain_no_listener(&self, target: Target<'m>) -> Vec<Finding> {
        let machine = target.machine;

        // curl may mean any program, and only the listeners of these servers are known.
        let is_known = |it: Program<'_>| listeners(it).iter().any(|it| it.url.port == target.port);
        let is_usual = [CLIENT_PORT, Port(2380), Port(2381), Port(4001), API_SERVER_PORT]
            .contains(&target.port);
        if self.flags.server.is_empty() && !is_usual && !machine.runs().any(is_known) {
            return Vec::new();
        }

        // Of several members on one machine, the client means the one with its port.
        let is_meant = |it: &Program<'_>| {
            it.name == self.server_name()
                && it.is_running()
                && it.run.served_as.is_some()
                && is_known(*it)
        };
        match machine.runs().find(is_meant).or_else(|| machine.service(self.server_name())) {
            Some(server) if server.is_running() => self.explain_other_address(server, target),
            Some(server) => self.explain_stopped(server, target),
            // The members that the lab runs itself have no process, and the world's faults tell of them.
            None if self.server_name() == ETCD
                && machine.all.facts.members.iter().any(|it| it.machine == machine.index) =>
            {
                Vec::new()
            }
            None => {
                let text = fill(
                    "Nothing listens at {0}, because no {1} runs on {2}",
                    &[&self.url.authority(), &self.server_name(), &machine.name()],
                );
                vec![self.wrong_url(text, None)]
            }
        }
    }

    fn explain_stopped(&self, server: Program<'m>, target: Target<'m>) -> Vec<Finding> {
        let runs = || server.machine.runs().filter(|it| it.name == server.name);
        let own = runs().rfind(|it| listened_at(*it, target) && it.is_typed()).unwrap_or(server);
        let mut findings = peers::explain_down_with_peers(own);

        if let Some(first) = findings.first_mut() {
            self.note_other_servers(first, server);
        }

        // Starting it would not help a client that has the wrong port too.
        let usual_port = if server.name == ETCD { CLIENT_PORT } else { API_SERVER_PORT };
        if self.url.port != usual_port
            && !runs().any(|it| listened_at(it, target))
            && runs().any(|it| it.run.invocation.is_some())
        {
            let text = fill(
                "{0} does not listen at {1} either when it runs",
                &[&server.label(), &self.url.authority()],
            );
            let right = Url { port: usual_port, ..self.url }.text();
            findings.push(self.wrong_url(text, None).with_fix(self.replace_url(&right)));
        }
        findings
    }

    /// A client with a single URL fails with that server, although the cluster survives.
    fn note_other_servers(&self, finding: &mut Finding, stopped: Program<'m>) {
        let all = stopped.machine.all;

        let works = |it: &Program<'_>| match it.run.served_as.filter(|_| it.is_running()) {
            None => false,
            Some(own) if it.name == ETCD => {
                it.has_leader() && stopped.cluster_id() == Some(own.cluster_id)
            }
            Some(_) => all.runs().any(|it| it.is_running() && it.has_leader()),
        };
        let others = all.iter().filter_map(|it| it.service(stopped.name)).filter(works);
        let names = Vec::from_iter(others.map(|it| it.machine.name())).join(", ");

        if !names.is_empty()
            && self.client.is_typed()
            && urls(self.client, self.flags) == [self.text]
            && self.client.value("cluster") != "true"
        {
            finding.notes.push(fill(
                "{0} still runs on {1}, but the client knows only {2}",
                &[&stopped.name, &names, &self.url.authority()],
            ));
            self.client.show_setting(finding, self.flags.urls);
        }
    }

    /// The server runs, but listens elsewhere.
    fn explain_other_address(&self, server: Program<'m>, target: Target<'m>) -> Vec<Finding> {
        let address = self.url.authority();
        let is_metrics =
            |it: &Listener<'_>| it.setting == METRICS_URLS && it.url.port == target.port;
        if self.client.name == "curl" && listeners(server).iter().any(is_metrics) {
            let text = fill(
                "Nothing listens at {0}: {1} serves its metrics only at {2}, from `--listen-metrics-urls`",
                &[&address, &server.label(), &code(server.value(METRICS_URLS))],
            );
            let mut finding = Finding::new(&address, LinkState::Unreachable, text);
            server.blame_setting(&mut finding, METRICS_URLS);
            return vec![finding];
        }

        let own = Vec::from_iter(Self::client_listeners(server));
        let list = code(&Vec::from_iter(own.iter().map(|it| it.url.text())).join(","));
        let text = fill(
            "Nothing listens at {0}: {1} listens for clients only at {2}",
            &[&address, &server.label(), &list],
        );
        let mut finding = Finding::new(&address, LinkState::Unreachable, text.clone());

        // The user's files may have the right address, which the server has not read.
        let mut pending = pending::explain_pending(server);
        pending.retain(|it| it.concerns(&["listen"]));
        if !pending.is_empty() {
            pending.insert(0, finding.with_fix(Some(Fix::default())));
            return pending;
        }

        // A client without certificates cannot use the old address once the server requires TLS.
        let is_secure = own.iter().all(|it| it.url.is_secure == Some(true));
        let can_connect = !is_secure || self.client_end().has_files();
        let mut advertised = server.values("advertise-client-urls").filter_map(Url::parse);
        let is_advertised = advertised.any(|it| target.is_heard_by(server.machine, &it));
        let is_remote = !target.is_loopback && own.iter().any(|it| it.url.port == target.port);
        let setting = own.first().map_or(CLIENT_URLS, |it| it.setting);
        let setting = if server.has_changed("bind-address") { "bind-address" } else { setting };

        // The server is wrong if it used to listen there or is meant to. Otherwise the client is.
        let good = server.earlier().find(|it| can_connect && listened_at(*it, target));
        if let Some(good) = good.filter(|_| server.setting_edit(setting).is_some()) {
            server.blame_setting(&mut finding, setting);
            finding.fix = server.set(setting, good.value(setting));
        } else if server.name == ETCD && (is_advertised && can_connect || is_remote) {
            self.add_listener(&mut finding, server, target);
        } else {
            finding = self.wrong_url(text, Some(server));
            server.show_setting(&mut finding, setting);
        }
        vec![finding.with_probe(Probe::SOCKETS)]
    }

    /// Blames etcd's `--listen-client-urls` for lacking the client's address, and adds that.
    fn add_listener(&self, finding: &mut Finding, server: Program<'m>, target: Target<'m>) {
        server.blame_setting(finding, CLIENT_URLS);
        finding.notes.push(if server.is_given(CLIENT_URLS) {
            fill("That is the value of `{0}`", &[&flag(CLIENT_URLS)])
        } else {
            fill("That is the default of `{0}`", &[&flag(CLIENT_URLS)])
        });

        let advertised = server.value("advertise-client-urls");
        let host = target.address();
        let added = Url { host, port: target.port, is_secure: Some(advertised.contains("https")) };
        finding.fix =
            server.set(CLIENT_URLS, &format!("{},{}", server.value(CLIENT_URLS), added.text()));

        // etcd refuses `--listen-client-urls` without `--advertise-client-urls`.
        if advertised.contains("localhost") && server.spot("advertise-client-urls").is_none() {
            finding.also_needs(server.set("advertise-client-urls", &added.text()));
        }
        if added.is_secure == Some(true) {
            self.add_handshake(finding, server, host);
        }
    }

    fn client_end(&self) -> End<'_> {
        End { program: self.client, flags: &self.flags.tls }
    }

    /// Something listens at the URL. Empty if the request works, as far as the lab can see.
    pub(super) fn explain_listener(&self, listener: Listener<'m>) -> Vec<Finding> {
        let server = listener.program;
        if let Some(finding) = self.explain_other_service(listener) {
            return vec![finding];
        }

        let mut findings = self.explain_tls(listener);
        if findings.is_empty() {
            return self.explain_beyond(listener);
        }

        // The user's files may have the right settings, which the server has not read.
        let mut pending = pending::explain_pending(server);
        pending.retain(|it| it.concerns(&["https", "cert", "ca-file", "ca_file"]));
        if !pending.is_empty() {
            findings.truncate(1);
            findings[0].fix = None;
        }
        [findings, pending].concat()
    }

    /// The listener is not one for this kind of client.
    fn explain_other_service(&self, listener: Listener<'m>) -> Option<Finding> {
        let server = listener.program;
        let values: Values<'_> = &[&self.url.authority(), &server.label()];
        let is_meant = server.name == self.flags.server;
        let text = match listener.setting {
            _ if self.flags.server.is_empty() => return None,
            PEER_URLS => {
                fill("{0} is the peer port of {1}, which is only for the other members", values)
            }
            METRICS_URLS => fill("{0} is the metrics port of {1}, which serves no keys", values),
            _ if is_meant => return None,
            _ => fill("{0} is the port of {1}, which is another server", values),
        };
        Some(self.wrong_url(text, is_meant.then_some(server)))
    }

    fn explain_tls(&self, listener: Listener<'m>) -> Vec<Finding> {
        let Route { client, url, .. } = *self;
        let server = listener.program;
        let is_secure = listener.url.is_secure == Some(true);
        let mut findings = Vec::new();

        if self.flags.uses_tls(client, url) != is_secure {
            let values: Values<'_> = &[&url.authority(), &server.label()];
            let text = if is_secure {
                fill("{1} requires TLS at {0}, but the client did not use it", values)
            } else {
                fill("The client used TLS, but {1} serves plain HTTP at {0}", values)
            };
            let mut finding = Finding::new(&url.authority(), LinkState::Rejected, text);
            if self.blame_server_scheme(&mut finding, listener) {
                return vec![finding];
            }
            self.blame_client_scheme(&mut finding, listener);
            findings.push(finding);
        }

        if is_secure {
            // A server reads its certificate again for each handshake.
            let flags = tls::server_flags(server, listener.setting == PEER_URLS);
            findings.extend(tls::explain_key_pair(server, flags));

            let rename = |host: &str| {
                let other = Url { host, ..url };
                let reached = other.target(client.machine)?.listener()?;
                let is_same =
                    reached.program.run == server.run && reached.setting == listener.setting;
                is_same.then(|| self.replace_url(&other.text()))?
            };
            let end = End { program: server, flags };
            findings.extend(tls::explain_handshake(self.client_end(), end, url.host, &rename));
        }
        findings
    }

    /// The server's scheme is the wrong one if only that has changed, or if it contradicts its own
    /// advertised URL. Returns whether it is.
    fn blame_server_scheme(&self, finding: &mut Finding, listener: Listener<'m>) -> bool {
        let Listener { program: server, setting, url } = listener;
        let is_client_unchanged =
            !self.client.is_typed() && !self.client.has_changed(self.flags.urls);
        let is_advertised = server.values("advertise-client-urls").any(|it| it == self.text);

        if server.has_changed(setting) && is_client_unchanged {
            finding.fix = server.revert(setting);
        } else if is_advertised && url.is_secure != Some(true) && server.file("cert-file").is_some()
        {
            let secure = Url { is_secure: Some(true), ..url };
            finding.fix =
                server.set(setting, &server.value(setting).replace(&url.text(), &secure.text()));
        } else {
            return false;
        }
        server.blame_setting(finding, setting);
        true
    }

    fn blame_client_scheme(&self, finding: &mut Finding, listener: Listener<'m>) {
        let Route { client, url, .. } = *self;
        if url.is_secure.is_some() {
            client.blame_setting(finding, self.flags.urls);
        }
        listener.program.show_setting(finding, listener.setting);

        // Without a scheme, the certificates from the handshake's repair are enough for etcdctl.
        let is_secure = listener.url.is_secure == Some(true);
        finding.fix = if url.is_secure.is_none()
            && is_secure
            && self.flags.infers_tls
            && client.name == "etcdctl"
        {
            Some(Fix::default())
        } else {
            self.replace_url(&Url { is_secure: Some(is_secure), ..url }.text())
        };
    }

    /// The connection works, so the next links are the API server's etcd, or the member's quorum.
    fn explain_beyond(&self, listener: Listener<'m>) -> Vec<Finding> {
        let server = listener.program;
        if server.name != API_SERVER {
            let Some(member) = server.member().filter(|_| listener.setting != METRICS_URLS) else {
                return Vec::new();
            };
            let mut findings = peers::explain_quorum(server.machine.all, member);
            findings.extend(explain_missing_user(self.client));
            return findings;
        }

        // Its last error is about the first fault of its own connection, and not about one behind that.
        let mut findings = starts::explain_lost_etcd(server);
        let is_own =
            |it: &&mut Finding| !it.has_link(&[LinkState::NoQuorum, LinkState::OtherCluster]);
        if let Some((first, failure)) =
            findings.first_mut().filter(is_own).zip(server.run.failure.as_ref())
            && first.error.is_empty()
        {
            first.error.clone_from(&failure.text);
        }
        findings.into_iter().map(|it| server.with_log_check(it)).collect()
    }
}

/// Whether a run of a server had a listener at `target`.
pub(super) fn listened_at(server: Program<'_>, target: Target<'_>) -> bool {
    listeners(server).iter().any(|it| target.is_heard_by(server.machine, &it.url))
}

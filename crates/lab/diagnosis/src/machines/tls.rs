//! Names the certificate, and the flag, that make a TLS handshake fail.
//!
//! It compares names, dates and key identifiers, and verifies no signature. So it can miss a fault,
//! but each one that it reports would fail Go's verification too.

use why_data::inspection::{Certificate, File};
use why_data::survey::{CertificateFault, Rejection, RouteEnd};

use super::files::{Version, file_name, parent};
use super::program::flag;
use super::repair::quote;
use super::{API_SERVER, Finding, Fix, Machine, Program};
use crate::{LinkState, Sentence, Values, code, fill, say, texts};

pub(super) const KUBEADM_PKI: &str = "/etc/kubernetes/pki/";
pub(super) const ADMIN_CONF: &str = "/etc/kubernetes/admin.conf";

/// The names of the settings of one end of a connection.
pub(super) struct Flags {
    pub(super) ca: &'static str,
    pub(super) cert: &'static str,
    /// Empty if the key is in the same file.
    pub(super) key: &'static str,
}

const CLIENT_LISTENER: Flags = Flags { ca: "trusted-ca-file", cert: "cert-file", key: "key-file" };
pub(super) const PEER: Flags =
    Flags { ca: "peer-trusted-ca-file", cert: "peer-cert-file", key: "peer-key-file" };
pub(super) const API_LISTENER: Flags =
    Flags { ca: "client-ca-file", cert: "tls-cert-file", key: "tls-private-key-file" };

pub(super) fn server_flags(server: Program<'_>, is_for_peers: bool) -> &'static Flags {
    match server.name {
        API_SERVER => &API_LISTENER,
        _ if is_for_peers => &PEER,
        _ => &CLIENT_LISTENER,
    }
}

#[derive(Clone, Copy)]
pub(super) struct End<'m> {
    pub(super) program: Program<'m>,
    pub(super) flags: &'m Flags,
}

pub(super) type FileTest<'t> = &'t dyn Fn(&File) -> bool;

pub(super) fn leaf(file: &File) -> Option<&Certificate> {
    file.certificates.iter().find(|it| !it.is_ca).or(file.certificates.first())
}

/// Whether a CA file has the issuer of a certificate, or of one that came with it.
fn trusts(cas: &File, chain: &File) -> bool {
    let is_issuer = |ca: &Certificate, it: &Certificate| {
        let ids = [&ca.subject.key_id, &it.issuer.key_id];
        ca == it
            || ca.subject.name_hash == it.issuer.name_hash
                && (ids[0] == ids[1] || ids.iter().any(|id| id.is_empty()))
    };
    // A kubeconfig has its CA beside its client certificate.
    let presented =
        chain.certificates.iter().filter(|it| chain.text.is_empty() || Some(*it) == leaf(chain));
    presented.into_iter().any(|it| cas.certificates.iter().any(|ca| is_issuer(ca, it)))
}

pub(super) fn is_valid_on(machine: Machine<'_>, it: &Certificate) -> bool {
    (it.not_before_s..=it.not_after_s).contains(&machine.clock_s())
}

fn has_host(it: &Certificate, host: &str) -> bool {
    it.hosts.iter().any(|own| {
        own.eq_ignore_ascii_case(host.trim_matches(['[', ']']))
            || own.strip_prefix('*').is_some_and(|it| host.ends_with(it))
    })
}

impl<'m> End<'m> {
    pub(super) fn has_files(self) -> bool {
        [self.flags.ca, self.flags.cert].iter().any(|it| !self.program.value(it).is_empty())
    }

    /// Whether this client checks the server's certificate.
    fn verifies(self) -> bool {
        let skips = ["insecure", "insecure-skip-tls-verify", "peer-auto-tls"];
        skips.iter().all(|it| self.program.value(it) != "true")
    }

    /// The API server lets a client without a certificate try other credentials.
    pub(super) fn demands_certificate(self) -> bool {
        self.loaded_ca().is_some() && self.program.name != API_SERVER
    }

    /// A CA is read once, at the start.
    fn loaded_ca(self) -> Option<&'m File> {
        let Program { machine, run, .. } = self.program;
        let path = Some(self.program.value(self.flags.ca)).filter(|it| !it.is_empty())?;
        machine.file_at(&self.program.host_path(path), run.began_us)
    }

    /// The path, the flag and the program, as the values of a sentence.
    pub(super) fn describe(self, name: &str) -> [String; 3] {
        let is_kubeconfig = self.program.name == "kubectl"
            && self.program.value(name) == self.program.value("kubeconfig");
        [
            code(self.program.value(name)),
            if is_kubeconfig { format!("{name}-data") } else { flag(name) },
            self.program.label(),
        ]
    }

    /// Blames the change that replaced a good file, or that made a setting name another one.
    pub(super) fn blame(self, finding: &mut Finding, name: &str, is_good: FileTest<'_>) -> bool {
        let program = self.program;
        let machine = program.machine;
        let path = program.host_path(program.value(name));
        let old = program.setting_edit(name).and_then(|it| it.old_value);
        let old = old.and_then(|it| machine.file(&program.host_path(it)));
        let history = machine.history(&path);
        let replacement = history.iter().rfind(|Version { change, after }| {
            change.before.as_ref().is_some_and(is_good) && !after.is_some_and(is_good)
        });
        if old.is_some_and(is_good) {
            program.blame_setting(finding, name);
        } else if let Some(Version { change, .. }) = replacement {
            let text = fill("You replaced `{0}` on {1}", &[&code(&path), &machine.name()]);
            finding.blame_change(change, text);
        }
        program.show_setting(finding, name);
        old.is_some_and(is_good) || replacement.is_some()
    }

    /// The file that would do for a setting, preferably the one that it named before, or a similar one.
    fn find_file(self, name: &str, is_good: FileTest<'_>) -> Option<(&'m str, &'m File)> {
        let program = self.program;
        let earlier = program.setting_edit(name).and_then(|it| it.old_value);
        let paths = [name, self.flags.cert, self.flags.ca].map(|it| program.value(it));
        let near = paths.into_iter().find(|it| !it.is_empty());
        let near = earlier.or(near).map(|it| program.host_path(it)).unwrap_or_default();
        let is_usable = |path: &str, file: &File| {
            is_good(file) && file.text.is_empty() && program.can_see(path)
        };
        let files = program.machine.inspection().files.iter().filter(|it| is_usable(&it.path, it));
        let rank = |path: &str| {
            let needs_client = program.is_typed() && name != self.flags.ca;
            let is_unfit = needs_client && !file_name(path).contains("client");
            (path != near, is_unfit, strsim::levenshtein(path, &near))
        };
        files.min_by_key(|it| rank(&it.path)).map(|it| (&*it.path, it))
    }

    fn use_other_ca(self, finding: &mut Finding, is_good: FileTest<'_>) -> Option<Fix> {
        let (path, _) = self.find_file(self.flags.ca, &|it| {
            is_good(it) && it.certificates.iter().all(|it| it.is_ca)
        })?;
        finding.notes.push(fill("The CA that signed it is in `{0}`", &[&code(path)]));
        if self.program.name == "kubectl" {
            self.use_admin_conf(is_good)
        } else {
            self.program.set(self.flags.ca, path)
        }
    }

    pub(super) fn use_other_certificate(
        self,
        finding: &mut Finding,
        is_good: FileTest<'_>,
    ) -> Option<Fix> {
        let program = self.program;
        if program.name == "kubectl" {
            return self.use_admin_conf(is_good);
        }
        let key_of = |file: &File| {
            let is_key =
                |it: &&File| it.key == leaf(file).map(|it| it.key) && program.can_see(&it.path);
            program.machine.inspection().files.iter().find(is_key).map(|it| &it.path)
        };
        // A CA's own key is too valuable to be used for connections.
        let is_usable =
            |it: &File| is_good(it) && leaf(it).is_some_and(|it| !it.is_ca) && key_of(it).is_some();
        let (path, file) = self.find_file(self.flags.cert, &is_usable)?;
        finding.notes.push(fill("`{0}` would be accepted", &[&code(path)]));
        let fix = program.set(self.flags.cert, path)?;
        if let Some(new) = leaf(file).filter(|_| program.is_typed()) {
            finding.notes.push(fill("The client then has the identity `{0}`", &[&code(&new.name)]));
        }
        let has_key =
            program.file(self.flags.key).is_some_and(|it| it.key == leaf(file).map(|it| it.key));
        Some(if has_key { fix } else { fix.and(program.set(self.flags.key, key_of(file)?)?) })
    }

    /// A kubeconfig is a copy of `admin.conf`, and is not renewed with it.
    pub(super) fn use_admin_conf(self, is_good: FileTest<'_>) -> Option<Fix> {
        let program = self.program;
        program.machine.file(ADMIN_CONF).filter(|it| is_good(it))?;
        let path = program.host_path(program.value("kubeconfig"));
        Some(Fix::on(program.machine, format!("cp {ADMIN_CONF} {}", quote(&path))))
    }

    pub(super) fn finding(self, name: &str, text: Sentence) -> Finding {
        let path = self.program.value(name);
        let link = if path.is_empty() { name } else { file_name(path) };
        let finding = Finding::new(link, LinkState::Rejected, text);
        if path.is_empty() || self.program.name == "kubectl" {
            return finding;
        }
        let command = format!("openssl x509 -in {} -noout -text", quote(path));
        finding.with_check(
            &command,
            texts("`{0}` shows a certificate's issuer, dates, names and uses"),
        )
    }
}

/// `rename` makes the client use another name of the same server, if it can.
pub(super) fn explain_handshake(
    client: End<'_>,
    server: End<'_>,
    host: &str,
    rename: &dyn Fn(&str) -> Option<Fix>,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    if let Some(chain) = server.program.file(server.flags.cert).filter(|_| client.verifies()) {
        findings.extend(explain_certificate(server, client, chain, true));
        findings.extend(explain_host(server, chain, host, rename));
    }

    match client.program.file(client.flags.cert) {
        Some(chain) if server.loaded_ca().is_some() => {
            findings.extend(explain_certificate(client, server, chain, false))
        }
        None if server.demands_certificate()
            && client.program.value(client.flags.cert).is_empty() =>
        {
            let [cert, key] = [client.flags.cert, client.flags.key].map(flag);
            let text = fill(
                "{0} requires a client certificate, and {1} has neither `{2}` nor `{3}`",
                &[&server.program.label(), &client.program.name, &cert, &key],
            );
            let mut finding = client.finding(client.flags.cert, text);
            client.program.blame_setting(&mut finding, client.flags.cert);
            server.program.show_setting(&mut finding, server.flags.ca);
            finding.fix =
                client.use_other_certificate(&mut finding, &|it| is_accepted(it, server, false));
            findings.push(finding);
        }
        _ => {}
    }
    findings
}

/// etcd's HTTP gateway is a client of its own member, with the server's certificate.
pub(crate) fn explain_gateway(server: Program<'_>) -> Option<Finding> {
    let end = End { program: server, flags: &CLIENT_LISTENER };
    let chain = end.loaded_ca().and(server.file(end.flags.cert)).filter(|_| {
        server.value("enable-grpc-gateway") != "false"
            && server.value("listen-client-urls").contains("https")
    })?;
    let finding = explain_certificate(end, end, chain, false)?;
    let note = say(
        "etcd's HTTP gateway connects to its own member with that certificate, so the gateway fails and the log shows `rejected connection`. The certificate must also pass as a client's",
    );
    Some(Finding { notes: vec![note], fix: None, ..finding })
}

fn find_fault(chain: &File, judge: End<'_>, is_server: bool) -> Option<CertificateFault> {
    let it = leaf(chain)?;
    if !is_valid_on(judge.program.machine, it) {
        let has_begun = it.not_before_s <= judge.program.machine.clock_s();
        Some(if has_begun { CertificateFault::Expired } else { CertificateFault::NotYetValid })
    } else if !judge.loaded_ca().is_some_and(|cas| trusts(cas, chain)) {
        Some(CertificateFault::Untrusted(judge.program.value(judge.flags.ca).into()))
    } else {
        let is_fit = if is_server { it.is_for_servers } else { it.is_for_clients };
        (!is_fit).then_some(CertificateFault::Usage)
    }
}

fn is_accepted(chain: &File, judge: End<'_>, is_server: bool) -> bool {
    leaf(chain).is_some() && find_fault(chain, judge, is_server).is_none()
}

/// The first check at which a handshake fails. The client checks first.
pub(super) fn end_handshake(client: End<'_>, server: End<'_>, host: &str) -> Option<RouteEnd> {
    let check = |owner: End<'_>, judge, is_by_client: bool| {
        let chain = owner.program.file(owner.flags.cert)?;
        let own = leaf(chain)?;
        let lacks_host = is_by_client && !has_host(own, host);
        let fault = find_fault(chain, judge, is_by_client).or(lacks_host
            .then(|| CertificateFault::Host { dialled: host.into(), valid: own.hosts.clone() }))?;
        let certificate = owner.program.value(owner.flags.cert).into();
        Some(RouteEnd::Rejected(Rejection { is_by_client, certificate, fault }))
    };
    check(server, client, true).filter(|_| client.verifies()).or_else(|| {
        let lacks_certificate = client.program.value(client.flags.cert).is_empty();
        let end =
            lacks_certificate.then_some(RouteEnd::NoCertificate).or(check(client, server, false));
        end.filter(|_| server.demands_certificate())
    })
}

/// Why `judge` rejects the certificate that `owner` presents.
fn explain_certificate(
    owner: End<'_>,
    judge: End<'_>,
    chain: &File,
    is_server: bool,
) -> Option<Finding> {
    let it = leaf(chain)?;
    if !is_valid_on(judge.program.machine, it) {
        return Some(owner.explain_expiry(it, judge.program.machine));
    }

    let [path, name, label] = owner.describe(owner.flags.cert);
    let is_good = |other: &File| {
        is_accepted(other, judge, is_server)
            && (!is_server || leaf(other).is_some_and(|other| !other.hosts.is_empty()))
    };

    // The CA is right, so only the usage can be wrong.
    let cas = judge.loaded_ca();

    if cas.is_some_and(|cas| trusts(cas, chain)) {
        let text = match is_server {
            true if !it.is_for_servers => fill(
                "The certificate `{0}`, from `{1}` of {2}, is not for servers: it lacks the usage `server auth`",
                &[&path, &name, &label],
            ),
            false if !it.is_for_clients => fill(
                "The certificate `{0}`, from `{1}` of {2}, is not for clients: it lacks the usage `client auth`",
                &[&path, &name, &label],
            ),
            _ => return None,
        };
        let mut finding = owner.finding(owner.flags.cert, text);
        owner.blame(&mut finding, owner.flags.cert, &is_good);
        let fix = owner.use_other_certificate(&mut finding, &is_good);
        return Some(finding.with_fix(fix));
    }

    // The CA is not trusted. Two special cases come first: a stale CA, and a missing intermediate.
    let [ca_path, ca_name, judge_label] = judge.describe(judge.flags.ca);
    let values: Values<'_> = &[&path, &name, &label, &ca_path, &ca_name, &judge_label];
    let is_right_ca = |cas: &File| trusts(cas, chain);
    if judge.program.is_running() && judge.program.file(judge.flags.ca).is_some_and(is_right_ca) {
        let text = fill(
            "`{0}` has the right CA now, but {1} read that file when it started",
            &[&ca_path, &judge_label],
        );
        return Some(judge.finding(judge.flags.ca, text).with_fix(Some(judge.program.restart())));
    }

    let is_link = |file: &File| {
        file.certificates.iter().all(|it| it.is_ca && it.subject.name_hash != it.issuer.name_hash)
            && trusts(file, chain)
            && cas.is_some_and(|cas| trusts(cas, file))
    };
    let files = judge.program.machine.all.iter().flat_map(|it| &it.inspection().files);
    if let Some(File { path: link, .. }) = files.into_iter().find(|it| is_link(it)) {
        let text = fill(
            "The certificate `{0}`, from `{1}` of {2}, was signed by the intermediate CA in `{3}`, which {4} does not have. Append that to the certificate's file",
            &[&path, &name, &label, &code(link), &judge_label],
        );
        return Some(owner.finding(owner.flags.cert, text));
    }

    let text = match cas {
        None => fill(
            "{5} has no `{4}`, so it cannot verify the certificate `{0}`, from `{1}` of {2}",
            values,
        ),
        Some(_) => fill(
            "The certificate `{0}`, from `{1}` of {2}, was not signed by the CA in `{3}`, from `{4}` of {5}",
            values,
        ),
    };
    let mut finding = owner.finding(owner.flags.cert, text);

    // Two machines that have each made a CA look the same from the outside.
    let own_cas = owner.loaded_ca().filter(|it| trusts(it, chain) && cas.is_some());
    if own_cas.is_some()
        && owner.program.machine.index != judge.program.machine.index
        && owner.program.value(owner.flags.ca) == judge.program.value(judge.flags.ca)
    {
        let mut names = [owner, judge].map(|it| it.program.machine.name());
        names.sort_unstable();
        finding.notes.push(fill("{0} and {1} have different CAs at that path. Copy one CA to all machines, and issue the certificates from it", &[&names[0], &names[1]]));
    }

    let has_namesake = cas.is_some_and(|cas| {
        cas.certificates.iter().any(|ca| ca.subject.name_hash == it.issuer.name_hash)
    });
    if has_namesake && finding.notes.is_empty() {
        finding.notes.push(say("That CA has the name of the issuer, but another key, as when a CA is generated a second time"));
    }

    // The end that has changed is the wrong one. Otherwise it is the client.
    let [has_new_certificate, has_new_ca] = [
        owner.blame(&mut finding, owner.flags.cert, &is_good),
        judge.blame(&mut finding, judge.flags.ca, &is_right_ca),
    ];
    let is_ca_wrong = has_new_ca || !has_new_certificate && is_server;
    let (wrong, name) =
        if is_ca_wrong { (judge, judge.flags.ca) } else { (owner, owner.flags.cert) };
    if finding.causes.is_empty() && wrong.program.is_typed() {
        wrong.program.blame_setting(&mut finding, name);
    }
    finding.fix = if is_ca_wrong {
        judge.use_other_ca(&mut finding, &is_right_ca)
    } else {
        owner.use_other_certificate(&mut finding, &is_good)
    };
    Some(finding)
}

/// The certificate is not for the name or the address at which its owner is known.
pub(super) fn explain_host(
    owner: End<'_>,
    chain: &File,
    host: &str,
    rename: &dyn Fn(&str) -> Option<Fix>,
) -> Option<Finding> {
    let it = leaf(chain).filter(|it| !has_host(it, host))?;
    let [path, name, label] = owner.describe(owner.flags.cert);
    let hosts = Vec::from_iter(it.hosts.iter().map(|it| if it.is_empty() { "\"\"" } else { it }));
    let values: Values<'_> = &[&path, &name, &label, &code(host), &code(&hosts.join(", "))];
    let text = if it.hosts.is_empty() {
        fill(
            "The certificate `{0}`, from `{1}` of {2}, is not valid for {3}: it has no alternative names",
            &values[..4],
        )
    } else {
        fill(
            "The certificate `{0}`, from `{1}` of {2}, is not valid for {3}, but only for {4}",
            values,
        )
    };

    let mut finding = owner.finding(owner.flags.cert, text);
    let is_good = |file: &File| {
        leaf(file).is_some_and(|own| {
            has_host(own, host) && own.is_for_servers && is_valid_on(owner.program.machine, own)
        })
    };

    // Another name would help one client, but the others get this one from the member list.
    let advertised =
        ["advertise-client-urls", "initial-advertise-peer-urls"].map(|it| owner.program.value(it));
    let is_advertised = advertised.iter().any(|it| it.contains(&format!("/{host}:")));
    finding.fix = if owner.blame(&mut finding, owner.flags.cert, &is_good) {
        owner.use_other_certificate(&mut finding, &|file| {
            is_good(file) && leaf(file).is_some_and(|own| own.issuer == it.issuer)
        })
    } else if is_advertised {
        None
    } else {
        it.hosts.iter().find_map(|it| rename(it))
    };

    if it.hosts.contains(&format!("DNS:{host}")) {
        finding.notes.push(fill("It has the address as a DNS name, which never matches an IP address. Issue it again with `IP:{0}`", &[&code(host)]));
    } else if finding.fix.is_none()
        && owner.program.host_path(owner.program.value(owner.flags.cert)).starts_with(KUBEADM_PKI)
    {
        finding.notes.push(say("`kubeadm certs renew` keeps a certificate's names. Remove the certificate and its key, create them on that node with `kubeadm init phase certs`, and restart the server"));
    } else if finding.fix.is_none() {
        finding.notes.push(say("Issue the certificate again, with every name and address at which the member is reached"));
    }
    Some(finding)
}

/// The first fault among all of a program's certificates and their keys.
pub(super) fn explain_key_pairs(program: Program<'_>) -> Option<Finding> {
    let clients = [&super::routes::ETCDCTL_FLAGS.tls, &super::routes::API_SERVER_FLAGS.tls];
    let mut all = [&CLIENT_LISTENER, &PEER, &API_LISTENER].into_iter().chain(clients);
    all.find_map(|flags| explain_key_pair(program, flags))
}

/// A certificate and a key that do not belong together, or that are not what their flags expect.
pub(super) fn explain_key_pair(program: Program<'_>, flags: &Flags) -> Option<Finding> {
    let end = End { program, flags };
    let [cert, key] = [flags.cert, flags.key].map(|it| program.file(it));
    let [cert_path, key_path] = [flags.cert, flags.key].map(|it| code(program.value(it)));
    let own_key = cert.and_then(leaf).map(|it| it.key);

    // Where the two only disagree, it is not known yet which one is wrong.
    let values: Values<'_> =
        &[&cert_path, &flag(flags.cert), &key_path, &flag(flags.key), &program.label()];
    let (text, wrong) = match (cert, key) {
        (None, None) => return None,
        // A file that is named but missing has a finding of its own.
        (None, _) | (_, None) if !cert_path.is_empty() && !key_path.is_empty() => return None,
        (Some(_), None) => (fill("{4} has `{1}`, but not `{3}`", values), Some(flags.key)),
        (None, Some(_)) => (fill("{4} has `{3}`, but not `{1}`", values), Some(flags.cert)),
        _ if own_key.is_none() => {
            (fill("`{0}`, from `{1}` of {4}, is not a certificate", values), Some(flags.cert))
        }
        (_, Some(key)) if key.key.is_none() => {
            (fill("`{2}`, from `{3}` of {4}, is not a private key", values), Some(flags.key))
        }
        (_, Some(key)) if key.key == own_key => return None,
        _ => (
            fill(
                "The key `{2}`, from `{3}` of {4}, does not belong to the certificate `{0}`, from `{1}`",
                values,
            ),
            None,
        ),
    };
    let mut finding = end.finding(flags.cert, text);

    // The certificate is the wrong one if it would not do with any key, or if only it has changed.
    let fits_key =
        |file: &File| leaf(file).is_some_and(|it| Some(it.key) == key.and_then(|it| it.key));
    let fits_cert = |file: &File| file.key.is_some() && file.key == own_key;
    let has_new_cert = end.blame(&mut finding, flags.cert, &fits_key);
    let has_new_key = end.blame(&mut finding, flags.key, &fits_cert);
    let is_ca = cert.and_then(leaf).is_some_and(|it| it.is_ca);
    let is_foreign = cert.zip(end.loaded_ca()).is_some_and(|(cert, cas)| !trusts(cas, cert));
    let is_cert_wrong =
        wrong.map_or(is_ca || is_foreign || has_new_cert && !has_new_key, |it| it == flags.cert);
    let (name, is_good): (_, FileTest<'_>) =
        if is_cert_wrong { (flags.cert, &fits_key) } else { (flags.key, &fits_cert) };
    if finding.causes.is_empty() {
        program.blame_setting(&mut finding, name);
    }

    let are_swapped = cert.is_some_and(|it| it.key.is_some()) && key.and_then(leaf).is_some();
    let has_wrong_ca = end.loaded_ca().is_some_and(|it| it.certificates.iter().all(|it| !it.is_ca));
    if is_ca && has_wrong_ca {
        finding.notes.push(fill(
            "`{0}` names a CA and `{1}` does not, so the two seem to be swapped",
            &[&flag(flags.cert), &flag(flags.ca)],
        ));
    } else if are_swapped {
        finding.fix = program.set(flags.cert, program.value(flags.key));
        finding.also_needs(program.set(flags.key, program.value(flags.cert)));
    } else if let Some((right, _)) =
        end.find_file(name, is_good).filter(|it| !parent(it.0).is_empty())
    {
        finding.notes.push(fill("`{0}` would be accepted", &[&code(right)]));
        finding.fix = program.set(name, right);
    }
    Some(finding)
}

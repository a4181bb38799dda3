//! etcd's TLS flags. The files are loaded and validated at start-up, with etcd's errors
//! (`embed/etcd.go`, `pkg/transport/listener.go`).
//!
//! Unlike in etcd, the `--auto-tls` certificate uses a P-256 key, is regenerated at each start and
//! is not written to disk. Authentication between peers is handled by the cluster
//! ([`actor::PeerTls`]).

use ::etcdctl::Files;
use actor::PeerTls;
use golang::quote::log_string as json_string;
use member::TlsInfo;
use pki::{Issuer, KeyPair, PrivateKey, Subject, Usage, issue, pem, pool};
use posix::{Exit, Process};
use proto::Profile;

use super::EtcdFlags;
use super::given::Given;
use super::log::Log;

/// The validity of a self-signed certificate: one year.
const AUTO_VALID_S: i64 = 365 * 86_400;

/// The TLS flags of the client or peer listener. Empty strings mean unset.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TlsFlags {
    pub cert_file: String,
    pub key_file: String,
    pub trusted_ca_file: String,
    pub client_cert_auth: bool,
    pub auto_tls: bool,
    pub allowed_hostname: String,
    pub crl_file: String,
}

impl TlsFlags {
    /// The flags of the client listener.
    pub(super) fn of_clients(given: &Given) -> TlsFlags {
        let text = |name: &str| given.text(name).unwrap_or_default().to_string();
        TlsFlags {
            allowed_hostname: text("client-cert-allowed-hostname"),
            crl_file: text("client-crl-file"),
            ..TlsFlags::named(given, "")
        }
    }

    /// The flags of the peer listener. Restrictions on peers' names are not applied.
    pub(super) fn of_peers(given: &Given) -> TlsFlags {
        TlsFlags::named(given, "peer-")
    }

    fn named(given: &Given, prefix: &str) -> TlsFlags {
        let flag =
            |name: &str| given.text(&format!("{prefix}{name}")).unwrap_or_default().to_string();
        let on = |name: &str| given.is_on(&format!("{prefix}{name}"));
        TlsFlags {
            cert_file: flag("cert-file"),
            key_file: flag("key-file"),
            trusted_ca_file: flag("trusted-ca-file"),
            client_cert_auth: on("client-cert-auth"),
            auto_tls: on("auto-tls"),
            ..TlsFlags::default()
        }
    }

    /// `TLSInfo.Empty`.
    fn is_empty(&self) -> bool {
        self.cert_file.is_empty() && self.key_file.is_empty()
    }

    /// Reads the files and checks that the certificate and key match.
    fn load(&self, files: &dyn Files) -> Result<TlsInfo, String> {
        let (cert, key) = (&self.cert_file, &self.key_file);
        if cert.is_empty() || key.is_empty() {
            return Err(format!(
                "KeyFile and CertFile must both be present[key: {key}, cert: {cert}]"
            ));
        }
        if !self.crl_file.is_empty() {
            return Err("not in this lab: --client-crl-file".to_string());
        }
        let (cert, key) = (files.read_file(cert)?, files.read_file(key)?);
        KeyPair::parse(&cert, &key).map_err(|error| error.to_string())?;
        let trusted_ca = match self.trusted_ca_file.as_str() {
            "" => None,
            path => Some(files.read_file(path)?),
        };
        pool(trusted_ca.as_deref().unwrap_or_default()).map_err(|error| error.to_string())?;
        let allowed_hostname = self.allowed_hostname.clone();
        Ok(TlsInfo { cert, key, trusted_ca, allowed_hostname })
    }
}

/// Logs etcd's warnings for TLS settings on URLs that are not `https`.
pub(super) async fn warn(log: &Log<'_>, flags: &EtcdFlags) -> Result<(), Exit> {
    let listeners = [
        ("peer", &flags.listen_peer_urls, &flags.peer_tls),
        ("client", &flags.listen_client_urls, &flags.client_tls),
    ];
    for (who, urls, tls) in listeners {
        for url in urls.iter().filter(|url| !is_secure(url)) {
            if !tls.is_empty() {
                log.unused((who, url), false).await?;
            }
            if tls.client_cert_auth {
                log.unused((who, url), true).await?;
            }
        }
    }
    Ok(())
}

impl Log<'_> {
    /// Warns that the key files, or `--client-cert-auth`, are ignored on a plain HTTP URL.
    async fn unused(&self, (who, url): (&str, &str), auth: bool) -> Result<(), Exit> {
        let is_peer = who == "peer";
        let flag = if is_peer { "--peer-client-cert-auth" } else { "--client-cert-auth" };
        if self.is_old() {
            let ignored = if is_peer { "peer key/cert" } else { "key/cert" };
            let text = match auth {
                false => {
                    format!("while peer key/cert files are presented. Ignored {ignored} files.")
                }
                true => format!(
                    "while client cert auth ({flag}) is enabled. Ignored client cert auth for this url."
                ),
            };
            return self
                .old('W', "embed", &format!("The scheme of {who} url {url} is HTTP {text}"))
                .await;
        }
        let line = if is_peer { [507, 573, 569] } else { [606, 665, 661] };
        let place = format!("embed/etcd.go:{}", self.line(line) + if auth { 3 } else { 0 });
        let scheme = match is_peer || self.line([0, 1, 1]) == 0 {
            true => "scheme is HTTP",
            false => "scheme is http or unix",
        };
        let text = match auth {
            false => format!(
                "{scheme} while key and cert files are present; ignoring key and cert files"
            ),
            true => {
                format!("{scheme} while {flag} is enabled; ignoring client cert auth for this URL")
            }
        };
        let (name, url) = (format!("{who}-url"), json_string(url));
        self.zap(("warn", false), &place, &text, &[(&name, url)]).await
    }
}

/// The client listener's TLS configuration, or its error.
pub(super) enum Listener {
    /// `http`.
    Plain,
    Secure(TlsInfo),
    /// Fails before listening, with etcd's message.
    Unbound(String),
    /// Listens but fails to serve, with etcd's message.
    Unfit(String),
}

pub(super) fn listener(process: &Process, files: &dyn Files, flags: &EtcdFlags) -> Listener {
    if let Err(text) = check_peers(files, flags) {
        return Listener::Unbound(text);
    }
    let tls = &flags.client_tls;
    let Some(url) = flags.listen_client_urls.iter().find(|url| is_secure(url)) else {
        return Listener::Plain;
    };
    let scheme = if process.kernel.profile() == Profile::V3_3 { "HTTPs" } else { "HTTPS" };
    match (tls.is_empty(), tls.auto_tls) {
        (false, _) => tls.load(files).map_or_else(Listener::Unfit, Listener::Secure),
        (true, true) => Listener::Secure(self_signed(process, flags)),
        (true, false) => Listener::Unbound(format!(
            "TLS key/cert (--cert-file, --key-file) must be provided for client url {url} with \
             {scheme} scheme"
        )),
    }
}

fn check_peers(files: &dyn Files, flags: &EtcdFlags) -> Result<(), String> {
    let tls = &flags.peer_tls;
    let Some(url) = flags.listen_peer_urls.iter().find(|url| is_secure(url)) else {
        return Ok(());
    };
    match (tls.is_empty(), tls.auto_tls) {
        (false, _) => tls.load(files).map(drop),
        (true, true) => Ok(()),
        (true, false) => Err(format!(
            "cannot listen on TLS for {}: KeyFile and CertFile are not presented",
            authority(url)
        )),
    }
}

/// The TLS configuration for peer connections. Invalid files have already been reported.
pub(super) fn peers(files: &dyn Files, flags: &EtcdFlags) -> Option<Box<PeerTls>> {
    let tls = &flags.peer_tls;
    let listens = flags.listen_peer_urls.iter().any(|url| is_secure(url));
    let loaded = if tls.is_empty() { None } else { tls.load(files).ok() };
    let asks = tls.client_cert_auth || loaded.as_ref().is_some_and(|tls| tls.trusted_ca.is_some());
    let is_plain = !listens && loaded.is_none();
    (!is_plain).then(|| Box::new(PeerTls { listens, files: loaded, asks }))
}

fn is_secure(url: &str) -> bool {
    url.starts_with("https://")
}

/// Host and port of a URL.
fn authority(url: &str) -> &str {
    url.split_once("://").map_or(url, |(_, rest)| rest)
}

/// `transport.SelfCert`: a self-signed certificate, with no client certificate required.
fn self_signed(process: &Process, flags: &EtcdFlags) -> TlsInfo {
    let seed = format!("auto-tls {} {} {}", process.kernel.seed(), flags.name, flags.data_dir);
    let key = PrivateKey::from_seed(seed.as_bytes());
    let urls = flags.listen_client_urls.iter();
    let hosts: Vec<&str> = urls
        .filter_map(|url| authority(url).rsplit_once(':'))
        .map(|(host, _)| host.trim_start_matches('[').trim_end_matches(']'))
        .collect();
    let now_s = i64::try_from(process.kernel.wall_us() / 1_000_000).unwrap_or(0);
    let subject = Subject {
        common_name: "",
        organization: "etcd",
        hosts: &hosts,
        usage: Usage::Server,
        not_before_s: now_s,
        not_after_s: now_s + AUTO_VALID_S,
    };
    let cert = issue(&subject, &key.public_key(), Issuer::Own(&key));
    let cert = pem::encode("CERTIFICATE", &cert).into_bytes();
    TlsInfo { cert, key: key.to_pem().into_bytes(), ..TlsInfo::default() }
}

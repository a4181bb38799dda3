//! etcd's TLS flags. The files are loaded and validated at start-up, with etcd's errors
//! (`embed/etcd.go`, `pkg/transport/listener.go`).
//!
//! Unlike in etcd, the `--auto-tls` certificate uses a P-256 key, is regenerated at each start and
//! is not written to disk. Authentication between peers is handled by the cluster
//! ([`actor::PeerTls`]).

use actor::{KeyPaths, PeerTls};
use etcdctl::Files;
use golang::quote::quote_for_log as json_string;
use member::{KeyUse, TlsInfo};
use pki::{Issuer, KeyPair, PrivateKey, Subject, Usage, issue, parse_cert_pool, pem};
use posix::Exit;
use proto::Profile;
use proto::tls::{TLS_1_2, TLS_1_3};

use super::EtcdFlags;
use super::log::Log;
use super::raw_flags::RawFlags;
use super::system::{Host, System};
use super::values::{parse_bool, parse_integer};

const YEAR_S: i64 = 365 * 86_400;

/// The cipher suites of Go's `crypto/tls`, without the prefix `TLS_`.
const CIPHER_SUITES: &str = "\
    AES_128_GCM_SHA256 AES_256_GCM_SHA384 CHACHA20_POLY1305_SHA256 RSA_WITH_RC4_128_SHA \
    RSA_WITH_3DES_EDE_CBC_SHA RSA_WITH_AES_128_CBC_SHA RSA_WITH_AES_256_CBC_SHA \
    RSA_WITH_AES_128_CBC_SHA256 RSA_WITH_AES_128_GCM_SHA256 RSA_WITH_AES_256_GCM_SHA384 \
    ECDHE_RSA_WITH_3DES_EDE_CBC_SHA";
/// The ciphers that follow both `TLS_ECDHE_RSA_WITH_` and `TLS_ECDHE_ECDSA_WITH_`.
const ECDHE_CIPHERS: &str = "\
    RC4_128_SHA AES_128_CBC_SHA AES_256_CBC_SHA AES_128_CBC_SHA256 AES_128_GCM_SHA256 \
    AES_256_GCM_SHA384 CHACHA20_POLY1305 CHACHA20_POLY1305_SHA256";

/// The TLS flags of the client or peer listener. Empty strings mean unset.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TlsFlags {
    pub cert_file: String,
    pub key_file: String,
    pub trusted_ca_file: String,
    pub client_cert_auth: bool,
    pub auto_tls: bool,
    /// The certificate for outgoing connections, if it differs: those to peers, or the HTTP
    /// gateway's to the client listener.
    pub client_cert_file: String,
    pub client_key_file: String,
    /// Separated by commas.
    pub allowed_hostname: String,
    pub allowed_cn: String,
    pub skip_client_san_verification: bool,
    /// Protocol numbers; 0 is the default.
    pub min_version: u32,
    pub max_version: u32,
    pub cipher_suites: Vec<String>,
    /// The validity of an `--auto-tls` certificate.
    pub self_signed_years: i64,
    /// The host runs TLS, and checks the kinds of keys that `pki` lacks.
    pub is_native: bool,
}

/// The protocol number of `--tls-min-version` or `--tls-max-version`.
fn parse_version(given: &RawFlags, flag: &str) -> Result<u32, String> {
    match given.text(flag).unwrap_or_default() {
        "" => Ok(0),
        "TLS1.2" => Ok(TLS_1_2),
        "TLS1.3" => Ok(TLS_1_3),
        other => Err(format!("unexpected TLS version {other:?} (must be one of: TLS1.2, TLS1.3)")),
    }
}

/// Returns etcd's error for invalid TLS versions.
pub(crate) fn check_versions(given: &RawFlags) -> Result<(), String> {
    match (parse_version(given, "tls-min-version")?, parse_version(given, "tls-max-version")?) {
        (TLS_1_3, TLS_1_2) => {
            Err("min version (TLS1.3) is greater than max version (TLS1.2)".into())
        }
        (TLS_1_3, _) if !given.list("cipher-suites").is_empty() => {
            Err("cipher suites cannot be configured when only TLS1.3 is enabled".into())
        }
        _ => Ok(()),
    }
}

fn is_cipher_suite(name: &str) -> bool {
    let is_in = |list: &str, prefix: &str| {
        name.strip_prefix(prefix).is_some_and(|rest| list.split(' ').any(|known| known == rest))
    };
    is_in(CIPHER_SUITES, "TLS_")
        || is_in(ECDHE_CIPHERS, "TLS_ECDHE_RSA_WITH_")
        || is_in(ECDHE_CIPHERS, "TLS_ECDHE_ECDSA_WITH_")
}

impl TlsFlags {
    /// The flags of the client listener.
    pub(crate) fn for_clients(given: &RawFlags) -> TlsFlags {
        let allowed_hostname =
            given.text("client-cert-allowed-hostname").unwrap_or_default().into();
        TlsFlags { allowed_hostname, ..TlsFlags::with_prefix(given, "") }
    }

    /// The flags of the peer listener.
    pub(crate) fn for_peers(given: &RawFlags) -> TlsFlags {
        let text = |name: &str| given.text(name).unwrap_or_default().to_string();
        let skips =
            given.stable_or_experimental("peer-skip-client-san-verification").and_then(parse_bool);
        TlsFlags {
            allowed_hostname: text("peer-cert-allowed-hostname"),
            allowed_cn: text("peer-cert-allowed-cn"),
            skip_client_san_verification: skips.unwrap_or(false),
            ..TlsFlags::with_prefix(given, "peer-")
        }
    }

    fn with_prefix(given: &RawFlags, prefix: &str) -> TlsFlags {
        let flag =
            |name: &str| given.text(&format!("{prefix}{name}")).unwrap_or_default().to_string();
        let on = |name: &str| given.is_on(&format!("{prefix}{name}"));
        let years = given.text("self-signed-cert-validity").and_then(parse_integer);
        TlsFlags {
            cert_file: flag("cert-file"),
            key_file: flag("key-file"),
            client_cert_file: flag("client-cert-file"),
            client_key_file: flag("client-key-file"),
            // `--ca-file` is the older name, which 3.3 still has.
            trusted_ca_file: Some(flag("trusted-ca-file"))
                .filter(|path| !path.is_empty())
                .unwrap_or_else(|| flag("ca-file")),
            client_cert_auth: on("client-cert-auth"),
            is_native: given.host == Host::Native,
            auto_tls: on("auto-tls"),
            min_version: parse_version(given, "tls-min-version").unwrap_or(0),
            max_version: parse_version(given, "tls-max-version").unwrap_or(0),
            cipher_suites: given.list("cipher-suites"),
            self_signed_years: years.map_or(1, |years| years.clamp(1, 1_000) as i64),
            ..TlsFlags::default()
        }
    }

    /// The settings without any files.
    fn info_without_files(&self) -> TlsInfo {
        TlsInfo {
            allowed_hostname: self.allowed_hostname.clone(),
            allowed_cn: self.allowed_cn.clone(),
            min_version: self.min_version,
            max_version: self.max_version,
            cipher_suites: self.cipher_suites.clone(),
            ..TlsInfo::default()
        }
    }

    /// `TLSInfo.Empty`.
    fn is_empty(&self) -> bool {
        self.cert_file.is_empty() && self.key_file.is_empty()
    }

    /// Reads the files and checks that the certificate and key match.
    fn load(&self, files: &dyn Files) -> Result<TlsInfo, String> {
        let cert = &self.cert_file;
        let key = &self.key_file;
        if cert.is_empty() || key.is_empty() {
            return Err(format!(
                "KeyFile and CertFile must both be present[key: {key}, cert: {cert}]"
            ));
        }
        let (cert, key) = read_pair(files, cert, key, self.is_native)?;
        self.load_client_pair(files)?;
        let cn = &self.allowed_cn;
        let hostname = &self.allowed_hostname;
        if !cn.is_empty() && !hostname.is_empty() {
            return Err(format!(
                "AllowedCN and AllowedHostname are mutually exclusive (cn={cn:?}, hostname={hostname:?})"
            ));
        }
        let trusted_ca = match self.trusted_ca_file.as_str() {
            "" => None,
            path => Some(files.read_file(path)?),
        };
        parse_cert_pool(trusted_ca.as_deref().unwrap_or_default())
            .map_err(|error| error.to_string())?;
        Ok(TlsInfo { cert, key, trusted_ca, ..self.info_without_files() })
    }

    /// Like `load`, with the gateway's own certificate if it has one.
    fn load_with_gateway(&self, files: &dyn Files) -> Result<TlsInfo, String> {
        let info = self.load(files)?;
        let gateway_cert = self.load_client_pair(files)?.map(|(cert, _)| cert);
        Ok(TlsInfo { gateway_cert, ..info })
    }

    /// Reads the separate certificate and key for outgoing connections, if there are any.
    fn load_client_pair(&self, files: &dyn Files) -> Result<Option<PemPair>, String> {
        let cert = &self.client_cert_file;
        let key = &self.client_key_file;
        match (cert.is_empty(), key.is_empty()) {
            (true, true) => Ok(None),
            (false, false) => read_pair(files, cert, key, self.is_native).map(Some),
            _ => Err(format!(
                "ClientKeyFile and ClientCertFile must both be present or both absent: key: {key}, \
                 cert: {cert}]"
            )),
        }
    }
}

/// A certificate and its key, as PEM.
type PemPair = (Vec<u8>, Vec<u8>);

fn read_pair(files: &dyn Files, cert: &str, key: &str, is_native: bool) -> Result<PemPair, String> {
    let cert = files.read_file(cert)?;
    let key = files.read_file(key)?;
    let has_other_key =
        |leaf: &pki::Certificate| matches!(leaf.public_key, pki::PublicKey::Other { .. });
    if !(is_native
        && parse_cert_pool(&cert).is_ok_and(|chain| chain.first().is_some_and(has_other_key)))
    {
        KeyPair::parse(&cert, &key).map_err(|error| error.to_string())?;
    }
    Ok((cert, key))
}

/// The certificates and keys that etcd reads again for every handshake.
pub(crate) fn key_paths(system: &dyn System, flags: &EtcdFlags) -> Vec<KeyPaths> {
    let client = &flags.client_tls;
    let peer = &flags.peer_tls;
    let pairs = [
        (KeyUse::ClientListener, &client.cert_file, &client.key_file),
        (KeyUse::PeerListener, &peer.cert_file, &peer.key_file),
        (KeyUse::PeerDialer, &peer.client_cert_file, &peer.client_key_file),
    ];
    let full = |path: &str| system.absolute_path(path);
    let given = pairs.into_iter().filter(|(_, cert, _)| !cert.is_empty());
    given
        .map(|(used_for, cert, key)| KeyPaths { used_for, cert: full(cert), key: full(key) })
        .collect()
}

/// Logs etcd's warnings for TLS settings on URLs that are not `https`.
pub(crate) async fn warn_ignored_settings(log: &Log<'_>, flags: &EtcdFlags) -> Result<(), Exit> {
    let listeners = [
        ("peer", &flags.listen_peer_urls, &flags.peer_tls),
        ("client", &flags.listen_client_urls, &flags.client_tls),
    ];
    for (listener_kind, urls, tls) in listeners {
        for url in urls.iter().filter(|url| !is_secure(url)) {
            if !tls.is_empty() {
                log.warn_tls_ignored(listener_kind, url, false).await?;
            }
            if tls.client_cert_auth {
                log.warn_tls_ignored(listener_kind, url, true).await?;
            }
        }
    }
    Ok(())
}

impl Log<'_> {
    /// Warns that the key files, or `--client-cert-auth`, are ignored on a plain HTTP URL.
    async fn warn_tls_ignored(
        &self,
        listener_kind: &str,
        url: &str,
        auth: bool,
    ) -> Result<(), Exit> {
        let is_peer = listener_kind == "peer";
        let flag = if is_peer { "--peer-client-cert-auth" } else { "--client-cert-auth" };
        if self.is_capnslog() {
            let ignored = if is_peer { "peer key/cert" } else { "key/cert" };
            let text = if auth {
                format!(
                    "while client cert auth ({flag}) is enabled. Ignored client cert auth for this url."
                )
            } else {
                format!("while peer key/cert files are presented. Ignored {ignored} files.")
            };
            return self
                .write_capnslog(
                    'W',
                    "embed",
                    &format!("The scheme of {listener_kind} url {url} is HTTP {text}"),
                )
                .await;
        }
        let line = if is_peer { [507, 573, 569] } else { [606, 665, 661] };
        let place = format!("embed/etcd.go:{}", self.source_line(line) + if auth { 3 } else { 0 });
        let scheme = if is_peer || self.source_line([0, 1, 1]) == 0 {
            "scheme is HTTP"
        } else {
            "scheme is http or unix"
        };
        let text = if auth {
            format!("{scheme} while {flag} is enabled; ignoring client cert auth for this URL")
        } else {
            format!("{scheme} while key and cert files are present; ignoring key and cert files")
        };
        let name = format!("{listener_kind}-url");
        let url = json_string(url);
        self.write_zap("warn", false, &place, &text, &[(&name, url)]).await
    }
}

/// The client listener's TLS configuration, or its error.
pub(crate) enum ListenerTls {
    /// `http`.
    Plain,
    Secure(TlsInfo),
    /// Fails before listening, with etcd's message.
    ListenError(String),
    /// Listens but fails to serve, with etcd's message.
    ServeError(String),
}

pub(crate) fn load_client_listener(
    system: &dyn System,
    files: &dyn Files,
    flags: &EtcdFlags,
) -> ListenerTls {
    let tls = &flags.client_tls;
    if let Some(name) = tls.cipher_suites.iter().find(|name| !is_cipher_suite(name)) {
        return ListenerTls::ListenError(format!("unexpected TLS cipher suite {name:?}"));
    }
    if let Err(text) = check_peers(files, flags) {
        return ListenerTls::ListenError(text);
    }
    if let Some(url) = flags.listen_client_http_urls.iter().find(|url| {
        flags.listen_client_urls.iter().any(|other| url_authority(other) == url_authority(url))
    }) {
        return ListenerTls::ListenError(format!(
            "cannot bind both --listen-client-urls and --listen-client-http-urls on the same url {url}"
        ));
    }
    let lists =
        [&flags.listen_client_urls, &flags.listen_client_http_urls, &flags.listen_metrics_urls];
    let Some(url) = lists.into_iter().flatten().find(|url| is_secure(url)) else {
        return ListenerTls::Plain;
    };
    let scheme = if system.release().profile == Profile::V3_3 { "HTTPs" } else { "HTTPS" };
    match (tls.is_empty(), tls.auto_tls) {
        (false, _) => {
            tls.load_with_gateway(files).map_or_else(ListenerTls::ServeError, ListenerTls::Secure)
        }
        (true, true) => {
            ListenerTls::Secure(generate_self_signed(system, flags, tls, &flags.listen_client_urls))
        }
        (true, false) if flags.listen_metrics_urls.contains(url) => ListenerTls::ListenError(
            "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url"
                .into(),
        ),
        (true, false) => ListenerTls::ListenError(format!(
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
            url_authority(url)
        )),
    }
}

/// The TLS configuration for peer connections. Invalid files have already been reported.
pub(crate) fn load_peer_tls(files: &dyn Files, flags: &EtcdFlags) -> Option<Box<PeerTls>> {
    let tls = &flags.peer_tls;
    let listens = flags.listen_peer_urls.iter().any(|url| is_secure(url));
    let loaded = if tls.is_empty() { None } else { tls.load(files).ok() };
    let requires_client_cert =
        tls.client_cert_auth || loaded.as_ref().is_some_and(|tls| tls.trusted_ca.is_some());
    let is_plain = !listens && loaded.is_none();
    let dialer = tls.load_client_pair(files).ok().flatten();
    let skips_names = tls.skip_client_san_verification;
    (!is_plain).then(|| {
        Box::new(PeerTls {
            listens,
            files: loaded,
            asks: requires_client_cert,
            dialer,
            skips_names,
        })
    })
}

/// The certificate that the peer listener presents to an HTTP client, if it uses TLS.
pub(crate) fn peer_listener_info(
    system: &dyn System,
    flags: &EtcdFlags,
    peers: Option<&PeerTls>,
) -> Option<Box<TlsInfo>> {
    let own = || generate_self_signed(system, flags, &flags.peer_tls, &flags.listen_peer_urls);
    peers.filter(|tls| tls.listens).map(|tls| Box::new(tls.files.clone().unwrap_or_else(own)))
}

/// Whether a URL asks for TLS.
pub fn is_secure(url: &str) -> bool {
    url.starts_with("https://") || url.starts_with("unixs:")
}

/// Host and port of a URL.
fn url_authority(url: &str) -> &str {
    url.split_once("://").map_or(url, |(_, rest)| rest)
}

/// `transport.SelfCert`: a self-signed certificate, with no client certificate required.
fn generate_self_signed(
    system: &dyn System,
    flags: &EtcdFlags,
    tls: &TlsFlags,
    urls: &[String],
) -> TlsInfo {
    let seed = format!("auto-tls {} {} {}", system.seed(), flags.name, flags.data_dir);
    let key = PrivateKey::from_seed(seed.as_bytes());
    let hosts: Vec<&str> = urls
        .iter()
        .filter_map(|url| url_authority(url).rsplit_once(':'))
        .map(|(host, _)| host.trim_start_matches('[').trim_end_matches(']'))
        .collect();
    let now_s = i64::try_from(system.wall_us() / 1_000_000).unwrap_or(0);
    let subject = Subject {
        common_name: "",
        organization: "etcd",
        hosts: &hosts,
        usage: Usage::Server,
        not_before_s: now_s,
        not_after_s: now_s + tls.self_signed_years * YEAR_S,
    };
    let cert = issue(&subject, &key.public_key(), Issuer::SelfSigned(&key));
    let cert = pem::encode("CERTIFICATE", &cert).into_bytes();
    TlsInfo { cert, key: key.to_pem().into_bytes(), ..tls.info_without_files() }
}

//! The listener's side of a TLS connection (`TLSInfo.ServerConfig`, `listener_tls.go`).

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use etcdctl::Files as _;
use member::TlsInfo;
use pki::Certificate;
use proto::tls::{TLS_1_2, TLS_1_3};
use rustls::pki_types::UnixTime;
use rustls::server::{ClientHello, NoServerSessionStorage, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls::time_provider::TimeProvider;
use rustls::{ServerConfig, SupportedCipherSuite, version};
use tokio_rustls::TlsAcceptor;

use super::errors::run_handshake;
use super::verify::Verifier;
use super::{H2, HTTP_1, Identity, crypto_provider};
use crate::os::OsFiles;
use crate::socket::{Address, Socket};

/// A client that has not finished its handshake by then is dropped.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(20);

/// The TLS flags of one listener.
#[derive(Clone, Debug, Default)]
pub struct ServerSettings {
    pub info: TlsInfo,
    /// The files of the certificate and the key, unless they were generated.
    pub paths: Option<(String, String)>,
    /// `--client-cert-auth`. A trusted CA has the same effect.
    pub requires_certificate: bool,
    /// `--client-crl-file`; empty for none.
    pub crl_file: String,
    /// A client's certificate must name its address, as on the peer listener.
    pub checks_address: bool,
}

pub struct ServerTls {
    acceptor: TlsAcceptor,
    identity: Arc<Identity>,
    settings: ServerSettings,
    clock: Arc<ShiftedClock>,
}

/// The computer's clock, moved by this many seconds.
#[derive(Debug, Default)]
struct ShiftedClock(AtomicI64);

impl TimeProvider for ShiftedClock {
    fn current_time(&self) -> Option<UnixTime> {
        let now_s = UnixTime::now().as_secs().saturating_add_signed(self.0.load(Ordering::Relaxed));
        Some(UnixTime::since_unix_epoch(Duration::from_secs(now_s)))
    }
}

/// A connection after its handshake.
pub struct AcceptedConnection {
    pub socket: Socket,
    /// The common name in the client's certificate; empty without one.
    pub common_name: String,
}

/// Why a listener dropped a connection, for the log.
#[derive(Clone, Debug, Default)]
pub struct Rejection {
    pub error: String,
    /// The alternative names in the client's certificate, if it was verified.
    pub ips: Vec<String>,
    pub names: Vec<String>,
}

impl ServerTls {
    /// # Errors
    /// The certificate, the key or the choice of cipher suites cannot be used.
    pub fn new(settings: ServerSettings) -> Result<ServerTls, String> {
        let info = &settings.info;
        let identity = Arc::new(Identity::new(&info.cert, &info.key, settings.paths.clone())?);
        let mut provider = crypto_provider();
        provider.cipher_suites.retain(|suite| is_suite_enabled(suite, &info.cipher_suites));
        let max = if info.max_version == 0 { TLS_1_3 } else { info.max_version };
        let versions: Vec<_> = [(TLS_1_2, &version::TLS12), (TLS_1_3, &version::TLS13)]
            .into_iter()
            .filter_map(|(number, it)| (info.min_version..=max).contains(&number).then_some(it))
            .collect();
        let builder = ServerConfig::builder_with_provider(Arc::new(provider))
            .with_protocol_versions(&versions)
            .map_err(|_| {
                format!("--cipher-suites={}: not in this lab", info.cipher_suites.join(","))
            })?;
        let builder = match (&info.trusted_ca, settings.requires_certificate) {
            (None, false) => builder.with_no_client_auth(),
            (ca_file, _) => {
                let verifier = Verifier::new(ca_file.as_deref().unwrap_or_default(), false, info);
                builder.with_client_cert_verifier(verifier)
            }
        };
        let mut config = builder.with_cert_resolver(identity.clone());
        config.alpn_protocols = vec![H2.to_vec(), HTTP_1.to_vec()];
        // A resumed session would skip the checks of a certificate that has since expired.
        config.session_storage = Arc::new(NoServerSessionStorage {});
        config.send_tls13_tickets = 0;
        let clock = Arc::new(ShiftedClock::default());
        config.time_provider = clock.clone();
        Ok(ServerTls { acceptor: Arc::new(config).into(), identity, settings, clock })
    }

    /// Moves the clock by which the clients' certificates are checked.
    pub fn set_clock_offset_s(&self, offset_s: i64) {
        self.clock.0.store(offset_s, Ordering::Relaxed);
    }

    /// Runs the handshake and checks the client's certificate.
    ///
    /// # Errors
    /// The handshake failed, or the certificate is revoked or has none of the required names.
    pub async fn accept(
        &self,
        socket: Socket,
        remote: Option<SocketAddr>,
    ) -> Result<AcceptedConnection, Rejection> {
        let rejected = |error: String| Rejection { error, ..Rejection::default() };
        let handshake = run_handshake(self.acceptor.accept(socket));
        let stream = match tokio::time::timeout(HANDSHAKE_TIMEOUT, handshake).await {
            Ok(Ok(stream)) => stream,
            Ok(Err(error)) => {
                let text = self.identity.current_key().err().unwrap_or(error);
                return Err(rejected(if text.starts_with("x509:") {
                    format!("tls: failed to verify certificate: {text}")
                } else {
                    text
                }));
            }
            Err(_) => return Err(rejected("i/o timeout".into())),
        };
        let chain = stream.get_ref().1.peer_certificates().unwrap_or_default().iter();
        let chain: Result<Vec<_>, _> = chain.map(|der| Certificate::parse(der)).collect();
        let chain = chain.map_err(|error| rejected(error.to_string()))?;
        let Some(leaf) = chain.first().cloned() else {
            return Ok(AcceptedConnection { socket: Box::new(stream), common_name: String::new() });
        };
        match self.check_client_certificates(&leaf, &chain, remote).await {
            Ok(()) => {
                Ok(AcceptedConnection { socket: Box::new(stream), common_name: leaf.common_name })
            }
            Err(error) => Err(Rejection {
                error,
                ips: leaf.ip_addresses.iter().map(ToString::to_string).collect(),
                names: leaf.dns_names,
            }),
        }
    }

    async fn check_client_certificates(
        &self,
        leaf: &Certificate,
        chain: &[Certificate],
        remote: Option<SocketAddr>,
    ) -> Result<(), String> {
        if !self.settings.crl_file.is_empty() {
            check_revocation(&OsFiles.read_file(&self.settings.crl_file)?, chain)?;
        }
        match remote.filter(|_| self.settings.checks_address) {
            Some(remote) => check_address(leaf, remote.ip().to_canonical()).await,
            None => Ok(()),
        }
    }
}

/// Whether a socket came from [`ServerTls::accept`].
pub(crate) fn is_tls(socket: &Socket) -> bool {
    (&**socket as &dyn std::any::Any).is::<tokio_rustls::server::TlsStream<Socket>>()
}

/// `--cipher-suites` does not apply to TLS 1.3. Go also accepts ChaCha20 without its hash.
fn is_suite_enabled(suite: &SupportedCipherSuite, names: &[String]) -> bool {
    let own = suite.suite().as_str().unwrap_or_default();
    let matches = |name: &String| own == name || own.strip_suffix("_SHA256") == Some(name);
    names.is_empty() || suite.tls13().is_some() || names.iter().any(matches)
}

/// `checkCRL`: as in etcd, only the serial numbers count, and the list's signature is not checked.
fn check_revocation(file: &[u8], chain: &[Certificate]) -> Result<(), String> {
    let serials = pki::revoked_serials(file).map_err(|error| error.to_string())?;
    let Some(revoked) = chain.iter().find(|it| serials.contains(&it.serial)) else { return Ok(()) };
    let digits = revoked.serial.iter().skip_while(|byte| **byte == 0);
    let serial: String = digits.map(|byte| format!("{byte:02x}")).collect();
    Err(format!("transport: certificate serial {serial} revoked"))
}

/// `checkCertSAN`: the client's address is in its certificate, or one of its names resolves to it, or it
/// resolves to one of the names, which may be a wildcard.
async fn check_address(leaf: &Certificate, ip: IpAddr) -> Result<(), String> {
    if leaf.ip_addresses.contains(&ip) {
        return Ok(());
    }
    if leaf.dns_names.is_empty() {
        return if leaf.ip_addresses.is_empty() {
            Ok(())
        } else {
            leaf.verify_host(&ip.to_string()).map_err(|error| error.to_string())
        };
    }
    for name in leaf.dns_names.iter().filter(|name| !name.starts_with("*.")) {
        let found = Address::Tcp(format!("{name}:0")).resolve().await.unwrap_or_default();
        if found.iter().any(|address| address.ip() == ip) {
            return Ok(());
        }
    }
    if let Ok(Ok(host)) = tokio::task::spawn_blocking(move || dns_lookup::lookup_addr(&ip)).await {
        let is_match = |name: &String| match name.strip_prefix('*') {
            Some(domain) => domain.starts_with('.') && host.ends_with(domain),
            None => *name == host,
        };
        if leaf.dns_names.iter().any(is_match) {
            return Ok(());
        }
    }
    let names = leaf.dns_names.join("\" \"");
    Err(format!("tls: \"{ip}\" does not match any of DNSNames [\"{names}\"]"))
}

impl ResolvesServerCert for Identity {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        self.current_key().ok()
    }
}

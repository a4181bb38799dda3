//! etcdctl's [`Dialer`] on TCP and Unix sockets, with TLS from rustls.
//!
//! Left out: proxies (`HTTPS_PROXY`).

use std::cell::{OnceCell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use etcdctl::LocalFuture;
use etcdctl::dial::{self, Connection, DialError, Dialer, KeepAlive, Target, TlsSettings};
use proto::Profile;
use proto::http::{Request, Response};
use tokio::time::{Instant, timeout_at};
use transport::os::decode_path;
use transport::socket::{self, Address};
use transport::tls::{self, ClientTls, Identity, Trust};

use crate::link::{Link, LinkState};
use crate::{grpc, http, roots};

/// grpc-go's limit for one attempt, from the DNS query to the server's preface.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(20);

/// The real network. Its methods must be called inside a tokio `LocalSet`.
pub struct Network {
    profile: Profile,
    system_roots: OnceCell<Vec<u8>>,
    /// By settings and ALPN name, because `check perf` opens up to 1,000 connections.
    configs: RefCell<Vec<(TlsSettings, &'static [u8], ClientTls)>>,
}

impl Network {
    /// `profile` selects the wording of errors.
    pub fn new(profile: Profile) -> Network {
        Network { profile, system_roots: OnceCell::new(), configs: RefCell::default() }
    }

    fn tls_config(&self, settings: TlsSettings, alpn: &'static [u8]) -> Result<ClientTls, String> {
        let mut configs = self.configs.borrow_mut();
        if let Some((.., config)) = configs.iter().find(|it| it.0 == settings && it.1 == alpn) {
            return Ok(config.clone());
        }
        let trust = match &settings.roots {
            _ if settings.insecure_skip_verify => Trust::Any,
            Some(roots) => Trust::Roots(roots),
            None => Trust::Roots(self.system_roots.get_or_init(roots::load)),
        };
        let identity = settings.key_pair.as_ref().map(|(cert, key)| Identity::new(cert, key, None));
        let config = ClientTls::new(trust, identity.transpose()?, alpn)?;
        configs.push((settings, alpn, config.clone()));
        Ok(config)
    }

    /// Connects and runs the TLS handshake.
    fn connect(
        &self,
        target: Target,
        alpn: &'static [u8],
        deadline: Instant,
    ) -> impl Future<Output = Result<Link, DialError>> + use<> {
        let tls = target.tls.map(|settings| self.tls_config(settings, alpn)).transpose();
        let (network, address) = match target.address {
            dial::Address::Tcp(authority) => ("tcp", Address::Tcp(authority)),
            dial::Address::Unix(path) => {
                ("unix", Address::Unix(decode_path(&path).to_string_lossy().into_owned()))
            }
        };
        async move {
            let tls = tls.map_err(DialError::Handshake)?;
            let connected = timeout_at(deadline, socket::connect(&address)).await;
            let (mut socket, addresses) = connected
                .unwrap_or_else(|_| Err(format!("dial {network} {address}: i/o timeout")))
                .map_err(DialError::Connect)?;
            if let Some(tls) = tls {
                let name = Some(address.host()).filter(|it| !it.is_empty()).unwrap_or("localhost");
                socket = timeout_at(deadline, tls.connect(name, socket))
                    .await
                    .unwrap_or_else(|_| Err("context deadline exceeded".into()))
                    .map_err(DialError::Handshake)?;
            }
            Ok(Link { socket, state: Rc::new(LinkState::new(address, addresses)) })
        }
    }
}

impl Dialer for Network {
    fn check_key_pair(&self, cert: &[u8], key: &[u8]) -> Result<(), String> {
        Identity::new(cert, key, None).map(drop)
    }

    fn dial(
        &self,
        target: Target,
        keep_alive: Option<KeepAlive>,
    ) -> LocalFuture<'static, Result<Rc<dyn Connection>, DialError>> {
        let deadline = Instant::now() + CONNECT_TIMEOUT;
        let settings =
            grpc::Settings { profile: self.profile, is_secure: target.tls.is_some(), keep_alive };
        let link = self.connect(target, tls::H2, deadline);
        let attempt = tokio::task::spawn_local(async move {
            let connection = timeout_at(deadline, grpc::handshake(link.await?, settings)).await;
            connection.unwrap_or_else(|_| Err("i/o timeout".into())).map_err(DialError::Read)
        });
        Box::pin(async move {
            let connection = attempt.await.map_err(|it| DialError::Connect(it.to_string()))??;
            Ok(Rc::new(connection) as Rc<dyn Connection>)
        })
    }

    fn round_trip<'a>(
        &'a self,
        target: Target,
        request: &'a Request,
    ) -> LocalFuture<'a, Result<Response, DialError>> {
        Box::pin(async move {
            let link = self.connect(target, tls::HTTP_1, Instant::now() + CONNECT_TIMEOUT).await?;
            http::round_trip(link, request).await.map_err(DialError::Read)
        })
    }
}

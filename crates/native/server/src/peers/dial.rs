//! HTTP/1.1 requests to a peer's URL, with the member's peer certificate.

use std::time::Duration;

use actor::PeerTls;
use bytes::Bytes;
use etcdctl::Files as _;
use etcdmain::{EtcdFlags, is_secure};
use http::{HeaderMap, Request, Response, StatusCode, header};
use http_body_util::{BodyExt as _, Empty, Limited};
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use transport::os::OsFiles;
use transport::socket::{self, Address};
use transport::tls::{self, ClientTls, Identity, Trust};

/// rafthttp's dial timeout with the default election timeout.
pub(super) const TIMEOUT: Duration = Duration::from_secs(2);
pub(super) const TIMED_OUT: &str =
    "context deadline exceeded (Client.Timeout exceeded while awaiting headers)";
const BODY_BYTES_MAX: usize = 1 << 20;

pub(crate) struct Dialer {
    tls: ClientTls,
}

impl Dialer {
    /// A member whose listener has a generated certificate does not verify those of its peers.
    pub(crate) fn new(flags: &EtcdFlags, listener: Option<&PeerTls>) -> Result<Dialer, String> {
        let files = &flags.peer_tls;
        let pairs = [
            (&files.client_cert_file, &files.client_key_file),
            (&files.cert_file, &files.key_file),
        ];
        let load = |(cert, key): (&String, &String)| {
            let paths = Some((cert.clone(), key.clone()));
            Identity::new(&OsFiles.read_file(cert)?, &OsFiles.read_file(key)?, paths)
        };
        // etcd reads these files only for an `https` URL, so that is the only time they can fail.
        let identity =
            pairs.into_iter().find(|(cert, _)| !cert.is_empty()).and_then(|it| load(it).ok());
        let roots = OsFiles.read_file(&files.trusted_ca_file).unwrap_or_default();
        let is_generated = files.auto_tls && listener.is_none_or(|tls| tls.files.is_none());
        let names = member::TlsInfo {
            allowed_cn: files.allowed_cn.clone(),
            allowed_hostname: files.allowed_hostname.clone(),
            ..Default::default()
        };
        let trust = if is_generated { Trust::Any } else { Trust::Allowed(&roots, &names) };
        Ok(Dialer { tls: ClientTls::new(trust, identity, tls::HTTP_1)? })
    }

    /// Sends a GET request on a new connection. The error is Go's.
    pub(super) async fn request(
        &self,
        url: &str,
        path: &str,
        headers: HeaderMap,
    ) -> Result<Response<Incoming>, String> {
        let address = Address::from_url(url);
        let mut socket = socket::dial(&address).await?;
        if is_secure(url) {
            socket = self.tls.connect(address.host(), socket).await?;
        }
        let handshake = hyper::client::conn::http1::handshake(TokioIo::new(socket)).await;
        let (mut sender, connection) = handshake.map_err(|error| go_error(&error))?;
        tokio::spawn(connection.with_upgrades());
        let request = Request::get(path).header(header::HOST, address.host());
        let mut request = request.body(Empty::<Bytes>::new()).map_err(|error| error.to_string())?;
        request.headers_mut().extend(headers);
        sender.send_request(request).await.map_err(|error| go_error(&error))
    }

    /// The headers and the body of a successful GET request.
    pub(super) async fn get(&self, url: &str, path: &str) -> Result<(HeaderMap, Bytes), String> {
        let get = async {
            let (parts, body) = self.request(url, path, HeaderMap::new()).await?.into_parts();
            if parts.status != StatusCode::OK {
                return Err(unexpected_status_error(parts.status));
            }
            let body = Limited::new(body, BODY_BYTES_MAX).collect().await;
            Ok((parts.headers, body.map_err(|_| "unexpected EOF")?.to_bytes()))
        };
        tokio::time::timeout(TIMEOUT, get).await.unwrap_or_else(|_| Err(TIMED_OUT.into()))
    }
}

pub(super) fn unexpected_status_error(status: StatusCode) -> String {
    format!("unexpected http status {}", status.canonical_reason().unwrap_or_default())
}

fn go_error(error: &hyper::Error) -> String {
    let source = std::error::Error::source(error).and_then(|source| source.downcast_ref());
    source.map_or("EOF".into(), tls::go_error)
}

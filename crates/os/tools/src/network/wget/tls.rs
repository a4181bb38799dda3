//! wget's TLS client, with the messages of its GnuTLS build. The machine has no system CA
//! certificates.

use certs::{ConnectError, start_handshake};
use pki::handshake::ClientConfig;
use pki::{Error, KeyPair, parse_cert_pool};
use posix::Exit;
use proto::Metadata;

use super::{AttemptError, INSECURE, Wget};

/// GnuTLS's number for a file that cannot be read.
const FILE_ERROR: i32 = -64;

impl Wget<'_> {
    /// Loads the CA and client certificate files before the first connection.
    pub(super) async fn load_tls_config(&self) -> Result<ClientConfig, Exit> {
        let read = async |letter: char| match self.process.open(&self.options.value(letter)?).await
        {
            Ok(mut reader) => Some(reader.read_to_end().await),
            Err(_) => None,
        };
        let mut config = ClientConfig::default();
        if let Some(name) = self.options.value(super::CA) {
            let file = read(super::CA).await;
            let roots =
                file.as_ref().and_then(|file| parse_cert_pool(file).ok()).unwrap_or_default();
            let text = match (&file, roots.is_empty()) {
                (None, _) => format!("ERROR: Failed to open cert {name}: ({FILE_ERROR}).\n"),
                (_, true) => format!("ERROR: Failed to open cert {name}: (0).\n"),
                _ => format!("Loaded CA certificate '{name}'\n"),
            };
            self.log(text).await?;
            config.roots = roots;
        }
        // One file may hold both certificate and key. An invalid pair is silently ignored.
        let cert = read(super::CERTIFICATE).await;
        let key = read(super::PRIVATE_KEY).await;
        if let Some((cert, key)) =
            cert.as_ref().or(key.as_ref()).zip(key.as_ref().or(cert.as_ref()))
        {
            config.key_pair = KeyPair::parse(cert, key).ok();
        }
        Ok(config)
    }

    /// Connects to `address` and verifies it as `host`. Returns the metadata to use for calls.
    pub(super) async fn connect_tls(
        &self,
        config: &ClientConfig,
        host: &str,
        address: &str,
    ) -> Result<Result<Metadata, AttemptError>, Exit> {
        let server = match start_handshake(self.process, address).await {
            Ok(server) => server,
            Err(ConnectError::Refused) => {
                self.log("failed: Connection refused.\n").await?;
                return Ok(Err(AttemptError::Fatal(4)));
            }
            Err(_) => {
                let text = "connected.\nGnuTLS: The TLS connection was non-properly terminated.\n\
                            Unable to establish SSL connection.\n";
                self.log(text).await?;
                return Ok(Err(AttemptError::Fatal(4)));
            }
        };
        self.log("connected.\n").await?;
        // In TLS 1.3 the client finishes the handshake before the server has checked its
        // certificate.
        let session = server.finish(self.process, config).await;
        if session.is_err() {
            self.log("WARNING: Could not save SSL session data for socket 3\n").await?;
        }
        let is_insecure = self.options.has(INSECURE);
        let level = if is_insecure { "WARNING" } else { "ERROR" };
        let chain = server.verify_chain(self.process, &config.roots);
        let faults = match &chain {
            Ok(()) => "",
            Err(Error::Expired(text)) if text.contains(" is before ") => "is not yet activated",
            Err(Error::Expired(_)) => "has expired",
            Err(_) => "doesn't have a known issuer",
        };
        if !faults.is_empty() {
            for problem in ["is not trusted", faults] {
                self.log(format!("{level}: The certificate of ‘{host}’ {problem}.\n")).await?;
            }
        }
        let own = match &chain {
            Err(Error::Expired(text)) if text.contains(" is before ") => {
                Some("The certificate has not yet been activated\n".to_string())
            }
            Err(Error::Expired(_)) => Some("The certificate has expired\n".into()),
            Err(_) => None,
            Ok(()) => server.chain[0]
                .verify_host(host)
                .err()
                .map(|_| format!("The certificate's owner does not match hostname ‘{host}’\n")),
        };
        if let Some(text) = &own {
            self.log(text).await?;
        }
        if !is_insecure && (chain.is_err() || own.is_some()) {
            return Ok(Err(AttemptError::Fatal(5)));
        }
        match session {
            Ok(session) => Ok(Ok(Metadata { tls_session: Some(session), ..Metadata::default() })),
            Err(_) => {
                let text = "Failed writing HTTP request: The specified session has been invalidated for some \
                            reason..\n";
                self.log(text).await?;
                Ok(Err(AttemptError::Retryable))
            }
        }
    }
}

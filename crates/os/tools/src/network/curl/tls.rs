//! curl's TLS client, with the messages of its OpenSSL build. The machine has no system CA
//! certificates.

use certs::{ConnectError, openssl_alert, start_handshake_with};
use pki::handshake::ClientConfig;
use pki::{KeyPair, PrivateKey, parse_cert_pool};
use posix::Process;
use proto::tls::{Offer, TLS_1_2};

use super::Failure;
use super::options::Options;

const OPENSSL: &str = "OpenSSL/3.0.19";

/// Connects to `address` and verifies it as `host`. Returns the session ID to use for calls.
pub(super) async fn establish_session(
    process: &Process,
    options: &Options,
    host: &str,
    address: &str,
) -> Result<u64, Failure> {
    let config = load_config(process, options).await?;
    if options.tls_max.is_some_and(|max| max < options.tls_min) {
        return Err(Failure(35, "CURL_SSLVERSION_MAX incompatible with CURL_SSLVERSION".into()));
    }
    let version = |minor: u32| TLS_1_2 - 2 + minor;
    let offer = Offer {
        min_version: if options.tls_min > 0 { version(options.tls_min) } else { 0 },
        max_version: options.tls_max.map_or(0, version),
        cipher_suites: options.cipher_suites.clone(),
    };
    let place = || {
        let port = address.rsplit_once(':').map_or("443", |(_, port)| port);
        format!("Failed to connect to {host} port {port} after 0 ms: Couldn't connect to server")
    };
    let failed = |error: ConnectError| match error {
        ConnectError::Refused => Failure(7, place()),
        ConnectError::Lost => Failure(35, "Recv failure: Connection reset by peer".into()),
        ConnectError::NoTls => {
            Failure(35, format!("{OPENSSL}: error:0A00010B:SSL routines::wrong version number"))
        }
        ConnectError::Alert(alert) => {
            let (code, alert, _) = openssl_alert(&alert);
            let text =
                format!("OpenSSL SSL_read: {OPENSSL}: error:{code}:SSL routines::{alert}, errno 0");
            Failure(56, text)
        }
    };
    let server =
        start_handshake_with(process, address, &offer).await.map_err(|error| match error {
            ConnectError::Alert(alert) => {
                let (code, alert, _) = openssl_alert(&alert);
                Failure(35, format!("{OPENSSL}: error:{code}:SSL routines::{alert}"))
            }
            error => failed(error),
        })?;
    if !options.insecure
        && let Some(why) = server.verification_error(process, &config.roots, host)
    {
        return Err(Failure(60, format!("{why}\n{DETAILS}")));
    }
    server.finish(process, &config).await.map_err(failed)
}

const DETAILS: &str = "\
More details here: https://curl.se/docs/sslcerts.html

curl failed to verify the legitimacy of the server and therefore could not
establish a secure connection to it. To learn more about this situation and
how to fix it, please visit the web page mentioned above.";

async fn load_config(process: &Process, options: &Options) -> Result<ClientConfig, Failure> {
    let mut config = ClientConfig::default();
    let read = async |name: &str| match process.open(name).await {
        Ok(mut reader) => Ok(reader.read_to_end().await),
        Err(error) => Err(error),
    };
    if !options.ca.is_empty() {
        let wrong = || Failure(77, format!("error setting certificate file: {}", options.ca));
        let file = read(&options.ca).await.map_err(|_| wrong())?;
        config.roots =
            parse_cert_pool(&file).ok().filter(|roots| !roots.is_empty()).ok_or_else(wrong)?;
    }
    if options.cert.is_empty() {
        return Ok(config);
    }
    let cert = read(&options.cert).await.map_err(|error| {
        let text = format!(
            "could not load PEM client certificate from {}, OpenSSL error error:80000002:system library::{error}, \
             (no key found, wrong pass phrase, or wrong file format?)",
            options.cert
        );
        Failure(58, text)
    })?;
    let name = if options.key.is_empty() { &options.cert } else { &options.key };
    let key_error = || Failure(58, format!("unable to set private key file: '{name}' type PEM"));
    let key = read(name).await.map_err(|_| key_error())?;
    PrivateKey::parse_pem(&key).map_err(|_| key_error())?;
    config.key_pair = Some(KeyPair::parse(&cert, &key).map_err(|_| key_error())?);
    Ok(config)
}

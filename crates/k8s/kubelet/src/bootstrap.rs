//! The kubelet's certificates (`pkg/kubelet/certificate`).
//!
//! A new node submits a CSR with the bootstrap kubeconfig from `kubeadm join`, and writes its own
//! kubeconfig once the CSR is signed. The first control plane node gets its kubeconfig from
//! kubeadm: the kubelet copies that certificate into its certificate directory and requests a new
//! one, and `kubeadm init` then points the kubeconfig there. The serving certificate is
//! self-signed.
//!
//! Left out: rotation before expiry, loading a new certificate without a restart, and RSA.

use std::rc::Rc;

use apimachinery::{ResourceExt, Value, yaml};
use client_go::{Api, Config as Server};
use pki::name::{Attribute, KINDS, Name, StringStyle};
use pki::{Certificate, Digest, Issuer, PrivateKey, Subject, Usage, pem};
use posix::{Exit, FailureKind, Process, User, path};
use serde_json::json;

use crate::config::Config;
use crate::klog::log;
use crate::manifests::pod_on_disk;

const SIGNER: &str = "kubernetes.io/kube-apiserver-client-kubelet";
const LOGGER: &str = "kubernetes.io/kube-apiserver-client-kubelet.UnhandledError";
const CSR_PATH: &str = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
const RETRY_US: u64 = 200_000;
const EXPIRY_CHECK_US: u64 = 10_000_000;
const EXPIRY_GRACE_US: u64 = 300_000_000;
const HOUR_S: i64 = 3_600;
const YEAR_S: i64 = 365 * 24 * HOUR_S;

/// Whether the kubelet has `--bootstrap-kubeconfig`, and its kubeconfig is missing, invalid or
/// expired. It exits if the bootstrap kubeconfig cannot be loaded then, as after `kubeadm join` has
/// deleted that file.
///
/// Unlike the real one, a control plane's kubelet goes on with an expired certificate, so that kubectl
/// can still show the nodes as not ready.
pub(crate) async fn is_needed(process: &Process, config: &Config) -> Result<bool, Exit> {
    if config.bootstrap_kubeconfig.is_empty() {
        return Ok(false);
    }
    let Err(cause) = check_kubeconfig(process, config).await else { return Ok(false) };
    let Err(why) = Server::load(process, &config.bootstrap_kubeconfig, "") else { return Ok(true) };
    let has_api_server =
        || pod_on_disk(process, &config.static_pod_dir, &config.name, "kube-apiserver").is_some();
    if Server::load(process, &config.kubeconfig, &config.master).is_ok() && has_api_server() {
        return Ok(false);
    }
    // The last log line names the bootstrap kubeconfig, but the regular one is at fault.
    process.note_failure(FailureKind::File, &cause);
    let text = format!("failed to run Kubelet: unable to load bootstrap kubeconfig: {why}");
    log(process, 'E', "run.go:72", "command failed", &[("err", &text)]).await;
    Err(Exit(1))
}

/// Returns why the kubeconfig cannot be used, and logs that unless the file is missing.
async fn check_kubeconfig(process: &Process, config: &Config) -> Result<(), String> {
    let path = &config.kubeconfig;
    let (place, text) = match Server::load(process, path, &config.master) {
        Err(why) if !process.files().exists(&process.absolute_path(path)) => return Err(why),
        Err(why) => (
            "bootstrap.go:241",
            format!("unable to read existing bootstrap client config from {path}: {why}"),
        ),
        Ok(server) => {
            let expired = server.client_certificate().filter(|it| is_expired(process, it));
            let Some(expired) = expired else { return Ok(()) };
            let end = format_time(u64::try_from(expired.not_after_s).unwrap_or(0) * 1_000_000);
            let subject = "part of the existing bootstrap client certificate";
            ("bootstrap.go:266", format!("{subject} in {path} is expired: {end}"))
        }
    };
    let pairs = [("err", text.as_str()), ("logger", "UnhandledError")];
    log(process, 'E', place, "Unhandled Error", &pairs).await;
    Err(text)
}

fn is_expired(process: &Process, certificate: &Certificate) -> bool {
    i64::try_from(process.kernel.wall_us() / 1_000_000).unwrap_or(0) > certificate.not_after_s
}

fn format_time(wall_us: u64) -> String {
    posix::format_date(wall_us, "%Y-%m-%d %H:%M:%S +0000 UTC")
}

/// Returns when the kubelet must exit: its certificate expired five minutes ago, and the API server
/// is responsive (`transport.go`). While the server is not, the real one logs that at every check.
pub(crate) async fn wait_for_fatal_expiry(process: &Process, certificate: &Certificate, api: &Api) {
    let kernel = &process.kernel;
    let mut valid_us = kernel.now_us();
    let mut valid_wall_us = kernel.wall_us();
    let mut has_logged = false;
    loop {
        kernel.sleep_us(EXPIRY_CHECK_US).await;
        if !is_expired(process, certificate) {
            (valid_us, valid_wall_us, has_logged) = (kernel.now_us(), kernel.wall_us(), false);
        }
        if kernel.now_us() <= valid_us + EXPIRY_GRACE_US {
            continue;
        }
        let valid = format_time(valid_wall_us);
        let pairs = [("lastCertificateAvailabilityTime", &*valid), ("shutdownThreshold", "5m0s")];
        if is_server_responsive(api).await {
            let text =
                "No valid client certificate is found and the server is responsive, exiting.";
            return log(process, 'E', "transport.go:120", text, &pairs).await;
        }
        if !std::mem::replace(&mut has_logged, true) {
            let text = "No valid client certificate is found but the server is not responsive. A \
                        restart may be necessary to retrieve new initial credentials.";
            log(process, 'E', "transport.go:123", text, &pairs).await;
        }
    }
}

/// As in client-go's `updateServerError`, a server that rejects the client is responsive. The real
/// kubelet closes its connections when the certificate expires, so the handshake must succeed too.
async fn is_server_responsive(api: &Api) -> bool {
    api.disconnect();
    api.get(CSR_PATH).await.err().is_none_or(|status| [401, 403].contains(&status.code))
}

/// Performs the TLS bootstrap and writes the kubeconfig.
pub(crate) async fn run(process: &Process, config: &Config) {
    let files = process.files();
    let bootstrap = process.absolute_path(&config.bootstrap_kubeconfig);
    let text = "Bootstrap credentials found, requesting a client certificate";
    log(process, 'I', "bootstrap.go:101", text, &[]).await;
    let Ok(server) = Server::load(process, &config.bootstrap_kubeconfig, "") else { return };
    let api = Api::new(process.kernel.clone(), &server, crate::node::NAME);
    let key = new_key(process);
    let certificate = request_certificate(process, &api, &key, &config.name).await;
    let current = store_certificate(process, config, &(certificate + &key.to_pem()));
    let read = files.read(&bootstrap).unwrap_or_default();
    let mut document = yaml::read_file(&read).unwrap_or_default();
    let user = json!({ "client-certificate": current, "client-key": current });
    // The current context may name any of the users.
    for entry in document.get_mut("users").and_then(Value::as_array_mut).into_iter().flatten() {
        *entry = json!({ "name": entry["name"], "user": user });
    }
    write_private_file(process, &config.kubeconfig, &yaml::write(&document));
}

fn new_key(process: &Process) -> PrivateKey {
    let seed: Vec<u8> = (0..4).flat_map(|_| process.kernel.random_u64().to_le_bytes()).collect();
    PrivateKey::from_seed(&seed)
}

/// The path of the current certificate and key.
fn current_cert_path(config: &Config) -> String {
    format!("{}/kubelet-client-current.pem", config.cert_dir)
}

fn write_private_file(process: &Process, path: &str, text: &str) {
    let files = process.files();
    let path = process.absolute_path(path);
    let _ = files.make_dirs(path::parent(&path), User::ROOT);
    let _ = files.write(&path, text.as_bytes(), User::ROOT);
    let _ = files.set_mode(&path, 0o600);
}

/// Stores a certificate and key in a dated file, and points the `current` link at it.
fn store_certificate(process: &Process, config: &Config, both: &str) -> String {
    let date = posix::format_date(process.kernel.wall_us(), "%Y-%m-%d-%H-%M-%S");
    let file = format!("{}/kubelet-client-{date}.pem", config.cert_dir);
    write_private_file(process, &file, both);
    let current = current_cert_path(config);
    let files = process.files();
    let place = process.absolute_path(&current);
    let _ = files.remove_file(&place);
    let _ = files.make_symlink(&place, file.as_bytes(), User::ROOT);
    current
}

/// If the current certificate is missing or expired, stores the kubeconfig's and uses it to request
/// a new one.
pub(crate) async fn rotate_certificate(process: Process, config: Config, api: Rc<Api>) {
    let files = process.files();
    let current = files.read(&process.absolute_path(current_cert_path(&config)));
    let blocks = pem::parse_blocks(&current.unwrap_or_default());
    let current = blocks.iter().find_map(|block| Certificate::parse(&block.bytes).ok());
    if !config.rotates_certificates || current.is_some_and(|it| !is_expired(&process, &it)) {
        return;
    }
    let text = files.read(&process.absolute_path(&config.kubeconfig)).unwrap_or_default();
    let document = yaml::read_file(&text).unwrap_or_default();
    let user = &document["users"][0]["user"];
    let part = |field: &str| {
        let data = user[format!("{field}-data")].as_str().and_then(golang::base64::decode_padded);
        let file =
            user[field].as_str().and_then(|file| files.read(&process.absolute_path(file)).ok());
        data.or(file).map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
    };
    let Some((certificate, key)) = part("client-certificate").zip(part("client-key")) else {
        return;
    };
    store_certificate(&process, &config, &(certificate + &key));
    let key = new_key(&process);
    let certificate = request_certificate(&process, &api, &key, &config.name).await;
    store_certificate(&process, &config, &(certificate + &key.to_pem()));
}

/// Generates a self-signed serving certificate, unless one is configured or exists.
pub(crate) fn ensure_serving_cert(process: &Process, config: &Config) {
    let path = |end: &str| format!("{}/kubelet.{end}", config.cert_dir);
    let exists = |end: &str| process.files().exists(&process.absolute_path(path(end)));
    if !config.self_signs || exists("crt") && exists("key") {
        return;
    }
    let now_s = i64::try_from(process.kernel.wall_us() / 1_000_000).unwrap_or(0);
    let subject = |common_name, hosts, usage| Subject {
        common_name,
        organization: "",
        hosts,
        usage,
        not_before_s: now_s - HOUR_S,
        not_after_s: now_s - HOUR_S + YEAR_S,
    };
    let authority_key = new_key(process);
    let key = new_key(process);
    let name = format!("{}-ca@{now_s}", config.name);
    let authority = subject(name.as_str(), &[][..], Usage::Authority);
    let authority =
        pki::issue(&authority, &authority_key.public_key(), Issuer::SelfSigned(&authority_key));
    let Ok(parsed) = Certificate::parse(&authority) else { return };
    let name = format!("{}@{now_s}", config.name);
    let hosts = [config.name.as_str()];
    let own = subject(name.as_str(), &hosts[..], Usage::Server);
    let own = pki::issue(&own, &key.public_key(), Issuer::Authority(&parsed, &authority_key));
    let chain = pem::encode("CERTIFICATE", &own) + &pem::encode("CERTIFICATE", &authority);
    write_private_file(process, &path("crt"), &chain);
    let _ = process.files().set_mode(&process.absolute_path(path("crt")), 0o644);
    write_private_file(process, &path("key"), &key.to_pem());
}

/// Requests a certificate, retrying until it is issued. Returns it as PEM.
async fn request_certificate(process: &Process, api: &Api, key: &PrivateKey, node: &str) -> String {
    let part = |short: &str, text: String| {
        let kind = KINDS.iter().find(|kind| kind.short == short);
        kind.map(|kind| Attribute { kind: *kind, text, is_joined: false })
    };
    let parts = [part("O", "system:nodes".into()), part("CN", format!("system:node:{node}"))];
    let subject = Name(parts.into_iter().flatten().collect()).to_der(StringStyle::Go);
    let request = pem::encode(
        "CERTIFICATE REQUEST",
        &pki::create_request(&subject, key, &[], Digest::Sha256),
    );
    let csr = json!({
        "apiVersion": "certificates.k8s.io/v1",
        "kind": "CertificateSigningRequest",
        "metadata": { "generateName": "csr-" },
        "spec": {
            "request": golang::base64::encode_padded(request.as_bytes()),
            "signerName": SIGNER,
            "usages": ["digital signature", "client auth"],
        },
    });
    let mut name = String::new();
    let mut is_refused = false;
    loop {
        let answer: Result<Value, _> = match name.as_str() {
            "" => api.create(CSR_PATH, &csr).await,
            name => api.get(&format!("{CSR_PATH}/{name}")).await,
        };
        match answer {
            Ok(answer) => {
                name = answer.name().into();
                let signed = answer["status"]["certificate"]
                    .as_str()
                    .and_then(golang::base64::decode_padded);
                if let Some(signed) = signed {
                    return String::from_utf8_lossy(&signed).into_owned();
                }
            }
            Err(status) => {
                if !is_refused {
                    let text =
                        "Failed while requesting a signed certificate from the control plane";
                    let why =
                        format!("cannot create certificate signing request: {}", status.message);
                    let pairs = [("err", why.as_str()), ("logger", LOGGER)];
                    log(process, 'E', "certificate_manager.go:596", text, &pairs).await;
                }
                is_refused = true;
                name.clear();
            }
        }
        process.kernel.sleep_us(RETRY_US).await;
    }
}

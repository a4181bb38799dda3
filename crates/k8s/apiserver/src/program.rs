//! The server's entry points: reads flags and files, listens, and serves
//! (`cmd/kube-apiserver/app/server.go`).
//!
//! Startup errors have upstream's wording and order: flags, the port, files, and etcd last.

use std::rc::Rc;

use apimachinery::Value;
use apimachinery::resources::{Resource as Builtin, builtin};
use pki::handshake::ClientConfig;
use pki::{KeyPair, parse_cert_pool};
use posix::{Exit, FailureKind, Note, Process, ToolResult};
use serde_json::json;

use crate::encryption::Encryption;
use crate::etcd::{self, Client, Etcd, Settings};
use crate::flags::{EtcdOverride, FlagError, Flags};
use crate::log::Log;
use crate::registry::Resource;
use crate::secure_serving::{TlsFiles, TlsListener, TlsOutcome};
use crate::serve::{Server, serve};
use crate::tokens::Signer;
use crate::{bootstrap, crds, health, report};

const RELOAD_US: u64 = 60_000_000;

/// Stops the server's tasks however the program exits.
struct ShutdownGuard(Rc<Server>);

impl Drop for ShutdownGuard {
    fn drop(&mut self) {
        report::unregister(&self.0);
        self.0.shut_down();
    }
}

/// `apiextensions-apiserver`: custom resources alone.
pub(crate) async fn run_apiextensions(process: Process) -> ToolResult {
    run(process, false).await
}

/// `kube-apiserver`.
pub(crate) async fn run_kube_apiserver(process: Process) -> ToolResult {
    run(process, true).await
}

async fn run(process: Process, serves_built_in_kinds: bool) -> ToolResult {
    let kernel = process.kernel.clone();
    let log = Log::new(&process);
    let flags = match Flags::parse(&process.name(), &process.text_arguments()) {
        Ok(flags) => Rc::new(flags),
        Err(FlagError::Parse(why)) => {
            process.note_failure(FailureKind::Flags, &why);
            process.eprint(format!("Error: {why}\n")).await?;
            return Ok(1);
        }
        Err(FlagError::Validation(why)) => {
            return fail_startup(&process, FailureKind::Flags, &why).await;
        }
    };
    process.note(Note::Invoked(flags.invocation()));
    let idle: Vec<String> = flags.ignored_flags().iter().map(|name| format!("--{name}")).collect();
    match &idle[..] {
        [] => {}
        [one] => process.eprint(format!("{one} changes nothing in this lab\n")).await?,
        all => process.eprint(format!("{} change nothing in this lab\n", all.join(", "))).await?,
    }
    log.write_line('I', "server.go:151", "Version: v1.37.2").await;
    let address = flags.text("bind-address").to_string();
    let port = flags.port();
    let place = if address.contains(':') {
        format!("[{address}]:{port}")
    } else {
        format!("{address}:{port}")
    };
    let listener = match kernel.listen(&place) {
        Ok(listener) => listener,
        Err(why) => {
            let why = format!(
                "failed to create listener: failed to listen on {place}: listen tcp {place}: bind: {why}"
            );
            return fail_startup(&process, FailureKind::Listen, &why).await;
        }
    };
    let mut tls_listener = match read_tls_files(&process, &flags)
        .and_then(|it| TlsListener::new(kernel.clone(), it))
    {
        Ok(tls_listener) => tls_listener,
        Err(why) => return fail_startup(&process, FailureKind::File, &why).await,
    };
    let encryption = match load_encryption(&process, &flags) {
        Ok(encryption) => encryption,
        Err(why) => return fail_startup(&process, FailureKind::File, &why).await,
    };
    log.write_line('I', "instance.go:244", "Using reconciler: lease").await;
    let etcd = connect_etcd(&process, &flags, encryption, &log).await?;
    let signer = match load_token_signer(&process, &flags) {
        Ok(signer) => signer,
        Err(why) => return fail_startup(&process, FailureKind::File, &why).await,
    };
    let server = Server::new(kernel, etcd, flags.etcd_prefix(), signer);
    server.modes.replace(flags.authorization_modes());
    let config_name = Some(flags.text("encryption-provider-config")).filter(|it| !it.is_empty());
    server.encryption_path.replace(config_name.map(|name| process.absolute_path(name)));
    let running = ShutdownGuard(server.clone());
    let own = crds::crd_resource(&server.prefix);
    server.registry.add(own);
    if serves_built_in_kinds {
        report::register(&server);
        let others = builtin().iter().filter(|it| it.kind != "CustomResourceDefinition");
        // `events.k8s.io` is only another view of core events.
        let others = others.filter(|it| it.group != "events.k8s.io");
        let others = others.filter_map(|it| Resource::built_in(&server.prefix, it));
        others.for_each(|resource| server.registry.add(resource));
        // Every create looks up its namespace (`NamespaceLifecycle`).
        if let Some(namespaces) = server.registry.get("", "v1", "namespaces") {
            server.start_cache(&namespaces);
        }
        server.spawn(health::sync_informers(server.clone()));
        let writer = server.clone();
        let trusted = authentication_info(&process, &flags);
        server.spawn(async move {
            bootstrap::ensure_objects(&writer, port, trusted).await;
            writer.health.is_bootstrapped.set(true);
            writer.spawn(bootstrap::keep_system_namespaces(writer.clone()));
            bootstrap::stay(&writer, port).await;
        });
    } else {
        server.health.is_bootstrapped.set(true);
        server.health.unsynced.take();
    }
    let checker = server.clone();
    server.spawn(async move { checker.etcd.check_features().await });
    for index in 0..server.etcd.clients().count() {
        server.spawn(etcd::follow_compactions(server.clone(), index));
    }
    server.spawn(crds::run_controller(server.clone()));
    let compacts_us = flags.duration_us("etcd-compaction-interval");
    if compacts_us > 0 {
        server.spawn(etcd::compact(server.clone(), compacts_us));
    }
    if flags.should_reload_encryption() {
        server.spawn(reload_encryption(
            server.clone(),
            process.clone(),
            flags.clone(),
            log.clone(),
        ));
    }
    let address = if address == "0.0.0.0" { "[::]" } else { &address };
    let text = format!("Serving securely on {address}:{port}");
    log.write_line('I', "secure_serving.go:216", &text).await;
    process.note(Note::Serving { id: 0, cluster_id: 0 });
    loop {
        let caller = listener.accept().await;
        // Renewed certificates apply to new connections.
        if caller.method() == proto::tls::HELLO
            && let Ok(material) = read_tls_files(&process, &flags)
        {
            tls_listener.reload(material);
        }
        match tls_listener.accept(&*caller) {
            TlsOutcome::Answered => {}
            entry => running.0.spawn(serve(server.clone(), caller, entry)),
        }
    }
}

/// The client CAs and proxy headers that this server trusts, published for extension API servers.
fn authentication_info(process: &Process, flags: &Flags) -> Value {
    let mut trusted = json!({});
    for name in ["client-ca-file", "requestheader-client-ca-file"] {
        let path = flags.text(name);
        if let Some(bytes) = read_file(process, path).ok().filter(|_| !path.is_empty()) {
            trusted[name] = String::from_utf8_lossy(&bytes).into();
        }
    }
    for name in [
        "allowed-names",
        "extra-headers-prefix",
        "group-headers",
        "uid-headers",
        "username-headers",
    ] {
        let name = format!("requestheader-{name}");
        let names = flags.slice(&name);
        if !names.is_empty() {
            trusted[name] = json!(names).to_string().into();
        }
    }
    trusted
}

/// Logs a startup failure and exits with status 1.
async fn fail_startup(process: &Process, kind: FailureKind, why: &str) -> ToolResult {
    process.note_failure(kind, why);
    let wall_us = process.kernel.wall_us();
    let pid = process.proc.pid;
    process.eprint(golang::klog::format_command_failure(wall_us, pid, why)).await?;
    Ok(1)
}

fn read_file(process: &Process, name: &str) -> Result<Vec<u8>, String> {
    let bytes = process.files().read(&process.absolute_path(name));
    bytes.map_err(|why| format!("open {name}: {}", why.to_lowercase()))
}

/// Reads the listener's TLS files.
fn read_tls_files(process: &Process, flags: &Flags) -> Result<TlsFiles, String> {
    let certificate = flags.text("tls-cert-file");
    let key = flags.text("tls-private-key-file");
    let serving_pair = match (certificate, key) {
        ("", "") => None,
        _ => Some((read_file(process, certificate)?, read_file(process, key)?)),
    };
    let authority = flags.text("client-ca-file");
    let client_ca = (!authority.is_empty()).then(|| read_file(process, authority)).transpose()?;
    Ok(TlsFiles { serving_pair, client_ca, client_ca_name: authority.into() })
}

/// The signer of service account tokens.
fn load_token_signer(process: &Process, flags: &Flags) -> Result<Signer, String> {
    let name = flags.text("service-account-signing-key-file");
    let issuer = flags.text("service-account-issuer");
    if name.is_empty() {
        return Ok(Signer::with_random_key(&*process.kernel, issuer));
    }
    let key = pki::PrivateKey::parse_pem(&read_file(process, name)?);
    let key = key.map_err(|_| {
        "failed to parse service-account-issuer-key-file: data does not contain a valid RSA or ECDSA private key".to_string()
    })?;
    Ok(Signer::new(key, issuer))
}

/// Loads the configuration for encryption at rest.
fn load_encryption(process: &Process, flags: &Flags) -> Result<Encryption, String> {
    let name = flags.text("encryption-provider-config");
    if name.is_empty() {
        return Ok(Encryption::default());
    }
    let text = read_file(process, name).map_err(|why| {
        let name = golang::quote::quote(name.as_bytes());
        let file = format!("error reading encryption provider configuration file {name}: {why}");
        format!("error while parsing file: error while loading file: {file}")
    })?;
    Encryption::new(&flags.etcd_prefix(), name, &apimachinery::yaml::decode_lossy(&text))
}

/// Reloads the encryption configuration every minute, keeping the old one while the file is
/// invalid.
async fn reload_encryption(server: Rc<Server>, process: Process, flags: Rc<Flags>, log: Log) {
    loop {
        server.kernel.sleep_us(RELOAD_US).await;
        match load_encryption(&process, &flags) {
            Ok(encryption) => server.etcd.encryption().replace_rules(encryption),
            Err(why) => {
                let name = flags.text("encryption-provider-config");
                let why = format!("error processing encryption config file {name}: {why}");
                let text =
                    format!("\"Unhandled Error\"{}", golang::klog::format_key_value("err", &why));
                log.write_line('E', "controller.go:182", &text).await;
            }
        }
    }
}

/// Creates the etcd clients and waits for the main one to connect. On failure the program exits as
/// with klog's `Fatal`.
async fn connect_etcd(
    process: &Process,
    flags: &Rc<Flags>,
    encryption: Encryption,
    log: &Log,
) -> Result<Etcd, Exit> {
    let connected = match load_etcd_tls(process, flags) {
        Err(why) => {
            process.note_failure(FailureKind::File, &why);
            Err(why)
        }
        Ok(tls) => {
            let kernel = &process.kernel;
            report_etcd_client(&**kernel, flags);
            let tls = Rc::new(tls);
            let own = process.clone();
            let given = flags.clone();
            let roots = tls.roots.clone();
            // Only the key pair is read again. A new CA needs a restart.
            let reload = Rc::new(move || {
                Some(ClientConfig { roots: roots.clone(), ..load_etcd_tls(&own, &given).ok()? })
            });
            let new = |urls: &[String]| {
                Client::new(kernel.clone(), urls, &tls, log.clone()).with_tls_reload(reload.clone())
            };
            let main = new(&flags.etcd_servers());
            main.wait_until_connected().await.map(|()| {
                let settings = Settings {
                    prefix: flags.etcd_prefix(),
                    log: log.clone(),
                    encryption,
                    stores_json: flags.text("storage-media-type") == "application/json",
                    has_cache: flags.is_set("watch-cache"),
                    overrides: override_clients(flags, new),
                    health_us: flags.duration_us("etcd-healthcheck-timeout"),
                    ready_us: flags.duration_us("etcd-readycheck-timeout"),
                    event_ttl_s: (flags.duration_us("event-ttl") / 1_000_000).cast_signed(),
                    lease_reuse_s: flags.int("lease-reuse-duration-seconds"),
                };
                Etcd::new(kernel.clone(), main, settings)
            })
        }
    };
    match connected {
        Ok(etcd) => Ok(etcd),
        Err(why) => {
            let text = format!("Error creating leases: error creating storage factory: {why}");
            log.write_line('F', "instance.go:237", &text).await;
            Err(Exit(255))
        }
    }
}

/// Lets the page offer etcdctl commands that reach the same etcd.
fn report_etcd_client(kernel: &dyn posix::Kernel, flags: &Flags) {
    let file = |name: &str| flags.text(name).to_string();
    let values = [
        ("--endpoints", flags.etcd_servers().join(",")),
        ("--cacert", file("etcd-cafile")),
        ("--cert", file("etcd-certfile")),
        ("--key", file("etcd-keyfile")),
    ];
    let values = values.into_iter().filter(|it| !it.1.is_empty());
    let flags = values.flat_map(|(name, value)| [name.into(), value]).collect();
    let client = world_view::kubernetes::EtcdClient { machine: kernel.name().into(), flags };
    crate::audit::Audit::for_machine(kernel).etcd_client.replace(Some(client));
}

/// The clients for `--etcd-servers-overrides`, by key prefix. Resources with the same servers share
/// one.
fn override_clients(flags: &Flags, new: impl Fn(&[String]) -> Client) -> Vec<(String, Rc<Client>)> {
    let mut known: Vec<(Vec<String>, Rc<Client>)> = Vec::new();
    let mut others = Vec::new();
    for EtcdOverride { group, resource, servers } in flags.etcd_overrides().unwrap_or_default() {
        let is_own = |it: &&Builtin| it.group == group && it.plural == resource;
        let Some(of) = builtin().iter().find(is_own) else { continue };
        let existing =
            known.iter().find(|(urls, _)| *urls == servers).map(|(_, client)| client.clone());
        let client = existing.unwrap_or_else(|| {
            let client = Rc::new(new(&servers));
            known.push((servers, client.clone()));
            client
        });
        others.push((format!("{}/{}/", flags.etcd_prefix(), of.directory), client));
    }
    others
}

/// `--etcd-cafile`, `--etcd-certfile` and `--etcd-keyfile` (`transport.TLSInfo`).
fn load_etcd_tls(process: &Process, flags: &Flags) -> Result<ClientConfig, String> {
    let text = |name: &str| flags.text(name);
    let authority = text("etcd-cafile");
    let cert = text("etcd-certfile");
    let key = text("etcd-keyfile");
    if cert.is_empty() != key.is_empty() {
        return Err(format!("KeyFile and CertFile must both be present[key: {key}, cert: {cert}]"));
    }
    let mut config = ClientConfig::default();
    if !cert.is_empty() {
        let cert = read_file(process, cert)?;
        let key = read_file(process, key)?;
        config.key_pair = Some(KeyPair::parse(&cert, &key).map_err(|error| error.to_string())?);
    }
    if !authority.is_empty() {
        config.roots =
            parse_cert_pool(&read_file(process, authority)?).map_err(|error| error.to_string())?;
    }
    Ok(config)
}

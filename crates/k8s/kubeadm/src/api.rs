//! kubeadm's API client, with retries and dry-run support.

use std::pin::pin;
use std::rc::Rc;

use apimachinery::resources::find_by_kind;
use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value, yaml};
use client_go::{Api, Config};
use posix::Kernel;
use serde_json::json;

use crate::context::Context;
use crate::dry_run::DryRun;
use crate::failure::{Failure, Outcome, WrapErr};
use crate::kubeconfig;

/// Between two attempts.
const RETRY_US: u64 = 500_000;
/// How long a failing request is retried.
const TIMEOUT_US: u64 = 60_000_000;
const LOADING: &str = "failed to load admin kubeconfig";

/// Whether requests are sent or only printed.
enum Backend {
    Live(Api),
    DryRun(DryRun),
}

pub(crate) struct Client {
    backend: Backend,
    kernel: Rc<dyn Kernel>,
    /// `https://172.30.1.2:6443`.
    server: String,
}

impl Client {
    /// A client from a kubeconfig file.
    pub(crate) fn from_file(context: &Context, path: &str) -> Outcome<Client> {
        let kubeconfig = kubeconfig::read(context, path).wrap_err(LOADING)?;
        let server = kubeconfig["clusters"][0]["cluster"]["server"].text();
        Client::from_file_with_server(context, path, server)
    }

    /// Like `from_file`, overriding the server.
    pub(crate) fn from_file_with_server(
        context: &Context,
        path: &str,
        server: &str,
    ) -> Outcome<Client> {
        let config = Config::load(&context.process, path, server).wrap_err(LOADING)?;
        Ok(Client::new(context, server, &config))
    }

    /// An anonymous client that does not verify the server's certificate.
    pub(crate) fn insecure_from_url(context: &Context, url: &str) -> Outcome<Client> {
        if !url.starts_with("https://") {
            return Ok(Client::new(context, url, &Config::without_tls(url)));
        }
        let cluster = json!({ "insecure-skip-tls-verify": true, "server": url });
        Client::from_kubeconfig(
            context,
            &json!({
                "clusters": [{ "cluster": cluster, "name": "" }],
                "contexts": [{ "context": { "cluster": "", "user": "" }, "name": "it" }],
                "current-context": "it",
            }),
        )
    }

    /// A client from an in-memory kubeconfig.
    pub(crate) fn from_kubeconfig(context: &Context, document: &Value) -> Outcome<Client> {
        // `Config::load` only reads files.
        let path = format!("/tmp/kubeadm{}.conf", context.process.kernel.random_u64());
        context.write_file(&path, yaml::write(document), 0o600)?;
        let config = Config::load(&context.process, &path, "");
        context.remove(&path)?;
        let server = document["clusters"][0]["cluster"]["server"].text();
        Ok(Client::new(context, server, &config?))
    }

    fn new(context: &Context, server: &str, config: &Config) -> Client {
        let kernel = context.process.kernel.clone();
        let backend = Backend::Live(Api::new(kernel.clone(), config, "kubeadm"));
        Client { backend, kernel, server: server.into() }
    }

    /// A dry-run client without a cluster.
    pub(crate) fn offline_dry_run(context: &Context) -> Client {
        let backend = Backend::DryRun(DryRun::new(context, None));
        Client { backend, kernel: context.process.kernel.clone(), server: String::new() }
    }

    /// Turns this into a dry-run client, which performs reads and only prints writes.
    pub(crate) fn into_dry_run(self, context: &Context) -> Client {
        let backend = match self.backend {
            Backend::Live(api) => Backend::DryRun(DryRun::new(context, Some(api))),
            into_dry_run => into_dry_run,
        };
        Client { backend, ..self }
    }

    /// Like `into_dry_run`, if `is_dry` is set.
    pub(crate) fn dry_run_if(self, context: &Context, is_dry: bool) -> Client {
        if is_dry { self.into_dry_run(context) } else { self }
    }

    /// Formats connection errors as Go's HTTP client does.
    fn wrap_connection_error(&self, method: &str, path: &str, status: Status) -> Status {
        let before = ["dial tcp", "tls: ", "remote error: ", "http2: ", "EOF"];
        if !before.iter().any(|start| status.message.starts_with(start)) {
            return status;
        }
        let message = format!("{method} \"{}{path}?timeout=10s\": {}", self.server, status.message);
        Status { message, ..status }
    }

    pub(crate) async fn get(&self, path: &str) -> Result<Value, Status> {
        let answer = match &self.backend {
            Backend::Live(api) => api.get(path).await,
            Backend::DryRun(dry_run) => dry_run.get(path).await,
        };
        answer.map_err(|status| self.wrap_connection_error("Get", path, status))
    }

    pub(crate) async fn create(&self, path: &str, object: &Value) -> Result<Value, Status> {
        let answer = match &self.backend {
            Backend::Live(api) => api.create(path, object).await,
            Backend::DryRun(dry_run) => dry_run.create(path, object).await,
        };
        answer.map_err(|status| self.wrap_connection_error("Post", path, status))
    }

    /// An object by its kind and name.
    pub(crate) async fn get_object(
        &self,
        kind: &str,
        namespace: &str,
        name: &str,
    ) -> Result<Value, Status> {
        self.get(&object_path("v1", kind, namespace, name)).await
    }

    /// One entry of a ConfigMap.
    pub(crate) async fn config_map_entry(
        &self,
        namespace: &str,
        name: &str,
        key: &str,
    ) -> Outcome<String> {
        let map = self.get_object("ConfigMap", namespace, name).await?;
        let text = map["data"][key].as_str();
        let missing = || {
            format!("unexpected error when reading {name} ConfigMap: {key} key value pair missing")
        };
        Ok(text.ok_or_else(missing)?.into())
    }

    pub(crate) async fn merge_patch(&self, path: &str, patch: &Value) -> Result<Value, Status> {
        let answer = match &self.backend {
            Backend::Live(api) => api.merge_patch(path, patch).await,
            Backend::DryRun(dry_run) => dry_run.merge_patch(path, patch).await,
        };
        answer.map_err(|status| self.wrap_connection_error("Patch", path, status))
    }

    pub(crate) async fn delete(&self, path: &str) -> Result<Value, Status> {
        let answer = match &self.backend {
            Backend::Live(api) => api.delete(path, &Value::Null).await,
            Backend::DryRun(dry_run) => dry_run.delete(path).await,
        };
        answer.map_err(|status| self.wrap_connection_error("Delete", path, status))
    }

    /// Creates or updates an object, with retries.
    pub(crate) async fn create_or_update(&self, object: &Value) -> Outcome {
        let mut left_us = TIMEOUT_US;
        loop {
            let why = match self.try_create_or_update(object).await {
                Ok(()) => return Ok(()),
                Err(why) => why,
            };
            if left_us == 0 {
                return Err(why.into());
            }
            left_us = left_us.saturating_sub(RETRY_US);
            self.kernel.sleep_us(RETRY_US).await;
        }
    }

    async fn try_create_or_update(&self, object: &Value) -> Result<(), Status> {
        let text = |field: &str| object[field].string();
        let path =
            |name: &str| object_path(&text("apiVersion"), &text("kind"), object.namespace(), name);
        let taken = match self.create(&path(""), object).await {
            Ok(_) => return Ok(()),
            Err(status) if status.reason == "AlreadyExists" => path(object.name()),
            // A service's address is allocated before its name is checked.
            Err(status) if status.reason == "Invalid" && object["kind"] == "Service" => {
                path(object.name())
            }
            Err(status) => return Err(status),
        };
        let existing = self.get(&taken).await?;
        let mut object = object.clone();
        object["metadata"]["resourceVersion"] = existing["metadata"]["resourceVersion"].clone();
        let replaced = match &self.backend {
            Backend::Live(api) => api.replace(&taken, &object).await,
            Backend::DryRun(dry_run) => dry_run.replace(&taken, &object).await,
        };
        replaced.map(|_| ())
    }
}

/// The URL path of an object, or of its collection if the name is empty.
pub(crate) fn object_path(api_version: &str, kind: &str, namespace: &str, name: &str) -> String {
    find_by_kind(api_version, kind)
        .map(|resource| resource.url_path(namespace, name))
        .unwrap_or_default()
}

/// Tries until it is done or the time is over. The error is the last attempt's.
pub(crate) async fn poll<T, F: Future<Output = Outcome<T>>>(
    context: &Context,
    limit_us: u64,
    attempt: impl Fn() -> F,
) -> Outcome<T> {
    let kernel = &context.process.kernel;
    let end_us = kernel.now_us().saturating_add(limit_us);
    loop {
        match pin!(attempt()).await {
            Err(Failure::Exit(exit)) => return Err(exit.into()),
            Err(_) if kernel.now_us() < end_us => kernel.sleep_us(RETRY_US).await,
            done => return done,
        }
    }
}

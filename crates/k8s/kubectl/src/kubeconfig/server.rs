//! Resolves the server and credentials from the context and flag overrides, after
//! `DirectClientConfig`.

use apimachinery::Value;
use cobra::pflag::FlagSet;
use posix::Process;

use super::{Config, Stanza};
use crate::failure::Failure;
use crate::files::go_error;

/// A server and a client's credentials for it.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Server {
    /// `https://127.0.0.1:6443`, without a slash at its end.
    pub(crate) url: String,
    pub(crate) is_secure: bool,
    pub(crate) host: String,
    pub(crate) port: u16,
    /// `--request-timeout`, or 0 if it is not set.
    pub(crate) timeout_ns: i64,
    pub(crate) cluster: Stanza,
    pub(crate) user: Stanza,
}

/// The part of a config that a command uses.
pub(crate) struct SelectedConfig<'c> {
    config: &'c Config,
    flags: &'c FlagSet,
    process: &'c Process,
}

/// Flags that override a cluster's fields, then those that override a user's.
const CLUSTER_FLAGS: [(&str, &str); 3] = [
    ("server", "server"),
    ("tls-server-name", "tls-server-name"),
    ("certificate-authority", "certificate-authority"),
];
const USER_FLAGS: [(&str, &str); 7] = [
    ("client-certificate", "client-certificate"),
    ("client-key", "client-key"),
    ("token", "token"),
    ("as", "as"),
    ("as-uid", "as-uid"),
    ("username", "username"),
    ("password", "password"),
];

impl<'c> SelectedConfig<'c> {
    pub(crate) fn new(config: &'c Config, flags: &'c FlagSet, process: &'c Process) -> Self {
        SelectedConfig { config, flags, process }
    }

    fn context_name(&self) -> &str {
        match self.flags.text("context") {
            "" => &self.config.current_context,
            name => name,
        }
    }

    /// The name of the cluster or user, and whether a flag set it explicitly.
    fn entry_name(&self, flag: &str, field: &str) -> (String, bool) {
        match self.flags.text(flag) {
            "" => {
                let context = self.config.contexts.get(self.context_name());
                (context.map(|context| context.text(field).to_string()).unwrap_or_default(), false)
            }
            name => (name.to_string(), true),
        }
    }

    fn cluster(&self) -> Option<Stanza> {
        let (name, is_explicit) = self.entry_name("cluster", "cluster");
        let known = self.config.clusters.get(&name);
        if known.is_none() && is_explicit {
            return None;
        }
        let mut cluster = known.cloned().unwrap_or_default();
        if cluster.text("server").is_empty() {
            let master = self.process.env.get("KUBERNETES_MASTER").map(|value| value.text());
            let master = master.filter(|url| !url.is_empty());
            cluster.set("server", master.as_deref().unwrap_or("http://localhost:8080"));
        }
        if !self.flags.text("server").is_empty() {
            cluster.fields.remove("tls-server-name");
        }
        let skips = self.flags.bool("insecure-skip-tls-verify");
        if skips || !self.flags.text("certificate-authority").is_empty() {
            for field in ["certificate-authority", "certificate-authority-data"] {
                cluster.fields.remove(field);
            }
            cluster.set("insecure-skip-tls-verify", skips);
        }
        for (flag, field) in CLUSTER_FLAGS {
            if !self.flags.text(flag).is_empty() {
                cluster.set(field, self.flags.text(flag));
            }
        }
        Some(cluster)
    }

    fn user(&self) -> Option<Stanza> {
        let (name, is_explicit) = self.entry_name("user", "user");
        let known = self.config.users.get(&name);
        if known.is_none() && is_explicit {
            return None;
        }
        let mut user = known.cloned().unwrap_or_default();
        for (flag, field) in USER_FLAGS {
            if !self.flags.text(flag).is_empty() {
                user.set(field, self.flags.text(flag));
                user.fields.remove(&format!("{field}-data"));
            }
        }
        let groups = self.flags.slice("as-group");
        if !groups.is_empty() {
            user.set("as-groups", Value::from(groups));
        }
        Some(user)
    }

    /// Validates the selected configuration (`ConfirmUsable`).
    fn validate(&self) -> Result<(), Failure> {
        let mut errors = Vec::new();
        let context = self.context_name();
        if !context.is_empty() && !self.config.contexts.contains_key(context) {
            errors.push(format!("context was not found for specified context: {context}"));
        }
        let can_read =
            |path: &str| match self.process.files().read(&self.process.absolute_path(path)) {
                Ok(_) => None,
                Err(error) => Some(format!("open {path}: {}", go_error(error))),
            };
        let name = self.entry_name("user", "user").0;
        if let Some(user) = self.user() {
            let has = |field: &str| !user.text(field).is_empty();
            let cert = has("client-certificate");
            let key = has("client-key");
            if cert || has("client-certificate-data") {
                if !key && !has("client-key-data") {
                    errors.push(format!(
                        "client-key-data or client-key must be specified for {name} to use the clientCert authentication method."
                    ));
                }
                for (field, called) in
                    [("client-certificate", "client-cert"), ("client-key", "client-key")]
                {
                    let path = user.text(field);
                    if let Some(why) = can_read(path).filter(|_| !path.is_empty()) {
                        errors.push(format!(
                            "unable to read {called} {path} for {name} due to {why}"
                        ));
                    }
                }
            }
            if has("token") && (has("username") || has("password")) {
                errors.push(format!(
                    "more than one authentication method found for {name}; found [token basicAuth], only one is allowed"
                ));
            }
        }
        let name = self.entry_name("cluster", "cluster").0;
        match self.cluster() {
            None => errors.push(format!("no server found for cluster \"{name}\"")),
            Some(cluster) => {
                let path = cluster.text("certificate-authority");
                if let Some(why) = can_read(path).filter(|_| !path.is_empty()) {
                    errors.push(format!(
                        "unable to read certificate-authority {path} for {name} due to {why}"
                    ));
                }
            }
        }
        if errors.is_empty() { Ok(()) } else { Err(Failure::Configuration(errors)) }
    }

    /// The namespace, and whether a flag set it explicitly.
    pub(crate) fn namespace(&self) -> Result<(String, bool), Failure> {
        match self.flags.text("namespace") {
            "" => {}
            name => return Ok((name.to_string(), true)),
        }
        self.validate()?;
        let context = self.config.contexts.get(self.context_name());
        let name = context.map(|context| context.text("namespace")).filter(|name| !name.is_empty());
        Ok((name.unwrap_or("default").to_string(), false))
    }

    pub(crate) fn server(&self) -> Result<Server, Failure> {
        let user_name = self.entry_name("user", "user").0;
        let cluster_name = self.entry_name("cluster", "cluster").0;
        let user = self.user();
        let user = user.ok_or_else(|| format!("auth info \"{user_name}\" does not exist"))?;
        let context = self.flags.text("context");
        if !context.is_empty() && !self.config.contexts.contains_key(context) {
            return Err(Failure::Text(format!("context \"{context}\" does not exist")));
        }
        let cluster = self.cluster();
        let cluster =
            cluster.ok_or_else(|| format!("cluster \"{cluster_name}\" does not exist"))?;
        self.validate()?;
        let timeout_ns = parse_timeout(self.flags.text("request-timeout"))?;
        let server = parse_server_url(cluster.text("server"))?;
        Ok(Server { timeout_ns, cluster, user, ..server })
    }
}

/// `--request-timeout`: a duration, or whole seconds.
fn parse_timeout(text: &str) -> Result<i64, Failure> {
    const INVALID_TIMEOUT: &str = "Invalid timeout value. Timeout must be a single integer in seconds, or an integer followed \
                         by a corresponding time unit (e.g. 1s | 2m | 3h)";
    match text.parse::<u32>() {
        _ if text.is_empty() => Ok(0),
        Ok(seconds) => Ok(i64::from(seconds) * 1_000_000_000),
        Err(_) => golang::duration::parse_ns(text).map_err(|_| INVALID_TIMEOUT.into()),
    }
}

/// The parts of `--server`, with `http` where no scheme is given.
fn parse_server_url(given: &str) -> Result<Server, Failure> {
    let text = given.trim_end_matches('/');
    let (scheme, rest) = text.split_once("://").unwrap_or(("http", text));
    let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let is_secure = scheme == "https";
    let default_port = if is_secure { 443 } else { 80 };
    let (host, port) = match authority.rsplit_once(':') {
        // A colon inside a bracketed IPv6 address does not start a port.
        Some((_, after)) if after.ends_with(']') => (authority, default_port),
        Some((host, "")) => (host, default_port),
        Some((host, port)) => match port.parse() {
            Ok(number) => (host, number),
            Err(_) => {
                return Err(Failure::Transport {
                    method: "parse".into(),
                    url: format!("{scheme}://{rest}"),
                    why: format!("invalid port \":{port}\" after host"),
                });
            }
        },
        None => (authority, default_port),
    };
    let host = host.trim_start_matches('[').trim_end_matches(']').to_string();
    Ok(Server { url: format!("{scheme}://{rest}"), is_secure, host, port, ..Server::default() })
}

//! Loads a configuration from flags, a file or a running cluster (`util/config`).

use apimachinery::yaml::Documents;
use apimachinery::{ResourceExt, Value, yaml};
use serde_json::json;

use super::{Config, defaults, merge, omit_empty, schema, validation};
use crate::context::Context;
use crate::failure::Outcome;

const GROUP: &str = "kubeadm.k8s.io/";
/// Removed API versions, each with the last kubeadm release that supported it.
const REMOVED_VERSIONS: [(&str, &str); 6] = [
    ("v1alpha1", "v1.11"),
    ("v1alpha2", "v1.12"),
    ("v1alpha3", "v1.14"),
    ("v1beta1", "v1.15"),
    ("v1beta2", "v1.22"),
    ("v1beta3", "v1.36"),
];
/// Flags that may be combined with `--config`.
const ALLOWED_WITH_CONFIG: [&str; 14] = [
    "config",
    "ignore-preflight-errors",
    "dry-run",
    "kubeconfig",
    "node-name",
    "kubeconfig-dir",
    "upload-certs",
    "print-manifest",
    "output",
    "print-join-command",
    "rootfs",
    "v",
    "log-file",
    "yes",
];

/// The address used if the host name does not resolve.
const FALLBACK_ADDRESS: &str = "0.0.0.0";

/// The document of a kind.
pub(crate) fn find_document(documents: &[Value], kind: &str) -> Option<Value> {
    documents.iter().find(|document| document["kind"] == kind).cloned()
}

/// All configurations of a file, those of Kubernetes' programs included. Unknown fields are warned of.
pub(crate) async fn read_documents(context: &Context, path: &str) -> Outcome<Vec<Value>> {
    let bytes = context
        .read_file(path)
        .map_err(|why| format!("unable to read config from \"{path}\" : {why}"))?;
    let bytes = yaml::decode_lossy(&bytes);
    let mut all: Vec<Value> = Vec::new();
    let mut twice = None;
    for document in Documents::new(&bytes) {
        let document = document.map_err(|why| {
            format!("could not interpret GroupVersionKind; unmarshal error: {why}")
        })?;
        let version = document["apiVersion"].string();
        let kind = document["kind"].string();
        if !version.contains('/') || kind.is_empty() {
            // Go prints `group/version` even if the group is empty.
            let slash = if version.contains('/') { "" } else { "/" };
            return Err(format!(
                "invalid configuration for GroupVersionKind {slash}{version}, Kind={kind}: kind \
                 and apiVersion is mandatory information that must be specified"
            )
            .into());
        }
        if all.iter().any(|other| other["kind"] == document["kind"]) {
            let text =
                format!("invalid configuration: kind \"{kind}\" is specified twice in YAML file");
            twice.get_or_insert(text);
            continue;
        }
        all.push(document);
    }
    if let Some(why) = twice {
        return Err(why.into());
    }
    let name = |document: &Value| (document["apiVersion"].string(), document["kind"].string());
    all.sort_by_key(name);
    for document in &all {
        check_document(context, document).await?;
    }
    Ok(all)
}

/// Warns about unknown fields in a document and rejects invalid ones.
async fn check_document(context: &Context, document: &Value) -> Outcome {
    let api_version = document["apiVersion"].string();
    let kind = document["kind"].string();
    let (group, version) = api_version.split_once('/').unwrap_or_default();
    if ["kubelet.config.k8s.io", "kubeproxy.config.k8s.io"].contains(&group) {
        return Ok(());
    }
    let old = REMOVED_VERSIONS.iter().find(|(old, _)| api_version == format!("{GROUP}{old}"));
    if let Some((_, last)) = old {
        return Err(format!(
            "your configuration file uses an old API spec: \"{api_version}\" (kind: \"{kind}\"). \
             Please use kubeadm {last} instead and run 'kubeadm config migrate --old-config \
             old-config-file --new-config new-config-file', which will write the new, similar spec \
             using a newer API version."
        )
        .into());
    }
    let go = format!(
        "schema.GroupVersionKind{{Group:\"{group}\", Version:\"{version}\", Kind:\"{kind}\"}}"
    );
    let place = "initconfiguration.go:332";
    let Some(fields) =
        schema::fields_for_kind(&kind).filter(|_| api_version == "kubeadm.k8s.io/v1beta4")
    else {
        context.warn(place, &format!("unknown configuration {go}")).await?;
        let text = format!(
            "[config] WARNING: Ignored configuration document with GroupVersionKind {api_version}, \
             Kind={kind}"
        );
        context.warn("initconfiguration.go:361", &text).await?;
        return Ok(());
    };
    let warning = |why: &str| format!("error unmarshaling configuration {go}: {why}");
    let tokens = document["bootstrapTokens"].items().iter();
    let mut tokens = tokens.map(|token| token["token"].string());
    let bad_token = tokens.find(|token| !token.is_empty() && !validation::is_token(token));
    let read = match bad_token {
        Some(token) => Err(invalid_token_error(&token)),
        None => schema::unknown_fields(&kind, document, fields),
    };
    match read {
        Ok(unknown) if unknown.is_empty() => {}
        Ok(unknown) => {
            let fields: Vec<String> =
                unknown.iter().map(|field| format!("unknown field \"{field}\"")).collect();
            let why = format!("strict decoding error: {}", fields.join(", "));
            context.warn(place, &warning(&why)).await?;
        }
        Err(why) => {
            context.warn(place, &warning(&why)).await?;
            return Err(why.into());
        }
    }
    Ok(())
}

/// The error for a malformed token, with the pattern as Go quotes it.
pub(crate) fn invalid_token_error(token: &str) -> String {
    let token = golang::quote::quote(token.as_bytes());
    format!(
        "the bootstrap token {token} was not of the form \
         \"\\\\A([a-z0-9]{{6}})\\\\.([a-z0-9]{{16}})\\\\z\""
    )
}

/// Rejects flags that cannot be combined with `--config`.
pub(crate) fn check_mixed_flags(context: &Context) -> Outcome {
    if !context.flags.changed("config") {
        return Ok(());
    }
    let flags = context.flags.sorted();
    let changed = flags.iter().filter(|flag| flag.changed).map(|flag| flag.spec.name);
    let mixed: Vec<&str> = changed
        .filter(|name| !ALLOWED_WITH_CONFIG.contains(name) && !name.starts_with("skip-"))
        .collect();
    if mixed.is_empty() {
        Ok(())
    } else {
        Err(format!("can not mix '--config' with arguments [{}]", mixed.join(" ")).into())
    }
}

/// The address that the machine's host name resolves to.
pub(crate) fn host_address(context: &Context) -> String {
    let own = context.process.kernel.resolve(&context.process.host_name());
    own.unwrap_or_else(|| FALLBACK_ADDRESS.into())
}

impl Config {
    /// Loads the configuration from the flags or the `--config` file.
    pub(crate) async fn load(context: &Context) -> Outcome<Config> {
        check_mixed_flags(context)?;
        let mut config = Config::static_defaults();
        match context.flags.text("config") {
            "" => config.apply_flags(context)?,
            path => config.apply_file(context, path).await?,
        }
        let name = context.flags.text("node-name");
        if !name.is_empty() {
            config.init["nodeRegistration"]["name"] = name.into();
        }
        config.default_and_validate(context)?;
        Ok(config)
    }

    async fn apply_file(&mut self, context: &Context, path: &str) -> Outcome {
        let documents = read_documents(context, path).await?;
        let init = find_document(&documents, "InitConfiguration");
        let cluster = find_document(&documents, "ClusterConfiguration");
        if init.is_none() && cluster.is_none() {
            let text = "no InitConfiguration or ClusterConfiguration kind was found in the \
                        configuration file";
            return Err(text.into());
        }
        if let Some(mut init) = init {
            omit_empty(&mut init, &["taints"]);
            merge(&mut self.init, &init);
            let tokens = self.init["bootstrapTokens"].as_array_mut().into_iter().flatten();
            for token in tokens {
                let mut whole = defaults::token();
                if token.is_object() {
                    merge(&mut whole, token);
                }
                *token = whole;
            }
        }
        if let Some(cluster) = cluster {
            self.apply_cluster_config(cluster);
        }
        self.apply_component_configs(&documents);
        Ok(())
    }

    fn apply_component_configs(&mut self, documents: &[Value]) {
        let kubelet = find_document(documents, "KubeletConfiguration");
        let proxy = find_document(documents, "KubeProxyConfiguration");
        (self.has_custom_kubelet, self.has_custom_proxy) = (kubelet.is_some(), proxy.is_some());
        (self.kubelet, self.proxy) = (kubelet.unwrap_or_default(), proxy.unwrap_or_default());
    }

    fn apply_flags(&mut self, context: &Context) -> Outcome {
        let flags = &context.flags;
        let texts = [
            ("control-plane-endpoint", "controlPlaneEndpoint"),
            ("cert-dir", "certificatesDir"),
            ("image-repository", "imageRepository"),
            ("kubernetes-version", "kubernetesVersion"),
        ];
        for (flag, field) in texts.into_iter().filter(|(flag, _)| flags.changed(flag)) {
            self.cluster[field] = flags.text(flag).into();
        }
        let networks = [
            ("pod-network-cidr", "podSubnet"),
            ("service-cidr", "serviceSubnet"),
            ("service-dns-domain", "dnsDomain"),
        ];
        for (flag, field) in networks.into_iter().filter(|(flag, _)| flags.changed(flag)) {
            self.cluster["networking"][field] = flags.text(flag).into();
        }
        let names = flags.slice("apiserver-cert-extra-sans");
        if !names.is_empty() {
            self.cluster["apiServer"]["certSANs"] = json!(names);
        }
        if flags.changed("apiserver-bind-port") {
            self.init["localAPIEndpoint"]["bindPort"] = flags.int("apiserver-bind-port").into();
        }
        let address = flags.text("apiserver-advertise-address");
        self.init["localAPIEndpoint"]["advertiseAddress"] = address.into();
        if !flags.text("cri-socket").is_empty() {
            self.init["nodeRegistration"]["criSocket"] = flags.text("cri-socket").into();
        }
        if !flags.text("certificate-key").is_empty() {
            self.init["certificateKey"] = flags.text("certificate-key").into();
        }
        let token = flags.text("token");
        if !token.is_empty() {
            if !validation::is_token(token) {
                return Err(invalid_token_error(token).into());
            }
            self.init["bootstrapTokens"][0]["token"] = token.into();
        }
        if flags.changed("token-ttl") {
            let ttl = golang::duration::format_ns(flags.duration_ns("token-ttl"));
            self.init["bootstrapTokens"][0]["ttl"] = ttl.into();
        }
        Ok(())
    }

    /// Fills in dynamic defaults (node name, address, a random token, the version), then validates.
    fn default_and_validate(&mut self, context: &Context) -> Outcome {
        let tokens = self.init["bootstrapTokens"].as_array_mut().into_iter().flatten();
        for token in tokens.filter(|token| token["token"].text().is_empty()) {
            token["token"] = random_token(context).into();
        }
        let name = match self.node_name() {
            name if name.is_empty() => context.process.host_name(),
            name => name,
        };
        self.init["nodeRegistration"]["name"] = name.trim().to_lowercase().into();
        self.set_default_taints();
        let address = self.advertise_address();
        if address.is_empty() {
            self.init["localAPIEndpoint"]["advertiseAddress"] = host_address(context).into();
        } else if address.parse::<core::net::IpAddr>().is_err() {
            return Err(format!(
                "couldn't use \"{address}\" as \"apiserver-advertise-address\", must be ipv4 or \
                 ipv6 address"
            )
            .into());
        }
        self.resolve_version()?;
        let endpoint = self.cluster["controlPlaneEndpoint"].string();
        if !endpoint.is_empty() && !endpoint.contains(':') {
            let port = self.port();
            self.cluster["controlPlaneEndpoint"] = format!("{endpoint}:{port}").into();
        }
        omit_empty(&mut self.cluster, &[]);
        self.set_component_defaults();
        self.validate()?;
        if !self.cluster["featureGates"].is_null()
            || !context.flags.text("feature-gates").is_empty()
        {
            return Err(crate::failure::Failure::unsupported("a feature gate"));
        }
        if !self.init["patches"].is_null() || !context.flags.text("patches").is_empty() {
            return Err(crate::failure::Failure::unsupported("a directory of patches"));
        }
        Ok(())
    }

    /// An API server must have an address of this machine.
    pub(crate) fn check_address(&self) -> Outcome {
        match self.advertise_address().as_str() {
            address @ (FALLBACK_ADDRESS | "::") => {
                Err(format!("cannot use \"{address}\" as the bind address for the API Server")
                    .into())
            }
            _ => Ok(()),
        }
    }

    /// The configuration that a cluster keeps, for a node of it.
    pub(crate) fn from_cluster(
        context: &Context,
        cluster: &str,
        kubelet: &str,
        address: &str,
    ) -> Outcome<Config> {
        let mut config = Config::static_defaults();
        let cluster = yaml::read(cluster).and_then(|cluster| {
            let fields = schema::fields_for_kind("ClusterConfiguration").unwrap_or_default();
            schema::unknown_fields("ClusterConfiguration", &cluster, fields).map(|_| cluster)
        });
        let cluster =
            cluster.map_err(|why| format!("failed to decode cluster configuration data: {why}"))?;
        if cluster.is_object() {
            config.apply_cluster_config(cluster);
        }
        config.kubelet =
            yaml::read(kubelet).map_err(|why| format!("failed to get component configs: {why}"))?;
        config.init["localAPIEndpoint"]["advertiseAddress"] = address.into();
        config.default_and_validate(context)?;
        Ok(config)
    }
}

/// A random bootstrap token of the form `abcdef.0123456789abcdef`.
pub(crate) fn random_token(context: &Context) -> String {
    const LETTERS: &[u8; 36] = b"0123456789abcdefghijklmnopqrstuvwxyz";
    let letter = |byte: u8| char::from(LETTERS[usize::from(byte) % LETTERS.len()]);
    let mut token: String = context.random_bytes(22).into_iter().map(letter).collect();
    token.insert(6, '.');
    token
}

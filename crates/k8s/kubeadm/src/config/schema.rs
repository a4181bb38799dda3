//! The configuration schema, used to warn about unknown fields and reject wrong types with the
//! messages of Go's strict decoder (`util/config/strict`). Kubelet and kube-proxy configurations
//! are not checked.

use apimachinery::Value;

/// A field's type, with its Go name.
pub(super) enum Type {
    Text,
    Flag,
    Number,
    /// A Kubernetes API type, which is not checked.
    Other,
    List(&'static str, &'static Type),
    Object(&'static str, Fields),
}

pub(super) type Fields = &'static [(&'static str, Type)];

use Type::{Flag, List, Number, Object, Other, Text};

const TEXTS: Type = List("[]string", &Text);
const ARGUMENTS: Type =
    List("[]v1beta4.Arg", &Object("v1beta4.Arg", &[("name", Text), ("value", Text)]));
const VOLUMES: Type = List(
    "[]v1beta4.HostPathMount",
    &Object(
        "v1beta4.HostPathMount",
        &[
            ("name", Text),
            ("hostPath", Text),
            ("mountPath", Text),
            ("readOnly", Flag),
            ("pathType", Text),
        ],
    ),
);
const VARIABLES: Type = List("[]v1beta4.EnvVar", &Other);
const COMPONENT: Type = Object(
    "v1beta4.ControlPlaneComponent",
    &[("extraArgs", ARGUMENTS), ("extraVolumes", VOLUMES), ("extraEnvs", VARIABLES)],
);
const API_SERVER: Type = Object(
    "v1beta4.APIServer",
    &[
        ("extraArgs", ARGUMENTS),
        ("extraVolumes", VOLUMES),
        ("extraEnvs", VARIABLES),
        ("certSANs", TEXTS),
    ],
);
const LOCAL_ETCD: Type = Object(
    "v1beta4.LocalEtcd",
    &[
        ("imageRepository", Text),
        ("imageTag", Text),
        ("dataDir", Text),
        ("extraArgs", ARGUMENTS),
        ("extraEnvs", VARIABLES),
        ("serverCertSANs", TEXTS),
        ("peerCertSANs", TEXTS),
    ],
);
const EXTERNAL_ETCD: Type = Object(
    "v1beta4.ExternalEtcd",
    &[
        ("endpoints", TEXTS),
        ("httpEndpoints", TEXTS),
        ("caFile", Text),
        ("certFile", Text),
        ("keyFile", Text),
    ],
);
const TIMEOUTS: Type = Object(
    "v1beta4.Timeouts",
    &[
        ("controlPlaneComponentHealthCheck", Text),
        ("kubeletHealthCheck", Text),
        ("kubernetesAPICall", Text),
        ("etcdAPICall", Text),
        ("tlsBootstrap", Text),
        ("discovery", Text),
        ("upgradeManifests", Text),
    ],
);
const ENDPOINT: Type =
    Object("v1beta4.APIEndpoint", &[("advertiseAddress", Text), ("bindPort", Number)]);
const REGISTRATION: Type = Object(
    "v1beta4.NodeRegistrationOptions",
    &[
        ("name", Text),
        ("criSocket", Text),
        ("taints", List("[]v1.Taint", &Other)),
        ("kubeletExtraArgs", ARGUMENTS),
        ("ignorePreflightErrors", TEXTS),
        ("imagePullPolicy", Text),
        ("imagePullSerial", Flag),
    ],
);
const PATCHES: Type = Object("v1beta4.Patches", &[("directory", Text)]);

const CLUSTER: Fields = &[
    ("apiVersion", Text),
    ("kind", Text),
    ("etcd", Object("v1beta4.Etcd", &[("local", LOCAL_ETCD), ("external", EXTERNAL_ETCD)])),
    (
        "networking",
        Object(
            "v1beta4.Networking",
            &[("serviceSubnet", Text), ("podSubnet", Text), ("dnsDomain", Text)],
        ),
    ),
    ("kubernetesVersion", Text),
    ("controlPlaneEndpoint", Text),
    ("apiServer", API_SERVER),
    ("controllerManager", COMPONENT),
    ("scheduler", COMPONENT),
    (
        "dns",
        Object("v1beta4.DNS", &[("imageRepository", Text), ("imageTag", Text), ("disabled", Flag)]),
    ),
    ("proxy", Object("v1beta4.Proxy", &[("disabled", Flag)])),
    ("certificatesDir", Text),
    ("imageRepository", Text),
    ("featureGates", Other),
    ("clusterName", Text),
    ("encryptionAlgorithm", Text),
    ("certificateValidityPeriod", Text),
    ("caCertificateValidityPeriod", Text),
];
const INIT: Fields = &[
    ("apiVersion", Text),
    ("kind", Text),
    (
        "bootstrapTokens",
        List(
            "[]v1.BootstrapToken",
            &Object(
                "v1.BootstrapToken",
                &[
                    ("token", Text),
                    ("description", Text),
                    ("ttl", Text),
                    ("expires", Text),
                    ("usages", TEXTS),
                    ("groups", TEXTS),
                ],
            ),
        ),
    ),
    ("dryRun", Flag),
    ("nodeRegistration", REGISTRATION),
    ("localAPIEndpoint", ENDPOINT),
    ("certificateKey", Text),
    ("skipPhases", TEXTS),
    ("patches", PATCHES),
    ("timeouts", TIMEOUTS),
];
const JOIN: Fields = &[
    ("apiVersion", Text),
    ("kind", Text),
    ("dryRun", Flag),
    ("nodeRegistration", REGISTRATION),
    ("caCertPath", Text),
    (
        "discovery",
        Object(
            "v1beta4.Discovery",
            &[
                (
                    "bootstrapToken",
                    Object(
                        "v1beta4.BootstrapTokenDiscovery",
                        &[
                            ("token", Text),
                            ("apiServerEndpoint", Text),
                            ("caCertHashes", TEXTS),
                            ("unsafeSkipCAVerification", Flag),
                        ],
                    ),
                ),
                ("file", Object("v1beta4.FileDiscovery", &[("kubeConfigPath", Text)])),
                ("tlsBootstrapToken", Text),
            ],
        ),
    ),
    (
        "controlPlane",
        Object(
            "v1beta4.JoinControlPlane",
            &[("localAPIEndpoint", ENDPOINT), ("certificateKey", Text)],
        ),
    ),
    ("skipPhases", TEXTS),
    ("patches", PATCHES),
    ("timeouts", TIMEOUTS),
];

/// The fields of a kind; `None` if it is not checked.
pub(super) fn fields_for_kind(kind: &str) -> Option<Fields> {
    match kind {
        "ClusterConfiguration" => Some(CLUSTER),
        "InitConfiguration" => Some(INIT),
        "JoinConfiguration" => Some(JOIN),
        _ => None,
    }
}

/// The paths of unknown fields.
///
/// # Errors
/// Go's message for a value of the wrong type.
pub(super) fn unknown_fields(
    kind: &str,
    value: &Value,
    fields: Fields,
) -> Result<Vec<String>, String> {
    let mut found = Vec::new();
    check_value(kind, "", value, &Object("", fields), &mut found)?;
    Ok(found)
}

fn check_value(
    kind: &str,
    path: &str,
    value: &Value,
    wanted: &Type,
    found: &mut Vec<String>,
) -> Result<(), String> {
    let name = match wanted {
        Text => "string",
        Flag => "bool",
        Number => "int32",
        Other => return Ok(()),
        List(name, _) | Object(name, _) => name,
    };
    let is = match (value, wanted) {
        (Value::Null, _) | (Value::String(_), Text) | (Value::Bool(_), Flag) => return Ok(()),
        (Value::Number(number), Number) if number.is_i64() => return Ok(()),
        (Value::Array(items), List(_, inner)) => {
            for (at, item) in items.iter().enumerate() {
                check_value(kind, &format!("{path}[{at}]"), item, inner, found)?;
            }
            return Ok(());
        }
        (Value::Object(given), Object(_, fields)) => {
            for (name, value) in given {
                let dot = if path.is_empty() { "" } else { "." };
                let path = format!("{path}{dot}{name}");
                match fields.iter().find(|(own, _)| own == name) {
                    Some((_, wanted)) => check_value(kind, &path, value, wanted, found)?,
                    None => found.push(path),
                }
            }
            return Ok(());
        }
        (Value::String(_), _) => "string",
        (Value::Bool(_), _) => "bool",
        (Value::Number(_), _) => "number",
        (Value::Array(_), _) => "array",
        (Value::Object(_), _) => "object",
    };
    // Go's error omits list indexes.
    let path: String =
        path.split('[').map(|part| part.split(']').next_back().unwrap_or("")).collect();
    Err(format!("json: cannot unmarshal {is} into Go struct field {kind}.{path} of type {name}"))
}

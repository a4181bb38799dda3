//! Invalid input, with the errors of real kubeadm (1.34.3; version numbers are the lab's).

use posix::User;

use super::{CONFIGURATION, bench, run_ok};

const HINT: &str = "To see the stack trace of this error execute with --v=5 or higher\n";
const HEAD: &str = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n";

#[test]
fn configurations_are_refused_as_by_the_real_one() {
    let bench = bench();
    for (file, expected) in [
        (
            "apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\n  a: b\n".to_string(),
            "could not interpret GroupVersionKind; unmarshal error: error converting YAML to JSON: \
             yaml: line 3: mapping values are not allowed in this context",
        ),
        (
            "kind: InitConfiguration\n".into(),
            "invalid configuration for GroupVersionKind /, Kind=InitConfiguration: kind and \
             apiVersion is mandatory information that must be specified",
        ),
        (
            "apiVersion: v1\nkind: ConfigMap\n".into(),
            "invalid configuration for GroupVersionKind /v1, Kind=ConfigMap: kind and apiVersion \
             is mandatory information that must be specified",
        ),
        (
            "apiVersion: kubeadm.k8s.io/v1beta2\nkind: ClusterConfiguration\n".into(),
            "your configuration file uses an old API spec: \"kubeadm.k8s.io/v1beta2\" (kind: \
             \"ClusterConfiguration\"). Please use kubeadm v1.22 instead and run 'kubeadm config \
             migrate --old-config old-config-file --new-config new-config-file', which will write \
             the new, similar spec using a newer API version.",
        ),
        (
            format!("{HEAD}---\n{HEAD}"),
            "invalid configuration: kind \"ClusterConfiguration\" is specified twice in YAML file",
        ),
        (
            String::new(),
            "no InitConfiguration or ClusterConfiguration kind was found in the configuration file",
        ),
        (
            format!("{HEAD}kubernetesVersion: foo\n"),
            "version \"foo\" doesn't match patterns for neither semantic version nor labels \
             (stable, latest, ...)",
        ),
        (
            format!("{HEAD}kubernetesVersion: v1.30.3\n"),
            "this version of kubeadm only supports deploying clusters with the control plane \
             version >= 1.36.0. Current version: v1.30.3",
        ),
        (
            format!(
                "{HEAD}networking:\n  podSubnet: 10.0.0.0/40\n  serviceSubnet: 10.96.0.0/30\n  \
                 dnsDomain: A_b\nencryptionAlgorithm: X\ncertificatesDir: pki\n"
            ),
            "[networking.dnsDomain: Invalid value: \"A_b\": a lowercase RFC 1123 subdomain must \
             consist of lower case alphanumeric characters, '-' or '.', and must start and end \
             with an alphanumeric character (e.g. 'example.com', regex used for validation is \
             '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*'), \
             networking.serviceSubnet: Invalid value: \"10.96.0.0/30\": subnet with 4 address(es) \
             is too small, the minimum is 10, networking.podSubnet: Invalid value: \
             \"10.0.0.0/40\": couldn't parse subnet, certificatesDir: Invalid value: \"pki\": path \
             is not absolute, encryptionAlgorithm: Invalid value: \"X\": Invalid encryption \
             algorithm \"X\". Must be one of [ECDSA-P256 ECDSA-P384 RSA-2048 RSA-3072 RSA-4096]]",
        ),
    ] {
        bench.write("/root/bad.yaml", &file);
        let done = bench.kubeadm("init phase certs ca --config bad.yaml");
        assert_eq!((done.status, done.err), (1, format!("error: {expected}\n{HINT}")), "{file}");
        assert!(!bench.exists("/etc/kubernetes/pki"), "{file}");
    }
}

#[test]
fn unknown_configuration_fields_cause_warnings() {
    let bench = bench();
    let go = "schema.GroupVersionKind{Group:\"kubeadm.k8s.io\", Version:\"v1beta4\", \
              Kind:\"ClusterConfiguration\"}";
    let own = "encryptionAlgorithm: ECDSA-P256\nfoo: 1\netcd:\n  local:\n    data: x\n";
    bench.write("/root/bad.yaml", &format!("{HEAD}{own}"));
    let done = bench.kubeadm("init phase certs ca --config bad.yaml");
    let expected = format!(
        "] error unmarshaling configuration {go}: strict decoding error: unknown field \
         \"etcd.local.data\", unknown field \"foo\"\n"
    );
    assert!(done.status == 0 && done.err.ends_with(&expected), "{done:?}");
    assert_eq!(done.out, "[certs] Generating \"ca\" certificate and key\n");
    bench.write("/root/bad.yaml", &format!("{HEAD}clusterName: 5\n"));
    let done = bench.kubeadm("init phase certs ca --config bad.yaml");
    let why = "json: cannot unmarshal number into Go struct field ClusterConfiguration.clusterName \
               of type string";
    let expected = format!("] error unmarshaling configuration {go}: {why}\nerror: {why}\n{HINT}");
    assert!(done.status == 1 && done.err.ends_with(&expected), "{done:?}");
}

#[test]
fn commands_are_refused_as_by_the_real_one() {
    let bench = bench();
    for (line, expected) in [
        ("foo", "unknown command \"foo\" for \"kubeadm\""),
        ("initt", "unknown command \"initt\" for \"kubeadm\"\n\nDid you mean this?\n\tinit\n"),
        ("init --foo", "unknown flag: --foo"),
        ("init x", "unknown command \"x\" for \"kubeadm init\""),
        ("init phase certs foo", "unknown command \"foo\" for \"kubeadm init phase certs\""),
        ("certs renew foo", "unknown command \"foo\" for \"kubeadm certs renew\""),
        ("certs renew all x", "unknown command \"x\" for \"kubeadm certs renew all\""),
        ("init phase certs", "\nerror: subcommand is required"),
        ("version -o x", "invalid output format: x"),
        (
            "init --config c.yaml --pod-network-cidr 10.0.0.0/8",
            "can not mix '--config' with arguments [pod-network-cidr]",
        ),
        (
            "init phase certs ca --config missing.yaml",
            "unable to read config from \"missing.yaml\" : open missing.yaml: no such file or \
             directory",
        ),
        (
            "init --apiserver-advertise-address 1.2",
            "couldn't use \"1.2\" as \"apiserver-advertise-address\", must be ipv4 or ipv6 address",
        ),
        (
            "init --token abc",
            "the bootstrap token \"abc\" was not of the form \
             \"\\\\A([a-z0-9]{6})\\\\.([a-z0-9]{16})\\\\z\"",
        ),
        (
            "token create --ttl x",
            "invalid argument \"x\" for \"--ttl\" flag: time: invalid duration \"x\"",
        ),
        (
            "token list --kubeconfig /nowhere",
            "failed to load admin kubeconfig: open /nowhere: no such file or directory",
        ),
        (
            "token delete",
            "missing argument; 'token delete' is missing token of form \
             \"\\\\A([a-z0-9]{6})\\\\.([a-z0-9]{16})\\\\z\" or \"\\\\A([a-z0-9]{6})\\\\z\"",
        ),
        ("join", "discovery: Invalid value: \"\": bootstrapToken or file must be set"),
        (
            "join 1.2.3.4 --token abcdef.0123456789abcdef \
             --discovery-token-unsafe-skip-ca-verification",
            "discovery.bootstrapToken.apiServerEndpoint: Invalid value: \"1.2.3.4\": address \
             1.2.3.4: missing port in address",
        ),
        ("upgrade apply", "missing one or more required arguments. Required arguments: [version]"),
    ] {
        let done = bench.kubeadm(line);
        // The hint follows even an error that ends with a newline.
        assert_eq!((done.status, done.err), (1, format!("error: {expected}\n{HINT}")), "{line}");
    }
    let absent = bench.kubeadm("certs generate-csr");
    assert_eq!(absent.err, "error: kubeadm certs generate-csr is not in this lab\n");
}

#[test]
fn missing_or_mismatched_keys_are_reported() {
    let bench = bench();
    let apiserver = "init phase certs apiserver --config c.yaml";
    let message = |expected: &str| {
        let done = bench.kubeadm(apiserver);
        assert_eq!((done.status, done.err), (1, format!("error: {expected}\n{HINT}")));
    };
    message(
        "error execution phase certs/apiserver: couldn't load CA certificate ca: couldn't load ca \
         certificate authority from /etc/kubernetes/pki",
    );
    run_ok(&bench, "init phase certs ca --config c.yaml");
    let key = "/etc/kubernetes/pki/ca.key";
    let whole = bench.read("/etc/kubernetes/pki/ca.crt");
    bench.write(key, "garbage\n");
    message(
        "error execution phase certs/apiserver: couldn't load CA certificate ca: failure loading \
         ca certificate authority: failed to load key: couldn't load the private key file \
         /etc/kubernetes/pki/ca.key: error reading private key file /etc/kubernetes/pki/ca.key: \
         data does not contain a valid RSA or ECDSA private key",
    );
    let keyless = run_ok(&bench, "init phase certs ca --config c.yaml");
    assert_eq!(keyless, "[certs] Using existing ca keyless certificate authority\n");
    bench.remove(key);
    message(
        "invalid or incomplete external CA: failure loading key for apiserver: couldn't load the \
         private key file /etc/kubernetes/pki/apiserver.key: open \
         /etc/kubernetes/pki/apiserver.key: no such file or directory",
    );
    bench.remove("/etc/kubernetes/pki");
    run_ok(&bench, "init phase certs ca --config c.yaml");
    bench.write("/etc/kubernetes/pki/ca.crt", &whole);
    message(
        "error execution phase certs/apiserver: unable to sign certificate: x509: provided \
         PrivateKey doesn't match parent's PublicKey",
    );
}

#[test]
fn init_requires_root() {
    let bench = bench();
    bench.write("/tmp/c.yaml", CONFIGURATION);
    let done = bench.kubeadm_as(User { id: 1_000, group: 1_000 }, "init --config /tmp/c.yaml");
    let expected = "[preflight] Some fatal errors occurred:
\t[ERROR IsPrivilegedUser]: user is not running as root
[preflight] If you know what you are doing, you can make a check non-fatal with `--ignore-preflight-errors=...`
error: error execution phase preflight: preflight checks failed
";
    assert_eq!((done.status, done.err), (1, format!("{expected}{HINT}")));
}

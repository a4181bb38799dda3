//! Against values that a real kube-apiserver 1.34 has written, each at its own key.

use std::rc::Rc;

use apimachinery::protobuf;
use golang::base64::decode_padded;
use posix::Kernel;

use super::*;
use crate::tests::bench::Bench;

const LONG: &str = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
const SHORT: &str = "AAECAwQFBgcICQoLDA0ODw==";

/// Secrets with AES-CBC, configmaps with AES-GCM, service accounts with secretbox.
fn config(name: &str) -> String {
    format!(
        "kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources:
  - resources: [secrets]
    providers:
      - aescbc: {{keys: [{{name: {name}, secret: {LONG}}}]}}
      - identity: {{}}
  - resources: [configmaps]
    providers:
      - aesgcm: {{keys: [{{name: g1, secret: {SHORT}}}]}}
      - identity: {{}}
  - resources: [serviceaccounts]
    providers:
      - secretbox: {{keys: [{{name: s1, secret: {LONG}}}]}}
"
    )
}

fn encryption(config: &str) -> Encryption {
    Encryption::new("/registry", "enc.yaml", config).unwrap()
}

fn stored(text: &str) -> Bytes {
    decode_padded(text).unwrap().into()
}

const SECRET: &str = "\
    azhzOmVuYzphZXNjYmM6djE6a2V5MTqNtsN8Qq2kDzIR6sc5tWY0NserHhQBfqE1uKU0Wr++C5QE8BUdFkQsBRsplLFLxteEPs1T\
    YKckDkmue/OgncJqXttCLpRf9eSVw7FzeST0+mNk/doCh4lleoK+ykFVq3BYjn98Reg5nickMs4mnvVMiCAOW6mUm8GffQnx0Vqm\
    zixNZHJCjgE9SaJTVgplSrX0mrZlNHQYClxOa9uR+AtEXFfKXiOZ3nAuPwP4nnFH/2UwgeZb5aksipaQ/ySrs8lp5OPn0d96cMVa\
    o4k1f1XZrDGE2LxM8BjqtCtbXezz8ZHx0BmKaHFlzw3gGqL6xoA3ZEFzaVEbnfJOtjO/q6ra";
const MAP: &str = "\
    azhzOmVuYzphZXNnY206djE6ZzE6S3v9HEPcVoTp20Yve4RKYpTyhVTvvzRHxUnanYB8ugm7BFjY7mZWm5EuVX2R6pFv4wDq+aQm\
    lflFr+7XwZys59G1IdXMze4+RCb2dMHE8H1Sr3NL5y4909uPXHhx1o0btLA5z3Z3zPkLpB/g/IlPC1TV3cfKnXPZoKljVdcCHB5A\
    8qC1iVWoIPTa1vF69N9lZpEiq86N4HRhu399SftpYxG46WJ8wAuSJzy+FHw6HLRJqE2h+JjsQ1XHMNcxqDW55wUixiWkBdZ4e3Z9\
    MNFEDkdTwSpfQ0telWBXpTRM";
const ACCOUNT: &str = "\
    azhzOmVuYzpzZWNyZXRib3g6djE6czE6FU5W/X91uRbO4zBXtXTE+07OsJD6caVrWLvkGDWXHqXRWxRveQXiewdXJq8biuP5pZpp\
    PW5fcaQUA8913VXoXZGJBaP5gT3n+YYUaYUbVASnii0PJjxeubnusdrj5Va+pXVNOrxHaya0OzI4G/6BHgtKnpTuG6kCH/Ppx923\
    0LBDcOkO3zG+hdXBw3/AWTHb5sg=";

const SECRET_KEY: &str = "/registry/secrets/default/db";
const MAP_KEY: &str = "/registry/configmaps/default/app";

#[test]
fn values_encrypted_by_a_real_server_can_be_decrypted() {
    let encryption = encryption(&config("key1"));
    for (key, value, kind, name) in [
        (SECRET_KEY, SECRET, "Secret", "db"),
        (MAP_KEY, MAP, "ConfigMap", "app"),
        ("/registry/serviceaccounts/default/robot", ACCOUNT, "ServiceAccount", "robot"),
    ] {
        let opened = encryption.decrypt(key, &stored(value)).unwrap();
        let object = protobuf::decode(&opened.value).unwrap();
        assert_eq!((&object["kind"], &object["metadata"]["name"]), (&kind.into(), &name.into()));
        assert!(!opened.is_stale);
    }
}

#[test]
fn decryption_needs_the_key_named_in_the_value() {
    let renamed = encryption(&config("other"));
    let why = renamed.decrypt(SECRET_KEY, &stored(SECRET)).unwrap_err();
    assert_eq!(why, "no matching key was found for the provided AES transformer");
    let plain = Encryption::default().decrypt(SECRET_KEY, &stored(SECRET)).unwrap_err();
    assert_eq!(plain, "identity transformer tried to read encrypted data");
    // With AES-GCM a value belongs to its key in etcd.
    let moved =
        encryption(&config("key1")).decrypt("/registry/configmaps/default/moved", &stored(MAP));
    assert_eq!(moved.unwrap_err(), "cipher: message authentication failed");
}

#[test]
fn encryption_round_trips() {
    let kernel: Rc<dyn Kernel> = Bench::new().server.kernel.clone();
    let encryption = encryption(&config("key1"));
    let value = Bytes::from_static(b"k8s\0 and the rest of it");
    for (key, begins) in [
        (SECRET_KEY, "k8s:enc:aescbc:v1:key1:"),
        (MAP_KEY, "k8s:enc:aesgcm:v1:g1:"),
        ("/registry/serviceaccounts/a/b", "k8s:enc:secretbox:v1:s1:"),
    ] {
        let sealed = encryption.encrypt(&kernel, key, value.clone());
        assert!(sealed.starts_with(begins.as_bytes()));
        assert_ne!(sealed, encryption.encrypt(&kernel, key, value.clone()), "no two are the same");
        let opened = encryption.decrypt(key, &sealed).unwrap();
        assert_eq!(opened, Decrypted { value: value.clone(), is_stale: false });
    }
    // Unencrypted values stay readable and are marked stale.
    let old = encryption.decrypt(SECRET_KEY, &value).unwrap();
    assert_eq!(old, Decrypted { value: value.clone(), is_stale: true });
    assert_eq!(encryption.encrypt(&kernel, "/registry/pods/a/b", value.clone()), value);
}

#[test]
fn rules_are_found_by_resource_then_group_then_all() {
    let rule = |resource: &str, name: &str| {
        format!(
            "- resources: ['{resource}']\n  providers: [aescbc: {{keys: [{{name: {name}, secret: {SHORT}}}]}}]\n"
        )
    };
    let rules = [rule("pods", "own"), rule("*.apps", "group"), rule("*.*", "all")].concat();
    let encryption = encryption(&format!(
        "kind: EncryptionConfiguration\napiVersion: apiserver.config.k8s.io/v1\nresources:\n{rules}"
    ));
    let kernel: Rc<dyn Kernel> = Bench::new().server.kernel.clone();
    for (key, name) in [
        ("pods/a/b", "own"),
        ("deployments/a/b", "group"),
        ("minions/a", "all"),
        ("services/specs/a/b", "all"),
        ("bakery.example/ovens/a/b", "all"),
    ] {
        let sealed =
            encryption.encrypt(&kernel, &format!("/registry/{key}"), Bytes::from_static(b"x"));
        assert!(sealed.starts_with(format!("k8s:enc:aescbc:v1:{name}:").as_bytes()), "{key}");
    }
    let range =
        encryption.encrypt(&kernel, "/registry/ranges/servicenodeports", Bytes::from_static(b"x"));
    assert_eq!(range, "x", "what is no object is never encrypted");
}

/// The expected errors are a real server's, without `error while `.
#[test]
fn invalid_configurations_are_reported() {
    let head = "kind: EncryptionConfiguration\napiVersion: apiserver.config.k8s.io/v1\n";
    let provider = |text: &str| {
        format!("{head}resources:\n- resources: [secrets]\n  providers:\n  - {text}\n")
    };
    let keys = "parsing file: resources[0].providers[0].aescbc.keys";
    for (text, why) in [
        (
            provider("aescbc: {keys: [{name: a, secret: c2hvcnQ=}]}"),
            format!(
                "{keys}[0].secret: Invalid value: \"REDACTED\": secret is not of the expected length, got 5, expected \
                 one of [16 24 32]"
            ),
        ),
        (
            provider("aescbc: {keys: [{name: a, secret: 'abc!'}]}"),
            format!("{keys}[0].secret: Invalid value: \"REDACTED\": secrets must be base64 encoded"),
        ),
        (provider("aescbc: {}"), format!("{keys}: Required value: at least one keys is required")),
        (
            provider("aesfoo: {}"),
            "parsing file: error decoding encryption provider configuration file \"x\": strict decoding error: unknown \
             field \"resources[0].providers[0].aesfoo\""
                .into(),
        ),
        (
            provider("{}"),
            "parsing file: resources[0].providers[0]: Invalid value: \
             {\"AESGCM\":null,\"AESCBC\":null,\"Secretbox\":null,\"Identity\":null,\"KMS\":null}: provider does not \
             contain any of the expected providers: KMS, AESGCM, AESCBC, Secretbox, Identity"
                .into(),
        ),
        (
            provider("{aescbc: {keys: [{name: a, secret: eA==}]}, identity: {}}"),
            "parsing file: resources[0].providers[0]: Invalid value: \
             {\"AESGCM\":null,\"AESCBC\":{\"Keys\":[{\"Name\":\"a\",\"Secret\":\"eA==\"}]},\"Secretbox\":null,\
             \"Identity\":{},\"KMS\":null}: more than one provider specified in a single element, should split into \
             different list elements"
                .into(),
        ),
        (
            head.to_string(),
            "parsing file: resources: Required value: at least one resources is required".into(),
        ),
        (
            format!(
                "{head}resources:\n- resources: ['*.*']\n  providers: [identity: {{}}]\n\
                 - resources: [secrets]\n  providers: [identity: {{}}]\n"
            ),
            "building transformers: resource \"secrets\" is masked by earlier rule \"*.*\"".into(),
        ),
        (
            format!("{head}resources:\n- resources: [secrets, '*.', secrets]\n  providers: [identity: {{}}]\n"),
            "parsing file: [resources[0].resources: Invalid value: [\"secrets\",\"*.\",\"secrets\"]: the same resource \
             cannot be specified multiple times, resources[0].resources: Invalid value: \
             [\"secrets\",\"*.\",\"secrets\"]: using overlapping resources such as 'secrets' and '*.' in the same \
             resource list is not allowed as they will be masked]"
                .into(),
        ),
        (provider("kms: {name: a}"), "building transformers: kms is not in this lab".into()),
        (
            String::new(),
            "parsing file: error while loading file: encryption provider configuration file \"x\" is empty".into(),
        ),
        (
            "kind: Pod\napiVersion: v1\n".into(),
            "parsing file: error decoding encryption provider configuration file \"x\": no kind \"Pod\" is registered \
             for version \"v1\" in scheme \"pkg/server/options/encryptionconfig/config.go:142\""
                .into(),
        ),
    ] {
        assert_eq!(config::parse("x", &text), Err(why), "{text}");
    }
}

#[test]
fn no_damaged_configuration_panics() {
    let kernel = Bench::new().server.kernel.clone();
    let key = "/registry/secrets/default/db";
    for bytes in test_support::mutations(config("one").as_bytes(), 1_500) {
        let text = apimachinery::yaml::decode_lossy(&bytes);
        if let Ok(encryption) = Encryption::new("/registry", "enc.yaml", &text) {
            let sealed = encryption.encrypt(&kernel, key, Bytes::from_static(b"value"));
            assert!(encryption.decrypt(key, &sealed).is_ok(), "{text}");
        }
    }
}

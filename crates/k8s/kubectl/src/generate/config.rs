//! `create configmap` and the three kinds of `create secret`, and the hash that `--append-hash` adds to their names.

use apimachinery::Value;
use apimachinery::selector::names::validate_data_key;
use cobra::pflag::{Kind, Spec};
use golang::base64::encode_padded;
use golang::json;
use golang::quote::quote;
use serde_json::{Map, json};

use super::object::{metadata, required_name, set_unless_empty};
use super::sources::{Entry, add_env_files, add_files, add_literals, check_combination};
use super::{Generator, GeneratorArgs, LIST};

const FROM_FILE: Spec = Spec::new(
    "from-file",
    Kind::Slice,
    "",
    "A file, [key=]path, or a directory whose files are used.",
);
const FROM_LITERAL: Spec = Spec::new("from-literal", LIST, "", "A key and its value, key=value.");
const FROM_ENV_FILE: Spec =
    Spec::new("from-env-file", Kind::Slice, "", "A file with lines of the form key=value.");
const APPEND_HASH: Spec =
    Spec::new("append-hash", Kind::Bool, "false", "Whether a hash of the contents ends the name.");

pub(super) const CONFIG_MAP: Generator = Generator {
    name: "configmap",
    aliases: &["cm"],
    usage: "configmap NAME [--from-file=[key=]source] [--from-literal=key1=value1] \
            [--dry-run=server|client|none]",
    flags: &[FROM_FILE, FROM_LITERAL, FROM_ENV_FILE, APPEND_HASH],
    generate: config_map,
};

pub(super) const SECRET_GENERIC: Generator = Generator {
    name: "secret generic",
    aliases: &[],
    usage: "generic NAME [--type=string] [--from-file=[key=]source] [--from-literal=key1=value1] \
            [--dry-run=server|client|none]",
    flags: &[
        FROM_FILE,
        FROM_LITERAL,
        FROM_ENV_FILE,
        APPEND_HASH,
        Spec::new("type", Kind::Text, "", "The secret's type."),
    ],
    generate: generic_secret,
};

pub(super) const SECRET_TLS: Generator = Generator {
    name: "secret tls",
    aliases: &[],
    usage: "tls NAME --cert=path/to/cert/file --key=path/to/key/file [--dry-run=server|client|none]",
    flags: &[
        APPEND_HASH,
        Spec::new("cert", Kind::Text, "", "The file with the certificate (PEM)."),
        Spec::new("key", Kind::Text, "", "The file with the certificate's private key."),
    ],
    generate: tls_secret,
};

pub(super) const SECRET_DOCKER_REGISTRY: Generator = Generator {
    name: "secret docker-registry",
    aliases: &[],
    usage: "docker-registry NAME --docker-username=user --docker-password=password --docker-email=email \
            [--docker-server=string] [--from-file=[key=]source] [--dry-run=server|client|none]",
    flags: &[
        FROM_FILE,
        APPEND_HASH,
        Spec::new("docker-username", Kind::Text, "", "Who logs in to the registry."),
        Spec::new("docker-password", Kind::Text, "", "The password for it."),
        Spec::new("docker-email", Kind::Text, "", "An address for it."),
        Spec::new(
            "docker-server",
            Kind::Text,
            "https://index.docker.io/v1/",
            "Where the registry is.",
        ),
    ],
    generate: docker_registry_secret,
};

fn config_map(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, CONFIG_MAP.name)?;
    check_combination(args)?;
    let mut data = Map::new();
    let mut binary = Map::new();
    let mut add = |(key, bytes): Entry| {
        let faults = validate_data_key(&key);
        let quoted = quote(key.as_bytes());
        if !faults.is_empty() {
            let faults = faults.join(",");
            return Err(format!("{quoted} is not a valid key name for a ConfigMap: {faults}"));
        }
        for (field, taken) in [("Data", &data), ("BinaryData", &binary)] {
            if taken.contains_key(&key) {
                let name = quote(name.as_bytes());
                return Err(format!(
                    "cannot add key {quoted}, another key by that name already exists in {field} for \
                     ConfigMap {name}"
                ));
            }
        }
        match String::from_utf8(bytes) {
            Ok(text) => data.insert(key, Value::String(text)),
            Err(error) => binary.insert(key, Value::String(encode_padded(error.as_bytes()))),
        };
        Ok(())
    };
    add_files(&args.flags.slice("from-file"), args.files, &mut add)?;
    add_literals(&args.flags.slice("from-literal"), &mut add)?;
    add_env_files(&args.flags.slice("from-env-file"), "config", args.files, &mut add)?;

    let mut hashed = json!({"kind": "ConfigMap", "name": name, "data": data});
    set_unless_empty(&mut hashed, "binaryData", Value::Object(binary.clone()));
    let mut object = json!({
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": metadata(&name_with_hash(name, args, &hashed), args.namespace),
    });
    set_unless_empty(&mut object, "data", Value::Object(data));
    set_unless_empty(&mut object, "binaryData", Value::Object(binary));
    Ok(vec![object])
}

fn generic_secret(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, SECRET_GENERIC.name)?;
    check_combination(args)?;
    let mut data = Map::new();
    let mut add = |entry| add_to_secret(&mut data, entry);
    add_literals(&args.flags.slice("from-literal"), &mut add)?;
    add_files(&args.flags.slice("from-file"), args.files, &mut add)?;
    add_env_files(&args.flags.slice("from-env-file"), "secret", args.files, &mut add)?;
    Ok(vec![build_secret(name, args, args.flags.text("type"), data)])
}

fn add_to_secret(data: &mut Map<String, Value>, (key, bytes): Entry) -> Result<(), String> {
    let faults = validate_data_key(&key);
    if !faults.is_empty() {
        let key = quote(key.as_bytes());
        return Err(format!("{key} is not valid key name for a Secret {}", faults.join(";")));
    }
    if data.contains_key(&key) {
        return Err(format!("cannot add key {key}, another key by that name already exists"));
    }
    data.insert(key, Value::String(encode_padded(&bytes)));
    Ok(())
}

fn tls_secret(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, SECRET_TLS.name)?;
    let cert = args.flags.text("cert");
    let key = args.flags.text("key");
    if cert.is_empty() || key.is_empty() {
        return Err("key and cert must be specified".into());
    }
    let read = |path: &str| {
        args.files.read(path).map_err(|why| format!("Cannot read file {path}, open {path}: {why}"))
    };
    let cert = read(cert)?;
    let key = read(key)?;
    pki::KeyPair::parse(&cert, &key).map_err(|error| error.to_string())?;
    let mut data = Map::new();
    add_to_secret(&mut data, ("tls.crt".into(), cert))?;
    add_to_secret(&mut data, ("tls.key".into(), key))?;
    Ok(vec![build_secret(name, args, "kubernetes.io/tls", data)])
}

fn docker_registry_secret(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    const KEY: &str = ".dockerconfigjson";
    let name = required_name(args, SECRET_DOCKER_REGISTRY.name)?;
    let [user, password, email, server] =
        ["docker-username", "docker-password", "docker-email", "docker-server"]
            .map(|flag| args.flags.text(flag));
    let mut sources = args.flags.slice("from-file");
    let mut data = Map::new();
    if !sources.is_empty() {
        for source in sources.iter_mut().filter(|source| !source.contains('=')) {
            *source = format!("{KEY}={source}");
        }
        add_files(&sources, args.files, &mut |entry| add_to_secret(&mut data, entry))?;
    } else if [user, password, server].contains(&"") {
        return Err(
            "either --from-file or the combination of --docker-username, --docker-password and \
                    --docker-server is required"
                .into(),
        );
    } else {
        let login = json::Object::new()
            .string_omit_empty("username", user)
            .string_omit_empty("password", password)
            .string_omit_empty("email", email)
            .string_omit_empty("auth", &encode_padded(format!("{user}:{password}").as_bytes()));
        let logins = json::Object::new().raw(server, login.finish()).finish();
        let config = json::Object::new().raw("auths", logins).finish();
        add_to_secret(&mut data, (KEY.into(), config.into()))?;
    }
    Ok(vec![build_secret(name, args, "kubernetes.io/dockerconfigjson", data)])
}

fn build_secret(
    name: &str,
    args: &GeneratorArgs<'_>,
    kind: &str,
    data: Map<String, Value>,
) -> Value {
    let hashed = json!({"kind": "Secret", "type": kind, "name": name, "data": data});
    let mut object = json!({
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": metadata(&name_with_hash(name, args, &hashed), args.namespace),
    });
    set_unless_empty(&mut object, "data", Value::Object(data));
    set_unless_empty(&mut object, "type", json!(kind));
    object
}

/// The name, with a ten-character hash of name and contents if `--append-hash` is set.
fn name_with_hash(name: &str, args: &GeneratorArgs<'_>, hashed: &Value) -> String {
    if !args.flags.bool("append-hash") {
        return name.to_string();
    }
    let digest = pki::Digest::Sha256.compute(apimachinery::json::marshal(hashed).as_bytes());
    let hex: String = digest.iter().take(5).map(|byte| format!("{byte:02x}")).collect();
    // Replace vowels and vowel-like digits with consonants, so that a hash cannot spell a word.
    let letters = hex.chars().map(|digit| match digit {
        '0' => 'g',
        '1' => 'h',
        '3' => 'k',
        'a' => 'm',
        'e' => 't',
        other => other,
    });
    format!("{name}-{}", letters.collect::<String>())
}

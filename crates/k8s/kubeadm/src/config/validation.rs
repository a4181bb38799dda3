//! Validates the parts of a configuration that the lab uses (`apis/kubeadm/validation`).

use core::net::IpAddr;

use apimachinery::net::parse_cidr;
use apimachinery::{ResourceExt, Value};

use super::{Config, EXTERNAL_FILES};
use crate::copy_certs;
use crate::failure::Outcome;

/// The index of the cluster DNS address in the service subnet.
pub(super) const DNS_INDEX: u32 = 10;
const MINOR_MIN: u64 = 36;

const ALGORITHMS: [&str; 5] = ["ECDSA-P256", "ECDSA-P384", "RSA-2048", "RSA-3072", "RSA-4096"];
const BAD_NAME: &str = "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric \
                        characters, '-' or '.', and must start and end with an alphanumeric \
                        character (e.g. 'example.com', regex used for validation is \
                        '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";

fn is_token_part(text: &str, length: usize) -> bool {
    text.len() == length
        && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
}

/// `abcdef`.
pub(crate) fn is_token_id(text: &str) -> bool {
    is_token_part(text, 6)
}

/// `abcdef.0123456789abcdef`.
pub(crate) fn is_token(text: &str) -> bool {
    text.split_once('.').is_some_and(|(id, secret)| is_token_id(id) && is_token_part(secret, 16))
}

fn is_subdomain(name: &str) -> bool {
    let fits = |part: &str| {
        !part.is_empty()
            && !part.starts_with('-')
            && !part.ends_with('-')
            && part
                .bytes()
                .all(|byte| byte == b'-' || is_token_part(&char::from(byte).to_string(), 1))
    };
    name.split('.').all(fits)
}

/// The address at this index in a subnet.
pub(super) fn nth_address(subnet: &str, number: u32) -> Option<String> {
    Some(match parse_cidr(subnet)? {
        (IpAddr::V4(address), bits) => {
            let mask = u32::MAX.checked_shl(32 - bits).unwrap_or(0);
            core::net::Ipv4Addr::from((u32::from(address) & mask).checked_add(number)?).to_string()
        }
        (IpAddr::V6(address), bits) => {
            let mask = u128::MAX.checked_shl(128 - bits).unwrap_or(0);
            let first = u128::from(address) & mask;
            core::net::Ipv6Addr::from(first.checked_add(number.into())?).to_string()
        }
    })
}

/// A version as `v1.37.2`; none for a label such as `stable-1`.
pub(super) fn parse_version(wanted: &str) -> Result<Option<String>, String> {
    let numbers: Vec<Option<u64>> =
        wanted.trim_start_matches('v').split('.').map(|part| part.parse().ok()).collect();
    match numbers[..] {
        [Some(major), Some(minor), Some(patch)] => {
            let version = format!("v{major}.{minor}.{patch}");
            if (major, minor) < (1, MINOR_MIN) {
                return Err(format!(
                    "this version of kubeadm only supports deploying clusters with the control \
                     plane version >= 1.{MINOR_MIN}.0. Current version: {version}"
                ));
            }
            Ok(Some(version))
        }
        _ if ["stable", "latest"].iter().any(|label| wanted.starts_with(label)) => Ok(None),
        _ => Err(format!(
            "version \"{wanted}\" doesn't match patterns for neither semantic version nor labels \
             (stable, latest, ...)"
        )),
    }
}

/// Field errors, formatted like `field.ErrorList`.
#[derive(Default)]
pub(crate) struct ErrorList(Vec<String>);

impl ErrorList {
    pub(crate) fn add_invalid(&mut self, field: &str, value: &str, why: impl AsRef<str>) {
        let value = golang::quote::quote(value.as_bytes());
        self.0.push(format!("{field}: Invalid value: {value}: {}", why.as_ref()));
    }

    /// Validates the certificate key, if one is set.
    pub(crate) fn check_certificate_key(&mut self, field: &str, key: &Value) {
        let key = key.string();
        if let Some(why) = copy_certs::key_error(&key).filter(|_| !key.is_empty()) {
            self.add_invalid(field, &key, why);
        }
    }

    pub(crate) fn into_result(self) -> Outcome {
        match &self.0[..] {
            [] => Ok(()),
            [one] => Err(one.as_str().into()),
            more => Err(format!("[{}]", more.join(", ")).into()),
        }
    }

    fn check_external_etcd(&mut self, external: &Value, has_local: bool) {
        if has_local {
            return self.add_invalid(
                "etcd",
                "",
                ".Etcd.Local and .Etcd.External are mutually exclusive",
            );
        }
        let [authority, certificate, key] = EXTERNAL_FILES.map(|field| external[field].is_string());
        if certificate != key {
            let why = "either both or none of .Etcd.External.CertFile and .Etcd.External.KeyFile must be set";
            self.add_invalid("etcd.external", "", why);
        } else if certificate && !authority {
            let why = "setting .Etcd.External.CertFile and .Etcd.External.KeyFile requires \
                       .Etcd.External.CAFile";
            self.add_invalid("etcd.external", "", why);
        }
        let urls = external["endpoints"].items();
        let field = "etcd.external.endpoints";
        if urls.is_empty() {
            self.add_invalid(field, "", "at least one endpoint must be specified");
        }
        for url in urls.iter().map(Value::text) {
            if (authority || certificate || key) && !url.starts_with("https://") {
                self.add_invalid(field, url, "the URL must be using the HTTPS scheme");
            } else if !url.contains("://") {
                self.add_invalid(field, url, "the URL without scheme is not allowed");
            }
        }
        for field in EXTERNAL_FILES {
            if let Some(path) = external[field].as_str().filter(|path| !path.starts_with('/')) {
                self.add_invalid(&format!("etcd.external.{field}"), path, "path is not absolute");
            }
        }
    }

    fn check_subnet(&mut self, field: &str, subnet: &str, min: u128) -> Option<(IpAddr, u32)> {
        let Some((address, bits)) = parse_cidr(subnet) else {
            self.add_invalid(field, subnet, "couldn't parse subnet");
            return None;
        };
        let all = if address.is_ipv4() { 32 } else { 128 };
        let count = 1u128.checked_shl(all - bits).unwrap_or(u128::MAX);
        if count < min {
            let why = format!("subnet with {count} address(es) is too small, the minimum is {min}");
            self.add_invalid(field, subnet, why);
        }
        Some((address, bits))
    }
}

impl Config {
    pub(super) fn validate(&self) -> Outcome {
        let mut faults = ErrorList::default();
        let node = self.node_name();
        if !is_subdomain(&node) {
            faults.add_invalid("nodeRegistration.name", &node, BAD_NAME);
        }
        faults.check_certificate_key("certificateKey", &self.init["certificateKey"]);
        let domain = self.networking_field("dnsDomain");
        if !is_subdomain(&domain) {
            faults.add_invalid("networking.dnsDomain", &domain, BAD_NAME);
        }
        let services = self.networking_field("serviceSubnet");
        let field = "networking.serviceSubnet";
        if let Some((address, bits)) = faults.check_subnet(field, &services, 10) {
            let all = if address.is_ipv4() { 32 } else { 128 };
            if all - bits > 20 {
                let min = all - 20;
                let why = format!(
                    "specified service subnet is too large; for {all}-bit addresses, the mask must \
                     be >= {min}"
                );
                faults.add_invalid(field, &services, why);
            }
        }
        let pods = self.networking_field("podSubnet");
        let field = "networking.podSubnet";
        if !pods.is_empty()
            && let Some((address, bits)) = faults.check_subnet(field, &pods, 14)
        {
            let of_node = if address.is_ipv4() { 24 } else { 64 };
            if bits > of_node {
                let why = format!(
                    "the size of pod subnet with mask {bits} is smaller than the size of node \
                     subnet with mask {of_node}"
                );
                faults.add_invalid(field, &pods, why);
            } else if of_node - bits > 16 {
                let why = format!(
                    "pod subnet mask ({bits}) and node-mask ({of_node}) difference is greater than \
                     16"
                );
                faults.add_invalid(field, &pods, why);
            }
        }
        for component in ["apiServer", "controllerManager", "scheduler"] {
            let arguments = super::parse_extra_args(&self.cluster[component]["extraArgs"]);
            for (at, _) in arguments.iter().enumerate().filter(|(_, (name, _))| name.is_empty()) {
                let field = format!("{component}.extraArgs");
                faults.add_invalid(&field, &format!("index {at}"), "argument has no name");
            }
        }
        let folder = self.certificates_dir();
        if !folder.starts_with('/') {
            faults.add_invalid("certificatesDir", &folder, "path is not absolute");
        }
        let data_dir = self.etcd_data_dir();
        if let Some(external) = self.external_etcd() {
            faults.check_external_etcd(external, self.cluster["etcd"]["local"].is_object());
        } else if !data_dir.starts_with('/') {
            faults.add_invalid("etcd.local.dataDir", &data_dir, "path is not absolute");
        }
        let algorithm = self.cluster["encryptionAlgorithm"].string();
        if !ALGORITHMS.contains(&algorithm.as_str()) {
            let why = format!(
                "Invalid encryption algorithm \"{algorithm}\". Must be one of [{}]",
                ALGORITHMS.join(" ")
            );
            faults.add_invalid("encryptionAlgorithm", &algorithm, why);
        }
        faults.into_result()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn networks_have_addresses_by_number() {
        for (subnet, number, address) in [
            ("10.96.0.0/12", 1, Some("10.96.0.1")),
            ("10.100.7.9/12", 10, Some("10.96.0.10")),
            ("fd00::/108", 10, Some("fd00::a")),
            ("10.96.0.0/40", 1, None),
            ("10.96.0.0", 1, None),
        ] {
            assert_eq!(nth_address(subnet, number).as_deref(), address, "{subnet}");
        }
    }

    #[test]
    fn versions_are_numbers_or_labels() {
        assert_eq!(parse_version("1.37.0"), Ok(Some("v1.37.0".into())));
        assert_eq!(parse_version("stable-1"), Ok(None));
        assert!(parse_version("v1.30.3").is_err());
        assert!(parse_version("foo").is_err());
    }
}

//! The signing policy: the profiles in cfssl's configuration.

use golang::duration::parse_ns;
use golang::unmarshal::{Value, unmarshal};
use pki::extension::{
    ANY_EXT_KEY_USAGE, AlternativeName, CERT_SIGN, CLIENT_AUTH, CRL_SIGN, Content,
    DIGITAL_SIGNATURE, Extension, KEY_ENCIPHERMENT, SERVER_AUTH,
};

use super::json::Error;

const YEAR_S: i64 = 8_760 * 3_600;
const BACKDATE_S: i64 = 300;

/// Settings of a profile that are not supported.
const UNSUPPORTED_SETTINGS: &str = "not_before not_after name_whitelist issuer_urls ocsp_url crl_url policies remote \
    auth_remote ocsp_no_check ct_log_servers";

/// Names of usages, and their bits.
const KEY_USAGES: [(&str, u16); 10] = [
    ("signing", DIGITAL_SIGNATURE),
    ("digital signature", DIGITAL_SIGNATURE),
    ("content commitment", 1 << 14),
    ("key encipherment", KEY_ENCIPHERMENT),
    ("data encipherment", 1 << 12),
    ("key agreement", 1 << 11),
    ("cert sign", CERT_SIGN),
    ("crl sign", CRL_SIGN),
    ("encipher only", 1 << 8),
    ("decipher only", 1 << 7),
];
const EXT_USAGES: [(&str, &[u8]); 8] = [
    ("any", ANY_EXT_KEY_USAGE),
    ("server auth", SERVER_AUTH),
    ("client auth", CLIENT_AUTH),
    ("code signing", &[0x2b, 6, 1, 5, 5, 7, 3, 3]),
    ("email protection", &[0x2b, 6, 1, 5, 5, 7, 3, 4]),
    ("s/mime", &[0x2b, 6, 1, 5, 5, 7, 3, 4]),
    ("timestamping", &[0x2b, 6, 1, 5, 5, 7, 3, 8]),
    ("ocsp signing", &[0x2b, 6, 1, 5, 5, 7, 3, 9]),
];

/// A signing profile.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Profile {
    pub(super) expiry_s: i64,
    pub(super) backdate_s: i64,
    key_usage: u16,
    ext_key_usage: Vec<Vec<u8>>,
    is_ca: bool,
    path_len_max: Option<u32>,
}

/// The `ca` section of a CA's description.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct CaConfig {
    pub(super) expiry_s: Option<i64>,
    pub(super) path_len_max: Option<u32>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Policy {
    default: Profile,
    profiles: Vec<(String, Profile)>,
}

impl Default for Policy {
    fn default() -> Policy {
        Policy { default: Profile::builtin_default(), profiles: Vec::new() }
    }
}

/// `8760h` in seconds.
pub(super) fn parse_expiry(value: &Value) -> Result<i64, Error> {
    let text = value.text();
    if text.is_empty() {
        return Err(Error::config("empty expiry string"));
    }
    parse_ns(text).map(|ns| ns / 1_000_000_000).map_err(|error| Error::config(&error))
}

impl Policy {
    pub(super) fn parse(bytes: &[u8]) -> Result<Policy, Error> {
        let json =
            unmarshal(bytes).map_err(|_| Error::config("failed to unmarshal configuration"))?;
        let signing = match json.field("signing") {
            Value::Null => return Err(Error::config("invalid configuration")),
            signing => signing,
        };
        let mut policy = Policy::default();
        if let default @ Value::Object(_) = signing.field("default") {
            policy.default = Profile::from_json(default)?;
        }
        if let Value::Object(profiles) = signing.field("profiles") {
            for (name, profile) in profiles {
                let profile = Profile::from_json(profile)?;
                if profile.has_no_usages() {
                    return Err(Error::config("invalid configuration"));
                }
                policy.profiles.push((name.clone(), profile));
            }
        }
        Ok(policy)
    }

    /// The named profile, or the default one.
    pub(super) fn profile(&self, name: &str) -> Result<Profile, Error> {
        let found = self.profiles.iter().find(|(known, _)| known == name);
        let profile = found.map_or(&self.default, |(_, profile)| profile);
        if profile.has_no_usages() {
            Err(Error::coded(5_100, "Invalid policy: no key usage available"))
        } else {
            Ok(profile.clone())
        }
    }
}

impl Profile {
    fn builtin_default() -> Profile {
        Profile {
            expiry_s: YEAR_S,
            backdate_s: BACKDATE_S,
            key_usage: DIGITAL_SIGNATURE | KEY_ENCIPHERMENT,
            ext_key_usage: vec![SERVER_AUTH.to_vec(), CLIENT_AUTH.to_vec()],
            is_ca: false,
            path_len_max: None,
        }
    }

    /// The profile for a CA's own certificate. The default expiry is five years.
    pub(super) fn for_ca(wanted: Option<&CaConfig>) -> Profile {
        Profile {
            expiry_s: wanted.and_then(|wanted| wanted.expiry_s).unwrap_or(5 * YEAR_S),
            backdate_s: BACKDATE_S,
            key_usage: CERT_SIGN | CRL_SIGN,
            ext_key_usage: Vec::new(),
            is_ca: true,
            path_len_max: wanted.and_then(|wanted| wanted.path_len_max),
        }
    }

    fn from_json(json: &Value) -> Result<Profile, Error> {
        if let Some(name) =
            UNSUPPORTED_SETTINGS.split(' ').find(|name| *json.field(name) != Value::Null)
        {
            return Err(Error::Plain(format!("{name}: not in this lab")));
        }
        let expiry_s = parse_expiry(json.field("expiry"))?;
        let backdate_s = match json.field("backdate") {
            Value::Null => BACKDATE_S,
            duration => parse_expiry(duration)?,
        };
        let usages = json.field("usages").texts();
        let mut key_usage = 0;
        let mut ext_key_usage = Vec::new();
        for usage in &usages {
            // Ignore unknown usages, as cfssl does.
            key_usage |=
                KEY_USAGES.iter().find(|(name, _)| name == usage).map_or(0, |(_, bit)| *bit);
            let known = EXT_USAGES.iter().find(|(name, _)| name == usage);
            ext_key_usage.extend(known.map(|(_, oid)| oid.to_vec()));
        }
        let constraint = json.field("ca_constraint");
        let is_ca = *constraint.field("is_ca") == Value::Bool(true);
        let path_len = constraint.field("max_path_len").uint() as u32;
        let may_be_zero = *constraint.field("max_path_len_zero") == Value::Bool(true);
        let path_len_max = (is_ca && (path_len > 0 || may_be_zero)).then_some(path_len);
        Ok(Profile { expiry_s, backdate_s, key_usage, ext_key_usage, is_ca, path_len_max })
    }

    fn has_no_usages(&self) -> bool {
        self.key_usage == 0 && self.ext_key_usage.is_empty()
    }

    /// The extensions for a certificate with the given subject and authority key IDs.
    pub(super) fn extensions(
        &self,
        key_id: &[u8],
        authority_id: Option<&[u8]>,
        names: &[AlternativeName],
    ) -> Vec<Extension> {
        let mut list = Vec::new();
        if self.key_usage > 0 {
            list.push(Extension::new(true, &Content::KeyUsage(self.key_usage)));
        }
        if !self.ext_key_usage.is_empty() {
            list.push(Extension::new(false, &Content::ExtKeyUsage(self.ext_key_usage.clone())));
        }
        let is_ca = self.is_ca;
        let path_len_max = self.path_len_max;
        list.push(Extension::new(true, &Content::BasicConstraints { is_ca, path_len_max }));
        list.push(Extension::new(false, &Content::SubjectKeyId(key_id.to_vec())));
        if let Some(id) = authority_id.filter(|id| !id.is_empty()) {
            list.push(Extension::new(false, &Content::AuthorityKeyId(id.to_vec())));
        }
        if !names.is_empty() {
            list.push(Extension::new(false, &Content::AlternativeNames(names.to_vec())));
        }
        list
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damaged_json_gives_a_result_or_an_error() {
        let valid = r#"{
  "CN": "a",
  "hosts": ["a", "::1", "a@b"],
  "key": {"algo": "rsa", "size": 2048},
  "names": [{"C": "US", "O": "b"}],
  "ca": {"expiry": "1h", "pathlen": 1},
  "signing": {
    "default": {"expiry": "1h", "backdate": "1m"},
    "profiles": {
      "k": {"expiry": "1h", "usages": ["any"], "ca_constraint": {"is_ca": true, "max_path_len": 1}}
    }
  }
}"#;
        assert!(Policy::parse(valid.as_bytes()).is_ok());
        for damaged in test_support::mutations(valid.as_bytes(), 2_000) {
            let wanted = super::super::CsrSpec::parse(&damaged).unwrap_or_default();
            wanted.extensions();
            if let Ok(profile) = Policy::parse(&damaged).and_then(|policy| policy.profile("k")) {
                profile.extensions(&[1], None, &wanted.alternative_names());
            }
        }
    }

    #[test]
    fn invalid_configurations_are_reported() {
        let of = |profile: &str| {
            let text = format!("{{\"signing\":{{\"profiles\":{{\"k\":{profile}}}}}}}");
            Policy::parse(text.as_bytes()).map_err(|error| error.to_string())
        };
        for (profile, message) in [
            (r#"{"usages":["server auth"]}"#, "empty expiry string"),
            (r#"{"expiry":"1h"}"#, "invalid configuration"),
            (r#"{"expiry":"1h","usages":["foo"]}"#, "invalid configuration"),
            (r#"{"expiry":"x","usages":["any"]}"#, r#"time: invalid duration \"x\""#),
        ] {
            assert_eq!(of(profile), Err(format!("{{\"code\":5200,\"message\":\"{message}\"}}")));
        }
        let policy = of(r#"{"expiry":"1h","usages":["any","foo"]}"#).expect("one is known");
        assert_eq!(policy.profile("k").map(|profile| profile.expiry_s), Ok(3_600));
        assert_eq!(policy.profile("other"), Ok(Profile::builtin_default()));
        let bare =
            Policy::parse(br#"{"signing":{"default":{"expiry":"1h"}}}"#).expect("it is valid");
        assert!(bare.profile("k").is_err(), "and useless");
    }
}

//! `--auth-token`: its options, and JSON Web Tokens (`auth/jwt.go`, `auth/options.go`).

mod keys;

use std::collections::BTreeMap;
use std::sync::Arc;

use etcdctl::Files as _;
use member::{AuthInfo, TokenProvider};
use proto::{Code, Status};
use serde_json::{Value, json};
use transport::os::OsFiles;

use keys::{Key, Method};

const INVALID_OPTIONS: &str = "auth: invalid auth options";
const DEFAULT_TTL: &str = "5m";
const SECOND_NS: i64 = 1_000_000_000;

/// The provider that the flag's value describes; `None` for simple tokens, which the member has
/// built in.
///
/// # Errors
/// etcd's message for invalid options or keys.
pub fn new_provider(flag: &str) -> Result<Option<Arc<dyn TokenProvider>>, String> {
    let mut words = flag.split(',');
    let kind = words.next().unwrap_or_default();
    let mut options = BTreeMap::new();
    for word in words {
        let pair = word.split_once('=').filter(|(_, value)| !value.contains('='));
        let (name, value) = pair.ok_or(INVALID_OPTIONS)?;
        if options.insert(name, value).is_some() {
            return Err(INVALID_OPTIONS.into());
        }
    }
    options.retain(|_, value| !value.is_empty());
    match kind {
        "simple" => Ok(None),
        "jwt" => Ok(Some(Arc::new(Jwt::new(&options)?))),
        "" => Ok(Some(Arc::new(NoTokens))),
        _ => Err(INVALID_OPTIONS.into()),
    }
}

/// With an empty flag, only client certificates authenticate (`auth/nop.go`).
struct NoTokens;

impl TokenProvider for NoTokens {
    fn assign(&self, _: &AuthInfo, _: i64) -> Result<String, Status> {
        Err(proto::error::auth_failed())
    }

    fn info(&self, _: &str, _: i64) -> Option<AuthInfo> {
        None
    }
}

struct Jwt {
    algorithm: String,
    key: Key,
    ttl_ns: i64,
}

impl Jwt {
    fn new(options: &BTreeMap<&str, &str>) -> Result<Jwt, String> {
        let ttl = options.get("ttl").unwrap_or(&DEFAULT_TTL);
        let ttl_ns = golang::duration::parse_ns(ttl).map_err(|_| INVALID_OPTIONS)?;
        let read = |name: &str| match options.get(name) {
            Some(path) => OsFiles.read_file(path).map_err(|_| INVALID_OPTIONS),
            None => Ok(Vec::new()),
        };
        let private = read("priv-key")?;
        let public = read("pub-key")?;
        let algorithm = options.get("sign-method").copied().unwrap_or_default();
        let method = match algorithm {
            "ES512" => return Err("not in this lab: sign-method=ES512".into()),
            "none" => return Err("unsupported signing method: *jwt.signingMethodNone".into()),
            name => Method::from_name(name).ok_or(INVALID_OPTIONS)?,
        };
        Ok(Jwt { algorithm: algorithm.into(), key: Key::new(method, &private, &public)?, ttl_ns })
    }

    fn sign(&self, claims: &Value) -> Result<String, &'static str> {
        let encode = |bytes: &[u8]| golang::base64::RAW_URL.encode(bytes);
        let header = json!({ "alg": self.algorithm, "typ": "JWT" });
        let text = [&header, claims].map(|part| encode(part.to_string().as_bytes())).join(".");
        Ok(format!("{text}.{}", encode(&self.key.sign(text.as_bytes())?)))
    }

    /// The claims of a token with a valid signature.
    fn verify(&self, token: &str) -> Option<Value> {
        let decode = |text: &str| golang::base64::RAW_URL.decode(text);
        let parse = |text: &str| serde_json::from_slice::<Value>(&decode(text)?).ok();
        let (text, signature) = token.rsplit_once('.')?;
        let (header, claims) = text.split_once('.')?;
        let is_valid = self.key.verify(text.as_bytes(), &decode(signature)?)
            && parse(header)?.get("alg")?.as_str()? == self.algorithm;
        parse(claims).filter(|_| is_valid)
    }
}

impl TokenProvider for Jwt {
    fn assign(&self, info: &AuthInfo, unix_ns: i64) -> Result<String, Status> {
        let expires_s = unix_ns.saturating_add(self.ttl_ns) / SECOND_NS;
        let claims =
            json!({ "exp": expires_s, "revision": info.revision, "username": info.username });
        self.sign(&claims).map_err(|text| Status::new(Code::Unknown, text))
    }

    fn info(&self, token: &str, unix_ns: i64) -> Option<AuthInfo> {
        let claims = self.verify(token)?;
        let now_s = (unix_ns / SECOND_NS) as f64;
        // Another issuer may omit either limit.
        let time = |name: &str, default: f64| claims.get(name).map_or(Some(default), Value::as_f64);
        if !(time("nbf", f64::MIN)?..time("exp", f64::MAX)?).contains(&now_s) {
            return None;
        }
        let username = claims.get("username")?.as_str()?.into();
        Some(AuthInfo { username, revision: claims.get("revision")?.as_f64()? as u64 })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hmac(algorithm: &str, secret: &[u8]) -> Jwt {
        let key = Key::new(Method::from_name("HS256").expect("known"), secret, b"").expect("a key");
        Jwt { algorithm: algorithm.into(), key, ttl_ns: 10 * SECOND_NS }
    }

    #[test]
    fn a_token_carries_its_user_and_revision_until_it_expires() {
        let jwt = hmac("HS256", b"a");
        let info = AuthInfo { username: "é\"".into(), revision: 7 };
        let token = jwt.assign(&info, 100 * SECOND_NS).unwrap();
        assert_eq!(jwt.info(&token, 110 * SECOND_NS - 1), Some(info));
        assert_eq!(jwt.info(&token, 110 * SECOND_NS), None);
    }

    #[test]
    fn a_token_needs_the_same_key_and_algorithm_and_valid_claims() {
        let jwt = hmac("HS256", b"a");
        let claims = json!({ "username": "root", "revision": 2 });
        assert!(jwt.info(&jwt.sign(&claims).unwrap(), 0).is_some());
        for token in [
            hmac("HS256", b"b").sign(&claims),
            hmac("none", b"a").sign(&claims),
            jwt.sign(&json!({ "username": "root" })),
            jwt.sign(&json!({ "username": 1, "revision": 2 })),
            jwt.sign(&json!({ "username": "root", "revision": 2, "nbf": 1 })),
            jwt.sign(&json!({ "username": "root", "revision": 2, "exp": "never" })),
            Ok("abcdefghijklmnop.5".into()),
            Ok("..".into()),
        ] {
            assert_eq!(jwt.info(token.as_ref().unwrap(), 0), None, "{token:?}");
        }
    }

    #[test]
    fn invalid_options_get_etcds_errors() {
        assert!(matches!(new_provider("simple,unknown=1"), Ok(None)));
        for (flag, expected) in [
            ("other", INVALID_OPTIONS),
            ("simple,ttl", INVALID_OPTIONS),
            ("jwt", INVALID_OPTIONS),
            ("jwt,sign-method=RS256,sign-method=RS256", INVALID_OPTIONS),
            ("jwt,sign-method=RS256,ttl=5", INVALID_OPTIONS),
            ("jwt,sign-method=RS256,pub-key=no-such-file", INVALID_OPTIONS),
            ("jwt,sign-method=RS256", "auth: missing key data"),
            ("jwt,sign-method=HS256,pub-key=Cargo.toml", "auth: missing key data"),
            ("jwt,sign-method=ES512", "not in this lab: sign-method=ES512"),
        ] {
            assert_eq!(new_provider(flag).err().as_deref(), Some(expected), "{flag}");
        }
    }
}

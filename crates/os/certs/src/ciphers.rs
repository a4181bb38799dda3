//! Converts between OpenSSL's names of TLS 1.2 cipher suites and IANA's, which etcd uses.

const KEY_EXCHANGES: [(&str, &str); 3] = [
    ("ECDHE-RSA-", "TLS_ECDHE_RSA_WITH_"),
    ("ECDHE-ECDSA-", "TLS_ECDHE_ECDSA_WITH_"),
    ("", "TLS_RSA_WITH_"),
];
const CIPHERS: [(&str, &str); 7] = [
    ("AES128-GCM-SHA256", "AES_128_GCM_SHA256"),
    ("AES256-GCM-SHA384", "AES_256_GCM_SHA384"),
    ("CHACHA20-POLY1305", "CHACHA20_POLY1305_SHA256"),
    ("AES128-SHA", "AES_128_CBC_SHA"),
    ("AES256-SHA", "AES_256_CBC_SHA"),
    ("AES128-SHA256", "AES_128_CBC_SHA256"),
    ("DES-CBC3-SHA", "3DES_EDE_CBC_SHA"),
];

/// Each suite's name in OpenSSL and at IANA.
fn suite_names() -> impl Iterator<Item = (String, String)> {
    KEY_EXCHANGES.iter().flat_map(|exchange| {
        CIPHERS.map(|cipher| ([exchange.0, cipher.0].concat(), [exchange.1, cipher.1].concat()))
    })
}

/// The IANA names of a list such as `AES128-SHA:AES256-SHA`. `None` if it has an unknown name or a
/// class such as `HIGH`.
pub fn parse_cipher_list(list: &str) -> Option<Vec<String>> {
    let iana = |name| suite_names().find(|(own, _)| own == name).map(|(_, iana)| iana);
    list.split([':', ',', ' ']).map(iana).collect()
}

/// OpenSSL's name of a suite. The suites of TLS 1.3 have only one name.
pub(crate) fn openssl_name(iana: &str) -> String {
    suite_names().find(|(_, own)| own == iana).map_or_else(|| iana.into(), |(name, _)| name)
}

//! URLs as net/url reads them, and peer URLs as etcd's client checks them before it sends any
//! (`types.NewURLs`). Left out: userinfo, and decoding percent escapes in hosts and paths.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, percent_encode};

use super::quote::quote;

/// The parts of a URL that a client uses.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Url {
    /// In lower case; empty if there is none.
    pub scheme: String,
    /// `host` or `host:port`.
    pub host: String,
    /// Without query and fragment.
    pub path: String,
}

impl Url {
    /// The error is net/url's: `parse "x": ...`.
    pub fn parse(url: &str) -> Result<Url, String> {
        let bad = |why: &str| Err(format!("parse {}: {why}", quote(url.as_bytes())));
        if url.chars().any(|c| c.is_ascii_control()) {
            return bad("net/url: invalid control character in URL");
        }
        if url.starts_with(':') {
            return bad("missing protocol scheme");
        }
        let scheme = parse_scheme(url);
        let rest = scheme.map_or(url, |scheme| &url[scheme.len() + 1..]);
        if scheme.is_none() && rest.split('/').next().is_some_and(|segment| segment.contains(':')) {
            return bad("first path segment in URL cannot contain colon");
        }
        let rest = rest.split(['?', '#']).next().unwrap_or(rest);
        let (authority, path) = match rest.strip_prefix("//") {
            Some(rest) => rest.split_at(rest.find('/').unwrap_or(rest.len())),
            // After a scheme, text without a leading slash is opaque data, not a path.
            None if scheme.is_some() && !rest.starts_with('/') => ("", ""),
            None => ("", rest),
        };
        let host = authority.rsplit('@').next().unwrap_or(authority);
        if host.starts_with('[') && !host.contains(']') {
            return bad("missing ']' in host");
        }
        let port = parse_port(host).unwrap_or_default();
        if !port.bytes().all(|byte| byte.is_ascii_digit()) {
            let port = quote(format!(":{port}").as_bytes());
            return bad(&format!("invalid port {port} after host"));
        }
        let in_host =
            |c: char| !c.is_ascii() || c.is_ascii_alphanumeric() || HOST_PUNCTUATION.contains(c);
        if let Some(other) = host.chars().find(|c| !in_host(*c)) {
            let other = quote(other.to_string().as_bytes());
            return bad(&format!("invalid character {other} in host name"));
        }
        if let Some(escape) = [host, path].into_iter().find_map(find_invalid_escape) {
            return bad(&format!("invalid URL escape {}", quote(escape)));
        }
        let scheme = scheme.unwrap_or_default().to_ascii_lowercase();
        Ok(Url { scheme, host: host.to_string(), path: path.to_string() })
    }

    /// Whether brackets enclose something other than an IPv6 address, as in `[127.0.0.1]:2379`.
    pub fn has_bracketed_ipv4(&self) -> bool {
        let inside = self.host.strip_prefix('[').and_then(|rest| rest.split_once(']'));
        inside.is_some_and(|(address, _)| !address.contains(':'))
    }
}

/// The first `%` that two hexadecimal digits do not follow, with up to two more bytes.
fn find_invalid_escape(text: &str) -> Option<&[u8]> {
    let bytes = text.as_bytes();
    let mut escapes = text.match_indices('%').map(|(at, _)| &bytes[at..bytes.len().min(at + 3)]);
    escapes.find(|escape| escape.len() < 3 || !escape[1..].iter().all(u8::is_ascii_hexdigit))
}

const HOST_PUNCTUATION: &str = "-_.~!$&'()*+,;=:[]<>\"%";

fn parse_port(host: &str) -> Option<&str> {
    host.rsplit_once(':').map(|(_, port)| port).filter(|port| !port.contains(']'))
}

fn parse_scheme(url: &str) -> Option<&str> {
    let (scheme, _) = url.split_once(':')?;
    let starts = scheme.starts_with(|c: char| c.is_ascii_alphabetic());
    let fits = scheme.chars().all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c));
    (starts && fits).then_some(scheme)
}

/// Since Go 1.26, the host of an HTTP URL has at most one colon outside brackets.
pub fn check_strict_port(url: &str) -> Result<(), String> {
    let rest = url.strip_prefix("http://").or(url.strip_prefix("https://")).unwrap_or_default();
    let host = rest.split(['/', '?', '#']).next().unwrap_or(rest);
    let host = host.rsplit('@').next().unwrap_or(host);
    match host.find(':').filter(|_| !host.starts_with('[') && host.matches(':').count() > 1) {
        Some(at) => {
            let [url, port] = [url, &host[at..]].map(|text| quote(text.as_bytes()));
            Err(format!("parse {url}: invalid port {port} after host"))
        }
        None => Ok(()),
    }
}

/// Validates peer URLs and returns the first error, with net/url's or etcd's message.
pub fn check_urls(urls: &[String]) -> Result<(), String> {
    urls.iter().try_for_each(|url| check_url(url.trim()))
}

fn check_url(text: &str) -> Result<(), String> {
    let url = Url::parse(text)?;
    match url.scheme.as_str() {
        "unix" | "unixs" => Ok(()),
        "http" | "https" => {
            let port = parse_port(&url.host);
            let name = port.map_or("", |port| &url.host[..url.host.len() - port.len() - 1]);
            if port.is_none() || (name.contains(':') && !name.starts_with('[')) {
                return Err(format!("URL address does not have the form \"host:port\": {text}"));
            }
            if !url.path.is_empty() {
                return Err(format!("URL must not contain a path: {text}"));
            }
            Ok(())
        }
        _ => Err(format!("URL scheme must be http, https, unix, or unixs: {text}")),
    }
}

/// Decodes percent escapes and `+` in a query component.
pub fn query_unescape_lossy(text: &str) -> String {
    percent_decode_str(&text.replace('+', " ")).decode_utf8_lossy().into_owned()
}

/// `url.PathUnescape`. Go keeps invalid UTF-8, which is replaced here as in Go's JSON.
pub fn path_unescape(text: &str) -> Result<String, String> {
    check_escapes(text).map(|()| percent_decode_str(text).decode_utf8_lossy().into_owned())
}

/// `url.QueryUnescape`: like [`query_unescape_lossy`], but an invalid escape is an error.
pub fn query_unescape(text: &str) -> Result<String, String> {
    check_escapes(text).map(|()| query_unescape_lossy(text))
}

fn check_escapes(text: &str) -> Result<(), String> {
    let invalid = find_invalid_escape(text).map(String::from_utf8_lossy);
    invalid.map_or(Ok(()), |escape| Err(format!("invalid URL escape {escape:?}")))
}

const COMPONENT: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');
const PATH: &AsciiSet = &COMPONENT
    .remove(b'$')
    .remove(b'&')
    .remove(b'+')
    .remove(b',')
    .remove(b'/')
    .remove(b':')
    .remove(b';')
    .remove(b'=')
    .remove(b'@');

/// Escapes everything except the unreserved characters of RFC 3986.
pub fn escape_component(bytes: &[u8]) -> String {
    percent_encode(bytes, COMPONENT).to_string()
}

/// `url.QueryEscape`.
pub fn query_escape(text: &(impl AsRef<[u8]> + ?Sized)) -> String {
    escape_component(text.as_ref()).replace("%20", "+")
}

/// A path as `URL.EscapedPath` writes it.
pub fn escape_path(path: &[u8]) -> String {
    percent_encode(path, PATH).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_are_parsed_as_in_go() {
        for (text, scheme, host, path) in [
            ("http://127.0.0.1:1", "http", "127.0.0.1:1", ""),
            ("HTTPS://h/a/b?c#d", "https", "h", "/a/b"),
            ("http://u:p@h:1/", "http", "h:1", "/"),
            ("localhost", "", "", "localhost"),
            ("localhost:1", "localhost", "", ""),
            ("//h/p", "", "h", "/p"),
            ("/p", "", "", "/p"),
            ("", "", "", ""),
        ] {
            let [scheme, host, path] = [scheme, host, path].map(String::from);
            assert_eq!(Url::parse(text), Ok(Url { scheme, host, path }), "{text}");
        }
        let why = "parse \"http://a b\": invalid character \" \" in host name";
        assert_eq!(Url::parse("http://a b"), Err(why.into()));
        let why = "parse \"http://a:1 \": invalid port \":1 \" after host";
        assert_eq!(Url::parse("http://a:1 "), Err(why.into()));
    }

    #[test]
    fn urls_are_validated_as_in_etcd() {
        for (url, error) in [
            ("http://127.0.0.1:2380", ""),
            (" https://m1:2380 ", ""),
            ("http://[::1]:2380", ""),
            ("unix://sock", ""),
            (
                "127.0.0.1:2380",
                "parse \"127.0.0.1:2380\": first path segment in URL cannot contain colon",
            ),
            (":2380", "parse \":2380\": missing protocol scheme"),
            ("http://a:b", "parse \"http://a:b\": invalid port \":b\" after host"),
            ("localhost:2380", "URL scheme must be http, https, unix, or unixs: localhost:2380"),
            ("", "URL scheme must be http, https, unix, or unixs: "),
            ("http://a", "URL address does not have the form \"host:port\": http://a"),
            ("http://[::1]", "URL address does not have the form \"host:port\": http://[::1]"),
            ("http:a", "URL address does not have the form \"host:port\": http:a"),
            ("http://a:1/x", "URL must not contain a path: http://a:1/x"),
        ] {
            let result = check_urls(&[url.to_string()]);
            assert_eq!(result.err().unwrap_or_default(), error, "{url}");
        }
    }
}

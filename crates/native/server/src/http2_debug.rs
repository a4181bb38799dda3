//! `GODEBUG=http2debug=2`, with which etcd's HTTP/2 library prints what clients send.
//!
//! Only the header fields of requests are printed here, because hyper does not expose frames.

use std::sync::LazyLock;

use http::{Request, Version};

use crate::system::Stream;

fn is_enabled() -> bool {
    static IS_ENABLED: LazyLock<bool> =
        LazyLock::new(|| std::env::var("GODEBUG").is_ok_and(|it| it.contains("http2debug=2")));
    *IS_ENABLED
}

pub(crate) fn print_request<B>(request: &Request<B>) {
    if is_enabled() && request.version() == Version::HTTP_2 {
        let _ = Stream::Stderr.write_all(&format_request(request, transport::os::wall_us()));
    }
}

fn format_request<B>(request: &Request<B>, wall_us: u64) -> String {
    // Go's standard logger prints the time as `2006/01/02 15:04:05`.
    let time = golang::time::format_capnslog(wall_us).replace('-', "/");
    let time = time.split('.').next().unwrap_or_default();
    let uri = request.uri();
    let pseudo = [
        (":method", Some(request.method().as_str())),
        (":scheme", uri.scheme_str()),
        (":path", uri.path_and_query().map(|it| it.as_str())),
        (":authority", uri.authority().map(|it| it.as_str())),
    ];
    let pseudo = pseudo.into_iter().filter_map(|(name, value)| Some((name, value?.as_bytes())));
    let regular = request.headers().iter().map(|(name, value)| (name.as_str(), value.as_bytes()));
    let line = |(name, value): (&str, &[u8])| {
        let value = golang::quote::quote(value);
        format!("{time} http2: decoded hpack field header field \"{name}\" = {value}\n")
    };
    pseudo.chain(regular).map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_header_field_gets_a_line_in_gos_format() {
        let request = Request::post("http://node:2379/a").header("te", "trailers").body(());
        let start = "1970/01/01 00:00:01 http2: decoded hpack field header field";
        let fields = [
            r#"":method" = "POST""#,
            r#"":scheme" = "http""#,
            r#"":path" = "/a""#,
            r#"":authority" = "node:2379""#,
            r#""te" = "trailers""#,
        ];
        let expected = fields.map(|field| format!("{start} {field}\n")).concat();
        assert_eq!(format_request(&request.unwrap(), 1_500_000), expected);
    }
}

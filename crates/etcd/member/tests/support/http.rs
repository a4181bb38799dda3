//! HTTP requests written as curl arguments, and responses as `curl -i` prints them.

use member::{CallId, MemberConfig, PeerConfig, Profile};
use proto::http::{Header, METHOD, Request, Response};

use super::{S, TestCluster};

/// The configuration of the recorded member, with API v2.
pub(crate) fn use_recorded_config(config: &mut MemberConfig) {
    let peer_urls = vec!["http://127.0.0.1:2380".into()];
    config.initial_cluster = vec![PeerConfig { name: "m1".into(), peer_urls }];
    config.initial_cluster_token = "etcd-lab".into();
    config.advertise_client_urls = vec!["http://127.0.0.1:2379".into()];
    with_v2(config);
}

pub(crate) fn with_v2(config: &mut MemberConfig) {
    config.profile = Profile::V3_4;
    config.enable_v2 = true;
}

/// Parses curl arguments such as `-XPUT /v2/keys/a -d value=1`. There is no quoting, so bodies
/// cannot contain spaces; in a header, `_` means a space.
pub(crate) fn parse_curl_args(words: &str) -> Request {
    let mut request = Request { method: "GET".into(), ..Request::default() };
    let mut data: Vec<&str> = Vec::new();
    let mut words = words.split_whitespace();
    while let Some(word) = words.next() {
        match word {
            "-d" => data.push(words.next().expect("data")),
            "-u" => {
                let credentials =
                    golang::base64::encode_padded(words.next().expect("a user").as_bytes());
                request.headers.push(Header::new("Authorization", format!("Basic {credentials}")));
            }
            "-H" => {
                let header = words.next().expect("a header").replace('_', " ");
                let (name, value) = header.split_once(':').expect("a colon");
                request.headers.push(Header::new(name, value.trim()));
            }
            _ => match word.strip_prefix("-X") {
                Some(method) => request.method = method.into(),
                None => request.target = word.replacen("http://127.0.0.1:2379", "", 1),
            },
        }
    }
    if !data.is_empty() {
        request.body = data.join("&").into();
        if proto::http::header(&request.headers, "Content-Type").is_none() {
            let form = "application/x-www-form-urlencoded";
            request.headers.push(Header::new("Content-Type", form));
        }
    }
    request
}

/// Formats the status, the headers other than the common ones, and the body. Raft's index and term
/// are masked.
pub(crate) fn format_response(response: &Response) -> String {
    let mut out = format!("{}\n", response.status);
    let mut common = 0;
    for Header { name, value } in &response.headers {
        if name.starts_with("Access-Control-Allow-") {
            common += 1;
            continue;
        }
        let value = if name.starts_with("X-Raft-") { ".." } else { value };
        out.push_str(&format!("{name}: {value}\n"));
    }
    assert_eq!(common, 3, "what every answer has: {response:?}");
    out.push_str(std::str::from_utf8(&response.body).expect("text"));
    out
}

impl TestCluster {
    /// Sends a request to the first member and waits for the response.
    pub(crate) fn curl(&mut self, words: &str) -> String {
        self.curl_at(0, words)
    }

    pub(crate) fn curl_at(&mut self, at: usize, words: &str) -> String {
        let response: Response = self.call(at, METHOD, &parse_curl_args(words)).expect("an answer");
        format_response(&response)
    }

    /// Sends a request without waiting.
    pub(crate) fn begin_curl(&mut self, at: usize, words: &str) -> CallId {
        self.begin_call(at, METHOD, &parse_curl_args(words))
    }

    /// The response, if it arrives within half a second.
    pub(crate) fn curl_response(&mut self, call: CallId) -> Option<String> {
        self.run_for(S / 2);
        self.poll_response::<Response>(call)
            .map(|answer| format_response(&answer.expect("an answer")))
    }

    /// The body alone.
    pub(crate) fn curl_body(&mut self, words: &str) -> String {
        let response: Response = self.call(0, METHOD, &parse_curl_args(words)).expect("an answer");
        String::from_utf8(response.body.into()).expect("text")
    }
}

/// Sends the requests in order and checks each response's status and body.
pub(crate) fn assert_responses(lab: &mut TestCluster, table: &[(&str, u32, &str)]) {
    for (words, status, body) in table {
        let response: Response = lab.call(0, METHOD, &parse_curl_args(words)).expect("an answer");
        let ours = std::str::from_utf8(&response.body).expect("text");
        assert_eq!((response.status, ours), (*status, *body), "curl {words}");
    }
}

//! curl's options. They do not use the shared parser, because a long option's value is always the
//! next argument and each option is applied as it is read, so that the first error is the one
//! reported.

use golang::url::escape_component;
use posix::{Process, decode_lossless, encode_lossless, parse_duration_us};

/// The parsed command line.
#[derive(Default)]
pub(super) struct Options {
    pub(super) urls: Vec<String>,
    pub(super) method: Option<String>,
    pub(super) headers: Vec<(String, String)>,
    pub(super) data: Option<Vec<u8>>,
    /// `-G`: the data is a query.
    pub(super) data_in_query: bool,
    /// The file for each URL in turn; `None` takes the name from the URL.
    pub(super) outputs: Vec<Option<String>>,
    pub(super) remote_name_all: bool,
    pub(super) output_dir: Option<String>,
    pub(super) create_dirs: bool,
    pub(super) dump_header: Option<String>,
    pub(super) version: bool,
    pub(super) fail_with_body: bool,
    /// Entries of the form `host:port:address`.
    pub(super) resolve: Vec<String>,
    pub(super) https_only: bool,
    pub(super) redirects_max: Option<u64>,
    pub(super) connect_timeout_us: Option<u64>,
    pub(super) retry: Retry,
    /// Minor versions of TLS 1.
    pub(super) tls_min: u32,
    pub(super) tls_max: Option<u32>,
    /// IANA names.
    pub(super) cipher_suites: Vec<String>,
    pub(super) include: bool,
    pub(super) head: bool,
    pub(super) silent: bool,
    pub(super) show_error: bool,
    pub(super) fail: bool,
    pub(super) verbose: bool,
    pub(super) follow: bool,
    pub(super) write_out: Option<String>,
    pub(super) user: Option<String>,
    pub(super) max_time_us: Option<u64>,
    /// Paths of certificates; empty for none.
    pub(super) ca: String,
    pub(super) cert: String,
    pub(super) key: String,
    /// `-k`: do not verify the server's certificate.
    pub(super) insecure: bool,
}

/// The `--retry` options.
#[derive(Default)]
pub(super) struct Retry {
    pub(super) count: u64,
    pub(super) delay_us: Option<u64>,
    pub(super) max_time_us: Option<u64>,
    pub(super) if_refused: bool,
    pub(super) on_all_errors: bool,
}

/// Options as `LETTER,NAME`, with `=` at the end if they take a value.
const IMPLEMENTED: &str = "X,request= d,data= data-ascii= data-raw= data-binary= data-urlencode= json= H,header= \
    o,output= output-dir= create-dirs O,remote-name remote-name-all D,dump-header= i,include \
    I,head s,silent S,show-error f,fail fail-with-body v,verbose V,version L,location G,get \
    w,write-out= u,user= oauth2-bearer= m,max-time= url= A,user-agent= e,referer= resolve= proto= \
    connect-timeout= retry= retry-delay= retry-max-time= retry-connrefused retry-all-errors \
    max-redirs= cacert= E,cert= key= cert-type= key-type= k,insecure tls-max= ciphers= 1,tlsv1 tlsv1.0 \
    tlsv1.1 tlsv1.2 tlsv1.3";
/// Options for buffering, progress, proxies and transport, which change nothing here.
const IGNORED: &str = "basic q,disable N,no-buffer no-progress-meter no-keepalive #,progress-bar g,globoff compressed \
    http1.1 0,http1.0 http2 4,ipv4 6,ipv6 raw noproxy= tcp-nodelay J,remote-header-name";
const UNSUPPORTED: &str = "abstract-unix-socket alt-svc anyauth append aws-sigv4 capath cert-status \
    compressed-ssh config connect-to continue-at cookie cookie-jar create-file-mode crlf crlfile \
    curves delegation digest disable-eprt disable-epsv disallow-username-in-url dns-interface \
    dns-ipv4-addr dns-ipv6-addr dns-servers doh-cert-status doh-insecure doh-url egd-file engine \
    etag-compare etag-save expect100-timeout fail-early false-start form form-escape form-string \
    ftp-account ftp-alternative-to-user ftp-create-dirs ftp-method ftp-pasv ftp-port ftp-pret \
    ftp-skip-pasv-ip ftp-ssl-ccc ftp-ssl-ccc-mode ftp-ssl-control happy-eyeballs-timeout-ms \
    haproxy-protocol help hostpubmd5 hostpubsha256 hsts http0.9 http2-prior-knowledge http3 \
    http3-only ignore-content-length interface junk-session-cookies keepalive-time krb libcurl \
    limit-rate list-only local-port location-trusted login-options mail-auth mail-from mail-rcpt \
    mail-rcpt-allowfails manual max-filesize metalink negotiate netrc netrc-file netrc-optional \
    next no-alpn no-clobber no-npn no-sessionid ntlm ntlm-wb parallel parallel-immediate \
    parallel-max pass path-as-is pinnedpubkey post301 post302 post303 preproxy proto-default \
    proto-redir proxy proxy-anyauth proxy-basic proxy-cacert proxy-capath proxy-cert \
    proxy-cert-type proxy-ciphers proxy-crlfile proxy-digest proxy-header proxy-insecure proxy-key \
    proxy-key-type proxy-negotiate proxy-ntlm proxy-pass proxy-pinnedpubkey proxy-service-name \
    proxy-ssl-allow-beast proxy-ssl-auto-client-cert proxy-tls13-ciphers proxy-tlsauthtype \
    proxy-tlspassword proxy-tlsuser proxy-tlsv1 proxy-user proxy1.0 proxytunnel pubkey quote \
    random-file range rate remote-time remove-on-error request-target sasl-authzid sasl-ir \
    service-name socks4 socks4a socks5 socks5-basic socks5-gssapi socks5-gssapi-nec \
    socks5-gssapi-service socks5-hostname speed-limit speed-time ssl ssl-allow-beast \
    ssl-auto-client-cert ssl-no-revoke ssl-reqd ssl-revoke-best-effort sslv2 sslv3 stderr \
    styled-output suppress-connect-headers tcp-fastopen telnet-option tftp-blksize tftp-no-options \
    time-cond tls13-ciphers tlsauthtype tlspassword tlsuser tr-encoding trace trace-ascii \
    trace-time unix-socket upload-file url-query use-ascii xattr";
const UNSUPPORTED_LETTERS: &str = "23:BCFKMPQRTUYZabchjlnprtxyz";

/// Each supported option's letter (or nothing) and name, and whether it takes a value.
fn supported_options() -> impl Iterator<Item = (&'static str, &'static str, bool)> {
    IMPLEMENTED.split(' ').chain(IGNORED.split(' ')).map(|option| {
        let (letter, name) = option.split_once(',').unwrap_or(("", option));
        (letter, name.trim_end_matches('='), name.ends_with('='))
    })
}

/// Looks up a long option, which may be abbreviated.
fn find_long_option(given: &str) -> Result<(&'static str, bool), &'static str> {
    let all = supported_options().map(|(_, name, valued)| (name, Some(valued)));
    let all = all.chain(UNSUPPORTED.split(' ').map(|name| (name, None)));
    let mut fitting: Vec<_> = all.filter(|(name, _)| name.starts_with(given)).collect();
    if fitting.iter().any(|(name, _)| *name == given) {
        fitting.retain(|(name, _)| *name == given);
    }
    match fitting[..] {
        [] => Err("is unknown"),
        [(name, Some(valued))] => Ok((name, valued)),
        [_] => Err(UNSUPPORTED_MESSAGE),
        _ => Err("is ambiguous"),
    }
}

pub(super) const UNSUPPORTED_MESSAGE: &str = "not in this lab";

impl Options {
    /// Parses the arguments. The error is curl's message without the `curl:` prefix.
    pub(super) async fn parse(process: &Process) -> Result<Options, String> {
        let mut options = Options::default();
        let mut words = process.arguments().iter().map(|word| encode_lossless(word));
        while let Some(word) = words.next() {
            let wrong = |why: &str| format!("option {word}: {why}");
            let missing_value_error = || wrong("requires parameter");
            if word == "--" {
                options.urls.extend(words);
                break;
            }
            if let Some(name) = word.strip_prefix("--") {
                let (name, valued) = find_long_option(name).map_err(wrong)?;
                let value = if valued {
                    words.next().ok_or_else(missing_value_error)?
                } else {
                    String::new()
                };
                options.set(process, name, value, wrong).await?;
                continue;
            }
            let Some(letters) = word.strip_prefix('-').filter(|letters| !letters.is_empty()) else {
                options.urls.push(word);
                continue;
            };
            for (at, letter) in letters.char_indices() {
                let Some((_, name, valued)) =
                    supported_options().find(|(own, ..)| own.starts_with(letter))
                else {
                    return Err(wrong(if UNSUPPORTED_LETTERS.contains(letter) {
                        UNSUPPORTED_MESSAGE
                    } else {
                        "is unknown"
                    }));
                };
                let value = match &letters[at + 1..] {
                    _ if !valued => String::new(),
                    "" => words.next().ok_or_else(missing_value_error)?,
                    attached => attached.into(),
                };
                options.set(process, name, value, wrong).await?;
                if valued {
                    break;
                }
            }
        }
        Ok(options)
    }

    async fn set(
        &mut self,
        process: &Process,
        name: &str,
        value: String,
        wrong: impl Fn(&str) -> String,
    ) -> Result<(), String> {
        let not_a_number = || wrong("expected a proper numerical parameter");
        let count = || value.parse::<u64>().map_err(|_| not_a_number());
        // Zero means the default.
        let seconds =
            || parse_duration_us(&value).map(|us| (us > 0).then_some(us)).ok_or_else(not_a_number);
        match name {
            "request" => self.method = Some(value),
            "data" | "data-ascii" | "data-binary" | "json" => {
                let mut bytes = match value.strip_prefix('@') {
                    Some(name) => read_file(process, name).await?,
                    None => decode_lossless(&value),
                };
                if matches!(name, "data" | "data-ascii") && value.starts_with('@') {
                    bytes.retain(|b| !b"\r\n\0".contains(b));
                }
                self.add_data(&bytes);
                if name == "json" {
                    let json = |name: &str| (name.to_string(), "application/json".to_string());
                    self.headers.extend(["Content-Type", "Accept"].map(json));
                }
            }
            "data-raw" => self.add_data(&decode_lossless(&value)),
            "data-urlencode" => {
                let encoded = urlencode_data(process, &value).await?;
                self.add_data(encoded.as_bytes());
            }
            "url" => self.urls.push(value),
            "cacert" => self.ca = value,
            "key" => self.key = value,
            "cert" => self.cert = value,
            "cert-type" | "key-type" if !value.eq_ignore_ascii_case("PEM") => {
                return Err(wrong(UNSUPPORTED_MESSAGE));
            }
            "insecure" => self.insecure = true,
            "tlsv1" | "tlsv1.0" | "tlsv1.1" | "tlsv1.2" | "tlsv1.3" => {
                self.tls_min = name.trim_start_matches("tlsv1.").parse().unwrap_or(0);
            }
            "ciphers" => {
                self.cipher_suites =
                    certs::parse_cipher_list(&value).ok_or_else(|| wrong(UNSUPPORTED_MESSAGE))?
            }
            "tls-max" => {
                let minor = (0..=3).find(|minor| value == format!("1.{minor}"));
                if minor.is_none() && value != "default" {
                    return Err(wrong("is badly used here"));
                }
                self.tls_max = minor;
            }
            "header" => {
                if let Some((name, value)) = value.split_once(':') {
                    self.headers.push((name.trim().to_string(), value.trim().to_string()));
                }
            }
            "user-agent" => self.headers.push(("User-Agent".into(), value)),
            "referer" => self.headers.push(("Referer".into(), value)),
            "oauth2-bearer" => {
                self.headers.push(("Authorization".into(), format!("Bearer {value}")))
            }
            "output" => self.outputs.push(Some(value)),
            "remote-name" => self.outputs.push(None),
            "remote-name-all" => self.remote_name_all = true,
            "output-dir" => self.output_dir = Some(value),
            "create-dirs" => self.create_dirs = true,
            "dump-header" => self.dump_header = Some(value),
            "include" => self.include = true,
            "head" => self.head = true,
            "silent" => self.silent = true,
            "show-error" => self.show_error = true,
            "fail" => self.fail = true,
            "fail-with-body" => self.fail_with_body = true,
            "verbose" => self.verbose = true,
            "version" => self.version = true,
            "location" => self.follow = true,
            "get" => self.data_in_query = true,
            "write-out" => {
                self.write_out = Some(match value.strip_prefix('@') {
                    Some(name) => {
                        encode_lossless(&read_file(process, name).await?).replace(['\r', '\n'], "")
                    }
                    None => value,
                });
            }
            "user" => self.user = Some(value),
            "resolve" => self.resolve.push(value),
            "proto" if value == "=https" => self.https_only = true,
            "proto" => return Err(wrong(UNSUPPORTED_MESSAGE)),
            "max-redirs" => self.redirects_max = Some(count()?),
            "max-time" => self.max_time_us = seconds()?,
            "connect-timeout" => self.connect_timeout_us = seconds()?,
            "retry" => self.retry.count = count()?,
            "retry-delay" => self.retry.delay_us = seconds()?,
            "retry-max-time" => self.retry.max_time_us = seconds()?,
            "retry-connrefused" => self.retry.if_refused = true,
            "retry-all-errors" => self.retry.on_all_errors = true,
            _ => {}
        }
        Ok(())
    }

    fn add_data(&mut self, bytes: &[u8]) {
        match &mut self.data {
            Some(data) => {
                data.push(b'&');
                data.extend_from_slice(bytes);
            }
            None => self.data = Some(bytes.to_vec()),
        }
    }
}

async fn read_file(process: &Process, name: &str) -> Result<Vec<u8>, String> {
    match process.open(decode_lossless(name)).await {
        Ok(mut reader) => Ok(reader.read_to_end().await),
        Err(_) => Err(format!("Failed to open {name}")),
    }
}

/// `text`, `=text`, `name=text`, `@file` or `name@file`.
async fn urlencode_data(process: &Process, value: &str) -> Result<String, String> {
    let Some(at) = value.find(['=', '@']) else {
        return Ok(escape_component(&decode_lossless(value)));
    };
    let name = &value[..at];
    let rest = &value[at + 1..];
    let bytes = match value.as_bytes()[at] {
        b'@' => read_file(process, rest).await?,
        _ => decode_lossless(rest),
    };
    let equals = if name.is_empty() { "" } else { "=" };
    Ok(format!("{name}{equals}{}", escape_component(&bytes)))
}

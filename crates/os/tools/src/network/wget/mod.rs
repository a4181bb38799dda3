//! `wget`, with the messages of version 1.21, for members' client URLs and the simulated download
//! hosts ([`crate::network::internet`]).
//!
//! Left out: recursive downloads and transfer rates.

mod tls;

use std::cell::OnceCell;

use bytes::Bytes;
use pki::handshake::ClientConfig;
use posix::{
    CallResult, Exit, Options, Process, ToolResult, flag, format_date, parse_duration_us, value,
};
use prost::Message;
use proto::Metadata;
use proto::http::{Header, METHOD, Request, Response, header};

use crate::human::format_size;
use crate::network::connect::with_timeout;
use crate::network::curl::reason_phrase;
use crate::network::internet;
use crate::network::url::{Syntax, Url, UrlError};

const HTTPS_ONLY: char = '\u{1}';
const PROGRESS: char = '\u{2}';
const INSECURE: char = '\u{3}';
const CA: char = '\u{5}';
const CERTIFICATE: char = '\u{6}';
const PRIVATE_KEY: char = '\u{7}';
const NO_VERBOSE: char = '\u{8}';
const NO_CLOBBER: char = '\u{b}';
const SPIDER: char = '\u{c}';
const HEADER: char = '\u{e}';
const POST_DATA: char = '\u{f}';

pub(super) const WGET: Options = Options::new(&[
    value('O', "output-document"),
    value('P', "directory-prefix"),
    flag('q', "quiet"),
    flag('N', "timestamping"),
    flag(HTTPS_ONLY, "https-only").long_only(),
    flag(PROGRESS, "show-progress").long_only(),
    flag('S', "server-response"),
    flag(INSECURE, "no-check-certificate").long_only(),
    value(CA, "ca-certificate").long_only(),
    value(CERTIFICATE, "certificate").long_only(),
    value(PRIVATE_KEY, "private-key").long_only(),
    value('t', "tries"),
    value('T', "timeout"),
    value('i', "input-file"),
    // `-nv` and `-nc` are the short forms of the next two.
    value('n', ""),
    flag(NO_VERBOSE, "no-verbose").long_only(),
    flag(NO_CLOBBER, "no-clobber").long_only(),
    flag(SPIDER, "spider").long_only(),
    value(HEADER, "header").long_only(),
    value(POST_DATA, "post-data").long_only(),
    flag('c', "continue"),
    flag('4', "inet4-only").ignored(),
    value('\u{4}', "progress").long_only().ignored(),
])
.with_unsupported(
    "b --background o --output-file a --append-output r --recursive m --mirror k \
     --convert-links l --level A --accept R --reject \
     --post-file --user --password v --verbose x \
     --force-directories --limit-rate w --wait U --user-agent --method --body-data \
     --content-disposition --accept-regex --ask-password --auth-no-challenge --backups \
     --bind-address --body-file --ca-directory --certificate-type --ciphers --compression \
     --config --connect-timeout --content-on-error --convert-file-only --crl-file --cut-dirs \
     --default-page --delete-after --dns-timeout --exclude-domains --follow-ftp --follow-tags \
     --ftp-password --ftp-user --ftps-clear-data-connection --ftps-fallback-to-ftp \
     --ftps-implicit --ftps-resume-ssl --hsts-file --http-password --http-user --ignore-case \
     --ignore-length --ignore-tags --keep-session-cookies --load-cookies --local-encoding \
     --max-redirect --no-cache --no-config --no-cookies --no-directories --no-dns-cache \
     --no-glob --no-host-directories --no-hsts --no-http-keep-alive --no-if-modified-since \
     --no-iri --no-netrc --no-parent --no-passive-ftp --no-proxy --no-remove-listing \
     --no-use-server-timestamps --no-warc-compression --no-warc-digests \
     --no-warc-keep-log --pinnedpubkey --prefer-family --preserve-permissions \
     --private-key-type --protocol-directories --proxy-password --proxy-user --random-wait \
     --read-timeout --referer --regex-type --reject-regex --rejected-log --remote-encoding \
     --report-speed --restrict-file-names --retr-symlinks --retry-connrefused \
     --retry-on-http-error --save-cookies --save-headers --secure-protocol --start-pos \
     --strict-comments --trust-server-names --unlink --use-askpass --waitretry --warc-cdx \
     --warc-dedup --warc-file --warc-header --warc-max-size --warc-tempdir --xattr 6 B D E F H \
     I K L Q V X d e h p",
)
.with_status(2);

/// Maximum number of redirects to follow.
const REDIRECTS_MAX: usize = 20;
/// Tries without `-t`, and the longest wait between two of them, in seconds.
const TRIES: u64 = 20;
const WAIT_S_MAX: u64 = 10;

/// How an attempt failed.
enum AttemptError {
    Fatal(i32),
    /// The connection broke.
    Retryable,
}

fn parse_url(text: &str) -> Result<Url, String> {
    Url::parse(text, Syntax::Wget).map_err(|error| match error {
        UrlError::Scheme(scheme) => format!("{text}: Unsupported scheme ‘{scheme}’."),
        UrlError::Host => format!("{text}: Invalid host name."),
        UrlError::Port => format!("{text}: Bad port number."),
    })
}

/// One run over its URLs.
struct Wget<'p> {
    process: &'p Process,
    options: &'p posix::ParsedArgs,
    /// For TLS; read when it is first needed.
    tls_config: OnceCell<ClientConfig>,
}

pub(super) async fn wget(process: Process) -> ToolResult {
    let options = process.parse_options(&WGET).await?;
    if let Some(letters) =
        options.all_values('n').find(|letters| !["v", "c"].contains(&letters.as_str()))
    {
        return process.fail(2, format!("-n{letters}: not in this lab")).await;
    }
    let mut urls = posix::to_strings(&options.operands);
    if let Some(name) = options.value_bytes('i') {
        let list = match process.open(name).await {
            Ok(mut reader) => reader.read_to_end().await,
            Err(error) => {
                process.eprint(format!("{name}: {error}\n")).await?;
                Vec::new()
            }
        };
        let list = String::from_utf8_lossy(&list);
        if list.trim().is_empty() && !options.has('q') {
            process.eprint(format!("No URLs found in {name}.\n")).await?;
        }
        urls.extend(list.lines().map(str::trim).filter(|url| !url.is_empty()).map(String::from));
    } else if urls.is_empty() {
        let text = "wget: missing URL\nUsage: wget [OPTION]... [URL]...\n\n\
                    Try `wget --help' for more options.\n";
        process.eprint(text).await?;
        return Ok(1);
    }
    let run = Wget { process: &process, options: &options, tls_config: OnceCell::new() };
    let mut status = 0;
    for url in &urls {
        let ended = run.fetch(url).await?;
        status = if status == 0 { ended } else { status };
    }
    Ok(status)
}

impl Wget<'_> {
    async fn log(&self, text: impl AsRef<str>) -> Result<(), Exit> {
        if self.options.has('q') || self.is_off(NO_VERBOSE, "v") {
            Ok(())
        } else {
            self.process.eprint(text.as_ref()).await
        }
    }

    /// Prints the one line per URL of `--no-verbose`.
    async fn print_summary(&self, text: String) -> Result<(), Exit> {
        if !self.options.has('q') && self.is_off(NO_VERBOSE, "v") {
            self.process.eprint(text).await
        } else {
            Ok(())
        }
    }

    /// Whether a `--no-` option, or its short form after `-n`, was given.
    fn is_off(&self, option: char, short: &str) -> bool {
        self.options.has(option) || self.options.all_values('n').any(|letters| letters == short)
    }

    /// The path to save a download under, before it is made unique.
    fn destination(&self, name: &str) -> String {
        match (self.options.value('O'), self.options.value('P').filter(|dir| !dir.is_empty())) {
            (Some(output), _) => output,
            (None, Some(dir)) => format!("{}/{name}", dir.trim_end_matches('/')),
            (None, None) => name.to_string(),
        }
    }

    fn format_now(&self, format: &str) -> String {
        format_date(self.process.kernel.wall_us(), format)
    }

    async fn fetch(&self, text: &str) -> Result<i32, Exit> {
        let mut url = match parse_url(text) {
            Ok(url) => url,
            Err(why) => {
                self.process.eprint(format!("{why}\n")).await?;
                return Ok(1);
            }
        };
        let name = url.target.split('?').next().and_then(|path| path.rsplit('/').next());
        let name = name.filter(|name| !name.is_empty()).unwrap_or("index.html").to_string();
        let name = self.destination(&name);
        if self.is_off(NO_CLOBBER, "c")
            && self.process.files().exists(&self.process.absolute_path(&name))
        {
            self.log(format!("File ‘{name}’ already there; not retrieving.\n\n")).await?;
            return Ok(0);
        }
        if self.options.has(SPIDER) {
            self.log("Spider mode enabled. Check if remote file exists.\n").await?;
        }
        for _ in 0..REDIRECTS_MAX {
            if self.options.has(HTTPS_ONLY) && !url.is_secure {
                // With `--https-only`, wget silently skips other URLs.
                return Ok(0);
            }
            let response = match self.request_with_retries(&url).await? {
                Ok(response) => response,
                Err(status) => return Ok(status),
            };
            let reason = reason_phrase(response.status);
            let answer = format!("{} {reason}", response.status);
            self.log(format!("HTTP request sent, awaiting response... {}\n", answer.trim_end()))
                .await?;
            if self.options.has('S') {
                for header in &response.headers {
                    self.log(format!("  {}: {}\n", header.name, header.value)).await?;
                }
            }
            match header(&response.headers, "Location") {
                Some(place) if (300..400).contains(&response.status) => {
                    self.log(format!("Location: {place} [following]\n")).await?;
                    url = match parse_url(place) {
                        Ok(next) => next,
                        Err(_) => Url { target: place.into(), ..url },
                    };
                }
                _ if self.options.has(SPIDER) => {
                    let exists = response.status < 400;
                    let verdict =
                        if exists { "exists." } else { "does not exist -- broken link!!!" };
                    self.log(format!("Remote file {verdict}\n\n")).await?;
                    return Ok(if exists { 0 } else { 8 });
                }
                _ if response.status >= 400 => {
                    let error = format!(
                        "{} ERROR {}: {reason}.\n",
                        self.format_now("%F %T"),
                        response.status
                    );
                    self.log(format!("{error}\n")).await?;
                    self.print_summary(format!("{}:\n{error}", url.text())).await?;
                    return Ok(8);
                }
                _ => return self.save(name, &url, &response).await,
            }
        }
        self.process.eprint(format!("{REDIRECTS_MAX} redirections exceeded.\n")).await?;
        Ok(8)
    }

    /// Retries until there is a response. The error is the exit status.
    async fn request_with_retries(&self, url: &Url) -> Result<Result<Response, i32>, Exit> {
        let tries = match self.options.value('t').map(|tries| tries.parse()) {
            Some(Ok(0)) => u64::MAX,
            Some(Ok(tries)) => tries,
            _ => TRIES,
        };
        for number in 1..=tries {
            let timeout_us =
                self.options.value('T').and_then(|seconds| parse_duration_us(&seconds));
            let attempt = with_timeout(
                self.process,
                timeout_us.filter(|us| *us > 0),
                self.request_once(url, number),
            );
            let Some(attempt) = attempt.await else {
                self.log("failed: Connection timed out.\n").await?;
                self.log(if number == tries { "" } else { "Retrying.\n\n" }).await?;
                continue;
            };
            match attempt? {
                Ok(response) => return Ok(Ok(response)),
                Err(AttemptError::Fatal(status)) => return Ok(Err(status)),
                Err(AttemptError::Retryable) if number == tries => {}
                Err(AttemptError::Retryable) => {
                    self.log("Retrying.\n\n").await?;
                    self.process.kernel.sleep_us(number.min(WAIT_S_MAX) * 1_000_000).await;
                }
            }
        }
        self.log("Giving up.\n\n").await?;
        Ok(Err(4))
    }

    async fn request_once(
        &self,
        url: &Url,
        number: u64,
    ) -> Result<Result<Response, AttemptError>, Exit> {
        let host = &url.host;
        let port = url.port;
        let again = if number > 1 { format!("(try:{number:2})  ") } else { String::new() };
        let outside = match internet::is_public_host(self.process, host)
            .then(|| internet::handle_get(host, &url.target))
        {
            Some(None) => {
                return Ok(Err(AttemptError::Fatal(
                    self.process.fail(4, internet::not_served_error(&url.text())).await?,
                )));
            }
            served => served.flatten(),
        };
        self.log(format!("--{}--  {again}{}\n", self.format_now("%F %T"), url.text())).await?;
        let is_secure = url.is_secure;
        if is_secure && self.tls_config.get().is_none() {
            let _ = self.tls_config.set(self.load_tls_config().await?);
        }
        let address = if outside.is_some() {
            Some(internet::PLACEHOLDER_ADDRESS.to_string())
        } else {
            self.process.kernel.resolve(host)
        };
        let is_number = address.as_ref() == Some(host);
        let resolving = format!("Resolving {host} ({host})... ");
        let Some(address) = address else {
            self.log(format!("{resolving}failed: Name or service not known.\n")).await?;
            self.log(format!("wget: unable to resolve host address ‘{host}’\n")).await?;
            return Ok(Err(AttemptError::Fatal(4)));
        };
        if !is_number && number == 1 {
            self.log(format!("{resolving}{address}\n")).await?;
        }
        let shown = if is_number { host.clone() } else { format!("{host} ({host})|{address}|") };
        self.log(format!("Connecting to {shown}:{port}... ")).await?;
        if let Some(response) = outside {
            self.log("connected.\n").await?;
            return Ok(Ok(response));
        }
        let address = format!("{address}:{port}");
        let metadata = match self.tls_config.get().filter(|_| is_secure) {
            None => Metadata::default(),
            Some(config) => match self.connect_tls(config, host, &address).await? {
                Ok(metadata) => metadata,
                Err(ended) => return Ok(Err(ended)),
            },
        };
        let authority = if port == 80 { host.clone() } else { format!("{host}:{port}") };
        let mut headers =
            vec![Header::new("Host", authority), Header::new("User-Agent", "Wget/1.21.3")];
        for line in self.options.all_values(HEADER) {
            headers
                .extend(line.split_once(':').map(|(name, value)| Header::new(name, value.trim())));
        }
        let body = self.options.value_bytes(POST_DATA).map(|data| Bytes::copy_from_slice(data));
        if body.is_some() && header(&headers, "Content-Type").is_none() {
            headers.push(Header::new("Content-Type", "application/x-www-form-urlencoded"));
        }
        let method = match &body {
            Some(_) => "POST",
            None if self.options.has(SPIDER) => "HEAD",
            None => "GET",
        };
        let method = method.into();
        let target = url.target.clone();
        let request = Request { method, target, headers, body: body.unwrap_or_default() };
        let message = request.encode_to_vec().into();
        let connected = if is_secure { "" } else { "connected.\n" };
        match self.process.kernel.call(&address, METHOD, metadata, message).await {
            CallResult::Reply(Ok(bytes)) => {
                self.log(connected).await?;
                let empty = |_| Response { status: 200, headers: Vec::new(), body: Bytes::new() };
                Ok(Ok(Response::decode(bytes).unwrap_or_else(empty)))
            }
            CallResult::Refused => {
                self.log("failed: Connection refused.\n").await?;
                Ok(Err(AttemptError::Fatal(4)))
            }
            _ => {
                let text = "HTTP request sent, awaiting response... No data received.\n";
                self.log(format!("{connected}{text}")).await?;
                Ok(Err(AttemptError::Retryable))
            }
        }
    }

    async fn save(&self, mut shown: String, url: &Url, response: &Response) -> Result<i32, Exit> {
        let process = self.process;
        let size = response.body.len();
        let body = &response.body;
        let kind = header(&response.headers, "Content-Type").unwrap_or("text/plain");
        let short = if size >= 1024 { format!(" ({})", format_size(size)) } else { String::new() };
        self.log(format!("Length: {size}{short} [{kind}]\n")).await?;
        let output = self.options.value_bytes('O');
        let summary = |name: &str| {
            format!(
                "{} URL:{} [{size}/{size}] -> \"{name}\" [1]\n",
                self.format_now("%F %T"),
                url.text()
            )
        };
        if output.is_some_and(|name| *name == "-") {
            self.log("Saving to: ‘STDOUT’\n\n").await?;
            process.print(body).await?;
            let time = self.format_now("%F %T");
            self.log(format!("\n{time} - written to stdout [{size}/{size}]\n\n")).await?;
            self.print_summary(summary("-")).await?;
            return Ok(0);
        }
        let dir = self.options.value('P').unwrap_or_default();
        // Downloads are never partial, so `-c` finds the whole file or none.
        let replaces = output.is_some() || self.options.has('N') || self.options.has('c');
        let base = shown.clone();
        let mut number = 0;
        while !replaces && process.files().exists(&process.absolute_path(&shown)) {
            number += 1;
            shown = format!("{base}.{number}");
        }
        self.log(format!("Saving to: ‘{shown}’\n\n")).await?;
        let path = process.absolute_path(&shown);
        let files = process.files();
        let created = match output {
            None if !dir.is_empty() => files.make_dirs(&process.absolute_path(&dir), process.user),
            _ => Ok(()),
        };
        if let Err(error) = created.and_then(|()| files.write(&path, body, process.user)) {
            process
                .eprint(format!("{shown}: {error}\n\nCannot write to ‘{shown}’ ({error}).\n"))
                .await?;
            return Ok(3);
        }
        let bar = format!(
            "{shown:<20} 100%[===================>] {:>7}  --.-KB/s    in 0s      \n",
            format_size(size)
        );
        if self.options.has(PROGRESS) {
            process.eprint(bar).await?
        } else {
            self.log(bar).await?
        }
        self.print_summary(summary(&shown)).await?;
        let time = self.format_now("%F %T");
        self.log(format!("\n{time} - ‘{shown}’ saved [{size}/{size}]\n\n")).await?;
        Ok(0)
    }
}

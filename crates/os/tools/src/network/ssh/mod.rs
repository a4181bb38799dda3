//! `ssh` and `scp` between the lab's machines. The user has keys for all of them.
//!
//! An interactive session is a new console on the other machine, which the user is switched to
//! ([`posix::Terminal::attach_console`]). Left out: password and host key prompts, tunnels, agents,
//! and keyboard input for a remote command.

mod config;
mod copy;
mod files;
pub mod protocol;

use bytes::Bytes;
use posix::{
    CallResult, Exit, Fd, OptionError, Options, Outcome, ParsedArgs, Process, ToolResult, flag,
    value,
};
use proto::Metadata;

pub(crate) use copy::{SCP, scp};
pub use files::{serve_download, serve_upload};
use protocol::{LOGIN, Login, PORT, ServerMessage};

use super::connect::{CONNECT_TIMEOUT_US, is_port_open, with_timeout};
use super::internet;
use config::Settings;

pub(crate) const SSH: Options = Options::new(&[
    value('l', ""),
    value('p', ""),
    flag('n', ""),
    flag('q', ""),
    flag('V', ""),
    value('o', ""),
    value('F', ""),
    // Options for terminals, logging, forwarding and authentication have no effect here.
    flag('t', "").ignored(),
    flag('T', "").ignored(),
    flag('v', "").ignored(),
    flag('x', "").ignored(),
    flag('4', "").ignored(),
    flag('A', "").ignored(),
    flag('C', "").ignored(),
    value('i', "").ignored(),
])
.with_unsupported("6 B b c D E e f G g I J K k L M m N O Q R S s W w X Y y a")
.stop_at_operand()
.with_status(255)
.with_error_format(|_, refused| format!("{}{USAGE}", openssh_option_error("", refused)));

const USAGE: &str = "\
usage: ssh [-46AaCfGgKkMNnqsTtVvXxYy] [-B bind_interface]
           [-b bind_address] [-c cipher_spec] [-D [bind_address:]port]
           [-E log_file] [-e escape_char] [-F configfile] [-I pkcs11]
           [-i identity_file] [-J [user@]host[:port]] [-L address]
           [-l login_name] [-m mac_spec] [-O ctl_cmd] [-o option] [-p port]
           [-Q query_option] [-R address] [-S ctl_path] [-W host:port]
           [-w local_tun[:remote_tun]] destination [command [argument ...]]
";

/// OpenSSH's message for a rejected option, without the usage text.
pub(crate) fn openssh_option_error(by: &str, refused: &OptionError) -> String {
    match refused {
        OptionError::Unsupported(option) => format!("{by}{option}: not in this lab\n"),
        OptionError::MissingValue(name) => format!("{by}option requires an argument -- {name}\n"),
        refused => {
            format!("{by}unknown option -- {}\n", refused.option_text().trim_start_matches('-'))
        }
    }
}

const VERSION: &str = "OpenSSH_9.2p1 Debian-2+deb12u10, OpenSSL 3.0.19 27 Jan 2026\n";

/// After the connection timeout, a probe with this timeout checks whether the host is up.
const PROBE_US: u64 = 5_000_000;

/// Bytes that are sent at once.
const CHUNK_BYTES: usize = 32 << 10;

/// A machine and a user, as `USER@HOST` names them.
pub(crate) struct Destination {
    pub(crate) user: String,
    pub(crate) host: String,
    /// The IP address and port.
    address: String,
    port: u16,
    /// `ConnectTimeout`.
    connect_timeout_us: Option<u64>,
}

impl Destination {
    /// Looks up `[USER@]HOST` in the options, the configuration and `/etc/hosts`. `port_option` is
    /// the letter of the program's option for the port. The error is the message for the user.
    fn resolve(
        process: &Process,
        text: &str,
        options: &ParsedArgs,
        port_option: char,
    ) -> Result<Destination, String> {
        let (user, alias) = match text.rsplit_once('@') {
            Some((user, host)) => (Some(user.to_string()), host),
            None => (None, text),
        };
        let settings = Settings::read(process, alias, options)?;
        let port = match options.value(port_option) {
            Some(text) => text.parse().map_err(|_| format!("Bad port '{text}'"))?,
            None => settings.port.unwrap_or(PORT),
        };
        // scp's `-l` is a bandwidth limit.
        let login = options.value('l').filter(|_| port_option == 'p');
        let user = login.or(user).or(settings.user);
        let user = user.unwrap_or_else(|| posix::user_name(process.files(), process.user));
        let host = settings.host_name.unwrap_or_else(|| alias.into());
        if internet::is_public_host(process, &host) {
            return Err(format!("ssh: {}", internet::not_served_error(&host)));
        }
        let unknown = || {
            process.report(Outcome::HostNotFound(host.clone()));
            format!("ssh: Could not resolve hostname {host}: Name or service not known")
        };
        let address = format!("{}:{port}", process.kernel.resolve(&host).ok_or_else(unknown)?);
        Ok(Destination {
            user,
            host,
            address,
            port,
            connect_timeout_us: settings.connect_timeout_us,
        })
    }

    /// Awaits the server's first answer. If there is none in time, a probe tells a silent command
    /// (`None`) from a host that is down (an error).
    async fn await_first_reply<T>(
        &self,
        process: &Process,
        answer: impl Future<Output = T>,
    ) -> Result<Option<T>, String> {
        // The probe's time is part of `ConnectTimeout`.
        let (wait_us, probe_us) =
            self.connect_timeout_us.map_or((CONNECT_TIMEOUT_US, PROBE_US), |us| (us / 2, us / 2));
        let answer = with_timeout(process, Some(wait_us), answer).await;
        if answer.is_none() && is_port_open(process, &self.address, probe_us).await.is_none() {
            let Destination { host, port, .. } = self;
            return Err(format!("ssh: connect to host {host} port {port}: Connection timed out"));
        }
        Ok(answer)
    }

    /// The message for a connection that failed or was lost.
    pub(crate) fn connection_error(&self, end: &CallResult) -> String {
        let user = &self.user;
        let host = &self.host;
        let port = self.port;
        match end {
            CallResult::Refused => {
                format!("ssh: connect to host {host} port {port}: Connection refused")
            }
            CallResult::Reply(Err(status)) => format!("{user}@{host}: {}", status.message),
            _ => "client_loop: send disconnect: Broken pipe".into(),
        }
    }
}

pub(crate) async fn ssh(process: Process) -> ToolResult {
    // Options may also follow the destination, so parse again without it.
    let all = process.arguments();
    let first = process.parse_options(&SSH).await?;
    if first.has('V') {
        return process.eprint(VERSION).await.map(|()| 0);
    }
    let Some((host, rest)) = first.operands.split_first() else {
        process.eprint(USAGE).await?;
        return Ok(255);
    };
    let options = process
        .parse_options_from(&[&all[..all.len() - rest.len() - 1], rest].concat(), &SSH)
        .await?;
    if options.operands.is_empty() {
        process.refuse_shell_in_script("ssh HOST COMMAND").await;
    }
    let place = match Destination::resolve(&process, &host.text(), &options, 'p') {
        Ok(place) => place,
        Err(text) => return report_connection_error(&process, &text).await,
    };
    let words: Vec<String> =
        options.operands.iter().map(|word| posix::encode_lossless(word)).collect();
    let command =
        (!words.is_empty()).then(|| words.join(" ")).or_else(|| default_command(&process));
    let stdin = process.io.get(0).filter(|stdin| {
        !options.has('n') && command.is_some() && matches!(stdin, Fd::Reader(_) | Fd::File(_))
    });
    let is_shell = command.is_none();
    let is_from_script = !options.has('n') && matches!(process.io.get(0), Some(Fd::Script(_)));
    let login = Login { user: place.user.clone(), command, is_from_script };
    match run_session(&process, &place, &login, stdin, words.len()).await? {
        Ok(status) if is_shell && !options.has('q') => {
            process.eprint(format!("Connection to {} closed.\n", place.host)).await?;
            Ok(status)
        }
        Ok(status) => Ok(status),
        Err(_) if options.has('q') => Ok(255),
        Err(text) => report_connection_error(&process, &text).await,
    }
}

/// Without a terminal, the remote shell reads its commands from standard input.
fn default_command(process: &Process) -> Option<String> {
    let types = process.io.get(0).is_some_and(|stdin| stdin.is_terminal());
    (!types).then(|| "bash -s".into())
}

/// Starts a shell as another user on this machine.
pub(crate) async fn login_locally(process: &Process, user: &str) -> ToolResult {
    let place = Destination {
        user: user.into(),
        host: "localhost".into(),
        address: format!("127.0.0.1:{PORT}"),
        port: PORT,
        connect_timeout_us: None,
    };
    let login =
        Login { user: user.into(), command: default_command(process), is_from_script: false };
    let stdin = process.io.get(0).filter(|_| login.command.is_some());
    match run_session(process, &place, &login, stdin, 0).await? {
        Ok(status) => Ok(status),
        Err(text) => report_connection_error(process, &text).await,
    }
}

/// Logs in and waits for the command or shell to exit. The error is a message about the connection.
/// `word_count` is the number of the process's arguments that make up the command.
async fn run_session(
    process: &Process,
    place: &Destination,
    login: &Login,
    stdin: Option<Fd>,
    word_count: usize,
) -> Result<Result<i32, String>, Exit> {
    let stream = process.kernel.open_stream(&place.address, LOGIN, Metadata::default());
    stream.send(primitives::encode(login).into());
    let sending = async {
        if let Some(stdin) = stdin {
            loop {
                let bytes = stdin.read(CHUNK_BYTES).await;
                if bytes.is_empty() {
                    break;
                }
                stream.send(bytes.into());
            }
        }
        stream.close_send();
    };
    let hearing = async {
        let mut first = match place.await_first_reply(process, stream.next()).await {
            Ok(first) => first,
            Err(text) => return Ok(Err(text)),
        };
        loop {
            let message = match first.take() {
                Some(first) => first,
                None => stream.next().await,
            };
            let message = match message {
                Ok(message) => message,
                Err(CallResult::Reply(Ok(reply))) => {
                    let (status, tip) = reply.split_first().unwrap_or((&0, &[]));
                    if let (Ok(tip), 1..) = (primitives::decode(tip), word_count) {
                        process.report(Outcome::Remote {
                            tip,
                            word_count,
                            is_failure: *status != 0,
                        });
                    }
                    return Ok(Ok(i32::from(*status)));
                }
                Err(end) => return Ok(Err(place.connection_error(&end))),
            };
            match primitives::decode(&message) {
                Ok(ServerMessage::Console(machine, console)) => {
                    process.kernel.attach_console(&machine, console)
                }
                Ok(ServerMessage::Out(bytes)) => process.print(bytes).await?,
                Ok(ServerMessage::Err(bytes)) => process.eprint(bytes).await?,
                Ok(ServerMessage::Download(name, content)) => {
                    if let Err(error) = crate::download::send(process, name, content.into()) {
                        return Ok(Err(format!("lab: download: {error}")));
                    }
                }
                Ok(ServerMessage::RefuseScript(text)) => {
                    process.io.refuse_in_script(format!("on {}: {text}", place.host)).await
                }
                Err(_) => {}
            }
        }
    };
    with_background(hearing, sending).await
}

/// Runs both futures until the first completes, then drops the second.
async fn with_background<T>(first: impl Future<Output = T>, second: impl Future<Output = ()>) -> T {
    let mut first = std::pin::pin!(first);
    let mut second = std::pin::pin!(second);
    let mut is_done = false;
    std::future::poll_fn(|cx| {
        is_done = is_done || second.as_mut().poll(cx).is_ready();
        first.as_mut().poll(cx)
    })
    .await
}

/// Prints a connection error, without a program name prefix, and returns 255.
pub(crate) async fn report_connection_error(process: &Process, text: &str) -> Result<i32, Exit> {
    process.eprint(format!("{text}\n")).await?;
    Ok(255)
}

/// Makes a unary call to the remote machine.
pub(crate) async fn call_remote(
    process: &Process,
    place: &Destination,
    method: &str,
    request: Vec<u8>,
) -> Result<Bytes, String> {
    let mut call = process.kernel.call(&place.address, method, Metadata::default(), request.into());
    let answer = match place.await_first_reply(process, &mut call).await? {
        Some(answer) => answer,
        None => call.await,
    };
    match answer {
        CallResult::Reply(Ok(reply)) => Ok(reply),
        end => Err(place.connection_error(&end)),
    }
}

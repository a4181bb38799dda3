//! `hostname`, `whoami` and `clear`.

use posix::{Options, Process, ToolResult, flag};

pub(super) const HOSTNAME: Options = Options::new(&[
    flag('s', "short"),
    flag('f', "fqdn"),
    flag('f', "long"),
    flag('i', "ip-address"),
    flag('I', "all-ip-addresses"),
])
.with_unsupported("a --alias A --all-fqdns b --boot d --domain F --file y --yp --nis");

/// `-x` keeps the scrollback, which the console's blocks do not have.
pub(super) const CLEAR: Options = Options::new(&[flag('x', "").ignored()]).with_unsupported("T V");

pub(super) const WHOAMI: Options = Options::new(&[]);

pub(super) async fn hostname(process: Process) -> ToolResult {
    let name = process.program_name().into_owned();
    let table = match &*name {
        "hostname" => &HOSTNAME,
        "whoami" => &WHOAMI,
        _ => &CLEAR,
    };
    let options = process.parse_options(table).await?;
    if let Some(word) = options.operands.first() {
        let text = match &*name {
            "hostname" => "the name cannot be set in this lab".into(),
            _ => format!("extra operand '{word}'"),
        };
        return process.fail(1, text).await;
    }
    let text = match &*name {
        "hostname" if options.has('i') || options.has('I') => {
            let address =
                process.kernel.resolve(process.kernel.name()).unwrap_or_else(|| "127.0.0.1".into());
            format!("{address}{}\n", if options.has('I') { " " } else { "" })
        }
        "hostname" => format!("{}\n", process.kernel.name()),
        "whoami" => format!("{}\n", posix::user_name(process.files(), process.user)),
        _ => "\x1b[H\x1b[2J".into(),
    };
    process.print(text).await?;
    Ok(0)
}

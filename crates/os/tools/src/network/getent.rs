//! `getent` for the databases `hosts`, `ahosts`, `passwd` and `group`, which it reads from `/etc`.

use posix::{Options, Process, ToolResult};

pub(super) const GETENT: Options = Options::new(&[])
    .with_unsupported("A --no-addrconfig i --no-idn s --service --usage V")
    .with_status(64);

const HINT: &str = "Try `getent --help' or `getent --usage' for more information.\n";
const UNSUPPORTED_DATABASES: &str = "ahostsv6 aliases ethers gshadow initgroups netgroup networks protocols rpc \
    services shadow";

fn read_file(process: &Process, path: &str) -> String {
    let bytes = process.files().read(path.as_bytes()).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into_owned()
}

/// The lines of `/etc/hosts`: an address and at least one name.
pub(super) fn read_hosts(process: &Process) -> Vec<(String, Vec<String>)> {
    let entry = |line: &str| {
        let mut words = line.split('#').next()?.split_whitespace().map(String::from);
        Some((words.next()?, words.collect::<Vec<_>>())).filter(|(_, names)| !names.is_empty())
    };
    let mut all: Vec<_> = read_file(process, "/etc/hosts").lines().filter_map(entry).collect();
    if !all.iter().any(|(_, names)| names.iter().any(|name| name == "localhost")) {
        all.push(("127.0.0.1".into(), vec!["localhost".into()]));
    }
    all
}

pub(super) async fn getent(process: Process) -> ToolResult {
    let words = posix::to_strings(&process.parse_options(&GETENT).await?.operands);
    let Some((database, keys)) = words.split_first() else {
        return process.fail(1, format!("wrong number of arguments\n{}", HINT.trim_end())).await;
    };
    // Each entry with the keys that find it.
    let entries: Vec<(Vec<String>, String)> = match database.as_str() {
        "hosts" | "ahosts" | "ahostsv4" => {
            let entry = |(address, mut names): (String, Vec<String>)| {
                let line = |rest: &str| format!("{address:<15} {rest}\n");
                let text = match database.as_str() {
                    "hosts" => line(&names.join(" ")),
                    _ => {
                        line(&format!("STREAM {}", names[0])) + &line("DGRAM  ") + &line("RAW    ")
                    }
                };
                names.push(address);
                (names, text)
            };
            read_hosts(&process).into_iter().map(entry).collect()
        }
        "passwd" | "group" => {
            let entry = |line: &str| {
                let name_and_id = line.split(':').step_by(2).take(2).map(String::from);
                (name_and_id.collect(), format!("{line}\n"))
            };
            read_file(&process, &format!("/etc/{database}")).lines().map(entry).collect()
        }
        _ if UNSUPPORTED_DATABASES.split(' ').any(|absent| absent == database) => {
            return process.fail(1, format!("{database}: not in this lab")).await;
        }
        _ => {
            process.eprint(format!("Unknown database: {database}\n{HINT}")).await?;
            return Ok(1);
        }
    };
    if keys.is_empty() {
        process.print(entries.into_iter().map(|(_, text)| text).collect::<String>()).await?;
        return Ok(0);
    }
    let mut status = 0;
    for key in keys {
        let is_key = |own: &String| {
            own == key || database.contains("hosts") && own.eq_ignore_ascii_case(key)
        };
        match entries.iter().find(|(own, _)| own.iter().any(is_key)) {
            Some((_, text)) => process.print(text).await?,
            None => status = 2,
        }
    }
    Ok(status)
}

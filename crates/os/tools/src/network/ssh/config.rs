//! ssh's settings: `-o` options, then `~/.ssh/config` or the file of `-F`. The first value counts.

use posix::{ParsedArgs, Process, pattern};

/// Settings for keys, host key checks, logging, keep-alives and connection sharing. They change
/// nothing here, where every login succeeds with a key and host keys never change.
const IGNORED: &str = "addkeystoagent addressfamily batchmode checkhostip compression connectionattempts \
    controlmaster controlpath controlpersist forwardagent forwardx11 globalknownhostsfile \
    gssapiauthentication hashknownhosts identitiesonly identityfile kbdinteractiveauthentication \
    loglevel numberofpasswordprompts passwordauthentication preferredauthentications requesttty \
    serveralivecountmax serveraliveinterval stricthostkeychecking tcpkeepalive userknownhostsfile";

#[derive(Debug, Default)]
pub(super) struct Settings {
    pub(super) host_name: Option<String>,
    pub(super) user: Option<String>,
    pub(super) port: Option<u16>,
    pub(super) connect_timeout_us: Option<u64>,
}

impl Settings {
    /// The settings for a destination. The error is the message for the user.
    pub(super) fn read(
        process: &Process,
        host: &str,
        options: &ParsedArgs,
    ) -> Result<Settings, String> {
        let mut settings = Settings::default();
        for option in options.all_values('o') {
            settings.parse("command-line", &option, host)?;
        }
        let home = process.env.get("HOME").map(ToString::to_string).unwrap_or_default();
        let name = options.value('F').unwrap_or_else(|| format!("{home}/.ssh/config"));
        match process.files().read(&process.absolute_path(&name)) {
            Ok(bytes) => settings.parse(&name, &String::from_utf8_lossy(&bytes), host)?,
            Err(error) if options.has('F') && name != "none" => {
                return Err(format!("Can't open user config file {name}: {error}"));
            }
            Err(_) => {}
        }
        Ok(settings)
    }

    fn parse(&mut self, source: &str, text: &str, host: &str) -> Result<(), String> {
        let mut applies = true;
        for (number, line) in (usize::from(source != "command-line")..).zip(text.lines()) {
            let mut words = line.split([' ', '\t', '=', '"']).filter(|word| !word.is_empty());
            let Some(keyword) = words.next().filter(|word| !word.starts_with('#')) else {
                continue;
            };
            let name = keyword.to_ascii_lowercase();
            let wrong = |why: String| format!("{source} line {number}: {why}");
            let values: Vec<&str> = words.collect();
            let missing = || wrong(format!("no argument after keyword \"{name}\""));
            let value = *values.first().ok_or_else(missing)?;
            match name.as_str() {
                "host" => {
                    let fits = |own: &str| pattern::matches(own, host);
                    applies = values.iter().any(|own| fits(own))
                        && !values.iter().any(|own| own.strip_prefix('!').is_some_and(fits));
                }
                _ if !applies && name != "match" => {}
                "hostname" => _ = self.host_name.get_or_insert_with(|| value.replace("%h", host)),
                "user" => _ = self.user.get_or_insert_with(|| value.into()),
                "port" => {
                    let port = value.parse().map_err(|_| wrong(format!("Bad port '{value}'.")))?;
                    self.port.get_or_insert(port);
                }
                "connecttimeout" => {
                    let us = posix::parse_duration_us(value)
                        .ok_or_else(|| wrong("invalid time value.".into()))?;
                    self.connect_timeout_us = self.connect_timeout_us.or((us > 0).then_some(us));
                }
                _ if IGNORED.split(' ').any(|idle| idle == name) => {}
                _ => return Err(wrong(format!("{keyword}: not in this lab"))),
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_damaged_file_gives_settings_or_an_error() {
        let valid = "Host db* !db9\n  HostName %h.local\n  Port 22\n# all\nHost *\n  User=a\n  ConnectTimeout 3\n";
        let mut settings = Settings::default();
        assert_eq!(settings.parse("config", valid, "db1"), Ok(()));
        assert_eq!(settings.host_name.as_deref(), Some("db1.local"));
        for damaged in test_support::mutations(valid.as_bytes(), 500) {
            let _ = Settings::default().parse("config", &String::from_utf8_lossy(&damaged), "db1");
        }
    }
}

//! `systemctl show`: a unit's state and settings as properties.

use posix::ToolResult;

use super::install::file_state;
use super::{Invocation, VALUE};
use crate::config::settings::{self, Syntax};
use crate::config::{Config, ExecCommand};
use crate::manager::{Unit, UnitState};
use crate::time::{format_span, format_timestamp};
use crate::{is_listed, names};

/// The properties that are printed without `-p`, in systemd's order. Other supported settings can
/// be asked for by name.
const SERVICE_PROPERTIES: &str = "Type Restart RestartUSec TimeoutStartUSec TimeoutStopUSec \
    RemainAfterExit MainPID Result NRestarts ExecMainPID ExecMainStatus ExecStartPre ExecStart \
    ExecStartPost ExecReload ExecStop ExecStopPost Environment EnvironmentFiles UMask LimitNOFILE \
    WorkingDirectory StandardOutput StandardError User Group ProtectHome ProtectSystem KillMode \
    KillSignal";
const TIMER_PROPERTIES: &str = "Unit NextElapseUSecRealtime LastTriggerUSec Result Persistent";
const UNIT_PROPERTIES: &str = "Id Names Requires Wants BindsTo PartOf Conflicts Before After OnFailure \
    Triggers Documentation Description LoadState ActiveState SubState FragmentPath DropInPaths \
    UnitFileState StateChangeTimestamp ActiveEnterTimestamp NeedDaemonReload ConditionResult";

impl Invocation {
    pub(super) async fn show(&self, names: &[String]) -> ToolResult {
        let lists: Vec<String> =
            self.options.all_values('p').chain(self.options.all_values('P')).collect();
        let wanted: Vec<&str> = lists.iter().flat_map(|list| list.split(',')).collect();
        let is_bare = self.options.has('P') || self.options.has(VALUE);
        let mut status = 0;
        for (at, name) in names.iter().enumerate() {
            let own = if names::unit_type(name) == "timer" {
                TIMER_PROPERTIES
            } else {
                SERVICE_PROPERTIES
            };
            let default_properties = own.split(' ').chain(UNIT_PROPERTIES.split(' '));
            let default_properties =
                default_properties.filter(|key| wanted.is_empty() || wanted.contains(key));
            let others = wanted
                .iter()
                .filter(|key| !is_listed(own, key) && !is_listed(UNIT_PROPERTIES, key));
            let unit = self.manager.unit(name);
            let mut text = String::from(if at > 0 { "\n" } else { "" });
            for key in default_properties.chain(others.copied()) {
                match self.property(name, unit.as_deref(), key) {
                    Some(value)
                        if value.is_empty() && wanted.is_empty() && !self.options.has('a') => {}
                    Some(value) if is_bare => text += &format!("{value}\n"),
                    Some(value) => text += &format!("{key}={value}\n"),
                    None => {
                        status = self.process.fail(1, format!("-p {key}: not in this lab")).await?
                    }
                }
            }
            self.process.print(text).await?;
        }
        Ok(status)
    }

    fn property(&self, name: &str, unit: Option<&Unit>, key: &str) -> Option<String> {
        if key == "UnitFileState" {
            return Some(file_state(&self.manager, name).unwrap_or_default().into());
        }
        let config = unit.map(Unit::config).unwrap_or_default();
        let known = unit.map(|unit| unit.state.borrow());
        let nothing = UnitState::default();
        let state = known.as_deref().unwrap_or(&nothing);
        let main = state.main();
        let time =
            |us: Option<u64>| us.filter(|us| *us > 0).map(format_timestamp).unwrap_or_default();
        let boolean = |is_true: bool| if is_true { "yes" } else { "no" }.to_string();
        Some(match key {
            "Id" | "Names" => unit.map_or(name, |unit| &unit.name).into(),
            "Description" => unit.map_or(name.into(), Unit::description),
            "LoadState" => config.load.name().into(),
            "ActiveState" => state.active.names().0.into(),
            "SubState" => state.active.names().1.into(),
            "Result" => state.outcome.name().into(),
            "NRestarts" => state.restarts.to_string(),
            "MainPID" => main.filter(|it| !it.has_ended()).map_or(0, |it| it.pid).to_string(),
            "ExecMainPID" => main.map_or(0, |it| it.pid).to_string(),
            "ExecMainStatus" => main
                .and_then(|it| it.end.get())
                .map_or(0, |it| crate::describe_exit(it).1)
                .to_string(),
            "FragmentPath" => config.fragment_path().into(),
            "DropInPaths" => {
                config.sources.iter().skip(1).map(|it| &*it.path).collect::<Vec<_>>().join(" ")
            }
            "NeedDaemonReload" => {
                boolean(unit.is_some_and(|unit| self.manager.needs_daemon_reload(unit)))
            }
            "ConditionResult" => boolean(state.since_us > 0 && state.unmet_condition.is_none()),
            "StateChangeTimestamp" => time(Some(state.since_us)),
            "ActiveEnterTimestamp" => time(Some(state.began_us)),
            "NextElapseUSecRealtime" => time(state.next_elapse_us),
            "LastTriggerUSec" => time(state.last_elapse_us),
            "Triggers" => config.text_value("Unit").into(),
            "EnvironmentFiles" => {
                let files = config.list_value("EnvironmentFile").iter().map(|entry| {
                    let may_miss = boolean(entry.starts_with('-'));
                    format!("{} (ignore_errors={may_miss})", entry.trim_start_matches('-'))
                });
                files.collect::<Vec<_>>().join(&format!("\n{key}="))
            }
            _ => return setting_value(&config, key),
        })
    }
}

fn setting_value(config: &Config, property: &str) -> Option<String> {
    let key = &property.replace("USec", "Sec");
    let row = settings::find(None, key).filter(|row| row.is_supported)?;
    let command = |it: &ExecCommand| {
        let may_fail = if it.prefixes.contains('-') { "yes" } else { "no" };
        format!("{{ path={} ; argv[]={} ; ignore_errors={may_fail} }}", it.program, it.line())
    };
    Some(match row.syntax {
        Syntax::Span | Syntax::Timeout => format_span(config.span_us(key)),
        Syntax::Commands => {
            config.commands(key).map(command).collect::<Vec<_>>().join(&format!("\n{key}="))
        }
        Syntax::Boolean if config.text_value(key).is_empty() => "no".into(),
        _ if config.list_value(key).is_empty() => config.text_value(key).into(),
        _ => config.list_value(key).join(" "),
    })
}

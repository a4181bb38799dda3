//! Evaluates functions of a machine's services: systemd units, etcd and Kubernetes.
//!
//! Several of them compare the running process with the one that a restart would bring, so that a
//! fix counts only if it lasts.

use host_query::Value;
use primitives::Micros;

use crate::Facts;
use crate::eval::count_value;
use crate::terms::{Call, Function};

const SECOND_US: Micros = 1_000_000;
/// Random bytes practically never repeat a sequence of this length, even as hexadecimal text.
const REPEAT_BYTES: usize = 6;

/// A machine's etcd process.
#[derive(Clone, Debug, Default)]
pub struct Etcd {
    pub settings: EtcdSettings,
    /// The settings at its next start. `None` if it would not come back as the same member.
    pub next: Option<EtcdSettings>,
    pub starts_at_boot: bool,
    /// The data directory on the machine, if it is known.
    pub data_dir: Option<String>,
    pub user: String,
    pub started_us: Micros,
    /// The time of its start or its last defragmentation, and its database's size in bytes then.
    pub measured_size: (Micros, usize),
}

#[derive(Clone, Debug, Default)]
pub struct EtcdSettings {
    /// Each as `name=value`, in the order of their names.
    pub flags: Vec<String>,
    pub quota_bytes: i64,
    /// The age of the oldest history that automatic compaction leaves. `None` if that is off.
    pub history_s: Option<u64>,
}

/// The key with which the API server encrypts Secrets.
#[derive(Clone, Debug, Default)]
pub struct Encryption {
    /// The configuration file on the machine.
    pub file: String,
    /// The provider and the key's name, as in `k8s:enc:aescbc:v1:key1`.
    pub prefix: String,
    pub key: Vec<u8>,
}

impl Call {
    pub(crate) fn evaluate_service(&self, facts: &Facts<'_>) -> Option<Value> {
        let host = facts.files;
        Some(match (self.function, self.field) {
            (Function::Unit, "active") => Value::Flag(host.is_unit_active(self.arg(0))),
            (Function::Unit, _) => Value::Flag(host.does_unit_boot(self.arg(0))),
            (Function::Scheduled, _) => {
                let [.., previous_us, last_us] = host.scheduled_runs(&|it| self.matches(it))[..]
                else {
                    return None;
                };
                let period_us = (last_us - previous_us).max(host.now_us() - last_us);
                count_value(period_us.div_ceil(SECOND_US))
            }
            (Function::Etcd, _) => self.evaluate_etcd(facts, host.etcd()?)?,
            (Function::StaticPod, _) => Value::Flag(host.is_static_pod_settled(self.arg(0))),
            (Function::Kubelet, _) => Value::List(host.kubelet_pods()?),
            (Function::ApiServer, _) => Value::Flag(host.is_api_server_ready()),
            (_, "file") => Value::Text(host.encryption()?.file),
            (_, "key") => Value::Text(host.encryption()?.prefix),
            (_, "bytes") => count_value(host.encryption()?.key.len()),
            _ => Value::Flag(!has_repetition(&host.encryption()?.key)),
        })
    }

    fn evaluate_etcd(&self, facts: &Facts<'_>, etcd: Etcd) -> Option<Value> {
        let Etcd { settings, next, .. } = etcd;
        Some(match self.field {
            "flags" => Value::List(settings.flags),
            "next" => Value::List(next?.flags),
            "restarts" => Value::Flag(next.is_some()),
            "boots" => Value::Flag(next.is_some() && etcd.starts_at_boot),
            "dir" => Value::Text(etcd.data_dir?),
            "user" => Value::Text(etcd.user),
            "started" => count_value(etcd.started_us),
            "uptime" => count_value((facts.files.now_us() - etcd.started_us) / SECOND_US),
            "size" => {
                let (time_us, size_bytes) = etcd.measured_size;
                (time_us >= facts.situation.began_us).then(|| count_value(size_bytes))?
            }
            "quota" => Value::Number(settings.quota_bytes.min(next?.quota_bytes)),
            "history" => count_value(settings.history_s?.max(next?.history_s?)),
            _ => Value::Flag(true),
        })
    }
}

fn has_repetition(bytes: &[u8]) -> bool {
    let windows = || bytes.windows(REPEAT_BYTES);
    windows().enumerate().any(|(at, window)| windows().take(at).any(|earlier| earlier == window))
}

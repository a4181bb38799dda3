//! Migrates v2 keys to v3 offline (`ctlv3/command/migrate_command.go` of 3.4). The v2 store is
//! rebuilt from the snapshot file and the log, and each value is written to the backend with its v2
//! index as the revision.
//!
//! As in etcd's tool, all log entries count, committed or not. Directories and hidden keys are
//! dropped. Keys with a TTL are kept unless excluded, and no longer expire.

use bytes::Bytes;
use prost::Message as _;
use proto::etcdserverpb::Request;
use proto::mvccpb::KeyValue;
use v2store::{KEYS_PREFIX, NodeExtern};

use crate::DiskFile;
use crate::conf_change::{Change, Kind};
use crate::consensus::{Log, read_log};
use crate::data_dir::{DB, DataDir};
use crate::state::{self, State, VERSION, files};
use crate::version::Version;
use crate::{MemberConfig, Profile};

/// The result of a migration.
#[derive(Clone, Debug, Default)]
pub struct Migrated {
    /// The new backend; `None` if there never was a v2 key.
    pub db: Option<Bytes>,
    /// The tool's log output, as JSON lines.
    pub told: Vec<String>,
}

/// A v2 value converted to a v3 key-value.
#[derive(Clone, Debug)]
struct MigratedValue {
    kv: KeyValue,
    expires: bool,
}

/// Reads the data directory `files` and returns the backend with the v2 keys added.
///
/// # Errors
/// The text of the tool's error: the log, the snapshot or the backend cannot be read.
pub fn migrate(files: &[DiskFile], no_ttl: bool, unix_ns: i64) -> Result<Migrated, String> {
    let dir = DataDir::new(files);
    let mut old = V2State::read(&dir, unix_ns)?;
    let log_lines = std::mem::take(&mut old.log_lines);
    if !old.has_keys {
        return Ok(Migrated { db: None, told: log_lines });
    }
    let mut values = Vec::new();
    let root =
        old.state.local_mut().get_v2(KEYS_PREFIX, true, unix_ns).map_err(|e| e.to_string())?;
    collect_values(&root.node, &mut values);
    values.retain(|value| !(no_ttl && value.expires));
    let pairs = values.into_iter().map(|value| (bucket_key(&value.kv), value.kv.encode_to_vec()));
    let db = files::with_keys(dir.file(DB), pairs.collect(), old.index)?;
    Ok(Migrated { db: Some(db), told: log_lines })
}

/// The state after the last entry; only its v2 store is used.
struct V2State {
    state: State,
    /// The last entry that is not about members.
    index: u64,
    has_keys: bool,
    log_lines: Vec<String>,
}

impl V2State {
    fn read(dir: &DataDir<'_>, unix_ns: i64) -> Result<V2State, String> {
        let Log { recovered, snapshot } = read_log(dir).map_err(|error| error.to_string())?;
        let config = MemberConfig { profile: Profile::V3_4, ..MemberConfig::default() };
        let mut tree = V2State {
            state: State::new(&config),
            index: 0,
            has_keys: snapshot.is_some(),
            log_lines: Vec::new(),
        };
        if let Some(snapshot) = &snapshot {
            tree.index = snapshot.get_metadata().index;
            tree.state.recover_v2(&snapshot.data)?;
            tree.log_recovered();
        }
        for logged in &recovered.entries {
            let entry = proto::raftpb::Entry::decode(logged.raw.clone())
                .map_err(|e| format!("failed to unmarshal entry {}: {e}", logged.index))?;
            let data = entry.data.unwrap_or_default();
            match entry.r#type {
                0 => tree.apply(logged.index, &data, unix_ns)?,
                _ => tree.apply_conf_change(&data, unix_ns)?,
            }
        }
        Ok(tree)
    }

    fn apply(&mut self, index: u64, data: &Bytes, unix_ns: i64) -> Result<(), String> {
        self.index = self.index.max(index);
        let request =
            state::decode(data).map_err(|e| format!("failed to unmarshal entry {index}: {e}"))?;
        let Some(request) = request.v2 else { return Ok(()) };
        if request.path == VERSION {
            self.log_version(&request);
        }
        let applied = self.state.apply_v2(&request, unix_ns);
        self.has_keys |= request.path.starts_with(KEYS_PREFIX) && applied.is_ok();
        Ok(())
    }

    fn apply_conf_change(&mut self, data: &[u8], unix_ns: i64) -> Result<(), String> {
        let change = Change::unmarshal(data)?;
        if self.state.membership().validate(&change, u32::MAX).is_err() {
            return Ok(());
        }
        let id = change.node_id;
        let urls = |urls: &[String]| {
            let quoted: Vec<String> = urls.iter().map(|url| v2store::json_string(url)).collect();
            quoted.join(",")
        };
        let line = match &change.kind {
            Kind::Add { member, promote: false } => {
                Some(("added", "added-peer", "added-peer-peer", urls(&member.peer_urls)))
            }
            Kind::Update { member } => Some((
                "updated",
                "updated-remote-peer",
                "updated-remote-peer",
                urls(&member.peer_urls),
            )),
            Kind::Remove => {
                let gone = self.state.membership().get(id).map(|member| urls(&member.peer_urls));
                Some((
                    "removed",
                    "removed-remote-peer",
                    "removed-remote-peer",
                    gone.unwrap_or_default(),
                ))
            }
            Kind::Add { .. } | Kind::Nothing => None,
        };
        if let Some((verb, whose, of, urls)) = line {
            let fields = format!("\"{whose}-id\":\"{id:x}\",\"{of}-urls\":[{urls}]");
            self.log_line(&format!("{verb} member"), &fields);
        }
        self.state.apply_conf_change(&change, unix_ns);
        Ok(())
    }

    /// Logs a line as the membership package does; the tool passes it no cluster or member id.
    fn log_line(&mut self, message: &str, fields: &str) {
        self.log_lines.push(format!(
            "{{\"level\":\"info\",\"msg\":\"{message}\",\"cluster-id\":\"0\",\"local-member-id\":\"0\",{fields}}}"
        ));
    }

    fn log_capabilities(&mut self, version: &str) {
        self.log_lines.push(format!(
            "{{\"level\":\"info\",\"msg\":\"enabled capabilities for version\",\"cluster-version\":\"{version}\"}}"
        ));
    }

    fn log_version(&mut self, request: &Request) {
        let Some(to) = Version::parse(&request.val).map(Version::major_minor) else { return };
        let from = self
            .state
            .membership()
            .cluster_version()
            .and_then(Version::parse)
            .map(Version::major_minor);
        match from {
            // The real tool names both fields "from".
            Some(from) => {
                self.log_line(
                    "updated cluster version",
                    &format!("\"from\":\"{from}\",\"from\":\"{to}\""),
                );
            }
            None => self
                .log_line("set initial cluster version", &format!("\"cluster-version\":\"{to}\"")),
        }
        self.log_capabilities(&to);
    }

    /// Logs the cluster version and members recovered from the snapshot file.
    fn log_recovered(&mut self) {
        let version = self
            .state
            .membership()
            .cluster_version()
            .and_then(Version::parse)
            .map(Version::major_minor);
        if let Some(version) = &version {
            self.log_capabilities(version);
        }
        let members: Vec<(u64, String)> = self
            .state
            .membership()
            .members()
            .map(|member| {
                let urls = member.peer_urls.iter().map(|url| v2store::json_string(url));
                (member.id, urls.collect::<Vec<_>>().join(","))
            })
            .collect();
        for (id, urls) in members {
            let peer = "recovered-remote-peer";
            let fields = format!("\"{peer}-id\":\"{id:x}\",\"{peer}-urls\":[{urls}]");
            self.log_line("recovered/added member from store", &fields);
        }
        if let Some(version) = version {
            self.log_lines.push(format!(
                "{{\"level\":\"info\",\"msg\":\"set cluster version from store\",\"cluster-version\":\"{version}\"}}"
            ));
        }
    }
}

/// All values at or below a node. Its depth is bounded by the store.
fn collect_values(node: &NodeExtern, values: &mut Vec<MigratedValue>) {
    if let Some(value) = &node.value {
        let key = node.key.strip_prefix(KEYS_PREFIX).unwrap_or(&node.key);
        let number = |index: u64| i64::try_from(index).unwrap_or(i64::MAX);
        let kv = KeyValue {
            key: Bytes::from(key.to_string()),
            value: Bytes::from(value.clone()),
            create_revision: number(node.created_index),
            mod_revision: number(node.modified_index),
            // v2 does not record how often a key was written.
            version: 1,
            lease: 0,
        };
        values.push(MigratedValue { kv, expires: node.ttl_s != 0 });
    }
    node.nodes.iter().for_each(|child| collect_values(child, values));
}

/// The key-value's key in the `key` bucket: main revision, `_`, sub revision.
fn bucket_key(kv: &KeyValue) -> Vec<u8> {
    let main = kv.mod_revision.to_be_bytes();
    [&main[..], b"_", &0_i64.to_be_bytes()].concat()
}

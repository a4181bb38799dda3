//! Manual mode, in which the member's owner fires its timers, and the switches for rules.
//!
//! The member's clock stands still, so that the effect of a move does not depend on the time at which
//! it is made. It proposes neither its client URLs nor a cluster version, because those entries
//! would clutter the logs after every restart and election.

use bytes::Bytes;
use raft_rules::{Control, MessageContents, Report, Rule, RuleSet};
use store_report::{KeyQuery, KeyQueryRange};

use super::MemberProcess;
use crate::conf_change::{Change, Kind};
use crate::initial_cluster::InitialCluster;
use crate::state::State;
use crate::{DiskFile, MemberConfig, Micros, consensus, state};
use prost::Message as _;
use proto::etcdserverpb::{InternalRaftRequest, PutRequest};

/// The limits on the data in a report.
const ENTRIES_MAX: usize = 64;
const KEYS_MAX: u32 = 8;
const VALUE_BYTES_MAX: u32 = 16;

/// The stopped clock, and the flags that manual mode overrides.
pub(super) struct ManualMode {
    now_us: Micros,
    strict_reconfig_check: bool,
    digest_every_entries: u64,
}

/// The entries and the read context of a message between members.
pub fn message_contents(bytes: &Bytes) -> MessageContents {
    consensus::message_contents(bytes, state::label)
}

/// The data directory of a founding member whose log has entries of these terms, from index 1. Each
/// sets the key `x` to `INDEX.TERM`. `has_voted` keeps it from voting in its current term.
///
/// # Errors
/// The initial cluster does not include this member.
#[cold]
pub fn drawn_data_dir(
    config: &MemberConfig,
    entries: &[u64],
    term: u64,
    has_voted: bool,
    commit: u64,
) -> Result<Vec<DiskFile>, String> {
    let initial = InitialCluster::new(config)?;
    let mut state = State::new(config);
    for member in &initial.members {
        let kind = Kind::Add { member: member.clone(), promote: false };
        state.apply_conf_change(&Change { id: 0, node_id: member.id, kind }, 0);
    }
    let mut log = Vec::new();
    for (index, &term) in (1..).zip(entries) {
        let put = PutRequest {
            key: "x".into(),
            value: format!("{index}.{term}").into(),
            ..PutRequest::default()
        };
        let data =
            InternalRaftRequest { put: Some(put), ..Default::default() }.encode_to_vec().into();
        log.push(consensus::Entry { index, term, data, ..Default::default() });
    }
    // No member has the id 1.
    let hard_state =
        raft::eraftpb::HardState { term, vote: has_voted.into(), commit, ..Default::default() };
    consensus::drawn_log_files(&initial, state.v2_image(), &log, &hard_state)
}

impl MemberProcess {
    pub(super) fn clock(&self, now: Micros) -> Micros {
        self.manual.as_ref().map_or(now, |manual| manual.now_us)
    }

    pub(super) fn handle_control(&mut self, now: Micros, control: Control) {
        match control {
            Control::Configure { is_manual, rules_off } => {
                self.configure(now, is_manual, rules_off);
            }
            Control::RetryRead => self.requests.expire_read_round(),
            Control::CommitBackend => self.write_backend(),
            Control::ExpireTokens => self.clients.tokens.clear(),
            Control::AssignRootToken(token) => {
                self.clients.tokens.assign(&token.to_string(), "root", now);
            }
            timer => self.consensus.fire_timer(timer),
        }
    }

    fn configure(&mut self, now: Micros, is_manual: bool, rules_off: RuleSet) {
        self.consensus.configure(&self.config, is_manual, rules_off);
        self.requests.retry_reads_with_same_context(rules_off.contains(Rule::FreshReadContext));
        let config = &mut self.config;
        if is_manual {
            self.manual.get_or_insert_with(|| ManualMode {
                now_us: now,
                // This check requires connections that have been up for five seconds.
                strict_reconfig_check: std::mem::take(&mut config.strict_reconfig_check),
                digest_every_entries: std::mem::replace(&mut config.digest_every_entries, 1),
            });
        } else if let Some(manual) = self.manual.take() {
            config.strict_reconfig_check = manual.strict_reconfig_check;
            config.digest_every_entries = manual.digest_every_entries;
        }
    }

    pub(super) fn report(&mut self) -> Report {
        let status = self.status();
        let range = KeyQueryRange {
            limit: KEYS_MAX,
            value_bytes_max: VALUE_BYTES_MAX,
            ..KeyQueryRange::all()
        };
        let query = KeyQuery { ranges: vec![range], ..KeyQuery::default() };
        let pairs = self.state.query(&query, 0, 0).ranges.into_iter().flat_map(|it| it.pairs);
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();

        let mut report = Report::default();
        report.role = status.role;
        report.term = status.term;
        report.vote = status.vote;
        report.leader = status.leader;
        report.commit = status.commit;
        report.applied = status.applied;
        report.log = self.consensus.newest_entries(ENTRIES_MAX, state::label);
        report.voters = self.state.membership().voters().map(|member| member.id).collect();
        report.votes = status.votes_granted;
        report.matches = status.matches;
        report.next_indexes = self.consensus.next_indexes();
        report.data = pairs.map(|pair| (text(&pair.key), text(&pair.value))).collect();
        report.is_reading = self.requests.has_read_round();
        report.turn = self.consensus.take_notes();
        report
    }
}

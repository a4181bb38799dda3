//! Replays a recording of real etcd in a fresh lab and compares every line. The lab's checkers must
//! also find no violation.
//!
//! A case starts as its recording did: members healthy, store at revision 1, m1 as leader, an empty
//! working directory, and one shell for all commands. Its header lists further conditions. A case
//! that needs an unsupported feature is reported as unable to run.

mod case_pki;

use bytes::Bytes;
use cluster::HostOptions;
use host::transcript::{self, Case};
use host::{EtcdFlags, Host};
use lab::{InProcess, Lab, Micros, SessionOptions};
use member::MemberConfig;
use proto::Profile;
use session_input::MachineOptions;

use case_pki::CasePki;

/// A command may take this much virtual time.
const COMMAND_US_MAX: Micros = 600_000_000;
/// Runs before a recording's first command, so that all members are healthy.
const WAIT_HEALTHY: &str = "sleep 1";
/// `warm: true`: etcd refuses membership changes before its peers were connected for 5 s.
const WARM_UP: &str = "sleep 6";
/// Seeds to look through for one whose first leader is m1.
const SEEDS_MAX: u64 = 1000;
/// `auth: true`: creates user root with role root and password root, and enables authentication.
/// This does not change the store's revision.
const AUTH_COMMANDS: [&str; 3] = ["user add root:root", "user grant-role root root", "auth enable"];
/// The etcdctl command line for those commands with `tls: true`.
const TLS_ETCDCTL: &str = "etcdctl --endpoints=https://127.0.0.1:2379 --cacert=pki/ca.crt \
                           --cert=pki/client.crt --key=pki/client.key";

/// How a case went.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CaseOutcome {
    Passed,
    /// A diff for each command whose output differed.
    Failed(Vec<String>),
    /// The case needs something that the lab does not support.
    CannotRun(String),
}

/// The setup of a recording's session, for callers that run it elsewhere.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CasePlan {
    /// With a seed that makes m1 the first leader.
    pub options: SessionOptions,
    /// Console lines that bring the session to where the recording began. Each ends with status 0.
    pub preparation: Vec<String>,
    /// The members listen on `https` and there are files under `pki/`. Options and console lines
    /// cannot express this.
    pub tls: bool,
}

impl CasePlan {
    /// Reads the setup from a recording's header for a profile (`3.4`). The error names the
    /// unsupported or unparsable setting.
    pub fn read(case: &Case, profile: &str) -> Result<CasePlan, String> {
        let wanted = CaseSettings::from_case(case, profile)?;
        if let Some(name) = &wanted.flags.unsupported_flag {
            return Err(format!("'etcd-args: --{name}' is not an option of a session"));
        }
        let options = start_with_m1_leading(&wanted)?.lab().options().clone();
        Ok(CasePlan { options, preparation: wanted.setup_lines(), tls: wanted.tls })
    }
}

/// Runs one recording (the text of a `.trycmd` file) under a profile (`3.4`).
pub fn run_case(text: &str, profile: &str) -> CaseOutcome {
    let case = match transcript::parse(text) {
        Ok(case) => case,
        Err(error) => return CaseOutcome::CannotRun(format!("not a recording: {error}")),
    };
    let wanted = match CaseSettings::from_case(&case, profile) {
        Ok(wanted) => wanted,
        Err(reason) => return CaseOutcome::CannotRun(reason),
    };
    let mut session = match prepare_session(&wanted) {
        Ok(session) => session,
        Err(reason) => return CaseOutcome::CannotRun(reason),
    };
    let mut diffs = Vec::new();
    for step in &case.steps {
        let until = session.lab().now() + COMMAND_US_MAX;
        let cwd = session.lab().prompt(&wanted.host).1.cwd;
        match session.exec_on(&wanted.host, &step.command, until) {
            Some((status, output)) => {
                diffs.extend(transcript::diff_step(step, status, &output, &cwd));
            }
            None => {
                let seconds = COMMAND_US_MAX / 1_000_000;
                let text = format!("line {}: $ {}", step.line, step.command);
                diffs.push(format!("{text}\n+did not end within {seconds} virtual seconds\n"));
                return CaseOutcome::Failed(diffs);
            }
        }
    }
    let violations = session.lab().world().violations();
    diffs.extend(violations.iter().map(|text| format!("+violation: {text}\n")));
    if diffs.is_empty() { CaseOutcome::Passed } else { CaseOutcome::Failed(diffs) }
}

/// The reason why a case (`v3-kv/del`) is known to differ under a profile. A line of the list is
/// `v3-kv/del: reason`, or `3.5 v3-kv/del: reason` if only that profile differs; `#` is a comment.
pub fn known_difference<'a>(list: &'a str, profile: &str, case: &str) -> Option<&'a str> {
    list.lines().filter(|line| !line.starts_with('#')).find_map(|line| {
        let (listed, reason) = line.split_once(": ")?;
        let listed = listed.strip_prefix(profile).map_or(listed, str::trim_start);
        (listed == case).then_some(reason)
    })
}

/// The settings in a case's header.
struct CaseSettings {
    profile: Profile,
    members: u32,
    /// Number of machines besides the client (`controller-0` and so on), with no member running
    /// yet.
    machines: u32,
    /// Where the commands are entered.
    host: String,
    /// The members were connected for more than five seconds.
    warm: bool,
    auth: bool,
    /// The members serve API version 2.
    v2: bool,
    /// The members listen on `https` and require a client certificate from `pki/`.
    tls: bool,
    flags: MemberFlags,
    kube: Option<KubeServer>,
}

/// Which server kubectl finds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum KubeServer {
    /// None at all.
    Client,
    /// A fake server that knows the resource kinds and stores objects unchanged.
    Fake,
    /// A real server backed by etcd that serves only custom resources.
    CustomResources,
    /// A whole control plane with two nodes.
    Cluster,
}

impl KubeServer {
    fn from_case(case: &Case) -> Result<Option<KubeServer>, String> {
        let header = |key: &str| case.header.get(key).map(String::as_str);
        match (header("kube"), header("kinds")) {
            (None, None) => Ok(None),
            (Some("client"), None | Some("false")) => Ok(Some(KubeServer::Client)),
            (Some("client"), Some("true")) => Ok(Some(KubeServer::Fake)),
            (Some("crd"), None) => Ok(Some(KubeServer::CustomResources)),
            (Some("cluster"), None) => Ok(Some(KubeServer::Cluster)),
            (kube, kinds) => Err(format!("'kube: {kube:?}, kinds: {kinds:?}' is not known")),
        }
    }

    /// The lines that start the server and add it to the `lab` command.
    fn setup_lines(self) -> &'static [&'static str] {
        match self {
            KubeServer::Client => &[],
            // The recorded objects date from the spring before the recordings were made.
            KubeServer::Fake => &[
                "date -s 2026-10-01 > /dev/null; kube-stand-in > /dev/null 2>&1 & disown; sleep 0.1",
                WORLD_IN_LAB,
            ],
            KubeServer::CustomResources => {
                &["export TMPDIR=$PWD", API_IN_LAB, "lab start api; lab wait api"]
            }
            KubeServer::Cluster => &[CLUSTER],
        }
    }

    /// Initial files on the machine, by path.
    fn initial_files(self) -> Option<(String, Bytes)> {
        let has_context = matches!(self, KubeServer::CustomResources | KubeServer::Cluster);
        has_context
            .then(|| ("/root/.kube/config".into(), Bytes::from_static(KUBECONFIG.as_bytes())))
    }
}

const KUBECONFIG: &str = "\
apiVersion: v1
kind: Config
clusters:
- name: kubernetes
  cluster: {server: 'https://127.0.0.1:6443', insecure-skip-tls-verify: true}
contexts:
- name: kubernetes-admin@kubernetes
  context: {cluster: kubernetes, user: kubernetes-admin}
current-context: kubernetes-admin@kubernetes
users:
- name: kubernetes-admin
  user: {token: admin}
";

/// Defines `lab world FILE`, which loads objects into the fake server.
const WORLD_IN_LAB: &str = r#"lab() {
  if [ "$1" = world ]; then curl -s 127.0.0.1:8080/world --data-binary "@$2"; else command lab "$@"; fi
}"#;

const CLUSTER: &str = "\
kube-apiserver --etcd-servers=http://127.0.0.1:2379 > /dev/null 2>&1 & disown
kube-controller-manager --leader-elect=false --kubeconfig=.kube/config > /dev/null 2>&1 & disown
kube-scheduler --leader-elect=false --kubeconfig=.kube/config > /dev/null 2>&1 & disown
containerd > /dev/null 2>&1 & disown
mkdir -p /etc/cni/net.d && echo '{}' > /etc/cni/net.d/10-own.conf
for n in 1 2; do
  kubelet --kubeconfig=.kube/config --hostname-override=node0$n --port=1025$n --healthz-port=1024$n > /dev/null 2>&1 & disown
done
until [ $(kubectl get nodes -o name 2> /dev/null | wc -l) = 2 ]; do sleep 0.1; done
kubectl wait --for=condition=Ready nodes --all > /dev/null";

/// Makes `lab start`, `stop` and `wait` work for the API server as for a member.
const API_IN_LAB: &str = r#"lab() {
  case "$1 $2" in
    "start api") apiextensions-apiserver --etcd-servers=http://127.0.0.1:2379 > api.log 2>&1 & API=$!; disown ;;
    "stop api") kill $API; while kill -0 $API 2> /dev/null; do sleep 0.01; done ;;
    "wait api") until curl -s 127.0.0.1:6443/readyz > /dev/null; do sleep 0.05; done ;;
    *) command lab "$@" ;;
  esac
}"#;

impl CaseSettings {
    /// The error names the unsupported or unparsable setting.
    fn from_case(case: &Case, profile: &str) -> Result<CaseSettings, String> {
        let profile = Profile::parse(profile).ok_or_else(|| {
            format!("profile '{profile}' is not in this lab: {}", Profile::names())
        })?;
        let flag = |key: &str| case.header.get(key).is_some_and(|value| value == "true");
        for key in case.header.keys() {
            match key.as_str() {
                // Masked output is recorded as wildcards already.
                "title" | "members" | "warm" | "auth" | "v2" | "tls" | "etcd-args" | "mask"
                | "machines" | "host" | "kube" | "kinds" => {}
                _ => return Err(format!("'{key}' is not a header that is known")),
            }
        }
        let members = case.header.get("members").map_or(Ok(1), |text| text.parse::<u32>());
        let machines = case.header.get("machines").map_or(Ok(0), |text| text.parse::<u32>());
        let args = case.header.get("etcd-args").map_or("", String::as_str);
        Ok(CaseSettings {
            profile,
            members: members.map_err(|_| "'members' is not a number".to_string())?,
            machines: machines.map_err(|_| "'machines' is not a number".to_string())?,
            host: case.header.get("host").cloned().unwrap_or_else(|| "client".into()),
            warm: flag("warm"),
            auth: flag("auth"),
            v2: flag("v2"),
            tls: flag("tls"),
            flags: MemberFlags::parse(profile, args)?,
            kube: KubeServer::from_case(case)?,
        })
    }

    /// The lines that come before the recording's own.
    fn setup_lines(&self) -> Vec<String> {
        let mut lines = vec![if self.warm { WARM_UP } else { WAIT_HEALTHY }.to_string()];
        if self.auth {
            let etcdctl = if self.tls { TLS_ETCDCTL } else { "etcdctl" };
            lines.extend(AUTH_COMMANDS.map(|command| format!("{etcdctl} {command}")));
        }
        if let Some(kube) = self.kube {
            lines.extend(kube.setup_lines().iter().map(ToString::to_string));
        }
        lines
    }
}

/// The flags of `etcd-args`, as a member's configuration.
struct MemberFlags {
    config: MemberConfig,
    /// The first flag that [`SessionOptions`] cannot express.
    unsupported_flag: Option<String>,
}

impl MemberFlags {
    fn parse(profile: Profile, args: &str) -> Result<MemberFlags, String> {
        let words: Vec<String> = args.split_whitespace().map(str::to_string).collect();
        let flags = EtcdFlags::parse(profile, &words, &[], &|path| Err(path.into()))
            .map_err(|error| format!("'etcd-args: {args}' cannot be read: {error:?}"))?;
        let small = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
        let mut config = MemberConfig::default();
        let mut unsupported_flag = None;
        let names = words.iter().filter_map(|word| word.strip_prefix("--"));
        for name in names.map(|word| word.split('=').next().unwrap_or(word)) {
            match name.trim_start_matches("experimental-") {
                "quota-backend-bytes" => {
                    config.quota_backend_bytes = flags.quota_backend_bytes;
                    continue;
                }
                "auth-token-ttl" => {
                    config.auth_token_ttl_us = flags.auth_token_ttl_s.saturating_mul(1_000_000);
                }
                "election-timeout" => config.election_timeout_ms = small(flags.election_timeout_ms),
                "enable-grpc-gateway" => config.grpc_gateway = flags.grpc_gateway,
                "heartbeat-interval" => {
                    config.heartbeat_interval_ms = small(flags.heartbeat_interval_ms);
                }
                "max-learners" => config.max_learners = small(flags.max_learners),
                "max-request-bytes" => config.max_request_bytes = small(flags.max_request_bytes),
                "max-txn-ops" => config.max_txn_ops = small(flags.max_txn_ops),
                "pre-vote" => config.pre_vote = flags.pre_vote,
                "snapshot-count" => config.snapshot_count = flags.snapshot_count,
                "strict-reconfig-check" => {
                    config.strict_reconfig_check = flags.strict_reconfig_check;
                }
                "watch-progress-notify-interval" => {
                    let usual_us = config.watch_progress_interval_us;
                    config.watch_progress_interval_us =
                        flags.watch_progress_notify_us.unwrap_or(usual_us);
                }
                _ => return Err(format!("'etcd-args: --{name}' is not in this lab yet")),
            }
            unsupported_flag.get_or_insert_with(|| name.to_string());
        }
        Ok(MemberFlags { config, unsupported_flag })
    }
}

/// Creates a session as the case's header specifies.
fn prepare_session(wanted: &CaseSettings) -> Result<InProcess, String> {
    let mut session = start_with_m1_leading(wanted)?;
    for line in wanted.setup_lines() {
        let until = session.lab().now() + COMMAND_US_MAX;
        match session.exec(&line, until) {
            Some((0, _)) => {}
            Some((_, output)) => return Err(format!("to begin: {line}: {}", output.trim_end())),
            None => return Err(format!("to begin: {line} does not end")),
        }
    }
    Ok(session)
}

fn start_with_m1_leading(wanted: &CaseSettings) -> Result<InProcess, String> {
    let pki = wanted.tls.then(CasePki::new);
    for seed in 1..=SEEDS_MAX {
        let profile = wanted.profile.minor_version().to_string();
        let options = SessionOptions {
            seed,
            members: wanted.members,
            profile,
            v2: wanted.v2,
            quota_backend_bytes: wanted.flags.config.quota_backend_bytes,
            machines: empty_machines(wanted.machines),
            kubernetes: false,
        };
        let flags = MemberConfig {
            client_cert_auth: wanted.tls,
            client_tls: pki.as_ref().map(|pki| Box::new(pki.listener.clone())),
            ..wanted.flags.config.clone()
        };
        let files = pki.as_ref().map(|pki| pki.files.clone()).unwrap_or_default();
        // The recordings were made with nothing to read on standard input.
        let console = |mut options: HostOptions| -> Box<dyn cluster::Console> {
            options.files.extend(files.clone());
            options.files.extend(wanted.kube.and_then(KubeServer::initial_files));
            options.has_kubernetes = wanted.kube.is_some();
            Box::new(Host::new(HostOptions { terminal: false, ..options }))
        };
        let lab =
            Lab::from_config(lab::LabConfig { flags, ..lab::LabConfig::new(options) }, console)?;
        let mut session = InProcess::new(lab);
        session.run_to_first_leader(60_000_000)?;
        if wanted.machines > 0 || session.lab().world().leader() == Some(0) {
            return Ok(session);
        }
    }
    Err(format!("no seed up to {SEEDS_MAX} makes m1 the first leader"))
}

/// A client and this many controllers, as in the scene `scratch`.
fn empty_machines(controllers: u32) -> Vec<MachineOptions> {
    let machine = |name: String, last: u32| MachineOptions {
        name,
        address: format!("10.240.0.{last}"),
        has_etcd: false,
    };
    let controllers = (0..controllers).map(|at| machine(format!("controller-{at}"), 10 + at));
    let all: Vec<MachineOptions> = controllers.collect();
    if all.is_empty() { all } else { [vec![machine("client".into(), 5)], all].concat() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_header(header: &str) -> Result<CaseSettings, String> {
        let text = format!("# t\n{header}\n```console\n$ true\n\n```\n");
        CaseSettings::from_case(&transcript::parse(&text).expect("well formed"), "3.5")
    }

    #[test]
    fn the_list_of_differences_is_by_profile_or_for_all() {
        let list = "# a/b: no\na/b: both\n3.5 a/c: one\n";
        assert_eq!(known_difference(list, "3.4", "a/b"), Some("both"));
        assert_eq!(known_difference(list, "3.5", "a/b"), Some("both"));
        assert_eq!(known_difference(list, "3.5", "a/c"), Some("one"));
        assert_eq!(known_difference(list, "3.4", "a/c"), None);
    }

    #[test]
    fn headers_are_parsed_or_named_in_the_error() {
        let wanted = parse_header(
            "<!-- members: 3 -->\n<!-- warm: true -->\n<!-- auth: true -->\n<!-- mask: x(.*) -->\n\
             <!-- v2: false -->\n<!-- etcd-args: --quota-backend-bytes=2097152 --max-request-bytes 900 -->",
        )
        .expect("known");
        assert_eq!((wanted.members, wanted.warm, wanted.auth), (3, true, true));
        assert_eq!(
            wanted.setup_lines(),
            [
                "sleep 6",
                "etcdctl user add root:root",
                "etcdctl user grant-role root root",
                "etcdctl auth enable"
            ]
        );
        assert!(!wanted.tls && parse_header("<!-- tls: true -->").expect("known").tls);
        assert!(!wanted.v2 && parse_header("<!-- v2: true -->").expect("known").v2);
        assert_eq!(wanted.profile, Profile::V3_5);
        let config = &wanted.flags.config;
        assert_eq!((config.quota_backend_bytes, config.max_request_bytes), (2_097_152, 900));
        for (header, error) in [
            ("<!-- colour: red -->", "'colour' is not a header that is known"),
            ("<!-- members: few -->", "'members' is not a number"),
            (
                "<!-- etcd-args: --enable-pprof -->",
                "'etcd-args: --enable-pprof' is not in this lab yet",
            ),
        ] {
            assert_eq!(parse_header(header).err().as_deref(), Some(error));
        }
    }
}

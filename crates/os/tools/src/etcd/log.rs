//! `etcd`'s log on standard error: capnslog lines up to 3.4, zap JSON from 3.5.
//!
//! zap prints the caller, so the numbers here are line numbers in each release's
//! `etcdmain/etcd.go`, `embed/etcd.go` and `pkg/flags/flag.go`.
//!
//! A running member logs only its role changes, its serving addresses and problems with peers.
//! Other messages and `--logger=zap` in 3.4 are left out.

use actor::{MemberNews, Question, Stranger, UnfitVersion};
use frame::Role;
use golang::quote::log_string as json_string;
use golang::time::{capnslog, iso8601_ms, iso8601_us, seconds};
use golang::zap::{Fields, json_line};
use posix::{Exit, Process, format_date};
use proto::Profile;

/// A message to log before the member starts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Note {
    /// An obsolete flag from early etcd.
    Ignored(String),
    Used {
        variable: String,
        value: String,
    },
    /// A variable whose flag was given too.
    Shadowed(String),
    /// `NAME=value` of a variable that matches no flag.
    Unknown(String),
    /// Flags that the lab takes without effect.
    Absent(Vec<String>),
}

/// Where in etcd a fatal error comes up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    Start,
    Listener,
}

pub(super) struct Log<'p> {
    process: &'p Process,
}

/// The stack trace that zap adds to fatal messages.
pub(super) const TRACE: &str = "go.etcd.io/etcd/server/v3/etcdmain.Main";

impl<'p> Log<'p> {
    pub(super) fn of(process: &'p Process) -> Self {
        Log { process }
    }

    fn profile(&self) -> Profile {
        self.process.kernel.profile()
    }

    pub(super) fn is_old(&self) -> bool {
        self.profile() <= Profile::V3_4
    }

    /// The line number in 3.5, 3.6 and 3.7.
    pub(super) fn line(&self, [v3_5, v3_6, v3_7]: [u32; 3]) -> u32 {
        match self.profile() {
            Profile::V3_3 | Profile::V3_4 | Profile::V3_5 => v3_5,
            Profile::V3_6 => v3_6,
            Profile::V3_7 => v3_7,
        }
    }

    pub(super) async fn old(&self, level: char, package: &str, text: &str) -> Result<(), Exit> {
        let time = capnslog(self.process.kernel.wall_us());
        self.process.err(format!("{time} {level} | {package}: {text}\n")).await
    }

    /// Logs a zap line. `early` means before 3.5 has set up its logger, when the time is printed as
    /// a number.
    pub(super) async fn zap(
        &self,
        (level, early): (&str, bool),
        caller: &str,
        text: &str,
        fields: Fields<'_>,
    ) -> Result<(), Exit> {
        let time = self.zap_time(early);
        self.process.err(json_line(level, &time, ("", caller), text, fields)).await
    }

    fn zap_time(&self, early: bool) -> String {
        let wall_us = self.process.kernel.wall_us();
        match self.profile() {
            Profile::V3_5 if early => seconds(wall_us),
            Profile::V3_5 => json_string(&iso8601_ms(wall_us)),
            _ => json_string(&iso8601_us(wall_us)),
        }
    }

    /// Prints the deprecation warning that 3.4 starts with.
    pub(super) async fn greet(&self) -> Result<(), Exit> {
        if self.profile() != Profile::V3_4 {
            return Ok(());
        }
        let text =
            "[WARNING] Deprecated '--logger=capnslog' flag is set; use '--logger=zap' flag instead";
        self.process.err(format!("{text}\n")).await
    }

    pub(super) async fn note(&self, note: &Note) -> Result<(), Exit> {
        let flags = format!("flags/flag.go:{}", self.line([93, 94, 94]));
        match note {
            Note::Ignored(name) if self.is_old() => {
                let text = format!("flag \"-{name}\" is no longer supported - ignoring.");
                self.old('W', "pkg/flags", &text).await
            }
            Note::Ignored(_) => Ok(()),
            Note::Used { variable, value } if self.is_old() => {
                let text = format!("recognized and used environment variable {variable}={value}");
                self.old('I', "pkg/flags", &text).await
            }
            Note::Used { variable, value } => {
                let place = format!("flags/flag.go:{}", self.line([113, 114, 114]));
                let fields = [
                    ("variable-name", json_string(variable)),
                    ("variable-value", json_string(value)),
                ];
                let text = "recognized and used environment variable";
                self.zap(("info", true), &place, text, &fields).await
            }
            Note::Shadowed(variable) => {
                let text = format!(
                    "recognized environment variable {variable}, but unused: shadowed by corresponding \
                     flag"
                );
                self.old('W', "pkg/flags", &text).await
            }
            Note::Unknown(pair) if self.is_old() => {
                let text = format!("unrecognized environment variable {pair}");
                self.old('W', "pkg/flags", &text).await
            }
            Note::Unknown(pair) => {
                let fields = [("environment-variable", json_string(pair))];
                self.zap(("warn", true), &flags, "unrecognized environment variable", &fields).await
            }
            Note::Absent(names) if self.is_old() => {
                self.old('W', "lab", &format!("not in this lab: {}", names.join(" "))).await
            }
            Note::Absent(names) => {
                let names: Vec<String> = names.iter().map(|name| json_string(name)).collect();
                let fields = [("flags", format!("[{}]", names.join(",")))];
                self.zap(("warn", false), "lab", "not in this lab", &fields).await
            }
        }
    }

    /// Logs an invalid configuration.
    pub(super) async fn unfit(&self, text: &str, early: bool) -> Result<(), Exit> {
        if self.is_old() {
            let text = format!("error verifying flags, {text}. See 'etcd --help'.");
            return self.old('E', "etcdmain", &text).await;
        }
        let place = format!("etcdmain/etcd.go:{}", self.line([74, 66, 65]));
        let fields = [("error", json_string(text))];
        self.zap(("warn", early), &place, "failed to verify flags", &fields).await
    }

    /// Logs that `--advertise-client-urls` is missing, with a hint.
    pub(super) async fn unadvertised(&self) -> Result<(), Exit> {
        let text =
            "--advertise-client-urls is required when --listen-client-urls is set explicitly";
        self.unfit(text, false).await?;
        if self.is_old() {
            let text = "When listening on specific address(es), this etcd process must advertise \
                        accessible url(s) to each connected client.";
            return self.old('E', "etcdmain", text).await;
        }
        let place = format!("etcdmain/etcd.go:{}", self.line([77, 69, 67]));
        let fields = [("error", json_string(text))];
        self.zap(("warn", false), &place, "advertise client URLs are not set", &fields).await
    }

    /// Logs that both a flag and its environment variable are set.
    pub(super) async fn shadowed(&self, variable: &str) -> Result<(), Exit> {
        let why = "is shadowed by corresponding command-line flag (either unset environment variable or \
                   disable flag)";
        if self.is_old() {
            let text = format!("conflicting environment variable {variable:?} {why}");
            return self.old('C', "pkg/flags", &text).await;
        }
        let place = format!("flags/flag.go:{}", self.line([85, 86, 86]));
        let fields =
            [("environment-variable", json_string(variable)), ("stacktrace", json_string(TRACE))];
        // The unbalanced parenthesis is in etcd's message.
        let text = format!("conflicting environment variable {why})");
        self.zap(("fatal", true), &place, &text, &fields).await
    }

    pub(super) async fn version(&self) -> Result<(), Exit> {
        let version = self.process.kernel.release().to_string();
        if self.is_old() {
            return self.old('I', "etcdmain", &format!("etcd Version: {version}")).await;
        }
        let place = format!("embed/etcd.go:{}", self.line([308, 323, 321]));
        let fields = [("etcd-version", json_string(&version))];
        self.zap(("info", false), &place, "starting an etcd server", &fields).await
    }

    /// Logs the error that stopped the member or kept it from starting.
    pub(super) async fn fatal(&self, place: Place, text: &str) -> Result<(), Exit> {
        if let Some((_, version)) = text.split_once("determined cluster version: ") {
            return self.too_old(text, version.trim_end_matches([')', '.'])).await;
        }
        if self.is_old() {
            return self.old('C', "etcdmain", text).await;
        }
        let (line, what) = match place {
            Place::Start => (self.line([203, 183, 157]), "discovery failed"),
            Place::Listener => (self.line([218, 198, 172]), "listener failed"),
        };
        let fields = [("error", json_string(text)), ("stacktrace", json_string(TRACE))];
        self.zap(("fatal", false), &format!("etcdmain/etcd.go:{line}"), what, &fields).await
    }

    /// Logs a bootstrap failure. 3.5 omits its warning unless the data directory is new.
    pub(super) async fn bootstrap_failed(&self, text: &str, is_new: bool) -> Result<(), Exit> {
        let fields = [("error", json_string(text)), ("stacktrace", json_string(TRACE))];
        // Warnings have no trace.
        let count = if self.profile() == Profile::V3_5 { 1 } else { 2 };
        let (level, place, what) = match self.profile() {
            Profile::V3_3 | Profile::V3_4 => return self.fatal(Place::Start, text).await,
            Profile::V3_5 if !is_new => return self.fatal(Place::Start, text).await,
            Profile::V3_5 => ("warn", "etcdmain/etcd.go:145", "failed to start etcd"),
            Profile::V3_6 => ("error", "etcdserver/server.go:309", "bootstrap failed"),
            Profile::V3_7 => ("error", "etcdserver/server.go:298", "bootstrap failed"),
        };
        self.zap((level, false), place, what, &fields[..count]).await?;
        self.fatal(Place::Start, text).await
    }

    /// The cluster has a later version than this member.
    async fn too_old(&self, text: &str, cluster: &str) -> Result<(), Exit> {
        if self.is_old() {
            return self.old('C', "etcdserver/membership", text).await;
        }
        let release = self.process.kernel.release();
        let (level, own) = match self.profile() {
            Profile::V3_5 => ("fatal", release.to_string()),
            _ => ("panic", format!("{}.0", release.profile.minor_version())),
        };
        let place = match self.profile() {
            Profile::V3_5 => "membership/downgrade.go:69",
            _ => "version/downgrade.go:49",
        };
        let fields = [
            ("current-server-version", json_string(&own)),
            ("determined-cluster-version", json_string(cluster)),
            ("stacktrace", json_string(TRACE)),
        ];
        let text = "invalid downgrade; server version is lower than determined cluster version";
        self.zap((level, false), place, text, &fields).await
    }

    /// Logs that another process holds the database lock.
    pub(super) async fn locked(&self, db: &str) -> Result<(), Exit> {
        if self.is_old() {
            let text = format!(
                "another etcd process is using {db:?} and holds the file lock, or loading backend file is taking >10 seconds"
            );
            self.old('W', "etcdserver", &text).await?;
            return self.old('W', "etcdserver", "waiting for it to exit before starting...").await;
        }
        let place = format!("storage/backend.go:{}", self.line([76, 89, 89]));
        let fields = [("path", json_string(db)), ("took", json_string("10s"))];
        let text = "db file is flocked by another process, or taking too long";
        self.zap(("info", false), &place, text, &fields).await
    }

    /// Logs raft's role change. 3.4 prints it without a package name.
    pub(super) async fn role(&self, id: u64, role: Role, term: u64) -> Result<(), Exit> {
        let role = match role {
            Role::Leader => "leader",
            Role::Candidate => "candidate",
            Role::PreCandidate => "pre-candidate",
            // A learner follows, too.
            Role::Follower | Role::Learner => "follower",
        };
        let text = format!("{id:x} became {role} at term {term}");
        if self.is_old() {
            let time = format_date(self.process.kernel.wall_us(), "%Y/%m/%d %T");
            return self.process.err(format!("raft{time} INFO: {text}\n")).await;
        }
        let place = format!("etcdserver/zap_raft.go:{}", self.line([77, 78, 78]));
        let (time, by) = (self.zap_time(false), ("raft", &*place));
        self.process.err(json_line("info", &time, by, &text, &[])).await
    }

    /// Logs that the member is ready to serve clients.
    pub(super) async fn ready(
        &self,
        serving: &Serving,
        id: u64,
        cluster_id: u64,
    ) -> Result<(), Exit> {
        let Serving { name, advertised, listens } = serving;
        let place = |line: u32| format!("embed/serve.go:{line}");
        let attributes = format!("{{Name:{name} ClientURLs:[{}]}}", advertised.join(" "));
        if self.is_old() {
            let text = format!("published {attributes} to cluster {cluster_id:x}");
            self.old('I', "etcdserver", &text).await?;
            self.old('I', "embed", "ready to serve client requests").await?;
        } else {
            let fields = [
                ("local-member-id", json_string(&format!("{id:x}"))),
                ("local-member-attributes", json_string(&attributes)),
                ("request-path", json_string(&format!("/0/members/{id:x}/attributes"))),
                ("cluster-id", json_string(&format!("{cluster_id:x}"))),
                ("publish-timeout", json_string("7s")),
            ];
            let skips_path = self.profile() >= Profile::V3_6;
            let fields: Vec<_> = fields
                .into_iter()
                .filter(|(key, _)| !skips_path || *key != "request-path")
                .collect();
            let server = format!("etcdserver/server.go:{}", self.line([2027, 1834, 1828]));
            let text = "published local member to cluster through raft";
            self.zap(("info", false), &server, text, &fields).await?;
            self.zap(
                ("info", false),
                &place(self.line([98, 139, 139])),
                "ready to serve client requests",
                &[],
            )
            .await?;
        }
        for url in listens {
            let (scheme, address) = url.split_once("://").unwrap_or(("http", url));
            let is_secure = scheme == "https";
            if self.is_old() {
                match is_secure {
                    true => {
                        self.old('I', "embed", &format!("serving client requests on {address}"))
                            .await?
                    }
                    false => {
                        let text = format!(
                            "serving insecure client requests on {address}, this is strongly discouraged!"
                        );
                        self.old('N', "embed", &text).await?;
                    }
                }
                continue;
            }
            let (line, text) = match is_secure {
                true => (self.line([188, 294, 288]), "serving client traffic securely"),
                false => (
                    self.line([140, 222, 219]),
                    "serving client traffic insecurely; this is strongly discouraged!",
                ),
            };
            let fields = [("address", json_string(address))];
            self.zap(("info", false), &place(line), text, &fields).await?;
        }
        Ok(())
    }

    /// Logs a problem between the member and a peer.
    pub(super) async fn peers(&self, news: &MemberNews) -> Result<(), Exit> {
        match news {
            MemberNews::Unreachable { peer, error } => self.unreachable(*peer, error).await,
            MemberNews::Rejected { address, ips, names, error } => {
                self.rejected(address, (ips, names), error).await
            }
            MemberNews::OtherCluster { id, cluster_id, peer, is_refused } => {
                self.other_cluster((*id, *cluster_id), peer, *is_refused).await
            }
            MemberNews::Unanswered { question, peer, url, error } => {
                self.unanswered((*question, *peer), url, error).await
            }
            MemberNews::Unfit { peer, version } => self.unfit_version(*peer, version).await,
            MemberNews::Ready { .. } | MemberNews::Role { .. } => Ok(()),
        }
    }

    /// Logs a failed request to a peer for the member list, version or downgrade status.
    async fn unanswered(
        &self,
        (question, peer): (Question, u64),
        url: &str,
        error: &str,
    ) -> Result<(), Exit> {
        let path = match question {
            Question::Members => "members",
            Question::Version => "version",
            Question::Downgrade => "downgrade/enabled",
        };
        let (address, error) = (format!("{url}/{path}"), self.go_error(error));
        let error = match self.profile() {
            Profile::V3_3 => format!("Get {address}: {error}"),
            _ => format!("Get {address:?}: {error}"),
        };
        if self.is_old() {
            let texts = match question {
                Question::Members => {
                    vec![format!("could not get cluster response from {url}: {error}")]
                }
                _ => vec![
                    format!("failed to reach the peerURL({url}) of member {peer:x} ({error})"),
                    format!("cannot get the version of member {peer:x} ({error})"),
                ],
            };
            for text in texts {
                self.old('W', "etcdserver", &text).await?;
            }
            return Ok(());
        }
        let place = |lines| format!("etcdserver/cluster_util.go:{}", self.line(lines));
        let (address, error) = (("address", json_string(&address)), ("error", json_string(&error)));
        if question == Question::Members {
            let text = "failed to get cluster response";
            return self.zap(("warn", false), &place([79, 86, 86]), text, &[address, error]).await;
        }
        let (each, all, text) = match question {
            Question::Downgrade => {
                ([406, 401, 401], [381, 377, 377], "failed to get downgrade enabled status")
            }
            _ => ([288, 261, 261], [155, 162, 162], "failed to get version"),
        };
        let peer = ("remote-member-id", json_string(&format!("{peer:x}")));
        let fields = [address, peer.clone(), error.clone()];
        self.zap(("warn", false), &place(each), "failed to reach the peer URL", &fields).await?;
        self.zap(("warn", false), &place(all), text, &[peer, error]).await
    }

    /// Logs that the version of the cluster to join is incompatible.
    async fn unfit_version(&self, peer: u64, version: &UnfitVersion) -> Result<(), Exit> {
        let UnfitVersion { cluster, from, to, is_too_high } = version;
        if self.is_old() {
            let (limit, than, which) = match is_too_high {
                true => (to, "higher", "maximum"),
                false => (from, "lower", "minimal"),
            };
            let text = format!(
                "the running cluster version({cluster}) is {than} than the {which} cluster \
                 version({limit}) supported"
            );
            return self.old('W', "etcdserver", &text).await;
        }
        let (lines, what) = match is_too_high {
            true => ([260, 229, 229], "too high"),
            false => ([251, 220, 220], "too low"),
        };
        // 3.5 names the wrong limit.
        let limit = match *is_too_high && self.profile() >= Profile::V3_6 {
            true => ("maximum-cluster-version-supported", json_string(to)),
            false => ("minimum-cluster-version-supported", json_string(from)),
        };
        let fields = [
            ("remote-member-id", json_string(&format!("{peer:x}"))),
            ("remote-member-cluster-version", json_string(cluster)),
            limit,
        ];
        let place = format!("etcdserver/cluster_util.go:{}", self.line(lines));
        let text = format!("cluster version of remote member is not compatible; {what}");
        self.zap(("warn", false), &place, &text, &fields).await
    }

    /// A handshake error, with the prefix that newer Go versions add.
    fn go_error(&self, error: &str) -> String {
        match self.profile() >= Profile::V3_6 && error.starts_with("x509:") {
            true => format!("tls: failed to verify certificate: {error}"),
            false => error.to_string(),
        }
    }

    async fn unreachable(&self, peer: u64, error: &str) -> Result<(), Exit> {
        if self.is_old() {
            let text = format!("health check for peer {peer:x} could not connect: {error}");
            return self.old('W', "rafthttp", &text).await;
        }
        let error = self.go_error(error);
        let fields = [
            ("round-tripper-name", json_string("ROUND_TRIPPER_RAFT_MESSAGE")),
            ("remote-peer-id", json_string(&format!("{peer:x}"))),
            ("rtt", json_string("0s")),
            ("error", json_string(&error)),
        ];
        let text = "prober detected unhealthy status";
        self.zap(("warn", false), "rafthttp/probing_status.go:68", text, &fields).await
    }

    async fn rejected(
        &self,
        address: &str,
        (ips, names): (&[String], &[String]),
        error: &str,
    ) -> Result<(), Exit> {
        let is_known = !ips.is_empty() || !names.is_empty();
        let between = if self.is_old() { " " } else { "," };
        let list = |texts: &[String]| {
            let texts: Vec<String> = texts.iter().map(|text| json_string(text)).collect();
            format!("[{}]", texts.join(between))
        };
        if self.is_old() {
            let known = match is_known {
                true => format!(", IPAddresses {}, DNSNames {}", list(ips), list(names)),
                false => String::new(),
            };
            let text = format!(
                "rejected connection from {address:?} (error {}, ServerName \"\"{known})",
                json_string(error)
            );
            return self.old('I', "embed", &text).await;
        }
        let error = match self.profile() {
            Profile::V3_5 => error.to_string(),
            _ => error.replace("verify client certificate", "verify certificate"),
        };
        let mut fields = vec![
            ("remote-addr", json_string(address)),
            ("server-name", json_string("")),
            ("ip-addresses", list(ips)),
            ("dns-names", list(names)),
            ("error", json_string(&error)),
        ];
        if !is_known {
            fields.drain(2..4);
        }
        let line = self.line(if is_known { [160, 185, 185] } else { [169, 194, 194] });
        let place = format!("embed/config_logging.go:{line}");
        let text = match self.profile() {
            Profile::V3_5 => "rejected connection",
            _ => "rejected connection on peer endpoint",
        };
        self.zap(("warn", false), &place, text, &fields).await
    }

    async fn other_cluster(
        &self,
        (id, cluster_id): (u64, u64),
        peer: &Stranger,
        is_refused: bool,
    ) -> Result<(), Exit> {
        let hex = |id: u64| json_string(&format!("{id:x}"));
        if self.is_old() {
            let (theirs, ours) = (peer.cluster_id, cluster_id);
            let text = match is_refused {
                true => format!(
                    "request sent was ignored (cluster ID mismatch: peer[{:x}]={theirs:x}, local={ours:x})",
                    peer.id
                ),
                false => format!("request cluster ID mismatch (got {theirs:x} want {ours:x})"),
            };
            return self.old('E', "rafthttp", &text).await;
        }
        if is_refused {
            let fields = [
                ("remote-peer-id", hex(peer.id)),
                ("remote-peer-cluster-id", hex(peer.cluster_id)),
                ("local-member-id", hex(id)),
                ("local-member-cluster-id", hex(cluster_id)),
                ("error", json_string("cluster ID mismatch")),
            ];
            let place = format!("rafthttp/stream.go:{}", self.line([653, 652, 658]));
            let text = "request sent was ignored by remote peer due to cluster ID mismatch";
            return self.zap(("warn", false), &place, text, &fields).await;
        }
        let version = json_string(&self.process.kernel.release().to_string());
        let fields = [
            ("local-member-id", hex(id)),
            ("local-member-cluster-id", hex(cluster_id)),
            ("local-member-server-version", version),
            ("local-member-server-minimum-cluster-version", json_string("3.0.0")),
            ("remote-peer-server-name", hex(peer.id)),
            ("remote-peer-server-version", json_string(&peer.release.to_string())),
            ("remote-peer-server-minimum-cluster-version", json_string("3.0.0")),
            ("remote-peer-cluster-id", hex(peer.cluster_id)),
        ];
        let place = format!("rafthttp/http.go:{}", self.line([500, 511, 512]));
        self.zap(("warn", false), &place, "request cluster ID mismatch", &fields).await
    }

    /// Logs that the member was removed from the cluster.
    pub(super) async fn removed(&self) -> Result<(), Exit> {
        let why = "the member has been permanently removed from the cluster";
        let hint = "data-dir used by this member must be removed";
        if self.is_old() {
            self.old('E', "etcdserver", why).await?;
            return self.old('I', "etcdserver", &format!("the {hint}.")).await;
        }
        let place = |line: u32| format!("etcdserver/server.go:{line}");
        let line = self.line([1142, 860, 849]);
        let fields = [("error", json_string(why))];
        self.zap(("warn", false), &place(line), "server error", &fields).await?;
        self.zap(("warn", false), &place(line + 1), hint, &[]).await
    }

    /// Logs a graceful shutdown.
    pub(super) async fn closed(&self, closed: &Closed) -> Result<(), Exit> {
        if self.is_old() {
            let text = match closed.is_alone {
                true => "skipped leadership transfer for single voting member cluster",
                false => "skipped leadership transfer for stopping non-leader member",
            };
            return self.old('I', "etcdserver", text).await;
        }
        let list = |urls: &[String]| {
            let urls: Vec<String> = urls.iter().map(|url| json_string(url)).collect();
            format!("[{}]", urls.join(","))
        };
        let place = format!("embed/etcd.go:{}", self.line([369, 428, 424]));
        let fields = [
            ("name", json_string(&closed.name)),
            ("data-dir", json_string(&closed.data_dir)),
            ("advertise-peer-urls", list(&closed.advertise_peer_urls)),
            ("advertise-client-urls", list(&closed.advertise_client_urls)),
        ];
        self.zap(("info", false), &place, "closed etcd server", &fields).await
    }
}

/// A member's name and client addresses.
pub(super) struct Serving {
    pub(super) name: String,
    pub(super) advertised: Vec<String>,
    pub(super) listens: Vec<String>,
}

/// The details that a member logs at shutdown.
pub(super) struct Closed {
    pub(super) name: String,
    /// As it was given.
    pub(super) data_dir: String,
    pub(super) advertise_peer_urls: Vec<String>,
    pub(super) advertise_client_urls: Vec<String>,
    /// The only member of its cluster.
    pub(super) is_alone: bool,
}

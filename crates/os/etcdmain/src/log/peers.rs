//! The log lines about connections: unreachable or incompatible peers, and rejected clients.

use actor::{MemberNews, Question, Stranger, UnfitVersion};
use golang::quote::log_string as json_string;
use posix::Exit;
use proto::Profile;

use super::Log;

impl Log<'_> {
    /// Logs an event of a running or joining member.
    pub async fn news(&self, news: &MemberNews) -> Result<(), Exit> {
        match news {
            MemberNews::Unreachable { peer, error } => self.unreachable(*peer, error).await,
            MemberNews::Rejected { address, ips, names, error } => {
                self.rejected("peer", address, ips, names, error).await
            }
            MemberNews::OtherCluster { id, cluster_id, peer, is_refused } => {
                self.other_cluster(*id, *cluster_id, peer, *is_refused).await
            }
            MemberNews::Unanswered { question, peer, url, error } => {
                self.unanswered(*question, *peer, url, error).await
            }
            MemberNews::Unfit { peer, version } => self.unfit_version(*peer, version).await,
            MemberNews::Log(event) => self.event(event).await,
            MemberNews::Ready { .. } => Ok(()),
        }
    }

    /// Logs a failed request to a peer for the member list, version or downgrade status.
    async fn unanswered(
        &self,
        question: Question,
        peer: u64,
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
            return self.zap("warn", false, &place([79, 86, 86]), text, &[address, error]).await;
        }
        let (each, all, text) = match question {
            Question::Downgrade => {
                ([406, 401, 401], [381, 377, 377], "failed to get downgrade enabled status")
            }
            _ => ([288, 261, 261], [155, 162, 162], "failed to get version"),
        };
        let peer = ("remote-member-id", json_string(&format!("{peer:x}")));
        let fields = [address, peer.clone(), error.clone()];
        self.zap("warn", false, &place(each), "failed to reach the peer URL", &fields).await?;
        self.zap("warn", false, &place(all), text, &[peer, error]).await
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
        self.zap("warn", false, &place, &text, &fields).await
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
        self.zap("warn", false, "rafthttp/probing_status.go:68", text, &fields).await
    }

    pub(super) async fn rejected(
        &self,
        endpoint: &str,
        address: &str,
        ips: &[String],
        names: &[String],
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
        let mut fields = vec![
            ("remote-addr", json_string(address)),
            ("server-name", json_string("")),
            ("ip-addresses", list(ips)),
            ("dns-names", list(names)),
            ("error", json_string(error)),
        ];
        if !is_known {
            fields.drain(2..4);
        }
        let line = self.line(if is_known { [160, 185, 185] } else { [169, 194, 194] });
        let place = format!("embed/config_logging.go:{line}");
        let text = match self.profile() >= Profile::V3_6 {
            true => format!("rejected connection on {endpoint} endpoint"),
            false => "rejected connection".into(),
        };
        self.zap("warn", false, &place, &text, &fields).await
    }

    async fn other_cluster(
        &self,
        id: u64,
        cluster_id: u64,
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
            return self.zap("warn", false, &place, text, &fields).await;
        }
        let version = json_string(&self.system.release().to_string());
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
        self.zap("warn", false, &place, "request cluster ID mismatch", &fields).await
    }
}

//! Masks the parts of output that differ between any two clusters or runs.
//!
//! The fixed messages and tables of etcd's tools are recognised by their shape. What else is masked
//! depends on the command, because a key's value can look like an id, a time or an address.

use std::borrow::Cow;

use regex_lite::Captures;

const MASK: &str = "*";

/// The columns of etcdctl's and etcdutl's tables that describe one particular cluster.
const VARYING_COLUMNS: [&str; 19] = [
    "CLIENT ADDRS",
    "DB SIZE",
    "ENDPOINT",
    "HASH",
    "HASH REVISION",
    "ID",
    "IN USE",
    "IS LEADER",
    "NAME",
    "PEER ADDRS",
    "PERCENTAGE NOT IN USE",
    "QUOTA",
    "RAFT APPLIED INDEX",
    "RAFT INDEX",
    "RAFT TERM",
    "REVISION",
    "TOOK",
    "TOTAL KEYS",
    "TOTAL SIZE",
];

/// What a command prints.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    /// Keys and values as they are stored.
    Data,
    /// Keys and values in a response with a header.
    Response,
    /// Members, endpoints, leases and snapshots.
    Cluster,
    Kubernetes,
    /// Times, sizes and process ids.
    Measurements,
    Other,
}

impl Subject {
    pub(crate) fn of(command: &str) -> Subject {
        let command = regex!(r"\\\n|\s#\s.*").replace_all(command, " ");
        let reads = regex!(concat!(
            r"\s(get|watch|exec-watch|txn)(\s|$)|--prev-kv|--print-value-only",
            r"|/v2/keys|/v3\w*/(kv|watch)",
        ));
        let cluster = regex!(concat!(
            r"\s(member|endpoint|snapshot|defrag|alarm|lease|move-leader|cluster-health|hashkv)\b",
            r"|\s(--)?version\b|/(version|members|cluster|maintenance|lease)\b",
        ));
        let measurement = regex!(concat!(
            r"(?m)(^|[;&(]|\b(sudo|do|ssh \S+))\s*(date|dd|df|du|free|ps|pgrep|pidof|ss|stat|time|uptime",
            r"|ls -\w*[ls]\w*|systemctl status)(\s|\)|$)|\scheck (perf|datascale)|sum .*\.db\b",
        ));
        let is_etcd = |line: &str| line.contains("etcdctl") || !line.contains("kubectl");
        let has_reads = command.lines().any(|it| reads.is_match(it) && is_etcd(it));
        if has_reads {
            let is_response =
                regex!(r"(-w|write-out|WRITE_OUT|-o|--output)[ =]?(json|fields)|curl");
            let is_decoded = command.contains("base64");
            if is_response.is_match(&command) && !is_decoded {
                Subject::Response
            } else {
                Subject::Data
            }
        } else if regex!(r"\b(kubectl|crictl|kubeadm)\s").is_match(&command) {
            Subject::Kubernetes
        } else if measurement.is_match(&command) {
            Subject::Measurements
        } else if cluster.is_match(&command) {
            Subject::Cluster
        } else {
            Subject::Other
        }
    }
}

/// Masks the output of one command, or its sample.
pub(crate) struct Masker<'m> {
    pub(crate) command: &'m str,
    pub(crate) subject: Subject,
    /// The text that the document stores. Whichever command prints it again, it is data.
    pub(crate) stored: &'m str,
}

impl Masker<'_> {
    /// The line has single spaces.
    pub(crate) fn mask_line(&self, line: &str) -> String {
        let mut line = mask_message(line);
        if self.subject != Subject::Data || regex!(r#"^\{"header":|^"\w+" : "#).is_match(&line) {
            let header = regex!(concat!(
                r#""(cluster_id|member_id|raft_term|lease|ClusterID|MemberID|RaftTerm|Lease)" ?: ?"?[1-9]\w*"?"#,
                r#"|"(expiration|ttl)": ?("[^"]*"|\d+)|^\d{17,20}$"#,
            ));
            line = header.replace_all(&line, "$1$2*").into();
        }
        match self.subject {
            Subject::Data if regex!(r"^/registry/\S+$").is_match(&line) => {
                self.mask_tokens(&self.mask_kubernetes(&line))
            }
            Subject::Data => self.mask_lock_key(line),
            Subject::Response => line,
            Subject::Cluster => self.mask_tokens(&mask_cluster(&line, self.command)),
            Subject::Kubernetes => self.mask_tokens(&self.mask_kubernetes(&line)),
            Subject::Measurements => {
                let number = regex!(concat!(
                    r"\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|[AP]M",
                    r"|UTC|GMT|[A-Z]{1,2}[SDE]T)\b,?|\b[0-9a-f]{32,}\b",
                    r"|[+-]?\b\d[\d.,:TZ+-]*( ?([kKMGT]i?B?|B|[mµn]?s|min)\b|%|[hm][\d.]+s)?",
                ));
                let line = number.replace_all(&line, MASK);
                regex!(r"\*( ?\*)+").replace_all(&line, MASK).into()
            }
            Subject::Other => self.mask_tokens(&line),
        }
    }

    /// The key of a lock or an election ends with its owner's lease.
    fn mask_lock_key(&self, line: String) -> String {
        let Some(found) = regex!(r"^(\S+)/[0-9a-f]{14,16}$").captures(&line) else { return line };
        let mut words = self.command.split_whitespace().map(|it| it.trim_matches(['"', '\'']));
        let is_key =
            words.any(|it| found[1].starts_with(it.trim_end_matches('/')) && !it.is_empty());
        if is_key && !self.stored.contains(&line) { format!("{}/*", &found[1]) } else { line }
    }

    /// Ids, tokens, timestamps and addresses.
    fn mask_tokens(&self, line: &str) -> String {
        let token = regex!(concat!(
            r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b|\b([0-9a-f]{12,16}|\d{17,20})\b",
            r"|\b[A-Za-z]{16}\.\d+\b|\beyJ[\w-]+\.[\w-]+\.[\w-]+",
            r"|\d{4}-\d\d-\d\d[T ][\d:.]+( ?(Z|[+-][\d:]+))?( UTC)?|\b\d{8}[-_T]\d{4,6}\b",
            r"|(\w{3}, \d+ \w{3} \d{4}|(\w{3} )?\w{3} \d+) \d\d:\d\d:\d\d( [A-Z]{3,4}| [+-]\d{4}| \d{4}){0,2}",
            r"|(https?://)?(\b\d{1,3}(\.\d{1,3}){3}\b(:\d+)?|(\[[0-9a-f:]+\]|[\w.-]*):\d?23(79|80)\b)",
        ));
        let mask = |found: &Captures<'_>| self.mask_unless_stored(&found[0]);
        token.replace_all(line, mask).into()
    }

    fn mask_kubernetes<'l>(&self, line: &'l str) -> Cow<'l, str> {
        let generated = regex!(concat!(
            // Versions, the suffixes of generated names, and the fields that the cluster assigns.
            r"\bv1\.\d+\.\d+\S*|(-[b-df-hj-np-tv-xz24-9]{8,10})?-[b-df-hj-np-tv-xz24-9]{5}\b",
            r#"|-[b-df4-9]{8,10}\b|"?resourceVersion"?: ?"\d+"|:3\d{4}/| \(\w+ ago\)"#,
            // Ages, which are words of their own.
            r"|(^| )(\d+[smhdy]){1,2}\b|\b(About an?|Less than a|\d+) (second|minute|hour|day|week)s? ago",
        ));
        generated.replace_all(line, |found: &Captures<'_>| {
            // A manifest has no ages, but its data may have durations.
            let is_field = regex!(r#"^(- )?"?[\w./-]+"?: \S+$|^\S+$"#).is_match(line);
            let is_age = regex!(r"^ ?\d+[smhdy]").is_match(&found[0]);
            match (is_age, is_field) {
                (true, true) => found[0].to_string(),
                (true, false) => MASK.into(),
                (false, _) => self.mask_unless_stored(&found[0]),
            }
        })
    }

    fn mask_unless_stored(&self, token: &str) -> String {
        let is_data = self.subject != Subject::Cluster && self.stored.contains(token);
        if is_data { token.into() } else { MASK.into() }
    }
}

/// Masks a table's cell. An empty one, such as the name of a member that has not started, stays.
pub(crate) fn mask_cell(column: &str, cell: &str) -> String {
    if VARYING_COLUMNS.contains(&column) && !cell.is_empty() {
        MASK.into()
    } else {
        mask_patch_release(cell).into()
    }
}

/// The lab imitates one patch release of each minor release.
fn mask_patch_release(text: &str) -> Cow<'_, str> {
    regex!(r#"(^|[ "])(3\.\d)\.\d+(-[a-z]+\.\d+)?($|[ ,"])"#).replace_all(text, "$1$2.*$4")
}

/// The lines that only etcd and its tools print.
fn mask_message(line: &str) -> String {
    let mut line = line.to_string();
    for (pattern, replacement) in [
        (regex!(r"^(lease|Member|member) [0-9a-f]+ "), "$1 * "),
        (regex!(r"^(lease .*remaining)\(\d+s\)"), "$1(*)"),
        (regex!(r"^(Member .* cluster) [0-9a-f]+$"), "$1 *"),
        (regex!(r"^(Leadership transferred from) \w+ to \w+$"), "$1 *"),
        (regex!(r"^memberID:\d+ "), "memberID:* "),
        (regex!(r"^\S+( is (un)?healthy: .*took =) \S+$"), "*$1 *"),
        (regex!(r"^(Finished defragmenting etcd member)\[\S+\](\. took \S+)?$"), "$1"),
        (regex!(r"^(Git SHA|Go Version|Go OS/Arch): .*"), "$1"),
        (regex!(r"^(real|user|sys) \d+m[\d.,]+s$"), "$1"),
        (
            regex!(
                r"^((?:etcd|grpc|process|go)_\w+_(?:total|bytes|seconds|sum|count|bucket|is_leader)(\{.*\})?) \S+$"
            ),
            "$1",
        ),
        // The rows of `member list` in both APIs.
        (regex!(r"^[0-9a-f]{4,16}, started, [\w-][^,]*,"), "*, started, *,"),
        (regex!(r"^[0-9a-f]{4,16}, ((un)?started),"), "*, $1,"),
        (regex!(r"^(\*, (?:un)?started, \*?,) \w+:\S+,(?: \w+:\S+?| ?)(, \w+)?$"), "$1 *, *$2"),
        (
            regex!(r"^[0-9a-f]{4,16}: name=\S+ peerURLs=\S+ clientURLs=\S+( isLeader=\w+)?$"),
            "*: name=*",
        ),
        // `endpoint status`: the version, whether it is a learner, and the errors remain.
        (
            regex!(
                r"^\S+, [0-9a-f]{4,16}, (3\.\d)[^,]*, .*?(?:true|false), (true, |false, )?\d+, \d+(?:, \d+)?"
            ),
            "*, $1, $2*",
        ),
        (regex!(r"^[0-9a-f]{1,8}, \d+, \d+, [\d.]+ [kMG]?B\b"), "*, *, *, *"),
    ] {
        if let Cow::Owned(masked) = pattern.replace(&line, replacement) {
            line = masked;
        }
    }
    line
}

fn mask_cluster(line: &str, command: &str) -> String {
    let field = regex!(concat!(
        r#"(?i)"(ID|leader|name|endpoint|took|hash|total_?(?:key|size)|keys|size|db_?size\w*|raft_?\w+"#,
        r#"|(?:peer|client)_?URL)" ?: ?("[^"]+"|\w+)"#,
    ));
    let mut line = field.replace_all(line, "$1*").into_owned();
    if command.contains("timetolive") {
        line = regex!(r#""TTL" ?: ?"?\d+"?"#).replace(&line, "TTL*").into();
    } else if command.contains("snapshot") {
        line = regex!(r#"(?i)"revision" ?: ?\d+"#).replace(&line, "revision*").into();
    }
    let varying = regex!(concat!(
        r"([\w.-]+=)?https?://[\w.:\[\]-]+|\b[a-z][\w.-]*:\d{4,5}\b",
        r"|, \d+(, \d+)?$|\b[\d.]+ [kMG]i?B\b|\b[\d.]+[mµn]s\b",
    ));
    mask_patch_release(&varying.replace_all(&line, MASK)).into()
}

//! Evaluates checks against a fixed fake cluster and host.

use host_query::{CheckContext, CommandResult, Goal, MemberFacts, RemoteTerm, Step, Value};
use primitives::{Role, Status};
use proptest::prelude::{Strategy, prop_oneof};
use proptest::sample::select;
use store_report::{
    AuthView, KeyQuery, KeyReply, KnownMember, LeaseView, NodeView, PairView, PairsView,
    PermissionView,
};

use crate::{Encryption, Etcd, EtcdSettings, FileKind, HostState, StepEvaluator};

struct FakeHost;

impl HostState for FakeHost {
    fn file_kind(&self, path: &str) -> Option<FileKind> {
        match path {
            "/root" => Some(FileKind::Directory),
            "/root/a.txt" | "/root/empty" | "/root/b.db" => Some(FileKind::File),
            _ => None,
        }
    }

    fn read_file(&self, path: &str) -> Option<Vec<u8>> {
        match path {
            "/root/a.txt" => Some(b"  /a\n\n /b \n".to_vec()),
            "/root/empty" => Some(Vec::new()),
            "/root/answers" => Some(b"a: 1\nb: 2\na: 1 \nb: 3\n".to_vec()),
            crate::TRAFFIC_LOG => {
                Some(b"time=995 order=1 status=ok\ntime=999 order=2 status=ok\n".to_vec())
            }
            "/root/b.db" => Some(vec![0xff; 4]),
            _ => None,
        }
    }

    fn snapshot_revision(&self, path: &str) -> Option<i64> {
        (path == "/root/b.db").then_some(7)
    }

    fn metadata(&self, path: &str) -> Option<crate::Metadata> {
        let size_bytes = self.read_file(path)?.len();
        Some(crate::Metadata {
            size_bytes,
            owner: "etcd".into(),
            group: "root".into(),
            mode: 0o640,
        })
    }

    fn certificate(&self, path: &str) -> Option<crate::Certificate> {
        let subject = "peer".into();
        let issuer = "ca".into();
        (path == "/root/a.txt").then_some(crate::Certificate {
            subject,
            issuer,
            not_before_s: 0,
            not_after_s: 200_000,
        })
    }

    fn wall_clock_s(&self) -> i64 {
        1_000
    }

    fn env(&self, name: &str) -> Option<String> {
        (name == "ETCDCTL_API").then(|| "2".into())
    }

    fn processes(&self) -> Vec<(u32, String)> {
        vec![(7, "bash".into()), (9, "etcdctl watch a/ --prefix".into())]
    }

    fn exits_since(&self, since_us: u64) -> Vec<(String, i32)> {
        assert_eq!(since_us, 2_000_000);
        vec![("etcdctl put a x".into(), 1), ("etcdctl get b".into(), 0)]
    }

    fn output_since(&self, since_us: u64) -> String {
        assert_eq!(since_us, 2_000_000);
        "PUT\na/1\nBob\n".into()
    }

    fn watched_ranges(&self) -> Vec<(Vec<u8>, Vec<u8>)> {
        let range = |key: &str, end: &str| (key.into(), end.into());
        vec![range("a/", "a0"), range("b", ""), range("x", "\0")]
    }

    fn event_keys_since(&self, since_us: u64) -> Vec<Vec<u8>> {
        assert_eq!(since_us, 2_000_000);
        vec![b"a/1".to_vec(), b"a/2".to_vec(), b"b".to_vec()]
    }

    fn forgotten_matches(&self, _: &str, _: u64) -> usize {
        0
    }

    fn now_us(&self) -> u64 {
        12_500_000
    }

    fn is_restorable(&self, path: &str) -> bool {
        path == "/root/b.db"
    }

    fn owners(&self, _: &str) -> Vec<String> {
        vec!["etcd:etcd".into(), "etcd:root".into()]
    }

    fn is_valid_key_pair(&self, certificate: &str, key: &str, ca: &str, is_server: bool) -> bool {
        [certificate, key, ca] == ["/c", "/k", "/ca"] && !is_server
    }

    fn is_unit_active(&self, name: &str) -> bool {
        name == "a.service"
    }

    fn does_unit_boot(&self, name: &str) -> bool {
        name == "b.service"
    }

    fn scheduled_runs(&self, matches: &dyn Fn(&str) -> bool) -> Vec<u64> {
        let runs =
            [("late", 1), ("late", 2), ("often", 3), ("once", 4), ("often", 7), ("often", 12)];
        runs.iter()
            .filter(|(line, _)| matches(line))
            .map(|(_, time_s)| time_s * 1_000_000)
            .collect()
    }

    fn etcd(&self) -> Option<Etcd> {
        let settings = |flag: &str, quota_bytes, history_s| EtcdSettings {
            flags: vec![flag.into()],
            quota_bytes,
            history_s: Some(history_s),
        };
        Some(Etcd {
            settings: settings("name=a", 100, 20),
            next: Some(settings("name=b", 50, 30)),
            starts_at_boot: false,
            data_dir: Some("/data".into()),
            user: "etcd".into(),
            started_us: 1_000_000,
            measured_size: (1_000_000, 4096),
        })
    }

    fn is_static_pod_settled(&self, name: &str) -> bool {
        name == "etcd"
    }

    fn kubelet_pods(&self) -> Option<Vec<String>> {
        Some(vec!["default/web".into()])
    }

    fn encryption(&self) -> Option<Encryption> {
        let key = b"passwordpassword".to_vec();
        Some(Encryption { file: "/enc.yaml".into(), prefix: "k8s:enc:aescbc:v1:k".into(), key })
    }

    fn read_object(&self, key: &str, value: &[u8]) -> Option<String> {
        (value == b"Bob").then(|| format!("name: {key}"))
    }
}

/// The results of `look` on a small store.
fn query_pairs(look: &KeyQuery) -> Vec<PairsView> {
    let stored = [("a/1", "Bob", 3, 2, 0), ("a/2", "", 5, 1, 77), ("b", "x y", 6, 1, 0)];
    let range = |range: &store_report::KeyQueryRange| {
        let is_in = |key: &[u8]| match &range.range_end[..] {
            [] => key == range.key,
            [0] => key >= &range.key[..],
            end => key >= &range.key[..] && key < end,
        };
        let found: Vec<PairView> = stored
            .iter()
            .filter(|pair| is_in(pair.0.as_bytes()))
            .map(|(key, value, mod_revision, version, lease)| PairView {
                key: key.as_bytes().to_vec(),
                value: value.as_bytes().to_vec(),
                create_revision: 2,
                mod_revision: *mod_revision,
                version: *version,
                lease: *lease,
                ..PairView::default()
            })
            .collect();
        let count = found.len() as u64;
        let pairs = found.into_iter().take(1).collect();
        PairsView { pairs, count, ..PairsView::default() }
    };
    look.ranges.iter().map(range).collect()
}

fn remote_term(term: &str, value: Value) -> RemoteTerm {
    RemoteTerm { machine: "c-2".into(), term: term.into(), value }
}

fn fake_situation(look: &KeyQuery) -> CheckContext {
    let member = |name: &str, id| KnownMember {
        id,
        name: name.into(),
        peer_urls: vec![format!("http://p{id}")],
        is_learner: id == 3,
        ..KnownMember::default()
    };
    let facts = |name: &str, id, status, role| MemberFacts {
        id,
        name: name.into(),
        status,
        role,
        term: id,
        has_leader: status == Status::Running,
        last_index: 14,
        commit: 12,
        applied: if id == 1 { 9 } else { 0 },
    };
    let node = |key: &str, value: Option<&str>, ttl_s: u64| NodeView {
        key: key.into(),
        value: value.map(str::to_string),
        has_ttl: ttl_s > 0,
        // The current time is 12.5 s after the lab's epoch, which is Unix time 1 s.
        expires_us: if ttl_s > 0 { 13_500_000 + ttl_s * 1_000_000 } else { 0 },
        created_index: 4,
        modified_index: 8,
    };
    let reader =
        PermissionView { read: true, write: false, key: b"a/".into(), range_end: b"a0".into() };
    CheckContext {
        client_events: Vec::new(),
        client_tallies: Vec::new(),
        board: Vec::new(),
        attempt: None,
        first_fingerprints: Vec::new(),
        looked: Some(KeyReply {
            member_id: 1,
            revision: 6,
            compact_revision: -1,
            ranges: query_pairs(look),
            leases: vec![LeaseView { id: 77, granted_ttl_s: 60, keys: vec![b"a/2".to_vec()] }],
            auth: AuthView {
                enabled: false,
                users: vec![("ann".into(), vec!["ro".into()])],
                roles: vec![("ro".into(), vec![reader])],
            },
            v2: vec![
                node("/d", None, 0),
                node("/d/x", Some("one"), 30),
                node("/d/e", None, 0),
                node("/d/e/y", Some(""), 0),
            ],
            v2_security: vec![node("/users/ann", Some("{\"roles\":[\"ro\"]}"), 0)],
            v2_index: 12,
            members: vec![member("m1", 1), member("m2", 2), member("", 3)],
            alarms: vec![(1, "NOSPACE".into())],
            ..KeyReply::default()
        }),
        time_us: 12_500_000,
        epoch_us: 1_000_000,
        began_us: 2_000_000,
        leader: "m1".into(),
        members: vec![
            facts("m1", 1, Status::Running, Role::Leader),
            facts("m2", 2, Status::Crashed, Role::Follower),
        ],
        cuts: vec![("m1".into(), "m2".into())],
        results: vec![
            CommandResult {
                line: "etcdctl get a".into(),
                code: 0,
                output: "a\nBob\n".into(),
                stdout: None,
                began_us: 2_000_000,
            },
            CommandResult {
                line: "etcdctl gte a".into(),
                code: 1,
                output: "Error: x\n".into(),
                stdout: None,
                began_us: 2_000_000,
            },
        ],
        saved: vec![("rev".into(), Value::Number(5)), ("who".into(), Value::Text("m2".into()))],
        elsewhere: vec![
            remote_term("file(\"/etc/hosts\")", Value::Text("127.0.0.1 localhost".into())),
            remote_term("file(\"/none\").exists", Value::Flag(false)),
            remote_term("told(/a \\/ b/)", Value::Flag(true)),
            remote_term("running(/^x/)", Value::Flag(false)),
        ],
    }
}

/// The reason why a check fails, or an empty string if it is met.
fn failure_reason(check: &str) -> String {
    let goal = Goal { check: check.into(), ..Goal::default() };
    let judge = StepEvaluator::new(&Step { goals: vec![goal], ..Step::default() }).expect(check);
    let evaluation = judge.evaluate(&fake_situation(&judge.key_query()), &FakeHost);
    assert_eq!(evaluation.goals[0].met, evaluation.goals[0].reason.is_empty(), "{check}");
    evaluation.goals[0].reason.clone()
}

#[test]
fn a_quote_needs_both_the_command_and_its_output() {
    assert_eq!(failure_reason(r#"quote(/get/, /Bob/) matches /^\$ etcdctl get a\na\nBob$/"#), "");
    assert_eq!(failure_reason("!quote(/gte/, /Bob/) && !quote(/put/, /Bob/)"), "");
}

#[test]
fn true_checks_are_met() {
    for check in [
        "key(a/1)==\"Bob\" && ver(a/1)>=2 && modrev(a/1)==3 && createrev(a/1)==2",
        "key(a/2)",
        "absent(a) && absent(c)",
        "count(a/)==2 && count()==3 && count(b)>0",
        "lease(a/2) && !lease(a/1) && ttl(a/2)==60 && leases()==1",
        "rev()==saved(rev)+1 && rev()-1==saved(rev) && compacted()==0",
        "leader()!=saved(who) && leader()==\"m1\" && term()==2 && quorum()",
        "members()==3 && learners()==1 && healthy()==1",
        "member(m2).state==\"down\" && member(m1).state==\"leader\" && member(m1).id==1",
        "!member(m3) && peer(http://p3).learner && !peer(http://p1).learner",
        "node(/d).dir && !node(/d/x).dir && node(/d/x)==\"one\" && node(/d/x).ttl==30",
        "nodes(/d)==2 && node(/d/x).created==4 && node(/d/x).modified>7 && index()==12",
        "v2user(ann) contains \"\\\"ro\\\"\" && !v2role(ro) && !v2auth()",
        "file(/root/a.txt).lines==\"/a /b\" && file(/root/a.txt).lines contains \"/b\"",
        "file(/root/a.txt) matches /^\\/a\\s+\\/b$/ && file(/root/empty)==\"\"",
        "file(/root).exists && file(/root).type==\"directory\" && !file(/x).exists",
        "file(/root/b.db).type==\"snapshot\" && file(/root/b.db).revision>=saved(rev)",
        "env(ETCDCTL_API)==2 && !env(HOME)",
        "ran(/get a/, rc==0) && ran(/gte/, rc!=0) && !ran(/get a/, rc!=0) && out(/^Error/)",
        "alarm(NOSPACE) && !alarm(CORRUPT) && cut(m1,m2) && !cut(m2,m1) && seconds()==10",
        "user(ann).roles contains \"ro\" && !user(bob) && role(ro) && !auth.enabled",
        "may(ro,read,a/1) && !may(ro,write,a/1) && mayall(ro,read,a/) && !mayall(ro,read,)",
        "key(zz)==\"x\" || rev()>5",
        "watchers(a/1)==1 && watchers(a/)==1 && watchers(b)==1 && !watchers(a) && watchers(y)==1",
        "events(a/)==2 && events(b)==1 && events()==3 && !events(c)",
        "told(/^PUT\\na/) && !told(/DELETE/) && running(/watch a/) && !running(/sleep/)",
        "file(c-2:/etc/hosts) matches /local/ && !file(c-2:/none).exists && file(\"c-2:/etc/hosts\")",
        "told(/a \\/ b/, c-2) && !running(/^x/, c-2) && !told(/a \\/ b/)",
        "committed()==12 && member(m1).commit==12 && lag(m1)==3 && !lag(m2)",
        "member(m1).last==14 && ran(/put a/, rc!=0) && !ran(/put a/, rc==0) && ran(/get b/, rc==0)",
        "voters()==1 && rev()*2==12 && rev() * 3 - 1==17 && mayonly(ro,read,a/) && pids(/watch/)==9",
        "grep(/a:(.*)/, /root/answers)==1 && grep(/b:(.*)/, /root/answers)==\"2\\n3\"",
        "file(/root/b.db).restorable && file(/root/a.txt).lifetime==3 && tls(/c, /k, /ca).client",
        "file(/root).owners contains \"etcd:root\" && !file(/x).owners",
        "unit(a.service).active && unit(b.service).boots && !unit(a.service).boots",
        "scheduled(/often/)==5 && scheduled(/late/)==11 && !scheduled(/once/)",
        "etcd() && etcd().flags==\"name=a\" && etcd().next==\"name=b\" && etcd().restarts",
        "etcd().quota==50 && etcd().history==30 && etcd().uptime==11 && !etcd().size",
        "etcd().dir==\"/data\" && etcd().user==\"etcd\" && kubelet() contains \"default/web\"",
        "staticpod(etcd) && object(a/1)==\"name: a/1\" && !object(b) && objects(a/)==1",
        "encryption().file==\"/enc.yaml\" && encryption().key matches /:k$/ && encryption().bytes==16",
    ] {
        assert_eq!(failure_reason(check), "", "{check}");
    }
}

#[test]
fn a_check_lists_its_terms_for_other_machines() {
    let check = "rev()>1 && (file(c-1:/a \"b).lines || !told(/x\\/\\d/, c-2)) && file(/etc/hosts)";
    assert_eq!(crate::validate_check(check).expect(check), ["c-1", "c-2"]);
    let goal = Goal { check: check.into(), ..Goal::default() };
    let judge = StepEvaluator::new(&Step { goals: vec![goal], ..Step::default() }).expect(check);
    let terms: Vec<String> = judge.remote_terms().into_iter().map(|term| term.term).collect();
    assert_eq!(terms, ["file(\"/a \\\"b\").lines", "told(/x\\/\\d/)"]);
    let check =
        "etcd(c-1).boots && unit(a, c-2).active && grep(/x/, c-3:/a) && tls(c-4:/c,/k,/ca).server";
    assert_eq!(crate::validate_check(check).expect(check), ["c-1", "c-2", "c-3", "c-4"]);
    let mut more = Vec::new();
    crate::parse(check).expect(check).visit_calls(&mut |call| more.extend(call.remote_term()));
    let more: Vec<String> = more.into_iter().map(|term| term.term).collect();
    let tls = "tls(\"/c\",\"/k\",\"/ca\").server";
    assert_eq!(more, ["etcd().boots", "unit(\"a\").active", "grep(/x/,\"/a\")", tls]);
    // These terms parse on the other machine and refer only to that machine.
    for term in terms.into_iter().chain(more) {
        assert_eq!(crate::validate_check(&term), Ok(Vec::new()), "{term}");
    }
}

#[test]
fn unmet_checks_give_readable_reasons() {
    for (check, words) in [
        ("key(a/1)==\"Alice\"", "key a/1 is Bob, not Alice"),
        ("key(a/2)==\"x\"", "key a/2 is empty, not x"),
        ("key(c)==\"Alice\"", "key c does not exist"),
        ("key(c)", "key c does not exist"),
        ("key(a/1)!=\"Bob\"", "key a/1 is still Bob"),
        ("absent(b)", "key b is still there"),
        ("count(a/)==0", "the number of keys under a/ is 2, not 0"),
        ("ver(a/1)>=3", "the version of key a/1 is 2; it must be at least 3"),
        ("rev()==saved(rev)+9", "the revision of the store is 6, not 14"),
        ("lease(a/1)", "key a/1 has no lease"),
        ("!lease(a/2)", "key a/2 still has a lease"),
        ("ttl(a/1)==60", "key a/1 has no lease"),
        ("leader()==\"m3\"", "the leader is m1, not m3"),
        ("member(m2).state==\"follower\"", "the state of member m2 is down, not follower"),
        ("member(m9)", "there is no member m9"),
        ("!member(m2)", "member m2 still exists"),
        ("healthy()==3", "the number of healthy members is 1, not 3"),
        ("node(/d/x).dir", "node /d/x is a key, not a directory"),
        ("node(/q)==\"x\"", "there is no node /q in the v2 store"),
        ("!node(/d/x)", "node /d/x still exists"),
        ("!node(/d/x).ttl", "node /d/x still has a TTL"),
        ("file(c-2:/none).exists", "file c-2:/none does not exist"),
        ("running(/^x/, c-2)", "no such command is running on c-2"),
        ("node(/d).ttl", "node /d has no TTL"),
        ("file(/x)==\"1\"", "file /x does not exist"),
        ("file(/root/a.txt)==\"1\"", "file /root/a.txt is /a\u{23ce}\u{23ce} /b, not 1"),
        (
            "file(/root/a.txt).type==\"snapshot\"",
            "the type of file /root/a.txt is text, not snapshot",
        ),
        ("file(/root/a.txt).revision>1", "file /root/a.txt is not a snapshot"),
        ("key(c)==file(/x)", "key c does not exist"),
        ("env(X)==1", "variable X is not exported"),
        ("auth.enabled", "authentication is disabled"),
        ("user(bob)", "user bob does not exist"),
        ("user(ann).roles contains \"rw\"", "the list of roles of user ann does not contain rw"),
        ("mayall(ro,write,a/)", "role ro may not write all keys under a/ yet"),
        ("!may(ro,read,a/1)", "role ro may read a/1"),
        ("!alarm(NOSPACE)", "alarm NOSPACE is still raised"),
        ("ran(/put/, rc==0)", "no command with put has succeeded yet"),
        ("out(/zz/)", "no command has printed zz yet"),
        ("told(/zz/)", "no command has printed zz yet"),
        ("running(/zz/)", "no command with zz is running"),
        ("out(/^z+/)", "no command has printed the expected output yet"),
        ("ran(/put .*z/, rc!=0)", "no such command has failed yet"),
        ("!running(/watch/)", "the command is still running"),
        ("watchers(a)", "there is no watch on a"),
        ("watchers(a)>0", "the number of watchers of a is 0; it must be above 0"),
        ("!watchers(b)", "the number of watchers of b is still 1"),
        ("events(c)", "no watch has received an event under c yet"),
        ("lag(m1)==0", "the lag of member m1 is 3, not 0"),
        ("lag(m2)==0", "member m2 does not run, or there is no leader"),
        ("committed()>12", "the commit index is 12; it must be above 12"),
        ("rev()==6 && absent(b)", "key b is still there"),
        (
            "absent(b) || rev()==7",
            "key b is still there, and the revision of the store is 6, not 7",
        ),
        ("file(/root/a.txt).restorable", "file /root/a.txt cannot be restored"),
        ("grep(/c:/, /root/answers)", "the matching text in file /root/answers does not exist"),
        ("tls(/c,/k,/ca).server", "certificate /c and its key are not valid for a server"),
        ("mayonly(ro,read,a/1)", "role ro may do more than read a/1"),
        ("unit(b.service).active", "unit b.service is not active"),
        ("!unit(b.service).boots", "unit b.service still starts at boot"),
        ("etcd().boots", "etcd would not come back after a reboot"),
        ("etcd(c-2)", "etcd on c-2 does not exist"),
        ("etcd().quota>60", "the quota of etcd is 50; it must be above 60"),
        ("staticpod(x)", "static pod x does not run from its current manifest"),
        ("apiserver()", "the API server is not ready"),
        ("encryption().random", "the encryption key is not random"),
        // The log has only successes, but the application's unit is stopped.
        (
            "traffic(/o/).written==2 && traffic(/o/).stable>0",
            "the number of seconds since the application's last failed write is 0; it must be above 0",
        ),
        ("!(rev()==6)", "the revision of the store is 6, which it must not be"),
    ] {
        assert_eq!(failure_reason(check), words, "{check}");
    }
}

#[test]
fn without_a_member_nothing_stored_is_known() {
    let goal = |check: &str| Goal { check: check.into(), ..Goal::default() };
    let checks =
        ["absent(a)", "!key(a)", "rev()==0", "env(ETCDCTL_API)==2", "!(key(a) || rev()>0)"];
    let step = Step { goals: checks.map(goal).to_vec(), ..Step::default() };
    let judge = StepEvaluator::new(&step).expect("a good step");
    let situation = CheckContext { looked: None, ..fake_situation(&judge.key_query()) };
    let evaluation = judge.evaluate(&situation, &FakeHost);
    let met: Vec<bool> = evaluation.goals.iter().map(|goal| goal.met).collect();
    assert_eq!(met, [false, false, false, true, false]);
    assert_eq!(evaluation.goals[1].reason, "no member of the cluster runs");
}

#[test]
fn goals_can_have_custom_reasons_and_saves_are_evaluated() {
    let because = "put it back; {why}.".to_string();
    let step = Step {
        saves: vec![("r".into(), "rev()".into()), ("l".into(), "leader()".into())],
        goals: vec![Goal { text: "t".into(), check: "absent(b)".into(), because }],
    };
    let judge = StepEvaluator::new(&step).expect("a good step");
    let evaluation = judge.evaluate(&fake_situation(&judge.key_query()), &FakeHost);
    assert_eq!(evaluation.goals[0].reason, "put it back; key b is still there.");
    assert!(!evaluation.passes());
    // `{is}` reports only the actual value, so that it does not give away the answer.
    let because = "look again; {is}.".to_string();
    let goal = Goal { text: "t".into(), check: "key(b)==\"z\"".into(), because };
    let counts = StepEvaluator::new(&Step { goals: vec![goal], ..Step::default() }).expect("good");
    let counts_evaluation = counts.evaluate(&fake_situation(&counts.key_query()), &FakeHost);
    assert_eq!(counts_evaluation.goals[0].reason, "look again; key b is x y.");
    let saves = [("r".into(), Value::Number(6)), ("l".into(), Value::Text("m1".into()))];
    assert_eq!(evaluation.saves, saves);
    let bad = Step { saves: vec![("r".into(), "rev(".into())], ..Step::default() };
    let error = StepEvaluator::new(&bad).err().expect("it cannot be read");
    assert_eq!(error, "save r `rev(`: column 5: expected `,`");
}

fn generated_checks() -> impl Strategy<Value = String> {
    let terms = [
        "leader()",
        "leaders()",
        "committed()",
        "member(m1).state",
        "member(m2).term",
        "stored(m1,x)",
        "stored(m2,x)",
        "key(a/1)",
        "2",
        "\"m1\"",
    ];
    let term = || select(terms.to_vec());
    let comparison = (term(), select(vec!["==", "!=", "<", ">=", "contains"]), term())
        .prop_map(|(left, op, right)| format!("{left} {op} {right}"));
    prop_oneof![term().prop_map(String::from), comparison].prop_recursive(3, 8, 2, |check| {
        (select(vec!["", "!"]), check.clone(), select(vec!["&&", "||"]), check)
            .prop_map(|(not, left, op, right)| format!("{not}({left} {op} {right})"))
    })
}

proptest::proptest! {
    #[test]
    fn the_board_decides_like_a_machine_unless_a_check_reads_the_store(check in generated_checks()) {
        let board = vec![
            ("leaders()".into(), Value::Number(2)),
            ("stored(m1,x)".into(), Value::Text("2".into())),
        ];
        let situation = CheckContext { board, looked: None, ..fake_situation(&KeyQuery::default()) };
        let goals = vec![Goal { check: check.clone(), ..Goal::default() }];
        let evaluator = StepEvaluator::new(&Step { goals, ..Step::default() }).expect(&check);
        let is_met = evaluator.evaluate(&situation, &FakeHost).goals[0].met;
        let expected = (!check.contains("key(")).then_some(is_met);
        assert_eq!(crate::is_met_on_board(&check, &situation), expected);
    }
}

//! Compares the views Connections, Data and Keys of generated sessions with the machines' own tools:
//! `ss`, a real request, `etcdutl snapshot status` and `etcdctl get`.

use std::collections::BTreeSet;

use draw::data::Subject;
use draw::history::Transaction;
use lab::{InProcess, Lab, SessionOptions};
use primitives::{Language, Status};
use serde_json::Value;
use why_data::survey::{Audience, Dialer, PortState, RouteEnd};
use world_view::Frame;

const UNIT: &str = "/etc/systemd/system/etcd.service";
const START_ALL: &str =
    "for n in 0 1 2; do ssh controller-$n systemctl start etcd --no-block; done; sleep 4";

/// In these lines, `@` stands for the last digit of a machine's name and address.
const UNIT_EDITS: [&str; 8] = [
    "/listen-client/s|https\\?://10.240.0.1@:2379,||",
    "/listen-client/s|:2379,|:2479,|",
    "/listen-client/s|http[^ ]*|http://0.0.0.0:2379|",
    "/listen-peer/s|10.240.0.1@|127.0.0.1|",
    "/advertise-client/s|2379|4001|",
    "s|--data-dir|--listen-metrics-urls http://127.0.0.1:2381 &|",
    "s|--data-dir|--datadir|",
    "/trusted-ca-file/d; /client-cert-auth/d",
];
const NETWORK_FAULTS: [&str; 9] = [
    "ssh controller-@ iptables -A INPUT -p tcp --dport 2379 -j DROP",
    "ssh controller-@ iptables -A INPUT -p tcp --dport 2380 -j DROP",
    "ssh controller-@ iptables -F",
    "ssh controller-@ systemctl stop etcd",
    "lab clock client +400d",
    "lab clock controller-@ +400d",
    "(cd pki; cfssl gencert -initca ca.json | cfssljson -bare ca)",
    "(cd pki; cp ca.pem old.pem; cfssl gencert -initca ca.json | cfssljson -bare other; cfssl gencert -ca other.pem -ca-key other-key.pem client.json | cfssljson -bare client)",
    "lab cut 'client|controller-@'",
];
const URLS: [&str; 7] = [
    "%://10.240.0.1@:2379",
    "%://10.240.0.1@:2379",
    "%://10.240.0.1@:2379",
    "%://controller-@:2379",
    "http://10.240.0.1@:2379",
    "https://10.240.0.1@:2379",
    "%://10.240.0.99:2379",
];
const DATA_CHANGES: [&str; 12] = [
    "etcdctl put subject 1",
    "etcdctl del subject",
    "etcdctl put other 1; etcdctl put other 2",
    "ssh controller-@ timeout 5 etcdctl snapshot save b.db && for n in 0 1 2; do scp controller-@:b.db . && scp b.db controller-$n:; done",
    "ssh controller-@ etcdutl snapshot restore b.db --data-dir /var/lib/trial",
    "ssh controller-@ systemctl stop etcd",
    "ssh controller-@ 'systemctl stop etcd; mv /var/lib/etcd /var/lib/old; etcdutl snapshot restore b.db --data-dir /var/lib/etcd'",
    "ssh controller-@ 'systemctl stop etcd; rm -r /var/lib/etcd; etcdutl snapshot restore b.db --data-dir /var/lib/etcd --bump-revision 100 --mark-compacted && systemctl start etcd --no-block'",
    "ssh controller-@ 'etcdutl snapshot restore b.db --data-dir /var/lib/new; sed -i s,/var/lib/etcd,/var/lib/new, /etc/systemd/system/etcd.service; systemctl daemon-reload; systemctl restart etcd --no-block'",
    "ssh controller-@ 'cp -r /var/lib/etcd /var/lib/copy'",
    "ssh controller-@ systemctl start etcd --no-block",
    "for n in 0 1 2; do ssh controller-$n 'systemctl stop etcd; rm -r /var/lib/etcd; etcdutl snapshot restore b.db --data-dir /var/lib/etcd'; done; for n in 0 1 2; do ssh controller-$n systemctl start etcd --no-block; done",
];

struct Session {
    run: InProcess,
    seed: u64,
    picks: u64,
    script: String,
}

impl Session {
    fn new(seed: u64, scene: &str) -> Session {
        let scene = (!scene.is_empty()).then(|| crate::built_in_scene(scene));
        let options = scene.as_ref().map(|it| it.options.clone()).unwrap_or_default();
        let lab = Lab::try_new(SessionOptions { seed, ..options }).expect("good options");
        let mut session =
            Session { run: InProcess::new(lab), seed, picks: 0, script: format!("seed {seed}") };
        session.ask(scene.as_ref().map_or("sleep 3", |it| &it.script));
        session
    }

    fn pick<T: Copy>(&mut self, all: &[T]) -> T {
        self.picks += 1;
        let purpose = member::rng::Purpose::Workload;
        all[member::rng::random_range(self.seed, purpose, 0, self.picks, 0, 9_999) as usize
            % all.len()]
    }

    fn ask(&mut self, line: &str) -> (i32, String) {
        self.run.exec(line, self.run.lab().now() + 900_000_000).expect(line)
    }

    /// Runs a line that a failure's message should show.
    fn act(&mut self, line: &str) -> (i32, String) {
        self.script += &format!("\n  {line}");
        self.ask(line)
    }

    fn frame(&self) -> Frame {
        self.run.lab().frame(&self.run.statuses(), 0)
    }

    fn facts(&self) -> why::Facts {
        let query = primitives::encode(&timeline::Query::Diagnosis);
        primitives::decode(&self.run.lab().ask_timeline(&query)).expect("facts")
    }
}

/// Whether a client's result is the one that the end of its route stands for.
fn is_true_end(end: &RouteEnd, (code, output): &(i32, String)) -> bool {
    let has =
        |words: &[&str]| *code != 0 && words.iter().any(|it| output.to_lowercase().contains(it));
    let is_refused = has(&["connection refused", "couldn't connect"]);
    let is_rejected_by_client =
        has(&["x509", "ssl certificate problem", "no alternative certificate"]);
    let is_rejected_by_server = has(&["remote error: tls", "alert", "broken pipe"]);
    let is_silent = !(is_refused || is_rejected_by_client || is_rejected_by_server);
    match end {
        RouteEnd::Connected => *code == 0,
        RouteEnd::Refused => is_refused,
        RouteEnd::Rejected(it) if it.is_by_client => is_rejected_by_client,
        RouteEnd::Rejected(_) | RouteEnd::NoCertificate => is_rejected_by_server,
        RouteEnd::WrongScheme => {
            *code != 0 && !is_refused || output.contains("Client sent an HTTP request")
        }
        RouteEnd::NoRoute => *code != 0 && output.contains("10.240.0.99"),
        RouteEnd::Firewall(_) | RouteEnd::Partition => *code != 0 && is_silent,
        _ => false,
    }
}

/// The request runs before the faults and again after the survey, so its result cannot have shaped that.
fn check_connections(seed: u64, found: &mut Vec<String>) -> &'static str {
    let has_tls = seed.is_multiple_of(2);
    let mut session = Session::new(seed, if has_tls { "certificates" } else { "three-machines" });
    session.ask(if has_tls { "true" } else { START_ALL });
    session.ask("unset ETCDCTL_ENDPOINTS");
    let digits: &[&str] = if has_tls { &["0"] } else { &["0", "0", "1", "2"] };
    let url =
        session.pick(&URLS).replace('@', "0").replace('%', if has_tls { "https" } else { "http" });
    let all_flags = "--cacert pki/ca.pem --cert pki/client.pem --key pki/client-key.pem";
    let flags = session.pick(&[all_flags, all_flags, all_flags, "--cacert pki/ca.pem", ""]);
    let flags = if has_tls && url.starts_with("https") { flags } else { "" };
    let request =
        session.pick(&["etcdctl --endpoints # $ endpoint status", "curl -sS -m 3 $ #/version"]);
    let request = request.replace('#', &url).replace('$', flags);
    session.act(&request);

    for _ in 0..session.pick(&[0, 1, 1, 2]) {
        let edit = session.pick(&UNIT_EDITS);
        let edit = format!(
            "ssh controller-@ \"sed -i '{edit}' {UNIT}; systemctl daemon-reload; systemctl restart etcd --no-block\""
        );
        let fault = session.pick(&NETWORK_FAULTS);
        let line = session.pick(&[&*edit, fault]).replace('@', session.pick(digits));
        session.act(&format!("{line}; sleep 15"));
    }

    let facts = session.facts();
    let all = diagnosis::survey_connections(&facts, None);
    let route = all.routes.iter().find(|it| it.dialer == Dialer::User).expect(&session.script);
    let result = session.ask(&request);
    // A member that has never had a quorum accepts connections, but answers none.
    let is_waiting =
        route.end == RouteEnd::Connected && session.frame().members[0].leader.is_empty();
    if !is_true_end(&route.end, &result) && !is_waiting {
        found.push(format!("{route:?}, but {result:?}; {}", session.script));
    }

    session.ask("lab heal; sleep 8");
    for host in all.hosts.iter().filter(|it| it.name != "client") {
        let open = host.ports.iter().filter(|it| it.state == PortState::Listening);
        let drawn = BTreeSet::from_iter(open.map(|it| {
            it.url
                .rsplit('/')
                .next()
                .unwrap_or_default()
                .replace("0.0.0.0", "*")
                .replace("localhost", "127.0.0.1")
        }));
        let (_, sockets) = session.ask(&format!("ssh {} ss -ltn", host.name));
        let sockets = sockets.lines().skip(1).filter_map(|it| it.split_whitespace().nth(3));
        let real = BTreeSet::from_iter(
            sockets.filter(|it| !it.ends_with(":22")).map(|it| it.replace("0.0.0.0", "*")),
        );
        if drawn != real {
            found.push(format!(
                "{} has {drawn:?}, but ss prints {real:?}; {}",
                host.name, session.script
            ));
        }
    }

    // A member whose routes to and from the leader are drawn as working gets the leader's writes.
    let frame = session.frame();
    let leader = draw::clusters(&frame)[0].leader_with_quorum().map(|it| &it.name);
    for member in frame.members.iter().filter(|it| it.status == Status::Running && leader.is_some())
    {
        let name = |at: usize| Some(&all.hosts[at].name);
        let routes = all.routes.iter().filter(|it| {
            let to = it.to.filter(|to| all.hosts[to.0].ports[to.1].audience == Audience::Peers);
            let ends = [name(it.from), to.and_then(|it| name(it.0))];
            ends.contains(&leader)
                && ends.contains(&Some(&member.name))
                && leader != Some(&member.name)
        });
        let ends = Vec::from_iter(routes.map(|it| it.end == RouteEnd::Connected));
        let follows = Some(&member.leader) == leader;
        if ends == [!follows; 2] {
            found.push(format!(
                "{} has the routes {ends:?}, but follows: {follows}; {}",
                member.name, session.script
            ));
        }
    }
    draw::connections::label(route)
}

#[test]
fn every_port_is_one_of_ss_and_every_route_ends_as_a_real_request_does() {
    let mut found = Vec::new();
    let seeds = test_support::sample(1..=300, 15).into_iter();
    let ends = Vec::from_iter(seeds.map(|seed| check_connections(seed, &mut found)));
    assert!(found.is_empty(), "{} are false:\n{}", found.len(), found.join("\n"));
    for share in test_support::daily_shares(&ends, 15) {
        assert!(BTreeSet::from_iter(share.iter()).len() >= 3, "{share:?}");
    }
}

/// Returns the number of cards that were checked.
fn check_stores(seed: u64, found: &mut Vec<String>) -> usize {
    let mut session = Session::new(seed, "three-machines");
    session.ask(START_ALL);
    let first = session.pick(&DATA_CHANGES[..3]);
    session.act(&format!("{first}; {}", DATA_CHANGES[3].replace('@', "0")));
    for _ in 0..session.pick(&[1, 2, 3, 4]) {
        let line = session.pick(&DATA_CHANGES).replace('@', session.pick(&["0", "1", "2"]));
        session.act(&format!("{line}; sleep 4"));
    }

    let frame = session.frame();
    let query = member::history::Query { prefix: b"subject".into(), ..Default::default() };
    let holders = session.run.history(&query).map(|it| it.holders).unwrap_or_default();
    let stores = diagnosis::survey_stores(&session.facts());
    let subject = Subject { key: b"subject", holders: &holders };
    let picture = draw::data::picture(&stores, &frame, subject, &Language::ENGLISH);
    let mut count = 0;
    for group in &picture.groups {
        let rows = group.rows.iter().map(|it| (&it.directory, "/member/snap/db", it.user.as_ref()));
        for (card, file, user) in rows.chain(group.snapshot.iter().map(|it| (it, "", None))) {
            let machine = &card.machines[0];
            let is_running = user.is_some_and(|it| it.is_running);
            let mut ask =
                |line: &str| session.ask(&format!("ssh {machine} 'exec 2> /dev/null; {line}'")).1;
            let json = |text: String| serde_json::from_str::<Value>(&text).unwrap_or_default();
            // A copy of the database is restored and served, to see whether it has the key.
            let (revision, value) = if is_running {
                let reply = json(ask("etcdctl get subject --consistency s -w json"));
                (reply["header"]["revision"].as_i64(), reply["count"].as_u64())
            } else {
                let path = format!("{}{file}", card.path);
                let status = json(ask(&format!("etcdutl snapshot status {path} -w json")));
                let reply = json(ask(&format!(
                    "rm -rf /tmp/t; etcdutl snapshot restore {path} --skip-hash-check --data-dir /tmp/t > /dev/null; \
                     timeout 4 etcd --data-dir /tmp/t --listen-peer-urls http://127.0.0.1:5380 --listen-client-urls http://127.0.0.1:5379 \
                     --advertise-client-urls http://127.0.0.1:5379 & sleep 3; etcdctl --endpoints 127.0.0.1:5379 get subject -w json; wait"
                )));
                (status["revision"].as_i64().map(|it| it.max(1)), reply["count"].as_u64())
            };
            // A member without a quorum may not answer.
            if revision.is_none() && is_running {
                continue;
            }
            count += 1;
            if (card.revision, card.has_key) != (revision, revision.map(|_| value == Some(1))) {
                found.push(format!("{card:?}, but {revision:?} and {value:?}; {}", session.script));
            }
        }
    }

    // Members are drawn as one cluster exactly if a write to one reaches the other.
    let running = Vec::from_iter(
        frame.members.iter().filter(|it| !it.leader.is_empty() && it.status == Status::Running),
    );
    for (one, other) in running.iter().zip(running.iter().skip(1)) {
        let key = &one.name;
        let line = format!(
            "ssh {} etcdctl put {key} 1 && ssh {} etcdctl get {key} --print-value-only",
            one.machine, other.machine
        );
        let is_together = session.ask(&line).1 == "OK\n1\n";
        if (draw::cluster_of(&frame, one) == draw::cluster_of(&frame, other)) != is_together {
            found.push(format!(
                "{key} and {} are together: {is_together}; {}",
                other.name, session.script
            ));
        }
    }
    count
}

#[test]
fn every_store_has_the_revision_and_the_key_that_its_database_has() {
    let mut found = Vec::new();
    let seeds = test_support::sample(1..=300, 30).into_iter();
    let counts = Vec::from_iter(seeds.map(|seed| check_stores(seed, &mut found)));
    assert!(found.is_empty(), "{} are false:\n{}", found.len(), found.join("\n"));
    assert!(counts.iter().all(|it| *it > 1), "{counts:?}");
}

#[test]
fn an_expired_certificate_breaks_a_link_only_once_it_is_dialled_again() {
    let mut session = Session::new(1, "kubeadm-ha");
    let mut tones_after = |line: &str| {
        session.ask(line);
        let all = diagnosis::survey_connections(&session.facts(), None);
        let own = all.routes.iter().filter(|it| it.from == 1 && it.dialer != Dialer::User);
        let follows = !session.frame().members[1].leader.is_empty();
        (Vec::from_iter(own.map(draw::connections::route_tone)), follows)
    };
    assert_eq!(tones_after("true"), (vec!["good"; 3], true));
    assert_eq!(tones_after("lab clock controlplane02 +400d; sleep 5"), (vec!["warn"; 3], true));
    assert_eq!(tones_after("lab kill controlplane02; sleep 40"), (vec!["bad"; 3], false));
}

#[test]
fn three_restores_with_the_defaults_are_three_clusters_from_one_snapshot() {
    let mut session = Session::new(1, "three-machines");
    session.ask(&format!("{START_ALL}; etcdctl put a 1; {}", DATA_CHANGES[3].replace('@', "0")));
    session.ask(&format!(
        "{}; sleep 5; for n in 0 1 2; do ssh controller-$n etcdctl put a $n; done",
        DATA_CHANGES[11]
    ));
    let frame = session.frame();
    let stores = diagnosis::survey_stores(&session.facts());
    let picture = draw::data::picture(&stores, &frame, Subject::default(), &Language::ENGLISH);

    assert_eq!(picture.headline.text, "3 separate clusters");
    assert_eq!(draw::headline(&frame, &Language::ENGLISH).text, "3 separate clusters");
    assert!(frame.members.iter().all(|it| it.leader == it.name));
    assert_eq!(frame.violations, [""; 0]);
    let [group] = &picture.groups[..] else { panic!("{picture:#?}") };
    assert_eq!(group.snapshot.as_ref().map(|it| it.machines.len()), Some(4));
    assert_eq!(
        Vec::from_iter(group.rows.iter().map(|it| it.transfer)),
        [Some(draw::data::Transfer::Restore); 3]
    );
}

#[test]
fn a_restored_directory_names_the_writes_that_it_lacks_also_if_etcd_cannot_read_it() {
    let mut session = Session::new(1, "three-machines");
    session.ask(&format!(
        "{START_ALL}; etcdctl put a 1; {}; {}",
        DATA_CHANGES[3].replace('@', "0"),
        DATA_CHANGES[2]
    ));
    session.ask(&format!(
        "ssh controller-0 \"useradd etcd; sed -i '/^Type/a User=etcd' {UNIT}\"; {}; sleep 4",
        DATA_CHANGES[8].replace('@', "0")
    ));
    let stores = diagnosis::survey_stores(&session.facts());
    let picture =
        draw::data::picture(&stores, &session.frame(), Subject::default(), &Language::ENGLISH);

    let card = &picture.groups[0].rows[0].directory;
    let remark = "restored, but not in use \u{b7} lacks the writes after revision 2, up to 4";
    assert_eq!((&*card.path, card.remark.as_deref()), ("/var/lib/new", Some(remark)));
    assert_eq!(card.warnings, ["owned by root, but etcd runs as the user etcd"]);
}

#[test]
fn a_transaction_shows_the_values_that_it_compared_and_the_branch_that_ran() {
    let mut session = Session::new(1, "");
    for _ in test_support::sample(1..=300, 10) {
        let write = session.pick(&["put a 1", "put a 2", "del a", "put b 1"]);
        let (_, before) =
            session.act(&format!("etcdctl {write} > /dev/null; etcdctl get a -w json"));
        let before: Value = serde_json::from_str(&before).expect("JSON");
        let (target, field) = session.pick(&[
            ("version", "version"),
            ("mod", "mod_revision"),
            ("create", "create_revision"),
            ("value", ""),
        ]);
        let comparison = format!(
            "{target}(\"a\") {} \"{}\"",
            session.pick(&["=", "!=", "<", ">"]),
            session.pick(&[0, 1, 2])
        );
        let branches = [0, 1].map(|_| session.pick(&["put a 3", "get a", "del a"]));
        let (_, output) = session.act(&format!(
            "printf '{comparison}\\n\\n{}\\n\\n{}\\n\\n' | etcdctl txn",
            branches[0], branches[1]
        ));

        let transaction = Transaction::last(&session.facts()).expect("a transaction");
        let rows =
            transaction.rows(session.run.look(&transaction.query()).as_ref(), &Language::ENGLISH);
        let (actual, holds) = rows[0].actual.clone().expect("a value");
        assert_eq!(
            (&rows[0].text, &transaction.branches),
            (&comparison, &branches.map(|it| vec![it.to_string()]))
        );
        assert_eq!(
            [holds, transaction.has_succeeded],
            [output.starts_with("SUCCESS"); 2],
            "{}",
            session.script
        );
        assert!(
            field.is_empty() || actual == before["kvs"][0][field].as_i64().unwrap_or(0).to_string()
        );
    }
}

#[test]
fn a_lease_is_marked_from_a_change_of_leader_until_its_renewal() {
    let mut session = Session::new(1, "");
    let mut after = |line: &str| {
        session.ask(line);
        let query = member::history::Query { revisions: 1, ..Default::default() };
        let lease = session.run.history(&query).expect("a report").leases.remove(0);
        (lease.is_restarted, lease.left_s > Some(50))
    };
    assert_eq!(after("id=$(etcdctl lease grant 60 | cut -d' ' -f2); sleep 20"), (false, false));
    assert_eq!(
        after("lab kill leader; sleep 4; lab start m1; lab start m2; lab start m3; sleep 1"),
        (true, true)
    );
    assert_eq!(after("etcdctl lease keep-alive --once $id"), (false, true));
}

#[test]
fn a_lease_gains_the_jump_that_timetolive_shows_across_a_change_of_leader() {
    for (seed, renewal) in [(1, ""), (2, "etcdctl lease keep-alive --once $id; sleep 7"), (3, "")] {
        let mut session = Session::new(seed, "");
        session.ask("id=$(etcdctl lease grant 60 | cut -d' ' -f2)");
        session.ask(&format!("sleep {}; {renewal}", seed * 9));
        let expiry_s = |session: &mut Session| {
            let answer = session.ask("etcdctl lease timetolive $id -w json");
            let answer: serde_json::Value = serde_json::from_str(&answer.1).expect("JSON");
            answer["ttl"].as_i64().expect("a TTL") + (session.run.lab().now() / 1_000_000) as i64
        };
        let before_s = expiry_s(&mut session);
        session.ask("lab kill leader; sleep 4; lab start m1; lab start m2; lab start m3; sleep 1");
        let jump_s = expiry_s(&mut session) - before_s;

        let query = member::history::Query { revisions: 1, ..Default::default() };
        let gained_s = session.run.history(&query).expect("a report").leases[0].gained_s;
        // Both times are whole seconds.
        assert!(gained_s.is_some_and(|it| it.abs_diff(jump_s) <= 1), "{gained_s:?}, {jump_s}");
    }
}

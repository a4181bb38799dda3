//! The checks `received`, `etcdctl` and `given`, on real sessions.

use host_query::{Goal, Step};
use lab::{InProcess, Lab, SessionOptions};
use session_input::MachineOptions;
use test_support::XorShift64;

fn start(options: SessionOptions) -> InProcess {
    let mut session = InProcess::new(Lab::try_new(options).expect("sound options"));
    if session.lab().options().machines.is_empty() {
        let leader_us = session.run_to_first_leader(60_000_000).expect("a leader");
        session.run_until(leader_us + 1_000_000);
    }
    session
}

fn plain() -> InProcess {
    start(SessionOptions { v2: true, ..SessionOptions::with_profile("3.4") })
}

/// Enters the lines in a new step, and returns the reason of each check; empty if it holds.
fn reasons(session: &mut InProcess, lines: &str, checks: &[&str]) -> Vec<String> {
    let goal = |check: &&str| Goal { check: check.to_string(), ..Goal::default() };
    let step = Step { goals: checks.iter().map(goal).collect(), ..Step::default() };
    session.lab_mut().begin_step(step).expect("valid checks");

    let lines = Vec::from_iter(lines.lines().map(String::from));
    session.enter(&lines, &mut |_| Ok(())).expect("every line ends");
    session.judge().expect("an evaluation").goals.into_iter().map(|goal| goal.reason).collect()
}

#[test]
fn requests_and_commands_are_seen_however_they_were_typed() {
    let mut session = plain();
    for (lines, check) in [
        (
            "etcdctl ge --pref /a/ || etcdctl ge /a/ --prefix",
            "received(Range, prefix=/a/, !key)==1",
        ),
        ("etcdctl get /a/ /a0 --limit 2", "received(Range, prefix=/a/, limit<3)"),
        (
            "printf 'b c' | etcdctl put a",
            "received(Put, key=a, value=b c) && !etcdctl(put, arg=b c)",
        ),
        ("etcdctl get a", "received(Range, response.count=1, response.kvs.value=b c)"),
        (
            "etcdctl txn -i\nver(\"z\") < \"1\"\n\nput z 1\n\n\n",
            "received(Txn, compare=absent z, success=put z 1, !failure)",
        ),
        (
            "ETCDCTL_WRITE_OUT=json etcdctl get a | wc -c",
            "etcdctl(get, write-out=json).stdout contains \"count\"",
        ),
        (
            "etcdctl watch a --rev 2\n^C",
            "received(Watch, key=a, start_revision=2) && etcdctl(watch, !running)",
        ),
        (
            "etcdctl lock l etcdctl put in 1",
            "received(Put).last < received(DeleteRange, key~l/).first",
        ),
        ("etcdctl --endpoints=127.0.0.1:22379 get a", "received(*, endpoint=127.0.0.1:22379)"),
        ("etcdctl --endpoints=127.0.0.1:1 get a", "!received(*, error) && etcdctl(get, error=1)"),
        (
            "ETCDCTL_API=2 etcdctl mk -ttl 9 d/x 'a&b'",
            "received(v2.PUT, key=/d/x, value=a&b, ttl=9, prevExist=false)",
        ),
        (
            "ETCDCTL_API=2 etcdctl mk d/x 2",
            "!received(v2.PUT) && received(v2.PUT, error~already exists)",
        ),
        (
            "etcdctl user add root:pw; etcdctl auth enable; etcdctl --user root:pw del a",
            "received(DeleteRange, user=root)",
        ),
    ] {
        assert_eq!(reasons(&mut session, lines, &[check]), [""], "{lines}");
    }
}

#[test]
fn a_goal_sees_the_whole_step_however_much_happens_in_it() {
    let flood = "etcdctl watch --prefix k/ > /dev/null &\n\
                 etcdctl put first $(printf %05000d 1); etcdctl del first; echo early-bird; sleep 1\n\
                 for i in $(seq 400); do etcdctl put k/$i v; done > /dev/null\n\
                 for i in 1 2 3; do printf 'put k/%s v\\n' $(seq 100) | { echo; cat; echo; echo; } | etcdctl txn; done\n\
                 etcdctl del --prefix k/; seq 20000; sleep 1";
    let checks = [
        "received(Put)==401 && etcdctl(put)==401",
        "received(Put, key=first, value~001) && etcdctl(put, arg~001)==1",
        "received(Put).first < received(DeleteRange, key=first).last",
        "ran(/^etcdctl del first/, rc==0) && !ran(/^etcdctl del first/, rc!=0)",
        "told(/early-bird/) && !told(/late-bird/)",
        "events(k/)==1100",
        "out(/early-bird/)",
        "!received(DeleteRange, key=first)",
    ];
    let mut session = plain();
    let mut found = reasons(&mut session, &(flood.to_string() + &"\n:".repeat(70)), &checks);
    assert_eq!(found.pop().unwrap(), "you used del, which the task does not allow");
    assert_eq!(found, [""; 7]);

    let next_step = ["!received(Put) && !ran(/del first/) && !told(/early-bird/) && events(k/)==0"];
    assert_eq!(reasons(&mut session, "", &next_step), [""]);
}

#[test]
fn every_message_of_a_stream_counts() {
    let lines = "timeout 12 etcdctl lease keep-alive $(etcdctl lease grant 2 | cut -d' ' -f2)";
    assert_eq!(reasons(&mut plain(), lines, &["received(LeaseKeepAlive)>10"]), [""]);
}

#[test]
fn requests_from_other_machines_are_seen_in_order() {
    let machine = |name: &str, address: &str| MachineOptions {
        name: name.into(),
        address: address.into(),
        has_etcd: true,
    };
    let machines = vec![machine("one", "10.0.0.1"), machine("two", "10.0.0.2")];
    let mut session = start(SessionOptions { machines, ..SessionOptions::with_profile("3.4") });

    let lines = "etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://one:2379 2> log &\n\
                 sleep 3\nssh two etcdctl --endpoints one:2379 put a 1\netcdctl put b 2";
    let check = "received(Put)==2 && received(Put, key=a).last < received(Put, key=b).first";
    assert_eq!(reasons(&mut session, lines, &[check]), [""]);
}

/// The store counts the same writes by itself: each has its own revision, and a put raises a version.
#[test]
fn the_received_writes_are_those_that_the_store_has_applied() {
    const COMMANDS: [&str; 8] = [
        "etcdctl put a x",
        "echo y | etcdctl pu a",
        "etcdctl put a x --lease=5",
        "etcdctl put b 1 & wait",
        "etcdctl del b",
        "etcdctl get a",
        "etcdctl put --help",
        "etcdctl --endpoints=127.0.0.1:1 put a z --command-timeout=1s",
    ];
    for seed in 1..=8 {
        let mut rng = XorShift64(seed);
        let lines = String::from_iter((0..12).map(|_| format!("{}\n", COMMANDS[rng.below(8)])));
        let mut session = plain();
        reasons(&mut session, &format!("{lines}etcdctl put a last"), &[]);

        let events = session.lab().client_events();
        let count = |name: &str, field: (&str, &str)| {
            let has = |list: &[(String, String)], name: &str| list.iter().any(|it| it.0 == name);
            let wanted = (field.0.to_string(), field.1.to_string());
            let named = events.iter().filter(|it| it.name == name && !has(&it.context, "error"));
            named.filter(|it| it.fields.contains(&wanted) || it.context.contains(&wanted)).count()
        };
        let puts = count("Put", ("key", "a"));
        let writes =
            puts + count("Put", ("key", "b")) + count("DeleteRange", ("response.deleted", "1"));
        let check = format!("ver(a)=={puts} && rev()=={}", 1 + writes);
        assert_eq!(reasons(&mut session, "", &[&check]), [""], "{lines}");
    }
}

#[test]
fn a_reason_describes_the_attempt_without_the_answer_or_a_password() {
    let mut session = plain();
    for (lines, check, reason) in [
        ("", "received(Txn, success=put secret 1)", "etcd has received no request yet"),
        (
            "etcdctl put a 1",
            "received(Txn, success=put secret 1)",
            "this goal needs another command or flag than your etcdctl put",
        ),
        (
            "curl -s http://127.0.0.1:2379/v2/keys/a -X PUT -d value=",
            "received(v2.PUT, endpoint~:22379)",
            "the request went to 127.0.0.1:2379, not to :22379",
        ),
        (
            "etcdctl compaction 99",
            "received(Compact)",
            "etcd refused compaction: etcdserver: mvcc: required revision is a future revision",
        ),
        ("etcdctl compaction 99", "received(Compact, revision=2)", "the revision is 99, not 2"),
        (
            "etcdctl get a",
            "received(Range, serializable)",
            "the option for a local read is missing from your command",
        ),
        (
            "etcdctl get a",
            "received(Range, response.kvs.value=secret)",
            "etcd's response for a lacks something that the task asks for",
        ),
        (
            "etcdctl put b 1",
            "key(c)==1 && received(Put)",
            "key c does not exist; your last write was to b",
        ),
        (
            "etcdctl put 1 c",
            "key(c)==1 && received(Put)",
            "key c does not exist; the key comes first, and then the value",
        ),
        (
            "etcdctl set c 1",
            "key(c)==1 && received(Put)",
            "key c does not exist; the selected API has no such command",
        ),
        ("etcdctl del a", "!received(DeleteRange)", "you used del, which the task does not allow"),
        (
            "etcdctl user add ann:pw",
            "received(UserAdd, name=ann, password=secret)",
            "the password is not the one in the task",
        ),
        (
            "etcdctl user add cy:pw",
            "etcdctl(user add, arg~bob)",
            "the argument is `cy:***`, but the task needs another",
        ),
    ] {
        assert_eq!(reasons(&mut session, lines, &[check]), [reason], "{lines}");
    }
}

#[test]
fn an_answer_is_printed_or_typed_and_a_list_of_guesses_does_not_pass() {
    for (lines, reason) in [
        ("etcdctl get a --print-value-only\nls /", ""),
        ("echo warning >&2; etcdctl get a --print-value-only", ""),
        ("echo 42", ""),
        ("42", ""),
        ("lab answer answer 42\netcdctl get a", ""),
        ("echo 41\necho 42 > answer.txt", ""),
        ("", "you have not given an answer"),
        ("echo 41 > answer.txt", "41 is not the answer"),
        ("etcdctl put b 1", "the last output, OK, does not contain the answer"),
        ("etcdctl get b", "the last command printed nothing"),
        ("echo 41 42", "41 42 is not the answer, which has fewer words"),
        ("echo 42\necho 43", "43 is not the answer"),
        (
            "etcdctl get a",
            "the last output contains the answer, but also more; print only the answer, or type it",
        ),
    ] {
        let mut session = plain();
        reasons(&mut session, "etcdctl put a 42", &[]);
        assert_eq!(reasons(&mut session, lines, &["given()==key(a)"]), [reason], "{lines}");
    }
}

//! Machines with separate addresses: users log in from one to another, and members run where they
//! are started.

use lab::{InProcess, LabEvent};

use crate::machine_session::{enter, session};

#[test]
fn ssh_moves_the_prompt_and_exit_returns_it() {
    let mut session = session(2);
    let log = enter(
        &mut session,
        "client",
        &["ssh controller-0", "hostname", "ssh controller-1", "cd /tmp; false"],
    );
    assert_eq!(log, "1=0 2:controller-0| 2=0 3=0 4=1");
    let (machine, prompt) = session.lab().prompt("client");
    assert_eq!((machine.as_str(), prompt.cwd.as_str()), ("controller-1", "/tmp"));
    let log = enter(&mut session, "client", &["exit 3", "echo $?; hostname", "exit", "hostname"]);
    let expected = "5:logout|Connection to controller-1 closed.| 5=3 6:3|controller-0| 6=0 \
                    7:logout|Connection to controller-0 closed.| 7=0 8:client| 8=0";
    assert_eq!(log, expected);
    assert_eq!(session.lab().prompt("client").0, "client");
}

#[test]
fn a_machine_has_several_local_consoles() {
    let mut session = session(1);
    assert_eq!(enter(&mut session, "controller-0", &["A=1; echo a > f"]), "1=0");
    assert_eq!(enter(&mut session, "controller-0:1", &["echo $A; cat f"]), "2:|a| 2=0");
    assert_eq!(
        enter(&mut session, "client", &["cat f"]),
        "3:cat: f: No such file or directory| 3=1"
    );
    let error = session.lab_mut().try_exec("controller-7", "true").expect_err("there is none");
    assert_eq!(error.message, "no host named 'controller-7'; there is client, controller-0");
}

#[test]
fn su_and_sudo_switch_the_user() {
    let mut session = session(1);
    let lines = [
        "useradd -m ann",
        "su - ann",
        "whoami; pwd; echo x > /etc/x",
        "sudo whoami",
        "exit",
        "whoami",
    ];
    let log = enter(&mut session, "controller-0", &lines);
    let expected = "1=0 2=0 3:ann|/home/ann|bash: /etc/x: Permission denied| 3=1 4:root| 4=0 5:logout| 5=0 \
                    6:root| 6=0";
    assert_eq!(log, expected);
}

/// Starts a member of three on each controller.
fn start_three_members(session: &mut InProcess) {
    for at in 0..3 {
        let line = format!(
            "etcd --name c{at} --data-dir /var/lib/etcd --listen-peer-urls http://10.240.0.1{at}:2380 \
             --initial-advertise-peer-urls http://10.240.0.1{at}:2380 \
             --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.240.0.1{at}:2379 \
             --initial-cluster c0=http://10.240.0.10:2380,c1=http://10.240.0.11:2380,c2=http://10.240.0.12:2380 \
             > /tmp/log 2>&1 &"
        );
        enter(session, &format!("controller-{at}"), &[&line]);
    }
}

#[test]
fn members_on_three_machines_form_a_cluster() {
    let mut session = session(3);
    start_three_members(&mut session);
    let put = enter(&mut session, "client", &["etcdctl --endpoints=controller-1:2379 put a b"]);
    assert!(put.ends_with(":OK| 4=0"), "{put}");
    let got = enter(&mut session, "controller-2", &["etcdctl get a --print-value-only"]);
    assert!(got.ends_with(":b| 5=0"), "{got}");
    // No member listens on the client's loopback.
    let none = enter(&mut session, "client", &["etcdctl --command-timeout=1s get a"]);
    assert!(none.ends_with("6=1"), "{none}");
    assert_eq!(session.lab().world().violations(), [] as [String; 0]);
}

#[test]
fn a_frame_lists_a_machines_services_and_listeners() {
    let mut session = session(2);
    let unit = "[Service]\nType=notify\nExecStart=/usr/bin/etcd --name a --data-dir /var/lib/etcd \
                --listen-client-urls http://10.240.0.10:2379 \
                --advertise-client-urls http://10.240.0.10:2379\n";
    let write = format!("printf '{unit}' > /etc/systemd/system/etcd.service");
    let broken = "printf '[Service]\nExecStart=/bin/false\n' > /etc/systemd/system/etcd.service";
    enter(&mut session, "controller-0", &[&write, "systemctl start etcd"]);
    enter(&mut session, "controller-1", &[broken, "systemctl start etcd"]);
    let frame = session.lab().frame(&session.statuses(), 0);
    let host_state =
        |at: usize| (frame.hosts[at].listens.join(" "), format!("{:?}", frame.hosts[at].services));
    assert_eq!(host_state(0), ("0.0.0.0:22".into(), "[]".into()));
    let listens = "0.0.0.0:22 10.240.0.10:2379 127.0.0.1:2380".to_string();
    assert_eq!(host_state(1), (listens, r#"[("etcd.service", "active (running)")]"#.into()));
    assert_eq!(host_state(2).1, r#"[("etcd.service", "failed (failed)")]"#);
    assert_eq!(frame.members[0].client_urls, ["http://10.240.0.10:2379"]);
}

#[test]
fn an_address_belongs_to_one_machine() {
    let mut session = session(2);
    let line = "etcd --listen-client-urls http://10.240.0.11:2379 --advertise-client-urls http://10.240.0.11:2379";
    let log = enter(&mut session, "controller-0", &[line]);
    assert!(
        log.contains("listen tcp 10.240.0.11:2379: bind: cannot assign requested address"),
        "{log}"
    );
    // Two machines have the same port each.
    for host in ["controller-0", "controller-1"] {
        enter(&mut session, host, &["etcd > /dev/null 2>&1 &"]);
        let log = enter(&mut session, host, &["etcdctl put a b"]);
        assert!(log.contains(":OK|"), "{log}");
    }
}

#[test]
fn machines_of_one_seed_run_alike() {
    let run = || {
        let mut session = session(3);
        start_three_members(&mut session);
        session.lab().trace_hash()
    };
    assert_eq!(run(), run());
}

#[test]
fn a_partition_separates_whole_machines() {
    let mut session = session(2);
    let lines =
        ["lab cut 'client|controller-0'", "ssh controller-1 hostname", "ssh controller-0 hostname"];
    assert_eq!(enter(&mut session, "client", &lines), "1=0 2:controller-1| 2=0");
    let now = session.lab().now();
    session.run_until(now + 140_000_000);
    let events = session.take_events();
    let message = events.iter().find_map(|event| match event {
        LabEvent::Output { text, .. } => Some(text.as_str()),
        _ => None,
    });
    assert_eq!(message, Some("ssh: connect to host controller-0 port 22: Connection timed out\n"));
}

#[test]
fn each_machine_has_a_separate_clock() {
    let mut session = session(1);
    let lines =
        ["lab clock controller-0 +1d", "date +%d; ssh controller-0 date +%d", "lab clock m1 +1d"];
    let log = enter(&mut session, "client", &lines);
    let unknown_machine = "lab: no machine named 'm1'; there are client, controller-0|";
    assert_eq!(log, format!("1=0 2:01|02| 2=0 3:{unknown_machine} 3=1"));
}

#[test]
fn an_installed_release_replaces_the_preinstalled_one() {
    let mut session = session(1);
    let archive = "etcd-v3.5.37-linux-amd64";
    let lines = [
        "/usr/bin/etcd --version | head -1",
        &format!(
            "wget -q https://github.com/etcd-io/etcd/releases/download/v3.5.37/{archive}.tar.gz"
        ),
        &format!("tar -xf {archive}.tar.gz; install {archive}/etcd* /usr/bin/"),
        "/usr/bin/etcd --version | head -1; etcd --version | head -1",
    ];
    let log = enter(&mut session, "controller-0", &lines);
    let expected =
        "1:etcd Version: 3.4.23| 1=0 2=0 3=0 4:etcd Version: 3.5.37|etcd Version: 3.5.37| 4=0";
    assert_eq!(log, expected);
}

#[test]
fn a_lost_machine_is_an_empty_one_with_its_name_and_address() {
    let mut session = session(2);
    enter(&mut session, "controller-0", &["echo a > kept; etcd > /dev/null 2>&1 &"]);
    let put = enter(&mut session, "controller-0", &["etcdctl put a b"]);
    assert!(put.ends_with(":OK| 2=0"), "{put}");
    // One user is logged in remotely, and a command runs at the machine's local console.
    enter(&mut session, "client", &["ssh controller-0"]);
    enter(&mut session, "controller-0", &["sleep 100"]);
    let log = enter(&mut session, "controller-1", &["lab lose controller-0"]);
    assert!(log.contains("5=0") && log.contains("4:This machine was lost"), "{log}");
    assert!(log.contains("4=137"), "{log}");
    assert_eq!(session.lab().prompt("client").0, "client");
    let status = enter(&mut session, "client", &["lab status"]);
    assert!(status.contains("(lost with its machine)"), "{status}");
    let lines = [
        "ls; hostname; ls /var/lib/etcd",
        "etcdctl --command-timeout=1s get a",
        "etcd > log 2>&1 &",
        "etcdctl get a",
    ];
    let log = enter(&mut session, "controller-0", &lines);
    assert!(
        log.contains(
            ":controller-0|ls: cannot access '/var/lib/etcd': No such file or directory| 7=2"
        ),
        "{log}"
    );
    assert!(log.contains("Error: context deadline exceeded") && log.ends_with("10=0"), "{log}");
    assert_eq!(session.lab().world().violations(), [] as [String; 0]);
    let error = enter(&mut session, "client", &["lab lose m1"]);
    assert!(
        error.contains("no machine named 'm1'; there are client, controller-0, controller-1"),
        "{error}"
    );
}

#[test]
fn a_member_can_only_be_started_on_its_machine() {
    let mut session = session(1);
    enter(&mut session, "controller-0", &["etcd > /dev/null 2>&1 &", "pkill -9 etcd"]);
    let log = enter(&mut session, "client", &["lab start default"]);
    let message = "lab: default is a program of controller-0: start it there, as by 'ssh controller-0 systemctl start etcd'";
    assert!(log.starts_with(&format!("3:{message}")), "{log}");
    assert_eq!(session.lab().world().leader(), None);
}

#[test]
fn a_follower_catches_up_with_a_leader_whose_addition_it_missed() {
    let mut session = session(4);
    let mut run = |host: &str, line: &str| {
        let until = session.lab().now() + 60_000_000;
        let (code, output) = session.exec_on(host, line, until).expect("the command ends");
        assert_eq!(code, 0, "{line}: {output}");
        output
    };
    let etcd = |n: u32, members: u32, state: &str| {
        let peers: Vec<String> =
            (0..members).map(|m| format!("m{m}=http://10.240.0.1{m}:2380")).collect();
        format!(
            "etcd --name m{n} --strict-reconfig-check=false --initial-cluster-state {state} \
             --listen-peer-urls http://10.240.0.1{n}:2380 \
             --initial-advertise-peer-urls http://10.240.0.1{n}:2380 \
             --listen-client-urls http://10.240.0.1{n}:2379 \
             --advertise-client-urls http://10.240.0.1{n}:2379 \
             --initial-cluster {} > log 2>&1 &",
            peers.join(",")
        )
    };
    for n in 0..3 {
        run(&format!("controller-{n}"), &etcd(n, 3, "new"));
    }
    run("client", "export ETCDCTL_API=3 others=10.240.0.10:2379,10.240.0.11:2379");
    run("client", "sleep 6; lab cut 'm0,m1|m2'; lab pause m2; sleep 6");
    let added = run(
        "client",
        "etcdctl --endpoints $others member add m3 --peer-urls http://10.240.0.13:2380",
    );
    let id = added.split_whitespace().nth(1).expect("Member ID added");
    run("controller-3", &etcd(3, 4, "existing"));
    run("client", &format!("sleep 6; etcdctl --endpoints $others move-leader {id}"));
    run("client", "etcdctl --endpoints $others put color green");
    run("client", "lab heal; lab resume m2; sleep 1");
    let read = "etcdctl --endpoints 10.240.0.12:2379 get color --consistency s --print-value-only";
    assert_eq!(run("client", read), "green\n");
    assert_eq!(session.lab().world().leader(), session.lab().world().member_named("m3").ok());
}

/// Enters all entries at once. Returns the output and the status of each, in the order of their ends.
fn type_ahead(entries: &[String]) -> Vec<(u64, i32, String)> {
    let mut session = session(2);
    for entry in entries {
        session.lab_mut().try_exec("client", entry).expect("the host");
    }
    session.run_until(session.lab().now() + 60_000_000);
    let result = |event| match event {
        LabEvent::Done { exec, code, output, .. } => Some((exec, code, output)),
        _ => None,
    };
    session.take_events().into_iter().filter_map(result).collect()
}

#[test]
fn lines_that_are_typed_ahead_or_pasted_run_in_order_where_the_user_is_by_then() {
    for seed in 1..=40 {
        let mut random = primitives::SplitMix64(seed);
        let mut logins = vec!["client".to_string()];
        let mut entries: Vec<String> = Vec::new();
        let mut expected = Vec::new();
        for number in 0..12 {
            let line = match random.below(5) {
                0 => {
                    logins.push(format!("controller-{}", random.below(2)));
                    format!("ssh {}", logins[logins.len() - 1])
                }
                1 if logins.len() > 1 => logins.pop().map(|_| "exit".into()).unwrap(),
                2 => "sleep 1".into(),
                _ => {
                    expected.push(format!("{number} at {}", logins[logins.len() - 1]));
                    format!("echo {number} at $(hostname)")
                }
            };
            match entries.last_mut().filter(|_| random.below(2) == 0) {
                Some(pasted) => pasted.extend(["\n", &line]),
                None => entries.push(line),
            }
        }

        let results = type_ahead(&entries);
        let ended = Vec::from_iter(results.iter().map(|it| it.0));
        assert_eq!(ended, Vec::from_iter(1..=entries.len() as u64), "{entries:?}");
        let printed = results.iter().flat_map(|it| it.2.lines()).filter(|it| it.contains(" at "));
        assert_eq!(Vec::from_iter(printed), expected, "{entries:?}");
    }
}

#[test]
fn a_line_reports_the_next_prompt_although_no_other_line_has_arrived() {
    let mut session = session(2);
    let prompts =
        [("ssh controller-0", "controller-0"), ("true", "controller-0"), ("exit", "client")];
    for (exec, (line, machine)) in (1..).zip(prompts) {
        session.lab_mut().try_exec("client", line).expect("the host");
        session.run_until(session.lab().now() + 1_000_000);
        let prompt = session.take_events().into_iter().find_map(|event| match event {
            LabEvent::Done { exec: ended, report, .. } if ended == exec => report?.next_prompt,
            _ => None,
        });
        assert_eq!(prompt.map(|it| it.machine).as_deref(), Some(machine), "{line}");
    }
}

#[test]
fn lines_that_wait_on_a_machine_do_not_run_elsewhere_when_its_connection_is_lost() {
    let entries = ["ssh controller-0", "lab lose controller-0; sleep 30", "hostname"];
    let results = type_ahead(&entries.map(String::from));
    assert!(results.contains(&(3, 130, String::new())), "{results:?}");
    assert!(results.iter().any(|it| (it.0, it.1) == (2, 255)), "{results:?}");
}

//! Random starts, failed starts, stops, restores, copies and reads of data directories on two
//! machines, compared with a plain model: each directory holds the value last written to it.

use std::collections::BTreeMap;

use lab::InProcess;
use member::rng::{Purpose, random_range};

use crate::machine_session::session;

const SEEDS: u64 = 12;
const STEPS: u32 = 60;
const MACHINES: [&str; 2] = ["controller-0", "controller-1"];
const PATHS: [&str; 3] = ["/var/lib/a", "/var/lib/b", "/root/c"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Dir {
    machine: &'static str,
    path: &'static str,
}

#[derive(Clone, Copy)]
struct Contents {
    value: u32,
    revision: u32,
}

struct Run {
    seed: u64,
    draws: u64,
    session: InProcess,
    lines: Vec<String>,
    model: BTreeMap<Dir, Contents>,
    /// The directory of each machine's running member.
    running: BTreeMap<&'static str, Dir>,
}

impl Run {
    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        self.draws += 1;
        let high = items.len() as u64;
        items[random_range(self.seed, Purpose::Workload, 0, self.draws, 0, high) as usize]
    }

    fn pick_dir(&mut self) -> Dir {
        Dir { machine: self.pick(&MACHINES), path: self.pick(&PATHS) }
    }

    #[track_caller]
    fn expect(&mut self, machine: &str, line: &str, expected: &str) {
        self.lines.push(format!("{machine}$ {line}"));
        let line = format!("ssh {machine} '{line}'");
        let result = self.session.exec(&line, self.session.lab().now() + 60_000_000);
        let lines = self.lines.join("\n");
        assert_eq!(result, Some((0, expected.into())), "seed {}:\n{lines}", self.seed);
    }

    fn is_in_use(&self, dir: Dir) -> bool {
        self.running.get(dir.machine) == Some(&dir)
    }

    fn start(&mut self, dir: Dir, value: u32) {
        let Dir { machine, path } = dir;
        if self.running.contains_key(machine) {
            return self.expect(machine, &format!("etcd --data-dir {path} 2> log; echo $?"), "1\n");
        }
        let before = self.model.get(&dir).copied();
        let line = format!(
            "etcd --data-dir {path} > log 2>&1 < /dev/null & sleep 3; \
             etcdctl get k --print-value-only; etcdctl put k {value}"
        );
        let old = before.map(|contents| format!("{}\n", contents.value)).unwrap_or_default();
        self.expect(machine, &line, &format!("{old}OK\n"));
        let revision = before.map_or(1, |contents| contents.revision) + 1;
        self.model.insert(dir, Contents { value, revision });
        self.running.insert(machine, dir);
    }

    fn fail_to_start(&mut self, Dir { machine, path }: Dir) {
        let flag = self.pick(&[
            "--listen-peer-urls http://10.9.9.9:2380",
            "--initial-cluster other=http://localhost:2380 --initial-cluster-state old",
        ]);
        self.expect(machine, &format!("! etcd --data-dir {path} {flag} > log 2>&1"), "");
    }

    fn stop(&mut self, machine: &'static str) {
        if self.running.remove(machine).is_some() {
            self.expect(machine, "pkill -x etcd; sleep 1", "");
        }
    }

    fn read(&mut self, dir: Dir) {
        let db = format!("{}/member/snap/db", dir.path);
        let Some(contents) = self.model.get(&dir).copied() else {
            return self.expect(dir.machine, &format!("test ! -e {db}"), "");
        };
        let machine = self.pick(&MACHINES);
        let fetch =
            if machine == dir.machine { "cp ".into() } else { format!("scp {}:", dir.machine) };
        let line = format!("{fetch}{db} db && etcdctl snapshot status db | cut -d, -f2");
        self.expect(machine, &line, &format!(" {}\n", contents.revision));
    }

    /// Replaces `to` with the contents of `from`.
    fn copy(&mut self, from: Dir, to: Dir) {
        let Some(contents) = self.model.get(&from).copied() else { return };
        if from == to || self.is_in_use(to) {
            return;
        }
        self.expect(to.machine, &format!("rm -rf {}", to.path), "");
        self.model.insert(to, contents);
        let source = from.path;
        let target = to.path;
        if self.is_in_use(from) && self.pick(&[true, false]) {
            let save =
                format!("etcdctl snapshot save s.db > log 2>&1 && scp s.db {}:r.db", to.machine);
            self.expect(from.machine, &save, "");
            let restore = format!("etcdctl snapshot restore r.db --data-dir {target} 2> log");
            return self.expect(to.machine, &restore, "");
        }
        let pull = format!("scp -r {}:{source} {target}", from.machine);
        let pull_glob =
            format!("mkdir {target} && scp -r \"{}:{source}/*\" {target}", from.machine);
        let push = format!("scp -r {source} {}:{target}", to.machine);
        let unpack = format!("mkdir {target} && tar -xzf - -C {target}");
        let tar = format!("tar -czf - -C {source} . | ssh {} \"{unpack}\"", to.machine);
        let cp = format!("cp -a {source} {target}");
        let mv = format!("mv {source} {target}");
        let mut ways = vec![(to, &pull), (to, &pull_glob), (from, &push), (from, &tar)];
        if from.machine == to.machine {
            ways.extend([(from, &cp), (from, &mv), (from, &mv)]);
        }
        let (at, line) = self.pick(&ways);
        self.expect(at.machine, line, "");
        if *line == mv {
            self.model.remove(&from);
            if self.is_in_use(from) {
                self.running.insert(from.machine, to);
            }
        }
    }
}

#[test]
fn no_command_loses_a_data_directory_or_sees_an_old_one() {
    for seed in 1..=SEEDS {
        let mut run = Run {
            seed,
            draws: 0,
            session: session(2),
            lines: Vec::new(),
            model: BTreeMap::new(),
            running: BTreeMap::new(),
        };
        for step in 0..STEPS {
            let dir = run.pick_dir();
            let other = run.pick_dir();
            match run.pick(&["start", "start", "fail", "stop", "read", "copy", "copy", "copy"]) {
                "start" => run.start(dir, step),
                "fail" => run.fail_to_start(dir),
                "stop" => run.stop(dir.machine),
                "read" => run.read(dir),
                _ => run.copy(dir, other),
            }
        }
        for dir in Vec::from_iter(run.model.keys().copied()) {
            run.stop(dir.machine);
            run.start(dir, STEPS);
        }
    }
}

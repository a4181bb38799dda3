//! A long session with commands and faults, and its trace hash at random moments, for the tests and
//! benchmarks of seeking.

use serde_json::json;

use crate::browser::LabPage;

/// A kind of session.
#[derive(Clone, Copy)]
pub struct Workload {
    pub name: &'static str,
    pub query: &'static str,
    start: &'static str,
    /// Entered in turn, with `{}` replaced by a running number.
    lines: &'static [&'static str],
}

pub const PLAIN: Workload = Workload {
    name: "plain cluster",
    query: "?seed=11",
    start: "etcdctl put start 1",
    lines: &[
        "etcdctl put key-{} $RANDOM",
        "lab kill m1; sleep 4; lab start m1",
        "etcdctl lease grant 20; echo '[{}]' | jq length > file-{}",
        "lab cut 'm2|m1,m3'; sleep 5; lab heal",
        "etcdctl get key --prefix | wc -l",
    ],
};

pub const MACHINES: Workload = Workload {
    name: "machines",
    query: "?scene=three-machines",
    start: "for i in 0 1 2; do ssh controller-$i systemctl start --no-block etcd; done; sleep 5",
    lines: &[
        "ssh controller-0 etcdctl put key-{} $RANDOM",
        "ssh controller-1 systemctl restart etcd",
        "ssh controller-2 'journalctl -u etcd | tail -3 > log-{}'",
    ],
};

pub const KUBERNETES: Workload = Workload {
    name: "Kubernetes",
    query: "?scene=kubeadm",
    start: "kubectl create deployment web --image=nginx",
    lines: &[
        "kubectl create configmap map-{} --from-literal=a=$RANDOM",
        "kubectl scale deployment web --replicas=$(({} % 4))",
        "kubectl get pods -A",
    ],
};

/// The trace hash that a straight run had at a time.
#[derive(Clone, Debug)]
pub struct Sample {
    pub time_ms: u64,
    pub hash: String,
}

/// The mean time between two commands.
const COMMAND_INTERVAL_S: u64 = 10;

impl Workload {
    /// Opens the page, runs the session and leaves it paused at its end. Returns `count` samples in
    /// random order.
    pub fn run(&self, lab: &LabPage, duration_s: u64, count: usize) -> Vec<Sample> {
        lab.open(self.query);
        assert_eq!(lab.exec_api(self.start).0, 0, "{}", self.start);
        lab.act(json!({"kind": "hold"}));
        let start_ms = lab.state()["time_ms"].as_u64().expect("a time");
        let mut state = 0x9e37_79b9_7f4a_7c15_u64;
        let mut random_ms = || {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            start_ms + 1 + (state >> 33) % (duration_s * 1000)
        };
        // Each stop is a sample with its place in the result, or else a command.
        let mut stops: Vec<(u64, Option<usize>)> =
            (0..count).map(|place| (random_ms(), Some(place))).collect();
        stops.extend((0..duration_s / COMMAND_INTERVAL_S).map(|_| (random_ms(), None)));
        stops.sort_unstable();
        let mut lines = self.lines.iter().cycle().enumerate();
        let mut samples = Vec::new();
        for (time_ms, place) in stops {
            lab.act(json!({"kind": "run", "until_ms": time_ms}));
            if let Some(place) = place {
                samples.push((place, Sample { time_ms, hash: lab.trace_hash() }));
            } else if let Some((number, line)) = lines.next() {
                let line = json!(line.replace("{}", &number.to_string()));
                lab.eval(&format!("etcdlab.exec({line})"));
            }
        }
        lab.act(json!({"kind": "run", "until_ms": start_ms + duration_s * 1000 + 1}));
        samples.sort_by_key(|(place, _)| *place);
        samples.into_iter().map(|(_, sample)| sample).collect()
    }
}

impl Sample {
    /// # Panics
    /// If the time or the hash after the seek is not the straight run's.
    pub fn seek(&self, lab: &LabPage) {
        lab.act(json!({"kind": "seek", "time_ms": self.time_ms}));
        assert_eq!(lab.state()["time_ms"], self.time_ms);
        assert_eq!(lab.trace_hash(), self.hash);
    }
}

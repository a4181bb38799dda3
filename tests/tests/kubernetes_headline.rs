//! Why? begins with the Kubernetes headline at every moment, and blames the line that broke the cluster.

use draw::kubernetes::{Model, Reports};
use lab::{InProcess, Lab};
use primitives::Language;
use why_data::{Explanation, Question};
use world_view::kubernetes::KubeQuery;

const SECOND_US: u64 = 1_000_000;

fn exec(run: &mut InProcess, line: &str) {
    let (code, output) = run.exec(line, run.lab().now() + 600 * SECOND_US).expect("it ends");
    assert_eq!(code, 0, "{line}: {output}");
}

/// Compares the two every few seconds, until the headline begins with `expected`.
fn wait_for(run: &mut InProcess, expected: &str) -> Explanation {
    let mut seen = Vec::new();
    for _ in 0..40 {
        run.run_until(run.lab().now() + 3 * SECOND_US);
        let lab = run.lab();
        let replies = lab.ask_kubernetes(&primitives::encode(&KubeQuery::ControlPlane));
        let reports = Reports::decode(&replies).expect("all machines reply");
        let frame = lab.frame(&run.statuses(), 0);
        let headline = Model::new(&reports, &frame, Language::ENGLISH).headline.text;
        let facts = lab.ask_timeline(&primitives::encode(&timeline::Query::Diagnosis));
        let answer = diagnosis::explain(
            &primitives::decode(&facts).expect("facts"),
            &Question::ControlPlane,
        );

        assert_eq!(answer.summary[0].to_string(), headline);
        if headline.starts_with(expected) {
            return answer;
        }
        seen.push(headline);
    }
    panic!("the headline never was \"{expected}\": {seen:?}");
}

/// Each case is a line, the headline that follows, and the line that undoes it.
fn check(scene: &str, cases: &[[&str; 3]]) {
    let scene = crate::built_in_scene(scene);
    let mut run = InProcess::new(Lab::try_new(scene.options.clone()).expect("good options"));
    exec(&mut run, &scene.script);

    for [line, headline, undo] in cases {
        wait_for(&mut run, "The control plane is healthy");
        exec(&mut run, line);
        let answer = wait_for(&mut run, headline);
        let blamed = Vec::from_iter(answer.causes.iter().map(|it| &it.command));
        assert!(answer.is_known && blamed == [line], "{line}: {blamed:?}\n{answer}");
        exec(&mut run, undo);
    }
}

#[test]
fn why_explains_the_headline_of_one_control_plane() {
    check(
        "kubeadm",
        &[
            [
                "cd /etc/kubernetes/manifests; cp * /tmp; rm kube-scheduler.yaml",
                "The scheduler is down",
                "cp /tmp/kube-scheduler.yaml .",
            ],
            [
                "ssh node01 systemctl stop kubelet",
                "node01 is not ready",
                "ssh node01 systemctl start kubelet",
            ],
            ["iptables -A INPUT -s 172.30.2.2 -j REJECT", "node01 is not ready", "iptables -F"],
            [
                "sed -i 's/:2379/:2399/' kube-apiserver.yaml",
                "The API server cannot reach etcd",
                "cp /tmp/kube-apiserver.yaml .",
            ],
            ["sed -i 's/server.crt/missing.crt/' etcd.yaml", "etcd is down", "cp /tmp/etcd.yaml ."],
            ["sed -i 's|--data-dir=.*|--data-dir=/empty|' etcd.yaml", "etcd restarted empty", ":"],
        ],
    );
}

#[test]
fn why_explains_the_headline_of_a_paused_member_and_of_expired_certificates() {
    check(
        "kubeadm",
        &[
            ["lab pause controlplane", "etcd is down", "lab resume controlplane"],
            ["lab clock controlplane +400d", "The controller manager cannot reach", ":"],
        ],
    );
}

#[test]
fn why_explains_the_headline_of_three_control_planes() {
    check(
        "kubeadm-ha",
        &[
            [
                "cd /etc/kubernetes/manifests; mv kube-apiserver.yaml ..",
                "kube-apiserver on",
                "mv ../kube-apiserver.yaml .",
            ],
            ["mv etcd.yaml ..", "2 of 3 etcd members", "mv ../etcd.yaml ."],
            ["lab lose controlplane03", "2 of 3 etcd members", ":"],
        ],
    );
}

#[test]
fn why_explains_the_headline_of_the_labs_own_members() {
    check(
        "api-server",
        &[
            ["lab kill m3", "2 of 3 etcd members", "lab start m3"],
            ["lab kill m2; lab pause m3", "etcd has lost quorum", ":"],
        ],
    );
}

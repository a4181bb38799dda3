//! After the same commands, the keys under `/registry` must match the recorded cluster's.

use std::collections::BTreeSet;

use regex_lite::Regex;

use super::normalisation::Normaliser;
use crate::kubeadm::{ETCDCTL, Session};

/// Expected differences and their reasons. Keys only in the recording have a `-`.
const KNOWN_DIFFERENCES: &[(&str, &str)] = &[
    ("flannel", "the recorded cluster had flannel for its network"),
    (
        "storage-?version-?migrat|storagemigration|trust-?bundle|podcertificaterequestcleaner",
        "1.37 has more roles and groups than 1.36",
    ),
    (r"^-compact_rev_key$", "nothing is compacted in the first five minutes"),
    (
        r"^-/registry/events/kube-system/[a-z-]+-controlplane$",
        "the recording's kubelets told of static pods when the server was there",
    ),
    (
        r"^\+/registry/certificatesigningrequests/csr-",
        "the recorded nodes had no kubelets that join",
    ),
    (
        r"^\+/registry/clusterrolebindings/kubeadm:apiserver-kubelet-client$",
        "the recorded cluster was made phase by phase, without this one",
    ),
    (r"^[-+]/registry/secrets/kube-system/bootstrap-token-", "a token has its name by chance"),
];

#[test]
fn the_registry_has_the_keys_of_a_real_one() {
    let recorded = test_support::read_recording("data/registry-keys.txt");
    let mut session = Session::new();
    session.run_ok("kubectl create deployment nginx --image=nginx --replicas=3");
    session.run_ok("kubectl expose deployment nginx --port=80");
    session.run_ok("kubectl wait --for=condition=Available deployment/nginx; sleep 3");
    let own = session.run_ok(&format!("{ETCDCTL} get '' --prefix --keys-only"));
    let normaliser = Normaliser::new();
    let keys = |text: &str| -> BTreeSet<String> {
        let key = |line: &str| match line.rsplit_once('.') {
            // An event's name contains its timestamp.
            Some((object, _)) if line.contains("/events/") => {
                normaliser.normalise_lines(object, false).concat()
            }
            _ => normaliser.normalise_lines(line, false).concat(),
        };
        text.lines().filter(|line| !line.is_empty()).map(key).collect()
    };
    let recorded = keys(&recorded);
    let own = keys(&own);
    println!("{} keys are the same", recorded.intersection(&own).count());
    let lost = recorded.difference(&own).map(|key| format!("-{key}"));
    let new = own.difference(&recorded).map(|key| format!("+{key}"));
    let mut differing: Vec<String> = lost.chain(new).collect();
    for (pattern, why) in KNOWN_DIFFERENCES {
        let pattern = Regex::new(pattern).expect("is well formed");
        let before = differing.len();
        differing.retain(|key| !pattern.is_match(key));
        assert!(differing.len() < before, "it needs no excuse that {why}");
    }
    assert!(differing.is_empty(), "only one has these keys:\n{}", differing.join("\n"));
}

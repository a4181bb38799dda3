//! Bootstrap tokens and their controllers in the controller manager, in the scene `kubeadm`.

use crate::kubeadm::Session;

const INFO: &str = "/registry/configmaps/kube-public/cluster-info";
const SIGNATURES: &str =
    "kubectl get configmap cluster-info -n kube-public -o yaml | grep -o 'jws-kubeconfig-[^:]*'";

/// Ids of the tokens that `cluster-info` is signed for.
fn signing_token_ids(session: &mut Session) -> Vec<String> {
    let all = session.run_ok(SIGNATURES);
    all.lines().filter_map(|line| line.strip_prefix("jws-kubeconfig-")).map(String::from).collect()
}

/// The controller that last wrote a key.
fn last_writer(session: &Session, key: &str) -> String {
    let mut writes = session.writes();
    writes.retain(|write| write.key == key);
    writes.last().map(|write| write.part.clone()).unwrap_or_default()
}

#[test]
fn cluster_info_is_signed_for_each_token_as_long_as_it_lasts() {
    let mut session = Session::new();
    let list = session.run_ok("kubeadm token list | tail -n +2 | cut -c1-6 | sort");
    assert_eq!(signing_token_ids(&mut session), list.lines().collect::<Vec<_>>());
    session.run_ok("kubeadm token create aaaaaa.0123456789abcdef --ttl 30s");
    session.run_ok("kubeadm token create bbbbbb.0123456789abcdef");
    session.run_ok("kubeadm token create cccccc.0123456789abcdef --usages authentication; sleep 1");
    let now = signing_token_ids(&mut session);
    let signs = |id: &str| now.iter().any(|own| own == id);
    assert!(signs("aaaaaa") && signs("bbbbbb") && !signs("cccccc"), "{now:?}");
    assert_eq!(last_writer(&session, INFO), "bootstrap-signer");

    session.run_ok("kubeadm token delete bbbbbb; sleep 1");
    assert!(!signing_token_ids(&mut session).contains(&"bbbbbb".into()));
    session.run_ok("sleep 40");
    assert!(!session.run_ok("kubeadm token list").contains("aaaaaa"));
    assert!(!signing_token_ids(&mut session).contains(&"aaaaaa".into()));
    let secret = "/registry/secrets/kube-system/bootstrap-token-aaaaaa";
    assert_eq!(last_writer(&session, secret), "token-cleaner");
}

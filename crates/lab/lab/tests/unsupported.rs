//! Features of a real control plane that the lab omits are reported as omitted.

use crate::kubeadm::Session;

#[test]
fn omitted_paths_are_reported_and_unknown_paths_are_not_found() {
    let mut session = Session::new();
    for (path, expected) in [
        ("/metrics/slis", "/metrics/slis is not in this lab"),
        ("/debug/pprof/heap", "/debug is not in this lab"),
        ("/api/v1/nodes/node01/proxy/configz", "nodes/proxy is not in this lab"),
        ("/api/v1/namespaces/default/pods/a/resize", "pods/resize is not in this lab"),
        ("/metricsss", "(NotFound)"),
        ("/api/v1/namespaces/pods/pods/proxy", "(NotFound)"),
    ] {
        session.assert_prints(&format!("kubectl get --raw {path}"), expected);
    }
    session
        .assert_prints("kubectl explain pod.spec.hostname", "<its description is not in this lab>");
    for (version, expected) in
        [("v1", "not in this lab; autoscaling/v2 is"), ("v9", "no matches for kind")]
    {
        let manifest = format!(
            "{{apiVersion: autoscaling/{version}, kind: HorizontalPodAutoscaler, metadata: {{name: a}}}}"
        );
        session.assert_prints(
            &format!("printf -- '---\\n%s\\n' '{manifest}' | kubectl apply -f -"),
            expected,
        );
    }

    assert_eq!(
        session.run_ok("kubectl create quota q --hard=pods=1"),
        "Warning: enforcing resource quotas is not in this lab: it has no effect\nresourcequota/q created\n"
    );
    assert_eq!(session.run_ok("kubectl get quota q -o name"), "resourcequota/q\n");
    let label = "kubectl label --overwrite namespace default pod-security.kubernetes.io/enforce";
    session
        .assert_prints(&format!("{label}=restricted"), "pod security admission is not in this lab");
    assert_eq!(session.run_ok(&format!("{label}=privileged")), "namespace/default labeled\n");
    assert_eq!(
        session.run_ok("kubectl create deployment a --image=nginx"),
        "deployment.apps/a created\n"
    );
    session.assert_prints(
        r#"kubectl patch deployment a -p '{"spec":{"template":{"spec":{"schedulingGates":[{"name":"x"}]}}}}'"#,
        "scheduling gates is not in this lab",
    );
}

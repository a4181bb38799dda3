//! Features of a real control plane that the lab omits are reported as omitted.

use crate::kubeadm::Session;

#[test]
fn omitted_paths_are_reported_and_unknown_paths_are_not_found() {
    let mut session = Session::new();
    for (path, said) in [
        ("/metrics/slis", "/metrics/slis is not in this lab"),
        ("/debug/pprof/heap", "/debug is not in this lab"),
        ("/api/v1/nodes/node01/proxy/configz", "nodes/proxy is not in this lab"),
        ("/api/v1/namespaces/default/pods/a/resize", "pods/resize is not in this lab"),
        ("/metricsss", "(NotFound)"),
        ("/api/v1/namespaces/pods/pods/proxy", "(NotFound)"),
    ] {
        session.says(&format!("kubectl get --raw {path}"), said);
    }
    session.says("kubectl explain pod.spec.hostname", "<its description is not in this lab>");
    for (version, said) in
        [("v1", "not in this lab; autoscaling/v2 is"), ("v9", "no matches for kind")]
    {
        let manifest = format!(
            "{{apiVersion: autoscaling/{version}, kind: HorizontalPodAutoscaler, metadata: {{name: a}}}}"
        );
        session.says(&format!("printf -- '---\\n%s\\n' '{manifest}' | kubectl apply -f -"), said);
    }

    assert_eq!(
        session.ok("kubectl create quota q --hard=pods=1"),
        "Warning: enforcing resource quotas is not in this lab: nobody acts on it\nresourcequota/q created\n"
    );
    assert_eq!(session.ok("kubectl get quota q -o name"), "resourcequota/q\n");
    let label = "kubectl label --overwrite namespace default pod-security.kubernetes.io/enforce";
    session.says(&format!("{label}=restricted"), "pod security admission is not in this lab");
    assert_eq!(session.ok(&format!("{label}=privileged")), "namespace/default labeled\n");
    assert_eq!(
        session.ok("kubectl create deployment a --image=nginx"),
        "deployment.apps/a created\n"
    );
    session.says(
        r#"kubectl patch deployment a -p '{"spec":{"template":{"spec":{"schedulingGates":[{"name":"x"}]}}}}'"#,
        "scheduling gates is not in this lab",
    );
}

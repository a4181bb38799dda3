//! Custom request bodies, sent with `kubectl --raw` to subresources that do not store an object of
//! the body's kind.

use crate::kubeadm::Session;

#[test]
fn a_body_that_does_not_fit_its_type_is_refused_and_changes_nothing() {
    let mut session = Session::new();
    session.run_ok("kubectl create deployment web --image=nginx --replicas=2");
    let token = "create --raw /api/v1/namespaces/default/serviceaccounts/default/token";
    let scale = "replace --raw /apis/apps/v1/namespaces/default/deployments/web/scale";
    for (call, kind, field) in [
        (token, "TokenRequest", "spec"),
        (scale, "Scale", "spec"),
        ("create --raw /api/v1/namespaces/default/pods/a/binding", "Binding", "target"),
        ("replace --raw /api/v1/namespaces/default/finalize", "Namespace", "spec"),
        (
            "create --raw /apis/authorization.k8s.io/v1/subjectaccessreviews",
            "SubjectAccessReview",
            "spec",
        ),
    ] {
        for (body, json_type) in [("[1]".into(), "array"), (format!("{{\"{field}\":5}}"), "number")]
        {
            session.assert_prints(
                &format!("echo '{body}' | kubectl {call} -f -"),
                &format!("(BadRequest): {kind} in version \"v1\" cannot be handled as a {kind}: json: cannot unmarshal {json_type}"),
            );
        }
    }
    session.assert_prints(
        &format!(r#"echo '{{"spec":{{"expirationSeconds":9223372036854775807}}}}' | kubectl {token} -f -"#),
        "may not specify a duration larger than 2^32 seconds",
    );
    let replicas = "kubectl get deployment web -o jsonpath={.spec.replicas}";
    assert_eq!(session.run_ok(replicas), "2");
    // Go omits a zero value.
    session.run_ok(&format!(r#"echo '{{"spec":{{}}}}' | kubectl {scale} -f -"#));
    assert_eq!(session.run_ok(replicas), "0");
}

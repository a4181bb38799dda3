//! Deletions with custom options, sent with `kubectl delete --raw`, including Kubernetes 1.37's way
//! to remove a corrupt value without etcdctl. The responses are those of a real 1.34.3 with
//! `AllowUnsafeMalformedObjectDeletion`. The unsafe deletion of an intact or missing object follows
//! the source of 1.37 instead.

use crate::kubeadm::{ETCDCTL, Session};

const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";
const UNSAFE: &str = "ignoreStoreReadErrorWithClusterBreakingPotential";

fn delete_command(options: &str, rest: &str) -> String {
    let options = options.replace("UNSAFE", &format!("\"{UNSAFE}\":true"));
    format!("echo '{{{options}}}' | kubectl delete -f - --raw {CONFIG_MAPS}{rest}")
}

#[test]
fn unsafe_deletion_needs_a_corrupt_object_and_permission() {
    let mut session = Session::new();
    session.run_ok("kubectl create configmap good");
    session.run_ok("kubectl create role r --verb=delete --resource=configmaps");
    session.run_ok("kubectl create rolebinding r --role=r --user=dev");
    session.run_ok(&format!("{ETCDCTL} put /registry/configmaps/default/bad hello"));
    let gone = r#"{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Success","details":{"name":"bad","kind":"ConfigMap"},"code":200}"#;
    for (line, expected) in [
        (delete_command("", "/bad"), "corrupt object"),
        (
            delete_command("UNSAFE", "/good"),
            "not allowed because the object is decodable from storage",
        ),
        (delete_command("UNSAFE", "/none"), "configmaps \"none\" not found"),
        (delete_command("UNSAFE", ""), "is not allowed with DELETECOLLECTION"),
        (
            delete_command("UNSAFE", "/bad --as dev"),
            "configmaps \"bad\" is forbidden: not permitted to do \"unsafe-delete-ignore-read-errors\", reason: \n",
        ),
        (delete_command(r#"UNSAFE,"dryRun":["All"]"#, "/bad"), gone),
        ("kubectl get configmaps".into(), "StorageReadError"),
        (delete_command("UNSAFE", "/bad"), gone),
    ] {
        session.assert_prints(&line, expected);
    }
    assert_eq!(
        session.run_ok("kubectl get configmaps -o name"),
        "configmap/good\nconfigmap/kube-root-ca.crt\n"
    );
}

#[test]
fn options_are_validated_and_also_read_from_the_query() {
    let mut session = Session::new();
    let create = format!(
        r#"echo '{{"metadata":{{"name":"a"}}}}' | kubectl create --raw {CONFIG_MAPS} -f -"#
    );
    session.assert_prints(&create, r#""kind":"ConfigMap""#);
    session.assert_prints(
        &create,
        "Error from server (AlreadyExists): configmaps \"a\" already exists\n",
    );
    session.run_ok(&format!(
        r#"echo '{{"metadata":{{"name":"a"}},"data":{{"b":"c"}}}}' | kubectl replace --raw {CONFIG_MAPS}/a -f -"#
    ));
    let by_query = |query: &str| format!("kubectl delete --raw '{CONFIG_MAPS}/a?{query}'");
    for (line, expected) in [
        (
            delete_command(r#"UNSAFE,"gracePeriodSeconds":0,"propagationPolicy":"Orphan""#, "/a"),
            &*format!(
                "The DeleteOptions \"\" is invalid: \n\
                 * {UNSAFE}: Invalid value: true: cannot be set together with .propagationPolicy\n\
                 * {UNSAFE}: Invalid value: true: cannot be set together with .gracePeriodSeconds\n"
            ),
        ),
        (
            by_query("propagationPolicy=Later"),
            r#"propagationPolicy: Unsupported value: "Later": supported values: "Foreground", "Background", "Orphan", "nil""#,
        ),
        (
            delete_command(r#""propagationPolicy":"Orphan","orphanDependents":true"#, "/a"),
            r#"Invalid value: "Orphan": orphanDependents and deletionPropagation cannot be both set"#,
        ),
        (
            delete_command(r#""dryRun":["Some"]"#, "/a"),
            r#"dryRun: Unsupported value: ["Some"]: supported values: "All""#,
        ),
        (
            delete_command(r#""gracePeriodSeconds":"x""#, "/a"),
            "json: cannot unmarshal string into Go struct field DeleteOptions.gracePeriodSeconds of type int64",
        ),
        (by_query("gracePeriodSeconds=x"), r#"strconv.ParseInt: parsing "x": invalid syntax"#),
        (by_query("dryRun=All"), r#""status":"Success","details":{"name":"a","kind":"configmaps""#),
        (
            format!("kubectl delete --raw {CONFIG_MAPS}/a -o name"),
            "--raw and --output are mutually exclusive",
        ),
        (
            format!("kubectl delete --raw {CONFIG_MAPS}/a -f none"),
            "open none: no such file or directory",
        ),
        ("kubectl delete --raw a".into(), "--raw must be a valid URL path"),
    ] {
        session.assert_prints(&line, expected);
    }
    assert_eq!(session.run_ok("kubectl get configmap a -o jsonpath={.data.b}"), "c");
    session.assert_prints(&by_query("orphanDependents=true"), r#""finalizers":["orphan"]"#);

    session.run_ok("kubectl run p --image=nginx");
    let evict = |options: &str| {
        let path = "/api/v1/namespaces/default/pods/p/eviction";
        format!(r#"echo '{{"deleteOptions":{{{options}}}}}' | kubectl create --raw {path} -f -"#)
    };
    session.assert_prints(&evict(&format!("\"{UNSAFE}\":true")), "can not be set for pod eviction");
    session.assert_prints(&evict(""), r#""metadata":{},"status":"Success","code":201}"#);
}

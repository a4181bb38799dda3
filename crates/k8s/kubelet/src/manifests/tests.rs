//! Manifests that are refused, and why.

use super::*;

const POD: &str = "
apiVersion: v1
kind: Pod
metadata: { name: web }
spec:
  containers:
  - name: web
    image: nginx
    volumeMounts:
    - { name: certs, mountPath: /certs }
    - { name: data, mountPath: /data }
  volumes:
  - { name: certs, hostPath: { path: /etc/certs } }
  - { name: data }
";

fn rejection_reason(manifest: &str) -> String {
    load_static_pod(manifest.as_bytes(), "/m/web.yaml", "node01").expect_err("it is no good pod")
}

#[test]
fn a_comment_leaves_a_pod_as_it_is() {
    let read =
        |text: &str| load_static_pod(text.as_bytes(), "/m/web.yaml", "node01").expect("a good pod");
    let pod = read(POD);
    assert_eq!(pod["metadata"]["name"], "web-node01");
    assert_eq!(pod["spec"]["volumes"][1]["emptyDir"], json!({}));
    assert_eq!(read(&format!("# A comment.{POD}nonsense: 1\n")), pod);
    assert_ne!(read(&POD.replace("nginx", "nginx:1")), pod);
}

#[test]
fn manifest_errors_match_the_real_kubelet() {
    let no_mounts = "invalid pod: [spec.containers[0].volumeMounts[0].name: Not found: \"certs\" \
                     spec.containers[0].volumeMounts[1].name: Not found: \"data\"]";
    let twice = "invalid pod: [spec.containers[0].volumeMounts[1].mountPath: Invalid value: \"/certs\": must be unique]";
    let no_parse = "/m/web.yaml: couldn't parse as pod(Object 'Kind' is missing in 'null'), please check config file";
    for (from, to, text) in [
        ("  volumes:", "  volumez:", no_mounts),
        (
            "name: data, m",
            "name: date, m",
            "invalid pod: [spec.containers[0].volumeMounts[1].name: Not found: \"date\"]",
        ),
        ("mountPath: /data", "mountPath: /certs", twice),
        ("    image: nginx\n", "", "invalid pod: [spec.containers[0].image: Required value]"),
        ("  containers:", "  container:", "invalid pod: [spec.containers: Required value]"),
        ("{ name: web }", "{ nam: web }", "invalid pod: name is needed for the pod"),
        (
            "{ name: data }",
            "{ name: data, configMap: { name: a } }",
            "static pods may not reference configmaps",
        ),
        (POD, "", no_parse),
    ] {
        assert!(POD.contains(from), "{from}");
        assert_eq!(rejection_reason(&POD.replace(from, to)), text);
    }
}

#[test]
fn no_damaged_manifest_panics() {
    let etcd = include_str!("../../../kubeadm/tests/recorded/etcd.yaml");
    for valid in [POD, etcd] {
        for bytes in test_support::mutations(valid.as_bytes(), 700) {
            if let Ok(pod) = load_static_pod(&bytes, "/m/web.yaml", "node01") {
                pod_fields::unsupported_features(&pod);
            }
        }
    }
}

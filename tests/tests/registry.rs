//! Browser tests of the views of Kubernetes' data in etcd: the write log, the treemap, the callers
//! view and the value inspector.

use etcd_lab_tests::browser::{Key, Lab};
use serde_json::json;

fn row(key: &str) -> String {
    format!("[data-testid=ledger] [data-key^='/registry/{key}']")
}

/// The component that made the newest write to a key with this prefix.
fn writer(lab: &Lab, key: &str) -> String {
    let script =
        format!("return [...document.querySelectorAll(\"{}\")].at(-1)?.dataset.by", row(key));
    lab.eval(&script).as_str().unwrap_or_default().to_owned()
}

fn pressed(lab: &Lab, testid: &str) -> bool {
    lab.attribute(&format!("[data-testid={testid}]"), "aria-pressed").as_deref() == Some("true")
}

#[test]
fn a_full_write_log_follows_new_rows_on_a_slow_cpu_until_scrolled_up() {
    let Some(lab) = Lab::start() else { return };
    lab.resize(1366, 768);
    lab.open("?scene=kubeadm");
    let rows = |script: &str| {
        lab.eval(&format!("const rows = document.querySelector('.ledger-rows'); {script}"))
    };
    let deploy = |name: &str| {
        lab.exec_api(&format!("kubectl create deployment {name} --image=nginx --replicas=2"));
        let pods = format!("pods/default/{name}-");
        lab.until("a pod runs", || writer(&lab, &pods).starts_with("kubelet"));
    };
    lab.until("as many writes as are kept", || {
        lab.count(&row("")) == frame::kubernetes::WRITES_MAX
    });
    // With a throttled CPU, the browser lays out new rows before the page has scrolled to them.
    lab.cdp("Emulation.setCPUThrottlingRate", json!({"rate": 4}));
    deploy("first");
    lab.cdp("Emulation.setCPUThrottlingRate", json!({"rate": 1}));
    let is_at_end = "return rows.scrollHeight - rows.clientHeight - rows.scrollTop < 2";
    lab.until("the newest write in sight", || rows(is_at_end) == true);

    lab.until("it has noticed the reader", || {
        rows("rows.scrollTop = 4000; return 'scrolledBack' in rows.dataset") == true
    });
    let read = "const box = rows.getBoundingClientRect();
                return document.elementFromPoint(box.x + 30, box.bottom - 30).closest('tr').textContent";
    let before = rows(read);
    deploy("second");
    assert_eq!(rows(read), before);
    lab.assert_clean();
}

#[test]
fn a_deployment_appears_as_writes_by_several_components() {
    let Some(lab) = Lab::start() else { return };
    lab.resize(1366, 768);
    lab.open("?scene=kubeadm");
    lab.until("the writes", || pressed(&lab, "registry-ledger"));
    let (code, output) = lab.exec_api("kubectl create deployment web --image=nginx --replicas=2");
    assert_eq!((code, output.as_str()), (0, "deployment.apps/web created\n"));
    lab.until("a pod runs", || writer(&lab, "pods/default/web-").starts_with("kubelet node0"));
    assert_eq!(
        lab.attribute(&row("deployments/default/web"), "data-by").as_deref(),
        Some("kubectl")
    );
    lab.until("its replica set", || {
        writer(&lab, "replicasets/default/web-") == "replicaset-controller"
    });
    assert_eq!(lab.count(&row("leases/")), 0);
    lab.click("[data-testid=registry-leases]");
    lab.until("leases", || lab.count(&row("leases/")) > 0);
    // Writes that bypass the API server have a separate column.
    let etcdctl = "etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt \
                   --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key";
    lab.exec_api(&format!("{etcdctl} put /registry/configmaps/default/odd hello"));
    lab.until("the strange write", || {
        writer(&lab, "configmaps/default/odd") == "past the API server"
    });
    lab.exec_api(&format!("{etcdctl} del /registry/configmaps/default/odd"));

    lab.click("[data-testid=registry-map]");
    lab.until("an area for pods", || lab.count(".room [data-name=pods]") == 1);
    // Pods are few but large, so their area grows when it shows bytes.
    let room = || {
        let script = "const box = document.querySelector('.room [data-name=pods]').getBBox();
                      return box.width * box.height";
        lab.eval(script).as_f64().unwrap_or_default()
    };
    let by_keys = room();
    lab.click("[data-testid=registry-bytes]");
    lab.until("more room by bytes", || room() > 2.0 * by_keys);
    lab.click("[data-testid=registry-callers]");
    lab.until("the callers", || lab.count("[data-testid=caller]") >= 7);
    lab.click("[data-testid=caller][data-name=kube-scheduler]");
    lab.until("why not", || {
        lab.text("[data-testid=caller-why]").starts_with("kube-scheduler has no line to etcd.")
    });
    lab.click("[data-testid=registry-cluster]");
    lab.until("the picture", || lab.count("[data-testid=member]") == 1);
    lab.assert_clean();
}

#[test]
fn an_unencrypted_value_can_be_read_and_edited() {
    let Some(lab) = Lab::start() else { return };
    lab.resize(390, 844);
    lab.open("?scene=kubeadm");
    lab.exec_api("kubectl create secret generic db --from-literal=password=s3cr3t");
    let secret = row("secrets/default/db");
    lab.until("its write", || lab.count(&secret) == 1);
    lab.click(&format!("{secret} button"));
    lab.until("its bytes", || lab.text("[data-testid=letter-raw]").contains("s3cr3t"));
    let way = lab.text("[data-testid=way]");
    assert!(way.contains("kubectl, as kubernetes-admin, asks the API server: POST "), "{way}");
    assert!(lab.text("[data-testid=letter-yaml]").contains("password: czNjcjN0"));
    assert_eq!(lab.eval("return document.documentElement.scrollWidth"), json!(390));

    lab.click("[data-testid=letter-edit]");
    lab.eval(
        "const field = document.querySelector('[data-testid=letter-text]');
         field.value = field.value.replace('czNjcjN0', 'bmV3');",
    );
    lab.click("[data-testid=letter-put]");
    lab.until("the new value", || lab.text("[data-testid=letter-yaml]").contains("password: bmV3"));
    assert!(lab.text("[data-testid=way]").contains("POST"), "it is still the way of that write");
    let (_, output) =
        lab.exec_api("kubectl get secret db -o jsonpath={.data.password} | base64 -d");
    assert_eq!(output, "new");
    lab.type_keys(Key::Escape);
    lab.assert_clean();
}

#[test]
fn an_encrypted_value_is_unreadable_in_etcd() {
    let Some(lab) = Lab::start() else { return };
    lab.open("?scene=api-server");
    lab.exec_api(
        "cat > encryption.yaml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc: { keys: [{ name: key1, secret: ZXRjZC1sYWIgbmVlZHMgMzIgYnl0ZXMgaGVyZSAuLi4= }] }
END
pkill kube-apiserver
kube-apiserver --etcd-servers=http://127.0.0.1:2379 --encryption-provider-config=encryption.yaml > /dev/null 2>&1 &
until kubectl get --raw /readyz > /dev/null 2>&1; do sleep 0.2; done",
    );
    let (code, output) =
        lab.exec_api("kubectl create secret generic db --from-literal=password=s3cr3t");
    assert_eq!((code, output.as_str()), (0, "secret/db created\n"));
    let secret = row("secrets/default/db");
    lab.until("its write", || lab.count(&secret) == 1);
    lab.click(&format!("{secret} button"));
    let value = || lab.text("[data-testid=letter-raw]");
    lab.until("its bytes", || value().starts_with("k8s:enc:aescbc:v1:key1:"));
    assert!(!value().contains("s3cr3t"));
    assert!(lab.text("[data-testid=letter]").contains("encrypted"));
    lab.assert_clean();
}

//! Browser tests of the views of Kubernetes' data in etcd: the write log, the treemap, the API
//! clients and the value inspector.

use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use serde_json::json;

fn row_selector(key: &str) -> String {
    format!("[data-testid=ledger] [data-key^='/registry/{key}']")
}

/// The component that made the newest write to a key with this prefix.
fn last_writer(lab: &LabPage, key: &str) -> String {
    let script = format!(
        "return [...document.querySelectorAll(\"{}\")].at(-1)?.dataset.by",
        row_selector(key)
    );
    lab.eval(&script).as_str().unwrap_or_default().to_owned()
}

fn open_write_log(lab: &LabPage, scene: &str) {
    lab.open(&format!("?scene={scene}"));
    lab.id("registry-ledger").click();
}

#[test]
fn a_full_write_log_follows_the_newest_command_on_a_slow_cpu_until_scrolled_up() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    open_write_log(&lab, "kubeadm");
    let rows = |script: &str| {
        lab.eval(&format!("const rows = document.querySelector('[data-testid=ledger]'); {script}"))
    };
    let deploy = |name: &str| {
        lab.exec_api(&format!("kubectl create deployment {name} --image=nginx --replicas=2"));
        let pods = format!("pods/default/{name}-");
        lab.wait_until("a pod runs", || last_writer(&lab, &pods).starts_with("kubelet"));
    };
    lab.wait_until("as many writes as are kept", || {
        lab.find(row_selector("")).count() == world_view::kubernetes::WRITES_MAX
    });
    // With a throttled CPU, the browser lays out new rows before the page has scrolled to them.
    lab.call_cdp("Emulation.setCPUThrottlingRate", json!({"rate": 4}));
    deploy("first");
    lab.call_cdp("Emulation.setCPUThrottlingRate", json!({"rate": 1}));
    let is_at_top = "return Math.abs(rows.querySelector('[data-command*=first]').offsetTop - rows.scrollTop) < 2";
    lab.wait_until("the command's first row in sight", || rows(is_at_top) == true);

    lab.wait_until("it has noticed the reader", || {
        rows("rows.scrollTop = 2000; return !rows.classList.contains('following')") == true
    });
    let read = "const box = rows.getBoundingClientRect();
                return document.elementFromPoint(box.x + 30, box.bottom - 30).closest('li').textContent";
    let before = rows(read);
    deploy("second");
    assert_eq!(rows(read), before);
    lab.assert_clean();
}

#[test]
fn a_deployment_appears_as_writes_by_several_components() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    open_write_log(&lab, "kubeadm");
    let (code, output) = lab.exec_api("kubectl create deployment web --image=nginx --replicas=2");
    assert_eq!((code, output.as_str()), (0, "deployment.apps/web created\n"));
    lab.wait_until("a pod runs", || {
        last_writer(&lab, "pods/default/web-").starts_with("kubelet node0")
    });
    assert_eq!(
        lab.find(row_selector("deployments/default/web")).attribute("data-by").as_deref(),
        Some("kubectl")
    );
    lab.wait_until("its replica set", || {
        last_writer(&lab, "replicasets/default/web-") == "replicaset-controller"
    });
    let group = "[data-testid=write-group][data-command^='kubectl create deployment web']";
    // One query, because the second pod's writes may still be arriving.
    let others = format!("{group} [data-key]:not([data-key*='/default/web'])");
    assert_eq!(lab.find(&others).count(), 0, "the group has no background writes");
    assert_eq!(lab.find("[data-key*='/default/web']:not([data-command*=web] *)").count(), 0);
    let heading = lab.find(format!("{group} .chips")).text();
    for name in ["kubectl \u{d7}1", "deployment-controller", "scheduler", "kubelet on node0"] {
        assert!(heading.contains(name), "{heading}");
    }
    let event = format!("{group} [data-key^='/registry/events/']");
    assert_eq!(lab.find(&event).text(), "", "events are folded");
    lab.eval(&format!("document.querySelector(\"{group} [data-testid=write-events]\").click()"));
    lab.wait_until("the events", || !lab.find(&event).text().is_empty());
    assert_eq!(lab.find(row_selector("leases/")).count(), 0);
    lab.id("registry-leases").click();
    lab.wait_until("leases", || lab.find(row_selector("leases/")).count() > 0);
    // Writes that bypass the API server have a writer of their own.
    let etcdctl = "etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt \
                   --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key";
    lab.exec_api(&format!("{etcdctl} put /registry/configmaps/default/odd hello"));
    lab.wait_until("the strange write", || {
        last_writer(&lab, "configmaps/default/odd") == "past the API server"
    });
    lab.exec_api(&format!("{etcdctl} del /registry/configmaps/default/odd"));

    lab.id("registry-map").click();
    lab.id("registry-treemap").click();
    lab.wait_until("an area for pods", || {
        lab.find("[data-testid=treemap] [data-name=pods]").count() == 1
    });
    // Pods are few but large, so their area grows when it shows bytes.
    let pods_area = || {
        let script = "const box = document.querySelector('[data-testid=treemap] [data-name=pods]').getBBox();
                      return box.width * box.height";
        lab.eval(script).as_f64().unwrap_or_default()
    };
    let by_keys = pods_area();
    lab.id("registry-bytes").click();
    lab.wait_until("more room by bytes", || pods_area() > 2.0 * by_keys);
    // A tile opens its directory in the tree, where the keyboard continues.
    lab.find("[data-testid=treemap] [data-name=minions]").click();
    let selected =
        || lab.find("[data-testid=registry-tree] [aria-selected=true]").attribute("data-key");
    lab.wait_until("a tile for each node", || {
        lab.find("[data-name='minions/node01']").count() == 1
    });
    lab.id("registry-paths").click();
    assert_eq!(selected().as_deref(), Some("/registry/minions/"));
    // It cannot take the focus until it has been drawn.
    let focus = "const tree = document.querySelector('[data-testid=registry-tree]');
                 tree.focus(); return document.activeElement === tree";
    lab.wait_until("the focus", || lab.eval(focus) == true);
    lab.type_keys(TypingData::from(Key::Right) + Key::Down + Key::Enter);
    lab.wait_until("its path", || lab.id("registry-key").text() == "/registry/minions/node01");
    lab.id("registry-treemap").click();
    lab.wait_until("its tile", || {
        lab.find("[data-name='minions/node01'][aria-current]").count() == 1
    });
    lab.wait_until("its value", || lab.id("letter-yaml").text().contains("kind: Node"));
    lab.find("[data-testid=treemap-path] [data-key='/registry/']").click();
    lab.wait_until("all resources", || {
        lab.find("[data-testid=treemap] [data-name=pods]").count() == 1
    });

    lab.id("registry-callers").click();
    lab.wait_until("the callers", || lab.id("caller").count() >= 7);
    assert_eq!(lab.find("[data-testid=caller][data-name=unknown]").count(), 0);
    lab.find("[data-testid=caller][data-name=kube-scheduler]").click();
    lab.wait_until("why not", || {
        lab.id("caller-why").text().starts_with("kube-scheduler does not connect to etcd.")
    });
    lab.id("registry-cluster").click();
    lab.wait_until("the picture", || lab.id("member").count() == 1);
    lab.assert_clean();
}

#[test]
fn an_unencrypted_value_can_be_read_and_edited() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    open_write_log(&lab, "kubeadm");
    lab.exec_api("kubectl create secret generic db --from-literal=password=s3cr3t");
    let secret = row_selector("secrets/default/db");
    lab.wait_until("its write", || lab.find(&secret).count() == 1);
    lab.find(format!("{secret} button")).click();
    lab.wait_until("the inspector", || lab.id("letter-raw").count() == 1);
    lab.wait_until("its bytes", || lab.find("[data-testid=letter-raw] .secret").text() == "s3cr3t");
    lab.id("letter-tab-history").click();
    let way = lab.id("way").text();
    assert!(way.contains("kubectl calls the API server as kubernetes-admin: POST "), "{way}");
    lab.id("letter-tab-yaml").click();
    assert!(lab.id("letter-yaml").text().contains("password: czNjcjN0"));
    assert_eq!(lab.eval("return document.documentElement.scrollWidth"), json!(390));

    lab.id("letter-edit").click();
    let put = |from: &str, to: &str| {
        lab.eval(&format!(
            "const field = document.querySelector('[data-testid=letter-text]');
             field.value = field.value.replace('{from}', '{to}');"
        ));
        lab.id("letter-put").click();
    };
    put("type: Opaque", "tpe: Opaque");
    lab.wait_until("the error", || lab.id("letter-error").count() == 1);
    assert!(lab.id("letter-error").text().contains(r#"unknown field "tpe""#));
    lab.exec_api("export ETCDCTL_CACERT=/etc/kubernetes/pki/etcd/ca.crt; ssh node01");
    put("czNjcjN0", "bmV3");
    put("tpe:", "type:");
    lab.wait_until("the new value", || lab.id("letter-yaml").text().contains("password: bmV3"));
    lab.id("letter-tab-history").click();
    assert!(lab.id("way").text().contains("POST"), "it is still the path of that write");
    lab.exec_api("exit");
    let (_, output) =
        lab.exec_api("kubectl get secret db -o jsonpath={.data.password} | base64 -d");
    assert_eq!(output, "new");
    lab.type_keys(Key::Escape);
    lab.assert_clean();
}

#[test]
fn an_encrypted_value_is_unreadable_in_etcd() {
    let lab = LabPage::start();
    open_write_log(&lab, "api-server");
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
    let secret = row_selector("secrets/default/db");
    lab.wait_until("its write", || lab.find(&secret).count() == 1);
    lab.find(format!("{secret} button")).click();
    lab.wait_until("the inspector", || lab.id("letter-raw").count() == 1);
    let value = || lab.id("letter-raw").text();
    lab.wait_until("its bytes", || value().starts_with("k8s:enc:aescbc:v1:key1:"));
    assert!(!value().contains("s3cr3t"));
    assert!(lab.id("letter").text().contains("Encrypted with aescbc"));
    lab.assert_clean();
}

#[test]
fn the_paths_and_the_squares_follow_a_command_step_by_step() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?scene=kubeadm");
    lab.id("registry-map").click();
    let square = |key: &str| format!("[data-testid=registry-square][data-key^='/registry/{key}']");
    let wait_for_text = |testid: &str, text: &str| {
        let css = format!("[data-testid={testid}]");
        lab.wait_until(text, || lab.find(&css).count() > 0 && lab.find(&css).text().contains(text));
    };
    lab.find("[role=treeitem][data-key='/registry/minions/']").click();
    lab.id("registry-run").click();
    wait_for_text("console-log", "/registry/minions/node02");
    lab.id("registry-squares").click();
    lab.wait_until("a lit lease", || lab.find(format!("{}.lit", square("leases/"))).count() > 0);
    lab.exec_api("kubectl create deployment web --image=nginx --replicas=3");
    wait_for_text("follow", "reported 3 Pods as ready");
    for _ in 0..3 {
        lab.id("follow-next").click();
    }
    wait_for_text("squares-title", "The ReplicaSet controller created 3 Pods");
    assert_eq!(lab.find(format!("{}.lit", square("pods/"))).count(), 3);
    assert_eq!(lab.find("[data-testid=registry-object][data-key^='/registry/pods/']").count(), 3);
    wait_for_text("squares-path", "Ready Pods: 0.");
    wait_for_text("registry-key", "/registry/pods/default/web-");
    lab.id("follow-next").click();
    lab.find("[data-testid=follow-yaml] mark").wait();
    wait_for_text("follow-yaml", "nodeName: node0");
    for (width, height) in [(390, 844), (1920, 1080), (1366, 768)] {
        lab.resize(width, height);
        assert_eq!(crate::gallery::find_overflows(&lab), Vec::<String>::new(), "{width}");
    }
    lab.id("follow-close").click();
    lab.find(square("deployments/default/web")).click();
    wait_for_text("letter-yaml", "readyReplicas: 3");
    assert!(!lab.id("letter-yaml").text().contains("fieldsV1"), "it is folded");
    lab.id("registry-paths").click();
    assert_eq!(lab.find("[role=treeitem][aria-selected=true] .chip").text(), "new");
    lab.exec_api("kubectl delete deployment web");
    lab.wait_until("no pods", || lab.find(square("pods/default/")).count() == 0);
    lab.assert_clean();
}

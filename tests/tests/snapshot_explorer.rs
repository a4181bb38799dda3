//! Browser test of the snapshot explorer, on a small database with a Secret.

use std::io::Write;

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::locator::testid;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::json;

const SECRET_KEY: &str = "/registry/secrets/shop/db";
const PASSWORD: &str = "hunter2";
const PASSWORD_BASE64: &str = "aHVudGVyMg==";

/// A database with two revisions of a Secret, which `kubectl apply` has annotated.
fn sample_database() -> Vec<u8> {
    let applied = json!({"stringData": {"password": PASSWORD}}).to_string();
    let annotations = json!({"kubectl.kubernetes.io/last-applied-configuration": applied});
    let secret = json!({
        "apiVersion": "v1", "kind": "Secret", "data": {"password": PASSWORD_BASE64},
        "metadata": {"name": "db", "namespace": "shop", "uid": "u1", "annotations": annotations},
    });
    let entry = |(version, key, value): (i64, &str, String)| {
        let key = key.to_string().into();
        let value = value.into();
        let pair = proto::mvccpb::KeyValue { key, value, version, ..Default::default() };
        prost::Message::encode_to_vec(&pair)
    };
    let puts = [
        (1, SECRET_KEY, secret.to_string()),
        (2, SECRET_KEY, secret.to_string()),
        (1, "<b>plain</b>", "hello".into()),
    ];
    let revisions = (2_u64..).map(|main| [&main.to_be_bytes()[..], b"_", &[0; 8]].concat());
    bolt::write([("key", revisions.zip(puts.map(entry)))], 0).expect("a valid file")
}

fn open_snapshot(lab: &LabPage, file: &[u8], state: &str) {
    if lab.id("snapshot").attribute("data-state").as_deref() == Some("closed") {
        lab.id("snapshot-button").click();
    }
    etcd_lab_tests::user::choose_binary_file(lab, &testid("snapshot-choose"), "backup.db", file);
    lab.wait_until(state, || {
        lab.find(format!("{}[data-state={state}]", testid("snapshot"))).count() == 1
    });
}

#[test]
fn a_snapshot_opens_with_its_secrets_masked_and_leaves_the_session_alone() {
    let lab = LabPage::start();
    lab.open("");
    assert!(!lab.requested_files().iter().any(|path| path.contains("inspect")));
    let link = lab.eval("return etcdlab.link()");
    open_snapshot(&lab, b"\x1f\x8b\x08\0", "failed");
    let error = lab.id("snapshot-error").text();
    assert!(error.contains("gzip"), "{error}");

    open_snapshot(&lab, &sample_database(), "open");
    assert!(lab.id("snapshot-headline").text().contains("2 keys"));
    assert!(lab.id("snapshot-compact").text().contains("etcdctl compact 4"));
    assert!(lab.id("snapshot-list-largest").text().contains("<b>plain</b>"));
    lab.eval("document.querySelector('[data-testid=snapshot-list-rewritten] button').click()");
    let page = || lab.eval("return document.body.innerHTML").to_string();
    let exposes = || [PASSWORD, PASSWORD_BASE64].map(|secret| page().contains(secret));
    lab.wait_until("the Secret", || page().contains("kind: Secret"));
    assert_eq!(exposes(), [false; 2]);
    lab.id("letter-tab-history").click();
    lab.wait_until("its revisions", || {
        lab.find(format!("{} li", testid("snapshot-revisions"))).count() == 2
    });
    assert_eq!(exposes(), [false; 2]);
    // The YAML has the password in base64, and the bytes have it as it is.
    for (tab, revealed) in [("letter-tab-yaml", 1), ("letter-tab-bytes", 0)] {
        lab.id(tab).click();
        assert_eq!(exposes(), [false; 2], "{tab}");
        lab.id("snapshot-reveal").click();
        lab.wait_until("the revealed Secret", || exposes()[revealed]);
        lab.id("snapshot-reveal").click();
        lab.wait_until("the masked Secret", || exposes() == [false; 2]);
    }

    let file = sample_database();
    open_snapshot(&lab, &file[..file.len() - 100], "open");
    lab.wait_until("the problem", || page().contains("The file is truncated"));
    assert_eq!(lab.eval("return etcdlab.link()"), link);
    assert!(!format!("{:?}", lab.all_stored()).contains("shop"));
    lab.assert_clean();
}

#[test]
fn a_compressed_snapshot_opens_and_the_filter_points_to_deleted_keys() {
    let lab = LabPage::start();
    lab.open("");
    // The suffix `t` marks a tombstone.
    let changes = [(2_u64, "kept", ""), (3, "gone", ""), (4, "gone", "t")];
    let entries = changes.map(|(main, key, suffix)| {
        let key = key.to_string().into();
        let pair = proto::mvccpb::KeyValue { key, version: 1, ..Default::default() };
        let revision = [&main.to_be_bytes()[..], b"_", &[0; 8], suffix.as_bytes()].concat();
        (revision, prost::Message::encode_to_vec(&pair))
    });
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(&bolt::write([("key", entries)], 0).unwrap()).unwrap();
    open_snapshot(&lab, &encoder.finish().unwrap(), "open");
    assert!(lab.id("snapshot-facts").text().contains("1 live, 1 deleted"));
    assert_eq!(lab.find(format!("{}[hidden]", testid("snapshot-start"))).count(), 1);

    lab.id("snapshot-tab-keys").click();
    let keys = format!("{}[aria-busy=false]", testid("snapshot-keys"));
    lab.wait_until("the keys", || lab.find(&keys).count() == 1);
    lab.find(format!("{keys} {}", testid("registry-filter"))).fill("gone");
    lab.wait_until("the hint", || lab.find(&keys).text().contains("Choose With history"));
    lab.id("snapshot-scope-history").click();
    lab.find(format!("{keys} [data-testid=treemap] [data-name=gone]")).wait();
    lab.assert_clean();
}

#[test]
fn a_downloaded_snapshot_starts_as_a_cluster_without_its_password() {
    let lab = LabPage::start();
    lab.open("?profile=3.7");
    lab.eval(
        "window.confirm = () => true;
         HTMLAnchorElement.prototype.click = () => {};
         URL.createObjectURL = (blob) => { window.saved = blob; return 'blob:saved'; }",
    );
    let line = "etcdctl put a saved; etcdctl user add root:pw; etcdctl auth enable; \
                etcdctl --user root:pw snapshot save a.db; lab download a.db";
    assert_eq!(lab.exec_api(line).0, 0);
    let bytes = lab
        .await_promise("window.saved.arrayBuffer().then((it) => [...new Uint8Array(it)])", vec![]);
    open_snapshot(&lab, &serde_json::from_value::<Vec<u8>>(bytes).unwrap(), "open");
    lab.id("snapshot-start").click();
    let keys_tab = format!("{}[aria-pressed=true]", testid("side-keys"));
    lab.wait_until("the restored cluster's keys", || lab.find(&keys_tab).count() == 1);
    assert_eq!(lab.exec_api("etcdctl get a --print-value-only"), (0, "saved\n".into()));
    lab.assert_clean();
}

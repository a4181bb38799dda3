//! `etcd-lab inspect`, on a snapshot that the lab has saved.

use serde_json::Value;

use crate::support::{TempDir, etcd_lab, run};

#[test]
fn a_snapshot_is_summarised_without_values_and_damage_sets_the_exit_status() {
    let dir = TempDir::new("inspect");
    let lab = |args: &[&str]| run(etcd_lab(args).current_dir(&dir.0));
    let script = "etcdctl put $'a\\e[2J' hunter2; etcdctl put $'a\\e[2J' hunter3; \
                  etcdctl snapshot save s.db; etcdutl snapshot status s.db -w json";
    let (_, output, _) = lab(&["sh", "--copy-out", "s.db", "-c", script]);
    let mut expected: Value = serde_json::from_str(output.lines().last().unwrap()).unwrap();
    let (status, json, _) = lab(&["inspect", "s.db", "--json"]);
    let summary: Value = serde_json::from_str(&json).unwrap();
    let version = expected.as_object_mut().unwrap().remove("version").unwrap();
    assert_eq!((status, &summary["status"], &summary["storage_version"]), (0, &expected, &version));
    let (_, text, _) = lab(&["inspect", "s.db"]);
    assert!(text.contains("2 writes  a\\x1b[2J\n") && text.contains("etcdctl compact 3"), "{text}");
    assert!(!(text + &json).contains("hunter"));

    let file = dir.read("s.db");
    dir.write("cut.db", &file[..file.len() - 1000]);
    let (status, text, _) = lab(&["inspect", "cut.db"]);
    assert!(status == 1 && text.contains("The file is truncated"), "{text}");
    dir.write("notes.txt", "hello\n");
    for (path, cause) in [("notes.txt", "is a text file"), (".", "is a directory")] {
        let (status, _, errors) = lab(&["inspect", path]);
        assert!(status == 2 && errors.contains(cause), "{errors}");
    }
}

#[test]
fn keys_and_values_are_read_from_archives_and_standard_input() {
    let dir = TempDir::new("inspect-keys");
    let lab = |args: &[&str]| run(etcd_lab(args).current_dir(&dir.0));
    let script = r#"etcdctl put $'a\tb\n' old; etcdctl put $'a\tb\n' hello
        etcdctl put gone '{"apiVersion":"x.io/v1","kind":"Oven"}'; etcdctl del gone
        etcdctl snapshot save s.db; tar czf s.tgz s.db"#;
    assert_eq!(lab(&["sh", "--copy-out", "s.tgz", "-c", script]).0, 0);
    let keys = "a\\x09b\\x0a\tlive\t3\t5\t-\ngone\tdeleted\t5\t-\t-\n";
    assert_eq!(lab(&["inspect", "s.tgz", "--keys"]), (0, keys.into(), String::new()));
    assert!(lab(&["inspect", "s.tgz", "--keys", "--reveal"]).1.contains("5\t2cf24dba5fb0a30e\n"));
    let archive = std::fs::File::open(dir.0.join("s.tgz")).unwrap();
    assert_eq!(run(etcd_lab(&["inspect", "-", "--keys"]).stdin(archive)).1, keys);
    assert!(lab(&["inspect", "s.tgz"]).1.contains("Compacted revision  never"));

    let value = |args: &[&str]| lab(&[&["inspect", "s.tgz", "--value"], args].concat());
    assert_eq!(value(&["a\\x09b\\x0a"]), (0, "hello".into(), String::new()));
    assert_eq!(value(&["a\tb\n", "--revision", "2"]).1, "old");
    let (status, yaml, note) = value(&["gone", "--yaml"]);
    assert_eq!((status, &*yaml), (0, "apiVersion: x.io/v1\nkind: Oven\n"));
    assert!(note.contains("deleted at revision 5"), "{note}");
    for ((status, output, errors), cause) in [
        (value(&["other"]), "has no key 'other'"),
        (value(&["a\tb\n", "--yaml"]), "not a Kubernetes object"),
        (lab(&["inspect", "-"]), "standard input: The file is empty"),
    ] {
        assert!(status == 2 && output.is_empty() && errors.contains(cause), "{errors}");
    }
}

#[test]
fn a_secret_needs_reveal_and_incomplete_yaml_sets_the_exit_status() {
    let dir = TempDir::new("inspect-secrets");
    let lab = |args: &[&str]| run(etcd_lab(args).current_dir(&dir.0));
    let script = r#"long=$(printf %0128d 0); etcdctl put long $long
        etcdctl put /own/db '{"apiVersion":"v1","kind":"Secret","stringData":{"a":"tulip'$long'"}}'
        etcdctl put /own/secrets/damaged tulip
        printf 'k8s\000\n\017\n\002v1\022\tConfigMap\022\002x\001' | etcdctl put newer
        etcdctl snapshot save s.db"#;
    assert_eq!(lab(&["sh", "--copy-out", "s.db", "-c", script]).0, 0);
    let keys = lab(&["inspect", "s.db", "--keys"]).1;
    let hashed = Vec::from_iter(keys.lines().filter(|line| !line.ends_with("\t-")));
    assert!(hashed.len() == 1 && hashed[0].starts_with("long\t"), "{keys}");

    let value = |args: &[&str]| lab(&[&["inspect", "s.db", "--value"], args].concat());
    for (args, expected) in [
        (&["/own/db"][..], 2),
        (&["/own/db", "--yaml"], 0),
        (&["/own/secrets/damaged"], 2),
        (&["/own/secrets/damaged", "--yaml"], 2),
    ] {
        let (status, output, errors) = value(args);
        assert!(status == expected && errors.contains("--reveal"), "{args:?}: {errors}");
        assert!(!(output + &errors).contains("tulip"), "{args:?}");
    }
    assert!(value(&["/own/db", "--yaml", "--reveal"]).1.contains("tulip"));
    assert_eq!(value(&["/own/secrets/damaged", "--reveal"]), (0, "tulip".into(), String::new()));

    let (status, yaml, errors) = value(&["newer", "--yaml"]);
    assert!(status == 1 && yaml.contains("#15: eAE=") && errors.contains("#15"), "{yaml}{errors}");
}

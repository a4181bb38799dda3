//! Certificates created on the lab's machines are valid: real openssl accepts them, and the lab
//! accepts those from real tools.

use std::process::{Command, Stdio};

use lab::{InProcess, Lab, LabEvent, SessionOptions};

const CREATE_CERTIFICATES: &str = r#"
echo '{"CN": "ca", "key": {"algo": "rsa", "size": 2048}, "names": [{"O": "x"}, {"O": "y"}]}' > ca.json
cfssl gencert -initca ca.json | cfssljson -bare ca
echo '{"CN": "m1", "hosts": ["m1", "127.0.0.1"]}' > m1.json
cfssl gencert -ca ca.pem -ca-key ca-key.pem m1.json | cfssljson -bare m1
printf 'subjectAltName=DNS:m2,IP:10.0.0.2\nextendedKeyUsage=clientAuth,serverAuth\n' > m2.ext
openssl genrsa -out m2-key.pem 2048
openssl req -new -key m2-key.pem -subj '/C=US/O=a, b/CN=m2' -out m2.csr
openssl x509 -req -in m2.csr -CA ca.pem -CAkey ca-key.pem -CAcreateserial -extfile m2.ext -sha384 -out m2.pem
openssl ecparam -name prime256v1 -genkey -noout -out m3-key.pem
openssl req -x509 -new -key m3-key.pem -subj /CN=m3 -addext subjectAltName=DNS:m3 -out m3.pem
"#;

/// Runs lines on a fresh machine and returns the last one's output.
pub(crate) fn run(lines: &[&str]) -> String {
    let options = SessionOptions { members: 1, ..SessionOptions::default() };
    let mut session = InProcess::new(Lab::try_new(options).expect("options"));
    session.run_to_first_leader(10_000_000).expect("a leader");
    let mut last = String::new();
    for line in lines {
        last.clear();
        let exec = session.lab_mut().try_exec("client", line).expect("the client");
        loop {
            let now = session.lab().now();
            session.run_until(now + 1_000_000);
            let mut done = false;
            for event in session.take_events() {
                match event {
                    LabEvent::Output { exec: of, text, .. } if of == exec => last.push_str(&text),
                    LabEvent::Done { exec: of, .. } if of == exec => done = true,
                    _ => {}
                }
            }
            if done {
                break;
            }
        }
    }
    last
}

#[test]
#[ignore = "needs openssl"]
#[allow(clippy::disallowed_methods)] // openssl reads real files
fn the_real_openssl_takes_what_the_lab_makes_and_reads_the_same_in_it() {
    let temporary = tempfile::tempdir().expect("a temporary directory");
    let dir = temporary.path().to_owned();
    let openssl = |words: &[&str]| {
        let mut command = Command::new("openssl");
        command.args(words).current_dir(&dir).stdin(Stdio::null()).output()
    };

    let names = ["ca.pem", "m1.pem", "m2.pem", "m3.pem", "m1-key.pem", "m2-key.pem", "m3-key.pem"];
    let show = format!("for f in {}; do echo \"== $f\"; cat $f; done", names.join(" "));
    let printed = run(&[CREATE_CERTIFICATES, &show]);
    for part in printed.split("== ").skip(1) {
        let (name, text) = part.split_once('\n').expect("a file");
        std::fs::write(dir.join(name), text).expect("a file");
    }
    // Within the year of the lab's own clock.
    let at = ((lab::EPOCH_US / 1_000_000) + 86_400).to_string();
    let ran = |words: &[&str]| {
        let output = openssl(words).expect("it ran before");
        let error = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.success(), "{words:?}: {error}");
        String::from_utf8_lossy(&output.stdout).into_owned()
    };
    let verify = ["verify", "-attime", &at, "-purpose", "sslserver", "-CAfile", "ca.pem"];
    assert_eq!(ran(&[&verify[..], &["m1.pem", "m2.pem"]].concat()), "m1.pem: OK\nm2.pem: OK\n");
    let mut script = String::new();
    let mut expected = String::new();
    for name in ["ca", "m1", "m2", "m3"] {
        let file = format!("{name}.pem");
        let text = std::fs::read_to_string(dir.join(&file)).expect("a file");
        script += &format!("cat > {file} <<X\n{text}X\nopenssl x509 -in {file} -noout -text\n");
        expected += &ran(&["x509", "-in", &file, "-noout", "-text"]);
    }
    for name in ["m1", "m2", "m3"] {
        let file = format!("{name}.pem");
        let key = format!("{name}-key.pem");
        let public = ran(&["pkey", "-in", &key, "-pubout"]);
        assert_eq!(ran(&["x509", "-in", &file, "-noout", "-pubkey"]), public, "{name}");
    }
    assert_lines_eq(&run(&[&script]), &expected);
}

/// Compares line by line, as the first difference is easier to read than two long texts.
fn assert_lines_eq(found: &str, expected: &str) {
    for (found, expected) in found.lines().zip(expected.lines()) {
        assert_eq!(found, expected);
    }
    assert_eq!(found.lines().count(), expected.lines().count());
}

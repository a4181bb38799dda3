//! Tests uploads and `lab download` in whole sessions, without a browser.

use bytes::Bytes;
use lab::{Applied, InProcess, Lab, LabEvent, SessionOptions};
use session_input::{MachineOptions, SessionInput};

const MINUTE_US: u64 = 60_000_000;

/// A session's first terminal, and the files that it has downloaded.
pub(crate) struct Terminal {
    session: InProcess,
    pub(crate) downloads: Vec<(String, Bytes)>,
}

impl Terminal {
    pub(crate) fn new(options: SessionOptions) -> Terminal {
        let mut session = InProcess::new(Lab::try_new(options).expect("valid options"));
        session.run_until(3_000_000);
        Terminal { session, downloads: Vec::new() }
    }

    /// Two machines, `client` and `node`. The second has a user `ann`.
    fn with_machines() -> Terminal {
        let machine = |name: &str, address: &str| MachineOptions {
            name: name.into(),
            address: address.into(),
            has_etcd: true,
        };
        let machines = vec![machine("client", "10.240.0.2"), machine("node", "10.240.0.3")];
        let mut terminal = Terminal::new(SessionOptions { machines, ..SessionOptions::default() });
        terminal.run_ok("ssh node useradd -m -s /bin/bash ann");
        terminal
    }

    fn submit_input(&mut self, input: SessionInput) -> u64 {
        match self.session.lab_mut().try_apply(input) {
            Ok(Applied::Started(exec)) => exec,
            other => panic!("not started: {other:?}"),
        }
    }

    fn enter_line(&mut self, line: &str) -> u64 {
        self.submit_input(SessionInput::Exec { host: "client".into(), line: line.into() })
    }

    /// The exit status and output of a line.
    fn wait_for_result(&mut self, line: u64) -> (i32, String) {
        let until_us = self.session.lab().now() + MINUTE_US;
        loop {
            assert!(self.session.run_window(until_us), "line {line} does not end");
            for event in self.session.take_events() {
                match event {
                    LabEvent::Download { name, content, .. } => {
                        self.downloads.push((name, content))
                    }
                    LabEvent::Done { exec, code, output, .. } if exec == line => {
                        return (code, output);
                    }
                    _ => {}
                }
            }
        }
    }

    fn run(&mut self, line: &str) -> (i32, String) {
        let exec = self.enter_line(line);
        self.wait_for_result(exec)
    }

    pub(crate) fn run_ok(&mut self, line: &str) -> String {
        let (code, output) = self.run(line);
        assert_eq!(code, 0, "{line}: {output}");
        output
    }

    pub(crate) fn upload(&mut self, name: &str, content: &[u8]) -> (i32, String) {
        let content = Some(Bytes::copy_from_slice(content));
        let exec = self.submit_input(SessionInput::Upload {
            host: "client".into(),
            name: name.into(),
            content,
        });
        self.wait_for_result(exec)
    }

    fn assert_refused(&mut self, name: &str, content: &[u8], error: &str) {
        assert_eq!(self.upload(name, content), (1, format!("upload: {name}: {error}\n")));
    }
}

#[test]
fn an_upload_has_the_prompts_machine_directory_user_and_umask() {
    let mut terminal = Terminal::with_machines();
    for line in ["ssh node", "su - ann", "mkdir d; cd d; umask 077"] {
        terminal.run_ok(line);
    }
    assert_eq!(terminal.upload("f", b"12"), (0, "Saved node:/home/ann/d/f (2 bytes)\n".into()));
    assert_eq!(terminal.run_ok("stat -c '%U %a' f; cat f"), "ann 600\n12");
    terminal.run_ok("chmod 400 f; mkdir sub");
    terminal.assert_refused("f", b"3", "Permission denied");
    terminal.assert_refused("sub", b"3", "Is a directory");
    terminal.run_ok("cd /etc");
    terminal.assert_refused("f", b"3", "Permission denied");
}

#[test]
fn a_name_is_only_text_and_every_byte_comes_back() {
    let mut terminal = Terminal::with_machines();
    let bytes: Vec<u8> = (0..=255).cycle().take(100_000).collect();
    let names = ["$(touch x); 'a\" b*", "-rf", "größe.db"];
    for name in names {
        assert_eq!(terminal.upload(name, &bytes).0, 0);
    }
    for name in ["", ".", "..", "../x", "/etc/x"] {
        terminal.assert_refused(name, b"x", "not a valid file name");
    }
    terminal.assert_refused(&"n".repeat(256), b"x", "File name too long");
    terminal.run_ok("lab download *");
    assert!(terminal.downloads == names.map(|name| (name.to_string(), bytes.clone().into())));
    assert!(!terminal.upload("\x1b[H\x1b[2J", b"").1.contains('\x1b'));
}

#[test]
fn a_replaced_file_is_kept_and_a_failed_upload_changes_nothing() {
    let mut terminal = Terminal::with_machines();
    terminal.run_ok("mkdir d; cd d; printf 1 > f; chown daemon f; chmod 640 f");
    assert!(terminal.upload("f", b"2").1.ends_with("The previous file is now /root/d/.f.~1~\n"));
    terminal.upload("f", b"3");
    assert_eq!(terminal.upload("f", b"3").1, "client:/root/d/f already has this content\n");
    terminal.run_ok("truncate -s 63M /tmp/ballast");
    for name in ["f", "new"] {
        terminal.assert_refused(name, &vec![0; 2 << 20], "No space left on device: the lab's limit on the size of all files on a machine (64 MiB) was reached");
    }
    let left_out = terminal.submit_input(SessionInput::Upload {
        host: "client".into(),
        name: "f".into(),
        content: None,
    });
    let (code, output) = terminal.wait_for_result(left_out);
    assert!(code == 1 && output.contains("not part of this link"), "{output}");
    let files = terminal.run_ok("ls -A; stat -c '%U %a' f; cat .f.~1~ .f.~2~ f");
    assert_eq!(files, ".f.~1~\n.f.~2~\nf\ndaemon 640\n123");
}

#[test]
fn an_upload_leaves_the_running_command_and_its_input_alone() {
    let mut terminal = Terminal::with_machines();
    let reader = terminal.enter_line("read -r name; cat $name");
    assert_eq!(terminal.upload("f", b"content").0, 0);
    terminal.enter_line("f");
    assert_eq!(terminal.wait_for_result(reader), (0, "content".into()));
}

#[test]
fn an_upload_into_a_data_directory_reaches_the_member() {
    let mut terminal = Terminal::new(SessionOptions { members: 1, ..SessionOptions::default() });
    terminal.run_ok("lab stop m1; cd /var/lib/etcd/m1.data/member/snap");
    assert_eq!(terminal.upload("db", b"no database").0, 0);
    assert_ne!(terminal.run("cd; lab start m1; sleep 5; etcdctl get a").0, 0);
}

#[test]
fn a_download_needs_permission_and_a_foreground_command() {
    let mut terminal = Terminal::with_machines();
    terminal.run_ok("ssh node 'printf secret > key; lab download key'");
    assert_eq!(terminal.downloads, [("key".to_string(), Bytes::from("secret"))]);
    for (line, error) in [
        ("ssh ann@node lab download /root/key", "/root/key: Permission denied"),
        ("lab download nothing", "nothing: No such file or directory"),
        ("lab download /etc", "/etc: Is a directory"),
        ("lab download /dev/zero", "not a regular file"),
        ("lab download", "usage: lab download FILE"),
        ("lab download /etc/passwd & wait $!", "only a foreground command"),
        ("ssh node lab download key & wait $!", "only a foreground command"),
    ] {
        let (code, output) = terminal.run(line);
        assert!(code != 0 && output.contains(error), "{line}: {output}");
    }
    assert_eq!(terminal.downloads.len(), 1);
}

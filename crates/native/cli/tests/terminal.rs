//! `etcd-lab` at a pseudo-terminal: line editing, history, completion, the editor and progress.
#![cfg(unix)]

use std::fs::File;
use std::io::{Read, Write};
use std::process::Child;
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};

use nix::pty::{Winsize, openpty};

use crate::support::{TempDir, etcd_lab};

const PROMPT: &str = "client:/root$ ";
const TIMEOUT: Duration = Duration::from_secs(60);

struct Terminal {
    child: Child,
    keys: File,
    output: Receiver<Vec<u8>>,
    /// Output that no call of `expect` has consumed.
    unread: String,
    /// The output that those calls have consumed.
    screen: String,
}

impl Terminal {
    fn start(dir: &TempDir, args: &[&str]) -> Terminal {
        let size = Winsize { ws_row: 24, ws_col: 200, ws_xpixel: 0, ws_ypixel: 0 };
        let pty = openpty(&size, None).expect("a pseudo-terminal");
        let stream = || pty.slave.try_clone().expect("a file descriptor");
        let mut command = etcd_lab(args);
        command.stdin(stream()).stdout(stream()).stderr(stream()).current_dir(&dir.0);
        command.env("TERM", "xterm").env("ETCD_LAB_HISTORY", dir.0.join("history"));
        command.env_remove("VISUAL").env("EDITOR", "echo edited >>");
        let child = command.spawn().expect("the program starts");
        let keys = File::from(pty.master);
        let mut screen = keys.try_clone().expect("a file descriptor");
        let (sender, output) = channel();
        std::thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(count @ 1..) = screen.read(&mut buffer) {
                let _ = sender.send(buffer[..count].to_vec());
            }
        });
        Terminal { child, keys, output, unread: String::new(), screen: String::new() }
    }

    fn shell(dir: &TempDir, args: &[&str]) -> Terminal {
        let mut terminal = Terminal::start(dir, &[&["sh"], args].concat());
        terminal.expect(PROMPT);
        terminal
    }

    fn press(&mut self, keys: &str) -> &mut Terminal {
        self.keys.write_all(keys.as_bytes()).expect("the terminal accepts keys");
        self
    }

    fn expect(&mut self, text: &str) -> &mut Terminal {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            if let Some(at) = self.unread.find(text) {
                self.screen.extend(self.unread.drain(..at + text.len()));
                return self;
            }
            match self.output.recv_timeout(deadline.saturating_duration_since(Instant::now())) {
                Ok(bytes) => self.unread += &String::from_utf8_lossy(&bytes),
                Err(_) => panic!("expected {text:?} in {:?}", self.unread),
            }
        }
    }

    /// Presses keys, then waits for the output and the next prompt.
    fn run(&mut self, keys: &str, output: &str) {
        self.press(keys).expect(output).expect(PROMPT);
    }

    fn exit_status(&mut self) -> Option<i32> {
        let deadline = Instant::now() + TIMEOUT;
        while Instant::now() < deadline {
            if let Some(status) = self.child.try_wait().expect("the child exists") {
                return status.code();
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        panic!("the program did not exit");
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
fn lines_can_be_edited_completed_and_recalled_in_a_later_session() {
    let dir = TempDir::new("editing");
    let mut terminal = Terminal::shell(&dir, &[]);
    terminal.run("tcdctl put greeting hllo\x1b[D\x1b[D\x1b[De\x01e\r", "OK\r\n");
    terminal.run("etcdc\tget gree\t\r", "greeting\r\nhello\r\n");
    terminal.run("echo $((6 * 7))\r", "42\r\n");
    assert_eq!(terminal.press("\x04").exit_status(), Some(0));
    Terminal::shell(&dir, &[]).run("\x1b[A\r", "42\r\n");
}

#[test]
fn the_time_spent_at_the_prompt_passes_in_the_cluster() {
    let dir = TempDir::new("prompt-time");
    let mut terminal = Terminal::shell(&dir, &[]);
    terminal.run("began=$(date +%s)\r", "\n");
    std::thread::sleep(Duration::from_secs(2));
    terminal.run("echo passed=$(($(date +%s) - began >= 2))\r", "passed=1\r\n");
}

#[test]
fn long_lines_are_not_truncated() {
    let dir = TempDir::new("long-lines");
    let mut terminal = Terminal::shell(&dir, &[]);
    let text = "x".repeat(6000);
    terminal.run(&format!("\x1b[200~echo {text} | wc -c\x1b[201~\r"), "6001\r\n");
    terminal.press("echo $((6 * 7)); wc -c\r").expect("42\r\n");
    terminal.run(&format!("{text}\r\x04"), "6001\r\n");
}

#[test]
fn a_pasted_block_feeds_here_documents_and_programs() {
    let dir = TempDir::new("paste");
    let block = "cat > a <<END\none\nEND\nread word\ntwo\necho $(cat a)-$word\n";
    Terminal::shell(&dir, &[]).run(&format!("\x1b[200~{block}\x1b[201~\r"), "one-two\r\n");
}

#[test]
fn ctrl_c_stops_the_command_and_exit_sets_the_status() {
    let dir = TempDir::new("interrupt");
    let mut terminal = Terminal::shell(&dir, &[]);
    terminal.press("etcdctl put a 1; etcdctl watch a --rev 1\r").expect("PUT\r\n");
    terminal.run("\x03", "^C");
    assert_eq!(terminal.press("exit 3\r").exit_status(), Some(3));
}

#[test]
fn the_program_ends_exactly_when_the_shell_exits() {
    let dir = TempDir::new("conditional-exit");
    let mut terminal = Terminal::shell(&dir, &[]);
    terminal.run("(exit 3); true || exit 4; lab run 50s; date +%T\r", "00:00:50\r\n");
    assert_eq!(terminal.press("false || exit 5\r").exit_status(), Some(5));
}

#[test]
fn hidden_input_is_neither_shown_nor_saved() {
    let dir = TempDir::new("hidden");
    let mut terminal = Terminal::shell(&dir, &[]);
    terminal.press("etcdctl user add bob\r").expect("Password of bob: ");
    terminal.press("tulip\r").expect("confirmation: ");
    terminal.run("tulip\r", "User bob created");
    terminal.press("read -sp \"$((6 * 7)):\" word; read plain; echo ${#word}\r").expect("42:");
    terminal.run("tulips\x7f\rshown\r", "shown\r\n5\r\n");
    let history = String::from_utf8(dir.read("history")).unwrap();
    assert!(history.contains("user add bob") && !history.contains("tul"), "{history}");
    assert!(!terminal.screen.contains("tul"), "{}", terminal.screen);
}

#[test]
fn exit_after_ssh_returns_to_the_first_machine() {
    let dir = TempDir::new("ssh");
    let mut terminal = Terminal::shell(&dir, &["--scene", "scratch"]);
    terminal.press("ssh controller-0\r").expect("controller-0:/root$ ");
    terminal.run("exit 4\r", "logout");
    assert_eq!(terminal.press("\x04").exit_status(), Some(4));
}

#[test]
fn vi_opens_the_users_editor() {
    let dir = TempDir::new("editor");
    dir.write("notes", "first\n");
    let mut terminal = Terminal::shell(&dir, &["--copy-in", "notes", "--copy-out", "notes:out"]);
    assert_eq!(terminal.press("vi notes; exit\r").exit_status(), Some(0));
    assert_eq!(dir.read("out"), b"first\nedited\n");
}

#[test]
fn a_long_run_shows_a_progress_bar() {
    let dir = TempDir::new("progress");
    Terminal::start(&dir, &["sim", "--seeds", "1..100000", "--for", "1s"]).expect("/100000 seeds");
}

//! Nothing hidden or uploaded leaves the browser, in generated sessions.
//!
//! Each hidden line and each upload has a marker. A user copies, edits, saves, rewinds and reloads at
//! random, and then everything that the page hands out or stores is searched for the markers.

use std::collections::BTreeMap;

use host_query::command_line::put_edited_value;
use lab::{InProcess, Lab, LabEvent, SessionInput, SessionLog, SessionOptions};
use primitives::SplitMix64;
use session_format::demonstration::{Draft, Part};
use session_format::file::{self, UploadPolicy};
use session_format::stand_ins::{PlainSight, Replacements, Salt, stand_ins};
use session_format::{Branch, Session, link, script};
use session_input::editor::{Event, Reply, Request, WriteMode};

const SALT: Salt = Salt(7);
const STEP_US: u64 = 400_000;
const HOST: &str = "client";

/// A user, and the part of the page that keeps the session.
struct Visitor {
    random: SplitMix64,
    run: InProcess,
    /// The branches that have been left.
    left: Vec<SessionLog>,
    /// Versions before stand-ins stored hidden lines as they were typed.
    has_stand_ins: bool,
    output: String,
    /// The open editor, and its text.
    editor: Option<(u64, String)>,
    hidden: Vec<String>,
    uploaded: Vec<String>,
    /// Markers that were typed into a new file, and so belong in a link.
    typed: Vec<String>,
    passwords: BTreeMap<String, String>,
    files: Vec<String>,
}

fn pick<T: Copy>(random: &mut SplitMix64, choices: &[T]) -> T {
    choices[random.below(choices.len() as u64) as usize]
}

fn replay(log: &SessionLog) -> InProcess {
    let mut run = InProcess::new(Lab::try_new(log.options.clone()).expect("good options"));
    run.replay(log);
    run.take_events();
    run
}

impl Visitor {
    fn new(seed: u64) -> Visitor {
        let mut random = SplitMix64(seed);
        let profile = pick(&mut random, &["3.4", "3.5", "3.6", "3.7"]).into();
        let options = SessionOptions { seed, members: 1, profile, ..SessionOptions::default() };
        let run = replay(&SessionLog { options, end_us: 3_000_000, ..SessionLog::default() });
        Visitor {
            has_stand_ins: random.below(4) > 0,
            random,
            run,
            left: Vec::new(),
            output: String::new(),
            editor: None,
            hidden: Vec::new(),
            uploaded: Vec::new(),
            typed: Vec::new(),
            passwords: BTreeMap::new(),
            files: Vec::new(),
        }
    }

    /// The letters that are searched for, and a text that holds them.
    fn marker(&mut self) -> (String, String) {
        let letters = format!("zq{:012x}", self.random.next_u64() >> 16);
        let text =
            format!("{letters}{}", pick(&mut self.random, &["", "$x", " two words", "-é梨"]));
        (letters, text)
    }

    fn apply(&mut self, input: SessionInput) {
        self.run.lab_mut().try_apply(input).expect("a valid input");
    }

    fn wait(&mut self) {
        self.run.run_until(self.run.lab().now() + STEP_US);
        for event in self.run.take_events() {
            match event {
                LabEvent::Output { text, .. } => self.output += &text,
                LabEvent::Edit { edit, text, .. } => self.editor = Some((edit, text)),
                LabEvent::Editor { event: Event::Replied(Reply::Text(read)), .. } => {
                    self.editor.as_mut().expect("an editor").1 += &read;
                }
                _ => {}
            }
        }
        if self.has_stand_ins {
            self.hide_lines();
        }
    }

    fn hide_lines(&mut self) {
        let log = self.run.lab().log();
        let mut lines = Vec::from_iter(self.run.lab().hidden_lines().iter().cloned());
        if !self.has_stand_ins {
            lines.extend(self.left.iter().flat_map(|it| replay(it).lab().hidden_lines().clone()));
        }
        let replacements = SALT.hide(&lines, &self.plain_sight(&log));
        self.rewrite(&replacements);
    }

    fn plain_sight<'a>(&'a self, log: &'a SessionLog) -> PlainSight<'a> {
        let logs = self.left.iter().chain([log]).collect();
        PlainSight { logs, texts: Vec::new(), output: String::new() }
    }

    fn rewrite(&mut self, replacements: &Replacements) {
        for branch in &mut self.left {
            replacements.apply_to(branch);
        }
        let mut log = self.run.lab().log();
        if replacements.apply_to(&mut log) {
            self.run = replay(&log);
        }
    }

    /// Enters a line, and returns what was printed.
    fn enter(&mut self, entry: &str) -> String {
        let log = self.run.lab().log();
        let mut line = entry.to_string();
        if self.has_stand_ins && self.run.lab().is_input_hidden(HOST) {
            line = SALT.conceal(entry, &self.plain_sight(&log));
        } else {
            self.rewrite(&SALT.reveal(entry, &log));
        }
        self.output.clear();
        self.apply(SessionInput::Exec { host: HOST.into(), line });
        self.wait();
        self.output.clone()
    }

    fn add_user(&mut self) {
        let (letters, password) = self.marker();
        let name = if self.passwords.is_empty() {
            "root".into()
        } else {
            format!("u{}", self.hidden.len())
        };
        let command = format!("etcdctl user add {name}");
        let output = match self.random.below(3) {
            0 => {
                // Typed ahead of the prompts.
                for line in [&command, &password, &password] {
                    self.apply(SessionInput::Exec { host: HOST.into(), line: line.clone() });
                }
                self.output.clear();
                self.wait();
                self.output.clone()
            }
            1 => self.enter(&command) + &self.enter(&format!("{password}\n{password}")),
            _ => self.enter(&command) + &self.enter(&password) + &self.enter(&password),
        };
        assert!(output.contains(&format!("User {name} created")), "{output}");
        self.hidden.push(letters);
        self.passwords.insert(name, password);
    }

    fn upload(&mut self) {
        let (letters, text) = self.marker();
        let name = format!("up{}", self.uploaded.len());
        let content = Some(format!("token: {text}\n").into_bytes().into());
        self.apply(SessionInput::Upload { host: HOST.into(), name: name.clone(), content });
        self.wait();
        self.uploaded.push(letters);
        self.files.push(name);
    }

    fn any_file(&mut self) -> String {
        let at = self.random.below(self.files.len() as u64 + 1) as usize;
        self.files.get(at).cloned().unwrap_or("/etc/hostname".into())
    }

    /// Opens a file, perhaps reads another into it, adds a line and saves in one of three ways.
    fn edit(&mut self, name: &str, line: &str, reads: bool) {
        let program = pick(&mut self.random, &["vi", "nano"]);
        self.enter(&format!("{program} {name}"));
        let edit = self.editor.as_ref().expect("an editor").0;
        let request = |request| SessionInput::Editor { host: HOST.into(), edit, request };
        if reads {
            let name = self.any_file();
            self.apply(request(Request::Read { name }));
            self.wait();
        }
        let mut text = self.editor.take().map(|(_, text)| format!("{text}{line}\n"));
        if let Some(name) = pick(&mut self.random, &[None, Some(""), Some("saved-as")]) {
            let text = text.take().expect("a text");
            self.apply(request(Request::Write {
                name: name.into(),
                text,
                mode: WriteMode::Overwrite,
            }));
        }
        self.apply(SessionInput::Edited { host: HOST.into(), edit, text });
        self.wait();
    }

    fn session(&self) -> Session {
        let logs = self.left.iter().cloned().chain([self.run.lab().log()]);
        let branches = Vec::from_iter(logs.map(|log| Branch { log, origin: None }));
        let current = branches.len() - 1;
        Session { moment: branches[current].log.end(), current, branches, ..Session::default() }
    }

    fn reload(&mut self) {
        let stored = file::encode(&self.session(), UploadPolicy::Reference).text;
        let session = file::decode(&stored).session.expect("a session");
        self.run = replay(&session.log_until_moment());
        self.hide_lines();
        self.has_stand_ins = true;
    }

    /// Does something, and goes back to before it.
    fn try_and_rewind(&mut self) {
        let moment = self.run.lab().log().end();
        let kept = (self.passwords.clone(), self.files.clone());
        if self.random.below(2) == 0 {
            self.add_user()
        } else {
            self.upload()
        }
        let file = self.any_file();
        self.edit(&file, "tried", false);
        self.left.push(self.run.lab().log());
        self.run = replay(&self.run.lab().log().until(moment));
        (self.passwords, self.files) = kept;
    }

    fn act(&mut self) {
        let file = self.any_file();
        let copy = format!("copy{}", self.files.len());
        match self.random.below(10) {
            0 => self.add_user(),
            1 => {
                let (letters, token) = self.marker();
                self.enter("read -rs TOKEN; etcdctl put token \"$TOKEN\"");
                self.enter(&token);
                self.hidden.push(letters);
            }
            2 => self.upload(),
            3 => {
                let ways = [
                    "cp {} {c}",
                    "sed s/token/key/ {} > {c}",
                    "etcdctl put k < {}; etcdctl get k > {c}",
                ];
                let way = pick(&mut self.random, &ways);
                self.enter(&way.replace("{}", &file).replace("{c}", &copy));
                self.files.push(copy);
            }
            4 => self.edit(&file, "debug: true", false),
            5 => self.edit("merged", "more", true),
            6 => {
                let (letters, text) = self.marker();
                self.edit(&format!("new{}", self.typed.len()), &text, false);
                self.typed.push(letters);
            }
            7 => {
                // As the view /registry edits a value.
                let value = self.enter(&format!("cat {file}"));
                self.enter(&put_edited_value("etcdctl", "k", &value, false));
            }
            8 => self.try_and_rewind(),
            _ => self.reload(),
        }
    }

    /// Everything that the page hands out or displays about the session, by name.
    fn shared_texts(&self) -> Vec<(&'static str, String)> {
        let session = self.session();
        let log = session.log_until_moment();
        let linked =
            |fragment: String| format!("{:?}", link::decode(&fragment).session.expect("a session"));
        let own = Session::from_log(String::new(), log.clone());
        let mut draft = Part::new("", &log.options);
        draft.record(&log);
        let inputs = session.branches.iter().flat_map(|branch| &branch.log.inputs);
        let file = file::encode(&session, UploadPolicy::Omit).text;
        vec![
            ("link", linked(link::encode(&own))),
            ("uncompressed link", linked(link::encode_uncompressed(&own))),
            ("session file", format!("{:?}", file::decode(&file).session.expect("a session"))),
            ("script", script::export(&log, &[])),
            ("notes", session_format::notes::export(&log)),
            ("demonstration", Draft::of_recording(draft).to_text()),
            (
                "timeline",
                inputs.filter_map(|it| draw::timeline::visible_command(&it.what)).collect(),
            ),
        ]
    }

    /// Answers the prompt of a command that needs that user's password.
    fn logs_in(&mut self, name: &str, password: &str) -> bool {
        self.enter(&format!("etcdctl --user {name} user get {name}"));
        self.enter(password).contains(&format!("User: {name}"))
    }
}

fn check_session(seed: u64) {
    let mut visitor = Visitor::new(seed);
    visitor.add_user();
    visitor.upload();
    (0..12).for_each(|_| visitor.act());
    visitor.enter("etcdctl auth enable");
    visitor.reload();

    let texts = visitor.shared_texts();
    for (place, text) in &texts {
        for marker in visitor.hidden.iter().chain(&visitor.uploaded) {
            assert!(!text.contains(marker), "seed {seed}: the {place} has {marker}: {text}");
        }
    }
    for marker in &visitor.typed {
        assert!(texts[0].1.contains(marker), "seed {seed}: the link lacks the typed {marker}");
    }
    let stored = file::encode(&visitor.session(), UploadPolicy::Reference).text;
    let stored = format!("{:?}", file::decode(&stored).session.expect("a session"));
    assert!(visitor.hidden.iter().all(|it| !stored.contains(it)), "seed {seed}: {stored}");
    assert!(
        visitor.uploaded.iter().all(|it| stored.contains(it)),
        "seed {seed}: an upload is lost"
    );

    // A reader of the link has every user, and logs in with the stand-in.
    let fragment = link::encode(&Session::from_log(String::new(), visitor.run.lab().log()));
    let log = link::decode(&fragment).session.expect("a session").log_until_moment();
    let mut reader = Visitor { run: replay(&log), has_stand_ins: true, ..Visitor::new(seed) };
    let named = stand_ins(&log);
    for name in visitor.passwords.keys() {
        let own = named.iter().find(|it| it.command == format!("etcdctl user add {name}"));
        assert!(reader.logs_in(name, own.expect("a stand-in").text), "seed {seed}: {name}");
    }

    // The real passwords work at the prompt, and then in plain sight.
    for (name, password) in visitor.passwords.clone() {
        assert!(visitor.logs_in(&name, &password), "seed {seed}: {name}");
        assert!(!visitor.logs_in(&name, "wrong-one"), "seed {seed}: {name}");
        let output = visitor.enter(&format!("etcdctl --user '{name}:{password}' user get {name}"));
        assert!(output.contains(&format!("User: {name}")), "seed {seed}: {output}");
        assert!(visitor.logs_in(&name, &password), "seed {seed}: {name}");
    }
}

#[test]
fn no_marker_leaves_a_generated_session_and_its_passwords_work() {
    test_support::sample(1..=500, 50).into_iter().for_each(check_session);
}

#[test]
fn a_password_that_was_in_plain_sight_logs_in_at_the_prompt() {
    let mut visitor = Visitor { has_stand_ins: true, ..Visitor::new(1) };
    visitor.enter("etcdctl user add root:tulip; etcdctl auth enable");
    assert!(visitor.logs_in("root", "tulip"));
    // A part of a word is not in plain sight.
    assert!(!visitor.logs_in("root", "tuli"));
    assert_eq!(stand_ins(&visitor.run.lab().log()).len(), 1);
}

#[test]
fn the_terminal_hides_exactly_what_is_read_without_echo() {
    let mut visitor = Visitor::new(1);
    for (line, is_hidden) in [
        ("read word", false),
        ("read -s word", true),
        ("read -sp 'Token: ' word", true),
        ("read -s -t 0.1 word; read word", false),
        ("etcdctl put key", false),
        ("etcdctl --user root get key > output", true),
        ("ETCDCTL_API=2 etcdctl --username root ls", true),
        ("echo 'Password:'; cat", false),
    ] {
        let options =
            SessionOptions::with_profile(if line.contains("API=2") { "3.4" } else { "3.7" });
        visitor.run = replay(&SessionLog { options, end_us: 3_000_000, ..SessionLog::default() });
        visitor.enter(line);
        assert!(visitor.run.lab().prompt(HOST).1.is_reading, "{line}");
        assert_eq!(visitor.run.lab().is_input_hidden(HOST), is_hidden, "{line}");
    }
}

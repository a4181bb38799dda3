//! The console as a terminal: type-ahead, incomplete commands, end of input, the editor. The
//! expected output was checked with bash 5.2 on a pseudo-terminal.

use actor::{Actor, Console as _, HostInput, HostOutput};
use host::{Host, HostOptions};
use session_input::editor::{Event, Request, WriteMode};

/// A terminal and its output log: `1:text` is output of exec 1, `1=0` its exit status, `1...` an
/// incomplete command, and `2>1` means that exec 1 consumed line 2.
struct Terminal {
    host: Host,
    now: u64,
    exec: u64,
    log: Vec<String>,
}

impl Terminal {
    fn new() -> Terminal {
        let options = HostOptions { terminal: true, ..HostOptions::default() };
        Terminal { host: Host::new(options), now: 0, exec: 0, log: Vec::new() }
    }

    fn run_turn(&mut self, inputs: Vec<HostInput>) {
        for output in self.host.turn(self.now, inputs) {
            match output {
                HostOutput::Print { exec, text, .. } => {
                    self.log.push(format!("{exec}:{}", String::from_utf8_lossy(&text)));
                }
                HostOutput::Done { exec, code } => self.log.push(format!("{exec}={code}")),
                HostOutput::Unfinished { exec } => self.log.push(format!("{exec}...")),
                HostOutput::Taken { exec, by } => self.log.push(format!("{exec}>{by}")),
                HostOutput::Edit { exec, edit, path, text } => {
                    let text = String::from_utf8_lossy(&text).into_owned();
                    self.log.push(format!("{exec} edits {edit} {path} {text:?}"));
                }
                HostOutput::Editor { event: Event::Replied(reply), .. } => {
                    self.log.push(format!("{reply:?}"));
                }
                _ => {}
            }
        }
    }

    /// Sends an input and runs for ten seconds.
    fn send_input(&mut self, input: HostInput) -> &mut Terminal {
        self.run_turn(vec![input]);
        self.run_for(10_000_000)
    }

    fn run_for(&mut self, us: u64) -> &mut Terminal {
        let until = self.now + us;
        while let Some(wake) = self.host.next_wake().filter(|wake| *wake <= until) {
            self.now = wake;
            self.run_turn(vec![]);
        }
        self.now = until;
        self
    }

    fn enter(&mut self, line: &str) -> &mut Terminal {
        self.exec += 1;
        let exec = self.exec;
        self.send_input(HostInput::Exec { exec, line: line.into() })
    }

    /// Takes the log since the last call.
    fn take_log(&mut self) -> String {
        self.log.drain(..).map(|text| text.replace('\n', "|")).collect::<Vec<_>>().join(" ")
    }
}

/// Enters the lines one by one (`^C`, `^D` and `^Z` are keys) and compares the whole log.
fn check_log(name: &str, lines: &[&str], expected: &str) {
    let mut term = Terminal::new();
    for line in lines {
        match *line {
            "^C" => drop(term.send_input(HostInput::Interrupt)),
            "^Z" => drop(term.send_input(HostInput::Suspend)),
            "^D" => drop(term.send_input(HostInput::EndOfInput)),
            line => drop(term.enter(line)),
        }
    }
    assert_eq!(term.take_log(), expected, "{name}");
}

#[test]
fn a_program_reads_the_lines_that_follow_it() {
    check_log("cat", &["cat", "a", "b", "^D", "echo c"], "2>1 1:a| 3>1 1:b| 1=0 4:c| 4=0");
    check_log("read", &["read x y", "one two three", "echo $y"], "2>1 1=0 3:two three| 3=0");
    check_log(
        "read -p prompts at a terminal only",
        &["read -p 'name? ' x; echo hi $x", "Bob"],
        "1:name?  2>1 1:hi Bob| 1=0",
    );
    check_log("read -t", &["read -t 2 x; echo $?"], "1:142| 1=0");
    check_log("file", &["cat > f", "x", "^D", "cat f"], "2>1 1=0 3:x| 3=0");
    check_log("head takes one", &["head -n 1", "a", "echo b"], "2>1 1:a| 1=0 3:b| 3=0");
    check_log(
        "while read",
        &["while read l; do echo [$l]; done", "a", "b", "^D"],
        "2>1 1:[a]| 3>1 1:[b]| 1=0",
    );
    check_log("pipe", &["cat | tr a-z A-Z", "abc", "^D"], "2>1 1:ABC| 1=0");
    check_log("substitution", &["x=$(cat); echo \"<$x>\"", "q", "^D"], "2>1 1:<q>| 1=0");
    check_log("end of file is for one read", &["cat; cat", "^D", "b", "^D"], "2>1 1:b| 1=0");
    check_log("-t", &["test -t 0 && echo yes; [ -t 0 ] < /dev/null || echo no"], "1:yes|no| 1=0");
}

#[test]
fn a_nested_interactive_shell_runs_each_line() {
    check_log(
        "sh",
        &[
            "sh",
            "echo a",
            "if true",
            "then echo b; fi",
            "cat",
            "c",
            "^D",
            "fi",
            "exit 3",
            "echo $?",
        ],
        "1:sh-5.2#  2>1 1:a| 1:sh-5.2#  3>1 1:>  4>1 1:b| 1:sh-5.2#  5>1 6>1 1:c| 1:sh-5.2#  \
         7>1 1:bash: syntax error near unexpected token `fi'|sh-5.2#  8>1 1:exit| 1=3 9:3| 9=0",
    );
    check_log("its end", &["bash", "^D", "echo $?"], "1:bash-5.2#  1:exit| 1=0 2:0| 2=0");
}

#[test]
fn exec_redirects_the_shell_but_the_prompt_still_reads_the_keyboard() {
    check_log("input", &["exec < /dev/null", "cat", "echo b"], "1=0 2=0 3:b| 3=0");
    check_log(
        "back",
        &["exec < /dev/null", "exec < /dev/tty", "cat", "a", "^D"],
        "1=0 2=0 4>3 3:a| 3=0",
    );
    check_log(
        "output",
        &["exec > f", "echo a", "nosuch", "exec > /dev/tty", "cat f"],
        "1=0 2=0 3:bash: nosuch: command not found| 3=127 4=0 5:a| 5=0",
    );
    check_log("a new shell", &["exec > f 2>&1", "exit 3", "cat f"], "1=0 2=3 3=0");
    check_log(
        "a program",
        &["X=1; exec cat", "a", "^D", "echo b $X\nexec sh -c 'exit 5'\necho c", "echo d"],
        "2>1 1:a| 1=0 3:b 1| 3=5 4:d| 4=0",
    );
}

#[test]
fn background_jobs_read_end_of_file_and_leave_the_lines_alone() {
    check_log("job", &["cat > f &", "echo x", "wait; wc -c < f"], "1=0 2:x| 2=0 3:0| 3=0");
}

#[test]
fn unread_type_ahead_becomes_commands() {
    let mut term = Terminal::new();
    term.exec = 3;
    let exec = |exec, line: &str| HostInput::Exec { exec, line: line.into() };
    term.run_turn(vec![exec(1, "sleep 1"), exec(2, "echo b"), exec(3, "read x"), exec(4, "y")]);
    assert!(term.host.is_busy());
    assert_eq!(term.run_for(5_000_000).take_log(), "1=0 2:b| 2=0 4>3 3=0");
    assert!(!term.host.is_busy());
}

#[test]
fn a_pasted_block_feeds_the_programs_that_it_starts() {
    check_log("input in a paste", &["head -n 2\na\nb"], "1:a|b| 1=0");
    check_log("commands print as they go", &["echo a\nsleep 1\necho b\nfalse"], "1:a| 1:b| 1=1");
    check_log(
        "the rest of a paste is the next commands",
        &["read x\nhello\necho got $x"],
        "1:got hello| 1=0",
    );
    check_log(
        "function, loop, here-document",
        &["f() {\n  echo f$1\n}\nfor i in 1 2\ndo\n  f $i\ndone\ncat <<E\nx$(f 3)\nE\n"],
        "1:f1|f2| 1:xf3| 1=0",
    );
    check_log(
        "a wrong line ends only itself",
        &["echo a; )\necho b"],
        "1:bash: syntax error near unexpected token `)'| 1:b| 1=0",
    );
    check_log("exit ends the paste", &["echo a\nexit 3\necho b", "echo c"], "1:a| 1=3 2:c| 2=0");
    check_log(
        "a paste that waits for more takes it from the next entry",
        &["cat\na", "b", "^D"],
        "1:a| 2>1 1:b| 1=0",
    );
    check_log("an entry can be input and commands", &["read x", "in\necho $x"], "1=0 2:in| 2=0");
}

#[test]
fn an_unfinished_line_waits_for_the_next_one() {
    for (lines, expected) in [
        (&["echo 'a", "b'"][..], "1... 2>1 1:a|b| 1=0"),
        (&["echo a \\", "b"], "1... 2>1 1:a b| 1=0"),
        (&["echo a |", "cat"], "1... 2>1 1:a| 1=0"),
        (&["true &&", "", "echo b"], "1... 2>1 1... 3>1 1:b| 1=0"),
        (&["for i in 1 2", "do", "echo $i; done"], "1... 2>1 1... 3>1 1:1|2| 1=0"),
        (&["if true; then", "echo y", "fi"], "1... 2>1 1... 3>1 1:y| 1=0"),
        (&["{ echo a", "}"], "1... 2>1 1:a| 1=0"),
        (&["(echo a", ")"], "1... 2>1 1:a| 1=0"),
        (&["echo $(echo a", ")"], "1... 2>1 1:a| 1=0"),
        (&["echo \"${x:-", "}\""], "1... 2>1 1:|| 1=0"),
        (&["cat <<E", "a", "E"], "1... 2>1 1... 3>1 1:a| 1=0"),
        (&["cat <<-E; echo z", "\ta", "\tE"], "1... 2>1 1... 3>1 1:a|z| 1=0"),
        (&["cat <<A <<B", "a", "A", "b", "B"], "1... 2>1 1... 3>1 1... 4>1 1... 5>1 1:b| 1=0"),
        (&["case x in", "x) echo y;;", "esac"], "1... 2>1 1... 3>1 1:y| 1=0"),
        (&["[[ a == a &&", "b == b ]]; echo $?"], "1... 2>1 1:0| 1=0"),
        (&["# it's", "echo a #'"], "1=0 2:a| 2=0"),
    ] {
        check_log("unfinished", lines, expected);
    }
    check_log(
        "what follows in the same entry",
        &["{ echo a", "}\necho b"],
        "1... 1:a| 1=0 2:b| 2=0",
    );
}

#[test]
fn ctrl_c_discards_incomplete_commands_and_unread_input() {
    check_log("unfinished", &["echo 'a", "^C", "echo $?"], "1... 1=130 2:130| 2=0");
    check_log("nothing at the idle prompt", &["^C", "echo a"], "1:a| 1=0");
    check_log("reader", &["cat; echo no", "a", "^C", "echo b"], "2>1 1:a| 1=130 3:b| 3=0");
    check_log("the rest of a paste", &["sleep 100\necho no", "^C", "echo b"], "1=130 2:b| 2=0");
    check_log("type-ahead", &["sleep 100", "echo no", "^C", "echo b"], "2=130 1=130 3:b| 3=0");
}

#[test]
fn ctrl_d_in_the_middle_of_a_command_is_bash_s_error() {
    for (line, expected) in [
        ("echo \"a", "unexpected EOF while looking for matching `\"'"),
        ("echo $(ls", "unexpected EOF while looking for matching `)'"),
        ("echo ${x", "unexpected EOF while looking for matching `}'"),
        ("echo `ls", "unexpected EOF while looking for matching ``'"),
        ("if true", "syntax error: unexpected end of file"),
        ("echo a |", "syntax error: unexpected end of file"),
        ("f()", "syntax error: unexpected end of file"),
    ] {
        let expected = format!("1... 1:bash: {expected}| 1=2 2:2| 2=0");
        check_log(line, &[line, "^D", "echo $?"], &expected);
    }
    check_log(
        "here-document",
        &["cat <<E", "foo", "^D"],
        "1... 2>1 1... 1:bash: warning: here-document at line 1 delimited by end-of-file (wanted \
         `E')| 1:foo| 1=0",
    );
    check_log("idle", &["^D", "echo a"], "1:a| 1=0");
}

#[test]
fn history_is_listed_and_expanded() {
    check_log(
        "events",
        &["echo a", "!!", "echo b", "!1", "!echo; echo c", "!nope", "history 3"],
        "1:a| 1=0 2:echo a| 2:a| 2=0 3:b| 3=0 4:echo a| 4:a| 4=0 5:echo a; echo c| 5:a|c| 5=0 \
         6:bash: !nope: event not found| 6=1 7:    4  echo a|    5  echo a; echo c|    6  history \
         3| 7=0",
    );
    check_log(
        "quotes",
        &[
            "echo a",
            r#"echo "it's" !1"#,
            r#"echo "$'!1'" '!1' "!1""#,
            r"echo $'a\'' $'!1' \!1",
            r"echo 'a\' '!1'",
            r#"echo "a\"b" '!1' "\!1""#,
        ],
        "1:a| 1=0 2:echo \"it's\" echo a| 2:it's echo a| 2=0 3:echo \"$'echo a'\" '!1' \"echo a\"| \
         3:$'echo a' !1 echo a| 3=0 4:a' !1 !1| 4=0 5:a\\ !1| 5=0 6:a\"b !1 \\!1| 6=0",
    );
}

#[test]
fn words_of_the_previous_command_are_reused_or_replaced() {
    check_log(
        "words",
        &["echo a 'b c'", "echo !$ !^", "^a^x", "echo !!:3", "^q^r", "!!:p", "echo [!0] # !$"],
        "1:a b c| 1=0 2:echo 'b c' a| 2:b c a| 2=0 3:echo 'b c' x| 3:b c x| 3=0 \
         4:bash: :3: bad word specifier| 4=1 5:bash: :s^q^r: substitution failed| 5=1 \
         6:bash: :p: not in this lab| 6=1 7:[!0]| 7=0",
    );
}

#[test]
#[ignore = "needs bash"]
#[allow(clippy::disallowed_methods)] // bash is a real program
fn history_is_expanded_as_in_bash() {
    let commands = [
        "echo",
        "echo a 'b c' \"d e\" f\\ g",
        "echo $(echo a b) c 2>&1 d&&echo e",
        "echo a;echo b",
    ];
    let designators = [
        "", "$", "^", "*", ":0", ":2", ":9", ":$", ":*", ":1-2", ":2*", ":1-", ":2-$", ":3-1",
        "$x", "$:1",
    ];
    let events = ["echo !!", "echo !-1", "echo x!"].into_iter();
    let lines = events.flat_map(|event| designators.map(|words| format!("{event}{words}")));
    let others =
        ["^a^x", "^a^x^ y", "^o ^o &", "^q^r", "echo \"!^\" '!^' \\!^", "echo [!^] $!^", ": # !9"];
    let lines = Vec::from_iter(lines.chain(others.map(String::from)));

    for command in commands {
        for line in &lines {
            // The history shows the expanded line.
            let script = ["exec 2> /dev/null", command, line, "history"];
            let mut term = Terminal::new();
            script.iter().for_each(|line| _ = term.enter(line));
            let printed = term.log.iter().filter_map(|entry| Some(entry.split_once(':')?.1));

            let mut bash = std::process::Command::new("bash");
            bash.args(["-c", "HISTFILE= bash --norc -i <<< \"$0\"", &script.join("\n")]);
            let real = bash.env_remove("HISTCONTROL").output().expect("bash runs").stdout;
            assert_eq!(String::from_iter(printed), String::from_utf8_lossy(&real), "{script:?}");
        }
    }
}

#[test]
fn an_open_editor_reads_and_writes_files_until_its_process_ends() {
    let mut term = Terminal::new();
    let editor_input = |request| HostInput::Editor { edit: 1, request };
    let write = |name: &str, mode| {
        editor_input(Request::Write { name: name.into(), text: "a".into(), mode })
    };
    term.enter("touch other; vi f").take_log();
    assert_eq!(term.send_input(write("f", WriteMode::Overwrite)).take_log(), "Created");
    assert_eq!(term.send_input(write("./f", WriteMode::Create)).take_log(), "Done");
    assert_eq!(
        term.send_input(write("other", WriteMode::Create)).take_log(),
        "Error(\"File exists\")"
    );
    assert_eq!(
        term.send_input(editor_input(Request::Read { name: "f".into() })).take_log(),
        "Text(\"a\")"
    );
    assert_eq!(term.send_input(HostInput::Interrupt).take_log(), "1=130");
    assert_eq!(
        term.send_input(write("f", WriteMode::Force)).take_log(),
        "Error(\"No such process\")"
    );
}

#[test]
fn the_editor_opens_a_file_and_writes_what_was_saved() {
    let mut term = Terminal::new();
    let saved = |edit, text: &str| HostInput::Edited { edit, text: Some(text.to_string().into()) };
    term.enter("vi new.txt");
    assert_eq!(term.take_log(), "1 edits 1 /root/new.txt \"\"");
    assert!(term.host.is_busy());
    assert_eq!(term.send_input(saved(1, "one\n")).take_log(), "1=0");
    term.enter("nano +3 new.txt; cat new.txt");
    assert_eq!(term.take_log(), "2 edits 2 /root/new.txt \"one|\"".replace('|', "\\n"));
    let closed = HostInput::Edited { edit: 2, text: None };
    assert_eq!(term.send_input(closed).take_log(), "2:one| 2=0");
    term.enter("vim new.txt");
    term.take_log();
    assert_eq!(term.send_input(HostInput::Interrupt).take_log(), "3=130");
    assert_eq!(term.send_input(saved(3, "late")).take_log(), "");
    term.enter("cat new.txt; mkdir d; vi d; printf '\\0' > z; vi z; vi no/file; vi");
    assert_eq!(
        term.take_log(),
        "4:one| 4:vi: d: Is a directory| 4:vi: z: not a text file| 4:vi: no/file: No such file or \
         directory| 4:vi: a file name is required in this lab| 4=1"
    );
    let mut host = Host::new(HostOptions::default());
    let line = "vi f".to_string();
    let mut outputs = host.turn(0, vec![HostInput::Exec { exec: 1, line }]);
    while let Some(now) = host.next_wake() {
        outputs.extend(host.turn(now, vec![]));
    }
    let text = "vi: not in this lab without a terminal\n".into();
    assert_eq!(outputs[0], HostOutput::Print { exec: 1, stderr: true, text });
    assert_eq!(outputs[1], HostOutput::Done { exec: 1, code: 1 });
}

#[test]
fn watch_shows_an_output_again_when_it_differs() {
    let mut term = Terminal::new();
    term.enter("echo a > f; (sleep 5.2; echo b > f) & watch -n1 cat f; echo $?");
    assert_eq!(
        term.take_log(),
        "1:Every 1.0s: cat f                               client: Thu Jan  1 00:00:00 1970||a| \
         1:Every 1.0s: cat f                               client: Thu Jan  1 00:00:06 1970||b|"
    );
    assert!(term.host.is_busy());
    assert_eq!(term.send_input(HostInput::Interrupt).take_log(), "1:0| 1=0");
}

#[test]
fn tail_follows_a_file_until_ctrl_c() {
    let mut term = Terminal::new();
    term.enter("echo a > f; (sleep 3; echo b >> f) & tail -f f");
    assert_eq!(term.take_log(), "1:a| 1:b|");
    assert_eq!(term.send_input(HostInput::Interrupt).take_log(), "1=130");
}

#[test]
fn a_long_here_document_is_not_reparsed_for_every_line() {
    let mut term = Terminal::new();
    let body = "some line of text that is long enough to matter\n".repeat(20_000);
    term.enter(&format!("wc -l <<'E'\n{body}E"));
    assert_eq!(term.take_log(), "1:20000| 1=0");
}

/// The message about a job that Ctrl-Z has stopped.
fn stopped(number: u32, command: &str) -> String {
    format!("|[{number}]+  Stopped                 {command}|")
}

#[test]
fn ctrl_z_makes_a_job_of_the_foreground_pipeline_and_the_line_goes_on() {
    for command in ["sleep 99 2> /dev/null", "sleep 99 | cat", "(sleep 99; echo no)"] {
        let stopped = stopped(1, command);
        check_log(
            command,
            &[&format!("true && {command}; echo $?"), "^Z", "jobs", "kill %1; wait %1"],
            &format!("1:{stopped} 1:148| 1=0 2:{} 2=0 3=143", &stopped[1..]),
        );
    }
    check_log(
        "a loop ends",
        &["for i in 1 2; do sleep 99; done; echo $i", "^Z"],
        &format!("1:{} 1:1| 1=0", stopped(1, "sleep 99")),
    );
    check_log("the prompt and builtins ignore it", &["^Z", "read; sleep 1", "^Z", "a"], "2>1 1=0");
}

#[test]
fn a_stopped_job_makes_no_progress_until_fg_or_bg() {
    let job = "(sleep 15; echo late; exit 3)";
    let start = format!("1:{} 1=148 2=0", stopped(1, job));
    check_log("fg", &[job, "^Z", ":", "fg"], &format!("{start} 3:{job}|late| 3=3"));
    check_log("bg", &[job, "^Z", ":", "bg"], &format!("{start} 3:[1]+ {job} &| 3=0 3:late|"));
}

#[test]
fn ctrl_c_and_ctrl_z_reach_a_job_after_fg() {
    check_log(
        "Ctrl-C",
        &["sleep 999 &", "fg", "^C", "jobs; pgrep sleep"],
        "1=0 2:sleep 999| 2=130 3=1",
    );
    check_log(
        "the stopped job is the current one",
        &["sleep 998 & sleep 999 &", "fg %1", "^Z", "sleep 997 & jobs"],
        &format!(
            "1=0 2:sleep 998| 2:{} 2=148 3:[1]+  Stopped                 sleep 998|\
             [2]   Running                 sleep 999 &|[3]-  Running                 sleep 997 &| 3=0",
            stopped(1, "sleep 998")
        ),
    );
}

#[test]
fn a_job_reads_the_keyboard_only_in_the_foreground() {
    let mut term = Terminal::new();
    let is_reading = |term: &Terminal| term.host.prompts()[0].is_reading;
    term.enter("cat").send_input(HostInput::Suspend).enter("bg").enter("sleep 25").take_log();
    assert!(!is_reading(&term));
    assert_eq!(
        term.enter("jobs -s").run_for(10_000_000).take_log(),
        format!("3=0 4:{} 4=0", &stopped(1, "cat")[1..])
    );

    assert!(is_reading(term.enter("fg")));
    assert_eq!(term.enter("a").send_input(HostInput::EndOfInput).take_log(), "5:cat| 6>5 5:a| 5=0");
}

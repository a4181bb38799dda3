//! Damaged scripts, programs and files get an answer or an error from the shell and its tools,
//! never a panic.

use actor::{Actor, HostInput, HostOutput};
use host::{Host, HostOptions};
use test_support::mutations;

/// A damaged loop may never end, and is interrupted after this many turns.
const TURNS_MAX: usize = 30;

/// Runs a line, and returns its status unless it had to be interrupted.
fn run_line(host: &mut Host, now: &mut u64, line: &str) -> Option<i32> {
    let mut inputs = vec![HostInput::Exec { exec: *now + 1, line: line.into() }];
    for turn in 0..2 * TURNS_MAX {
        inputs.extend((turn == TURNS_MAX).then_some(HostInput::Interrupt));
        let outputs = host.turn(*now, std::mem::take(&mut inputs));
        *now = host.next_wake().unwrap_or(*now + 1);
        if let Some(HostOutput::Done { code, .. }) = outputs.last() {
            return (turn < TURNS_MAX).then_some(*code);
        }
    }
    panic!("{line} does not end");
}

/// Runs `line` on the file `/tmp/f` that `setup` writes, and on `count` damaged versions of it.
fn check_mutations(setup: &str, line: &str, count: usize) {
    let mut host = Host::new(HostOptions::default());
    let mut now = 0;
    assert_eq!(run_line(&mut host, &mut now, &format!("cd /tmp\n{setup}")), Some(0));
    let valid = host.read_file("/tmp/f").expect("the setup writes it");
    assert_eq!(run_line(&mut host, &mut now, line), Some(0), "the valid file works");
    for variant in mutations(&valid, count) {
        host.write_file("/tmp/f", &variant).expect("the file is writable");
        println!("{}", variant.escape_ascii());
        run_line(&mut host, &mut now, line);
    }
}

fn check_text(text: &str, line: &str, count: usize) {
    check_mutations(&format!("cat > f <<'END'\n{text}\nEND\nchmod +x f"), line, count);
}

#[test]
fn shell_scripts() {
    let script = r#"#!/bin/bash -u
declare -A map=([a]=1 [b]=2)
list=( {1..3} "x y" )
count() { local n=$1; (( n > 0 )) && count $(( n - 1 )) || echo "${FUNCNAME[0]} ${list[@]: -1}"; }
for key in "${!map[@]}"; do
  case $key in a|b) printf '%-5s %03d\n' "${key^^}" ${map[$key]} ;; *) exit 1 ;; esac
done
umask u=rwx,g=rx,o=
while read -r first rest; do [[ $first =~ ^([a-z]+)$ ]] && echo "${rest//x/y}"; done <<E
word x $(count 9)
E
echo ${list[ 1 ]} ${1:-none} > >(cat)"#;
    check_text(script, "./f", 400);
}

#[test]
fn sed_scripts() {
    let script = "1,+2 {\ns/\\([0-9]\\)/<\\1&\\x41>/2g\nh\n}\n/4/,$ !G\n2~2 a\\\n  more\\ttext\n\
                  y/12/ab/\n3 i one\n$ c\\last\n/a/ b end\nN\n:end";
    check_text(script, "seq 5 | sed -f f", 400);
}

#[test]
fn awk_programs() {
    let program = r#"BEGIN { FS = ":"; for (i = 0; i < 3; i++) seen[i] = i ^ 2 }
/2/, /3/ { $3 = substr($1, 1, 2); n += split($0, parts, " ") }
NR > 1 && !($1 in seen) { gsub(/[0-9]/, "<&>"); NF = 2; print $0, length($0) }
END { printf "%5.2f %s %c\n", n / 3, toupper("a"), 65 }"#;
    check_text(program, "seq 5 | awk -f f", 400);
}

#[test]
fn perl_regular_expressions() {
    let patterns = r"(?i)(?<=a =|é )[^\s,]{1,3}+ \K(\d|x)*? (?!y)\1\b
^(?<name>[[:alpha:]a-c]+) = (a*)*\Q.\E\x41{2} $";
    check_text(patterns, "echo 'é ab 1 1' | grep -oPf f", 400);
}

#[test]
fn tar_and_gzip_files() {
    let files = "mkdir -p d/sub out; seq 300 > d/sub/a; ln -s sub/a d/$(printf %0120d 0)";
    check_mutations(&format!("{files}; tar cf f d"), "tar tvf f && tar xf f -C out", 200);
    check_mutations(&format!("{files}; tar czf f d"), "gzip -t f; zcat f | wc -c; tar tzf f", 200);
}

#[test]
fn yaml_files_and_yq_expressions() {
    let yaml = "# head\n---\nname: 'é' # line\nlist:\n- a: [1, {b: \"c\"}]\n  # between\n  text: |\n    \
                two\n    lines\n- 0x10\nempty:\n---\nname: 1.5\n# foot";
    check_text(yaml, "yq '.name = \"x\"' f", 100);
    let expression = r#"with(.a[0]; .b += "x\(1)") | .c = {"k": [.a[] | select(.b == "x*")]}"#;
    check_text(expression, r#"yq -n "$(< f)""#, 60);
}

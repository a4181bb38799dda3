//! Scripts from a grammar: the same seed gives the same script.

/// A seeded random number generator.
struct Rng(u64);

impl Rng {
    /// splitmix64.
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    fn below(&mut self, end: usize) -> usize {
        (self.next() % end as u64) as usize
    }

    fn of<'a>(&mut self, all: &[&'a str]) -> &'a str {
        all[self.below(all.len())]
    }
}

const NAMES: &[&str] = &["a", "b", "name", "X", "list", "none"];
const VALUES: &[&str] = &[
    "1",
    "7",
    "-3",
    "abc",
    "a b",
    "  x  y ",
    "",
    "*",
    "a*c",
    "é",
    "k=v",
    "/reg/pods/x",
    "a,b,c",
    "Hello World",
    "10.0.0.1:2379",
    "b.txt",
    "'q'",
    "\\\\t",
    "[x]",
    "~",
];
const PATTERNS: &[&str] = &["*", "a*", "?", "*b*", "[a-c]*", "*/", "*.txt", "x", "[!a]*", "*:*"];
const NUMBERS: &[&str] = &["0", "1", "2", "5", "-1", "10", "3"];
const FILES: &[&str] = &["f1", "f2", "b.txt", "new"];

/// A short script.
pub(super) fn script(seed: u64) -> String {
    let chance = &mut Rng(seed.wrapping_mul(0x5851_f42d_4c95_7f2d).wrapping_add(1));
    let mut text = String::new();
    text.push_str("printf 'pear 3\\napple 10\\nfig 2\\napple 7\\n\\nkiwi,x 1\\n' > f1; printf 'b\\na\\nc a b\\n' > f2\n");
    if chance.below(5) == 0 {
        text.push_str(chance.of(&[
            "set -u",
            "set -e",
            "set -o pipefail",
            "set -f",
            "shopt -s nullglob",
            "set -eu",
        ]));
        text.push('\n');
    }
    for _ in 0..2 + chance.below(4) {
        text.push_str(&statement(chance, 0));
        text.push('\n');
    }
    text
}

fn quoted(value: &str) -> String {
    format!("'{}'", value.replace('\'', "'\\''"))
}

fn statement(chance: &mut Rng, depth: usize) -> String {
    let kinds = if depth > 2 { 8 } else { 17 };
    match chance.below(kinds) {
        0 | 1 => format!("{}={}", chance.of(NAMES), quoted(chance.of(VALUES))),
        2..=4 => output(chance),
        5 => filter(chance),
        6 => assignment(chance),
        7 => format!("{} > {}; cat {}", output(chance), chance.of(FILES), chance.of(FILES)),
        8 => {
            let name = chance.of(NAMES);
            let words: Vec<String> = (0..1 + chance.below(3)).map(|_| word(chance)).collect();
            let body = statement(chance, depth + 1);
            format!("for {name} in {}; do {body}; done", words.join(" "))
        }
        9 => {
            let (yes, no) = (statement(chance, depth + 1), statement(chance, depth + 1));
            format!("if {}; then {yes}; else {no}; fi", condition(chance))
        }
        10 => {
            let (first, second) = (statement(chance, depth + 1), statement(chance, depth + 1));
            let (pattern, other) = (chance.of(PATTERNS), chance.of(PATTERNS));
            let end = chance.of(&[";;", ";;", ";&", ";;&"]);
            format!("case {} in {pattern}) {first} {end} {other}|z) {second};; esac", word(chance))
        }
        11 => {
            let (first, second) = (statement(chance, depth + 1), statement(chance, depth + 1));
            format!("{first} {} {second}", chance.of(&["&&", "||", ";"]))
        }
        12 => format!("({})", statement(chance, depth + 1)),
        13 => {
            let body = statement(chance, depth + 1);
            let local = format!("local {}={}", chance.of(NAMES), quoted(chance.of(VALUES)));
            format!("f() {{ {local}; {body}; }}; f {} {}; echo \"$?\"", word(chance), word(chance))
        }
        14 => format!("{{ {}; }} | {}", statement(chance, depth + 1), reader(chance)),
        15 => format!(
            "i{depth}=0; while ((i{depth} < {})); do ((i{depth}++)); {}; done",
            1 + chance.below(3),
            statement(chance, depth + 1)
        ),
        _ => format!("x=$( {}); echo \"[$x]\"", statement(chance, depth + 1)),
    }
}

fn assignment(chance: &mut Rng) -> String {
    let name = chance.of(NAMES);
    match chance.below(7) {
        0 => format!("{name}+={}", quoted(chance.of(VALUES))),
        1 => format!("{name}=({} {})", word(chance), word(chance)),
        2 => format!("{name}+=({})", word(chance)),
        3 => format!("unset {name}"),
        4 => format!("read -r {name} {} <<< {}", chance.of(NAMES), word(chance)),
        5 => format!("set -- {} {}", word(chance), word(chance)),
        _ => format!("(({name} = {}))", number(chance, 0)),
    }
}

fn output(chance: &mut Rng) -> String {
    let (first, second) = (word(chance), word(chance));
    match chance.below(5) {
        0 => format!("echo {first} {second}"),
        1 => format!("printf '<%s>' {first} {second}; echo"),
        2 => format!("printf '%5s|%-4s|%q\\n' {first} {second} {first}"),
        3 => format!("echo $(({}))", number(chance, 0)),
        _ => format!("echo {first} \"$?\""),
    }
}

fn condition(chance: &mut Rng) -> String {
    let (left, right) = (word(chance), chance.of(PATTERNS));
    match chance.below(8) {
        0 => format!("[[ {left} == {right} ]]"),
        1 => format!("[ -n \"{}\" ]", expansion(chance)),
        2 => format!("[[ -z {left} || -f {} ]]", chance.of(FILES)),
        3 => format!("(({} > {}))", number(chance, 0), number(chance, 0)),
        4 => {
            format!("grep -q {} f1", quoted(chance.of(&["apple", "^f", "x$", "nothing", "[0-9]$"])))
        }
        5 => "! false".into(),
        6 => format!("[[ {left} =~ {} ]]", chance.of(&["^a", "([a-z]+).(.)", "[0-9]+$", "b|c"])),
        _ => format!("test {} = \"{}\"", quoted(chance.of(VALUES)), expansion(chance)),
    }
}

fn word(chance: &mut Rng) -> String {
    match chance.below(7) {
        0 => quoted(chance.of(VALUES)),
        1 => chance.of(&["*", "f?", "a{b,c}d", "{1..3}", "x", "7", "\\$x", "no*thing"]).into(),
        2 | 3 => expansion(chance),
        4 => format!("\"{}\"", expansion(chance)),
        5 => format!("\"$(printf '%s' {})\"", quoted(chance.of(VALUES))),
        _ => format!("pre\"{}\"post", expansion(chance)),
    }
}

fn expansion(chance: &mut Rng) -> String {
    let name = chance.of(NAMES);
    match chance.below(20) {
        0..=3 => format!("${name}"),
        4 => format!("${{{name}:-{}}}", chance.of(&["d", "x y", "$a", ""])),
        5 => format!("${{#{name}}}"),
        6 => format!("${{{name}#{}}}", chance.of(PATTERNS)),
        7 => format!("${{{name}##{}}}", chance.of(PATTERNS)),
        8 => format!("${{{name}%{}}}", chance.of(PATTERNS)),
        9 => format!(
            "${{{name}/{}/{}}}",
            chance.of(&["a", "?", "[a-z]", "b*", " ", "#a", "%c"]),
            chance.of(&["Z", "", "<&>"])
        ),
        10 => format!(
            "${{{name}//{}/{}}}",
            chance.of(&["a", "?", "[a-z]", ",", " "]),
            chance.of(&["Z", "", "-"])
        ),
        11 => format!("${{{name}:{}}}", chance.of(&["0", "1", " -2", "3:1", "1:2", "0:-1"])),
        12 => format!("${{{name}{}}}", chance.of(&["^", "^^", ",", ",,", "^^[a-c]"])),
        13 => format!("${{{name}[{}]}}", chance.of(&["0", "1", "@", "*", "-1"])),
        14 => format!("${{#{name}[@]}}"),
        15 => "$@".into(),
        16 => "$*".into(),
        17 => "$#".into(),
        18 => format!("${{{name}+set}}"),
        _ => format!("${{!{name}[@]}}"),
    }
}

fn number(chance: &mut Rng, depth: usize) -> String {
    if depth > 2 || chance.below(3) == 0 {
        return chance.of(&["1", "2", "7", "0", "010", "0x1f", "i", "2#101", "$#"]).into();
    }
    let (left, right) = (number(chance, depth + 1), number(chance, depth + 1));
    match chance.below(5) {
        0 => format!("({left} {} {right})", chance.of(&["+", "-", "*", "&", "|", "^", "<<"])),
        1 => format!("{left} {} {right}", chance.of(&["+", "-", "*", "<", ">=", "==", "&&", "||"])),
        2 => format!("{left} {} {}", chance.of(&["/", "%", "**"]), 1 + chance.below(5)),
        3 => format!("{left} ? {right} : {left}"),
        _ => format!("{}{left}", chance.of(&["-", "!", "~", "+ "])),
    }
}

/// A command that reads standard input.
fn reader(chance: &mut Rng) -> String {
    let count = chance.of(NUMBERS).trim_start_matches('-').to_string();
    match chance.below(18) {
        0 => "sort".into(),
        1 => format!(
            "sort {}",
            chance.of(&["-r", "-n", "-u", "-k2n", "-k2,2nr -k1", "-t, -k2", "-f", "-rn", "-b"])
        ),
        2 => format!("uniq {}", chance.of(&["", "-c", "-d", "-u", "-i"])),
        3 => format!("head -n {count}"),
        4 => format!("tail -n {count}"),
        5 => format!("tail -n +{count}"),
        6 => format!("wc {}", chance.of(&["-l", "-w", "-c", "-m"])),
        7 => format!(
            "cut {}",
            chance.of(&["-d' ' -f1", "-d' ' -f2-", "-c1-3", "-d, -f2", "-s -d, -f1", "-c2"])
        ),
        8 => format!(
            "tr {}",
            chance.of(&["a-z A-Z", "-d a", "-s ' '", "' ' '\\n'", "-cd 'a-z\\n'", "a b"])
        ),
        9 => format!(
            "sed {}",
            quoted(chance.of(&[
                "s/a/X/",
                "s/a/X/g",
                "2d",
                "/apple/d",
                "1q",
                "$p",
                "s/\\(.\\)\\(.\\)/\\2\\1/",
                "y/abc/xyz/",
                "2,3s/^/> /"
            ]))
        ),
        10 => format!(
            "sed -n {}",
            quoted(chance.of(&["2p", "/a/p", "2,3p", "$p", "/pear/,/fig/p", "s/a/b/p", "="]))
        ),
        11 => format!(
            "grep {}",
            chance.of(&[
                "a",
                "-v a",
                "-c a",
                "-n a",
                "-i APPLE",
                "-o '[0-9]*'",
                "-E 'a|b'",
                "-w a",
                "-x a",
                "-A1 fig",
                "-m1 a"
            ])
        ),
        12 => format!(
            "awk {}",
            quoted(chance.of(&[
                "{print $1}",
                "{print $2, $1}",
                "NR==2",
                "{s+=$2} END {print s}",
                "$2>2",
                "{print NF}",
                "/a/{n++} END{print n+0}",
                "{print length($0)}"
            ]))
        ),
        13 => "while read -r x y; do echo \"$y-$x\"; done".into(),
        14 => "xargs echo".into(),
        15 => format!("xargs -n{} echo", 1 + chance.below(3)),
        16 => chance
            .of(&[
                "tac",
                "rev",
                "nl",
                "paste -sd,",
                "cat -n",
                "cat -A",
                "od -c",
                "base64",
                "paste - -",
            ])
            .into(),
        _ => "cat".into(),
    }
}

fn filter(chance: &mut Rng) -> String {
    let file = chance.of(&["f1", "f2"]);
    let (first, second) = (reader(chance), reader(chance));
    match chance.below(3) {
        0 => format!("{first} < {file}"),
        1 => format!("cat {file} | {first} | {second}"),
        _ => format!("{first} < {file} | {second}"),
    }
}

//! Scripts from a grammar: the same seed gives the same script.

/// A seeded random number generator.
struct Rng(primitives::SplitMix64);

impl Rng {
    fn below(&mut self, end: usize) -> usize {
        self.0.index(end)
    }

    fn pick<'a>(&mut self, all: &[&'a str]) -> &'a str {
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
pub(super) fn random_script(seed: u64) -> String {
    let rng =
        &mut Rng(primitives::SplitMix64(seed.wrapping_mul(0x5851_f42d_4c95_7f2d).wrapping_add(1)));
    let mut text = String::new();
    text.push_str("printf 'pear 3\\napple 10\\nfig 2\\napple 7\\n\\nkiwi,x 1\\n' > f1; printf 'b\\na\\nc a b\\n' > f2\n");
    if rng.below(5) == 0 {
        text.push_str(rng.pick(&[
            "set -u",
            "set -e",
            "set -o pipefail",
            "set -f",
            "shopt -s nullglob",
            "set -eu",
        ]));
        text.push('\n');
    }
    for _ in 0..2 + rng.below(4) {
        text.push_str(&random_statement(rng, 0));
        text.push('\n');
    }
    text
}

fn quote(value: &str) -> String {
    format!("'{}'", value.replace('\'', "'\\''"))
}

fn random_statement(rng: &mut Rng, depth: usize) -> String {
    let kinds = if depth > 2 { 8 } else { 17 };
    match rng.below(kinds) {
        0 | 1 => format!("{}={}", rng.pick(NAMES), quote(rng.pick(VALUES))),
        2..=4 => random_output_command(rng),
        5 => random_filter(rng),
        6 => random_assignment(rng),
        7 => {
            format!("{} > {}; cat {}", random_output_command(rng), rng.pick(FILES), rng.pick(FILES))
        }
        8 => {
            let name = rng.pick(NAMES);
            let words: Vec<String> = (0..1 + rng.below(3)).map(|_| random_word(rng)).collect();
            let body = random_statement(rng, depth + 1);
            format!("for {name} in {}; do {body}; done", words.join(" "))
        }
        9 => {
            let yes = random_statement(rng, depth + 1);
            let no = random_statement(rng, depth + 1);
            format!("if {}; then {yes}; else {no}; fi", random_condition(rng))
        }
        10 => {
            let first = random_statement(rng, depth + 1);
            let second = random_statement(rng, depth + 1);
            let pattern = rng.pick(PATTERNS);
            let other = rng.pick(PATTERNS);
            let end = rng.pick(&[";;", ";;", ";&", ";;&"]);
            format!(
                "case {} in {pattern}) {first} {end} {other}|z) {second};; esac",
                random_word(rng)
            )
        }
        11 => {
            let first = random_statement(rng, depth + 1);
            let second = random_statement(rng, depth + 1);
            format!("{first} {} {second}", rng.pick(&["&&", "||", ";"]))
        }
        12 => format!("({})", random_statement(rng, depth + 1)),
        13 => {
            let body = random_statement(rng, depth + 1);
            let local = format!("local {}={}", rng.pick(NAMES), quote(rng.pick(VALUES)));
            format!(
                "f() {{ {local}; {body}; }}; f {} {}; echo \"$?\"",
                random_word(rng),
                random_word(rng)
            )
        }
        14 => format!("{{ {}; }} | {}", random_statement(rng, depth + 1), random_stdin_reader(rng)),
        15 => format!(
            "i{depth}=0; while ((i{depth} < {})); do ((i{depth}++)); {}; done",
            1 + rng.below(3),
            random_statement(rng, depth + 1)
        ),
        _ => format!("x=$( {}); echo \"[$x]\"", random_statement(rng, depth + 1)),
    }
}

fn random_assignment(rng: &mut Rng) -> String {
    let name = rng.pick(NAMES);
    match rng.below(7) {
        0 => format!("{name}+={}", quote(rng.pick(VALUES))),
        1 => format!("{name}=({} {})", random_word(rng), random_word(rng)),
        2 => format!("{name}+=({})", random_word(rng)),
        3 => format!("unset {name}"),
        4 => format!("read -r {name} {} <<< {}", rng.pick(NAMES), random_word(rng)),
        5 => format!("set -- {} {}", random_word(rng), random_word(rng)),
        _ => format!("(({name} = {}))", random_arithmetic(rng, 0)),
    }
}

fn random_output_command(rng: &mut Rng) -> String {
    let first = random_word(rng);
    let second = random_word(rng);
    match rng.below(5) {
        0 => format!("echo {first} {second}"),
        1 => format!("printf '<%s>' {first} {second}; echo"),
        2 => format!("printf '%5s|%-4s|%q\\n' {first} {second} {first}"),
        3 => format!("echo $(({}))", random_arithmetic(rng, 0)),
        _ => format!("echo {first} \"$?\""),
    }
}

fn random_condition(rng: &mut Rng) -> String {
    let left = random_word(rng);
    let right = rng.pick(PATTERNS);
    match rng.below(8) {
        0 => format!("[[ {left} == {right} ]]"),
        1 => format!("[ -n \"{}\" ]", random_expansion(rng)),
        2 => format!("[[ -z {left} || -f {} ]]", rng.pick(FILES)),
        3 => format!("(({} > {}))", random_arithmetic(rng, 0), random_arithmetic(rng, 0)),
        4 => {
            format!("grep -q {} f1", quote(rng.pick(&["apple", "^f", "x$", "nothing", "[0-9]$"])))
        }
        5 => "! false".into(),
        6 => format!("[[ {left} =~ {} ]]", rng.pick(&["^a", "([a-z]+).(.)", "[0-9]+$", "b|c"])),
        _ => format!("test {} = \"{}\"", quote(rng.pick(VALUES)), random_expansion(rng)),
    }
}

fn random_word(rng: &mut Rng) -> String {
    match rng.below(7) {
        0 => quote(rng.pick(VALUES)),
        1 => rng.pick(&["*", "f?", "a{b,c}d", "{1..3}", "x", "7", "\\$x", "no*thing"]).into(),
        2 | 3 => random_expansion(rng),
        4 => format!("\"{}\"", random_expansion(rng)),
        5 => format!("\"$(printf '%s' {})\"", quote(rng.pick(VALUES))),
        _ => format!("pre\"{}\"post", random_expansion(rng)),
    }
}

fn random_expansion(rng: &mut Rng) -> String {
    let name = rng.pick(NAMES);
    match rng.below(20) {
        0..=3 => format!("${name}"),
        4 => format!("${{{name}:-{}}}", rng.pick(&["d", "x y", "$a", ""])),
        5 => format!("${{#{name}}}"),
        6 => format!("${{{name}#{}}}", rng.pick(PATTERNS)),
        7 => format!("${{{name}##{}}}", rng.pick(PATTERNS)),
        8 => format!("${{{name}%{}}}", rng.pick(PATTERNS)),
        9 => format!(
            "${{{name}/{}/{}}}",
            rng.pick(&["a", "?", "[a-z]", "b*", " ", "#a", "%c"]),
            rng.pick(&["Z", "", "<&>"])
        ),
        10 => format!(
            "${{{name}//{}/{}}}",
            rng.pick(&["a", "?", "[a-z]", ",", " "]),
            rng.pick(&["Z", "", "-"])
        ),
        11 => format!("${{{name}:{}}}", rng.pick(&["0", "1", " -2", "3:1", "1:2", "0:-1"])),
        12 => format!("${{{name}{}}}", rng.pick(&["^", "^^", ",", ",,", "^^[a-c]"])),
        13 => format!("${{{name}[{}]}}", rng.pick(&["0", "1", "@", "*", "-1"])),
        14 => format!("${{#{name}[@]}}"),
        15 => "$@".into(),
        16 => "$*".into(),
        17 => "$#".into(),
        18 => format!("${{{name}+set}}"),
        _ => format!("${{!{name}[@]}}"),
    }
}

fn random_arithmetic(rng: &mut Rng, depth: usize) -> String {
    if depth > 2 || rng.below(3) == 0 {
        return rng.pick(&["1", "2", "7", "0", "010", "0x1f", "i", "2#101", "$#"]).into();
    }
    let left = random_arithmetic(rng, depth + 1);
    let right = random_arithmetic(rng, depth + 1);
    match rng.below(5) {
        0 => format!("({left} {} {right})", rng.pick(&["+", "-", "*", "&", "|", "^", "<<"])),
        1 => format!("{left} {} {right}", rng.pick(&["+", "-", "*", "<", ">=", "==", "&&", "||"])),
        2 => format!("{left} {} {}", rng.pick(&["/", "%", "**"]), 1 + rng.below(5)),
        3 => format!("{left} ? {right} : {left}"),
        _ => format!("{}{left}", rng.pick(&["-", "!", "~", "+ "])),
    }
}

/// A command that reads standard input.
fn random_stdin_reader(rng: &mut Rng) -> String {
    let count = rng.pick(NUMBERS).trim_start_matches('-').to_string();
    match rng.below(18) {
        0 => "sort".into(),
        1 => format!(
            "sort {}",
            rng.pick(&["-r", "-n", "-u", "-k2n", "-k2,2nr -k1", "-t, -k2", "-f", "-rn", "-b"])
        ),
        2 => format!("uniq {}", rng.pick(&["", "-c", "-d", "-u", "-i"])),
        3 => format!("head -n {count}"),
        4 => format!("tail -n {count}"),
        5 => format!("tail -n +{count}"),
        6 => format!("wc {}", rng.pick(&["-l", "-w", "-c", "-m"])),
        7 => format!(
            "cut {}",
            rng.pick(&["-d' ' -f1", "-d' ' -f2-", "-c1-3", "-d, -f2", "-s -d, -f1", "-c2"])
        ),
        8 => format!(
            "tr {}",
            rng.pick(&["a-z A-Z", "-d a", "-s ' '", "' ' '\\n'", "-cd 'a-z\\n'", "a b"])
        ),
        9 => format!(
            "sed {}",
            quote(rng.pick(&[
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
            quote(rng.pick(&["2p", "/a/p", "2,3p", "$p", "/pear/,/fig/p", "s/a/b/p", "="]))
        ),
        11 => format!(
            "grep {}",
            rng.pick(&[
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
            quote(rng.pick(&[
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
        15 => format!("xargs -n{} echo", 1 + rng.below(3)),
        16 => rng
            .pick(&[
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

fn random_filter(rng: &mut Rng) -> String {
    let file = rng.pick(&["f1", "f2"]);
    let first = random_stdin_reader(rng);
    let second = random_stdin_reader(rng);
    match rng.below(3) {
        0 => format!("{first} < {file}"),
        1 => format!("cat {file} | {first} | {second}"),
        _ => format!("{first} < {file} | {second}"),
    }
}

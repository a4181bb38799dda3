//! Tests of jq programs' output and of the limits on nesting.

#![cfg(feature = "language")]

use jq::{Options, Request, Response, run};

fn run_jq(options: &str, program: &str, input: &str) -> Response {
    let has = |letter| options.contains(letter);
    run(&Request {
        program: program.into(),
        input: input.into(),
        options: Options {
            raw: has('r'),
            join: has('j'),
            compact: has('c'),
            sort_keys: has('S'),
            null_input: has('n'),
            slurp: has('s'),
            exit_status: has('e'),
            raw_input: has('R'),
            ascii: has('a'),
            ..Options::default()
        },
        named: vec![("who".into(), "\"Alice\"".into())],
        positional: vec!["7".into()],
        env: vec![("HOME".into(), "/root".into())],
        now_us: 1_700_000_000_500_000,
    })
}

/// Output, errors and status in one text.
fn combined_output(options: &str, program: &str, input: &str) -> String {
    let Response { out, err, status } = run_jq(options, program, input);
    let out = String::from_utf8(out).expect("text");
    if status == 0 { format!("{out}{err}") } else { format!("{out}{err}? {status}") }
}

const ABCD: &str = "{\"a\":1,\"b\":2,\"c\":3,\"d\":{\"x\":1}}";

#[test]
fn programs_answer_as_jq_does() {
    for (options, program, input, expected) in [
        (
            "c",
            "[$who, $ARGS.positional[0], $ARGS.named]",
            "0",
            "[\"Alice\",7,{\"who\":\"Alice\"}]\n",
        ),
        ("c", "[., input]", "1 2 3 4", "[1,2]\n[3,4]\n"),
        ("cn", "[inputs]", "1 2", "[1,2]\n"),
        ("R", ".", "plain text\nx", "\"plain text\"\n\"x\"\n"),
        ("Rs", ".", "a\nb\n", "\"a\\nb\\n\"\n"),
        ("a", ".", "\"é\"", "\"\\u00e9\"\n"),
        ("", ".", "{\"a\":[1,{}]}", "{\n  \"a\": [\n    1,\n    {}\n  ]\n}\n"),
        ("c", "", "[1, 2]", "[1,2]\n"),
        ("c", ".[]", "[1,2] [3]", "1\n2\n3\n"),
        ("c", ".", "12345678901234567890", "12345678901234567000\n"),
        ("r", ".a, .b", "{\"a\":\"x y\",\"b\":1}", "x y\n1\n"),
        ("j", ".[]", "[\"a\",\"b\"]", "ab"),
        ("cS", ".", "{\"b\":{\"d\":1,\"c\":2},\"a\":0}", "{\"a\":0,\"b\":{\"c\":2,\"d\":1}}\n"),
        ("cs", ".", "1 2", "[1,2]\n"),
        ("n", "1 + 2", "ignored", "3\n"),
        ("n", "[limit(3; repeat(1))] | add", "", "3\n"),
        ("cn", "[range(5; 0; -2)], [range(2)], [range(0)]", "", "[5,3,1]\n[0,1]\n[]\n"),
        ("cn", "[range(0, 1; 3, 4)]", "", "[0,1,2,0,1,2,3,1,2,1,2,3]\n"),
        ("c", "[.[] | select(. > 1)] | length", "[1,2,3]", "2\n"),
        ("c", ".a.b |= . + 1 | .c = 5", "{\"a\":{\"b\":1}}", "{\"a\":{\"b\":2},\"c\":5}\n"),
        ("c", "map_values(.x += 1) | [paths]", "{\"a\":{\"x\":1}}", "[[\"a\"],[\"a\",\"x\"]]\n"),
        ("c", "path(.a | first(.b, .c))", "{}", "[\"a\",\"b\"]\n"),
        (
            "c",
            "del(.a), del(.d, .b)",
            ABCD,
            "{\"b\":2,\"c\":3,\"d\":{\"x\":1}}\n{\"a\":1,\"c\":3}\n",
        ),
        ("c", "del(.d.x, .a.b?, .no.q, .b, .c, .a)", ABCD, "{\"d\":{}}\n"),
        ("c", "del(.[0, 0, 2]), del(.[1:]), del(.[9])", "[1,2,3]", "[2]\n[1]\n[1,2,3]\n"),
        ("c", "del(.[] | select(. > 1)), del(.), del(empty)", "[1,2,3]", "[1]\nnull\n[1,2,3]\n"),
        ("c", "to_entries", "{\"a\":1}", "[{\"key\":\"a\",\"value\":1}]\n"),
        ("c", "reduce .[] as [$a, $b] (0; . + $a * $b)", "[[1,2],[3,4]]", "14\n"),
        ("c", "[.[] as {a: $x} | $x]", "[{\"a\":1},{\"a\":2}]", "[1,2]\n"),
        ("r", "\"<\\(.a)>\" | @base64 | ., @base64d", "{\"a\":1}", "PDE+\n<1>\n"),
        ("c", "try error(\"x\") catch .", "null", "\"x\"\n"),
        ("cn", "def f(x): x * 2; def g: f(.) + 1; 3 | g", "", "7\n"),
        ("cn", "label $out | 1, break $out, 2", "", "1\n"),
        ("cn", "[.[]?], (1 as $x | [$x, $x + 1])", "", "[]\n[1,2]\n"),
        ("cn", "\"[1, {\\\"a\\\": 2}]\" | fromjson", "", "[1,{\"a\":2}]\n"),
        ("c", "gsub(\"b+\"; \"x\"), test(\"^a\")", "\"abba\"", "\"axa\"\ntrue\n"),
        (
            "c",
            "sort_by(.a) | map(.a), (group_by(.a) | length)",
            "[{\"a\":2},{\"a\":1}]",
            "[1,2]\n2\n",
        ),
    ] {
        assert_eq!(combined_output(options, program, input), expected, "jq -{options} {program:?}");
    }
}

#[test]
fn time_and_environment_come_from_the_request() {
    for (program, expected) in [
        ("now", "1700000000.5\n"),
        ("now | todate", "\"2023-11-14T22:13:20Z\"\n"),
        ("now | floor | localtime | mktime", "1700000000\n"),
        ("now | strflocaltime(\"%H:%M\")", "\"22:13\"\n"),
        ("env | length", "1\n"),
        ("$ENV.HOME, env.HOME", "\"/root\"\n\"/root\"\n"),
        ("\"x\" | debug", "\"x\"\n[\"DEBUG:\",\"x\"]\n"),
        ("1, halt, 2", "1\n"),
        ("halt(7)", "? 7"),
        ("\"why\" | halt_error", "\"why\"? 5"),
    ] {
        assert_eq!(combined_output("n", program, ""), expected, "{program}");
    }
}

#[test]
fn error_messages_match_jq() {
    for (options, program, input, expected) in [
        ("", ".a", "5\n", "jq: error (at <stdin>:1): Cannot index number with string \"a\"\n? 5"),
        ("", ".a[", "", "jq: error: syntax error in program\n? 3"),
        ("", "{(", "", "jq: error: syntax error in program\n? 3"),
        (
            "",
            "foo(1)",
            "",
            "jq: error: foo/1 is not defined at <top-level>, line 1:\nfoo(1)\njq: 1 compile error\n? 3",
        ),
        (
            "",
            "$x, $y",
            "",
            "jq: error: $x is not defined at <top-level>, line 1:\n$x, $y\n\
             jq: error: $y is not defined at <top-level>, line 1:\n$x, $y\n\
             jq: 2 compile errors\n? 3",
        ),
        (
            "",
            ".a",
            "1\n{}\n2",
            "null\njq: error (at <stdin>:2): Cannot index number with string \"a\"\n\
             jq: error (at <stdin>:2): Cannot index number with string \"a\"\n? 5",
        ),
        ("n", "1, error(\"x y\"), 2", "", "1\njq: error (at <unknown>): x y\n? 5"),
        ("n", "error({a: 1})", "", "jq: error (at <unknown>) (not a string): {\"a\":1}\n? 5"),
        ("e", ".[]", "[1,null]", "1\nnull\n? 1"),
        ("e", ".[]", "[false,1]", "false\n1\n"),
        ("e", "empty", "1", "? 4"),
        ("n", "include \"x\"; .", "", "jq: error: syntax error in program\n? 3"),
    ] {
        assert_eq!(combined_output(options, program, input), expected, "jq -{options} {program:?}");
    }
}

/// The outputs were recorded from Debian's jq 1.6.
#[test]
fn null_becomes_what_an_assignment_or_a_join_needs() {
    for (program, expected) in [
        (".a=1", r#"{"a":1}"#),
        (r#"{m:{}} | .m.labels.app="web""#, r#"{"m":{"labels":{"app":"web"}}}"#),
        (r#"setpath(["a",2,"b"]; 1)"#, r#"{"a":[null,null,{"b":1}]}"#),
        (".a.n += 1 | .b.c //= 2 | .d[1] |= 3", r#"{"a":{"n":1},"b":{"c":2},"d":[null,3]}"#),
        (".a.b = .a", r#"{"a":{"b":null}}"#),
        ("(.a.x, .b[0]) = (1, 2)", r#"{"a":{"x":1},"b":[1]} {"a":{"x":2},"b":[2]}"#),
        ("[{}, {l:{}}] | (.[] | select(.l == null) | .l.app) = 1", r#"[{"l":{"app":1}},{"l":{}}]"#),
        ("[{}] | .[-1].a.b = 1", r#"[{"a":{"b":1}}]"#),
        (r#"{k:"x"} | .a[.k] = 1"#, r#"{"k":"x","a":{"x":1}}"#),
        (r#"[1, null, "a"] | join("-")"#, r#""1--a""#),
    ] {
        assert_eq!(
            combined_output("nc", program, "").trim().replace('\n', " "),
            expected,
            "{program}"
        );
    }
}

/// As in Debian's jq 1.6.
#[test]
fn ids_are_rounded_to_the_shortest_digits_of_their_double() {
    let rounded = combined_output("c", ".", "[7587869753155676165,10124238271920448212]");
    assert_eq!(rounded, "[7587869753155676000,10124238271920447000]\n");
}

#[test]
fn nesting_limits_apply_to_programs_and_input() {
    let nested = |depth| format!("{}{}", "[".repeat(depth), "]".repeat(depth));
    assert_eq!(combined_output("c", "[..] | length", &nested(256)), "256\n");
    let deep = |column| {
        format!("parse error: Exceeds depth limit for parsing at line 1, column {column}\n? 4")
    };
    assert_eq!(combined_output("c", ".", &nested(257)), deep(257));
    assert_eq!(
        combined_output("c", ".", &format!("1 {}", nested(100_000))),
        format!("1\n{}", deep(259))
    );
    let input = format!("\"{}\"", nested(100_000));
    let deep = format!(
        "jq: error (at <stdin>:0): Exceeds depth limit for parsing at line 1, column 257 (while parsing '{}')\n? 5",
        nested(100_000)
    );
    assert_eq!(combined_output("c", "fromjson", &input), deep);
    for part in [
        "(",
        "[",
        "{a:",
        "-",
        ".|",
        "if ",
        "try ",
        "def f: ",
        "def f(g): g; ",
        "1+",
        "1,",
        "1//",
        "1 or ",
        "\"\\(",
        ".a as $x|",
        ". as [",
        ".[",
        "f(",
        "reduce ",
        "..|",
        "label $x|",
        ".a?",
        ".[1]",
    ] {
        for count in [300, 500, jq::PROGRAM_BYTES_MAX / part.len()] {
            let program = part.repeat(count) + ".";
            assert!([0, 3, 5].contains(&run_jq("n", &program, "").status), "{count} times {part}");
        }
    }
    let few = "jq: error: a program has at most 1000 words and signs\n? 3";
    assert_eq!(combined_output("n", &format!("{}.", ".|".repeat(500)), ""), few);
    let deep = "jq: error: a program has at most 200 brackets in each other\n? 3";
    assert_eq!(combined_output("n", &format!("{}1{}", "(".repeat(201), ")".repeat(201)), ""), deep);
    assert_eq!(
        combined_output("n", &format!("{}1{}", "(".repeat(200), ")".repeat(200)), ""),
        "1\n"
    );
    assert_eq!(combined_output("n", &format!("{}1", "1+".repeat(200)), ""), "201\n");
    let long = " ".repeat(jq::PROGRAM_BYTES_MAX + 1);
    assert_eq!(combined_output("n", &long, ""), "jq: error: a program has at most 8192 bytes\n? 3");
}

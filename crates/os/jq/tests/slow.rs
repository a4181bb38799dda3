//! The limits that stop runaway programs. Run this with `cargo test-slow`.

#![cfg(feature = "language")]

use jq::{OUT_BYTES_MAX, Options, Request, Response, run};

fn run_without_input(program: &str) -> Response {
    let options = Options { null_input: true, ..Options::default() };
    run(&Request { program: program.into(), options, ..Request::default() })
}

/// Programs that jaq alone would run for ever, or until the stack or the memory is gone.
#[test]
fn runaway_programs_are_stopped() {
    let steps = "jq: error: the program takes too many steps\n";
    let deep = "jq: error: the program nests too deeply\n";
    let size = "jq: error: the program makes a value of more than 16 MiB\n";
    for (program, expected) in [
        ("def f: f; f", steps),
        ("def f: try f catch f; f", deep),
        ("def f: 1 + f; f", deep),
        ("def f: [f]; f", deep),
        ("[repeat(1)]", steps),
        ("[range(infinite)]", steps),
        ("[range(0; 1; 0)]", steps),
        ("last(range(1e18))", steps),
        ("[recurse(. + 1)]", steps),
        ("until(false; .)", steps),
        ("first(range(10; infinite) | select(false))", steps),
        ("reduce repeat(1) as $x (0; .)", steps),
        ("foreach repeat(1) as $x (0; .; empty)", steps),
        ("[range(1000)] | .[] as $a | .[] as $b | .[] as $c | empty", steps),
        ("[range(1000)] | reduce (.[] + .[] + .[]) as $x (0; 1)", steps),
        ("[range(1000)] | reduce ({a: .[], b: .[], c: .[]}) as $x (0; 1)", steps),
        ("[range(1000)] | reduce \"\\(.[]) \\(.[]) \\(.[])\" as $x (0; 1)", steps),
        ("[range(1000)] | reduce (.[] and .[] and .[]) as $x (0; 1)", steps),
        ("[range(1000)] | reduce fma(.[]; .[]; .[]) as $x (0; 1)", steps),
        ("[range(1700)] | reduce (.[] += .[]) as $x (0; 1)", steps),
        ("[range(1700)] | last(.[.[]:.[]])", steps),
        ("[range(100000)] as $a | last(repeat($a + [1]))", steps),
        ("\"x\" | until(false; . + .)", size),
        ("\"a\" * 3000000000", size),
        (r#"[range(30000) | "a"] | join("x" * 100000)"#, size),
        (r#"[range(30000) | "a"] | .[] += "x" * 100000"#, steps),
        (".[2000000000] = 1", size),
        ("3000000000 * \"a\"", size),
        ("{a: \"a\"} | .a *= 3000000000", size),
        ("reduce range(60) as $i (0; [., .]) | tojson", size),
        ("reduce range(60) as $i (0; [., .]) | tostring", size),
        ("reduce range(60) as $i (0; [., .]) | [..]", steps),
        ("2 | until(false; . * .)", steps),
        ("[1] | until(false; . + .)", steps),
        ("def d: ., .; def e: d | d | d | d; reduce (e | e | e | e | e | e) as $x (0; 1)", steps),
    ] {
        let Response { out, err, status } = run_without_input(program);
        assert_eq!((out.len(), err.as_str(), status), (0, expected, 5), "{program}");
    }
    let Response { out, err, status } = run_without_input("repeat(\"0123456789\" * 1000)");
    let last = "jq: error: it prints more than 16 MiB\n";
    assert_eq!((out.len(), err.as_str(), status), (OUT_BYTES_MAX, last, 5));
}

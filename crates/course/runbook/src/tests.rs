//! Tests of parsing and comparing. The runner is tested with a cluster, through `etcd-lab runbook`.

use crate::{
    Comparison, Definitions, ParsedBlock, Step, StepKind, Warning, classify, find_blocks,
    find_separate_sample, shows_failure,
};

fn parse_block(text: &str) -> ParsedBlock {
    let mut defined = Definitions::default();
    defined.learn(text);
    crate::parse(text, &defined)
}

fn parse(text: &str) -> Vec<Step> {
    parse_block(text).steps
}

#[test]
fn only_commands_are_runnable() {
    // Each line has the verdict, the language or `-`, and the text. A browser test reads it too.
    let cases = include_str!("classify_cases.txt");
    let mut defined = Definitions::default();
    defined.learn(cases);
    for case in cases.lines() {
        let fields: Vec<&str> = case.splitn(3, ' ').collect();
        let result = classify(fields[1].trim_matches('-'), &fields[2].replace('⏎', "\n"), &defined);
        assert_eq!(result.is_ok(), fields[0] == "run", "{case}");
    }
}

#[test]
fn commands_are_separated_from_their_output() {
    for (block, commands) in [
        ("$ ls\nls -l\n$", vec!["ls"]),
        ("etcdctl get a\na\ntest\n\netcdclt put a 2\nOK", vec!["etcdctl get a", "etcdclt put a 2"]),
        ("$\u{a0}echo \\ \r\n> a\r\na", vec!["echo \\\na"]),
        ("$ cat <<E\n$ ls\n\nE\nout", vec!["cat <<E\n$ ls\n\nE"]),
        ("echo 'a\nb' |\n  wc\nit's output", vec!["echo 'a\nb' |\n  wc"]),
        ("ls\n<<NOTE\nrm x\nNOTE\npwd", vec!["ls", "pwd"]),
        ("# etcdctl get a\na\n# a comment", vec!["etcdctl get a"]),
        ("# etcdctl del a\netcdctl get a", vec!["etcdctl get a"]),
        ("$ e watch a\n# in a second terminal: e put a 1\nPUT", vec!["e watch a", "e put a 1"]),
        ("#!/bin/sh\nls\nmytool", vec!["ls", "mytool"]),
        (
            "if mytool\nthen\n  ls\nfi\ngzip a\n! ls\n{\n  ls\n}",
            vec!["if mytool\nthen\n  ls\nfi", "gzip a", "! ls", "{\n  ls\n}"],
        ),
        ("$ if true\n$ then ls\n$ fi", vec!["if true\nthen ls\nfi"]),
        ("% for i in 1\nfor> do ls\nfor> done\n% ls a", vec!["for i in 1\ndo ls\ndone", "ls a"]),
        (
            "cd /\n$ ls\n$etcdctl put a 1\netcdctl del a\n1",
            vec!["cd /", "ls", "etcdctl put a 1", "etcdctl del a"],
        ),
        ("etcdctl=x\n$etcdctl put a 1", vec!["etcdctl=x", "$etcdctl put a 1"]),
        ("$ cat job\netcdctl del a", vec!["cat job"]),
        (
            "etcdctl put a 1\ndeploy\ncat a\nmytool now\nping a",
            vec!["etcdctl put a 1", "deploy", "cat a", "mytool now", "ping a"],
        ),
        ("etcdctl get date\ndate\nsleep 1\ndate", vec!["etcdctl get date", "date"]),
        ("etcdctl get a -w json\n{\n  \"a\": 1\n}", vec!["etcdctl get a -w json"]),
        ("echo done\ndone\nwhich jq\n/usr/bin/jq", vec!["echo done", "which jq"]),
        ("etcdctl get a\n  --prefix", vec!["etcdctl get a", "--prefix"]),
        (
            "  cat <<E\n  a\u{3000}b\n  E\n  \u{200b}ls\u{3000}'a\u{3000}'",
            vec!["cat <<E\na\u{3000}b\nE", "ls 'a\u{3000}'"],
        ),
    ] {
        let texts: Vec<String> = parse(block).into_iter().map(|step| step.text).collect();
        assert_eq!(texts, commands, "{block}");
    }
}

#[test]
fn no_part_of_a_broken_command_runs() {
    for (block, commands, error) in [
        ("ls\nif true; then\n  rm a", vec!["ls"], "unexpected end of file"),
        ("ls\ncat <<E\na\nE \nrm a", vec!["ls"], "remove the white space"),
        ("If true\nthen\n  rm a\nfi", vec![], "unexpected token `then'"),
        ("ls\nｉｆ true；ｔｈｅｎ\n  rm a\nfi", vec!["ls"], "full-width"),
        ("ls\nRepeat this:\n  rm a\nfi", vec![], "unexpected token `fi'"),
        ("ls |", vec![], "unexpected end of file"),
    ] {
        let mut steps = parse(block);
        let last = steps.pop().unwrap();
        assert!(last.kind == StepKind::Invalid && last.error.contains(error), "{block}: {last:?}");
        assert_eq!(Vec::from_iter(steps.iter().map(|it| &it.text)), commands, "{block}");
    }
}

#[test]
fn a_doubtful_line_has_a_warning() {
    for (block, warning) in [
        ("$ cat job\netcdctl del a", Some(Warning::MayBeCommand)),
        ("ls\nmytool", Some(Warning::MayBeCommand)),
        ("$ ls\n# etcdctl del a", Some(Warning::CommentedCommand)),
        ("Run this first", Some(Warning::Prose)),
        ("ls\u{a0}a", Some(Warning::InvisibleCharacter)),
        ("etcdctl get a －－prefix", Some(Warning::Typographic)),
        ("etcdctl put a “b c”", Some(Warning::Typographic)),
        ("etcdctl put a '“b”' 你好，世界 # — c", None),
        ("etcdctl put a 1\nOK", None),
    ] {
        assert_eq!(parse_block(block).lines.last().unwrap().warning, warning, "{block}");
    }
}

#[test]
fn a_sample_error_excuses_only_that_error() {
    let compacted = "Error: etcdserver: mvcc: required revision has been compacted";
    for (sample, output, is_excused) in [
        (
            "Error:  rpc error: code = 11 desc = mvcc: required revision has been compacted",
            compacted,
            true,
        ),
        ("Error: ...compacted", compacted, true),
        ("Error: context deadline exceeded", compacted, false),
        (compacted, &format!("{compacted}\nError: context deadline exceeded"), false),
        ("Error:  100: Key not found (/a) [7]", "Error:  100: Key not found (/a) [12]", true),
        ("Error:  100: Key not found (/a) [7]", "Error:  100: Key not found (/b) [7]", false),
        ("0", "0\n", true),
        ("a\n...", "a\nError: b", false),
        ("", "", false),
    ] {
        let steps = parse(&format!("$ ls\n{sample}"));
        assert_eq!(shows_failure(&steps[0], output), is_excused, "{sample}: {output}");
    }
}

#[test]
fn blocks_are_found_in_the_syntax_of_site_generators() {
    for (markdown, line, language, text) in [
        ("!!! tip\n    ```sh\n    a\n\n    <p>\n    ```", 3, "sh", "a\n\n<p>"),
        (
            "=== \"A\"\n\n    prose\n    ???+ note\n        ``` { .sh }\n        a\n        ```",
            6,
            "sh",
            "a",
        ),
        ("<details>\n<summary>x</summary>\n```sh title=\"t\"\na\n```\n</details>", 4, "sh", "a"),
        (
            "<Tabs>\n    <TabItem value=\"a\">\n        ```sh\n        a\n        ```\n    </TabItem>\n</Tabs>",
            4,
            "sh",
            "a",
        ),
        (
            "x\n{{< highlight bash \"linenos=table\" >}}\n# a\n\nb\n{{< /highlight >}}",
            3,
            "bash",
            "# a\n\nb",
        ),
        ("{% highlight sh %}\na\n{% endhighlight %}", 2, "sh", "a"),
        ("{{< tab name=\"a\" codelang=\"sh\" >}}\na\n{{< /tab >}}", 2, "sh", "a"),
        ("````{note}\n```{code-block} sh\na\n```\n````", 3, "sh", "a"),
        (
            "<div><pre><code class=\"language-sh\">a &lt; <b>b</b>\n\n    c\n</code></pre></div>",
            1,
            "sh",
            "a < b\n\n    c",
        ),
        ("x\n<pre>a &amp;&#38; b</pre>\n<!--\n```sh\nb\n```\n-->", 2, "", "a && b"),
        ("> 1. x\n>\n>    ```title=\"t\"\n>    a\n>    ```", 4, "", "a"),
        ("- x\n\n\t```sh\n\ta\n\t```", 4, "sh", "a"),
    ] {
        let blocks = find_blocks(markdown);
        let found = blocks.iter().map(|it| (it.text_line, &*it.language, it.text.trim_end()));
        assert_eq!(Vec::from_iter(found), [(line, language, text)], "{markdown}");
    }
    assert!(find_blocks("prose\n    ```sh\n    a\n    ```")[0].is_misplaced);
}

#[test]
fn commands_that_keep_running_are_streams() {
    for (command, is_stream) in [
        ("etcdctl --endpoints $E -w json watch a | jq .", true),
        ("etcdctl lock --ttl 5 job", true),
        ("cd /tmp && ./etcd > log 2>&1 &", true),
        ("while true; do date; sleep 1; done", true),
        ("curl -N localhost:2379/v3/watch -d '{}'", true),
        ("etcdctl --debug put watch 1", false),
        ("etcdctl lock job echo done", false),
        ("etcdctl lease keep-alive --once 1", false),
        ("timeout 2 etcdctl watch a", false),
        ("etcd --version", false),
    ] {
        assert_eq!(parse(command)[0].kind == StepKind::Stream, is_stream, "{command}");
    }
}

#[test]
fn a_txn_takes_its_sections_with_or_without_prompts() {
    for input in [
        "\nmod(\"a\") > \"0\"\n\n\nget a",
        "compares:\nmod(\"a\") > \"0\"\nfailure requests:\nget a",
    ] {
        let steps = parse(&format!("etcdctl txn -i\n{input}\n\nSUCCESS\nls"));
        assert_eq!(steps[0].txn_input, [vec!["mod(\"a\") > \"0\""], vec![], vec!["get a"]]);
        assert_eq!(steps[0].sample, ["SUCCESS"]);
        assert_eq!(steps[1].text, "ls");
    }
}

#[test]
fn samples_ignore_only_what_varies_between_runs() {
    let mut comparison = Comparison::default();
    comparison.learn("etcdctl put backend 10.0.0.7:80");
    let mut wrong = Vec::new();
    for case in include_str!("compare_cases.txt").split("\n\n").skip(1) {
        let lines = case.lines().filter(|it| !it.starts_with('#'));
        let lines = Vec::from_iter(lines.map(|it| it.replace('⏎', "\n")));
        let steps = parse(&lines[..2].join("\n"));
        for (verdict, output) in lines[2..].iter().map(|it| it.split_at(2)) {
            if comparison.accepts(&[(&steps[0], output)]) != (verdict == "= ") {
                wrong.push(format!("{}\n{verdict}{output}", lines[0]));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn a_sample_may_begin_with_the_output_of_earlier_commands() {
    for (sample, is_accepted) in [("a\n2", true), ("OK\na\n2", true), ("OK", false)] {
        let steps = parse(&format!("$ etcdctl put a 2\n$ etcdctl get a\n{sample}"));
        let ran = [(&steps[0], "OK\n"), (&steps[1], "a\n2\n")];
        assert_eq!(Comparison::default().accepts(&ran), is_accepted, "{sample}");
    }
}

#[test]
fn a_block_below_commands_is_their_sample_only_if_it_is_presented_as_output() {
    for (between, language, text, sample) in [
        ("", "", "a\n\n1", "a 1"),
        ("The output is similar to this:", "none", "a", "a"),
        ("If all went well, you should see:", "sh", "a", "a"),
        ("### Output", "json", "{}", "{}"),
        ("The output should include:", "", "a", "... a ..."),
        ("", "yaml", "a: 1", ""),
        ("", "", "$ brew install etcd", ""),
        ("", "", "mytool --now", ""),
        ("The layout of the keys:", "", "a", ""),
        ("If the member is down, it prints:", "", "Error: a", ""),
        ("The watch in the first terminal prints:", "", "PUT", ""),
        ("## How the result is stored", "", "a", ""),
        ("Output:\n\n<!-- etcd-lab: skip -->", "", "a", ""),
    ] {
        let markdown =
            format!("```sh\netcdctl get a\n```\n\n{between}\n```{language}\n{text}\n```\n");
        let blocks = find_blocks(&markdown);
        let found = find_separate_sample(&markdown, &blocks[0], &blocks[1]);
        assert_eq!(found.unwrap_or_default().join(" "), sample, "{markdown}");
    }
}

#[test]
fn a_line_is_uncopyable_if_the_shell_would_read_its_copy_differently() {
    for (block, is_uncopyable) in [
        ("etcdctl put a \\ \n  1", true),
        ("etcdctl put a \\\n\u{a0}\u{a0}1", true),
        ("$ etcdctl\u{a0}get a", true),
        ("etcdctl get \u{200b}a", true),
        ("etcdctl put a “b c”", true),
        ("etcdctl get a –prefix", true),
        ("etcdctl get a ｜ cat", true),
        ("cat <<E\na:\n\u{a0}\u{a0}b: 1\nE", true),
        ("etcdctl txn -i\nvalue(“a”) = “1”", true),
        ("$\u{a0}etcdctl get a", false),
        ("＄ etcdctl get a", false),
        ("etcdctl put a '10\u{a0}km “b”' # see\u{a0}C:\\ ", false),
        ("etcdctl put O’Brien 2020–2021", false),
        ("echo saved — 你好；世界", false),
        ("$ ls\n“a”\u{a0}b", false),
    ] {
        let lines = parse_block(block).lines;
        assert_eq!(lines.iter().any(|it| it.is_uncopyable), is_uncopyable, "{block}");
    }
}

//! A script that is dressed as documentation has the effect of the plain script, or a message names
//! the line that differs.

use bash::lang::{ParsedInput, parse_partial};
use primitives::SplitMix64;
use runbook::{Definitions, Role, Skip, StepKind, classify, find_blocks, parse};

use crate::support::{TempDir, etcd_lab, run};

const PROMPTS: [&str; 9] = [
    "",
    "",
    "$ ",
    "＄ ",
    "[root@node1 ~]# ",
    "➜  shop git:(main) ✗ ",
    "Office-Mac:shop ann$ ",
    "PS C:\\shop> ",
    "I have no name!@etcd-0:/opt$ ",
];

/// The text before a block, the start of each of its lines, and the text after it.
const WRAPPERS: [[&str; 3]; 9] = [
    ["```bash", "", "```"],
    ["1. Run:\n\n   ~~~sh", "   ", "   ~~~"],
    ["- Run:\n\n\t```shell", "\t", "\t```"],
    ["> ```console", "> ", "> ```"],
    ["!!! tip\n    ```bash", "    ", "    ```"],
    ["=== \"A\"\n\n    ??? note \"B\"\n        ```bash", "        ", "        ```"],
    ["<details>\n<summary>More</summary>\n```bash", "  ", "```\n</details>"],
    ["{{< highlight bash >}}", "", "{{< /highlight >}}"],
    ["{% highlight shell %}", "", "{% endhighlight %}"],
];

const TYPOGRAPHY: [(&str, &str); 7] = [
    (" ", "\u{a0}"),
    (" ", "\u{3000}"),
    (" ", " \u{200b}"),
    (" --", " –"),
    (" -", " －"),
    (" | ", " ｜ "),
    (" \"", " “"),
];

/// Splits a script with bash's parser alone.
fn split_commands(script: &str) -> Vec<String> {
    let mut commands = Vec::new();
    let mut text = String::new();
    for line in script.split_inclusive('\n') {
        text.push_str(line);
        match parse_partial(&text) {
            ParsedInput::Unfinished(_) => continue,
            ParsedInput::Commands(list) if !list.is_empty() => commands.push(text.trim().into()),
            _ => {}
        }
        text.clear();
    }
    commands
}

/// Returns Markdown, and the line of each command.
fn dress(
    commands: &[(String, String)],
    has_typography: bool,
    rng: &mut SplitMix64,
) -> (String, Vec<usize>) {
    let prompt = PROMPTS[rng.index(PROMPTS.len())];
    let [before, start, after] = WRAPPERS[rng.index(WRAPPERS.len())];
    let has_output = rng.index(2) == 0;
    let mut markdown = format!("# Title\n\n{before}\n");
    let mut lines = Vec::new();
    for (command, output) in commands {
        lines.push(markdown.lines().count() + 1);
        let (plain, typographic) = TYPOGRAPHY[rng.index(TYPOGRAPHY.len())];
        // Only a plain start is sure to be syntax, and not quoted text.
        let start_of_text = command.find(['\'', '"', '#', '\n', '\\']).unwrap_or(command.len());
        let is_changed = has_typography && command.find(plain).is_some_and(|at| at < start_of_text);
        let command = command.replacen(plain, typographic, usize::from(is_changed));
        let text = format!("{prompt}{command}\n{}", if has_output { output } else { "" });
        markdown.extend(text.lines().flat_map(|line| [start, line, "\n"]));
    }
    (markdown + after + "\n", lines)
}

#[test]
fn every_command_of_the_projects_scripts_is_found_or_named() {
    let dirs = std::fs::read_dir(test_support::workspace_path("tests/procedures")).unwrap();
    let files = dirs.flat_map(|dir| std::fs::read_dir(dir.unwrap().path())).flatten();
    let mut paths = Vec::from_iter(files.map(|file| file.unwrap().path()));
    paths.retain(|path| path.extension().is_some_and(|it| it == "sh"));
    paths.sort();
    let mut exact = 0;
    let mut named = 0;
    for (path, seed) in paths.iter().zip(1..) {
        let script = std::fs::read_to_string(path).unwrap();
        let mut defined = Definitions::default();
        defined.learn(&script);
        let mut rng = SplitMix64(seed);
        // A fence or a tab in a here-document would be a fault of the Markdown.
        let mut commands = split_commands(&script);
        commands.retain(|it| !it.contains("```") && !it.contains('\t'));
        for round in 0..6 {
            for chunk in commands.chunks(1 + rng.index(8)) {
                let outputs = [
                    "",
                    "OK\n",
                    "+----+\n| 12 |\n+----+\n",
                    "{\n  \"count\": 1\n}\n",
                    "Error: no\n",
                ];
                let with_output =
                    |it: &String| (it.clone(), outputs[rng.index(outputs.len())].into());
                let pairs = Vec::from_iter(chunk.iter().map(with_output));
                let has_typography = round % 3 == 2;
                let (markdown, lines) = dress(&pairs, has_typography, &mut rng);
                let [block] = &find_blocks(&markdown)[..] else {
                    panic!("not one block:\n{markdown}")
                };
                if let Err(skip) = classify(&block.language, &block.text, &defined) {
                    assert_ne!(skip, Skip::OtherLanguage, "{markdown}");
                    named += chunk.len();
                    continue;
                }
                let parsed = parse(&block.text, &defined);
                assert_eq!(parsed.lines.len(), block.text.lines().count());
                let invalid = parsed.steps.iter().any(|step| step.kind == StepKind::Invalid);
                for step in parsed.steps.iter().filter(|_| !invalid && !has_typography) {
                    assert!(
                        chunk.contains(&step.text),
                        "{:?} is no command of\n{markdown}",
                        step.text
                    );
                }
                for (command, line) in chunk.iter().zip(lines) {
                    let at = line - block.text_line;
                    if parsed.steps.iter().any(|step| step.line == at && step.text == *command) {
                        assert_eq!(parsed.lines[at].role, Role::Command);
                        exact += 1;
                    } else {
                        // A lone straight quote makes the next commands part of this step.
                        let start = parsed
                            .steps
                            .iter()
                            .map(|step| step.line)
                            .rfind(|it| *it <= at)
                            .filter(|_| parsed.lines[at].role == Role::Command);
                        let has_warning = [at, start.unwrap_or(at)]
                            .iter()
                            .any(|it| parsed.lines[*it].warning.is_some());
                        assert!(invalid || has_warning, "line {line} of\n{markdown}");
                        named += 1;
                    }
                }
            }
        }
    }
    assert!(exact > 5000 && named * 5 < exact, "{exact} exact, {named} named");
}

#[test]
fn a_dressed_script_prints_and_stores_what_the_plain_script_does() {
    const SCRIPT: &str = "\
        etcdctl put date 'sleep 1'\netcdctl get date\nN=2\nif grep -q closed /etc/hostname\nthen\n  \
        etcdctl del date\nfi\netcdctl put note <<END\n$ ls\n\n# b\nEND\nfor i in 1 $N; do\n  \
        etcdctl put k$i \"v $i\"\ndone\netcdctl get k --prefix\necho done\necho a > f\ngzip f\nls\n\
        { etcdctl put test \\\n  true; }\netcdctl get test --print-value-only\n! etcdctl del k1\n\
        etcdctl lease grant 60 | wc -l\n";
    const STATE: &str = "etcdctl get '' --prefix -w json | jq -c .kvs; ls";
    let mut commands = split_commands(SCRIPT);
    // Its status 1 would fail the block.
    commands.iter_mut().filter(|it| it.starts_with('!')).for_each(|it| it.push_str(" || true"));
    let marked = commands.iter().map(|it| format!("{it}\necho @\n")).collect::<String>() + STATE;
    let (_, printed, _) = run(&mut etcd_lab(&["sh", "-c", &marked]));
    let outputs = Vec::from_iter(printed.split("@\n").map(String::from));
    let pairs = Vec::from_iter(commands.into_iter().zip(outputs.clone()));
    let dir = TempDir::new("dressed");
    let mut names = Vec::new();
    for seed in 1..=24 {
        let (markdown, _) = dress(&pairs, false, &mut SplitMix64(seed));
        let markdown = format!("{markdown}\n```\n$ {STATE}\n{}```\n", outputs[pairs.len()]);
        let markdown = markdown.replace('\n', ["\n", "\r\n", "\r"][seed as usize % 3]);
        let utf16 =
            Vec::from_iter(format!("\u{feff}{markdown}").encode_utf16().flat_map(u16::to_le_bytes));
        names.push(format!("{seed}.md"));
        dir.write(&format!("{seed}.md"), if seed % 4 == 0 { &utf16 } else { markdown.as_bytes() });
    }
    let (status, out, err) = run(etcd_lab(&["runbook"]).args(names).current_dir(&dir.0));
    assert!(status == 0 && out.ends_with("48 run, 0 failed, 0 skipped\n"), "{out}{err}");
}

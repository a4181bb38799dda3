//! Manifests that `create` and `run` print without a server.

use apimachinery::{ResourceExt, Value};
use cobra::pflag::FlagSet;

use super::{Files, assert_output_matches, recordings, split_words};
use crate::flags as groups;
use crate::generate::{FileReader, GENERATORS, Generator, GeneratorArgs, RUN};

impl FileReader for Files {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        self.get(path).map(|bytes| bytes.to_vec()).ok_or_else(|| "no such file or directory".into())
    }

    fn list(&self, path: &str) -> Option<Vec<String>> {
        let below = self.keys().filter_map(|file| file.strip_prefix(path)?.strip_prefix('/'));
        Some(below.map(Into::into).collect()).filter(|names: &Vec<String>| !names.is_empty())
    }
}

fn files() -> Files {
    Files::from([
        ("app.properties", &b"port=8080\nmode=fast\n"[..]),
        ("motd", b"hello\n"),
        ("app.env", b"# comment\nCOLOR=blue\n\nSIZE=10\n"),
        ("conf/one.txt", b"a\n"),
        ("conf/two.txt", b"b"),
        ("blob.bin", b"\xff\x00\x01"),
        ("bad.env", b"A=1\n1B=2\n"),
        ("tls.crt", b""),
        ("tls.key", b""),
    ])
}

/// Runs a generator command line. Returns its result and the parsed flags.
fn run(mut line: &[String]) -> (Result<Vec<Value>, String>, FlagSet) {
    let (generator, shared) = if line[0] == "run" {
        (&RUN, groups::RUN)
    } else {
        line = &line[1..];
        let words = line[..2].join(" ").replace("svc ", "service ");
        let is_called = |one: &&Generator| {
            one.name == words || one.name == line[0] || one.aliases.contains(&&line[0][..])
        };
        let generator = GENERATORS.iter().find(is_called).expect("is a generator");
        (generator, groups::GENERATOR)
    };
    line = &line[generator.name.split(' ').count()..];
    let (line, trailing) = match line.iter().position(|word| word == "--") {
        Some(at) => (&line[..at], &line[at + 1..]),
        None => (line, &[][..]),
    };
    let mut flags = FlagSet::default();
    flags.declare(generator.flags, false);
    shared.iter().chain(groups::GLOBAL).for_each(|group| flags.declare(group, true));
    let words = match flags.parse(line).and_then(|words| flags.check_required().map(|()| words)) {
        Ok(words) => words,
        Err(error) => return (Err(error), flags),
    };
    let files = files();
    let namespace = flags.text("namespace");
    let args = GeneratorArgs {
        positional: &words,
        trailing,
        flags: &flags,
        files: &files,
        namespace: Some(namespace).filter(|name| !name.is_empty()),
    };
    ((generator.generate)(&args), flags)
}

fn check_recording(path: &str) {
    let mut count = 0;
    for recorded in recordings(path) {
        // Skip commands that create files first. The test already has those files.
        let command = recorded.command.rsplit("; ").next().unwrap_or_default();
        let Some(words) = split_words(command).filter(|words| words[0] == "kubectl") else {
            continue;
        };
        if !words.iter().any(|word| word.starts_with("--dry-run")) {
            continue;
        }
        let (generated, flags) = run(&words[1..]);
        let output = match (generated, flags.text("output")) {
            (Err(error), _) => format!("error: {error}\n"),
            (Ok(objects), "yaml") => {
                objects.iter().map(apimachinery::yaml::write).collect::<Vec<_>>().join("---\n")
            }
            (Ok(objects), "json") => {
                let expected: Value = serde_json::from_str(&recorded.output).expect("is JSON");
                assert_eq!(objects, [expected], "{command}");
                recorded.output.clone()
            }
            (Ok(objects), "name") if objects[0]["kind"] == "ConfigMap" => {
                format!("configmap/{}\n", objects[0].name())
            }
            _ => continue,
        };
        assert_output_matches(command, &output, &recorded.output);
        count += 1;
    }
    assert!(count > 0, "{path}: no command was compared");
}

#[test]
fn workloads_are_made_as_recorded() {
    check_recording("create/workloads.trycmd");
}

#[test]
fn access_is_made_as_recorded() {
    check_recording("create/access.trycmd");
}

#[test]
fn config_is_made_as_recorded() {
    check_recording("create/config.trycmd");
}

#[test]
fn network_is_made_as_recorded() {
    check_recording("create/network.trycmd");
}

#[test]
fn pods_are_run_as_recorded() {
    check_recording("run/pods.trycmd");
}

/// Recorded with kubectl 1.37.2.
#[test]
fn unusual_arguments_match_the_recording() {
    let recorded = format!("\n{}", include_str!("../../tests/fixtures/manifests.txt"));
    for part in recorded.split("\n$ ").skip(1) {
        let (line, expected) = part.split_once('\n').expect("is a line");
        let line = format!("{line} --dry-run=client");
        let words: Vec<String> = line.split(' ').map(Into::into).collect();
        let text = match run(&words).0 {
            Ok(objects) => {
                let texts: Vec<String> = objects.iter().map(apimachinery::yaml::write).collect();
                texts.join("---\n")
            }
            Err(error) => format!("error: {error}"),
        };
        assert_output_matches(&line, text.trim_end(), expected.trim_end());
    }
}

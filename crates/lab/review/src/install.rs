//! Puts the user's text where a machine reads it, and starts etcd from it.

use etcdmain::{EtcdFlags, FlagError};
use host_query::command_line::single_quote;
use primitives::fill;
use proto::{Profile, Release};
use why_data::inspection::Execution;
use why_data::markup::code;

use crate::bench::Bench;
use crate::source::{ETCD_COMMAND, Form, Source, pattern, recognise};
use crate::{Obstacle, Review};

const UNIT: &str = "/etc/systemd/system/etcd.service";
const SCRIPT: &str = "/root/start-etcd.sh";
const IN_HOME: &str = "WorkingDirectory=/root\nEnvironment=HOME=/root";
const MANIFEST: &str = "/etc/kubernetes/manifests/etcd.yaml";
const KUBELET_DROP_IN: (&str, &str) = (
    "/etc/systemd/system/kubelet.service.d/20-static-pods.conf",
    "[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --pod-manifest-path=/etc/kubernetes/manifests\n",
);
/// A kubelet needs a few seconds to start a pod.
const START_S_MAX: u64 = 10;

#[derive(Default)]
pub(crate) struct Installation {
    /// Paths and texts.
    files: Vec<(String, String)>,
    /// The commands that supply what the files need.
    commands: Vec<String>,
    is_pod: bool,
    /// The file that holds the user's lines as they are, and the number of lines that precede them.
    pub(crate) verbatim: Option<(&'static str, usize)>,
}

/// The first start of the user's etcd.
pub(crate) struct Start {
    pub(crate) execution: Execution,
    release: Release,
}

impl Installation {
    /// `scratch` runs the text's here-documents.
    pub(crate) async fn prepare(
        source: &Source,
        form: Form,
        scratch: &mut Bench,
        review: &mut Review,
    ) -> Result<Installation, Obstacle> {
        let mut installation = Installation::default();
        let mut text = source.text();
        if form != Form::Shell {
            let path = installation.add_main_file(form, None, &text, source, review)?;
            let added = usize::from(form == Form::Unit && !has_section(&text));
            installation.verbatim = Some((path, added));
        } else if source.command.is_some() || source.targets.is_empty() {
            let from = source.command.map_or(String::new(), |at| source.lines[at..].join(" "));
            match pattern(ETCD_COMMAND).captures(&from) {
                Some(found) => installation
                    .supply_program(&found[1], &source.lines[..source.command.unwrap_or(0)]),
                None => text += "etcd\n",
            }
            installation.write_here_documents(source, scratch).await;
            installation
                .add_unit(&format!("{IN_HOME}\nKillMode=process\nExecStart=/bin/bash {SCRIPT}"));
            installation.files.push((SCRIPT.into(), text));
        } else {
            installation.add_written_files(source, scratch, review).await?;
        }
        Ok(installation)
    }

    /// Runs the commands before the start of etcd, and keeps the files that they write.
    async fn write_here_documents(&mut self, source: &Source, scratch: &mut Bench) {
        if let Some(command) = make_directories(source) {
            let _ = scratch.run(&command).await;
        }
        scratch
            .write(
                SCRIPT,
                &(source.lines[..source.command.unwrap_or(source.lines.len())].join("\n") + "\n"),
            )
            .await;
        let began_us = scratch.now_us();
        let _ = scratch.run(&format!("bash {SCRIPT} < /dev/null > /dev/null")).await;
        let changes = scratch.inspect().await.changes.into_iter();
        for change in changes.filter(|it| it.time_us >= began_us && it.path != SCRIPT) {
            let text = scratch
                .read(&change.path)
                .await
                .filter(|_| self.files.iter().all(|it| it.0 != change.path));
            self.files.extend(text.map(|text| (change.path, text)));
        }
    }

    async fn add_written_files(
        &mut self,
        source: &Source,
        scratch: &mut Bench,
        review: &mut Review,
    ) -> Result<(), Obstacle> {
        self.write_here_documents(source, scratch).await;

        let forms = self
            .files
            .iter()
            .filter_map(|(path, text)| Some((recognise(text)?, path.clone(), text.clone())));
        let main = forms
            .filter(|it| it.0 != Form::Shell && (it.0 != Form::Unit || it.2.contains("etcd")))
            .min();
        let none = || {
            source.obstacle(fill("These commands neither start etcd nor write a file for it", &[]))
        };
        let (form, path, text) = main.ok_or_else(none)?;
        if matches!(form, Form::Unit | Form::Pod) {
            self.files.retain(|it| it.0 != path);
        }
        self.add_main_file(form, Some(&path), &text, source, review).map(drop)
    }

    /// Adds the file from which etcd starts, and returns its usual path. `path` is the one that it has.
    fn add_main_file(
        &mut self,
        form: Form,
        path: Option<&str>,
        text: &str,
        source: &Source,
        review: &mut Review,
    ) -> Result<&'static str, Obstacle> {
        let mut text = text.to_string();
        let (usual, way) = match form {
            Form::Config => ("/etc/etcd/etcd.conf.yml", "ExecStart=/usr/bin/etcd --config-file="),
            Form::Environment => {
                ("/etc/default/etcd", "ExecStart=/usr/bin/etcd $DAEMON_ARGS\nEnvironmentFile=")
            }
            Form::Pod => {
                self.supply_for_pod(&text, source)?;
                (MANIFEST, "")
            }
            Form::Unit | Form::Shell => {
                if !has_section(&text) {
                    text.insert_str(0, "[Service]\n");
                }
                if !text.to_lowercase().contains("execstart") {
                    text += "\n[Service]\nExecStart=/usr/bin/etcd\n";
                }
                self.supply_for_unit(&text, source, review)?;
                (UNIT, "")
            }
        };

        if !way.is_empty() {
            self.add_unit(&format!("{way}{}", path.unwrap_or(usual)));
            review.assume(fill(
                "A systemd unit starts etcd with this file, and with no other settings",
                &[],
            ));
        }
        if way.is_empty() || path.is_none() {
            self.files.push((usual.into(), text));
        }
        Ok(usual)
    }

    fn add_unit(&mut self, settings: &str) {
        self.files.push((UNIT.into(), format!("[Service]\n{settings}\n")));
    }

    /// Puts etcd at the path that the text uses. `preamble` may set variables of that path.
    fn supply_program(&mut self, word: &str, preamble: &[String]) {
        let assignments = assignments(preamble);
        if word.contains('/') {
            let script = format!(
                "{assignments}mkdir -p $(dirname {word}); test -e {word} || cp /usr/bin/etcd {word}"
            );
            self.commands.push(format!("bash -c {}", single_quote(&script)));
        }
    }

    fn supply_for_unit(
        &mut self,
        text: &str,
        source: &Source,
        review: &mut Review,
    ) -> Result<(), Obstacle> {
        let line_of =
            |key: &str| source.find(&format!(r"^\s*{key}\s*=\s*\S")).unwrap_or(source.main_line());
        for (_, key, value) in systemd::parse_unit_file(text) {
            let path = single_quote(value.trim_start_matches('-'));
            match key.as_str() {
                "User" => {
                    self.commands.push(format!("useradd {path} || useradd -g {path} {path}"));
                    review.assume(fill(
                        "The user `{0}` exists, and owns etcd's files",
                        &[&code(&value)],
                    ));
                }
                "Group" => self.commands.insert(0, format!("groupadd {path}")),
                "WorkingDirectory" => self.commands.push(format!("mkdir -p {path}")),
                "ReadWritePaths" | "ReadWriteDirectories" => {
                    self.commands.extend(value.split(' ').map(|it| {
                        format!("mkdir -p {}", single_quote(it.trim_start_matches(['-', '+'])))
                    }));
                }
                "Type" if ["forking", "dbus"].contains(&value.as_str()) => {
                    return Err(Obstacle(line_of(&key), not_in_lab(&format!("Type={value}"))));
                }
                "EnvironmentFile"
                    if self.files.iter().all(|it| it.0 != value.trim_start_matches('-')) =>
                {
                    // Without the file's settings, every result would be about etcd's defaults.
                    if source
                        .line_of("listen-client-urls")
                        .or(source.line_of("advertise-client-urls"))
                        .is_none()
                    {
                        return Err(Obstacle(
                            line_of(&key),
                            missing_file(value.trim_start_matches('-')),
                        ));
                    }
                    self.files.push((value.trim_start_matches('-').into(), String::new()));
                    review.assume(fill(
                        "`{0}` sets nothing else",
                        &[&code(value.trim_start_matches('-'))],
                    ));
                }
                "ExecStart" if !value.is_empty() => {
                    let shell = r#"(?:\S*/(?:ba)?sh\s+-c\s+["'](?:\w+=(?:\$\([^)]*\)|\S*)\s+|exec\s+)*|\S*/env\s+)?"#;
                    let found =
                        pattern(&format!(r#"^[-@+!]*{shell}((?:[^\s"']*/)?etcd)(?:[\s"']|$)"#))
                            .captures(&value);
                    let program = value.split(' ').next().unwrap_or_default();
                    let other = || Obstacle(line_of(&key), not_in_lab(program));
                    self.supply_program(&found.ok_or_else(other)?[1], &[]);
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn supply_for_pod(&mut self, text: &str, source: &Source) -> Result<(), Obstacle> {
        self.is_pod = true;
        self.files.push((KUBELET_DROP_IN.0.into(), KUBELET_DROP_IN.1.into()));

        // The kubelet reports a syntax error.
        let Ok(leaves) = yaml_tree::leaves(text) else { return Ok(()) };
        let values = |keys: &'static str| {
            leaves
                .iter()
                .filter(move |it| it.keys.join(".").ends_with(keys))
                .map(|it| it.text.as_str())
        };
        let image = values("spec.containers.image").next().unwrap_or_default();
        if image_release(image).is_none() || values("spec.containers.image").count() > 1 {
            return Err(Obstacle(
                source.find("image:").unwrap_or(1),
                not_in_lab(&format!("image: {image}")),
            ));
        }
        if values("spec.hostNetwork").all(|it| it != "true") {
            return Err(source
                .obstacle(fill("The lab runs a pod's etcd only with `hostNetwork: true`", &[])));
        }
        self.commands
            .extend(values("hostPath.path").map(|it| format!("mkdir -p {}", single_quote(it))));
        Ok(())
    }

    /// Replaces a script by a unit with the words and variables that the shell has given etcd. **Why?** can
    /// point at the lines of a unit, and not at those of a script.
    pub(crate) fn replace_script(&mut self, start: &Start) {
        if self.files.iter().any(|it| it.0 == SCRIPT) {
            self.files.retain(|it| it.0 != SCRIPT && it.0 != UNIT);
            let variables = start.execution.env.iter().map(|it| {
                format!("Environment={}\n", unit_word(&format!("{}={}", it.name, it.value)))
            });
            self.add_unit(&format!(
                "{IN_HOME}\n{}{}",
                variables.collect::<String>(),
                exec_start(&start.execution.args)
            ));
        }
    }

    pub(crate) async fn install(&self, bench: &mut Bench) {
        for (path, text) in &self.files {
            bench.write(path, text).await;
        }
        for command in &self.commands {
            let _ = bench.run(command).await;
        }
    }

    /// `None` if etcd's process never begins.
    pub(crate) async fn start(&self, bench: &mut Bench) -> Option<Start> {
        let units = if self.is_pod { "containerd kubelet" } else { "etcd" };
        let _ = bench
            .run(&format!("systemctl daemon-reload; systemctl start --no-block {units}"))
            .await;
        let mut execution = None;
        for _ in 0..START_S_MAX {
            bench.wait(1).await;
            execution = bench.server().await;
            if execution.is_some() {
                break;
            }
        }

        let manifest = self.files.iter().find(|it| it.0 == MANIFEST);
        let image = manifest.and_then(|it| Some(pattern(r"image:.*").find(&it.1)?.as_str()));
        Some(Start {
            execution: execution?,
            release: image.and_then(image_release).unwrap_or(bench.profile.release()),
        })
    }
}

/// The setting that starts etcd with these arguments, each on a line of its own.
pub(crate) fn exec_start(words: &[String]) -> String {
    let lines = words.iter().map(|it| format!(" \\\n  {}", unit_word(&it.replace('$', "$$"))));
    format!("ExecStart=/usr/bin/etcd{}", lines.collect::<String>())
}

fn unit_word(word: &str) -> String {
    let word = word.replace('%', "%%");
    let is_plain =
        !word.is_empty() && !word.contains(|c: char| c.is_whitespace() || "\"'\\;".contains(c));
    if is_plain { word } else { format!("{word:?}") }
}

fn has_section(text: &str) -> bool {
    text.lines().any(|it| it.trim_start().starts_with('['))
}

/// The lines that only set a variable, as a script.
fn assignments(lines: &[String]) -> String {
    let assignment = pattern(r"^\s*(export\s+)?\w+=\S*$");
    lines.iter().filter(|it| assignment.is_match(it)).map(|it| format!("{it}\n")).collect()
}

/// The command that makes the directories of the files that here-documents write.
fn make_directories(source: &Source) -> Option<String> {
    let commands = source.targets.iter().map(|it| format!("mkdir -p $(dirname {it})"));
    let script = assignments(&source.lines) + &Vec::from_iter(commands).join("\n");
    (!source.targets.is_empty()).then(|| format!("bash -c {} 2> /dev/null", single_quote(&script)))
}

fn image_release(image: &str) -> Option<Release> {
    let version = pattern(r"etcd[\w-]*:v?(3\.\d+\.\d+)").captures(image)?;
    Release::parse(&version[1]).filter(|it| it.profile >= Profile::OLDEST)
}

pub(crate) fn not_in_lab(feature: &str) -> primitives::Sentence {
    fill("`{0}` is not in this lab, so the lab cannot tell whether this works", &[&code(feature)])
}

fn missing_file(path: &str) -> primitives::Sentence {
    fill("etcd's settings are in `{0}`. Give the lab that file", &[&code(path)])
}

impl Start {
    /// The path on the machine of one that etcd sees. `None` if it is a part of etcd's container.
    pub(crate) fn outside(&self, path: &str) -> Option<String> {
        let cwd = self.execution.cwd.trim_end_matches('/');
        let path = if path.starts_with('/') { path.to_string() } else { format!("{cwd}/{path}") };
        let Some(container) = &self.execution.container else { return Some(path) };
        let mounts = container.mounts.iter().filter_map(|it| {
            let rest = path.strip_prefix(it.inside.trim_end_matches('/'))?;
            (rest.is_empty() || rest.starts_with('/'))
                .then(|| (rest.len(), format!("{}{rest}", it.outside)))
        });
        mounts.min().map(|it| it.1)
    }

    /// The settings as etcd has understood them. `None` if it rejects them.
    pub(crate) async fn read_flags(
        &self,
        source: &Source,
        bench: &mut Bench,
    ) -> Result<Option<EtcdFlags>, Obstacle> {
        let Execution { args, env, .. } = &self.execution;
        let env = Vec::from_iter(env.iter().map(|it| (it.name.clone(), it.value.clone())));
        let missing = std::cell::RefCell::new(None);
        let parse = |config: Option<&String>| {
            let read = |path: &str| {
                let text = config.cloned().map(String::into_bytes);
                text.ok_or_else(|| missing.replace(Some(path.to_string())).unwrap_or_default())
            };
            EtcdFlags::parse_for_release(self.release, etcdmain::Host::Simulated, args, &env, &read)
        };

        // The first attempt tells which configuration file it needs.
        let mut flags = parse(None);
        if let Some(path) = missing.clone().into_inner().and_then(|it| self.outside(&it)) {
            missing.take();
            flags = parse(bench.read(&path).await.as_ref());
        }

        let line_of =
            |flag: &str| source.line_of(flag.trim_start_matches('-')).unwrap_or(source.main_line());
        match (flags, missing.take()) {
            (_, Some(path)) => Err(Obstacle(line_of("config-file"), missing_file(&path))),
            (Err(FlagError::Unsupported(feature)), _) => {
                Err(Obstacle(line_of(&feature), not_in_lab(&feature)))
            }
            (Err(FlagError::Help | FlagError::Version), _) => Err(source
                .obstacle(fill("These commands neither start etcd nor write a file for it", &[]))),
            (Ok(flags), _) if flags.auth_token.starts_with("jwt") => {
                Err(Obstacle(line_of("auth-token"), not_in_lab("--auth-token=jwt")))
            }
            (flags, _) => Ok(flags.ok()),
        }
    }

    pub(crate) fn release(&self) -> Release {
        self.release
    }
}

//! Plays the journeys of `tests/stored`: one visitor's steps through the page, one on each line.
//!
//! Two spaces separate a step's arguments, and `@ID` in a selector is a test id. Files are those of
//! the same commit, in any format's directory.
//!
//! Before the page opens:
//! - `export OPTIONS`: visits a site that `etcd-lab export` wrote. It must be the first step.
//! - `clock FILE MINUTES`: sets the time to that long after a recording. `restore` also restores its
//!   storage, and `reload` also reloads its tab.
//! - `publish`: starts the teacher's site, which is down until then.
//!
//! Actions:
//! - `open`, `visit`: opens a query or a recorded link, with or without waiting for a cluster. A second
//!   argument extends the link's query, or is `cut off`. `follow` opens the link in a field.
//! - `click`, `type`, `choose`, `move`: clicks and confirms, fills a field, chooses a file, or plays.
//! - `enter`, `exec`: types a command, or runs it through the page API. `load` loads a session file.
//! - `stop-before STEP`, `forward STEP`: presents until that step begins, or has ended.
//! - `include FILE`: takes the steps of a file.
//!
//! Checks, which wait:
//! - `see`, `count`: elements. `has`, `shown`: test ids that are in the document, or visible.
//! - `text`, `value`: a part of the elements' text or value. `outcomes`, `answers`: all of their
//!   `data-outcome`s, or counts and marks.
//! - `members`, `seed`, `branch`: the cluster's state.
//! - `progress FILE`: the stored progress has every line of the file.
//! - `run COMMAND WORDS`: the command prints these words. `until` repeats it until it does.
//! - `download SELECTOR PART…`: a click saves a file with these parts. `files`: the site has these.
//! - `trace NAME`: the run equals that of an earlier journey's step with this name.

use etcd_lab_tests::user::download;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::locator::testid;
use etcd_lab_tests::mock_host::MockHost;
use etcd_lab_tests::program::{self, ExportedSite};
use etcd_lab_tests::user::{choose_binary_file, focus_console};
use serde_json::{Value, json};
use test_support::stored_file_beside;

use crate::demonstrations::{advance_to, play};
use crate::puzzles::click_move;
use crate::stored::read_text;

/// The address of the teacher's site in the recordings.
const RECORDED_SITE: &str = "http://127.0.0.1:18200/";

/// Writes a recording to the browser's storage. `args` are the recording, and whether its tab is
/// restored too.
const RESTORE: &str = "(async ({local, session, databases}, hasTab) => {
    const revive = (_, it) => it?.$ ? Uint8Array.from(atob(it.bytes), (letter) => letter.charCodeAt(0))
        : Array.isArray(it?.map) ? new Map(it.map) : it;
    Object.assign(localStorage, local);
    Object.assign(sessionStorage, hasTab ? session : {});
    for (const {name, version, stores} of JSON.parse(JSON.stringify(databases), revive)) {
        const request = indexedDB.open(name, version);
        request.onupgradeneeded = () => stores.forEach(({name, indexes, keys, values}) => {
            const store = request.result.createObjectStore(name);
            indexes.forEach((index) => store.createIndex(...index));
            keys.forEach((key, at) => store.put(values[at], key));
        });
        await new Promise((onsuccess, onerror) => Object.assign(request, {onsuccess, onerror}));
        request.result.close();
    }
})(...args)";

/// The virtual time and trace hash of each `trace` step.
pub(crate) type Traces = BTreeMap<String, (Value, String)>;

/// Plays a paragraph of a `journeys.txt`.
pub(crate) fn play_journey(file: &Path, steps: &str, traces: &mut Traces) {
    let mut lines = steps.lines().filter(|line| !line.starts_with('#')).peekable();
    let export = lines.next_if(|line| line.starts_with("export "));
    let commit = file.parent().and_then(Path::file_name).expect("a commit");
    let courses = test_support::workspace_path("tests/stored/courses").join(commit);
    let site = export.map(|line| program::export(&courses, line.split(' ').skip(1)));

    let mut journey = Journey::start(file, &courses, site.as_ref(), traces);
    println!("{}", steps.lines().next().unwrap_or_default());
    lines.for_each(|line| journey.take_step(line));
}

/// One visitor, who begins with empty storage.
struct Journey<'t> {
    lab: LabPage,
    /// The `journeys.txt`.
    file: PathBuf,
    teachers_site: MockHost,
    traces: &'t mut Traces,
}

/// A line, split into its parts.
struct Step<'l> {
    line: &'l str,
    verb: &'l str,
    object: &'l str,
    argument: &'l str,
    /// The object as a selector.
    css: String,
}

impl<'t> Journey<'t> {
    fn start(
        file: &Path,
        courses: &Path,
        site: Option<&ExportedSite>,
        traces: &'t mut Traces,
    ) -> Journey<'t> {
        // Not every commit has courses.
        let teachers_site =
            MockHost::start(courses.ancestors().find(|it| it.is_dir()).expect("a directory"));
        teachers_site.site().allows_any_origin = true;
        teachers_site.site().is_down = true;
        let lab = site.map_or_else(LabPage::start, |site| LabPage::from_dist(site.dir.clone()));
        lab.resize(1366, 768);
        Journey { lab, file: file.into(), teachers_site, traces }
    }

    fn read(&self, file: &str) -> String {
        read_text(&stored_file_beside(&self.file, file))
            .replace(RECORDED_SITE, &self.teachers_site.url())
    }

    fn take_step(&mut self, line: &str) {
        println!("{line}");
        let (verb, rest) = line.split_once(' ').expect("a verb and its object");
        let (object, argument) = rest.split_once("  ").unwrap_or((rest, ""));
        let step = Step { line, verb, object, argument, css: expand_test_ids(object) };
        match verb {
            "publish" => self.teachers_site.site().is_down = false,
            "clock" | "restore" | "reload" => self.restore(&step),
            "include" => self.read(object).lines().for_each(|line| self.take_step(line)),
            "trace" => {
                let trace = (self.lab.state()["time_ms"].clone(), self.lab.trace_hash());
                assert_eq!(*self.traces.entry(object.into()).or_insert(trace.clone()), trace);
            }
            _ => self.act(&step),
        }
    }

    fn act(&self, step @ Step { object, argument, css, .. }: &Step<'_>) {
        let lab = &self.lab;
        match step.verb {
            "open" => lab.open(&self.address(step)),
            "visit" => lab.goto(&self.address(step)),
            "follow" => lab.open(without_origin(&self.join_all(css, "it.value"))),
            "click" => {
                lab.eval("window.confirm = () => true");
                lab.find(css).click();
            }
            "type" => lab.find(css).fill(&argument.replace("\\n", "\n")),
            "choose" => {
                let bytes =
                    fs::read(stored_file_beside(&self.file, argument)).expect("a recording");
                choose_binary_file(lab, css, argument, &bytes);
            }
            "move" => click_move(lab, object),
            "enter" => {
                focus_console(lab);
                lab.type_line(object);
            }
            "exec" => drop(lab.exec_api(object)),
            "load" => drop(lab.act(json!({"kind": "load", "text": self.read(object)}))),
            "stop-before" => advance_to(lab, object),
            "forward" => play(lab, object),
            _ => self.check(step),
        }
    }

    fn check(&self, step: &Step<'_>) {
        let lab = &self.lab;
        let &Step { line, object, argument, ref css, .. } = step;
        let until = |holds: &dyn Fn() -> bool| lab.wait_until(line, holds);
        let ids = || object.split(' ').map(testid);
        match step.verb {
            "see" => lab.find(css).wait(),
            "count" => until(&|| lab.find(css).count().to_string() == argument),
            "has" => ids().for_each(|css| lab.find(&css).wait()),
            "shown" => ids().for_each(|css| {
                until(&|| self.join_all(&css, "it.checkVisibility()").contains("true"));
            }),
            "text" => until(&|| self.join_all(css, "it.textContent").contains(argument)),
            "value" => until(&|| self.join_all(css, "it.value").contains(argument)),
            "outcomes" => until(&|| {
                self.join_all(&format!("{css} [data-outcome]"), "it.dataset.outcome") == argument
            }),
            "answers" => until(&|| {
                let given = "[data-testid=results-answers] [data-count]:not([data-count='0'])";
                self.join_all(given, "`${it.dataset.count} ${it.dataset.right}`") == object
            }),
            "members" => until(&|| {
                lab.eval("return etcdlab.state().members.map((it) => it.status).join(' ')")
                    == object
            }),
            "seed" | "branch" => {
                until(&|| {
                    lab.eval(&format!("return `${{etcdlab.state().{}}}`", step.verb)) == object
                });
            }
            "progress" => until(&|| {
                let stored = lab.stored("lessons");
                self.read(object).lines().all(|line| stored.lines().any(|it| it == line))
            }),
            "run" => assert_eq!(self.run(object), argument),
            "until" => until(&|| self.run(object) == argument),
            "download" => {
                let file = download(lab, css);
                assert!(argument.split("  ").all(|part| file.contains(part)), "{line}: {file}");
            }
            "files" => {
                let all = "Promise.all(args.map((path) => fetch(path).then((it) => it.ok)))";
                let found = lab.await_promise(all, object.split(' ').map(Value::from).collect());
                assert!(!found.to_string().contains("false"), "{line}: {found}");
            }
            _ => panic!("unknown step: {line}"),
        }
    }

    /// The query and fragment that `open` or `visit` leads to.
    fn address(&self, &Step { object, argument, .. }: &Step<'_>) -> String {
        let link = if object.starts_with('?') { object.into() } else { self.read(object) };
        let link = without_origin(&link);
        match argument {
            "cut off" => link[..link.len() - 40].into(),
            more => link.replacen('#', &format!("{more}#"), 1),
        }
    }

    /// The words of an expression, for each element `it` that a selector finds.
    fn join_all(&self, css: &str, expression: &str) -> String {
        let all = format!("[...document.querySelectorAll({})]", json!(css));
        let text = self.lab.eval(&format!("return {all}.map((it) => {expression}).join(' ')"));
        join_words(text.as_str().expect("a text"))
    }

    fn run(&self, command: &str) -> String {
        self.lab.await_promise("etcdlab.ready.then(() => true)", vec![]);
        self.lab.act(json!({"kind": "play"}));
        join_words(&self.lab.exec_api(command).1)
    }

    /// Sets the clock to some minutes after a recording, and restores as much of it as the verb asks.
    fn restore(&self, step: &Step<'_>) {
        let lab = &self.lab;
        let recording: Value = serde_json::from_str(&self.read(step.object)).expect("JSON");
        let minutes: u64 = step.argument.parse().expect("minutes");
        let now_ms = recording["now"].as_u64().expect("a time") + minutes * 60_000;
        let source = format!(
            "{{ const {{now}} = Date, shift = {now_ms} - now(); Date = class extends Date {{
                static now = () => now() + shift;
                constructor(...args) {{ super(...args.length ? args : [Date.now()]) }}
            }} }}"
        );
        lab.call_cdp("Page.addScriptToEvaluateOnNewDocument", json!({"source": source}));
        if step.verb == "clock" {
            return;
        }

        // A document of the same origin, in which the lab does not run.
        lab.goto("manifest.webmanifest");
        let has_tab = step.verb == "reload";
        lab.await_promise(RESTORE, vec![recording.clone(), has_tab.into()]);
        if has_tab {
            let url = lab.url() + without_origin(recording["url"].as_str().expect("a URL"));
            lab.eval(&format!("history.replaceState(null, '', {})", json!(url)));
            lab.reload();
        }
    }
}

fn join_words(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

fn without_origin(link: &str) -> &str {
    link[link.find('?').expect("a query")..].trim()
}

/// Replaces each `@ID` in a selector by `[data-testid=ID]`.
fn expand_test_ids(selector: &str) -> String {
    let mut parts = selector.split('@');
    let mut css = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (id, rest) = part.split_at(part.find([' ', '[', ':', ')']).unwrap_or(part.len()));
        css += &format!("[data-testid={id}]{rest}");
    }
    css
}

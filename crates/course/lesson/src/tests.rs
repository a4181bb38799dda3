//! Tests the output for a valid lesson and the errors for invalid ones.

use lesson_data::{Block, HighlightTarget, Inline, Lesson};

use crate::{Course, Files, Sources, bundle, compile};

const INDEX: &str = "\
[[track]]
id = \"keys\"
title = { de = \"Schlüssel\", en = \"Keys\" }
lessons = [\"v1\"]
";

const MANIFEST: &str = r#"minutes = 6
audience = ["newcomer"]
profile = "3.5"
members = 1
fixture = "few"
start = """
etcdctl put b 2

lab stop m1
"""

[[step]]
id = "put"
save = { before = "rev()" }
picture = ["keys a", "leader"]
solution = "etcdctl put a 1"
right = ["etcdctl put -- a 1", "etcdctl put a 1 &"]

[[step.goal]]
name = "stored"
check = 'key(a)==1 && rev()>saved(before)'

[[step.wrong]]
way = "etcdctl put a 2\n^C"
reason = "key a is 2"

[[step.wrong]]
way = "etcdctl get a"
reason = "key a does not exist"
"#;

const TEXT: &str = "# Title

About `it`.

## step put: Store

Store 1.

### predict

How?

- [ ] So
- [x] Or `so`

Because.

### goal stored

The key `a` holds 1.

Not yet: {why}.

### hint

One.

### hint

`etcdctl put KEY VALUE`

### hint

```sh
etcdctl put a 1
```

### after

Done.

```run fails
# a comment
etcdctl gte a
```

## quiz

### question

What?

- [x] x
- [ ] y

Why.

## debrief

- Well
  done
";

const FIXTURE: &str = "# some keys\n/a\tone\n/it's\ttwo\n";

fn valid_files() -> Files {
    let all = [
        ("index.toml", INDEX),
        ("v1/lesson.toml", MANIFEST),
        ("v1/en.md", TEXT),
        ("fixtures/few.txt", FIXTURE),
    ];
    all.into_iter().map(|(path, text)| (path.to_string(), text.to_string())).collect()
}

/// The valid lesson with one replacement.
fn files_with_change(file: &str, from: &str, to: &str) -> Files {
    let mut files = valid_files();
    let text = files.get_mut(file).expect("it is there");
    assert!(text.contains(from), "{from}");
    *text = text.replacen(from, to, 1);
    files
}

/// The errors and the warnings.
fn problems(course: &Course) -> Vec<String> {
    course.problems.iter().chain(&course.warnings).map(ToString::to_string).collect()
}

#[test]
fn a_valid_lesson_compiles() {
    let course = compile(&valid_files());
    assert_eq!(problems(&course), Vec::<String>::new());
    let [compiled] = &course.lessons[..] else { panic!("one lesson") };
    let [lesson] = &compiled.lessons[..] else { panic!("one language") };
    assert_eq!((lesson.title.as_str(), lesson.summary.as_str()), ("Title", "About it."));
    assert_eq!((lesson.options.members, lesson.options.profile.as_str()), (1, "3.5"));
    let fixture =
        "etcdctl put -- '/a' 'one' > /dev/null\netcdctl put -- '/it'\\''s' 'two' > /dev/null\n";
    assert_eq!(lesson.start, [fixture, "etcdctl put b 2", "lab stop m1"]);
    let [step] = &lesson.steps[..] else { panic!("one step") };
    assert_eq!(step.title, "Store");
    assert_eq!(step.step.saves, [("before".to_string(), "rev()".to_string())]);
    assert_eq!(step.step.goals[0].text, "The key a holds 1.");
    assert_eq!(step.step.goals[0].because, "{why}.");
    assert_eq!(step.goals[0][1], Inline::Code("a".into()));
    assert_eq!(step.solution, ["etcdctl put a 1"]);
    assert_eq!(step.highlights, [HighlightTarget::Keys("a".into()), HighlightTarget::Leader]);
    assert_eq!(step.hints[2], [Block::Command(vec!["etcdctl put a 1".into()])]);
    let prediction = step.prediction.as_ref().expect("it asks");
    assert_eq!((prediction.correct_option, prediction.options.len()), (1, 2));
    let item = vec![Inline::Text("Well done".into())];
    assert_eq!(lesson.debrief, [Block::List { is_ordered: false, items: vec![item] }]);
    let ways = &compiled.tests[0];
    assert_eq!(ways.wrong[0].lines, ["etcdctl put a 2", "^C"]);
    assert_eq!((ways.right.len(), ways.settle_s, ways.line, ways.wrong[0].line), (2, 30, 13, 24));
    let shown = &ways.run_blocks[0];
    assert_eq!((shown.fails, shown.file.as_str(), shown.line), (true, "v1/en.md", 42));
    assert_eq!(compiled.words_max, 11);
}

#[test]
fn the_index_refers_to_the_bundled_file_names() {
    let name = |file: &str, bytes: &[u8]| file.replace(".bin", &format!("-{}.bin", bytes.len()));
    let mut sources = Sources::from(&files_with_change("v1/en.md", "One.", "![A ring](ring.gif)"));
    sources.add("v1/ring.gif", b"GIF89a".to_vec(), &name);
    sources.add("v1/unused.gif", b"GIF89a".to_vec(), &name);
    let mut course = sources.compile();
    let files = bundle(&sources, &mut course, &name);
    let [image, lesson] = &files[..] else { panic!("two files") };
    assert_eq!((&*image.name, &*image.bytes), ("lessons/images/ring.gif", &b"GIF89a"[..]));
    let name = &lesson.name;
    assert_eq!(lesson.source, "lessons/v1.en.bin");
    assert_eq!(*name, format!("lessons/v1.en-{}.bin", lesson.bytes.len()));
    assert_eq!(course.index.lessons[0].texts[0].file, *name);
    let lesson: Lesson = primitives::decode(&lesson.bytes).expect("a lesson");
    assert_eq!((lesson.id.as_str(), lesson.steps.len()), ("v1", 1));
    assert_eq!(course.index.tracks[0].titles[0], ("en".to_string(), "Keys".to_string()));
}

/// Asserts that a change causes the given problem.
fn assert_problem(file: &str, from: &str, to: &str, finding: &str) {
    let course = compile(&files_with_change(file, from, to));
    let found = problems(&course);
    assert!(found.iter().any(|text| text.starts_with(finding)), "{finding}: {found:#?}");
    // Only an error stops the lesson.
    let is_stopped = course.problems.iter().any(|it| it.file.starts_with("v1/"));
    let standards = ["should", "but the limit", "add a sentence", "appears twice", "no way runs"];
    let is_standard = standards.iter().any(|it| found[0].contains(it));
    assert!(is_stopped || is_standard || !finding.starts_with("v1/"), "{finding}");
    assert!(course.lessons.is_empty() || !is_stopped, "{finding}");
}

#[test]
fn manifest_errors_are_reported_with_their_line() {
    for (from, to, finding) in [
        ("minutes = 6\n", "", "v1/lesson.toml:1: missing field `minutes`"),
        ("minutes = 6", "minutes = 6\nminuets = 3", "v1/lesson.toml:2: unknown field `minuets`"),
        ("minutes = 6", "minutes = ", "v1/lesson.toml:1: "),
        ("newcomer", "newcomers", "v1/lesson.toml:2: `audience` may contain only newcomer"),
        (
            "profile = \"3.5\"",
            "profile = \"2.3\"",
            "v1/lesson.toml:3: `profile` must be one of 3.3",
        ),
        ("members = 1", "members = 8", "v1/lesson.toml:4: `members` must be from 1 to 7"),
        ("\"few\"", "\"many\"", "v1/lesson.toml:5: there is no fixtures/many.txt"),
        (
            "audience",
            "prerequisites = [\"v9\"]\naudience",
            "v1/lesson.toml:2: there is no lesson v9",
        ),
        ("id = \"put\"", "id = \"Put it\"", "v1/lesson.toml:13: an id must start with a letter"),
        (
            "\"rev()\"",
            "\"rev(\"",
            "v1/lesson.toml:14: the check of save before is invalid: column 5",
        ),
        (
            "\"keys a\"",
            "\"moon\"",
            "v1/lesson.toml:15: unknown name in `picture`; use console, leader, member NAME, link FROM TO, messages, log, quorum, timers, revision, clock, registry, metrics, inside [NAME], connections [MACHINE], data [KEY], keys [PREFIX] or history [PREFIX]",
        ),
        (
            ", \"etcdctl put a 1 &\"",
            "",
            "v1/lesson.toml:13: this step should have at least 2 right ways, but has 1",
        ),
        (
            "\"etcdctl put a 1 &\"",
            "\"etcdctl put a 1\"",
            "v1/lesson.toml:17: this way appears twice",
        ),
        (
            "'key(a)==1 &&",
            "'key(a)==1 &",
            "v1/lesson.toml:21: the check of goal stored is invalid: column 11",
        ),
        (
            "key(a)==1 &&",
            "file(c1:/x).exists &&",
            "v1/lesson.toml:21: there is no machine c1; to name machines, use a scene that defines them",
        ),
        ("saved(before)", "saved(after)", "v1/lesson.toml:21: this step's `save` has no after"),
        ("\"key a is 2\"", "\"\"", "v1/lesson.toml:24: `reason` should be a part of the"),
        ("\"etcdctl get a\"", "\" \"", "v1/lesson.toml:28: this way has no commands"),
        ("save =", "settle_s = 601\nsave =", "v1/lesson.toml:14: `settle_s` must be at most 600"),
    ] {
        assert_problem("v1/lesson.toml", from, to, finding);
    }
    let twice = format!("{MANIFEST}{}", &MANIFEST[MANIFEST.find("[[step]]").expect("a step")..]);
    let mut files = valid_files();
    files.insert("v1/lesson.toml".into(), twice);
    let found = problems(&compile(&files));
    assert!(
        found.contains(&"v1/lesson.toml:31: step put is defined twice".to_string()),
        "{found:#?}"
    );
}

#[test]
fn text_errors_are_reported_with_their_line() {
    let long = format!("Store {}.", "1 ".repeat(120));
    for (from, to, finding) in [
        ("# Title\n", "Hello\n\n# Title\n", "v1/en.md:1: the file must start with a title,"),
        ("About `it`.\n", "", "v1/en.md:1: add a sentence below the title that"),
        ("## step put: Store", "## step put", "v1/en.md:5: a step's heading needs an id and"),
        ("## step put:", "## step pat:", "v1/en.md:5: the manifest has no step pat"),
        (
            "## step put:",
            "## step pat:",
            "v1/en.md:1: step put of the manifest (line 13) has no text",
        ),
        ("## quiz", "## quizz", "v1/en.md:47: a `##` heading must be `step ID:"),
        ("Store 1.\n", "", "v1/en.md:5: this step has no text"),
        ("Store 1.", &long, "v1/en.md:5: this step has 131 words, but the limit is 120"),
        ("- [ ] So\n", "", "v1/en.md:9: a question needs 2 to 6 options,"),
        ("- [ ] So", "- [x] So", "v1/en.md:9: exactly one option must be marked as"),
        ("Because.\n", "", "v1/en.md:9: a question should have an explanation"),
        (
            "### goal stored",
            "### goal sorted",
            "v1/en.md:18: the manifest's step put has no goal sorted",
        ),
        ("### goal stored", "### goal sorted", "v1/en.md:5: goal stored of step put has no text"),
        ("The key `a` holds 1.\n\nNot yet: {why}.\n", "", "v1/en.md:18: this goal has no text"),
        (
            "Not yet: ",
            "Soon: ",
            "v1/en.md:18: a goal's second paragraph must start with `Not yet:`",
        ),
        (
            "### hint\n\nOne.\n",
            "",
            "v1/en.md:5: this step should have 3 `### hint` sections, but has 2",
        ),
        ("One.\n", "", "v1/en.md:24: this section is empty"),
        ("### after\n\nDone.", "### later\n\nDone.", "v1/en.md:38: a `###` heading in a step must"),
        ("etcdctl put a 1\n", "etcdctl put a 7\n", "v1/en.md:35: no way runs `etcdctl put a 7`"),
        (
            "Done.",
            "Do `lab stop m1`, then `lab stop m2`.",
            "v1/en.md:40: no way runs `lab stop m2`",
        ),
        ("```run fails", "```run fail", "v1/en.md:42: unknown block `run fail`"),
        ("- [x] x", "- [x] [x](ftp://x)", "v1/en.md:53: the link to `ftp://x` is not allowed"),
        (
            "### question",
            "### goal x",
            "v1/en.md:49: this heading is misplaced: `### question` belongs",
        ),
        (
            "## debrief\n\n- Well\n  done\n",
            "",
            "v1/en.md:1: the lesson should have a `## debrief` with",
        ),
        ("- Well", "- [x] Well", "v1/en.md:60: options (`- [ ]`) are allowed only"),
    ] {
        assert_problem("v1/en.md", from, to, finding);
    }
}

const SCENE: &str = "\
members = 5
start = 'lab kill m5'
holds = ['healthy()==4']
title = { de = 'Vier', en = 'Four' }
about = { de = 'Einer ist `tot`.', en = 'One is `dead`.' }
";

/// The valid lesson with a scene in place of its session options.
#[test]
fn a_lesson_starts_from_its_scene() {
    let mut files =
        files_with_change("v1/lesson.toml", "profile = \"3.5\"\nmembers = 1", "scene = \"four\"");
    let found = problems(&compile(&files));
    assert_eq!(found, ["v1/lesson.toml:3: there is no scene four; available scenes: "]);
    files.insert("scenes/four.toml".into(), SCENE.into());
    let course = compile(&files);
    assert_eq!(problems(&course), Vec::<String>::new());
    let lesson = &course.lessons[0].lessons[0];
    assert_eq!(lesson.options.members, 5);
    assert_eq!(lesson.start[0], "lab kill m5", "before the fixture's keys");
    let [scene] = &course.index.scenes[..] else { panic!("one scene") };
    let languages: Vec<&str> = scene.texts.iter().map(|text| text.language.as_str()).collect();
    assert_eq!((scene.name.as_str(), languages), ("four", vec!["en", "de"]));
    assert_eq!(scene.texts[0].about[1], Inline::Code("dead".into()));
    let manifest = files.get_mut("v1/lesson.toml").expect("it is there");
    *manifest = manifest.replacen("scene =", "seed = 1\nscene =", 1);
    let found = problems(&compile(&files));
    assert_eq!(
        found,
        [
            "v1/lesson.toml:4: a lesson with a `scene` cannot set `profile`, `members`, `seed`, `v2` or `quota_backend_bytes`"
        ]
    );
}

#[test]
fn the_index_must_match_the_lesson_directories() {
    for (file, from, to, finding) in [
        ("index.toml", "[\"v1\"]", "[\"v1\", \"v2\"]", "index.toml:4: there is no v2/lesson.toml"),
        ("index.toml", "[\"v1\"]", "[\"v1\", \"v1\"]", "index.toml:4: lesson v1 appears twice"),
        (
            "index.toml",
            "[\"v1\"]",
            "[]",
            "v1/lesson.toml:1: add this lesson to a track in index.toml",
        ),
        ("index.toml", ", en = \"Keys\"", "", "index.toml:2: track keys has no title in en"),
        (
            "fixtures/few.txt",
            "/a\tone",
            "/a one",
            "fixtures/few.txt:2: each line of a fixture must be",
        ),
    ] {
        assert_problem(file, from, to, finding);
    }
    let mut missing = valid_files();
    missing.remove("v1/en.md");
    missing.remove("index.toml");
    assert_eq!(problems(&compile(&missing))[0], "index.toml:1: this file is missing");
    missing.insert("index.toml".into(), INDEX.into());
    assert_eq!(problems(&compile(&missing)), ["v1/en.md:1: this file is missing"]);
}

#[test]
fn a_translation_must_be_complete_and_have_custom_reasons() {
    let mut both = valid_files();
    both.insert("v1/de.md".into(), TEXT.replace("{why}.", "noch nicht."));
    let course = compile(&both);
    assert_eq!(problems(&course), Vec::<String>::new());
    let languages: Vec<&str> =
        course.index.lessons[0].texts.iter().map(|text| text.language.as_str()).collect();
    assert_eq!(languages, ["en", "de"]);
    both.insert("v1/de.md".into(), TEXT.replace("Not yet: {why}.\n", ""));
    let found = problems(&compile(&both));
    assert_eq!(found.len(), 1, "{found:#?}");
    assert!(
        found[0].starts_with("v1/de.md:18: a translated goal should have a `Not yet:`"),
        "{found:#?}"
    );
}

#[test]
fn all_problems_are_reported_at_once() {
    let mut files = files_with_change("v1/lesson.toml", "'key(a)==1", "'kee(a)==1");
    let text = files.get_mut("v1/en.md").expect("it is there");
    *text = text.replacen("### after", "### later", 1).replacen("- [ ] y\n", "", 1);
    let course = compile(&files);
    assert!(course.problems.len() >= 3, "{:#?}", problems(&course));
    assert!(course.lessons.is_empty());
}

#[test]
fn paths_are_read_and_must_name_existing_lessons() {
    let with_path = |lessons: &str| {
        let mut files = valid_files();
        let path =
            format!("\n[[path]]\nid = \"p\"\ntitle = {{ en = \"P\" }}\nlessons = {lessons}\n");
        files.entry("index.toml".into()).or_default().push_str(&path);
        compile(&files)
    };
    let course = with_path("[\"v1\"]");
    assert_eq!((course.problems.len(), course.outline.paths[0].lessons.len()), (0, 1));
    for (lessons, finding) in
        [("[\"v9\"]", "in no track"), ("[\"v1\", \"v1\"]", "twice"), ("[]", "no lessons")]
    {
        let found = problems(&with_path(lessons));
        assert!(found.iter().any(|text| text.ends_with(finding)), "{finding}: {found:?}");
    }
}

#[test]
fn a_path_consists_of_its_chapters_and_warns_of_what_it_has_not_shown() {
    let findings = |introduces: &str, audience: &str, from: &str, to: &str| {
        let mut files = files_with_change("v1/en.md", from, to);
        files.retain(|path, _| path != "v1/de.md");
        files.insert("v0/en.md".into(), TEXT.replace("Store 1.", "Store a **key**."));
        files.insert("v0/lesson.toml".into(), format!("introduces = {introduces}\n{MANIFEST}"));
        let chapter = |id| format!("[[path.chapter]]\ntitle.en = 'C'\nlessons = ['{id}']\n");
        let index = INDEX.replace("[\"v1\"]", "['v0', 'v1']")
            + &format!("[[path]]\nid = 'p'\ntitle.en = 'P'\naudience = ['{audience}']\n")
            + &chapter("v0")
            + &chapter("v1");
        files.insert("index.toml".into(), index);
        let course = compile(&files);
        assert_eq!(course.problems, []);
        assert_eq!(course.outline.paths[0].lessons, ["v0", "v1"]);
        let is_wanted = |it: &&crate::Problem| {
            it.text.contains("never shows")
                || it.file.starts_with("v1") && it.text.contains("needs")
        };
        let found = course.warnings.iter().filter(is_wanted);
        Vec::from_iter(
            found.filter_map(|it| it.text.split('`').rev().find(|it| it.starts_with(['e', '-']))),
        )
        .join(", ")
    };
    let hinted = "Store 1.\n\n### hint\n\nUse `put`.";
    for (introduces, audience, task, expected) in [
        ("['etcdctl put']", "newcomer", "Store 1.", ""),
        ("['key']", "newcomer", "Store 1.", "etcdctl put"),
        ("['key']", "newcomer", "Store 1 with `put`.", ""),
        ("['key']", "newcomer", hinted, "etcdctl put"),
        ("['key']", "cka", hinted, ""),
        ("['etcdctl put', '--lease']", "cka", "Store 1.", "--lease"),
    ] {
        assert_eq!(
            findings(introduces, audience, "Store 1.", task),
            expected,
            "{introduces} {task}"
        );
    }
}

#[test]
fn a_wrong_option_can_say_why_it_is_wrong() {
    let course = compile(&files_with_change("v1/en.md", "- [ ] So\n", "- [ ] So\n  - Not so.\n"));
    assert_eq!(course.translations.differences, compile(&valid_files()).translations.differences);
    let question = course.lessons[0].lessons[0].steps[0].prediction.clone().expect("a question");
    assert_eq!(question.rebuttals, [vec![Inline::Text("Not so.".into())], Vec::new()]);
}

#[test]
fn characters_that_editors_insert_are_accepted_or_named() {
    for (from, to) in [("# Title", "\u{feff}# Title"), ("## step", "##\u{a0}step")] {
        assert_eq!(
            problems(&compile(&files_with_change("v1/en.md", from, to))),
            Vec::<String>::new()
        );
    }
    for (from, to, hint) in [
        ("\"3.5\"", "\u{201c}3.5\u{201d}", "curly quotes"),
        ("members = 1", "members\u{a0}= 1", "non-breaking space"),
    ] {
        let found = problems(&compile(&files_with_change("v1/lesson.toml", from, to)));
        assert!(found.iter().any(|text| text.contains(hint)), "{hint}: {found:?}");
    }
}

#[test]
fn non_breaking_spaces_in_a_text_are_spaces() {
    let course = compile(&files_with_change("v1/en.md", TEXT, &TEXT.replace(' ', "\u{a0}")));
    assert_eq!(problems(&course), Vec::<String>::new());
    assert_eq!(course.lessons[0].lessons, compile(&valid_files()).lessons[0].lessons);
}

#[test]
fn windows_files_and_stray_texts_give_the_same_lesson() {
    let windows =
        |(path, text): (String, String)| (path, format!("\u{feff}{}", text.replace('\n', "\r\n")));
    let mut other: Files = valid_files().into_iter().map(windows).collect();
    other.extend(
        ["v1/README.md", "v1/notes.md", "v1/old/en.md"].map(|path| (path.into(), "x".into())),
    );
    let course = compile(&other);
    assert_eq!(problems(&course), Vec::<String>::new());
    assert_eq!(course.lessons[0].lessons, compile(&valid_files()).lessons[0].lessons);
}

#[test]
fn answer_fields_are_found_in_calls_but_not_in_strings_or_patterns() {
    let check = r#"'answer(n)==1 && out(/answer(x)/) && key(a)!="answer(y)" && answer("a b") && answer(n) &&"#;
    let course = compile(&files_with_change("v1/lesson.toml", "'key(a)==1 &&", check));
    assert_eq!(course.lessons[0].guidance[0][0].answers, [(0, "n".into()), (0, "a b".into())]);
}

#[test]
fn a_condition_needs_both_its_check_and_its_text() {
    let table = "\n[[step.dead_end]]\nname = \"gone\"\ncheck = \"compacted()\"\nway = \"ls\"\n";
    let mut both =
        files_with_change("v1/en.md", "### after", "### dead end gone\n\nToo late.\n\n### after");
    assert_eq!(
        problems(&compile(&both)),
        ["v1/en.md:38: the manifest's step put has no dead end gone"]
    );
    both.insert("v1/lesson.toml".into(), format!("{MANIFEST}{table}"));
    let compiled = &compile(&both).lessons[0];
    let condition = &compiled.guidance[0][0].conditions[0];
    assert!(condition.is_dead_end);
    assert_eq!(compiled.lessons[0].steps[0].step.saves[1].0, condition.name);
    both.insert("v1/en.md".into(), TEXT.into());
    assert_eq!(
        problems(&compile(&both)),
        ["v1/en.md:5: step put needs a `### dead end gone` section"]
    );
}

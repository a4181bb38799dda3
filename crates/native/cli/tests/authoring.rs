//! `etcd-lab export` and `etcd-lab serve --lessons`, with a minimal page in place of the real one.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Stdio};

use serde_json::Value;
use site::names::{hashed_name, is_hashed_name};

use crate::lessons::{INDEX, MANIFEST, TEXT};
use crate::support::{TempDir, check_lessons, etcd_lab, run};

/// A directory with a page in `page` and a lesson in `mine` that uses a built-in scene.
fn workspace(name: &str) -> TempDir {
    let dir = TempDir::new(name);
    for path in ["page/lessons", "mine/x1"] {
        std::fs::create_dir_all(dir.0.join(path)).expect("a directory");
    }
    let indexes = publish::INDEXES.map(|name| hashed_name(name, b""));
    indexes.iter().for_each(|name| dir.write(&format!("page/{name}"), ""));
    let script = format!("fetch('./{}')", indexes.join("', './"));
    let boot = hashed_name("boot.js", script.as_bytes());
    let sizes = serde_json::json!({ &boot: script.len(), &indexes[0]: 0 });
    let build = serde_json::json!({ "isDevelopment": false, "required": [boot, indexes[0]], "sizes": sizes });
    dir.write(&format!("page/{boot}"), script);
    dir.write("page/service-worker.js", format!("const BUILD = {build};\nrun()"));
    dir.write("page/index.html", format!("<html><head><script src=\"./{boot}\"></script></head>"));
    dir.write("mine/index.toml", INDEX);
    dir.write("mine/x1/lesson.toml", MANIFEST.replace("members = 1", "scene = \"learner\""));
    dir.write("mine/x1/en.md", TEXT.replace("One.", "![A ring](ring.gif)"));
    dir.write("mine/x1/ring.gif", "GIF89a");
    dir
}

fn export(dir: &TempDir, out: &str) -> (i32, String, String) {
    run(etcd_lab(&["export", out, "--page", "page", "--lessons", "mine"]).current_dir(&dir.0))
}

/// The files that the exported service worker lists. Checks their hashes, sizes and references.
fn listed_files(dir: &TempDir) -> Vec<String> {
    let text = |name: &str| String::from_utf8_lossy(&dir.read(&format!("out/{name}"))).into_owned();
    let worker = text("service-worker.js");
    let json = worker.trim_start_matches("const BUILD = ").trim_end_matches(";\nrun()");
    let build: Value = serde_json::from_str(json).expect("a file list");
    let sizes = build["sizes"].as_object().expect("sizes");
    for (name, size) in sizes {
        let bytes = dir.read(&format!("out/{name}"));
        assert!(is_hashed_name(name) && name.contains(&site::names::short_hash(&bytes)), "{name}");
        assert_eq!(*size, bytes.len(), "{name}");
    }
    let boot = build["required"][0].as_str().expect("a name");
    assert!(text("index.html").contains(boot) && sizes.contains_key(boot));
    assert_eq!(sizes.keys().filter(|name| text(boot).contains(*name)).count(), 5);
    sizes.keys().cloned().collect()
}

#[test]
fn an_export_renames_what_changed_and_replaces_only_its_own_files() {
    let dir = workspace("export");
    assert_eq!(export(&dir, "out").0, 0);
    let first = listed_files(&dir);
    assert!(first.iter().any(|name| name.starts_with("lessons/images/ring-")), "{first:?}");
    dir.write("out/CNAME", "mine");
    dir.write("mine/x1/en.md", TEXT);
    assert_eq!(export(&dir, "out").0, 0);
    let second = listed_files(&dir);
    let gone: Vec<_> = first.iter().filter(|name| !second.contains(name)).collect();
    assert!(gone.iter().any(|name| name.starts_with("boot-")), "{gone:?}");
    assert!(gone.iter().all(|name| !dir.0.join("out").join(name).exists()), "{gone:?}");
    assert_eq!(dir.read("out/CNAME"), b"mine");

    let (code, _, error) = export(&dir, "mine");
    assert!(code == 2 && error.contains("mine is not empty"), "{error}");
    assert!(!dir.0.join("mine/index.html").exists());
    dir.write("mine/x1/en.md", TEXT.replace("One.", "![](gone.png)"));
    let (code, _, error) = export(&dir, "out");
    assert!(code == 1 && error.starts_with("mine/x1/en.md:15: the image"), "{error}");
    assert_eq!(listed_files(&dir), second);
}

#[test]
fn an_export_writes_nothing_if_a_solution_fails_or_material_is_left_out() {
    let drill = "[[drill]]\nid = 'd'\ntitle = 'D'\ntopic = 'ranges'\nreleases = ['3.7']\ntask = 'T'\n\
                 hint = 'H'\nsolution = 'ls'\n[[drill.goal]]\ntext = 'G'\ncheck = 'key(a)'\n";
    let scene = "start = \"etcdctl putt a 1\\nls\"\nholds = ['absent(a)']\ntitle.en = 'S'\nabout.en = 'S'\n";
    for (file, text, finding) in [
        ("x1/lesson.toml", MANIFEST.replace("key(a)==1", "key(b)"), "the solution does not pass"),
        ("x1/en.md", TEXT.replace("One.", "[a](?lesson=nosuch)"), "there is no lesson nosuch"),
        ("x2/lesson.toml.txt", MANIFEST.into(), "not read"),
        ("drills/own.toml", drill.into(), "its solution does not pass"),
        ("drills/Week1.toml", drill.replace("hint", "hnit"), "unknown field `hnit`"),
        ("scenes/own.toml", scene.into(), "`etcdctl putt a 1` exited with status"),
    ] {
        let dir = workspace("refused");
        let path = format!("mine/{file}");
        std::fs::create_dir_all(dir.0.join(&path).parent().unwrap()).unwrap();
        dir.write("mine/x1/lesson.toml", MANIFEST);
        dir.write(&path, text);
        let (code, _, error) = export(&dir, "out");
        assert!(code == 1 && error.contains(&path) && error.contains(finding), "{file}: {error}");
        assert!(!dir.0.join("out").exists());
    }
}

#[test]
fn the_check_refuses_a_course_that_is_too_large_for_the_page() {
    let dir = workspace("large");
    let image = std::fs::File::create(dir.0.join("mine/x1/scan.png")).unwrap();
    image.set_len(publish::PAGE_LIMITS.bytes as u64).unwrap();
    let (code, text) = check_lessons(&dir.0.join("mine"), &["--skip", "x1"]);
    assert!(code == 1 && text.contains("at most 2000 files and 20 MB"), "{text}");
}

#[test]
fn an_export_prints_the_warnings_of_a_draft_and_succeeds() {
    let dir = workspace("warnings");
    dir.write("mine/x1/en.md", TEXT.split("## debrief").next().unwrap());
    let (status, _, errors) = export(&dir, "out");
    assert_eq!(status, 0, "{errors}");
    let is_warning = |line: &str| line.starts_with("mine/x1/en.md") && line.contains(": warning: ");
    assert!(errors.lines().any(|line| is_warning(line) && line.contains("debrief")), "{errors}");
}

#[test]
fn an_export_accepts_only_the_view_that_exists() {
    let dir = workspace("export-view");
    for (view, status) in [("simple", 0), ("full", 2)] {
        let words = ["export", view, "--page", "page", "--view", view];
        assert_eq!(run(etcd_lab(&words).current_dir(&dir.0)).0, status);
    }
}

#[test]
fn an_export_names_an_address_for_reports_unless_it_could_run_code() {
    let dir = workspace("export-report");
    let export_with = |address| {
        let words = ["export", "out", "--page", "page", "--report-to", address];
        run(etcd_lab(&words).current_dir(&dir.0)).0
    };
    for refused in ["javascript:alert(1)", "https://a.example/\"><b>", "mailto:", "a.example"] {
        assert_eq!(export_with(refused), 2, "{refused}");
    }

    assert_eq!(export_with("https://a.example/new?a=1&b=2"), 0);
    let index = String::from_utf8(dir.read("out/index.html")).expect("text");
    assert!(index.contains("data-report=\"https://a.example/new?a=1&amp;b=2\""), "{index}");
}

/// The exported indexes, and the kinds of content that the page is marked as lacking.
fn exported_indexes(dir: &TempDir) -> (publish::Indexes, String) {
    let files = listed_files(dir);
    let indexes = publish::Indexes::decode(|source| {
        let stem = source.replace(".bin", "-");
        Some(dir.read(&format!("out/{}", files.iter().find(|name| name.starts_with(&stem))?)))
    });
    let indexes = indexes.expect("indexes");
    let texts = indexes.index.lessons.iter().flat_map(|card| &card.texts);
    let incidents = indexes.catalogue.incidents.iter().flat_map(|it| &it.scenario.texts);
    texts.chain(incidents).for_each(|text| assert!(files.contains(&text.file), "{}", text.file));
    let html = String::from_utf8(dir.read("out/index.html")).expect("UTF-8");
    assert_eq!(html.matches("data-missing").count(), 1, "{html}");
    (indexes, html.split('"').nth(1).expect("an attribute").into())
}

/// Gives the page the built-in lessons, as the bundler does, and returns their indexes.
fn add_built_in_lessons(dir: &TempDir) -> publish::Indexes {
    let sources = publish::read(&crate::support::lessons_dir()).expect("the lessons");
    let (files, complete, _) = publish::build_on(publish::Indexes::default(), &sources);
    for file in files {
        let name = if publish::INDEXES.contains(&file.name.as_str()) {
            hashed_name(&publish::with_all_languages(&file.name), &file.bytes)
        } else {
            file.name
        };
        dir.write(&format!("page/{name}"), file.bytes);
    }
    for (index, english) in complete.encode_for("en") {
        assert!(!String::from_utf8_lossy(&english).contains(['的', 'ü']), "{index}");
        dir.write(&format!("page/{}", hashed_name(index, b"")), english);
    }
    complete
}

#[test]
fn added_lessons_join_the_built_in_ones_with_their_translations_and_win_a_clash() {
    let dir = workspace("added");
    let export_added = || {
        let words = ["export", "out", "--page", "page", "--add-lessons", "mine"];
        run(etcd_lab(&words).current_dir(&dir.0))
    };
    let path = "[[path]]\nid = \"mine\"\ntitle = { en = \"M\" }\nlessons = [\"v1\", \"x1\"]\n";
    let keyword = "[[keyword]]\ntext = \"xyzzy\"\nlessons = [\"v2\"]\n";
    dir.write("mine/index.toml", INDEX.replace("\"t\"", "\"keys\"") + path + keyword);
    dir.write("mine/x1/lesson.toml", format!("prerequisites = [\"v1\"]\n{MANIFEST}"));
    let (code, text, _) = run(etcd_lab(&["lessons", "check", "mine"]).current_dir(&dir.0));
    assert_eq!(code, 0, "{text}");
    let (code, _, error) = export(&dir, "out");
    assert!(code == 0 && error.contains("the reference to v1 is left out"), "{error}");
    let (publish::Indexes { index, contents, .. }, missing) = exported_indexes(&dir);
    assert_eq!(missing, "cka demonstrations incidents faults exams puzzles");
    assert!(index.lessons[0].prerequisites.is_empty() && contents.paths[0].lessons == ["x1"]);

    let complete = add_built_in_lessons(&dir);
    let (code, _, error) = export_added();
    assert_eq!(code, 0, "{error}");
    let (publish::Indexes { index, contents, catalogue, .. }, missing) = exported_indexes(&dir);
    assert!(index.lessons.iter().filter(|card| card.id != "x1").eq(&complete.index.lessons));
    assert_eq!((&*missing, catalogue), ("", complete.catalogue));
    let at = index.lessons.iter().position(|card| card.id == "x1").unwrap();
    assert!(index.lessons[at - 1].track == "keys" && index.lessons[at + 1].track != "keys");
    assert_eq!(index.tracks.iter().filter(|track| track.id == "keys").count(), 1);
    assert_eq!(contents.paths.last().unwrap().lessons, ["v1", "x1"]);
    let found = |query| Vec::from_iter(contents.search(query, "en").iter().map(|hit| hit.id));
    assert_eq!(found("xyzzy"), ["v2"]);
    assert!(found("etcdctl put a 1").contains(&"x1"));
    let drills = found("context deadline exceeded").into_iter().filter(|id| *id == "no-quorum");
    assert_eq!(drills.count(), 1);

    std::fs::rename(dir.0.join("mine/x1"), dir.0.join("mine/v2")).unwrap();
    dir.write("mine/index.toml", INDEX.replace("x1", "v2"));
    let (code, _, error) = export_added();
    let warning = "mine/v2/lesson.toml:1: warning: this replaces the built-in lesson v2";
    assert!(code == 0 && error.contains(warning), "{error}");
    let cards = exported_indexes(&dir).0.index.lessons.into_iter().filter(|it| it.id == "v2");
    assert_eq!(Vec::from_iter(cards.map(|it| it.track)), ["t"]);
    let (code, _, error) = run(&mut etcd_lab(&["serve", "--lessons=a", "--add-lessons=b"]));
    assert!(code == 2 && error.contains("cannot be used with"), "{error}");
}

struct Server(Child);

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

#[test]
fn a_preview_follows_changes_and_keeps_the_last_good_version() {
    let dir = workspace("preview");
    dir.write("mine/x1/lesson.toml", format!("fixture = \"registry\"\n{MANIFEST}"));
    let mut command =
        etcd_lab(&["serve", "--port=0", "--no-open", "--page=page", "--lessons=mine"]);
    let mut server = Server(command.current_dir(&dir.0).stdout(Stdio::piped()).spawn().unwrap());
    let mut lines = BufReader::new(server.0.stdout.take().unwrap()).lines().map(Result::unwrap);
    let address = lines.find_map(|line| Some(line.split('/').nth(2)?.to_string())).unwrap();
    let get = |path: &str| {
        let mut stream = TcpStream::connect(&address).unwrap();
        let mut response = String::new();
        write!(stream, "GET /{path} HTTP/1.0\r\n\r\n").unwrap();
        stream.read_to_string(&mut response).unwrap();
        response.split_once("\r\n\r\n").unwrap().1.to_string()
    };
    let after = |known: &Value| -> Value {
        let state = known["state"].as_str().unwrap_or("none");
        serde_json::from_str(&get(&format!("preview/{state}.json"))).unwrap()
    };
    let save = |text: String| {
        dir.write("saved", text);
        std::fs::rename(dir.0.join("saved"), dir.0.join("mine/x1/en.md")).unwrap();
    };
    let good = after(&Value::Null);
    let html = get("");
    assert!(html.contains(good["version"].as_str().unwrap()), "{html}");
    assert!(get("service-worker.js").contains("\"isDevelopment\":true"));

    save(TEXT.replace("One.", "[a](b)"));
    let broken = after(&good);
    assert!(broken["problems"][0].as_str().unwrap().starts_with("mine/x1/en.md:15: the link"));
    assert_eq!((&broken["version"], get("")), (&good["version"], html));

    save(TEXT.into());
    let fixed = after(&broken);
    assert_eq!(fixed["problems"], serde_json::json!([]));
    assert_ne!(fixed["version"], good["version"]);
}

#[test]
fn lessons_without_an_index_are_all_checked_and_other_files_are_named() {
    let dir = TempDir::new("weeks");
    let image = "<svg xmlns='http://www.w3.org/2000/svg'/>";
    for week in ["Week 1", "Week 2"] {
        std::fs::create_dir_all(dir.0.join(week)).unwrap();
        dir.write(&format!("{week}/lesson.toml"), MANIFEST);
        dir.write(
            &format!("{week}/en.md"),
            TEXT.replacen("\n\n### ", "\n\n![a](Büro.svg)\n\n### ", 1),
        );
        // As macOS stores it.
        dir.write(&format!("{week}/Bu\u{308}ro.svg"), image);
    }
    assert!(String::from_utf8(dir.read("Week 1/en.md")).unwrap().contains("Büro"));
    let check = |options: &[&str]| {
        run(etcd_lab(&["lessons", "check", "--quick", "."]).args(options).current_dir(&dir.0))
    };
    let before = check(&["--strict"]).1;
    dir.write("README.md", "");
    assert_eq!(
        check(&["--strict"]).1,
        format!("./README.md: not read: lessons have no file of this name\n{before}")
    );
    std::fs::remove_file(dir.0.join("README.md")).unwrap();
    dir.write("Week 2/notes.md", "");
    let (status, out, _) = check(&[]);
    assert!(status == 0 && out.starts_with("./Week 2/notes.md: not read: "), "{out}");
    assert!(out.ends_with("2 lessons were run, 0 problems\n"), "{out}");
    assert_eq!(check(&["--strict"]).0, 1);
    dir.write("Week 2/DE.md", "");
    let (status, out, _) = check(&[]);
    assert!(status == 1 && out.contains("./Week 2/DE.md: not read: "), "{out}");
    dir.write("Week 2/en.md", b"\n\xfc");
    assert!(check(&[]).1.contains("./Week 2/en.md:2: this line is not valid UTF-8"));
}

//! Browser tests of a teacher's own lessons: the preview, `?course=`, and the rules for untrusted ones.

use etcd_lab_tests::locator::testid;

use etcd_lab_tests::browser::{LabPage, dist_dir};
use etcd_lab_tests::mock_host::MockHost;
use etcd_lab_tests::user::enter_ok;
use serde_json::{Value, json};

const MANIFEST: &str = include_str!("../../lessons/v1-first-key/lesson.toml");
const TEXT: &str = include_str!("../../lessons/v1-first-key/en.md");
const INDEX: &str = "[[track]]\nid = 'own'\ntitle = { en = 'Own' }\nlessons = ['v1']\n";
const IMAGE: &str = "<svg xmlns='http://www.w3.org/2000/svg' width='9' height='9'><script>top.ran = 1</script></svg>";
const MARKUP: &str = "Text <img src=x onerror=ran=1> ![ring](ring.svg) [again](?lesson=v1)";

type Files = [(&'static str, String); 4];

/// The built-in lesson `v1`, with a paragraph added to its first step.
fn course(paragraph: &str) -> Files {
    let heading = TEXT.lines().find(|line| line.starts_with("## step")).expect("a step");
    [
        ("index.toml", INDEX.into()),
        ("v1/lesson.toml", MANIFEST.into()),
        ("v1/en.md", TEXT.replace(heading, &format!("{heading}\n\n{paragraph}"))),
        ("v1/ring.svg", IMAGE.into()),
    ]
}

fn archive(files: &[(&str, String)]) -> Vec<u8> {
    let paths = Vec::from_iter(files.iter().map(|(path, _)| format!("My lessons/{path}")));
    let files = paths.iter().zip(files);
    zip_files::write(files.map(|(path, it)| (&path[..], it.1.as_bytes(), zip_files::FILE_MODE)))
}

/// Another origin, with the course as `lessons/` and as `lessons.zip`.
fn publish(files: &Files) -> MockHost {
    let host = MockHost::start(&dist_dir().join("words"));
    let loose = files
        .iter()
        .map(|(path, text)| (format!("lessons/{path}"), text.clone().into_bytes().into()));
    host.site().files = loose.chain([("lessons.zip".into(), archive(files).into())]).collect();
    host.site().allows_any_origin = true;
    host
}

fn drop_zip(lab: &LabPage, css: &str, bytes: &[u8]) {
    lab.eval(&format!(
        "const dataTransfer = new DataTransfer();
         dataTransfer.items.add(new File([new Uint8Array({bytes:?})], 'lessons.zip'));
         document.querySelector('{css}').dispatchEvent(new DragEvent('drop', {{dataTransfer, bubbles: true, cancelable: true}}))"
    ));
}

fn pass_first_step(lab: &LabPage) {
    lab.id("lesson-goals").wait();
    enter_ok(lab, "etcdctl put name Alice");
    lab.wait_until("the step to pass", || lab.find("[data-passed=true]").count() == 1);
}

/// The stored entries of all courses, or all the others.
fn stored(lab: &LabPage, of_courses: bool) -> Value {
    lab.goto("manual/glossary.html");
    let is_wanted = |(key, _): &(String, String)| key.starts_with("etcd-lab.course ") == of_courses;
    Value::from_iter(lab.all_stored().into_iter().filter(is_wanted).map(|it| json!(it)))
}

fn line_of(text: &str, part: &str) -> usize {
    1 + text.lines().position(|line| line.contains(part)).expect(part)
}

#[test]
fn dropped_lessons_are_checked_by_file_and_line_and_can_be_tried() {
    let lab = LabPage::start();
    lab.open("");
    assert!(!lab.requested_files().iter().any(|name| name.contains("course")));
    let files = course("[a](javascript:ran=1)\n\n![b](https://example.org/b.png)");
    drop_zip(&lab, "header", &archive(&files));
    let problems = lab.id("course-problems").text();
    for (part, reason) in [("javascript:", "the link"), ("b.png", "the image")] {
        assert!(
            problems.contains(&format!("v1/en.md:{}: {reason}", line_of(&files[2].1, part))),
            "{problems}"
        );
    }
    for (bytes, reason) in [
        (archive(&files)[..900].to_vec(), "damaged"),
        (archive(&[("notes.txt", String::new())]), "No lesson was found"),
        (archive(&[("v1/en.md", " ".repeat((20 << 20) + 1))]), "20 MB"),
    ] {
        drop_zip(&lab, "dialog.course", &bytes);
        assert!(lab.id("course-error").text().contains(reason), "{reason}");
    }

    // A single lesson needs no index. Its second step cannot be passed.
    let mut files = course("Dropped.");
    let steps: Vec<&str> = MANIFEST.split("[[step]]").collect();
    let check = steps[2].lines().find(|line| line.starts_with("check")).unwrap();
    files[1].1 = MANIFEST.replacen(check, "check = 'key(never)'", 1);
    drop_zip(&lab, "dialog.course", &archive(&files[1..]));
    lab.id("course-solve").click();
    let problem = "[data-testid=course-solved] li";
    lab.wait_until("the solutions to run", || lab.find(problem).count() == 1);
    let line = line_of(MANIFEST, "id = \"get\"");
    let problem = lab.find(problem).text();
    assert!(
        problem.starts_with(&format!(
            "My lessons/v1/lesson.toml:{line}: step get: the solution does not pass"
        )),
        "{problem}"
    );

    lab.id("course-open").click();
    pass_first_step(&lab);
    lab.reload();
    lab.find("[data-passed=true]").wait();
    lab.id("lesson-reset-step").click();
    lab.id("lesson-text").wait_for_text("Dropped.");
    lab.assert_clean();
}

#[test]
fn a_linked_course_needs_consent_shows_its_origin_runs_no_script_and_has_its_own_storage() {
    let lab = LabPage::start();
    let host = publish(&course(MARKUP));
    lab.open("?lesson=v1");
    pass_first_step(&lab);
    let before = stored(&lab, false);
    assert!(before.to_string().contains("etcd-lab.lessons"));

    let query = format!("?course={}lessons/", host.url());
    lab.goto(&format!("{query}&lesson=v1"));
    let accept = testid("course-accept");
    assert!(host.site().sent.is_empty());
    lab.find(&accept).click();
    assert!(lab.id("lesson-text").text().contains("<img src=x"));
    assert!(!lab.eval("return etcdlabBoot.stores.shared.keys()").to_string().contains("history"));
    let width = "return document.querySelector('img[alt=ring][src^=\"data:\"]').naturalWidth";
    lab.wait_until("the image", || lab.eval(width) == 9);
    let link = lab.eval("const a = document.querySelector('.prose a'); a.dispatchEvent(new Event('pointerdown')); return a.search");
    assert!(link.as_str().unwrap().starts_with("?lesson=v1&course=http"), "{link}");
    pass_first_step(&lab);
    crate::lessons::next_step(&lab);
    lab.wait_until("the next step", || lab.find("[data-step=get]").count() == 1);
    lab.eval("window.confirm = (question) => { window.asked = question; return false }");
    enter_ok(&lab, "echo x > x.txt; lab download x.txt");
    assert!(lab.eval("return window.asked").to_string().contains("x.txt"));
    assert_eq!(lab.eval("return window.ran"), Value::Null);
    assert!(lab.eval("return etcdlab.link()").to_string().contains(&query[1..]));
    assert_eq!(lab.id("course-origin").text(), format!("Course from {}", host.origin));
    // The page itself still cannot reach that origin.
    assert!(
        lab.try_await_promise("fetch(args[0])", vec![json!(host.url() + "lessons.zip")]).is_err()
    );
    assert_eq!(stored(&lab, false), before);
    assert_ne!(stored(&lab, true), json!([]));

    host.site().is_down = true;
    lab.goto(&query);
    lab.wait_until("the stored position", || lab.find("[data-step=get]").count() == 1);
    assert!(lab.id("course-origin").text().starts_with("Stored copy"));
    lab.eval("window.confirm = () => true");
    lab.id("course-forget").click();
    lab.find(".course-bar").wait_until_gone();
    assert_eq!(stored(&lab, true), json!([]));
    lab.goto(&query);
    lab.id("course-accept").wait();
}

#[test]
fn a_zip_file_opens_as_a_library_and_bad_addresses_are_explained() {
    let lab = LabPage::start();
    let host = publish(&course("Linked."));
    let accept = |name: &str| {
        lab.goto(&format!("?course={}{name}", host.url()));
        lab.id("course-accept").click();
    };
    let expect_error = |reason: &str| {
        let error = lab.id("course-error").text();
        assert!(error.contains(reason), "{error}");
    };
    for (address, reason) in [("data:,x", "https://"), ("preview", "only in the browser")] {
        lab.goto(&format!("?course={address}"));
        expect_error(reason);
    }
    host.site().files.insert("large.zip".into(), vec![0; (20 << 20) + 1].into());
    accept("large.zip");
    expect_error("too large");
    host.site().allows_any_origin = false;
    accept("lessons.zip");
    expect_error("Access-Control-Allow-Origin");
    host.site().allows_any_origin = true;
    accept("lessons.zip");
    lab.wait_until("the course's only lesson", || {
        lab.find("[data-testid=catalogue] .cards > li").count() == 1
    });
}

#[test]
fn every_dropped_file_is_read_or_named_and_puzzles_are_played() {
    let puzzle = include_str!("../../lessons/puzzles/double-vote.toml");
    let broken = puzzle.replacen("solution = [", "solution = [\"lab heartbeat m1\", ", 1);
    let lab = LabPage::start();
    lab.open("");
    lab.id("teach-button").click();
    lab.id("course-button").wait();
    let files = [
        ("Week 1/lesson.toml", MANIFEST.replace("id = \"v1\"\n", "")),
        ("Week 1/en.md", TEXT.into()),
        ("Week 2/lesson.toml", MANIFEST.replace("id = \"v1\"\n", "")),
        ("Week 2/en.md", TEXT.into()),
        ("Week 2/DE.md", String::new()),
        ("Second try.toml", broken),
    ];
    drop_zip(&lab, "main", &archive(&files));
    let problems = lab.id("course-problems").text();
    assert!(problems.starts_with("My lessons/Second try.toml: move 1, "), "{problems}");
    assert!(lab.id("course-unread").text().starts_with("My lessons/Week 2/DE.md: "));
    assert_eq!(lab.id("course-open").count(), 3);

    drop_zip(&lab, "dialog.course", &archive(&[("alone.toml", puzzle.into())]));
    lab.wait_until("one puzzle", || lab.id("course-open").count() == 1);
    assert_eq!(lab.id("course-verdict").text(), "No problems in the files");
    lab.id("course-open").click();
    lab.id("board").wait();
    lab.assert_clean();
}

#[test]
fn a_zip_of_results_anywhere_on_the_teach_page_opens_the_results() {
    let lab = LabPage::start();
    lab.open("");
    lab.id("teach-button").click();
    lab.id("course-button").wait();
    let result = include_str!("../stored/assignments/1583e09f/result.txt");
    drop_zip(&lab, "main", &archive(&[("a.txt", result.into())]));
    lab.wait_until("a result", || lab.find("[data-testid=results][data-empty=false]").count() == 1);
    assert_eq!(lab.find("dialog.course").count(), 0);
}

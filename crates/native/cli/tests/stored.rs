//! Sessions and courses that were stored by earlier versions still work (`tests/stored/README.md`).

use std::fs;

use test_support::{read_recording, stored_file_beside, stored_files, workspace_path};

use crate::support::{etcd_lab, run, run_line};

#[test]
fn old_links_and_session_files_can_be_traced() {
    for list in stored_files("sessions.txt") {
        let lines = fs::read_to_string(&list).unwrap();
        let sources = lines.lines().filter_map(|line| line.split(' ').next());
        for source in sources.filter(|source| !source.ends_with(".json")) {
            let file = || stored_file_beside(&list, source).display().to_string();
            let argument = if source.starts_with('?') { source.into() } else { file() };
            let (code, _, errors) = run(&mut etcd_lab(&["trace", "--link", &argument]));
            assert_eq!(code, 0, "{source}: {errors}");
        }
    }
}

#[test]
fn recorded_links_replay_with_the_recorded_results() {
    for name in [
        "552d11cd-recorded/manual",
        "552d11cd-recorded/solution",
        "e466fabf/played",
        "e466fabf/taken-over",
        "403343d2/session",
        "6da0f7d9/password",
    ] {
        let link = read_recording(&format!("stored/sessions/{name}.link"));
        let (code, _, errors) = run(&mut etcd_lab(&["trace", "--link", link.trim()]));
        assert_eq!((code, errors.as_str()), (0, ""), "{name}");
    }
}

#[test]
fn stored_courses_pass_and_stored_solutions_of_puzzles_still_win() {
    for (words, course, summary) in [
        ("puzzles", "552d11cd-recorded/lessons", "16 passed, 0 failed"),
        ("puzzles", "552d11cd/lessons", "7 passed, 0 failed"),
        ("lessons", "403343d2/lessons", " right and "),
        ("lessons", "403343d2/demonstration.zip", " right and "),
    ] {
        let mut check = etcd_lab(&[words, "check", course]);
        let (code, text, errors) = run(check.current_dir(workspace_path("tests/stored/courses")));
        assert!(code == 0 && text.contains(summary), "{course}: {text}{errors}");
    }
}

#[test]
fn a_stored_snapshot_can_be_read() {
    let snapshot = stored_files("snapshot.db")[0].display().to_string();
    let (_, status, _) =
        run(&mut etcd_lab(&["etcdutl", "snapshot", "status", &snapshot, "-w=json"]));
    assert!(status.contains(r#""revision":7"#), "{status}");
}

#[test]
fn the_drills_to_which_stored_progress_refers_still_exist() {
    let (_, list, _) = run_line("drills try");
    let ids = Vec::from_iter(list.lines().filter_map(|line| line.split(' ').next()));
    for file in stored_files("drills.txt") {
        for id in fs::read_to_string(file).unwrap().lines() {
            assert!(ids.contains(&id), "{id}");
        }
    }
}

#[test]
fn an_authors_file_without_a_release_means_3_4() {
    let puzzle = read_recording("stored/courses/552d11cd/lessons/puzzles/figure-8.toml");
    let files = [
        ("index.toml", "[[track]]\nid = 'own'\nlessons = ['own']\ntitle.en = 'Own'\n"),
        (
            "scenes/plain.toml",
            "holds = ['leader()']\ntitle.en = 'Plain'\nabout.en = 'One member.'\n",
        ),
        ("puzzles/own.toml", &puzzle),
        (
            "own/en.md",
            "# Own\n\nA summary.\n\n## step look: Look\n\nLook.\n\n### goal led\n\nA leader.\n",
        ),
        (
            "own/lesson.toml",
            "minutes = 1\naudience = ['newcomer']\n[[step]]\nid = 'look'\nsolution = 'true'\ngoal = [{ name = 'led', check = 'leader()' }]\n",
        ),
    ];
    let course = lesson::compile(&files.map(|(path, text)| (path.into(), text.into())).into());
    assert_eq!(course.problems, []);
    let lesson = &course.lessons[0].lessons[0];
    let puzzle = course.puzzles.values().next().expect("the puzzle");
    for options in [&lesson.options, &course.scenes[0].scene.options, &puzzle.options] {
        assert_eq!(options.profile, "3.4");
    }
}

//! The project's lessons, incidents and exams pass `etcd-lab lessons check`.

use test_support::sample;

use crate::support::{TempDir, check_lessons, lessons_dir};

/// Every lesson's solution runs, and all ways of every sixth lesson.
#[test]
fn the_lessons_and_scenes_hold() {
    let dirs = std::fs::read_dir(lessons_dir()).unwrap().map(|entry| entry.unwrap().path());
    let mut ids = Vec::from_iter(dirs.filter(|dir| dir.join("lesson.toml").is_file()).map(|dir| {
        dir.file_name().unwrap().to_string_lossy().split('-').next().unwrap().to_owned()
    }));
    ids.sort();
    let sample = sample(&ids, 6);
    let others = Vec::from_iter(ids.iter().filter(|id| !sample.contains(id)));

    // The drills have their own tests, and the scenes need to run only once.
    for (checked, skipped, depth, dirs) in [
        (&sample, &others, None, "incidents,faults,exams,drills"),
        (&others, &sample, Some("--quick"), "incidents,faults,exams,drills,scenes"),
    ] {
        let skip = skipped.iter().fold(dirs.into(), |list: String, id| list + "," + id);
        let options = Vec::from_iter(["--skip", &skip].into_iter().chain(depth));
        let (code, text) = check_lessons(&lessons_dir(), &options);
        assert!(code == 0 && text.ends_with(" 0 problems\n"), "{text}");
        assert_eq!(text.matches(" right and ").count(), checked.len(), "{text}");
        assert!(text.contains("figure-8: "), "{text}");
    }
}

/// `cargo xtask soak lessons` runs those of all lessons, incidents and exams.
#[test]
fn sequences_of_mistakes_get_true_verdicts() {
    for id in sample(["v1", "v2", "v3", "w1", "w2", "w3", "p1", "r2"], 4) {
        let (code, text) = check_lessons(&lessons_dir(), &["--lesson", id, "--sequences"]);
        assert!(code == 0 && text.ends_with(" 0 problems\n"), "{text}");
    }
}

/// `cargo xtask soak lessons` runs all ways on all seeds.
#[test]
fn every_incident_and_exam_task_is_solved_by_its_solution() {
    for (dir, count_min) in [("incidents", 10), ("exams", 15)] {
        let (code, text) =
            check_lessons(&lessons_dir(), &["--lesson", dir, "--seeds", "3", "--quick"]);
        assert!(code == 0 && text.ends_with(" 0 problems\n"), "{text}");
        assert!(text.matches(" seed 3 ").count() >= count_min, "{text}");
    }
}

/// `cargo xtask soak faults` proves every kind, and 500 addresses.
#[test]
fn a_fault_is_found_and_only_its_repair_passes() {
    let files = std::fs::read_dir(lessons_dir().join("faults")).unwrap();
    let mut ids =
        Vec::from_iter(files.map(|it| it.unwrap().path().file_stem().unwrap().to_owned()));
    ids.sort();
    assert!(ids.len() >= 48);
    for id in sample(&ids, 35) {
        let (code, text) =
            check_lessons(&lessons_dir(), &["--lesson", &format!("faults/{}", id.display())]);
        assert!(code == 0 && text.ends_with("1 lesson was run, 0 problems\n"), "{text}");
    }
}

#[test]
fn a_teachers_fault_uses_a_built_in_set_up_and_a_half_repair_fails() {
    let dir = TempDir::new("fault");
    std::fs::create_dir_all(dir.0.join("faults")).unwrap();
    let kind = std::fs::read_to_string(lessons_dir().join("faults/unit-disabled.toml")).unwrap();
    dir.write("faults/mine.toml", kind.replace("enable --now", "start"));
    let (code, text) = check_lessons(&dir.0, &["--quick"]);
    assert!(code == 1 && text.contains("It works now, but not after a reboot."), "{text}");
}

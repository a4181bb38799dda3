//! `lab why` points at generated mistakes, also beside an unrelated oddity, and its repairs work.
//! `cargo xtask soak why` makes all of them.

use serde_json::Value;
use test_support::{sampling_offset, sampling_step};

use crate::support::{etcd_lab, lessons_dir, run};

const SAMPLING_STEP: usize = 24;
/// Every third mistake gives more than 300 pairs.
const CROWDED_STEP: usize = 3;

fn assert_mostly_sufficient(answers: &[&Value], count_min: usize, percent_min: usize) {
    let sufficient = answers.iter().filter(|it| it["grade"] == "sufficient").count();
    let count = answers.len();
    assert!(
        count >= count_min && 100 * sufficient >= percent_min * count,
        "{sufficient} of {count}"
    );
}

#[test]
fn most_mistakes_get_their_cause_and_none_a_false_answer() {
    let step = sampling_step(SAMPLING_STEP);
    let sample = [format!("--every={step}"), format!("--offset={}", sampling_offset())];
    let mut command = etcd_lab(&["lessons", "mistakes", "--pairs", "--verbose"]);
    let (code, text, _) = run(command.args(sample).arg(lessons_dir()));
    let answers: Vec<Value> = text.lines().flat_map(serde_json::from_str).collect();
    answers.iter().filter(|it| it["grade"] == "false").for_each(|it| println!("{it}"));
    text.lines().filter(|it| !it.starts_with('{')).for_each(|totals| println!("{totals}"));
    assert_eq!(code, 0);

    if step == 1 {
        let (pairs, alone): (Vec<_>, Vec<_>) =
            answers.iter().partition(|it| it["oddity"].is_string());
        assert_mostly_sufficient(&alone, 1_000, 90);
        assert_mostly_sufficient(&pairs, 1_000, 90);

        let options = ["--oddities=3".into(), format!("--every={CROWDED_STEP}")];
        let mut command = etcd_lab(&["lessons", "mistakes", "--pairs"]);
        let (code, text, _) = run(command.args(options).arg(lessons_dir()));
        assert_eq!(code, 0, "{text}");
    }
    // One day has about 50 mistakes, each twice, so its share varies by several points.
    let day = |it: &&Value| it["number"].as_u64().expect("a number") % SAMPLING_STEP as u64;
    let mut by_day = Vec::from_iter(&answers);
    by_day.sort_by_key(day);
    assert!(!by_day.is_empty());
    for share in by_day.chunk_by(|one, other| step != 1 || day(one) == day(other)) {
        assert_mostly_sufficient(share, 60, 85);
    }
}

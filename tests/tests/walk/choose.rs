//! Chooses a walk's start, and each next action from what the page shows.

use super::returning::WAYS;
use primitives::SplitMix64;

use super::action::Action;
use super::walker::{KEYS, Sight};
use crate::lessons::course;

const SIZES: [[u64; 2]; 4] = [[1366, 768], [1366, 768], [390, 844], [1280, 720]];

/// Commands that change the cluster, or that get a tip.
const COMMANDS: [&str; 10] = [
    "etcdctl put name Alice",
    "etcdctl get name",
    "etcdctl member list -w table",
    "etcdctl rm name",
    "put colour red",
    "etcdctl --help",
    "seq 40",
    "sleep 1",
    "cd /etc",
    "lab status",
];

fn pick<'i, T>(items: &'i [T], random: &mut SplitMix64) -> &'i T {
    &items[random.below(items.len() as u64) as usize]
}

/// Consecutive seeds start in different kinds of activity.
pub(super) fn start(seed: u64, random: &mut SplitMix64) -> Action {
    let lesson::Course { index, catalogue, .. } = course();
    // Each scene gets its turn.
    let scene = &index.scenes[(seed / 4) as usize % index.scenes.len()];
    let query = match seed % 16 {
        0 | 4 | 8 | 12 => format!("scene={}", scene.name),
        1 | 5 | 9 => {
            let lesson = pick(&index.lessons, random);
            format!(
                "lesson={}&step={}",
                lesson.id,
                pick(&lesson.steps[..lesson.steps.len().min(3)], random)
            )
        }
        2 => format!("seed={seed}&members={}", pick(&[1, 3, 5], random)),
        3 => format!("drill={}&seed={seed}", pick(&["put-value", "range-prefix"], random)),
        6 => format!("incident={}&seed=1", pick(&catalogue.incidents, random).scenario.id),
        7 => format!("exam={}&seed=1", pick(&catalogue.exams, random).id),
        10 => format!("puzzle={}", pick(&catalogue.puzzles, random).id),
        11 => pick(&["story=1", "story=registry", "logs=1,2/1/1,3"], random).to_string(),
        13 => format!("lesson=c{}&present", 1 + random.below(12)),
        14 => "practice".into(),
        _ => "language=en".into(),
    };

    let slowdown = *pick(&[1, 1, 1, 1, 1, 4], random);
    Action::Start { query: format!("?{query}"), size: *pick(&SIZES, random), slowdown }
}

/// `number` is different for each action of a walk.
pub(super) fn next(sight: &Sight, number: usize, random: &mut SplitMix64) -> Action {
    match random.below(100) {
        0..22 if sight.has_prompt => Action::Enter(entries(sight, number, random)),
        22..28 if !sight.fields.is_empty() => {
            Action::Fill(pick(&sight.fields, random).clone(), format!(" text{number}x"))
        }
        28..31 if !sight.lists.is_empty() => {
            Action::Choose(pick(&sight.lists, random).clone(), random.below(8))
        }
        31..38 => Action::Key(pick(&KEYS, random).0.into()),
        38..40 if sight.has_prompt => Action::Scroll,
        40..43 => Action::Resize(*pick(&SIZES, random)),
        43..46 => Action::Reload,
        46..48 => Action::Back,
        48..51 => Action::OtherTab,
        51..56 if sight.has_prompt => {
            Action::Return { way: pick(&WAYS, random).to_string(), mark: format!("kept{number}x") }
        }
        56..58 => Action::FillStorage(!sight.is_storage_full),
        _ if sight.controls.is_empty() => Action::Key("Escape".into()),
        _ => {
            // A learner mostly follows the main button. Otherwise each kind of control is as likely,
            // however many there are of it.
            let kind = |name: &String| name.split('#').next().map(String::from);
            let mut kinds = Vec::from_iter(sight.controls.iter().map(kind));
            kinds.dedup();
            let is_led = !sight.primary.is_empty() && random.below(4) == 0;
            let wanted = if is_led {
                kind(pick(&sight.primary, random))
            } else {
                pick(&kinds, random).clone()
            };
            let controls = Vec::from_iter(sight.controls.iter().filter(|it| kind(it) == wanted));
            Action::Click(pick(&controls, random).to_string())
        }
    }
}

/// Every second line prints where it runs.
fn entries(sight: &Sight, number: usize, random: &mut SplitMix64) -> Vec<String> {
    let mut entries: Vec<String> = Vec::new();
    let mut logins = 0;
    for part in 0..=random.below(4) {
        let other = match random.below(3) {
            _ if part == 0 => None,
            0 if sight.machines.len() > 1 => {
                logins += 1;
                // By itself, ssh waits longer than the walk for a machine that is cut off.
                Some(format!(
                    "{}ssh -o ConnectTimeout=4 {}",
                    pick(&["", "sleep 1; "], random),
                    pick(&sight.machines, random)
                ))
            }
            1 if logins > 0 => {
                logins -= 1;
                Some("exit".into())
            }
            _ => Some(pick(&COMMANDS, random).to_string()),
        };
        for line in other.into_iter().chain([format!("echo line{number}.{part}x at $(hostname)")]) {
            match entries.last_mut().filter(|_| random.below(4) == 0) {
                Some(pasted) => pasted.extend(["\n", &line]),
                None => entries.push(line),
            }
        }
    }
    if random.below(3) == 0 {
        entries.push(pick(&COMMANDS, random).to_string());
    }
    entries
}

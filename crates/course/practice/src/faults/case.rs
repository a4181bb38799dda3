//! Draws the faults of an address, and makes a lesson of them.

use lesson_data::{Block, Inline, Lesson, LessonStep};
use primitives::{Language, fnv1a_64};

use super::{Edit, Family, Faults, Kind, Setup, Symptom, Text};

const ID: &str = "troubleshoot";
pub const MINUTES: u8 = 5;

/// The part of an address that is not the seed. As an id, it stands in the place of an incident's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Request {
    OneFault,
    TwoFaults,
    /// For an assignment. With one seed, each number from 1 gives another kind.
    OfFamily(Family, usize),
}

impl Request {
    pub fn parse(id: &str) -> Option<Request> {
        Some(match id.strip_prefix(ID)? {
            "" => Request::OneFault,
            "-hard" => Request::TwoFaults,
            rest => {
                let (family, number) = rest.strip_prefix('-')?.split_once('-')?;
                let family = Family::ALL.into_iter().find(|it| it.id() == family)?;
                Request::OfFamily(family, number.parse().ok().filter(|it| *it > 0)?)
            }
        })
    }

    pub fn id(self) -> String {
        match self {
            Request::OneFault => ID.into(),
            Request::TwoFaults => format!("{ID}-hard"),
            Request::OfFamily(family, number) => format!("{ID}-{}-{number}", family.id()),
        }
    }
}

/// A broken cluster. It has no placeholders.
#[derive(Clone, Debug, PartialEq)]
pub struct Case {
    pub request: Request,
    pub setup: Setup,
    /// In the order in which they are found.
    pub kinds: Vec<Kind>,
    /// One for each of the kinds.
    pub symptoms: Vec<Symptom>,
    oddity: Option<String>,
}

/// FNV alone leaves the hashes of similar texts close to each other.
fn draw(seed: u64, name: &str) -> u64 {
    let hash = fnv1a_64(format!("{name} {seed}").as_bytes());
    (hash ^ hash >> 29).wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 16
}

impl Faults {
    /// Whether some seed draws this kind, as the only or the inner fault.
    pub fn can_draw(&self, request: Request, kind: &Kind) -> bool {
        match request {
            Request::OneFault => true,
            Request::TwoFaults => {
                let has_outer = self.kinds.iter().any(|it| it.hides && it.setup == kind.setup);
                has_outer && !kind.hides && kind.family != Family::Client
            }
            Request::OfFamily(family, _) => kind.family == family,
        }
    }

    /// The kinds of an address. Each kind draws a rank of its own, so a new one changes few addresses.
    pub fn draw_kinds(&self, request: Request, seed: u64) -> Option<Vec<&Kind>> {
        let best = |fits: &dyn Fn(&Kind) -> bool| {
            self.kinds.iter().filter(|it| fits(it)).max_by_key(|it| draw(seed, &it.id))
        };
        Some(match request {
            Request::OneFault => vec![best(&|_| true)?],
            Request::TwoFaults => {
                let inner = best(&|it| self.can_draw(request, it))?;
                vec![best(&|it| it.hides && it.setup == inner.setup)?, inner]
            }
            Request::OfFamily(family, number) => {
                let mut kind = best(&|it| it.family == family)?;
                for _ in 1..number.min(self.kinds.len()) {
                    let rank = draw(seed, &kind.id);
                    kind = best(&|it| it.family == family && draw(seed, &it.id) < rank)?;
                }
                vec![kind]
            }
        })
    }

    /// The first seed from `first` on that draws this kind, as the only or the inner fault.
    pub fn find_seed(&self, request: Request, kind: &str, first: u64) -> Option<u64> {
        const SEEDS_MAX: usize = 2_000;
        let has_it = |seed: &u64| {
            self.draw_kinds(request, *seed)
                .is_some_and(|it| it.last().is_some_and(|it| it.id == kind))
        };
        (first..u64::MAX).take(SEEDS_MAX).find(has_it)
    }

    pub fn draw(&self, request: Request, seed: u64) -> Option<Case> {
        let kinds = self.draw_kinds(request, seed)?;
        let setup = self.setups.iter().find(|it| it.id == kinds[0].setup)?;
        let choose = |name: &str, count: usize| (draw(seed, name) % count.max(1) as u64) as usize;
        let replacements = |own: &super::Values| {
            let lists = own.iter().chain(&setup.values);
            Vec::from_iter(lists.flat_map(|(name, list)| list[choose(name, list.len())].clone()))
        };

        let shared = replacements(&Vec::new());
        let symptom = |kind: &&Kind| {
            let mut symptom = setup.symptoms.iter().find(|it| it.id == kind.symptom)?.clone();
            fill_in(&shared, &mut [&mut symptom.command].into_iter());
            Some(symptom)
        };
        let symptoms = kinds.iter().map(symptom).collect::<Option<_>>()?;
        let kinds = Vec::from_iter(kinds.into_iter().map(|kind| {
            let mut filled = kind.clone();
            fill_in(&replacements(&kind.values), &mut filled.templates());
            filled
        }));
        let mut setup = setup.clone();
        fill_in(&shared, &mut setup.templates());
        setup.options.seed = seed;
        let oddity = setup.oddities.get(choose("oddity", setup.oddities.len()));
        let oddity = oddity.filter(|_| request == Request::TwoFaults).cloned();
        Some(Case { request, setup, kinds, symptoms, oddity })
    }
}

/// A value may have placeholders of its own.
fn fill_in(replacements: &[(String, String)], templates: &mut dyn Iterator<Item = &mut String>) {
    for text in templates {
        for (from, to) in replacements.iter().chain(replacements) {
            *text = text.replace(from, to);
        }
    }
}

impl Text {
    fn templates(&mut self) -> impl Iterator<Item = &mut String> {
        self.0.iter_mut().map(|it| &mut it.1)
    }
}

impl Kind {
    pub fn templates(&mut self) -> impl Iterator<Item = &mut String> {
        let edit = self.edit.iter_mut();
        let edit =
            edit.flat_map(|Edit { machine, file, right, wrong }| [machine, file, right, wrong]);
        let lines = [&mut self.search, &mut self.evidence, &mut self.repair].into_iter().flatten();
        edit.chain(lines).chain([&mut self.inject]).chain(self.cause.templates())
    }
}

impl Setup {
    pub fn templates(&mut self) -> impl Iterator<Item = &mut String> {
        let checks = self.checks.iter_mut().map(|it| &mut it.1);
        let ways = self.wrong_ways.iter_mut().map(|it| &mut it.1);
        self.start.iter_mut().chain(&mut self.oddities).chain(checks).chain(ways)
    }
}

fn paragraph(text: &str) -> Block {
    let inline = |(at, part): (usize, &str)| match at % 2 {
        0 => Inline::Text(part.into()),
        _ => Inline::Code(part.into()),
    };
    Block::Paragraph(text.split('`').enumerate().map(inline).collect())
}

impl Case {
    /// The inner fault comes first, because the outer one could get in its way.
    pub fn start_lines(&self) -> Vec<String> {
        let faults = self.kinds.iter().rev().map(|it| &it.inject);
        let scripts = self.setup.start.iter().chain(&self.oddity).chain(faults);
        // The history would give the answer away.
        scripts.cloned().chain(["history -c".into()]).collect()
    }

    /// The lines that find and repair each fault.
    pub fn short_way(&self) -> Vec<String> {
        self.kinds.iter().flat_map(|it| it.search.iter().chain(&it.repair)).cloned().collect()
    }

    /// Its one step has no goals, because a trial decides. `code` is that of `language`.
    pub fn to_lesson(&self, id: String, code: &str, language: Language) -> Lesson {
        let hints = self.kinds.iter().flat_map(|kind| {
            let family = [kind.family.title(), kind.family.subjects()].map(|it| language.say(it));
            let first =
                language.fill("The fault is in the family {0}: {1}.", &[&family[0], &family[1]]);
            [
                vec![paragraph(&first), paragraph(language.say(kind.family.advice()))],
                vec![
                    paragraph(&language.fill("Look here:", &[])),
                    Block::Command(kind.search.clone()),
                ],
                vec![paragraph(kind.cause.get(code))],
            ]
        });
        let symptom = &self.symptoms[0];
        let names = String::from_iter(self.kinds.iter().map(|it| it.id.as_str()));
        let step = LessonStep {
            // A stored session then notices if a new catalogue draws other faults for its address.
            id: format!("fault-{:x}", draw(self.setup.options.seed, &names) & 0xff_ffff),
            text: vec![
                Block::Command(vec![symptom.command.clone()]),
                paragraph(self.setup.about.get(code)),
            ],
            hints: hints.collect(),
            solution: self.short_way(),
            ..LessonStep::default()
        };
        Lesson {
            id,
            language: code.into(),
            title: symptom.title.get(code).into(),
            minutes: MINUTES,
            options: self.setup.options.clone(),
            start: self.start_lines(),
            steps: vec![step],
            ..Lesson::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn catalogue(count: usize) -> Faults {
        let kind = |at: usize| Kind {
            id: format!("k{at}"),
            family: Family::ALL[at % 7],
            hides: at.is_multiple_of(7),
            ..Kind::default()
        };
        Faults { kinds: (0..count).map(kind).collect(), ..Faults::default() }
    }

    #[test]
    fn requests_round_trip() {
        for request in [Request::OneFault, Request::TwoFaults, Request::OfFamily(Family::Tls, 2)] {
            assert_eq!(Request::parse(&request.id()), Some(request));
        }
        for id in ["quota", "troubleshooting", "troubleshoot-tls", "troubleshoot-tls-0"] {
            assert_eq!(Request::parse(id), None, "{id}");
        }
    }

    #[test]
    fn every_kind_is_drawn_and_a_new_one_changes_only_its_own_addresses() {
        let [old, new] = [50, 51].map(catalogue);
        let mut counts = [0; 51];
        for seed in 0..2_000 {
            let [before, after] =
                [&old, &new].map(|it| it.draw_kinds(Request::OneFault, seed).unwrap()[0]);
            assert!(before == after || after.id == "k50");
            counts[after.id[1..].parse::<usize>().unwrap()] += 1;
        }
        assert!(counts.iter().all(|it| (15..80).contains(it)), "{counts:?}");
    }

    #[test]
    fn the_numbers_of_a_family_give_different_kinds() {
        let faults = catalogue(21);
        let draw = |number| faults.draw_kinds(Request::OfFamily(Family::Data, number), 9);
        let mut ids = [1, 2, 3].map(|number| &draw(number).unwrap()[0].id);
        ids.sort();
        assert_eq!(ids, ["k13", "k20", "k6"]);
        assert_eq!(draw(4), None);
    }
}

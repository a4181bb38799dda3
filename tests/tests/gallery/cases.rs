//! The gallery's choices, and a short list of cases in which every possible pair of them occurs.

use std::collections::BTreeSet;

/// The test ids of the views' tabs.
pub(super) const VIEWS: [&str; 10] = [
    "view-cluster",
    "side-members",
    "side-log",
    "side-keys",
    "side-inside",
    "side-sequence",
    "side-connections",
    "side-data",
    "side-metrics",
    "side-events",
];
pub(super) const KUBERNETES_VIEWS: [&str; 4] =
    ["view-kubernetes", "registry-map", "registry-ledger", "registry-callers"];

/// The screens that have one view and no tabs: a query, and a selector of the loaded view.
pub(super) const SCREENS: [(&str, &str); 18] = [
    ("puzzle=two-leaders", ".board[data-moves]"),
    ("puzzle=figure-8", ".board[data-moves]"),
    ("logs=1,2,4/1,2/1,2/1/1,3", ".whiteboard"),
    ("puzzle=logs-show_1-2-4_1-2_1-2_1_1-3", ".whiteboard"),
    ("story=6", ".story svg"),
    ("story=membership-3", ".story svg"),
    ("story=registry-2", ".story .key-square"),
    ("lessons", ".home-next"),
    ("practice", ".command-grid"),
    ("practice=troubleshooting", ".card"),
    ("practice=exams", ".card"),
    ("practice=puzzles", ".card"),
    ("teach", ".card"),
    ("teach=assignments", ".assign-choices label"),
    ("teach=results", ".results-inputs"),
    ("practice&drill=v3-from-set", "[data-drill]"),
    ("practice&drill=move-leader", "[data-drill]"),
    ("drill=who-leads", "[data-drill]"),
];

/// States of the terminal: a line to type, the buttons to press, and a test id that then appears.
pub(super) const TERMINALS: [(&str, &[&str], &str); 8] = [
    ("etcdctl put colour red", &["work-button"], "work-item"),
    ("etcdctl watch a", &["console-split"], "console-input-other"),
    ("etcdctl set /name Alice", &[], "tip-run"),
    ("etcdctl set /name Alice", &["tip-open"], "way-back"),
    ("etcdctl endpoint status --cluster -w table --help | less", &[], "pager-text"),
    ("etcdctl watch a", &[], "console-split"),
    ("true", &["registry-map"], "registry-open"),
    (
        "etcdctl put colour red",
        &["share-button", "demonstration-make", "demonstration-select", "demonstration-ask"],
        "demonstration-question",
    ),
];

const PLACES: [Place; 5] =
    [Place::Playground, Place::Lesson, Place::Presenting, Place::PresentedLesson, Place::Embedded];
/// No lesson starts with seven members.
const CLUSTERS: [Cluster; 5] = [
    Cluster { query: "members=1", lesson: Some("c9") },
    Cluster { query: "members=3", lesson: Some("r1") },
    Cluster { query: "members=5", lesson: Some("r3") },
    Cluster { query: "members=7", lesson: None },
    KUBERNETES,
];
pub(super) const KUBERNETES: Cluster = Cluster { query: "scene=kubeadm-ha", lesson: Some("k12") };
pub(super) const WINDOWS: [(u32, u32); 4] = [(1366, 768), (390, 844), (1280, 720), (1920, 1080)];
pub(super) const LANGUAGES: [&str; 3] = ["en", "de", "zh"];
pub(super) const THEMES: [&str; 2] = ["light", "dark"];

/// The number of options of each choice, in the order of [`Case::from_options`].
const OPTION_COUNTS: Options = [
    PLACES.len(),
    CLUSTERS.len(),
    VIEWS.len() + KUBERNETES_VIEWS.len(),
    2,
    WINDOWS.len(),
    LANGUAGES.len(),
    THEMES.len(),
];
type Options = [usize; 7];
const VIEW: usize = 2;
const EXPLANATION: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Place {
    Playground,
    Lesson,
    Presenting,
    PresentedLesson,
    Embedded,
}

impl Place {
    pub(super) fn has_lesson(self) -> bool {
        matches!(self, Place::Lesson | Place::PresentedLesson)
    }

    pub(super) fn is_presented(self) -> bool {
        matches!(self, Place::Presenting | Place::PresentedLesson)
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Cluster {
    pub(super) query: &'static str,
    /// A lesson that starts with this cluster.
    pub(super) lesson: Option<&'static str>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Case {
    pub(super) place: Place,
    pub(super) cluster: Cluster,
    pub(super) view: &'static str,
    pub(super) is_explained: bool,
    pub(super) window: (u32, u32),
    pub(super) language: &'static str,
    pub(super) theme: &'static str,
}

impl Case {
    /// `None` if the options do not go together.
    fn from_options(options: Options) -> Option<Case> {
        let [place, cluster, view, explanation, window, language, theme] = options;
        let case = Case {
            place: PLACES[place],
            cluster: CLUSTERS[cluster],
            view: VIEWS.into_iter().chain(KUBERNETES_VIEWS).nth(view)?,
            is_explained: explanation == 1,
            window: WINDOWS[window],
            language: LANGUAGES[language],
            theme: THEMES[theme],
        };
        let has_view = case.cluster == KUBERNETES || VIEWS.contains(&case.view);
        (has_view && (case.cluster.lesson.is_some() || !case.place.has_lesson())).then_some(case)
    }

    pub(super) fn is_on_phone(&self) -> bool {
        self.window.0 < self.window.1
    }

    pub(super) fn name(&self) -> String {
        let Case { place, cluster, view, window: (width, _), language, theme, .. } = self;

        let explained = if self.is_explained { " explained" } else { "" };
        format!("{place:?} {} {view}{explained} {width} {language} {theme}", cluster.query)
    }
}

/// Each pair of choices, with their options.
fn pairs(options: Options) -> impl Iterator<Item = [usize; 4]> {
    let with_earlier = move |at| (0..at).map(move |other| [at, options[at], other, options[other]]);
    (0..options.len()).flat_map(with_earlier)
}

/// Repeatedly takes the case with the most new pairs. Cases that can share a session are neighbours.
pub(super) fn pairwise_cases() -> Vec<Case> {
    let decode = |mut number: usize| {
        OPTION_COUNTS.map(|count| {
            let option = number % count;
            number /= count;
            option
        })
    };
    let all = (0..OPTION_COUNTS.iter().product()).map(decode);
    let possible = Vec::from_iter(all.filter(|it| Case::from_options(*it).is_some()));

    // An explanation hides most views, so it does not count as showing one with another choice.
    let shown_pairs = |options: Options| {
        pairs(options).filter(move |[at, _, other, _]| {
            options[EXPLANATION] == 0 || *at == EXPLANATION || (*at != VIEW && *other != VIEW)
        })
    };
    let mut missing = BTreeSet::from_iter(possible.iter().copied().flat_map(pairs));
    let mut rng = test_support::XorShift64(1);
    let mut chosen = BTreeSet::new();
    while let Some(&[at, option, other, other_option]) = missing.first() {
        let candidates = possible.iter().filter(|it| (it[at], it[other]) == (option, other_option));
        let gain = |it: &&Options| shown_pairs(**it).filter(|pair| missing.contains(pair)).count();
        // Ties are broken at random, or most cases would have the last option of each choice.
        let best = *candidates
            .max_by_key(|it| (gain(it), rng.below(1000)))
            .expect("the pair is from a possible case");
        for pair in shown_pairs(best) {
            missing.remove(&pair);
        }
        chosen.insert(best);
    }
    chosen.into_iter().filter_map(Case::from_options).collect()
}

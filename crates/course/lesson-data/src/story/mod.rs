//! The stories: short introductions that need no typing.
//!
//! Each [`Scene`] is a span of virtual time in a scripted session, a [`Run`]. The page replays that
//! session like a link, so every picture is a frame of a real cluster. `tests/tests/story.rs` checks
//! each scene's sentences against its run.

mod membership;
mod registry;

use primitives::texts;
use session_input::{
    DIRECT_HOST, RecordedInput, SessionInput, SessionLog, SessionOptions, parse_lab_words,
};
use store_report::{KeyQuery, KeyQueryRange};

/// The built-in scene in which [`KUBERNETES`] runs.
pub const KUBERNETES_SCENE: &str = "kubeadm";

const CONSOLE: &str = "client";

/// The name of each story in a link, and its number of scenes. The first has no name. Links need only
/// this, which keeps the scenes out of the page's first download.
const LINKS: [(&str, usize); 3] = [("", 9), ("membership", 6), ("registry", 5)];

pub struct Story {
    pub title: &'static str,
    pub scenes: &'static [Scene],
    /// The names for what the reader has seen, which the lab and the lessons use.
    pub ending: [(&'static str, &'static str); 3],
    /// The lesson that it leads into, unless that is the learner's next one.
    pub lesson: Option<&'static str>,
}

pub static STORIES: [&Story; 3] = [&INTRODUCTION, &membership::STORY, &registry::STORY];

/// A scene of a story, by their indexes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Place {
    pub story: usize,
    pub scene: usize,
}

impl Place {
    /// Reads `4`, `membership` or `membership-4`. A scene beyond the end is the last one.
    pub fn parse(text: &str) -> Option<Place> {
        let (story, rest) =
            (0..LINKS.len()).rev().find_map(|at| Some((at, text.strip_prefix(LINKS[at].0)?)))?;
        let number = match rest.strip_prefix('-') {
            _ if story == 0 => rest,
            None if rest.is_empty() => "1",
            number => number?,
        };
        let scene = number.parse::<usize>().ok()?.checked_sub(1)?;
        Some(Place { story, scene: scene.min(LINKS[story].1 - 1) })
    }

    /// The value of the parameter `story`.
    pub fn link(self) -> String {
        let name = LINKS[self.story].0;
        format!("{name}{}{}", if name.is_empty() { "" } else { "-" }, self.scene + 1)
    }

    pub fn scene(self) -> &'static Scene {
        &STORIES[self.story].scenes[self.scene]
    }
}

/// What a run's picture shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    Values,
    /// The members with their quorum, and room for one more.
    Membership,
    /// A few keys, as a list.
    Keys,
    /// All keys, as squares.
    Squares,
}

/// A scripted session.
#[derive(Debug, PartialEq, Eq)]
pub struct Run {
    pub subject: Subject,
    /// 0 for the cluster of [`KUBERNETES_SCENE`].
    members: u32,
    profile: &'static str,
    /// Command lines, each with its time in milliseconds.
    lines: &'static [(u64, &'static str)],
}

/// One idea: a moment, an experiment that starts there, and its outcome.
#[derive(Debug, PartialEq, Eq)]
pub struct Scene {
    pub run: &'static Run,
    pub start_ms: u64,
    pub end_ms: u64,
    /// The experiment's speed, in parts per million of real time.
    pub speed_ppm: u64,
    /// The text before the experiment, and after it. Each has at most two sentences.
    pub texts: [&'static str; 2],
    /// The text while the experiment runs. It says where to look, and gives no answer away.
    pub running_text: &'static str,
    /// The bets on offer, if the first text is a question.
    pub options: &'static [&'static str],
    pub correct_option: usize,
    /// Why each of the other options is wrong, in their order.
    rebuttals: &'static [&'static str],
}

/// With this seed, m1 is elected first and m2 second, each without a split vote.
const SEED: u64 = 4;
const STORE_BLUE: (u64, &str) = (3_000, "etcdctl put colour blue");

static SINGLE: Run = Run {
    subject: Subject::Values,
    members: 1,
    profile: "3.7",
    lines: &[
        STORE_BLUE,
        (4_300, "lab kill m1"),
        (5_200, "etcdctl get colour --command-timeout=2s"),
    ],
};

/// 3.4 has no pre-vote, so an election is a single round.
static FAILOVER: Run = Run {
    subject: Subject::Values,
    members: 3,
    profile: "3.4",
    lines: &[
        STORE_BLUE,
        (4_900, "lab disk m3 slow 200ms"),
        (5_030, "etcdctl put colour green"),
        (5_900, "lab disk m3 heal"),
        (6_050, "lab kill m1"),
    ],
};

/// The heartbeats of 0.7 s are lost, so that the next one has something to refill.
static HICCUP: Run = Run {
    subject: Subject::Values,
    members: 3,
    profile: "3.7",
    lines: &[STORE_BLUE, (3_250, "lab cut m1|m2,m3"), (3_950, "lab heal")],
};

/// With 3.7's pre-vote, the isolated member does not disrupt the others when it returns.
static PARTITION: Run = Run {
    subject: Subject::Values,
    members: 3,
    profile: "3.7",
    lines: &[
        (3_000, "etcdctl put colour green"),
        (3_990, "lab cut m1|m2,m3"),
        (4_100, "etcdctl put colour red"),
        (10_000, "etcdctl put colour yellow --endpoints=127.0.0.1:22379"),
        (11_093, "lab heal"),
    ],
};

static FIVE: Run = Run {
    subject: Subject::Values,
    members: 5,
    profile: "3.7",
    lines: &[
        STORE_BLUE,
        (4_000, "lab kill m3"),
        (4_000, "lab kill m4"),
        (5_030, "etcdctl put colour green"),
    ],
};

static KUBERNETES: Run = Run {
    subject: Subject::Keys,
    members: 0,
    profile: "",
    lines: &[(20_200, "kubectl create deployment web --image=nginx --replicas=2")],
};

static SCENES: [Scene; LINKS[0].1] = [
    Scene {
        run: &SINGLE,
        start_ms: 2_700,
        end_ms: 7_400,
        speed_ppm: 1_000_000,
        texts: texts([
            "etcd is a database for small values that must always be there. Let us store a colour, and see what happens when the only server fails.",
            "The server is down, so your request gets no answer. One copy is not enough.",
        ]),
        running_text: texts("You store the colour, the server stops, and then you ask for it."),
        options: &[],
        correct_option: 0,
        rebuttals: &[],
    },
    Scene {
        run: &HICCUP,
        start_ms: 3_999,
        end_ms: 4_008,
        speed_ppm: 2_500,
        texts: texts([
            "So etcd runs as a cluster, in which each member keeps a copy. One member is the leader, and the others follow it.",
            "Ten times a second, the leader sends a heartbeat to show that it is alive. Each heartbeat refills a follower's ring, its election timeout.",
        ]),
        running_text: texts("Watch the messages, and the rings around the followers."),
        options: &[],
        correct_option: 0,
        rebuttals: &[],
    },
    Scene {
        run: &FAILOVER,
        start_ms: 5_029,
        end_ms: 5_062,
        speed_ppm: 4_000,
        texts: texts([
            "You ask the leader to change the colour, and m3 has a slow disk. When do you get your OK?",
            "The leader waited for a quorum: more than half of the members, itself included. That committed the write, without waiting for m3.",
        ]),
        running_text: texts("Follow your request, and watch for your OK."),
        options: &texts([
            "At once",
            "When two members have stored it",
            "When all three have stored it",
        ]),
        correct_option: 1,
        rebuttals: &texts([
            "A write that only the leader has could be lost with it.",
            "Then one slow or failed member would block every write.",
        ]),
    },
    Scene {
        run: &FAILOVER,
        start_ms: 6_000,
        end_ms: 7_299,
        speed_ppm: 250_000,
        texts: texts([
            "Now the leader fails. Watch the followers' rings.",
            "No heartbeats arrive, so the rings run out. Each timeout has a random length, and m2's ends first.",
        ]),
        running_text: texts("Watch the rings of m2 and m3."),
        options: &[],
        correct_option: 0,
        rebuttals: &[],
    },
    Scene {
        run: &FAILOVER,
        start_ms: 7_299,
        end_ms: 7_326,
        speed_ppm: 4_000,
        texts: texts([
            "m2 is about to start an election. Can it become the leader while m1 is down?",
            "m2's own vote and m3's make a quorum, so m2 is the new leader. The committed colour has survived, and the cluster accepts writes again.",
        ]),
        running_text: texts("Follow the messages from m2."),
        options: &texts([
            "Yes, without asking anyone",
            "No, all three must vote",
            "Yes, if m3 votes for it",
        ]),
        correct_option: 2,
        rebuttals: &texts([
            "Then m3 could do the same, and there would be two leaders.",
            "Then a failed leader could never be replaced.",
        ]),
    },
    Scene {
        run: &PARTITION,
        start_ms: 4_000,
        end_ms: 9_300,
        speed_ppm: 800_000,
        texts: texts([
            "Here is a new cluster, in which a network partition has cut off the leader. What happens when you ask it to store a new colour?",
            "m1 cannot reach a quorum, so it never commits your write. m2 and m3 are a quorum, and have elected a new leader.",
        ]),
        running_text: texts("Watch your request, and the members on the other side."),
        options: &texts(["It answers OK", "It waits, then times out", "It sends you to m2"]),
        correct_option: 1,
        rebuttals: &texts([
            "An OK needs a second copy, and m1 reaches no other member.",
            "m1 hears nothing from m2, so it does not know of a new leader.",
        ]),
    },
    Scene {
        run: &PARTITION,
        start_ms: 11_090,
        end_ms: 11_127,
        speed_ppm: 5_000,
        texts: texts([
            "Meanwhile the new leader has committed yellow, and m1 still holds red. Which colour wins when the network heals?",
            "m1 discards its uncommitted write and copies the new leader. All members agree again, and no write that got an OK was lost.",
        ]),
        running_text: texts("The network is whole again. Watch m1."),
        options: &texts(["Yellow", "Red", "Each side keeps its own"]),
        correct_option: 0,
        rebuttals: &texts([
            "Red never reached a quorum, so it was never committed.",
            "A cluster has one log, and every follower copies the leader's.",
        ]),
    },
    Scene {
        run: &FIVE,
        start_ms: 5_029,
        end_ms: 5_062,
        speed_ppm: 5_000,
        texts: texts([
            "This cluster has five members, and two of them are down. Does your write succeed?",
            "Three of five are a quorum, so five members survive two failures, where three survive one. Four would also survive only one, which is why clusters have an odd size.",
        ]),
        running_text: texts("Follow your request, and count the copies."),
        options: &texts(["Yes", "No", "Only when one of them is back"]),
        correct_option: 0,
        rebuttals: &texts([
            "A write needs more than half of the members, not all of them.",
            "Three members are running, which is already more than half.",
        ]),
    },
    Scene {
        run: &KUBERNETES,
        start_ms: 20_000,
        end_ms: 21_000,
        speed_ppm: 250_000,
        texts: texts([
            "Kubernetes keeps its whole state in etcd, such as these three nodes, which it once called minions. Now you ask its API server to run two web servers.",
            "Every Kubernetes object is a key under /registry. If etcd loses its quorum, the web servers keep running, but nothing can be changed.",
        ]),
        running_text: texts("Watch the keys that appear."),
        options: &[],
        correct_option: 0,
        rebuttals: &[],
    },
];

static INTRODUCTION: Story = Story {
    title: texts("How etcd works, in five minutes"),
    scenes: &SCENES,
    lesson: None,
    ending: texts([
        (
            "Raft",
            "The rules that you have watched: elect a leader, and commit a write on a quorum.",
        ),
        (
            "Term",
            "The number of an election. It rises with each one, so an old leader is recognised.",
        ),
        ("Log", "Each member's list of writes, in order. The leader copies its log to the others."),
    ]),
};

impl Run {
    pub fn needs_kubernetes(&self) -> bool {
        self.members == 0
    }

    /// The session's inputs. `setup` is [`KUBERNETES_SCENE`], if the run needs it.
    pub fn log(&self, setup: Option<&crate::Scene>) -> SessionLog {
        let host = if self.subject == Subject::Values { DIRECT_HOST } else { CONSOLE };
        let input = |(time_ms, line): &(u64, &str)| {
            let words: Vec<String> = line.split(' ').skip(1).map(String::from).collect();
            let action = parse_lab_words(&words).ok().filter(|_| line.starts_with("lab "));
            let exec = || SessionInput::Exec { host: host.into(), line: (*line).into() };
            RecordedInput {
                time_us: time_ms * 1000,
                what: action.map_or_else(exec, SessionInput::Act),
            }
        };
        let opening = setup.and_then(crate::Scene::opening);
        let opening = opening
            .map(|script| RecordedInput { time_us: 0, what: SessionInput::Opening { script } });
        let members = self.members;
        let profile = self.profile.into();
        let own = SessionOptions { seed: SEED, members, profile, ..SessionOptions::default() };
        let scenes = STORIES.iter().flat_map(|story| story.scenes);
        let ends = scenes.filter(|scene| scene.run == self).map(|scene| scene.end_ms);
        SessionLog {
            options: setup.map_or(own, |scene| scene.options.clone()),
            inputs: opening.into_iter().chain(self.lines.iter().map(input)).collect(),
            end_us: ends.max().unwrap_or(0) * 1000,
            ..SessionLog::default()
        }
    }
}

/// The same session with all its commands entered at the console, for a reader who takes it over.
pub fn with_console(mut log: SessionLog) -> SessionLog {
    for (index, input) in (0..).zip(&mut log.inputs) {
        if let SessionInput::Exec { host, .. } = &mut input.what
            && host == DIRECT_HOST
        {
            *host = CONSOLE.into();
            // The direct client prints nothing, so the results would differ.
            log.results.remove(&index);
        }
    }
    log
}

impl Scene {
    /// Why this bet is wrong. `None` for the right one.
    pub fn rebuttal(&self, bet: usize) -> Option<&'static str> {
        (bet != self.correct_option)
            .then(|| self.rebuttals[bet - usize::from(bet > self.correct_option)])
    }

    /// Whether its outcome is something that goes on, so that the experiment is played again and again.
    pub fn repeats(&self) -> bool {
        self.run == &HICCUP
    }

    /// The reader's latest command in this scene, or else the first that is to come.
    pub fn request(&self, time_us: u64) -> Option<&'static str> {
        let is_request = |line: &str| line.starts_with("etcdctl ") || line.starts_with("kubectl ");
        let span = self.start_ms..self.end_ms;
        let mut own = self.run.lines.iter().filter(|it| span.contains(&it.0) && is_request(it.1));
        let first = own.next()?;
        Some(own.rfind(|it| it.0 * 1000 <= time_us).unwrap_or(first).1)
    }
}

/// The query for the keys that a picture shows, if it shows any.
pub fn key_query(subject: Subject) -> Option<KeyQuery> {
    let kinds = ["minions", "deployments/default", "replicasets/default", "pods/default"];
    let range = |kind| KeyQueryRange::prefix(format!("/registry/{kind}/").as_bytes(), 3);
    let ranges = match subject {
        Subject::Keys => kinds.map(range).into(),
        Subject::Squares => {
            let all = KeyQueryRange::prefix(b"/registry/", 0);
            let with_values = |kind| KeyQueryRange { keys_only: false, ..range(kind) };
            vec![all, with_values(kinds[1]), with_values(kinds[2])]
        }
        _ => return None,
    };
    Some(KeyQuery { ranges, ..KeyQuery::default() })
}

//! The story of growing and repairing a cluster.

use super::{LINKS, Run, STORE_BLUE, Scene, Story, Subject};
use primitives::texts;

/// The IDs are looked up between the scenes, so that the reader's commands can name the members.
static REPLACEMENT: Run = Run {
    subject: Subject::Membership,
    members: 3,
    profile: "3.7",
    lines: &[
        STORE_BLUE,
        (3_500, "m3=$(etcdctl member list | grep m3 | cut -d, -f1)"),
        (9_000, "lab kill m3"),
        (9_000, "lab wipe m3"),
        (10_030, "etcdctl member add m4 --peer-urls=http://127.0.0.1:42380 --command-timeout=1s"),
        (20_030, "etcdctl member remove $m3"),
        (21_030, "etcdctl member add m4 --learner --peer-urls=http://127.0.0.1:42380"),
        (21_500, "m4=$(etcdctl member list | grep unstarted | cut -d, -f1)"),
        (22_080, "lab start m4"),
        (24_030, "etcdctl member promote $m4"),
    ],
};

pub(super) static STORY: Story = Story {
    title: texts("Growing and repairing a cluster"),
    scenes: &SCENES,
    lesson: Some("h3"),
    ending: texts([
        ("Voter", "It counts for the quorum from the moment it is added, whether it runs or not."),
        ("Learner", "It copies the log without a vote, so adding one cannot cost the quorum."),
        ("To grow", "Add, start and promote, one member at a time, until the number is odd again."),
    ]),
};

static SCENES: [Scene; LINKS[1].1] = [
    Scene {
        run: &REPLACEMENT,
        start_ms: 8_500,
        end_ms: 9_900,
        speed_ppm: 600_000,
        texts: texts([
            "This cluster has three voters, and two of them are a quorum. Now m3 fails for good, together with its disk.",
            "The cluster still works, but m3 stays in its member list. One more failure would stop it, so m3 needs a replacement.",
        ]),
        running_text: texts("Watch m3, and the quorum."),
        options: &[],
        correct_option: 0,
        rebuttals: &[],
    },
    Scene {
        run: &REPLACEMENT,
        start_ms: 10_029,
        end_ms: 10_046,
        speed_ppm: 4_000,
        texts: texts([
            "You try to add the replacement, m4, while m3 is still in the list. What does etcd do?",
            "Four voters need a quorum of three, and only two would be running. etcd refuses, because that change would stop the cluster.",
        ]),
        running_text: texts("Follow your request."),
        options: &texts(["It adds m4", "It puts m4 in the place of m3", "It refuses"]),
        correct_option: 2,
        rebuttals: &texts([
            "m4 would count for the quorum before it has even started.",
            "Adding a member never removes another one.",
        ]),
    },
    Scene {
        run: &REPLACEMENT,
        start_ms: 20_029,
        end_ms: 20_062,
        speed_ppm: 5_000,
        texts: texts([
            "So the failed member has to go first. You ask the leader to remove m3.",
            "A change of the members is committed like any write, so it needs a quorum too. Two voters are left, and both are needed.",
        ]),
        running_text: texts("Follow your request."),
        options: &[],
        correct_option: 0,
        rebuttals: &[],
    },
    Scene {
        run: &REPLACEMENT,
        start_ms: 21_029,
        end_ms: 21_062,
        speed_ppm: 5_000,
        texts: texts([
            "Now you add m4 as a learner, which is a member without a vote. How many members does the quorum need then?",
            "A learner does not count for the quorum. If m4 never starts, you can simply remove it again.",
        ]),
        running_text: texts("Follow your request."),
        options: &texts(["Still two", "Three"]),
        correct_option: 0,
        rebuttals: &texts(["Only voters count, and there are still two of them."]),
    },
    Scene {
        run: &REPLACEMENT,
        start_ms: 22_079,
        end_ms: 22_150,
        speed_ppm: 10_000,
        texts: texts([
            "Adding a member only changes the list. Now m4 is started, with an empty disk.",
            "The leader has sent m4 its log, so m4 has the colour too. With a large database, that can take minutes.",
        ]),
        running_text: texts("Watch m4."),
        options: &[],
        correct_option: 0,
        rebuttals: &[],
    },
    Scene {
        run: &REPLACEMENT,
        start_ms: 24_029,
        end_ms: 24_070,
        speed_ppm: 5_000,
        texts: texts([
            "m4 has caught up, so you promote it to a voter. How many failures does the cluster then survive?",
            "There are three voters again, and two are a quorum. The same steps grow a cluster from three members to five.",
        ]),
        running_text: texts("Follow your request."),
        options: &texts(["None", "One", "Two"]),
        correct_option: 1,
        rebuttals: &texts([
            "After one failure, two of the three voters still make a quorum.",
            "After two failures, one voter is left, which is no quorum.",
        ]),
    },
];

//! Generates the steps of a sequence: operators' recipes, their mistakes, and random file commands.
//!
//! No path leaves the working directory, because the steps also run on the real system: a link's
//! target is absolute or has no `..`.

use test_support::XorShift64;

/// One line of the script.
#[derive(Clone, Debug)]
pub(super) enum Step {
    /// A shell command.
    Run(User, String),
    /// With further flags.
    Start(User, &'static str),
    Stop,
    Crash,
    Put,
    Get,
    Tree,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum User {
    Service,
    /// Root if there are two users.
    Operator,
}

/// The parts of a data directory. They repeat so that common ones are drawn more often.
const PARTS: [&str; 10] = [
    "",
    "",
    "",
    "/member",
    "/member",
    "/member/snap",
    "/member/snap",
    "/member/wal",
    "/member/wal",
    "/member/snap/db",
];
const SEGMENTS: &str = "/member/wal/*.wal";
const RESTORE_DATABASE: &str = "$UTL snapshot restore --skip-hash-check --data-dir data";
const TOPS: [&str; 3] = ["old", "big", "fresh"];
const MODES: [&str; 12] =
    ["700", "700", "755", "777", "600", "644", "500", "400", "000", "u+rwX", "go-rwx", "a-w"];
const OWNERS: [&str; 4] = ["root", "nobody", "nobody:nogroup", "root:root"];

struct Generator {
    rng: XorShift64,
    steps: Vec<Step>,
    /// etcd may be running. Its files are then not overwritten in place, which has no defined
    /// result.
    may_run: bool,
    start_flags: &'static str,
}

pub(super) fn generate(seed: u64) -> Vec<Step> {
    let rng = XorShift64(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1);
    let mut generator = Generator { rng, steps: Vec::new(), may_run: false, start_flags: "" };
    generator.start_flags = generator.pick(&["", "", "", "", "", "--wal-dir wal"]);
    generator.start(User::Service);
    generator.steps.push(Step::Put);
    for _ in 0..3 {
        generator.round();
    }
    generator.stop();
    generator.steps.push(Step::Tree);
    generator.steps
}

impl Generator {
    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.rng.below(choices.len())]
    }

    fn chance(&mut self, one_in: usize) -> bool {
        self.rng.below(one_in) == 0
    }

    fn user(&mut self) -> User {
        self.pick(&[User::Operator, User::Service])
    }

    fn run(&mut self, user: User, command: impl Into<String>) {
        self.steps.push(Step::Run(user, command.into()));
    }

    fn start(&mut self, user: User) {
        self.steps.push(Step::Start(user, self.start_flags));
        self.may_run = true;
    }

    fn stop(&mut self) {
        if std::mem::take(&mut self.may_run) {
            let end = if self.chance(2) { Step::Crash } else { Step::Stop };
            self.steps.push(end);
        }
    }

    /// Some changes, before or after a stop, and a start on what they leave.
    fn round(&mut self) {
        if self.chance(3) {
            let user = self.user();
            self.run(user, "etcdctl snapshot save backup.db");
            self.steps.push(Step::Put);
        }
        if self.chance(5) {
            self.run(User::Service, "etcdctl defrag");
        }
        if !self.chance(3) {
            self.stop();
        }
        for _ in 0..=self.rng.below(3) {
            if self.chance(2) {
                self.recipe()
            } else {
                self.random_command()
            }
            if self.chance(4) {
                self.steps.push(Step::Tree);
            }
        }
        if self.may_run {
            self.steps.push(Step::Put);
            if self.chance(6) {
                self.run(User::Service, "etcdctl defrag");
            }
        }
        self.stop();
        if self.chance(2) {
            self.run(User::Operator, "chown -R nobody .");
        }
        let user = if self.chance(5) { User::Operator } else { User::Service };
        self.start(user);
        self.steps.extend([Step::Get, Step::Put]);
    }

    fn recipe(&mut self) {
        let user = self.user();
        let part = self.pick(&PARTS);
        let top = self.pick(&TOPS);
        let copy = self.pick(&["cp -a", "cp -r", "cp -rL", "cp -rp"]);
        let restore = format!("$UTL snapshot restore backup.db --data-dir {top}");
        let commands = match self.rng.below(if self.may_run { 7 } else { 16 }) {
            0 | 1 => format!("mv data{part} {top}; ln -s $PWD/{top} data{part}"),
            2 => format!(
                "mv data {top}; {}",
                self.pick(&["ln -s old data", "mv old data", "mkdir data"])
            ),
            3 => format!("{restore}; rm -rf data/member/*; mv {top}/member/* data/member/"),
            4 => format!("{restore}; mv data{part} aside; mv {top}{part} data{part}"),
            5 => "mv data old; $UTL snapshot restore backup.db --data-dir data".into(),
            6 => {
                let flags = self.pick(&["", "", "h"]);
                let remove = self.pick(&["rm -rf data", "rm -rf data/member/wal", "true"]);
                format!("tar -cS{flags}f copy.tar data; {remove}; tar -xf copy.tar")
            }
            7 => "$UTL defrag --data-dir data".into(),
            8 => format!("{copy} data {top}; rm -rf data; mv {top} data"),
            9 => format!("{restore}; {copy} {top}/member data/"),
            10 => format!("{restore}; rm -rf data/*; {copy} {top}/. data"),
            // The rescue of a dead member's database.
            11 | 12 => {
                format!("mv data {top}; rm -rf wal; {RESTORE_DATABASE} {top}/member/snap/db")
            }
            13 | 14 => format!(
                "cp data/member/snap/db rescued; rm -rf data wal; {RESTORE_DATABASE} rescued"
            ),
            _ => format!(
                "mkdir {top}; mv data{SEGMENTS} {top}; ln -s $PWD/{top}/*.wal data/member/wal/"
            ),
        };
        for command in commands.split("; ") {
            // A recipe that is interrupted leaves the interesting states.
            if !self.chance(12) {
                self.run(user, command);
            }
        }
    }

    fn path(&mut self) -> String {
        let top = self.pick(&["data", "data", "data", "data", "old", "big", "fresh", "wal"]);
        let part = match self.rng.below(12) {
            0 => SEGMENTS,
            1 => self.pick(&["/", "/member/", "/member/wal/", "/*", "/member/*", "/member/.."]),
            _ if top != "data" && self.chance(2) => "",
            _ => self.pick(&PARTS),
        };
        format!("{top}{part}")
    }

    fn random_command(&mut self) {
        let user = self.user();
        let path = self.path();
        // A WAL file is not overwritten with other data: the lab refuses more kinds of damage than etcd.
        let other = self.path().replace("/*.wal", "");
        let command = match self.rng.below(12) {
            0 => format!("mkdir {} {path}", self.pick(&["", "-p", "-p -m 700"])),
            1 | 2 => format!("mv {} {path} {other}", self.pick(&["", "", "-T"])),
            3 | 4 => {
                let flags = self.pick(&["", "-a", "-r", "-rT", "-rf", "-p"]);
                format!("cp {flags} {} {path} {other}", if self.may_run { "-n" } else { "" })
            }
            5 => format!(
                "ln {} $PWD/{} {other}",
                self.pick(&["-s", "-sf", "-sfn"]),
                path.replace("/..", "")
            ),
            6 | 7 => format!("rm {} {path}", self.pick(&["-rf", "-rf", "-r", "-f", ""])),
            8 | 9 => format!("chmod {} {} {path}", self.pick(&["", "-R"]), self.pick(&MODES)),
            _ => format!("chown {} {} {path}", self.pick(&["", "-R", "-h"]), self.pick(&OWNERS)),
        };
        self.run(user, command);
    }
}

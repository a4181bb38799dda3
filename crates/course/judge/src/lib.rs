//! The language in which drills and lessons say what must hold, and the judge that reads it.
//!
//! A check is one line, such as `key(name)=="Alice" && ver(name)>=2`. It looks at the state of the
//! cluster, at files of the host and at how commands ended; never at what was typed, but with `ran`.
//! So any correct way passes. What is not met is told in words: `key name is Bob, not Alice`.
//!
//! # For those who write checks
//!
//! A check is made of comparisons, joined by `&&`, `||` and `!`, with parentheses where needed. A
//! comparison is `TERM OP TERM`; the operators are `==`, `!=`, `<`, `<=`, `>`, `>=`, `contains` (a part of
//! a text, or an item of a list) and `matches` (a regular expression between slashes). A term alone
//! holds when there is such a thing and it is not 0, false or an empty list.
//!
//! A term is a number, `"a text"`, `/a pattern/`, `true`, `false`, or one of the functions below; a term
//! may be followed by `+ N` or `- N`. What stands in a function's parentheses is taken as it is, without
//! quotes: `key(/app/orders/17)`. Quote it where it holds a comma or a parenthesis.
//! A number and a text are equal when they read alike, so that `file(/root/answer.txt)==rev()` does what
//! it says; a list and a text are equal when the items, with one space between them, read like the text.
//!
//! **Keys.** `key(K)` is the value of a key; `absent(K)`; `count(P)` counts the keys that begin with P;
//! `modrev(K)`, `createrev(K)`, `ver(K)`, `lease(K)` (the id, 0 for none) and `ttl(K)` (the seconds that its
//! lease was granted). `rev()` and `compacted()` are the store's revisions; `leases()` counts.
//!
//! **The old tree.** `node(/dir/x)` is its value, or empty text for a directory; with `.dir`, `.ttl` (the
//! seconds left), `.created` and `.modified`. `nodes(/dir)` counts what is directly in it; `index()`.
//! `v2user(U)` and `v2role(R)` are what the old API keeps of them, as JSON text; `v2auth()`.
//!
//! **The cluster.** `leader()` is a name; `term()`; `members()` and `learners()` count who is in the
//! configuration; `member(NAME)` has `.state` (`leader`, `follower`, `learner`, `candidate`,
//! `pre-candidate`, `paused`, `down`), `.id`, `.term`, `.last` (the index of the last entry in its log), `.commit`,
//! `.applied`, `.client`; `peer(URL)` is the
//! name of who has that peer URL, with `.learner`. `healthy()` counts who runs and has a leader;
//! `quorum()`; `cut(A,B)` says that nothing passes from A to B. `alarm(NOSPACE)`. `committed()` is the
//! highest index that any member knows to be committed, and `lag(NAME)` how many entries a running member
//! has still to apply of what the leader has committed.
//!
//! **Users.** `auth.enabled`; `user(U)` with `.roles`; `role(R)`; `may(R,read,K)` and `may(R,write,K)` say
//! whether a role allows that for one key, `mayall(R,read,P)` for every key that begins with P.
//!
//! **The host.** `file(PATH)` is a file's text without the white space around it; with `.exists` (also
//! for a directory), `.lines` (those that are not blank, trimmed), `.type` (`snapshot`, `text`,
//! `directory`) and `.revision` (of a snapshot). `env(NAME)` is an exported variable of the console's shell.
//!
//! **Commands.** `ran(/get name/, rc==0)` holds when a program whose words match, or an entry whose line
//! does, has ended so since the step began; `rc!=0` and no second argument (any end) are the other forms.
//! Words are joined by one space and have no quotes. `out(/re/)` holds when the
//! output of one matches. `told(/re/)` is the same of everything that the console showed since the step
//! began, also of commands that still run, such as a watch in the background. `running(/re/)` holds while
//! a process with such a command line lives. `seconds()` counts virtual time since the step began.
//!
//! **Machines.** `ran` and `out` hear of every console. `file`, `told` and `running` look at the first
//! machine of a scene, where the learner begins, unless they name another one: `file(controller-2:/etc/hosts)`, as
//! `scp` has it, `told(/ready/, controller-2)` and `running(/^etcd/, controller-2)`.
//!
//! **Watchers.** `watchers(K)` counts the watchers of the console's programs that would hear of key K: for
//! a whole prefix ask for a key below it, which a watcher of the bare prefix would miss. `events(P)`
//! counts the events that reached them since the step began, of keys that begin with P. Those of the old
//! API, and of other clients, are not counted.
//!
//! **Reasons.** A goal may have words of its own for "not yet"; `{why}` in them stands for the judge's,
//! `{is}` for the same without what should be, where `key name is Bob, not Alice` would tell the answer.
//!
//! **Baselines.** A step may save expressions as it begins; `saved(NAME)` is such a value.
//!
//! Left out so far: old revisions of keys, entries that are not committed, units, sizes of databases,
//! answers to quizzes.

mod eval;
mod host;
mod parse;
mod range;
mod terms;
#[cfg(test)]
mod tests;
mod words;

use frame::{Elsewhere, GoalView, Judged, Look, Micros, Situation, Step, Value};

use eval::Check;
use parse::parse;

/// In a goal's own words for "not yet": the judge's.
const WHY: &str = "{why}";
/// The same without what should be, where that is the answer: `file /a.txt is 8`.
const IS: &str = "{is}";

/// The host's part of the facts.
pub trait Files {
    /// None where there is no such path.
    fn kind(&self, path: &str) -> Option<FileKind>;
    /// The bytes of a regular file.
    fn read(&self, path: &str) -> Option<Vec<u8>>;
    /// The revision of a snapshot file; None where the file is none, or is damaged.
    fn snapshot_revision(&self, path: &str) -> Option<i64>;
    /// An exported variable of the console's shell.
    fn env(&self, name: &str) -> Option<String>;
    /// The command lines of the processes that live.
    fn commands(&self) -> Vec<String>;
    /// The words of each program that ended since then, and its status.
    fn ended(&self, since_us: Micros) -> Vec<(String, i32)>;
    /// What the console showed since then, or the end of it.
    fn printed(&self, since_us: Micros) -> String;
    /// Key and range end of each watcher that its programs have.
    fn watched(&self) -> Vec<(Vec<u8>, Vec<u8>)>;
    /// The keys of the events that came to those since then, or the last of them.
    fn events(&self, since_us: Micros) -> Vec<Vec<u8>>;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileKind {
    File,
    Directory,
}

/// Why a check cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// Where, in characters from 1.
    pub column: usize,
    pub text: String,
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "column {}: {}", self.column, self.text)
    }
}

/// Reads a check and tells which machines it names.
///
/// # Errors
/// What is wrong with it, and in which column.
pub fn read(check: &str) -> Result<Vec<String>, Error> {
    let mut elsewhere = Vec::new();
    parse(check)?.elsewhere(&mut elsewhere);
    Ok(elsewhere.into_iter().map(|term| term.machine).collect())
}

/// A step whose texts were read.
pub struct Judge {
    saves: Vec<(String, Check)>,
    goals: Vec<(frame::Goal, Check)>,
}

impl Judge {
    /// Reads a step. The error names what cannot be read, and where.
    pub fn new(step: &Step) -> Result<Judge, String> {
        let read = |what: &str, text: &str| {
            parse(text).map_err(|error| format!("{what} `{text}`: {error}"))
        };
        let saves = step.saves.iter().map(|(name, text)| {
            let check = read(&format!("save {name}"), text)?;
            Ok((name.clone(), check))
        });
        let goals = step.goals.iter().map(|goal| Ok((goal.clone(), read("goal", &goal.check)?)));
        Ok(Judge {
            saves: saves.collect::<Result<_, String>>()?,
            goals: goals.collect::<Result<_, String>>()?,
        })
    }

    /// What a look must show for the answer.
    pub fn look(&self) -> Look {
        let mut look = Look::default();
        let saves = self.saves.iter().map(|(_, check)| check);
        for check in saves.chain(self.goals.iter().map(|(_, check)| check)) {
            check.wants(&mut look);
        }
        look
    }

    /// What the judges of other machines must be asked for the answer, each without its value.
    pub fn elsewhere(&self) -> Vec<Elsewhere> {
        let mut elsewhere = Vec::new();
        let saves = self.saves.iter().map(|(_, check)| check);
        for check in saves.chain(self.goals.iter().map(|(_, check)| check)) {
            check.elsewhere(&mut elsewhere);
        }
        elsewhere
    }

    /// How the step stands. `situation` holds a look as [`Judge::look`] wants it.
    pub fn judge(&self, situation: &Situation, files: &dyn Files) -> Judged {
        let look = self.look();
        let facts = Facts { situation, look: &look, files };
        let goals = self.goals.iter().map(|(goal, check)| {
            let reason = check.judge(&facts).err();
            let met = reason.is_none();
            let own = |reason: String| match goal.because.as_str() {
                "" => reason,
                because => {
                    let ends =
                        [", not ", ", which is not ", "; it must be "].map(|end| reason.find(end));
                    let end = ends.into_iter().flatten().min().unwrap_or(reason.len());
                    because.replace(WHY, &reason).replace(IS, &reason[..end])
                }
            };
            let reason = reason.map(own).unwrap_or_default();
            GoalView { text: goal.text.clone(), met, reason }
        });
        let saves = self.saves.iter().map(|(name, check)| (name.clone(), check.value(&facts)));
        Judged { goals: goals.collect(), saves: saves.collect() }
    }
}

/// Everything that a check may go by.
pub(crate) struct Facts<'f> {
    pub(crate) situation: &'f Situation,
    /// What was looked at, in the order of the answer's ranges.
    pub(crate) look: &'f Look,
    pub(crate) files: &'f dyn Files,
}

/// How a value reads in a sentence, and how it compares with text.
pub(crate) fn text_of(value: &Value) -> String {
    match value {
        Value::None => "missing".into(),
        Value::Flag(flag) => flag.to_string(),
        Value::Number(number) => number.to_string(),
        Value::Text(text) => text.clone(),
        Value::List(items) => items.join(" "),
    }
}

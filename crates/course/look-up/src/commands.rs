//! The tasks of the cheat sheet, and the other programs that people use around etcd.

use serde::{Deserialize, Serialize};

use crate::index_words;
use crate::words::Words;

/// The columns of the cheat sheet.
pub const PROGRAMS: [&str; 3] = ["etcdctl v2", "etcdctl v3", "etcdutl"];
const ANSWERS_MAX: usize = 4;
/// The commands that have subcommands.
const GROUPS: &str = "alarm auth check downgrade endpoint lease member role snapshot user";
/// The flags that may precede a command, with their value as the next word.
const FLAGS_WITH_VALUE: &str = "ca-file cacert cert cert-file command-timeout dial-timeout endpoint \
    endpoints key key-file o output password u user username w write-out";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Task {
    pub topic: String,
    pub title: String,
    /// For each of [`PROGRAMS`], the command or the reason why there is none.
    pub commands: [Result<String, String>; 3],
}

/// A command of another program.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Tool {
    /// Its first words.
    pub name: String,
    pub meaning: String,
    pub example: String,
}

/// The rows of a table with tabs between its cells. A line that begins with `#` is a comment.
pub(crate) fn rows<const N: usize>(table: &str) -> impl Iterator<Item = [String; N]> {
    table.lines().filter(|line| !line.starts_with('#')).map(|line| {
        let mut cells = line.split('\t');
        std::array::from_fn(|_| cells.next().unwrap_or_default().into())
    })
}

pub fn parse_tasks(table: &str) -> Vec<Task> {
    let cell = |text: String| match text.strip_prefix("- ") {
        Some(reason) => Err(reason.into()),
        None => Ok(text),
    };
    let task = |[topic, title, v2, v3, etcdutl]: [String; 5]| Task {
        topic,
        title,
        commands: [v2, v3, etcdutl].map(cell),
    };
    rows(table).map(task).collect()
}

pub fn parse_tools(table: &str) -> Vec<Tool> {
    rows(table).map(|[name, meaning, example]| Tool { name, meaning, example }).collect()
}

fn shell_words(line: &str) -> impl Iterator<Item = &str> {
    let words = line.split_whitespace().map(|it| it.trim_matches(['"', '\'', '`', '\\']));
    words.filter(|it| !it.is_empty())
}

/// The command, such as `member add`, that follows the first `etcdctl` or `etcdutl`.
fn subcommand(line: &str) -> Option<String> {
    let is_program = |word: &str| word.ends_with("etcdctl") || word.ends_with("etcdutl");
    let mut words = shell_words(line).skip_while(|it| !is_program(it)).skip(1);
    let mut next_argument = || loop {
        let word = words.next()?;
        if !word.starts_with(['-', '$']) {
            return Some(word);
        }
        if FLAGS_WITH_VALUE.split(' ').any(|it| it == word.trim_start_matches('-')) {
            words.next();
        }
    };
    Some(match next_argument()? {
        group if GROUPS.split(' ').any(|it| it == group) => format!("{group} {}", next_argument()?),
        "compact" => "compaction".into(),
        word => word.into(),
    })
}

/// The tasks with the text's command, and first those that share the most flags with it.
pub(crate) fn find_tasks<'a>(tasks: &'a [Task], text: &str) -> Vec<&'a Task> {
    // Without the program's name, "set up a cluster" would be a command.
    let bare = subcommand(&format!("etcdctl {text}")).filter(|it| {
        it.contains(' ') || shell_words(text).filter(|it| !it.starts_with('-')).count() == 1
    });
    let Some(asked) = subcommand(text).or(bare) else { return Vec::new() };

    let flags = |line| {
        shell_words(line).filter(|it| it.starts_with("--")).filter_map(|it| it.split('=').next())
    };
    let rank = |task: &'a Task| {
        let lines =
            task.commands.iter().flatten().filter(|it| subcommand(it).as_ref() == Some(&asked));
        let difference =
            |line| flags(line).map(|it| if text.contains(it) { -2 } else { 1 }).sum::<i32>();
        Some((lines.map(|it| difference(it)).min()?, task))
    };
    let mut ranked = Vec::from_iter(tasks.iter().filter_map(rank));
    ranked.sort_by_key(|it| it.0);
    ranked.into_iter().take(ANSWERS_MAX).map(|it| it.1).collect()
}

/// The tasks whose topic or title has every word.
pub(crate) fn search_tasks<'a>(
    tasks: &'a [Task],
    words: &Words,
    translate: &dyn Fn(&str) -> &str,
) -> Vec<&'a Task> {
    let has_all = |task: &&Task| {
        let texts = [&task.topic, &task.title].map(|it| format!("{it} {} ", translate(it)));
        words.as_str().len() > 3 && words.all_begin_words_of(&index_words(&texts.concat()))
    };
    tasks.iter().filter(has_all).take(ANSWERS_MAX).collect()
}

/// The tool with which the text begins.
pub(crate) fn find_tool<'a>(tools: &'a [Tool], text: &str) -> Option<&'a Tool> {
    let words = shell_words(text).skip_while(|it| ["$", "#", "sudo"].contains(it));
    let line = Vec::from_iter(words.take(3)).join(" ") + " ";
    tools.iter().find(|it| line.starts_with(&format!("{} ", it.name)))
}

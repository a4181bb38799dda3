//! The cheat sheet: v2, v3 and etcdutl commands side by side, by task. Its data is a separate file
//! (`web/cheats.tsv`), fetched when the sheet is first opened.
//!
//! Each line has five tab-separated cells: topic, task, v2, v3 and etcdutl. A cell that begins with
//! `-` explains why there is no such command. Lines that begin with `#` are comments.

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum CheatSheetState {
    #[default]
    NotLoaded,
    Loading,
    Failed(String),
    Loaded(Vec<Row>),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Row {
    pub(crate) topic: String,
    pub(crate) task: String,
    /// For v2, v3 and etcdutl.
    pub(crate) cells: [Cell; 3],
    /// The whole row in lower case, for searching.
    search_text: String,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Cell {
    Command(String),
    /// The tool has no such command, for the given reason.
    None(String),
}

pub(crate) const TOOLS: [&str; 3] = ["etcdctl v2", "etcdctl v3", "etcdutl"];

impl Row {
    /// Whether the row contains every word of the search.
    pub(crate) fn matches(&self, search: &str) -> bool {
        let language = crate::browser::language::current_language();
        let text = [&self.search_text, language.say(&self.topic), language.say(&self.task)];
        let text = text.join(" ").to_ascii_lowercase();
        search.to_ascii_lowercase().split_whitespace().all(|word| text.contains(word))
    }
}

/// Reads the sheet; lines without five cells are left out.
pub(crate) fn parse(text: &str) -> Vec<Row> {
    text.lines().filter(|line| !line.starts_with('#')).filter_map(parse_row).collect()
}

fn parse_row(line: &str) -> Option<Row> {
    let cells: Vec<&str> = line.split('\t').map(str::trim).collect();
    let [topic, task, v2, v3, etcdutl] = cells.as_slice() else { return None };
    Some(Row {
        topic: (*topic).into(),
        task: (*task).into(),
        cells: [parse_cell(v2), parse_cell(v3), parse_cell(etcdutl)],
        search_text: line.to_ascii_lowercase(),
    })
}

fn parse_cell(text: &str) -> Cell {
    match text.strip_prefix('-') {
        Some(reason) => Cell::None(reason.trim().into()),
        None => Cell::Command(text.into()),
    }
}

/// The text to insert at the prompt. v2 commands get `ETCDCTL_API=2`, since not every release
/// defaults to v2.
pub(crate) fn command_line(tool: usize, command: &str) -> String {
    if tool == 0 { command.replace("etcdctl ", "ETCDCTL_API=2 etcdctl ") } else { command.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_has_five_cells_and_missing_commands_have_a_reason() {
        let text = include_str!("../../cheats.tsv");
        let lines = text.lines().filter(|line| !line.starts_with('#') && !line.is_empty());
        let rows = parse(text);
        assert_eq!(rows.len(), lines.count(), "a line has not five cells");
        assert!(rows.len() >= 50, "only {} rows", rows.len());
        for row in &rows {
            assert!(!row.topic.is_empty() && !row.task.is_empty(), "{row:?}");
            let mut commands = 0;
            for (cell, tool) in row.cells.iter().zip(TOOLS) {
                let text = match cell {
                    Cell::Command(text) => {
                        commands += 1;
                        text
                    }
                    Cell::None(reason) => reason,
                };
                assert!(!text.is_empty(), "{}: nothing for {tool}", row.task);
            }
            assert!(commands > 0, "{} has no command at all", row.task);
        }
    }

    #[test]
    fn a_search_finds_rows_that_have_all_its_words() {
        let rows = parse("Keys\tStore a key\tetcdctl set /a 1\tetcdctl put a 1\t- no\nbad\tline\n");
        assert_eq!(rows.len(), 1);
        for (search, found) in
            [("", true), ("PUT", true), ("store set", true), ("keys no", true), ("delete", false)]
        {
            assert_eq!(rows[0].matches(search), found, "{search}");
        }
        assert_eq!(rows[0].cells[2], Cell::None("no".into()));
        assert_eq!(command_line(0, "etcdctl ls /"), "ETCDCTL_API=2 etcdctl ls /");
        assert_eq!(command_line(1, "etcdctl get a"), "etcdctl get a");
    }
}

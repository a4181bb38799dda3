//! Normalises output by replacing random and time-dependent values.
//!
//! A column is as wide as its longest cell, so a name of a different length shifts the rest of the
//! line. Lines are therefore split into cells, and only the gap after each column's longest cell is
//! kept.

use regex_lite::Regex;

/// Patterns for values that vary between clusters, and their placeholders. The first match wins.
const VOLATILE_PATTERNS: &[(&str, &str)] = &[
    (r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z", "TIME"),
    (r"[A-Z][a-z]{2}, \d\d [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d \+0000", "TIME"),
    (r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "UID"),
    (r"\b[0-9a-f]{32}\b", "HASH"),
    (r"\bapiserver-[a-z2-7]{26}", "apiserver-HASH"),
    (r"https://(127\.0\.0\.1|172\.30\.1\.2):6443", "https://API-SERVER"),
    // The recording's machine was named `vm`.
    (r"\bvm_UID", "controlplane_UID"),
    (r"([-=])[bcdf4-9]{8,10}-[bcdfghjklmnpqrstvwxz2-9]{5}\b", "${1}HASH-RANDOM"),
    (r"([-=])[bcdf4-9]{8,10}\b", "${1}HASH"),
    (
        r"\b(nginx|kube-api-access|kube-dns|kube-flannel-ds|kube-proxy)-[bcdfghjklmnpqrstvwxz2-9]{5}\b",
        "$1-RANDOM",
    ),
    (r"\b10\.244\.\d+\.\d+", "POD-IP"),
    // Those of `kubernetes` and `kube-dns` are always the same.
    (r"\b10\.96\.0\.(10?)\b", "SERVICE-IP-$1"),
    (r"\b10\.(9[6-9]|10\d|11[01])\.\d+\.\d+", "SERVICE-IP"),
    (r":3[0-2]\d{3}/", ":NODE-PORT/"),
    (r"\bv1\.3[67]\.\d+", "VERSION"),
    (r"\betcd:3\.\d+\.\d+-\d+", "etcd:VERSION"),
    (r"\bcontainerd://[0-9a-f]{64}", "containerd://ID"),
    (r"\brevision=\d+", "revision=N"),
    // Only whole cells from here on.
    (r"^(\d+[smhdy]){1,2}$", "AGE"),
    (r"^\d{3,6}$", "REVISION"),
    (r#"^( *"?resourceVersion"?: )"\d+""#, "${1}REVISION"),
];

/// The node that a randomly named pod was scheduled on.
const NODE_PATTERN: &str = r"\bnode0[12]\b";

pub(crate) struct Normaliser {
    volatile: Vec<(Regex, &'static str)>,
    node: Regex,
}

/// A part of a line delimited by two or more spaces, and its starting column.
struct Cell<'t> {
    column: usize,
    text: &'t str,
}

impl Cell<'_> {
    fn end(&self) -> usize {
        self.column + self.text.len()
    }
}

/// Splits a line into cells. Leading spaces belong to the first cell, and trailing spaces precede
/// an empty one.
fn split_cells(line: &str) -> Vec<Cell<'_>> {
    let start = line.len() - line.trim_start().len();
    let mut cells = Vec::new();
    let mut from = 0;
    let mut search = start;
    while let Some(gap) = line[search..].find("  ").map(|at| at + search) {
        let next = line.len() - line[gap..].trim_start().len();
        cells.push(Cell { column: from, text: &line[from..gap] });
        (from, search) = (next, next);
    }
    cells.push(Cell { column: from, text: &line[from..] });
    cells
}

impl Normaliser {
    pub(crate) fn new() -> Normaliser {
        let regex = |pattern| Regex::new(pattern).expect("is well formed");
        Normaliser {
            volatile: VOLATILE_PATTERNS.iter().map(|(pattern, to)| (regex(pattern), *to)).collect(),
            node: regex(NODE_PATTERN),
        }
    }

    fn mask_volatile(&self, text: &str) -> String {
        self.volatile.iter().fold(text.to_string(), |text, (pattern, to)| {
            pattern.replace_all(&text, *to).into_owned()
        })
    }

    /// The normalised lines of an output. The last is empty if the output ends with a newline. If
    /// the table is truncated (`is_cut`), its column widths are unknown.
    pub(crate) fn normalise_lines(&self, output: &str, is_cut: bool) -> Vec<String> {
        let lines: Vec<Vec<Cell<'_>>> = output.split('\n').map(split_cells).collect();
        let mut normalised = Vec::new();
        // A table is a run of consecutive lines with several cells.
        for block in lines.chunk_by(|one, next| (one.len() > 1) == (next.len() > 1)) {
            let from = normalised.len();
            normalised.extend(block.iter().map(|line| self.normalise_line(block, line, is_cut)));
            sort_random_rows(&mut normalised[from..]);
        }
        // The number of repeated progress lines depends on timing.
        normalised.dedup_by(|next, one| next == one && one.starts_with("Waiting for "));
        normalised
    }

    fn normalise_line(&self, block: &[Vec<Cell<'_>>], line: &[Cell<'_>], is_cut: bool) -> String {
        let mut normalised = self.mask_volatile(line[0].text);
        for pair in line.windows(2) {
            let before = &pair[0];
            let cell = &pair[1];
            let gaps = block.iter().flat_map(|line| line.windows(2));
            let gaps = gaps.filter(|pair| pair[1].column == cell.column);
            let gap = gaps.map(|pair| pair[1].column - pair[0].end()).min().unwrap_or(0);
            // Detect empty cells from the heading's columns.
            let skipped =
                |heading: &&Cell<'_>| heading.column > before.end() && heading.column < cell.column;
            let skipped = block[0].iter().filter(skipped).count();
            normalised.push_str(&" ".repeat(if is_cut { 2 } else { gap }));
            normalised.push_str(&"- ".repeat(skipped));
            normalised.push_str(&self.mask_volatile(cell.text));
        }
        if normalised.contains("RANDOM") {
            self.node.replace_all(&normalised, "NODE").into_owned()
        } else {
            normalised
        }
    }
}

/// Sorts the rows whose order depends only on a random name.
fn sort_random_rows(rows: &mut [String]) {
    let name = |row: &String| row.find("RANDOM").map(|at| row[..at].to_string());
    for rows in rows.chunk_by_mut(|one, next| name(one).is_some() && name(one) == name(next)) {
        rows.sort();
    }
}

#[test]
fn only_random_values_are_normalised() {
    let normalise = |text: &str| Normaliser::new().normalise_lines(text, false);
    let one = "NAME                    READY   AGE   IP\n\
               nginx-7f8fbb96d-jwq9c   1/1     94s   10.244.1.2\n\
               web-7d876db474-pgkp7    1/1     4s    \n";
    let other = "NAME                     READY   AGE     IP\n\
                 nginx-7f8fbb96dd-jwq9c   1/1     2m94s   10.244.100.2\n\
                 web-7d876db474-pgkp7     1/1     4s      \n";
    assert_eq!(normalise(one), normalise(other));
    for (from, to) in [("1/1 ", "0/1 "), ("READY   ", "READY  "), ("web", "wed"), ("\n", "")] {
        assert_ne!(normalise(one), normalise(&one.replacen(from, to, 1)), "{from}");
    }
}

//! Logs in the forms in which exams print them are read as they are meant, or refused.

use board::whiteboard::{Log, Logs};
use primitives::SplitMix64;

fn read(text: &str) -> String {
    Logs::parse(text).map_or_else(|error| error.to_string(), |logs| logs.to_string())
}

#[test]
fn printed_forms_are_read() {
    for text in [
        "S1: 1, 1, 2\nS2: 1, 1\nS3: 1",
        "m3: 1 / m1: 1 1 2 / m2: 1 1",
        "Server 1: 1 1 2; Server 2: 1 1; Server 3: 1;",
        "(a) 1 1 2\r(b) 1 1\r(c) 1\r",
        "A 1 1 2\r\nB 1 1\r\nC 1",
        "c1 1 1 2\nc2 1 1\nc3 1",
        "1: 1 1 2\n2: 1 1\n3: 1",
        "1 1 2 | 1 1 | 1",
        "1 1 2\n1 1 -\n1 - -",
        "t1 t1 t2 / t1 t1 / t1",
        "[[1,1,2],[1,1],[1]]",
        "[\n  [1, 1, 2],\n  [1, 1],\n  [1]\n]",
        "[1,1,2] [1,1] [1]",
        "S1 = [1,1,2], S2 = [1,1], S3 = [1]",
        "S1: log = [1][1][2]\nS2: log = [1][1]\nS3: log = [1]",
        "１　１　２／１、１／１",
        "服务器 1：1，1，2；服务器 2：1，1；服务器 3：1",
        "index 1 2 3\n1 1 2\n1 1\n1",
        "\t1\t2\t3\nS1\t1\t1\t2\nS2\t1\t1\t\nS3\t1\t\t",
        "| Server | 1 | 2 | 3 |\n|---|---|---|---|\n| **S1** | 1 | 1 | 2 |\n| S2 | 1 | 1 | |\n| S3 | 1 | | |",
        "Server | Log\n:-|:-\nS1 | 1 1 2\nS2 | 1 1\nS3 | 1",
        "Position: 1 2 3\nS1: 1 1 2\nS2: 1 1\nS3: 1",
        "Server 1 2 3\n1 1 1 2\n2 1 1\n3 1",
        "Follower 1\t1\t1\t2\nFollower 2\t1\t1\nFollower 3\t1",
        "Raft node 1\t1\t1\t2\nRaft node 2\t1\t1\nRaft node 3\t1",
        "Logs:\nS1: 1 1 2\nS2: 1 1\nS3: 1",
        "Log:\n1 1 2\n1 1\n1",
        "S1: 1 1 2\nS2: 1 1\nS3: 1\nindex: 1 2 3",
        "Logs:\nLog index 1 2 3\nS1 1 1 2\nS2 1 1\nS3 1",
        "alpha\t1\t1\t2\nbeta\t1\t1\ngamma\t1",
        "┌────┬───────┐\n│ Node │ Log │\n├────┼───────┤\n│ S1 │ 1 1 2 │\n│ S2 │ 1 1 │\n│ S3 │ 1 │\n└────┴───────┘",
    ] {
        assert_eq!(read(text), "1 1 2 / 1 1 / 1", "{text}");
    }
    for (text, logs) in [
        ("S1 (leader, Term=2): 1 2\nS2 (follower): []", "1 2 leader term=2 / -"),
        ("Leader for term 8: 1\nFollower 1: 1 commitIndex: 1", "1 leader term=8 / 1 commit=1"),
        ("1 2 t3 c1 / t2 1 / - t1 /", "1 2 term=3 commit=1 / 1 term=2 / - term=1 / -"),
        ("Index\t1\t2\nLeader\t1\t2\nFollower\t1", "1 2 leader / 1"),
        ("| Leader | 1 | 2 |\n| Follower 1 | 1 | |\n| Follower 2 | | |", "1 2 leader / 1 / -"),
        ("Leader,1,2\nFollower 1,1", "1 2 leader / 1"),
        ("Leader 1: 1 2\nFollower 2: 1", "1 2 leader / 1"),
        ("Leader 1 2\nFollower 1 2\nFollower 1", "1 2 leader / 1 2 / 1"),
        ("S1\tleader\t1\nS2\tfollower\t1\nS3\t\t1", "1 leader / 1 / 1"),
        ("S1: 1\nS2:", "1 / -"),
        ("alpha: [1]\nbeta: []", "1 / -"),
        ("c1 1 / c1 1", "1 commit=1 / 1 commit=1"),
        ("t1 / t1 / t2", "1 / 1 / 2"),
        ("1\t\t2\n\t1\n1\t-\t2", "1 _ 2 / _ 1 / 1 _ 2"),
        ("\t1 2\n\t1", "1 2 / 1"),
    ] {
        assert_eq!(read(text), logs, "{text}");
    }
}

#[test]
fn ambiguous_forms_are_refused() {
    for (text, error) in [
        ("1 - 2 / 1", "gap before word 3"),
        ("1,,2 / 1", "gap before word 2"),
        ("S1 - 1 1\nS2 - 1", "gap before word 2"),
        ("S1:\n1 1\nS2:\n1", "Log 2 has no label"),
        ("m1: 1 / m3: 1", "Log 2 is labelled m3"),
        ("index 5 6 7\nS1 1 1 2", "must start at 1"),
        ("| | Term | 1 |\n|--|--|--|\n| S1 | 2 | 1 |", "can only list the indexes"),
        ("Server\t5\t6\nS1\t1\t1", "must start at 1"),
        ("Stelle: 1 2 3\nS1: 1 1 2\nS2: 1", "may be a log or the indexes"),
        ("Machine\t1\t2\t3\nS0\t1\t1\t2\nS1\t1", "may be a log or the indexes"),
        ("(a) 1 1\n(b) 1\nStelle: 1 2", "may be a log or the indexes"),
        ("S1: 1 1\nS2: 1\nindex: 5 6", "must start at 1"),
        ("Question 3:\nS1: 1 1 2\nS2: 1", "may be a heading or an empty log"),
        ("S1: 1 1 2\nS2: 1\nFigure 7:", "may be a heading or an empty log"),
        ("Leader 1 1 2\nFollower 1 1 1\nFollower 2 1", "may be a name or an entry"),
        ("1\t1\t1\t2\n2\t1\t1\n3\t1", "may number the servers"),
        ("  1 2 3\n1 1 1 2\n2 1 1\n3 1", "may number the servers"),
        ("Term: 1 1 2", "'Term'"),
        ("1:1 2:1 / 1:1", "'1:1'"),
        ("1 1; 1\n1", "several logs"),
        ("(1,1) (2,1)\n(1,1)", "several logs"),
    ] {
        assert!(read(text).contains(error), "{text}: {}", read(text));
    }
}

#[test]
fn any_logs_in_any_mixture_of_styles_are_read_back() {
    let mut random = SplitMix64(1);
    for _ in 0..3_000 {
        let mut pick =
            |choices: &[&'static str]| choices[random.below(choices.len() as u64) as usize];
        let label = pick(&["", "S#: ", "m# ", "Node #: ", "s# = ", "#: "]);
        let frame = pick(&["#", "[#]"]);
        let space = pick(&[" ", ",", ", ", "\t", "\u{3001}", "\u{a0}"]);
        let line = pick(&["\n", "\r\n", "\r", " / ", ";", " | ", "\n\n"]);
        let leader = pick(&[" leader", " (Leader)"]);
        let term = pick(&[" term=", " Term = ", " currentTerm: ", " t"]);

        let mut logs = Logs::default();
        let mut rows = Vec::new();
        for number in 1..=2 + random.below(6) {
            let log = Log {
                entries: Vec::from_iter((0..random.below(6)).map(|_| 1 + random.below(12))),
                term: (random.below(3) == 0).then(|| random.below(20)),
                is_leader: random.below(4) == 0,
                ..Log::default()
            };
            let entries = Vec::from_iter(log.entries.iter().map(u64::to_string)).join(space);
            let entries = if entries.is_empty() { "-".into() } else { entries };
            let mut row = label.replace('#', &number.to_string());
            row += &frame.replace('#', &entries);
            row.extend(log.is_leader.then_some(leader));
            row.extend(log.term.map(|it| format!("{term}{it}")));
            rows.push(row);
            logs.0.push(log);
        }
        let text = rows.join(line);
        assert_eq!(Logs::parse(&text), Ok(logs), "{text:?}");
    }
}

#[test]
fn any_text_is_refused_or_read_as_it_is_shown() {
    let parts = "1,2,12,0, , ,\t,\n,/,|,;,:,=,[,],(,),-,--,_,t,c,m,S,term,commit,index,leader,Server,\u{e9},\u{ff11}";
    let parts = Vec::from_iter(parts.split(',').chain([","]));
    let mut random = SplitMix64(1);
    for _ in 0..50_000 {
        let length = random.below(10);
        let text = String::from_iter(
            (0..length).map(|_| parts[random.below(parts.len() as u64) as usize]),
        );
        if let Ok(logs) = Logs::parse(&text) {
            assert_eq!(Logs::parse(&logs.to_string()).as_ref(), Ok(&logs), "{text:?}");
            let labelled = Logs::parse_with_labels(&text).expect("it is the same text");
            assert_eq!(Logs::parse(&labelled.to_labelled_text()), Ok(logs), "{text:?}");
        }
    }
}

#[test]
fn a_table_with_any_corner_labels_and_borders_is_read_as_it_is_meant() {
    let mut random = SplitMix64(1);
    for _ in 0..3_000 {
        let mut pick =
            |choices: &[&'static str]| choices[random.below(choices.len() as u64) as usize];
        let corner =
            pick(&["", "Server", "Node", "Index", "Log index", "Position", "Member:", "ID"]);
        let label = pick(&["S#", "#", "Server #", "n#:"]);
        let [edge, between, rule] = [
            ["", "\t", ""],
            ["", ",", ""],
            ["", ";", ""],
            ["| ", " | ", "|---|---|\n"],
            ["│ ", " │ ", "├───┼───┤\n"],
            ["║", "║", "╠═══╬═══╣\n"],
        ][random.below(6) as usize];

        let row = |first: String, cells: &[u64]| {
            let cells = [first].into_iter().chain(cells.iter().map(u64::to_string));
            format!("{edge}{}{edge}\n", Vec::from_iter(cells).join(between))
        };
        let mut text = row(corner.into(), &[1, 2, 3, 4]) + rule;
        let mut logs = Logs::default();
        for number in 1..=2 + random.below(5) {
            let entries = Vec::from_iter((0..=random.below(4)).map(|_| 1 + random.below(4)));
            text += &row(label.replace('#', &number.to_string()), &entries);
            logs.0.push(Log { entries, ..Log::default() });
        }

        assert_eq!(Logs::parse(&text), Ok(logs), "{text}");
    }
}

#[test]
fn no_heading_label_or_row_of_indexes_becomes_a_member_or_an_entry() {
    let mut random = SplitMix64(1);
    let mut read_count = 0;
    for _ in 0..3_000 {
        let mut pick =
            |choices: &[&'static str]| choices[random.below(choices.len() as u64) as usize];
        let heading = pick(&["", "Logs:", "Question 3:", "Figure 7", "Aufgabe 2b:", "Log"]);
        let caption = pick(&["index", "Index:", "Log index", "Machine", "Stelle:", "Rechner"]);
        let label = pick(&["S#", "Follower #", "Server #", "Raft node #", "Log #", "Follower #:"]);
        let between = pick(&["\t", " | ", ";"]);

        let row = |first: &str, cells: &[u64]| {
            let cells = [first.into()].into_iter().chain(cells.iter().map(u64::to_string));
            Vec::from_iter(cells).join(between)
        };
        let mut rows = Vec::new();
        let mut logs = Logs::default();
        let first = random.below(2);
        for number in first..first + 2 + random.below(4) {
            let entries = Vec::from_iter((0..=random.below(4)).map(|_| 1 + random.below(4)));
            rows.push(row(&label.replace('#', &number.to_string()), &entries));
            logs.0.push(Log { entries, ..Log::default() });
        }
        let place = [0, rows.len()].get(random.below(3) as usize).copied();
        place.into_iter().for_each(|at| rows.insert(at, row(caption, &[1, 2, 3, 4])));
        rows.insert(0, heading.into());

        let text = rows.join("\n");
        if let Ok(read) = Logs::parse(&text) {
            assert_eq!(read, logs, "{text}");
            read_count += 1;
        }
    }
    assert!(read_count > 800, "{read_count}");
}

#[test]
fn servers_keep_their_own_names_as_labels() {
    for (text, labelled) in [
        ("S2: 1 / S1: 1 2", "S1: 1 2 / S2: 1"),
        ("Server 1\t1\nServer 2\t1", "Server 1: 1 / Server 2: 1"),
        ("Leader 1\n(a) 1\n(b) 1", "m1: 1 leader / (a): 1 / (b): 1"),
        ("m1: 1 / m2: 1", "1 / 1"),
        ("1: 1 / 2: 1", "1 / 1"),
    ] {
        assert_eq!(Logs::parse_with_labels(text).expect(text).to_labelled_text(), labelled);
    }
    let logs = Logs::parse_with_labels("S1: 2 1 / S2: 1").expect("logs");
    let reason = board::whiteboard::violations(&logs)[0].reason.to_string();
    assert!(reason.contains("S1") && !reason.contains("m1"), "{reason}");
}

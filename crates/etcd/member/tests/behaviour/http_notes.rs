//! Replays recorded HTTP requests to a real etcd 3.4.23 in order and compares the responses.

use crate::support::TestCluster;
use crate::support::http::use_recorded_config;

/// The curl arguments and responses from the notes' sections on `/version`, `/health` and API v2.
fn recordings() -> Vec<(String, String)> {
    let text = test_support::read_recording("data/http-notes.md");
    let wanted = |heading: &str| heading.starts_with("/version") || heading.starts_with("v2:");
    let sections = text.split("\n## ").filter(|section| wanted(section));
    let exchanges = sections.flat_map(|section| section.split("\n$ curl ").skip(1));
    exchanges
        .map(|exchanges| {
            let (words, answer) = exchanges.split_once('\n').expect("an answer");
            (words.to_owned(), answer.split("\n```").next().unwrap_or("").to_owned())
        })
        .collect()
}

/// Removes transport headers and masks times and log positions.
fn mask_response(answer: &str) -> String {
    let (head, body) = answer.split_once("\n\n").unwrap_or((answer, ""));
    let mut lines: Vec<String> = Vec::new();
    for line in head.lines() {
        match line.split_once(": ") {
            Some(("Transfer-Encoding", _)) => {}
            Some((name, _)) if name.starts_with("X-Raft-") => lines.push(format!("{name}: ..")),
            _ => lines.push(line.to_owned()),
        }
    }
    lines.push(mask_times(body.trim_end()));
    lines.join("\n")
}

fn mask_times(body: &str) -> String {
    let mut out = body.to_owned();
    for field in ["expiration", "startTime", "uptime"] {
        let start = format!("\"{field}\":\"");
        let pieces: Vec<&str> = out.split(&start).collect();
        let mut masked = pieces[0].to_owned();
        for piece in &pieces[1..] {
            masked.push_str(&start);
            masked.push_str(&piece[piece.find('"').expect("a string's end")..]);
        }
        out = masked;
    }
    out
}

#[test]
fn responses_match_the_recordings() {
    let recordings = recordings();
    let mut lab = TestCluster::with_config(1, use_recorded_config);
    let mut count = 0;
    for (words, answer) in &recordings {
        let ours = lab.curl(words);
        let (head, _) = answer.split_once('\n').expect("a status line");
        let status = head.split(' ').nth(1).expect("a status");
        let recorded = mask_response(&answer.replacen(head, status, 1));
        let ours = mask_times(ours.trim_end());
        // The number of earlier store reads depends on the readiness checks made during recording.
        let is_store_stats = words.contains("/v2/stats/store");
        let (ours, recorded) = if is_store_stats {
            (strip_get_counts(&ours), strip_get_counts(&recorded))
        } else {
            (ours, recorded)
        };
        assert_eq!(ours, recorded, "curl {words}");
        count += 1;
    }
    println!("http-notes: {count} answers");
    assert!(count >= 20, "the notes have shrunk");
}

fn strip_get_counts(text: &str) -> String {
    let (before, after) = text.split_once("\"getsSuccess\"").expect("counts");
    format!("{before}{}", after.split_once("\"setsSuccess\"").expect("counts").1)
}

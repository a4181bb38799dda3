//! The communication diagram: clients on the left, the API server in the middle, etcd on the right.
//! Every client connects to the API server, and only the API server connects to etcd.

use frame::Micros;
use frame::kubernetes::{CallerView, ServerView};

use super::Part;
use super::ledger::Writer;
use crate::measure::Style;
use crate::place::num;
use crate::{Item, Language, Shape, item, plural, text, texts};

/// The labels of the API server and etcd.
pub const SERVER: &str = "kube-apiserver";
pub const ETCD: &str = "etcd";

const BOX_HEIGHT: f64 = 36.0;
const GAP: f64 = 8.0;
/// A caller with a request this recent is drawn as busy.
const BUSY_US: Micros = 3_000_000;

/// A caller's label. A kubelet's includes its machine, because there is one per node.
pub fn name(caller: &CallerView) -> String {
    match Writer::of(&caller.program) {
        Writer::Kubelet => format!("{} {}", caller.program, caller.machine),
        _ => caller.program.clone(),
    }
}

/// The distinct callers, in the order of the write log's columns.
fn callers(view: &ServerView) -> Vec<CallerView> {
    let mut all: Vec<CallerView> = Vec::new();
    for caller in view.callers.iter().filter(|caller| !caller.program.is_empty()) {
        match all.iter_mut().find(|known| name(known) == name(caller)) {
            Some(known) => {
                known.requests += caller.requests;
                known.last_us = known.last_us.max(caller.last_us);
                known.watches.extend(caller.watches.iter().cloned());
            }
            None => all.push(caller.clone()),
        }
    }
    let place = |caller: &CallerView| {
        Writer::ALL.iter().position(|writer| *writer == Writer::of(&caller.program))
    };
    all.sort_by_cached_key(|caller| (place(caller), name(caller)));
    all
}

/// The height of the diagram.
pub fn height(view: &ServerView) -> f64 {
    let count = callers(view).len().max(3);
    count as f64 * (BOX_HEIGHT + GAP) + GAP
}

/// Draws the diagram in a pane of that width. A `selected` client gets a crossed-out line to etcd.
pub fn draw(
    view: &ServerView,
    members: &[String],
    width: f64,
    now_us: Micros,
    selected: Option<&str>,
    language: &Language,
) -> Vec<Part> {
    let (all, height) = (callers(view), height(view));
    let box_width = ((width - 2.0 * GAP) * 0.29).min(200.0);
    let (left, right) = (GAP, width - GAP - box_width);
    let middle = (width - box_width) / 2.0;
    let center = height / 2.0;
    let top = |at: usize| {
        let free = height - all.len() as f64 * (BOX_HEIGHT + GAP) + GAP;
        free / 2.0 + at as f64 * (BOX_HEIGHT + GAP)
    };
    let line = |class: &str, from: (f64, f64), to: (f64, f64)| {
        let path = format!("M{} {}L{} {}", num(from.0), num(from.1), num(to.0), num(to.1));
        item(class, Shape::Path(path))
    };
    let mut parts = Vec::new();
    for (at, caller) in all.iter().enumerate() {
        let (name, y) = (name(caller), top(at));
        let is_busy = now_us.saturating_sub(caller.last_us) < BUSY_US;
        let edge = (left + box_width, y + BOX_HEIGHT / 2.0);
        let class = if is_busy { "talk busy" } else { "talk" };
        let mut items = vec![line(class, edge, (middle, center))];
        let is_selected = selected == Some(name.as_str());
        if is_selected {
            // Below or above the API server, where no other line is.
            let bend = if edge.1 < center { 14.0 } else { height - 14.0 };
            let path = format!(
                "M{} {}L{} {}L{} {}",
                num(edge.0),
                num(edge.1),
                num(middle + box_width / 2.0),
                num(bend),
                num(right),
                num(center)
            );
            let (x, y) = (middle + box_width / 2.0, bend);
            let cross = format!("M{} {}l12 12m0 -12l-12 12", num(x - 6.0), num(y - 6.0));
            items.push(item("no-talk", Shape::Path(path)));
            items.push(item("no-talk cross", Shape::Path(cross)));
        }
        let about = language
            .fill(plural(caller.requests, "{0} request", "{0} requests"), &[&caller.requests]);
        items.extend(place((left, y), box_width, &name, &about, is_selected));
        parts.push(Part { title: format!("{name}: {about}"), name, items });
    }
    let talk = line("talk busy etcd", (middle + box_width, center), (right, center));
    let is_selected = selected == Some(SERVER);
    let top = center - BOX_HEIGHT / 2.0;
    let about = language.say("the only one with a line to etcd").to_string();
    let mut items = vec![talk];
    items.extend(place((middle, top), box_width, SERVER, "", is_selected));
    parts.push(Part { name: SERVER.into(), title: format!("{SERVER}: {about}"), items });
    let count = members.len() as u64;
    let about = language.fill(plural(count, "{0} member", "{0} members"), &[&count]);
    let items = place((right, top), box_width, ETCD, &about, selected == Some(ETCD));
    parts.push(Part { name: ETCD.into(), title: format!("{ETCD}: {}", members.join(", ")), items });
    parts
}

fn place((x, y): (f64, f64), width: f64, name: &str, about: &str, is_selected: bool) -> Vec<Item> {
    let path = format!("M{} {}h{}v{}h-{2}z", num(x), num(y), num(width), num(BOX_HEIGHT));
    let class = if is_selected { "program chosen" } else { "program" };
    let mut items = vec![item(class, Shape::Path(path))];
    let middle = x + width / 2.0;
    // Drop the common `kube-` prefix if the name does not fit.
    let short = name.strip_prefix("kube-").unwrap_or(name).to_string();
    let is_alone = about.is_empty();
    let up = if is_alone { -4.5 } else { 2.5 };
    let words = Style::of("role").fit(width - 8.0, &[name.to_string(), short]);
    items.extend(words.map(|name| text("role", middle, y + BOX_HEIGHT / 2.0 - up, name)));
    let words = Style::of("detail").choose(width - 8.0, &[about.to_string()]);
    let words = words.filter(|_| !is_alone);
    items.extend(words.map(|about| text("detail", middle, y + BOX_HEIGHT / 2.0 + 12.5, about)));
    items
}

/// The explanation of why a program does or does not connect to etcd.
pub fn why(name: &str) -> &'static str {
    texts(match name {
        SERVER => {
            "The API server is etcd's only client. Whoever wants to read or write an object asks it; it checks who asks, \
             and turns the object into a key and a value."
        }
        ETCD => {
            "etcd takes whoever shows a certificate of its own authority: its members, the API server, and you with \
             `etcdctl`. It knows nothing of pods; to it they are bytes."
        }
        _ => {
            "{0} has no line to etcd. It has no certificate for it and needs none: it asks the API server, and watches \
             there what others have written."
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn caller(program: &str, machine: &str) -> CallerView {
        CallerView {
            program: program.into(),
            machine: machine.into(),
            requests: 3,
            ..CallerView::default()
        }
    }

    #[test]
    fn clients_connect_to_the_api_server_and_only_it_connects_to_etcd() {
        let callers = vec![
            caller("kubelet", "node01"),
            caller("kubectl", "controlplane"),
            caller("kubelet", "controlplane"),
            caller("kubectl", "node01"),
        ];
        let view = ServerView { callers, ..ServerView::default() };
        let draw = |selected| draw(&view, &["m1".into()], 480.0, 0, selected, &Language::default());
        let names: Vec<String> = draw(None).into_iter().map(|part| part.name).collect();
        assert_eq!(names, ["kubectl", "kubelet controlplane", "kubelet node01", SERVER, ETCD]);
        let with = |parts: &[Part], class: &str| {
            let has = |part: &&Part| part.items.iter().any(|item| item.class.starts_with(class));
            parts.iter().filter(has).map(|part| part.name.clone()).collect::<Vec<_>>()
        };
        assert_eq!(with(&draw(None), "talk busy etcd"), [SERVER]);
        assert_eq!(with(&draw(None), "no-talk"), [""; 0]);
        assert_eq!(with(&draw(Some("kubectl")), "no-talk"), ["kubectl"]);
        assert_eq!(with(&draw(Some(SERVER)), "no-talk"), [""; 0]);
    }

    #[test]
    fn it_fits_into_its_pane() {
        let callers = (0..9).map(|at| caller("kubelet", &format!("node{at}"))).collect();
        let view = ServerView { callers, ..ServerView::default() };
        for width in [320.0, 480.0, 900.0] {
            for part in draw(&view, &[], width, 0, None, &Language::default()) {
                for at in part.items.iter().filter_map(Item::text_box) {
                    assert!(at.left >= 0.0 && at.right <= width, "{} in {width}", part.name);
                    assert!(
                        at.top >= 0.0 && at.bottom <= height(&view),
                        "{} in {width}",
                        part.name
                    );
                }
            }
        }
    }
}

//! Browser tests of the key panel: the tree and sorted views, revisions, and responsiveness with
//! many keys.

use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use etcd_lab_tests::user;
use serde_json::{Value, json};

/// The number of keys that the panel must handle.
const KEY_COUNT: usize = 20_000;

/// The rendered rows, each as its key and the text of its cells.
fn rows(lab: &LabPage) -> Vec<(String, Vec<String>)> {
    let rows = lab.eval(
        "return [...document.querySelectorAll('[data-testid=keys-grid] [data-key]')].map((row) =>
             [row.dataset.key, [...row.children].map((cell) => cell.textContent)])",
    );
    serde_json::from_value(rows).expect("a list of rows")
}

/// Waits until the cells of a key's row satisfy the predicate, and returns them.
fn wait_for_row(lab: &LabPage, key: &str, is_so: impl Fn(&[String]) -> bool) -> Vec<String> {
    let find = || rows(lab).into_iter().find(|row| row.0 == key && is_so(&row.1));
    lab.wait_until(&format!("the row of {key}"), || find().is_some());
    find().expect("it was there just now").1
}

fn row_selector(key: &str) -> String {
    format!("[data-testid=keys-grid] [data-key='{key}']")
}

fn status_text(lab: &LabPage) -> String {
    lab.wait_until("the panel", || lab.id("keys-status").count() == 1);
    lab.id("keys-status").text()
}

/// Stores sample keys, at revisions 2, 3 and so on.
fn put_sample_keys(lab: &LabPage) {
    for line in [
        "etcdctl put name Alice",
        "etcdctl put /registry/minions/node01 n",
        "etcdctl put /registry/pods/default/nginx p",
        "etcdctl put name Bob",
        "etcdctl put /registry/services/specs/default/kubernetes s",
        "etcdctl put /registry/masterleases/10.0.0.1 x --lease $(etcdctl lease grant 600 | cut -d' ' -f2)",
        "printf 'k8s\\x00\\n\\x02v1' | etcdctl put /registry/secrets/default/s",
    ] {
        let (code, output) = lab.exec_api(line);
        assert_eq!(code, 0, "{line}: {output}");
    }
}

#[test]
fn stored_keys_appear_as_a_tree_as_a_sorted_list_and_in_detail() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    put_sample_keys(&lab);
    lab.id("side-keys").click();

    let name = wait_for_row(&lab, "name", |_| true);
    assert_eq!(name, ["name", "2", "5", "2", "\u{2013}", "Bob"]);
    let tooltip = lab.id("keys-tree").attribute("title").unwrap_or_default();
    assert!(tooltip.contains("Keys are flat"), "{tooltip}");
    assert!(status_text(&lab).contains("6 keys in m"), "{}", status_text(&lab));
    assert!(status_text(&lab).contains(" (leader), revision 8"), "{}", status_text(&lab));

    let registry = wait_for_row(&lab, "/registry/", |_| true);
    assert!(registry[0].ends_with("/registry/") && registry[1] == "5 keys", "{registry:?}");
    lab.find(row_selector("/registry/")).click();
    let nodes = wait_for_row(&lab, "/registry/minions/", |_| true);
    assert_eq!((nodes[0].as_str(), nodes[1].as_str()), ("\u{25b8} minions/", "1 key"));
    assert!(nodes[2].contains("nodes"), "{nodes:?}");
    lab.find(row_selector("/registry/masterleases/")).click();
    let leased = wait_for_row(&lab, "/registry/masterleases/10.0.0.1", |_| true);
    wait_for_row(&lab, "/registry/masterleases/10.0.0.1", |cells| cells[4].ends_with(" of 600 s"));
    assert_eq!(leased[1..4], ["7", "7", "1"]);

    lab.find(row_selector("/registry/masterleases/10.0.0.1")).click();
    lab.wait_until("the details", || lab.id("key-detail").text().contains("granted for 600 s"));
    let (_, leases) = lab.exec_api("etcdctl lease list | tail -1");
    let detail = lab.id("key-detail").text();
    assert!(detail.contains(leases.trim()), "{leases} is not in {detail}");
    lab.type_keys(Key::Escape);

    lab.id("keys-sorted").click();
    let secret = wait_for_row(&lab, "/registry/secrets/default/s", |_| true);
    assert_eq!(secret[5], "k8s\\x00\\x0a\\x02v1");
    let keys: Vec<String> = rows(&lab).into_iter().map(|row| row.0).collect();
    let mut sorted = keys.clone();
    sorted.sort();
    assert_eq!((keys.len(), &keys), (6, &sorted));
    lab.id("keys-prefix").click();
    lab.type_keys("/registry/pods/");
    wait_for_row(&lab, "/registry/pods/default/nginx", |cells| cells[0] == "\u{2026}default/nginx");
    lab.wait_until("only those", || rows(&lab).len() == 1);
    // The tree omits the prefix too, and opens the only directory.
    lab.id("keys-tree").click();
    wait_for_row(&lab, "/registry/pods/default/", |cells| cells[0] == "\u{25be} default/");
    wait_for_row(&lab, "/registry/pods/default/nginx", |cells| cells[0] == "nginx");
    assert_eq!(lab.find("[data-testid=keys-grid] .head .lease").text(), "", "no key has a lease");
    lab.assert_clean();
}

#[test]
fn a_write_appears_automatically_and_flashes_once() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    lab.exec_api("etcdctl put a 1; etcdctl put b 2");
    // Open the panel by its shortcut. Writes made before that do not flash.
    lab.type_keys(Key::Escape);
    lab.type_keys("y");
    wait_for_row(&lab, "a", |cells| cells[5] == "1");
    let marked = |class: &str| lab.find(format!("[data-testid=keys-grid] .{class}")).count();
    assert_eq!(marked("written"), 0);
    lab.exec_api("etcdctl put b 3");
    wait_for_row(&lab, "b", |cells| cells[5] == "3" && cells[3] == "2");
    assert_eq!((marked("written"), marked("rewritten")), (1, 0));
    assert_eq!(lab.find(row_selector("a")).attribute("class").as_deref(), Some("key-row active"));
    lab.exec_api("etcdctl put b 4");
    wait_for_row(&lab, "b", |cells| cells[5] == "4");
    assert_eq!((marked("written"), marked("rewritten")), (0, 1));
    // Delete a key while its details are open.
    lab.find(row_selector("b")).click();
    lab.wait_until("the value", || lab.id("key-value").text() == "4");
    lab.exec_api("etcdctl del b");
    lab.wait_until("the notice of the deletion", || {
        lab.id("key-detail").text().contains("has been deleted")
    });
    lab.id("key-back").click();
    lab.wait_until("it is gone", || rows(&lab).len() == 1);
    lab.id("view-cluster").click();
    lab.find(user::member_selector("m2")).click();
    lab.wait_until("the member", || lab.id("act-stop").count() == 1);
}

#[test]
fn the_tree_is_navigable_by_keyboard() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.open("?seed=1");
    put_sample_keys(&lab);
    lab.type_keys(Key::Escape);
    lab.type_keys("y");
    wait_for_row(&lab, "/registry/", |_| true);
    user::tab_to(&lab, "[data-testid=keys-grid]");
    let active = || {
        let script = "const id = document.activeElement.getAttribute('aria-activedescendant');
            return document.getElementById(id)?.dataset.key";
        lab.eval(script).as_str().unwrap_or_default().to_owned()
    };
    assert_eq!(active(), "/registry/");
    lab.type_keys(Key::Right);
    wait_for_row(&lab, "/registry/pods/", |_| true);
    lab.type_keys(TypingData::from(Key::Down) + Key::Down + Key::Right);
    lab.wait_until("minions", || active() == "/registry/minions/");
    wait_for_row(&lab, "/registry/minions/node01", |_| true);
    lab.type_keys(TypingData::from(Key::Down) + Key::Enter);
    lab.wait_until("the details", || lab.id("key-detail").text().contains("create revision"));
    assert_eq!(lab.id("key-name").text(), "/registry/minions/node01");
    lab.type_keys(Key::Escape);
    lab.wait_until("the grid has the focus", || active() == "/registry/minions/node01");
    lab.type_keys(Key::Left);
    lab.wait_until("the row above", || active() == "/registry/minions/");
    lab.type_keys(TypingData::from(Key::Left) + Key::End);
    lab.wait_until("the last row", || active() == "name");
    assert_eq!(lab.eval("return document.documentElement.scrollWidth"), json!(390));
}

/// Stores that many keys in transactions of 128.
const FILL_KEYS_SCRIPT: &str = "async (count) => {
    for (let at = 0; at < count; at += 128 * 16) {
        const lines = [];
        for (let from = at; from < Math.min(at + 128 * 16, count); from += 128) {
            const number = (i) => String(from + i).padStart(5, '0');
            const puts = Array.from({length: Math.min(128, count - from)}, (_, i) => `put /k/${number(i)} v`);
            lines.push(`etcdctl txn > /dev/null <<'EOF'\\n\\n${puts.join('\\n')}\\n\\n\\nEOF`);
        }
        const {code, output} = await etcdlab.exec(lines.join('\\n'));
        if (code !== 0) throw new Error(output);
    }
}";

/// Scrolls to the end, one step per animation frame. Returns the largest number of rendered rows.
const SCROLL: &str = "async (steps) => {
    const grid = document.querySelector('[data-testid=keys-grid]');
    let rows = 0;
    for (let step = 0; step <= steps; step++) {
        grid.scrollTop = grid.scrollHeight * step / steps;
        await new Promise((drawn) => requestAnimationFrame(drawn));
        rows = Math.max(rows, grid.querySelectorAll('[role=row]').length);
    }
    return rows;
}";

#[test]
fn with_20_000_keys_it_scrolls_and_renders_only_visible_rows() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    lab.act(json!({"kind": "speed", "value": "max"}));
    lab.await_promise(&format!("({FILL_KEYS_SCRIPT})({KEY_COUNT})"), vec![]);
    lab.act(json!({"kind": "speed", "value": 1}));
    lab.id("side-keys").click();
    lab.wait_until("all are counted", || status_text(&lab).starts_with("20000 keys"));
    // The only directory opens automatically.
    lab.wait_until("a part of the tree", || {
        lab.eval("return document.querySelector('[data-testid=keys-grid]').ariaRowCount")
            == json!("203")
    });
    lab.id("keys-sorted").click();
    wait_for_row(&lab, "/k/00000", |_| true);
    let row_count = lab.await_promise(&format!("({SCROLL})(40)"), vec![]);
    assert!(row_count.as_u64().is_some_and(|count| count < 80), "{row_count} rows are drawn");
    let last = wait_for_row(&lab, "/k/19999", |cells| cells.len() == 6);
    assert_eq!(last[5], "v");
    // The visible rows update live.
    lab.exec_api("etcdctl put /k/19998 new");
    wait_for_row(&lab, "/k/19998", |cells| cells[5] == "new");
    let element_count: Value =
        lab.eval("return document.querySelectorAll('[data-testid=keys-grid] *').length");
    assert!(element_count.as_u64().is_some_and(|count| count < 600), "{element_count} elements");
    lab.assert_clean();
}

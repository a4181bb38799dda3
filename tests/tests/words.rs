//! Browser tests of localisation. The pseudo-locale makes texts accented, longer and bracketed, so
//! any unbracketed text has bypassed `say` and `fill`. No text may be clipped on a phone. Also
//! tests the language selector.

use std::collections::BTreeSet;

use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use etcd_lab_tests::user::{
    console_blocks, enter_line, enter_ok, member_selector, wait_for_leader, wait_for_status,
};
use serde_json::{Value, json};

/// Lists visible or accessible text outside the pseudo-locale's brackets. Ignores elements marked
/// with `translate="no"` or `lang`: commands, names, values, lessons, drills and the lab's output.
const UNTRANSLATED_SCRIPT: &str = r#"
    const outside = (text) => {
        for (let before = ''; before !== text;) {
            before = text;
            text = text.replace(/\u27e6[^\u27e6\u27e7]*\u27e7/gu, ' ');
        }
        // What was clipped has lost its bracket. Units, ids and addresses have no language.
        return text.replace(/\u27e6[^\u2026]*\u2026|\b(ms|[KMG]iB|[0-9a-f]{16}|http:\S+)\b|\u00b5s/g, ' ');
    };
    const isEnglish = (text) => /\p{L}{2}/u.test(outside(text));
    const isOurs = (element) => !element.closest('[translate=no], [lang]:not(html)');
    const isSeen = (element) => {
        const drawn = element.closest('option') ? element.closest('select')
            : element.tagName === 'title' ? element.parentElement : element;
        return drawn.checkVisibility();
    };
    const found = [];
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
        const { data, parentElement: parent } = walker.currentNode;
        // A sentence with code in it has its brackets further out.
        const around = [data, parent.textContent, parent.parentElement.textContent];
        // A drawn label of two lines has one bracket in each.
        const lineOf = (element) => element?.tagName === 'text' ? element.textContent : '';
        around.push(lineOf(parent.previousElementSibling) + data, data + lineOf(parent.nextElementSibling));
        const isOpen = around.every(isEnglish);
        if (isOpen && isOurs(parent) && isSeen(parent)) found.push(data.trim());
    }
    // A command is an example of itself, and a row is named by its key.
    const isData = (element, text) => /^"?etcd(ct|ut)l/.test(text) || text === element.dataset.key;
    for (const element of document.body.querySelectorAll('*')) {
        for (const part of ['::before', '::after']) {
            const { content } = getComputedStyle(element, part);
            const isText = content.startsWith('"') && isEnglish(content) && !isData(element, content);
            if (isText && isOurs(element) && isSeen(element)) found.push(`style: ${content}`);
        }
        for (const name of ['aria-label', 'title', 'placeholder', 'alt', 'aria-description']) {
            const text = element.getAttribute(name) ?? '';
            const isText = isEnglish(text) && !isData(element, text);
            if (isText && isOurs(element) && isSeen(element)) found.push(`${name}: ${text}`);
        }
    }
    // What a command printed is read out as it is.
    const printed = [...document.querySelectorAll('pre')].map((pre) => pre.textContent);
    return found.filter((text) => !printed.some((output) => output.includes(text)));
"#;

/// Lists text that overflows the page or a non-scrolling container, and overlapping controls.
const OVERFLOW_SCRIPT: &str = r#"
    const found = [];
    if (document.documentElement.scrollWidth > innerWidth) found.push('the page scrolls sideways');
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    const range = document.createRange();
    while (walker.nextNode()) {
        const node = walker.currentNode;
        const parent = node.parentElement;
        // Words for a screen reader have no room; drawn ones are measured natively.
        if (!node.data.trim() || !parent.checkVisibility() || parent.closest('.unseen, svg, option')) continue;
        if (getComputedStyle(parent).clipPath === 'inset(50%)') continue;
        range.selectNodeContents(node);
        const { left, right } = range.getBoundingClientRect();
        for (let box = parent; box; box = box.parentElement) {
            const { overflowX, textOverflow } = getComputedStyle(box);
            if (overflowX === 'auto' || overflowX === 'scroll' || textOverflow === 'ellipsis') break;
            const edge = box.getBoundingClientRect();
            const isBeyond = left < edge.left - 1 || right > edge.right + 1;
            if (isBeyond && (overflowX !== 'visible' || box === document.body)) {
                found.push(`cut off: ${node.data.trim()}`);
                break;
            }
        }
    }
    const top = document.querySelector('dialog[open]') ?? document.body;
    const controls = [...top.querySelectorAll('button, input, select, textarea')]
        .filter((c) => c.checkVisibility({ visibilityProperty: true }));
    // What is scrolled away lies over nothing.
    const seen = (control) => {
        let { left, right, top, bottom } = control.getBoundingClientRect();
        for (let box = control.parentElement; box; box = box.parentElement) {
            if (getComputedStyle(box).overflowY === 'visible') continue;
            const edge = box.getBoundingClientRect();
            [left, right] = [Math.max(left, edge.left), Math.min(right, edge.right)];
            [top, bottom] = [Math.max(top, edge.top), Math.min(bottom, edge.bottom)];
        }
        // The Inside view's parts scroll away under its bar of controls.
        const bar = control.closest('.inside-parts')?.nextElementSibling;
        if (bar) bottom = Math.min(bottom, bar.getBoundingClientRect().top);
        return { left, right, top, bottom };
    };
    const boxes = controls.map(seen);
    for (const [at, a] of boxes.entries()) {
        for (const [other, b] of boxes.slice(0, at).entries()) {
            const wide = Math.min(a.right, b.right) - Math.max(a.left, b.left);
            const high = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
            if (wide > 2 && high > 2) {
                found.push(`over each other: ${controls[other].textContent} ${controls[at].textContent}`);
            }
        }
    }
    return found;
"#;

/// Collects the problems on the page, each labelled with the state in which it was found.
struct PageAudit<'l> {
    lab: &'l LabPage,
    problems: BTreeSet<String>,
    is_phone: bool,
}

impl PageAudit<'_> {
    fn eval_list(&self, script: &str) -> Vec<String> {
        serde_json::from_value(self.lab.eval(script)).expect("a list of texts")
    }

    /// Checks the current state of the page. On a phone, checks every pane.
    fn check_page(&mut self, when: &str) {
        let tabs = if self.is_phone { self.lab.find("nav.tabs button").count() } else { 1 };
        for tab in 1..=tabs {
            if self.is_phone {
                let press =
                    format!("document.querySelectorAll('nav.tabs button')[{}].click()", tab - 1);
                self.lab.eval(&press);
                let is_shown = format!("nav.tabs button:nth-child({tab})[aria-current]");
                self.lab.wait_until("the pane", || self.lab.find(&is_shown).count() == 1);
            }
            self.check_pane(when);
        }
    }

    /// On a phone, the views' tabs are in the cluster's pane.
    fn show_view(&self, testid: &str) {
        self.lab.find("nav.tabs button:nth-last-child(2)").eval("it?.click()");
        self.lab.id(testid).dispatch_click();
    }

    fn check_pane(&mut self, when: &str) {
        let mut found = self.eval_list(UNTRANSLATED_SCRIPT);
        if self.is_phone {
            found.extend(self.eval_list(OVERFLOW_SCRIPT));
        }
        self.problems.extend(found.into_iter().map(|text| format!("{when}: {text}")));
    }
}

/// Visits every state of the page.
fn audit_all_states(audit: &mut PageAudit) {
    let lab = audit.lab;
    lab.open("?seed=1&members=nine&v2=yes&language=en-XA");
    audit.check_page("fresh");
    audit_in_use(audit);
    audit_key_panel(audit);
    audit_dialogs(audit);
    lab.open("?lesson=v1&language=en-XA");
    audit.lab.find("[data-testid=lesson-goals] li").wait();
    for _ in 0..2 {
        audit.lab.id("lesson-hint").dispatch_click();
    }
    audit.check_page("lesson");
    audit.lab.id("predict-option").dispatch_click();
    lab.exec_api("etcdctl put name Alice");
    audit.lab.find("[data-passed=true] [data-testid=lesson-next]").wait();
    audit.check_page("step passed");
    lab.open("?lesson=v1&step=end&language=en-XA");
    audit.lab.find("[data-testid=quiz-option]").wait();
    lab.eval(
        "document.querySelectorAll('.options li:first-child button').forEach((b) => b.click())",
    );
    audit.lab.find("[data-testid=quiz-result]:not([hidden])").wait();
    audit.check_page("quiz");
    audit.lab.id("lessons-button").dispatch_click();
    audit.lab.find("[data-testid=catalogue] li").wait();
    audit.check_page("catalogue");
    lab.open("?drill=put-value&seed=77&language=en-XA");
    audit.lab.find("[data-testid=drill-goals] li").wait();
    audit.lab.id("drill-hint").dispatch_click();
    audit.lab.find("[data-testid=drill-solution]:not(:disabled)").wait();
    audit.lab.id("drill-solution").dispatch_click();
    audit.check_page("drill");
    lab.open("?seed=1&language=en-XA");
    audit.lab.id("drills-button").dispatch_click();
    audit.lab.find("[data-testid=drill-next]").wait();
    audit.check_page("drills");
    lab.eval("etcdlabBoot.onfailure('\u{27e6}told\u{27e7}')");
    audit.lab.find("[data-testid=fatal]").wait();
    audit.check_page("the end");
}

fn audit_in_use(audit: &mut PageAudit) {
    let lab = audit.lab;
    lab.exec_api("etcdctl put name Alice");
    lab.exec_api("etcdctl gte name");
    lab.exec_api("for n in $(seq 40); do echo $n; done");
    let first = wait_for_leader(lab);
    lab.act(json!({"kind": "cut", "groups": [["m1"], ["m2"]]}));
    lab.act(json!({"kind": "kill", "member": first}));
    wait_for_status(lab, &first, "stopped");
    audit.check_page("in use");
    lab.act(json!({"kind": "hold"}));
    lab.eval(&format!(
        "document.querySelector({}).dispatchEvent(new MouseEvent('click', {{bubbles: true}}))",
        json!(member_selector(&first))
    ));
    audit.check_page("a member's actions");
    audit.show_view("side-members");
    audit.lab.find(".inspector .one").wait();
    audit.check_page("a member");
    audit.show_view("view-cluster");
    lab.act(json!({"kind": "play"}));
    lab.act(json!({"kind": "start", "member": first}));
    lab.act(json!({"kind": "heal"}));
    wait_for_leader(lab);
}

fn audit_key_panel(audit: &mut PageAudit) {
    let lab = audit.lab;
    lab.exec_api("etcdctl put /registry/minions/n1 x; etcdctl put /registry/leases/a/b y");
    audit.show_view("side-keys");
    audit.lab.find("[data-testid=keys-grid] [data-key=name]").wait();
    audit.check_pane("keys");
    audit.lab.id("keys-sorted").dispatch_click();
    lab.eval("document.querySelector('[data-testid=keys-grid] [data-key=name]').click()");
    audit.lab.find("[data-testid=key-value]").wait();
    audit.check_pane("one key");
    lab.type_keys(Key::Escape);
    audit.show_view("side-metrics");
    audit.lab.find("[data-testid=chart] svg text").wait();
    audit.lab.id("alerts-all").dispatch_click();
    audit.lab.find("[data-testid=alert][data-state=not-evaluated]").wait();
    audit.check_pane("metrics");
    audit.show_view("side-inside");
    audit.lab.find("[data-testid=inside-space]").wait();
    audit.check_pane("inside");
    audit.show_view("view-cluster");
}

fn audit_dialogs(audit: &mut PageAudit) {
    let lab = audit.lab;
    let close = "document.querySelector('dialog[open] .title-row button').click()";
    for (name, open, selector) in [
        ("help", "[data-testid=help-button]", "dialog[open] .legend li"),
        ("cheat sheet", "[data-testid=cheats-button]", "[data-testid=cheats] tr"),
        ("your work", "[data-testid=work-button]", "[data-testid=work-item]"),
        ("what is real", "[data-testid=honest-button]", "dialog[open] [data-testid=measure]"),
    ] {
        lab.eval(&format!("document.querySelector({}).click()", json!(open)));
        audit.lab.find(selector).wait();
        audit.check_pane(name);
        lab.eval(close);
        lab.find("dialog[open]").wait_until_gone();
    }
    // On a phone, the console pane appears with the next render and can only then take the focus.
    audit.lab.id("console-input").dispatch_click();
    lab.eval("document.querySelector('[data-testid=console-input]').focus()");
    audit.lab.find("[data-testid=console-input]:focus").wait();
    lab.type_keys(TypingData::from("etcdctl member ") + Key::Tab + Key::Tab);
    audit.lab.find("[data-testid=completions] [role=option]").wait();
    audit.check_pane("completions");
    lab.type_keys(Key::Escape);
    lab.press_chord(Key::Control, "u");
    lab.type_keys(TypingData::from("vi notes.txt") + Key::Enter);
    audit.lab.find("[data-testid=editor][open]").wait();
    audit.check_pane("vi");
    audit.lab.id("editor-plain").dispatch_click();
    lab.type_keys("x");
    lab.type_keys(Key::Escape);
    audit.lab.find(".ask:not(:empty)").wait();
    audit.check_pane("editor");
    audit.lab.id("editor-close").dispatch_click();
}

#[test]
fn every_text_is_translated_and_fits_on_a_phone() {
    let lab = LabPage::start();
    let mut audit = PageAudit { lab: &lab, problems: BTreeSet::new(), is_phone: false };
    for (width, height) in test_support::sample([(1366, 768), (390, 844)], 2) {
        lab.resize(width, height);
        audit.is_phone = width < height;
        lab.clear_storage();
        audit_all_states(&mut audit);
    }
    let found: Vec<String> = audit.problems.into_iter().collect();
    assert!(found.is_empty(), "{} texts:\n{}", found.len(), found.join("\n"));
}

#[test]
fn an_injected_untranslated_text_is_found() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.open("?seed=1&language=en-XA");
    let mut audit = PageAudit { lab: &lab, problems: BTreeSet::new(), is_phone: true };
    audit.check_pane("before");
    assert_eq!(audit.problems, BTreeSet::new());
    lab.eval(
        "const planted = document.createElement('p');
         planted.textContent = 'Planted words';
         planted.title = 'Planted title';
         document.querySelector('.banner').append(planted);
         const wide = document.createElement('button');
         wide.textContent = '\u{27e6}' + 'õ'.repeat(90) + '\u{27e7}';
         document.querySelector('.banner').append(wide);",
    );
    audit.check_pane("after");
    let found: Vec<&str> = audit.problems.iter().map(String::as_str).collect();
    assert!(found.contains(&"after: Planted words"), "{found:?}");
    assert!(found.contains(&"after: title: Planted title"), "{found:?}");
    assert!(found.iter().any(|text| text.starts_with("after: cut off: \u{27e6}õ")), "{found:?}");
}

/// Selects a language in the header.
pub(crate) fn select_language(lab: &LabPage, code: &str) {
    lab.eval(&format!(
        "const list = document.querySelector('[data-testid=language]');
         list.value = {};
         list.dispatchEvent(new Event('change', {{bubbles: true}}));",
        json!(code)
    ));
    lab.wait_until(code, || page_language(lab) == json!(code));
}

fn page_language(lab: &LabPage) -> Value {
    lab.eval("return document.documentElement.lang")
}

#[test]
fn the_indexes_of_a_language_are_downloaded_when_it_is_chosen() {
    let lab = LabPage::start();
    lab.open("?incident=quota&seed=1&language=de");
    let title = |language: &str| format!("[data-lesson] [lang={language}]");
    let indexes = |language: &str| {
        let prefix = format!("words/{language}.");
        BTreeSet::from_iter(lab.requested_files().into_iter().filter(|it| it.starts_with(&prefix)))
    };
    lab.wait_until("German", || lab.find(title("de")).count() > 0 && indexes("de").len() == 2);
    assert_eq!(indexes("zh").len(), 0);
    select_language(&lab, "zh");
    lab.wait_until("Chinese", || lab.find(title("zh")).count() > 0 && indexes("zh").len() == 2);
    lab.assert_clean();
}

#[test]
fn the_chosen_language_applies_to_page_and_lessons_and_keeps_the_state() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    assert_eq!(page_language(&lab), json!("en"));
    assert!(
        !lab.requested_files().iter().any(|file| file.starts_with("words/")),
        "English is there already"
    );
    enter_ok(&lab, "etcdctl put name Alice");
    select_language(&lab, "de");
    let button = "[data-testid=lessons-button]";
    lab.wait_until("German", || lab.find(button).text() == "Lektionen");
    lab.id("side-members").click();
    lab.id("member-table-open").click();
    lab.wait_until("a German table", || lab.id("member-table").text().contains("Rolle"));
    assert_eq!(enter_ok(&lab, "etcdctl get name --print-value-only"), "Alice\n");
    assert_eq!(lab.state()["members"][0]["status"], json!("running"), "the API stays as it is");
    // The choice persists on the next visit and applies to a translated lesson.
    lab.open("?lesson=v1&step=get");
    let title = "[data-testid=lesson-title]";
    lab.find("[data-testid=lesson-goals] li").wait();
    assert_eq!(
        (lab.find(button).text().as_str(), lab.find(title).text().as_str()),
        ("Lektionen", "Den Wert lesen")
    );
    enter_ok(&lab, "etcdctl get name");
    lab.wait_until("the pass", || lab.find("[data-passed=true]").count() == 1);
    let before = console_blocks(&lab);
    select_language(&lab, "en");
    lab.wait_until("English", || lab.find(title).text() == "Read it back");
    assert_eq!(
        (console_blocks(&lab), lab.find("[data-passed=true]").count()),
        (before, 1),
        "the step goes on"
    );
    // A language in the URL applies until the user selects another.
    lab.open("?seed=2&language=de");
    lab.wait_until("German", || lab.find(button).text() == "Lektionen");
    let link = lab.eval("return etcdlab.link()");
    assert!(link.as_str().is_some_and(|link| link.ends_with("&language=de")), "{link}");
    select_language(&lab, "en");
    let link = lab.eval("return etcdlab.link()");
    assert!(link.as_str().is_some_and(|link| !link.contains("language")), "{link}");
    assert_eq!(enter_line(&lab, "etcdctl get name").0, 0);
    lab.assert_clean();
}

#[test]
fn a_chinese_browser_gets_chinese_and_can_type_it_in_the_terminal_and_in_vi() {
    let lab = LabPage::start();
    for (wanted, shown) in [("zh-TW,en", "en"), ("fr,zh-Hans-SG,en", "zh")] {
        let agent = json!({"userAgent": "test", "acceptLanguage": wanted});
        lab.call_cdp("Emulation.setUserAgentOverride", agent);
        lab.open(&format!("?seed={}", wanted.len()));
        assert_eq!(page_language(&lab), shown);
    }
    let compose = |text: &str| {
        let letters = json!({"text": "ni", "selectionStart": 2, "selectionEnd": 2});
        lab.call_cdp("Input.imeSetComposition", letters);
        lab.call_cdp("Input.dispatchKeyEvent", json!({"type": "rawKeyDown", "key": "Enter"}));
        lab.call_cdp("Input.insertText", json!({"text": text}));
    };
    lab.id("console-input").click();
    lab.type_keys("vi ");
    compose("文件");
    lab.type_keys(Key::Enter);
    lab.wait_until("vi", || lab.find(".ed-cursor").count() == 1);
    lab.type_keys("i");
    compose("你好");
    lab.type_keys(" a" + Key::Enter + "abc b" + Key::Escape + ":wq" + Key::Enter);
    lab.wait_until("the end of vi", || console_blocks(&lab)[0].status == Some(0));
    assert_eq!(enter_ok(&lab, "column -t 文件"), "你好  a\nabc   b\n");
    assert_eq!(lab.find(".piece .double-width").text(), "你好");
    assert!(!lab.requested_files().iter().any(|it| it.contains("/de-") || it.contains(".de-")));
}

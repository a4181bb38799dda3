//! Browser tests of the store and of Your work. The rules have their own tests in `web/src`.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::locator::testid;
use etcd_lab_tests::storage::STORE;
use etcd_lab_tests::user::{choose_binary_file, choose_file, download};

const LARGE_BYTES: usize = 40_000;

fn upload_large_file(lab: &LabPage) {
    choose_binary_file(lab, "[data-testid=upload-file]", "large", &[b'q'; LARGE_BYTES]);
    lab.wait_until("the upload", || has_large_file(lab));
}

fn has_large_file(lab: &LabPage) -> bool {
    lab.exec_api("wc -c < large").1.trim() == LARGE_BYTES.to_string()
}

#[test]
fn a_playground_continues_moves_to_another_browser_and_is_deleted() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=5");
    upload_large_file(&lab);
    lab.eval("etcdlab.exec('sleep 2')");
    lab.id("console-split").wait_until_visible().click();
    lab.find(".terminal-pane + .terminal-pane").wait();
    lab.exec_api("X=kept");
    lab.close_page();
    lab.open("");
    lab.wait_until("both panes", || lab.find(".terminal-pane").count() == 2);
    assert!(lab.exec_api("echo $X").1 == "kept\n" && has_large_file(&lab));

    lab.id("work-button").click();
    let row = "[data-testid=work-item]:has([data-testid=stored-resume])";
    lab.find(format!("{row} [data-testid=work-rename]")).click();
    lab.id("work-name-field").and(":focus").wait();
    lab.type_keys("<b>Mine");
    lab.type_keys(Key::Enter);
    lab.find(row).wait_for_text("<b>Mine");
    let plain = download(&lab, &testid("progress-save"));
    lab.id("progress-uploads").click();
    let whole = download(&lab, &testid("progress-save"));
    assert!(plain.len() < LARGE_BYTES && whole.len() > LARGE_BYTES);

    lab.clear_storage();
    lab.open("?seed=6");
    lab.id("work-button").click();
    choose_file(&lab, "[data-testid=progress-load]", &whole);
    lab.find(row).wait_for_text("<b>Mine");
    lab.id("stored-resume").click();
    lab.wait_for("the session", |state| state["seed"] == 5 && state["held"] == false);
    assert!(has_large_file(&lab));

    lab.eval("window.confirm = () => true");
    lab.id("work-button").click();
    lab.find(format!("{row} [data-testid=work-delete]")).click();
    lab.find(row).wait_until_gone();
    lab.reload();
    assert!(!has_large_file(&lab));
    lab.assert_clean();
}

#[test]
fn an_old_tab_and_a_rival_write_spoil_nothing() {
    let lab = LabPage::start();
    let progress = |step: &str| format!("'etcd-lab progress 1\\nstep v2 {step} alone\\n'");
    let has_step = |step: &str| lab.stored("lessons").contains(&format!("step v2 {step} alone"));
    lab.close_page();
    lab.eval(&format!("localStorage['etcd-lab.lessons'] = {}", progress("first")));
    lab.open("?lesson=v1");
    lab.exec_api("etcdctl put name Alice");
    lab.wait_until("the step", || lab.stored("lessons").contains("step v1 put"));

    // The old tab still finds its value, and replaces it.
    assert!(lab.eval("return localStorage['etcd-lab.lessons']").to_string().contains("first"));
    lab.eval(&format!("localStorage['etcd-lab.lessons'] = {}", progress("second")));
    lab.reload();
    lab.wait_until("the merge", || has_step("first") && has_step("second"));

    // Two tabs write before either has heard of the other's write.
    let write = format!(
        "const other = open(location.href);
         while (!other.etcdlab) await new Promise((go) => setTimeout(go, 20));
         for (const [tab, step] of [[window, 'left'], [other, 'right']]) {{
           const store = tab.{STORE};
           store.setItem('etcd-lab.lessons', `${{store.getItem('etcd-lab.lessons')}}step v2 ${{step}} alone\\n`);
         }}
         other.close();"
    );
    lab.await_promise(&format!("(async () => {{ {write} return true }})()"), vec![]);
    lab.wait_until("both writes", || {
        ["first", "second", "left", "right"].into_iter().all(has_step)
    });
    assert!(lab.stored("lessons").contains("step v1 put"));
    lab.assert_clean();
}

#[test]
fn an_exam_keeps_its_uploads_and_its_sheet() {
    let lab = LabPage::start();
    lab.open("?exam=etcdctl&seed=7");
    lab.id("exam-start").and(":enabled").click();
    upload_large_file(&lab);
    for number in [2, 1] {
        lab.id(&format!("exam-task-{number}")).and(":enabled").click();
        lab.id(&format!("exam-task-{number}")).and("[aria-current=step]").wait();
    }
    assert!(has_large_file(&lab));

    lab.eval("window.confirm = () => true");
    lab.id("exam-hand-in").click();
    lab.id("exam-retake").click();
    lab.id("exam-start").wait();
    assert!(!has_large_file(&lab));
    lab.open("?practice=exams");
    lab.id("library-exam-etcdctl").click();
    lab.find("dialog[open] [data-testid=exam-result]").wait();
    lab.assert_clean();
}
